//! `ebb keep` and `ebb release`.

mod by_event;
mod users;

use ebb_core::request::command::Verb;
use ebb_core::tell::client::{
    Dates, KeepAnswer, KeepRequest, Keeping, LeftoverFilter, Leftovers, MAX_KEEP, NO_REASON, Place, Question, ReleaseRequest,
    Released, Stacks, end_of_keep,
};
use ebb_core::tell::objection::KeepWish;
use ebb_core::tell::payload::KeeperRequest;
use ebb_core::tell::view::actions::{StackWords, way_to_stop, with_account};
use ebb_core::{Millis, StackRef};
use serde_json::{Value, json};

use crate::app::App;
use crate::args::{Global, OneStack, StackFlags};
use crate::error::{Error, ExitCode, Result, worse};
use crate::request::{quoting_stack, set_place};
use crate::screen::{Screen, Tone};
use crate::teardown::route::{ANSWER_TIMEOUT, Route};
use crate::{advice, aws, clock, times};

#[derive(clap::Args)]
pub(crate) struct NamedStacks {
    /// The names of the stacks, as cdkd shows them
    #[arg(value_name = "STACK", required = true)]
    stacks: Vec<String>,
    #[command(flatten)]
    at: StackFlags,
}

#[derive(clap::Args)]
pub(crate) struct KeepArgs {
    #[command(flatten)]
    named: NamedStacks,
    /// For how long: 36h, 7d, 2w
    #[arg(long = "for", value_name = "TIME", value_parser = keep_time, conflicts_with = "until")]
    ms: Option<Millis>,
    /// Through this day in UTC, such as 2026-11-30. It can also be a time with its zone: 2026-11-30T18:00+01:00
    #[arg(long, value_name = "DATE", value_parser = keep_date)]
    until: Option<Millis>,
    /// The reason, which others see when Ebb refuses their teardown
    #[arg(long, value_name = "TEXT", default_value = NO_REASON)]
    why: String,
    /// Whom others can ask [default: the name of your AWS user or session]
    #[arg(long, value_name = "NAME")]
    who: Option<String>,
}

fn keep_time(text: &str) -> Result<Millis, String> {
    let ms = Some(times::long(text)?).filter(|ms| (3_600_000..=MAX_KEEP).contains(ms));
    ms.ok_or_else(|| "write at least an hour and at most a year".to_owned())
}

fn keep_date(text: &str) -> Result<Millis, String> {
    end_of_keep(text, clock::now())
}

fn refuse_pattern(pattern: &str, place: &Place, global: &Global) -> Error {
    let mut request = json!({});
    set_place(&mut request, place);
    let list = advice::ebb(global).write_at(Verb::List.of(pattern), &request);
    Error::invalid("name each stack, without a pattern").with_command("To see the names", list)
}

impl NamedStacks {
    /// Every stack once. One wrong name stops the command before it has changed anything, and the error names all of them.
    async fn find(&self, app: &App) -> Result<Vec<StackRef>> {
        let (mut found, mut errors): (Vec<StackRef>, Vec<Error>) = (Vec::new(), Vec::new());
        for stack in &self.stacks {
            if stack.contains(['*', '?']) {
                errors.push(refuse_pattern(stack, &self.at.place.place(app.home())?, &app.global));
                continue;
            }
            let one = OneStack { stack: stack.clone(), at: self.at.clone() };
            let stack = match app.one_stack(&one).await {
                Ok((stack, _)) => Ok(stack),
                // A keep also protects the leftovers of a stack.
                Err(error) => crate::leftovers::only_list(&one, app).await.ok_or_else(|| quoting_stack(error, stack)),
            };
            match stack {
                Ok(stack) if !found.contains(&stack) => found.push(stack),
                Err(error) if !errors.contains(&error) => errors.push(error),
                _ => {}
            }
        }
        self.refuse_wrong_names(&errors, &Vec::from_iter(found.iter().map(|one| one.stack.clone())))?;
        Ok(found)
    }

