//! An *objection* is an `ebb keep` or an `ebb save` from another account. It travels in the event that asks for teardowns, because
//! that is all a sender may do. It has no field `stack` or `confirm` of a teardown, so it can never be taken for one.

mod answer;
#[cfg(test)]
mod tests;

use std::time::Duration;

pub use answer::{KeepOfStack, Notice, ObjectionAnswer, Trouble};
use ebb_model::id::execution::is_run_id;
use ebb_model::request::input::{Input, require};
use ebb_model::{Instant, Refusal, Result, StackRef, Target, account_of_role};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::keeps::KeepRequest;
use super::query::Place;
use super::saving::RetainRequest;

pub(crate) const FIELD: &str = "objection";
/// The answer for so many stacks fits into an event.
pub const MAX_STACKS: usize = 40;
const EXAMPLE: &str = r#"{"objection": {"retain": {"stack": "Shop", "resources": ["Orders"]}}, "target": {"roleArn": "…"}}"#;

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ObjectionRequest {
    pub objection: Objection,
    pub region: Option<String>,
    pub bucket: Option<String>,
    pub prefix: Option<String>,
    pub target: Target,
    pub answer_id: Option<String>,
}

/// It has exactly one of the two. No other action of the lock-keeper can be named here.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Objection {
    pub keep: Option<KeepWish>,
    pub retain: Option<RetainWish>,
}

/// The other members are those of a [`KeepRequest`].
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct KeepWish {
    pub stacks: Vec<String>,
    #[serde(rename = "ms", with = "ebb_model::time::in_millis")]
    pub length: Duration,
    pub until: Option<Instant>,
    pub who: String,
    pub why: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RetainWish {
    pub stack: String,
    pub resources: Vec<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Sender {
    requested_by: String,
}

/// Whether the input of an execution is an event with the field, be it valid or not.
pub fn is_objection(input: &str) -> bool {
    serde_json::from_str::<Value>(input).is_ok_and(|input| input["request"].get(FIELD).is_some())
}

impl ObjectionRequest {
    /// Reads an event's `{requestedBy, request}`. The role has to be one of the sender's account, even for a trusted requester.
    pub fn parse(json: &str) -> Result<Self> {
        let mut input = Input::parse(json, EXAMPLE)?;
        let request: ObjectionRequest = Input::parse(input.take("request").unwrap_or_default(), EXAMPLE)?.rest()?;
        let Sender { requested_by } = input.rest()?;
        request.check()?;
        if request.account() != requested_by {
            return Err(Refusal::WrongAccount.because("an event may keep and save only stacks of the account that sends it"));
        }
        Ok(request)
    }

    /// Refuses an objection unless it has exactly one of `keep` and `retain`, valid names and terms, and at most 40 stacks.
    pub fn check(&self) -> Result<()> {
        let Objection { keep, retain } = &self.objection;
        require(keep.is_some() != retain.is_some(), FIELD, "must have either `keep` or `retain`")?;
        let form = "must be the time in UTC and 8 random hexadecimal digits, such as 20260815T093012123Z-1a2b3c4d";
        require(self.answer_id.as_deref().is_none_or(is_run_id), "answerId", form)?;
        if let Some(keep) = keep {
            require(
                keep.stacks.len() <= MAX_STACKS,
                "objection.keep.stacks",
                format_args!("must be a list of at most {MAX_STACKS}"),
            )?;
            KeepRequest::check_terms(keep.length, keep.until, &keep.who, &keep.why)?;
        }
        for stack in keep.iter().flat_map(|keep| &keep.stacks).chain(retain.iter().map(|retain| &retain.stack)) {
            self.place().check_stack(stack, self.region.as_deref())?;
        }
        Ok(())
    }

    /// Returns the account of the request's role.
    pub fn account(&self) -> &str {
        account_of_role(&self.target.role_arn)
    }

    pub fn place(&self) -> Place {
        Place { bucket: self.bucket.clone(), prefix: self.prefix.clone(), target: Some(self.target.clone()) }
    }

    /// Returns the lock-keeper's request that saves the data, or `None` if the objection is a keep.
    pub fn retain_request(&self) -> Option<RetainRequest> {
        let RetainWish { stack, resources } = self.objection.retain.clone()?;
        Some(RetainRequest { place: self.place(), stack, region: self.region.clone(), resources, dry_run: false })
    }
}

impl KeepWish {
    /// Returns the lock-keeper's request that keeps one stack on these terms.
    pub fn request(&self, stack: StackRef, place: &Place) -> KeepRequest {
        KeepRequest {
            place: place.clone(),
            stack,
            length: self.length,
            until: self.until,
            who: self.who.clone(),
            why: self.why.clone(),
        }
    }
}
