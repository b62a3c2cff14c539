//! A sweep names its stacks only at its end. So during its notice, the history of a name asks the list of stacks.

use ebb_api::history::HistoryRun;
use ebb_api::list::search::StackSearch;
use ebb_api::list::{Next, Stacks};
use ebb_api::query::Question;
use ebb_model::text;

use crate::app::App;
use crate::args::StackFlags;
use crate::clock;
use crate::error::Result;
use crate::screen::Screen;

/// Says whether the run is a sweep of stacks that has a notice, has not ended, and is no dry run.
pub(super) fn has_notice(run: &HistoryRun) -> bool {
    run.ended_at.is_none() && run.notice_hours > 0 && !run.dry_run && !run.only_leftovers
}

/// Says what the running sweeps do with the stacks that `name` finds.
pub(super) async fn show(name: &str, at: &StackFlags, app: &App, screen: &Screen) -> Result<()> {
    let search = StackSearch::parse(name)?;
    let question = Question::Stacks { place: at.place.place(app.home())?, dates_for: Some(vec![name.to_owned()]) };
    let listed: Stacks = app.ask(&question).await?;
    for one in &listed.stacks {
        let is_there = at.stack_region.as_ref().is_none_or(|region| *region == one.region);
        if !is_there || !search.finds(&one.stack, one.owner.as_deref()) {
            continue;
        }
        let stack = format!("{} in {}", one.stack, one.region);
        if let Some(Next::Announced { sweep, at }) = &one.next {
            let words = format!("The sweep {sweep} has announced {stack}: its teardown starts {}.", clock::when(*at));
            screen.text("", text::display(&words));
        } else if let Some(other) = &one.stays_with {
            screen.text("", text::display(&format!("{stack} was announced, but stays with {other}.")));
        }
    }
    Ok(())
}
