//! `ebb leftovers`: lists, deletes and dismisses what teardowns have left.

pub(crate) mod calls;
mod dates;
mod dismiss;
mod overview;
pub(crate) mod saved;
mod table;
mod ways_back;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_api::leftovers::filter::LeftoverFilter;
use ebb_api::list::search::StackSearch;
use ebb_api::list::{FoundStack, Next};
use ebb_api::query::{Dates, Leftover, Leftovers, Place, Question};
use ebb_engine::stored::list::Kind;
use ebb_model::request::OnlyLeftovers;
use ebb_model::request::json::set;
use ebb_model::text::count;
use ebb_model::text::nearest::nearest;
use ebb_model::{StackRef, is_stack_name, text};
use ebb_render::command::{Ebb, Verb};
use serde_json::json;

use self::table::TablePurpose;
use crate::accounts::{self, Answers, OfPlace};
use crate::app::{App, INSTALLER};
use crate::args::{Global, OneStack, StackFlags, several_accounts};
use crate::error::{Error, ExitCode, Result};
use crate::screen::{Screen, Tone};
use crate::teardown::{self, DestroyArgs};
use crate::{advice, clock, problems, times};

#[derive(clap::Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct LeftoversArgs {
    #[command(subcommand)]
    command: Option<LeftoversCommand>,
    /// Only what the teardowns of these stacks have left: a name, or a pattern with * and ?
    stack: Option<String>,
    #[command(flatten)]
    filter: Filter,
}

#[derive(clap::Subcommand)]
enum LeftoversCommand {
    /// Show the plan, ask, and delete the leftovers of stacks
    Delete(Box<DeleteArgs>),
    /// Hide leftovers from the list. They stay in AWS for good
    Dismiss(Box<dismiss::DismissArgs>),
}

/// Flags of `ebb destroy` that mean nothing here. They are hidden, but scripts may pass them.
const NOT_FOR_LEFTOVERS: [&str; 4] = ["only_leftovers", "goes_with", "skip_final_snapshot", "purge_events"];

#[derive(clap::Args)]
#[command(mut_args(|flag| if NOT_FOR_LEFTOVERS.contains(&flag.get_id().as_str()) { flag.hide(true) } else { flag }))]
#[command(mut_arg("stacks", |names| names.help("The names of the stacks that have left them")))]
pub(crate) struct DeleteArgs {
    /// Only those that were left longer ago: 36h, 14d, 2w
    #[arg(long, value_name = "TIME", value_parser = times::long, conflicts_with = "only_leftovers")]
    older_than: Option<Duration>,
    /// Show the plan, and change nothing
    #[arg(long, conflicts_with = "no_wait")]
    pub(crate) dry_run: bool,
    #[command(flatten)]
    destroy: DestroyArgs,
}

#[derive(clap::Args)]
#[command(mut_arg("account", several_accounts))]
struct Filter {
    /// Only those that were left longer ago: 36h, 14d, 2w
    #[arg(long, value_name = "TIME", value_parser = times::long)]
    older_than: Option<Duration>,
    /// Only entries of this kind
    #[arg(long, value_enum)]
    kind: Vec<KindFlag>,
    #[command(flatten)]
    at: StackFlags,
}

#[derive(Clone, Copy, clap::ValueEnum)]
enum KindFlag {
    Retained,
    Orphan,
    #[value(alias = "finalSnapshot")]
    FinalSnapshot,
    Backups,
    #[value(alias = "pendingDeletion")]
    PendingDeletion,
    /// Also a retained one
    #[value(alias = "logGroup")]
    LogGroup,
}

impl KindFlag {
    fn kind(self) -> Kind {
        match self {
            KindFlag::Retained => Kind::Retained,
            KindFlag::Orphan => Kind::Orphan,
            KindFlag::FinalSnapshot => Kind::FinalSnapshot,
            KindFlag::Backups => Kind::Backups,
            KindFlag::PendingDeletion => Kind::PendingDeletion,
            KindFlag::LogGroup => Kind::LogGroup,
        }
    }
}

impl LeftoversArgs {
    /// Returns the arguments of `ebb leftovers delete`, or `None` for another command.
    pub(crate) fn delete(&self) -> Option<&DeleteArgs> {
        if let Some(LeftoversCommand::Delete(delete)) = &self.command { Some(delete) } else { None }
    }
}

