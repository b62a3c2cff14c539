//! What AWS's lists say that a KMS key encrypts.

use super::blockers::Identity;
use crate::Reason;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct EncryptedData {
    pub found: Vec<Encrypted>,
    /// Whether some of that data reports an alias of the key.
    pub has_alias: bool,
    /// The lists that Ebb has not read to their end, each with its service.
    pub gaps: Vec<(&'static str, Gap)>,
}

/// A database, a volume, a snapshot or a backup.
#[derive(Clone, Debug, PartialEq)]
pub struct Encrypted {
    /// As [`ebb_catalog::copies::service_of`] names it.
    pub service: &'static str,
    /// For people: `the DB snapshot before-upgrade`.
    pub name: String,
    /// It is gone after the delete of any of these: itself, or for example the Auto Scaling group of a root volume's instance.
    pub deleted_with: Vec<Identity>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Gap {
    /// AWS does not offer the service to this account in this region, or the organization forbids all of it.
    Withheld,
    /// Ebb's role may not read the list.
    Denied,
    /// It may not read this item of the list, such as `the table orders`, whose own policy can deny that.
    Hidden(String),
    /// Another try can help, as after a throttle.
    Passing(Reason),
    /// AWS answers with an error that Ebb does not know.
    Unfinished,
}
