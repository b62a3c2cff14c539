//! The state bucket in S3. Every call contains the expected owner of the bucket, except the presigned one, which the handler of
//! a custom resource sends. A write without an answer is the error `Unknown`, because S3 may have done it.

mod calls;
mod errors;
mod lifecycle;
mod listing;
#[cfg(test)]
mod names;
mod ranges;
#[cfg(test)]
mod tests;

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider};
use aws_sdk_s3::Client;
use aws_sdk_s3::config::RequestChecksumCalculation;
use aws_sdk_s3::presigning::PresigningConfig;
use aws_sdk_s3::primitives::ByteStream;
use aws_sdk_s3::types::{Delete, EncodingType, ObjectIdentifier};
use aws_types::SdkConfig;
use bytes::Bytes;
use calls::{DateOfAnswer, decode_key};
use ebb_model::aws::ExpiryRule;
use ebb_model::cdkd::state::size;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Instant, ListedObject, Listing, Object, Put, Span, Version, When};
pub use errors::{code_and_message, error_of, text_of};
use ranges::Pages;

/// The most keys in one DeleteObjects call, and in one page of a listing.
const MOST_KEYS: usize = 1000;
/// How long a body may take after its headers. The headers have the SDK's time-out.
const BODY_TIMEOUT: Duration = Duration::from_secs(20);
/// Bodies with more bytes are read one after the other. Sixteen large states at once would not fit into a function's memory.
const LARGE: u64 = 4 << 20;
static LARGE_BODY: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

#[derive(Clone)]
pub struct S3Bucket {
    client: Client,
    name: String,
    owner: String,
    presigner: Option<SharedCredentialsProvider>,
}

impl S3Bucket {
    #[cfg(test)]
    pub(crate) fn new(config: &SdkConfig, name: &str, owner: &str) -> Self {
        S3Bucket::with_client(client(config), name, owner)
    }

    /// The bucket `name`, which the account `owner` must own. The client must be for the bucket's region.
    pub fn with_client(client: Client, name: &str, owner: &str) -> Self {
        S3Bucket { client, name: name.to_owned(), owner: owner.to_owned(), presigner: None }
    }

    /// Signs each presigned URL with new credentials from this provider. A URL expires with the session that signed it, so a URL
    /// that must last long needs a new session.
    pub fn presigning_with(self, presigner: Option<SharedCredentialsProvider>) -> Self {
        S3Bucket { presigner, ..self }
    }

    /// Returns the error for an answer of S3 that makes no sense.
    fn invalid(&self, operation: &'static str, key: &str, message: &str) -> BucketError {
        BucketErrorKind::Other.error(operation, key, "InvalidResponse", message)
    }

    /// Returns the ETag of an answer, and fails if it is missing or empty.
    fn etag(&self, operation: &'static str, key: &str, etag: Option<String>) -> Result<String, BucketError> {
        etag.filter(|tag| !tag.is_empty()).ok_or_else(|| self.invalid(operation, key, "the answer has no ETag"))
    }

    /// Reads a whole body. A broken or late one is the error `Unknown`.
    async fn body(&self, operation: &'static str, key: &str, body: ByteStream) -> Result<Bytes, BucketError> {
        let unread = |code: &str, why: &str| BucketErrorKind::Unknown.error(operation, key, code, why);
        match tokio::time::timeout(BODY_TIMEOUT, body.collect()).await {
            Ok(Ok(body)) => Ok(body.into_bytes()),
            Ok(Err(error)) => Err(unread("BrokenBody", &error.to_string())),
            Err(_) => Err(unread("BodyTimeout", "the body did not arrive in time")),
        }
    }

