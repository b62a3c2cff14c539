//! Runs the provider of every type in `ebb-catalog`: each error code has the effect that the entry says, whoever
//! created the resource.

mod created_by;
mod unique_ids;

use ebb_catalog::{Match, Method, Type};
use ebb_model::{ErrorKind, Progress, ProvisionedBy};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, existing};

const ARN: &str = "arn:aws:x:us-east-1:123456789012:";

/// A physical id that the type's provider can read.
fn physical_id(name: &str) -> String {
    let arn = |service: &str, resource: &str| ARN.replace(":x:", &format!(":{service}:")) + resource;
    match name {
        "AWS::ApiGateway::Method" => "api1|res1|GET".into(),
        "AWS::AppSync::ApiKey" | "AWS::AppSync::DataSource" => "api1|thing".into(),
        "AWS::AppSync::Resolver" => "api1|Query|thing".into(),
        "AWS::CertificateManager::Certificate" => arn("acm", "certificate/thing"),
        "AWS::EC2::EIP" => "52.1.2.3|eipalloc-1".into(),
        "AWS::EC2::NetworkAclEntry" => "acl-1|100|false".into(),
        "AWS::EC2::Route" => "rtb-1|10.0.0.0/8".into(),
        "AWS::EC2::SecurityGroup" => "sg-1".into(),
        "AWS::EC2::SecurityGroupEgress" | "AWS::EC2::SecurityGroupIngress" => "sgr-1".into(),
        "AWS::EC2::VPCGatewayAttachment" => "igw-1|vpc-1".into(),
        "AWS::ECS::Service" => arn("ecs", "service/shop/thing"),
        "AWS::ECS::TaskDefinition" => arn("ecs", "task-definition/web:3"),
        "AWS::EMR::Cluster" => "j-ABC1".into(),
        "AWS::ElasticLoadBalancingV2::Listener" => arn("elasticloadbalancing", "listener/app/thing/1/2"),
        "AWS::ElasticLoadBalancingV2::LoadBalancer" => arn("elasticloadbalancing", "loadbalancer/app/thing/1"),
        "AWS::ElasticLoadBalancingV2::TargetGroup" => arn("elasticloadbalancing", "targetgroup/thing/1"),
        "AWS::Events::Rule" => arn("events", "rule/thing"),
        "AWS::Glue::Table" => "db|thing".into(),
        "AWS::IAM::AccessKey" => "AKIA1".into(),
        "AWS::IAM::ManagedPolicy" => "arn:aws:iam::123456789012:policy/thing".into(),
        "AWS::IAM::Policy" => "p".into(),
        "AWS::Kinesis::StreamConsumer" => arn("kinesis", "stream/clicks/consumer/thing:1"),
        "AWS::Lambda::Alias" | "AWS::Lambda::Version" => arn("lambda", "function:orders:3"),
        "AWS::Lambda::EventInvokeConfig" | "AWS::Lambda::Permission" => "orders|thing".into(),
        "AWS::Lambda::LayerVersion" => arn("lambda", "layer:thing:1"),
        "AWS::Logs::MetricFilter" | "AWS::Logs::SubscriptionFilter" => "group|thing".into(),
        "AWS::Route53::RecordSet" => "Z1|api.example.com.|A".into(),
        "AWS::S3Express::DirectoryBucket" => "thing--use1-az4--x-s3".into(),
        "AWS::S3Tables::Namespace" => arn("s3tables", "bucket/lake|thing"),
        "AWS::S3Tables::Table" => arn("s3tables", "bucket/lake/table/6a1f"),
        "AWS::S3Tables::TableBucket" => arn("s3tables", "bucket/lake"),
        "AWS::SNS::Subscription" => arn("sns", "orders:11111111-2222-3333-4444-555555555555"),
        "AWS::SNS::Topic" | "AWS::SNS::TopicPolicy" => arn("sns", "orders"),
        "AWS::SQS::Queue" | "AWS::SQS::QueuePolicy" => "https://sqs.us-east-1.amazonaws.com/123456789012/orders".into(),
        "AWS::StepFunctions::Activity" => arn("states", "activity:thing"),
        "AWS::StepFunctions::StateMachine" => arn("states", "stateMachine:thing"),
        "Cdkd::SignalReceiver" => arn("cloudformation", "stack/thing/6a1f"),
        _ => "thing-1".into(),
    }
}

