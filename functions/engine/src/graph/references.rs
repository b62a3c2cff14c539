//! Reads references to other resources from properties: resolved ids, unresolved intrinsics, and values that cannot be read.

use ebb_model::{is_masked, json};
use foldhash::HashMap;
use serde_json::{Map, Value};

use super::{Node, StackNodes};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Reference<'a> {
    Id(&'a str),
    /// A resource of the same stack, named by an intrinsic.
    Logical(String),
    /// Something that cannot be read (a mask, a dynamic reference, another intrinsic).
    Unknown,
}

/// Finds the resources of one type in a stack that references name.
pub(super) struct ResourcesByName<'a> {
    nodes: &'a [Node],
    stack: &'a StackNodes<'a>,
    resource_type: &'static str,
    /// The part of an id that is compared.
    part: fn(&str) -> &str,
    pub(super) by_id: HashMap<&'a str, usize>,
}

impl<'a> ResourcesByName<'a> {
    /// Indexes the stack's resources of one type by the `part` of their physical IDs.
    pub(super) fn new(nodes: &'a [Node], stack: &'a StackNodes<'a>, resource_type: &'static str, part: fn(&str) -> &str) -> Self {
        let ids =
            stack.rows_with_type(resource_type).iter().filter_map(|&n| Some((part(nodes[n].row.physical_id.as_deref()?), n)));
        ResourcesByName { nodes, stack, resource_type, part, by_id: ids.collect() }
    }

    /// Returns the node that the reference names, or `None` if it cannot be read or names no resource of this type in the stack.
    pub(super) fn find(&self, reference: &Reference<'_>) -> Option<usize> {
        match reference {
            Reference::Id(id) => self.by_id.get((self.part)(id)).copied(),
            Reference::Logical(id) => self.stack.logical(id).filter(|&n| self.nodes[n].row.resource_type == self.resource_type),
            Reference::Unknown => None,
        }
    }

    /// The resources that a property of `node` names.
    pub(super) fn at(&self, node: usize, path: &str) -> impl Iterator<Item = usize> {
        at(&self.nodes[node].row.properties, path).into_iter().filter_map(|reference| self.find(&reference))
    }
}

/// The references at a dotted path. A list has one for each element, a missing property has none.
pub(super) fn at<'a>(properties: &'a Map<String, Value>, path: &str) -> Vec<Reference<'a>> {
    let mut parts = path.split('.');
    let mut value = parts.next().and_then(|first| properties.get(first));
    for part in parts {
        value = match value {
            None | Some(Value::Null) => None,
            Some(Value::Object(map)) if !is_intrinsic(map) => map.get(part),
            // A mask or an intrinsic hides the properties below it.
            Some(_) => return vec![Reference::Unknown],
        };
    }
    value.into_iter().flat_map(json::items).map(read).collect()
}

/// Reads a value as an ID if it is an unmasked text, as a logical ID if it is a `Ref` or `Fn::GetAtt`, and otherwise as unknown.
pub(super) fn read(value: &Value) -> Reference<'_> {
    match value {
        Value::String(text) if !is_masked(text) => Reference::Id(text),
        Value::Object(map) if map.len() == 1 => target(map).map_or(Reference::Unknown, Reference::Logical),
        _ => Reference::Unknown,
    }
}

fn is_intrinsic(map: &Map<String, Value>) -> bool {
    map.keys().any(|name| name.starts_with("Fn::") || name == "Ref")
}

/// The resource that a `Ref` or `Fn::GetAtt` names. A pseudo parameter names none.
fn target(map: &Map<String, Value>) -> Option<String> {
    let id = match (map.get("Ref"), map.get("Fn::GetAtt")) {
        (Some(Value::String(id)), _) => id.clone(),
        (_, Some(Value::String(dotted))) => dotted.split('.').next()?.to_owned(),
        (_, Some(Value::Array(parts))) => parts.first()?.as_str()?.to_owned(),
        _ => return None,
    };
    (!id.starts_with("AWS::")).then_some(id)
}

/// The logical ids that unresolved intrinsics in `properties` name. They are rare: cdkd records resolved values.
pub(super) fn intrinsics(properties: &Map<String, Value>) -> Vec<String> {
    let mut found = Vec::new();
    properties.values().for_each(|value| add_named(value, &mut found));
    found
}

