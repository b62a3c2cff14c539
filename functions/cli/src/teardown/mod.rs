//! `ebb plan` and `ebb destroy`.

pub(crate) mod deleted;
mod drive;
mod ends;
mod flags;
pub(crate) mod progress;
pub(crate) mod route;
mod saving;
pub(crate) mod sender;
mod several;
pub(crate) mod show;
mod slips;
mod steps;
#[cfg(test)]
mod tests;

use std::cell::RefCell;

use drive::{Done, drive};
use ebb_engine::stack_order::group::{Group, Start};
use ebb_model::cause::warning::Warning;
use ebb_model::{Request, RunResult, Scope, WarningKind};
use ends::Ends;
pub(crate) use flags::{DestroyArgs, PlanArgs, TeardownFlags};
use route::{Route, Wait};
use several::{FirstPlans, Several};
use steps::{Layout, Mode, Prepared, Steps};

use crate::args::Global;
use crate::error::{ExitCode, Result};
use crate::screen::Screen;

const PLANNED_ALONE: &str = "Ebb has planned each stack alone. A teardown of all of them can also delete what one of these plans retains for another stack";

/// Shows what [`destroy`] would do, and exits as that would.
pub(crate) async fn plan(stacks: &[String], flags: &TeardownFlags, global: &Global, screen: &Screen) -> Result<ExitCode> {
    let (route, requests) = requests(stacks, flags, global).await?;
    let steps = Steps {
        route,
        mode: Mode::OnlyPlan,
        wait: Wait::UntilEnded,
        has_several: are_several(&requests),
        global,
        screen,
        has_started: false.into(),
        shown: RefCell::default(),
    };
    let for_advice = match in_order(&steps, &requests).await? {
        Some(several) if several.plans_ahead => return several.show_plans().await,
        Some(several) => requests.iter().map(|request| several.request_for_advice(request)).collect(),
        None => requests.clone(),
    };
    let ends = Ends::new(&steps, &for_advice);
    for (n, request) in requests.iter().enumerate() {
        let mut plan = steps.plan(request).await?;
        if requests.len() > 1 {
            plan.ended.output.warnings.insert(0, Warning::new(WarningKind::General, PLANNED_ALONE));
        }
        several::warn_of_locks(&mut plan.ended, &for_advice[n]);
        ends.end(n, steps.show(plan, &for_advice[n], Layout::Alone)).await;
    }
    Ok(ends.exit_code())
}

/// Tears the stacks down. If one fails, only those stay that it needs.
pub(crate) async fn destroy(args: &DestroyArgs, global: &Global, screen: &Screen) -> Result<ExitCode> {
    for stack in &args.stacks {
        args.flags.note_unsaved(stack, global, screen);
    }
    let (route, requests) = requests(&args.stacks, &args.flags, global).await?;
    let mode = match args.yes {
        false => Mode::Ask,
        // The holder of a lock may change the state, which would outdate a plan. A plan that is requested by event sends a mail.
        true if args.flags.options.lock_wait.is_some_and(|wait| wait > 0) || route.is_by_event() => Mode::Blind,
        true => Mode::Yes,
    };
    let wait = if args.no_wait { Wait::UntilStarted } else { Wait::UntilEnded };
    let has_several = are_several(&requests);
    let steps = Steps { route, mode, wait, has_several, global, screen, has_started: false.into(), shown: RefCell::default() };
    for request in &requests {
        steps.note_unsaved(request, false);
    }
    if requests.len() > 1 {
        steps.note_unstarted(requests.iter());
    }
    let teardowns = async {
        match in_order(&steps, &requests).await? {
            Some(several) => several.tear_down().await,
            None => one_by_one(&steps, &requests).await,
        }
    };
    match &steps.route {
        Route::Direct(app) => app.asking_for_caller(teardowns).await,
        Route::ByEvent(_) => teardowns.await,
    }
}

/// The way to the installation, and one request for each stack.
async fn requests(stacks: &[String], flags: &TeardownFlags, global: &Global) -> Result<(Route, Vec<Request>)> {
    let named = stacks.iter().enumerate().filter(|(n, stack)| !stacks[..*n].contains(stack));
    let mut requests = named.map(|(_, stack)| flags.request(stack, global)).collect::<Result<Vec<_>>>()?;
    let route = Route::find(global, flags.answer_timeout).await?;
    for request in &mut requests {
        route.complete(request, &flags.at.place)?;
    }
    Ok((route, requests))
}

/// Whether there are stacks to put in order. Leftovers import nothing from each other.
fn are_several(requests: &[Request]) -> bool {
    requests.len() > 1 && requests.iter().all(|request| request.scope() == Scope::Stack)
}

/// Makes the first dry runs, refuses slips in the arguments, and returns the stacks in their order. `None` for one stack, for
/// leftovers, and if the dry runs do not show which stacks need each other.
async fn in_order<'a>(steps: &'a Steps<'a>, requests: &'a [Request]) -> Result<Option<Several<'a>>> {
    let first = FirstPlans::make(steps, requests).await?;
    steps.refuse_slips(requests, &first).await?;
    Ok(first.in_order(steps))
}

/// Plans, asks for and tears down one stack after the other. Only refusals give an order.
async fn one_by_one(steps: &Steps<'_>, requests: &[Request]) -> Result<ExitCode> {
    let ends = Ends::new(steps, requests);
    let tear_down = async |Start { members, can_wait }: &Start| {
        let n = members[0];
        let plan = if *can_wait { Some(steps.plan(&requests[n]).await?) } else { None };
        if plan.as_ref().is_some_and(|plan| plan.ended.is(RunResult::ActiveImports)) {
            return Ok(Done::PutOff);
        }
        let ended = match steps.prepare(&requests[n], plan).await? {
            Prepared::Ready(ready) => ends.run(n, &ready, steps.wait).await?,
            Prepared::Ended(ended) => Some(*ended),
        };
        if let Some(ended) = ended {
            ends.end(n, ended).await;
        }
        ends.flush();
        Ok(Done::Ended)
    };
    drive(Group::unordered(requests.len()), 1, tear_down).await?;
    Ok(ends.exit_code())
}
