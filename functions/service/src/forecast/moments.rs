//! The moments at which time alone can change what a sweep chooses. They only say which starts are worth a rehearsal: a schedule
//! can start every minute, and a stack can be due in a year.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_engine::keeps::Kept;
use ebb_engine::sweep::select::pick;
use ebb_engine::sweep::{Location, Select, Sweep, Tree};
use ebb_model::cdkd::keys::kept_folder;
use ebb_model::{Bucket, Instant, Result, Scope, StackRef};
use ebb_store::cdkd::stack_history::RunFiles;
use ebb_store::index::trees_of;
use ebb_store::leftovers::adoptable;
use ebb_store::{at_once, keys_under, leftovers, listed_under, try_at_once};

use super::rehearsal::{Rehearsal, Subject, named};
use crate::pushes::PushReader;
use crate::sweep::run_of;

/// From this time on, a sweep may find the subject old enough.
#[derive(Clone, Debug)]
pub struct Due {
    pub subject: Subject,
    pub at: Instant,
    /// For a stack: the time from which the sweep counts its age.
    pub last_push_at: Option<Instant>,
}

impl Rehearsal<'_> {
    /// Returns the times from which the sweep may find each stack or leftover old enough. Ask after the sweep's first start,
    /// which notes since when a leftover is unused.
    pub async fn dues(&self, sweep: &Sweep) -> Result<Vec<Due>> {
        let mut dues = Vec::new();
        for location in &sweep.locations {
            dues.extend(match sweep.scope() {
                Scope::Leftovers => self.dues_of_lists(&location.select).await?,
                Scope::Stack => self.dues_of_stacks(sweep, location).await?,
            });
        }
        Ok(dues)
    }

    /// When the keeps expire.
    pub async fn ends_of_keeps(&self) -> Result<BTreeSet<Instant>> {
        let keys = keys_under(&self.bucket, &kept_folder(self.prefix)).await?;
        let reads: Vec<_> = keys.iter().map(|key| self.bucket.get(key)).collect();
        Ok(try_at_once(reads).await?.iter().flatten().filter_map(|object| Some(Kept::parse(&object.body)?.until)).collect())
    }

    /// The stacks with their pushes, as a start finds them.
    async fn trees(&self, sweep: &Sweep, location: &Location) -> Result<Vec<Tree>> {
        let select = &location.select;
        let objects = listed_under(&self.bucket, &format!("{}/", self.prefix)).await?;
        let files = &RunFiles::among(&objects, self.prefix);
        let states = self.index.stacks_among(objects, &self.bucket, self.prefix).await;
        let mut trees = trees_of(states, select.due_tag.as_deref(), self.guardrails.schemas);
        if let Some(found) = &location.bucket_location {
            let place = run_of(sweep, location, found, "", "");
            PushReader { at: self.deps(Instant::EPOCH).neighbourhood(&self.bucket, &place), select, files }
                .note_all(&mut trees)
                .await?;
        }
        Ok(trees)
    }

    async fn dues_of_stacks(&self, sweep: &Sweep, location: &Location) -> Result<Vec<Due>> {
        let select = &location.select;
        let from = sweep.timestamp;
        let trees = self.trees(sweep, location).await?;
        let Select { stacks, names, exclude, regions, .. } = select.clone();
        let by_name = Select { stacks, names, exclude, regions, ..Select::default() };
        let mut conditions = Select { stacks: Vec::new(), names: Vec::new(), exclude: Vec::new(), ..select.clone() };
        let (mut dues, mut files) = (Vec::new(), Vec::new());
        for n in pick(&trees, &by_name, Instant::MAX).0 {
            if select.is_of_exact_names() {
                conditions.stacks = vec![trees[n].stack.clone()];
            }
            let Some(at) = last_change(&trees[n], &conditions, from) else { continue };
            let stack = StackRef { stack: trees[n].stack.clone(), region: trees[n].region.clone() };
            files.extend(self.files_of(&stack).await?);
            dues.push(Due { subject: Subject { stack, entry: None }, at, last_push_at: trees[n].last_push_at(select) });
        }
        files.retain(|key| !key.contains("/deployments/"));
        // The starts would read these one after the other. Each reports its own errors.
        let reads: Vec<_> = files.iter().map(|key| async move { self.bucket.get(key).await.is_ok() }).collect();
        at_once(reads).await;
        Ok(dues)
    }

    async fn dues_of_lists(&self, select: &Select) -> Result<Vec<Due>> {
        let lists = self.index.leftovers.all(&self.bucket, self.prefix).await?;
        let stacks: Vec<&StackRef> = lists.iter().map(|stack_list| &stack_list.stack).collect();
        let stacks: BTreeSet<&StackRef> = named(select, &stacks).into_iter().collect();
        let age = Duration::from_secs(select.older_than.unwrap_or(0));
        let reads: Vec<_> = lists
            .iter()
            .filter(|stack_list| stacks.contains(&stack_list.stack))
            .map(|stack_list| self.dues_of_list(stack_list, age))
            .collect();
        Ok(try_at_once(reads).await?.concat())
    }

    /// Returns, for each entry of the list, the times at which it may become older than `age`. An unreadable list has none. An
    /// age counts from the teardown, from the end of a use, from a failed push, and from the day on which cdkd retained the
    /// resource again.
    async fn dues_of_list(&self, stack_list: &leftovers::StackList, age: Duration) -> Result<Vec<Due>> {
        let (Ok(list), mut dues) = (&stack_list.list, Vec::new()) else { return Ok(Vec::new()) };
        for entry in &list.entries {
            let file =
                adoptable::read(&self.bucket, &self.key(&stack_list.stack).sibling(entry.origin().0)).await?.unwrap_or_default();
            let retained_at = file.retained_at(&entry.resource_type, &entry.physical_id);
            for since in [Some(entry.left_at), Some(entry.last_wanted()), retained_at].into_iter().flatten() {
                let subject = Subject { stack: stack_list.stack.clone(), entry: Some(entry.key()) };
                dues.push(Due { subject, at: since + age + Duration::from_millis(1), last_push_at: None });
            }
        }
        Ok(dues)
    }
}

/// The time from which the sweep's conditions always give the same answer for the stack. `None` if they leave it out for good
/// already. It searches by asking the conditions, so a new one needs nothing here.
fn last_change(tree: &Tree, conditions: &Select, from: Instant) -> Option<Instant> {
    let unmet = |now: Instant| pick(std::slice::from_ref(tree), conditions, now).1;
    let in_the_end = unmet(Instant::MAX);
    if unmet(from) == in_the_end {
        return in_the_end.is_empty().then_some(from);
    }
    let (mut before, mut after) = (from, Instant::MAX);
    while after - before > Duration::from_millis(1) {
        let middle = before + (after - before) / 2;
        if unmet(middle) == in_the_end { after = middle } else { before = middle }
    }
    Some(after)
}
