//! Updates and applies what runs and sweeps of leftovers have learnt about an entry since it was left.
//!
//! For example, `Staging` uses a table that a preview left 90 days ago, and the nightly sweep notes that. Someone tears `Staging`
//! down. The next sweep notes that the use has ended, and its `olderThan` of 14 days counts from then.
//!
//! While Ebb cannot read the state that used a leftover, the use continues.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::request::OnlyLeftovers;
use ebb_model::time::{days, words};
use ebb_model::{Code, Instant, Options, Run, text};
use serde_json::json;

use crate::RunRecord;
use crate::stored::list::{Entry, LeftBy, Notes, RefusedByAws, Stuck};

const WAIT_AFTER_USE: Duration = days(14);

/// Says how the users of an entry differ from those in its list. As a difference, it does not undo what another writer has seen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct UseChange {
    begun: BTreeSet<String>,
    ended: BTreeSet<String>,
}

impl UseChange {
    /// Returns how `users` differ from the `noted` ones, or `None` if nothing has changed.
    pub(super) fn detect(noted: &Notes, users: &BTreeSet<String>) -> Option<UseChange> {
        (noted.used_by != *users).then(|| UseChange { begun: users - &noted.used_by, ended: &noted.used_by - users })
    }

    pub(super) fn apply(&self, notes: &mut Notes, now: Instant) {
        let was_used = !notes.used_by.is_empty();
        notes.earlier_users.extend(self.ended.iter().cloned());
        notes.used_by = &(&notes.used_by - &self.ended) | &self.begun;
        if !notes.used_by.is_empty() {
            notes.unused_since = None;
        } else if was_used {
            notes.unused_since = Some(now);
        }
    }
}

impl RefusedByAws {
    /// Makes the note that a check of this run has refused a delete.
    pub(super) fn new(reason: Code, record: &RunRecord) -> RefusedByAws {
        let options = &record.run.options;
        RefusedByAws {
            reason: reason.into(),
            options: Self::digest_of(options),
            made_within: options.made_within,
            since: record.at,
        }
    }

    /// Returns a digest of the options that can change the answer of a check. It leaves out which entries are due, and how long a
    /// run waits.
    fn digest_of(options: &Options) -> String {
        let options = Options { only_leftovers: None, lock_wait: 0, resource_timeout: Default::default(), ..options.clone() };
        text::digest(json!(Vec::from_iter(options.given())).to_string().as_bytes()).chars().take(16).collect()
    }
}

impl Entry {
    /// Tells a person why the leftover is too young for the request. Returns `None` if it is old enough.
    pub fn too_young(&self, run: &Run) -> Option<String> {
        if run.options.only_leftovers.is_none_or(|only| !only.takes(self.left_at)) {
            return Some(format!("it is too young: it was left on {}", words::in_utc(self.left_at)));
        }
        if let Some(at) = self.notes.wanted_at.filter(|at| run.options.only_leftovers.is_some_and(|only| !only.takes(*at))) {
            return Some(format!("it is too young: a failed deployment asked for its name on {}", words::in_utc(at)));
        }
        self.was_used_lately(run).then(|| match self.notes.unused_since {
            Some(at) => format!("it is too young: Ebb first found it unused on {}", words::in_utc(at)),
            None => "it is too young: a stack was using it when Ebb last looked".to_owned(),
        })
    }

    /// Returns when the leftover's time to undo has last begun.
    pub fn last_wanted(&self) -> Instant {
        self.notes.unused_since.max(self.notes.wanted_at).unwrap_or(Instant::EPOCH).max(self.left_at)
    }

    /// Says whether the request asks for an age, and a state has needed the leftover within that time.
    pub(crate) fn was_used_lately(&self, run: &Run) -> bool {
        let Some(OnlyLeftovers::Before(time)) = run.options.only_leftovers else { return false };
        // A confirmation overrides a grant, so that grant must not make it too young.
        let is_used = !self.notes.used_by.is_empty() && !self.are_needs_overridden(run);
        let is_recent = is_used || self.notes.unused_since.is_some_and(|at| at >= time);
        // A sweep without `olderThan` passes the time of its own start.
        is_recent && time < run.timestamp && !run.is_in_sweep_started_at(time)
    }

