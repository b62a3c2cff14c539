//! cdkd's formats: the keys of its bucket, its states and what lies beside them, and what a recorded resource means in AWS.

pub mod bucket_folder;
pub mod cloudformation_id;
pub mod deployment;
pub mod destroy;
pub mod encoding;
pub mod history;
pub mod id_case;
pub mod identity;
pub mod inline_parts;
pub mod inline_policy;
pub mod keys;
pub mod kms;
pub mod owner;
pub mod resource;
mod secrets;
pub mod service_token;
pub mod state;
pub mod tag_values;
pub mod unfinished;
pub mod unique_id;
