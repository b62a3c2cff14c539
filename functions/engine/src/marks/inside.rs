//! Finds what the leftovers of one stack need of each other. Their list shows that, but a stack that imports one of them does not
//! read the list. So these needs get the marks that they would get between two stacks.
//!
//! For example, a preview retains a function and its table, because `Prod` calls the function. Another stack imports the table with
//! the policy `Delete`. Its teardown reads the table's mark, and retains the table.
//!
//! What CDK retains by default needs only keys, so an ordinary preview writes no such mark.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::Method;
use ebb_model::cdkd::kms::is_data;

use crate::needs::{Cause, HowItStays, Link, Links, SECRET, Survivor, all_survivors, steps};
use crate::stored::list::Kind;
use crate::stored::mark::{Holder, HolderKind};
use crate::{Graph, Node, RunRecord};

/// Returns the retained resources of the run that other retained ones need, each with an entry for its mark.
pub fn needs_inside<'a>(record: &RunRecord, graph: &'a Graph) -> Vec<(&'a Node, Holder)> {
    let (nodes, links, listed) = (graph.nodes(), Links::from_graph(graph, &record.run.region), &record.traces.listed);
    let is_left_in_aws = |Node { id, row, .. }: &Node| {
        matches!(ebb_catalog::find(&row.resource_type).method, Method::Provider | Method::CloudControl)
            && record.resources.get(id).is_some_and(|row| row.is_retained())
            && listed.entries.get(id).is_none_or(|entry| entry.kind == Kind::Retained)
    };
    // For the marked resource and the one that needs it: whether the first stays in its state.
    let mut needs: BTreeMap<(usize, usize), bool> = BTreeMap::new();
    let mut if_dismissed: BTreeSet<(usize, usize)> = BTreeSet::new();
    for survivor in all_survivors(record, nodes, &links) {
        let by = &nodes[survivor.node];
        // An adoption writes marks of its own.
        if !is_left_in_aws(by) || listed.adopted.contains(&by.id) {
            continue;
        }
        for parent in links.from(survivor.node, Link::Parent) {
            if is_left_in_aws(&nodes[parent]) && !only_serves(&links, survivor, parent, Link::Parent) {
                if_dismissed.insert((parent, survivor.node));
            }
        }
        for step in steps(&links, survivor, |_| true) {
            let needed = &nodes[step.node];
            let is_need = !step.link.is_part() && !only_serves(&links, survivor, step.node, step.link);
            if is_need && is_left_in_aws(needed) && !has_mark_of_data(by, needed) {
                *needs.entry((step.node, survivor.node)).or_default() |= step.effect == HowItStays::Held;
            }
        }
    }
    let entry = |((marked, by), is_inside): ((usize, usize), bool)| {
        let why = format!("{} is retained and needs it", listed.id_in_list(&nodes[by].id));
        let mut holder =
            Holder::new(HolderKind::Dependent, &record.run, &nodes[by], &why).needing(&nodes[marked].row).left_with_it();
        holder.is_inside = is_inside;
        (&nodes[marked], holder)
    };
    if_dismissed.retain(|need| !needs.contains_key(need));
    let prepared =
        if_dismissed.into_iter().map(|need| entry((need, false))).map(|(marked, holder)| (marked, holder.if_dismissed()));
    needs.into_iter().map(entry).chain(prepared).collect()
}

/// Says whether `needed` is a key, or the password of the data `by`. These have their marks already.
fn has_mark_of_data(by: &Node, needed: &Node) -> bool {
    needed.row.resource_type.starts_with("AWS::KMS::") || needed.row.resource_type == SECRET && is_data(&by.row.resource_type)
}

/// Says whether `part` only configures `whole`, and so does not need it. The policy of a bucket stays for the bucket, and not the
/// other way round. But someone can use the stage of an API.
fn only_serves(links: &Links<'_>, part: Survivor, whole: usize, link: Link) -> bool {
    let is = |kind| links.from(whole, kind).contains(&part.node);
    part.cause != Cause::Request && (is(Link::Setting) || is(Link::SecretPart) || link == Link::Uses && is(Link::Configures))
}

#[cfg(test)]
mod tests {
    use ebb_model::{Instant, Run};
    use serde_json::{Value, json};

    use super::*;
    use crate::graph::testing::rows;
    use crate::waves::begin;

    const KEY: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";

    /// A teardown of a stack whose resources all have the policy `Retain`.
    fn retaining(resources: Value) -> (RunRecord, Graph) {
        let mut nodes = rows(resources);
        for node in &mut nodes {
            node.set_policy("Retain");
        }
        let graph = Graph::build(nodes).unwrap();
        let run = Run { stack: "S".into(), region: "us-east-1".into(), ..Run::default() };
        (begin(run, &graph, BTreeMap::new(), Vec::new(), Instant::from_millis(1)), graph)
    }

    /// The marked resource, the one that needs it, and whether that counts only after a dismissal.
    fn marks(record: &RunRecord, graph: &Graph) -> Vec<(String, String, bool)> {
        let needs = needs_inside(record, graph).into_iter();
        needs.map(|(marked, holder)| (marked.row.logical_id.clone(), holder.id.clone(), holder.awaits_dismissal())).collect()
    }

    #[test]
    fn a_function_that_a_neighbour_calls_marks_its_table_unless_a_stack_has_adopted_the_function() {
        let (mut record, graph) = retaining(json!([
            ["Key", "AWS::KMS::Key", KEY],
            ["Orders", "AWS::DynamoDB::Table", "orders", {"SSESpecification": {"KMSMasterKeyId": KEY}}, ["Key"]],
            ["Api", "AWS::Lambda::Function", "api", {"Environment": {"Variables": {"TABLE_NAME": "orders"}}}, ["Orders"]],
        ]));
        assert_eq!(marks(&record, &graph), [], "a key has a mark of its own");
        record.resources.get_mut("S/Api").unwrap().stay.needs_outside = true;
        assert_eq!(marks(&record, &graph), [("Orders".into(), "S/Api".into(), false)]);
        record.traces.listed.adopted.insert("S/Api".into());
        assert_eq!(marks(&record, &graph), []);
    }

    #[test]
    fn a_retained_stage_needs_its_api_once_someone_dismisses_the_stage() {
        let (record, graph) = retaining(json!([
            ["Api", "AWS::ApiGateway::RestApi", "abcdefghij"],
            ["Stage", "AWS::ApiGateway::Stage", "prod", {"RestApiId": "abcdefghij", "StageName": "prod"}, ["Api"]],
        ]));
        assert_eq!(marks(&record, &graph), [("Api".into(), "S/Stage".into(), true)]);
    }
}
