//! Instances with termination protection and stop protection. `slow.rs` tests how instances are deleted.

use ebb_model::{ErrorKind, Preflight};
use serde_json::json;

use super::{done, in_progress, next, seconds};
use crate::testing::{Bench, Script, assert_protection};

const PROTECTION: &str =
    "The instance 'i-1' may not be terminated. Modify its 'disableApiTermination' instance attribute and try again.";

fn bench(remove_protection: bool) -> Bench {
    let mut bench = Bench::new("AWS::EC2::Instance", "i-1", json!({}));
    bench.run.options.remove_protection = remove_protection;
    bench
}

const TERMINATION: &str = "Termination";
const STOP: &str = "Stop";

/// Adds the reads of both protections. Those in `on` are on.
fn reads(script: Script, on: &[&str]) -> Script {
    [TERMINATION, STOP].into_iter().fold(script, |script, against| {
        let value = format!("<disableApi{against}><value>{}</value></disableApi{against}>", on.contains(&against));
        let answer = format!("<DescribeInstanceAttributeResponse>{value}</DescribeInstanceAttributeResponse>");
        script.on(&["DescribeInstanceAttribute", &format!("Attribute=disableApi{against}"), "InstanceId=i-1"], 200, answer)
    })
}

fn sets(script: Script, which: &[&str], on: bool) -> Script {
    which.iter().fold(script, |script, against| {
        script.on(&["ModifyInstanceAttribute", &format!("DisableApi{against}.Value={on}")], 200, done("ModifyInstanceAttribute"))
    })
}

/// Contract 5.5: Ebb does not remove a protection by default.
#[test]
fn a_protected_instance_is_refused() {
    let script = Script::new().ec2_error(&["TerminateInstances"], "OperationNotPermitted", PROTECTION);
    let error = next(&mut bench(false), script).unwrap_err();
    assert_eq!(error.kind, ErrorKind::Protected);
    assert!(error.message.starts_with("deletion protection is on"), "{}", error.message);
}

#[test]
fn an_instance_that_changes_its_state_is_retried() {
    let refused = || Script::new().ec2_error(&["TerminateInstances"], "IncorrectInstanceState", "in transition");
    let mut bench = bench(false);
    assert_eq!(in_progress(next(&mut bench, refused())).0, seconds(5));
    bench.pass(120);
    assert_eq!(next(&mut bench, refused()).map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn only_the_protections_that_were_on_are_switched_off_and_on_again_after_a_failure() {
    let fails = |script: Script| script.ec2_error(&["TerminateInstances"], "UnauthorizedOperation", "no");
    for which in [&[TERMINATION][..], &[STOP], &[TERMINATION, STOP]] {
        let reads = |script, on| reads(script, if on { which } else { &[] });
        assert_protection(|| bench(false), &reads, &|script, on| sets(script, which, on), &fails).await;
    }
    let ending = Script::fails("IncorrectInstanceState", "it is terminated").answering("DescribeInstances", "");
    assert_eq!(bench(false).preflight(&ending).await, Preflight::Clear);
}

#[test]
fn termination_protection_is_on_again_if_stop_protection_cannot_be_switched_off() {
    let (mut bench, both) = (bench(true), [TERMINATION, STOP]);
    in_progress(next(&mut bench, reads(Script::new(), &both)));
    let script =
        sets(reads(Script::new(), &both), &[TERMINATION], false).ec2_error(&["DisableApiStop"], "InvalidParameterValue", "no");
    assert_eq!(next(&mut bench, sets(script, &[TERMINATION], true)).unwrap_err().kind, ErrorKind::Fatal);
    assert!(!bench.callback_context.is_unprotected());
}
