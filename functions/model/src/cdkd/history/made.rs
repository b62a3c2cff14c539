//! Finds which deployment has made a resource, and when. A name does not tell: the stack `Shop-pr-42` of another repository has
//! left tables with the same beginning, and a person can import a table into a preview.
//!
//! | what the events show | what that proves |
//! | --- | --- |
//! | its create | That deployment has made it, unless AWS dates it earlier: cdkd's create also takes over what exists. |
//! | an update that gave its logical ID another physical ID | That deployment has made it, if AWS dates it within the deployment. |
//! | neither, and cdkd has deleted old events | A deployment has made it, if it is named after the stack and AWS dates it before the oldest events. |
//! | neither, and no event is missing | No deployment has made it. |
//!
//! All times are by the clock of S3, because that of the computer that ran cdkd can be wrong.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{CLOCKS_DIFFER, Name, PastRun, Place};
use crate::request::MadeWithin;
use crate::{Instant, Row, root_of};

/// cdkd deletes the events of all runs but the last so many.
const STORED_RUNS: usize = 20;

/// Says when a deployment of its stack has made a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Made {
    /// The deployment began at this time. It is 0 if its events are deleted.
    pub after: Instant,
    /// The deployment had ended by this time.
    pub before: Instant,
    /// Says whether an event shows the create. Otherwise only AWS's date of the resource can prove it.
    pub is_create_seen: bool,
    /// Says when the stack's last deployment began, which may have given the resource another use.
    pub last_deployed_at: Instant,
}

impl Made {
    /// Says whether the deployments fit these dates. AWS's date must still [agree](Made::agrees_with).
    pub fn fits(self, within: MadeWithin) -> bool {
        let began_at = if self.after.is_set() { self.after } else { self.before };
        within.contains(began_at) && within.contains(self.last_deployed_at)
    }

