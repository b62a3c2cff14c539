//! What has become of a person's wish to save data. `ebb save`, a dismissal and a request with `retainResources` all answer
//! with this, so that none of them can fail in silence.

use serde::{Deserialize, Serialize};

use crate::json::is_default;
use crate::text::fit::{List, More, fit, shorten_longest};
use crate::{Instant, text};

/// What a request has saved of the data that it names. The texts are display-safe.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Saving {
    /// The data whose choice Ebb has recorded. It is saved unless there are `risks`.
    pub chosen: Vec<ChosenData>,
    /// The keys that the records of that data name. They stay with it.
    pub keys: Vec<String>,
    /// What can still delete the data: a teardown that does not know of the choice, or a lifecycle rule that ends it.
    pub risks: Vec<Risk>,
    /// The IDs of the data that is not saved, as `ebb save` takes them.
    pub unsaved: Vec<String>,
    /// Why a name cannot be saved: for example, it is unknown, or is not that of data.
    pub problems: Vec<String>,
    /// How many entries the lists lack.
    pub more: More,
}

/// A resource or a leftover that a person has chosen to save.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct ChosenData {
    /// Its ID, as a request takes it.
    pub id: String,
    /// What people read, such as `table Orders`.
    pub what: String,
    /// Its name or ID in AWS.
    pub physical_id: String,
    /// Whether it is in the list of leftovers, and not in a state.
    pub is_leftover: bool,
    /// What the choice does not prevent for its type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct UndoneData {
    /// Its ID, as a request takes it.
    pub id: String,
    /// What people read, such as `table Orders`.
    pub what: String,
    pub physical_id: String,
    /// What the next teardown does with it after the undo, for people.
    pub next_teardown: String,
    /// The other stacks in which someone has made one of the choices that end.
    pub saved_in: Vec<String>,
}

/// A teardown that may still delete or empty chosen data, or the cause for which Ebb cannot tell whether there is one.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Risk {
    /// What can happen.
    pub why: String,
    /// The `owner` in the lock of that teardown, which names its execution.
    pub lock_owner: Option<String>,
    /// Whether it is about a lifecycle rule of the state bucket, and not about a teardown.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_of_lifecycle: bool,
}

/// The ID of a plan that does not exist. A teardown that is bound to it saves its data and is recorded, but can delete nothing.
pub fn plan_that_only_saves() -> String {
    crate::run_id("", Instant::EPOCH)
}

/// Whether a request or a run with this `plan` is bound to [`plan_that_only_saves`].
pub fn only_saves(plan: Option<&str>) -> bool {
    plan == Some(&plan_that_only_saves())
}

impl Saving {
    /// In bytes of JSON. A run is in every payload, together with a wave and its results.
    pub const ROOM_IN_RUN: usize = 2048;

    /// Returns the answer that nothing is saved, and that no command would save it as it is named.
    pub fn impossible(why: &str) -> Saving {
        Saving { problems: vec![text::brief(why, 400)], ..Saving::default() }
    }

    /// Whether Ebb may say "saved" of all that the request names.
    pub fn is_complete(&self) -> bool {
        !self.chosen.is_empty() && self.risks.is_empty() && self.unsaved.is_empty() && self.problems.is_empty()
    }

    /// Cuts the lists to the room that they have in a run.
    #[must_use]
    pub fn for_run(self) -> Saving {
        self.within(Self::ROOM_IN_RUN)
    }

    /// Cuts the lists to so many bytes of JSON. None becomes empty, because that would change what it says.
    #[must_use]
    pub fn within(mut self, bytes: usize) -> Saving {
        fit(&mut self, bytes, |saving, _| {
            let mut lists: Vec<(&str, &mut dyn List)> = vec![
                ("chosen", &mut saving.chosen),
                ("keys", &mut saving.keys),
                ("risks", &mut saving.risks),
                ("unsaved", &mut saving.unsaved),
                ("problems", &mut saving.problems),
            ];
            lists.retain(|(_, list)| list.entries() > 1);
            shorten_longest(&mut lists, &mut saving.more)
        });
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_answer_fits_into_a_run_and_still_tells_of_its_risk() {
        let data = ChosenData { id: "d".repeat(200), what: "w".repeat(200), ..ChosenData::default() };
        let risk = Risk { why: "r".repeat(300), lock_owner: None, is_of_lifecycle: false };
        let cut = Saving { chosen: vec![data; 100], risks: vec![risk; 50], ..Saving::default() }.for_run();
        assert!(serde_json::json!(cut).to_string().len() <= Saving::ROOM_IN_RUN);
        assert_eq!(cut.chosen.len() + cut.more["chosen"], 100);
        assert!(!cut.risks.is_empty() && !cut.is_complete());
    }
}
