//! What people read in place of the ID of a resource. They know it by its place in their CDK app.
//! A request takes every name that this module prints.

use super::short_id;
use crate::base::text;
use crate::root_of;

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

/// All that names a resource or a leftover.
#[derive(Clone, Copy, Debug)]
pub struct Named<'a> {
    /// `stack/LogicalId`, with or without the digits of a leftover.
    pub id: &'a str,
    pub construct_path: Option<&'a str>,
    /// Only for a leftover. In a stack, a bucket and its policy have the same one.
    pub name_in_aws: Option<&'a str>,
}

impl Named<'_> {
    /// The one name for a list. It is safe to display.
    pub fn name(&self, stack: &str) -> String {
        let path = self.construct_path.map(|path| short_path(stack, path));
        text::display(path.unwrap_or_else(|| logical_id(stack, self.id)))
    }

    /// Whether `typed` is one of the names under which Ebb shows it. Several resources can answer to the same one.
    pub fn answers_to(&self, stack: &str, typed: &str) -> bool {
        let id = without_digits(self.id);
        let ids = [self.id, id, short_id(stack, self.id), short_id(stack, id)];
        // A message has `Child/Role` for `Shop~Child/Role`.
        let nested = id.strip_prefix(stack).and_then(|rest| rest.strip_prefix('~'));
        let paths =
            self.construct_path.into_iter().flat_map(|path| [path, short_path(stack, path), short_path(root_of(stack), path)]);
        let mut names = ids.into_iter().chain(nested).chain(paths).chain(self.name_in_aws);
        !typed.is_empty() && names.any(|name| name == typed || text::display(name) == typed)
    }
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

    #[test]
    fn a_resource_answers_to_the_name_that_a_list_has() {
        for (id, construct_path, name_in_aws, expected) in [
            ("Shop/Uploads0F311359", Some("Shop/Uploads/Resource"), None, "Uploads"),
            ("Shop~Db/Table", None, None, "Shop~Db/Table"),
            ("Shop/Handler0BB4C52B@left-0b95675727cf", None, Some("/aws/lambda/api"), "Handler0BB4C52B"),
            ("Shop/Handler0BB4C52B@left-0b95675727cf", None, Some(""), "Handler0BB4C52B"),
        ] {
            let named = Named { id, construct_path, name_in_aws };
            assert_eq!(named.name("Shop"), expected);
            assert!(named.answers_to("Shop", expected) && named.answers_to("Shop", id), "{id}");
            assert!(
                ["", "Shop", "uploads", "Table", "Handler", "api"].iter().all(|part| !named.answers_to("Shop", part)),
                "{id}"
            );
        }
    }
}
