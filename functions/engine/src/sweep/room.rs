//! For how many lists a sweep of leftovers makes a forecast. That costs several requests for each, so it stops where the limits
//! make the rest irrelevant.
//!
//! For example, 300 lists are due, and `limit` is 5. The sweep examines them in its order until it has five of which something can
//! be deleted. The others come after these, so the limit cuts them off.

use super::{Select, Sweep};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Room {
    /// For the lists of which something can be deleted. One more than `MaxStacks` shows that the sweep is refused.
    pub working: usize,
    /// For these and the idle lists together.
    pub all: usize,
}

impl Room {
    /// Returns the room that the limits and `max_stacks` leave. A dry run without a limit has room for all lists.
    pub fn new(sweep: &Sweep, select: &Select, max_stacks: usize) -> Room {
        match select.limit.into_iter().chain(sweep.total_limit).min() {
            None if sweep.dry_run => Room { working: usize::MAX, all: usize::MAX },
            Some(limit) if sweep.dry_run || limit <= max_stacks => Room { working: limit, all: limit.min(max_stacks) },
            _ => Room { working: max_stacks.saturating_add(1), all: max_stacks },
        }
    }
}
