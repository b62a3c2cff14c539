//! A run for tests.

use ebb_model::{Instant, Options, Run};

/// A teardown of the stack `S` in the account [`crate::ACCOUNT`], whose state is in the bucket `state`.
pub fn run() -> Run {
    Run {
        run_id: "20261206T051640000Z-1a2b3c4d".into(),
        execution: "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:nightly-7".into(),
        owner: "ebb@123456789012:us-east-1/ebb-teardown/nightly-7".into(),
        timestamp: Instant::from_millis(1_765_000_000_000),
        account: crate::ACCOUNT.into(),
        bucket: "state".into(),
        bucket_region: "us-east-1".into(),
        prefix: "cdkd".into(),
        stack: "S".into(),
        region: "us-west-2".into(),
        target: None,
        dry_run: false,
        expected_last_modified: None,
        options: Options::default(),
        ..Run::default()
    }
}
