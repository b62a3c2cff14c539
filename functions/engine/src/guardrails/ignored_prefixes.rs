//! Says which prefixes of the state bucket the installation ignores.

use ebb_model::text::glob;
use globset::{Error, GlobSet};

/// The prefixes whose states are no neighbours, such as backups: the parameter `IgnorePrefixes`.
#[derive(Clone, Debug, Default)]
pub struct IgnoredPrefixes {
    patterns: GlobSet,
    /// The installation's own prefix is never ignored. Otherwise a teardown of a backup could delete the resources of a protected
    /// stack.
    own: String,
}

impl IgnoredPrefixes {
    /// Compiles the patterns of `IgnorePrefixes`. A slash at the end of a pattern does not count, so `/` is the empty prefix.
    pub(crate) fn patterns(patterns: &[String]) -> Result<GlobSet, Error> {
        glob::exact(&Vec::from_iter(patterns.iter().map(|pattern| pattern.trim_end_matches('/').to_owned())))
    }

    pub(crate) fn new(patterns: GlobSet, own: &str) -> Self {
        IgnoredPrefixes { patterns, own: own.to_owned() }
    }

    /// Says whether a pattern matches the prefix, or a folder that it is in. The installation's own prefix never matches.
    pub fn contains(&self, prefix: &str) -> bool {
        let mut folders = prefix.match_indices('/').map(|(at, _)| &prefix[..at]).chain([prefix]);
        prefix != self.own && folders.any(|folder| self.patterns.is_match(folder))
    }

    /// Whether every prefix in the folder is ignored. `folder` ends with a slash.
    pub fn covers(&self, folder: &str) -> bool {
        !self.own.starts_with(folder) && self.contains(folder.strip_suffix('/').unwrap_or(folder))
    }
}
