//! Gives the due previews to sweeps, many to each. A slow preview holds up no other: while it runs, a further sweep gets the room that
//! the parameter `SweepConcurrency` leaves.

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_api::previews::{Wanted, WithLeftovers};
use ebb_engine::previews::next::{Next, Orders};
use ebb_engine::previews::progress::Step;
use ebb_render::previews::{Row, Verdict};
use futures::future::LocalBoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};

use super::Job;
use super::look::Look;
use super::sweeps::ASK_EVERY;
use super::work::Work;
use crate::clock;
use crate::error::{Error, Result};

/// The input of a sweep has room for so many stacks with the longest names.
const MOST_STACKS: usize = 100;

/// What comes back from a sweep, a wait or a report.
#[derive(Default)]
pub(super) struct Back {
    pub(super) going_on: Vec<Work>,
    pub(super) ended: Vec<(Work, Verdict)>,
    pub(super) told: Vec<Row>,
}

struct Queue<'a> {
    job: &'a Job<'a>,
    waiting: Vec<(Step, Work)>,
    running: FuturesUnordered<LocalBoxFuture<'a, Back>>,
    /// The previews that are in a sweep now.
    in_sweeps: BTreeMap<u64, Step>,
    most_stacks: usize,
}

impl Job<'_> {
    /// Takes each preview to its end, and returns a row for each.
    pub(super) async fn work_off(&self, Look { cases, listing }: Look) -> Result<Vec<Row>> {
        let mut works = Vec::from_iter(cases.into_iter().map(Work::new));
        self.add_remains(works.iter_mut().collect()).await?;
        self.tell_first_look(&mut works, &listing.records).await;
        self.orders.update(|orders| Orders { max_stacks: listing.max_stacks, ..orders });
        let most_stacks = listing.max_stacks.clamp(1, MOST_STACKS);
        let mut queue =
            Queue { job: self, waiting: Vec::new(), running: FuturesUnordered::new(), in_sweeps: BTreeMap::new(), most_stacks };
        let mut rows = Vec::new();
        let mut back = Back { going_on: works, ..Back::default() };
        loop {
            rows.append(&mut back.told);
            queue.take_back(back);
            queue.start_sweep().await;
            back = tokio::select! {
                back = queue.running.next() => match back {
                    Some(back) => back,
                    None if queue.waiting.is_empty() => return Ok(rows),
                    None => Back::default(),
                },
                () = clock::sleep(ASK_EVERY), if !queue.waiting.is_empty() => Back::default(),
            };
        }
    }

    /// Asks for the single leftovers of the due previews. Only now are their dates known.
    async fn add_remains(&self, mut works: Vec<&mut Work>) -> Result<()> {
        works.retain(|work| self.deletes_everything() && !work.case.preview.leftovers.is_empty());
        let made_within = Vec::from_iter(works.iter().filter_map(|work| Some((work.number(), work.within?))));
        if made_within.is_empty() {
            return Ok(());
        }
        let numbers = made_within.iter().map(|(number, _)| *number).collect();
        let wanted = Wanted { leftovers: WithLeftovers::All, made_within, ..Wanted::default() };
        for found in self.list(Some(numbers), wanted).await?.previews {
            if let Some(work) = works.iter_mut().find(|work| work.number() == found.number) {
                // The earlier answer also has the pushes before the last.
                let earlier = std::mem::replace(&mut work.case.preview.leftovers, found.leftovers);
                for list in &mut work.case.preview.leftovers {
                    list.pushes.extend(earlier.iter().filter(|old| old.stack == list.stack).flat_map(|old| &old.pushes));
                }
            }
        }
        Ok(())
    }

    /// Looks at the previews again. If Ebb does not answer, they end with that error.
    pub(super) async fn see_again(&self, mut works: Vec<Work>) -> Back {
        match self.renew(&mut works).await {
            Ok(()) => Back { going_on: works, ..Back::default() },
            Err(error) => Back::failed(works, &error),
        }
    }

    async fn renew(&self, works: &mut [Work]) -> Result<()> {
        let mut cases = self.look_again(works.iter().map(|work| (work.number(), work.within)).collect()).await?.cases;
        // A preview that has waited for a lock gets its dates only with this look, which therefore lacks its single leftovers.
        let mut undated = Vec::new();
        for work in works {
            let Some(n) = cases.iter().position(|case| case.preview.number == work.number()) else { continue };
            let had_dates = work.within.is_some();
            work.see(cases.swap_remove(n));
            if !had_dates {
                undated.push(work);
            }
        }
        self.add_remains(undated).await
    }

    async fn wait(&self, work: Work) -> Back {
        let _busy = self.screen.busy(format!("Waiting for a lock in the preview of pull request {}", work.number()));
        clock::sleep((clock::since(work.progress.began) / 2).clamp(Duration::from_secs(1), ASK_EVERY)).await;
        self.see_again(vec![work]).await
    }
}

