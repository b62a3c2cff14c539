//! The command that the installation serves: the `ebb` of its own version, for Linux on x86-64.

use crate::advice;
use crate::app::App;
use crate::error::Error;

/// The variable of the query function that has the command's address and its SHA-256. It is a part of the function's
/// configuration, so a command of any version can read it.
const VARIABLE: &str = "EBB_COMMAND";
const FILE: &str = "./ebb-linux-x86_64";
const RUNS_HERE: bool = cfg!(all(target_os = "linux", target_arch = "x86_64", target_env = "gnu"));

/// Adds to the refusal of a command of another version how to get the served one, if there is one that runs on this computer.
pub(crate) async fn with_way_to_get(refusal: Error, app: &App) -> Error {
    let served = if RUNS_HERE { variable(app).await } else { None };
    let Some((url, sum)) = served.as_deref().and_then(|served| served.split_once(' ')) else { return refusal };
    let effect = format!("To get the installation's own command, as {FILE}");
    refusal.with_command(&effect, advice::ebb(&app.global).download_command(url, sum, FILE))
}

async fn variable(app: &App) -> Option<String> {
    let function = app.lambda.get_function_configuration().function_name(format!("{}-query", app.name)).send().await.ok()?;
    function.environment?.variables?.remove(VARIABLE)
}
