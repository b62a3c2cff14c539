//! Ends the savings of a restore. As with an [undo](super::undo), it needs no lock, and removes only the entries that it has read.

use std::collections::BTreeSet;

use ebb_engine::Node;
use ebb_engine::saving::Choices;
use ebb_model::{Result, Run};

use super::Saver;
use crate::cdkd::state_file;
use crate::{leftovers, try_at_once};

impl Saver<'_> {
    /// Ends what restores of this stack have saved of the data that its state records. If no deployment has succeeded since the
    /// state was last written, it changes nothing, and returns why.
    pub async fn end_restore(self, run: &Run) -> Result<Option<String>> {
        let key = run.key();
        let state = state_file::read_written(self.bucket, &key).await?;
        let mut data = Node::all(state.iter().map(|state| (run.stack.as_str(), state)));
        data.retain(|node| node.row.is_data_for_choices() && node.row.remnant.is_none());
        let marks = try_at_once(Vec::from_iter(data.iter().map(|node| self.holders_of(run, node)))).await?;
        let list = leftovers::read(self.bucket, &key).await?;
        let mut all = Vec::new();
        for (node, found) in data.iter().zip(marks) {
            all.extend(Choices::of_restore(run, node, found, &list));
        }
        if all.is_empty() {
            return Ok(None);
        }
        if let Some(why) = self.why_not_deployed(&key, &BTreeSet::from([run.stack.clone()])).await? {
            return Ok(Some(why));
        }
        self.free_items(run, &all).await?;
        self.end(run, &all).await?;
        Ok(None)
    }
}
