use super::*;

pub(super) fn configured(variable: &str, value: &str) -> Fixture {
    let mut fixture = Fixture::new();
    let vars = [("EBB_APP", "ebb"), (variable, value)];
    let var = |name: &str| vars.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned());
    fixture.deps.guardrails = ebb_engine::Guardrails::from_vars(var).unwrap();
    fixture
}

#[tokio::test(start_paused = true)]
async fn the_list_knows_the_tags_that_a_teardown_knows() {
    let fixture = configured("EBB_PROTECT_TAG", "env=prod");
    fixture.stack("Typed", &json!([{"Key": "Ebb:Protect ", "Value": "true"}]));
    fixture.stack("Live", &json!([{"Key": "env", "Value": "Prod"}]));
    fixture.stack("Trial", &json!([{"Key": "env", "Value": "dev"}]));
    let page = fixture.call(json!({"action": "stacks"}), json!({})).await;
    assert!(page.contains("By the tag Ebb:Protect") && page.contains("By the tag env=prod"), "{page}");
    assert_eq!(page.matches("Is protected").count(), 2);
}

#[tokio::test(start_paused = true)]
async fn the_plan_does_not_offer_a_denied_option() {
    let fixture = configured("EBB_DENY_OPTIONS", "deleteData");
    fixture.stack("Shop", &json!([]));
    let guarded = json!([{"id": "Shop/Photos", "code": "DataGuard", "reason": "it has objects"}]);
    *fixture.machines.plan.lock().unwrap() =
        json!({"result": "DryRun", "message": "", "plan": {"id": super::PLAN, "resources": 3, "guarded": guarded}});
    let page = fixture.call(stack("askTeardown", "Shop"), json!({})).await;
    assert!(page.contains("DenyOptions forbids deleteData") && !page.contains(r#"value="delete""#), "{page}");
    let [teardown] = &actions(&page)[..] else { panic!("{page}") };
    fixture.call(teardown.clone(), json!({"confirm": "Shop", "guarded": "delete"})).await;
    assert_eq!(fixture.machines.calls.lock().unwrap().len(), 1, "only the dry run has started");
    assert!(fixture.call(teardown.clone(), json!({"confirm": "Shop", "guarded": "keep"})).await.contains("has started"));
}

#[tokio::test(start_paused = true)]
async fn a_stack_with_a_resource_that_ebb_needs_is_protected() {
    let arn = "arn:aws:sns:us-east-1:123456789012:team-results";
    let fixture = configured("EBB_RESULT_TOPIC_ARN", arn);
    let topic = |arn: &str| json!({"resourceType": "AWS::SNS::Topic", "physicalId": arn, "properties": {}});
    let policy = |role: &str| json!({"resourceType": "AWS::IAM::Policy", "physicalId": "more", "properties": {"Roles": [role]}});
    let nested = |policy: &str| json!({"resourceType": "AWS::CloudFormation::Stack", "physicalId": policy, "properties": {}, "deletionPolicy": policy});
    for (stack, row) in [
        ("Alerts", topic(arn)),
        ("News", topic("arn:aws:sns:us-east-1:123456789012:team-news")),
        ("Rights", policy("ebb-us-east-1-worker")),
        ("Shop", policy("shop-worker")),
        ("Parent", nested("Delete")),
        ("Parent~It", topic(arn)),
        ("Retaining", nested("Retain")),
        ("Retaining~It", topic(arn)),
    ] {
        let state = json!({"version": 9, "stackName": stack, "region": "us-east-1", "resources": {"It": row}});
        fixture.put(&format!("cdkd/{stack}/us-east-1/state.json"), &state);
    }
    let site = fixture.deps.location().await.unwrap();
    let listed = Box::pin(ebb_service::list::stacks(site, None, &fixture.deps)).await.unwrap().stacks;
    let protected: Vec<&str> = listed.iter().filter(|row| row.is_protected()).map(|row| row.stack.as_str()).collect();
    assert_eq!(protected, ["Alerts", "Parent", "Rights"]);
    let page = fixture.call(json!({"action": "stacks"}), json!({})).await;
    assert!(page.contains("By its resource It, which Ebb needs to run"), "{page}");
}
