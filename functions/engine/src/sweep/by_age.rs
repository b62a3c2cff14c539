//! A sweep by age or due time means a stack only until its next deployment. If a deployment holds the lock, a teardown by name
//! would wait for it, and then delete what someone has just deployed. So no advice names that teardown.
//!
//! The sweep says so in the `context` of each teardown, where a mail or the history finds it without the sweep.

use ebb_model::{Instant, Request, Scope};

use super::Location;

impl Location {
    /// Says whether `select` has a condition on time: `olderThan`, `lifetimeTag`, `deployedBefore` or `dueTag`.
    pub fn chooses_by_age(&self) -> bool {
        self.select.counts_pushes() || self.select.deployed_before.is_some() || self.select.due_tag.is_some()
    }
}

impl super::Sweep {
    /// Whether even a push that changes nothing spares each stack that it has chosen.
    pub fn counts_pushes(&self) -> bool {
        self.scope() == Scope::Stack && self.locations.iter().all(|location| location.select.counts_pushes())
    }

    /// Whether it chooses the stacks of a location by their age. A deployment does not make leftovers younger.
    pub fn chooses_by_age_in(&self, location: usize) -> bool {
        self.scope() == Scope::Stack && self.locations.get(location).is_some_and(Location::chooses_by_age)
    }
}

/// Returns the `lastModified` of the state that was old enough, or `None` unless a sweep has chosen the stack for its age.
pub fn due_state(request: &Request) -> Option<Instant> {
    if request.context.is_chosen_for_age { request.expected_last_modified } else { None }
}

/// Returns the sentence that says what spares an announced stack. `counts_pushes` is that of its sweep.
pub fn how_to_stay(counts_pushes: bool) -> String {
    let deployed = if counts_pushes { "it is deployed again" } else { "a change of it is deployed" };
    format!("A stack stays if {deployed} before then, or if it is still kept then.")
}
