//! What `ebb destroy` of several stacks checks before its first delete. Only the installation knows the logical IDs of a stack, and every
//! version refuses a dry run that names another one.

use ebb_model::request::is_resource_id;
use ebb_model::{Refusal, Request, RunResult};

use super::several::FirstPlans;
use super::steps::Steps;
use crate::advice;
use crate::error::{Error, Result};

impl Steps<'_> {
    /// Fails if a word after a list flag is a resource and no stack, or if the IDs in the flags do not fit every stack.
    pub(super) async fn refuse_slips(&self, requests: &[Request], first: &FirstPlans<'_>) -> Result<()> {
        for bare in self.global.bare_words.iter().filter(|bare| is_resource_id(&bare.word)) {
            for request in requests.iter().filter(|request| request.stack.as_str() != bare.word) {
                if self.has_resource(request, &bare.word).await? {
                    return Err(bare.refuse(&format!("it is a resource of {}", request.stack.as_str())));
                }
            }
        }
        let names_ids = |request: &&Request| {
            requests.len() > 1 && !(request.retain_resources.is_empty() && request.confirm_resources.is_empty())
        };
        for request in requests.iter().filter(names_ids).filter(|request| !first.accept(request)) {
            let ended = self.dry_run(request.clone()).await?.ended;
            if ended.is(RunResult::InvalidRequest) {
                let (stack, why) = (request.stack.as_str(), advice::with_flags(&ended.output.message));
                return Err(Error::invalid(format!(
                    "nothing was changed: flags apply to every stack, so give the stack that needs them a command of its own. For {stack}: {why}"
                )));
            }
        }
        Ok(())
    }

    /// Says whether a dry run that retains `id` finds such a resource in the stack. With any other result, the stack's teardown
    /// is refused before it looks at the ID.
    async fn has_resource(&self, request: &Request, id: &str) -> Result<bool> {
        let request = Request { retain_resources: vec![id.to_owned()], confirm_resources: Vec::new(), ..request.clone() };
        let ended = self.dry_run(request).await?.ended;
        let has_several = ended.output.refusal == Some(Refusal::AmbiguousName);
        Ok(has_several || ended.is(RunResult::DryRun) || ended.is(RunResult::ActiveImports))
    }
}
