//! The commands that can follow a teardown or its dry run.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::base::json::items;
use crate::base::refusal::{Choice, Locked, UsedBy, User};
use crate::base::text;
use crate::base::warning::WarningKind;
use crate::request::command::{Command, Ebb, InTerminal, NextCommand, Verb, option_flags, without_hint};
use crate::request::label::ShortNames;
use crate::request::notes::Notes;
use crate::request::saving::only_saves;
use crate::request::{is_of_leftovers, one_of_several, other_locks, short_id};
use crate::teardown::beside_locks;
use crate::teardown::output::NextInput;
use crate::{Refusal, RequestOption, Run, RunOutput, RunResult, StackKey, StackRef, is_stack_name, root_of};

/// As long as cdkd's lock lasts without a renewal, in seconds.
const LOCK_WAIT: u64 = 1800;
#[doc(hidden)]
pub const STILL_DUE: &str = "To see whether it is still due, once the lock is gone";
const ALL: &str = "To tear all of them down, also if they use each other";

/// The request for a reader of a mail or a report. It lacks what no next input has: only who has decided that repeats it.
/// But a delete of leftovers would do nothing without `deleteRetained`, so it has that.
pub fn for_others(request: &Value) -> Value {
    let is_of_leftovers = is_of_leftovers(request);
    let mut request = request.as_object().cloned().unwrap_or_default();
    request.retain(|field, _| match RequestOption::of_field(field) {
        Some(RequestOption::ConfirmResources | RequestOption::GoesWith) => false,
        Some(RequestOption::DeleteRetained) => is_of_leftovers,
        _ => true,
    });
    request.into()
}

/// The label of a command that repeats `request`.
#[doc(hidden)]
pub fn with_retained(effect: &str, request: &Value) -> String {
    let more =
        if request[RequestOption::DeleteRetained] == true { " (this also deletes what a DeletionPolicy retains)" } else { "" };
    format!("{effect}{more}")
}

/// The `request` for a command that follows `output`. If that has found the stack locked, the command waits, or the lock would
/// refuse it.
#[doc(hidden)]
pub fn waiting_for_lock(request: &Value, output: &RunOutput) -> Value {
    if has_found_lock(output) { with_lock_wait(request) } else { request.clone() }
}

/// A wait that the person has typed stays.
#[doc(hidden)]
pub fn with_lock_wait(request: &Value) -> Value {
    let mut request = request.clone();
    if request.is_object() && request[RequestOption::LockWait].as_u64().unwrap_or(0) == 0 {
        request[RequestOption::LockWait] = LOCK_WAIT.into();
    }
    request
}

/// After a lock has refused the `request`, a short wait has already been too short.
#[doc(hidden)]
pub fn outlasting_lock(request: &Value) -> Value {
    let mut request = request.clone();
    request[RequestOption::LockWait] = request[RequestOption::LockWait].as_u64().unwrap_or(0).max(LOCK_WAIT).into();
    request
}

/// Whether only the plan was in the way. That includes a request that only saves, because its plan does not exist.
#[doc(hidden)]
pub fn needs_new_plan(refusal: Refusal) -> bool {
    matches!(refusal, Refusal::PlanNotValid | Refusal::BeyondPlan | Refusal::DeployedAgain)
}

fn has_found_lock(output: &RunOutput) -> bool {
    output.warning_kinds.contains_key(&WarningKind::Locked)
}

/// [`for_others`] of the request that a run was made of.
pub fn request_of(run: &Run) -> Value {
    let mut request = json!({
        "stack": run.stack, "region": run.region, "bucket": run.bucket, "prefix": run.prefix, "target": run.target,
        RequestOption::RetainResources.field(): run.retain_resources,
    });
    run.options.given().for_each(|(name, value)| request[name] = value);
    for_others(&request)
}

/// Whether a teardown of this stack alone may be advised. It would not wait for the locks of the other stacks of its command.
pub(crate) fn may_advise_alone(request: &Value, output: &RunOutput) -> bool {
    !beside_locks::matter(request, output) && !one_of_several::is_noted(request)
}

