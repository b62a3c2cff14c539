//! Works out what an entry of a mark means. The stored form spreads that over several fields, so that older versions of Ebb can
//! read it.

use crate::stored::mark::{FoundAs, Holder, HolderKind, MarkedType};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    /// A person wants the marked resource to stay.
    Choice(Chosen),
    /// Data, a snapshot or backups need the marked resource.
    NeededByData,
    /// A resource that stays does not work without the marked one, or lies in it.
    NeededToWork,
    /// A stack has retained the marked data, and another one has adopted it.
    RetainedData,
    /// The list of this entry's stack has the marked log group.
    RetainedLogs,
    /// A leftover may need anything of the marked stack, which its run could not read.
    UnreadStack,
    /// Ebb cannot read the mark, so it may mean any of the others.
    UnreadMark,
}

/// Says how a person has made a choice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Chosen {
    /// A run has retained the resource by request, or someone has saved its leftover.
    Named,
    /// Someone has saved the resource while a state recorded it.
    WhileDeployed,
    /// Someone has saved the nested stack that recorded the resource.
    WithItsStack,
    Dismissed,
}

impl Holder {
    pub(crate) fn meaning(&self) -> Meaning {
        match (self.kind, &self.marked_type) {
            _ if self.is_unread => Meaning::UnreadMark,
            (HolderKind::Dismissal, _) => Meaning::Choice(Chosen::Dismissed),
            (HolderKind::Request, _) if self.is_inside => Meaning::Choice(Chosen::WithItsStack),
            (HolderKind::Request, _) if self.found_as == FoundAs::Deployed => Meaning::Choice(Chosen::WhileDeployed),
            (HolderKind::Request, _) => Meaning::Choice(Chosen::Named),
            (_, MarkedType::RetainedData) => Meaning::RetainedData,
            (_, MarkedType::RetainedLogs) => Meaning::RetainedLogs,
            (_, MarkedType::UnreadStack) => Meaning::UnreadStack,
            (HolderKind::Dependent, _) => Meaning::NeededToWork,
            (HolderKind::Resource | HolderKind::Lasting, _) => Meaning::NeededByData,
        }
    }
}
