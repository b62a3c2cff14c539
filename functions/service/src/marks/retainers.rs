//! Reads which data of a teardown other stacks have retained. [`Retainers`] decides, and its module has an example.

use ebb_engine::Node;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::neighbours::NeighbourVerdict;
use ebb_engine::retention::causes::retained_elsewhere::{Retainers, data_to_judge, emptied_to_judge};
use ebb_engine::same::Known;
use ebb_model::{RequestOption, Result, Run, RunResult, text};
use ebb_store::marks::retained;
use ebb_store::{marks, try_at_once};

use crate::neighbours::Neighbourhood;

/// Adds to `verdict` the data that other stacks have retained, and the handlers that could empty it. The record of a retention
/// moves from a state to a list, and then to a mark. Ebb reads them in that order, so it misses none that moves meanwhile.
pub(crate) async fn add(at: Neighbourhood<'_>, nodes: &[Node], verdict: &mut NeighbourVerdict) -> Result<()> {
    let Neighbourhood { bucket, run, guardrails, .. } = at;
    let emptied = emptied_to_judge(run, nodes);
    let mut data = data_to_judge(run, nodes);
    data.extend(emptied.iter().map(|one| &one.store));
    if data.is_empty() {
        return Ok(());
    }
    let mut lists = Vec::new();
    let mut unread = Vec::new();
    match at.index.leftovers.with_unreadable(bucket).await {
        Ok(all) => {
            for (key, list) in all {
                match list {
                    Some(list) => lists.push((key, list)),
                    None if key != run.key() => unread.push(text::display(&key.leftovers())),
                    None => {}
                }
            }
        }
        Err(denied) if denied.run_result == RunResult::AccessDenied => unread.push("the lists of leftovers".to_owned()),
        Err(error) => return Err(error),
    }
    let listed = retained::ListedMarks::read(bucket).await?;
    let reads = data.iter().map(|node| async {
        let path = MarkPaths::in_run(run).resource(node);
        if listed.may_have(&path) { marks::holders(bucket, &path).await } else { Ok(Vec::new()) }
    });
    let marked = try_at_once(Vec::from_iter(reads)).await?;
    let retainers = Retainers { run, guardrails, lists: &lists };
    for (node, holders) in data.iter().zip(marked) {
        let is_own = emptied.iter().all(|one| one.store.id != node.id);
        let is_in_doubt = !unread.is_empty() && is_own && !run.confirms_id(node.resource_id());
        let data = Known::from_row(&node.row, &run.region);
        if retainers.is_retained_by_another(&data, &holders) {
            verdict.retained_before.insert(node.id.clone());
        }
        let known = retainers.why_it_stays(&data, &holders);
        let Some(why) = known.or(is_in_doubt.then(|| why_unread(run, &unread))) else { continue };
        let Some(outside) = emptied.iter().find(|one| one.store.id == node.id) else {
            verdict.retained.insert(node.id.clone(), why);
            continue;
        };
        let name = text::brief(node.row.physical_id.as_deref().unwrap_or_default(), 150);
        for handler in &outside.handlers {
            verdict.retained.insert(handler.id.clone(), format!("its handler could empty {name}: {why}"));
        }
    }
    Ok(())
}

/// Tells a person why data stays while Ebb cannot read these lists of leftovers.
pub(crate) fn why_unread(run: &Run, lists: &[String]) -> String {
    let offer = run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, Ebb deletes it");
    format!("another stack may have retained it, because Ebb cannot read {}{offer}", text::first(lists, 2, ", "))
}
