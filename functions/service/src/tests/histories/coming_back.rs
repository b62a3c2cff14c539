//! A preview with a key, a bucket and a table with a fixed name is torn down. Ten days later, a push fails at that name.

use std::time::Duration;

use ebb_engine::restore::ways_back::{LastPush, WaysBack};
use ebb_engine::stored::list::{Kind, LeftBy, List};
use ebb_model::Instant;
use ebb_model::cdkd::history::TriedCreate;
use ebb_model::text::iso;
use ebb_render::restore::check::{known_data, other_data};

use super::*;
use crate::forecast::Forecaster;
use crate::tests::scene::{deploy, row};

const BUCKET: &str = "AWS::S3::Bucket";

/// The preview after its teardown, and the push that is still to come.
pub(super) async fn swept() -> (Preview, RecordedHistory) {
    let [life, push] = RecordedHistory::read("name-taken").unwrap().around_destroy();
    let mut preview = Preview::from_history(life).await;
    preview.tear_down(json!({})).await;
    (preview, push)
}

fn replace(history: &mut RecordedHistory, old: &str, new: &str) {
    assert!(history.versions.iter().flat_map(|version| &version.body).any(|body| body.contains(old)), "{old}");
    history.versions.iter_mut().flat_map(|version| &mut version.body).for_each(|body| *body = body.replace(old, new));
}

impl Preview {
    pub(super) async fn change_list(&self, change: impl FnOnce(&mut List)) {
        let mut list = leftovers::read(&self.fixture.bucket.memory, &self.key()).await.unwrap();
        change(&mut list);
        self.fixture.bucket.memory.raw_put(&self.key().leftovers(), json!(list).to_string());
    }

    async fn pushed(&self, push: &RecordedHistory) {
        push.write_to(&self.fixture.bucket.memory);
        self.fixture.wait(push.ended_at() + Duration::from_secs(10) - self.fixture.deps.services.clock.now()).await;
    }

    pub(super) async fn ways_back(&self) -> WaysBack {
        self.ways_back_in(&self.fixture).await
    }

    async fn ways_back_in(&self, installation: &Fixture) -> WaysBack {
        let Fixture { bucket, deps, .. } = &self.fixture;
        let forecaster = Forecaster { services: &deps.services, guardrails: &installation.deps.guardrails, index: &deps.index };
        let list = leftovers::read(&bucket.memory, &self.key()).await.unwrap();
        let run = Run {
            timestamp: deps.services.clock.now() + Duration::from_hours(1),
            ..run(&self.stack, REGION, json!({"dryRun": true}))
        };
        forecaster.ways_back(&bucket.memory, &run, &list, &list.entries, true).await.unwrap()
    }

    async fn free_names(&mut self, ways: &WaysBack) {
        let request = ways.without_data.as_ref().and_then(|way| way.request.clone()).unwrap_or_else(|| panic!("{ways:?}"));
        let plain = run(&self.stack, REGION, json!({}));
        self.run(Run { options: request.options, confirm_resources: request.confirm_resources, ..plain }).await;
    }

    /// Gives the stack a state that has only this retained table, under the logical ID of the `old` one.
    pub(super) fn record_table(&mut self, old: &Entry, name: &str) {
        let mut table = row(TABLE, name, json!({"TableName": name}), &[]);
        table["deletionPolicy"] = "Retain".into();
        deploy(&self.fixture, &self.stack, json!({old.origin().1: table}));
        if !self.exists(name) {
            self.aws.push(json!({"type": TABLE, "id": name}));
        }
    }

    async fn other_data(&self, known: &[String]) -> Vec<String> {
        other_data(&self.ways_back().await, known).unwrap()
    }

    async fn tidy_before(&mut self, time: Instant) {
        self.tear_down(json!({"onlyLeftovers": iso(time), "deleteData": true, "deleteRetained": true})).await;
    }
}

