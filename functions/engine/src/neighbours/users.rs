//! Which states use the leftovers of a run. The age of a leftover counts from the end of its last use.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::text;

use super::{NeighbourVerdict, Seen};
use crate::needs::between::How;

/// Each state is `prefix/stack/region`.
#[derive(Debug, Default)]
pub struct Users {
    /// By the ID of a leftover in the run.
    using: BTreeMap<String, BTreeSet<String>>,
    parsed: BTreeSet<String>,
    unparsed: BTreeSet<String>,
    /// If Ebb could not list or read all states: the prefix of the run, whose states it has all seen.
    only_whole_prefix: Option<String>,
}

impl Users {
    /// Notes which of the `seen` states use or record each leftover.
    /// `has_all` says whether `seen` has the states under all prefixes.
    pub fn among(seen: &[Seen], verdict: &NeighbourVerdict, prefix: &str, has_all: bool) -> Users {
        let mut users = Users { only_whole_prefix: (!has_all).then(|| text::display(prefix)), ..Users::default() };
        for other in seen {
            let name =
                text::display(&format!("{}/{}/{}", other.prefix, other.stack, other.region.as_deref().unwrap_or_default()));
            let needed = other
                .overlap
                .needs
                .iter()
                .filter(|(id, found)| is_use(found.how, verdict.needed.contains_key(*id)))
                .map(|(id, _)| id);
            for id in needed.chain(other.overlap.shared.keys()) {
                users.using.entry(id.clone()).or_default().insert(name.clone());
            }
            if other.is_parsed { &mut users.parsed } else { &mut users.unparsed }.insert(name);
        }
        users
    }

    /// The states that use the leftover `id` now. One of its `earlier` users that Ebb cannot read may still do so.
    pub(crate) fn current_users(&self, id: &str, earlier: &BTreeSet<String>) -> BTreeSet<String> {
        let unknown = earlier.iter().filter(|name| !self.is_known(name));
        self.using.get(id).into_iter().flatten().chain(unknown).cloned().collect()
    }

    /// Whether Ebb has parsed the state, or knows that it does not exist.
    fn is_known(&self, name: &str) -> bool {
        let is_listed = self.only_whole_prefix.as_deref().is_none_or(|whole| name.rsplitn(3, '/').nth(2) == Some(whole));
        !self.unparsed.contains(name) && (is_listed || self.parsed.contains(name))
    }
}

/// Says whether a reference counts as a use of a leftover.
/// To watch a leftover is no use. Access is one if the leftover stays for it, as data does.
fn is_use(how: How, stays: bool) -> bool {
    how > How::Policy || how == How::Policy && stays
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::neighbours::Use;

    fn state(prefix: &str, is_parsed: bool, how: Option<How>) -> Seen {
        let mut seen =
            Seen { prefix: prefix.into(), stack: "Staging".into(), region: Some("r".into()), is_parsed, ..Seen::default() };
        seen.overlap.needs.extend(how.map(|how| ("S/Table".to_owned(), Use { by: "Fn".into(), ..Use::without_user(how) })));
        seen
    }

    #[test]
    fn access_is_no_use_of_what_does_not_stay_for_it() {
        for (how, is_used) in [(How::Property, true), (How::DataKey, true), (How::Policy, false), (How::Watches, false)] {
            let users = Users::among(&[state("cdkd", true, Some(how))], &NeighbourVerdict::default(), "cdkd", true)
                .current_users("S/Table", &BTreeSet::new());
            assert_eq!(Vec::from_iter(users), Vec::from_iter(is_used.then_some("cdkd/Staging/r")), "{how:?}");
        }
    }

    #[test]
    fn a_use_ends_only_if_ebb_can_read_the_state_or_knows_that_it_is_gone() {
        for (prefix, seen, has_all, has_ended) in [
            ("cdkd", vec![state("cdkd", true, None)], true, true),
            ("cdkd", vec![], true, true),
            ("cdkd", vec![state("team", false, None)], false, true),
            ("cdkd", vec![state("cdkd", false, None)], true, false),
            ("cdkd/team", vec![], false, false),
            ("team", vec![], false, false),
            ("team", vec![state("team", true, None)], false, true),
        ] {
            let earlier = BTreeSet::from([format!("{prefix}/Staging/r")]);
            assert_eq!(
                Users::among(&seen, &NeighbourVerdict::default(), "cdkd", has_all).current_users("S/Table", &earlier).is_empty(),
                has_ended,
                "{prefix} {seen:?}"
            );
        }
    }
}
