use std::collections::HashSet;

use serde_json::json;

use super::*;

#[test]
fn an_entry_is_unique_not_empty_and_in_the_registry() {
    let mut seen = HashSet::new();
    for entry in all() {
        assert!(seen.insert(entry.name), "{} has two entries", entry.name);
        let elsewhere = matches!(entry.method, Method::CustomResource | Method::RecordOnly)
            || entry.name.starts_with("Cdkd::")
            || copies::is_copy(entry.name);
        assert!(elsewhere || registry::find(entry.name).is_some(), "{} is misspelt", entry.name);
        assert_ne!(*entry, Type::new(entry.name), "{} differs in nothing from the default", entry.name);
        assert!(entry.times.p50 <= entry.times.p90 && entry.times.p90 <= entry.times.timeout, "{}", entry.name);
    }
}

#[test]
fn a_provider_needs_rights() {
    for entry in all() {
        let calls = matches!(entry.method, Method::Provider | Method::CustomResource);
        // Ebb does a part of such a delete itself, and the note says which.
        let is_forced = delete_options::for_type(entry.name).next().is_some() || !entry.note.is_empty();
        let may_call = calls || entry.guard.is_some() || entry.has_blockers || is_forced;
        assert!(if entry.actions.is_empty() { !calls } else { may_call }, "{}", entry.name);
        assert!(entry.actions.is_sorted_by(|a, b| a < b), "{}: its actions are not sorted", entry.name);
    }
}

#[test]
fn types_name_each_other_correctly() {
    let names: HashSet<&str> = registry::names().collect();
    for entry in all() {
        for other in entry.contains.iter().chain(entry.members).chain(entry.before.iter().map(|(name, _)| name)) {
            assert!(names.contains(other), "{} names {other}", entry.name);
        }
    }
}

#[test]
fn both_names_of_custom_resources_have_the_same_entry() {
    for name in ["Custom::S3AutoDeleteObjects", "AWS::CloudFormation::CustomResource"] {
        assert_eq!(find(name).method, Method::CustomResource);
    }
    assert_eq!(find("Customer::Web::Site").method, Method::CloudControl);
}

#[test]
fn the_time_of_a_delete_can_depend_on_a_property() {
    let p50 = |name, properties: Value| find(name).times_of(properties.as_object().unwrap()).p50;
    assert_eq!(p50("AWS::Lambda::Function", json!({})), 1);
    assert_eq!(p50("AWS::Lambda::Function", json!({ "VpcConfig": { "SubnetIds": ["subnet-1"] } })), 240);
    assert_eq!(p50("AWS::EC2::VPCEndpoint", json!({ "VpcEndpointType": "Gateway" })), 5);
    for other in [json!({ "VpcEndpointType": "Interface" }), json!({ "VpcEndpointType": null }), json!({})] {
        assert_eq!(p50("AWS::EC2::VPCEndpoint", other), 60);
    }
}

#[test]
fn a_type_that_cannot_be_deleted_has_a_reason() {
    for name in ["AWS::SQS::Queue", "AWS::Athena::WorkGroup", "AWS::CDK::Metadata", "Custom::Seed", "Acme::Web::Site"] {
        assert_eq!(cannot_delete(name), None, "{name}");
    }
    assert!(cannot_delete("AWS::AppMesh::Mesh").is_some_and(|reason| reason.contains("no delete handler")));
    assert!(cannot_delete("AWS::New::Thing").is_some_and(|reason| reason.contains("does not know")));
}

#[test]
fn a_type_is_unknown_only_if_neither_an_entry_nor_the_registry_has_it() {
    assert!(is_unknown("AWS::New::Thing") && is_always_checked("AWS::New::Thing"));
    assert_eq!(rights::delete_role("AWS::New::Thing"), None);
    for name in registry::names().chain(all().map(|entry| entry.name)).chain(["Acme::Web::Site"]) {
        assert!(!is_unknown(name), "{name}");
    }
}

#[test]
fn a_rule_with_a_text_is_tried_before_one_without() {
    let order: Vec<_> = find("AWS::RDS::DBInstance").retries().map(|((error, ..), in_use)| (error, in_use)).collect();
    let specific = ("InvalidDBInstanceState~already being deleted", false);
    assert_eq!(order, [specific, ("InvalidDBClusterStateFault", false), ("InvalidDBInstanceState", true)]);
}

