//! Ebb's providers for the simulated account. It tells no more of a resource than AWS does: a function has no age, for example.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::cdkd::state::Proof;
use ebb_model::provider::blockers::Identity;
use ebb_model::provider::encrypted::{Encrypted, EncryptedData, Evidence, Gap};
use ebb_model::provider::standing::Standing;
use ebb_model::{
    CallbackContext, Code, Context, Current, DeleteError, ErrorKind, Preflight, Progress, Provider, Reason, Resource,
};

use super::account::{Account, Deletion, FUNCTION, Id, Inside, LOG_GROUP, Thing};
use crate::sim::world::Sim;

pub struct AccountProvider(pub Arc<Sim>);

impl AccountProvider {
    fn account(&self) -> &Account {
        self.0.account.get().expect("set by the story")
    }

    async fn read(&self, resource: &Resource) -> Result<(Id, Thing), DeleteError> {
        self.0.sleep(self.0.rng.aws.millis(20, 200)).await;
        self.fails(self.0.scenario.rates.aws_throttled, "AWS: throttled")?;
        let id = Id::new(&resource.resource_type, &resource.physical_id, &resource.properties);
        let id = id.ok_or_else(|| DeleteError::fatal(Code::MissingAddress, "a part of its address is not recorded"))?;
        let found = self.account().contents().things.get(&id).cloned();
        found.map(|thing| (id, thing)).ok_or_else(|| error(ErrorKind::AlreadyGone, "NotFound"))
    }

    fn fails(&self, rate: u64, kind: &'static str) -> Result<(), DeleteError> {
        if !self.0.rng.aws.chance(self.0.fault_rate(rate)) {
            return Ok(());
        }
        self.0.fault(kind);
        Err(error(ErrorKind::Retry { after: Duration::from_secs(2), give_up: None }, "InternalFailure"))
    }

    fn refuses(&self, id: &Id, thing: &Thing, ctx: &Context<'_>) -> Result<(), DeleteError> {
        let contents = self.account().contents();
        if thing.is_protected {
            return Err(error(ErrorKind::Protected, "OperationNotPermitted"));
        }
        if thing.is_blocked || !contents.inside(id, Inside::Blocker).is_empty() {
            let (after, give_up) = (Duration::from_secs(30), Some(Duration::from_secs(120)));
            return Err(error(ErrorKind::InUse { after, give_up, by: Vec::new() }, "DependencyViolation"));
        }
        if !ctx.run.options.delete_data && !contents.inside(id, Inside::Content).is_empty() {
            return Err(DeleteError::fatal(Code::DataGuard, "it holds data"));
        }
        Ok(())
    }
}

fn error(kind: ErrorKind, code: &str) -> DeleteError {
    DeleteError { reason: Reason::aws(code), kind, message: "refused by the simulated AWS".to_owned(), remedy: None }
}

