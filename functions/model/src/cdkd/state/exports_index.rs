//! cdkd's exports index, which lists the exports of all stacks in a region.

use indexmap::IndexMap;
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};

use crate::json::indent;
use crate::{Instant, StackKey, text};

const INDEX_VERSION: f64 = 1.0;

/// Members with the JSON text of their values, so that numbers keep all digits.
type Members = IndexMap<String, Box<RawValue>>;

/// The index without the stack's entries; `None` if it has none. An error says why Ebb must not change the index.
pub fn without_stack(body: &[u8], key: &StackKey, now: Instant) -> Result<Option<Vec<u8>>, String> {
    // The text of a syntax error contains a position, never a value.
    let mut index: Members = serde_json::from_slice(body)
        .map_err(|error| if error.is_data() { "it is not an object".to_owned() } else { format!("it is not JSON ({error})") })?;
    let version = index.get("indexVersion").and_then(|raw| serde_json::from_str::<Value>(raw.get()).ok());
    match version.as_ref().map(|version| version.as_f64().ok_or(version)) {
        Some(Ok(version)) if version <= INDEX_VERSION => {}
        Some(Ok(_)) => return Err("its indexVersion is newer than this version of Ebb supports".to_owned()),
        Some(Err(other)) => return Err(format!("its indexVersion is {}, not a number", text::kind(&other.to_string()))),
        None => return Err("it has no indexVersion".to_owned()),
    }
    let exports = index.get("exports").ok_or("it has no exports")?;
    let mut exports: Members = serde_json::from_str(exports.get()).map_err(|_| "its exports are not an object".to_owned())?;
    let before = exports.len();
    exports.retain(|_, entry| !is_of(entry, key));
    if exports.len() == before {
        return Ok(None);
    }
    let raw = |error: serde_json::Error| error.to_string();
    index.insert("exports".to_owned(), to_raw_value(&exports).map_err(raw)?);
    index.insert("lastModified".to_owned(), to_raw_value(&now).map_err(raw)?);
    indent::file(&index).map(Some)
}

/// Whether an entry belongs to the stack. An entry that is not an object never does.
fn is_of(entry: &RawValue, key: &StackKey) -> bool {
    let entry: Value = serde_json::from_str(entry.get()).unwrap_or_default();
    entry["producerStack"] == key.stack && entry["producerRegion"] == key.region
}
