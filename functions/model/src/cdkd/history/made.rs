//! Finds in cdkd's events which deployment has made a resource, and when. [`super::origin`] adds the other evidence.
//!
//! | what the events show | what that proves |
//! | --- | --- |
//! | its create | That deployment has made it, unless AWS dates it earlier: cdkd's create also takes over what exists. |
//! | an update that gave its logical ID another physical ID, or the rollback of a create that never ended | That deployment has made it, if AWS dates it within the deployment. |
//!
//! All times are by the clock of S3, because that of the computer that ran cdkd can be wrong.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{BUCKET, CLOCKS_DIFFER, Name, PastRun, Place};
use crate::Instant;
use crate::json::is_default;
use crate::log_groups::LOG_GROUP;
use crate::request::MadeWithin;

/// cdkd deletes the events of all runs but the last so many.
const STORED_RUNS: usize = 20;

/// Says when a deployment of its preview has made a resource.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Made {
    /// The create began after this time. It is 0 if that is unknown.
    pub after: Instant,
    /// The create had ended by this time.
    pub before: Instant,
    /// Says whether one of cdkd's files shows the create. Otherwise only AWS's date of the resource completes the proof.
    pub is_create_seen: bool,
    /// Says whether no import can have brought it, for example because of the hash in its name. That does not tell its date.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_maker_known: bool,
    /// Says when the stack's last deployment began, which may have given the resource another use.
    pub last_deployed_at: Instant,
}

impl Made {
    /// Says whether the deployments fit these dates. AWS's date must still [agree](Made::agrees_with).
    pub fn fits(self, within: MadeWithin) -> bool {
        self.before >= within.from && self.after <= within.until && within.contains(self.last_deployed_at)
    }

    /// Says whether the date that AWS gives for the resource, if any, completes the proof.
    pub fn agrees_with(self, created_at: Option<Instant>, within: MadeWithin) -> bool {
        let Some(at) = created_at else { return self.is_create_seen };
        // If the maker is known, [`Made::is_over_before`] judges a later date.
        let is_in_time = self.rules_out_import() || self.after.is_set() && at <= self.before;
        at >= within.from && at + CLOCKS_DIFFER >= self.after && is_in_time
    }

    /// Says whether AWS has created a resource of this type after the create had ended. Someone has then made another one with that
    /// name, for example from a backup, and has imported it. S3 moves the date of a bucket, AWS makes a log group again at its next
    /// line, and a snapshot is always later.
    pub fn is_over_before(self, created_at: Instant, resource_type: &str) -> bool {
        let can_be_later = [BUCKET, LOG_GROUP].contains(&resource_type) || ebb_catalog::copies::is_copy(resource_type);
        let dated_late = Duration::from_secs(u64::from(ebb_catalog::find(resource_type).dated_late));
        !can_be_later && created_at > self.before + CLOCKS_DIFFER + dated_late
    }

    /// Says whether cdkd's files alone show that a deployment has made a resource with this name.
    pub fn rules_out_import(self) -> bool {
        self.is_create_seen || self.is_maker_known
    }

    /// Returns what is known of a resource that two lives have left. The first has made it, and both need their proof.
    pub fn merged(earlier: Option<Made>, later: Option<Made>) -> Option<Made> {
        let (earlier, later) = earlier.zip(later)?;
        Some(Made { last_deployed_at: earlier.last_deployed_at.max(later.last_deployed_at), ..earlier })
    }
}

/// The first deployment that has made a resource with some name.
#[derive(Clone, Copy)]
struct Create {
    made: Made,
    /// Whether the deployment has no closing event.
    is_cancelled: bool,
    /// Whether all earlier runs of the stack were cancelled, too. Then none of them has written a state.
    is_before_any_state: bool,
}

/// What the events of one life tell of the making of its resources. No [`Made`] here has its `last_deployed_at` yet.
#[derive(Default)]
pub(super) struct Creates {
    by_name: BTreeMap<Name, Create>,
    /// A deployment has removed these, and none has created them again.
    removed: BTreeSet<Name>,
    /// These have come back into the stack without a create, so someone has imported them.
    imported: BTreeSet<Name>,
    /// When the last deployment began. `None` without the events of any.
    pub(super) last_deployed_at: Option<Instant>,
    /// When deployments have run, or may have run because cdkd has deleted the events of that time.
    deployments: Vec<RangeInclusive<Instant>>,
}

/// What the events so far say about each logical ID.
#[derive(Default)]
struct Places {
    /// The resource that it last meant.
    current: BTreeMap<Place, Name>,
    /// The first deployment that has begun its create, as long as none has succeeded.
    begun: BTreeMap<Place, Made>,
}

impl Creates {
    /// Reads the `runs` of one life, the oldest first.
    pub(super) fn among(runs: &[PastRun]) -> Creates {
        let mut creates = Creates::default();
        let Some(last) = runs.iter().rfind(|run| run.is_deployment()) else { return creates };
        creates.last_deployed_at = Some(last.first_event_at());
        let has_all_events = runs.len() < STORED_RUNS;
        if !has_all_events {
            creates.deployments.push(Instant::EPOCH..=runs[0].first_event_at());
        }
        let mut places = Places::default();
        let mut is_before_any_state = has_all_events;
        for run in runs {
            is_before_any_state &= !run.has_ended();
            if run.is_deployment() && run.written_at.is_set() {
                let made = Made { after: run.first_event_at(), before: run.written_at, is_create_seen: true, ..Made::default() };
                creates.deployments.push(run.began_at()..=run.written_at);
                creates.add_deployment(run, Create { made, is_cancelled: !run.has_ended(), is_before_any_state }, &mut places);
            }
        }
        creates
    }

