//! Spares a rehearsed start the lists whose turn cannot have come. Otherwise the forecast of a backlog would grow with its square.
//!
//! For example, 3,000 lists are due, and `totalLimit` is 50. The first start looks at all of them, and learns their order. Each
//! of the next 59 looks only at the front of that queue.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::sweep::Sweep;
use ebb_engine::sweep::room::Room;
use ebb_model::{Result, StackRef};

use super::{Rehearsal, Round};
use crate::sweep::leftovers::Turn;

/// The due lists for which the starts of one schedule have had no room.
#[derive(Default)]
pub struct Backlog {
    turns: BTreeMap<StackRef, Turn>,
}

impl Backlog {
    pub fn has(&self, list: &StackRef) -> bool {
        self.turns.contains_key(list)
    }

    /// Lets the next start look at this list, wherever it is in the queue.
    pub fn take_out(&mut self, list: &StackRef) {
        self.turns.remove(list);
    }

    /// Chooses what [`Rehearsal::start`] would. A list that remains in the backlog may get no verdict.
    pub async fn start(
        &mut self,
        rehearsal: &mut Rehearsal<'_>,
        sweep: &Sweep,
        due: Option<BTreeSet<StackRef>>,
    ) -> Result<Round> {
        // Several locations have no common order.
        let [location] = &sweep.locations[..] else { return rehearsal.start(sweep.clone(), sweep.timestamp, due.as_ref()).await };
        self.turns.retain(|list, _| due.as_ref().is_some_and(|due| due.contains(list)));
        let mut queue: Vec<Turn> = self.turns.values().cloned().collect();
        queue.sort();
        let room = Room::new(sweep, &location.select, rehearsal.guardrails.max_stacks).working;
        // Some lists at the front may turn out to be kept or needed.
        let mut shown = room.saturating_add(room / 4 + 1);
        loop {
            let (front, rest) = queue.split_at(shown.min(queue.len()));
            for turn in front {
                self.take_out(&turn.stack);
            }
            let lists = due.as_ref().map(|due| due.iter().filter(|list| !self.has(list)).cloned().collect());
            let round = rehearsal.start(sweep.clone(), sweep.timestamp, lists.as_ref()).await?;
            let is_full_before = |hidden: &Turn| round.waiting.first().is_some_and(|first| first < hidden);
            if rest.first().is_none_or(is_full_before) {
                self.turns.extend(round.waiting.iter().map(|turn| (turn.stack.clone(), turn.clone())));
                return Ok(round);
            }
            shown = shown.saturating_mul(2);
        }
    }
}
