//! Draws the next step of a random story, and takes those of cdkd and people.

use serde_json::json;

use super::{Generator, STACKS};
use crate::sim::lives::account::{Id, KEY, TABLE};
use crate::sim::lives::oracle::Life;
use crate::sim::lives::steps::Template;
use crate::sim::lives::story::key_of;
use crate::sim::lives::{Part, parts};

const BUCKET: &str = "AWS::S3::Bucket";
const DATABASE: &str = "AWS::RDS::DBInstance";
const SECRET: &str = "AWS::SecretsManager::Secret";

impl Generator {
    pub(super) fn step(&mut self) {
        let stack = *self.rng.pick(&STACKS);
        let Some(life) = self.oracle.lives.get(stack).cloned() else {
            return match self.rng.below(10) {
                0..=4 => self.deploy_anew(stack),
                5 | 6 => self.dismiss(),
                7 => self.delete_by_hand(),
                _ => self.clean_up(stack),
            };
        };
        match self.rng.below(if life.is_ending { 5 } else { 31 }) {
            0..=3 | 18..=20 => self.tear_down_at_random(stack, &life),
            4 | 5 => self.clean_up(stack),
            6 => self.rename(stack, life),
            7 | 8 => self.import(stack),
            9 | 10 => self.move_or_let_go(stack, life),
            11..=13 => self.use_for_a_while(stack),
            14 | 25 => self.give_new_key(stack, &life),
            15 | 16 => self.restore(stack),
            17 => self.destroy_with_cdkd(stack, &life),
            21 | 22 => self.grant_for_a_while(stack),
            23 | 24 => self.save_and_deploy_again(stack, &life),
            29 | 30 => self.save_during_deployment(stack, &life),
            _ => self.use_a_key_for_a_while(stack, &life),
        }
    }

    pub(super) fn name(&mut self, kind: &str) -> String {
        self.names += 1;
        format!("{kind}{}x", self.names)
    }

    fn policy(&self, part: &Part, other: &str) -> Part {
        part.policy(if self.rng.chance(600) { "Retain" } else { other })
    }

    /// One of the resources that exist.
    pub(super) fn any(&self, is_meant: impl Fn(&Id) -> bool) -> Option<Part> {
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
        if let Some(other) = other
            && self.rng.chance(400)
        {
            return other;
        }
        template.push(own.policy(self.rng.pick::<&str>(&["Retain", "Delete"])));
        own
    }

    /// The table, the bucket and the function have the same names in each life, so a life adopts what the last one has left.
    fn deploy_anew(&mut self, stack: &str) {
        let (mut template, stack_name) = (Vec::new(), key_of(stack).stack);
        let key = self.credential(parts::key, "Key", &mut template);
        let (table, bucket) = (parts::table(&format!("{stack_name}Orders")), parts::bucket(&format!("{stack_name}Files")));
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
            let function = parts::function(&format!("{stack_name}Api"));
            let is_store =
                |id: &Id| id.is(TABLE) || id.is(BUCKET) || id.resource_type.starts_with("AWS::RDS::") && !self.is_member(id);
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
        self.note_deployment(stack);
    }

