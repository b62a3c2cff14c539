//! Finds the keys with which other resources write into a bucket. Each object can have its own key, whatever the bucket's default is:
//! <https://docs.aws.amazon.com/AmazonS3/latest/userguide/specifying-kms-encryption.html>.
//!
//! For example, a trail has `S3BucketName` and `KMSKeyId`. The bucket names no key, but no one can read its logs without that of
//! the trail. Dozens of types have such a pair, each under other names. So any resource that names a bucket and a key counts.

use std::collections::BTreeSet;

use serde_json::Value;

use super::EarlierKeys;
use crate::cdkd::kms::{key_id, key_texts};
use crate::cdkd::state::bare_row;
use crate::id::names::{is_account, is_region};
use crate::{Arn, Row};

pub const BUCKET: &str = "AWS::S3::Bucket";

/// Properties whose names begin like this say what a resource reads or watches, pass values on to a program, or have a key that
/// encrypts only the resource itself.
const NOT_FOR_WRITING: [&str; 13] = [
    "AdvancedEventSelectors",
    "Code",
    "ContainerDefinitions",
    "DataSource",
    "Definition",
    "DeliveryStreamEncryption",
    "Environment",
    "EventPattern",
    "EventSelectors",
    "Input",
    "Parameters",
    "Source",
    "Tags",
];

/// A property such as `BucketPrefix` says something about a bucket, and is not its name.
const ABOUT_A_BUCKET: [&str; 8] = ["AccountId", "Acl", "Enabled", "Key", "Owner", "Prefix", "Region", "Type"];

impl EarlierKeys {
    /// Adds the keys of `writer` to each bucket into which it may write.
    pub(super) fn add_written_by(&mut self, writer: &Row) {
        for (property, value) in writer.properties.iter().filter(|(property, _)| is_for_writing(property)) {
            for bucket in buckets_in(property, value) {
                let keys = keys_for(writer, property);
                if !keys.is_empty() {
                    self.add(&bare_row("Bucket", BUCKET, bucket), keys);
                }
            }
        }
    }
}

/// Says whether a property of this name can name a bucket into which its resource writes, or the key for that.
fn is_for_writing(property: &str) -> bool {
    !NOT_FOR_WRITING.iter().any(|start| property.starts_with(start))
}

/// The IDs and aliases of the keys for the bucket in the property `destination`.
fn keys_for(writer: &Row, destination: &str) -> BTreeSet<String> {
    let mut keys = BTreeSet::new();
    for (property, value) in &writer.properties {
        // The other keys of a data store encrypt its own data.
        if property == destination || !writer.has_data() && is_for_writing(property) {
            keys.extend(key_texts(property, value).into_iter().filter_map(key_id).map(str::to_owned));
        }
    }
    keys
}

/// The words in a property, at any depth, that may be names of buckets. A policy only gives access.
fn buckets_in<'a>(name: &str, value: &'a Value) -> Vec<&'a str> {
    match value {
        _ if name == "Statement" => Vec::new(),
        Value::String(text) => Vec::from_iter(bucket_in(name, text)),
        Value::Array(items) => items.iter().flat_map(|item| buckets_in(name, item)).collect(),
        Value::Object(members) => members.iter().flat_map(|(name, value)| buckets_in(name, value)).collect(),
        _ => Vec::new(),
    }
}

/// Returns the bucket that the value of the property `name` names by its ARN, URL or name. An asset bucket does not count.
fn bucket_in<'a>(name: &str, text: &'a str) -> Option<&'a str> {
    let path = if text.starts_with("arn:") {
        Arn::parse(text).filter(|arn| arn.service == "s3")?.resource
    } else if name.contains("Bucket") && !ABOUT_A_BUCKET.iter().any(|end| name.ends_with(end)) || name.ends_with("Location") {
        text.trim_start_matches("s3://")
    } else {
        text.strip_prefix("s3://")?
    };
    path.split('/').next().filter(|name| is_name_of_bucket(name) && !is_of_assets(name))
}

/// Says whether this is the name of an asset bucket.
/// Resources only read from the asset buckets of CDK and cdkd: `cdk-{qualifier}-assets-{account}-{region}` and
/// `cdkd-assets-{account}-{region}`.
fn is_of_assets(bucket: &str) -> bool {
    let Some((start, place)) = bucket.split_once("-assets-") else { return false };
    let has_place = place.split_once('-').is_some_and(|(account, region)| is_account(account) && is_region(region));
    has_place && (start == "cdkd" || start.starts_with("cdk-"))
}

/// Says whether a bucket could have this name, by its characters and its least length.
/// See <https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucketnamingrules.html>, with the older rules of us-east-1.
fn is_name_of_bucket(name: &str) -> bool {
    name.len() >= 3 && name.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c))
}
