//! People who ask Ebb to save data, between its runs or in the middle of one.

use std::sync::Arc;
use std::time::Duration;

use ebb_api::saving::UndoAnswer;
use ebb_model::Instant;
use ebb_model::request::saving::Saving;
use ebb_testing::reference::events_of_push;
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
    /// An undo has succeeded, or has ended with an error.
    pub may_be_undone: bool,
    pub answer: Value,
    /// How many resources Ebb had deleted by then, in the whole story.
    pub deletions: usize,
}

impl Meanwhile {
    pub(super) async fn ask(self, sim: &Arc<Sim>) -> Heard {
        sim.sleep(self.after).await;
        let mut request = self.request;
        let mut answer = ask_lock_keeper(sim, request.clone()).await.unwrap_or_default();
        let has_agreed = request["agreed"].is_null() && answer["digest"].as_str().is_some_and(|digest| !digest.is_empty());
        if has_agreed {
            request["agreed"] = answer["digest"].take();
            answer = ask_lock_keeper(sim, request).await.unwrap_or_default();
        }
        let may_be_undone = has_agreed && answer["isUndone"] != false;
        let is_dismissed = answer["dismissed"].as_u64() > Some(0) && answer["risks"].is_null();
        let deletions = sim.account.get().expect("set by Story::of").contents().deletions.len();
        Heard { is_saved: is_dismissed || saving_in(&answer).is_complete(), may_be_undone, answer, deletions }
    }
}

/// What the output of a teardown, or the answer to `ebb save`, says is saved.
pub fn saving_in(output: &Value) -> Saving {
    serde_json::from_value(output["saving"].clone()).unwrap_or_default()
}

fn retain_request(stack: &str, names: &[&str]) -> Value {
    let key = key_of(stack);
    json!({"action": "retain", "place": {"prefix": key.prefix}, "stack": key.stack, "resources": names})
}

fn undo_request(stack: &str, names: &[&str]) -> Value {
    let mut request = retain_request(stack, names);
    request["action"] = "undo-retain".into();
    request
}

impl Story {
    /// `ebb save --undo --yes`. The answer is empty after an error.
    pub fn undo(&mut self, stack: &str, names: &[&str]) -> UndoAnswer {
        let now = Meanwhile { after: Duration::ZERO, request: undo_request(stack, names) };
        self.heard = self.runtime.block_on(now.ask(&self.sim));
        self.tell(format!("undo {names:?} of {stack}: {}", self.heard.answer));
        self.wait(Duration::from_secs(60));
        serde_json::from_value(self.heard.answer.clone()).unwrap_or_default()
    }

    /// One of the command's two calls: before its question, or after it with the digest that was `agreed`.
    pub fn call_undo(&mut self, stack: &str, name: &str, agreed: Option<&str>) -> UndoAnswer {
        let mut request = undo_request(stack, &[name]);
        request["agreed"] = agreed.into();
        let answer = self.runtime.block_on(ask_lock_keeper(&self.sim, request)).unwrap_or_default();
        serde_json::from_value(answer).unwrap_or_default()
    }

    pub(super) fn undo_after(&mut self, after: Duration, stack: &str, name: &str) {
        self.tell(format!("after {after:?} of the next execution, someone will undo {name} of {stack}"));
        self.meanwhile = Some(Meanwhile { after, request: undo_request(stack, &[name]) });
    }

    /// Writes the events of this push of the reference preview. Returns its start.
    pub fn record_push(&mut self, stack: &str, push: &str) -> Instant {
        self.tell(format!("a push reaches {stack}, and ends like {push}"));
        let now = self.now();
        let (key, body) = events_of_push(&key_of(stack), push, now);
        let _inside = self.runtime.enter();
        self.sim.bucket.raw_put(&key, body);
        self.account().note_write(&key, now);
        now
    }

    /// `ebb save`. The answer is empty after an error.
    pub fn retain(&mut self, stack: &str, names: &[&str]) -> Saving {
        let now = Meanwhile { after: Duration::ZERO, request: retain_request(stack, names) };
        let heard = self.runtime.block_on(now.ask(&self.sim));
        self.tell(format!("retain {names:?} of {stack}: {}", heard.answer));
        self.wait(Duration::from_secs(60));
        saving_in(&heard.answer)
    }

    /// Someone runs `ebb save` this long after the start of the next execution. [`Story::heard`] then has the answer.
    pub fn retain_after(&mut self, after: Duration, stack: &str, part: &Part) {
        self.retain_name_after(after, stack, &part.logical_id);
    }

    pub(super) fn retain_name_after(&mut self, after: Duration, stack: &str, name: &str) {
        self.tell(format!("after {after:?} of the next execution, someone will retain {name} of {stack}"));
        self.meanwhile = Some(Meanwhile { after, request: retain_request(stack, &[name]) });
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
        let lock = json!({"owner": "ci@runner:4242", "timestamp": now, "expiresAt": now + Duration::from_mins(30), "operation": "deploy"});
        self.put_object(&key_of(stack).lock(), &lock);
    }

    pub fn end_deployment(&mut self, stack: &str) {
        self.tell(format!("cdkd releases {stack}"));
        self.sim.bucket.raw_delete(&key_of(stack).lock());
    }
}
