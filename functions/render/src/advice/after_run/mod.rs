//! What to do after a run: steps for people, and the exact inputs to start with. Programs follow the first input blindly, so it
//! never gives up a resource while a retry can help, and no input has `confirmResources` or `deleteRetained`.

mod next_input;
mod obstacles;

use std::time::Duration;

use ebb_catalog::is_custom_resource;
use ebb_engine::outcome::NextInput;
use ebb_engine::stored::record::foreseen::Offer;
use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::cause::reason::WayOut;
use ebb_model::cause::refusal::{Choice, UsedBy};
use ebb_model::request::short_id;
use ebb_model::text::it_or_them;
use ebb_model::time::words;
use ebb_model::{Code, Options, Refusal, Remedy, RequestOption, Run, RunError, RunResult, text};

use self::next_input::NextRequest;
use self::obstacles::{Obstacle, code_of, guarded_behind, is_never_checked, needed_by_guarded, obstacles, with_held};
use crate::report::output::error_of;

/// How many resources a step names.
const MAX_NAMES: usize = 5;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct RunAdvice {
    /// What to do, the most important first.
    pub(crate) steps: Vec<String>,
    /// What the first step adds to the inputs and the choices, unless that is all of it.
    rest_of_first: Option<&'static str>,
    /// Inputs to start the next teardown with; more than one is a choice.
    pub(crate) inputs: Vec<NextInput>,
    /// Ways out that only a person may choose.
    pub(crate) choices: Vec<Choice>,
    /// The stacks to tear down first.
    pub(crate) used_by: Option<Box<UsedBy>>,
}

impl RunAdvice {
    /// Returns the steps, next inputs and choices after a run that has ended with `result`. It is empty if nothing is left to do.
    pub(crate) fn from_record(record: &RunRecord, result: RunResult) -> Self {
        let (same, obstacles) = (NextRequest::after(record, result), obstacles(record));
        let is_guarded = !record.would_begin();
        let run_error = error_of(record, result);
        let next_step = &run_error.map_or_else(|| result.next_step().to_owned(), RunError::advice);
        let mut advice = match result {
            _ if error_of(record, result)
                .is_some_and(|error| error.is(Refusal::BeyondPlan) || error.is(Refusal::PlanNotValid)) =>
            {
                RunAdvice::new(next_step, [])
            }
            _ if run_error.is_some_and(|error| error.is(Refusal::InCloudFormation)) => RunAdvice {
                rest_of_first: run_error.and_then(RunError::rest_of_step),
                choices: Vec::from_iter(retaining_owned(record, &same, &obstacles)),
                ..RunAdvice::new(next_step, [])
            },
            RunResult::DryRun | RunResult::Refused if is_guarded => RunAdvice::for_guards(record, &same, &obstacles),
            RunResult::DryRun => RunAdvice::for_plan(record, &same, &obstacles),
            RunResult::Partial => RunAdvice::for_partial(record, &same, &obstacles),
            RunResult::Deleted | RunResult::Empty | RunResult::NothingToDo => return RunAdvice::for_strays(record),
            RunResult::LeftoversDeleted => return RunAdvice::default(),
            _ if result.is_refusal() => {
                RunAdvice { rest_of_first: run_error.and_then(RunError::rest_of_step), ..RunAdvice::new(next_step, []) }
            }
            _ => RunAdvice::new(next_step, [same.input("To continue")]),
        };
        advice.choices.extend(run_error.into_iter().flat_map(|run_error| run_error.choices.clone()));
        advice.used_by = match result {
            RunResult::DryRun | RunResult::Partial if !is_guarded && !record.remains.occupants.is_empty() => {
                let stacks = record.remains.occupants.clone();
                let together = if record.remains.needs_occupant { stacks.clone() } else { Vec::new() };
                Some(Box::new(UsedBy { stacks, together, ..UsedBy::default() }))
            }
            _ => run_error.and_then(RunError::used_by).cloned().map(Box::new),
        };
        if !advice.inputs.is_empty() {
            advice.choices.extend(confirming(record, &obstacles).map(|choice| past_other_guards(choice, record, &obstacles)));
            advice.choices.extend(retaining_failed(record, &same, &obstacles));
            if !is_guarded {
                advice.choices.extend(ending_choices(record));
            }
            if record.run.dry_run && !is_guarded {
                advice.choices.extend(confirming_orphans(record));
            }
            if record.run.dry_run {
                advice.choices.extend(past_protection_of_leftovers(record));
            }
            advice.steps.extend(what_to_confirm(record, &obstacles));
            advice.steps.extend(what_to_repeat(record));
            advice.steps.extend(what_is_denied(record, &obstacles));
        }
        advice.steps.extend(warnings(record, result));
        advice
    }

