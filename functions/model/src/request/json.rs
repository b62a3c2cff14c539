//! Converts a request to the JSON that the manual describes, and back. [`Request::parse`] is the strict reader, with which a run begins.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value, json};

use super::context::RequestContext;
use super::{MadeWithin, OnlyLeftovers, Options, Request};
use crate::json::texts;
use crate::{RequestOption, Scope, Target};

impl Request {
    /// Writes the input of a teardown. It has only the fields that say something, because Ebb refuses `null` and an empty list.
    pub fn to_json(&self) -> Value {
        let mut input = Value::Object(Map::new());
        // The request that a sweep passes on has no stack yet.
        if !self.stack.is_empty() {
            set(&mut input, "stack", &self.stack);
        }
        set(&mut input, "region", &self.region);
        set(&mut input, "confirm", &self.confirm);
        set(&mut input, "bucket", &self.bucket);
        set(&mut input, "prefix", &self.prefix);
        set(&mut input, "target", &self.target);
        set(&mut input, "dryRun", self.dry_run);
        set(&mut input, RequestOption::IfExists.field(), self.if_exists);
        for (field, value) in self.options.given() {
            input[field] = value;
        }
        set(&mut input, RequestOption::RetainResources.field(), &self.retain_resources);
        set(&mut input, RequestOption::ConfirmResources.field(), &self.confirm_resources);
        set(&mut input, RequestOption::GoesWith.field(), &self.goes_with);
        set(&mut input, "afterPlans", &self.after_plans);
        set(&mut input, "expectedLastModified", self.expected_last_modified);
        set(&mut input, "plan", &self.plan);
        set(&mut input, "answerId", &self.answer_id);
        self.context.write(&mut input);
        input
    }

    /// Reads a request in order to describe it, and checks nothing. The mail about an invalid request still names its stack, for
    /// example. A field that Ebb cannot read counts as missing.
    pub fn from_json(input: &Value) -> Request {
        let list = |field: &str| texts(&input[field]).into_iter().map(str::to_owned).collect();
        let role: Option<String> = field(&input["target"], "roleArn");
        Request {
            stack: field(input, "stack"),
            confirm: field(input, "confirm"),
            region: field(input, "region"),
            dry_run: field(input, "dryRun"),
            if_exists: field(input, RequestOption::IfExists.field()),
            options: readable_options(input),
            retain_resources: list(RequestOption::RetainResources.field()),
            confirm_resources: list(RequestOption::ConfirmResources.field()),
            goes_with: list(RequestOption::GoesWith.field()),
            after_plans: list("afterPlans"),
            expected_last_modified: field(input, "expectedLastModified"),
            plan: field(input, "plan"),
            bucket: field(input, "bucket"),
            prefix: field(input, "prefix"),
            target: role.map(|role_arn| Target { role_arn, external_id: field(&input["target"], "externalId") }),
            answer_id: field(input, "answerId"),
            requested_by: None,
            context: RequestContext::read(input),
        }
    }
}

/// Sets a field of an input, unless the value is `null`, `false` or an empty collection. An empty text stays, because it is valid
/// for `prefix`, and elsewhere must be refused: without its age, `--older-than "$UNSET"` would choose every stack.
pub fn set(input: &mut Value, field: &str, value: impl Serialize) {
    let value = json!(value);
    if ![json!(null), json!(false), json!([]), json!({})].contains(&value) {
        input[field] = value;
    }
}

/// Reads a member of an object, or returns the default if it is missing or of another type.
fn field<T: DeserializeOwned + Default>(object: &Value, name: &str) -> T {
    T::deserialize(&object[name]).unwrap_or_default()
}

/// Returns the options of an input that Ebb can read, and ignores the others. An invalid `onlyLeftovers` counts as `true`.
fn readable_options(input: &Value) -> Options {
    let mut readable = Map::new();
    for option in RequestOption::ALL {
        let value = &input[*option];
        if !value.is_null() && Options::deserialize(json!({option.field(): value})).is_ok() {
            readable.insert(option.field().to_owned(), value.clone());
        }
    }
    let mut options = Options::deserialize(Value::Object(readable)).unwrap_or_default();
    // A request with a wrong time is still not about the stack itself.
    if Scope::from_input(input) == Scope::Leftovers {
        options.only_leftovers.get_or_insert(OnlyLeftovers::All);
    }
    options.made_within = field(input, MadeWithin::FIELD);
    options.for_a_person()
}

/// For `#[serde(with)]`: a request inside a message between Ebb's programs.
pub mod optional {
    use super::{Deserialize, Deserializer, Request, Serialize, Serializer, Value};

    pub fn serialize<S: Serializer>(request: &Option<Request>, serializer: S) -> Result<S::Ok, S::Error> {
        request.as_ref().map(Request::to_json).serialize(serializer)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Request>, D::Error> {
        Ok(Option::<Value>::deserialize(deserializer)?.as_ref().map(Request::from_json))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_field_is_written_as_both_readers_read_it() {
        let plan = "20260815T093012123Z-1a2b3c4d";
        let role = json!({"roleArn": "arn:aws:iam::210987654321:role/ebb-target", "externalId": "hunter2"});
        let input = json!({
            "stack": "Shop", "region": "us-west-2", "confirm": "Shop", "bucket": "states", "prefix": "team", "target": role,
            "dryRun": true, "ifExists": true, "deleteData": true, "lockWait": 60, "resourceTimeout": ["45m"],
            "retainResources": ["Orders"], "confirmResources": ["Files"], "goesWith": ["Api"],
            "afterPlans": [format!("us-west-2/Api/{plan}")], "expectedLastModified": 0, "plan": plan, "answerId": plan,
            "context": {"caller": "ana"},
        });
        let strict = Request::parse(&json!({"requestedBy": "210987654321", "request": input}).to_string()).unwrap();
        assert_eq!(strict.to_json(), input);
        assert_eq!(Request::from_json(&input), Request { requested_by: None, ..strict });
    }

    /// Without its empty prefix, a request would mean the stack of that name under `cdkd`.
    #[test]
    fn an_empty_text_is_not_a_missing_field() {
        let input = json!({"stack": "Shop", "region": "", "confirm": "", "bucket": "", "prefix": ""});
        assert_eq!(Request::from_json(&input).to_json(), input);
        assert_eq!(Request::default().to_json(), json!({}));
    }

    #[test]
    fn an_invalid_field_hides_no_other_one() {
        let input = json!({
            "stack": "Shop", "region": 7, "deleteData": "yes", "purgeEvents": true, "onlyLeftovers": "yesterday",
            "retainResources": "Orders", "target": {"roleArn": "role", "misspelt": 1},
        });
        let described = json!({
            "stack": "Shop", "target": {"roleArn": "role"}, "onlyLeftovers": true, "purgeEvents": true, "retainResources": ["Orders"],
        });
        assert_eq!(Request::from_json(&input).to_json(), described);
        assert!(!Request::from_json(&json!("Shop")).is_known());
    }
}
