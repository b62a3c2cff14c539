//! What happens next to a stack, in the words that the dashboard and `ebb list` both show.

use std::time::Duration;

use ebb_api::keeps::NO_REASON;
use ebb_api::list::{HeldLock, HowFar, LastTeardown, ListedStack, Next, Standing};
use ebb_api::outcome::Outcome;
use ebb_api::previews::PullRequestOfStack;
use ebb_api::query::Leftover;
use ebb_api::tone::Tone;
use ebb_engine::guardrails::Protection;
use ebb_engine::keeps::Kept;
use ebb_engine::lock::CLOSED;
use ebb_engine::previews::records::Attention;
use ebb_engine::stored::list::Kind;
use ebb_model::message::with_flags;
use ebb_model::pull_request::{KEEP_LABEL, PullState};
use ebb_model::text::count;
use ebb_model::time::words::roughly;
use ebb_model::{Instant, RunResult, StackRef, text};

use crate::actions::When;

/// One thing that is true of a stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statement {
    /// A few words that can follow the stack's name.
    pub what: String,
    /// Why, or by whom. It can be empty.
    pub why: String,
    pub tone: Option<Tone>,
    /// Whether [`ListedStack::last_teardown`] has the details.
    pub is_of_last_teardown: bool,
}

impl Statement {
    fn new(tone: Option<Tone>, what: impl Into<String>, why: impl AsRef<str>) -> Statement {
        Statement { what: what.into(), why: text::display(why.as_ref()), tone, is_of_last_teardown: false }
    }

    /// Whether it stays like this until a person acts.
    pub fn needs_attention(&self) -> bool {
        self.tone == Some(Tone::Bad)
    }
}

/// All that a person should know about it, the most important first.
pub fn stack_outlook(stack: &ListedStack, when: When<'_>) -> Vec<Statement> {
    if let Some(deleting) = &stack.deleting {
        let how_far = deleting.progress.as_ref().map_or_else(|| "it has not deleted anything yet".into(), progress_in_words);
        return vec![Statement::new(Some(Tone::Note), "is being deleted", how_far)];
    }
    let mut all: Vec<Statement> = stack.status.iter().filter_map(|standing| standing_in_words(stack, standing, when)).collect();
    if stack.is_without_state {
        let why = "it has no state, because its first deployment was cancelled, has failed or still runs";
        all.push(Statement::new(Some(Tone::Note), "deployment not finished", why));
    }
    if !stack.is_deleted_in_part()
        && let Some(last) = &stack.last_teardown
    {
        all.push(last_teardown_statement(last, when));
    }
    if let Some(other) = &stack.stays_with {
        all.push(Statement::new(
            Some(Tone::Good),
            format!("stays with {}", text::display(other)),
            "that stack needs it, or is of the same preview",
        ));
    }
    all.extend(stack.pull_request.as_ref().map(|pull| pull_request_in_words(pull, when)));
    all.extend(stack.next.as_ref().and_then(|next| next_of_stack(stack, next, when)));
    all
}

/// Says whether any statement about the stack needs a person to act.
pub fn needs_attention(stack: &ListedStack) -> bool {
    stack_outlook(stack, &|_| String::new()).iter().any(Statement::needs_attention)
}

/// Returns a sort key that puts first the stacks that are being deleted, then those that need attention, are due, locked or kept.
/// Protected stacks come last.
pub fn urgency(stack: &ListedStack) -> impl Ord + use<> {
    let reasons = [
        stack.deleting.is_some(),
        needs_attention(stack),
        stack.goes_at().is_some(),
        stack.lock().is_some(),
        stack.is_kept(),
        !stack.is_protected(),
    ];
    (reasons.iter().take_while(|applies| !**applies).count(), stack.goes_at())
}

/// Puts one standing of a stack into words. Returns `None` for a protection in spite of which a sweep deletes the stack.
fn standing_in_words(stack: &ListedStack, standing: &Standing, when: When<'_>) -> Option<Statement> {
    let bad = Some(Tone::Bad);
    Some(match standing {
        Standing::Unreadable { error } => {
            Statement::new(bad, "cannot be read", format!("Ebb cannot read its state: {}", error.message))
        }
        Standing::Locked { lock } => locked(lock, when),
        Standing::Kept { kept, object } => {
            let mut statement = kept_until(kept.as_ref(), when);
            if let Some(object) = object {
                statement.why += &format!(". To release it, delete {object} in the state bucket");
            }
            statement
        }
        // A schedule with `removeProtection` deletes a stack with `terminationProtection`.
        Standing::Protected { .. } if stack.goes_at().is_some() => return None,
        Standing::Protected { why } if is_lack_of_permission(why) => Statement::new(None, "is not allowed", format!("by {why}")),
        Standing::Protected { why } => Statement::new(None, "is protected", format!("by {why}")),
        Standing::NeedsCdkd { why } => Statement::new(bad, "only cdkd can delete it", why),
        Standing::DeletedInPart => {
            let why = stack.last_teardown.as_ref().map(|last| last_teardown_in_words(last, when));
            Statement { is_of_last_teardown: true, ..Statement::new(bad, "deleted in part", why.unwrap_or_default()) }
        }
    })
}

