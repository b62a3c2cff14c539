//! Patterns for names: `*` matches any characters except `/`, and `?` matches one such character.

use globset::{Error, GlobBuilder, GlobSet, GlobSetBuilder};

/// Matches the names that one of the patterns matches. For names that may be deleted.
pub fn exact(patterns: &[String]) -> Result<GlobSet, Error> {
    set(patterns, false)
}

/// As [`exact`], but upper and lower case are the same. For names that must not be deleted: `Prod-*` protects `prod-db`, too.
pub fn any_case(patterns: &[String]) -> Result<GlobSet, Error> {
    set(patterns, true)
}

fn set(patterns: &[String], any_case: bool) -> Result<GlobSet, Error> {
    let mut set = GlobSetBuilder::new();
    for pattern in patterns {
        set.add(GlobBuilder::new(pattern).literal_separator(true).case_insensitive(any_case).build()?);
    }
    set.build()
}
