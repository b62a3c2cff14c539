//! The answers to a keep and to a release.

use super::{StackWords, When, with_account};
use crate::base::text;
use crate::tell::client::{Keeping, Released};

impl StackWords<'_> {
    pub fn kept(self, keeping: &Keeping, when: When<'_>) -> String {
        let name = self.name();
        let until = when(keeping.kept().last_minute());
        let message = match keeping {
            Keeping::Kept(_) => format!("{name} is kept until {until}"),
            Keeping::KeptLonger(longer) => {
                format!("nothing was changed: {} already keeps {name} until {until}", text::display(&longer.who))
            }
            Keeping::TooLate(_) => {
                format!(
                    "the keep is set until {until}, but a teardown of {name} has already begun, and the keep does not stop it"
                )
            }
        };
        with_account(&message, self.account)
    }

    pub fn released(self, released: &Released) -> String {
        self.says(if released.was_kept { "is not kept any more" } else { "was not kept" })
    }
}
