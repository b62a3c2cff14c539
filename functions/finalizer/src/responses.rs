//! Deletes the answers of custom resources' handlers after every run, because they can contain secrets.

use ebb_core::ports::provider::response_keys;
use ebb_core::{Bucket, ResourceRecord, RunRecord, When, is_custom_resource, text};
use ebb_store::purge;

/// Deletes the answers of all custom resources whose delete this run has started, and their old versions. Returns warnings.
pub(crate) async fn remove_responses(bucket: &dyn Bucket, record: &RunRecord) -> Vec<String> {
    let mut warnings = Vec::new();
    for key in keys(record) {
        // In a versioned bucket, the delete of a missing object would create a delete marker.
        let delete = async { if bucket.get(&key).await?.is_some() { bucket.delete(&key, When::Always).await } else { Ok(()) } };
        match delete.await {
            Ok(()) => warnings.extend(purge(bucket, &key).await),
            Err(error) => {
                warnings.push(text::display(&format!("could not delete the answer of a custom resource at {key}: {error}")))
            }
        }
    }
    warnings
}

fn keys(record: &RunRecord) -> impl Iterator<Item = String> {
    let is_called = |row: &ResourceRecord| row.started_at > 0 && is_custom_resource(&row.resource_type);
    record.resources.iter().filter(move |(_, row)| is_called(row)).flat_map(|(id, _)| {
        let (stack, logical_id) = id.split_once('/').unwrap_or((id, ""));
        response_keys(&record.run, stack, logical_id)
    })
}

#[cfg(test)]
mod tests {
    use ebb_core::Status;

    use super::*;
    use crate::testing::{Fixture, record, resource};

    #[tokio::test(start_paused = true)]
    async fn all_answers_of_the_run_are_deleted_and_no_other_object() {
        let fixture = Fixture::new();
        let mut record = record();
        let row = |status| resource("Custom::Emptier", status);
        record.resources.insert("S/Done".into(), row(Status::Deleted));
        record.resources.insert("S~Child/Asked".into(), row(Status::InFlight));
        record.resources.insert("S/Plain".into(), resource("AWS::SQS::Queue", Status::Deleted));
        let ours = [response_keys(&record.run, "S", "Done"), response_keys(&record.run, "S~Child", "Asked")].concat();
        for key in &ours[1..] {
            fixture.put(key, "");
            fixture.put(key, r#"{"Status":"SUCCESS","Data":{"Password":"hunter2"}}"#);
        }
        fixture.put("custom-resource-responses/ebb-other.json", "{}");
        assert_eq!(remove_responses(&*fixture.bucket, &record).await, Vec::<String>::new());
        assert_eq!(fixture.keys(), ["custom-resource-responses/ebb-other.json"]);
        for (n, key) in ours.iter().enumerate() {
            // Only the delete marker is left, and nothing if there was no answer.
            assert_eq!(fixture.bucket.versions(key).await.unwrap().len(), usize::from(n > 0), "{key}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_answer_that_cannot_be_deleted_gives_a_warning() {
        let fixture = Fixture::new();
        let mut record = record();
        let row = resource("Custom::Emptier", Status::Skipped);
        record.resources.insert("S/Done".into(), row);
        let key = &response_keys(&record.run, "S", "Done")[0];
        fixture.put(key, "{}");
        fixture.bucket.rules.deny("DeleteObject", key);
        let warnings = remove_responses(&*fixture.bucket, &record).await;
        assert!(warnings.len() == 1 && warnings[0].contains(key.as_str()), "{warnings:?}");
    }
}
