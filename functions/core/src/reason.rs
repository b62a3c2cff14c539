//! Why a resource has its status: a code of Ebb, or an error code of AWS.

use serde::{Deserialize, Serialize};

use crate::text;

macro_rules! codes {
    ($($(#[$doc:meta])* $name:ident $(=> $advice:literal)?,)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display)]
        pub enum Code {
            $($(#[$doc])* $name,)*
        }

        impl Code {
            pub const ALL: &[Code] = &[$(Code::$name),*];

            pub fn name(self) -> &'static str {
                match self {
                    $(Code::$name => stringify!($name),)*
                }
            }

            /// What a person does about a resource with this code before the next teardown.
            fn advice(self) -> Option<&'static str> {
                match self {
                    $(Code::$name => [$($advice)?].first().copied(),)*
                }
            }
        }
    };
}

codes! {
    /// The recorded `ServiceToken` cannot be called.
    BadServiceToken => "Correct ServiceToken in the state, or remove the resource from the state with `cdkd state orphan`",
    /// A resource that needs it was not deleted.
    Blocked,
    /// The provider has more data for the next call than fits into the run record.
    CallbackContextTooLarge,
    /// It is a setting of a resource that stays, and someone has changed it since the deployment.
    Changed => "Check whether it is still needed. If not, delete it by hand. Then remove it from the state with `cdkd state orphan`",
    /// Resources of the nested stack failed.
    ChildFailed,
    /// Resources of the nested stack were skipped.
    ChildSkipped,
    /// AWS created it after the stack's last deployment, so it is another resource with the same name.
    CreatedAgain => "Find out who created it. If it belongs to the stack, deploy the stack again, then tear it down",
    /// It holds data, and the request does not allow to delete data.
    DataGuard => "Save its data. Then empty it, or set deleteData",
    /// The role has no right to delete it.
    Denied => "Allow the action that the reason names for the role that the run works with",
    /// The lock is not ours, closed, or about to end.
    FenceClosed,
    /// No final snapshot could be taken.
    FinalSnapshotFailed => "Take a snapshot by hand, or set skipFinalSnapshot",
    /// The final snapshot was not complete in time.
    FinalSnapshotTimeout => "Wait until AWS has finished the snapshot, then start again. Ebb takes another one, usually in less time",
    /// No final snapshot can be taken of it.
    FinalSnapshotUnsupported => "Copy its data by hand, then set skipFinalSnapshot",
    /// It is protected or holds data, and the request has `skipGuarded`.
    Guarded => "Save its data. Then set what the reason names: deleteData, removeProtection or skipFinalSnapshot",
    /// The custom resource's handler did not answer.
    HandlerDidNotComplete => "Read the log of its handler. If the handler cannot answer any more, remove the resource from the state with `cdkd state orphan`",
    /// The custom resource's handler reported a failure.
    HandlerFailed => "Read the log of its handler and fix the error",
    /// The custom resource's handler does not exist any more.
    HandlerGone => "Delete by hand what its handler created, then remove the resource from the state with `cdkd state orphan`",
    /// Roles or users may still use the key.
    HasGrants => "Ask who uses the key. Revoke the grants if no one needs them",
    /// A retained resource needs it.
    HoldsRetained => "Nothing, if it may stay: a retained resource needs it. To delete it, set the DeletionPolicy of that resource to Delete and deploy, or delete both by hand",
    /// The answer of AWS does not have what the next call needs.
    InvalidResponse,
    /// The recorded physical id cannot be read.
    MalformedPhysicalId => "Correct its physicalId in the state, or remove the resource from the state with `cdkd state orphan`",
    /// A value that the delete needs is masked or dynamic.
    MaskedAddress => "Write the real value into the state, or remove the resource from the state with `cdkd state orphan`",
    /// A value that the delete needs is not recorded.
    MissingAddress => "Correct its properties in the state, or remove the resource from the state with `cdkd state orphan`",
    /// AWS did not answer.
    NoAnswer,
    /// The custom resource has no properties.
    NoProperties => "Delete by hand what its handler created, then remove the resource from the state with `cdkd state orphan`",
    /// Ebb cannot delete resources of this type.
    NoProvider => "Delete it by hand, or set the app's parameter ExtraDeletePolicyArn",
    /// The custom resource has no `ServiceToken`.
    NoServiceToken => "Delete by hand what its handler created, then remove the resource from the state with `cdkd state orphan`",
    /// Ebb could not check whether it is protected or holds data.
    NotChecked => "Fix the error that the reason names",
    /// This run itself needs it.
    OwnResource => "Tear this stack down from another app: Ebb needs this resource for its own work",
    /// Its deletion protection is on.
    Protected => "Switch its deletion protection off, or set removeProtection",
    /// The state does not record it any more.
    RecordGone,
    /// The request to the custom resource's handler is too large to be sent.
    RequestTooLarge,
    /// Its delete took too long.
    ResourceTimeout => "Check in the AWS console whether AWS is still deleting it",
    /// Its `DeletionPolicy` retains it.
    Retained,
    /// `retainResources` names it, or has named it in an earlier run.
    RetainedByRequest,
    /// Another stack records it, too.
    Shared => "Tear down the stack that the reason names, or remove the resource from that stack",
    /// The stack's state does not exist.
    StateNotFound,
    /// The state, or the role for the delete, could not be used.
    Unavailable,
    /// Its `DeletionPolicy` is not known.
    UnknownDeletionPolicy => "Correct its DeletionPolicy in the state",
    /// The worker crashed.
    WorkerCrashed => "Read the log of the worker function",
    /// Lambda did not start the worker, because the account has reached its limit of concurrent functions.
    WorkerNotStarted,
    /// It belongs to another account than recorded.
    WrongAccount => "Correct the physicalId in the state, or remove the resource from the state with `cdkd state orphan`",
    /// It is in another region than recorded.
    WrongRegion => "Correct the region in the state",
}

impl Code {
    /// The option of a request that lets Ebb delete the resource nevertheless.
    pub fn option(self) -> Option<&'static str> {
        match self {
            Code::DataGuard => Some("deleteData"),
            Code::FinalSnapshotUnsupported => Some("skipFinalSnapshot"),
            Code::Protected => Some("removeProtection"),
            _ => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, derive_more::Display, derive_more::From)]
#[serde(rename_all = "camelCase")]
pub enum Reason {
    #[from]
    Ebb(Code),
    Aws(String),
}

impl Reason {
    pub fn aws(code: &str) -> Self {
        Reason::Aws(text::brief(code, 64))
    }

    pub fn name(&self) -> &str {
        match self {
            Reason::Ebb(code) => code.name(),
            Reason::Aws(code) => code,
        }
    }

    /// What a person does about the resource before the next teardown.
    pub fn advice(&self) -> Option<&'static str> {
        match self {
            Reason::Ebb(code) => code.advice(),
            Reason::Aws(code) => match code.as_str() {
                "AccessDenied" => Code::Denied.advice(),
                "DeleteConflict" | "DependencyViolation" | "ResourceInUse" | "ResourceInUseException" => {
                    Some("Find what still uses it, also outside this stack, and remove that use")
                }
                _ => None,
            },
        }
    }

    pub fn code(&self) -> Option<Code> {
        match self {
            Reason::Ebb(code) => Some(*code),
            Reason::Aws(_) => None,
        }
    }
}

impl PartialEq<Code> for Reason {
    fn eq(&self, code: &Code) -> bool {
        self.code() == Some(*code)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_code_of_aws_is_never_read_as_one_of_ebb() {
        let (ours, theirs) = (Reason::from(Code::Protected), Reason::aws("Protected"));
        assert_eq!((ours.name(), theirs.name()), ("Protected", "Protected"));
        assert_ne!(ours, theirs);
        for (reason, written) in [(ours, json!({"ebb": "Protected"})), (theirs, json!({"aws": "Protected"}))] {
            assert_eq!(serde_json::to_value(&reason).unwrap(), written);
            assert_eq!(serde_json::from_value::<Reason>(written).unwrap(), reason);
        }
    }

    /// The others are the results of resources that need nothing, or a part of another reason.
    #[test]
    fn every_code_that_a_person_can_act_on_has_advice() {
        use Code::*;
        let without = [
            Blocked,
            CallbackContextTooLarge,
            ChildFailed,
            ChildSkipped,
            FenceClosed,
            InvalidResponse,
            NoAnswer,
            RecordGone,
            RequestTooLarge,
            Retained,
            RetainedByRequest,
            StateNotFound,
            Unavailable,
            WorkerNotStarted,
        ];
        let found: Vec<Code> = Code::ALL.iter().copied().filter(|code| code.advice().is_none()).collect();
        assert_eq!(found, without);
        assert_eq!(Reason::aws("AccessDenied").advice(), Denied.advice());
        assert_eq!(Reason::aws("Throttling").advice(), None);
    }

    #[test]
    fn every_code_is_written_by_its_name() {
        assert!(Code::ALL.is_sorted());
        for code in Code::ALL {
            assert_eq!(serde_json::to_value(code).unwrap(), json!(code.name()));
        }
    }
}
