//! Tears a stack down in two steps. First a dry run shows the plan. Then the person types the stack's name, and the teardown
//! starts, bound to that plan. A choice that deletes more than the plan shows gets a new plan first.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_api::outcome::Outcome;
use ebb_engine::RunOutput;
use ebb_engine::outcome::{LeftResource, Plan};
use ebb_model::aws::links;
use ebb_model::cause::reason::WayOut;
use ebb_model::message::with_flags;
use ebb_model::request::{DASHBOARD_PREFIX, PLAN_PREFIX, short_id};
use ebb_model::{Code, Instant, Request, RequestOption, Scope};
use ebb_render::command::{Ebb, markup};
use ebb_render::plan::page as effects_page;
use ebb_render::view::ResultView;
use ebb_store::cdkd::state_file;
use serde_json::json;

use crate::contents::Contents;
use crate::prelude::*;
use crate::widget::numbers;

/// How long a call waits for the dry run. CloudWatch does not wait for ever.
const MAX_WAIT: Duration = Duration::from_secs(8);
const POLL: Duration = Duration::from_millis(400);
/// How long a plan can be followed by a teardown.
const VALID: Duration = Duration::from_hours(1);
const MAX_NAMES: usize = 10;

/// Starts a dry run for the stack's present state, and renders its plan.
pub(crate) async fn ask(stack: &StackRef, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let location = deps.location().await?;
    let state = state_file::read_accepting(&*location.bucket, &location.key(stack), deps.guardrails.schemas).await?;
    let state = state.ok_or_else(|| RunResult::StackNotFound.because(format!("{} does not exist any more", stack.stack)))?;
    let last_modified = state.doc.last_modified().unwrap_or(Instant::EPOCH);
    let request = Request { expected_last_modified: Some(last_modified), ..Request::from(stack) };
    make_plan(request, &Form::default(), widget, deps).await
}

/// Starts a dry run of a request that names no state, and renders its plan.
pub(crate) async fn plan_for(request: Request, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    make_plan(request, &Form::default(), widget, deps).await
}

/// Starts a dry run of the request under a random name, and renders its plan with the choices in `form`.
async fn make_plan(mut request: Request, form: &Form<'_>, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    // The name cannot be guessed, so a hidden button in another dashboard cannot refer to it.
    let name = format!("{PLAN_PREFIX}{:016x}{:016x}", fastrand::u64(..), fastrand::u64(..));
    request.dry_run = true;
    deps.machines.start_teardown(&name, &request).await?;
    wait_for_plan(&name, form, widget, deps).await
}

/// A dry run that has ended.
struct DryRun {
    request: Request,
    started_at: Instant,
    output: RunOutput,
    view: ResultView,
}

/// Shows the plan of a dry run, or says that it needs more time.
pub(crate) async fn show_plan(name: &str, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    wait_for_plan(name, &Form::default(), widget, deps).await
}

/// Waits up to `MAX_WAIT` for the dry run, and renders its plan, or else a button that asks again.
async fn wait_for_plan(name: &str, form: &Form<'_>, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let clock = &deps.services.clock;
    let until = clock.now() + MAX_WAIT;
    let found = loop {
        match read(name, deps).await? {
            None if clock.now() < until => clock.sleep(POLL).await,
            found => break found,
        }
    };
    match found {
        Some(found) => plan(name, &found, form, widget, deps).await,
        None => Ok(html! {
            p { "Ebb is still making the plan." }
            (widget.submit("Show the plan", "", &Action::ShowPlan { name: name.to_owned() }))
        }),
    }
}

/// The dry run of that name. `None` while it runs.
async fn read(name: &str, deps: &OverviewDeps) -> Result<Option<DryRun>> {
    let unknown = || RunResult::InvalidRequest.because("nothing was deleted: this plan is not known. Make a new one");
    if !name.starts_with(PLAN_PREFIX) || !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
        return Err(unknown());
    }
    let execution = format!("{}:{name}", deps.settings.teardown_machine.replacen(":stateMachine:", ":execution:", 1));
    let ebb = Ebb::from_execution(&execution, deps.services.defaults.as_ref());
    let described = deps.services.executions.describe(&execution).await?;
    // DescribeExecution may not know the execution yet.
    let Some(execution) = described else { return Ok(None) };
    let Some(end) = execution.end else { return Ok(None) };
    let request = Request::parse(&execution.input)?;
    if !request.dry_run {
        return Err(unknown());
    }
    let answer = end.output.or(end.cause).and_then(|answer| serde_json::from_str::<RunOutput>(&answer).ok());
    let output = answer.ok_or_else(|| RunResult::Error.because("the plan could not be made. Try again"))?;
    let view = ResultView::from_teardown(&output, &request, "", &ebb);
    let view = view.with_short_names(&output);
    Ok(Some(DryRun { request, started_at: execution.started_at, output, view }))
}

