//! The identity of each resource and the effects of its delete, as far as the states and the request tell.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::{Guard, delete_options, is_custom_resource};
use ebb_model::cdkd::bucket_folder::Folder;
use ebb_model::cdkd::id_case::folded;
use ebb_model::cdkd::identity::identities;
use ebb_model::cdkd::resource::is_true;
use ebb_model::provider::snapshot;
use ebb_model::{Resource, Run, StateDoc, text};
use serde_json::{Value, json};

use super::from_aws::has_mask;
use crate::graph::final_snapshot;
use crate::needs::{Link, Links, emptiers};
use crate::stored::record::foreseen::{Effect, Foresight};
use crate::{Fate, Graph, Node, RunRecord};

/// With this tag, CDK's `autoDeleteObjects` and `autoDeleteImages` let a handler empty the container.
const AUTO_DELETE_TAGS: [&str; 2] = ["aws-cdk:auto-delete-objects", "aws-cdk:auto-delete-images"];

/// Notes the identity of each resource and the effects of its delete in the first record of a run. `states` are by stack.
pub fn note(record: &mut RunRecord, graph: &Graph, states: &BTreeMap<&str, &StateDoc>) {
    let lives: BTreeMap<&str, Option<Value>> =
        states.iter().map(|(stack, state)| (*stack, state.member("stackInstanceId"))).collect();
    let links = Links::from_graph(graph, &record.run.region);
    for (n, node) in graph.nodes().iter().enumerate() {
        let loses_memberships = leaves_its_pool(n, record, graph, &links);
        if let Some(row) = record.resources.get_mut(&node.id) {
            let life = lives.get(node.stack.as_str()).and_then(Option::as_ref);
            row.foreseen.identity = identity(node, &record.run.region, life);
            row.foreseen.effects.extend(effects(node, &record.run));
            if loses_memberships {
                row.foreseen.effects.insert(Effect::DataLost);
            }
            if empties_folder_elsewhere(node, graph) {
                row.foreseen.effects.insert(Effect::Emptied);
            }
            if ebb_catalog::find(&node.row.resource_type).snapshot.is_some() {
                let resource = node.row.to_resource(&record.run.key().sibling(&node.stack), false);
                row.foreseen.loses_backups = resource.is_ok_and(|resource| final_snapshot::loses_backups(&resource));
            }
            row.foreseen.has_mask = has_mask(&node.row.resource_type, &node.row.properties);
        }
    }
    for emptier in emptiers(record, graph) {
        if let Some(row) = record.resources.get_mut(&emptier.handler.id) {
            row.foreseen.effects.insert(Effect::MayEmpty(emptier.container.id.clone()));
        }
    }
    let protected = states.iter().filter(|(_, state)| state.has_termination_protection());
    record.foresight =
        Some(Foresight { protected_stacks: protected.map(|(stack, _)| (*stack).to_owned()).collect(), binding: None });
}

/// Whether it is a group or a user that is deleted from a pool that stays. A deleted pool has an effect of its own.
fn leaves_its_pool(node: usize, record: &RunRecord, graph: &Graph, links: &Links<'_>) -> bool {
    let nodes = graph.nodes();
    let is_deleted_item = nodes[node].fate.is_deleted() && ebb_catalog::parts::is_item_of_pool(&nodes[node].row.resource_type);
    // Among leftovers, only the record says that a pool stays.
    let is_deleted = |pool: &Node| pool.fate.is_deleted() && record.resources.get(&pool.id).is_none_or(|row| !row.is_retained());
    is_deleted_item && !links.from(node, Link::Parent).iter().any(|&pool| is_deleted(&nodes[pool]))
}

/// Says whether the delete of a `BucketDeployment` empties a folder in a bucket outside the run.
/// A bucket of the run has effects of its own, which say what becomes of its files.
fn empties_folder_elsewhere(node: &Node, graph: &Graph) -> bool {
    let Some(folder) = Folder::emptied_by(&node.row) else { return false };
    node.fate.is_deleted() && !graph.nodes().iter().any(|other| folder.is_in(&other.row))
}

/// Returns a digest that tells the resource in AWS from another one under the same logical ID.
/// Only addresses are part of it, because the digest of a weak secret would give the secret away. `life` is the ID that cdkd
/// gives a stack when it first deploys it.
fn identity(Node { row, .. }: &Node, region: &str, life: Option<&Value>) -> String {
    let name = row.resource_type.as_str();
    let more: Vec<Option<&Value>> = if is_custom_resource(name) {
        let target = ebb_catalog::helpers::target(name).map(|target| target.property);
        ["ServiceToken"].into_iter().chain(target).map(|property| row.properties.get(property)).collect()
    } else {
        // A role that is made again has the same name, but another `RoleId`.
        let own_id = format!("{}Id", name.rsplit("::").next().unwrap_or_default());
        ["Arn", own_id.as_str()].into_iter().map(|attribute| row.attributes.get(attribute)).collect()
    };
    let parents: Vec<_> = identities(row, region).iter().map(|identity| identity.hash()).collect();
    let id = row.physical_id.as_deref().map(|id| folded(name, id));
    text::digest(json!([name, id, parents, more, life]).to_string().as_bytes())[..16].to_owned()
}

/// Returns what the delete of a resource does to its data, such as a loss or a final snapshot. Empty if it stays or holds no
/// data.
fn effects(node: &Node, run: &Run) -> BTreeSet<Effect> {
    let Node { stack, row, fate, .. } = node;
    let name = row.resource_type.as_str();
    if !fate.is_deleted() || !ebb_catalog::can_hold_data(name) {
        return BTreeSet::new();
    }
    let skips_snapshot = run.skips_snapshot(stack, row);
    let Ok(resource) = row.to_resource(&run.key().sibling(stack), skips_snapshot) else { return BTreeSet::new() };
    let is_member = name.ends_with("::DBInstance") && resource.is_cluster_member();
    let has_snapshot = *fate == Fate::Snapshot && !skips_snapshot && !is_member;
    let has_backups = snapshot::keeps_backups(&row.properties) || final_snapshot::is_taken_anyway(node) && !skips_snapshot;
    let all = [
        (Effect::DataLost, ebb_catalog::goes_with_contents(name) && !is_member && !has_snapshot),
        (Effect::Emptied, is_emptied(&resource, run)),
        (Effect::SecretLost, name == "AWS::SecretsManager::Secret"),
        (Effect::KeyDeleted, ebb_catalog::is_kms_key(name)),
        (Effect::FinalSnapshot, has_snapshot && final_snapshot::has_own_data(row)),
        (Effect::Backups, has_backups),
    ];
    all.into_iter().filter(|(_, applies)| *applies).map(|(effect, _)| effect).collect()
}

/// Whether the request or the stack lets the delete remove what is in the container, whatever that is by then.
pub fn is_emptied(resource: &Resource, run: &Run) -> bool {
    let name = resource.resource_type.as_str();
    match ebb_catalog::find(name).guard {
        Some(Guard::Data) => {
            // The properties that Ebb passes on for a container, such as `EmptyOnDelete`, all empty it.
            let mut passed_on =
                delete_options::for_type(name).filter(|(_, effect)| *effect == delete_options::PropertyEffect::PassedOn);
            run.options.delete_data
                || passed_on.any(|(property, _)| resource.flag(property))
                || AUTO_DELETE_TAGS.iter().any(|tag| is_true(resource.tag(tag)))
        }
        Some(Guard::Contents) => run.options.delete_data && (!name.starts_with("AWS::Backup::") || run.confirms(resource)),
        Some(Guard::DeletionProtection) | None => false,
    }
}
