//! The way back with data, in two blocks. `cdkd import` also succeeds if it has imported only a part, so a person has to look at
//! the leftovers between them.

use serde_json::Value;

use super::{NO_UNDO, listed};
use crate::base::page::{Tone, in_utc};
use crate::base::text;
use crate::record::leftovers::EXPOSED_TO_PUSH;
use crate::request::command::{Ebb, Flag, Verb};
use crate::request::in_requests;
use crate::tell::client::{Comeback, LastPush, WaysBack, WithData};
use crate::tell::view::{Entry, ProblemGroup, Way};

const GUIDE: &str = "docs/guide/get-a-stack-back.md";
const NO_PUSH: &str = "Until step 2 succeeds, avoid pushes and `cdkd rollback`: they can lose data.";

/// The stacks of one region that come back together.
pub(super) struct Preview<'a> {
    pub(super) stacks: &'a [&'a WaysBack],
    pub(super) pattern: &'a str,
    pub(super) ebb: &'a Ebb,
    pub(super) place: &'a Value,
}

impl Preview<'_> {
    pub(super) fn in_words(&self) -> Option<ProblemGroup> {
        let coming: Vec<&WaysBack> = self.stacks.iter().copied().filter(|ways| self.takes(ways)).collect();
        let first = *coming.first()?;
        let has_import = coming.iter().any(|ways| ways.has_import());
        let deploys = has_import || coming.iter().any(|ways| ways.comeback == Comeback::Imported);
        let mut notes = self.notes(deploys);
        let mut steps = Vec::new();
        if let Some(saving) = self.saving_and_imports(&coming) {
            let saves = coming.iter().flat_map(|ways| &ways.with_data).any(|way| !way.retain.is_empty());
            if saves && first.is_undo_denied {
                notes.push(NO_UNDO.to_owned());
            }
            if has_import {
                let effect = if saves { "1. Save the data, and import it" } else { "1. Import the data" };
                steps.push(self.block(effect, [saving, vec![self.look(first)]].concat()));
            } else if !saving.is_empty() {
                steps.push(self.block("First save the data", saving));
            }
            steps.extend(self.deletes_of_logs(&coming));
            steps.extend(deploys.then(|| self.deployment(&coming, first)));
        } else {
            notes.push(format!("Ebb cannot print one of the names in a command: see {GUIDE}."));
        }
        if deploys {
            let app =
                if first.is_deployed() { "today's CDK app, which must have these constructs" } else { "the CDK app of then" };
            let preview = if first.stack == self.pattern { " A pattern gets a whole preview back." } else { "" };
            notes.push(format!(
                "Use {app}, and add your pipeline's -c flags to cdkd. Other stacks that it uses must be deployed.{preview}"
            ));
            notes.push(NO_PUSH.to_owned());
        }
        if notes.is_empty() && steps.is_empty() {
            return None;
        }
        if let Some(variable) = self.ebb.profile_variable(&first.account).filter(|_| !steps.is_empty()) {
            notes.push(format!("Set the variable {variable} to your AWS profile for that account."));
        }
        let name = text::display(self.pattern);
        let title = match coming.iter().flat_map(|ways| &ways.with_data).map(|way| way.deleted_at).max() {
            _ if deploys && !has_import => format!("No import remains for {name}"),
            Some(at) => format!("To get {name} back with its data of {}", in_utc(at)),
            None => format!("Before you deploy {name} again"),
        };
        let mut group = ProblemGroup::list(&title, Tone::Good, notes.into_iter().map(Entry::plain).collect());
        group.ways = steps;
        Some(group)
    }

    /// The app of then must not be deployed over a living stack that a pattern happens to match.
    fn takes(&self, ways: &WaysBack) -> bool {
        ways.stack == self.pattern || matches!(ways.comeback, Comeback::Undeployed | Comeback::Imported)
    }

    fn notes(&self, deploys: bool) -> Vec<String> {
        let mut notes = Vec::new();
        for ways in self.stacks {
            let stack = if ways.stack == self.pattern { String::new() } else { format!("{}: ", text::display(&ways.stack)) };
            if self.takes(ways) {
                notes.extend(ways.notes(deploys).iter().map(|note| format!("{stack}{note}")));
            } else if deploys && ways.with_data.is_some() {
                notes.push(format!("{stack}It has a state again, so its old data is left out. Name it alone to see that."));
            } else if deploys && ways.comeback == Comeback::Unknown {
                notes.push(format!("{stack}It has a state, so it is left out. If it is deleted in part, add it to step 2."));
            }
        }
        notes
    }

    /// All data is saved before the first import can fail. `None` if a name cannot be printed.
    fn saving_and_imports(&self, coming: &[&WaysBack]) -> Option<Vec<String>> {
        let mut saving = Vec::new();
        let mut imports = Vec::new();
        for ways in coming {
            let Some(way) = &ways.with_data else { continue };
            saving.extend(self.retain(ways, &way.retain, None)?);
            imports.extend(self.ebb.cdkd_import(&way.import, ways));
        }
        Some([saving, imports].concat())
    }

    fn deletes_of_logs(&self, coming: &[&WaysBack]) -> Vec<Way> {
        let mut deletes = Vec::new();
        for ways in coming {
            for logs in &ways.old_logs {
                let effect = format!("The deployment needs the name {}. To delete its old logs", text::display(&logs.name));
                deletes.push(self.block(&effect, self.ebb.delete_old_logs(logs, ways)));
            }
        }
        deletes
    }

    fn deployment(&self, coming: &[&WaysBack], first: &WaysBack) -> Way {
        let stacks: Vec<String> = coming.iter().map(|ways| ways.stack.clone()).collect();
        // Only the second deployment updates what an imported resource refers to, such as the trigger of a user pool.
        let mut commands = vec![self.ebb.cdkd_deploy(&stacks, first); 2];
        let mut has_other_saved = false;
        let mut has_undo = false;
        for ways in coming {
            has_other_saved |= !ways.saved.is_empty();
            let Some(way) = &ways.with_data else { continue };
            has_other_saved |= way.has_saved;
            has_undo |= !way.undo.is_empty();
            commands.extend(self.retain(ways, &way.undo, Some(Flag::Undo)).unwrap_or_default());
        }
        commands.extend(has_other_saved.then(|| self.look(first)));
        let effect = if has_undo {
            "2. When no import remains, deploy twice, and undo that saving"
        } else if coming.iter().any(|ways| ways.has_import()) {
            "2. When no import remains, deploy twice"
        } else {
            "2. Paste the step 2 that came with the import. If you no longer have it"
        };
        self.block(effect, commands)
    }

    fn retain(&self, ways: &WaysBack, names: &[String], flag: Option<Flag<'_>>) -> Option<Vec<String>> {
        let mut commands = Vec::new();
        for names in in_requests(names) {
            commands.push(self.ebb.advise("", Verb::Retain.alone().names(names).flags(flag), &ways.request(self.place))?.command);
        }
        Some(commands)
    }

    fn look(&self, ways: &WaysBack) -> String {
        self.ebb.write_at(Verb::Leftovers.of(self.pattern), &ways.request(self.place))
    }

    /// No command follows one that has failed. A program gets the block as one command.
    fn block(&self, effect: &str, mut commands: Vec<String>) -> Way {
        if self.ebb.in_terminal.is_none() {
            commands = vec![commands.join(" && ")];
        }
        for command in commands.iter_mut().rev().skip(1) {
            command.push_str(" &&");
        }
        Way { effect: effect.to_owned(), commands }
    }
}

