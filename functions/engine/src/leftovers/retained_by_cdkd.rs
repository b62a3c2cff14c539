//! Lists what [cdkd has retained](ebb_model::cdkd::history::retained_by_cdkd) like an orphan. `delete-everything` deletes it with the
//! proof, but only a week after a mail has named it: the team may have relied for months on `cdkd destroy` leaving its data.

use std::time::Duration;

use ebb_catalog::is_kms_key;
use ebb_catalog::parts::is_store;
use ebb_model::cdkd::history::{FileOfStack, LastSeen, RetainedByCdkd};
use ebb_model::cdkd::identity::identity_hashes;
use ebb_model::id::execution::run_id;
use ebb_model::id::nesting;
use ebb_model::time::{days, words};
use ebb_model::{Code, Instant, ResourceId, Run, text};

use super::WhyEntryStays;
use super::facts_in_states::identifier;
use crate::orphans::can_be_asked;
use crate::stored::list::{Entry, Facts, Identifier, Kind, LeftBy, List, Notes};

pub const NOTICE: Duration = days(7);

impl List {
    /// Adds what cdkd has retained in this region, unless the list has it. Adding the same again changes nothing.
    pub fn add_retained_by_cdkd(&mut self, found: &[RetainedByCdkd], region: &str) {
        // A setting or a part ends with what it belongs to.
        for one in found.iter().filter(|one| is_store(&one.row.resource_type) || can_be_asked(&one.row)) {
            let new = entry_for(one, found, region);
            if !new.physical_id.is_empty() || is_store(&new.resource_type) {
                match self.entries.iter_mut().find(|old| old.is_same(&new) || old.key() == new.key()) {
                    None => self.entries.push(new),
                    // A later life has had it, and may have given it another use.
                    Some(old) if old.is_retained_by_cdkd() && old.run_id < new.run_id => {
                        (old.facts.made, old.notes.announced_at) = (None, None);
                    }
                    Some(_) => {}
                }
            }
        }
    }

    /// Takes the proof from what someone may have handed over since it was listed. `cdkd state orphan` empties the `retained.json`
    /// of the stack that it names, and a deployment takes out what it adopts. Ebb leaves cdkd's entries in the file, so that it never
    /// takes its own write for that.
    pub fn withdraw_proofs(&mut self, files: &[FileOfStack]) {
        for entry in self.entries.iter_mut().filter(|entry| entry.is_retained_by_cdkd()) {
            let (stack, _) = entry.origin();
            let is_listed = |stored: &FileOfStack| {
                stored.stack == stack && !stored.file.entries_of(&entry.resource_type, &entry.physical_id).is_empty()
            };
            let is_emptied =
                |stored: &FileOfStack| nesting::is_within(stack, &stored.stack) && stored.is_emptied_after(entry.left_at);
            if files.iter().any(is_emptied) || entry.facts.is_from_retained_file && !files.iter().any(is_listed) {
                entry.facts.made = None;
            }
        }
    }

    /// Notes that a mail has named these entries.
    pub fn note_announced(&mut self, named: &[Entry], now: Instant) {
        for entry in self.entries.iter_mut().filter(|entry| named.iter().any(|one| one.key() == entry.key())) {
            entry.notes.announced_at.get_or_insert(now);
        }
    }
}

fn entry_for(one: &RetainedByCdkd, all: &[RetainedByCdkd], region: &str) -> Entry {
    let RetainedByCdkd { stack, row, at, .. } = one;
    let identifier = if can_be_asked(row) { identifier(row, region, *at) } else { None };
    let needed = all.iter().filter(|other| other.run_id == one.run_id && may_need(one, other));
    let why = match row.physical_id {
        Some(_) => LastSeen::RetainedByCdkd.why(),
        None => "cdkd has retained it, and has deleted the events that have its name",
    };
    Entry {
        kind: Kind::Orphan,
        id: text::display(&ResourceId::new(stack, &row.logical_id).to_string()),
        resource_type: row.shown_type(),
        physical_id: row.physical_id.as_deref().map(text::display).unwrap_or_default(),
        cause: Some(LeftBy::Orphan),
        facts: Facts {
            confirmable: identifier.is_some(),
            identifier: identifier.map(|identifier| Identifier { created_before: *at, ..identifier }),
            identities: identity_hashes(row, region),
            needs: needed.filter_map(|other| other.row.physical_id.clone()).collect(),
            was_candidate: true,
            last_seen: Some(LastSeen::RetainedByCdkd),
            made: one.made,
            is_from_retained_file: one.is_in_file,
            ..Facts::default()
        },
        why: why.to_owned(),
        unverified: false,
        link: None,
        owner: None,
        left_at: one.ended_at,
        run_id: one.run_id.clone().unwrap_or_else(|| run_id(stack, *at)),
        dismissed: false,
        has_dismissal_mark: false,
        saved_row: None,
        notes: Notes::default(),
    }
}

/// Says whether `data` may need `other`. cdkd's files have no properties, so data needs each key of its destroy, and a database also
/// each secret and all that is no data, such as its network.
fn may_need(data: &RetainedByCdkd, other: &RetainedByCdkd) -> bool {
    let (own, other) = (data.row.resource_type.as_str(), other.row.resource_type.as_str());
    let is_database = ebb_catalog::find(own).snapshot.is_some();
    let is_for_database = other == "AWS::SecretsManager::Secret" || !ebb_catalog::can_hold_data(other);
    ebb_catalog::can_hold_data(own) && !is_kms_key(own) && (is_kms_key(other) || is_database && is_for_database)
}

impl Entry {
    pub fn is_retained_by_cdkd(&self) -> bool {
        self.kind == Kind::Orphan && self.facts.last_seen == Some(LastSeen::RetainedByCdkd)
    }

    /// Returns why `delete-everything` does not delete the leftover yet, or `None` if it needs no notice or that is over.
    pub(super) fn waits_for_notice(&self, run: &Run) -> Option<WhyEntryStays> {
        if run.options.made_within.is_none() || !self.is_retained_by_cdkd() || self.is_confirmed_by(run) {
            return None;
        }
        let why = match self.notes.announced_at.map(|at| at + NOTICE) {
            Some(end) if end <= run.timestamp => return None,
            Some(end) => format!("cdkd has retained it, and its notice ends on {}", words::in_utc(end)),
            None => "cdkd has retained it, and no mail has announced its delete yet".to_owned(),
        };
        Some(WhyEntryStays::new(Code::Retained, why))
    }
}