/// What can follow a teardown or a dry run that had this `request`, the most likely first.
pub fn after(ebb: &Ebb, request: &Value, output: &RunOutput) -> Vec<NextCommand> {
    let Some(ways) = Ways::new(ebb, request, output) else { return Vec::new() };
    if let Some(commands) = ways.among_other_stacks(output) {
        return commands;
    }
    let mut commands = ways.of_next_inputs(output.next_inputs.iter().collect(), output);
    commands.extend(ways.of_cause(output).into_iter().flatten());
    let mut for_users = Vec::from_iter(output.used_by.iter().flat_map(|used_by| ways.for_users(used_by)));
    // A stack that only has an equal name may have nothing to do with this one, so its teardown comes last.
    let is_unsure = |used_by: &UsedBy| used_by.together.is_empty() && used_by.stacks.iter().any(|user| user.by_name);
    if !output.used_by.as_deref().is_some_and(is_unsure) {
        commands.splice(0..0, std::mem::take(&mut for_users));
    }
    commands.extend(output.choices.iter().filter_map(|choice| ways.of_choice(choice)));
    commands.append(&mut for_users);
    commands
}

/// The commands below a refusal: the usual one first, and those that leave something in AWS for good last.
pub(crate) fn after_refusal(ebb: &Ebb, request: &Value, output: &RunOutput) -> Vec<NextCommand> {
    let Some(ways) = Ways::new(ebb, request, output) else { return Vec::new() };
    if let Some(commands) = ways.among_other_stacks(output) {
        return commands;
    }
    let mut commands = Vec::new();
    if let Some(used_by) = output.used_by.as_deref() {
        commands = ways.for_all_at_once(used_by).map_or_else(|| ways.for_users(used_by), |all| vec![all]);
        // These stacks may all be strangers. Then no way is the usual one, and the first must not harm them.
        if used_by.together.is_empty() && used_by.stacks.iter().all(|user| user.by_name) {
            return output.choices.iter().filter_map(|choice| ways.of_choice(choice)).chain(commands).collect();
        }
    }
    commands.extend(ways.of_cause(output).into_iter().flatten());
    for is_for_good in [false, true] {
        let inputs = output.next_inputs.iter().filter(|next| ways.retains_more(&next.input) == is_for_good);
        commands.extend(ways.of_next_inputs(inputs.collect(), output));
        let choices = output.choices.iter().filter(|choice| ways.retains_more(&json!(choice.set)) == is_for_good);
        commands.extend(choices.filter_map(|choice| ways.of_choice(choice)));
    }
    commands
}

/// How much of an input cannot be taken back: the resources that it gives up, then its options that delete more. A program follows
/// the first input that ends the stack. A person can repair something, so a retry comes first for them.
fn what_lasts(input: &Value) -> impl Ord + use<> {
    let options = input
        .as_object()
        .into_iter()
        .flatten()
        .filter(|(name, value)| **value == true && *name != RequestOption::SkipGuarded.field());
    (items(&input[RequestOption::RetainResources]).len(), options.count())
}

struct Ways<'a> {
    ebb: &'a Ebb,
    /// An object, with the stack's region if that is known.
    request: Value,
    names: &'a ShortNames,
    is_locked: bool,
}

impl<'a> Ways<'a> {
    fn new(ebb: &'a Ebb, request: &Value, output: &'a RunOutput) -> Option<Self> {
        let mut request = Some(waiting_for_lock(request, output)).filter(Value::is_object)?;
        output.region.iter().for_each(|region| request["region"] = region.as_str().into());
        Some(Ways { ebb, request, names: &output.short_names, is_locked: has_found_lock(output) })
    }

    fn stack(&self) -> &str {
        self.request["stack"].as_str().unwrap_or_default()
    }

    fn with(&self, field: &str, value: impl Into<Value>) -> Value {
        let mut request = self.request.clone();
        request[field] = value.into();
        request
    }

