//! The page of a report. The key comes from a listing of Ebb's own folders, because the bucket has secrets, too.

use ebb_api::query::{Page, Place, ReportOf};
use ebb_model::cdkd::keys::own_folder;
use ebb_model::{Bucket, Result, RunResult, run_id, text};
use ebb_runtime::places::OpenPlace;
use ebb_service::overview::OverviewDeps;
use ebb_store::index::trees_of;
use ebb_store::{keys_under, try_at_once};
use serde::Deserialize;

use super::open;

/// The answer of a function can have 6 MB, and JSON makes a page longer.
const MAX_PAGE: usize = 4 << 20;
/// Follows the ID of a run in the key of its page.
const PAGE: &str = ".report.html";
/// So many run records are read at the same time.
const BATCH: usize = 8;

/// Returns the page of a report. For a stack without a run's ID, that is its latest teardown since its deployment, or else its
/// latest run.
pub(super) async fn page(place: &Place, of: &ReportOf, deps: &OverviewDeps) -> Result<Page> {
    let (place, key, what) = match of {
        ReportOf::Stack { stack, region, run_id } => {
            place.check_stack(stack, region.as_deref())?;
            let place = open(place, region.as_deref(), deps).await?;
            let region = region.as_ref().map_or_else(String::new, |region| format!("{region}/"));
            let folder = format!("{}{stack}/{region}", own_folder("runs", &place.prefix));
            let file = run_id.as_ref().map_or_else(|| PAGE.to_owned(), |id| format!("/{id}{PAGE}"));
            let pages = latest_first(&*place.bucket, &folder, &file).await?;
            let teardown = if pages.len() > 1 { latest_teardown(&pages, stack, &place, deps).await? } else { None };
            let what = run_id.as_ref().map_or_else(|| stack.clone(), |id| format!("the run {id} of {stack}"));
            (place, teardown.or(pages.first()).cloned(), what)
        }
        ReportOf::Sweep { sweep_id } => {
            let place = open(place, None, deps).await?;
            let folder = format!("{}{sweep_id}.", own_folder("sweeps", &place.prefix));
            let key = latest_first(&*place.bucket, &folder, "/report.html").await?.into_iter().next();
            (place, key, format!("the sweep {sweep_id}"))
        }
    };
    let bucket = &*place.bucket;
    let missing = || {
        let why = "A teardown that is refused at once leaves none, and old ones are deleted";
        RunResult::StackNotFound.because(format!("bucket {} has no report of {}. {why}", bucket.name(), text::brief(&what, 300)))
    };
    let key = key.ok_or_else(missing)?;
    let (page, object) = (bucket.get(&key).await?.ok_or_else(missing)?, format!("s3://{}/{key}", bucket.name()));
    if page.body.len() > MAX_PAGE {
        return Err(RunResult::Error.because(format!("the report is too large for this command: download {object}")));
    }
    Ok(Page { object, html: String::from_utf8_lossy(&page.body).into_owned() })
}

/// Returns the keys under `folder` that end in `file`, the latest run first. The ID of a run begins with its start.
async fn latest_first(bucket: &dyn Bucket, folder: &str, file: &str) -> Result<Vec<String>> {
    let mut keys = keys_under(bucket, folder).await?;
    keys.retain(|key| key.ends_with(file));
    keys.sort_by(|a, b| b.rsplit('/').next().cmp(&a.rsplit('/').next()));
    Ok(keys)
}

/// The first of `pages` that is of a real teardown, unless the stack was deployed after it. A plan must not hide a failure.
async fn latest_teardown<'a>(
    pages: &'a [String],
    stack: &str,
    place: &OpenPlace,
    deps: &OverviewDeps,
) -> Result<Option<&'a String>> {
    let bucket = &*place.bucket;
    let states = deps.index.states(bucket, &place.prefix, |_| false).await?;
    let trees = trees_of(states, None, deps.guardrails.schemas);
    let is_current = |page: &&String| {
        let mut parts = page.rsplit('/');
        let (file, region) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
        let tree = trees.iter().find(|tree| tree.stack == stack && tree.region == region);
        // What a teardown has left of a stack has the time of its deployment.
        let deployed_at = tree.and_then(|tree| tree.facts.as_ref().ok()?.deployed_at);
        deployed_at.is_none_or(|at| *file > *run_id("", at))
    };
    for batch in Vec::from_iter(pages.iter().filter(is_current)).chunks(BATCH) {
        let reads: Vec<_> = batch.iter().map(|page| is_plan(bucket, page)).collect();
        let are_plans = try_at_once(reads).await?;
        if let Some((page, _)) = batch.iter().zip(are_plans).find(|(_, is_plan)| !is_plan) {
            return Ok(Some(*page));
        }
    }
    Ok(None)
}

/// What the run record of every version says.
#[derive(Deserialize)]
struct Record {
    run: RunOfRecord,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct RunOfRecord {
    dry_run: bool,
}

/// Says whether the report `page` is that of a dry run. `false` also if its record is missing or cannot be parsed.
async fn is_plan(bucket: &dyn Bucket, page: &str) -> Result<bool> {
    let record = bucket.get(&format!("{}.json", page.trim_end_matches(PAGE))).await?;
    Ok(record.and_then(|record| serde_json::from_slice::<Record>(&record.body).ok()).is_some_and(|record| record.run.dry_run))
}
