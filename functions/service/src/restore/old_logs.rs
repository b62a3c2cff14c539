//! Which old log groups in the way of a deployment have to stay. No one gets a command that deletes these.

use std::collections::BTreeMap;

use ebb_engine::marks::holder::Gone;
use ebb_engine::neighbours::Need;
use ebb_engine::restore::ways_back::OldLogs;
use ebb_engine::stored::list::List;
use ebb_model::{Result, Run, root_of};
use ebb_store::IndexedState;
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
    let needed = needed_by_others(list, at).await;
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
async fn needed_by_others(list: &List, at: Neighbourhood<'_>) -> Result<BTreeMap<String, String>> {
    let mut around = Around::without_lists(at).await?;
    // A deployment that has failed at the group has already created resources that name it.
    around.states.states.retain(|(prefix, state)| !is_own_state(prefix, state, at.run));
    let survey = Box::pin(survey_of(at, list, &around, None, &Gone::default())).await?;
    let mut needed = BTreeMap::new();
    let Some(choice) = &survey.choice else { return Ok(needed) };
    for (id, entry) in &choice.listed.entries {
        if let Some(Need::Retain(why) | Need::Hold(why)) = survey.found.verdict.needed.get(id) {
            needed.insert(entry.physical_id.clone(), why.clone());
        }
    }
    Ok(needed)
}

/// Says whether it is the state of the run's stack, or of one that is nested in it.
fn is_own_state(prefix: &str, state: &IndexedState, run: &Run) -> bool {
    prefix == run.prefix && state.listed.region.as_ref() == Some(&run.region) && root_of(&state.listed.stack) == run.stack
}
