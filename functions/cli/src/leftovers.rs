//! `ebb leftovers`.

use ebb_core::base::page::{count, sentence};
use ebb_core::base::text;
use ebb_core::record::leftovers::Kind;
use ebb_core::tell::client::{Leftover, Leftovers, Question};

use crate::app::App;
use crate::args::StackFlags;
use crate::clock;
use crate::error::{ExitCode, Result};
use crate::screen::{Screen, Tone};
use crate::teardown::show::{name_in, short_type};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Only what the teardowns of this stack have left
    stack: Option<String>,
    #[command(flatten)]
    at: StackFlags,
}

/// Exits with 1 if a list cannot be read, because the answer is then not complete.
pub(crate) async fn leftovers(Args { stack, at }: &Args, app: &App, screen: &Screen) -> Result<ExitCode> {
    let question = Question::Leftovers { place: at.place.place(), stack: stack.clone(), region: at.stack_region.clone() };
    let found: Leftovers = app.ask(&question).await?;
    if screen.is_json {
        screen.json(&found);
    } else if found.leftovers.is_empty() && found.errors.is_empty() {
        screen.text(
            "",
            "Nothing is listed. Retained resources, final snapshots, keys and log groups appear here after a teardown.",
        );
    } else {
        for (n, of_run) in found.leftovers.chunk_by(|a, b| (&a.stack, &a.entry.run_id) == (&b.stack, &b.entry.run_id)).enumerate()
        {
            if n > 0 {
                screen.line("");
            }
            teardown(of_run, screen);
        }
    }
    if found.more > 0 {
        screen.warn(format!("{} missing here: name a stack to see its own", count(found.more, "older leftover")));
    }
    found.errors.iter().for_each(|error| screen.warn(text::display(&format!("a list is missing here: {error}"))));
    Ok((!found.errors.is_empty()).into())
}

fn teardown(leftovers: &[Leftover], screen: &Screen) {
    let Some(Leftover { stack, entry }) = leftovers.first() else { return };
    let owner = entry.owner.as_ref().map_or_else(String::new, |owner| format!(", owner {owner}"));
    let facts = text::display(&format!("({}{owner}, torn down {})", stack.region, clock::when(entry.left_at)));
    screen.line(format!("{} {}", screen.paint(Tone::Strong, text::display(&stack.stack)), screen.paint(Tone::Soft, facts)));
    for Leftover { entry, .. } in leftovers {
        let origin = name_in(&stack.stack, &entry.id);
        let kind = match entry.kind {
            Kind::FinalSnapshot => "final snapshot of ",
            Kind::Backups => "backups of ",
            _ => "",
        };
        let name = if entry.physical_id.is_empty() { origin.clone() } else { text::display(&entry.physical_id) };
        screen.line(format!(
            "  {name} {}",
            screen.paint(Tone::Soft, format!("({kind}{}, {origin})", short_type(&entry.resource_type)))
        ));
        let unverified = if entry.unverified { " Ebb has not checked that it exists." } else { "" };
        screen.text("    ", sentence(&text::display(&entry.why)) + unverified);
        entry.link.iter().filter(|_| screen.is_verbose).for_each(|link| screen.line(format!("    {}", text::display(link))));
    }
}
