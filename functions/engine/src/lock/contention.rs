//! The message about a lock that another holder has, with an input for force-unlock that can be copied.

use std::time::Duration;

use ebb_model::cause::refusal::Locked;
use ebb_model::message::{Part, verbatim};
use ebb_model::time::{rounded_up, words};
use ebb_model::{ErrorDetail, Instant, Refusal, Run, RunError, StackKey, Target, text};
use serde::Serialize;

use super::body::LOCKED;
use super::{CLOSED, LockInfo};

/// A longer `owner` is cut in the message, so that the input for force-unlock fits.
const MAX_OWNER: usize = 256;

/// Why a run could not take a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ContentionReason {
    Held,
    /// Its lease has ended, but its holder still works.
    StillWorking,
    /// It is JSON, but not an object, so its holder and its end are unknown.
    NotAnObject,
    /// The answer had no ETag, so it cannot be deleted with a condition.
    NoEtag,
    /// Another process changed or deleted it while Ebb took it over.
    Raced,
    /// It appeared and disappeared several times in a row.
    KeepsChanging,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Contention {
    pub reason: ContentionReason,
    pub info: Option<LockInfo>,
}

impl Contention {
    /// Returns the refusal's code: the lock is closing, a teardown of Ebb holds it, or something else does.
    pub(crate) fn refusal(&self) -> Refusal {
        match &self.info {
            Some(info) if self.reason == ContentionReason::Held && info.operation == CLOSED => Refusal::LockClosing,
            Some(info) if info.is_held_by_ebb() => Refusal::LockedByTeardown,
            _ => Refusal::LockedByOther,
        }
    }

    /// The warning of a dry run that has found the lock of `key`.
    pub fn warning(&self, run: &Run, key: &StackKey) -> String {
        match &self.info {
            Some(info) if key.stack == run.stack => info.warning_of_holder(),
            Some(info) => format!("{}. It is the lock of {}", info.warning_of_holder(), text::brief(&key.stack, 255)),
            None => {
                format!("{LOCKED} {}, which is no lock of cdkd or Ebb. Read it, and remove it", text::brief(&key.lock(), 300))
            }
        }
    }

    /// The error of a run that does not get the lock of `key`.
    pub fn error(&self, run: &Run, key: &StackKey, now: Instant) -> RunError {
        let holder = self.info.as_ref().and_then(|info| info.owner.rsplit_once('/'));
        let own_machine = run.owner.rsplit_once('/').map(|(machine, _)| machine);
        let teardown = holder.filter(|(machine, _)| Some(*machine) == own_machine).map(|(_, name)| text::brief(name, 80));
        let detail = ErrorDetail::Locked(Box::new(Locked { stack: text::brief(&key.stack, 255), teardown }));
        RunError { detail, ..self.refusal().because(self.message(&ForceUnlockInput::new(run, key), now)) }
    }

    /// The message: holder, operation, expiry, and how to remove the lock if its holder does not run any more.
    pub(crate) fn message(&self, unlock: &ForceUnlockInput, now: Instant) -> String {
        let mut message = format!("the lock of {} in {} ", text::ascii(&unlock.stack), text::ascii(&unlock.region));
        match (&self.info, self.reason) {
            (_, ContentionReason::NotAnObject) => message += "is not one that cdkd or Ebb writes, and cannot be taken over",
            (None, _) => message += "was taken and released by others at the same time",
            (Some(info), _) => {
                message += "is held";
                if info.named {
                    message += &format!(" by {}", verbatim(&text::cut(&info.owner, MAX_OWNER)));
                }
                if !info.operation.is_empty() {
                    message += &format!(" (operation: {})", verbatim(&text::cut(&info.operation, 64)));
                }
                if let Some(end) = info.expires_at.filter(|end| *end > now) {
                    let minutes = rounded_up(end - now, Duration::from_mins(1));
                    message += &format!(", until {} ({minutes} min left)", words::in_utc(end));
                }
            }
        }
        // The keeper can update the state only while the lock exists.
        if self.refusal() == Refusal::LockClosing {
            return message
                + "; that teardown was stopped, and Ebb still updates the state. Do not remove the lock: Ebb does it within minutes. \
                   Then start again";
        }
        message += match self.reason {
            ContentionReason::Held | ContentionReason::NotAnObject | ContentionReason::KeepsChanging => "",
            ContentionReason::StillWorking => {
                "; its lease has expired, but its holder still waits for a resource or has just written the state"
            }
            ContentionReason::NoEtag => "; the bucket's answer had no ETag, so Ebb cannot take the lock over",
            ContentionReason::Raced => "; another process took it over first",
        };
        if self.info.as_ref().is_some_and(|info| info.named) && self.reason == ContentionReason::Held {
            message += "; its holder is probably still running";
        }
        if let Some(input) = unlock.to_json() {
            let mut offer = Part::IfHolderIsDead(&format!("invoke the lock-keeper with {input}")).to_string();
            if message.len() + offer.len() > text::MAX_TEXT {
                offer = Part::IfHolderIsDead("remove the lock with events/force-unlock.json").to_string();
            }
            message += &offer;
        }
        message
    }
}

/// An input for the lock-keeper that removes exactly this lock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct ForceUnlockInput {
    action: &'static str,
    pub stack: String,
    pub region: String,
    pub bucket: String,
    /// The prefix. It is also given when it is cdkd's default, because the installation can have another default.
    pub prefix: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    target: Option<Target>,
}

