//! Summarises a state for the index, and answers from that summary what a sweep asks of a stack.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::LazyLock;

use ebb_model::cdkd::bucket_folder::Folder;
use ebb_model::cdkd::identity::{Hash, hash, identities};
use ebb_model::cdkd::owner::{only_owner, owners_of};
use ebb_model::cdkd::tag_values::TagValues;
use ebb_model::cdkd::{inline_parts, unfinished};
use ebb_model::{Instant, Row, StateDoc, text};

use super::exports::exported_words;
use super::notifications::Entries;
use crate::StateSummary;
use crate::guardrails::ProtectTags;
use crate::log_groups::named::{log_hashes, log_ties};
use crate::references::{GrantedPattern, IdentifierIndex, words_in};
use crate::stored::summary::{NameStarts, TagSummary};

/// How many of the resources that lack a tag are named.
pub(crate) const MAX_NAMED: usize = 10;

/// A hash of the release's version. The index has it together with a hash of the source, and a release uses only its own
/// index.
pub static RULES: LazyLock<Hash> = LazyLock::new(|| hash([env!("CARGO_PKG_VERSION")]));

impl StateSummary {
    /// Summarises a state for the index. `region` is the one in which its resources are.
    pub fn from_state(doc: &StateDoc, region: &str) -> StateSummary {
        let (mut recorded, mut identifiers, mut entries) = (HashSet::new(), IdentifierIndex::default(), Vec::new());
        let (mut owners, mut log_groups) = (BTreeSet::new(), Vec::new());
        let (mut types, mut stores) = (BTreeSet::new(), Vec::new());
        let mut ties_to_logs = BTreeSet::new();
        let mut name_starts = NameStarts::default();
        let mut has_patterns = false;
        let tags = StateSummary::read_tags(doc, |row| {
            has_patterns = has_patterns || !GrantedPattern::all_in(row).is_empty();
            recorded.extend(inline_parts::within(row).iter().map(|identity| identity.hash()));
            name_starts.add(row);
            recorded.extend(identities(row, region).iter().map(|identity| identity.hash()));
            recorded.extend(Folder::filled_by(row).iter().flat_map(Folder::filled_hashes));
            let target = identifiers.add(row, region);
            stores.extend(ebb_catalog::parts::is_store(&row.resource_type).then_some(target));
            entries.extend(Entries::from_row(row).map(|entries| entries.hash()));
            owners.extend(owners_of(row));
            types.insert(row.shown_type());
            log_groups.extend(log_hashes(row, region));
            ties_to_logs.extend(log_ties(row, region));
        });
        let mut summary = StateSummary {
            region: doc.region.text().map(str::to_owned),
            nested: doc.parent().is_some(),
            termination_protection: doc.has_termination_protection(),
            may_hide_protection: doc.may_hide_protection(),
            newer_schema: doc.newer_schema(),
            unknown_fields: doc.unknown_field_names(),
            detached_from: doc.detached_from().map(|from| from.stack_name),
            needs_cdkd: unfinished::in_state(doc).map(str::to_owned),
            has_outputs: !doc.output_names().is_empty(),
            resources: doc.resource_count(),
            types,
            name_starts,
            imports: doc.imports(),
            output_reads: doc.output_reads(),
            ..tags
        };
        summary.log_groups.extend(log_groups);
        summary.log_ties = ties_to_logs;
        let unknown_parts = doc.unknown_parts();
        summary.log_groups.extend(doc.orphan_rows().iter().chain(&unknown_parts).flat_map(|row| log_hashes(row, region)));
        summary.owner = only_owner(owners);
        let orphans = [doc.orphan_rows(), doc.recorded_orphans()].concat();
        recorded.extend(orphans.iter().flat_map(|orphan| identities(orphan, region)).map(|identity| identity.hash()));
        summary.identities = recorded.into_iter().collect();
        summary.identities.sort_unstable();
        let users = doc.rows().chain(doc.orphaned_data()).chain(unknown_parts);
        let mut uses = BTreeSet::from_iter(entries);
        for row in users {
            uses.extend(identifiers.foreign_words(&row, region));
            if has_patterns {
                uses.extend(identifiers.foreign_variables(&row));
            }
        }
        summary.uses = uses.into_iter().collect();
        summary.needable = stores.into_iter().flat_map(|store| identifiers.hashes(store)).collect();
        let own =
            LazyCell::new(|| (0..doc.resource_count()).flat_map(|target| identifiers.hashes(target)).collect::<HashSet<Hash>>());
        summary.exported = exported_words(doc).filter(|word| own.contains(word)).collect();
        summary
    }

