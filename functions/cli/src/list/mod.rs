//! `ebb list`: renders the installation's view of the stacks, as the dashboard does.

pub(crate) mod attention;
mod table;
#[cfg(test)]
mod tests;

use ebb_api::list::search::StackSearch;
use ebb_api::list::{ListedStack, Next, Stacks};
use ebb_api::query::{Place, Question};
use ebb_model::{root_of, text};
use ebb_render::list::{needs_attention, urgency};
use serde_json::json;

use crate::accounts::{self, Answers, OfPlace};
use crate::advice::{self, with_flags};
use crate::app::{App, INSTALLER};
use crate::args::{PlaceFlags, WHERE, region, several_accounts};
use crate::error::{ExitCode, Result};
use crate::leftovers::{calls, saved};
use crate::screen::Screen;

#[derive(clap::Args)]
#[command(mut_arg("account", several_accounts))]
pub(crate) struct ListArgs {
    /// Only these stacks: a pattern with * and ?, or a text that the name or the owner contains, in any case
    #[arg(value_name = "PATTERN")]
    patterns: Vec<String>,
    /// Only stacks in this region
    #[arg(long, value_name = "REGION", value_parser = region, help_heading = WHERE)]
    stack_region: Option<String>,
    #[command(flatten)]
    place: PlaceFlags,
}

/// A stack, and where it is.
struct StackRow<'a> {
    stack: &'a ListedStack,
    /// `None` without `--account`.
    account: Option<&'a str>,
    place: &'a Place,
}

/// Runs `ebb list`: prints the matching stacks and what needs attention. Exits with 1 if an account has refused.
pub(crate) async fn list(args: &ListArgs, app: &App, screen: &Screen) -> Result<ExitCode> {
    let searches = args.patterns.iter().map(|word| StackSearch::parse(word)).collect::<Result<Vec<_>, _>>()?;
    let finds = |search: &StackSearch, stack: &ListedStack| search.finds(&stack.stack, stack.owner.as_deref());
    let busy = screen.busy("Reading the states");
    let dates_for = (!args.patterns.is_empty()).then_some(&args.patterns);
    let ask = async |place: Place| app.ask::<Stacks>(&Question::Stacks { place, dates_for: dates_for.cloned() }).await;
    let mut answers = accounts::ask(&args.place, app, ask).await?;
    drop(busy);
    let has_stacks = answers.found.iter().any(|found| !found.answer.stacks.is_empty());
    let all = answers.found.iter().flat_map(|found| &found.answer.stacks).map(|one| (&one.stack, &one.region));
    let ebb = advice::brief(&app.global, &app.installation.account, advice::in_one_region(all));
    let is_meant = |stack: &str, owner: Option<&str>, region: &str| {
        (searches.is_empty() || searches.iter().any(|search| search.finds(stack, owner)))
            && args.stack_region.as_ref().is_none_or(|wanted| wanted == region)
    };
    for found in &mut answers.found {
        found.answer.stacks.retain(|one| is_meant(&one.stack, one.owner.as_deref(), &one.region));
        found.answer.stuck.retain(|one| is_meant(&one.stack, one.owner.as_deref(), &one.region));
        found.answer.other_locks.retain(|one| is_meant(&one.stack, None, &one.region));
        let Stacks { stacks, saved_data, .. } = &mut found.answer;
        saved_data.retain(|saved| {
            stacks.iter().any(|one| root_of(&one.stack) == saved.stack.stack && one.region == saved.stack.region)
        });
    }
    let rows = rows(&answers);
    if screen.is_json {
        answers.found.iter().for_each(|found| print_json(found, app, screen));
    } else if !rows.is_empty() {
        table::show(&rows, screen);
        for found in &answers.found {
            saved::show(&found.answer.saved_data, found.account.as_deref(), screen);
        }
        attention::show(&rows, &ebb, screen);
    } else if !answers.found.is_empty() {
        let place = searched(&answers);
        screen.text("", if has_stacks { format!("No stack {place} matches.") } else { format!("There are no stacks {place}.") });
    }
    if !screen.is_json {
        show_calls(&answers, app, screen);
    }
    let unmatched = args.patterns.iter().zip(&searches).filter(|(_, search)| !rows.iter().any(|row| finds(search, row.stack)));
    // Without any row, the line above has said it.
    let mut warnings: Vec<String> = Vec::new();
    if screen.is_json || !rows.is_empty() {
        warnings.extend(unmatched.map(|(word, _)| format!("no stack matches {}", text::escaped(word))));
    }
    // A schedule's problem is also that of its stacks.
    let is_told = |note: &String| {
        let has_it = |row: &StackRow<'_>| matches!(&row.stack.next, Some(Next::Stays { why, is_problem: true }) if why == note);
        !screen.is_json && rows.iter().any(|row| needs_attention(row.stack) && has_it(row))
    };
    warnings.extend(notes(&answers, &rows, app).iter().filter(|note| !is_told(note)).map(|note| with_flags(note)));
    if !warnings.is_empty() && !rows.is_empty() && !screen.is_json {
        screen.line("");
    }
    warnings.iter().for_each(|warning| screen.warn(warning));
    Ok(answers.tell_refusals(screen))
}

