//! What the teardown of a stack does to its data, short enough for one line of a sweep's plan.

use ebb_model::request::label;
use ebb_model::text;
use serde::{Deserialize, Serialize};

use crate::plan::{Affected, EffectGroup, EffectKind};

/// How many resources are named. The report of the stack's dry run has all.
pub(super) const NAMED: usize = 5;
const MAX_NAME: usize = 80;
/// The result of a stack has 2 KiB, and its lost data matters more.
const NAMED_SAFEGUARDS: usize = 2;

/// What a dry run has found about the safeguards of a stack's data. Each list has the first resources, and how many more there are.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Safeguards {
    /// The resources whose deletion protection would be switched off.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unprotected: Vec<String>,
    /// The resources that would be deleted after a final snapshot.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub final_snapshots: Vec<String>,
}

impl Safeguards {
    pub(super) fn from_effects(stack: &str, effects: &[EffectGroup]) -> Self {
        let with = |wanted: EffectKind| names(stack, effects, |kind| kind == wanted, NAMED_SAFEGUARDS);
        Safeguards { unprotected: with(EffectKind::Unprotected), final_snapshots: with(EffectKind::FinalSnapshot) }
    }
}

/// Returns the names of the first resources that lose their data, followed by an entry such as `3 more` if there are others.
pub fn lost_data(stack: &str, effects: &[EffectGroup]) -> Vec<String> {
    names(stack, effects, EffectKind::loses_data, NAMED)
}

/// Whether a list of [`lost_data`] has more resources than it may name, and so ends with a number.
pub fn is_cut(names: &[String]) -> bool {
    names.len() > NAMED
}

/// Whether an output has had no room for some of the resources that lose their data. Even a short list then ends with a number.
pub(super) fn lacks_names(effects: &[EffectGroup]) -> bool {
    effects.iter().any(|group| group.kind.loses_data() && group.resources.len() < group.count)
}

/// The first resources by their construct paths, and how many more there are.
fn names(stack: &str, effects: &[EffectGroup], is_meant: impl Fn(EffectKind) -> bool, most: usize) -> Vec<String> {
    let groups = || effects.iter().filter(|group| is_meant(group.kind));
    let named = groups().flat_map(|group| &group.resources).take(most);
    let mut names: Vec<String> = named.map(|one| text::brief(name(stack, one), MAX_NAME)).collect();
    let more = groups().map(|group| group.count).sum::<usize>().saturating_sub(names.len());
    names.extend((more > 0).then(|| format!("{more} more")));
    names
}

/// Returns the resource's construct path, else a leftover's name in AWS, else its logical ID. A name that is cut would be no use
/// in a flag, so a long path gives way to the logical ID.
fn name<'a>(stack: &'a str, one: &'a Affected) -> &'a str {
    let in_aws = if label::is_leftover(&one.id) { one.name.as_deref() } else { None };
    let mut names = one.construct_path.as_deref().into_iter().chain(in_aws);
    names.find(|name| (1..=MAX_NAME).contains(&name.len())).unwrap_or_else(|| label::logical_id(stack, &one.id))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn it_names_the_first_resources_that_lose_data_and_counts_the_others() {
        let tables = [json!({"id": "Shop/Orders"}), json!({"id": "Shop/CartsA1B2", "constructPath": "Shop/Carts/Resource"})];
        let effects = json!([
            {"kind": "dataLost", "what": "", "count": 9, "resources": tables},
            {"kind": "retained", "what": "", "count": 1, "resources": [{"id": "Shop/Files"}]},
        ]);
        let effects: Vec<EffectGroup> = serde_json::from_value(effects).unwrap();
        assert_eq!(lost_data("Shop", &effects), ["Orders", "Shop/Carts/Resource", "7 more"]);
    }

    #[test]
    fn protections_and_snapshots_have_lists_of_their_own() {
        let effects = json!([
            {"kind": "unprotected", "what": "", "count": 1, "resources": [{"id": "Shop/Orders"}]},
            {"kind": "finalSnapshot", "what": "", "count": 4, "resources": [{"id": "Shop/A"}, {"id": "Shop/B"}, {"id": "Shop/C"}]},
        ]);
        let effects: Vec<EffectGroup> = serde_json::from_value(effects).unwrap();
        let expected = json!({"unprotected": ["Orders"], "finalSnapshots": ["A", "B", "2 more"]});
        assert_eq!((json!(Safeguards::from_effects("Shop", &effects)), lost_data("Shop", &effects).len()), (expected, 0));
    }

    #[test]
    fn every_name_is_one_that_a_flag_takes() {
        let resources = json!([
            {"id": "Shop/Handler0BB4C52B@left-0b95675727cf", "name": "/aws/lambda/api"},
            {"id": "Shop/Orders@left-0b95675727cf", "name": ""},
            {"id": "Shop/CartsA1B2", "constructPath": "Shop/Carts".repeat(9)},
        ]);
        let group = serde_json::from_value(json!({"kind": "dataLost", "what": "", "count": 3, "resources": resources})).unwrap();
        assert_eq!(lost_data("Shop", &[group]), ["/aws/lambda/api", "Orders", "CartsA1B2"]);
    }
}
