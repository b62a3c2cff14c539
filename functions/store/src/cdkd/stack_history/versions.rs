//! Lists and reads the old versions of the states of a stack and its nested stacks. A bucket without versioning has none, which is
//! no gap: `ebb doctor` names that once.

use std::collections::BTreeMap;

use ebb_model::cdkd::history::{History, OldVersion, PastRun, Sample, Sizes, sample};
use ebb_model::cdkd::keys::{StateKey, parse_state_key};
use ebb_model::cdkd::state::size;
use ebb_model::id::nesting;
use ebb_model::{Bucket, BucketError, StackKey, StateDoc, Version};
use futures::future::join;

use super::Gaps;
use crate::{at_once, keys_under, try_at_once};

/// Ten pages of a listing.
const MOST_LISTED: usize = 10_000;
/// Ebb reads no more than so many bytes of the versions of a stack with all its nested stacks.
const MOST_BYTES: u64 = 256 << 20;
/// The same for each of the other stacks, of which there can be hundreds.
const MOST_BYTES_OF_OTHERS: u64 = 32 << 20;
/// So many bytes of versions are in memory at the same time, unless one is larger.
pub(super) const BYTES_AT_ONCE: u64 = 8 << 20;
const NOT_LISTED: &str = "Ebb may not list the old versions of the state (s3:ListBucketVersions)";
const NOT_READ: &str =
    "Ebb may not read the old versions of the state (s3:GetObjectVersion, which the current template of its role grants)";
const TOO_LARGE: &str = "an old version of the state is too large for the memory of Ebb's functions";
const TOO_MANY: &str = "the state has more old versions than Ebb reads";

#[derive(Debug, Default)]
pub struct Versions {
    /// By stack, the oldest first, with delete markers and the current version.
    pub(super) by_stack: BTreeMap<String, Vec<Version>>,
    /// Whether the outermost state has older versions than these.
    has_older: bool,
    /// Whether they are those of another stack than the run's.
    is_sample_enough: bool,
    gaps: Gaps,
}

/// An old version: the one at `position` among `all` of its state.
struct Old<'a> {
    stack: &'a str,
    all: &'a [Version],
    position: usize,
}

impl Versions {
    /// Lists the versions of the states of the stack and its nested stacks in its region. A denied or cut listing is no error.
    pub async fn list(bucket: &dyn Bucket, key: &StackKey) -> Result<Versions, BucketError> {
        let mut versions = Versions::default();
        let start = format!("{}/{}", key.prefix, nesting::start_of_nested(&key.stack));
        let (own, nested) =
            join(bucket.first_versions(&key.state(), MOST_LISTED), bucket.first_versions(&start, MOST_LISTED)).await;
        let own = versions.gaps.unless_withheld(own, NOT_LISTED)?;
        let mut nested = versions.gaps.unless_withheld(nested, NOT_LISTED)?;
        versions.has_older = own.len() >= MOST_LISTED;
        if nested.len() >= MOST_LISTED {
            versions.gaps.add(TOO_MANY);
            let later = add_later_states(bucket, key, &start, &mut nested).await;
            versions.gaps.unless_withheld(later, NOT_LISTED)?;
        }
        for version in own.into_iter().chain(nested).rev() {
            if let Some(StateKey::Regional(state_key)) = parse_state_key(&key.prefix, &version.key)
                && state_key.region == key.region
            {
                versions.by_stack.entry(state_key.stack).or_default().push(version);
            }
        }
        // S3 lists delete markers apart from versions, and dates both in whole seconds.
        for all in versions.by_stack.values_mut() {
            all.sort_by_key(|version| (version.latest, version.written_at, version.deleted_at.is_some()));
        }
        Ok(versions)
    }

    /// Lists the versions like `list`, but too many of them are no gap. For another stack than the run's, of which a sample is
    /// enough. Otherwise one old platform would hold the key of every preview.
    pub(super) async fn list_for_sample(bucket: &dyn Bucket, key: &StackKey) -> Result<Versions, BucketError> {
        let mut versions = Versions { is_sample_enough: true, ..Versions::list(bucket, key).await? };
        versions.gaps.0.retain(|gap| gap != TOO_MANY);
        Ok(versions)
    }

    /// The size of the largest version.
    pub(super) fn largest(&self) -> u64 {
        self.by_stack.values().flatten().map(|version| version.size).max().unwrap_or(0)
    }

    /// Forgets the versions and the `runs` of earlier lives of `stack`. Only a rollback deletes a state without ending a life. Any
    /// other delete marker counts as a destroy, because that may have written no events, or `--purge-events` has deleted them.
    pub fn forget_earlier_lives(&mut self, stack: &str, runs: &mut Vec<PastRun>) {
        let markers = self.by_stack.get(stack).into_iter().flatten().filter_map(|version| version.deleted_at);
        let Some(end) = markers.filter(|at| !runs.iter().any(|run| run.may_have_rolled_back_at(*at))).max() else { return };
        self.has_older = false;
        runs.retain(|run| run.written_at > end);
        for all in self.by_stack.values_mut() {
            all.retain(|version| version.written_at > end);
        }
    }

