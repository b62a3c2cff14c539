//! One step after the other, as people and cdkd take them. Each step waits until Ebb has nothing more to do, and is written down, so
//! that a failing test can tell its story.
//!
//! A stack is `Name` under the prefix `cdkd`, or `prefix/Name`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use ebb_engine::stored::list::Entry;
use ebb_model::time::days;
use ebb_model::{Instant, StackKey};
use serde_json::{Map, Value, json};
use tokio::runtime::{Builder, Runtime};

use super::account::{Account, Deletion, Denies, FUNCTION, Id, Thing};
use super::saving::{Heard, Meanwhile};
use super::steps::Template;
use super::{Part, has_rows};
use crate::sim::executions::{ExecutionStatus, Kind};
use crate::sim::functions::ask_lock_keeper;
use crate::sim::invariants::Invariant;
use crate::sim::log::Trace;
use crate::sim::neighbours::HOME;
use crate::sim::promises::Promises;
use crate::sim::rng::Rng;
use crate::sim::scenario::{EventDelivery, Rates, Scenario};
use crate::sim::shapes;
use crate::sim::world::Sim;

/// How long the guide's schedule `tidy` leaves a leftover alone.
pub(super) const TWO_WEEKS: Duration = days(14);

pub struct Story {
    pub(super) runtime: Runtime,
    pub(super) sim: Arc<Sim>,
    steps: Vec<String>,
    /// The last deployment of each stack, by the key of its state.
    pub(super) templates: BTreeMap<String, Template>,
    runs: usize,
    /// Someone stops the next execution after this time.
    pub(super) stop_after: Option<Duration>,
    pub(super) meanwhile: Option<Meanwhile>,
    /// The answer to whoever has asked during the last execution.
    pub heard: Heard,
}

pub(super) fn key_of(stack: &str) -> StackKey {
    let (prefix, name) = stack.split_once('/').unwrap_or(("cdkd", stack));
    StackKey::new(prefix, name, HOME)
}

impl Default for Story {
    fn default() -> Self {
        Story::configured(&[])
    }
}

/// What people do, and cdkd.
impl Story {
    /// Without faults, and with these environment variables in the functions.
    pub fn configured(variables: &[(&'static str, &'static str)]) -> Story {
        let (rates, event_delivery) = (Rates::default(), EventDelivery::Prompt);
        Story::from_scenario(Scenario {
            variables: variables.to_vec(),
            rates,
            event_delivery,
            versioned: true,
            faults_until: 0,
            ..Scenario::draw(1)
        })
    }

    /// With the faults of a scenario.
    pub(super) fn from_scenario(scenario: Scenario) -> Story {
        let mut shape = shapes::fleet(&Rng::new(1, "fleet"), 1);
        shape.promises = Promises::default();
        let scenario =
            Scenario { shape, request: json!({}), denials: Vec::new(), interventions: Vec::new(), skews: [0; 4], ..scenario };
        let runtime = Builder::new_current_thread().enable_time().start_paused(true).build().expect("a runtime");
        let sim = runtime.block_on(async { Sim::new(scenario, Trace::Off) });
        assert!(sim.account.set(Account::default()).is_ok(), "the account is set once");
        Story {
            runtime,
            sim,
            steps: Vec::new(),
            templates: BTreeMap::new(),
            runs: 0,
            stop_after: None,
            meanwhile: None,
            heard: Heard::default(),
        }
    }

    /// Writes a stack's state with these resources. It adopts those that exist, and lets go of those that it recorded before.
    pub fn deploy(&mut self, stack: &str, parts: &[&Part]) {
        self.deploy_with_orphans(stack, parts, &[]);
    }

