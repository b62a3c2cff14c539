//! Sweeps many accounts with the real state machines and functions, in virtual time, and compares what that takes with the limits
//! of AWS. No due stack reads from another: each is then a group of its own, which takes the most events.

pub(crate) mod app;
pub(crate) mod organization;

use std::error::Error;
use std::time::Duration;

use serde::Serialize;
use serde_json::{Value, json};

use self::app::App;
use self::organization::{Organization, Roles};
use crate::sim::invariants::{MOST_EVENTS, MOST_PAYLOAD};

/// The limits of a template's parameter, of a Cause, of a message of SNS and of a request to EventBridge.
const MOST_PARAMETER: usize = 4_096;
const MOST_CAUSE: usize = 32_768;
const MOST_MESSAGE: usize = 256 * 1024;
/// For how many of these stacks, with their long names and their owners, a notice must have room.
const LEAST_ROOM_OF_NOTICE: usize = 450;
/// The timeout of the functions.
const LONGEST_FUNCTION: Duration = Duration::from_mins(1);
/// By how much the requests for each account may grow with the number of accounts.
const MOST_GROWTH: f64 = 1.05;

#[derive(Clone, Debug, Serialize)]
pub struct Accounts {
    pub sweeps: Vec<Swept>,
    /// The requests for each of 200 accounts, divided by those for each of 20.
    pub growth_of_requests: f64,
}

/// One sweep with its teardowns and notifications. Sizes and times are the largest of their kind.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Swept {
    pub accounts: usize,
    pub result: String,
    pub stacks: usize,
    /// How many of them the notice names. It may have no room for all that are due, and the others wait for the next sweep.
    pub announced: usize,
    /// How many of their states are gone.
    pub deleted: usize,
    pub input_bytes: usize,
    pub history_events: u64,
    pub payload_bytes: usize,
    pub cause_bytes: usize,
    pub event_bytes: usize,
    pub mail_bytes: usize,
    #[serde(rename = "function_ms", with = "ebb_model::time::in_millis")]
    pub function_time: Duration,
    /// To S3, STS, Lambda, Step Functions, EventBridge and SNS.
    pub requests: usize,
}

/// Sweeps 20 and 200 accounts, and 200 whose roles refuse. Fails if a limit is passed.
pub fn measure() -> Result<Accounts, Box<dyn Error>> {
    let (few, many, refused) = (sweep(20, Roles::Work)?, sweep(200, Roles::Work)?, sweep(200, Roles::Refuse)?);
    let for_each = |swept: &Swept| swept.requests as f64 / swept.accounts as f64;
    let growth_of_requests = for_each(&many) / for_each(&few);
    if growth_of_requests > MOST_GROWTH {
        return Err(format!("the requests do not grow linearly: {few:?}, {many:?}").into());
    }
    Ok(Accounts { sweeps: vec![few, many, refused], growth_of_requests })
}

fn sweep(accounts: usize, roles: Roles) -> Result<Swept, Box<dyn Error>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build()?;
    runtime.block_on(async {
        let app = App::new(Organization::new(accounts, roles))?;
        let (stacks, request) = (app.organization.states(), request(&app.organization.ids()));
        let input_bytes = request.to_string().len();
        let measured = app.sweep(json!({"noticeHours": 24, "request": request})).await;
        let swept = Swept { accounts, stacks, deleted: stacks - app.organization.states(), input_bytes, ..measured };
        let due = stacks / 4;
        let named = swept.announced.clamp(due.min(LEAST_ROOM_OF_NOTICE), due);
        let expected = if roles == Roles::Work { ("Deleted", named) } else { ("AccessDenied", 0) };
        match ((swept.result.as_str(), swept.deleted) == expected, swept.passed_limit()) {
            (true, None) => Ok(swept),
            (true, Some(limit)) => Err(format!("the sweep passes the limit of {limit}: {swept:?}").into()),
            (false, _) => Err(format!("the sweep did not end with {expected:?}: {swept:?}").into()),
        }
    })
}

fn request(account_ids: &[&String]) -> Value {
    json!({
        "name": "sandboxes", "confirm": "sandboxes", "accountIds": account_ids, "externalId": "3f2c9a1e-7b44-4d0a-9c55-0e6f1d2b8a77",
        "select": {"tags": {"env": "preview"}, "lifetimeTag": "ttl", "exclude": ["*-demo", "*-live"]}, "totalLimit": 500,
    })
}

impl Swept {
    fn passed_limit(&self) -> Option<&'static str> {
        let limits = [
            ("a parameter", self.input_bytes <= MOST_PARAMETER),
            ("a history", self.history_events <= MOST_EVENTS),
            ("a payload", self.payload_bytes <= MOST_PAYLOAD),
            ("a Cause", self.cause_bytes <= MOST_CAUSE),
            ("an event", self.event_bytes <= MOST_MESSAGE),
            ("a mail", self.mail_bytes <= MOST_MESSAGE),
            ("a function's time", self.function_time <= LONGEST_FUNCTION),
        ];
        limits.into_iter().find_map(|(limit, holds)| (!holds).then_some(limit))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The whole benchmark takes too long for a test. The history grows by the same number of events for each two accounts.
    #[test]
    #[ignore = "make test-slow runs it"]
    fn the_history_has_room_for_two_hundred_accounts() {
        let [two, four] = [2, 4].map(|accounts| sweep(accounts, Roles::Work).unwrap());
        assert_eq!((two.announced, two.deleted, four.announced, four.deleted), (5, 5, 10, 10));
        let events = two.history_events + 99 * (four.history_events - two.history_events);
        assert!((15_000..21_000).contains(&events), "{events}");
    }

    #[test]
    #[ignore = "make test-slow runs it"]
    fn the_errors_of_two_hundred_accounts_fit_everywhere() {
        let swept = sweep(200, Roles::Refuse).unwrap();
        assert!(swept.mail_bytes > 200 * "123456789012".len() && swept.cause_bytes > 0, "{swept:?}");
    }
}
