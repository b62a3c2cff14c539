//! The AWS of the simulation of leftovers. Its resources are known by their physical IDs, because they outlive their states.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::provider::standing::Standing;
use ebb_model::{
    CallbackContext, Context, Current, DeleteError, ErrorKind, Instant, Preflight, Progress, Provider, Reason, Resource,
};

use super::aws::Call;
use super::invariants::Invariant;
use super::world::Sim;

/// Without faults, a run sees a state of another stack at most so long after it was written.
const NOTICED: Duration = Duration::from_secs(30);

#[derive(Clone, Debug, Default)]
pub struct Thing {
    pub created_at: Instant,
    /// The keys of its data, of all its lives.
    pub keys: BTreeSet<String>,
    /// When another stack imported it.
    pub imported_at: Option<Instant>,
    pub is_in_cloudformation: bool,
    /// When the last teardown began that has left it.
    pub left_after: Instant,
}

/// What exists, by physical ID.
#[derive(Default)]
pub struct Estate(Mutex<BTreeMap<String, Thing>>);

impl Estate {
    pub fn things(&self) -> MutexGuard<'_, BTreeMap<String, Thing>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub struct EstateProvider(pub Arc<Sim>);

impl EstateProvider {
    async fn read(&self, resource: &Resource) -> Result<Thing, DeleteError> {
        self.0.sleep(self.0.rng.aws.millis(20, 200)).await;
        let found = self.0.estate().things().get(&resource.physical_id).cloned();
        found.ok_or_else(|| error(ErrorKind::AlreadyGone, "NotFound"))
    }

    fn fails(&self, rate: u64, kind: &'static str) -> Result<(), DeleteError> {
        if !self.0.rng.aws.chance(self.0.fault_rate(rate)) {
            return Ok(());
        }
        self.0.fault(kind);
        Err(error(ErrorKind::Retry { after: Duration::from_secs(2), give_up: None }, "InternalFailure"))
    }

    /// What a delete must not meet.
    fn check(&self, name: &str, thing: &Thing, ctx: &Context<'_>) {
        let (sim, run) = (&self.0, ctx.run);
        let users: Vec<String> =
            sim.estate().things().iter().filter(|(_, data)| data.keys.contains(name)).map(|(id, _)| id.clone()).collect();
        sim.check(Invariant::Whole, users.is_empty(), || format!("the key {name} is deleted while {users:?} need it"));
        let Some(only) = run.options.only_leftovers else { return };
        sim.count("leftovers deleted");
        let objects = sim.bucket.snapshot();
        for file in [run.key().state(), run.key().retained()] {
            let has_it = objects.get(&file).is_some_and(|body| String::from_utf8_lossy(body).contains(&format!("\"{name}\"")));
            sim.check(Invariant::Neighbour, !has_it, || format!("{name} is deleted while {file} has it"));
        }
        let is_calm = sim.log.notes().faults.is_empty();
        let is_imported = thing.imported_at.is_some_and(|at| at < run.timestamp || is_calm && at + NOTICED < sim.now());
        sim.check(Invariant::Neighbour, !is_imported && !thing.is_in_cloudformation, || {
            format!("{name} is deleted, but adopted: {thing:?}")
        });
        sim.check(Invariant::Retained, only.takes(thing.left_after), || format!("{name} is deleted, but too young for {only:?}"));
        let is_allowed = run.options.delete_retained || name.starts_with("/aws/") || run.options.delete_data && is_key(name);
        sim.check(Invariant::Retained, is_allowed, || format!("{name} is deleted with {:?}", run.options));
    }
}

pub fn is_key(name: &str) -> bool {
    name.starts_with("0000")
}

fn error(kind: ErrorKind, code: &str) -> DeleteError {
    DeleteError { reason: Reason::aws(code), kind, message: "refused by the simulated AWS".to_owned(), remedy: None }
}

#[async_trait]
impl Provider for EstateProvider {
    async fn delete(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Progress, DeleteError> {
        let (sim, name) = (&self.0, &resource.physical_id);
        let thing = self.read(resource).await?;
        let snapshot = ctx.callback_context.final_snapshot.clone();
        if resource.snapshot && snapshot.is_none() {
            let context = CallbackContext {
                final_snapshot: Some(format!("{name}-final-{}", sim.now().as_millis())),
                ..CallbackContext::default()
            };
            return Ok(Progress::in_progress_with(Duration::ZERO, "the delete will take a snapshot", context));
        }
        self.fails(sim.scenario.rates.aws_busy, "AWS: internal error")?;
        if ctx.run.options.only_leftovers.is_some() && sim.rng.aws.chance(sim.fault_rate(sim.scenario.rates.unusual_resources)) {
            sim.fault("AWS: refused");
            return Err(error(ErrorKind::Fatal, "ValidationException"));
        }
        ctx.fence.check().await?;
        let id = format!("{}/{}", resource.stack, resource.logical_id);
        sim.truth.call_starts(sim, &id, Call::Delete);
        self.check(name, &thing, ctx);
        let removed = sim.estate().things().remove(name);
        let copy = snapshot
            .zip(removed)
            .map(|(name, source)| (name, Thing { created_at: sim.now(), left_after: ctx.run.timestamp, ..source }));
        sim.estate().things().extend(copy);
        sim.truth.call_ends(sim, &id);
        sim.sleep(sim.rng.aws.millis(100, 8_000)).await;
        self.fails(sim.scenario.rates.aws_reply_lost, "AWS: reply lost").map(|()| Progress::DELETED)
    }

    async fn current(&self, resource: &Resource, _: &Context<'_>) -> Result<Current, DeleteError> {
        Ok(Current::created(Some(self.read(resource).await?.created_at)))
    }

    /// No table has backups here. Of other copies, this account knows nothing.
    async fn has_copies(&self, resource: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(!resource.resource_type.starts_with("AWS::DynamoDB::"))
    }

    async fn exists(&self, resource: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(self.read(resource).await.is_ok())
    }

    async fn standing(&self, resource: &Resource, _: &Context<'_>) -> Result<Standing, DeleteError> {
        self.fails(self.0.scenario.rates.aws_throttled, "AWS: throttled")?;
        let claim = self.read(resource).await?.is_in_cloudformation.then(|| "CloudFormation has it".to_owned());
        Ok(Standing { claim, ..Standing::default() })
    }

    async fn has_lasting_copies(&self, _: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(false)
    }

    async fn preflight(&self, _: &Resource, _: &Context<'_>) -> Result<Preflight, DeleteError> {
        Ok(Preflight::Clear)
    }

    async fn protection(&self, _: &Resource, _: &Context<'_>) -> Result<Option<String>, DeleteError> {
        Ok(None)
    }

    async fn set_protection(&self, _: &Resource, _: &Context<'_>, _: Option<&str>) -> Result<Option<Progress>, DeleteError> {
        Ok(None)
    }
}
