//! Checks the request of a sweep, and later the number of chosen stacks, which it limits and announces.

use ebb_api::schedule::{NOTICE_WITHOUT_TOPIC, Starts};
use ebb_engine::guardrails::Guardrails;
use ebb_engine::migrate;
use ebb_engine::sweep::leftovers::Demand;
use ebb_engine::sweep::payload::{AuthorizeAnswer, GroupRef, Notice, Selected, SelectedSweep, SweepAnswer, SweepNext};
use ebb_engine::sweep::request::refuse_overlap;
use ebb_engine::sweep::{Chosen, OVER_TOTAL_LIMIT, Selection, Sweep, SweepRequest};
use ebb_model::request::{MAX_STACKS, is_first_hand, refuse_name_of_dry_run};
use ebb_model::{Execution, FailState, Instant, Refusal, Result, RunError, RunResult, text};
use ebb_render::command::{Ebb, Verb};
use ebb_render::mail::{Announced, announce};
use ebb_runtime::Failure;
use ebb_runtime::runs::{parse_arn, started};
use ebb_store::bucket::if_unchanged;
use ebb_store::bucket::if_unchanged::ChangeError;
use ebb_store::bucket::retry::retry_transient;
use serde_json::{Value, json};

use super::{bucket_of, location_of, origin, patience, read};
use crate::deps::PlannerDeps;
use crate::sweep::announced::{Announcement, earlier_sweeps};

/// How many selections the execution's `Cause` names. Its limit is 32 KiB.
const MOST_SELECTIONS: usize = 20;
/// The 256 KiB of a payload, less some room for what the state machine adds.
const PAYLOAD: usize = 250 * 1024;

/// The sweep of an execution, or the error and cause with which the state machine fails.
pub(crate) async fn check(execution_arn: &str, deps: &PlannerDeps) -> Result<SweepAnswer, Failure> {
    if let Err(run_error) = parse_arn(execution_arn) {
        return Ok(refuse(&run_error));
    }
    let Execution { input, started_at, .. } = started(&deps.services, execution_arn).await?;
    match authorized(&input, execution_arn, started_at, deps).await {
        Err(run_error) => Ok(refuse(&run_error)),
        Ok(sweep) => {
            tracing::info!(sweep = %sweep.sweep_id, name = %sweep.name, locations = sweep.locations.len(), dry_run = sweep.dry_run, "sweep accepted");
            let locations = (0..sweep.locations.len()).collect();
            Ok(SweepAnswer { next: SweepNext::Select, sweep: Some(sweep), locations, fail: FailState::default() })
        }
    }
}

/// Builds the sweep of an execution, and checks it against the guardrails that need no state. A sweep with a notice remembers the
/// schedule that has started it.
async fn authorized(input: &str, execution_arn: &str, started_at: Instant, deps: &PlannerDeps) -> Result<Sweep> {
    let request = match SweepRequest::parse(input) {
        Ok(request) => request,
        Err(invalid) => return Err(naming_its_schedule(invalid, input, execution_arn, deps).await),
    };
    let sweep = Sweep::begin(request, execution_arn, started_at, &deps.guardrails.default_prefix)?;
    refuse_name_of_dry_run(execution_arn, sweep.dry_run)?;
    check_sweep(&sweep, deps)?;
    let mut origin = None;
    if let Some(until) = sweep.notice_until
        && !is_first_hand(execution_arn, &sweep.name)
    {
        origin = origin::that_started(input, Starts::Sweep, deps).await?.map(|schedule| origin::origin(&schedule, until));
    }
    Ok(Sweep { denied_options: deps.guardrails.denied_options.clone(), origin, ..sweep })
}

/// Adds to the error the command that shows the schedule with this input, if there is one. The reader of the mail has typed no
/// request, and needs to know where it is.
async fn naming_its_schedule(invalid: RunError, input: &str, execution_arn: &str, deps: &PlannerDeps) -> RunError {
    let Ok(Some(schedule)) = origin::that_started(input, Starts::Sweep, deps).await else { return invalid };
    let show = Ebb::from_execution(execution_arn, None).write(Verb::ShowSchedule.with_name(schedule.name.as_str()));
    RunError { message: format!("{}. `{show}` prints the command that replaces its schedule", invalid.message), ..invalid }
}

/// Refuses a sweep by the guardrails that need no state, and one with a notice if the installation has no topic.
pub(crate) fn check_sweep(sweep: &Sweep, deps: &PlannerDeps) -> Result<()> {
    deps.guardrails.check_start()?;
    check_terms(sweep, &deps.guardrails)?;
    if sweep.notice_until.is_some() && deps.guardrails.result_topic.as_deref() == Some("") {
        return Err(Refusal::NoticeUnheard.because(NOTICE_WITHOUT_TOPIC));
    }
    Ok(())
}

