//! The prefixes of a bucket. cdkd has no list of them, so the keys of the states tell.

use ebb_model::cdkd::keys::{REGISTRY_FOLDER, parse_state_key};
use ebb_model::is_region;

/// The prefix of the state with this key. `None` for every other key. A prefix can contain slashes.
pub fn prefix_of(key: &str) -> Option<&str> {
    let (above, last) = key.strip_suffix("/state.json")?.rsplit_once('/')?;
    let regional = if is_region(last) { above.rsplit_once('/') } else { None };
    let prefix = regional.map_or(above, |(prefix, _)| prefix);
    parse_state_key(prefix, key).map(|_| prefix)
}

/// Whether a folder at the top of the bucket can contain states. Ebb's and cdkd's own folders do not, and they can be large.
pub fn can_have_states(folder: &str) -> bool {
    !["ebb/", "custom-resource-responses/", REGISTRY_FOLDER].contains(&folder)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::guardrails::IgnoredPrefixes;

    #[test]
    fn the_key_of_a_state_tells_its_prefix() {
        for (key, prefix) in [
            ("cdkd/S/us-east-1/state.json", Some("cdkd")),
            ("teams/b/S~Child/us-gov-west-1/state.json", Some("teams/b")),
            ("teams/b/S/state.json", Some("teams/b")),
            ("/S/us-east-1/state.json", Some("")),
            ("cdkd/state.json", None),
            ("cdkd/_index/us-east-1/state.json", None),
            ("cdkd/S/us-east-1/lock.json", None),
        ] {
            assert_eq!(prefix_of(key), prefix, "{key}");
        }
    }

    #[test]
    fn a_pattern_ignores_a_prefix_and_those_below_it() {
        let ignored =
            IgnoredPrefixes::new(IgnoredPrefixes::patterns(&["backup/".into(), "teams/old-*".into()]).unwrap(), "backup/live");
        assert!(!ignored.contains("backup/live") && !ignored.covers("backup/") && ignored.covers("teams/old-a/"));
        for prefix in ["backup", "backup/2026/cdkd", "teams/old-a"] {
            assert!(ignored.contains(prefix), "{prefix}");
        }
        for prefix in ["backups", "Backup", "teams", "teams/b", "cdkd/backup", ""] {
            assert!(!ignored.contains(prefix), "{prefix}");
        }
    }
}
