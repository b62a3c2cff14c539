//! The hints for one stack: those for the cause of its end, for its next inputs and for its choices.

use ebb_engine::RunOutput;
use ebb_engine::outcome::NextInput;
use ebb_model::cause::refusal::{Choice, Locked};
use ebb_model::request::label::ShortNames;
use ebb_model::request::saving::only_saves;
use ebb_model::request::short_id;
use ebb_model::{Refusal, Request, RequestOption, RunResult, StackKey, WarningKind, root_of, text};

use super::hint::{Action, Hint, Purpose};
use super::{outlasting_lock, with_lock_wait};
use crate::command::{Command, Ebb, Verb};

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
    pub(super) request: Request,
    pub(super) cause: Cause<'a>,
    pub(super) names: Option<&'a ShortNames>,
}

impl<'a> Ways<'a> {
    pub(super) fn new(ebb: &'a Ebb, request: &Request, cause: Cause<'a>) -> Self {
        let mut request = if cause.has_found_lock { with_lock_wait(request) } else { request.clone() };
        if let Some(region) = cause.region {
            request.region = Some(region.to_owned());
        }
        Ways { ebb, request, cause, names: cause.output.map(|output| &output.short_names) }
    }

    pub(super) fn after_output(ebb: &'a Ebb, request: &Request, output: &'a RunOutput) -> Self {
        Ways::new(ebb, request, Cause::from_output(output))
    }

    pub(super) fn destroy(&self, purpose: Purpose, request: &Request) -> Hint {
        Hint::for_stack(purpose, self.command(request), request).repeating(request)
    }

    /// Returns the teardown with the options of `input`. The terminal lists resources by their short names. Other commands are run
    /// later, when a name can mean another resource.
    fn command(&self, input: &Request) -> Command {
        let mut input = input.clone();
        for ids in [&mut input.retain_resources, &mut input.confirm_resources] {
            if self.ebb.in_terminal.is_some() && !ids.is_empty() {
                let names = Vec::from_iter(ids.iter().map(|id| self.short_name(id)));
                let list = names.join(",");
                // A word that is too long to display would cost the whole command.
                *ids = if text::display(&list) == list { vec![list] } else { names };
            }
        }
        Verb::Destroy.with_options(&input)
    }

    fn short_name(&self, id: &str) -> String {
        self.names.map_or_else(|| id.to_owned(), |names| names.in_flag(&self.request.stack, id))
    }

    /// Says whether `input` names more resources in `retainResources` than the request does.
    pub(super) fn retains_more(&self, input: &Request) -> bool {
        input.retain_resources.len() > self.request.retain_resources.len()
    }

    /// Returns the resources that `confirming` confirms, and `retaining` does not retain. No request may do both. A person can
    /// have typed a short name.
    fn still_confirmed(&self, retaining: &Request, confirming: &Request) -> Vec<String> {
        let name = |id: &str| self.short_name(short_id(&self.request.stack, id));
        let retained = Vec::from_iter(retaining.retain_resources.iter().map(|id| name(id)));
        confirming.confirm_resources.iter().filter(|id| !retained.contains(&name(id))).cloned().collect()
    }

