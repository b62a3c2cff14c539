//! Reads a run of the history from its execution.

use ebb_engine::sweep::select::Excluded;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_engine::sweep::summary::{StackReport, SweepOutput};
use ebb_engine::sweep::{Location, Sweep, SweepRequest};
use ebb_engine::{Guardrails, migrate};
use ebb_model::request::{DASHBOARD_PREFIX, NameInSweep, PLAN_PREFIX, is_name_of_command};
use ebb_model::{
    Execution, ExecutionArn, Instant, Request, Scope, account_of_role, is_account, is_region, is_stack_name, run_id, text,
};
use serde_json::Value;

use super::{Attention, HistoryRun, LeftStack, RunKind, StackAt, StartedBy, SweepEntry};
use crate::finished::Finished;
use crate::outcome::Outcome;
use crate::query::Place;

impl HistoryRun {
    /// What the name and the input of an execution say. `None` if its ARN is not valid.
    pub fn begun(arn: &str, execution: &Execution, guardrails: &Guardrails) -> Option<HistoryRun> {
        let parts = ExecutionArn::parse(arn)?;
        let input: Value = serde_json::from_str(&execution.input).unwrap_or_default();
        let request = &migrate::request(input.get("request").unwrap_or(&input));
        let teardown = Request::from_json(request);
        let mut run = HistoryRun {
            run_id: run_id(arn, execution.started_at),
            execution: arn.to_owned(),
            dry_run: teardown.dry_run,
            only_leftovers: teardown.scope() == Scope::Leftovers,
            started_by: started_by(parts.name, &input, request),
            started_at: execution.started_at,
            summary: "running".to_owned(),
            ..HistoryRun::default()
        };
        let is_valid = if parts.machine == format!("{}-sweep", guardrails.app) {
            let locations = locations(&execution.input, arn, &guardrails.default_prefix);
            run.kind = RunKind::Sweep;
            run.notice_hours = SweepRequest::parse(&execution.input).map_or(0, |request| request.notice_hours);
            run.sweep = request["name"].as_str().map(|name| text::cut(&text::ascii(name), 64));
            run.accounts = locations.iter().map(|location| account_of(location, parts.account).to_owned()).collect();
            run.accounts.sort();
            run.accounts.dedup();
            !locations.is_empty()
        } else {
            let role =
                teardown.target.as_ref().map(|target| account_of_role(&target.role_arn)).filter(|account| is_account(account));
            // An event without `target` does not mean the stack of that name in Ebb's account.
            let account = role.or(sender(&input)).unwrap_or(parts.account);
            run.accounts = vec![account.to_owned()];
            run.stack = is_stack_name(&teardown.stack).then(|| StackAt {
                stack: teardown.stack.clone(),
                region: teardown.region.clone().filter(|region| is_region(region)),
                account: Some(account.to_owned()),
                bucket: teardown.bucket.as_deref().map(text::display),
                prefix: Some(text::display(teardown.prefix.as_deref().unwrap_or(&guardrails.default_prefix))),
            });
            Request::parse(&execution.input).is_ok() && (role.is_some() || account == parts.account)
        };
        if run.accounts.is_empty() {
            run.accounts.push(parts.account.to_owned());
        }
        if run.started_by.is_some() {
            run.caller = teardown.context.shown_caller();
        }
        if is_valid {
            run.request = request.clone();
        }
        Some(run)
    }

    /// Reads the request of a teardown. Of that of a sweep, it has the options and the context.
    pub fn teardown_request(&self) -> Request {
        Request::from_json(&self.request)
    }

    /// Returns how the run has ended, or `None` while it runs.
    pub fn outcome(&self) -> Option<Outcome> {
        let outcome =
            self.output.as_ref().map(|output| Outcome::from_teardown(output, &self.teardown_request(), &self.execution));
        match outcome.or(self.result.map(|result| Outcome::from_result(result, None, false))) {
            // A person has asked for the teardown, and the list of stacks says that it was refused.
            Some(Outcome::StaysOnPurpose) if self.is_open() => Some(Outcome::Refused),
            outcome => outcome,
        }
    }

    /// How it ended, for people. For a refusal or a failure, `summary` has a code, which programs read.
    pub fn headline(&self) -> String {
        match self.outcome() {
            Some(outcome @ (Outcome::Refused | Outcome::Failed | Outcome::StaysOnPurpose)) => {
                outcome.words(self.dry_run).to_owned()
            }
            _ => text::display(&self.summary),
        }
    }

