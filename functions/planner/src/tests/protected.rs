use serde_json::{Value, json};

use crate::handle;
use crate::testing::Fixture;

fn state(resource_type: &str, tags: Value, termination_protection: bool) -> String {
    let row = json!({"resourceType": resource_type, "physicalId": "it", "properties": {"Tags": tags}});
    json!({"version": 16, "resources": {"It": row}, "terminationProtection": termination_protection}).to_string()
}

#[tokio::test(start_paused = true)]
async fn the_answer_names_what_protects_each_stack_and_what_no_longer_does() {
    let fixture = Fixture::with(&[("EBB_DENY_STACKS", "Staging*,Prd*"), ("EBB_DENY_TYPES", "RDS")]);
    let queue = |tags| state("AWS::SQS::Queue", tags, false);
    for (stack, state) in [
        ("Broken", "{".to_owned()),
        ("Database", state("AWS::RDS::DBCluster", json!({}), false)),
        ("Free", queue(json!({"ebb:protect": "false"}))),
        ("Kept", queue(json!({}))),
        ("Live", queue(json!({"env": "prod"}))),
        ("Marked", state("AWS::SQS::Queue", json!({}), true)),
        ("Parent", queue(json!({}))),
        ("Parent~Child", queue(json!({"Ebb:Protect": "true"}))),
        ("ProdDb", queue(json!({}))),
        ("Staging", queue(json!({}))),
    ] {
        fixture.put(&format!("cdkd/{stack}/us-east-1/state.json"), &state);
    }
    fixture.put("ebb/kept/cdkd/Kept/us-east-1.json", r#"{"until": "2099-01-31"}"#);
    let before = json!({"DenyStacks": "Prod*,Staging*", "ProtectTag": "env=prod", "AllowStacks": "*", "StateBucket": ""});
    let request = serde_json::from_value(json!({"action": "protected", "before": before})).unwrap();
    let answer = handle(request, &fixture.deps).await.unwrap();
    let stacks =
        answer["stacks"].as_array().unwrap().iter().map(|of| json!([of["stack"], of["protectedBy"], of["noLongerProtectedBy"]]));
    let expected = json!([
        ["Broken", "a state that Ebb cannot read", null],
        ["Database", "DenyTypes (AWS::RDS::DBCluster)", null],
        ["Free", null, null],
        ["Kept", "a keep, until its date", null],
        ["Live", null, "the tag env=prod"],
        ["Marked", "terminationProtection", null],
        ["Parent", "the tag Ebb:Protect", null],
        ["ProdDb", null, "DenyStacks"],
        ["Staging", "DenyStacks", null],
    ]);
    assert_eq!(Value::from_iter(stacks), expected);
    let warnings = json!([
        "DenyStacks: Prd* matches none of today's stacks",
        "DenyTypes: RDS matches no resource type that Ebb knows. Ebb reads it as AWS::RDS::*: write that",
    ]);
    assert_eq!(answer["warnings"], warnings);
}
