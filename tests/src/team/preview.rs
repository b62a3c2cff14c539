//! A preview of three stacks, and the pushes of its team. The real cdkd has written each state for one of the sample apps. Here the
//! stacks have the names of the reference preview, so that its recorded pushes fit all of them.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use ebb_model::time::days;
use ebb_model::{Clock, Instant};
pub use ebb_testing::reference::{API, DATA, Deployment, WEB};
use ebb_testing::{ACCOUNT, MemoryBucket, RecordedVersion, VirtualClock, reference};
use serde_json::Value;

/// In the order in which a push deploys them.
pub const STACKS: [&str; 3] = [DATA, API, WEB];
/// Each recorded run ends within this time.
const RUN: Duration = Duration::from_secs(3);

/// How the stacks need each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ties {
    /// `Data` has a table and a bucket, `Api` a function, and `Web` a table.
    None,
    /// `Api` imports the table and the bucket of `Data`. `Web` has only a network.
    Import,
    /// The reference preview: `Api` uses the key and the table of `Data`, and `Web`, which has a table, uses `Api`.
    Use,
    /// `Data` with its network and `Api` with its queue need each other. `Web` has a table.
    Cycle,
}

impl Ties {
    /// The files in `tests/states` for the [`STACKS`]. The reference preview has its own.
    fn samples(self) -> Option<[&'static str; 3]> {
        const TABLE: &str = "references/named-table/PnamedPlat";
        const STORES: &str = "real/multi-stack-deps/CdkdDataStack";
        match self {
            Ties::None => Some([STORES, "references/shared-handler/PhandlerPlat", TABLE]),
            Ties::Import => Some([STORES, "real/multi-stack-deps/CdkdAppStack", "real/multi-stack-deps/CdkdNetworkStack"]),
            Ties::Use => None,
            Ties::Cycle => Some(["team/cycle/Base", "team/cycle/App", TABLE]),
        }
    }
}

/// cdkd's part of the state bucket. It needs a runtime whose time is paused.
pub struct Preview {
    pub(super) bucket: MemoryBucket,
    pub(super) clock: Arc<VirtualClock>,
    /// By stack, the state after a deployment.
    states: BTreeMap<&'static str, Value>,
}

/// A deployment that has the lock of its stack.
pub struct LockHolder {
    pub stack: &'static str,
    started_at: Instant,
}

impl Preview {
    /// The preview four days after its first push.
    pub fn deployed(ties: Ties) -> Preview {
        /// Fri, 8 Jan 2027 at 08:00 UTC.
        const NOW: Instant = Instant::from_millis(1_799_395_200_000);
        let clock = Arc::new(VirtualClock::starting_at(NOW));
        let bucket = MemoryBucket::versioned(&format!("cdkd-state-{ACCOUNT}"), clock.clone());
        let pushed_at = NOW - days(4);
        let mut preview = Preview { bucket, clock, states: BTreeMap::new() };
        if let Some(samples) = ties.samples() {
            preview.states = STACKS.into_iter().zip(renamed_states(samples)).collect();
            for stack in STACKS {
                preview.write(stack, Deployment::Changes.files(stack, pushed_at, Duration::ZERO));
            }
        } else {
            reference::deploy(&preview.bucket, pushed_at);
            preview.states = STACKS.into_iter().map(|stack| (stack, preview.state(stack).unwrap())).collect();
        }
        preview
    }

    pub fn now(&self) -> Instant {
        self.clock.now()
    }

    pub async fn wait(&self, time: Duration) {
        self.clock.sleep(time).await;
    }

    /// Whether the state has all that a deployment makes.
    pub fn is_whole(&self, stack: &str) -> bool {
        self.state(stack).is_some_and(|state| state["resources"] == self.states[stack]["resources"])
    }

    pub fn exists(&self, stack: &str) -> bool {
        self.state(stack).is_some()
    }

    /// Runs `cdkd deploy` for one stack. If a teardown has deleted something of it, the run creates that again.
    pub async fn deploy(&self, stack: &str, deployment: Deployment) {
        let deployment = if self.is_whole(stack) { deployment } else { Deployment::Changes };
        let files = deployment.files(stack, self.now(), Duration::ZERO);
        self.wait(RUN).await;
        self.write(stack, files);
    }

    /// Starts a deployment that changes the stack, and that works until [`Preview::finish`].
    pub async fn begin(&self, stack: &'static str) -> LockHolder {
        let started_at = self.now();
        self.wait(RUN).await;
        self.write(stack, Deployment::Changes.files_at_start(stack, started_at));
        LockHolder { stack, started_at }
    }

    pub async fn finish(&self, LockHolder { stack, started_at }: LockHolder) {
        let files = Deployment::Changes.files(stack, started_at, self.now() - started_at);
        self.wait(RUN).await;
        self.write(stack, files);
    }

    /// Removes the lock of a deployment that was killed.
    pub fn release(&self, LockHolder { stack, .. }: LockHolder) {
        self.bucket.raw_delete(&format!("cdkd/{stack}/us-east-1/lock.json"));
    }

    /// The text of the object at an address that begins with `s3://`.
    pub fn object(&self, address: &str) -> Option<String> {
        let key = address.splitn(4, '/').last()?;
        Some(String::from_utf8_lossy(self.bucket.snapshot().get(key)?).into_owned())
    }

    fn state(&self, stack: &str) -> Option<Value> {
        let files = self.bucket.snapshot();
        let body = files.get(&format!("cdkd/{stack}/us-east-1/state.json"))?;
        Some(serde_json::from_slice(body).unwrap())
    }

    fn write(&self, stack: &str, files: Vec<RecordedVersion>) {
        for mut file in files {
            if file.key.ends_with("/state.json") {
                let recorded: Value = serde_json::from_str(&file.body.unwrap()).unwrap();
                let mut state = self.states[stack].clone();
                state["lastModified"] = recorded["lastModified"].clone();
                file.body = Some(state.to_string());
            }
            self.bucket.raw_version(&file.key, file.body.as_deref(), file.at);
        }
    }
}

/// The resources keep their names in AWS.
fn renamed_states(samples: [&str; 3]) -> [Value; 3] {
    samples.map(|sample| {
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("states/{sample}.json"));
        let mut text = std::fs::read_to_string(file).unwrap().replace("000000000000", ACCOUNT);
        for (other, stack) in samples.iter().zip(STACKS) {
            let recorded = other.rsplit('/').next().unwrap();
            text = text.replace(&format!("\"{recorded}\""), &format!("\"{stack}\""));
        }
        serde_json::from_str(&text).unwrap()
    })
}
