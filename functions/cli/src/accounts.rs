//! `--account`: one question to several accounts. An account that refuses hides no other.

use ebb_api::query::Place;
use ebb_model::text;
use futures::StreamExt;

use crate::app::App;
use crate::args::PlaceFlags;
use crate::error::{Error, ExitCode, Result};
use crate::screen::Screen;

/// Each question starts a function, and a new account may run only ten of them.
pub(crate) const AT_ONCE: usize = 4;

/// What one place has answered.
pub(crate) struct OfPlace<T> {
    /// `None` without `--account`.
    pub(crate) account: Option<String>,
    pub(crate) place: Place,
    pub(crate) answer: T,
}

pub(crate) struct Answers<T> {
    /// In the order of the flag.
    pub(crate) found: Vec<OfPlace<T>>,
    pub(crate) refused: Vec<OfPlace<Error>>,
}

/// Asks each account of `at`. Without `--account` it asks the one place, whose error is then that of the command.
pub(crate) async fn ask<T>(at: &PlaceFlags, app: &App, ask: impl AsyncFn(Place) -> Result<T>) -> Result<Answers<T>> {
    let mut answers = Answers { found: Vec::new(), refused: Vec::new() };
    let (ids, ask) = (at.accounts(), &ask);
    if ids.is_empty() {
        let place = at.without_account();
        answers.found.push(OfPlace { account: None, answer: ask(place.clone()).await?, place });
        return Ok(answers);
    }
    let places: Vec<Place> = ids.iter().map(|id| at.place_in(id, app.home())).collect::<Result<_>>()?;
    let asked = futures::stream::iter(places.clone()).map(|place| ask(place)).buffered(AT_ONCE);
    for ((id, place), answer) in ids.into_iter().zip(places).zip(asked.collect::<Vec<Result<T>>>().await) {
        let account = Some(id.to_owned());
        match answer {
            Ok(answer) => answers.found.push(OfPlace { account, place, answer }),
            Err(answer) => answers.refused.push(OfPlace { account, place, answer }),
        }
    }
    Ok(answers)
}

impl<T> Answers<T> {
    /// Says which accounts are missing in the output, with `--json` in a line for each. The exit code is then 1.
    pub(crate) fn tell_refusals(&self, screen: &Screen) -> ExitCode {
        for OfPlace { account, answer: error, .. } in &self.refused {
            let account = account.as_deref().unwrap_or_default();
            screen.warn(text::display(&format!("account {account} is missing here: {}", error.message)));
            let mut json = error.json();
            json["account"] = account.into();
            screen.json(&json);
        }
        (!self.refused.is_empty()).into()
    }
}
