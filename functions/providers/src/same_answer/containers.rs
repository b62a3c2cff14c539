//! The containers in which a stack can record things, and how AWS lists these.

use serde_json::{Value, json};

use crate::testing::{Script, existing};

pub(super) struct Container {
    pub(super) resource_type: &'static str,
    pub(super) id: &'static str,
    pub(super) thing_type: &'static str,
    /// The physical IDs that a thing with a name can have.
    pub(super) ids: &'static [fn(&str) -> String],
    /// An AWS in which the container has things with these names.
    pub(super) aws: fn(&[&str]) -> Script,
}

const LAKE: &str = "arn:aws:s3tables:us-east-1:123456789012:bucket/lake";
const AT: &str = "2026-01-01T00:00:00Z";

fn all(names: &[&str], thing: impl Fn(&str) -> Value) -> Value {
    names.iter().map(|name| thing(name)).collect()
}

/// The zone `Z1` with these record sets.
pub(super) fn zone(more: &str, sets: &str) -> Script {
    let zone = format!("<HostedZone><Id>/hostedzone/Z1</Id><Name>example.com.</Name>{more}</HostedZone>");
    let sets = format!("<ResourceRecordSets>{sets}</ResourceRecordSets>");
    let change = "<ChangeInfo><Id>C</Id><Status>PENDING</Status></ChangeInfo>";
    existing()
        .answering(
            "ChangeResourceRecordSets",
            format!("<ChangeResourceRecordSetsResponse>{change}</ChangeResourceRecordSetsResponse>"),
        )
        .answering("DeleteHostedZone", format!("<DeleteHostedZoneResponse>{change}</DeleteHostedZoneResponse>"))
        .answering("GetDNSSEC", "<GetDNSSECResponse/>")
        .answering("GetHostedZone", format!("<GetHostedZoneResponse>{zone}</GetHostedZoneResponse>"))
        .answering("ListResourceRecordSets", format!("<ListResourceRecordSetsResponse>{sets}</ListResourceRecordSetsResponse>"))
}

pub(super) fn record(name: &str, address: &str) -> String {
    let value = format!("<ResourceRecords><ResourceRecord><Value>{address}</Value></ResourceRecord></ResourceRecords>");
    format!("<ResourceRecordSet><Name>{name}</Name><Type>A</Type>{value}</ResourceRecordSet>")
}

pub(super) const CONTAINERS: &[Container] = &[
    Container {
        resource_type: "AWS::Events::EventBus",
        id: "shop",
        thing_type: "AWS::Events::Rule",
        ids: &[|name| format!("arn:aws:events:us-east-1:123456789012:rule/shop/{name}"), |name| format!("shop|{name}")],
        aws: |names| {
            existing().answering("ListRules", json!({"Rules": all(names, |name| json!({"Name": name, "EventBusName": "shop"}))}))
        },
    },
    Container {
        resource_type: "AWS::Glue::Database",
        id: "db",
        thing_type: "AWS::Glue::Table",
        ids: &[|name| format!("db|{}", name.to_uppercase()), |name| format!("123456789012|db|{name}")],
        aws: |names| existing().answering("GetTables", json!({"TableList": all(names, |name| json!({"Name": name}))})),
    },
    Container {
        resource_type: "AWS::Glue::Registry",
        id: "arn:aws:glue:us-east-1:123456789012:registry/events",
        thing_type: "AWS::Glue::Schema",
        ids: &[|name| format!("arn:aws:glue:us-east-1:123456789012:schema/events/{name}")],
        aws: |names| existing().answering("ListSchemas", json!({"Schemas": all(names, |name| json!({"SchemaName": name}))})),
    },
    Container {
        resource_type: "AWS::Route53::HostedZone",
        id: "Z1",
        thing_type: "AWS::Route53::RecordSet",
        ids: &[|name| format!("Z1|*.{name}.Example.com|A")],
        aws: |names| {
            zone("", &String::from_iter(names.iter().map(|name| record(&format!("\\052.{name}.example.com."), "10.0.0.1"))))
        },
    },
    Container {
        resource_type: "AWS::S3Tables::TableBucket",
        id: LAKE,
        thing_type: "AWS::S3Tables::Table",
        ids: &[|name| format!("{LAKE}/table/id-{name}"), |name| format!("{LAKE}|n|{name}")],
        aws: |names| {
            let table = |name: &str| {
                let arn = format!("{LAKE}/table/id-{name}");
                json!({"namespace": ["n"], "name": name, "type": "customer", "tableARN": arn, "createdAt": AT, "modifiedAt": AT})
            };
            let namespaces = json!({"namespaces": [{"namespace": ["n"], "createdAt": AT}]});
            existing().answering("ListNamespaces", namespaces).answering("ListTables", json!({"tables": all(names, table)}))
        },
    },
    Container {
        resource_type: "AWS::S3Vectors::VectorBucket",
        id: "v",
        thing_type: "AWS::S3Vectors::Index",
        ids: &[|name| format!("arn:aws:s3vectors:us-east-1:123456789012:bucket/v/index/{name}")],
        aws: |names| {
            let index = |name: &str| json!({"vectorBucketName": "v", "indexName": name, "creationTime": 1});
            existing().answering("ListIndexes", json!({"indexes": all(names, index)}))
        },
    },
    Container {
        resource_type: "AWS::Scheduler::ScheduleGroup",
        id: "jobs",
        thing_type: "AWS::Scheduler::Schedule",
        ids: &[str::to_owned, |name| format!("arn:aws:scheduler:us-east-1:123456789012:schedule/jobs/{name}")],
        aws: |names| {
            existing()
                .answering("ListSchedules", json!({"Schedules": all(names, |name| json!({"Name": name, "GroupName": "jobs"}))}))
        },
    },
];
