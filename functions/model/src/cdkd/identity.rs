//! Tells whether two states record the same resource.
//!
//! Two records mean the same resource when account, region (except for global services), type, parent and id are equal. All
//! states of a bucket belong to its account. The parent counts where ids are unique only inside it: CDK gives the default
//! policy of a role the same name in every environment, and every REST API can have a stage `prod`.

use std::collections::BTreeSet;

use ebb_catalog::{PhysicalId, is_custom_resource, registry};
use serde_json::Value;
use sha2::{Digest, Sha256};

use super::id_case::{folded, searched};
use super::inline_policy::separate_policy_name;
use crate::{Arn, Row, is_masked, json};

/// The hash of an identity or an id in the index. Two different ones can have the same hash, so Ebb also compares the texts.
pub type Hash = u32;

/// A resource in AWS, as the states of one account name it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Identity {
    resource_type: String,
    /// Empty for a global service.
    region: String,
    /// Its id and the ids of its parents, sorted.
    names: BTreeSet<String>,
}

/// The resources that a record means: mostly one. It is none for a nested stack, for an unknown id, and for a custom resource,
/// whose handler can choose any id.
pub fn identities(row: &Row, region: &str) -> Vec<Identity> {
    if row.resource_type == crate::cdkd::state::record_set_group::GROUP {
        return row.records_of_group().iter().flat_map(|record| identities(record, region)).collect();
    }
    let (resource_type, meaning) = (row.resource_type.as_str(), ebb_catalog::find(&row.resource_type).physical_id);
    let is_record = ["AWS::CDK::", "AWS::CloudFormation::"].iter().any(|service| resource_type.starts_with(service));
    if is_custom_resource(resource_type) || is_record || meaning == PhysicalId::Nothing {
        return Vec::new();
    }
    let Some(id) = row.physical_id.as_deref().filter(|id| !is_masked(id)) else { return Vec::new() };
    let identity = |names: BTreeSet<String>, id_or_arn: &str| Identity {
        resource_type: ebb_catalog::find(resource_type).same_as.unwrap_or(resource_type).to_owned(),
        region: match ebb_catalog::is_global(resource_type) {
            true => String::new(),
            false => Arn::parse(id_or_arn).map(|arn| arn.region).filter(|region| !region.is_empty()).unwrap_or(region).to_owned(),
        },
        names: names.iter().map(|name| folded(resource_type, name)).collect(),
    };
    if let PhysicalId::Members { of, list } = meaning {
        let Some(whole) = row.properties.get(of).and_then(member) else { return Vec::new() };
        let members = row.properties.get(list).into_iter().flat_map(json::items).filter_map(member);
        return members.map(|member| identity([short(whole), short(member)].into(), whole)).collect();
    }
    if let Some(properties) = ebb_catalog::part_of(resource_type) {
        let is_named = meaning == PhysicalId::PolicyName;

        // Old records have the role in the id: `policy:role`.
        let (name, role) = if is_named { id.split_once(':').unwrap_or((id, "")) } else { (id, "") };
        let listed =
            properties.iter().filter_map(|name| row.properties.get(*name)).flat_map(json::items).filter_map(Value::as_str);
        let mut holders: BTreeSet<&str> = listed.filter(|holder| !is_masked(holder)).collect();
        if holders.is_empty() {
            holders.extend(Some(if is_named { role } else { name }).filter(|holder| !holder.is_empty()));
        }
        let holder_identity = |holder: &str, name: &str| {
            let names = [short(holder)].into_iter().chain(is_named.then(|| name.to_owned()));
            identity(names.collect(), holder)
        };
        let separate_name = if is_named { separate_policy_name(id, &row.properties) } else { None };
        let names = [Some(name), separate_name].into_iter().flatten();
        return names.flat_map(|name| holders.iter().map(move |holder| holder_identity(holder, name))).collect();
    }
    let mut names: BTreeSet<String> = id.split('|').map(short).collect();
    let properties = match resource_type {
        // An ARN contains its region.
        _ if id.starts_with("arn:") => Vec::new(),
        // Such an id contains the zone and the type.
        "AWS::Route53::RecordSet" if id.contains('|') => vec!["SetIdentifier"],
        _ => unique_with(resource_type),
    };
    for value in properties.iter().filter_map(|name| row.properties.get(*name).or_else(|| row.attributes.get(*name))) {
        match value.as_str() {
            Some(text) if is_masked(text) => return Vec::new(),
            // A state may name the default group or event bus, or leave it out.
            Some("default") => {}
            Some(text) => drop(names.insert(short(text))),
            None => return Vec::new(),
        }
    }
    vec![identity(names, id)]
}