/// What the person has chosen in a form that was not accepted, and what was wrong with it.
#[derive(Default)]
struct Form<'a> {
    guarded: &'a str,
    left: &'a str,
    failed: &'a str,
    wrong: &'a str,
}

/// The plan, with the form that starts the teardown.
async fn plan(name: &str, dry_run: &DryRun, form: &Form<'_>, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let (stack, output, view) = (&dry_run.request.stack, &dry_run.output, &dry_run.view);
    let is_of_leftovers = dry_run.request.options.scope() == Scope::Leftovers;
    let (Some(plan), RunResult::DryRun) = (&output.plan, output.result) else {
        return Ok(html! {
            h2 { @if is_of_leftovers { "The leftovers of " (stack) " cannot be deleted now" } @else { (stack) " cannot be torn down now" } }
            div.card.note {
                p { (view.message) }
                @if let Some(next) = &view.next_step { p { (next) } }
                (markup(&view.commands))
            }
        });
    };
    let warnings = html! {
        @if !view.warnings.is_empty() { div.card.note { h3 { "Warnings" } @for warning in &view.warnings { p { (warning) } } } }
    };
    if view.outcome == Outcome::NoLeftoverDeleted {
        return Ok(html! { (warnings) (crate::leftovers::nothing_to_delete(&dry_run.request, output, deps)) });
    }
    if is_of_leftovers {
        return Ok(html! { (warnings) (crate::leftovers::plan(name, stack, output, plan, form.wrong, widget)) });
    }
    let region = dry_run.request.region.clone().unwrap_or_default();
    let contents = Contents::read(&StackRef { stack: stack.clone(), region }, deps).await?;
    let guarded = plan.guarded.len() + plan.more.get("guarded").unwrap_or(&0);
    let retainable = Retainable::from_plan(&dry_run.request, output, plan);
    let chosen = chosen(&dry_run.request);
    let facts = [
        Some((plan.resources.to_string(), if plan.resources == 1 { "resource" } else { "resources" })),
        plan.longest_path_seconds.map(|seconds| (roughly(Duration::from_secs(seconds)), "it usually takes")),
        (guarded > 0).then(|| (guarded.to_string(), "protected, or with data")),
    ];
    Ok(html! {
        h2 { "Tear down " (stack) "?" }
        (contents.subtitle(widget))
        @if !form.wrong.is_empty() { (widget.wrong(form.wrong)) }
        @if !chosen.is_empty() { div.card.note { p { "Nothing was deleted yet. This is the plan with your options: " (with_flags(&chosen.join(", "))) "." } } }
        (numbers(&facts.into_iter().flatten().collect::<Vec<_>>()))
        form {
            @if guarded > 0 {
                div.card.note {
                    h3 { "Decide about " @if guarded == 1 { "this resource" } @else { "these resources" } }
                    (list(&plan.guarded, guarded))
                    label {
                        span.hidden { "What to do with them" }
                        select name="guarded" {
                            option value="" { "Choose…" }
                            option value="keep" selected[form.guarded == "keep"] { "Leave in the stack, and delete the rest" }
                            @if !retainable.guarded.is_empty() {
                                option value="retain" selected[form.guarded == "retain"] { "Leave in AWS for good, and delete the stack" }
                            }
                            @if let Some(options) = allowing(plan, deps) {
                                option value="delete" selected[form.guarded == "delete"] {
                                    "Delete, too. The data is lost"
                                    // This option of a request is for all resources, also for databases that are not in the list.
                                    @if options.contains(RequestOption::SkipFinalSnapshot.field()) { ", and no resource of the stack gets a final snapshot" }
                                }
                            }
                        }
                    }
                    @if let Some(options) = allowing(plan, deps) {
                        p.small.soft { "If you choose to delete, Ebb sets " (with_flags(&Vec::from_iter(options).join(" and "))) " for you, and shows that plan first." }
                    }
                    @if let Some(denied) = denied(plan, deps) {
                        p.small.soft { "You cannot choose to delete: the parameter DenyOptions forbids " (denied) "." }
                    }
                }
            }
            @if !plan.left.is_empty() {
                div.card.bad {
                    h3 { "Cannot be deleted" }
                    (list(&plan.left, plan.left.len() + plan.more.get("left").unwrap_or(&0)))
                    @if !retainable.left.is_empty() {
                        label {
                            span.hidden { "What to do with those that cannot be deleted" }
                            select name="left" {
                                option value="" { "Leave in the stack, and delete the rest" }
                                option value="retain" selected[form.left == "retain"] { "Leave in AWS for good, and delete the stack" }
                            }
                        }
                        p.small.soft { "If you choose to leave them, Ebb names " (text::first(&retainable.left, MAX_NAMES, ", ")) " in --retain-resource." }
                    }
                }
            }
            @if !retainable.failed.is_empty() {
                div.card.note {
                    h3 { "An earlier teardown has failed" }
                    label {
                        span.hidden { "What to do with those that it could not delete" }
                        select name="failed" {
                            option value="" { "Try to delete again" }
                            option value="retain" selected[form.failed == "retain"] { "Leave in AWS for good, and delete the stack" }
                        }
                    }
                    p.small.soft { "If you choose to leave them, Ebb names " (text::first(&retainable.failed, MAX_NAMES, ", ")) " in --retain-resource." }
                }
            }
            @if !deps.guardrails.denies_option(RequestOption::ConfirmResources.field()) && plan.guarded.iter().chain(&plan.left).any(|row| code(row).and_then(Code::way_out) == Some(WayOut::Confirm)) {
                p.small.soft { "To delete a resource that is not as the stack recorded it, use ebb destroy with --confirm-resource. For a vault's recovery points, add --delete-data." }
            }
            (warnings)
            (effects_page(&output.effects, stack))
            (contents.types())
            label { "To delete it, type " (stack) input name="confirm" autocomplete="off"; }
            (widget.submit("Tear down", "bad", &Action::TearDown { name: name.to_owned() }))
            p.small.soft { "If the stack is deployed before you press the button, or the teardown would delete more than this, nothing is deleted." }
        }
    })
}

