//! A stopped execution has no output. Its keeper finishes the run, and the run record then says what was deleted.

use ebb_engine::ReportFiles;
use ebb_model::text::count;
use ebb_model::{Instant, Result};
use ebb_render::mail::{Detail, Subject};
use ebb_store::record;

use crate::overview::OverviewDeps;
use crate::progress::run_of;

/// Whether more will be known later.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Knowledge {
    Final,
    Pending,
}

/// Adds the owner, the counts and the report to the end of a stopped teardown. Returns `Pending` while its record may still get a
/// result.
pub(crate) async fn complete(detail: &mut Detail, started_at: Instant, deps: &OverviewDeps) -> Result<Knowledge> {
    let Subject::Teardown(teardown) = &mut detail.subject else { return Ok(Knowledge::Final) };
    let Some(run) = run_of(&detail.execution, started_at, deps).await? else { return Ok(Knowledge::Final) };
    teardown.owner = teardown.owner.take().or_else(|| run.stack_owner.clone());
    // An Ebb that serves only other accounts has no bucket of its own.
    let Ok(site) = deps.location().await else { return Ok(Knowledge::Pending) };
    let bucket = &*site.bucket;
    if run.bucket != bucket.name() {
        return Ok(Knowledge::Final);
    }
    let record = record::read(bucket, &run).await.ok().flatten().map(|recorded| recorded.record);
    let Some(record) = record.filter(|record| record.ended.is_some()) else { return Ok(Knowledge::Pending) };
    let (counts, key) = (record.counts(), run.key());
    let file = |key: String| Some(format!("s3://{}/{key}", run.bucket));
    teardown.report =
        Some(ReportFiles { json: file(key.report_json(&run.run_id)), html: file(key.report_html(&run.run_id)), url: None });
    teardown.counts = Some(counts);
    detail.message = format!("Ebb had deleted {} of {}", counts.deleted, count(record.resources.len(), "resource"));
    Ok(Knowledge::Final)
}
