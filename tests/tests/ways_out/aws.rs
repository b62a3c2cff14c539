//! The resources of an account, and what goes wrong with them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::provider::standing::Standing;
use ebb_model::{
    Bucket, Code, Context, Current, DeleteError, ErrorKind, Preflight, Progress, Provider, Reason, Remedy, Resource, Result, Run,
};
use ebb_worker::ProviderFactory;
use serde_json::json;

#[derive(Clone, Debug)]
pub(crate) enum Trouble {
    /// Its delete fails.
    Fails(Reason),
    /// Its delete fails with an error of AWS that has this way out.
    Lasts(Remedy),
    /// Something uses it for so long after its delete has begun.
    UsedFor(Duration),
    /// AWS fails its first request, and never ends the next one.
    Relapses,
    /// The provider cannot address it, or cannot tell whether it is deleted.
    Skips(Code),
    /// The preflight check refuses it, unless the request passes this test.
    Refuses(Code, fn(&Run, &Resource) -> bool),
    Protected,
    CreatedAgain,
    Changed,
    /// The preflight check gets no answer.
    Unchecked,
    /// Its delete never ends.
    Hangs,
    /// The provider returns more than a run record can hold.
    Chatters,
    /// Its worker does not answer.
    Crashes,
}

/// Everything is by physical id.
#[derive(Default)]
pub(crate) struct Aws {
    pub(crate) existing: Mutex<BTreeSet<String>>,
    pub(crate) troubles: Mutex<BTreeMap<String, Trouble>>,
    /// The resources for which a provider was called.
    pub(crate) called: Mutex<BTreeSet<String>>,
    /// What CloudFormation answers, one after the other. It repeats the last answer.
    pub(crate) owners: Mutex<BTreeMap<String, Vec<Result<Standing, DeleteError>>>>,
    /// One entry for each question to CloudFormation.
    pub(crate) asked_for_owner: Mutex<Vec<String>>,
}

impl Aws {
    fn trouble(&self, resource: &Resource) -> Option<Trouble> {
        self.called.lock().unwrap().insert(resource.physical_id.clone());
        self.troubles.lock().unwrap().get(&resource.physical_id).cloned()
    }
}

#[async_trait]
impl Provider for Aws {
    async fn delete(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Progress, DeleteError> {
        let exists = self.existing.lock().unwrap().contains(&resource.physical_id);
        match self.trouble(resource) {
            Some(Trouble::Fails(reason)) => Err(DeleteError::fatal(reason, "it failed")),
            Some(Trouble::Lasts(remedy)) => {
                Err(DeleteError { remedy: Some(remedy), ..DeleteError::fatal(Reason::aws("No"), "no") })
            }
            Some(Trouble::UsedFor(time)) if ctx.clock.now() < ctx.started_at + time => {
                let kind =
                    ErrorKind::InUse { after: Duration::from_secs(60), give_up: Some(Duration::from_secs(600)), by: Vec::new() };
                Err(DeleteError { kind, ..DeleteError::fatal(Reason::aws("DependencyViolation"), "it is in use") })
            }
            Some(Trouble::Relapses) if ctx.callback_context.provider.is_none() => {
                let failed = Progress::in_progress_with(Duration::from_secs(1), "the vector store does not answer", json!(1));
                Ok(failed.after_error(Reason::aws("NotStabilized"), ctx.clock.now()))
            }
            Some(Trouble::Skips(code)) => Ok(Progress::skipped(code, "it was skipped")),
            Some(Trouble::Refuses(code, allows)) if !allows(ctx.run, resource) => Err(DeleteError::fatal(code, "it was refused")),
            Some(Trouble::Protected) => Err(DeleteError::fatal(Code::Protected, "it is protected")),
            Some(Trouble::Hangs | Trouble::Relapses) => Ok(Progress::in_progress(Duration::from_secs(60), "it is being deleted")),
            Some(Trouble::Chatters) => Ok(Progress::in_progress_with(Duration::ZERO, "more", json!("x".repeat(600)))),
            _ if !exists => Ok(Progress::AlreadyGone),
            _ => {
                ctx.fence.check().await?;
                self.existing.lock().unwrap().remove(&resource.physical_id);
                Ok(Progress::DELETED)
            }
        }
    }

    async fn current(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Current, DeleteError> {
        let trouble = self.trouble(resource);
        if !self.existing.lock().unwrap().contains(&resource.physical_id) {
            return Err(DeleteError { kind: ErrorKind::AlreadyGone, ..DeleteError::fatal(Reason::aws("NotFound"), "") });
        }
        Ok(match trouble {
            Some(Trouble::CreatedAgain) => Current::created(Some(ctx.deployed_at + Duration::from_hours(24))),
            Some(Trouble::Changed) => Current::setting([json!({"PolicyDocument": "another one"})]),
            _ => Current::default(),
        })
    }

    async fn standing(&self, _: &Resource, _: &Context<'_>) -> Result<Standing, DeleteError> {
        Ok(Standing::default())
    }

    async fn in_cloudformation(&self, resource: &Resource, _: &Context<'_>) -> Result<Standing, DeleteError> {
        self.asked_for_owner.lock().unwrap().push(resource.physical_id.clone());
        match self.owners.lock().unwrap().get_mut(&resource.physical_id) {
            Some(answers) if answers.len() > 1 => answers.remove(0),
            Some(answers) => answers[0].clone(),
            None => Ok(Standing::default()),
        }
    }

    async fn cloudformation_tree(&self, stack_id: &str, _: &Resource, _: &Context<'_>) -> Result<Standing, DeleteError> {
        self.asked_for_owner.lock().unwrap().push(stack_id.to_owned());
        self.owners.lock().unwrap().get(stack_id).map_or(Ok(Standing::default()), |answers| answers[0].clone())
    }

    async fn has_lasting_copies(&self, _: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(false)
    }

    async fn preflight(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Preflight, DeleteError> {
        match self.trouble(resource) {
            Some(Trouble::Refuses(reason, allows)) if !allows(ctx.run, resource) => {
                Ok(Preflight::Refuses { reason, message: "it is refused".into() })
            }
            Some(Trouble::Unchecked) => Err(DeleteError::fatal(Reason::aws("InternalFailure"), "no answer")),
            _ => Ok(Preflight::Clear),
        }
    }

    async fn protection(&self, resource: &Resource, _: &Context<'_>) -> Result<Option<String>, DeleteError> {
        Ok(matches!(self.trouble(resource), Some(Trouble::Protected)).then(|| "true".to_owned()))
    }

    async fn set_protection(
        &self,
        resource: &Resource,
        _: &Context<'_>,
        to: Option<&str>,
    ) -> Result<Option<Progress>, DeleteError> {
        let mut troubles = self.troubles.lock().unwrap();
        match to {
            Some(_) => troubles.insert(resource.physical_id.clone(), Trouble::Protected),
            None => troubles.remove(&resource.physical_id),
        };
        Ok(None)
    }
}

pub(crate) struct Providers(pub(crate) Arc<Aws>);

#[async_trait]
impl ProviderFactory for Providers {
    async fn provider(&self, _: &Run, _: &str, _: Arc<dyn Bucket>) -> Result<Arc<dyn Provider>> {
        Ok(self.0.clone())
    }
}
