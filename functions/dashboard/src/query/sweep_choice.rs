//! The stacks that a sweep has chosen, while it still runs.

use std::collections::BTreeMap;

use ebb_api::progress::waits::{ChosenBySweep, SweepChoice};
use ebb_api::query::Place;
use ebb_engine::migrate;
use ebb_engine::sweep::{Selection, Sweep, SweepRequest};
use ebb_model::{ExecutionArn, Result, RunResult, StackRef, text};
use ebb_service::list::spared_since;
use ebb_service::overview::OverviewDeps;
use ebb_service::overview::site::Site;
use ebb_service::sweep::announced::{Announcement, earlier_sweeps};
use ebb_store::at_once;

use super::sweep_plan::open_location;

/// Returns the stacks that a running sweep has chosen, cut to its limits, and how many locations have no readable choice yet.
pub(super) async fn answer(execution: &str, deps: &OverviewDeps) -> Result<SweepChoice> {
    if ExecutionArn::parse(execution).is_none() {
        return Err(RunResult::InvalidRequest.because("`execution` is not the ARN of an execution"));
    }
    let Some(found) = deps.services.executions.describe(execution).await? else {
        return Ok(SweepChoice { unread: 1, ..SweepChoice::default() });
    };
    let sweep = Sweep::begin(SweepRequest::parse(&found.input)?, execution, found.started_at, &deps.guardrails.default_prefix)?;
    let others = earlier_sweeps(&sweep, &deps.services, &deps.guardrails).await;
    let reads: Vec<_> = (0..sweep.locations.len()).map(|n| read(&sweep, n, &others, deps)).collect();
    let found: Vec<Option<LocationChoice>> = at_once(reads).await;
    // The sweep may not have cut its selections to `totalLimit` yet.
    let demands = found.iter().map(|one| one.as_ref().map(|one| sweep.demand(&one.selection)).unwrap_or_default());
    let shares = sweep.shares_within(&Vec::from_iter(demands), deps.guardrails.max_stacks);
    if !sweep.dry_run && deps.guardrails.check_sweep(shares.iter().sum()).is_err() {
        return Ok(SweepChoice::default());
    }
    let mut choice = SweepChoice::default();
    for (location, (found, share)) in found.into_iter().zip(shares).enumerate() {
        let Some(LocationChoice { mut selection, earlier, spared }) = found else {
            choice.unread += 1;
            continue;
        };
        selection.cut(share);
        choice.stacks.extend(selection.chosen.into_iter().map(|chosen| ChosenBySweep {
            stack: text::display(&chosen.stack),
            region: text::display(&chosen.region),
            account: sweep.account(location),
            earlier: earlier.iter().find(|other| other.deletes_chosen(&chosen)).map(|other| other.until),
            spared: spared.get(&StackRef { stack: chosen.stack, region: chosen.region }).cloned(),
            owner: chosen.owner,
            lost_data: chosen.lost_data,
            location,
        }));
    }
    Ok(choice)
}

#[derive(Default)]
struct LocationChoice {
    selection: Selection,
    /// What other sweeps have announced in its location.
    earlier: Vec<Announcement>,
    spared: BTreeMap<StackRef, String>,
}

/// Reads what the sweep has chosen in the location `n`. `None` if it is not written yet, or cannot be read. The end of the sweep
/// says why.
async fn read(sweep: &Sweep, n: usize, others: &[Sweep], deps: &OverviewDeps) -> Option<LocationChoice> {
    let location = sweep.locations.get(n)?;
    let place = match open_location(location, deps).await {
        Ok(place) => place,
        Err(error) => return sweep.has_nothing_to_do(location, &error).then(LocationChoice::default),
    };
    let object = place.bucket.get(&sweep.selection_key(n)).await.ok()??;
    let earlier = Announcement::all(others, &place.account, &*place.bucket, &place.prefix).await.ok()?;
    let selection = migrate::selection(&object.body)?;
    let site = Site::from_open_place(
        &Place { bucket: location.bucket.clone(), prefix: None, target: location.target.clone() },
        place,
        deps,
    );
    // If that cannot be read, each stack still counts as announced.
    let spared = Box::pin(spared_since(sweep, &selection, &site, deps)).await.unwrap_or_default();
    Some(LocationChoice { selection, earlier, spared })
}
