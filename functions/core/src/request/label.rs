//! What people read in place of the ID of a resource. They know it by its place in their CDK app, and flags take its logical ID.

use super::short_id;
use crate::base::text;

/// Follows the logical ID of a leftover in a run, as in `Orders@left-1a2b3c4d5e6f`.
const LEFTOVER: &str = "@left-";

pub fn is_leftover(id: &str) -> bool {
    id.contains(LEFTOVER)
}

/// The ID without the digits that tell the leftovers of one logical ID apart.
pub fn without_digits(id: &str) -> &str {
    id.split_once(LEFTOVER).map_or(id, |(id, _)| id)
}

/// The ID as `retainResources` takes it: `Queue`, or `Shop~Child/Role` in a nested stack.
pub fn logical_id<'a>(stack: &'a str, id: &'a str) -> &'a str {
    without_digits(short_id(stack, id))
}

/// A construct path without what all paths of the stack have in common: `Api/Jobs` for `Shop/Api/Jobs/Resource`.
pub fn short_path<'a>(stack: &str, path: &'a str) -> &'a str {
    let path = path.strip_prefix(stack).and_then(|rest| rest.strip_prefix('/')).unwrap_or(path);
    path.strip_suffix("/Resource").unwrap_or(path)
}

/// `SQS::Queue` for `AWS::SQS::Queue`. Snapshots and backups have types of Ebb's own, which people need not tell from AWS's.
#[doc(hidden)]
pub fn short_type(resource_type: &str) -> &str {
    ["AWS::", "Ebb::"].iter().find_map(|vendor| resource_type.strip_prefix(vendor)).unwrap_or(resource_type)
}

/// `Api/Jobs (ApiJobs4F2A)`, or only the logical ID if the path says nothing else. It is safe to display.
pub fn resource(stack: &str, id: &str, construct_path: Option<&str>) -> String {
    let id = logical_id(stack, id);
    text::display(&match construct_path.map(|path| short_path(stack, path)) {
        Some(path) if path != id => format!("{path} ({id})"),
        _ => id.to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_type_names_neither_aws_nor_ebb() {
        let types = ["AWS::SQS::Queue", "Ebb::RDS::DBSnapshot", "Custom::Seed"];
        assert_eq!(types.map(short_type), ["SQS::Queue", "RDS::DBSnapshot", "Custom::Seed"]);
    }

    #[test]
    fn a_resource_has_its_path_and_the_id_that_a_flag_takes() {
        for (id, path, expected) in [
            ("Shop/ApiJobs4F2A", Some("Shop/Api/Jobs/Resource"), "Api/Jobs (ApiJobs4F2A)"),
            ("Shop/Jobs", Some("Shop/Jobs/Resource"), "Jobs"),
            ("Shop/Jobs", Some("Shopping/Jobs"), "Shopping/Jobs (Jobs)"),
            ("Shop~Db/Table", None, "Shop~Db/Table"),
            ("Shop/Orders@left-1a2b3c4d5e6f", None, "Orders"),
        ] {
            assert_eq!(resource("Shop", id, path), expected);
        }
    }
}
