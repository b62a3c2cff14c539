//! Looks once more for what people have said since the run began, right before a call that can delete data.
//!
//! For example, the delete of a distribution takes 20 minutes, and the table behind it comes last. Someone keeps the stack in that
//! time. The table stays in the stack, and the next deployment makes the rest again.

use ebb_engine::Node;
use ebb_model::cdkd::keys::kept_folder;
use ebb_model::{Bucket, Clock, Code, DeleteError, Refusal, Result, Row, Run, StackKey};
use ebb_store::keeps::check_kept_among;
use ebb_store::marks::retained::is_saved_meanwhile;
use ebb_store::{keys_under, previews};

/// Returns the error with which the delete of `row` in `stack` fails, or `None` if no one has objected.
pub(crate) async fn find(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    run: &Run,
    stack: &str,
    row: &Row,
) -> Result<Option<DeleteError>> {
    let node = Node::new(stack, row.clone());
    let to_stack = async { if can_delete_data(row) { against_stack(bucket, clock, run).await } else { Ok(None) } };
    let (is_saved, to_stack) = tokio::try_join!(is_saved_meanwhile(bucket, run, &node), to_stack)?;
    if is_saved {
        let why = "someone has saved its data since this teardown began. Start the teardown again, which then retains the data";
        return Ok(Some(DeleteError::fatal(Code::RetainedByRequest, why)));
    }
    Ok(to_stack.map(|why| DeleteError::fatal(Code::Objected, why)))
}

/// Says whether the resource is data, lies in a store as the user of a pool does, or has a handler that could empty a store.
fn can_delete_data(row: &Row) -> bool {
    let name = &row.resource_type;
    ebb_catalog::parts::is_store(name) || ebb_catalog::parts::item_in(name).is_some() || ebb_catalog::is_custom_resource(name)
}

/// Returns why the run's stack is wanted again. In the workflow's run, that also holds if another stack of the preview is kept.
async fn against_stack(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run) -> Result<Option<String>> {
    let folder = kept_folder(&run.prefix);
    let (keeps, record) = tokio::join!(keys_under(bucket, &folder), previews::record_for(bucket, run));
    let (keeps, record) = (keeps?, record?);
    if let Some(why) = record.as_ref().and_then(|record| record.objection(clock.now())) {
        return Ok(Some(why));
    }
    let of_preview =
        record.iter().flat_map(|record| &record.stacks).map(|one| StackKey::new(&run.prefix, &one.stack, &one.region));
    for key in [run.key()].into_iter().chain(of_preview) {
        match check_kept_among(&keeps, bucket, clock, &key).await {
            Err(refusal) if refusal.is(Refusal::Kept) => return Ok(Some(format!("someone has kept {} meanwhile", key.stack))),
            checked => checked?,
        }
    }
    Ok(None)
}
