//! The teardown of a cycle. The [`Group`] of a sweep says which members are checked or start next, and with whom.

use std::collections::BTreeMap;

use ebb_engine::RunOutput;
use ebb_engine::stack_order::group::{Group, Status};
use ebb_engine::sweep::payload::StackResult;
use ebb_model::{Request, RunResult};
use futures::future::try_join_all;

use super::{Agreed, Planned, Several, result_of};
use crate::ended::Ended;
use crate::error::Result;
use crate::teardown::ends::Ends;
use crate::teardown::route::Wait;
use crate::teardown::steps::{Layout, Prepared, Ready};

pub(super) struct Cycle<'a> {
    several: &'a Several<'a>,
    ends: &'a Ends<'a>,
    /// It has only the members.
    group: Group,
    /// How the last execution of each member ended. A teardown that had to leave something for the others is followed by another.
    last: BTreeMap<usize, Ended>,
}

impl<'a> Cycle<'a> {
    pub(super) fn new(several: &'a Several<'a>, members: &[usize], ends: &'a Ends<'a>) -> Self {
        let mut group = several.group.clone();
        group.stacks.retain(|row| members.contains(&row.n));
        Cycle { several, ends, group, last: BTreeMap::new() }
    }

    /// Checks and starts the members turn by turn, and records the end of each.
    pub(super) async fn tear_down(mut self) -> Result<()> {
        loop {
            let turn = self.group.next_turn();
            let unchecked: Vec<usize> = turn.iter().filter(|row| self.group.needs_check(row)).map(|row| row.n).collect();
            match turn.iter().map(|row| row.n).collect::<Vec<usize>>() {
                turn if turn.is_empty() => break,
                turn if unchecked.is_empty() => self.start(&turn).await?,
                _ => self.check(&unchecked).await?,
            }
            for n in self.with_status(Status::Ended) {
                if let Some(ended) = self.last.remove(&n) {
                    self.several.end(n, ended, self.ends).await;
                }
            }
        }
        for (n, ended) in self.last {
            self.several.end(n, ended, self.ends).await;
        }
        let waiting: Vec<usize> = self.group.stacks.iter().map(|row| row.n).filter(|&n| !self.ends.has_ended(n)).collect();
        self.several.end_waiting(&waiting, self.ends).await
    }

    /// Makes the plans of those members that have none yet. A plan to which someone has agreed is clean.
    async fn check(&mut self, turn: &[usize]) -> Result<()> {
        self.begin(turn);
        let stacks = &self.several.stacks;
        let mut results = Vec::new();
        for &n in turn {
            if stacks[n].agreed.borrow().is_some() {
                results.push(StackResult::new(n, self.group.step, RunResult::DryRun, ""));
                continue;
            }
            let asked = self.request(n);
            let plan = self.several.plan(&asked).await?;
            results.push(self.result(n, &plan.ended));
            stacks[n].planned.replace(Some(Planned { asked, plan }));
        }
        self.group = self.group.clone().advance(&results, false);
        for n in self.with_status(Status::Ended) {
            if let Some(Planned { plan, .. }) = stacks[n].planned.take() {
                self.last.insert(n, self.several.not_clean(n, plan));
            }
        }
        Ok(())
    }

    /// Starts these members at once: AWS may delete something of one only when another has freed it.
    async fn start(&mut self, turn: &[usize]) -> Result<()> {
        if !(self.agree().await? && self.are_unchanged().await?) {
            return Ok(());
        }
        let mut starts = Vec::new();
        for &n in turn {
            let prepared = match self.bound(n, self.request(n)) {
                Some(request) => Prepared::Ready(Ready { request, is_silent: false }.into()),
                // A second teardown without a plan could not tell a new deployment from what the first one has left.
                None if self.last.contains_key(&n) => Prepared::Ended(self.last[&n].clone().into()),
                None => self.several.prepare(&self.request(n)).await?,
            };
            match prepared {
                Prepared::Ready(ready) => starts.push((n, ready)),
                Prepared::Ended(ended) => {
                    self.end_before_start(n, *ended);
                    return Ok(());
                }
            }
        }
        self.begin(turn);
        let ends = try_join_all(starts.iter().map(|(n, ready)| self.ends.run(*n, ready, Wait::UntilEnded))).await?;
        let mut results = Vec::new();
        for (&n, ended) in turn.iter().zip(ends) {
            let Some(mut ended) = ended else { continue };
            if let Some(first) = self.last.get(&n) {
                // A second teardown does not know what the first one has retained.
                ended.output.still_in_aws.include(&first.output.still_in_aws);
            }
            results.push(self.result(n, &ended));
            self.last.insert(n, ended);
        }
        self.group = self.group.clone().advance(&results, false);
        Ok(())
    }

