//! What AWS says about each type: `registry.json`, which `make registry` writes from the CloudFormation schemas. The text is
//! part of the program. A line is parsed when its type is first needed.

use std::collections::HashSet;
use std::sync::{LazyLock, OnceLock};

use serde::Deserialize;
use serde_json::Value;

pub static TEXT: &str = include_str!("../registry.json");
/// The types whose L1 construct `Tags.of` does not reach, one on each line. `make untaggable` writes them from aws-cdk-lib.
pub(crate) static UNTAGGABLE: &str = include_str!("../untaggable.txt");

/// What the CloudFormation registry says about a type.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Registered {
    /// The fields of the identifier that Cloud Control takes, in order.
    pub identifier: Vec<&'static str>,
    /// Which field of a composite identifier the recorded physical id is, when it is only one of them.
    pub physical_id: Option<&'static str>,
    /// The other fields that AWS generates. The state has them as attributes, and all others as properties.
    pub attributes: Vec<&'static str>,
    /// The deletion protection that Cloud Control can switch off.
    pub protection: Option<Protection>,
    /// The property that says when AWS created it, if another resource can get its name later.
    pub created: Option<&'static str>,
    /// It is a value inside another resource, where others can change it.
    pub setting: Option<Setting>,
    /// The properties that steer its delete, and that AWS does not store. See [`crate::delete_options`].
    pub delete_options: Vec<&'static str>,
    /// IAM actions of the read handler, for a type with `created`, a `setting` or a [unique ID](crate::unique_ids).
    pub reads: Vec<&'static str>,
    /// IAM actions of the delete handler; without a list there is no such handler.
    pub actions: Option<Vec<&'static str>>,
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Protection {
    pub property: &'static str,
    pub on: Value,
    pub off: Value,
    /// IAM actions of the handlers that read and set it.
    pub actions: Vec<&'static str>,
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Setting {
    /// The properties that name the other resource, or several.
    #[serde(borrow)]
    pub of: Vec<&'static str>,
    /// The properties that contain the value.
    #[serde(borrow)]
    pub value: Vec<&'static str>,
}

/// One type in `registry.json`.
struct Line {
    name: &'static str,
    text: &'static str,
    parsed: OnceLock<Option<Box<Registered>>>,
}

/// Sorted by name.
static LINES: LazyLock<Vec<Line>> = LazyLock::new(|| {
    let lines = TEXT.lines().filter_map(|line| line.strip_prefix('"')?.split_once("\": "));
    lines.map(|(name, text)| Line { name, text: text.trim_end_matches(','), parsed: OnceLock::new() }).collect()
});

fn find_line(name: &str) -> Option<&'static Line> {
    LINES.binary_search_by_key(&name, |line| line.name).ok().map(|at| &LINES[at])
}

/// Returns the type's JSON in `registry.json`, unparsed, or `None` if the registry lacks the type.
fn line(name: &str) -> Option<&'static str> {
    find_line(name).map(|line| line.text)
}

/// Returns what the registry says about a type, or `None` if it lacks the type.
pub fn find(name: &str) -> Option<Registered> {
    let line = find_line(name)?;
    line.parsed.get_or_init(|| serde_json::from_str(line.text).ok()).as_deref().cloned()
}

/// Whether Cloud Control can delete a type, if the registry has the type.
pub fn has_delete_handler(name: &str) -> Option<bool> {
    line(name).map(|line| line.contains("\"actions\""))
}

/// Whether a resource of the type can have a protection that Cloud Control can switch off.
pub fn can_be_protected(name: &str) -> bool {
    line(name).is_some_and(|line| line.contains("\"protection\""))
}

/// Whether Cloud Control can tell whether another resource got its name, or whether someone changed it.
pub fn is_compared(name: &str) -> bool {
    line(name).is_some_and(|line| line.contains("\"reads\""))
}

/// Where a resource of the type is a value, if it is one.
pub fn setting(name: &str) -> Option<Setting> {
    line(name).filter(|line| line.contains("\"setting\""))?;
    find(name)?.setting
}

/// Whether CDK's `Tags.of` leaves a resource of the type without tags. `false` for a type that CDK does not know.
pub fn is_untaggable(name: &str) -> bool {
    static NAMES: LazyLock<HashSet<&str>> = LazyLock::new(|| UNTAGGABLE.lines().collect());
    NAMES.contains(name)
}

/// Returns the names of all types in the registry, sorted.
pub fn names() -> impl Iterator<Item = &'static str> {
    LINES.iter().map(|line| line.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_type_of_the_registry_is_found() {
        let mut names: Vec<&str> = names().collect();
        assert!(names.len() > 1_850 && names.is_sorted_by(|a, b| a < b));
        for name in names.drain(..) {
            let registered = find(name).unwrap_or_else(|| panic!("{name} cannot be read"));
            assert!(registered.actions.is_none() || !registered.identifier.is_empty(), "{name}");
            assert_eq!(has_delete_handler(name), Some(registered.actions.is_some()), "{name}");
            assert_eq!(can_be_protected(name), registered.protection.is_some(), "{name}");
            assert_eq!(setting(name), registered.setting, "{name}");
        }
        for name in ["", "A", "AWS::S3", "AWS::S3::Buckets", "Zoo::Ape::House", "{", "}"] {
            assert_eq!(find(name), None, "{name}");
        }
    }

    #[test]
    fn a_composite_identifier_says_where_its_fields_are_recorded() {
        let stage = find("AWS::ApiGateway::Stage").unwrap();
        assert_eq!((stage.identifier, stage.physical_id), (vec!["RestApiId", "StageName"], Some("StageName")));
        let address = find("AWS::EC2::EIP").unwrap();
        assert_eq!((address.physical_id, address.attributes), (None, vec!["PublicIp", "AllocationId"]));
    }

    #[test]
    fn a_setting_names_what_it_belongs_to_and_its_value() {
        let setting_parts = |name| setting(name).map(|setting| (setting.of, setting.value));
        assert_eq!(setting_parts("AWS::S3::BucketPolicy"), Some((vec!["Bucket"], vec!["PolicyDocument"])));
        assert_eq!(setting_parts("AWS::Kinesis::ResourcePolicy"), Some((vec!["ResourceArn"], vec!["ResourcePolicy"])));
        assert_eq!(setting_parts("AWS::IAM::ManagedPolicy"), None);
        // An id that AWS generates is never used again.
        assert_eq!(
            ["AWS::Athena::WorkGroup", "AWS::VpcLattice::Service"].map(|name| find(name).unwrap().created),
            [Some("CreationTime"), None]
        );
    }
}
