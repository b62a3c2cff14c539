//! Sorts what is left of a preview's stack, for `delete-everything`. It reads only the list, with what earlier runs have noted in
//! it. So a mark, a guardrail or AWS can still stop the delete of a [`Standing::Deletable`] entry.
//!
//! For example, a list has a table that a colleague has saved, its key, and an imported bucket. The first two stay on purpose, and
//! the bucket needs attention.

use std::collections::BTreeMap;

use ebb_model::request::{MadeWithin, OnlyLeftovers};
use ebb_model::{Code, Instant, Options, Run};
use serde::{Deserialize, Serialize};

use super::{NOTICE, Sort};
use crate::stored::list::{Entry, Kind, List};

/// Says why a leftover of a preview is still there. What needs a person comes last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Standing {
    /// A run with `madeWithin` may delete it.
    Deletable,
    /// cdkd has retained it. Such a run may delete it a week after a mail has named it.
    AwaitsNotice,
    /// AWS deletes the key after its waiting period.
    PendingDeletion,
    /// Someone has saved, dismissed or retained it, or a leftover that needs it.
    Saved,
    /// Another stack or other data needs it, or a guardrail protects it.
    Needed,
    /// It is a setting of the account, the role of that setting, or something that any stack can use by its name.
    ForAccount,
    /// The preview has only written to this log group.
    OnlyUsed,
    /// AWS retains these backups of a deleted resource.
    AwsBackups,
    /// The dates of its deployments do not fit the pull request, or a leftover needs it whose dates do not.
    OtherDates,
    /// Ebb cannot prove that it is the preview's, or that a leftover is which needs it.
    Unproven,
    /// A person has protected or shared it, or a leftover that needs it.
    SetByHand,
    /// Ebb cannot delete it, or a leftover that needs it.
    #[serde(other)]
    Stuck,
}

impl Standing {
    pub fn needs_attention(self) -> bool {
        matches!(self, Standing::OtherDates | Standing::Unproven | Standing::SetByHand | Standing::Stuck)
    }

    pub fn stays_on_purpose(self) -> bool {
        self != Standing::Deletable && !self.needs_attention()
    }

    /// Says whether a night looks at the leftover again. It may be gone by then, or nothing may need it any more.
    pub fn can_change(self) -> bool {
        !matches!(self, Standing::PendingDeletion | Standing::OnlyUsed)
    }
}

/// Describes one leftover of a preview.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Remainder {
    pub standing: Standing,
    /// Has the `stack/LogicalId` of the resource, or of the deleted resource that it belonged to.
    pub id: String,
    #[serde(rename = "type")]
    pub resource_type: String,
    /// The ID or name in AWS, which can contain the account's ID. It is empty if the create has only begun.
    pub physical_id: String,
    /// Says what people call it: `table`, `final snapshot`.
    pub noun: String,
    pub holds_data: bool,
    /// Says whether Ebb only expects it to exist.
    pub unverified: bool,
    /// Says why it needs attention, if its entry knows more than the standing says. It can name the account.
    pub why: Option<String>,
    /// Says when the notice ends, if a mail has announced its delete.
    pub notice_ends_at: Option<Instant>,
}

impl Remainder {
    /// Says whether only a mail is missing, and the week after it.
    pub fn is_to_announce(&self) -> bool {
        self.standing == Standing::AwaitsNotice && self.notice_ends_at.is_none()
    }
}

/// Returns what remains of the list, each with its standing for a pull request with these dates.
pub fn sort_remains(list: &List, within: MadeWithin, now: Instant) -> Vec<Remainder> {
    let run = Run { options: options_for(within), timestamp: now, ..Run::default() };
    let entries = Vec::from_iter(list.entries.iter().filter(|entry| entry.dismissed || entry.is_open(now)));
    let mut standings = Vec::from_iter(entries.iter().map(|entry| own_standing(entry, &run, within)));
    pass_on(&entries, &mut standings);
    let mut remains = Vec::new();
    for (entry, standing) in entries.into_iter().zip(standings) {
        let standing = match standing {
            Standing::Deletable if entry.waits_for_notice(&run).is_some() => Standing::AwaitsNotice,
            // The list does not show every need, such as that of an account's setting for its role.
            Standing::Deletable if entry.notes.is_needed => Standing::Needed,
            other => other,
        };
        remains.push(Remainder {
            standing,
            id: entry.id.clone(),
            resource_type: entry.resource_type.clone(),
            physical_id: entry.physical_id.clone(),
            noun: entry.noun(),
            holds_data: entry.sort() == Sort::Data && !ebb_catalog::is_kms_key(&entry.resource_type),
            unverified: entry.unverified,
            why: if standing.needs_attention() { why_it_needs_attention(entry, &run) } else { None },
            notice_ends_at: entry.notes.announced_at.map(|at| at + NOTICE),
        });
    }
    remains
}

