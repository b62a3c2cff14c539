//! Reads the objects that cdkd has left in a state bucket: a folder in `tests/states/buckets`.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::ACCOUNT;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../states/buckets");

/// The bodies by key, moved to [`ACCOUNT`].
pub struct RealBucket(pub BTreeMap<String, String>);

impl RealBucket {
    pub fn names() -> Vec<String> {
        entries(Path::new(FOLDER)).iter().map(|path| path.file_name().unwrap().to_string_lossy().into_owned()).collect()
    }

    pub fn read(name: &str) -> RealBucket {
        let root = Path::new(FOLDER).join(name);
        let mut objects = BTreeMap::new();
        let mut open = entries(&root);
        while let Some(path) = open.pop() {
            if path.is_dir() {
                open.extend(entries(&path));
            } else {
                let key = path.strip_prefix(&root).unwrap().to_string_lossy().into_owned();
                objects.insert(key, fs::read_to_string(&path).unwrap().replace("000000000000", ACCOUNT));
            }
        }
        RealBucket(objects)
    }

    pub fn state(&self, stack: &str) -> Value {
        serde_json::from_str(&self.0[&format!("cdkd/{stack}/us-east-1/state.json")]).unwrap()
    }
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect()
}
