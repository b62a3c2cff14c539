//! What `ebb destroy` of several stacks checks before its first delete. Only the installation knows the logical IDs of a stack, and every
//! version refuses a dry run that names another one.

use ebb_core::request::is_resource_id;
use ebb_core::{Refusal, RequestOption, RunOutput, RunResult};
use serde_json::{Value, json};

use super::several::FirstPlans;
use super::stack_of;
use super::steps::Steps;
use crate::advice;
use crate::error::{Error, Result};

const IDS: [&str; 2] = [RequestOption::RetainResources.field(), RequestOption::ConfirmResources.field()];

impl Steps<'_> {
    pub(super) async fn refuse_slips(&self, requests: &[Value], first: &FirstPlans<'_>) -> Result<()> {
        for bare in self.global.bare_words.iter().filter(|bare| is_resource_id(&bare.word)) {
            for request in requests.iter().filter(|request| stack_of(request) != bare.word) {
                if self.has_resource(request, &bare.word).await? {
                    return Err(bare.refuse(&format!("it is a resource of {}", stack_of(request))));
                }
            }
        }
        let names_ids = |request: &&Value| requests.len() > 1 && IDS.iter().any(|field| request.get(field).is_some());
        for request in requests.iter().filter(names_ids).filter(|request| !first.accept(request)) {
            let ended = self.dry_run(request.clone()).await?.ended;
            if ended.is(RunResult::InvalidRequest) {
                let (stack, why) = (stack_of(request), advice::with_flags(&ended.read::<RunOutput>().message));
                return Err(Error::invalid(format!(
                    "nothing was changed: flags apply to every stack, so give the stack that needs them a command of its own. For {stack}: {why}"
                )));
            }
        }
        Ok(())
    }

    /// With any other result, the stack's teardown is refused before it looks at the ID.
    async fn has_resource(&self, request: &Value, id: &str) -> Result<bool> {
        let mut request = request.clone();
        if let Some(fields) = request.as_object_mut() {
            fields.retain(|field, _| !IDS.contains(&field.as_str()));
        }
        request[RequestOption::RetainResources] = json!([id]);
        let ended = self.dry_run(request).await?.ended;
        let has_several = ended.read::<RunOutput>().refusal == Some(Refusal::AmbiguousName);
        Ok(has_several || ended.is(RunResult::DryRun) || ended.is(RunResult::ActiveImports))
    }
}
