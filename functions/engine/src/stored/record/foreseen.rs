//! What a run notes about its deletes, and what binds a teardown to a dry run. A teardown asks AWS for that only if it has a
//! `plan` or stands for its own dry run. Otherwise it notes what its states tell.

use std::collections::BTreeSet;

use ebb_model::json::is_default;
use serde::{Deserialize, Serialize};

use crate::RunRecord;

/// What is noted about one resource.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Foreseen {
    /// A digest of what tells the resource in AWS from another one under the same logical ID.
    pub identity: String,
    /// What its delete does.
    pub effects: BTreeSet<Effect>,
    /// Whether a property is masked, so that only a worker can tell whether Ebb can address it.
    pub has_mask: bool,
    /// For a function: Ebb may not take it out of its VPC, so the deletes of its network or its role wait for its interfaces.
    pub leaves_interfaces: bool,
    /// For a database: AWS deletes its automated backups with it.
    pub loses_backups: bool,
    /// For a resource that stays: whether an option would delete it.
    pub offer: Option<Offer>,
    /// In a bound run: why the plan does not allow its delete.
    pub beyond: Option<Beyond>,
}

/// What a delete does in addition to removing the resource.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Effect {
    DataLost,
    Emptied,
    /// Its handler could empty this retained resource (`stack/LogicalId`).
    MayEmpty(String),
    SecretLost,
    KeyDeleted,
    Unprotected,
    FinalSnapshot,
    Backups,
    /// It is a setting of the account, and AWS has it in force.
    SettingRemoved,
    /// It would stay for a person's choice, if the request did not confirm it.
    OverridesChoice,
}

impl Effect {
    /// Whether it saves data, so that a delete without it does more harm.
    pub fn saves(&self) -> bool {
        matches!(self, Effect::FinalSnapshot | Effect::Backups)
    }
}

/// What another request would do with a resource that stays.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Offer {
    /// This option deletes it.
    Option(String),
    /// `deleteRetained` would delete it, but the parameter `AllowDeleteRetained` does not name the stack.
    NotAllowed,
    /// It stays also with `deleteRetained`.
    Spared,
    /// It stays for an earlier choice, which `confirmResources` ends.
    Confirm,
    /// The same, but its policy retains it, so its delete needs `deleteRetained`, too.
    ConfirmRetained,
}

/// Why a plan does not allow a delete.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Beyond {
    New,
    /// The plan has another resource under its logical ID.
    Replaced,
    Stays,
    /// The delete has this effect and the plan has not, or the reverse if it saves data.
    Effect(Effect),
}

/// What is noted about the whole run.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Foresight {
    /// The stacks whose `terminationProtection` the request overrides.
    pub protected_stacks: BTreeSet<String>,
    pub binding: Option<Binding>,
}

/// What a run stores of the plan that its request names. The rest is in [`Foreseen::beyond`].
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Binding {
    /// The log groups that the plan deletes, by the IDs of their tasks.
    pub log_groups: BTreeSet<String>,
    /// Whether the stack was deployed after the plan.
    pub is_redeployed: bool,
}

impl RunRecord {
    /// Returns what the run stores of its plan, or `None` if it is not bound to one.
    pub(crate) fn binding(&self) -> Option<&Binding> {
        self.foresight.as_ref()?.binding.as_ref()
    }
}
