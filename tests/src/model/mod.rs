//! A model check of the lock. Ebb's runs, their keepers, cdkd processes and an operator use one lock object, with lost replies,
//! late requests, crashes, stops, wrong clocks and expired leases. The decisions are made by `ebb_engine::lock`, as in the
//! functions; only the bucket, the clients and the time are modelled.

mod bucket;
mod clients;
mod run;
pub mod scenes;

use std::time::Duration;

pub use bucket::{DelayedRequest, Delivery};
pub use clients::{Cdkd, Ebb, Keeper, Operator, Phase};
use ebb_engine::lock::{Acquired, AcquiredBy, LockBody, Machine, Transition};
use ebb_model::Instant;
pub use run::{Report, check};
use stateright::{Model, Property};

/// The time at the start. It is not 0, because clocks can be slow.
pub(crate) const START: Instant = Instant::from_secs(10_000);
/// The longest time of one SDK operation with its retries.
const OPERATION: Duration = Duration::from_secs(20);
/// The longest time after which a request takes effect whose sender gave up.
const LATE: Duration = Duration::from_secs(10);
/// The timeout of every function.
const FUNCTION: Duration = Duration::from_mins(1);
/// How long the keeper waits between close and finish.
const DRAIN: Duration = Duration::from_secs(75);
/// How long an operator waits after force-unlock before the next deployment: until no call can start (10 s) and all running calls
/// have ended (20 s).
const OPERATOR_WAITS: Duration = Duration::from_secs(30);

/// One configuration to check: the clients, and the limits of what they do.
#[derive(Clone, Debug)]
pub struct Scene {
    pub name: &'static str,
    /// How many milliseconds the clock of each Ebb run is ahead of S3's. The first run has a keeper and can be stopped.
    pub ebbs: Vec<i64>,
    /// The number of cdkd processes that renew and release their lock with conditional requests.
    pub cdkd: u8,
    /// An old cdkd process: it never renews its lock, works after the lease ended, and deletes the lock without a condition.
    pub old_cdkd: bool,
    /// An operator who removes the lock once and starts a cdkd process later.
    pub operator: bool,
    /// How many requests may fail.
    pub faults: u8,
    /// How often each run may call acquire.
    pub acquires: u8,
    /// How often each client may renew its lock.
    pub renewals: u8,
    /// How many mutating calls each run may make, and how often its workers may read the lock.
    pub calls: u8,
    pub reads: u8,
    /// How often the time may move forward.
    pub advances: u8,
    /// The duration of the drain. It is too short in one scene, which must fail.
    pub drain: Duration,
    /// The longest duration of a mutating call. It is too long in one scene, which must fail.
    pub call: Duration,
}

impl Scene {
    /// One Ebb run, with the real durations.
    pub fn new(name: &'static str) -> Self {
        Scene {
            name,
            ebbs: vec![0],
            cdkd: 0,
            old_cdkd: false,
            operator: false,
            faults: 1,
            acquires: 2,
            renewals: 1,
            calls: 1,
            reads: 2,
            advances: 10,
            drain: DRAIN,
            call: OPERATION,
        }
    }
}

/// The state of the model.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// S3's clock.
    pub now: Instant,
    pub lock: Option<LockBody>,
    /// The Ebb runs with their keepers.
    pub ebbs: Vec<Ebb>,
    /// The cdkd processes. If there is an operator, the last one belongs to the operator.
    pub cdkd: Vec<Cdkd>,
    /// Whether the old cdkd process believes that it holds the lock.
    pub old: Option<bool>,
    pub operator: Operator,
    /// Requests whose client gave up, but that may still take effect.
    pub delayed: Vec<DelayedRequest>,
    /// How many faults and moves of the time are left.
    pub faults: u8,
    pub advances: u8,
    /// A client deleted the valid lock of another one.
    pub foreign_delete: Option<String>,
    /// An Ebb call started more than 10 s after its lock was closed, released or removed.
    pub late_start: bool,
    /// Whether these situations happened. Each scene must reach them.
    pub took_over: bool,
    pub recognised: bool,
    pub kept: bool,
}

