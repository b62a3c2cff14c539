//! Asks AWS for the snapshots and backups that outlive a resource. The check of that resource and the later checks of its key's mark
//! ask the same question.

use std::sync::Arc;

use ebb_engine::stored::mark::Holder;
use ebb_engine::stored::record::OtherCopies;
use ebb_engine::{Node, Task, TaskMode, TaskOutcome, TaskResult};
use ebb_model::{Code, DeleteError, ErrorKind, Preflight, Row};
use ebb_providers::with_fence;

use crate::fence::ReadOnly;
use crate::holders::Holders;

impl Holders<'_> {
    /// Completes the `result` of a check, if the resource of `row` is gone or nothing stops its delete.
    pub(crate) async fn add_other_copies(&self, result: TaskResult, task: &Task, stack: &str, row: &Row) -> TaskResult {
        let is_ending = match result.outcome {
            TaskOutcome::Checked(Preflight::Clear) => task.mode == TaskMode::Check || result.already,
            TaskOutcome::Checked(Preflight::Refuses { reason, .. }) => reason == Code::RecordGone,
            _ => false,
        };
        if !task.asks_for_copies || !is_ending {
            return result;
        }
        let holder = Holder::other_copies(self.ctx.run, &Node::new(stack, row.clone()), OtherCopies::Unknown);
        match self.other_copies(&holder).await {
            Ok(other_copies) => TaskResult { other_copies, ..result },
            Err(DeleteError { reason, .. }) if task.mode == TaskMode::Check => {
                TaskResult { other_copies: Some(OtherCopies::Unknown), list_error: Some(reason), ..result }
            }
            Err(DeleteError { reason, .. }) => {
                let unknown = Preflight::Unknown { reason, message: "AWS did not list its snapshots and backups".to_owned() };
                TaskResult { outcome: TaskOutcome::Checked(unknown), ..result }
            }
        }
    }

    /// `None` if AWS says that there are none. It is an error only if another try can help: a role that lacks a right must not stop
    /// the teardown.
    pub(crate) async fn other_copies(&self, holder: &Holder) -> Result<Option<OtherCopies>, DeleteError> {
        let source = holder.source();
        for region in holder.regions() {
            let Some((provider, resource)) = self.provider_of(holder, region, &source).await else {
                return Ok(Some(OtherCopies::Unknown));
            };
            match with_fence(Arc::new(ReadOnly), provider.has_lasting_copies(&resource, self.ctx)).await {
                Ok(false) => {}
                Ok(true) => return Ok(Some(OtherCopies::Exist)),
                Err(error) if error.is_final() || error.kind == ErrorKind::AlreadyGone => return Ok(Some(OtherCopies::Unknown)),
                Err(passing) => return Err(passing),
            }
        }
        Ok(None)
    }
}
