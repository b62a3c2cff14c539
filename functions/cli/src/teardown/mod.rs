//! `ebb plan` and `ebb destroy`.

mod effects;
mod flags;
pub(crate) mod progress;
pub(crate) mod route;
mod sender;
mod several;
pub(crate) mod show;
mod slips;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use ebb_core::base::warning::WarningKind;
use ebb_core::{RunOutput, RunResult};
pub(crate) use flags::{DestroyArgs, PlanArgs, TeardownFlags};
use route::{Plan, Route, Wait};
use serde_json::Value;
use several::Several;

use crate::args::Global;
use crate::ended::Ended;
use crate::error::{Error, ExitCode, Result, worse};
use crate::screen::Screen;

/// Shows a plan for each stack. Exits as their teardowns would.
pub(crate) async fn plan(stacks: &[String], flags: &TeardownFlags, global: &Global, screen: &Screen) -> Result<ExitCode> {
    let requests = stacks.iter().map(|stack| flags.request(stack, global)).collect::<Result<Vec<Value>>>()?;
    let (route, mut code) = (Route::find(global, flags.answer_timeout).await?, 0);
    for (n, mut request) in requests.into_iter().enumerate() {
        if n > 0 {
            screen.line("");
        }
        route.complete(&mut request, &flags.at.place)?;
        let plan = route.plan(&request, screen).await?;
        show::plan(&plan, &request, global, screen);
        let mut ended = plan.ended;
        // A program may follow the first of `nextInputs` whatever the plan says.
        if !screen.is_json && is_of_leftovers(&request) && deletes_nothing(&ended) {
            ended = without_a_start(ended, &request, screen);
        }
        ended.json["exitCode"] = foreseen(&ended, &request).into();
        code = worse(code, show::end(ended, &request, global, screen));
    }
    Ok(code)
}

/// Tears the stacks down one after the other. If one fails, only those stay that it needs.
pub(crate) async fn destroy(args: &DestroyArgs, global: &Global, screen: &Screen) -> Result<ExitCode> {
    let named = args.stacks.iter().enumerate().filter(|(n, stack)| !args.stacks[..*n].contains(stack));
    let mut requests = named.map(|(_, stack)| args.flags.request(stack, global)).collect::<Result<VecDeque<Value>>>()?;
    let route = Route::find(global, args.flags.answer_timeout).await?;
    requests.iter_mut().try_for_each(|request| route.complete(request, &args.flags.at.place))?;
    let destroy = Destroy { args, route, global, screen };
    destroy.refuse_slips(requests.make_contiguous()).await?;
    // Leftovers import nothing from each other.
    if !requests.iter().any(is_of_leftovers)
        && let Some(several) = Several::of(&destroy, requests.make_contiguous()).await?
    {
        return several.tear_down().await;
    }
    // An older installation does not say which stacks need each other, and only its refusals give an order.
    let (mut code, mut put_off) = (0, 0);
    while let Some(request) = requests.pop_front() {
        // It may wait for each of the others that has not been put off since the last teardown.
        let plan = if put_off < requests.len() { Some(destroy.route.plan(&request, screen).await?) } else { None };
        if plan.as_ref().is_some_and(|plan| plan.ended.is(RunResult::ActiveImports)) {
            put_off += 1;
            requests.push_back(request);
            continue;
        }
        let ended = match destroy.prepare_with(request.clone(), plan).await? {
            Prepared::Ready(request) => destroy.start(&request, destroy.wait()).await?,
            Prepared::Ended(ended) => Some(ended),
        };
        (code, put_off) = (worse(code, ended.map_or(0, |ended| show::end(ended, &request, global, screen))), 0);
        if !requests.is_empty() {
            screen.line("");
        }
    }
    Ok(code)
}

struct Destroy<'a> {
    args: &'a DestroyArgs,
    route: Route,
    global: &'a Global,
    screen: &'a Screen,
}

enum Prepared {
    /// The request, bound to its plan.
    Ready(Value),
    Ended(Ended),
}

