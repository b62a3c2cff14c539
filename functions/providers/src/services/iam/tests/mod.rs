//! Tests of IAM: Ebb reads what is attached from IAM and removes it before the delete.

mod users;

use ebb_model::{Code, ErrorKind, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_not_addressed};

/// An answer of IAM's query protocol.
fn answer(action: &str, result: &str) -> String {
    format!("<{action}Response><{action}Result>{result}</{action}Result></{action}Response>")
}

fn members(list: &str, items: &[String], marker: Option<&str>) -> String {
    let items: String = items.iter().map(|item| format!("<member>{item}</member>")).collect();
    let more = match marker {
        Some(marker) => format!("<IsTruncated>true</IsTruncated><Marker>{marker}</Marker>"),
        None => "<IsTruncated>false</IsTruncated>".to_owned(),
    };
    format!("<{list}>{items}</{list}>{more}")
}

trait Iam: Sized {
    /// A list call with `wants` in its request, and an answer of one page.
    fn page(self, action: &str, wants: &[&str], list: &str, items: &[String], marker: Option<&str>) -> Self;
    /// A call without a result.
    fn done(self, action: &str, wants: &[&str]) -> Self;
    /// A call that fails.
    fn fails(self, action: &str, code: &str) -> Self;
}

fn wanted<'a>(action: &'a str, wants: &[&'a str]) -> Vec<&'a str> {
    [&[action], wants].concat()
}

impl Iam for Script {
    fn page(self, action: &str, wants: &[&str], list: &str, items: &[String], marker: Option<&str>) -> Self {
        self.on(&wanted(&format!("Action={action}&"), wants), 200, answer(action, &members(list, items, marker)))
    }
    fn done(self, action: &str, wants: &[&str]) -> Self {
        self.on(&wanted(&format!("Action={action}&"), wants), 200, answer(action, ""))
    }
    fn fails(self, action: &str, code: &str) -> Self {
        self.query_error(&[&format!("Action={action}&")], code, "as the test wants it")
    }
}

fn attached(name: &str) -> String {
    format!("<PolicyName>{name}</PolicyName><PolicyArn>arn:aws:iam::aws:policy/{name}</PolicyArn>")
}

fn profile(name: &str) -> String {
    format!(
        "<Path>/</Path><InstanceProfileName>{name}</InstanceProfileName><InstanceProfileId>A</InstanceProfileId>\
         <Arn>arn:aws:iam::123456789012:instance-profile/{name}</Arn><CreateDate>2026-01-01T00:00:00Z</CreateDate><Roles/>"
    )
}

/// A role that is in no instance profile.
fn free_role() -> Script {
    Script::new().page("ListInstanceProfilesForRole", &["RoleName=app-role"], "InstanceProfiles", &[], None)
}

/// A role with nothing attached, until its delete.
fn bare_role() -> Script {
    free_role().page("ListAttachedRolePolicies", &[], "AttachedPolicies", &[], None).page(
        "ListRolePolicies",
        &[],
        "PolicyNames",
        &[],
        None,
    )
}

fn role() -> Bench {
    Bench::new("AWS::IAM::Role", "app-role", json!({}))
}

/// Ebb reads every list to its last page.
#[tokio::test]
async fn the_policies_of_a_role_are_removed_first() {
    let script = free_role()
        .page("ListAttachedRolePolicies", &["RoleName=app-role"], "AttachedPolicies", &[attached("One")], Some("more"))
        .page("ListRolePolicies", &[], "PolicyNames", &["inline-1".into()], Some("next"))
        .page("ListAttachedRolePolicies", &["Marker=more"], "AttachedPolicies", &[attached("Two")], None)
        .page("ListRolePolicies", &["Marker=next"], "PolicyNames", &["inline-2".into()], None)
        .done("DetachRolePolicy", &["RoleName=app-role", "policy%2FOne"])
        .done("DetachRolePolicy", &["policy%2FTwo"])
        .done("DeleteRolePolicy", &["PolicyName=inline-1"])
        .fails("DeleteRolePolicy", "NoSuchEntity")
        .done("DeleteRole", &["RoleName=app-role"]);
    assert_eq!(role().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

/// Its instances would lose their permissions.
#[tokio::test]
async fn a_role_stays_in_the_instance_profile_of_another_stack() {
    let script = Script::new()
        .page("ListInstanceProfilesForRole", &[], "InstanceProfiles", &[profile("p1")], Some("last"))
        .page("ListAttachedRolePolicies", &[], "AttachedPolicies", &[attached("Stays")], None)
        .page("ListRolePolicies", &[], "PolicyNames", &["stays".into()], None)
        .page("ListInstanceProfilesForRole", &["Marker=last"], "InstanceProfiles", &[profile("p2")], None);
    let progress = role().next(script).await;
    let named = "in use by instance profile p1, instance profile p2";
    assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");
}

#[tokio::test]
async fn a_missing_role_counts_as_deleted() {
    let lists = ["ListInstanceProfilesForRole", "ListAttachedRolePolicies", "ListRolePolicies"];
    let script = lists.into_iter().fold(Script::new(), |script, list| script.fails(list, "NoSuchEntity"));
    assert_eq!(role().delete(&script).await, Ok(Progress::AlreadyGone));
    let script = bare_role().fails("DeleteRole", "NoSuchEntity");
    assert_eq!(role().delete(&script).await, Ok(Progress::AlreadyGone));
}

/// Ebb tries again every 3 seconds, for 90 seconds.
#[tokio::test]
async fn a_delete_conflict_is_retried_for_ninety_seconds() {
    let conflict = || bare_role().fails("DeleteRole", "DeleteConflict");
    let mut bench = role();
    for _ in 0..2 {
        let script = conflict();
        assert!(
            matches!(bench.delete(&script).await, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() <= 9)
        );
        script.assert_done();
        bench.pass(45);
    }
    let error = bench.delete(&conflict()).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, "DeleteConflict"));
    assert!(error.message.contains("for 90 s"), "{}", error.message);
}

/// These attachments are still there after Ebb removed them. Ebb does not remove a policy that is a permissions boundary.
#[tokio::test]
async fn after_a_conflict_the_message_names_what_is_attached() {
    let script = free_role()
        .page("ListAttachedRolePolicies", &[], "AttachedPolicies", &[attached("One")], None)
        .page("ListRolePolicies", &[], "PolicyNames", &["inline".into()], None)
        .done("DetachRolePolicy", &[])
        .done("DeleteRolePolicy", &[])
        .fails("DeleteRole", "DeleteConflict");
    let progress = role().delete(&script).await;
    let named = "in use by policy arn:aws:iam::aws:policy/One (attached), policy inline (inline)";
    assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");

    let script = attached_to(entities(&[], &[], &[], None))
        .page("ListPolicyVersions", &[], "Versions", &[version("v1", true)], None)
        .fails("DeletePolicy", "DeleteConflict")
        .on(PERMISSIONS, 200, entities(&[], &[], &[], None))
        .on(BOUNDARIES, 200, entities(&[], &["one"], &["ann"], None));
    let progress = Bench::new("AWS::IAM::ManagedPolicy", ARN, json!({})).delete(&script).await;
    let named = "in use by role one (as its boundary), user ann (as its boundary)";
    assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");
    script.assert_done();
}

/// `LimitExceeded` is a quota here, not a throttle. No one can change a service-linked role.
#[tokio::test]
async fn quotas_and_service_linked_roles_are_final() {
    for code in ["LimitExceeded", "UnmodifiableEntity"] {
        let error = role().delete(&bare_role().fails("DeleteRole", code)).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, code));
    }
    let throttled = bare_role().fails("DeleteRole", "Throttling");
    assert!(matches!(role().delete(&throttled).await, Ok(Progress::InProgress { .. })));
}

