//! Chooses the state bucket by cdkd's rules if the request names none. Makes no calls.

use ebb_model::{Result, RunError, RunResult};

/// The roles may use no bucket but that of the parameter, so `bucket` alone does not help.
const OTHER_BUCKET: &str = "A bucket with another name needs the parameter StateBucket: that of the installation, or that of the target role together with `bucket`";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Probe {
    Exists,
    /// The bucket exists, but access is denied.
    Denied,
    Absent,
}

impl Probe {
    /// Translates the HTTP status of HeadBucket, or returns `None` if it says nothing about the bucket. S3 answers 400 in
    /// us-east-1 for a bucket of a region that the account had to enable, and names that region.
    pub(super) fn from_status(status: u16, names_region: bool) -> Option<Probe> {
        match status {
            200 | 301 => Some(Probe::Exists),
            400 if names_region => Some(Probe::Exists),
            403 => Some(Probe::Denied),
            404 => Some(Probe::Absent),
            _ => None,
        }
    }
}

/// cdkd's two default buckets.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Candidates {
    pub(super) current: String,
    pub(super) legacy: String,
}

/// The region for HeadBucket when the bucket's region is unknown. The oldest region of a partition answers for all of them.
pub(super) fn probing_region(home: &str) -> &'static str {
    match home {
        home if home.starts_with("cn-") => "cn-north-1",
        home if home.starts_with("us-gov-") => "us-gov-west-1",
        home if home.starts_with("eusc-") => "eusc-de-east-1",
        _ => "us-east-1",
    }
}

impl Candidates {
    pub(super) fn new(account: &str, region: &str) -> Self {
        Candidates { current: format!("cdkd-state-{account}"), legacy: format!("cdkd-state-{account}-{region}") }
    }

    /// Chooses between the two default buckets by what was `found` for the current and the legacy one. Returns the name with
    /// warnings, or why there is none.
    pub(super) fn choose(&self, found: (Probe, Probe), only_legacy_is_used: bool, account: &str) -> Result<(&str, Vec<String>)> {
        use Probe::{Absent, Denied, Exists};
        let Candidates { current, legacy } = self;
        let (name, warning) = match found {
            (Exists, Exists) if only_legacy_is_used => {
                (legacy, format!("{current} contains no state, so Ebb uses {legacy}, the deprecated legacy default bucket"))
            }
            (Exists, Exists | Absent) => return Ok((current, Vec::new())),
            (Exists, Denied) => {
                (current, format!("access to the legacy default bucket {legacy} is denied, so Ebb uses {current}"))
            }
            (Absent, Exists) => (legacy, format!("the legacy default bucket {legacy} is deprecated: name it in `bucket`")),
            // Even if the legacy bucket can be read: the stack may be in the denied one.
            (Denied, _) => return Err(denied(current, account)),
            (Absent, Denied) => return Err(denied(legacy, account)),
            (Absent, Absent) => {
                let why = format!("neither {current} nor {legacy} exists: run `cdkd bootstrap`. {OTHER_BUCKET}");
                return Err(RunResult::BucketNotFound.because(why));
            }
        };
        Ok((name, vec![warning]))
    }
}

/// Returns the error for a bucket that exists, but belongs to another account or denies access.
pub(super) fn denied(bucket: &str, account: &str) -> RunError {
    let why = format!(
        "access to bucket {bucket} is denied: it does not belong to account {account}, or s3:GetBucketLocation and s3:ListBucket are not granted. {OTHER_BUCKET}"
    );
    RunResult::AccessDenied.because(why)
}

/// Returns the error for a bucket that does not exist.
pub(super) fn missing(bucket: &str) -> RunError {
    RunResult::BucketNotFound.because(format!("bucket {bucket} does not exist: check its name, or run `cdkd bootstrap`"))
}

#[cfg(test)]
mod tests {
    use Probe::*;

    use super::*;

    #[test]
    fn the_status_of_head_bucket_is_translated() {
        let probes =
            |names_region| [200, 301, 403, 404, 400, 429, 500, 503].map(|status| Probe::from_status(status, names_region));
        assert_eq!(probes(false), [Some(Exists), Some(Exists), Some(Denied), Some(Absent), None, None, None, None]);
        assert_eq!(probes(true), [Some(Exists), Some(Exists), Some(Denied), Some(Absent), Some(Exists), None, None, None]);
    }

    #[test]
    fn the_legacy_bucket_is_chosen_only_if_the_current_one_is_missing_or_empty() {
        let both = Candidates::new("1", "r");
        for (found, only_legacy_is_used, bucket, warning) in [
            ((Exists, Absent), false, "cdkd-state-1", ""),
            ((Exists, Exists), false, "cdkd-state-1", ""),
            ((Exists, Exists), true, "cdkd-state-1-r", "deprecated"),
            ((Exists, Denied), false, "cdkd-state-1", "is denied"),
            ((Absent, Exists), false, "cdkd-state-1-r", "deprecated"),
        ] {
            let (name, warnings) = both.choose(found, only_legacy_is_used, "1").unwrap();
            assert_eq!((name, warnings.is_empty()), (bucket, warning.is_empty()), "{found:?}");
            assert!(warnings.concat().contains(warning), "{warnings:?}");
        }
    }

    #[test]
    fn a_denied_or_missing_bucket_is_an_error() {
        for (found, result, message) in [
            ((Absent, Absent), RunResult::BucketNotFound, "cdkd bootstrap"),
            ((Absent, Denied), RunResult::AccessDenied, "bucket cdkd-state-1-r is denied"),
            ((Denied, Exists), RunResult::AccessDenied, "bucket cdkd-state-1 is denied"),
            ((Denied, Denied), RunResult::AccessDenied, "bucket cdkd-state-1 is denied"),
            ((Denied, Absent), RunResult::AccessDenied, "bucket cdkd-state-1 is denied"),
        ] {
            let error = Candidates::new("1", "r").choose(found, false, "1").unwrap_err();
            assert!(error.run_result == result && error.message.contains(message), "{found:?}: {error}");
            assert!(error.message.contains("the parameter StateBucket"), "{error}");
        }
    }

    #[test]
    fn head_bucket_is_sent_to_the_same_partition() {
        assert_eq!(probing_region("eu-west-1"), "us-east-1");
        assert_eq!(probing_region("cn-northwest-1"), "cn-north-1");
        assert_eq!(probing_region("eusc-de-east-1"), "eusc-de-east-1");
        assert_eq!(probing_region("us-gov-east-1"), "us-gov-west-1");
    }
}
