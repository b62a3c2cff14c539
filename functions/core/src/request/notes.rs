//! The `Comment` of a request. Ebb adds notes to it, because an older installation refuses a field that it does not know.
//!
//! Only this module reads and writes them. Released commands and installations match their exact words and their order, so the
//! words never change. Add no further note: a new fact gets a field of its own.
//!
//! Anyone can write a comment, so a note proves nothing, and the names in it may be invalid.

use std::fmt;

use serde_json::Value;

use crate::StackRef;
use crate::base::date::end_of;
use crate::base::text;

pub(crate) const FIELD: &str = "Comment";
const CHOSEN_FOR_AGE: &str = "Chosen for its age.";
const PLAN_OF_TEARDOWN: &str = "ebb destroy --yes";
const OTHER_LOCKS: &str = "The command has met a lock. Tear this stack down in one command with ";
const ONE_OF_SEVERAL: &str = "(one of several stacks)";
const CALLER: &str = "Started with ebb by ";
/// Scheduler replaces these keywords at each start.
/// <https://docs.aws.amazon.com/scheduler/latest/UserGuide/managing-schedule-context-attributes.html>
pub(crate) const SCHEDULE_KEYWORDS: &str = "<aws.scheduler.schedule-arn> <aws.scheduler.scheduled-time>";
/// The longest name of an IAM user or a session.
const MAX_CALLER: usize = 64;

/// The parts of a comment, in the order in which it has them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notes {
    pub origin: Option<Origin>,
    /// What a person has written.
    pub words: String,
    /// The command has named other stacks, too. For example, `ebb destroy Api Data` begins with a dry run of each, and that of
    /// `Data` cannot know that `Api` is locked. The console copies a comment into a new execution, so this counts only in a dry run.
    pub is_one_of_several: bool,
    /// Who says that they have started the run with the command.
    pub caller: Option<String>,
    /// The ARN of the schedule that has started the run, and its time. Until that start, these are Scheduler's keywords.
    pub schedule: Option<String>,
}

/// Why Ebb itself has made a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A sweep has chosen the stack by its age or its due time.
    ChosenForAge,
    /// It is a dry run whose teardown someone has already confirmed. If it is refused, no teardown follows that could tell of the
    /// refusal.
    PlanOfTeardown,
    /// Its command has found these other stacks locked, or they may stay because of a lock. A region is empty if it is not known.
    OtherLocks(Vec<StackRef>),
}

impl Notes {
    pub fn read(request: &Value) -> Notes {
        Notes::parse(request[FIELD].as_str().unwrap_or_default())
    }

    pub(crate) fn parse(comment: &str) -> Notes {
        let (mut rest, schedule) = split_schedule(comment);
        let mut notes = Notes { schedule, ..Notes::default() };
        if let Some((before, caller)) = rest.rsplit_once(CALLER) {
            notes.caller = Some(caller.to_owned());
            rest = before.trim_end();
        }
        if let Some(before) = rest.strip_suffix(ONE_OF_SEVERAL) {
            notes.is_one_of_several = true;
            rest = before.trim_end();
        }
        let (origin, words) = split_origin(rest);
        Notes { origin, words: words.to_owned(), ..notes }
    }

    /// Replaces the comment of a request. Without any note or word, the request gets no comment.
    pub fn write(&self, request: &mut Value) {
        let comment = self.to_string();
        if !comment.is_empty() {
            request[FIELD] = comment.into();
        } else if let Some(fields) = request.as_object_mut() {
            fields.shift_remove(FIELD);
        }
    }

    /// Replaces the comment of a request with its origin.
    pub fn set_origin(request: &mut Value, origin: Origin) {
        Notes { origin: Some(origin), ..Notes::default() }.write(request);
    }

    pub fn add_one_of_several(request: &mut Value) {
        Notes { is_one_of_several: true, ..Notes::verbatim(request) }.write(request);
    }

