//! Object Lock. S3 does not delete a version before its retention ends or while it has a legal hold, and Ebb lifts neither. No call
//! lists the locked versions, so Ebb asks for some of them.

use aws_sdk_s3::types::{ObjectLockLegalHoldStatus, ObjectVersion};
use ebb_model::Instant;
use ebb_model::time::words;
use futures::future::try_join_all;

use crate::prelude::*;

/// How many versions Ebb asks for. It takes the newest of the first page, because their retention ends last.
const ASKED: usize = 10;
/// The version has no such lock, or does not exist any more.
const UNLOCKED: &[&str] = &["NoSuchKey", "NoSuchObjectLockConfiguration", "NoSuchVersion"];

/// The locked versions of a bucket that was deployed with Object Lock. What Ebb may not read is a warning, because S3 itself refuses.
pub(super) async fn blockers<'a>(bucket: &str, r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
    if !r.flag("ObjectLockEnabled") && !r.properties.contains_key("ObjectLockConfiguration") {
        return Ok(Vec::new());
    }
    locked(bucket, cx).await.or_else(|error| match error.aws_code().unwrap_or_default() {
        _ if crate::blockers::can_pass(&error, cx) => Err(error),
        "NoSuchBucket" => Ok(Vec::new()),
        code => Ok(vec![FoundBlocker::new(Class::Uncertain, format!("Object Lock, which Ebb could not read ({code})"))]),
    })
}

/// Returns a blocker for the longest lock among the ten newest versions of the first page.
/// If those have none and there are more versions, the blocker is uncertain.
async fn locked<'a>(bucket: &str, cx: &Cx<'_>) -> Blockers<'a> {
    let page = cx.aws.s3().list_object_versions().bucket(bucket).expected_bucket_owner(&cx.run.account).send().await?;
    let mut versions = Vec::from_iter(page.versions());
    versions.sort_by_key(|version| std::cmp::Reverse(version.last_modified().and_then(instant)));
    let locks =
        try_join_all(versions.iter().copied().take(ASKED).map(|version| lock(bucket, version, cx)).collect::<Vec<_>>()).await?;
    // A key can be personal data, so the message has none.
    let found = match locks.into_iter().flatten().max() {
        Some(Lock::LegalHold) => FoundBlocker::new(Class::Fixed, "an object with a legal hold")
            .explained("an object in it has a legal hold, and Ebb never lifts one: ask who has placed it"),
        Some(Lock::Until(at)) => FoundBlocker::new(Class::Fixed, format!("an object that is locked until {}", words::in_utc(at)))
            .explained(format!("an object in it is locked until {}, and Ebb never lifts a lock", words::in_utc(at))),
        None if versions.len() > ASKED || page.is_truncated() == Some(true) => {
            FoundBlocker::new(Class::Uncertain, format!("Object Lock: Ebb has asked only for {ASKED} of its versions"))
        }
        None => return Ok(Vec::new()),
    };
    Ok(vec![found])
}

/// The greater lasts longer.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Lock {
    Until(Instant),
    LegalHold,
}

/// Reads a version's legal hold, or else the end of its retention. Returns `None` if it is not locked now.
async fn lock(bucket: &str, version: &ObjectVersion, cx: &Cx<'_>) -> Result<Option<Lock>> {
    let (s3, key, id) = (cx.aws.s3(), version.key().unwrap_or_default(), version.version_id().unwrap_or("null"));
    let hold = s3.get_object_legal_hold().bucket(bucket).key(key).version_id(id).send().await.ignore(UNLOCKED)?;
    if hold.and_then(|hold| hold.legal_hold?.status) == Some(ObjectLockLegalHoldStatus::On) {
        return Ok(Some(Lock::LegalHold));
    }
    let retention = s3.get_object_retention().bucket(bucket).key(key).version_id(id).send().await.ignore(UNLOCKED)?;
    let until = retention.and_then(|found| instant(&found.retention?.retain_until_date?));
    Ok(until.filter(|&until| until > cx.clock.now()).map(Lock::Until))
}

#[cfg(test)]
mod tests {
    use ebb_model::provider::blockers::Action;

    use super::*;
    use crate::testing::{Bench, Script};

    fn bucket() -> Bench {
        let mut bench = Bench::new("AWS::S3::Bucket", "audit", json!({"ObjectLockEnabled": true}));
        bench.run.options.delete_data = true;
        bench
    }

    fn with(versions: usize, hold: &str, until: &str) -> Script {
        let version = "<Version><Key>k</Key><VersionId>v</VersionId></Version>".repeat(versions);
        Script::new()
            .answering("ListObjectVersions", format!("<ListVersionsResult>{version}</ListVersionsResult>"))
            .answering("GetObjectLegalHold", format!("<LegalHold><Status>{hold}</Status></LegalHold>"))
            .answering(
                "GetObjectRetention",
                format!("<Retention><RetainUntilDate>{until}-01-01T00:00:00Z</RetainUntilDate></Retention>"),
            )
    }

    #[tokio::test]
    async fn a_lock_or_a_legal_hold_is_refused_whatever_the_request_allows() {
        for (script, words) in [(with(1, "ON", "2020"), "legal hold"), (with(1, "OFF", "2031"), "locked until Wed, 1 Jan 2031")] {
            for delete_data in [true, false] {
                let mut bench = bucket();
                bench.run.options.delete_data = delete_data;
                let Preflight::Refuses { reason, message } = bench.preflight(&script).await else { panic!("{words}") };
                assert!(reason == Code::NotEmpty && message.contains(words), "{message}");
            }
        }
    }

    #[tokio::test]
    async fn an_ended_lock_is_none_and_an_unknown_one_is_a_warning() {
        let denied = with(1, "ON", "2031").refusing("GetObjectLegalHold", 403, "AccessDenied", "no");
        for (script, action) in
            [(with(10, "OFF", "2020"), None), (with(11, "OFF", "2020"), Some(Action::Warn)), (denied, Some(Action::Warn))]
        {
            let checked = bucket().check(&script).await;
            assert_eq!(
                (checked.preflight, checked.blockers.listed.first().map(|found| found.action)),
                (Preflight::Clear, action)
            );
        }
    }
}
