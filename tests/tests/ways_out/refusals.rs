//! A refusal gives its cause once, and each of its commands does what its line says.

use ebb_model::{Request, RunResult, StackRef};
use ebb_render::command::{Ebb, InTerminal};
use ebb_render::view::ResultView;
use serde_json::{Value, json};

use crate::app::{App, QUEUE, STACK, TABLE, row, state_key};
use crate::aws::Trouble;

async fn refusal(app: &App, mut request: Value) -> ResultView {
    request["confirm"] = request["stack"].clone();
    let stack = StackRef { stack: request["stack"].as_str().unwrap().into(), region: "us-east-1".into() };
    let ebb = Ebb { name: "ebb".into(), in_terminal: Some(InTerminal { in_one_region: [stack].into() }), ..Ebb::default() };
    ResultView::in_brief(&app.start(&request, |_| false).await, &Request::from_json(&request), "", &ebb)
}

/// Starts what an `ebb destroy` asks for, in the order of its stacks.
async fn run(app: &App, command: &str) {
    let command = command.replace('\'', "");
    let mut words = command.strip_prefix("ebb destroy ").unwrap().split(' ');
    let mut request = json!({});
    let mut stacks = Vec::new();
    while let Some(word) = words.next() {
        match word {
            "--retain-resource" => request["retainResources"] = words.next().unwrap().split(',').collect(),
            "--confirm-resource" => request["confirmResources"] = words.next().unwrap().split(',').collect(),
            "--remove-protection" => request["removeProtection"] = true.into(),
            "--skip-guarded" => request["skipGuarded"] = true.into(),
            "--allow-nested-child" => request["allowNestedChild"] = true.into(),
            "--delete-data" => request["deleteData"] = true.into(),
            "--trust-region" => request["trustRegion"] = true.into(),
            "--stack-region" => request["region"] = words.next().unwrap().into(),
            stack => stacks.push(stack),
        }
    }
    let expected = if request["skipGuarded"] == true { RunResult::Partial } else { RunResult::Deleted };
    for stack in stacks {
        request["stack"] = stack.into();
        request["confirm"] = stack.into();
        let output = app.start(&request, |_| false).await;
        assert_eq!(output.result, expected, "{command}: {}", output.message);
    }
}

/// Runs each command on stacks of its own. `ways` has all commands, each with the resources that exist after it.
async fn assert_ways(make: fn() -> App, request: Value, ways: &[(&str, Vec<&str>)]) -> ResultView {
    let view = refusal(&make(), request).await;
    assert_eq!(commands(&view), Vec::from_iter(ways.iter().map(|way| way.0)));
    for (command, staying) in ways {
        let app = make();
        run(&app, command).await;
        assert_eq!(&app.existing(), staying, "{command}");
    }
    view
}

fn commands(view: &ResultView) -> Vec<&str> {
    view.commands.iter().map(|next| next.command.as_str()).collect()
}

fn set(app: &App, stack: &str, field: &str, value: Value) {
    let mut state = app.state(stack).unwrap();
    state[field] = value;
    app.bucket.raw_put(&state_key(stack), state.to_string());
}

fn arn(topic: &str) -> String {
    format!("arn:aws:sns:us-east-1:{}:topic-of-{topic}", ebb_testing::ACCOUNT)
}

