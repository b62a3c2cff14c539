//! A dry run with `goesWith` warns if a resource that stays needs something of those stacks. For example, `Api` retains a
//! database whose password is a secret of `Jobs`. Alone, the teardown of `Api` would mark the secret. But the members of a cycle
//! start together, so `Jobs` could delete it before the mark is written.

use ebb_core::base::text;
use ebb_core::stays::neighbours::Outside;
use ebb_core::{Graph, Node, Result, RunRecord, WarningKind, root_of};
use ebb_store::{Content, state_file};

use crate::neighbours::Neighbourhood;

pub(crate) async fn note(at: Neighbourhood<'_>, record: &mut RunRecord, graph: &Graph) -> Result<()> {
    if at.run.dry_run
        && !at.run.goes_with.is_empty()
        && let Some(warning) = first_need(at, record, graph).await?
    {
        record.warn(WarningKind::RetainedNeedsOther, &warning);
    }
    Ok(())
}

async fn first_need(at: Neighbourhood<'_>, record: &RunRecord, graph: &Graph) -> Result<Option<String>> {
    let Some(outside) = Outside::of(record, graph) else { return Ok(None) };
    for (prefix, state) in at.states().await?.states {
        let (stack, region) = (&state.listed.stack, state.listed.region.as_ref().unwrap_or(&at.run.region));
        let key = ebb_core::StackKey::new(&prefix, stack, region);
        let may_be_needed = matches!(&state.content, Content::Summary(entry) if outside.may_need(&entry.summary));
        if !may_be_needed || !at.run.goes_with(&key) {
            continue;
        }
        let Some(doc) = state_file::tree::read(at.bucket, &[key]).await?.remove(stack) else { continue };
        let nodes = Node::all([(stack.as_str(), &doc)]);
        // What that stack retains anyway is safe.
        if let Some((needed, _)) = outside.needed_in(&nodes, region).into_iter().find(|(node, _)| !node.fate.is_retained()) {
            let (own, other, needed) = (&at.run.stack, root_of(stack), text::brief(&needed.id, 255));
            return Ok(Some(format!(
                "what {own} retains needs {needed}, so the two cannot start together. Tear down {own} alone, with {other} in \
                 goesWith. A teardown of {other} after that retains it"
            )));
        }
    }
    Ok(None)
}
