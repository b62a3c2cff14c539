//! What a later life of a stack changes in the entries of an earlier one.

use super::*;
use crate::stored::list::{Entry, Facts, LeftBy, Undeployed};

const BUCKET: &str = "AWS::S3::Bucket";

fn teardown(run_id: &str, resource_type: &str, physical_id: &str, policy: &str) -> Update {
    Update::from_record(&ended(run(run_id), &json!({"resources": {"It": row(resource_type, physical_id, policy, json!({}))}})))
}

#[test]
fn only_a_deployment_takes_retain_from_a_saved_bucket() {
    let first = teardown("1", BUCKET, "uploads", "Retain").left.remove(0);
    for undeployed in [None, Some(Undeployed::Recorded)] {
        let facts = Facts { usual_cause: Some(LeftBy::NeededByStack), undeployed, ..first.facts.clone() };
        let second = Entry { run_id: "2".into(), cause: Some(LeftBy::RetainResources), facts, ..first.clone() };
        assert_eq!(first.renewed(second).is_exposed_to_push(), undeployed.is_none());
    }
}

#[test]
fn a_group_leaves_the_list_only_with_the_delete_of_its_pool() {
    let group = teardown("1", "AWS::Cognito::UserPoolGroup", "eu-west-1_AbCdEfGhI|admins", "Retain").left.remove(0);
    let removes = |pool, policy| teardown("2", "AWS::Cognito::UserPool", pool, policy).removes(&group);
    assert!(removes("eu-west-1_AbCdEfGhI", "Delete"));
    assert!(!removes("eu-west-1_AbCdEfGhI", "Retain"));
    assert!(!removes("eu-west-1_JkLmNoPqR", "Delete"));
}
