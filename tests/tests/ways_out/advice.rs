//! What Ebb advises is not refused in its turn.

use ebb_engine::RunOutput;
use ebb_model::{Code, Request, RunResult};
use ebb_render::advice::requests::after;
use ebb_render::command::{Ebb, InTerminal};
use serde_json::{Value, json};

use crate::app::{App, QUEUE, STACK, TABLE, row, state_key};
use crate::aws::Trouble;

fn topic(stack: &str) -> String {
    format!("arn:aws:sns:us-east-1:{}:topic-of-{stack}", ebb_testing::ACCOUNT)
}

/// The resources of a stack that has a topic, and uses that of another one.
fn using(stack: &str, other: &str) -> Value {
    json!({
        "Topic": row("AWS::SNS::Topic", json!({"physicalId": topic(stack)})),
        "Link": row("AWS::SSM::Parameter", json!({"physicalId": format!("/{stack}/link"), "properties": {"Value": topic(other)}})),
    })
}

fn chain() -> App {
    let app = App::with(using("S", "none"));
    app.deploy("Api", using("Api", "S"));
    app.deploy("Web", using("Web", "Api"));
    app
}

fn set(app: &App, stack: &str, field: &str, value: Value) {
    let mut state = app.state(stack).unwrap();
    state[field] = value;
    app.bucket.raw_put(&state_key(stack), state.to_string());
}

async fn destroy(app: &App, stack: &str, mut fields: Value) -> RunOutput {
    (fields["stack"], fields["confirm"]) = (stack.into(), stack.into());
    app.start(&fields, |_| false).await
}

fn commands(request: &Value, output: &RunOutput) -> Vec<String> {
    let all = after(&Ebb { name: "ebb".into(), ..Ebb::default() }, &Request::from_json(request), output);
    all.into_iter().map(|next| next.command.replace(" --stack-region us-east-1", "")).collect()
}

#[tokio::test(start_paused = true)]
async fn the_stack_that_needs_the_neighbour_comes_first() {
    let app = chain();
    let refused = app.tear_down(json!({})).await;
    assert_eq!(commands(&json!({"stack": "S"}), &refused)[..2], ["ebb destroy Web Api", "ebb destroy Web Api S"]);
    for stack in ["Web", "Api", "S"] {
        assert_eq!(destroy(&app, stack, json!({})).await.result, RunResult::Deleted);
    }
}

