//! `ebb keep` and `ebb release`.

mod by_event;
mod find;
mod pattern;
mod users;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_api::keeps::{KeepReply, KeepRequest, Keeping, MAX_KEEP, NO_REASON, ReleaseRequest, Released, end_of_keep};
use ebb_api::leftovers::filter::LeftoverFilter;
use ebb_api::list::Stacks;
use ebb_api::objection::KeepWish;
use ebb_api::payload::KeeperRequest;
use ebb_api::query::{Dates, Leftovers, Place, Question};
use ebb_model::{Instant, StackRef, root_of};
use ebb_render::actions::{StackWords, way_to_stop, with_account};
use ebb_render::list::warning_despite_keep;
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use self::find::KeepPurpose;
use self::pattern::{Taken, is_pattern};
use self::users::NewKeeps;
use crate::app::App;
use crate::args::{Global, StackFlags};
use crate::error::{Error, ExitCode, Result, worse};
use crate::screen::{Screen, Tone};
use crate::teardown::route::{ANSWER_TIMEOUT, Route};
use crate::{advice, aws, clock, times};

/// So many stacks are read at the same time. A new account may run only five functions at once.
const AT_ONCE: usize = 4;
/// Each change takes two functions, because the one that the command invokes waits for the lock-keeper.
const CHANGES_AT_ONCE: usize = AT_ONCE / 2;
const STACK_REGION: &str = "Only stacks in this region. A name needs it if the stack has state in more than one";

#[derive(clap::Args)]
#[command(mut_arg("stack_region", |flag| flag.help(STACK_REGION)))]
pub(crate) struct NamedStacks {
    /// Names of stacks, or patterns with * and ? in quotes. A pattern takes its stacks in every region, and case matters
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
    length: Option<Duration>,
    /// Through this day in UTC, such as 2026-11-30. It can also be a time with its zone: 2026-11-30T18:00+01:00
    #[arg(long, value_name = "DATE", value_parser = keep_date)]
    until: Option<Instant>,
    /// The reason, which others see when Ebb refuses their teardown
    #[arg(long, value_name = "TEXT", default_value = NO_REASON)]
    why: String,
    /// Whom others can ask [default: the name of your AWS user or session]
    #[arg(long, value_name = "NAME")]
    who: Option<String>,
}

/// Parses `--for`, which must be between an hour and a year.
fn keep_time(text: &str) -> Result<Duration, String> {
    let length = Some(times::long(text)?).filter(|length| (Duration::from_hours(1)..=MAX_KEEP).contains(length));
    length.ok_or_else(|| "write at least an hour and at most a year".to_owned())
}

/// Parses `--until` into the time at which the keep ends.
fn keep_date(text: &str) -> Result<Instant, String> {
    end_of_keep(text, clock::now())
}

impl NamedStacks {
    /// Fails with one error that has all the `errors`, unless there are none. `others` are the words without an error.
    fn refuse_wrong_names(&self, errors: &[Error], others: &[String]) -> Result<()> {
        let Some(first) = errors.first() else { return Ok(()) };
        let mut all: Vec<String> = errors.iter().map(|error| error.message.clone()).collect();
        all.dedup();
        let lead = if self.stacks.len() > 1 { "nothing was changed: " } else { "" };
        let may_be_gone = !others.is_empty() && errors.iter().all(|error| error.result == ebb_model::RunResult::StackNotFound);
        let fix =
            if may_be_gone { format!(". If that is no misspelling, name only {}", others.join(" ")) } else { String::new() };
        let commands = errors.iter().flat_map(|error| error.commands.clone()).collect();
        let message = format!("{lead}{}{fix}", all.join("; ")).replace("?. ", "? ");
        Err(Error { commands, ..Error::from_result(first.result, message) })
    }

    /// Returns the error of a stack that was named alone. With several stacks or a pattern, it prints the error and returns its
    /// exit code, so that one that fails does not stop the others.
    fn failed(&self, words: StackWords<'_>, error: Error, screen: &Screen) -> Result<ExitCode> {
        if self.stacks.len() == 1 && !is_pattern(&self.stacks[0]) {
            return Err(Error { message: with_account(&error.message, words.account), ..error });
        }
        let (code, message) = (error.result.exit_code(), format!("{}: {}", words.title(), error.message));
        screen.text("", screen.paint(Tone::Bad, format!("{message}.")));
        screen.json(&with_stack(error.json(), words, code, &message));
        Ok(code)
    }
}

