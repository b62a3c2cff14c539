//! The worker checks the guardrails itself, whoever has invoked it.

use ebb_engine::{Guardrails, TaskMode, TaskOutcome};
use ebb_model::{Code, Progress};
use serde_json::json;

use super::bench::{Fixture, fixture};

fn configured(variable: &str, value: &str) -> Fixture {
    let mut fixture = fixture();
    let vars = [("EBB_APP", "ebb"), (variable, value)];
    let var = |name: &str| vars.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned());
    fixture.deps.guardrails = Guardrails::from_vars(var).unwrap();
    fixture.request.run.options.delete_data = true;
    fixture.properties(json!({"Tags": [{"Key": "Keep", "Value": "yes"}]}));
    fixture.will_return(Ok(Progress::DELETED));
    fixture
}

#[tokio::test(start_paused = true)]
async fn each_guardrail_stops_a_delete() {
    for (parameter, variable, refusing, allowing) in [
        ("DenyStacks", "EBB_DENY_STACKS", "order*", "Prod*"),
        ("AllowStacks", "EBB_ALLOW_STACKS", "Dev*", "Order*"),
        ("AllowedRegions", "EBB_ALLOWED_REGIONS", "eu-west-1", "us-west-2"),
        ("DenyTypes", "EBB_DENY_TYPES", "AWS::SQS::*", "AWS::RDS::*"),
        ("ProtectTag", "EBB_PROTECT_TAG", "keep", "other"),
        ("DenyOptions", "EBB_DENY_OPTIONS", "deleteData", "purgeEvents"),
    ] {
        let fixture = configured(variable, refusing);
        let result = fixture.delete().await;
        assert_eq!((result.outcome, result.reason, fixture.call_count()), (TaskOutcome::Failed, Some(Code::Guardrail.into()), 0));
        assert!(result.message.unwrap().starts_with(parameter), "{parameter}");
        assert_eq!(configured(variable, allowing).delete().await.outcome, TaskOutcome::Deleted, "{parameter}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_stopped_run_still_finds_out_what_it_has_deleted() {
    let mut fixture = configured("EBB_DENY_STACKS", "*");
    fixture.request.task.mode = TaskMode::CheckExists;
    assert_eq!(fixture.delete().await.outcome, TaskOutcome::Deleted);
}

#[tokio::test(start_paused = true)]
async fn a_resource_of_a_newer_schema_is_deleted_only_while_that_is_accepted() {
    for (accepted, mode, outcome) in [
        ("", TaskMode::Delete, TaskOutcome::Failed),
        ("20", TaskMode::Delete, TaskOutcome::Deleted),
        ("", TaskMode::CheckExists, TaskOutcome::Deleted),
    ] {
        let mut fixture = configured("EBB_ACCEPT_SCHEMA_UP_TO", accepted);
        fixture.request.task.mode = mode.clone();
        let queue = json!({"resourceType": "AWS::SQS::Queue", "physicalId": "https://q/orders", "properties": {}});
        let state = json!({"version": 20, "resources": {"Queue": queue}});
        fixture.store.memory.raw_put(&fixture.request.run.key().state(), state.to_string());
        let result = fixture.delete().await;
        assert_eq!(result.outcome, outcome, "{accepted} {mode:?}");
        assert_eq!(result.message.unwrap_or_default().contains("AcceptSchemaUpTo=20"), outcome == TaskOutcome::Failed);
    }
}
