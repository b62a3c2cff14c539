//! The screens about leftovers, after histories that the real cdkd has made.

use ebb_api::list::Stacks;
use ebb_model::Request;
use ebb_render::view::{Length, ResultView};

use super::*;

const LINES_OF_FIVE_CALLS: usize = 30;
const HISTORIES: [&str; 7] = [
    "renamed",
    "bucket-removed",
    "replaced",
    "rollback-command-pushed",
    "first-cancelled",
    "log-group-removed",
    "bucket-new-key",
];

#[tokio::test(start_paused = true)]
async fn five_calls() {
    let team = Team::deployed(Paths::Missing);
    for (n, history) in HISTORIES.iter().enumerate() {
        team.play(history, &format!("Preview-20{n}")).await;
    }
    let mut screens = Screens::default();
    let previews = json!({"name": "previews", "confirm": "previews", "select": {"names": ["Preview-2*"]}});
    let mail = team.mail_after(3, previews).await;
    assert!(mail.starts_with("The sweep previews deleted 7 stacks. 1 stack needs attention."), "{mail}");
    // A mail does not wrap a warning, because that can have a command.
    let paragraphs = Vec::from_iter(mail.split("\n\n").filter(|paragraph| !paragraph.starts_with("Warnings:")));
    screens.mail("the mail about a cancelled deployment, without its warnings", ANY_LENGTH, &paragraphs.join("\n\n"));

    for (stack, flags) in [("Preview-205", false), ("Preview-200", true)] {
        let request = json!({"stack": stack, "onlyLeftovers": true, "deleteData": flags, "deleteRetained": flags});
        let output = team.run(dry_run(&request)).await;
        let question =
            json!({"question": "plan", "place": {}, "stack": {"stack": stack, "region": REGION}, "runId": output["runId"]});
        let RunProgress { resources, effects, .. } = team.ask::<RunProgress>(question).await;
        let plan = Plan { ended: <Ended>::from_json(output, ""), resources, effects };
        let shown = Screen::record(80, |screen| show::plan(&plan, &Request::from_json(&request), &global(), screen));
        screens.add("ebb leftovers delete", 80, ANY_LENGTH, &shown);
    }

    let tidy = json!({"name": "tidy", "confirm": "tidy", "select": {"names": ["Preview-2*"], "olderThan": "14d"},
        "onlyLeftovers": true, "deleteData": true, "deleteRetained": true});
    screens.mail("the mail of tidy", LINES_OF_FIVE_CALLS, &team.mail_after(15, tidy.clone()).await);
    let again = team.mail_after(1, tidy.clone()).await;
    assert!(again.starts_with("The sweep tidy deleted nothing. 5 stacks need attention."), "{again}");
    screens.mail("the next night", LINES_OF_FIVE_CALLS, &again);

    crate::clock::FROZEN.set(team.now());
    for stacks in ["*", "Preview-203"] {
        let left: Leftovers = team.ask(json!({"question": "leftovers", "place": {}, "filter": {"stacks": stacks}})).await;
        screens.add(
            &format!("ebb leftovers {stacks}"),
            80,
            ANY_LENGTH,
            &Screen::record(80, |screen| leftovers::print_list(left, screen)),
        );
    }
    assert_eq!(team.ask::<Stacks>(json!({"question": "stacks", "place": {}})).await.stuck.len(), 5);
    let output: SweepOutput = Ended::from_json(team.sweep(tidy.clone()).await, "").output;
    assert_eq!(ResultView::from_sweep(&output, &tidy, None, Length::Mail).headline, "10 leftovers need attention");
    assert!(output.message.contains("10 leftovers need attention") && output.counts.stuck == 5, "{}", output.message);
    let cut = SweepOutput { stuck: Vec::new(), ..output };
    assert_eq!(ResultView::from_sweep(&cut, &tidy, None, Length::Mail).headline, "at least 5 leftovers need attention");
    screens.check("five_calls");
}

#[tokio::test(start_paused = true)]
async fn a_plan_gives_an_orphan_its_short_name_and_takes_a_short_name_after_its_stack() {
    let team = Team::deployed(Paths::Missing);
    team.play("renamed", "Shop").await;
    let output = team.run(json!({"stack": "Shop", "dryRun": true, "retainResources": ["Shop/Purchases"]})).await;
    assert_eq!([&output["result"], &output["shortNames"]["OrdersA9B65338"]], ["DryRun", "Orders"], "{output}");
}

