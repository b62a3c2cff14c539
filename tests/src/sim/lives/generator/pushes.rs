//! A team pushes previews of three stacks, and a sweep takes each night what is older than three days. A push changes one stack or
//! none, and can fail or be killed in any of them. The shared `Platform` is pushed daily, and often fails.
//!
//! A preview has to be whole if cdkd has recorded a push in one of its stacks within three days, and has reached each within six.
//! One that no push has reached for three days has to go.

use std::time::Duration;

use ebb_model::Instant;
use ebb_model::time::days;
use serde_json::json;

use super::Generator;
use crate::sim::lives::{Part, parts};

const NIGHTS: usize = 12;
const PERIOD: Duration = days(3);
/// The recorded pushes whose first run succeeds, fails, and has no end.
const SUCCEEDS: &str = "unchanged";
const FAILS: &str = "failed-in-data";
const IS_KILLED: &str = "killed-in-data";

struct PushedStack {
    name: String,
    table: Part,
    function: Part,
    reached_at: Instant,
}

/// Each stack needs the one before it.
struct Preview(Vec<PushedStack>);

impl Preview {
    fn last_push(&self) -> Instant {
        self.0.iter().map(|stack| stack.reached_at).max().unwrap_or_default()
    }

    fn is_in_use(&self, now: Instant) -> bool {
        now - self.last_push() < PERIOD && self.0.iter().all(|stack| now - stack.reached_at < 2 * PERIOD)
    }
}

impl Generator {
    pub(super) fn push_previews(&mut self) {
        let shared = parts::table("Shared");
        self.story.deploy("Platform", &[&shared]);
        let mut previews: Vec<Preview> = Vec::new();
        for _ in 0..NIGHTS {
            if !self.alarms.is_empty() {
                return;
            }
            self.story.record_push("Platform", self.rng.pick::<&str>(&[SUCCEEDS, FAILS]));
            for preview in &mut previews {
                if self.is_whole(preview) && self.rng.chance(400) {
                    self.push(preview);
                }
            }
            if previews.iter().filter(|preview| self.is_whole(preview)).count() < 3 {
                previews.push(self.open_preview(&shared));
            }
            self.story.pass_days(1);
            self.sweep_previews(&previews);
            previews.retain(|preview| preview.0.iter().any(|stack| self.story.has_state(&stack.name)));
        }
    }

    fn open_preview(&mut self, shared: &Part) -> Preview {
        let stage = self.name("Branch");
        let mut stacks: Vec<PushedStack> = Vec::new();
        for role in ["Data", "Api", "Web"] {
            let name = format!("{stage}{role}");
            let needed = stacks.last().map_or(shared, |stack| &stack.table);
            let function = parts::function(&format!("{name}Handler")).using(needed);
            let table = parts::table(&format!("{name}Table")).policy("Delete");
            let reached_at = self.story.record_push(&name, SUCCEEDS);
            self.story.deploy(&name, &[&table, &function]);
            stacks.push(PushedStack { name, table, function, reached_at });
        }
        Preview(stacks)
    }

    fn push(&mut self, preview: &mut Preview) {
        let changed = self.rng.below(preview.0.len() + 1);
        for (n, stack) in preview.0.iter_mut().enumerate() {
            let run = if n == changed { *self.rng.pick(&[SUCCEEDS, FAILS, IS_KILLED]) } else { SUCCEEDS };
            stack.reached_at = self.story.record_push(&stack.name, run);
            if n == changed && run != IS_KILLED {
                self.story.deploy(&stack.name, &[&stack.table, &stack.function]);
            }
            if run != SUCCEEDS {
                return;
            }
        }
    }

    fn is_whole(&self, preview: &Preview) -> bool {
        preview.0.iter().all(|stack| self.story.exists(&stack.table) && self.story.exists(&stack.function))
    }

    fn sweep_previews(&mut self, previews: &[Preview]) {
        let now = self.story.now();
        let in_use = Vec::from_iter(previews.iter().filter(|preview| preview.is_in_use(now) && self.is_whole(preview)));
        self.story.sweep(json!({"select": {"names": ["Branch*"], "olderThan": "3d"}}));
        for preview in in_use {
            if preview.0.iter().any(|stack| now - stack.reached_at >= PERIOD) {
                self.story.sim.count("previews that only an unfinished push spares");
            }
            if !self.is_whole(preview) {
                self.alarms.push(format!("the preview of {} is in use, and has lost a resource", preview.0[0].name));
            }
        }
        for preview in previews.iter().filter(|preview| !self.has_faults && now - preview.last_push() >= PERIOD) {
            self.story.sim.count("abandoned previews");
            if preview.0.iter().any(|stack| self.story.exists(&stack.table)) {
                self.alarms.push(format!("the preview of {} is abandoned, and stays", preview.0[0].name));
            }
        }
    }
}
