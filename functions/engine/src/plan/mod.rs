//! What a teardown does that a list of its resources does not show: lost data, emptied containers, final snapshots, and what stays.
//!
//! [`note`] writes the effects into the first record of a run, [`effects_in_record`] lists them for the terminal, the output, the report and the
//! dashboard, and [`binding`] compares them with those of an earlier dry run.

pub mod binding;
pub mod foreseen;
mod from_aws;
mod from_state;
mod interfaces;
mod list;

use ebb_model::RequestOption;
use ebb_model::request::label::is_leftover;
pub use from_aws::complete;
pub use from_state::{is_emptied, note};
pub use interfaces::{functions_in_network, functions_with_interfaces};
pub use list::{effects_in_graph, effects_in_record, shorten};
use serde::{Deserialize, Serialize};

/// The resources on which a teardown has the same effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct EffectGroup {
    /// The effect.
    pub kind: EffectKind,
    /// The effect in words.
    pub what: String,
    /// How many resources it concerns. `resources` can have fewer; the report has them all.
    pub count: usize,
    /// The resources.
    pub resources: Vec<Affected>,
}

/// The kinds of effects, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum EffectKind {
    /// A table, a database or a file system is deleted with its contents, without a final snapshot.
    DataLost,
    /// A resource such as a bucket or a repository is emptied and deleted, or a `BucketDeployment` empties its folder.
    Emptied,
    /// It is retained, but the handler of a custom resource could empty it.
    MayBeEmptied,
    /// Ebb removes something with data that holds it.
    BlockerDataLost,
    /// A secret is deleted without a recovery window.
    SecretLost,
    /// A key is deleted after its waiting period.
    KeyDeleted,
    /// Someone has saved or dismissed it, or data that it could empty, and the request overrides that.
    ChoiceOverridden,
    /// A setting of the whole account or region is removed while AWS has it in force.
    SettingRemoved,
    /// Its deletion protection is switched off.
    Unprotected,
    /// `deleteLogs` deletes the log group that AWS made for it.
    LogGroupDeleted,
    /// `purgeEvents` deletes the deployment events of the stack.
    EventsPurged,
    /// It is deleted after a final snapshot.
    FinalSnapshot,
    /// AWS retains backups of it.
    Backups,
    /// Ebb removes something without data that holds it.
    BlockerRemoved,
    /// Its delete waits until AWS releases something.
    Waits,
    /// Lambda releases the network interfaces of the function only some time after its delete.
    LateInterfaces,
    /// Its delete leaves something behind.
    LeftBehind,
    /// It stays in AWS.
    Retained,
    /// An earlier deployment has left it in AWS, and no teardown deletes it.
    Orphan,
    /// The log group that AWS made for it stays.
    LogGroupStays,
    /// The leftover does not exist any more, so the run only removes its entry from the list.
    Gone,
    /// A kind of a newer release.
    #[serde(other)]
    Other,
}

impl EffectKind {
    /// Whether data is lost, or can be.
    pub fn loses_data(self) -> bool {
        self <= EffectKind::KeyDeleted
    }

    /// Whether a person should look twice. An unknown kind counts.
    pub fn is_harmful(self) -> bool {
        self < EffectKind::FinalSnapshot || self == EffectKind::Other
    }
}

/// A resource, or a stack, on which a teardown has an effect. The texts are display-safe.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Affected {
    /// `stack/LogicalId`, or the name of a stack.
    pub id: String,
    /// Its place in the CDK app, if the state has it.
    pub construct_path: Option<String>,
    /// Its type. A stack has none.
    #[serde(rename = "type")]
    pub resource_type: Option<String>,
    /// The name of the log group, of the final snapshot, of the leftover, or of what holds it.
    pub name: Option<String>,
    /// Why.
    pub why: Option<String>,
    /// For what stays: the option that would delete it. `deleteRetained` needs `deleteData`, too.
    pub option: Option<String>,
}

impl Affected {
    /// Returns the reason and the option that would delete the resource, for people, or `None` if there is neither.
    pub fn explanation(&self) -> Option<String> {
        let option = match self.option.as_deref() {
            None => None,
            // The reason of a leftover names its option.
            Some(_) if is_leftover(&self.id) => None,
            Some(option) if option == RequestOption::DeleteRetained.field() => {
                Some("deleteRetained with deleteData would delete it".to_owned())
            }
            Some(option) => Some(format!("{option} would delete it")),
        };
        let parts: Vec<String> = self.why.iter().cloned().chain(option).collect();
        (!parts.is_empty()).then(|| parts.join("; "))
    }
}
