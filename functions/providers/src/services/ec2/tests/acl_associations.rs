//! A subnet always has a network ACL, so Ebb replaces the stack's ACL by the default one of the VPC.

use ebb_model::{Code, ErrorKind, Progress};
use serde_json::{Value, json};

use super::{delete_once, done, list, next};
use crate::testing::{Bench, Script};

const TYPE: &str = "AWS::EC2::SubnetNetworkAclAssociation";
const BY_SUBNET: &[&str] = &["Action=DescribeNetworkAcls&", "Name=association.subnet-id", "Value.1=subnet-1"];
const BY_VPC: &[&str] = &["Action=DescribeNetworkAcls&", "Name=vpc-id", "Value.1=vpc-1", "Name=default"];
const REPLACE: &[&str] = &["Action=ReplaceNetworkAclAssociation&", "AssociationId=aclassoc-9", "NetworkAclId=acl-default"];

fn recorded() -> Value {
    json!({ "SubnetId": "subnet-1", "NetworkAclId": "acl-1" })
}

fn acl(id: &str, vpc: &str, default: bool, associations: &[(&str, &str)]) -> String {
    let associations: String = associations
        .iter()
        .map(|(id, subnet)| {
            format!("<item><networkAclAssociationId>{id}</networkAclAssociationId><subnetId>{subnet}</subnetId></item>")
        })
        .collect();
    format!(
        "<networkAclId>{id}</networkAclId><vpcId>{vpc}</vpcId><default>{default}</default>\
         <associationSet>{associations}</associationSet>"
    )
}

fn acls(all: &[String]) -> String {
    list("DescribeNetworkAcls", "networkAclSet", all)
}

/// The subnet now has the ACL `id`, with another association id than the recorded one. The list also contains other subnets.
fn subnet_has(id: &str, default: bool) -> String {
    acls(&[
        acl("acl-2", "vpc-1", false, &[("aclassoc-2", "subnet-2")]),
        acl(id, "vpc-1", default, &[("aclassoc-8", "subnet-8"), ("aclassoc-9", "subnet-1")]),
    ])
}

fn defaults() -> String {
    acls(&[acl("acl-far", "vpc-2", true, &[]), acl("acl-2", "vpc-1", false, &[]), acl("acl-default", "vpc-1", true, &[])])
}

/// Every replacement gives the association a new id, so the recorded one may be old.
#[test]
fn the_current_association_gets_the_default_acl() {
    let script = Script::new().on(BY_SUBNET, 200, subnet_has("acl-1", false)).on(BY_VPC, 200, defaults()).on(
        REPLACE,
        200,
        done("ReplaceNetworkAclAssociation"),
    );
    assert_eq!(delete_once(TYPE, "aclassoc-1", recorded(), script), Ok(Progress::DELETED));

    let by_id = &["Action=DescribeNetworkAcls&", "Name=association.association-id", "Value.1=aclassoc-9"];
    let script = Script::new().on(by_id, 200, subnet_has("acl-1", false)).on(BY_VPC, 200, defaults()).on(
        REPLACE,
        200,
        done("ReplaceNetworkAclAssociation"),
    );
    assert_eq!(delete_once(TYPE, "aclassoc-9", json!({}), script), Ok(Progress::DELETED));
}

#[test]
fn an_association_with_another_acl_is_kept() {
    for found in [subnet_has("acl-other", false), subnet_has("acl-1", true), acls(&[])] {
        let script = Script::new().on(BY_SUBNET, 200, found);
        assert_eq!(delete_once(TYPE, "aclassoc-1", recorded(), script), Ok(Progress::AlreadyGone));
    }
    // Without a recorded ACL, only the recorded association id counts.
    let script = Script::new().on(BY_SUBNET, 200, subnet_has("acl-1", false));
    assert_eq!(delete_once(TYPE, "aclassoc-1", json!({ "SubnetId": "subnet-1" }), script), Ok(Progress::AlreadyGone));
    let script = Script::new().on(&["Name=association.association-id"], 200, subnet_has("acl-1", false));
    assert_eq!(delete_once(TYPE, "aclassoc-1", json!({}), script), Ok(Progress::AlreadyGone));
}

#[test]
fn errors_of_an_association_are_classified() {
    let replace = |code: &str| {
        let script = Script::new().on(BY_SUBNET, 200, subnet_has("acl-1", false)).on(BY_VPC, 200, defaults());
        delete_once(TYPE, "aclassoc-1", recorded(), script.ec2_error(REPLACE, code, "as EC2 words it"))
    };
    for code in ["InvalidAssociationID.NotFound", "InvalidSubnetID.NotFound"] {
        assert_eq!(replace(code), Ok(Progress::AlreadyGone));
    }
    assert_eq!(replace("UnauthorizedOperation").map_err(|e| e.kind), Err(ErrorKind::Denied));
    let script =
        Script::new().on(BY_SUBNET, 200, subnet_has("acl-1", false)).on(BY_VPC, 200, acls(&[acl("acl-far", "vpc-2", true, &[])]));
    let answer = delete_once(TYPE, "aclassoc-1", recorded(), script);
    assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MissingAddress, .. })), "{answer:?}");
}

#[test]
fn a_masked_id_or_a_closed_fence_changes_nothing() {
    for properties in [json!({ "SubnetId": "***" }), json!({ "SubnetId": "subnet-1", "NetworkAclId": "***" })] {
        let answer = delete_once(TYPE, "aclassoc-1", properties, Script::new());
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MaskedAddress, .. })), "{answer:?}");
    }
    let mut bench = Bench::new(TYPE, "aclassoc-1", recorded());
    bench.fence(false);
    let script = Script::new().on(BY_SUBNET, 200, subnet_has("acl-1", false)).on(BY_VPC, 200, defaults());
    assert_eq!(next(&mut bench, script).map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}
