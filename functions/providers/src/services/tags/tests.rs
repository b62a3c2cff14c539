use ebb_model::ErrorKind;
use ebb_model::provider::standing::Tags;
use serde_json::json;

use crate::testing::{Bench, Script};

const TABLES: &str = "arn:aws:s3tables:us-east-1:123456789012:bucket/lake";
const REPORTS: &str = "arn:aws:codebuild:us-east-1:123456789012:report-group/tests";
const REGISTRY: &str = "arn:aws:glue:us-east-1:123456789012:registry/events";
const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:orders.fifo";

/// A container, and how AWS says that it has the tag `keep: yes`.
struct Case {
    resource_type: &'static str,
    id: String,
    /// What the request has to contain.
    wants: Vec<String>,
    answer: String,
}

fn case(resource_type: &'static str, id: &str, wants: &[&str], answer: &impl ToString) -> Case {
    let wants = wants.iter().map(|want| (*want).to_owned()).collect();
    Case { resource_type, id: id.to_owned(), wants, answer: answer.to_string() }
}

/// The forms of the ARNs are those of AWS's Service Authorization Reference.
fn cases() -> Vec<Case> {
    let (list, map) = (json!({"Tags": [{"Key": "keep", "Value": "yes"}]}), json!({"keep": "yes"}));
    let xml = "<Tag><Key>keep</Key><Value>yes</Value></Tag>";
    let arn = |service: &str, resource: &str| format!("\"arn:aws:{service}:us-east-1:123456789012:{resource}\"");
    let by_arn = |resource_type, id: &str, service: &str, resource: &str| {
        case(resource_type, id, &["GetResources", &arn(service, resource)], &json!({"ResourceTagMappingList": [list]}))
    };
    let in_path = |resource_type, id: &str, resource: &str, answer: serde_json::Value| {
        case(resource_type, id, &["GET", &format!("us-east-1%3A123456789012%3A{resource}")], &answer)
    };
    let zone =
        format!("<ListTagsForResourceResponse><ResourceTagSet><Tags>{xml}</Tags></ResourceTagSet></ListTagsForResourceResponse>");
    let reports = json!({"reportGroups": [{"tags": [{"key": "keep", "value": "yes"}]}]});
    let profile = "application/a1/configurationprofile/p1";
    vec![
        by_arn("AWS::AppConfig::ConfigurationProfile", "a1|p1", "appconfig", profile),
        case("AWS::Athena::WorkGroup", "team", &["ListTagsForResource", &arn("athena", "workgroup/team")], &list),
        in_path("AWS::Backup::BackupVault", "daily", "backup-vault%3Adaily", json!({"Tags": map})),
        case("AWS::CodeBuild::ReportGroup", REPORTS, &["BatchGetReportGroups", REPORTS], &reports),
        by_arn("AWS::Cognito::UserPool", "us-east-1_Ab", "cognito-idp", "userpool/us-east-1_Ab"),
        by_arn("AWS::DocDB::DBCluster", "docs", "rds", "cluster:docs"),
        case("AWS::ECR::Repository", "team/web", &[&arn("ecr", "repository/team/web")], &json!({"tags": list["Tags"]})),
        by_arn("AWS::ECS::Cluster", "Shop", "ecs", "cluster/Shop"),
        case("AWS::Events::EventBus", "shop", &["ListTagsForResource", &arn("events", "event-bus/shop")], &list),
        case("AWS::Glue::Database", "Sales", &["GetTags", &arn("glue", "database/sales")], &json!({"Tags": map})),
        case("AWS::Glue::Registry", REGISTRY, &["GetTags", REGISTRY], &json!({"Tags": map})),
        by_arn("AWS::Neptune::DBCluster", "graph", "rds", "cluster:graph"),
        by_arn("AWS::RDS::DBCluster", "Orders", "rds", "cluster:orders"),
        case("AWS::Route53::HostedZone", "/hostedzone/Z1", &["GET", "/tags/hostedzone/Z1"], &zone),
        case(
            "AWS::S3::Bucket",
            "arn:aws:s3:::photos",
            &["photos", "tagging"],
            &format!("<Tagging><TagSet>{xml}</TagSet></Tagging>"),
        ),
        by_arn("AWS::S3Express::DirectoryBucket", "logs--use1-az4--x-s3", "s3express", "bucket/logs--use1-az4--x-s3"),
        in_path("AWS::S3Tables::Namespace", &format!("{TABLES}|sales"), "bucket%2Flake ", json!({"tags": map})),
        in_path("AWS::S3Tables::TableBucket", TABLES, "bucket%2Flake ", json!({"tags": map})),
        in_path("AWS::S3Vectors::VectorBucket", "words", "bucket%2Fwords", json!({"tags": map})),
        in_path("AWS::Scheduler::ScheduleGroup", "jobs", "schedule-group%2Fjobs", list.clone()),
        by_arn("AWS::ServiceDiscovery::HttpNamespace", "ns-1", "servicediscovery", "namespace/ns-1"),
        by_arn("AWS::ServiceDiscovery::PrivateDnsNamespace", "ns-2", "servicediscovery", "namespace/ns-2"),
        by_arn("AWS::ServiceDiscovery::PublicDnsNamespace", "ns-3", "servicediscovery", "namespace/ns-3"),
        by_arn("AWS::ServiceDiscovery::Service", "srv-1", "servicediscovery", "service/srv-1"),
        by_arn("AWS::SNS::Topic", TOPIC, "sns", "orders.fifo"),
        by_arn("AWS::StepFunctions::StateMachine", "Flow", "states", "stateMachine:Flow"),
    ]
}

