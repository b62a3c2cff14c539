//! Everything that Ebb knows of the forms of earlier releases. The rest of the code uses today's names only, and calls this
//! module where a value enters or leaves a function. `docs/upgrading.md` has the table of old names.
//!
//! Old field names are always written beside today's. A field cannot have two values, so [`Compatibility`] chooses the value.

mod answers;
mod names;
pub(crate) mod own_names;
mod read;
mod reports;
mod request_id;
mod run_record;
#[cfg(test)]
pub(crate) mod schemas;
#[cfg(test)]
mod tests;

pub(crate) use read::{force_unlock_request, output};
pub use read::{group, selection};
pub use request_id::earlier_response_key;
pub(crate) use run_record::run_record;

/// Whose values Ebb writes where releases differ: the app's parameter `CompatibleWith`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Compatibility {
    #[default]
    Current,
    Cfb42a1,
}

impl Compatibility {
    /// Reads the environment of a function. The template allows no value that this release does not know.
    pub fn from_vars(var: impl Fn(&str) -> Option<String>) -> Self {
        match var("EBB_COMPATIBLE_WITH").as_deref() {
            Some("cfb42a1") => Compatibility::Cfb42a1,
            _ => Compatibility::Current,
        }
    }
}
