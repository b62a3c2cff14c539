//! Says for what, for whom and until when a teardown waits.
//!
//! It names a resource that is in use at once, another error after 10 seconds, and a slow delete after a minute. A sweep asks
//! five of its teardowns every 15 seconds.

use std::collections::HashSet;
use std::time::Duration;

use ebb_api::progress::waits::Wait;
use ebb_api::progress::{Awaited, ResourceProgress, ResourceWait};
use ebb_api::query::Question;

use crate::app::App;
use crate::clock;

/// How often the command asks about a teardown that is not known to wait. Each question starts a function.
pub(crate) const ASK_EVERY: Duration = Duration::from_secs(15);

/// What the teardown waits for. `None` also if the installation cannot say it: that only hides the reason.
pub(crate) async fn what_teardown_waits_for(execution: &str, app: &App) -> Option<String> {
    let wait: Option<Wait> = app.ask(&Question::Wait { execution: execution.to_owned() }).await.ok()?;
    wait.map(|wait| wait.in_words(&clock::when))
}

/// An error that passes sooner is not worth a line, and neither is a delete that AWS finishes sooner.
const ERROR_IS_TOLD_AFTER: Duration = Duration::from_secs(10);
const DELETE_IS_TOLD_AFTER: Duration = Duration::from_mins(1);
/// How many waits of one teardown are printed at a time. A throttle can let hundreds of resources wait.
const MOST_PRINTED: usize = 5;

/// The waits of one teardown's resources that have been printed. AWS's words can differ in each answer, so they do not count.
#[derive(Default)]
pub(crate) struct PrintedWaits(HashSet<(String, ResourceWait)>);

impl PrintedWaits {
    /// The words for the waits among the `resources` of `stack` that are new.
    pub(crate) fn news(&mut self, stack: &str, resources: &[ResourceProgress]) -> Vec<String> {
        let is_new = |one: &&ResourceProgress| one.wait.is_some_and(|wait| self.0.insert((one.id.clone(), wait)));
        worth_telling(resources)
            .into_iter()
            .filter(is_new)
            .filter_map(|resource| what_resource_waits_for(stack, resource))
            .collect()
    }
}

/// The waits that a person should know of. First are those that a person can end.
pub(crate) fn worth_telling(resources: &[ResourceProgress]) -> Vec<&ResourceProgress> {
    let awaited = |resource: &ResourceProgress| resource.wait.map(|wait| wait.awaited);
    let is_worth_it = |resource: &&ResourceProgress| match awaited(resource) {
        None => false,
        Some(Awaited::EndOfUse | Awaited::Release | Awaited::Check) => true,
        Some(Awaited::EndOfError) => resource.took >= Some(ERROR_IS_TOLD_AFTER),
        Some(Awaited::Delete) => resource.took >= Some(DELETE_IS_TOLD_AFTER),
    };
    let mut waiting: Vec<_> = resources.iter().filter(is_worth_it).collect();
    waiting.sort_by_key(|resource| (awaited(resource) != Some(Awaited::EndOfUse), awaited(resource) == Some(Awaited::Delete)));
    waiting.truncate(MOST_PRINTED);
    waiting
}

/// Says what the resource waits for, or `None` if it does not wait.
pub(crate) fn what_resource_waits_for(stack: &str, resource: &ResourceProgress) -> Option<String> {
    resource.wait_in_words(stack, &clock::when)
}

/// Says until when a resource waits.
pub(crate) fn end(wait: ResourceWait) -> String {
    wait.end_in_words(&clock::when)
}

#[cfg(test)]
mod tests {
    use ebb_api::list::HeldLock;
    use ebb_model::Instant;

    use super::*;

    fn waiting(id: &str, awaited: Awaited, seconds: u64) -> ResourceProgress {
        let (wait, why) =
            (Some(ResourceWait { awaited, until: Some(Instant::from_secs(1_800)) }), Some("sg-0db names it".to_owned()));
        ResourceProgress {
            id: format!("Shop/{id}"),
            took: Some(Duration::from_secs(seconds)),
            why,
            wait,
            ..ResourceProgress::default()
        }
    }

    #[test]
    fn a_use_is_told_once_with_its_holder_its_end_and_what_helps() {
        crate::clock::FROZEN.set(Instant::EPOCH);
        let mut resources = [waiting("Queue", Awaited::EndOfError, 1), waiting("Group", Awaited::EndOfUse, 0)];
        let mut printed_waits = PrintedWaits::default();
        let group = "Group cannot be deleted yet (sg-0db names it). Ebb waits at most until today at 00:30 UTC. If you remove what uses it \
                     before then, the teardown can finish";
        assert_eq!(printed_waits.news("Shop", &resources), [group]);
        (resources[0].took, resources[1].why) = (Some(Duration::from_secs(11)), Some("another request ID".to_owned()));
        let queue = "Ebb retries the delete of Queue (sg-0db names it). Ebb waits at most until today at 00:30 UTC";
        assert_eq!(printed_waits.news("Shop", &resources), [queue]);
    }

    #[test]
    fn many_slow_deletes_do_not_hide_a_use() {
        let mut resources: Vec<_> = (0..40).map(|n| waiting(&format!("Db{n}"), Awaited::Delete, 90)).collect();
        resources.push(waiting("Group", Awaited::EndOfUse, 0));
        let news = PrintedWaits::default().news("Shop", &resources);
        assert!(news.len() == 5 && news[0].starts_with("Group cannot be deleted yet"), "{news:?}");
    }

    #[test]
    fn a_wait_for_a_lock_names_its_holder() {
        for (owner, operation, is_of_ebb, end) in [
            ("maria@build:7", "deploy", false, ": maria@build:7 holds it for deploy"),
            ("maria@build:7", "", false, ": maria@build:7 holds it"),
            ("ebb@1:x", "destroy", true, ": another teardown holds it (ebb@1:x)"),
            ("", "deploy", false, ": its holder is not known"),
        ] {
            let lock = HeldLock { owner: owner.into(), operation: operation.into(), is_of_ebb, ..HeldLock::default() };
            let words = Wait::Lock { stack: "Shop~Db".into(), lock, until: Instant::EPOCH }.in_words(&clock::when);
            assert!(words.starts_with("Waiting for the lock of Shop~Db, at most until ") && words.ends_with(end), "{words}");
        }
    }
}
