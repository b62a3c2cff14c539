//! The one table of who writes to which log group. The order of deletes, the list of leftovers and `deleteLogs` all read it.
//!
//! For example, the Aurora cluster `orders` exports its error log to `/aws/rds/cluster/orders/error`, and RDS creates that group
//! whenever it is missing. So the cluster is deleted before the group, Ebb lists the group afterwards, and Ebb does not delete
//! the listed group while a cluster `orders` exists. The names are those in each service's guide, on its page about publishing
//! logs to CloudWatch Logs.

mod chosen;
mod owner;

pub use chosen::created_by_containers;
use ebb_catalog::CDK_EKS_CLUSTER;
pub use owner::LogOwner;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::cdkd::resource::is_true;
use crate::{Row, is_masked, json};

pub const LOG_GROUP: &str = "AWS::Logs::LogGroup";
/// CDK's custom resource that sets the retention of a group, and creates the group if it is missing.
pub const LOG_RETENTION: &str = "Custom::LogRetention";
const FUNCTION: &str = "AWS::Lambda::Function";
/// A longer name is none that AWS gives, and would not fit into a task.
const LONGEST: usize = 200;

/// What a group can hold. That decides which option deletes it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum LogContents {
    /// Only the logs of one resource. `deleteLogs` deletes it.
    #[default]
    Own,
    /// Logs that someone may need for an audit. Only `confirmResources` deletes it.
    Audit,
    /// The logs of every resource that names it. Only `confirmResources` deletes it.
    Shared,
}

/// A group to which a resource can write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrittenLog {
    pub name: String,
    /// Whether the recorded settings send logs there.
    pub is_used: bool,
    pub contents: LogContents,
}

/// A kind of resource for which AWS makes log groups.
pub struct Writer {
    types: &'static [&'static str],
    /// How the names of its groups begin.
    start: &'static str,
    contents: LogContents,
    /// From a row and its physical ID to the rest of each name.
    ends: fn(&Row, &str) -> Option<Vec<End>>,
    /// From the rest of a name back to the resource.
    owner: for<'a> fn(&'a str) -> Option<LogOwner<'a>>,
}

/// What follows [`Writer::start`] in the name of a group.
struct End {
    text: String,
    is_used: bool,
}

