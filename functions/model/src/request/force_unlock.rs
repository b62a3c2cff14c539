//! The input of `force-unlock`, which an operator sends to the lock-keeper.

use serde::{Deserialize, Serialize};

use super::names::check_stack;
use crate::request::input::Input;
use crate::{Result, Target};

const EXAMPLE: &str = r#"{"action": "force-unlock", "stack": "OrdersApi", "region": "us-west-2"}"#;

/// Removes the lock of a stack, even if another holder has it.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ForceUnlockRequest {
    /// The stack's name, as cdkd shows it.
    pub stack: String,
    /// The stack's region. Default: every region in which the stack has state.
    pub region: Option<String>,
    /// The state bucket. Default: as for a teardown.
    pub bucket: Option<String>,
    /// The prefix of the stack's state in the bucket. Default: as for a teardown.
    pub prefix: Option<String>,
    /// The role that Ebb assumes, if the stack is in another account.
    pub target: Option<Target>,
}

impl ForceUnlockRequest {
    /// Reads the input of `force-unlock` strictly, and checks the names in it.
    pub fn parse(payload: &serde_json::Value) -> Result<Self> {
        let json = payload.to_string();
        let mut input = Input::parse(&json, EXAMPLE)?;
        input.take("action");
        let request: ForceUnlockRequest = input.rest()?;
        let ForceUnlockRequest { stack, region, bucket, prefix, target } = &request;
        check_stack(stack, region.as_deref(), bucket.as_deref(), prefix.as_deref(), target.as_ref())?;
        Ok(request)
    }
}
