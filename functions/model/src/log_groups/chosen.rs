//! The log groups whose names a template has chosen, and which their writer creates if they are missing.

use serde_json::{Map, Value};

use super::{FUNCTION, is_name, property};
use crate::Row;
use crate::cdkd::resource::is_true;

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
        "AWS::ECS::TaskDefinition" | "AWS::Batch::JobDefinition" => {
            let own_region = row.own_locations().find_map(|location| location.region);
            let mut groups = created_by_containers(&row.properties);
            // Here the same name would mean another group. The check of the resource lists the one in the other region.
            groups.retain(|group| group.region.zip(own_region.as_deref()).is_none_or(|(named, own)| named == own));
            groups.into_iter().map(|group| group.name).collect()
        }
        _ => Vec::new(),
    }
}

/// A log group that the log driver of a container creates.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct ContainerGroup<'a> {
    pub name: &'a str,
    pub region: Option<&'a str>,
}

/// Returns the log groups that the containers of a task definition or a job definition create, each once. A job has its containers
/// at different depths, depending on whether it has several of them, or several nodes.
pub fn created_by_containers(properties: &Map<String, Value>) -> Vec<ContainerGroup<'_>> {
    let (mut open, mut groups) = (Vec::from_iter(properties.values()), Vec::new());
    while let Some(value) = open.pop() {
        match value {
            Value::Array(items) => open.extend(items),
            Value::Object(members) => open.extend(members.values()),
            _ => continue,
        }
        let options = &value["LogConfiguration"]["Options"];
        if let Some(driver) = DRIVERS.iter().find(|driver| is_true(options.get(driver.creates)))
            && let Some(name) = options[driver.group].as_str().filter(|name| is_name(name))
        {
            let group = ContainerGroup { name, region: options[driver.region].as_str() };
            groups.extend((!groups.contains(&group)).then_some(group));
        }
    }
    groups
}
