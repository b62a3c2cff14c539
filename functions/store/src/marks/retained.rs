//! Reads and writes the marks under `ebb/retained/`: one object for each resource that a teardown retained although its template
//! does not say so. A state does not remember that: the next deployment writes the template's policy again, and a complete
//! teardown deletes the state. [`ebb_engine::marks`] judges the marks.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::leftovers::Entry;
pub use ebb_engine::marks::Spared;
use ebb_engine::marks::holder::{Gone, Holder};
use ebb_engine::marks::{FoundMark, MarkedLogs, choices, key_marks, own_key_mark};
use ebb_engine::retention::causes::disposition::Reasons;
use ebb_engine::retention::needs::{data_holders, emptied_elsewhere, keys_of_deleted_databases};
use ebb_engine::{Graph, Node, ResourceRecord, RunRecord, Status, marks as rule, migrate};
use ebb_model::cdkd::id_case::folded;
use ebb_model::cdkd::keys::{needed_key, retained_mark};
use ebb_model::{Bucket, BucketErrorKind, Clock, Code, Result, Run, StackKey, root_of};

use crate::cdkd::stacks::PAGE;
use crate::{marks, try_at_once};

pub(crate) const FOLDER: &str = "ebb/retained/";

/// Maps the path of a mark to entries that are not stored yet, and count as if the mark had them.
pub type Unwritten = BTreeMap<String, Vec<Holder>>;

/// Marks what the run retains by request, and what it retains for the data of other resources. Repeating it changes nothing.
pub async fn write(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, graph: &Graph) -> Result<()> {
    let (run, for_data) = (&record.run, &data_holders(record, graph));
    let retained = graph.nodes().iter().filter_map(|node| Some((node, record.resources.get(&node.id)?)));
    let writes = retained.filter(|(_, row)| row.is_retained()).map(|(node, row)| async move {
        let path = key_of(run, node);
        if row.has_reason(Code::RetainedByRequest) {
            marks::change(bucket, clock, &path, |mark| choices::note_request(mark, run, node)).await?;
        }
        let Some(mut holders) = for_data.get(&node.id).cloned() else { return Ok(()) };
        // The aliases of a key may be deleted before the next run, and the way to their marks with them.
        if ebb_catalog::is_kms_key(&node.row.resource_type)
            && let Some(key_id) = rule::key_of(&node.row)
        {
            for by_name in key_marks(graph, node) {
                let found = marks::holders(bucket, &by_name).await?.into_iter();
                holders.extend(found.filter(|holder| holder.needs_key(key_id, &run.region)).map(Holder::behind_alias));
            }
        }
        // Without a holder, it stays for a mark that exists already.
        if holders.is_empty() { Ok(()) } else { marks::add(bucket, clock, &path, &holders).await }
    });
    try_at_once(writes).await.map(drop)
}

/// In a run with `onlyLeftovers`, marks the leftovers that `retainResources` names, and those that someone has dismissed with an
/// earlier release.
pub async fn write_requests(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, graph: &Graph) -> Result<()> {
    let (run, listed) = (&record.run, &record.traces.listed);
    let is_named = |node: &&Node| listed.entries.get(&node.id).is_some_and(|entry| entry.is_named_by(run) && !entry.is_copy());
    let named = graph.nodes().iter().filter(is_named).filter(|node| !record.is_leftover_gone(&node.id));
    let writes = named.map(|node| async move {
        marks::add(bucket, clock, &key_of(run, node), &[Holder::request(run, node).as_listed(listed)]).await
    });
    try_at_once(Vec::from_iter(writes)).await?;
    let stays = |id: &str| record.resources.get(id).is_some_and(ResourceRecord::is_retained) && !record.is_leftover_gone(id);
    let dismissed = listed.entries.iter().filter(|(id, entry)| entry.lacks_dismissal_mark() && stays(id));
    let key = run.key();
    try_at_once(Vec::from_iter(dismissed.map(|(_, entry)| mark_dismissal(bucket, clock, &key, entry)))).await.map(drop)
}

/// Notes a dismissal in the mark of the leftover `entry`, and in the marks of what it needs.
pub(crate) async fn mark_dismissal(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, entry: &Entry) -> Result<()> {
    note_choice_in_needs(bucket, clock, key, entry).await?;
    marks::add(bucket, clock, &key_of_entry(key, entry), &[Holder::dismissal(key, entry)]).await
}

