//! Whether the case of an ID counts. A state has the spelling of its template, so two records of one resource can differ in it.
//! Every comparison of IDs goes through these functions.
//!
//! As cdkd does, Ebb ignores case for IAM, RDS, DocumentDB, Neptune, ElastiCache, MemoryDB, DAX, DMS, Redshift, Glue databases
//! and tables, and DNS records.

use std::borrow::Cow;

/// These services store names in lower case, or refuse a second spelling. See `CASE_INSENSITIVE_NAME_TYPES` in
/// <https://github.com/go-to-k/cdkd/blob/04cac64116cfdceb07caa34f16857748c8e54cdd/src/deployment/replacement-name-holder/name-keys.ts>
const SERVICES: [&str; 9] = ["DAX", "DMS", "DocDB", "ElastiCache", "IAM", "MemoryDB", "Neptune", "RDS", "Redshift"];
/// Glue stores these names in lower case for Hive, and DNS has no case.
const TYPES: [&str; 3] = ["AWS::Glue::Database", "AWS::Glue::Table", "AWS::Route53::RecordSet"];

fn ignores_case(resource_type: &str) -> bool {
    TYPES.contains(&resource_type) || resource_type.split("::").nth(1).is_some_and(|service| SERVICES.contains(&service))
}

/// Returns an ID as AWS compares it: in lower case if the type ignores case, and otherwise as it is.
pub fn folded(resource_type: &str, id: &str) -> String {
    searched(resource_type, id).into_owned()
}

/// Returns the text in which to search for a [`folded`] ID: in lower case if the type ignores case.
pub fn searched<'a>(resource_type: &str, text: &'a str) -> Cow<'a, str> {
    if ignores_case(resource_type) { Cow::Owned(text.to_ascii_lowercase()) } else { Cow::Borrowed(text) }
}

/// Whether AWS takes both for the same ID of this type.
pub fn is_same_id(resource_type: &str, one: &str, other: &str) -> bool {
    one == other || one.eq_ignore_ascii_case(other) && ignores_case(resource_type)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_type_decides() {
        for (resource_type, is_same) in [
            ("AWS::RDS::DBInstance", true),
            ("AWS::IAM::Role", true),
            ("AWS::Glue::Database", true),
            ("AWS::Route53::RecordSet", true),
            ("Ebb::RDS::DBSnapshot", true),
            ("AWS::Glue::Job", false),
            ("AWS::DynamoDB::Table", false),
            ("AWS::Lambda::Function", false),
        ] {
            assert_eq!(is_same_id(resource_type, "Orders", "orders"), is_same, "{resource_type}");
            assert_eq!(folded(resource_type, "Orders") == "orders", is_same, "{resource_type}");
            assert!(is_same_id(resource_type, "Orders", "Orders") && !is_same_id(resource_type, "Orders", "Carts"));
        }
    }
}
