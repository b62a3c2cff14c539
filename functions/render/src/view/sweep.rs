//! The view of a sweep and of its plan.

use ebb_api::outcome::Outcome;
use ebb_api::tone::Tone;
use ebb_engine::sweep::select::Excluded;
use ebb_engine::sweep::stuck;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_engine::sweep::summary::{Counts, FinerCounts, Outlook, StackReport, SweepOutput, WarningGroup, need_attention};
use ebb_model::message::RestoreHelp;
use ebb_model::request::label;
use ebb_model::text::count;
use ebb_model::{RunResult, Scope, text};
use serde_json::Value;

use super::{Entry, Length, Places, Problem, ProblemGroup, ResultView, are_left, group, message, said};
use crate::advice::sweep::Commands;
use crate::leftovers::stuck_in_words;

/// A stack that the sweep has chosen.
#[derive(Clone, Debug, PartialEq)]
pub struct StackLine {
    pub outcome: Outcome,
    pub words: &'static str,
    pub stack: StackReport,
}

impl ResultView {
    /// Returns the view of a sweep or of its plan. Without `commands`, it offers none. `length` limits how many stacks a problem
    /// names.
    pub fn from_sweep(output: &SweepOutput, request: &Value, commands: Option<&Commands>, length: Length) -> ResultView {
        let (outcome, is_plan) = (Outcome::from_sweep(output, request), output.result == RunResult::DryRun);
        let line = |stack: &StackReport| {
            let outcome = Outcome::from_stack(stack, request);
            let words = if stack.stays_with.is_some() { "stays with a stack that needs it" } else { outcome.words(is_plan) };
            StackLine { outcome, words, stack: stack.clone() }
        };
        let stacks: Vec<StackLine> = output.stacks.iter().map(line).collect();
        let is_done = output.result.succeeds() && !is_plan && output.counts.stuck == 0;
        let (headline, in_headline) = headline(outcome, output, request);
        ResultView {
            saving: Vec::new(),
            restore_help: RestoreHelp::Command,
            way_back: commands.and_then(|commands| commands.way_back(&output.stacks)),
            name: text::display_value(request.get("name")),
            outcome,
            is_plan,
            headline,
            message: message(output.result, &news(output, in_headline, length), output.crash.as_ref()),
            problems: Problems { output, places: places(output), commands }.all(&stacks, length),
            stacks,
            warnings: warnings(output),
            next_step: (!is_done).then(|| said(output.next_step.as_deref().unwrap_or(output.result.next_step()))),
            commands: Vec::new(),
        }
    }
}

/// For each stack, the names of the data that the sweep has deleted. A last entry may count the stacks that have had no room.
pub fn deleted_data(output: &SweepOutput) -> Vec<Entry> {
    let places = Places::among(output.stacks.iter().map(|one| [one.region.as_str(), one.account.as_str()]));
    let mut entries = Vec::new();
    for one in output.stacks.iter().filter(|one| !one.deleted_data.is_empty()) {
        let stacks = text::display(&format!("{}{}", one.stack, places.suffix(&one.region, &one.account)));
        entries.push(Entry { stacks, ..Entry::plain(text::display(&one.deleted_data.join(", "))) });
    }
    if let Some(stacks) = output.more.get("deletedData") {
        let noun = if entries.is_empty() { "stack" } else { "more stack" };
        entries.push(Entry::plain(format!("The report names the deleted data of {}.", count(*stacks, noun))));
    }
    entries
}

/// The number that a headline has, and that the message need not repeat.
#[derive(Clone, Copy)]
enum InHeadline {
    Nothing,
    Chosen,
    Results,
    Problems,
    Stuck,
}

