//! With `madeWithin`, a teardown and a run for leftovers delete what the deployments of a pull request have made, and nothing else.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_engine::leftovers::remains::{Standing, sort_remains};
use ebb_model::request::MadeWithin;
use ebb_model::time::days;

use super::*;

const BUCKET: &str = "AWS::S3::Bucket";

/// A preview whose pull request was open for an hour before and after its history.
struct Closed {
    preview: Preview,
    within: MadeWithin,
}

fn everything() -> Value {
    json!({"deleteData": true, "deleteRetained": true, "deleteLogs": true, "removeProtection": true, "skipFinalSnapshot": true})
}

/// The options that the sweep of `delete-everything` gives a teardown. [`Closed`] fills the dates in.
fn sparing() -> Value {
    let mut options = everything();
    options["madeWithin"] = Value::Null;
    options
}

fn without(mut history: RecordedHistory, part_of_key: &str) -> RecordedHistory {
    history.versions.retain(|version| !version.key.contains(part_of_key));
    history
}

/// As in a bucket without versioning.
fn without_old_states(mut history: RecordedHistory) -> RecordedHistory {
    let last = history.versions.iter().rfind(|version| version.key.ends_with("/state.json")).unwrap().clone();
    history.versions.retain(|version| version.key != last.key || version.at == last.at);
    history
}

fn is_dated_within(entry: &Entry, within: MadeWithin, created_at: Option<Instant>) -> bool {
    entry.made_within(within).is_some_and(|made| made.agrees_with(created_at, within))
}

impl Closed {
    async fn after(name: &str, teardown: Value) -> Closed {
        Closed::from_history(RecordedHistory::read(name).unwrap(), teardown).await
    }

    async fn from_history(history: RecordedHistory, mut teardown: Value) -> Closed {
        let within = MadeWithin {
            from: history.versions[0].at - Duration::from_hours(1),
            until: history.ended_at() + Duration::from_hours(1),
        };
        if let Some(dates) = teardown.get_mut("madeWithin") {
            *dates = json!(within);
        }
        let mut preview = Preview::from_history(history).await;
        preview.tear_down(teardown).await;
        Closed { preview, within }
    }

    async fn delete_everything(&mut self) -> RunRecord {
        let mut options = everything();
        options["madeWithin"] = json!(self.within);
        self.preview.delete_leftovers(options, &[]).await
    }

    /// The types of what is still in AWS after a run.
    async fn survivors(&mut self) -> Vec<String> {
        self.delete_everything().await;
        let types = self.preview.aws.iter().map(|resource| resource["type"].as_str().unwrap().to_owned());
        BTreeSet::from_iter(types).into_iter().collect()
    }

    async fn standing(&self, resource_type: &str) -> Standing {
        let list = leftovers::read(&self.preview.fixture.bucket.memory, &self.preview.key()).await.unwrap();
        let remains = sort_remains(&list, self.within, self.preview.fixture.deps.services.clock.now());
        remains.into_iter().find(|left| left.resource_type == resource_type).unwrap().standing
    }

    /// Gives another stack a state with this one resource.
    fn deploy_other(&self, row: Value) {
        let state = json!({"version": 8, "stackName": "Other", "region": REGION, "resources": {"It": row}, "lastModified": T});
        self.preview.fixture.put(&self.preview.key().sibling("Other").state(), &state.to_string());
    }
}

