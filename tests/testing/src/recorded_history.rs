//! Reads what the real cdkd has left after a history: the files in `tests/histories`.

use std::io;
use std::time::Duration;

use ebb_model::Instant;
use ebb_model::time::days;
use serde_json::Value;

use crate::{ACCOUNT, MemoryBucket};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../histories");
/// The folder with the recordings of today's cdkd. Those beside it are of 0.284.40.
pub(crate) const TODAY: &str = "0.390.2";

#[derive(Clone)]
pub struct RecordedVersion {
    pub key: String,
    pub at: Instant,
    /// `None` for a delete marker.
    pub body: Option<String>,
}

pub struct RecordedHistory {
    pub stack: String,
    /// In the order of writing.
    pub versions: Vec<RecordedVersion>,
    /// What existed then: the `type`, the `id` and the `key` of each resource.
    pub aws: Vec<Value>,
}

impl RecordedHistory {
    pub fn names() -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for file in std::fs::read_dir(FOLDER)? {
            names.extend(file?.file_name().to_string_lossy().strip_suffix(".jsonl").map(str::to_owned));
        }
        names.sort();
        Ok(names)
    }

    /// Reads the recording of cdkd 0.284.40.
    pub fn read(name: &str) -> io::Result<RecordedHistory> {
        RecordedHistory::in_folder(".", name)
    }

    pub fn of_today(name: &str) -> RecordedHistory {
        RecordedHistory::in_folder(TODAY, name).unwrap()
    }

    /// The recording of the older cdkd, and that of today's.
    pub fn in_both_forms(name: &str) -> [RecordedHistory; 2] {
        [RecordedHistory::read(name).unwrap(), RecordedHistory::of_today(name)]
    }

    /// The history is moved to [`ACCOUNT`], and gets whole seconds as in S3.
    fn in_folder(folder: &str, name: &str) -> io::Result<RecordedHistory> {
        let versions = versions_in(&format!("{folder}/{name}.jsonl"))?;
        let stack = name.split('-').map(|word| word[..1].to_uppercase() + &word[1..]).collect();
        Ok(RecordedHistory { stack, versions, aws: serde_json::from_str(&text_of(&format!("{folder}/{name}.aws.json"))?)? })
    }

    /// The files of events and their index, by key, with each of the `names` replaced by its other one.
    fn events_with(&self, names: &[(&str, &str)]) -> Vec<(String, String)> {
        let renamed = |text: &str| names.iter().fold(text.to_owned(), |text, (old, new)| text.replace(old, new));
        let files = self.versions.iter().filter(|version| version.key.contains("/deployments/"));
        files.filter_map(|file| Some((renamed(&file.key), renamed(file.body.as_ref()?)))).collect()
    }

    /// The lives before and after its `cdkd destroy`. The first is moved ten days back, so that Ebb can tear it down instead.
    pub fn around_destroy(self) -> [RecordedHistory; 2] {
        const EARLIER: Duration = days(10);
        let files: Vec<usize> = (0..self.versions.len()).filter(|n| self.versions[*n].key.ends_with(".jsonl")).collect();
        let day = |at: Instant| ebb_model::text::iso(at)[..10].to_owned();
        let mut first = self.versions[..=files[0]].to_vec();
        for version in &mut first {
            let (recorded, earlier) = (day(version.at), day(version.at - EARLIER));
            version.key = version.key.replace(&recorded.replace('-', ""), &earlier.replace('-', ""));
            version.body = version.body.as_ref().map(|body| body.replace(&recorded, &earlier));
            version.at -= EARLIER;
        }
        let second = self.versions[files[1] + 1..].to_vec();
        [first, second].map(|versions| RecordedHistory { stack: self.stack.clone(), versions, aws: self.aws.clone() })
    }

    pub fn write_to(&self, bucket: &MemoryBucket) {
        for version in &self.versions {
            bucket.raw_version(&version.key, version.body.as_deref(), version.at);
        }
    }

    pub fn ended_at(&self) -> Instant {
        self.versions.iter().map(|version| version.at).max().unwrap_or_default()
    }
}

/// The events of two deployments of `stack`, by key. The second has replaced `Orders`: it was `orders-v1`, and is `orders-v2`.
pub fn events_of_replacement(stack: &str, resource_type: &str) -> Vec<(String, String)> {
    RecordedHistory::read("log-group-replaced").unwrap().events_with(&[
        ("/cdkd/LogGroupReplaced-Logs6819BB44", "orders-v1"),
        ("loggroupreplaced-logs6819bb44-v2", "orders-v2"),
        ("Logs6819BB44", "Orders"),
        ("LogGroupReplaced", stack),
        ("AWS::Logs::LogGroup", resource_type),
        // Before the time of the tests.
        ("2026-", "2024-"),
        ("20261229T", "20241229T"),
    ])
}

/// The events and the journal of the failed push of `name-taken`, by key. They are moved to another stack and to the day of `at`,
/// and have only the table.
pub fn push_at_taken_name(stack: &ebb_model::StackKey, logical_id: &str, name: &str, at: Instant) -> Vec<(String, String)> {
    let [_, push] = RecordedHistory::read("name-taken").unwrap().around_destroy();
    let last = |end: &str| push.versions.iter().rfind(|version| version.key.ends_with(end)).cloned().unwrap();
    let (events, journal) = (last(".jsonl"), last("/rollback-journal.json"));
    let lines: Vec<Value> = events.body.unwrap().lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let failed = &lines.iter().find(|line| line["eventType"] == "RESOURCE_FAILED").unwrap()["logicalId"];
    let own = lines.iter().filter(|line| line["logicalId"].is_null() || line["logicalId"] == *failed).map(Value::to_string);
    let table = push.aws.iter().find(|one| one["type"] == "AWS::DynamoDB::Table").unwrap();
    let [recorded, day] = [events.at, at].map(|at| ebb_model::text::iso(at)[..10].to_owned());
    let moved = |text: &str| {
        let renamed = text.replace(table["id"].as_str().unwrap(), name).replace(failed.as_str().unwrap(), logical_id);
        let dated = renamed.replace(&recorded, &day).replace(&recorded.replace('-', ""), &day.replace('-', ""));
        dated.replace("cdkd/NameTaken", &format!("{}/NameTaken", stack.prefix)).replace("NameTaken", &stack.stack)
    };
    let files = [(events.key, Vec::from_iter(own).join("\n") + "\n"), (journal.key, journal.body.unwrap())];
    files.iter().map(|(key, body)| (moved(key), moved(body))).collect()
}

/// The journal after a rollback that has left nothing in AWS.
pub fn journal_without_resources(stack: &str) -> String {
    let versions = RecordedHistory::read("rolled-back").unwrap().versions;
    let journal = versions.into_iter().find(|version| version.key.ends_with("/rollback-journal.json"));
    journal.and_then(|journal| journal.body).unwrap().replace("RolledBack", stack)
}

/// `file` is relative to the folder of the histories.
pub(crate) fn versions_in(file: &str) -> io::Result<Vec<RecordedVersion>> {
    let mut versions = Vec::new();
    for line in text_of(file)?.lines() {
        let line: Value = serde_json::from_str(line)?;
        versions.push(RecordedVersion {
            key: line["key"].as_str().unwrap_or_default().to_owned(),
            at: Instant::from_secs(line["at"].as_u64().unwrap_or_default() / 1000),
            body: line["body"].as_str().map(str::to_owned),
        });
    }
    Ok(versions)
}

fn text_of(file: &str) -> io::Result<String> {
    Ok(std::fs::read_to_string(format!("{FOLDER}/{file}"))?.replace("000000000000", ACCOUNT))
}
