//! The name of an inline policy. cdkd records the name as the physical ID. But `cdkd import` takes over CloudFormation's ID, such
//! as `Migra-Grant-1X2Y3Z4ABCDEF`, and then only the property `PolicyName` has the name.

use serde_json::{Map, Value};

use crate::is_masked;

/// cdkd cuts the names that it makes at this length, and CloudFormation's IDs are shorter.
const LONGEST_OF_CDKD: usize = 64;

/// `PolicyName`, if the physical ID may not be the name. `None` if cdkd has made the ID from it, for example by putting the
/// stack's name in front: a policy that has only `PolicyName` as its name is then someone else's.
pub fn separate_policy_name<'a>(physical_id: &str, properties: &'a Map<String, Value>) -> Option<&'a str> {
    let name = properties.get("PolicyName")?.as_str().filter(|name| !is_masked(name))?;
    (!physical_id.contains(name) && physical_id.len() < LONGEST_OF_CDKD).then_some(name)
}
