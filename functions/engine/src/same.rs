//! Says whether two records mean the same resource in AWS. A record is a row of a state, an entry of a list of leftovers, or an
//! entry of a mark.
//!
//! For example, the `Table` and the `GlobalTable` named `orders` are the same, unless their `TableId`s differ. Two final snapshots
//! of databases named `orders` are different. An old entry that has only the name `prod` of a stage may or may not mean the stage
//! of a given API.

use std::borrow::Cow;
use std::collections::BTreeSet;

use ebb_model::Row;
use ebb_model::cdkd::cloudformation_id::is_whole_address;
use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::cdkd::identity::{Hash, hash, identity_hashes, short, unique_id};
use ebb_model::cdkd::state::bare_row;
use ebb_model::cdkd::unique_id::differ;

use crate::stored::list::{Entry, Kind};

/// Says whether two records mean one resource. `Unknown` is the cautious answer in both directions: a mark that may mean a
/// resource retains it, but the delete of that resource does not end the mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sameness {
    Same,
    Different,
    Unknown,
}

/// What the identities and the unique IDs of two records show. Needs and choices both decide by this.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Likeness {
    /// Whether they have an identity in common. `Unknown` if one of them has none.
    pub(crate) name: Sameness,
    pub(crate) has_other_unique_id: bool,
}

/// What a record tells about which resource it means.
#[derive(Clone, Debug)]
pub struct Known<'a> {
    /// `stack/LogicalId`. Empty for a row.
    pub(crate) id: &'a str,
    pub(crate) resource_type: &'a str,
    pub(crate) physical_id: &'a str,
    pub(crate) region: &'a str,
    /// These hashes identify the resource together with its parent, such as a stage with its API. The set is empty if the record
    /// says too little for that.
    pub(crate) identities: Cow<'a, BTreeSet<Hash>>,
    pub(crate) unique_id: Option<&'a str>,
    /// This is set if the record means a snapshot or backups. The type cannot show that, because a copy has the type of its
    /// source.
    pub(crate) copy: Option<Kind>,
}

/// The one name of all types that record the same thing, such as `Table` for `GlobalTable`.
pub(crate) fn main_type(resource_type: &str) -> &str {
    ebb_catalog::find(resource_type).same_as.unwrap_or(resource_type)
}

