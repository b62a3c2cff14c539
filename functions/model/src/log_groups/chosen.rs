//! The log groups whose names a template has chosen, and which their writer creates if they are missing.

use serde_json::Value;

use super::{FUNCTION, property};
use crate::cdkd::resource::is_true;
use crate::{Arn, Row, json};

/// The names of the options with which a container's log driver creates a group.
struct Driver {
    creates: &'static str,
    group: &'static str,
    region: &'static str,
}

/// `awslogs`, and Fluent Bit behind FireLens (<https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_LogConfiguration.html>).
const DRIVERS: [Driver; 2] = [
    Driver { creates: "awslogs-create-group", group: "awslogs-group", region: "awslogs-region" },
    Driver { creates: "auto_create_group", group: "log_group_name", region: "region" },
];

/// Returns the names of the log groups that the settings of a function, a project or a container choose, and that it creates.
pub(super) fn groups(row: &Row) -> Vec<&str> {
    match row.resource_type.as_str() {
        FUNCTION => property(row, "LoggingConfig")["LogGroup"].as_str().into_iter().collect(),
        "AWS::CodeBuild::Project" => {
            let settings = &property(row, "LogsConfig")["CloudWatchLogs"];
            if settings["Status"] == "DISABLED" {
                return Vec::new();
            }
            settings["GroupName"].as_str().into_iter().collect()
        }
        "AWS::ECS::TaskDefinition" => groups_in_containers(row, "ContainerDefinitions"),
        "AWS::Batch::JobDefinition" => groups_in_containers(row, "ContainerProperties"),
        _ => Vec::new(),
    }
}

/// Returns the log groups that the containers in the property `containers` create in the resource's own region.
fn groups_in_containers<'a>(row: &'a Row, containers: &str) -> Vec<&'a str> {
    let own_region = row.physical_id.as_deref().and_then(Arn::parse).map(|arn| arn.region);
    let group = |container: &'a Value| {
        let options = &container["LogConfiguration"]["Options"];
        let driver = DRIVERS.iter().find(|driver| is_true(options.get(driver.creates)))?;
        // A list of leftovers is for one region, where the same name would mean another group.
        let is_elsewhere = options[driver.region].as_str().zip(own_region).is_some_and(|(named, own)| named != own);
        if is_elsewhere { None } else { options[driver.group].as_str() }
    };
    json::items(property(row, containers)).iter().filter_map(group).collect()
}