    /// Reads an object, or a version or range of it. Returns `None` if that does not exist, and fails if it is too large.
    async fn read(&self, key: &str, version: Option<String>, range: Option<String>) -> Result<Option<Object>, BucketError> {
        const OPERATION: &str = "GetObject";
        let date = Arc::new(Mutex::new(None));
        let call = self.client.get_object().bucket(&self.name).key(key).expected_bucket_owner(&self.owner);
        let answer =
            call.set_version_id(version).set_range(range).customize().interceptor(DateOfAnswer(date.clone())).send().await;
        let answer = match answer.map_err(|error| error_of(OPERATION, key, &error)) {
            Err(error) if error.kind == BucketErrorKind::NotFound || error.code == "NoSuchVersion" => return Ok(None),
            answer => answer?,
        };
        let etag = self.etag(OPERATION, key, answer.e_tag)?;
        let length = answer.content_length.and_then(|length| u64::try_from(length).ok()).unwrap_or_default();
        if length > size::max_bytes() as u64 {
            return Err(BucketErrorKind::TooLarge.error(OPERATION, key, "EntityTooLarge", size::too_large(length)));
        }
        let _turn = if length > LARGE { Some(LARGE_BODY.lock().await) } else { None };
        let body = self.body(OPERATION, key, answer.body).await?;
        let date = *date.lock().unwrap_or_else(PoisonError::into_inner);
        let metadata = answer.metadata.unwrap_or_default().into_iter().collect();
        let last_modified = answer.last_modified.and_then(|at| at.to_millis().ok()?.try_into().ok().map(Instant::from_millis));
        Ok(Some(Object { body, etag, date, metadata, last_modified, kms_key: answer.ssekms_key_id }))
    }

    /// Deletes these versions in one call, and returns those that S3 has refused to delete.
    async fn delete_batch(&self, batch: &[Version]) -> Result<Vec<Version>, BucketError> {
        const OPERATION: &str = "DeleteObjects";
        let first = batch.first().map_or(self.name.as_str(), |version| version.key.as_str());
        let mut delete = Delete::builder().quiet(true);
        for version in batch {
            let object = ObjectIdentifier::builder().key(&version.key).version_id(&version.id).build();
            delete = delete.objects(object.map_err(|error| self.invalid(OPERATION, first, &error.to_string()))?);
        }
        let delete = delete.build().map_err(|error| self.invalid(OPERATION, first, &error.to_string()))?;
        let call = self.client.delete_objects().bucket(&self.name).expected_bucket_owner(&self.owner).delete(delete);
        let answer = call.send().await.map_err(|error| error_of(OPERATION, first, &error))?;
        // The call answers 200 even when every key was refused. A version that is already gone is among its errors, too.
        let refused: Vec<_> = answer.errors().iter().filter(|error| error.code() != Some("NoSuchVersion")).collect();
        // The caller would take a version that is left for a missing right.
        if let Some(passing) = refused.iter().find(|error| errors::may_pass(error.code().unwrap_or_default())) {
            let code = passing.code().unwrap_or_default();
            return Err(BucketErrorKind::Unavailable.error(
                OPERATION,
                first,
                code,
                "S3 could not delete a version for the moment",
            ));
        }
        let is_refused = |version: &&Version| {
            refused.iter().any(|e| e.key() == Some(&version.key) && e.version_id().is_none_or(|id| id == version.id))
        };
        let left: Vec<Version> = batch.iter().filter(is_refused).cloned().collect();
        if left.is_empty() && !refused.is_empty() {
            return Err(self.invalid(OPERATION, first, "the answer has errors for keys that were not in the request"));
        }
        Ok(left)
    }
}

/// An S3 client. With a custom endpoint, such as an emulator's, the bucket's name is in the path, not in the host name.
pub fn client(config: &SdkConfig) -> Client {
    let builder = aws_sdk_s3::config::Builder::from(config);
    Client::from_conf(builder.force_path_style(config.endpoint_url().is_some()).build())
}

fn instant(time: Option<&aws_sdk_s3::primitives::DateTime>) -> Option<Instant> {
    time?.to_millis().ok()?.try_into().ok().map(Instant::from_millis)
}

#[async_trait]
impl Bucket for S3Bucket {
    fn name(&self) -> &str {
        &self.name
    }

    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError> {
        self.read(key, None, None).await
    }