/// Properties that some types need in addition to the physical id.
fn properties() -> Value {
    json!({
        "ApiId": "api1", "CidrIp": "10.0.0.0/8", "CloudWatchRoleArn": "arn:aws:iam::123456789012:role/logs", "Cluster": "shop",
        "ClusterId": "j-1", "DBClusterIdentifiers": ["orders"], "DBProxyName": "pool", "FromPort": 443, "FunctionName": "orders",
        "GroupId": "sg-1", "GroupName": "ops", "HostedZoneId": "Z1", "InstanceFleetType": "TASK", "InstanceRole": "TASK",
        "IpProtocol": "tcp", "JobFlowId": "j-1", "MetricName": "m", "Name": "api.example.com", "Namespace": "n",
        "PolicyName": "p", "Queues": ["https://sqs.us-east-1.amazonaws.com/1/q"], "ResourceRecords": ["10.0.0.1"],
        "RestApiId": "api1", "Roles": ["app"], "Stat": "Sum", "SubnetId": "subnet-1", "TTL": "60", "ToPort": 443,
        "Topics": ["arn:aws:sns:us-east-1:123456789012:orders"], "Type": "A", "UserName": "ann", "Users": ["ann"], "VpcId": "vpc-1",
        "Budget": { "BudgetName": "thing-1" }, "CatalogId": "210987654321", "InternetGatewayId": "igw-1", "NetworkAclId": "acl-1",
        "RuleNumber": 100,
    })
}

/// A type, and who created the resource.
#[derive(Clone, Copy, derive_more::Deref)]
pub(crate) struct Sample {
    #[deref]
    entry: &'static Type,
    by: ProvisionedBy,
}

impl Sample {
    pub(crate) fn for_type(name: &str) -> Self {
        Sample { entry: ebb_catalog::find(name), by: ProvisionedBy::Sdk }
    }
}

pub(crate) fn bench(sample: Sample) -> Bench {
    let id = match sample.by {
        ProvisionedBy::Sdk => physical_id(sample.name),
        ProvisionedBy::CloudControl => created_by::identifier(sample.name),
    };
    let mut bench = Bench::new(sample.name, &id, properties());
    bench.resource.provisioned_by = sample.by;
    if sample.name == "AWS::Route53::RecordSetGroup" {
        bench.resource.properties.insert("RecordSets".into(), json!([{ "Name": "api.example.com", "Type": "A" }]));
    }
    if sample.name == "AWS::ElasticLoadBalancingV2::ListenerCertificate" {
        let certificate = physical_id("AWS::CertificateManager::Certificate");
        bench.resource.properties.insert("Certificates".into(), json!([{ "CertificateArn": certificate }]));
        bench.resource.properties.insert("ListenerArn".into(), physical_id("AWS::ElasticLoadBalancingV2::Listener").into());
    }
    if sample.name.starts_with("AWS::Glue::") {
        bench.resource.properties.remove("Name");
    }
    bench
}

fn providers() -> impl Iterator<Item = Sample> {
    let entries = ebb_catalog::all().filter(|entry| entry.method == Method::Provider);
    entries.flat_map(|entry| [ProvisionedBy::Sdk, ProvisionedBy::CloudControl].map(|by| Sample { entry, by }))
}

/// An AWS that answers every call with the error that the rule names.
fn fails(error: Match) -> Script {
    let (code, text) = error.split_once('~').unwrap_or((error, ""));
    Script::fails(if code.is_empty() { "Odd" } else { code }, text)
}