/// What can happen next. The `usize` is the client's index in its list.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    /// The time moves to the next change.
    Advance,
    /// The teardown's execution is stopped or fails.
    Stop(usize),
    /// The acquire function is invoked.
    Acquire(usize),
    /// The acquire function crashes.
    AcquireCrashes(usize),
    /// The acquire function sends its next request.
    AcquireSends(usize, Delivery),
    /// A worker reads the lock.
    Read(usize),
    /// A worker starts a mutating call.
    Call(usize),
    /// The call ends.
    CallEnds(usize),
    /// Everything is deleted, so the run ends.
    Finish(usize),
    /// The finalizer sends its next request to release the lock.
    FinishSends(usize, Delivery),
    /// The keeper continues.
    Tick(usize),
    /// The keeper sends its next request.
    KeeperSends(usize, Delivery),
    /// A cdkd process starts, renews its lock, or ends.
    CdkdAcquires(usize),
    CdkdRenews(usize),
    CdkdReleases(usize),
    /// A cdkd process sends its next request.
    CdkdSends(usize, Delivery),
    /// The old cdkd process creates or deletes the lock.
    OldAcquires,
    OldReleases,
    /// The operator removes the lock.
    ForceUnlock,
    /// A late request takes effect.
    Late(usize),
}

/// Records how an acquire ended.
pub(crate) fn note_acquired(state: &mut State, verdict: &Acquired) {
    if let Acquired::Held { acquired_by, .. } = verdict {
        match acquired_by {
            AcquiredBy::TookOver { .. } => state.took_over = true,
            AcquiredBy::Ours => state.recognised = true,
            AcquiredBy::Created => {}
        }
    }
}

/// Passes a reply to a state machine of the lock. Returns its next state, or its verdict as an error.
pub(crate) fn apply_reply<M: Machine>(machine: M, reply: ebb_engine::lock::Reply, now: Instant) -> Result<M, M::Verdict> {
    match machine.on_reply(reply, now) {
        Transition::Next(next) => Ok(next),
        Transition::Done(verdict) => Err(verdict),
    }
}

impl Model for Scene {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let operators = u8::from(self.operator);
        vec![State {
            now: START,
            lock: None,
            ebbs: (0..self.ebbs.len()).map(|index| Ebb::new(self, index)).collect(),
            cdkd: (0..self.cdkd + operators).map(|_| Cdkd::new(self)).collect(),
            old: self.old_cdkd.then_some(false),
            operator: Operator::Watching,
            delayed: Vec::new(),
            faults: self.faults,
            advances: self.advances,
            foreign_delete: None,
            late_start: false,
            took_over: false,
            recognised: false,
            kept: false,
        }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        // An error was found, so the checker does not need to continue from here.
        if state.foreign_delete.is_some() || state.late_start {
            return;
        }
        if state.advances > 0 && self.next_instant(state).is_some() {
            actions.push(Action::Advance);
        }
        self.ebb_actions(state, actions);
        self.cdkd_actions(state, actions);
        actions.extend((0..state.delayed.len()).map(Action::Late));
    }

    fn next_state(&self, last: &State, action: Action) -> Option<State> {
        let mut state = last.clone();
        self.act(&mut state, action);
        for ebb in &mut state.ebbs {
            ebb.normalise();
        }
        (state != *last).then_some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut properties = vec![
            Property::always("no two clients may start a mutating call at the same instant", |scene: &Scene, state: &State| {
                scene.may_start(state, None) <= 1
            }),
            Property::always("no client may start a call while a call of another Ebb run is running", |scene: &Scene, state| {
                scene.calls_are_alone(state)
            }),
            Property::always("only the owner or the operator removes a lock before it expires", |_, state: &State| {
                state.foreign_delete.is_none()
            }),
            Property::always("no call starts later than 10 s after a close, a release or a removal", |_, state: &State| {
                !state.late_start
            }),
            Property::always(
                "a keeper that ended leaves no lock, unless the bucket refused the release",
                |scene: &Scene, state: &State| scene.nothing_is_stuck(state),
            ),
            Property::sometimes("a run holds the lock and works", |_, state: &State| {
                state.ebbs.iter().any(|ebb| ebb.call.is_some())
            }),
            Property::sometimes("a keeper releases the lock of a run that was stopped", |_, state: &State| state.kept),
        ];
        if self.acquires > 1 && self.faults > 0 {
            properties
                .push(Property::sometimes("a repeated acquire recognises its own lock", |_, state: &State| state.recognised));
        }
        if self.ebbs.len() > 1 || self.cdkd > 0 {
            properties.push(Property::sometimes("an expired lock is taken over", |_, state: &State| state.took_over));
        }
        properties
    }
}

/// Returns what a clock shows at `at` if it is `skew` milliseconds ahead.
pub(crate) fn skewed(at: Instant, skew: i64) -> Instant {
    Instant::from_millis(at.as_millis().saturating_add_signed(skew))
}
