//! Resources that are not the recorded ones any more: created again under the old name, or a setting that someone has changed.

use ebb_model::{Code, Instant, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

const ROLE: &str = "arn:aws:iam::123456789012:role/app";
const QUEUE: &str = "https://sqs.us-east-1.amazonaws.com/123456789012/orders";
const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:orders";

fn allow(action: &str) -> Value {
    json!({ "Version": "2012-10-17", "Statement": [{ "Effect": "Allow", "Principal": { "AWS": ROLE }, "Action": action, "Resource": "*" }] })
}

/// A text as IAM returns it.
fn escaped(text: &str) -> String {
    percent_encoding::utf8_percent_encode(text, percent_encoding::NON_ALPHANUMERIC).to_string()
}

fn entry(name: &str, value: &str) -> String {
    let value = value.replace('&', "&amp;").replace('<', "&lt;");
    format!("<Attributes><entry><key>{name}</key><value>{value}</value></entry></Attributes>")
}

/// A setting in something that stays: its type, id and properties, how AWS answers with a policy, and the call that removes it.
type Setting = (&'static str, &'static str, Value, fn(Script, &str) -> Script, &'static [&'static str]);

fn settings() -> [Setting; 4] {
    [
        (
            "AWS::S3::BucketPolicy",
            "photos",
            json!({ "Bucket": "photos" }),
            |script, policy| script.on(&["GET", "photos", "policy"], 200, policy),
            &["DELETE", "policy"],
        ),
        (
            "AWS::SQS::QueuePolicy",
            "Policy",
            json!({ "Queues": [QUEUE] }),
            |script, policy| script.json(&["GetQueueAttributes", "Policy"], 200, json!({ "Attributes": { "Policy": policy } })),
            &["SetQueueAttributes"],
        ),
        (
            "AWS::SNS::TopicPolicy",
            "Policy",
            json!({ "Topics": [TOPIC] }),
            |script, policy| script.query(&["GetTopicAttributes"], "GetTopicAttributes", &entry("Policy", policy)),
            &["SetTopicAttributes"],
        ),
        (
            "AWS::IAM::Policy",
            "DefaultPolicy",
            json!({ "Roles": ["app"] }),
            |script, policy| {
                let answer = format!(
                    "<RoleName>app</RoleName><PolicyName>DefaultPolicy</PolicyName><PolicyDocument>{}</PolicyDocument>",
                    escaped(policy)
                );
                script.query(&["GetRolePolicy"], "GetRolePolicy", &answer)
            },
            &["DeleteRolePolicy"],
        ),
    ]
}

#[tokio::test]
async fn a_policy_that_someone_has_changed_stays() {
    for (resource_type, id, mut properties, reads, removes) in settings() {
        properties["PolicyDocument"] = allow("s3:GetObject");
        let mut bench = Bench::new(resource_type, id, properties);
        bench.parent_stays = true;
        let script = reads(Script::new(), &allow("s3:PutObject").to_string());
        let answer = bench.next(script).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::Changed, .. })), "{resource_type}: {answer:?}");

        let script = reads(Script::new(), &allow("s3:GetObject").to_string()).on(removes, 200, "{}");
        let answer = bench.delete(&script).await;
        assert!(!matches!(answer, Ok(Progress::Skipped { .. })), "{resource_type}: {answer:?}");
        script.assert_done();
    }
}