/// Returns the ID in a recorded text, or in the item of a listener's certificates. Returns `None` if it is masked or unresolved.
pub fn member(value: &Value) -> Option<&str> {
    value.get("CertificateArn").unwrap_or(value).as_str().filter(|id| !id.is_empty() && !is_masked(id))
}

/// The hashes of [`identities`], which lists and marks store.
pub fn identity_hashes(row: &Row, region: &str) -> BTreeSet<Hash> {
    identities(row, region).iter().map(Identity::hash).collect()
}

/// The ID that AWS never uses again, if the record has it.
pub fn unique_id(row: &Row) -> Option<&str> {
    unique_id_among(&row.resource_type, &row.attributes)
}

/// Returns the value of the attribute with the ID that AWS never uses again.
/// `None` if the type has none, or it is missing or masked.
fn unique_id_among<'a>(resource_type: &str, attributes: &'a serde_json::Map<String, Value>) -> Option<&'a str> {
    attributes.get(ebb_catalog::unique_ids::attribute(resource_type)?)?.as_str().filter(|id| !id.is_empty() && !is_masked(id))
}

impl crate::Resource {
    /// The ID that AWS never uses again, if the record has it.
    pub fn unique_id(&self) -> Option<&str> {
        unique_id_among(&self.resource_type, &self.attributes)
    }

    /// Says whether the record has an ID that AWS never uses again, as a text or as a number.
    pub fn has_unique_id(&self) -> bool {
        let attribute = ebb_catalog::unique_ids::attribute(&self.resource_type);
        attribute.and_then(|name| self.attributes.get(name)).and_then(super::unique_id::as_text).is_some()
    }
}

/// The properties that make a recorded id unique: the other fields of the type's identifier.
pub fn unique_with(resource_type: &str) -> Vec<&'static str> {
    if let PhysicalId::UniqueWith(properties) = ebb_catalog::find(resource_type).physical_id {
        return properties.to_vec();
    }
    let Some(registered) = registry::find(resource_type) else { return Vec::new() };
    let Some(recorded) = registered.physical_id else { return Vec::new() };
    registered.identifier.into_iter().filter(|field| *field != recorded).collect()
}

/// The bucket that a custom resource of CDK's `autoDeleteObjects` empties.
pub fn emptied_bucket(row: &Row) -> Option<Identity> {
    if row.resource_type != "Custom::S3AutoDeleteObjects" {
        return None;
    }
    let bucket = row.properties.get("BucketName").and_then(Value::as_str).filter(|name| !is_masked(name));
    bucket.map(|name| Identity {
        resource_type: "AWS::S3::Bucket".into(),
        region: String::new(),
        names: BTreeSet::from([name.to_owned()]),
    })
}

impl Identity {
    /// Makes an identity of words, without a region.
    /// It is one that [`identities`] returns for no record. Empty words do not count.
    pub(super) fn from_words(resource_type: &str, words: &[&str]) -> Identity {
        let names = words.iter().filter(|word| !word.is_empty()).map(|word| (*word).to_owned()).collect();
        Identity { resource_type: resource_type.to_owned(), region: String::new(), names }
    }

