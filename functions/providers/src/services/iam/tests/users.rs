//! Users, groups, memberships and access keys.

use ebb_model::{Code, ErrorKind, Preflight, Progress};
use serde_json::{Value, json};

use super::{Iam, answer, attached};
use crate::testing::{Bench, Script, assert_not_addressed};

fn user() -> Bench {
    Bench::new("AWS::IAM::User", "ann", json!({}))
}

fn named(kind: &str, name: &str) -> String {
    format!(
        "<Path>/</Path><{kind}Name>{name}</{kind}Name><{kind}Id>A</{kind}Id><Arn>a</Arn><CreateDate>2026-01-01T00:00:00Z</CreateDate>"
    )
}

fn device(serial: &str) -> String {
    format!("<UserName>ann</UserName><SerialNumber>{serial}</SerialNumber><EnableDate>2026-01-01T00:00:00Z</EnableDate>")
}

fn ssh_key(id: &str) -> String {
    format!(
        "<UserName>ann</UserName><SSHPublicKeyId>{id}</SSHPublicKeyId><Status>Active</Status>\
         <UploadDate>2026-01-01T00:00:00Z</UploadDate>"
    )
}

fn credential(id: &str) -> String {
    format!(
        "<UserName>ann</UserName><Status>Active</Status><ServiceUserName>ann-at-1</ServiceUserName>\
         <CreateDate>2026-01-01T00:00:00Z</CreateDate><ServiceSpecificCredentialId>{id}</ServiceSpecificCredentialId>\
         <ServiceName>codecommit.amazonaws.com</ServiceName>"
    )
}

fn certificate(id: &str) -> String {
    format!(
        "<UserName>ann</UserName><CertificateId>{id}</CertificateId><CertificateBody>b</CertificateBody><Status>Active</Status>"
    )
}

/// The calls for a user without anything attached, until the delete.
fn bare() -> Script {
    let found = format!("<User>{}</User>", named("User", "ann"));
    Script::new()
        .on(&["Action=GetUser&", "UserName=ann"], 200, answer("GetUser", &found))
        .page("ListGroupsForUser", &[], "Groups", &[], None)
        .page("ListAttachedUserPolicies", &[], "AttachedPolicies", &[], None)
        .page("ListUserPolicies", &[], "PolicyNames", &[], None)
        .fails("DeleteLoginProfile", "NoSuchEntity")
        .page("ListAccessKeys", &[], "AccessKeyMetadata", &[], None)
        .page("ListMFADevices", &[], "MFADevices", &[], None)
        .page("ListSSHPublicKeys", &[], "SSHPublicKeys", &[], None)
        .page("ListServiceSpecificCredentials", &[], "ServiceSpecificCredentials", &[], None)
        .page("ListSigningCertificates", &[], "Certificates", &[], None)
        .fails("DeleteUserPermissionsBoundary", "NoSuchEntity")
}