    /// Says whether the date that AWS gives for the resource, if any, completes the proof.
    pub fn agrees_with(self, created_at: Option<Instant>, within: MadeWithin) -> bool {
        let Some(at) = created_at else { return self.is_create_seen };
        // After a create, a later date is no objection here. The check for a resource that was created again judges it.
        let is_in_deployment = at + CLOCKS_DIFFER >= self.after && (self.is_create_seen || at <= self.before);
        at >= within.from && is_in_deployment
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

/// What the events of one life tell of the making of its resources.
#[derive(Default)]
pub(super) struct Creates {
    by_name: BTreeMap<Name, Create>,
    /// A deployment has removed these, and none has created them again.
    removed: BTreeSet<Name>,
    /// These have come back into the stack without a create, so someone has imported them.
    imported: BTreeSet<Name>,
    /// Whether the events of a deployment are there, and cdkd has deleted none.
    has_all_events: bool,
    /// What holds for a resource whose create may be among the deleted events.
    before_events: Option<Made>,
    /// The name of the outermost stack, in lower case.
    stack: String,
}

impl Creates {
    /// Reads the `runs` of one life, the oldest first.
    pub(super) fn among(runs: &[PastRun]) -> Creates {
        let mut creates = Creates::default();
        let Some(last) = runs.iter().rfind(|run| run.is_deployment()) else { return creates };
        let last_deployed_at = last.first_event_at();
        if runs.len() >= STORED_RUNS {
            creates.stack = last.lines.first().map(|line| root_of(&line.stack_name).to_lowercase()).unwrap_or_default();
            let before = runs[0].first_event_at();
            creates.before_events = Some(Made { after: Instant::EPOCH, before, is_create_seen: false, last_deployed_at });
        }
        creates.has_all_events = creates.before_events.is_none();
        let mut current = BTreeMap::new();
        let mut is_before_any_state = creates.before_events.is_none();
        for run in runs {
            is_before_any_state &= !run.has_ended();
            if run.is_deployment() && run.written_at.is_set() {
                let made = Made { after: run.first_event_at(), before: run.written_at, is_create_seen: true, last_deployed_at };
                creates.add_deployment(run, Create { made, is_cancelled: !run.has_ended(), is_before_any_state }, &mut current);
            }
        }
        creates
    }

    /// Notes `create` for all that the deployment has made. `current` has the resource that each logical ID last meant.
    fn add_deployment(&mut self, run: &PastRun, create: Create, current: &mut BTreeMap<Place, Name>) {
        for line in run.lines.iter().filter(|line| line.event_type == "RESOURCE_SUCCEEDED") {
            if line.operation == "DELETE" {
                self.removed.extend(current.remove(&line.place()));
                continue;
            }
            let Some(name) = Name::from_row(&line.row()) else { continue };
            let earlier = current.insert(line.place(), name.clone());
            let was_removed = self.removed.remove(&name);
            if line.operation == "CREATE" {
                self.by_name.entry(name).or_insert(create);
            } else if was_removed {
                self.imported.insert(name);
            } else if earlier.is_some_and(|earlier| earlier != name) {
                // The first update after an import looks just like a replacement.
                let made = Made { is_create_seen: false, ..create.made };
                self.by_name.entry(name).or_insert(Create { made, ..create });
            }
        }
    }

    /// Returns when a deployment has made a resource that a state records today, or `None` if nothing shows that one has.
    pub(super) fn for_recorded(&self, row: &Row) -> Option<Made> {
        if self.removed.contains(&Name::from_row(row)?) { None } else { self.for_unrecorded(row) }
    }

    /// Says whether the events show that a resource of today's states has come into its stack without a create. That is an import,
    /// or a replacement that looks like one.
    pub(super) fn came_without_create(&self, row: &Row) -> bool {
        let Some(name) = Name::from_row(row) else { return false };
        if self.imported.contains(&name) || self.removed.contains(&name) {
            return true;
        }
        self.by_name.get(&name).map_or(self.has_all_events, |create| !create.made.is_create_seen)
    }

    /// Returns when a deployment has made a resource that has left its state, or `None` if nothing shows that one has.
    pub(super) fn for_unrecorded(&self, row: &Row) -> Option<Made> {
        let name = Name::from_row(row).filter(|name| !self.imported.contains(name))?;
        if let Some(create) = self.by_name.get(&name) {
            return Some(create.made);
        }
        // cdkd names a resource after its stack. One with another name may have been imported in a run whose events are gone.
        let has_name_of_stack = row.physical_id.as_ref()?.to_lowercase().contains(&format!("{}-", self.stack));
        if has_name_of_stack && !self.stack.is_empty() { self.before_events } else { None }
    }

    /// Says whether a cancelled deployment has made the resource, and no state can have recorded it. `has_versions` says that the
    /// old versions of the states are known, and lack it.
    pub(super) fn is_only_in_cancelled_run(&self, name: &Name, has_versions: bool) -> bool {
        self.by_name.get(name).is_some_and(|create| create.is_cancelled && (has_versions || create.is_before_any_state))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::cdkd::state::bare_row;

    const WITHIN: MadeWithin = MadeWithin { from: Instant::from_millis(100_000), until: Instant::from_millis(900_000) };

    #[test]
    fn without_the_event_of_a_create_only_a_date_of_aws_within_the_deployment_is_a_proof() {
        let created = Made {
            after: Instant::from_millis(200_000),
            before: Instant::from_millis(300_000),
            is_create_seen: true,
            last_deployed_at: Instant::from_millis(400_000),
        };
        let replaced = Made { is_create_seen: false, ..created };
        let forgotten = Made { after: Instant::EPOCH, ..replaced };
        for (made, expected) in [
            (created, [true, false, false, true, true]),
            (replaced, [false, false, false, true, false]),
            (forgotten, [false, false, true, true, false]),
        ] {
            let dates = [None, Some(99_999), Some(150_000), Some(250_000), Some(350_000)];
            assert_eq!(dates.map(|at| made.agrees_with(at.map(Instant::from_millis), WITHIN)), expected, "{made:?}");
        }
    }

    #[test]
    fn after_cdkd_has_deleted_events_only_a_resource_with_the_name_of_its_stack_can_be_proven() {
        let forgotten = Made {
            after: Instant::EPOCH,
            before: Instant::from_millis(300_000),
            is_create_seen: false,
            last_deployed_at: Instant::from_millis(400_000),
        };
        let creates = Creates { before_events: Some(forgotten), stack: "shop-pr-4".to_owned(), ..Creates::default() };
        let table = |name: &str| Row { physical_id: Some(name.to_owned()), ..bare_row("Orders", "AWS::DynamoDB::Table", "") };
        let found =
            ["Shop-pr-4-OrdersA9B65338", "Shop-pr-42-OrdersA9B65338", "orders"].map(|name| creates.for_unrecorded(&table(name)));
        assert_eq!(found, [Some(forgotten), None, None]);
    }

    #[test]
    fn a_resource_of_two_lives_fits_only_if_both_do() {
        let life =
            |at| Some(Made { after: at, before: at + Duration::from_millis(1), is_create_seen: true, last_deployed_at: at });
        let fits = |earlier, later| Made::merged(earlier, later).is_some_and(|made| made.fits(WITHIN));
        assert!(fits(life(Instant::from_millis(200_000)), life(Instant::from_millis(300_000))));
        assert!(
            !fits(life(Instant::from_millis(50_000)), life(Instant::from_millis(300_000)))
                && !fits(life(Instant::from_millis(200_000)), life(Instant::from_millis(950_000)))
        );
        assert!(!fits(None, life(Instant::from_millis(300_000))) && !fits(life(Instant::from_millis(200_000)), None));
    }
}
