//! Wrappers around the state bucket, with which dry runs and sweeps run the code of a real teardown.
//!
//! For example, a dry run of `Data` is to assume that `Api` is deleted first. The teardown's code deletes the state of `Api` in an
//! [`overlay`], which never changes S3. Several steps then ask for the state of `Data`, and [`read_once`] makes that one request.

pub(crate) mod overlay;
pub(crate) mod read_once;