#[tokio::test]
async fn the_tags_of_every_container_are_read() {
    let cases = cases();
    for entry in ebb_catalog::all().filter(|entry| ebb_catalog::containers::for_resource(entry.name, TOPIC, true).is_some()) {
        assert!(cases.iter().any(|case| case.resource_type == entry.name), "{} has no case", entry.name);
    }
    for Case { resource_type, id, wants, answer } in cases {
        let script = Script::new().on(&Vec::from_iter(wants.iter().map(String::as_str)), 200, answer);
        let tags = Bench::new(resource_type, &id, json!({})).tags(&script).await;
        assert_eq!(tags, Ok(Tags::from([("keep".to_owned(), "yes".to_owned())])), "{resource_type}");
    }
}

#[tokio::test]
async fn a_denied_read_is_not_a_container_without_tags() {
    for Case { resource_type, id, .. } in cases() {
        let tags = Bench::new(resource_type, &id, json!({})).tags(&Script::fails("AccessDenied", "no")).await;
        assert_eq!(tags.map_err(|error| error.kind), Err(ErrorKind::Denied), "{resource_type}");
    }
}

#[tokio::test]
async fn the_tags_of_a_bucket_are_read_in_its_own_region() {
    let moved = "<Error><Code>PermanentRedirect</Code></Error>";
    let tags = "<Tagging><TagSet><Tag><Key>keep</Key><Value>yes</Value></Tag></TagSet></Tagging>";
    let script = Script::new().with_headers(&["us-east-1"], 301, moved, &[("x-amz-bucket-region", "eu-west-1")]);
    let script = script.on(&["site.s3.eu-west-1.", "tagging"], 200, tags);
    let found = Bench::new("AWS::S3::Bucket", "site", json!({})).tags(&script).await;
    assert_eq!(found, Ok(Tags::from([("keep".to_owned(), "yes".to_owned())])));
}

/// `ListTagsForResource` has both errors.
#[tokio::test]
async fn a_missing_workgroup_is_gone() {
    for (code, message) in [("InvalidRequestException", "WorkGroup team is not found."), ("ResourceNotFoundException", "no")] {
        let script = Script::new().json_error(&["ListTagsForResource"], code, message);
        let error = Bench::new("AWS::Athena::WorkGroup", "team", json!({})).tags(&script).await.unwrap_err();
        assert_eq!(error.kind, ErrorKind::AlreadyGone, "{code}");
    }
}
