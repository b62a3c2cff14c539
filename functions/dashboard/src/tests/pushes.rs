//! What the list and the dashboard say about the pushes of the reference preview. It is Thursday, 13:31.

use std::time::Duration;

use ebb_api::list::{ListedStack, Next, Stacks};
use ebb_api::query::Installation;
use ebb_model::time::days;
use ebb_model::{End, Instant, run_id};
use ebb_render::list::needs_attention;
use ebb_testing::reference::{self, API, DATA, WEB};
use serde_json::{Value, json};

use super::forecast::really_chosen;
use crate::testing::{Fixture, T, nightly};
use crate::{StoredSchedule, query};

const TONIGHT: Instant = Instant::from_millis(1_797_544_800_000);

fn by_age() -> Value {
    json!({"name": "previews", "confirm": "previews", "select": {"names": ["Preview-*"], "olderThan": "3d"}})
}

fn by_name() -> Value {
    json!({"name": "previews", "confirm": "previews", "select": {"stacks": [DATA, API, WEB]}})
}

fn preview() -> Fixture {
    let fixture = Fixture::new();
    reference::deploy(&fixture.bucket.memory, T - days(4));
    fixture
}

async fn ask(fixture: &Fixture, question: Value) -> Value {
    Box::pin(query::handle(ebb_api::protocol::signed(question), &Installation::default(), &fixture.deps)).await["answer"].take()
}

async fn listed(fixture: &Fixture, stack: &str) -> ListedStack {
    let all: Stacks = serde_json::from_value(ask(fixture, json!({"question": "stacks", "place": {}})).await).unwrap();
    all.stacks.into_iter().find(|row| row.stack == stack).unwrap()
}

fn hours_ago(at: Option<Instant>) -> u64 {
    ebb_model::time::rounded_up(T - at.unwrap(), Duration::from_hours(1))
}

#[tokio::test(start_paused = true)]
async fn the_list_has_the_date_from_which_the_sweep_counts_and_the_start_that_follows_from_it() {
    // In the last case, the age is capped at twice the period, but the stack waits for the rest of its preview.
    for (push, hours, counted, days) in [("unchanged", 2, 2, 3), ("failed-in-api", 48, 48, 1), ("failed-in-data", 2, 24, 3)] {
        let fixture = preview();
        let mut slower = by_age();
        slower["select"]["olderThan"] = "14d".into();
        fixture.schedule([nightly(&by_age()), StoredSchedule { name: "lost-previews".into(), ..nightly(&slower) }]);
        reference::push(&fixture.bucket.memory, push, T - Duration::from_hours(hours));
        let web = listed(&fixture, WEB).await;
        assert_eq!([hours_ago(web.last_push_at), hours_ago(web.last_modified)], [counted, 96], "{push}");
        assert_eq!(web.goes_at(), Some(TONIGHT + ebb_model::time::days(days)), "{push}");
        assert!(really_chosen(&fixture, &by_age(), "before", TONIGHT + ebb_model::time::days(days - 1)).await.is_empty());
        assert_eq!(really_chosen(&fixture, &by_age(), "then", TONIGHT + ebb_model::time::days(days)).await[0]["stack"], WEB);
    }
}

#[tokio::test(start_paused = true)]
async fn the_dashboard_shows_the_last_push_also_without_a_schedule() {
    let fixture = preview();
    reference::push(&fixture.bucket.memory, "unchanged", T - Duration::from_hours(2) - Duration::from_mins(1));
    let page = fixture.call(json!({"action": "stacks"}), json!({})).await;
    assert_eq!(page.matches("2 h ago").count(), 3, "{page}");
}

