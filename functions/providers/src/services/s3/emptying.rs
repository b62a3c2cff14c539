//! Empties a bucket. Ebb deletes a bucket with data only if the bucket's tag or the request allows it. Every call starts at
//! the beginning of the list, so a killed call loses nothing.

use aws_sdk_s3::types::{Delete, ObjectIdentifier};
use ebb_catalog::Type;
use serde::{Deserialize, Serialize};

use crate::classify::matches;
use crate::prelude::*;

#[derive(Clone, Copy)]
struct Bucket<'a> {
    name: &'a str,
    /// A directory bucket has no versions, but unfinished uploads block its delete.
    directory: bool,
}

impl<'a> Bucket<'a> {
    fn from_resource(r: &'a Resource) -> Self {
        let directory = r.resource_type == "AWS::S3Express::DirectoryBucket";
        Bucket { name: if directory { &r.physical_id } else { super::name(&r.physical_id) }, directory }
    }

    /// The account that must own the bucket. Directory buckets answer this header with 501 (S3 API reference, DeleteBucket).
    fn owner(self, cx: &Cx<'_>) -> Option<String> {
        (!self.directory).then(|| cx.run.account.clone())
    }
}

/// How often Ebb empties the bucket again because someone wrote to it.
const MAX_ROUNDS: u32 = 3;

/// S3 has the code of a missing right for a locked version, but no right helps.
const LOCKED: &str = "AccessDenied~object lock";
const NOT_EMPTY: &str = "the bucket is not empty, and does not have the tag aws-cdk:auto-delete-objects = true";
const STILL_WRITTEN: &str = "the bucket is not empty: Ebb emptied it, but someone still writes to it";

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Emptying {
    /// DeleteBucket answered that the bucket is not empty.
    emptying: bool,
    /// How often the bucket was empty and DeleteBucket still refused.
    rounds: u32,
}

const ALLOWED: &str = "aws-cdk:auto-delete-objects";

/// Says whether `deleteData` or the tag allows Ebb to empty the bucket. The state must record the tag, and the bucket must still
/// have it, unless it is a directory bucket: someone may have removed it to protect the objects. A masked value does not allow
/// it.
async fn may_empty(bucket: Bucket<'_>, r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    if cx.run.options.delete_data || !is_true(r.tag(ALLOWED)) || bucket.directory {
        return Ok(cx.run.options.delete_data || is_true(r.tag(ALLOWED)));
    }
    let tags = cx.aws.s3().get_bucket_tagging().bucket(bucket.name).set_expected_bucket_owner(bucket.owner(cx));
    let tags = tags.send().await.ignore(&["NoSuchTagSet"])?;
    Ok(tags.is_some_and(|tags| tags.tag_set().iter().any(|tag| tag.key() == ALLOWED && tag.value() == "true")))
}

/// Tries the delete first, because most buckets are empty. If it is allowed, empties the bucket and tries again.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let bucket = Bucket::from_resource(r);
    let mut state: Emptying = callback_context::read(cx).unwrap_or_default();
    if !state.emptying && deleted(bucket, cx).await? {
        return Ok(Progress::DELETED);
    }
    cx.fence.check().await?;
    if !may_empty(bucket, r, cx).await? {
        return Err(ProviderError::refuse(Code::DataGuard, NOT_EMPTY));
    }
    state.emptying = true;
    let mut emptied = 0;
    loop {
        cx.fence.check().await?;
        let objects = list(bucket, 1000, cx).await?;
        if !objects.is_empty() {
            let all = objects.len();
            let failures = delete_page(bucket, objects, cx).await?;
            emptied += all.saturating_sub(failures.len());
            if let Some(error) = deciding_error(&failures, cx.known) {
                return after_errors(error, emptied, state);
            }
        } else if bucket.directory && abort_uploads(bucket.name, cx).await? {
            // The next list shows what is left, whether or not the uploads were aborted.
        } else {
            cx.fence.check().await?;
            if deleted(bucket, cx).await? {
                return Ok(Progress::DELETED);
            }
            if state.rounds >= MAX_ROUNDS {
                return Err(ProviderError::fatal("BucketNotEmpty", STILL_WRITTEN));
            }
            state.rounds += 1;
            return in_progress(Duration::from_secs(1), "someone wrote to the emptied bucket: Ebb empties it again", state);
        }
        if !cx.has_time() {
            return in_progress(Duration::ZERO, "Ebb is emptying the bucket", state);
        }
    }
}