    fn destroy(&self, effect: &str, request: &Value) -> Option<NextCommand> {
        self.ebb.advise(effect, self.command(request), request)
    }

    /// The terminal lists resources by their short names. Other commands are run later, when a name can mean another resource.
    fn command(&self, input: &Value) -> Command {
        let mut input = input.clone();
        for field in [RequestOption::RetainResources, RequestOption::ConfirmResources] {
            let ids = items(&input[field]).iter().filter_map(Value::as_str);
            let names: Vec<String> = ids.map(|id| self.names.in_flag(self.stack(), id)).collect();
            let list = names.join(",");
            if self.ebb.in_terminal.is_some() && !names.is_empty() {
                // A word that is too long to display would cost the whole command.
                input[field] = if text::display(&list) == list { json!(list) } else { json!(names) };
            }
        }
        Verb::Destroy.with_options(&input)
    }

    fn retains_more(&self, input: &Value) -> bool {
        items(&input[RequestOption::RetainResources]).len() > items(&self.request[RequestOption::RetainResources]).len()
    }

    /// What `confirming` confirms, and `retaining` does not retain. No request may do both. A person can have typed a short name.
    fn still_confirmed(&self, retaining: &Value, confirming: &Value) -> Value {
        let name = |id: &Value| self.names.in_flag(self.stack(), short_id(self.stack(), id.as_str().unwrap_or_default()));
        let retained: Vec<String> = items(&retaining[RequestOption::RetainResources]).iter().map(name).collect();
        let confirmed = items(&confirming[RequestOption::ConfirmResources]).iter();
        confirmed.filter(|id| !retained.contains(&name(id))).cloned().collect()
    }

    fn of_choice(&self, choice: &Choice) -> Option<NextCommand> {
        let mut changed = self.request.clone();
        choice.set.iter().for_each(|(field, value)| changed[field] = value.clone());
        changed[RequestOption::ConfirmResources] = self.still_confirmed(&changed, &changed);
        // A choice that sets the option says so itself.
        let is_told = choice.set.contains_key(RequestOption::DeleteRetained.field());
        self.destroy(&if is_told { choice.effect.clone() } else { with_retained(&choice.effect, &changed) }, &changed)
    }

    /// The place is the request's: a next input names bucket and prefix also if they are the app's defaults.
    fn of_next_inputs(&self, mut inputs: Vec<&NextInput>, output: &RunOutput) -> Vec<NextCommand> {
        inputs.sort_by_key(|next| what_lasts(&next.input));
        inputs.into_iter().filter_map(|next| self.of_next_input(next, output)).collect()
    }

    fn of_next_input(&self, NextInput { effect, input }: &NextInput, output: &RunOutput) -> Option<NextCommand> {
        let mut command = self.command(&waiting_for_lock(input, output));
        let mut effect = effect.clone();
        let lacks_retained = self.request[RequestOption::DeleteRetained] == true && input[RequestOption::DeleteRetained] != true;
        // The request has said nothing of another stack, such as a nested one that no parent lists.
        let is_of_stack = input["stack"] == self.request["stack"];
        if lacks_retained && is_of_stack {
            effect = with_retained(without_hint(&effect, NextInput::WITHOUT_RETAINED), &self.request);
            command = command.option(RequestOption::DeleteRetained, &true.into());
        }
        // No next input has these two. The command repeats them for the person who typed them.
        if is_of_stack && input[RequestOption::ConfirmResources].is_null() {
            command = command.option(RequestOption::ConfirmResources, &self.still_confirmed(input, &self.request));
        }
        if output.result == RunResult::DryRun {
            command = command.option(RequestOption::GoesWith, &self.request[RequestOption::GoesWith]);
        }
        self.ebb.advise(&effect, command, &self.with("stack", input["stack"].clone()))
    }

