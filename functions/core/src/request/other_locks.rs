//! How a request says that other stacks of its `ebb destroy` are locked, or may stay because of a lock.
//!
//! For example, `ebb destroy Api Data` finds both locked. A later `ebb destroy Data` would not wait for `Api`, whose deployment may
//! be adding a table with a key of `Data`. So the history, the list and the mails must not advise it, and they learn that from here.
//!
//! It travels in the `Comment` of the request, because an older installation refuses a field that it does not know.

use serde_json::Value;

use crate::StackRef;

const LEAD: &str = "The command has met a lock. Tear this stack down in one command with ";

/// The `request` with a comment that names the `others`, if there are any. A region is empty if it is not known.
pub fn with(request: &Value, others: &[StackRef]) -> Value {
    let mut request = request.clone();
    let names = Vec::from_iter(others.iter().map(|other| format!("{}/{}", other.region, other.stack)));
    if !names.is_empty() {
        request["Comment"] = format!("{LEAD}{}.", names.join(", ")).into();
    }
    request
}

/// The stacks that [`with`] has named. Anyone can write a comment, so the names may be invalid.
pub fn of(request: &Value) -> Vec<StackRef> {
    let Some(rest) = request["Comment"].as_str().and_then(|comment| comment.strip_prefix(LEAD)) else { return Vec::new() };
    // The name of the caller can follow.
    let names = rest.split('.').next().unwrap_or_default();
    let mut others = Vec::new();
    for name in names.split(", ") {
        let (region, stack) = name.split_once('/').unwrap_or(("", name));
        others.push(StackRef { stack: stack.to_owned(), region: region.to_owned() });
    }
    others
}

pub(crate) fn is_in_comment(comment: &str) -> bool {
    comment.starts_with(LEAD)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::Request;
    use crate::request::caller;

    #[test]
    fn the_names_come_back_from_a_valid_request_that_also_names_its_caller() {
        let at = |region: &str, stack: &str| StackRef { stack: stack.into(), region: region.into() };
        let others = [at("eu-west-1", "Api~Jobs"), at("", "Web")];
        let mut request = with(&json!({"stack": "Data", "confirm": "Data"}), &others);
        caller::add_to(&mut request, "ana.lima, ci");
        assert_eq!(of(&request), others);
        assert!(Request::parse(&request.to_string()).is_ok());
    }

    #[test]
    fn without_other_locks_the_request_stays_as_it_is() {
        let request = json!({"stack": "Data", "Comment": "For ticket 7."});
        assert_eq!(with(&request, &[]), request);
        assert_eq!(of(&request), []);
    }
}
