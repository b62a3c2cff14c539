//! Makes sure that a command with `--retain-resource` either saves the data, or says that it has not. The request that saves also
//! records that a stack has stayed for the lock of another one.

use ebb_api::query::Question;
use ebb_engine::RunOutput;
use ebb_engine::stack_order::other_stacks::OtherStacks;
use ebb_model::request::saving::{Saving, plan_that_only_saves};
use ebb_model::{Request, RunResult};
use ebb_render::saving::SavingWords;

use super::progress::Voice;
use super::route::{Followed, Wait};
use super::steps::{Mode, Steps};
use crate::app::App;
use crate::ended::Ended;
use crate::executions::Execution;
use crate::screen::Screen;
use crate::{advice, problems};

impl Steps<'_> {
    /// Sets what the command says if it ends before the stack's teardown has started, or after that but without its answer.
    pub(super) fn note_unsaved(&self, request: &Request, has_started: bool) {
        let words = SavingWords { ebb: &advice::ebb(self.global), request };
        self.screen.unsaved(request.stack.as_str(), if has_started { words.not_known() } else { words.nothing_saved() });
    }

    /// With `--yes`, starts a teardown that deletes nothing, to save the data of a refused stack or to record its refusal.
    /// `--yes` has confirmed the request, so its data is saved although its plan has `ended` the command. A pipeline may not run
    /// `ebb save`, but it may start a teardown.
    ///
    /// A stack that stays while another one is locked gets that teardown also without data to save. It then needs attention, and the advice
    /// of this refusal, which knows of the lock, replaces that of its plans in the history.
    pub(super) async fn record_refusal(&self, request: &Request, ended: &mut Ended) {
        let is_confirmed = matches!(self.mode, Mode::Yes | Mode::Blind);
        let has_unsaved = !request.retain_resources.is_empty() && would_save(&ended.output);
        let has_met_lock = OtherStacks::named_in(request).has_met_lock(&ended.output);
        if !is_confirmed || !(has_unsaved || has_met_lock) {
            return;
        }
        let harmless = Request { plan: Some(plan_that_only_saves()), ..request.with_lock_wait(0) };
        match self.route.run(&harmless, Wait::UntilEnded, Voice::Silent, self.screen).await {
            Ok(Followed::Ended(recorded)) => self.add_recorded(request, &recorded, ended),
            Ok(Followed::Running(_)) => {}
            Err(error) => self.warn_of_failure(request, &error.to_string()),
        }
    }

    /// Adds to the command's own `refusal` what the teardown that has `recorded` it has saved. Warns if that teardown has failed.
    pub(super) fn add_recorded(&self, request: &Request, recorded: &Ended, refusal: &mut Ended) {
        refusal.output.saving = recorded.output.saving.clone().or(refusal.output.saving.take());
        if recorded.is(RunResult::Error) {
            self.warn_of_failure(request, &recorded.output.message);
        }
    }

    /// Warns that the teardown which only records a refusal has failed.
    fn warn_of_failure(&self, request: &Request, why: &str) {
        let stack = request.stack.as_str();
        let saves = if request.retain_resources.is_empty() { "" } else { " and saves its data" };
        self.screen.warn(format!("the request that records the refusal of {stack}{saves} has failed: {why}"));
    }
}

/// Says whether a teardown after this refused plan would save data that is not saved yet.
fn would_save(plan: &RunOutput) -> bool {
    match &plan.saving {
        Some(saving) => !saving.unsaved.is_empty() && !plan.refusal.is_some_and(|refusal| refusal.is_guardrail()),
        // The command itself has found that the stack waits for another one.
        None => matches!(plan.result, RunResult::ActiveImports | RunResult::LockHeld),
    }
}

/// Tells of another teardown at once, because the end of this one can come too late for a stop. Returns whether it has the answer.
pub(super) async fn warn_of_risks(execution: &Execution, app: &App, screen: &Screen) -> bool {
    let request = execution.teardown_request();
    if request.retain_resources.is_empty() {
        return true;
    }
    match app.ask::<Option<Saving>>(&Question::Saving { execution: execution.arn.clone() }).await {
        Ok(None) => return false,
        // Without another teardown to name, the printed stop would be for this one.
        Ok(Some(mut saving)) if saving.risks.iter().any(|risk| risk.lock_owner.is_some()) => {
            saving.risks.retain(|risk| risk.lock_owner.is_some());
            let words = SavingWords { ebb: &advice::ebb(&app.global), request: &request };
            problems::print_groups(&[words.at_risk(&saving.risks)], screen);
        }
        // The output has the same answer.
        Ok(Some(_)) | Err(_) => {}
    }
    true
}