/// Returns a sweep's headline, and which of its numbers the message need not repeat.
fn headline(outcome: Outcome, output: &SweepOutput, request: &Value) -> (String, InHeadline) {
    let counts = &output.counts;
    let finer = output.finer_counts;
    let left = output.left().saturating_sub(finer.with_spared);
    let deleted = finer.own_deletes(counts);
    let on_purpose = finer.on_purpose(counts);
    let chosen = count(counts.chosen, "stack");
    match outcome {
        _ if output.result == RunResult::DryRun => match left + counts.problems {
            0 => ("dry run".to_owned(), InHeadline::Nothing),
            stacks => (
                format!("dry run, {}", need_attention(stacks)),
                if left == 0 { InHeadline::Problems } else { InHeadline::Nothing },
            ),
        },
        _ if output.result.succeeds() && counts.stuck > 0 => {
            (stuck::calls_in_words(counts.stuck, &output.stuck), InHeadline::Stuck)
        }
        Outcome::Partial if left > 0 && Scope::from_input(request) == Scope::Leftovers => {
            (format!("leftovers of {left} of {chosen} are left"), InHeadline::Chosen)
        }
        // The stacks that stay on purpose are left, too, so one number would not do.
        Outcome::Partial if left > 0 && on_purpose > 0 => (results(counts, finer), InHeadline::Results),
        Outcome::Partial if left > 0 => (are_left(left, counts.chosen, "stack"), InHeadline::Chosen),
        Outcome::Partial if counts.problems > 0 => (need_attention(counts.problems), InHeadline::Problems),
        Outcome::Deleted if deleted < counts.chosen => (format!("deleted {deleted} of {chosen}"), InHeadline::Chosen),
        Outcome::StaysOnPurpose if on_purpose == 1 => ("1 stack stays on purpose".to_owned(), InHeadline::Nothing),
        Outcome::StaysOnPurpose => (format!("{on_purpose} stacks stay on purpose"), InHeadline::Nothing),
        _ => (outcome.words(false).to_owned(), InHeadline::Nothing),
    }
}

/// `3 deleted, 1 refused, 6 kept`. Each chosen stack is in one of these numbers.
fn results(counts: &Counts, finer: FinerCounts) -> String {
    let on_purpose = finer.on_purpose(counts);
    let stay = match on_purpose {
        _ if finer.kept == counts.spared => "kept",
        1 => "stays on purpose",
        _ => "stay on purpose",
    };
    let mut parts = Vec::new();
    for (stacks, end) in [
        (finer.own_deletes(counts), "deleted"),
        (finer.gone, "already gone"),
        (finer.refused, "refused"),
        (counts.failed.saturating_sub(finer.refused), "failed"),
        (counts.blocked.saturating_sub(finer.with_spared), "blocked"),
        (counts.waiting, "without a result"),
        (on_purpose, stay),
    ] {
        if stacks > 0 {
            parts.push(format!("{stacks} {end}"));
        }
    }
    parts.join(", ")
}

/// Returns the sweep's message without what the headline says. A refusal has only the whole message.
fn news(output: &SweepOutput, in_headline: InHeadline, length: Length) -> String {
    let Some(mut parts) = output.message_parts.clone() else { return output.message.clone() };
    let mut counts = output.counts;
    match in_headline {
        InHeadline::Chosen if length == Length::Mail => parts.subject.clear(),
        InHeadline::Results => parts.drop_results(),
        InHeadline::Problems => counts.problems = 0,
        InHeadline::Stuck => counts.stuck = 0,
        InHeadline::Chosen | InHeadline::Nothing => {}
    }
    parts.message(&counts, &output.stuck, output.over_max_stacks)
}

/// Returns the sweep's warnings as sentences, the vital ones first, and counts those that only the report has.
fn warnings(output: &SweepOutput) -> Vec<String> {
    let more = |list: &str, about: &str| {
        output.more.get(list).map(|more| format!("The report has {}{about}.", count(*more, "more warning")))
    };
    let those = |are_vital: bool| {
        output.warning_groups.iter().filter(move |group| group.kind.is_vital() == are_vital).map(|group| said(&group.in_words()))
    };
    let vital = those(true).chain(more(WarningGroup::MORE_VITAL, " about other stacks or about data"));
    vital.chain(those(false)).chain(more(WarningGroup::MORE_OTHERS, "")).collect()
}

/// Finds out whether the stacks and locations of an output differ in their regions or accounts.
fn places(output: &SweepOutput) -> Places {
    let chosen = output.stacks.iter().map(|one| [one.region.as_str(), one.account.as_str()]);
    let excluded = output.excluded.iter().filter(|one| one.is_notable()).map(|one| [one.region.as_str(), ""]);
    let stuck = output.stuck.iter().map(|one| [one.region.as_str(), ""]);
    Places::among(chosen.chain(excluded).chain(stuck).chain(output.locations.iter().map(|one| ["", one.account.as_str()])))
}