/// Says what GitHub has last said about the stack's pull request, and what its workflow will do.
fn pull_request_in_words(pull: &PullRequestOfStack, when: When<'_>) -> Statement {
    let name = format!("pull request {}", pull.number);
    if pull.state == PullState::Open || pull.is_labelled {
        let what = match (pull.state, pull.is_recent) {
            (PullState::Open, true) => "is open".to_owned(),
            (PullState::Open, false) => format!("was open {}", when(pull.seen_at)),
            (_, true) => format!("has the label {KEEP_LABEL}"),
            (_, false) => format!("had the label {KEEP_LABEL} {}", when(pull.seen_at)),
        };
        return Statement::new(Some(Tone::Good), format!("{name} {what}"), format!("in {}", pull.repository));
    }
    if let Some(cause) = pull.attention {
        let why = match cause {
            Attention::NoNight => "no run for all previews has reported for three days, so nothing deletes it after its grace",
            Attention::Dates => "its deployments do not fit the dates of the pull request",
            Attention::OtherRepository => "a pull request of another repository has the same stack",
            Attention::NotDeleted => "its workflow could not delete it. The last job says why",
            Attention::Leftovers => "its workflow could not delete all of its leftovers",
        };
        return Statement::new(Some(Tone::Bad), format!("{name} is closed, but its preview stays"), why);
    }
    match pull.goes_at {
        Some(at) => Statement::new(
            Some(Tone::Note),
            format!("its workflow is expected to delete it {}", when(at)),
            format!("{name} is closed"),
        ),
        None if pull.has_nights => Statement::new(None, format!("{name} is closed"), ""),
        None => Statement::new(None, format!("{name} is closed"), "no run for all previews has reported for three days"),
    }
}

/// Says what the sweeps do next with the stack, or returns `None` if another statement already says why it stays.
fn next_of_stack(stack: &ListedStack, next: &Next, when: When<'_>) -> Option<Statement> {
    let says_why = |standing: &Standing| !matches!(standing, Standing::Locked { .. } | Standing::DeletedInPart);
    if matches!(next, Next::Stays { .. }) && stack.status.iter().any(says_why) {
        return None;
    }
    if matches!(next, Next::Stays { is_problem: false, .. }) && (stack.stays_with.is_some() || stack.pull_request.is_some()) {
        return None;
    }
    // What has failed can fail again. A stop says nothing about the next try.
    let has_failed = stack.last_teardown.as_ref().is_some_and(|last| last.output.result != RunResult::Interrupted);
    Some(next_in_words(next, if has_failed { "will be tried again" } else { "teardown starts" }, when))
}

/// What happens next to it.
pub fn leftover_outlook(leftover: &Leftover, when: When<'_>) -> Statement {
    let next = leftover.next.as_ref().unwrap_or(&Next::Unknown);
    match leftover.entry.stuck() {
        _ if leftover.entry.kind == Kind::PendingDeletion => {
            Statement::new(None, "AWS deletes it", "after its waiting period of 7 to 30 days")
        }
        _ if leftover.entry.is_saved() && leftover.next == Some(Next::Unknown) => {
            Statement::new(Some(Tone::Note), "is saved", "the forecast cannot rule out a schedule that confirms its delete")
        }
        _ if leftover.entry.is_saved() => {
            Statement::new(Some(Tone::Good), "is saved", "Ebb deletes it only if --confirm-resource names it")
        }
        Some(stuck) if next.deletes_at().is_none() => Statement::new(Some(Tone::Bad), "needs attention", with_flags(&stuck.why)),
        _ => next_in_words(next, "delete starts", when),
    }
}

/// The warning for a person who has just kept `what`, if a sweep still deletes it as announced.
pub fn warning_despite_keep(next: &Next, what: &str, when: When<'_>) -> Option<String> {
    let Next::Announced { sweep, at } = next else { return None };
    Some(text::display(&format!(
        "the keep expires before {}, when the sweep {sweep} starts to delete {what} as announced. To prevent that, keep the stack for longer",
        when(*at)
    )))
}

/// Returns the warning that names the due stacks which use a kept one, or `None` if there are no such `users`.
pub fn warning_of_due_users(users: &[StackRef]) -> Option<String> {
    let names = Vec::from_iter(users.iter().map(|user| text::display(&format!("{} in {}", user.stack, user.region))));
    let (verb, them) = match users {
        [] => return None,
        [_] => ("uses", "it"),
        _ => ("use", "them"),
    };
    let names = text::first(&names, 5, ", ");
    Some(format!("your keep does not spare {names}, which {verb} what you keep. Ebb may delete {them} before the keep expires"))
}

