//! What follows from each class of blocker, in the check and in the delete. `docs/reference/blockers.md` has the table in words.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{Blocker, Checked, Class, Findings, Needs};
use crate::time::words;
use crate::{Code, DeleteError, Instant, Preflight, Resource, Run, text};

/// How long a delete waits for AWS to release its blockers, unless the request sets `resourceTimeout`.
pub const LONGEST_WAIT: Duration = Duration::from_hours(1);
/// How many blockers a message names.
const NAMED: usize = 5;

/// What Ebb does about a blocker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Action {
    Nothing,
    /// `data`: it has data or work in progress, or a person made it.
    Remove {
        data: bool,
    },
    /// AWS usually needs at most so long.
    Wait {
        seconds: u64,
    },
    Refuse(Code),
    /// The plan warns, and AWS decides about the delete.
    Warn,
    /// It stays after the delete.
    Leave,
}

/// What the request allows for one resource.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Permits {
    pub delete_data: bool,
    pub confirmed: bool,
}

impl Permits {
    pub fn new(run: &Run, resource: &Resource) -> Self {
        Permits { delete_data: run.options.delete_data, confirmed: run.confirms(resource) }
    }
}

/// Returns what Ebb does about a blocker of this class, given what the request permits.
pub fn action(class: Class, permits: Permits) -> Action {
    match class {
        Class::Own => Action::Nothing,
        Class::MadeForIt(Needs::Nothing) => Action::Remove { data: false },
        Class::MadeForIt(Needs::DeleteData) if permits.delete_data => Action::Remove { data: true },
        Class::MadeForIt(Needs::DeleteData) => Action::Refuse(Code::DataGuard),
        Class::MadeForIt(Needs::Confirmation) if permits.delete_data && permits.confirmed => Action::Remove { data: true },
        Class::MadeForIt(Needs::Confirmation) => Action::Refuse(Code::HasRecoveryPoints),
        Class::Released(within) => Action::Wait { seconds: within.as_secs() },
        Class::Lasting | Class::Foreign | Class::Fixed => Action::Refuse(Code::NotEmpty),
        Class::Relying if permits.confirmed => Action::Nothing,
        Class::Relying => Action::Refuse(Code::StillNeeded),
        Class::Protected => Action::Refuse(Code::Protected),
        Class::SnapshotQuota => Action::Refuse(Code::SnapshotQuota),
        Class::Uncertain => Action::Warn,
        Class::LeftBehind => Action::Leave,
    }
}

/// The result of the check of a resource with these blockers.
pub fn check(blockers: &[Blocker], permits: Permits) -> Checked {
    let refuses = |refusal: Refusal| Preflight::Refuses { reason: refusal.code, message: refusal.message };
    let preflight = refusal(blockers, permits).map_or(Preflight::Clear, refuses);
    Checked { preflight, blockers: Findings::new(blockers, permits), bookmark: None }
}

/// What a delete does next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Fail(DeleteError),
    /// Remove the blockers at these positions.
    Remove(Vec<usize>),
    /// Only AWS's own time is needed. The text says for what.
    Wait(String),
    /// AWS decides, and the type's rules say how long a refusal may last.
    Proceed,
}

/// The next step of a delete that began at `started_at`. Nothing is removed from a resource that stays anyway.
pub fn step(blockers: &[Blocker], run: &Run, resource: &Resource, started_at: Instant, now: Instant) -> Step {
    let permits = Permits::new(run, resource);
    if let Some(Refusal { code, message }) = refusal(blockers, permits) {
        return Step::Fail(DeleteError::fatal(code, message));
    }
    let actions: Vec<Action> = blockers.iter().map(|blocker| action(blocker.class, permits)).collect();
    let removed: Vec<usize> = (0..actions.len()).filter(|&n| matches!(actions[n], Action::Remove { .. })).collect();
    if !removed.is_empty() {
        return Step::Remove(removed);
    }
    if actions.contains(&Action::Warn) {
        return Step::Proceed;
    }
    let seconds = |action: &Action| if let Action::Wait { seconds } = action { Some(*seconds) } else { None };
    let Some(longest) = actions.iter().filter_map(seconds).max() else { return Step::Proceed };
    let awaited = names(blockers.iter().filter(|blocker| matches!(blocker.class, Class::Released(_))));
    let usual = words::duration(Duration::from_secs(longest));
    let waited = now - started_at;
    if waited < run.options.resource_timeout.for_type(&resource.resource_type, LONGEST_WAIT) {
        return Step::Wait(format!("AWS can take {usual} to release {awaited}"));
    }
    let advice = match waited < Duration::from_secs(longest) {
        true => format!("AWS can take {usual}, so try again after {}", words::in_utc(started_at + Duration::from_secs(longest))),
        false => format!("that is longer than the usual {usual}, so look for what else uses it, and try again in an hour"),
    };
    Step::Fail(DeleteError::fatal(
        Code::NotReleased,
        format!("still blocked after {}: {advice}. Blocked by {awaited}", words::duration(waited)),
    ))
}

struct Refusal {
    code: Code,
    message: String,
}

/// Returns why the blockers refuse the delete, or `None` if none does.
/// Of several reasons, it takes the one against which an option helps least.
fn refusal(blockers: &[Blocker], permits: Permits) -> Option<Refusal> {
    let codes =
        [Code::StillNeeded, Code::NotEmpty, Code::SnapshotQuota, Code::HasRecoveryPoints, Code::Protected, Code::DataGuard];
    codes.into_iter().find_map(|code| {
        let refusing = || blockers.iter().filter(|blocker| action(blocker.class, permits) == Action::Refuse(code));
        let explanation = refusing().next()?.explanation.clone();
        let why = if code == Code::NotEmpty { "which Ebb does not remove" } else { "which would be lost" };
        Some(Refusal { code, message: explanation.unwrap_or_else(|| format!("it is blocked by {}, {why}", names(refusing()))) })
    })
}

/// Names the first five blockers, and says how many more there are.
fn names<'a>(blockers: impl Iterator<Item = &'a Blocker>) -> String {
    text::first(&Vec::from_iter(blockers.map(|blocker| blocker.name.clone())), NAMED, ", ")
}
