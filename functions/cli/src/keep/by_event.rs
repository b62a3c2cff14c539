//! `ebb keep --app-account`. A sender may ask no query, so the installation also finds the stacks.

use ebb_api::keeps::KeepReply;
use ebb_api::list::Next;
use ebb_api::objection::{KeepOfStack, KeepWish, MAX_STACKS, Notice, Objection, Trouble};
use ebb_api::query::Place;
use ebb_model::{StackRef, text};
use ebb_render::actions::StackWords;
use ebb_render::list::warning_despite_keep;

use super::pattern::is_pattern;
use super::{NamedStacks, tell};
use crate::advice::with_flags;
use crate::args::Global;
use crate::clock;
use crate::error::{Error, ExitCode, Result, worse};
use crate::request::quoting_stack;
use crate::screen::Screen;
use crate::teardown::sender::Sender;

/// Sends the keep as an event from another account, prints the answer for each stack, and returns the worst exit code.
pub(super) async fn keep(
    named: &NamedStacks,
    wish: KeepWish,
    place: &Place,
    sender: &Sender,
    global: &Global,
    screen: &Screen,
) -> Result<ExitCode> {
    check_names(&wish.stacks, place)?;
    let objection = Objection { keep: Some(wish), retain: None };
    let answer = sender.object(objection, place, named.at.stack_region.clone(), screen).await?;
    let account = sender.caller.account.as_str();
    let mut wrong_names = Vec::new();
    for Trouble { result, message } in &answer.wrong_names {
        wrong_names.push(Error::from_result(*result, format!("in account {account}, {}", with_flags(message))));
    }
    named.refuse_wrong_names(&wrong_names, &answer.stacks)?;
    let mut code = 0;
    for KeepOfStack { stack, region, answer, error, notice, is_deleted } in answer.keeps {
        let stack = StackRef { stack, region };
        let words = StackWords { stack: &stack, account };
        let ended = match (answer, error) {
            (Some(answer), _) => tell(&KeepReply { answer, is_deleted }, words, place, global, screen),
            (None, Some(error)) => named.failed(words, Error::from_result(error.result, with_flags(&error.message)), screen)?,
            (None, None) => return Err(Error::new("Ebb's answer cannot be read: update this command")),
        };
        code = worse(code, ended);
        if let Some(warning) = notice.and_then(|notice| despite_keep(&stack.stack, notice)) {
            screen.warn(warning);
        }
    }
    for warning in &answer.warnings {
        screen.warn(warning);
    }
    Ok(code)
}

/// Refuses patterns, invalid names, and more stacks than one event may name.
fn check_names(stacks: &[String], place: &Place) -> Result<()> {
    if stacks.len() > MAX_STACKS {
        return Err(Error::invalid(format!(
            "nothing was changed: with --app-account, name at most {MAX_STACKS} stacks in one command"
        )));
    }
    for stack in stacks {
        if is_pattern(stack) {
            return Err(Error::invalid(format!(
                "nothing was changed: with --app-account, Ebb cannot list the stacks that match {}: name each stack, without a pattern",
                text::escaped(stack)
            )));
        }
        place.check_stack(stack, None).map_err(|error| quoting_stack(error.into(), stack))?;
    }
    Ok(())
}

/// Returns the warning that the sweep which has announced the stack or its leftovers still deletes them.
fn despite_keep(stack: &str, Notice { sweep, until, only_leftovers }: Notice) -> Option<String> {
    let what = if only_leftovers { format!("leftovers of {stack}") } else { stack.to_owned() };
    warning_despite_keep(&Next::Announced { sweep, at: until }, &what, &clock::when)
}
