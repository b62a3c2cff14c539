//! Where a resource is, by its own ARN or URL. cdkd records these as the physical id, as attributes or among the properties that
//! it has read back. The same places have the ARNs of other resources, such as a key or the source of a replica. They prove nothing.

use ebb_catalog::{PhysicalId, is_custom_resource, registry};
use serde_json::value::RawValue;

use super::Row;
use crate::json::members::Pairs;
use crate::{Arn, Code, is_account, is_region};

/// An ARN can lack either part, and cdkd has written `unknown` for them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Location {
    pub account: Option<String>,
    pub region: Option<String>,
}

impl Location {
    /// Reads the account and the region in an ARN, the URL of a queue, or the URI of an ECR repository.
    /// `None` if it shows neither.
    fn parse(address: &str) -> Option<Location> {
        let (account, region) = Arn::parse(address).map(|arn| (arn.account, arn.region)).or_else(|| in_url(address))?;
        let account = is_account(account).then(|| account.to_owned());
        let region = is_region(region).then(|| region.to_owned());
        (account.is_some() || region.is_some()).then_some(Location { account, region })
    }

    /// Refuses a resource of this type whose own ARN or URL has this location, unless that fits the `account` and the `region`.
    /// Its name can only be that of another resource there.
    pub fn check(&self, resource_type: &str, account: &str, region: &str) -> Result<(), (Code, String)> {
        let refuse = |code, place: &str| Err((code, format!("its recorded ARN or URL is in {place}: no delete issued")));
        match (self.account.as_deref(), self.region.as_deref()) {
            (Some(owner), _) if owner != account => refuse(Code::WrongAccount, &format!("account {owner}")),
            (_, Some(other)) if other != region && !ebb_catalog::is_global(resource_type) => refuse(Code::WrongRegion, other),
            _ => Ok(()),
        }
    }

    /// Says whether it has both this account and this region. A missing part does not match.
    pub fn is(&self, account: &str, region: &str) -> bool {
        self.account.as_deref() == Some(account) && self.region.as_deref() == Some(region)
    }
}

/// Returns the account and the region in the URL of a queue or the URI of an ECR repository.
fn in_url(url: &str) -> Option<(&str, &str)> {
    let mut parts = url.split_once("://").map_or(url, |(_, rest)| rest).split('/');
    match parts.next()?.split('.').collect::<Vec<_>>()[..] {
        ["sqs", region, ..] | [region, "queue", ..] => Some((parts.next()?, region)),
        [account, "dkr", "ecr", region, ..] => Some((account, region)),
        _ => None,
    }
}

/// The locations in the own ARNs and URLs among the members of `objects`, such as the attributes.
pub(super) fn locations_in_members<'a>(
    resource_type: &str,
    id: &str,
    objects: impl Iterator<Item = &'a RawValue>,
) -> Vec<Location> {
    // The attributes of a custom resource are whatever its handler has answered.
    if is_custom_resource(resource_type) {
        return Vec::new();
    }
    let members = objects.filter_map(|raw| serde_json::from_str(raw.get()).ok()).flat_map(|Pairs(members)| members);
    let named = members.filter(|(name, _)| is_own_name(resource_type, name));
    let texts = named.filter_map(|(_, value)| serde_json::from_str::<String>(value.get()).ok());
    let mut found: Vec<Location> = texts.filter(|text| has_id(text, id)).filter_map(|text| Location::parse(&text)).collect();
    found.dedup();
    found
}

/// Says whether a member of this name has the resource's own ARN or URL: `Arn`, or `TableArn` for a table.
/// Not `KmsKeyArn`, and not `SourceTableArn`.
fn is_own_name(resource_type: &str, name: &str) -> bool {
    let stem = ["Arn", "ARN", "Uri", "Url", "URL"].iter().find_map(|suffix| name.strip_suffix(suffix));
    stem.is_some_and(|stem| resource_type.to_ascii_lowercase().ends_with(&stem.to_ascii_lowercase()))
}

/// Whether an ARN or URL has the name in the physical id as one of its parts. RDS writes names in lower case.
fn has_id(address: &str, id: &str) -> bool {
    let name = id.rsplit([':', '/', '|']).next().unwrap_or(id);
    !name.is_empty() && address != id && address.split([':', '/']).any(|part| part.eq_ignore_ascii_case(name))
}

