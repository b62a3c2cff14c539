//! The warnings of a sweep: about its request, of its teardowns, and about its choice.

use ebb_model::cause::warning::{Warning, WarningKind};
use ebb_model::message::Part;
use ebb_model::text::count;
use ebb_model::text::fit::{More, fit, limit};
use serde::{Deserialize, Serialize};

use super::{LocationOutcome, MAX_WARNINGS};
use crate::stack_order::group::place;
use crate::sweep::Sweep;
use crate::sweep::terms::unmatched_everywhere;

/// How many bytes of an output the vital groups can take, and the others.
const MAX_VITAL: usize = 4 * 1024;
const MAX_OTHERS: usize = 2 * 1024;
const MAX_NAMES: usize = 3;

/// A warning, with the stacks that have it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct WarningGroup {
    /// What it is about.
    pub kind: WarningKind,
    /// The warning.
    pub text: String,
    /// The first stacks with their places, for people.
    pub stacks: Vec<String>,
    /// How many stacks have it. It is 0 for a warning about the sweep itself.
    pub count: usize,
}

/// A group for each warning of each stack, the most important first.
pub(super) fn each(sweep: &Sweep, locations: &[LocationOutcome]) -> Vec<WarningGroup> {
    let sweep_warning = |kind, text| WarningGroup { kind, text, stacks: Vec::new(), count: 0 };
    let read = || locations.iter().filter_map(|location| Some((location.selected.location, location.read.as_ref()?)));
    let terms = read().filter_map(|(n, (selection, _))| Some((&sweep.locations.get(n)?.select, &selection.unmatched[..])));
    let unmatched = unmatched_everywhere(&Vec::from_iter(terms));
    let mut all: Vec<_> = unmatched.into_iter().map(|text| sweep_warning(WarningKind::Unmatched, text)).collect();
    for (n, (selection, groups)) in read() {
        let account = if locations.len() > 1 { format!("account {}: ", sweep.account(n)) } else { String::new() };
        for row in groups.iter().flat_map(|group| &group.stacks) {
            let Some(result) = &row.result else { continue };
            // The warnings that were cut can be as important as the last one that was not.
            let last =
                result.warnings.last().map(|warning| warning.kind).filter(|kind| kind.is_vital()).unwrap_or(WarningKind::General);
            let more = (result.more_warnings > 0)
                .then(|| Warning::new(last, &format!("its report has {}", count(result.more_warnings, "more warning"))));
            for Warning { kind, text } in result.warnings.iter().cloned().chain(more) {
                all.push(WarningGroup {
                    kind,
                    text,
                    stacks: vec![format!("{account}{}", place(&row.stack, &row.region))],
                    count: 1,
                });
            }
        }
        for Warning { kind, text } in selection.warnings.iter() {
            all.push(sweep_warning(*kind, format!("{account}{text}")));
        }
    }
    all.sort_by_key(|warning| warning.kind.rank());
    all
}

/// Joins the groups that say the same.
pub(super) fn joined(each: Vec<WarningGroup>) -> Vec<WarningGroup> {
    let mut groups: Vec<WarningGroup> = Vec::new();
    for one in each {
        let is_alike = |group: &&mut WarningGroup| {
            group.kind == one.kind && (group.text == one.text || one.kind == WarningKind::RetainedNames)
        };
        let Some(group) = groups.iter_mut().find(is_alike) else {
            groups.push(one);
            continue;
        };
        if group.text != one.text {
            group.text = format!("the next deployment of each will fail at a retained name. {}", Part::SeeRestoreHelp);
        }
        group.count += one.count;
        group.stacks.extend(one.stacks);
        group.stacks.truncate(MAX_NAMES);
    }
    groups
}

/// Makes the groups fit into an output. The vital ones have room of their own, and are counted by themselves.
pub(super) fn cut(groups: Vec<WarningGroup>, more: &mut More) -> Vec<WarningGroup> {
    let (mut vital, mut others): (Vec<_>, Vec<_>) = groups.into_iter().partition(|group| group.kind.is_vital());
    for (name, list, bytes) in
        [(WarningGroup::MORE_VITAL, &mut vital, MAX_VITAL), (WarningGroup::MORE_OTHERS, &mut others, MAX_OTHERS)]
    {
        limit(name, list, MAX_WARNINGS, more);
        fit(list, bytes, |list, _| {
            let shorter = list.len().saturating_sub(1);
            limit(name, list, shorter, more);
            shorter > 0
        });
    }
    [vital, others].concat()
}

impl WarningGroup {
    /// The members of `more` that count the missing groups.
    pub const MORE_VITAL: &str = "vitalWarningGroups";
    pub const MORE_OTHERS: &str = "otherWarningGroups";

    pub fn in_words(&self) -> String {
        match self.count.saturating_sub(self.stacks.len()) {
            _ if self.stacks.is_empty() => self.text.clone(),
            0 => format!("{}: {}", self.stacks.join(", "), self.text),
            more => format!("{} and {more} more: {}", self.stacks.join(", "), self.text),
        }
    }
}
