//! Tears the stacks down in their order. A stack to which no one has agreed ahead gets its plan and its question when its turn comes.

use ebb_model::WarningKind;
use ebb_model::cause::warning::Warning;
use ebb_render::advice::{End, Occasion};

use super::cycle::Cycle;
use super::{RequestedStack, Several, locks, result_of};
use crate::ended::Ended;
use crate::error::{ExitCode, Result};
use crate::teardown::ends::Ends;
use crate::teardown::route::Wait;
use crate::teardown::steps::Prepared;

impl Several<'_> {
    /// Runs `ebb destroy`: tears the stacks down in their order, and offers one command for all if a lock has left any.
    pub(in crate::teardown) async fn tear_down(&self) -> Result<ExitCode> {
        let ended = self.tear_down_in_order().await;
        // Also after an error, because the stacks that have ended have left their teardown to this command.
        if let Some((first, others)) = self.staying_together() {
            self.offer_teardown(first, End::SeveralStay(others));
        }
        ended
    }

    /// Records the refusals of locked stacks, plans and asks, and tears the others down. Returns the worst exit code.
    async fn tear_down_in_order(&self) -> Result<ExitCode> {
        let mut ends = self.ends();
        if self.staying_together().is_some() {
            ends.occasion = Occasion::AboveCommandForAll;
        }
        if let Some(warning) = locks::warning(&self.locked) {
            self.steps.screen.warn(warning);
        }
        for (n, stack) in self.stacks.iter().enumerate() {
            let Some(ready) = &stack.to_refuse else { continue };
            if let Some(ended) = ends.run(n, ready, Wait::UntilEnded).await? {
                ends.end(n, locks::end_of_refused(self.steps, stack, ended)).await;
            }
        }
        self.check_producers().await?;
        if self.plans_ahead && !self.steps.is_blind() {
            self.agree_to_all(&ends).await?;
        }
        let tear_down = async |members: &[usize]| {
            let open: Vec<usize> = members.iter().copied().filter(|&n| !ends.has_ended(n)).collect();
            match members {
                _ if open.is_empty() => Ok(()),
                _ if self.are_blocked(members) => self.end_waiting(&open, &ends).await,
                [n] => self.tear_down_stack(*n, &ends).await,
                _ => Cycle::new(self, &open, &ends).tear_down().await,
            }
        };
        self.for_each_free(tear_down).await?;
        Ok(ends.exit_code())
    }

    /// If a stack stays beside a lock: the first that stays, and the names of all others. The deployment that holds the lock can
    /// create a stack again that this command has deleted.
    fn staying_together(&self) -> Option<(&RequestedStack<'_>, Vec<&str>)> {
        let first = self.stacks.iter().find(|stack| stack.stays.get() || stack.stays_for_lock)?;
        let others = self.stacks.iter().filter(|other| other.request != first.request);
        let others = Vec::from_iter(others.map(|other| other.request.stack.as_str()));
        if self.locked.is_empty() || others.is_empty() { None } else { Some((first, others)) }
    }

    /// Tears down the stack `n`, which is in no cycle. If another stack comes after it, it waits even with `--no-wait`.
    async fn tear_down_stack(&self, n: usize, ends: &Ends<'_>) -> Result<()> {
        let prepared = match self.stacks[n].agreed.take() {
            Some(agreed) => Prepared::Ready(agreed.ready.into()),
            None => self.prepare(&self.request_with(n, [])).await?,
        };
        let is_awaited = (0..self.stacks.len()).any(|later| self.before(later).any(|other| other == n));
        let ended = match prepared {
            Prepared::Ready(ready) => ends.run(n, &ready, if is_awaited { Wait::UntilEnded } else { self.steps.wait }).await?,
            Prepared::Ended(ended) => Some(*ended),
        };
        if let Some(ended) = ended {
            self.end(n, ended, ends).await;
        }
        Ok(())
    }

    /// Ends these stacks without a teardown, because a lock or another stack stops them.
    pub(super) async fn end_waiting(&self, stacks: &[usize], ends: &Ends<'_>) -> Result<()> {
        for (&n, ended) in stacks.iter().zip(self.let_wait(stacks).await?) {
            ends.end(n, ended).await;
        }
        Ok(())
    }

    /// Records and prints the end of the stack `n`, and notes whether it stays.
    pub(super) async fn end(&self, n: usize, mut ended: Ended, ends: &Ends<'_>) {
        if let Some(warning) = locks::warning(&self.locked) {
            ended.output.warnings.push(Warning::new(WarningKind::General, &warning));
        }
        self.stacks[n].stays.set(!result_of(&ended).is_gone());
        ends.end(n, ended).await;
    }
}
