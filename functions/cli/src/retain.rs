//! `ebb retain`.

use ebb_core::RunResult;
use ebb_core::tell::client::{RetainAnswer, RetainRequest};
use ebb_core::tell::payload::KeeperRequest;
use ebb_core::tell::view::{ProblemGroup, SavingWords};
use serde_json::json;

use crate::app::{App, INSTALLER};
use crate::args::StackFlags;
use crate::error::{Error, ExitCode, Result};
use crate::request::{quoting_stack, set_place};
use crate::screen::Screen;
use crate::{advice, problems};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// The stack's name, as cdkd shows it. The stack can be deployed or deleted
    stack: String,
    /// The data or the keys, by the names that a plan or `ebb leftovers` shows
    #[arg(value_name = "RESOURCE", required = true, value_delimiter = ',')]
    resources: Vec<String>,
    #[command(flatten)]
    at: StackFlags,
}

pub(crate) async fn retain(Args { stack, resources, at }: &Args, app: &App, screen: &Screen) -> Result<ExitCode> {
    let mut resources: Vec<String> = resources.iter().map(|name| name.trim().to_owned()).collect();
    resources.retain(|name| !name.is_empty());
    if resources.is_empty() {
        return Err(Error::invalid("nothing was saved: RESOURCE is empty. Name the data as a plan or `ebb leftovers` shows it"));
    }
    let place = at.place.place(app.home())?;
    let request = RetainRequest { place, stack: stack.clone(), region: at.stack_region.clone(), resources, dry_run: false };
    let answer = ask(&request, app).await;
    let answer = answer.map_err(|error| Error { message: format!("the data is not saved: {error}"), ..error })?;
    let groups = in_words(&request, &answer, app);
    problems::print_from_top(&groups, screen);

    let RetainAnswer { region, saving } = answer;
    let code = ExitCode::from(!saving.is_complete());
    let result = match code {
        0 => "Saved",
        _ if saving.risks.is_empty() => "NotSaved",
        _ => "AtRisk",
    };
    screen.json(&json!({
        "result": result, "exitCode": code, "message": groups.first().map(|group| &group.title), "stack": stack, "region": region,
        "saving": saving, "nextCommands": problems::commands_of(&groups),
    }));
    Ok(code)
}

pub(crate) async fn ask(request: &RetainRequest, app: &App) -> Result<RetainAnswer> {
    let checked = request.place.check_stack(&request.stack, request.region.as_deref());
    checked.map_err(|error| quoting_stack(error.into(), &request.stack))?;
    match app.change(json!(KeeperRequest::Retain(request.clone()))).await {
        // The function for operators has this result only for an action that it does not know.
        Err(error) if error.result == RunResult::InvalidRequest => {
            Err(Error::new(format!("the installed Ebb is too old for `ebb retain`, so update it with {INSTALLER}")))
        }
        answer => answer,
    }
}

pub(crate) fn in_words(request: &RetainRequest, answer: &RetainAnswer, app: &App) -> Vec<ProblemGroup> {
    let mut place = json!({"stack": request.stack, "region": request.region});
    set_place(&mut place, &request.place);
    let ebb = advice::brief(&app.global, &app.installation.account, None);
    SavingWords { ebb: &ebb, request: &place }.of(&answer.saving)
}
