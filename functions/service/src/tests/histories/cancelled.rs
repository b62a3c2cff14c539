//! What a cancelled deployment has left calls a person at once.

use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::Request;
use ebb_render::leftovers::call_for_stuck;

use super::*;

#[tokio::test(start_paused = true)]
async fn it_calls_at_once_also_after_another_push_and_a_renamed_table_does_not() {
    for name in ["first-cancelled", "first-cancelled-pushed", "later-cancelled-retried", "nested-cancelled", "renamed"] {
        let mut preview = Preview::after(name).await;
        let record = preview.tear_down(all_options()).await;
        let calls = StuckLeftover::among(&preview.list().await, &record.run);
        let warnings = record.warnings.texts().into_iter().filter(|warning| warning.starts_with("a cancelled deployment"));
        assert_eq!([calls.len(), warnings.count()], [usize::from(name != "renamed"); 2], "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_begun_create_is_listed_until_its_dismissal_unless_it_is_a_part() {
    for (resource_type, is_listed) in [("AWS::EC2::VPC", true), ("AWS::SQS::Queue", true), ("AWS::S3::BucketPolicy", false)] {
        // The job is cancelled earlier: the events end when this create begins.
        let mut history = RecordedHistory::read("first-cancelled").unwrap();
        let events = history.versions.iter_mut().find(|version| version.key.ends_with(".jsonl")).unwrap().body.as_mut().unwrap();
        let begun = events.find(resource_type).unwrap();
        events.truncate(begun + events[begun..].find('\n').unwrap());
        let mut preview = Preview::from_history(history).await;
        let plan = preview.tear_down(json!({"dryRun": true})).await;
        assert_eq!(json!(ebb_engine::plan::effects_in_record(&plan)).to_string().contains(resource_type), is_listed);
        let record = preview.tear_down(all_options()).await;
        let calls = |entry: &Entry| entry.resource_type == resource_type && entry.calls_in(&record.run);
        preview.delete_leftovers(all_options(), &[]).await;
        assert_eq!(preview.list().await.iter().any(calls), is_listed, "{resource_type}");
        preview.dismiss(resource_type).await;
        assert!(!preview.list().await.iter().any(calls));
    }
}

#[tokio::test(start_paused = true)]
async fn a_call_confirms_only_its_orphans_and_dismisses_only_what_aws_cannot_tell_of() {
    for (name, verb, ids) in
        [("rollback-command-pushed", "delete", 2), ("renamed", "delete", 1), ("first-cancelled", "dismiss", 1)]
    {
        let mut preview = Preview::after(name).await;
        preview.tear_down(all_options()).await;
        let record = preview.delete_leftovers(all_options(), &[]).await;
        let list = preview.list().await;
        let [call] = &StuckLeftover::among(&list, &record.run)[..] else { panic!("{name}") };
        let [ending, checks @ ..] = &call_for_stuck(call, &Default::default(), &Request::from_json(&json!({}))).ending[..] else {
            panic!("{name}")
        };
        let named: Vec<&Entry> = list.iter().filter(|entry| ending.command.contains(&entry.name_in_run())).collect();
        assert_eq!((ending.command.split(' ').nth(2), named.len()), (Some(verb), ids), "{name}");
        assert_eq!(checks.len(), usize::from(verb == "dismiss"), "only deletes by hand need a check: {name}");
        if verb == "delete" {
            preview.delete_leftovers(all_options(), &named).await;
        } else {
            preview.aws.clear();
            preview.dismiss(&named[0].resource_type).await;
            preview.delete_leftovers(all_options(), &[]).await;
        }
        assert!(preview.aws.is_empty() && StuckLeftover::among(&preview.list().await, &record.run).is_empty(), "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_of_dismissed_data_does_not_call() {
    let mut preview = Preview::after("first-cancelled").await;
    preview.tear_down(all_options()).await;
    assert!(preview.entry(KEY).await.stuck().is_some());
    preview.dismiss("AWS::S3::Bucket").await;
    assert!(preview.entry(KEY).await.stuck().is_none());
    preview.delete_leftovers(json!({}), &[]).await;
    assert!(preview.entry(KEY).await.stuck().is_none() && preview.entry(TABLE).await.stuck().is_some());
}

#[tokio::test(start_paused = true)]
async fn a_begun_create_ends_when_the_next_life_has_its_logical_id() {
    for (next_life, ends) in [("orphaned", false), ("replaced", true)] {
        let mut preview = Preview::after("first-cancelled-no-flags").await;
        preview.tear_down(json!({})).await;
        let history = RecordedHistory::read(next_life).unwrap();
        let state = states_of(&history).pop().unwrap().to_string().replace(&history.stack, &preview.stack);
        preview.fixture.put(&preview.key().state(), &state);
        preview.delete_leftovers(json!({}), &[]).await;
        assert_eq!(preview.list().await.iter().any(Entry::is_begun_create), !ends, "{next_life}");
    }
}
