//! Takes a run through its accounts, one after the other, so that it needs no more of Lambda than a run in one account. Each account has
//! its own states, keeps and records, and an account that fails hides no other.

use std::cell::{Cell, RefCell};

use ebb_api::query::Place;
use ebb_engine::previews::next::Mode;
use ebb_engine::previews::records;
use ebb_github::GitHub;
use ebb_model::RunResult;
use ebb_model::pull_request::Patterns;
use ebb_render::previews::{Outcome, Row, Words};

use super::args::{DeleteArgs, Which};
use super::reach::Reach;
use super::{End, Job};
use crate::advice;
use crate::app::App;
use crate::error::{Error, Result};
use crate::screen::Screen;

/// What is the same in all accounts.
pub(super) struct Run<'a> {
    pub(super) app: &'a App,
    pub(super) screen: &'a Screen,
    pub(super) github: &'a GitHub,
    pub(super) repository: &'a str,
    pub(super) which: &'a Which,
    pub(super) number: Option<u64>,
    pub(super) delete: Option<&'a DeleteArgs>,
    pub(super) patterns: &'a Patterns,
    pub(super) places: Vec<Place>,
}

/// Returns a place for each account that the flags name, or else the one place of the other flags.
pub(super) fn places(which: &Which, app: &App) -> Result<Vec<Place>> {
    let flags = &which.at.place;
    if flags.accounts().is_empty() {
        return Ok(vec![flags.without_account()]);
    }
    flags.accounts().into_iter().map(|account| flags.place_in(account, app.home())).collect()
}

impl Run<'_> {
    /// Plans or deletes in every account. With the rows of an `agreed` plan, it deletes nothing else.
    pub(super) async fn everywhere(&self, mode: Mode, agreed: Option<&[Row]>) -> Result<End> {
        let (mut all, mut accounts) = (End::default(), Vec::new());
        let has_several = self.places.len() > 1;
        for place in &self.places {
            let account = self.app.account_of(place);
            accounts.push(account);
            if all.is_stopped {
                all.notes.push(format!("Ebb has not looked in account {account}, because the run was stopped."));
                continue;
            }
            let shown = has_several.then(|| account.to_owned());
            let mut job = self.job(place, mode);
            job.agreed = agreed
                .map(|rows| rows.iter().filter(|row| row.account == shown).map(|row| (row.number(), row.clone())).collect());
            match job.run().await {
                Ok(end) => all.add(end, shown),
                Err(error) if !has_several => return Err(error),
                // An Ebb that only serves other accounts needs no bucket in its own.
                Err(error) if error.result == RunResult::BucketNotFound && self.may_lack_bucket(place) => {}
                Err(error) => all.add(End { errors: vec![error], ..End::default() }, shown),
            }
        }
        if !all.has_found_stacks && (!has_several || all.errors.is_empty()) {
            let patterns = self.patterns.words().join(" ");
            let fix = "If there are previews, compare the patterns with the names in ebb list. Case matters.";
            all.warnings.insert(0, format!("No stack fits {patterns}. {fix}"));
        }
        if self.number.is_some() {
            drop_accounts_without_preview(&mut all.rows);
        }
        all.rows.sort_by_key(Row::number);
        let reach = Reach { repository: self.repository, patterns: self.patterns, accounts, region: self.region() };
        all.notes.extend(reach.gaps(&self.app.installation));
        Ok(all)
    }

    fn region(&self) -> Option<&str> {
        self.which.at.stack_region.as_deref()
    }

    fn may_lack_bucket(&self, place: &Place) -> bool {
        self.app.installation.may_lack_bucket && place.target.is_none() && place.bucket.is_none()
    }

    fn job(&self, place: &Place, mode: Mode) -> Job<'_> {
        let Run { app, screen, github, which, number, delete, patterns, .. } = *self;
        let is_close = delete.is_some() && number.is_some();
        Job {
            app,
            screen,
            github,
            which,
            number,
            delete,
            agreed: None,
            patterns,
            place: place.clone(),
            scope: records::scope(patterns, self.region()),
            words: Words { ebb: advice::ebb(&app.global), place: place.clone(), is_close, is_plan: mode != Mode::Delete },
            orders: Cell::new(delete.map_or_default(|delete| delete.orders(mode, number))),
            warnings: RefCell::default(),
            to_announce: RefCell::default(),
            error: RefCell::default(),
        }
    }
}

impl End {
    /// Adds the end in one account. `account` is `None` if the run has no other.
    fn add(&mut self, end: End, account: Option<String>) {
        let lead = account.as_ref().map_or_default(|account| format!("In account {account}: "));
        self.rows.extend(end.rows.into_iter().map(|row| Row { account: account.clone(), ..row }));
        self.warnings.extend(end.warnings.iter().map(|warning| format!("{lead}{warning}")));
        self.errors.extend(end.errors.into_iter().map(|error| Error { message: format!("{lead}{}", error.message), ..error }));
        self.has_found_stacks |= end.has_found_stacks;
        self.is_stopped |= end.is_stopped;
    }
}

/// A close has a row for each account, but most previews are in only one. If it is in none, one row says that.
fn drop_accounts_without_preview(rows: &mut Vec<Row>) {
    let is_absent = |row: &Row| {
        let has_nothing = row.stacks.is_empty() && row.left.is_empty() && row.deleted.is_empty() && row.warnings.is_empty();
        has_nothing && (row.verdict.outcome == Outcome::Gone || row.verdict.result == RunResult::StackNotFound)
    };
    if rows.iter().all(is_absent) {
        rows.truncate(1);
        rows.iter_mut().for_each(|row| row.account = None);
    } else {
        rows.retain(|row| !is_absent(row));
    }
}
