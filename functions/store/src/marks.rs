//! Reads and changes the objects of marks. Teardowns of different stacks share no lock, so every change is conditional.

use ebb_core::base::text;
use ebb_core::record::mark::{Holder, Mark};
use ebb_core::{Bucket, Put, Result, RunResult, When};

/// How often a change begins again because another teardown was faster. After that, the whole plan is tried again.
const TRIES: usize = 8;

/// The entries of a mark. A mark that cannot be read has one entry, which Ebb never removes.
pub async fn holders(bucket: &dyn Bucket, path: &str) -> Result<Vec<Holder>> {
    let Some(object) = bucket.get(path).await? else { return Ok(Vec::new()) };
    Ok(Mark::parse(path, &object.body).map_or_else(|why| vec![Holder::unread(why)], |mark| mark.holders))
}

/// Adds entries. Repeating it changes nothing.
pub async fn add(bucket: &dyn Bucket, path: &str, holders: &[Holder]) -> Result<()> {
    change(bucket, path, |mark| holders.iter().for_each(|holder| mark.add(holder))).await
}

/// Changes a mark, and deletes it with its last entry. One that cannot be read stays as it is.
pub async fn change(bucket: &dyn Bucket, path: &str, edit: impl Fn(&mut Mark)) -> Result<()> {
    for _ in 0..TRIES {
        let (old, when) = match bucket.get(path).await? {
            None => (Mark::default(), When::Absent),
            Some(object) => match Mark::parse(path, &object.body) {
                Ok(mark) => (mark, When::Unchanged(object.etag)),
                Err(_) => return Ok(()),
            },
        };
        let mut new = old.clone();
        edit(&mut new);
        let written = match new.holders.is_empty() {
            _ if new == old => return Ok(()),
            true => bucket.delete(path, when).await,
            false => {
                bucket.put(path, Put::json(serde_json::json!(new.clone().in_todays_version()).to_string()), when).await.map(drop)
            }
        };
        match written {
            Err(error) if error.kind.is_race() => {}
            written => return Ok(written?),
        }
    }
    Err(RunResult::Error.because(text::display(&format!("other teardowns keep changing {path}"))))
}