    /// Returns the size of the old versions that `add_to` would read.
    pub fn bytes(&self) -> u64 {
        self.sample(&self.old()).bytes
    }

    /// Reads a bounded sample of the old versions into the `history`, and returns the gaps.
    pub async fn add_to(&mut self, history: &mut History, bucket: &dyn Bucket) -> Result<Gaps, BucketError> {
        let mut gaps = std::mem::take(&mut self.gaps);
        let old = self.old();
        let sample = self.sample(&old);
        if (sample.is_cut || self.has_older) && !self.is_sample_enough {
            gaps.add(TOO_MANY);
        }
        let chosen: Vec<&Old<'_>> = sample.chosen.iter().map(|&n| &old[n]).collect();
        let largest = chosen.iter().map(|old| old.version().size).max().unwrap_or(0);
        for batch in chosen.chunks((BYTES_AT_ONCE / largest.max(1)).max(1) as usize) {
            let reads: Vec<_> = batch.iter().map(|old| bucket.get_version(&old.version().key, &old.version().id)).collect();
            for (old, answer) in batch.iter().zip(at_once(reads).await) {
                let why = if old.version().size > size::max_bytes() as u64 { TOO_LARGE } else { NOT_READ };
                let Some(object) = gaps.unless_withheld(answer, why)? else { continue };
                match StateDoc::parse_old_version(&object.body) {
                    Ok(state) => history.add_version(old.stack, &old.among(&chosen), &state),
                    Err(_) if size::check_together(&[&object.body]).is_err() => gaps.add(TOO_LARGE),
                    // cdkd cannot have deployed from a version that someone has damaged, so the ones around it have its resources.
                    Err(_) => {}
                }
            }
        }
        Ok(gaps)
    }

    /// Chooses the old versions that are worth reading, within the limit of bytes.
    fn sample(&self, old: &[Old<'_>]) -> Sample {
        let most_bytes = if self.is_sample_enough { MOST_BYTES_OF_OTHERS } else { MOST_BYTES };
        sample(&Vec::from_iter(old.iter().map(Old::sizes)), most_bytes)
    }

    /// Returns the versions that are neither current nor delete markers.
    fn old(&self) -> Vec<Old<'_>> {
        let mut old = Vec::new();
        for (stack, all) in &self.by_stack {
            for (position, version) in all.iter().enumerate() {
                if !version.latest && version.deleted_at.is_none() {
                    old.push(Old { stack, all, position });
                }
            }
        }
        old
    }
}

/// S3 lists by name, so a listing under `start` that is cut lacks the last nested stacks. This adds those that still have a state.
async fn add_later_states(
    bucket: &dyn Bucket,
    key: &StackKey,
    start: &str,
    listed: &mut Vec<Version>,
) -> Result<(), BucketError> {
    let last = listed.iter().map(|version| &version.key).max().cloned().unwrap_or_default();
    let end = format!("/{}/state.json", key.region);
    let mut states = keys_under(bucket, start).await?;
    states.retain(|state| *state >= last && state.ends_with(&end));
    let listings: Vec<_> = states.iter().map(|state| bucket.first_versions(state, MOST_LISTED)).collect();
    let later = try_at_once(listings).await?;
    listed.retain(|version| !states.contains(&version.key));
    listed.extend(later.into_iter().flatten());
    Ok(())
}

impl Old<'_> {
    fn version(&self) -> &Version {
        &self.all[self.position]
    }

    /// Returns the size of this version and of those before and after it, with 0 for a missing one.
    fn sizes(&self) -> Sizes {
        let before = self.all[..self.position].last().map_or(0, |version| version.size);
        let after = self.all.get(self.position + 1).map_or(0, |version| version.size);
        Sizes { before, own: self.version().size, after }
    }

    /// Describes this version with the time of the next one of which Ebb knows the resources, if it reads the `chosen` ones,
    /// which are sorted.
    fn among(&self, chosen: &[&Old<'_>]) -> OldVersion {
        let at = self.version().written_at;
        let mut found = OldVersion { id: self.version().id.clone(), at, next_at: at, is_last: false };
        for (position, next) in self.all.iter().enumerate().skip(self.position + 1) {
            found.next_at = next.written_at;
            found.is_last = position == self.position + 1;
            let is_read = chosen.binary_search_by_key(&(self.stack, position), |old| (old.stack, old.position)).is_ok();
            if next.deleted_at.is_some() || is_read {
                break;
            }
        }
        found
    }
}
