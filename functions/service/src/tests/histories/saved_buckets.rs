//! A bucket that stays: cdkd takes it over again, or has given it a new key.

use super::*;

const BUCKET: &str = "AWS::S3::Bucket";
const UPLOADS: &str = "Uploads4F6EB0FD";

fn keys_in(preview: &Preview) -> usize {
    preview.aws.iter().filter(|resource| resource["type"] == KEY).count()
}

#[tokio::test(start_paused = true)]
async fn a_saved_bucket_that_cdkd_has_taken_over_stays_until_someone_confirms_it() {
    for choice in ["named", "dismissed", "none"] {
        let mut history = RecordedHistory::read("bucket-taken-over").unwrap();
        let taken_over = states_of(&history).pop().unwrap();
        assert_eq!(taken_over["resources"][UPLOADS]["deletionPolicy"], "Delete");
        // Ebb takes the place of `cdkd destroy`.
        history.versions.retain(|version| version.key.ends_with("/state.json"));
        history.versions.truncate(1);
        let mut preview = Preview::from_history(history).await;
        let request = run(&preview.stack, REGION, json!({"deleteData": true}));
        let retain_resources = if choice == "named" { vec![UPLOADS.into()] } else { Vec::new() };
        preview.run(Run { retain_resources, ..request.clone() }).await;
        if choice == "dismissed" {
            preview.dismiss(BUCKET).await;
        }

        preview.fixture.put(&preview.key().state(), &taken_over.to_string());
        preview.tear_down(all_options()).await;
        assert_eq!(preview.has(BUCKET), choice != "none", "{choice}");

        preview.fixture.put(&preview.key().state(), &taken_over.to_string());
        preview.run(Run { confirm_resources: vec![UPLOADS.into()], ..request }).await;
        assert!(preview.aws.is_empty(), "{choice}: {:?}", preview.aws);
    }
}

#[tokio::test(start_paused = true)]
async fn both_keys_of_a_retained_bucket_stay_until_it_is_deleted() {
    let mut preview = Preview::after("bucket-new-key").await;
    preview.tear_down(json!({})).await;
    preview.delete_leftovers(json!({"deleteData": true}), &[]).await;
    assert_eq!(keys_in(&preview), 2);
    preview.delete_leftovers(all_options(), &[]).await;
    assert!(preview.aws.is_empty(), "{:?}", preview.aws);
}

#[tokio::test(start_paused = true)]
async fn a_teardown_that_deletes_the_bucket_deletes_both_keys() {
    let mut preview = Preview::after("bucket-new-key").await;
    preview.tear_down(all_options()).await;
    assert!(preview.aws.is_empty(), "{:?}", preview.aws);
}

#[tokio::test(start_paused = true)]
async fn both_keys_stay_if_the_delete_of_the_bucket_fails() {
    let mut preview = Preview { failing: BUCKET, ..Preview::after("bucket-new-key").await };
    preview.tear_down(all_options()).await;
    assert_eq!(keys_in(&preview), 2);
    preview.failing = "";
    preview.tear_down(all_options()).await;
    assert!(preview.aws.is_empty(), "{:?}", preview.aws);
}

#[tokio::test(start_paused = true)]
async fn no_confirmation_deletes_the_renamed_key_of_a_dismissed_bucket() {
    for (is_dismissed, keys) in [(true, 2), (false, 0)] {
        let mut preview = Preview::after("bucket-key-renamed").await;
        preview.tear_down(json!({})).await;
        if is_dismissed {
            preview.dismiss(BUCKET).await;
        }
        let old_key = preview.list().await.into_iter().find(|entry| entry.facts.confirmable).unwrap();
        preview.delete_leftovers(all_options(), &[&old_key]).await;
        assert_eq!(keys_in(&preview), keys, "{is_dismissed}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_bucket_of_a_nested_stack_holds_each_key_that_the_alias_of_its_parent_has_meant() {
    for name in ["nested-alias-moved", "nested-alias-dropped", "nested-alias-removed"] {
        let mut preview = Preview::after(name).await;
        let keys = keys_in(&preview);
        preview.tear_down(json!({})).await;
        preview.delete_leftovers(json!({"deleteData": true}), &[]).await;
        assert_eq!(keys_in(&preview), keys, "{name}");
        let bucket = preview.entry(BUCKET).await;
        preview.delete_leftovers(all_options(), &[&bucket]).await;
        assert!(preview.aws.is_empty(), "{name}: {:?}", preview.aws);
    }
}
