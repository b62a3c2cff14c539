//! Why a resource has its status: a code of Ebb, or an error code of AWS.

use serde::{Deserialize, Serialize};

use crate::cause::remedy::Remedy;
use crate::{RequestOption, text};

/// What a person does about a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Advice {
    pub text: &'static str,
    /// The options in `text` that Ebb's administrator can forbid.
    options: &'static [RequestOption],
    without_options: &'static str,
}

impl Advice {
    /// Returns an advice that names no option which Ebb's administrator can forbid.
    pub(crate) const fn plain(text: &'static str) -> Self {
        Advice { text, options: &[], without_options: text }
    }

    /// Returns an advice whose `text` names the `options`, and that says `without_options` if one of them is forbidden.
    pub(crate) const fn with(options: &'static [RequestOption], text: &'static str, without_options: &'static str) -> Self {
        Advice { text, options, without_options }
    }

    /// Returns the full text if `may_offer` accepts the field of each option in it, and otherwise the text without options.
    pub fn allowed(self, may_offer: impl Fn(&str) -> bool) -> &'static str {
        if self.options.iter().all(|option| may_offer(option.field())) { self.text } else { self.without_options }
    }
}

// An advice that names an option which Ebb's administrator can forbid lists it after `if`, and has another text after `else`.
macro_rules! codes {
    ($($(#[$doc:meta])* $name:ident $(=> $advice:literal $(if [$($option:ident),+] else $plain:literal)?)?,)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display)]
        #[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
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
            pub fn advice(self) -> Option<Advice> {
                match self {
                    $(Code::$name => [$([$(Advice::with(&[$(RequestOption::$option),+], $advice, $plain),)? Advice::plain($advice)][0])?].first().copied(),)*
                }
            }
        }
    };
}

codes! {
    /// Ebb cannot call the `ServiceToken` that the state records for a custom resource.
    BadServiceToken => "Delete by hand what its handler created, then name it in retainResources",
    /// Another resource needs this one, and was not deleted.
    Blocked,
    /// The delete has to remember more between two calls than fits into the run record.
    CallbackContextTooLarge => "Delete it by hand if it exists, then name it in retainResources",
    /// The resource is a setting of something that stays, and someone has changed that setting since the deployment.
    Changed => "Check whether it is still needed. If it is, name it in retainResources. If not, name it in confirmResources" if [ConfirmResources] else "Check whether it is still needed. If not, remove it by hand. Then name it in retainResources",
    /// The resource is a nested stack, and the delete of some of its resources has failed.
    ChildFailed,
    /// The resource is a nested stack, and Ebb has skipped some of its resources.
    ChildSkipped,
    /// AWS created the resource after the stack's last deployment, so it is another one with the same name.
    CreatedAgain => "Find out who created it. If it belongs to the stack, name it in confirmResources. If not, name it in retainResources" if [ConfirmResources] else "Find out who created it. If it belongs to the stack, delete it by hand. If not, name it in retainResources",
    /// The resource contains data, such as objects in a bucket, and the request does not have `deleteData`.
    DataGuard => "Copy its data elsewhere. Then empty it, or set deleteData" if [DeleteData] else "Copy its data elsewhere, then empty it. To leave it in AWS, name it in retainResources",
    /// A property of the resource tells CloudFormation to preserve something during the delete, and Ebb cannot pass that on.
    DeleteOptionUnsupported => "Delete it by hand with the option that the reason names, then name it in retainResources",
    /// Ebb's role has no permission to delete the resource.
    Denied => "AWS does not say which policy denies the call. Look for the protect tag on the resource, and at the policies of the resource and the organization. Or allow the action with the parameter ExtraDeletePolicyArn, or name the resource in retainResources",
    /// Ebb did not call AWS, because the run has lost the stack's lock, was stopped, or its lock is about to expire.
    FenceClosed,
    /// AWS could not take the resource's final snapshot.
    FinalSnapshotFailed => "Take a snapshot by hand, or set skipFinalSnapshot" if [SkipFinalSnapshot] else "Fix the error that the reason names, then start again",
    /// The resource's final snapshot was not complete in time.
    FinalSnapshotTimeout => "Wait until AWS has finished the snapshot, then start again. Ebb takes another one, usually in less time",
    /// The `DeletionPolicy` asks for a final snapshot, but Ebb cannot take one of this resource.
    FinalSnapshotUnsupported => "Copy its data by hand, then set skipFinalSnapshot" if [SkipFinalSnapshot] else "Copy its data by hand, then deploy it with the DeletionPolicy Delete. To leave it in AWS, name it in retainResources",
    /// A guardrail forbids the delete, because Ebb's administrator has changed a parameter since the run began.
    Guardrail => "Ask Ebb's administrator about the parameter that the reason names, then start again",
    /// Ebb skipped a resource that is protected or contains data, because the request has `skipGuarded` or deletes had already begun.
    /// Or the resource would empty something that has the protect tag in AWS.
    Guarded => "Remove the cause that the reason names, then start again. To leave it in AWS, name it in retainResources",
    /// The custom resource's handler did not answer.
    HandlerDidNotComplete => "Read the log of its handler. If the handler cannot answer any more, name the resource in retainResources",
    /// The custom resource's handler reported a failure.
    HandlerFailed => "Read the log of its handler, which may succeed next time, and start again. Or name the resource in retainResources: Ebb then deletes the rest, with the handler and perhaps its log",
    /// The custom resource's handler does not exist any more.
    HandlerGone => "Delete by hand what its handler created, then name it in retainResources",
    /// The KMS key has grants, so roles or users may still use it.
    HasGrants => "Ask who uses the key. Revoke the grants if no one needs them",
    /// The resource is a backup vault with recovery points.
    HasRecoveryPoints => "Copy the recovery points that you need. Then set deleteData and name the vault in confirmResources. To leave the vault in AWS, name it in retainResources" if [DeleteData, ConfirmResources] else "Copy the recovery points that you need, and delete them by hand. To leave the vault in AWS, name it in retainResources",
    /// A retained resource needs this resource.
    HoldsRetained => "A retained resource needs it. To delete it, delete that resource by hand or with deleteRetained, then start again. To leave it in AWS and finish the teardown, name it in retainResources" if [DeleteRetained] else "A retained resource needs it. To delete it, delete that resource by hand, then start again. To leave it in AWS and finish the teardown, name it in retainResources",
    /// A CloudFormation stack owns this data, or the data that this custom resource would remove.
    InCloudFormation => "To leave it to CloudFormation, name it in retainResources. To delete it, remove it from the CloudFormation stack first",
    /// The answer of AWS lacks a value that the next call of the delete needs.
    InvalidResponse,
    /// Ebb cannot read the physical ID that the state records for the resource.
    MalformedPhysicalId => "Delete it by hand if it exists, then name it in retainResources",
    /// A value that the delete needs is masked in the state, or is a dynamic reference.
    MaskedAddress => "Delete it, or what its handler created, by hand. Then name it in retainResources",
    /// The state does not record a value that the delete needs.
    MissingAddress => "Delete it by hand if it exists, then name it in retainResources",
    /// AWS did not answer a call of the delete.
    NoAnswer,
    /// The custom resource has no properties.
    NoProperties => "Delete by hand what its handler created, then name it in retainResources",
    /// Ebb cannot delete resources of this type.
    NoProvider => "Delete it by hand, then name it in retainResources. For a new type or that of another vendor, you can set the parameter ExtraDeletePolicyArn",
    /// The custom resource has no `ServiceToken`.
    NoServiceToken => "Delete by hand what its handler created, then name it in retainResources",
    /// Ebb could not check whether the resource is protected or contains data.
    NotChecked => "Fix the error that the reason names",
    /// AWS does not delete the resource while something is in it or blocks it, and Ebb does not remove that.
    NotEmpty => "Remove what the reason names. To leave it in AWS, name it in retainResources",
    /// Something blocks the resource. AWS releases that by itself, but has not done so yet.
    NotReleased => "Start again at the time that the reason names, or set resourceTimeout to wait longer",
    /// The teardown is bound to a plan that does not delete this resource.
    NotInPlan => "Make a new plan and read it, then start again with that plan",
    /// Since the teardown began, someone has kept the stack, or has reopened or labelled its pull request.
    Objected => "If the stack is wanted, deploy it again. Otherwise start again when the keep has ended",
    /// Ebb itself needs the resource for this teardown.
    OwnResource => "Tear this stack down from another installation: Ebb needs this resource for its own work",
    /// The resource's deletion protection is on.
    Protected => "Switch its deletion protection off, or set removeProtection" if [RemoveProtection] else "Switch its deletion protection off. To leave it in AWS, name it in retainResources",
    /// The state does not record the resource any more.
    RecordGone,
    /// Someone has given the database another name. Ebb deletes it only under the recorded one.
    Renamed => "Give it its recorded name again, or delete it by hand. To leave it in AWS, name it in retainResources",
    /// The request to the custom resource's handler is too large to be sent.
    RequestTooLarge => "Delete by hand what its handler created, then name it in retainResources",
    /// The delete of the resource took longer than its timeout.
    ResourceTimeout => "Check in the AWS console whether AWS is still deleting it. If it only needs more time, set resourceTimeout",
    /// The resource's `DeletionPolicy` retains it.
    Retained,
    /// `retainResources` names the resource, or has named it in an earlier run.
    RetainedByRequest,
    /// The data has a deletion protection or a share that its template has not set, so `delete-everything` leaves it.
    SetByHand => "Ask who has set that. If no one needs the data, end the protection or the share, and the next night deletes it. To retain it, dismiss it",
    /// Another stack also records the resource, or something in it.
    Shared => "Tear down the stack that the reason names, or remove the resource from that stack",
    /// The account's quota has no room for the final snapshots of the run.
    SnapshotQuota => "Delete old snapshots or have AWS raise the quota, then start again. If no one needs the data, set skipFinalSnapshot" if [SkipFinalSnapshot] else "Delete old snapshots or have AWS raise the quota, then start again",
    /// The stack's state does not exist.
    StateNotFound,
    /// The resource is retained, because another stack or the state bucket needs it.
    StillNeeded,
    /// The bucket or one of its objects is older than its stack, so cdkd has only taken it over. Ebb retains it.
    TakenOver => "Look at its objects. If no one needs them, name it in confirmResources" if [ConfirmResources] else "Look at its objects. If no one needs them, delete it by hand",
    /// The worker could not read the stack's state, or could not assume the role for the delete.
    Unavailable,
    /// Nothing proves that the resource with this name in AWS is still the recorded one. This can happen to a leftover, to an
    /// imported inline policy, and to what a failed deployment or a replacement has left.
    Unproven => "Look at it in AWS. If the stack's deployment created it, or if it is gone, name it in confirmResources. If not, name it in retainResources" if [ConfirmResources] else "Look at it in AWS. If it belongs to the stack, delete it by hand. If not, name it in retainResources",
    /// Ebb cannot prove that a deployment of the preview has made the resource, so `delete-everything` leaves it.
    UnprovenOrigin => "Look at it in AWS. If no one needs it, delete it as any other leftover. To retain it, dismiss it",
    /// Ebb's worker function crashed during the delete.
    WorkerCrashed => "Read the log of the worker function",
    /// Lambda did not start the worker, because the account has reached its limit of concurrent functions.
    WorkerNotStarted,
    /// The resource's ID names another account than the stack's.
    WrongAccount => "Delete it by hand in its account if no one needs it, then name it in retainResources",
    /// The resource's ID names another region than the stack's.
    WrongRegion => "Delete it by hand in its region if no one needs it, then name it in retainResources",
}

/// What ends a stack that a resource keeps. `retainResources` always does, too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WayOut {
    /// The same request again: the cause can pass.
    Retry,
    /// The same request, but only after someone has removed the cause.
    Change,
    /// This option of a request deletes the resource.
    Option(&'static str),
    /// `confirmResources` deletes the resource. Only a person can decide that.
    Confirm,
    /// Ebb cannot delete the resource.
    Retain,
}

impl WayOut {
    /// Returns the field of the option that deletes the resource, or `None` for any other way out.
    pub fn option(self) -> Option<&'static str> {
        match self {
            WayOut::Option(option) => Some(option),
            WayOut::Retry | WayOut::Change | WayOut::Confirm | WayOut::Retain => None,
        }
    }
}