    /// `others` are the names without an error.
    fn refuse_wrong_names(&self, errors: &[Error], others: &[String]) -> Result<()> {
        let Some(first) = errors.first() else { return Ok(()) };
        let mut all: Vec<String> = errors.iter().map(|error| error.message.clone()).collect();
        all.dedup();
        let lead = if self.stacks.len() > 1 { "nothing was changed: " } else { "" };
        let may_be_gone = !others.is_empty() && errors.iter().all(|error| error.result == ebb_core::RunResult::StackNotFound);
        let fix =
            if may_be_gone { format!(". If that is no misspelling, name only {}", others.join(" ")) } else { String::new() };
        let commands = errors.iter().flat_map(|error| error.commands.clone()).collect();
        let message = format!("{lead}{}{fix}", all.join("; ")).replace("?. ", "? ");
        Err(Error { commands, ..Error::of(first.result, message) })
    }

    /// With several stacks, one that fails does not stop the others.
    fn failed(&self, words: StackWords<'_>, error: Error, screen: &Screen) -> Result<ExitCode> {
        if self.stacks.len() == 1 {
            return Err(Error { message: with_account(&error.message, words.account), ..error });
        }
        let (code, message) = (error.result.exit_code(), format!("{}: {}", words.title(), error.message));
        screen.text("", screen.paint(Tone::Bad, format!("{message}.")));
        screen.json(&with_stack(error.json(), words, code, &message));
        Ok(code)
    }
}

pub(crate) async fn keep(
    KeepArgs { named, ms, until, why, who }: &KeepArgs,
    global: &Global,
    screen: &Screen,
) -> Result<ExitCode> {
    let ms = ms.or(until.map(|until| until.saturating_sub(clock::now())));
    let ms = ms.ok_or_else(|| Error::invalid("say how long: add --for 7d, or --until with a date such as 2026-11-30"))?;
    let route = Route::find(global, ANSWER_TIMEOUT).await?;
    let who = match (who, &route) {
        (Some(who), _) => who.clone(),
        (None, Route::Direct(app)) => aws::caller(&app.config).await?.name,
        (None, Route::ByEvent(sender)) => sender.caller.name.clone(),
    };
    let place = route.place(&named.at.place)?;
    let wish = KeepWish { stacks: named.stacks.clone(), ms, until: *until, who, why: why.clone() };
    let app = match &route {
        Route::Direct(app) => app,
        Route::ByEvent(sender) => return by_event::keep(named, wish, &place, sender, global, screen).await,
    };
    let requests: Vec<KeepRequest> = named.find(app).await?.into_iter().map(|stack| wish.request(stack, &place)).collect();
    requests.iter().try_for_each(KeepRequest::check)?;
    let (mut code, mut kept) = (0, Vec::new());
    for request in &requests {
        let words = StackWords { stack: &request.stack, account: app.account_of(&place) };
        let ended = match app.change(json!(KeeperRequest::Keep(request.clone()))).await {
            Ok(answer) => tell(&answer, words, &app.global, screen),
            Err(error) => named.failed(words, error, screen)?,
        };
        code = worse(code, ended);
        kept.extend((ended == 0).then_some(&request.stack));
    }
    if !kept.is_empty()
        && let Err(error) = warn_of_notices(&kept, &place, app, screen).await
    {
        screen.warn(format!("Ebb cannot tell whether the keep outlasts the notice of a sweep: {}", error.message));
    }
    if !kept.is_empty() {
        users::offer_keeps(&kept, ms, why, &place, app, screen).await;
    }
    Ok(code)
}