    pub fn hash(&self) -> Hash {
        let names = self.names.iter().map(String::as_str);
        hash([self.resource_type.as_str(), &self.region].into_iter().chain(names))
    }

    /// Whether a state that cannot be parsed may record this resource: its text contains all the names.
    pub fn is_in(&self, text: &str) -> bool {
        self.names_in(text).count() == self.names.len()
    }

    /// Those of its names that the text contains.
    pub fn names_in(&self, text: &str) -> impl Iterator<Item = &str> {
        let text = searched(&self.resource_type, text);
        self.names.iter().map(String::as_str).filter(move |name| contains_name(&text, name))
    }
}

/// Whether a name was generated: a part of it is long and has a digit, as in `vpc-0a1b2c3d4e5f` and `Dev-Bucket83908E77`.
pub fn is_generated(name: &str) -> bool {
    let part = |part: &str| part.len() >= 8 && part.bytes().any(|byte| byte.is_ascii_digit());
    name.len() >= 10 && name.bytes().any(|byte| byte.is_ascii_alphabetic()) && name.split(['-', '_']).any(part)
}

/// The name in an ARN, without its kind: `role/R` and `function:F` are `R` and `F`.
pub fn short(id: &str) -> String {
    let Some(arn) = Arn::parse(id) else { return id.to_owned() };
    let name = match arn.service {
        // The path is not part of the name.
        "iam" => arn.resource.rsplit('/').next(),
        _ => arn.resource.split_once(['/', ':']).map(|(_, name)| name),
    };
    name.unwrap_or(arn.resource).to_owned()
}

/// Whether a text contains a name that is not part of a longer name.
fn contains_name(text: &str, name: &str) -> bool {
    let is_name = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let is_whole = |at: usize| !text[..at].ends_with(is_name) && !text[at + name.len()..].starts_with(is_name);
    !name.is_empty() && text.match_indices(name).any(|(at, _)| is_whole(at))
}

