//! The parameter `CompatibleWith`. [`crate::compat`] says what it changes.

/// Whose values Ebb writes where releases differ: the installation's parameter `CompatibleWith`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Compatibility {
    #[default]
    Current,
    Cfb42a1,
}

impl Compatibility {
    /// Reads the environment of a function. The template allows no value that this version of Ebb does not know.
    pub fn from_vars(var: impl Fn(&str) -> Option<String>) -> Self {
        match var("EBB_COMPATIBLE_WITH").as_deref() {
            Some("cfb42a1") => Compatibility::Cfb42a1,
            _ => Compatibility::Current,
        }
    }
}
