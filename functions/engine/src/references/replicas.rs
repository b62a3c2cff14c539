//! Finds the regions of a resource's replicas. A replica has the name of its resource, and is deleted with it. So a function in
//! `eu-west-1` with `TABLE_NAME=orders` needs the table `orders` of `us-east-1`, if that has a replica there.
//! <https://docs.aws.amazon.com/secretsmanager/latest/userguide/replicate-secrets.html>

use ebb_model::Row;

use super::texts;

/// The regions in a property such as `Replicas` of a global table, or `ReplicaRegions` of a secret.
pub(super) fn regions_of(row: &Row) -> Vec<&str> {
    let mut regions = Vec::new();
    for (property, value) in row.properties.iter().filter(|(property, _)| property.starts_with("Replica")) {
        regions.extend(texts::in_value(property, value).iter().filter(|at| at.key.contains("Region")).map(|at| at.text));
    }
    regions
}

/// The region of a replica that is a resource of its own, such as `AWS::Cognito::UserPoolReplica` or CDK's `Custom::DynamoDBReplica`.
/// <https://github.com/aws/aws-cdk/blob/v2.278.0/packages/aws-cdk-lib/aws-dynamodb/lib/table.ts>
pub(super) fn region_of_replica(row: &Row) -> Option<&str> {
    if !row.resource_type.ends_with("Replica") {
        return None;
    }
    row.properties.get("Region").or_else(|| row.properties.get("RegionName"))?.as_str()
}