    /// Joins what the steps add to the inputs and the choices. Returns `None` if no part of the first step can be left out.
    pub(crate) fn rest_of_steps(&self) -> Option<String> {
        let first = Some(self.rest_of_first?).filter(|first| !first.is_empty());
        Some(Vec::from_iter(first.into_iter().chain(self.steps.iter().skip(1).map(String::as_str))).join("; "))
    }

    fn new(step: &str, inputs: impl IntoIterator<Item = Option<NextInput>>) -> Self {
        RunAdvice { steps: vec![step.to_owned()], inputs: inputs.into_iter().flatten().collect(), ..RunAdvice::default() }
    }

    /// Returns the advice for the nested stacks that no parent listed, which is empty if there are none. The stack is deleted.
    /// Each nested stack that it did not list needs a teardown of its own, the deepest first.
    fn for_strays(record: &RunRecord) -> Self {
        let strays = &record.remains.stray_stacks;
        if strays.is_empty() {
            return RunAdvice::default();
        }
        let offered = if record.run.allows(RequestOption::AllowNestedChild) { MAX_NAMES } else { 0 };
        let inputs = strays.iter().rev().take(offered).map(|stack| {
            let (retain_resources, options) = (Vec::new(), Options { allow_nested_child: true, ..Options::default() });
            let run = Run { stack: stack.clone(), options, retain_resources, plan: None, ..record.run.clone() };
            NextRequest::from_run(&run).input(&format!("To delete the nested stack {}", text::brief(stack, 255)))
        });
        RunAdvice::new("decide what happens to the nested stacks that no parent listed: they stay, with their resources", inputs)
    }

    /// Returns the advice if the preflight checks refuse the teardown: to skip, to delete or to retain the guarded resources.
    fn for_guards(record: &RunRecord, same: &NextRequest<'_>, obstacles: &[Obstacle<'_>]) -> Self {
        let inputs = [
            same.with([RequestOption::SkipGuarded.field()]).input(&format!(
                "To leave {} in {} and delete the rest",
                it_or_them(obstacles.len()),
                same.subject()
            )),
            deleting(record, same, obstacles),
            retaining(record, same, ids(obstacles)),
        ];
        // A plan has that advice beside each resource.
        let is_blocked = !record.run.dry_run && obstacles.iter().any(|obstacle| code_of(obstacle.row) == Some(Code::NotEmpty));
        let rest = if is_blocked { "to delete the whole stack, remove what blocks it in AWS, and start again" } else { "" };
        RunAdvice { rest_of_first: Some(rest), ..RunAdvice::new(Refusal::Guarded.next_step(), inputs) }
    }

    /// Returns the advice after a dry run that nothing would refuse: to start the teardown, or to retain what would be left.
    fn for_plan(record: &RunRecord, same: &NextRequest<'_>, obstacles: &[Obstacle<'_>]) -> Self {
        // With `skipGuarded`, only a real run finds out what the guarded resources need.
        let left = || obstacles.iter().filter(|obstacle| obstacle.row.status.is_settled());
        let without_them =
            same.input(&format!("To delete the rest, and leave {} in {}", it_or_them(obstacles.len()), same.subject()));
        match retaining(record, same, left().map(|obstacle| obstacle.id)) {
            Some(retain) if left().all(|obstacle| obstacle.way_out != WayOut::Retry) => {
                let step = "decide what happens to the resources that would be left: while they are in it, the stack stays";
                RunAdvice::new(step, [Some(retain), without_them])
            }
            retain if record.resources.values().any(|row| row.guard().is_some()) => {
                RunAdvice::new("start the teardown", [without_them, retain])
            }
            retain => RunAdvice::new("start the teardown", [same.input(&format!("To delete {}", same.subject())), retain]),
        }
    }

    /// Returns the advice after a teardown that has left resources. The input that retains them comes first, unless a retry can
    /// help.
    fn for_partial(record: &RunRecord, same: &NextRequest<'_>, obstacles: &[Obstacle<'_>]) -> Self {
        // If the list has no room for all, a guarded resource that is not in it goes on holding what it needs.
        let retain = retaining(record, same, needed_by_guarded(record).chain(ids(obstacles)));
        let delete = deleting(record, same, obstacles);
        if retain.is_none() || obstacles.iter().any(|obstacle| obstacle.way_out == WayOut::Retry) {
            return RunAdvice::new(&when_to_continue(obstacles), [same.input("To continue"), delete, retain]);
        }
        let step =
            "decide what happens to the resources that are left: while their causes last, the same input would leave them again";
        let can_be_repaired = obstacles.iter().any(|obstacle| !is_never_checked(obstacle.row));
        let again = if can_be_repaired { same.input("To continue after you have removed the causes") } else { None };
        RunAdvice::new(step, [retain, delete, again])
    }
}

