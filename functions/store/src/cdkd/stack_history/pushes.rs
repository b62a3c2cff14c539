//! Finds the last push of a stack. A listing shows when each run has started, and only its events say whether it was a push. cdkd's
//! index of runs would not do, because it lacks a run that was killed or has not ended.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ebb_model::cdkd::history::{MOST_SKEW, Push, PushEnd};
use ebb_model::id::execution::{is_run_id, start_of_run};
use ebb_model::{Bucket, Instant, ListedObject, StackRef};
use lru::LruCache;

/// A warm function remembers so many runs, which takes a few MB.
const MOST_KNOWN: NonZeroUsize = NonZeroUsize::new(20_000).unwrap();

/// The files of events under one prefix. Each run of cdkd and of Ebb has one, except a dry run.
#[derive(Clone, Debug, Default)]
pub struct RunFiles(BTreeMap<StackRef, Vec<RunFile>>);

#[derive(Clone, Debug)]
pub struct RunFile {
    pub id: String,
    object: ListedObject,
}

impl RunFiles {
    /// Groups the files of events under `prefix` by stack. `objects` are a listing, so they are sorted.
    pub fn among(objects: &[ListedObject], prefix: &str) -> RunFiles {
        let folder = format!("{prefix}/");
        let mut files: BTreeMap<StackRef, Vec<RunFile>> = BTreeMap::new();
        for object in objects {
            if let Some(path) = object.key.strip_prefix(&folder).and_then(|path| path.strip_suffix(".jsonl"))
                && let [stack, region, "deployments", id] = Vec::from_iter(path.split('/'))[..]
                && is_run_id(id)
            {
                let stack = StackRef { stack: stack.to_owned(), region: region.to_owned() };
                files.entry(stack).or_default().push(RunFile { id: id.to_owned(), object: object.clone() });
            }
        }
        RunFiles(files)
    }

    /// Returns the stack's files, the oldest first, because an ID begins with the start of its run.
    pub fn for_stack(&self, stack: &StackRef) -> &[RunFile] {
        self.0.get(stack).map(Vec::as_slice).unwrap_or_default()
    }

    pub fn stacks(&self) -> impl Iterator<Item = &StackRef> {
        self.0.keys()
    }

    pub fn retain(&mut self, is_wanted: impl Fn(&StackRef) -> bool) {
        self.0.retain(|stack, _| is_wanted(stack));
    }
}

impl RunFile {
    /// Returns the start that the run's ID says. `None` if that time was still in the future when S3 got the file. A wrong clock
    /// must not keep a stack young for years.
    fn started_at(&self) -> Option<Instant> {
        let written_at = self.object.written_at;
        start_of_run(&self.id).filter(|start| !written_at.is_set() || *start <= written_at + MOST_SKEW)
    }
}

/// By the key and the ETag of its file, how a run has ended. `None` if it is no push.
type Ends = LruCache<String, Option<PushEnd>>;

/// The runs that a warm function has read. Its clones share them.
#[derive(Clone)]
pub struct KnownRuns(Arc<Mutex<Ends>>);

impl Default for KnownRuns {
    fn default() -> Self {
        KnownRuns(Arc::new(Mutex::new(LruCache::new(MOST_KNOWN))))
    }
}

impl KnownRuns {
    /// The latest push of the stack, if that has started `after` this time. No older file is read.
    pub async fn last_push(&self, bucket: &dyn Bucket, files: &RunFiles, stack: &StackRef, after: Instant) -> Option<Push> {
        for file in files.for_stack(stack).iter().rev() {
            let Some(started_at) = file.started_at() else { continue };
            if started_at <= after {
                break;
            }
            if let Some(end) = self.end_of(bucket, &file.object).await {
                return Some(Push { stack: stack.stack.clone(), started_at, end });
            }
        }
        None
    }

    /// Returns when each push of the stack has started, without the runs whose events cannot be read.
    pub async fn all_pushes(&self, bucket: &dyn Bucket, files: &RunFiles, stack: &StackRef) -> Vec<Instant> {
        let files = files.for_stack(stack);
        let ends = crate::at_once(files.iter().map(|file| self.end_of(bucket, &file.object))).await;
        let mut starts = Vec::new();
        for (file, end) in files.iter().zip(ends) {
            if end.is_some_and(|end| !matches!(end, PushEnd::Unread(_))) {
                starts.extend(file.started_at());
            }
        }
        starts
    }

    /// Returns how the run in this file has ended, from memory if it can. `None` if it is no push or the file is gone.
    async fn end_of(&self, bucket: &dyn Bucket, file: &ListedObject) -> Option<PushEnd> {
        let name = format!("{}/{} {}", bucket.name(), file.key, file.etag);
        if let Some(end) = self.ends().get(&name) {
            return end.clone();
        }
        let end = match bucket.get(&file.key).await {
            Ok(object) => PushEnd::in_events(&object?.body),
            Err(error) => return Some(PushEnd::Unread(error.into())),
        };
        self.ends().put(name, end.clone());
        end
    }

    fn ends(&self) -> MutexGuard<'_, Ends> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