#[tokio::test]
async fn a_route_that_leads_elsewhere_now_stays() {
    let routes = |target: &str| {
        format!(
            "<DescribeRouteTablesResponse><routeTableSet><item><routeTableId>rtb-1</routeTableId><routeSet>\
             <item><destinationCidrBlock>10.0.0.0/16</destinationCidrBlock><gatewayId>local</gatewayId></item>\
             <item><destinationCidrBlock>0.0.0.0/0</destinationCidrBlock>{target}</item>\
             </routeSet></item></routeTableSet></DescribeRouteTablesResponse>"
        )
    };
    for (property, id, target) in [
        ("NatGatewayId", "nat-1", "<natGatewayId>nat-1</natGatewayId>"),
        ("VpcEndpointId", "vpce-1", "<gatewayId>vpce-1</gatewayId>"),
    ] {
        let properties = json!({ "RouteTableId": "rtb-1", "DestinationCidrBlock": "0.0.0.0/0", property: id });
        let mut bench = Bench::new("AWS::EC2::Route", "rtb-1|0.0.0.0/0", properties);
        bench.parent_stays = true;
        let elsewhere = routes("<natGatewayId>nat-2</natGatewayId>");
        let answer = bench.next(Script::new().on(&["DescribeRouteTables", "rtb-1"], 200, elsewhere)).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::Changed, .. })), "{property}: {answer:?}");
        let script =
            Script::new().on(&["DescribeRouteTables"], 200, routes(target)).on(&["DeleteRoute"], 200, "<DeleteRouteResponse/>");
        assert_eq!(bench.next(script).await, Ok(Progress::DELETED), "{property}");
    }
}

