//! The commands that tear down the stacks which use this one, and those that name several stacks.

use std::collections::BTreeSet;

use ebb_model::cause::refusal::{UsedBy, User};
use ebb_model::request::RequestJson;
use ebb_model::request::flags::option_flags;
use ebb_model::{RequestOption, is_stack_name};

use super::ways::Ways;
use super::with_retained;
use crate::command::{Ebb, InTerminal, NextCommand, Verb};

const ALL: &str = "To tear all of them down, also if they use each other";

impl Ways<'_> {
    /// These commands have none of the request's options, which are not meant for other stacks.
    pub(super) fn for_users(&self, used_by: &UsedBy) -> Vec<NextCommand> {
        if used_by.stacks.iter().any(|user| user.is_held) {
            return self.for_held_users(used_by);
        }
        if used_by.is_stuck { Vec::new() } else { self.for_free_users(used_by) }
    }

    /// One command for the stack and its users, if that makes those of [`Self::for_users`] needless.
    pub(super) fn for_all_at_once(&self, used_by: &UsedBy) -> Option<NextCommand> {
        let is_cycle = used_by.is_stuck || !used_by.together.is_empty();
        let is_held = used_by.stacks.iter().any(|user| user.is_held);
        if is_cycle || is_held || used_by.more.contains_key("stacks") || self.has_own_options() {
            return None;
        }
        let doubt = if used_by.stacks.iter().any(|user| user.by_name) { ", once you have checked the use by name" } else { "" };
        self.destroy_plainly(&format!("To tear all of them down{doubt}"), &self.and_own(&used_by.stacks))
    }

    /// While one of them stays, the teardown of the others would not free this stack.
    fn for_held_users(&self, used_by: &UsedBy) -> Vec<NextCommand> {
        let mut commands = Vec::new();
        for user in used_by.stacks.iter().filter(|user| user.is_held) {
            let place = self.place_of(user, self.needs_region(user));
            commands.extend(self.ebb.advise(
                "To see why a stack that uses it cannot be torn down",
                Verb::Plan.alone(),
                place.json(),
            ));
        }
        commands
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
            commands.extend(self.destroy_plainly(effect, users));
        }
        // Without its flags, the command for all would be refused, or would delete what the request retains.
        if self.has_own_options() {
            commands.extend(self.destroy(&with_retained("To tear it down after them", &self.request), &self.request));
        } else if !used_by.more.contains_key("stacks") {
            commands.extend(self.destroy_plainly(ALL, &self.and_own(&used_by.stacks)));
        }
        commands
    }

    /// No stack of a cycle can be deleted first, so the flags that one of them needs apply to all.
    fn for_cycle(&self, others: &[User]) -> Vec<NextCommand> {
        let request = &self.request;
        if request.list(RequestOption::RetainResources).is_empty() && request.list(RequestOption::ConfirmResources).is_empty() {
            let effect = if self.has_own_options() { "To tear all of them down, each with these flags" } else { ALL };
            return Vec::from_iter(self.destroy_all(&with_retained(effect, request), &self.and_own(others), &self.own_options()));
        }
        // A command for several stacks cannot name the resources of one.
        let names = Vec::from_iter(others.iter().map(|user| format!("{}/{}", user.region, user.stack)));
        let effect = with_retained("To begin with this stack, unless the others import from it", request);
        let first = self.destroy(&effect, &request.with(RequestOption::GoesWith, names));
        first.into_iter().chain(self.destroy_plainly("To tear down the others after it", others)).collect()
    }

    fn has_own_options(&self) -> bool {
        !option_flags(self.own_options().json()).is_empty()
    }

    /// The options of the request that say what happens to its stack.
    fn own_options(&self) -> RequestJson {
        self.request.without(RequestOption::IfExists).without(RequestOption::LockWait).without(RequestOption::GoesWith)
    }

    fn needs_region(&self, user: &User) -> bool {
        self.ebb.in_terminal.is_none() || !user.is_in_one_region
    }

    fn place_of(&self, user: &User, has_region: bool) -> RequestJson {
        let place = self.request.with_stack(&user.stack).with_region(has_region.then_some(user.region.as_str()));
        match &user.prefix {
            Some(prefix) => place.with_prefix(prefix),
            None => place,
        }
    }

    pub(super) fn and_own(&self, users: &[User]) -> Vec<User> {
        let region = self.request.region().unwrap_or_default().to_owned();
        let is_in_one_region = !self.ebb.needs_region(&region, self.request.json());
        let own = User { stack: self.request.stack().to_owned(), region, is_in_one_region, ..User::default() };
        [users, &[own]].concat()
    }

    fn destroy_plainly(&self, effect: &str, stacks: &[User]) -> Option<NextCommand> {
        self.destroy_all(effect, stacks, &RequestJson::default())
    }

    pub(super) fn destroy_all(&self, effect: &str, stacks: &[User], options: &RequestJson) -> Option<NextCommand> {
        self.for_all(Verb::Destroy, effect, stacks, options)
    }

    /// One command finds the order itself, also for stacks that use each other. It has one prefix, and one region or none.
    pub(super) fn for_all(&self, verb: Verb, effect: &str, stacks: &[User], options: &RequestJson) -> Option<NextCommand> {
        let (first, others) = stacks.split_first()?;
        let names: BTreeSet<&str> = stacks.iter().map(|user| user.stack.as_str()).filter(|name| is_stack_name(name)).collect();
        if names.len() < stacks.len() || others.iter().any(|user| user.prefix != first.prefix) {
            return None;
        }
        let has_region =
            others.iter().all(|user| user.region == first.region) && stacks.iter().any(|user| self.needs_region(user));
        let mut command = verb.with_options(options.json()).names(others.iter().map(|user| &user.stack));
        // Otherwise it would delete the others, and leave this one.
        if self.cause.has_found_lock && names.contains(self.request.stack()) && !options.has(RequestOption::LockWait) {
            command = command.option(RequestOption::LockWait, self.request.get(RequestOption::LockWait));
        }
        // Another of the stacks can need the region, although the first one does not.
        let ebb = Ebb { in_terminal: self.ebb.in_terminal.as_ref().map(|_| InTerminal::default()), ..self.ebb.clone() };
        ebb.advise(effect, command, self.place_of(first, has_region).json())
    }
}