impl<'a> Known<'a> {
    /// Describes the resource that a row of a state means. `region` is that of its state.
    pub fn from_row(row: &'a Row, region: &'a str) -> Known<'a> {
        Known {
            id: "",
            resource_type: main_type(&row.resource_type),
            physical_id: row.address().unwrap_or_default(),
            region,
            identities: Cow::Owned(identity_hashes(row, region)),
            unique_id: unique_id(row),
            copy: None,
        }
    }

    /// Describes the resource or the copy that an entry of a list of leftovers means. `region` is that of its list.
    pub fn from_entry(entry: &'a Entry, region: &'a str) -> Known<'a> {
        Known {
            id: &entry.id,
            resource_type: main_type(&entry.resource_type),
            physical_id: &entry.physical_id,
            region,
            identities: Cow::Borrowed(&entry.facts.identities),
            unique_id: entry.facts.unique_id().map(|id| id.value.as_str()),
            copy: entry.is_copy().then_some(entry.kind),
        }
    }

    /// Returns keys for an index of records. Two records that [`Known::compare_names`] does not call different share at least one
    /// key, so a lookup misses no possible match.
    pub(crate) fn hashes(&self) -> BTreeSet<Hash> {
        let id_hash = |id: &str| hash([self.resource_type, &id.to_ascii_lowercase()]);
        self.identities.iter().copied().chain([id_hash(self.physical_id), id_hash(&short(self.physical_id))]).collect()
    }

    /// Says whether the two records have an identity in common, and whether their unique IDs differ.
    pub(crate) fn likeness(&self, other: &Known<'_>) -> Likeness {
        let name = if self.identities.is_empty() || other.identities.is_empty() {
            Sameness::Unknown
        } else if self.identities.is_disjoint(&other.identities) {
            Sameness::Different
        } else {
            Sameness::Same
        };
        Likeness {
            name,
            has_other_unique_id: self.unique_id.zip(other.unique_id).is_some_and(|(own, others)| differ(own, others)),
        }
    }

    /// Says whether two records mean the same resource. Different unique IDs rule that out, and otherwise the names decide.
    pub(crate) fn compare(&self, other: &Known<'_>) -> Sameness {
        if self.likeness(other).has_other_unique_id { Sameness::Different } else { self.compare_names(other) }
    }

    /// Compares like [`Known::compare`], but ignores the unique IDs of resources. So a new table `orders` counts as the deleted
    /// table `orders`. Use it where only the name matters, which one resource can have at a time.
    pub(crate) fn compare_names(&self, other: &Known<'_>) -> Sameness {
        // Backups have the name of their database, and those of two databases with one name exist side by side.
        let are_other_backups = self.copy == Some(Kind::Backups) && self.unique_id != other.unique_id;
        if self.resource_type != other.resource_type || self.copy != other.copy || are_other_backups {
            return Sameness::Different;
        }
        match self.likeness(other).name {
            Sameness::Unknown => self.compare_addresses(other),
            // The records share only some identities. For example, one has an inline policy in the roles A and B, and the other
            // only in A.
            Sameness::Same if self.identities != other.identities => Sameness::Unknown,
            // The hashes match, but the IDs differ. Either two hashes collide, or the records spell one ID in two ways.
            Sameness::Same if is_whole_address(self.resource_type) && !self.has_physical_id_of(other) => Sameness::Unknown,
            name => name,
        }
    }

    /// Compares two records of one type by region and physical ID, for when one of them has no identities.
    fn compare_addresses(&self, other: &Known<'_>) -> Sameness {
        let is_same_place = self.region == other.region || ebb_catalog::is_global(self.resource_type);
        if !is_same_place || !self.has_physical_id_of(other) {
            return Sameness::Different;
        }
        let has_id = !self.physical_id.is_empty();
        if !self.id.is_empty() && self.id == other.id || has_id && (self.copy.is_some() || is_whole_address(self.resource_type)) {
            return Sameness::Same;
        }
        // The ID of a custom resource, for example, means nothing in AWS.
        let is_in_aws = has_id && !identity_hashes(&bare_row("", self.resource_type, self.physical_id), self.region).is_empty();
        if is_in_aws { Sameness::Unknown } else { Sameness::Different }
    }

    /// Says whether both have the same physical ID, also if one is an ARN and the other the name in it.
    fn has_physical_id_of(&self, other: &Known<'_>) -> bool {
        let (own, others) = (self.physical_id, other.physical_id);
        let is_arn_and_name = own.starts_with("arn:") != others.starts_with("arn:");
        is_same_id(self.resource_type, own, others)
            || is_arn_and_name && is_same_id(self.resource_type, &short(own), &short(others))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::Sameness::{Different, Same, Unknown};
    use super::*;

    const TABLE: &str = "AWS::DynamoDB::Table";
    const STAGE: &str = "AWS::ApiGateway::Stage";

    fn row(resource_type: &str, id: &str, properties: Value, attributes: Value) -> Row {
        let object = |value: Value| value.as_object().cloned().unwrap();
        Row { properties: object(properties), attributes: object(attributes), ..bare_row("It", resource_type, id) }
    }

    fn entry(kind: &str, resource_type: &str, id: &str) -> Entry {
        let entry =
            json!({"kind": kind, "id": "Shop/It", "type": resource_type, "physicalId": id, "why": "", "leftAt": 1, "runId": "r"});
        serde_json::from_value(entry).unwrap()
    }

    /// Otherwise a saving would no longer apply after cdkd has written the same time in another form.
    #[test]
    fn one_time_of_creation_in_two_forms_means_one_resource() {
        let bucket = |time: &str| row("AWS::S3Vectors::VectorBucket", "search", json!({}), json!({"CreationTime": time}));
        let own = bucket("2026-12-18T16:40:00Z");
        for (time, is_other) in [("2026-12-18T16:40:00.250+00:00", false), ("2026-12-18T16:41:00Z", true)] {
            let likeness = Known::from_row(&own, "us-east-1").likeness(&Known::from_row(&bucket(time), "us-east-1"));
            assert_eq!(likeness.has_other_unique_id, is_other, "{time}");
        }
    }

    #[test]
    fn rows_are_the_same_by_name_parent_and_unique_id() {
        let table = |name: &str, attributes| row(name, "orders", json!({}), attributes);
        let stage = |api: &str| row(STAGE, "prod", json!({"RestApiId": api}), json!({}));
        let database = |name: &str, id: &str| row(name, id, json!({}), json!({}));
        let policy = |roles| row("AWS::IAM::Policy", "Access", json!({"Roles": roles}), json!({}));
        for (one, other, expected) in [
            (table(TABLE, json!({"TableId": "1"})), table("AWS::DynamoDB::GlobalTable", json!({})), Same),
            (table(TABLE, json!({"TableId": "1"})), table(TABLE, json!({"TableId": "2"})), Different),
            (database("AWS::RDS::DBCluster", "Orders"), database("AWS::RDS::DBCluster", "orders"), Same),
            (database("AWS::RDS::DBCluster", "orders"), database("AWS::RDS::DBInstance", "orders"), Different),
            (stage("a1"), stage("a1"), Same),
            (stage("a1"), stage("b2"), Different),
            (stage("a1"), stage("***"), Unknown),
            (policy(json!(["A", "B"])), policy(json!(["A"])), Unknown),
            (database("Custom::Seed", "seed"), database("Custom::Seed", "seed"), Different),
        ] {
            let (one, other) = (Known::from_row(&one, "us-east-1"), Known::from_row(&other, "us-east-1"));
            assert_eq!([one.compare(&other), other.compare(&one)], [expected; 2], "{one:?} {other:?}");
        }
    }

    #[test]
    fn an_old_entry_tells_only_what_its_id_does() {
        let stage = row(STAGE, "prod", json!({"RestApiId": "a1"}), json!({}));
        let table = row(TABLE, "orders", json!({}), json!({}));
        for (entry, row, region, expected) in [
            (entry("retained", TABLE, "orders"), &table, "us-east-1", Same),
            (entry("retained", TABLE, "orders"), &table, "eu-west-1", Different),
            (entry("retained", TABLE, "carts"), &table, "us-east-1", Different),
            (entry("retained", STAGE, "prod"), &stage, "us-east-1", Unknown),
        ] {
            assert_eq!(Known::from_entry(&entry, region).compare(&Known::from_row(row, "us-east-1")), expected, "{entry:?}");
        }
    }

    #[test]
    fn a_snapshot_is_neither_its_source_nor_another_snapshot_of_it() {
        let instance = |kind, name| entry(kind, "AWS::RDS::DBInstance", name);
        let first = instance("finalSnapshot", "db");
        for (other, expected) in [
            (instance("finalSnapshot", "db"), Same),
            (instance("finalSnapshot", "db-2"), Different),
            (instance("retained", "db"), Different),
        ] {
            assert_eq!(Known::from_entry(&first, "").compare(&Known::from_entry(&other, "")), expected, "{other:?}");
        }
    }
}
