//! The ways back of a deleted stack, as commands. The one that loses nothing comes first.

use serde_json::{Value, json};

use super::{Entry, ProblemGroup, Way, said};
use crate::RequestOption;
use crate::base::page::{Tone, in_utc};
use crate::base::text;
use crate::request::MAX_IDS;
use crate::request::command::{Ebb, NextCommand, Verb};
use crate::tell::client::{LastPush, WaysBack, WithData, WithoutData};

const GUIDE: &str = "docs/guide/get-a-stack-back.md";

impl WaysBack {
    /// `request` says where the stack is.
    pub fn in_words(&self, ebb: &Ebb, request: &Value) -> Vec<ProblemGroup> {
        let mut groups = Vec::from_iter(self.with_data.iter().map(|way| self.with(way, ebb, request)));
        if self.last_push == LastPush::RolledBack {
            let mut group = ProblemGroup::list("A failed push may have left more names", Tone::Note, Vec::new());
            let effect = "To tear its empty stack down, which lists them, and then look again";
            group.ways.extend(ebb.advise(effect, Verb::Destroy.alone(), request).map(Way::from));
            groups.push(group);
        }
        groups.extend(self.without_data.iter().map(|way| self.without(way, ebb, request)));
        groups
    }

    fn with(&self, way: &WithData, ebb: &Ebb, request: &Value) -> ProblemGroup {
        let mut notes = Vec::new();
        if way.has_other_lives {
            notes.push("Other lives have left data, too: --verbose shows its dates and IDs.".to_owned());
        }
        if !way.two_copies.is_empty() {
            let names = listed(&way.two_copies);
            notes.push(format!(
                "Two copies exist of {names}: the stack is deployed again. {GUIDE} says how to return to the old one."
            ));
        }
        if !way.not_restored.is_empty() {
            notes.push(format!("No import restores {}: see {GUIDE}.", listed(&way.not_restored)));
        }
        if !way.with_other_key.is_empty() {
            let names = listed(&way.with_other_key);
            notes.push(format!("A failed push may have given {names} a new key. Set its default encryption back afterwards."));
        }
        if !way.still_in_the_way.is_empty() {
            notes.push(format!("The deployment fails until you rename or delete {}.", listed(&way.still_in_the_way)));
        }
        let title = format!("To get {} back with its data of {}", text::display(&self.stack), in_utc(way.deleted_at));
        let mut group = ProblemGroup::list(&title, Tone::Good, notes.into_iter().map(Entry::plain).collect());
        for names in way.retain.chunks(MAX_IDS) {
            let effect = "First save the data. That lasts until a confirmation deletes it";
            group.ways.extend(ebb.advise(effect, Verb::Retain.alone().names(names), request).map(Way::from));
        }
        if let Some(import) = ebb.cdkd_import(&way.import, self) {
            let with = match self.last_push {
                LastPush::Succeeded => "today's CDK app, which must have these constructs",
                LastPush::RolledBack | LastPush::Unknown => "the CDK app of then, after the stacks that it uses",
            };
            let effect = format!("Import and deploy with {with}{}", ebb.signed_in_to(&self.account));
            group.ways.push(Way { effect, commands: vec![import, ebb.cdkd_deploy(self)] });
        }
        group
    }

    fn without(&self, way: &WithoutData, ebb: &Ebb, request: &Value) -> ProblemGroup {
        let title = format!("To deploy it without its data, free the name of {}", listed(&way.in_the_way));
        let obstacles = way.obstacles.iter().map(|why| Entry::plain(said(why))).collect();
        let mut group = ProblemGroup::list(&title, Tone::Note, obstacles);
        let Some(freeing) = &way.request else {
            group
                .entries
                .push(Entry::plain("Remove that cause and look again, or choose another name in the CDK app.".to_owned()));
            if let Some(import) = ebb.cdkd_import(&way.import, self) {
                let effect = format!("Or import what is no data, and look again{}", ebb.signed_in_to(&self.account));
                group.ways.push(Way { effect, commands: vec![import] });
            }
            return group;
        };
        group.entries.extend(freeing.overrides.iter().map(|what| Entry::plain(said(&format!("the command deletes {what}")))));
        let mut fields = json!(freeing.options);
        fields[RequestOption::ConfirmResources] = json!(freeing.confirm_resources);
        let limit = if freeing.may_leave_some { ", as far as nothing needs or protects them" } else { "" };
        let effect = format!("To delete {} for good{limit}", listed(&freeing.deletes));
        let next = ebb.advise("", Verb::Destroy.with_options(&fields), request);
        group.ways.extend(next.map(|next| Way::from(NextCommand { effect, ..next })));
        group
    }
}

fn listed(names: &[String]) -> String {
    let once: indexmap::IndexSet<String> = names.iter().map(|name| text::display(name)).collect();
    Vec::from_iter(once).join(", ")
}

impl From<NextCommand> for Way {
    fn from(NextCommand { effect, command }: NextCommand) -> Way {
        Way { effect, commands: vec![command] }
    }
}