    /// Adds the caller to the input of a teardown or a sweep. A sweep with a notice has its comment in the inner request.
    pub fn add_caller(input: &mut Value, caller: &str) {
        let request = if input["request"].is_object() { &mut input["request"] } else { input };
        Notes { caller: Some(caller.to_owned()), ..Notes::verbatim(request) }.write(request);
    }

    /// The whole comment as a person's words. A new note then comes last, also in an input that someone has copied from a run.
    fn verbatim(request: &Value) -> Notes {
        Notes { words: request[FIELD].as_str().unwrap_or_default().to_owned(), ..Notes::default() }
    }

    /// The caller, safe to display.
    pub(crate) fn shown_caller(&self) -> Option<String> {
        let caller = text::brief(self.caller.as_ref()?, MAX_CALLER);
        if caller.is_empty() { None } else { Some(caller) }
    }

    pub fn is_chosen_for_age(&self) -> bool {
        self.origin == Some(Origin::ChosenForAge)
    }

    pub fn other_locks(&self) -> &[StackRef] {
        match &self.origin {
            Some(Origin::OtherLocks(stacks)) => stacks,
            _ => &[],
        }
    }
}

impl fmt::Display for Notes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut parts = Vec::new();
        match &self.origin {
            Some(Origin::ChosenForAge) => parts.push(CHOSEN_FOR_AGE.to_owned()),
            Some(Origin::PlanOfTeardown) => parts.push(PLAN_OF_TEARDOWN.to_owned()),
            Some(Origin::OtherLocks(stacks)) if !stacks.is_empty() => {
                let names = Vec::from_iter(stacks.iter().map(|other| format!("{}/{}", other.region, other.stack)));
                parts.push(format!("{OTHER_LOCKS}{}.", names.join(", ")));
            }
            Some(Origin::OtherLocks(_)) | None => {}
        }
        if !self.words.is_empty() {
            parts.push(self.words.clone());
        }
        if self.is_one_of_several {
            parts.push(ONE_OF_SEVERAL.to_owned());
        }
        parts.extend(self.caller.as_ref().map(|caller| format!("{CALLER}{caller}")));
        parts.extend(self.schedule.clone());
        formatter.write_str(&parts.join(" "))
    }
}

/// The comment without the schedule at its end, and that schedule.
fn split_schedule(comment: &str) -> (&str, Option<String>) {
    if let Some(before) = comment.strip_suffix(SCHEDULE_KEYWORDS) {
        return (before.trim_end(), Some(SCHEDULE_KEYWORDS.to_owned()));
    }
    let Some((rest, time)) = comment.rsplit_once(' ') else { return (comment, None) };
    let (before, arn) = rest.rsplit_once(' ').unwrap_or(("", rest));
    if arn.contains(":schedule/") && end_of(time).is_ok() { (before, Some(format!("{arn} {time}"))) } else { (comment, None) }
}

/// The origin with which a comment begins, and the words after it.
fn split_origin(comment: &str) -> (Option<Origin>, &str) {
    // A person's words can begin with this command, too.
    if comment == PLAN_OF_TEARDOWN {
        return (Some(Origin::PlanOfTeardown), "");
    }
    if let Some(words) = comment.strip_prefix(CHOSEN_FOR_AGE) {
        return (Some(Origin::ChosenForAge), words.trim_start());
    }
    let Some(rest) = comment.strip_prefix(OTHER_LOCKS) else { return (None, comment) };
    let (names, words) = rest.split_once('.').unwrap_or((rest, ""));
    let mut stacks = Vec::new();
    for name in names.split(", ") {
        let (region, stack) = name.split_once('/').unwrap_or(("", name));
        stacks.push(StackRef { stack: stack.to_owned(), region: region.to_owned() });
    }
    (Some(Origin::OtherLocks(stacks)), words.trim_start())
}

#[cfg(test)]
mod tests;
