//! Sends requests to the state bucket: through S3, with conditions, side by side, and again after an error.

pub mod at_once;
pub mod conformance;
pub mod expiry;
pub mod if_unchanged;
pub mod patient;
pub mod retry;
pub mod s3;
pub mod versions;