    pub fn deploy_with_orphans(&mut self, stack: &str, parts: &[&Part], orphans: &[&Part]) {
        let row = |part: &Part| {
            let mut row = part.row.clone();
            let named = parts.iter().filter(|other| part.names.contains(&other.id()));
            row["dependencies"] = named.map(|other| other.logical_id.clone()).collect();
            row
        };
        let key = key_of(stack);
        let owned = |parts: &[&Part]| parts.iter().copied().cloned().collect();
        self.templates.insert(key.state(), Template { parts: owned(parts), orphans: owned(orphans) });
        let resources: Map<String, Value> = parts.iter().map(|part| (part.logical_id.clone(), row(part))).collect();
        let mut state = json!({"version": 9, "stackName": key.stack, "region": HOME, "resources": resources, "outputs": {}});
        if let Some((parent, logical_id)) = key.stack.rsplit_once('~') {
            (state["parentStack"], state["parentLogicalId"], state["parentRegion"]) =
                (parent.into(), logical_id.into(), HOME.into());
        }
        if !orphans.is_empty() {
            let orphan = |part: &&Part| json!({"logicalId": part.logical_id, "orphanedAt": self.now(), "state": row(part)});
            state["orphans"] = orphans.iter().map(orphan).collect();
        }
        let shown = |part: &&Part| format!("\n      {:?} ({}) {:?}", part.id(), part.deletion_policy(), part.needs());
        let orphans: String = orphans.iter().map(|part| shown(part) + " as an orphan").collect();
        self.tell(format!("deploy {stack}:{}{orphans}", parts.iter().map(shown).collect::<String>()));
        self.put_state(&key, state);
    }

    /// Deploys a state that cdkd has written.
    pub fn deploy_state(&mut self, state: &Value) {
        let stack = state["stackName"].as_str().expect("a name");
        self.tell(format!("deploy {stack}"));
        self.put_state(&key_of(stack), state.clone());
    }

    pub(super) fn put_state(&mut self, key: &StackKey, mut state: Value) {
        let (now, account) = (self.now(), self.account());
        let orphans = state["orphans"].as_array().into_iter().flatten().map(|orphan| &orphan["state"]);
        let rows = state["resources"].as_object().into_iter().flat_map(Map::values).chain(orphans);
        for part in rows.map(|row| Part::recorded("", row)).filter(|part| !part.id().is("AWS::CloudFormation::Stack")) {
            account.contents().deploy(&part, now);
            if part.id().is(FUNCTION) {
                account.contents().log(&part, now);
            }
        }
        state["lastModified"] = now.as_millis().into();
        self.write_state(key, Some(&state));
        account.note_write(&key.state(), now);
        self.wait(Duration::from_secs(600));
    }

    /// Only inside the runtime does the bucket date a version with the story's time.
    pub(super) fn write_state(&self, key: &StackKey, state: Option<&Value>) {
        let _inside = self.runtime.enter();
        match state {
            Some(state) => _ = self.sim.bucket.raw_put(&key.state(), state.to_string()),
            None => self.sim.bucket.raw_delete(&key.state()),
        }
    }

    /// cdkd deletes a state, and nothing in AWS.
    pub fn remove_state(&mut self, stack: &str) {
        self.tell(format!("the state of {stack} is removed"));
        self.write_state(&key_of(stack), None);
    }

    pub fn delete_by_hand(&mut self, part: &Part) {
        self.delete_id_by_hand(&part.id());
    }

    /// Switches its deletion protection on.
    pub fn protect(&mut self, part: &Part) {
        self.tell(format!("someone protects {:?}", part.id()));
        self.account().contents().things.get_mut(&part.id()).expect("it exists").is_protected = true;
    }

    pub fn block(&mut self, part: &Part) {
        self.tell(format!("something outside cdkd blocks {:?}", part.id()));
        self.account().contents().things.get_mut(&part.id()).expect("it exists").is_blocked = true;
    }

    /// A line of the function reaches CloudWatch Logs.
    pub fn log(&mut self, function: &Part) {
        self.tell(format!("a line of {:?} arrives", function.id()));
        self.account().contents().log(function, self.now());
    }

    /// From now on, the bucket denies these requests of Ebb.
    pub fn deny(&mut self, denies: Option<Denies>) {
        self.tell(format!("the bucket denies {}", if denies.is_some() { "some requests" } else { "nothing" }));
        self.account().contents().denies = denies;
    }

    /// Writes what an earlier release has stored.
    pub fn put_object(&mut self, key: &str, body: &Value) {
        self.sim.bucket.raw_put(key, body.to_string());
        self.account().note_write(key, self.now());
    }

