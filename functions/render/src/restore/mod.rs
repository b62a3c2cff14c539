//! The steps that restore deleted stacks with their data: save it, import it, deploy, and end that saving. People and programs get
//! them as a [script](Restore::script). Ebb itself deploys nothing.

pub mod check;
mod notes;
mod script;
#[cfg(test)]
mod tests;
pub mod ways_back;

use std::cmp::Reverse;
use std::collections::BTreeMap;

pub use check::{is_restored, missing_imports};
use ebb_api::tone::Tone;
use ebb_engine::restore::ways_back::{Comeback, WaysBack};
use ebb_model::request::in_requests;
use ebb_model::time::words::in_utc;
use ebb_model::{Request, text};
pub use notes::Summary;
use notes::danger_of_push;
use ways_back::request_for_stack;

use super::view::{Entry, ProblemGroup, Way};
use crate::command::{Ebb, Verb};

pub(super) const GUIDE: &str = "docs/guide/get-a-stack-back.md";

/// The stacks of one account that come back together.
pub struct Restore<'a> {
    /// All that the `names` match.
    pub stacks: Vec<&'a WaysBack>,
    /// The stacks and the patterns that a person has typed.
    pub names: &'a [String],
    pub ebb: &'a Ebb,
    /// A request with their bucket, prefix and role, and with their region if someone has named one.
    pub place: &'a Request,
}

impl<'a> Restore<'a> {
    /// Returns the stacks that the restore deploys: those that a person has named exactly, and those that await their deployment.
    /// The old app must not be deployed over a living stack that a pattern happens to match.
    fn coming(&self) -> Vec<&'a WaysBack> {
        let mut coming = self.stacks.clone();
        coming.retain(|ways| self.takes(ways));
        coming
    }

    /// Says whether the restore includes the stack, because a person has named it exactly or it awaits its deployment.
    fn takes(&self, ways: &WaysBack) -> bool {
        self.names.contains(&ways.stack) || matches!(ways.comeback, Comeback::Undeployed | Comeback::Imported)
    }

    /// Whether data is to be imported, or is imported and not deployed yet.
    fn has_data(&self) -> bool {
        self.coming().iter().any(|ways| ways.has_import() || ways.comeback == Comeback::Imported)
    }

    /// Whether there is anything to deploy.
    pub fn is_possible(&self) -> bool {
        self.has_data() || self.coming().iter().any(|ways| ways.comeback == Comeback::Undeployed)
    }

    /// The commands that save the data which no import restores. `None` if a name cannot be written into one.
    fn all_saves(&self) -> Option<Vec<String>> {
        let mut saves = Vec::new();
        for ways in self.coming() {
            let Some(way) = &ways.with_data else { continue };
            saves.extend(self.save(ways, &way.retain)?);
        }
        Some(saves)
    }

    /// Groups the stacks to deploy by region, beginning with the region that was torn down last. A teardown deletes last what the
    /// others need, so that region is deployed first. cdkd finds the order within a region.
    fn by_region(&self) -> Vec<Vec<&'a WaysBack>> {
        let mut by_region: BTreeMap<&str, Vec<&WaysBack>> = BTreeMap::new();
        for ways in self.coming() {
            by_region.entry(&ways.region).or_default().push(ways);
        }
        let mut regions = Vec::from_iter(by_region.into_values());
        regions.sort_by_key(|stacks| Reverse(stacks.iter().map(|ways| ways.torn_down_at()).max()));
        regions
    }

    /// Returns the `ebb save` commands for the data with these names, or `None` if one of them cannot be printed.
    fn save(&self, ways: &WaysBack, names: &[String]) -> Option<Vec<String>> {
        let mut commands = Vec::new();
        for names in in_requests(names) {
            let command = Verb::Save.alone().names(names);
            commands.push(self.ebb.advise("", command, &request_for_stack(ways, self.place))?.command);
        }
        Some(commands)
    }

    /// Returns what `ebb leftovers` says about the restore, or `None` if there is nothing to import, to save or to warn of.
    pub fn in_words(&self) -> Option<ProblemGroup> {
        let coming = self.coming();
        let first = *coming.first()?;
        if self.has_data() {
            return Some(self.pointer(first));
        }
        let mut notes = self.warnings();
        let mut ways = Vec::new();
        match self.all_saves() {
            Some(saves) if saves.is_empty() => {}
            Some(saves) => ways.push(Way { effect: "First save the data".to_owned(), commands: vec![saves.join(" && ")] }),
            None => notes.push(format!("Ebb cannot print one of the names in a command: see {GUIDE}.")),
        }
        if notes.is_empty() && ways.is_empty() {
            return None;
        }
        let title = format!("Before you deploy {} again", self.shown_names());
        Some(ProblemGroup { ways, ..ProblemGroup::list(&title, Tone::Good, notes.into_iter().map(Entry::plain).collect()) })
    }

    /// The command that writes the script, with only what a person has to know before the next push.
    fn pointer(&self, first: &WaysBack) -> ProblemGroup {
        let coming = self.coming();
        let name = self.shown_names();
        let deleted_at = coming.iter().flat_map(|ways| &ways.with_data).map(|way| way.deleted_at).max();
        let mut title = format!("{name} can come back with its data");
        let mut effect = "To write the script that restores it";
        if coming.iter().any(|ways| ways.comeback == Comeback::Imported) {
            title = format!("The restore of {name} is not finished, so run its script again");
            effect = "If you no longer have the script, to write a new one";
        } else if let Some(at) = deleted_at {
            title = format!("{title} of {}", in_utc(at));
        }
        let dangers = coming.iter().filter_map(|ways| danger_of_push(ways)).map(Entry::plain).collect();
        let place = if self.has_several_regions() { self.place.clone() } else { request_for_stack(first, self.place) };
        let command = self.ebb.write_at(Verb::Restore.alone().names(self.names), &place);
        let way = Way { effect: effect.to_owned(), commands: vec![command] };
        ProblemGroup { ways: vec![way], ..ProblemGroup::list(&title, Tone::Good, dangers) }
    }

    fn has_several_regions(&self) -> bool {
        self.by_region().len() > 1
    }

    fn shown_names(&self) -> String {
        text::display(&self.names.join(", "))
    }
}

/// Returns each import as `LogicalId=physical ID`, with a `?` after the logical ID of one that a deployment can create again.
fn import_arguments(ways: &WaysBack) -> Vec<String> {
    let Some(way) = &ways.with_data else { return Vec::new() };
    let mut imports = Vec::new();
    for (logical, physical) in &way.import {
        let mark = if way.replaceable.contains(logical) { check::REPLACEABLE.to_string() } else { String::new() };
        imports.push(format!("{logical}{mark}={physical}"));
    }
    imports
}
