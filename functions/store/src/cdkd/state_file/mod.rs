//! A stack's state in the bucket. Ebb reads it from the regional or the legacy key, writes it back without the deleted
//! resources, and deletes it when no resource is left. A write or delete succeeds only if the object is still the one that was
//! read. Otherwise someone changed it without holding the lock, and Ebb changes nothing more.

mod after_end;
mod end;
pub mod from_journal;
pub mod tree;

pub(crate) use after_end::{delete_marker, write_retained};
use bytes::Bytes;
use ebb_engine::{Graph, Node, RunRecord};
use ebb_model::cdkd::deployment::{DEPLOYED_AT, Deployment};
use ebb_model::cdkd::destroy::ONE_STACK;
use ebb_model::cdkd::state::{Belonging, Schemas, peek_region};
use ebb_model::{
    Bucket, BucketError, BucketErrorKind, Clock, Instant, Layout, Object, Put, Result, RunError, RunResult, Span, StackKey,
    StateDoc, text,
};
pub use end::delete_journal;
pub(crate) use end::{delete_ledger, delete_state, ledgers, may_have_journal, read_at_end, read_ledger};

use crate::bucket::if_unchanged;
use crate::bucket::if_unchanged::ChangeError;

/// A state below this size, in bytes, is always read whole: reading a part of it is not faster.
const LARGE: usize = 256 << 10;
/// In the metadata: [`StateFile::legacy_etag`].
const LEGACY_ETAG: &str = "ebb-legacy-etag";
/// In the metadata of a state that Ebb has moved, in place of [`DEPLOYED_AT`], which would also say that a teardown has trimmed it.
pub(crate) const DEPLOYED_BEFORE_MOVE: &str = "ebb-deployed-before-move";

#[derive(Clone, derive_more::Debug)]
pub struct StateFile {
    pub key: StackKey,
    pub layout: Layout,
    /// The ETag of that object, quotes included. Empty for a stack that has only a journal.
    pub etag: String,
    /// The ETag of the legacy object that this state is, or was moved from. That object lists nothing that no run has seen.
    pub legacy_etag: Option<String>,
    /// When cdkd wrote it, by the clock of S3.
    pub deployed_at: Option<Instant>,
    /// The stack's age and due dates, for a state that a teardown has trimmed or is about to trim.
    pub before_teardown: Option<Deployment>,
    /// ARN of the KMS key that encrypts it, if a customer's key does.
    pub kms_key: Option<String>,
    #[debug("{} bytes", body.len())]
    pub body: Bytes,
    pub doc: StateDoc,
}

impl StateFile {
    /// Returns the key of the object that has this state: the regional or the legacy one.
    pub(crate) fn object_key(&self) -> String {
        match self.layout {
            Layout::Regional => self.key.state(),
            Layout::Legacy => self.key.legacy_state(),
        }
    }

