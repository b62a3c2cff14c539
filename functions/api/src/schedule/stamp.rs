//! An execution does not say which schedule has started it. So `ebb schedule add` ends the input's `Comment`
//! with two keywords that Scheduler replaces at each start.
//!
//! The CDK construct adds them, too, and `ebb schedule show` hides them. CloudFormation cannot add them to `ScheduleInput`.

use ebb_model::Instant;
use ebb_model::request::input::COMMENT;
use ebb_model::time::date::end_of;
use serde_json::Value;

/// <https://docs.aws.amazon.com/scheduler/latest/UserGuide/managing-schedule-context-attributes.html>
const KEYWORDS: &str = "<aws.scheduler.schedule-arn> <aws.scheduler.scheduled-time>";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stamp {
    pub schedule: String,
    pub scheduled_at: Instant,
}

impl Stamp {
    /// Returns the input for Scheduler, whose `Comment` ends with the keywords in place of any old stamp.
    /// An input that is no JSON object stays as it is.
    pub fn add_to(input: &str) -> String {
        let Ok(mut input @ Value::Object(_)) = serde_json::from_str(input) else { return input.to_owned() };
        let words = split(input[COMMENT].as_str().unwrap_or_default()).0;
        input[COMMENT] = format!("{words} {KEYWORDS}").trim_start().into();
        input.to_string()
    }

    /// Removes the keywords from the `Comment`, and that field if nothing else is in it.
    /// This leaves the input that the person gave.
    pub(super) fn remove_from(input: &mut Value) {
        let Some(words) = input[COMMENT].as_str().and_then(|comment| comment.strip_suffix(KEYWORDS)) else { return };
        if !words.trim_end().is_empty() {
            input[COMMENT] = words.trim_end().into();
        } else if let Some(fields) = input.as_object_mut() {
            fields.shift_remove(COMMENT);
        }
    }

    /// Whether Scheduler makes the input of this execution from that of this schedule.
    pub fn is_same_input(scheduled: &str, started: &str) -> bool {
        let without_comment = |input: &str| {
            let mut input: Value = serde_json::from_str(input).ok()?;
            input.as_object_mut()?.shift_remove(COMMENT);
            Some(input)
        };
        without_comment(scheduled).is_some_and(|input| Some(input) == without_comment(started))
    }

    /// Reads from the input of an execution which schedule has started it, and for when. `None` if it has no stamp.
    pub fn read(input: &str) -> Option<Stamp> {
        let input: Value = serde_json::from_str(input).ok()?;
        split(input[COMMENT].as_str()?).1
    }

    /// Reads the schedule's ARN and the time that Scheduler has put in place of the keywords. `None` if either is something else.
    fn parse(arn: &str, time: &str) -> Option<Stamp> {
        let (_group, name) = arn.split_once(":schedule/")?.1.split_once('/')?;
        Some(Stamp { schedule: name.to_owned(), scheduled_at: end_of(time).ok()? })
    }
}

/// A person's words in a comment, and the stamp after them if Scheduler has filled it in.
fn split(comment: &str) -> (&str, Option<Stamp>) {
    if let Some(words) = comment.strip_suffix(KEYWORDS) {
        return (words.trim_end(), None);
    }
    let Some((rest, time)) = comment.rsplit_once(' ') else { return (comment, None) };
    let (words, arn) = rest.rsplit_once(' ').unwrap_or(("", rest));
    match Stamp::parse(arn, time) {
        Some(stamp) => (words, Some(stamp)),
        None => (comment, None),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_stamp_is_read_after_scheduler_has_filled_it_in_and_leaves_a_comment_whole() {
        for given in [json!({"stack": "Shop"}), json!({"Comment": "ask Ana", "stack": "Shop"})] {
            let stored = Stamp::add_to(&Stamp::add_to(&given.to_string()));
            let started = stored
                .replace("<aws.scheduler.schedule-arn>", "arn:aws:scheduler:us-east-1:123456789012:schedule/ebb/tidy")
                .replace("<aws.scheduler.scheduled-time>", "2026-12-17T13:31:00Z");
            assert_eq!(
                Stamp::read(&started),
                Some(Stamp { schedule: "tidy".into(), scheduled_at: Instant::from_millis(1_797_514_260_000) })
            );
            assert_eq!((Stamp::read(&stored), Stamp::read(&given.to_string())), (None, None));
            let mut shown = serde_json::from_str(&stored).unwrap();
            Stamp::remove_from(&mut shown);
            assert_eq!(shown, given);
        }
    }
}
