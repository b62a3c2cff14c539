//! A record stores its warnings in the order in which they came up, with their kinds in members of their own.

use std::collections::BTreeMap;

use ebb_model::cause::warning::{Warning, WarningKind, WarningKinds, Warnings};
use ebb_model::json::is_default;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The members of a run's record.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(crate) struct WarningsOfRun {
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
    /// The first warning of each kind.
    #[serde(default, skip_serializing_if = "is_default")]
    warning_kinds: WarningKinds,
    /// The kinds of the warnings that are not general, by their texts.
    #[serde(default, skip_serializing_if = "is_default")]
    kinds_of_warnings: BTreeMap<String, WarningKind>,
}

impl WarningsOfRun {
    pub(crate) fn write<S: Serializer>(list: &Warnings, serializer: S) -> Result<S::Ok, S::Error> {
        WarningsOfRun { warnings: list.texts(), warning_kinds: list.first_of_each_kind(), kinds_of_warnings: kinds_by_text(list) }
            .serialize(serializer)
    }

    pub(crate) fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Warnings, D::Error> {
        let WarningsOfRun { warnings, warning_kinds, mut kinds_of_warnings } = WarningsOfRun::deserialize(deserializer)?;
        // An old record has a kind only for the first warning of each.
        for (kind, text) in warning_kinds {
            kinds_of_warnings.entry(text).or_insert(kind);
        }
        Ok(with_kinds(warnings, &kinds_of_warnings))
    }
}

/// The members of a sweep's selection.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(crate) struct WarningsOfSelection {
    /// Warnings for the report, about cycles of reads and about states that could not be read.
    warnings: Vec<String>,
    /// The kinds of the warnings that are not general, by their texts.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    kinds_of_warnings: BTreeMap<String, WarningKind>,
}

impl WarningsOfSelection {
    pub(crate) fn write<S: Serializer>(list: &Warnings, serializer: S) -> Result<S::Ok, S::Error> {
        WarningsOfSelection { warnings: list.texts(), kinds_of_warnings: kinds_by_text(list) }.serialize(serializer)
    }

    pub(crate) fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Warnings, D::Error> {
        let WarningsOfSelection { warnings, kinds_of_warnings } = WarningsOfSelection::deserialize(deserializer)?;
        Ok(with_kinds(warnings, &kinds_of_warnings))
    }
}

fn kinds_by_text(list: &Warnings) -> BTreeMap<String, WarningKind> {
    let special = list.iter().filter(|warning| warning.kind != WarningKind::General);
    special.map(|warning| (warning.text.clone(), warning.kind)).collect()
}

fn with_kinds(texts: Vec<String>, kinds: &BTreeMap<String, WarningKind>) -> Warnings {
    let mut list = Warnings::default();
    for text in texts {
        list.push(Warning { kind: kinds.get(&text).copied().unwrap_or(WarningKind::General), text });
    }
    list
}

#[cfg(test)]
mod tests {
    use ebb_model::Caution;
    use serde_json::json;

    use crate::RunRecord;

    #[test]
    fn a_record_keeps_the_order_and_the_kinds_of_its_warnings() {
        let mut record = RunRecord::default();
        for (caution, text) in [(Caution::General, "a"), (Caution::Locked, "b"), (Caution::Locked, "c"), (Caution::General, "b")]
        {
            record.warn(caution, text);
        }
        let stored = json!(record);
        assert_eq!(stored["warnings"], json!(["a", "b", "c"]));
        assert_eq!(stored["warningKinds"], json!({"Locked": "b", "General": "a"}));
        assert_eq!(stored["kindsOfWarnings"], json!({"b": "Locked", "c": "Locked"}));
        assert_eq!(serde_json::from_value::<RunRecord>(stored).unwrap(), record);
    }
}
