use ebb_model::Layout;
use serde_json::{Value, json};

use super::*;
use crate::StateSummary;

const REGION: &str = "us-east-1";
const KEY: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const TABLE: &str = "arn:aws:dynamodb:us-east-1:123456789012:table/orders";
const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:db/password";
const STREAM: &str = "arn:aws:kinesis:us-east-1:123456789012:stream/clicks";
const ROLE: &str = "arn:aws:iam::123456789012:role/Dev-Role1ABCC5F0";
const QUEUE: &str = "https://sqs.us-east-1.amazonaws.com/123456789012/jobs";
const MANAGED_SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:rds!cluster-1a2b-AbCdEf";
const HOST: &str = "shop.cluster-abcdefgh.us-east-1.rds.amazonaws.com";

fn row(resource_type: &str, id: &str, properties: Value, attributes: Value) -> Value {
    json!({"resourceType": resource_type, "physicalId": id, "properties": properties, "attributes": attributes})
}

fn doc(resources: Value) -> StateDoc {
    StateDoc::parse(json!({"version": 11, "resources": resources}).to_string().as_bytes(), Layout::Regional).unwrap()
}

fn owner() -> StateDoc {
    let plain = |resource_type: &str, id: &str| row(resource_type, id, json!({}), json!({}));
    let with_arn = |resource_type: &str, id: &str, arn: &str| row(resource_type, id, json!({}), json!({"Arn": arn}));
    let replicas = json!({"Replicas": [{"Region": REGION}, {"Region": "eu-west-1"}]});
    doc(json!({
        "Alias": plain("AWS::KMS::Alias", "alias/shop"),
        "Alarm": plain("AWS::CloudWatch::Alarm", "errors"),
        "Carts": plain("AWS::DynamoDB::Table", "Shop-Carts"),
        "Api": plain("AWS::ApiGateway::RestApi", "abcdefghij"),
        "Stage": row("AWS::ApiGateway::Stage", "prod", json!({"RestApiId": "abcdefghij", "StageName": "prod"}), json!({})),
        "Pool": plain("AWS::Cognito::UserPool", "us-east-1_fXRvGnkwZ"),
        "Queue": plain("AWS::SQS::Queue", QUEUE),
        "Balancer": plain("AWS::ElasticLoadBalancingV2::LoadBalancer", "arn:aws:elasticloadbalancing:us-east-1:123456789012:b"),
        "Bucket": plain("AWS::S3::Bucket", "photos"),
        "Bus": plain("AWS::Events::EventBus", "shop"),
        "Db": row("AWS::RDS::DBCluster", "shop", json!({}), json!({"Endpoint.Address": HOST, "MasterUserSecret.SecretArn": MANAGED_SECRET})),
        "Glue": plain("AWS::Glue::Database", "sales"),
        "Images": with_arn("AWS::ECR::Repository", "team/app", "arn:aws:ecr:us-east-1:123456789012:repository/team/app"),
        "Key": with_arn("AWS::KMS::Key", KEY, &format!("arn:aws:kms:us-east-1:123456789012:key/{KEY}")),
        "Logs": plain("AWS::Logs::LogGroup", "/dev/AccessLogs8B620ECA"),
        "Role": plain("AWS::IAM::Role", "Dev-Role1ABCC5F0"),
        "Secret": plain("AWS::SecretsManager::Secret", &format!("{SECRET}-AbCdEf")),
        "Stream": with_arn("AWS::Kinesis::Stream", "clicks", STREAM),
        "Table": row("AWS::DynamoDB::GlobalTable", "orders", replicas, json!({"Arn": TABLE})),
        "Zone": row("AWS::Route53::HostedZone", "Z1", json!({"Name": "Test."}), json!({})),
    }))
}

/// What a neighbour in `region` needs of `owner`. The index has to lead Ebb to such a neighbour.
fn needs_of(owner: &StateDoc, region: &str, neighbour: Value) -> Vec<(String, How)> {
    let (needable, neighbour) = (Needable::from_nodes(&Node::all([("S", owner)]), REGION), doc(neighbour));
    let uses = needable.used_by(&neighbour, region);
    assert!(uses.is_empty() || needable.may_be_among(&StateSummary::from_state(&neighbour, region).uses), "{uses:?}");
    uses.into_iter().map(|(id, found)| (id["S/".len()..].to_owned(), found.how)).collect()
}

fn needs(resource_type: &str, id: &str, properties: Value) -> Vec<(String, How)> {
    needs_of(&owner(), REGION, json!({"It": row(resource_type, id, properties, json!({}))}))
}

fn named_by(properties: Value) -> Vec<(String, How)> {
    needs("AWS::Lambda::Function", "Other", properties)
}

fn policy(resource: &str) -> Value {
    json!({"Statement": [{"Effect": "Allow", "Action": "*", "Resource": resource}]})
}

