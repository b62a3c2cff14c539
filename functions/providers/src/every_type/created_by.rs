//! Resources that Cloud Control created: their ids have the registry's form. A provider that misreads one would get "not found"
//! from AWS, and Ebb would drop the record of a resource that exists.

use ebb_catalog::registry;
use ebb_model::{Code, Instant, Progress, ProvisionedBy};
use serde_json::{Value, json};

use super::{ARN, Sample, bench, physical_id, properties, providers};
use crate::testing::{Bench, Script, existing, in_progress};

/// Cloud Control's identifier of the resource that has the id [`physical_id`] in cdkd's own form.
pub(super) fn identifier(name: &str) -> String {
    let arn = |service: &str, resource: &str| ARN.replace(":x:", &format!(":{service}:")) + resource;
    let own = physical_id(name);
    let fields = registry::find(name).unwrap_or_default().identifier;
    if fields.is_empty() {
        return own;
    }
    let value = |field: &str| match (name, field) {
        ("AWS::ApiGateway::Account" | "AWS::EC2::NetworkAclEntry" | "AWS::IAM::Policy", _)
        | ("AWS::SNS::TopicPolicy" | "AWS::SQS::QueuePolicy", _) => "made-up".to_owned(),
        ("AWS::AppSync::DataSource", _) => arn("appsync", "apis/api1/datasources/thing"),
        ("AWS::AppSync::GraphQLApi", _) => arn("appsync", "apis/thing-1"),
        ("AWS::AppSync::Resolver", _) => arn("appsync", "apis/api1/types/Query/resolvers/thing"),
        ("AWS::S3Vectors::VectorBucket", _) => arn("s3vectors", "bucket/thing-1"),
        _ if fields.len() == 1 => own.clone(),
        ("AWS::ApiGateway::Method", "ResourceId") => "res1".into(),
        (_, "AttachmentType") => "IGW".into(),
        (_, "SetIdentifier") => String::new(),
        (_, "DatabaseName" | "LogGroupName" | "PublicIp" | "RouteTableId" | "TableBucketARN") => {
            own.split('|').next().unwrap().into()
        }
        _ => match properties()[field].as_str() {
            Some(recorded) if name == "AWS::Route53::RecordSet" || !matches!(field, "Name" | "Namespace") => recorded.into(),
            _ => own.rsplit('|').next().unwrap().into(),
        },
    };
    fields.iter().map(|field| value(field)).collect::<Vec<_>>().join("|")
}

/// The requests of a delete, without the tokens that the SDK makes up.
async fn requests(sample: Sample) -> Vec<String> {
    let script = existing();
    let _ = bench(sample).delete(&script).await;
    script.seen().iter().map(|request| request.split("lientToken").next().unwrap().to_owned()).collect()
}

#[tokio::test(start_paused = true)]
async fn every_provider_makes_the_same_calls_whoever_created_the_resource() {
    let mut wrong = Vec::new();
    for sample in providers().filter(|sample| sample.by == ProvisionedBy::CloudControl) {
        let (own, other) = (requests(Sample::for_type(sample.name)).await, requests(sample).await);
        if own.is_empty() || own != other {
            wrong.push(format!("{} {}:\n  {own:?}\n  {other:?}", sample.name, identifier(sample.name)));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn created_by_cloud_control(name: &str, id: &str, properties: Value) -> Bench {
    let mut bench = Bench::new(name, id, properties);
    bench.resource.provisioned_by = ProvisionedBy::CloudControl;
    bench
}

fn event(status: &str) -> Value {
    json!({ "ProgressEvent": { "RequestToken": "t", "OperationStatus": status } })
}

#[tokio::test]
async fn cloud_control_deletes_what_it_created_if_the_provider_cannot_read_the_record() {
    for (name, id, properties) in [
        ("AWS::ApiGatewayV2::Route", "api1|r1", json!({ "ApiId": "***" })),
        ("AWS::AppSync::ApiKey", "api1|arn:aws:appsync:us-east-1:123456789012:apis/api1/apikeys/k", json!({ "ApiId": "api1" })),
        ("AWS::Budgets::Budget", "made-up", json!({ "Budget": { "BudgetName": "monthly" } })),
        ("AWS::EC2::SecurityGroupIngress", "sgr-1", json!({ "GroupName": "web" })),
        ("AWS::Glue::Table", "123456789012|db|a|b", json!({ "DatabaseName": "db" })),
        ("AWS::Logs::MetricFilter", "errors|/app", json!({ "LogGroupName": "/app" })),
        ("AWS::SQS::QueuePolicy", "made-up", json!({})),
        ("AWS::SQS::QueuePolicy", "made-up", json!({ "Queues": ["{{resolve:ssm:queue}}"] })),
    ] {
        let mut bench = created_by_cloud_control(name, id, properties);
        let identifier = format!("\"Identifier\":\"{id}\"");
        in_progress(bench.next(Script::new().json(&["DeleteResource ", name, &identifier], 200, event("IN_PROGRESS"))).await);
        let script = Script::new().json(&["GetResourceRequestStatus"], 200, event("SUCCESS"));
        assert_eq!(bench.next(script).await, Ok(Progress::DELETED), "{name}");
    }
}

/// Cloud Control does not know an id of cdkd's own form, and would answer "not found".
#[tokio::test]
async fn cloud_control_does_not_stand_in_for_a_resource_that_it_did_not_create() {
    let mut bench = Bench::new("AWS::SQS::QueuePolicy", "https://q/orders", json!({ "Queues": ["***"] }));
    let answer = bench.next(Script::new()).await;
    assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MaskedAddress, .. })), "{answer:?}");
}

#[tokio::test]
async fn a_setting_is_compared_before_cloud_control_stands_in() {
    let properties = json!({ "HostedZoneId": "***", "Name": "api.example.com", "Type": "A", "ResourceRecords": ["10.0.0.1"] });
    let mut bench = created_by_cloud_control("AWS::Route53::RecordSet", "api.example.com|Z1|A|", properties);
    bench.parent_stays = true;
    let live = |address: &str| {
        let model = json!({ "ResourceDescription": { "Properties": json!({ "ResourceRecords": [address] }).to_string() } });
        Script::new().json(&["GetResource "], 200, model)
    };
    let answer = bench.next(live("10.9.9.9")).await;
    assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::Changed, .. })), "{answer:?}");
    assert_eq!(bench.next(live("10.0.0.1").json(&["DeleteResource "], 200, event("SUCCESS"))).await, Ok(Progress::DELETED));
}

/// The provider would take the request for its own, and only poll, also after the request has failed.
#[tokio::test]
async fn cloud_control_finishes_a_delete_that_it_has_begun() {
    let mut bench = created_by_cloud_control("AWS::Kinesis::Stream", "clicks", json!({}));
    bench.callback_context.provider = Some(json!({ "generation": 0, "token": "t" }));
    bench.callback_context.requested_at = Some(Instant::from_millis(1));
    let script = Script::new().json(&["GetResourceRequestStatus"], 200, event("SUCCESS"));
    assert_eq!(bench.next(script).await, Ok(Progress::DELETED));
}
