//! Reads which stacks are one preview, and the keeps and locks that make it wait. The choice, each turn and every forecast ask this.

use ebb_engine::sweep::previews::{InUse, PreviewPatterns, Previews};
use ebb_engine::sweep::{Select, Tree};
use ebb_model::cdkd::keys::kept_folder;
use ebb_model::pull_request::OwnedPatterns;
use ebb_model::{Bucket, Clock, Instant, Refusal, Result, RunError, StackKey, StackRef};
use ebb_store::bucket::retry::retry_transient;
use ebb_store::keeps::check_kept_among;
use ebb_store::lock::is_held_by_other;
use ebb_store::previews::read_patterns;
use ebb_store::{at_once, keys_under};

/// The previews under one prefix, for the conditions of one sweep.
pub(crate) struct PreviewReader<'a> {
    pub(crate) bucket: &'a dyn Bucket,
    pub(crate) clock: &'a dyn Clock,
    pub(crate) prefix: &'a str,
    pub(crate) select: &'a Select,
    /// The parameter `Previews`.
    pub(crate) parameter: &'a [OwnedPatterns],
    /// When the sweep began.
    pub(crate) began: Instant,
    /// The stacks for which the listing shows a lock.
    pub(crate) locked: &'a [StackRef],
}

impl PreviewReader<'_> {
    /// Groups the `trees` into previews, and notes the keeps and locks that make those of the `asked` stacks wait. The `trees`
    /// need their pushes. It reads nothing for the previews of other stacks than the `asked` ones.
    pub(crate) async fn read(&self, trees: &[Tree], asked: &[StackRef]) -> Result<Previews> {
        // The workflow's own sweep names the stacks of each preview.
        let patterns = if asked.is_empty() || self.select.closed.is_some() {
            PreviewPatterns::default()
        } else {
            read_patterns(self.bucket, self.clock, self.prefix, self.parameter).await?
        };
        let mut previews = Previews::find(trees, self.locked, self.select, &patterns, self.began);
        let stacks = previews.stacks_with(asked);
        if stacks.is_empty() {
            return Ok(previews);
        }
        let folder = kept_folder(self.prefix);
        let keeps =
            retry_transient(self.clock, || async { keys_under(self.bucket, &folder).await.map_err(RunError::from) }).await;
        let reads: Vec<_> = stacks.iter().map(|stack| retry_transient(self.clock, || self.use_of(stack, &keeps))).collect();
        for (stack, found) in stacks.iter().zip(at_once(reads).await) {
            match found {
                Ok(None) => {}
                Ok(Some(why)) => previews.note(stack, why),
                Err(error) => previews.note(stack, InUse::Unknown(error)),
            }
        }
        Ok(previews)
    }

    /// Says whether the stack is kept or someone else holds its lock, or returns `None` if neither is the case.
    async fn use_of(&self, stack: &StackRef, keeps: &Result<Vec<String>>) -> Result<Option<InUse>> {
        let key = StackKey::new(self.prefix, &stack.stack, &stack.region);
        let keeps = keeps.as_ref().map_err(RunError::clone)?;
        match check_kept_among(keeps, self.bucket, self.clock, &key).await {
            Err(refusal) if refusal.is(Refusal::Kept) => return Ok(Some(InUse::Kept)),
            checked => checked?,
        }
        if self.locked.contains(stack) && is_held_by_other(self.bucket, self.clock, &key).await? {
            return Ok(Some(InUse::Locked));
        }
        Ok(None)
    }
}
