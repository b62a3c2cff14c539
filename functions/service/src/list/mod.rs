//! The one view of the stacks of a site. What a stack is comes from the bucket. Executions and schedules add what runs now, what
//! will run, and the teardowns that have left no record.

pub mod announced;
pub mod calls;
mod due_users;
mod last_teardown;
mod leftovers;
mod notice;
mod pushes;
mod still_chosen;
pub(crate) mod stored;
mod today;

use std::collections::{BTreeMap, BTreeSet};

use announced::{announced, is_called_off};
pub use due_users::due_users;
use ebb_api::history::HistoryRun;
use ebb_api::list::search::StackSearch;
use ebb_api::list::{ListedStack, Next, OtherLock, Stacks, Standing};
use ebb_api::saving::saved::SavedInStack;
use ebb_engine::guardrails::Protection;
use ebb_engine::keeps::refuse_kept;
use ebb_engine::sweep::{Selection, Sweep, SweepRequest, Tree};
use ebb_model::{Instant, Result, RunError, Scope, StackRef, text};
use ebb_store::at_once;
pub use leftovers::{forecast_leftovers, note_savings};
use notice::SinceNotice;
pub use still_chosen::still_chosen;
use stored::StoredStacks;
pub use stored::root;
pub(crate) use today::Today;

use crate::forecast::Subject;
use crate::history::Latest;
use crate::overview::OverviewDeps;
use crate::overview::site::Site;
use crate::previews::stacks::add_pull_requests;
use crate::progress::{Teardown, teardowns};
use crate::schedule::{self, Fates, Found, Subjects, Timeline};
use crate::sweep::announced::Announcement;

/// All stacks, by name and region. With `dates_for`, only those that one of these words finds get a forecast.
pub async fn stacks(site: &Site, dates_for: Option<&[String]>, deps: &OverviewDeps) -> Result<Stacks> {
    let (today, running, announced, schedules, latest, records) = tokio::join!(
        Today::read(site, deps),
        teardowns(Some(site), deps),
        announced(site, deps),
        schedule::find(deps),
        Latest::list(deps),
        ebb_store::previews::read_all(&*site.bucket, &site.prefix)
    );
    let today = today?;
    let names: Vec<&str> = today.stored.trees.iter().map(|tree| tree.stack.as_str()).collect();
    let past = async {
        let failures = async { latest?.failures(&names, deps).await }.await;
        (today.open_failures(failures.as_deref().unwrap_or_default()).await, failures)
    };
    let wanted = dates_for.map(|words| found_by(words, &today.stored.trees)).transpose()?;
    let stored = &today.stored;
    let mut notices = Vec::new();
    for one in announced.as_deref().unwrap_or_default() {
        notices.push((one, SinceNotice::read(&one.sweep, &one.stacks, stored, site, deps).await));
    }
    let future = Box::pin(fates(stored, wanted.as_ref(), &notices, &schedules, site, deps));
    let (mut fates, (lasts, failures)) = tokio::join!(future, past);
    // After the forecast, which has read most of them.
    let reads: Vec<_> = stored.trees.iter().map(|tree| stored.last_push_at(tree, site, deps)).collect();
    let pushes = at_once(reads).await;
    let sweeps = without_forecast(failures.as_deref().unwrap_or_default(), &schedules, deps.services.clock.now());
    if deps.guardrails.check_start().is_err() {
        // Each of them would say that Ebb is paused.
        fates.notes.clear();
    }
    if let Err(error) = &announced {
        fates.doubt(not_announced(error));
    }
    if let Err(error) = &failures {
        fates.notes.push(format!("Ebb cannot tell which teardowns were refused: {}", error.message));
    }
    // The lock of a teardown still shows it.
    fates
        .notes
        .extend(running.as_ref().err().map(|error| format!("Ebb cannot tell how far the teardowns are: {}", error.message)));
    let running = running.unwrap_or_default();
    let mut needed = BTreeMap::new();
    for (_, since) in &notices {
        needed.extend(since.needed.clone());
    }
    let mut stacks = Vec::new();
    for ((tree, last_teardown), own_push) in stored.trees.iter().zip(lasts).zip(pushes) {
        let (stack, facts) = (tree.stack_ref(), tree.facts.as_ref().ok());
        let subject = Subject { stack: stack.clone(), entry: None };
        let next = match fates.next_for(&subject) {
            _ if wanted.as_ref().is_some_and(|wanted| !wanted.contains(&subject)) => Next::Unknown,
            quiet @ Next::Stays { is_problem: false, .. } => today.left_by(&sweeps, tree).await.unwrap_or(quiet),
            next => next,
        };
        stacks.push(ListedStack {
            stack: shown(&tree.stack),
            region: shown(&tree.region),
            // A teardown may have deleted the resources that had the tag.
            owner: tree.owner().or_else(|| last_teardown.as_ref()?.output.owner.clone()),
            resources: facts.map(|facts| facts.resources),
            last_modified: facts.and_then(|facts| facts.last_modified),
            last_push_at: own_push.map(|own| own.max(fates.last_push_at(&subject).unwrap_or(own))),
            status: status(tree, stored),
            is_without_state: stored.without_state.contains(&stack),
            may_hide_protection: facts.is_some_and(|facts| facts.may_hide_protection && facts.resources > 0)
                && stored.protection(&stack).is_none(),
            unknown_fields: facts.iter().flat_map(|facts| facts.unknown_fields.iter().cloned()).collect(),
            // The notice of another sweep can outlast the keep.
            stays_with: if matches!(next, Next::Announced { .. }) { None } else { needed.remove(&stack) },
            next: Some(next),
            pull_request: None,
            deleting: running.iter().find(|teardown| teardown.is_of(&stack)).map(Teardown::deleting),
            last_teardown,
        });
    }
    match records {
        Ok(records) => add_pull_requests(&mut stacks, &records, deps.services.clock.now()),
        Err(error) => fates.notes.push(format!("Ebb cannot tell which pull requests are open: {}", error.message)),
    }
    let mut other_locks = Vec::new();
    for (stack, lock) in stored.other_locks() {
        other_locks.push(OtherLock { stack: shown(&stack.stack), region: shown(&stack.region), lock });
    }
    let saved_data = saved_data(site, &mut fates.notes, deps).await;
    let warnings = stored.warnings.clone();
    let (account, bucket, prefix) = (site.account.clone(), site.bucket.name().to_owned(), site.prefix.clone());
    Ok(Stacks { account, bucket, prefix, stacks, warnings, notes: fates.notes, stuck: Vec::new(), other_locks, saved_data })
}

