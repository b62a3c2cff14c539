//! Tells a random story: four stacks under two prefixes are deployed, changed, torn down and tidied in any order, with faults and
//! stops. The oracle judges each delete. At the end all stacks go, and a few nights must leave only what Ebb never deletes.

use std::collections::BTreeMap;

use ebb_core::Millis;
use serde_json::{Value, json};

use super::account::Id;
use super::oracle::{Asked, Life, Oracle};
use super::story::{DAY, Story, TWO_WEEKS, key_of};
use super::{Part, parts};
use crate::sim::leftovers::has_settled;
use crate::sim::rng::Rng;
use crate::sim::scenario::{EventDelivery, Rates, Scenario};
use crate::sim::world::START;

const STACKS: [&str; 4] = ["cdkd/PreviewA", "cdkd/PreviewB", "team/PreviewC", "team/PreviewD"];
const PREFIXES: [&str; 2] = ["cdkd", "team"];
const STEPS: usize = 24;
const BUCKET: &str = "AWS::S3::Bucket";
const TABLE: &str = "AWS::DynamoDB::Table";
/// No story takes longer until its last stack goes.
const LONGEST_STORY: Millis = 200 * DAY;

/// The result of one seed.
pub struct Told {
    /// The broken rules. The story ends with the first step that breaks one.
    pub alarms: Vec<String>,
    pub story: String,
    /// What has happened, and how often.
    pub done: BTreeMap<&'static str, u64>,
}

/// Tells the story of a seed. Those of even seeds have faults and stops.
pub fn run(seed: u64) -> Told {
    let (drawn, has_faults) = (Scenario::draw(seed), seed.is_multiple_of(2));
    let scenario = match has_faults {
        true => Scenario { faults_until: LONGEST_STORY, ..drawn },
        false => Scenario { faults_until: 0, rates: Rates::default(), event_delivery: EventDelivery::Prompt, ..drawn },
    };
    let mut generator = Generator {
        story: Story::of(scenario),
        rng: Rng::new(seed, "many lives"),
        oracle: Oracle::default(),
        rows: BTreeMap::new(),
        has_faults,
        names: 0,
        alarms: Vec::new(),
    };
    for _ in 0..STEPS {
        if generator.alarms.is_empty() {
            generator.step();
        }
    }
    generator.end();
    let Generator { story, mut alarms, .. } = generator;
    alarms.extend(story.violations());
    let done = story.sim.log.notes().done.clone();
    Told { alarms, story: story.to_string(), done }
}

struct Generator {
    story: Story,
    rng: Rng,
    oracle: Oracle,
    /// The last row of each resource.
    rows: BTreeMap<Id, Part>,
    has_faults: bool,
    names: usize,
    alarms: Vec<String>,
}

/// What cdkd and people do.
impl Generator {
    fn step(&mut self) {
        let stack = *self.rng.pick(&STACKS);
        let Some(life) = self.oracle.lives.get(stack).cloned() else {
            return match self.rng.below(10) {
                0..=4 => self.deploy_anew(stack),
                5 | 6 => self.dismiss(),
                7 => self.delete_by_hand(),
                _ => self.clean_up(stack),
            };
        };
        match self.rng.below(if life.is_ending { 5 } else { 10 }) {
            0..=3 => self.tear_down_at_random(stack, &life),
            4 | 5 => self.clean_up(stack),
            6 => self.rename(stack, life),
            7 => self.import(stack, life),
            _ => self.move_or_let_go(stack, life),
        }
    }

    fn name(&mut self, kind: &str) -> String {
        self.names += 1;
        format!("{kind}{}x", self.names)
    }

    fn policy(&self, part: &Part, other: &str) -> Part {
        part.policy(if self.rng.chance(600) { "Retain" } else { other })
    }

