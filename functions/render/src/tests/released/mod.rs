//! Stored data opens, whole: these tests read what the releases in `tests/released` wrote.

mod executions;
mod forms;
mod stored;

use serde_json::Value;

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
