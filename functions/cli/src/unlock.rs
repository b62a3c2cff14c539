//! `ebb unlock`.

use ebb_api::list::HeldLock;
use ebb_api::payload::KeeperRequest;
use ebb_model::RunResult;
use ebb_render::actions::{BEFORE_UNLOCK, StackWords, why_not_unlock, with_account};
use serde_json::json;

use crate::app::App;
use crate::args::OneStack;
use crate::clock;
use crate::error::{Error, ExitCode, Result};
use crate::keep::with_stack;
use crate::screen::Screen;

#[derive(clap::Args)]
pub(crate) struct UnlockArgs {
    #[command(flatten)]
    one: OneStack,
    /// Do not ask
    #[arg(long, short)]
    yes: bool,
}

/// Runs `ebb unlock`: shows who holds the lock, asks, and removes it.
pub(crate) async fn unlock(UnlockArgs { one, yes }: &UnlockArgs, app: &App, screen: &Screen) -> Result<ExitCode> {
    let (stack, found) = app.one_stack(one).await?;
    let place = one.at.place.place(app.home())?;
    let words = StackWords { stack: &stack, account: app.account_of(&place) };
    let done = |result: &str, message: String| {
        screen.text("", words.sentence(&message));
        screen.json(&with_stack(json!({ "result": result }), words, 0, &message));
        Ok(0)
    };
    let Some(lock) = found.lock else { return done("NothingToDo", words.says("is not locked")) };
    check(&lock, &lock.etag, words.account)?;
    screen.text("", words.held(&lock, &clock::when));
    if !yes {
        screen.warn(BEFORE_UNLOCK);
        screen.confirm("remove the lock", &stack.stack).await?;
        let Some(now) = app.one_stack(one).await?.1.lock else { return done("NothingToDo", words.not_locked_any_more()) };
        check(&now, &lock.etag, words.account)?;
    }
    let answer = app.change(&KeeperRequest::unlock(&stack, place.clone())).await?;
    done("Unlocked", words.unlocked(&answer)?)
}

/// Fails if the lock may not be removed, for example because it no longer has the ETag that was `seen`.
fn check(lock: &HeldLock, seen: &str, account: &str) -> Result<()> {
    let Some(why) = why_not_unlock(lock, seen) else { return Ok(()) };
    Err(Error::from_result(RunResult::LockHeld, with_account(&format!("nothing was changed: {why}"), account)))
}
