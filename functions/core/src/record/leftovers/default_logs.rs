//! The names of the log groups that AWS makes for functions, projects and APIs, and which of these names a state contains.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use serde_json::Value;

use super::service_logs::service_logs;
use crate::base::json;
use crate::cdkd::identity::{Hash, hash};
use crate::cdkd::state::bare_row;
use crate::{Node, Row, is_masked};

pub const LOG_GROUP: &str = "AWS::Logs::LogGroup";

const FUNCTION: &str = "/aws/lambda/";
const PROJECT: &str = "/aws/codebuild/";
const REST_STAGE: &str = "API-Gateway-Execution-Logs_";
const WEBSOCKET_STAGE: &str = "/aws/apigateway/";
const APPSYNC_API: &str = "/aws/appsync/apis/";
const PREFIXES: [&str; 5] = [FUNCTION, PROJECT, REST_STAGE, WEBSOCKET_STAGE, APPSYNC_API];
/// A longer name is none of these, and would not fit into a task.
const LONGEST: usize = 200;

/// The log group that AWS makes for a resource.
pub(super) struct DefaultLog {
    pub(super) name: String,
    /// Whether the recorded settings send logs there.
    pub(super) is_used: bool,
}

/// The resource for which AWS makes a log group, by the group's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
pub enum LogOwner<'a> {
    #[display("the function {_0}")]
    Function(&'a str),
    #[display("the project {_0}")]
    Project(&'a str),
    #[display("the stage {stage} of the API {api}")]
    RestStage { api: &'a str, stage: &'a str },
    #[display("the stage {stage} of the API {api}")]
    WebSocketStage { api: &'a str, stage: &'a str },
    #[display("the API {_0}")]
    AppSyncApi(&'a str),
}

impl<'a> LogOwner<'a> {
    pub fn of(group: &'a str) -> Option<Self> {
        let name = |prefix| plain(group.strip_prefix(prefix)?);
        let stage = |prefix| group.strip_prefix(prefix)?.split_once('/').and_then(|(api, stage)| plain(api).zip(plain(stage)));
        name(FUNCTION)
            .map(LogOwner::Function)
            .or_else(|| name(PROJECT).map(LogOwner::Project))
            .or_else(|| stage(REST_STAGE).map(|(api, stage)| LogOwner::RestStage { api, stage }))
            .or_else(|| stage(WEBSOCKET_STAGE).map(|(api, stage)| LogOwner::WebSocketStage { api, stage }))
            .or_else(|| name(APPSYNC_API).map(LogOwner::AppSyncApi))
    }

    /// What a state would record of it.
    pub fn row(self) -> Row {
        let (resource_type, id) = match self {
            LogOwner::Function(name) => ("AWS::Lambda::Function", name.to_owned()),
            LogOwner::Project(name) => ("AWS::CodeBuild::Project", name.to_owned()),
            LogOwner::RestStage { api, stage } => ("AWS::ApiGateway::Stage", format!("{api}|{stage}")),
            LogOwner::WebSocketStage { api, stage } => ("AWS::ApiGatewayV2::Stage", format!("{api}|{stage}")),
            LogOwner::AppSyncApi(api) => ("AWS::AppSync::GraphQLApi", api.to_owned()),
        };
        bare_row("", resource_type, &id)
    }
}

pub(super) fn default_log(row: &Row) -> Option<DefaultLog> {
    let id = row.physical_id.as_deref().filter(|id| !is_masked(id))?;
    let property = |name: &str| row.properties.get(name).unwrap_or(&Value::Null);
    let is_or_is_unset = |group: &Value, name: &str| group.as_str().is_none_or(|group| group == name);
    let logs = |settings: &Value| settings["LoggingLevel"].as_str().is_some_and(|level| level != "OFF");
    let (name, is_used) = match row.resource_type.as_str() {
        "AWS::Lambda::Function" => {
            let name = format!("{FUNCTION}{}", plain(id.split_once(":function:").map_or(id, |(_, name)| name))?);
            let is_used = is_or_is_unset(&property("LoggingConfig")["LogGroup"], &name);
            (name, is_used)
        }
        // The API reference of DeleteCanary has the beginning of the name.
        "AWS::Synthetics::Canary" => {
            let start: String = plain(id)?.chars().take(21).collect();
            (format!("{FUNCTION}cwsyn-{start}-{}", plain(row.attributes.get("Id")?.as_str()?)?), true)
        }
        "AWS::CodeBuild::Project" => {
            let name = format!("{PROJECT}{}", plain(id.split_once(":project/").map_or(id, |(_, name)| name))?);
            let settings = &property("LogsConfig")["CloudWatchLogs"];
            let is_used = settings["Status"] != "DISABLED" && is_or_is_unset(&settings["GroupName"], &name);
            (name, is_used)
        }
        "AWS::ApiGateway::Stage" => {
            let is_used = json::items(property("MethodSettings")).iter().any(logs);
            (format!("{REST_STAGE}{}", api_and_stage(id, property("RestApiId"))?), is_used)
        }
        "AWS::ApiGatewayV2::Stage" => {
            let mut routes = property("RouteSettings").as_object().into_iter().flat_map(|routes| routes.values());
            let is_used = logs(property("DefaultRouteSettings")) || routes.any(logs);
            (format!("{WEBSOCKET_STAGE}{}", api_and_stage(id, property("ApiId"))?), is_used)
        }
        "AWS::AppSync::GraphQLApi" | "AWS::AppSync::Api" => {
            let is_used = !property("LogConfig").is_null() || !property("EventConfig")["LogConfig"].is_null();
            (format!("{APPSYNC_API}{}", plain(id.split_once(":apis/").map_or(id, |(_, api)| api))?), is_used)
        }
        _ => return None,
    };
    is_default_name(&name).then_some(DefaultLog { name, is_used })
}

/// The groups that AWS makes for the `nodes` and that `deleteLogs` spares: those that functions write to under a name of one's
/// own, and those of [`service_logs`]. A group that one of the `nodes` is, or deletes, does not count.
pub(super) fn own_log_groups(nodes: &[Node]) -> BTreeMap<String, String> {
    let recorded: HashSet<&str> = nodes.iter().filter_map(|node| managed_group(&node.row)).collect();
    let mut groups = BTreeMap::new();
    for Node { id, row, .. } in nodes {
        let names = service_logs(row).into_iter().chain(own_name(row).map(str::to_owned));
        let unrecorded = names.filter(|name| name.chars().all(is_name_char) && !recorded.contains(name.as_str()));
        groups.extend(unrecorded.map(|name| (name, id.clone())));
    }
    groups
}

fn managed_group(row: &Row) -> Option<&str> {
    match row.resource_type.as_str() {
        LOG_GROUP => row.physical_id.as_deref(),
        "Custom::LogRetention" if row.properties.get("RemovalPolicy")? == "destroy" => {
            row.properties.get("LogGroupName")?.as_str()
        }
        _ => None,
    }
}

fn own_name(row: &Row) -> Option<&str> {
    let name = row.properties.get("LoggingConfig")?["LogGroup"].as_str()?;
    (row.resource_type == "AWS::Lambda::Function" && default_log(row).is_none_or(|log| !log.is_used)).then_some(name)
}

/// Whether AWS can make the group again after its delete: a function delivers its last lines minutes later.
pub(super) fn may_come_back(name: &str) -> bool {
    name.starts_with(FUNCTION)
}

/// Cloud Control's ID of a stage has the API, too.
fn api_and_stage(id: &str, api: &Value) -> Option<String> {
    let (api, stage) = id.split_once('|').or_else(|| Some((api.as_str()?, id)))?;
    Some(format!("{}/{}", plain(api)?, plain(stage)?))
}

fn plain(name: &str) -> Option<&str> {
    (!name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))).then_some(name)
}

fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || "-_./#".contains(c)
}

pub(super) fn is_default_name(name: &str) -> bool {
    let has_prefix = |prefix: &&str| name.strip_prefix(*prefix).is_some_and(|rest| !rest.is_empty());
    name.len() <= LONGEST && name.chars().all(is_name_char) && PREFIXES.iter().any(has_prefix)
}

/// The default names in a text, also within ARNs and queries.
fn names_in(text: &str) -> impl Iterator<Item = &str> {
    // Few texts have one, and this search is fast.
    let text = if text.contains("/aws/") || text.contains(REST_STAGE) { text } else { "" };
    text.split(|c| !is_name_char(c)).filter(|word| is_default_name(word))
}

/// The default names that a resource has or uses. A permission to write logs is no use.
pub(super) fn names_of(row: &Row) -> BTreeSet<&str> {
    if row.resource_type.starts_with("AWS::IAM::") {
        return BTreeSet::new();
    }
    row.physical_id.as_deref().into_iter().chain(row.properties.values().flat_map(json::texts)).flat_map(names_in).collect()
}

/// The same for the index of states. `region` is empty if the state has none.
pub fn log_hashes(row: &Row, region: &str) -> Vec<Hash> {
    // A `Custom::LogRetention` can belong to a group in another region.
    let region = row.properties.get("LogGroupRegion").and_then(Value::as_str).unwrap_or(region);
    names_of(row).into_iter().map(|name| hash([region, name])).collect()
}

/// The log groups with default names that other states record or use. If two names have the same hash, one group too many stays.
#[derive(Debug, Default)]
pub struct NamedLogs(HashSet<Hash>);

impl NamedLogs {
    pub fn add(&mut self, hashes: &BTreeSet<Hash>) {
        self.0.extend(hashes);
    }

    /// Adds the names in a state that cannot be parsed.
    pub fn add_text(&mut self, state: &str) {
        self.0.extend(names_in(state).map(|name| hash(["", name])));
    }

    pub fn add_all(&mut self, other: &NamedLogs) {
        self.0.extend(&other.0);
    }

    pub fn contains(&self, name: &str, region: &str) -> bool {
        [region, ""].into_iter().any(|region| self.0.contains(&hash([region, name])))
    }
}
