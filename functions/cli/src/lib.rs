//! The command `ebb`: a client of the installation. It starts and follows executions, and asks the installation's functions about stacks.
//! It deletes nothing of a user's itself, so the guardrails always apply.
//!
//! | folder or file | what it has |
//! | --- | --- |
//! | `teardown`, `plan` | `ebb plan` and `ebb destroy`, and how a plan is printed |
//! | `sweep`, `previews`, `schedule`, `leftovers`, `restore`, `list`, `history`, `report`, `doctor` | the commands with these names |
//! | `keep`, `save`, `unlock`, `watch`, `stop` | the same for the small commands |
//! | `args`, `commands`, `request`, `times`, `help`, `usage` | the arguments, the options that they set, and the help |
//! | `app`, `aws`, `accounts`, `bucket`, `served` | how the command reaches the installation and other accounts |
//! | `executions`, `find`, `ended`, `waits` | how it starts, finds and follows an execution |
//! | `screen`, `table`, `problems`, `advice`, `error`, `github_job` | what it prints, and how |

mod accounts;
mod advice;
mod app;
mod args;
mod aws;
mod bucket;
mod clock;
mod commands;
mod doctor;
mod ended;
mod error;
mod executions;
mod file;
mod find;
mod github_job;
mod help;
mod history;
mod keep;
mod leftovers;
mod list;
mod lists;
mod pace;
mod plan;
mod previews;
mod problems;
mod report;
mod request;
mod restore;
mod save;
mod schedule;
mod screen;
mod served;
mod stop;
mod sweep;
mod table;
mod teardown;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
mod times;
pub mod typed;
mod unlock;
mod usage;
mod waits;
mod watch;

use clap::{CommandFactory, FromArgMatches};

use crate::app::App;
use crate::commands::{Args, Command};
use crate::error::{Error, ExitCode, Result};
use crate::github_job::GitHubJob;
use crate::screen::Screen;

/// Does what the arguments of the process say. Returns the exit code.
pub async fn run() -> u8 {
    let definition = help::with_examples(lists::with_commas(Args::command()), "");
    let job = GitHubJob::begin(&definition);
    let parsed = definition.clone().try_get_matches().and_then(|matches| Ok((Args::from_arg_matches(&matches)?, matches)));
    let (mut args, matches) = match parsed {
        Ok(parsed) => parsed,
        Err(error) => {
            let code = usage::usage(&definition, &error);
            if let Some(job) = &job {
                job.report_error(&usage::as_error(&definition, &error));
            }
            return code;
        }
    };
    let screen = Screen::new(args.global.json, args.global.verbose);
    let fail = |error: Error| {
        let code = screen.fail(&error);
        if let Some(job) = &job {
            job.report_error(&error);
        }
        code
    };
    args.global.bare_words = match lists::bare_words(&definition, &matches) {
        Ok(words) => words,
        Err(error) => return fail(error),
    };
    let signs_in = !matches!(args.command, Command::Completions { .. });
    if signs_in && let Some(warning) = aws::warning_of_two_sign_ins(&args.global, |name| std::env::var(name).ok()) {
        Screen::on_stderr().warn(warning);
    }
    let ended = match &args.command {
        // It cleans up after Ctrl-C.
        Command::Doctor(doctor) => screen.with_signs_of_life(doctor::doctor(doctor, &args.global, &screen)).await,
        _ => screen.with_signs_of_life(error::until_ctrl_c(command(&args, &screen, job.as_ref()))).await,
    };
    ended.unwrap_or_else(fail)
}

/// Runs the command that the arguments name.
async fn command(Args { global, command }: &Args, screen: &Screen, job: Option<&GitHubJob>) -> Result<ExitCode> {
    let app = async || App::find(global).await;
    match command {
        Command::List(args) => list::list(args, &app().await?, screen).await,
        Command::Plan(args) => teardown::plan(&args.stacks, &args.flags, global, screen).await,
        Command::Destroy(args) => teardown::destroy(args, global, screen).await,
        Command::Watch(args) => watch::watch(args, &App::without_functions(global).await?, screen).await,
        Command::Stop(args) => stop::stop(args, global, screen).await,
        Command::Keep(args) => keep::keep(args, global, screen).await,
        Command::Release(args) => keep::release(args, &app().await?, screen).await,
        Command::Save(args) => save::save(args, global, screen).await,
        Command::Unlock(args) => unlock::unlock(args, &app().await?, screen).await,
        Command::Sweep(args) => sweep::sweep(args, global, screen).await,
        Command::Previews(args) => previews::previews(args, global, screen, job).await,
        Command::Schedule(command) => schedule::schedule(command, &app().await?, screen).await,
        Command::Leftovers(args) => leftovers::leftovers(args, global, screen).await,
        Command::Restore(args) => restore::restore(args, &app().await?, screen).await,
        Command::History(args) => history::history(args, &app().await?, screen).await,
        Command::Report(args) => report::report(args, &app().await?, screen).await,
        Command::Doctor(args) => doctor::doctor(args, global, screen).await,
        Command::Completions { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(*shell, &mut Args::command(), "ebb", &mut script);
            screen.line(String::from_utf8_lossy(&script).trim_end());
            Ok(0)
        }
    }
}
