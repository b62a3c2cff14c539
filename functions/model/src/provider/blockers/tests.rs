use std::time::Duration;

use serde_json::json;

use super::*;
use crate::{Code, Instant, Layout, Preflight, Resource, Run, StateDoc};

/// 2026-01-01T00:00:00Z
const STARTED: Instant = Instant::from_millis(1_767_225_600_000);
const DATA: Class = Class::MadeForIt(Needs::DeleteData);
const POINTS: Class = Class::MadeForIt(Needs::Confirmation);
const PLAIN: Class = Class::MadeForIt(Needs::Nothing);

fn hours(hours: u64) -> Class {
    Class::Released(Duration::from_secs(hours * 3600))
}

fn blockers(classes: &[Class]) -> Vec<Blocker> {
    let blocker = |(n, &class): (usize, &Class)| Blocker {
        name: format!("thing {n}"),
        class,
        identity: Some(Identity { resource_type: "AWS::Some::Thing".into(), physical_id: n.to_string() }),
        explanation: None,
    };
    classes.iter().enumerate().map(blocker).collect()
}

/// The step of a subnet's delete after `minutes`.
fn step_after(minutes: u64, classes: &[Class], options: &serde_json::Value) -> Step {
    let mut run = Run { stack: "S".into(), region: "us-east-1".into(), ..Run::default() };
    run.options = serde_json::from_value(options.clone()).unwrap();
    let state = json!({"resources": {"It": {"resourceType": "AWS::EC2::Subnet", "physicalId": "subnet-1", "properties": {}}}});
    let row = StateDoc::parse(state.to_string().as_bytes(), Layout::Regional).unwrap().row("It").unwrap();
    let resource: Resource = row.to_resource(&run.key(), true).ok().unwrap();
    step(&blockers(classes), &run, &resource, STARTED, STARTED + Duration::from_mins(minutes))
}

fn failure(step: Step) -> (Option<Code>, String) {
    let Step::Fail(error) = step else { panic!("{step:?}") };
    (error.reason.code(), error.message)
}

#[test]
fn every_cell_of_the_table() {
    use Action::{Leave, Nothing, Refuse, Remove, Wait, Warn};
    let (guard, points, removed) = (Refuse(Code::DataGuard), Refuse(Code::HasRecoveryPoints), Remove { data: true });
    // Without options, with `confirmResources`, with `deleteData`, and with both.
    for (class, expected) in [
        (Class::Own, [Nothing; 4]),
        (PLAIN, [Remove { data: false }; 4]),
        (DATA, [guard, guard, removed, removed]),
        (POINTS, [points, points, points, removed]),
        (hours(8), [Wait { seconds: 28_800 }; 4]),
        (Class::Foreign, [Refuse(Code::NotEmpty); 4]),
        (Class::Fixed, [Refuse(Code::NotEmpty); 4]),
        (Class::Lasting, [Refuse(Code::NotEmpty); 4]),
        (Class::SnapshotQuota, [Refuse(Code::SnapshotQuota); 4]),
        (Class::Uncertain, [Warn; 4]),
        (Class::LeftBehind, [Leave; 4]),
    ] {
        let permits = [(false, false), (false, true), (true, false), (true, true)];
        assert_eq!(
            permits.map(|(delete_data, confirmed)| action(class, Permits { delete_data, confirmed })),
            expected,
            "{class:?}"
        );
    }
}

#[test]
fn the_check_refuses_with_the_reason_against_which_an_option_helps_least() {
    let checked = |classes: &[Class]| check(&blockers(classes), Permits::default()).preflight;
    assert_eq!(checked(&[Class::Own, PLAIN, hours(8), Class::Uncertain, Class::LeftBehind]), Preflight::Clear);
    let message = "it is blocked by thing 1, which would be lost".into();
    assert_eq!(checked(&[PLAIN, DATA]), Preflight::Refuses { reason: Code::DataGuard, message });
    let message = "it is blocked by thing 1, thing 2, which Ebb does not remove".into();
    assert_eq!(checked(&[DATA, Class::Foreign, Class::Fixed]), Preflight::Refuses { reason: Code::NotEmpty, message });
}

