//! Elastic IP addresses: how Ebb finds an address, and from which instance it removes the address.

use ebb_model::{ErrorKind, Progress};
use serde_json::json;

use super::{delete_once, done, in_progress, list, next, seconds};
use crate::testing::{Bench, Script};

const EIP: &str = "AWS::EC2::EIP";
const ID: &str = "52.1.2.3|eipalloc-1";

fn address(ip: &str, allocation: &str, more: &str) -> String {
    format!("<publicIp>{ip}</publicIp><allocationId>{allocation}</allocationId>{more}")
}

fn addresses(all: &[String]) -> String {
    list("DescribeAddresses", "addressesSet", all)
}

/// Another address of the account. An endpoint that ignores the ids also lists it.
fn other_resource() -> String {
    address("52.9.9.9", "eipalloc-9", "<associationId>eipassoc-9</associationId><instanceId>i-1</instanceId>")
}

fn release() -> String {
    done("ReleaseAddress")
}

#[test]
fn every_form_of_the_id_identifies_the_address() {
    for id in [ID, "eipalloc-1", "eipalloc-1|52.1.2.3"] {
        let script = Script::new().on(&["ReleaseAddress", "AllocationId=eipalloc-1"], 200, release());
        assert_eq!(delete_once(EIP, id, json!({}), script), Ok(Progress::DELETED));
    }
    let script = Script::new()
        .on(
            &["DescribeAddresses", "PublicIp.1=52.1.2.3"],
            200,
            addresses(&[other_resource(), address("52.1.2.3", "eipalloc-1", "")]),
        )
        .on(&["ReleaseAddress", "AllocationId=eipalloc-1"], 200, release());
    assert_eq!(delete_once(EIP, "52.1.2.3", json!({}), script), Ok(Progress::DELETED));
    let mut bench = Bench::new(EIP, "52.1.2.3", json!({}));
    bench.resource.attributes.insert("AllocationId".into(), json!("eipalloc-1"));
    let script = Script::new().on(&["ReleaseAddress", "AllocationId=eipalloc-1"], 200, release());
    assert_eq!(next(&mut bench, script), Ok(Progress::DELETED));
}

/// For a wrong group, AWS answers that the address does not exist.
#[test]
fn an_address_of_a_local_zone_is_released_in_its_network_border_group() {
    let release_there = ["ReleaseAddress", "AllocationId=eipalloc-1", "NetworkBorderGroup=us-east-1-bos-1"];
    let script = Script::new().on(&release_there, 200, release());
    assert_eq!(delete_once(EIP, ID, json!({ "NetworkBorderGroup": "us-east-1-bos-1" }), script), Ok(Progress::DELETED));
}

#[test]
fn an_address_that_aws_does_not_list_counts_as_deleted() {
    let script = Script::new().on(&["DescribeAddresses"], 200, addresses(&[other_resource()]));
    assert_eq!(delete_once(EIP, "52.1.2.3", json!({}), script), Ok(Progress::AlreadyGone));
    let script = Script::new().ec2_error(&["DescribeAddresses"], "InvalidAddress.NotFound", "no such address");
    assert_eq!(delete_once(EIP, "52.1.2.3", json!({}), script), Ok(Progress::AlreadyGone));
}

/// This resource put the address on the instance, and no other resource records that.
#[test]
fn an_address_is_removed_from_the_recorded_instance() {
    let ours = address("52.1.2.3", "eipalloc-1", "<associationId>eipassoc-1</associationId><instanceId>i-1</instanceId>");
    let script = Script::new()
        .on(&["DescribeAddresses", "AllocationId.1=eipalloc-1"], 200, addresses(&[other_resource(), ours]))
        .on(&["DisassociateAddress", "AssociationId=eipassoc-1"], 200, done("DisassociateAddress"))
        .on(&["ReleaseAddress", "AllocationId=eipalloc-1"], 200, release());
    assert_eq!(delete_once(EIP, ID, json!({ "InstanceId": "i-1" }), script), Ok(Progress::DELETED));
}

/// Ebb waits until the other resource is deleted.
#[test]
fn an_address_is_never_removed_from_another_resource() {
    let in_use = |more: &str| addresses(&[other_resource(), address("52.1.2.3", "eipalloc-1", more)]);
    let other = "<associationId>eipassoc-1</associationId><instanceId>i-2</instanceId>";
    let nat = "<associationId>eipassoc-1</associationId><networkInterfaceId>eni-1</networkInterfaceId>\
               <networkInterfaceOwnerId>amazon-aws</networkInterfaceOwnerId>";
    for (code, properties, more, name) in [
        ("InvalidIPAddress.InUse", json!({ "InstanceId": "i-1" }), other, "i-2"),
        ("InvalidIPAddress.InUse", json!({ "InstanceId": "***" }), other, "i-2"),
        ("AuthFailure", json!({}), nat, "eni-1 (owner amazon-aws)"),
        ("DependencyViolation", json!({}), nat, "eni-1 (owner amazon-aws)"),
    ] {
        let looks_first = properties["InstanceId"] == json!("i-1");
        let run = |bench: &mut Bench| {
            let mut script = Script::new();
            if looks_first {
                script = script.on(&["DescribeAddresses"], 200, in_use(more));
            }
            let script = script.ec2_error(&["Action=ReleaseAddress"], code, "held").on(&["DescribeAddresses"], 200, in_use(more));
            next(bench, script)
        };
        let mut bench = Bench::new(EIP, ID, properties);
        let (callback_delay, note) = in_progress(run(&mut bench));
        assert_eq!((callback_delay, note), (seconds(10), format!("in use by {name}")));
        bench.pass(600);
        let error = run(&mut bench).unwrap_err();
        assert_eq!(error.kind, ErrorKind::Fatal);
        assert!(error.message.contains(name), "{}", error.message);
    }
}

/// AWS also returns AuthFailure if something uses the address. Otherwise a permission is missing.
#[test]
fn an_auth_failure_without_an_association_is_a_denial() {
    let free = addresses(&[address("52.1.2.3", "eipalloc-1", "")]);
    let script =
        Script::new().ec2_error(&["ReleaseAddress"], "AuthFailure", "no permission").on(&["DescribeAddresses"], 200, free);
    assert_eq!(delete_once(EIP, ID, json!({}), script).map_err(|e| e.kind), Err(ErrorKind::Denied));
    let script = Script::new().ec2_error(&["ReleaseAddress"], "AuthFailure", "no permission").on(
        &["DescribeAddresses"],
        200,
        addresses(&[other_resource()]),
    );
    assert_eq!(delete_once(EIP, ID, json!({}), script), Ok(Progress::AlreadyGone));
}
