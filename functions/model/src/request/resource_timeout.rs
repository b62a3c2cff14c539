//! `resourceTimeout`: how long one delete may take. It has the values and the meaning of cdkd's `--resource-timeout`.

use std::fmt;
use std::time::Duration;

use ebb_catalog::{is_custom_resource, registry};
use serde::de::value::SeqAccessDeserializer;
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};

use crate::request::input::{invalid, require};
use crate::text::nearest::nearest;
use crate::time::duration::Reading;
use crate::time::{days, duration};
use crate::{RequestOption, Result, text};

const MAX_VALUES: usize = 20;
const MAX_VALUE_BYTES: usize = 120;
/// Half of the time that a teardown may take.
const LONGEST: Duration = days(1);
/// The timeout of a type that has none of its own.
const USUAL: Duration = Duration::from_mins(30);
/// A value for this type is for every custom resource.
const CUSTOM_RESOURCE: &str = "AWS::CloudFormation::CustomResource";

/// The values as the request has them: `45m` for all types, `AWS::RDS::DBCluster=2h` for one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct ResourceTimeout(pub Vec<String>);

struct TimeoutSetting<'a> {
    /// `None` for all types.
    resource_type: Option<&'a str>,
    timeout: Duration,
}

impl ResourceTimeout {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the timeout for the delete of a resource of this type, which is `own` if the option has no value for it.
    /// A value for all types does not shorten that of a slow type.
    pub fn for_type(&self, resource_type: &str, own: Duration) -> Duration {
        self.chosen(resource_type, own, is_slow(resource_type, own))
    }

    /// Returns the timeout while AWS says that the resource is in use, when any type with a long `own` timeout counts as slow.
    /// Only that shows that a function has replicas of Lambda@Edge.
    pub fn while_in_use(&self, resource_type: &str, own: Duration) -> Duration {
        self.chosen(resource_type, own, is_slow(resource_type, own) || own > USUAL)
    }

    /// Returns the last value for this type, or else for custom resources, or else for all types, or else `own`.
    /// With `is_slow`, a value for all types gives at least `own`.
    fn chosen(&self, resource_type: &str, own: Duration, is_slow: bool) -> Duration {
        let given = |wanted: Option<&str>| {
            let mut last_first = self.0.iter().rev().filter_map(|value| TimeoutSetting::parse(value).ok());
            last_first.find(|setting| setting.resource_type == wanted).map(|setting| setting.timeout)
        };
        let as_custom = || if is_custom_resource(resource_type) { given(Some(CUSTOM_RESOURCE)) } else { None };
        let for_all = || given(None).map(|timeout| if is_slow { timeout.max(own) } else { timeout });
        given(Some(resource_type)).or_else(as_custom).or_else(for_all).unwrap_or(own)
    }

    /// How long a delete waits for one thing, such as the end of a use, a snapshot or a handler. That is `own` without this
    /// option, and never less: the timeout of the whole delete ends a wait, too.
    pub fn wait(&self, resource_type: &str, own: Duration) -> Duration {
        own.max(self.for_type(resource_type, Duration::ZERO))
    }

    /// A warning for each value whose type is none of the stack's `types`.
    pub fn unmatched<'a>(&self, types: impl Iterator<Item = &'a str> + Clone) -> Vec<String> {
        let named = self.0.iter().filter_map(|value| TimeoutSetting::parse(value).ok()?.resource_type);
        let matches =
            |named: &str| types.clone().any(|name| name == named || named == CUSTOM_RESOURCE && is_custom_resource(name));
        let warning = |named: &str| {
            // A type that exists is not misspelt, however similar it is to another one.
            let near = if registry::find(named).is_none() { nearest(named, types.clone()).into_iter().next() } else { None };
            let hint = near.map_or_else(String::new, |near| format!("; did you mean {near}?"));
            text::display(&format!("resourceTimeout names {named}, but the stack has no resource of that type{hint}"))
        };
        named.filter(|named| !matches(named)).map(warning).collect()
    }

    /// Refuses more than 20 values, and any value that is malformed, out of range, or has a type in the wrong case.
    pub(super) fn check(&self) -> Result<()> {
        require(
            self.0.len() <= MAX_VALUES,
            RequestOption::ResourceTimeout.field(),
            format_args!("may have at most {MAX_VALUES} values"),
        )?;
        for (n, value) in self.0.iter().enumerate() {
            let place = if self.0.len() > 1 { format!("[{n}]") } else { String::new() };
            let checked = TimeoutSetting::parse(value).map_err(str::to_owned).and_then(|setting| setting.check_spelling());
            checked.map_err(|rule| invalid(format!("`resourceTimeout{place}` {rule}")))?;
        }
        Ok(())
    }
}

