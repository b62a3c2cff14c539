use ebb_model::{Code, ErrorKind, Progress, ProvisionedBy};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

const TABLES: &[&str] = &["AWSGlue.GetTables", "\"DatabaseName\":\"db\""];
const DELETE_DATABASE: &[&str] = &["AWSGlue.DeleteDatabase", "\"Name\":\"db\""];
const DELETE_TABLE: &[&str] = &["AWSGlue.DeleteTable"];
const DELETE_CRAWLER: &[&str] = &["AWSGlue.DeleteCrawler", "\"Name\":\"c\""];
const STOP_CRAWLER: &[&str] = &["AWSGlue.StopCrawler", "\"Name\":\"c\""];
const GET_CRAWLER: &[&str] = &["AWSGlue.GetCrawler", "\"Name\":\"c\""];
const DELETE_TRIGGER: &[&str] = &["AWSGlue.DeleteTrigger", "\"Name\":\"t\""];
const STOP_TRIGGER: &[&str] = &["AWSGlue.StopTrigger", "\"Name\":\"t\""];
const GET_TRIGGER: &[&str] = &["AWSGlue.GetTrigger", "\"Name\":\"t\""];
const NOT_FOUND: &str = "EntityNotFoundException";

fn database(properties: Value) -> Bench {
    Bench::new("AWS::Glue::Database", "db", properties)
}

fn table(id: &str, properties: Value) -> Bench {
    Bench::new("AWS::Glue::Table", id, properties)
}

fn crawler() -> Bench {
    Bench::new("AWS::Glue::Crawler", "c", json!({}))
}

fn trigger() -> Bench {
    Bench::new("AWS::Glue::Trigger", "t", json!({}))
}

fn tables(names: &[&str]) -> Value {
    json!({ "TableList": names.iter().map(|name| json!({ "Name": name })).collect::<Vec<_>>() })
}

fn in_progress(answer: Result<Progress, ebb_model::DeleteError>) -> u64 {
    match answer {
        Ok(Progress::InProgress { callback_delay, .. }) => callback_delay.as_secs(),
        other => panic!("{other:?}"),
    }
}