/// The calls for a user with one attachment of each kind and two pages of groups.
fn full() -> Script {
    let found = format!("<User>{}</User>", named("User", "ann"));
    let devices = [device("arn:aws:iam::123456789012:mfa/ann"), device("GAHT12345678")];
    Script::new()
        .on(&["Action=GetUser&", "UserName=ann"], 200, answer("GetUser", &found))
        .page("ListGroupsForUser", &["UserName=ann"], "Groups", &[named("Group", "staff")], Some("more"))
        .page("ListGroupsForUser", &["Marker=more"], "Groups", &[named("Group", "admins")], None)
        .done("RemoveUserFromGroup", &["GroupName=staff", "UserName=ann"])
        .done("RemoveUserFromGroup", &["GroupName=admins", "UserName=ann"])
        .page("ListAttachedUserPolicies", &["UserName=ann"], "AttachedPolicies", &[attached("One")], None)
        .done("DetachUserPolicy", &["policy%2FOne", "UserName=ann"])
        .page("ListUserPolicies", &["UserName=ann"], "PolicyNames", &["inline".into()], None)
        .done("DeleteUserPolicy", &["PolicyName=inline", "UserName=ann"])
        .done("DeleteLoginProfile", &["UserName=ann"])
        .page("ListAccessKeys", &["UserName=ann"], "AccessKeyMetadata", &["<AccessKeyId>AKIA1</AccessKeyId>".into()], None)
        .done("DeleteAccessKey", &["AccessKeyId=AKIA1", "UserName=ann"])
        .page("ListMFADevices", &["UserName=ann"], "MFADevices", &devices, None)
        .done("DeactivateMFADevice", &["UserName=ann", "mfa%2Fann"])
        .done("DeleteVirtualMFADevice", &["mfa%2Fann"])
        .done("DeactivateMFADevice", &["UserName=ann", "SerialNumber=GAHT12345678"])
        .page("ListSSHPublicKeys", &["UserName=ann"], "SSHPublicKeys", &[ssh_key("APKA1")], None)
        .done("DeleteSSHPublicKey", &["SSHPublicKeyId=APKA1", "UserName=ann"])
        .page(
            "ListServiceSpecificCredentials",
            &["UserName=ann"],
            "ServiceSpecificCredentials",
            &[credential("ACCA1")],
            Some("m"),
        )
        .done("DeleteServiceSpecificCredential", &["ServiceSpecificCredentialId=ACCA1", "UserName=ann"])
        .page("ListServiceSpecificCredentials", &["Marker=m"], "ServiceSpecificCredentials", &[], None)
        .page("ListSigningCertificates", &["UserName=ann"], "Certificates", &[certificate("CERT1")], None)
        .done("DeleteSigningCertificate", &["CertificateId=CERT1", "UserName=ann"])
        .done("DeleteUserPermissionsBoundary", &["UserName=ann"])
}

#[tokio::test]
async fn everything_that_blocks_the_delete_of_a_user_is_removed() {
    let script = full().done("DeleteUser", &["UserName=ann"]);
    assert_eq!(user().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = bare().done("DeleteUser", &["UserName=ann"]);
    let mut bench = Bench::new("AWS::IAM::User", "arn:aws:iam::123456789012:user/people/ann", json!({}));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_user_stays_for_an_access_key_that_stays() {
    let listed =
        || Script::new().page("ListAccessKeys", &[], "AccessKeyMetadata", &["<AccessKeyId>AKIA1</AccessKeyId>".into()], None);
    let mut retained = user();
    retained.inventory.retained_ids.push("AKIA1".into());
    let mut recorded = user();
    recorded.inventory.other_stack_ids.push("AKIA1".into());
    for (bench, why) in [(retained, "the stack Old has retained"), (recorded, "the stack Other records")] {
        let Preflight::Refuses { reason, message } = bench.preflight(&listed()).await else { panic!("{why}") };
        assert!(reason == Code::StillNeeded && message.contains(why), "{message}");
    }
    assert_eq!(user().preflight(&listed()).await, Preflight::Clear, "a key that no stack has goes with its user");
}

#[tokio::test]
async fn a_missing_user_counts_as_deleted() {
    let script = Script::new().fails("GetUser", "NoSuchEntity");
    assert_eq!(user().delete(&script).await, Ok(Progress::AlreadyGone));
    let script = bare().fails("DeleteUser", "NoSuchEntity");
    assert_eq!(user().delete(&script).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn after_a_conflict_the_message_names_what_is_attached_to_the_user() {
    let progress = user().delete(&full().fails("DeleteUser", "DeleteConflict")).await;
    let named = "in use by group staff, group admins, policy arn:aws:iam::aws:policy/One (attached), \
                 policy inline (inline), a password and 6 more";
    assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");
    let script = bare().fails("DeleteUser", "LimitExceeded");
    assert_eq!(user().delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::Fatal), "a quota, not a throttle");
}

#[tokio::test]
async fn without_time_left_the_next_call_continues() {
    let found = format!("<User>{}</User>", named("User", "ann"));
    let script = Script::new()
        .on(&["Action=GetUser&"], 200, answer("GetUser", &found))
        .page("ListGroupsForUser", &[], "Groups", &[], None)
        .page("ListAttachedUserPolicies", &[], "AttachedPolicies", &[], None)
        .page("ListUserPolicies", &[], "PolicyNames", &[], None)
        .fails("DeleteLoginProfile", "NoSuchEntity")
        .page("ListAccessKeys", &[], "AccessKeyMetadata", &[], None)
        .page("ListMFADevices", &[], "MFADevices", &[], None);
    let mut bench = user();
    bench.soft_budget = 0;
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.is_zero()));
    script.assert_done();
}

/// Without a name, GetUser and the other calls address the caller.
#[tokio::test]
async fn an_empty_name_makes_no_call() {
    for id in ["", "arn:aws:iam::123456789012:user/"] {
        assert_not_addressed(Bench::new("AWS::IAM::User", id, json!({})), Code::MalformedPhysicalId).await;
        assert_not_addressed(Bench::new("AWS::IAM::Group", id, json!({})), Code::MalformedPhysicalId).await;
    }
    assert_not_addressed(Bench::new("AWS::IAM::User", "***", json!({})), Code::MaskedAddress).await;
    assert_not_addressed(Bench::new("AWS::IAM::Group", "***", json!({})), Code::MaskedAddress).await;
}

#[tokio::test]
async fn a_closing_fence_stops_the_next_call_for_a_user() {
    let mut bench = user();
    bench.close_after(1);
    let found = format!("<User>{}</User>", named("User", "ann"));
    let groups = [named("Group", "staff"), named("Group", "admins")];
    let script = Script::new()
        .on(&["Action=GetUser&"], 200, answer("GetUser", &found))
        .page("ListGroupsForUser", &[], "Groups", &groups, None)
        .done("RemoveUserFromGroup", &["GroupName=staff"]);
    assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::FenceClosed);
    script.assert_done();
}

