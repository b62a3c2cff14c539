//! What AWS says about who else has a leftover, or the data of a stack.

use std::collections::BTreeMap;

use crate::Instant;

/// Values by key.
pub type Tags = BTreeMap<String, String>;

#[derive(Clone, Default, PartialEq, Eq, derive_more::Debug)]
pub struct Standing {
    /// Why it is not left over, for people: CloudFormation has it, it is shared, or it is the log group of something that exists.
    pub claim: Option<String>,
    /// Whether CloudFormation says that one of its stacks has this very resource. A claim alone can also mean that it may.
    pub is_in_cloudformation: bool,
    /// Whether a stack is creating, importing or deleting this very resource, or has failed at that.
    pub is_changing: bool,
    /// When a CloudFormation stack last retained this very resource and let go of it, if CloudFormation still tells.
    pub let_go_at: Option<Instant>,
    /// The [fingerprints](crate::cdkd::cloudformation_id::fingerprint) of what that stack owns.
    #[debug(skip)]
    pub stack_fingerprints: Vec<String>,
    /// The ID of that stack.
    pub stack_id: Option<String>,
    /// Whether the stack may own more, for which the answer had no room.
    pub is_stack_cut_off: bool,
    /// What its delete would leave in AWS without an entry, for people.
    pub unlisted_copies: Option<String>,
    /// Its tags in AWS. With a claim, they may be missing.
    #[debug(skip)]
    pub tags: Tags,
}
