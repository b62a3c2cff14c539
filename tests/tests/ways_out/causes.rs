//! The advice fits the cause: a refusal says which one it has, and an error of AWS has its way out.

use std::time::Duration;

use ebb_engine::RunOutput;
use ebb_model::cause::refusal::User;
use ebb_model::cause::remedy::Policy;
use ebb_model::{Code, Refusal, Remedy, RunResult};
use serde_json::{Value, json};

use crate::app::{App, QUEUE, TABLE, request, row, state_key};
use crate::aws::Trouble;

fn set(app: &App, stack: &str, field: &str, value: Value) {
    let mut state = app.state(stack).unwrap();
    state[field] = value;
    app.bucket.raw_put(&state_key(stack), state.to_string());
}

/// The request of `fields`, changed as the choice says.
fn chosen(output: &RunOutput, number: usize, mut fields: Value) -> Value {
    output.choices[number].set.iter().for_each(|(name, value)| fields[name] = value.clone());
    request(fields)
}

/// A subnet, its VPC, and a queue. No resource of the stack uses the subnet.
fn network(trouble: Trouble) -> App {
    let subnet = json!({"physicalId": "subnet-0a1b2c3d", "properties": {"VpcId": "vpc-0a1b2c3d"}, "dependencies": ["Vpc"]});
    let vpc = row("AWS::EC2::VPC", json!({"physicalId": "vpc-0a1b2c3d"}));
    let app = App::with(json!({"Subnet": row("AWS::EC2::Subnet", subnet), "Vpc": vpc, "Other": row(QUEUE, json!({}))}));
    app.trouble("subnet-0a1b2c3d", trouble);
    app
}

#[tokio::test(start_paused = true)]
async fn an_offer_to_retain_a_subnet_includes_its_vpc() {
    let app = network(Trouble::Lasts(Remedy::EndUse));
    let partial = app.tear_down(json!({})).await;
    assert_eq!(partial.next_inputs[0].input["retainResources"], json!(["Subnet", "Vpc"]), "{partial:?}");
    assert_eq!(app.start(&partial.next_inputs[0].input, |_| false).await.result, RunResult::Deleted);
    assert_eq!((app.existing(), app.state("S")), (vec!["subnet-0a1b2c3d".to_owned(), "vpc-0a1b2c3d".to_owned()], None));
}

/// The instance is in the subnet, which is in the VPC. Neither has a status yet when the check refuses.
#[tokio::test(start_paused = true)]
async fn an_offer_to_retain_a_guarded_resource_includes_its_network() {
    for dry_run in [true, false] {
        let app = network(Trouble::Hangs);
        let mut resources = app.state("S").unwrap()["resources"].take();
        let placed = json!({"properties": {"SubnetId": "subnet-0a1b2c3d"}, "dependencies": ["Subnet"]});
        resources["Server"] = row("AWS::EC2::Instance", placed);
        app.deploy("S", resources);
        app.repair();
        app.trouble("Server", Trouble::Protected);
        let refused = app.tear_down(json!({"dryRun": dry_run})).await;
        let retaining = &refused.next_inputs.last().unwrap().input;
        assert_eq!(retaining["retainResources"], json!(["Server", "Subnet", "Vpc"]), "{refused:?}");
        assert_eq!(app.start(retaining, |_| false).await.result, RunResult::Deleted);
        assert_eq!(app.existing(), ["Server", "subnet-0a1b2c3d", "vpc-0a1b2c3d"]);
    }
}

#[tokio::test(start_paused = true)]
async fn only_an_error_that_passes_gets_the_same_request_first() {
    for (remedy, is_retried, advised) in [
        (Remedy::Wait(3600), true, "AWS needs more time"),
        (Remedy::Lasted, true, "how long the error has lasted"),
        (Remedy::EndUse, false, "Find what still uses it"),
        (Remedy::Change, false, "Change what the reason names"),
        (Remedy::Allow(Policy::Organization), false, "organization's administrator"),
        (Remedy::DeleteData, false, "set deleteData"),
        (Remedy::Retain, false, "Name it in retainResources"),
    ] {
        let partial = network(Trouble::Lasts(remedy)).tear_down(json!({})).await;
        assert_eq!(partial.next_inputs[0].input.get("retainResources").is_none(), is_retried, "{partial:?}");
        assert!(partial.left[0].next_step.as_ref().unwrap().contains(advised), "{partial:?}");
        assert_eq!(partial.next_step.unwrap().contains("wait 1 h, then start again"), matches!(remedy, Remedy::Wait(_)));
        let deletes_data = partial.next_inputs.iter().any(|next| next.input["deleteData"] == true);
        assert_eq!(deletes_data, remedy == Remedy::DeleteData);
    }
}

