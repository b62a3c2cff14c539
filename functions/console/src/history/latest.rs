//! The latest failures, for the list of stacks.

use std::cmp::Reverse;

use ebb_core::Result;
use ebb_core::request::{NameInSweep, is_dry_run_name};
use ebb_core::tell::client::HistoryRun;
use ebb_store::try_at_once;

use super::{MAX_DESCRIBED, read};
use crate::Deps;
use crate::machines::{Listed, Machine};

/// The failed executions on the first page of the listing, the latest first.
pub(crate) struct Latest {
    teardowns: Vec<Listed>,
}

impl Latest {
    pub(crate) async fn list(deps: &Deps) -> Result<Latest> {
        Ok(Latest { teardowns: failed(Machine::Teardown, deps).await? })
    }

    /// The runs that may have left one of these `stacks`.
    pub(crate) async fn failures(&self, stacks: &[&str], deps: &Deps) -> Result<Vec<HistoryRun>> {
        if stacks.is_empty() {
            return Ok(Vec::new());
        }
        let may_matter =
            |name: &str| NameInSweep::parse(name).is_none_or(|name| stacks.iter().any(|stack| name.may_be_of(stack)));
        let teardowns = self.teardowns.iter().filter(|one| may_matter(&one.name)).take(MAX_DESCRIBED);
        let reads: Vec<_> = teardowns.map(|listed| read(listed, deps)).collect();
        let found = try_at_once(reads).await?.into_iter().flatten();
        Ok(found.filter(|known| known.run.attention.is_some()).map(|known| known.run.clone()).collect())
    }
}

async fn failed(machine: Machine, deps: &Deps) -> Result<Vec<Listed>> {
    let mut listed = deps.machines.page(machine, None).await?.executions;
    listed.retain(|one| one.failed && !is_dry_run_name(&one.name));
    listed.sort_by_key(|one| Reverse(one.ended_at));
    Ok(listed)
}