impl DeleteArgs {
    /// Returns the arguments of the equivalent `ebb destroy --only-leftovers`, with `--older-than` as its time.
    pub(crate) fn as_destroy(&self) -> DestroyArgs {
        let mut destroy = self.destroy.clone();
        let before = self.older_than.map(|age| OnlyLeftovers::Before(clock::now() - age));
        let only = &mut destroy.flags.options.only_leftovers;
        *only = before.or(*only).or(Some(OnlyLeftovers::All));
        destroy
    }
}

/// Runs `ebb leftovers`, or its command `delete` or `dismiss`.
pub(crate) async fn leftovers(args: &LeftoversArgs, global: &Global, screen: &Screen) -> Result<ExitCode> {
    match &args.command {
        None => list(args, &App::find(global).await?, screen).await,
        Some(LeftoversCommand::Delete(delete)) => {
            let destroy = delete.as_destroy();
            match delete.dry_run {
                true => teardown::plan(&destroy.stacks, &destroy.flags, global, screen).await,
                false => teardown::destroy(&destroy, global, screen).await,
            }
        }
        Some(LeftoversCommand::Dismiss(args)) => dismiss::dismiss(args, &App::find(global).await?, screen).await,
    }
}

/// Returns the leftovers of all accounts that have answered.
fn entries(answers: &Answers<Leftovers>) -> impl Iterator<Item = &Leftover> {
    answers.found.iter().flat_map(|found| &found.answer.leftovers)
}

/// Counts the dismissed entries of the stack that the question has named.
fn dismissed(answers: &Answers<Leftovers>) -> usize {
    answers.found.iter().map(|found| found.answer.dismissed).sum()
}

/// Asks each account for the leftovers that match the pattern, the names and the flags.
async fn find(pattern: Option<&String>, names: &[String], flags: &Filter, dates: Dates, app: &App) -> Result<Answers<Leftovers>> {
    let filter = LeftoverFilter {
        stacks: pattern.cloned(),
        left_until: flags.older_than.map(|age| clock::now() - age),
        kinds: flags.kind.iter().map(|flag| flag.kind()).collect(),
        names: names.to_vec(),
    };
    filter.stack_pattern().map_err(|error| Error::invalid(error.message))?;
    let (stack, region) = (pattern.filter(|pattern| !pattern.contains(['*', '?'])), &flags.at.stack_region);
    let ask = async |place: Place| -> Result<Leftovers> {
        let (stack, region, filter) = (stack.cloned(), region.clone(), filter.clone());
        app.ask(&Question::Leftovers { place, stack, region, filter, dates, is_for_restore: false }).await
    };
    accounts::ask(&flags.at.place, app, ask).await
}

/// Returns the stack if it has no state, and leftovers in exactly one region. `None` otherwise, and after any error.
pub(crate) async fn only_list(OneStack { stack, at }: &OneStack, app: &App) -> Option<StackRef> {
    let (place, region) = (at.place.place(app.home()).ok()?, at.stack_region.clone());
    let states = Question::Stack { place: place.clone(), stack: stack.clone(), region: region.clone() };
    app.ask::<Vec<FoundStack>>(&states).await.ok().filter(Vec::is_empty)?;
    let question = Question::Leftovers {
        place,
        stack: Some(stack.clone()),
        region,
        filter: LeftoverFilter::default(),
        dates: Dates::Omitted,
        is_for_restore: false,
    };
    let found: Leftovers = app.ask(&question).await.ok()?;
    let first = &found.leftovers.first()?.stack;
    found.leftovers.iter().all(|left| left.stack == *first).then(|| first.clone())
}

