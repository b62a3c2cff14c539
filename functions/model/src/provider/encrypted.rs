//! What AWS's lists and the key's grants say that a KMS key encrypts.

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

/// Something that needs the key, or may need it, such as a database, a snapshot or a function.
#[derive(Clone, Debug, PartialEq)]
pub struct Encrypted {
    /// The service whose answer shows it, as [`ebb_catalog::copies::service_of`] names it. For a grant, that is KMS.
    pub service: &'static str,
    /// For people: `the DB snapshot before-upgrade`.
    pub name: String,
    /// It is gone after the delete of any of these: itself, or for example the Auto Scaling group of a root volume's instance.
    pub deleted_with: Vec<Identity>,
    pub evidence: Evidence,
}

/// How Ebb knows that something needs the key. The most certain comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Evidence {
    /// Its own service reports the key.
    Listed,
    /// The key has a grant for it.
    Grant,
    /// It is a bucket that Ebb may not read, and that was created after the key.
    NewerHiddenBucket,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Gap {
    /// AWS does not offer the service to this account in this region, or the organization forbids all of it.
    Withheld,
    /// Ebb's role may not read the list.
    Denied,
    /// It may not read this item of the list, such as `the backup vault daily`, whose own policy can deny that.
    Hidden(String),
    /// Another try can help, as after a throttle.
    Passing(Reason),
    /// AWS answers with an error that Ebb does not know.
    Unfinished,
}