#[test]
fn a_type_with_a_guard_is_checked_first() {
    for name in [
        "AWS::S3::Bucket",
        "AWS::RDS::DBInstance",
        "AWS::EKS::Cluster",
        "AWS::Route53Resolver::FirewallRuleGroupAssociation",
        "Acme::Web::Site",
    ] {
        assert!(has_preflight(name), "{name}");
    }
    for name in ["AWS::SQS::Queue", "AWS::Athena::NamedQuery", "AWS::AppMesh::Mesh", "Custom::Seed", "AWS::CDK::Metadata"] {
        assert!(!has_preflight(name), "{name}");
    }
}

/// A renewed registry fails here until someone has decided about each new type with such a name.
#[test]
fn a_type_that_is_named_like_a_store_holds_data() {
    let nouns = [
        "archive",
        "backup",
        "bucket",
        "collection",
        "database",
        "dataset",
        "datastore",
        "disk",
        "filesystem",
        "index",
        "snapshot",
        "::table",
        "vault",
        "volume",
    ];
    // These are settings, or only describe data that is elsewhere.
    let expected = [
        "AWS::CleanRoomsML::TrainingDataset",
        "AWS::DataBrew::Dataset",
        "AWS::DevOpsGuru::ResourceCollection",
        "AWS::Glue::Table",
        "AWS::IoTSiteWise::Dataset",
        "AWS::Location::PlaceIndex",
        "AWS::QuickSight::DataSet",
        "AWS::ResourceExplorer2::Index",
        "AWS::Route53::CidrCollection",
    ];
    let named = registry::names().filter(|name| nouns.iter().any(|noun| name.to_lowercase().ends_with(noun)));
    assert_eq!(Vec::from_iter(named.filter(|name| cannot_delete(name).is_none() && !can_hold_data(name))), expected);
}

#[test]
fn a_type_can_hold_data_even_if_nothing_is_checked_before_its_delete() {
    for name in [
        "AWS::S3::Bucket",
        "AWS::EC2::Volume",
        "AWS::Redshift::Cluster",
        "AWS::OpenSearchService::Domain",
        "AWS::Elasticsearch::Domain",
        "AWS::ODB::AutonomousDatabase",
        "AWS::MSK::Cluster",
        "AWS::WorkSpaces::Workspace",
        "AWS::Kinesis::Stream",
        "AWS::KMS::Key",
    ] {
        assert!(can_hold_data(name), "{name}");
    }
    for name in ["AWS::SQS::Queue", "AWS::Lambda::Function", "AWS::IAM::Role", "AWS::CDK::Metadata"] {
        assert!(!can_hold_data(name), "{name}");
    }
}

#[test]
fn a_policy_and_a_helper_of_a_bucket_name_what_they_belong_to() {
    for (name, properties) in [
        ("AWS::IAM::GroupPolicy", "GroupName"),
        ("AWS::IAM::Policy", "Groups Roles Users"),
        ("AWS::IAM::RolePolicy", "RoleName"),
        ("AWS::IAM::UserPolicy", "UserName"),
        ("AWS::S3::BucketPolicy", "Bucket"),
        ("AWS::SNS::TopicPolicy", "Topics"),
        ("AWS::SQS::QueuePolicy", "Queues"),
        ("Custom::S3AutoDeleteObjects", "BucketName"),
        ("Custom::S3BucketNotifications", "BucketName"),
        ("Custom::LogRetention", ""),
        ("AWS::SQS::Queue", ""),
    ] {
        assert_eq!(crate::part_of(name).unwrap_or_default().join(" "), properties, "{name}");
    }
}

#[test]
fn tables_databases_and_file_systems_go_with_their_contents() {
    for name in
        ["AWS::DynamoDB::Table", "AWS::RDS::DBCluster", "AWS::EFS::FileSystem", "AWS::Logs::LogGroup", "AWS::Cognito::UserPool"]
    {
        assert!(goes_with_contents(name), "{name}");
    }
    for name in ["AWS::S3::Bucket", "AWS::Timestream::Database", "AWS::KMS::Key", "AWS::ElasticLoadBalancingV2::LoadBalancer"] {
        assert!(!goes_with_contents(name), "{name}");
    }
}

/// CloudFormation's reference names a default other than `Delete` for these types only.
#[test]
fn the_default_policies_are_those_of_cloudformation() {
    let with = |has: fn(&str) -> bool| Vec::from_iter(registry::names().filter(|name| has(name)));
    assert_eq!(with(is_retained_by_default), ["AWS::Organizations::Account"]);
    assert_eq!(with(|name| find(name).snapshot_by_default), ["AWS::RDS::DBCluster", "AWS::RDS::DBInstance"]);
}
