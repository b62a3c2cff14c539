//! Checks that a state has the policies of its template. `cdkd import` can drop `Retain`, and only a deployment writes it again.

use std::collections::BTreeSet;

use ebb_model::cdkd::history::{PastRun, StateNow};
use ebb_model::id::nesting;
use ebb_model::{Result, StackKey, root_of};

use super::Saver;
use crate::cdkd::stack_history::Events;
use crate::cdkd::state_file;
use crate::{listed_under, lock};

impl Saver<'_> {
    /// Says why one of these `stacks` in the tree of `key`, or a stack around it, may not be as a deployment has left it. `None`
    /// if all are.
    pub(super) async fn why_not_deployed(self, key: &StackKey, stacks: &BTreeSet<String>) -> Result<Option<String>> {
        let mut all = BTreeSet::new();
        for stack in stacks {
            all.extend(nesting::stacks_around(stack).chain([stack.as_str()]));
        }
        // cdkd writes the events of nested stacks into the file of the outermost one.
        let root = key.sibling(root_of(&key.stack));
        let events = Events::read(self.bucket, &root, StateNow::MayExist).await?;
        for stack in all {
            if lock::is_held(self.bucket, self.clock, &key.sibling(stack)).await? {
                return Ok(Some(format!("a deployment or a teardown has the lock of {stack}. Try again when that has ended")));
            }
            if let Some((parent, logical_id)) = nesting::split_nested(stack) {
                let state = state_file::read_written(self.bucket, &key.sibling(parent)).await?;
                if !state.is_some_and(|state| state.contains(logical_id)) {
                    return Ok(Some(format!("{stack} is a leftover, because {parent} does not record it")));
                }
            }
            if !self.is_deployed_by(&key.sibling(stack), &events.runs).await? {
                let gap = events.gaps.0.first().map(|gap| format!(" ({gap})")).unwrap_or_default();
                return Ok(Some(format!(
                    "no deployment has succeeded since the state of {stack} was last written{gap}. An import can drop the \
                     DeletionPolicy Retain, so deploy {} first",
                    root.stack
                )));
            }
        }
        Ok(None)
    }

    /// Says whether one of these runs has deployed the stack successfully since its state was last written. `false` without a
    /// state.
    async fn is_deployed_by(self, key: &StackKey, runs: &[PastRun]) -> Result<bool> {
        let Some(state) = state_file::read_written(self.bucket, key).await? else { return Ok(false) };
        // Unlike `deployed_at`, this also dates the write of a teardown that has deleted a part.
        let listed = listed_under(self.bucket, &key.state()).await?;
        let Some(object) = listed.iter().find(|object| object.key == key.state()) else { return Ok(false) };
        Ok(runs.iter().any(|run| run.has_deployed_since(object.written_at, state.last_modified())))
    }
}