#[tokio::test(start_paused = true)]
async fn no_teardown_is_advised_that_ebb_would_refuse() {
    for held in ["Api", "Web"] {
        for cause in ["is kept", "terminationProtection", "AcceptSchemaUpTo", "DenyStacks"] {
            let mut app = chain();
            match cause {
                "is kept" => {
                    _ = app.bucket.raw_put(&format!("ebb/kept/cdkd/{held}/us-east-1.json"), r#"{"until": "2099-01-31"}"#)
                }
                "terminationProtection" => set(&app, held, cause, json!(true)),
                "AcceptSchemaUpTo" => set(&app, held, "version", json!(99)),
                _ => app = app.configured(&[("EBB_DENY_STACKS", held)]),
            }
            let refused = app.tear_down(json!({})).await;
            assert!(refused.message.contains(cause) && !refused.message.contains("Tear down Api"), "{}", refused.message);
            let plan = format!("ebb plan {held}");
            let expected = [&plan, "ebb destroy S --retain-resource Topic", "ebb destroy S --confirm-resource Topic"];
            assert_eq!(commands(&json!({"stack": "S"}), &refused), expected, "{cause}");
            assert_eq!(app.tear_down(json!(refused.choices[0].set)).await.result, RunResult::Deleted);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_advice_leads_through_a_cycle_with_a_protected_stack() {
    let app = App::with(using("S", "Api"));
    app.deploy("Api", using("Api", "S"));
    set(&app, "Api", "terminationProtection", json!(true));
    for (request, expected) in [
        (json!({"stack": "S"}), "ebb plan Api"),
        (json!({"stack": "Api"}), "ebb destroy Api --remove-protection"),
        (json!({"stack": "Api", "removeProtection": true}), "ebb destroy S Api --remove-protection"),
    ] {
        let refused = destroy(&app, request["stack"].as_str().unwrap(), request.clone()).await;
        assert_eq!(commands(&request, &refused)[0], expected);
    }
}

fn nested(resource: Value) -> App {
    let app = App::with(json!({"Child": row(STACK, json!({}))}));
    app.deploy("S~Child", json!({"It": resource}));
    set(&app, "S~Child", "parentStack", json!("S"));
    app
}

#[tokio::test(start_paused = true)]
async fn a_choice_lifts_a_second_cause_too_or_is_not_offered() {
    let app = nested(row(QUEUE, json!({})));
    set(&app, "S~Child", "terminationProtection", json!(true));
    let choice = json!(destroy(&app, "S~Child", json!({})).await.choices[0].set);
    assert_eq!(choice, json!({"allowNestedChild": true, "removeProtection": true}));
    assert_eq!(destroy(&app, "S~Child", choice).await.result, RunResult::Deleted);

    let app = nested(row(QUEUE, json!({"properties": {"Tags": [{"Key": "ebb:protect", "Value": "true"}]}})));
    let refused = destroy(&app, "S~Child", json!({})).await;
    assert!(refused.choices.is_empty() && refused.message.contains("ebb:protect"), "{refused:?}");
}

#[tokio::test(start_paused = true)]
async fn a_parent_is_advised_only_if_it_lists_the_nested_stack() {
    let app = nested(row(QUEUE, json!({})));
    assert!(destroy(&app, "S~Child", json!({})).await.message.ends_with("tear S down"));
    app.deploy("S", json!({}));
    assert!(destroy(&app, "S~Child", json!({})).await.message.contains("S, which does not list it"));
    app.bucket.raw_delete(&state_key("S"));
    let refused = destroy(&app, "S~Child", json!({})).await;
    assert!(refused.message.contains("S, which is gone") && !refused.next_step.unwrap().contains("parent"));
    assert_eq!(destroy(&app, "S~Child", json!(refused.choices[0].set)).await.result, RunResult::Deleted);
}

#[tokio::test(start_paused = true)]
async fn another_guard_does_not_refuse_the_confirmation() {
    let app = App::with(json!({"Orders": row(TABLE, json!({})), "Carts": row(TABLE, json!({}))}));
    app.trouble("Orders", Trouble::Protected);
    app.trouble("Carts", Trouble::CreatedAgain);
    let refused = app.tear_down(json!({})).await;
    assert_eq!(app.tear_down(json!(refused.choices[0].set)).await.result, RunResult::Partial);
    assert_eq!(app.existing(), ["Orders"]);
}

#[tokio::test(start_paused = true)]
async fn one_input_retains_a_resource_and_the_guarded_one_behind_it() {
    let app = App::with(json!({
        "Odd": row("Custom::Seed", json!({"properties": {"ServiceToken": "***"}, "dependencies": ["Saved"]})),
        "Saved": row(QUEUE, json!({"deletionPolicy": "Snapshot"})), "Jobs": row(QUEUE, json!({})),
    }));
    let plan = app.tear_down(json!({"dryRun": true})).await;
    let retaining = plan.next_inputs.iter().find(|next| next.input.get("retainResources").is_some()).unwrap();
    assert_eq!(app.start(&retaining.input, |_| false).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Odd", "Saved"]);
}

#[tokio::test(start_paused = true)]
async fn a_retained_bucket_does_not_need_the_handler_that_would_empty_it() {
    let state = include_str!("../../states/real/own-kmsbucket/OwnKmsbucket.json").replace("000000000000", ebb_testing::ACCOUNT);
    let resources = serde_json::from_str::<Value>(&state).unwrap()["resources"].take();
    let id_of = |part: &str| {
        let mut rows = resources.as_object().unwrap().iter();
        let (_, row) = rows.find(|(id, row)| id.contains(part) || row["resourceType"] == part).unwrap();
        row["physicalId"].as_str().unwrap().to_owned()
    };
    let app = App::with(resources.clone());
    app.trouble(&id_of("AWS::S3::Bucket"), Trouble::Refuses(Code::Guarded, |_, _| false));
    let partial = app.tear_down(json!({"skipGuarded": true})).await;
    assert_eq!(app.start(&partial.next_inputs[0].input, |_| false).await.result, RunResult::Deleted);
    let parts = ["AWS::S3::Bucket", "AWS::KMS::Key", "AWS::S3::BucketPolicy", "ProviderHandler", "ProviderRole"];
    assert_eq!(
        parts.map(|part| app.existing().contains(&id_of(part))),
        [true, true, true, false, false],
        "{:?}",
        partial.next_inputs
    );
}

#[tokio::test(start_paused = true)]
async fn the_terminal_names_the_region_of_a_neighbour_only_if_it_has_a_namesake() {
    let (app, ebb) = (chain(), Ebb { name: "ebb".into(), in_terminal: Some(InTerminal::default()), ..Ebb::default() });
    for expected in ["ebb destroy Web Api", "ebb destroy Web Api --stack-region us-east-1"] {
        assert_eq!(
            after(&ebb, &Request::from_json(&json!({"stack": "S"})), &app.tear_down(json!({})).await)[0].command,
            expected
        );
        let namesake = json!({"version": 9, "stackName": "Api", "region": "eu-west-1", "resources": {}});
        app.bucket.raw_put("cdkd/Api/eu-west-1/state.json", namesake.to_string());
    }
}

#[tokio::test(start_paused = true)]
async fn the_members_of_a_cycle_need_a_region_only_if_they_have_a_namesake() {
    let app = App::with(using("S", "Api"));
    app.deploy("Api", using("Api", "S"));
    for expected in [true, false] {
        assert_eq!(app.tear_down(json!({})).await.used_by.unwrap().together[0].is_in_one_region, expected);
        let namesake = json!({"version": 9, "stackName": "Api", "region": "eu-west-1", "resources": {}});
        app.bucket.raw_put("cdkd/Api/eu-west-1/state.json", namesake.to_string());
    }
}

#[tokio::test(start_paused = true)]
async fn the_neighbour_in_a_container_is_advised_before_a_retry() {
    const ZONE: &str = "Z0419873KQ7X2M5PLWBN";
    let app = App::with(json!({"Zone": row("AWS::Route53::HostedZone", json!({"physicalId": ZONE}))}));
    let record = json!({"properties": {"HostedZoneId": ZONE, "Name": "www.example.com.", "Type": "A"}});
    app.deploy("Web", json!({"Www": row("AWS::Route53::RecordSet", record)}));
    for (dry_run, result) in [(true, RunResult::DryRun), (false, RunResult::Partial)] {
        let output = app.tear_down(json!({"dryRun": dry_run})).await;
        assert_eq!((output.result, &*commands(&json!({"stack": "S"}), &output)[0]), (result, "ebb destroy Web"));
    }
    app.bucket.raw_put("ebb/kept/cdkd/Web/us-east-1.json", r#"{"until": "2099-01-31"}"#);
    assert_eq!(commands(&json!({"stack": "S"}), &app.tear_down(json!({})).await)[0], "ebb plan Web");
}

#[tokio::test(start_paused = true)]
async fn a_release_is_advised_only_for_the_object_that_it_removes() {
    for (object, expected) in [("ebb/kept/cdkd/S/us-east-1.json", "ebb release S"), ("ebb/kept/cdkd/s.txt", "")] {
        let app = App::with(json!({"Jobs": row(QUEUE, json!({}))}));
        app.bucket.raw_put(object, r#"{"until": "2099-01-31"}"#);
        let refused = app.tear_down(json!({})).await;
        assert_eq!(commands(&json!({"stack": "S"}), &refused).concat(), expected);
        assert_eq!(refused.message.contains(object), expected.is_empty());
        app.bucket.raw_delete(object);
        assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    }
}