fn used() -> App {
    let topic = |name: &str| row("AWS::SNS::Topic", json!({"physicalId": arn(name)}));
    let link = |name: &str| row("AWS::SSM::Parameter", json!({"properties": {"Value": arn(name)}}));
    let app = App::with(json!({"Alerts91F83244": topic("alerts"), "News0A1B2C3D": topic("news")}));
    app.deploy("Api", json!({"First": link("alerts"), "Second": link("news")}));
    app
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_another_one_uses() {
    let topics = ["alerts", "news"].map(arn);
    let ways = [
        ("ebb destroy Api S", vec![]),
        ("ebb destroy S --confirm-resource 'Alerts,News'", vec!["First", "Second"]),
        ("ebb destroy S --retain-resource 'Alerts,News'", vec!["First", "Second", topics[0].as_str(), topics[1].as_str()]),
    ];
    let view = assert_ways(used, json!({"stack": "S"}), &ways).await;
    assert_eq!((view.message.as_str(), view.next_step), ("1 stack uses it. Nothing was deleted.", None));
    let rows = Vec::from_iter(view.problems[0].entries.iter().map(|row| format!("{}{}", row.stacks, row.text)));
    assert_eq!(rows, ["Api  Alerts, News"]);
}

#[tokio::test(start_paused = true)]
async fn the_flags_of_the_request_do_not_reach_the_neighbour() {
    let app = used();
    let view = refusal(&app, json!({"stack": "S", "deleteData": true})).await;
    assert_eq!(commands(&view)[..2], ["ebb destroy Api", "ebb destroy S --delete-data"]);
    for command in &commands(&view)[..2] {
        run(&app, command).await;
    }
    assert_eq!(app.existing(), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_neighbour_that_is_kept_is_named_with_its_keep() {
    let app = used();
    app.bucket.raw_put("ebb/kept/cdkd/Api/us-east-1.json", r#"{"until": "2099-01-31"}"#);
    let view = refusal(&app, json!({"stack": "S"})).await;
    assert!(view.message.starts_with("1 stack uses it.") && view.message.contains("is kept"), "{}", view.message);
    assert_eq!(commands(&view)[0], "ebb plan Api");
    assert!(view.next_step.unwrap().ends_with("or wait until they can be torn down."));
}

fn guarded() -> App {
    let app = App::with(json!({"Orders": row(TABLE, json!({})), "Jobs": row(QUEUE, json!({}))}));
    app.trouble("Orders", Trouble::Protected);
    app
}

#[tokio::test(start_paused = true)]
async fn a_guarded_resource() {
    let ways = [
        ("ebb destroy S --skip-guarded", vec!["Orders"]),
        ("ebb destroy S --remove-protection", vec![]),
        ("ebb destroy S --retain-resource Orders", vec!["Orders"]),
    ];
    let view = assert_ways(guarded, json!({"stack": "S"}), &ways).await;
    assert!(view.message.ends_with("(Protected). Nothing was deleted.") && view.next_step.is_none(), "{view:?}");
}

fn restored() -> App {
    let app = App::with(json!({"Orders": row(TABLE, json!({}))}));
    app.trouble("Orders", Trouble::CreatedAgain);
    app
}

#[tokio::test(start_paused = true)]
async fn a_confirmation_comes_before_the_command_that_retains() {
    let ways = [
        ("ebb destroy S --skip-guarded", vec!["Orders"]),
        ("ebb destroy S --confirm-resource Orders", vec![]),
        ("ebb destroy S --retain-resource Orders", vec!["Orders"]),
    ];
    assert_ways(restored, json!({"stack": "S"}), &ways).await;
}

fn protected() -> App {
    let app = App::with(json!({"It": row(QUEUE, json!({}))}));
    set(&app, "S", "terminationProtection", json!(true));
    app
}

fn trail() -> App {
    App::with(json!({"It": row("AWS::CloudTrail::Trail", json!({}))})).configured(&[("EBB_EXTENDED_RIGHTS", "false")])
}

fn nested() -> App {
    let app = App::with(json!({"Child": row(STACK, json!({}))}));
    app.deploy("S~Child", json!({"It": row(QUEUE, json!({}))}));
    set(&app, "S~Child", "parentStack", json!("S"));
    app
}

#[tokio::test(start_paused = true)]
async fn no_sentence_repeats_the_only_command() {
    let views = [
        assert_ways(protected, json!({"stack": "S"}), &[("ebb destroy S --remove-protection", vec![])]).await,
        assert_ways(trail, json!({"stack": "S"}), &[("ebb destroy S --retain-resource It", vec!["It"])]).await,
        assert_ways(nested, json!({"stack": "S~Child"}), &[("ebb destroy 'S~Child' --allow-nested-child", vec![])]).await,
    ];
    for view in views {
        assert!(!view.message.contains("--") && view.next_step.is_none(), "{view:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_command_of_a_pause_works_after_it() {
    let app = App::with(json!({"It": row(QUEUE, json!({}))})).configured(&[("EBB_PAUSED", "true")]);
    let view = refusal(&app, json!({"stack": "S"})).await;
    assert_eq!(commands(&view), ["ebb destroy S"]);
    assert_eq!(app.existing(), ["It"]);
    let app = app.configured(&[]);
    run(&app, commands(&view)[0]).await;
    assert_eq!(app.existing(), [""; 0]);
}

fn without_region() -> App {
    let app = App::with(json!({"Orders": row(TABLE, json!({}))}));
    let state = json!({"version": 1, "stackName": "S", "resources": app.state("S").unwrap()["resources"]});
    app.bucket.raw_delete(&state_key("S"));
    app.bucket.raw_put("cdkd/S/state.json", state.to_string());
    app
}

#[tokio::test(start_paused = true)]
async fn a_region_that_nothing_proves() {
    // Such an old state records no policy, so the table is retained.
    let ways = [("ebb destroy S --trust-region --stack-region us-east-1", vec!["Orders"])];
    assert_ways(without_region, json!({"stack": "S", "region": "us-east-1"}), &ways).await;
}

#[tokio::test(start_paused = true)]
async fn a_refusal_by_the_check_has_short_names_beside_its_ids() {
    for dry_run in [false, true] {
        let app = used();
        let output = app.tear_down(json!({"dryRun": dry_run})).await;
        assert_eq!((output.result, app.keys("ebb/runs/").len()), (RunResult::ActiveImports, 0));
        assert_eq!(json!(output.short_names), json!({"Alerts91F83244": "Alerts", "News0A1B2C3D": "News"}));
        assert!(output.message.contains("Alerts91F83244"), "{}", output.message);
    }
}