impl Back {
    pub(super) fn failed(works: Vec<Work>, error: &Error) -> Back {
        let failed = Verdict::unanswered(error.result, ebb_model::text::sentence(&error.message));
        let verdict = Verdict { headline: "may not be deleted".to_owned(), is_general: true, ..failed };
        Back { ended: works.into_iter().map(|work| (work, verdict.clone())).collect(), ..Back::default() }
    }
}

impl Queue<'_> {
    /// Finds the next step of each preview, and tells Ebb and GitHub of those that have ended.
    fn take_back(&mut self, Back { mut going_on, mut ended, .. }: Back) {
        let job = self.job;
        if job.is_stopped() {
            going_on.extend(self.waiting.drain(..).map(|(_, work)| work));
        }
        for work in going_on {
            self.in_sweeps.remove(&work.number());
            match job.next(&work) {
                Next::End(end) => {
                    let verdict = job.verdict(end, &work);
                    ended.push((work, verdict));
                }
                Next::Wait => self.running.push(job.wait(work).boxed_local()),
                Next::Sweep(step) => self.waiting.push((step, work)),
            }
        }
        for (work, _) in &ended {
            self.in_sweeps.remove(&work.number());
        }
        if !ended.is_empty() {
            self.running.push(async move { Back { told: job.tell_ends(ended).await, ..Back::default() } }.boxed_local());
        }
    }

    /// Starts a sweep for the first previews, if there is room. One that has failed before goes last.
    async fn start_sweep(&mut self) {
        self.waiting.sort_by_key(|(step, work)| (work.case.preview.failed_at(), *step == Step::Leftovers, work.number()));
        let Some((step, plan)) = self.waiting.first().map(|(step, work)| (*step, self.job.plan_for(*step, work))) else { return };
        let mut room = self.room().await;
        let mut batch = Vec::new();
        for (own_step, work) in std::mem::take(&mut self.waiting) {
            let stacks = self.job.to_sweep(own_step, &work).len();
            // A preview goes whole, so the first one may be larger than the room.
            let fits = stacks <= room || batch.is_empty() && room > 0;
            if fits && own_step == step && self.job.plan_for(step, &work) == plan {
                room = room.saturating_sub(stacks);
                self.in_sweeps.insert(work.number(), step);
                batch.push(work);
            } else {
                self.waiting.push((own_step, work));
            }
        }
        if !batch.is_empty() {
            self.running.push(self.job.sweep(step, batch, plan).boxed_local());
        }
    }

    /// Returns how many stacks the next sweep may have. A sweep by itself obeys `SweepConcurrency`, but two know nothing of each other.
    async fn room(&self) -> usize {
        if self.in_sweeps.is_empty() {
            return self.most_stacks;
        }
        let wanted = Wanted { leftovers: self.job.first_leftovers(), ..Wanted::default() };
        let Ok(listing) = self.job.list(Some(self.in_sweeps.keys().copied().collect()), wanted).await else { return 0 };
        let mut unfinished = 0;
        for preview in &listing.previews {
            unfinished += match self.in_sweeps.get(&preview.number) {
                Some(Step::Leftovers) => preview.leftovers.len(),
                Some(Step::Stacks) | None => preview.stacks.len(),
            };
        }
        let at_once = usize::try_from(self.job.app.installation.concurrency.stacks).unwrap_or(1);
        at_once.saturating_sub(unfinished).min(self.most_stacks)
    }
}