    /// One of the resources that exist.
    fn any(&self, is_meant: impl Fn(&Id) -> bool) -> Option<Part> {
        let found: Vec<&Id> = self.oracle.known.keys().filter(|id| self.rows.contains_key(id) && is_meant(id)).collect();
        (!found.is_empty()).then(|| self.rows[*self.rng.pick(&found)].clone())
    }

    /// Whether no state has it, not even as an orphan.
    fn is_free(&self, id: &Id) -> bool {
        self.oracle.record_of(id).is_none() && self.oracle.known.get(id).is_none_or(|known| !known.is_orphan)
    }

    /// Whether its stack has begun to delete it.
    fn is_ending(&self, id: &Id) -> bool {
        self.oracle.record_of(id).is_some_and(|(stack, _)| self.oracle.lives[stack].is_ending)
    }

    /// A key or a secret: that of another stack, or a new one in `template`.
    fn credential(&mut self, new: fn(&str) -> Part, kind: &str, template: &mut Vec<Part>) -> Part {
        let own = new(&self.name(kind));
        let other = self.any(|id| id.is(&own.id().resource_type) && self.oracle.record_of(id).is_some() && !self.is_ending(id));
        other.filter(|_| self.rng.chance(400)).unwrap_or_else(|| {
            template.push(own.policy(self.rng.pick::<&str>(&["Retain", "Delete"])));
            own
        })
    }

    /// The table, the bucket and the function have the same names in each life, so a life adopts what the last one has left.
    fn deploy_anew(&mut self, stack: &str) {
        let (mut template, of) = (Vec::new(), key_of(stack).stack);
        let key = self.credential(parts::key, "Key", &mut template);
        let (table, bucket) = (parts::table(&format!("{of}Orders")), parts::bucket(&format!("{of}Files")));
        if self.is_free(&table.id()) && self.rng.chance(700) {
            let table = match self.rows.get(&table.id()) {
                Some(old) if self.story.exists(old) => old.clone(),
                Some(old) => Part { names: Vec::new(), ..old.namesake() }.encrypted(&key),
                None => table.encrypted(&key),
            };
            template.push(self.policy(&table, "Delete"));
        }
        if self.is_free(&bucket.id()) && self.rng.chance(700) {
            template.push(self.policy(&bucket.encrypted(&key), "Delete"));
        }
        if self.rng.chance(500) {
            let password = self.credential(parts::secret, "Password", &mut template);
            let new = *self.rng.pick(&[parts::database, parts::cluster]);
            let database =
                new(&self.name("Db")).encrypted(&key).password(&password).policy(self.rng.pick::<&str>(&["Retain", "Snapshot"]));
            template.extend(database.id().is("AWS::RDS::DBCluster").then(|| parts::writer(&database)));
            template.push(database);
        }
        if self.rng.chance(700) {
            let function = parts::function(&format!("{of}Api"));
            let is_member = |id: &Id| self.rows[id].properties().contains_key("DBClusterIdentifier");
            let is_store =
                |id: &Id| id.is(TABLE) || id.is(BUCKET) || id.resource_type.starts_with("AWS::RDS::") && !is_member(id);
            let store = self.any(|id| is_store(id) && !self.is_ending(id));
            template.push(store.map_or(function.clone(), |store| function.using(&store)));
        }
        if template.iter().any(|part| self.oracle.known.contains_key(&part.id())) {
            self.story.sim.count("deployments that adopt");
        }
        self.deploy(stack, Life { parts: template, ..Life::default() });
    }

    fn deploy(&mut self, stack: &str, life: Life) {
        self.story.deploy_with_orphans(stack, &Vec::from_iter(&life.parts), &Vec::from_iter(&life.orphans));
        self.rows.extend(life.parts.iter().map(|part| (part.id(), part.clone())));
        self.oracle.deployed(stack, life);
    }

    /// The construct of a bucket gets another name, and the old bucket becomes an orphan.
    fn rename(&mut self, stack: &str, mut life: Life) {
        let Some(at) = life.parts.iter().position(|part| part.id().is(BUCKET)) else { return };
        let old = life.parts.remove(at);
        let key = &self.rows[&old.names[0]].clone();
        life.parts.push(parts::bucket(&self.name("Files")).encrypted(key).retained());
        life.orphans.push(old.retained());
        self.story.sim.count("renames");
        self.deploy(stack, life);
    }

