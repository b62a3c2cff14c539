//! `ebb sweep`.

mod choice;
pub(crate) mod confirm;
mod notice;
pub(crate) mod plans;
mod progress;
pub(crate) mod show;
#[cfg(test)]
mod tests;
mod waits;

pub(crate) use choice::{Choice, SweepInput};
use ebb_api::outcome::Outcome;
use ebb_api::schedule::NOTICE_WITHOUT_TOPIC;
use ebb_engine::sweep::summary::SweepOutput;
use ebb_model::request::json::set;
use ebb_model::text::count;
use ebb_model::{Refusal, RunResult};
use progress::SweepDisplay;
use serde_json::Value;

use crate::app::{App, Machine};
use crate::args::Global;
use crate::ended::Ended;
use crate::error::{ExitCode, Result};
use crate::executions::{Execution, MANUAL};
use crate::plan::StackPlan;
use crate::screen::Screen;
use crate::teardown::route::{Wait, start};

#[derive(clap::Args)]
pub(crate) struct SweepArgs {
    /// The sweep's name in reports and mails
    #[arg(long, default_value = MANUAL, conflicts_with = "input")]
    name: String,
    /// Show the plan, and change nothing
    #[arg(long, conflicts_with = "no_wait")]
    dry_run: bool,
    /// Do not make a plan first, and do not ask
    #[arg(long, short)]
    yes: bool,
    /// Start the sweep, and do not wait for it
    #[arg(long)]
    no_wait: bool,
    #[command(flatten)]
    choice: Choice,
}

/// Runs `ebb sweep`: plans and asks unless `--yes` is set, and then starts and follows the sweep.
pub(crate) async fn sweep(args: &SweepArgs, global: &Global, screen: &Screen) -> Result<ExitCode> {
    let mut input = args.choice.input(&args.name)?;
    let (app, only_plans) = (&App::find(global).await?, args.dry_run || input.request["dryRun"] == true);
    if input.notice_hours > 0 && !app.installation.has_result_topic {
        // A plan has no notice, so only the sweep after it would be refused.
        if !only_plans {
            return Err(Refusal::NoticeUnheard.because(NOTICE_WITHOUT_TOPIC).into());
        }
        screen.warn(NOTICE_WITHOUT_TOPIC);
    }
    if only_plans || !args.yes {
        show::selection(&input.request, screen);
        let mut ended = plan(&input.request, app, screen).await?;
        let mut output = ended.output.clone();
        confirm::complete(&mut output, &input.request, app).await?;
        let plans = plans::read(&output, &input.request, app, screen).await;
        let can_continue = !only_plans && output.result == RunResult::DryRun && output.over_max_stacks.is_none();
        let to_delete = if can_continue { confirm::to_delete(&output)? } else { 0 };
        if to_delete == 0 {
            if output.result == RunResult::DryRun {
                ended.output.exit_code = Outcome::from_sweep(&output, &input.request).exit_code();
            }
            return Ok(show::end(SweepEnd { ended, output, plans }, &input.request, global, screen));
        }
        let view = show::view(&output, &ended, &input.request, global, screen);
        show::stacks(&view, &output, screen);
        confirm::bind(&mut input.request, &output)?;
        crate::plan::print_of_sweep(&plans, screen);
        let stacks = count(to_delete, "stack");
        let part = show::options(&input.request).scope().before_stack();
        screen.confirm(&format!("tear down {part}{stacks}"), &stacks).await?;
        screen.line("");
    } else {
        if show::options(&input.request).remove_protection {
            screen.warn("with --remove-protection, the sweep also deletes stacks that have terminationProtection");
        }
    }
    let execution = Execution::new(app, Machine::Sweep, &input.json());
    let wait = if args.no_wait { Wait::UntilStarted } else { Wait::UntilEnded };
    start(&execution, wait, app, screen).await?;
    if wait == Wait::UntilStarted {
        return Ok(0);
    }
    let end = follow(&execution, app, screen).await?;
    Ok(show::end(end, &input.request, global, screen))
}

/// Makes a dry run of a sweep.
async fn plan(request: &Value, app: &App, screen: &Screen) -> Result<Ended<SweepOutput>> {
    let mut dry_run = request.clone();
    set(&mut dry_run, "dryRun", true);
    let execution = Execution::new(app, Machine::Sweep, &dry_run);
    let mut progress = SweepDisplay::new(&execution, app, screen);
    execution.start(app).await?;
    let ended = execution.wait(app, async || progress.look().await).await?;
    progress.finish().await;
    screen.line("");
    ended.into_plan()
}

/// How a sweep ended.
pub(crate) struct SweepEnd {
    pub(crate) ended: Ended<SweepOutput>,
    /// It can have more stacks than the execution's output.
    pub(crate) output: SweepOutput,
    /// Only a dry run has some.
    pub(crate) plans: Vec<StackPlan>,
}

/// Shows the progress of a sweep until it ends.
pub(crate) async fn follow(execution: &Execution, app: &App, screen: &Screen) -> Result<SweepEnd> {
    screen.goes_on(Some(execution.goes_on(app)));
    let mut progress = SweepDisplay::new(execution, app, screen);
    let ended: Ended<SweepOutput> = execution.wait(app, async || progress.look().await).await?;
    progress.finish().await;
    screen.goes_on(None);
    let mut output = ended.output.clone();
    // Without them, the end still says how many stacks only the report lists.
    confirm::complete(&mut output, &execution.request, app).await.ok();
    let plans = plans::read(&output, &execution.request, app, screen).await;
    Ok(SweepEnd { ended, output, plans })
}
