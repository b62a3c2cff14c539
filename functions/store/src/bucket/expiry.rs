//! Finds a lifecycle rule of the state bucket that would end a saving or a keep. Both are only objects under `ebb/`.
//!
//! Callers write the object first and fail afterwards, because it protects the data at least until the rule deletes it.

use std::ops::Range;

use ebb_model::aws::{Expiry, ExpiryRule};
use ebb_model::{Bucket, BucketErrorKind, Instant, Result, RunError, text};

/// The folders with the marks, the lists of leftovers and the rows of these.
const SAVING_FOLDERS: [&str; 4] = ["ebb/retained/", "ebb/needed-keys/", "ebb/leftovers/", "ebb/rows/"];

/// Why a saving or a dismissal may not last, for people. `None` if it does.
pub async fn threat_to_savings(bucket: &dyn Bucket) -> Result<Option<String>> {
    let overlaps = |rule: &ExpiryRule| {
        SAVING_FOLDERS.iter().any(|folder| folder.starts_with(&rule.prefix) || rule.prefix.starts_with(folder))
    };
    threat(bucket, "what records a saving", overlaps).await
}

/// Says why the keep in the object `key`, which is `needed` from its write on, may not last. `None` if it does.
pub(crate) async fn threat_to_keep(bucket: &dyn Bucket, key: &str, needed: Range<Instant>) -> Result<Option<String>> {
    let ends_it = |rule: &ExpiryRule| {
        let expires_at = match rule.expiry {
            Expiry::After(age) => needed.start + age,
            Expiry::At(time) => time,
        };
        key.starts_with(&rule.prefix) && expires_at < needed.end
    };
    threat(bucket, "the keep before its end", ends_it).await
}

/// Describes the first lifecycle rule that `is_threat` to `what`, or that Ebb may not read the rules. `None` if there is no such
/// rule.
async fn threat(bucket: &dyn Bucket, what: &str, is_threat: impl Fn(&ExpiryRule) -> bool) -> Result<Option<String>> {
    let rules = match bucket.expiry_rules().await {
        Err(error) if error.kind == BucketErrorKind::Denied => {
            let fix = "Allow s3:GetLifecycleConfiguration on the bucket, as the current template of Ebb's role does";
            return Ok(Some(format!("Ebb may not ask whether a lifecycle rule deletes {what}. {fix}")));
        }
        Err(error) => {
            let message = format!("Ebb could not ask whether a lifecycle rule deletes {what}, so try again: {error}");
            return Err(RunError::from(error).run_result.because(message));
        }
        Ok(rules) => rules,
    };
    Ok(rules.into_iter().find(is_threat).map(|rule| {
        let id = text::brief(&rule.id, 100);
        format!("the lifecycle rule {id} of the state bucket deletes {what}. Change that rule, so that it leaves ebb/ alone")
    }))
}