#[test]
fn a_store_is_found_however_a_property_names_it() {
    for (store, properties) in [
        ("Key", json!({"KmsKeyId": KEY})),
        ("Key", json!({"Any": format!("arn:aws:kms:us-east-1:123456789012:key/{KEY}")})),
        ("Alias", json!({"KmsKeyId": "alias/shop"})),
        ("Alias", json!({"KmsKeyArn": "arn:aws:kms:us-east-1:123456789012:alias/shop"})),
        ("Bucket", json!({"Logging": {"DestinationBucketName": "photos"}})),
        ("Bucket", json!({"Location": "s3://photos/2026/"})),
        ("Bucket", json!({"Origins": [{"DomainName": "photos.s3.us-east-1.amazonaws.com"}]})),
        ("Table", json!({"Environment": {"Variables": {"ORDERS_TABLE": "orders"}}})),
        ("Table", json!({"Environment": [{"Name": "TABLE_NAME", "Value": "orders"}]})),
        ("Table", json!({"EventSourceArn": format!("{TABLE}/stream/2026-01-01T00:00:00.000")})),
        ("Table", json!({"Any": TABLE.replace(REGION, "eu-west-1")})),
        ("Table", json!({"ORDERS": "orders", "Policy": policy(TABLE)})),
        ("Secret", json!({"Password": "{{resolve:secretsmanager:db/password:SecretString:password::}}"})),
        ("Secret", json!({"Password": format!("{{{{resolve:secretsmanager:{SECRET}-AbCdEf:SecretString:password::}}}}")})),
        ("Secret", json!({"ValueFrom": format!("{SECRET}:password::")})),
        ("Db", json!({"Url": format!("postgres://{HOST}:5432/shop")})),
        ("Db", json!({"DBClusterIdentifier": "shop"})),
        ("Images", json!({"Image": "123456789012.dkr.ecr.us-east-1.amazonaws.com/team/app:latest"})),
        ("Logs", json!({"LoggingConfig": {"LogGroup": "/dev/AccessLogs8B620ECA"}})),
    ] {
        assert_eq!(named_by(properties.clone()), [(store.to_owned(), How::Property)], "{properties}");
    }
    // Its id is the stream's ARN.
    let stream_needs = needs("AWS::Kinesis::ResourcePolicy", STREAM, json!({"ResourceArn": STREAM}));
    assert_eq!(stream_needs, [("Stream".to_owned(), How::Property)]);
}

#[test]
fn a_mention_in_a_policy_is_told_from_a_use() {
    for (store, found) in [
        ("Table", needs("AWS::IAM::Policy", "P", json!({"PolicyDocument": policy(&format!("{TABLE}/index/*"))}))),
        ("Secret", needs("AWS::IAM::Role", "R", json!({"Policies": [policy(&format!("{SECRET}-??????"))]}))),
        ("Bucket", needs("AWS::SQS::QueuePolicy", "q", json!({"PolicyDocument": policy("arn:aws:s3:::photos/*")}))),
        ("Bucket", named_by(json!({"PolicyText": policy("arn:aws:s3:::photos").to_string()}))),
    ] {
        assert_eq!(found, [(store.to_owned(), How::Policy)]);
    }
}

#[test]
fn to_watch_or_to_admit_is_no_need() {
    let admitting = json!({"Statement": [{"Effect": "Allow", "Principal": {"AWS": ROLE}, "Action": "*"}]});
    for (named, found) in [
        ("Bucket", needs("AWS::Lambda::Permission", "Allow", json!({"SourceArn": "arn:aws:s3:::photos"}))),
        ("Role", needs("AWS::S3::BucketPolicy", "films", json!({"Bucket": "films", "PolicyDocument": admitting}))),
        ("Role", needs("AWS::IAM::Role", "Other", json!({"AssumeRolePolicyDocument": admitting}))),
        ("Table", needs("AWS::CloudWatch::Alarm", "a", json!({"Dimensions": [{"Name": "TableName", "Value": "orders"}]}))),
        ("Table", needs("AWS::CloudWatch::Dashboard", "d", json!({"DashboardBody": json!([TABLE]).to_string()}))),
        ("Table", needs("AWS::Events::Rule", "r", json!({"EventPattern": {"resources": [TABLE]}}))),
        ("Db", needs("AWS::Synthetics::Canary", "c", json!({"RunConfig": {"EnvironmentVariables": {"HOST": HOST}}}))),
        ("Db", needs("AWS::Cognito::UserPoolClient", "c", json!({"CallbackURLs": [format!("https://{HOST}/in")]}))),
        ("Db", named_by(json!({"Environment": {"Variables": {"ALLOWED_ORIGINS": format!("https://{HOST}")}}}))),
    ] {
        assert_eq!(found, [(named.to_owned(), How::Watches)]);
    }
}

