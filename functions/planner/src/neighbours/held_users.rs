//! Marks the stacks in a refusal whose own teardown would be refused, so that no command offers it.

use ebb_core::base::refusal::User;
use ebb_core::stays::neighbours::Seen;
use ebb_core::{RunError, StackKey, root_of};
use ebb_store::at_once;

use super::Neighbourhood;

impl Neighbourhood<'_> {
    /// The `refusal` of the run, with `is_held` for each stack that uses it.
    pub(super) async fn with_held_users(self, mut refusal: RunError, seen: &[Seen]) -> RunError {
        if let Some(used_by) = &mut refusal.used_by {
            let checks: Vec<_> = used_by.stacks.iter().map(|user| self.is_held(user, seen)).collect();
            let held = at_once(checks).await;
            used_by.stacks.iter_mut().zip(held).for_each(|(user, is_held)| user.is_held = is_held);
        }
        refusal
    }

    /// A keep that cannot be read costs only the advice: the teardown of that stack asks again.
    async fn is_held(self, user: &User, seen: &[Seen]) -> bool {
        let region = if user.region.is_empty() { &self.run.region } else { &user.region };
        let key = StackKey::new(user.prefix.as_ref().unwrap_or(&self.run.prefix), &user.stack, region);
        let is_of_user = |other: &&Seen| {
            other.prefix == key.prefix
                && root_of(&other.stack) == key.stack
                && other.region.as_ref().is_none_or(|own| own == region)
        };
        seen.iter().filter(is_of_user).any(|other| other.protection.is_some())
            || self.guardrails.check_stack(&key.stack).and(self.guardrails.check_region(region)).is_err()
            || self.is_kept(&key).await.unwrap_or(false)
    }
}
