//! Builds the run of an execution: request, ID, account, bucket and region. Everything comes from the execution's ARN and from
//! DescribeExecution, so no payload can change it.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_engine::Guardrails;
use ebb_model::aws::Services;
use ebb_model::cause::refusal::Choice;
use ebb_model::cdkd::state::peek_region;
use ebb_model::{
    Bucket, Caller, Execution, ExecutionArn, Instant, Request, Result, Run, RunError, RunResult, json, run_id, text,
};
use ebb_store::cdkd::state_file::from_journal;
use ebb_store::{keys_under, leftovers, not_found};

use crate::Failure;

/// Builds the run of an execution. The guardrails must have allowed the request, because this assumes the target role.
pub async fn new_run(
    services: &Services,
    guardrails: &Guardrails,
    request: &Request,
    execution_arn: &str,
    started_at: Instant,
) -> Result<Run> {
    with_region(services, requested_run(services, guardrails, request, execution_arn, started_at).await?).await
}

/// Builds the run with its account and bucket, which is the first half of [`new_run`]. The region is empty if the request has
/// none.
pub async fn requested_run(
    services: &Services,
    guardrails: &Guardrails,
    request: &Request,
    execution_arn: &str,
    started_at: Instant,
) -> Result<Run> {
    let run_id = run_id(execution_arn, started_at);
    let target = request.target.as_ref();
    let account = services.accounts.account(target, &run_id).await?;
    let name = guardrails.bucket(request.bucket.as_deref(), target);
    let at = Caller { target, run_id: &run_id, account: &account };
    let state_bucket = services.accounts.find_bucket(at, name, request.region.as_deref()).await?;
    state_bucket.warnings.iter().for_each(|warning| tracing::warn!(run = %run_id, warning, "state bucket"));
    Ok(Run {
        owner: parse_arn(execution_arn)?.owner(),
        run_id,
        execution: execution_arn.to_owned(),
        timestamp: started_at,
        account,
        bucket: state_bucket.name,
        bucket_region: state_bucket.region,
        prefix: request.prefix.clone().unwrap_or_else(|| guardrails.default_prefix.clone()),
        stack: request.stack.clone(),
        region: request.region.clone().unwrap_or_default(),
        target: request.target.clone(),
        stack_owner: None,
        caller: request.caller_in(execution_arn),
        dry_run: request.dry_run,
        expected_last_modified: request.expected_last_modified,
        plan: request.plan.clone(),
        options: request.options.clone(),
        retain_resources: request.retain_resources.clone(),
        confirm_resources: request.confirm_resources.clone(),
        denied_options: guardrails.forbidden_options(&request.stack),
        goes_with: request.goes_with.clone(),
        after_plans: request.after_plans.clone(),
        is_one_of_several: request.is_one_of_several(),
        is_own_plan: request.is_own_plan_in(execution_arn),
        saving: None,
    })
}

/// The second half of [`new_run`]: finds the stack's region, if the run has none.
pub async fn with_region(services: &Services, mut run: Run) -> Result<Run> {
    if run.region.is_empty() {
        let bucket = services.accounts.bucket(&run).await?;
        run.region = match run.options.only_leftovers {
            Some(_) => region_of_leftovers(&*bucket, &run).await?,
            None => only_region(&*bucket, &run).await?,
        };
    }
    Ok(run)
}

/// Returns the only region in which the stack has a list of leftovers. Fails if there is none, or several.
async fn region_of_leftovers(bucket: &dyn Bucket, run: &Run) -> Result<String> {
    match &leftovers::regions(bucket, &run.prefix, &run.stack).await?[..] {
        [] => Err(leftovers::no_list(run)),
        [region] => Ok(region.clone()),
        regions => Err(in_several_regions(run, "leftovers", regions)),
    }
}

/// Returns the refusal of a request without a region whose stack has `what` in several, with a choice for each region.
fn in_several_regions(run: &Run, what: &str, regions: &[String]) -> RunError {
    let names: Vec<String> = regions.iter().map(|region| text::ascii(region)).collect();
    let message = format!("{} has {what} in {}: set `region` to one of them", text::display(&run.stack), names.join(", "));
    let mut error = RunResult::InvalidRequest.because(message);
    for region in regions.iter().filter(|region| ebb_model::is_region(region)) {
        error = error.or_choose(Choice::new(&format!("To start the teardown in {region}"), "region", region.as_str()));
    }
    error
}

pub fn parse_arn(execution: &str) -> Result<ExecutionArn<'_>> {
    ExecutionArn::parse(execution).ok_or_else(|| RunResult::InvalidRequest.because("`execution` is not the ARN of an execution"))
}

/// Describes an execution that has just started, or fails with `ExecutionNotFound`. If DescribeExecution does not know it yet,
/// the state machine tries again.
pub async fn started(services: &Services, execution_arn: &str) -> Result<Execution, Failure> {
    let execution = services.executions.describe(execution_arn).await?;
    execution.ok_or_else(|| Failure::new("ExecutionNotFound", "DescribeExecution does not know the execution yet"))
}

