//! Stored data opens, whole: these tests read what the releases in `tests/released` wrote.

mod executions;
mod forms;
mod stored;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// The files below `folder` of each release that has it, by `release/folder/…`.
pub(crate) fn released(folder: &str) -> BTreeMap<String, Vec<u8>> {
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

fn parsed(body: &[u8]) -> Value {
    serde_json::from_slice(body).unwrap()
}

/// Every text, number, boolean and null, with the names and indexes that lead to it.
fn leaves(value: &Value) -> Vec<(Vec<String>, &Value)> {
    let children: Vec<(String, &Value)> = match value {
        Value::Object(members) => members.iter().map(|(name, member)| (name.clone(), member)).collect(),
        Value::Array(items) => items.iter().enumerate().map(|(n, item)| (n.to_string(), item)).collect(),
        leaf => return vec![(Vec::new(), leaf)],
    };
    let below = |(name, child): (String, _)| {
        leaves(child).into_iter().map(move |(path, leaf)| ([vec![name.clone()], path].concat(), leaf))
    };
    children.into_iter().flat_map(below).collect()
}

fn at<'a>(value: &'a Value, path: &[String]) -> Option<&'a Value> {
    path.iter().try_fold(value, |value, name| match value {
        Value::Array(items) => items.get(name.parse::<usize>().ok()?),
        other => other.get(name),
    })
}
