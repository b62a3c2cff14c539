//! Lets a preview with stacks in two accounts stay whole. Each account has its own sweeps, which see only their own keeps and locks.
//!
//! For example, someone keeps `Shop-pr-42-Api` in one account. Then `Shop-pr-42-Data` in the other one stays, too.

use std::collections::BTreeSet;

use ebb_engine::previews::Judgement;
use ebb_model::text;
use ebb_render::previews::Verdict;

use super::Job;
use super::work::Work;

/// Another account of the run.
pub(super) struct Elsewhere<'a> {
    /// It only looks.
    pub(super) job: Job<'a>,
    /// The pull requests that had something there when the run began.
    pub(super) numbers: BTreeSet<u64>,
}

impl Job<'_> {
    /// Takes those previews out of `works` whose part in another account stays or cannot be judged, and returns them with their ends.
    pub(super) async fn take_held_elsewhere(&self, works: &mut Vec<Work>) -> Vec<(Work, Verdict)> {
        let mut held = Vec::new();
        for Elsewhere { job, numbers } in &self.elsewhere {
            let shared = BTreeSet::from_iter(works.iter().map(Work::number).filter(|number| numbers.contains(number)));
            if shared.is_empty() {
                continue;
            }
            let account = self.app.account_of(&job.place);
            let look = job.look_only(shared.clone()).await;
            for number in shared {
                let verdict = match &look {
                    Ok(look) => {
                        let part = look.cases.iter().find(|case| case.preview.number == number && !case.preview.is_empty());
                        if part.is_none_or(|part| matches!(part.judgement(), Some(Judgement::Due(_)))) {
                            continue;
                        }
                        self.words.stays_with_account(account)
                    }
                    Err(error) => {
                        let why = format!("Ebb cannot tell whether its stacks in account {account} stay: {}", error.message);
                        Verdict::unanswered(error.result, text::sentence(&why))
                    }
                };
                for work in works.extract_if(.., |work| work.number() == number) {
                    let verdict = self.words.stays_in_part(verdict.clone(), &work.progress.deleted);
                    held.push((work, verdict));
                }
            }
        }
        held
    }
}
