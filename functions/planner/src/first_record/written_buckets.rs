//! Reads where the buckets are into which a stack has written with keys of its own. [`ebb_core::record::written_bucket`] has an
//! example. A stack without such a writer makes no request here.

use ebb_core::record::written_bucket::{BucketSearch, WrittenBucket, WrittenKeys};
use ebb_core::{Graph, Layout, Result, RunResult, StackKey, StateDoc};

use crate::neighbours::{Inside, Neighbourhood};

/// No stack can have this name.
const UNKNOWN_STACK: &str = "(unknown stack)";

/// The survey has already warned of the states and lists that Ebb cannot read.
pub(super) async fn find(
    at: Neighbourhood<'_>,
    written: &WrittenKeys,
    graph: &Graph,
    inside: &Inside,
) -> Result<Vec<WrittenBucket>> {
    let Some(mut search) = BucketSearch::outside(graph.nodes(), written, &at.run.region) else { return Ok(Vec::new()) };
    for (stack, state) in inside {
        search.add_state(&at.run.key().sibling(stack), state);
    }
    // The states come first: a bucket that leaves one meanwhile is in a list by then.
    let states = at.states().await?;
    for (prefix, state) in states.that_may(|summary| search.may_be_among(&summary.identities)) {
        let listed = &state.listed;
        let mut doc = state.recognised();
        if state.summary().is_some()
            && let Some(object) = at.index.object(at.bucket, state).await?
        {
            let layout = if listed.legacy { Layout::Legacy } else { Layout::Regional };
            doc = StateDoc::parse_to_read(&object.body, layout).ok().or(doc);
        }
        if let Some(doc) = doc {
            search.add_state(&StackKey::new(prefix, &listed.stack, listed.region.as_ref().unwrap_or(&at.run.region)), &doc);
        }
    }
    let lists = match at.index.leftovers.with_unreadable(at.bucket).await {
        // Then Ebb knows of no list what it has, and not even whose it is.
        Err(denied) if denied.run_result == RunResult::AccessDenied => vec![(at.run.key().sibling(UNKNOWN_STACK), None)],
        lists => lists?,
    };
    let mut unreadable = None;
    for (key, list) in lists {
        match list {
            Some(list) => search.add_list(&key, &list),
            None => unreadable = Some(key),
        }
    }
    if let Some(key) = unreadable {
        search.add_unreadable_list(&key);
    }
    Ok(search.found)
}
