//! Warns when `confirmResources` overrides the marks of a resource. The plan and the report then name what those marks say, so
//! that no one deletes a key without seeing which data still needs it, or a table without seeing that a colleague has saved it.

use std::collections::BTreeSet;

use ebb_model::cause::warning::Caution;
use ebb_model::request::label;
use ebb_model::text;

use super::in_teardown::is_needed_by_copies;
use super::{Marked, OwnHolders};
use crate::marks::holder::Gone;
use crate::needs::why_copy_stays;
use crate::stored::mark::{Holder, HolderKind};
use crate::stored::record::foreseen::Effect;
use crate::{Graph, Node, ResourceRecord, RunRecord};

/// A warning names at most this many needs.
const NAMED: usize = 4;

/// Notes that the request overrides the choices for which the resources `ids` would stay, and warns if no plan has shown that.
/// The note is an effect, so it also refuses a teardown whose plan is older than the choice.
pub fn note_overridden_choices(record: &mut RunRecord, ids: &BTreeSet<String>) {
    let mut names = Vec::new();
    let mut confirmed = None;
    for id in ids {
        let Some(row) = record.resources.get_mut(id) else { continue };
        row.foreseen.effects.insert(Effect::OverridesChoice);
        if row.would_be_deleted() {
            names.push(label::resource(&record.run.stack, id, row.construct_path.as_deref()));
            confirmed = row.confirmation_of_choice();
        }
    }
    // Only a plan shows effects.
    if let Some(confirmed) = confirmed
        && !record.run.dry_run
        && record.run.plan.is_none()
    {
        let warning = format!("the request overrides the saving or dismissal of {}", text::first(&names, NAMED, ", "));
        record.warn_of_loss(confirmed, &warning);
    }
}

/// Warns of the needs among `holders`, the entries of all marks of a confirmed `node`, unless the run itself ends them.
pub fn warn_of_overridden(record: &mut RunRecord, graph: &Graph, node: &Node, holders: &[Holder], gone: &Gone) {
    let run = &record.run;
    let own = OwnHolders::among(graph.nodes(), &run.region);
    let ends_need = |dependent: &Node| {
        let leaves_copy = is_needed_by_copies(node) && why_copy_stays(run, dependent).is_some();
        record.resources.get(&dependent.id).is_some_and(ResourceRecord::would_be_deleted) && !leaves_copy
    };
    let mut needs = Marked { is_confirmed: false, ..Marked::from_node(run, node) }.needs(holders, gone);
    needs.retain(|holder| !holder.is_unread() && !own.find(holder).is_some_and(|n| ends_need(&graph.nodes()[n])));
    if needs.is_empty() {
        return;
    }
    let is_of_data = needs.iter().any(|holder| holder.kind != HolderKind::Dependent);
    let reasons: BTreeSet<String> = needs.iter().map(|holder| text::brief(&holder.why, 160)).collect();
    let reasons = text::first(&reasons.into_iter().collect::<Vec<_>>(), NAMED, "; ");
    let path = record.resources.get(&node.id).and_then(|row| row.construct_path.as_deref());
    let name = label::resource(&run.stack, &node.id, path);
    // Another rule can still retain it, so this does not promise its delete.
    let warning = format!("confirmResources overrides the need for {name}: {reasons}");
    match record.confirmation(node) {
        Some(confirmed) if is_of_data => record.warn_of_loss(confirmed, &warning),
        _ => record.warn(Caution::OtherStack, &warning),
    }
}
