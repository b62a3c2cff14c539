//! Writes a person's choice to save data, and then looks for the teardowns that run. [`ebb_engine::saving`] has the rule.

mod deployed;
mod history;
mod overview;
mod records;
mod restore;
mod running;
mod undo;

use std::collections::BTreeMap;

use ebb_api::leftovers::dismiss::Dismissed;
use ebb_engine::guardrails::IgnoredPrefixes;
use ebb_engine::marks::changes;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::saving::{Among, NamedData, SavedData, StackRecords};
use ebb_engine::stored::list::Entry;
use ebb_engine::stored::mark::Holder;
use ebb_model::cdkd::keys::needed_key;
use ebb_model::id::nesting;
use ebb_model::request::saving::{Risk, Saving};
use ebb_model::{Bucket, Clock, Result, Run, RunResult, StackKey, text};
pub use overview::in_deployed_stacks;
use records::read;
pub use records::with_region;

use crate::{leftovers, marks, try_at_once};

#[derive(Clone, Copy)]
pub struct Saver<'a> {
    pub bucket: &'a dyn Bucket,
    pub clock: &'a dyn Clock,
    pub ignored: &'a IgnoredPrefixes,
}

/// The data that a request wants to save, before anything is written.
pub struct Wish {
    run: Run,
    records: StackRecords,
    pub named: NamedData,
    is_for_restore: bool,
}

impl Wish {
    /// Reads the stack's records, and finds the data that the run's `retain_resources` names. Without names, it is about all
    /// deployed data of the stack.
    pub async fn read(bucket: &dyn Bucket, run: &Run, among: Among) -> Result<Wish> {
        let mut records = read(bucket, run).await?;
        // A teardown takes only the names of its states or of its list.
        if among == Among::Both && !run.retain_resources.is_empty() {
            Box::pin(history::add(bucket, run, &mut records)).await?;
        }
        let named = if run.retain_resources.is_empty() { records.deployed_data() } else { records.find(run, among)? };
        Ok(Wish { run: run.clone(), records, named, is_for_restore: false })
    }

    /// Reads the stack's records, and finds the data of a restore's `imports`, which are names in AWS by logical ID.
    pub async fn for_restore(bucket: &dyn Bucket, run: &Run, imports: &BTreeMap<String, String>) -> Result<Wish> {
        let records = read(bucket, run).await?;
        let named = records.find_imports(run, imports)?;
        Ok(Wish { run: run.clone(), records, named, is_for_restore: true })
    }

    /// The answer if nothing is written.
    pub fn unsaved(&self) -> Saving {
        let unsaved = self.records.describe(&self.run, &self.named).into_iter().map(|data| data.id).collect();
        Saving { unsaved, problems: self.named.problems.clone(), ..Saving::default() }
    }
}

