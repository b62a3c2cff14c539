//! What a failed deployment has created, and its rollback has retained.

use std::time::Duration;

use super::*;

/// The group is made just before the first state is written.
async fn tidied(history: RecordedHistory, age_of_group: Option<Duration>) -> Preview {
    let first = history.versions.iter().map(|version| version.at).min().unwrap();
    let mut preview = Preview { created_at: age_of_group.map(|age| first - age), ..Preview::from_history(history).await };
    preview.tear_down(all_options()).await;
    let before = preview.aws.clone();
    preview.delete_leftovers(json!({"deleteData": true}), &[]).await;
    assert_eq!(preview.aws, before);
    preview.delete_leftovers(all_options(), &[]).await;
    preview
}

#[tokio::test(start_paused = true)]
async fn its_keys_and_its_log_group_go_like_retained_ones() {
    let preview = tidied(RecordedHistory::read("failed-twice").unwrap(), Some(Duration::ZERO)).await;
    assert!(preview.aws.is_empty(), "{:?}", preview.aws);
}

#[tokio::test(start_paused = true)]
async fn a_log_group_that_aws_does_not_date_within_the_deployment_needs_a_confirmation() {
    for age in [None, Some(Duration::from_hours(1))] {
        let mut preview = tidied(RecordedHistory::read("failed-twice").unwrap(), age).await;
        assert!(preview.has(LOG_GROUP) && !preview.has(KEY), "{age:?}");
        let group = preview.entry(LOG_GROUP).await;
        preview.delete_leftovers(all_options(), &[&group]).await;
        assert!(preview.aws.is_empty());
    }
}

#[tokio::test(start_paused = true)]
async fn they_stay_without_the_events_or_without_a_whole_record() {
    for lost in ["/deployments/", "/state.json"] {
        let mut history = RecordedHistory::read("failed-twice").unwrap();
        let state = history.versions.iter().rfind(|version| version.key.ends_with("/state.json")).unwrap().clone();
        history.versions.retain(|version| !version.key.contains(lost) || version.body == state.body);
        assert_eq!(tidied(history, Some(Duration::ZERO)).await.aws.len(), 3, "{lost}");
    }
}

#[tokio::test(start_paused = true)]
async fn its_table_needs_a_confirmation_and_no_confirmation_takes_the_key_from_it() {
    let mut preview = tidied(RecordedHistory::read("first-rolled-back-pushed").unwrap(), None).await;
    let key = preview.list().await.into_iter().find(|entry| entry.resource_type == KEY && entry.facts.was_candidate).unwrap();
    preview.delete_leftovers(all_options(), &[&key]).await;
    assert!(preview.has(TABLE) && preview.has(KEY));

    preview.aws.retain(|resource| resource["type"] != TABLE);
    preview.copies = Some(OtherCopies::Exist);
    preview.delete_leftovers(all_options(), &[&key]).await;
    assert!(preview.has(KEY));
    preview.copies = None;
    preview.delete_leftovers(all_options(), &[]).await;
    assert!(preview.aws.is_empty(), "{:?}", preview.aws);
}

#[tokio::test(start_paused = true)]
async fn a_key_that_a_person_has_rolled_back_or_removed_needs_a_confirmation() {
    for name in ["rollback-command-pushed", "bucket-key-renamed"] {
        let mut history = RecordedHistory::read(name).unwrap();
        history.aws.retain(|resource| resource["type"] == KEY);
        assert!(tidied(history, None).await.has(KEY), "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_orphans_of_a_state_end_like_those_of_a_history() {
    for name in ["rolled-back", "failed-twice", "first-rolled-back-pushed", "rollback-command", "rollback-command-pushed"] {
        let forms = RecordedHistory::in_both_forms(name);
        assert!(states_of(&forms[1]).last().unwrap()["orphans"].is_array(), "{name}");
        let mut ends = Vec::new();
        for history in forms {
            let mut preview = tidied(history, Some(Duration::ZERO)).await;
            let mut left = preview.list().await;
            left.retain(|entry| entry.kind != ebb_engine::stored::list::Kind::PendingDeletion);
            // The recordings have other IDs, and today's cdkd gives each try a table of its own.
            let mut end =
                Vec::from_iter(left.iter().map(|it| format!("{} {:?} {}", it.resource_type, it.kind, it.stuck().is_some())));
            end.sort();
            end.dedup();
            ends.push(end);
            preview.delete_leftovers(all_options(), &Vec::from_iter(&left)).await;
            assert!(preview.aws.is_empty(), "{name}: {:?}", preview.aws);
            assert_eq!(preview.stored_in("ebb/needed-keys/") + &preview.stored_in("ebb/rows/"), "", "{name}");
        }
        assert_eq!(ends[0], ends[1], "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_orphans_of_a_state_alone_do_not_prove_who_has_rolled_back() {
    let mut history = RecordedHistory::of_today("first-rolled-back-pushed");
    history.versions = vec![history.versions.iter().rfind(|version| version.key.ends_with("/state.json")).unwrap().clone()];
    history.aws.retain(|resource| resource["type"] == KEY);
    let mut preview = tidied(history, None).await;
    let orphans = Vec::from_iter(preview.list().await.into_iter().filter(|entry| entry.facts.was_candidate));
    assert_eq!((orphans.len(), preview.aws.len()), (1, 1), "{orphans:?}");
    assert!(orphans[0].never().unwrap().why.ends_with("a failed deployment has left it, and someone may have used it since"));
    preview.delete_leftovers(all_options(), &[&orphans[0]]).await;
    assert!(preview.aws.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_key_stays_an_orphan_of_its_rollback_in_the_states_of_later_days() {
    let mut history = RecordedHistory::of_today("failed-twice");
    let state = history.versions.iter().rfind(|version| version.key.ends_with("/state.json")).unwrap().clone();
    for days in [1, 2] {
        history.versions.push(ebb_testing::RecordedVersion { at: state.at + ebb_model::time::days(days), ..state.clone() });
    }
    assert!(tidied(history, Some(Duration::ZERO)).await.aws.is_empty());
}