fn why_it_needs_attention(entry: &Entry, run: &Run) -> Option<String> {
    let by_last_run = || entry.stuck().map(|stuck| stuck.why.clone());
    entry.lack_of_proof(run).map(|bar| bar.why).or_else(by_last_run)
}

/// Returns those options of `delete-everything` that decide about an entry.
fn options_for(within: MadeWithin) -> Options {
    Options {
        only_leftovers: Some(OnlyLeftovers::All),
        delete_data: true,
        delete_retained: true,
        made_within: Some(within),
        ..Options::default()
    }
}

/// Returns the standing that the entry has by itself.
fn own_standing(entry: &Entry, run: &Run, within: MadeWithin) -> Standing {
    match entry.bar_after_notice(run).map(|bar| bar.code) {
        _ if entry.kind == Kind::PendingDeletion => Standing::PendingDeletion,
        Some(Code::RetainedByRequest) => Standing::Saved,
        _ if entry.is_routine() => Standing::ForAccount,
        _ if entry.is_only_used() => Standing::OnlyUsed,
        _ if !entry.notes.used_by.is_empty() => Standing::Needed,
        Some(_) if entry.kind == Kind::Backups => Standing::AwsBackups,
        Some(Code::UnprovenOrigin) if entry.facts.made.is_some_and(|made| !made.fits(within)) => Standing::OtherDates,
        Some(Code::UnprovenOrigin) => Standing::Unproven,
        Some(_) => Standing::Stuck,
        None => after_last_check(entry, within),
    }
}

/// Returns the standing of an entry that the list does not bar, by what a run with these dates has last heard from AWS.
fn after_last_check(entry: &Entry, within: MadeWithin) -> Standing {
    let refused = entry.notes.refused_by_aws.as_ref().filter(|refused| refused.made_within == Some(within));
    match refused.map(|refused| refused.reason.code()) {
        None => Standing::Deletable,
        Some(Some(Code::UnprovenOrigin | Code::Unproven | Code::TakenOver | Code::CreatedAgain)) => Standing::Unproven,
        Some(Some(Code::SetByHand)) => Standing::SetByHand,
        Some(_) if entry.stuck().is_some() => Standing::Stuck,
        Some(_) => Standing::Needed,
    }
}

/// Gives each part the standing of its whole, and each deletable entry that of a staying one which needs it.
fn pass_on(entries: &[&Entry], standings: &mut [Standing]) {
    let mut by_name: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (n, entry) in entries.iter().enumerate().filter(|(_, entry)| !entry.is_copy()) {
        for name in super::names(entry) {
            by_name.entry(name).or_default().push(n);
        }
    }
    let mut staying = Vec::from_iter((0..entries.len()).filter(|&n| standings[n] != Standing::Deletable));
    // The last one is taken first, and a purpose outweighs a call for attention.
    staying.sort_by_key(|&n| std::cmp::Reverse(standings[n]));
    while let Some(n) = staying.pop() {
        for &needed in entries[n].facts.needs.iter().filter_map(|name| by_name.get(name.as_str())).flatten() {
            if standings[needed] == Standing::Deletable {
                standings[needed] = standings[n];
                staying.push(needed);
            }
        }
    }
    for (part, entry) in entries.iter().enumerate() {
        let named = entry.facts.part_of.as_ref().and_then(|name| by_name.get(name.as_str()));
        if let Some(&whole) = named.into_iter().flatten().find(|&&whole| entries[whole].facts.part_of.is_none())
            && standings[part] != Standing::Saved
        {
            standings[part] = standings[whole];
        }
    }
}