impl Saver<'_> {
    /// Writes the choices that save the data and its keys, and returns them with the risks of running teardowns. It is safe to
    /// repeat. A new request dates the choice anew, and so covers a table that someone has restored since the last one.
    pub async fn save(self, wish: &Wish) -> Result<Saving> {
        let Wish { run, records, named, is_for_restore } = wish;
        let chosen = records.describe(run, named);
        if chosen.is_empty() {
            return Ok(wish.unsaved());
        }
        let saved = records.saved_with(run, named);
        let paths = MarkPaths::in_run(run);
        let mut choices = Vec::new();
        for node in named.nodes.iter().chain(named.past.iter().map(|past| &past.node)) {
            let saving = Holder::saved(run, node);
            choices.push((paths.resource(node), if *is_for_restore { saving.for_restore() } else { saving }));
        }
        let inside = saved.nodes.iter().filter(|node| !node.row.is_nested_stack());
        for node in inside.filter(|node| named.nodes.iter().all(|one| one.id != node.id)) {
            choices.push((paths.resource(node), Holder::saved_with_its_stack(run, node)));
        }
        self.add_choices(choices).await?;
        self.save_leftovers(wish).await?;
        for (key, holders) in records.key_holders(run, &saved) {
            marks::change(self.bucket, self.clock, &needed_key(&key), |mark| holders.iter().for_each(|holder| mark.note(holder)))
                .await?;
        }
        let mut risks = self.risks(&saved).await;
        // A teardown that has ended since the first reading has no lock any more.
        if risks.is_empty() && !self.still_has(run, named).await? {
            risks.push(just_gone());
        }
        let keys = records.describe_keys(&run.stack, &saved);
        Ok(Saving { chosen, keys, risks, problems: named.problems.clone(), ..Saving::default() })
    }

    /// Reads the stack's records again, and says whether they still have all this data.
    async fn still_has(self, run: &Run, named: &NamedData) -> Result<bool> {
        let mut records = read(self.bucket, run).await?;
        if !named.past.is_empty() {
            Box::pin(history::add(self.bucket, run, &mut records)).await?;
        }
        Ok(records.still_has(named))
    }

    /// Marks the named leftovers as saved, and then records that in their list. The marks come first: they count in every list and
    /// for every later deployment.
    async fn save_leftovers(self, Wish { run, named, is_for_restore, .. }: &Wish) -> Result<()> {
        let (key, entries) = (&run.key(), &named.entries);
        if entries.is_empty() {
            return Ok(());
        }
        let marked = Vec::from_iter(entries.iter().filter(|entry| entry.needs_mark()));
        marks::write(self.bucket, self.clock, vec![changes::for_needs_of_chosen(key, &marked)]).await?;
        let mut choices = Vec::new();
        for entry in marked {
            let saving =
                if *is_for_restore { Holder::leftover_for_restore(run, entry) } else { Holder::saved_leftover(run, entry) };
            choices.push((MarkPaths::in_stack(key).leftover(entry), saving));
        }
        self.add_choices(choices).await?;
        // A list cannot say whose saving it has.
        if *is_for_restore {
            return Ok(());
        }
        Ok(leftovers::change(self.bucket, self.clock, &key.leftovers(), |list| list.save(entries)).await?)
    }

    /// Adds each choice to the mark at its path. The marks change side by side, so that a hundred fit into the function's minute.
    async fn add_choices(self, choices: Vec<(String, Holder)>) -> Result<()> {
        let mut by_path: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
        for (path, choice) in choices {
            by_path.entry(path).or_default().push(choice);
        }
        let mut writes = Vec::new();
        for (path, choices) in &by_path {
            writes.push(add_to_mark(self.bucket, self.clock, path, choices));
        }
        try_at_once(writes).await.map(drop)
    }

    /// Dismisses the entries of a stack that `is_meant` chooses.
    pub async fn dismiss(self, key: &StackKey, is_meant: impl Fn(&Entry) -> bool) -> Result<Dismissed> {
        let mut entries = leftovers::read(self.bucket, key).await?.entries;
        entries.retain(&is_meant);
        let dismissed = entries.iter().filter(|entry| entry.is_open(self.clock.now())).count();
        leftovers::dismiss(self.bucket, self.clock, key, &is_meant).await?;
        if entries.is_empty() {
            return Ok(Dismissed { dismissed, risks: Vec::new() });
        }
        let mut risks = self.risks(&SavedData::from_entries(key.clone(), entries.clone())).await;
        let listed: Vec<String> = leftovers::read(self.bucket, key).await?.entries.iter().map(Entry::key).collect();
        entries.retain(|entry| entry.is_data_for_choices() && !entry.ends_only_by_dismissal());
        if risks.is_empty() && entries.iter().any(|entry| !listed.contains(&entry.key())) {
            risks.push(just_gone());
        }
        Ok(Dismissed { dismissed, risks })
    }
}

/// Whether someone has saved this nested stack, or one that it is in.
pub async fn is_saved_stack(bucket: &dyn Bucket, key: &StackKey) -> Result<bool> {
    Ok(saved_stack(bucket, key, &[]).await?.is_some())
}

/// Returns the ID that the innermost saved stack among this one and those around it has in its parent, apart from the `ignored`
/// IDs. `None` if none is saved.
async fn saved_stack(bucket: &dyn Bucket, key: &StackKey, ignored: &[&str]) -> Result<Option<String>> {
    let mut stack = key.stack.as_str();
    while let Some((parent, logical_id)) = nesting::split_nested(stack) {
        let id = format!("{parent}/{logical_id}");
        let holders = marks::holders(bucket, &MarkPaths::in_stack(key).by_id(&id)).await?;
        if holders.iter().any(|holder| holder.kind.is_choice()) && !ignored.contains(&id.as_str()) {
            return Ok(Some(id));
        }
        stack = parent;
    }
    Ok(None)
}

/// Returns the risk that the record of the data has disappeared while it was being saved.
fn just_gone() -> Risk {
    Risk {
        why: "a teardown or a deployment has just removed the record of the data, and may have deleted it".to_owned(),
        lock_owner: None,
        is_of_lifecycle: false,
    }
}

/// Adds the choices to the mark at `path`, and fails if that mark cannot be read. Ebb never rewrites a mark that it cannot read,
/// so they would be lost with the repair.
async fn add_to_mark(bucket: &dyn Bucket, clock: &dyn Clock, path: &str, choices: &[Holder]) -> Result<()> {
    marks::add(bucket, clock, path, choices).await?;
    if marks::holders(bucket, path).await?.iter().any(Holder::is_unread) {
        let why =
            format!("Ebb cannot add the saving to the note {path}, which it cannot read: update Ebb, or delete that object");
        return Err(RunResult::MalformedState.because(text::display(&why)));
    }
    Ok(())
}
