//! Finds the roles, users and groups of other stacks to which a stack itself gives access to its data. Nothing in the other stack
//! names that data.
//!
//! For example, a preview calls `table.grantReadData(Role.fromRoleName(…))` for a role of `Platform`. That role outlives every
//! preview, so a table that stayed for it would stay for ever. Ebb retains the table [for a doubt](crate::retention::causes::doubts), until
//! a run has `deleteRetained`.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use ebb_catalog::parts::{is_store, set_in};
use ebb_model::cdkd::identity::{Hash, Identity, identities};
use ebb_model::cdkd::state::bare_row;
use ebb_model::request::label::without_digits;
use ebb_model::{Arn, Caution, Row, json, text};
use serde_json::Value;

use super::verdict::{Judge, NAMED, NeighbourVerdict, TO_RETAIN};
use crate::needs::between::Relation;
use crate::needs::{Link, Links};
use crate::{Node, RunRecord};

const KINDS: [&str; 3] = ["Group", "Role", "User"];

/// The keys and data stores of a run, by the principals that have access and that the run does not record.
#[derive(Debug, Default)]
pub(super) struct Admitted {
    accesses: HashMap<Identity, Vec<Access>>,
    hashes: BTreeSet<Hash>,
}

#[derive(Debug)]
struct Access {
    /// `stack/LogicalId`.
    store: String,
    /// That of the principal, if the policy has its ARN.
    account: Option<String>,
}

impl Admitted {
    /// Finds the principals outside the run to which its policies give access to one of its keys or data stores.
    pub(super) fn from_nodes(nodes: &[Node], region: &str) -> Admitted {
        let links = Links::among(nodes, region);
        let iam_nodes = nodes.iter().filter(|node| node.row.resource_type.starts_with("AWS::IAM::"));
        let own: BTreeSet<Identity> = iam_nodes.flat_map(|node| identities(&node.row, region)).collect();
        let mut admitted = Admitted::default();
        for (n, node) in nodes.iter().enumerate() {
            for principal in principals(&node.row) {
                let Some(identity) = identities(&principal, region).pop().filter(|one| !own.contains(one)) else { continue };
                let account = principal.physical_id.as_deref().and_then(Arn::parse).map(|arn| arn.account.to_owned());
                let opened = if is_store(&node.row.resource_type) {
                    vec![n]
                } else {
                    [links.all_needed(n), links.from(n, Link::Grants)].concat()
                };
                for store in opened.into_iter().filter(|&other| is_store(&nodes[other].row.resource_type)) {
                    let access = Access { store: nodes[store].id.clone(), account: account.clone() };
                    admitted.accesses.entry(identity.clone()).or_default().push(access);
                    admitted.hashes.insert(identity.hash());
                }
            }
        }
        admitted
    }

    /// Forgets the access of principals whose ARN names another account.
    /// A role of another account is in no state of this bucket, whatever its name is.
    pub(super) fn set_account(&mut self, account: &str) {
        for accesses in self.accesses.values_mut() {
            accesses.retain(|access| access.account.as_ref().is_none_or(|named| named == account));
        }
    }

    /// Says whether one of the principals may be among the hashes of what a neighbour records.
    pub(super) fn may_be_among(&self, recorded: &[Hash]) -> bool {
        !self.hashes.is_empty() && recorded.iter().any(|hash| self.hashes.contains(hash))
    }

    /// Returns the keys and data stores (`stack/LogicalId`) to which the principal has access.
    pub(super) fn stores_of(&self, principal: &Identity) -> impl Iterator<Item = &String> {
        self.accesses.get(principal).into_iter().flatten().map(|access| &access.store)
    }
}

/// Those to whom an IAM policy is attached, or whom the policy of a resource allows something.
fn principals(row: &Row) -> Vec<Row> {
    let mut found = Vec::new();
    if row.resource_type.starts_with("AWS::IAM::") {
        for property in set_in(&row.resource_type).unwrap_or_default() {
            let names = row.properties.get(property).into_iter().flat_map(json::items).filter_map(Value::as_str);
            found.extend(names.filter_map(|name| principal(property, name)));
        }
    } else if is_store(&row.resource_type) || row.resource_type.ends_with("Policy") {
        for value in row.properties.values() {
            add_allowed(value, false, &mut found);
        }
    }
    found
}

/// Adds to `found` the IAM roles, users and groups whose ARNs are in an `Allow` statement, also of a policy that is a text.
/// A statement names a principal in `Principal`, or in a condition for `aws:PrincipalArn`.
/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_principal.html>
fn add_allowed(value: &Value, is_allowed: bool, found: &mut Vec<Row>) {
    match value {
        Value::String(text) if is_allowed => {
            let arn = Arn::parse(text).filter(|arn| arn.service == "iam");
            found.extend(arn.and_then(|arn| principal(arn.resource, text)));
        }
        Value::String(text) if text.contains("\"Statement\"") => {
            add_allowed(&Value::Object(serde_json::from_str(text).unwrap_or_default()), false, found);
        }
        Value::Array(items) => {
            for item in items {
                add_allowed(item, is_allowed, found);
            }
        }
        Value::Object(members) => {
            // `NotPrincipal` and operators such as `ArnNotEquals` name who is left out.
            for (_, member) in members.iter().filter(|(name, _)| !name.contains("Not")) {
                add_allowed(member, is_allowed || value["Effect"] == "Allow", found);
            }
        }
        _ => {}
    }
}

/// Returns a row for the IAM role, user or group `id`, or `None` if `said` names no such kind.
/// `said` begins with its kind, as the property `Roles` and the resource `role/api` do.
fn principal(said: &str, id: &str) -> Option<Row> {
    let kind = KINDS.iter().find(|kind| said.get(..kind.len()).is_some_and(|start| start.eq_ignore_ascii_case(kind)))?;
    Some(bare_row(kind, &format!("AWS::IAM::{kind}"), id))
}

impl Judge<'_> {
    /// Returns the keys and data stores to which the run gives a neighbour access, unless that one is torn down with it. See
    /// [`NeighbourVerdict::admitted`].
    pub(super) fn admitted(&self) -> BTreeMap<String, String> {
        let mut admitted = BTreeMap::new();
        for other in
            self.seen.iter().filter(|other| !other.overlap.admitted.is_empty() && self.relation(other) != Relation::GoesToo)
        {
            for (id, principal) in &other.overlap.admitted {
                admitted.entry(id.clone()).or_insert_with(|| self.row_of(other, principal));
            }
        }
        admitted
    }
}

impl NeighbourVerdict {
    /// Warns of the `admitted` data that `deleteRetained` deletes. The record must already say what stays.
    pub fn warn_of_admitted(&self, record: &mut RunRecord) {
        if !record.run.options.delete_retained {
            return;
        }
        let is_deleted =
            |id: &str| record.resources.get(id).is_some_and(|row| row.would_be_deleted() && row.stay.shared.is_none());
        let deleted = Vec::from_iter(self.admitted.iter().filter(|(id, _)| is_deleted(id)));
        for (id, principal) in deleted.iter().take(NAMED) {
            let id = text::display(without_digits(id));
            record.warn(Caution::OtherStack, &format!("a policy of this stack gives {principal} access to {id}. {TO_RETAIN}"));
        }
        if deleted.len() > NAMED {
            let more = deleted.len() - NAMED;
            record.warn(
                Caution::OtherStack,
                &format!("other stacks have access to {more} more resources that this teardown deletes"),
            );
        }
    }
}
