//! `ebb restore --check`, with which a restore script learns how far it has come. Scripts that are written already rely on these
//! words, outputs and exit codes.

use std::collections::BTreeMap;

use ebb_core::RunResult;
use ebb_core::tell::view::restore::{Restore, missing_imports};
use serde_json::json;

use crate::error::{Error, ExitCode, Result};
use crate::screen::Screen;

pub(super) fn check(what: &str, values: &[String], restore: &Restore<'_>, screen: &Screen) -> Result<ExitCode> {
    match (what, values) {
        ("steps", [digest]) if *digest == restore.digest() => Ok(0),
        ("steps", [_]) => Err(Error::of(
            RunResult::Refused,
            "since this script was written, someone has deployed a stack, or has saved or deleted its data. \
             Delete the script, and write a new one",
        )),
        ("imported", imports) => imported(imports, restore, screen),
        ("saved", [id]) => saved(id, restore, screen),
        ("deployed", []) => deployed(restore),
        _ => Err(Error::invalid("--check takes `steps DIGEST`, `saved ID`, `imported ID=NAME…` or `deployed`")),
    }
}

fn saved(id: &str, restore: &Restore<'_>, screen: &Screen) -> Result<ExitCode> {
    let why = "--check saved needs one stack that Ebb knows, and its --stack-region";
    screen.line(restore.saving(id).ok_or_else(|| Error::invalid(why))?);
    Ok(0)
}

/// Prints the missing imports as the JSON that `cdkd import --resource-mapping-inline` takes.
fn imported(imports: &[String], restore: &Restore<'_>, screen: &Screen) -> Result<ExitCode> {
    if restore.stacks.len() > 1 {
        return Err(Error::invalid("--check imported is for one stack: name it, and set --stack-region"));
    }
    let mut wanted = BTreeMap::new();
    for import in imports {
        let Some((logical, physical)) = import.split_once('=') else {
            return Err(Error::invalid(format!("--check imported takes a logical ID, = and a name in AWS, not {import}")));
        };
        wanted.insert(logical.to_owned(), physical.to_owned());
    }
    let missing = missing_imports(restore.stacks.first().copied(), &wanted).map_err(|why| Error::of(RunResult::Refused, why))?;
    if missing.is_empty() {
        return Ok(0);
    }
    screen.line(json!(missing).to_string());
    Ok(RunResult::Partial.exit_code())
}

fn deployed(restore: &Restore<'_>) -> Result<ExitCode> {
    let undeployed = restore.undeployed();
    if undeployed.is_empty() {
        return Ok(0);
    }
    let names = undeployed.join(", ");
    Err(Error::of(
        RunResult::Refused,
        format!("cdkd has not deployed {names}. Does the CDK app have that stack, in this region?"),
    ))
}
