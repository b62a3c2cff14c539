//! Finds the saved data of all deployed stacks under a prefix.
//!
//! The key of a mark is a hash, and the index of states has other hashes. So only the content of a mark or of a state tells which
//! belong together. Ebb reads the marks or the states, whichever are fewer, and a warm container reads only those that have changed.

use std::collections::BTreeMap;

use ebb_api::saving::saved::SavedInStack;
use ebb_engine::marks::holder::Gone;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::restore::since::Since;
use ebb_engine::stored::mark::Holder;
use ebb_engine::{Node, migrate};
use ebb_model::{Bucket, Layout, Result, Run, StackKey, StackRef, StateDoc, root_of};

use crate::marks::retained::{FOLDER, Unwritten, read_among};
use crate::{IndexedState, StateIndex, objects_under, try_at_once};

/// The ETag of each mark, by its key.
type Marks = BTreeMap<String, String>;

/// Returns the saved data of each deployed stack that has some, by name and region. A nested stack counts as a part of its root.
/// A state that cannot be read shows no data.
pub async fn in_deployed_stacks(bucket: &dyn Bucket, index: &StateIndex, prefix: &str) -> Result<Vec<SavedInStack>> {
    let marks = Marks::from_iter(objects_under(bucket, FOLDER).await?);
    if marks.is_empty() {
        return Ok(Vec::new());
    }
    let states = index.stacks(bucket, prefix).await?;
    let mut by_root: BTreeMap<StackRef, Vec<&IndexedState>> = BTreeMap::new();
    for state in states.iter().filter(|state| state.summary().is_some()) {
        let Some(region) = state.listed.region.clone() else { continue };
        by_root.entry(StackRef { stack: root_of(&state.listed.stack).to_owned(), region }).or_default().push(state);
    }
    let choices = if marks.len() <= states.len() { Some(read_choices(bucket, index, &marks).await?) } else { None };
    let mut reads = Vec::new();
    for (StackRef { stack, region }, own) in by_root {
        let run = Run::for_stack(StackKey::new(prefix, &stack, &region));
        if choices.as_ref().is_none_or(|choices| may_have_one(choices, &run, &own)) {
            reads.push(saved_in_stack(bucket, index, &marks, run, own));
        }
    }
    let mut all = try_at_once(reads).await?;
    all.retain(|saved| !saved.data.is_empty());
    Ok(all)
}

/// Returns the choices in all these marks. A mark that cannot be parsed adds none.
async fn read_choices(bucket: &dyn Bucket, index: &StateIndex, marks: &Marks) -> Result<Vec<Holder>> {
    let reads: Vec<_> = marks.iter().map(|(path, etag)| index.listed_object(bucket, path, etag)).collect();
    let mut choices = Vec::new();
    for (path, object) in marks.keys().zip(try_at_once(reads).await?) {
        if let Some(mark) = object.and_then(|object| migrate::mark(path, &object.body).ok()) {
            choices.extend(mark.holders.into_iter().filter(|holder| holder.kind.is_choice()));
        }
    }
    Ok(choices)
}

/// Says whether the summaries of a stack's states show a resource that one of the choices may be for.
fn may_have_one(choices: &[Holder], run: &Run, states: &[&IndexedState]) -> bool {
    let mut summaries = states.iter().filter_map(|state| state.summary());
    summaries.any(|summary| choices.iter().any(|choice| choice.may_be_in_stack(run, &summary.identities)))
}

/// Reads the states and marks of one stack with its nested stacks, and returns its saved data.
async fn saved_in_stack(
    bucket: &dyn Bucket,
    index: &StateIndex,
    marks: &Marks,
    run: Run,
    states: Vec<&IndexedState>,
) -> Result<SavedInStack> {
    let mut data = Vec::new();
    for state in states {
        let layout = if state.listed.legacy { Layout::Legacy } else { Layout::Regional };
        let object = index.object(bucket, state).await?;
        let Some(doc) = object.and_then(|object| StateDoc::parse_to_read(&object.body, layout).ok()) else { continue };
        data.extend(doc.rows().filter(|row| row.is_data_for_choices()).map(|row| Node::new(&state.listed.stack, row)));
    }
    let marked = Vec::from_iter(
        (0..data.len()).filter(|&n| MarkPaths::in_run(&run).all_for(&data[n]).iter().any(|path| marks.contains_key(path))),
    );
    let spared = read_among(bucket, &run, &data, marked, &Gone::default(), &Unwritten::new()).await?;
    let data = Since::saved_among(&run.stack, &data, &spared).into_values().collect();
    Ok(SavedInStack { stack: StackRef { stack: run.stack, region: run.region }, data })
}
