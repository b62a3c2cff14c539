//! The trait with which the worker deletes resources. `ebb-providers` implements it with AWS, and the simulation without.

pub mod blockers;
pub mod current;
pub mod denial;
pub mod encrypted;
pub mod progress;
pub mod sharing;
pub mod snapshot;
pub mod standing;

use std::time::Duration;

use async_trait::async_trait;
use blockers::{Checked, Inventory};
use encrypted::EncryptedData;
use standing::{Standing, Tags};

use crate::{CallbackContext, Clock, Current, DeleteError, Instant, Preflight, Progress, Resource, Run, text};

/// The check before every mutating call that the lock is ours and open.
#[async_trait]
pub trait Fence: Send + Sync {
    /// Reads the lock, unless it was read a moment ago. After an error, no mutating call may start.
    async fn check(&self) -> Result<(), DeleteError>;

    /// Whether a mutating call may start now, by the last read of the lock. Never waits.
    fn is_open(&self) -> bool;
}

#[derive(Clone, Copy)]
pub struct Context<'a> {
    pub run: &'a Run,
    /// When the first call of the delete was planned.
    pub started_at: Instant,
    /// When cdkd wrote the state that the run found. 0 if that is unknown.
    pub deployed_at: Instant,
    /// The resource is a setting of something that this run does not delete. It is removed only while it has the recorded value.
    pub parent_stays: bool,
    /// For a container: how many of the things in it can be the run's own. `None` if that is unknown.
    pub own_contents: Option<usize>,
    /// The run also deletes what the resource is a part of: the VPC of a subnet, or the cluster of a database instance.
    pub whole_goes: bool,
    /// For the notifications of a bucket: another stack has entries there, which the handler would remove, too.
    pub own_entries_only: bool,
    /// The run is bound to a plan that does not switch its deletion protection off.
    pub protection_stays: bool,
    /// For an ECS cluster: the [`fingerprint`] of each task definition and service of the run. `None` if they are unknown.
    pub own_workloads: Option<&'a [String]>,
    /// What the states record, for the question whose a blocker is.
    pub inventory: &'a dyn Inventory,
    /// In the check of a database with a final snapshot: how many the run takes that count against the same quota. Otherwise 0.
    pub snapshots: usize,
    pub callback_context: &'a CallbackContext,
    /// To be checked before every mutating call of a loop.
    pub fence: &'a dyn Fence,
    pub clock: &'a dyn Clock,
    /// When the call should stop and return `InProgress`.
    pub soft_deadline: Instant,
}

impl Context<'_> {
    /// Returns how much time has passed since `at`.
    pub fn since(&self, at: Instant) -> Duration {
        self.clock.now() - at
    }

    /// Says whether the call may go on, because its soft deadline has not come yet.
    pub fn has_time(&self) -> bool {
        self.clock.now() < self.soft_deadline
    }

    /// A token that is always the same for this run, this resource and this purpose.
    pub fn token(&self, resource: &Resource, purpose: &str) -> String {
        token(self.run, &resource.stack, &resource.logical_id, purpose)
    }
}

/// A short form of a name, or of the name at the end of an ARN. The names themselves would not fit into the payload of a wave.
pub fn fingerprint(id: &str) -> String {
    text::digest(id.rsplit('/').next().unwrap_or(id).as_bytes())[..16].to_owned()
}

/// Returns 32 hexadecimal digits that are always the same for this execution, this resource and this purpose.
pub(crate) fn token(run: &Run, stack: &str, logical_id: &str, purpose: &str) -> String {
    text::digest(format!("{}\n{stack}\n{logical_id}\n{purpose}", run.execution).as_bytes())[..32].to_owned()
}

/// How often Ebb calls the handler of a custom resource: once, and twice more if the handler did not have its rights yet.
pub const DELIVERIES: u32 = 3;

/// The id of a request to a custom resource's handler. `delivery` is the number of the request, from 0. A repeated call has
/// the same id, and the finalizer finds the response objects by it. It has cdkd's form, so that the bucket's lifecycle rule and
/// `cdkd gc` remove an answer that comes after the run.
pub fn request_id(run: &Run, stack: &str, logical_id: &str, delivery: u32) -> String {
    format!("cdkd-{}-{}", run.timestamp.as_millis(), token(run, stack, logical_id, &format!("custom resource {delivery}")))
}

/// The keys of all response objects that the handler of a custom resource may have written, in the order of the requests.
pub fn response_keys(run: &Run, stack: &str, logical_id: &str) -> Vec<String> {
    let ids = (0..DELIVERIES).map(|delivery| request_id(run, stack, logical_id, delivery));
    ids.map(|id| crate::cdkd::keys::custom_resource_response(&id)).collect()
}

