//! The calls of the command `ebb` and of the installer. Both sides say their protocol number.

use ebb_api::protocol;
use ebb_api::query::Reply;
use ebb_model::{Result, RunResult};
use serde_json::{Value, json};

/// Replies with what `answer` makes of the payload, unless the caller has another protocol.
pub(crate) async fn reply(mut payload: Value, answer: impl AsyncFnOnce(Value) -> Result<Value>) -> Value {
    match protocol::verify(&mut payload) {
        Ok(()) => protocol::signed(json!(answer(payload).await.map_or_else(Reply::Error, Reply::Answer))),
        // Every command reads an error in this form, which must therefore never change.
        Err(other) => json!({"error": {"runResult": RunResult::Refused, "message": other.message_about_command()}}),
    }
}
