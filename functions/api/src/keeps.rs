//! The requests that keep and release a stack. The lock-keeper carries them out, because it can reach every account.

use std::time::Duration;

use ebb_engine::keeps::Kept;
pub use ebb_engine::keeps::NO_REASON;
use ebb_model::request::input::require;
use ebb_model::time::date::{NoDate, end_of};
use ebb_model::time::days;
use ebb_model::{Instant, Result, StackRef};
use serde::{Deserialize, Serialize};

use super::query::Place;

/// The longest keep: a year. A guardrail keeps a stack for good.
pub const MAX_KEEP: Duration = days(366);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct KeepRequest {
    pub place: Place,
    pub stack: StackRef,
    /// For how long, from now on. The clock of the caller may be wrong.
    #[serde(rename = "ms", with = "ebb_model::time::in_millis")]
    pub length: Duration,
    /// The end, if a person has named a date.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Instant>,
    pub who: String,
    pub why: String,
}

impl KeepRequest {
    /// Refuses a keep with an invalid place or stack, a time out of range, or a `who` or `why` that is empty or too long.
    pub fn check(&self) -> Result<()> {
        self.place.check_stack(&self.stack.stack, Some(&self.stack.region))?;
        KeepRequest::check_terms(self.length, self.until, &self.who, &self.why)
    }

    /// Refuses a keep of over a year, or of under an hour without `until`, and a `who` or `why` that is empty or too long.
    pub(crate) fn check_terms(length: Duration, until: Option<Instant>, who: &str, why: &str) -> Result<()> {
        // A week in seconds would last ten minutes. With `until`, the command sends the time that is left, however short.
        let rule = "is in milliseconds, and must be at least an hour: write 3600000 or more, or add `until`";
        require(length >= Duration::from_hours(1) || until.is_some(), "ms", rule)?;
        require(!length.is_zero() && length <= MAX_KEEP, "ms", "must be a time of at most a year")?;
        require((1..=100).contains(&who.trim().chars().count()), "who", "must have 1 to 100 characters")?;
        require((1..=300).contains(&why.trim().chars().count()), "why", "must have 1 to 300 characters")
    }

    /// Returns the keep, by the clock of the app. It refuses an end that is over, or more than a year away.
    pub fn kept(&self, now: Instant) -> Result<Kept> {
        let until = self.until.unwrap_or(now + self.length);
        require(is_ahead(until, now), "until", "must be in the future, and at most a year from now")?;
        Ok(Kept::new(until, &self.who, &self.why, now))
    }
}

/// Says whether `until` is in the future, and at most a year from `now`.
fn is_ahead(until: Instant, now: Instant) -> bool {
    now < until && until - now <= MAX_KEEP
}

/// Reads a date as in a due tag: a day lasts to its end, in UTC unless a zone follows. The error says what to write.
pub fn end_of_keep(date: &str, now: Instant) -> Result<Instant, String> {
    match end_of(date) {
        Ok(until) if is_ahead(until, now) => Ok(until),
        Ok(until) if until <= now => Err("that time is over: write a date in the future".to_owned()),
        Ok(_) => Err("write a date that is at most a year from now".to_owned()),
        Err(NoDate::Duration) => Err("write a date such as 2026-11-30, or give a length of time with --for".to_owned()),
        Err(NoDate::NotADate | NoDate::Masked) => Err("write a date such as 2026-11-30 or 2026-11-30T18:00+01:00".to_owned()),
        Err(why) => Err(format!("it {why}")),
    }
}

/// What became of a keep.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(tag = "result", content = "kept")]
pub enum Keeping {
    Kept(Kept),
    /// Nothing was changed: this keep lasts longer.
    KeptLonger(Kept),
    /// It is written, but a teardown has begun and may have looked for it before.
    TooLate(Kept),
}

impl Keeping {
    /// The keep that the stack has now.
    pub fn kept(&self) -> &Kept {
        let (Keeping::Kept(kept) | Keeping::KeptLonger(kept) | Keeping::TooLate(kept)) = self;
        kept
    }
}

/// The answer to a [`KeepRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct KeepAnswer {
    #[serde(flatten)]
    pub keeping: Keeping,
    /// For `TooLate`: the `owner` in the lock of that teardown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lock_owner: Option<String>,
}

/// What the lock-keeper replies to the command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct KeepReply {
    #[serde(flatten)]
    pub answer: KeepAnswer,
    /// Whether Ebb knows that the stack is gone, so that the keep protects only leftovers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_deleted: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReleaseRequest {
    pub place: Place,
    pub stack: StackRef,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Released {
    pub was_kept: bool,
    /// The keep that has ended. `None` also if it could not be read.
    pub kept: Option<Kept>,
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Thu, 17 Dec 2026 at 13:31 UTC.
    const NOW: Instant = Instant::from_millis(1_797_514_260_000);
    /// Fri, 18 Dec 2026 at 00:00 UTC.
    const MIDNIGHT: Instant = Instant::from_millis(1_797_552_000_000);

    #[test]
    fn a_keep_until_a_day_includes_that_day() {
        for (date, end) in
            [("2026-12-17", MIDNIGHT), ("17 Dec 2026", MIDNIGHT), ("2026-12-17T18:00+01:00", MIDNIGHT - Duration::from_hours(7))]
        {
            assert_eq!(end_of_keep(date, NOW), Ok(end), "{date}");
        }
        for (date, fix) in [
            ("2026-12-16", "in the future"),
            ("2028-01-01", "at most a year"),
            ("7d", "--for"),
            ("01/02/2027", "write the year first"),
            ("2026-12-24 18:00", "an offset"),
            ("monday", "2026-11-30"),
        ] {
            assert!(end_of_keep(date, NOW).unwrap_err().contains(fix), "{date}");
        }
    }

    #[test]
    fn a_date_counts_by_the_clock_of_the_app() {
        let stack = StackRef { stack: "Shop".into(), region: "us-east-1".into() };
        let request = KeepRequest {
            place: Place::default(),
            stack,
            length: Duration::from_millis(5),
            until: None,
            who: "Ana".into(),
            why: "x".into(),
        };
        assert_eq!(request.kept(NOW).unwrap().until, NOW + Duration::from_millis(5));
        let dated = KeepRequest { until: Some(MIDNIGHT), ..request };
        assert_eq!(dated.kept(NOW).unwrap().until, MIDNIGHT);
        assert!(dated.kept(MIDNIGHT).unwrap_err().message.contains("must be in the future"));
    }
}
