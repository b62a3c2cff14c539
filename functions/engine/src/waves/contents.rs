//! Containers, such as a hosted zone: the preflight check compares what is in them with what the run deletes.

use ebb_model::cdkd::state::record_set_group::GROUP;
use ebb_model::{Row, is_masked};
use serde_json::Value;

use crate::Graph;
use crate::references::names_type;

/// Without the property that names its container, such a resource is in the account's default one, which no stack records.
const IN_DEFAULT: [&str; 2] = ["AWS::Events::Rule", "AWS::Scheduler::Schedule"];

/// How many of the things in the container can be the run's own, at most. `None` if `node` is no container, or if a custom
/// resource needs it: what the handler has put into the container, it may also remove.
pub(super) fn own_contents(graph: &Graph, node: usize) -> Option<usize> {
    let nodes = graph.nodes();
    let contains = ebb_catalog::find(&nodes[node].row.resource_type).contains;
    if contains.is_empty() || is_needed_by_custom_resource(graph, node) {
        return None;
    }
    Some(count_within(&nodes[node].row, nodes.iter().map(|other| &other.row)))
}

/// How many of `rows` can be in the container. Only one that names another container does not count.
pub fn count_within<'r>(container: &Row, rows: impl Iterator<Item = &'r Row>) -> usize {
    let contains = ebb_catalog::find(&container.resource_type).contains;
    // A namespace in a table bucket is a container itself. The check counts only the tables.
    let is_counted = |name: &str| contains.contains(&name) && ebb_catalog::find(name).contains.is_empty();
    let things = |row: &Row| match row.resource_type.as_str() {
        GROUP => row.records_of_group().iter().filter(|record| may_be_in(record, container)).count(),
        _ => usize::from(may_be_in(row, container)),
    };
    rows.filter(|row| is_counted(&row.resource_type)).map(things).sum()
}

/// Says whether the row may be in the container: it names that one, the name cannot be read, or it names none and has no default.
fn may_be_in(row: &Row, container: &Row) -> bool {
    // Such as `HostedZoneId`, `HostedZoneName` and `TableBucketARN`.
    let names_it = |property: &str| {
        let kind = ["Id", "Name", "Arn", "ARN"].iter().find_map(|end| property.strip_suffix(end));
        kind.is_some_and(|kind| container.resource_type.ends_with(kind) && names_type(property, &container.resource_type))
    };
    let named: Vec<&Value> = row.properties.iter().filter(|(property, _)| names_it(property)).map(|(_, value)| value).collect();
    if named.is_empty() {
        return !IN_DEFAULT.contains(&row.resource_type.as_str());
    }
    // A name, or the end of an ARN or a path. A zone's name has no case, and may end with a dot.
    let plain = |text: &str| text.trim_end_matches('.').rsplit(['/', ':', '|']).next().unwrap_or_default().to_ascii_lowercase();
    let own = container.physical_id.as_deref().into_iter().chain(container.properties.values().filter_map(Value::as_str));
    let own: Vec<String> = own.map(plain).collect();
    named.iter().any(|value| value.as_str().is_none_or(|text| text.is_empty() || is_masked(text) || own.contains(&plain(text))))
}

