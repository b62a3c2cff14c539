//! Reads which data outside a run needs its keys, where today's states do not show that. [`ebb_engine::retention::outside_data`] has an
//! example.

use ebb_engine::marks::key_holders::outside_key_holders;
use ebb_engine::needs::own_keys;
use ebb_engine::retention::causes::doubts;
use ebb_engine::retention::key_names::KeyNames;
use ebb_engine::retention::outside_data::{BucketSearch, WrittenKeys, bucket_name};
use ebb_engine::stored::record::OutsideData;
use ebb_engine::{Graph, RunRecord};
use ebb_model::cdkd::keys::needed_key;
use ebb_model::{Bucket, Result, RunResult, Scope, StackKey};
use ebb_store::marks;

use super::candidates::Found;
use super::{Findings, other_histories};
use crate::neighbours::{Inside, Neighbourhood};

/// Writes into the record the data outside the run that needs its keys, and the earlier keys of its own data. If Ebb cannot read
/// all that it should, it adds the run's keys to what is `found` doubtful.
pub(super) async fn note(
    at: Neighbourhood<'_>,
    record: &mut RunRecord,
    graph: &Graph,
    surveyed: &Findings,
    found: &mut Found,
) -> Result<()> {
    let mut keys = KeyNames::new(graph, &found.alias_targets, surveyed.choice.as_ref().map(|choice| &choice.listed));
    let (others, gap) = other_histories::read(at, graph, &mut keys, &surveyed.neighbours.states).await?;
    let marked = marked_for_aliases(at, graph, &keys, found).await?;
    remember_earlier_aliases(record, graph, &keys);
    if let Some(gap) = &gap {
        found.doubtful.extend(doubts::keys_without_history(graph.nodes(), gap));
    }
    record.traces.earlier_keys.clone_from(&found.earlier_keys);
    for node in graph.nodes() {
        if let Some(keys) = bucket_name(&node.row).and_then(|name| others.written_keys.get(name)) {
            record.traces.earlier_keys.add(&node.row, keys.iter().cloned());
        }
    }
    let mut written = found.written_keys.clone();
    for (bucket, keys) in others.written_keys {
        written.entry(bucket).or_default().extend(keys);
    }
    record.traces.outside_data = [
        buckets(at, &written, graph, &surveyed.for_candidates.inside, found).await?,
        others.data,
        found.moved_data.clone(),
        marked,
    ]
    .concat();
    Ok(())
}

/// Notes the earlier aliases of the run's keys for the list of leftovers. A run for leftovers does not read the stack's own
/// history, and would not know them.
fn remember_earlier_aliases(record: &mut RunRecord, graph: &Graph, keys: &KeyNames) {
    for (alias, earlier) in keys.earlier() {
        for (key, name) in own_keys(graph) {
            if earlier.contains(name) {
                record.traces.facts.entry(key.id.clone()).or_default().aliases.insert(alias.clone());
            }
        }
    }
}

/// Returns the data of deleted stacks that needs the earlier keys of an alias. Its teardown has marked the alias, but only the key
/// that the alias meant by then. If Ebb cannot read that mark, it adds the run's keys to what is `found` doubtful.
async fn marked_for_aliases(
    at: Neighbourhood<'_>,
    graph: &Graph,
    keys: &KeyNames,
    found: &mut Found,
) -> Result<Vec<OutsideData>> {
    let mut data = Vec::new();
    for (alias, earlier) in keys.earlier() {
        for holder in marks::holders(at.bucket, &needed_key(alias)).await? {
            if holder.is_unread() {
                found
                    .doubtful
                    .extend(doubts::keys_without_history(graph.nodes(), &format!("Ebb cannot read the mark of {alias}")));
            } else if holder.follows_alias() && holder.region == at.run.region {
                data.extend(OutsideData::from_holder(at.run, &holder, earlier.clone()));
            }
        }
    }
    Ok(data)
}

/// Clears the record's `outside_data` in a run for leftovers if the marks have all of it, because only through a mark can it ask
/// AWS whether data is gone. A run that begins again has just removed such entries, so it follows its `earlier` record.
pub(super) async fn leave_to_marks(bucket: &dyn Bucket, record: &mut RunRecord, earlier: Option<&RunRecord>) -> Result<()> {
    if let Some(earlier) = earlier {
        record.traces.outside_data.clone_from(&earlier.traces.outside_data);
        return Ok(());
    }
    for (key, holders) in outside_key_holders(record) {
        let marked = marks::holders(bucket, &needed_key(&key)).await?;
        if !holders.iter().all(|holder| marked.iter().any(|stored| stored.is_for_same_data(holder))) {
            return Ok(());
        }
    }
    record.traces.outside_data.clear();
    Ok(())
}

/// Returns the buckets outside the run into which something has `written` with a key, by searching states and lists of leftovers.
/// A stack without a writer into another bucket makes no request here.
async fn buckets(
    at: Neighbourhood<'_>,
    written: &WrittenKeys,
    graph: &Graph,
    inside: &Inside,
    found: &Found,
) -> Result<Vec<OutsideData>> {
    // A run for leftovers decides about keys by their marks alone, so it needs an entry for its own buckets, too.
    let own = if at.run.scope() == Scope::Leftovers { &[] } else { graph.nodes() };
    let Some(mut search) = BucketSearch::outside(own, written, &at.run.region) else { return Ok(Vec::new()) };
    for (stack, state) in inside {
        search.add_state(&at.run.key().sibling(stack), state);
    }
    // The states come first: a bucket that leaves one meanwhile is in a list by then.
    let states = at.states().await?;
    for (prefix, state) in states.that_may(|summary| search.may_be_among(&summary.identities)) {
        if let Some(doc) = at.index.readable_part(at.bucket, state).await? {
            let region = state.listed.region.as_ref().unwrap_or(&at.run.region);
            search.add_state(&StackKey::new(prefix, &state.listed.stack, region), &doc);
        }
    }
    let lists = match at.index.leftovers.with_unreadable(at.bucket).await {
        Err(denied) if denied.run_result == RunResult::AccessDenied => Vec::new(),
        lists => lists?,
    };
    for (key, list) in lists {
        if let Some(list) = list {
            search.add_list(&key, &list);
        }
    }
    Ok(search.finish(at.run, &found.dropped_buckets))
}
