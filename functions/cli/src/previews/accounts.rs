//! Takes a run through its accounts, one after the other, so that it needs no more of Lambda than a run in one account. Each account has
//! its own states, keeps and records.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use ebb_api::previews::Wanted;
use ebb_api::query::Place;
use ebb_engine::previews::next::Mode;
use ebb_engine::previews::records;
use ebb_github::GitHub;
use ebb_model::RunResult;
use ebb_model::pull_request::Patterns;
use ebb_render::previews::{Outcome, Row, Words};
use futures::{StreamExt, stream};

use super::args::{DeleteArgs, Which};
use super::elsewhere::Elsewhere;
use super::reach::Reach;
use super::{End, Job};
use crate::accounts::AT_ONCE;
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
        let mut all = End::default();
        let has_several = self.places.len() > 1;
        let found =
            if has_several { self.find_previews(&mut all.notes).await? } else { vec![(&self.places[0], BTreeSet::new())] };
        for &(place, _) in &found {
            let account = self.app.account_of(place);
            if all.is_stopped {
                all.notes.push(format!("Ebb has not looked in account {account}, because the run was stopped."));
                continue;
            }
            let shown = has_several.then(|| account.to_owned());
            let mut job = self.job(place, mode);
            job.agreed = agreed
                .map(|rows| rows.iter().filter(|row| row.account == shown).map(|row| (row.number(), row.clone())).collect());
            for (other, numbers) in found.iter().filter(|(other, _)| *other != place) {
                job.elsewhere.push(Elsewhere { job: self.job(other, Mode::Plan), numbers: numbers.clone() });
            }
            match job.run().await {
                Ok(end) => all.add(end, shown),
                Err(error) if !has_several => return Err(error),
                Err(error) => all.add(End { errors: vec![error], ..End::default() }, shown),
            }
        }
        if !all.has_found_stacks && (!has_several || all.errors.is_empty()) {
            let patterns = self.patterns.words().join(" ");
            let fix = "If there are previews, compare the patterns with the names in ebb list. Case matters.";
            all.warnings.insert(0, format!("No stack fits {patterns}. {fix}"));
        }
        if self.number.is_some() && all.errors.is_empty() {
            drop_accounts_without_preview(&mut all.rows);
        }
        all.rows.sort_by_key(Row::number);
        let accounts = self.places.iter().map(|place| self.app.account_of(place)).collect();
        let reach = Reach { repository: self.repository, patterns: self.patterns, accounts, region: self.region() };
        all.notes.extend(reach.gaps(&self.app.installation));
        all.warnings.extend(reach.not_allowed(&self.app.installation));
        Ok(all)
    }

    fn region(&self) -> Option<&str> {
        self.which.at.stack_region.as_deref()
    }

    /// Returns each place that has a state bucket, with the numbers of its previews. Fails if an account cannot be read, because it
    /// may have a kept stack of any preview.
    async fn find_previews(&self, notes: &mut Vec<String>) -> Result<Vec<(&Place, BTreeSet<u64>)>> {
        let list = async |place: &Place| {
            let job = self.job(place, Mode::Plan);
            let wanted = Wanted { leftovers: job.first_leftovers(), ..Wanted::default() };
            job.list(self.number.map(|number| BTreeSet::from([number])), wanted).await
        };
        let listings: Vec<_> = stream::iter(&self.places).map(list).buffered(AT_ONCE).collect().await;
        let has_any_bucket = listings.iter().any(Result::is_ok);
        let mut found = Vec::new();
        for (place, listing) in self.places.iter().zip(listings) {
            let account = self.app.account_of(place);
            match listing {
                Ok(listing) => found.push((place, listing.previews.iter().map(|preview| preview.number).collect())),
                // cdkd has not deployed there yet, or Ebb only serves other accounts.
                Err(error) if error.result == RunResult::BucketNotFound && place.bucket.is_none() && has_any_bucket => {
                    notes.push(format!("Ebb has not looked in account {account}, in which it has found no state bucket."));
                }
                Err(error) => {
                    let fix = "Nothing was deleted, because a preview may have a kept stack there. Fix that error, or take it out of --account";
                    return Err(Error {
                        message: format!("account {account} cannot be read: {}. {fix}", error.message),
                        ..error
                    });
                }
            }
        }
        Ok(found)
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
            elsewhere: Vec::new(),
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
