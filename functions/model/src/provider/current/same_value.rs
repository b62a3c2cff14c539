//! Whether a setting in AWS has its recorded value. AWS returns some values in another form than it was given. Each such
//! difference counts only where AWS makes it: `Shop.Example.com` and `shop.example.com.` are one target of a DNS record, but
//! `arn:aws:s3:::data/Shop/*` and `arn:aws:s3:::data/shop/*` are two resources of a policy.

use std::collections::BTreeSet;
use std::net::IpAddr;

use serde_json::{Map, Value};

use crate::cdkd::resource::is_placeholder;
use crate::json::items;

/// The version that AWS gives to a policy without one.
const DEFAULT_VERSION: &str = "2008-10-17";

/// Whether AWS returns `current` for the `recorded` value of the property `name`.
pub(super) fn is_same_property(name: &str, recorded: &Value, current: &Value) -> bool {
    let is_dns = matches!(name, "AliasTarget" | "RecordSets" | "ResourceRecords");
    let form = if is_dns { Form::Dns } else { Form::Exact };
    form.is_same(recorded, current)
}

/// What AWS may change in a text. It may always reorder a list, and replace a list with one item by that item.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Exact,
    /// IAM ignores the case of an action.
    Action,
    Principal,
    Dns,
}

impl Form {
    /// Says whether both values are equal apart from what AWS may change in this form. A masked recorded text equals anything.
    fn is_same(self, recorded: &Value, current: &Value) -> bool {
        if let Some(recorded) = document(recorded) {
            return self.is_same(&recorded, current);
        }
        if let Some(current) = document(current) {
            return self.is_same(recorded, &current);
        }
        let is_principal = self == Form::Principal;
        match (recorded, current) {
            (Value::String(text), _) if is_placeholder(text) => true,
            (Value::Array(_), _) | (_, Value::Array(_)) => self.is_same_list(items(recorded), items(current)),
            (Value::Object(one), Value::Object(other)) => {
                one.keys().chain(other.keys()).all(|name| self.is_same_member(name, &recorded[name], &current[name]))
            }
            (Value::Bool(flag), Value::String(text)) | (Value::String(text), Value::Bool(flag)) => {
                text.eq_ignore_ascii_case(&flag.to_string())
            }
            // `"Principal": "*"` and `"Principal": {"AWS": "*"}`.
            (Value::Object(one), Value::String(_)) if is_principal && one.len() == 1 => self.is_same(&recorded["AWS"], current),
            (Value::String(_), Value::Object(other)) if is_principal && other.len() == 1 => {
                self.is_same(recorded, &current["AWS"])
            }
            _ => self.is_same_text(&plain(recorded), &plain(current)),
        }
    }

    /// Says whether both lists have the same items in any order. A statement that `autoDeleteObjects` has added does not count.
    fn is_same_list(self, recorded: &[Value], current: &[Value]) -> bool {
        let is_recorded = |one: &Value| recorded.iter().any(|other| self.is_same(other, one));
        let others = || current.iter().filter(|one| !is_of_emptier(one));
        // A masked item equals any item, but it stands for only one.
        others().count() <= recorded.len()
            && others().all(is_recorded)
            && recorded.iter().all(|one| current.iter().any(|other| self.is_same(one, other)))
    }

    /// Says whether the member `name` has the same value in both objects, by IAM's rules for the members of a policy.
    fn is_same_member(self, name: &str, recorded: &Value, current: &Value) -> bool {
        match name {
            "Version" if recorded.is_null() && current == DEFAULT_VERSION => true,
            "Action" | "NotAction" => Form::Action.is_same(recorded, current),
            "Principal" | "NotPrincipal" => Form::Principal.is_same(&under_aws(recorded), &under_aws(current)),
            // A condition on `false` is not the same as no condition.
            "Condition" => condition_keys(recorded) == condition_keys(current) && self.is_same(recorded, current),
            _ => self.is_same(recorded, current),
        }
    }

    fn is_same_text(self, recorded: &str, current: &str) -> bool {
        match self {
            Form::Exact => recorded == current,
            Form::Action => recorded.eq_ignore_ascii_case(current),
            Form::Principal => is_same_principal(recorded, current),
            Form::Dns => as_route_53_has_it(recorded) == as_route_53_has_it(current),
        }
    }
}

