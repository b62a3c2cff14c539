//! Data outside the stack that still needs its key, although only an old version of a state shows that.

use std::time::Duration;

use ebb_model::BucketErrorKind;

use super::*;

const KEY: &str = "arn:aws:kms:us-east-1:123456789012:key/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const NEW_KEY: &str = "arn:aws:kms:us-east-1:123456789012:key/9f8e7d6c-0a1b-0a1b-0a1b-0a1b2c3d4e5f";

fn key() -> Value {
    row("AWS::KMS::Key", KEY.rsplit('/').next().unwrap(), json!({}), &[])
}

fn bucket(key: &str) -> Value {
    let encryption = json!({"ServerSideEncryptionConfiguration": [{"ServerSideEncryptionByDefault": {"KMSMasterKeyID": key}}]});
    row("AWS::S3::Bucket", "files", json!({"BucketEncryption": encryption}), &[])
}

fn logs(policy: &str) -> Value {
    with(row("AWS::Logs::LogGroup", "audit", json!({"KmsKeyId": KEY}), &[]), "deletionPolicy", json!(policy))
}

fn trail() -> Value {
    row("AWS::CloudTrail::Trail", "trail", json!({"S3BucketName": "files", "KMSKeyId": KEY}), &[])
}

async fn redeploy(fixture: &Fixture, stack: &str, before: Value, now: Value) {
    deploy(fixture, stack, before);
    fixture.wait(Duration::from_mins(1)).await;
    deploy(fixture, stack, now);
}

#[tokio::test(start_paused = true)]
async fn a_key_stays_for_what_another_stack_has_encrypted_with_it_before() {
    let plain = row("AWS::S3::Bucket", "files", json!({}), &[]);
    for (before, now, holder) in [
        (json!({"Data": bucket(KEY)}), json!({"Data": bucket(NEW_KEY)}), "Api/Data"),
        (json!({"Data": logs("Retain")}), json!({}), "Api/Data"),
        (json!({"Data": plain, "Trail": trail()}), json!({"Data": plain}), "Api/Data"),
    ] {
        let fixture = with_stack(json!({"Key": key()}));
        redeploy(&fixture, "Api", before.clone(), now).await;
        assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"], "{before}");
        assert_eq!(left_by_tidy(&fixture).await, ["Key"], "{before}");
        let tidy = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true}));
        assert_eq!(not_deleted(&tear_down(&fixture, tidy, &[holder]).await), NOTHING, "{before}");
    }
}

