//! What a run says about the old copies of replaced resources.

use ebb_model::request::short_id;
use ebb_model::{RequestOption, Run, text};

use crate::Graph;

/// Names the old copies of which Ebb takes a final snapshot although the request has `skipFinalSnapshot`.
pub(super) fn snapshot_warnings(run: &Run, graph: &Graph) -> impl Iterator<Item = String> {
    let is_owed = |node: &&crate::Node| run.options.skip_final_snapshot && !run.skips_snapshot(&node.stack, &node.row);
    graph.nodes().iter().filter(is_owed).filter(|node| node.fate.is_deleted()).map(|node| {
        let id = short_id(&run.stack, &node.id);
        let offer = run.offer(RequestOption::ConfirmResources.field(), ": to skip it, also name it in confirmResources");
        text::display(&format!("{id} gets the final snapshot that its replacement promised{offer}"))
    })
}
