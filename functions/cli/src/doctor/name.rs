//! Names the doctor's test stack. No name is exempt from the guardrails, so it has to fit a pattern of `AllowStacks` or `Previews`.

use ebb_model::id::nesting;
use ebb_model::is_stack_name;
use ebb_model::pull_request::Patterns;

pub(super) const DEFAULT_PREFIX: &str = "EbbDoctor";
/// The resources are named after the stack, and a schedule group's name has 64 characters.
pub(super) const LONGEST_PREFIX: usize = 40;
const LONGEST: usize = LONGEST_PREFIX + 13;

/// Returns `prefix` with 12 random hexadecimal digits. The installation knows the trial by these digits and by `purgeEvents`, and
/// lets its mail pass a filter.
pub(super) fn new(prefix: &str) -> String {
    format!("{prefix}-{:012x}", fastrand::u64(..1 << 48))
}

/// Puts a new name in the place of a pattern's last `*`. `None` if no pattern has room for it.
pub(super) fn fitting(patterns: &[String]) -> Option<String> {
    for pattern in patterns {
        let Some((before, after)) = pattern.rsplit_once('*') else { continue };
        let hyphen = if after.is_empty() || after.starts_with('-') { "" } else { "-" };
        let name = format!("{before}{}{hyphen}{after}", new(DEFAULT_PREFIX)).replace(['*', '?'], "x");
        if is_stack_name(&name) && !nesting::is_nested(&name) && name.len() <= LONGEST {
            return Some(name);
        }
    }
    None
}

/// Names the stack like a preview. Its number has 12 random digits, so it is that of no pull request.
pub(super) fn like_preview(patterns: &[String]) -> Option<String> {
    let number = fastrand::u64(100_000_000_000..1_000_000_000_000).to_string();
    let names = Patterns::parse(patterns).ok()?.with_number(&number).into_iter();
    names.map(|name| name.replace('*', DEFAULT_PREFIX).replace('?', "x")).find(|name| name.len() <= LONGEST)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// With `#` in place of the random part.
    fn name_for(patterns: &[&str]) -> Option<String> {
        let name = fitting(&Vec::from_iter(patterns.iter().map(|pattern| (*pattern).to_owned())))?;
        Some(Vec::from_iter(name.split('-').map(|part| if part.len() == 12 { "#" } else { part })).join("-"))
    }

    #[test]
    fn the_name_fits_the_first_pattern_that_has_room() {
        let long = format!("{}*", "A".repeat(40));
        for (patterns, name) in [
            (&["*"][..], Some("EbbDoctor-#")),
            (&["OrdersApi", &long, "Shop~*", "Shop-pr-*"], Some("Shop-pr-EbbDoctor-#")),
            (&["*-preview"], Some("EbbDoctor-#-preview")),
            (&["*-dev-?-*Api"], Some("x-dev-x-EbbDoctor-#-Api")),
            (&["OrdersApi", "Dev-?"], None),
            (&[], None),
        ] {
            assert_eq!(name_for(patterns).as_deref(), name, "{patterns:?}");
        }
    }

    #[test]
    fn a_name_like_a_preview_fits_its_pattern() {
        for pattern in ["Shop-pr-{number}", "Shop-pr-{number}-*", "Shop?-*-pr{number}"] {
            let name = like_preview(&[pattern.to_owned()]).unwrap();
            assert!(is_stack_name(&name) && Patterns::from_parameter(pattern).unwrap().numbers(&name).len() == 1, "{name}");
        }
        assert_eq!(like_preview(&[format!("{}-{{number}}", "A".repeat(41))]), None);
    }
}
