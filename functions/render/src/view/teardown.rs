//! The view of a teardown, of a run for leftovers, and of their plans.

use ebb_api::outcome::{Outcome, is_in_sweep};
use ebb_api::tone::Tone;
use ebb_engine::RunOutput;
use ebb_engine::outcome::{LeftResource, NextInput, hint_at_protect_tag};
use ebb_engine::stored::record::Counts;
use ebb_model::message::{RestoreHelp, with_flags, with_flags_and_help, with_short_names};
use ebb_model::request::label;
use ebb_model::request::label::{Named, ShortNames};
use ebb_model::text::count;
use ebb_model::{Code, Request, RequestOption, RunResult, Scope, WarningKind, root_of, text};

use super::{Entry, ProblemGroup, ResultView, are_left, message, said};
use crate::advice::{Advice, End, Situation, advise};
use crate::command::{Ebb, NextCommand, Verb};
use crate::saving::SavingWords;

/// How a view names resources.
#[derive(Clone, Copy)]
pub(super) enum Naming<'a> {
    /// The construct path and the logical ID.
    Long,
    Short(&'a ShortNames),
}

/// A teardown that has ended, before its view is made. A screen adds to the `situation` what else it knows.
pub struct TeardownEnd<'a> {
    pub situation: Situation<'a>,
    pub(super) output: &'a RunOutput,
    pub(super) outcome: Outcome,
}

impl<'a> TeardownEnd<'a> {
    pub fn new(output: &'a RunOutput, request: &Request, execution: &str, ebb: &'a Ebb) -> Self {
        let outcome = Outcome::from_teardown(output, request, execution);
        let mut situation = Situation::new(ebb, request.clone(), End::Output(output));
        situation.is_in_sweep = is_in_sweep(execution);
        situation.now.stays_on_purpose = outcome == Outcome::StaysOnPurpose;
        TeardownEnd { situation, output, outcome }
    }

    /// Returns the view with the long names of resources, for JSON and `--verbose`.
    pub fn whole_view(&self) -> ResultView {
        ResultView::with_names(self, Naming::Long)
    }
}

impl ResultView {
    /// The whole view, for JSON and `--verbose`. It has no commands if the `request` is not known.
    pub fn from_teardown(output: &RunOutput, request: &Request, execution: &str, ebb: &Ebb) -> ResultView {
        TeardownEnd::new(output, request, execution, ebb).whole_view()
    }

    /// Makes the view of a teardown, with its advice. `names` says how its problems name the resources.
    pub(super) fn with_names(end: &TeardownEnd<'_>, names: Naming<'_>) -> ResultView {
        let TeardownEnd { ref situation, output, outcome } = *end;
        let request = &situation.request;
        let ebb = situation.reader.ebb;
        let name = text::display(output.stack.as_deref().unwrap_or(&situation.request.stack));
        let is_plan = output.result == RunResult::DryRun;
        let Advice { step, caveat, commands, next_inputs, .. } = advise(situation);
        let next_step = step.map(|step| match caveat {
            Some(caveat) => format!("{} {}", said(&step), said(caveat)),
            None => said(&step),
        });
        let more = output.more.get("warnings").map(|more| format!("The report has {}.", count(*more, "more warning")));
        // `ebb restore` works neither from another account nor for a nested stack.
        let can_list_ways = ebb.app_account.is_none() && root_of(&name) == name.as_str();
        let restore_help = if can_list_ways { RestoreHelp::Command } else { RestoreHelp::Guide };
        let warnings = output.warnings.iter().map(|warning| text::sentence(&with_flags_and_help(&warning.text, restore_help)));
        let mut view = ResultView {
            outcome,
            is_plan,
            headline: headline(outcome, is_plan, output, request),
            message: message(output.result, &output.message, output.crash.as_ref()),
            stacks: Vec::new(),
            problems: Vec::new(),
            warnings: warnings.chain(more).collect(),
            next_step,
            commands,
            saving: SavingWords { ebb, request }.for_output(output),
            way_back: if can_list_ways { way_back(output, request, ebb) } else { None },
            restore_help,
            name,
        };
        let is_brief = matches!(names, Naming::Short(_)) && situation.request.is_known();
        view.add_problems(output, request, if is_brief { &next_inputs } else { &[] }, names);
        view
    }

    /// Adds the stacks that use this one, and the resources that are left or guarded. If guards refuse a plan, it also replaces
    /// the message. The view has a command for each of the `offered` inputs.
    fn add_problems(&mut self, output: &RunOutput, request: &Request, offered: &[NextInput], names: Naming<'_>) {
        // The message has room for only a few uses.
        if let Some(used_by) = output.used_by.as_ref().filter(|used_by| used_by.uses.len() > 1) {
            let more = used_by.more.get("uses").map(|more| format!("and {more} more"));
            let uses = used_by.uses.iter().map(|one| text::display(one)).chain(more);
            self.problems.push(ProblemGroup::list("Used by other stacks", Tone::Note, uses.map(Entry::plain).collect()));
        }
        self.add_resources("Not deleted", &output.left, output.more.get("left"), names);
        let Some(plan) = &output.plan else { return };
        let more = plan.more.get("guarded");
        let guarded = Vec::from_iter(plan.guarded.iter().map(|resource| without_offered_advice(resource, offered)));
        match guarded.first() {
            Some(first) if self.outcome == Outcome::Refused => {
                let cause = match guarded.len() + more.unwrap_or(&0) {
                    1 => [why_left_as(first, &self.name, names), said(first.next_step.as_deref().unwrap_or_default())].join(" "),
                    all => {
                        self.add_resources("These stop the teardown", &guarded, more, names);
                        format!("{all} resources.")
                    }
                };
                let part = request.scope().before_stack();
                self.message = format!("Ebb refuses to tear down {part}{} because of {}", self.name, cause.trim_end());
            }
            _ => self.add_resources("These stay in the stack, with everything that they need", &guarded, more, names),
        }
        self.add_resources("These cannot be deleted, and stay in the stack", &plan.left, plan.more.get("left"), names);
    }