    fn orphan(&self, output: &RunOutput) -> Option<NextCommand> {
        let states = output.states_to_orphan.as_deref()?;
        let account = output.account.as_deref()?;
        let key = StackKey::new(&states.prefix, self.stack(), output.region.as_deref()?);
        let command = self.ebb.cdkd_state_orphan(&states.stacks, &states.bucket, &key, account)?;
        let effect = "To leave the whole stack to CloudFormation, and remove only cdkd's state";
        Some(NextCommand { effect: format!("{effect}{}", self.ebb.signed_in_to(account)), command })
    }

    fn of_cause(&self, output: &RunOutput) -> [Option<NextCommand>; 2] {
        if self.stays_for_other_lock(output) {
            return [None, None];
        }
        [self.wait(output), self.remedy(output).or_else(|| self.again(output))]
    }

    /// Alone, a stack that stays for the lock of another one would not wait for it. That stack's result has the commands.
    fn stays_for_other_lock(&self, output: &RunOutput) -> bool {
        output.locked.as_ref().is_some_and(|locked| root_of(&locked.stack) != root_of(self.stack()))
    }

    /// The only commands for a request that fails [`may_advise_alone`].
    fn among_other_stacks(&self, output: &RunOutput) -> Option<Vec<NextCommand>> {
        if may_advise_alone(&self.request, output) {
            return None;
        }
        if self.stays_for_other_lock(output) {
            return Some(Vec::new());
        }
        Some(self.wait_for_all(output).into_iter().chain(self.remedy(output)).collect())
    }

    /// Repeats the command with all these stacks. `None` for a plan, and for a refusal that would only come again, such as a keep.
    fn wait_for_all(&self, output: &RunOutput) -> Option<NextCommand> {
        let can_end = matches!(output.result, RunResult::LockHeld | RunResult::ActiveImports | RunResult::Interrupted);
        if !can_end && !output.refusal.is_some_and(needs_new_plan) {
            return None;
        }
        let mut others = Vec::new();
        for StackRef { stack, region } in other_locks::of(&self.request) {
            others.push(User { stack, region, ..User::default() });
        }
        if others.is_empty() {
            return None;
        }
        let mut stacks = self.and_own(&others);
        stacks.sort_by(|one, other| one.stack.cmp(&other.stack));
        let effect = with_retained("To start again, and wait for the locks of all these stacks", &self.request);
        let mut options = outlasting_lock(&self.request);
        // The history has the command for days, and someone may tear one of the stacks down meanwhile.
        options[RequestOption::IfExists] = true.into();
        self.destroy_all(&effect, &stacks, &options)
    }

    fn wait(&self, output: &RunOutput) -> Option<NextCommand> {
        if output.result != RunResult::LockHeld {
            return None;
        }
        if Notes::read(&self.request).is_chosen_for_age() {
            return self.at_home(STILL_DUE, Verb::List, self.stack());
        }
        let effect = if output.refusal.is_some() { "To wait for the lock" } else { "To start again, and wait if it is locked" };
        self.destroy(&with_retained(effect, &self.request), &outlasting_lock(&self.request))
    }

    /// The command that deals with the cause, and tears nothing down.
    fn remedy(&self, output: &RunOutput) -> Option<NextCommand> {
        let locked = output.locked.as_deref();
        let locked_stack = locked.map_or(self.stack(), |locked| locked.stack.as_str());
        match (output.refusal, output.result) {
            // `unlock` refuses the valid lock of a teardown.
            (Some(Refusal::LockedByTeardown), _) => self.watch(locked),
            (Some(Refusal::LockedByOther | Refusal::FirstDeployment), _) => {
                self.at_home("To remove the lock, if its holder does not run any more", Verb::Unlock, locked_stack)
            }
            (Some(Refusal::InCloudFormation), _) => self.orphan(output),
            (Some(Refusal::Kept), _) if output.is_keep_misnamed => None,
            (Some(Refusal::Kept), _) => self.at_home("To release it", Verb::Release, root_of(self.stack())),
            (_, RunResult::LockError) => {
                self.at_home("To remove the lock, if the message advises that", Verb::Unlock, locked_stack)
            }
            _ => None,
        }
    }