/// A sweep looks for a keep when its notice ends. What it still has announced is not saved.
async fn warn_of_notices(kept: &[&StackRef], place: &Place, app: &App, screen: &Screen) -> Result<()> {
    let names = kept.iter().map(|one| one.stack.clone()).collect();
    let of_stacks = Question::Stacks { place: place.clone(), dates_for: Some(names) };
    let stacks: Stacks = app.ask(&of_stacks).await?;
    for stack in kept {
        let of_leftovers = Question::Leftovers {
            place: place.clone(),
            stack: Some(stack.stack.clone()),
            region: None,
            filter: LeftoverFilter::default(),
            dates: Dates::Earliest,
            knows_previews: false,
        };
        let left: Leftovers = app.ask(&of_leftovers).await?;
        let rows = stacks.stacks.iter().filter(|row| row.stack == stack.stack && row.region == stack.region);
        let entries = left.leftovers.iter().filter(|left| left.stack == **stack);
        let of_entries = entries.map(|left| (&left.next, format!("leftovers of {}", stack.stack)));
        for (next, what) in rows.map(|row| (&row.next, stack.stack.clone())).chain(of_entries) {
            if let Some(warning) = next.as_ref().and_then(|next| next.despite_keep(&what, &clock::when)) {
                screen.warn(warning);
            }
        }
    }
    Ok(())
}

fn tell(answer: &KeepAnswer, words: StackWords<'_>, global: &Global, screen: &Screen) -> ExitCode {
    let code = ExitCode::from(matches!(answer.keeping, Keeping::TooLate(_)));
    let message = words.kept(&answer.keeping, &clock::when);
    screen.text("", screen.paint(Tone::of(code), words.sentence(&message)));
    if code != 0 {
        let stop = way_to_stop(&advice::ebb(global), answer.lock_owner.as_deref());
        screen.command(&stop.effect, &stop.command);
    }
    screen.json(&with_stack(json!(answer), words, code, &message));
    code
}

pub(crate) async fn release(named: &NamedStacks, app: &App, screen: &Screen) -> Result<ExitCode> {
    let place = named.at.place.place(app.home())?;
    // A keep outlives a stack that cdkd has destroyed.
    let stacks: Vec<StackRef> = match &named.at.stack_region {
        Some(region) => named.stacks.iter().map(|stack| StackRef { stack: stack.clone(), region: region.clone() }).collect(),
        None => named.find(app).await?,
    };
    stacks.iter().try_for_each(|stack| place.check_stack(&stack.stack, Some(&stack.region)))?;
    let mut code = 0;
    for stack in &stacks {
        let request = ReleaseRequest { place: place.clone(), stack: stack.clone() };
        let words = StackWords { stack, account: app.account_of(&place) };
        let released: Released = match app.change(json!(KeeperRequest::Release(request))).await {
            Ok(released) => released,
            Err(error) => {
                code = worse(code, named.failed(words, error, screen)?);
                continue;
            }
        };
        let result = if released.was_kept { "Released" } else { "NothingToDo" };
        let message = words.released(&released);
        screen.text("", words.sentence(&message));
        screen.json(&with_stack(json!({ "result": result }), words, 0, &message));
    }
    Ok(code)
}

pub(crate) fn with_stack(mut json: Value, StackWords { stack, account }: StackWords<'_>, code: ExitCode, message: &str) -> Value {
    (json["exitCode"], json["message"]) = (code.into(), message.into());
    (json["stack"], json["region"]) = (json!(stack.stack), json!(stack.region));
    json["account"] = account.into();
    json
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_keep_lasts_from_an_hour_to_a_year() {
        assert_eq!(["1h", "7 days"].map(keep_time), [Ok(3_600_000), Ok(604_800_000)]);
        for wrong in ["3m", "120m", "3M", "0d", "7", "53w", "9999999999999w"] {
            assert!(keep_time(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_pattern_gets_the_command_that_lists_its_stacks_in_the_same_place() {
        let place = Place { prefix: Some("team".into()), ..Place::default() };
        let error = refuse_pattern("Preview-*", &place, &crate::testing::global());
        assert!(error.commands[0].command.starts_with("ebb list 'Preview-*' --state-prefix team"), "{error}");
    }
}
