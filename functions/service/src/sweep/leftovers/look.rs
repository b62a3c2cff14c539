//! What a sweep sees of each list that it names, however young the list is, and even if the sweep is then refused: which entries a
//! state uses or records again, and which needs must be marked. A later night may not see that any more.
//!
//! For example, `Prod` imports a table that a preview left yesterday. The sweep ends the table's entry. Otherwise a later sweep
//! would take the table for an old leftover as soon as `Prod` does not record it any more.

use std::sync::Arc;

use ebb_engine::leftovers::Update;
use ebb_engine::stored::list::List;
use ebb_engine::sweep::Tree;
use ebb_engine::sweep::leftovers::pick_lists;
use ebb_engine::waves::LeftoverFates;
use ebb_engine::{Graph, RunRecord};
use ebb_model::{Result, Run, RunResult, WarningKind};
use ebb_store::bucket::retry::retry_transient;
use ebb_store::{at_once, leftovers};

use super::forecast::Going;
use super::{ListOfStack, Lists, let_time_run_out};
use crate::marks::remember;
use crate::survey::only_leftovers::{first_record, survey_of_states};

/// What a teardown of a list can delete at most. Marks and other lists can let more stay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Prospect {
    /// The forecast says why the list could not be judged.
    Unknown,
    Nothing,
    /// Only what a check in AWS has refused last time.
    RefusedByAws,
    /// So many entries.
    Deletes(usize),
}

type Warning = (WarningKind, String);

struct Seen {
    prospect: Prospect,
    fates: LeftoverFates,
    /// The list with what the sweep has noted, if that is anything. A dry run decides by it, too.
    noted: Option<List>,
    warnings: Vec<Warning>,
}

impl Lists<'_> {
    /// Looks at each list that the sweep names, and updates it in `all` with what was seen. Returns warnings. Fails only if
    /// another try can help.
    pub(super) async fn look_at_all(&self, all: &mut [ListOfStack]) -> Result<Vec<Warning>> {
        let trees: Vec<Tree> = all.iter().map(ListOfStack::tree).collect();
        let (picked, _) = pick_lists(&trees, &self.location.select, self.sweep.timestamp);
        let looks: Vec<_> = picked.iter().map(|&at| self.look(&all[at])).collect();
        let (looks, mut warnings) = (at_once(looks).await, Vec::new());
        for (at, seen) in picked.into_iter().zip(looks) {
            let listed = &mut all[at];
            match seen {
                Ok(seen) => {
                    (listed.prospect, listed.fates) = (seen.prospect, Some(seen.fates));
                    if let Some(noted) = seen.noted {
                        listed.list = Ok(Arc::new(noted));
                    }
                    let place = format!("{} in {}", listed.stack.stack, listed.stack.region);
                    for (kind, warning) in seen.warnings {
                        warnings.push((kind, ebb_model::text::display(&format!("{place}: {warning}"))));
                    }
                }
                Err(passing) if passing.run_result == RunResult::Error => return Err(passing),
                // The forecast of a due list gets the same error, and reports it.
                Err(run_error) => {
                    tracing::warn!(sweep = %self.sweep.sweep_id, stack = %listed.stack.stack, cause = %run_error.message, "list not judged");
                }
            }
        }
        Ok(warnings)
    }

    /// Works out what a teardown of the list could delete. It writes the marks and its notes into the bucket, if that is
    /// `writable`.
    async fn look(&self, listed: &ListOfStack) -> Result<Seen> {
        let_time_run_out().await;
        let list = listed.list.as_ref().map_err(Clone::clone)?;
        let run = Run { dry_run: self.writable.is_none(), ..self.run(&listed.stack) };
        let (clock, mut update, mut prospect) = (&*self.deps.services.clock, Update::default(), Prospect::Nothing);
        let (mut warnings, mut fates) = (Vec::new(), LeftoverFates::new());
        if listed.entries().next().is_some() {
            let (record, graph) = self.first_record_with_marks(&run, list, &mut warnings).await?;
            update = Update::from_bucket_alone(&record);
            let going = Going::from_record(record, &graph, listed);
            (prospect, fates) = (going.prospect(), going.fates);
        }
        if let Some(bucket) = self.writable {
            let key = run.key();
            for warning in retry_transient(clock, || leftovers::note(bucket, clock, &key, list, &update)).await? {
                warnings.push((WarningKind::General, warning));
            }
        }
        let noted = update.is_needed().then(|| {
            let mut noted = List::clone(list);
            noted.apply(&update, clock.now());
            noted
        });
        Ok(Seen { prospect, fates, noted, warnings })
    }

    /// The first record of a run for the list. Its `adopted` has only the entries that may end, because their marks are written.
    async fn first_record_with_marks(&self, run: &Run, list: &List, warnings: &mut Vec<Warning>) -> Result<(RunRecord, Graph)> {
        let at = self.deps.neighbourhood(self.bucket, run);
        let states = retry_transient(at.clock, || self.others.states(at)).await?;
        let mut survey = retry_transient(at.clock, || Box::pin(survey_of_states(at, list, states))).await?;
        let data = std::mem::take(&mut survey.found.data_keys);
        let (mut record, graph) = first_record(run, survey, at.clock.now());
        if let Some(bucket) = self.writable {
            warnings.extend(Box::pin(remember::needs_of_list(at, &self.others, bucket, &mut record, &graph, &data)).await?);
        }
        // Such an entry is the only trace of its dismissal, until a run has written the mark.
        let listed = &mut record.traces.listed;
        listed.adopted.retain(|id| !listed.entries.get(id).is_some_and(|entry| entry.lacks_dismissal_mark()));
        Ok((record, graph))
    }
}
