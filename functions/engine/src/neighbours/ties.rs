//! Says how other stacks are tied to a stack, whatever its teardown could do about it. A sweep lets the stack wait for these. For
//! example, a teardown would retain a table that `Api` uses and delete the rest, but a sweep leaves the whole stack until `Api`
//! is deleted.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::request::short_id;
use ebb_model::{Run, StackRef, root_of, text};

use super::verdict::{Judge, Seen};
use crate::needs::between::How;
use crate::stored::record::Exports;

/// A later variant counts more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TieKind {
    /// The other stack only watches or admits a resource.
    Watches,
    /// One of its roles only has access to a resource, or it reads an output that names none.
    Grants,
    /// It needs a resource, or has something in one.
    Needs,
    Imports,
}

/// The strongest tie of another stack with its nested stacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tie {
    pub prefix: String,
    /// The outermost stack.
    pub stack: String,
    /// Empty if it is not known.
    pub region: String,
    pub kind: TieKind,
    /// Only names that a person chose show that it needs something, and these may mean something else.
    pub by_name: bool,
    /// For people, such as `Api in us-east-1 uses Orders in Handler`; display-safe.
    pub words: String,
}

/// Returns the strongest tie of each other stack that has one.
/// A resource that both stacks record is no tie, and neither are notifications on the same bucket: each teardown settles these.
pub fn ties(run: &Run, exports: &Exports, seen: &[Seen]) -> Vec<Tie> {
    let judge = Judge::new(run, exports, seen);
    let mut strongest: BTreeMap<(&str, String), Tie> = BTreeMap::new();
    for other in seen.iter().filter(|other| !other.is_inside) {
        let imports = judge.imports(other).map(|import| (TieKind::Imports, format!("imports {}", import.name)));
        let names = other.overlap.needs.iter().filter_map(|(id, found)| {
            let kind = kind_of(found.how)?;
            let verb = match kind {
                TieKind::Watches => "watches or admits",
                TieKind::Grants => "grants access to",
                TieKind::Needs | TieKind::Imports => "uses",
            };
            let by = if found.by.is_empty() { String::new() } else { format!(" in {}", found.by) };
            Some((kind, format!("{verb} {}{by}", short_id(&run.stack, id))))
        });
        // The value that it read names no resource that Ebb knows, so Ebb cannot tell that it only watches.
        let is_unexplained = other.overlap.reads_outputs && other.overlap.needs.is_empty();
        let unexplained = is_unexplained.then(|| (TieKind::Grants, "reads an output of it".to_owned()));
        let admitted =
            other.overlap.admitted.keys().map(|id| (TieKind::Grants, format!("has access to {}", short_id(&run.stack, id))));
        let Some((kind, what)) =
            imports.chain(names).chain(admitted).chain(unexplained).reduce(|one, next| if next.0 > one.0 { next } else { one })
        else {
            continue;
        };
        let mut needs = other.overlap.needs.iter().filter(|(_, found)| kind_of(found.how) == Some(TieKind::Needs));
        let by_name = kind == TieKind::Needs && needs.all(|(_, found)| found.word.is_some());
        let is_stronger = |known: &Tie| (known.kind, !known.by_name) < (kind, !by_name);
        if strongest.get(&(other.prefix.as_str(), other.tree())).is_none_or(is_stronger) {
            let (stack, region) = (root_of(&other.stack).to_owned(), other.region.clone().unwrap_or_default());
            let words = text::display(&format!("{} {what}", judge.name(other)));
            let tie = Tie { prefix: other.prefix.clone(), stack, region, kind, by_name, words };
            strongest.insert((&other.prefix, other.tree()), tie);
        }
    }
    strongest.into_values().collect()
}

fn kind_of(how: How) -> Option<TieKind> {
    match how {
        How::Notifications => None,
        How::Watches => Some(TieKind::Watches),
        How::Policy => Some(TieKind::Grants),
        How::Property | How::DataKey | How::Contents | How::StateKey => Some(TieKind::Needs),
    }
}

/// For each resource that other stacks under the run's prefix record, too: those stacks. What a teardown does with it depends on
/// whether it is the last one. The same is true for the notifications of a bucket.
pub fn sharers(run: &Run, seen: &[Seen]) -> BTreeSet<BTreeSet<StackRef>> {
    stacks_by_resource(run, seen, |other| {
        let notifications = other.overlap.needs.iter().filter(|(_, found)| found.how == How::Notifications);
        other.overlap.shared.keys().chain(notifications.map(|(id, _)| id)).collect()
    })
}

/// For each folder that the run would empty: the stacks under its prefix that deploy into it. It is emptied only after them.
pub fn fillers(run: &Run, seen: &[Seen]) -> BTreeSet<BTreeSet<StackRef>> {
    stacks_by_resource(run, seen, |other| other.overlap.filled.keys().collect())
}

/// Returns, for each of the `resources`, the set of other stacks under the run's prefix that have it. Equal sets count once.
fn stacks_by_resource(run: &Run, seen: &[Seen], resources: fn(&Seen) -> Vec<&String>) -> BTreeSet<BTreeSet<StackRef>> {
    let mut by_resource: BTreeMap<&str, BTreeSet<StackRef>> = BTreeMap::new();
    for other in seen.iter().filter(|other| !other.is_inside && other.prefix == run.prefix) {
        let region = other.region.as_ref().unwrap_or(&run.region);
        let stack = StackRef { stack: root_of(&other.stack).to_owned(), region: region.clone() };
        for id in resources(other) {
            by_resource.entry(id).or_default().insert(stack.clone());
        }
    }
    by_resource.into_values().collect()
}