/// Whether only a value for its type can shorten the timeout.
fn is_slow(resource_type: &str, own: Duration) -> bool {
    match resource_type {
        // Their long timeout is only for the replicas of Lambda@Edge.
        "AWS::Lambda::Function" | "AWS::Lambda::Version" => false,
        // cdkd guarantees them the usual time.
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" | "AWS::EKS::Cluster" | "AWS::Lambda::MicrovmImage" => true,
        _ => own > USUAL,
    }
}

impl<'a> TimeoutSetting<'a> {
    /// Reads one value, such as `45m` or `AWS::RDS::DBCluster=2h`. The error is the rule that the value breaks.
    fn parse(value: &'a str) -> Result<Self, &'static str> {
        if value.len() > MAX_VALUE_BYTES {
            return Err("is too long. Give one duration in each value of a list");
        }
        let (resource_type, time) = match value.split_once('=') {
            Some((resource_type, time)) => (Some(resource_type.trim()), time),
            None => (None, value),
        };
        if !resource_type.is_none_or(is_type) {
            return Err(r#"must have a resource type before the `=`, as in "AWS::RDS::DBCluster=2h""#);
        }
        match duration::read(time, Reading::SHORT).ok() {
            Some(timeout) if (Duration::from_secs(1)..=LONGEST).contains(&timeout) => {
                Ok(TimeoutSetting { resource_type, timeout })
            }
            Some(_) => Err("must be at least 1s and at most 24h"),
            None => Err(r#"must be a number with s, m or h, such as "45m", "1.5h" or "AWS::RDS::DBCluster=2h""#),
        }
    }

    /// Refuses a type that is a known one in another case.
    /// A type that Ebb does not know may be a new one. One that differs only in case from a known one would never match.
    fn check_spelling(&self) -> Result<(), String> {
        let Some(given) = self.resource_type.filter(|given| registry::find(given).is_none()) else { return Ok(()) };
        match registry::names().find(|known| known.eq_ignore_ascii_case(given) && *known != given) {
            Some(known) => Err(format!("names no resource type; did you mean `{known}`?")),
            None => Ok(()),
        }
    }
}

/// Says whether the name has the form of a resource type: `Vendor::Service::Resource` or `Custom::Name`.
fn is_type(name: &str) -> bool {
    let is_made_of =
        |part: &str, also: &str| !part.is_empty() && part.chars().all(|c| c.is_ascii_alphanumeric() || also.contains(c));
    match name.split("::").collect::<Vec<_>>()[..] {
        ["Custom", name] => is_made_of(name, "_@-"),
        [vendor, service, resource] => [vendor, service, resource].iter().all(|part| is_made_of(part, "")),
        _ => false,
    }
}

impl<'de> Deserialize<'de> for ResourceTimeout {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct OneOrMore;
        impl<'de> Visitor<'de> for OneOrMore {
            type Value = Vec<String>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(r#"a duration such as "45m", or a list such as ["45m", "AWS::RDS::DBCluster=2h"]"#)
            }

            fn visit_str<E: Error>(self, value: &str) -> Result<Self::Value, E> {
                Ok(vec![value.to_owned()])
            }

            fn visit_seq<A: SeqAccess<'de>>(self, values: A) -> Result<Self::Value, A::Error> {
                Vec::deserialize(SeqAccessDeserializer::new(values))
            }
        }
        deserializer.deserialize_any(OneOrMore).map(ResourceTimeout)
    }
}

#[cfg(feature = "testing")]
impl schemars::JsonSchema for ResourceTimeout {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "ResourceTimeout".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let value = serde_json::json!({"type": "string", "maxLength": MAX_VALUE_BYTES});
        schemars::json_schema!({"anyOf": [value, {"type": "array", "items": value, "minItems": 1, "maxItems": MAX_VALUES}]})
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::{Value, json};

