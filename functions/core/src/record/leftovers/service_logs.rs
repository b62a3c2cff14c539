//! The log groups that AWS makes for databases, clusters and Airflow environments. They can hold audit logs, so Ebb lists them
//! and never deletes them. The names are those in each service's guide, on its page about publishing logs to CloudWatch Logs.

use serde_json::Value;

use crate::base::json;
use crate::cdkd::resource::is_true;
use crate::{Row, is_masked};

/// The settings of an Airflow environment, each with the end of its group's name.
const AIRFLOW: [(&str, &str); 5] = [
    ("DagProcessingLogs", "DAGProcessing"),
    ("SchedulerLogs", "Scheduler"),
    ("TaskLogs", "Task"),
    ("WebserverLogs", "WebServer"),
    ("WorkerLogs", "Worker"),
];

/// The groups to which the recorded settings of a resource send logs.
pub(super) fn service_logs(row: &Row) -> Vec<String> {
    let Some(id) = row.physical_id.as_deref().filter(|id| !is_masked(id)) else { return Vec::new() };
    // The ID can be an ARN.
    let name = id.rsplit([':', '/']).next().unwrap_or(id);
    let property = |name: &str| row.properties.get(name).unwrap_or(&Value::Null);
    let exported = |service: &str| -> Vec<String> {
        let logs = json::items(property("EnableCloudwatchLogsExports")).iter().filter_map(Value::as_str);
        logs.map(|log| format!("/aws/{service}/{}/{log}", name.to_lowercase())).collect()
    };
    let one = |is_used: bool, group: String| Vec::from_iter(is_used.then_some(group));
    match row.resource_type.as_str() {
        "AWS::DocDB::DBCluster" => exported("docdb"),
        "AWS::Neptune::DBCluster" => exported("neptune"),
        "AWS::RDS::DBCluster" => exported("rds/cluster"),
        "AWS::RDS::DBInstance" => exported("rds/instance"),
        "AWS::RDS::DBProxy" => vec![format!("/aws/rds/proxy/{name}")],
        "AWS::ECS::Cluster" => {
            let is_on = |setting: &Value| setting["Name"] == "containerInsights" && setting["Value"] != "disabled";
            one(
                json::items(property("ClusterSettings")).iter().any(is_on),
                format!("/aws/ecs/containerinsights/{name}/performance"),
            )
        }
        "AWS::EKS::Cluster" => one(
            !json::items(&property("Logging")["ClusterLogging"]["EnabledTypes"]).is_empty(),
            format!("/aws/eks/{name}/cluster"),
        ),
        "Custom::AWSCDK-EKS-Cluster" => {
            let setups = json::items(&property("Config")["logging"]["clusterLogging"]);
            one(setups.iter().any(|setup| is_true(setup.get("enabled"))), format!("/aws/eks/{name}/cluster"))
        }
        "AWS::MWAA::Environment" => {
            let used = AIRFLOW.iter().filter(|(setting, _)| is_true(property("LoggingConfiguration")[setting].get("Enabled")));
            used.map(|(_, end)| format!("airflow-{name}-{end}")).collect()
        }
        _ => Vec::new(),
    }
}
