//! Makes sure that a command with `--retain-resource` either saves the data, or says that it has not.

use ebb_core::request::saving::{Saving, plan_that_only_saves};
use ebb_core::tell::client::Question;
use ebb_core::tell::view::SavingWords;
use ebb_core::{RequestOption, RunOutput, RunResult};
use serde_json::Value;

use super::progress::Voice;
use super::route::{Followed, Wait};
use super::stack_of;
use super::steps::{Mode, Steps};
use crate::app::App;
use crate::ended::Ended;
use crate::executions::Execution;
use crate::screen::Screen;
use crate::{advice, problems};

impl Steps<'_> {
    /// Sets what the command says if it ends before the stack's teardown has started, or after that but without its answer.
    pub(super) fn note_unsaved(&self, request: &Value, has_started: bool) {
        let words = SavingWords { ebb: &advice::ebb(self.global), request };
        self.screen.unsaved(stack_of(request), if has_started { words.not_known() } else { words.nothing_saved() });
    }

    /// `--yes` has confirmed the request, so its data is saved although its plan has `ended` the command. A pipeline may not run
    /// `ebb retain`, but it may start a teardown.
    pub(super) async fn save_after_plan(&self, request: &Value, ended: &mut Ended) {
        let is_confirmed = matches!(self.mode, Mode::Yes | Mode::Blind);
        if !is_confirmed || request[RequestOption::RetainResources].is_null() || !would_save(&ended.read()) {
            return;
        }
        let mut harmless = request.clone();
        harmless["plan"] = plan_that_only_saves().into();
        harmless[RequestOption::LockWait] = 0.into();
        match self.route.run(&harmless, Wait::UntilEnded, Voice::Silent, self.screen).await {
            Ok(Followed::Ended(saved)) => crate::request::set(&mut ended.json, "saving", &saved.json["saving"]),
            Ok(Followed::Running(_)) => {}
            Err(error) => self.screen.warn(format!("the request that saves the data has failed: {error}")),
        }
    }
}

fn would_save(plan: &RunOutput) -> bool {
    match &plan.saving {
        Some(saving) => !saving.unsaved.is_empty() && !plan.refusal.is_some_and(|refusal| refusal.is_guardrail()),
        // The command itself has found that the stack waits for another one.
        None => matches!(plan.result, RunResult::ActiveImports | RunResult::LockHeld),
    }
}

/// Tells of another teardown at once, because the end of this one can come too late for a stop. Returns whether it has the answer.
pub(super) async fn warn_of_risks(execution: &Execution, app: &App, screen: &Screen) -> bool {
    if execution.request[RequestOption::RetainResources].is_null() {
        return true;
    }
    match app.ask::<Option<Saving>>(&Question::Saving { execution: execution.arn.clone() }).await {
        Ok(None) => return false,
        // Without another teardown to name, the printed stop would be for this one.
        Ok(Some(mut saving)) if saving.risks.iter().any(|risk| risk.lock_owner.is_some()) => {
            saving.risks.retain(|risk| risk.lock_owner.is_some());
            let words = SavingWords { ebb: &advice::ebb(&app.global), request: &execution.request };
            problems::print_groups(&[words.at_risk(&saving.risks)], screen);
        }
        // The output has the same answer.
        Ok(Some(_)) | Err(_) => {}
    }
    true
}
