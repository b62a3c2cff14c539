//! Runs every type's delete function with unusual ids and properties: Ebb does not send malformed composite ids, and nothing
//! in a state or in AWS's answer makes a delete function panic.

use std::sync::Arc;

use ebb_model::{Code, Progress};
use ebb_testing::MemoryBucket;
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

/// Ids that a state may contain.
const IDS: [&str; 22] = [
    "|",
    "||",
    "|||",
    ":",
    "a|b",
    "a|b|c|d|e",
    "arn:",
    "arn:::::",
    "arn:aws:x:us-east-1:1:",
    "arn:aws:lambda:us-east-1:1:function:",
    "..",
    "../../x",
    "a/b/c",
    "%2F%00",
    "a%zz",
    " ",
    "a b\tc\nd",
    "\u{0}",
    "\"';<>&{}",
    "ünï-日本語-\u{202e}",
    "-1|-1|-1",
    "true",
];

/// Properties that a state may contain: none, values of the wrong kind, and the id itself as every value.
fn properties(id: &str) -> [Value; 3] {
    const NAMES: [&str; 24] = [
        "FunctionName",
        "Qualifier",
        "Roles",
        "Groups",
        "Users",
        "PolicyName",
        "EventBusName",
        "LogGroupName",
        "RouteTableId",
        "GroupId",
        "DestinationCidrBlock",
        "NetworkAclId",
        "RuleNumber",
        "Egress",
        "IpProtocol",
        "FromPort",
        "CidrIp",
        "VpcId",
        "Topics",
        "Protocol",
        "Endpoint",
        "InternetGatewayId",
        "Tags",
        "ServiceToken",
    ];
    let all = |value: Value| Value::Object(NAMES.iter().map(|name| ((*name).to_owned(), value.clone())).collect());
    [json!({}), all(json!([{"Ref": ["x", null, 1e300]}])), all(json!(id))]
}

fn custom_and_unknown() -> impl Iterator<Item = &'static str> {
    ["Custom::Thing", "AWS::CloudFormation::CustomResource", "AWS::Made::Up", "AWS::CDK::Metadata", "", "|", "Custom::"]
        .into_iter()
}