#[tokio::test(start_paused = true)]
async fn the_list_has_the_call_of_a_sweep_of_stacks_after_its_next_night_too() {
    let team = Team::deployed(Paths::Missing);
    team.play("first-cancelled", "Preview-204").await;
    for days in [3, 1] {
        team.mail_after(days, json!({"name": "previews", "confirm": "previews", "select": {"names": ["Preview-2*"]}})).await;
        assert_eq!(team.ask::<Stacks>(json!({"question": "stacks", "place": {}})).await.stuck.len(), 1, "{days}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_plan_of_leftovers_offers_one_confirmation_for_the_orphans_that_the_request_does_not_retain() {
    let team = Team::deployed(Paths::Missing);
    team.play("rollback-command-pushed", "Preview-2").await;
    team.run(request("Preview-2")).await;
    let asked = json!({"stack": "Preview-2", "confirm": "Preview-2", "onlyLeftovers": true});
    let mut retaining = dry_run(&asked);
    retaining["retainResources"] = json!(["Orders"]);
    let output = team.run(retaining).await;
    assert!(output["result"] == "DryRun" && output["choices"].is_null(), "the key stays with its table: {output}");

    let plan = <Ended>::from_json(team.run(dry_run(&asked)).await, "");
    let printed = show::view(&plan, &Request::from_json(&asked), &global()).commands.pop().unwrap().command;
    let names = printed
        .strip_prefix("ebb leftovers delete Preview-2 --delete-data --delete-retained --confirm-resource ")
        .expect(&printed);
    let mut confirming = json!({"confirmResources": Vec::from_iter(names.trim_matches('\'').split(',')), "deleteData": true, "deleteRetained": true});
    confirming.as_object_mut().unwrap().extend(asked.as_object().unwrap().clone());
    assert_eq!(team.run(confirming).await["result"], "LeftoversDeleted", "{printed}");
    let left: Leftovers = team.ask(json!({"question": "leftovers", "place": {}, "filter": {}})).await;
    assert!(left.leftovers.iter().all(|left| left.entry.kind == ebb_engine::stored::list::Kind::PendingDeletion), "{left:?}");
}

#[tokio::test(start_paused = true)]
async fn a_plan_of_leftovers_offers_a_command_that_waits_for_a_lock() {
    let team = Team::deployed(Paths::Missing);
    team.play("log-group-removed", "Preview-2").await;
    team.run(request("Preview-2")).await;
    let asked = json!({"stack": "Preview-2", "onlyLeftovers": true});
    let mut output = team.run(dry_run(&asked)).await;
    let question =
        json!({"question": "plan", "place": {}, "stack": {"stack": "Preview-2", "region": REGION}, "runId": output["runId"]});
    for is_locked in [false, true] {
        if is_locked {
            output["warningKinds"]["Locked"] = "the stack is locked by ci@runner:4242".into();
        }
        let RunProgress { resources, effects, .. } = team.ask::<RunProgress>(question.clone()).await;
        let plan = Plan { ended: <Ended>::from_json(output.clone(), ""), resources, effects };
        let shown = Screen::record(80, |screen| show::plan(&plan, &Request::from_json(&asked), &global(), screen));
        let offer = shown.split_once("To delete it, too:").expect(&shown).1;
        assert_eq!(offer.contains("--lock-wait 1800"), is_locked, "{shown}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_verbose_list_has_the_reason_of_a_call_once() {
    let team = Team::deployed(Paths::Missing);
    team.play("first-cancelled", "Preview-2").await;
    team.run(request("Preview-2")).await;
    crate::clock::FROZEN.set(team.now());
    let mut left: Leftovers = team.ask(json!({"question": "leftovers", "place": {}, "filter": {}})).await;
    left.leftovers.retain(|left| left.entry.resource_type == "AWS::DynamoDB::Table");
    let reason = left.leftovers[0].entry.stuck().unwrap().why[..40].to_lowercase();
    let shown = Screen::new(false, true).recorded(80, |screen| leftovers::print_list(left, screen));
    let words = Vec::from_iter(shown.split_whitespace()).join(" ").to_lowercase();
    assert_eq!(words.matches(&reason).count(), 1, "{reason}: {shown}");
}
