//! Reads from a resource's policy which other accounts it admits. The same rule reads the policy in AWS and that of a template.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use crate::json::texts;
use crate::{Arn, is_account};

/// Returns the other accounts that the statements of a policy admit, with `all` for everyone. `*` admits all, unless a condition limits it to some.
pub fn admitted(statements: &[Value], own: &str) -> Vec<String> {
    let mut accounts = BTreeSet::new();
    for statement in statements.iter().filter(|statement| statement["Effect"] == "Allow") {
        // It admits all but those that it names.
        accounts.extend(statement.get("NotPrincipal").map(|_| "all".to_owned()));
        let principal = &statement["Principal"];
        for name in texts(if principal.is_object() { &principal["AWS"] } else { principal }) {
            match account_in(name) {
                "*" => accounts.extend(limited_to(&statement["Condition"]).unwrap_or(vec!["all"]).into_iter().map(str::to_owned)),
                account if is_account(account) => _ = accounts.insert(account.to_owned()),
                _ => {}
            }
        }
    }
    accounts.remove(own);
    accounts.into_iter().collect()
}

/// Returns the account in an ARN, or any other text as it is.
fn account_in(name: &str) -> &str {
    Arn::parse(name).map_or(name, |arn| arn.account)
}

/// Returns the fewest accounts that one key of a condition demands, or `None` if no key demands any.
/// `StringNotEquals` or `StringEqualsIfExists` name an account without demanding it.
fn limited_to(condition: &Value) -> Option<Vec<&str>> {
    let operators = ["ArnEquals", "ArnLike", "StringEquals", "StringEqualsIgnoreCase", "StringLike"];
    let demanded = operators.iter().filter_map(|operator| condition[*operator].as_object()).flat_map(Map::values);
    let accounts = demanded.map(|values| Vec::from_iter(texts(values).into_iter().map(account_in)));
    accounts.filter(|accounts| accounts.iter().all(|account| is_account(account))).min_by_key(Vec::len)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_policy_shares_with_other_accounts_and_with_everyone() {
        let admitted_by = |effect: &str, principal, condition| {
            admitted(&[json!({"Effect": effect, "Principal": principal, "Condition": condition})], "123456789012")
        };
        let others = json!({"AWS": ["arn:aws:iam::123456789012:root", "arn:aws:iam::210987654321:role/R", "111111111111"]});
        assert_eq!(admitted_by("Allow", others.clone(), json!(null)), ["111111111111", "210987654321"]);
        assert!(admitted_by("Deny", others, json!(null)).is_empty());
        assert_eq!(admitted_by("Allow", json!("*"), json!({"StringEquals": {"aws:PrincipalOrgID": "o-1"}})), ["all"]);
        assert!(
            admitted_by("Allow", json!({"AWS": "*"}), json!({"StringEquals": {"kms:CallerAccount": "123456789012"}})).is_empty()
        );
        let callers =
            |operator: &str, accounts| admitted_by("Allow", json!("*"), json!({operator: {"aws:PrincipalAccount": accounts}}));
        assert_eq!(callers("StringEquals", json!(["123456789012", "111111111111"])), ["111111111111"]);
        assert_eq!(callers("StringNotEquals", json!("123456789012")), ["all"]);
        assert!(admitted_by("Allow", json!({"Service": "logs.amazonaws.com"}), json!(null)).is_empty());
        let single = [json!({"Effect": "Allow", "NotPrincipal": {"AWS": "111111111111"}})];
        assert_eq!(admitted(&single, "123456789012"), ["all"]);
    }
}