/// Says whether the node is a custom resource whose handler is called, or such a one needs it, also through other resources.
pub(super) fn is_needed_by_custom_resource(graph: &Graph, node: usize) -> bool {
    let (mut seen, mut next) = (vec![false; graph.nodes().len()], vec![node]);
    while let Some(n) = next.pop() {
        if !std::mem::replace(&mut seen[n], true) {
            // The handler of a retained one is not called.
            if ebb_catalog::is_custom_resource(&graph.nodes()[n].row.resource_type) && !graph.nodes()[n].fate.is_retained() {
                return true;
            }
            next.extend(graph.needed_by(n).iter().filter(|&&by| !graph.is_only_handler_need(by, n)));
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use ebb_model::{Layout, StateDoc};
    use serde_json::json;

    use super::*;
    use crate::Node;

    /// What counts as the run's own in a container with these other resources. Each has a type and the resource that it needs.
    fn within(container: &str, others: &[(&str, &str)]) -> Option<usize> {
        let resource = |resource_type: &str, needs: &[&str]| {
            let properties = json!({"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:f"});
            json!({"resourceType": resource_type, "physicalId": "r", "properties": properties, "dependencies": needs})
        };
        let mut resources = json!({"Container": resource(container, &[])});
        for (n, (resource_type, needs)) in others.iter().enumerate() {
            resources[format!("R{n}")] = resource(resource_type, &[needs]);
        }
        let doc = StateDoc::parse(json!({"resources": resources}).to_string().as_bytes(), Layout::Regional).unwrap();
        let graph = Graph::build(Node::all([("S", &doc)])).unwrap();
        own_contents(&graph, graph.nodes().iter().position(|node| node.id == "S/Container").unwrap())
    }

    #[test]
    fn the_recorded_resources_count_unless_a_custom_resource_can_have_added_some() {
        let in_zone = |resource_type: &str, needs: &str| {
            within("AWS::Route53::HostedZone", &[("AWS::Route53::RecordSet", "Container"), (resource_type, needs)])
        };
        assert_eq!(in_zone("AWS::SQS::Queue", "Container"), Some(1));
        assert_eq!(in_zone("AWS::Route53::RecordSet", "Container"), Some(2));
        assert_eq!(in_zone("AWS::Route53::TrafficPolicyInstance", "Container"), Some(2));
        assert_eq!(in_zone("Custom::Records", "Gone"), Some(1));
        assert_eq!(in_zone("Custom::Records", "Container"), None);
        assert_eq!(in_zone("Custom::Records", "R0"), None);
    }

    /// A row of the type with this physical id.
    fn row(resource_type: &str, id: &str, properties: &Value) -> Row {
        let row = json!({"resourceType": resource_type, "physicalId": id, "properties": properties});
        Row::alone(format!("\"It\":{row}").as_bytes(), "It").unwrap()
    }

    #[test]
    fn what_names_another_container_does_not_count() {
        let zone = row("AWS::Route53::HostedZone", "Z1", &json!({"Name": "dev.example.com."}));
        let bus = row("AWS::Events::EventBus", "shop", &json!({}));
        let group = row("AWS::Scheduler::ScheduleGroup", "jobs", &json!({}));
        let lake = row("AWS::S3Tables::TableBucket", "arn:aws:s3tables:us-east-1:1:bucket/lake", &json!({}));
        let records = json!([{"Name": "a", "Type": "A"}, {"Name": "b", "Type": "A", "HostedZoneId": "Z2"}]);
        for (container, resource_type, properties, count) in [
            (&zone, "AWS::Route53::RecordSet", json!({"HostedZoneId": "Z1"}), 1),
            (&zone, "AWS::Route53::RecordSet", json!({"HostedZoneId": "/hostedzone/Z1"}), 1),
            (&zone, "AWS::Route53::RecordSet", json!({"HostedZoneName": "Dev.example.com"}), 1),
            (&zone, "AWS::Route53::RecordSet", json!({"HostedZoneId": "***"}), 1),
            (&zone, "AWS::Route53::RecordSet", json!({"HostedZoneId": "Z2", "Name": "dev.example.com."}), 0),
            (&zone, "AWS::Route53::RecordSet", json!({"HostedZoneName": "example.com."}), 0),
            (&zone, GROUP, json!({"HostedZoneId": "Z1", "RecordSets": records}), 1),
            (&bus, "AWS::Events::Rule", json!({"EventBusName": "arn:aws:events:us-east-1:1:event-bus/shop"}), 1),
            (&bus, "AWS::Events::Rule", json!({"Name": "shop"}), 0),
            (&group, "AWS::Scheduler::Schedule", json!({"GroupName": "jobs"}), 1),
            (&group, "AWS::Scheduler::Schedule", json!({"GroupName": "others"}), 0),
            (&lake, "AWS::S3Tables::Table", json!({"TableBucketARN": lake.physical_id, "TableName": "t"}), 1),
        ] {
            assert_eq!(count_within(container, [row(resource_type, "r", &properties)].iter()), count, "{properties}");
        }
    }

    #[test]
    fn containers_in_a_container_do_not_count() {
        let others = [("AWS::S3Tables::Namespace", "Container"), ("AWS::S3Tables::Table", "R0")];
        assert_eq!(within("AWS::S3Tables::TableBucket", &others), Some(1));
    }
}
