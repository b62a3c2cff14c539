//! The kinds of warnings. Programs decide by them, and Ebb sorts and groups warnings by them before it cuts a list.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub enum WarningKind {
    /// A dry run found the stack locked.
    Locked,
    /// The state could not be written at the end, so it still lists deleted resources.
    StateNotWritten,
    /// A dry run found that a resource which stays needs something of a stack in `goesWith`.
    RetainedNeedsOther,
    /// The run deletes something that another stack names, or Ebb cannot tell whether one does.
    OtherStack,
    /// Data can be lost, because the request confirms that, or because its protection stays off.
    LostData,
    /// A resource stays, because another stack needs it.
    StaysForOther,
    /// A part of a sweep's request matches no stack.
    Unmatched,
    /// Retained resources have names that the stack's next deployment may ask for.
    RetainedNames,
    /// A state has a schema that this version of Ebb does not know.
    UnknownState,
    /// A delete can fail, for example because it has failed in an earlier teardown.
    MayFail,
    /// Something stays in AWS although neither a policy nor another stack retains it, or Ebb cannot tell whether something does.
    NotDeleted,
    /// Stacks of a sweep need one another, so only their imports give them an order.
    UnorderedCycle,
    /// Any other warning.
    General,
    /// A kind that only a newer release knows.
    #[serde(other)]
    Unknown,
}

/// What a run may warn of without an order. A delete that loses data is not among these: a run retains such data, unless it has a
/// `Confirmed`. Each becomes the [`WarningKind`] with its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Caution {
    Locked,
    StateNotWritten,
    RetainedNeedsOther,
    /// Only for what has no data, or what the request has ordered.
    OtherStack,
    /// The run deletes no data, but someone else can afterwards, such as cdkd. It becomes [`WarningKind::LostData`].
    LeftExposed,
    StaysForOther,
    RetainedNames,
    UnknownState,
    MayFail,
    NotDeleted,
    General,
}

impl From<Caution> for WarningKind {
    fn from(caution: Caution) -> WarningKind {
        match caution {
            Caution::Locked => WarningKind::Locked,
            Caution::StateNotWritten => WarningKind::StateNotWritten,
            Caution::RetainedNeedsOther => WarningKind::RetainedNeedsOther,
            Caution::OtherStack => WarningKind::OtherStack,
            Caution::LeftExposed => WarningKind::LostData,
            Caution::StaysForOther => WarningKind::StaysForOther,
            Caution::RetainedNames => WarningKind::RetainedNames,
            Caution::UnknownState => WarningKind::UnknownState,
            Caution::MayFail => WarningKind::MayFail,
            Caution::NotDeleted => WarningKind::NotDeleted,
            Caution::General => WarningKind::General,
        }
    }
}

/// The first warning of each kind.
pub type WarningKinds = BTreeMap<WarningKind, String>;

impl WarningKind {
    /// Returns the place of this kind in a sorted list. The most important kind has the lowest.
    pub fn rank(self) -> u8 {
        match self {
            WarningKind::OtherStack | WarningKind::LostData | WarningKind::RetainedNeedsOther => 0,
            WarningKind::Unmatched => 1,
            WarningKind::Locked | WarningKind::StateNotWritten | WarningKind::UnknownState => 2,
            WarningKind::MayFail | WarningKind::NotDeleted => 3,
            WarningKind::UnorderedCycle | WarningKind::General | WarningKind::Unknown => 4,
            // The plan shows these resources anyway.
            WarningKind::StaysForOther => 5,
            WarningKind::RetainedNames => 6,
        }
    }

    /// Whether the warning can be all that stands between a run and harm to another stack or to data.
    pub fn is_vital(self) -> bool {
        self.rank() == 0
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    pub kind: WarningKind,
    pub text: String,
}

/// A list of warnings. In the JSON of an output, they are two lists of the object that flattens them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, derive_more::Deref, derive_more::DerefMut)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema), schemars(with = "WarningLists"))]
#[serde(from = "WarningLists", into = "WarningLists")]
pub struct Warnings(Vec<Warning>);

#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct WarningLists {
    /// The most important warnings.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
    /// The kind of each of them, in the same order. It is left out if all are general.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    kinds_of_warnings: Vec<WarningKind>,
}

impl Warning {
    pub fn new(kind: WarningKind, text: &str) -> Warning {
        Warning { kind, text: crate::text::display(text) }
    }
}

impl Warnings {
    pub fn texts(&self) -> Vec<String> {
        self.iter().map(|warning| warning.text.clone()).collect()
    }

    /// Returns the text of the first warning of this kind.
    pub fn first_of(&self, kind: WarningKind) -> Option<&str> {
        self.iter().find(|warning| warning.kind == kind).map(|warning| warning.text.as_str())
    }

    pub fn first_of_each_kind(&self) -> WarningKinds {
        let mut first = WarningKinds::new();
        for Warning { kind, text } in self.iter() {
            first.entry(*kind).or_insert_with(|| text.clone());
        }
        first
    }

    /// Adds a warning at the end. A text that the list has keeps its place, and gets the new kind unless that is `General`.
    pub fn add(&mut self, new: Warning) {
        match self.iter_mut().find(|known| known.text == new.text) {
            Some(known) if new.kind != WarningKind::General => known.kind = new.kind,
            Some(_) => {}
            None => self.push(new),
        }
    }
}

/// Puts the most important first.
impl FromIterator<Warning> for Warnings {
    fn from_iter<I: IntoIterator<Item = Warning>>(warnings: I) -> Self {
        let mut warnings = Vec::from_iter(warnings);
        warnings.sort_by_key(|warning| warning.kind.rank());
        Warnings(warnings)
    }
}

impl From<WarningLists> for Warnings {
    fn from(lists: WarningLists) -> Warnings {
        let kinds = lists.kinds_of_warnings.into_iter().chain(std::iter::repeat(WarningKind::General));
        Warnings(kinds.zip(lists.warnings).map(|(kind, text)| Warning { kind, text }).collect())
    }
}

impl From<Warnings> for WarningLists {
    fn from(warnings: Warnings) -> WarningLists {
        let are_general = warnings.iter().all(|warning| warning.kind == WarningKind::General);
        let kinds_of_warnings = if are_general { Vec::new() } else { warnings.iter().map(|warning| warning.kind).collect() };
        WarningLists { warnings: warnings.texts(), kinds_of_warnings }
    }
}