pub const WRITERS: &[Writer] = &[
    Writer {
        types: &[FUNCTION, "AWS::Synthetics::Canary"],
        start: LAMBDA_START,
        contents: LogContents::Own,
        ends: function,
        owner: |end| plain(end).map(LogOwner::Function),
    },
    Writer {
        types: &["AWS::CodeBuild::Project"],
        start: CODEBUILD_START,
        contents: LogContents::Own,
        ends: project,
        owner: |end| plain(end).map(LogOwner::Project),
    },
    Writer {
        types: &["AWS::ApiGateway::Stage"],
        start: "API-Gateway-Execution-Logs_",
        contents: LogContents::Own,
        ends: rest_stage,
        owner: |end| two_parts(end).map(|(api, stage)| LogOwner::RestStage { api, stage }),
    },
    Writer {
        types: &["AWS::ApiGatewayV2::Stage"],
        start: "/aws/apigateway/",
        contents: LogContents::Own,
        ends: websocket_stage,
        owner: |end| two_parts(end).map(|(api, stage)| LogOwner::WebSocketStage { api, stage }),
    },
    Writer {
        types: &["AWS::AppSync::GraphQLApi", "AWS::AppSync::Api"],
        start: "/aws/appsync/apis/",
        contents: LogContents::Own,
        ends: appsync_api,
        owner: |end| plain(end).map(LogOwner::AppSyncApi),
    },
    Writer {
        types: &["AWS::ECS::Cluster"],
        start: "/aws/ecs/containerinsights/",
        contents: LogContents::Own,
        ends: container_insights,
        owner: |end| plain(end.strip_suffix("/performance")?).map(LogOwner::EcsCluster),
    },
    Writer {
        types: &["AWS::RDS::DBCluster"],
        start: "/aws/rds/cluster/",
        contents: LogContents::Audit,
        ends: exports,
        owner: |end| two_parts(end).map(|(name, _)| LogOwner::DbCluster { resource_type: "AWS::RDS::DBCluster", name }),
    },
    Writer {
        types: &["AWS::DocDB::DBCluster"],
        start: "/aws/docdb/",
        contents: LogContents::Audit,
        ends: exports,
        owner: |end| two_parts(end).map(|(name, _)| LogOwner::DbCluster { resource_type: "AWS::DocDB::DBCluster", name }),
    },
    Writer {
        types: &["AWS::Neptune::DBCluster"],
        start: "/aws/neptune/",
        contents: LogContents::Audit,
        ends: exports,
        owner: |end| two_parts(end).map(|(name, _)| LogOwner::DbCluster { resource_type: "AWS::Neptune::DBCluster", name }),
    },
    Writer {
        types: &["AWS::RDS::DBInstance"],
        start: "/aws/rds/instance/",
        contents: LogContents::Audit,
        ends: exports,
        owner: |end| two_parts(end).map(|(name, _)| LogOwner::DbInstance(name)),
    },
    Writer {
        types: &["AWS::RDS::DBProxy"],
        start: "/aws/rds/proxy/",
        contents: LogContents::Audit,
        ends: |_, id| one(last_part(id).to_owned(), true),
        owner: |end| plain(end).map(LogOwner::DbProxy),
    },
    Writer {
        types: &["AWS::EKS::Cluster", CDK_EKS_CLUSTER],
        start: "/aws/eks/",
        contents: LogContents::Audit,
        ends: control_plane,
        owner: |end| plain(end.strip_suffix("/cluster")?).map(LogOwner::EksCluster),
    },
    Writer {
        types: &["AWS::MWAA::Environment"],
        start: "airflow-",
        contents: LogContents::Audit,
        ends: airflow,
        owner: |end| {
            let (name, log) = end.rsplit_once('-')?;
            let is_known_log = AIRFLOW.iter().any(|(_, known)| *known == log);
            if is_known_log { plain(name).map(LogOwner::Airflow) } else { None }
        },
    },
];

const LAMBDA_START: &str = "/aws/lambda/";
const CODEBUILD_START: &str = "/aws/codebuild/";
/// The settings of an Airflow environment, each with the end of its group's name.
const AIRFLOW: [(&str, &str); 5] = [
    ("DagProcessingLogs", "DAGProcessing"),
    ("SchedulerLogs", "Scheduler"),
    ("TaskLogs", "Task"),
    ("WebserverLogs", "WebServer"),
    ("WorkerLogs", "Worker"),
];

/// The groups that AWS makes for a resource: those with AWS's names, and those that its settings name.
pub fn written_by(row: &Row) -> Vec<WrittenLog> {
    let mut logs = named_by_aws(row);
    for name in chosen::groups(row) {
        if is_name(name) && logs.iter().all(|log| log.name != name) {
            logs.push(WrittenLog { name: name.to_owned(), is_used: true, contents: LogContents::Shared });
        }
    }
    logs
}

/// Says whether a log group can have this name. A mask cannot, and neither can a variable of a log driver.
fn is_name(name: &str) -> bool {
    !name.is_empty() && name.chars().all(is_name_char)
}

/// Returns the log groups with AWS's own names to which the resource can write, whether or not its settings use them.
fn named_by_aws(row: &Row) -> Vec<WrittenLog> {
    let Some(writer) = WRITERS.iter().find(|writer| writer.types.contains(&row.resource_type.as_str())) else {
        return Vec::new();
    };
    let ends = row.physical_id.as_deref().filter(|id| !is_masked(id)).and_then(|id| (writer.ends)(row, id)).unwrap_or_default();
    let named = |End { text, is_used }| WrittenLog { name: [writer.start, &text].concat(), is_used, contents: writer.contents };
    ends.into_iter().map(named).filter(|log| contents_by_name(&log.name).is_some()).collect()
}

