//! The hints that tear down the stacks which use this one, and those that name several stacks.

use std::collections::BTreeSet;

use ebb_model::cause::refusal::{UsedBy, User};
use ebb_model::{Request, RequestOption, is_stack_name};

use super::hint::{Action, Hint, Purpose};
use super::ways::Ways;
use crate::command::Verb;
use crate::command::flags::option_flags;

impl Ways<'_> {
    /// Returns the hints that tear down the stacks which use this one, or that show why one of them cannot be torn down. These
    /// commands have none of the request's options, which are not meant for other stacks.
    pub(super) fn for_users(&self, used_by: &UsedBy) -> Vec<Hint> {
        if used_by.stacks.iter().any(|user| user.is_held) {
            return self.for_held_users(used_by);
        }
        if used_by.is_stuck { Vec::new() } else { self.for_free_users(used_by) }
    }

    /// One command for the stack and its users, if that makes those of [`Self::for_users`] needless.
    pub(super) fn for_all_at_once(&self, used_by: &UsedBy) -> Option<Hint> {
        let is_cycle = used_by.is_stuck || !used_by.together.is_empty() && used_by.first().is_empty();
        let is_held = used_by.stacks.iter().any(|user| user.is_held);
        if is_cycle || is_held || used_by.more.contains_key("stacks") || self.has_own_options() {
            return None;
        }
        let purpose = if used_by.is_unsure() { Purpose::DestroyAllAfterCheck } else { Purpose::DestroyAll };
        self.destroy_plainly(purpose, &self.and_own(&used_by.stacks))
    }

    /// Returns an `ebb plan` for each stack that uses this one and cannot be torn down. While one of them stays, the teardown of
    /// the others would not free this stack.
    fn for_held_users(&self, used_by: &UsedBy) -> Vec<Hint> {
        let mut hints = Vec::new();
        for user in used_by.stacks.iter().filter(|user| user.is_held) {
            let place = self.place_of(user, self.needs_region(user));
            hints.push(Hint::for_stack(Purpose::SeeHeldUser, Verb::Plan.alone(), &place));
        }
        hints
    }

    /// Returns the teardowns of the stacks that use this one, and then that of this stack, alone or with them.
    fn for_free_users(&self, used_by: &UsedBy) -> Vec<Hint> {
        let first = used_by.first();
        if first.is_empty() && !used_by.together.is_empty() {
            return self.for_cycle(&used_by.together);
        }
        let mut hints = Vec::new();
        for users in first.chunk_by(|a, b| (a.by_name, &a.prefix, &a.region) == (b.by_name, &b.prefix, &b.region)) {
            let purpose = if users[0].by_name { Purpose::DestroyUsersByName } else { Purpose::DestroyUsers };
            hints.extend(self.destroy_plainly(purpose, users));
        }
        // Without its flags, the command for all would be refused, or would delete what the request retains.
        if self.has_own_options() && !used_by.together.is_empty() {
            hints.extend(self.for_cycle(&used_by.together));
        } else if self.has_own_options() {
            hints.push(self.destroy(Purpose::DestroyAfterUsers, &self.request));
        } else if !used_by.more.contains_key("stacks") {
            let purpose = if used_by.is_unsure() { Purpose::DestroyAllAfterCheck } else { Purpose::DestroyAllInAnyOrder };
            hints.extend(self.destroy_plainly(purpose, &self.and_own(&used_by.stacks)));
        }
        hints
    }

    /// Returns one teardown for this stack and the `others` of its cycle, or two if the request names resources. No stack of a
    /// cycle can be deleted first, so the flags that one of them needs apply to all.
    fn for_cycle(&self, others: &[User]) -> Vec<Hint> {
        let request = &self.request;
        let is_unsure = others.iter().any(|user| user.by_name);
        if request.retain_resources.is_empty() && request.confirm_resources.is_empty() {
            let purpose = match (self.has_own_options(), is_unsure) {
                (true, true) => Purpose::DestroyAllWithFlagsAfterCheck,
                (true, false) => Purpose::DestroyAllWithFlags,
                (false, true) => Purpose::DestroyAllAfterCheck,
                (false, false) => Purpose::DestroyAllInAnyOrder,
            };
            return Vec::from_iter(self.destroy_all(purpose, &self.and_own(others), &self.own_options()));
        }
        // A command for several stacks cannot name the resources of one.
        let goes_with = Vec::from_iter(others.iter().map(|user| format!("{}/{}", user.region, user.stack)));
        let mut hints = vec![self.destroy(Purpose::BeginCycle, &Request { goes_with, ..request.clone() })];
        let purpose = if is_unsure { Purpose::DestroyRestOfCycleAfterCheck } else { Purpose::DestroyRestOfCycle };
        hints.extend(self.destroy_plainly(purpose, others));
        hints
    }

    fn has_own_options(&self) -> bool {
        !option_flags(&self.own_options(), RequestOption::ALL).is_empty()
    }

    /// The options of the request that say what happens to its stack.
    fn own_options(&self) -> Request {
        Request { if_exists: false, goes_with: Vec::new(), ..self.request.with_lock_wait(0) }
    }

    /// Says whether a command for `user` has to name its region. Only the terminal can leave it out, for a stack without a
    /// namesake.
    fn needs_region(&self, user: &User) -> bool {
        self.ebb.in_terminal.is_none() || !user.is_in_one_region
    }

    /// Returns a request that says where `user` is: at this request's place, but under its own prefix, and with its region if
    /// asked.
    fn place_of(&self, user: &User, has_region: bool) -> Request {
        let prefix = user.prefix.clone().or_else(|| self.request.prefix.clone());
        Request { region: has_region.then(|| user.region.clone()), prefix, ..self.request.for_stack(&user.stack) }
    }

    /// Returns the `users`, followed by this stack.
    pub(super) fn and_own(&self, users: &[User]) -> Vec<User> {
        let region = self.request.region.clone().unwrap_or_default();
        let is_in_one_region = !self.ebb.needs_region(&region, &self.request);
        let own = User { stack: self.request.stack.clone(), region, is_in_one_region, ..User::default() };
        [users, &[own]].concat()
    }

    /// Returns one `ebb destroy` without options for all `stacks`, or `None` if no one command can name them.
    fn destroy_plainly(&self, purpose: Purpose, stacks: &[User]) -> Option<Hint> {
        self.destroy_all(purpose, stacks, &Request::default())
    }

    /// Returns one `ebb destroy` with these `options` for all `stacks`, or `None` if no one command can name them.
    pub(super) fn destroy_all(&self, purpose: Purpose, stacks: &[User], options: &Request) -> Option<Hint> {
        Some(self.for_all(Verb::Destroy, purpose, stacks, options)?.repeating(options))
    }

    /// Returns one command for all `stacks`, or `None` if there are none, their prefixes differ, or a name is repeated or not
    /// valid. One command finds the order itself, also for stacks that use each other. It has one prefix, and one region or none.
    pub(super) fn for_all(&self, verb: Verb, purpose: Purpose, stacks: &[User], options: &Request) -> Option<Hint> {
        let (first, others) = stacks.split_first()?;
        let names: BTreeSet<&str> = stacks.iter().map(|user| user.stack.as_str()).filter(|name| is_stack_name(name)).collect();
        if names.len() < stacks.len() || others.iter().any(|user| user.prefix != first.prefix) {
            return None;
        }
        let has_region =
            others.iter().all(|user| user.region == first.region) && stacks.iter().any(|user| self.needs_region(user));
        let mut command = verb.with_options(options).names(others.iter().map(|user| &user.stack));
        // Otherwise it would delete the others, and leave this one.
        if self.cause.has_found_lock && names.contains(self.request.stack.as_str()) && options.options.lock_wait == 0 {
            command = command.options(&[RequestOption::LockWait], &self.request);
        }
        Some(Hint::new(purpose, Action::ForStacks(command, Box::new(self.place_of(first, has_region)))))
    }
}
