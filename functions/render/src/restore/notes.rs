//! What a person has to know before a restore: what comes back, what does not, and what can go wrong.

use ebb_engine::older_cdkd::adoption::EXPOSED_TO_PUSH;
use ebb_engine::restore::ways_back::{Comeback, WaysBack, WithData};
use ebb_model::text;
use serde::Serialize;

use super::{GUIDE, Restore};
use crate::restore::ways_back::listed;

pub(super) const NO_REPLACEMENT: &str =
    "If cdkd advises --replace or --force-stateful-recreation for an imported resource, do not follow: that deletes its data.";

/// Each list has names for people, such as `table Orders`. Among several stacks, they begin with the stack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Summary {
    pub stacks: Vec<String>,
    pub with_data: Vec<String>,
    pub empty: Vec<String>,
    pub not_restored: Vec<String>,
    /// After the restore.
    pub stays_saved: Vec<String>,
    pub warnings: Vec<String>,
}

impl Summary {
    /// The lists that are not empty, with their labels.
    pub fn lists(&self) -> Vec<(&'static str, &[String])> {
        let mut lists = vec![
            ("Comes back with its data", self.with_data.as_slice()),
            ("Comes back empty", &self.empty),
            ("No import restores", &self.not_restored),
            ("Stays saved afterwards", &self.stays_saved),
        ];
        lists.retain(|(_, names)| !names.is_empty());
        lists
    }
}

impl Restore<'_> {
    /// Says which stacks and which data come back, what comes back empty or stays saved, and what can go wrong.
    pub fn summary(&self) -> Summary {
        let mut summary = Summary { warnings: self.warnings(), ..Summary::default() };
        for ways in self.coming() {
            summary.stacks.push(self.label(ways));
            let way = ways.with_data.clone().unwrap_or_default();
            let empty = ways.for_restore.as_ref().and_then(|facts| facts.empty.clone()).unwrap_or_default();
            let saved_today = ways.for_restore.as_ref().map(|facts| facts.stays_saved.clone()).unwrap_or_default();
            let saved = [saved_today, way.to_be_saved].concat();
            summary.with_data.extend(self.note_for_stack(ways, &way.restored));
            summary.empty.extend(self.note_for_stack(ways, &empty));
            summary.not_restored.extend(self.note_for_stack(ways, &way.not_restored));
            summary.stays_saved.extend(self.note_for_stack(ways, &saved));

            let lead = self.lead(ways);
            if ways.comeback == Comeback::Undeployed && ways.for_restore.as_ref().is_none_or(|facts| facts.empty.is_none()) {
                summary
                    .warnings
                    .push(format!("{lead}Ebb cannot tell what its teardown has deleted. All other data comes back empty."));
            }
        }
        summary
    }

    /// Lists `names` in one line, after the stack's name if there are several stacks. Returns `None` without names.
    fn note_for_stack(&self, ways: &WaysBack, names: &[String]) -> Option<String> {
        if names.is_empty() { None } else { Some(format!("{}{}", self.lead(ways), listed(names))) }
    }

    /// Returns `Stack: ` for the beginning of a note, or an empty text if a person has named only this stack and it has one
    /// region.
    fn lead(&self, ways: &WaysBack) -> String {
        let is_alone = self.names == [ways.stack.as_str()] && !self.has_several_regions();
        if is_alone { String::new() } else { format!("{}: ", self.label(ways)) }
    }

    /// Returns the stack's name, with its region if the restore has several.
    fn label(&self, ways: &WaysBack) -> String {
        text::display(&if self.has_several_regions() { format!("{} in {}", ways.stack, ways.region) } else { ways.stack.clone() })
    }

    /// Returns the warnings for each stack that comes back, and for each one that is left out.
    pub(super) fn warnings(&self) -> Vec<String> {
        let deploys = self.is_possible();
        let mut warnings = Vec::new();
        for ways in &self.stacks {
            let lead = self.lead(ways);
            if self.takes(ways) {
                warnings.extend(warnings_for_stack(ways, deploys).iter().map(|warning| format!("{lead}{warning}")));
            } else if deploys && ways.with_data.is_some() {
                warnings.push(format!("{lead}It has a state again, so its old data is left out. Name it alone to see that."));
            } else if deploys && ways.comeback == Comeback::Unknown {
                warnings.push(format!("{lead}It has a state, so it is left out. If it is deleted in part, name it, too."));
            }
        }
        warnings
    }
}