    use crate::{Options, Request};

    fn read(value: Value) -> Result<Options, String> {
        let request = Request::parse(&json!({"stack": "S", "dryRun": true, "resourceTimeout": value}).to_string());
        request.map(|request| request.options).map_err(|run_error| run_error.message)
    }

    fn seconds(value: &Value, resource_type: &str) -> u64 {
        let own = Duration::from_secs(ebb_catalog::find(resource_type).times.timeout.into());
        read(value.clone()).unwrap().resource_timeout.for_type(resource_type, own).as_secs()
    }

    #[test]
    fn a_value_for_all_types_does_not_shorten_the_slow_ones() {
        for (resource_type, short, long) in [
            ("AWS::SQS::Queue", 300, 18_000),
            ("AWS::Lambda::Function", 300, 18_000),
            ("AWS::DynamoDB::Table", 1_800, 18_000),
            ("AWS::OpenSearchService::Domain", 3_600, 18_000),
            ("Custom::Thing", 14_400, 18_000),
        ] {
            let found = (seconds(&json!("5m"), resource_type), seconds(&json!(["5h"]), resource_type));
            assert_eq!(found, (short, long), "{resource_type}");
        }
    }

    #[test]
    fn a_value_for_a_type_wins_and_the_last_one_counts() {
        let values = json!([
            "AWS::DynamoDB::Table=1h",
            "AWS::DynamoDB::Table = 90s",
            "Custom::Seed=2m",
            "AWS::CloudFormation::CustomResource=3m",
            "10m",
            "1.5h"
        ]);
        let found =
            ["AWS::DynamoDB::Table", "Custom::Seed", "Custom::Other", "AWS::SQS::Queue"].map(|name| seconds(&values, name));
        assert_eq!(found, [90, 120, 180, 5_400]);
        assert_eq!(seconds(&json!("AWS::New::Type=1m"), "AWS::SQS::Queue"), 1_800);
    }

    #[test]
    fn a_wrong_value_is_refused_with_its_place_and_the_rule() {
        let number = "`resourceTimeout` must be a number with s, m or h";
        let mut cases =
            Vec::from(["", "45", "m", "1h30m", "-5m", "1e3s", ".5h", "1.2.3h", "5M", "5é"].map(|value| (json!(value), number)));
        cases.extend([
            (json!("2d"), "`resourceTimeout` must be at least 1s and at most 24h"),
            (json!("0s"), "`resourceTimeout` must be at least 1s and at most 24h"),
            (json!("99999999999999999999999h"), "`resourceTimeout` must be at least 1s and at most 24h"),
            (json!(["5m", "Queue=5m"]), "`resourceTimeout[1]` must have a resource type before the `=`"),
            (json!("AWS::RDS::DbCluster=2h"), "`resourceTimeout` names no resource type; did you mean `AWS::RDS::DBCluster`?"),
            (json!("5".repeat(200)), "`resourceTimeout` is too long"),
            (json!(vec!["5m"; 21]), "`resourceTimeout` may have at most 20 values"),
            (json!([]), "`resourceTimeout` must be a list with at least one element"),
            (json!([5]), "`resourceTimeout[0]` must be a string"),
            (json!(1800), "`resourceTimeout` must be a duration such as"),
            (json!(null), "`resourceTimeout` must be a duration such as"),
            (json!({"AWS::SQS::Queue": "5m"}), "`resourceTimeout` must be a duration such as"),
        ]);
        for (value, expected) in cases {
            let message = read(value.clone()).unwrap_err();
            assert!(message.starts_with(expected), "{value}: {message}");
        }
    }

    // Sweeps and next inputs pass options on with `given`.
    #[test]
    fn it_is_stored_and_passed_on() {
        let options = read(json!("45m")).unwrap();
        assert_eq!(Vec::from_iter(options.given()), [("resourceTimeout".to_owned(), json!(["45m"]))]);
        assert_eq!(serde_json::from_value::<Options>(json!(options)).unwrap(), options);
    }
}
