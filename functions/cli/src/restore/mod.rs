//! `ebb restore`: writes the script that brings deleted stacks back. Writing it changes nothing in AWS.

mod check;
mod saving;

use std::io::{ErrorKind, Write};

use ebb_api::leftovers::filter::LeftoverFilter;
use ebb_api::query::{Dates, Leftovers, Place, Question};
use ebb_engine::restore::ways_back::WaysBack;
use ebb_model::{Request, RunResult, is_stack_name, text};
use ebb_render::command::{Ebb, NextCommand, Verb};
use ebb_render::restore::{Restore, Summary};
use serde_json::json;

use crate::app::App;
use crate::args::StackFlags;
use crate::error::{Error, ExitCode, Result};
use crate::screen::{Screen, Tone};
use crate::{advice, problems};

const MAX_FILE_NAME: usize = 200;

#[derive(clap::Args)]
pub(crate) struct RestoreArgs {
    /// The deleted stacks: names, or patterns with * and ?
    #[arg(value_name = "STACK", required = true)]
    stacks: Vec<String>,
    /// Context that your pipeline gives the CDK app. The script passes it to every command of cdkd
    #[arg(long, short, value_name = "KEY=VALUE", value_parser = context)]
    context: Vec<String>,
    /// For the script's own use: data, steps, saved, imported, deployed or restored, with their values. It writes no file
    #[arg(long, value_name = "WHAT", num_args = 1.., conflicts_with = "context")]
    check: Vec<String>,
    #[command(flatten)]
    at: StackFlags,
}

/// Parses `-c`, which must be `KEY=VALUE`. cdkd ignores a value without a key in silence.
fn context(text: &str) -> Result<String, &'static str> {
    match text.split_once('=') {
        Some((key, _)) if !key.is_empty() && !key.starts_with('-') => Ok(text.to_owned()),
        _ => Err("write a key and its value, such as -c pr=42"),
    }
}

/// Runs `ebb restore`: writes the script for the named stacks, or with `--check` runs one of its checks.
pub(crate) async fn restore(args: &RestoreArgs, app: &App, screen: &Screen) -> Result<ExitCode> {
    if let Some(word) = args.stacks.iter().find(|word| word.contains('=')) {
        return Err(Error::invalid(format!("{word} is no stack: write -c before each KEY=VALUE")));
    }
    let place = args.at.place.place(app.home())?;
    let mut found: Vec<WaysBack> = Vec::new();
    for name in &args.stacks {
        let matched = ask(name, &place, args, app).await?;
        if matched.is_empty() && args.check.is_empty() {
            return Err(no_stack(name, &place, app));
        }
        for ways in matched {
            if !found.contains(&ways) {
                found.push(ways);
            }
        }
    }
    let request = Request { region: args.at.stack_region.clone(), ..place.request() };
    // The script can run in a shell with another default region.
    let ebb = Ebb { home: app.installation.account.clone(), region: Some(app.region.clone()), ..advice::ebb(&app.global) };
    let restore = Restore { stacks: found.iter().collect(), names: &args.stacks, ebb: &ebb, place: &request };
    if let Some((what, values)) = args.check.split_first() {
        return check::check(what, values, &restore, &place, app, screen).await;
    }

    let Some(script) = restore.script(&args.context) else {
        problems::print_from_top(restore.in_words().as_slice(), screen);
        let why = if restore.is_possible() {
            "one of the names cannot stand in a command"
        } else {
            "no stack of that name is deleted, and there is no data to import"
        };
        return Err(Error::from_result(
            RunResult::Refused,
            format!("no script was written: {why}. See docs/guide/get-a-stack-back.md"),
        ));
    };
    let file = file_name(&[args.stacks.as_slice(), args.at.stack_region.as_slice()].concat());
    write_new(&file, &script)?;
    show(&restore, &file, screen);
    Ok(0)
}

