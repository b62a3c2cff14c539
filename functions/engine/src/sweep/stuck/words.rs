//! What deployments have left, and how: `table Orders, which a deployment removed`, or `2 keys of failed deployments`.

use ebb_model::cdkd::history::LastSeen;
use ebb_model::text::count;

use crate::leftovers::counted;
use crate::stored::list::Entry;

/// Says in a few words what the entries are and how they were left. `name` is that of the first entry.
pub fn in_few_words(entries: &[&Entry], name: &str) -> String {
    let Some(first) = entries.first() else { return String::new() };
    if entries.len() == 1 {
        return first.with_noun(name) + origin(first).singular;
    }
    let is_one_type = entries.iter().all(|entry| entry.noun() == first.noun());
    let what = if is_one_type { counted(entries.len(), &first.noun()) } else { count(entries.len(), "resource") };
    let is_one_origin = entries.iter().all(|entry| origin(entry) == origin(first));
    what + if is_one_origin { origin(first).plural } else { UNKNOWN.plural }
}

#[derive(PartialEq)]
struct Origin {
    singular: &'static str,
    plural: &'static str,
}

const UNKNOWN: Origin = Origin { singular: " of an earlier deployment", plural: " of earlier deployments" };

/// Returns the words that say how a deployment has left the entry, such as `of a failed deployment`.
fn origin(entry: &Entry) -> Origin {
    let (singular, plural) = match entry.facts.last_seen {
        Some(LastSeen::Removed) => (", which a deployment removed", " that deployments removed"),
        Some(LastSeen::Replaced) => (", which a deployment replaced", " that deployments replaced"),
        Some(LastSeen::RolledBack) => (" of a failed deployment", " of failed deployments"),
        Some(LastSeen::InUnfinishedRun | LastSeen::Begun) => (" of a cancelled deployment", " of a cancelled deployment"),
        // A person has to know that before they confirm its delete.
        Some(LastSeen::InState) => (", which someone may have saved", " that someone may have saved"),
        Some(LastSeen::RetainedByCdkd) => (", which cdkd retained", " that cdkd retained"),
        Some(LastSeen::InUnfinishedDestroy) | None => return UNKNOWN,
    };
    Origin { singular, plural }
}