/// Runs `ebb keep`: keeps each named or matching stack, and returns the worst exit code.
pub(crate) async fn keep(
    KeepArgs { named, length, until, why, who }: &KeepArgs,
    global: &Global,
    screen: &Screen,
) -> Result<ExitCode> {
    let length = length.or(until.map(|until| until - clock::now()));
    let length = length.ok_or_else(|| Error::invalid("say how long: add --for 7d, or --until with a date such as 2026-11-30"))?;
    let route = Route::find(global, ANSWER_TIMEOUT).await?;
    let place = route.place(&named.at.place)?;
    let wish_of = |who: String| KeepWish { stacks: named.stacks.clone(), length, until: *until, who, why: why.clone() };
    let app = match &route {
        Route::Direct(app) => app,
        Route::ByEvent(sender) => {
            let wish = wish_of(who.clone().unwrap_or_else(|| sender.caller.name.clone()));
            return by_event::keep(named, wish, &place, sender, global, screen).await;
        }
    };
    let who = async {
        match who {
            Some(who) => Ok(who.clone()),
            None => Ok(aws::caller(&app.config).await?.name),
        }
    };
    let (who, Taken { stacks, misses }) = tokio::try_join!(who, named.find(KeepPurpose::Keep, &place, app, screen))?;
    let wish = wish_of(who);
    let requests: Vec<KeepRequest> = stacks.iter().map(|stack| wish.request(stack.clone(), &place)).collect();
    requests.iter().try_for_each(KeepRequest::check)?;
    let (mut code, mut kept, mut first_end) = (0, Vec::new(), Instant::MAX);
    let change = async |request: &KeepRequest| app.change::<KeepReply>(&KeeperRequest::Keep(request.clone())).await;
    let mut replies =
        std::pin::pin!(stream::iter(&requests).zip(stream::iter(&requests).map(change).buffered(changes_at_once(&stacks))));
    while let Some((request, reply)) = replies.next().await {
        let words = StackWords { stack: &request.stack, account: app.account_of(&place) };
        let ended = match reply {
            Ok(reply) => {
                first_end = first_end.min(reply.answer.keeping.kept().until);
                tell(&reply, words, &place, &app.global, screen)
            }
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
        // A stack can already be kept for longer than this person has asked.
        let until = first_end.min(clock::now() + length);
        users::tell(NewKeeps { stacks: &kept, until, length, why }, &place, app, screen).await;
    }
    Ok(worse(code, tell_misses(&misses, screen)))
}

/// Returns how many of these stacks can be kept or released at the same time. A nested stack has the keep of its root, and one of
/// two writes of that keep would fail.
fn changes_at_once(stacks: &[StackRef]) -> usize {
    let keeps = BTreeSet::from_iter(stacks.iter().map(|one| (root_of(&one.stack), &one.region)));
    if keeps.len() < stacks.len() { 1 } else { CHANGES_AT_ONCE }
}

/// Prints the errors of the patterns, and returns the worst exit code. They come last, so that a long list of stacks does not
/// hide them.
fn tell_misses(misses: &[Error], screen: &Screen) -> ExitCode {
    let mut code = 0;
    for miss in misses {
        code = worse(code, screen.fail(miss));
    }
    code
}

/// Warns of each kept stack that a sweep will still delete, or whose leftovers it will. A sweep looks for a keep when its notice
/// ends. What it still has announced is not saved.
async fn warn_of_notices(kept: &[&StackRef], place: &Place, app: &App, screen: &Screen) -> Result<()> {
    let names = kept.iter().map(|one| one.stack.clone()).collect();
    let stacks_question = Question::Stacks { place: place.clone(), dates_for: Some(names) };
    let leftovers = stream::iter(kept).map(|stack| leftovers_of(stack, place, app)).buffered(AT_ONCE - 1).try_collect();
    let (stacks, leftovers): (Stacks, Vec<Leftovers>) = tokio::try_join!(app.ask(&stacks_question), leftovers)?;
    for (stack, left) in kept.iter().zip(leftovers) {
        let rows = stacks.stacks.iter().filter(|row| row.stack == stack.stack && row.region == stack.region);
        let entries = left.leftovers.iter().filter(|left| left.stack == **stack);
        let entry_fates = entries.map(|left| (&left.next, format!("leftovers of {}", stack.stack)));
        for (next, what) in rows.map(|row| (&row.next, stack.stack.clone())).chain(entry_fates) {
            if let Some(warning) = next.as_ref().and_then(|next| warning_despite_keep(next, &what, &clock::when)) {
                screen.warn(warning);
            }
        }
    }
    Ok(())
}

/// Asks for the leftovers of a stack in all regions, with the earliest dates of their deletes.
async fn leftovers_of(stack: &StackRef, place: &Place, app: &App) -> Result<Leftovers> {
    let question = Question::Leftovers {
        place: place.clone(),
        stack: Some(stack.stack.clone()),
        region: None,
        filter: LeftoverFilter::default(),
        dates: Dates::Earliest,
        is_for_restore: false,
    };
    app.ask(&question).await
}

/// Prints the reply to a keep. Returns 1 if a teardown has begun already, or else 0.
fn tell(reply: &KeepReply, words: StackWords<'_>, place: &Place, global: &Global, screen: &Screen) -> ExitCode {
    let answer = &reply.answer;
    let code = ExitCode::from(matches!(answer.keeping, Keeping::TooLate(_)));
    let message = words.reply_to_keep(reply, &clock::when);
    screen.text("", screen.paint(Tone::for_exit_code(code), words.sentence(&message)));
    if code != 0 {
        let stop = way_to_stop(&advice::ebb(global), answer.lock_owner.as_deref());
        screen.command(&stop.effect, &stop.command);
    }
    // A sender of events may not restore a stack. The installation's warning says whom to ask.
    if reply.is_deleted
        && global.app_account.is_none()
        && let Some(next) = words.way_back(&advice::ebb(global), place)
    {
        screen.command(&next.effect, &next.command);
    }
    screen.json(&with_stack(json!(reply), words, code, &message));
    code
}

/// Runs `ebb release`: ends the keep of each named or matching stack, and returns the worst exit code.
pub(crate) async fn release(named: &NamedStacks, app: &App, screen: &Screen) -> Result<ExitCode> {
    let place = named.at.place.place(app.home())?;
    let Taken { stacks, misses } = named.find(KeepPurpose::Release, &place, app, screen).await?;
    stacks.iter().try_for_each(|stack| place.check_stack(&stack.stack, Some(&stack.region)))?;
    let (mut code, mut ended) = (0, BTreeMap::new());
    let change = async |stack: &StackRef| {
        app.change(&KeeperRequest::Release(ReleaseRequest { place: place.clone(), stack: stack.clone() })).await
    };
    let mut replies =
        std::pin::pin!(stream::iter(&stacks).zip(stream::iter(&stacks).map(change).buffered(changes_at_once(&stacks))));
    while let Some((stack, reply)) = replies.next().await {
        let words = StackWords { stack, account: app.account_of(&place) };
        let released: &Released = match reply {
            // Nested stacks share the keep of their root, so only the first reply knows of it.
            Ok(released) => ended.entry((root_of(&stack.stack), &stack.region)).or_insert(released),
            Err(error) => {
                code = worse(code, named.failed(words, error, screen)?);
                continue;
            }
        };
        let result = if released.was_kept { "Released" } else { "NothingToDo" };
        let message = words.released(released, &clock::when);
        screen.text("", words.sentence(&message));
        screen.json(&with_stack(json!({"result": result, "kept": released.kept}), words, 0, &message));
    }
    Ok(worse(code, tell_misses(&misses, screen)))
}

/// Adds the exit code, the message, and the stack with its region and account to `json`.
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
        assert_eq!(["1h", "7 days"].map(keep_time), [1, 168].map(Duration::from_hours).map(Ok));
        for wrong in ["3m", "120m", "3M", "0d", "7", "53w", "9999999999999w"] {
            assert!(keep_time(wrong).is_err(), "{wrong}");
        }
    }
}