/// The delete would give the VPC the default options, whichever it has. Cloud Control reads the options that it has now.
#[tokio::test]
async fn a_vpc_that_stays_keeps_the_dhcp_options_of_others() {
    let properties = json!({ "DhcpOptionsId": "dopt-1", "VpcId": "vpc-1" });
    let mut bench = Bench::new("AWS::EC2::VPCDHCPOptionsAssociation", "dopt-1|vpc-1", properties);
    bench.parent_stays = true;
    let has = |options: &str| {
        let model = json!({ "DhcpOptionsId": options, "VpcId": "vpc-1" }).to_string();
        Script::new().json(&["GetResource "], 200, json!({ "ResourceDescription": { "Properties": model } }))
    };
    assert!(matches!(bench.next(has("dopt-2")).await, Ok(Progress::Skipped { reason: Code::Changed, .. })));
    assert_eq!(bench.next(has("dopt-1").cloud_control_deletes()).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_role_with_another_unique_id_is_not_the_recorded_one() {
    let answer = "<Role><Path>/</Path><RoleName>app</RoleName><RoleId>AROA2</RoleId><Arn>a</Arn><CreateDate>2020-01-01T00:00:00Z</CreateDate></Role>";
    let mut bench = Bench::new("AWS::IAM::Role", "app", json!({}));
    bench.deployed_at = Instant::from_millis(1_764_500_000_000);
    bench.resource.attributes = json!({ "RoleId": "AROA1" }).as_object().cloned().unwrap();
    let refused = bench.next(Script::new().query(&["GetRole"], "GetRole", answer)).await.unwrap_err();
    assert_eq!(refused.reason, Code::CreatedAgain);
}

#[tokio::test]
async fn an_equal_policy_stays_in_a_role_that_someone_has_created_again() {
    let [.., (resource_type, id, mut properties, reads, removes)] = settings();
    properties["PolicyDocument"] = allow("s3:GetObject");
    let mut bench = Bench::new(resource_type, id, properties);
    bench.parent_stays = true;
    bench.inventory.add_with_attributes("AWS::IAM::Role", "app", &json!({ "RoleId": "AROA1" }));
    let in_role = |id: &str| {
        let role = format!("<Role><RoleId>{id}</RoleId></Role>");
        reads(Script::new(), &allow("s3:GetObject").to_string()).query(&["GetRole&", "RoleName=app"], "GetRole", &role)
    };
    assert!(matches!(bench.next(in_role("AROA2")).await, Ok(Progress::Skipped { reason: Code::Changed, .. })));
    assert_eq!(bench.next(in_role("AROA1").query(removes, "DeleteRolePolicy", "")).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_user_or_a_group_that_someone_has_created_again_keeps_its_membership() {
    for (noun, name) in [("User", "ci"), ("Group", "deployers")] {
        let mut bench =
            Bench::new("AWS::IAM::UserToGroupAddition", "Members", json!({ "GroupName": "deployers", "Users": ["ci"] }));
        bench.inventory.add_with_attributes(&format!("AWS::IAM::{noun}"), name, &json!({ format!("{noun}Id"): "ID1" }));
        let action = format!("Get{noun}");
        let has_id = |id: &str| Script::new().query(&[&action], &action, &format!("<{noun}><{noun}Id>{id}</{noun}Id></{noun}>"));
        assert!(matches!(bench.next(has_id("ID2")).await, Ok(Progress::Skipped { reason: Code::Changed, .. })), "{noun}");
        let removes = has_id("ID1").query(&["RemoveUserFromGroup"], "RemoveUserFromGroup", "");
        assert_eq!(bench.next(removes).await, Ok(Progress::DELETED), "{noun}");
    }
}

#[tokio::test]
async fn a_queue_that_was_created_after_the_deployment_is_not_deleted() {
    let created = |seconds: &str| json!({ "Attributes": { "CreatedTimestamp": seconds } });
    let mut bench = Bench::new("AWS::SQS::Queue", QUEUE, json!({}));
    bench.deployed_at = Instant::from_millis(1_764_500_000_000);
    let refused = bench.next(Script::new().json(&["GetQueueAttributes"], 200, created("1764500100"))).await.unwrap_err();
    assert_eq!(refused.reason, Code::CreatedAgain);
    let script = Script::new().json(&["GetQueueAttributes"], 200, created("1764400000")).json(&["DeleteQueue"], 200, json!({}));
    assert_eq!(bench.next(script).await, Ok(Progress::DELETED));
}

/// A type that only Cloud Control knows.
#[tokio::test]
async fn cloud_control_says_when_a_resource_was_created() {
    let model = |created: &str| {
        let properties = json!({ "Name": "reports", "CreationTime": created }).to_string();
        json!({ "TypeName": "AWS::Athena::WorkGroup", "ResourceDescription": { "Identifier": "reports", "Properties": properties } })
    };
    let mut bench = Bench::new("AWS::Athena::WorkGroup", "reports", json!({}));
    bench.deployed_at = Instant::from_millis(1_764_500_000_000);
    let refused = bench.next(Script::new().json(&["GetResource"], 200, model("2026-01-01T00:00:00Z"))).await.unwrap_err();
    assert_eq!(refused.reason, Code::CreatedAgain);
}

/// Each with its service, its attribute in cdkd's providers, and its member in the answers of RDS.
const DATABASES: [(&str, &str, &str, &str); 4] = [
    ("RDS", "DBInstance", "DbiResourceId", "DbiResourceId"),
    ("RDS", "DBCluster", "DBClusterResourceId", "DbClusterResourceId"),
    ("DocDB", "DBCluster", "ClusterResourceId", "DbClusterResourceId"),
    ("Neptune", "DBCluster", "ClusterResourceId", "DbClusterResourceId"),
];

#[tokio::test]
async fn a_renamed_database_exists_and_is_never_deleted_or_forgotten() {
    for (service, noun, attribute, tag) in DATABASES {
        let one =
            |name: &str, id: &str| format!("<{noun}><{noun}Identifier>{name}</{noun}Identifier><{tag}>{id}</{tag}></{noun}>");
        let renamed = one("saved", "id-1");
        let with_namesake = one("orders", "id-3") + &renamed;
        for (recorded, found, expected) in [
            ("id-1", &renamed, Err(Code::Renamed.into())),
            ("id-1", &with_namesake, Err(Code::Renamed.into())),
            ("id-2", &renamed, Ok(Progress::AlreadyGone)),
        ] {
            // Without the time of the deployment, as with a confirmation, nothing is compared before the delete.
            for deployed_at in [1, 0] {
                let mut bench = Bench::new(&format!("AWS::{service}::{noun}"), "orders", json!({}));
                bench.deployed_at = Instant::from_millis(deployed_at);
                bench.resource.attributes.insert(attribute.into(), json!(recorded));
                let script =
                    Script::answers_nothing().answering(&format!("Describe{noun}s"), format!("<{noun}s>{found}</{noun}s>"));
                assert_eq!(bench.delete(&script).await.map_err(|error| error.reason), expected, "{service} {found}");
                assert_eq!((bench.exists(&script).await, script.changes().len()), (Ok(expected.is_err()), 0));
            }
        }
    }
}

// The forms are those of cdkd's `recorded-identity-attributes.ts`. A later deployment has written the state, so no date tells.
#[tokio::test]
async fn a_recorded_time_of_creation_tells_a_namesake() {
    const GROUP: &str = "arn:aws:logs:us-east-1:123456789012:log-group:orders";
    const MACHINE: &str = "arn:aws:states:us-east-1:123456789012:stateMachine:orders";
    let group = json!({"logGroupName": "orders", "logGroupArn": GROUP, "creationTime": 1_763_694_245_678_u64});
    let script = Script::answers_nothing()
        .answering("DescribeRepositories", json!({"repositories": [{"createdAt": 1_763_694_245.678}]}))
        .answering("DescribeStateMachine", json!({"creationDate": 1_763_694_245.678}))
        .answering("DescribeLogGroups", json!({"logGroups": [group]}));
    for (name, id, attribute, own) in [
        ("AWS::ECR::Repository", "orders", "CreatedAt", "2025-11-21T03:04:05Z".to_owned()),
        ("AWS::StepFunctions::StateMachine", MACHINE, "CreationDate", "2025-11-21T03:04:05Z".to_owned()),
        ("AWS::Logs::LogGroup", "orders", "LogGroupIdentity", format!("{GROUP}@1763694245678")),
    ] {
        let earlier = own.replace("-11-", "-10-").replace("@1763", "@1762");
        for (recorded, is_namesake) in [(own, false), (earlier, true)] {
            let mut bench = Bench::new(name, id, json!({}));
            bench.deployed_at = Instant::from_millis(1_764_500_000_000);
            bench.resource.attributes.insert(attribute.into(), json!(recorded));
            let answer = bench.delete(&script).await;
            assert_eq!(answer.is_err_and(|error| error.reason == Code::CreatedAgain), is_namesake, "{name} {recorded}");
        }
    }
}

/// The date alone would allow an instance that was created again within an hour of the deployment.
#[tokio::test]
async fn a_database_with_another_resource_id_is_not_the_recorded_one() {
    for (service, noun, attribute, tag) in DATABASES {
        let found = format!("<{noun}s><{noun}><{noun}Identifier>orders</{noun}Identifier><{tag}>id-2</{tag}></{noun}></{noun}s>");
        for (recorded, is_own) in [("id-1", false), ("id-2", true), ("", true)] {
            let mut bench = Bench::new(&format!("AWS::{service}::{noun}"), "orders", json!({}));
            bench.deployed_at = Instant::from_millis(1_764_500_000_000);
            bench.resource.attributes.insert(attribute.into(), json!(recorded));
            let script = Script::answers_nothing().answering(&format!("Describe{noun}s"), &found);
            let answer = bench.delete(&script).await;
            assert_eq!(answer.is_err_and(|error| error.reason == Code::CreatedAgain), !is_own, "{noun} {recorded}");
            assert_eq!(script.changes().len(), usize::from(is_own), "{noun} {recorded}");
        }
    }
}

#[tokio::test]
async fn an_access_entry_for_a_role_of_another_account_is_the_stacks_own() {
    let mut bench = Bench::new("AWS::EKS::AccessEntry", "arn:aws:iam::210987654321:role/Admin|shop", json!({}));
    let done = json!({ "ProgressEvent": { "RequestToken": "t", "OperationStatus": "SUCCESS" } });
    assert_eq!(bench.next(Script::new().json(&["DeleteResource ", "role/Admin"], 200, done)).await, Ok(Progress::DELETED));
    let mut bench = Bench::new("AWS::S3Tables::Namespace", "arn:aws:s3tables:us-east-1:210987654321:bucket/lake|n", json!({}));
    assert_eq!(bench.next(Script::new()).await.unwrap_err().reason, Code::WrongAccount);
}