fn ids<'a>(obstacles: &[Obstacle<'a>]) -> impl Iterator<Item = &'a str> {
    obstacles.iter().map(|obstacle| obstacle.id)
}

/// Returns the step after a teardown in part, with how long AWS needs if a rule says so.
fn when_to_continue(obstacles: &[Obstacle<'_>]) -> String {
    let wait = |obstacle: &Obstacle<'_>| match obstacle.row.remedy() {
        Some(Remedy::Wait(seconds)) => Some(Duration::from_secs(seconds.into())),
        _ => None,
    };
    let waits = Vec::from_iter(obstacles.iter().filter_map(wait));
    match waits.iter().max().map(|wait| words::duration(*wait)) {
        None => RunResult::Partial.next_step().to_owned(),
        Some(longest) if waits.len() == obstacles.len() => format!("AWS needs more time: wait {longest}, then start again"),
        Some(longest) => format!("fix the problems that the report lists and give AWS {longest}, then start again"),
    }
}

/// Returns the next input that retains `ids`, the guarded resources behind them, and what these would keep in the state. Returns
/// `None` if `ids` is empty, or if no input can name them.
fn retaining<'a>(record: &'a RunRecord, same: &NextRequest<'a>, ids: impl Iterator<Item = &'a str>) -> Option<NextInput> {
    let mut ids = ids.peekable();
    ids.peek()?;
    let all = with_held(record, ids.chain(guarded_behind(record)));
    let effect = format!("To leave {} in AWS for good and delete the rest of {}", it_or_them(all.len()), same.subject());
    same.retaining(all.into_iter())?.input(&effect)
}

/// Returns the choice to retain the resources that CloudFormation owns, or `None` if there are none. Only a person knows whether
/// CloudFormation has the rest of the stack, too. So this is no input, which a program would follow.
fn retaining_owned<'a>(record: &'a RunRecord, same: &NextRequest<'a>, obstacles: &[Obstacle<'a>]) -> Option<Choice> {
    let owned = obstacles.iter().filter(|obstacle| code_of(obstacle.row) == Some(Code::InCloudFormation));
    let next = retaining(record, same, owned.map(|obstacle| obstacle.id))?;
    let effect = "To leave that in AWS and delete the rest, unless CloudFormation has more";
    Some(Choice::new(effect, RequestOption::RetainResources.field(), next.request().retain_resources))
}

/// Returns the choice to retain the obstacles and the planned deletes that have failed before, or `None` if none has. Only a
/// person knows whether their causes last.
fn retaining_failed<'a>(record: &'a RunRecord, same: &NextRequest<'a>, obstacles: &[Obstacle<'a>]) -> Option<Choice> {
    let is_planned =
        |id: &&String| record.resources.get(*id).is_some_and(|row| row.status == Status::Waiting && row.guard().is_none());
    let mut failed = record.remains.failed_before.iter().filter(is_planned).map(String::as_str).peekable();
    failed.peek()?;
    let next = retaining(record, same, ids(obstacles).chain(failed))?;
    let effect = "To leave in AWS for good what an earlier teardown could not delete";
    Some(Choice::new(effect, RequestOption::RetainResources.field(), next.request().retain_resources))
}

