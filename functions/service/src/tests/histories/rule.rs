//! Which candidates a teardown finds, and what stays for them.

use ebb_engine::migrate;
use ebb_engine::stored::list::Kind;
use ebb_model::{BucketErrorKind, RunResult, WarningKind};

use super::*;

/// All that exists is recorded or listed, and has its key. No entry names what is gone.
async fn assert_nothing_is_lost(preview: &Preview) {
    let list = preview.list().await;
    let other_stack =
        preview.fixture.object(&preview.key().sibling(&format!("{}Other", preview.stack)).state()).unwrap_or_default();
    for resource in preview.aws.iter().filter(|resource| resource["type"] != "AWS::S3::BucketPolicy") {
        let id = resource["id"].as_str().unwrap();
        let is_listed = list
            .iter()
            .any(|entry| resource["type"] == *entry.resource_type && (entry.physical_id == id || entry.is_begun_create()));
        assert_ne!(
            is_listed,
            other_stack.contains(&format!(r#""physicalId": "{id}""#)),
            "{}: {resource} {list:#?}",
            preview.stack
        );
        assert!(resource["key"].as_str().is_none_or(|key| preview.exists(key)), "{}: {resource}", preview.stack);
    }
    for entry in
        list.iter().filter(|entry| !matches!(entry.kind, Kind::PendingDeletion | Kind::LogGroup) && !entry.is_begun_create())
    {
        let is_mere_part = entry.kind == Kind::Orphan && entry.resource_type == "AWS::S3::BucketPolicy";
        assert!(preview.exists(&entry.physical_id) && !is_mere_part, "{entry:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn after_every_history_all_is_gone_recorded_or_listed_and_no_data_has_lost_its_key() {
    let mut names = RecordedHistory::names().unwrap();
    // No file names the table of the first, and `cdkd destroy` has retained a part of the others.
    names.retain(|name| name != "events-lost" && name != "second-life" && name != "name-taken");
    // S3 names only the alias of these buckets, so they have a test of their own.
    names.retain(|name| name != "nested-alias-moved" && name != "nested-alias-removed");
    assert!(names.len() > 30);
    for name in names {
        let in_both_forms = |options: Value| RecordedHistory::in_both_forms(&name).map(|history| (history, options.clone()));
        for (history, options) in [json!({}), all_options()].into_iter().flat_map(in_both_forms) {
            // Today's cdkd takes no bucket over, so the one that `cdkd destroy` has retained stays unknown here, too.
            if name == "bucket-taken-over" && history.aws.len() > RecordedHistory::read(&name).unwrap().aws.len() {
                continue;
            }
            let mut preview = Preview::from_history(history).await;
            let mut dry = options.clone();
            dry["dryRun"] = true.into();
            let plan = preview.tear_down(dry).await;
            let record = preview.run(Run { plan: Some(plan.run.run_id), ..run(&preview.stack, REGION, options) }).await;
            assert!(record.ended.as_ref().unwrap().result.succeeds(), "{name}: {:?}", record.ended);
            // A plan does not search for the evidence that only the leftovers need.
            let mut planned = plan.traces.candidates;
            for (candidate, found) in planned.iter_mut().zip(&record.traces.candidates) {
                candidate.facts.made = found.facts.made;
            }
            assert_eq!(planned, record.traces.candidates, "{name}");
            assert_nothing_is_lost(&preview).await;
            preview.delete_leftovers(all_options(), &[]).await;
            assert_nothing_is_lost(&preview).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn many_pushes_that_retain_nothing_leave_no_entry_no_key_no_row_and_no_warning() {
    let mut preview = Preview::after("control").await;
    let record = preview.tear_down(json!({})).await;
    assert!(preview.aws.is_empty() && record.warnings.is_empty(), "{:?} {:?}", preview.aws, record.warnings);
    assert_eq!(Vec::from_iter(preview.list().await.iter().map(|entry| entry.kind)), [Kind::PendingDeletion]);
    assert_eq!(preview.stored_in("ebb/rows/") + &preview.stored_in("ebb/needed-keys/"), "");
}

#[tokio::test(start_paused = true)]
async fn a_destroy_ends_a_life_also_if_its_events_or_its_delete_marker_are_gone() {
    for (has_events, has_versions) in [(true, true), (false, true), (true, false)] {
        let mut history = RecordedHistory::read("second-life").unwrap();
        let state = history.versions.iter().rfind(|version| version.key.ends_with("/state.json")).unwrap().clone();
        history.versions.retain(|version| has_events || !version.key.contains("/deployments/"));
        history.versions.retain(|version| has_versions || version.key != state.key || version.body == state.body);
        let record = Preview::from_history(history).await.tear_down(all_options()).await;
        assert_eq!(
            Vec::from_iter(record.traces.candidates.iter().map(|it| &it.resource_type)),
            ["AWS::S3::Bucket"],
            "{has_events}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_delete_marker_of_a_rollback_ends_no_life() {
    let mut preview = Preview::after("rollback-command-pushed").await;
    preview.tear_down(all_options()).await;
    assert!(preview.entry(TABLE).await.row_name().is_some());
}

#[tokio::test(start_paused = true)]
async fn each_source_alone_finds_a_removed_table() {
    for lacking in ["events", "versions", "the right"] {
        let mut history = RecordedHistory::read("delete-key-removed").unwrap();
        let state = history.versions.iter().rfind(|version| version.key.ends_with("/state.json")).unwrap().clone();
        match lacking {
            "events" => history.versions.retain(|version| version.key == state.key),
            "versions" => {
                history.versions.retain(|version| version.key != state.key);
                history.versions.push(state.clone());
            }
            _ => {}
        }
        let mut preview = Preview::from_history(history).await;
        if lacking == "the right" {
            preview.fixture.fail(format!("GetObjectVersion {}", state.key), 999, BucketErrorKind::Denied);
        }
        let record = preview.tear_down(json!({})).await;
        assert_nothing_is_lost(&preview).await;
        assert_eq!(preview.entry(TABLE).await.facts.confirmable, lacking == "events");
        let warning = record.warnings.first_of(WarningKind::NotDeleted);
        assert_eq!(warning.is_some_and(|warning| warning.contains("s3:GetObjectVersion")), lacking == "the right");
        assert_eq!(record.warnings.len(), usize::from(warning.is_some()), "{:?}", record.warnings);
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_stays_if_ebb_cannot_read_an_old_version_of_its_state() {
    let mut history = RecordedHistory::read("delete-key-removed").unwrap();
    let oldest = history.versions.iter_mut().find(|version| version.key.ends_with("/state.json")).unwrap();
    let mut state: Value = serde_json::from_str(oldest.body.as_ref().unwrap()).unwrap();
    state["outputs"] = json!({"Many": vec![0; ebb_model::cdkd::state::size::MAX_VALUES]});
    oldest.body = Some(state.to_string());
    let mut preview = Preview::from_history(history).await;
    let record = preview.tear_down(json!({"dryRun": true})).await;
    let (id, key) = record.resources.iter().find(|(_, row)| row.resource_type == "AWS::KMS::Key").unwrap();
    assert!(key.is_retained() && key.message.as_ref().unwrap().contains("too large"), "{key:?}");
    assert!(record.warnings.first_of(WarningKind::LostData).is_none(), "{:?}", record.warnings);

    let confirm_resources = vec![id.split_once('/').unwrap().1.to_owned()];
    let confirmed = preview.run(Run { confirm_resources, ..record.run.clone() }).await;
    assert!(confirmed.warnings.first_of(WarningKind::LostData).unwrap().contains("too large"), "{:?}", confirmed.warnings);
}

#[tokio::test(start_paused = true)]
async fn the_finished_operations_of_a_journal_name_what_no_other_file_has() {
    let mut history = RecordedHistory::read("not-rolled-back").unwrap();
    history.versions.retain(|version| version.key.ends_with("/rollback-journal.json"));
    let mut preview = Preview::from_history(history).await;
    preview.tear_down(all_options()).await;
    let table = preview.entry(TABLE).await;
    assert!(preview.exists(&table.physical_id) && table.facts.confirmable, "{table:?}");
    assert!(preview.stored_in("ebb/needed-keys/").contains(&table.physical_id));
}

#[tokio::test(start_paused = true)]
async fn the_key_is_deleted_only_if_aws_says_that_the_table_is_gone_without_a_backup() {
    for (answers, copies, kind, has_key) in [
        (true, None, None, false),
        (false, None, Some(Kind::Orphan), true),
        (true, Some(OtherCopies::Exist), Some(Kind::Backups), true),
        (true, Some(OtherCopies::Unknown), None, true),
    ] {
        let mut preview = Preview { answers, copies, ..Preview::after("delete-key-removed").await };
        preview.aws.retain(|resource| resource["type"] != TABLE);
        preview.tear_down(json!({})).await;
        if answers {
            preview.delete_leftovers(all_options(), &[]).await;
        }
        let entry = preview.list().await.into_iter().find(|entry| entry.resource_type == TABLE);
        assert_eq!((entry.map(|entry| entry.kind), preview.has(KEY)), (kind, has_key), "{answers} {copies:?}");

        preview = Preview { answers: true, copies: None, ..preview };
        preview.delete_leftovers(all_options(), &[]).await;
        assert!(preview.aws.is_empty() && preview.list().await.iter().all(|entry| entry.kind == Kind::PendingDeletion));
        assert_eq!(preview.stored_in("ebb/needed-keys/") + &preview.stored_in("ebb/retained/"), "");
    }
}

/// The deployments of `control` have removed four tables with the policy `Delete`, and cdkd's files prove that for three. Ebb cannot
/// ask AWS about a table of Timestream.
#[tokio::test(start_paused = true)]
async fn a_proven_delete_is_believed_only_for_a_type_about_which_ebb_cannot_ask() {
    for (resource_type, entries) in [(TABLE, 4), ("AWS::Timestream::Table", 1)] {
        let mut history = RecordedHistory::read("control").unwrap();
        for version in &mut history.versions {
            version.body = version.body.as_ref().map(|body| body.replace(TABLE, resource_type));
        }
        let mut preview = Preview { answers: false, ..Preview::from_history(history).await };
        preview.tear_down(json!({})).await;
        let listed = preview.list().await.iter().filter(|entry| entry.resource_type == resource_type).count();
        assert_eq!(listed, entries, "{resource_type}");
    }
}

#[tokio::test(start_paused = true)]
async fn what_a_partial_teardown_has_deleted_is_no_candidate_of_the_next() {
    let mut preview = Preview { failing: KEY, answers: false, ..Preview::after("imported").await };
    assert_eq!(preview.tear_down(all_options()).await.ended.unwrap().result, RunResult::Partial);
    assert!(!preview.has(TABLE));
    preview.failing = "";
    assert_eq!(preview.tear_down(all_options()).await.traces.candidates, []);
    assert!(preview.aws.is_empty());
}

#[tokio::test(start_paused = true)]
async fn teardowns_that_fail_every_night_do_not_delete_the_only_trace_of_a_table() {
    let mut preview = Preview::after("later-cancelled").await;
    for _ in 0..22 {
        let refused =
            preview.run(Run { retain_resources: vec!["Misspelt".into()], ..run(&preview.stack, REGION, json!({})) }).await;
        assert_eq!(refused.ended.unwrap().result, RunResult::InvalidRequest);
    }
    preview.tear_down(all_options()).await;
    assert_nothing_is_lost(&preview).await;
}

#[tokio::test(start_paused = true)]
async fn a_removed_database_keeps_its_key_and_its_password_and_only_the_saved_row_has_its_properties() {
    use crate::tests::scene::{deleted, deploy, row, run_of, tear_down};
    let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:db-AbC123";
    let key = "11111111-1111-4111-8111-111111111111";
    let password = format!("{{{{resolve:secretsmanager:{secret}:SecretString:password::}}}}");
    let properties = json!({"MasterUserPassword": password, "KmsKeyId": "alias/db", "MasterUsername": "a-secret-value"});
    let mut resources = json!({
        "Db": row("AWS::RDS::DBCluster", "orders", properties, &["Password"]),
        "Alias": row("AWS::KMS::Alias", "alias/db", json!({"TargetKeyId": key}), &["Key"]),
        "Key": row(KEY, key, json!({"Description": "data"}), &[]),
        "Unrelated": row(KEY, "22222222-2222-4222-8222-222222222222", json!({"Description": "other"}), &[]),
        "Password": row("AWS::SecretsManager::Secret", secret, json!({"Name": "db"}), &[]),
    });
    let fixture = Fixture::new();
    deploy(&fixture, "Shop", resources.clone());
    resources.as_object_mut().unwrap().retain(|name, _| name != "Db" && name != "Alias");
    deploy(&fixture, "Shop", resources);
    assert_eq!(deleted(&tear_down(&fixture, run_of("Shop"), &[]).await), ["Unrelated"]);
    for (path, body) in fixture.everything() {
        assert_eq!(body.contains("a-secret-value"), path.starts_with("ebb/rows/"), "{path}");
    }
}

// cdkd's `destroy.ts` records success for both.
#[tokio::test(start_paused = true)]
async fn a_destroy_that_someone_has_declined_or_interrupted_ends_no_life() {
    let other = RecordedHistory::read("second-life").unwrap().versions;
    let destroy =
        other.iter().filter_map(|file| file.body.as_ref()).find(|body| body.contains(r#""command":"destroy""#)).unwrap();
    for has_begun in [false, true] {
        let lines: Vec<&str> =
            destroy.lines().filter(|line| line.contains("RUN_") || has_begun && line.contains("Jobs")).collect();
        let mut preview = Preview::after("nested-cancelled").await;
        let id = run_id(ARN, preview.fixture.deps.services.clock.now());
        preview.fixture.put(&preview.key().events(&id), &lines.join("\n").replace("SecondLife", &preview.stack));
        preview.tear_down(all_options()).await;
        assert_nothing_is_lost(&preview).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_table_whose_key_is_masked_keeps_it_also_in_a_nested_stack() {
    for name in ["delete-key-removed", "nested-removed"] {
        let mut history = RecordedHistory::read(name).unwrap();
        for version in
            history.versions.iter_mut().filter(|version| version.key.ends_with("/state.json") && version.body.is_some())
        {
            let mut state: Value = serde_json::from_str(version.body.as_ref().unwrap()).unwrap();
            if let Some(table) = state["resources"].get_mut("OrdersA9B65338") {
                table["properties"]["SSESpecification"]["KMSMasterKeyId"] = "***".into();
                table["observedProperties"] = json!({});
            }
            version.body = Some(state.to_string());
        }
        let mut preview = Preview::from_history(history).await;
        preview.tear_down(all_options()).await;
        preview.delete_leftovers(all_options(), &[]).await;
        assert_nothing_is_lost(&preview).await;
    }
}

#[tokio::test(start_paused = true)]
async fn the_record_of_a_teardown_that_runs_during_an_update_keeps_its_orphans_and_their_keys() {
    let record = Preview::after("delete-key-replaced").await.tear_down(all_options()).await;
    let table = &record.traces.candidates[0];
    let mut stored = serde_json::to_value(&record).unwrap();
    stored["recordVersion"] = 5.into();
    stored["traces"] = json!({"dropped": [{"id": table.id, "type": TABLE, "physicalId": table.physical_id, "why": table.why}]});
    let opened = migrate::run_record(stored.to_string().as_bytes()).unwrap().traces.candidates.remove(0);
    assert!(opened.has_entry());
    assert_eq!((&opened.physical_id, &opened.facts.needs), (&table.physical_id, &table.facts.needs));
}

#[tokio::test(start_paused = true)]
async fn an_orphan_that_needs_only_a_key_of_its_own_stack_reads_no_list_of_another() {
    let other = "ebb/leftovers/cdkd/Dead/us-east-1.json";
    for name in ["delete-key-removed", "nested-removed", "bucket-removed", "first-rolled-back-pushed"] {
        let mut preview = Preview::after(name).await;
        preview.fixture.put(other, &json!(ebb_engine::stored::list::List::default()).to_string());
        preview.tear_down(json!({})).await;
        // A teardown that would delete data lists them once, to learn what other stacks have retained.
        let listings = preview.fixture.calls().into_iter().filter(|call| call == "LIST ebb/leftovers/").count();
        assert_eq!(listings, usize::from(name == "delete-key-removed"), "{name}");
        assert!(preview.has(KEY), "{name}");
    }
}