/// Sends `DeleteBucket`, and says whether S3 deleted the bucket; `false` if it is not empty.
async fn deleted(bucket: Bucket<'_>, cx: &Cx<'_>) -> Result<bool> {
    let delete = cx.aws.s3().delete_bucket().bucket(bucket.name).set_expected_bucket_owner(bucket.owner(cx));
    Ok(delete.send().await.ignore(&["BucketNotEmpty"])?.is_some())
}

/// The first page of what is in the bucket: versions and delete markers, or the objects of a directory bucket.
async fn list(bucket: Bucket<'_>, at_most: i32, cx: &Cx<'_>) -> Result<Vec<ObjectIdentifier>> {
    let (listed, objects): (_, Vec<(Option<String>, Option<String>)>) = if bucket.directory {
        let page = cx.aws.s3().list_objects_v2().bucket(bucket.name).max_keys(at_most).send().await?;
        (page.name, page.contents.unwrap_or_default().into_iter().map(|object| (object.key, None)).collect())
    } else {
        let list = cx.aws.s3().list_object_versions().bucket(bucket.name).max_keys(at_most);
        let page = list.set_expected_bucket_owner(bucket.owner(cx)).send().await?;
        let versions = page.versions.unwrap_or_default().into_iter().map(|version| (version.key, version.version_id));
        let markers = page.delete_markers.unwrap_or_default().into_iter().map(|marker| (marker.key, marker.version_id));
        (page.name, versions.chain(markers).collect())
    };
    if listed.is_some_and(|listed| listed != bucket.name) {
        let message = "S3 listed the objects of another bucket: Ebb deleted nothing";
        return Err(ProviderError::refuse(Code::DataGuard, message));
    }
    let objects =
        objects.into_iter().map(|(key, version)| ObjectIdentifier::builder().set_key(key).set_version_id(version).build());
    objects.collect::<Result<_, _>>().map_err(|_| ProviderError::refuse(Code::DataGuard, "S3 listed an object without a key"))
}

/// Unfinished uploads block the delete of a directory bucket. Aborts one page of them and returns whether there were any.
async fn abort_uploads(bucket: &str, cx: &Cx<'_>) -> Result<bool> {
    let page = cx.aws.s3().list_multipart_uploads().bucket(bucket).send().await?;
    for upload in page.uploads() {
        cx.fence.check().await?;
        let abort = cx.aws.s3().abort_multipart_upload().bucket(bucket);
        let abort = abort.set_key(upload.key.clone()).set_upload_id(upload.upload_id.clone());
        abort.send().await.ignore(&["NoSuchUpload"])?;
        if !cx.has_time() {
            break;
        }
    }
    Ok(!page.uploads().is_empty())
}

