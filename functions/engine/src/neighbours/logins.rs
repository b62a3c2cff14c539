//! Finds who needs a database through a secret of another stack. An attachment writes the address of the database into the
//! secret, so a program that reads the secret never has to name the database.
//!
//! For example, `Prod` has a secret and a function that reads it. A preview has a database, and attaches that secret to it. The
//! function then needs the preview's database.

use std::collections::BTreeSet;

use ebb_catalog::parts::is_store;
use ebb_model::Row;
use ebb_model::cdkd::identity::Hash;
use ebb_model::cdkd::state::bare_row;
use serde_json::Value;

use crate::Node;
use crate::needs::{ATTACHMENT, Links, SECRET};
use crate::references::{IdentifierIndex, Reference, Sense};

/// The secrets of other stacks that are attached to the databases of a run. For a secret of the run itself, the table of what
/// stays has the answer.
#[derive(Debug, Default)]
pub(super) struct Logins {
    /// In the order of `logins`.
    secrets: IdentifierIndex,
    logins: Vec<Login>,
}

#[derive(Debug)]
struct Login {
    /// Its position among the resources of the run.
    database: usize,
    secret_id: Value,
}

impl Logins {
    /// Finds the secrets outside the run that are attached to its databases. `own` has the identifiers of the `nodes`.
    pub(super) fn from_nodes(nodes: &[Node], own: &IdentifierIndex, region: &str) -> Logins {
        let (links, mut found) = (Links::among(nodes, region), Logins::default());
        for database in 0..nodes.len() {
            for id in links.attached_secrets(database) {
                let login = Login { database, secret_id: id.into() };
                if !login.is_among(own, region) {
                    found.secrets.add(&bare_row("Secret", SECRET, id), region);
                    found.logins.push(login);
                }
            }
        }
        found
    }

    pub(super) fn set_account(&mut self, account: &str) {
        self.secrets.set_account(account);
    }

    /// Returns the hashes of the words by which a neighbour can name these secrets.
    pub(super) fn hashes(&self) -> impl Iterator<Item = Hash> {
        (0..self.logins.len()).flat_map(|n| self.secrets.hashes(n))
    }

    /// The positions of the databases whose secrets are in a text that cannot be parsed.
    pub(super) fn in_text(&self, text: &str) -> impl Iterator<Item = usize> {
        (0..self.logins.len()).filter(move |&n| self.secrets.is_in_text(n, text)).map(|n| self.logins[n].database)
    }

    /// The positions of the `rows` that use or may read one of the secrets, each with a reference whose target is the database.
    /// The `rows` are all resources of a stack in `region`, and `own` has their identifiers.
    pub(super) fn used_by<'a>(&self, rows: &[&'a Row], region: &str, own: &IdentifierIndex) -> Vec<(usize, Reference<'a>)> {
        if self.logins.is_empty() {
            return Vec::new();
        }
        let named: Vec<Vec<Reference<'a>>> = rows.iter().map(|row| self.secrets.named_by(row, region, None)).collect();
        let granted: BTreeSet<usize> =
            named.iter().flatten().filter(|at| at.sense == Sense::Grants).map(|at| at.target).collect();
        // A stack that has attached the secret itself means that database, and not the leftover of an earlier life.
        let attachments = rows.iter().zip(&named).filter(|(row, _)| row.resource_type == ATTACHMENT);
        let attached: BTreeSet<usize> = attachments.flat_map(|(_, named)| named).map(|at| at.target).collect();
        let mut found = Vec::new();
        for (by, (row, named)) in rows.iter().zip(named).enumerate() {
            for at in named.into_iter().chain(self.secrets.by_name(row, region, granted.iter().copied(), None)) {
                let login = &self.logins[at.target];
                if !attached.contains(&at.target) && may_sign_in(row, at, login.is_among(own, region)) {
                    found.push((by, Reference { target: login.database, ..at }));
                }
            }
        }
        found
    }
}

impl Login {
    /// Says whether its secret is one of these resources.
    fn is_among(&self, resources: &IdentifierIndex, region: &str) -> bool {
        !resources.in_value("SecretId", &self.secret_id, region).is_empty()
    }
}

/// Whether `row`, which names the secret `at` this place, may use the address that is in it.
fn may_sign_in(row: &Row, at: Reference<'_>, is_secret_of_its_stack: bool) -> bool {
    let resource_type = row.resource_type.as_str();
    let configures_it = resource_type.starts_with("AWS::SecretsManager::") && at.property == "SecretId";
    let only_tells_others = is_secret_of_its_stack && resource_type == "AWS::SSM::Parameter";
    let takes_only_password = is_store(resource_type);
    at.sense != Sense::Watches && !configures_it && !only_tells_others && !takes_only_password
}
