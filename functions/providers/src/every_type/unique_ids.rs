//! Where cdkd has recorded a unique ID, Ebb compares it before it changes anything.

use ebb_catalog::{Method, registry, unique_ids};
use ebb_model::{Code, Instant, Progress, ProvisionedBy, Reason};
use serde_json::{Value, json};

use super::{Sample, bench};
use crate::testing::{Bench, Script};

const ID: &str = "id-1";
const TIME: &str = "2025-11-21T03:04:05Z";
const SECONDS: f64 = 1_763_694_245.678;
const LOG_GROUP: &str = "arn:aws:logs:us-east-1:123456789012:log-group:thing-1";

/// A resource whose state a later deployment has written, so that no date tells it from a namesake.
fn recorded(name: &str, id: Value) -> Bench {
    let mut bench = match ebb_catalog::find(name).method {
        Method::Provider => bench(Sample::for_type(name)),
        _ => {
            let mut bench = Bench::new(name, "thing-1", json!({}));
            bench.resource.provisioned_by = ProvisionedBy::CloudControl;
            bench
        }
    };
    if name == "AWS::S3Tables::Table" {
        bench.resource.physical_id = "arn:aws:s3tables:us-east-1:123456789012:bucket/lake|sales|thing".into();
    }
    bench.deployed_at = Instant::from_millis(1_764_500_000_000);
    bench.resource.attributes.insert(unique_ids::attribute(name).unwrap().into(), id);
    bench
}

fn with_model(model: &Value) -> Script {
    Script::answers_nothing()
        .answering("GetResource", json!({"ResourceDescription": {"Properties": model.to_string()}}))
        .answering("DeleteResource", json!({"ProgressEvent": {"RequestToken": "t", "OperationStatus": "SUCCESS"}}))
}

/// An AWS in which the resource exists, and its unique ID as cdkd records it. The members are those of botocore's models.
fn live(name: &str, attribute: &str) -> (Script, String) {
    let answers = |operation: &str, body: String| Script::answers_nothing().answering(operation, body);
    let iam = |noun: &str| answers(&format!("Get{noun}"), format!("<{noun}><{attribute}>{ID}</{attribute}></{noun}>"));
    let listed = |list: &str, item: &str, name: &str, id: &str| {
        answers(
            &format!("Describe{list}"),
            format!("<{list}><{item}><{name}>thing-1</{name}><{id}>{ID}</{id}></{item}></{list}>"),
        )
    };
    let timed = |operation: &str, body: Value| (answers(operation, body.to_string()), TIME.to_owned());
    let script = match name.rsplit_once("::").unwrap() {
        _ if ebb_catalog::find(name).method == Method::CloudControl => with_model(&json!({attribute: ID})),
        ("AWS::DynamoDB", _) => answers("DescribeTable", json!({"Table": {"TableId": ID}}).to_string()),
        ("AWS::IAM", "ManagedPolicy") => iam("Policy"),
        ("AWS::IAM", noun) => iam(noun),
        (_, "AutoScalingGroup") => listed("AutoScalingGroups", "member", "AutoScalingGroupName", "AutoScalingGroupARN"),
        (_, "DBCluster") => listed("DBClusters", "DBCluster", "DBClusterIdentifier", "DbClusterResourceId"),
        (_, "DBInstance") => listed("DBInstances", "DBInstance", "DBInstanceIdentifier", attribute),
        (_, "DBProxy") => listed("DBProxies", "member", "DBProxyName", attribute),
        (_, "DBProxyEndpoint") => listed("DBProxyEndpoints", "member", "DBProxyEndpointName", attribute),
        ("AWS::Redshift", "Cluster") => listed("Clusters", "Cluster", "ClusterIdentifier", attribute),
        ("AWS::S3Tables", "Table") => answers("GetTable", json!({"tableARN": ID}).to_string()),
        (_, "Repository") => return timed("DescribeRepositories", json!({"repositories": [{"createdAt": SECONDS}]})),
        (_, "Schedule") => return timed("GetSchedule", json!({"CreationDate": SECONDS})),
        (_, "StateMachine") => return timed("DescribeStateMachine", json!({"creationDate": SECONDS})),
        (_, "VectorBucket") => return timed("GetVectorBucket", json!({"vectorBucket": {"creationTime": SECONDS}})),
        (_, "LogGroup") => {
            let group = json!({"logGroupName": "thing-1", "logGroupArn": LOG_GROUP, "creationTime": 1});
            return (answers("DescribeLogGroups", json!({"logGroups": [group]}).to_string()), format!("{LOG_GROUP}@1"));
        }
        _ => panic!("{name}: give it a `current` function that reads {attribute}, and its answer here"),
    };
    (script, ID.to_owned())
}

async fn refusal(bench: &mut Bench, script: &Script) -> Option<Reason> {
    bench.delete(script).await.err().map(|error| error.reason)
}

#[tokio::test(start_paused = true)]
async fn every_recorded_unique_id_is_compared() {
    // Ebb refuses these types before it reads anything.
    let deleted = unique_ids::all().filter(|(name, _)| ebb_catalog::refusals::find(name, &serde_json::Map::new()).is_none());
    let mut wrong = Vec::new();
    for (name, attribute) in deleted {
        let (script, own) = live(name, attribute);
        let of_namesake = refusal(&mut recorded(name, json!(own.replace('1', "0").replace("-00-", "-10-"))), &script).await;
        let has_changed = !script.changes().is_empty();
        let of_own = refusal(&mut recorded(name, json!(own)), &script).await;
        let is_mistaken = of_own.as_ref().is_some_and(|reason| *reason == Code::CreatedAgain || *reason == Code::Unproven);
        if of_namesake != Some(Code::CreatedAgain.into()) || has_changed || is_mistaken {
            wrong.push(format!("{name}: {of_namesake:?} {of_own:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[tokio::test]
async fn a_time_is_the_same_in_each_form_that_cdkd_records() {
    for form in [json!(TIME), json!("2025-11-21T04:04:05.678+01:00"), json!(SECONDS), json!("1763694245678")] {
        let script = with_model(&json!({"CreationTime": "2025-11-21T03:04:05.678Z"}));
        assert_eq!(recorded("AWS::Pipes::Pipe", form.clone()).delete(&script).await, Ok(Progress::DELETED), "{form}");
    }
    let script = with_model(&json!({"CreatedAt": SECONDS}));
    let earlier = refusal(&mut recorded("AWS::ECS::Daemon", json!(SECONDS - 60.0)), &script).await;
    assert_eq!(earlier, Some(Code::CreatedAgain.into()));
}

#[tokio::test]
async fn an_answer_without_the_id_stops_the_delete_until_it_is_confirmed() {
    for model in [json!({}), json!({"CreationTime": ""}), json!({"CreationTime": "last Friday"})] {
        let (mut pipe, script) = (recorded("AWS::Pipes::Pipe", json!(TIME)), with_model(&model));
        assert_eq!((refusal(&mut pipe, &script).await, script.changes().len()), (Some(Code::Unproven.into()), 0), "{model}");
        pipe.run.confirm_resources = ["Logical".to_owned()].into();
        assert_eq!(pipe.delete(&script).await, Ok(Progress::DELETED), "{model}");
    }
}

#[tokio::test]
async fn a_record_without_a_usable_id_needs_no_read() {
    assert_eq!(registry::find("AWS::EC2::KeyPair").unwrap().created, None);
    for id in [json!(null), json!(""), json!("***")] {
        let answer = recorded("AWS::EC2::KeyPair", id).next(Script::new().cloud_control_deletes()).await;
        assert_eq!(answer, Ok(Progress::DELETED));
    }
}
