//! What the next start of each schedule does with the stacks of a site.

use std::collections::BTreeMap;

use ebb_core::base::page::sentence;
use ebb_core::base::text;
use ebb_core::sweep::select::Excluded;
use ebb_core::sweep::{Location, Selection};
use ebb_core::tell::client::Next;
use ebb_core::{Millis, Refusal, Result, StackRef};
use ebb_store::at_once;

use super::start::Start;
use super::{INCOMPLETE, Stored, find};
use crate::Deps;
use crate::site::Site;

#[derive(Clone, Debug)]
struct Deletion {
    schedule: String,
    /// When the deletes begin.
    at: Millis,
    /// When its sweep announces it, if it does.
    announced_at: Option<Millis>,
}

#[derive(Default)]
pub(crate) struct Fates {
    of: BTreeMap<StackRef, Next>,
    /// Schedules that are off, or whose start would be refused.
    pub(crate) notes: Vec<String>,
    /// Whether a schedule may delete a stack, and Ebb could not find out.
    is_uncertain: bool,
}

impl Fates {
    pub(crate) async fn read(site: &Site, deps: &Deps) -> Fates {
        let mut fates = Fates::default();
        let found = match find(deps).await {
            Ok(found) => found,
            Err(error) => return fates.uncertain(format!("the schedules cannot be read: {}", error.message)),
        };
        if found.is_incomplete {
            fates = fates.uncertain(INCOMPLETE.to_owned());
        }
        let forecasts: Vec<_> = found.schedules.iter().map(|stored| forecast(stored, site, deps)).collect();
        for (stored, forecast) in found.schedules.iter().zip(at_once(forecasts).await) {
            let name = text::display(&stored.name);
            match forecast {
                Forecast::Unknown(why) => {
                    fates = fates.uncertain(format!("Ebb cannot tell what the schedule {name} deletes: {why}"))
                }
                // A sweep that it has started continues.
                Forecast::NoStart(why) => fates.notes.push(format!("the schedule {name} starts nothing new: {why}")),
                Forecast::Nothing(why) => {
                    fates.notes.push(format!("the next start of the schedule {name} deletes nothing: {why}"))
                }
                Forecast::TooMany(why, selections) => {
                    let fix = format!("`ebb schedule show {name}` prints the command that replaces the schedule");
                    let why = format!("the next start of the schedule {name} deletes nothing: {why}. {fix}");
                    for Selection { chosen, excluded, .. } in selections {
                        for one in chosen {
                            fates.stays(StackRef { stack: one.stack, region: one.region }, why.clone(), true);
                        }
                        fates.add_excluded(&name, excluded);
                    }
                    fates.notes.push(why);
                }
                Forecast::Selections(deletion, selections) => selections.into_iter().for_each(|one| fates.add(&deletion, one)),
            }
        }
        fates
    }

    pub(crate) fn of(&self, stack: &StackRef) -> Next {
        match self.of.get(stack) {
            Some(next @ (Next::Scheduled { .. } | Next::Stays { is_problem: true, .. })) => next.clone(),
            _ if self.is_uncertain => Next::Unknown,
            Some(stays) => stays.clone(),
            None => Next::Stays { why: "no schedule deletes it".to_owned(), is_problem: false },
        }
    }

    pub(crate) fn uncertain(mut self, why: String) -> Self {
        self.notes.push(why);
        Fates { is_uncertain: true, ..self }
    }

    /// The earliest deletion counts, then a problem, and otherwise the first reason to stay.
    fn add(&mut self, deletion: &Deletion, selection: Selection) {
        for chosen in selection.chosen {
            let stack = StackRef { stack: chosen.stack, region: chosen.region };
            if self.of.get(&stack).and_then(Next::deletes_at).is_none_or(|other| deletion.at < other) {
                let Deletion { schedule, at, announced_at } = deletion.clone();
                self.of.insert(stack, Next::Scheduled { schedule, at, announced_at });
            }
        }
        self.add_excluded(&deletion.schedule, selection.excluded);
    }

    fn add_excluded(&mut self, schedule: &str, all: Vec<Excluded>) {
        for excluded in all.into_iter().filter(|excluded| excluded.code != "NotNamed") {
            let advice = excluded.problem.map_or_else(String::new, |problem| format!(". {}", sentence(problem.advice())));
            let why = format!("the schedule {schedule} leaves it, because {}{advice}", excluded.reason);
            self.stays(StackRef { stack: excluded.stack, region: excluded.region }, why, excluded.problem.is_some());
        }
    }

    fn stays(&mut self, stack: StackRef, why: String, is_problem: bool) {
        if self.of.get(&stack).is_none_or(|other| is_problem && matches!(other, Next::Stays { is_problem: false, .. })) {
            self.of.insert(stack, Next::Stays { why, is_problem });
        }
    }
}

enum Forecast {
    Unknown(String),
    NoStart(&'static str),
    Nothing(String),
    /// `MaxStacks` refuses the sweep, so the stacks that it would choose stay for ever.
    TooMany(String, Vec<Selection>),
    Selections(Deletion, Vec<Selection>),
}

async fn forecast(stored: &Stored, site: &Site, deps: &Deps) -> Forecast {
    let at = match stored.next(deps.services.clock.now()) {
        Ok(Some(at)) => at,
        Ok(None) => return Forecast::NoStart(if stored.enabled { "its last start is over" } else { "it is disabled" }),
        Err(unreadable) => return Forecast::Unknown(unreadable.message),
    };
    let mut start = match Start::at(at, &stored.definition, deps) {
        Ok(start) if start.sweep.dry_run => return Forecast::Nothing("it starts a dry run".to_owned()),
        // It deletes no stack.
        Ok(start) if start.sweep.is_of_leftovers() => {
            return Forecast::Selections(Deletion { schedule: String::new(), at, announced_at: None }, Vec::new());
        }
        Ok(start) => start,
        Err(invalid) => return Forecast::Nothing(format!("its input is not valid: {}", invalid.message)),
    };
    let is_here = |at: &Location| site.lists(at.target.as_ref(), at.bucket.as_deref(), &at.prefix);
    let choices = match start.choices(is_here, deps).await {
        Ok(choices) => choices,
        Err(refusal) if refusal.refusal == Some(Refusal::MaxStacks) => {
            // A dry run has no such limit.
            start.sweep.dry_run = true;
            let choices = start.choices(is_here, deps).await.unwrap_or_default();
            return Forecast::TooMany(refusal.message, choices.into_iter().flat_map(|choice| choice.selection).collect());
        }
        Err(refusal) => return Forecast::Nothing(refusal.message),
    };
    let deletion =
        Deletion { schedule: text::display(&stored.name), at: at + start.notice, announced_at: (start.notice > 0).then_some(at) };
    match choices.into_iter().map(|choice| choice.selection).collect::<Result<Vec<Selection>>>() {
        Ok(selections) => Forecast::Selections(deletion, selections),
        Err(error) => Forecast::Unknown(error.message),
    }
}