/// Returns the saved data of the site's deployed stacks. An overview is useful without it, so an error becomes one of its
/// `notes`.
pub async fn saved_data(site: &Site, notes: &mut Vec<String>, deps: &OverviewDeps) -> Vec<SavedInStack> {
    match Box::pin(ebb_store::saving::in_deployed_stacks(&*site.bucket, &deps.index, &site.prefix)).await {
        Ok(saved) => saved,
        Err(error) => {
            notes.push(format!("Ebb cannot tell which deployed data is saved: {}", error.message));
            Vec::new()
        }
    }
}

/// The stacks that `ebb list` may show for these words.
fn found_by(words: &[String], trees: &[Tree]) -> Result<BTreeSet<Subject>> {
    let mut found = BTreeSet::new();
    for word in words {
        let search = StackSearch::parse(word)?;
        for tree in trees {
            let owner = tree.owner();
            // The row then shows the owner that its last teardown knew.
            let may_have_lost_owner = owner.is_none() && tree.facts.as_ref().ok().is_none_or(|facts| facts.is_trimmed);
            if may_have_lost_owner || search.finds(&shown(&tree.stack), owner.as_deref()) {
                found.insert(Subject { stack: tree.stack_ref(), entry: None });
            }
        }
    }
    Ok(found)
}

/// The sweeps of stacks among the `runs` that no schedule repeats. For the others, the forecast knows today's problems.
fn without_forecast<'a>(runs: &'a [HistoryRun], schedules: &Result<Found>, now: Instant) -> Vec<&'a HistoryRun> {
    let active =
        schedules.iter().flat_map(|found| &found.schedules).filter(|one| matches!(schedule::next_start(one, now), Ok(Some(_))));
    let repeated: Vec<String> = active.filter_map(|one| Some(SweepRequest::parse(&one.definition.input).ok()?.name)).collect();
    runs.iter().filter(|run| !run.only_leftovers && run.sweep.as_ref().is_some_and(|name| !repeated.contains(name))).collect()
}

/// Buttons and commands take this name, so a name with odd characters must not become that of another stack.
fn shown(name: &str) -> String {
    if text::display(name) == name { name.to_owned() } else { format!("\"{}\"", text::escaped(name)) }
}

