//! Finds the stacks that have state under a prefix of the bucket. cdkd has no list: each key that ends in `state.json` is a
//! stack. A regional key contains the region; for a legacy key, the region is in the state itself.

use std::collections::BTreeSet;

use ebb_model::cause::refusal::Choice;
use ebb_model::cdkd::keys::{StateKey, parse_state_key};
use ebb_model::cdkd::state::detached::may_be_detached;
use ebb_model::cdkd::state::peek_region;
use ebb_model::id::nesting;
use ebb_model::message::Part;
use ebb_model::text::nearest::nearest;
use ebb_model::{
    Bucket, BucketError, ErrorDetail, ListedObject, RequestOption, Run, RunError, RunResult, StackKey, StackRef, is_region,
    is_stack_name, text,
};

use crate::cdkd::last_deletion::last_deletion;

pub(crate) const PAGE: usize = 1000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedStack {
    pub stack: String,
    /// Its region. `None` for a legacy state that contains no region or cannot be read.
    pub region: Option<String>,
    pub key: String,
    pub legacy: bool,
}

/// The regions in which a stack has state or only a journal with resources, sorted. A legacy state is left out if the stack has a
/// regional one in the same region.
pub async fn regions_of(bucket: &dyn Bucket, prefix: &str, stack: &str) -> Result<Vec<ListedStack>, BucketError> {
    // The legacy key is in the same folder.
    let keys = keys_under(bucket, &format!("{prefix}/{stack}/")).await?;
    let regional = |key: &String| {
        let StateKey::Regional(StackRef { stack, region }) = parse_state_key(prefix, key)? else { return None };
        Some(ListedStack { stack, region: Some(region), key: key.clone(), legacy: false })
    };
    let mut regions: Vec<ListedStack> = keys.iter().filter_map(regional).collect();
    let key = StackKey::new(prefix, stack, "").legacy_state();
    if keys.contains(&key) {
        let object = bucket.get(&key).await.ok().flatten();
        let region = object.and_then(|object| peek_region(&object.body).ok()?.text().map(str::to_owned));
        if region.is_none() || regions.iter().all(|listed| listed.region != region) {
            regions.push(ListedStack { stack: stack.to_owned(), region, key, legacy: true });
        }
    }
    for region in crate::cdkd::state_file::from_journal::regions(bucket, prefix, &keys).await? {
        if regions.iter().all(|listed| listed.region.as_ref().is_some_and(|other| *other != region)) {
            let key = StackKey::new(prefix, stack, &region).rollback_journal();
            regions.push(ListedStack { stack: stack.to_owned(), region: Some(region), key, legacy: false });
        }
    }
    regions.sort_by(|a, b| a.region.cmp(&b.region));
    Ok(regions)
}

/// The error `StackNotFound` for a stack without state. Says when Ebb deleted the stack, or else suggests similar ones.
pub async fn not_found(bucket: &dyn Bucket, run: &Run) -> RunError {
    let folder = format!("{}/", run.prefix);
    let (keys, deletion) = tokio::join!(keys_under(bucket, &folder), last_deletion(bucket, run));
    let detail = if deletion.is_some() { ErrorDetail::WasDeleted } else { ErrorDetail::None };
    let hint = match deletion {
        // The name was right, so every other stack is somebody else's.
        Some(deletion) => format!(". {deletion}. With ifExists, it is no error if no region has the stack"),
        // An error of the listing must not replace `StackNotFound`.
        None => suggest(&run.stack, &run.prefix, &keys.unwrap_or_default()),
    };
    // A second teardown of a deleted stack is often meant for its leftovers.
    let error = match run.allows(RequestOption::OnlyLeftovers) && has_leftovers(bucket, run).await {
        true => RunResult::StackNotFound.because(no_state(run) + &hint + ". It has leftovers").or_choose(Choice::new(
            "To delete its leftovers",
            RequestOption::OnlyLeftovers.field(),
            true,
        )),
        false => RunResult::StackNotFound.because(no_state(run) + &hint),
    };
    RunError { detail, ..error }
}

/// Says whether the run's stack has leftovers in its region, or in any if it names none. `false` also if their list cannot be
/// read.
async fn has_leftovers(bucket: &dyn Bucket, run: &Run) -> bool {
    let regions = crate::leftovers::regions(bucket, &run.prefix, &run.stack).await.unwrap_or_default();
    regions.iter().any(|region| run.region.is_empty() || run.region == *region)
}

/// Says where Ebb has looked for the run's stack.
pub fn no_state(run: &Run) -> String {
    let region = if run.region.is_empty() { String::new() } else { format!(" in {}", run.region) };
    format!("no state of {}{region} under {}/ in bucket {}", text::display(&run.stack), text::display(&run.prefix), run.bucket)
}

