//! `ebb unlock`.

use ebb_core::base::text;
use ebb_core::tell::client::HeldLock;
use ebb_core::{RunResult, StackRef};
use serde_json::{Value, json};

use crate::app::App;
use crate::args::OneStack;
use crate::clock;
use crate::error::{Error, ExitCode, Result};
use crate::keep::{said, with_stack};
use crate::request::set_place;
use crate::screen::Screen;

#[derive(clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    one: OneStack,
    /// Do not ask
    #[arg(long, short)]
    yes: bool,
}

pub(crate) async fn unlock(Args { one, yes }: &Args, app: &App, screen: &Screen) -> Result<ExitCode> {
    let (stack, found) = app.one_stack(one).await?;
    let done = |result: &str, how: &str| {
        let message = format!("{} in {} {how}", stack.stack, stack.region);
        screen.text("", said(&message, &stack));
        screen.json(&with_stack(json!({ "result": result }), &stack, 0, &message));
        Ok(0)
    };
    let refuse = |why: &str| Err(Error::of(RunResult::LockHeld, format!("nothing was changed: {why}")));
    let Some(lock) = found.lock else { return done("NothingToDo", "is not locked") };
    // The keeper can update the state of a stopped teardown only while the lock exists.
    if lock.is_of_ebb && !lock.is_expired {
        return refuse("a teardown holds this lock, so use `ebb stop`, and Ebb releases it within minutes");
    }
    screen.text("", held(&lock, &stack));
    if !yes {
        screen.warn("first make sure that the holder does not run any more. Two processes that change a stack at the same time can damage it");
        screen.confirm("remove the lock", &stack.stack).await?;
        match app.one_stack(one).await?.1.lock {
            None => return done("NothingToDo", "is not locked any more"),
            Some(now) if now.etag != lock.etag => {
                return refuse("the lock has changed since you saw it, so its holder still runs");
            }
            Some(_) => {}
        }
    }
    let mut request = json!({"action": "force-unlock", "stack": stack.stack, "region": stack.region});
    set_place(&mut request, &one.at.place.place(app.home())?);
    let answer: Value = app.change(request).await?;
    if answer["exitCode"] != 0 {
        let why = answer["failed"][0]["message"].as_str().unwrap_or("the lock-keeper did not say why");
        return Err(Error::of(RunResult::LockError, format!("the lock was not removed: {why}")));
    }
    done("Unlocked", "is not locked any more")
}

fn held(lock: &HeldLock, stack: &StackRef) -> String {
    let part =
        |before: &str, value: Option<String>| value.filter(|value| !value.is_empty()).map(|value| format!("{before}{value}"));
    let parts = [
        Some(format!("The lock of {} in {} is held by ", stack.stack, stack.region)),
        Some(if lock.owner.is_empty() { "an unknown holder" } else { &lock.owner }.to_owned()),
        part(" for ", Some(lock.operation.clone())),
        part(", since ", lock.since.map(clock::when)),
        part(
            if lock.is_expired { ". It expired " } else { ". Unless it is renewed, it expires " },
            lock.expires_at.map(clock::when),
        ),
    ];
    text::display(&parts.into_iter().flatten().collect::<String>()) + "."
}