/// Returns the input with the options that delete guarded resources, or `None` if no option helps. It retains those for which
/// neither an option nor a retry helps.
fn deleting<'a>(record: &'a RunRecord, same: &NextRequest<'a>, obstacles: &[Obstacle<'a>]) -> Option<NextInput> {
    let options: Vec<&str> = obstacles.iter().filter_map(|obstacle| obstacle.way_out.option()).collect();
    if options.is_empty() {
        return None;
    }
    // A guard without an option would refuse this input, too.
    let stays = |obstacle: &&Obstacle<'_>| match obstacle.way_out {
        WayOut::Option(_) => false,
        WayOut::Retry => obstacle.row.guard().is_some(),
        WayOut::Change | WayOut::Confirm | WayOut::Retain => true,
    };
    let skips_snapshots = options.contains(&RequestOption::SkipFinalSnapshot.field());
    let more = if skips_snapshots { " (no resource of the stack gets a final snapshot)" } else { "" };
    let allowed = same.with(options);
    match allowed.retaining(with_held(record, obstacles.iter().filter(stays).map(|obstacle| obstacle.id)).into_iter()) {
        Some(retaining) => {
            retaining.input(&format!("To delete them with their data, and leave in AWS those that no option deletes{more}"))
        }
        None if obstacles.len() == 1 => allowed.input(&format!("To delete it too, with its data{more}")),
        None => allowed.input(&format!("To delete them too, with their data{more}")),
    }
}