/// Prints the matching leftovers, with the ways back and the commands that delete them.
async fn list(LeftoversArgs { stack, filter, .. }: &LeftoversArgs, app: &App, screen: &Screen) -> Result<ExitCode> {
    let dates = if stack.is_some() { Dates::Earliest } else { Dates::Exact };
    let mut answers = find(stack.as_ref(), &[], filter, dates, app).await?;
    let pattern = stack.as_deref().unwrap_or("*");
    let is_one_stack = !pattern.contains(['*', '?']);
    // The stacks of several accounts are no preview.
    if !is_one_stack && answers.found.iter().filter(|found| !found.answer.ways_back.is_empty()).count() > 1 {
        answers.found.iter_mut().for_each(|found| found.answer.ways_back.clear());
    }
    for found in &answers.found {
        // The facts of a restore are only for its script and for the screens.
        let mut json = json!(Leftovers { ways_back: Vec::new(), ..found.answer.clone() });
        let ebb = Ebb { home: app.installation.account.clone(), ..advice::ebb(&app.global) };
        set(&mut json, "nextCommands", problems::commands_of(&ways_back::in_words(found, pattern, &ebb)));
        found.account.iter().for_each(|account| json["account"] = account.as_str().into());
        screen.json(&json);
    }
    let code = show(&answers, stack.as_ref(), TablePurpose::List, screen);
    if !screen.is_json && entries(&answers).any(|left| matches!(left.next, Some(Next::Scheduled { is_earliest: true, .. }))) {
        let hint = "The leftovers of other stacks can put a delete off. `ebb leftovers` without a name allows for them.";
        screen.text("", screen.paint(Tone::Soft, hint));
    }
    if let dismissed @ 1.. = dismissed(&answers)
        && !screen.is_json
    {
        let how = "To see all, add --dry-run and --verbose to `ebb leftovers delete`";
        screen.text("", screen.paint(Tone::Soft, format!("Not shown: {}. {how}.", count(dismissed, "dismissed leftover"))));
    }
    let has_none = answers.found.iter().all(|found| {
        found.answer.leftovers.is_empty()
            && found.answer.hidden + found.answer.dismissed == 0
            && found.answer.ways_back.is_empty()
            && found.answer.saved_data.is_empty()
    });
    if has_none
        && code == 0
        && !screen.is_json
        && let Some(word) = stack.as_ref()
        && let Some(names) = similar_stacks(word, filter, app).await
    {
        screen.text("", format!("Did you mean {names}?"));
    }
    if entries(&answers).any(|left| left.next.is_none()) {
        screen.warn(format!("the installed Ebb does not say when its schedules delete leftovers: update it with {INSTALLER}"));
    }
    for note in answers.found.iter().flat_map(|found| &found.answer.notes) {
        screen.warn(advice::with_flags(note));
    }
    for found in for_people(&answers, screen) {
        let ebb = advice::brief(&app.global, &app.installation.account, None);
        if is_one_stack {
            ways_back::print_keys(found, &ebb, screen);
        }
        problems::print_from_top(&ways_back::in_words(found, pattern, &ebb), screen);
        saved::show(&found.answer.saved_data, found.account.as_deref(), screen);
    }
    let deletable =
        answers.found.iter().filter(|found| !ways_back::needs_no_delete(&found.answer, is_one_stack)).find_map(|found| {
            // A stack that calls gets a command of its own below.
            let calling = BTreeSet::from_iter(
                found.answer.leftovers.iter().filter(|left| left.entry.stuck().is_some()).map(|left| &left.stack),
            );
            let mut others = found.answer.leftovers.iter().filter(|left| !calling.contains(&left.stack));
            let left = others.find(|left| left.entry.never().is_none() && left.refusal.is_none())?;
            Some((&left.stack, found))
        });
    if !screen.is_json
        && let Some((stack, found)) = deletable
    {
        let request = found.place.request_for(&stack.stack, &stack.region);
        let is_whole = filter.at.stack_region.is_none() && found.answer.hidden + found.answer.more == 0;
        let has_namesake = entries(&answers).any(|left| left.stack.stack == stack.stack && left.stack != *stack);
        let ebb = advice::brief(&app.global, &app.installation.account, (is_whole && !has_namesake).then(|| stack.clone()));
        screen.line("");
        let command = ebb.write_at(Verb::DeleteLeftovers.with_name(&stack.stack), &request);
        let is_name_taken = is_one_stack && found.answer.ways_back.iter().any(|ways| ways.without_data.is_some());
        let limit = if is_name_taken { " (that does not free every name)" } else { "" };
        screen.command(&format!("To see what can be deleted of one stack, and to delete it{limit}"), &command);
    }
    if !screen.is_json {
        calls::print_calls(&answers, &advice::brief(&app.global, &app.installation.account, None), screen);
    }
    Ok(code)
}

/// The stacks with leftovers that have a similar name, or that `ebb list` would find by this word. The list itself is exact,
/// because `dismiss` takes the same word.
async fn similar_stacks(word: &str, filter: &Filter, app: &App) -> Option<String> {
    let (search, all) = (StackSearch::parse(word).ok()?, find(None, &[], filter, Dates::Omitted, app).await.ok()?);
    let near = nearest(word, entries(&all).map(|left| left.stack.stack.as_str()).collect::<BTreeSet<_>>());
    let found = entries(&all)
        .filter(|left| near.contains(&&*left.stack.stack) || search.finds(&left.stack.stack, left.entry.owner.as_deref()));
    let names: BTreeSet<String> = found.map(|left| text::display(&left.stack.stack)).collect();
    (!names.is_empty()).then(|| text::first(&names.into_iter().collect::<Vec<_>>(), 3, " or "))
}