/// The rule of the error gives up after ten minutes, and the use ends after three hours.
#[tokio::test(start_paused = true)]
async fn resource_timeout_lengthens_the_wait_for_the_end_of_a_use() {
    for (timeout, result) in [
        (json!("1h"), RunResult::Partial),
        (json!("AWS::SQS::Queue=4h"), RunResult::Partial),
        (json!("4h"), RunResult::Deleted),
        (json!("AWS::EC2::Subnet=4h"), RunResult::Deleted),
    ] {
        let output = network(Trouble::UsedFor(Duration::from_hours(3))).tear_down(json!({"resourceTimeout": timeout})).await;
        assert_eq!(output.result, result, "{timeout}: {output:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_timeout_keeps_the_last_error_of_aws_although_later_polls_have_none() {
    let partial = network(Trouble::Relapses).tear_down(json!({})).await;
    let left = &partial.left[0];
    assert_eq!(left.code.as_deref(), Some("ResourceTimeout"));
    assert!(left.reason.as_ref().unwrap().ends_with("NotStabilized: the vector store does not answer"), "{left:?}");
}

#[tokio::test(start_paused = true)]
async fn a_refusal_before_the_checks_has_its_cause_and_a_choice_that_ends_the_stack() {
    let queue = || App::with(json!({"It": row(QUEUE, json!({}))}));
    let protected = queue();
    set(&protected, "S", "terminationProtection", json!(true));
    let trail =
        App::with(json!({"It": row("AWS::CloudTrail::Trail", json!({}))})).configured(&[("EBB_EXTENDED_RIGHTS", "false")]);
    for (app, fields, refusal) in [
        (protected, json!({}), Refusal::TerminationProtection),
        (trail, json!({}), Refusal::ExtendedRights),
        (queue().configured(&[("EBB_DENY_OPTIONS", "deleteData")]), json!({"deleteData": true}), Refusal::DenyOptions),
        (queue(), json!({"deleteData": true, "deleteRetained": true}), Refusal::AllowDeleteRetained),
    ] {
        let refused = app.tear_down(fields.clone()).await;
        assert_eq!((refused.result, refused.refusal), (RunResult::Refused, Some(refusal)));
        assert!(refused.next_inputs.is_empty(), "no program overrides {refusal}");
        assert_eq!(app.start(&chosen(&refused, 0, fields), |_| false).await.result, RunResult::Deleted, "{refusal}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_another_one_uses_names_that_stack_and_what_to_retain() {
    let arn = format!("arn:aws:dynamodb:us-east-1:{}:table/orders-4711", ebb_testing::ACCOUNT);
    let table = row(TABLE, json!({"physicalId": "orders-4711", "attributes": {"Arn": arn}}));
    let app = App::with(json!({"Orders": table, "Other": row(QUEUE, json!({}))}));
    set(&app, "S", "outputs", json!({"OrdersArn": arn}));
    set(&app, "S", "exportNames", json!(["OrdersArn"]));
    app.deploy(
        "Api",
        json!({"Fn": row("AWS::Lambda::Function", json!({"properties": {"Environment": {"Variables": {"T": arn}}}}))}),
    );
    let refused = app.tear_down(json!({})).await;
    assert_eq!((refused.result, refused.next_inputs.len()), (RunResult::ActiveImports, 0), "{refused:?}");
    let used_by = refused.used_by.as_ref().unwrap();
    assert_eq!(
        used_by.stacks,
        [User { stack: "Api".into(), region: "us-east-1".into(), is_in_one_region: true, ..User::default() }]
    );
    assert_eq!(used_by.uses.len(), 1);
    assert_eq!(json!(refused.choices[0].set), json!({"retainResources": ["Orders"]}));
    assert_eq!(app.start(&chosen(&refused, 0, json!({})), |_| false).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Fn", "orders-4711"]);
}

#[tokio::test(start_paused = true)]
async fn no_output_names_an_option_that_is_forbidden() {
    let deniable = ebb_engine::guardrails::DENIABLE;
    let make = |resource: Value, trouble: Option<Trouble>| {
        let app = App::with(json!({"It": resource})).configured(&[("EBB_DENY_OPTIONS", &deniable.join(","))]);
        trouble.into_iter().for_each(|trouble| app.trouble("It", trouble));
        app
    };
    let (protected, nested) = (make(row(QUEUE, json!({})), None), make(row(QUEUE, json!({})), None));
    set(&protected, "S", "terminationProtection", json!(true));
    set(&nested, "S", "parentStack", json!("P"));
    set(&nested, "S", "parentLogicalId", json!("S"));
    for app in [
        protected,
        nested,
        make(row(TABLE, json!({})), Some(Trouble::Protected)),
        make(row(TABLE, json!({})), Some(Trouble::CreatedAgain)),
        make(row("AWS::S3::Bucket", json!({})), Some(Trouble::Refuses(Code::DataGuard, |_, _| false))),
        make(row(QUEUE, json!({"deletionPolicy": "Snapshot"})), None),
        make(row(QUEUE, json!({})), Some(Trouble::Lasts(Remedy::SkipFinalSnapshot))),
    ] {
        for fields in [json!({"dryRun": true}), json!({}), json!({"skipGuarded": true})] {
            let output = json!(app.tear_down(fields).await).to_string();
            assert!(deniable.iter().all(|option| !output.contains(option)), "{output}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_teardown_that_deletes_nothing_says_why() {
    let output = App::with(json!({"It": row(TABLE, json!({"deletionPolicy": "Retain"}))})).tear_down(json!({})).await;
    assert_eq!(output.message, "0 of 1 resource deleted; 1 retained: It (retained by its DeletionPolicy)");
}
