//! Which old log groups in the way of a deployment have to stay. No one gets a command that deletes these.

use std::collections::BTreeMap;

use ebb_engine::marks::holder::Gone;
use ebb_engine::neighbours::Need;
use ebb_engine::restore::ways_back::OldLogs;
use ebb_engine::stored::list::List;
use ebb_model::cdkd::identity::identity_hashes;
use ebb_model::cdkd::state::bare_row;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Result, root_of, text};
use ebb_store::IndexedState;
use ebb_store::cdkd::prefixes::AllStates;
use ebb_store::cdkd::state_file::from_journal;
use ebb_store::marks::retained::ListedMarks;

use crate::neighbours::Neighbourhood;
use crate::survey::only_leftovers::{Around, survey_of};

/// Gives each of the `groups` that is saved or needed its cause. It asks no guardrail, because Ebb does not delete them itself.
pub(super) async fn add_causes(groups: &mut [OldLogs], list: &List, at: Neighbourhood<'_>) -> Result<()> {
    if groups.is_empty() {
        return Ok(());
    }
    let names = groups.iter().map(|logs| logs.name.as_str()).collect();
    let marked = ListedMarks::default().log_groups(at.bucket, at.run, names).await?;
    let needed = needed_by_others(groups, list, at).await;
    for logs in groups.iter_mut().filter(|logs| logs.why_it_stays.is_none()) {
        logs.why_it_stays = match &needed {
            _ if marked.chosen.contains(&logs.name) => Some("someone has saved it".to_owned()),
            Ok(needed) => needed.get(&logs.name).cloned(),
            Err(error) => Some(format!("Ebb cannot tell whether another stack needs it, because {}", error.message)),
        };
    }
    Ok(())
}

/// Why other stacks need the entries, by physical ID.
async fn needed_by_others(groups: &[OldLogs], list: &List, at: Neighbourhood<'_>) -> Result<BTreeMap<String, String>> {
    let mut around = Around::without_lists(at).await?;
    // A deployment that has failed at the group has already created resources that name it.
    let run = at.run;
    let is_own =
        |prefix: &str, stack: &str, region: &str| prefix == run.prefix && region == run.region && root_of(stack) == run.stack;
    let AllStates { states, journals, .. } = &mut around.states;
    let mut needed = BTreeMap::new();
    let is_own_state = |(prefix, IndexedState { listed, .. }): &mut (String, IndexedState)| {
        is_own(prefix, &listed.stack, listed.region.as_deref().unwrap_or_default())
    };
    for (_, own) in states.extract_if(.., is_own_state) {
        // A nested stack may have imported a group.
        for logs in groups.iter().filter(|logs| may_record(&own, &logs.name, &run.region)) {
            needed.insert(logs.name.clone(), format!("the state of {} may record it", text::display(&own.listed.stack)));
        }
    }
    journals.retain(|path| !from_journal::stack_at(path).is_some_and(|key| is_own(&key.prefix, &key.stack, &key.region)));
    let survey = Box::pin(survey_of(at, list, &around, None, &Gone::default())).await?;
    let Some(choice) = &survey.choice else { return Ok(needed) };
    let verdict = &survey.found.verdict;
    for (id, entry) in &choice.listed.entries {
        let why = match verdict.needed.get(id) {
            Some(Need::Retain(why) | Need::Hold(why)) => Some(why),
            _ => verdict.unanswered.get(id),
        };
        needed.extend(why.map(|why| (entry.physical_id.clone(), why.clone())));
    }
    Ok(needed)
}

/// Says whether the state records the log group with this name, or Ebb cannot read it.
fn may_record(state: &IndexedState, name: &str, region: &str) -> bool {
    let identities = identity_hashes(&bare_row("", LOG_GROUP, name), region);
    state.summary().is_none_or(|summary| summary.identities.iter().any(|hash| identities.contains(hash)))
}
