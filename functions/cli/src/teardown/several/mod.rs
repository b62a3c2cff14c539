//! `ebb plan` and `ebb destroy` of several stacks. They have the order of a sweep.
//!
//! Take `ebb destroy Data Api Docs`, where a function of `Api` uses a table of `Data`:
//!
//! 1. A dry run of each stack, with the others in `goesWith`, shows that `Api` needs `Data` ([`order`]).
//! 2. Each stack is planned alone meanwhile. `Data` then gets another plan, which assumes that of `Api` ([`plans`]).
//! 3. The command shows the three plans as one, and asks one question.
//! 4. `Api` and `Docs` start together, and `Data` starts when `Api` is deleted ([`teardowns`]).

mod cycle;
mod locks;
mod order;
mod plans;
mod teardowns;
mod waiting;

use std::cell::{Cell, RefCell};

use ebb_engine::stack_order::group::{Group, GroupRow};
use ebb_engine::stack_order::named::NamedStack;
use ebb_engine::sweep::payload::StackResult;
use ebb_model::Request;
use ebb_model::id::nesting;
use ebb_model::request::{MAX_ID_BYTES, MAX_IDS};
pub(super) use locks::warn_of_locks;
pub(super) use order::FirstPlans;

use super::ends::Ends;
use super::route::Plan;
use super::steps::{Ready, Steps};
use crate::ended::Ended;

/// How many stacks are planned or torn down at the same time, unless a cycle has more.
const AT_ONCE: usize = 5;

struct RequestedStack<'a> {
    request: &'a Request,
    /// The same, from which the printed commands are made. If the stack may stay while one is locked, this names the others.
    for_advice: Request,
    named: NamedStack,

    /// Its latest dry run, until the command has shown it.
    planned: RefCell<Option<Planned>>,
    agreed: RefCell<Option<Agreed>>,
    /// First by its plan, and then by its teardown.
    stays: Cell<bool>,
    /// Whether the first plans show that a lock stops it, or a stack for which it has to wait.
    stays_for_lock: bool,
    /// A plan has shown that it would stay, so its grants count for the stacks that import from it.
    grants_count: Cell<bool>,
    /// Its end, if it may not start because the wait for a lock has run out.
    lock_refusal: Option<Ended>,
    /// If it is locked: the teardown that only records its refusal.
    to_refuse: Option<Ready>,
}

struct Planned {
    /// The request of the dry run.
    asked: Request,
    plan: Plan,
}

/// A plan that the command has shown. A wrong answer to its question ends the command.
struct Agreed {
    /// The request of the dry run.
    asked: Request,
    ready: Ready,
}

pub(super) struct Several<'a> {
    steps: &'a Steps<'a>,
    /// By the numbers of their rows. Those that can never start have no row, and come last.
    stacks: Vec<RequestedStack<'a>>,
    /// Before any stack has started.
    group: Group,
    /// The same with a row for each stack, and with the turns of those that share a resource.
    order: Group,
    /// The stacks that are still locked after the wait, or that `ebb plan` has found locked.
    locked: Vec<&'a str>,
    /// Whether the installation has named every tie, and can plan a stack before the earlier ones are deleted.
    pub(super) plans_ahead: bool,
}

impl Several<'_> {
    /// Returns a new record of how each stack ends, which knows their consumers.
    fn ends(&self) -> Ends<'_> {
        let stacks = self.stacks.iter().enumerate().map(|(n, stack)| (&stack.for_advice, self.consumers(n).to_vec()));
        Ends::in_order(self.steps, stacks)
    }

    /// [`RequestedStack::for_advice`] for one of the command's requests.
    pub(super) fn request_for_advice(&self, request: &Request) -> Request {
        self.stacks.iter().find(|stack| stack.request == request).map_or(request, |stack| &stack.for_advice).clone()
    }

    /// The stacks that have to be deleted before the stack `n`.
    fn consumers(&self, n: usize) -> &[usize] {
        self.group.stacks.get(n).map_or(&[], |row| &row.after)
    }

    /// The stacks that end before the stack `n` starts.
    fn before(&self, n: usize) -> impl Iterator<Item = usize> {
        self.order.before(n).into_iter()
    }

    /// Whether these stacks, which start together, stay whole because of a lock, or because another one stays.
    fn are_blocked(&self, members: &[usize]) -> bool {
        let stays = |other: &usize| !members.contains(other) && self.stacks[*other].stays.get();
        members.iter().any(|&n| {
            n >= self.group.stacks.len() || self.stacks[n].lock_refusal.is_some() || self.consumers(n).iter().any(stays)
        })
    }

    /// The request of the stack `n`, with these members of its cycle in `goesWith`. So is a stack that has access to it, and can only
    /// be deleted after it.
    fn request_with<'r>(&'r self, n: usize, others: impl IntoIterator<Item = &'r GroupRow>) -> Request {
        let name = |other: &GroupRow| match other.region.as_str() {
            "" => other.stack.clone(),
            region => format!("{region}/{}", other.stack),
        };
        let rows = &self.group.stacks;
        let producers = rows.get(n).into_iter().flat_map(|row| row.producers_with_access(rows));
        let going = producers.filter(|other| !self.stacks[other.n].stays.get() && !self.stacks[other.n].grants_count.get());
        going_with(self.stacks[n].request, others.into_iter().chain(going).map(name))
    }
}

/// The end as a sweep reads it.
fn result_of(ended: &Ended) -> StackResult {
    StackResult::from_output(0, 0, ended.output.clone())
}

/// The request with as many more stacks in `goesWith` as it has room for. A nested stack cannot be named there.
fn going_with(request: &Request, others: impl Iterator<Item = String>) -> Request {
    let ids = request.retain_resources.iter().chain(&request.confirm_resources);
    let mut room = MAX_ID_BYTES.saturating_sub(ids.map(String::len).sum());
    let own = request.goes_with.iter().cloned();
    let mut names = Vec::new();
    for name in own.chain(others.filter(|name| !nesting::is_nested(name))).take(MAX_IDS) {
        let Some(rest) = room.checked_sub(name.len()) else { break };
        room = rest;
        names.push(name);
    }
    Request { goes_with: names, ..request.clone() }
}
