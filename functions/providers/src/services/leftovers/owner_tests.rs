//! When CloudFormation owns a leftover, and how Ebb reads the tags of one without a recorded ARN.

use ebb_engine::stored::list::Entry;
use ebb_model::cdkd::cloudformation_id::fingerprint;
use ebb_model::{Code, Instant};
use serde_json::json;

use crate::testing::{Bench, Script};

const STACK: &[&str] = &["DescribeStackResources", "PhysicalResourceId="];

fn in_no_stack() -> Script {
    Script::new().query_error(STACK, "ValidationError", "Stack for it does not exist")
}

#[tokio::test]
async fn only_a_settled_resource_of_the_same_type_belongs_to_cloudformation() {
    let (table, stage) = ("AWS::DynamoDB::Table", "AWS::ApiGateway::Stage");
    for (own, found, id, status, is_owned) in [
        (table, table, "orders", "IMPORT_COMPLETE", true),
        (table, "AWS::DynamoDB::GlobalTable", "orders", "UPDATE_COMPLETE", true),
        (table, table, "orders", "UPDATE_ROLLBACK_FAILED", true),
        (table, table, "orders", "IMPORT_IN_PROGRESS", false),
        (table, table, "orders", "CREATE_FAILED", false),
        (table, "AWS::ECR::Repository", "orders", "CREATE_COMPLETE", false),
        // The answer has only the first 100 resources of the stack.
        (table, table, "another", "CREATE_COMPLETE", false),
        // Every API can have a stage of this name.
        (stage, stage, "orders", "CREATE_COMPLETE", false),
    ] {
        let answer = format!(
            "<StackResources><member><StackName>Prod</StackName><ResourceType>{found}</ResourceType>\
             <PhysicalResourceId>{id}</PhysicalResourceId><ResourceStatus>{status}</ResourceStatus></member></StackResources>"
        );
        let script = Script::new().query(STACK, "DescribeStackResources", &answer);
        let standing = Bench::new(own, "orders", json!({})).standing(&script).await.unwrap();
        assert_eq!((standing.claim.is_some(), standing.is_in_cloudformation), (true, is_owned), "{found} {id} {status}");
    }
}

/// An answer with these types and physical IDs.
fn stack_of(resources: &[(&str, &str)]) -> String {
    let member = |(resource_type, id): &(&str, &str)| {
        format!(
            "<member><StackName>Prod</StackName><StackId>id-of-prod</StackId><ResourceType>{resource_type}</ResourceType>\
             <LogicalResourceId>Any</LogicalResourceId>\
             <PhysicalResourceId>{id}</PhysicalResourceId><ResourceStatus>CREATE_COMPLETE</ResourceStatus></member>"
        )
    };
    format!("<StackResources>{}</StackResources>", String::from_iter(resources.iter().map(member)))
}

#[tokio::test]
async fn a_namesake_in_the_same_stack_does_not_hide_the_data() {
    for name in [
        "Cognito::UserPool",
        "DynamoDB::GlobalTable",
        "ECR::Repository",
        "EFS::FileSystem",
        "KMS::Key",
        "Logs::LogGroup",
        "RDS::DBCluster",
        "RDS::DBInstance",
        "S3::Bucket",
        "SecretsManager::Secret",
    ] {
        let name = format!("AWS::{name}");
        let answer = stack_of(&[("Custom::Seed", "orders"), (&name, "orders")]);
        let script = Script::new().query(STACK, "DescribeStackResources", &answer);
        assert!(Bench::new(&name, "orders", json!({})).standing(&script).await.unwrap().is_in_cloudformation, "{name}");
    }
}

#[tokio::test]
async fn the_logical_id_finds_data_behind_the_first_hundred_resources() {
    let table = "AWS::DynamoDB::Table";
    for (found, is_owned) in [(vec![(table, "orders")], true), (vec![(table, "another")], false), (vec![], false)] {
        let script = Script::new().query(STACK, "DescribeStackResources", &stack_of(&[("AWS::IAM::Role", "role"); 100])).query(
            &["StackName=id-of-prod", "LogicalResourceId="],
            "DescribeStackResources",
            &stack_of(&found),
        );
        let standing = Bench::new(table, "orders", json!({})).standing(&script).await.unwrap();
        assert_eq!((standing.claim.is_some(), standing.is_in_cloudformation), (true, is_owned), "{found:?}");
    }
}

