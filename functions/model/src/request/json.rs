//! The request for a teardown as JSON, for code that passes it on or repeats it.

use serde_json::Value;

use super::context::RequestContext;
use super::is_of_leftovers;
use crate::json::items;
use crate::{Millis, RequestOption, StackRef};

/// It is null if the request is not known, or if no command may repeat it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RequestJson(Value);

impl From<Value> for RequestJson {
    fn from(json: Value) -> Self {
        RequestJson(json)
    }
}

impl From<&Value> for RequestJson {
    fn from(json: &Value) -> Self {
        RequestJson(json.clone())
    }
}

impl RequestJson {
    pub fn json(&self) -> &Value {
        &self.0
    }

    pub fn into_json(self) -> Value {
        self.0
    }

    pub fn is_known(&self) -> bool {
        self.0.is_object()
    }

    /// Empty if it names none.
    pub fn stack(&self) -> &str {
        self.0["stack"].as_str().unwrap_or_default()
    }

    pub fn region(&self) -> Option<&str> {
        self.0["region"].as_str()
    }

    pub fn role_arn(&self) -> Option<&str> {
        self.0["target"]["roleArn"].as_str()
    }

    pub fn plan(&self) -> Option<&str> {
        self.0["plan"].as_str()
    }

    pub fn expected_last_modified(&self) -> Option<Millis> {
        self.0["expectedLastModified"].as_u64()
    }

    pub fn is_dry_run(&self) -> bool {
        self.0["dryRun"] == true
    }

    pub fn is_of_leftovers(&self) -> bool {
        is_of_leftovers(&self.0)
    }

    /// In seconds. It is 0 if the request does not wait.
    pub fn lock_wait(&self) -> u64 {
        self.0[RequestOption::LockWait].as_u64().unwrap_or(0)
    }

    /// Null if the request lacks the option.
    pub fn get(&self, option: RequestOption) -> &Value {
        &self.0[option]
    }

    /// Whether the option has any value.
    pub fn has(&self, option: RequestOption) -> bool {
        !self.0[option].is_null()
    }

    /// Whether the option is `true`.
    pub fn is_on(&self, option: RequestOption) -> bool {
        self.0[option] == true
    }

    pub fn list(&self, option: RequestOption) -> Vec<&str> {
        items(&self.0[option]).iter().filter_map(Value::as_str).collect()
    }

    pub fn context(&self) -> RequestContext {
        RequestContext::read(&self.0)
    }

    #[must_use]
    pub fn with(&self, option: RequestOption, value: impl Into<Value>) -> Self {
        self.with_field(option.field(), value.into())
    }

    #[must_use]
    pub fn without(&self, option: RequestOption) -> Self {
        self.with(option, Value::Null)
    }

    #[must_use]
    pub fn with_stack(&self, stack: &str) -> Self {
        self.with_field("stack", stack.into())
    }

    #[must_use]
    pub fn with_region(&self, region: Option<&str>) -> Self {
        self.with_field("region", region.into())
    }

    #[must_use]
    pub fn with_prefix(&self, prefix: &str) -> Self {
        self.with_field("prefix", prefix.into())
    }

    #[must_use]
    pub fn with_plan(&self, plan: Option<&str>) -> Self {
        self.with_field("plan", plan.into())
    }

    #[must_use]
    pub fn with_expected_last_modified(&self, at: Option<Millis>) -> Self {
        self.with_field("expectedLastModified", at.into())
    }

    #[must_use]
    pub fn with_after_plans(&self, plans: Vec<String>) -> Self {
        if plans.is_empty() { self.clone() } else { self.with_field("afterPlans", plans.into()) }
    }

    #[must_use]
    pub fn with_answer_id(&self, id: &str) -> Self {
        self.with_field("answerId", id.into())
    }

    /// Replaces its context with one that names these stacks, if there are any.
    #[must_use]
    pub fn with_other_locks(&self, others: &[StackRef]) -> Self {
        let mut request = self.clone();
        if !others.is_empty() {
            RequestContext { other_locks: others.to_vec(), ..RequestContext::default() }.write(&mut request.0);
        }
        request
    }

    /// A null value removes the field.
    pub fn with_field(&self, field: &str, value: Value) -> Self {
        let mut fields = self.0.as_object().cloned().unwrap_or_default();
        if value.is_null() {
            fields.shift_remove(field);
        } else {
            fields.insert(field.to_owned(), value);
        }
        RequestJson(fields.into())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_change_keeps_the_fields_of_a_newer_version() {
        let request = RequestJson::from(json!({"stack": "Api", "region": "us-east-1", "novel": [1], "Comment": "Ask Li."}));
        let changed = request.with_stack("Data").with_region(None).with(RequestOption::LockWait, 60).with_other_locks(&[]);
        assert_eq!(changed.into_json(), json!({"stack": "Data", "novel": [1], "Comment": "Ask Li.", "lockWait": 60}));
    }
}
