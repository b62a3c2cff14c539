//! What follows for a teardown with `onlyLeftovers` from all states of the bucket, the stack's own included. No state refuses it:
//! what a state records or needs just stays.

use ebb_model::request::label::without_digits;
use ebb_model::request::short_id;
use ebb_model::{ResourceId, Run, text};

use super::verdict::Judge;
use super::{Need, Neighbour, NeighbourVerdict, Seen};
use crate::Node;
use crate::needs::between::{Consequence, How};
use crate::stored::record::Exports;

/// How many entries get a warning of their own.
const NAMED: usize = 12;

/// Decides which leftovers stay because a state records or needs them, and warns of those that one only names.
/// `needed` has every entry that stays, and `shared` those of them that a state records.
pub fn judge_leftovers(run: &Run, nodes: &[Node], seen: &[Seen]) -> NeighbourVerdict {
    let exports = Exports::default();
    let (judge, mut verdict) = (Judge::new(run, &exports, seen), NeighbourVerdict::default());
    for other in seen {
        for (id, row) in &other.overlap.shared {
            let name = judge.row_of(other, row);
            let why = if other.is_parsed { format!("{name} records it again") } else { format!("{name} may record it again") };
            verdict.needed.insert(id.clone(), Need::Retain(why));
            if other.is_parsed {
                verdict.shared.insert(id.clone(), Neighbour { name, is_certain: true });
                let latest = verdict.recorded_at.entry(id.clone()).or_default();
                *latest = other.deployed_at.unwrap_or_default().max(*latest);
            }
        }
    }
    for other in seen {
        for id in &other.overlap.orphans {
            verdict
                .needed
                .entry(id.clone())
                .or_insert_with(|| Need::Retain(format!("{} has it among its orphans", judge.name(other))));
        }
    }
    let answers = judge.answers(nodes);
    for found in &answers {
        let is_needed = match found.found.how {
            How::Watches => false,
            How::Policy => found.answer == Consequence::Retain,
            How::Property | How::DataKey | How::Notifications | How::Contents | How::StateKey => true,
        };
        if is_needed {
            let verb = if found.found.how == How::Policy { "grants access to" } else { "uses" };
            let why = format!("{} {verb} it", judge.row_of(found.other, &found.found.by));
            verdict.needed.entry(found.id.to_owned()).or_insert(Need::Retain(why));
        }
    }
    let is_retained =
        |id: &str| [id, without_digits(id)].iter().any(|id| run.retains(ResourceId::new(&run.stack, short_id(&run.stack, id))));
    let going = answers.iter().filter(|found| !verdict.needed.contains_key(found.id) && !is_retained(found.id));
    let only_named = going.take(NAMED).map(|found| {
        let (by, id) = (judge.row_of(found.other, &found.found.by), text::display(without_digits(found.id)));
        format!("{by} watches {id}, or has access to it. That does not stop its delete: to retain it, name it in retainResources")
    });
    verdict.warnings = only_named.collect();
    verdict.admitted = judge.admitted();
    verdict
}
