//! A due leftover that stays although no one has chosen to keep it, as a sweep and `ebb leftovers` show it.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::base::page::count;
use crate::base::text;
use crate::record::leftovers::Entry;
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
}

impl StuckLeftover {
    /// `None` unless the entry needs attention.
    pub fn of(StackRef { stack, region }: &StackRef, entry: &Entry) -> Option<StuckLeftover> {
        let stuck = entry.stuck()?;
        let usual: &[&str] = match entry.option() {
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
        })
    }

    /// Those of these entries of the run's list that are old enough for it.
    pub fn among<'a>(entries: impl IntoIterator<Item = &'a Entry>, run: &Run) -> Vec<StuckLeftover> {
        let (stack, due) = (run.key().stack_ref(), entries.into_iter().filter(|entry| entry.too_young(run).is_none()));
        due.filter_map(|entry| StuckLeftover::of(&stack, entry)).collect()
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
        let mut fields = json!({});
        for field in &self.deleted_with {
            fields[field] = if field == "confirmResources" { json!([self.id]) } else { true.into() };
        }
        let name = flag("--name", Some(&self.name));
        match self.deleted_with.is_empty() {
            true => vec![command("Delete it by hand. Or, to leave it in AWS for good", "dismiss", name)],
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
