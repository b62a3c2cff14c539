//! A platform and two previews as the real cdkd wrote them, with the real functions and state machines, for the snapshots of the
//! screens. AWS deletes everything at once.
//!
//! For tests of whole commands, a [`Preview`] has three stacks with their pushes, and [`InstalledEbb`] serves it.

#![allow(clippy::unwrap_used, clippy::panic, reason = "it is a part of tests")]

mod installed;
mod obstacle;
mod preview;

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ebb_api::query::Installation;
use ebb_model::time::days;
use ebb_model::{Clock, Instant, Result};
use ebb_runtime::machines::{ListedExecution, Machine, Machines};
use ebb_runtime::settings::Settings;
use ebb_testing::{ACCOUNT, MemoryBucket, RecordedHistory, VirtualClock};
pub use installed::InstalledEbb;
pub use obstacle::Obstacle;
pub use preview::{API, DATA, Deployment, LockHolder, Preview, STACKS, Ties, WEB};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::bench::accounts::app::App;
use crate::bench::accounts::organization::Organization;
use crate::sim::machine::Fault;

/// Thu, 31 Dec 2026 at 00:00 UTC, four days after the deployments.
const START: Instant = Instant::from_millis(1_798_675_200_000);
const TEAM_STACKS: [&str; 7] =
    ["Platform", "Preview-1-Web", "Preview-1-Api", "Preview-1-Data", "Preview-7-Web", "Preview-7-Api", "Preview-7-Data"];
/// By logical ID. cdkd 0.284.40 records no paths. Each of these has the hash with which CDK has ended that ID.
const PATHS: &str = include_str!("construct-paths.json");

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Paths {
    Recorded,
    Missing,
}

/// It needs a runtime whose time is paused.
pub struct Team {
    app: Arc<App>,
    bucket: MemoryBucket,
    clock: Arc<VirtualClock>,
}

impl Team {
    pub fn deployed(paths: Paths) -> Team {
        let clock = Arc::new(VirtualClock::starting_at(START));
        let bucket = MemoryBucket::versioned(&format!("cdkd-state-{ACCOUNT}"), clock.clone());
        for stack in TEAM_STACKS {
            bucket.raw_put(&format!("cdkd/{stack}/us-east-1/state.json"), state(stack, paths).to_string());
        }
        let app = App::new(Organization::at_home(bucket.clone(), clock.clone())).unwrap();
        Team { app, bucket, clock }
    }

    /// Adds a preview with one of the recorded histories, and returns when that has ended.
    pub async fn play(&self, history: &str, stack: &str) {
        let mut history = RecordedHistory::read(history).unwrap();
        for version in &mut history.versions {
            for text in version.body.iter_mut().chain([&mut version.key]) {
                *text = text.replace(&history.stack, stack);
            }
        }
        history.write_to(&self.bucket);
        self.clock.sleep(history.ended_at() - self.now()).await;
    }

    /// The mail of a sweep that starts at 04:00 UTC, so many days after today.
    pub async fn mail_after(&self, nights: u64, request: Value) -> String {
        self.clock.sleep(self.now().start_of(days(1)) + days(nights) + Duration::from_hours(4) - self.now()).await;
        self.sweep(request).await;
        self.clock.sleep(Duration::from_secs(3600)).await;
        self.app.mails().pop().unwrap()
    }

    pub fn now(&self) -> Instant {
        self.clock.now()
    }

    /// The output or the Cause of a teardown, with `execution`.
    pub async fn run(&self, request: Value) -> Value {
        self.execute("teardown", request).await
    }

    /// The same for a sweep.
    pub async fn sweep(&self, request: Value) -> Value {
        self.execute("sweep", request).await
    }

    async fn execute(&self, machine: &str, request: Value) -> Value {
        let (execution, ended) = self.app.start(machine, None, request);
        let mut output: Value = match ended.await.unwrap() {
            Ok(output) => output,
            Err(Fault::Error { cause, .. }) => serde_json::from_str(&cause).unwrap(),
            Err(broken) => panic!("{broken:?}"),
        };
        output["execution"] = execution.into();
        output
    }

    /// The mails of a sweep with a notice of a day, during which someone keeps a stack.
    pub async fn night(&self, request: Value, kept: &str) -> Vec<String> {
        let keep = async {
            self.clock.sleep(Duration::from_secs(3600)).await;
            let keep = json!({"until": "2027-01-05", "who": "jo", "why": "demo"});
            self.bucket.raw_put(&format!("ebb/kept/cdkd/{kept}/us-east-1.json"), keep.to_string());
        };
        futures::future::join(self.app.sweep(json!({"noticeHours": 24, "request": request})), keep).await;
        self.app.mails()
    }

    /// What the installation answers the command.
    pub async fn ask<T: DeserializeOwned>(&self, question: Value) -> T {
        let settings = settings("ebb-query");
        let deps = ebb_service::overview::OverviewDeps::new(
            self.app.services(),
            self.app.guardrails.clone(),
            Arc::new(NothingRuns),
            settings,
        );
        let reply =
            Box::pin(ebb_dashboard::query::handle(ebb_api::protocol::signed(question), &Installation::default(), &deps)).await;
        serde_json::from_value(reply["answer"].clone()).unwrap_or_else(|error| panic!("{error}: {reply}"))
    }
}

/// For a function of the console.
fn settings(function: &str) -> Settings {
    let machine = |name: &str| format!("arn:aws:states:us-east-1:{ACCOUNT}:stateMachine:ebb-{name}");
    Settings {
        operates: function == "ebb-operator",
        endpoint: format!("arn:aws:lambda:us-east-1:{ACCOUNT}:function:{function}"),
        account: ACCOUNT.to_owned(),
        teardown_machine: machine("teardown"),
        sweep_machine: machine("sweep"),
        lock_keeper: "ebb-lock-keeper".to_owned(),
    }
}

fn state(stack: &str, paths: Paths) -> Value {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("states/words/team/{stack}.json"));
    let text = std::fs::read_to_string(file).unwrap().replace("000000000000", ACCOUNT);
    let mut state: Value = serde_json::from_str(&text).unwrap();
    if paths == Paths::Recorded {
        let known: Value = serde_json::from_str(PATHS).unwrap();
        for (id, row) in state["resources"].as_object_mut().unwrap() {
            if let Some(path) = known[id].as_str() {
                row["constructPath"] = format!("{stack}/{path}").into();
            }
        }
    }
    state
}

/// Step Functions between two runs.
struct NothingRuns;

#[async_trait]
impl Machines for NothingRuns {
    async fn list(&self, _: Machine, _: bool, _: i32) -> Result<Vec<ListedExecution>> {
        Ok(Vec::new())
    }

    async fn start_teardown(&self, name: &str, _: &ebb_model::Request) -> Result<String> {
        panic!("a question has started {name}")
    }

    async fn start_notification(&self, name: &str, _: &Value) -> Result<()> {
        panic!("a question has sent the mail {name}")
    }

    async fn stop(&self, execution: &str) -> Result<()> {
        panic!("a question has stopped {execution}")
    }

    async fn call_lock_keeper(&self, payload: &Value) -> Result<Value> {
        panic!("a question has sent {payload} to the lock-keeper")
    }
}
