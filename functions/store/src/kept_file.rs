//! Reads whether a person keeps a stack.

use ebb_core::kept::{is_meant_for, refuse_kept_by};
use ebb_core::keys::kept_folder;
use ebb_core::{Bucket, Clock, Result, StackKey};

use crate::keys_under;

/// Refuses a stack that a person keeps. If the object cannot be read, the error says so, and the stack is not deleted either.
pub async fn check_kept(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Result<()> {
    // A listing finds an object with a slip in its name, too. It is the only request for a stack that nobody keeps.
    check_kept_among(&keys_under(bucket, &kept_folder(&key.prefix)).await?, bucket, clock, key).await
}

/// The same with the keys of all objects in the [`kept_folder`].
pub async fn check_kept_among(objects: &[String], bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Result<()> {
    for name in objects {
        if is_meant_for(name, key)
            && let Some(object) = bucket.get(name).await?
        {
            refuse_kept_by(name, key, &object.body, clock.now())?;
        }
    }
    Ok(())
}
