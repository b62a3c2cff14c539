//! What the terminal and the dashboard say when a person keeps, releases, unlocks or stops something. Stacks of several accounts can
//! have one name, so every answer names its account.

mod keep;
mod stop;
mod unlock;

use ebb_model::text::sentence;
use ebb_model::{Instant, StackRef, text};
pub use stop::{RunToStop, way_to_stop};
pub use unlock::{BEFORE_UNLOCK, why_not_unlock};

/// Writes a time for the reader.
pub(crate) type When<'a> = &'a dyn Fn(Instant) -> String;

const MOST_ACCOUNTS: usize = 10;

/// Writes about one stack.
#[derive(Clone, Copy)]
pub struct StackWords<'a> {
    pub stack: &'a StackRef,
    pub account: &'a str,
}

impl StackWords<'_> {
    /// `Shop in us-east-1 (account 123456789012)`.
    pub fn title(self) -> String {
        with_account(&self.name(), self.account)
    }

    /// Returns `Shop in us-east-1 {what} (account 123456789012)`.
    pub fn says(self, what: &str) -> String {
        with_account(&format!("{} {what}", self.name()), self.account)
    }

    /// Makes a sentence of `message`. A sentence that begins with the stack's name gets no capital letter.
    pub fn sentence(self, message: &str) -> String {
        if message.starts_with(&self.name()) { format!("{message}.") } else { sentence(message) }
    }

    fn name(self) -> String {
        text::display(&format!("{} in {}", self.stack.stack, self.stack.region))
    }
}

pub fn with_account(words: &str, account: &str) -> String {
    format!("{words} (account {})", text::display(account))
}

/// `account 123456789012`, or `accounts 123456789012, 210987654321`.
pub fn accounts_in_words(accounts: &[String]) -> String {
    let noun = if accounts.len() == 1 { "account" } else { "accounts" };
    text::display(&format!("{noun} {}", text::first(accounts, MOST_ACCOUNTS, ", ")))
}

#[cfg(test)]
mod tests;
