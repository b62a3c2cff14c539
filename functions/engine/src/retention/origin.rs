//! A teardown of `delete-everything` deletes data, and what a template retains, only if a deployment of its preview has made that.
//! This says which resources need that proof, and what their checks get. The worker completes it with AWS's answers.
//!
//! For example, a preview has a table that it has created, and a database that someone has imported. The table is deleted. The
//! database is retained with its subnets, and is listed like an orphan, so that no schedule deletes it.

use ebb_catalog::parts::{is_part, is_store};
use ebb_model::provider::sharing::admitted;
use ebb_model::{Code, Preflight, Row, Run, StateDoc};

use crate::graph::fate::released;
use crate::needs::{Link, Links, statements};
use crate::{Fate, Node, ResourceRecord};

/// A wave has room for so many accounts in each task. Data that its template shares with more of them stays.
const MOST_ADMITTED: usize = 20;

/// Says whether the resource needs the proof by its own record.
pub fn needs_proof(row: &Row) -> bool {
    is_store(&row.resource_type) || Fate::recorded(row).is_retained() && stands_alone(row)
}

/// Says whether the resource is a thing of its own in AWS. Any other follows what it belongs to.
fn stands_alone(row: &Row) -> bool {
    let name = &row.resource_type;
    let is_in_aws = !row.is_nested_stack() && ebb_catalog::find(name).method != ebb_catalog::Method::RecordOnly;
    is_in_aws && !is_part(name) && !ebb_catalog::is_cdk_helper(name) && !ebb_catalog::is_account_setting(name)
}

/// Returns the nodes that need the proof. `root` is the state of the run's stack.
pub fn to_prove<'a>(nodes: &'a [Node], run: &Run, root: Option<&StateDoc>) -> Vec<&'a Node> {
    // A nested stack moves only if it is retained, and that policy covers all of its resources.
    let has_moved = root.is_some_and(|state| state.detached_from().is_some());
    let released = released(nodes, run);
    let mut to_prove = Vec::new();
    for (n, node) in nodes.iter().enumerate() {
        if needs_proof(&node.row) || (has_moved || released.binary_search(&n).is_ok()) && stands_alone(&node.row) {
            to_prove.push(node);
        }
    }
    to_prove
}

/// Returns the other accounts that the templates let use the data `store`, in its own properties or in its policy.
pub(crate) fn admitted_by_template(run: &Run, nodes: &[Node], links: &Links<'_>, store: usize) -> Vec<String> {
    if run.options.made_within.is_none() || !is_store(&nodes[store].row.resource_type) {
        return Vec::new();
    }
    let policies = links.from(store, Link::Setting).into_iter().chain(links.from(store, Link::SecretPart)).chain([store]);
    let allowed = Vec::from_iter(policies.flat_map(|policy| statements(&nodes[policy].row, "Allow")));
    admitted(&allowed, &run.account).into_iter().take(MOST_ADMITTED).collect()
}

impl ResourceRecord {
    /// Returns the code with which its check has taken the resource out of the reach of `delete-everything`, if it has.
    pub(crate) fn spared_as(&self) -> Option<Code> {
        match self.check.result {
            Some(Preflight::Refuses { reason: reason @ (Code::UnprovenOrigin | Code::SetByHand), .. }) => Some(reason),
            _ => None,
        }
    }
}