#[tokio::test(start_paused = true)]
async fn it_is_deleted_if_cdkd_has_deleted_that_data_or_the_key_was_another_one() {
    for before in [json!({"Data": logs("Delete")}), json!({"Data": with(bucket(NEW_KEY), "deletionPolicy", json!("Retain"))})] {
        let fixture = with_stack(json!({"Key": key()}));
        redeploy(&fixture, "Api", before.clone(), json!({})).await;
        assert_eq!(left_by_teardown(&fixture, &[]).await, NOTHING, "{before}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_of_a_writer_that_another_stack_has_dropped_stays_with_the_own_bucket() {
    for (policy, left) in [("Retain", &["Files", "Key"][..]), ("Delete", &[])] {
        let files = with(row("AWS::S3::Bucket", "files", json!({}), &[]), "deletionPolicy", json!(policy));
        let fixture = with_stack(json!({"Files": files, "Key": key()}));
        redeploy(&fixture, "Api", json!({"Trail": trail()}), json!({})).await;
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn a_preview_reads_all_histories_but_those_of_other_previews() {
    for (other, status) in [
        ("Shop-pr-1-Api", Status::Retained),
        ("Shop-pr-1-Shard-2", Status::Retained),
        ("Reports", Status::Retained),
        ("Platform-2", Status::Retained),
        ("Shop-pr-2-Api", Status::Deleted),
        ("Shop-pr-2-Shard-1", Status::Deleted),
    ] {
        let fixture = with_stack(json!({}));
        deploy(&fixture, "Shop-pr-1-Data", json!({"Key": key()}));
        redeploy(&fixture, other, json!({"Data": logs("Retain")}), json!({})).await;
        assert_eq!(tear_down(&fixture, run_of("Shop-pr-1-Data"), &[]).await.resources["Shop-pr-1-Data/Key"].status, status);
    }
}

#[tokio::test(start_paused = true)]
async fn it_reads_what_a_pattern_counts_to_its_preview_and_everything_if_a_record_is_unreadable() {
    for (other, is_damaged, status) in
        [("Shop-2-pr7", false, Status::Retained), ("Shop-1-pr8", false, Status::Deleted), ("Shop-1-pr8", true, Status::Retained)]
    {
        let fixture = Fixture::with(&[("EBB_PREVIEWS", "Shop-?-pr{number}")]);
        if is_damaged {
            fixture.put("ebb/previews/cdkd/7.json", "{");
        }
        deploy(&fixture, "Shop-1-pr7", json!({"Key": key()}));
        redeploy(&fixture, other, json!({"Data": logs("Retain")}), json!({})).await;
        assert_eq!(tear_down(&fixture, run_of("Shop-1-pr7"), &[]).await.resources["Shop-1-pr7/Key"].status, status, "{other}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_bucket_that_has_moved_to_another_stack_keeps_its_earlier_key() {
    let fixture = with_stack(json!({}));
    redeploy(&fixture, "S", json!({"Files": bucket(KEY), "Key": key()}), json!({"Key": key()})).await;
    deploy(&fixture, "Storage", json!({"Files": bucket(NEW_KEY)}));
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"]);
    assert_eq!(left_by_tidy(&fixture).await, ["Key"]);
}

#[tokio::test(start_paused = true)]
async fn many_previews_neither_hold_the_key_of_another_stack_nor_hide_its_user() {
    for (policy, left) in [("Retain", &["Key"][..]), ("Delete", &[])] {
        let fixture = with_stack(json!({"Key": key()}));
        for number in 0..40 {
            redeploy(&fixture, &format!("S-pr-{number}"), json!({"Data": bucket(NEW_KEY)}), json!({})).await;
        }
        redeploy(&fixture, "Web", json!({"Data": logs(policy)}), json!({})).await;
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_with_retain_is_marked_too_so_that_no_later_run_deletes_it() {
    for (policy, left) in [("Retain", &["Key"][..]), ("Delete", &[])] {
        let fixture = with_stack(json!({"Key": with(key(), "deletionPolicy", json!("Retain"))}));
        redeploy(&fixture, "Api", json!({"Data": logs(policy)}), json!({})).await;
        assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"]);
        assert_eq!(left_by_tidy(&fixture).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn so_does_a_log_group_that_has_moved() {
    let fixture = with_stack(json!({}));
    redeploy(&fixture, "S", json!({"Logs": logs("Retain"), "Key": key()}), json!({"Key": key()})).await;
    deploy(&fixture, "Storage", json!({"Logs": row("AWS::Logs::LogGroup", "audit", json!({"KmsKeyId": NEW_KEY}), &[])}));
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"]);
    assert_eq!(left_by_tidy(&fixture).await, ["Key"]);
}

#[tokio::test(start_paused = true)]
async fn the_user_is_found_among_many_stacks_and_a_history_that_takes_too_long_is_a_doubt() {
    for (is_slow, policy, left) in [(false, "Retain", &["Key"][..]), (false, "Delete", &[]), (true, "Delete", &["Key"])] {
        let fixture = with_stack(json!({"Key": key()}));
        for number in 0..60 {
            deploy(&fixture, &format!("Service{number}"), json!({}));
        }
        redeploy(&fixture, "Web", json!({"Data": logs(policy)}), json!({})).await;
        *fixture.bucket.rules.hanging.lock().unwrap() = is_slow.then(|| "VERSIONS cdkd/Web/us-east-1/state.json".to_owned());
        assert_eq!(left_by_teardown(&fixture, &[]).await, left, "{is_slow} {policy}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_history_counts_although_todays_state_is_damaged() {
    let fixture = with_stack(json!({"Key": key()}));
    redeploy(&fixture, "Api", json!({"Data": logs("Retain")}), json!({})).await;
    fixture.put("cdkd/Api/us-east-1/state.json", r#"{"version": 11, "resources": []}"#);
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"]);
}

#[tokio::test(start_paused = true)]
async fn a_warm_function_reads_a_history_again_only_if_it_has_changed_or_was_denied() {
    let fixture = with_stack(json!({}));
    let teardown = async || {
        deploy(&fixture, "S", json!({"Key": key()}));
        let left = left_by_teardown(&fixture, &[]).await;
        (left.len(), fixture.calls().iter().filter(|call| *call == LISTING).count())
    };
    deploy(&fixture, "Api", json!({}));
    fixture.calls();
    fixture.fail(LISTING.to_owned(), 1, BucketErrorKind::Denied);
    assert_eq!(teardown().await, (1, 1));
    assert_eq!(teardown().await, (0, 1));
    assert_eq!(teardown().await, (0, 0));
    redeploy(&fixture, "Api", json!({"Data": logs("Retain")}), json!({"Jobs": row("AWS::SQS::Queue", "jobs", json!({}), &[])}))
        .await;
    assert_eq!(teardown().await, (1, 1));
}

const LISTING: &str = "VERSIONS cdkd/Api/us-east-1/state.json";

#[tokio::test(start_paused = true)]
async fn a_run_for_leftovers_reads_the_history_that_the_teardown_could_not() {
    for (policy, left) in [("Retain", &["Key"][..]), ("Delete", &[])] {
        let fixture = with_stack(json!({"Key": with(key(), "deletionPolicy", json!("Retain"))}));
        redeploy(&fixture, "Api", json!({"Data": logs(policy)}), json!({})).await;
        fixture.fail(LISTING.to_owned(), u32::MAX, BucketErrorKind::Denied);
        left_by_teardown(&fixture, &[]).await;
        assert_eq!(left_by_tidy(&fixture).await, ["Key"]);
        fixture.fail(LISTING.to_owned(), 0, BucketErrorKind::Denied);
        assert_eq!(left_by_tidy(&fixture).await, left);
        if !left.is_empty() {
            let tidy = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true}));
            assert_eq!(not_deleted(&tear_down(&fixture, tidy, &["Api/Data"]).await), NOTHING);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_person_can_confirm_a_key_whose_users_are_unknown_and_the_plan_offers_no_option_for_it() {
    let fixture = with_stack(json!({"Key": key()}));
    deploy(&fixture, "Api", json!({}));
    fixture.fail(LISTING.to_owned(), u32::MAX, BucketErrorKind::Denied);
    let plan = tear_down(&fixture, run("S", REGION, json!({"dryRun": true})), &[]).await;
    assert_eq!(plan.resources["S/Key"].foreseen.offer, Some(ebb_engine::stored::record::foreseen::Offer::Spared));
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"]);
    assert_eq!(super::items::left_by_confirmed_tidy(&fixture, "Key").await, NOTHING);
}

#[tokio::test(start_paused = true)]
async fn an_old_stack_with_more_versions_than_ebb_lists_holds_no_key() {
    let fixture = with_stack(json!({"Key": key()}));
    for _ in 0..10_001 {
        deploy(&fixture, "Platform", json!({}));
    }
    assert_eq!(left_by_teardown(&fixture, &[]).await, NOTHING);
}

/// The teardown may not read the history of `Api`, and the runs after it may.
async fn tear_down_without_history(fixture: &Fixture) -> Vec<String> {
    fixture.fail(LISTING.to_owned(), u32::MAX, BucketErrorKind::Denied);
    let left = left_by_teardown(fixture, &[]).await;
    fixture.fail(LISTING.to_owned(), 0, BucketErrorKind::Denied);
    left
}

#[tokio::test(start_paused = true)]
async fn a_leftover_key_stays_with_the_leftover_bucket_into_which_another_stack_has_written() {
    for (before, is_dismissed, left) in [
        (json!({"Trail": trail()}), true, &["Files", "Key"][..]),
        (json!({"Data": bucket(NEW_KEY)}), true, &["Files"]),
        (json!({"Trail": trail()}), false, &[]),
    ] {
        let files = with(row("AWS::S3::Bucket", "files", json!({}), &[]), "deletionPolicy", json!("Retain"));
        let fixture = with_stack(json!({"Files": files, "Key": with(key(), "deletionPolicy", json!("Retain"))}));
        redeploy(&fixture, "Api", before.clone(), json!({})).await;
        assert_eq!(tear_down_without_history(&fixture).await, ["Files", "Key"]);
        if is_dismissed {
            dismiss(&fixture, "Files").await;
        }
        left_by_tidy(&fixture).await;
        let tidy = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true, "dryRun": true}));
        let gone: &[&str] = if is_dismissed { &[] } else { &["S/Files"] };
        let plan = tear_down(&fixture, tidy, gone).await;
        let stays = plan.resources.iter().filter(|(_, row)| row.is_retained());
        let stays = Vec::from_iter(stays.map(|(id, _)| plan.traces.listed.entries[id].origin().1));
        let is_key_listed = plan.traces.listed.entries.values().any(|entry| entry.origin().1 == "Key");
        assert_eq!((stays.as_slice(), is_key_listed), (left, before.get("Trail").is_some()), "{before} {is_dismissed}");
    }
}

#[tokio::test(start_paused = true)]
async fn one_run_deletes_both_if_the_teardown_has_marked_the_key_for_that_bucket() {
    let files = with(row("AWS::S3::Bucket", "files", json!({}), &[]), "deletionPolicy", json!("Retain"));
    let fixture = with_stack(json!({"Files": files, "Key": key()}));
    redeploy(&fixture, "Api", json!({"Trail": trail()}), json!({})).await;
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Files", "Key"]);
    assert_eq!(left_by_tidy(&fixture).await, NOTHING);
}

#[tokio::test(start_paused = true)]
async fn a_leftover_key_stays_for_data_that_has_known_it_by_an_alias_which_is_deleted() {
    for (named, left) in [("alias/shared", &["Key"][..]), ("alias/other", &[])] {
        let alias = row("AWS::KMS::Alias", "alias/shared", json!({"TargetKeyId": KEY}), &["Key"]);
        let fixture = with_stack(json!({"Alias": alias, "Key": with(key(), "deletionPolicy", json!("Retain"))}));
        redeploy(&fixture, "Api", json!({"Data": with(bucket(named), "deletionPolicy", json!("Retain"))}), json!({})).await;
        assert_eq!(tear_down_without_history(&fixture).await, ["Key"]);
        assert_eq!(left_by_tidy(&fixture).await, left, "{named}");
        if !left.is_empty() {
            assert_eq!(left_by_tidy(&fixture).await, left);
            let tidy = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true}));
            assert_eq!(not_deleted(&tear_down(&fixture, tidy, &["Api/Data"]).await), NOTHING);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_damaged_state_may_still_record_the_data_that_has_had_the_key() {
    for (earlier_key, left) in [(KEY, &["Key"][..]), (NEW_KEY, &[])] {
        let fixture = with_stack(json!({"Key": key()}));
        redeploy(&fixture, "Api", json!({"Data": bucket(earlier_key)}), json!({"Data": bucket(NEW_KEY)})).await;
        fixture.put("cdkd/Api/us-east-1/state.json", r#"{"version": 11, "resources": []}"#);
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn a_mark_for_a_namesake_of_another_type_does_not_stand_for_the_data() {
    let retained = |data: Value| with(data, "deletionPolicy", json!("Retain"));
    let namesake = retained(row("AWS::Logs::LogGroup", "files", json!({"KmsKeyId": KEY}), &[]));
    let fixture = with_stack(json!({"Logs": namesake, "Key": retained(key())}));
    redeploy(&fixture, "Api", json!({"Data": retained(bucket(KEY))}), json!({})).await;
    assert_eq!(tear_down_without_history(&fixture).await, ["Key", "Logs"]);
    assert_eq!(left_by_tidy(&fixture).await, ["Key"]);
}

#[tokio::test(start_paused = true)]
async fn a_branch_skips_only_the_histories_of_stacks_whose_tag_names_another_preview() {
    let tagged = |mut row: Value, preview: &str| {
        row["properties"]["Tags"] = json!([{"Key": "preview", "Value": preview}]);
        row
    };
    for (other, left) in [("checkout", &["Key"][..]), ("true", &["Key"]), ("search", &[])] {
        let fixture = with_stack(json!({"Key": tagged(key(), "checkout")}));
        let jobs = tagged(row("AWS::SQS::Queue", "jobs", json!({}), &[]), other);
        redeploy(&fixture, "Api", json!({"Data": logs("Retain")}), json!({"Jobs": jobs})).await;
        assert_eq!(left_by_teardown(&fixture, &[]).await, left, "{other}");
    }
}

fn alias_for(key: &str, needs: &[&str]) -> Value {
    row("AWS::KMS::Alias", "alias/shared", json!({"TargetKeyId": key}), needs)
}

/// Deploys `Api` with a retained bucket that names a key. Then, by `fate`, `Api` gives the bucket another key, keeps it as it is,
/// or is torn down.
async fn store(fixture: &Fixture, named: &str, fate: &str) {
    let retained = |key: &str| json!({"Data": with(bucket(key), "deletionPolicy", json!("Retain"))});
    redeploy(fixture, "Api", retained(named), retained(if fate == "new key" { "alias/own" } else { named })).await;
    if fate == "torn down" {
        tear_down(fixture, run_of("Api"), &[]).await;
    }
}

/// Deploys `S` with an alias of its key, and then again with these resources.
async fn with_earlier_alias(now: Value) -> Fixture {
    let fixture = with_stack(json!({}));
    redeploy(&fixture, "S", json!({"Key": key(), "Alias": alias_for(KEY, &["Key"])}), now).await;
    fixture
}

fn repointed() -> Value {
    json!({"Key": key(), "Alias": alias_for(NEW_KEY, &[])})
}

#[tokio::test(start_paused = true)]
async fn a_key_stays_for_the_data_that_has_named_an_earlier_alias_of_it() {
    for fate in ["new key", "same key", "torn down"] {
        for (named, left) in [("alias/shared", &["Key"][..]), ("alias/other", &[])] {
            let fixture = with_earlier_alias(json!({"Key": key()})).await;
            store(&fixture, named, fate).await;
            assert_eq!(left_by_teardown(&fixture, &[]).await, left, "{fate} {named}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_earlier_key_of_an_alias_stays_until_its_data_is_gone() {
    for fate in ["new key", "torn down"] {
        let fixture = with_earlier_alias(repointed()).await;
        store(&fixture, "alias/shared", fate).await;
        assert!(left_by_teardown(&fixture, &[]).await.contains(&"Key".to_owned()), "{fate}");
        assert!(left_by_tidy(&fixture).await.contains(&"Key".to_owned()), "{fate}");
        let tidy = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true}));
        assert_eq!(not_deleted(&tear_down(&fixture, tidy, &["Api/Data"]).await), NOTHING, "{fate}");
    }
}

#[tokio::test(start_paused = true)]
async fn so_it_does_if_a_third_stack_has_had_the_alias() {
    for is_torn_down in [false, true] {
        for (named, left) in [("alias/shared", &["Key"][..]), ("alias/other", &[])] {
            let fixture = with_stack(json!({"Key": key()}));
            deploy(&fixture, "Names", json!({"Alias": alias_for(KEY, &[])}));
            store(&fixture, named, "new key").await;
            if is_torn_down {
                tear_down(&fixture, run_of("Names"), &[]).await;
            } else {
                deploy(&fixture, "Names", json!({}));
            }
            assert_eq!(left_by_teardown(&fixture, &[]).await, left, "{is_torn_down} {named}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_run_for_leftovers_knows_the_earlier_alias_if_the_teardown_could_not_read_its_user() {
    for (named, left) in [("alias/shared", &["Key"][..]), ("alias/other", &[])] {
        let fixture = with_earlier_alias(repointed()).await;
        store(&fixture, named, "new key").await;
        assert_eq!(tear_down_without_history(&fixture).await, ["Key"]);
        assert_eq!(left_by_tidy(&fixture).await, left, "{named}");
    }
}
