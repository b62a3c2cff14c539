//! `ebb save --undo`.

use ebb_api::payload::KeeperRequest;
use ebb_api::saving::{UndoAnswer, UndoRequest};
use ebb_model::request::saving::UndoneData;
use ebb_model::text;
use ebb_render::actions::with_account;
use ebb_render::view::said;
use serde_json::json;

use crate::app::App;
use crate::error::{Error, ExitCode, Result};
use crate::request::quoting_stack;
use crate::screen::{Screen, Tone};

/// Shows the data, asks unless `is_agreed`, and ends its saving. Returns 1 if nothing was undone.
pub(super) async fn undo(request: UndoRequest, is_agreed: bool, app: &App, screen: &Screen) -> Result<ExitCode> {
    let stack = request.stack.clone();
    let account = app.account_of(&request.place).to_owned();
    request.place.check_stack(&stack, request.region.as_deref()).map_err(|error| quoting_stack(error.into(), &stack))?;
    let mut answer: UndoAnswer = app.change(&KeeperRequest::UndoRetain(request.clone())).await?;
    if answer.problems.is_empty() {
        print_data(&answer.data, &account, screen);
        if !is_agreed {
            screen.confirm("stop saving this data", &stack).await?;
        }
        let agreed = UndoRequest { region: answer.region, agreed: Some(answer.digest), ..request };
        let sent = app.change(&KeeperRequest::UndoRetain(agreed)).await;
        answer =
            sent.map_err(|error| Error { message: format!("some of the data may not be saved any more: {error}"), ..error })?;
    }
    let (result, tone, message) = if answer.is_undone {
        ("Undone", Tone::Good, "Undone. Nothing in AWS was changed.")
    } else {
        ("NotUndone", Tone::Bad, "Nothing was changed")
    };
    screen.gap();
    screen.text("", screen.paint(tone, if answer.is_undone { message.to_owned() } else { with_account(message, &account) }));
    for problem in &answer.problems {
        screen.text("  ", said(problem));
    }
    let code = ExitCode::from(!answer.is_undone);
    screen.json(&json!({
        "result": result, "exitCode": code, "message": message, "stack": stack, "region": answer.region, "data": answer.data,
        "account": account, "problems": answer.problems,
    }));
    Ok(code)
}

/// Prints each piece of data with what the next teardown does to it after the undo.
fn print_data(all: &[UndoneData], account: &str, screen: &Screen) {
    screen.text("", screen.paint(Tone::Note, with_account("After the undo, the template decides again", account)));
    for UndoneData { what, physical_id, next_teardown, saved_in, .. } in all {
        let name = if physical_id.is_empty() { what.clone() } else { format!("{what} ({physical_id})") };
        screen.text("  ", text::display(&name));
        screen.text("    ", said(next_teardown));
        if !saved_in.is_empty() {
            screen.text("    ", text::display(&format!("Someone has saved it as data of {}.", saved_in.join(" and "))));
        }
    }
}
