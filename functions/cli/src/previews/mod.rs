//! `ebb previews`: lists the previews of pull requests, and deletes those that are due. The rules are in `ebb_engine::previews`.
//!
//! | file | what it has |
//! | --- | --- |
//! | `args` | the flags, and the options that they set |
//! | `owner` | the patterns, and the repository that decides about them |
//! | `accounts` | the whole run: one account after the other |
//! | `elsewhere` | what a preview's stacks in another account hold |
//! | `reach` | where the run has not looked |
//! | `look` | the list of stacks, and GitHub's answer for each preview |
//! | `work` | one preview on its way, and the words for its end |
//! | `queue` | which previews share a sweep, and when that starts |
//! | `sweeps` | one sweep, during which the command asks GitHub again and again |
//! | `tell` | the report to Ebb, and the comment on the pull request |
//! | `show` | what the command prints, and tells a job on GitHub |

mod accounts;
mod args;
mod elsewhere;
mod look;
mod owner;
mod queue;
mod reach;
mod show;
mod sweeps;
mod tell;
mod work;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use accounts::Run;
pub(crate) use args::PreviewsArgs;
use args::{DeleteArgs, PreviewsCommand, Which};
use ebb_api::previews::ListInNotice;
use ebb_api::query::Place;
use ebb_engine::previews::next::{Mode, Orders};
use ebb_github::GitHub;
use ebb_model::pull_request::Patterns;
use ebb_model::text::count;
use ebb_render::previews::summary::Tense;
use ebb_render::previews::{Outcome, Row, Words};

use crate::app::App;
use crate::args::Global;
use crate::error::{Error, ExitCode, Result};
use crate::github_job::{self, GitHubJob};
use crate::screen::Screen;

/// The run of the command in one account.
struct Job<'a> {
    app: &'a App,
    screen: &'a Screen,
    github: &'a GitHub,
    which: &'a Which,
    /// The pull request of a close. A night has none.
    number: Option<u64>,
    /// `None` if the command only lists.
    delete: Option<&'a DeleteArgs>,
    /// The plan that a person has agreed to, by number. With it, the run deletes nothing else.
    agreed: Option<BTreeMap<u64, Row>>,
    patterns: &'a Patterns,
    place: Place,
    elsewhere: Vec<elsewhere::Elsewhere<'a>>,
    scope: String,
    words: Words,
    /// It has the parameter `MaxStacks` from the first look on.
    orders: Cell<Orders>,
    warnings: RefCell<Vec<String>>,
    to_announce: RefCell<Vec<ListInNotice>>,
    /// What has failed apart from a preview.
    error: RefCell<Option<Error>>,
}

/// The end of a run, in one account or in all.
#[derive(Default)]
struct End {
    rows: Vec<Row>,
    warnings: Vec<String>,
    /// Where the run has not looked.
    notes: Vec<String>,
    /// What has failed apart from a preview.
    errors: Vec<Error>,
    has_found_stacks: bool,
    is_stopped: bool,
}

/// Runs `ebb previews` and `ebb previews delete`.
pub(crate) async fn previews(args: &PreviewsArgs, global: &Global, screen: &Screen, job: Option<&GitHubJob>) -> Result<ExitCode> {
    let delete = args.command.as_ref().map(|PreviewsCommand::Delete(delete)| &**delete);
    let which = delete.map_or(&args.which, |delete| &delete.which);
    // A wrong input fails every run, and not only the one that first has something to delete.
    let own_patterns = which.own_patterns()?;
    delete.map_or(Ok(()), DeleteArgs::check)?;
    let event = match job {
        Some(job) if which.number.is_none() => job.pull_request()?,
        _ => None,
    };
    let app = &App::find(global).await?;
    let (named, all) = (which.named_repository(), &app.installation.previews);
    let patterns = &own_patterns.map_or_else(|| owner::default_patterns(named, all), Ok)?;
    let repository = owner::repository(named, patterns, all)?;
    // The numbers of the job's own repository mean nothing in another one.
    let number = which.number.or(event.filter(|_| github_job::is_of(repository)));
    let github = &args::github(repository)?;
    let run = Run { app, screen, github, repository, which, number, delete, patterns, places: accounts::places(which, app)? };
    if delete.is_some_and(|delete| delete.yes && !delete.dry_run) {
        return Ok(show::end(app.asking_for_caller(run.everywhere(Mode::Delete, None)).await?, Tense::Done, screen, job));
    }
    let mut plan = run.everywhere(Mode::Plan, None).await?;
    // A workflow that someone has left as a dry run would be green, and look like one that deletes.
    if job.is_some() && delete.is_some_and(|delete| delete.dry_run) {
        plan.notes
            .insert(0, "This was a dry run, so nothing was deleted. To delete, remove --dry-run from the workflow.".to_owned());
    }
    let due = plan.rows.iter().filter(|row| row.verdict.outcome == Outcome::WouldBeDeleted).count();
    if delete.is_none_or(|delete| delete.dry_run) || due == 0 {
        return Ok(show::end(plan, Tense::Plan, screen, job));
    }
    show::print(&plan, screen);
    let previews = count(due, "preview");
    screen.confirm(&format!("delete {previews}"), &previews).await?;
    screen.line("");
    Ok(show::end(run.everywhere(Mode::Delete, Some(&plan.rows)).await?, Tense::Done, screen, job))
}

impl Job<'_> {
    async fn run(self) -> Result<End> {
        let numbers = self.number.map(|number| BTreeSet::from([number]));
        let look = self.look(numbers, self.first_leftovers()).await?;
        let has_found_stacks = look.listing.fits_any_stack || look.cases.iter().any(|case| !case.preview.is_empty());
        for stack in &look.listing.with_leading_zero {
            self.warn(format!(
                "{} belongs to no preview, because GitHub writes no number with a leading zero. Rename it, or let AllowStacks name it and use ebb destroy.",
                ebb_model::text::display(stack)
            ));
        }
        for warning in &look.listing.warnings {
            self.warn(ebb_model::text::sentence(warning));
        }
        let rows = self.work_off(look).await?;
        self.announce(&rows).await;
        let (warnings, errors) = (self.warnings.take(), Vec::from_iter(self.error.take()));
        Ok(End { rows, warnings, notes: Vec::new(), errors, has_found_stacks, is_stopped: self.is_stopped() })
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
