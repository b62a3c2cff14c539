//! `ebb report`.

use std::path::PathBuf;

use ebb_core::base::text;
use ebb_core::tell::client::{Page, Question, ReportOf};
use serde_json::json;

use crate::app::App;
use crate::args::StackFlags;
use crate::error::{Error, ExitCode, Result};
use crate::screen::Screen;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// The stack whose latest teardown or plan it is
    #[arg(required_unless_present = "sweep")]
    stack: Option<String>,
    /// Another run of the stack than the latest
    #[arg(long, value_name = "ID", requires = "stack")]
    run: Option<String>,
    /// A sweep instead of a stack
    #[arg(long, value_name = "ID", conflicts_with_all = ["stack", "stack_region"])]
    sweep: Option<String>,
    /// The file to write [default: the stack and the run's ID, with .html]
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    at: StackFlags,
}

pub(crate) async fn report(args: &Args, app: &App, screen: &Screen) -> Result<ExitCode> {
    let stack = args.stack.clone().unwrap_or_default();
    let of = match &args.sweep {
        Some(id) => ReportOf::Sweep { sweep_id: id.clone() },
        None => ReportOf::Stack { stack: stack.clone(), region: args.at.stack_region.clone(), run_id: args.run.clone() },
    };
    let page: Page = app.ask(&Question::Report { place: args.at.place.place(), of }).await?;
    let name = match &args.sweep {
        Some(id) => format!("sweep-{id}"),
        None => format!("{stack}-{}", page.object.rsplit('/').next().unwrap_or_default().trim_end_matches(".report.html")),
    };
    let plain: String = name.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '-' }).take(200).collect();
    let file = args.output.clone().unwrap_or_else(|| format!("{plain}.html").into());
    let shown = text::display(&file.to_string_lossy());
    std::fs::write(&file, page.html)
        .map_err(|why| Error::new(format!("{shown} cannot be written ({why}): name another file with --output")))?;
    screen.line(format!("Saved the report as {shown}"));
    screen.json(&json!({"file": file.to_string_lossy(), "object": page.object}));
    Ok(0)
}
