//! What a failed deployment has created, and its rollback has retained.

use super::*;

/// The group is made just before the first state is written.
async fn tidied(history: RecordedHistory, age_of_group: Option<u64>) -> Preview {
    let first = history.versions.iter().map(|version| version.at).min().unwrap();
    let mut preview = Preview { created_at: age_of_group.map(|age| first - age), ..Preview::of(history).await };
    preview.tear_down(all_options()).await;
    let before = preview.aws.clone();
    preview.delete_leftovers(json!({"deleteData": true}), &[]).await;
    assert_eq!(preview.aws, before);
    preview.delete_leftovers(all_options(), &[]).await;
    preview
}

#[tokio::test(start_paused = true)]
async fn its_keys_and_its_log_group_go_like_retained_ones() {
    let preview = tidied(RecordedHistory::read("failed-twice").unwrap(), Some(0)).await;
    assert!(preview.aws.is_empty(), "{:?}", preview.aws);
}

#[tokio::test(start_paused = true)]
async fn a_log_group_that_aws_does_not_date_within_the_deployment_needs_a_confirmation() {
    for age in [None, Some(HOUR)] {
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
        assert_eq!(tidied(history, Some(0)).await.aws.len(), 3, "{lost}");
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
