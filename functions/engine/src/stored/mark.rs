//! A mark is an object in the state bucket that says why a resource stays, when no state shows that any more. It has names, types
//! and IDs, but no property values.
//!
//! For example, a preview retains its table, which a key of the stack `Keys` encrypts. The preview's teardown adds the table to
//! the mark of that key. A teardown of `Keys` reads the mark and retains the key. Each entry of a mark is a [`Holder`]: a
//! resource or a snapshot that needs the marked resource, or a person's choice to retain it. Ebb removes an entry when its
//! resource is gone, and deletes the mark with its last entry.

use std::collections::BTreeSet;

use ebb_model::cdkd::id_case::folded;
use ebb_model::cdkd::identity::Hash;
use ebb_model::{ProvisionedBy, json};
use serde::{Deserialize, Serialize};

pub(crate) const MARK_VERSION: u64 = 5;

// The stored form has these in place of a resource type. No resource has such a type, so an older Ebb takes none of them for a need.
const RETAINED_DATA: &str = "Ebb::RetainedData";
const RETAINED_LOGS: &str = "Ebb::RetainedLogs";
const UNREAD_STACK: &str = "Ebb::Unread";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Mark {
    mark_version: u64,
    pub holders: Vec<Holder>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum HolderKind {
    /// `retainResources` or `ebb save` has named the marked resource itself.
    Request,
    /// Someone has dismissed the marked resource in a list of leftovers.
    Dismissal,
    /// The holder is a resource whose data needs the marked one, such as a retained table in the mark of its key. Its data is
    /// deleted with it.
    Resource,
    /// The holder is a resource of a stack that is gone. It stays, and does not work without the marked one.
    Dependent,
    /// The holder is data whose delete Ebb cannot see, such as a snapshot, or whatever a mark of version 1 was for.
    #[default]
    Lasting,
}

impl HolderKind {
    /// Says whether a person has chosen that the marked resource stays. Otherwise another resource needs it.
    pub fn is_choice(self) -> bool {
        matches!(self, HolderKind::Request | HolderKind::Dismissal)
    }
}

#[serde_with::apply(_ => #[serde(skip_serializing_if = "json::is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Holder {
    #[serde_with(skip_apply)]
    pub kind: HolderKind,
    /// This sentence tells a person why the marked resource stays.
    pub why: String,
    /// Names the holder as `stack/LogicalId`.
    pub id: String,
    /// The state prefix of the holder's stack. Only entries of version 1 lack it, so `None` also identifies those.
    pub(crate) prefix: Option<String>,
    pub region: String,
    pub(crate) run_id: String,
    #[serde(rename = "type")]
    pub(crate) resource_type: String,
    pub(crate) physical_id: String,
    pub(crate) provisioned_by: ProvisionedBy,
    /// These hashes tell the holder from another resource with the same ID, such as the stage `prod` of another API.
    pub(crate) identities: BTreeSet<Hash>,
    /// An ID that AWS never uses again, if the record had one.
    pub(crate) unique_id: Option<String>,
    /// Names the stack whose list of leftovers has the holder. `None` before version 3.
    pub(crate) list: Option<String>,
    /// For a need, this says that the holder lies in the marked network or container, which then stays in its state and does not
    /// become a leftover. For a request, it says that someone has saved the nested stack of the marked data.
    pub is_inside: bool,
    /// For a request, this says that a restore script has saved the data, and ends that once it is imported and deployed. Before
    /// version 5, a script's saving is that of a person.
    pub(crate) is_for_restore: bool,
    /// In the mark of an alias, this has the ID of the key that had the alias, once a teardown has seen it.
    pub key: Option<String>,
    /// In the mark of an alias, this lists the regions in which the holder may use an alias of that name. Empty before version 4.
    pub(crate) alias_regions: BTreeSet<String>,
    pub(crate) marked_type: MarkedType,
    pub(crate) found_as: FoundAs,
    /// If this is set, the entry counts only once someone dismisses the holder. A dismissal reads no state and cannot work out
    /// what its resource needs, so a run writes the entry in advance.
    pub(crate) awaits_dismissal: bool,
    /// One entry stands for the snapshots or backups that several runs have left of a resource. This is the first of those runs,
    /// and `run_id` is the last.
    pub(crate) first_run_id: Option<String>,
    /// Lists the other regions in which the holder has data.
    pub(crate) replicas: BTreeSet<String>,
    #[serde_with(skip_apply)]
    #[serde(skip)]
    pub(crate) is_unread: bool,
}

