//! Reads the plans of the stacks that a sweep would tear down. Its output names only the first resources that lose data.

use ebb_api::progress::RunProgress;
use ebb_api::query::{Place, Question};
use ebb_engine::plan::{Affected, EffectGroup, EffectKind};
use ebb_engine::sweep::summary::{Outlook, StackReport, SweepOutput};
use ebb_engine::sweep::{Location, SweepRequest, is_cut};
use ebb_model::json::items;
use ebb_model::request::label;
use ebb_model::{RunResult, StackRef, text};
use futures::StreamExt;
use serde_json::Value;

use crate::app::App;
use crate::plan::StackPlan;
use crate::screen::Screen;

/// Each question starts a function, and a new account may run only ten of them.
const AT_ONCE: usize = 4;

/// Reads the plan of each stack that the sweep would tear down. Empty unless `output` is that of a dry run.
pub(super) async fn read(output: &SweepOutput, request: &Value, app: &App, screen: &Screen) -> Vec<StackPlan> {
    let _busy = screen.busy("Reading the plans of the stacks");
    let locations = locations(request, app);
    let mut reads = Vec::new();
    for stack in torn_down(output) {
        reads.push(plan_from_record(stack, question(stack, request, &locations), app));
    }
    let plans: Vec<StackPlan> = futures::stream::iter(reads).buffered(AT_ONCE).collect().await;
    for (stack, plan) in torn_down(output).into_iter().zip(&plans) {
        if lacks_lost_data(stack, plan) {
            let name = text::display(&format!("{} in {}", stack.stack, stack.region));
            screen.warn(format!(
                "Ebb cannot read the plan of {name}, which loses more data than is named below. Its report has all"
            ));
        }
    }
    plans
}

/// Says whether the stack loses more data than is named, because its plan is unread and the sweep's output is cut.
pub(super) fn lacks_lost_data(stack: &StackReport, plan: &StackPlan) -> bool {
    plan.resources.is_empty() && stack.losses.is_empty() && (stack.lacks_lost_data || is_cut(&stack.lost_data))
}

/// Returns the stacks that a dry run would tear down, or none for any other output.
pub(crate) fn torn_down(output: &SweepOutput) -> Vec<&StackReport> {
    let is_plan = output.result == RunResult::DryRun;
    output.stacks.iter().filter(|stack| is_plan && stack.plan.outlook.is_some_and(Outlook::is_torn_down)).collect()
}

/// Returns the request's locations with the roles that the installation has assumed, or none if it is invalid.
fn locations(request: &Value, app: &App) -> Vec<Location> {
    let Ok(mut sweep) = SweepRequest::parse(&request.to_string()) else { return Vec::new() };
    sweep.partition = Some(app.installation.partition.clone());
    let mut locations = sweep.locations(super::show::USUAL_PREFIX).unwrap_or_default();
    // In `accountIds`, the installation's own account needs no role.
    for (location, id) in locations.iter_mut().skip(items(&request["accounts"]).len()).zip(items(&request["accountIds"])) {
        if *id == app.installation.account {
            location.target = None;
        }
    }
    locations
}

/// Asks for the record of the stack's dry run, and adds it to what the sweep's output tells. An error is ignored.
async fn plan_from_record(stack: &StackReport, question: Option<Question>, app: &App) -> StackPlan {
    let Some(question) = question else { return plan_from_report(stack) };
    // Without the record, the plan still counts all that loses data, and its totals say "up to".
    let record = app.ask::<Option<RunProgress>>(&question).await.ok().flatten().unwrap_or_default();
    plan_from_report(stack).with_record(&record.resources, &record.effects)
}

/// Returns the question for the record of the stack's dry run, or `None` if no dry run has made a plan for it.
fn question(stack: &StackReport, request: &Value, locations: &[Location]) -> Option<Question> {
    let (Some(run_id), Some(_)) = (stack.run_id.clone(), stack.plan.guarded) else { return None };
    let n = stack.location.unwrap_or(0);
    let location = locations.get(n)?;
    let entry = &request["accounts"][n];
    let place = Place {
        bucket: location.bucket.clone(),
        // Only the installation knows its default.
        prefix: entry["prefix"].as_str().or(request["prefix"].as_str()).map(str::to_owned),
        target: location.target.clone(),
    };
    Some(Question::Plan { place, stack: StackRef { stack: stack.stack.clone(), region: stack.region.clone() }, run_id })
}

/// What the output of the sweep alone tells.
pub(crate) fn plan_from_report(stack: &StackReport) -> StackPlan {
    let lost = if stack.losses.is_empty() { &stack.lost_data } else { &stack.losses };
    let mut effects = Vec::new();
    for (kind, what, names) in [
        (EffectKind::DataLost, "The data of these is lost", lost),
        (EffectKind::Unprotected, "The protection of these is switched off", &stack.safeguards.unprotected),
        (
            EffectKind::FinalSnapshot,
            "These are deleted after a final snapshot, which stays in AWS",
            &stack.safeguards.final_snapshots,
        ),
    ] {
        let affected = |name: &String| Affected { id: label::short_path(&stack.stack, name).to_owned(), ..Affected::default() };
        effects.push(EffectGroup {
            kind,
            what: what.to_owned(),
            count: names.len(),
            resources: names.iter().map(affected).collect(),
        });
    }
    StackPlan {
        stack: stack.stack.clone(),
        region: stack.region.clone(),
        account: stack.account.clone(),
        most_deletes: stack.plan.forecast.resources,
        effects,
        ..StackPlan::default()
    }
}
