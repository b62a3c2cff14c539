//! `ebb list`.

use ebb_core::base::text;
use ebb_core::lock::CLOSED;
use ebb_core::tell::client::{HeldLock, ListedStack, Question, Stacks, Standing};

use crate::app::App;
use crate::args::{PlaceFlags, WHERE, region};
use crate::clock;
use crate::error::{ExitCode, Result};
use crate::screen::{Screen, Tone};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Only stacks whose name or owner contains this text, in upper or lower case
    text: Option<String>,
    /// Only stacks in this region
    #[arg(long, value_name = "REGION", value_parser = region, help_heading = WHERE)]
    stack_region: Option<String>,
    #[command(flatten)]
    place: PlaceFlags,
}

pub(crate) async fn list(args: &Args, app: &App, screen: &Screen) -> Result<ExitCode> {
    let busy = screen.busy("Reading the states");
    let mut found: Stacks = app.ask(&Question::Stacks { place: args.place.place() }).await?;
    drop(busy);
    let (all, wanted) = (found.stacks.len(), args.text.as_deref().unwrap_or_default().to_lowercase());
    found.stacks.retain(|stack| {
        let has_text =
            [Some(&stack.stack), stack.owner.as_ref()].into_iter().flatten().any(|name| name.to_lowercase().contains(&wanted));
        has_text && args.stack_region.as_ref().is_none_or(|region| *region == stack.region)
    });
    if screen.is_json {
        screen.json(&found);
    } else if found.stacks.is_empty() {
        let place = text::display(&format!("under {}/ in bucket {}", found.prefix, found.bucket));
        screen.text("", if all == 0 { format!("There are no stacks {place}.") } else { format!("No stack {place} matches.") });
    } else {
        let mut rows = vec![screen.head(&["STACK", "REGION", "OWNER", "RESOURCES", "CHANGED", "STATUS"])];
        rows.extend(found.stacks.iter().map(|stack| row(stack, screen)));
        if found.stacks.iter().all(|stack| stack.owner.is_none()) {
            rows.iter_mut().for_each(|row| drop(row.remove(2)));
        }
        screen.table("", &rows);
    }
    if app.installation.paused {
        screen.warn("Ebb is paused, and refuses every teardown");
    }
    Ok(0)
}

fn row(stack: &ListedStack, screen: &Screen) -> Vec<String> {
    let or_dash = |text: Option<String>| text.filter(|text| !text.is_empty()).map_or("-".to_owned(), |text| text::display(&text));
    let status: Vec<String> =
        stack.status.iter().map(status).map(|(tone, words)| screen.paint(tone, text::display(&words))).collect();
    vec![
        text::display(&stack.stack),
        or_dash(Some(stack.region.clone())),
        or_dash(stack.owner.clone()),
        format!("{:>9}", or_dash(stack.resources.map(|resources| resources.to_string()))),
        or_dash(stack.last_modified.map(clock::ago)),
        status.join("; "),
    ]
}

fn status(standing: &Standing) -> (Tone, String) {
    match standing {
        Standing::Unreadable { error } => (Tone::Bad, format!("cannot be read ({})", error.run_result)),
        Standing::Locked { lock } => (Tone::Note, locked(lock)),
        Standing::Kept { kept: Some(kept) } => (Tone::Good, format!("kept until {} by {}", clock::when(kept.until), kept.who)),
        Standing::Kept { kept: None } => (Tone::Good, "kept, until a date that cannot be read".to_owned()),
        Standing::Protected { why } => (Tone::Good, format!("protected by {why}")),
        Standing::NeedsCdkd { .. } => (Tone::Bad, "only cdkd can delete it".to_owned()),
        Standing::DeletedInPart => (Tone::Note, "deleted in part".to_owned()),
    }
}

fn locked(lock: &HeldLock) -> String {
    match (lock.owner.as_str(), lock.operation.as_str()) {
        (_, CLOSED) if lock.is_of_ebb => "its teardown is ending".to_owned(),
        _ if lock.is_of_ebb => "being deleted".to_owned(),
        ("", _) => "locked".to_owned(),
        (owner, "") => format!("locked by {owner}"),
        (owner, operation) => format!("locked by {owner} for {operation}"),
    }
}
