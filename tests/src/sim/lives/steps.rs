//! What a team does between Ebb's runs over months. Ebb sees none of these steps, only the state that the last of them has left.

use std::time::Duration;

use ebb_model::time::days;
use ebb_testing::push_at_taken_name;
use serde_json::{Value, json};

use super::account::{FUNCTION, Id, Thing};
use super::story::{Story, key_of};
use super::{Part, parts};

/// What a stack was last deployed with.
#[derive(Clone, Debug, Default)]
pub(super) struct Template {
    pub(super) parts: Vec<Part>,
    pub(super) orphans: Vec<Part>,
}

/// Changes of a deployment. Each of them deploys the stack if it has no state.
impl Story {
    pub(super) fn template(&self, stack: &str) -> Template {
        match self.templates.get(&key_of(stack).state()) {
            Some(template) if self.has_state(stack) => template.clone(),
            _ => Template::default(),
        }
    }

    /// Deploys the stack again with these parts, each in place of its earlier row.
    fn deploy_changed(&mut self, stack: &str, changed: &[&Part]) {
        let Template { parts, orphans } = self.template(stack);
        let unchanged = parts.iter().filter(|part| changed.iter().all(|new| new.id() != part.id()));
        let parts: Vec<&Part> = unchanged.chain(changed.iter().copied()).collect();
        self.deploy_with_orphans(stack, &parts, &orphans.iter().collect::<Vec<_>>());
    }

    /// The stack's function, without variables.
    fn function_of(&self, stack: &str) -> Part {
        let recorded = self.template(stack).parts.into_iter().find(|part| part.id().is(FUNCTION));
        let mut function = recorded.unwrap_or_else(|| parts::function(&format!("{}Api", key_of(stack).stack)));
        function.row["properties"].as_object_mut().expect("properties").remove("Environment");
        Part { names: Vec::new(), ..function }
    }

    /// The stack's function gets the ARN of `used` in a variable, in place of any other.
    pub fn start_using(&mut self, stack: &str, used: &Part) {
        self.deploy_changed(stack, &[&self.function_of(stack).using(used)]);
    }

    pub fn stop_using(&mut self, stack: &str) {
        self.deploy_changed(stack, &[&self.function_of(stack)]);
    }

    /// Encrypts `data` with `key` from now on. What it has stored so far still needs the old key. A key that does not exist yet
    /// becomes a part of the stack.
    pub fn give_new_key(&mut self, stack: &str, data: &Part, key: &Part) {
        let data = data.encrypted(key);
        let changed = if self.exists(key) { vec![&data] } else { vec![key, &data] };
        self.deploy_changed(stack, &changed);
    }

    /// The stack exports the ARN of `part` under its logical ID, until its next deployment.
    pub fn export(&mut self, stack: &str, part: &Part) {
        let mut state = self.state(stack);
        state["outputs"][&part.logical_id] = part.arn().into();
        state["exportNames"] = json!([part.logical_id]);
        self.tell(format!("deploy {stack}"));
        self.put_state(&key_of(stack), state);
    }

    /// `consumer` imports `part` from `producer`, until the next deployment of one of them.
    pub fn import_value(&mut self, consumer: &str, producer: &str, part: &Part) {
        self.export(producer, part);
        let mut state = self.state(consumer);
        let source = key_of(producer).stack;
        state["imports"] = json!([{"sourceStack": source, "sourceRegion": state["region"], "exportName": part.logical_id}]);
        self.tell(format!("deploy {consumer}"));
        self.put_state(&key_of(consumer), state);
    }

    pub fn state(&self, stack: &str) -> Value {
        serde_json::from_slice(&self.sim.bucket.snapshot()[&key_of(stack).state()]).expect("a state")
    }

    /// `cdkd import` of a resource that exists.
    pub fn import(&mut self, stack: &str, part: &Part) {
        assert!(self.exists(part), "{:?} does not exist\n{self}", part.id());
        self.deploy_changed(stack, &[part]);
    }

    /// Adds a database from the latest snapshot of `source` to the stack, and returns it.
    pub fn restore(&mut self, stack: &str, name: &str, source: &Part, policy: &str) -> Part {
        let snapshot = self.snapshots(source).pop().unwrap_or_else(|| panic!("{:?} has no snapshot\n{self}", source.id()));
        let database = parts::restored(name, source, &snapshot.physical_id).policy(policy);
        self.deploy_changed(stack, &[&database]);
        database
    }
}

