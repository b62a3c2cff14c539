//! Finds the entries that leave their list without an answer of AWS.

use ebb_engine::StateSummary;
use ebb_engine::neighbours::Need;
use ebb_engine::retention::chosen::ChosenLeftovers;
use ebb_engine::retention::finding::{Finding, Rank};
use ebb_engine::stored::list::Entry;
use ebb_model::{Bucket, Code, Run};
use ebb_store::IndexedState;
use ebb_store::cdkd::prefixes::AllStates;
use ebb_store::cdkd::state_file;

use crate::neighbours::NeighbourFindings;

/// Notes the entries that leave the list without an answer of AWS: log groups that a deployed stack takes over, nested stacks
/// without a state, and validation records.
pub(super) fn note(run: &Run, choice: &mut ChosenLeftovers, found: &mut NeighbourFindings, states: &AllStates) {
    for (id, entry) in &choice.listed.entries {
        if let Some(why) = entry.why_handed_over(run, &found.log_groups)
            && is_life_over(run, entry, states)
        {
            found.verdict.add_need(id, Need::Retain(why.to_owned()));
            // Its usual reason advises a confirmation, for which the entry would be missing.
            choice.last_words.push(Finding::new(id, Code::Retained, why).ranked(Rank::OnlyWords));
            choice.listed.adopted.insert(id.clone());
        }
        if entry.nested_stack().is_some_and(|stack| !states.has_stack(&run.key().sibling(&stack))) {
            choice.last_words.push(Finding::new(id, Code::RecordGone, "its state does not exist any more").ranked(Rank::Always));
        }
        if let Some(why) = entry.why_left_for_others()
            && entry.too_young(run).is_none()
            && !found.verdict.shared.contains_key(id)
        {
            choice.last_words.push(Finding::new(id, Code::RecordGone, why).ranked(Rank::OverOptions));
        }
    }
}

/// Takes a create that a cancelled deployment had begun off the list of leftovers, if the stack is deployed again with that logical
/// ID and the entry needs nothing. Otherwise a person who looked for the leftover could find the new resource, and delete that.
pub(super) async fn unlist_repeated_creates(bucket: &dyn Bucket, run: &Run, choice: &mut ChosenLeftovers, states: &AllStates) {
    let begun = choice.listed.entries.iter().filter(|(_, entry)| entry.is_begun_create() && entry.facts.needs.is_empty());
    for (id, entry) in begun {
        let (stack, logical_id) = entry.origin();
        if states.has_stack(&run.key().sibling(stack))
            && let Ok(Some(state)) = state_file::read_only(bucket, &run.key().sibling(stack)).await
            && state.contains(logical_id)
        {
            choice
                .last_words
                .push(Finding::new(id, Code::Shared, "a later deployment has created its logical ID").ranked(Rank::Always));
            choice.listed.adopted.insert(id.clone());
        }
    }
}

/// Whether the state that has left the entry is deleted or deployed again. A teardown writes its list first, so until then the
/// deleted writer would count as a deployed one, and two such stacks would hand a group over to each other.
fn is_life_over(run: &Run, entry: &Entry, states: &AllStates) -> bool {
    let mut origin_states = states_in_same_place(run, states).filter(|state| state.listed.stack == entry.origin().0);
    origin_states.all(|state| state.summary().and_then(StateSummary::deployed_at).is_some_and(|at| at > entry.left_at))
}

/// The states under the prefix of the run that may be of its region.
fn states_in_same_place<'a>(run: &'a Run, states: &'a AllStates) -> impl Iterator<Item = &'a IndexedState> {
    let under_prefix = states.states.iter().filter(move |(prefix, _)| *prefix == run.prefix).map(|(_, state)| state);
    under_prefix.filter(move |state| state.listed.region.as_ref().is_none_or(|region| *region == run.region))
}
