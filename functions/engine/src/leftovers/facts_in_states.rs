//! Takes from the states what an entry says about its resource. That has IDs, but no other value of a property.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::{Method, is_kms_key};
use ebb_model::cdkd::identity;
use ebb_model::cdkd::identity::{Hash, identity_hashes};
use ebb_model::cdkd::kms::key_id;
use ebb_model::cdkd::state::{Proof, bare_row};
use ebb_model::provider::snapshot;
use ebb_model::{Code, Instant, ProvisionedBy, Row, Scope, is_masked, text};
use serde_json::Map;

use super::parts::wholes;
use crate::needs::{Cause, HowItStays, Links, Survivor, aliases, keys_named_by, own_keys, walk};
use crate::references::IdentifierIndex;
use crate::retention::origin::needs_proof;
use crate::stored::list::{Facts, Identifier, LeftBy, UniqueId};
use crate::{Fate, Graph, Node, RunRecord};

/// Notes the facts of each retained resource, and of each that can leave a snapshot or backups. A neighbour can retain more
/// during the run, so each look at the neighbours calls this again.
pub fn note_facts(record: &mut RunRecord, graph: &Graph) {
    if record.run.dry_run || record.run.scope() == Scope::Leftovers {
        return;
    }
    let (nodes, region) = (graph.nodes(), &record.run.region);
    let links = Links::from_graph(graph, region);
    let cause = |n: usize| record.resources.get(&nodes[n].id).and_then(Cause::from_retained_row);
    let retained: Vec<usize> = (0..nodes.len()).filter(|&n| cause(n).is_some()).collect();
    let wholes = wholes(&links, nodes, &retained);
    let whole_of = |part: usize| wholes.get(&part).map(|&(whole, _)| whole);
    let (mut found, key_aliases) = (BTreeMap::new(), aliases(graph));
    for (n, Node { id, stack, row, .. }) in nodes.iter().enumerate() {
        let may_leave_copy = ebb_catalog::find(&row.resource_type).snapshot.is_some() || snapshot::keeps_backups(&row.properties);
        let Some(own) = cause(n).or(may_leave_copy.then_some(Cause::Copy)) else { continue };
        let staying = walk(&links, &[Survivor { node: n, cause: own }], HowItStays::Retained, |other| retained.contains(&other));
        // A part stays with its whole anyway.
        let needed = staying.into_iter().map(|stay| stay.node).filter(|other| whole_of(*other) != Some(n));
        let needed = needed.filter_map(|other| plain_id(&nodes[other].row));
        let has_data = !row.resource_type.starts_with("AWS::IAM::") && !ebb_catalog::is_custom_resource(&row.resource_type);
        let named_keys = if has_data { keys_named_by(row, &key_aliases) } else { BTreeSet::new() };
        let keys = named_keys.into_iter().chain(record.traces.earlier_keys.keys_for(row));
        let aliases = if is_kms_key(&row.resource_type) { own_keys(graph) } else { Vec::new() };
        let aliases = aliases.into_iter().filter(|(key, name)| key.id == *id && name.starts_with("alias/"));
        let is_by_policy = record.resources.get(id).is_some_and(|row| row.has_reason(Code::Retained));
        let facts = Facts {
            identifier: identifier(row, region, record.deployed_at),
            needs: needed.chain(keys).filter(|other| Some(*other) != row.physical_id.as_deref()).map(str::to_owned).collect(),
            part_of: whole_of(n).and_then(|whole| plain_id(&nodes[whole].row)).map(str::to_owned),
            attached_secrets: links
                .attached_secrets(n)
                .into_iter()
                .filter(|id| text::display(id) == *id)
                .map(str::to_owned)
                .collect(),
            aliases: aliases.map(|(_, name)| name.to_owned()).collect(),
            identities: identity_hashes(row, region),
            usual_cause: (own == Cause::Request && Fate::recorded(row).is_deleted()).then_some(LeftBy::NeededByStack),
            is_retained_for_others: is_by_policy && Fate::from_record(&record.run, stack, row).is_deleted(),
            needs_no_proof: !needs_proof(row) && record.resources.get(id).is_some_and(|row| !row.check.needs_proof),
            ..Facts::default()
        };
        found.insert(id.clone(), facts);
    }
    for (id, mut facts) in found {
        // The graph of a later step lacks what is deleted, such as the alias of a key.
        if let Some(earlier) = record.traces.facts.remove(&id) {
            facts.needs.extend(earlier.needs);
            facts.aliases.extend(earlier.aliases);
            facts.attached_secrets.extend(earlier.attached_secrets);
            facts.usual_cause = facts.usual_cause.or(earlier.usual_cause);
        }
        record.traces.facts.insert(id, facts);
    }
}

