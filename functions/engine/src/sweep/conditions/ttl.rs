//! A sweep obeys the tag `ttl` even if it does not name it, because the owner of a stack with `ttl=30d` expects it to last 30 days.
//!
//! Unlike `lifetimeTag`, this only spares stacks. So the tag of one resource is enough, in any letter case, and a date counts, too.

use ebb_model::Instant;
use ebb_model::time::words::day_and_time;

use super::ReadStack;
use crate::sweep::due::{TagReading, Unknown};
use crate::sweep::excluded::{Excluded, ExclusionReason};
use crate::sweep::tree::Facts;
use crate::sweep::{Select, Tree};

const TAG: &str = "ttl";

pub(super) enum Ttl {
    Seconds(u64),
    Until(Instant),
    Unreadable(Unknown),
}

impl Select {
    /// Whether it names each stack without a wildcard, as the job for a closed pull request does. Such a sweep ignores `ttl`.
    pub fn is_of_exact_names(&self) -> bool {
        let has_names = !self.stacks.is_empty() || !self.names.is_empty();
        has_names && !self.names.iter().any(|name| name.contains(['*', '?']))
    }
}

impl Facts {
    /// Returns what the tag `ttl` says, or `None` without the tag and if the sweep does not obey it.
    pub(super) fn ttl(&self, select: &Select) -> Option<Ttl> {
        if select.lifetime_tag.is_some() || select.is_of_exact_names() {
            return None;
        }
        let tag = self.tags.get_from_any_resource(TAG);
        match (tag.lifetime(TAG, self.deployed_at), tag.date(TAG, self.deployed_at)) {
            (TagReading::Is(seconds), _) => Some(Ttl::Seconds(seconds)),
            (_, TagReading::Is(at)) => Some(Ttl::Until(at)),
            (TagReading::Unknown(unknown), _) => Some(Ttl::Unreadable(unknown)),
            (TagReading::Untagged, _) => None,
        }
    }
}

impl Tree {
    /// Says whether the sweep obeys a lifetime in the stack's tag `ttl`, so that its age matters. A date does not count.
    pub fn has_ttl(&self, select: &Select) -> bool {
        self.facts.as_ref().is_ok_and(|facts| matches!(facts.ttl(select), Some(Ttl::Seconds(_))))
    }
}

impl ReadStack<'_> {
    /// Returns an exclusion if the tag `ttl` still spares the stack or cannot be read. Returns `None` if the sweep does not obey
    /// it.
    pub(super) fn within_ttl(&self, select: &Select) -> Option<Excluded> {
        match self.facts.ttl(select)? {
            Ttl::Seconds(seconds) => self.within_lifetime(seconds),
            Ttl::Until(at) if at <= self.now => None,
            Ttl::Until(at) => Some(self.stays(ExclusionReason::NotDue, &format!("it is due on {} UTC", day_and_time(at)))),
            Ttl::Unreadable(unknown) => Some(Excluded::unknown(self.tree, unknown)),
        }
    }
}
