//! Finds what cdkd has retained in the lives of a stack that it has ended itself.
//!
//! For example, `cdkd state destroy` retains a table and a bucket. `retained.json` names the table, because cdkd has generated its
//! name. The bucket has a name of the template, so only the events tell of it: one says that its logical ID was retained, and an
//! earlier one has its name.

use std::collections::BTreeMap;

use super::made::Creates;
use super::{History, Made, Name, PastRun, Place, StateNow, is_in_aws};
use crate::aws::S3_ROUNDING;
use crate::cdkd::state::RetainedFile;
use crate::{Instant, Row};

/// The `retained.json` of a stack or of one of its nested stacks.
#[derive(Clone, Debug)]
pub struct FileOfStack {
    pub stack: String,
    pub file: RetainedFile,
    pub written_at: Instant,
}

impl FileOfStack {
    /// Says whether someone has written the file empty after the destroy that ended at this time. S3 dates both, and a destroy
    /// writes the file before its last event, so no margin is needed. One would miss a script that hands the data over at once.
    pub fn is_emptied_after(&self, end: Instant) -> bool {
        self.file.entries().is_empty() && self.written_at > end
    }
}

#[derive(Clone, Debug)]
pub struct RetainedByCdkd {
    pub stack: String,
    /// It has only a type and IDs. The physical ID is missing if cdkd has deleted the last event with it.
    pub row: Row,
    /// When it had been retained, by the clock of S3.
    pub at: Instant,
    /// When its destroy had ended. Without events, that is the same time.
    pub ended_at: Instant,
    /// The ID of the destroy. `None` if its events are gone.
    pub run_id: Option<String>,
    /// `None` unless the events show that a deployment has made it, and no one may have handed it over since.
    pub made: Option<Made>,
    pub is_in_file: bool,
}

/// Returns what the `runs` of a stack, the oldest first, and its `files` say that cdkd has retained. It leaves out the lives that
/// Ebb has ended, because their teardowns have listed that, and the present life, because its teardown will.
pub fn retained_by_cdkd(runs: &[PastRun], files: &[FileOfStack], state: StateNow) -> Vec<RetainedByCdkd> {
    let mut found = Vec::new();
    for FileOfStack { stack, file, written_at } in files {
        for (at, row) in file.rows() {
            let at = if at.is_set() { at } else { *written_at };
            let unproven =
                RetainedByCdkd { stack: stack.clone(), row, at, ended_at: at, run_id: None, made: None, is_in_file: true };
            found.extend(with_its_life(unproven, runs, state));
        }
    }
    for in_events in in_events(runs, files) {
        let is_in_file = |known: &RetainedByCdkd| {
            let is_at_place = known.stack == in_events.stack && known.row.logical_id == in_events.row.logical_id;
            // The file can also have an earlier resource with this logical ID, which a deployment has replaced.
            let is_by_destroy = runs.iter().any(|run| Some(&run.id) == in_events.run_id.as_ref() && run.began_at() <= known.at);
            let is_same = known.row.physical_id == in_events.row.physical_id || is_by_destroy;
            known.is_in_file && is_at_place && known.run_id == in_events.run_id && is_same
        };
        if !found.iter().any(is_in_file) {
            found.push(in_events);
        }
    }
    found.retain(|one| is_in_aws(&one.row) && !is_named_later(one, runs));
    found.sort_by_key(|one| one.at);
    found
}

/// Adds to an entry of `retained.json` what the events say about the life in which it was written. Returns `None` if that life is a
/// teardown's to list.
fn with_its_life(entry: RetainedByCdkd, runs: &[PastRun], state: StateNow) -> Option<RetainedByCdkd> {
    // A run writes its last event after the file.
    let Some(writer) = runs.iter().position(|run| (run.began_at()..=run.written_at + S3_ROUNDING).contains(&entry.at)) else {
        return Some(entry);
    };
    let Some(end) = (writer..runs.len()).find(|n| runs[*n].ends_life(StateNow::Gone)) else {
        return (state == StateNow::Gone && !runs[writer].is_of_ebb()).then_some(entry);
    };
    if runs[end].is_of_ebb() || runs[writer].is_of_ebb() {
        return None;
    }
    // With `cdkd rollback`, a person chooses what stays.
    let is_by_template = runs[writer].is_deployment() || runs[writer].is_destroy();
    let made = if is_by_template { made_by(&runs[..end], &entry.stack, &entry.row) } else { None };
    Some(RetainedByCdkd { run_id: Some(runs[end].id.clone()), ended_at: runs[end].written_at, made, ..entry })
}

/// Returns what the events of cdkd's finished destroys call retained.
fn in_events(runs: &[PastRun], files: &[FileOfStack]) -> Vec<RetainedByCdkd> {
    let mut found = Vec::new();
    let mut current: BTreeMap<Place, Row> = BTreeMap::new();
    for (n, run) in runs.iter().enumerate() {
        let is_end = run.ends_life(StateNow::Gone) && !run.is_of_ebb();
        // `cdkd state orphan` writes the file again, and a later life can have taken the resource over.
        let is_last_word = n + 1 == runs.len() && files.iter().all(|file| file.written_at <= run.written_at);
        for line in &run.lines {
            match (&*line.event_type, &*line.operation) {
                ("RESOURCE_SUCCEEDED", "DELETE") => drop(current.remove(&line.place())),
                ("RESOURCE_SUCCEEDED", _) => drop(current.insert(line.place(), line.row())),
                ("RESOURCE_RETAINED", _) if is_end => {
                    let row = current.get(&line.place()).cloned().unwrap_or_else(|| line.row());
                    found.push(RetainedByCdkd {
                        stack: line.stack_name.clone(),
                        made: if is_last_word { made_by(&runs[..n], &line.stack_name, &row) } else { None },
                        row,
                        at: run.written_at,
                        ended_at: run.written_at,
                        run_id: Some(run.id.clone()),
                        is_in_file: false,
                    });
                }
                _ => {}
            }
        }
    }
    found
}

/// Returns when one of these runs has made the resource.
fn made_by(runs: &[PastRun], stack: &str, row: &Row) -> Option<Made> {
    History { creates: Creates::among(runs), ..History::default() }.made_earlier(stack, row)
}

/// Says whether a run after its destroy has had the resource again. That life decides about it.
fn is_named_later(retained: &RetainedByCdkd, runs: &[PastRun]) -> bool {
    let (Some(name), Some(end)) = (Name::from_row(&retained.row), &retained.run_id) else { return false };
    let later = runs.iter().filter(|run| run.id > *end).flat_map(|run| &run.lines);
    later.filter(|line| line.event_type == "RESOURCE_SUCCEEDED").any(|line| Name::from_row(&line.row()).as_ref() == Some(&name))
}
