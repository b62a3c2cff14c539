//! What a person may expect of a choice, and does not get.

use ebb_model::StateDoc;
use ebb_model::id::nesting;

use crate::leftovers::noun;
use crate::needs::{Link, Links};
use crate::older_cdkd::adoption::EXPOSED_TO_PUSH;
use crate::stored::list::Entry;
use crate::{Fate, Node};

const ENCLOSED: &str = "what it lies in, such as its subnets, stays in the stack. So each teardown ends Partial, until you \
                        retain that, too. `ebb list` then prints the command";

/// Saving asks no service but S3, and cdkd's files do not tell whether such data is deleted.
pub(super) const MAY_BE_GONE: &str = "only the stack's history names it, so check in AWS that it still exists";

/// Returns what saving this deployed data does not give, for people, or `None` if there is no such limit.
pub(super) fn limit_for_deployed(Node { stack, row, .. }: &Node, is_enclosed: bool) -> Option<String> {
    let mut limits = limits_for_type(stack, &row.resource_type, Fate::recorded(row).is_deleted());
    if is_enclosed {
        limits.push(ENCLOSED.to_owned());
    }
    in_one_text(&limits)
}

/// Returns what saving this leftover does not give, for people, or `None` if there is no such limit, as for a snapshot.
pub(super) fn limit_for_leftover(entry: &Entry) -> Option<String> {
    if entry.is_copy() {
        return None;
    }
    in_one_text(&limits_for_type(entry.origin().0, &entry.resource_type, !entry.is_retained_by_its_stack()))
}

/// Returns a sentence for each limit of saving that follows from the type, its policy, or a nested stack.
fn limits_for_type(stack: &str, resource_type: &str, has_policy_delete: bool) -> Vec<String> {
    let mut limits = Vec::new();
    if resource_type == "AWS::S3::Bucket" && has_policy_delete {
        limits.push(format!("after a teardown, a deployment can delete the bucket: {EXPOSED_TO_PUSH}"));
    }
    if resource_type == "AWS::CloudFormation::Stack" {
        limits.push("a teardown that names this nested stack itself also counts as a confirmation".to_owned());
    } else if nesting::is_nested(stack) {
        limits.push("after a teardown, no import brings it back into its nested stack".to_owned());
    }
    if let Some(part) = ebb_catalog::find(resource_type).contains.iter().find(|part| ebb_catalog::parts::is_route(part)) {
        limits.push(format!("a teardown still deletes each {} of its stack in it that leads to another resource", noun(part)));
    }
    limits
}

/// Joins the limits into one text, or returns `None` if there is none.
fn in_one_text(limits: &[String]) -> Option<String> {
    (!limits.is_empty()).then(|| limits.join(". Also, "))
}

/// Whether `data` lies in a network or a container that its `state` would delete. AWS refuses that while the data exists.
pub(super) fn is_enclosed(data: &Node, state: &StateDoc) -> bool {
    let mut nodes = vec![data.clone()];
    for row in data.row.dependencies.iter().filter_map(|id| state.row(id)).filter(|row| Fate::recorded(row).is_deleted()) {
        if ebb_catalog::find(&row.resource_type).contains.contains(&data.row.resource_type.as_str()) {
            return true;
        }
        nodes.push(Node::new(&data.stack, row));
    }
    !Links::among(&nodes, "").from(0, Link::Network).is_empty()
}
