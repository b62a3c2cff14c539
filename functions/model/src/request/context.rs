//! The field `context` of a request: what the command or a sweep knows about it. The history and the advice read that.
//!
//! Anyone can write the field, so it proves nothing, and the names in it may be invalid.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::json::is_default;
use crate::{StackRef, text};

pub const FIELD: &str = "context";
/// The longest name of an IAM user or a session.
const MAX_CALLER: usize = 64;

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RequestContext {
    /// Who says that they have started the run with the command.
    pub caller: Option<String>,
    /// A sweep has chosen the stack by its age or its due time.
    pub is_chosen_for_age: bool,
    /// It is a dry run whose teardown someone has already confirmed. If it is refused, no teardown follows that could tell of the
    /// refusal.
    pub is_plan_of_teardown: bool,
    /// It is a teardown for which the command has made no dry run; see [`Run::is_own_plan`](crate::Run::is_own_plan).
    pub is_own_plan: bool,
    /// The command has named other stacks, too. For example, `ebb destroy Api Data` begins with a dry run of each, and that of
    /// `Data` cannot know that `Api` is locked. The console copies an input into a new execution, so this counts only in a dry run.
    pub is_one_of_several: bool,
    /// The command has met a lock, and a later one has to name these other stacks, too. A region is empty if it is not known.
    pub other_locks: Vec<StackRef>,
}

impl RequestContext {
    /// Reads the field `context` of a request. One that is missing or malformed counts as empty.
    pub fn read(request: &Value) -> RequestContext {
        RequestContext::deserialize(&request[FIELD]).unwrap_or_default()
    }

    /// Replaces the context of a request.
    pub fn write(&self, request: &mut Value) {
        if !is_default(self) {
            request[FIELD] = json!(self);
        } else if let Some(fields) = request.as_object_mut() {
            fields.shift_remove(FIELD);
        }
    }

    /// Adds the caller to the input of a teardown or a sweep. A sweep with a notice has its context in the inner request.
    pub fn add_caller(input: &mut Value, caller: &str) {
        let request = if input["request"].is_object() { &mut input["request"] } else { input };
        RequestContext { caller: Some(caller.to_owned()), ..RequestContext::read(request) }.write(request);
    }

    /// The caller, safe to display.
    pub fn shown_caller(&self) -> Option<String> {
        let caller = text::brief(self.caller.as_ref()?, MAX_CALLER);
        if caller.is_empty() { None } else { Some(caller) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Request;
    use crate::request::name_of_command;

    fn execution(name: &str) -> String {
        format!("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:{name}")
    }

    #[test]
    fn a_persons_comment_stays_as_it_is_and_says_nothing_to_ebb() {
        let comment = "Chosen for its age. Started with ebb by li";
        let mut request = json!({"stack": "Data", "confirm": "Data", "Comment": comment});
        assert_eq!(Request::parse(&request.to_string()).unwrap().context.caller, None);
        RequestContext::add_caller(&mut request, "ana");
        assert_eq!(request, json!({"stack": "Data", "confirm": "Data", "Comment": comment, "context": {"caller": "ana"}}));
    }

    #[test]
    fn a_context_of_another_form_is_refused_by_its_name() {
        for context in [json!("ana"), json!({"caller": 7}), json!(null)] {
            let request = json!({"stack": "Data", "confirm": "Data", "context": context});
            let message = Request::parse(&request.to_string()).unwrap_err().message;
            assert_eq!(message, "`context` is not as Ebb writes it: take it out of the input");
        }
    }

    #[test]
    fn only_a_dry_run_is_one_of_several() {
        for is_dry_run in [true, false] {
            let mut request = json!({"stack": "Data", "confirm": "Data", "dryRun": is_dry_run});
            assert!(!Request::parse(&request.to_string()).unwrap().is_one_of_several());
            RequestContext { is_one_of_several: true, ..RequestContext::default() }.write(&mut request);
            assert_eq!(Request::parse(&request.to_string()).unwrap().is_one_of_several(), is_dry_run);
        }
    }

    #[test]
    fn the_caller_is_not_believed_of_a_copied_input() {
        let mut input = json!({"stack": "Shop", "confirm": "Shop"});
        RequestContext::add_caller(&mut input, "ana@example.com");
        let request = Request::parse(&input.to_string()).unwrap();
        assert_eq!(request.caller_in(&execution(&name_of_command("Shop", 7))).as_deref(), Some("ana@example.com"));
        assert_eq!(request.caller_in(&execution("typed-in-the-console")), None);
        let event = Request::parse(&json!({"requestedBy": "210987654321", "request": input}).to_string()).unwrap();
        assert_eq!(event.caller_in(&execution("any")).as_deref(), Some("ana@example.com"));
    }
}