    /// The same request again, where that can end differently.
    fn again(&self, output: &RunOutput) -> Option<NextCommand> {
        let effect = match (output.refusal, output.result) {
            (Some(Refusal::DeployedAgain), _) if Notes::read(&self.request).is_chosen_for_age() => return None,
            // Its command may have named other stacks, of which the request does not know.
            (Some(Refusal::PlanNotValid), _) if only_saves(self.request["plan"].as_str()) => return None,
            (Some(refusal), _) if needs_new_plan(refusal) => "To tear it down as it is now",
            (Some(Refusal::Paused), _) => "To start again after the pause",
            _ if !output.next_inputs.is_empty() || self.request["dryRun"] == true => return None,
            (_, RunResult::Interrupted) => "To continue, once the lock is released",
            _ => return None,
        };
        self.destroy(&with_retained(effect, &self.request), &self.request)
    }

    /// From another account, only plan and destroy work.
    fn at_home(&self, effect: &str, verb: Verb, stack: &str) -> Option<NextCommand> {
        self.ebb.advise(effect, verb.alone(), &self.with("stack", stack)).filter(|_| self.ebb.app_account.is_none())
    }

    /// By the stack's name, `watch` would show the refusal itself once the holder has ended. An older app names no holder.
    fn watch(&self, locked: Option<&Locked>) -> Option<NextCommand> {
        let name = locked.map_or(Some(self.stack()), |locked| locked.teardown.as_deref())?;
        let effect = "To follow the teardown that holds it".to_owned();
        self.ebb.app_account.is_none().then(|| NextCommand { effect, command: self.ebb.write(Verb::Watch.of(name)) })
    }

    /// The commands that tear down the stacks which use this one. They have none of its options, which are not meant for these.
    fn for_users(&self, used_by: &UsedBy) -> Vec<NextCommand> {
        if used_by.stacks.iter().any(|user| user.is_held) {
            return self.for_held_users(used_by);
        }
        if used_by.is_stuck { Vec::new() } else { self.for_free_users(used_by) }
    }

    /// One command for the stack and its users, if that makes those of [`Self::for_users`] needless.
    fn for_all_at_once(&self, used_by: &UsedBy) -> Option<NextCommand> {
        let is_cycle = used_by.is_stuck || !used_by.together.is_empty();
        let is_held = used_by.stacks.iter().any(|user| user.is_held);
        if is_cycle || is_held || used_by.more.contains_key("stacks") || self.has_own_options() {
            return None;
        }
        let doubt = if used_by.stacks.iter().any(|user| user.by_name) { ", once you have checked the use by name" } else { "" };
        self.destroy_all(&format!("To tear all of them down{doubt}"), &self.and_own(&used_by.stacks), &Value::Null)
    }

    /// While one of them stays, the teardown of the others would not free this stack.
    fn for_held_users(&self, used_by: &UsedBy) -> Vec<NextCommand> {
        let plan = |user: &User| {
            let mut request = self.with("stack", user.stack.as_str());
            request["region"] = self.needs_region(user).then_some(user.region.as_str()).into();
            user.prefix.iter().for_each(|prefix| request["prefix"] = prefix.as_str().into());
            self.ebb.advise("To see why a stack that uses it cannot be torn down", Verb::Plan.alone(), &request)
        };
        used_by.stacks.iter().filter(|user| user.is_held).filter_map(plan).collect()
    }

