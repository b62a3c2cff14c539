//! How CloudFormation names a resource that cdkd records. For most types, both have the same physical ID.

use serde_json::{Map, Value};

use crate::cdkd::id_case::folded;
use crate::cdkd::resource::is_masked;
use crate::{ExecutionArn, Run, text};

const VECTOR_BUCKET: &str = "AWS::S3Vectors::VectorBucket";

/// CloudFormation's ID, if it is another one than cdkd's. That is the attribute which AWS's registry names as the identifier, such as
/// the ARN of a table of S3 Tables.
pub fn other_id(resource_type: &str, physical_id: &str, attributes: &Map<String, Value>, run: &Run) -> Option<String> {
    let [identifier] = &ebb_catalog::registry::find(resource_type)?.identifier[..] else { return None };
    if let Some(id) = attributes.get(*identifier).and_then(Value::as_str).filter(|id| !id.is_empty()) {
        return if id == physical_id || is_masked(id) { None } else { Some(id.to_owned()) };
    }
    // `cdkd import` records no attribute of it.
    // https://docs.aws.amazon.com/AmazonS3/latest/userguide/s3-vectors-buckets-naming.html
    if resource_type == VECTOR_BUCKET && !physical_id.starts_with("arn:") {
        let partition = ExecutionArn::parse(&run.execution).map_or("aws", |arn| arn.partition);
        return Some(format!("arn:{partition}:s3vectors:{}:{}:bucket/{physical_id}", run.region, run.account));
    }
    None
}

/// Returns a hash of ten digits that stands for a resource in a task and its result, which have no room for a hundred IDs. If the
/// physical ID alone names no resource, as that of an inline policy, the two tools can write it in different ways. The logical ID
/// then takes its place.
pub fn fingerprint(resource_type: &str, logical_id: &str, physical_id: &str) -> String {
    let id = if is_whole_address(resource_type) { physical_id } else { logical_id };
    let usual_type = ebb_catalog::find(resource_type).same_as.unwrap_or(resource_type);
    text::digest(format!("{usual_type} {}", folded(resource_type, id)).as_bytes()).chars().take(10).collect()
}

/// Whether a physical ID alone names a resource of the type. It does not for a stage: every API can have a `prod`.
pub fn is_whole_address(resource_type: &str) -> bool {
    ebb_catalog::find(resource_type).physical_id == ebb_catalog::PhysicalId::Unique
        && ebb_catalog::registry::find(resource_type).is_some_and(|registered| registered.identifier.len() == 1)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The IDs and attributes are those that the providers of cdkd 0.284.40 record.
    #[test]
    fn three_stores_have_another_id_and_a_table_has_none() {
        let run = Run { region: "us-east-1".into(), account: "123456789012".into(), ..Run::default() };
        let table = "arn:aws:s3tables:us-east-1:123456789012:bucket/lake/table/0a1b";
        let vectors = "arn:aws:s3vectors:us-east-1:123456789012:bucket/search";
        for (name, id, attributes, expected) in [
            (
                "S3Tables::Table",
                "arn:aws:s3tables:us-east-1:123456789012:bucket/lake|shop|orders",
                json!({"TableARN": table}),
                Some(table),
            ),
            ("S3Tables::Table", table, json!({"TableARN": table}), None),
            ("S3Vectors::VectorBucket", "search", json!({"VectorBucketArn": vectors}), Some(vectors)),
            ("S3Vectors::VectorBucket", "search", json!({}), Some(vectors)),
            ("CodeCommit::Repository", "shop", json!({"RepositoryId": "0a1b-2c3d"}), Some("0a1b-2c3d")),
            ("DynamoDB::Table", "orders", json!({"Arn": "arn:aws:dynamodb:us-east-1:123456789012:table/orders"}), None),
        ] {
            let name = format!("AWS::{name}");
            assert_eq!(other_id(&name, id, attributes.as_object().unwrap(), &run).as_deref(), expected, "{name}");
            assert!(is_whole_address(&name), "{name}");
        }
    }
}
