//! Opens the request of an execution that has ended. Step Functions stores it for 90 days, and up to 0.9.0 it has its context as
//! sentences in `Comment`. Without them, the history would advise a teardown of a stack that a sweep has only chosen for its age.

use ebb_model::StackRef;
use ebb_model::request::MadeWithin;
use ebb_model::request::context::{FIELD, RequestContext};
use serde_json::{Value, json};

/// Returns a stored request in today's form: with `min` in its ages, and with a `context` from its `Comment` if it has none.
pub fn request(stored: &Value) -> Value {
    let mut request = super::with_minutes(stored);
    // In 0.10.0, this field told a teardown of `delete-everything`, whose options advice must not repeat.
    if request.as_object_mut().and_then(|fields| fields.shift_remove("sparesImported")).is_some() {
        request[MadeWithin::FIELD] = json!(MadeWithin::NEVER);
    }
    if let Some(comment) = stored["Comment"].as_str()
        && stored.get(FIELD).is_none()
    {
        context_in(comment).write(&mut request);
    }
    request
}

/// Reads the context of a request from the sentences that releases up to 0.9.0 wrote into `Comment`.
fn context_in(comment: &str) -> RequestContext {
    let mut context = RequestContext::default();
    let mut rest = comment;
    if let Some((before, caller)) = rest.rsplit_once("Started with ebb by ") {
        context.caller = Some(caller.to_owned());
        rest = before.trim_end();
    }
    if let Some(before) = rest.strip_suffix("(one of several stacks)") {
        context.is_one_of_several = true;
        rest = before.trim_end();
    }
    context.is_plan_of_teardown = rest == "ebb destroy --yes";
    context.is_chosen_for_age = rest.starts_with("Chosen for its age.");
    if let Some(names) = rest.strip_prefix("The command has met a lock. Tear this stack down in one command with ") {
        for name in names.trim_end_matches('.').split(", ") {
            let (region, stack) = name.split_once('/').unwrap_or(("", name));
            context.other_locks.push(StackRef { stack: stack.to_owned(), region: region.to_owned() });
        }
    }
    context
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The sentences are those of `request/notes.rs` in 70131dd.
    #[test]
    fn the_sentences_of_0_9_0_become_a_context() {
        let locks =
            "The command has met a lock. Tear this stack down in one command with us-east-1/Api, /Web. Started with ebb by li";
        let others = json!([{"stack": "Api", "region": "us-east-1"}, {"stack": "Web", "region": ""}]);
        for (comment, context) in [
            (locks, json!({"caller": "li", "otherLocks": others})),
            ("Chosen for its age. Started with ebb by li", json!({"caller": "li", "isChosenForAge": true})),
            ("ebb destroy --yes (one of several stacks)", json!({"isPlanOfTeardown": true, "isOneOfSeveral": true})),
            ("ebb destroy --yes failed", Value::Null),
        ] {
            assert_eq!(request(&json!({"Comment": comment}))[FIELD], context, "{comment}");
        }
        let today = json!({"Comment": "Chosen for its age.", "context": {"caller": "li"}});
        assert_eq!(request(&today), today);
    }
}
