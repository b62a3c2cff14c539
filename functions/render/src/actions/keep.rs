//! The answers to a keep and to a release.

use ebb_api::keeps::{KeepReply, Keeping, NO_REASON, Released};
use ebb_api::query::Place;
use ebb_model::text;

use super::{StackWords, When, with_account};
use crate::command::{Ebb, NextCommand, Verb};

impl StackWords<'_> {
    /// Returns the answer to a keep: until when the stack is kept, that a longer keep exists, or that a teardown has already
    /// begun.
    pub(crate) fn kept(self, keeping: &Keeping, when: When<'_>) -> String {
        let name = self.name();
        let until = when(keeping.kept().last_minute());
        let message = match keeping {
            Keeping::Kept(_) => format!("{name} is kept until {until}"),
            Keeping::KeptLonger(longer) => {
                format!("nothing was changed: {} already keeps {name} until {until}", text::display(&longer.who))
            }
            Keeping::TooLate(_) => {
                format!(
                    "the keep is set until {until}, but a teardown of {name} has already begun, and the keep stops only the deletes of data that it has not started"
                )
            }
        };
        with_account(&message, self.account)
    }

    /// Returns the answer of [`StackWords::kept`], or for a deleted stack that only its leftovers are kept.
    pub fn reply_to_keep(self, reply: &KeepReply, when: When<'_>) -> String {
        let keeping = &reply.answer.keeping;
        if reply.is_deleted {
            self.says(&format!("is already deleted, so only its leftovers are kept until {}", when(keeping.kept().last_minute())))
        } else {
            self.kept(keeping, when)
        }
    }

    /// Returns the `ebb restore` that follows the reply to a keep of a deleted stack, or `None` if it cannot be printed.
    pub fn way_back(self, ebb: &Ebb, place: &Place) -> Option<NextCommand> {
        ebb.advise("To restore the stack", Verb::Restore.alone(), &place.request_for(&self.stack.stack, &self.stack.region))
    }

    /// Tells the sender of an event that the stack is deleted, and to ask an operator. The sender may not run `ebb restore`.
    pub fn deleted_for_sender(self) -> String {
        format!("to get the deleted stack {} back, ask an operator of Ebb, who can run `ebb restore` for it", self.name())
    }

    /// Returns the answer to a release, with who had kept the stack, until when and why. The keep may be that of a colleague.
    pub fn released(self, released: &Released, when: When<'_>) -> String {
        let Some(kept) = &released.kept else {
            return self.says(if released.was_kept { "is not kept any more" } else { "was not kept" });
        };
        let who = if kept.who.is_empty() { "someone" } else { &kept.who };
        let why = if kept.why.is_empty() || kept.why == NO_REASON { String::new() } else { format!(", for: {}", kept.why) };
        self.says(&text::display(&format!("is not kept any more; {who} had kept it until {}{why}", when(kept.last_minute()))))
    }
}