    /// Asks for the plans that no one has seen yet. Returns whether all are clean.
    async fn agree(&mut self) -> Result<bool> {
        let Several { stacks, steps, .. } = self.several;
        for n in self.with_status(Status::Waiting) {
            let Some(Planned { asked, plan }) = stacks[n].planned.take() else { continue };
            match self.several.review(n, plan, Layout::Alone)? {
                Prepared::Ready(ready) => {
                    steps.confirm(&asked).await?;
                    stacks[n].agreed.replace(Some(Agreed { asked, ready: *ready }));
                }
                Prepared::Ended(ended) => {
                    self.end_before_start(n, *ended);
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Says whether the plans of the members that have not begun are still clean, and ends the first whose plan is not. It makes
    /// them again: a member that was deployed since would be refused while the others delete what it needs.
    async fn are_unchanged(&mut self) -> Result<bool> {
        let again = |n: usize| {
            let asked = self.several.stacks[n].agreed.borrow().as_ref()?.asked.clone();
            Some((n, self.bound(n, asked)?))
        };
        let whole = self.with_status(Status::Waiting).into_iter().filter(|n| !self.last.contains_key(n));
        let requests: Vec<(usize, Request)> = whole.filter_map(again).collect();
        let plans = try_join_all(requests.iter().map(|(_, request)| self.several.steps.plan(request))).await?;
        let changed = requests.iter().zip(plans).find(|(_, plan)| !result_of(&plan.ended).is_clean_plan());
        let Some((&(n, _), plan)) = changed else { return Ok(true) };
        self.end_before_start(n, self.several.not_clean(n, plan));
        Ok(false)
    }

    /// Returns the `request`, bound to the plan to which the person has agreed, and to the deployment that this plan has seen.
    /// `None` if no one has agreed yet.
    fn bound(&self, n: usize, request: Request) -> Option<Request> {
        let agreed = self.several.stacks[n].agreed.borrow();
        let bound = &agreed.as_ref()?.ready.request;
        Some(Request {
            region: bound.region.clone(),
            plan: bound.plan.clone(),
            expected_last_modified: bound.expected_last_modified,
            ..request
        })
    }

    /// Returns the numbers of the members with this status.
    fn with_status(&self, status: Status) -> Vec<usize> {
        self.group.stacks.iter().filter(|row| row.status == status).map(|row| row.n).collect()
    }

    /// Marks these members as started in the group.
    fn begin(&mut self, turn: &[usize]) {
        self.group = self.group.clone().start(turn.iter().map(|n| (*n, Ok(()))).collect(), false);
    }

    /// Records that the member `n` has ended without a teardown.
    fn end_before_start(&mut self, n: usize, ended: Ended) {
        let RunOutput { result, message, .. } = ended.output.clone();
        self.group = self.group.clone().start(vec![(n, Err(result.because(message)))], false);
        self.last.insert(n, ended);
    }

    /// Converts the end of the member `n` into the result that the group takes for its present step.
    fn result(&self, n: usize, ended: &Ended) -> StackResult {
        StackResult { n, step: self.group.step, ..result_of(ended) }
    }

    /// Returns the request of the member `n`, with the members that go with it in `goesWith`.
    fn request(&self, n: usize) -> Request {
        let row = self.group.stacks.iter().filter(|row| row.n == n);
        self.several.request_with(n, row.flat_map(|row| self.group.going_with(row)))
    }
}
