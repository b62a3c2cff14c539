//! Runs an execution of a state machine as Step Functions does, and shows its [`Host`] the events of the
//! history and every payload.

use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::{Instant, text};
use futures::future::join_all;
use serde_json::{Value, json};
use tokio::sync::Semaphore;

use super::asl::{Catcher, Choice, Machine, Retrier, Rule, State, Task, Wait};
use super::paths::{RuntimeError, fill, find, get, store_result};

/// How a state failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
    /// An error with a name, which a state may retry or catch.
    Error { error: String, cause: String },
    /// The definition does not fit its data. No state can catch this.
    Runtime(RuntimeError),
}

impl Fault {
    /// An error.
    pub fn error(error: &str, cause: impl Into<String>) -> Self {
        Fault::Error { error: error.to_owned(), cause: cause.into() }
    }

    fn matches(&self, names: &[String]) -> bool {
        match self {
            Fault::Error { error, .. } => names
                .iter()
                .any(|name| name == error || name == "States.ALL" || (name == "States.TaskFailed" && error != "States.Timeout")),
            Fault::Runtime(_) => false,
        }
    }
}

impl From<RuntimeError> for Fault {
    fn from(broken: RuntimeError) -> Self {
        Fault::Runtime(broken)
    }
}

/// The resources of the tasks that start another execution.
pub const START: &str = "arn:aws:states:::states:startExecution";
pub const START_AND_WAIT: &str = "arn:aws:states:::states:startExecution.sync:2";

/// What surrounds one execution: the simulation, or a benchmark.
#[async_trait]
pub trait Host: Send + Sync {
    /// `$$.Execution`.
    fn execution(&self) -> Value;
    /// Adds events to its history.
    fn events(&self, more: u64);
    /// Sees every payload.
    fn measure(&self, what: &str, value: &Value);
    /// Sees each outermost state with its input.
    fn entered(&self, _state: &str, _input: &Value) {}
    /// Sees each error that a state catches.
    fn caught(&self, _state: &str, _next: &str, _fault: &Fault) {}
    /// The pause before a retry.
    fn jitter(&self, most: Duration) -> Duration;
    fn now(&self) -> Instant;
    async fn sleep(&self, duration: Duration);
    /// Does the work of a task.
    async fn invoke(&self, resource: &str, parameters: Value) -> Result<Value, Fault>;
}

/// Runs one execution.
pub struct Runner<H> {
    pub host: H,
}

/// The states of a state machine or of a Map's processor, by name.
struct Scope<'a> {
    states: &'a BTreeMap<String, State>,
    /// The item of a Map.
    item: Option<Value>,
    /// A redrive can continue in an outermost state only.
    outermost: bool,
}

type StateFuture<'a> = Pin<Box<dyn Future<Output = Result<Value, Fault>> + Send + 'a>>;

impl<H: Host> Runner<H> {
    /// Runs `machine` from its start, or from a state with its input.
    pub async fn run(&self, machine: &Machine, from: &str, input: Value) -> Result<Value, Fault> {
        self.host.events(1);
        let scope = Scope { states: &machine.states, item: None, outermost: true };
        let limit = Duration::from_secs(machine.timeout_seconds);
        match tokio::time::timeout(limit, self.walk(&scope, from, input)).await {
            Ok(result) => result,
            Err(_) => Err(Fault::error("States.Timeout", "")),
        }
    }

