//! The checks of `ebb doctor` in Ebb's own account. Ebb's functions make most of the calls, so they test Ebb's rights, not the caller's.

use aws_sdk_sqs::types::QueueAttributeName;
use ebb_api::list::{Stacks, Standing};
use ebb_api::query::{BucketCheck, Place, Question};
use ebb_model::text::count;
use ebb_model::{RunResult, text};
use ebb_render::command::{Flag, Verb};
use futures::{StreamExt, stream};

use super::Health::{Failed, Ok as Good, Warning};
use super::{Findings, States, concurrency, previews, topics};
use crate::app::App;
use crate::args::PlaceFlags;
use crate::error::Result;
use crate::{advice, aws, schedule};

/// How many stacks or checks a finding names.
const MAX_NAMED: usize = 5;

/// Runs all checks of the installation, and adds their findings. Returns where the states are, unless the bucket does not work.
pub(super) async fn check(app: &App, place: &Place, flags: &PlaceFlags, findings: &mut Findings<'_>) -> Option<States> {
    let _busy = findings.screen.busy("Checking");
    let found = format!("{} in account {} and region {}", app.name, app.installation.account, app.region);
    match app.installation.paused {
        false => findings.add("installation", Good, found),
        true => findings.add_with_command(
            "installation",
            Warning,
            format!("{found} is paused, and refuses every teardown. If you use the CDK construct, deploy it with `paused: false`. Otherwise run:"),
            &advice::ebb(&app.global).configure(&["Paused=false".to_owned()]),
        ),
    }
    if app.installation.allowed_stacks.is_empty() && app.installation.previews.is_empty() {
        findings.add_with_command(
            "allowed stacks",
            Warning,
            "Ebb may delete nothing, because AllowStacks is empty. Name your stacks, as in:",
            &advice::ebb(&app.global).configure(&["AllowStacks=Shop-pr-*,YourStack".to_owned()]),
        );
    }
    let bucket = bucket(app, place, findings).await;
    if bucket.is_some() {
        states(app, place, findings).await;
    }
    let mut places = Vec::from_iter(bucket.is_some().then(|| place.clone()));
    if place.target.is_none() {
        places.extend(places_in_other_accounts(app, flags));
    }
    previews::check_stacks_and_workflows(app, &places, findings).await;
    previews::check_provider(app, findings).await;
    if place.target.is_none() {
        target_roles(app, flags, findings).await;
    } else if bucket.is_some() {
        report_rights(role_advice(app, place).await, findings);
    }
    schedules(app, findings).await;
    topics::check(app, findings).await;
    deliveries(app, findings).await;
    concurrency::check(app, findings).await;
    bucket
}

/// Returns a place for each role that `AllowedTargetRoles` names in another account than Ebb's.
fn places_in_other_accounts(app: &App, flags: &PlaceFlags) -> Vec<Place> {
    let roles = app.installation.target_roles.iter().filter(|role| !role.contains(['*', '?']));
    let places = roles.map(|role| Place { target: Some(flags.target(role)), ..Place::default() });
    places.filter(|place| app.account_of(place) != app.installation.account).collect()
}

/// Checks the state bucket and its conditional writes. Returns where the states are, or `None` if it is missing or fails.
async fn bucket(app: &App, place: &Place, findings: &mut Findings<'_>) -> Option<States> {
    let checked: Result<BucketCheck> = app.ask(&Question::Bucket { place: place.clone() }).await;
    let may_lack = app.installation.may_lack_bucket && place.target.is_none() && place.bucket.is_none();
    if may_lack && checked.as_ref().is_err_and(|error| error.result == RunResult::BucketNotFound) {
        findings.add(
            "state bucket",
            Good,
            "this account has no default bucket of cdkd, so Ebb deletes stacks only in other accounts",
        );
        return None;
    }
    let checked = checked.inspect_err(|error| findings.add("state bucket", Failed, &error.message)).ok()?;
    findings.add("state bucket", Good, format!("{} in {}, prefix {}/", checked.bucket, checked.region, checked.prefix));
    checked.warnings.iter().for_each(|warning| findings.add("state bucket", Warning, advice::with_flags(warning)));
    match failures(&checked) {
        None => findings.add(
            "conditional writes",
            Good,
            format!("the bucket supports what the lock of a stack needs: all {} checks passed", checked.passed),
        ),
        Some(failures) => findings.add("conditional writes", Failed, failures),
    }
    let BucketCheck { bucket, region, prefix, failed, .. } = checked;
    failed.is_empty().then_some(States::Known { bucket, region, prefix })
}

