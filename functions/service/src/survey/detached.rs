//! A retained nested stack that has [moved](ebb_model::cdkd::state::detached) is still what its parent has retained. So it needs the
//! same options as before the move, and the keeps, guardrails and choices under its earlier name still count.
//!
//! For example, a deployment removes the nested stack `Db` of `Shop-pr-4`, and cdkd moves it to `Shop-pr-4-Db-retained-1a2b3c4d5e6f`.
//! That name fits the pattern `Shop-pr-4*`, but a sweep deletes the stack only with `deleteRetained`, and not while `Shop-pr-4` is kept.

use std::collections::BTreeMap;

use ebb_engine::keeps::where_keep_is;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::{Guardrails, Node, RunRecord, Status};
use ebb_model::cause::refusal::Choice;
use ebb_model::cdkd::history::PastRun;
use ebb_model::id::nesting;
use ebb_model::{ErrorDetail, Instant, Refusal, RequestOption, Result, Run, StackKey, StateDoc, text};
use ebb_store::cdkd::stack_history::Events;
use ebb_store::cdkd::state_file::StateFile;
use ebb_store::marks::retained::{ListedMarks, Unwritten};
use ebb_store::record::reconcile::Files;
use ebb_store::saving::is_saved_stack;
use ebb_store::{leftovers, marks};

use crate::neighbours::{Inside, Neighbourhood};

/// Returns the key that the run's stack had as a nested stack, or `None` if it has not moved.
pub(crate) fn earlier_key(run: &Run, state: &StateDoc) -> Option<StackKey> {
    Some(run.key().sibling(&state.detached_from()?.stack_name))
}

/// Refuses a stack that has moved from `earlier` if something protects it under that name, or if the request does not ask for a
/// retained or saved stack. No sweep has `allowNestedChild`, so none deletes a saved one.
pub(super) async fn check(at: Neighbourhood<'_>, guardrails: &Guardrails, earlier: &StackKey) -> Result<()> {
    let Neighbourhood { bucket, clock, run, .. } = at;
    let as_nested = Run { stack: earlier.stack.clone(), ..run.clone() };
    if let Err(mut refusal) = leftovers::check_stack(bucket, clock, &as_nested, guardrails).await {
        // The refusal names the kept parent. A release of the run's own stack would do nothing.
        if refusal.is(Refusal::Kept) && refusal.detail != ErrorDetail::MisnamedKeep {
            let object = earlier.sibling(nesting::root_of(&earlier.stack)).kept();
            for words in refusal.gist.iter_mut().chain([&mut refusal.message]) {
                words.push_str(&text::display(&format!(". {}", where_keep_is(&object))));
            }
            refusal.detail = ErrorDetail::MisnamedKeep;
        }
        return Err(refusal);
    }
    guardrails.check_options(&earlier.stack, &run.options)?;
    if run.options.allow_nested_child {
        return Ok(());
    }
    let earlier_name = text::brief(&earlier.stack, 255);
    let why = if is_saved_stack(bucket, earlier).await? {
        format!("this was the nested stack {earlier_name}, which someone has saved")
    } else if run.options.delete_retained {
        return Ok(());
    } else {
        format!("this was the nested stack {earlier_name}, which its parent has retained")
    };
    let by_name = Choice::new("To tear it down nevertheless", RequestOption::AllowNestedChild.field(), true);
    Err(Refusal::RetainedStack.because(why).or_choose(by_name))
}

/// Returns the entries in the marks that the `nodes` had before their states moved, each under the path of today's mark. Only a nested
/// stack or a custom resource has a mark under the name of its stack.
pub(super) async fn earlier_marks(
    at: Neighbourhood<'_>,
    files: &BTreeMap<String, StateFile>,
    nodes: &[Node],
    listed: &ListedMarks,
) -> Result<Unwritten> {
    let paths = MarkPaths::in_run(at.run);
    let mut entries = Unwritten::new();
    for (stack, file) in files {
        let Some(from) = file.doc.detached_from() else { continue };
        for node in nodes.iter().filter(|node| node.stack == *stack) {
            let path = paths.by_id(&node.id);
            let earlier = paths.by_id(&format!("{}/{}", from.stack_name, node.row.logical_id));
            if path == paths.resource(node) && listed.may_have(&earlier) {
                entries.insert(path, marks::holders(at.bucket, &earlier).await?);
            }
        }
    }
    Ok(entries)
}

/// Reads the events of the deployments that have made a moved stack, which are under its earlier parent. Only they show whether someone
/// has imported its data. Returns `None` for a stack that has not moved, or whose `own` events have a deployment since.
pub(crate) async fn events_before_move(at: Neighbourhood<'_>, files: &Files, own: &Events) -> Result<Option<Events>> {
    let Some(file) = files.all().find(|file| file.key.stack == at.run.stack) else { return Ok(None) };
    let Some(earlier) = earlier_key(at.run, &file.doc) else { return Ok(None) };
    if own.runs.iter().any(PastRun::is_deployment) {
        return Ok(None);
    }
    let parent = earlier.sibling(nesting::root_of(&earlier.stack));
    Ok(Some(Events::until(at.bucket, &parent, file.deployed_at.unwrap_or(Instant::MAX)).await?))
}

/// Adds to the reason of each retained nested stack the name under which a person finds it after the teardown. `inside` has the
/// states of these stacks.
pub(crate) fn note_new_names(record: &mut RunRecord, inside: &Inside) {
    for (stack, state) in inside.iter().filter(|(_, state)| !state.may_export()) {
        let Some((parent, logical_id)) = nesting::split_nested(stack) else { continue };
        if let Some(name) = state.detached_name(&record.run.key().sibling(stack))
            && let Some(row) = record.resources.get_mut(&format!("{parent}/{logical_id}"))
            && row.status == Status::Retained
            && let Some(why) = &mut row.message
        {
            why.push_str(&text::display(&format!(". Its state moves to the stack {name}")));
        }
    }
}