/// Returns the JSON object in a text, such as a policy, or `None` for any other value.
fn document(value: &Value) -> Option<Value> {
    serde_json::from_str(value.as_str().filter(|text| text.trim_start().starts_with('{'))?).ok()
}

/// The principals with the canonical users among those of `AWS`, where S3 returns them.
fn under_aws(principals: &Value) -> Value {
    let mut principals = principals.clone();
    if let Some(users) = principals.as_object_mut().and_then(|kinds| kinds.remove("CanonicalUser")) {
        principals["AWS"] =
            [items(&principals["AWS"]), items(&users)].concat().into_iter().filter(|one| !one.is_null()).collect();
    }
    principals
}

/// Each operator of a condition with each of its keys.
fn condition_keys(condition: &Value) -> BTreeSet<(&String, &String)> {
    let operators = condition.as_object().into_iter().flatten();
    operators
        .flat_map(|(operator, keys)| keys.as_object().into_iter().flat_map(Map::keys).map(move |key| (operator, key)))
        .collect()
}

/// Returns a value as a text for a comparison. A missing value, `false` and an empty object are the same: the empty text.
fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null | Value::Bool(false) => String::new(),
        Value::Object(members) if members.is_empty() => String::new(),
        other => other.to_string(),
    }
}

/// Returns the value of a DNS record in one form for a comparison. Route 53 shortens addresses, puts spaces between the quoted
/// parts of a long text, and changes the case and the last dot of a name.
fn as_route_53_has_it(value: &str) -> String {
    match value.parse::<IpAddr>() {
        Ok(address) => address.to_string(),
        Err(_) if value.contains('"') => value.replace("\" \"", "\"\""),
        Err(_) => value.trim_end_matches('.').to_ascii_lowercase(),
    }
}

/// Says whether AWS may return `current` for the `recorded` principal.
/// AWS returns an account as the ARN of its root, a role or a user in the case of its name, and a deleted one as its unique ID.
/// An origin access identity, which is recorded as a canonical user, has a user's unique ID for its first minutes.
fn is_same_principal(recorded: &str, current: &str) -> bool {
    let account = |text: &str| match text.split_once(":iam::") {
        Some((_, rest)) => rest.strip_suffix(":root").map(str::to_owned),
        None => Some(text.to_owned()),
    };
    let is_unique_id = |start: &str| current.starts_with(start) && !current.contains(':');
    let is_canonical_user = recorded.len() == 64 && recorded.bytes().all(|b| b.is_ascii_hexdigit());
    recorded.eq_ignore_ascii_case(current)
        || is_unique_id("AROA") && (recorded.contains(":role/") || recorded.contains(":assumed-role/"))
        || is_unique_id("AIDA") && (recorded.contains(":user/") || is_canonical_user)
        || account(recorded).is_some_and(|id| id.len() == 12 && account(current) == Some(id))
}

