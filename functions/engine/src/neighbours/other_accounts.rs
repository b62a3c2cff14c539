//! Finds the data that its own policy lets another account read. No state of this bucket shows whether that account uses it.
//!
//! For example, a bucket's policy allows `s3:GetObject` to the root of an analytics account. One that only lets the account of Elastic
//! Load Balancing write its logs does not count.

use ebb_catalog::parts::is_store;
use ebb_model::{Arn, Run, json};
use serde_json::Value;

use crate::Node;
use crate::graph::Reasons;
use crate::needs::{Link, Links, statements};

/// How the actions begin that a mere writer needs.
const WRITES: [&str; 3] = ["abort", "getbucketacl", "put"];

/// The keys and data stores among `nodes` that others may read, each with a sentence that says who.
pub(crate) fn shared_with_accounts(nodes: &[Node], run: &Run) -> Reasons {
    let links = Links::among(nodes, &run.region);
    let mut shared = Reasons::new();
    // Most stacks admit no one, and finding the policies of each store takes longer than this.
    if !nodes.iter().any(|node| reader(node, &run.account).is_some()) {
        return shared;
    }
    for (n, store) in nodes.iter().enumerate().filter(|(_, node)| is_store(&node.row.resource_type)) {
        let mut policies = links.from(n, Link::Setting).into_iter().chain([n]);
        if let Some(reader) = policies.find_map(|policy| reader(&nodes[policy], &run.account)) {
            shared.insert(store.id.clone(), format!("a policy of this stack gives {reader} access to it"));
        }
    }
    shared
}

/// Returns, in words, another account or an organization that the policy allows more than to write, or `None` if there is none.
fn reader(policy: &Node, own_account: &str) -> Option<String> {
    for statement in statements(&policy.row, "Allow").iter().filter(|statement| !only_writes(statement)) {
        let mut principals = json::texts(&statement["Principal"]["AWS"]);
        for (operator, tests) in statement["Condition"].as_object().into_iter().flatten() {
            if operator.contains("Not") {
                continue;
            }
            for (key, value) in tests.as_object().into_iter().flatten() {
                match key.to_ascii_lowercase().as_str() {
                    "aws:principalorgid" | "aws:principalorgpaths" => return Some("an organization".to_owned()),
                    "aws:principalaccount" | "aws:principalarn" => principals.extend(json::texts(value)),
                    _ => {}
                }
            }
        }
        for principal in principals {
            let account = Arn::parse(principal).map_or(principal, |arn| arn.account);
            if account.len() == 12 && account.bytes().all(|digit| digit.is_ascii_digit()) && account != own_account {
                return Some(format!("the account {account}"));
            }
        }
    }
    None
}

/// Says whether the statement has actions, and all are ones that a mere writer needs.
fn only_writes(statement: &Value) -> bool {
    let is_write = |action: &&str| {
        let verb = action.split_once(':').map_or(*action, |(_, verb)| verb).to_ascii_lowercase();
        WRITES.iter().any(|start| verb.starts_with(start))
    };
    let actions = json::texts(&statement["Action"]);
    !actions.is_empty() && actions.iter().all(is_write)
}
