//! Simulates several lives of a stack, with teardowns that delete their leftovers in between. Deployments adopt the bucket, another
//! stack imports tables, CloudFormation takes some, and people stop the runs. [`super::estate`] checks each delete.

use std::collections::BTreeSet;
use std::sync::Arc;

use ebb_engine::migrate;
use ebb_model::{RunResult, StackKey, text};
use serde_json::{Value, json};

use super::estate::{Estate, Thing, is_key};
use super::executions::Kind;
use super::invariants::Invariant;
use super::log::Trace;
use super::neighbours::HOME;
use super::promises::Promises;
use super::rng::Rng;
use super::scenario::{Rates, Scenario};
use super::seed::{Outcome, check_locks, check_reports, run_with, wait_until_idle};
use super::shapes;
use super::world::{SECRET, Sim};

const BUCKET: &str = "shop-files8e6940b8";
const TABLE: &str = "AWS::DynamoDB::Table";
const STEPS: usize = 9;

/// Runs the lives of one seed. Faults happen in all of them.
pub fn run(seed: u64, with_faults: bool, trace: Trace) -> Outcome {
    let (mut shape, drawn) = (shapes::fleet(&Rng::new(seed, "fleet"), 1), Scenario::draw(seed));
    shape.promises = Promises::default();
    let rates = if with_faults { Rates { unusual_resources: 100, ..drawn.rates.clone() } } else { Rates::default() };
    let calm = Scenario { denials: Vec::new(), interventions: Vec::new(), skews: [0; 4], ..drawn };
    let scenario = Scenario { shape, rates, request: json!({}), faults_until: 6 * 3_600_000, ..calm };
    run_with(scenario, trace, async |sim| {
        assert!(sim.estate.set(Estate::default()).is_ok(), "the estate is set once");
        let key = StackKey::new("cdkd", &sim.scenario.shape.fleet[0], &sim.scenario.shape.region);
        Lives { rng: Rng::new(seed, "lives"), sim, key, lives: 0, runs: 0, adoptable: false }.simulate().await;
    })
}

struct Lives {
    sim: Arc<Sim>,
    rng: Rng,
    key: StackKey,
    lives: usize,
    runs: usize,
    /// Whether `retained.json` had the bucket before the last run for leftovers.
    adoptable: bool,
}

impl Lives {
    async fn simulate(mut self) {
        for _ in 0..STEPS {
            match self.rng.below(5) {
                0 | 1 if self.object(&self.key.state()).is_none() => self.deploy(),
                0..=2 => self.tear_down(),
                _ => self.tidy().await,
            }
            if !wait_until_idle(&self.sim).await {
                return;
            }
            self.check_traces();
        }
        check_locks(&self.sim).await;
        check_reports(&self.sim);
        self.check_end().await;
    }

    fn object(&self, key: &str) -> Option<String> {
        self.sim.bucket.snapshot().get(key).map(|body| String::from_utf8_lossy(body).into_owned())
    }

    fn is_adoptable(&self) -> bool {
        self.object(&self.key.retained()).is_some_and(|file| file.contains(BUCKET))
    }

    /// As cdkd does: not while the stack is locked, and an existing bucket is taken over only if `retained.json` has it.
    fn deploy(&mut self) {
        let (sim, now) = (self.sim.clone(), self.sim.now());
        let exists = sim.estate().things().contains_key(BUCKET);
        if [self.key.lock(), self.key.state()].iter().any(|key| self.object(key).is_some()) || exists && !self.is_adoptable() {
            return;
        }
        self.lives += 1;
        sim.count(if exists { "deployments that adopt" } else { "deployments that create" });
        let (key, table) =
            (format!("0000000{}-0a1b-0a1b-0a1b-0a1b2c3d4e5f", self.lives % 10), format!("Shop-Orders{}A9B65338", self.lives));
        let (function, database) = (format!("Shop-Api{}F70053CD", self.lives), "shop-db5d02a0a9");
        let data = json!({"KmsKeyId": format!("arn:aws:kms:{}:123456789012:key/{key}", self.key.region), "Note": SECRET});
        let row = |resource_type: &str, id: &str, policy: &str, properties: &Value| {
            let needs = Vec::from_iter((*properties == data).then_some("Key"));
            json!({"resourceType": resource_type, "physicalId": id, "deletionPolicy": policy, "properties": properties, "dependencies": needs})
        };
        let plain = json!({"Note": SECRET});
        let policy = *self.rng.pick(&["Retain", "Delete"]);
        let resources = json!({
            "Key": row("AWS::KMS::Key", &key, policy, &plain),
            "Files": row("AWS::S3::Bucket", BUCKET, "Retain", &data),
            "Orders": row(TABLE, &table, "Retain", &data),
            "Db": row("AWS::RDS::DBInstance", database, "Snapshot", &data),
            "Api": row("AWS::Lambda::Function", &function, "Delete", &plain),
        });
        let mut things = sim.estate().things();
        for name in [&*key, BUCKET, &table, database, &function, &format!("/aws/lambda/{function}")] {
            let thing = things.entry(name.to_owned()).or_insert(Thing { created_at: now, ..Thing::default() });
            thing.keys.extend([BUCKET, &table, database].contains(&name).then(|| key.clone()));
        }
        drop(things);
        self.put_state(&self.key, &resources);
    }

    fn put_state(&self, key: &StackKey, resources: &Value) {
        let state = json!({"version": 9, "stackName": key.stack, "region": key.region, "resources": resources, "lastModified": self.sim.now()});
        self.sim.bucket.raw_put(&key.state(), state.to_string());
        self.sim.bucket.written_at(self.sim.now());
    }