/// Whether a resource of this type can work on a bucket of another account. No right and no retry lets Ebb read the tags of that
/// bucket, so only `confirmResources` helps after `NotChecked`.
pub fn may_empty_foreign_bucket(resource_type: &str) -> bool {
    resource_type == "Custom::CDKBucketDeployment"
}

impl Code {
    /// Returns [`Code::advice`] without its option for `DataGuard` and `Protected`, and `None` for any other code.
    pub fn advice_by_hand(self) -> Option<&'static str> {
        match self {
            Code::DataGuard => Some("Copy its data elsewhere. Then empty it"),
            Code::Protected => Some("Switch its deletion protection off"),
            _ => None,
        }
    }

    /// The option of a request that lets Ebb delete the resource nevertheless.
    pub fn option(self) -> Option<&'static str> {
        self.way_out()?.option()
    }

    /// What helps if a run leaves a resource with this code. `None` if it only waits for another resource, or if no request helps.
    pub fn way_out(self) -> Option<WayOut> {
        Some(match self {
            Code::DataGuard => WayOut::Option(RequestOption::DeleteData.field()),
            Code::FinalSnapshotUnsupported | Code::SnapshotQuota => WayOut::Option(RequestOption::SkipFinalSnapshot.field()),
            Code::Protected => WayOut::Option(RequestOption::RemoveProtection.field()),
            Code::Changed | Code::CreatedAgain | Code::HasRecoveryPoints | Code::TakenOver | Code::Unproven => WayOut::Confirm,
            Code::BadServiceToken
            | Code::CallbackContextTooLarge
            | Code::DeleteOptionUnsupported
            | Code::Guarded
            | Code::HandlerGone
            | Code::HoldsRetained
            | Code::InCloudFormation
            | Code::MalformedPhysicalId
            | Code::MaskedAddress
            | Code::MissingAddress
            | Code::NoProperties
            | Code::NoProvider
            | Code::NoServiceToken
            | Code::NotEmpty
            | Code::Renamed
            | Code::RequestTooLarge
            | Code::WrongAccount
            | Code::WrongRegion => WayOut::Retain,
            Code::Denied | Code::HasGrants => WayOut::Change,
            Code::FenceClosed
            | Code::FinalSnapshotFailed
            | Code::FinalSnapshotTimeout
            | Code::Guardrail
            | Code::HandlerDidNotComplete
            | Code::HandlerFailed
            | Code::InvalidResponse
            | Code::NoAnswer
            | Code::NotChecked
            | Code::NotInPlan
            | Code::NotReleased
            | Code::Objected
            | Code::ResourceTimeout
            | Code::Shared
            | Code::StateNotFound
            | Code::Unavailable
            | Code::WorkerCrashed
            | Code::WorkerNotStarted => WayOut::Retry,
            Code::Blocked
            | Code::ChildFailed
            | Code::ChildSkipped
            | Code::OwnResource
            | Code::RecordGone
            | Code::Retained
            | Code::RetainedByRequest
            | Code::SetByHand
            | Code::StillNeeded
            | Code::UnprovenOrigin => return None,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, derive_more::Display, derive_more::From)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Reason {
    #[from]
    Ebb(Code),
    Aws(String),
}

impl Reason {
    /// Returns the reason for an error code of AWS, display-safe and cut to 64 bytes.
    pub fn aws(code: &str) -> Self {
        Reason::Aws(text::brief(code, 64))
    }

    pub fn name(&self) -> &str {
        match self {
            Reason::Ebb(code) => code.name(),
            Reason::Aws(code) => code,
        }
    }

    /// Returns `Code: message`, or only the message for `Denied`: that begins with the code of AWS, which says the same.
    pub fn with_message(&self, message: &str) -> String {
        if *self == Code::Denied { message.to_owned() } else { format!("{self}: {message}") }
    }

    /// Returns what a person does about it, with and without the options that Ebb's administrator can forbid.
    /// `None` if Ebb has no advice for this code.
    pub fn choice_of_advice(&self) -> Option<Advice> {
        match self {
            Reason::Ebb(code) => code.advice(),
            Reason::Aws(code) => match code.as_str() {
                "AccessDenied" => Code::Denied.advice(),
                "DeleteConflict" | "DependencyViolation" | "ResourceInUse" | "ResourceInUseException" => {
                    Some(Remedy::EndUse.advice())
                }
                _ => None,
            },
        }
    }

    /// Returns Ebb's own code, or `None` for an error code of AWS.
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
            ChildFailed,
            ChildSkipped,
            FenceClosed,
            InvalidResponse,
            NoAnswer,
            RecordGone,
            Retained,
            RetainedByRequest,
            StateNotFound,
            StillNeeded,
            Unavailable,
            WorkerNotStarted,
        ];
        let found: Vec<Code> = Code::ALL.iter().copied().filter(|code| code.advice().is_none()).collect();
        assert_eq!(found, without);
        assert_eq!(Reason::aws("AccessDenied").choice_of_advice(), Denied.advice());
        assert_eq!(Reason::aws("Throttling").choice_of_advice(), None);
    }

    #[test]
    fn no_advice_sends_a_person_to_the_state() {
        for code in Code::ALL {
            let advice = code.advice().map_or("", |advice| advice.text);
            assert!(!advice.contains("the state") && !advice.contains("cdkd state"), "{code}: {advice}");
        }
    }

    #[test]
    fn every_code_is_written_by_its_name() {
        assert!(Code::ALL.is_sorted());
        for code in Code::ALL {
            assert_eq!(serde_json::to_value(code).unwrap(), json!(code.name()));
        }
    }
}