/// Makes the entries count that wait for a choice about the leftover `entry`, in the marks of what it needs. A leftover that a
/// person has chosen needs more of other stacks than one that only its policy retains.
pub(crate) async fn note_choice_in_needs(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, entry: &Entry) -> Result<()> {
    for path in &entry.facts.marks {
        marks::change(bucket, clock, path, |mark| mark.note_dismissal(entry, key)).await?;
    }
    Ok(())
}

/// Says whether the mark of the leftover `entry` of the list `key` may have a choice. The list lacks a choice that was made
/// during the teardown, or in another stack.
pub async fn may_be_chosen(bucket: &dyn Bucket, key: &StackKey, entry: &Entry) -> Result<bool> {
    let holders = marks::holders(bucket, &key_of_entry(key, entry)).await?;
    Ok(holders.iter().any(|holder| holder.kind.is_choice() || holder.is_unread()))
}

/// Returns the path of the mark of a leftover in the list `key`, as [`key_of`] does for a resource.
pub fn key_of_entry(key: &StackKey, entry: &Entry) -> String {
    let place = Run { prefix: key.prefix.clone(), region: key.region.clone(), ..Run::default() };
    key_of(&place, &Node { id: entry.id.clone(), ..Node::new(&key.stack, entry.row()) })
}

/// Holds the paths of the first marks in the bucket. In most buckets these are all, so that a run reads only the marks that
/// exist.
#[derive(Debug, Default)]
pub struct ListedMarks {
    paths: BTreeSet<String>,
    next: Option<String>,
    is_complete: bool,
    unwritten: Unwritten,
}

impl ListedMarks {
    pub async fn read(bucket: &dyn Bucket) -> Result<ListedMarks> {
        let mut listed = ListedMarks::default();
        listed.add_page(bucket).await.map(|()| listed)
    }

    #[must_use]
    pub fn with_unwritten(self, unwritten: Unwritten) -> ListedMarks {
        ListedMarks { unwritten, ..self }
    }

    async fn add_page(&mut self, bucket: &dyn Bucket) -> Result<()> {
        match bucket.list(FOLDER, self.next.take().as_deref(), PAGE).await {
            Ok(page) => {
                self.paths.extend(page.keys);
                (self.is_complete, self.next) = (page.next.is_none(), page.next);
                Ok(())
            }
            // Then each mark is read.
            Err(error) if error.kind == BucketErrorKind::Denied => Ok(()),
            Err(error) => Err(error.into()),
        }
    }

    /// Says whether the listing has got as far as `path`, and so tells whether that mark exists.
    fn has_passed(&self, path: &str) -> bool {
        self.is_complete || self.paths.last().is_some_and(|last| path <= last.as_str())
    }

    /// Says whether the mark `path` may exist and has to be read, because the listing has it or does not tell.
    pub fn may_have(&self, path: &str) -> bool {
        !path.starts_with(FOLDER) || self.paths.contains(path) || !self.has_passed(path)
    }

    /// Reads the marks of the log groups `names`.
    pub async fn log_groups(&self, bucket: &dyn Bucket, run: &Run, names: Vec<&str>) -> Result<MarkedLogs> {
        let paths = names.into_iter().map(|name| (name, retained_mark(&run.region, &format!("AWS::Logs\n{name}"))));
        let paths: Vec<(&str, String)> = paths.filter(|(_, path)| self.may_have(path)).collect();
        let found = try_at_once(Vec::from_iter(paths.iter().map(|(_, path)| marks::holders(bucket, path)))).await?;
        let mut marked = MarkedLogs::default();
        for ((name, _), holders) in paths.into_iter().zip(found) {
            marked.add(name, &holders);
        }
        Ok(marked)
    }

    /// Returns the handlers among `nodes` that would empty a resource outside `nodes` which someone has dismissed or has named in
    /// `retainResources`. A handler that `confirmResources` names is not among them.
    pub async fn chosen_elsewhere(&self, bucket: &dyn Bucket, run: &Run, nodes: &[Node]) -> Result<Reasons> {
        let mut emptied = emptied_elsewhere(nodes, &run.region);
        emptied.retain(|one| keys_of(run, &one.store).iter().any(|path| self.may_have(path)));
        let stores: Vec<Node> = emptied.iter().map(|one| one.store.clone()).collect();
        let chosen = read_among(bucket, run, &stores, 0..stores.len(), &Gone::default(), &self.unwritten).await?.chosen;
        Ok(choices::handlers_of(run, &emptied, &chosen))
    }

