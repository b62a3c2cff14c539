//! Released functions that read only the events in the index. A teardown reads all of [`crate::cdkd::history`].

use std::collections::BTreeMap;

use serde_json::Value;

use crate::base::json;
use crate::cdkd::history::{History, PastRun};
use crate::cdkd::state::{Row, StateDoc};

/// A resource that no state records.
#[derive(Clone, Debug, PartialEq)]
pub struct Dropped {
    pub stack: String,
    pub row: Row,
    pub why: &'static str,
}

/// The runs of the stack's present life that can have dropped a resource, the oldest first. One deployment that succeeded has not.
pub fn runs_that_may_drop(index: &[u8]) -> Vec<String> {
    let runs: Vec<Value> = json::member(index, "runs").unwrap_or_default();
    let life = runs.iter().take_while(|run| !(run["command"] == "destroy" && run["result"] == "SUCCEEDED"));
    let deployments: Vec<&Value> = life.filter(|run| run["command"] != "destroy").collect();
    if deployments.len() < 2 && deployments.iter().all(|run| run["result"] == "SUCCEEDED") {
        return Vec::new();
    }
    deployments.iter().rev().filter_map(|run| Some(run["runId"].as_str()?.to_owned())).collect()
}

/// The candidates that the streams of these runs name by their IDs. Only AWS can tell which of them exist.
pub fn dropped<'a>(streams: impl IntoIterator<Item = &'a [u8]>, states: &BTreeMap<&str, &StateDoc>) -> Vec<Dropped> {
    let runs: Vec<PastRun> = streams.into_iter().map(|stream| PastRun::parse("", 0, stream)).collect();
    let named = History::of(states, &runs, None).candidates().into_iter().filter(|seen| seen.row.physical_id.is_some());
    named.map(|seen| Dropped { why: seen.last_seen.why(), stack: seen.stack, row: seen.row }).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_the_runs_of_the_present_life_are_read_and_a_single_good_one_is_not() {
        let read = |runs: &[(&str, &str, &str)]| {
            let runs = runs.iter().map(|(id, command, result)| json!({"runId": id, "command": command, "result": result}));
            runs_that_may_drop(json!({"runs": Vec::from_iter(runs)}).to_string().as_bytes())
        };
        let (first, end) = (("1", "deploy", "FAILED"), ("2", "destroy", "SUCCEEDED"));
        assert!(read(&[("3", "deploy", "SUCCEEDED"), end, first]).is_empty());
        assert_eq!(
            read(&[("5", "deploy", "SUCCEEDED"), ("4", "destroy", "FAILED"), ("3", "deploy", "SUCCEEDED"), end, first]),
            ["3", "5"]
        );
        assert_eq!(read(&[first]), ["1"]);
        assert!(runs_that_may_drop(b"{").is_empty());
    }
}
