//! Writes a run's report into the state bucket.

use ebb_engine::{ReportFiles, RunRecord};
use ebb_model::aws::{Defaults, links};
use ebb_model::{Bucket, BucketErrorKind, Put, When};
use ebb_render::report::{Forecast, Report};

/// What happens to a file of the report that exists.
#[derive(Clone, Copy)]
enum Existing {
    Stays,
    IsReplaced,
}

/// Writes both files unless they exist. A failure is only logged.
pub(crate) async fn write(
    bucket: &dyn Bucket,
    record: &RunRecord,
    forecast: Option<&Forecast>,
    defaults: Option<&Defaults>,
) -> ReportFiles {
    write_files(Existing::Stays, bucket, record, forecast, defaults).await
}

/// Writes the report of a teardown again, after its record got a warning.
pub(crate) async fn replace(bucket: &dyn Bucket, record: &RunRecord, defaults: Option<&Defaults>) -> ReportFiles {
    write_files(Existing::IsReplaced, bucket, record, None, defaults).await
}

/// Writes the report as JSON and as a page, and returns where they are. A file that could not be written is left out.
async fn write_files(
    existing: Existing,
    bucket: &dyn Bucket,
    record: &RunRecord,
    forecast: Option<&Forecast>,
    defaults: Option<&Defaults>,
) -> ReportFiles {
    let report = Report::with_defaults(record, forecast, defaults);
    let (run, key, id) = (&record.run, record.run.key(), &record.run.run_id);
    let page = Put { content_type: "text/html; charset=utf-8", ..Put::json(report.page()) };
    let json = put(bucket, key.report_json(id), Put::json(report.json()), existing);
    let (json, html) = tokio::join!(json, put(bucket, key.report_html(id), page, existing));
    let url = html.as_ref().and_then(|html| links::object(&run.execution, &run.bucket_region, html));
    ReportFiles { json, html, url }
}

/// Writes one file of the report and returns its S3 URI, also if it was there already. Logs a failure and returns `None`.
async fn put(bucket: &dyn Bucket, key: String, put: Put, existing: Existing) -> Option<String> {
    let replaced = match existing {
        Existing::Stays => None,
        Existing::IsReplaced => bucket.get(&key).await.ok().flatten(),
    };
    let when = replaced.map_or(When::Absent, |object| When::Unchanged(object.etag));
    match bucket.put(&key, put, when).await {
        Err(error) if error.kind != BucketErrorKind::Precondition => {
            tracing::warn!(%error, "could not write the report");
            None
        }
        // This finish or an earlier one has written it.
        _ => Some(format!("s3://{}/{key}", bucket.name())),
    }
}
