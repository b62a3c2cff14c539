//! `ebb plan` and `ebb destroy`.

mod flags;
pub(crate) mod progress;
pub(crate) mod route;
mod sender;
pub(crate) mod show;

use std::collections::VecDeque;

use ebb_core::{RunOutput, RunResult};
pub(crate) use flags::{DestroyArgs, PlanArgs};
use route::{Route, Wait};
use serde_json::Value;

use crate::args::Global;
use crate::ended::Ended;
use crate::error::{Error, ExitCode, Result, worse};
use crate::screen::Screen;

/// Exits as the teardown would.
pub(crate) async fn plan(args: &PlanArgs, global: &Global, screen: &Screen) -> Result<ExitCode> {
    let mut request = args.flags.request(&args.stack)?;
    let route = Route::find(global, args.flags.answer_timeout).await?;
    route.complete(&mut request, &args.flags.at.place);
    let plan = route.plan(&request, screen).await?;
    show::plan(&plan, &request, screen);
    let mut ended = plan.ended;
    ended.json["exitCode"] = foreseen(&ended, &request).into();
    Ok(show::end(ended, &request, global, screen))
}

/// Tears the stacks down one after the other. One that fails does not keep the others.
pub(crate) async fn destroy(args: &DestroyArgs, global: &Global, screen: &Screen) -> Result<ExitCode> {
    let named = args.stacks.iter().enumerate().filter(|(n, stack)| !args.stacks[..*n].contains(stack));
    let mut requests = named.map(|(_, stack)| args.flags.request(stack)).collect::<Result<VecDeque<Value>>>()?;
    let route = Route::find(global, args.flags.answer_timeout).await?;
    requests.iter_mut().for_each(|request| route.complete(request, &args.flags.at.place));
    let destroy = Destroy { args, route, global, screen };
    let (mut code, mut put_off) = (0, 0);
    while let Some(request) = requests.pop_front() {
        // It may go after each of the others that has not been put off since the last teardown.
        match destroy.one(request.clone(), put_off < requests.len()).await? {
            Turn::Ended(ended) => (code, put_off) = (worse(code, ended), 0),
            Turn::Later => {
                put_off += 1;
                requests.push_back(request);
                continue;
            }
        }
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

enum Turn {
    Ended(ExitCode),
    /// Another stack imports from it, which may be one of those that are named.
    Later,
}

impl Destroy<'_> {
    async fn one(&self, mut request: Value, may_wait: bool) -> Result<Turn> {
        let Destroy { args, route, global, screen } = self;
        let stack = request["stack"].as_str().unwrap_or_default().to_owned();
        // Whoever waits for a lock expects the state to change. By event, each plan would be a mail to the app's owner.
        let is_blind = args.yes && (args.flags.options.lock_wait.is_some_and(|wait| wait > 0) || route.is_by_event());
        if !is_blind || may_wait {
            let plan = route.plan(&request, screen).await?;
            if plan.ended.is(RunResult::ActiveImports) && may_wait {
                return Ok(Turn::Later);
            }
            if !is_blind {
                show::plan(&plan, &request, screen);
                if !plan.ended.is(RunResult::DryRun) {
                    return Ok(Turn::Ended(show::end(plan.ended, &request, global, screen)));
                }
                // With --yes the teardown itself refuses, so that the app's owner hears of it.
                if !args.yes && foreseen(&plan.ended, &request) == 1 {
                    return Ok(Turn::Ended(show::end(refused(plan.ended), &request, global, screen)));
                }
                plan.bind(&mut request)?;
            }
        }
        if !args.yes {
            screen.confirm(&format!("tear down {stack}"), &stack).await?;
        }
        screen.line("");
        let wait = if args.no_wait { Wait::UntilStarted } else { Wait::UntilEnded };
        Ok(Turn::Ended(match route.tear_down(&request, wait, screen).await? {
            Some(ended) => show::end(ended, &request, global, screen),
            None => 0,
        }))
    }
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

fn refused(mut dry_run: Ended) -> Ended {
    let Value::Object(refusal) = Error::of(RunResult::Refused, dry_run.read::<RunOutput>().message).json() else {
        return dry_run;
    };
    refusal.into_iter().for_each(|(name, value)| dry_run.json[name] = value);
    dry_run
}
