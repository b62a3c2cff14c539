//! Finds the needs that have no mark, because the state or the list of the needed resource was unreadable at the time.
//!
//! For example, a preview retains its database while the state of `Secrets` is malformed. The preview's teardown cannot tell whether
//! the password is in there, so it marks the whole stack `Secrets` as unread. After the repair, each run for `Secrets` sees that mark,
//! and works out what the preview's leftovers need, as a sweep of leftovers would.

use std::collections::BTreeSet;

use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::stored::mark::Holder;
use ebb_engine::waves::with_all_survivors;
use ebb_model::request::OnlyLeftovers;
use ebb_model::{Options, Result, Run, RunError, RunResult, StackKey};
use ebb_store::marks::retained;
use ebb_store::marks::retained::Unwritten;
use ebb_store::{leftovers, marks};

use crate::marks::other_stacks;
use crate::neighbours::Neighbourhood;
use crate::survey::only_leftovers::{first_record, survey_of_states};

/// Returns the entries that marks would have if the stack had been readable when other stacks were torn down. It writes nothing,
/// so a teardown and its plan get the same answer. Without such a mark, it makes no request.
pub(crate) async fn find(at: Neighbourhood<'_>, listed: &retained::ListedMarks) -> Result<Unwritten> {
    let (path, mut unwritten) = (MarkPaths::in_run(at.run).unread_stack(&at.run.stack), Unwritten::new());
    if !listed.may_have(&path) {
        return Ok(unwritten);
    }
    let holders = marks::holders(at.bucket, &path).await?;
    for key in holders.iter().filter_map(Holder::stack).collect::<BTreeSet<_>>() {
        let list = leftovers::read(at.bucket, &key).await.map_err(|error| with_way_out(leftovers::unusable(error), &path))?;
        let run = look_at_leftovers(key, at.run);
        let at = Neighbourhood { run: &run, ..at };
        let survey = survey_of_states(at, &list, &at.states().await?).await?;
        let (record, graph) = first_record(&run, survey, at.clock.now());
        for need in other_stacks::find(at, None, &with_all_survivors(record, &graph), &graph).await? {
            unwritten.entry(need.path).or_default().push(need.holder);
        }
    }
    Ok(unwritten)
}

/// Adds a way out to the error if access to a list of leftovers is denied. The list can be that of another team, which this role
/// may never read.
fn with_way_out(error: RunError, mark: &str) -> RunError {
    if error.run_result != RunResult::AccessDenied {
        return error;
    }
    let way_out = format!("Let Ebb read their file. If they need nothing of this stack, delete the object {mark} instead");
    error.run_result.because(format!("{}. These leftovers may need a resource of this stack. {way_out}", error.message))
}

/// Returns a dry run for all leftovers of this stack, without the options and the named resources of `run`. Without options, a
/// run for leftovers retains all that their teardown has retained.
fn look_at_leftovers(StackKey { prefix, stack, region }: StackKey, run: &Run) -> Run {
    Run {
        prefix,
        stack,
        region,
        dry_run: true,
        options: Options { only_leftovers: Some(OnlyLeftovers::All), ..Options::default() },
        retain_resources: Vec::new(),
        confirm_resources: Vec::new(),
        ..run.clone()
    }
}
