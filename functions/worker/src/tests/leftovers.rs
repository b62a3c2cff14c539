//! Right before it deletes a leftover, the worker reads the list again and asks AWS who else has it.

use std::time::Duration;

use ebb_engine::TaskOutcome;
use ebb_engine::stored::list::Entry;
use ebb_model::cdkd::state::Schemas;
use ebb_model::provider::standing::Standing;
use ebb_model::request::OnlyLeftovers;
use ebb_model::time::days;
use ebb_model::{Code, DeleteError, Instant, Preflight, Progress};
use serde_json::json;

use super::bench::{T, fixture};

/// The outcome of the delete of a key, and how often the provider has deleted.
async fn delete(standing: Result<Standing, DeleteError>, dismissed: bool) -> (TaskOutcome, usize) {
    let mut fixture = fixture();
    let entry = json!({
        "kind": "retained", "cause": "neededByData", "id": "Orders/Key", "type": "AWS::KMS::Key", "identifier": {},
        "physicalId": "11111111-1111-1111-1111-111111111111", "why": "", "leftAt": T - Duration::from_millis(1), "runId": "r", "dismissed": dismissed,
    });
    let name = serde_json::from_value::<Entry>(entry.clone()).unwrap().name_in_run();
    fixture.store.memory.raw_put(&fixture.request.run.key().leftovers(), json!({"version": 2, "entries": [entry]}).to_string());
    (fixture.request.task.id, fixture.request.task.resource_type) = (format!("Orders/{name}"), "AWS::KMS::Key".into());
    fixture.request.run.options.only_leftovers = Some(OnlyLeftovers::All);
    fixture.request.run.options.delete_data = true;
    *fixture.provider.standing.lock().unwrap() = Some(standing);
    fixture.will_return(Ok(Progress::DELETED));
    (fixture.delete().await.outcome, fixture.call_count())
}

#[tokio::test(start_paused = true)]
async fn a_leftover_goes_only_if_aws_says_that_no_one_else_has_it() {
    assert_eq!(delete(Ok(Standing::default()), false).await, (TaskOutcome::Deleted, 1));
    let claimed = Standing { claim: Some("it is shared".into()), ..Standing::default() };
    let tagged = Standing { tags: [("ebb:protect".to_owned(), "true".to_owned())].into(), ..Standing::default() };
    for (standing, dismissed, code) in [
        (Ok(claimed), false, Code::Shared),
        (Ok(tagged), false, Code::Guardrail),
        (Ok(Standing { unlisted_copies: Some("it has replicas".into()), ..Standing::default() }), false, Code::NotEmpty),
        (Err(DeleteError::fatal(Code::NoProvider, "no answer")), false, Code::NotChecked),
        (Ok(Standing::default()), true, Code::RetainedByRequest),
    ] {
        let (outcome, deletes) = delete(standing, dismissed).await;
        assert!(matches!(outcome, TaskOutcome::Checked(Preflight::Refuses { reason, .. }) if reason == code), "{outcome:?}");
        assert_eq!(deletes, 0);
    }
}

#[tokio::test(start_paused = true)]
async fn a_leftover_whose_row_has_a_newer_schema_goes_only_while_that_is_accepted() {
    for (schemas, deletes) in [(Schemas::KNOWN, 0), (Schemas::up_to(20), 1)] {
        let mut fixture = fixture();
        let (key, id) = (fixture.request.run.key(), "11111111-1111-1111-1111-111111111111");
        let entry = json!({
            "kind": "retained", "cause": "neededByData", "id": "Orders/Key", "type": "AWS::KMS::Key", "identifier": {},
            "physicalId": id, "why": "", "leftAt": T - Duration::from_millis(1), "runId": "r", "savedRow": {"under": "Orders/Key"},
        });
        let name = serde_json::from_value::<Entry>(entry.clone()).unwrap().name_in_run();
        let row = json!({"resourceType": "AWS::KMS::Key", "physicalId": id, "properties": {}});
        let life = json!({"ebbRowsVersion": 2, "version": 20, "resources": {"Orders/Key": row}});
        fixture.store.memory.raw_put(&key.leftovers(), json!({"version": 3, "entries": [entry]}).to_string());
        fixture.store.memory.raw_put(&key.saved_rows("r"), life.to_string());
        (fixture.request.task.id, fixture.request.task.resource_type) = (format!("Orders/{name}"), "AWS::KMS::Key".into());
        fixture.request.run.options.only_leftovers = Some(OnlyLeftovers::All);
        fixture.request.run.options.delete_data = true;
        fixture.deps.guardrails.schemas = schemas;
        *fixture.provider.standing.lock().unwrap() = Some(Ok(Standing::default()));
        fixture.will_return(Ok(Progress::DELETED));
        fixture.delete().await;
        assert_eq!(fixture.call_count(), deletes);
    }
}