#[tokio::test(start_paused = true)]
async fn both_ways_back_are_the_same_before_the_push_after_it_and_after_its_teardown() {
    for steps in 0..3 {
        let (mut preview, push) = swept().await;
        let first = preview.list().await;
        if steps > 0 {
            preview.pushed(&push).await;
        }
        if steps > 1 {
            preview.tear_down(json!({})).await;
        }
        let ways = preview.ways_back().await;
        let with_data = ways.with_data.clone().unwrap();
        assert_eq!(
            with_data.import,
            first.iter().map(|it| (it.origin().1.to_owned(), it.physical_id.clone())).collect(),
            "{steps}"
        );
        assert_eq!((with_data.retain.len(), with_data.has_other_lives, with_data.deleted_at), (0, false, first[0].left_at));
        assert_eq!(ways.last_push == LastPush::RolledBack, steps == 1);
        assert_eq!(with_data.with_other_key, if steps > 0 { vec!["bucket Uploads"] } else { vec![] }, "{steps}");
        let keys = if steps > 1 { "key Key (2 copies)" } else { "key Key" };
        assert_eq!(ways.without_data.clone().unwrap().request.unwrap().deletes, ["bucket Uploads", keys, "table Legacy"]);
        preview.free_names(&ways).await;
        assert!(!preview.has(TABLE) && !preview.has(BUCKET), "{steps}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_create_whose_outcome_is_unknown_holds_the_table_until_the_stack_is_torn_down() {
    for has_events in [true, false] {
        let (mut preview, mut push) = swept().await;
        replace(&mut push, "already exists", "is being created");
        push.versions.retain(|version| has_events || !version.key.ends_with(".jsonl"));
        preview.pushed(&push).await;
        let way = preview.ways_back().await.without_data.unwrap();
        assert!(way.request.is_none() && way.obstacles[0].ends_with("until its stack is deployed or torn down"), "{way:?}");
        preview.delete_leftovers(all_options(), &[]).await;
        assert!(preview.has(TABLE));
        preview.tear_down(json!({})).await;
        preview.delete_leftovers(all_options(), &[]).await;
        assert!(!preview.has(TABLE));
    }
}

#[tokio::test(start_paused = true)]
async fn the_failed_create_of_another_stack_still_holds_the_table() {
    let (mut preview, mut push) = swept().await;
    replace(&mut push, "NameTaken", "Other");
    push.versions.iter_mut().for_each(|version| version.key = version.key.replace("NameTaken", "Other"));
    preview.pushed(&push).await;
    preview.delete_leftovers(all_options(), &[]).await;
    assert!(preview.has(TABLE));
}

#[tokio::test(start_paused = true)]
async fn the_push_restarts_the_time_to_undo_also_once_its_journal_is_gone() {
    for is_torn_down in [false, true] {
        let (mut preview, push) = swept().await;
        preview.pushed(&push).await;
        if is_torn_down {
            preview.tear_down(json!({})).await;
        }
        preview.tidy_before(push.ended_at() - Duration::from_hours(1)).await;
        assert_eq!(preview.aws, push.aws, "{is_torn_down}");
        preview.tidy_before(preview.fixture.deps.services.clock.now()).await;
        assert!(!preview.has(TABLE) && !preview.has(BUCKET), "{is_torn_down}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_rollback_makes_no_orphan_of_a_listed_bucket_and_adds_its_key() {
    let (mut preview, push) = swept().await;
    preview.pushed(&push).await;
    preview.tear_down(json!({})).await;
    let bucket = preview.entry(BUCKET).await;
    assert_eq!((bucket.kind, bucket.facts.was_candidate, bucket.facts.needs.len()), (Kind::Retained, false, 2));
    preview.protected = BUCKET;
    preview.delete_leftovers(all_options(), &[]).await;
    assert!(bucket.facts.needs.iter().all(|key| preview.exists(key)));
    preview.protected = "";
    preview.delete_leftovers(all_options(), &[]).await;
    assert!(preview.aws.is_empty(), "{:?}", preview.aws);
}

#[tokio::test(start_paused = true)]
async fn a_listed_bucket_that_has_left_its_next_state_without_a_rollback_is_rescued() {
    let (mut preview, mut push) = swept().await;
    for body in push.versions.iter_mut().filter(|version| version.key.ends_with(".jsonl")).flat_map(|version| &mut version.body) {
        *body = Vec::from_iter(body.lines().filter(|line| !line.contains("ROLLBACK"))).join("\n");
    }
    preview.pushed(&push).await;
    preview.tear_down(json!({})).await;
    preview.delete_leftovers(all_options(), &[]).await;
    assert_eq!((preview.entry(BUCKET).await.kind, preview.has(BUCKET)), (Kind::Orphan, true));
}

#[tokio::test(start_paused = true)]
async fn no_request_frees_a_name_against_a_choice_or_a_guardrail() {
    let (preview, _) = swept().await;
    let way = preview.ways_back_in(&Fixture::new()).await.without_data.unwrap();
    assert!(way.request.is_none() && way.obstacles[0].contains("AllowDeleteRetained"), "{way:?}");
    preview.dismiss(BUCKET).await;
    assert!(!preview.ways_back().await.without_data.unwrap().request.unwrap().deletes.contains(&"bucket Uploads".to_owned()));
    preview.dismiss(TABLE).await;
    let ways = preview.ways_back().await;
    assert_eq!((ways.without_data.unwrap().request, ways.with_data.unwrap().import.len()), (None, 3));
}

#[tokio::test(start_paused = true)]
async fn the_request_confirms_a_table_that_stays_for_a_grant_and_says_so() {
    let (mut preview, _) = swept().await;
    let arn = format!("arn:aws:dynamodb:us-east-1:123456789012:table/{}", preview.entry(TABLE).await.physical_id);
    let policy = json!({"PolicyDocument": {"Statement": [{"Effect": "Allow", "Action": "dynamodb:Scan", "Resource": arn}]}});
    deploy(&preview.fixture, "Reports", json!({"Reader": row("AWS::IAM::Policy", "reader", policy, &[])}));
    preview.delete_leftovers(all_options(), &[]).await;
    assert!(preview.has(TABLE));
    let ways = preview.ways_back().await;
    preview.free_names(&ways).await;
    assert!(!preview.has(TABLE));
    assert!(ways.without_data.unwrap().request.unwrap().overrides[0].contains("grants access to it"));
}

#[tokio::test(start_paused = true)]
async fn a_later_life_has_a_second_copy_which_an_earlier_request_does_not_delete() {
    let (mut preview, _) = swept().await;
    let (earlier, old) = (preview.ways_back().await, preview.entry(TABLE).await);
    preview.record_table(&old, "newer");
    let ways = preview.ways_back().await;
    let way = ways.with_data.unwrap();
    assert_eq!((&way.two_copies[..], way.import.len(), ways.without_data), (&["table Legacy".to_owned()][..], 2, None));
    assert!(way.retain.contains(&old.name_in_run()));

    preview.tear_down(json!({})).await;
    let way = preview.ways_back().await.with_data.unwrap();
    assert_eq!((way.import[old.origin().1].as_str(), way.has_other_lives), ("newer", true));
    preview.free_names(&earlier).await;
    assert!(preview.exists("newer") && !preview.exists(&old.physical_id));
}

#[tokio::test(start_paused = true)]
async fn the_import_has_nothing_that_is_nested_renamed_or_made_by_a_failed_deployment() {
    for (name, imported, not_restored) in [
        ("renamed", &["Key961B73FD", "PurchasesEF13D839"][..], "(renamed, replaced or removed)"),
        ("nested-removed", &["Key961B73FD"], "(nested)"),
        ("first-rolled-back-pushed", &["Key961B73FD", "PurchasesEF13D839"], ""),
        ("rolled-back", &["Key961B73FD"], ""),
    ] {
        let mut preview = Preview::after(name).await;
        preview.tear_down(json!({})).await;
        let ways = preview.ways_back().await;
        let way = ways.with_data.clone().unwrap();
        assert_eq!(Vec::from_iter(way.import.keys()), imported, "{name}");
        assert!(
            way.not_restored.concat().ends_with(not_restored) && way.not_restored.is_empty() == not_restored.is_empty(),
            "{way:?}"
        );
        if name == "rolled-back" {
            assert!(ways.left_out.contains(&"table Orders".to_owned()), "{ways:?}");
            assert_eq!(way.still_in_the_way, ["table Orders"]);
            preview.free_names(&ways).await;
            assert!(!preview.has(TABLE));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_push_after_the_command_was_printed_spares_the_whole_life_with_or_without_a_journal() {
    for has_journal in [true, false] {
        let (mut preview, mut push) = swept().await;
        let ways = preview.ways_back().await;
        push.versions.retain(|version| has_journal || !version.key.ends_with("rollback-journal.json"));
        for events in push.versions.iter_mut().filter(|version| version.key.ends_with(".jsonl")).flat_map(|it| &mut it.body) {
            *events = Vec::from_iter(events.lines().filter(|line| !line.contains("Uploads"))).join("\n");
        }
        preview.pushed(&push).await;
        preview.free_names(&ways).await;
        assert!(preview.has(TABLE) && preview.has(BUCKET), "{has_journal}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_request_removes_only_a_protection_that_is_in_the_way_and_says_so() {
    for is_protected in [true, false] {
        let [mut life, _] = RecordedHistory::read("name-taken").unwrap().around_destroy();
        replace(&mut life, "\"TableName\":", &format!("\"DeletionProtectionEnabled\": {is_protected}, \"TableName\":"));
        let mut preview = Preview::from_history(life).await;
        preview.tear_down(json!({})).await;
        let request = preview.ways_back().await.without_data.unwrap().request.unwrap();
        assert_eq!((request.options.remove_protection, request.overrides.len()), (is_protected, usize::from(is_protected)));
    }
}

#[tokio::test(start_paused = true)]
async fn the_label_tells_of_a_protected_user_pool_that_is_not_in_the_way() {
    for is_table_protected in [true, false] {
        let (mut preview, _) = swept().await;
        let table = json!({"TableName": "orders", "DeletionProtectionEnabled": is_table_protected});
        let mut resources = json!({
            "Orders": row(TABLE, "orders", table, &[]),
            "Users": row("AWS::Cognito::UserPool", "us-east-1_AbCdEfGhI", json!({"DeletionProtection": "ACTIVE"}), &[]),
        });
        for row in resources.as_object_mut().unwrap().values_mut() {
            row["deletionPolicy"] = "Retain".into();
            preview.aws.push(json!({"type": row["resourceType"], "id": row["physicalId"]}));
        }
        deploy(&preview.fixture, &preview.stack, resources);
        preview.tear_down(json!({})).await;
        let request = preview.ways_back().await.without_data.unwrap().request.unwrap();
        let is_told = request.overrides.iter().any(|line| line.starts_with("user pool Users"));
        assert_eq!((is_told, request.may_leave_some), (is_table_protected, !is_table_protected), "{request:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_name_is_in_the_way_of_a_stack_whose_last_push_has_succeeded() {
    let (preview, mut push) = swept().await;
    assert!(preview.ways_back().await.without_data.is_some());
    for body in push.versions.iter_mut().filter(|version| version.key.ends_with(".jsonl")).flat_map(|version| &mut version.body) {
        *body = body.replace("\"result\":\"FAILED\"", "\"result\":\"SUCCEEDED\"");
    }
    preview.pushed(&push).await;
    let ways = preview.ways_back().await;
    assert_eq!((ways.last_push, ways.without_data), (LastPush::Succeeded, None));
}

#[tokio::test(start_paused = true)]
async fn after_a_success_only_a_failure_at_the_name_puts_it_in_the_way() {
    for is_at_name in [true, false] {
        let (preview, mut push) = swept().await;
        if !is_at_name {
            replace(&mut push, TABLE, "AWS::SQS::Queue");
        }
        preview.pushed(&push).await;
        let events = push.versions.iter().rfind(|version| version.key.ends_with(".jsonl")).unwrap().body.clone().unwrap();
        let before = preview.key().events(&run_id(ARN, push.ended_at() - Duration::from_hours(1)));
        preview.fixture.bucket.memory.raw_put(&before, events.replace(r#""result":"FAILED""#, r#""result":"SUCCEEDED""#));
        assert_eq!(preview.ways_back().await.without_data.is_some(), is_at_name);
    }
}

#[tokio::test(start_paused = true)]
async fn a_failed_push_gives_the_snapshot_of_that_life_more_time_too() {
    let (preview, push) = swept().await;
    let table = preview.entry(TABLE).await;
    let create = TriedCreate { id: table.id.clone(), resource_type: TABLE.to_owned(), physical_id: None, at: push.ended_at() };
    let snapshot = Entry { kind: Kind::FinalSnapshot, ..table.clone() };
    let mut list = List::default();
    let earlier_entry = Entry { run_id: "0".to_owned(), ..snapshot.clone() };
    let partial_entry = Entry { id: format!("{}Reports", snapshot.id), ..earlier_entry.clone() };
    list.entries.extend([table, snapshot, earlier_entry, partial_entry]);
    list.note_tried(&create);
    assert_eq!(Vec::from_iter(list.entries.iter().map(|entry| entry.last_wanted() == create.at)), [true, true, false, true]);
}

#[tokio::test(start_paused = true)]
async fn a_saved_bucket_with_delete_has_a_warning_and_no_import_after_a_rollback() {
    let (preview, push) = swept().await;
    assert!(preview.ways_back().await.exposed.is_empty());
    let save = |list: &mut List| {
        let bucket = list.entries.iter_mut().find(|entry| entry.resource_type == BUCKET).unwrap();
        bucket.cause = Some(LeftBy::RetainResources);
        bucket.facts.usual_cause = Some(LeftBy::NeededByStack);
    };
    preview.change_list(save).await;
    let before = preview.ways_back().await;
    assert_eq!(before.exposed, ["bucket Uploads"]);
    assert_eq!(before.with_data.map(|way| (way.import.len(), way.has_saved)), Some((3, true)));
    preview.pushed(&push).await;
    let after = preview.ways_back().await;
    assert_eq!((after.deleted_since, after.with_data.unwrap().import.len()), (before.exposed, 2));
}

#[tokio::test(start_paused = true)]
async fn an_old_custom_resource_is_no_data_of_another_life() {
    for (resource_type, is_data) in [("Custom::S3AutoDeleteObjects", false), (TABLE, true)] {
        let (preview, _) = swept().await;
        let old = Entry { resource_type: resource_type.to_owned(), run_id: "0".to_owned(), ..preview.entry(TABLE).await };
        preview.change_list(|list| list.entries.push(Entry { physical_id: "old".to_owned(), ..old })).await;
        assert_eq!(preview.ways_back().await.with_data.unwrap().has_other_lives, is_data);
    }
}

#[tokio::test(start_paused = true)]
async fn a_choice_that_only_the_mark_has_is_said_to_stay() {
    let (preview, _) = swept().await;
    let unchosen = preview.list().await;
    preview.dismiss(TABLE).await;
    preview.change_list(|list| list.entries = unchosen).await;
    let ways = preview.ways_back().await;
    assert!(ways.with_data.unwrap().has_saved);
    assert_eq!(ways.for_restore.unwrap().stays_saved, ["table Legacy"]);
}

#[tokio::test(start_paused = true)]
async fn no_undo_is_offered_that_the_installation_refuses() {
    let (preview, _) = swept().await;
    let ways = preview.ways_back_in(&Fixture::with(&[("EBB_DENY_OPTIONS", "confirmResources")])).await;
    assert!(ways.is_undo_denied);
}

#[tokio::test(start_paused = true)]
async fn data_that_a_sweep_of_leftovers_has_deleted_comes_back_empty() {
    let (mut preview, _) = swept().await;
    let ways = preview.ways_back().await;
    assert_eq!(ways.for_restore.unwrap().empty, Some(Vec::new()));
    assert_eq!(ways.with_data.unwrap().restored, ["key Key", "table Legacy", "bucket Uploads"]);

    preview.tidy_before(preview.fixture.deps.services.clock.now() + Duration::from_millis(1)).await;
    let ways = preview.ways_back().await;
    assert_eq!(ways.for_restore.unwrap().empty.unwrap(), ["table Legacy", "bucket Uploads"]);
}

#[tokio::test(start_paused = true)]
async fn an_import_refers_to_something_deleted_if_its_key_is_in_no_import() {
    let (preview, _) = swept().await;
    assert_eq!(preview.ways_back().await.with_data.unwrap().refers_to_deleted, [""; 0]);
    preview.change_list(|list| list.entries.retain(|entry| entry.resource_type != "AWS::KMS::Key")).await;
    assert!(preview.ways_back().await.with_data.unwrap().refers_to_deleted.contains(&"bucket Uploads".to_owned()));
}

#[tokio::test(start_paused = true)]
async fn a_bucket_that_a_failed_push_has_met_has_its_old_key() {
    let (preview, push) = swept().await;
    assert_eq!(preview.ways_back().await.with_data.unwrap().old_keys, [].into());
    preview.pushed(&push).await;
    let expected = [(preview.entry(BUCKET).await.physical_id, preview.entry("AWS::KMS::Key").await.physical_id)];
    assert_eq!(preview.ways_back().await.with_data.unwrap().old_keys, expected.into());
}

#[tokio::test(start_paused = true)]
async fn a_script_knows_its_data_after_a_saving_an_import_their_teardown_and_a_sweep_of_leftovers() {
    let (mut preview, _) = swept().await;
    let (known, old) = (known_data(&preview.ways_back().await), preview.entry(TABLE).await);
    assert_eq!(preview.other_data(&[]).await.len(), 3);
    let leftovers_run = run(&preview.stack, REGION, json!({"onlyLeftovers": true}));
    preview.run(Run { retain_resources: vec![old.origin().1.to_owned()], ..leftovers_run }).await;
    assert!(preview.entry(TABLE).await.is_saved());
    assert_eq!(preview.other_data(&known).await, [""; 0]);
    preview.record_table(&old, &old.physical_id);
    assert_eq!(preview.other_data(&known).await, [""; 0]);
    preview.tear_down(json!({})).await;
    assert_ne!(preview.entry(TABLE).await.key(), old.key());
    assert_eq!(preview.other_data(&known).await, [""; 0]);
    preview.delete_leftovers(all_options(), &[]).await;
    assert!(!preview.has(BUCKET));
    assert_eq!(preview.other_data(&known).await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn whatever_table_a_later_teardown_leaves_in_place_of_the_imported_one_is_other_data() {
    let (mut preview, _) = swept().await;
    let (first, old) = (known_data(&preview.ways_back().await), preview.entry(TABLE).await);
    preview.record_table(&old, "newer");
    preview.tear_down(json!({})).await;
    assert_eq!(preview.other_data(&first).await, ["table Legacy (newer)"]);

    let second = known_data(&preview.ways_back().await);
    assert_eq!(preview.other_data(&second).await, [""; 0]);
    preview.record_table(&old, &old.physical_id);
    preview.tear_down(json!({})).await;
    assert_eq!(preview.other_data(&second).await, [format!("table Legacy ({})", old.physical_id)]);
}

#[tokio::test(start_paused = true)]
async fn a_script_that_was_written_after_the_import_does_not_know_the_table_once_that_is_left_again() {
    let (mut preview, _) = swept().await;
    let old = preview.entry(TABLE).await;
    preview.record_table(&old, &old.physical_id);
    let known = known_data(&preview.ways_back().await);
    assert_eq!(preview.other_data(&known).await, [""; 0]);
    preview.tear_down(json!({})).await;
    assert_eq!(preview.other_data(&known).await.len(), 1, "it would deploy the stack without that table");
}

#[tokio::test(start_paused = true)]
async fn a_later_snapshot_or_backup_is_other_data_and_an_orphan_is_not() {
    for (kind, expected) in [(Kind::FinalSnapshot, 1), (Kind::Backups, 1), (Kind::Orphan, 0)] {
        let (preview, _) = swept().await;
        let (known, old) = (known_data(&preview.ways_back().await), preview.entry(TABLE).await);
        let physical_id = if kind == Kind::Backups { old.physical_id.clone() } else { "later".to_owned() };
        preview.change_list(|list| list.entries.push(Entry { kind, physical_id, ..old })).await;
        assert_eq!(preview.other_data(&known).await.len(), expected, "{kind:?}");
    }
}