/// Returns the only region in which the stack has a state, a journal or a lock, and fails if there is none or several. The lock
/// counts, because the keeper also needs the region after the state is deleted.
async fn only_region(bucket: &dyn Bucket, run: &Run) -> Result<String> {
    let folder = format!("{}/{}/", run.prefix, run.stack);
    let keys = keys_under(bucket, &folder).await?;
    let files = keys.iter().filter_map(|key| key.strip_prefix(&folder)?.split_once('/'));
    let files = files.filter(|(_, name)| ["state.json", "lock.json"].contains(name));
    let mut regions: BTreeSet<String> = files.map(|(region, _)| region.to_owned()).collect();
    regions.extend(from_journal::regions(bucket, &run.prefix, &keys).await?);
    let legacy = run.key().legacy_state();
    let has_legacy = keys.contains(&legacy);
    // A legacy state may belong to another region, which is in its body.
    if has_legacy && !regions.is_empty() {
        let object = bucket.get(&legacy).await?;
        regions.extend(object.and_then(|object| peek_region(&object.body).ok()?.text().map(str::to_owned)));
    }
    let stack = text::display(&run.stack);
    let refuse = |message: String| Err(RunResult::InvalidRequest.because(message));
    match regions.iter().collect::<Vec<_>>()[..] {
        [region] if ebb_model::id::names::is_region(region) => Ok(region.clone()),
        [region] => refuse(format!("the key of the state of {stack} contains {}, which is not a region", text::ascii(region))),
        [] if has_legacy => refuse(format!("the key of the state of {stack} contains no region: set `region`")),
        [] => Err(not_found(bucket, run).await),
        _ => Err(in_several_regions(run, "state", &Vec::from_iter(regions.iter().cloned()))),
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Resolution {
    /// Step Functions does not know the execution or its keeper yet.
    ExecutionNotFound,
    /// It has no keeper, so it never took a lock.
    NotARun,
    Run {
        run: Box<Run>,
        running: bool,
    },
}

/// How long Step Functions may take to show the keeper of a new teardown.
const KEEPER_DELAY: Duration = Duration::from_mins(5);

/// How often Ebb looks for a keeper before it believes that there is none.
const TRIES: u32 = 3;

/// Finds the run of a teardown as its check made it. The planner gives it to a keeper of the same name before it takes a lock, so
/// the run stays the same however the stack, the installation or the account changes later. `given` is the run in the keeper's own input;
/// a keeper that an event started has none.
pub async fn find_run(services: &Services, execution_arn: &str, given: Option<Box<Run>>) -> Result<Resolution, Failure> {
    let Some(arn) = ExecutionArn::parse(execution_arn) else { return Ok(Resolution::NotARun) };
    let Some(teardown) = services.executions.describe(execution_arn).await? else { return Ok(Resolution::ExecutionNotFound) };
    let run = if given.is_some() { given } else { run_of_keeper(services, &arn.keeper()).await? };
    Ok(match run.filter(|run| run.is_of(&arn, execution_arn, teardown.started_at)) {
        Some(run) => Resolution::Run { run, running: teardown.running },
        None if services.clock.now() - teardown.started_at < KEEPER_DELAY => Resolution::ExecutionNotFound,
        None => Resolution::NotARun,
    })
}

/// Returns the run in the input of a keeper, or `None` if it has none or Step Functions does not know the keeper after three
/// tries.
pub async fn run_of_keeper(services: &Services, keeper_arn: &str) -> Result<Option<Box<Run>>, Failure> {
    for _ in 0..TRIES {
        if let Some(keeper) = services.executions.describe(keeper_arn).await? {
            return Ok(run_in(&keeper));
        }
        services.clock.sleep(Duration::from_secs(2)).await;
    }
    Ok(None)
}

/// The run in the input of a keeper. `None` if the input is not one that a teardown writes.
pub fn run_in(keeper: &Execution) -> Option<Box<Run>> {
    json::member(keeper.input.as_bytes(), "run")
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_testing::{MemoryBucket, SingleAccount, VirtualClock};

    use super::*;

    const ARN: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:x";
    const START: Instant = Instant::from_millis(1_765_000_000_000);

    fn run() -> Run {
        let owner = "ebb@123456789012:us-east-1/ebb-teardown/x".to_owned();
        Run { run_id: run_id(ARN, START), execution: ARN.into(), owner, timestamp: START, ..ebb_testing::run() }
    }

    fn account(running: bool) -> (Arc<SingleAccount>, Services) {
        let clock = Arc::new(VirtualClock::starting_at(START));
        let one = SingleAccount::new(Arc::new(MemoryBucket::plain("state", clock.clone())));
        one.executes(Ok(Some(Execution { input: "{}".into(), started_at: START, running, redriven: false, end: None })));
        let services = one.services(clock);
        (one, services)
    }

    /// The state can be deleted, the bucket unreachable or the installation reconfigured by then.
    #[tokio::test(start_paused = true)]
    async fn the_keeper_finds_the_run_that_the_check_made() {
        let (one, services) = account(false);
        one.keeps(Some(run()));
        one.refuses(Some(RunResult::AccessDenied.because("no")));
        assert_eq!(find_run(&services, ARN, None).await, Ok(Resolution::Run { run: Box::new(run()), running: false }));
        one.keeps(None);
        let found = find_run(&services, ARN, Some(Box::new(run()))).await;
        assert_eq!(found, Ok(Resolution::Run { run: Box::new(run()), running: false }), "its own input is enough");
    }

    #[tokio::test(start_paused = true)]
    async fn a_teardown_without_a_keeper_never_took_a_lock() {
        let (one, services) = account(false);
        assert_eq!(
            find_run(&services, ARN, None).await,
            Ok(Resolution::ExecutionNotFound),
            "its keeper may appear a little later"
        );
        services.clock.sleep(KEEPER_DELAY).await;
        assert_eq!(find_run(&services, ARN, None).await, Ok(Resolution::NotARun));
        // A keeper that was started by hand.
        for other in [
            Run { execution: format!("{ARN}2"), ..run() },
            Run { timestamp: START + Duration::from_millis(1), ..run() },
            Run { owner: "jo@host:1".into(), ..run() },
            Run { run_id: "r".into(), ..run() },
        ] {
            one.keeps(Some(other));
            assert_eq!(find_run(&services, ARN, None).await, Ok(Resolution::NotARun));
        }
    }
}
