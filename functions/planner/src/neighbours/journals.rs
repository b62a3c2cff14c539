//! The rollback journals of the neighbours. A journal is the only record of what a failed create has made, and its stack may have
//! no state at all. Such a resource does not have to work, but its data has to stay readable, like that of an orphan.
//!
//! For example, the first deployment of a preview creates a table with the key of `Platform`, and fails. A teardown of `Platform`
//! then retains the key.

use ebb_core::base::text;
use ebb_core::cdkd::state::Journal;
use ebb_core::record::Exports;
use ebb_core::stays::neighbours::{Claims, Need, Overlap, Seen, Verdict};
use ebb_core::{BucketErrorKind, Object, Result, RunError, StackKey};
use ebb_store::at_once;
use ebb_store::state_file::of_journal;

use super::Neighbourhood;

pub(super) struct StoredJournal<'a> {
    path: &'a str,
    object: Object,
}

impl Neighbourhood<'_> {
    /// The journals at `paths`, except those of the stacks that the run tears down.
    pub(super) async fn read_journals<'a>(
        self,
        paths: &'a [String],
        exports: &Exports,
        warnings: &mut Vec<String>,
    ) -> Result<Vec<StoredJournal<'a>>> {
        let own: Vec<String> = exports.stacks.iter().map(|stack| self.run.key().sibling(stack).rollback_journal()).collect();
        let paths: Vec<&String> = paths.iter().filter(|path| !own.contains(path)).collect();
        let reads: Vec<_> = paths.iter().map(|path| self.bucket.get(path)).collect();
        let mut journals = Vec::new();
        for (path, read) in paths.into_iter().zip(at_once(reads).await) {
            match read {
                // Under another prefix, Ebb may be allowed to read only the states.
                Err(error) if error.kind == BucketErrorKind::Denied && !path.starts_with(&format!("{}/", self.run.prefix)) => {}
                Err(error) => {
                    let why = RunError::from(error);
                    let key = of_journal::stack_at(path).ok_or_else(|| why.clone())?;
                    let withheld = self.withheld(&key, path, &why).await;
                    warnings.extend(withheld.map_err(|why| self.not_known(&key.prefix, &why))?.warning);
                }
                Ok(object) => journals.extend(object.map(|object| StoredJournal { path, object })),
            }
        }
        Ok(journals)
    }

    /// The journals whose data needs a key or a password of the run. They refuse nothing, even if that is exported.
    pub(super) async fn see_journals(self, claims: &Claims, journals: &[StoredJournal<'_>]) -> Result<Vec<Seen>> {
        let mut seen = Vec::new();
        for StoredJournal { path, object } in journals {
            let Some((key, journal)) = of_journal::stack_at(path).zip(Journal::parse(&object.body)) else { continue };
            let needs = claims.needable.used_by_journal(&journal, &key.region);
            if !needs.is_empty() {
                let goes_too = self.goes_too(&key).await?;
                let StackKey { prefix, stack, region } = key;
                let overlap = Overlap { needs, ..Overlap::default() };
                seen.push(Seen { prefix, stack, region: Some(region), overlap, is_parsed: true, goes_too, ..Seen::default() });
            }
        }
        Ok(seen)
    }
}

/// Retains the leftovers that a journal names. The deployment that wrote it has not ended well, so the entry stays in the list.
pub(super) fn keep_leftovers(verdict: &mut Verdict, claims: &Claims, journals: &[StoredJournal<'_>]) {
    for StoredJournal { path, object } in journals {
        for id in claims.search(&String::from_utf8_lossy(&object.body)).shared.into_keys() {
            let need = || Need::Retain(text::display(&format!("the failed deployment in {path} names it")));
            verdict.needed.entry(id).or_insert_with(need);
        }
    }
}