/// Refuses a sweep that has an option, a role or a region that the guardrails do not allow.
pub(crate) fn check_terms(sweep: &Sweep, guardrails: &Guardrails) -> Result<()> {
    guardrails.check_denied_options(&sweep.options)?;
    for location in &sweep.locations {
        guardrails.check_target(location.target.as_ref())?;
        location.select.regions.iter().try_for_each(|region| guardrails.check_region(region))?;
    }
    Ok(())
}

/// Refuses a sweep with a notice unless the result topic is known to have a confirmed subscription. A notice that no one gets
/// lets no one object.
async fn check_subscribers(sweep: &Sweep, deps: &PlannerDeps) -> Result<()> {
    let (Some(_), Some(topics), Some(topic)) = (sweep.notice_until, &deps.topics, &deps.guardrails.result_topic) else {
        return Ok(());
    };
    let why = match retry_transient(&*deps.services.clock, || topics.has_confirmed_subscription(topic)).await {
        Ok(true) => return Ok(()),
        Ok(false) => format!("no one would get the announcement, because {topic} has no confirmed subscription"),
        Err(error) => format!("Ebb cannot tell whether anyone gets the announcement: {}", error.message),
    };
    Err(Refusal::NoticeUnheard.because(why))
}

/// Logs the error, and returns the answer that refuses the sweep.
fn refuse(run_error: &RunError) -> SweepAnswer {
    tracing::warn!(error = %run_error.run_result, cause = %run_error.message, "sweep refused");
    SweepAnswer { next: SweepNext::Refuse, sweep: None, locations: Vec::new(), fail: FailState::new(run_error, Value::Null) }
}

/// Checks the chosen stacks against the guardrails, cuts them to the limits, and returns their groups and any announcement. The
/// returned sweep contains the buckets that were found.
pub(crate) async fn authorize(request: &SelectedSweep, deps: &PlannerDeps) -> Result<AuthorizeAnswer, Failure> {
    let mut sweep = request.sweep.clone();
    for selected in &request.selected {
        if let Some(location) = sweep.locations.get_mut(selected.location) {
            location.bucket_location.clone_from(&selected.bucket_location);
        }
    }
    let demands = Vec::from_iter(request.selected.iter().map(|&Selected { chosen, idle, .. }| Demand { chosen, idle }));
    let shares = sweep.shares_within(&demands, deps.guardrails.max_stacks);
    let chosen = shares.iter().sum();
    let allowed = match deps.guardrails.check_sweep(chosen) {
        // A person needs the report of a dry run most when it chooses too much.
        Err(_) if sweep.dry_run => {
            sweep.over_max_stacks = Some(deps.guardrails.max_stacks);
            Ok(())
        }
        allowed => allowed,
    };
    let near_miss = request.selected.iter().find_map(|selected| selected.near_miss.as_ref());
    let allowed = near_miss.map_or(allowed, |message| Err(Refusal::NearMiss.because(message)));
    let allowed = if allowed.is_ok() && chosen > 0 { check_subscribers(&sweep, deps).await } else { allowed };
    // Two entries of the request may have found the same bucket.
    if let Err(run_error) = refuse_overlap(&sweep.locations).and(allowed) {
        tracing::warn!(sweep = %sweep.sweep_id, cause = %run_error.message, "sweep refused");
        let fail = FailState::new(&run_error, with_selections(&sweep));
        return Ok(AuthorizeAnswer { next: SweepNext::Refuse, sweep, groups: Vec::new(), notice: None, fail });
    }

    let others = match chosen {
        0 => Vec::new(),
        _ => earlier_sweeps(&sweep, &deps.services, &deps.guardrails).await,
    };
    let mut cut = Cut { shares, reason: OVER_TOTAL_LIMIT };
    loop {
        let (mut groups, announced) = parts(&sweep, &request.selected, &cut, &others, deps).await;
        // The state machine has no room for more results of a dry run. The report still lists every stack.
        if chosen > MAX_STACKS {
            groups.clear();
        }
        let mut answer =
            AuthorizeAnswer { next: SweepNext::Sweep, sweep: sweep.clone(), groups, notice: None, fail: FailState::default() };
        if announced.is_empty() {
            return Ok(answer);
        }
        let Some(until) = sweep.notice_until else { return Ok(answer) };
        // The state machine has the request and the answer at the same time.
        let room = PAYLOAD.saturating_sub(json!([request, answer]).to_string().len());
        let ebb = Ebb::from_execution(&sweep.execution, deps.services.defaults.as_ref());
        let notification = announce(room, &sweep, &ebb, until, &announced);
        let named = notification["detail"]["stacks"].as_array().map_or(0, Vec::len);
        if named == announced.len() {
            (answer.next, answer.notice) = (SweepNext::Announce, Some(Notice { until: text::iso(until), notification }));
            return Ok(answer);
        }
        // No one could object to the delete of a stack that the announcement does not name.
        let shares = Sweep { total_limit: Some(named), ..sweep.clone() }.shares_within(&demands, deps.guardrails.max_stacks);
        cut = Cut { shares, reason: "the announcement has no room for its name" };
    }
}