/// Groups the leftovers by stack. The stack with the newest entry is first.
fn by_stack(list: &Leftovers) -> Vec<(&StackRef, Vec<&Leftover>)> {
    let mut by_stack: BTreeMap<&StackRef, Vec<&Leftover>> = BTreeMap::new();
    list.leftovers.iter().for_each(|left| by_stack.entry(&left.stack).or_default().push(left));
    let mut stacks = Vec::from_iter(by_stack);
    stacks.sort_by_cached_key(|(_, leftovers)| Reverse(leftovers.iter().map(|left| left.entry.left_at).max()));
    stacks
}

/// Returns the answers that the screen shows in words. With `--json`, there are none.
fn for_people<'a>(answers: &'a Answers<Leftovers>, screen: &Screen) -> &'a [OfPlace<Leftovers>] {
    if screen.is_json { &[] } else { &answers.found }
}

/// Prints the table of the leftovers, and what it lacks. The exit code is 1 if an entry, a list or an account is missing, because
/// the answer is then not complete.
fn show(answers: &Answers<Leftovers>, pattern: Option<&String>, purpose: TablePurpose, screen: &Screen) -> ExitCode {
    let mut rows = Vec::new();
    for OfPlace { account, answer, .. } in for_people(answers, screen) {
        for (_, leftovers) in by_stack(answer) {
            rows.extend(table::LeftoverRow::for_stack(leftovers, account.as_deref()));
        }
    }
    if !rows.is_empty() {
        table::show(&rows, purpose, screen);
    }
    let hidden: usize = answers.found.iter().map(|found| found.answer.hidden).sum();
    if hidden > 0 {
        if !rows.is_empty() {
            screen.line("");
        }
        let more = if entries(answers).next().is_some() { "more leftover" } else { "leftover" };
        screen.text("", format!("Not shown because of --older-than or --kind: {}.", count(hidden, more)));
    } else if rows.is_empty() && is_complete(answers) && !answers.found.is_empty() && !screen.is_json && dismissed(answers) == 0 {
        let for_pattern = match pattern {
            Some(name) if is_stack_name(name) => format!(" for {name}"),
            Some(pattern) => format!(" for {}", text::escaped(pattern)),
            None => String::new(),
        };
        let what = match pattern {
            _ if answers.found.iter().any(|found| !found.answer.ways_back.is_empty()) => "What a stack records is no leftover",
            Some(_) => "That is taken as the name of a stack. `ebb leftovers` alone lists those of all stacks",
            None => "Retained resources, final snapshots, keys and log groups appear here after a teardown",
        };
        screen.text("", format!("Nothing is listed{for_pattern}. {what}."));
    }
    tell_what_is_missing(answers, screen);
    answers.tell_refusals(screen).max((!is_complete(answers)).into())
}

/// The list as one account has answered it.
#[cfg(test)]
pub(crate) fn print_list(answer: Leftovers, screen: &Screen) {
    let found = vec![OfPlace { account: None, place: Place::default(), answer }];
    let answers = Answers { found, refused: Vec::new() };
    show(&answers, None, TablePurpose::List, screen);
    calls::print_calls(&answers, &advice::brief(&crate::testing::global(), crate::testing::ACCOUNT, None), screen);
}

/// Whether the accounts that have answered have left nothing out.
fn is_complete(answers: &Answers<Leftovers>) -> bool {
    answers.found.iter().all(|found| found.answer.more == 0 && found.answer.errors.is_empty())
}

/// Warns of the leftovers for which the answers had no room, and of lists that could not be read.
fn tell_what_is_missing(answers: &Answers<Leftovers>, screen: &Screen) {
    let more: usize = answers.found.iter().map(|found| found.answer.more).sum();
    if more > 0 {
        screen.warn(format!("{} missing here: name a stack to see its own", count(more, "older leftover")));
    }
    for error in answers.found.iter().flat_map(|found| &found.answer.errors) {
        screen.warn(text::display(&format!("some leftovers may be missing here: {error}")));
    }
}