    /// Reads the marks of `nodes`, and returns which resources they retain. An entry that is `gone` does not count.
    pub async fn spared(mut self, bucket: &dyn Bucket, run: &Run, nodes: &[Node], gone: &Gone) -> Result<Spared> {
        let paths: Vec<Vec<String>> = nodes.iter().map(|node| keys_of(run, node)).collect();
        // Pages come one after the other, so they are read only while that saves many requests.
        while self.next.is_some() && paths.iter().flatten().filter(|path| !self.has_passed(path)).count() > self.paths.len() / 100
        {
            self.add_page(bucket).await?;
        }
        let may_exist =
            (0..nodes.len()).filter(|&n| paths[n].iter().any(|path| self.may_have(path) || self.unwritten.contains_key(path)));
        read_among(bucket, run, nodes, Vec::from_iter(may_exist), gone, &self.unwritten).await
    }
}

/// Says whether someone has saved this data since the run began. For a custom resource, that is the data which its handler
/// empties.
pub async fn is_saved_meanwhile(bucket: &dyn Bucket, run: &Run, node: &Node) -> Result<bool> {
    let mut paths = if node.row.is_data_for_choices() { keys_of(run, node) } else { Vec::new() };
    for emptied in emptied_elsewhere(std::slice::from_ref(node), &run.region) {
        paths.extend(keys_of(run, &emptied.store));
    }
    let holders = try_at_once(Vec::from_iter(paths.iter().map(|path| marks::holders(bucket, path)))).await?;
    Ok(holders.concat().iter().any(|holder| holder.is_saved_during(run)))
}

/// Reads the marks of the `nodes` at the positions `among`, and returns which resources they retain.
pub(crate) async fn read_among(
    bucket: &dyn Bucket,
    run: &Run,
    nodes: &[Node],
    among: impl IntoIterator<Item = usize>,
    gone: &Gone,
    unwritten: &Unwritten,
) -> Result<Spared> {
    let paths: Vec<(usize, String)> =
        among.into_iter().flat_map(|n| keys_of(run, &nodes[n]).into_iter().map(move |path| (n, path))).collect();
    let reads: Vec<_> = paths.iter().map(|(_, path)| marks::holders(bucket, path)).collect();
    let found = try_at_once(reads).await?;
    let mut marks = Vec::new();
    for ((node, path), stored) in paths.into_iter().zip(found) {
        marks.push(FoundMark { node, unwritten: unwritten.get(&path).cloned().unwrap_or_default(), path, stored });
    }
    Ok(Spared::from_marks(run, nodes, marks, gone))
}

/// Ends the choices and needs for the resources that the run has deleted in spite of their marks, and what its deleted data
/// needed.
pub async fn end_requests(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, graph: &Graph) -> Result<()> {
    let run = &record.run;
    if run.dry_run {
        return Ok(());
    }
    let is_deleted = |node: &&Node| record.resources.get(&node.id).is_some_and(|row| row.status == Status::Deleted);
    let may_be_marked = |node: &&Node| {
        let has_waited = record.traces.listed.holds.values().any(|needed| needed.contains(&node.id));
        has_waited || record.traces.marked.contains(&node.id) || run.confirms_id(&node.stack, &node.row.logical_id)
    };
    let ends = graph.nodes().iter().filter(may_be_marked).filter(is_deleted).map(|node| async move {
        let is_over = |holder: &Holder| choices::ends_with_delete(holder, record, node);
        for path in keys_of(run, node).into_iter().chain(own_key_mark(&node.row)) {
            marks::change(bucket, clock, &path, |mark| mark.holders.retain(|holder| !is_over(holder))).await?;
        }
        Ok::<(), ebb_model::RunError>(())
    });
    try_at_once(ends).await?;
    if let Some(id) = choices::ended_nested_stack(record) {
        marks::change(bucket, clock, &key_by_id(run, &id), |mark| mark.holders.retain(|holder| !holder.kind.is_choice())).await?;
    }
    // An earlier run may have retained the database. Its final snapshot has an entry of its own in the mark.
    let mut deleted: BTreeMap<String, Vec<&Node>> = BTreeMap::new();
    for (node, key) in keys_of_deleted_databases(record, graph) {
        for path in [needed_key(key), mark_of_key(&run.region, key)] {
            deleted.entry(path).or_default().push(node);
        }
    }
    let ends = deleted.iter().map(|(path, nodes)| async move {
        let is_over = |holder: &Holder| nodes.iter().any(|node| holder.is_known_to_end_with(run, node));
        marks::change(bucket, clock, path, |mark| mark.holders.retain(|holder| !is_over(holder))).await
    });
    try_at_once(Vec::from_iter(ends)).await.map(drop)
}

