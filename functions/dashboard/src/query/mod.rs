//! The function `ebb-query`: answers the questions of the command `ebb` as JSON. It has the lock-keeper's role, which the target roles
//! trust. So it is a function of its own: those who may look at the dashboard must not see other accounts.

mod keeps;
mod leftovers;
mod progress;
mod report;
mod stacks;
mod sweep_choice;
mod sweep_plan;

#[cfg(test)]
mod preview_tests;
#[cfg(test)]
mod tests;
mod ways_back;

use ebb_api::concurrency::Concurrency;
use ebb_api::query::{BucketCheck, FailedCheck, Installation, Leftovers, Place, Question};
use ebb_model::{Arn, Result, RunResult, text};
use ebb_runtime::lambda::read;
use ebb_runtime::places::OpenPlace;
use ebb_runtime::role_rights;
use ebb_service::history::Reach;
use ebb_service::overview::OverviewDeps;
use ebb_service::overview::site::{NO_BUCKET, Site, unless_hub};
use ebb_service::{check, history, list, previews, schedule};
use ebb_store::bucket::{conformance, expiry};
use serde_json::{Value, json};

use crate::command;

/// What the template tells the function. `None` for the functions of the dashboards.
pub fn installation(var: impl Fn(&str) -> Option<String>) -> Option<Installation> {
    let endpoint = var("EBB_ENDPOINT").filter(|endpoint| endpoint.ends_with("-query"))?;
    let text = |name: &str| var(name).filter(|value| !value.is_empty());
    let (function, roles) = (Arn::parse(&endpoint)?, text("EBB_ALLOWED_TARGET_ROLES"));
    Some(Installation {
        partition: function.partition.to_owned(),
        account: function.account.to_owned(),
        paused: text("EBB_PAUSED").as_deref() == Some("true"),
        target_roles: roles.iter().flat_map(|roles| roles.split(',')).map(|role| role.trim().to_owned()).collect(),
        has_result_topic: text("EBB_HAS_RESULT_TOPIC").as_deref() == Some("1"),
        alarm_topic: text("EBB_ALARM_TOPIC_ARN"),
        concurrency: text("EBB_AT_ONCE").as_deref().and_then(concurrency).unwrap_or_default(),
        ..Installation::default()
    })
}

/// Parses `resources,stacks,reserved`. Returns `None` if a part is missing, or one of the first two is no number.
fn concurrency(text: &str) -> Option<Concurrency> {
    let mut numbers = text.split(',').map(|number| number.parse::<u32>().ok());
    Some(Concurrency { resources: numbers.next()??, stacks: numbers.next()??, reserved: numbers.next()? })
}

/// Answers one question of the command as JSON. An error is a part of the reply.
pub async fn handle(payload: Value, installation: &Installation, deps: &OverviewDeps) -> Value {
    command::reply(payload, async |question| {
        let question = read(question).map_err(|failure| RunResult::InvalidRequest.because(failure.message))?;
        answer(question, installation, deps).await
    })
    .await
}

