//! Reads the [history](ebb_model::cdkd::history) of a stack's present *life*, which began after its last successful destroy.
//!
//! For example, a preview was destroyed in May, and pushed three times in June. Its history is three files of events, and the
//! versions of `state.json` after the delete marker of May.
//!
//! Reading is bounded, and a history is no condition of a teardown. What Ebb leaves out or may not read is a *gap*, of which the run
//! warns. Only an error that can pass is an error here.

mod earlier_uses;
mod events;
mod first_records;
pub mod life;
mod pushes;
mod versions;

pub(crate) use earlier_uses::KnownHistories;
pub use earlier_uses::{OtherHistories, OtherStack};
use ebb_engine::orphans::Records;
use ebb_engine::stored::record::Candidate;
use ebb_model::cdkd::history::{RecordAt, records_in_journal, records_in_version};
use ebb_model::cdkd::state::ledger::SentCreate;
use ebb_model::cdkd::state::{Journal, ledger};
use ebb_model::{Bucket, BucketError, BucketErrorKind, Result, Row, StackKey, StateDoc};
pub use events::Events;
pub(crate) use pushes::KnownRuns;
pub use pushes::RunFiles;
pub use versions::Versions;

/// Why the history is not whole, for people.
#[derive(Debug, Default)]
pub struct Gaps(pub Vec<String>);

impl Gaps {
    fn add(&mut self, why: &str) {
        if !self.0.iter().any(|known| known == why) {
            self.0.push(why.to_owned());
        }
    }

    /// The answer, or an empty one if no other try would get it. `why` then describes the gap.
    fn unless_withheld<T: Default>(&mut self, answer: Result<T, BucketError>, why: &str) -> Result<T, BucketError> {
        match answer {
            Err(error)
                if !error.kind.is_race() && !matches!(error.kind, BucketErrorKind::Unavailable | BucketErrorKind::Unknown) =>
            {
                self.add(why);
                Ok(T::default())
            }
            answer => answer,
        }
    }
}

/// Reads the creates in the ledger of the stack `key`. A teardown that may not read the ledger fails before it deletes the state, so
/// that is no gap here.
pub async fn sent_creates(bucket: &dyn Bucket, key: &StackKey) -> Result<Vec<SentCreate>, BucketError> {
    let object = Gaps::default().unless_withheld(bucket.get(&key.create_tokens()).await, "")?;
    Ok(object.map(|object| ledger::sent_creates(&object.body)).unwrap_or_default())
}

/// Reads the records of these candidates of the stack `key` again. One that has gone since counts as an ID without a record.
pub async fn records(bucket: &dyn Bucket, key: &StackKey, candidates: &[&Candidate]) -> Result<Records> {
    let mut places: Vec<(&str, &RecordAt)> = Vec::new();
    for candidate in candidates {
        let place = candidate.record_at.as_ref().map(|at| (candidate.stack(), at));
        places.extend(place.filter(|place| !places.contains(place)));
    }
    let mut records = Records::new();
    // One after the other, because a state can be large.
    for (stack, at) in places {
        let answer = match at {
            RecordAt::Version(id) => bucket.get_version(&key.sibling(stack).state(), id).await,
            RecordAt::Orphans => bucket.get(&key.sibling(stack).state()).await,
            RecordAt::Journal => bucket.get(&key.sibling(stack).rollback_journal()).await,
        };
        let Some(object) = Gaps::default().unless_withheld(answer, "")? else { continue };
        let is_wanted = |row: &Row| candidates.iter().any(|candidate| row.physical_id.as_ref() == Some(&candidate.physical_id));
        let rows: Option<Vec<Row>> = match at {
            RecordAt::Version(_) | RecordAt::Orphans => {
                StateDoc::parse_old_version(&object.body).ok().map(|state| records_in_version(&state).filter(is_wanted).collect())
            }
            RecordAt::Journal => Journal::parse(&object.body).map(|journal| records_in_journal(&journal)),
        };
        for candidate in candidates.iter().filter(|it| it.stack() == stack && it.record_at.as_ref() == Some(at)) {
            let row = rows.iter().flatten().rfind(|row| {
                row.resource_type == candidate.resource_type && row.physical_id.as_ref() == Some(&candidate.physical_id)
            });
            records.extend(row.map(|row| (candidate.name(), row.clone())));
        }
    }
    Ok(records)
}
