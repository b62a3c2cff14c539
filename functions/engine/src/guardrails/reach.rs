//! Finds a sweep that can never delete anything, because the guardrails refuse every name that it can choose.
//!
//! For example, a schedule deletes the retained data of `Shop-pr-*` after 14 days, but `AllowDeleteRetained` is empty. It chooses
//! nothing for two weeks, so only its patterns show today that it will fail.

use ebb_model::text::glob;
use ebb_model::{Options, Refusal, Result, root_of};

use super::{Guardrails, refused, shown};

impl Guardrails {
    /// Refuses a sweep if `DenyStacks`, `AllowStacks` or `AllowDeleteRetained` would refuse each of its stacks, whichever exist.
    /// `patterns` are those of the names that it can choose.
    pub fn check_reach(&self, mut patterns: Vec<&str>, options: &Options) -> Result<()> {
        patterns.sort_unstable();
        patterns.dedup();
        let stacks = format!("no stack that matches {}", shown(&patterns.join(" or ")));
        patterns.retain(|pattern| !self.denies_all(pattern));
        if patterns.is_empty() {
            return Err(refused(Refusal::DenyStacks, &format!("{stacks} is ever torn down")));
        }
        patterns.retain(|pattern| self.may_name(&self.allowed_stacks, pattern));
        if patterns.is_empty() {
            return Err(refused(Refusal::AllowStacks, &format!("{stacks} may be torn down")));
        }
        if options.delete_retained && !patterns.iter().any(|pattern| self.may_name(&self.delete_retained_patterns, pattern)) {
            return Err(refused(Refusal::AllowDeleteRetained, &format!("a request may set `deleteRetained` for {stacks}")));
        }
        Ok(())
    }

    fn denies_all(&self, pattern: &str) -> bool {
        // No name has a `#`, so only a wildcard matches one. Only a `*` matches more characters than a name can have.
        !pattern.contains(['[', '{']) && self.deny.is_match(pattern.replace('?', "#").replace('*', &"#".repeat(256)))
    }

    /// Says whether the patterns of a `parameter`, or those of `Previews`, may name a stack that `pattern` matches.
    fn may_name(&self, parameter: &[String], pattern: &str) -> bool {
        let previews = Vec::from_iter(self.previews.iter().flat_map(|owned| owned.patterns.with_number(glob::DIGITS)));
        parameter.iter().chain(&previews).any(|allowed| glob::may_overlap(root_of(allowed), root_of(pattern)))
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::Instant;
    use serde_json::json;

    use super::super::tests::guardrails;
    use super::*;
    use crate::sweep::{Sweep, SweepRequest};

    #[test]
    fn a_sweep_is_refused_only_if_none_of_its_names_can_pass() {
        let (allow, retained) = (("EBB_ALLOW_STACKS", "Shop-*,Dev"), ("EBB_ALLOW_DELETE_RETAINED", "*-pr-*"));
        let (nothing, previews) = (("EBB_ALLOW_STACKS", ""), ("EBB_PREVIEWS", "Shop-pr-{number}-*"));
        for (variables, select, deletes_retained, expected) in [
            (&[allow][..], json!({"names": ["Shop-pr-*"]}), false, None),
            (&[allow], json!({"names": ["Blog-*", "*-Api"]}), false, None),
            (&[allow], json!({"names": ["Blog-*"], "stacks": ["Dev"]}), false, None),
            (&[allow], json!({"dueTag": "until"}), false, None),
            (&[allow], json!({"names": ["Blog-*", "shop-*"]}), false, Some(Refusal::AllowStacks)),
            (&[nothing], json!({"dueTag": "until"}), false, Some(Refusal::AllowStacks)),
            (&[allow], json!({"names": ["Shop-pr-*"]}), true, Some(Refusal::AllowDeleteRetained)),
            (&[allow, retained], json!({"names": ["Shop-pr-*"]}), true, None),
            (&[allow, retained], json!({"names": ["Blog-pr-*", "Dev"]}), true, Some(Refusal::AllowDeleteRetained)),
            (&[nothing, previews], json!({"names": ["Shop-pr-*"]}), true, None),
            (&[nothing, previews], json!({"names": ["Shop-pr-main-*"]}), false, Some(Refusal::AllowStacks)),
            (&[allow, ("EBB_DENY_STACKS", "shop*")], json!({"names": ["Shop-pr-?-*"]}), false, Some(Refusal::DenyStacks)),
            (&[allow, ("EBB_DENY_STACKS", "Shop-pr-?,Shop-pr-1*")], json!({"names": ["Shop-pr-*"]}), false, None),
        ] {
            let input =
                json!({"name": "n", "confirm": "n", "select": select, "deleteData": true, "deleteRetained": deletes_retained});
            let execution = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:n";
            let sweep =
                Sweep::begin(SweepRequest::parse(&input.to_string()).unwrap(), execution, Instant::from_millis(1), "cdkd")
                    .unwrap();
            let refusal = guardrails(variables)
                .unwrap()
                .check_reach(sweep.name_patterns(), &sweep.options)
                .err()
                .and_then(|error| error.refusal);
            assert_eq!(refusal, expected, "{variables:?} {input}");
        }
    }
}
