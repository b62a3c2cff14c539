//! Resources in the form in which cdkd records them. Ebb saves these for its leftovers, and reads them with the parser of states.

use ebb_catalog::parts::is_store;
use serde_json::{Map, Value, json};

use super::remnants::{Proof, Remnant, value_of};
use super::{RETAINED_BY_REQUEST, Row, StateDoc, row, unresolved};
use crate::cdkd::kms::is_data;
use crate::{Instant, ProvisionedBy, json};

impl StateDoc {
    /// All that the state records of this resource, also the fields that Ebb does not read.
    pub fn record_of(&self, row: &Row) -> Value {
        let Some(text) = self.resources.get(&row.logical_id) else { return row.to_record() };
        let mut record = value_of(text);
        // The resources that its references name may not be saved with it.
        if unresolved::may_be_in(text)
            && let Some(members) = record.as_object_mut()
        {
            members.insert("properties".into(), json!(row.properties));
            members.insert("dependencies".into(), json!(row.dependencies));
        }
        record
    }

    /// What cdkd's rollbacks have retained and noted in `orphans`, each with the time of its rollback.
    pub(crate) fn rolled_back(&self) -> Vec<(Instant, Row)> {
        let read = |orphan: &Value| {
            let raw = serde_json::value::to_raw_value(&orphan["state"]).ok()?;
            let at = Instant::from_json(&orphan["orphanedAt"]).or(self.last_modified()).unwrap_or_default();
            Some((at, row::read(orphan["logicalId"].as_str()?, &raw).ok()?))
        };
        json::items(&self.member("orphans").unwrap_or_default()).iter().filter_map(read).collect()
    }

    /// The orphans and the doubtful resources of which the state has more than an ID.
    pub fn recorded_orphans(&self) -> Vec<Row> {
        let orphans = self.rolled_back().into_iter().map(|(_, row)| row);
        orphans.chain(self.doubtful().map(|doubtful| doubtful.row.clone())).filter(|row| !row.properties.is_empty()).collect()
    }

    /// Returns the recorded orphans and doubtful resources that hold data.
    /// They stay in AWS whatever a request says, and need their keys and passwords.
    pub fn orphaned_data(&self) -> Vec<Row> {
        self.recorded_orphans().into_iter().filter(Row::has_data).collect()
    }
}

impl Row {
    /// Whether it is a data store, which can need a key or a password.
    pub fn has_data(&self) -> bool {
        is_data(&self.resource_type)
    }

    /// Returns the keys and secrets that Ebb has read of the `observedProperties`, under names by which it finds them again.
    /// `None` if there are none.
    fn observed_properties(&self) -> Option<Value> {
        let mut observed = Map::new();
        for (name, values) in [("KmsKeyIds", &self.observed_keys), ("Secrets", &self.observed_secrets)] {
            if !values.is_empty() {
                observed.insert(name.to_owned(), json!(values));
            }
        }
        (!observed.is_empty()).then_some(Value::Object(observed))
    }

    /// Writes the row in the form in which cdkd records a resource.
    /// It is for one whose text is not among the `resources` of a state.
    pub fn to_record(&self) -> Value {
        let members = [
            ("resourceType", Some(json!(self.resource_type))),
            ("physicalId", self.physical_id.as_ref().map(|id| json!(id))),
            ("constructPath", self.construct_path.as_ref().map(|path| json!(path))),
            ("properties", Some(json!(self.properties))),
            ("attributes", Some(json!(self.attributes))),
            ("observedProperties", self.observed_properties()),
            ("dependencies", Some(json!(self.dependencies))),
            ("deletionPolicy", self.deletion_policy.clone()),
            ("provisionedBy", (self.provisioned_by == ProvisionedBy::CloudControl).then(|| json!(self.provisioned_by))),
            (RETAINED_BY_REQUEST, self.retained_by_request.then(|| json!(true))),
        ];
        Value::Object(Map::from_iter(members.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?)))))
    }
}

impl Row {
    /// Says whether it is a data store or a nested stack, so that a choice to retain it outlasts the next deployment.
    /// People also save data by naming the nested stack that has it.
    pub fn is_data_for_choices(&self) -> bool {
        is_store(&self.resource_type) || self.is_nested_stack()
    }
}

impl Row {
    /// Returns the row with which a provider can ask AWS when it created this resource. There is none if the date could not tell
    /// the resource from a namesake that someone has chosen to retain.
    pub fn to_date(&self) -> Option<Row> {
        let name = self.resource_type.as_str();
        // The date of a bucket moves, for example with its policy: https://docs.aws.amazon.com/AmazonS3/latest/API/API_Bucket.html
        let can_be_dated = ebb_catalog::is_compared(name) && name != "AWS::S3::Bucket";
        if !can_be_dated || !ebb_catalog::parts::is_store(name) || Remnant::has_unique_id(name) {
            return None;
        }
        // The row passes as a leftover, because only then does the provider date a log group that AWS has named.
        Some(Row { remnant: Some(Remnant::leftover(&self.logical_id, Instant::EPOCH, Proof::NotNeeded)), ..self.clone() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(record: &Value) -> Row {
        row::read("Db", &serde_json::value::to_raw_value(record).unwrap()).unwrap()
    }

    #[test]
    fn a_saved_record_still_has_the_observed_secrets_that_ebb_has_to_mask() {
        let observed = json!({"MasterUserPassword": "hunter22", "Engine": "postgres"});
        let row = read(
            &json!({"resourceType": "AWS::RDS::DBInstance", "physicalId": "db", "properties": {}, "observedProperties": observed}),
        );
        assert_eq!(read(&row.to_record()).observed_secrets, ["hunter22"]);
    }
}