    /// Cuts an object off for as long as `meanwhile` takes.
    pub fn while_damaged(&mut self, key: &str, meanwhile: impl FnOnce(&mut Story)) {
        let body = self.sim.bucket.snapshot().remove(key).unwrap_or_default();
        assert!(!body.is_empty(), "{key} does not exist\n{self}");
        self.tell(format!("{key} is damaged"));
        self.sim.bucket.raw_put(key, "{\"resources\": [");
        meanwhile(self);
        self.tell(format!("{key} is repaired"));
        self.sim.bucket.raw_put(key, body);
    }

    /// Overwrites all rows that Ebb has saved.
    pub fn damage_rows(&mut self) {
        self.tell("the saved rows are damaged".to_owned());
        let keys: Vec<String> = self.sim.bucket.snapshot().into_keys().filter(|key| has_rows(key)).collect();
        assert!(!keys.is_empty(), "Ebb has saved no rows\n{self}");
        keys.iter().for_each(|key| drop(self.sim.bucket.raw_put(key, "{\"resources\": [")));
    }

    pub fn pass_days(&mut self, days: u64) {
        self.tell(format!("{days} days pass"));
        self.wait(ebb_model::time::days(days));
    }

    /// `ebb leftovers dismiss` of a resource that the list of this stack has.
    pub fn dismiss(&mut self, stack: &str, part: &Part) {
        self.dismiss_id(stack, &part.id());
    }

    pub fn dismiss_id(&mut self, stack: &str, id: &Id) {
        assert!(self.try_dismiss(stack, id), "{stack} does not list {id:?}\n{self}");
    }

    /// Returns whether the list had it.
    pub(super) fn try_dismiss(&mut self, stack: &str, id: &Id) -> bool {
        if self.entries_of(stack, id).is_empty() {
            return false;
        }
        self.tell(format!("dismiss {id:?} in {stack}"));
        let request = self.dismissal(stack, id);
        // The person sees an error, and tries again.
        let is_done = (0..20).any(|_| self.runtime.block_on(ask_lock_keeper(&self.sim, request.clone())).is_ok());
        assert!(is_done, "the dismissal fails\n{self}");
        self.wait(Duration::from_secs(60));
        true
    }

    pub(super) fn dismissal(&self, stack: &str, id: &Id) -> Value {
        let key = key_of(stack);
        let entries: Vec<String> = self.entries_of(stack, id).iter().map(Entry::key).collect();
        json!({"action": "dismiss", "place": {"prefix": key.prefix}, "stack": key.stack_ref(), "entries": entries})
    }

    pub(super) fn wait(&self, time: Duration) {
        self.runtime.block_on(self.sim.sleep(time));
    }
}

/// What Ebb is asked. Each returns the output of the execution.
impl Story {
    pub fn tear_down(&mut self, stack: &str, mut options: Value) -> Value {
        self.tell(format!("tear down {stack} with {options}"));
        let key = key_of(stack);
        (options["stack"], options["confirm"]) = (json!(key.stack), json!(key.stack));
        (options["region"], options["prefix"]) = (json!(HOME), json!(key.prefix));
        self.execute(Kind::Teardown, options)
    }

    /// A teardown with `onlyLeftovers`.
    pub fn delete_leftovers(&mut self, stack: &str, mut options: Value) -> Value {
        options["onlyLeftovers"] = true.into();
        self.tear_down(stack, options)
    }

    /// The guide's schedule, for the stacks `Preview*`.
    pub fn tidy(&mut self) -> Value {
        self.tidy_under("cdkd")
    }

    pub fn tidy_under(&mut self, prefix: &str) -> Value {
        let select = json!({"names": ["Preview*"], "olderThan": "14d"});
        self.sweep(json!({"select": select, "prefix": prefix, "onlyLeftovers": true, "deleteRetained": true, "deleteData": true}))
    }

    pub fn sweep(&mut self, mut request: Value) -> Value {
        self.tell(format!("sweep with {request}"));
        (request["name"], request["confirm"]) = ("nightly".into(), "nightly".into());
        self.execute(Kind::Sweep, request)
    }

