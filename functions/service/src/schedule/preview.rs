//! Checks a schedule before it is added, and says what its first start would choose, in every account that it names.

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_api::history::HistoryRun;
use ebb_api::list::LastTeardown;
use ebb_api::query::Place;
use ebb_api::schedule::{ChosenStack, Definition, Preview, Starts};
use ebb_engine::older_cdkd::hidden_protection::note_of_hidden_protection;
use ebb_engine::sweep::leftovers::choice_in_words;
use ebb_engine::sweep::select::ByItself;
use ebb_engine::sweep::terms::unmatched_everywhere;
use ebb_engine::sweep::{Chosen, Location, Sweep};
use ebb_model::text::count;
use ebb_model::time::words::age;
use ebb_model::{Instant, Result, RunResult, Scope, StackRef, text};
use ebb_render::list::last_teardown_in_short;
use ebb_store::at_once;

use super::start::{MAY_DELETE_MORE, Start};
use super::when::When;
use crate::forecast::Choice;
use crate::history::Latest;
use crate::list::Today;
use crate::overview::OverviewDeps;
use crate::overview::site::Site;

/// How many stacks the lines name: as many as a sweep can delete.
const MAX_LINES: usize = ebb_model::request::MAX_STACKS;

type Failures = BTreeMap<StackRef, LastTeardown>;

struct Checked {
    when: When,
    at: Instant,
    start: Start,
}

/// The machine that the schedule starts, or what is wrong with it.
pub fn check(definition: &Definition, deps: &OverviewDeps) -> Result<Starts> {
    checked(definition, deps).map(|checked| checked.start.starts)
}

/// Parses a schedule and returns its first start. Fails if it never starts, or if its expression or input is not valid.
fn checked(definition: &Definition, deps: &OverviewDeps) -> Result<Checked> {
    let invalid = |message: String| RunResult::InvalidRequest.because(message);
    let (when, now) = (When::parse(&definition.expression, &definition.timezone)?, deps.services.clock.now());
    let first = match definition.first {
        Some(first) => first,
        None if definition.waits_first => now + when.period().unwrap_or(Duration::ZERO),
        None => now,
    };
    let never =
        || invalid(format!("the schedule {} never starts: choose a time in the future", text::escaped(&definition.expression)));
    let at = when.next(now, first).ok_or_else(never)?;
    let start = Start::at(at, definition, deps);
    let start = start.map_err(|error| invalid(format!("the schedule's input is not valid: {}", error.message)))?;
    Ok(Checked { when, at, start })
}

/// Checks a schedule and says what its first start would choose, as data and as lines for people. It changes nothing.
pub async fn preview(definition: &Definition, deps: &OverviewDeps) -> Result<Preview> {
    let Checked { when, at, start } = checked(definition, deps)?;
    let mut preview = Preview {
        starts: start.starts,
        next_start: at,
        deletes: Vec::new(),
        warnings: Vec::new(),
        lines: Vec::new(),
        lines_of_deletes: None,
        refusal: start.check_guardrails(&deps.guardrails).err(),
    };
    let mut staying = Vec::new();
    let mut too_old = Vec::new();
    // A list in which all is saved has no exclusion to ask.
    let mut may_delete_more = start.sweep.scope() == Scope::Leftovers && start.may_delete(ByItself::NeedsMore);
    let choices = match &preview.refusal {
        Some(refusal) => Err(refusal.clone()),
        None => start.choices(|_| !start.is_of_nested_stack(), deps).await,
    };
    match choices {
        Ok(choices) => {
            if start.starts == Starts::Sweep {
                preview.warnings.extend(unmatched(&start.sweep, &choices));
            }
            too_old.extend(choices.iter().flat_map(|choice| &choice.selection).flat_map(|one| one.may_hide_protection.clone()));
            let mut excluded = choices.iter().flat_map(|choice| &choice.selection).flat_map(|one| &one.excluded);
            may_delete_more |= excluded.any(|one| start.may_delete(one.by_itself()));
            let failures = open_failures(&start.sweep, &choices, deps).await;
            for (choice, failures) in choices.into_iter().zip(failures) {
                add(&mut preview, &mut staying, choice, &failures, &start);
            }
        }
        Err(refusal) => preview.warnings.push(format!("the {} would be refused: {}", start.starts, refusal.message)),
    }
    let mut lines = vec![format!("Next start: {}", when.show(at))];
    if start.starts == Starts::Sweep {
        lines.push(format!("It chooses {}.", choice_in_words(&start.sweep.options, &start.sweep.locations)));
    }
    if !start.notice.is_zero() {
        lines.push(format!("It announces what it has chosen then, and deletes from {}.", when.show(at + start.notice)));
    }
    let before_count = start.sweep.options.scope().before_stack();
    if start.sweep.dry_run {
        lines.push("It starts a dry run, which deletes nothing.".to_owned());
        preview.deletes.clear();
    } else if start.is_of_nested_stack() {
        lines.push("It tears down a nested stack. A dry run of its input shows what that deletes.".to_owned());
    } else if preview.deletes.is_empty() && may_delete_more {
        lines.push(format!("It {MAY_DELETE_MORE}."));
    } else if preview.deletes.is_empty() {
        lines.push(format!("If nothing changes until then, it chooses {before_count}no stack."));
    } else {
        let heading = lines.len();
        lines.push(format!("If nothing changes until then, it chooses {before_count}{}:", count(preview.deletes.len(), "stack")));
        let width = preview.deletes.iter().map(|one| one.stack.chars().count()).max().unwrap_or(0);
        lines.extend(preview.deletes.iter().take(MAX_LINES).map(|one| line(one, width, at)));
        lines.extend((preview.deletes.len() > MAX_LINES).then(|| format!("  and {} more", preview.deletes.len() - MAX_LINES)));
        preview.lines_of_deletes = Some(heading..lines.len());
        lines.push("AWS was not asked. A dry run shows which of them would be refused, as for a bucket with objects.".to_owned());
    }
    if !staying.is_empty() {
        lines.push("These meet the conditions, but stay:".to_owned());
        lines.extend(staying.into_iter().take(MAX_LINES));
    }
    lines.extend(preview.warnings.iter().take(MAX_LINES).map(|warning| format!("Warning: {warning}")));
    lines.extend(note_of_hidden_protection(&too_old).map(|note| format!("Note: {note}.")));
    Ok(Preview { lines, ..preview })
}