/// Deletes one page and returns the errors: a successful answer may contain an error for each key. XML cannot carry some
/// keys, so Ebb deletes these with separate calls.
async fn delete_page(bucket: Bucket<'_>, objects: Vec<ObjectIdentifier>, cx: &Cx<'_>) -> Result<Vec<CallError>> {
    let (objects, odd): (Vec<_>, Vec<_>) = objects.into_iter().partition(|object| fits_xml(object.key()));
    let mut failures = Vec::new();
    if !objects.is_empty() {
        cx.fence.check().await?;
        let delete = Delete::builder().set_objects(Some(objects)).quiet(true).build();
        let delete = delete.map_err(|_| ProviderError::from(DeleteError::fatal(Code::DataGuard, "S3 listed no objects")))?;
        let delete = cx.aws.s3().delete_objects().bucket(bucket.name).delete(delete);
        let answer = delete.set_expected_bucket_owner(bucket.owner(cx)).send().await?;
        failures.extend(answer.errors().iter().map(|error| CallError {
            is_about_another_resource: true,
            ..CallError::inside(error.code().unwrap_or_default(), error.message().unwrap_or_default())
        }));
    }
    for object in odd {
        cx.fence.check().await?;
        let delete = cx.aws.s3().delete_object().bucket(bucket.name).key(object.key()).set_version_id(object.version_id);
        match delete.set_expected_bucket_owner(bucket.owner(cx)).send().await.map_err(CallError::from) {
            Ok(_) => {}
            Err(call) if call.fence_closed => return Err(call.into()),
            Err(call) => failures.push(call.about_another_resource()),
        }
        if !cx.has_time() {
            break;
        }
    }
    Ok(failures)
}

/// Says whether XML can carry this key. XML 1.0 does not allow most control characters, and S3 would refuse the whole page.
fn fits_xml(key: &str) -> bool {
    key.chars().all(|c| c >= ' ' && c != '\u{fffe}' && c != '\u{ffff}' || matches!(c, '\t' | '\n' | '\r'))
}

/// The error that decides: a final error comes before a passing one.
fn deciding_error(failures: &[CallError], known: &Type) -> Option<DeleteError> {
    let passes = |error: &DeleteError| matches!(error.kind, ErrorKind::Retry { .. });
    let classified = |call: &CallError| match matches(call, LOCKED) {
        true => DeleteError::fatal(Code::NotEmpty, "an object in it is protected by Object Lock, and Ebb never lifts a lock"),
        false => classify(call, known),
    };
    failures.iter().map(classified).min_by_key(passes)
}

/// Returns the result of a call in which some objects could not be deleted.
/// If an object cannot be deleted now, the next call lists it again. If it can never be deleted, the delete ends.
fn after_errors(error: DeleteError, emptied: usize, state: Emptying) -> DeleteResult {
    match error.kind {
        ErrorKind::Retry { .. } if emptied > 0 => {
            in_progress(Duration::from_secs(2), "S3 could not delete all objects yet: Ebb tries again", state)
        }
        ErrorKind::Retry { .. } => Err(ProviderError::Ours(error)),
        _ if error.reason == Code::NotEmpty => Err(ProviderError::Ours(error)),
        _ => {
            let why = "an object cannot be deleted (an object lock, MFA delete or the bucket's policy?)";
            Err(DeleteError { message: format!("{why}: {}", error.message), ..error }.into())
        }
    }
}

/// Returns the progress that stores how far the emptying is.
fn in_progress(callback_delay: Duration, note: &'static str, state: Emptying) -> DeleteResult {
    Ok(Progress::in_progress_with(callback_delay, note, json!(state)))
}

/// Returns what blocks the bucket under the same conditions as in the delete: objects that Ebb may not delete, and locked
/// versions.
pub(crate) async fn contents<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let bucket = Bucket::from_resource(r);
    match may_empty(bucket, r, cx).await {
        Ok(true) => return super::object_lock::blockers(bucket.name, r, cx).await,
        Ok(false) => {}
        // The role in a target account may lack the right to read tags. Ebb then empties nothing, and leaves that to CDK's custom
        // resource, which reads the tag itself.
        Err(error) if cx.run.target.is_some() && error.aws_code() == Some("AccessDenied") => return Ok(Vec::new()),
        Err(error) => return Err(error),
    }
    let mut empty = list(bucket, 1, cx).await?.is_empty();
    if empty && bucket.directory {
        empty = cx.aws.s3().list_multipart_uploads().bucket(bucket.name).max_uploads(1).send().await?.uploads().is_empty();
    }
    if empty {
        return Ok(Vec::new());
    }
    let mut found = super::object_lock::blockers(bucket.name, r, cx).await?;
    found.push(FoundBlocker::data("objects").explained(NOT_EMPTY));
    Ok(found)
}
