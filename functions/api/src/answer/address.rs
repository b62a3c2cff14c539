//! Where an answer goes. Only the fields of the address are read, so a request that is invalid elsewhere gets its answer, too.

use ebb_engine::Guardrails;
use ebb_model::id::execution::is_run_id;
use ebb_model::id::names::is_bucket_name;
use ebb_model::request::check_target;
use ebb_model::{Request, Target, account_of_role, is_region};
use serde_json::Value;

/// An object in a state bucket of the account that sent an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AnswerAddress {
    /// The sender, as EventBridge names it. The role and the bucket must belong to it.
    pub account: String,
    pub target: Target,
    /// `None` for cdkd's default bucket.
    pub bucket: Option<String>,
    /// The stack's region, which is in the name of cdkd's legacy default bucket.
    pub region: Option<String>,
    pub key: String,
}

impl AnswerAddress {
    /// The address in an execution's input. `None` unless an event asks for an answer through an allowed role of its own account.
    pub fn from_input(input: &str, guardrails: &Guardrails) -> Option<AnswerAddress> {
        let input: Value = serde_json::from_str(input).ok()?;
        let account = input["requestedBy"].as_str()?;
        let Request { answer_id, target, bucket, region, .. } = Request::from_json(&input["request"]);
        let (id, target) = (answer_id.filter(|id| is_run_id(id))?, target?);
        check_target("", &target).and_then(|()| guardrails.check_target(Some(&target))).ok()?;
        (account_of_role(&target.role_arn) == account).then(|| AnswerAddress {
            account: account.to_owned(),
            target,
            bucket: bucket.filter(|name| is_bucket_name(name)),
            region: region.filter(|name| is_region(name)),
            key: super::key(&id),
        })
    }
}
