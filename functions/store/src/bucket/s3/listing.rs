//! The calls of `ListObjectsV2`.

use aws_sdk_s3::types::EncodingType;
use ebb_model::{BucketError, Instant, Listing};

use super::calls::decode_key;
use super::ranges::Pages;
use super::{MOST_KEYS, S3Bucket, error_of, instant};

const OPERATION: &str = "ListObjectsV2";

impl Pages for S3Bucket {
    async fn page(&self, prefix: &str, after: Option<&str>, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        let call = self.client.list_objects_v2().bucket(&self.name).expected_bucket_owner(&self.owner).prefix(prefix);
        let start_after = if next.is_none() { after } else { None };
        let call = call.set_start_after(start_after.map(str::to_owned));
        let call = call.set_continuation_token(next.map(str::to_owned)).max_keys(limit.clamp(1, MOST_KEYS) as i32);
        let answer = call.encoding_type(EncodingType::Url).send().await.map_err(|error| error_of(OPERATION, prefix, &error))?;
        let encoded = answer.encoding_type() == Some(&EncodingType::Url);
        let mut keys = Vec::with_capacity(answer.contents().len());
        let mut etags = Vec::with_capacity(keys.capacity());
        let written_at =
            answer.contents().iter().map(|object| instant(object.last_modified()).unwrap_or(Instant::EPOCH)).collect();
        for object in answer.contents() {
            let key = object.key().ok_or_else(|| self.invalid(OPERATION, prefix, "a listed object has no key"))?;
            keys.push(decode_key(key, encoded).ok_or_else(|| self.invalid(OPERATION, prefix, "a key cannot be decoded"))?);
            etags.push(object.e_tag().unwrap_or_default().to_owned());
        }
        let next = match (answer.is_truncated(), answer.next_continuation_token) {
            (Some(true), None) => return Err(self.invalid(OPERATION, prefix, "a truncated page has no continuation token")),
            (Some(true), token) if token.as_deref() == next => {
                return Err(self.invalid(OPERATION, prefix, "the listing returned the same token twice"));
            }
            (Some(true), token) => token,
            _ => None,
        };
        Ok(Listing { keys, etags, written_at, next })
    }

    async fn folders(&self, prefix: Option<&str>, after: Option<&str>) -> Result<Vec<String>, BucketError> {
        let mut folders = Vec::new();
        let mut next: Option<String> = None;
        loop {
            let call = self.client.list_objects_v2().bucket(&self.name).expected_bucket_owner(&self.owner).delimiter("/");
            let start_after = if next.is_none() { after } else { None };
            let call = call.set_prefix(prefix.map(str::to_owned)).set_start_after(start_after.map(str::to_owned));
            let call = call.set_continuation_token(next.clone()).encoding_type(EncodingType::Url);
            let answer = call.send().await.map_err(|error| error_of(OPERATION, &self.name, &error))?;
            let encoded = answer.encoding_type() == Some(&EncodingType::Url);
            for folder in answer.common_prefixes() {
                let folder = folder.prefix().and_then(|folder| decode_key(folder, encoded));
                folders.push(folder.ok_or_else(|| self.invalid(OPERATION, &self.name, "a folder cannot be decoded"))?);
            }
            if answer.is_truncated() != Some(true) {
                return Ok(folders);
            }
            if answer.next_continuation_token.is_none() || answer.next_continuation_token == next {
                return Err(self.invalid(OPERATION, &self.name, "a truncated page has no new continuation token"));
            }
            next = answer.next_continuation_token;
        }
    }
}
