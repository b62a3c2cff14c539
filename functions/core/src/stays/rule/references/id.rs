//! IDs in a form that programs can compare: what counts as a reference without other evidence.

use std::collections::BTreeSet;

use serde_json::Value;

use super::mentions::{Form, Mention};
use super::words::{Kind, Target};
use super::{in_texts, texts};
use crate::cdkd::identity::{Hash, hash};
use crate::{Row, StateDoc};

/// An id in a state: an ARN without its partition, or a name that was generated for one resource in one region.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Id(String);

impl Id {
    pub fn hash(&self) -> Hash {
        hash([self.0.as_str()])
    }

    /// Finds the ids in a value of a state in `region`, at any depth. Names that a person chose, such as `orders`, do not
    /// count: a resource of another region or type may have the same name.
    pub fn all(value: &Value, region: &str, found: &mut BTreeSet<Id>) {
        found.extend(in_texts(&texts::of_value("", value)).iter().filter_map(|found| Id::of(&found.mention, region)));
    }

    /// The ids in the values that other stacks may import.
    pub fn exported(state: &StateDoc, region: &str) -> BTreeSet<Id> {
        let mut found = BTreeSet::new();
        state.exported_values().for_each(|value| Id::all(&value, region, &mut found));
        found
    }

    pub fn of_row(row: &Row, region: &str) -> BTreeSet<Id> {
        let (target, mut found) = (Target::of(row, region), BTreeSet::new());
        let arns = row.attributes.get("Arn").and_then(Value::as_str).into_iter().chain(row.physical_id.as_deref());
        let own = arns.filter(|arn| arn.starts_with("arn:") && !target.words.is_empty());
        own.for_each(|arn| Id::all(&arn.into(), region, &mut found));
        for indexed in &target.words {
            let as_bucket =
                (row.resource_type == "AWS::S3::Bucket").then_some(Form::Arn { service: "s3", resource: &indexed.word });
            let forms = as_bucket.into_iter().chain((indexed.kind == Kind::Generated).then_some(Form::Word));
            found.extend(forms.filter_map(|form| Id::of(&Mention::new(&indexed.word, form), region)));
        }
        found
    }

    pub fn text(&self) -> &str {
        self.0.split_once('/').filter(|(region, _)| !region.contains(':')).map_or(&self.0, |(_, name)| name)
    }

    fn of(&Mention { word, form, region, account }: &Mention<'_>, of_state: &str) -> Option<Id> {
        match form {
            Form::Arn { service, resource } => {
                Some(Id(format!("{service}:{}:{}:{resource}", region.unwrap_or_default(), account.unwrap_or_default())))
            }
            Form::Word => Some(Id(format!("{}/{word}", region.unwrap_or(of_state)))),
            Form::Address { .. } | Form::Host | Form::Name { .. } | Form::Domain | Form::Folder => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::cdkd::state::bare_row;

    fn ids(text: &str) -> Vec<String> {
        let mut found = BTreeSet::new();
        Id::all(&json!({"Any": [text]}), "us-east-1", &mut found);
        found.iter().map(|id| id.text().to_owned()).collect()
    }

    #[test]
    fn a_resource_has_the_id_of_its_arn_but_a_custom_resource_has_none() {
        let arn = "arn:aws:sns:us-east-1:123456789012:orders";
        for (resource_type, expected) in [("AWS::SNS::Topic", &["sns:us-east-1:123456789012:orders"][..]), ("Custom::AWS", &[])] {
            let ids = Id::of_row(&bare_row("It", resource_type, arn), "us-east-1");
            assert_eq!(Vec::from_iter(ids.iter().map(Id::text)), expected, "{resource_type}");
        }
    }

    #[test]
    fn finds_ids_in_any_text_and_ignores_chosen_names() {
        assert_eq!(ids("vpc-0a1b2c3d4e5f"), ["vpc-0a1b2c3d4e5f"]);
        assert_eq!(ids("arn:aws:sns:us-east-1:123456789012:orders"), ["sns:us-east-1:123456789012:orders"]);
        assert_eq!(ids("arn:aws:s3:::data/reports/*"), ["s3:::data"]);
        assert_eq!(ids("https://a1b2c3d4e5.execute-api.us-east-1.amazonaws.com/prod"), ["a1b2c3d4e5"]);
        assert_eq!(ids("one arn:aws:sqs:us-east-1:123456789012:a, arn:aws:sqs:us-east-1:123456789012:b").len(), 2);
        for none in [
            "orders",
            "orders-table",
            "us-east-1a",
            "2012-10-17",
            "123456789012",
            "10.0.0.0/16",
            "python3.13",
            "***",
            "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole",
            "s3:GetObject*",
            "443",
            "",
        ] {
            assert_eq!(ids(none), [""; 0], "{none}");
        }
    }
}