impl ForceUnlockInput {
    pub(crate) fn new(run: &Run, key: &StackKey) -> Self {
        let (StackKey { prefix, stack, region }, target) = (key.clone(), run.target.as_ref().map(Target::without_external_id));
        ForceUnlockInput { action: "force-unlock", stack, region, bucket: run.bucket.clone(), prefix, target }
    }

    /// The JSON to copy. `None` when a name in it must be sanitised, because the input would then be wrong or hostile.
    pub(crate) fn to_json(&self) -> Option<String> {
        let clean = |text: &str| text.is_empty() || text::ascii(text) == text;
        let is_clean = [&self.stack, &self.region, &self.bucket, &self.prefix].iter().all(|text| clean(text));
        if is_clean { serde_json::to_string(self).ok() } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::super::LockBody;
    use super::super::testing::{T, info, me, run};
    use super::*;

    fn held(json: &str) -> Contention {
        Contention { reason: ContentionReason::Held, info: Some(info(json)) }
    }

    fn unlock(stack: &str, prefix: &str) -> ForceUnlockInput {
        ForceUnlockInput::new(&run(), &StackKey::new(prefix, stack, "us-west-2"))
    }

    #[test]
    fn the_message_names_the_holder_and_how_to_remove_the_lock() {
        let lock = held(r#"{"owner":"jo\u001b@host:1","timestamp":1,"expiresAt":1765000090000,"operation":"deploy"}"#);
        assert_eq!(
            lock.message(&unlock("OrdersApi", "cdkd"), T),
            "the lock of OrdersApi in us-west-2 is held by jo @host:1 (operation: deploy), until Sat, 6 Dec 2025 at 05:48 UTC \
             (2 min left); its holder is probably still running. If the holder is dead, invoke the lock-keeper with \
             {\"action\":\"force-unlock\",\"stack\":\"OrdersApi\",\"region\":\"us-west-2\",\"bucket\":\"cdkd-state-1\",\"prefix\":\"cdkd\"}"
        );
        assert!(lock.message(&unlock("OrdersApi", "team"), T).ends_with(r#","prefix":"team"}"#));
    }

    #[test]
    fn an_expired_lock_is_not_held_until_a_time_in_the_past() {
        let lock = Contention { reason: ContentionReason::StillWorking, ..held(r#"{"owner":"jo","timestamp":1,"expiresAt":2}"#) };
        let message = lock.message(&unlock("S", "cdkd"), T);
        assert!(message.starts_with("the lock of S in us-west-2 is held by jo; its lease has expired, but"), "{message}");
    }

    #[test]
    fn nobody_is_asked_to_remove_the_lock_of_a_stopped_teardown() {
        let message = held(&LockBody::closed(&me(), None, T).to_json()).message(&unlock("S", "cdkd"), T);
        assert!(message.contains("is held by ebb@1:r/m/n") && message.ends_with("Then start again"), "{message}");
        assert!(!message.contains("force-unlock") && !message.contains("still running"), "{message}");
    }

    #[test]
    fn only_a_holder_with_a_name_is_probably_still_running() {
        for json in ["{}", r#"{"owner":{"secret":1}}"#, r#"{"owner":null}"#, r#"{"owner":""}"#] {
            let message = held(json).message(&unlock("S", "cdkd"), T);
            assert!(!message.contains("running") && !message.contains("secret") && !message.contains("until"), "{message}");
            assert!(message.contains("force-unlock"), "{message}");
        }
        let message = Contention { reason: ContentionReason::NotAnObject, info: None }.message(&unlock("S", "cdkd"), T);
        assert!(message.contains("cannot be taken over") && message.contains("force-unlock"), "{message}");
    }

    #[test]
    fn the_message_has_no_input_if_a_name_is_hostile() {
        for stack in ["S\u{202e}x", "naïve", " S", "S\n"] {
            let message = held(r#"{"owner":"jo"}"#).message(&unlock(stack, "cdkd"), T);
            assert!(!message.contains("force-unlock") && !message.contains('\u{202e}'), "{message}");
        }
    }

    #[test]
    fn the_input_names_the_role_of_the_run_but_not_its_external_id() {
        let target = Target { role_arn: "arn:aws:iam::1:role/r".into(), external_id: Some("hunter2".into()) };
        let run = Run { target: Some(target), ..run() };
        let json = ForceUnlockInput::new(&run, &StackKey::new("", "S", "us-west-2")).to_json().unwrap();
        assert!(json.contains("role/r") && json.contains("external id") && !json.contains("hunter2"), "{json}");
        assert!(json.contains(r#""prefix":"""#), "{json}");
    }

    #[test]
    fn an_input_that_does_not_fit_into_the_message_is_left_out() {
        let target = Target { role_arn: format!("arn:aws:iam::210987654321:role/{}", "r".repeat(600)), external_id: None };
        let run = Run { target: Some(target), ..run() };
        let unlock = ForceUnlockInput::new(&run, &StackKey::new("cdkd", &"S".repeat(128), "us-west-2"));
        let lock = held(&format!(r#"{{"owner":"{}"}}"#, "x".repeat(5000)));
        let message = ebb_model::RunResult::LockHeld.because(lock.message(&unlock, T)).message;
        assert!(message.ends_with("remove the lock with events/force-unlock.json") && !message.contains('{'), "{message}");
    }

    #[test]
    fn a_long_owner_is_cut_so_that_the_input_fits() {
        let lock = held(&format!(r#"{{"owner":"{}"}}"#, "x".repeat(5000)));
        let message = ebb_model::RunResult::LockHeld.because(lock.message(&unlock("S", "team"), T)).message;
        assert!(message.ends_with(r#""prefix":"team"}"#), "{message}");
    }
}