fn group() -> Bench {
    Bench::new("AWS::IAM::Group", "staff", json!({}))
}

fn group_with(members: &[String], marker: Option<&str>) -> String {
    let users: String = members.iter().map(|user| format!("<member>{user}</member>")).collect();
    let more = marker.map_or("<IsTruncated>false</IsTruncated>".to_owned(), |m| {
        format!("<IsTruncated>true</IsTruncated><Marker>{m}</Marker>")
    });
    answer("GetGroup", &format!("<Group>{}</Group><Users>{users}</Users>{more}", named("Group", "staff")))
}

fn bare_group() -> Script {
    Script::new()
        .page("ListAttachedGroupPolicies", &["GroupName=staff"], "AttachedPolicies", &[], None)
        .page("ListGroupPolicies", &["GroupName=staff"], "PolicyNames", &[], None)
        .on(&["Action=GetGroup&", "GroupName=staff"], 200, group_with(&[], None))
}

/// Members that are not in the state block the delete too, so Ebb reads them from IAM.
#[tokio::test]
async fn the_policies_and_members_of_a_group_are_removed_first() {
    let full = || {
        Script::new()
            .page("ListAttachedGroupPolicies", &["GroupName=staff"], "AttachedPolicies", &[attached("One")], None)
            .done("DetachGroupPolicy", &["GroupName=staff", "policy%2FOne"])
            .page("ListGroupPolicies", &["GroupName=staff"], "PolicyNames", &["inline".into()], None)
            .done("DeleteGroupPolicy", &["GroupName=staff", "PolicyName=inline"])
            .on(&["Action=GetGroup&"], 200, group_with(&[named("User", "ann")], Some("more")))
            .on(&["Action=GetGroup&", "Marker=more"], 200, group_with(&[named("User", "bob")], None))
            .done("RemoveUserFromGroup", &["GroupName=staff", "UserName=ann"])
            .fails("RemoveUserFromGroup", "NoSuchEntity")
    };
    let script = full().done("DeleteGroup", &["GroupName=staff"]);
    assert_eq!(group().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let progress = group().delete(&full().fails("DeleteGroup", "DeleteConflict")).await;
    let named = "in use by policy arn:aws:iam::aws:policy/One (attached), policy inline (inline), user ann, user bob";
    assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");
}

#[tokio::test]
async fn a_missing_group_counts_as_deleted_and_many_members_need_several_calls() {
    let script = Script::new().fails("ListAttachedGroupPolicies", "NoSuchEntity");
    assert_eq!(group().delete(&script).await, Ok(Progress::AlreadyGone));
    let mut bench = group();
    bench.fence(false);
    assert_eq!(bench.delete(&bare_group()).await.unwrap_err().kind, ErrorKind::FenceClosed);

    let mut bench = group();
    bench.soft_budget = 0;
    let script = Script::new()
        .page("ListAttachedGroupPolicies", &[], "AttachedPolicies", &[], None)
        .page("ListGroupPolicies", &[], "PolicyNames", &[], None)
        .on(&["Action=GetGroup&"], 200, group_with(&[named("User", "ann")], None));
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.is_zero()));
    script.assert_done();
}