#[async_trait]
impl Provider for AccountProvider {
    async fn delete(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Progress, DeleteError> {
        let sim = &self.0;
        let (id, thing) = self.read(resource).await?;
        // The data of an instance is that of its cluster.
        let is_member = id.is("AWS::RDS::DBInstance") && thing.properties.contains_key("DBClusterIdentifier");
        let name = ctx.callback_context.final_snapshot.as_deref();
        if resource.snapshot && !is_member && name.is_none() {
            let final_snapshot = Some(format!("{}-final-{}", id.physical_id, ctx.run.timestamp.as_millis()));
            let context = CallbackContext { final_snapshot, ..CallbackContext::default() };
            return Ok(Progress::in_progress_with(Duration::ZERO, "the delete will take a snapshot", context));
        }
        self.fails(sim.scenario.rates.aws_busy, "AWS: internal error")?;
        ctx.fence.check().await?;
        self.refuses(&id, &thing, ctx)?;
        {
            let mut contents = self.account().contents();
            // Another invocation may have been faster.
            if !contents.things.contains_key(&id) {
                return Ok(Progress::AlreadyGone);
            }
            let snapshot = name.and_then(|name| contents.take_snapshot(&id, name, sim.now()));
            contents.remove(&id);
            let (execution, properties) = (ctx.run.execution.clone(), resource.properties.clone());
            contents.deletions.push(Deletion { id, execution, snapshot, properties });
        }
        sim.sleep(sim.rng.aws.millis(100, 4_000)).await;
        self.fails(sim.scenario.rates.aws_reply_lost, "AWS: reply lost").map(|()| Progress::DELETED)
    }

    async fn current(&self, resource: &Resource, _: &Context<'_>) -> Result<Current, DeleteError> {
        let name = resource.resource_type.as_str();
        let needs_proof = resource.remnant.as_ref().is_some_and(|remnant| remnant.proof != Proof::NotNeeded);
        let is_read_for_proof = needs_proof && ["AWS::KMS::Alias", FUNCTION, "AWS::S3::Bucket"].contains(&name);
        let is_made_again = name == LOG_GROUP && resource.physical_id.starts_with("/aws/") && resource.remnant.is_none();
        if !(ebb_catalog::is_compared(name) || is_read_for_proof) || is_made_again {
            return Ok(Current::default());
        }
        let (id, thing) = self.read(resource).await?;
        Ok(match name {
            _ if ebb_catalog::registry::setting(name).is_some() => Current::setting(self.account().contents().value_of(&id)),
            FUNCTION => Current::unique(None, "", &format!("{}@{}", id.physical_id, thing.created_at.as_millis())),
            "AWS::KMS::Alias" => {
                let key = thing.properties["TargetKeyId"].as_str().and_then(|key| key.rsplit('/').next());
                Current::unique(None, "TargetKeyId", key.unwrap_or_default())
            }
            _ => Current { unique_id: thing.unique_id, ..Current::created(Some(thing.created_at)) },
        })
    }

    async fn exists(&self, resource: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        match self.read(resource).await {
            Err(error) if error.kind == ErrorKind::AlreadyGone => Ok(false),
            found => found.map(|_| true),
        }
    }

    async fn has_copies(&self, resource: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        self.fails(self.0.scenario.rates.aws_throttled, "AWS: throttled")?;
        let id = Id::plain(&resource.resource_type, &resource.physical_id);
        Ok(self.account().contents().things.values().any(|thing| thing.copy_of.as_ref() == Some(&id)))
    }

    async fn has_lasting_copies(&self, resource: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        self.fails(self.0.scenario.rates.aws_throttled, "AWS: throttled")?;
        if self.account().denies("ListRecoveryPointsByResource", &resource.physical_id) {
            return Err(error(ErrorKind::Denied, "AccessDeniedException"));
        }
        let id = Id::plain(&resource.resource_type, &resource.physical_id);
        let is_own = |source: &String| resource.attributes.is_empty() || resource.attributes.values().any(|own| own == source);
        let is_copy = |thing: &Thing| thing.copy_of.as_ref() == Some(&id) && thing.source_id.as_ref().is_none_or(is_own);
        Ok(self.account().contents().things.values().any(is_copy))
    }

    async fn encrypted_by(&self, key: &Resource, _: &Context<'_>) -> Result<EncryptedData, DeleteError> {
        let mut data = EncryptedData::default();
        for (operation, gap) in
            [("DescribeDBSnapshots", Gap::Withheld), ("throttle of RDS", Gap::Passing(Reason::aws("Throttling")))]
        {
            if self.account().denies(operation, &key.physical_id) {
                data.gaps.push(("RDS", gap));
                return Ok(data);
            }
        }
        for (id, thing) in &self.account().contents().things {
            if id.resource_type.contains("::RDS::") && thing.key.as_ref().is_some_and(|own| own.physical_id == key.physical_id) {
                let itself = Identity { resource_type: id.resource_type.clone(), physical_id: id.physical_id.clone() };
                data.found.push(Encrypted {
                    service: "RDS",
                    name: format!("{id:?}"),
                    deleted_with: vec![itself],
                    evidence: Evidence::Listed,
                });
            }
        }
        Ok(data)
    }

    async fn standing(&self, resource: &Resource, _: &Context<'_>) -> Result<Standing, DeleteError> {
        let (id, thing) = self.read(resource).await?;
        if let Some(stack) = thing.cloudformation_stack {
            let claim = Some(format!("the CloudFormation stack {stack} has it"));
            return Ok(Standing { claim, is_in_cloudformation: true, ..Standing::default() });
        }
        let function = if id.is(LOG_GROUP) { id.physical_id.strip_prefix("/aws/lambda/") } else { None };
        let has_owner = function.is_some_and(|name| self.account().contents().things.contains_key(&Id::plain(FUNCTION, name)));
        Ok(Standing {
            claim: has_owner.then(|| "its function exists".to_owned()),
            let_go_at: thing.let_go_at,
            ..Standing::default()
        })
    }

    async fn preflight(&self, resource: &Resource, _: &Context<'_>) -> Result<Preflight, DeleteError> {
        let id = Id::plain(&resource.resource_type, &resource.physical_id);
        if self.account().contents().things.get(&id).is_some_and(|thing| thing.is_blocked) {
            return Ok(Preflight::Refuses { reason: Code::NotEmpty, message: "something outside the stack uses it".to_owned() });
        }
        Ok(Preflight::Clear)
    }

    async fn protection(&self, resource: &Resource, _: &Context<'_>) -> Result<Option<String>, DeleteError> {
        Ok(self.read(resource).await?.1.is_protected.then(|| "on".to_owned()))
    }

    async fn set_protection(
        &self,
        resource: &Resource,
        ctx: &Context<'_>,
        to: Option<&str>,
    ) -> Result<Option<Progress>, DeleteError> {
        let (id, _) = self.read(resource).await?;
        ctx.fence.check().await?;
        self.account().contents().things.entry(id).and_modify(|thing| thing.is_protected = to.is_some());
        Ok(None)
    }
}