#[tokio::test(start_paused = true)]
async fn a_confirmation_deletes_no_table_that_is_newer_than_the_one_that_left_the_state() {
    for (created_at, deletes) in [(T - days(3), 1), (T - days(1), 0)] {
        let mut fixture = fixture();
        let key = fixture.request.run.key();
        let entry = json!({
            "kind": "orphan", "id": "Orders/Old", "type": "AWS::DynamoDB::Table", "physicalId": "old", "why": "", "leftAt": T - Duration::from_millis(1),
            "runId": "r", "savedRow": {"under": "Orders/Old"}, "identifier": {"createdBefore": T - days(2)},
            "wasCandidate": true, "confirmable": true,
        });
        let name = serde_json::from_value::<Entry>(entry.clone()).unwrap().name_in_run();
        let row = json!({"resourceType": "AWS::DynamoDB::Table", "physicalId": "old", "properties": {}});
        let life = json!({"ebbRowsVersion": 1, "version": 8, "resources": {"Orders/Old": row}});
        fixture.store.memory.raw_put(&key.leftovers(), json!({"version": 5, "entries": [entry]}).to_string());
        fixture.store.memory.raw_put(&key.saved_rows("r"), life.to_string());
        fixture.request.task.id = format!("Orders/{name}");
        fixture.request.task.resource_type = "AWS::DynamoDB::Table".into();
        fixture.request.run.confirm_resources = vec![name];
        fixture.request.run.options.only_leftovers = Some(OnlyLeftovers::All);
        fixture.request.run.options.delete_data = true;
        fixture.request.run.options.delete_retained = true;
        let variables = [("EBB_APP", "ebb"), ("EBB_ALLOW_DELETE_RETAINED", "*")];
        let variable = |name: &str| variables.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned());
        fixture.deps.guardrails = ebb_engine::Guardrails::from_vars(variable).unwrap();
        *fixture.provider.standing.lock().unwrap() = Some(Ok(Standing::default()));
        *fixture.provider.created_at.lock().unwrap() = Some(created_at);
        fixture.will_return(Ok(Progress::DELETED));
        let result = fixture.delete().await;
        assert_eq!(fixture.call_count(), deletes, "{result:?}");
    }
}

/// The outcome of the delete of a renamed resource in a run with `madeWithin`. A deployment ran from `T - 900_000` on.
async fn delete_orphan(
    resource_type: &str,
    is_create_seen: bool,
    created_at: Option<Instant>,
    oldest_object: Instant,
) -> TaskOutcome {
    let mut fixture = fixture();
    let made = json!({"after": T - Duration::from_mins(15), "before": T - Duration::from_secs(800), "isCreateSeen": is_create_seen, "lastDeployedAt": T - Duration::from_secs(700)});
    let entry = json!({
        "kind": "orphan", "id": "Orders/Old", "type": resource_type, "physicalId": "old", "why": "", "leftAt": T - Duration::from_millis(1), "runId": "r",
        "cause": "orphan", "identifier": {"createdBefore": T - Duration::from_secs(700)}, "wasCandidate": true, "made": made,
    });
    let name = serde_json::from_value::<Entry>(entry.clone()).unwrap().name_in_run();
    fixture.store.memory.raw_put(&fixture.request.run.key().leftovers(), json!({"version": 8, "entries": [entry]}).to_string());
    (fixture.request.task.id, fixture.request.task.resource_type) = (format!("Orders/{name}"), resource_type.into());
    let within = json!({"from": T - Duration::from_secs(2000), "until": T});
    let options = json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true, "madeWithin": within});
    fixture.request.run.options = serde_json::from_value(options).unwrap();
    let variables = [("EBB_APP", "ebb"), ("EBB_ALLOW_DELETE_RETAINED", "*")];
    let variable = |name: &str| variables.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned());
    fixture.deps.guardrails = ebb_engine::Guardrails::from_vars(variable).unwrap();
    *fixture.provider.standing.lock().unwrap() = Some(Ok(Standing::default()));
    *fixture.provider.created_at.lock().unwrap() = created_at;
    *fixture.provider.oldest_object.lock().unwrap() = Some(oldest_object);
    fixture.will_return(Ok(Progress::DELETED));
    fixture.delete().await.outcome
}

#[tokio::test(start_paused = true)]
async fn with_dates_a_leftover_goes_only_if_aws_agrees_that_their_deployment_has_made_it() {
    let (table, bucket) = ("AWS::DynamoDB::Table", "AWS::S3::Bucket");
    let (during, before_deployment, before_opening) =
        (T - Duration::from_secs(850), T - Duration::from_secs(1000), T - Duration::from_mins(50));
    for (resource_type, is_create_seen, created_at, oldest_object, goes) in [
        (table, true, Some(during), Instant::EPOCH, true),
        (table, false, Some(during), Instant::EPOCH, true),
        (table, true, Some(before_opening), Instant::EPOCH, false),
        (table, true, Some(before_deployment), Instant::EPOCH, false),
        (table, false, None, Instant::EPOCH, false),
        (bucket, true, Some(during), during, true),
        (bucket, true, Some(during), before_opening, false),
        (bucket, false, Some(during), during, false),
    ] {
        let outcome = delete_orphan(resource_type, is_create_seen, created_at, oldest_object).await;
        let is_refused = matches!(outcome, TaskOutcome::Checked(Preflight::Refuses { reason: Code::UnprovenOrigin, .. }));
        assert_eq!((outcome == TaskOutcome::Deleted, is_refused), (goes, !goes), "{resource_type} {created_at:?}: {outcome:?}");
    }
}
