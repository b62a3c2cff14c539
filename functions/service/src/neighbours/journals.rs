//! The rollback journals of the neighbours. A journal is the only record of what a failed create has made, and its stack may have
//! no state at all. Such a resource protects what it would protect in a state.
//!
//! For example, the first deployment of a preview creates a table with the key of `Platform`, and fails. A teardown of `Platform`
//! then retains the key.
//!
//! What the deployment had finished protects only its key and its password, because a rollback may have deleted it. Every
//! `BucketDeployment` in a journal protects its folder. A journal that names a resource of another stack does not make it shared.

use ebb_engine::StateSummary;
use ebb_engine::neighbours::{Claims, Need, NeighbourVerdict, Seen};
use ebb_engine::stored::record::Exports;
use ebb_model::cdkd::state::Journal;
use ebb_model::id::nesting;
use ebb_model::{BucketErrorKind, Layout, Object, Result, RunError, RunResult, Scope, StackKey, StateDoc, root_of, text};
use ebb_store::cdkd::state_file::from_journal;
use ebb_store::{at_once, try_at_once};

use super::Neighbourhood;

pub(crate) struct StoredJournal<'a> {
    path: &'a str,
    object: Object,
}

impl Neighbourhood<'_> {
    /// The journals at `paths`, except those of the stacks that the run tears down. `unread` gets those of other prefixes that Ebb
    /// may not read.
    pub(crate) async fn read_journals<'a>(
        self,
        paths: &'a [String],
        exports: &Exports,
        warnings: &mut Vec<String>,
        unread: &mut Vec<String>,
    ) -> Result<Vec<StoredJournal<'a>>> {
        let own: Vec<String> = exports.stacks.iter().map(|stack| self.run.key().sibling(stack).rollback_journal()).collect();
        let paths: Vec<&String> = paths.iter().filter(|path| !own.contains(path)).collect();
        let reads: Vec<_> = paths.iter().map(|path| self.bucket.get(path)).collect();
        let mut journals = Vec::new();
        for (path, read) in paths.into_iter().zip(at_once(reads).await) {
            match read {
                // Under another prefix, Ebb may be allowed to read only the states.
                Err(error) if error.kind == BucketErrorKind::Denied && !path.starts_with(&format!("{}/", self.run.prefix)) => {
                    unread.push(format!("Ebb may not read {}", text::display(path)));
                }
                Err(error) => {
                    let why = RunError::from(error);
                    let key = from_journal::stack_at(path).ok_or_else(|| why.clone())?;
                    let withheld = self.withheld(&key, path, &why).await;
                    warnings.extend(withheld.map_err(|why| self.not_known(&key.prefix, &why))?.warning);
                }
                Ok(object) => journals.extend(object.map(|object| StoredJournal { path, object })),
            }
        }
        Ok(journals)
    }

    /// The journals whose resources name one of the run.
    pub(crate) async fn see_journals(self, claims: &Claims, journals: &[StoredJournal<'_>]) -> Result<Vec<Seen>> {
        let looks: Vec<_> = journals.iter().map(|journal| self.see_journal(claims, journal)).collect();
        Ok(try_at_once(looks).await?.into_iter().flatten().collect())
    }

    /// Compares a neighbour's journal with the run. Returns `None` if it cannot be parsed, no longer counts, or neither needs nor
    /// fills anything of the run.
    async fn see_journal(self, claims: &Claims, stored: &StoredJournal<'_>) -> Result<Option<Seen>> {
        let journal = Journal::parse(&stored.object.body);
        let Some((key, journal)) = from_journal::stack_at(stored.path).zip(journal) else { return Ok(None) };
        if !journal.names_resources() && (!journal.has_finished_creates() || self.is_listed_by_root(&key).await?) {
            return Ok(None);
        }
        let state = self.state_of_journal(&key, &journal).await?;
        let overlap = claims.overlap_of_journal(&journal, state.as_ref(), &key.region);
        if overlap.needs.is_empty() && overlap.filled.is_empty() {
            return Ok(None);
        }
        let whole = state.map(|state| state.with_journal(&journal));
        let summary = whole.as_ref().map(|doc| StateSummary::from_state(doc, &key.region)).unwrap_or_default();
        let is_nested = key == self.run.key().sibling(&key.stack) && nesting::is_nested_in(&key.stack, &self.run.stack);
        Ok(Some(Seen {
            is_parsed: true,
            protection: self.guardrails.protection(&key.stack, &summary).map(|protection| protection.to_string()),
            is_inside: is_nested && self.run.scope() == Scope::Stack,
            goes_too: self.goes_too(&key).await?,
            data: whole.map(|doc| self.data_of(claims, &key, &doc)).unwrap_or_default(),
            overlap,
            prefix: key.prefix,
            stack: key.stack,
            region: Some(key.region),
            ..Seen::default()
        }))
    }

    /// Says whether `key` is a nested stack whose outermost stack this run tears down, or has neither state nor journal any more.
    /// The teardown of the outermost stack lists what a nested one had finished, and marks what that needs. The journal outlasts
    /// it and no run could delete it, so it must not count from then on.
    async fn is_listed_by_root(self, key: &StackKey) -> Result<bool> {
        let root = key.sibling(root_of(&key.stack));
        if root == *key {
            return Ok(false);
        }
        if root == self.run.key() && self.run.deletes_state_of(&root.stack) {
            return Ok(true);
        }
        for path in [root.state(), root.rollback_journal()] {
            match self.bucket.get(&path).await.map_err(RunError::from) {
                Ok(None) => {}
                Err(passing) if passing.run_result == RunResult::Error => return Err(passing),
                Ok(Some(_)) | Err(_) => return Ok(false),
            }
        }
        Ok(true)
    }

    /// Returns the state of the journal's stack, or an empty one if there is none. A state that Ebb cannot read gets its own
    /// answer, and counts as empty here.
    async fn state_of_journal(self, key: &StackKey, journal: &Journal) -> Result<Option<StateDoc>> {
        let object = match self.bucket.get(&key.state()).await.map_err(RunError::from) {
            Err(passing) if passing.run_result == RunResult::Error => return Err(passing),
            read => read.ok().flatten(),
        };
        let parse = |body: &[u8]| StateDoc::parse_to_read(body, Layout::Regional).ok();
        Ok(object.and_then(|object| parse(&object.body)).or_else(|| parse(journal.empty_state(key)?.as_bytes())))
    }
}

/// Retains the leftovers that a journal names. The deployment that wrote it has not ended well, so the entry stays in the list.
pub(super) async fn retain_leftovers(
    at: Neighbourhood<'_>,
    verdict: &mut NeighbourVerdict,
    claims: &Claims,
    journals: &[StoredJournal<'_>],
) -> Result<()> {
    for StoredJournal { path, object } in journals {
        let mut named = claims.search(&String::from_utf8_lossy(&object.body)).shared;
        if !named.is_empty()
            && let Some(rest) = Box::pin(at.without_collisions(path, &object.body)).await?
        {
            named = claims.search(&String::from_utf8_lossy(&rest.to_body())).shared;
        }
        for id in named.into_keys() {
            let why = format!("the failed deployment in {path} names it, until its stack is deployed or torn down");
            verdict.add_need(&id, Need::Retain(text::display(&why)));
        }
    }
    Ok(())
}
