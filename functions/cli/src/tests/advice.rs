//! The advice at the end of a request that has only named its stack.

use ebb_engine::RunOutput;
use ebb_model::Request;
use ebb_render::command::Ebb;
use ebb_render::view::ResultView;

use super::*;

async fn message(team: &Team, stack: &str) -> String {
    let ended = <Ended>::from_json(team.run(request(stack)).await, "");
    show::view(&ended, &Request::from_json(&request(stack)), &global()).message
}

#[tokio::test(start_paused = true)]
async fn if_exists_is_advised_for_a_deleted_stack_and_not_for_a_misspelt_one() {
    let team = Team::deployed(Paths::Missing);
    assert_eq!(team.run(request(PREVIEW[0])).await["result"], "Deleted");
    assert!(message(&team, PREVIEW[0]).await.contains("With --if-exists, it is no error"));
    assert!(!message(&team, "Preview-1-Wbe").await.contains("--if-exists"));
}

#[tokio::test(start_paused = true)]
async fn a_retained_name_points_to_the_guide_where_ebb_restore_does_not_work() {
    let team = Team::deployed(Paths::Missing);
    for stack in &PREVIEW[..2] {
        team.run(request(stack)).await;
    }
    let mut output: RunOutput = serde_json::from_value(team.run(request(PREVIEW[2])).await).unwrap();
    let operator = Ebb::new("ebb", REGION);
    let mut sender = Ebb::new("ebb", REGION);
    sender.app_account = Some("123456789012".into());
    for (ebb, stack, has_command) in [(&operator, "Shop", true), (&sender, "Shop", false), (&operator, "Shop~Data", false)] {
        output.stack = Some(stack.to_owned());
        let view = ResultView::from_teardown(&output, &Request::from_json(&request(stack)), "", ebb);
        let warnings = view.warnings.join(" ");
        assert_eq!(view.way_back.is_some(), has_command, "{stack}");
        assert_eq!(warnings.contains("`ebb restore` says what can come back"), has_command, "{warnings}");
        assert_eq!(warnings.contains("docs/guide/get-a-stack-back.md"), !has_command, "{warnings}");
    }
}

#[test]
fn a_second_try_points_to_the_leftovers_of_the_first() {
    for has_any in [true, false] {
        let ended = <Ended>::from_json(json!({"result": "Deleted", "stack": "Shop", "hasEarlierLeftovers": has_any}), "");
        let shown = Screen::record(80, |screen| {
            show::end(ended.clone(), &Request::from_json(&request("Shop")), &global(), screen);
        });
        assert_eq!(shown.contains("ebb leftovers Shop"), has_any, "{shown}");
    }
}