/// Ebb has already deleted the stack's own tables. The rest belongs to someone else, and the delete would drop it.
#[tokio::test]
async fn tables_of_others_are_only_deleted_with_delete_data() {
    let script = Script::new().json(TABLES, 200, tables(&["events", "crawled"]));
    let error = database(json!({})).delete(&script).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::DataGuard.to_string()));
    assert!(error.message.contains("the stack: events, crawled") && error.reason == Code::DataGuard, "{}", error.message);
    script.assert_done();

    let mut by_cloud_control = database(json!({}));
    by_cloud_control.resource.provisioned_by = ProvisionedBy::CloudControl;
    let script = Script::new().json(TABLES, 200, tables(&["events"]));
    assert_eq!(by_cloud_control.delete(&script).await.unwrap_err().reason.to_string(), Code::DataGuard.to_string());
    let script = Script::new().json(TABLES, 200, tables(&[])).json(DELETE_DATABASE, 200, json!({}));
    assert_eq!(by_cloud_control.delete(&script).await, Ok(Progress::DELETED));

    let mut consent = database(json!({}));
    consent.run.options.delete_data = true;
    let script = Script::new().json(DELETE_DATABASE, 200, json!({}));
    assert_eq!(consent.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

/// An empty page is not the end of the list.
#[tokio::test]
async fn tables_after_an_empty_page_count() {
    let empty = |token: &str| json!({ "TableList": [], "NextToken": token });
    let pages = || Script::new().json(TABLES, 200, empty("a")).json(&["GetTables", "\"NextToken\":\"a\""], 200, empty("b"));
    let last = &["GetTables", "\"NextToken\":\"b\""];
    let error = database(json!({})).next(pages().json(last, 200, tables(&["events"]))).await.unwrap_err();
    assert_eq!(error.reason, Code::DataGuard);
    let script = pages().json(last, 200, tables(&[])).json(DELETE_DATABASE, 200, json!({}));
    assert_eq!(database(json!({})).next(script).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn an_empty_database_is_deleted() {
    let script = Script::new()
        .json(TABLES, 200, tables(&[]))
        .json(DELETE_DATABASE, 200, json!({}))
        .json_error(TABLES, NOT_FOUND, "no")
        .json_error(DELETE_DATABASE, NOT_FOUND, "no");
    assert_eq!(database(json!({})).delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(database(json!({})).delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();
}

/// Without the catalog id, a call uses the account's own catalog, and its not-found error would hide a resource that still
/// exists.
#[tokio::test]
async fn every_call_contains_the_recorded_catalog() {
    for recorded in [json!("210987654321"), json!(210_987_654_321_u64)] {
        let id = "\"CatalogId\":\"210987654321\"";
        let properties = json!({ "CatalogId": recorded });
        let script = Script::new().json(&["GetTables", id], 200, tables(&[])).json(&["DeleteDatabase", id], 200, json!({}));
        assert_eq!(database(properties.clone()).delete(&script).await, Ok(Progress::DELETED));
        let script = Script::new().json(&["DeleteTable", id], 200, json!({})).json(&["DeleteConnection", id], 200, json!({}));
        assert_eq!(table("db|t", properties.clone()).delete(&script).await, Ok(Progress::DELETED));
        assert_eq!(Bench::new("AWS::Glue::Connection", "c", properties).delete(&script).await, Ok(Progress::DELETED));
    }
    let own = Script::new().json(DELETE_TABLE, 200, json!({}));
    assert_eq!(table("db|t", json!({ "CatalogId": "123456789012" })).delete(&own).await, Ok(Progress::DELETED));
    assert!(!own.seen()[0].contains("CatalogId"), "the account's own catalog needs no id");
}

#[tokio::test]
async fn an_unusable_catalog_makes_no_call() {
    let script = Script::new();
    for (catalog, expected) in [
        (json!("***"), Code::MaskedAddress),
        (json!("{{resolve:ssm:x}}"), Code::MaskedAddress),
        (json!({ "Ref": "x" }), Code::MissingAddress),
        (json!(""), Code::MissingAddress),
    ] {
        let properties = json!({ "CatalogId": catalog });
        for mut bench in [
            database(properties.clone()),
            table("db|t", properties.clone()),
            Bench::new("AWS::Glue::Connection", "c", properties.clone()),
        ] {
            assert!(
                matches!(bench.delete(&script).await, Ok(Progress::Skipped { reason: code, .. }) if code == expected),
                "{catalog}"
            );
        }
    }
    assert!(script.seen().is_empty());
}

/// A table's name may contain `|`. The recorded database tells where the name begins.
#[tokio::test]
async fn a_table_is_addressed_by_database_and_name() {
    let rebuilt = json!({ "DatabaseName": "db", "TableInput": { "Name": "t" } });
    for (id, properties, database, name) in [
        ("db|t", json!({}), "db", "t"),
        ("db|t|x", json!({}), "db", "t|x"),
        ("a|b|t", json!({ "DatabaseName": "a|b" }), "a|b", "t"),
        ("t", rebuilt.clone(), "db", "t"),
        ("|t", rebuilt, "db", "t"),
    ] {
        let wants = [format!("\"DatabaseName\":\"{database}\""), format!("\"Name\":\"{name}\"")];
        let script = Script::new().json(&["AWSGlue.DeleteTable", &wants[0], &wants[1]], 200, json!({}));
        assert_eq!(table(id, properties).delete(&script).await, Ok(Progress::DELETED), "{id}");
        script.assert_done();
    }
    let script = Script::new();
    for (id, properties) in [
        ("t", json!({})),
        ("db|", json!({})),
        ("|t", json!({ "DatabaseName": "db" })),
        ("t", json!({ "DatabaseName": "db", "TableInput": { "Name": "***" } })),
    ] {
        let answer = table(id, properties).delete(&script).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })), "{id}: {answer:?}");
    }
    let masked = table("db|t", json!({ "DatabaseName": "***" })).delete(&script).await;
    assert!(matches!(masked, Ok(Progress::Skipped { reason: Code::MaskedAddress, .. })));
    assert!(script.seen().is_empty());
}

/// Types that one call deletes: a bench and the call.
fn plain() -> [(Bench, &'static [&'static str]); 5] {
    let bench = |name: &str, id: &str| Bench::new(name, id, json!({}));
    [
        (bench("AWS::Glue::Connection", "x"), &["DeleteConnection", "\"ConnectionName\":\"x\""]),
        (bench("AWS::Glue::Job", "x"), &["DeleteJob", "\"JobName\":\"x\""]),
        (bench("AWS::Glue::SecurityConfiguration", "x"), &["DeleteSecurityConfiguration", "\"Name\":\"x\""]),
        (bench("AWS::Glue::Table", "db|x"), &["DeleteTable", "\"Name\":\"x\""]),
        (bench("AWS::Glue::Workflow", "x"), &["DeleteWorkflow", "\"Name\":\"x\""]),
    ]
}

#[tokio::test]
async fn one_call_deletes_each() {
    for (mut bench, delete) in plain() {
        let script = Script::new()
            .json(delete, 200, json!({}))
            .json_error(delete, NOT_FOUND, "no")
            .json_error(delete, "InvalidInputException", "bad")
            .json_error(delete, "AccessDeniedException", "no");
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
        assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::Fatal);
        assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::Denied);
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::FenceClosed);
        script.assert_done();
    }
}

fn crawling(state: &str) -> Value {
    json!({ "Crawler": { "Name": "c", "State": state } })
}

