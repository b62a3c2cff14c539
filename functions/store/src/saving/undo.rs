//! Ends the choices for deployed data. [`Choices`] has the rule.
//!
//! It takes no lock. It reads the choices, then checks that no one is changing the stack, and removes only the choices that it has
//! read. So a teardown that begins meanwhile can only retain too much. The marks change last: after a crash, the data is still saved.

use std::collections::{BTreeMap, BTreeSet};

use ebb_api::saving::UndoAnswer;
use ebb_engine::Node;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::saving::{Choices, FoundChoice, NamedData, StackRecords};
use ebb_engine::stored::mark::Holder;
use ebb_model::message::verbatim;
use ebb_model::{Result, Run, text};

use super::{Saver, read, saved_stack};
use crate::cdkd::state_file;
use crate::leftovers::{self, Lists};
use crate::{marks, try_at_once};

const CHANGED: &str = "the stack or its saved data have changed since Ebb showed them. Run the command again";

impl Saver<'_> {
    /// Ends the saving of the data that the run's `retain_resources` names, if the answer has the digest that was `agreed`.
    /// Without `agreed`, it only says what would change.
    pub async fn undo(self, run: &Run, agreed: Option<&str>) -> Result<UndoAnswer> {
        let records = read(self.bucket, run).await?;
        let mut problems = Vec::new();
        let all = self.choices_of_names(run, &records, &mut problems).await?;
        if !problems.is_empty() {
            return Ok(UndoAnswer { problems, ..UndoAnswer::default() });
        }
        let mut stacks = BTreeSet::new();
        let mut data = Vec::new();
        let mut seen = String::new();
        for choices in &all {
            stacks.insert(choices.node.stack.clone());
            stacks.extend(records.inside(choices.node).iter().map(|node| node.stack.clone()));
            let named = NamedData { nodes: vec![choices.node.clone()], ..NamedData::default() };
            data.extend(records.describe(run, &named).into_iter().map(|chosen| choices.describe(chosen)));
            seen += &format!("{:?}", choices.in_marks);
        }
        if let Some(why) = self.why_not_deployed(&run.key(), &stacks).await? {
            return Ok(UndoAnswer::impossible(&why));
        }
        let digest = text::digest(format!("{data:?}{seen}").as_bytes());
        match agreed {
            Some(agreed) if agreed != digest => return Ok(UndoAnswer::impossible(CHANGED)),
            Some(_) => {
                self.free_items(run, &all).await?;
                self.end(run, &all).await?;
            }
            None => {}
        }
        Ok(UndoAnswer { data, digest, is_undone: agreed.is_some(), ..UndoAnswer::default() })
    }

    /// Returns the choices of each resource that the run names. Adds a problem for each name that does not mean exactly one
    /// saved, deployed resource.
    async fn choices_of_names<'a>(
        self,
        run: &'a Run,
        records: &'a StackRecords,
        problems: &mut Vec<String>,
    ) -> Result<Vec<Choices<'a>>> {
        let by_name = records.find_deployed(run)?;
        let named: Vec<&str> = by_name.iter().flatten().map(|node| node.id.as_str()).collect();
        let lists = Lists::default().everywhere(self.bucket).await?;
        let mut reads = Vec::new();
        for node in by_name.iter().flatten() {
            reads.push(self.choices_in_marks(run, records, node, &named));
        }
        let mut of_each_node = try_at_once(reads).await?.into_iter();
        let mut all: Vec<Choices<'a>> = Vec::new();
        for (typed, nodes) in run.retain_resources.iter().zip(&by_name) {
            let mut found = Vec::from_iter(of_each_node.by_ref().take(nodes.len()));
            for choices in &mut found {
                for (key, list) in &lists {
                    choices.add_list(key, list);
                }
            }
            match the_saved_one(typed, found) {
                Ok(one) if all.iter().any(|known| known.node.id == one.node.id) => {}
                Ok(one) => all.push(one),
                Err(why) => problems.push(text::brief(&why, 400)),
            }
        }
        Ok(all)
    }

    /// Collects the choices in the marks of `node`, and of the data inside it if it is a nested stack. `named` are the IDs of all
    /// that the request names.
    async fn choices_in_marks<'a>(
        self,
        run: &'a Run,
        records: &StackRecords,
        node: &'a Node,
        named: &[&str],
    ) -> Result<Choices<'a>> {
        let around = saved_stack(self.bucket, &run.key().sibling(&node.stack), named).await?;
        let mut choices = Choices::new(run, node, around.as_deref());
        for found in self.holders_of(run, node).await? {
            let other_state = match choices.other_stack(&found.holder) {
                Some(key) => state_file::read_only(self.bucket, &key).await?,
                None => None,
            };
            choices.add_holder(found, other_state.as_ref());
        }
        for data in records.inside(node) {
            if saved_stack(self.bucket, &run.key().sibling(&data.stack), named).await?.is_none() {
                for found in self.holders_of(run, data).await? {
                    choices.add_holder_inside(found, data);
                }
            }
        }
        Ok(choices)
    }

    /// Returns every holder in the marks of `node`, each with the key of its mark.
    pub(super) async fn holders_of(self, run: &Run, node: &Node) -> Result<Vec<FoundChoice>> {
        let mut found = Vec::new();
        for path in MarkPaths::in_run(run).all_for(node) {
            for holder in marks::holders(self.bucket, &path).await? {
                found.push(FoundChoice { path: path.clone(), holder });
            }
        }
        Ok(found)
    }

    /// Takes the saved stores out of the marks of their items, as holders. An earlier teardown has marked the items of a
    /// saved store. While the store is saved, they stay without those marks, too.
    pub(super) async fn free_items(self, run: &Run, all: &[Choices<'_>]) -> Result<()> {
        let stacks: BTreeSet<&str> = all.iter().map(|choices| choices.node.stack.as_str()).collect();
        for stack in stacks {
            let state = state_file::read_written(self.bucket, &run.key().sibling(stack)).await?;
            let nodes = Node::all(state.iter().map(|state| (stack, state)));
            for choices in all {
                let mut changes = Vec::new();
                for item in choices.items(&nodes) {
                    changes.push(self.free_item(MarkPaths::in_run(run).resource(item), choices));
                }
                try_at_once(changes).await?;
            }
        }
        Ok(())
    }

    /// Removes the store's holders from the mark of one item.
    async fn free_item(self, path: String, choices: &Choices<'_>) -> Result<()> {
        marks::change(self.bucket, self.clock, &path, |mark| mark.holders.retain(|holder| !choices.holds_item(holder))).await
    }

    /// Removes the choices from the lists of leftovers, and then from the marks. It changes each object once. The mark of a
    /// nested stack changes after those of its data, so that a failure leaves the whole stack saved.
    pub(super) async fn end(self, run: &Run, all: &[Choices<'_>]) -> Result<()> {
        let mut by_list: BTreeMap<String, Vec<String>> = BTreeMap::new();
        let mut by_mark: BTreeMap<&str, Vec<&Holder>> = BTreeMap::new();
        let mut of_named = BTreeSet::new();
        for choices in all {
            of_named.extend(MarkPaths::in_run(run).all_for(choices.node));
            for (key, entries) in &choices.in_lists {
                by_list.entry(key.leftovers()).or_default().extend_from_slice(entries);
            }
            for FoundChoice { path, holder } in &choices.in_marks {
                by_mark.entry(path).or_default().push(holder);
            }
        }
        for (key, entries) in &by_list {
            leftovers::change(self.bucket, self.clock, key, |list| list.undo_choices(entries)).await?;
        }
        let (mut first, mut last) = (Vec::new(), Vec::new());
        for (path, ended) in &by_mark {
            let changes = if of_named.contains(*path) { &mut last } else { &mut first };
            changes.push(marks::change(self.bucket, self.clock, path, |mark| mark.holders.retain(|one| !ended.contains(&one))));
        }
        try_at_once(first).await?;
        try_at_once(last).await.map(drop)
    }
}

/// Returns the only resource whose saving can end, or else the problem for people. `found` has the choices of each deployed
/// resource with the name `typed`.
fn the_saved_one<'a>(typed: &str, mut found: Vec<Choices<'a>>) -> Result<Choices<'a>, String> {
    let name = verbatim(&text::brief(typed, 100));
    if found.is_empty() {
        return Err(format!(
            "the stack records no data with the name {name}. A leftover stays saved, until `ebb leftovers delete` confirms it"
        ));
    }
    let stays_saved = found.iter().find_map(|choices| choices.stays_saved.clone());
    found.retain(Choices::can_end);
    if found.len() > 1 {
        let ids: Vec<&str> = found.iter().map(|choices| choices.node.id.as_str()).collect();
        return Err(format!(
            "several saved resources have the name {name}. Write the ID of each that you mean: {}",
            ids.join(", ")
        ));
    }
    match (found.pop(), stays_saved) {
        (Some(one), _) => Ok(one),
        (None, Some(why)) => Err(format!("the data {name} stays saved, because {why}")),
        (None, None) => Err(format!("the data {name} is not saved, so leave that name out")),
    }
}
