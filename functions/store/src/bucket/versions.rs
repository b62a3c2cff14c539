//! Deletes the old versions of an object. A versioned bucket still has them after a delete, so Ebb purges objects that may
//! contain secrets or that are of no use any more. It never purges a state, so that the user can restore it.

use ebb_model::{Bucket, BucketError, Version, text};

/// Deletes the noncurrent versions and delete markers of exactly `key`. Returns a warning if it cannot.
pub async fn purge(bucket: &dyn Bucket, key: &str) -> Option<String> {
    purge_listed(bucket, key, bucket.versions(key).await).await
}

/// Deletes the noncurrent ones among these `versions` of `key`. Returns a warning if it cannot, or if their listing has failed.
pub(crate) async fn purge_listed(bucket: &dyn Bucket, key: &str, versions: Result<Vec<Version>, BucketError>) -> Option<String> {
    let warn = |what: String| Some(text::display(&format!("old versions of {key} stay: {what}")));
    let noncurrent: Vec<Version> = match versions {
        // The bucket filters by key already; a mistake here would delete the versions of other objects.
        Ok(versions) => versions.into_iter().filter(|version| version.key == key && !version.latest).collect(),
        Err(error) => return warn(error.to_string()),
    };
    if noncurrent.is_empty() {
        return None;
    }
    match bucket.delete_versions(&noncurrent).await {
        Ok(left) if left.is_empty() => None,
        Ok(left) => warn(format!("S3 refused to delete {} of {}. Grant s3:DeleteObjectVersion", left.len(), noncurrent.len())),
        Err(error) => warn(error.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_model::Instant;
    use ebb_testing::{Answer, MemoryBucket, Replay, VirtualClock, answer};

    use super::*;
    use crate::S3Bucket;

    const DENIED: &str = "<Error><Code>AccessDenied</Code></Error>";
    const ROWS: &str = "<ListVersionsResult><IsTruncated>false</IsTruncated>\
        <Version><Key>k</Key><VersionId>v3</VersionId><IsLatest>true</IsLatest></Version>\
        <Version><Key>k</Key><VersionId>v2</VersionId><IsLatest>false</IsLatest></Version>\
        <Version><Key>k.bak</Key><VersionId>w1</VersionId><IsLatest>false</IsLatest></Version>\
        <DeleteMarker><Key>k</Key><VersionId>v1</VersionId><IsLatest>false</IsLatest></DeleteMarker></ListVersionsResult>";

    async fn purged(answers: impl IntoIterator<Item = Answer>) -> (Option<String>, Replay) {
        let replay = Replay::new(answers);
        let bucket = S3Bucket::new(&replay.config(), "b", "123456789012");
        (purge(&bucket, "k").await, replay)
    }

    #[tokio::test(start_paused = true)]
    async fn purge_deletes_the_noncurrent_versions_and_markers_of_this_key_only() {
        let (warning, replay) = purged([answer(200, ROWS), answer(200, "<DeleteResult/>")]).await;
        assert_eq!(warning, None);
        let body = &replay.sent()[1].body;
        assert!(body.contains("v2") && body.contains("v1"), "{body}");
        assert!(!body.contains("v3") && !body.contains("w1"), "{body}");
    }

    #[tokio::test(start_paused = true)]
    async fn after_a_delete_and_a_purge_only_the_delete_marker_is_left() {
        let bucket = MemoryBucket::versioned("b", Arc::new(VirtualClock::starting_at(Instant::EPOCH)));
        bucket.raw_put("k", "secret");
        bucket.raw_delete("k");
        assert_eq!(purge(&bucket, "k").await, None);
        assert_eq!(bucket.versions("k").await.unwrap().len(), 1);
        assert_eq!(purge(&bucket, "never there").await, None);
    }

    #[tokio::test(start_paused = true)]
    async fn a_fault_of_s3_for_one_version_is_no_missing_permission() {
        const FAILED: &str =
            "<DeleteResult><Error><Key>k</Key><VersionId>v2</VersionId><Code>InternalError</Code></Error></DeleteResult>";
        let warning = purged([answer(200, ROWS), answer(200, FAILED)]).await.0.unwrap();
        assert!(warning.contains("InternalError") && !warning.contains("Grant"), "{warning}");
    }

    #[tokio::test(start_paused = true)]
    async fn missing_permissions_give_one_warning_that_names_the_key() {
        const REFUSED: &str =
            "<DeleteResult><Error><Key>k</Key><VersionId>v2</VersionId><Code>AccessDenied</Code></Error></DeleteResult>";
        const BROKEN: &str = "<ListVersionsResult><IsTruncated>true</IsTruncated></ListVersionsResult>";
        for (answers, says) in [
            (vec![answer(403, DENIED)], "ListObjectVersions"),
            (vec![answer(200, ROWS), answer(403, DENIED)], "DeleteObjects"),
            (vec![answer(200, ROWS), answer(200, REFUSED)], "1 of 2"),
            (vec![answer(200, BROKEN)], "ListObjectVersions"),
        ] {
            let (warning, replay) = purged(answers).await;
            let warning = warning.unwrap();
            assert!(warning.contains("old versions of k stay") && warning.contains(says), "{warning}");
            assert!(replay.is_used_up());
        }
    }
}
