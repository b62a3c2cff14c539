//! What a delete leaves behind reaches the planner.

use ebb_engine::{TaskMode, TaskOutcome};
use ebb_model::provider::blockers::{Blocker, Class, Cleared, Identity, Permits, check};
use ebb_model::{Preflight, Progress};
use ebb_store::record::results;
use serde_json::json;

use super::bench::{Fixture, fixture, row};

/// An EKS cluster that leaves so many security groups behind.
fn cluster_leaving(groups: usize) -> Fixture {
    let mut fixture = fixture();
    fixture.request.task.resource_type = "AWS::EKS::Cluster".into();
    fixture.state("Orders", json!({"Queue": row("AWS::EKS::Cluster", "shop", json!({}))}));
    let group = |n: usize| Blocker {
        name: format!("the security group {n}"),
        class: Class::LeftBehind,
        identity: Some(Identity { resource_type: "AWS::EC2::SecurityGroup".into(), physical_id: format!("sg-{n}") }),
        explanation: None,
    };
    *fixture.provider.blockers.lock().unwrap() = check(&(0..groups).map(group).collect::<Vec<_>>(), Permits::default()).blockers;
    *fixture.provider.preflight.lock().unwrap() = Some(Ok(Preflight::Clear));
    fixture
}

#[tokio::test(start_paused = true)]
async fn a_delete_that_may_have_given_up_on_a_blocker_looks_again() {
    for (cleared, expected) in [(None, &[][..]), (Some(Cleared { removed: None, waited: true }), &["sg-0"])] {
        let mut fixture = cluster_leaving(1);
        fixture.request.task.callback_context.blockers = cleared;
        fixture.will_return(Ok(Progress::DELETED));
        let result = fixture.delete().await;
        assert_eq!(result.outcome, TaskOutcome::Deleted);
        let found = result.blockers.unwrap_or_default();
        assert_eq!(found.staying(true).map(|(identity, _)| &*identity.physical_id).collect::<Vec<_>>(), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn what_the_payload_has_no_room_for_goes_through_the_bucket() {
    let mut fixture = cluster_leaving(40);
    fixture.request.task.mode = TaskMode::Check;
    let (result, bucket, run) = (fixture.delete().await, &fixture.store.memory, &fixture.request.run);
    let found = results::complete(bucket, run, result).await.unwrap().blockers.unwrap();
    assert_eq!((found.staying(true).count(), found.more), (40, 0));
    assert_eq!(results::remove(bucket, run).await, None);
    assert!(bucket.snapshot().keys().all(|key| !key.starts_with("ebb/")));
}