impl Row {
    /// Every location in an ARN or URL of the resource itself.
    pub fn own_locations(&self) -> impl Iterator<Item = Location> {
        let own_id = self.physical_id.as_deref().filter(|id| !id.contains('|') && is_id_own(&self.resource_type));
        own_id.and_then(Location::parse).into_iter().chain(self.locations.iter().cloned())
    }
}

/// Says whether an ARN or URL in the physical ID of this type is that of the resource itself.
/// The id of a subscription begins with the ARN of its topic, and that of a policy or a grant can be the ARN of what it is for.
fn is_id_own(resource_type: &str) -> bool {
    let is_of_other = matches!(ebb_catalog::find(resource_type).physical_id, PhysicalId::OfParent | PhysicalId::PolicyHolder);
    let is_principal =
        || registry::find(resource_type).is_some_and(|found| found.identifier.iter().any(|field| field.starts_with("Principal")));
    !is_of_other && resource_type != "AWS::SNS::Subscription" && !is_custom_resource(resource_type) && !is_principal()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::{Layout, StateDoc};

    const ACCOUNT: &str = "210987654321";
    const TABLE: &str = "arn:aws:dynamodb:eu-west-1:210987654321:table/orders";
    const QUEUE: &str = "https://sqs.eu-west-1.amazonaws.com/210987654321/orders";

    fn is_evidence(resource_type: &str, id: &str, field: &str, members: Value) -> bool {
        let mut row = json!({"resourceType": resource_type, "physicalId": id, "properties": {}});
        row[field] = members;
        let doc = StateDoc::parse(json!({"resources": {"R": row}}).to_string().as_bytes(), Layout::Regional).unwrap();
        doc.row("R").unwrap().own_locations().any(|location| location.is(ACCOUNT, "eu-west-1"))
    }

    #[test]
    fn the_own_arn_or_url_counts_wherever_it_is_recorded() {
        assert!(is_evidence("AWS::SQS::Queue", QUEUE, "attributes", json!({})));
        assert!(is_evidence("AWS::DynamoDB::Table", TABLE, "attributes", json!({})));
        for field in ["attributes", "observedProperties", "properties"] {
            for (resource_type, id, name, address) in [
                ("AWS::DynamoDB::Table", "orders", "Arn", TABLE),
                ("AWS::DynamoDB::GlobalTable", "orders", "TableArn", TABLE),
                ("AWS::RDS::DBInstance", "Orders", "DBInstanceArn", "arn:aws:rds:eu-west-1:210987654321:db:orders"),
                ("AWS::Logs::LogGroup", "/app/web", "Arn", "arn:aws:logs:eu-west-1:210987654321:log-group:/app/web:*"),
                ("AWS::SQS::Queue", "orders", "QueueUrl", QUEUE),
                ("AWS::ECR::Repository", "web", "RepositoryUri", "210987654321.dkr.ecr.eu-west-1.amazonaws.com/web"),
            ] {
                assert!(is_evidence(resource_type, id, field, json!({name: address})), "{field} {resource_type}");
            }
        }
    }

    #[test]
    fn a_value_that_names_another_resource_does_not() {
        for (resource_type, id, members) in [
            ("AWS::DynamoDB::Table", "orders", json!({"SourceTableArn": TABLE, "StreamSource": TABLE})),
            ("AWS::DynamoDB::Table", "order", json!({"Arn": TABLE})),
            ("AWS::KMS::ReplicaKey", "mrk-1", json!({"PrimaryKeyArn": "arn:aws:kms:eu-west-1:210987654321:key/mrk-1"})),
            ("AWS::SSM::Parameter", "orders", json!({"Value": TABLE})),
            ("AWS::S3::Bucket", "logs-210987654321-eu-west-1", json!({})),
            ("AWS::SNS::Subscription", "arn:aws:sns:eu-west-1:210987654321:orders:6b1a", json!({})),
            ("AWS::SQS::QueuePolicy", QUEUE, json!({})),
            ("Custom::Lookup", "orders", json!({"Arn": TABLE})),
            ("Custom::Lookup", TABLE, json!({})),
        ] {
            assert!(!is_evidence(resource_type, id, "attributes", members), "{resource_type} {id}");
        }
    }
}