/// The group that the delete of this resource deletes.
pub fn deleted_with(row: &Row) -> Option<&str> {
    let name = match row.resource_type.as_str() {
        LOG_GROUP => row.physical_id.as_deref()?,
        // CDK's handler deletes the group only with this value.
        LOG_RETENTION if property(row, "RemovalPolicy") == "destroy" => property(row, "LogGroupName").as_str()?,
        _ => return None,
    };
    Some(name.split_once(":log-group:").map_or(name, |(_, name)| name.trim_end_matches(":*")))
}

/// What a group holds if it has one of AWS's names. `None` for any other name.
pub fn contents_by_name(name: &str) -> Option<LogContents> {
    let (writer, end) = writer_of(name)?;
    (!end.is_empty() && name.len() <= LONGEST && name.chars().all(is_name_char)).then_some(writer.contents)
}

/// AWS's names of groups in a text, also within ARNs and queries.
pub fn names_in(text: &str) -> impl Iterator<Item = &str> {
    // Few texts have one, and this search is fast.
    let others = WRITERS.iter().map(|writer| writer.start).filter(|start| !start.starts_with("/aws/"));
    let has_any = ["/aws/"].into_iter().chain(others).any(|start| text.contains(start));
    let text = if has_any { text } else { "" };
    text.split(|c| !is_name_char(c)).filter(|word| contents_by_name(word).is_some())
}

/// The writer with whose start the name begins, and the rest of the name.
fn writer_of(name: &str) -> Option<(&'static Writer, &str)> {
    WRITERS.iter().find_map(|writer| Some((writer, name.strip_prefix(writer.start)?)))
}

/// Returns how the name of the log group of a Lambda function or a canary ends, or `None` if the record does not tell.
fn function(row: &Row, id: &str) -> Option<Vec<End>> {
    if row.resource_type != FUNCTION {
        // The API reference of DeleteCanary has the beginning of the name.
        let start: String = plain(id)?.chars().take(21).collect();
        return one(format!("cwsyn-{start}-{}", plain(row.attributes.get("Id")?.as_str()?)?), true);
    }
    let name = plain(id.split_once(":function:").map_or(id, |(_, name)| name))?;
    one(name.to_owned(), is_default(&property(row, "LoggingConfig")["LogGroup"], LAMBDA_START, name))
}

/// Returns how the name of a CodeBuild project's log group ends, and whether its settings use that group.
fn project(row: &Row, id: &str) -> Option<Vec<End>> {
    let name = plain(id.split_once(":project/").map_or(id, |(_, name)| name))?;
    let settings = &property(row, "LogsConfig")["CloudWatchLogs"];
    one(name.to_owned(), settings["Status"] != "DISABLED" && is_default(&settings["GroupName"], CODEBUILD_START, name))
}

/// Whether a setting names no group, or the one that AWS would take anyway.
fn is_default(setting: &Value, start: &str, end: &str) -> bool {
    setting.as_str().is_none_or(|group| group.strip_prefix(start) == Some(end))
}

/// Returns how the name of a REST stage's execution log ends, and whether a method logs to it.
fn rest_stage(row: &Row, id: &str) -> Option<Vec<End>> {
    one(api_and_stage(id, property(row, "RestApiId"))?, json::items(property(row, "MethodSettings")).iter().any(has_level))
}

/// Returns how the name of a WebSocket stage's log group ends, and whether a route logs to it.
fn websocket_stage(row: &Row, id: &str) -> Option<Vec<End>> {
    let mut routes = property(row, "RouteSettings").as_object().into_iter().flat_map(|routes| routes.values());
    one(api_and_stage(id, property(row, "ApiId"))?, has_level(property(row, "DefaultRouteSettings")) || routes.any(has_level))
}

/// Says whether the settings have a `LoggingLevel` other than `OFF`.
fn has_level(settings: &Value) -> bool {
    settings["LoggingLevel"].as_str().is_some_and(|level| level != "OFF")
}