/// Returns the warnings about the sweep's terms that match nothing in the locations that were read.
fn unmatched(sweep: &Sweep, choices: &[Choice]) -> Vec<String> {
    // An account without a bucket has an empty selection of no execution, and says nothing.
    let read = sweep.locations.iter().zip(choices).filter_map(|(location, choice)| {
        let selection = choice.selection.as_ref().ok().filter(|selection| !selection.execution.is_empty())?;
        Some((&location.select, &selection.unmatched[..]))
    });
    unmatched_everywhere(&Vec::from_iter(read))
}

/// For each choice: what the list of stacks says about their last teardowns. What cannot be read costs only that remark.
async fn open_failures(sweep: &Sweep, choices: &[Choice], deps: &OverviewDeps) -> Vec<Failures> {
    let chosen =
        |choice: &Choice| Vec::from_iter(choice.selection.iter().flat_map(|one| &one.chosen).map(|one| one.stack.clone()));
    let names = if sweep.scope() == Scope::Leftovers { Vec::new() } else { Vec::from_iter(choices.iter().flat_map(chosen)) };
    if names.is_empty() {
        return vec![Failures::new(); choices.len()];
    }
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let runs = async { Latest::list(deps).await?.failures(&names, deps).await }.await.unwrap_or_default();
    let reads: Vec<_> = sweep.locations.iter().zip(choices).map(|(at, choice)| failures_in(at, choice, &runs, deps)).collect();
    at_once(reads).await.into_iter().map(Option::unwrap_or_default).collect()
}

/// Returns the teardowns in the location that need attention, or `None` if nothing is chosen there or it cannot be read.
async fn failures_in(location: &Location, choice: &Choice, runs: &[HistoryRun], deps: &OverviewDeps) -> Option<Failures> {
    choice.selection.as_ref().ok()?.chosen.first()?;
    let Location { target, bucket, prefix, .. } = location.clone();
    let site = Site::open(&Place { bucket, prefix: Some(prefix), target }, deps).await.ok()?;
    let today = Today::read(&site, deps).await.ok()?;
    let failures = today.stacks().zip(today.open_failures(runs).await);
    Some(failures.filter_map(|(stack, last)| Some((stack, last?))).collect())
}

/// Returns the preview's line for a chosen stack, with its owner, its age, the data that it loses and its last teardown. `width`
/// is that of the longest name, and `start` the time of the schedule's next start.
fn line(one: &ChosenStack, width: usize, start: Instant) -> String {
    let owner = one.owner.as_ref().map(|owner| format!("owner {owner}"));
    let old = one.last_push_at.or(one.deployed_at).map(|at| format!("{} old by then", age(start - at)));
    let lost = (!one.lost_data.is_empty()).then(|| format!("loses the data of {}", one.lost_data.join(", ")));
    let facts: Vec<String> = [owner, old, lost, one.last_teardown.clone()].into_iter().flatten().collect();
    format!("  {}", text::display(&format!("{:width$}  {}  {}  {}", one.stack, one.region, one.account, facts.join("; "))))
}

/// Adds one location's chosen stacks and warnings to the preview. `staying` gets a line for each stack that meets the conditions,
/// but is not chosen.
fn add(
    preview: &mut Preview,
    staying: &mut Vec<String>,
    Choice { account, selection }: Choice,
    failures: &Failures,
    start: &Start,
) {
    let selection = match selection {
        Ok(selection) => selection,
        Err(error) => return preview.warnings.push(format!("the stacks of account {account} cannot be read: {}", error.message)),
    };
    let spared =
        selection.excluded.iter().filter(|one| preview.starts == Starts::Sweep && one.is_notable() && one.problem.is_none());
    staying.extend(spared.map(|one| format!("  {} in {} of account {account}: {}", one.stack, one.region, one.reason)));
    for Chosen { stack, region, owner, deployed_at, last_push_at, lost_data, .. } in selection.chosen {
        let failure = failures.get(&StackRef { stack: stack.clone(), region: region.clone() });
        let last_teardown = failure.map(|last| last_teardown_in_short(last).to_owned());
        preview.deletes.push(ChosenStack {
            account: account.clone(),
            stack,
            region,
            owner,
            deployed_at,
            last_push_at,
            lost_data,
            last_teardown,
        });
    }
    // A teardown means one stack, so every reason why that one stays is news.
    let is_meant = |code: &str| preview.starts == Starts::Teardown && !["NotNamed", "OtherRegion"].contains(&code);
    let notable = selection.excluded.iter().filter(|excluded| excluded.problem.is_some() || is_meant(&excluded.code));
    let mut warnings = Vec::new();
    for one in notable {
        let stays = if start.may_delete(one.by_itself()) { "may stay" } else { "stays" };
        warnings.push(format!("{} of account {account} {stays}: {}", one.stack, one.reason));
    }
    preview.warnings.extend(warnings);
}