/// Deletes resources. The worker uses it through `ebb_engine::delete`, which adds what is the same for every type.
#[async_trait]
pub trait Provider: Send + Sync {
    /// Makes the next call that the deletion of `resource` needs, and returns its progress. Ebb calls it again while the
    /// delete is in progress. It may run twice, and it may stop between any two calls to AWS.
    async fn delete(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Progress, DeleteError>;

    /// Reads what AWS says about the resource now, for the comparison with its record.
    async fn current(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Current, DeleteError>;

    /// Reads whether a retained resource still exists. `false` only if AWS says so. The fence must be closed.
    async fn exists(&self, _resource: &Resource, _ctx: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(true)
    }

    /// Reads whether AWS has a snapshot or a backup of a resource, which may be deleted. `false` only if AWS says so.
    async fn has_copies(&self, _resource: &Resource, _ctx: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(true)
    }

    /// Like [`Self::has_copies`], for a resource that may still exist. It leaves out what AWS deletes with the resource, and the
    /// copies of an earlier database with the same name.
    async fn has_lasting_copies(&self, resource: &Resource, ctx: &Context<'_>) -> Result<bool, DeleteError> {
        self.has_copies(resource, ctx).await
    }

    /// Reads which data in the region of a KMS key reports that key. A provider without such services finds none.
    async fn encrypted_by(&self, _key: &Resource, _ctx: &Context<'_>) -> Result<EncryptedData, DeleteError> {
        Ok(EncryptedData::default())
    }

    /// Reads who else has a leftover. A provider that cannot ask deletes none.
    async fn standing(&self, _resource: &Resource, _ctx: &Context<'_>) -> Result<Standing, DeleteError> {
        Err(DeleteError::fatal(crate::Code::NoProvider, "this provider cannot ask who has a leftover"))
    }

    /// Reads the other accounts that the resource's policy [admits](sharing::admitted). A provider without policies finds none.
    async fn shared_with(&self, _resource: &Resource, _ctx: &Context<'_>) -> Result<Vec<String>, DeleteError> {
        Ok(Vec::new())
    }

    /// The part of [`Self::standing`] that CloudFormation tells. A provider without that service finds no stack.
    async fn in_cloudformation(&self, _resource: &Resource, _ctx: &Context<'_>) -> Result<Standing, DeleteError> {
        Ok(Standing::default())
    }

    /// What the CloudFormation stack with this ID owns, together with the stacks around it and inside it. The resource only says where.
    async fn cloudformation_tree(&self, _stack_id: &str, _at: &Resource, _ctx: &Context<'_>) -> Result<Standing, DeleteError> {
        Ok(Standing { is_stack_cut_off: true, ..Standing::default() })
    }

    /// Reads the tags that a container or a data store has in AWS.
    async fn tags(&self, _resource: &Resource, _ctx: &Context<'_>) -> Result<Tags, DeleteError> {
        Ok(Tags::new())
    }

    /// Reads whether a bucket has an object that was written before `time`. A provider without objects finds none.
    async fn has_object_before(&self, _bucket: &Resource, _ctx: &Context<'_>, _time: Instant) -> Result<bool, DeleteError> {
        Ok(false)
    }

    /// Checks whether the delete would be refused, because the resource holds data or Ebb cannot delete it. Reads only.
    async fn preflight(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Preflight, DeleteError>;

    /// [`Self::preflight`], with the blockers that it has found.
    async fn check(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Checked, DeleteError> {
        Ok(self.preflight(resource, ctx).await?.into())
    }

    /// The value of its deletion protection. `None` when it is off. Reads only.
    async fn protection(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Option<String>, DeleteError>;

    /// Sets its deletion protection, or switches it off. Returns `None` when that is done, otherwise the progress.
    async fn set_protection(
        &self,
        resource: &Resource,
        ctx: &Context<'_>,
        to: Option<&str>,
    ) -> Result<Option<Progress>, DeleteError>;

    /// Stops the database cluster that the run has started for the delete. Returns `None` when that is done, otherwise the progress.
    async fn stop_cluster(&self, _resource: &Resource, _ctx: &Context<'_>, _name: &str) -> Result<Option<Progress>, DeleteError> {
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(name: &str) -> Run {
        let execution = format!("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:{name}");
        serde_json::from_value(serde_json::json!({
            "runId": "r", "execution": execution, "owner": "o", "timestamp": 1, "account": "123456789012", "bucket": "b",
            "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": "S", "region": "us-east-1", "dryRun": false
        }))
        .unwrap()
    }

    #[test]
    fn a_request_id_depends_on_the_run_the_resource_and_the_delivery() {
        let ids = [
            request_id(&run("a"), "S", "Logical", 0),
            request_id(&run("b"), "S", "Logical", 0),
            request_id(&run("a"), "S~Child", "Logical", 0),
            request_id(&run("a"), "S", "Other", 0),
            request_id(&run("a"), "S", "Logical", 1),
        ];
        assert_eq!(ids.iter().collect::<std::collections::BTreeSet<_>>().len(), ids.len());
        assert_eq!(ids[0], request_id(&run("a"), "S", "Logical", 0));
        assert!(ids[0].strip_prefix("cdkd-1-").is_some_and(|hex| hex.len() == 32), "{}", ids[0]);
    }

    #[test]
    fn every_response_object_of_a_custom_resource_is_found_again() {
        let keys = response_keys(&run("a"), "S", "Logical");
        assert_eq!(keys.len(), 3);
        assert_eq!(keys[1], format!("custom-resource-responses/{}.json", request_id(&run("a"), "S", "Logical", 1)));
    }
}