/// Returns the physical ID, if it can be stored as it is. That of a custom resource can be a secret.
fn plain_id(row: &Row) -> Option<&str> {
    row.address().ok().filter(|id| text::display(id) == *id && !ebb_catalog::is_custom_resource(&row.resource_type))
}

/// Returns what a later run needs to address and recognise the resource. Returns `None` if Ebb cannot delete the resource, or if
/// no later run could prove that the resource is the stack's own.
pub(crate) fn identifier(row: &Row, region: &str, deployed_at: Instant) -> Option<Identifier> {
    let (name, id) = (row.resource_type.as_str(), plain_id(row)?);
    let is_deletable = matches!(ebb_catalog::find(name).method, Method::Provider | Method::CloudControl)
        && ebb_catalog::cannot_delete(name).is_none();
    // What a failed deployment created may have become someone else's before the teardown. Only its date shows that later.
    let to_prove = row.remnant.as_ref().filter(|remnant| remnant.proof != Proof::NotNeeded);
    if !is_deletable || to_prove.is_some_and(|remnant| remnant.recorded_at.is_none()) {
        return None;
    }
    let bare = bare_row(&row.logical_id, name, id);
    let all = words(row, region);
    let mut addresses = BTreeMap::new();
    let mut known = words(&bare, region);
    for (attribute, value) in row.attributes.iter().filter_map(|(name, value)| Some((name, value.as_str()?))) {
        let is_plain = !is_masked(value) && !value.contains(['?', '@']) && text::display(value) == value;
        let alone = Row { attributes: Map::from_iter([(attribute.clone(), value.into())]), ..bare.clone() };
        let added: Vec<Hash> =
            words(&alone, region).into_iter().filter(|word| all.contains(word) && !known.contains(word)).collect();
        let is_own_arn = value.starts_with("arn:") && (attribute == "Arn" || attribute.ends_with("Arn") && value.ends_with(id));
        if is_plain && (is_own_arn || !added.is_empty()) {
            known.extend(added);
            addresses.insert(attribute.clone(), value.to_owned());
        }
    }
    Some(Identifier {
        by_cloud_control: row.provisioned_by == ProvisionedBy::CloudControl,
        created_before: match name {
            // S3 moves the date of a bucket when the teardown removes its policy. AWS makes its own log groups again.
            "AWS::S3::Bucket" if to_prove.is_none() => Instant::EPOCH,
            "AWS::Logs::LogGroup" if to_prove.is_none() && id.starts_with("/aws/") => Instant::EPOCH,
            _ => row.remnant.as_ref().and_then(|remnant| remnant.recorded_at).unwrap_or(deployed_at),
        },
        unique_id: unique_id(row),
        addresses,
    })
}

/// Returns the words by which another state can name the resource.
pub(crate) fn words(row: &Row, region: &str) -> BTreeSet<Hash> {
    IdentifierIndex::from_rows([row].into_iter(), region).hashes(0).collect()
}

/// Returns the ID that tells the resource from a later one with its name. For an alias, that is the ID of its key.
fn unique_id(row: &Row) -> Option<UniqueId> {
    let (attribute, value) = match row.resource_type.as_str() {
        "AWS::KMS::Alias" => ("TargetKeyId", key_id(row.properties.get("TargetKeyId")?.as_str()?)?),
        name => (ebb_catalog::unique_ids::attribute(name)?, identity::unique_id(row)?),
    };
    Some(UniqueId { attribute: attribute.to_owned(), value: text::display(value) })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_entry_stores_only_the_attributes_by_which_a_stack_can_name_its_resource() {
        let host = "shop.cluster-abcdefgh.us-east-1.rds.amazonaws.com";
        let mut cluster = bare_row("Db", "AWS::RDS::DBCluster", "shop");
        cluster.attributes = json!({"Endpoint.Address": host, "Endpoint.Port": "5432"}).as_object().unwrap().clone();
        let addresses = identifier(&cluster, "us-east-1", Instant::EPOCH).unwrap().addresses;
        assert_eq!(addresses, BTreeMap::from([("Endpoint.Address".to_owned(), host.to_owned())]));
    }
}