/// The fields are those of https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_Stack.html
#[tokio::test]
async fn a_tree_has_its_root_and_the_siblings_that_answer() {
    let (queue, nested) = ("AWS::SQS::Queue", "AWS::CloudFormation::Stack");
    let root = stack_of(&[(queue, "of-root"), (nested, "left"), (nested, "right")]);
    for has_answer in [true, false] {
        let script = Script::new()
            .query(
                &["Action=DescribeStacks&", "StackName=left"],
                "DescribeStacks",
                "<Stacks><member><RootId>root</RootId></member></Stacks>",
            )
            .query(&["StackName=root"], "DescribeStackResources", &root);
        let script = match has_answer {
            true => script.query(&["StackName=right"], "DescribeStackResources", &stack_of(&[(queue, "of-right")])),
            false => script.query_error(&["StackName=right"], "AccessDenied", "no"),
        };
        let script = script.query(&["StackName=left"], "DescribeStackResources", &stack_of(&[(queue, "of-left")]));
        let tree = Bench::new(queue, "any", json!({})).tree("left", &script).await;
        let owned = ["of-root", "of-left", "of-right"].map(|id| tree.stack_fingerprints.contains(&fingerprint(queue, "Any", id)));
        assert_eq!((owned, tree.is_stack_cut_off), ([true, true, has_answer], !has_answer));
    }
}

#[tokio::test]
async fn a_deleted_stack_tells_when_it_has_retained_the_same_resource() {
    for (found, status, expected) in [
        ("AWS::EC2::VPC", "DELETE_SKIPPED", Some(Instant::from_secs(86_400))),
        ("AWS::EC2::VPC", "DELETE_COMPLETE", None),
        ("Custom::Lookup", "DELETE_SKIPPED", None),
    ] {
        let answer = format!(
            "<StackResources><member><ResourceType>{found}</ResourceType><PhysicalResourceId>vpc-1</PhysicalResourceId>\
             <ResourceStatus>{status}</ResourceStatus><Timestamp>1970-01-02T00:00:00Z</Timestamp></member></StackResources>"
        );
        let script = Script::new().query(STACK, "DescribeStackResources", &answer).json(&["GetResources"], 200, json!({}));
        let standing = Bench::new("AWS::EC2::VPC", "vpc-1", json!({})).standing(&script).await.unwrap();
        assert_eq!((standing.claim, standing.let_go_at), (None, expected), "{found} {status}");
    }
}

/// The forms of the ARNs are those of AWS's Service Authorization Reference.
#[tokio::test]
async fn the_tags_of_a_network_are_read_by_the_arn_that_its_id_gives() {
    for (resource_type, id, arn) in [
        ("AWS::EC2::VPC", "vpc-1", "ec2:us-east-1:123456789012:vpc/vpc-1"),
        ("AWS::EC2::Subnet", "subnet-1", "ec2:us-east-1:123456789012:subnet/subnet-1"),
        ("AWS::EC2::SecurityGroup", "sg-1", "ec2:us-east-1:123456789012:security-group/sg-1"),
        ("AWS::EC2::RouteTable", "rtb-1", "ec2:us-east-1:123456789012:route-table/rtb-1"),
        ("AWS::RDS::DBSubnetGroup", "db-subnets", "rds:us-east-1:123456789012:subgrp:db-subnets"),
    ] {
        let tags = json!({"ResourceTagMappingList": [{"Tags": [{"Key": "ebb:protect", "Value": "true"}]}]});
        let script = in_no_stack().json(&["GetResources", &format!("\"arn:aws:{arn}\"")], 200, tags);
        let standing = Bench::new(resource_type, id, json!({})).standing(&script).await.unwrap();
        assert!(standing.tags.contains_key("ebb:protect"), "{resource_type}");
    }
}

#[tokio::test]
async fn a_leftover_whose_tags_cannot_be_read_stays_until_it_is_confirmed() {
    let resource_type = "AWS::ElastiCache::SubnetGroup";
    let entry = json!({"kind": "retained", "id": "S/R", "type": resource_type, "physicalId": "cache", "why": "", "leftAt": 1, "runId": "r"});
    let mut bench = Bench::new(resource_type, "cache", json!({}));
    bench.resource.remnant = serde_json::from_value::<Entry>(entry).unwrap().row().remnant;
    let refusal = bench.standing(&in_no_stack()).await.unwrap_err();
    assert!(refusal.reason == Code::MissingAddress && refusal.message.contains("name it in confirmResources"), "{refusal}");
    bench.run.confirm_resources = vec![format!("{}/{}", bench.resource.stack, bench.resource.logical_id)];
    assert_eq!(bench.standing(&in_no_stack()).await.unwrap().claim, None);
}

#[tokio::test]
async fn a_table_of_s3_tables_is_looked_up_by_its_arn() {
    let (name, arn) = ("AWS::S3Tables::Table", "arn:aws:s3tables:us-east-1:123456789012:bucket/lake/table/0a1b");
    let mut bench = Bench::new(name, "arn:aws:s3tables:us-east-1:123456789012:bucket/lake|shop|orders", json!({}));
    bench.resource.attributes.insert("TableARN".into(), arn.into());
    let script =
        Script::new().query(&["DescribeStackResources", "table%2F0a1b"], "DescribeStackResources", &stack_of(&[(name, arn)]));
    assert!(bench.standing(&script).await.unwrap().is_in_cloudformation);
}
