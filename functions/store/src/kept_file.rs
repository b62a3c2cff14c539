//! Reads whether a person keeps a stack.

use ebb_core::kept::refuse_kept;
use ebb_core::{Bucket, Clock, Result, StackKey};

/// Refuses a stack that a person keeps. If the object cannot be read, the error says so, and the stack is not deleted either.
pub async fn check_kept(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Result<()> {
    bucket.get(&key.kept()).await?.map_or(Ok(()), |object| refuse_kept(key, &object.body, clock.now()))
}
