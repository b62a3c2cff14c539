//! `ebb history`.

mod announced;
mod show;
#[cfg(test)]
mod tests;

use std::time::Duration;

use ebb_api::history::{History, HistoryFilter, LATEST_RUNS};
use ebb_api::list::search::StackSearch;
use ebb_api::query::Question;
use ebb_model::aws::Defaults;
use ebb_model::id::execution::is_run_id;
use ebb_model::{Instant, RunResult, account_of_role};
use ebb_render::command::Ebb;

use crate::app::App;
use crate::args::{StackFlags, several_accounts};
use crate::error::{Error, ExitCode, Result};
use crate::pace::Pace;
use crate::screen::Screen;
use crate::{advice, clock, find, times};

#[derive(clap::Args)]
#[command(mut_arg("account", |flag| several_accounts(flag).help("Only runs in these accounts, with commas [default: all]")))]
// The history is read in Ebb's own account, so it needs no role.
#[command(mut_arg("role_name", |flag| flag.hide(true)), mut_arg("external_id", |flag| flag.hide(true)))]
#[command(mut_arg("stack_region", |flag| flag.help("Only stacks in this region")))]
pub(crate) struct HistoryArgs {
    /// Stacks as in `ebb list`, a sweep, the ID of a run, or the name or ARN of an execution [default: all]
    #[arg(value_name = "STACK")]
    name: Option<String>,
    /// All runs that have ended in this time, such as 1d or 12h [default: the latest 25]
    #[arg(long, value_name = "TIME", value_parser = times::long)]
    since: Option<Duration>,
    /// Only runs that have failed, were refused or were stopped
    #[arg(long)]
    failed: bool,
    /// Also show plans and dry runs
    #[arg(long)]
    plans: bool,
    #[command(flatten)]
    at: StackFlags,
}

/// Runs `ebb history`: reads and prints the runs that the flags choose. Exits with 0 also if runs have failed.
pub(crate) async fn history(args: &HistoryArgs, app: &App, screen: &Screen) -> Result<ExitCode> {
    let busy = screen.busy("Reading the executions");
    let filter = filter(args, app).await?;
    let (mut history, mut pace) = (History::default(), Pace::new());
    loop {
        let page: History = app.ask(&Question::History { filter: filter.clone(), after: history.next.clone() }).await?;
        let described = page.described;
        history.append(page);
        let Some(next) = &history.next else { break };
        if !history.goes_on(&filter) {
            break;
        }
        busy.says(format!("Reading the executions before {}", clock::when(next.at.min(clock::now()))));
        pace.wait_after(described).await;
    }
    drop(busy);
    let defaults = history.usual.prefix.clone().map(|prefix| Defaults { bucket: history.usual.bucket.clone(), prefix });
    let ebb = Ebb { home: app.installation.account.clone(), defaults, ..advice::ebb(&app.global) };
    // Other accounts need a role, which the history does not ask for.
    let is_at_home = filter.accounts.iter().all(|account| *account == app.installation.account);
    let tells_of_notice = is_at_home && !screen.is_json && !filter.failed && history.runs.iter().any(announced::has_notice);
    show::history(&history.shown(&filter), &filter, &ebb, screen);
    if tells_of_notice
        && let Some(name) = filter.name.as_deref()
        && let Err(error) = announced::show(name, &args.at, app, screen).await
    {
        screen.warn(format!("Ebb cannot tell what the running sweeps have announced: {}", error.message));
    }
    Ok(0)
}

/// Makes the filter from the flags. If the name is that of an execution or the ID of a run, it chooses only that run.
async fn filter(args: &HistoryArgs, app: &App) -> Result<HistoryFilter> {
    let place = args.at.place.without_account();
    place.check()?;
    let role = place.target.as_ref().map(|target| account_of_role(&target.role_arn));
    let filter = HistoryFilter {
        since: args.since.map_or(Instant::EPOCH, |period| clock::now() - period),
        most: args.since.is_none().then_some(LATEST_RUNS),
        name: args.name.clone(),
        run_id: None,
        accounts: args.at.place.accounts().into_iter().chain(role).map(str::to_owned).collect(),
        region: args.at.stack_region.clone(),
        bucket: place.bucket.clone(),
        prefix: place.prefix.clone(),
        failed: args.failed,
        dry_runs: args.plans,
    };
    let Some(name) = &args.name else { return Ok(filter) };
    StackSearch::parse(name)?;
    match find::by_id(name, app).await? {
        Some(execution) => Ok(HistoryFilter {
            since: execution.started_at,
            most: None,
            name: None,
            run_id: Some(execution.run_id()),
            dry_runs: args.plans || execution.request["dryRun"] == true,
            ..filter
        }),
        None if is_run_id(name) || name.starts_with("arn:") => Err(Error::from_result(
            RunResult::StackNotFound,
            format!("no run of the last 90 days has the ID {name}: check --region"),
        )),
        None => Ok(filter),
    }
}
