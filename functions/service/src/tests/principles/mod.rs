//! Data that stays for a choice or a grant, and its keys, where no plain property of the data shows the tie. The properties are those
//! that aws-cdk-lib 2.278 synthesizes, or those of CloudFormation's schemas.

mod admitted;
mod contents;
mod doubts;
mod grants;
mod inline;
mod items;
mod logins;
mod order;
mod other_histories;
mod replicas;
mod retained_buckets;
mod taken_over;
mod writers;

use ebb_engine::{RunRecord, Status};
use ebb_model::{Run, RunResult};
use serde_json::{Value, json};

use super::scene::{REGION, deploy, row, run_of, tear_down};
use crate::testing::{Fixture, run};

const NOTHING: [&str; 0] = [];

/// A bucket with the stack `S`.
fn with_stack(resources: Value) -> Fixture {
    let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
    deploy(&fixture, "S", resources);
    fixture
}

fn with(mut row: Value, field: &str, value: Value) -> Value {
    row[field] = value;
    row
}

/// An inline policy of the role `prod`.
fn grant(arn: &str) -> Value {
    let document = json!({"Statement": [{"Effect": "Allow", "Action": "*", "Resource": arn}]});
    row("AWS::IAM::Policy", "Grant", json!({"Roles": ["prod"], "PolicyDocument": document}), &[])
}

fn not_deleted(record: &RunRecord) -> Vec<String> {
    let left = record.in_stack("S").filter(|(_, row)| row.status != Status::Deleted);
    left.map(|(id, _)| id.split('@').next().unwrap().to_owned()).collect()
}

/// Deletes the stack `S` with these `retainResources`, and returns the logical IDs of what stays in AWS.
async fn left_by_teardown(fixture: &Fixture, saved: &[&str]) -> Vec<String> {
    let retain_resources = saved.iter().map(|id| (*id).to_owned()).collect();
    let record = tear_down(fixture, Run { retain_resources, ..run_of("S") }, &[]).await;
    assert_eq!(record.ended.as_ref().unwrap().result, RunResult::Deleted, "{:?}", record.ended);
    not_deleted(&record)
}

/// The same for a delete of its leftovers with all options.
async fn left_by_tidy(fixture: &Fixture) -> Vec<String> {
    let options = json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true});
    let record = tear_down(fixture, run("S", REGION, options), &[]).await;
    assert_eq!(record.ended.as_ref().unwrap().result, RunResult::LeftoversDeleted, "{:?}", record.ended);
    not_deleted(&record)
}

async fn dismiss(fixture: &Fixture, logical_id: &str) {
    let clock = &*fixture.deps.services.clock;
    let key = run_of("S").key();
    ebb_store::leftovers::dismiss(&fixture.bucket.memory, clock, &key, |entry| entry.origin().1 == logical_id).await.unwrap();
}
