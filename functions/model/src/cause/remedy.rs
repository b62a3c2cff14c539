//! What helps after an error of AWS. The rule that recognises the error says it, and the run record stores it.

use serde::{Deserialize, Serialize};

use crate::RequestOption;
use crate::cause::reason::{Advice, WayOut};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Remedy {
    /// The error passes. The same request may work after so many seconds.
    Wait(u32),
    /// The error has lasted for as long as Ebb retries it, and no rule says whether it passes.
    Lasted,
    DeleteData,
    SkipFinalSnapshot,
    /// Something still uses the resource, and AWS does not end that by itself.
    EndUse,
    /// Someone has to change what the error names.
    Change,
    /// Someone has to change the policy that denies the call.
    Allow(Policy),
    Retain,
}

/// The policy that denies a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema), schemars(rename = "DenyingPolicy"))]
#[serde(rename_all = "camelCase")]
pub enum Policy {
    /// A service control policy or a resource control policy.
    Organization,
    Boundary,
    Resource,
    /// A policy of the role has a `Deny`. Ebb's own policies have one for the protect tag.
    RoleDenies,
    /// No policy of the role has an `Allow`.
    RoleLacks,
}

impl From<ebb_catalog::WayOut> for Remedy {
    fn from(way_out: ebb_catalog::WayOut) -> Self {
        match way_out {
            ebb_catalog::WayOut::Wait(seconds) => Remedy::Wait(seconds),
            ebb_catalog::WayOut::DeleteData => Remedy::DeleteData,
            ebb_catalog::WayOut::SkipFinalSnapshot => Remedy::SkipFinalSnapshot,
            ebb_catalog::WayOut::EndUse => Remedy::EndUse,
            ebb_catalog::WayOut::Change => Remedy::Change,
            ebb_catalog::WayOut::Retain => Remedy::Retain,
        }
    }
}

impl Remedy {
    /// Returns what lets the teardown end after such an error: a retry, a change, an option, or retaining the resource.
    pub fn way_out(self) -> WayOut {
        match self {
            Remedy::Wait(_) | Remedy::Lasted => WayOut::Retry,
            Remedy::DeleteData => WayOut::Option(RequestOption::DeleteData.field()),
            Remedy::SkipFinalSnapshot => WayOut::Option(RequestOption::SkipFinalSnapshot.field()),
            Remedy::EndUse | Remedy::Change | Remedy::Allow(_) => WayOut::Change,
            Remedy::Retain => WayOut::Retain,
        }
    }

    /// Returns what a person should do after such an error, in words.
    pub fn advice(self) -> Advice {
        const CHANGE: &str = "Change what the reason names, then start again. To leave it in AWS, name it in retainResources";
        Advice::plain(match self {
            Remedy::DeleteData => {
                return Advice::with(
                    &[RequestOption::DeleteData],
                    "Remove what the reason names, or set deleteData to let Ebb do that",
                    CHANGE,
                );
            }
            Remedy::SkipFinalSnapshot => {
                let text = "Fix what prevents AWS from taking the snapshot. Or copy its data by hand, then set skipFinalSnapshot";
                return Advice::with(&[RequestOption::SkipFinalSnapshot], text, CHANGE);
            }
            Remedy::Wait(_) => "AWS needs more time. Start again later, or set resourceTimeout to wait longer",
            Remedy::Lasted => {
                "The reason has AWS's words and how long the error has lasted. Ebb does not know whether it passes: check what it names, then start again"
            }
            Remedy::EndUse => "Find what still uses it, also outside this stack, and remove that use",
            Remedy::Change => CHANGE,
            Remedy::Allow(Policy::Organization) => {
                "A policy of your AWS organization denies the call, and nothing in this account can allow it. Ask the organization's administrator, or name the resource in retainResources"
            }
            Remedy::Allow(Policy::Boundary) => {
                "Allow the action in the permissions boundary of the role that the reason names, or name the resource in retainResources"
            }
            Remedy::Allow(Policy::Resource) => {
                "Let the resource's own policy allow the action for the role that the reason names, or name the resource in retainResources"
            }
            Remedy::Allow(Policy::RoleDenies) => {
                "Look for the protect tag on the resource in AWS: remove it there, or name the resource in retainResources"
            }
            Remedy::Allow(Policy::RoleLacks) => {
                "Allow the action with the parameter ExtendedRights=true or ExtraDeletePolicyArn, or name the resource in retainResources"
            }
            Remedy::Retain => "Only the account or the service that owns it can delete it. Name it in retainResources",
        })
    }
}
