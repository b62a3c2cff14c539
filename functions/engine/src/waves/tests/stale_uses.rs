use std::time::Duration;

use ebb_model::{Code, Preflight, Reason, RunResult};
use serde_json::{Value, json};

use super::{Bench, CLEAR, TABLE};
use crate::stored::record::PlanNext;
use crate::{TaskMode, TaskOutcome, TaskResult};

const POLICY: &str = "AWS::IAM::ManagedPolicy";

fn in_first_check(resource_type: &str, options: Value) -> Bench {
    let mut bench = Bench::with(json!([["Used", resource_type], ["Table", TABLE]]), options);
    bench.plan(&[]);
    bench
}

fn used(bench: &Bench) -> TaskResult {
    bench.refuses("Used", Code::NotEmpty, "it is blocked by a preview")
}

fn in_second_check(resource_type: &str) -> Bench {
    let mut bench = in_first_check(resource_type, json!({}));
    let results = [used(&bench), bench.result("Table", CLEAR)];
    assert_eq!((bench.plan(&results), bench.seconds()), (PlanNext::Wait, 10), "{resource_type}");
    bench.now += Duration::from_secs(10);
    bench.plan(&[]);
    assert_eq!((bench.wave(), bench.tasks()[0].mode.clone()), (vec!["Used".to_owned()], TaskMode::Check));
    bench
}

#[test]
fn a_use_that_aws_lists_only_once_does_not_refuse() {
    for resource_type in [POLICY, "AWS::EC2::SecurityGroup", "AWS::EC2::Subnet"] {
        let mut bench = in_second_check(resource_type);
        assert_eq!(bench.plan(&bench.all(CLEAR)), PlanNext::Wave);
        assert_eq!(Vec::from_iter(bench.tasks().iter().map(|task| task.mode.clone())), [TaskMode::Delete, TaskMode::Delete]);
    }
}

#[test]
fn a_use_that_aws_lists_twice_refuses_also_with_a_fault_in_between() {
    for has_fault in [false, true] {
        let mut bench = in_second_check(POLICY);
        if has_fault {
            let unknown = Preflight::Unknown { reason: Reason::aws("ServiceFailure"), message: "no".into() };
            assert_eq!(bench.plan(&bench.all(TaskOutcome::Checked(unknown))), PlanNext::Wait);
            bench.now += Duration::from_secs(bench.seconds());
            bench.plan(&[]);
        }
        let result = used(&bench);
        assert_eq!(bench.plan(&[result]), PlanNext::Finish);
        assert_eq!(bench.record.run_error.unwrap().run_result, RunResult::Refused);
    }
}

#[test]
fn a_stack_that_is_refused_anyway_does_not_wait() {
    let mut bench = in_first_check(POLICY, json!({}));
    let results = [used(&bench), bench.refuses("Table", Code::Protected, "deletion protection is on")];
    assert_eq!(bench.plan(&results), PlanNext::Finish);
}

#[test]
fn a_stack_that_skips_the_resource_does_not_wait() {
    let mut bench = in_first_check(POLICY, json!({"skipGuarded": true}));
    let results = [used(&bench), bench.result("Table", CLEAR)];
    assert_eq!((bench.plan(&results), bench.wave()), (PlanNext::Wave, vec!["Table".to_owned()]));
}
