//! What a delete leaves behind, as its check has found it.

use ebb_model::provider::blockers::{Blocker, Class, Identity, Permits, check};
use serde_json::json;

use super::defaults::succeeds;
use super::{Bench, CLEAR, TOKEN};
use crate::leftovers::Update;
use crate::{TaskOutcome, TaskResult};

#[test]
fn the_run_warns_of_what_the_list_of_leftovers_lacks() {
    for (volumes, expected) in
        [(13, None), (500, None), (503, Some("lacks up to 3 of the things that the delete of S/Server has left"))]
    {
        let mut bench = Bench::new(json!([["Server", "AWS::EC2::Instance"]]));
        let volume = |n| Blocker { name: format!("the volume {n}"), class: Class::LeftBehind, identity: None, explanation: None };
        let blockers = Some(check(&(0..volumes).map(volume).collect::<Vec<_>>(), Permits::default()).blockers);
        bench.plan(&[]);
        bench.plan(&[TaskResult { blockers, ..bench.result("Server", CLEAR) }]);
        bench.plan(&bench.all(TaskOutcome::Deleted));
        let warning = bench.record.warnings.texts().into_iter().find(|warning| warning.contains("list of leftovers"));
        assert_eq!(warning.is_some(), expected.is_some(), "{warning:?}");
        assert!(warning.as_ref().zip(expected).is_none_or(|(warning, words)| warning.contains(words)), "{warning:?}");
    }
}

#[test]
fn what_a_custom_resource_may_have_deleted_since_the_check_is_listed_as_unverified() {
    for (custom, unverified) in [("Custom::AWS", true), ("Custom::S3AutoDeleteObjects", false)] {
        let rows =
            json!([["Function", "AWS::Lambda::Function"], ["Custom", custom, null, {"ServiceToken": TOKEN}, ["Function"]]]);
        let identity = Some(Identity { resource_type: "AWS::Lambda::EventSourceMapping".into(), physical_id: "1".into() });
        let mapping = [Blocker { name: "the mapping".into(), class: Class::LeftBehind, identity, explanation: None }];
        let ended = Bench::new(rows).finished(|task| {
            let is_its_check = task.is_preflight() && task.id == "S/Function";
            TaskResult { blockers: is_its_check.then(|| check(&mapping, Permits::default()).blockers), ..succeeds(task) }
        });
        let left = Update::from_record(&ended.record).left;
        assert_eq!(left.iter().find(|entry| entry.physical_id == "1").unwrap().unverified, unverified, "{custom}");
    }
}

#[test]
fn a_log_group_in_another_region_is_unverified_and_its_link_leads_there() {
    const GROUP: &str = "arn:aws:logs:eu-west-1:123456789012:log-group:/shop/web";
    let identity = Some(Identity { resource_type: "AWS::Logs::LogGroup".into(), physical_id: GROUP.into() });
    let group = [Blocker { name: "the log group".into(), class: Class::LeftBehind, identity, explanation: None }];
    let ended = Bench::new(json!([["Task", "AWS::ECS::TaskDefinition"]])).finished(|task| TaskResult {
        blockers: task.is_preflight().then(|| check(&group, Permits::default()).blockers),
        ..succeeds(task)
    });
    let [entry] = &Update::from_record(&ended.record).left[..] else { panic!("one entry") };
    assert!(entry.unverified && entry.link.as_ref().unwrap().contains("eu-west-1"), "{entry:?}");
}
