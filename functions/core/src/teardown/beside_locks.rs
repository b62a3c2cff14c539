//! After which ends of a teardown the advice has to heed the [other locks](other_locks) of its command.

use serde_json::Value;

use crate::base::text;
use crate::request::other_locks;
use crate::{Refusal, RunOutput, RunResult, is_stack_name};

/// How many stacks a warning names.
const MAX_NAMES: usize = 5;

/// Whether the `request` names other locks, and the advice after its `output` has to heed them.
pub fn matter(request: &Value, output: &RunOutput) -> bool {
    !other_locks::of(request).is_empty() && can_matter(output)
}

/// Not for a stack that is gone. Nor for a teardown that has reached its resources: beside a lock, only one without a key and
/// without data gets so far, and that may continue alone.
pub fn can_matter(output: &RunOutput) -> bool {
    match output.result {
        RunResult::DryRun => true,
        RunResult::StackNotFound | RunResult::Partial => false,
        result => !result.succeeds() && output.refusal != Some(Refusal::Guarded),
    }
}

/// For a mail, whose reader has not seen the command.
pub(crate) fn warning(request: &Value, output: &RunOutput) -> Option<String> {
    let names: Vec<String> =
        other_locks::of(request).into_iter().map(|other| other.stack).filter(|name| is_stack_name(name)).collect();
    if names.is_empty() || !can_matter(output) {
        return None;
    }
    Some(format!(
        "The command has met a lock, for which a teardown of this stack alone would not wait. Tear it down in one command with {}.",
        text::first(&names, MAX_NAMES, ", ")
    ))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::StackRef;

    #[test]
    fn the_warning_has_only_valid_names() {
        let others = ["Api", "see https://example"].map(|stack| StackRef { stack: stack.into(), region: "us-east-1".into() });
        let request = other_locks::with(&json!({}), &others);
        assert!(warning(&request, &RunOutput::new(RunResult::Refused, "")).unwrap().ends_with("in one command with Api."));
        assert_eq!(warning(&request, &RunOutput::new(RunResult::Deleted, "")), None);
        assert_eq!(warning(&json!({}), &RunOutput::new(RunResult::LockHeld, "")), None);
    }

    #[test]
    fn the_locks_matter_only_while_the_stack_may_have_a_key() {
        for result in [RunResult::DryRun, RunResult::LockHeld, RunResult::Refused, RunResult::Interrupted, RunResult::Error] {
            assert!(can_matter(&RunOutput::new(result, "")), "{result}");
        }
        for result in [RunResult::Deleted, RunResult::NothingToDo, RunResult::StackNotFound, RunResult::Partial] {
            assert!(!can_matter(&RunOutput::new(result, "")), "{result}");
        }
        assert!(!can_matter(&RunOutput { refusal: Some(Refusal::Guarded), ..RunOutput::new(RunResult::Refused, "") }));
    }
}
