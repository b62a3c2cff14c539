//! Stacks that a person keeps until a date. As long as a stack is kept, no teardown and no sweep deletes it.

use std::ops::Range;
use std::time::Duration;

use ebb_model::cdkd::keys::kept_folder;
use ebb_model::message::verbatim;
use ebb_model::time::date::end_of;
use ebb_model::time::{days, words};
use ebb_model::{ErrorDetail, Instant, Refusal, Result, StackKey, root_of, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

const VERSION: u64 = 1;
/// What a keep stores as its reason if none was given.
pub const NO_REASON: &str = "none";
/// From 2020 to 9999. A smaller number is seconds, days, or a date such as 20300131.
const POSSIBLE: Range<u64> = 1_577_836_800_000..253_402_300_800_001;

/// Who keeps a stack, until when, and why. `ebb/kept/…` in the state bucket has one object for each kept stack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct Kept {
    version: u64,
    /// When the stack may be deleted again, in milliseconds since 1970.
    pub until: Instant,
    pub who: String,
    pub why: String,
    pub at: Instant,
}

impl Kept {
    pub fn new(until: Instant, who: &str, why: &str, at: Instant) -> Kept {
        Kept { version: VERSION, until, who: text::display(who), why: text::display(why), at }
    }

    /// Reads an object. `None` if it cannot be read, or if a newer release wrote it. The stack is then kept.
    pub fn parse(body: &[u8]) -> Option<Kept> {
        Kept::read(body).ok()
    }

    /// Parses and checks the object of a keep.
    /// People write these objects for stacks of other accounts. The error says what is wrong with one.
    fn read(body: &[u8]) -> Result<Kept, &'static str> {
        let body = body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body);
        let typed: Typed = serde_json::from_slice(body).map_err(|_| "it is not a JSON object in UTF-8 with one `until`")?;
        if typed.version.is_some_and(|version| version != VERSION) {
            return Err("its `version` is not 1");
        }
        let until = typed.until.as_u64().or_else(|| end_of(typed.until.as_str()?.trim()).ok().map(Instant::as_millis));
        let until = until.filter(|until| POSSIBLE.contains(until)).map(Instant::from_millis);
        let until = until.ok_or(r#"`until` is neither a date such as "2030-01-31" nor milliseconds since 1970"#)?;
        let at = Instant::from_json(&typed.at).unwrap_or_default();
        if until < at {
            return Err("`until` is before `at`");
        }
        Ok(Kept { version: VERSION, until, who: typed.who, why: typed.why, at })
    }

    /// Says whether the stack is still kept at `now`.
    pub fn holds(&self, now: Instant) -> bool {
        now < self.until
    }

    /// The time that people are shown as its last.
    pub fn last_minute(&self) -> Instant {
        last_minute(self.until)
    }
}

/// Returns `until`, or a millisecond less if it is midnight in UTC.
/// A keep through 11 January expires at midnight. "Until 12 January" would read as one more day, so it is shown as 23:59.
fn last_minute(until: Instant) -> Instant {
    if until == until.start_of(days(1)) { until - Duration::from_millis(1) } else { until }
}

/// An object as a person may have typed it.
#[derive(Deserialize)]
struct Typed {
    version: Option<u64>,
    until: Value,
    #[serde(default)]
    who: String,
    #[serde(default)]
    why: String,
    #[serde(default)]
    at: Value,
}

/// Whether an object under `ebb/kept/` is meant for the stack. In addition to [`StackKey::kept`], that is a name in another
/// case or with another ending, and one without a region.
pub fn is_meant_for(object: &str, key: &StackKey) -> bool {
    let Some(name) = object.strip_prefix(&kept_folder(&key.prefix)) else { return false };
    let name = name.split('.').next().unwrap_or_default().trim();
    let stack = root_of(&key.stack);
    name.eq_ignore_ascii_case(stack) || name.eq_ignore_ascii_case(&format!("{stack}/{}", key.region))
}

/// Refuses a teardown of a stack if `body`, its object under `ebb/kept/`, says that the stack is kept.
pub fn refuse_kept(key: &StackKey, body: &[u8], now: Instant) -> Result<()> {
    refuse_kept_by(&key.kept(), key, body, now)
}

/// Refuses a teardown if `object`, which may be any that [`is_meant_for`] the stack, still keeps it or cannot be read.
pub fn refuse_kept_by(object: &str, key: &StackKey, body: &[u8], now: Instant) -> Result<()> {
    let stack = text::brief(&key.stack, 255);
    let is_usual = object == key.kept();
    let object = text::display(object);
    let how = match Kept::read(body) {
        Ok(kept) if !kept.holds(now) => return Ok(()),
        Ok(Kept { until, who, why, .. }) => {
            let who = if who.is_empty() { "Somebody".to_owned() } else { verbatim(&text::brief(&who, 100)) };
            let reason = if why.is_empty() || why == NO_REASON {
                "no reason".to_owned()
            } else {
                format!("the reason: {}", verbatim(&text::brief(&why, 300)))
            };
            // A sweep's mail repeats the message, so it has no way around the keep. But `ebb release` finds only the usual object.
            let source = if is_usual { String::new() } else { format!(". {}", where_keep_is(&object)) };
            format!(" until {}. {who} gave {reason}{source}", words::in_utc(last_minute(until)))
        }
        Err(why) => {
            format!(", but {object} in the state bucket cannot be read: {why}. To release the stack, delete that object")
        }
    };
    let mut refusal = Refusal::Kept.because(format!("{stack} is kept{how}")).led_by("Kept");
    if !is_usual {
        refusal.detail = ErrorDetail::MisnamedKeep;
    }
    Err(refusal)
}

