//! What refuses a delete in addition to the things that a stack could record in a container.

use ebb_model::Code;
use serde_json::{Value, json};

use super::containers::{record, zone};
use crate::testing::{Script, existing};

pub(super) struct Case {
    pub(super) resource_type: &'static str,
    pub(super) id: &'static str,
    pub(super) properties: Value,
    pub(super) code: Code,
    /// An AWS with or without the cause.
    pub(super) aws: fn(bool) -> Script,
    /// The type and ID of a resource whose delete removes the cause.
    pub(super) ends_with: Option<(&'static str, &'static str)>,
    /// The question that finds the cause, if a role may lack its right.
    pub(super) may_be_denied: Option<&'static str>,
}

fn case(resource_type: &'static str, id: &'static str, code: Code, aws: fn(bool) -> Script) -> Case {
    Case { resource_type, id, properties: json!({}), code, aws, ends_with: None, may_be_denied: None }
}

fn only_if(is_there: bool, text: &str) -> &str {
    if is_there { text } else { "" }
}

fn managed_rule(name: &str, is_there: bool) -> Script {
    let rule = json!({"Name": name, "EventBusName": "shop", "ManagedBy": "a.service.amazonaws.com"});
    existing().answering("ListRules", json!({"Rules": Vec::from_iter(is_there.then_some(rule))}))
}

fn bucket(is_full: bool) -> Script {
    let (version, object) = ("<Version><Key>a</Key></Version>", "<Contents><Key>a</Key></Contents>");
    let session = "<SessionToken>t</SessionToken><SecretAccessKey>s</SecretAccessKey><AccessKeyId>a</AccessKeyId>\
                   <Expiration>2099-01-01T00:00:00Z</Expiration>";
    let aws = existing()
        // The SDK asks for the session of a directory bucket with a client of its own, whose calls have no names.
        .otherwise(200, &format!("<CreateSessionResult><Credentials>{session}</Credentials></CreateSessionResult>"))
        .answering("ListMultipartUploads", "<ListMultipartUploadsResult/>")
        .answering("ListObjectVersions", format!("<ListVersionsResult>{}</ListVersionsResult>", only_if(is_full, version)))
        .answering("ListObjectsV2", format!("<ListBucketResult>{}</ListBucketResult>", only_if(is_full, object)));
    if is_full { aws.refusing("DeleteBucket", 409, "BucketNotEmpty", "not empty") } else { aws }
}

fn repository(is_full: bool) -> Script {
    let aws = existing().answering("ListImages", json!({"imageIds": Vec::from_iter(is_full.then(|| json!({"imageTag": "a"})))}));
    if is_full { aws.refusing("DeleteRepository", 400, "RepositoryNotEmptyException", "not empty") } else { aws }
}

fn signed_zone(is_signed: bool) -> Script {
    let status = format!("<Status><ServeSignature>{}SIGNING</ServeSignature></Status>", only_if(!is_signed, "NOT_"));
    zone("", "").answering("GetDNSSEC", format!("<GetDNSSECResponse>{status}</GetDNSSECResponse>"))
}

fn group(has_protected_instance: bool) -> Script {
    let group =
        "<AutoScalingGroupName>web</AutoScalingGroupName><Instances><member><InstanceId>i-1</InstanceId></member></Instances>";
    let attribute = format!("<disableApiTermination><value>{has_protected_instance}</value></disableApiTermination>");
    existing()
        .answering("DescribeAutoScalingGroups", format!("<AutoScalingGroups><member>{group}</member></AutoScalingGroups>"))
        .answering("DescribeInstanceAttribute", attribute)
}

fn changed_record(is_changed: bool) -> Script {
    zone("", &record("api.example.com.", if is_changed { "10.0.0.2" } else { "10.0.0.1" }))
}

pub(super) fn cases() -> Vec<Case> {
    const BUS: &str = "AWS::Events::EventBus";
    const ZONE: &str = "AWS::Route53::HostedZone";
    const FAILED: &str = "<Features><AcceleratedRecoveryStatus>DISABLE_FAILED</AcceleratedRecoveryStatus></Features>";
    const LINKED: &str = "<LinkedService><ServicePrincipal>servicediscovery.amazonaws.com</ServicePrincipal></LinkedService>";
    let recorded = json!({"HostedZoneId": "Z1", "Name": "api.example.com.", "Type": "A", "ResourceRecords": ["10.0.0.1"]});
    vec![
        case("AWS::S3::Bucket", "photos", Code::DataGuard, bucket),
        case("AWS::S3Express::DirectoryBucket", "photos--use1-az4--x-s3", Code::DataGuard, bucket),
        case("AWS::ECR::Repository", "app", Code::DataGuard, repository),
        Case {
            ends_with: Some(("AWS::Events::Archive", "orders")),
            may_be_denied: Some("ListRules"),
            ..case(BUS, "shop", Code::NotEmpty, |is_there| managed_rule("Events-Archive-orders", is_there))
        },
        Case {
            ends_with: Some(("AWS::EventSchemas::Discoverer", "events-event-bus-shop")),
            ..case(BUS, "shop", Code::NotEmpty, |is_there| managed_rule("Schemas-events-event-bus-shop", is_there))
        },
        Case {
            ends_with: Some(("AWS::Route53::DNSSEC", "Z1")),
            may_be_denied: Some("GetDNSSEC"),
            ..case(ZONE, "Z1", Code::NotEmpty, signed_zone)
        },
        case(ZONE, "Z1", Code::NotEmpty, |has_failed| zone(only_if(has_failed, FAILED), "")),
        case(ZONE, "Z1", Code::NotEmpty, |is_linked| zone(only_if(is_linked, LINKED), "")),
        Case {
            may_be_denied: Some("DescribeInstanceAttribute"),
            ..case("AWS::AutoScaling::AutoScalingGroup", "web", Code::Protected, group)
        },
        Case {
            properties: json!({"HostedZoneId": "Z1", "RecordSets": [recorded]}),
            ..case("AWS::Route53::RecordSetGroup", "Z1|Records", Code::Changed, changed_record)
        },
        Case {
            properties: recorded,
            may_be_denied: Some("ListResourceRecordSets"),
            ..case("AWS::Route53::RecordSet", "Z1|api.example.com.|A", Code::Changed, changed_record)
        },
    ]
}
