//! Reads the files of events. It lists their folder, because cdkd adds a run to the index only when that ends.

use bytes::Bytes;
use ebb_model::cdkd::history::{PastRun, StateNow, end_of_last_life};
use ebb_model::id::execution::start_of_run;
use ebb_model::{Bucket, BucketError, Instant, ListedObject, StackKey};
use futures::future::join;

use super::Gaps;
use crate::{at_once, listed_under};

/// cdkd stores the last 20 runs that have ended, and those between them that were cancelled.
const MOST_RUNS: usize = 60;
const WITHHELD: &str = "Ebb may not read all of cdkd's deployment events";

#[derive(Debug, Default)]
pub struct Events {
    /// Empty if there is none.
    pub index: Bytes,
    /// The runs after the last destroy that is known to have ended a life, the oldest first.
    pub runs: Vec<PastRun>,
    /// When the oldest run began that still has its file, in whichever life.
    pub first_run_at: Option<Instant>,
    pub gaps: Gaps,
}

impl Events {
    /// The first runs after the one with this ID, whichever life they belong to.
    pub async fn after(bucket: &dyn Bucket, key: &StackKey, run_id: &str) -> Result<Events, BucketError> {
        let folder = key.deployments();
        let mut gaps = Gaps::default();
        let mut runs = Vec::new();
        for file in gaps.unless_withheld(listed_under(bucket, &folder).await, WITHHELD)? {
            let id = file.key.strip_prefix(&folder).and_then(|name| name.strip_suffix(".jsonl"));
            let Some(id) = id.filter(|id| *id > run_id && runs.len() < MOST_RUNS) else { continue };
            let object = gaps.unless_withheld(bucket.get(&file.key).await, WITHHELD)?;
            runs.extend(object.map(|object| PastRun::parse(id, file.written_at, &object.body)));
        }
        Ok(Events { runs, gaps, ..Events::default() })
    }

    /// Reads the runs that had begun by `time`, in the life that the stack had then. Later teardowns do not hide them.
    pub async fn until(bucket: &dyn Bucket, key: &StackKey, time: Instant) -> Result<Events, BucketError> {
        let ends_earlier_life = |run: &PastRun| run.written_at < time && run.ends_life(StateNow::MayExist);
        let mut events = Events::back_to(bucket, key, ends_earlier_life).await?;
        events.runs.retain(|run| run.began_at() <= time);
        Ok(events)
    }

    /// Reads the last `MOST_RUNS` runs, whichever life they belong to.
    pub async fn of_all_lives(bucket: &dyn Bucket, key: &StackKey) -> Result<Events, BucketError> {
        Events::back_to(bucket, key, |_| false).await
    }

    /// Reads the runs after the last one that `is_too_early`.
    async fn back_to(
        bucket: &dyn Bucket,
        key: &StackKey,
        is_too_early: impl Fn(&PastRun) -> bool,
    ) -> Result<Events, BucketError> {
        let folder = key.deployments();
        let mut events = Events::default();
        let listed = events.gaps.unless_withheld(listed_under(bucket, &folder).await, WITHHELD)?;
        let mut files = Vec::new();
        for file in listed.iter().rev() {
            files.extend(file.key.strip_prefix(&folder).and_then(|name| name.strip_suffix(".jsonl")).map(|id| (id, file)));
        }
        events.read_back(bucket, &files, is_too_early).await?;
        Ok(events)
    }

    /// Whether Ebb may not read some of the files.
    pub fn is_withheld(&self) -> bool {
        self.gaps.0.iter().any(|gap| gap == WITHHELD)
    }

    /// The IDs of Ebb's teardowns after the stack's last successful deployment, the latest first.
    pub async fn teardowns_since_deployment(bucket: &dyn Bucket, key: &StackKey) -> Result<Vec<String>, BucketError> {
        let folder = key.deployments();
        let mut gaps = Gaps::default();
        let mut ids = Vec::new();
        for file in gaps.unless_withheld(listed_under(bucket, &folder).await, WITHHELD)?.iter().rev().take(MOST_RUNS) {
            let Some(id) = file.key.strip_prefix(&folder).and_then(|name| name.strip_suffix(".jsonl")) else { continue };
            let Some(object) = gaps.unless_withheld(bucket.get(&file.key).await, WITHHELD)? else { continue };
            let run = PastRun::parse(id, file.written_at, &object.body);
            if run.is_successful_deployment() {
                break;
            }
            if run.is_of_ebb() {
                ids.push(run.id);
            }
        }
        Ok(ids)
    }

    /// Reads the index and the runs of the stack's present life, at most `MOST_RUNS`. What Ebb may not read is a gap.
    pub async fn read(bucket: &dyn Bucket, key: &StackKey, state: StateNow) -> Result<Events, BucketError> {
        let mut events = Events::default();
        let folder = key.deployments();
        let (index, listed) = join(bucket.get(&key.events_index()), listed_under(bucket, &folder)).await;
        events.index = events.gaps.unless_withheld(index, WITHHELD)?.map(|index| index.body).unwrap_or_default();
        let listed = events.gaps.unless_withheld(listed, WITHHELD)?;

        // The ID of a run begins with its start.
        events.first_run_at = listed.iter().find_map(|file| start_of_run(file.key.strip_prefix(&folder)?));
        let last_end = end_of_last_life(&events.index, state).unwrap_or_default();
        let mut files = Vec::new();
        for file in listed.iter().rev() {
            let id = file.key.strip_prefix(&folder).and_then(|name| name.strip_suffix(".jsonl"));
            files.extend(id.filter(|id| **id > *last_end).map(|id| (id, file)));
        }
        events.read_back(bucket, &files, |run| run.ends_life(state)).await?;
        Ok(events)
    }

    /// Reads the runs in `files`, which have their IDs and are the latest first. It stops before the first that `is_too_early`.
    async fn read_back(
        &mut self,
        bucket: &dyn Bucket,
        files: &[(&str, &ListedObject)],
        is_too_early: impl Fn(&PastRun) -> bool,
    ) -> Result<(), BucketError> {
        let reads: Vec<_> = files.iter().take(MOST_RUNS).map(|(_, file)| bucket.get(&file.key)).collect();
        for ((id, file), answer) in files.iter().zip(at_once(reads).await) {
            let Some(object) = self.gaps.unless_withheld(answer, WITHHELD)? else { continue };
            let run = PastRun::parse(id, file.written_at, &object.body);
            if is_too_early(&run) {
                return Ok(());
            }
            self.runs.insert(0, run);
        }
        if files.len() > MOST_RUNS {
            self.gaps.add(&format!("Ebb has read the events of only the last {MOST_RUNS} runs"));
        }
        Ok(())
    }
}
