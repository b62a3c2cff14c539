//! Says for what, for whom and until when a teardown waits.

use ebb_core::Millis;
use ebb_core::base::text;
use ebb_core::tell::client::{HeldLock, Question, Wait};

use crate::app::App;
use crate::clock;

/// How often the command asks about a teardown that is not known to wait. Each question starts a function.
pub(crate) const ASK_EVERY: Millis = 15_000;

/// What the teardown waits for. `None` also if the installation cannot say it: that only hides the reason.
pub(crate) async fn of(execution: &str, app: &App) -> Option<String> {
    let wait: Option<Wait> = app.ask(&Question::Wait { execution: execution.to_owned() }).await.ok()?;
    wait.map(|wait| in_words(&wait))
}

/// The words stay the same while the wait does, so that they are printed once.
fn in_words(wait: &Wait) -> String {
    let Wait::Lock { stack, lock: HeldLock { owner, operation, is_of_ebb, .. }, until } = wait else {
        return "Waiting because Ebb is paused, until someone runs `infra/configure Paused=false`".to_owned();
    };
    let holder = match (owner.as_str(), operation.as_str()) {
        _ if *is_of_ebb => format!("another teardown holds it ({owner})"),
        ("", _) => "its holder is not known".to_owned(),
        (_, "") => format!("{owner} holds it"),
        _ => format!("{owner} holds it for {operation}"),
    };
    text::display(&format!("Waiting for the lock of {stack}, at most until {}: {holder}", clock::when(*until)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wait_for_a_lock_names_its_holder() {
        for (owner, operation, is_of_ebb, end) in [
            ("maria@build:7", "deploy", false, ": maria@build:7 holds it for deploy"),
            ("maria@build:7", "", false, ": maria@build:7 holds it"),
            ("ebb@1:x", "destroy", true, ": another teardown holds it (ebb@1:x)"),
            ("", "deploy", false, ": its holder is not known"),
        ] {
            let lock = HeldLock { owner: owner.into(), operation: operation.into(), is_of_ebb, ..HeldLock::default() };
            let words = in_words(&Wait::Lock { stack: "Shop~Db".into(), lock, until: 0 });
            assert!(words.starts_with("Waiting for the lock of Shop~Db, at most until ") && words.ends_with(end), "{words}");
        }
    }
}