/// Returns the first 32 bits of the SHA-256 of the parts, each followed by a zero byte.
pub fn hash<'a>(parts: impl IntoIterator<Item = &'a str>) -> Hash {
    let mut digest = Sha256::new();
    for part in parts {
        digest.update(part.as_bytes());
        digest.update([0]);
    }
    let digest = digest.finalize();
    Hash::from_be_bytes([digest[0], digest[1], digest[2], digest[3]])
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{Layout, StateDoc};

    fn row(resource_type: &str, id: &str, properties: Value) -> Row {
        let row = json!({"resourceType": resource_type, "physicalId": id, "properties": properties});
        let state = json!({"resources": {"Row": row}}).to_string();
        StateDoc::parse(state.as_bytes(), Layout::Regional).unwrap().row("Row").unwrap()
    }

    type Recorded = (&'static str, &'static str, Value);

    fn are_same(one: Recorded, other: Recorded) -> bool {
        let identities_of =
            |(resource_type, id, properties): Recorded| identities(&row(resource_type, id, properties), "us-east-1");
        let (one, other) = (identities_of(one), identities_of(other));
        one.iter().any(|identity| other.contains(identity))
    }

    #[test]
    fn stacks_of_one_template_share_no_resource() {
        let in_api = |api: &str| json!({"RestApiId": api});
        let from = |group: &str| json!({"SourceSecurityGroupId": group});
        for (one, other) in [
            (
                ("AWS::IAM::Policy", "HandlerDefaultPolicy1", json!({"Roles": ["Dev-Handler"]})),
                ("AWS::IAM::Policy", "HandlerDefaultPolicy1", json!({"Roles": ["Prod-Handler"]})),
            ),
            (("AWS::ApiGateway::Stage", "prod", in_api("a1")), ("AWS::ApiGateway::Stage", "prod", in_api("b2"))),
            (
                (
                    "AWS::ApiGateway::Account",
                    "ApiGatewayAccount",
                    json!({"CloudWatchRoleArn": "arn:aws:iam::123456789012:role/A"}),
                ),
                (
                    "AWS::ApiGateway::Account",
                    "ApiGatewayAccount",
                    json!({"CloudWatchRoleArn": "arn:aws:iam::123456789012:role/B"}),
                ),
            ),
            (
                ("AWS::EC2::SecurityGroupIngress", "sg-db|tcp|5432|5432", from("sg-a")),
                ("AWS::EC2::SecurityGroupIngress", "sg-db|tcp|5432|5432", from("sg-b")),
            ),
            (
                ("AWS::Route53::RecordSet", "Z1|api.example.com.|A", json!({"SetIdentifier": "blue"})),
                ("AWS::Route53::RecordSet", "Z1|api.example.com.|A", json!({"SetIdentifier": "green"})),
            ),
            (
                ("AWS::Route53::RecordSet", "db.internal", json!({"HostedZoneId": "Z1", "Type": "A"})),
                ("AWS::Route53::RecordSet", "db.internal", json!({"HostedZoneId": "Z2", "Type": "A"})),
            ),
            (
                ("AWS::SNS::Subscription", "PendingConfirmation", json!({"Endpoint": "a@example.com", "TopicArn": "Dev-T"})),
                ("AWS::SNS::Subscription", "PendingConfirmation", json!({"Endpoint": "a@example.com", "TopicArn": "Prod-T"})),
            ),
            (
                ("AWS::Lambda::Permission", "AllowRule", json!({"FunctionName": "Dev-F"})),
                ("AWS::Lambda::Permission", "AllowRule", json!({"FunctionName": "Prod-F"})),
            ),
            (("Custom::Thing", "thing", json!({})), ("Custom::Thing", "thing", json!({}))),
            (("AWS::CDK::Metadata", "Metadata", json!({})), ("AWS::CDK::Metadata", "Metadata", json!({}))),
            (("AWS::SQS::Queue", "https://sqs/1/a", json!({})), ("AWS::SNS::Topic", "https://sqs/1/a", json!({}))),
            (("AWS::S3::Bucket", "***", json!({})), ("AWS::S3::Bucket", "***", json!({}))),
        ] {
            assert!(!are_same(one.clone(), other.clone()), "{one:?} {other:?}");
        }
    }

    #[test]
    fn different_records_can_mean_the_same_resource() {
        for (one, other) in [
            (("AWS::S3::Bucket", "data", json!({})), ("AWS::S3::Bucket", "data", json!({"BucketName": "data"}))),
            (("AWS::IAM::Role", "R", json!({})), ("AWS::IAM::Role", "arn:aws:iam::123456789012:role/team/R", json!({}))),
            (
                ("AWS::IAM::Policy", "P", json!({"Roles": ["A", "Shared"]})),
                ("AWS::IAM::RolePolicy", "P", json!({"RoleName": "Shared"})),
            ),
            (
                ("AWS::IAM::Policy", "Migra-Grant-1X2Y3Z4ABCDEF", json!({"PolicyName": "Deploy", "Roles": ["Shared"]})),
                ("AWS::IAM::Policy", "Deploy", json!({"Roles": ["Shared"]})),
            ),
            (("AWS::IAM::Policy", "P:Shared", json!({})), ("AWS::IAM::Policy", "P", json!({"Roles": ["Shared"]}))),
            (
                ("AWS::Lambda::Permission", "Allow", json!({"FunctionName": "F"})),
                (
                    "AWS::Lambda::Permission",
                    "F|Allow",
                    json!({"FunctionName": "arn:aws:lambda:us-east-1:123456789012:function:F"}),
                ),
            ),
            (("AWS::DynamoDB::Table", "T", json!({})), ("AWS::DynamoDB::GlobalTable", "T", json!({}))),
            (
                ("AWS::Route53::RecordSet", "db.internal", json!({"HostedZoneId": "Z1", "Type": "A"})),
                ("AWS::Route53::RecordSet", "Z1|db.internal|A", json!({"HostedZoneId": "Z1", "Type": "A"})),
            ),
            (
                ("AWS::Route53::RecordSet", "Z1|db.internal|A", json!({"HostedZoneId": "***", "Type": "A"})),
                ("AWS::Route53::RecordSet", "Z1|db.internal|A", json!({"HostedZoneId": "Z1", "Type": "A"})),
            ),
            (
                ("AWS::SQS::QueuePolicy", "q", json!({"Queues": ["q", "r"]})),
                ("AWS::SQS::QueuePolicy", "r", json!({"Queues": ["r"]})),
            ),
        ] {
            assert!(are_same(one.clone(), other.clone()), "{one:?} {other:?}");
        }
    }

    /// Each region can have a table of that name. The names of roles and buckets are unique in all regions.
    #[test]
    fn the_region_counts_except_for_global_services() {
        for (resource_type, is_same) in [("AWS::DynamoDB::Table", false), ("AWS::IAM::Role", true), ("AWS::S3::Bucket", true)] {
            let row = row(resource_type, "orders", json!({}));
            assert_eq!(identities(&row, "us-east-1") == identities(&row, "eu-west-1"), is_same, "{resource_type}");
        }
    }

    #[test]
    fn the_case_of_a_name_counts_only_where_it_does_in_aws() {
        for (resource_type, is_same) in [("AWS::RDS::DBCluster", true), ("AWS::IAM::Role", true), ("AWS::DynamoDB::Table", false)]
        {
            assert_eq!(are_same((resource_type, "MyData", json!({})), (resource_type, "mydata", json!({}))), is_same);
            let identity = &identities(&row(resource_type, "MyData", json!({})), "us-east-1")[0];
            assert_eq!(identity.is_in(r#"{"physicalId": "MYDATA""#), is_same, "{resource_type}");
            assert!(identity.is_in(r#"{"physicalId": "MyData""#), "{resource_type}");
        }
    }

    /// AWS accepts a certificate that the listener has already, so all previews on a shared load balancer can record the same one.
    #[test]
    fn what_two_records_add_to_the_same_resource_is_the_same_whatever_their_ids_are() {
        let added = |id, listener: &str, certificate: &str| {
            let properties = json!({"ListenerArn": listener, "Certificates": [{"CertificateArn": certificate}]});
            ("AWS::ElasticLoadBalancingV2::ListenerCertificate", id, properties)
        };
        assert!(are_same(added("Second-1", "https", "wildcard"), added("Second-2", "https", "wildcard")));
        assert!(!are_same(added("Second-1", "https", "wildcard"), added("Second-1", "https", "shop")));
        assert!(!are_same(added("Second-1", "https", "wildcard"), added("Second-1", "other", "wildcard")));
        assert!(!are_same(added("Second-1", "https", "***"), added("Second-2", "https", "***")));
        let routes = |id, table: &str| {
            ("AWS::EC2::VPNGatewayRoutePropagation", id, json!({"VpnGatewayId": "vgw-1", "RouteTableIds": [table]}))
        };
        assert!(
            are_same(routes("A-1", "rtb-1"), routes("B-2", "rtb-1")) && !are_same(routes("A-1", "rtb-1"), routes("A-1", "rtb-2"))
        );
    }

    #[test]
    fn a_part_of_a_longer_name_does_not_count() {
        assert!(contains_name(r#"{"physicalId": "orders"}"#, "orders"));
        assert!(contains_name("orders-x orders", "orders"));
        assert!(!contains_name("orders-x, my_orders", "orders"));
        assert!(!contains_name("x", ""));
    }

    #[test]
    fn the_policies_of_one_bucket_are_the_same_whatever_their_ids_are() {
        let policy = |id, bucket: &str| ("AWS::S3::BucketPolicy", id, json!({"Bucket": bucket}));
        assert!(are_same(policy("photos", "photos"), policy("Imported-Policy", "photos")));
        assert!(!are_same(policy("photos", "photos"), policy("videos", "videos")));
    }
}
