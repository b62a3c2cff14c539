//! What the schedules do with each stack or leftover of a site, and the words for that.

use std::collections::{BTreeMap, BTreeSet};

use ebb_api::list::Next;
use ebb_engine::sweep::select::Problem;
use ebb_model::Instant;
use ebb_model::id::nesting;
use ebb_model::text::sentence;

use super::start::MAY_DELETE_MORE;
use crate::forecast::{Due, Subject};

#[derive(Default)]
pub(crate) struct Fates {
    /// The earliest deletion.
    deletions: BTreeMap<Subject, Next>,
    /// The first start of a scheduled teardown that may delete a subject, although a sweep would leave it.
    risks: BTreeMap<Subject, Instant>,
    /// The subjects whose dates depend on what such a teardown does.
    undecided: BTreeSet<Subject>,
    /// The nested stacks that a schedule tears down without their parents.
    nested: BTreeSet<String>,
    /// Why each schedule that names a subject leaves it.
    reasons: BTreeMap<Subject, BTreeMap<String, Next>>,
    /// By schedule, the time from which it counts the age of each stack.
    pushes: BTreeMap<String, BTreeMap<Subject, Instant>>,
    /// Schedules that are off, or whose start would be refused.
    pub(crate) notes: Vec<String>,
    /// Set if a schedule may delete something, and Ebb could not find out. It is one of the notes.
    doubt: Option<String>,
}

impl Fates {
    /// Returns what happens next to the subject, over all schedules. The earliest deletion counts, then a problem, then a doubt.
    /// Only what all schedules leave for good stays.
    pub(crate) fn next_for(&self, subject: &Subject) -> Next {
        if self.undecided.contains(subject) {
            return Next::Unknown;
        }
        // A list that could not be judged has one reason for all its entries.
        let whole = Subject { stack: subject.stack.clone(), entry: None };
        let reasons = self.reasons.get(subject).or(self.reasons.get(&whole));
        let reasons = || reasons.into_iter().flat_map(BTreeMap::values);
        let problem = reasons().find(|next| matches!(next, Next::Stays { is_problem: true, .. }));
        let doubt = reasons().find(|next| !matches!(next, Next::Stays { .. }));
        let risk = self.risks.get(subject).or(self.risks.get(&whole));
        let deletion = self.deletions.get(subject).filter(|deletion| !comes_too_late(deletion, risk));
        let unknown = (self.doubt.is_some() || risk.is_some()).then_some(&Next::Unknown);
        if let Some(next) = deletion.or(problem).or(unknown).or(doubt) {
            return next.clone();
        }
        let whys: Vec<&str> =
            reasons().filter_map(|next| if let Next::Stays { why, .. } = next { Some(why.as_str()) } else { None }).collect();
        let why = if whys.is_empty() { "no schedule deletes it".to_owned() } else { whys.join("; ") };
        Next::Stays { why, is_problem: false }
    }

    /// Whether a schedule tears down this nested stack, or one inside it.
    pub(crate) fn reaches_into(&self, stack: &str) -> bool {
        self.nested.iter().any(|nested| nesting::is_within(nested, stack))
    }

    /// Notes that the schedule's teardown `at` this time may delete the subject. Only the first such time is remembered.
    pub(super) fn may_delete(&mut self, subject: Subject, schedule: &str, at: Instant) {
        self.risks.entry(subject).or_insert(at);
        self.note_once(schedule);
    }

    /// Says whether a scheduled teardown may delete something that a sweep would leave.
    pub(super) fn has_risks(&self) -> bool {
        !self.risks.is_empty()
    }

    /// Marks as undecided each subject that has another date in `with_most`, unless its delete is announced. `with_most` are the
    /// fates if every risk comes true. A subject can go earlier there, because what it waits for is gone. It can also go later,
    /// because another one takes its place within a limit.
    pub(super) fn compare(&mut self, with_most: Fates) {
        for subject in self.deletions.keys().chain(with_most.deletions.keys()) {
            let (own, other) = (self.deletions.get(subject), with_most.deletions.get(subject));
            let is_announced = matches!(own, Some(Next::Announced { .. }));
            if !is_announced && own.and_then(Next::deletes_at) != other.and_then(Next::deletes_at) {
                self.undecided.insert(subject.clone());
            }
        }
        if let Some(why) = with_most.doubt
            && self.doubt.is_none()
        {
            self.doubt(why);
        }
    }

    /// Notes that the schedule may tear down this nested stack without its parent.
    pub(super) fn may_delete_nested(&mut self, stack: &str, schedule: &str) {
        self.nested.insert(stack.to_owned());
        self.note_once(schedule);
    }

    /// Adds the note that the schedule may delete more than Ebb can forecast, unless it is there already.
    fn note_once(&mut self, schedule: &str) {
        let note = format!("the schedule {schedule} {MAY_DELETE_MORE}");
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    /// The time from which the schedule that deletes the stack counts its age.
    pub(crate) fn last_push_at(&self, subject: &Subject) -> Option<Instant> {
        let Next::Scheduled { schedule, .. } = self.deletions.get(subject)? else { return None };
        self.pushes.get(schedule)?.get(subject).copied()
    }

    /// Remembers from which time the schedule counts the age of each stack.
    pub(super) fn note_pushes(&mut self, schedule: &str, dues: &[Due]) {
        let pushes = dues.iter().filter_map(|due| Some((due.subject.clone(), due.last_push_at?)));
        self.pushes.entry(schedule.to_owned()).or_default().extend(pushes);
    }

    /// Notes why Ebb cannot tell all that will be deleted. A subject without a deletion or a problem is then unknown.
    pub(crate) fn doubt(&mut self, why: String) {
        self.notes.push(why.clone());
        self.doubt = Some(why);
    }

    pub(super) fn is_deleted_by(&self, subject: &Subject, time: Instant) -> bool {
        self.deletions.get(subject).and_then(Next::deletes_at).is_some_and(|at| at <= time)
    }

    /// Records a deletion of the subject, unless one is known that is no later.
    pub(super) fn deletes(&mut self, subject: Subject, deletion: Next) {
        if self.deletions.get(&subject).is_none_or(|known| deletion.deletes_at() < known.deletes_at()) {
            self.deletions.insert(subject, deletion);
        }
    }

    /// Records why the schedule leaves the subject. The reason of a later start replaces an ordinary one, such as that the stack
    /// is too young.
    pub(super) fn leaves(&mut self, subject: Subject, schedule: &str, reason: Next) {
        let reasons = self.reasons.entry(subject).or_default();
        if reasons.get(schedule).is_none_or(|known| matches!(known, Next::Stays { is_problem: false, .. })) {
            reasons.insert(schedule.to_owned(), reason);
        }
    }
}

/// Whether a teardown at `risk` may delete the subject before a schedule's date. The date of a notice stands, because people
/// have got it by mail.
fn comes_too_late(deletion: &Next, risk: Option<&Instant>) -> bool {
    matches!((deletion, risk), (Next::Scheduled { at, .. }, Some(risk)) if risk < at)
}

/// Returns the words that say why a schedule leaves something, with the advice for its `problem`.
pub(super) fn left_because(schedule: &str, why: &str, problem: Option<Problem>) -> String {
    let advice = problem.map_or_else(String::new, |problem| format!(". {}", sentence(problem.advice())));
    format!("the schedule {schedule} leaves it, because {why}{advice}")
}