    async fn get_piece(&self, key: &str, first: usize, length: usize) -> Result<Option<Object>, BucketError> {
        self.read(key, None, Some(format!("bytes={first}-{}", first.saturating_add(length).saturating_sub(1)))).await
    }

    async fn get_span(&self, key: &str, span: &Span) -> Result<Option<Bytes>, BucketError> {
        const OPERATION: &str = "GetObject";
        let range = format!("bytes={}-{}", span.first, span.last);
        let call = self.client.get_object().bucket(&self.name).key(key).expected_bucket_owner(&self.owner);
        match call.range(range).if_match(&span.etag).send().await {
            Ok(answer) => self.body(OPERATION, key, answer.body).await.map(Some),
            Err(error) => match error_of(OPERATION, key, &error) {
                error if matches!(error.kind, BucketErrorKind::NotFound | BucketErrorKind::Precondition) => Ok(None),
                error if error.code == "InvalidRange" => Ok(None),
                error => Err(error),
            },
        }
    }

    async fn put(&self, key: &str, put: Put, when: When) -> Result<String, BucketError> {
        const OPERATION: &str = "PutObject";
        let call = self.client.put_object().bucket(&self.name).key(key).expected_bucket_owner(&self.owner);
        let call =
            call.content_type(put.content_type).set_metadata(Some(put.metadata.into_iter().collect())).body(put.body.into());
        let call = match when {
            When::Absent => call.if_none_match("*"),
            When::Unchanged(etag) => call.if_match(etag),
            When::Always => call,
        };
        let answer = call.send().await.map_err(|error| error_of(OPERATION, key, &error))?;
        self.etag(OPERATION, key, answer.e_tag)
    }