    /// Adds a group with this title that says why each resource is left, unless it would be empty. `more` counts the unlisted
    /// ones. Resources with the same fix stand together, and the fix follows the last of them.
    fn add_resources(&mut self, title: &str, resources: &[LeftResource], more: Option<&usize>, names: Naming<'_>) {
        let mut resources: Vec<&LeftResource> = resources.iter().collect();
        resources.sort_by_key(|resource| (resource.next_step.is_none(), &resource.next_step));
        let mut entries = Vec::new();
        for (n, resource) in resources.iter().enumerate() {
            let is_last = resources.get(n + 1).is_none_or(|next| next.next_step != resource.next_step);
            let details = if is_last { Vec::from_iter(resource.next_step.as_deref().map(said)) } else { Vec::new() };
            entries.push(Entry { details, ..Entry::plain(why_left_as(resource, &self.name, names)) });
        }
        entries.extend(more.map(|more| Entry::plain(format!("and {more} more, which the report lists"))));
        if !entries.is_empty() {
            self.problems.push(ProblemGroup::list(title, Tone::Note, entries));
        }
    }
}

/// Returns the `ebb restore` for the stack, or `None` unless a retained name will fail its next deployment.
fn way_back(output: &RunOutput, request: &Request, ebb: &Ebb) -> Option<NextCommand> {
    output.warning_kinds.get(&WarningKind::RetainedNames)?;
    ebb.advise("A retained name will fail its next deployment. To restore what can come back", Verb::Restore.alone(), request)
}

/// Returns a teardown's headline, which counts what is left after a partial or a stopped run.
fn headline(outcome: Outcome, is_plan: bool, output: &RunOutput, request: &Request) -> String {
    let counts = if is_plan { Counts::default() } else { output.counts.unwrap_or_default() };
    let noun = if request.scope() == Scope::Leftovers { "leftover" } else { "resource" };
    match (outcome, counts.left()) {
        (Outcome::Partial, left @ 1..) => are_left(left, counts.deleted + counts.retained + left, noun),
        (Outcome::Stopped, left @ 1..) => format!("stopped, {} left", count(left, noun)),
        _ => outcome.words(is_plan).to_owned(),
    }
}

/// Returns the resource without the advice that one of the `offered` inputs already gives. If a command has the option that
/// deletes the resource, its own advice needs only the other way.
fn without_offered_advice(resource: &LeftResource, offered: &[NextInput]) -> LeftResource {
    let code = Code::ALL.iter().find(|code| Some(code.name()) == resource.code.as_deref());
    let option = code.and_then(|code| code.option()).and_then(RequestOption::from_field);
    let is_offered = option.is_some_and(|option| offered.iter().any(|next| next.request().options.in_use().contains(&option)));
    match code.and_then(|code| code.advice_by_hand()) {
        Some(step) if is_offered => LeftResource { next_step: Some(step.to_owned()), ..resource.clone() },
        _ => resource.clone(),
    }
}

/// For a list of runs or stacks: a line for each resource that a run has `left`, or else its message.
pub fn causes(stack: &str, left: &[LeftResource], message: &str) -> Vec<String> {
    if left.is_empty() { vec![said(message)] } else { why_all_left(left, stack, Naming::Short(&ShortNames::default())) }
}

/// [`causes`] with the long names of resources, for `--verbose`.
pub fn whole_causes(stack: &str, left: &[LeftResource], message: &str) -> Vec<String> {
    if left.is_empty() { vec![said(message)] } else { why_all_left(left, stack, Naming::Long) }
}

/// Returns a line for each resource that says why it is left, and a hint at the protect tag if that applies.
pub(super) fn why_all_left(left: &[LeftResource], stack: &str, names: Naming<'_>) -> Vec<String> {
    left.iter().map(|one| why_left_as(one, stack, names)).chain(hint_at_protect_tag(left).map(said)).collect()
}

/// A resource that was not deleted, and why: `Api/Jobs: the role may not delete it (AccessDenied).`
pub fn why_left(resource: &LeftResource, stack: &str) -> String {
    why_left_as(resource, stack, Naming::Short(&ShortNames::default()))
}

/// Returns the line `name: reason (code).` for a resource that is left. It omits a code that adds nothing to the reason.
fn why_left_as(resource: &LeftResource, stack: &str, names: Naming<'_>) -> String {
    let path = resource.construct_path.as_deref();
    let name = match names {
        Naming::Long => label::resource(stack, &resource.id, path),
        Naming::Short(short) if short.is_empty() => Named::new(&resource.id, path).name(stack),
        Naming::Short(short) => short.short_name(stack, &resource.id),
    };
    let mut reason = resource.reason.as_deref().map(with_flags);
    if let Naming::Short(short) = names {
        reason = reason.map(|words| with_short_names(&words, stack, short));
    }
    // People search for the code. The reason of a guarded resource has a finer one.
    let is_new = |code: &&str| reason.iter().all(|words| !words.contains(code) && *code != Code::Guarded.name());
    match (&reason, resource.code.as_deref().filter(is_new).map(text::display)) {
        (Some(reason), Some(code)) => format!("{name}: {} ({code}).", reason.trim_end_matches('.')),
        (_, code) => format!("{name}: {}.", reason.or(code).unwrap_or_default().trim_end_matches('.')),
    }
}