/// Puts a forecast into words. `starts` stands before the time, such as `teardown starts`. Neither a notice nor the forecast has
/// asked AWS, so `starts` must not promise that the delete succeeds.
fn next_in_words(next: &Next, starts: &str, when: When<'_>) -> Statement {
    let starts = |at: &Instant, why: String| Statement::new(Some(Tone::Note), format!("{starts} {}", when(*at)), why);
    match next {
        Next::Announced { sweep, at } => starts(at, format!("chosen by the sweep {sweep}")),
        Next::Scheduled { schedule, at, announced_at, is_earliest } => {
            let notice = announced_at.map_or_else(String::new, |at| format!(", which announces it {}", when(at)));
            let mut statement = starts(at, format!("by the schedule {schedule}{notice}"));
            if *is_earliest {
                statement.what += " at the earliest";
            }
            statement
        }
        Next::Needed { schedule, why } => Statement::new(
            None,
            "waits until nothing needs it",
            format!("{}; then the schedule {schedule} deletes it", with_flags(why)),
        ),
        Next::Stays { why, is_problem: true } => Statement::new(Some(Tone::Bad), "cannot be swept", with_flags(why)),
        Next::Stays { why, .. } => Statement::new(None, "stays", with_flags(why)),
        Next::Unknown => Statement::new(None, "is not known", "a schedule may delete it"),
    }
}

pub fn progress_in_words(how_far: &HowFar) -> String {
    let left = how_far
        .time_left
        .filter(|left| *left >= Duration::from_secs(10))
        .map_or_else(String::new, |left| format!(", about {} left", roughly(left)));
    format!("{} of {} deleted{left}", how_far.deleted, how_far.resources)
}

/// Returns the statement that the last teardown has not succeeded, and why. The app names only a teardown that needs attention.
fn last_teardown_statement(last: &LastTeardown, when: When<'_>) -> Statement {
    Statement {
        is_of_last_teardown: true,
        ..Statement::new(Some(Tone::Bad), last_teardown_in_short(last), last_teardown_in_words(last, when))
    }
}

pub fn last_teardown_in_short(last: &LastTeardown) -> &'static str {
    match Outcome::from_result(last.output.result, last.output.refusal, false) {
        _ if last.timed_out => "its last teardown timed out",
        Outcome::Refused | Outcome::StaysOnPurpose => "its last teardown was refused",
        Outcome::Stopped => "its last teardown was stopped",
        _ => "its last teardown failed",
    }
}

/// Says what the last teardown has left, or else why it has ended, and when.
fn last_teardown_in_words(last: &LastTeardown, when: When<'_>) -> String {
    let (output, at) = (&last.output, when(last.ended_at));
    let are_left = |left: usize| format!("{} {} left", count(left, "resource"), if left == 1 { "is" } else { "are" });
    match (output.result, output.counts.map(|counts| counts.left())) {
        (RunResult::Partial, Some(left @ 1..)) => format!("{} since {at}", are_left(left)),
        (RunResult::Interrupted, _) if last.timed_out => format!("it took longer than its state machine allows ({at})"),
        (RunResult::Interrupted, Some(left @ 1..)) => format!("{} since a stop {at}", are_left(left)),
        (RunResult::Interrupted, Some(0)) => format!("only its state is left since a stop {at}"),
        // A stopped execution has no counts until the lock-keeper has ended its run.
        (RunResult::Interrupted, _) => format!("someone stopped it {at}, and it is not known how much is left"),
        _ => format!("{} ({at})", with_flags(&output.message)),
    }
}

/// Returns the statement for a lock: what its holder does, and who that is unless it is Ebb.
fn locked(lock: &HeldLock, when: When<'_>) -> Statement {
    let note = Some(Tone::Note);
    let holder = if lock.owner.is_empty() { "somebody" } else { &lock.owner };
    let since = lock.since.map_or_else(String::new, |at| format!(", since {}", when(at)));
    match lock.operation.as_str() {
        CLOSED if lock.is_of_ebb => Statement::new(note, "its teardown is ending", ""),
        _ if lock.is_of_ebb => Statement::new(note, "is being deleted", ""),
        _ if lock.never_expires() => Statement::new(Some(Tone::Bad), "is locked", "the lock cannot be read, so it never expires"),
        "deploy" => Statement::new(note, "is being deployed", format!("{holder} holds the lock{since}")),
        "" => Statement::new(note, "is locked", format!("{holder} holds the lock{since}")),
        operation => Statement::new(note, "is locked", format!("{holder} holds the lock for {operation}{since}")),
    }
}

/// Returns the statement for a keep: until when, by whom and why. `None` stands for an unreadable keep, which needs attention.
fn kept_until(kept: Option<&Kept>, when: When<'_>) -> Statement {
    let Some(kept @ Kept { who, why, .. }) = kept else {
        return Statement::new(Some(Tone::Bad), "is kept without a date", "the object that says until when cannot be read");
    };
    let who = if who.is_empty() { "somebody" } else { who };
    let by = if why.is_empty() || why == NO_REASON { format!("by {who}") } else { format!("by {who}: {why}") };
    Statement::new(Some(Tone::Good), format!("is kept until {}", when(kept.last_minute())), by)
}

/// Says whether this parameter only has not allowed a stack. No one has chosen to protect it.
fn is_lack_of_permission(parameter: &str) -> bool {
    [Protection::AllowStacks, Protection::AllowedRegions].iter().any(|lack| lack.to_string() == parameter)
}