    /// The position of a resource in a large state. `None` for a legacy state, because the first write moves it to another key. `None`,
    /// too, for a newer schema: only the whole state shows the worker whether Ebb still accepts it.
    pub fn span(&self, logical_id: &str) -> Option<Span> {
        if self.body.len() < LARGE
            || self.layout == Layout::Legacy
            || self.etag.len() > Span::LONGEST_ETAG
            || self.doc.newer_schema().is_some()
        {
            return None;
        }
        let range = self.doc.span(logical_id)?;
        Some(Span { etag: self.etag.clone(), first: range.start as u64, last: (range.end - 1) as u64 })
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Written {
    /// Its ETag: the condition of the next write.
    pub etag: String,
    /// Warnings for the report: the legacy state could not be deleted.
    pub warnings: Vec<String>,
}

/// Reads a stack's state from the regional key, or else from the legacy key if that state belongs to the region. A stack with
/// only a journal has an [empty one](from_journal). `None` if there is no stack. The caller of a regional state still has to call
/// `StateDoc::check_region`.
pub async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<StateFile>> {
    read_accepting(bucket, key, Schemas::KNOWN).await
}

/// Like [`read`], for a state of one of these schemas.
pub async fn read_accepting(bucket: &dyn Bucket, key: &StackKey, schemas: Schemas) -> Result<Option<StateFile>> {
    if let Some(file) = read_stored(bucket, key, schemas).await? {
        return Ok(Some(file));
    }
    let made = from_journal::read(bucket, key).await.map_err(|error| run_error(bucket.name(), &error))?;
    Ok(made.map(|made| made.file))
}

/// Reads the state from the regional key, or else from the legacy one. Unlike `read`, it makes none up.
async fn read_stored(bucket: &dyn Bucket, key: &StackKey, schemas: Schemas) -> Result<Option<StateFile>> {
    match get(bucket, &key.state()).await? {
        Some(object) => parsed(key, Layout::Regional, object, schemas).map(Some),
        None => read_legacy(bucket, key).await,
    }
}

/// Like [`read`], but also for a state that is too new for a change. Every write needs a [`StateFile`], and this returns none.
pub async fn read_only(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<StateDoc>> {
    if let Some(state) = read_written(bucket, key).await? {
        return Ok(Some(state));
    }
    let made = from_journal::read(bucket, key).await.map_err(|error| run_error(bucket.name(), &error))?;
    Ok(made.map(from_journal::MadeUp::into_doc))
}

/// Reads a state like `read_only`, but returns `None` also for a stack that has only a journal or events.
pub async fn read_written(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<StateDoc>> {
    match get(bucket, &key.state()).await? {
        Some(object) => StateDoc::parse_to_read(&object.body, Layout::Regional).map(Some),
        None => Ok(read_legacy(bucket, key).await?.map(|file| file.doc)),
    }
}

/// Reads the legacy state, or returns `None` if there is none or it belongs to another region.
async fn read_legacy(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<StateFile>> {
    let Some(object) = get(bucket, &key.legacy_state()).await? else {
        return Ok(None);
    };
    // The region is read before the rest, because a state of another region may have any format.
    match peek_region(&object.body)?.belongs_to(&key.region) {
        Belonging::Elsewhere => Ok(None),
        // For an unclear region, `check_region` returns the error that explains it. No newer cdkd writes this layout.
        Belonging::Ours | Belonging::Unclear => {
            let file = parsed(key, Layout::Legacy, object, Schemas::KNOWN)?;
            file.doc.check_region(&key.region)?;
            Ok(Some(file))
        }
    }
}

/// The graph of the resources that a run has not deleted yet. `None` if a state cannot be read.
pub async fn graph(bucket: &dyn Bucket, record: &RunRecord) -> Option<Graph> {
    let mut nodes = record.traces.listed.nodes(&record.run.stack);
    for (stack, _) in record.stacks.iter().filter(|(_, state)| !state.removed) {
        let StateFile { key, mut doc, .. } =
            read_accepting(bucket, &record.run.key().sibling(stack), Schemas::ALL).await.ok()??;
        if record.remains.journals.contains(stack) {
            doc = crate::cdkd::journal::add_to(bucket, &key, doc).await.ok()?;
        }
        nodes.extend(Node::all([(stack.as_str(), &doc)]));
    }
    ebb_engine::retention::causes::disposition::restore(&mut nodes, record);
    let graph = Graph::build(nodes).ok()?;
    Some(ebb_engine::needs::graph_with_named_needs(graph, &record.run.region))
}

/// Reads the part of a state that `span` describes. `None` if the state was changed or deleted.
pub async fn read_span(bucket: &dyn Bucket, key: &StackKey, span: &Span) -> Result<Option<Bytes>> {
    bucket.get_span(&key.state(), span).await.map_err(|error| run_error(bucket.name(), &error))
}

/// Writes `body`, which `StateDoc::trim` made from `file`. A legacy state is written to the regional key, which must not exist;
/// then the legacy object is deleted. If that delete fails, it is only a warning: the end of the stack tries again.
pub(crate) async fn write_trimmed(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    file: &StateFile,
    body: Bytes,
) -> Result<Written, ChangeError> {
    let expected = (file.layout == Layout::Regional && !file.is_of_journal()).then_some(file.etag.as_str());
    let mut metadata = file.before_teardown.as_ref().map(Deployment::metadata).unwrap_or_default();
    metadata.extend(file.deployed_at.map(|at| (DEPLOYED_AT.to_owned(), at.as_millis().to_string())));
    metadata.extend(file.legacy_etag.clone().map(|etag| (LEGACY_ETAG.to_owned(), etag)));
    let etag = if_unchanged::write(bucket, clock, &file.key.state(), Put { metadata, ..Put::json(body) }, expected).await?;
    let mut warnings = Vec::new();
    if file.layout == Layout::Legacy
        && let Err(error) = if_unchanged::delete(bucket, clock, &file.object_key(), &file.etag).await
    {
        warnings.push(text::display(&format!("the legacy state could not be deleted: {error}")));
    }
    Ok(Written { etag, warnings })
}

/// Parses an object as a state of one of these schemas, with the facts in its metadata.
fn parsed(key: &StackKey, layout: Layout, object: Object, schemas: Schemas) -> Result<StateFile> {
    let doc = StateDoc::parse_accepting(&object.body, layout, schemas)?;
    let deployed_at = deployed_at(&object);
    let before_teardown = Deployment::from_metadata(&object.metadata);
    let legacy_etag = match layout {
        Layout::Legacy => Some(object.etag.clone()),
        Layout::Regional => object.metadata.get(LEGACY_ETAG).cloned(),
    };
    let Object { etag, kms_key, body, .. } = object;
    Ok(StateFile { key: key.clone(), layout, etag, legacy_etag, deployed_at, before_teardown, kms_key, body, doc })
}

/// When cdkd wrote a state, by the clock of S3.
pub fn deployed_at(object: &Object) -> Option<Instant> {
    object
        .metadata
        .get(DEPLOYED_AT)
        .or(object.metadata.get(DEPLOYED_BEFORE_MOVE))
        .and_then(|at| at.parse().ok())
        .map(Instant::from_millis)
        .or(object.last_modified)
}

async fn get(bucket: &dyn Bucket, key: &str) -> Result<Option<Object>> {
    bucket.get(key).await.map_err(|error| run_error(bucket.name(), &error))
}

/// The run's error for a failed read. A denied read never means that there is no state.
fn run_error(bucket: &str, error: &BucketError) -> RunError {
    match error.kind {
        BucketErrorKind::Denied => RunResult::AccessDenied.because(format!(
            "{} of {} in {bucket} was denied. Grant s3:GetObject and s3:ListBucket: without s3:ListBucket, S3 answers 403 even \
                 for a key that does not exist. S3 also denies access if the bucket belongs to another account than the run's",
            error.operation, error.key
        )),
        BucketErrorKind::NoSuchBucket => RunResult::BucketNotFound.because(format!("the bucket {bucket} does not exist")),
        BucketErrorKind::TooLarge => RunResult::MalformedState
            .because(format!("the state {} is too large: {}. {ONE_STACK} can delete the stack", error.key, error.message)),
        _ => RunResult::Error.because(format!("the state in {bucket} could not be read: {error}")),
    }
}

#[cfg(test)]
mod tests;