/// How many stacks each location may tear down, and why not more.
struct Cut {
    shares: Vec<usize>,
    reason: &'static str,
}

/// The groups of all locations, and the stacks to announce.
async fn parts(
    sweep: &Sweep,
    selected: &[Selected],
    cut: &Cut,
    others: &[Sweep],
    deps: &PlannerDeps,
) -> (Vec<GroupRef>, Vec<Announced>) {
    let parts = selected.iter().zip(&cut.shares).map(|(selected, share)| part(sweep, selected, *share, cut.reason, others, deps));
    let parts = patience::for_each_account(parts.collect()).await;
    let (mut groups, mut announced) = (Vec::new(), Vec::new());
    for (&Selected { location, .. }, part) in selected.iter().zip(parts) {
        // A location that fails tears nothing down, which the summary reports, and the others continue.
        let Part { groups: number, stacks, earlier } = part.unwrap_or_else(|run_error| {
            tracing::warn!(sweep = %sweep.sweep_id, location, error = %run_error.run_result, cause = %run_error.message, "location not swept");
            Part::default()
        });
        groups.extend((0..number).map(|group| GroupRef { location, group }));
        announced.extend(stacks.into_iter().map(|chosen| Announced {
            account: sweep.account(location),
            location: Some(location),
            earlier: earlier.iter().find(|other| other.deletes_chosen(&chosen)).map(|other| other.until),
            chosen,
        }));
    }
    (groups, announced)
}

/// What a location tears down.
#[derive(Default)]
struct Part {
    groups: usize,
    /// Its stacks, if its selection had to be read.
    stacks: Vec<Chosen>,
    /// What other sweeps have announced there for an earlier time, the earliest first.
    earlier: Vec<Announcement>,
}

/// Reads the selection of a location if it has to be cut or announced.
async fn part(
    sweep: &Sweep,
    selected: &Selected,
    share: usize,
    reason: &str,
    others: &[Sweep],
    deps: &PlannerDeps,
) -> Result<Part> {
    if selected.chosen == share && (share == 0 || sweep.notice_until.is_none()) {
        return Ok(Part { groups: selected.groups, ..Part::default() });
    }
    let selection =
        retry_transient(&*deps.services.clock, || cut_selection(sweep, selected.location, share, reason, deps)).await?;
    let earlier = retry_transient(&*deps.services.clock, || announced_by(others, sweep, selected.location, deps)).await?;
    Ok(Part { groups: selection.groups(), stacks: selection.chosen, earlier })
}

/// Returns what the `others` have announced in this location of the sweep.
async fn announced_by(others: &[Sweep], sweep: &Sweep, location: usize, deps: &PlannerDeps) -> Result<Vec<Announcement>> {
    if others.is_empty() {
        return Ok(Vec::new());
    }
    let (bucket, account) = (bucket_of(deps, sweep, location).await?, sweep.account(location));
    Announcement::all(others, &account, &*bucket, &location_of(sweep, location)?.prefix).await
}

/// The selection with at most `share` stacks. It replaces a longer one in the bucket, which the waves and the dashboard read.
async fn cut_selection(sweep: &Sweep, location: usize, share: usize, reason: &str, deps: &PlannerDeps) -> Result<Selection> {
    let bucket = bucket_of(deps, sweep, location).await?;
    let key = sweep.selection_key(location);
    let selection = read(&*bucket, sweep, &key, migrate::selection).await?;
    let (mut selection, etag) = selection.ok_or_else(|| RunResult::RunRecordLost.because(format!("{key} was deleted")))?;
    if selection.chosen.len() <= share {
        return Ok(selection);
    }
    selection.limit(share, reason);
    match if_unchanged::write_json(&*bucket, &*deps.services.clock, &key, &selection, Some(&etag)).await {
        Ok(_) => Ok(selection),
        // The next try reads what the other call has written.
        Err(ChangeError::Changed) => Err(RunResult::Error.because(format!("{key} was changed"))),
        Err(ChangeError::Failed(error)) => Err(error.into()),
    }
}

/// The summary of the sweep for the `Cause`, with the S3 URIs of the selections.
fn with_selections(sweep: &Sweep) -> Value {
    let keys = sweep.locations.iter().enumerate().filter_map(|(n, location)| {
        let bucket_location = location.bucket_location.as_ref()?;
        Some(Value::from(format!("s3://{}/{}", bucket_location.bucket, sweep.selection_key(n))))
    });
    let mut keys: Vec<Value> = keys.collect();
    let mut summary = sweep.summary();
    if let Some(more) = keys.len().checked_sub(MOST_SELECTIONS).filter(|more| *more > 0) {
        summary["more"] = json!({"selections": more});
        keys.truncate(MOST_SELECTIONS);
    }
    summary["selections"] = keys.into();
    summary
}
