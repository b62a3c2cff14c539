//! What `ebb destroy` of several stacks checks before its first delete. Only the installation knows the logical IDs of a stack, and every
//! version refuses a dry run that names another one.

use ebb_engine::RunOutput;
use ebb_model::request::{RequestJson, is_resource_id};
use ebb_model::{Refusal, RequestOption, RunResult};

use super::several::FirstPlans;
use super::steps::Steps;
use crate::advice;
use crate::error::{Error, Result};

const IDS: [RequestOption; 2] = [RequestOption::RetainResources, RequestOption::ConfirmResources];

impl Steps<'_> {
    pub(super) async fn refuse_slips(&self, requests: &[RequestJson], first: &FirstPlans<'_>) -> Result<()> {
        for bare in self.global.bare_words.iter().filter(|bare| is_resource_id(&bare.word)) {
            for request in requests.iter().filter(|request| request.stack() != bare.word) {
                if self.has_resource(request, &bare.word).await? {
                    return Err(bare.refuse(&format!("it is a resource of {}", request.stack())));
                }
            }
        }
        let names_ids = |request: &&RequestJson| requests.len() > 1 && IDS.iter().any(|option| request.has(*option));
        for request in requests.iter().filter(names_ids).filter(|request| !first.accept(request)) {
            let ended = self.dry_run(request.clone()).await?.ended;
            if ended.is(RunResult::InvalidRequest) {
                let (stack, why) = (request.stack(), advice::with_flags(&ended.read::<RunOutput>().message));
                return Err(Error::invalid(format!(
                    "nothing was changed: flags apply to every stack, so give the stack that needs them a command of its own. For {stack}: {why}"
                )));
            }
        }
        Ok(())
    }

    /// With any other result, the stack's teardown is refused before it looks at the ID.
    async fn has_resource(&self, request: &RequestJson, id: &str) -> Result<bool> {
        let request = request.without(RequestOption::ConfirmResources).with(RequestOption::RetainResources, vec![id]);
        let ended = self.dry_run(request).await?.ended;
        let has_several = ended.read::<RunOutput>().refusal == Some(Refusal::AmbiguousName);
        Ok(has_several || ended.is(RunResult::DryRun) || ended.is(RunResult::ActiveImports))
    }
}
