//! What the running teardowns of a sweep wait for: a lock, the end of a pause, or one of their resources.

use std::collections::BTreeMap;

use ebb_api::progress::RunProgress;
use ebb_api::query::Question;
use ebb_model::Instant;

use crate::app::App;
use crate::{clock, waits};

/// How many teardowns are asked at a time. Each question starts a function, so the others take their turn later.
const ASKED_AT_A_TIME: usize = 5;

pub(super) struct Waits {
    asked_at: Instant,
    /// By execution.
    teardowns: BTreeMap<String, OfTeardown>,
}

#[derive(Default)]
struct OfTeardown {
    asked_at: Instant,
    /// The lock or the pause for which it waits.
    hindrance: Option<String>,
    /// The most important wait of its resources.
    resource: Option<String>,
    printed_waits: waits::PrintedWaits,
}

impl Waits {
    pub(super) fn new() -> Self {
        Waits { asked_at: clock::now(), teardowns: BTreeMap::new() }
    }

    /// The waits that have not been printed yet. `running` has the execution and the stack of each teardown, the oldest first.
    pub(super) async fn news(&mut self, running: &[(&str, &str)], app: &App) -> Vec<String> {
        self.teardowns.retain(|execution, _| running.iter().any(|(other, _)| other == execution));
        if running.is_empty() || clock::since(self.asked_at) <= waits::ASK_EVERY {
            return Vec::new();
        }
        let (mut news, now) = (Vec::new(), clock::now());
        for (execution, stack) in self.due(running) {
            let question = Question::Progress { execution: execution.to_owned(), with_plan: false };
            let (hindrance, progress) =
                tokio::join!(waits::what_teardown_waits_for(execution, app), app.ask::<Option<RunProgress>>(&question));
            // All teardowns wait for a pause with the same words.
            if self.teardowns.values().all(|known| known.hindrance != hindrance) {
                news.extend(hindrance.clone());
            }
            let Some(known) = self.teardowns.get_mut(execution) else { continue };
            let resources = progress.ok().flatten().unwrap_or_default().resources;
            let in_stack = |wait: String| format!("{stack}: {wait}");
            news.extend(known.printed_waits.news(stack, &resources).into_iter().map(in_stack));
            known.resource =
                waits::worth_telling(&resources).first().and_then(|one| waits::what_resource_waits_for(stack, one)).map(in_stack);
            (known.hindrance, known.asked_at) = (hindrance, now);
        }
        self.asked_at = now;
        news
    }

    /// The teardowns whose turn it is. A new one queues up behind those that have waited longer.
    fn due<'a>(&mut self, running: &[(&'a str, &'a str)]) -> Vec<(&'a str, &'a str)> {
        for (execution, _) in running {
            let new = OfTeardown { asked_at: self.asked_at, ..OfTeardown::default() };
            self.teardowns.entry((*execution).to_owned()).or_insert(new);
        }
        let mut due = running.to_vec();
        due.sort_by_key(|(execution, _)| self.teardowns.get(*execution).map(|known| known.asked_at));
        due.truncate(ASKED_AT_A_TIME);
        due
    }

    /// One wait of each teardown, and at `most` so many.
    pub(super) fn current(&self, most: usize) -> Vec<String> {
        let mut all: Vec<String> =
            self.teardowns.values().filter_map(|known| known.hindrance.clone().or_else(|| known.resource.clone())).collect();
        all.dedup();
        all.truncate(most);
        all
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_single_teardown_is_asked_and_many_take_turns() {
        let mut waits = Waits::new();
        assert_eq!(waits.due(&[("a", "A")]), [("a", "A")]);
        waits.teardowns.get_mut("a").unwrap().asked_at += Duration::from_millis(1);
        let running = ["a", "b", "c", "d", "e", "f"].map(|execution| (execution, "S"));
        assert_eq!(waits.due(&running), running[1..]);
    }
}
