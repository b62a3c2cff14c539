//! A *choice* is an entry of a mark which says that a person wants the resource to stay: `retainResources` or `ebb save` has named it,
//! or someone has dismissed it. For a data store or a key, it binds every later run until `confirmResources` names the resource.
//!
//! For example, someone saves the bucket of a preview, and the pull request is reopened. cdkd takes the bucket over, with the policy
//! `Delete`. The next teardown still retains it.

use ebb_catalog::parts::is_store;
use ebb_model::id::nesting;
use ebb_model::{RequestOption, ResourceId, Row, Run, Scope, text};

use crate::graph::Reasons;
use crate::marks::holder::{Chosen, Meaning};
use crate::needs::EmptiedElsewhere;
use crate::stored::mark::{Holder, HolderKind, Mark};
use crate::stored::record::foreseen::Offer;
use crate::{Fate, Graph, Node, Retention, RunRecord, Status};

/// Says whether the entry `holder` is a choice that retains the resource `row`, whatever its policy says.
pub(super) fn binds(holder: &Holder, run: &Run, row: &Row) -> bool {
    let is_data = row.is_data_for_choices();
    match holder.meaning() {
        // A request is also the way past a role or a subnet that cannot be deleted. The stack's next deployment decides about those again.
        Meaning::Choice(Chosen::Named | Chosen::WhileDeployed | Chosen::WithItsStack) => {
            (is_data || !holder.is_of_stack(run)) && is_about(holder, row, &run.region)
        }
        Meaning::Choice(Chosen::Dismissed) => is_data && holder.may_be(row, &run.region),
        // A mark that cannot be read may be that of a request.
        Meaning::UnreadMark => true,
        Meaning::NeededByData | Meaning::NeededToWork | Meaning::RetainedData | Meaning::RetainedLogs | Meaning::UnreadStack => {
            false
        }
    }
}

/// Says whether the choice `holder` applies to `row`. A nested stack has no identity in AWS, and the record of data may show
/// none. For these, it is enough that the choice is in their mark and may mean them.
fn is_about(holder: &Holder, row: &Row, region: &str) -> bool {
    if row.is_data_for_choices() { holder.may_be(row, region) } else { holder.is(row, region) }
}

/// Tells a person which choice retains the resource: an earlier saving, or that of another stack.
pub(super) fn describe(holder: &Holder, path: &str, run: &Run) -> String {
    let why = holder.reason(path, run);
    match ResourceId::parse(&holder.id) {
        Some(ResourceId { stack, .. }) if holder.kind == HolderKind::Request => {
            format!("an earlier saving in {}: {why}", text::brief(stack, 200))
        }
        Some(_) => format!("an earlier saving: {why}"),
        None => format!("another stack: {why}"),
    }
}

/// Returns the sentence that follows the text of [`describe`], and tells how to delete the resource after all.
pub(crate) fn way_out(run: &Run, row: &Row) -> &'static str {
    let sentence = if !Fate::recorded(row).is_retained() && ebb_catalog::is_custom_resource(&row.resource_type) {
        ". With confirmResources, a teardown calls the handler all the same"
    } else if !Fate::recorded(row).is_retained() {
        ". With confirmResources, a teardown deletes it"
    } else if run.allows(RequestOption::DeleteRetained) && (is_store(&row.resource_type) || !row.retained_by_request) {
        ". With confirmResources, deleteRetained and deleteData, a teardown deletes it"
    } else {
        ". Its DeletionPolicy retains it, too"
    };
    run.offer(RequestOption::ConfirmResources.field(), sentence)
}

/// Notes in a plan the choices that a printed command may end. A confirmation also overrides what needs the resource, so that
/// command names nothing that `is_needed`, and no key: Ebb has not asked AWS what a retained key encrypts.
pub fn offer_confirmations(record: &mut RunRecord, graph: &Graph, is_needed: impl Fn(&str) -> bool) {
    for Node { id, row, fate, .. } in graph.nodes() {
        let is_chosen =
            matches!(fate, Fate::Retain(Retention::Marked(_))) && (row.has_data() || row.is_nested_stack()) && !is_needed(id);
        if !is_chosen {
            continue;
        }
        let Some(resource) = record.resources.get_mut(id) else { continue };
        if !Fate::recorded(row).is_retained() {
            resource.foreseen.offer = Some(Offer::Confirm);
        } else if record.run.allows(RequestOption::DeleteRetained) {
            resource.foreseen.offer = Some(Offer::ConfirmRetained);
        }
    }
}

/// Returns the handlers that would empty one of the `chosen` stores, each with the reason of its store. A handler that
/// `confirmResources` names is not among them.
pub fn handlers_of(run: &Run, emptied: &[EmptiedElsewhere<'_>], chosen: &Reasons) -> Reasons {
    let mut spared = Reasons::new();
    for one in emptied {
        let Some(why) = chosen.get(&one.store.id) else { continue };
        for handler in one.handlers.iter().filter(|handler| !run.confirms_id(handler.resource_id())) {
            spared.insert(handler.id.clone(), why.clone());
        }
    }
    spared
}

/// Notes in `mark` that the run retains the resource by request, unless the run only follows a choice that the mark has.
pub fn note_request(mark: &mut Mark, run: &Run, node: &Node) {
    let is_known = |holder: &Holder| match holder.kind {
        HolderKind::Request => is_about(holder, &node.row, &run.region),
        _ => binds(holder, run, &node.row),
    };
    if run.retains(node.resource_id()) || !mark.holders.iter().any(is_known) {
        // This entry takes the place of the one that the run's check has written.
        mark.holders.retain(|holder| !(holder.is_saved_while_deployed() && holder.is_of_stack(run) && is_known(holder)));
        mark.add(&Holder::request(run, node));
    }
}

/// Says whether `holder`, an entry of the mark of `node`, ends now that the run has deleted `node`.
pub fn ends_with_delete(holder: &Holder, record: &RunRecord, node: &Node) -> bool {
    if !holder.kind.is_choice() {
        return holder.ends_with_marked(&node.row.resource_type);
    }
    let is_name_free = record.resources.get(&node.id).is_some_and(|row| !row.delete.already);
    is_about(holder, &node.row, &record.run.region) || is_name_free && holder.has_name_of(&node.row, &record.run.region)
}

/// Returns the ID that the run's stack has in its parent, if it is a nested stack and the run has left nothing in it. A person
/// has then named that very stack, so a choice about it ends.
pub fn ended_nested_stack(record: &RunRecord) -> Option<String> {
    let (parent, logical_id) = nesting::split_nested(&record.run.stack)?;
    let is_empty = record.resources.values().all(|row| row.status == Status::Deleted || row.is_retained());
    let is_teardown = record.takes_effect() && record.run.scope() == Scope::Stack;
    (is_empty && is_teardown).then(|| format!("{parent}/{logical_id}"))
}
