//! Up to 0.9.0, `90m` in `olderThan` meant minutes, and Ebb stored every age so. A new request with it is refused.

use serde_json::Value;

/// The input of an execution or a schedule, with `min` in place of `m` in each of its ages.
pub fn with_minutes(input: &Value) -> Value {
    let mut input = input.clone();
    let request = if input.get("request").is_some() { &mut input["request"] } else { &mut input };
    spell_out(request.get_mut("select"));
    for account in request.get_mut("accounts").and_then(Value::as_array_mut).into_iter().flatten() {
        spell_out(account.get_mut("select"));
    }
    input
}

/// Changes `90m` to `90min` in the `olderThan` of a selection, and leaves any other value as it is.
pub(super) fn spell_out(select: Option<&mut Value>) {
    if let Some(Value::String(age)) = select.and_then(|select| select.get_mut("olderThan"))
        && age.strip_suffix('m').is_some_and(|number| number.parse::<u64>().is_ok())
    {
        age.push_str("in");
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_whole_number_with_m_changes() {
        let input = |own: &str, account_age: &str| json!({"noticeHours": 1, "request": {"select": {"olderThan": own}, "accounts": [{"select": {"olderThan": account_age}}, {}]}});
        assert_eq!(with_minutes(&input("90m", "3m")), input("90min", "3min"));
        assert_eq!(with_minutes(&input("3M", "90min")), input("3M", "90min"));
    }
}
