//! What the index stores about a state, so that checks of other stacks need not read it again. It has hashes, names, dates,
//! lifetimes and the owner, but no other values of properties.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::Instant;
use ebb_model::cdkd::deployment::Deployment;
use ebb_model::cdkd::identity::Hash;
use ebb_model::cdkd::state::{Import, NewerSchema};
use ebb_model::cdkd::tag_values::TagValues;
use ebb_model::json::is_default;
use serde::{Deserialize, Serialize};

/// What other stacks and sweeps need to know about a state.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StateSummary {
    pub region: Option<String>,
    /// When it was last written, according to the state.
    pub last_modified: Option<Instant>,
    /// The last deployment before a partial teardown. The code that reads the state takes it from the S3 metadata.
    pub before_teardown: Option<Deployment>,
    pub nested: bool,
    pub termination_protection: bool,
    /// Whether its cdkd may be too old to record `terminationProtection`.
    pub may_hide_protection: bool,
    /// The index has the schema, and not whether Ebb accepts it, because the parameter can change while the state does not.
    pub newer_schema: Option<NewerSchema>,
    pub unknown_fields: BTreeSet<String>,
    /// For a retained nested stack that is a stack of its own now: its earlier name.
    pub detached_from: Option<String>,
    /// What cdkd has not finished, as far as the state itself says so.
    pub needs_cdkd: Option<String>,
    /// Whether it has outputs, which other stacks may import.
    pub has_outputs: bool,
    #[serde_with(skip_apply)]
    pub resources: usize,
    /// The types of its resources.
    pub types: BTreeSet<String>,
    /// They tell whether it may record one of Ebb's own resources.
    pub name_starts: NameStarts,
    /// Hashes of the names of its resources that its outputs export.
    pub exported: BTreeSet<Hash>,
    /// Hashes of the names of its keys and data stores.
    pub needable: BTreeSet<Hash>,
    /// Strong reads of other stacks' exports.
    pub imports: Vec<Import>,
    /// Weak reads of other stacks' outputs.
    pub output_reads: Vec<Import>,
    /// How many resources need the tag with the due date.
    #[serde_with(skip_apply)]
    pub tagged: usize,
    /// The first of them, if the tag may be in another state of the same stack only.
    pub first_tagged: Vec<String>,
    pub tags: BTreeMap<String, TagSummary>,
    /// The value of the tag `owner`, if all resources with that tag have the same.
    pub owner: Option<String>,
    /// Which resources it records, also as orphans, and which folders it fills; see [`ebb_model::cdkd::identity::Identity`].
    pub identities: Vec<Hash>,
    /// Hashes of the words by which it may name resources of other stacks. Sorted.
    pub uses: Vec<Hash>,
    /// The log groups with AWS's default names that it records or uses.
    pub log_groups: BTreeSet<Hash>,
    /// Digests of the log groups that it records, retains or writes to.
    pub log_ties: BTreeSet<u64>,
}

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TagSummary {
    /// How many of the resources that need the tag with the due date have this one.
    #[serde_with(skip_apply)]
    pub resources: usize,
    /// Whether one of them has another value than `false`. If this is the protecting tag, it then protects the stack.
    pub protects: bool,
    /// Hashes of its values, for a `ProtectTag` with a value.
    pub plain_values: BTreeSet<Hash>,
    pub values: TagValues,
    /// For a tag that may choose the stack: the first resources that need it and do not have it.
    pub lacking: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct NameStarts(pub(crate) BTreeSet<Hash>);
