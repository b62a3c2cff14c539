//! The steps that restore deleted stacks with their data: save it, import it, deploy, and undo that saving. A person gets them as a
//! [script](Restore::script), and a program as two commands. Ebb itself deploys nothing.

mod check;
mod notes;
mod script;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::BTreeMap;

pub use check::{is_restored, missing_imports};
pub use notes::Summary;
use serde_json::Value;

use super::{Entry, ProblemGroup, Way};
use crate::base::page::{Tone, in_utc};
use crate::base::text;
use crate::request::command::{Check, Ebb, Flag, Verb};
use crate::request::in_requests;
use crate::tell::client::{Comeback, WaysBack};

pub(super) const GUIDE: &str = "docs/guide/get-a-stack-back.md";
pub(super) const NO_UNDO: &str = "Saved data stays saved, because the parameter DenyOptions forbids an undo.";

/// The stacks of one account that come back together.
pub struct Restore<'a> {
    /// All that the `names` match.
    pub stacks: Vec<&'a WaysBack>,
    /// The stacks and the patterns that a person has typed.
    pub names: &'a [String],
    pub ebb: &'a Ebb,
    /// A request with their bucket, prefix and role, and with their region if someone has named one.
    pub place: &'a Value,
}

/// Each of these is a command.
struct Steps {
    saves: Vec<String>,
    /// One for each region.
    deployments: Vec<String>,
    undos: Vec<String>,
}

impl<'a> Restore<'a> {
    /// The stacks that it deploys. The old app must not be deployed over a living stack that a pattern happens to match.
    fn coming(&self) -> Vec<&'a WaysBack> {
        let mut coming = self.stacks.clone();
        coming.retain(|ways| self.takes(ways));
        coming
    }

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

    /// `None` if a name cannot be written into a command. Nothing may then be imported, because it would not be saved.
    fn steps(&self) -> Option<Steps> {
        let mut steps = Steps { saves: Vec::new(), deployments: Vec::new(), undos: Vec::new() };
        for ways in self.coming() {
            let Some(way) = &ways.with_data else { continue };
            steps.saves.extend(self.retain(ways, &way.retain, &[])?);
            steps.undos.extend(self.retain(ways, &way.undo, &[Flag::Undo, Flag::Yes])?);
        }
        for stacks in self.by_region() {
            let names = Vec::from_iter(stacks.iter().map(|ways| ways.stack.clone()));
            steps.deployments.push(self.ebb.cdkd_deploy(&names, stacks[0]));
        }
        Some(steps)
    }

    /// A teardown deletes last what the others need, so that region is deployed first. cdkd finds the order within a region.
    fn by_region(&self) -> Vec<Vec<&'a WaysBack>> {
        let mut by_region: BTreeMap<&str, Vec<&WaysBack>> = BTreeMap::new();
        for ways in self.coming() {
            by_region.entry(&ways.region).or_default().push(ways);
        }
        let mut regions = Vec::from_iter(by_region.into_values());
        regions.sort_by_key(|stacks| Reverse(stacks.iter().map(|ways| ways.torn_down_at()).max()));
        regions
    }

    fn retain(&self, ways: &WaysBack, names: &[String], flags: &[Flag<'_>]) -> Option<Vec<String>> {
        let mut commands = Vec::new();
        for names in in_requests(names) {
            let command = Verb::Save.alone().names(names).flags(flags.iter().copied());
            commands.push(self.ebb.advise("", command, &ways.request(self.place))?.command);
        }
        Some(commands)
    }

    /// What `ebb leftovers` says about the restore.
    pub fn in_words(&self) -> Option<ProblemGroup> {
        let coming = self.coming();
        let first = *coming.first()?;
        if self.has_data() && self.ebb.in_terminal.is_some() {
            return Some(self.pointer(first));
        }
        let mut notes = self.warnings();
        let mut ways = Vec::new();
        match self.steps() {
            Some(steps) if self.has_data() => ways = self.for_programs(steps),
            Some(steps) if steps.saves.is_empty() => {}
            Some(steps) => ways.push(joined("First save the data", &steps.saves)),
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
        let dangers = coming.iter().filter_map(|ways| ways.danger_of_push()).map(Entry::plain).collect();
        let place = if self.has_several_regions() { self.place.clone() } else { first.request(self.place) };
        let command = self.ebb.write_at(Verb::Restore.alone().names(self.names), &place);
        let way = Way { effect: effect.to_owned(), commands: vec![command] };
        ProblemGroup { ways: vec![way], ..ProblemGroup::list(&title, Tone::Good, dangers) }
    }

    /// No one can answer a question here. The only one of `cdkd import` is whether it may write the state.
    fn for_programs(&self, steps: Steps) -> Vec<Way> {
        let mut imports = Vec::new();
        let mut checks = Vec::new();
        for ways in self.coming() {
            let Some(way) = ways.with_data.as_ref().filter(|way| !way.import.is_empty()) else { continue };
            imports.extend(self.ebb.cdkd_import(&way.import, ways).map(|import| format!("{import} --yes")));
            let check = Verb::Restore.of(&ways.stack).flags([Flag::Check(Check::Imported, &ways.imports())]);
            checks.push(self.ebb.write_at(check, &ways.request(self.place)));
        }
        let mut ways = Vec::new();
        if !imports.is_empty() {
            let effect = if steps.saves.is_empty() { "1. Import the data" } else { "1. Save the data, and import it" };
            ways.push(joined(effect, &[steps.saves, imports].concat()));
        } else if !steps.saves.is_empty() {
            ways.push(joined("First save the data", &steps.saves));
        }
        let undo = if steps.undos.is_empty() { "" } else { ", and undo that saving" };
        let commands = [checks, steps.deployments.clone(), steps.deployments, steps.undos].concat();
        ways.push(joined(&format!("2. When no import remains, deploy twice{undo}"), &commands));
        ways
    }

    fn has_several_regions(&self) -> bool {
        self.by_region().len() > 1
    }

    fn shown_names(&self) -> String {
        text::display(&self.names.join(", "))
    }
}

/// One command for a shell, in which nothing follows a failure.
fn joined(effect: &str, commands: &[String]) -> Way {
    Way { effect: effect.to_owned(), commands: vec![commands.join(" && ")] }
}

impl WaysBack {
    fn has_import(&self) -> bool {
        self.with_data.as_ref().is_some_and(|way| !way.import.is_empty())
    }

    /// Each as `LogicalId=physical ID`.
    fn imports(&self) -> Vec<String> {
        let Some(way) = &self.with_data else { return Vec::new() };
        let mut imports = Vec::new();
        for (logical, physical) in &way.import {
            let mark = if way.replaceable.contains(logical) { check::REPLACEABLE.to_string() } else { String::new() };
            imports.push(format!("{logical}{mark}={physical}"));
        }
        imports
    }

    fn torn_down_at(&self) -> crate::Millis {
        self.for_restore.as_ref().map_or(0, |facts| facts.torn_down_at)
    }
}
