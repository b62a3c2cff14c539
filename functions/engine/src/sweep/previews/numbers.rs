//! Finds the numbers in a stack's name, such as that of its pull request.

use ebb_model::id::names::{is_account, is_region};

/// The last word of each region's name. Without this check, `my-app-7` would pass for a region.
const DIRECTIONS: [&str; 9] = ["central", "east", "north", "northeast", "northwest", "south", "southeast", "southwest", "west"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Numbers {
    /// The parts of the name before the first number, in lower case.
    pub(super) start: String,
    /// In the order of the name, without leading zeros.
    pub(super) all: Vec<String>,
}

impl Numbers {
    /// Returns the numbers that stand between hyphens in a name, also after `pr` or `mr`, or `None` if it has none. An account ID
    /// and the digit of a region are none.
    pub(super) fn in_name(name: &str) -> Option<Numbers> {
        let name = name.to_ascii_lowercase();
        let parts: Vec<&str> = name.split('-').collect();
        let mut found: Option<Numbers> = None;
        for (n, part) in parts.iter().enumerate() {
            let digits = part.strip_prefix("pr").or(part.strip_prefix("mr")).unwrap_or(part);
            let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
            if is_number && !is_account(part) && !ends_with_region(&parts[..=n]) {
                let numbers = found.get_or_insert_with(|| Numbers { start: parts[..n].join("-"), all: Vec::new() });
                numbers.all.push(digits.trim_start_matches('0').to_owned());
            }
        }
        found
    }
}

/// Says whether the last of these parts of a name form a region's name. A region has three parts, or four as in `us-gov-west-1`.
fn ends_with_region(parts: &[&str]) -> bool {
    let [.., direction, _] = parts else { return false };
    let ends_with = |length: usize| is_region(&parts[parts.len().saturating_sub(length)..].join("-"));
    DIRECTIONS.contains(direction) && (ends_with(3) || ends_with(4))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_a_whole_part_of_the_name() {
        for (name, numbers) in [
            ("Shop-pr-42", "42"),
            ("Shop-pr-42-Api", "42"),
            ("Api-PR42", "42"),
            ("mr007-web", "7"),
            ("my-app-7", "7"),
            ("Test-2027-01-04", "2027 1 4"),
            ("Shop-pr-42-us-east-1", "42"),
            ("Shop-US-East-1-42", "42"),
            ("Shop-42-123456789012-us-gov-west-1", "42"),
            ("Shop-42-eusc-de-east-1", "42"),
            ("Platform", ""),
            ("Platform-eu-central-1", ""),
            ("Support-123456789012", ""),
            ("Shop42-S3-v2-pr", ""),
        ] {
            assert_eq!(Numbers::in_name(name).map(|found| found.all.join(" ")).unwrap_or_default(), numbers, "{name}");
        }
    }
}
