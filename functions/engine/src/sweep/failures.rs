//! Remembers the stacks that earlier sweeps have chosen and not deleted. With `limit: 5`, five stacks that always fail would
//! otherwise use up the limit every night. So such stacks come last. The list only sets an order and explains a stack: it never
//! makes a sweep choose one.

use std::collections::BTreeSet;

use ebb_model::{Instant, RunResult, Scope, StackRef, text};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::stuck::StuckLeftover;
use super::{Select, Selection, Sweep, Tree};
use crate::stack_order::group::{Group, GroupRow, Status};

/// The format of the list. A newer one is neither used nor replaced.
const VERSION: u64 = 2;

/// The list of one prefix, which all sweeps share.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Failures {
    version: u64,
    stacks: Vec<Failure>,
    /// The stacks for whose leftovers a sweep has called a person. With it, `ebb list` need not read every list of leftovers.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub called: BTreeSet<StackRef>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Failure {
    stack: String,
    region: String,
    /// The start of the last sweep that left it.
    at: Instant,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    trimmed: Option<Trimmed>,
}

/// A sweep has deleted a part of the stack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Trimmed {
    /// A digest of the tags by which that sweep chose it.
    tags: String,
    /// How many resources were left at most. A deployment brings the others back.
    resources: usize,
}

impl Failures {
    /// Returns the key of the sweep's list in the state bucket. Sweeps with `onlyLeftovers` have a list of their own.
    pub fn key(sweep: &Sweep, prefix: &str) -> String {
        Failures::key_in(prefix, sweep.scope())
    }

    pub fn key_in(prefix: &str, scope: Scope) -> String {
        match scope {
            Scope::Stack => format!("ebb/index/{prefix}/failures.json"),
            Scope::Leftovers => format!("ebb/index/{prefix}/failures-of-leftovers.json"),
        }
    }

    /// Parses the list, or returns `None` for that of a newer release. One that cannot be read is empty.
    pub fn parse(body: &[u8]) -> Option<Failures> {
        let is_newer = ebb_model::json::member(body, "version") > Some(VERSION);
        (!is_newer).then(|| serde_json::from_slice(body).unwrap_or_default())
    }

    /// Returns the list after a sweep that started `at` then: with the stacks that it has left, and without those that it has
    /// deleted. Its selection names every stack of the prefix, so the others are gone.
    pub fn after(&self, at: Instant, select: &Select, selection: &Selection, groups: &[Group]) -> Failures {
        let chosen = selection.chosen.iter().map(|one| (&one.stack, &one.region));
        let listed: Vec<_> = chosen.chain(selection.excluded.iter().map(|one| (&one.stack, &one.region))).collect();
        let mut stacks = self.stacks.clone();
        stacks.retain(|known| listed.contains(&(&known.stack, &known.region)));
        for row in groups.iter().flat_map(|group| &group.stacks).filter(|row| row.is_gone() || has_failed(row)) {
            let earlier = self.for_stack(&row.stack, &row.region).and_then(|known| known.trimmed.clone());
            stacks.retain(|known| (&known.stack, &known.region) != (&row.stack, &row.region));
            if !row.is_gone() || was_in_vain(row) {
                let deleted = row.result.as_ref().and_then(|result| result.counts).map_or(0, |counts| counts.deleted);
                let before = selection.chosen.get(row.n).map_or(0, |chosen| chosen.forecast.resources);
                let trimmed = (deleted > 0).then(|| Trimmed { tags: digest(select), resources: before.saturating_sub(deleted) });
                stacks.push(Failure { stack: row.stack.clone(), region: row.region.clone(), at, trimmed: trimmed.or(earlier) });
            }
        }
        let mut called = self.called.clone();
        called.extend(selection.stuck.iter().map(StuckLeftover::stack_ref));
        if stacks == self.stacks && called == self.called { self.clone() } else { Failures { version: VERSION, stacks, called } }
    }

    /// When a sweep last left the stack.
    pub fn last(&self, tree: &Tree) -> Option<Instant> {
        self.for_stack(&tree.stack, &tree.region).map(|failure| failure.at)
    }

    /// Whether a sweep with the same tags has deleted a part of the stack, and no deployment has brought that back.
    pub fn has_trimmed(&self, tree: &Tree, select: &Select) -> bool {
        let trimmed = self.for_stack(&tree.stack, &tree.region).and_then(|failure| failure.trimmed.as_ref());
        let found = trimmed.zip(tree.facts.as_ref().ok());
        found.is_some_and(|(trimmed, facts)| trimmed.tags == digest(select) && facts.resources <= trimmed.resources)
    }

    fn for_stack(&self, stack: &str, region: &str) -> Option<&Failure> {
        self.stacks.iter().find(|failure| failure.stack == stack && failure.region == region)
    }
}

/// Says whether the stack stays although no one has decided that. A blocked stack counts, because it would take the place of a
/// healthy one together with the stack that it waits for.
fn has_failed(row: &GroupRow) -> bool {
    row.status == Status::Blocked || row.stays() && !row.is_spared()
}

/// Says whether the stack's run for leftovers has deleted none. They have all stayed because of marks, neighbours or AWS, and may
/// do so every night.
pub(super) fn was_in_vain(row: &GroupRow) -> bool {
    let leftovers_result = row.result.as_ref().filter(|result| result.result == RunResult::LeftoversDeleted);
    leftovers_result.is_some_and(|result| result.counts.is_none_or(|counts| counts.deleted == 0))
}

/// Returns a digest of the conditions on tags, and of no other part of `select`.
fn digest(select: &Select) -> String {
    text::digest(json!([select.tags, select.due_tag, select.lifetime_tag]).to_string().as_bytes())
}
