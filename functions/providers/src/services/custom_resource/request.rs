//! The Delete event in CloudFormation's form.
//!
//! Its request ID is `cdkd-{start of the run}-{hash}`, so that cdkd's lifecycle rule and `cdkd gc` remove an answer that comes
//! late.

use ebb_model::cdkd::state::{Step, TypedLeaves};
use ebb_model::{ExecutionArn, Run};

use crate::prelude::*;

/// The event as JSON. It may contain secrets, so Ebb sends it only to the handler.
pub(super) fn body(r: &Resource, run: &Run, request_id: &str, response_url: &str) -> Value {
    json!({
        "RequestType": "Delete",
        "RequestId": request_id,
        "ResponseURL": response_url,
        "ResourceType": r.resource_type,
        "LogicalResourceId": r.template_id(),
        "PhysicalResourceId": r.physical_id,
        "StackId": stack_id(r, run),
        "ResourceProperties": properties(r),
    })
}

/// Returns the `StackId` that the handler got with cdkd's Create event, because handlers find their own work by it. A cdkd that
/// records none has made it of the logical ID.
fn stack_id(r: &Resource, run: &Run) -> String {
    if let Some(recorded) = &r.handler_stack_id {
        return recorded.clone();
    }
    let partition = ExecutionArn::parse(&run.execution).map_or("aws", |arn| arn.partition);
    let account = if run.account.is_empty() { "000000000000" } else { run.account.as_str() };
    format!("arn:{partition}:cloudformation:{}:{account}:stack/cdkd-{}/cdkd", r.region, r.template_id())
}

/// Returns the event's `ResourceProperties`, with booleans and numbers as texts.
/// A handler may compare the values with those that it got from cdkd, so Ebb writes them as the cdkd that recorded them does.
fn properties(r: &Resource) -> Value {
    match &r.typed_leaves {
        Some(typed) => texts_except(typed, &Value::Object(r.properties.clone()), &mut Vec::new()),
        None => Value::Object(texts_in(&r.properties)),
    }
}

/// Turns booleans and numbers into texts, also inside arrays, unless they are `typed`. `path` leads to `value`.
fn texts_except<'a>(typed: &TypedLeaves, value: &'a Value, path: &mut Vec<Step<'a>>) -> Value {
    if typed.contains(path) {
        return value.clone();
    }
    let mut below = |step: Step<'a>, value: &'a Value| {
        path.push(step);
        let texts = texts_except(typed, value, path);
        path.pop();
        texts
    };
    match value {
        Value::Array(items) => items.iter().enumerate().map(|(index, item)| below(Step::Index(index), item)).collect(),
        Value::Object(members) => members.iter().map(|(key, member)| (key.clone(), below(Step::Key(key), member))).collect(),
        scalar => text_in(scalar),
    }
}

/// The rule of older releases of cdkd: turns booleans and numbers into texts, also inside objects. Arrays stay unchanged.
fn texts_in(properties: &Map<String, Value>) -> Map<String, Value> {
    properties.iter().map(|(name, value)| (name.clone(), text_in(value))).collect()
}

/// Turns a boolean or a number into the text that JavaScript would write, also inside an object. An array stays unchanged.
fn text_in(value: &Value) -> Value {
    match value {
        Value::Bool(value) => Value::String(value.to_string()),
        Value::Number(number) => ryu_js::Buffer::new().format(number.as_f64().unwrap_or_default()).into(),
        Value::Object(object) => Value::Object(texts_in(object)),
        other => other.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_written_as_in_javascript() {
        for (json, text) in [
            ("0", "0"),
            ("-0.0", "0"),
            ("7", "7"),
            ("-7", "-7"),
            ("2.50", "2.5"),
            ("100", "100"),
            ("0.1", "0.1"),
            ("1e3", "1000"),
            ("9007199254740991", "9007199254740991"),
            ("12345678901234567890", "12345678901234567000"),
            ("1e20", "100000000000000000000"),
            ("1e21", "1e+21"),
            ("1.5e300", "1.5e+300"),
            ("0.000001", "0.000001"),
            ("0.0000001", "1e-7"),
            ("-1.25e-9", "-1.25e-9"),
            ("123.456", "123.456"),
        ] {
            assert_eq!(text_in(&serde_json::from_str(json).unwrap()), text, "{json}");
        }
    }

    #[test]
    fn only_the_recorded_leaves_keep_their_types() {
        let recorded = json!({"Ports": [80, 443], "Rules": [{"Keep": false}], "Port": 5432, "Nothing": null});
        for (leaves, expected) in [
            (r#"[["Port"]]"#, json!({"Ports": ["80", "443"], "Rules": [{"Keep": "false"}], "Port": 5432, "Nothing": null})),
            (
                r#"[["Ports", 1], ["Rules"]]"#,
                json!({"Ports": ["80", 443], "Rules": [{"Keep": false}], "Port": "5432", "Nothing": null}),
            ),
            ("[]", json!({"Ports": ["80", "443"], "Rules": [{"Keep": "false"}], "Port": "5432", "Nothing": null})),
            ("7", json!({"Ports": [80, 443], "Rules": [{"Keep": false}], "Port": "5432", "Nothing": null})),
        ] {
            let mut resource = crate::testing::Bench::new("Custom::Thing", "id", recorded.clone()).resource;
            resource.typed_leaves = TypedLeaves::parse(leaves);
            assert_eq!(properties(&resource), expected, "{leaves}");
        }
    }

    #[test]
    fn booleans_and_numbers_become_texts_through_objects_only() {
        let properties = serde_json::json!({
            "Flag": true, "Count": 3, "Text": "x", "Nothing": null,
            "Nested": { "Off": false, "Deep": { "Half": 0.50 } }, "List": [true, 1, { "Inner": false }]
        });
        let texts = serde_json::json!({
            "Flag": "true", "Count": "3", "Text": "x", "Nothing": null,
            "Nested": { "Off": "false", "Deep": { "Half": "0.5" } }, "List": [true, 1, { "Inner": false }]
        });
        assert_eq!(Value::Object(texts_in(properties.as_object().unwrap())), texts);
    }
}
