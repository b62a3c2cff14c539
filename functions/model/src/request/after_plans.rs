//! The field `afterPlans`: the dry runs of other stacks that a dry run takes as carried out.

use super::MAX_IDS;
use super::input::require;
use crate::id::execution::is_run_id;
use crate::{Request, Result, Scope, is_region, is_stack_name};

/// Enough for a plan of each stack that `goesWith` has room for.
const MAX_BYTES: usize = 10 * 1024;

/// The plan of a stack under the request's prefix. A request has it as `region/Stack/ID`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display("{region}/{stack}/{id}")]
pub struct PlanName<'a> {
    pub region: &'a str,
    pub stack: &'a str,
    pub id: &'a str,
}

impl<'a> PlanName<'a> {
    /// Reads `region/Stack/ID`, or returns `None` if a part is missing or not valid.
    pub fn parse(text: &'a str) -> Option<Self> {
        let (region, rest) = text.split_once('/')?;
        let (stack, id) = rest.split_once('/')?;
        (is_region(region) && is_stack_name(stack) && is_run_id(id)).then_some(PlanName { region, stack, id })
    }

    /// Whether one request can have all these names.
    pub fn fit(names: &[String]) -> bool {
        names.len() <= MAX_IDS && names.iter().map(String::len).sum::<usize>() <= MAX_BYTES
    }
}

/// Refuses an `afterPlans` that is too long, has a malformed name, or is not in the dry run of a stack.
pub(super) fn check(Request { after_plans, dry_run, options, .. }: &Request) -> Result<()> {
    let is_allowed = after_plans.is_empty() || *dry_run && options.scope() == Scope::Stack;
    require(is_allowed, "afterPlans", "is only for the dry run of a stack: take it out of the input")?;
    let rule = format_args!("must be a list of at most {MAX_IDS}, with at most {MAX_BYTES} characters");
    require(PlanName::fit(after_plans), "afterPlans", rule)?;
    for (n, name) in after_plans.iter().enumerate() {
        let rule = "must be a region, a stack and its `plan.id`, such as us-west-2/Orders/20260815T093012123Z-1a2b3c4d";
        require(PlanName::parse(name).is_some(), format_args!("afterPlans[{n}]"), rule)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const NAME: &str = "us-west-2/Api/20260815T093012123Z-1a2b3c4d";

    #[test]
    fn only_the_dry_run_of_a_stack_assumes_other_plans() {
        let cases = [
            (json!({"confirm": "S", "afterPlans": [NAME]}), "`afterPlans` is only for the dry run"),
            (json!({"dryRun": true, "onlyLeftovers": true, "afterPlans": [NAME]}), "`afterPlans` is only for the dry run"),
            (json!({"dryRun": true, "afterPlans": [NAME, "us-west-2/Api/../x"]}), "`afterPlans[1]` must be a region"),
            (json!({"dryRun": true, "afterPlans": vec![NAME; 101]}), "`afterPlans` must be a list of at most 100"),
        ];
        for (mut input, expected) in cases {
            input["stack"] = "S".into();
            let message = Request::parse(&input.to_string()).unwrap_err().message;
            assert!(message.contains(expected), "{message}");
        }
        let request = Request::parse(&json!({"stack": "S", "dryRun": true, "afterPlans": [NAME]}).to_string()).unwrap();
        assert_eq!(request.after_plans, [NAME]);
    }
}