    fn import(&mut self, stack: &str, mut life: Life) {
        let Some(part) = self.any(|id| (id.is(TABLE) || id.is(BUCKET)) && self.is_free(id)) else { return };
        life.parts.push(self.policy(&part, "Delete"));
        self.story.sim.count("imports");
        self.deploy(stack, life);
    }

    /// The stack lets go of a resource. Another one may import it at once.
    fn move_or_let_go(&mut self, stack: &str, mut life: Life) {
        let Some(part) = self.any(|id| (id.is(TABLE) || id.is(BUCKET)) && life.parts.iter().any(|part| part.id() == *id)) else {
            return;
        };
        life.parts.retain(|other| other.id() != part.id());
        self.deploy(stack, life);
        let to = *self.rng.pick(&STACKS);
        match self.oracle.lives.get(to).filter(|life| to != stack && !life.is_ending).cloned() {
            Some(mut life) => {
                life.parts.push(part);
                self.story.sim.count("moves");
                self.deploy(to, life);
            }
            None => self.oracle.known.entry(part.id()).or_default().may_stay = true,
        }
    }

    fn dismiss(&mut self) {
        let found: Vec<Id> = self.oracle.known.keys().filter(|id| self.is_free(id)).cloned().collect();
        let Some(id) = found.get(self.rng.below(found.len())) else { return };
        let first = self.rng.below(STACKS.len());
        // An entry may still be that of an earlier namesake.
        let has_left_it =
            |stack: &&&str| self.oracle.known[id].entries.contains_key(**stack) || id.physical_id.starts_with("/aws/");
        let stacks: Vec<&&str> = STACKS.iter().cycle().skip(first).take(STACKS.len()).filter(has_left_it).collect();
        if stacks.into_iter().any(|stack| self.story.try_dismiss(stack, id)) {
            self.story.sim.count("dismissals");
            self.oracle.known.entry(id.clone()).or_default().is_spared = true;
        }
    }

    /// Only a table: for a later bucket with the same name, nothing could tell Ebb that it is another one.
    fn delete_by_hand(&mut self) {
        let is_used = |id: &Id| self.oracle.lives.values().flat_map(|life| &life.parts).any(|part| part.names.contains(id));
        let Some(table) = self.any(|id| id.is(TABLE) && self.is_free(id) && !is_used(id)) else { return };
        self.story.delete_by_hand(&table);
        self.oracle.deleted_by_hand(&table.id());
    }
}

/// What Ebb is asked.
impl Generator {
    fn tear_down_at_random(&mut self, stack: &str, life: &Life) {
        let mut options = json!({"deleteData": true, "deleteRetained": self.rng.chance(250), "deleteLogs": self.rng.chance(300)});
        let named = self.any(|id| (id.is(TABLE) || id.is(BUCKET)) && life.parts.iter().any(|part| part.id() == *id));
        let named = named.filter(|_| self.rng.chance(100));
        if let Some(part) = &named {
            options["retainResources"] = json!([part.logical_id]);
            self.oracle.known.entry(part.id()).or_default().may_stay = true;
        }
        self.tear_down(stack, options);
        if let Some(part) = named.filter(|_| !self.story.has_state(stack)) {
            self.oracle.known.entry(part.id()).and_modify(|known| known.is_spared = true);
        }
    }

    fn tear_down(&mut self, stack: &str, options: Value) {
        let (began, delete_retained) = (self.story.now(), options["deleteRetained"] == true);
        self.oracle.lives.entry(stack.to_owned()).and_modify(|life| life.is_ending = true);
        self.judge(|story| story.tear_down(stack, options));
        if !self.story.has_state(stack) {
            self.oracle.ended(stack, began, delete_retained);
        }
    }

