//! The owners of the stacks in a mail, as a message attribute of SNS. A subscription can filter by it.

use std::collections::BTreeSet;

use serde_json::{Value, json};

/// The owner's part of `MessageAttributes`. `None` without an owner, because SNS refuses an empty value.
pub(super) fn attributes<'a>(owners: impl IntoIterator<Item = &'a String>) -> Option<Value> {
    let owners: BTreeSet<&String> = owners.into_iter().filter(|owner| !owner.trim().is_empty()).collect();
    let (data_type, value) = match owners.len() {
        0 => return None,
        1 => ("String", (*owners.first()?).clone()),
        _ => ("String.Array", json!(owners).to_string()),
    };
    Some(json!({"owner": {"DataType": data_type, "StringValue": value}}))
}

/// Returns ` (owner …)` to stand after the name of a stack in a list, or an empty text without an owner.
pub(super) fn in_brackets(owner: Option<&String>) -> String {
    owner.map(|owner| format!(" (owner {owner})")).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_owner_is_a_string_several_are_an_array_and_none_is_left_out() {
        let result_for = |owners: &[&str]| attributes(&owners.iter().map(|owner| (*owner).to_owned()).collect::<Vec<_>>());
        assert_eq!((result_for(&[]), result_for(&["", " "])), (None, None));
        assert_eq!(result_for(&["jo", "jo"]), Some(json!({"owner": {"DataType": "String", "StringValue": "jo"}})));
        assert_eq!(
            result_for(&["jo", "a\""]),
            Some(json!({"owner": {"DataType": "String.Array", "StringValue": r#"["a\"","jo"]"#}}))
        );
    }
}