/// Every provider makes a call, and no call changes anything behind a closed fence.
#[tokio::test(start_paused = true)]
async fn a_closed_fence_stops_every_type() {
    let mut wrong = Vec::new();
    for entry in providers() {
        let (mut bench, script) = (bench(entry), Script::fails("AccessDenied", "no"));
        let answer = bench.delete(&script).await;
        if script.seen().is_empty() {
            wrong.push(format!("{}: no call: {answer:?}", entry.name));
        }
        // With answers to its reads, a provider continues with its changes.
        for script in [Script::fails("AccessDenied", "no"), existing()] {
            let mut bench = self::bench(entry);
            bench.fence(false);
            let answer = bench.delete(&script).await;
            if let Some(call) = script.changes().first() {
                wrong.push(format!("{}: called behind the fence: {answer:?} {}", entry.name, &call[..call.len().min(150)]));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The control of the test above: with an open fence, it sees the delete of a type whose name contains a reading verb.
#[tokio::test(start_paused = true)]
async fn the_delete_of_a_listener_counts_as_a_change() {
    let script = Script::answers_nothing();
    let answer = bench(Sample::for_type("AWS::ElasticLoadBalancingV2::Listener")).delete(&script).await;
    assert_eq!((answer, script.changes().len()), (Ok(Progress::DELETED), 1));
}

#[tokio::test(start_paused = true)]
async fn every_guard_is_checked_by_a_preflight_call() {
    for entry in providers().filter(|entry| entry.guard.is_some()) {
        let (mut bench, script) = (bench(entry), Script::fails("AccessDenied", "no"));
        (bench.own_contents, bench.own_workloads) = (Some(0), Some(Vec::new()));
        let answer = bench.preflight(&script).await;
        assert!(!script.seen().is_empty(), "{}: {answer:?}", entry.name);
    }
}

#[tokio::test(start_paused = true)]
async fn a_not_found_error_ends_the_delete() {
    let mut wrong = Vec::new();
    for (entry, error) in providers().flat_map(|entry| entry.gone.iter().map(move |error| (entry, error))) {
        let answer = bench(entry).delete(&fails(error)).await;
        if !matches!(answer, Ok(Progress::AlreadyGone | Progress::Deleted { .. })) {
            wrong.push(format!("{} {error}: {answer:?}", entry.name));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[tokio::test(start_paused = true)]
async fn a_passing_error_is_retried_until_its_time_limit() {
    let mut wrong = Vec::new();
    for (entry, ((error, wait, budget), _)) in providers().flat_map(|entry| entry.retries().map(move |rule| (entry, rule))) {
        // Its provider stops the crawler first, and then waits as the rule says.
        if error == "CrawlerRunningException" {
            continue;
        }
        let mut bench = bench(entry);
        let first = bench.delete(&fails(error)).await;
        let waits =
            matches!(&first, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == u64::from(wait));
        bench.pass(u64::from(budget) - 1);
        let last = bench.delete(&fails(error)).await;
        bench.pass(1);
        let over = bench.delete(&fails(error)).await;
        let ends = matches!(&over, Err(end) if end.kind == ErrorKind::Fatal);
        if !waits || !matches!(last, Ok(Progress::InProgress { .. })) || !ends {
            wrong.push(format!("{} {error} {wait} {budget}: {first:?} {last:?} {over:?}", entry.name));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[tokio::test(start_paused = true)]
async fn a_final_error_ends_the_delete_at_once() {
    let mut wrong = Vec::new();
    for entry in providers() {
        for (errors, kind) in [(entry.fatal, ErrorKind::Fatal), (entry.protected, ErrorKind::Protected)] {
            for error in errors {
                let answer = bench(entry).delete(&fails(error)).await;
                if !matches!(&answer, Err(end) if end.kind == kind) {
                    wrong.push(format!("{} {error} {kind:?}: {answer:?}", entry.name));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
