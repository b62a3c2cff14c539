//! Tests that `finish` writes the list of leftovers.

use std::time::Duration;

use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::migrate;
use ebb_engine::stored::list::Entry;
use ebb_engine::stored::mark::Holder;
use ebb_engine::stored::record::LogGroup;
use ebb_model::Instant;
use ebb_model::request::OnlyLeftovers;
use ebb_model::time::days;
use ebb_store::marks;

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
        fixture.wait(Duration::from_secs(75)).await;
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
    fixture.wait(Duration::from_secs(75)).await;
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

/// A worker has deleted a database and written its result. Then the run was cut off, and another one has taken its lock.
async fn abandoned_after_a_snapshot() -> Fixture {
    let fixture = prepare(|record| {
        record.resources.insert("S/Queue".into(), resource("AWS::RDS::DBInstance", Status::InFlight));
    });
    let record = fixture.stored().unwrap();
    let final_snapshot = Some(ebb_model::FinalSnapshot::taken("db-final"));
    let result = TaskResult { final_snapshot, ..TaskResult::new("S/Queue", record.step, TaskOutcome::Deleted) };
    results::write(&*fixture.bucket, &record.run, &result).await.unwrap();
    fixture.put(&key("S").lock(), &foreign_lock());
    fixture
}

async fn finish_as_next_teardown(fixture: &Fixture) -> usize {
    let next = Run { run_id: "next".into(), ..fixture.run.clone() };
    let unended = record::unended(&*fixture.bucket, &next).await.unwrap();
    let found = unended.len();
    for abandoned in unended {
        finish_abandoned(abandoned, &*fixture.bucket, &fixture.deps.services).await.unwrap();
    }
    found
}

#[tokio::test(start_paused = true)]
async fn a_run_without_its_lock_still_lists_the_final_snapshot_that_only_a_result_names() {
    for is_keeper in [true, false] {
        let fixture = abandoned_after_a_snapshot().await;
        let state = fixture.body(&key("S").state());
        if is_keeper {
            fixture.finish().await.unwrap();
        } else {
            assert_eq!(finish_as_next_teardown(&fixture).await, 1);
        }
        let list = migrate::leftovers(fixture.body(&key("S").leftovers()).unwrap().as_bytes()).unwrap();
        assert_eq!(
            Vec::from_iter(list.entries.iter().map(|entry| (&*entry.physical_id, entry.unverified))),
            [("db-final", false)]
        );
        assert_eq!((fixture.body(&key("S").state()), fixture.lock("S")), (state, Some(foreign_lock())));
        let result = if is_keeper { RunResult::LockLost } else { RunResult::Interrupted };
        assert_eq!((ended(&fixture), finish_as_next_teardown(&fixture).await), (result, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn what_an_abandoned_run_has_left_is_new_when_it_is_listed_and_later_entries_stay() {
    let fixture = abandoned_after_a_snapshot().await;
    let entry = json!({"kind": "retained", "id": "S/Queue", "type": "AWS::RDS::DBInstance", "why": "", "leftAt": 1, "runId": "later",
        "physicalId": fixture.stored().unwrap().resources["S/Queue"].physical_id});
    fixture.put(&key("S").leftovers(), &json!({"version": 3, "entries": [entry]}).to_string());
    fixture.wait(days(30)).await;
    let now = fixture.deps.services.clock.now();
    finish_as_next_teardown(&fixture).await;
    let list = migrate::leftovers(fixture.body(&key("S").leftovers()).unwrap().as_bytes()).unwrap();
    assert_eq!(Vec::from_iter(list.entries.iter().map(|entry| entry.left_at)), [Instant::from_millis(1), now]);
    assert_eq!(fixture.deps.services.clock.now(), now, "it does not wait for a lock that is not its own");
}

#[tokio::test(start_paused = true)]
async fn a_record_that_ebb_may_not_read_does_not_stop_the_next_teardown() {
    let fixture = abandoned_after_a_snapshot().await;
    fixture.bucket.rules.deny("GetObject", &key("S").run_record(&fixture.run.run_id));
    assert_eq!(finish_as_next_teardown(&fixture).await, 0);
}

/// The run has deleted the leftover table `orders`. After it has lost its lock, a deployment can make a table of that name.
#[tokio::test(start_paused = true)]
async fn a_run_of_leftovers_ends_a_saving_only_while_it_has_its_lock() {
    for has_lock in [true, false] {
        let entry = json!({"kind": "retained", "id": "S/Orders", "type": "AWS::DynamoDB::Table", "physicalId": "orders", "why": "",
            "leftAt": 1, "runId": "earlier"});
        let entry: Entry = serde_json::from_value(entry).unwrap();
        let (id, path) = (format!("S/{}", entry.name_in_run()), MarkPaths::in_stack(&key("S")).leftover(&entry));
        let mut record = record();
        record.run.options.only_leftovers = Some(OnlyLeftovers::All);
        record.stacks.clear();
        record.resources.insert(id.clone(), resource(&entry.resource_type, Status::Deleted));
        record.traces.listed.entries.insert(id, entry.clone());
        record.traces.listed.marks.insert(path.clone());
        let mut fixture = Fixture::new();
        fixture.run = record.run.clone();
        fixture.store(&record);
        let saving = Holder::request(&record.run, &ebb_engine::Node::new("S", entry.row()));
        marks::add(&*fixture.bucket, &*fixture.deps.services.clock, &path, &[saving]).await.unwrap();
        if has_lock {
            fixture.take_locks(&["S"]);
            fixture.finish().await.unwrap();
        } else {
            fixture.put(&key("S").lock(), &foreign_lock());
            assert_eq!(finish_as_next_teardown(&fixture).await, 1);
        }
        assert_eq!(marks::holders(&*fixture.bucket, &path).await.unwrap().is_empty(), has_lock);
    }
}