    pub(super) fn execute(&mut self, kind: Kind, input: Value) -> Value {
        self.runs += 1;
        let (sim, name, stop_after) = (self.sim.clone(), format!("run-{}", self.runs), self.stop_after.take());
        let (executions, deletions) = (sim.executions.all().len(), self.deletions().len());
        let meanwhile = self.meanwhile.take();
        self.heard = Heard::default();
        self.runtime.block_on(async {
            let arn = sim.executions.start(&sim, HOME, kind, &name, input, None).expect("a new name");
            let begun = sim.now();
            let stop = async {
                let Some(time) = stop_after else { return };
                sim.sleep(time).await;
                if sim.executions.stop(&sim, &arn, true) {
                    sim.fault("stopped");
                }
            };
            let ask = async {
                let Some(person) = meanwhile else { return };
                self.heard = person.ask(&sim).await;
                self.steps.push(format!("    the person hears {}", self.heard.answer));
            };
            tokio::join!(stop, ask);
            while (sim.executions.any_running() || !sim.truth.is_idle()) && sim.now() < begun + days(1) {
                sim.sleep(Duration::from_secs(20)).await;
            }
            sim.check(Invariant::Progress, !sim.executions.any_running(), || format!("{name} still runs after a day"));
            // Late calls arrive, and closed locks expire.
            sim.sleep(Duration::from_secs(330)).await;
        });
        let outputs: Vec<Value> = sim.executions.all()[executions..]
            .iter()
            .filter(|execution| matches!(execution.kind, Kind::Teardown | Kind::Sweep))
            .map(|execution| match &execution.status {
                ExecutionStatus::Succeeded(output) => output.clone(),
                ExecutionStatus::Failed { cause, .. } => serde_json::from_str(cause).unwrap_or_default(),
                other => json!({"result": format!("{other:?}")}),
            })
            .collect();
        outputs.iter().for_each(|output| self.tell_result(output));
        let deleted: Vec<Id> = self.deletions().into_iter().skip(deletions).map(|deletion| deletion.id).collect();
        self.steps.push(format!("      deleted in AWS: {deleted:?}"));
        outputs.into_iter().next().unwrap_or_default()
    }

    fn tell_result(&mut self, output: &Value) {
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        self.steps.push(format!("    → {} {} {}", text(&output["stack"]), text(&output["result"]), text(&output["message"])));
        let report = self.report(output);
        let rows = report["resources"].as_array().into_iter().flatten().filter(|row| row["reason"].is_string());
        self.steps.extend(rows.map(|row| format!("      {}: {} {}", text(&row["id"]), text(&row["code"]), text(&row["reason"]))));
        self.steps.extend(report["warnings"].as_array().into_iter().flatten().map(|warning| format!("      warning: {warning}")));
    }

    pub(super) fn tell(&mut self, step: String) {
        let _inside = self.runtime.enter();
        self.steps.push(format!("day {:>3}: {step}", self.sim.elapsed().as_secs() / days(1).as_secs()));
    }
}

/// What is true.
impl Story {
    pub(super) fn account(&self) -> &Account {
        self.sim.account.get().expect("set by Story::of")
    }

    pub fn now(&self) -> Instant {
        let _inside = self.runtime.enter();
        self.sim.now()
    }

    pub fn things(&self) -> BTreeMap<Id, Thing> {
        self.account().contents().things.clone()
    }

    /// All that Ebb has deleted, in order.
    pub fn deletions(&self) -> Vec<Deletion> {
        self.account().contents().deletions.clone()
    }

    pub fn exists(&self, part: &Part) -> bool {
        self.account()
            .contents()
            .things
            .get(&part.id())
            .is_some_and(|thing| thing.unique_id == Thing::from_part(part, Instant::EPOCH).unique_id)
    }

    pub fn snapshots_of(&self, database: &Part) -> usize {
        self.snapshots(database).len()
    }

    /// The snapshots of all databases with this name, oldest first.
    pub fn snapshots(&self, database: &Part) -> Vec<Id> {
        let mut found: Vec<(Id, Thing)> =
            self.things().into_iter().filter(|(_, thing)| thing.copy_of == Some(database.id())).collect();
        found.sort_by_key(|(_, thing)| thing.created_at);
        found.into_iter().map(|(id, _)| id).collect()
    }

    pub fn has_state(&self, stack: &str) -> bool {
        self.sim.bucket.snapshot().contains_key(&key_of(stack).state())
    }

