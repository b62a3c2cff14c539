//! Athena. AWS refuses to delete a workgroup with saved queries, notebooks or a history of queries. Only the recursive delete
//! removes the history, and Cloud Control does not pass that option to its handler.

use crate::prelude::*;

/// Says whether `deleteData` or the recorded `RecursiveDeleteOption` allows Ebb to delete the workgroup's contents.
fn may_empty(r: &Resource, cx: &Cx<'_>) -> bool {
    cx.run.options.delete_data || r.flag("RecursiveDeleteOption")
}

/// Deletes a workgroup with its contents. Returns `None`, which leaves it to Cloud Control, if Ebb may not empty it, it is
/// `primary`, the call is denied or the workgroup is missing.
pub(crate) async fn force(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    if !may_empty(r, cx) {
        return Ok(None);
    }
    let name = name_of(r, "workgroup/", cx)?;
    // AWS never deletes this one.
    if name == "primary" {
        return Ok(None);
    }
    cx.fence.check().await?;
    contents::forced(cx.aws.athena().delete_work_group().work_group(name).recursive_delete_option(true).send().await, cx)
}

/// Returns a data blocker if the workgroup has contents that are not the stack's, and Ebb may not delete them.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let Some(limit) = contents::limit(cx) else { return Ok(Vec::new()) };
    if may_empty(r, cx) {
        return Ok(Vec::new());
    }
    let blocker = |found| {
        FoundBlocker::data(found).explained(format!("the workgroup has {found}, and was not deployed with RecursiveDeleteOption"))
    };
    Ok(Vec::from_iter(foreign(r, limit, cx).await?.map(blocker)))
}

/// What the workgroup has in addition to the stack's own `limit` queries and statements.
async fn foreign(r: &Resource, limit: usize, cx: &Cx<'_>) -> Result<Option<&'static str>> {
    let (athena, name) = (cx.aws.athena(), name_of(r, "workgroup/", cx)?);
    if !athena.list_query_executions().work_group(name).send().await?.query_execution_ids().is_empty() {
        return Ok(Some("a history of queries"));
    }
    let queries = athena.list_named_queries().work_group(name).into_paginator().send().try_collect().await?;
    let statements = athena.list_prepared_statements().work_group(name).into_paginator().send().try_collect().await?;
    let queries = queries.iter().map(|page| page.named_query_ids().len());
    if queries.chain(statements.iter().map(|page| page.prepared_statements().len())).sum::<usize>() > limit {
        return Ok(Some("saved queries or prepared statements that do not belong to the stack"));
    }
    // Only a workgroup for Spark has notebooks.
    let engine = r.properties.get("WorkGroupConfiguration").and_then(|c| c["EngineVersion"]["SelectedEngineVersion"].as_str());
    if !engine.is_some_and(|engine| engine.contains("Spark")) {
        return Ok(None);
    }
    let notebooks = athena.list_notebook_metadata().work_group(name).send().await?;
    Ok((!notebooks.notebook_metadata_list().is_empty()).then_some("notebooks"))
}

#[cfg(test)]
mod tests;
