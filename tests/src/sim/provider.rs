//! Deletes resources of the simulated AWS: one provider for all types. Like Ebb's providers, it reads the resource, checks the
//! fence, makes one call and returns the progress.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::{
    Bucket, CallbackContext, Code, Context, Current, DeleteError, ErrorKind, Preflight, Progress, Provider, Reason, Resource,
};
use serde_json::json;

use super::aws::{Behaviour, Call, Refused, Shown};
use super::custom;
use super::scenario::Sabotage;
use super::world::{SECRET, START, Sim};

/// The provider for one call of the worker.
pub struct SimProvider {
    pub sim: Arc<Sim>,
    pub bucket: Arc<dyn Bucket>,
}

#[async_trait]
impl Provider for SimProvider {
    async fn delete(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Progress, DeleteError> {
        let id = format!("{}/{}", resource.stack, resource.logical_id);
        if masked(resource) {
            return Ok(Progress::skipped(Code::MaskedAddress, "a recorded property is masked"));
        }
        if ebb_catalog::is_custom_resource(&resource.resource_type) {
            let answer = custom::delete(self, &id, resource, ctx).await;
            let target = self.sim.aws.resources().get(&id).and_then(|helper| helper.row.target.clone());
            return match answer {
                Ok(Progress::Skipped { .. }) if target.is_some_and(|target| !self.sim.aws.exists(&target, self.sim.now())) => {
                    Ok(Progress::DELETED)
                }
                answer => answer,
            };
        }
        self.describe_time().await;
        if !self.sim.aws.resources().contains_key(&id) {
            ctx.fence.check().await?;
            self.sim.truth.deletes_unrecorded(&self.sim, &resource.physical_id);
            return Ok(Progress::DELETED);
        }
        let (shown, behaviour) = self.sim.aws.show(&id, self.sim.now());
        let half = ebb_catalog::find(&resource.resource_type).times_of(&resource.properties).p50;
        let wait = Duration::from_secs(half.clamp(1, 300).into());
        match shown {
            Shown::Missing => return Ok(Progress::AlreadyGone),
            Shown::Deleting => return Ok(self.requested(wait / 4 + Duration::from_secs(1))),
            Shown::Exists => {}
        }
        // AWS takes no snapshot of an instance whose data is that of its cluster.
        let is_in_cluster =
            resource.resource_type == "AWS::RDS::DBInstance" && resource.properties.contains_key("DBClusterIdentifier");
        if resource.snapshot && !snapshots(&resource.resource_type) {
            return Err(DeleteError::fatal(Code::FinalSnapshotUnsupported, "this type does not support snapshots"));
        }
        if resource.snapshot && !is_in_cluster && ctx.callback_context.final_snapshot.is_none() {
            self.call(&id, Call::Snapshot, resource, ctx).await?;
            let context = CallbackContext { final_snapshot: Some("snap-1".into()), ..CallbackContext::default() };
            return Ok(Progress::in_progress_with(Duration::from_secs(5), "its snapshot is being taken", context));
        }
        if behaviour == Behaviour::HoldsData {
            if !ctx.run.options.delete_data {
                return Err(DeleteError::fatal(Code::DataGuard, "it holds data"));
            }
            for _ in 0..3 {
                self.call(&id, Call::Empty, resource, ctx).await?;
            }
        }
        self.call(&id, Call::Delete, resource, ctx).await?;
        match self.sim.aws.show(&id, self.sim.now()).0 {
            _ if self.sim.scenario.sabotage == Some(Sabotage::TooEarly) => Ok(Progress::DELETED),
            Shown::Missing => Ok(Progress::DELETED),
            _ => Ok(self.requested(wait)),
        }
    }

    async fn current(&self, resource: &Resource, _: &Context<'_>) -> Result<Current, DeleteError> {
        if !ebb_catalog::is_compared(&resource.resource_type) {
            return Ok(Current::default());
        }
        self.describe_time().await;
        let id = format!("{}/{}", resource.stack, resource.logical_id);
        Ok(match self.sim.aws.show(&id, self.sim.now()) {
            (Shown::Exists, Behaviour::CreatedAgain) => Current::created(Some(START)),
            (Shown::Exists, Behaviour::Changed) => Current::setting([json!({"ResourceRecords": ["10.9.9.9"]})]),
            _ => Current::default(),
        })
    }

    /// No table has backups here. Of other copies, this account knows nothing.
    async fn has_copies(&self, resource: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(!resource.resource_type.starts_with("AWS::DynamoDB::"))
    }

    async fn exists(&self, resource: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        self.describe_time().await;
        self.sim.count("reads of retained resources");
        let id = format!("{}/{}", resource.stack, resource.logical_id);
        // The ID of a listed snapshot begins with that of its source.
        if resource.resource_type.ends_with("Snapshot")
            && let Some((source, _)) = id.split_once("@left-")
        {
            return Ok(self.sim.aws.resources().get(source).is_some_and(|source| source.has_snapshot));
        }
        Ok(self.sim.aws.show(&id, self.sim.now()).0 != Shown::Missing)
    }

    async fn has_lasting_copies(&self, _: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(false)
    }

    async fn preflight(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Preflight, DeleteError> {
        let id = format!("{}/{}", resource.stack, resource.logical_id);
        self.describe_time().await;
        match self.sim.aws.show(&id, self.sim.now()) {
            (Shown::Exists, Behaviour::HoldsData) if !ctx.run.options.delete_data => {
                Ok(Preflight::Refuses { reason: Code::DataGuard, message: "it holds data".into() })
            }
            _ => Ok(Preflight::Clear),
        }
    }

    async fn protection(&self, resource: &Resource, _: &Context<'_>) -> Result<Option<String>, DeleteError> {
        let id = format!("{}/{}", resource.stack, resource.logical_id);
        self.describe_time().await;
        let is_on = self.sim.aws.show(&id, self.sim.now()) == (Shown::Exists, Behaviour::Protected);
        Ok(is_on.then(|| "on".to_owned()))
    }

    async fn set_protection(
        &self,
        resource: &Resource,
        ctx: &Context<'_>,
        to: Option<&str>,
    ) -> Result<Option<Progress>, DeleteError> {
        let id = format!("{}/{}", resource.stack, resource.logical_id);
        let call = if to.is_some() { Call::Protect } else { Call::Unprotect };
        self.call(&id, call, resource, ctx).await?;
        Ok(None)
    }
}

impl SimProvider {
    /// The progress after AWS has accepted the delete.
    fn requested(&self, wait: Duration) -> Progress {
        let context = CallbackContext { requested_at: Some(self.sim.now()), ..CallbackContext::default() };
        Progress::in_progress_with(wait, "it is being deleted", context)
    }

    /// The time that a Describe call takes.
    async fn describe_time(&self) {
        self.sim.sleep(self.sim.rng.aws.millis(20, 200)).await;
    }

    /// Checks the fence and makes one mutating call.
    pub async fn call(&self, id: &str, call: Call, resource: &Resource, ctx: &Context<'_>) -> Result<(), DeleteError> {
        ctx.fence.check().await?;
        if self.sim.scenario.sabotage == Some(Sabotage::SlowStart) {
            self.sim.sleep(Duration::from_secs(12)).await;
        }
        match self.sim.aws.call(&self.sim, id, call).await {
            // If the resource does not exist, the next Describe call shows it.
            Ok(()) | Err(Refused::Missing) => Ok(()),
            Err(refused) if self.sim.scenario.sabotage == Some(Sabotage::Leak) => {
                Err(DeleteError { reason: Reason::aws(&format!("{SECRET}-code")), ..run_error(refused, resource) })
            }
            Err(refused) => Err(run_error(refused, resource)),
        }
    }
}

/// The error of a call. Its message contains a property's value, as messages of AWS may.
fn run_error(refused: Refused, resource: &Resource) -> DeleteError {
    let after = Duration::from_secs(10);
    let (kind, code) = match refused {
        Refused::Missing => (ErrorKind::AlreadyGone, "ResourceNotFoundException"),
        Refused::InUse => (ErrorKind::InUse { after, give_up: None, by: Vec::new() }, "DependencyViolation"),
        Refused::Protected => (ErrorKind::Protected, "OperationNotPermitted"),
        Refused::NotEmpty => (ErrorKind::Fatal, "BucketNotEmpty"),
        Refused::Denied => (ErrorKind::Denied, "AccessDenied"),
        Refused::Invalid => (ErrorKind::Fatal, "ValidationException"),
        Refused::NotReady => (ErrorKind::Retry { after, give_up: None }, "ResourceInUseException"),
        Refused::Throttled => (ErrorKind::Retry { after: Duration::from_secs(5), give_up: None }, "ThrottlingException"),
        Refused::Busy => (ErrorKind::Retry { after: Duration::from_secs(2), give_up: None }, "InternalFailure"),
        Refused::NoAnswer => (ErrorKind::Retry { after: Duration::from_secs(1), give_up: None }, "TimeoutError"),
    };
    let message = format!(
        "refused by the simulated AWS: {}",
        resource.properties.get("SimSecret").and_then(|s| s.as_str()).unwrap_or_default()
    );
    DeleteError { reason: Reason::aws(code), kind, message, remedy: None }
}

fn masked(resource: &Resource) -> bool {
    resource.properties.values().filter_map(|value| value.as_str()).any(ebb_model::cdkd::resource::is_masked)
}

/// Whether a type supports snapshots.
pub fn snapshots(resource_type: &str) -> bool {
    ebb_catalog::find(resource_type).snapshot.is_some()
}
