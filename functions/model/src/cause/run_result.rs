//! How a run can end: names, exit codes, meanings and next steps. State machines and alarms rely on the names, so renaming one
//! is a breaking change.

use serde::{Deserialize, Serialize};

macro_rules! results {
    ($($(#[$attribute:meta])* $name:ident, $exit_code:literal, $outcome:literal, $meaning:literal, $next_step:literal;)*) => {
        /// The result of a run, or the error name it failed with.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, Default, derive_more::Display)]
        #[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
        pub enum RunResult {
            $($(#[$attribute])* $name,)*
        }

        impl RunResult {
            /// All results.
            pub const ALL: &[RunResult] = &[$(RunResult::$name),*];

            /// The stable name.
            pub fn name(self) -> &'static str {
                [$( stringify!($name)),*][self as usize]
            }

            /// 0 success, 1 refused or failed, 2 something is left, 130 interrupted (cdkd's exit codes).
            pub fn exit_code(self) -> u8 {
                [$( $exit_code),*][self as usize]
            }

            /// The kind of result for events: `completed`, `partial`, `refused` (nothing was deleted), `interrupted`, `failed`.
            pub fn outcome(self) -> &'static str {
                [$( $outcome),*][self as usize]
            }

            /// What happened, in one clause.
            pub fn meaning(self) -> &'static str {
                [$( $meaning),*][self as usize]
            }

            /// What a person does next.
            pub fn next_step(self) -> &'static str {
                [$( $next_step),*][self as usize]
            }
        }
    };
}

// Name, exit code, outcome, what happened, what a person does next.
results! {
    Deleted, 0, "completed", "every resource is deleted or retained by its policy; the state is deleted", "nothing";
    LeftoversDeleted, 0, "completed", "the leftovers that the request allows are deleted; the stack itself was not touched", "nothing";
    Empty, 0, "completed", "the stack had no resources; its state is deleted", "nothing";
    NothingToDo, 0, "completed", "the stack is gone: the request has `ifExists`, or the state was deleted between the check and the lock", "nothing";
    DryRun, 0, "completed", "the plan was made and nothing was changed", "start again with `confirm` to delete";
    Partial, 2, "partial", "some resources failed, were skipped or are blocked; they stay in the state", "fix the problems that the report lists, then start again";
    LockLost, 2, "failed", "the stack's lock was taken, removed or closed while the run worked", "find out who holds the stack's lock, then start again";
    StateConflict, 2, "failed", "the state was changed by someone who does not hold the lock", "compare the versions of the state file, then start again";
    RunRecordLost, 2, "failed", "the run's record is missing or belongs to another execution", "start again; Ebb recognises what is already deleted";
    LedgerNotDeletable, 2, "partial", "create-tokens.json or stack-instance.json could not be deleted, so the state stays", "grant s3:DeleteObject on that file, then start again";
    ActiveImports, 2, "refused", "other stacks import from this stack or need it", "tear the stacks that use it down first";
    Interrupted, 130, "interrupted", "the execution was stopped before everything was deleted", "start again to continue";
    InvalidRequest, 1, "refused", "the request is not valid", "fix the field that the message names";
    StackNotFound, 1, "refused", "there is no state of this stack in this bucket, prefix and region", "check stack, region, bucket and prefix";
    BucketNotFound, 1, "refused", "the state bucket does not exist", "name the bucket, or run `cdkd bootstrap`";
    AccessDenied, 1, "refused", "a call that the check needs was denied", "grant the action that the message names";
    MalformedState, 1, "refused", "the state is damaged or too large, or stacks are nested more than five levels deep", "restore the last version that cdkd wrote if the state is damaged, or else destroy the stack with cdkd; nothing was changed";
    UnsupportedVersion, 1, "refused", "the state has a schema version this version of Ebb does not know", "update Ebb, pin cdkd, or read what cdkd has changed and let Ebb's administrator accept it with the parameter AcceptSchemaUpTo";
    RegionMismatch, 1, "refused", "the state names another region than its key", "restore the last version that cdkd wrote under this key; deleting elsewhere would lose resources";
    CircularDependency, 1, "refused", "the recorded dependencies form a cycle", "remove a dependency that the message names and deploy, or name one of these resources in retainResources";
    NestedChild, 1, "refused", "the stack is nested in another one", "tear the parent down";
    Refused, 1, "refused", "deletion protection, data or a guardrail stopped the teardown", "do what the message says, or let Ebb's administrator change the parameter that it names";
    LockHeld, 1, "refused", "someone else holds the stack's lock", "wait for the lock's holder, or do what the message says if the holder does not run any more";
    LockError, 1, "failed", "the lock could not be read or written", "fix what the message names, then start again";
    // The result of a newer release reads as this one.
    #[default] #[serde(other)] Error, 1, "failed", "Internal error. See the message and the function's log.", "read the message, then start again: Ebb releases its lock by itself";
}

impl RunResult {
    /// Says whether the execution ends in success with this result, which means that its exit code is 0.
    pub fn succeeds(self) -> bool {
        self.exit_code() == 0
    }

    /// Says whether the execution ends in success. A dry run succeeds, too, if it found out why a teardown would be refused.
    pub fn succeeds_in(self, dry_run: bool) -> bool {
        self.succeeds() || (dry_run && self.is_refusal())
    }

    /// Whether Ebb has decided not to start, so that nothing was deleted.
    pub fn is_refusal(self) -> bool {
        self.outcome() == "refused"
    }

    pub fn from_name(name: &str) -> Option<RunResult> {
        RunResult::ALL.iter().copied().find(|result| result.name() == name)
    }
}
