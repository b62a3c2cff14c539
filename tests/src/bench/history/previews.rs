//! The files of living and dead copies of the reference preview (`tests/reference`). Lists and marks have hashes of names, so a
//! renamed copy of them would be wrong. The real planner tears each preview down instead, in a bucket of its own.

use std::collections::BTreeMap;

use bytes::Bytes;
use ebb_model::Instant;
use ebb_model::time::days;
use ebb_runtime::Failure;
use serde::Deserialize;
use serde_json::json;

use super::super::lock::{RequestCounter, failure};
use super::super::scale::App;

const FIRST_PUSH: &str = include_str!("../../../reference/0.390.2/first.jsonl");
const PLATFORM: &str = include_str!("../../../reference/0.390.2/platform.jsonl");
/// In the order of their teardowns.
pub(super) const STACKS: [&str; 3] = ["Web", "Api", "Data"];
/// The teardowns are spread over so many days, which is less than the age for which the guide's `tidy` waits.
pub(super) const DAYS: u64 = 10;

pub(super) type Files = BTreeMap<String, Bytes>;

#[derive(Deserialize)]
struct Recorded {
    key: String,
    at: Instant,
    body: Option<String>,
}

pub(super) struct Reference {
    preview: Vec<(String, String)>,
    pub(super) platform: Files,
    /// The IDs that AWS has chosen for the preview.
    ids: Vec<String>,
    pub(super) pushed_at: Instant,
}

impl Reference {
    pub(super) fn read() -> Result<Reference, Failure> {
        let mut reference = Reference { preview: Vec::new(), platform: Files::new(), ids: Vec::new(), pushed_at: Instant::EPOCH };
        for line in PLATFORM.lines().chain(FIRST_PUSH.lines()) {
            let Recorded { key, at, body } = serde_json::from_str(line).map_err(|error| failure(&error.to_string()))?;
            let Some(body) = body.map(|body| body.replace("000000000000", ebb_testing::ACCOUNT)) else { continue };
            reference.pushed_at = at;
            if key.starts_with("cdkd/Platform/") {
                reference.platform.insert(key, body.into());
            } else if key.starts_with("cdkd/Preview-") {
                reference.ids.extend(chosen_ids(&body));
                reference.preview.push((key, body));
            }
        }
        Ok(reference)
    }

    /// What cdkd writes for `Preview-{number}`.
    pub(super) fn living(&self, number: usize) -> Files {
        let name = format!("review-{number}");
        let mut files = Files::new();
        for (key, body) in &self.preview {
            let mut body = body.replace("review-42", &name);
            for id in &self.ids {
                body = body.replace(id, &format!("{}{number:05}", &id[..id.len() - 5]));
            }
            files.insert(key.replace("review-42", &name), body.into());
        }
        files
    }

    /// What the teardowns of its stacks leave in the bucket, without their records and reports, which no other run reads.
    pub(super) async fn dead(&self, number: usize) -> Result<Files, Failure> {
        let app = App::starting_at(self.pushed_at + days(1 + number as u64 % DAYS), &[], RequestCounter::default())?;
        put(&app, &self.living(number));
        put(&app, &self.platform);
        for stack in STACKS.map(|stack| format!("Preview-{number}-{stack}")) {
            app.tear_down(&json!({"stack": stack, "region": "us-east-1", "confirm": stack})).await?;
        }
        let mut files = app.bucket.memory.snapshot();
        files.retain(|key, _| !self.platform.contains_key(key) && !key.starts_with("ebb/runs/"));
        Ok(files)
    }
}

pub(super) fn put(app: &App, files: &Files) {
    for (key, body) in files {
        app.bucket.memory.raw_put(key, body.clone());
    }
}

fn chosen_ids(state: &str) -> Vec<String> {
    let state: serde_json::Value = serde_json::from_str(state).unwrap_or_default();
    let mut ids = Vec::new();
    for row in state["resources"].as_object().into_iter().flat_map(|rows| rows.values()) {
        if row["resourceType"] == "AWS::KMS::Key" || row["resourceType"] == "AWS::Cognito::UserPool" {
            ids.extend(row["physicalId"].as_str());
        }
        ids.extend(["TableId", "RoleId"].iter().filter_map(|name| row["attributes"][name].as_str()));
    }
    ids.into_iter().map(str::to_owned).collect()
}
