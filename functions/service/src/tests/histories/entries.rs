//! What deletes the entry of a candidate, and what ends it.

use std::time::Duration;

use ebb_engine::stored::mark::Holder;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::Request;
use ebb_render::leftovers::commands_for_stuck;

use super::*;

#[tokio::test(start_paused = true)]
async fn a_table_is_deleted_only_with_a_confirmation_and_the_options_for_retained_data() {
    for name in ["renamed", "orphaned-with-delete", "nested-removed", "replaced-early"] {
        let mut preview = Preview::after(name).await;
        preview.tear_down(all_options()).await;
        preview.delete_leftovers(all_options(), &[]).await;
        let table = preview.entry(TABLE).await;
        let stuck = StuckLeftover::from_entry(&preview.key().stack_ref(), &table).unwrap();
        assert_eq!(stuck.deleted_with, ["deleteData", "deleteRetained", "confirmResources"]);
        preview.delete_leftovers(json!({"deleteData": true}), &[&table]).await;
        assert!(preview.has(TABLE) && preview.has(KEY), "{name}");

        preview.delete_leftovers(all_options(), &[&table]).await;
        assert!(preview.aws.is_empty(), "{name}: {:?}", preview.aws);
        assert_eq!(preview.stored_in("ebb/rows/") + &preview.stored_in("ebb/needed-keys/"), "", "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_outlasts_a_confirmed_delete_that_fails() {
    let mut preview = Preview { failing: TABLE, ..Preview::after("delete-key-removed").await };
    preview.tear_down(all_options()).await;
    let table = preview.entry(TABLE).await;
    preview.delete_leftovers(all_options(), &[&table]).await;
    assert!(preview.has(TABLE) && preview.has(KEY));
}

#[tokio::test(start_paused = true)]
async fn a_bare_id_is_never_deleted_and_its_entry_ends_when_it_is_gone() {
    let mut preview = Preview::after("first-cancelled-pushed").await;
    preview.tear_down(all_options()).await;
    let vpc = preview.entry("AWS::EC2::VPC").await;
    preview.delete_leftovers(all_options(), &[&vpc]).await;
    assert!(preview.exists(&vpc.physical_id));
    preview.aws.clear();
    preview.delete_leftovers(json!({}), &[]).await;
    assert!(preview.list().await.iter().all(|entry| !entry.facts.was_candidate));
}

#[tokio::test(start_paused = true)]
async fn a_log_group_is_like_a_retained_one_only_if_the_events_prove_that_a_deployment_has_dropped_it() {
    for (name, has_events, stays) in [
        ("log-group-removed", true, false),
        ("log-group-replaced", true, false),
        ("log-group-removed", false, true),
        ("orphaned", true, true),
    ] {
        let mut history = RecordedHistory::read(name).unwrap();
        history.versions.retain(|version| has_events || !version.key.contains("/deployments/"));
        let mut preview = Preview::from_history(history).await;
        preview.tear_down(all_options()).await;
        preview.delete_leftovers(json!({"deleteData": true}), &[]).await;
        assert!(preview.has(LOG_GROUP), "{name}");
        preview.delete_leftovers(all_options(), &[]).await;
        assert_eq!(preview.has(LOG_GROUP), stays, "{name} {has_events}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_dropped_log_group_that_the_stack_still_writes_to_needs_a_confirmation() {
    let history = RecordedHistory::read("log-group-removed").unwrap();
    let group = history.aws.iter().find(|resource| resource["type"] == LOG_GROUP).unwrap()["id"].clone();
    let mut state = states_of(&history).pop().unwrap();
    let properties = json!({"LoggingConfig": {"LogGroup": group}});
    state["resources"]["Api"] = crate::tests::scene::row("AWS::Lambda::Function", "api", properties, &[]);
    let mut preview = Preview::from_history(history).await;
    preview.fixture.put(&preview.key().state(), &state.to_string());
    preview.tear_down(all_options()).await;
    preview.delete_leftovers(all_options(), &[]).await;
    assert!(preview.has(LOG_GROUP));
    let entry = preview.list().await.into_iter().find(|entry| group == *entry.physical_id).unwrap();
    preview.delete_leftovers(all_options(), &[&entry]).await;
    assert!(!preview.has(LOG_GROUP));
}

/// Only cdkd's events then tell of an orphan, so its entry has no record.
async fn without_old_states(name: &str) -> Preview {
    let mut history = RecordedHistory::read(name).unwrap();
    let state = history.versions.iter().rfind(|version| version.key.ends_with("/state.json")).unwrap().clone();
    history.versions.retain(|version| version.key != state.key || version.body == state.body);
    Preview::from_history(history).await
}

#[tokio::test(start_paused = true)]
async fn the_dismissal_of_a_table_without_a_record_outlasts_its_entry() {
    let mut preview = without_old_states("renamed").await;
    preview.tear_down(all_options()).await;
    let table = preview.entry(TABLE).await;
    preview.dismiss(TABLE).await;
    // The worker gives the same answer if someone has restored a table under this name.
    preview.aws.clear();
    let record = preview.delete_leftovers(all_options(), &[]).await;
    assert!(preview.list().await.iter().all(|entry| entry.physical_id != table.physical_id));
    assert!(!record.has_outlived(&Holder::dismissal(&preview.key(), &table)));
    assert!(preview.stored_in("ebb/retained/").contains(r#""kind":"dismissal""#));
}

#[tokio::test(start_paused = true)]
async fn a_candidate_that_is_gone_ends_only_its_own_dismissal() {
    let mut preview = without_old_states("log-group-removed").await;
    preview.tear_down(all_options()).await;
    let own = preview.entry(LOG_GROUP).await;
    let namesake = Entry { id: "Staging/Logs".into(), ..own.clone() };
    preview.aws.clear();
    let record = preview.delete_leftovers(all_options(), &[]).await;
    assert!(record.has_outlived(&Holder::dismissal(&preview.key(), &own)));
    assert!(!record.has_outlived(&Holder::dismissal(&preview.key().sibling("Staging"), &namesake)));
}

#[tokio::test(start_paused = true)]
async fn the_key_of_a_begun_table_stays_until_someone_confirms_it_or_dismisses_the_table() {
    for dismisses in [true, false] {
        let mut preview = Preview::after("later-cancelled").await;
        preview.tear_down(all_options()).await;
        preview.delete_leftovers(all_options(), &[]).await;
        assert!(preview.entry(TABLE).await.is_begun_create() && preview.has(KEY));
        let key = preview.entry(KEY).await;
        if dismisses {
            let Fixture { bucket, deps, .. } = &preview.fixture;
            leftovers::dismiss(&bucket.memory, &*deps.services.clock, &preview.key(), Entry::is_begun_create).await.unwrap();
            preview.delete_leftovers(all_options(), &[]).await;
        } else {
            preview.delete_leftovers(all_options(), &[&key]).await;
        }
        assert!(!preview.has(KEY), "{dismisses}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_entry_ends_when_another_stack_records_its_resource() {
    let mut preview = Preview::after("delete-key-removed").await;
    preview.tear_down(all_options()).await;
    let table = preview.entry(TABLE).await;
    let imported = crate::tests::scene::row(TABLE, &table.physical_id, json!({"BillingMode": "PAY_PER_REQUEST"}), &[]);
    crate::tests::scene::deploy(&preview.fixture, "Rescue", json!({"Table": imported}));
    preview.fixture.bucket.memory.written_at(table.left_at + Duration::from_hours(1));
    preview.delete_leftovers(all_options(), &[&table]).await;
    assert!(preview.has(TABLE) && preview.has(KEY));
    assert_eq!(Vec::from_iter(preview.list().await.iter().map(|entry| entry.resource_type.clone())), [KEY]);
}

#[tokio::test(start_paused = true)]
async fn the_confirmation_of_an_orphaned_key_does_not_override_the_backups_that_need_it() {
    let mut preview = Preview { copies: Some(OtherCopies::Exist), ..Preview::after("moved").await };
    preview.aws.retain(|resource| resource["type"] != TABLE);
    preview.tear_down(all_options()).await;
    let key = preview.entry(KEY).await;
    preview.delete_leftovers(all_options(), &[&key]).await;
    assert!(preview.exists(&key.physical_id));
    preview.copies = None;
    preview.delete_leftovers(all_options(), &[&key]).await;
    assert!(!preview.exists(&key.physical_id));
}

#[tokio::test(start_paused = true)]
async fn the_log_groups_of_renamed_and_removed_functions_are_leftovers_that_need_no_flag() {
    for lost in ["nothing", "/deployments/", "/state.json"] {
        let mut history = RecordedHistory::read("function-renamed").unwrap();
        for state in states_of(&history) {
            for row in state["resources"].as_object().unwrap().values() {
                let group = json!({"type": LOG_GROUP, "id": format!("/aws/lambda/{}", row["physicalId"].as_str().unwrap())});
                if row["resourceType"] == "AWS::Lambda::Function" && !history.aws.contains(&group) {
                    history.aws.push(group);
                }
            }
        }
        let state = history.versions.iter().rfind(|version| version.key.ends_with("/state.json")).unwrap().clone();
        history.versions.retain(|version| !version.key.contains(lost) || version.body == state.body);
        let mut preview = Preview::from_history(history).await;
        preview.tear_down(json!({"deleteLogs": true})).await;
        assert_eq!((preview.aws.len(), preview.list().await.len()), (2, 3), "{lost}");
        preview.delete_leftovers(json!({}), &[]).await;
        assert!(preview.aws.is_empty(), "{lost}: {:?}", preview.aws);
    }
}

#[tokio::test(start_paused = true)]
async fn the_call_for_a_protected_orphan_keeps_its_cause_and_spares_what_a_later_life_has_left() {
    let mut preview = Preview::after("renamed").await;
    let state = preview.fixture.object(&preview.key().state()).unwrap();
    let aws = preview.aws.clone();
    preview.tear_down(all_options()).await;
    let table = preview.entry(TABLE).await;
    preview.protected = TABLE;
    preview.delete_leftovers(all_options(), &[&table]).await;
    preview.delete_leftovers(all_options(), &[]).await;
    preview.aws = aws;
    preview.fixture.put(&preview.key().state(), &state);
    preview.tear_down(json!({})).await;

    let call = StuckLeftover::all_in_list(&preview.key().stack_ref(), &preview.list().await).remove(0);
    let command = commands_for_stuck(&call, &Default::default(), &Request::from_json(&json!({}))).remove(0).command;
    assert!(command.contains("--remove-protection") && command.contains("--confirm-resource"), "{command}");
    let before = command.split(' ').find_map(|word| word.trim_matches('\'').strip_prefix("--only-leftovers=")).unwrap();
    let options = json!({"onlyLeftovers": before, "deleteData": true, "deleteRetained": true, "removeProtection": true});
    preview.run(Run { confirm_resources: vec![call.id], ..run(&preview.stack, REGION, options) }).await;
    assert!(!preview.exists(&table.physical_id) && preview.has(TABLE) && preview.has(KEY));
}

#[tokio::test(start_paused = true)]
async fn a_confirmed_leftover_is_offered_the_option_that_it_still_lacks() {
    for (table, is_named, is_dismissed) in [("Purchases", true, false), ("Purchases", false, true), ("Orders", false, false)] {
        let mut preview = Preview::after("renamed").await;
        let state = states_of(&RecordedHistory::read("renamed").unwrap()).pop().unwrap();
        let named = state["resources"].as_object().unwrap().keys().filter(|id| is_named && id.starts_with(table));
        preview.run(Run { retain_resources: named.cloned().collect(), ..run(&preview.stack, REGION, json!({})) }).await;
        if is_dismissed {
            preview.dismiss(TABLE).await;
        }
        let entry = preview.list().await.into_iter().find(|entry| entry.id.contains(table)).unwrap();
        assert!(entry.never().is_some(), "{entry:?}");
        let offer = |record: RunRecord| {
            let (id, _) = record.traces.listed.entries.iter().find(|(_, listed)| listed.key() == entry.key())?;
            record.option_that_deletes(id)
        };
        assert_eq!(offer(preview.delete_leftovers(json!({}), &[]).await), None, "{entry:?}");
        assert_eq!(offer(preview.delete_leftovers(json!({}), &[&entry]).await), Some("deleteRetained"), "{entry:?}");
        assert!(preview.exists(&entry.physical_id));
        preview.delete_leftovers(all_options(), &[&entry]).await;
        assert!(!preview.exists(&entry.physical_id), "{entry:?}");
    }
}
