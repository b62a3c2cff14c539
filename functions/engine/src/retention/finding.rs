//! Defines what a cause says about one resource.

use ebb_model::Code;

/// Says that a resource stays for a cause of its own, and why.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The resource, as `stack/LogicalId`.
    pub(super) id: String,
    pub(super) code: Code,
    pub(super) why: String,
    pub(super) rank: Rank,
    /// If this is set, `confirmResources` overrides the cause. The run then warns that it deletes the resource "although …".
    pub(super) although: Option<String>,
    /// Says whether the resource stays for lack of an answer. The run warns of that, and `why` completes "because it …".
    pub(super) is_unanswered: bool,
    pub(super) note: Note,
}

/// Says what a finding does to a resource that is already retained. A resource has one reason, and usually the first one stays.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rank {
    First,
    /// It replaces a reason that only tells of a policy, an option or an age, which would mislead.
    OverOptions,
    /// It also replaces a missing proof, because more stays with a person's choice.
    Choice,
    Always,
    /// It retains nothing, and only replaces the words of a reason. The code still decides what stays with the resource.
    OnlyWords,
}

/// Says what the record notes in addition to the status and the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Note {
    None,
    /// The resource stays only until the run has deleted this one, so it is not retained.
    Until(String),
    /// AWS may say that the marks for which it stays have ended.
    MayEnd,
    /// The leftover stays for the snapshots or backups of this one.
    ForCopiesOf(usize),
    /// Ebb could not ask AWS about the data of this leftover.
    Unasked,
    /// The list remembers this like any other answer of AWS, so that a sweep does not start a run for it every night.
    RefusedByAws,
    /// The leftover stays only because another entry of its resource decides.
    LeftAgain,
    /// A stack uses the leftover. It has also adopted these, which leave the list.
    InUse {
        adopted: Vec<usize>,
    },
}

impl Finding {
    pub fn new(id: &str, code: Code, why: impl Into<String>) -> Finding {
        let rank = if code == Code::RetainedByRequest { Rank::Choice } else { Rank::First };
        Finding { id: id.to_owned(), code, why: why.into(), rank, although: None, is_unanswered: false, note: Note::None }
    }

    #[must_use]
    pub fn ranked(self, rank: Rank) -> Finding {
        Finding { rank, ..self }
    }

    pub(super) fn noting(self, note: Note) -> Finding {
        Finding { note, ..self }
    }

    /// Returns the finding for a cause that `confirmResources` overrides.
    pub(super) fn unless_confirmed(self, although: String) -> Finding {
        Finding { although: Some(although), ..self }
    }
}

impl Rank {
    /// Says whether a finding of this rank replaces a reason with the code `known`.
    pub(super) fn replaces(self, known: Code) -> bool {
        match self {
            Rank::First | Rank::OnlyWords => false,
            Rank::OverOptions => known == Code::Retained,
            Rank::Choice => matches!(known, Code::Retained | Code::UnprovenOrigin),
            Rank::Always => true,
        }
    }
}
