//! What the simulation checks of retained resources: which of them a run may change, and what they keep.

use std::time::Duration;

use ebb_engine::RunRecord;

use super::Truth;
use crate::sim::aws::Call;
use crate::sim::invariants::Invariant;
use crate::sim::kinds;
use crate::sim::request::Asked;
use crate::sim::shapes::Row;
use crate::sim::world::{RunName, Sim};

impl Truth {
    /// Someone else than Ebb has written the states, which then have the policies of the template again.
    pub fn states_replaced(&self, sim: &Sim) {
        let mut facts = self.facts();
        facts.retained_in_state.clear();
        facts.replaced_at = sim.now();
    }

    /// A run has begun to change things. From now on, later runs retain what its request names.
    pub(super) fn takes_effect(&self, sim: &Sim, run: &RunName, asked: &Asked) {
        let named = sim.scenario.shape.rows().iter().filter(|row| asked.retains(&row.id)).map(|row| row.id.clone());
        let named: Vec<String> = named.collect();
        let mut facts = self.facts();
        // An older run may have written its policies into states that are replaced by now. Its clock may be ahead.
        if !facts.replaced_at.is_set() || run.timestamp > facts.replaced_at + Duration::from_mins(10) {
            facts.retained_in_state.extend(named.iter().cloned());
        }
        facts.ever_retained.extend(named);
    }

    /// A mutating call of `run` starts.
    pub(super) fn check_retained(&self, sim: &Sim, run: &RunName, id: &str, call: Call) {
        let asked = Asked::by(sim, run);
        self.takes_effect(sim, run, &asked);
        let rows = sim.scenario.shape.rows();
        let Some(row) = rows.iter().find(|row| row.id == id) else { return };
        sim.check(Invariant::Retained, !self.is_retained(row, &asked), || {
            format!("{call:?} {id}, which is retained: {}", asked.0)
        });
        self.check_whole(sim, &asked, id, call);
        if kinds::is_credential(&row.resource_type) {
            let uses = |by: &&Row| by.stack == row.stack && !by.is_custom && by.needs.contains(&row.id);
            let user = rows.iter().filter(uses).find(|by| self.is_retained(by, &asked) && sim.aws.exists(&by.id, sim.now()));
            sim.check(Invariant::Retained, user.is_none(), || {
                format!("{call:?} {id}, which a retained resource needs: {user:?}")
            });
        }
    }

    /// A run has ended as `Deleted`. If no request and no key keeps anything, `deleteRetained` has left nothing.
    pub(super) fn check_released(&self, sim: &Sim, record: &RunRecord) {
        let run = RunName { owner: record.run.owner.clone(), timestamp: record.run.timestamp };
        let asked = Asked::by(sim, &run);
        self.takes_effect(sim, &run, &asked);
        let rows = sim.scenario.shape.rows();
        let may_keep =
            |row: &Row| kinds::is_credential(&row.resource_type) || ebb_catalog::is_account_setting(&row.resource_type);
        let any_named = sim.executions.all().iter().any(|execution| execution.input.get("retainResources").is_some());
        if !asked.has("deleteRetained") || any_named || rows.iter().any(may_keep) {
            return;
        }
        let is_left = |row: &&Row| row.by_policy && record.resources.contains_key(&row.id) && sim.aws.exists(&row.id, sim.now());
        let for_others = sim.scenario.shape.promises.kept_for_others();
        let left: Vec<&str> =
            rows.iter().filter(is_left).map(|row| row.id.as_str()).filter(|id| !for_others.contains(id)).collect();
        sim.check(Invariant::Retained, left.is_empty(), || format!("deleteRetained has left {left:?}"));
    }

    pub(super) fn is_retained(&self, row: &Row, asked: &Asked) -> bool {
        let facts = self.facts();
        let is_released = asked.has("deleteRetained") && !facts.ever_retained.contains(&row.id);
        asked.retains(&row.id) || facts.retained_in_state.contains(&row.id) || row.by_policy && !is_released
    }
}

/// A run has retained `id` with this message. If Ebb cannot read the other stacks' histories in time, it retains its keys
/// (`docs/rules/teardowns.md`). So a key may stay from now on, but only if the bucket has really been slow.
pub(super) fn allow_doubt_after_delay(sim: &Sim, id: &str, message: &str) {
    let is_doubt = message.contains("could not read the histories of the other stacks within");
    if is_doubt
        && sim.log.notes().faults.contains_key("bucket slow")
        && let Some(resource) = sim.aws.resources().get_mut(id)
    {
        resource.row.retained |= kinds::is_key(&resource.row.resource_type);
    }
}