/// What the request of a second plan has beyond that of the first.
fn chosen(request: &Request) -> Vec<String> {
    let retained = &request.retain_resources;
    let retained = (!retained.is_empty()).then(|| format!("{} in retainResources", text::first(retained, MAX_NAMES, ", ")));
    request.options.given().map(|(option, _)| option).chain(retained).collect()
}

/// The options that let Ebb delete the guarded resources. `None` if one of them cannot be deleted with any option that
/// Ebb's administrator allows.
fn allowing(plan: &Plan, deps: &OverviewDeps) -> Option<BTreeSet<&'static str>> {
    plan.guarded.iter().map(|row| code(row)?.option().filter(|option| !deps.guardrails.denies_option(option))).collect()
}

/// The options that the guarded resources need, and that the parameter `DenyOptions` forbids.
fn denied(plan: &Plan, deps: &OverviewDeps) -> Option<String> {
    let needed = plan.guarded.iter().filter_map(|row| code(row)?.option());
    let denied: BTreeSet<&str> = needed.filter(|option| deps.guardrails.denies_option(option)).collect();
    (!denied.is_empty()).then(|| Vec::from_iter(denied).join(" and "))
}

/// Parses the code of a resource that is left, or returns `None` if it has none that this version knows.
fn code(row: &LeftResource) -> Option<Code> {
    serde_json::from_value(json!(row.code)).ok()
}

/// The IDs for `retainResources` with which the stack can be deleted.
struct Retainable {
    guarded: Vec<String>,
    left: Vec<String>,
    /// The plan would delete these, but an earlier teardown could not.
    failed: Vec<String>,
}