#[tokio::test(start_paused = true)]
async fn a_push_ends_the_announcement_of_a_sweep_by_age() {
    for (request, push, is_spared) in [
        (by_age(), "unchanged", true),
        (by_age(), "failed-in-data", true),
        (by_age(), "platform", false),
        (by_name(), "unchanged", false),
    ] {
        let fixture = preview();
        let input = json!({"noticeHours": 24, "request": request});
        let execution = fixture.machines.add("sweep", "tonight", &input, None);
        assert_eq!(really_chosen(&fixture, &input, "tonight", T).await.len(), 3);
        reference::push(&fixture.bucket.memory, push, T + Duration::from_secs(1));
        for stack in [DATA, API, WEB] {
            assert_eq!(matches!(listed(&fixture, stack).await.next, Some(Next::Announced { .. })), !is_spared, "{push}");
        }
        let choice = ask(&fixture, json!({"question": "sweepChoice", "execution": execution})).await;
        assert_eq!(choice["stacks"][0]["spared"].is_string(), is_spared, "{choice}");
        let card = fixture.call(json!({"action": "running"}), json!({})).await;
        assert_eq!(card.contains(WEB), !is_spared, "{card}");
        assert_eq!(card.contains("if a change of it is deployed"), request == by_name(), "{card}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_unchanged_push_ends_the_attention_that_a_sweep_by_age_has_asked_for() {
    for (request, is_open) in [(by_age(), false), (by_name(), true)] {
        let fixture = preview();
        really_chosen(&fixture, &request, "tonight", T).await;
        let sweep = run_id("arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:tonight", T);
        let cause = json!({"result": "LockHeld", "exitCode": 1, "message": "it is locked", "stack": WEB, "region": "us-east-1"});
        let end = End { status: "FAILED".into(), output: None, error: Some("LockHeld".into()), cause: Some(cause.to_string()) };
        let input = json!({"stack": WEB, "confirm": WEB, "region": "us-east-1"});
        fixture.machines.add("teardown", &format!("{sweep}-0.0-{WEB}"), &input, Some(end));
        assert!(needs_attention(&listed(&fixture, WEB).await));
        reference::push(&fixture.bucket.memory, "unchanged", T + Duration::from_millis(100));
        assert_eq!(needs_attention(&listed(&fixture, WEB).await), is_open);
    }
}

#[tokio::test(start_paused = true)]
async fn events_that_cannot_be_read_hide_no_deployment() {
    let fixture = preview();
    let cause = json!({"result": "LockHeld", "exitCode": 1, "message": "it is locked", "stack": WEB, "region": "us-east-1"});
    let end = End { status: "FAILED".into(), output: None, error: Some("LockHeld".into()), cause: Some(cause.to_string()) };
    fixture.machines.add("teardown", "by-hand", &json!({"stack": WEB, "confirm": WEB, "region": "us-east-1"}), Some(end));
    let before = listed(&fixture, WEB).await;
    assert!(before.last_push_at.is_some() && !before.last_teardown.unwrap().is_other_deployed);

    reference::push(&fixture.bucket.memory, "unchanged", T + Duration::from_hours(1));
    *fixture.bucket.rules.denied.lock().unwrap() = Some(".jsonl");
    let web = listed(&fixture, WEB).await;
    assert!(web.last_push_at.is_none() && web.last_teardown.unwrap().is_other_deployed);
}

#[tokio::test(start_paused = true)]
async fn the_forecast_of_a_preview_waits_for_the_keep_of_one_stack() {
    let fixture = preview();
    fixture.schedule([nightly(&by_age())]);
    assert_eq!(listed(&fixture, WEB).await.goes_at(), Some(TONIGHT));
    keep(&fixture, DATA, 7).await;
    assert_eq!(listed(&fixture, WEB).await.goes_at(), Some(TONIGHT + days(7)));
}

#[tokio::test(start_paused = true)]
async fn a_keep_that_outlasts_the_notice_ends_the_announcement_of_its_whole_preview() {
    for (days, is_spared) in [(1, false), (7, true)] {
        let fixture = preview();
        let input = json!({"noticeHours": 48, "request": by_age()});
        fixture.machines.add("sweep", "tonight", &input, None);
        assert_eq!(really_chosen(&fixture, &input, "tonight", T).await.len(), 3);
        keep(&fixture, DATA, days).await;
        let web = listed(&fixture, WEB).await;
        assert_eq!(matches!(web.next, Some(Next::Announced { .. })), !is_spared);
        assert_eq!(web.stays_with.as_deref(), is_spared.then_some(DATA));
    }
}

/// Stacks without numbers and tags, of which each imports from the one before it.
fn chain(names: &[&str]) -> Fixture {
    let fixture = Fixture::new();
    for (n, name) in names.iter().enumerate() {
        let imports = names[..n].last().map(|from| json!({"sourceStack": from, "sourceRegion": "us-east-1", "exportName": from}));
        let state = json!({
            "version": 11, "stackName": name, "region": "us-east-1", "resources": {}, "outputs": {*name: "x"}, "exportNames": [name],
            "imports": Vec::from_iter(imports), "lastModified": T - days(1),
        });
        fixture.bucket.memory.raw_put(&format!("cdkd/{name}/us-east-1/state.json"), state.to_string());
    }
    fixture
}

async fn page_after_keep(fixture: &Fixture, stack: &str, days: u64) -> String {
    let action = json!({"action": "keep", "stack": stack, "region": "us-east-1"});
    fixture.call(action, json!({"days": days.to_string(), "who": "Ana", "why": "demo"})).await
}

#[tokio::test(start_paused = true)]
async fn a_keep_names_the_users_that_are_deleted_before_it_expires() {
    let plain = ["Preview-Data", "Preview-Api", "Preview-Web"];
    let numbered = ["Preview-1-Data", "Preview-1-Api", "Preview-2-Web"];
    for (names, kept, days, users) in [
        (plain, 0, 7, &plain[1..]),
        (plain, 1, 7, &plain[2..]),
        (plain, 2, 7, &[]),
        (plain, 0, 1, &[]),
        (numbered, 0, 7, &numbered[2..]),
    ] {
        let fixture = chain(&names);
        fixture.schedule([nightly(&by_age())]);
        let page = page_after_keep(&fixture, names[kept], days).await;
        let warning = page.split_once("keep does not spare").map_or("", |(_, rest)| rest);
        assert_eq!(Vec::from_iter(names.into_iter().filter(|name| warning.contains(name))), users, "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_keep_names_a_user_that_the_workflow_deletes_unless_it_is_of_the_same_pull_request() {
    let names = ["Preview-1-Data", "Preview-1-Api", "Preview-2-Web"];
    let (fixture, scope) = (chain(&names), "Preview-{number}-*");
    let record = |number: u64, names: &[&str]| {
        let stacks = Vec::from_iter(names.iter().map(|name| json!({"stack": name, "region": "us-east-1"})));
        json!({"scope": scope, "number": number, "stacks": stacks, "state": {"is": "closed", "at": T}, "isLabelled": false, "seenAt": T})
    };
    let previews = [record(1, &names[..2]), record(2, &names[2..])];
    let records = json!({"version": 1, "repository": {"id": 7, "name": "acme/shop"}, "nights": {scope: T}, "previews": previews});
    fixture.bucket.memory.raw_put("ebb/previews/cdkd/7.json", records.to_string());
    let page = page_after_keep(&fixture, names[0], 7).await;
    assert!(page.contains("keep does not spare Preview-2-Web in us-east-1, which uses"), "{page}");
}

async fn keep(fixture: &Fixture, stack: &str, days: u64) {
    page_after_keep(fixture, stack, days).await;
}

#[tokio::test(start_paused = true)]
async fn a_button_releases_only_the_keep_that_its_page_has_shown() {
    let fixture = preview();
    let release = async || {
        let page = fixture.call(json!({"action": "stacks"}), json!({})).await;
        super::actions(&page).into_iter().find(|action| action["action"] == "release").unwrap()
    };
    keep(&fixture, DATA, 1).await;
    let old_button = release().await;
    keep(&fixture, DATA, 7).await;
    assert!(fixture.call(old_button, json!({})).await.contains("someone has changed the keep"));
    assert!(listed(&fixture, DATA).await.is_kept());

    let page = fixture.call(release().await, json!({})).await;
    assert!(page.contains("Ana had kept it until") && page.contains("for: demo"), "{page}");
    assert!(!listed(&fixture, DATA).await.is_kept());
}
