//! Whatever a refused delete can name, the check has found before. Each provider that can name a holder has a case.

mod cases;
mod doubts;
mod real_states;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use ebb_catalog::Method;
use ebb_model::provider::blockers::{Action, Course};
use ebb_model::{Code, Preflight};
use serde_json::json;

use self::cases::Case;
use crate::testing::{Bench, Script, in_progress};

/// Types with an error for "in use" that have no case, and why.
const WITHOUT_A_CASE: &[(&str, &[&str])] = &[
    ("a stage that serves it stops no teardown", &["AWS::ApiGateway::Deployment"]),
    (
        "the delete itself removes all that is attached",
        &["AWS::IAM::AccessKey", "AWS::IAM::InstanceProfile", "AWS::IAM::Policy", "AWS::IAM::UserToGroupAddition"],
    ),
    (
        "the provider reads nothing, and AWS's error tells of the composite alarm",
        &["AWS::CloudWatch::Alarm", "AWS::CloudWatch::CompositeAlarm"],
    ),
    ("no API lists the replicas of Lambda@Edge", &["AWS::Lambda::Version"]),
    ("AWS promotes the read replicas of a deleted instance", &["AWS::DocDB::DBInstance", "AWS::Neptune::DBInstance"]),
    ("nothing uses it; `doubts.rs` tests the check of a paused cluster", &["AWS::Redshift::Cluster"]),
];

/// What the check says about the only holder.
#[derive(Debug, PartialEq)]
enum Said {
    Nothing,
    Warns,
    Refuses,
}

fn bench(case: &Case) -> Bench {
    let mut bench = Bench::new(case.resource_type, case.id, json!({}));
    bench.inventory.add(case.resource_type, case.id, Course::Goes);
    // No option removes a holder.
    (bench.run.options.delete_data, bench.run.options.remove_protection) = (true, true);
    bench.own_workloads = Some(Vec::new());
    bench
}

async fn said(bench: &Bench, aws: &Script) -> Said {
    let checked = bench.check(aws).await;
    assert_eq!(aws.changes(), [""; 0]);
    let has = |action| checked.blockers.listed.iter().all(|found| found.action == action);
    match checked.preflight {
        Preflight::Clear if checked.blockers.is_empty() => Said::Nothing,
        Preflight::Clear if has(Action::Warn) => Said::Warns,
        Preflight::Refuses { reason: Code::NotEmpty, .. } => Said::Refuses,
        _ => panic!("{}: {checked:?}", bench.resource.resource_type),
    }
}

/// A type with `has_blockers` may have only blockers that belong to the resource. The tests of its service have those.
#[test]
fn every_provider_that_can_name_a_holder_has_a_case() {
    let tested: BTreeSet<&str> = cases::all().iter().map(|case| case.resource_type).collect();
    let excused: BTreeSet<&str> = WITHOUT_A_CASE.iter().flat_map(|(_, types)| *types).copied().collect();
    let can_be_in_use = |known: &ebb_catalog::Type| known.method == Method::Provider && !known.in_use.is_empty();
    let naming = ebb_catalog::all().filter(|known| known.has_holders || can_be_in_use(known) && !known.has_blockers);
    let untested: BTreeSet<&str> = naming.map(|known| known.name).filter(|name| !tested.contains(name)).collect();
    assert_eq!(untested, excused);
    for name in tested {
        assert!(ebb_catalog::has_blockers(name), "the planner does not check {name}");
    }
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

#[test]
fn no_provider_names_a_holder_without_a_blocker() {
    for path in files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src/services")) {
        let source = std::fs::read_to_string(&path).unwrap();
        // ACM's client has a method of that name, which takes no argument.
        assert_eq!(source.matches("in_use_by").count(), source.matches("in_use_by()").count(), "{}", path.display());
    }
}

#[tokio::test]
async fn a_lasting_holder_refuses_the_stack_and_is_named_but_not_listed() {
    for case in cases::all() {
        let checked = bench(&case).check(&case.aws()).await;
        let is_named = |message: &str| message.contains(case.named);
        assert!(
            matches!(&checked.preflight, Preflight::Refuses { reason: Code::NotEmpty, message } if is_named(message)),
            "{} {}: {checked:?}",
            case.resource_type,
            case.named
        );
        assert_eq!(checked.blockers.staying(false).count(), 0, "{}", case.named);
        let without_it = case.aws().answering(case.answers[0].0, "");
        assert_eq!(said(&bench(&case), &without_it).await, Said::Nothing, "{} {}", case.resource_type, case.named);
    }
}

#[tokio::test]
async fn a_holder_that_the_run_or_a_stack_that_goes_with_it_removes_is_no_obstacle() {
    for case in cases::all() {
        for (resource_type, id, properties) in &case.ended_by {
            for course in [Course::Goes, Course::GoesWithOther] {
                let mut bench = bench(&case);
                bench.inventory.add_row(resource_type, id, properties, course);
                assert_eq!(said(&bench, &case.aws()).await, Said::Nothing, "{} {resource_type} {course:?}", case.resource_type);
            }
        }
    }
}

#[tokio::test]
async fn a_custom_resource_may_remove_a_holder_unless_it_is_a_helper_of_cdk() {
    for case in cases::all() {
        for (resource_type, course, expected) in [
            ("Custom::AWS", Course::Goes, Said::Warns),
            ("AWS::CloudFormation::CustomResource", Course::GoesWithOther, Said::Warns),
            ("AWS::EKS::Cluster", Course::Goes, Said::Warns),
            ("Custom::S3AutoDeleteObjects", Course::Goes, Said::Refuses),
            ("Custom::ECRAutoDeleteImages", Course::Goes, Said::Refuses),
            ("Custom::CDKBucketDeployment", Course::Goes, Said::Refuses),
            ("AWS::DynamoDB::Table", Course::Goes, Said::Refuses),
        ] {
            let mut bench = bench(&case);
            bench.inventory.add_row(resource_type, "other", &json!({}), course);
            assert_eq!(said(&bench, &case.aws()).await, expected, "{} {} {resource_type}", case.resource_type, case.named);
        }
    }
}

#[tokio::test]
async fn a_denied_read_warns_and_a_throttled_one_is_repeated() {
    for case in cases::all() {
        for (operation, _) in &case.answers {
            let denied = case.aws().refusing(operation, 403, "AccessDenied", "no");
            assert_eq!(said(&bench(&case), &denied).await, Said::Warns, "{} {operation}", case.resource_type);
            let answer = bench(&case).preflight(&case.aws().refusing(operation, 400, "Throttling", "Rate exceeded")).await;
            assert!(matches!(answer, Preflight::Unknown { .. }), "{} {operation}: {answer:?}", case.resource_type);
        }
    }
}

/// It may have come after the check. A person can still remove it, so the delete does not fail at once.
#[tokio::test]
async fn a_delete_names_the_same_holder_and_waits_without_changing_it() {
    for case in cases::all() {
        let (mut bench, aws) = (bench(&case), case.aws());
        let (_, message) = in_progress(bench.delete(&aws).await);
        assert!(message.contains("in use by ") && message.contains(case.named), "{}: {message}", case.resource_type);
        assert_eq!(aws.changes().len(), usize::from(case.refusal.is_some()), "{}: {:?}", case.resource_type, aws.changes());
    }
}
