//! Lists the databases, tables, secrets, volumes, snapshots and backups that the account has in one region, each with the key that it reports.
//!
//! Two questions read these lists: which copies a resource has (`copies_of`), and what a key encrypts (`encrypted_by`). For example,
//! the checks of a database and of two keys need the snapshots of RDS. They are made in one call of the worker, which lists these once.

mod ec2;
mod stores;
cfg_select! {
    feature = "all-services" => {
        mod caches;
        mod others;
        mod rds;
    }
    _ => {}
}

use std::sync::Arc;

use ebb_model::Instant;
use ebb_model::provider::blockers::Identity;
use futures::future::{BoxFuture, join_all};

use crate::blockers::shared_reads::SharedReads;
use crate::prelude::*;

/// How long one try may read a list, so that the check ends within the worker's minute. The number of pages has no limit, because
/// it says little: SSM pages through all parameters, and returns an empty page for each 50 that its filter leaves out.
/// <https://github.com/aws/aws-sdk-ruby/issues/2012>
const LONGEST: Duration = Duration::from_secs(20);

/// One item of a list.
#[derive(Clone, Debug, Default)]
pub(super) struct ListedItem {
    pub(super) id: String,
    /// An ARN, an ID or an alias. `None` if it reports none.
    pub(super) key: Option<String>,
    /// For a copy: the name that its source had then.
    pub(super) source: Option<String>,
    /// For a copy: the unique ID of its source.
    pub(super) source_id: Option<String>,
    /// Whether it is a copy that AWS deletes with its source.
    pub(super) is_automatic: bool,
    /// What AWS deletes it with: the instance of a root volume, or the vault of a recovery point.
    pub(super) part_of: Option<Identity>,
    /// If its list still shows deleted items for a while: the type under which Ebb asks for the item itself.
    pub(super) confirm_as: Option<&'static str>,
    /// Set if Ebb may not read its key.
    pub(super) hidden: Option<Hidden>,
}

/// An item that keeps Ebb out, with what else shows which keys it can have.
#[derive(Clone, Copy, Debug)]
pub(super) enum Hidden {
    /// DynamoDB has a grant on the key of each table, and that grant names the table.
    Table,
    /// S3 makes no grants, so only the date helps. S3 moves that date forward when some settings change, which retains more keys.
    Bucket { created_at: Option<Instant> },
}

impl ListedItem {
    fn new(id: Option<&str>, key: Option<&str>) -> ListedItem {
        ListedItem { id: id.unwrap_or_default().to_owned(), key: key.map(str::to_owned), ..ListedItem::default() }
    }

    fn hidden(id: &str, hidden: Hidden) -> ListedItem {
        ListedItem { hidden: Some(hidden), ..ListedItem::new(Some(id), None) }
    }

    fn with_confirm_as(self, resource_type: &'static str) -> ListedItem {
        ListedItem { confirm_as: Some(resource_type), ..self }
    }

    /// Marks the item as a copy of `source`. With `is_automatic`, AWS deletes it with that source.
    fn copy_of(self, source: Option<&str>, is_automatic: bool) -> ListedItem {
        ListedItem { source: source.map(str::to_owned), is_automatic, ..self }
    }

    fn with_source_id(self, id: Option<&str>) -> ListedItem {
        ListedItem { source_id: id.map(str::to_owned), ..self }
    }
}

pub(super) struct List {
    /// As [`ebb_catalog::copies::service_of`] names it.
    pub(super) service: &'static str,
    /// What people call one item. No two lists have the same.
    pub(super) noun: &'static str,
    /// The types under which a state or a list of leftovers has an item.
    pub(super) types: &'static [&'static str],
    /// The types of which the items are copies.
    pub(super) copies_of: &'static [&'static str],
    fill: for<'a> fn(&'a mut ReadList, &'a Clients) -> BoxFuture<'a, Result<()>>,
}

/// What Ebb has read of a list.
#[derive(Default)]
pub(super) struct ReadList {
    pub(super) items: Vec<ListedItem>,
    /// Why there may be more.
    pub(super) error: Option<ProviderError>,
    /// An item that Ebb may not read and that can have any key, for people. Its denial must not hide the others.
    pub(super) denied_item: Option<String>,
}

#[cfg(feature = "all-services")]
const ALL: &[&[List]] = &[rds::LISTS, ec2::LISTS, caches::LISTS, others::LISTS, stores::LISTS];
#[cfg(not(feature = "all-services"))]
const ALL: &[&[List]] = &[ec2::LISTS, stores::LISTS];

/// Reads the `wanted` lists at the same time. A list that fails has its error in its `ReadList`, with the items read so far.
pub(super) async fn read(wanted: impl Fn(&List) -> bool, cx: &Cx<'_>) -> Result<Vec<(&'static List, Arc<ReadList>)>> {
    let mut reads = Vec::new();
    for list in ALL.iter().copied().flatten() {
        if wanted(list) {
            reads.push(read_one(list, cx));
        }
    }
    join_all(reads).await.into_iter().collect()
}

/// Reads one list for at most 20 seconds, once for all checks that share their reads. Its error goes into the `ReadList`.
async fn read_one(list: &'static List, cx: &Cx<'_>) -> Result<(&'static List, Arc<ReadList>)> {
    let read = async {
        let mut listing = ReadList::default();
        let ended = tokio::time::timeout(LONGEST, (list.fill)(&mut listing, cx.aws)).await;
        match ended {
            Ok(Ok(())) => {}
            Ok(Err(error)) => listing.error = Some(error),
            // A slow answer is worth another try.
            Err(_) => listing.error = Some(CallError { message: "no answer".into(), ..CallError::default() }.into()),
        }
        Ok(listing)
    };
    // A mark can name data in another region.
    let name = format!("every {} in {}", list.noun, cx.aws.region());
    Ok((list, SharedReads::from_context(cx).once(name, read).await?))
}
