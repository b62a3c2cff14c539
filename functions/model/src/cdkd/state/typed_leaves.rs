//! `typedPayloadLeaves`: the properties of a custom resource that its handler got as numbers or booleans. CloudFormation turns the
//! others into texts. Only the template tells them apart, so cdkd records their positions.
//!
//! If the record lacks that field, values inside lists keep their types, as older versions of cdkd sent them.

use serde_json::Value;

/// One step into the properties. The index `0` is not the key `"0"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step<'a> {
    Key(&'a str),
    Index(usize),
}

/// The positions of the values that keep their types, with everything in them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypedLeaves(Vec<Vec<Value>>);

impl TypedLeaves {
    /// Reads the positions, or returns `None` unless the text is a list of lists of keys and indexes.
    /// cdkd, too, takes any other value for a missing one.
    pub fn parse(json: &str) -> Option<Self> {
        let paths: Vec<Vec<Value>> = serde_json::from_str(json).ok()?;
        paths.iter().flatten().all(|step| step.is_string() || step.is_number()).then_some(TypedLeaves(paths))
    }

    /// Says whether exactly this position is listed. A position inside a listed one does not count.
    pub fn contains(&self, path: &[Step<'_>]) -> bool {
        let is_step = |(recorded, step): (&Value, &Step<'_>)| match *step {
            Step::Key(key) => recorded == key,
            Step::Index(index) => recorded.as_f64() == Some(index as f64),
        };
        self.0.iter().any(|recorded| recorded.len() == path.len() && recorded.iter().zip(path).all(is_step))
    }
}

#[cfg(test)]
mod tests {
    use super::Step::{Index, Key};
    use super::*;

    #[test]
    fn an_index_is_no_key() {
        let leaves = TypedLeaves::parse(r#"[["Ports", 0], ["Map", "1"]]"#).unwrap();
        assert!(leaves.contains(&[Key("Ports"), Index(0)]) && leaves.contains(&[Key("Map"), Key("1")]));
        for other in [&[Key("Ports"), Key("0")][..], &[Key("Map"), Index(1)], &[Key("Ports")], &[]] {
            assert!(!leaves.contains(other), "{other:?}");
        }
    }

    #[test]
    fn any_other_form_counts_as_missing() {
        assert!(TypedLeaves::parse("[]").is_some());
        for other in ["null", "{}", r#"["Port"]"#, r#"[["Port"], [true]]"#, r#"[["Port", null]]"#] {
            assert_eq!(TypedLeaves::parse(other), None, "{other}");
        }
    }
}
