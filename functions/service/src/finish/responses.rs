//! Deletes the answers of custom resources' handlers after every run, because they can contain secrets. So can the signals of wait
//! conditions.

use ebb_catalog::is_custom_resource;
use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::cdkd::state::wait_signals;
use ebb_model::provider::response_keys;
use ebb_model::{Bucket, ResourceId, When, text};
use ebb_store::purge;

/// Deletes the answers of all custom resources whose delete this run has started, and their old versions. Returns warnings.
pub(crate) async fn remove_responses(bucket: &dyn Bucket, record: &RunRecord) -> Vec<String> {
    let mut warnings = remove_signals(bucket, record).await;
    let is_called = |row: &ResourceRecord| row.delete.started_at.is_set() && is_custom_resource(&row.resource_type);
    for (id, _) in record.resources.iter().filter(|(_, row)| is_called(row)) {
        let ResourceId { stack, logical_id } = ResourceId::parse(id).unwrap_or(ResourceId::new(id, ""));
        for key in response_keys(&record.run, stack, logical_id) {
            warnings.extend(remove(bucket, &key).await);
        }
    }
    warnings
}

/// Deletes the object at `key` and its old versions. Returns a warning if the object or an old version of it stays.
async fn remove(bucket: &dyn Bucket, key: &str) -> Option<String> {
    // In a versioned bucket, the delete of a missing object would create a delete marker.
    let deleted = match bucket.get(key).await {
        Ok(None) => Ok(()),
        Ok(Some(_)) => bucket.delete(key, When::Always).await,
        Err(error) => Err(error),
    };
    match deleted {
        Ok(()) => purge(bucket, key).await,
        Err(error) => Some(text::display(&format!("could not delete the answer of a custom resource at {key}: {error}"))),
    }
}

/// Deletes every version of the signals of each deleted handle. No lifecycle rule of cdkd covers them. Returns warnings.
async fn remove_signals(bucket: &dyn Bucket, record: &RunRecord) -> Vec<String> {
    if record.run.dry_run {
        return Vec::new();
    }
    let is_deleted = |row: &&ResourceRecord| row.resource_type == wait_signals::HANDLE && row.status == Status::Deleted;
    let handles = record.resources.values().filter(is_deleted);
    let keys: Vec<&str> = handles.filter_map(|row| wait_signals::key(&row.physical_id, bucket.name())).collect();
    let mut warnings = Vec::new();
    for key in keys {
        let why = match async { bucket.delete_versions(&bucket.versions(key).await?).await }.await {
            Ok(left) if left.is_empty() => continue,
            Ok(_) => "S3 refused to delete a version".to_owned(),
            Err(error) => error.to_string(),
        };
        warnings.push(text::display(&format!("could not delete the signals of a wait condition at {key}: {why}")));
    }
    warnings
}

#[cfg(test)]
mod tests {
    use ebb_testing::records::{record, resource};

    use super::*;
    use crate::finish::testing::Fixture;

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
    async fn only_a_deleted_handle_loses_its_signals() {
        let (fixture, mut record) = (Fixture::new(), record());
        let key = |name: &str| format!("wait-condition-signals/{name}-0a1b2c3d-0a1b-4a1b-8a1b-0a1b2c3d4e5f.json");
        for (name, status) in [("Gone", Status::Deleted), ("Kept", Status::Retained)] {
            let physical_id = format!("https://{}.s3.amazonaws.com/{}", fixture.bucket.name(), key(name));
            record
                .resources
                .insert(format!("S/{name}"), ResourceRecord { physical_id, ..resource(wait_signals::HANDLE, status) });
            fixture.put(&key(name), "first");
            fixture.put(&key(name), "second");
        }
        assert_eq!(remove_responses(&*fixture.bucket, &record).await, Vec::<String>::new());
        assert_eq!(fixture.bucket.versions(&key("Gone")).await.unwrap(), []);
        assert_eq!(fixture.keys(), [key("Kept")]);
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