impl WaysBack {
    fn has_import(&self) -> bool {
        self.with_data.as_ref().is_some_and(|way| !way.import.is_empty())
    }

    /// An installation of 0.7.0 tells only of the last push.
    fn is_deployed(&self) -> bool {
        self.comeback == Comeback::Deployed || self.last_push == LastPush::Succeeded
    }

    fn notes(&self, deploys: bool) -> Vec<String> {
        let mut notes = Vec::new();
        if !self.exposed.is_empty() {
            notes.push(format!("A push can delete {}: {EXPOSED_TO_PUSH}.", listed(&self.exposed)));
        }
        if !self.deleted_since.is_empty() {
            let names = listed(&self.deleted_since);
            notes.push(format!("cdkd has since deleted {names}, unless that push retained it. It is in no import: see {GUIDE}."));
        }
        if !deploys && self.with_data.is_none() {
            return notes;
        }
        if !self.left_out.is_empty() {
            notes.push(format!("Left out, as from a failed or earlier deployment: {}.", listed(&self.left_out)));
        }
        notes.extend(self.with_data.iter().flat_map(WithData::notes));
        let mut in_the_way = match (&self.with_data, &self.without_data) {
            (Some(way), _) => way.still_in_the_way.clone(),
            (None, Some(way)) => way.in_the_way.clone(),
            (None, None) => Vec::new(),
        };
        in_the_way.retain(|what| self.old_logs.iter().all(|logs| logs.what != *what));
        if !in_the_way.is_empty() {
            notes.push(format!("The deployment fails until you rename or delete {}.", listed(&in_the_way)));
        }
        notes
    }
}

impl WithData {
    fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if self.has_other_lives {
            notes.push("Other lives have left data, too: --verbose shows its dates and IDs.".to_owned());
        }
        if !self.two_copies.is_empty() {
            let names = listed(&self.two_copies);
            notes.push(format!(
                "Two copies exist of {names}: the stack is deployed again. {GUIDE} says how to return to the old one."
            ));
        }
        if !self.not_restored.is_empty() {
            notes.push(format!("No import restores {}: see {GUIDE}.", listed(&self.not_restored)));
        }
        if !self.with_other_key.is_empty() {
            let names = listed(&self.with_other_key);
            notes.push(format!("A failed push may have given {names} a new key. Set its default encryption back afterwards."));
        }
        notes
    }
}
