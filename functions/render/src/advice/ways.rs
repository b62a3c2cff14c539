//! The commands for one stack: those for the cause of its end, for its next inputs and for its choices.

use ebb_engine::RunOutput;
use ebb_engine::outcome::NextInput;
use ebb_model::cause::refusal::{Choice, Locked};
use ebb_model::request::flags::without_hint;
use ebb_model::request::label::ShortNames;
use ebb_model::request::saving::only_saves;
use ebb_model::request::{RequestJson, short_id};
use ebb_model::{Refusal, RequestOption, RunResult, StackKey, WarningKind, root_of, text};
use serde_json::{Value, json};

use super::{STILL_DUE, outlasting_lock, with_lock_wait, with_retained};
use crate::command::{Command, Ebb, NextCommand, Verb};

pub(super) const TO_UNLOCK: &str = "To remove the lock, if its holder does not run any more";
pub(super) const TO_RELEASE: &str = "To release it";

/// Why a stack is still there.
#[derive(Clone, Copy, Default)]
pub(super) struct Cause<'a> {
    pub(super) result: RunResult,
    pub(super) refusal: Option<Refusal>,
    pub(super) locked: Option<&'a Locked>,
    /// The stack is locked, although that has not ended the run.
    pub(super) has_found_lock: bool,
    pub(super) region: Option<&'a str>,
    /// It has the details, if the screen knows them.
    pub(super) output: Option<&'a RunOutput>,
}

impl<'a> Cause<'a> {
    pub(super) fn from_output(output: &'a RunOutput) -> Self {
        Cause {
            result: output.result,
            refusal: output.refusal,
            locked: output.locked.as_deref(),
            has_found_lock: output.warning_kinds.contains_key(&WarningKind::Locked),
            region: output.region.as_deref(),
            output: Some(output),
        }
    }

    /// Whether one command for all stacks can succeed once their locks are free. A keep, for example, would refuse it again.
    pub(super) fn can_end_with_locks(&self) -> bool {
        matches!(self.result, RunResult::LockHeld | RunResult::ActiveImports | RunResult::Interrupted)
            || self.refusal.is_some_and(needs_new_plan)
    }
}

pub(super) struct Ways<'a> {
    pub(super) ebb: &'a Ebb,
    /// It has the stack's region if that is known, and waits if the stack is locked.
    pub(super) request: RequestJson,
    pub(super) cause: Cause<'a>,
    pub(super) names: Option<&'a ShortNames>,
}

impl<'a> Ways<'a> {
    pub(super) fn new(ebb: &'a Ebb, request: &RequestJson, cause: Cause<'a>) -> Self {
        let mut request = if cause.has_found_lock { with_lock_wait(request) } else { request.clone() };
        if cause.region.is_some() {
            request = request.with_region(cause.region);
        }
        Ways { ebb, request, cause, names: cause.output.map(|output| &output.short_names) }
    }

    pub(super) fn after_output(ebb: &'a Ebb, request: &RequestJson, output: &'a RunOutput) -> Self {
        Ways::new(ebb, request, Cause::from_output(output))
    }

    pub(super) fn destroy(&self, effect: &str, request: &RequestJson) -> Option<NextCommand> {
        self.ebb.advise(effect, self.command(request), request.json())
    }

    /// The terminal lists resources by their short names. Other commands are run later, when a name can mean another resource.
    fn command(&self, input: &RequestJson) -> Command {
        let mut input = input.clone();
        for option in [RequestOption::RetainResources, RequestOption::ConfirmResources] {
            let names = Vec::from_iter(input.list(option).into_iter().map(|id| self.short_name(id)));
            let list = names.join(",");
            if self.ebb.in_terminal.is_some() && !names.is_empty() {
                // A word that is too long to display would cost the whole command.
                input = input.with(option, if text::display(&list) == list { json!(list) } else { json!(names) });
            }
        }
        Verb::Destroy.with_options(input.json())
    }

    fn short_name(&self, id: &str) -> String {
        self.names.map_or_else(|| id.to_owned(), |names| names.in_flag(self.request.stack(), id))
    }

    pub(super) fn retains_more(&self, input: &Value) -> bool {
        let option = RequestOption::RetainResources;
        RequestJson::from(input).list(option).len() > self.request.list(option).len()
    }