    /// Stores what a sweep has left, from its output: the stacks that are not done or have a problem, and the stuck leftovers.
    pub fn leave_stacks(&mut self, output: &SweepOutput, finished: &Finished, default_prefix: &str) {
        let locations = locations(&finished.input, &finished.execution, default_prefix);
        let home = ExecutionArn::parse(&finished.execution).map_or("", |arn| arn.account);
        let left = |stack: &str, region: &str, account: Option<&str>, number: Option<usize>, code: String| {
            let account = account.filter(|account| !account.is_empty()).unwrap_or(home);
            let own = Vec::from_iter(locations.iter().filter(|location| account_of(location, home) == account));
            let only = number.and_then(|n| locations.get(n)).or(if own.len() == 1 { own.first().copied() } else { None });
            let stack = StackAt {
                stack: stack.to_owned(),
                region: Some(region.to_owned()).filter(|region| !region.is_empty()),
                account: Some(account.to_owned()),
                bucket: only.and_then(|location| location.bucket.clone()),
                prefix: only.map(|location| location.prefix.clone()),
            };
            let place = only.map(place_of);
            let short_names = output.short_names.get(&stack.stack).cloned().unwrap_or_default();
            LeftStack {
                stack,
                owner: None,
                code,
                message: None,
                short_names,
                run_id: None,
                attention: Attention::Open,
                place,
                entry: None,
            }
        };
        let chosen = |stack: &StackReport| LeftStack {
            owner: stack.owner.clone(),
            message: stack.why_left(),
            run_id: stack.run_id.clone(),
            attention: if stack.is_spared() || stack.stays_with.is_some() { Attention::Spared } else { Attention::Open },
            entry: Some(SweepEntry::Chosen(Box::new(stack.clone()))),
            ..left(&stack.stack, &stack.region, Some(&stack.account), stack.location, stack.result.to_string())
        };
        let problem = |stack: &Excluded| {
            let left = left(&stack.stack, &stack.region, stack.account.as_deref(), stack.location, stack.problem?.to_string());
            let entry = Some(SweepEntry::Problem(Box::new(stack.clone())));
            Some(LeftStack { owner: stack.owner.clone(), message: Some(stack.reason.clone()), entry, ..left })
        };
        self.stacks = output.stacks.iter().filter(|stack| !stack.is_done()).map(chosen).collect();
        self.stacks.extend(output.excluded.iter().filter_map(problem));
        self.more = (output.counts.undone() + output.counts.problems).saturating_sub(self.stacks.len());
        self.unreadable = output.unreadable;
        self.stuck.clone_from(&output.stuck);
        self.has_more_stuck = output.counts.stuck > output.stuck.len();
    }

    /// For a sweep: whether a deployment makes each of its stacks too young.
    pub fn chooses_by_age(&self) -> bool {
        let locations = locations(&self.request.to_string(), &self.execution, "cdkd");
        !locations.is_empty() && locations.iter().all(Location::chooses_by_age)
    }

    /// For a sweep: whether even a push that changes nothing makes its stacks young again.
    pub fn counts_pushes(&self) -> bool {
        let locations = locations(&self.request.to_string(), &self.execution, "cdkd");
        !self.only_leftovers && !locations.is_empty() && locations.iter().all(|location| location.select.counts_pushes())
    }

    /// For a sweep: its places in the order of its request, each with its account.
    pub fn places(&self, default_prefix: &str) -> Vec<(Place, String)> {
        let home = ExecutionArn::parse(&self.execution).map_or("", |arn| arn.account);
        let locations = locations(&self.request.to_string(), &self.execution, default_prefix);
        locations.iter().map(|location| (place_of(location), account_of(location, home).to_owned())).collect()
    }

    /// Where the list of one of a sweep's calls is.
    pub fn place_of_call(&self, call: &StuckLeftover, default_prefix: &str) -> Option<Place> {
        let places = self.places(default_prefix);
        let number = call.location.or((places.len() == 1).then_some(0))?;
        places.into_iter().nth(number).map(|(place, _)| place)
    }
}

fn place_of(location: &Location) -> Place {
    Place { bucket: location.bucket.clone(), prefix: Some(location.prefix.clone()), target: location.target.clone() }
}

/// Returns the locations in the input of a sweep, or none if the request is not valid.
fn locations(input: &str, execution: &str, default_prefix: &str) -> Vec<Location> {
    let sweep = SweepRequest::parse(input).and_then(|request| Sweep::begin(request, execution, Instant::EPOCH, default_prefix));
    sweep.map(|sweep| sweep.locations).unwrap_or_default()
}

/// Returns the account of the location's role, or `home` if it has none.
fn account_of<'a>(location: &'a Location, home: &'a str) -> &'a str {
    location.target.as_ref().map_or(home, |target| account_of_role(&target.role_arn))
}

/// Tells what has started an execution: a sweep, the command, the dashboard or another account. `None` if nothing shows it.
/// The name counts before the input, which a person copies who starts an execution again in the console.
fn started_by(name: &str, input: &Value, request: &Value) -> Option<StartedBy> {
    if let Some(name) = NameInSweep::parse(name) {
        return Some(StartedBy::Sweep { sweep_id: name.sweep_id.to_owned(), name: None });
    }
    if request["stack"].as_str().or(request["name"].as_str()).is_some_and(|subject| is_name_of_command(name, subject)) {
        return Some(StartedBy::Command);
    }
    if name.strip_prefix(DASHBOARD_PREFIX).unwrap_or(name).starts_with(PLAN_PREFIX) {
        return Some(StartedBy::Dashboard);
    }
    sender(input).map(|account| StartedBy::Account { account: account.to_owned() })
}

/// The account that an event came from.
fn sender(input: &Value) -> Option<&str> {
    input["requestedBy"].as_str().filter(|account| is_account(account))
}