/// Refines the [`HolderKind`] of an entry with what its run has seen. That decides which answer of AWS can end the entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum FoundAs {
    #[default]
    Unsaid,
    /// The run deletes the holder, and leaves a snapshot or backups of it.
    Copy,
    /// The holder stays, and its replicas or backups can outlive it.
    Outlived,
    /// The holder is data of a stack that is deployed. In a choice, it says that someone saved the data while a state recorded
    /// it.
    Deployed,
    /// A stack has adopted the holder, which needs the marked resource only to continue working.
    InUse,
    /// AWS has snapshots or backups of the holder that the run has not made.
    OtherCopies,
    /// AWS may have such snapshots or backups, but has refused to tell.
    UnknownCopies,
    /// The holder is left in the same list as the marked resource.
    LeftWithIt,
}

/// Says what an entry is about. A mark stores it as `markedType`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Option<String>", into = "Option<String>")]
pub(crate) enum MarkedType {
    /// Whatever has the mark. That holds for the need of a key, for a choice, and for each entry before version 4.
    #[default]
    Any,
    /// The resource of this type, and no other one with the same mark.
    Type(String),
    RetainedData,
    RetainedLogs,
    UnreadStack,
}

impl From<Option<String>> for MarkedType {
    fn from(marked_type: Option<String>) -> MarkedType {
        match marked_type.as_deref() {
            None => MarkedType::Any,
            Some(RETAINED_DATA) => MarkedType::RetainedData,
            Some(RETAINED_LOGS) => MarkedType::RetainedLogs,
            Some(UNREAD_STACK) => MarkedType::UnreadStack,
            Some(name) => MarkedType::Type(name.to_owned()),
        }
    }
}

impl From<MarkedType> for Option<String> {
    fn from(marked_type: MarkedType) -> Option<String> {
        match marked_type {
            MarkedType::Any => None,
            MarkedType::Type(name) => Some(name),
            MarkedType::RetainedData => Some(RETAINED_DATA.to_owned()),
            MarkedType::RetainedLogs => Some(RETAINED_LOGS.to_owned()),
            MarkedType::UnreadStack => Some(UNREAD_STACK.to_owned()),
        }
    }
}

/// Says why Ebb cannot use a mark. Its resource then stays, and Ebb never rewrites the mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnreadMark {
    #[error("a newer version of Ebb has noted that it must stay")]
    Newer,
    #[error("Ebb cannot read its note on why it must stay")]
    Malformed,
}

impl Default for Mark {
    fn default() -> Self {
        Mark { mark_version: MARK_VERSION, holders: Vec::new() }
    }
}

impl Mark {
    /// Returns the mark with the version number that this release writes.
    pub fn in_todays_version(self) -> Mark {
        Mark { mark_version: MARK_VERSION, ..self }
    }

    /// Adds an entry. If the mark already has one with the same facts, that one gets the later run's ID. Its fingerprint then
    /// changes, so a run that has found the earlier resource gone cannot remove the renewed entry.
    pub fn add(&mut self, new: &Holder) {
        match self.holders.iter_mut().find(|known| known.facts() == new.facts()) {
            Some(known) => {
                if new.run_id > known.run_id {
                    known.why.clone_from(&new.why);
                }
                known.run_id = known.run_id.clone().max(new.run_id.clone());
                known.first_run_id = known.first_run_id.clone().min(new.first_run_id.clone());
            }
            None => self.holders.push(new.clone()),
        }
    }
}

impl Holder {
    /// Makes an entry that has only the sentence `why`. It names no resource, so no answer of AWS can end it.
    pub fn lasting(why: &str) -> Holder {
        Holder { why: why.to_owned(), ..Holder::default() }
    }

    /// Returns the entry without its runs and its sentence, which a later version may word differently. An entry of version 1 can
    /// have nothing but its sentence.
    fn facts(&self) -> Holder {
        let why = if self.prefix.is_none() { self.why.clone() } else { String::new() };
        Holder { why, run_id: String::new(), first_run_id: None, ..self.clone() }
    }

    /// Makes the entry that stands for all entries of a mark that Ebb cannot read.
    pub fn unread(why: UnreadMark) -> Holder {
        Holder { is_unread: true, ..Holder::lasting(&why.to_string()) }
    }

    pub fn is_unread(&self) -> bool {
        self.is_unread
    }
}

/// How the key of a mark can spell a physical ID, given its resource type. Today's way comes first. Version 1 has the ID as the state
/// spells it.
pub fn spellings_in_marks() -> [fn(&str, &str) -> String; 2] {
    [folded, |_, id| id.to_owned()]
}