    /// What `confirming` confirms, and `retaining` does not retain. No request may do both. A person can have typed a short name.
    fn still_confirmed(&self, retaining: &RequestJson, confirming: &RequestJson) -> Value {
        let name = |id: &str| self.short_name(short_id(self.request.stack(), id));
        let retained = Vec::from_iter(retaining.list(RequestOption::RetainResources).into_iter().map(name));
        confirming.list(RequestOption::ConfirmResources).into_iter().filter(|id| !retained.contains(&name(id))).collect()
    }

    pub(super) fn for_choices<'c>(&self, choices: impl IntoIterator<Item = &'c Choice>) -> Vec<NextCommand> {
        choices.into_iter().filter_map(|choice| self.for_choice(choice)).collect()
    }

    fn for_choice(&self, choice: &Choice) -> Option<NextCommand> {
        let mut changed = self.request.clone();
        for (field, value) in &choice.set {
            changed = changed.with_field(field, value.clone());
        }
        let changed = changed.with(RequestOption::ConfirmResources, self.still_confirmed(&changed, &changed));
        // A choice that sets the option says so itself.
        let is_told = choice.set.contains_key(RequestOption::DeleteRetained.field());
        self.destroy(&if is_told { choice.effect.clone() } else { with_retained(&choice.effect, &changed) }, &changed)
    }

    /// The place is the request's: a next input names bucket and prefix also if they are the app's defaults.
    pub(super) fn for_next_inputs<'i>(&self, inputs: impl IntoIterator<Item = &'i NextInput>) -> Vec<NextCommand> {
        let mut inputs = Vec::from_iter(inputs.into_iter().map(|next| (next.effect.as_str(), RequestJson::from(&next.input))));
        inputs.sort_by_key(|(_, input)| what_lasts(input));
        inputs.iter().filter_map(|(effect, input)| self.for_next_input(effect, input)).collect()
    }

    fn for_next_input(&self, effect: &str, input: &RequestJson) -> Option<NextCommand> {
        let mut command = if self.cause.has_found_lock { self.command(&with_lock_wait(input)) } else { self.command(input) };
        let mut effect = effect.to_owned();
        let lacks_retained = self.request.is_on(RequestOption::DeleteRetained) && !input.is_on(RequestOption::DeleteRetained);
        // The request has said nothing of another stack, such as a nested one that no parent lists.
        let is_of_stack = input.stack() == self.request.stack();
        if lacks_retained && is_of_stack {
            effect = with_retained(without_hint(&effect, NextInput::WITHOUT_RETAINED), &self.request);
            command = command.option(RequestOption::DeleteRetained, &true.into());
        }
        // No next input has these two. The command repeats them for the person who typed them.
        if is_of_stack && !input.has(RequestOption::ConfirmResources) {
            command = command.option(RequestOption::ConfirmResources, &self.still_confirmed(input, &self.request));
        }
        if self.cause.result == RunResult::DryRun {
            command = command.option(RequestOption::GoesWith, self.request.get(RequestOption::GoesWith));
        }
        self.ebb.advise(&effect, command, self.request.with_stack(input.stack()).json())
    }

    pub(super) fn for_cause(&self) -> Vec<NextCommand> {
        if self.stays_for_other_lock() {
            return Vec::new();
        }
        self.wait().into_iter().chain(self.remedy().or_else(|| self.again())).collect()
    }

    /// Alone, a stack that stays for the lock of another one would not wait for it. That stack's result has the commands.
    pub(super) fn stays_for_other_lock(&self) -> bool {
        self.cause.locked.is_some_and(|locked| root_of(&locked.stack) != root_of(self.request.stack()))
    }

    fn wait(&self) -> Option<NextCommand> {
        if self.cause.result != RunResult::LockHeld {
            return None;
        }
        if self.request.context().is_chosen_for_age {
            return self.at_home(STILL_DUE, Verb::List, self.request.stack());
        }
        let effect =
            if self.cause.refusal.is_some() { "To wait for the lock" } else { "To start again, and wait if it is locked" };
        self.destroy(&with_retained(effect, &self.request), &outlasting_lock(&self.request))
    }

    /// The command that deals with the cause, and tears nothing down.
    pub(super) fn remedy(&self) -> Option<NextCommand> {
        let locked_stack = self.cause.locked.map_or(self.request.stack(), |locked| locked.stack.as_str());
        match (self.cause.refusal, self.cause.result) {
            // `unlock` refuses the valid lock of a teardown.
            (Some(Refusal::LockedByTeardown), _) => self.watch(),
            (Some(Refusal::LockedByOther | Refusal::FirstDeployment), _) => self.at_home(TO_UNLOCK, Verb::Unlock, locked_stack),
            // The command has seen the lock only in a dry run, which does not tell what kind of holder it has.
            (None, _) if self.cause.locked.is_some() => self.at_home(TO_UNLOCK, Verb::Unlock, locked_stack),
            (Some(Refusal::InCloudFormation), _) => self.orphan(),
            (Some(Refusal::AllowStacks), _) => self.allow(),
            (Some(Refusal::Kept), _) if self.cause.output.is_some_and(|output| output.is_keep_misnamed) => None,
            (Some(Refusal::Kept), _) => self.at_home(TO_RELEASE, Verb::Release, root_of(self.request.stack())),
            (_, RunResult::LockError) => {
                self.at_home("To remove the lock, if the message advises that", Verb::Unlock, locked_stack)
            }
            _ => None,
        }
    }

    /// The same request again, where that can end differently.
    fn again(&self) -> Option<NextCommand> {
        let has_next_inputs = self.cause.output.is_some_and(|output| !output.next_inputs.is_empty());
        let effect = match (self.cause.refusal, self.cause.result) {
            (Some(Refusal::DeployedAgain), _) if self.request.context().is_chosen_for_age => return None,
            // Its command may have named other stacks, of which the request does not know.
            (Some(Refusal::PlanNotValid), _) if only_saves(self.request.plan()) => return None,
            (Some(refusal), _) if needs_new_plan(refusal) => "To tear it down as it is now",
            (Some(Refusal::Paused), _) => "To start again after the pause",
            _ if has_next_inputs || self.request.is_dry_run() => return None,
            (_, RunResult::Interrupted) => "To continue, once the lock is released",
            _ => return None,
        };
        self.destroy(&with_retained(effect, &self.request), &self.request)
    }

    fn allow(&self) -> Option<NextCommand> {
        let command = self.ebb.configure(&[format!("AllowStacks={}", self.cause.output?.allow_stacks.as_ref()?)]);
        let effect = "To allow the stack, as Ebb's administrator (with the CDK construct, set guardrails.allowStacks)".to_owned();
        // A sender's profile is signed in to another account than Ebb's.
        self.ebb.app_account.is_none().then_some(NextCommand { effect, command })
    }

    fn orphan(&self) -> Option<NextCommand> {
        let output = self.cause.output?;
        let states = output.states_to_orphan.as_deref()?;
        let account = output.account.as_deref()?;
        let key = StackKey::new(&states.prefix, self.request.stack(), output.region.as_deref()?);
        let command = self.ebb.cdkd_state_orphan(&states.stacks, &states.bucket, &key, account)?;
        let effect = "To leave the whole stack to CloudFormation, and remove only cdkd's state";
        Some(NextCommand { effect: format!("{effect}{}", self.ebb.signed_in_to(account)), command })
    }

    /// From another account, only plan and destroy work.
    fn at_home(&self, effect: &str, verb: Verb, stack: &str) -> Option<NextCommand> {
        if self.ebb.app_account.is_some() {
            return None;
        }
        self.ebb.advise(effect, verb.alone(), self.request.with_stack(stack).json())
    }

    /// By the stack's name, `watch` would show the refusal itself once the holder has ended.
    fn watch(&self) -> Option<NextCommand> {
        let name = self.cause.locked.map_or(Some(self.request.stack()), |locked| locked.teardown.as_deref())?;
        let effect = "To follow the teardown that holds it".to_owned();
        self.ebb.app_account.is_none().then(|| NextCommand { effect, command: self.ebb.write(Verb::Watch.with_name(name)) })
    }
}

/// Whether only the plan was in the way. That includes a request that only saves, because its plan does not exist.
pub(super) fn needs_new_plan(refusal: Refusal) -> bool {
    matches!(refusal, Refusal::PlanNotValid | Refusal::BeyondPlan | Refusal::DeployedAgain)
}

/// How much of an input cannot be taken back: the resources that it gives up, then its options that delete more. A program follows
/// the first input that ends the stack. A person can repair something, so a retry comes first for them.
fn what_lasts(input: &RequestJson) -> (usize, usize) {
    let fields = input.json().as_object().into_iter().flatten();
    let options = fields.filter(|(name, value)| **value == true && *name != RequestOption::SkipGuarded.field());
    (input.list(RequestOption::RetainResources).len(), options.count())
}