    /// Notes `create` for all that the deployment has made.
    fn add_deployment(&mut self, run: &PastRun, create: Create, places: &mut Places) {
        for line in &run.lines {
            let name = Name::from_row(&line.row());
            match (&*line.event_type, &*line.operation, name) {
                ("RESOURCE_STARTED", "CREATE", _) => _ = places.begun.entry(line.place()).or_insert(create.made),
                ("RESOURCE_SUCCEEDED", "DELETE", _) => self.removed.extend(places.current.remove(&line.place())),
                ("RESOURCE_SUCCEEDED", "CREATE", Some(name)) => {
                    // A create also finds what an earlier, cancelled try has made.
                    let after = places.begun.remove(&line.place()).unwrap_or(create.made).after;
                    places.current.insert(line.place(), name.clone());
                    self.removed.remove(&name);
                    let first = self.by_name.entry(name).or_insert(Create { made: Made { after, ..create.made }, ..create });
                    // A later deployment may have made it again.
                    first.made.before = create.made.before;
                }
                ("RESOURCE_SUCCEEDED", _, Some(name)) => {
                    let earlier = places.current.insert(line.place(), name.clone());
                    if self.removed.remove(&name) {
                        self.imported.insert(name);
                    } else if earlier.is_some_and(|earlier| earlier != name) {
                        // The first update after an import looks just like a replacement.
                        self.add_unseen(name, create.made, create);
                    }
                }
                ("ROLLBACK_RESOURCE_SUCCEEDED", "CREATE", Some(name)) => {
                    if let Some(begun) = places.begun.remove(&line.place()) {
                        self.add_unseen(name, begun, create);
                    }
                }
                _ => {}
            }
        }
    }

    /// Notes that a deployment may have `made` a resource of which no event shows the create.
    fn add_unseen(&mut self, name: Name, made: Made, create: Create) {
        self.by_name.entry(name).or_insert(Create { made: Made { is_create_seen: false, ..made }, ..create });
    }

    /// Returns what the events say about the making of the resource, or `None` if they do not show it.
    pub(super) fn made(&self, name: &Name) -> Option<Made> {
        self.by_name.get(name).map(|create| create.made)
    }

    /// Says whether the last event about the resource is its removal.
    pub(super) fn is_removed(&self, name: &Name) -> bool {
        self.removed.contains(name)
    }

    /// Says whether the resource has come back without a create. It may then be another one with the same name.
    pub(super) fn is_imported(&self, name: &Name) -> bool {
        self.imported.contains(name)
    }

    /// Says whether a deployment can have written a state at this time.
    pub(super) fn may_have_run_at(&self, at: Instant) -> bool {
        self.last_deployed_at.is_none() || self.deployments.iter().any(|times| times.contains(&at))
    }

    /// Says whether a cancelled deployment has made the resource, and no state can have recorded it. `has_versions` says that the
    /// old versions of the states are known, and lack it.
    pub(super) fn is_only_in_cancelled_run(&self, name: &Name, has_versions: bool) -> bool {
        self.by_name.get(name).is_some_and(|create| create.is_cancelled && (has_versions || create.is_before_any_state))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WITHIN: MadeWithin = MadeWithin { from: Instant::from_millis(100_000), until: Instant::from_millis(900_000) };

    #[test]
    fn the_date_of_aws_counts_only_with_a_deployment_at_that_time_or_a_known_maker() {
        let created = Made {
            after: Instant::from_millis(200_000),
            before: Instant::from_millis(300_000),
            is_create_seen: true,
            is_maker_known: false,
            last_deployed_at: Instant::from_millis(400_000),
        };
        let replaced = Made { is_create_seen: false, ..created };
        let forgotten = Made { after: Instant::EPOCH, ..replaced };
        for (made, expected) in [
            (created, [true, false, false, true, true]),
            (replaced, [false, false, false, true, false]),
            (forgotten, [false; 5]),
            (Made { is_maker_known: true, ..forgotten }, [false, false, true, true, true]),
        ] {
            let dates = [None, Some(99_999), Some(150_000), Some(250_000), Some(350_000)];
            assert_eq!(dates.map(|at| made.agrees_with(at.map(Instant::from_millis), WITHIN)), expected, "{made:?}");
        }
    }

    #[test]
    fn a_resource_of_two_lives_fits_only_if_both_do() {
        let life = |at| Some(Made { after: at, before: at + Duration::from_millis(1), last_deployed_at: at, ..Made::default() });
        let fits = |earlier, later| Made::merged(earlier, later).is_some_and(|made| made.fits(WITHIN));
        assert!(fits(life(Instant::from_millis(200_000)), life(Instant::from_millis(300_000))));
        assert!(
            !fits(life(Instant::from_millis(50_000)), life(Instant::from_millis(300_000)))
                && !fits(life(Instant::from_millis(200_000)), life(Instant::from_millis(950_000)))
        );
        assert!(!fits(None, life(Instant::from_millis(300_000))) && !fits(life(Instant::from_millis(200_000)), None));
    }
}
