//! Names the doctor's test stack. No name is exempt from `AllowStacks`, so it has to fit one of the patterns.

use ebb_model::id::nesting;
use ebb_model::is_stack_name;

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
}
