//! Holds what the sweeps of one run have done to a preview.

use std::collections::BTreeSet;

use ebb_model::{Instant, StackRef};

use super::{Preview, PreviewStack};

/// How often a preview gets a sweep that achieves nothing, because another teardown or an old answer was in its way.
const MOST_RACES: u32 = 2;

/// Says what a sweep of a preview deletes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    Stacks,
    Leftovers,
}

/// Describes a stack that a run has deleted, or of which it has deleted data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deleted {
    pub stack: StackRef,
    /// In words, such as `table Orders`.
    pub data: Vec<String>,
}

/// Holds what the output of a sweep says about the stacks of one preview.
#[derive(Clone, Debug, Default)]
pub struct SweepEnd {
    /// The stacks for which nothing is left to do.
    pub done: BTreeSet<StackRef>,
    /// The stacks of which the sweep has deleted data, or of which a dry run would.
    pub with_data: Vec<Deleted>,
    /// Whether a stack stays only for another teardown of Ebb, or for an answer of GitHub that was too old.
    pub may_be_race: bool,
    /// Whether a run has deleted anything.
    pub has_deleted: bool,
    /// Whether someone has stopped the sweep. Its output then has no stacks.
    pub is_stopped: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Progress {
    pub began: Instant,
    /// The preview as its first sweep got it. `None` before that.
    pub judged: Option<Preview>,
    pub deleted: Vec<Deleted>,
    pub(super) last_sweep: SweepEnd,
    pub(super) last_step: Option<Step>,
    pub(super) has_deleted_leftovers: bool,
    races: u32,
}

impl Progress {
    pub fn new(began: Instant) -> Progress {
        Progress { began, ..Progress::default() }
    }

    /// Notes the end of a sweep, which got `preview`.
    pub fn note_sweep(&mut self, step: Step, preview: &Preview, end: SweepEnd) {
        self.judged.get_or_insert_with(|| preview.clone());
        self.last_step = Some(step);
        self.has_deleted_leftovers |= step == Step::Leftovers && end.has_deleted;
        self.races += u32::from(end.may_be_race);
        for new in &end.with_data {
            match self.deleted.iter_mut().find(|one| one.stack == new.stack) {
                Some(known) => known.data.extend(new.data.iter().cloned()),
                None => self.deleted.push(new.clone()),
            }
        }
        self.last_sweep = end;
    }

    /// Notes what is `left` of the preview after a real sweep. The sweep's output says which stacks it has deleted. It does not
    /// have those that another teardown has deleted meanwhile.
    pub fn note_left(&mut self, left: &Preview) {
        for PreviewStack { stack, .. } in self.judged.iter().flat_map(|judged| &judged.stacks) {
            let is_swept = self.last_step == Some(Step::Stacks) && self.last_sweep.done.contains(stack);
            if (is_swept || !left.has(stack)) && self.deleted.iter().all(|one| one.stack != *stack) {
                self.deleted.push(Deleted { stack: stack.clone(), data: Vec::new() });
            }
        }
    }

    /// Says whether the last sweep has `left` the preview only for a cause that passes, and no one has deployed it since.
    pub(super) fn may_try_again(&self, left: &Preview) -> bool {
        let is_as_judged = |stack: &PreviewStack| {
            let mut judged = self.judged.iter().flat_map(|judged| &judged.stacks);
            judged.any(|before| before.stack == stack.stack && before.last_push_at == stack.last_push_at)
        };
        self.last_sweep.may_be_race && self.races <= MOST_RACES && left.stacks.iter().all(is_as_judged)
    }
}
