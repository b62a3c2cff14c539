//! Stacks that a person keeps until a date. As long as a stack is kept, no teardown and no sweep deletes it.

use serde::{Deserialize, Serialize};

use crate::{Millis, Result, RunResult, StackKey, text};

const VERSION: u64 = 1;

/// Who keeps a stack, until when, and why. `ebb/kept/…` in the state bucket has one object for each kept stack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Kept {
    version: u64,
    /// When the stack may be deleted again, in milliseconds since 1970.
    pub until: Millis,
    pub who: String,
    pub why: String,
    pub at: Millis,
}

impl Kept {
    pub fn new(until: Millis, who: &str, why: &str, at: Millis) -> Kept {
        Kept { version: VERSION, until, who: text::display(who), why: text::display(why), at }
    }

    /// Reads an object. `None` if it cannot be read, or if a newer release wrote it. The stack is then kept.
    pub fn parse(body: &[u8]) -> Option<Kept> {
        serde_json::from_slice(body).ok().filter(|kept: &Kept| kept.version == VERSION)
    }

    pub fn holds(&self, now: Millis) -> bool {
        now < self.until
    }
}

/// Refuses a teardown of a stack if `body`, its object under `ebb/kept/`, says that the stack is kept.
pub fn refuse_kept(key: &StackKey, body: &[u8], now: Millis) -> Result<()> {
    let stack = text::brief(&key.stack, 255);
    let object = text::display(&key.kept());
    let (how, fix) = match Kept::parse(body) {
        Some(kept) if !kept.holds(now) => return Ok(()),
        Some(Kept { until, who, why, .. }) => (
            format!(" until {}. {} gave the reason: {}", text::iso(until), text::brief(&who, 100), text::brief(&why, 300)),
            format!("it, press Release in the dashboard, or delete {object} from the state bucket"),
        ),
        None => (format!(", but {object} in the state bucket cannot be read"), "the stack, delete that object".to_owned()),
    };
    Err(RunResult::Refused.because(format!("Kept: {stack} is kept{how}. To release {fix}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: Millis = 86_400_000;

    fn check(body: &[u8], now: Millis) -> Result<(), String> {
        refuse_kept(&StackKey::new("cdkd", "Shop~Child", "us-east-1"), body, now).map_err(|refused| refused.message)
    }

    #[test]
    fn a_stack_is_kept_until_its_date() {
        let body = serde_json::to_vec(&Kept::new(20_000 * DAY, "Ana\n", "load\u{202e} test", 1)).unwrap();
        assert_eq!(check(&body, 20_000 * DAY), Ok(()));
        assert_eq!(
            check(&body, 20_000 * DAY - 1).unwrap_err(),
            "Kept: Shop~Child is kept until 2024-10-04T00:00:00.000Z. Ana gave the reason: load  test. To release it, press Release \
             in the dashboard, or delete ebb/kept/cdkd/Shop/us-east-1.json from the state bucket"
        );
    }

    #[test]
    fn an_object_that_cannot_be_read_keeps_the_stack() {
        for body in [&b""[..], b"{}", br#"{"version": 2, "until": 1, "who": "", "why": "", "at": 1}"#] {
            assert!(check(body, Millis::MAX).unwrap_err().contains("cannot be read"));
        }
    }
}
