//! Reads and changes the objects of marks. Teardowns of different stacks share no lock, so every change is conditional.

mod changes;
pub mod retained;

pub use changes::{end_after_deletes, end_for_leftovers, write, write_retained};
use ebb_engine::migrate;
use ebb_engine::stored::mark::{Holder, Mark};
use ebb_model::{Bucket, Clock, Result, RunResult, text};

use crate::bucket::if_unchanged::{ChangeError, Edit, Update};

/// Reads the entries of the mark `path`. A mark that Ebb cannot parse has one entry, which Ebb never removes.
pub async fn holders(bucket: &dyn Bucket, path: &str) -> Result<Vec<Holder>> {
    let Some(object) = bucket.get(path).await? else { return Ok(Vec::new()) };
    Ok(migrate::mark(path, &object.body).map_or_else(|why| vec![Holder::unread(why)], |mark| mark.holders))
}

/// Adds entries to the mark `path`. Repeating it changes nothing.
pub async fn add(bucket: &dyn Bucket, clock: &dyn Clock, path: &str, holders: &[Holder]) -> Result<()> {
    change(bucket, clock, path, |mark| holders.iter().for_each(|holder| mark.add(holder))).await
}

/// Changes a mark, and deletes it with its last entry. One that cannot be read stays as it is.
pub async fn change(bucket: &dyn Bucket, clock: &dyn Clock, path: &str, edit: impl Fn(&mut Mark)) -> Result<()> {
    match Update::new(bucket, clock, path).run(|body| (edited(path, body, &edit), ())).await {
        Ok(()) => Ok(()),
        // The whole plan is tried again.
        Err(ChangeError::Changed) => {
            Err(RunResult::Error.because(text::display(&format!("other teardowns keep changing {path}"))))
        }
        Err(ChangeError::Failed(error)) => Err(error.into()),
    }
}

/// Applies `edit` to the stored mark, and says whether to write, delete or leave its object.
fn edited(path: &str, body: Option<&[u8]>, edit: impl Fn(&mut Mark)) -> Edit {
    let Ok(old) = body.map_or(Ok(Mark::default()), |body| migrate::mark(path, body)) else { return Edit::Leave };
    let mut new = old.clone();
    edit(&mut new);
    if new == old {
        Edit::Leave
    } else if new.holders.is_empty() {
        Edit::Delete
    } else {
        Edit::Write(serde_json::json!(new.in_todays_version()).to_string().into())
    }
}