/// What other tools and people do.
impl Story {
    /// `cdkd destroy` follows each `DeletionPolicy`. It knows neither marks nor neighbours, and lists no leftovers.
    pub fn destroy_with_cdkd(&mut self, stack: &str) {
        self.tell(format!("cdkd destroys {stack}"));
        let now = self.now();
        let state = self.state(stack);
        for part in state["resources"].as_object().expect("resources").values().map(|row| Part::recorded("", row)) {
            if part.deletion_policy() == "Retain" || !self.exists(&part) {
                continue;
            }
            let mut contents = self.account().contents();
            if part.deletion_policy() == "Snapshot" {
                contents.take_snapshot(&part.id(), &format!("{}-by-cdkd-{}", part.physical_id(), now.as_millis()), now);
            }
            contents.remove(&part.id());
        }
        self.write_state(&key_of(stack), None);
        self.wait(Duration::from_secs(60));
    }

    /// A first deployment of yesterday has failed, because `table` has the name that it asks for.
    pub(super) fn fail_at_name(&mut self, stack: &str, table: &Part) {
        self.deploy(stack, &[]);
        self.pass_days(1);
        self.tell(format!("that deployment has failed at the name of {:?}", table.id()));
        let (now, _inside) = (self.now(), self.runtime.enter());
        for (key, body) in push_at_taken_name(&key_of(stack), &table.logical_id, table.physical_id(), now - days(1)) {
            self.sim.bucket.raw_put(&key, body);
            self.account().note_write(&key, now);
        }
    }

    /// No state knows of it, as after the restore of a backup.
    pub fn create_by_hand(&mut self, part: &Part) {
        self.tell(format!("someone creates {:?}", part.id()));
        self.account().contents().deploy(part, self.now());
    }

    pub fn take_snapshot(&mut self, database: &Part) -> Id {
        self.tell(format!("someone takes a snapshot of {:?}", database.id()));
        let name = format!("{}-by-hand-{}", database.physical_id(), self.now().as_millis());
        self.account().contents().take_snapshot(&database.id(), &name, self.now()).expect("a type with snapshots")
    }

    /// Someone copies a snapshot from elsewhere, and encrypts the copy with `key`. Only that key leads to it.
    pub fn copy_snapshot(&mut self, name: &str, key: &Part) -> Id {
        let id = Id::plain(ebb_catalog::copies::DATABASE, name);
        self.tell(format!("someone makes {id:?} with {:?}", key.id()));
        self.account().contents().things.insert(id.clone(), Thing { key: Some(key.id()), ..Thing::default() });
        id
    }

    /// AWS encrypts `data` with `key`, which no record shows, as with the default key of an account.
    pub fn encrypt_unrecorded(&mut self, data: &Part, key: &Part) {
        self.account().contents().things.entry(data.id()).and_modify(|thing| thing.key = Some(key.id()));
    }

    /// Like [`Story::delete_by_hand`], also for what no template has, such as a snapshot.
    pub fn delete_id_by_hand(&mut self, id: &Id) {
        self.tell(format!("someone deletes {id:?}"));
        self.account().contents().remove(id);
    }

    pub fn import_into_cloudformation(&mut self, stack: &str, part: &Part) {
        self.tell(format!("the CloudFormation stack {stack} imports {:?}", part.id()));
        self.account().contents().things.get_mut(&part.id()).expect("it exists").cloudformation_stack = Some(stack.to_owned());
    }

    /// Its CloudFormation stack retains it, and is deleted.
    pub fn release_from_cloudformation(&mut self, part: &Part) {
        self.tell(format!("CloudFormation lets go of {:?}", part.id()));
        let (now, mut contents) = (self.now(), self.account().contents());
        let thing = contents.things.get_mut(&part.id()).expect("it exists");
        (thing.cloudformation_stack, thing.let_go_at) = (None, Some(now));
    }

    /// The guide's schedule runs after each of these weeks.
    pub fn tidy_for_weeks(&mut self, weeks: usize) {
        for _ in 0..weeks {
            self.pass_days(7);
            self.tidy();
        }
    }
}