/// Says how many checks the bucket has failed, and why the first one has. `None` if all have passed.
fn failures(BucketCheck { bucket, failed, .. }: &BucketCheck) -> Option<String> {
    let first = failed.first()?;
    let fix = "The bucket's policy and its KMS key must let Ebb read, write and delete objects and their versions";
    Some(format!(
        "the bucket {bucket} fails {}. The first is \"{}\": {}. {fix}",
        count(failed.len(), "check"),
        first.check,
        first.why
    ))
}

/// Adds findings on whether Ebb can read the states, and on stacks that only cdkd can delete or that have old states.
async fn states(app: &App, place: &Place, findings: &mut Findings<'_>) {
    let listed: Stacks = match app.ask(&Question::Stacks { place: place.clone(), dates_for: Some(Vec::new()) }).await {
        Ok(listed) => listed,
        Err(error) => return findings.add("states", Failed, error.message),
    };
    let (mut unreadable, mut unfinished) = (Vec::new(), Vec::new());
    for stack in &listed.stacks {
        for standing in &stack.status {
            let name = format!("{} in {}", stack.stack, stack.region);
            match standing {
                Standing::Unreadable { error } => {
                    unreadable.push(format!("{name}: {}; {}", error.message, error.run_result.next_step()))
                }
                Standing::NeedsCdkd { why } => unfinished.push(format!("{name}: {why}")),
                _ => {}
            }
        }
    }
    match (listed.stacks.len(), unreadable.len()) {
        (0, _) => findings.add(
            "states",
            Warning,
            "the bucket has no state of cdkd. If cdkd has deployed stacks, check the parameters StateBucket and Prefix",
        ),
        (all, 0) => findings.add("states", Good, format!("Ebb can read the states of {}", count(all, "stack"))),
        (all, n) => findings.add(
            "states",
            Failed,
            format!("Ebb cannot read the states of {n} of {all} stacks:\n{}", text::first(&unreadable, MAX_NAMED, "\n")),
        ),
    }
    if !unfinished.is_empty() {
        findings.add(
            "states",
            Warning,
            format!("only cdkd can delete these stacks:\n{}", text::first(&unfinished, MAX_NAMED, "\n")),
        );
    }
    let unknown = std::collections::BTreeSet::from_iter(listed.stacks.iter().flat_map(|stack| stack.unknown_fields.clone()));
    if let Some(note) = ebb_model::cdkd::state::note_of_unknown_fields(&Vec::from_iter(unknown)) {
        findings.add("states", Good, note);
    }
    let too_old = Vec::from_iter(listed.stacks.iter().filter(|one| one.may_hide_protection).map(|one| one.stack.clone()));
    if let Some(note) = ebb_engine::older_cdkd::hidden_protection::note_of_hidden_protection(&too_old) {
        findings.add("old states", Warning, note);
    }
    listed.warnings.iter().for_each(|warning| findings.add("guardrails", Warning, warning));
}

/// Checks the state bucket and the rights of each allowed target role. A pattern gets only a warning.
async fn target_roles(app: &App, flags: &PlaceFlags, findings: &mut Findings<'_>) {
    const CHECK: &str = "target roles";
    let (patterns, roles): (Vec<&String>, Vec<&String>) =
        app.installation.target_roles.iter().partition(|role| role.contains(['*', '?']));
    if patterns.is_empty() && roles.is_empty() {
        return findings.add(CHECK, Good, "no target role is allowed, so Ebb deletes stacks only in its own account");
    }
    let ask = async |role: &String| {
        let place = Place { target: Some(flags.target(role)), ..Place::default() };
        let question = Question::Bucket { place: place.clone() };
        let (bucket, advice) = tokio::join!(app.ask::<BucketCheck>(&question), role_advice(app, &place));
        (role.clone(), bucket, advice)
    };
    let mut answers = std::pin::pin!(stream::iter(roles).map(ask).buffered(8));
    while let Some((role, answer, advice)) = answers.next().await {
        let is_usable = answer.is_ok();
        let again = advice::command(&app.global, Verb::Doctor.alone().flags([Flag::RoleArn(&role)]));
        match answer.map(|checked| (failures(&checked), checked.bucket)) {
            Ok((None, bucket)) => findings.add(CHECK, Good, format!("Ebb can use {role} and the state bucket {bucket}")),
            Ok((Some(failures), _)) => findings.add(CHECK, Failed, format!("{role}: {failures}")),
            // Each role can ask for its own external ID and have its own bucket, which only requests know.
            Err(error) if matches!(error.result, RunResult::AccessDenied | RunResult::BucketNotFound) => {
                findings.add_with_command(
                    CHECK,
                    // An account in which cdkd has deployed nothing yet has no bucket.
                    if error.result == RunResult::BucketNotFound { Warning } else { Failed },
                    format!("Ebb cannot use {role}: {error}. If the role needs --external-id or --state-bucket, add them to:"),
                    &again,
                );
            }
            Err(error) => findings.add(CHECK, Failed, format!("{role}: {error}")),
        }
        if is_usable {
            report_rights(advice, findings);
        }
    }
    for pattern in patterns {
        findings.add(
            CHECK,
            Warning,
            format!("{pattern} is a pattern, so it was not checked: to check one of its roles, add --role-arn"),
        );
    }
}

