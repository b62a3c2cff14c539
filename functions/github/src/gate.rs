//! Decides when a request may go. All requests of a client share it, so what one has learnt holds back the others.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ebb_model::{Clock, Instant};
use futures::lock::{Mutex, MutexGuard};

use crate::NoAnswer;

const LONGEST_WAIT: Duration = Duration::from_mins(5);
const FAILURES_OF_AN_OUTAGE: u32 = 3;
/// Shorter than the 30 seconds after which the command asks again, so that each of its rounds reaches GitHub.
const REST_IN_AN_OUTAGE: Duration = Duration::from_secs(25);
/// GitHub allows 80: <https://docs.github.com/en/rest/using-the-rest-api/rate-limits-for-the-rest-api#about-secondary-rate-limits>
const WRITES_IN_A_MINUTE: usize = 60;

pub(crate) struct Gate {
    clock: Arc<dyn Clock>,
    state: RefCell<State>,
    /// In an outage, only its holder tries GitHub. The others wait for its result, and so all succeed if GitHub is back.
    trial: Mutex<()>,
}

#[derive(Default)]
struct State {
    not_before: Instant,
    failures_in_a_row: u32,
    outage: Option<Outage>,
    /// When the last writes went, the oldest first.
    writes: VecDeque<Instant>,
}

struct Outage {
    error: NoAnswer,
    next_trial: Instant,
}

/// The right to send one request. Keep it until the gate knows the result.
pub(crate) struct Turn<'a> {
    _trial: Option<MutexGuard<'a, ()>>,
}

impl Gate {
    pub(crate) fn new(clock: Arc<dyn Clock>) -> Self {
        Self { clock, state: RefCell::default(), trial: Mutex::new(()) }
    }

    pub(crate) async fn enter(&self, is_write: bool) -> Result<Turn<'_>, NoAnswer> {
        loop {
            let mut trial = None;
            if self.is_outage() {
                let guard = self.trial.lock().await;
                trial = self.is_outage().then_some(guard);
            }
            let wait = self.state.borrow_mut().admit(self.clock.now(), is_write)?;
            if wait.is_zero() {
                return Ok(Turn { _trial: trial });
            }
            drop(trial);
            self.clock.sleep(wait).await;
        }
    }

    pub(crate) fn is_outage(&self) -> bool {
        self.state.borrow().outage.is_some()
    }

    /// Holds back all requests until `time`. Fails if that is too far away to wait for.
    pub(crate) fn close_until(&self, time: Instant) -> Result<(), NoAnswer> {
        let mut state = self.state.borrow_mut();
        state.not_before = state.not_before.max(time);
        state.asked_wait(self.clock.now()).map(drop)
    }

    pub(crate) fn note_answer(&self) {
        let mut state = self.state.borrow_mut();
        state.failures_in_a_row = 0;
        state.outage = None;
    }

    /// Notes a request that will not be tried again.
    pub(crate) fn note_failure(&self, error: &NoAnswer) {
        let mut state = self.state.borrow_mut();
        state.failures_in_a_row += 1;
        if state.failures_in_a_row >= FAILURES_OF_AN_OUTAGE {
            state.outage = Some(Outage { error: error.clone(), next_trial: self.clock.now() + REST_IN_AN_OUTAGE });
        }
    }
}

impl State {
    /// How long the request has to wait. With 0, it counts as sent.
    fn admit(&mut self, now: Instant, is_write: bool) -> Result<Duration, NoAnswer> {
        let asked_wait = self.asked_wait(now)?;
        if let Some(outage) = &self.outage
            && now < outage.next_trial
        {
            return Err(outage.error.clone());
        }
        if asked_wait > Duration::ZERO || !is_write {
            return Ok(asked_wait);
        }
        if self.writes.len() == WRITES_IN_A_MINUTE {
            let free_at = self.writes[0] + Duration::from_mins(1);
            if now < free_at {
                return Ok(free_at - now);
            }
            self.writes.pop_front();
        }
        self.writes.push_back(now);
        Ok(Duration::ZERO)
    }

    fn asked_wait(&self, now: Instant) -> Result<Duration, NoAnswer> {
        let wait = self.not_before - now;
        if wait > LONGEST_WAIT {
            return Err(NoAnswer::RateLimited { until: self.not_before });
        }
        Ok(wait)
    }
}
