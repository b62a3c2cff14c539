use ebb_model::{Code, Preflight, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_fenced};

const RECURSIVE: &[&str] = &["AmazonAthena.DeleteWorkGroup", "\"WorkGroup\":\"reports\"", "\"RecursiveDeleteOption\":true"];

/// The stack has one saved query.
fn workgroup(properties: Value) -> Bench {
    let mut bench = Bench::new("AWS::Athena::WorkGroup", "reports", properties);
    bench.own_contents = Some(1);
    bench
}

fn allowed() -> [Bench; 2] {
    let mut by_request = workgroup(json!({}));
    by_request.run.options.delete_data = true;
    [by_request, workgroup(json!({"RecursiveDeleteOption": true}))]
}

fn history(ids: &[&str]) -> Script {
    Script::new().json(&["ListQueryExecutions", "reports"], 200, json!({"QueryExecutionIds": ids}))
}

fn saved(queries: &[&str], statements: usize) -> Script {
    let statements = vec![json!({"StatementName": "s"}); statements];
    history(&[]).json(&["ListNamedQueries", "reports"], 200, json!({"NamedQueryIds": queries})).json(
        &["ListPreparedStatements", "reports"],
        200,
        json!({"PreparedStatements": statements}),
    )
}

#[tokio::test]
async fn the_check_refuses_everything_but_the_stacks_own_queries() {
    let spark = json!({"WorkGroupConfiguration": {"EngineVersion": {"SelectedEngineVersion": "PySpark engine version 3"}}});
    let notebook = saved(&[], 0).json(&["ListNotebookMetadata"], 200, json!({"NotebookMetadataList": [{"Name": "n"}]}));
    for (properties, script, named) in [
        (json!({}), history(&["q1"]), "history"),
        (json!({"RecursiveDeleteOption": false}), saved(&["own", "other"], 0), "saved queries"),
        (json!({"RecursiveDeleteOption": "***"}), saved(&["own"], 1), "prepared statements"),
        (spark, notebook, "notebooks"),
    ] {
        let checked = workgroup(properties).preflight(&script).await;
        assert!(
            matches!(&checked, Preflight::Refuses { reason: Code::DataGuard, message } if message.contains(named)),
            "{checked:?}"
        );
    }
    assert_eq!(workgroup(json!({})).preflight(&saved(&["own"], 0)).await, Preflight::Clear);
}

#[tokio::test]
async fn the_stack_or_the_request_allows_the_recursive_delete() {
    for mut bench in allowed() {
        assert_eq!(bench.preflight(&Script::new()).await, Preflight::Clear);
        assert_eq!(bench.next(Script::new().json(RECURSIVE, 200, json!({}))).await, Ok(Progress::DELETED));
        assert_fenced(bench, Script::new()).await;
    }
}

#[tokio::test]
async fn without_permission_or_rights_cloud_control_deletes_an_empty_workgroup() {
    let mut bench = workgroup(json!({}));
    assert_eq!(bench.preflight(&Script::fails("AccessDeniedException", "no")).await, Preflight::Clear);
    assert!(matches!(bench.preflight(&Script::fails("InternalServerException", "no")).await, Preflight::Unknown { .. }));
    bench.own_contents = None;
    assert_eq!(bench.next(Script::new().cloud_control_deletes()).await, Ok(Progress::DELETED));
    for mut bench in allowed() {
        let script = Script::new().json_error(RECURSIVE, "AccessDeniedException", "no").cloud_control_deletes();
        assert_eq!(bench.next(script).await, Ok(Progress::DELETED));
    }
}

/// Someone has run a query since the check, or the role may not empty the workgroup.
#[tokio::test]
async fn a_refusal_of_aws_asks_for_delete_data_only_if_the_request_lacks_it() {
    let message = "Invalid request provided: WorkGroup reports is not empty (Service: Athena, Status Code: 400, Request ID: r)";
    let event =
        json!({"RequestToken": "t", "OperationStatus": "FAILED", "ErrorCode": "InvalidRequest", "StatusMessage": message});
    let refused = |script: Script| script.json(&["DeleteResource"], 200, json!({"ProgressEvent": event}));
    let mut bench = Bench::new("AWS::Athena::WorkGroup", "reports", json!({}));
    assert_eq!(bench.next(refused(Script::new())).await.unwrap_err().reason, Code::DataGuard);
    bench.run.options.delete_data = true;
    let script = refused(Script::new().json_error(RECURSIVE, "AccessDeniedException", "no"));
    assert_eq!(bench.next(script).await.unwrap_err().reason, Code::NotEmpty);
}
