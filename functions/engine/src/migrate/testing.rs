//! Reads what the releases in `tests/released` wrote.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

pub fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// The files below `folder` of each release that has it, by `release/folder/…`.
pub fn released(folder: &str) -> BTreeMap<String, Vec<u8>> {
    let root = repository().join("tests/released");
    let mut paths: Vec<PathBuf> = fs::read_dir(&root).unwrap().map(|release| release.unwrap().path().join(folder)).collect();
    let mut files = BTreeMap::new();
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
        } else if let Ok(body) = fs::read(&path) {
            files.insert(path.strip_prefix(&root).unwrap().to_str().unwrap().to_owned(), body);
        }
    }
    assert!(!files.is_empty(), "no release has {folder}");
    files
}
