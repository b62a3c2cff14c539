//! Reads the marks under `ebb/retained/`: one object for each resource that a teardown retained although its template
//! does not say so. A state does not remember that: the next deployment writes the template's policy again, and a complete
//! teardown deletes the state. [`ebb_engine::marks`] judges the marks.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::parts::is_item_of_pool;
use ebb_engine::Node;
use ebb_engine::graph::Reasons;
pub use ebb_engine::marks::Spared;
use ebb_engine::marks::holder::Gone;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::marks::{FoundMark, MarkedLogs, choices};
use ebb_engine::needs::emptied_elsewhere;
use ebb_engine::stored::mark::Holder;
use ebb_model::cdkd::keys::retained_mark;
use ebb_model::cdkd::state::bare_row;
use ebb_model::id::nesting;
use ebb_model::{Bucket, BucketErrorKind, Result, Run};
use serde_json::Value;

use crate::cdkd::stacks::PAGE;
use crate::{marks, try_at_once};

pub(crate) const FOLDER: &str = "ebb/retained/";

/// Maps the path of a mark to entries that are not stored yet, and count as if the mark had them.
pub type Unwritten = BTreeMap<String, Vec<Holder>>;

/// Holds the paths of the first marks in the bucket. In most buckets these are all, so that a run reads only the marks that
/// exist.
#[derive(Debug, Default)]
pub struct ListedMarks {
    paths: BTreeSet<String>,
    next: Option<String>,
    is_complete: bool,
    unwritten: Unwritten,
}

impl ListedMarks {
    pub async fn read(bucket: &dyn Bucket) -> Result<ListedMarks> {
        let mut listed = ListedMarks::default();
        listed.add_page(bucket).await.map(|()| listed)
    }

    #[must_use]
    pub fn with_unwritten(self, unwritten: Unwritten) -> ListedMarks {
        ListedMarks { unwritten, ..self }
    }

    async fn add_page(&mut self, bucket: &dyn Bucket) -> Result<()> {
        match bucket.list(FOLDER, self.next.take().as_deref(), PAGE).await {
            Ok(page) => {
                self.paths.extend(page.keys);
                (self.is_complete, self.next) = (page.next.is_none(), page.next);
                Ok(())
            }
            // Then each mark is read.
            Err(error) if error.kind == BucketErrorKind::Denied => Ok(()),
            Err(error) => Err(error.into()),
        }
    }

    /// Says whether the listing has got as far as `path`, and so tells whether that mark exists.
    fn has_passed(&self, path: &str) -> bool {
        self.is_complete || self.paths.last().is_some_and(|last| path <= last.as_str())
    }

    /// Says whether the mark `path` may exist and has to be read, because the listing has it or does not tell.
    pub fn may_have(&self, path: &str) -> bool {
        !path.starts_with(FOLDER) || self.paths.contains(path) || !self.has_passed(path)
    }

    /// Reads those of the marks at `paths` that may exist, and returns the entries of each by its path.
    pub async fn holders(&self, bucket: &dyn Bucket, mut paths: BTreeSet<String>) -> Result<BTreeMap<String, Vec<Holder>>> {
        paths.retain(|path| self.may_have(path));
        let found = try_at_once(Vec::from_iter(paths.iter().map(|path| marks::holders(bucket, path)))).await?;
        Ok(paths.into_iter().zip(found).collect())
    }

    /// Reads the marks of the log groups `names`.
    pub async fn log_groups(&self, bucket: &dyn Bucket, run: &Run, names: Vec<&str>) -> Result<MarkedLogs> {
        let paths = names.into_iter().map(|name| (name, retained_mark(&run.region, &format!("AWS::Logs\n{name}"))));
        let paths: Vec<(&str, String)> = paths.filter(|(_, path)| self.may_have(path)).collect();
        let found = try_at_once(Vec::from_iter(paths.iter().map(|(_, path)| marks::holders(bucket, path)))).await?;
        let mut marked = MarkedLogs::default();
        for ((name, _), holders) in paths.into_iter().zip(found) {
            marked.add(name, &holders);
        }
        Ok(marked)
    }

