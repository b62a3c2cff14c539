//! Says how a run asks AWS about a [candidate](ebb_model::cdkd::history), and what it does with the answer.

use ebb_model::cdkd::history::LastSeen;
use ebb_model::{Instant, ResourceId, Row, Run, text};

use crate::marks::key_name;
use crate::stored::list::{Entry, Kind};
use crate::stored::record::{Candidate, Existence, OtherCopies, ResourceAddress};
use crate::task::Probe;
use crate::{Fate, Node, Retention, RunRecord};

/// Says what a run does about a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Treatment {
    Listed,
    /// The candidate is gone, and its snapshots or backups are listed.
    CopiesListed,
    /// No answer of AWS could ever end the candidate's entry, so only the report names it.
    Reported,
    Forgotten,
}

impl Candidate {
    /// Returns the name of the candidate's task and of its saved row: `Shop/Orders@seen-1a2b3c4d5e6f`.
    pub fn name(&self) -> String {
        format!("{}@seen-{}", self.id, &text::digest(format!("{}\n{}", self.resource_type, self.physical_id).as_bytes())[..12])
    }

    pub fn stack(&self) -> &str {
        ResourceId::in_stack("", &self.id).stack
    }

    pub fn treatment(&self) -> Treatment {
        match self.existence {
            Some(Existence::Exists) => Treatment::Listed,
            Some(Existence::Gone) if self.copies == Some(OtherCopies::Exist) => Treatment::CopiesListed,
            Some(Existence::Gone) => Treatment::Forgotten,
            _ if self.needs_a_yes => Treatment::Forgotten,
            None if self.facts.is_of_cancelled_deployment() && !ebb_catalog::parts::is_part(&self.resource_type) => {
                Treatment::Listed
            }
            None if !ebb_catalog::parts::is_store(&self.resource_type) => Treatment::Reported,
            None | Some(Existence::NotAsked | Existence::Asked | Existence::Unknown) => Treatment::Listed,
        }
    }

    pub fn has_entry(&self) -> bool {
        matches!(self.treatment(), Treatment::Listed | Treatment::CopiesListed)
    }

    /// Says whether the candidate is a begun create, and AWS has the resource under the name of one of the `others`.
    pub fn is_found_among(&self, others: &[Candidate]) -> bool {
        let is_its_resource = |other: &Candidate| {
            let is_same_create = other.id == self.id && other.facts.last_seen == Some(LastSeen::InUnfinishedRun);
            is_same_create && other.record_at.is_none() && other.existence == Some(Existence::Exists)
        };
        self.physical_id.is_empty() && others.iter().any(is_its_resource)
    }

    /// Says whether the candidate is this orphan of a state, and has either an entry or the answer that it is gone.
    pub(crate) fn stands_for(&self, orphan: &ResourceAddress) -> bool {
        let is_same = self.resource_type == orphan.resource_type && self.physical_id == orphan.physical_id;
        is_same && !self.physical_id.is_empty() && (self.has_entry() || self.existence == Some(Existence::Gone))
    }

    /// Tells a person why the candidate has an entry.
    pub(crate) fn reason(&self) -> &str {
        match self.treatment() {
            Treatment::CopiesListed => "the stack once had it. It is deleted, but AWS has snapshots or backups of it",
            _ if self.existence == Some(Existence::Exists) => &self.why,
            _ => self.facts.last_seen.and_then(LastSeen::why_unverified).unwrap_or(&self.why),
        }
    }

    pub(crate) fn probe(&self) -> Probe {
        Probe::new(&self.physical_id, &self.facts).with_date(self.rolled_back_in.is_some())
    }

    /// Returns the candidate as a retained resource, with its whole `record` if the caller has that.
    pub fn node(&self, record: Option<&Row>) -> Node {
        let ResourceId { stack, logical_id } = ResourceId::in_stack("", &self.id);
        let row = record.cloned().unwrap_or_else(|| self.probe().row(logical_id, &self.resource_type));
        Node { fate: Fate::Retain(Retention::Policy), ..Node::new(stack, row) }
    }