/// Adds to `found` the logical IDs that a `Ref`, `Fn::GetAtt` or `Fn::Sub` anywhere in `value` names.
fn add_named(value: &Value, found: &mut Vec<String>) {
    if let Value::Array(items) = value {
        items.iter().for_each(|item| add_named(item, found));
    } else if let Value::Object(map) = value {
        found.extend((map.len() == 1).then(|| target(map)).flatten());
        let template = map.iter().find(|(name, _)| *name == "Fn::Sub").and_then(|(_, sub)| json::items(sub).first()?.as_str());
        found.extend(template.into_iter().flat_map(placeholders).map(str::to_owned));
        map.values().for_each(|inner| add_named(inner, found));
    }
}

/// Finds `${Id}` and `${Id.Attribute}`. Ignores `${!Literal}` and `${AWS::…}`.
fn placeholders(template: &str) -> impl Iterator<Item = &str> {
    let ids = template.split("${").skip(1).filter_map(|part| part.split_once('}')?.0.split('.').next());
    ids.map(str::trim).filter(|id| !id.starts_with('!') && !id.starts_with("AWS::") && !id.is_empty())
}

/// Visits every value that may be a reference (a string, an intrinsic), with the name of its property.
pub(crate) fn walk<'a>(properties: &'a Map<String, Value>, visit: &mut impl FnMut(&'a str, &'a Value)) {
    for (name, value) in properties {
        under(name, value, visit);
    }
}

/// Visits every string and intrinsic in `value`, with the name of its nearest property, which is `name` at first.
fn under<'a>(name: &'a str, value: &'a Value, visit: &mut impl FnMut(&'a str, &'a Value)) {
    match value {
        Value::String(_) => visit(name, value),
        Value::Array(items) => items.iter().for_each(|item| under(name, item, visit)),
        Value::Object(map) if is_intrinsic(map) => visit(name, value),
        Value::Object(map) => walk(map, visit),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn map(value: Value) -> Map<String, Value> {
        value.as_object().cloned().unwrap()
    }

    #[test]
    fn intrinsics_name_resources_and_never_pseudo_parameters() {
        let properties = map(json!({
            "A": {"Ref": "Row1"}, "B": {"Fn::GetAtt": ["Row2", "Arn"]}, "C": [{"Fn::GetAtt": "Row3.Arn"}],
            "D": {"Fn::Sub": "x-${Row4}-${Row5.Arn}-${AWS::Region}-${!Literal}"}, "E": {"Ref": "AWS::StackName"},
            "F": {"Fn::Sub": ["${Row6}", {"x": {"Ref": "Row7"}}]},
        }));
        assert_eq!(intrinsics(&properties), ["Row1", "Row2", "Row3", "Row4", "Row5", "Row6", "Row7"]);
    }

    #[test]
    fn a_mask_and_a_dynamic_reference_are_unknown() {
        let properties = map(json!({"A": "***", "B": "{{resolve:ssm:x}}", "C": {"D": ["subnet-1", {"Ref": "S"}]}, "N": null}));
        assert_eq!(at(&properties, "A"), [Reference::Unknown]);
        assert_eq!(at(&properties, "B"), [Reference::Unknown]);
        assert_eq!(at(&properties, "C.D"), [Reference::Id("subnet-1"), Reference::Logical("S".into())]);
        assert_eq!(at(&properties, "N"), []);
        assert_eq!(at(&properties, "X.Y"), []);
        assert_eq!(at(&properties, "N.Y"), []);
        // A property below a mask or an intrinsic is unknown, not missing.
        assert_eq!(at(&properties, "A.Y"), [Reference::Unknown]);
        assert_eq!(at(&map(json!({"C": {"Fn::If": ["x", {"D": "subnet-1"}, {}]}})), "C.D"), [Reference::Unknown]);
    }

    #[test]
    fn a_walk_visits_every_string_and_every_intrinsic() {
        let properties = map(
            json!({"A": {"Role": "r", "B": [{"Fn::GetAtt": ["R", "Arn"]}, "***"]}, "N": 1, "I": {"Fn::If": ["x", "y", "z"]}}),
        );
        let mut met = Vec::new();
        walk(&properties, &mut |name, value| met.push((name, read(value))));
        assert_eq!(
            met,
            [
                ("Role", Reference::Id("r")),
                ("B", Reference::Logical("R".into())),
                ("B", Reference::Unknown),
                ("I", Reference::Unknown)
            ]
        );
    }
}