#[tokio::test(start_paused = true)]
async fn what_deployments_have_left_goes_without_a_confirmation() {
    for name in [
        "renamed",
        "replaced",
        "rolled-back",
        "first-rolled-back-pushed",
        "failed-twice",
        "nested-removed",
        "log-group-removed",
        "bucket-key-renamed",
    ] {
        for teardown in [json!({}), everything(), sparing()] {
            for history in RecordedHistory::in_both_forms(name) {
                let mut closed = Closed::from_history(history, teardown.clone()).await;
                assert_eq!(closed.survivors().await, [""; 0], "{name} after {teardown}");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_first_deployment_that_has_rolled_back_leaves_nothing() {
    let mut history = RecordedHistory::read("first-rolled-back-pushed").unwrap();
    let end = history.versions.iter().position(|version| version.key.ends_with(".jsonl")).unwrap();
    history.versions.truncate(end + 1);
    let events = history.versions[end].body.clone().unwrap();
    history.aws.retain(|resource| events.contains(resource["id"].as_str().unwrap()) && resource["type"] != "AWS::SQS::Queue");
    let mut closed = Closed::from_history(history, everything()).await;
    assert!(closed.preview.has(TABLE));
    assert_eq!(closed.survivors().await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn of_a_cancelled_deployment_only_a_create_without_an_id_stays_with_its_key() {
    let mut closed = Closed::after("first-cancelled", everything()).await;
    assert_eq!(closed.standing(BUCKET).await, Standing::Deletable);
    // AWS deletes the policy with its bucket.
    closed.preview.aws.retain(|resource| resource["type"] != "AWS::S3::BucketPolicy");
    assert_eq!(closed.survivors().await, [TABLE, KEY]);
    assert_eq!([closed.standing(TABLE).await, closed.standing(KEY).await], [Standing::Unproven; 2]);

    assert!(!Closed::after("first-cancelled-no-flags", everything()).await.survivors().await.contains(&"AWS::SQS::Queue".into()));
    assert_eq!(Closed::after("first-cancelled-pushed", everything()).await.survivors().await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn deletion_protection_does_not_stop_the_delete_of_a_renamed_table() {
    let mut closed = Closed::after("renamed", everything()).await;
    closed.preview.protected = TABLE;
    let options = json!({"deleteData": true, "deleteRetained": true, "madeWithin": closed.within});
    closed.preview.delete_leftovers(options, &[]).await;
    assert_eq!([closed.standing(TABLE).await, closed.standing(KEY).await], [Standing::Stuck; 2]);
    assert_eq!(closed.survivors().await, [""; 0]);
    assert_eq!(closed.standing(KEY).await, Standing::PendingDeletion);
}

#[tokio::test(start_paused = true)]
async fn what_was_made_too_early_or_deployed_too_late_stays_as_it_is() {
    let history = RecordedHistory::read("renamed").unwrap();
    let first_end = history.versions.iter().find(|version| version.key.ends_with(".jsonl")).unwrap().at;
    let (start, end) = (history.versions[0].at - Duration::from_hours(1), history.ended_at() + Duration::from_hours(1));
    for (from, until) in [(end, end + Duration::from_hours(1)), (start - Duration::from_hours(1), start), (start, first_end)] {
        let mut closed = Closed::after("renamed", json!({})).await;
        let (own, aws, list) = (closed.within, closed.preview.aws.clone(), closed.preview.list().await);
        closed.within = MadeWithin { from, until };
        let record = closed.delete_everything().await;
        assert!(record.resources.values().all(|row| row.has_reason(Code::UnprovenOrigin)), "{:?}", record.resources);
        assert_eq!((&closed.preview.aws, closed.preview.list().await), (&aws, list));
        assert_eq!(closed.standing(TABLE).await, Standing::OtherDates);
        closed.within = own;
        assert_eq!(closed.survivors().await, [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_earlier_stack_of_the_same_name_keeps_its_entries_in_a_shared_list() {
    let [first, second] = RecordedHistory::read("second-life").unwrap().around_destroy();
    let within =
        MadeWithin { from: second.versions[0].at - Duration::from_hours(1), until: second.ended_at() + Duration::from_hours(1) };
    let mut preview = Preview::from_history(first).await;
    preview.tear_down(json!({})).await;
    let old = preview.list().await;
    second.write_to(&preview.fixture.bucket.memory);
    preview.fixture.wait(second.ended_at() + Duration::from_secs(10) - preview.fixture.deps.services.clock.now()).await;
    preview.tear_down(json!({})).await;
    let mut closed = Closed { preview, within };
    assert!(closed.preview.has(BUCKET));
    closed.delete_everything().await;
    assert!(old.len() == 2 && old.iter().all(|entry| closed.preview.exists(&entry.physical_id)), "{old:?}");
    let mut left = closed.preview.list().await;
    left.retain(|entry| entry.kind != ebb_engine::stored::list::Kind::PendingDeletion);
    assert_eq!(left, old);
    assert!(!closed.preview.has(BUCKET));
}

#[tokio::test(start_paused = true)]
async fn what_a_person_has_taken_out_of_the_state_stays_with_its_key() {
    for name in ["orphaned", "orphaned-with-delete", "rollback-command-pushed"] {
        for history in RecordedHistory::in_both_forms(name) {
            let mut closed = Closed::from_history(history, everything()).await;
            let before = closed.preview.aws.clone();
            closed.delete_everything().await;
            assert!(closed.preview.has(TABLE) && closed.preview.aws == before, "{name}");
            assert_eq!(closed.standing(TABLE).await, Standing::Unproven, "{name}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_imported_table_stays_and_the_key_beside_it_goes() {
    let mut closed = Closed::after("imported", json!({})).await;
    assert_eq!(closed.survivors().await, [TABLE]);
    assert_eq!(closed.standing(TABLE).await, Standing::Unproven);
}

#[tokio::test(start_paused = true)]
async fn the_teardown_spares_a_retained_table_that_someone_has_imported_and_nothing_that_a_deployment_has_made() {
    let mut closed = Closed::after("imported", sparing()).await;
    assert_eq!(closed.survivors().await, [TABLE]);
    assert_eq!(closed.standing(TABLE).await, Standing::Unproven);
    assert!(!Closed::after("imported", everything()).await.preview.has(TABLE));
    for name in ["control", "updated", "replaced-late", "bucket-new-key"] {
        let spared = Closed::from_history(RecordedHistory::of_today(name), sparing()).await;
        let plain = Closed::from_history(RecordedHistory::of_today(name), everything()).await;
        assert_eq!(spared.preview.aws, plain.preview.aws, "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_imported_table_also_stays_if_no_deployment_has_created_anything() {
    let mut history = RecordedHistory::read("imported").unwrap();
    for version in history.versions.iter_mut().filter(|version| version.key.ends_with(".jsonl")) {
        let body = version.body.as_mut().unwrap();
        *body = body.split_inclusive('\n').filter(|line| !line.contains(r#""CREATE""#)).collect();
    }
    assert!(Closed::from_history(history, sparing()).await.survivors().await.contains(&TABLE.into()));
}

// An import under the logical ID of an earlier table leaves the same events as this replacement.
#[tokio::test(start_paused = true)]
async fn a_table_that_an_update_has_brought_goes_only_when_the_date_of_aws_has_proven_it() {
    let mut closed = Closed::after("replaced", sparing()).await;
    let list = closed.preview.list().await;
    let new = list.iter().find(|entry| entry.physical_id == "replaced-ordersa9b65338-v2").unwrap();
    assert!(closed.preview.exists(&new.physical_id));
    assert!(!is_dated_within(new, closed.within, Some(closed.within.from + Duration::from_millis(1))));
    assert_eq!(closed.survivors().await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn nothing_goes_without_the_events() {
    let mut history = RecordedHistory::read("renamed").unwrap();
    history.versions.retain(|version| !version.key.contains("/deployments/"));
    let mut closed = Closed::from_history(history, json!({})).await;
    closed.delete_everything().await;
    assert_eq!(closed.preview.aws.len(), 3);
}

#[tokio::test(start_paused = true)]
async fn after_many_pushes_a_name_with_the_stack_in_it_and_a_date_prove_nothing() {
    let mut closed = Closed::after("replaced-late", sparing()).await;
    let list = closed.preview.list().await;
    let old = list.iter().find(|entry| entry.facts.was_candidate).unwrap();
    assert!(!is_dated_within(old, closed.within, Some(closed.within.from + Duration::from_millis(1))));
    assert_eq!(closed.survivors().await, [TABLE, KEY]);
}

#[tokio::test(start_paused = true)]
async fn what_cancelled_and_killed_deployments_of_todays_cdkd_have_made_goes() {
    for name in
        ["first-cancelled-no-flags", "later-cancelled", "later-cancelled-pushed", "later-cancelled-retried", "events-lost"]
    {
        for teardown in [json!({}), sparing()] {
            let mut closed = Closed::from_history(RecordedHistory::of_today(name), teardown.clone()).await;
            assert_eq!(closed.survivors().await, [""; 0], "{name} after {teardown}");
            // A killed job writes no journal.
            let killed = without(RecordedHistory::of_today(name), "rollback-journal");
            assert_eq!(
                Closed::from_history(killed, teardown.clone()).await.survivors().await,
                [""; 0],
                "{name} after {teardown}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_record_proves_a_key_and_a_chosen_name_after_cdkd_has_deleted_their_events() {
    let closed = Closed::from_history(RecordedHistory::of_today("replaced-early"), sparing()).await;
    assert!(!closed.preview.exists("replacedearly-ordersa9b65338-v2"));
    // The hash in its name does not say who has taken the old table out of the stack.
    assert_eq!(closed.standing(TABLE).await, Standing::Unproven);
    assert!(closed.preview.entry(KEY).await.facts.made.unwrap().is_create_seen);

    let mut late = Closed::from_history(RecordedHistory::of_today("replaced-late"), sparing()).await;
    assert_eq!(late.survivors().await, [""; 0]);

    let unversioned = Closed::from_history(without_old_states(RecordedHistory::of_today("replaced-early")), sparing()).await;
    assert!(unversioned.preview.exists("replacedearly-ordersa9b65338-v2"));
}

#[tokio::test(start_paused = true)]
async fn no_sweep_takes_a_retained_import_once_the_workflow_has_left_it() {
    let mut closed = Closed::from_history(RecordedHistory::of_today("imported"), json!({})).await;
    assert_eq!(closed.survivors().await, [TABLE]);
    let sweep = closed.preview.delete_leftovers(everything(), &[]).await;
    let table = closed.preview.entry(TABLE).await;
    assert!(closed.preview.has(TABLE) && table.stuck().is_some() && !table.calls_in(&sweep.run));
    closed.preview.delete_leftovers(all_options(), &[&table]).await;
    assert!(!closed.preview.has(TABLE));
}

#[tokio::test(start_paused = true)]
async fn an_import_stays_without_any_event_and_with_the_policy_delete_and_no_sweep_takes_it() {
    let mut history = without(RecordedHistory::of_today("imported"), "/deployments/");
    for version in history.versions.iter_mut().filter(|version| version.key.ends_with("/state.json")) {
        version.body = version.body.take().map(|body| body.replace(r#""Retain""#, r#""Delete""#));
    }
    let mut closed = Closed::from_history(history, sparing()).await;
    assert_eq!(closed.survivors().await, [TABLE]);
    closed.preview.delete_leftovers(everything(), &[]).await;
    assert!(closed.preview.has(TABLE));
    let table = closed.preview.entry(TABLE).await;
    closed.preview.delete_leftovers(all_options(), &[&table]).await;
    assert!(!closed.preview.has(TABLE));
}

#[tokio::test(start_paused = true)]
async fn a_hash_proves_the_maker_and_leaves_the_date_to_aws() {
    let history = || without_old_states(without(RecordedHistory::of_today("renamed"), "/deployments/"));
    let at = history().ended_at();
    let within = MadeWithin { from: at - Duration::from_hours(1), until: at + Duration::from_hours(1) };
    for (created_at, goes) in [(Some(at), true), (Some(within.from - Duration::from_millis(1)), false), (None, false)] {
        let (mut preview, mut options) = (Preview::from_history(history()).await, everything());
        (preview.created_at, options["madeWithin"]) = (created_at, json!(within));
        let record = preview.tear_down(options).await;
        let table = record.resources.values().find(|row| row.resource_type == TABLE).unwrap();
        assert_eq!(!preview.exists(&table.physical_id), goes, "{created_at:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_saving_and_a_dismissal_hold_a_proven_orphan_and_its_key() {
    for is_dismissed in [false, true] {
        let mut closed = Closed::after("renamed", everything()).await;
        let table = closed.preview.entry(TABLE).await;
        if is_dismissed {
            closed.preview.dismiss(TABLE).await;
        } else {
            let request = run(&closed.preview.stack, REGION, json!({"onlyLeftovers": true}));
            closed.preview.run(Run { retain_resources: vec![table.name_in_run()], ..request }).await;
        }
        assert_eq!(closed.survivors().await, [TABLE, KEY]);
        assert_eq!([closed.standing(TABLE).await, closed.standing(KEY).await], [Standing::Saved; 2]);
    }
}

#[tokio::test(start_paused = true)]
async fn another_stack_that_records_or_needs_a_proven_orphan_holds_it() {
    for is_recorded in [false, true] {
        let mut closed = Closed::after("renamed", everything()).await;
        let table = closed.preview.entry(TABLE).await.physical_id;
        let arn = format!("arn:aws:dynamodb:{REGION}:{}:table/{table}", ebb_testing::ACCOUNT);
        closed.deploy_other(if is_recorded {
            json!({"resourceType": TABLE, "physicalId": table, "properties": {"TableName": table}})
        } else {
            let properties = json!({"Environment": {"Variables": {"TABLE": arn}}});
            json!({"resourceType": "AWS::Lambda::Function", "physicalId": "reader", "properties": properties})
        });
        assert_eq!(closed.survivors().await, [TABLE, KEY], "{is_recorded}");
        closed.preview.fixture.bucket.memory.raw_delete(&closed.preview.key().sibling("Other").state());
        if !is_recorded {
            assert_eq!(closed.standing(TABLE).await, Standing::Needed);
            // `Other` is no preview.
            assert_eq!(closed.survivors().await, [TABLE, KEY]);
            closed.preview.fixture.wait(days(13)).await;
            assert_eq!(closed.survivors().await, [TABLE, KEY]);
            assert_eq!([closed.standing(TABLE).await, closed.standing(KEY).await], [Standing::Needed; 2]);
            closed.preview.fixture.wait(days(1)).await;
            assert_eq!(closed.survivors().await, [""; 0]);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_log_group_that_aws_has_made_follows_its_function() {
    let closed = Closed::after("function-renamed", json!({})).await;
    let list = closed.preview.list().await;
    assert_eq!(list.len(), 3);
    for group in list {
        let dates = [closed.within.from - Duration::from_millis(1), closed.within.until + Duration::from_millis(1)];
        assert_eq!(dates.map(|at| is_dated_within(&group, closed.within, Some(at))), [false, true], "{group:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_events_of_another_stack_of_the_preview_prove_a_table_that_has_moved_from_there() {
    for (stacks, goes) in [(["Moved", "Renamed"].as_slice(), true), (&["Moved"], false)] {
        let mut history = without_old_states(RecordedHistory::of_today("renamed"));
        let at = history.ended_at();
        for version in history.versions.iter_mut().filter(|version| version.key.ends_with("/state.json")) {
            version.key = version.key.replace("/Renamed/", "/Moved/");
            version.body = version.body.take().map(|body| body.replace(r#""Renamed""#, r#""Moved""#));
            version.at = at;
        }
        history.stack = "Moved".to_owned();
        let mut preview = Preview::from_history(history).await;
        let stacks = Vec::from_iter(stacks.iter().map(|stack| json!({"stack": stack, "region": REGION})));
        let record = json!({"scope": "s", "number": 42, "stacks": stacks, "state": {"is": "merged", "at": at}, "isLabelled": false, "seenAt": at});
        let all = json!({"version": 1, "repository": {"id": 7, "name": "acme/shop"}, "nights": {}, "previews": [record]});
        preview.fixture.put(&ebb_engine::previews::records::key("cdkd", 7), &all.to_string());
        let mut options = everything();
        options["madeWithin"] = json!({"from": at - Duration::from_hours(1), "until": at + Duration::from_hours(1)});
        options["pullRequest"] = json!({"repository": 7, "number": 42, "removesAnyProtection": false});
        preview.tear_down(options).await;
        assert_eq!(preview.has(KEY), !goes);
    }
}
