//! Opens a mark. Version 1 has a single entry, and later versions have only added to version 2.

use ebb_model::{json, text};
use serde::Deserialize;

use crate::stored::mark::{Holder, HolderKind, MARK_VERSION, Mark, UnreadMark};

/// In version 1, only this text identifies an entry for `retainResources`.
const REQUESTED: &str = "retainResources named it";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Version1 {
    id: String,
    #[serde(rename = "type")]
    resource_type: String,
    physical_id: String,
    run_id: String,
    why: String,
}

/// Parses a mark of this or an earlier version, and fails for a newer or a malformed one. `path` is the key of the object.
pub fn mark(path: &str, body: &[u8]) -> Result<Mark, UnreadMark> {
    let holder = match json::member(body, "markVersion") {
        Some(2..=MARK_VERSION) => return serde_json::from_slice(body).map_err(|_| UnreadMark::Malformed),
        Some(version) if version > MARK_VERSION => return Err(UnreadMark::Newer),
        // Version 1 of a needed key is a sentence.
        None if path.ends_with(".txt") => Holder::lasting(&text::cut(&String::from_utf8_lossy(body), 400)),
        _ => {
            let old: Version1 = serde_json::from_slice(body).map_err(|_| UnreadMark::Malformed)?;
            let mut holder = Holder::lasting(&old.why);
            (holder.id, holder.run_id) = (old.id, old.run_id);
            (holder.resource_type, holder.physical_id) = (old.resource_type, old.physical_id);
            if old.why == REQUESTED {
                holder.kind = HolderKind::Request;
            }
            holder
        }
    };
    let mut mark = Mark::default();
    mark.holders.push(holder);
    Ok(mark)
}