/// Asks for the ways back of the stacks that a name or pattern means. Fails if a list of leftovers cannot be read.
async fn ask(name: &str, place: &Place, args: &RestoreArgs, app: &App) -> Result<Vec<WaysBack>> {
    let filter = LeftoverFilter { stacks: Some(name.to_owned()), ..LeftoverFilter::default() };
    filter.stack_pattern().map_err(|error| Error::invalid(error.message))?;
    let question = Question::Leftovers {
        place: place.clone(),
        stack: is_stack_name(name).then(|| name.to_owned()),
        region: args.at.stack_region.clone(),
        filter,
        dates: Dates::Omitted,
        is_for_restore: true,
    };
    let answer: Leftovers = app.ask(&question).await?;
    // Without its list, a stack would be deployed without its data.
    match answer.errors.first() {
        Some(error) => Err(Error::new(format!("Ebb cannot tell what is left of {name}: {error}"))),
        None => Ok(answer.ways_back),
    }
}

/// Returns the error for a name or pattern that means no stack to restore.
fn no_stack(name: &str, place: &Place, app: &App) -> Error {
    let why = if is_stack_name(name) {
        format!("Ebb knows no stack {name} that it could restore. A nested stack comes back only with its parent")
    } else {
        format!("{name} matches no stack, or more than eight. Name those of one preview")
    };
    let ebb = advice::brief(&app.global, &app.installation.account, None);
    let list = ebb.write_at(Verb::Leftovers.alone(), &place.request());
    Error::from_result(RunResult::StackNotFound, why).with_command("To list what teardowns have left", list)
}

/// Returns the name of the script, such as `restore-Shop-pr-42.sh` for `Shop-pr-42-*`.
fn file_name(stacks: &[String]) -> String {
    let mut words = vec!["restore"];
    for stack in stacks {
        words.extend(stack.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()));
    }
    let stem: String = words.join("-").chars().take(MAX_FILE_NAME).collect();
    format!("{stem}.sh")
}

/// Writes the script, and fails if the file exists. Someone may have edited an earlier script, or may still have to finish it.
fn write_new(file: &str, script: &str) -> Result<()> {
    let written = std::fs::File::create_new(file).and_then(|mut new| new.write_all(script.as_bytes()));
    written.map_err(|why| match why.kind() {
        ErrorKind::AlreadyExists => Error::from_result(
            RunResult::Refused,
            format!("{file} exists already. If its restore has begun and is not finished, run it again. Otherwise delete it"),
        ),
        _ => Error::new(format!("{file} cannot be written ({why}): change to a folder in which you may write")),
    })
}

/// Prints what the written script restores, and how to run it.
fn show(restore: &Restore<'_>, file: &str, screen: &Screen) {
    let summary = restore.summary();
    screen.text("", format!("Wrote {file}, which restores {}. Nothing in AWS was changed.", summary.stacks.join(", ")));
    print_summary(&summary, screen);
    screen.gap();
    for condition in restore.conditions() {
        screen.text("", condition);
    }
    let run = NextCommand {
        effect: "Read the script, and run it in the folder of the CDK app".to_owned(),
        command: format!("sh {file}"),
    };
    screen.command(&run.effect, &run.command);

    let mut json = json!(summary);
    json["file"] = file.into();
    json["nextCommands"] = json!([run]);
    screen.json(&json);
}

fn print_summary(summary: &Summary, screen: &Screen) {
    for (label, names) in summary.lists() {
        screen.heading(Tone::Strong, label);
        for name in names {
            screen.text("  ", text::display(name));
        }
    }
    screen.gap();
    for warning in &summary.warnings {
        screen.warn(warning);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_is_in_the_present_folder_whatever_the_names_are() {
        assert_eq!(file_name(&["Shop-pr-42-*".into()]), "restore-Shop-pr-42.sh");
        assert_eq!(file_name(&["../A".into(), "B?".into()]), "restore-A-B.sh");
        assert_eq!(file_name(&["*".into()]), "restore.sh");
    }

    #[test]
    fn context_needs_a_key() {
        assert_eq!(context("list=a,b=c").as_deref(), Ok("list=a,b=c"));
        for wrong in ["42", "=42", "--yes=1"] {
            assert!(context(wrong).is_err(), "{wrong}");
        }
    }
}
