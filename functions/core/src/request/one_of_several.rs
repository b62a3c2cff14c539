//! How a dry run says that its command has named other stacks, too.
//!
//! For example, `ebb destroy Api Data` begins with a dry run of each. That of `Data` cannot know that `Api` is locked, or has to be
//! deleted first. Only the command sees all plans, so the mail and the report of such a dry run advise no teardown.
//!
//! It travels in the `Comment` of the request, because an older installation refuses a field that it does not know.

use serde_json::Value;

const NOTE: &str = "(one of several stacks)";

/// What its readers get in place of a command.
pub const STEP: &str =
    "this run is for one of several stacks, so name all of them in one command, which heeds their order and their locks";

/// Adds the note to a dry run, after a comment that it has already.
pub fn add_to(request: &mut Value) {
    request["Comment"] = match request["Comment"].as_str() {
        Some(own) => format!("{own} {NOTE}").into(),
        None => NOTE.into(),
    };
}

/// The console copies the comment for whoever starts an execution again, so the note counts only in a dry run.
pub(crate) fn is_noted(request: &Value) -> bool {
    request["dryRun"] == true && request["Comment"].as_str().is_some_and(is_in_comment)
}

pub(crate) fn is_in_comment(comment: &str) -> bool {
    comment.ends_with(NOTE)
}

/// The comment as it was before [`add_to`].
pub fn own_comment(request: &Value) -> &str {
    let comment = request["Comment"].as_str().unwrap_or_default();
    comment.strip_suffix(NOTE).map_or(comment, str::trim_end)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::Request;

    #[test]
    fn the_note_counts_only_in_a_dry_run() {
        for is_dry_run in [true, false] {
            let mut request = json!({"stack": "Data", "confirm": "Data", "dryRun": is_dry_run, "Comment": "For ticket 7."});
            assert!(!is_noted(&request) && !Request::parse(&request.to_string()).unwrap().is_one_of_several);
            add_to(&mut request);
            assert_eq!(is_noted(&request), is_dry_run);
            assert_eq!(Request::parse(&request.to_string()).unwrap().is_one_of_several, is_dry_run);
            assert_eq!(own_comment(&request), "For ticket 7.");
        }
    }
}
