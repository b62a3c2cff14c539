//! What happens to a preview after the command has ended.

use std::time::Duration;

use ebb_tests::team::{Deployment, LockHolder, Preview, STACKS};

#[derive(Clone, Copy, Debug)]
pub(super) enum Later {
    /// The deployments were killed, and someone removes their locks.
    LocksAreReleased,
    /// The deployments that caused the refusal end.
    HoldersFinish,
    /// The same, and their push continues with the stacks that come after them.
    HoldersPushContinues,
    /// The holders finish, and a push of these stacks follows on the next day.
    Push(&'static [&'static str], Deployment),
}

impl Later {
    pub(super) const ENDS_OF_LOCKS: [Later; 3] = [Later::LocksAreReleased, Later::HoldersFinish, Later::HoldersPushContinues];

    /// A push that fails ends there, so it has only one stack.
    pub(super) fn pushes() -> Vec<Later> {
        let mut pushes = vec![Later::Push(&STACKS, Deployment::Changes), Later::Push(&STACKS, Deployment::ChangesNothing)];
        for one in STACKS.as_slice().chunks(1) {
            for deployment in [Deployment::Changes, Deployment::ChangesNothing, Deployment::Fails] {
                pushes.push(Later::Push(one, deployment));
            }
        }
        pushes
    }

    pub(super) async fn happen(self, preview: &Preview, holders: Vec<LockHolder>) {
        let last_locked = holders.last().map(|holder| holder.stack);
        for holder in holders {
            match self {
                Later::LocksAreReleased => preview.release(holder),
                _ => preview.finish(holder).await,
            }
        }
        match self {
            Later::LocksAreReleased | Later::HoldersFinish => {}
            Later::HoldersPushContinues => {
                for stack in STACKS.into_iter().skip_while(|stack| Some(*stack) != last_locked).skip(1) {
                    preview.deploy(stack, Deployment::Changes).await;
                }
            }
            Later::Push(stacks, deployment) => {
                preview.wait(Duration::from_hours(24)).await;
                for stack in stacks {
                    preview.deploy(stack, deployment).await;
                }
            }
        }
        preview.wait(Duration::from_mins(1)).await;
    }
}
