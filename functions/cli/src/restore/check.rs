//! `ebb restore --check`, with which a restore script learns how far it has come, and makes sure that its data is saved for as
//! long as it has to be. Scripts that are written already rely on these words, outputs and exit codes.

use std::collections::BTreeMap;

use ebb_api::query::Place;
use ebb_engine::restore::ways_back::WaysBack;
use ebb_model::{RunResult, text};
use ebb_render::restore::check::{REPLACEABLE, other_data};
use ebb_render::restore::{Restore, is_restored, missing_imports};
use serde_json::json;

use super::saving::RestoredStack;
use crate::app::App;
use crate::error::{Error, ExitCode, Result};
use crate::screen::Screen;

const WRITE_AGAIN: &str = "Delete the script, and write a new one";
const MOST_NAMES: usize = 5;

/// Runs the check `what` of a restore script, and returns 0 if it passes.
pub(super) async fn check(
    what: &str,
    values: &[String],
    restore: &Restore<'_>,
    place: &Place,
    app: &App,
    screen: &Screen,
) -> Result<ExitCode> {
    match (what, values) {
        ("steps", [digest]) if *digest == restore.digest() => Ok(0),
        ("steps", [_]) => Err(Error::from_result(
            RunResult::Refused,
            format!("since this script was written, someone has deployed a stack, or has deleted its data. {WRITE_AGAIN}"),
        )),
        ("data", known) => same_data(known, restore),
        ("restored", imports) => restored(imports, restore),
        ("imported", imports) => imported(imports, restore, screen),
        ("saved", imports) => {
            let mut data = wanted(imports)?;
            data.retain(|logical_id, _| !logical_id.ends_with(REPLACEABLE));
            RestoredStack { ways: known_stack(restore)?, place, app }.save(data, screen).await
        }
        ("deployed", []) => {
            deployed(restore)?;
            RestoredStack { ways: known_stack(restore)?, place, app }.end_saving(screen).await
        }
        _ => Err(Error::invalid(
            "--check takes `data WORD…`, `steps DIGEST`, `saved ID=NAME…`, `imported ID=NAME…`, `deployed` or `restored ID=NAME…`",
        )),
    }
}

/// Fails if a teardown of the stack has left other data than the script has `known`.
fn same_data(known: &[String], restore: &Restore<'_>) -> Result<ExitCode> {
    let Some(ways) = only_stack(restore)? else { return Ok(0) };
    let stack = &ways.stack;
    let other = other_data(ways, known).ok_or_else(|| Error::new(format!("Ebb cannot tell what is left of {stack}")))?;
    if other.is_empty() {
        return Ok(0);
    }
    let names = text::first(&other, MOST_NAMES, ", ");
    let why = format!("since this script was written, a teardown of {stack} has left other data: {names}");
    Err(Error::from_result(RunResult::Refused, format!("{why}. {WRITE_AGAIN}. Data that this one has saved stays saved")))
}

/// Fails unless the stack is deployed with the data of these `ID=NAME` pairs.
fn restored(imports: &[String], restore: &Restore<'_>) -> Result<ExitCode> {
    if is_restored(only_stack(restore)?, &wanted(imports)?) {
        return Ok(0);
    }
    let names = restore.names.join(", ");
    let why = format!("this script has succeeded once, but Ebb no longer finds {names} deployed with that data");
    Err(Error::from_result(RunResult::Refused, format!("{why}. {WRITE_AGAIN}")))
}

/// Returns the one stack of the restore, or `None` if it has no state, no events and no leftovers. Fails if there are several.
fn only_stack<'a>(restore: &Restore<'a>) -> Result<Option<&'a WaysBack>> {
    if restore.stacks.len() > 1 {
        return Err(Error::invalid("this --check is for one stack: name it, and set --stack-region"));
    }
    Ok(restore.stacks.first().copied())
}

/// Returns the one stack of the restore, and fails if nothing is left of it.
fn known_stack<'a>(restore: &Restore<'a>) -> Result<&'a WaysBack> {
    let why = format!("nothing is left of {}. {WRITE_AGAIN}", restore.names.join(", "));
    only_stack(restore)?.ok_or_else(|| Error::from_result(RunResult::StackNotFound, why))
}

/// Parses `ID=NAME` pairs into physical IDs by logical ID.
fn wanted(imports: &[String]) -> Result<BTreeMap<String, String>> {
    let mut wanted = BTreeMap::new();
    for import in imports {
        let Some((logical, physical)) = import.split_once('=') else {
            return Err(Error::invalid(format!(
                "this --check takes a logical ID, = and a name in AWS, not {import}. {WRITE_AGAIN}"
            )));
        };
        wanted.insert(logical.to_owned(), physical.to_owned());
    }
    Ok(wanted)
}

/// Prints the missing imports as the JSON that `cdkd import --resource-mapping-inline` takes. Returns 2 then, and 0 if none is
/// missing.
fn imported(imports: &[String], restore: &Restore<'_>, screen: &Screen) -> Result<ExitCode> {
    let missing =
        missing_imports(only_stack(restore)?, &wanted(imports)?).map_err(|why| Error::from_result(RunResult::Refused, why))?;
    if missing.is_empty() {
        return Ok(0);
    }
    screen.line(json!(missing).to_string());
    Ok(RunResult::Partial.exit_code())
}

/// Fails unless cdkd has deployed every stack of the restore.
fn deployed(restore: &Restore<'_>) -> Result<()> {
    let mut undeployed = restore.undeployed();
    // A deployed stack has a state, so Ebb would have found it.
    if restore.stacks.is_empty() {
        undeployed.extend(restore.names.iter().map(String::as_str));
    }
    if undeployed.is_empty() {
        return Ok(());
    }
    let names = undeployed.join(", ");
    Err(Error::from_result(
        RunResult::Refused,
        format!("cdkd has not deployed {names}. Does the CDK app have that stack, in this region?"),
    ))
}
