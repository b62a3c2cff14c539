//! Tests that `finish` writes the list of leftovers.

use ebb_core::migrate;
use std::time::Duration;

use ebb_core::record::leftovers::LogGroup;

use super::*;

fn listed(fixture: &Fixture) -> Vec<String> {
    let list = fixture.body(&key("S").leftovers()).map(|body| migrate::leftovers(body.as_bytes()).unwrap()).unwrap_or_default();
    list.entries.into_iter().map(|entry| entry.id).collect()
}

fn retaining() -> Fixture {
    prepare(|record| {
        set(record, "S/Queue", Status::Retained, Code::Retained);
        set(record, "S~Child/Topic", Status::Retained, Code::Retained);
    })
}

#[tokio::test(start_paused = true)]
async fn wherever_finish_is_killed_a_state_or_the_list_has_each_retained_resource() {
    let whole = retaining();
    whole.finish().await.unwrap();
    for call_limit in 0..whole.bucket.rules.calls() {
        let fixture = retaining();
        fixture.bucket.rules.answer_only(Some(call_limit));
        assert!(tokio::time::timeout(Duration::from_secs(60), fixture.finish()).await.is_err());
        for id in ["S/Queue", "S~Child/Topic"] {
            let state = key(id.split_once('/').unwrap().0).state();
            assert!(has(&fixture, &state) || listed(&fixture).contains(&id.to_owned()), "{id}, killed after {call_limit}");
        }
        fixture.bucket.rules.answer_only(None);
        fixture.close().await.unwrap();
        fixture.wait(75_000).await;
        fixture.finish().await.unwrap();
        assert_eq!(listed(&fixture), ["S/Queue", "S~Child/Topic"], "killed after {call_limit}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_stopped_run_lists_what_its_deletes_have_left() {
    let fixture = prepare(|record| {
        record.resources.get_mut("S/Hook").unwrap().status = Status::Waiting;
        let group = LogGroup { of: "S/Queue".into(), expected: true, ..LogGroup::default() };
        record.traces.log_groups.insert("/aws/lambda/f".into(), group);
    });
    fixture.close().await.unwrap();
    fixture.wait(75_000).await;
    fixture.finish().await.unwrap();
    assert_eq!((ended(&fixture), listed(&fixture)), (RunResult::Interrupted, vec!["S/Queue".to_owned()]));
}

#[tokio::test(start_paused = true)]
async fn a_denied_write_of_the_list_is_a_warning() {
    for operation in ["GetObject", "PutObject"] {
        let fixture = retaining();
        fixture.bucket.rules.deny(operation, &key("S").leftovers());
        let output = &fixture.finish().await.unwrap()["output"];
        assert_eq!((&output["result"], has(&fixture, &key("S").state())), (&json!("Deleted"), false));
        assert!(output["warnings"][0].as_str().unwrap().starts_with("the list of leftovers was not written"), "{output}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_teardown_that_leaves_nothing_tells_of_what_an_earlier_one_has_left() {
    let first = retaining();
    first.finish().await.unwrap();
    let mut list = migrate::leftovers(first.body(&key("S").leftovers()).unwrap().as_bytes()).unwrap();
    list.entries.truncate(1);
    list.entries[0].id = "S/Earlier".into();
    list.entries[0].physical_id = "earlier".into();
    for is_dismissed in [false, true] {
        list.entries[0].dismissed = is_dismissed;
        let second = prepare(|_| {});
        second.put(&key("S").leftovers(), &json!(list).to_string());
        let output = &second.finish().await.unwrap()["output"];
        assert_eq!(output["hasEarlierLeftovers"] == true, !is_dismissed, "{output}");
        assert!(output["stillInAws"].is_null(), "{output}");
    }
}