/// Passes the question to the module that knows its answer, and returns that as JSON.
async fn answer(question: Question, installation: &Installation, deps: &OverviewDeps) -> Result<Value> {
    Ok(match question {
        Question::Installation => {
            let may_lack_bucket = deps.guardrails.may_lack_bucket();
            json!(Installation {
                may_lack_bucket,
                allowed_stacks: deps.guardrails.allowed_stacks.clone(),
                previews: deps.guardrails.previews.clone(),
                ..installation.clone()
            })
        }
        Question::Stacks { place, dates_for } => json!(stacks::all(&place, dates_for.as_deref(), deps).await?),
        Question::Stack { place, stack, region } => json!(stacks::one(&place, &stack, region.as_deref(), deps).await?),
        Question::DueUsers { place, kept, until } => {
            json!(list::due_users(&kept, until, &Site::open(&place, deps).await?, deps).await?)
        }
        Question::Keeps { place } => {
            json!(keeps::kept_stacks(&Site::open(&place, deps).await?, deps.services.clock.now()).await?)
        }
        Question::Progress { execution, with_plan } => json!(progress::for_teardown(&execution, with_plan, deps).await?),
        Question::Check { input } => json!(Box::pin(check::region_if_clear(&input, deps)).await),
        Question::Plan { place, stack, run_id } => json!(progress::for_dry_run(&place, &stack, &run_id, deps).await?),
        Question::Leftovers { place, stack, region, filter, dates, is_for_restore } => {
            let Some(opened) = unless_hub(open(&place, region.as_deref(), deps).await, &place, deps)? else {
                return Ok(json!(Leftovers { notes: vec![NO_BUCKET.to_owned()], ..Leftovers::default() }));
            };
            let site = Site::from_open_place(&place, opened, deps);
            let (stack, region) = (stack.as_deref(), region.as_deref());
            let asked = leftovers::Asked { stack, region, filter: &filter, dates, is_for_restore };
            json!(leftovers::answer(&site, asked, deps).await?)
        }
        Question::Previews { place, wanted } => json!(previews::list(&Site::open(&place, deps).await?, &wanted, deps).await?),
        Question::ReportPreviews { place, report } => {
            json!(previews::report(&Site::open(&place, deps).await?, &report, deps).await?)
        }
        Question::AnnounceLeftovers { place, notice } => {
            json!(previews::announce(&Site::open(&place, deps).await?, &notice, deps).await?)
        }
        Question::SweepPlan { input, sweep_id } => json!(sweep_plan::stacks(&input, &sweep_id, deps).await?),
        Question::SweepChoice { execution } => json!(sweep_choice::answer(&execution, deps).await?),
        Question::Wait { execution } => json!(progress::wait(&execution, deps).await?),
        Question::Saving { execution } => json!(progress::run_of(&execution, deps).await?.and_then(|run| run.saving)),
        Question::Report { place, of } => json!(report::page(&place, &of, deps).await?),
        Question::History { filter, after } => json!(history::page(&filter, after.as_ref(), Reach::AllAccounts, deps).await?),
        Question::Concurrency { limit } => json!(installation.concurrency.proposal(limit)),
        Question::Schedules { problems_for } => json!(schedule::list(problems_for.as_deref(), deps).await?),
        Question::CheckSchedule(definition) => json!(schedule::check(&definition, deps)?),
        Question::PreviewSchedule(definition) => json!(schedule::preview(&definition, deps).await?),
        Question::RoleRights { place } => json!(role_advice(&place, deps).await?),
        Question::Bucket { place } => json!(check_bucket(open(&place, None, deps).await?).await),
    })
}

/// Opens the state bucket of a place, through its role if it has one.
async fn open(place: &Place, region: Option<&str>, deps: &OverviewDeps) -> Result<OpenPlace> {
    OpenPlace::open(place, region, "query", &deps.services, &deps.guardrails).await
}

/// Says what to change if the place's role lacks rights of this version. `None` if it lacks none, or the place has no role.
async fn role_advice(place: &Place, deps: &OverviewDeps) -> Result<Option<String>> {
    let Some(target) = &place.target else { return Ok(None) };
    place.check()?;
    deps.guardrails.check_target(Some(target))?;
    role_rights::advice(&*deps.services.accounts, target, "query").await
}

/// Tests with temporary objects what Ebb needs of the bucket, and warns of missing versioning and of harmful lifecycle rules.
async fn check_bucket(OpenPlace { mut found, bucket, prefix, .. }: OpenPlace) -> BucketCheck {
    let folder = format!("ebb/selftest/{:016x}", fastrand::u64(..));
    let outcomes = conformance::checks(&*bucket, &folder).await;
    let outcomes = outcomes.unwrap_or_else(|error| vec![("objects and their versions can be deleted", Err(error))]);
    let failed: Vec<FailedCheck> = outcomes
        .iter()
        .filter_map(|(check, outcome)| Some((check, outcome.as_ref().err()?)))
        .map(|(check, why)| FailedCheck { check: (*check).to_owned(), why: text::display(&why.to_string()) })
        .collect();
    if failed.is_empty() && conformance::is_versioned(&*bucket, &folder).await == Ok(false) {
        found.warnings.push(format!(
            "{} has no versioning, so a teardown finds only what cdkd's last 20 runs have left outside the state. Turn it on",
            found.name
        ));
    }
    if failed.is_empty() {
        found.warnings.extend(expiry::threat_to_savings(&*bucket).await.unwrap_or_else(|error| Some(error.message)));
    }
    let passed = outcomes.len() - failed.len();
    BucketCheck { bucket: found.name, region: found.region, prefix, warnings: found.warnings, passed, failed }
}