#[test]
fn a_resource_of_any_type_is_found() {
    for (named, properties) in [
        ("Role", json!({"Any": "Dev-Role1ABCC5F0"})),
        ("Role", json!({"Role": ROLE})),
        ("Balancer", json!({"Any": "arn:aws:elasticloadbalancing:us-east-1:123456789012:b"})),
        ("Pool", json!({"Environment": {"Variables": {"AUTH": "us-east-1_fXRvGnkwZ"}}})),
        ("Queue", json!({"Environment": {"Variables": {"JOBS": QUEUE}}})),
        ("Queue", json!({"EventSourceArn": "arn:aws:sqs:us-east-1:123456789012:jobs"})),
        ("Api", json!({"Environment": {"Variables": {"URL": "https://abcdefghij.execute-api.us-east-1.amazonaws.com/"}}})),
        ("Db", json!({"Login": MANAGED_SECRET})),
        ("Table", json!({"Definition": r#"{"Parameters": {"TableName": "orders"}}"#})),
        ("Table", json!({"Name": "/shop/table-name", "Value": "orders"})),
        ("Queue", json!({"Environment": {"Variables": {"CALLBACK_URL": QUEUE}}})),
        ("Carts", json!({"Environment": {"Variables": {"DB": "Shop-Carts"}}})),
        ("Alarm", json!({"AlarmConfiguration": {"Alarms": [{"Name": "errors"}]}})),
        // A secret beside it hides nothing.
        ("Table", json!({"Definition": format!("*** {TABLE}")})),
        ("Table", json!({"Definition": r#"{"From": "orders"}"#, "Policy": policy(TABLE)})),
    ] {
        assert_eq!(named_by(properties.clone()), [(named.to_owned(), How::Property)], "{properties}");
    }
}

#[test]
fn an_id_within_a_parent_counts_only_beside_that() {
    assert_eq!(named_by(json!({"Stage": "prod"})), []);
    assert_eq!(named_by(json!({"Stage": "prod", "RestApiId": "zyxwvutsrq"})), []);
    let both = [("Api".to_owned(), How::Property), ("Stage".to_owned(), How::Property)];
    assert_eq!(named_by(json!({"Stage": "prod", "RestApiId": "abcdefghij"})), both);
}

#[test]
fn an_output_that_a_neighbour_reads_is_evidence_for_a_name() {
    let needable = Needable::from_nodes(&Node::all([("S", &owner())]), REGION);
    for (source, expected) in [("S", &["S/Table"][..]), ("Other", &[])] {
        let resources = json!({"It": row("AWS::Lambda::Function", "F", json!({"ORDERS": "orders"}), json!({}))});
        let reads = json!([{"sourceStack": source, "sourceRegion": REGION, "outputName": "Orders"}]);
        let state = json!({"version": 11, "resources": resources, "outputReads": reads}).to_string();
        let neighbour = StateDoc::parse(state.as_bytes(), Layout::Regional).unwrap();
        assert_eq!(Vec::from_iter(needable.used_by(&neighbour, REGION).into_keys()), expected);
        assert_eq!(needable.is_read_by(&StateSummary::from_state(&neighbour, REGION).output_reads), source == "S");
    }
}

#[test]
fn an_arn_names_a_resource_without_attributes_only_in_its_account() {
    let owner = doc(json!({"Table": row("AWS::DynamoDB::Table", "orders", json!({}), json!({}))}));
    for (account, count) in [("123456789012", 1), ("210987654321", 0)] {
        let mut needable = Needable::from_nodes(&Node::all([("S", &owner)]), REGION);
        needable.set_account(account);
        let neighbour = doc(json!({"It": row("AWS::Lambda::Function", "F", json!({"Any": TABLE}), json!({}))}));
        assert_eq!(needable.used_by(&neighbour, REGION).len(), count);
    }
}

#[test]
fn a_like_name_is_no_use() {
    for properties in [
        json!({"Team": "orders", "Album": "photos", "TableName": "orders-eu", "Bucket": "photos-2"}),
        json!({"Any": [TABLE.replace("123456789012", "210987654321"), TABLE.replace(REGION, "us-west-2"), format!("{TABLE}2")]}),
        json!({"Image": "123456789012.dkr.ecr.us-east-1.amazonaws.com/team/app/base:1"}),
        // Another copy of the installation.
        json!({"LogGroup": "/prod/AccessLogs8B620ECA"}),
        json!({"Description": TABLE, "Tags": [{"Key": "table", "Value": "orders"}]}),
    ] {
        assert_eq!(named_by(properties.clone()), [], "{properties}");
    }
    let function = || json!({"It": row("AWS::Lambda::Function", "F", json!({"TABLE": "orders"}), json!({}))});
    assert_eq!(needs_of(&owner(), "us-west-2", function()), []);
    assert_eq!(needs("AWS::Timestream::Table", "db|orders", json!({"TableName": "orders"})), []);
    assert_eq!(needs("AWS::S3::Bucket", "photos", json!({"BucketName": "photos"})), [], "it is shared");
}

#[test]
fn contents_are_found_in_their_container() {
    for (container, found) in [
        ("Zone", needs("AWS::Route53::RecordSet", "a.test", json!({"HostedZoneId": "/hostedzone/Z1"}))),
        ("Zone", needs("AWS::Route53::RecordSet", "Z1|a.test.|A", json!({"HostedZoneName": "test."}))),
        ("Zone", needs("AWS::Route53::RecordSetGroup", "Z1|Records", json!({}))),
        ("Zone", needs("AWS::Route53::RecordSetGroup", "imported", json!({"RecordSets": [{"HostedZoneId": "Z1"}]}))),
        ("Zone", needs("AWS::Route53::RecordSetGroup", "imported", json!({"HostedZoneName": "test."}))),
        ("Zone", needs("Custom::CrossAccountZoneDelegation", "d", json!({"ParentZoneName": "test"}))),
        ("Bus", needs("AWS::Events::Rule", "r", json!({"EventBusName": "shop"}))),
        ("Bus", needs("AWS::Events::Rule", "r", json!({"EventBusName": "arn:aws:events:us-east-1:123456789012:event-bus/shop"}))),
        ("Glue", needs("AWS::Glue::Table", "sales|items", json!({"DatabaseName": "sales"}))),
    ] {
        assert_eq!(found, [(container.to_owned(), How::Contents)]);
    }
    assert_eq!(needs("AWS::Events::Rule", "r", json!({"Name": "shop"})), []);
    assert_eq!(needs("AWS::Route53::RecordSet", "Z2|a.test.|A", json!({"HostedZoneId": "Z2"})), []);
    assert_eq!(needs("AWS::Route53::RecordSet", "Z2|a.test.|A", json!({"HostedZoneName": "test."})), []);
    let copy = json!({
        "Zone": row("AWS::Route53::HostedZone", "Z2", json!({"Name": "test."}), json!({})),
        "Records": row("AWS::Route53::RecordSetGroup", "imported", json!({"HostedZoneName": "test."}), json!({})),
    });
    assert_eq!(needs_of(&owner(), REGION, copy), [], "another copy of the app means its own zone");
    assert_eq!(needs("AWS::IAM::Policy", "P", json!({"Roles": ["Dev-Role1ABCC5F0"]})), [("Role".to_owned(), How::Property)]);
}

#[test]
fn notifications_are_shared_if_the_handler_would_remove_those_of_the_neighbour() {
    let helper = |bucket: &str, is_managed: bool| {
        row("Custom::S3BucketNotifications", "n", json!({"BucketName": bucket, "Managed": is_managed}), json!({}))
    };
    for (is_managed, logical_id, bucket, is_shared) in [
        (false, "Own", "photos", true),
        (false, "Other", "photos", false),
        (true, "Other", "photos", true),
        (true, "Own", "films", false),
    ] {
        let found =
            needs_of(&doc(json!({"Own": helper("photos", is_managed)})), REGION, json!({logical_id: helper(bucket, false)}));
        assert_eq!(found, Vec::from_iter(is_shared.then(|| ("Own".to_owned(), How::Notifications))), "{is_managed} {logical_id}");
    }
}

#[test]
fn a_key_of_s3_is_found_by_arn_id_and_alias() {
    let needable = Needable::from_nodes(&Node::all([("S", &owner())]), REGION);
    let keys = |key: &str, region: &str| Vec::from_iter(needable.keys(key, region));
    assert_eq!(keys(&format!("arn:aws:kms:us-east-1:123456789012:key/{KEY}"), "eu-west-1"), ["S/Key"]);
    assert_eq!(keys(KEY, REGION), ["S/Key"]);
    assert_eq!(keys("alias/shop", REGION), ["S/Alias"]);
    assert_eq!(keys("alias/shop", "eu-west-1"), [""; 0]);
}

#[test]
fn a_neighbour_can_name_a_resource_in_every_spelling_that_aws_accepts() {
    let named = |properties: Value| Vec::from_iter(needs("AWS::Lambda::Function", "f", properties).into_iter().map(|(id, _)| id));
    assert_eq!(named(json!({"Role": ROLE.to_lowercase()})), ["Role"]);
    assert_eq!(named(json!({"Environment": {"Variables": {"TABLE_ARN": TABLE}}})), ["Table"]);
    assert_eq!(named(json!({"Environment": {"Variables": {"TABLE_ARN": TABLE.replace("orders", "Orders")}}})), [""; 0]);
}
