//! Accounts that a sweep names by their IDs alone. They share a role name and an external ID, so that 200 of them fit into the
//! input of a schedule.

use ebb_model::id::names::is_role_arn;
use ebb_model::request::input::require;
use ebb_model::request::{DEFAULT_ROLE, check_target};
use ebb_model::{Result, Target, is_account};

use super::{Account, SweepRequest};

impl SweepRequest {
    /// The entries of `accounts` that `accountIds` stands for.
    pub(super) fn accounts_by_id(&self) -> Result<Vec<Account>> {
        for (field, value) in [("roleName", &self.role_name), ("externalId", &self.external_id)] {
            let rule = "belongs to `accountIds`, which is missing. `target` and `accounts` have their own role and external ID";
            require(value.is_none() || !self.account_ids.is_empty(), field, rule)?;
        }
        self.account_ids.iter().enumerate().map(|(n, id)| self.account_by_id(n, id)).collect()
    }

    /// Returns the entry of `accounts` for `accountIds[n]`. Refuses an ID that is not valid or is named twice.
    fn account_by_id(&self, n: usize, id: &str) -> Result<Account> {
        let field = format!("accountIds[{n}]");
        require(is_account(id), &field, "is not an account's id of 12 digits, in quotes")?;
        let is_repeated = self.account_ids[..n].iter().any(|earlier| earlier == id);
        require(!is_repeated, &field, "is in the list twice: remove it")?;
        let has_entry = self.accounts.iter().any(|entry| entry.account == id);
        require(!has_entry, &field, "is in `accounts`, too: name the account in one of the two")?;

        let (partition, name) = (self.partition.as_deref().unwrap_or("aws"), self.role_name.as_deref().unwrap_or(DEFAULT_ROLE));
        let target = Target { role_arn: format!("arn:{partition}:iam::{id}:role/{name}"), external_id: self.external_id.clone() };
        require(is_role_arn(&target.role_arn), "roleName", format_args!("is not a role's name such as {DEFAULT_ROLE}"))?;
        check_target("", &target)?;
        Ok(Account { account: id.to_owned(), role_arn: target.role_arn, external_id: target.external_id, ..Account::default() })
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::{Instant, Result, Target};
    use serde_json::{Value, json};

    use crate::sweep::{Sweep, SweepRequest};

    const EXECUTION: &str = "arn:aws-cn:states:cn-north-1:123456789012:execution:ebb-sweep:1";

    fn ids(many: u64) -> Vec<String> {
        (0..many).map(|n| format!("{:012}", 10_000_000_000 + n)).collect()
    }

    fn begin(fields: &Value) -> Result<Sweep> {
        let mut request = json!({"name": "n", "confirm": "n", "select": {"lifetimeTag": "ttl"}});
        fields.as_object().unwrap().iter().for_each(|(name, value)| request[name] = value.clone());
        Sweep::begin(SweepRequest::parse(&request.to_string())?, EXECUTION, Instant::from_millis(1), "cdkd")
    }

    #[test]
    fn each_id_is_an_account_with_the_role_in_the_partition_of_the_app() {
        let entry = json!({"account": "210987654321", "roleArn": "arn:aws-cn:iam::210987654321:role/own"});
        let sweep = begin(&json!({"accounts": [entry], "accountIds": ids(1), "externalId": "team"})).unwrap();
        let targets: Vec<Target> = sweep.locations.iter().filter_map(|location| location.target.clone()).collect();
        let by_id = json!({"roleArn": "arn:aws-cn:iam::010000000000:role/ebb-target", "externalId": "team"});
        assert_eq!(json!(targets), json!([{"roleArn": entry["roleArn"]}, by_id]));
        let named = begin(&json!({"accountIds": ids(1), "roleName": "path/other"})).unwrap();
        assert_eq!(json!(named.locations[0].target), json!({"roleArn": "arn:aws-cn:iam::010000000000:role/path/other"}));
    }

    #[test]
    fn the_installations_own_id_needs_no_role_but_an_entry_has_the_role_that_it_names() {
        let roles = |fields: Value| {
            Vec::from_iter(begin(&fields).unwrap().locations.into_iter().map(|at| at.target.map(|target| target.role_arn)))
        };
        let other = "arn:aws-cn:iam::210987654321:role/t".to_owned();
        assert_eq!(roles(json!({"accountIds": ["123456789012", "210987654321"], "roleName": "t"})), [None, Some(other)]);
        let own = "arn:aws-cn:iam::123456789012:role/t".to_owned();
        assert_eq!(roles(json!({"accounts": [{"account": "123456789012", "roleArn": own}]})), [Some(own)]);
    }

    /// A parameter of CloudFormation holds 4,096 bytes.
    #[test]
    fn two_hundred_accounts_fit_into_a_schedule_and_into_a_payload() {
        let mut request: Value = serde_json::from_str(include_str!("../../../../../events/sweep-account-ids.json")).unwrap();
        request["accountIds"] = ids(200).into();
        assert!(request.to_string().len() <= 3_300, "{}", request.to_string().len());

        let exclude: Vec<String> = (0..100).map(|n| format!("Team-{n}-production-*")).collect();
        let (role, external_id, select) = ("r".repeat(64), "e".repeat(1_224), json!({"names": ["*"], "exclude": exclude}));
        let sweep =
            begin(&json!({"accountIds": ids(200), "roleName": role, "externalId": external_id, "select": select})).unwrap();
        assert_eq!(sweep.locations.len(), 200);
        assert!(json!(sweep).to_string().len() < 40_000);
    }

    #[test]
    fn each_account_has_its_own_select_and_external_id_after_a_payload() {
        let entry = |id: &str, external_id: Option<&str>, age: &str| {
            let role = format!("arn:aws:iam::{id}:role/t");
            let mut entry = json!({"account": id, "roleArn": role, "select": {"olderThan": age}});
            external_id.into_iter().for_each(|id| entry["externalId"] = id.into());
            entry
        };
        let own =
            [(Some("aa"), "1d"), (Some("aa"), "1d"), (None, "1d"), (Some("aa"), "2d"), (Some("bb"), "2d"), (Some("bb"), "1d")];
        let accounts: Vec<Value> = ids(6).iter().zip(own).map(|(id, (external_id, age))| entry(id, external_id, age)).collect();
        let sweep = begin(&json!({"accounts": accounts})).unwrap();
        assert_eq!(serde_json::from_value::<Sweep>(json!(sweep)).unwrap(), sweep);
    }

    #[test]
    fn every_bad_field_is_named() {
        let entry = json!({"account": "010000000000", "roleArn": "arn:aws:iam::010000000000:role/t"});
        for (fields, expected) in [
            (
                json!({"accountIds": ids(201)}),
                "`accountIds` and `accounts` name 201 accounts, but 200 is the most: split the sweep",
            ),
            (json!({"accountIds": []}), "`accountIds` must be a list with at least one element"),
            (json!({"accountIds": [210_987_654_321_u64]}), "`accountIds[0]` must be a string"),
            (json!({"accountIds": ["010000000000", "ou-ab12-cd34ef56"]}), "`accountIds[1]` is not an account's id"),
            (json!({"accountIds": ["010000000000", "010000000000"]}), "`accountIds[1]` is in the list twice"),
            (json!({"accountIds": ids(1), "accounts": [entry]}), "`accountIds[0]` is in `accounts`, too"),
            (json!({"accountIds": ids(1), "roleName": entry["roleArn"]}), "`roleName` is not a role's name"),
            (json!({"accountIds": ids(1), "externalId": "x"}), "`externalId` must be 2 to 1224"),
            (json!({"accountIds": ids(1), "bucket": "states"}), "`bucket` cannot be combined with `accounts` or `accountIds`"),
            (json!({"accountIds": ids(1), "select": {"limit": 1}}), "`select` chooses every stack"),
            (json!({"roleName": "ebb-target"}), "`roleName` belongs to `accountIds`, which is missing"),
            (json!({"totalLimit": 0}), "`totalLimit` must be from 1 to 500"),
        ] {
            let message = begin(&fields).unwrap_err().message;
            assert!(message.starts_with(expected), "{message}");
        }
    }
}