/// Prints the leftovers that need attention, with their commands.
fn show_calls(answers: &Answers<Stacks>, app: &App, screen: &Screen) {
    // The leftovers of a stack can be in another region than its state.
    let ebb = advice::brief(&app.global, &app.installation.account, None);
    let mut all = Vec::new();
    for found in &answers.found {
        all.extend(found.answer.stuck.iter().map(|left| (left.clone(), calls::in_place(left, &found.place, &ebb))));
    }
    calls::show(all, screen);
}

/// Returns a row for each stack of all answers, the most urgent first.
fn rows(answers: &Answers<Stacks>) -> Vec<StackRow<'_>> {
    let mut rows = Vec::new();
    for OfPlace { account, place, answer } in &answers.found {
        rows.extend(answer.stacks.iter().map(|stack| StackRow { stack, account: account.as_deref(), place }));
    }
    rows.sort_by_cached_key(|row| urgency(row.stack));
    rows
}

/// Says where the command has looked: the prefix and the bucket, or the number of accounts.
fn searched(answers: &Answers<Stacks>) -> String {
    text::display(&match &answers.found[..] {
        [one] => format!("under {}/ in bucket {}", one.answer.prefix, one.answer.bucket),
        all => format!("in these {} accounts", all.len()),
    })
}

/// Returns the warnings about the installation and the notes of all answers, each once.
fn notes(answers: &Answers<Stacks>, rows: &[StackRow<'_>], app: &App) -> Vec<String> {
    let mut notes = Vec::new();
    if app.installation.paused {
        notes.push("Ebb is paused, and refuses every teardown".to_owned());
    }
    if rows.iter().any(|row| row.stack.next.is_none()) {
        notes.push(format!("the installed Ebb does not say what its schedules delete: update it with {INSTALLER}"));
    }
    for note in answers.found.iter().flat_map(|found| &found.answer.notes).map(|note| text::display(note)) {
        if !notes.contains(&note) {
            notes.push(note);
        }
    }
    notes
}

/// Prints the answer of one place as a line of JSON, and adds `needsAttention` and `nextCommands` to each stack.
fn print_json(found: &OfPlace<Stacks>, app: &App, screen: &Screen) {
    let mut all = json!(found.answer);
    for (n, stack) in found.answer.stacks.iter().enumerate() {
        all["stacks"][n]["needsAttention"] = needs_attention(stack).into();
        all["stacks"][n]["nextCommands"] = json!(attention::commands(stack, &found.place, &advice::ebb(&app.global)));
    }
    screen.json(&all);
}
