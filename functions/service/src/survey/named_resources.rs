//! Checks that the stack has the resources that `retainResources` and `confirmResources` name. A misspelt ID that is ignored can
//! cost a database.

use std::collections::BTreeSet;

use ebb_engine::{Node, RunRecord, migrate};
use ebb_model::cdkd::state::Schemas;
use ebb_model::request::{label, short_id};
use ebb_model::text::nearest::nearest;
use ebb_model::{Bucket, RequestOption, ResourceId, Result, Run, RunError, RunResult, text};
use ebb_store::cdkd::state_file;
use ebb_store::cdkd::state_file::tree::is_invalid_state;
use ebb_store::resource_names::record_keys;

/// How many IDs an error names if none is similar.
const NAMED: usize = 8;
/// The length of the hash with which CDK ends a logical ID.
const HASH: usize = 8;

/// An ID of the request.
struct RequestedId<'a> {
    field: &'static str,
    stack: &'a str,
    logical_id: &'a str,
}

impl RequestedId<'_> {
    fn id(&self) -> String {
        format!("{}/{}", self.stack, self.logical_id)
    }
}

/// Refuses an ID that is neither among `nodes`, nor in a nested stack that stays, nor settled by an earlier run.
pub(crate) async fn check(bucket: &dyn Bucket, run: &Run, nodes: &[Node]) -> Result<()> {
    let mut unknown = Vec::new();
    for (field, ids) in [
        (RequestOption::RetainResources.field(), &run.retain_resources),
        (RequestOption::ConfirmResources.field(), &run.confirm_resources),
    ] {
        for ResourceId { stack, logical_id } in ids.iter().map(|id| ResourceId::in_stack(&run.stack, id)) {
            let named = RequestedId { field, stack, logical_id };
            let is_known = nodes.iter().any(|node| node.stack == stack && node.row.logical_id == logical_id);
            if !is_known && !is_in_unread_stack(bucket, run, nodes, &named).await? {
                unknown.push(named);
            }
        }
    }
    if unknown.is_empty() {
        return Ok(());
    }
    for key in record_keys(bucket, run).await? {
        let earlier = bucket.get(&key).await?.and_then(|object| migrate::run_record(&object.body).ok());
        if let Some(earlier) = earlier.filter(|earlier| is_of_same_resources(earlier, nodes)) {
            unknown.retain(|named| !has_settled(&earlier, named));
        }
        if unknown.is_empty() {
            break;
        }
    }
    unknown.first().map_or(Ok(()), |named| Err(not_found(named, run, nodes)))
}

/// Whether the ID is in a nested stack whose resources the run leaves alone: it is retained, or its state cannot be used.
async fn is_in_unread_stack(bucket: &dyn Bucket, run: &Run, nodes: &[Node], named: &RequestedId<'_>) -> Result<bool> {
    if nodes.iter().any(|node| node.stack == named.stack) || !nodes.iter().any(|node| node.encloses(named.stack)) {
        return Ok(false);
    }
    match state_file::read_accepting(bucket, &run.key().sibling(named.stack), Schemas::ALL).await {
        Ok(file) => Ok(file.is_some_and(|file| file.doc.contains(named.logical_id))),
        Err(run_error) if is_invalid_state(run_error.run_result) => Ok(true),
        Err(run_error) => Err(run_error),
    }
}

/// Whether the stack has got no resource since that run. If it has, the resource that an ID meant may have another ID now.
fn is_of_same_resources(earlier: &RunRecord, nodes: &[Node]) -> bool {
    let mut its_nodes = nodes.iter().filter(|node| earlier.stacks.contains_key(&node.stack));
    earlier.stacks.contains_key(&earlier.run.stack) && its_nodes.all(|node| earlier.resources.contains_key(&node.id))
}

/// Says whether an earlier teardown has settled the named resource. A run that has accepted the same ID counts, too, because the
/// record of the run that settled it may be old and deleted.
fn has_settled(earlier: &RunRecord, named: &RequestedId<'_>) -> bool {
    let (run, row) = (&earlier.run, earlier.resources.get(&named.id()));
    match row {
        Some(row) => !run.dry_run && row.status.is_settled(),
        None => {
            run.retains(ResourceId::new(named.stack, named.logical_id))
                || run.confirms_id(ResourceId::new(named.stack, named.logical_id))
        }
    }
}

/// Returns the error for an ID that the stack does not have, with a similar name or else with some that it has.
fn not_found(named: &RequestedId<'_>, run: &Run, nodes: &[Node]) -> RunError {
    let shown = |id: &str| text::brief(short_id(&run.stack, id), 200);
    let all = nodes.iter().map(|node| label::Named::new(&node.id, node.row.construct_path.as_deref()));
    let names = label::ShortNames::among(&run.stack, all);
    let name_of = |node: &Node| text::brief(&names.in_flag(&run.stack, short_id(&run.stack, &node.id)), 200);
    // CDK adds a hash to the name of a construct, which people leave out.
    let logical_ids: BTreeSet<&str> = nodes.iter().map(|node| node.row.logical_id.as_str()).collect();
    // `Subnet10` is another resource than `Subnet1`, with or without a hash.
    let is_meant = |id: &&str| {
        id.strip_prefix(named.logical_id)
            .is_some_and(|rest| rest.len() == HASH || !rest.starts_with(|c: char| c.is_ascii_digit()))
    };
    let begins = logical_ids.iter().copied().filter(is_meant);
    let near = begins.chain(nearest(named.logical_id, logical_ids.iter().copied())).next();
    let namesakes = nodes.iter().filter(|node| Some(node.row.logical_id.as_str()) == near);
    let short: Vec<String> = nodes.iter().map(|node| names.short_name(&run.stack, &node.id)).collect();
    let near_name = nearest(&shown(&named.id()), short.iter().map(String::as_str)).first().map(|name| text::display(name));
    let near_id = namesakes.min_by_key(|node| node.stack != named.stack).map(name_of);
    let hint = match near_name.or(near_id) {
        Some(name) => format!("did you mean {name}?"),
        None if nodes.is_empty() => "it has no resources".to_owned(),
        None => format!("it has {}", text::first(&Vec::from_iter(nodes.iter().map(name_of)), NAMED, ", ")),
    };
    let (field, id) = (named.field, shown(&named.id()));
    RunResult::InvalidRequest.because(format!("`{field}` names {id}, which is not a resource of the stack; {hint}"))
}