    /// Tells a person why a resource stays for the candidate. `None` if nothing does.
    pub(crate) fn why_it_needs(&self) -> Option<String> {
        let id = &self.id;
        match self.copies {
            Some(copies) => Some(copies.why(id)),
            None if self.treatment() != Treatment::Listed => None,
            None if self.record_at.is_some() => Some(format!("is used by {id}, which an earlier deployment has left")),
            None => Some(format!("may encrypt the orphan {id}")),
        }
    }

    /// Says whether `node` stays if the candidate does. Its snapshots and backups need only its keys.
    pub(crate) fn needs(&self, node: &Node) -> bool {
        let is_its_key = key_name(&node.row).is_some_and(|name| self.facts.needs.contains(name));
        match self.copies {
            Some(_) => is_its_key && ebb_catalog::is_kms_key(&node.row.resource_type),
            None => is_its_key || self.holds.contains(&node.id),
        }
    }
}

impl Entry {
    /// Says whether the entry stands for a create that has only begun. No one can ask AWS about that, so a dismissal ends what it
    /// needs.
    pub fn is_begun_create(&self) -> bool {
        self.facts.was_candidate && self.physical_id.is_empty()
    }

    /// Says whether only a dismissal can end this entry, because Ebb cannot ask AWS about its candidate.
    pub fn ends_only_by_dismissal(&self) -> bool {
        self.facts.was_candidate && !self.can_be_asked() && self.probe().is_none()
    }

    pub(crate) fn is_confirmable_orphan(&self) -> bool {
        self.kind == Kind::Orphan && self.facts.confirmable
    }

    /// Says whether the leftover is a bucket that was older than its stack. The other orphans that a person can confirm were
    /// candidates, or `delete-everything` has spared them.
    pub(crate) fn is_taken_over(&self) -> bool {
        self.is_confirmable_orphan() && !self.facts.was_candidate && !self.facts.was_spared
    }

    /// Says whether the request deletes the leftover although data may need it.
    pub(crate) fn are_needs_overridden(&self, run: &Run) -> bool {
        self.is_confirmed_by(run) && self.can_override_needs()
    }

    /// Says whether a confirmation of this leftover also overrides what needs it. That is not so for an orphan: people confirm it
    /// to say that no one has rescued it, and not that its data may be lost. They do the same with a key of a failed deployment.
    pub(crate) fn can_override_needs(&self) -> bool {
        self.kind != Kind::Orphan && !(self.facts.was_candidate && ebb_catalog::is_kms_key(&self.resource_type))
    }

    /// Returns the time at which the leftover's stack stopped recording it. A candidate is listed long after that, and another
    /// stack may have had it in between.
    pub fn left_state_at(&self) -> Instant {
        match &self.facts.identifier {
            Some(identifier) if self.facts.was_candidate && identifier.created_before.is_set() => identifier.created_before,
            _ => self.left_at,
        }
    }

    /// Returns what the teardown has asked AWS, if this is the entry of a candidate without a saved row, or of its snapshots and
    /// backups.
    pub(crate) fn probe(&self) -> Option<Probe> {
        let has_no_row = self.kind == Kind::Backups || self.row_name().is_none();
        (self.facts.was_candidate && has_no_row && self.facts.identifier.is_some())
            .then(|| Probe::new(&self.physical_id, &self.facts))
    }
}

impl RunRecord {
    /// Says whether the request deletes `node` although data may need it. For a leftover, [`Entry::are_needs_overridden`]
    /// decides.
    pub fn overrides_needs_of(&self, node: &Node) -> bool {
        match self.traces.listed.entries.get(&node.id) {
            Some(entry) => entry.are_needs_overridden(&self.run),
            None => self.run.confirms_id(node.resource_id()),
        }
    }
}