    fn for_free_users(&self, used_by: &UsedBy) -> Vec<NextCommand> {
        if !used_by.together.is_empty() {
            return self.for_cycle(&used_by.together);
        }
        let mut commands = Vec::new();
        for users in used_by.stacks.chunk_by(|a, b| (a.by_name, &a.prefix, &a.region) == (b.by_name, &b.prefix, &b.region)) {
            let effect = match users[0].by_name {
                true => "To tear down first what has the name, if that means it",
                false => "To tear down first what uses it",
            };
            commands.extend(self.destroy_all(effect, users, &Value::Null));
        }
        // Without its flags, the command for all would be refused, or would delete what the request retains.
        if self.has_own_options() {
            commands.extend(self.destroy(&with_retained("To tear it down after them", &self.request), &self.request));
        } else if !used_by.more.contains_key("stacks") {
            commands.extend(self.destroy_all(ALL, &self.and_own(&used_by.stacks), &Value::Null));
        }
        commands
    }

    /// No stack of a cycle can be deleted first, so the flags that one of them needs apply to all.
    fn for_cycle(&self, others: &[User]) -> Vec<NextCommand> {
        if [RequestOption::RetainResources, RequestOption::ConfirmResources]
            .iter()
            .all(|field| items(&self.request[*field]).is_empty())
        {
            let effect = if self.has_own_options() { "To tear all of them down, each with these flags" } else { ALL };
            return self
                .destroy_all(&with_retained(effect, &self.request), &self.and_own(others), &self.own_options())
                .into_iter()
                .collect();
        }
        // A command for several stacks cannot name the resources of one.
        let names: Vec<String> = others.iter().map(|user| format!("{}/{}", user.region, user.stack)).collect();
        let first = self.destroy(
            &with_retained("To begin with this stack, unless the others import from it", &self.request),
            &self.with(RequestOption::GoesWith.field(), names),
        );
        first.into_iter().chain(self.destroy_all("To tear down the others after it", others, &Value::Null)).collect()
    }

    fn has_own_options(&self) -> bool {
        !option_flags(&self.own_options()).is_empty()
    }

    /// The options of the request that say what happens to its stack.
    fn own_options(&self) -> Value {
        let mut request = self.request.clone();
        for field in [RequestOption::IfExists, RequestOption::LockWait, RequestOption::GoesWith] {
            request[field] = Value::Null;
        }
        request
    }

    fn needs_region(&self, user: &User) -> bool {
        self.ebb.in_terminal.is_none() || !user.is_in_one_region
    }

    fn and_own(&self, users: &[User]) -> Vec<User> {
        let region = self.request["region"].as_str().unwrap_or_default().to_owned();
        let is_in_one_region = !self.ebb.needs_region(&region, &self.request);
        users
            .iter()
            .cloned()
            .chain([User { stack: self.stack().to_owned(), region, is_in_one_region, ..User::default() }])
            .collect()
    }

    /// One command finds the order itself, also for stacks that use each other. It has one prefix, and one region or none.
    fn destroy_all(&self, effect: &str, stacks: &[User], options: &Value) -> Option<NextCommand> {
        let (first, others) = stacks.split_first()?;
        let names: BTreeSet<&str> = stacks.iter().map(|user| user.stack.as_str()).filter(|name| is_stack_name(name)).collect();
        if names.len() < stacks.len() || others.iter().any(|user| user.prefix != first.prefix) {
            return None;
        }
        let mut place = self.with("stack", first.stack.as_str());
        let has_region =
            others.iter().all(|user| user.region == first.region) && stacks.iter().any(|user| self.needs_region(user));
        place["region"] = has_region.then_some(first.region.as_str()).into();
        if let Some(prefix) = &first.prefix {
            place["prefix"] = prefix.as_str().into();
        }
        let mut command = Verb::Destroy.with_options(options).names(others.iter().map(|user| &user.stack));
        // Otherwise it would delete the others, and leave this one.
        if self.is_locked && names.contains(self.stack()) && options[RequestOption::LockWait].is_null() {
            command = command.option(RequestOption::LockWait, &self.request[RequestOption::LockWait]);
        }
        // Another of the stacks can need the region, although the first one does not.
        let ebb = Ebb { in_terminal: self.ebb.in_terminal.as_ref().map(|_| InTerminal::default()), ..self.ebb.clone() };
        ebb.advise(effect, command, &place)
    }
}

#[cfg(test)]
mod tests;