    /// Returns the handlers among `nodes` that would empty a resource outside `nodes` which someone has dismissed or has named in
    /// `retainResources`. A handler that `confirmResources` names is not among them.
    pub async fn chosen_elsewhere(&self, bucket: &dyn Bucket, run: &Run, nodes: &[Node]) -> Result<Reasons> {
        let mut emptied = emptied_elsewhere(nodes, &run.region);
        emptied.retain(|one| MarkPaths::in_run(run).all_for(&one.store).iter().any(|path| self.may_have(path)));
        let stores: Vec<Node> = emptied.iter().map(|one| one.store.clone()).collect();
        let chosen = read_among(bucket, run, &stores, 0..stores.len(), &Gone::default(), &self.unwritten).await?.chosen;
        Ok(choices::handlers_of(run, &emptied, &chosen))
    }

    /// Reads the marks of `nodes`, and returns which resources they retain. An entry that is `gone` does not count.
    pub async fn spared(mut self, bucket: &dyn Bucket, run: &Run, nodes: &[Node], gone: &Gone) -> Result<Spared> {
        let paths: Vec<Vec<String>> = nodes.iter().map(|node| MarkPaths::in_run(run).all_for(node)).collect();
        // Pages come one after the other, so they are read only while that saves many requests.
        while self.next.is_some() && paths.iter().flatten().filter(|path| !self.has_passed(path)).count() > self.paths.len() / 100
        {
            self.add_page(bucket).await?;
        }
        let may_exist =
            (0..nodes.len()).filter(|&n| paths[n].iter().any(|path| self.may_have(path) || self.unwritten.contains_key(path)));
        read_among(bucket, run, nodes, Vec::from_iter(may_exist), gone, &self.unwritten).await
    }
}

/// Says whether someone has saved this data since the run began, or the user pool or a nested stack that it is in. For a custom
/// resource, that is the data which its handler empties.
pub async fn is_saved_meanwhile(bucket: &dyn Bucket, run: &Run, node: &Node) -> Result<bool> {
    let mut paths = if node.row.is_data_for_choices() { MarkPaths::in_run(run).all_for(node) } else { Vec::new() };
    for emptied in emptied_elsewhere(std::slice::from_ref(node), &run.region) {
        paths.extend(MarkPaths::in_run(run).all_for(&emptied.store));
    }
    if is_item_of_pool(&node.row.resource_type)
        && let Some(pool) = node.row.properties.get("UserPoolId").and_then(Value::as_str)
    {
        paths.extend(MarkPaths::in_run(run).all_for(&Node::new(&node.stack, bare_row("", "AWS::Cognito::UserPool", pool))));
    }
    let mut stack = node.stack.as_str();
    while let Some((parent, logical_id)) = nesting::split_nested(stack).filter(|_| !paths.is_empty()) {
        paths.push(MarkPaths::in_run(run).by_id(&format!("{parent}/{logical_id}")));
        stack = parent;
    }
    let holders = try_at_once(Vec::from_iter(paths.iter().map(|path| marks::holders(bucket, path)))).await?;
    Ok(holders.concat().iter().any(|holder| holder.is_saved_during(run)))
}

/// Reads the marks of the `nodes` at the positions `among`, and returns which resources they retain.
pub(crate) async fn read_among(
    bucket: &dyn Bucket,
    run: &Run,
    nodes: &[Node],
    among: impl IntoIterator<Item = usize>,
    gone: &Gone,
    unwritten: &Unwritten,
) -> Result<Spared> {
    let paths: Vec<(usize, String)> = among
        .into_iter()
        .flat_map(|n| MarkPaths::in_run(run).all_for(&nodes[n]).into_iter().map(move |path| (n, path)))
        .collect();
    let reads: Vec<_> = paths.iter().map(|(_, path)| marks::holders(bucket, path)).collect();
    let found = try_at_once(reads).await?;
    let mut marks = Vec::new();
    for ((node, path), stored) in paths.into_iter().zip(found) {
        marks.push(FoundMark { node, unwritten: unwritten.get(&path).cloned().unwrap_or_default(), path, stored });
    }
    Ok(Spared::from_marks(run, nodes, marks, gone))
}