#[test]
fn the_plan_gets_all_but_the_stacks_own_blockers() {
    let found =
        check(&blockers(&[Class::Own, PLAIN, hours(8), Class::Uncertain, Class::LeftBehind]), Permits::default()).blockers;
    assert_eq!(
        Vec::from_iter(found.listed.iter().map(Finding::sentence)),
        [
            "its delete leaves thing 4 behind",
            "it may be blocked by thing 3",
            "AWS can take 8 h to release thing 2",
            "Ebb first removes thing 1"
        ]
    );
    let staying = |is_deleted| Vec::from_iter(found.staying(is_deleted).map(|(identity, _)| identity.physical_id.as_str()));
    assert_eq!((staying(true), staying(false)), (vec!["4"], vec!["3", "1"]));
    let many = check(&blockers(&[Class::Uncertain; 13]), Permits::default()).blockers;
    assert_eq!((many.listed.len(), many.more), (10, 3));
}

#[test]
fn a_lasting_blocker_is_named_but_no_leftover() {
    let found = check(&blockers(&[Class::Lasting, Class::Foreign]), Permits::default()).blockers;
    assert_eq!(found.listed[0].sentence(), "it is blocked by thing 0");
    assert_eq!(Vec::from_iter(found.staying(false).map(|(identity, _)| identity.physical_id.as_str())), ["1"]);
}

#[test]
fn nothing_is_removed_from_a_resource_that_stays_anyway() {
    let (none, delete_data) = (json!({}), json!({"deleteData": true}));
    assert_eq!(step_after(0, &[Class::Own, PLAIN, Class::Uncertain, DATA], &delete_data), Step::Remove(vec![1, 3]));
    assert_eq!(failure(step_after(0, &[PLAIN, DATA], &none)).0, Some(Code::DataGuard));
    assert_eq!(failure(step_after(0, &[PLAIN, Class::Foreign], &delete_data)).0, Some(Code::NotEmpty));
}

#[test]
fn aws_decides_about_what_is_own_or_uncertain() {
    for classes in [&[][..], &[Class::Own, Class::LeftBehind], &[Class::Uncertain], &[Class::Uncertain, hours(8)]] {
        assert_eq!(step_after(90, classes, &json!({})), Step::Proceed, "{classes:?}");
    }
}

#[test]
fn a_delete_waits_an_hour_or_its_resource_timeout_and_then_says_when_to_try_again() {
    let waits = Step::Wait("AWS can take 8 h to release thing 0, thing 1".into());
    let classes = [hours(1), hours(8), Class::Own];
    assert_eq!(step_after(59, &classes, &json!({})), waits);
    let (code, message) = failure(step_after(60, &classes, &json!({})));
    assert_eq!(code, Some(Code::NotReleased));
    assert!(
        message.starts_with("still blocked after 1 h: AWS can take 8 h, so try again after Thu, 1 Jan 2026 at 08:00 UTC"),
        "{message}"
    );
    let longer = json!({"resourceTimeout": ["9h"]});
    assert_eq!(step_after(539, &classes, &longer), waits);
    assert!(failure(step_after(540, &classes, &longer)).1.contains("longer than the usual 8 h"));
}

#[test]
fn an_id_is_recorded_only_as_a_whole_name() {
    let is = |recorded: &str, resource_type: &str, found: &str| {
        let recorded = Recorded { resource_type: "AWS::ECS::Service".into(), physical_id: recorded.into(), course: Course::Goes };
        recorded.is(&Identity { resource_type: resource_type.into(), physical_id: found.into() })
    };
    let arn = "arn:aws:ecs:us-east-1:123456789012:service/shop/web";
    for (recorded, found) in [(arn, arn), (arn, "web"), ("web", arn), ("shop|web", "web")] {
        assert!(is(recorded, "AWS::ECS::Service", found), "{recorded} {found}");
        assert!(!is(recorded, "AWS::ECS::Cluster", found));
    }
    for (recorded, found) in [(arn, "eb"), ("web-2", arn), ("", arn), (arn, "")] {
        assert!(!is(recorded, "AWS::ECS::Service", found), "{recorded} {found}");
    }
}