/// Returns `{api}/{stage}` for the ID of a stage, or `None` if a part is missing or no plain name.
/// Cloud Control's ID of a stage has the API, too.
fn api_and_stage(id: &str, api: &Value) -> Option<String> {
    let (api, stage) = id.split_once('|').or_else(|| Some((api.as_str()?, id)))?;
    Some(format!("{}/{}", plain(api)?, plain(stage)?))
}

/// Returns how the name of an AppSync API's log group ends, and whether the API has a `LogConfig`.
fn appsync_api(row: &Row, id: &str) -> Option<Vec<End>> {
    let is_used = !property(row, "LogConfig").is_null() || !property(row, "EventConfig")["LogConfig"].is_null();
    one(plain(id.split_once(":apis/").map_or(id, |(_, api)| api))?.to_owned(), is_used)
}

/// Returns how the name of an ECS cluster's Container Insights group ends, and whether the cluster has switched that on.
fn container_insights(row: &Row, id: &str) -> Option<Vec<End>> {
    let is_on = |setting: &Value| setting["Name"] == "containerInsights" && setting["Value"] != "disabled";
    one(format!("{}/performance", plain(last_part(id))?), json::items(property(row, "ClusterSettings")).iter().any(is_on))
}

/// Returns how the names of the log groups end to which a database or a cluster exports its logs.
fn exports(row: &Row, id: &str) -> Option<Vec<End>> {
    let logs = json::items(property(row, "EnableCloudwatchLogsExports")).iter().filter_map(Value::as_str);
    Some(logs.map(|log| End { text: format!("{}/{log}", last_part(id).to_lowercase()), is_used: true }).collect())
}

/// Returns how the name of an EKS cluster's log group ends, and whether its control plane logs to it.
fn control_plane(row: &Row, id: &str) -> Option<Vec<End>> {
    let mut cdk_setups = json::items(&property(row, "Config")["logging"]["clusterLogging"]).iter();
    let is_used = !json::items(&property(row, "Logging")["ClusterLogging"]["EnabledTypes"]).is_empty()
        || cdk_setups.any(|setup| is_true(setup.get("enabled")));
    one(format!("{}/cluster", last_part(id)), is_used)
}

/// Returns how the names of the five log groups of an Airflow environment end, and which of them are enabled.
fn airflow(row: &Row, id: &str) -> Option<Vec<End>> {
    let end = |(setting, log): &(&str, &str)| End {
        text: format!("{}-{log}", last_part(id)),
        is_used: is_true(property(row, "LoggingConfiguration")[setting].get("Enabled")),
    };
    Some(AIRFLOW.iter().map(end).collect())
}

/// Returns the list for a writer with a single log group, whose name ends in `text`.
fn one(text: String, is_used: bool) -> Option<Vec<End>> {
    Some(vec![End { text, is_used }])
}

/// Returns a recorded property, or `null` if it is missing.
fn property<'a>(row: &'a Row, name: &str) -> &'a Value {
    row.properties.get(name).unwrap_or(&Value::Null)
}

/// The name in an ID that can be an ARN.
fn last_part(id: &str) -> &str {
    id.rsplit([':', '/']).next().unwrap_or(id)
}

/// Splits `first/second`, or returns `None` unless both parts are plain names.
fn two_parts(end: &str) -> Option<(&str, &str)> {
    end.split_once('/').and_then(|(first, second)| plain(first).zip(plain(second)))
}

/// Returns the name if it is not empty and has only ASCII letters, digits, `-` and `_`.
fn plain(name: &str) -> Option<&str> {
    (!name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))).then_some(name)
}

/// Says whether the name of a log group can have this character.
fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || "-_./#".contains(c)
}

impl LogContents {
    /// Why `deleteLogs` leaves such a group. `None` if it does not.
    pub fn why_spared(self) -> Option<&'static str> {
        match self {
            LogContents::Own => None,
            LogContents::Audit => Some("it may hold audit logs, so Ebb deletes this leftover only if confirmResources names it"),
            LogContents::Shared => {
                Some("other resources may write to it, so Ebb deletes this leftover only if confirmResources names it")
            }
        }
    }
}