/// Whether it is the statement that CDK's `autoDeleteObjects` adds to a bucket policy before it empties the bucket. One with a
/// `Sid`, a condition or a folder is someone else's.
fn is_of_emptier(statement: &Value) -> bool {
    let only = |name: &str| match items(&statement[name]) {
        [Value::String(one)] => Some(one.as_str()),
        _ => None,
    };
    let objects = only("Resource").and_then(|arn| arn.split_once(":s3:::")?.1.split_once('/'));
    only("Effect") == Some("Deny")
        && only("Action") == Some("s3:PutObject")
        && objects.is_some_and(|(_, keys)| keys == "*")
        && ["Condition", "Sid"].iter().all(|name| plain(&statement[*name]).is_empty())
        && Form::Principal.is_same(&"*".into(), &statement["Principal"])
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const ROLE: &str = "arn:aws:iam::123456789012:role/app";

    fn policy(statements: Value) -> Value {
        json!({"Version": "2012-10-17", "Statement": statements})
    }

    fn is_same(recorded: &Value, current: &Value) -> bool {
        is_same_property("PolicyDocument", recorded, current)
    }

    /// Every one of these would otherwise stop the teardown of an ordinary stack.
    #[test]
    fn another_form_of_a_value_is_no_change() {
        let allow = |principal: Value, action: Value| json!({"Effect": "Allow", "Principal": principal, "Action": action});
        let recorded = policy(json!([allow(json!({"AWS": ROLE}), json!(["s3:GetObject", "s3:ListBucket"]))]));
        let emptier = json!({"Effect": "Deny", "Principal": "*", "Action": ["s3:PutObject"], "Resource": ["arn:aws:s3:::b/*"]});
        for current in [
            policy(allow(json!({"AWS": ROLE}), json!(["s3:ListBucket", "s3:GetObject"]))),
            policy(json!([allow(json!({"AWS": "AROAEXAMPLEID1234"}), json!(["s3:GetObject", "s3:ListBucket"]))])),
            policy(json!([allow(json!({"AWS": ROLE}), json!(["s3:GetObject", "s3:ListBucket"])), emptier])),
        ] {
            assert!(is_same(&recorded, &current), "{current}");
            assert!(is_same(&recorded, &current.to_string().into()), "as text: {current}");
            assert!(is_same(&recorded.to_string().into(), &current), "recorded as text: {current}");
        }
        for (form, one, other) in [
            (Form::Dns, json!("Target.Example.com"), json!("target.example.com.")),
            (
                Form::Dns,
                json!({"DNSName": "lb.example.com"}),
                json!({"DNSName": "lb.example.com.", "EvaluateTargetHealth": false}),
            ),
            (Form::Dns, json!(["10.0.0.1", "10.0.0.2"]), json!(["10.0.0.2", "10.0.0.1"])),
            (Form::Dns, json!("2001:0db8:0:0::1"), json!("2001:db8::1")),
            (Form::Dns, json!("\"v=DKIM1; k=\"\"rsa\""), json!("\"v=DKIM1; k=\" \"rsa\"")),
            (Form::Principal, json!("123456789012"), json!("arn:aws:iam::123456789012:root")),
            (Form::Principal, json!(ROLE), json!("arn:aws:iam::123456789012:role/App")),
            (Form::Principal, json!("*"), json!({"AWS": "*"})),
            (Form::Principal, json!({"AWS": "*"}), json!("*")),
            (Form::Exact, json!({"Action": "sqs:SendMessage"}), json!({"Action": "SQS:SendMessage"})),
            (Form::Exact, json!("true"), json!(true)),
            (Form::Exact, json!("***"), json!("anything")),
        ] {
            assert!(form.is_same(&one, &other), "{one} {other}");
        }
    }

    #[test]
    fn another_value_is_a_change() {
        let allow = |action: &str| json!({"Effect": "Allow", "Principal": {"AWS": ROLE}, "Action": action});
        let recorded = policy(json!([allow("s3:GetObject")]));
        for current in [
            policy(json!([allow("s3:PutObject")])),
            policy(json!([allow("s3:GetObject"), allow("s3:PutObject")])),
            policy(json!([])),
            policy(
                json!([{"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::123456789012:role/other"}, "Action": "s3:GetObject"}]),
            ),
            policy(
                json!([{"Effect": "Allow", "Principal": {"AWS": ROLE}, "Action": "s3:GetObject", "Condition": {"Bool": {"a": "true"}}}]),
            ),
            Value::Null,
        ] {
            assert!(!is_same(&recorded, &current), "{current}");
        }
        for (one, other) in [
            (json!(["10.0.0.1"]), json!(["10.0.0.1", "10.0.0.2"])),
            (json!("igw-1"), Value::Null),
            (json!(ROLE), json!("arn:aws:iam::123456789012:root")),
            (json!("123456789012"), json!("210987654321")),
        ] {
            assert!(!Form::Principal.is_same(&one, &other), "{one} {other}");
        }
    }

    #[test]
    fn a_policy_is_compared_in_the_form_that_aws_gives_it() {
        let (user, other) = ("a1".repeat(32), "b2".repeat(32));
        let to = |principal: Value| policy(json!([{"Effect": "Allow", "Principal": principal}]));
        let when = |flags: Value| policy(json!([{"Effect": "Deny", "Condition": {"Bool": flags}}]));
        let empty_policy = |version: &str| json!({"Version": version, "Statement": []});
        for (recorded, current, is_unchanged) in [
            (to(json!({"CanonicalUser": user})), to(json!({"AWS": user})), true),
            (to(json!({"CanonicalUser": user})), to(json!({"CanonicalUser": user})), true),
            (to(json!({"CanonicalUser": user})), to(json!({"AWS": "AIDAEXAMPLEID1234"})), true),
            (to(json!({"AWS": ROLE, "CanonicalUser": [user]})), to(json!({"AWS": [user, ROLE]})), true),
            (to(json!({"CanonicalUser": user})), to(json!({"AWS": other})), false),
            (to(json!({"CanonicalUser": user})), to(json!({"AWS": [user, ROLE]})), false),
            (to(json!({"CanonicalUser": user})), to(json!({"AWS": "AROAEXAMPLEID1234"})), false),
            (to(json!({"CanonicalUser": user})), to(json!("*")), false),
            (when(json!({"aws:SecureTransport": false})), when(json!({"aws:SecureTransport": "false"})), true),
            (when(json!({"aws:SecureTransport": false})), when(json!({"aws:SecureTransport": "true"})), false),
            (when(json!({"a": false, "b": true})), when(json!({"b": "true"})), false),
            (when(json!({"b": true})), when(json!({"a": "false", "b": "true"})), false),
            (json!({"Statement": []}), empty_policy("2008-10-17"), true),
            (json!({"Statement": []}), empty_policy("2012-10-17"), false),
            (empty_policy("2012-10-17"), empty_policy("2008-10-17"), false),
        ] {
            assert_eq!(is_same(&recorded, &current), is_unchanged, "{recorded} {current}");
        }
    }

    #[test]
    fn a_difference_counts_where_aws_does_not_make_it() {
        let on = |resource: &str| json!({"Effect": "Allow", "Action": "s3:GetObject", "Resource": resource});
        let to = |principal: &str| json!({"Effect": "Allow", "Principal": {"AWS": principal}});
        let when = |operator: &str, keys: Value| json!({"Effect": "Allow", "Condition": {operator: keys}});
        for (recorded, current) in [
            (on("arn:aws:s3:::data/Shop/*"), on("arn:aws:s3:::data/shop/*")),
            (on("arn:aws:s3:::data/report"), on("arn:aws:s3:::data/report.")),
            (when("StringEquals", json!({"sts:ExternalId": "abc"})), when("StringEquals", json!({"sts:ExternalId": "ABC"}))),
            (when("Null", json!({"aws:SourceVpc": false})), when("Null", json!({"aws:SourceIp": false}))),
            (to("arn:aws:iam::123456789012:root"), to("AROAEXAMPLEID1234")),
            (to(ROLE), to("AIDAEXAMPLEID1234")),
        ] {
            assert!(!is_same(&policy(recorded.clone()), &policy(current.clone())), "{recorded} {current}");
        }
        assert!(!is_same_property("ResourceRecords", &json!(["\"token=aB\""]), &json!(["\"token=Ab\""])));
    }

    #[test]
    fn a_mask_hides_only_its_own_value() {
        let to = |principal: &str| json!({"Effect": "Allow", "Principal": {"AWS": principal}});
        let (masked, other) = (policy(json!([to("{{resolve:ssm:role}}")])), "arn:aws:iam::210987654321:root");
        for recorded in [masked.to_string().into(), masked] {
            assert!(is_same(&recorded, &policy(json!([to(ROLE)]))), "{recorded}");
            assert!(!is_same(&recorded, &policy(json!([to(ROLE), to(other)]))), "{recorded}");
        }
        assert!(!is_same_property("ResourceRecords", &json!(["***"]), &json!(["10.0.0.1", "10.0.0.2"])));
    }

    #[test]
    fn only_the_statement_of_cdks_emptier_is_no_change() {
        let own = json!({"Effect": "Allow", "Principal": {"AWS": ROLE}, "Action": "s3:GetObject"});
        let deny = |sid: Option<&str>, keys: &str| json!({"Sid": sid, "Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": format!("arn:aws:s3:::b/{keys}")});
        for (added, is_unchanged) in [(deny(None, "*"), true), (deny(Some("Freeze"), "*"), false), (deny(None, "audit/*"), false)]
        {
            assert_eq!(is_same(&policy(json!([own])), &policy(json!([own, added]))), is_unchanged, "{added}");
        }
    }
}
