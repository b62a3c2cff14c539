//! A due leftover that stays although no one has chosen to keep it, as a sweep and `ebb leftovers` show it.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::base::page::count;
use crate::base::text;
use crate::record::leftovers::{Entry, Kind};
use crate::request::command::{Ebb, NextCommand, flag, option_flags};
use crate::request::label;
use crate::{Run, StackRef, is_stack_name};

/// A leftover that needs attention.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct StuckLeftover {
    /// The stack that has left it.
    pub stack: String,
    /// The stack's region.
    pub region: String,
    /// Its account.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub account: String,
    /// If the sweep has several locations: the number of its own, from 0, in the order of the request.
    pub location: Option<usize>,
    /// The value of the stack's tag `owner`.
    pub owner: Option<String>,
    /// Its name in AWS, or its logical ID if it has none.
    pub name: String,
    /// Its ID for `confirmResources`.
    pub id: String,
    /// Why it stays.
    pub reason: String,
    /// The fields with which a teardown with `onlyLeftovers` deletes it. Empty if only a person can.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deleted_with: Vec<String>,
    /// How many more it stands for. All that the deployments of one stack have left outside its state needs attention once.
    #[serde(default, skip_serializing_if = "crate::base::json::is_default")]
    pub more: usize,
}

impl StuckLeftover {
    /// `None` unless the entry needs attention.
    pub fn of(StackRef { stack, region }: &StackRef, entry: &Entry) -> Option<StuckLeftover> {
        let stuck = entry.stuck()?;
        let usual: &[&str] = match entry.option() {
            _ if entry.facts.was_candidate => &["deleteData", "deleteRetained"],
            Some("deleteRetained") => &["deleteData", "deleteRetained"],
            Some(_) => &["deleteData"],
            None => &[],
        };
        let with_usual =
            |way_out: &str| usual.iter().copied().filter(|field| *field != way_out).chain([way_out]).map(str::to_owned).collect();
        let name = if entry.physical_id.is_empty() { label::logical_id(stack, &entry.id) } else { &entry.physical_id };
        Some(StuckLeftover {
            stack: text::display(stack),
            region: text::display(region),
            account: String::new(),
            location: None,
            owner: entry.owner.clone(),
            name: text::display(name),
            id: entry.name_in_run(),
            reason: stuck.why.clone(),
            deleted_with: stuck.way_out.as_deref().map(with_usual).unwrap_or_default(),
            more: 0,
        })
    }

    /// Those of these entries of the run's list that are old enough for it, or need no age.
    pub fn among<'a>(entries: impl IntoIterator<Item = &'a Entry>, run: &Run) -> Vec<StuckLeftover> {
        let (stack, due) = (run.key().stack_ref(), entries.into_iter().filter(|entry| entry.calls_in(run)));
        StuckLeftover::of_stack(&stack, due)
    }

    /// Those of the entries of one list that need attention.
    #[doc(hidden)]
    pub fn of_stack<'a>(stack: &StackRef, entries: impl IntoIterator<Item = &'a Entry>) -> Vec<StuckLeftover> {
        let mut stuck = Vec::new();
        let mut orphans = Vec::new();
        let mut holds_keys = false;
        for entry in entries {
            holds_keys |= entry.is_begun_create() && !entry.dismissed && !entry.facts.needs.is_empty();
            let list = if entry.facts.was_candidate && entry.kind != Kind::Retained { &mut orphans } else { &mut stuck };
            list.extend(StuckLeftover::of(stack, entry));
        }
        let more = orphans.len().saturating_sub(1);
        if let Some(mut first) = orphans.into_iter().next() {
            first.more = more;
            if more > 0 {
                first.reason += &format!(". Its deployments have left {} in AWS", count(more, "more orphan"));
            }
            if holds_keys {
                first.reason +=
                    ". If you keep data whose name is unknown, dismiss its key, too: otherwise a sweep can delete that";
            }
            stuck.push(first);
        }
        stuck
    }

    /// The commands that delete it and that dismiss it. `request` says where its stack is.
    pub fn commands(&self, ebb: &Ebb, request: &Value) -> Vec<NextCommand> {
        let command = |effect: &str, verb: &str, flags: Vec<String>| {
            let words = ["leftovers", verb, &self.stack].map(str::to_owned).into_iter().chain(flags);
            NextCommand { effect: effect.to_owned(), command: ebb.about(words, request) }
        };
        if !is_stack_name(&self.stack) {
            return Vec::new();
        }
        if self.more > 0 {
            let kinds = [flag("--kind", Some("orphan")), flag("--kind", Some("backups"))].concat();
            let show = ["leftovers", &self.stack].map(str::to_owned).into_iter().chain(kinds.clone());
            return vec![
                NextCommand { effect: "To see them all".to_owned(), command: ebb.about(show, request) },
                command("To leave them all in AWS for good", "dismiss", kinds),
            ];
        }
        let mut fields = json!({});
        for field in &self.deleted_with {
            fields[field] = if field == "confirmResources" { json!([self.id]) } else { true.into() };
        }
        let name = flag("--name", Some(&self.name));
        match self.deleted_with.is_empty() {
            true => {
                vec![command("If it is still the stack's, delete it by hand. Or, to leave it in AWS for good", "dismiss", name)]
            }
            false => vec![
                command("To delete it, with the other leftovers that the plan shows", "delete", option_flags(&fields)),
                command("To leave it in AWS for good", "dismiss", name),
            ],
        }
    }
}

/// For a message.
pub fn need_attention(leftovers: usize) -> String {
    format!("{} {} attention", count(leftovers, "leftover"), if leftovers == 1 { "needs" } else { "need" })
}