impl Destroy<'_> {
    /// Shows the plan, and asks.
    async fn prepare(&self, request: Value) -> Result<Prepared> {
        self.prepare_with(request, None).await
    }

    /// The same with a `plan` that is already made.
    async fn prepare_with(&self, mut request: Value, plan: Option<Plan>) -> Result<Prepared> {
        let Destroy { args, route, global, screen } = self;
        // The holder of a lock may change the state, which would outdate a plan. A plan that is requested by event sends a mail.
        let is_blind = args.yes && (args.flags.options.lock_wait.is_some_and(|wait| wait > 0) || route.is_by_event());
        if !is_blind {
            let plan = match plan {
                Some(plan) => plan,
                None => route.plan(&request, screen).await?,
            };
            // Nobody should type the name for a teardown that the lock will refuse.
            if let Some(refusal) = refused_by_lock(&plan.ended, &request).filter(|_| !args.yes) {
                return Ok(Prepared::Ended(refusal));
            }
            show::plan(&plan, &request, global, screen);
            if !plan.ended.is(RunResult::DryRun) {
                return Ok(Prepared::Ended(plan.ended));
            }
            // With --yes the teardown itself refuses, so that Ebb's administrator hears of it.
            if !args.yes && foreseen(&plan.ended, &request) == 1 {
                return Ok(Prepared::Ended(refused(plan.ended)));
            }
            if !args.yes && is_of_leftovers(&request) && deletes_nothing(&plan.ended) {
                return Ok(Prepared::Ended(without_a_start(plan.ended, &request, screen)));
            }
            plan.bind(&mut request)?;
        }
        self.confirm(&request).await?;
        Ok(Prepared::Ready(request))
    }

    async fn confirm(&self, request: &Value) -> Result<()> {
        let stack = stack_of(request);
        let purpose = if is_of_leftovers(request) { "delete these leftovers of" } else { "tear down" };
        if self.args.yes { Ok(()) } else { self.screen.confirm(&format!("{purpose} {stack}"), stack).await }
    }

    async fn start(&self, request: &Value, wait: Wait) -> Result<Option<Ended>> {
        self.screen.line("");
        self.route.tear_down(request, wait, self.screen).await
    }

    fn wait(&self) -> Wait {
        if self.args.no_wait { Wait::UntilStarted } else { Wait::UntilEnded }
    }
}

fn stack_of(request: &Value) -> &str {
    request["stack"].as_str().unwrap_or_default()
}

fn is_of_leftovers(request: &Value) -> bool {
    request["onlyLeftovers"] == true || request["onlyLeftovers"].is_string()
}

/// The exit code of the teardown that would follow a dry run.
fn foreseen(dry_run: &Ended, request: &Value) -> ExitCode {
    let Some(plan) = dry_run.read::<RunOutput>().plan else { return dry_run.exit_code() };
    match (plan.guarded.is_empty(), plan.left.is_empty()) {
        (false, _) if request["skipGuarded"] != true => RunResult::Refused.exit_code(),
        (true, true) => 0,
        _ => RunResult::Partial.exit_code(),
    }
}

/// Whether a dry run has found that every resource stays. There is then nothing to agree to.
fn deletes_nothing(dry_run: &Ended) -> bool {
    let RunOutput { plan, counts, .. } = dry_run.read();
    plan.zip(counts).is_some_and(|(plan, counts)| counts.retained + counts.left() == plan.resources)
}

/// The end of a plan that deletes nothing. It offers only the inputs that have another option.
fn without_a_start(mut dry_run: Ended, request: &Value, screen: &Screen) -> Ended {
    screen.text("", "With these options, nothing can be deleted.");
    dry_run.json["exitCode"] = foreseen(&dry_run, request).into();
    let is_new = |(name, value): (&String, &Value)| *value == true && request[name].is_null();
    if let Some(Value::Array(inputs)) = dry_run.json.get_mut("nextInputs") {
        inputs.retain(|next| next["input"].as_object().into_iter().flatten().any(is_new));
    }
    dry_run
}

/// How the teardown would end, if its dry run has found the stack locked and the request does not wait.
fn refused_by_lock(dry_run: &Ended, request: &Value) -> Option<Ended> {
    let RunOutput { stack, region, account, mut warning_kinds, .. } = dry_run.read();
    let holder = warning_kinds.remove(&WarningKind::Locked).filter(|_| request["lockWait"].is_null())?;
    let output = RunOutput { stack, region, account, ..RunOutput::new(RunResult::LockHeld, holder) };
    Some(Ended::new(serde_json::json!(output), dry_run.json["execution"].as_str().unwrap_or_default()))
}

fn refused(mut dry_run: Ended) -> Ended {
    let Value::Object(refusal) = Error::of(RunResult::Refused, dry_run.read::<RunOutput>().message).json() else {
        return dry_run;
    };
    refusal.into_iter().for_each(|(name, value)| dry_run.json[name] = value);
    dry_run.json["refusal"] = serde_json::json!(ebb_core::Refusal::Guarded);
    dry_run
}
