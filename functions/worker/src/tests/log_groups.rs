//! Tests the tasks of `deleteLogs`, whose log groups no state records.

use ebb_engine::{Guardrails, TaskOutcome};
use ebb_model::Progress;

use super::bench::{Fixture, fixture};

fn deleting(name: &str) -> Fixture {
    let mut fixture = fixture();
    fixture.request.run.options.delete_logs = true;
    (fixture.request.task.id, fixture.request.task.resource_type) = (format!("Orders/logs:{name}"), "AWS::Logs::LogGroup".into());
    fixture
}

#[tokio::test(start_paused = true)]
async fn the_provider_gets_a_log_group_with_a_default_name() {
    let fixture = deleting("/aws/lambda/api");
    fixture.will_return(Ok(Progress::DELETED));
    assert_eq!(fixture.delete().await.outcome, TaskOutcome::Deleted);
    let (resource, _) = fixture.provider.seen.lock().unwrap().pop().unwrap();
    assert_eq!((resource.resource_type.as_str(), resource.physical_id.as_str()), ("AWS::Logs::LogGroup", "/aws/lambda/api"));
}

#[tokio::test(start_paused = true)]
async fn no_call_is_made_without_the_option_a_default_name_the_lock_or_the_guardrails_consent() {
    let [mut not_asked, no_lock, mut denied] = [(); 3].map(|()| deleting("/aws/lambda/api"));
    not_asked.request.run.options.delete_logs = false;
    no_lock.lock("Orders", "{}");
    let var = |name: &str| Some(if name == "EBB_APP" { "ebb" } else { "AWS::Logs::*" }.to_owned());
    denied.deps.guardrails =
        Guardrails::from_vars(|name| if ["EBB_APP", "EBB_DENY_TYPES"].contains(&name) { var(name) } else { None }).unwrap();
    for fixture in [not_asked, no_lock, denied, deleting("/team/api"), deleting("/aws/lambda/ebb-worker")] {
        let result = fixture.delete().await;
        assert_eq!(fixture.call_count(), 0, "{result:?}");
    }
}
