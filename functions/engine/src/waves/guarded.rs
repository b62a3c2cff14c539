//! The refusal of a teardown whose checks have found resources that are protected, full or blocked.

use std::collections::BTreeSet;

use ebb_model::message::{verbatim, with_flags};
use ebb_model::request::label;
use ebb_model::{Code, Refusal, Run, RunError, text};
use indexmap::IndexMap;

use super::PlanState;

const MOST_NAMED: usize = 8;
const MOST_BYTES: usize = 800;

/// Returns the refusal `Guarded`, which names the guarded resources and the options that would help.
pub(super) fn refusal(state: &PlanState<'_>) -> RunError {
    let causes = causes(state, |_| true);
    causes.refusal(Refusal::Guarded).followed_by(&what_helps(&causes.reasons, &state.record.run))
}

/// The guards that refuse a run, in words.
pub(super) struct Causes {
    pub(super) reasons: Vec<Code>,
    /// Has each resource with its cause.
    message: String,
    /// Has each cause with its resources.
    gist: String,
}

impl Causes {
    pub(super) fn refusal(&self, refusal: Refusal) -> RunError {
        RunError { gist: Some(text::display(&self.gist)), ..refusal.because(&self.message) }
    }
}

/// Collects the guards whose codes `is_meant` takes: all codes, and a message and a gist that name the first `MOST_NAMED`
/// resources.
pub(super) fn causes(state: &PlanState<'_>, is_meant: impl Fn(Code) -> bool) -> Causes {
    let run = &state.record.run;
    let mut reasons = Vec::new();
    let mut each = Vec::new();
    // One load balancer blocks several subnets and a security group.
    let mut by_cause: IndexMap<String, Vec<String>> = IndexMap::new();
    for &node in state.graph.by_id() {
        let Some(row) = state.row(node) else { continue };
        let Some((reason, why)) = row.guard().filter(|(reason, _)| is_meant(*reason)) else { continue };
        reasons.push(reason);
        if each.len() < MOST_NAMED {
            let name = label::resource(&run.stack, state.id(node), row.construct_path.as_deref());
            each.push(format!("{}: {why} ({reason})", verbatim(&name)));
            by_cause.entry(format!("{} ({reason})", with_flags(why))).or_default().push(name);
        }
    }
    let more = if reasons.len() > each.len() { format!(" and {} more", reasons.len() - each.len()) } else { String::new() };
    let summary = |causes: &[String]| format!("{}{more}. Nothing was deleted", text::cut(&causes.join("; "), MOST_BYTES));
    let joined: Vec<String> = by_cause.iter().map(|(cause, names)| format!("{}: {cause}", names.join(", "))).collect();
    Causes { reasons, message: summary(&each), gist: summary(&joined) }
}

/// Returns the advice for guards with these codes: the options that delete all their resources, if any do, and `skipGuarded`.
fn what_helps(reasons: &[Code], run: &Run) -> String {
    let options: Vec<Option<&str>> = reasons.iter().map(|code| code.option().filter(|option| run.may_offer(option))).collect();
    let helpful: BTreeSet<&str> = options.iter().copied().flatten().collect();
    match Vec::from_iter(helpful).join(" and ") {
        none if none.is_empty() => "Set skipGuarded to leave these resources in the stack, with those that they need".into(),
        _ if options.contains(&None) => "Set skipGuarded or retainResources: no option deletes all of them".into(),
        helpful => format!("Set {helpful} to delete them, or skipGuarded to leave them in the stack"),
    }
}
