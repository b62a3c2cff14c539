//! The message attribute `kind`, with which a subscription can leave out the mails that tell no news.
//!
//! SNS drops a message that lacks an attribute of the subscription's filter, so every mail has a kind.
//! <https://docs.aws.amazon.com/sns/latest/dg/sns-subscription-filter-policies.html>

use ebb_model::WarningKind;
use serde_json::{Value, json};

use super::owners;
use super::verdict::MailVerdict;

/// Filters list these by name, so a mail of a new kind would not reach their subscribers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MailKind {
    Attention,
    Notice,
    Swept,
    Routine,
}

/// What a mail is about.
#[derive(Clone, Copy, Debug)]
pub(super) enum Occasion {
    Announcement {
        stacks: usize,
    },
    /// The trial of `ebb doctor` has ended, and a person waits for its mail.
    Trial,
    End {
        verdict: MailVerdict,
        /// Whether one of its warnings [is serious](is_serious), or is missing for lack of room.
        has_serious_warning: bool,
        /// Whether it reports deletes of a sweep that a schedule may have started.
        has_swept: bool,
    },
}

impl MailKind {
    pub(super) fn for_occasion(occasion: Occasion) -> MailKind {
        match occasion {
            Occasion::Announcement { stacks: 0 } => MailKind::Routine,
            Occasion::Announcement { .. } => MailKind::Notice,
            Occasion::Trial
            | Occasion::End { verdict: MailVerdict::NeedsAttention, .. }
            | Occasion::End { verdict: MailVerdict::HasWarnings, has_serious_warning: true, .. } => MailKind::Attention,
            Occasion::End { has_swept: true, .. } => MailKind::Swept,
            Occasion::End { .. } => MailKind::Routine,
        }
    }

    fn name(self) -> &'static str {
        match self {
            MailKind::Attention => "attention",
            MailKind::Notice => "notice",
            MailKind::Swept => "swept",
            MailKind::Routine => "routine",
        }
    }

    pub(super) fn is_in(self, notification: &super::Notification) -> bool {
        notification.attributes.as_ref().is_some_and(|attributes| attributes["kind"]["StringValue"] == self.name())
    }

    /// `MessageAttributes` for `Publish`: the kind, and the owners if there are any.
    pub(super) fn attributes<'a>(self, owners: impl IntoIterator<Item = &'a String>) -> Value {
        let mut attributes = owners::attributes(owners).unwrap_or_else(|| json!({}));
        attributes["kind"] = json!({"DataType": "String", "StringValue": self.name()});
        attributes
    }
}

/// Says whether a warning of this kind makes a mail one of the kind `attention`. A pattern matches no stack in each night without
/// previews, and a stack that retains data has the other two warnings as a matter of course. Any other warning can be the only
/// sign of a fault.
pub(super) fn is_serious(warning: WarningKind) -> bool {
    !matches!(warning, WarningKind::Unmatched | WarningKind::RetainedNames | WarningKind::StaysForOther)
}