    pub(super) fn for_choices<'c>(&self, choices: impl IntoIterator<Item = &'c Choice>) -> Vec<Hint> {
        choices.into_iter().map(|choice| self.for_choice(choice)).collect()
    }

    /// Returns the teardown with the choice applied to the request. It no longer confirms what it retains.
    fn for_choice(&self, choice: &Choice) -> Hint {
        let mut changed = self.request.with_choice(choice);
        changed.confirm_resources = self.still_confirmed(&changed, &changed);
        let hint = Hint::for_stack(Purpose::Given(choice.effect.clone()), self.command(&changed), &changed);
        // A choice that sets the option says so itself.
        if choice.set.contains_key(RequestOption::DeleteRetained.field()) { hint } else { hint.repeating(&changed) }
    }

    /// Returns a teardown for each input, those that give up least first. The place is the request's: a next input names bucket
    /// and prefix also if they are the app's defaults.
    pub(super) fn for_next_inputs(&self, mut inputs: Vec<(Purpose, Request)>) -> Vec<Hint> {
        inputs.sort_by_key(|(_, input)| what_lasts(input));
        inputs.into_iter().map(|(purpose, input)| self.for_next_input(purpose, &input)).collect()
    }

    /// Returns the teardown for a next input, with the options that the person has typed and that no next input has.
    fn for_next_input(&self, purpose: Purpose, input: &Request) -> Hint {
        let command = if self.cause.has_found_lock { self.command(&with_lock_wait(input)) } else { self.command(input) };
        // No next input has these options. The command repeats them for the person who typed them.
        let mut typed = Request::default();
        // The request has said nothing of another stack, such as a nested one that no parent lists.
        if input.stack == self.request.stack {
            typed.options.delete_retained = self.request.options.delete_retained && !input.options.delete_retained;
            if input.confirm_resources.is_empty() {
                typed.confirm_resources = self.still_confirmed(input, &self.request);
            }
        }
        if self.cause.result == RunResult::DryRun {
            typed.goes_with.clone_from(&self.request.goes_with);
        }
        let command = command.options(RequestOption::ALL, &typed);
        Hint::for_stack(purpose, command, &self.request.for_stack(&input.stack)).repeating(&typed)
    }

    /// Returns the hints for the cause: to wait for a lock, and to remove the cause or else to start again. There are none if the
    /// stack stays for the lock of another one.
    pub(super) fn for_cause(&self) -> Vec<Hint> {
        if self.stays_for_other_lock() {
            return Vec::new();
        }
        self.wait().into_iter().chain(self.allow()).chain(self.remedy().or_else(|| self.again())).collect()
    }

    /// Says whether the lock that has stopped this stack is that of another root stack. Alone, a stack that stays for the lock of
    /// another one would not wait for it. That stack's result has the commands.
    pub(super) fn stays_for_other_lock(&self) -> bool {
        self.cause.locked.is_some_and(|locked| root_of(&locked.stack) != root_of(&self.request.stack))
    }

    /// Returns the teardown that waits for the lock, or `ebb list` if the stack was chosen for its age. Returns `None` unless the
    /// result is `LockHeld`.
    fn wait(&self) -> Option<Hint> {
        if self.cause.result != RunResult::LockHeld {
            return None;
        }
        if self.request.context.is_chosen_for_age {
            return self.at_home(Purpose::CheckWhetherDue, Verb::List, &self.request.stack);
        }
        let purpose = if self.cause.refusal.is_some() { Purpose::WaitForLock } else { Purpose::WaitIfLocked };
        Some(self.destroy(purpose, &outlasting_lock(&self.request)))
    }

    /// The command that deals with the cause, and tears nothing down.
    pub(super) fn remedy(&self) -> Option<Hint> {
        let locked_stack = self.cause.locked.map_or(&self.request.stack, |locked| &locked.stack);
        match (self.cause.refusal, self.cause.result) {
            // `unlock` refuses the valid lock of a teardown.
            (Some(Refusal::LockedByTeardown), _) => self.watch(),
            (Some(Refusal::LockedByOther | Refusal::FirstDeployment), _) => {
                self.at_home(Purpose::Unlock, Verb::Unlock, locked_stack)
            }
            // The command has seen the lock only in a dry run, which does not tell what kind of holder it has.
            (None, _) if self.cause.locked.is_some() => self.at_home(Purpose::Unlock, Verb::Unlock, locked_stack),
            (Some(Refusal::InCloudFormation), _) => self.orphan(),
            (Some(Refusal::Kept), _) if self.cause.output.is_some_and(|output| output.is_keep_misnamed) => None,
            (Some(Refusal::Kept), _) => self.at_home(Purpose::Release, Verb::Release, root_of(&self.request.stack)),
            (_, RunResult::LockError) => self.at_home(Purpose::UnlockIfAdvised, Verb::Unlock, locked_stack),
            _ => None,
        }
    }

    /// The same request again, where that can end differently.
    fn again(&self) -> Option<Hint> {
        let has_next_inputs = self.cause.output.is_some_and(|output| !output.next_inputs.is_empty());
        let purpose = match (self.cause.refusal, self.cause.result) {
            (Some(Refusal::DeployedAgain), _) if self.request.context.is_chosen_for_age => return None,
            // Its command may have named other stacks, of which the request does not know.
            (Some(Refusal::PlanNotValid), _) if only_saves(self.request.plan.as_deref()) => return None,
            (Some(refusal), _) if needs_new_plan(refusal) => Purpose::DestroyAsItIs,
            (Some(Refusal::Paused), _) => Purpose::StartAfterPause,
            _ if has_next_inputs || self.request.dry_run => return None,
            (_, RunResult::Interrupted) => Purpose::ContinueAfterRelease,
            _ => return None,
        };
        Some(self.destroy(purpose, &self.request))
    }

    /// Returns the hints that let Ebb's parameters allow the request.
    pub(super) fn allow(&self) -> Vec<Hint> {
        let mut hints = Vec::new();
        // A sender's profile is signed in to another account than Ebb's.
        let allowing = self.cause.output.and_then(|output| output.allowing.as_deref());
        let Some(allowing) = allowing.filter(|_| self.ebb.app_account.is_none()) else { return hints };
        hints.push(Hint::new(Purpose::Allow, Action::Configure(allowing.settings())));
        if let Some(settings) = allowing.settings_with_retained() {
            hints.push(Hint::new(Purpose::AllowRetained, Action::Configure(settings)));
        }
        hints
    }

    /// Returns the hint that leaves the stack to CloudFormation, or `None` if the output lacks the states, the account or the region.
    fn orphan(&self) -> Option<Hint> {
        let output = self.cause.output?;
        let states = output.states_to_orphan.as_deref()?.clone();
        let account = output.account.clone()?;
        let key = StackKey::new(&states.prefix, &self.request.stack, output.region.as_deref()?);
        Some(Hint::new(Purpose::LeaveToCloudFormation, Action::Orphan { states, key, account }))
    }

    /// Returns the hint to run `verb` for `stack`, or `None` for a reader in another account. From there, only plan and destroy
    /// work.
    fn at_home(&self, purpose: Purpose, verb: Verb, stack: &str) -> Option<Hint> {
        if self.ebb.app_account.is_some() {
            return None;
        }
        Some(Hint::for_stack(purpose, verb.alone(), &self.request.for_stack(stack)))
    }

    /// Returns the hint to follow the teardown that holds the lock, or `None` if that is not known or the reader is in another
    /// account. By the stack's name, `watch` would show the refusal itself once the holder has ended.
    fn watch(&self) -> Option<Hint> {
        let name = self.cause.locked.map_or(Some(&self.request.stack), |locked| locked.teardown.as_ref())?;
        self.ebb.app_account.is_none().then(|| Hint::new(Purpose::FollowHolder, Action::Watch(name.clone())))
    }
}

/// Returns the request of each next input, with its effect as the purpose.
pub(super) fn with_purposes<'a>(inputs: impl IntoIterator<Item = &'a NextInput>) -> Vec<(Purpose, Request)> {
    inputs.into_iter().map(|next| (Purpose::Given(next.effect.clone()), next.request())).collect()
}

/// Whether only the plan was in the way. That includes a request that only saves, because its plan does not exist.
pub(super) fn needs_new_plan(refusal: Refusal) -> bool {
    matches!(refusal, Refusal::PlanNotValid | Refusal::BeyondPlan | Refusal::DeployedAgain)
}

/// How much of an input cannot be taken back: the resources that it gives up, then its options that delete more. A program follows
/// the first input that ends the stack. A person can repair something, so a retry comes first for them.
fn what_lasts(input: &Request) -> (usize, usize) {
    let options = input.options.in_use().into_iter().filter(|option| *option != RequestOption::SkipGuarded);
    (input.retain_resources.len(), options.count())
}
