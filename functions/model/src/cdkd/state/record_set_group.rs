//! `AWS::Route53::RecordSetGroup`. AWS has no such thing: it is a list of records in one zone. cdkd's id for it is
//! `{zone id}|{logical id}`. After `cdkd import` it can be any name, and the properties name the zone.

use serde_json::{Map, Value};

use super::Row;

pub const GROUP: &str = "AWS::Route53::RecordSetGroup";
pub const RECORD_SET: &str = "AWS::Route53::RecordSet";
const ZONE: [&str; 2] = ["HostedZoneId", "HostedZoneName"];

/// A record of a group, as cdkd would record it alone.
pub struct Member {
    pub physical_id: String,
    pub properties: Map<String, Value>,
}

/// The records of a group. `None` if its `RecordSets` are not a list of objects.
pub fn members(logical_id: &str, physical_id: &str, properties: &Map<String, Value>) -> Option<Vec<Member>> {
    let records: Vec<&Map<String, Value>> = match properties.get("RecordSets") {
        None | Some(Value::Null) => Vec::new(),
        Some(records) => records.as_array()?.iter().map(Value::as_object).collect::<Option<_>>()?,
    };
    // One record can name the zone for all.
    let group_property =
        |name: &str| std::iter::once(properties).chain(records.iter().copied()).find_map(|source| source.get(name));
    let zone: Vec<(&str, &Value)> = ZONE.iter().filter_map(|&name| Some((name, group_property(name)?))).collect();
    let in_id = physical_id.split_once('|').filter(|(zone, rest)| !zone.is_empty() && *rest == logical_id).map(|(zone, _)| zone);
    let member = |record: &&Map<String, Value>| {
        let mut properties = (*record).clone();
        for &(name, value) in &zone {
            properties.entry(name).or_insert_with(|| value.clone());
        }
        let text = |name: &str| properties.get(name).and_then(Value::as_str);
        let (name, kind) = (text("Name").unwrap_or_default(), text("Type").unwrap_or_default());
        let physical_id = match in_id.or_else(|| text("HostedZoneId")) {
            Some(zone) => format!("{zone}|{name}|{kind}"),
            None => name.to_owned(),
        };
        Member { physical_id, properties }
    };
    Some(records.iter().map(member).collect())
}

/// Takes the records at these positions out of the properties of a group.
pub fn remove_members(properties: &mut Map<String, Value>, positions: &[usize]) {
    let Some(Value::Array(records)) = properties.get_mut("RecordSets") else { return };
    let all = std::mem::take(records).into_iter().enumerate();
    records.extend(all.filter(|(position, _)| !positions.contains(position)).map(|(_, record)| record));
}

impl Row {
    /// For a group: each of its records, with the group's logical id. Nothing for another type.
    pub fn records_of_group(&self) -> Vec<Row> {
        if self.resource_type != GROUP {
            return Vec::new();
        }
        let id = self.physical_id.as_deref();
        let members = id.and_then(|id| members(&self.logical_id, id, &self.properties)).unwrap_or_default();
        if members.is_empty() {
            return Vec::new();
        }
        let blank = Row { resource_type: RECORD_SET.to_owned(), properties: Map::new(), ..self.clone() };
        let row = |Member { physical_id, properties }| Row { physical_id: Some(physical_id), properties, ..blank.clone() };
        members.into_iter().map(row).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::cdkd::identity::identities;
    use crate::{Layout, StateDoc};

    fn ids(id: &str, properties: Value) -> Option<Vec<String>> {
        Some(members("Records", id, properties.as_object().unwrap())?.into_iter().map(|member| member.physical_id).collect())
    }

    #[test]
    fn the_zone_comes_from_an_id_of_cdkd_and_else_from_the_properties() {
        let sets = json!([{"Name": "a.test.", "Type": "A"}, {"Name": "b.test.", "Type": "TXT", "HostedZoneId": "Z2"}]);
        assert_eq!(ids("Z1|Records", json!({"RecordSets": sets})).unwrap(), ["Z1|a.test.|A", "Z1|b.test.|TXT"]);
        assert_eq!(ids("Z1|Other", json!({"RecordSets": sets})).unwrap(), ["Z2|a.test.|A", "Z2|b.test.|TXT"]);
        assert_eq!(ids("imported", json!({"HostedZoneName": "test.", "RecordSets": [sets[0]]})).unwrap(), ["a.test."]);
        assert_eq!(ids("Z1|Records", json!({})), Some(Vec::new()));
        assert_eq!(ids("Z1|Records", json!({"RecordSets": "***"})), None);
        assert_eq!(ids("Z1|Records", json!({"RecordSets": [sets[0], "***"]})), None);
    }

    /// Two copies of an app have the same id for their groups in a common zone.
    #[test]
    fn a_group_is_the_same_resource_as_its_records() {
        let group = |name: &str| {
            let properties = json!({"RecordSets": [{"Name": name, "Type": "A"}]});
            json!({"resourceType": GROUP, "physicalId": "Z1|Records", "properties": properties})
        };
        let identities_of = |row: Value| {
            let doc = StateDoc::parse(json!({"resources": {"Records": row}}).to_string().as_bytes(), Layout::Regional).unwrap();
            identities(&doc.row("Records").unwrap(), "us-east-1")
        };
        let alone = json!({"resourceType": RECORD_SET, "physicalId": "Z1|a.test.|A", "properties": {}});
        assert_eq!(identities_of(group("a.test.")), identities_of(alone));
        assert_ne!(identities_of(group("a.test.")), identities_of(group("b.test.")));
    }
}
