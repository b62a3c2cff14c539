//! `ebb previews`: lists the previews of pull requests, and deletes those that are due. The rules are in `ebb_engine::previews`.
//!
//! | file | what it has |
//! | --- | --- |
//! | `args` | the flags, and the options that they set |
//! | `look` | the list of stacks, and GitHub's answer for each preview |
//! | `work` | one preview on its way, and the words for its end |
//! | `queue` | which previews share a sweep, and when that starts |
//! | `sweeps` | one sweep, during which the command asks GitHub again and again |
//! | `tell` | the report to Ebb, and the comment on the pull request |
//! | `show` | what the command prints |

mod args;
mod look;
mod queue;
mod show;
mod sweeps;
mod tell;
mod work;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) use args::PreviewsArgs;
use args::{DeleteArgs, PreviewsCommand, Which};
use ebb_api::previews::ListInNotice;
use ebb_api::query::Place;
use ebb_engine::previews::next::Orders;
use ebb_engine::previews::records;
use ebb_github::GitHub;
use ebb_model::pull_request::Patterns;
use ebb_model::text::count;
use ebb_render::previews::{Outcome, Row, Words};

use crate::advice;
use crate::app::App;
use crate::args::Global;
use crate::error::{Error, ExitCode, Result};
use crate::screen::Screen;

/// One run of the command.
struct Job<'a> {
    app: &'a App,
    screen: &'a Screen,
    github: &'a GitHub,
    which: &'a Which,
    /// `None` if the command only lists.
    delete: Option<&'a DeleteArgs>,
    /// The plan that a person has agreed to, by number. With it, the run deletes nothing else.
    agreed: Option<BTreeMap<u64, Row>>,
    patterns: &'a Patterns,
    place: Place,
    scope: String,
    words: Words,
    /// It has the parameter `MaxStacks` from the first look on.
    orders: Cell<Orders>,
    warnings: RefCell<Vec<String>>,
    to_announce: RefCell<Vec<ListInNotice>>,
    /// What has failed apart from a preview.
    error: RefCell<Option<Error>>,
}

/// The end of a run.
struct End {
    rows: Vec<Row>,
    warnings: Vec<String>,
    error: Option<Error>,
}

/// Runs `ebb previews` and `ebb previews delete`.
pub(crate) async fn previews(args: &PreviewsArgs, global: &Global, screen: &Screen) -> Result<ExitCode> {
    let delete = args.command.as_ref().map(|PreviewsCommand::Delete(delete)| &**delete);
    let which = delete.map_or(&args.which, |delete| &delete.which);
    // A wrong input fails every run, and not only the one that first has something to delete.
    let own_patterns = which.own_patterns()?;
    delete.map_or(Ok(()), DeleteArgs::check)?;
    let app = &App::find(global).await?;
    let patterns = &own_patterns.map_or_else(|| args::default_patterns(&app.installation), Ok)?;
    let github = &which.github(patterns, &app.installation)?;
    let place = which.at.place.place(app.home())?;
    let job = |is_plan: bool| Job {
        app,
        screen,
        github,
        which,
        delete,
        agreed: None,
        patterns,
        place: place.clone(),
        scope: records::scope(patterns, which.at.stack_region.as_deref()),
        words: Words {
            ebb: advice::ebb(global),
            place: place.clone(),
            is_close: delete.is_some() && which.number.is_some(),
            is_plan,
        },
        orders: Cell::new(delete.map_or_default(|delete| delete.orders(is_plan))),
        warnings: RefCell::default(),
        to_announce: RefCell::default(),
        error: RefCell::default(),
    };
    if delete.is_some_and(|delete| delete.yes && !delete.dry_run) {
        return Ok(show::end(&app.asking_for_caller(job(false).run()).await?, screen));
    }
    let plan = job(true).run().await?;
    let due = plan.rows.iter().filter(|row| row.verdict.outcome == Outcome::WouldBeDeleted).count();
    if delete.is_none_or(|delete| delete.dry_run) || due == 0 {
        return Ok(show::end(&plan, screen));
    }
    show::print(&plan, screen);
    let previews = count(due, "preview");
    screen.confirm(&format!("delete {previews}"), &previews).await?;
    screen.line("");
    let agreed = Some(plan.rows.into_iter().map(|row| (row.number(), row)).collect());
    Ok(show::end(&Job { agreed, ..job(false) }.run().await?, screen))
}

impl Job<'_> {
    async fn run(self) -> Result<End> {
        let numbers = self.which.number.map(|number| BTreeSet::from([number]));
        let look = self.look(numbers, self.first_leftovers()).await?;
        if !look.listing.fits_any_stack && look.cases.iter().all(|case| case.preview.is_empty()) {
            let patterns = self.patterns.words().join(" ");
            self.warn(format!(
                "No stack fits {patterns}. If there are previews, compare the patterns with the names in ebb list. Case matters."
            ));
        }
        for stack in &look.listing.with_leading_zero {
            self.warn(format!(
                "{} belongs to no preview, because GitHub writes no number with a leading zero. Rename it, or let AllowStacks name it and use ebb destroy.",
                ebb_model::text::display(stack)
            ));
        }
        for warning in &look.listing.warnings {
            self.warn(ebb_model::text::sentence(warning));
        }
        let mut rows = self.work_off(look).await?;
        self.announce(&rows).await;
        rows.sort_by_key(Row::number);
        Ok(End { rows, warnings: self.warnings.take(), error: self.error.take() })
    }

    /// Whether the run deletes, stores and comments.
    fn is_real(&self) -> bool {
        !self.words.is_plan
    }

    fn deletes_everything(&self) -> bool {
        self.orders.get().deletes_everything
    }

    fn is_stopped(&self) -> bool {
        self.orders.get().is_stopped
    }

    fn warn(&self, warning: String) {
        let mut warnings = self.warnings.borrow_mut();
        if !warnings.contains(&warning) {
            warnings.push(warning);
        }
    }

    /// Lets the command fail in the end, after it has done what it can for the previews.
    fn fail_later(&self, error: Error) {
        self.error.borrow_mut().get_or_insert(error);
    }
}