    /// The report of the teardown or the dry run with this output.
    pub fn report(&self, output: &Value) -> Value {
        let Some(id) = output["runId"].as_str() else { return Value::Null };
        let end = format!("/{id}.report.json");
        let found = self.sim.bucket.snapshot().into_iter().find(|(key, _)| key.ends_with(&end));
        found.and_then(|(_, body)| serde_json::from_slice(&body).ok()).unwrap_or_default()
    }

    /// The keys of the objects with saved rows, also if only an old version is left.
    pub fn saved_rows(&self) -> BTreeSet<String> {
        let versions = self.runtime.block_on(ebb_model::Bucket::versions_under(&self.sim.bucket, "ebb/")).expect("a listing");
        let old = versions.into_iter().filter(|version| !version.latest).map(|version| version.key);
        old.chain(self.sim.bucket.snapshot().into_keys()).filter(|key| has_rows(key)).collect()
    }

    /// The keys of all lists of leftovers, saved rows and marks.
    pub fn stored(&self) -> BTreeSet<String> {
        let is_list_or_mark =
            |key: &String| ["ebb/leftovers/", "ebb/needed-keys/", "ebb/retained/"].iter().any(|prefix| key.starts_with(prefix));
        self.sim.bucket.snapshot().into_keys().filter(is_list_or_mark).chain(self.saved_rows()).collect()
    }

    /// The objects of [`Story::stored`] with their contents, for the message of a test.
    pub fn text_of_stored(&self) -> String {
        let objects = self.sim.bucket.snapshot();
        let text_of = |key: &String| {
            if has_rows(key) { None } else { objects.get(key).map(|body| String::from_utf8_lossy(body).into_owned()) }
        };
        self.stored().iter().map(|key| format!("\n{key} {}", text_of(key).unwrap_or_default())).collect()
    }

    /// All rows that Ebb has saved.
    pub fn text_of_rows(&self) -> String {
        let objects = self.sim.bucket.snapshot().into_iter().filter(|(key, _)| has_rows(key));
        objects.map(|(_, body)| String::from_utf8_lossy(&body).into_owned()).collect()
    }

    /// What `ebb leftovers` shows of a stack.
    pub fn listed(&self, stack: &str) -> Vec<Entry> {
        let list = self.runtime.block_on(ebb_store::leftovers::read(&self.sim.bucket, &key_of(stack))).expect("a list");
        list.open(self.now()).cloned().collect()
    }

    fn entries_of(&self, stack: &str, id: &Id) -> Vec<Entry> {
        let is_of = |entry: &Entry| entry.physical_id == id.physical_id && (entry.is_copy() || id.is(&entry.resource_type));
        self.listed(stack).into_iter().filter(is_of).collect()
    }

    pub fn lists(&self, stack: &str, part: &Part) -> bool {
        !self.entries_of(stack, &part.id()).is_empty()
    }

    /// The ID by which a request with `onlyLeftovers` names a leftover.
    pub fn id_in_plan(&self, stack: &str, part: &Part) -> String {
        let entries = self.entries_of(stack, &part.id());
        entries.first().unwrap_or_else(|| panic!("{stack} does not list {:?}\n{self}", part.id())).name_in_run()
    }

    /// The rules of every simulation that were broken, such as that a secret reaches no record.
    pub fn violations(&self) -> Vec<String> {
        self.sim.log.notes().violations.iter().map(|broken| format!("{}: {}", broken.invariant.name(), broken.what)).collect()
    }

    /// Fails with the story unless `holds`, and if the story has broken a rule of every simulation.
    #[track_caller]
    pub fn check(&self, holds: bool, what: &str) {
        let violations = self.violations();
        assert!(holds && violations.is_empty(), "expected: {what}; broken: {violations:?}\n{self}");
    }

    #[track_caller]
    pub fn stays(&self, parts: &[&Part]) {
        for part in parts {
            self.check(self.exists(part), &format!("{:?} stays", part.id()));
        }
    }

    #[track_caller]
    pub fn stores_nothing(&self) {
        self.check(self.stored().is_empty(), &format!("no list, row or mark remains, but these do:{}", self.text_of_stored()));
    }

    #[track_caller]
    pub fn is_gone(&self, parts: &[&Part]) {
        for part in parts {
            self.check(!self.exists(part), &format!("{:?} is gone", part.id()));
        }
    }
}

impl fmt::Display for Story {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.steps.iter().try_for_each(|step| writeln!(f, "{step}"))
    }
}
