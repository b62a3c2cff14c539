//! A sweep orders stacks by what their rollback journals need, as it does by their states.

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{table, topic};
use serde_json::json;

#[test]
fn a_sweep_deletes_a_stack_only_after_the_failed_one_that_needs_it() {
    for (failed, is_chosen) in [("Preview2", true), ("Staging", false)] {
        let (mut story, news, orders) = (Story::default(), topic("News"), table("Orders"));
        story.deploy("Preview1", &[&news, &orders]);
        let create = json!({
            "logicalId": "Server", "changeType": "CREATE", "resourceType": "AWS::EC2::Instance", "physicalId": "i-0a1b2c3d4e5f60001",
            "physicalIdRecoveredFromError": true, "attemptedProperties": {"UserData": orders.arn()},
        });
        let journal = json!({"journalVersion": 1, "segments": [{"timestamp": story.now(), "failedOperations": [create]}]});
        story.put_object(&format!("cdkd/{failed}/us-east-1/rollback-journal.json"), &journal);
        story.pass_days(1);
        story.sweep(json!({"select": {"names": ["Preview*"]}}));
        if is_chosen { story.is_gone(&[&news, &orders]) } else { story.stays(&[&news, &orders]) }
    }
}
