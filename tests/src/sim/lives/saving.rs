//! People who ask Ebb to save data, between its runs or in the middle of one.

use std::sync::Arc;
use std::time::Duration;

use ebb_core::request::saving::Saving;
use serde_json::{Value, json};

use super::Part;
use super::story::{Story, key_of};
use crate::sim::functions::ask_lock_keeper;
use crate::sim::world::Sim;

/// A request to the lock-keeper that someone sends during the next execution.
pub(super) struct Meanwhile {
    after: Duration,
    request: Value,
}

/// What that person has heard.
#[derive(Clone, Debug, Default)]
pub struct Heard {
    pub is_saved: bool,
    pub answer: Value,
    /// How many resources Ebb had deleted by then, in the whole story.
    pub deletions: usize,
}

impl Meanwhile {
    pub(super) async fn ask(self, sim: &Arc<Sim>) -> Heard {
        sim.sleep(self.after).await;
        let answer = ask_lock_keeper(sim, self.request).await.unwrap_or_default();
        let is_dismissed = answer["dismissed"].as_u64() > Some(0) && answer["risks"].is_null();
        let deletions = sim.account.get().expect("set by Story::of").contents().deletions.len();
        Heard { is_saved: is_dismissed || saving_in(&answer).is_complete(), answer, deletions }
    }
}

/// What the output of a teardown, or the answer to `ebb retain`, says is saved.
pub fn saving_in(output: &Value) -> Saving {
    serde_json::from_value(output["saving"].clone()).unwrap_or_default()
}

fn retain_request(stack: &str, names: &[&str]) -> Value {
    let key = key_of(stack);
    json!({"action": "retain", "place": {"prefix": key.prefix}, "stack": key.stack, "resources": names})
}

impl Story {
    /// `ebb retain`. The answer is empty after an error.
    pub fn retain(&mut self, stack: &str, names: &[&str]) -> Saving {
        let now = Meanwhile { after: Duration::ZERO, request: retain_request(stack, names) };
        let heard = self.runtime.block_on(now.ask(&self.sim));
        self.tell(format!("retain {names:?} of {stack}: {}", heard.answer));
        self.wait(Duration::from_secs(60));
        saving_in(&heard.answer)
    }

    /// Someone runs `ebb retain` this long after the start of the next execution. [`Story::heard`] then has the answer.
    pub fn retain_after(&mut self, after: Duration, stack: &str, part: &Part) {
        self.tell(format!("after {after:?} of the next execution, someone will retain {:?} of {stack}", part.id()));
        self.meanwhile = Some(Meanwhile { after, request: retain_request(stack, &[&part.logical_id]) });
    }

    /// The same for a dismissal.
    pub fn dismiss_after(&mut self, after: Duration, stack: &str, part: &Part) {
        self.tell(format!("after {after:?} of the next execution, someone will dismiss {:?} of {stack}", part.id()));
        self.meanwhile = Some(Meanwhile { after, request: self.dismissal(stack, &part.id()) });
    }

    pub fn keep_for_a_day(&mut self, stack: &str) {
        self.tell(format!("keep {stack}"));
        let key = key_of(stack);
        let place = json!({"prefix": key.prefix});
        let request =
            json!({"action": "keep", "place": place, "stack": key.stack_ref(), "ms": 86_400_000, "who": "ana", "why": "demo"});
        assert!(self.runtime.block_on(ask_lock_keeper(&self.sim, request)).is_ok(), "the keep fails\n{self}");
    }

    /// cdkd takes the stack's lock for 30 minutes, as `src/state/lock-manager.ts` writes it.
    pub fn begin_deployment(&mut self, stack: &str) {
        self.tell(format!("cdkd locks {stack}"));
        let now = self.now();
        let lock = json!({"owner": "ci@runner:4242", "timestamp": now, "expiresAt": now + 1_800_000, "operation": "deploy"});
        self.put_object(&key_of(stack).lock(), &lock);
    }

    pub fn end_deployment(&mut self, stack: &str) {
        self.tell(format!("cdkd releases {stack}"));
        self.sim.bucket.raw_delete(&key_of(stack).lock());
    }
}