    /// Says whether the leftover is data that `delete-everything` leaves for now, because a stack that is no preview has used it.
    /// Whoever relies on that stack has not ordered this delete, and gets time to notice.
    pub(crate) fn waits_after_use(&self, run: &Run, is_preview: impl Fn(&str) -> bool) -> bool {
        let Notes { used_by, earlier_users, unused_since, .. } = &self.notes;
        let is_recent = !used_by.is_empty() || unused_since.is_some_and(|at| run.timestamp - at < WAIT_AFTER_USE);
        let mut stacks = used_by.iter().chain(earlier_users).map(|state| state.rsplit('/').nth(1).unwrap_or_default());
        run.options.made_within.is_some() && self.is_data_for_choices() && is_recent && !stacks.all(is_preview)
    }

    /// Returns the last answer of AWS for which the leftover has stayed, if this request would get the same.
    pub(crate) fn refused_by_aws(&self, run: &Run) -> Option<&RefusedByAws> {
        self.notes.refused_by_aws.as_ref().filter(|refused| refused.options == RefusedByAws::digest_of(&run.options))
    }

    /// Says whether a sweep with this request reports that the leftover needs attention.
    pub fn calls_in(&self, run: &Run) -> bool {
        let is_due = self.too_young(run).is_none() || self.facts.is_of_cancelled_deployment();
        self.stuck().is_some() && is_due && !self.notes.is_left_by_workflow
    }

    /// Returns why the leftover needs attention, if it does. A choice or a use that came after the note ends that.
    pub fn stuck(&self) -> Option<&Stuck> {
        let is_chosen = self.dismissed || self.cause == Some(LeftBy::RetainResources);
        if is_chosen || !self.notes.used_by.is_empty() || self.is_routine() {
            return None;
        }
        self.notes.stuck.as_ref()
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::migrate;

    #[test]
    fn a_stored_list_opens_with_its_notes() {
        let releases = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/released")).unwrap();
        let body =
            releases.filter_map(|release| fs::read(release.unwrap().path().join("lists/list-4.json")).ok()).next().unwrap();
        let list = migrate::leftovers(&body).unwrap();
        assert_eq!(json!(list), serde_json::from_slice::<serde_json::Value>(&body).unwrap());
        let young = |before: Instant| {
            let options = Options { only_leftovers: Some(OnlyLeftovers::Before(before)), ..Options::default() };
            let run = Run { options, timestamp: Instant::from_millis(1_799_000_000_000), ..Run::default() };
            Vec::from_iter(list.entries.iter().filter(|entry| entry.too_young(&run).is_some()).map(|entry| &*entry.physical_id))
        };
        assert_eq!(
            (young(Instant::from_millis(1_794_000_000_000)), young(Instant::from_millis(1_796_000_000_000))),
            (vec!["orders", "carts"], vec!["orders"])
        );
    }

    #[test]
    fn a_late_writer_does_not_end_a_use_that_it_has_not_seen() {
        let by =
            |states: &[&str]| Notes { used_by: states.iter().map(|state| (*state).to_owned()).collect(), ..Notes::default() };
        let ended = UseChange::detect(&by(&["Staging"]), &BTreeSet::new()).unwrap();
        let (mut shared, mut alone) = (by(&["Prod", "Staging"]), by(&["Staging"]));
        ended.apply(&mut shared, Instant::from_millis(5));
        assert_eq!((shared.used_by, shared.unused_since), (by(&["Prod"]).used_by, None));
        ended.apply(&mut alone, Instant::from_millis(5));
        ended.apply(&mut alone, Instant::from_millis(9));
        let earlier_users = by(&["Staging"]).used_by;
        assert_eq!(alone, Notes { unused_since: Some(Instant::from_millis(5)), earlier_users, ..Notes::default() });
    }
}