/// Returns the path of the resource's mark. The mark belongs to the resource in AWS, whichever stack records it later. Stored
/// marks depend on this rule.
pub fn key_of(run: &Run, node: &Node) -> String {
    key_with(run, node, folded)
}

/// Returns all paths under which a mark of the resource can be: today's first, and then that of version 1 if it differs.
pub fn keys_of(run: &Run, node: &Node) -> Vec<String> {
    let mut keys = Vec::from(migrate::spellings_in_marks().map(|spelling| key_with(run, node, spelling)));
    keys.dedup();
    keys
}

/// Returns the path of the resource's mark, with this `spelling` of its physical ID.
fn key_with(run: &Run, Node { id, row, .. }: &Node, spelling: fn(&str, &str) -> String) -> String {
    // Two types of a service can record the same resource, such as `Table` and `GlobalTable`.
    let service = row.resource_type.rsplit_once("::").map_or(&*row.resource_type, |(service, _)| service);
    // A handler can choose any id, and cdkd makes up that of a nested stack.
    let has_own_id = !ebb_catalog::is_custom_resource(&row.resource_type) && !row.is_nested_stack();
    if has_own_id && let Ok(address) = row.address() {
        let physical_id = spelling(&row.resource_type, address);
        let region = if ebb_catalog::is_global(&row.resource_type) { "global" } else { run.region.as_str() };
        retained_mark(region, &format!("{service}\n{physical_id}"))
    } else {
        key_by_id(run, id)
    }
}

/// Returns the path of the mark of a resource (`stack/LogicalId`) that has no identity in AWS, such as a nested stack.
pub(crate) fn key_by_id(run: &Run, id: &str) -> String {
    retained_mark(&run.region, &format!("{}\n{id}", run.prefix))
}

/// Returns the path that [`key_of`] gives the mark of the KMS key with this ID.
pub fn mark_of_key(region: &str, key_id: &str) -> String {
    retained_mark(region, &format!("AWS::KMS\n{key_id}"))
}

/// Returns the path of the mark of a whole stack with its nested stacks. That mark has the leftovers whose run could not read the
/// stack's state or list.
pub fn mark_of_unread(key: &StackKey) -> String {
    retained_mark(&key.region, &format!("Ebb::Unread\n{}/{}", key.prefix, root_of(&key.stack)))
}

/// Removes from the marks the entries whose data a teardown with `onlyLeftovers` has deleted, or has found gone. Repeating it
/// changes nothing.
pub async fn end_for_leftovers(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<()> {
    let listed = &record.traces.listed;
    if !listed.entries.keys().any(|id| record.is_leftover_gone(id)) {
        return Ok(());
    }
    // Nothing needs a resource that is gone.
    let mut marked_gone: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for node in listed.nodes(&record.run.stack).iter().filter(|node| record.is_leftover_gone(&node.id)) {
        for path in keys_of(&record.run, node).into_iter().chain(own_key_mark(&node.row)) {
            marked_gone.entry(path).or_default().push(node.row.resource_type.clone());
        }
    }
    let marked_gone = &marked_gone;
    let end = |path: String| async move {
        let is_for_gone =
            |holder: &Holder| marked_gone.get(&path).into_iter().flatten().any(|name| holder.ends_with_marked(name));
        let is_over = |holder: &Holder| match holder.is_retention() {
            true => record.has_ended_retention(holder),
            false => record.has_ended(holder) || record.has_outlived(holder) || is_for_gone(holder),
        };
        marks::change(bucket, clock, &path, |mark| mark.holders.retain(|holder| !is_over(holder))).await
    };
    let gone = listed.entries.iter().filter(|(id, _)| record.is_leftover_gone(id));
    let gone_paths =
        gone.flat_map(|(id, entry)| entry.facts.marks.iter().chain(record.traces.marks.get(id).into_iter().flatten()));
    let paths: BTreeSet<&String> = listed.marks.iter().chain(gone_paths).collect();
    // The mark of a key has copies of the entries that name it by an alias.
    let reads: Vec<_> = paths.iter().map(|path| marks::holders(bucket, path)).collect();
    let holders = try_at_once(reads).await?.concat();
    let keys = holders.iter().filter(|holder| record.has_ended(holder)).filter_map(|holder| holder.key.as_deref());
    let key_paths: BTreeSet<String> = keys.flat_map(|key| [mark_of_key(&record.run.region, key), needed_key(key)]).collect();
    try_at_once(Vec::from_iter(key_paths.into_iter().map(end))).await?;
    try_at_once(Vec::from_iter(paths.into_iter().cloned().map(end))).await.map(drop)
}
