//! References that an old `cdkd import` has left in the properties, such as `"Roles": [{"Ref": "Role"}]`. Ebb reads each as the
//! value that the state records for the other resource. The text of the state stays as it is.

use ebb_catalog::is_custom_resource;
use serde_json::Value;
use serde_json::value::RawValue;

use crate::cdkd::state::{Row, StateDoc, row};

/// Whether the text of a resource may have a reference. Few have, and this search is fast.
pub(in crate::cdkd::state) fn may_be_in(text: &RawValue) -> bool {
    text.get().contains("\"Ref\"") || text.get().contains("\"Fn::")
}

impl StateDoc {
    /// Reads a resource, and resolves its references. It depends on each resource that they name.
    pub(in crate::cdkd::state) fn resolved_row(&self, logical_id: &str, text: &RawValue) -> Option<Row> {
        let mut row = row::read(logical_id, text).ok()?;
        if !may_be_in(text) {
            return Some(row);
        }
        let mut resolver = Resolver { state: self, named: Vec::new() };
        for (name, value) in &mut row.properties {
            let takes_name = name == "ServiceToken" || name == "FunctionName" && !is_custom_resource(&row.resource_type);
            resolver.resolve(value, takes_name);
        }
        for id in resolver.named {
            if id != logical_id && !row.dependencies.contains(&id) {
                row.dependencies.push(id);
            }
        }
        Some(row)
    }
}

struct Resolver<'a> {
    state: &'a StateDoc,
    /// The logical IDs in the references that are resolved.
    named: Vec<String>,
}

impl Resolver<'_> {
    /// Replaces each reference in `value`, at any depth, by the value that the state records. A reference whose value the state
    /// does not tell stays as it is. With `takes_name`, a function's name can stand for its ARN.
    fn resolve(&mut self, value: &mut Value, takes_name: bool) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(|item| self.resolve(item, false)),
            Value::Object(members) => members.values_mut().for_each(|member| self.resolve(member, false)),
            _ => {}
        }
        if let Some(resolved) = self.value_of(value, takes_name) {
            *value = resolved;
        }
    }

    /// Returns what a `Ref`, `Fn::GetAtt` or `Fn::Join` stands for, and notes the resource that it names.
    /// `None` for any other value, or if the state does not tell.
    fn value_of(&mut self, value: &Value, takes_name: bool) -> Option<Value> {
        let (function, argument) = value.as_object().filter(|members| members.len() == 1)?.iter().next()?;
        let (id, attribute) = match (function.as_str(), argument) {
            ("Ref", Value::String(id)) => (id.as_str(), None),
            ("Fn::GetAtt", Value::String(dotted)) => dotted.split_once('.').map(|(id, attribute)| (id, Some(attribute)))?,
            ("Fn::GetAtt", parts) => (parts[0].as_str()?, Some(parts[1].as_str()?)),
            ("Fn::Join", parts) => {
                let texts: Option<Vec<&str>> = parts[1].as_array()?.iter().map(Value::as_str).collect();
                return Some(texts?.join(parts[0].as_str()?).into());
            }
            _ => return None,
        };
        let other = row::read(id, self.state.resources.get(id)?).ok()?;
        // `Ref` gives only one field of a composite ID, and nothing says which.
        let physical_id = other.physical_id.as_deref().filter(|physical_id| !physical_id.contains('|'));
        let is_function = other.resource_type == "AWS::Lambda::Function";
        let resolved = match attribute {
            None => physical_id?.into(),
            Some(name) if other.attributes.contains_key(name) => other.attributes.get(name)?.clone(),
            // An import records few attributes.
            Some("Arn") => physical_id.filter(|physical_id| physical_id.starts_with("arn:") || takes_name && is_function)?.into(),
            Some(_) => return None,
        };
        self.named.push(id.to_owned());
        Some(resolved)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::Layout;
    use crate::cdkd::state::samples::doc;

    const BUCKET: &str = "arn:aws:s3:::data";

    fn state_with(properties: &Value) -> StateDoc {
        let row = |resource_type: &str, id: &str| json!({"resourceType": resource_type, "physicalId": id, "properties": {}});
        let state = json!({"resources": {
            "Role": row("AWS::IAM::Role", "app"),
            "Handler": row("AWS::Lambda::Function", "seed"),
            "Stage": row("AWS::ApiGateway::Stage", "a1|prod"),
            "Bucket": {"resourceType": "AWS::S3::Bucket", "physicalId": "data", "properties": {}, "attributes": {"Arn": BUCKET}},
            "It": {"resourceType": "Custom::Seed", "physicalId": "it", "properties": properties},
        }});
        doc(&state.to_string(), Layout::Regional)
    }

    #[test]
    fn a_reference_has_the_recorded_value_and_is_a_dependency() {
        let state = state_with(&json!({
            "Objects": {"Fn::Join": ["", [{"Fn::GetAtt": "Bucket.Arn"}, "/*"]]},
            "Roles": [{"Ref": "Role"}],
            "ServiceToken": {"Fn::GetAtt": ["Handler", "Arn"]},
        }));
        let row = state.row("It").unwrap();
        let expected = json!({"Objects": "arn:aws:s3:::data/*", "Roles": ["app"], "ServiceToken": "seed"});
        assert_eq!(json!(row.properties), expected);
        assert_eq!(row.dependencies, ["Bucket", "Role", "Handler"]);
        // A worker that reads only the text of this resource could not resolve its references.
        assert_eq!((state.span("It"), &state.record_of(&row)["properties"]), (None, &expected));
        assert!(state.span("Role").is_some());
    }

    #[test]
    fn ebb_guesses_no_value() {
        for unknown in [
            json!({"Ref": "Parameter"}),
            json!({"Ref": "Stage"}),
            json!({"Fn::GetAtt": ["Role", "Arn"]}),
            json!({"Fn::GetAtt": ["Handler", "Arn"]}),
            json!({"Fn::Join": ["", ["arn:", {"Ref": "AWS::Partition"}]]}),
        ] {
            assert_eq!(state_with(&json!({"Value": unknown})).row("It").unwrap().properties["Value"], unknown);
        }
    }
}