#[tokio::test]
async fn a_running_crawler_is_stopped_first() {
    let script = Script::new()
        .json_error(DELETE_CRAWLER, "CrawlerRunningException", "runs")
        .json(STOP_CRAWLER, 200, json!({}))
        .json(GET_CRAWLER, 200, crawling("STOPPING"))
        .json(GET_CRAWLER, 200, crawling("READY"))
        .json(DELETE_CRAWLER, 200, json!({}));
    let mut bench = crawler();
    assert_eq!(in_progress(bench.delete(&script).await), 2);
    assert_eq!(in_progress(bench.delete(&script).await), 2);
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    let plain = Script::new().json(DELETE_CRAWLER, 200, json!({})).json_error(DELETE_CRAWLER, NOT_FOUND, "no");
    assert_eq!(crawler().delete(&plain).await, Ok(Progress::DELETED));
    assert_eq!(crawler().delete(&plain).await, Ok(Progress::AlreadyGone));
}

/// An error of the stop does not matter. If the crawler is still running after the polls, Ebb retries for ten minutes.
#[tokio::test]
async fn a_crawler_that_does_not_stop_is_retried_for_ten_minutes() {
    for code in ["CrawlerNotRunningException", "CrawlerStoppingException", NOT_FOUND, "OperationTimeoutException"] {
        let script =
            Script::new().json_error(DELETE_CRAWLER, "CrawlerRunningException", "runs").json_error(STOP_CRAWLER, code, "x");
        assert_eq!(in_progress(crawler().delete(&script).await), 2, "{code}");
    }
    let running = || {
        let script = Script::new().json_error(DELETE_CRAWLER, "CrawlerRunningException", "runs");
        script.json(STOP_CRAWLER, 200, json!({}))
    };
    let mut bench = crawler();
    bench.delete(&running()).await.unwrap();
    bench.pass(60);
    assert_eq!(in_progress(bench.delete(&running()).await), 10);
    bench.pass(599);
    assert!(matches!(bench.delete(&running()).await, Ok(Progress::InProgress { .. })));
    bench.pass(1);
    assert_eq!(bench.delete(&running()).await.unwrap_err().reason.to_string(), "CrawlerRunningException");
}

fn firing(state: &str) -> Value {
    json!({ "Trigger": { "Name": "t", "State": state } })
}

/// An active trigger may fire during its delete.
#[tokio::test]
async fn an_active_trigger_is_stopped_deleted_and_polled() {
    let script = Script::new()
        .json(GET_TRIGGER, 200, firing("ACTIVATED"))
        .json(STOP_TRIGGER, 200, json!({}))
        .json(GET_TRIGGER, 200, firing("ACTIVATED"))
        .json(GET_TRIGGER, 200, firing("DEACTIVATED"))
        .json(DELETE_TRIGGER, 200, json!({}))
        .json(GET_TRIGGER, 200, firing("DELETING"))
        .json_error(GET_TRIGGER, NOT_FOUND, "no");
    let mut bench = trigger();
    for wait in [1, 1, 2, 2] {
        assert_eq!(in_progress(bench.delete(&script).await), wait);
    }
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_trigger_that_does_not_stop_is_deleted_anyway() {
    let mut bench = trigger();
    let script = Script::new().json(GET_TRIGGER, 200, firing("ACTIVATED")).json_error(STOP_TRIGGER, "InvalidInputException", "x");
    assert_eq!(in_progress(bench.delete(&script).await), 1);
    bench.pass(30);
    let script = Script::new().json(GET_TRIGGER, 200, firing("ACTIVATED")).json(DELETE_TRIGGER, 200, json!({}));
    assert_eq!(in_progress(bench.delete(&script).await), 2);
    bench.pass(3600);
    let script = Script::new().json(GET_TRIGGER, 200, firing("DELETING"));
    in_progress(bench.delete(&script).await);
}

#[tokio::test]
async fn a_trigger_may_be_missing_or_unreadable_or_already_being_deleted() {
    let missing = Script::new().json_error(GET_TRIGGER, NOT_FOUND, "no");
    assert_eq!(trigger().delete(&missing).await, Ok(Progress::AlreadyGone));
    let going = Script::new().json(GET_TRIGGER, 200, firing("DELETING"));
    assert_eq!(in_progress(trigger().delete(&going).await), 2);
    let denied = Script::new().json_error(GET_TRIGGER, "AccessDeniedException", "no").json(DELETE_TRIGGER, 200, json!({}));
    assert_eq!(in_progress(trigger().delete(&denied).await), 2);
}

#[tokio::test]
async fn a_closed_fence_prevents_the_stop_and_the_delete() {
    let activated = Script::new().json(GET_TRIGGER, 200, firing("ACTIVATED"));
    let empty = Script::new().json(TABLES, 200, tables(&[]));
    for (mut bench, script) in [(trigger(), activated), (database(json!({})), empty), (crawler(), Script::new())] {
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::FenceClosed);
        script.assert_done();
    }
}
