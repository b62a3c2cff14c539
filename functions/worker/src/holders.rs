//! Asks AWS whether what the marks of a resource name still exists. An entry is gone only if every answer says so.

use std::collections::BTreeSet;
use std::sync::Arc;

use ebb_engine::leftovers::Lives;
use ebb_engine::lock::Reading;
use ebb_engine::marks::holder::{Gone, Question};
use ebb_engine::migrate;
use ebb_engine::stored::list::List;
use ebb_engine::stored::mark::{Holder, HolderKind};
use ebb_model::id::nesting;
use ebb_model::{Bucket, BucketErrorKind, Context, Provider, Resource, Row, Scope, StackKey};
use ebb_providers::with_fence;
use ebb_store::leftovers::saved_rows;
use ebb_store::{leftovers, marks};

use crate::Deps;
use crate::fence::ReadOnly;

pub(crate) struct Holders<'a> {
    pub(crate) bucket: &'a Arc<dyn Bucket>,
    pub(crate) deps: &'a Deps,
    pub(crate) ctx: &'a Context<'a>,
}

impl Holders<'_> {
    /// The entries of these marks that have ended. One that Ebb cannot read or ask about has not.
    pub(crate) async fn gone_in(&self, paths: &[String]) -> Gone {
        let mut gone = Gone::default();
        for path in paths {
            for holder in marks::holders(&**self.bucket, path).await.unwrap_or_default() {
                if gone.is_full() || !self.ctx.has_time() {
                    return gone;
                }
                if holder.may_end_in(self.ctx.run) && !gone.contains(&holder) && self.is_gone(&holder).await == Some(true) {
                    gone.add(&holder);
                }
            }
        }
        gone
    }

    /// Adds the choices in these marks that are older than the resource which has the name of `row` now.
    pub(crate) async fn add_older_choices(&self, gone: &mut Gone, paths: &[String], row: &Row) {
        if self.ctx.run.scope() == Scope::Leftovers {
            return;
        }
        let Some(row) = row.to_date() else { return };
        for path in paths {
            for choice in self.older_choices(path, &row).await.unwrap_or_default() {
                if !gone.is_full() {
                    gone.add(&choice);
                }
            }
        }
    }

    /// Returns the choices in the mark at `path` that are older than the resource of `row`, or `None` if the mark has no choice,
    /// or the bucket or AWS does not tell.
    async fn older_choices(&self, path: &str, row: &Row) -> Option<Vec<Holder>> {
        let region = &self.ctx.run.region;
        let object = self.bucket.get(path).await.ok()??;
        let marked_at = object.last_modified?;
        let mut holders = migrate::mark(path, &object.body).ok()?.holders;
        let choice = holders.iter().find(|holder| holder.kind.is_choice())?;
        let (provider, resource) = self.provider_of(choice, region, row).await?;
        let current = with_fence(Arc::new(ReadOnly), provider.current(&resource, self.ctx)).await.ok()?;
        holders.retain(|holder| holder.is_choice_before(row, region, &current, marked_at));
        Some(holders)
    }

    /// Says whether what the entry names is gone or replaced, and has left no copies. Returns `None` if Ebb cannot tell.
    async fn is_gone(&self, holder: &Holder) -> Option<bool> {
        if holder.is_for_other_copies() {
            return Some(self.other_copies(holder).await.ok()?.is_none());
        }
        let Question { rows, copies_of } = self.question(holder).await?;
        for (region, row) in &rows {
            let (provider, resource) = self.provider_of(holder, region, row).await?;
            if with_fence(Arc::new(ReadOnly), provider.exists(&resource, self.ctx)).await.ok()? {
                if !holder.may_have_namesake() {
                    return Some(false);
                }
                let current = with_fence(Arc::new(ReadOnly), provider.current(&resource, self.ctx)).await.ok()?;
                if !holder.is_replaced_by(&current) {
                    return Some(false);
                }
            }
        }
        // After the resource itself: AWS begins a final snapshot before the resource is gone.
        let Some(row) = copies_of else { return Some(true) };
        let mut regions: BTreeSet<String> = rows.into_iter().map(|(region, _)| region).collect();
        regions.insert(holder.region.clone());
        for region in &regions {
            let (provider, resource) = self.provider_of(holder, region, &row).await?;
            if with_fence(Arc::new(ReadOnly), provider.has_copies(&resource, self.ctx)).await.ok()? {
                return Some(false);
            }
        }
        Some(true)
    }

    /// Returns what to ask AWS about the entry, or `None` if its run is still active, or Ebb cannot read enough to ask.
    async fn question(&self, holder: &Holder) -> Option<Question> {
        let (bucket, mut list, mut lives) = (&**self.bucket, List::default(), Lives::default());
        // No run can change the answer for data that leaves no snapshot.
        let needs_no_list = holder.kind == HolderKind::Resource && holder.to_ask(&holder.region).is_some();
        if !needs_no_list && let Some(key) = holder.stack() {
            // The lock comes first: a teardown writes its list before it releases its lock.
            if self.is_its_run_active(holder, &key).await? {
                return None;
            }
            list = leftovers::read(bucket, &key).await.ok()?;
            saved_rows::read(bucket, &key, holder.entries_among(&list.entries), &mut lives).await.ok()?;
        }
        holder.question(self.ctx.run, &holder.entries_among(&list.entries), &lives)
    }

    /// Whether the run that has written the entry still has the lock of its stack, and so may be about to leave a snapshot. Any other
    /// run writes an entry of its own first. Its lock must not count, because one sweep can hold it at every weekly check.
    async fn is_its_run_active(&self, holder: &Holder, key: &StackKey) -> Option<bool> {
        if *key == self.ctx.run.key() {
            return Some(false);
        }
        match self.bucket.get(&key.lock()).await {
            // Under another prefix, Ebb may be allowed to read only the states. Then it tears nothing down there.
            Err(error) if error.kind == BucketErrorKind::Denied && key.prefix != self.ctx.run.prefix => Some(false),
            lock => Some(lock.ok()?.is_some_and(|lock| {
                let reading = Reading::parse(&lock.body);
                let started_at = if let Reading::Lock(info) = &reading { info.timestamp } else { None };
                reading.is_of_a_teardown(self.ctx.clock.now(), lock.date)
                    && started_at.is_none_or(|at| holder.is_of_run_started_at(at))
            })),
        }
    }

    /// Returns the provider for `region` and the resource of `row`, or `None` if a guardrail forbids that other region, or either
    /// cannot be made.
    pub(crate) async fn provider_of(&self, holder: &Holder, region: &str, row: &Row) -> Option<(Arc<dyn Provider>, Resource)> {
        let run = self.ctx.run;
        if region != run.region {
            self.deps.guardrails.check_region(region).ok()?;
        }
        let key = StackKey::new(&run.prefix, nesting::stack_of(&holder.id), region);
        let provider = self.deps.providers.provider(run, region, self.bucket.clone()).await.ok()?;
        Some((provider, row.to_resource(&key, true).ok()?))
    }
}