    fn clean_up(&mut self, stack: &str) {
        if self.rng.chance(700) && self.story.now() - START < LONGEST_STORY - 30 * DAY {
            self.story.pass_days(*self.rng.pick(&[1, 8, 15]));
        }
        if self.rng.chance(600) {
            return self.tidy(&key_of(stack).prefix);
        }
        let options = json!({"deleteData": true, "deleteRetained": self.rng.chance(500), "ifExists": true});
        if self.judge(|story| story.delete_leftovers(stack, options)) {
            self.oracle.looked_at(stack);
        }
    }

    fn tidy(&mut self, prefix: &str) {
        if self.judge(|story| story.tidy_under(prefix)) {
            STACKS.iter().filter(|stack| key_of(stack).prefix == prefix).for_each(|stack| self.oracle.looked_at(stack));
        }
    }

    /// Runs an execution and judges its deletes. Returns whether nothing has disturbed it.
    fn judge(&mut self, execute: impl FnOnce(&mut Story) -> Value) -> bool {
        let (sim, began, earlier) = (self.story.sim.clone(), self.story.now(), self.story.deletions().len());
        if self.has_faults && self.rng.chance(200) {
            self.story.stop_after = Some(self.rng.millis(0, 12_000));
            self.story.tell("someone will stop the next execution".to_owned());
        }
        let (executions, last_fault) = (sim.executions.all().len(), sim.log.notes().last_fault);
        let output = execute(&mut self.story);
        let is_sweep = sim.executions.all()[executions].input["select"].is_object();
        // A sweep has chosen by the time at which it ends.
        let left_before = if is_sweep { self.story.now() - TWO_WEEKS } else { began };
        let deletions = self.story.deletions().split_off(earlier);
        for deletion in &deletions {
            let input = sim.executions.all().iter().find(|found| found.arn == deletion.execution).expect("it ran").input.clone();
            let asked = Asked {
                stack: format!("{}/{}", input["prefix"].as_str().unwrap_or("cdkd"), input["stack"].as_str().unwrap_or_default()),
                began,
                left_before: input.get("onlyLeftovers").map(|_| left_before),
                delete_retained: input["deleteRetained"] == true,
            };
            sim.count(if asked.left_before.is_some() { "leftovers deleted" } else { "resources deleted" });
            self.alarms.extend(self.oracle.deleted(deletion, &asked));
        }
        let is_calm = sim.log.notes().last_fault == last_fault;
        if is_calm {
            let clusters = self.oracle.broken_clusters(&deletions);
            self.alarms.extend(clusters.iter().map(|cluster| format!("{cluster:?} stays, but has lost its writer")));
            let is_green =
                ["Deleted", "Empty", "LeftoversDeleted", "NothingToDo"].iter().any(|result| output["result"] == *result);
            self.alarms.extend((!is_green).then(|| format!("nothing refuses or fails, but the result is {}", output["result"])));
        }
        is_calm
    }

    fn end(&mut self) {
        if !self.alarms.is_empty() {
            return;
        }
        if std::mem::take(&mut self.has_faults) {
            self.story.pass_days((START + LONGEST_STORY).saturating_sub(self.story.now()) / DAY + 1);
        }
        for stack in STACKS {
            if self.story.has_state(stack) {
                self.tear_down(stack, json!({"deleteData": true}));
            }
        }
        // A database goes, then its snapshot, then the key, and each of them may be under the other prefix.
        for _ in 0..5 {
            if !self.alarms.is_empty() || self.oracle.needless().is_empty() {
                break;
            }
            self.story.pass_days(15);
            PREFIXES.iter().for_each(|prefix| self.tidy(prefix));
        }
        let left = self.oracle.needless();
        if left.is_empty() {
            self.story.sim.count("accounts emptied");
        } else if self.alarms.is_empty() && has_settled(&self.story.sim) {
            self.alarms.push(format!("these are never deleted: {left:?}"));
        }
    }
}