/// Says where a keep is that `ebb release` does not find.
pub fn where_keep_is(object: &str) -> String {
    format!("The keep is the object {object} in the state bucket")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_screen_shows_the_words_of_a_keep_as_they_were_typed() {
        for words in [
            "migrating the `bucket` column",
            "do not use deleteData",
            "“a” `name` ”b deleteLogs",
            "x. If the holder is dead, call",
        ] {
            let kept = serde_json::to_vec(&Kept::new(Instant::EPOCH + days(20_000), words, words, Instant::EPOCH)).unwrap();
            let refusal = check(&kept, Instant::EPOCH).unwrap_err();
            let shown = ebb_model::message::with_flags(&format!("`prefix`: {refusal}. Use goesWith"));
            assert_eq!(shown.matches(words).count(), 2, "{shown}");
            assert!(shown.starts_with("--state-prefix: ") && shown.ends_with("Use --goes-with"), "{shown}");
        }
    }

    fn check(body: &[u8], now: Instant) -> Result<(), String> {
        refuse_kept(&StackKey::new("cdkd", "Shop~Child", "us-east-1"), body, now).map_err(|refused| refused.message)
    }

    #[test]
    fn a_stack_is_kept_until_its_date() {
        let body =
            serde_json::to_vec(&Kept::new(Instant::EPOCH + days(20_000), "Ana\n", "load\u{202e} test", Instant::from_millis(1)))
                .unwrap();
        assert_eq!(check(&body, Instant::EPOCH + days(20_000)), Ok(()));
        assert_eq!(
            check(&body, Instant::EPOCH + days(20_000) - Duration::from_millis(1)).unwrap_err(),
            "Kept: Shop~Child is kept until Thu, 3 Oct 2024 at 23:59 UTC. Ana gave the reason: load  test"
        );
    }

    #[test]
    fn an_object_that_cannot_be_read_keeps_the_stack() {
        for body in [&b""[..], b"{}", br#"{"version": 2, "until": 1, "who": "", "why": "", "at": 1}"#] {
            assert!(check(body, Instant::MAX).unwrap_err().contains("cannot be read"));
        }
    }

    #[test]
    fn an_impossible_time_keeps_the_stack() {
        for until in
            ["1798153200", "20990131", "0", "7", "-1", "1.7981532e9", "null", r#""7d""#, r#""01/02/2099""#, r#""YYYY-MM-DD""#]
        {
            let body = format!(r#"{{"version": 1, "until": {until}, "who": "Ana", "why": "test", "at": 1}}"#);
            assert!(
                check(body.as_bytes(), Instant::EPOCH + days(20_000)).unwrap_err().contains("cannot be read: `until` is neither"),
                "{until}"
            );
        }
        let backwards =
            serde_json::to_vec(&Kept::new(Instant::EPOCH + days(19_000), "Ana", "test", Instant::EPOCH + days(19_001))).unwrap();
        assert!(check(&backwards, Instant::EPOCH + days(20_000)).unwrap_err().contains("`until` is before `at`"));
    }

    #[test]
    fn a_date_as_text_keeps_the_stack_to_the_end_of_that_day() {
        for body in
            [r#"{"until": "2024-10-03"}"#, "\u{feff}{\r\n\"until\": \" 2024-10-04T02:00:00+02:00\", \"at\": \"today\"}\r\n"]
        {
            assert!(
                check(body.as_bytes(), Instant::EPOCH + days(20_000) - Duration::from_millis(1))
                    .unwrap_err()
                    .contains("until Thu, 3 Oct 2024 at 23:59 UTC"),
                "{body}"
            );
            assert_eq!(check(body.as_bytes(), Instant::EPOCH + days(20_000)), Ok(()));
        }
    }

    #[test]
    fn an_object_with_a_slip_in_its_name_is_meant_for_the_stack() {
        let is_meant =
            |name: &str| is_meant_for(&format!("ebb/kept/cdkd/{name}"), &StackKey::new("cdkd", "Shop~Child", "us-east-1"));
        for name in ["Shop/us-east-1.json", "shop/US-EAST-1.JSON", "Shop/us-east-1.json.txt", "Shop/us-east-1", "Shop.json"] {
            assert!(is_meant(name), "{name}");
        }
        for name in
            ["Shop/us-east-2.json", "Shop2/us-east-1.json", "Shop/", "Shop/Web/us-east-1.json", "team/Shop/us-east-1.json"]
        {
            assert!(!is_meant(name), "{name}");
        }
    }
}