    /// Adds the KMS key that encrypts the object of the state to what the stack uses.
    pub fn encrypted_with(mut self, key: Option<&str>) -> StateSummary {
        self.uses.extend(key.into_iter().flat_map(|key| words_in(&key.into())));
        self.uses.sort_unstable();
        self.name_starts.add_state_key(key);
        self
    }

    /// Summarises only the time and the tags of a state, which is much faster.
    pub(crate) fn with_only_tags(doc: &StateDoc) -> StateSummary {
        StateSummary::read_tags(doc, |_| {})
    }

    /// When cdkd last wrote the state.
    pub fn deployed_at(&self) -> Option<Instant> {
        self.before_teardown.as_ref().map(|deployment| deployment.at).or(self.last_modified)
    }

    /// Summarises only the time and the tags of a state. Passes each resource on to `also`, so that it is parsed only once.
    fn read_tags(doc: &StateDoc, mut also: impl FnMut(&Row)) -> StateSummary {
        let mut tags: BTreeMap<String, TagSummary> = BTreeMap::new();
        let mut needing: Vec<(String, BTreeSet<String>)> = Vec::new();
        let mut has_other_states = doc.parent().is_some();
        for row in doc.rows() {
            also(&row);
            has_other_states |= row.is_nested_stack();
            let keys: BTreeSet<String> = row.tags().map(|(key, _)| key.to_owned()).collect();
            for key in &keys {
                tags.entry(key.clone()).or_default().protects |= row.protected_by(key);
            }
            for (key, value) in row.tags() {
                tags.entry(key.to_owned()).or_default().plain_values.insert(ProtectTags::hash_of(value));
            }
            // A remnant has the tags of an earlier deployment. They can protect the stack, but do not say when it is due.
            if row.remnant.is_some() {
                continue;
            }
            for (key, value) in row.tags() {
                let tag = tags.entry(key.to_owned()).or_default();
                tag.values = tag.values.and(TagValues::from_tag(key, value));
            }
            if needs_due_tag(&row) {
                needing.push((row.logical_id, keys));
            }
        }
        let lacking = |key: Option<&str>| -> Vec<String> {
            let lacking = needing.iter().filter(|(_, keys)| !key.is_some_and(|key| keys.contains(key)));
            lacking.take(MAX_NAMED).map(|(id, _)| text::brief(id, 255)).collect()
        };
        for (key, tag) in &mut tags {
            tag.resources = needing.iter().filter(|(_, keys)| keys.contains(key)).count();
            if tag.values.may_choose_a_stack() {
                tag.lacking = lacking(Some(key));
            }
        }
        let first_tagged = if has_other_states { lacking(None) } else { Vec::new() };
        StateSummary { last_modified: doc.last_modified(), tagged: needing.len(), first_tagged, tags, ..StateSummary::default() }
    }
}

/// Says whether the resource needs the tag with the due date. A resource needs the tag if it has tags or can hold data, and
/// `Tags.of` reaches it. CDK's own helpers have no tags, even if the app tags the whole stack.
fn needs_due_tag(row: &Row) -> bool {
    let kind = row.resource_type.as_str();
    let is_unreachable = ebb_catalog::is_custom_resource(kind) || ebb_catalog::registry::is_untaggable(kind);
    (ebb_catalog::can_hold_data(kind) || row.tags().next().is_some()) && (!is_unreachable || may_be_table_v2(row))
}

/// Says whether the resource is a global table that CDK's `TableV2` may have made.
/// `Tags.of` reaches the global table of a `TableV2`, but no `CfnGlobalTable`. Only the logical ID tells them apart: CDK ends it
/// with a hash for a resource inside another construct.
fn may_be_table_v2(row: &Row) -> bool {
    let hash = row.logical_id.as_bytes().last_chunk::<8>();
    row.resource_type == "AWS::DynamoDB::GlobalTable"
        && hash.is_some_and(|hash| hash.iter().all(|byte| matches!(byte, b'0'..=b'9' | b'A'..=b'F')))
}

#[cfg(test)]
mod tests {
    use ebb_model::Layout;
    use ebb_model::cdkd::state::imports_of;
    use ebb_model::cdkd::state::samples::{IMPORTER, edit};

    use super::*;

    #[test]
    fn a_state_of_a_newer_schema_has_its_resources_and_imports_in_its_summary() {
        let body = edit(IMPORTER, |state| state["version"] = 999.into());
        let summary = StateSummary::from_state(&StateDoc::parse_to_read(body.as_bytes(), Layout::Regional).unwrap(), "us-east-1");
        assert!(summary.resources > 0 && !summary.imports.is_empty());
        assert_eq!(imports_of(body.as_bytes()).unwrap(), summary.imports);
    }
}