impl Problem {
    /// Describes a stack that the sweep has not chosen: it needs attention, waits for another stack, or just stays. It has no
    /// commands.
    pub fn not_chosen(stack: &Excluded, places: Places) -> Problem {
        let (title, tone) = match stack.problem {
            Some(_) => ("needs attention", Some(Tone::Bad)),
            None if stack.waits() => ("waits for another stack", None),
            None => ("not chosen", None),
        };
        // The sweep's next step refers to the code.
        let code = stack.problem.map(|problem| format!(" ({problem})")).unwrap_or_default();
        Problem {
            title: title.to_owned(),
            tone,
            name: stack.stack.clone(),
            place: places.suffix(&stack.region, stack.account.as_deref().unwrap_or_default()),
            owner: stack.owner.clone(),
            details: vec![said(&format!("{}{code}", stack.reason))],
            ..Problem::default()
        }
    }
}

struct Problems<'a> {
    output: &'a SweepOutput,
    places: Places,
    commands: Option<&'a Commands>,
}

impl Problems<'_> {
    /// Returns all problems of the sweep in groups. What a plan would do to data comes first, and always names every stack. Then
    /// comes what needs attention.
    fn all(&self, stacks: &[StackLine], length: Length) -> Vec<ProblemGroup> {
        let output = self.output;
        let effects = [
            self.effect("data that is lost", Some(Tone::Note), |stack| &stack.lost_data),
            self.effect("deletion protection that is switched off", Some(Tone::Note), |stack| &stack.safeguards.unprotected),
            self.effect("deleted after a final snapshot", None, |stack| &stack.safeguards.final_snapshots),
        ];
        let mut problems: Vec<Problem> =
            output.excluded.iter().filter(|one| one.is_notable()).map(|one| self.excluded(one)).collect();
        problems.extend(output.stuck.iter().map(|left| self.stuck(left)));
        let has_cause =
            |line: &&StackLine| line.outcome.tone() != Tone::Good && (!line.stack.is_done() || line.stack.message.is_some());
        let has_needed = stacks.iter().any(|line| line.stack.stays_with.is_some());
        let mut spared = Vec::new();
        for line in stacks.iter().filter(has_cause) {
            if has_needed && line.stack.is_spared() {
                spared.push(self.not_deleted(line, length));
            } else if !output.stacks.iter().any(|other| line.stack.is_staying_with(other)) {
                // Otherwise the stack with which it stays tells of it.
                problems.push(self.not_deleted(line, length));
            }
        }
        problems.sort_by_key(|problem| (problem.tone != Some(Tone::Bad), problem.tone.is_none()));

        let mut groups = group(&effects.concat(), Length::Whole);
        groups.extend(self.unreadable());
        let not_chosen = problems.split_off(problems.partition_point(|problem| problem.tone.is_some()));
        groups.extend(group(&problems, length));
        for told in group(&spared, length) {
            // A number in this title would lack the stacks that stay with these, and so differ from the one in the message.
            groups.push(ProblemGroup { title: super::title(Outcome::StaysOnPurpose.words(false)), ..told });
        }
        groups.extend(group(&not_chosen, length));
        groups.extend(self.unlisted());
        groups
    }

    /// Returns a problem with this title for a chosen stack, without details and commands.
    fn about(&self, stack: &StackReport, title: &str, tone: Option<Tone>) -> Problem {
        let (name, place) = (stack.stack.clone(), self.places.suffix(&stack.region, &stack.account));
        Problem { title: title.to_owned(), tone, name, place, owner: stack.owner.clone(), ..Problem::default() }
    }

    /// Returns a problem that lists these `resources` for each stack that has some, and that the planned sweep would tear down.
    fn effect(&self, title: &str, tone: Option<Tone>, resources: fn(&StackReport) -> &Vec<String>) -> Vec<Problem> {
        let is_affected =
            |stack: &&StackReport| !resources(stack).is_empty() && stack.plan.outlook.is_some_and(Outlook::is_torn_down);
        let effect = |stack: &StackReport| {
            let names: Vec<_> =
                resources(stack).iter().map(|path| text::display(label::short_path(&stack.stack, path))).collect();
            Problem { details: vec![format!("Resources: {}", names.join(", "))], ..self.about(stack, title, tone) }
        };
        self.output.stacks.iter().filter(is_affected).map(effect).collect()
    }

    /// Describes a chosen stack that is not deleted: why, and what stays with it. One that stays on purpose gets no commands.
    fn not_deleted(&self, StackLine { outcome, words, stack }: &StackLine, length: Length) -> Problem {
        let why = if length == Length::Mail && stack.gist.is_some() { stack.gist.clone() } else { stack.why_left() };
        let commands = if *outcome != Outcome::StaysOnPurpose { self.commands } else { None };
        Problem {
            details: why.iter().map(|why| said(why)).chain(self.needed_by(stack)).collect(),
            commands: commands.map(|commands| commands.for_stack(stack)).unwrap_or_default(),
            more_alike: stack.more_alike,
            ..self.about(stack, words, Some(outcome.tone()))
        }
    }

    /// Names the stacks that stay with `spared`.
    fn needed_by(&self, spared: &StackReport) -> Option<String> {
        let mut names = Vec::new();
        let mut unnamed = 0;
        for stack in self.output.stacks.iter().filter(|stack| stack.is_staying_with(spared)) {
            names.push(format!("{}{}", stack.stack, self.places.suffix(&stack.region, "")));
            unnamed += stack.more_alike;
        }
        if unnamed > 0 {
            names.push(format!("{unnamed} more"));
        }
        let last = names.pop()?;
        if names.is_empty() {
            return Some(format!("It needs {last}, which stays with it."));
        }
        Some(format!("It needs {} and {last}, which stay with it.", names.join(", ")))
    }

    fn excluded(&self, stack: &Excluded) -> Problem {
        let commands = self.commands.map(|commands| commands.for_problem(stack)).unwrap_or_default();
        Problem { commands, ..Problem::not_chosen(stack, self.places) }
    }

    fn stuck(&self, left: &StuckLeftover) -> Problem {
        Problem {
            title: "leftovers that need attention".to_owned(),
            tone: Some(Tone::Bad),
            name: left.stack.clone(),
            place: self.places.suffix(&left.region, &left.account),
            owner: left.owner.clone(),
            details: vec![text::display(&format!("Leftover: {}", stuck_in_words(left)))],
            commands: self.commands.map(|commands| commands.for_stuck(left).all()).unwrap_or_default(),
            more_alike: 0,
        }
    }

    /// Returns the group of the locations that could not be read, each with its error, or `None` if all were read.
    fn unreadable(&self) -> Option<ProblemGroup> {
        let mut entries = Vec::new();
        for location in &self.output.locations {
            let Some(error) = &location.error else { continue };
            let why = said(&format!("{} ({error})", location.message.as_deref().unwrap_or_default()));
            entries.push(Entry { details: vec![why], ..Entry::plain(location.place()) });
        }
        if self.output.unreadable > entries.len() {
            entries.push(Entry::plain(format!("All such accounts: {}", self.output.unreadable_accounts.join(" "))));
        }
        (!entries.is_empty()).then(|| ProblemGroup::list("Could not be read", Tone::Bad, entries))
    }

    /// Counts what needs attention, and has no room in the output.
    fn unlisted(&self) -> Option<ProblemGroup> {
        let SweepOutput { counts, stacks, excluded, stuck, .. } = self.output;
        let listed: usize = stacks.iter().filter(|one| !one.is_done() && !one.is_spared()).map(|one| 1 + one.more_alike).sum();
        let listed = listed + excluded.iter().filter(|one| one.problem.is_some()).count() + stuck.len();
        let more = (self.output.left() + counts.problems + counts.stuck).saturating_sub(listed);
        let entry = Entry::plain(format!("The report has {}, with the commands that help.", count(more, "more problem")));
        (more > 0).then(|| ProblemGroup::list("Not shown", Tone::Bad, vec![entry]))
    }
}
