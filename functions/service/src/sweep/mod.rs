//! The planner's part of a sweep: it chooses stacks, puts them in order, and sums up their teardowns. It reads and writes the
//! sweep's objects; the decisions are in `ebb_engine::sweep`.
//!
//! For example, a sweep asks for `Pr*` older than seven days. `choose` finds `Pr1-Api` and `Pr1-Data`, and makes them one group,
//! because the first uses the second. `authorize` checks the number of stacks against the limit. `wave` then hands out `Pr1-Api`,
//! and `Pr1-Data` once that is deleted. `summarize` writes the report.

pub mod announced;
pub(crate) mod authorize;
pub(crate) mod choose;
pub(crate) mod claims;
mod earlier;
pub(crate) mod leftovers;
mod lost_tags;
mod new_neighbours;
pub(crate) mod origin;
mod patience;
pub(crate) mod previews;
pub(crate) mod problems;
mod summarize;
mod wave;

use std::sync::Arc;

pub(crate) use authorize::{authorize, check};
pub(crate) use choose::choose;
use ebb_engine::sweep::{BucketLocation, Location, RECORD_VERSION, Sweep};
use ebb_model::request::run::StateLocation;
use ebb_model::{Bucket, Caller, Result, Run, RunResult, json};
pub(crate) use summarize::summarize;
pub(crate) use wave::{turn, wave};

use crate::deps::PlannerDeps;

/// Returns a dry run of this stack in a location, with the sweep's ID, time and options.
pub(crate) fn run_of(sweep: &Sweep, location: &Location, bucket_location: &BucketLocation, stack: &str, region: &str) -> Run {
    let BucketLocation { account, bucket, bucket_region } = bucket_location.clone();
    let location =
        StateLocation { account, bucket, bucket_region, prefix: location.prefix.clone(), target: location.target.clone() };
    Run {
        run_id: sweep.sweep_id.clone(),
        execution: sweep.execution.clone(),
        timestamp: sweep.timestamp,
        options: sweep.options.clone(),
        ..location.dry_run(stack, region)
    }
}

fn location_of(sweep: &Sweep, location: usize) -> Result<&Location> {
    sweep.locations.get(location).ok_or_else(|| RunResult::Error.because(format!("the sweep has no location {location}")))
}

/// The bucket of a location, which `choose` has found.
async fn bucket_of(deps: &PlannerDeps, sweep: &Sweep, location: usize) -> Result<Arc<dyn Bucket>> {
    let requested = location_of(sweep, location)?;
    let bucket_location = requested.bucket_location.as_ref();
    let bucket_location =
        bucket_location.ok_or_else(|| RunResult::Error.because(format!("the bucket of location {location} is not known yet")))?;
    open(deps, sweep, requested, bucket_location).await
}

/// Opens the bucket that was `found` for a location, with that location's role.
pub(crate) async fn open(
    deps: &PlannerDeps,
    sweep: &Sweep,
    location: &Location,
    found: &BucketLocation,
) -> Result<Arc<dyn Bucket>> {
    let at = Caller { target: location.target.as_ref(), run_id: &sweep.sweep_id, account: &found.account };
    deps.services.accounts.open_bucket(at, &found.bucket, &found.bucket_region).await
}

/// Reads one of the sweep's objects with its ETag. `None` if it does not exist.
async fn read<T>(bucket: &dyn Bucket, sweep: &Sweep, key: &str, parse: fn(&[u8]) -> Option<T>) -> Result<Option<(T, String)>> {
    let Some(object) = bucket.get(key).await? else { return Ok(None) };
    let lost = |why: &str| RunResult::RunRecordLost.because(format!("{key} {why}"));
    if json::member::<String>(&object.body, "execution").ok_or_else(|| lost("cannot be read"))? != sweep.execution {
        return Err(lost("belongs to another execution"));
    }
    if json::member(&object.body, "recordVersion") > Some(RECORD_VERSION) {
        return Err(lost("was written by a newer version of Ebb"));
    }
    let document = parse(&object.body).ok_or_else(|| lost("cannot be read"))?;
    Ok(Some((document, object.etag)))
}
