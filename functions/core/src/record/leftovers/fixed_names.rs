//! Retained resources whose names the next deployment of the stack will ask for again.

use serde_json::Value;

use super::entry::is_whole_address;
use crate::base::page::it_or_them;
use crate::base::text;
use crate::cdkd::state::{Origin, sets_name};
use crate::request::command::with_flags;
use crate::{Code, Node, RunRecord, StateDoc};

/// cdkd takes an existing resource of these types for the one that it wanted to create.
const ADOPTED: [&str; 4] = ["AWS::Logs::LogGroup", "AWS::S3::Bucket", "AWS::SNS::Topic", "AWS::SQS::Queue"];
/// Several resources of these types can have the same name.
const LABELS: [&str; 3] = ["AWS::Cognito::UserPool", "AWS::Cognito::IdentityPool", "AWS::Route53::HostedZone"];
/// cdkd shortens a long name, but not to fewer letters and digits than this.
const KEPT_OF_NAME: usize = 16;
const MAX_NAMED: usize = 3;

/// Whether the next deployment fails while this resource exists. `state` is that of its stack.
pub(super) fn blocks_deployment(Node { stack, row, .. }: &Node, state: &StateDoc) -> bool {
    let resource_type = row.resource_type.as_str();
    let is_exempt = ADOPTED.contains(&resource_type) || LABELS.contains(&resource_type);
    let Some(id) = row.physical_id.as_deref().filter(|_| !is_exempt && is_whole_address(resource_type)) else { return false };
    // The template does not ask for the name of a replaced resource any more.
    if row.is_nested_stack() || row.origin() == Some(Origin::Superseded) {
        return false;
    }
    if sets_name(row, id) {
        return true;
    }
    // With an ID of this life of the stack, cdkd generates other names in the next one.
    let has_own_names = state.member("stackInstanceId").as_ref().is_some_and(Value::is_string);
    let generated: String = letters(stack).chain(letters(&row.logical_id)).take(KEPT_OF_NAME).collect();
    !has_own_names && letters(id.rsplit([':', '/']).next().unwrap_or(id)).collect::<String>().starts_with(&generated)
}

fn letters(name: &str) -> impl Iterator<Item = char> {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase())
}

/// The warning for a run after which no state records its retained resources.
pub fn name_warning(record: &RunRecord) -> Option<String> {
    let is_left = |id: &&String| record.resources.get(*id).is_some_and(|row| row.is_retained() && row.shared.is_none());
    let short = |id: &String| text::brief(id.split_once('/').map_or(id.as_str(), |(_, name)| name), 40);
    let names: Vec<String> = record.traces.fixed_names.iter().filter(is_left).map(short).collect();
    let left: Vec<_> = record.traces.fixed_names.iter().filter(is_left).filter_map(|id| record.resources.get(id)).collect();
    let mut fields = vec!["deleteData"];
    if left.iter().any(|row| row.has_reason(Code::Retained) || row.has_reason(Code::RetainedByRequest)) {
        fields.push("deleteRetained");
    }
    if left.iter().any(|row| row.has_reason(Code::RetainedByRequest)) {
        fields.push("confirmResources");
    }
    let is_allowed = fields.iter().all(|field| record.run.may_offer(field));
    let how = if is_allowed {
        format!("with `ebb leftovers delete STACK {}`", with_flags(&fields.join(" ")))
    } else {
        "by hand".to_owned()
    };
    let mut fix = format!("First delete {} {how}, or use `cdkd import`", it_or_them(left.len()));
    let has_log_setting =
        record.resources.values().any(|row| row.is_retained() && row.resource_type == "AWS::ApiGateway::Account");
    if has_log_setting && left.iter().any(|row| row.resource_type == "AWS::IAM::Role") {
        fix += ". API Gateway's log role needs the import, because the whole region uses it";
    }
    let why = "the next deployment of the stack will fail if it asks for the names that retained resources still have";
    (!names.is_empty()).then(|| format!("{why}: {}. {fix}", text::first(&names, MAX_NAMED, ", ")))
}