/// Returns the warning that names the data which a deployment can delete, or `None` if there is none.
pub(super) fn danger_of_push(ways: &WaysBack) -> Option<String> {
    if ways.exposed.is_empty() {
        None
    } else {
        Some(format!("A deployment can delete {}: {EXPOSED_TO_PUSH}.", listed(&ways.exposed)))
    }
}

/// Returns what can go wrong when the stack is deployed again. `deploys` says whether the restore deploys anything. If it does
/// not, a stack without old data gets only the warnings about deletes.
fn warnings_for_stack(ways: &WaysBack, deploys: bool) -> Vec<String> {
    let mut warnings = Vec::from_iter(danger_of_push(ways));
    if !ways.deleted_since.is_empty() {
        let names = listed(&ways.deleted_since);
        warnings.push(format!(
            "cdkd has since deleted {names}, unless that deployment retained it. It is in no import: see {GUIDE}."
        ));
    }
    if !deploys && ways.with_data.is_none() {
        return warnings;
    }
    if !ways.left_out.is_empty() {
        warnings.push(format!("Left out, as from a failed or earlier deployment: {}.", listed(&ways.left_out)));
    }
    warnings.extend(ways.with_data.iter().flat_map(warnings_for_data));
    for logs in ways.old_logs.iter().chain(&ways.held_logs) {
        warnings.push(text::display(&match &logs.why_it_stays {
            Some(why) => format!("The deployment needs the name of {}, which stays: {why}.", logs.what),
            None => {
                format!("The deployment needs the name of {}. While that exists, the script prints its delete.", logs.what)
            }
        }));
    }
    warnings.extend(names_in_the_way(ways));
    warnings
}

/// Returns the warning that names the resources whose names would fail the deployment, or `None` if there are none. It leaves out
/// the log groups, for which the script has a check.
pub(super) fn names_in_the_way(ways: &WaysBack) -> Option<String> {
    let mut in_the_way = match (&ways.with_data, &ways.without_data) {
        (Some(way), _) => way.still_in_the_way.clone(),
        (None, Some(way)) => way.in_the_way.clone(),
        (None, None) => Vec::new(),
    };
    in_the_way.retain(|what| ways.old_logs.iter().chain(&ways.held_logs).all(|logs| logs.what != *what));
    if in_the_way.is_empty() {
        return None;
    }
    Some(format!("The deployment fails until you rename or delete {}.", listed(&in_the_way)))
}

/// Returns the warnings about the data to restore, such as a second copy, or data that no import restores.
fn warnings_for_data(way: &WithData) -> Vec<String> {
    let mut warnings = Vec::new();
    if way.has_other_lives {
        warnings.push("Earlier deployments have left data, too: `ebb leftovers --verbose` shows its dates and IDs.".to_owned());
    }
    if !way.two_copies.is_empty() {
        let names = listed(&way.two_copies);
        warnings.push(format!(
            "Two copies exist of {names}: the stack is deployed again. {GUIDE} says how to return to the old one."
        ));
    }
    if !way.not_restored.is_empty() && way.import.is_empty() {
        warnings.push(format!("No import restores {}: see {GUIDE}.", listed(&way.not_restored)));
    }
    if !way.refers_to_deleted.is_empty() {
        warnings.push(format!(
            "The teardown has deleted something that {} refers to. {NO_REPLACEMENT}",
            listed(&way.refers_to_deleted)
        ));
    }
    if !way.with_other_key.is_empty() {
        warnings.push(format!(
            "A failed deployment may have given {} a new key. The script checks that.",
            listed(&way.with_other_key)
        ));
    }
    warnings
}
