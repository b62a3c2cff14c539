//! The end of a stack that does not start, because another one stays.

use ebb_engine::RunOutput;
use ebb_model::RunResult;
use ebb_model::cause::refusal::Choice;
use ebb_render::advice::step;

use super::{RequestedStack, Several};
use crate::ended::Ended;
use crate::error::Result;

impl Several<'_> {
    /// Lets these stacks stay, and returns their ends.
    pub(super) async fn let_wait(&self, stacks: &[usize]) -> Result<Vec<Ended>> {
        let mut staying: Vec<usize> = (0..self.stacks.len()).filter(|&other| self.stacks[other].stays.get()).collect();
        let mut ends = Vec::new();
        for &n in stacks {
            let others: Vec<usize> = staying.iter().copied().filter(|other| *other != n).collect();
            ends.push(self.why_it_waits(n, &others).await?);
            self.stacks[n].stays.set(true);
            staying.push(n);
        }
        Ok(ends)
    }

    /// Returns the refusal of the stack `n`, which names the lock or the `staying` stack that stops it. It may make a dry run.
    async fn why_it_waits(&self, n: usize, staying: &[usize]) -> Result<Ended> {
        if let Some(refusal) = &self.stacks[n].lock_refusal {
            return Ok(refusal.clone());
        }
        let (RequestedStack { request, named, .. }, row) = (&self.stacks[n], self.group.stacks.get(n));
        let tied = |imports: bool| {
            let is_tied =
                |other: &&usize| named.needed_by.iter().any(|by| by.imports == imports && self.stacks[**other].named.is(by));
            staying.iter().find(is_tied)
        };
        let name = |other: &usize| self.stacks[*other].named.stack.as_str();
        let in_cycle = staying.iter().find(|other| row.is_some_and(|row| row.goes_with.contains(other)));
        // All members of a cycle wait for the consumers of each.
        let consumer = staying.iter().find(|other| self.consumers(n).contains(other));
        let why = match (in_cycle.map(name), tied(false).map(name)) {
            (Some(other), _) => {
                format!("it can only be deleted together with {other}, which is not deleted, so nothing of it was changed")
            }
            (None, Some(other)) if row.is_some() => {
                format!("{other} needs it and is not deleted, so nothing of it was changed")
            }
            (None, needing) => {
                // The installation's own refusal names the imports and the ways out.
                if row.is_none() || tied(true).is_some() {
                    let earlier = self.before(n).filter(|other| !staying.contains(other));
                    let ended = self.steps.plan(&self.assuming((*request).clone(), earlier)).await?.ended;
                    if !ended.is(RunResult::DryRun) {
                        return Ok(ended);
                    }
                }
                let other = needing.or(tied(true).or(consumer).map(name)).unwrap_or("another stack");
                format!("it has to wait for {other}, which is not deleted, so nothing of it was changed")
            }
        };
        Ok(self.not_started(n, RunResult::ActiveImports, &why))
    }

    /// Makes up the end of the stack `n`, for which no execution has run.
    pub(super) fn not_started(&self, n: usize, result: RunResult, why: &str) -> Ended {
        let region = Some(self.stacks[n].named.region.clone()).filter(|region| !region.is_empty());
        let mut output = RunOutput { region, ..RunOutput::new(result, why) };
        if self.is_in_cycle(n) {
            output.next_step = Some(step::IN_CYCLE.to_owned());
        } else {
            output.choices.push(Choice { effect: "To tear it down after that".to_owned(), set: Default::default() });
        }
        Ended::new(output, "")
    }
}