    fn walk<'a>(&'a self, scope: &'a Scope<'a>, start: &'a str, input: Value) -> StateFuture<'a> {
        Box::pin(async move {
            let (mut at, mut value) = (start.to_owned(), input);
            loop {
                self.host.measure(&at, &value);
                if scope.outermost {
                    self.host.entered(&at, &value);
                }
                let state = scope.states.get(&at).ok_or_else(|| format!("there is no state {at}"))?;
                let context = self.context(scope, 0);
                let (result, next) = match state {
                    State::Task(task) => {
                        self.host.events(2);
                        let outcome = self.task(scope, task, &value).await;
                        let next = if task.end { None } else { task.next.clone() };
                        match outcome {
                            Ok(result) => (store_result(&task.result_path, value, result)?, next),
                            Err(fault) => {
                                let (value, next) = self.caught(&at, &task.catch, fault, value)?;
                                (value, Some(next))
                            }
                        }
                    }
                    State::Choice(choice) => {
                        self.host.events(2);
                        let next = self.choose(choice, &value, &context)?;
                        (value, Some(next))
                    }
                    State::Pass(pass) => {
                        self.host.events(2);
                        let result = match (&pass.result, &pass.parameters) {
                            (Some(result), _) => result.clone(),
                            (None, Some(parameters)) => fill(parameters, &value, &context)?,
                            (None, None) => value.clone(),
                        };
                        let next = if pass.end { None } else { pass.next.clone() };
                        (store_result(&pass.result_path, value, result)?, next)
                    }
                    State::Wait(wait) => {
                        self.host.events(2);
                        self.wait(&at, wait, &value, &context).await?;
                        (value, Some(wait.next.clone()))
                    }
                    State::Map(map) => {
                        self.host.events(4);
                        let items = get(&map.items_path, &value, &context)?
                            .as_array()
                            .ok_or_else(|| "the items are no list".to_owned())?
                            .clone();
                        match self.map(map, items, &value).await {
                            Ok(results) => (store_result(&map.result_path, value, results)?, Some(map.next.clone())),
                            Err(fault) => {
                                let (value, next) = self.caught(&at, &map.catch, fault, value)?;
                                (value, Some(next))
                            }
                        }
                    }
                    State::Succeed(succeed) => {
                        self.host.events(2);
                        return match &succeed.output_path {
                            Some(path) => Ok(get(path, &value, &context)?.clone()),
                            None => Ok(value),
                        };
                    }
                    State::Fail(fail) => {
                        self.host.events(1);
                        let text = |path: &str| -> Result<String, RuntimeError> {
                            let found = get(path, &value, &context)?;
                            found.as_str().map(str::to_owned).ok_or_else(|| format!("{path} of {at} is no text: {found}"))
                        };
                        return Err(Fault::Error { error: text(&fail.error_path)?, cause: text(&fail.cause_path)? });
                    }
                };
                self.host.measure(&at, &result);
                match next {
                    Some(next) => (at, value) = (next, result),
                    None => return Ok(result),
                }
            }
        })
    }

    fn context(&self, scope: &Scope<'_>, retries: u32) -> Value {
        let mut context = json!({"Execution": self.host.execution(), "State": {"RetryCount": retries}});
        if let Some(item) = &scope.item {
            context["Map"] = json!({"Item": {"Value": item}});
        }
        context
    }

    async fn wait(&self, at: &str, wait: &Wait, input: &Value, context: &Value) -> Result<(), RuntimeError> {
        let seconds = match (wait.seconds, &wait.seconds_path, &wait.timestamp_path) {
            (Some(seconds), None, None) => seconds,
            (None, Some(path), None) => {
                get(path, input, context)?.as_u64().ok_or_else(|| format!("{path} is no number of seconds"))?
            }
            (None, None, Some(path)) => {
                let until = get(path, input, context)?.as_str().ok_or_else(|| format!("{path} is no time"))?;
                // Ebb writes times in one form, which sorts as text.
                (0..)
                    .step_by(60)
                    .find(|seconds| *text::iso(self.host.now() + Duration::from_secs(*seconds)) >= *until)
                    .unwrap_or_default()
            }
            _ => return Err(format!("{at} needs one of Seconds, SecondsPath and TimestampPath")),
        };
        self.host.sleep(Duration::from_secs(seconds)).await;
        Ok(())
    }

