//! Takes from the output of a sweep what has become of the stacks of one preview.

use std::collections::BTreeSet;

use ebb_model::request::label::short_path;
use ebb_model::{Refusal, RunResult, StackRef, root_of, text};

use super::SweepOutput;
use crate::previews::progress::{Deleted, SweepEnd};

/// Says whether the stack `name` is one of the `stacks` of a preview. A nested stack that outlives one of them counts, too.
pub fn is_among(stacks: &BTreeSet<StackRef>, name: &str, region: &str) -> bool {
    stacks.iter().any(|own| root_of(&own.stack) == root_of(name) && own.region == region)
}

impl SweepOutput {
    pub fn end_for(&self, stacks: &BTreeSet<StackRef>) -> SweepEnd {
        let mut end = SweepEnd { is_stopped: self.result == RunResult::Interrupted, ..SweepEnd::default() };
        for report in self.stacks.iter().filter(|report| is_among(stacks, &report.stack, &report.region)) {
            let stack = StackRef { stack: report.stack.clone(), region: report.region.clone() };
            let data = if self.dry_run { &report.lost_data } else { &report.deleted_data };
            if !data.is_empty() && (!self.dry_run || report.is_done()) {
                let names = data.iter().map(|name| text::display(short_path(&stack.stack, name)));
                end.with_data.push(Deleted { stack: stack.clone(), data: names.collect() });
            }
            end.has_deleted |= !data.is_empty() || report.is_done() && !report.is_unchanged;
            if report.is_done() {
                end.done.insert(stack);
            } else {
                end.may_be_race |= matches!(report.refusal, Some(Refusal::PreviewInUse | Refusal::DeployedAgain))
                    || report.locked.as_ref().is_some_and(|locked| locked.teardown.is_some());
            }
        }
        end
    }
}