/// If a parser took a part of such an id as the whole address, Ebb would delete another resource.
#[tokio::test(start_paused = true)]
async fn malformed_composite_ids_are_not_sent() {
    for (name, ids) in [
        ("AWS::Lambda::Permission", &["", "fn|", "|", "a:b:c|s", "arn:aws:sns:us-east-1:1:t|s", ":1|s"][..]),
        (
            "AWS::Lambda::LayerVersion",
            &[
                "layer",
                "layer:1",
                "arn:aws:lambda:us-east-1:1:layer:l",
                "arn:aws:lambda:us-east-1:1:layer:l:x",
                "arn:aws:lambda:us-east-1:1:layer::1",
                "arn:aws:lambda:us-east-1:1:function:l:1",
            ],
        ),
        ("AWS::Lambda::Version", &["fn", "fn:", "fn:$LATEST", "fn:live", "arn:aws:lambda:us-east-1:1:function:fn", ":3"]),
        ("AWS::Lambda::Alias", &["fn", "fn:", "arn:aws:lambda:us-east-1:1:function:fn", "a:b:c"]),
        ("AWS::Lambda::EventInvokeConfig", &["|live", "a:b:c|live", "|"]),
        ("AWS::Lambda::Url", &["", "a:b:c", "arn:aws:sns:us-east-1:1:t"]),
        ("AWS::Logs::MetricFilter", &["|", "|filter", "group|"]),
        ("AWS::Logs::SubscriptionFilter", &["|", "|filter", "group|"]),
        ("AWS::Events::Rule", &["", "bus|", "|rule", "|", "arn:aws:events:us-east-1:1:event-bus/b"]),
        ("AWS::SNS::Subscription", &["topic", "a:b", "|"]),
        ("AWS::SNS::TopicPolicy", &["topic", "", "arn:aws:sns:us-east-1:1:t,other", ","]),
        ("AWS::EC2::Route", &["rtb-1", "rtb-1|", "|10.0.0.0/8", "rtb-1|10.0.0.0/8|x"]),
        ("AWS::EC2::EIP", &["nonsense", "|", "1.2.3|x"]),
        (
            "AWS::EC2::SecurityGroupIngress",
            &["sg-1", "sg-1|tcp|443", "|tcp|443|443", "sg-1|tcp|https|443", "sg-1|tcp|99999999999|1"],
        ),
        ("AWS::EC2::SecurityGroupEgress", &["sg-1", "sg-1|tcp|443|443|x", "sg-1||1|1"]),
        ("AWS::EC2::NetworkAclEntry", &["acl-1|100", "acl-1||true", "acl-1|100|yes", "acl-1|9999999999|true", "|100|true"]),
        ("AWS::EC2::VPCGatewayAttachment", &["igw-1", "igw-1|", "|vpc-1", "igw-1|vpc-1|x", "vpc-1|igw-1"]),
        (
            "AWS::SSM::Parameter",
            &["arn:aws:ssm:us-east-1:1:parameter", "arn:aws:ssm:us-east-1:1:document/x", "arn:aws:ssm:us-east-1:1:parameter/"],
        ),
        ("AWS::DynamoDB::Table", &["arn:aws:dynamodb:us-east-1:1:index/x"]),
        ("AWS::IAM::Policy", &["p", "p:", ":"]),
    ] {
        for id in ids {
            let script = Script::new();
            let answer = Bench::new(name, id, json!({})).delete(&script).await;
            let is_refused = match &answer {
                Ok(Progress::Skipped { .. }) => true,
                Err(error) => error.reason == Code::MalformedPhysicalId || error.reason == Code::MissingAddress,
                Ok(_) => false,
            };
            assert!(is_refused, "{name} {id:?}: {answer:?}");
            assert_eq!(script.seen(), Vec::<String>::new(), "{name} {id:?}");
        }
    }
}

/// Every type with unusual ids and properties, against a service that refuses and one that answers nonsense. There is always
/// a result, never a panic, and the id never changes another part of the request.
#[tokio::test(start_paused = true)]
async fn no_id_makes_a_delete_function_panic() {
    let names: Vec<&str> =
        ebb_catalog::all().map(|entry| entry.name).filter(|name| !name.contains('*')).chain(custom_and_unknown()).collect();
    for (n, name) in names.into_iter().enumerate() {
        for (i, id) in IDS.into_iter().enumerate() {
            let [nothing, odd, same] = properties(id);
            // Each type gets each kind of properties, and each kind of properties gets each id.
            let mut bench = Bench::new(name, id, [nothing, odd, same][(n + i) % 3].clone());
            bench.bucket = Arc::new(MemoryBucket::versioned("state", bench.clock.clone()));
            bench.soft_budget = 0;
            bench.run.options.delete_data = true;
            let script = Script::new().otherwise(400, "<Error><Code>Odd</Code></Error>");
            let _ = (bench.delete(&script).await, bench.preflight(&script).await);
            for seen in script.seen() {
                let uri = seen.split(' ').nth(1).unwrap_or_default();
                assert!(
                    uri.starts_with("https://") && uri.is_ascii() && !uri.contains(['"', '<', '|', '\\']),
                    "{name} {id:?}: {seen}"
                );
            }
        }
        let script = Script::new().otherwise(200, "\u{0}{]<>nonsense");
        let mut bench = Bench::new(name, "plain-id", json!({}));
        bench.bucket = Arc::new(MemoryBucket::versioned("state", bench.clock.clone()));
        bench.soft_budget = 0;
        let _ = (bench.delete(&script).await, bench.preflight(&script).await);
    }
}