    fn note_deployment(&mut self, stack: &str) {
        let Template { parts, orphans } = self.story.template(stack);
        self.rows.extend(parts.iter().map(|part| (part.id(), part.clone())));
        self.oracle.deployed(stack, Life { parts, orphans, is_ending: false });
        for (_, known) in self.oracle.known.iter_mut().filter(|(id, _)| id.is(BUCKET) && self.late_choices.contains(id)) {
            known.may_stay = true;
            known.is_chosen = true;
        }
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

    pub(super) fn is_member(&self, id: &Id) -> bool {
        self.rows[id].properties().contains_key("DBClusterIdentifier")
    }

    /// A stack imports one resource, without what that needs or what needs it.
    fn import(&mut self, stack: &str) {
        let is_whole = |id: &Id| {
            [TABLE, BUCKET, KEY, SECRET, DATABASE].iter().any(|resource_type| id.is(resource_type)) && !self.is_member(id)
        };
        let Some(part) = self.any(|id| is_whole(id) && self.is_free(id)) else { return };
        self.story.import(stack, &self.policy(&part, if part.id().is(DATABASE) { "Snapshot" } else { "Delete" }));
        self.story.sim.count(if part.id().is(KEY) || part.id().is(SECRET) {
            "imports of a key or a password"
        } else {
            "imports"
        });
        self.note_deployment(stack);
    }

    /// A leftover of one of these types, and a stack whose list has it.
    fn leftover(&self, types: &[&str]) -> Option<(Part, String)> {
        let list_of = |id: &Id| self.oracle.known[id].entries.keys().next_back().cloned();
        let is_meant =
            |id: &Id| types.iter().any(|resource_type| id.is(resource_type)) && !self.is_member(id) && self.is_free(id);
        let part = self.any(|id| is_meant(id) && list_of(id).is_some())?;
        list_of(&part.id()).map(|list| (part, list))
    }

    /// The stack's function uses a leftover. A run may see that, and another may see that the use has stopped.
    fn use_for_a_while(&mut self, stack: &str) {
        let Some((leftover, list)) = self.leftover(&[TABLE, BUCKET, DATABASE, SECRET]) else { return };
        self.story.start_using(stack, &leftover);
        self.note_deployment(stack);
        self.story.sim.count("uses of a leftover");
        self.maybe_clean_up(&list);
        if self.rng.chance(700) {
            self.story.stop_using(stack);
            self.note_deployment(stack);
            self.maybe_clean_up(&list);
        }
    }

    /// A role of the stack gets access to data of another stack, or to a leftover. A run for that stack follows.
    fn grant_for_a_while(&mut self, stack: &str) {
        let is_of_other = |id: &Id| self.oracle.record_of(id).is_none_or(|(owner, _)| owner != stack) && !self.is_ending(id);
        let Some(data) = self.any(|id| (id.is(TABLE) || id.is(BUCKET)) && is_of_other(id)) else { return };
        let role = parts::role(&self.name("Reader"));
        let grant = parts::grant(&role, &data);
        let before = self.oracle.lives[stack].clone();
        let mut life = before.clone();
        life.parts.extend([role.clone(), grant.clone()]);
        self.deploy(stack, life);
        self.story.sim.count("grants");
        if let Some(owner) = self.oracle.record_of(&data.id()).map(|(owner, _)| owner.to_owned()) {
            self.tear_down_at_random(&owner, &self.oracle.lives[&owner].clone());
        } else if let Some(list) = self.oracle.known[&data.id()].entries.keys().next_back().cloned() {
            self.clean_up(&list);
        }
        if self.rng.chance(500) && self.alarms.is_empty() {
            self.deploy(stack, before);
            for removed in [grant, role] {
                self.story.delete_by_hand(&removed);
                self.oracle.deleted_by_hand(&removed.id());
            }
        }
    }

    /// Someone saves data of a preview, and its pull request is reopened.
    fn save_and_deploy_again(&mut self, stack: &str, life: &Life) {
        let Some(data) = self.data_of(life) else { return };
        let is_dismissed = data.deletion_policy() == "Retain";
        self.tear_down_retaining(stack, json!({"deleteData": true}), (!is_dismissed).then_some(&data));
        if self.story.has_state(stack) || !self.alarms.is_empty() {
            return;
        }
        if is_dismissed {
            self.dismiss_in(stack, &data.id());
        }
        self.deploy_anew(stack);
        if self.oracle.record_of(&data.id()).is_some() {
            self.story.sim.count("deployments that adopt saved data");
        }
    }

    pub(super) fn data_of(&self, life: &Life) -> Option<Part> {
        self.any(|id| (id.is(TABLE) || id.is(BUCKET)) && life.parts.iter().any(|part| part.id() == *id))
    }

    pub(super) fn give_new_key(&mut self, stack: &str, life: &Life) {
        let Some(data) = self.data_of(life) else { return };
        let key = parts::key(&self.name("Key"));
        self.story.give_new_key(stack, &data, &self.policy(&key, "Delete"));
        self.story.sim.count("new keys");
        self.note_deployment(stack);
    }

    /// Data has a leftover key, and later a new one. A run may see the first of them.
    fn use_a_key_for_a_while(&mut self, stack: &str, life: &Life) {
        let Some((data, (key, list))) = self.data_of(life).zip(self.leftover(&[KEY])) else { return };
        self.story.give_new_key(stack, &data, &key);
        self.note_deployment(stack);
        self.maybe_clean_up(&list);
        self.give_new_key(stack, life);
    }

    fn restore(&mut self, stack: &str) {
        let sources: Vec<Part> =
            self.story.things().values().filter_map(|thing| Some(self.rows[thing.copy_of.as_ref()?].clone())).collect();
        let Some(source) = sources.get(self.rng.below(sources.len())) else { return };
        let name = self.name("Restored");
        self.story.restore(stack, &name, source, self.rng.pick::<&str>(&["Retain", "Snapshot"]));
        self.story.sim.count("restores");
        self.note_deployment(stack);
    }

    /// Not with a bucket that someone has spared: a later one with the same name would inherit that.
    fn destroy_with_cdkd(&mut self, stack: &str, life: &Life) {
        if life.parts.iter().map(Part::id).any(|id| id.is(BUCKET) && self.oracle.known[&id].is_chosen) {
            return;
        }
        self.story.destroy_with_cdkd(stack);
        self.story.sim.count("stacks that cdkd destroys");
        self.oracle.destroyed_by_cdkd(stack, &self.story.things());
    }

    /// The stack lets go of a resource. Another one may import it at once.
    fn move_or_let_go(&mut self, stack: &str, mut life: Life) {
        let Some(part) = self.data_of(&life) else { return };
        life.parts.retain(|other| other.id() != part.id());
        self.deploy(stack, life);
        let to = *self.rng.pick(&STACKS);
        match self.oracle.lives.get(to).filter(|life| to != stack && !life.is_ending).cloned() {
            Some(mut life) => {
                life.parts.push(part);
                self.story.sim.count("moves");
                self.deploy(to, life);
            }
            None => self.oracle.let_go(&part.id()),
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
        for stack in stacks {
            if self.dismiss_in(stack, id) {
                break;
            }
        }
    }

    /// Returns whether the list had it.
    fn dismiss_in(&mut self, stack: &str, id: &Id) -> bool {
        let is_listed = self.story.try_dismiss(stack, id);
        if is_listed {
            self.story.sim.count("dismissals");
            let known = self.oracle.known.entry(id.clone()).or_default();
            (known.is_spared, known.is_chosen) = (true, true);
        }
        is_listed
    }

    /// A table or a snapshot: for a later bucket with the same name, nothing could tell Ebb that it is another one.
    fn delete_by_hand(&mut self) {
        let snapshot = self.story.things().into_iter().find_map(|(id, thing)| thing.copy_of.map(|_| id));
        if let Some(snapshot) = snapshot
            && self.rng.chance(500)
        {
            self.story.delete_id_by_hand(&snapshot);
            return self.oracle.deleted_by_hand(&snapshot);
        }
        let is_used = |id: &Id| self.oracle.lives.values().flat_map(|life| &life.parts).any(|part| part.names.contains(id));
        let Some(table) = self.any(|id| id.is(TABLE) && self.is_free(id) && !is_used(id)) else { return };
        self.story.delete_by_hand(&table);
        self.oracle.deleted_by_hand(&table.id());
    }
}
