//! `ebb destroy` of stacks that need each other. The [`Group`] of a sweep says which of them are checked or start next, and with
//! whom. This file shows the plans, asks the person, and starts the teardowns.

use ebb_core::request::{MAX_ID_BYTES, MAX_IDS};
use ebb_core::sweep::Group;
use ebb_core::sweep::group::{Row, Status};
use ebb_core::sweep::named::{self, NamedStack};
use ebb_core::sweep::payload::{ReadResultRequest, StackResult};
use ebb_core::{RunOutput, RunResult};
use serde_json::{Value, json};

use super::route::{Plan, Wait};
use super::{Destroy, Prepared, show, stack_of};
use crate::ended::Ended;
use crate::error::{ExitCode, Result, worse};
use crate::request::set;

const NOT_CLEAN: &str = "it can only be deleted together with stacks that need it, and its plan is not clean";

struct Stack<'a> {
    request: &'a Value,
    named: NamedStack,
    /// Its dry run with the others of its cycle, until the person has agreed to it.
    plan: Option<Plan>,
    /// The request of that dry run. Once the person has agreed, it is bound to the plan.
    checked: Option<Value>,
    /// How its last execution ended. A teardown that had to leave something for its cycle is followed by another.
    ended: Option<Ended>,
    is_shown: bool,
}

pub(super) struct Several<'a> {
    destroy: &'a Destroy<'a>,
    /// By the numbers of their rows. Those that can never start have no row, and come last.
    stacks: Vec<Stack<'a>>,
    group: Group,
    code: ExitCode,
}

