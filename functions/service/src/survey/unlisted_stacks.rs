//! States of nested stacks that no parent lists. A first deployment that fails inside a nested stack leaves one. An empty one is
//! deleted with its parent. Any other stays, because nothing says that its resources are still the parent's.

use std::collections::BTreeMap;

use ebb_model::id::nesting;
use ebb_model::{Result, Row, RunResult, StackKey, text};
use ebb_store::at_once;
use ebb_store::cdkd::state_file;
use ebb_store::cdkd::state_file::StateFile;
use ebb_store::cdkd::unfinished::Unfinished;

use crate::neighbours::Neighbourhood;

#[derive(Debug, Default)]
pub(crate) struct Strays {
    pub(crate) empty: BTreeMap<String, StateFile>,
    /// Those that stay, each with the reason.
    pub(crate) staying: BTreeMap<String, String>,
}

enum Stray {
    Gone,
    Empty(Box<StateFile>),
    /// With the reason, and the nested stacks that it lists.
    Stays(String, Vec<String>),
}

/// Reads the states `keys`, which no resource of the run leads to.
pub(crate) async fn read(at: Neighbourhood<'_>, keys: Vec<StackKey>) -> Result<Strays> {
    let reads: Vec<_> = keys.iter().map(|key| judge(at, key)).collect();
    let judged = at_once(reads).await.into_iter().collect::<Result<Vec<Stray>>>()?;
    // These have a parent, whose own teardown deletes them.
    let listed = judged.iter().flat_map(|stray| if let Stray::Stays(_, nested) = stray { nested.clone() } else { Vec::new() });
    let listed: Vec<String> = listed.collect();
    let mut judged: Vec<_> = keys.iter().map(|key| key.stack.clone()).zip(judged).collect();
    judged.retain(|(stack, _)| !listed.contains(stack));
    // The deepest first, because a state that stays blocks those above it.
    judged.sort_by_key(|(stack, _)| std::cmp::Reverse(stack.len()));
    let mut strays = Strays::default();
    for (stack, stray) in judged {
        let below = strays.staying.keys().find(|other| nesting::is_nested_in(other, &stack)).cloned();
        match (stray, below) {
            (Stray::Gone, _) => {}
            (Stray::Empty(file), None) => drop(strays.empty.insert(stack, *file)),
            (Stray::Empty(_), Some(below)) => drop(strays.staying.insert(stack, format!("{below} is nested in it"))),
            (Stray::Stays(why, _), _) => drop(strays.staying.insert(stack, why)),
        }
    }
    Ok(strays)
}

/// Reads the state of a nested stack that no parent lists, and says whether it is gone, is empty, or stays and why.
async fn judge(at: Neighbourhood<'_>, key: &StackKey) -> Result<Stray> {
    let read = async {
        let file = state_file::read_accepting(at.bucket, key, at.guardrails.schemas);
        let (file, unfinished) = tokio::join!(file, Unfinished::read(at.bucket, key));
        let (Some(file), unfinished) = (file?, unfinished?) else { return Ok(Stray::Gone) };
        file.doc.check_region(&key.region)?;
        unfinished.refuse(key, &file.doc)?;
        let file = unfinished.add_journal(file);
        let why = match unfinished.warning(key) {
            _ if file.is_of_journal() => "its rollback journal records resources".to_owned(),
            _ if !file.doc.names_parent_of(key) => "its state names another parent".to_owned(),
            _ if !file.doc.is_empty() => "it records resources".to_owned(),
            Some(warning) => warning,
            None => return Ok(Stray::Empty(Box::new(file))),
        };
        let nested = file.doc.rows().filter(Row::is_nested_stack).map(|row| nesting::nested_name(&key.stack, &row.logical_id));
        Ok(Stray::Stays(why, nested.collect()))
    };
    let judged: Result<Stray> = read.await;
    match judged {
        Err(run_error) if run_error.run_result != RunResult::Error => Ok(Stray::Stays(run_error.message, Vec::new())),
        judged => judged,
    }
}

impl Strays {
    pub(crate) fn warnings(&self) -> impl Iterator<Item = String> {
        let warning = |(stack, why): (&String, &String)| {
            text::display(&format!(
                "the nested stack {stack} stays: no parent lists it, and {why}. It needs a teardown of its own"
            ))
        };
        self.staying.iter().map(warning)
    }
}