    /// Runs a task, with its retries.
    async fn task(&self, scope: &Scope<'_>, task: &Task, input: &Value) -> Result<Value, Fault> {
        let mut used = vec![0u32; task.retry.len()];
        let mut retries = 0;
        loop {
            self.host.events(3);
            let context = self.context(scope, retries);
            let parameters = fill(&task.parameters, input, &context)?;
            self.host.measure("a task's payload", &parameters);
            if task.resource == START_AND_WAIT {
                self.host.events(2);
            }
            let work = self.host.invoke(&task.resource, parameters);
            let outcome = match task.timeout_seconds {
                Some(seconds) => tokio::time::timeout(Duration::from_secs(seconds), work)
                    .await
                    .unwrap_or_else(|_| Err(Fault::error("States.Timeout", ""))),
                None => work.await,
            };
            let fault = match outcome {
                Ok(result) => {
                    self.host.measure("a task's result", &result);
                    return match &task.result_selector {
                        Some(selector) => Ok(fill(selector, &result, &context)?),
                        None => Ok(result),
                    };
                }
                Err(fault) => fault,
            };
            let Some(at) = task.retry.iter().position(|retrier| fault.matches(&retrier.error_equals)) else { return Err(fault) };
            let Some(pause) = self.pause(&task.retry[at], used[at]) else { return Err(fault) };
            used[at] += 1;
            retries += 1;
            self.host.sleep(pause).await;
        }
    }

    /// The time before the next retry, with full jitter. `None` after the last retry.
    fn pause(&self, retrier: &Retrier, used: u32) -> Option<Duration> {
        if used >= retrier.max_attempts {
            return None;
        }
        let backoff = retrier.interval_seconds as f64 * retrier.backoff_rate.powi(used as i32);
        let most = backoff.min(retrier.max_delay_seconds as f64);
        Some(self.host.jitter(Duration::from_secs_f64(most)))
    }

    fn caught(&self, at: &str, catchers: &[Catcher], fault: Fault, input: Value) -> Result<(Value, String), Fault> {
        let Some(catcher) = catchers.iter().find(|catcher| fault.matches(&catcher.error_equals)) else { return Err(fault) };
        self.host.caught(at, &catcher.next, &fault);
        let Fault::Error { error, cause } = fault else { return Err(fault) };
        Ok((store_result(&catcher.result_path, input, json!({"Error": error, "Cause": cause}))?, catcher.next.clone()))
    }

    fn choose(&self, choice: &Choice, input: &Value, context: &Value) -> Result<String, RuntimeError> {
        for rule in &choice.choices {
            if holds(rule, input, context)? {
                return rule.next.clone().ok_or_else(|| "a choice has no Next".to_owned());
            }
        }
        Ok(choice.default.clone())
    }

    async fn map(&self, map: &super::asl::Map, items: Vec<Value>, input: &Value) -> Result<Value, Fault> {
        let slots = Semaphore::new(map.max_concurrency.max(1));
        let one = |item: Value| {
            let slots = &slots;
            async move {
                let _slot = slots.acquire().await;
                self.host.events(2);
                let scope = Scope { states: &map.item_processor.states, item: Some(item), outermost: false };
                let selected = fill(&map.item_selector, input, &self.context(&scope, 0))?;
                self.walk(&scope, &map.item_processor.start_at, selected).await
            }
        };
        let results: Result<Vec<Value>, Fault> = join_all(items.into_iter().map(one)).await.into_iter().collect();
        Ok(Value::Array(results?))
    }
}

fn holds(rule: &Rule, input: &Value, context: &Value) -> Result<bool, RuntimeError> {
    if let Some(all) = &rule.and {
        for rule in all {
            if !holds(rule, input, context)? {
                return Ok(false);
            }
        }
        return Ok(true);
    }
    let variable = rule.variable.as_deref().ok_or("a rule without a variable")?;
    let found = find(variable, input, context)?;
    if let Some(present) = rule.is_present {
        return Ok(found.is_some() == present);
    }
    let found = found.ok_or_else(|| format!("the choice's variable {variable} does not exist"))?;
    match (&rule.string_equals, rule.boolean_equals, rule.numeric_greater_than, rule.numeric_equals) {
        (Some(text), None, None, None) => Ok(found.as_str() == Some(text)),
        (None, Some(value), None, None) => Ok(found.as_bool() == Some(value)),
        (None, None, Some(limit), None) => Ok(found.as_u64().is_some_and(|number| number > limit)),
        (None, None, None, Some(number)) => Ok(found.as_u64() == Some(number)),
        _ => Err("a rule needs exactly one comparison".to_owned()),
    }
}