impl<'a> Several<'a> {
    /// Asks the installation which of the stacks need each other. `None` if it names none.
    pub(super) async fn of(destroy: &'a Destroy<'a>, requests: &'a [Value]) -> Result<Option<Several<'a>>> {
        let mut stacks = Vec::new();
        for request in requests.iter().filter(|_| requests.len() > 1) {
            let others = requests.iter().map(stack_of).filter(|other| *other != stack_of(request)).map(str::to_owned);
            let plan = destroy.route.plan(&going_with(request, others), destroy.screen).await?;
            let RunOutput { region, needed_by, .. } = plan.ended.read();
            let named = NamedStack { stack: stack_of(request).to_owned(), region: region.unwrap_or_default(), needed_by };
            stacks.push(Stack { request, named, plan: None, checked: None, ended: None, is_shown: false });
        }
        let Some(group) = named::group(&Vec::from_iter(stacks.iter().map(|stack| stack.named.clone()))) else { return Ok(None) };
        stacks.sort_by_key(|stack| group.stacks.iter().position(|row| row.stack == stack.named.stack).unwrap_or(usize::MAX));
        Ok(Some(Several { destroy, stacks, group, code: 0 }))
    }

    pub(super) async fn tear_down(mut self) -> Result<ExitCode> {
        loop {
            let turn = self.group.next_turn();
            let unchecked = Vec::from_iter(turn.iter().filter(|row| self.group.needs_check(row)).map(|row| row.n));
            match Vec::from_iter(turn.iter().map(|row| row.n)) {
                turn if turn.is_empty() => break,
                turn if unchecked.is_empty() => self.start(&turn).await?,
                _ => self.check(&unchecked).await?,
            }
            for status in [Status::Ended, Status::Blocked] {
                self.show(|group, n| group.stacks.get(n).is_some_and(|row| row.status == status)).await?;
            }
        }
        self.show(|_, _| true).await?;
        Ok(self.code)
    }

    /// Makes the plans of stacks of a cycle.
    async fn check(&mut self, turn: &[usize]) -> Result<()> {
        self.begin(turn);
        let mut results = Vec::new();
        for &n in turn {
            let request = self.request(n);
            let plan = self.destroy.route.plan(&request, self.destroy.screen).await?;
            results.push(self.result(n, &plan.ended));
            let stack = &mut self.stacks[n];
            (stack.plan, stack.checked) = (Some(plan), Some(request));
        }
        self.group = self.group.clone().advance(&results, false);
        for result in results.iter().filter(|result| !result.is_clean_plan()) {
            let (plan, request) = (self.stacks[result.n].plan.take(), self.stacks[result.n].checked.take());
            if let Some((plan, request)) = plan.zip(request).filter(|_| self.group.stacks[result.n].status == Status::Ended) {
                self.stacks[result.n].ended = Some(self.not_clean(result.n, plan, &request));
            }
        }
        Ok(())
    }

    /// Starts a stack, or the stacks of a cycle at once: AWS may delete something of one only when another has freed it.
    async fn start(&mut self, turn: &[usize]) -> Result<()> {
        if !self.agree_to_cycle(turn[0]).await? {
            return Ok(());
        }
        let mut requests = Vec::new();
        for &n in turn {
            let mut request = self.request(n);
            if let Some(agreed) = &self.stacks[n].checked {
                ["region", "expectedLastModified", "plan"].into_iter().for_each(|field| set(&mut request, field, &agreed[field]));
            } else {
                request = match self.destroy.prepare(request).await? {
                    Prepared::Ready(request) => request,
                    Prepared::Ended(ended) => {
                        self.end_before_start(n, ended);
                        return Ok(());
                    }
                };
            }
            requests.push(request);
        }
        self.begin(turn);
        let is_awaited = |row: &Row| turn.iter().any(|n| row.after.contains(n) || row.goes_with.contains(n));
        let wait = if self.group.stacks.iter().any(is_awaited) { Wait::UntilEnded } else { self.destroy.wait() };
        self.destroy.screen.line("");
        let ends = self.destroy.route.tear_down_together(&requests, wait, self.destroy.screen).await?;
        let mut results = Vec::new();
        for (&n, ended) in turn.iter().zip(ends) {
            results.extend(ended.as_ref().map(|ended| self.result(n, ended)));
            let stack = &mut self.stacks[n];
            (stack.is_shown, stack.checked, stack.ended) = (ended.is_none(), None, ended);
        }
        self.group = self.group.clone().advance(&results, false);
        Ok(())
    }

    /// Asks for all plans of the stack's cycle before its next delete, and makes them again afterwards: one stack that was deployed
    /// in between would be refused while the others delete what it needs. Returns whether all are as they were.
    async fn agree_to_cycle(&mut self, of: usize) -> Result<bool> {
        let Destroy { route, global, screen, .. } = self.destroy;
        let cycle = self.group.stacks.iter().filter(|row| row.n == of || row.goes_with.contains(&of));
        let cycle = Vec::from_iter(cycle.filter(|row| row.status == Status::Waiting).map(|row| row.n));
        for &n in &cycle {
            let Stack { plan, checked, .. } = &mut self.stacks[n];
            let Some((plan, request)) = plan.take().zip(checked.as_mut()) else { continue };
            show::plan(&plan, request, global, screen);
            plan.bind(request)?;
            self.destroy.confirm(request).await?;
        }
        for &n in &cycle {
            let Some(request) = self.stacks[n].checked.clone() else { continue };
            let plan = route.plan(&request, screen).await?;
            if !result_of(&plan.ended).is_clean_plan() {
                let ended = self.not_clean(n, plan, &request);
                self.end_before_start(n, ended);
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn begin(&mut self, turn: &[usize]) {
        self.group = self.group.clone().start(turn.iter().map(|n| (*n, Ok(()))).collect(), false);
    }

    fn end_before_start(&mut self, n: usize, ended: Ended) {
        let RunOutput { result, message, .. } = ended.read();
        self.group = self.group.clone().start(vec![(n, Err(result.because(message)))], false);
        self.stacks[n].ended = Some(ended);
    }

    /// Shows a plan with which a cycle cannot be deleted, and returns the end of its stack.
    fn not_clean(&self, n: usize, plan: Plan, request: &Value) -> Ended {
        show::plan(&plan, request, self.destroy.global, self.destroy.screen);
        if plan.ended.is(RunResult::DryRun) { self.not_started(n, RunResult::Refused, NOT_CLEAN) } else { plan.ended }
    }

    fn result(&self, n: usize, ended: &Ended) -> StackResult {
        StackResult { n, step: self.group.step, ..result_of(ended) }
    }

    fn request(&self, n: usize) -> Value {
        let name = |other: &Row| match other.region.as_str() {
            "" => other.stack.clone(),
            region => format!("{region}/{}", other.stack),
        };
        going_with(self.stacks[n].request, self.group.going_with(&self.group.stacks[n]).into_iter().map(name))
    }

    /// Says once how each of the stacks that `is_meant` chooses has ended.
    async fn show(&mut self, is_meant: impl Fn(&Group, usize) -> bool) -> Result<()> {
        let Destroy { global, screen, .. } = self.destroy;
        for n in 0..self.stacks.len() {
            if self.stacks[n].is_shown || !is_meant(&self.group, n) {
                continue;
            }
            let ended = match self.stacks[n].ended.take() {
                Some(ended) => ended,
                None => self.why_it_waits(n).await?,
            };
            self.stacks[n].is_shown = true;
            self.code = worse(self.code, show::end(ended, self.stacks[n].request, global, screen));
            if self.stacks.iter().any(|stack| !stack.is_shown) {
                screen.line("");
            }
        }
        Ok(())
    }

    /// The end of a stack that has not started, because another one stays.
    async fn why_it_waits(&self, n: usize) -> Result<Ended> {
        let Destroy { route, global, screen, .. } = self.destroy;
        let Stack { request, named, .. } = &self.stacks[n];
        let stays = |other: &usize| *other != n && self.group.stacks.get(*other).is_none_or(Row::stays);
        let staying = Vec::from_iter((0..self.stacks.len()).filter(stays));
        let is_tied = |other: &&usize, imports: bool| {
            named.needed_by.iter().any(|by| by.imports == imports && self.stacks[**other].named.is(by))
        };
        let in_cycle = staying.iter().find(|other| self.group.stacks.get(n).is_some_and(|row| row.goes_with.contains(other)));
        let needing = staying.iter().find(|other| is_tied(other, false));
        let name = |other: &usize| &self.stacks[*other].named.stack;
        let why = match (in_cycle, needing) {
            (Some(other), _) => {
                format!(
                    "it can only be deleted together with {}, which is not deleted, so nothing of it was changed",
                    name(other)
                )
            }
            (None, Some(other)) if n < self.group.stacks.len() => {
                let other = name(other);
                format!("{other} needs it and is not deleted, so nothing of it was changed. Tear down {other} first")
            }
            // The installation's own refusal names the imports and the ways out.
            (None, _) => {
                let plan = route.plan(request, screen).await?;
                if !plan.ended.is(RunResult::DryRun) {
                    show::plan(&plan, request, global, screen);
                    return Ok(plan.ended);
                }
                let other = needing.or_else(|| staying.iter().find(|other| is_tied(other, true)));
                let other = other.map_or("another stack", |other| name(other).as_str());
                format!("it has to wait for {other}, which is not deleted, so nothing of it was changed")
            }
        };
        Ok(self.not_started(n, RunResult::ActiveImports, &why))
    }

    fn not_started(&self, n: usize, result: RunResult, why: &str) -> Ended {
        let region = Some(self.stacks[n].named.region.clone()).filter(|region| !region.is_empty());
        Ended { json: json!(RunOutput { region, ..RunOutput::new(result, why) }) }
    }
}

/// The end as a sweep reads it.
fn result_of(ended: &Ended) -> StackResult {
    StackResult::read(&ReadResultRequest { n: 0, step: 0, output: Some(ended.json.clone()), error: None, cause: None })
}

/// The request with as many more stacks in `goesWith` as it has room for. A nested stack cannot be named there.
fn going_with(request: &Value, others: impl Iterator<Item = String>) -> Value {
    let list = |field: &str| request[field].as_array().into_iter().flatten().filter_map(Value::as_str).map(str::to_owned);
    let used: usize = list("retainResources").chain(list("confirmResources")).map(|id| id.len()).sum();
    let mut room = MAX_ID_BYTES.saturating_sub(used);
    let names = list("goesWith").chain(others.filter(|name| !name.contains('~'))).take(MAX_IDS);
    let names: Vec<String> =
        names.take_while(|name| room.checked_sub(name.len()).inspect(|rest| room = *rest).is_some()).collect();
    let mut request = request.clone();
    set(&mut request, "goesWith", names);
    request
}
