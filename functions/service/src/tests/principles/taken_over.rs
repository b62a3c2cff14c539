//! Resources that cdkd records, and may not have created: a bucket that it has taken over, and those of an import.

use ebb_model::BucketErrorKind;

use super::doubts::write_events;
use super::items::left_by_confirmed_tidy;
use super::*;
use crate::testing::Segment;

const BUCKET: &str = "AWS::S3::Bucket";
const LISTING: &str = "LIST cdkd/S/us-east-1/deployments/";

async fn with_bucket(properties: Value, policy: &str) -> Fixture {
    let fixture = with_stack(json!({"Uploads": with(row(BUCKET, "uploads", properties, &[]), "deletionPolicy", json!(policy))}));
    write_events(&fixture, BUCKET, "uploads", "SUCCEEDED").await;
    fixture
}

fn named() -> Value {
    json!({"BucketName": "uploads"})
}

#[tokio::test(start_paused = true)]
async fn only_the_check_of_a_bucket_that_its_template_names_looks_for_older_objects() {
    for (properties, is_asked) in [(named(), true), (json!({}), false)] {
        let record = tear_down(&with_bucket(properties, "Delete").await, run_of("S"), &[]).await;
        assert_eq!((record.resources["S/Uploads"].check.own_since.is_set(), not_deleted(&record).len()), (is_asked, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn such_a_bucket_stays_while_ebb_may_not_read_the_events() {
    for (properties, left) in [(named(), &["Uploads"][..]), (json!({}), &[])] {
        let fixture = with_bucket(properties, "Delete").await;
        fixture.fail(LISTING.to_owned(), u32::MAX, BucketErrorKind::Denied);
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn so_does_the_leftover_until_ebb_may_read_them_or_a_person_confirms_it() {
    for is_confirmed in [false, true] {
        let fixture = with_bucket(named(), "Retain").await;
        left_by_teardown(&fixture, &[]).await;
        fixture.fail(LISTING.to_owned(), u32::MAX, BucketErrorKind::Denied);
        assert_eq!(left_by_tidy(&fixture).await, ["Uploads"]);
        if is_confirmed {
            assert_eq!(left_by_confirmed_tidy(&fixture, "Uploads").await, NOTHING);
        } else {
            fixture.fail(LISTING.to_owned(), 0, BucketErrorKind::Denied);
            assert_eq!(left_by_tidy(&fixture).await, NOTHING);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn cloudformation_is_asked_about_a_resource_that_cdkd_has_not_created() {
    const FUNCTION: &str = "AWS::Lambda::Function";
    for (created, asked) in [("api", "jobs"), ("jobs", "api")] {
        let function = |name: &str| with(row(FUNCTION, name, json!({}), &[]), "provisionedBy", json!("sdk"));
        let fixture = with_stack(json!({"Api": function("api"), "Jobs": function("jobs")}));
        write_events(&fixture, FUNCTION, created, "SUCCEEDED").await;
        let tasks = Segment::new(&fixture, run("S", REGION, json!({"dryRun": true}))).plan().await.tasks;
        let question = tasks.into_iter().find_map(|task| task.stack_question).unwrap();
        assert_eq!(question.physical_id, asked);
    }
}