/// Asks whether the place's role lacks rights of this version. Returns the advice, or `None` if there is nothing to change.
async fn role_advice(app: &App, place: &Place) -> Result<Option<String>> {
    app.ask(&Question::RoleRights { place: place.clone() }).await
}

/// Adds a warning with the advice for a role, or with the error that has prevented it.
fn report_rights(advice: Result<Option<String>>, findings: &mut Findings<'_>) {
    const CHECK: &str = "target roles";
    match advice {
        Ok(None) => {}
        Ok(Some(advice)) => findings.add(CHECK, Warning, advice),
        Err(error) => {
            findings.add(CHECK, Warning, format!("Ebb cannot tell whether the role has the rights of this version: {error}"))
        }
    }
}

/// Adds a finding on whether events or schedules have failed to start Ebb.
async fn deliveries(app: &App, findings: &mut Findings<'_>) {
    const CHECK: &str = "deliveries";
    let queue = format!("{}-undelivered", app.name);
    match undelivered(app, &queue).await {
        Ok(0) => findings.add(CHECK, Good, "no event and no schedule has failed to start Ebb"),
        Ok(n) => {
            let fix = format!("read the {} in the SQS queue {queue}, then purge the queue", count(n, "message"));
            findings.add(CHECK, Failed, format!("events or schedules could not start Ebb: {fix}"));
        }
        Err(error) => findings.add_error(CHECK, &error),
    }
}

/// Returns about how many messages the SQS queue has.
async fn undelivered(app: &App, queue: &str) -> Result<usize> {
    let (sqs, length) = (aws_sdk_sqs::Client::new(&app.config), QueueAttributeName::ApproximateNumberOfMessages);
    let grant = "allow sqs:GetQueueUrl and sqs:GetQueueAttributes on it";
    let found = sqs.get_queue_url().queue_name(queue).send().await;
    let found = found.map_err(|error| aws::failed(&format!("sqs:GetQueueUrl on {queue}"), grant, &error))?;
    let answer = sqs.get_queue_attributes().set_queue_url(found.queue_url).attribute_names(length.clone()).send().await;
    let answer = answer.map_err(|error| aws::failed(&format!("sqs:GetQueueAttributes on {queue}"), grant, &error))?;
    let length = answer.attributes().and_then(|attributes| attributes.get(&length)?.parse().ok());
    length.ok_or_else(|| crate::error::Error::new(format!("SQS did not say how many messages {queue} has: try again")))
}

/// Adds a finding for each schedule: when it starts next, or why it starts nothing.
async fn schedules(app: &App, findings: &mut Findings<'_>) {
    const CHECK: &str = "schedules";
    let listed = match schedule::all(app).await {
        Ok(listed) => listed,
        Err(error) => return findings.add(CHECK, Failed, error.message),
    };
    if listed.schedules.is_empty() {
        findings.add(CHECK, Good, "no schedule starts Ebb, so it deletes a stack only on request");
    }
    for one in &listed.schedules {
        let (name, next) = (schedule::shown(one, app), schedule::next_start(one));
        match (&one.problem, one.next_start) {
            (Some(problem), _) => findings.add(CHECK, Failed, format!("{name} will be refused: {problem}")),
            (None, Some(_)) => findings.add(CHECK, Good, format!("{name} starts a {} {next}", one.starts)),
            // Scheduler does not delete a one-time schedule after its start.
            (None, None) if one.enabled && one.expression.starts_with("at(") => {
                findings.add(CHECK, Good, format!("{name} is a one-time schedule whose time has passed"));
            }
            (None, None) if one.enabled => {
                findings.add(CHECK, Warning, format!("{name} has no next start: check its expression"))
            }
            (None, None) => findings.add(CHECK, Warning, format!("{name} is disabled, so it starts nothing")),
        }
    }
    listed.warnings.iter().for_each(|warning| findings.add(CHECK, Warning, warning));
}
