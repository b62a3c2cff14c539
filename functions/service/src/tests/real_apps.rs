//! Tears down every app of `tests/states/real`, all from one bucket.

use std::fs;
use std::path::Path;

use ebb_model::{Code, Run, RunResult};
use serde_json::Value;

use super::scene::{REGION, run_of, tear_down};
use crate::testing::Fixture;

/// Returns the names of the stacks that are not nested.
fn deploy_all(fixture: &Fixture) -> Vec<String> {
    let apps = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/states/real")).unwrap();
    let mut stacks = Vec::new();
    for file in apps.flat_map(|app| fs::read_dir(app.unwrap().path()).unwrap()) {
        let body = fs::read_to_string(file.unwrap().path()).unwrap();
        let stack = serde_json::from_str::<Value>(&body).unwrap()["stackName"].as_str().unwrap().to_owned();
        fixture.put(&format!("cdkd/{stack}/{REGION}/state.json"), &body);
        stacks.extend((!stack.contains('~')).then_some(stack));
    }
    stacks.sort();
    stacks
}

#[tokio::test(start_paused = true)]
async fn each_stack_goes_in_one_pass_among_all_the_others() {
    let fixture = Fixture::new();
    // Within their apps, others import from these or need them.
    let last = ["CdkdDataStack", "CdkdNetworkStack", "PhandlerPlat", "Plat", "PssmPlat"];
    let mut stacks = deploy_all(&fixture);
    stacks.sort_by_key(|stack| last.contains(&stack.as_str()));
    let mut left = Vec::new();
    let mut beyond_policy = Vec::new();
    for stack in stacks {
        let record = tear_down(&fixture, Run { account: "000000000000".into(), ..run_of(&stack) }, &[]).await;
        for (id, row) in &record.resources {
            if row.is_retained() && row.reason != Some(Code::Retained.into()) {
                beyond_policy.push(id.clone());
            }
        }
        let result = record.ended.as_ref().unwrap().result;
        if result != RunResult::Deleted {
            left.push(format!("{stack}: {result}"));
        }
    }
    // These retain a database and a domain of OpenSearch, which hold their networks.
    assert_eq!(left, ["Pretaindb: Partial", "Psearch: Partial"]);
    // The keys and the password of data that stays. No grant among these stacks retains anything.
    assert_eq!(
        beyond_policy,
        ["OwnKeylogs/K485CC42E", "OwnRds/K485CC42E", "Pretaindb/DbSecretAttachment7AED447C", "Pretaindb/DbSecretCF6D79B0"]
    );
}
