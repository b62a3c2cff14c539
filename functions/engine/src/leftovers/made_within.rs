//! Says what the option `madeWithin` changes for an entry. A run with it deletes only what a deployment of the stack has made within
//! its dates. In return, it needs no confirmation for an orphan or a log group with that proof. It ends no choice of a person.
//!
//! For example, the list of `Shop-pr-42` has a table that another repository's pull request 42 left last year, and one that
//! today's pull request has renamed. The run deletes only the second.

use std::collections::BTreeMap;

use ebb_model::cdkd::history::{Made, Unrecorded};
use ebb_model::log_groups::written_by;
use ebb_model::request::MadeWithin;
use ebb_model::{Code, Instant, RequestOption, Run, text};

use super::WhyEntryStays;
use crate::retention::origin::needs_proof;
use crate::stored::list::{Entry, Kind, LeftBy, Stuck};
use crate::{Graph, Node, RunRecord};

const NO_PROOF: &str = "Ebb cannot prove that it is the preview's";
const OTHER_DATES: &str = "the dates of its deployments do not fit the pull request";
const NO_CREATE: &str = "nothing shows that a deployment has made it, so someone may have imported it";

/// Notes in a first record when the resources were `made` that need a proof or can leave an entry, and the `earlier_writers` of log groups. The
/// others would only enlarge a record that each step writes.
pub fn note_made(record: &mut RunRecord, graph: &Graph, mut made: BTreeMap<String, Made>, earlier_writers: &[Unrecorded]) {
    for Node { id, row, .. } in graph.nodes() {
        let is_retained = record.resources.get(id).is_some_and(|row| row.is_retained() || row.check.needs_proof);
        let is_held = record.traces.candidates.iter().any(|candidate| candidate.holds.contains(id));
        let leaves_data = ebb_catalog::can_hold_data(&row.resource_type) || !written_by(row).is_empty();
        if !(is_retained || is_held || leaves_data || needs_proof(row) || row.resource_type.starts_with("AWS::KMS::")) {
            made.remove(id);
        }
    }
    for writer in earlier_writers {
        let id = Node::new(&writer.stack, writer.row.clone()).id;
        // A resource of the state can have the same logical ID, and the proof of another one says nothing about it.
        if !record.resources.contains_key(&id) {
            made.extend(writer.made.map(|when| (id, when)));
        }
    }
    record.traces.made = made;
}

impl WhyEntryStays {
    /// Returns the reason of a leftover that may be someone else's, because of `why`.
    pub fn unproven_origin(why: &str) -> WhyEntryStays {
        WhyEntryStays::new(Code::UnprovenOrigin, format!("{NO_PROOF}: {why}"))
    }

    /// Returns when a resource was `made`, if cdkd's files leave only AWS's date to be compared. Otherwise returns why it stays.
    pub fn unless_made_within(made: Option<Made>, within: MadeWithin) -> Result<Made, WhyEntryStays> {
        match made {
            Some(made) if made.fits(within) => Ok(made),
            Some(_) => Err(WhyEntryStays::unproven_origin(OTHER_DATES)),
            None => Err(WhyEntryStays::unproven_origin(NO_CREATE)),
        }
    }
}

impl Entry {
    /// Says whether a run with these dates deletes the leftover only with the proof. A subnet that has stayed for a database needs
    /// none, unless its stack was torn down before the pull request was opened.
    pub fn needs_proof(&self, within: MadeWithin) -> bool {
        !self.facts.needs_no_proof || self.left_at < within.from
    }

    /// Returns when the leftover was made, if that fits the dates. The worker still compares it with AWS's date.
    pub fn made_within(&self, within: MadeWithin) -> Option<Made> {
        // AWS dates a snapshot, and not the resource whose data it has.
        let made = self.facts.made.filter(|made| made.fits(within) && (made.is_create_seen || !self.is_copy()))?;
        // AWS makes a log group at its first line, which can come long after the deployment of its writer.
        Some(if self.kind == Kind::LogGroup { Made { after: Instant::EPOCH, is_maker_known: true, ..made } } else { made })
    }

    /// Says whether the leftover is a log group that its stack has only written to, and that others may write to as well.
    pub(super) fn is_only_used(&self) -> bool {
        self.cause == Some(LeftBy::SparedLogs) && !self.facts.is_only_retained && self.facts.made.is_none()
    }

    /// Returns the call for attention of a leftover that `delete-everything` has spared with this `code`.
    pub(super) fn stuck_as_spared(&self, code: Code, why: &str, run: &Run) -> Stuck {
        let option = if code == Code::SetByHand { RequestOption::RemoveProtection } else { RequestOption::ConfirmResources };
        let can_be_deleted = self.facts.confirmable || self.kind != Kind::Orphan;
        let way_out = (can_be_deleted && run.may_offer(option.field())).then(|| option.field().to_owned());
        Stuck { why: text::brief(why, 400), way_out }
    }

    /// Says whether the request has dates, and the proof for them takes the place of the confirmation that the leftover needs.
    pub(super) fn is_proven_for(&self, run: &Run) -> bool {
        run.options.made_within.is_some_and(|within| self.made_within(within).is_some())
    }

    /// Returns the cause that the leftover has for a request that has proven it. A choice stays what it is.
    pub(super) fn cause_if_proven(&self) -> Option<LeftBy> {
        match self.cause {
            Some(LeftBy::Orphan) if self.kind == Kind::Orphan && (self.facts.was_candidate || self.facts.was_spared) => {
                Some(LeftBy::DeletionPolicy)
            }
            Some(LeftBy::SparedLogs) if !self.facts.is_only_retained => Some(LeftBy::MadeByAws),
            other => other,
        }
    }

    /// Returns why a request with dates leaves the leftover for lack of a proof. `None` if it has the proof, or needs none because
    /// a choice or the leftover's type decides.
    pub(super) fn lack_of_proof(&self, run: &Run) -> Option<WhyEntryStays> {
        let within = run.options.made_within?;
        let has_other_reason = self.is_routine() || self.never().is_some_and(|never| never.code != Code::Retained);
        if has_other_reason || !self.needs_proof(within) || self.made_within(within).is_some() {
            return None;
        }
        Some(WhyEntryStays::unproven_origin(match self.facts.made {
            Some(made) if !made.fits(within) => OTHER_DATES,
            _ if self.is_retained_by_cdkd() => "cdkd has retained it, and someone may have imported it or handed it over",
            _ if self.is_begun_create() => "a deployment began to create it, and its name is unknown",
            _ if self.cause == Some(LeftBy::LeftBehind) => "no state has recorded it",
            _ if self.kind == Kind::Orphan && !self.facts.was_spared => {
                "someone may have imported it, or taken it out of the stack to save it"
            }
            _ => NO_CREATE,
        }))
    }
}