#[tokio::test]
async fn a_closing_fence_stops_the_next_call() {
    let script = free_role()
        .page("ListAttachedRolePolicies", &[], "AttachedPolicies", &[attached("One"), attached("Two")], None)
        .page("ListRolePolicies", &[], "PolicyNames", &[], None)
        .done("DetachRolePolicy", &["policy%2FOne"]);
    let mut bench = role();
    bench.close_after(1);
    assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::FenceClosed);
    script.assert_done();
}

fn policy(id: &str, properties: Value) -> Bench {
    Bench::new("AWS::IAM::Policy", id, properties)
}

/// An error "not found" for one of them is no failure.
#[tokio::test]
async fn an_inline_policy_is_deleted_from_every_recorded_owner() {
    let script = Script::new()
        .done("DeleteRolePolicy", &["PolicyName=access", "RoleName=app-role"])
        .fails("DeleteRolePolicy", "NoSuchEntity")
        .done("DeleteGroupPolicy", &["GroupName=staff", "PolicyName=access"])
        .done("DeleteUserPolicy", &["UserName=ann", "PolicyName=access"]);
    let properties = json!({ "Roles": ["app-role", "gone-role"], "Groups": ["staff"], "Users": ["ann"] });
    assert_eq!(policy("access", properties).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().fails("DeleteRolePolicy", "NoSuchEntity");
    assert_eq!(policy("access", json!({ "Roles": ["app-role"] })).delete(&script).await, Ok(Progress::AlreadyGone));
}

/// An old id has the form `policyName:roleName`.
#[tokio::test]
async fn the_role_in_an_old_id_is_used_if_no_role_is_recorded() {
    let script = Script::new().done("DeleteRolePolicy", &["PolicyName=access", "RoleName=app-role"]);
    assert_eq!(policy("access:app-role", json!({})).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().done("DeleteRolePolicy", &["PolicyName=access", "RoleName=other"]);
    assert_eq!(policy("access:app-role", json!({ "Roles": ["other"] })).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().done("DeleteRolePolicy", &["PolicyName=access", "RoleName=app-role"]);
    assert_eq!(policy(":app-role", json!({ "PolicyName": "access" })).delete(&script).await, Ok(Progress::DELETED));
}

/// The id contains one role, so it cannot replace several masked names.
#[tokio::test]
async fn the_role_in_an_old_id_replaces_a_masked_role() {
    for roles in [json!("***"), json!(["***"]), json!(["{{resolve:ssm:r}}"])] {
        let script = Script::new()
            .done("DeleteRolePolicy", &["PolicyName=access", "RoleName=app-role"])
            .done("DeleteUserPolicy", &["PolicyName=access", "UserName=ann"]);
        let properties = json!({ "Roles": roles, "Users": ["ann"] });
        assert_eq!(policy("access:app-role", properties).delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
    for roles in [json!(["***", "***"]), json!(["other", "***"]), json!([{ "Ref": "R" }])] {
        assert_not_addressed(policy("access:app-role", json!({ "Roles": roles })), Code::MaskedAddress).await;
    }
    assert_not_addressed(policy("access:", json!({ "Roles": "***" })), Code::MaskedAddress).await;
}

/// An empty list means that nothing is attached. Without any list, Ebb does not know where the policy is.
#[tokio::test]
async fn an_empty_list_differs_from_a_missing_list() {
    let script = Script::new();
    assert_eq!(policy("access", json!({ "Roles": [], "Users": [] })).delete(&script).await, Ok(Progress::AlreadyGone));
    for (id, properties, code) in [
        ("access", json!({}), Code::MissingAddress),
        ("access:", json!({}), Code::MissingAddress),
        ("", json!({ "Roles": ["app-role"] }), Code::MalformedPhysicalId),
        ("", json!({ "PolicyName": "***", "Roles": ["app-role"] }), Code::MaskedAddress),
        ("access", json!({ "Roles": ["***"] }), Code::MaskedAddress),
        ("access", json!({ "Roles": ["app-role"], "Users": ["{{resolve:ssm:u}}"] }), Code::MaskedAddress),
        ("access", json!({ "Roles": "app-role" }), Code::MaskedAddress),
        ("access", json!({ "Groups": [{ "Ref": "G" }] }), Code::MaskedAddress),
    ] {
        let answer = policy(id, properties.clone()).delete(&script).await;
        assert!(matches!(&answer, Ok(Progress::Skipped { reason: c, .. }) if *c == code), "{id} {properties}: {answer:?}");
    }
    assert_eq!(script.seen(), Vec::<String>::new());
}

const ARN: &str = "arn:aws:iam::123456789012:policy/shared";

fn entities(groups: &[&str], roles: &[&str], users: &[&str], marker: Option<&str>) -> String {
    let list = |list: &str, field: &str, names: &[&str]| {
        let names: String = names.iter().map(|name| format!("<member><{field}>{name}</{field}></member>")).collect();
        format!("<{list}>{names}</{list}>")
    };
    let more = marker.map_or("<IsTruncated>false</IsTruncated>".to_owned(), |m| {
        format!("<IsTruncated>true</IsTruncated><Marker>{m}</Marker>")
    });
    let result = list("PolicyGroups", "GroupName", groups)
        + &list("PolicyRoles", "RoleName", roles)
        + &list("PolicyUsers", "UserName", users)
        + &more;
    answer("ListEntitiesForPolicy", &result)
}

fn version(id: &str, default: bool) -> String {
    format!("<VersionId>{id}</VersionId><IsDefaultVersion>{default}</IsDefaultVersion>")
}

const BOUNDARIES: &[&str] = &["Action=ListEntitiesForPolicy", "PolicyUsageFilter=PermissionsBoundary"];

const PERMISSIONS: &[&str] = &["Action=ListEntitiesForPolicy", "PolicyUsageFilter=PermissionsPolicy"];

/// A policy that is attached to these and is no permissions boundary.
fn attached_to(entities: String) -> Script {
    Script::new().on(PERMISSIONS, 200, entities).on(BOUNDARIES, 200, self::entities(&[], &[], &[], None))
}

/// AWS would refuse the delete, so Ebb does not take permissions from anyone before.
#[tokio::test]
async fn a_permissions_boundary_stays_attached() {
    let bounds = || {
        let more = [BOUNDARIES, &["Marker=more"]].concat();
        Script::new()
            .on(PERMISSIONS, 200, entities(&[], &[], &[], None))
            .on(BOUNDARIES, 200, entities(&[], &[], &[], Some("more")))
            .on(&more, 200, entities(&[], &["one"], &["ann"], None))
    };
    let managed = || Bench::new("AWS::IAM::ManagedPolicy", ARN, json!({}));
    let progress = managed().next(bounds()).await;
    let named = "in use by role one (as its boundary), user ann (as its boundary)";
    assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");
}

#[tokio::test]
async fn a_role_whose_name_may_be_a_secret_is_not_named() {
    let recorded = json!({ "Roles": ["{{resolve:secretsmanager:role}}"] });
    let script = attached_to(entities(&[], &["hidden"], &["ann"], None));
    let progress = Bench::new("AWS::IAM::ManagedPolicy", ARN, recorded).next(script).await;
    let named = "in use by role ***, user ann";
    assert!(matches!(&progress, Ok(Progress::InProgress { message, .. }) if *message == named), "{progress:?}");
}

/// AWS's own policies belong to all accounts, and Ebb would detach them from other stacks.
#[tokio::test]
async fn only_a_customer_managed_policy_is_deleted() {
    for id in [
        "",
        "shared",
        "arn:aws:iam::aws:policy/ReadOnlyAccess",
        "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole",
        "arn:aws:iam::123456789012:role/shared",
        "arn:aws:iam::123456789012:policy/",
        "arn:aws:iam:::policy/shared",
    ] {
        assert_not_addressed(Bench::new("AWS::IAM::ManagedPolicy", id, json!({})), Code::MalformedPhysicalId).await;
    }
    assert_not_addressed(Bench::new("AWS::IAM::ManagedPolicy", "***", json!({})), Code::MaskedAddress).await;
}

/// Ebb deletes all versions except the default one before the policy.
#[tokio::test]
async fn a_managed_policy_is_detached_and_its_versions_are_deleted() {
    let script = Script::new()
        .on(PERMISSIONS, 200, entities(&["staff"], &["one"], &[], Some("more")))
        .on(&[PERMISSIONS, &["Marker=more"]].concat(), 200, entities(&[], &["two"], &["ann"], None))
        .on(BOUNDARIES, 200, entities(&[], &[], &[], None))
        .done("DetachGroupPolicy", &["GroupName=staff"])
        .done("DetachRolePolicy", &["RoleName=one"])
        .fails("DetachRolePolicy", "NoSuchEntity")
        .done("DetachUserPolicy", &["UserName=ann"])
        .page("ListPolicyVersions", &[], "Versions", &[version("v3", true), version("v2", false)], Some("old"))
        .page("ListPolicyVersions", &["Marker=old"], "Versions", &[version("v1", false)], None)
        .done("DeletePolicyVersion", &["VersionId=v2"])
        .done("DeletePolicyVersion", &["VersionId=v1"])
        .done("DeletePolicy", &["policy%2Fshared"]);
    let recorded = json!({ "Groups": ["staff"], "Roles": ["one", "two"], "Users": ["ann"] });
    assert_eq!(Bench::new("AWS::IAM::ManagedPolicy", ARN, recorded).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().fails("ListEntitiesForPolicy", "NoSuchEntity");
    assert_eq!(Bench::new("AWS::IAM::ManagedPolicy", ARN, json!({})).delete(&script).await, Ok(Progress::AlreadyGone));
}

/// Another stack, or a person, attached it there.
#[tokio::test]
async fn a_managed_policy_stays_attached_to_what_the_stack_does_not_own() {
    let script = attached_to(entities(&["staff"], &["one", "two"], &[], None));
    let progress = Bench::new("AWS::IAM::ManagedPolicy", ARN, json!({ "Roles": ["one"] })).next(script).await;
    let named = "in use by group staff, role two";
    assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");
}

#[tokio::test]
async fn the_roles_of_an_instance_profile_are_removed_first() {
    let role = "<Roles><member><Path>/</Path><RoleName>app-role</RoleName><RoleId>A</RoleId><Arn>a</Arn>\
                <CreateDate>2026-01-01T00:00:00Z</CreateDate></member></Roles>";
    let found = format!("<InstanceProfile>{}</InstanceProfile>", profile("web").replace("<Roles/>", role));
    let script = Script::new()
        .on(&["Action=GetInstanceProfile", "InstanceProfileName=web"], 200, answer("GetInstanceProfile", &found))
        .done("RemoveRoleFromInstanceProfile", &["InstanceProfileName=web", "RoleName=app-role"])
        .done("DeleteInstanceProfile", &["InstanceProfileName=web"]);
    assert_eq!(Bench::new("AWS::IAM::InstanceProfile", "web", json!({})).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().fails("GetInstanceProfile", "NoSuchEntity");
    assert_eq!(Bench::new("AWS::IAM::InstanceProfile", "web", json!({})).delete(&script).await, Ok(Progress::AlreadyGone));
}

/// cdkd has put the stack's name in front, so a policy that is called `access` is not this one.
#[tokio::test]
async fn an_id_that_cdkd_has_made_from_the_name_is_the_only_name() {
    let script = Script::new().query_error(&["DeleteRolePolicy", "PolicyName=Shop-access"], "NoSuchEntity", "no");
    let properties = json!({ "PolicyName": "access", "Roles": ["app-role"] });
    assert_eq!(policy("Shop-access", properties).next(script).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn an_imported_policy_without_a_recorded_document_needs_a_confirmation() {
    let found = "<RoleName>r</RoleName><PolicyName>access</PolicyName><PolicyDocument>%7B%7D</PolicyDocument>";
    let by_id = || Script::new().query_error(&["GetRolePolicy", "PolicyName=Migra-Grant-1X2Y3Z4ABCDEF"], "NoSuchEntity", "no");
    let mut bench = policy("Migra-Grant-1X2Y3Z4ABCDEF", json!({ "PolicyName": "access", "Roles": ["r"] }));
    bench.parent_stays = true;
    let script = by_id().query(&["GetRolePolicy", "PolicyName=access"], "GetRolePolicy", found);
    assert_eq!(bench.next(script).await.unwrap_err().reason, Code::Unproven);
    bench.run.confirm_resources = vec!["Logical".into()];
    assert_eq!(bench.next(by_id().done("DeleteRolePolicy", &["PolicyName=access"])).await, Ok(Progress::DELETED));
}
