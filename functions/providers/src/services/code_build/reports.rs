//! Report groups. AWS refuses to delete one with reports, and Cloud Control does not pass `DeleteReports` to its handler.

use crate::prelude::*;

const NOT_EMPTY: &str = "the report group has reports: it was not deployed with DeleteReports";

/// Says whether `deleteData` or the recorded `DeleteReports` allows Ebb to delete the group's reports.
fn may_empty(r: &Resource, cx: &Cx<'_>) -> bool {
    cx.run.options.delete_data || r.flag("DeleteReports")
}

/// Returns the group's ARN, because CodeBuild takes only that.
/// `None` if the state has none: then Cloud Control says what is missing.
fn arn<'r>(r: &'r Resource, cx: &Cx<'_>) -> Result<Option<&'r str>> {
    name_of(r, "report-group/", cx)?;
    Ok(Arn::parse(&r.physical_id).map(|_| r.physical_id.as_str()))
}

/// Deletes a report group with its reports. Returns `None`, which leaves it to Cloud Control, if Ebb may not empty it or has no
/// ARN, the call is denied or the group is missing.
pub(crate) async fn force(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let Some(arn) = arn(r, cx)? else { return Ok(None) };
    if !may_empty(r, cx) {
        return Ok(None);
    }
    cx.fence.check().await?;
    contents::forced(cx.aws.codebuild().delete_report_group().arn(arn).delete_reports(true).send().await, cx)
}

/// Returns a data blocker if the group has reports that Ebb may not delete.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let Some(arn) = arn(r, cx)? else { return Ok(Vec::new()) };
    if may_empty(r, cx) {
        return Ok(Vec::new());
    }
    let found = cx.aws.codebuild().list_reports_for_report_group().report_group_arn(arn).send().await?;
    Ok(Vec::from_iter(found.reports().first().map(|_| FoundBlocker::data("reports").explained(NOT_EMPTY))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script, assert_fenced};

    const GROUP: &str = "arn:aws:codebuild:us-east-1:123456789012:report-group/tests";
    const FORCED: &[&str] = &["DeleteReportGroup", GROUP, "\"deleteReports\":true"];

    fn group(properties: Value) -> Bench {
        Bench::new("AWS::CodeBuild::ReportGroup", GROUP, properties)
    }

    fn has(reports: &[&str]) -> Script {
        Script::new().json(&["ListReportsForReportGroup", GROUP], 200, json!({"reports": reports}))
    }

    #[tokio::test]
    async fn a_group_with_reports_is_refused_and_an_empty_one_is_deleted() {
        let mut bench = group(json!({"DeleteReports": false}));
        assert_eq!(
            bench.preflight(&has(&["r1"])).await,
            Preflight::Refuses { reason: Code::DataGuard, message: NOT_EMPTY.into() }
        );
        assert_eq!(bench.next(has(&["r1"])).await.unwrap_err().reason, Code::DataGuard);
        assert_eq!(bench.next(has(&[]).cloud_control_deletes()).await, Ok(Progress::DELETED));
        let old_role = Script::new().json_error(&["ListReportsForReportGroup"], "AccessDeniedException", "no");
        assert_eq!(bench.next(old_role.cloud_control_deletes()).await, Ok(Progress::DELETED));
    }

    #[tokio::test]
    async fn the_stack_or_the_request_allows_the_delete_of_the_reports() {
        let mut by_request = group(json!({}));
        by_request.run.options.delete_data = true;
        for mut bench in [by_request, group(json!({"DeleteReports": "true"}))] {
            assert_eq!(bench.preflight(&Script::new()).await, Preflight::Clear);
            assert_eq!(bench.next(Script::new().json(FORCED, 200, json!({}))).await, Ok(Progress::DELETED));
            let old_role = Script::new().json_error(FORCED, "AccessDeniedException", "no");
            assert_eq!(bench.next(old_role.cloud_control_deletes()).await, Ok(Progress::DELETED));
            assert_fenced(bench, Script::new()).await;
        }
    }
}