/// Returns all that applies to the stack: it is unreadable, locked, kept, protected, in need of cdkd, or deleted in part.
fn status(tree: &Tree, stored: &StoredStacks) -> Vec<Standing> {
    let (stack, facts) = (tree.stack_ref(), tree.facts.as_ref());
    let unreadable = facts.map_or_else(Some, |facts| facts.unreadable_nested.as_ref());
    let facts = facts.ok();
    let all = [
        unreadable.map(|error| Standing::Unreadable { error: error.clone() }),
        stored.lock(&stack).map(|lock| Standing::Locked { lock: lock.clone() }),
        stored.keep(&stack).map(|kept| Standing::Kept { kept: kept.clone(), object: stored.misnamed_keep(&stack).cloned() }),
        stored.protection(&stack).map(|why| Standing::Protected { why: why.to_string() }),
        facts.and_then(|facts| facts.needs_cdkd.as_ref()).map(|why| Standing::NeedsCdkd { why: why.message.clone() }),
        facts.filter(|facts| facts.is_trimmed).map(|_| Standing::DeletedInPart),
    ];
    all.into_iter().flatten().collect()
}

/// Forecasts what the notices and the schedules will do with each stack. With `wanted`, only those fates are reliable.
async fn fates(
    stored: &StoredStacks,
    wanted: Option<&BTreeSet<Subject>>,
    notices: &[(&Announcement, SinceNotice)],
    schedules: &Result<Found>,
    site: &Site,
    deps: &OverviewDeps,
) -> Fates {
    let mut timeline = Timeline::new(&stored.objects, None, deps.services.clock.now(), site, deps);
    let mut taken = BTreeSet::new();
    for (sweep, since) in notices {
        for stack in since.still_going(sweep, stored) {
            if taken.insert(stack.clone()) {
                timeline.announce(Subject { stack, entry: None }, sweep);
            }
        }
    }
    timeline.follow(schedules, Subjects::Stacks, wanted).await;
    timeline.fates
}

/// Returns the note for a list whose announcements could not be read.
fn not_announced(error: &RunError) -> String {
    format!("Ebb cannot tell what the running sweeps have announced: {}", error.message)
}

/// Whether a keep or a guardrail that came after a notice applies when the notice ends. A sweep that has chosen a stack with
/// `terminationProtection` removes it.
fn is_spared(stack: &StackRef, stored: &StoredStacks, at: Instant) -> bool {
    stored.keep(stack).is_some_and(|kept| kept.as_ref().is_none_or(|kept| kept.holds(at)))
        || stored.protection(stack).is_some_and(|why| *why != Protection::TerminationProtection)
}

/// The `chosen` stacks that a sweep will not delete when its notice ends, each with a few words that say why.
pub async fn spared_since(
    sweep: &Sweep,
    Selection { chosen, origin, .. }: &Selection,
    site: &Site,
    deps: &OverviewDeps,
) -> Result<BTreeMap<StackRef, String>> {
    let mut spared = BTreeMap::new();
    let Some(until) = sweep.notice_until.filter(|until| *until > deps.services.clock.now() && !sweep.dry_run) else {
        return Ok(spared);
    };
    if is_called_off(origin.as_ref(), deps).await {
        for one in chosen {
            let stack = StackRef { stack: one.stack.clone(), region: one.region.clone() };
            spared.insert(stack, "stays on purpose (the schedule has changed)".to_owned());
        }
        return Ok(spared);
    }
    let stored = StoredStacks::read(site, deps).await?;
    let SinceNotice { pushed, needed } = SinceNotice::read(sweep, chosen, &stored, site, deps).await;
    for (stack, other) in needed {
        spared.insert(stack, format!("stays with {other}"));
    }
    for one in chosen {
        let stack = StackRef { stack: one.stack.clone(), region: one.region.clone() };
        let words = match stored.trees.iter().find(|tree| tree.stack_ref() == stack) {
            // A stack that has only leftovers can be kept, too.
            None if sweep.scope() == Scope::Leftovers => {
                let key = site.key(&stack);
                let keep = site.bucket.get(&key.kept()).await?;
                keep.filter(|keep| refuse_kept(&key, &keep.body, until).is_err()).map(|_| "stays on purpose (kept)")
            }
            None => Some("is already gone"),
            Some(_) if is_spared(&stack, &stored, until) => {
                Some(if stored.keep(&stack).is_some() { "stays on purpose (kept)" } else { "stays on purpose (protected)" })
            }
            Some(tree) => {
                let is_deployed = tree.written != one.written || pushed.contains(&stack);
                (is_deployed && sweep.scope() == Scope::Stack).then_some("stays on purpose (deployed again)")
            }
        };
        spared.extend(words.map(|words| (stack, words.to_owned())));
    }
    Ok(spared)
}