/// Returns the step that names the resources which need `confirmResources`, or `None` if there are none. Only a person can know
/// whether a resource that differs from its record is the stack's own.
fn what_to_confirm(record: &RunRecord, obstacles: &[Obstacle<'_>]) -> Option<String> {
    let is_open = |obstacle: &&Obstacle<'_>| obstacle.way_out == WayOut::Confirm;
    let name = |obstacle: &Obstacle<'_>| text::brief(short_id(&record.run.stack, obstacle.id), 100);
    let names: Vec<String> = obstacles.iter().filter(is_open).map(name).collect();
    let step = format!("if you have checked that {} may be deleted, use confirmResources", text::first(&names, MAX_NAMES, ", "));
    (!names.is_empty()).then_some(step)
}

/// Returns the choice that confirms the obstacles which need it, with `deleteData` for a vault that has recovery points. Returns
/// `None` if there is nothing to offer.
fn confirming(record: &RunRecord, obstacles: &[Obstacle<'_>]) -> Option<Choice> {
    let open = || obstacles.iter().filter(|obstacle| obstacle.way_out == WayOut::Confirm);
    let effect = &format!("If you have checked that {} may be deleted", if open().count() == 1 { "it" } else { "they" });
    let choice = record.run.choice_to_confirm(effect, open().map(|obstacle| obstacle.id));
    if open().all(|obstacle| code_of(obstacle.row) != Some(Code::HasRecoveryPoints)) {
        return choice;
    }
    // The request may name the vault already.
    let only_data = || (!record.run.options.delete_data).then(|| Choice::new(effect, RequestOption::DeleteData.field(), true));
    choice.map(|choice| choice.and(RequestOption::DeleteData.field(), true)).or_else(only_data)
}

/// Returns, after a plan, the choice to delete the data that someone has dismissed, or has named in an earlier `retainResources`.
fn ending_choices(record: &RunRecord) -> Option<Choice> {
    let mut ids = Vec::new();
    let mut is_any_retained = false;
    for (id, row) in record.resources.iter().filter(|(_, row)| row.is_retained()) {
        if let Some(offer @ (Offer::Confirm | Offer::ConfirmRetained)) = &row.foreseen.offer {
            ids.push(id.as_str());
            is_any_retained |= *offer == Offer::ConfirmRetained;
        }
    }
    let more = if is_any_retained { ", and all that a DeletionPolicy retains" } else { "" };
    let mut choice = record.run.choice_to_confirm(&format!("To also delete the saved data{more}"), ids)?;
    if record.run.allows(RequestOption::DeleteData) {
        choice = choice.and(RequestOption::DeleteData.field(), true);
    }
    Some(if is_any_retained { choice.and(RequestOption::DeleteRetained.field(), true) } else { choice })
}

/// Returns, after a plan of leftovers, one choice that deletes all that earlier deployments have left.
fn confirming_orphans(record: &RunRecord) -> Option<Choice> {
    let effect = "To delete the orphans, too, with all that a DeletionPolicy retains";
    let choice = record.run.choice_to_confirm(effect, record.orphans_to_confirm())?;
    Some(choice.and(RequestOption::DeleteData.field(), true).and(RequestOption::DeleteRetained.field(), true))
}

/// Returns the choice of `removeProtection` after a plan of leftovers, if it helps and is allowed. There, deletion protection
/// refuses nothing, and so is no obstacle.
fn past_protection_of_leftovers(record: &RunRecord) -> Option<Choice> {
    let option = RequestOption::RemoveProtection;
    let is_any_protected = record.resources.values().any(|row| row.is_retained() && row.has_reason(Code::Protected));
    let helps = is_any_protected && !record.run.options.remove_protection && record.run.allows(option);
    helps.then(|| Choice::new("To also delete what has deletion protection", option.field(), true))
}

/// Adds `skipGuarded` to the `choice` if a guard that it does not lift would refuse it.
fn past_other_guards(choice: Choice, record: &RunRecord, obstacles: &[Obstacle<'_>]) -> Choice {
    let is_lifted =
        |way_out: WayOut| way_out == WayOut::Confirm || choice.options().any(|option| way_out.option() == Some(option));
    if record.run.options.skip_guarded
        || obstacles.iter().all(|obstacle| obstacle.row.guard().is_none() || is_lifted(obstacle.way_out))
    {
        return choice;
    }
    Choice { effect: format!("{}, and the others stay in the stack", choice.effect), ..choice }
        .and(RequestOption::SkipGuarded.field(), true)
}

/// Returns the step that reminds of the run's `confirmResources` and `deleteRetained`, which no next input repeats, if it had
/// any.
fn what_to_repeat(record: &RunRecord) -> Option<String> {
    let run = &record.run;
    let given = [
        (RequestOption::ConfirmResources.field(), !run.confirm_resources.is_empty()),
        (RequestOption::DeleteRetained.field(), run.options.delete_retained),
    ];
    let names: Vec<&str> = given.into_iter().filter(|(_, is_given)| *is_given).map(|(name, _)| name).collect();
    let step = format!("a teardown without {} leaves the resources that need it", names.join(" and "));
    (!names.is_empty()).then_some(step)
}

/// Returns the step that names the resources whose delete `DenyOptions` forbids, or `None` if there are none.
fn what_is_denied(record: &RunRecord, obstacles: &[Obstacle<'_>]) -> Option<String> {
    let name = |obstacle: &Obstacle<'_>| text::brief(short_id(&record.run.stack, obstacle.id), 100);
    let names: Vec<String> = obstacles.iter().filter(|obstacle| obstacle.is_denied).map(name).collect();
    let step = format!("no request can delete {}, because of the parameter DenyOptions", text::first(&names, MAX_NAMES, ", "));
    (!names.is_empty()).then_some(step)
}

/// Returns the steps that warn of a deployment while AWS still deletes, and of deleting the handlers of skipped custom resources.
fn warnings(record: &RunRecord, result: RunResult) -> impl Iterator<Item = String> {
    let open = record.resources.values().filter(|row| row.is_being_deleted()).count();
    let open = (result != RunResult::DryRun && open > 0).then(|| {
        format!(
            "tear the stack down again before you deploy it: AWS may still be deleting {open} of its resources, and cdkd would take \
             them for existing ones"
        )
    });
    let needs_handler = |row: &ResourceRecord| {
        row.status == Status::Skipped && is_custom_resource(&row.resource_type) && !row.has_reason(Code::HandlerGone)
    };
    let handlers =
        "do not delete the handlers of skipped custom resources: without its handler a custom resource cannot be deleted";
    open.into_iter().chain(record.resources.values().any(needs_handler).then(|| handlers.to_owned()))
}

#[cfg(test)]
mod tests {
    use ebb_model::Preflight;
    use ebb_testing::records::{dry, partial, record};
    use serde_json::json;

    use super::*;

    #[test]
    fn a_dry_run_offers_valid_inputs_that_keep_or_delete_guarded_resources() {
        let advice = RunAdvice::from_record(&dry(), RunResult::DryRun);
        let requests: Vec<ebb_model::Request> =
            advice.inputs.iter().map(|next| ebb_model::Request::parse(&next.input.to_string()).unwrap()).collect();
        assert_eq!(advice.inputs[0].effect, "To leave it in the stack and delete the rest");
        assert!(requests[0].options.skip_guarded && !requests[0].options.remove_protection);
        assert!(requests[1].options.remove_protection && !requests[1].options.skip_guarded && !requests[1].options.delete_data);
        assert!(requests.iter().all(|request| !request.dry_run && request.stack == "S"));
        assert!(!advice.steps.concat().contains("start the teardown"), "{advice:?}");
    }

    #[test]
    fn the_input_that_skips_a_snapshot_says_that_it_skips_all() {
        let mut record = dry();
        let found = Preflight::Refuses { reason: Code::SnapshotQuota, message: "the quota is used up".into() };
        record.resources.get_mut("S/Table").unwrap().check.result = Some(found);
        for next in RunAdvice::from_record(&record, RunResult::DryRun).inputs {
            assert_eq!(next.effect.contains("gets a final snapshot"), next.input["skipFinalSnapshot"] == true, "{next:?}");
        }
    }

    #[test]
    fn a_guard_that_no_option_switches_off_can_be_skipped_or_retained() {
        let mut record = dry();
        let found = Preflight::Refuses { reason: Code::NoProvider, message: "nothing deletes it".into() };
        record.resources.get_mut("S/Table").unwrap().check.result = Some(found);
        let [skipping, retaining] = &RunAdvice::from_record(&record, RunResult::DryRun).inputs[..] else { panic!("two inputs") };
        assert_eq!((&skipping.input["skipGuarded"], &retaining.input["retainResources"]), (&json!(true), &json!(["Table"])));
        record.run.options.skip_guarded = true;
        assert_eq!(
            RunAdvice::from_record(&record, RunResult::DryRun).inputs[0].effect,
            "To delete the rest, and leave it in the stack"
        );
    }

    #[test]
    fn the_input_after_a_partial_run_has_the_same_options_but_no_external_id() {
        let mut record = partial();
        record.run.options.delete_data = true;
        record.run.target =
            Some(ebb_model::Target { role_arn: "arn:aws:iam::210987654321:role/t".into(), external_id: Some("hunter2".into()) });
        let advice = RunAdvice::from_record(&record, RunResult::Partial);
        assert_eq!((&advice.inputs[0].input["deleteData"], &advice.inputs[0].input["confirm"]), (&json!(true), &json!("S")));
        assert!(!format!("{advice:?}").contains("hunter2"));
        assert_eq!(RunAdvice::from_record(&ebb_testing::records::record(), RunResult::Deleted), RunAdvice::default());
    }

    /// Only the state would remember them, so no input may leave them out to make room.
    #[test]
    fn the_resources_that_a_request_retains_stay_in_every_input_if_the_state_was_not_written() {
        let mut record = partial();
        record.run.retain_resources = (0..ebb_model::request::MAX_IDS).map(|n| format!("Kept{n}")).collect();
        let first_ids = |record: &RunRecord| -> Vec<_> {
            RunAdvice::from_record(record, RunResult::Partial)
                .inputs
                .iter()
                .map(|next| next.input["retainResources"][0].clone())
                .collect()
        };
        assert_eq!(first_ids(&record), ["Kept0", "Group"]);
        record.warn(ebb_model::Caution::StateNotWritten, "denied");
        assert_eq!(first_ids(&record), ["Kept0"]);
    }

    #[test]
    fn a_name_that_is_not_plain_text_is_never_in_an_input() {
        let mut record = record();
        record.run.prefix = "c\u{202e}dkd".into();
        assert_eq!(RunAdvice::from_record(&record, RunResult::DryRun).inputs, []);
    }

    #[test]
    fn a_bucket_that_may_be_another_accounts_has_a_confirmation_and_no_plain_retry() {
        for (resource_type, is_offered) in [("Custom::CDKBucketDeployment", true), ("Custom::S3AutoDeleteObjects", false)] {
            let (mut record, row) = (record(), ebb_testing::records::resource(resource_type, Status::Failed));
            record.resources.insert("S/Site".into(), ResourceRecord { reason: Some(Code::NotChecked.into()), ..row });
            let advice = RunAdvice::from_record(&record, RunResult::Partial);
            assert_eq!(advice.choices.iter().any(|choice| choice.set["confirmResources"] == json!(["Site"])), is_offered);
            assert_eq!(advice.inputs[0].effect == "To continue", !is_offered);
            assert_eq!(advice.inputs.iter().any(|next| next.effect.starts_with("To continue")), !is_offered);
        }
    }
}