    async fn delete(&self, key: &str, when: When) -> Result<(), BucketError> {
        const OPERATION: &str = "DeleteObject";
        let call = self.client.delete_object().bucket(&self.name).key(key).expected_bucket_owner(&self.owner);
        let call = match when {
            When::Always => call,
            When::Unchanged(etag) => call.if_match(etag),
            When::Absent => {
                let why = "a delete cannot have the condition that the key is missing";
                return Err(BucketErrorKind::Other.error(OPERATION, key, "InvalidRequest", why));
            }
        };
        call.send().await.map(drop).map_err(|error| error_of(OPERATION, key, &error))
    }

    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        self.page(prefix, None, next, limit).await
    }

    async fn list_all(&self, prefix: &str) -> Result<Vec<ListedObject>, BucketError> {
        ranges::list(self, prefix, MOST_KEYS).await
    }

    async fn top_folders(&self) -> Result<Vec<String>, BucketError> {
        self.folders(None, None).await
    }

    async fn default_key(&self) -> Result<Option<String>, BucketError> {
        let call = self.client.get_bucket_encryption().bucket(&self.name).expected_bucket_owner(&self.owner);
        let answer = match call.send().await.map_err(|error| error_of("GetBucketEncryption", &self.name, &error)) {
            Err(error) if error.code == "ServerSideEncryptionConfigurationNotFoundError" => return Ok(None),
            answer => answer?,
        };
        let mut rules = answer.server_side_encryption_configuration().into_iter().flat_map(|encryption| encryption.rules());
        Ok(rules.find_map(|rule| Some(rule.apply_server_side_encryption_by_default()?.kms_master_key_id()?.to_owned())))
    }

    async fn expiry_rules(&self) -> Result<Vec<ExpiryRule>, BucketError> {
        let call = self.client.get_bucket_lifecycle_configuration().bucket(&self.name).expected_bucket_owner(&self.owner);
        match call.send().await.map_err(|error| error_of("GetBucketLifecycleConfiguration", &self.name, &error)) {
            Err(error) if error.code == "NoSuchLifecycleConfiguration" => Ok(Vec::new()),
            answer => Ok(answer?.rules().iter().filter_map(lifecycle::expiry_rule).collect()),
        }
    }

    async fn versions_under(&self, prefix: &str) -> Result<Vec<Version>, BucketError> {
        self.first_versions(prefix, usize::MAX).await
    }

    async fn get_version(&self, key: &str, id: &str) -> Result<Option<Object>, BucketError> {
        self.read(key, Some(id.to_owned()), None).await
    }

    async fn first_versions(&self, prefix: &str, enough: usize) -> Result<Vec<Version>, BucketError> {
        const OPERATION: &str = "ListObjectVersions";
        let mut found = Vec::new();
        let (mut key_marker, mut version_marker) = (None, None);
        loop {
            let call = self.client.list_object_versions().bucket(&self.name).expected_bucket_owner(&self.owner).prefix(prefix);
            let call = call.set_key_marker(key_marker.clone()).set_version_id_marker(version_marker.clone());
            let answer =
                call.encoding_type(EncodingType::Url).send().await.map_err(|error| error_of(OPERATION, prefix, &error))?;
            let encoded = answer.encoding_type() == Some(&EncodingType::Url);
            let versions = answer
                .versions()
                .iter()
                .map(|v| (v.key(), v.version_id(), v.is_latest(), v.last_modified(), v.size().or(Some(0))));
            let markers =
                answer.delete_markers().iter().map(|m| (m.key(), m.version_id(), m.is_latest(), m.last_modified(), None));
            for (version_key, id, latest, modified, size) in versions.chain(markers) {
                let version_key = version_key.and_then(|version_key| decode_key(version_key, encoded));
                let version_key = version_key
                    .ok_or_else(|| self.invalid(OPERATION, prefix, "the key of a version is missing or cannot be decoded"))?;
                let id = id.ok_or_else(|| self.invalid(OPERATION, prefix, "a version has no id"))?.to_owned();
                // Without the field, Ebb takes the version for the current one, which it never purges.
                let latest = latest.unwrap_or(true);
                let deleted_at = if size.is_none() { instant(modified) } else { None };
                let written_at = instant(modified).unwrap_or(Instant::EPOCH);
                let size = size.unwrap_or(0).unsigned_abs();
                found.push(Version { key: version_key, id, latest, deleted_at, written_at, size });
            }
            if answer.is_truncated() != Some(true) || found.len() >= enough {
                return Ok(found);
            }
            let next = answer.next_key_marker().and_then(|next| decode_key(next, encoded));
            let next = next.ok_or_else(|| self.invalid(OPERATION, prefix, "a truncated page has no next marker"))?;
            let next_version = answer.next_version_id_marker().map(str::to_owned);
            if Some(&next) == key_marker.as_ref() && next_version == version_marker {
                return Err(self.invalid(OPERATION, prefix, "the listing returned the same marker twice"));
            }
            (key_marker, version_marker) = (Some(next), next_version);
        }
    }

    async fn delete_versions(&self, versions: &[Version]) -> Result<Vec<Version>, BucketError> {
        let mut left = Vec::new();
        for batch in versions.chunks(MOST_KEYS) {
            left.extend(self.delete_batch(batch).await?);
        }
        Ok(left)
    }

    async fn presign_put(&self, key: &str, expires: Duration) -> Result<String, BucketError> {
        const OPERATION: &str = "PutObject (presigned)";
        let failed = |code: &str, why: String| BucketErrorKind::Other.error(OPERATION, key, code, &why);
        let presigning = PresigningConfig::expires_in(expires).map_err(|error| failed("InvalidExpiry", error.to_string()))?;
        // The handler sends no checksum, no content type and no expected owner, so none of them may be signed.
        let mut overrides =
            aws_sdk_s3::config::Config::builder().request_checksum_calculation(RequestChecksumCalculation::WhenRequired);
        if let Some(presigner) = &self.presigner {
            let credentials = presigner.provide_credentials().await;
            let credentials = credentials.map_err(|error| failed("NoCredentials", text_of(&error)))?;
            overrides = overrides.credentials_provider(credentials);
        }
        let call = self.client.put_object().bucket(&self.name).key(key).customize().config_override(overrides);
        let signed = call.presigned(presigning).await.map_err(|error| error_of(OPERATION, key, &error))?;
        Ok(signed.uri().to_owned())
    }
}