/// Suggests the same stack in other regions, the stacks to which a nested one has moved, or else those with similar names.
/// Leaves out stacks that a request cannot name.
fn suggest(stack: &str, prefix: &str, keys: &[String]) -> String {
    const MAX_NAMED: usize = 3;
    let listed = keys.iter().filter_map(|key| match parse_state_key(prefix, key)? {
        StateKey::Regional(listed) => Some(listed),
        StateKey::Legacy(_) => None,
    });
    let can_be_named =
        |listed: &StackRef| is_stack_name(&listed.stack) && !nesting::is_nested(&listed.stack) && is_region(&listed.region);
    let listed: Vec<StackRef> = listed.filter(can_be_named).collect();
    let names: BTreeSet<&str> = listed.iter().map(|listed| listed.stack.as_str()).collect();
    let moved = Vec::from_iter(names.iter().copied().filter(|name| may_be_detached(name, stack)));
    let near = if names.contains(stack) {
        vec![stack]
    } else if moved.is_empty() {
        nearest(stack, names)
    } else {
        moved
    };
    let near = near.into_iter().flat_map(|name| listed.iter().filter(move |listed| listed.stack == name));
    let near: Vec<&StackRef> = near.take(MAX_NAMED).collect();
    let Some(StackRef { stack, region }) = near.first() else { return String::new() };
    let named: Vec<String> = near.iter().map(|listed| format!("{} in {}", listed.stack, listed.region)).collect();
    let json = format!(r#" "{stack}", "region": "{region}""#);
    format!(". Did you mean {}?{}", named.join(" or "), Part::StartAgainFor(&json))
}

/// Lists every key under `prefix`.
pub async fn keys_under(bucket: &dyn Bucket, prefix: &str) -> Result<Vec<String>, BucketError> {
    Ok(objects_under(bucket, prefix).await?.into_iter().map(|(key, _)| key).collect())
}

/// Every key under `prefix`, each with its ETag.
pub(crate) async fn objects_under(bucket: &dyn Bucket, prefix: &str) -> Result<Vec<(String, String)>, BucketError> {
    Ok(listed_under(bucket, prefix).await?.into_iter().map(|object| (object.key, object.etag)).collect())
}

/// Lists every object under `prefix`, each with its ETag and its time.
pub async fn listed_under(bucket: &dyn Bucket, prefix: &str) -> Result<Vec<ListedObject>, BucketError> {
    bucket.list_all(prefix).await
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_model::Instant;
    use ebb_testing::{MemoryBucket, VirtualClock};

    use super::*;

    fn bucket(objects: &[(&str, &'static str)]) -> MemoryBucket {
        let bucket = MemoryBucket::plain("b", Arc::new(VirtualClock::starting_at(Instant::EPOCH)));
        for (key, body) in objects {
            bucket.raw_put(key, *body);
        }
        bucket
    }

    #[tokio::test(start_paused = true)]
    async fn similar_names_are_suggested_for_a_stack_without_state() {
        let bucket = bucket(&[
            ("cdkd/OrdersApi/us-west-2/state.json", "{}"),
            ("cdkd/OrdersApi/eu-west-1/state.json", "{}"),
            ("cdkd/OrdersApi~Child/eu-west-1/state.json", "{}"),
            ("cdkd/Dev-Payments/us-west-2/state.json", "{}"),
            ("cdkd/orders api/us-west-2/state.json", "{}"),
        ]);
        let keys = keys_under(&bucket, "cdkd/").await.unwrap();
        let suggest = |stack| suggest(stack, "cdkd", &keys);
        let suggestion = r#". Did you mean OrdersApi in eu-west-1 or OrdersApi in us-west-2? Then start again with "stack": "OrdersApi", "region": "eu-west-1""#;
        for stack in ["OrdersApi", "ordersapi", "Orders-Api", "OrderApi"] {
            assert_eq!(suggest(stack), suggestion, "{stack}");
        }
        assert!(suggest("DevPayments").starts_with(". Did you mean Dev-Payments in us-west-2?"));
        assert_eq!(suggest("Warehouse"), "");
    }

    #[tokio::test(start_paused = true)]
    async fn regions_of_returns_the_regions_of_this_stack_only() {
        let bucket = MemoryBucket::plain("b", Arc::new(VirtualClock::starting_at(Instant::EPOCH)));
        for (key, body) in [
            ("cdkd/A/us-east-1/state.json", "{}"),
            ("cdkd/A/state.json", r#"{"region": "eu-west-1"}"#),
            ("cdkd/A~B/us-west-2/state.json", "{}"),
            ("cdkd/AA/us-west-2/state.json", "{}"),
        ] {
            bucket.raw_put(key, body);
        }
        let regions = |stacks: Vec<ListedStack>| stacks.into_iter().map(|s| (s.stack, s.region, s.legacy)).collect::<Vec<_>>();
        assert_eq!(
            regions(regions_of(&bucket, "cdkd", "A").await.unwrap()),
            [("A".into(), Some("eu-west-1".into()), true), ("A".into(), Some("us-east-1".into()), false)]
        );
        assert_eq!(regions_of(&bucket, "cdkd", "Gone").await.unwrap(), []);
    }
}
