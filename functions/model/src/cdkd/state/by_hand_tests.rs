//! Protection that a person has written into a state.

use serde_json::json;

use super::{Layout, Policy, StateDoc};

#[test]
fn termination_protection_is_on_unless_it_says_that_it_is_off() {
    let protects = |member: &str| {
        let state = format!(r#"{{"resources": {{}}, {member}}}"#);
        StateDoc::parse(state.as_bytes(), Layout::Regional).unwrap().has_termination_protection()
    };
    for value in ["true", r#""true""#, r#""True""#, r#""yes""#, "1", r#""""#, "{}"] {
        assert!(protects(&format!(r#""terminationProtection": {value}"#)), "{value}");
    }
    for value in ["false", r#""false""#, r#"" False""#, "null"] {
        assert!(!protects(&format!(r#""terminationProtection": {value}"#)), "{value}");
    }
    assert!(protects(r#""terminationProtection": false, "TerminationProtection": true"#));
    assert!(!protects(r#""stackName": "terminationProtection""#));
}

#[test]
fn a_deletion_policy_in_the_spelling_of_a_template_retains() {
    let row = json!({"resourceType": "AWS::SQS::Queue", "physicalId": "q", "properties": {}, "DeletionPolicy": "Retain"});
    let state = StateDoc::parse(json!({"resources": {"Queue": row}}).to_string().as_bytes(), Layout::Regional).unwrap();
    assert_eq!(state.row("Queue").unwrap().policy(), Policy::Retain);
}