fn membership(properties: Value) -> Bench {
    Bench::new("AWS::IAM::UserToGroupAddition", "Membership", properties)
}

/// The recorded id does not identify anything in AWS. Other members stay in the group.
#[tokio::test]
async fn a_membership_removes_only_its_recorded_users() {
    let named = json!({ "GroupName": "staff", "Users": ["ann", "bob"] });
    let script = Script::new()
        .done("RemoveUserFromGroup", &["GroupName=staff", "UserName=ann"])
        .fails("RemoveUserFromGroup", "NoSuchEntity");
    assert_eq!(membership(named.clone()).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    // The group or the users were already deleted in this run.
    let script = Script::new().fails("RemoveUserFromGroup", "NoSuchEntity").fails("RemoveUserFromGroup", "NoSuchEntity");
    assert_eq!(membership(named.clone()).delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();

    let script = Script::new();
    assert_eq!(membership(json!({ "GroupName": "staff", "Users": [] })).delete(&script).await, Ok(Progress::AlreadyGone));
    let mut bench = membership(named);
    bench.fence(false);
    assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::FenceClosed);
    assert_eq!(script.seen(), Vec::<String>::new());
}

#[tokio::test]
async fn a_membership_without_a_group_or_users_is_skipped() {
    for (properties, code) in [
        (json!({}), Code::MissingAddress),
        (json!({ "GroupName": "staff" }), Code::MissingAddress),
        (json!({ "Users": ["ann"] }), Code::MissingAddress),
        (json!({ "GroupName": "***", "Users": ["ann"] }), Code::MaskedAddress),
        (json!({ "GroupName": "staff", "Users": ["ann", "***"] }), Code::MaskedAddress),
        (json!({ "GroupName": "staff", "Users": "ann" }), Code::MaskedAddress),
    ] {
        assert_not_addressed(membership(properties), code).await;
    }
}

fn key(properties: Value) -> Bench {
    Bench::new("AWS::IAM::AccessKey", "AKIA1", properties)
}

/// Without a user name, IAM searches the keys of the caller, and its not-found error would hide a key that still exists.
#[tokio::test]
async fn the_delete_of_an_access_key_contains_its_user() {
    let delete = &["AccessKeyId=AKIA1", "UserName=ann"];
    let script = Script::new().done("DeleteAccessKey", delete).fails("DeleteAccessKey", "NoSuchEntity");
    assert_eq!(key(json!({ "UserName": "ann" })).delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(key(json!({ "UserName": "ann" })).delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();

    let owner = "<UserName>ann</UserName>";
    let asked = &["Action=GetAccessKeyLastUsed&", "AccessKeyId=AKIA1"];
    let script = Script::new().on(asked, 200, answer("GetAccessKeyLastUsed", owner)).done("DeleteAccessKey", delete);
    assert_eq!(key(json!({})).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().on(asked, 200, answer("GetAccessKeyLastUsed", owner)).done("DeleteAccessKey", delete);
    assert_eq!(key(json!({ "UserName": "***" })).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().on(asked, 200, answer("GetAccessKeyLastUsed", ""));
    let progress = key(json!({})).delete(&script).await;
    assert!(matches!(progress, Ok(Progress::Skipped { reason: Code::MissingAddress, .. })), "{progress:?}");
    script.assert_done();
}

#[tokio::test]
async fn errors_of_an_access_key_are_classified() {
    for id in ["", "***", "AKIA 1"] {
        assert_not_addressed(Bench::new("AWS::IAM::AccessKey", id, json!({ "UserName": "ann" })), Code::MalformedPhysicalId)
            .await;
    }
    let script = Script::new().fails("GetAccessKeyLastUsed", "NoSuchEntity");
    assert_eq!(key(json!({})).delete(&script).await, Ok(Progress::AlreadyGone));
    let script = Script::new().fails("DeleteAccessKey", "LimitExceeded");
    assert_eq!(key(json!({ "UserName": "ann" })).delete(&script).await.unwrap_err().kind, ErrorKind::Fatal);
}