    fn start(&mut self, mut request: Value) -> Option<String> {
        self.runs += 1;
        (request["stack"], request["confirm"], request["region"]) =
            (json!(self.key.stack), json!(self.key.stack), json!(self.key.region));
        self.sim.executions.start(&self.sim, HOME, Kind::Teardown, &format!("run-{}", self.runs), request, None).ok()
    }

    fn tear_down(&mut self) {
        let Some(state) = self.object(&self.key.state()) else { return };
        for (_, thing) in self.sim.estate().things().iter_mut().filter(|(name, _)| state.contains(name.as_str())) {
            thing.left_after = self.sim.now();
        }
        self.adoptable = false;
        self.start(json!({}));
    }

    async fn tidy(&mut self) {
        if self.rng.chance(200) {
            self.give_a_table_away(|thing| thing.is_in_cloudformation = true);
        }
        let (data, before) = (self.rng.chance(850), self.sim.now() - self.rng.millis(0, 600_000));
        let only = if self.rng.chance(300) { json!(text::iso(before)) } else { json!(true) };
        self.adoptable = self.is_adoptable();
        let request = json!({"onlyLeftovers": only, "deleteData": data, "deleteRetained": data && self.rng.chance(850)});
        let imports_first = self.rng.chance(150);
        if imports_first {
            self.import();
            self.sim.sleep(self.rng.millis(1, 2)).await;
        }
        let Some(arn) = self.start(request) else { return };
        self.sim.sleep(self.rng.millis(0, 15_000)).await;
        match self.rng.below(5) {
            0 | 1 if self.sim.executions.stop(&self.sim, &arn, self.rng.chance(500)) => self.sim.count("runs stopped"),
            2 => self.deploy(),
            3 => self.import(),
            _ => {}
        }
    }

    fn give_a_table_away(&self, give: impl FnOnce(&mut Thing)) {
        let state = self.object(&self.key.state()).unwrap_or_default();
        let mut things = self.sim.estate().things();
        let is_free =
            |name: &String, thing: &Thing| name.contains("-Orders") && !state.contains(name) && thing.imported_at.is_none();
        if let Some((_, thing)) = things.iter_mut().find(|(name, thing)| is_free(name, thing)) {
            give(thing);
        }
    }

    /// `cdkd import` into another stack, which needs no lock of this one.
    fn import(&self) {
        self.give_a_table_away(|thing| thing.imported_at = Some(self.sim.now()));
        let imported = self.names(|thing| thing.imported_at.is_some());
        let row = |name: &String| (name.replace('-', ""), json!({"resourceType": TABLE, "physicalId": name, "properties": {}}));
        self.put_state(&self.key.sibling("Importer"), &Value::Object(imported.iter().map(row).collect()));
    }

    fn names(&self, is_meant: impl Fn(&Thing) -> bool) -> BTreeSet<String> {
        self.sim.estate().things().iter().filter(|(_, thing)| is_meant(thing)).map(|(name, _)| name.clone()).collect()
    }

    /// All that exists is in a state or in the list, and a bucket that stays can still be adopted.
    fn check_traces(&self) {
        let traces = [self.key.state(), self.key.leftovers(), self.key.sibling("Importer").state()]
            .map(|key| self.object(&key).unwrap_or_default());
        let has_trace = |name: &String| traces.iter().any(|trace| trace.contains(name.trim_start_matches("/aws/lambda/")));
        let lost: Vec<String> = self.names(|_| true).into_iter().filter(|name| !has_trace(name)).collect();
        let is_excused = !has_settled(&self.sim);
        self.sim.check(Invariant::Record, lost.is_empty() || is_excused, || format!("these exist without a trace: {lost:?}"));
        let stays = self.adoptable && self.names(|_| true).contains(BUCKET) && traces[0].is_empty();
        self.sim.check(Invariant::Record, !stays || self.is_adoptable() || is_excused, || {
            "retained.json has lost the bucket".to_owned()
        });
    }

    /// After the faults, a teardown and two runs leave only what others have, and its keys.
    async fn check_end(&mut self) {
        self.sim.sleep(std::time::Duration::from_millis(self.sim.scenario.faults_until)).await;
        self.tear_down();
        for _ in 0..2 {
            wait_until_idle(&self.sim).await;
            self.start(json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true, "ifExists": true}));
        }
        wait_until_idle(&self.sim).await;
        let things = self.sim.estate().things().clone();
        let is_taken = |thing: &Thing| thing.is_in_cloudformation || thing.imported_at.is_some();
        let is_needed = |name: &String| is_key(name) && things.values().any(|data| is_taken(data) && data.keys.contains(name));
        let left: Vec<&String> =
            things.iter().filter(|(name, thing)| !is_taken(thing) && !is_needed(name)).map(|(name, _)| name).collect();
        let is_excused = !has_settled(&self.sim);
        self.sim.check(Invariant::Progress, left.is_empty() || is_excused, || format!("these are never deleted: {left:?}"));
        if !is_excused {
            self.sim.count("accounts emptied");
        }
    }
}

/// Whether every run has ended with its lock, and has written all that it had to.
pub(super) fn has_settled(sim: &Sim) -> bool {
    let objects = sim.bucket.snapshot();
    let records = objects.iter().filter(|(key, _)| key.starts_with("ebb/runs/") && !key.contains(".report."));
    records.filter_map(|(_, body)| migrate::run_record(body).ok()).all(|record| {
        let has_warned = record
            .warnings
            .iter()
            .any(|warning| ["was not written", "may lack", "may still protect"].iter().any(|text| warning.text.contains(text)));
        record.ended.is_some_and(|ended| ended.result != RunResult::LockLost) && !has_warned
    })
}
