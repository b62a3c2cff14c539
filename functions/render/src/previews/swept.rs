//! Takes from the output of a sweep what a person has to read about one of its previews.

use std::collections::BTreeSet;

use ebb_api::progress::waits::ChosenBySweep;
use ebb_engine::sweep::select::{ByItself, Excluded};
use ebb_engine::sweep::summary::for_preview::is_among;
use ebb_engine::sweep::summary::{StackReport, SweepOutput, WarningGroup};
use ebb_model::request::label::short_path;
use ebb_model::{Refusal, RunResult, StackRef, WarningKind, text};

use super::stack_in_words;
use crate::advice::sweep::Commands;
use crate::command::NextCommand;
use crate::view::said;

#[derive(Clone, Debug, Default)]
pub struct Swept {
    /// The sweep's result, if this preview has a part in its failure.
    pub(super) failure: Option<RunResult>,
    /// Whole sentences that say why stacks stay.
    pub(super) problems: Vec<String>,
    /// Whether a flag or a person could mend one of them.
    pub(super) has_way_out: bool,
    pub(super) commands: Vec<NextCommand>,
    /// The warnings about what stays in AWS although no state records it.
    pub not_deleted: Vec<String>,
    pub warnings: Vec<String>,
    pub reports: Vec<String>,
    /// For a stopped sweep: each stack with the data that its teardown was to delete.
    pub(super) endangered: Vec<String>,
    /// The stacks that a keep or a guardrail holds.
    pub(super) held: BTreeSet<StackRef>,
    /// Whether its stacks stay only because a stack of another preview imports from them or needs them.
    pub waits_for_preview: bool,
}

impl Swept {
    /// `stacks` are those of the preview.
    pub fn for_stacks(output: &SweepOutput, stacks: &BTreeSet<StackRef>, commands: Option<&Commands>) -> Swept {
        let is_own = |name: &str, region: &str| is_among(stacks, name, region);
        let mut swept = Swept::default();
        let mut has_part_in_failure = false;
        for stack in output.stacks.iter().filter(|stack| is_own(&stack.stack, &stack.region)) {
            swept.add_chosen(stack, commands);
            has_part_in_failure |= !stack.is_done() && !stack.is_spared();
        }
        for stack in output.excluded.iter().filter(|stack| is_own(&stack.stack, &stack.region)) {
            swept.add_excluded(stack, commands);
            has_part_in_failure |= stack.problem.is_some();
        }
        // Ebb has then refused the whole sweep, or it has crashed or was stopped.
        let is_general = output.exit_code != 0 && !matches!(output.result, RunResult::Partial | RunResult::DryRun);
        let unread =
            output.locations.iter().find(|location| location.error.is_some()).and_then(|location| location.message.as_ref());
        if is_general || unread.is_some() {
            swept.problems.push(said(unread.unwrap_or(&output.message)));
        }
        if output.exit_code != 0 && output.result != RunResult::DryRun && (has_part_in_failure || is_general || unread.is_some())
        {
            swept.failure = Some(output.result);
        }
        for group in &output.warning_groups {
            swept.add_warning(group, stacks);
        }
        swept
    }

    /// Notes the data that a stopped sweep has `planned` to delete of the preview's `stacks`. It has no output that would say more.
    pub fn note_stopped(&mut self, planned: &[ChosenBySweep], stacks: &BTreeSet<StackRef>) {
        for report in
            planned.iter().filter(|report| is_among(stacks, &report.stack, &report.region) && !report.lost_data.is_empty())
        {
            let names = Vec::from_iter(report.lost_data.iter().map(|name| short_path(&report.stack, name)));
            self.endangered.push(text::display(&format!("{} of {}", names.join(", "), report.stack)));
        }
    }

    /// Notes whether the preview's `stacks` only wait for one that `is_other_preview` takes. The reason of a wait names that stack.
    pub fn note_wait(&mut self, output: &SweepOutput, stacks: &BTreeSet<StackRef>, is_other_preview: impl Fn(&str) -> bool) {
        let excluded = Vec::from_iter(output.excluded.iter().filter(|one| is_among(stacks, &one.stack, &one.region)));
        let only_waits = excluded.len() == self.problems.len() && excluded.iter().all(|one| one.waits());
        self.waits_for_preview = only_waits && excluded.iter().flat_map(|one| one.reason.split([' ', '/'])).any(is_other_preview);
    }

    /// Says whether a teardown may have deleted a part of a stack.
    pub(super) fn has_failed(&self) -> bool {
        self.failure.is_some()
    }

    fn add_chosen(&mut self, report: &StackReport, commands: Option<&Commands>) {
        let stack = StackRef { stack: report.stack.clone(), region: report.region.clone() };
        if report.is_done() {
            return;
        }
        let why = report.why_left().unwrap_or_else(|| "it is not deleted".to_owned());
        self.problems.push(format!("{}: {}", stack_in_words(&stack), said(&why)));
        if report.refusal.is_some_and(|refusal| refusal == Refusal::Kept || refusal.is_guardrail()) {
            self.held.insert(stack);
        }
        if !report.is_spared() {
            self.has_way_out = true;
            self.commands.extend(commands.map(|commands| commands.for_stack(report)).unwrap_or_default());
            self.reports.extend(report.url.clone());
        }
    }

    fn add_excluded(&mut self, excluded: &Excluded, commands: Option<&Commands>) {
        let stack = StackRef { stack: excluded.stack.clone(), region: excluded.region.clone() };
        self.problems.push(format!("{}: {}", stack_in_words(&stack), said(&excluded.reason)));
        if excluded.problem.is_some() {
            self.has_way_out = true;
            self.commands.extend(commands.map(|commands| commands.for_problem(excluded)).unwrap_or_default());
        } else if excluded.by_itself() == ByItself::Leaves {
            self.held.insert(stack);
        }
    }

    /// Adds a warning that names one of the `stacks`.
    fn add_warning(&mut self, group: &WarningGroup, stacks: &BTreeSet<StackRef>) {
        let is_named = stacks.iter().any(|own| group.stacks.contains(&format!("{} in {}", own.stack, own.region)));
        let is_in_text =
            group.count == 0 && group.text.split([' ', ',', ':']).any(|word| stacks.iter().any(|own| own.stack == word));
        if group.kind == WarningKind::Unmatched || !is_named && !is_in_text {
            return;
        }
        match group.kind {
            WarningKind::NotDeleted => self.not_deleted.push(said(&group.text)),
            // They are about a next deployment, and a closed pull request has none. A reopened one gets its own advice.
            WarningKind::RetainedNames => {}
            _ => self.warnings.push(said(&group.text)),
        }
    }

    /// Returns the important warnings that more stacks have than the output names, so that no preview may show them.
    pub fn shared_warnings(output: &SweepOutput) -> Vec<String> {
        let is_cut = |group: &&WarningGroup| group.count > group.stacks.len() && group.kind != WarningKind::RetainedNames;
        output.warning_groups.iter().filter(is_cut).map(|group| said(&group.in_words())).collect()
    }
}
