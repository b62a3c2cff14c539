//! The stored index of the lists of leftovers under a prefix. It has the text of each list, and nothing that Ebb has derived from it.
//! So installations of different versions can share it.

use std::collections::BTreeMap;

use ebb_model::cdkd::state::size::MAX_BYTES;
use ebb_model::text::digest;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

pub(super) const VERSION: u64 = 1;
/// A function with the least memory reads half as much as the others. The lists that find no room are read one by one.
const MOST_BYTES: usize = MAX_BYTES / 2 - 1024;
/// The names of an entry's members, and its checksum.
const BYTES_AROUND_A_LIST: usize = 128;

#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct StoredLists<'a> {
    index_version: u64,
    /// By their keys.
    #[serde(borrow)]
    lists: BTreeMap<String, IndexedList<'a>>,
    #[serde(skip)]
    bytes: usize,
}

#[derive(Serialize, Deserialize)]
struct IndexedList<'a> {
    etag: String,
    /// A list protects data, so a copy that is damaged but still JSON must not count.
    checksum: String,
    #[serde(borrow)]
    list: &'a RawValue,
}

impl<'a> StoredLists<'a> {
    pub(super) fn new() -> Self {
        StoredLists { index_version: VERSION, ..StoredLists::default() }
    }

    /// Parses an index. A damaged one is empty.
    pub(super) fn parse(body: &'a [u8]) -> Self {
        serde_json::from_slice(body).unwrap_or_default()
    }

    /// The text of the list, if the index has it with the ETag that a listing has just shown.
    pub(super) fn text(&self, key: &str, etag: &str) -> Option<&'a str> {
        let entry = self.lists.get(key).filter(|entry| entry.etag == etag)?;
        (entry.checksum == checksum(etag, entry.list)).then_some(entry.list.get())
    }

    /// Adds a list unless there is no room or it is not JSON. Returns whether it has the list now.
    pub(super) fn add(&mut self, key: &str, etag: &str, text: &'a [u8]) -> bool {
        let bytes = self.bytes + key.len() + etag.len() + text.len() + BYTES_AROUND_A_LIST;
        if bytes > MOST_BYTES {
            return false;
        }
        let Ok(list) = serde_json::from_slice(text) else { return false };
        self.lists.insert(key.to_owned(), IndexedList { etag: etag.to_owned(), checksum: checksum(etag, list), list });
        self.bytes = bytes;
        true
    }
}

fn checksum(etag: &str, list: &RawValue) -> String {
    digest([etag, list.get()].concat().as_bytes())
}
