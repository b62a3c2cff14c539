//! What Ebb knows about the stacks of one preview.

use std::collections::BTreeSet;

use ebb_model::{Instant, StackRef};
use serde::{Deserialize, Serialize};

use crate::leftovers::remains::{Remainder, Standing};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Preview {
    pub number: u64,
    pub stacks: Vec<PreviewStack>,
    /// It is empty unless the question has asked for leftovers.
    pub leftovers: Vec<ListOfLeftovers>,
}

/// A stack in one region.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PreviewStack {
    pub stack: StackRef,
    /// All pull requests whose patterns it fits.
    pub numbers: BTreeSet<u64>,
    /// `None` if Ebb cannot read its state or its events.
    pub last_push_at: Option<Instant>,
    /// The starts of its earlier pushes, if the question has asked for them.
    pub pushes: Vec<Instant>,
    pub lock: Option<Lock>,
    pub keep: Option<Keep>,
    pub has_termination_protection: bool,
    /// When a sweep last tried to delete it, and left it.
    pub failed_at: Option<Instant>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Lock {
    pub holder: String,
    /// `false` if Ebb cannot read it. Only a person removes such a lock.
    pub expires: bool,
    pub is_of_ebb: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Keep {
    /// Its last minute. `None` if Ebb cannot read the keep, which then never expires.
    pub until: Option<Instant>,
    pub who: String,
}

/// A stack of the preview whose teardowns have left something in AWS.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListOfLeftovers {
    pub stack: StackRef,
    /// Whether its name also fits another pull request.
    pub is_ambiguous: bool,
    pub has_data: bool,
    /// The lock of a run for these leftovers.
    pub lock: Option<Lock>,
    pub keep: Option<Keep>,
    /// The starts of the last push of each life that has left something, and of the earlier ones if the question has asked for them.
    pub pushes: BTreeSet<Instant>,
    /// It is empty unless the question has given the dates of the pull request.
    pub remains: Vec<Remainder>,
}

/// Another repository has reported that one of the stacks belongs to its own pull request, which is in use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenElsewhere {
    pub stack: StackRef,
    pub repository: String,
    pub number: u64,
    /// When that ends, unless the repository reports again.
    pub until: Instant,
}

impl Preview {
    /// Returns the stacks that fit no other number. One that fits two may be that of the other pull request.
    pub fn own_stacks(&self) -> impl Iterator<Item = &PreviewStack> {
        self.stacks.iter().filter(|stack| !stack.is_ambiguous())
    }

    /// Returns the lists of the stacks that fit no other number.
    pub fn own_lists(&self) -> impl Iterator<Item = &ListOfLeftovers> {
        self.leftovers.iter().filter(|list| !list.is_ambiguous)
    }

    pub(super) fn deletable_leftovers(&self) -> usize {
        self.own_lists().flat_map(ListOfLeftovers::deletable).count()
    }

    /// Says whether another sweep of leftovers may delete more, right after one that has deleted some.
    pub(super) fn may_have_freed_leftovers(&self) -> bool {
        let has_needed = self.own_lists().flat_map(|list| &list.remains).any(|one| one.standing == Standing::Needed);
        self.deletable_leftovers() > 0 || has_needed && self.leftovers.len() > 1
    }

    /// Returns the starts of all its pushes that are known, also of the stacks that are gone.
    pub(super) fn pushes(&self) -> BTreeSet<Instant> {
        let mut pushes = BTreeSet::from_iter(self.own_lists().flat_map(|list| list.pushes.iter().copied()));
        for stack in self.own_stacks() {
            pushes.extend(stack.pushes.iter().copied().chain(stack.last_push_at));
        }
        pushes
    }

    pub fn is_empty(&self) -> bool {
        self.stacks.is_empty() && self.leftovers.is_empty()
    }

    /// Returns all that a record of this preview names: its stacks, and those that have only leftovers.
    pub fn names(&self) -> BTreeSet<StackRef> {
        let with_state = self.stacks.iter().map(|stack| stack.stack.clone());
        with_state.chain(self.leftovers.iter().map(|list| list.stack.clone())).collect()
    }

    pub fn has(&self, stack: &StackRef) -> bool {
        self.stacks.iter().any(|own| own.stack == *stack)
    }

    /// When a sweep last left one of its stacks.
    pub fn failed_at(&self) -> Option<Instant> {
        self.stacks.iter().filter_map(|stack| stack.failed_at).max()
    }
}

impl PreviewStack {
    /// Returns a stack of which only the name is known.
    pub fn named(stack: StackRef, numbers: BTreeSet<u64>) -> PreviewStack {
        PreviewStack {
            stack,
            numbers,
            last_push_at: None,
            pushes: Vec::new(),
            lock: None,
            keep: None,
            has_termination_protection: false,
            failed_at: None,
        }
    }

    pub fn is_ambiguous(&self) -> bool {
        self.numbers.len() > 1
    }
}

impl ListOfLeftovers {
    /// Returns a list of which only the stack is known.
    pub fn named(stack: StackRef) -> ListOfLeftovers {
        let (pushes, remains) = (BTreeSet::new(), Vec::new());
        ListOfLeftovers { stack, is_ambiguous: false, has_data: false, lock: None, keep: None, pushes, remains }
    }

    /// Says whether a run for these leftovers can find anything new.
    pub(super) fn can_change(&self) -> bool {
        self.remains.iter().any(|one| one.standing.can_change())
    }

    /// Returns the leftovers that `--delete-everything` would delete.
    pub fn deletable(&self) -> impl Iterator<Item = &Remainder> {
        self.remains.iter().filter(|one| one.standing == Standing::Deletable)
    }
}
