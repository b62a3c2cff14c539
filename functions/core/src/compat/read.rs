//! Reads what earlier releases wrote or accepted: outputs, the objects of sweeps, and requests.

use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::names::{
    CODES, GROUP_ROW, GROUP_STATUSES, LOCATION, RESULT, STACK_RESULTS, SWEEP, SWEEP_COUNTS, items, rename_old_fields,
    to_todays_value,
};
use crate::ExecutionArn;
use crate::base::links;
use crate::request::ForceUnlockRequest;
use crate::sweep::{Group, RECORD_VERSION, Selection};

/// The output or the Cause of `execution`. Step Functions stores it for 90 days, so an earlier release may have written it.
pub fn output<T: DeserializeOwned>(text: &str, execution: &str) -> Option<T> {
    let mut output: Value = serde_json::from_str(text).ok()?;
    rename_old_fields(Some(&mut output), RESULT);
    if output["counts"].get("chosen").is_some() {
        sweep(&mut output, execution);
    } else {
        items(&mut output, "/left").for_each(|resource| to_todays_value(resource.get_mut("code"), CODES));
    }
    serde_json::from_value(output).ok()
}

fn sweep(output: &mut Value, execution: &str) {
    rename_old_fields(Some(output), SWEEP);
    rename_old_fields(output.get_mut("more"), SWEEP);
    rename_old_fields(output.get_mut("counts"), SWEEP_COUNTS);
    items(output, "/stacks").for_each(|stack| to_todays_value(stack.get_mut("result"), STACK_RESULTS));
    for location in items(output, "/locations") {
        rename_old_fields(Some(location), LOCATION);
        if let Some(json) = location["report"].as_str() {
            // cfb42a1 writes no page for a sweep, and does not name the bucket's region: the installation's is the likeliest.
            let url = ExecutionArn::parse(execution).and_then(|arn| links::object(execution, arn.region, json));
            location["report"] = json!({"json": json, "url": url});
        }
    }
}

/// A sweep's selection of this or an earlier version. `None` if it cannot be read.
pub fn selection(body: &[u8]) -> Option<Selection> {
    let mut selection: Value = serde_json::from_slice(body).ok()?;
    rename_old_fields(Some(&mut selection), LOCATION);
    Some(Selection { record_version: RECORD_VERSION, ..serde_json::from_value(selection).ok()? })
}

/// A sweep's group of this or an earlier version. `None` if it cannot be read.
pub fn group(body: &[u8]) -> Option<Group> {
    let mut group: Value = serde_json::from_slice(body).ok()?;
    for row in items(&mut group, "/stacks") {
        rename_old_fields(Some(row), GROUP_ROW);
        to_todays_value(row.get_mut("status"), GROUP_STATUSES);
    }
    Some(Group { record_version: RECORD_VERSION, ..serde_json::from_value(group).ok()? })
}

impl ForceUnlockRequest {
    pub fn parse(payload: &Value) -> crate::Result<Self> {
        Self::read(&force_unlock_request(payload).to_string())
    }
}

/// A request of `force-unlock`. For cfb42a1, an optional field that is null is missing.
fn force_unlock_request(payload: &Value) -> Value {
    let mut request = payload.clone();
    let mut remove_null = |pointer: &str, optional: &[&str]| {
        if let Some(Value::Object(members)) = request.pointer_mut(pointer) {
            members.retain(|name, value| !(value.is_null() && optional.contains(&name.as_str())));
        }
    };
    remove_null("", &["region", "bucket", "prefix", "target"]);
    remove_null("/target", &["externalId"]);
    request
}
