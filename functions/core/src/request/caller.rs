//! Who has started a run with the command. That is the caller's own word, and proves nothing.
//!
//! It travels in the `Comment` of the request, because an older installation refuses a field that it does not know.

use serde_json::Value;

use super::{NameInSweep, is_name_of_command};
use crate::ExecutionArn;
use crate::base::text;

const LEAD: &str = "Started with ebb by ";
/// As for the name of an IAM user or a session.
const MAX_NAME: usize = 64;

/// Adds the caller to the input of a teardown or a sweep, after a comment that it has already.
pub fn add_to(input: &mut Value, caller: &str) {
    let request = if input["request"].is_object() { &mut input["request"] } else { input };
    let own = request["Comment"].as_str().map(|comment| format!("{comment} ")).unwrap_or_default();
    request["Comment"] = format!("{own}{LEAD}{caller}").into();
}

/// The caller that the comment of a request names. It is safe to display.
pub(crate) fn in_comment(comment: &str) -> Option<String> {
    Some(text::brief(comment.rsplit_once(LEAD)?.1, MAX_NAME)).filter(|caller| !caller.is_empty())
}

/// Whether the command or a sweep has started the execution for `subject`, which is the name of a stack or a sweep. The console
/// copies the comment for whoever starts an execution again.
pub(crate) fn is_first_hand(execution: &str, subject: &str) -> bool {
    ExecutionArn::parse(execution)
        .is_some_and(|arn| is_name_of_command(arn.name, subject) || NameInSweep::parse(arn.name).is_some())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::Request;
    use crate::request::name_of_command;
    use crate::sweep::{Sweep, SweepRequest};

    fn execution(name: &str) -> String {
        format!("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:{name}")
    }

    #[test]
    fn the_caller_is_not_believed_of_a_copied_input() {
        let mut input = json!({"stack": "Shop", "confirm": "Shop", "Comment": "For ticket 7."});
        add_to(&mut input, "ana@example.com");
        let request = Request::parse(&input.to_string()).unwrap();
        assert_eq!(request.caller_in(&execution(&name_of_command("Shop", 7))).as_deref(), Some("ana@example.com"));
        assert_eq!(request.caller_in(&execution("typed-in-the-console")), None);
        let event = Request::parse(&json!({"requestedBy": "210987654321", "request": input}).to_string()).unwrap();
        assert_eq!(event.caller_in(&execution("any")).as_deref(), Some("ana@example.com"));
    }

    #[test]
    fn a_sweep_with_a_notice_has_its_caller() {
        let mut input = json!({"noticeHours": 2, "request": {"name": "old", "confirm": "old", "select": {"names": ["Dev-*"]}}});
        add_to(&mut input, "li");
        let request = SweepRequest::parse(&input.to_string()).unwrap();
        let sweep = Sweep::begin(request, &execution(&name_of_command("old", 7)), 1, "cdkd").unwrap();
        assert_eq!(sweep.caller.as_deref(), Some("li"));
    }
}