impl Retainable {
    /// Sorts the IDs that a person can retain by why they would stay. Takes them from the input of the dry run that retains most:
    /// every resource because of which the stack would stay.
    fn from_plan(request: &Request, output: &RunOutput, plan: &Plan) -> Self {
        let offered = output.next_inputs.iter().map(|next| next.request());
        let offered = offered.max_by_key(|next| next.retain_resources.len());
        let is_left =
            |id: &String| plan.left.iter().any(|row| short_id(&request.stack, &row.id) == id) || plan.guarded.is_empty();
        let offered = offered.into_iter().flat_map(|next| next.retain_resources);
        let (left, guarded): (Vec<String>, Vec<String>) =
            offered.filter(|id| !request.retain_resources.contains(id)).partition(is_left);
        let chosen = output.choices.iter().flat_map(|choice| request.with_choice(choice).retain_resources);
        let is_new = |id: &String| [&request.retain_resources, &left, &guarded].iter().all(|ids| !ids.contains(id));
        let failed = chosen.filter(is_new).collect();
        Retainable { guarded, left, failed }
    }
}

/// Renders the first of these resources with their reasons, and how many more of `all` there are.
pub(crate) fn list(rows: &[LeftResource], all: usize) -> Markup {
    html! {
        ul {
            @for row in rows.iter().take(MAX_NAMES) {
                li { (left_resource(row)) }
            }
            @if all > MAX_NAMES { li { "and " (all - MAX_NAMES) " more" } }
        }
    }
}

/// Starts the teardown that the plan has shown. A form with a mistake is shown again, and a choice that deletes more gets a new
/// plan.
pub(crate) async fn tear_down(name: &str, context: &Context, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let refuse = |what: &str| ebb_model::Refusal::PlanNotValid.because(format!("nothing was deleted: {what}"));
    let found = read(name, deps).await?.ok_or_else(|| refuse("the plan is not ready yet"))?;
    let DryRun { request, started_at, output, .. } = &found;
    let made = if output.result == RunResult::DryRun { output.plan.as_ref() } else { None };
    let Some(made) = made.filter(|made| made.id.is_some() && widget.now - *started_at <= VALID) else {
        return Err(refuse("the plan is too old. Press Tear down in the list again"));
    };
    let mut teardown = Request {
        region: request.region.clone(),
        expected_last_modified: request.expected_last_modified,
        options: request.options.clone(),
        ..Request::new(&request.stack)
    };
    let mut wrong = context.wrong_name(&request.stack);
    let Retainable { guarded, left, failed } = Retainable::from_plan(request, output, made);
    let mut retained = if context.field("left") == "retain" { left } else { Vec::new() };
    // What these resources have blocked is then deleted.
    let mut deletes_more = !retained.is_empty();
    if context.field("failed") == "retain" {
        retained.extend(failed);
    }
    let mut skips = false;
    match (context.field("guarded"), allowing(made, deps)) {
        _ if made.guarded.is_empty() => {}
        ("keep", _) => skips = true,
        ("retain", _) if !guarded.is_empty() => retained.extend(guarded),
        ("delete", Some(options)) => {
            teardown.options.switch_on_fields(options);
            deletes_more = true;
        }
        _ => wrong = wrong.or(Some("choose what to do with the resources that are protected or have data".to_owned())),
    }
    if let Some(wrong) = wrong {
        let form = Form {
            guarded: context.field("guarded"),
            left: context.field("left"),
            failed: context.field("failed"),
            wrong: &wrong,
        };
        return plan(name, &found, &form, widget, deps).await;
    }
    retained.splice(0..0, request.retain_resources.iter().cloned());
    teardown.retain_resources = retained;
    if deletes_more {
        return make_plan(teardown, &Form { guarded: if skips { "keep" } else { "" }, ..Form::default() }, widget, deps).await;
    }
    teardown.options.skip_guarded |= skips;
    teardown.confirm = Some(context.field("confirm").to_owned());
    teardown.plan.clone_from(&made.id);
    // A second press of the button starts nothing, because the name is the same.
    let execution = deps.machines.start_teardown(&format!("{DASHBOARD_PREFIX}{name}"), &teardown).await?;
    tracing::info!(stack = %request.stack, execution, "teardown started");
    let part = request.options.scope().before_stack();
    Ok(html! {
        (widget.message(Tone::Good, &format!("the teardown of {part}{} has started. Close this window to watch it in the dashboard", request.stack)))
        @if let Some(link) = links::execution(&execution) { p { a href=(link) target="_blank" { "Execution" } } }
    })
}
