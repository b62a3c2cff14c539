//! Decides what a person or a program does next about a stack. The terminal, JSON, the mails, the reports, the history, the list
//! and the dashboard all call [`advise`].
//!
//! A screen states what it knows in a [`Situation`]. It may shorten the [`Advice`], but it never alters it, and it never edits an
//! output to get other advice. So a new rule changes only this folder, and a new fact also the screens that know it.
//!
//! | Module | Its rules |
//! | --- | --- |
//! | `after_run` | The steps, next inputs and choices that a run puts into its output. They are for its stack alone. |
//! | `ways`, `users`, `other_stacks` | The hints after that output: for its cause, for the stacks that use it, and among several stacks. |
//! | `listed`, `swept`, [`sweep`] | The hints in the list of stacks, and after a sweep. |
//! | [`step`] | The sentence above the commands. |
//! | `hint` | No rule, but the words and the command of each hint. |

pub(crate) mod after_run;
mod hint;
mod listed;
pub(crate) mod other_stacks;
pub mod requests;
mod situation;
pub mod step;
pub mod sweep;
mod swept;
mod users;
mod ways;

use ebb_engine::RunOutput;
use ebb_engine::outcome::NextInput;
use ebb_model::{Request, RunResult};
pub use hint::with_retained;
use hint::{Hint, Purpose, write_all};
use other_stacks::caveat_for_one_of_several;
pub use situation::{End, Keep, Lock, Now, Occasion, Reader, Situation, Swept};
use ways::{Cause, Ways, with_purposes};

use crate::command::{NextCommand, Verb};

/// As long as cdkd's lock lasts without a renewal, in seconds.
const LOCK_WAIT: u64 = 1800;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Advice {
    /// What to do, in the words of an output. `None` if there is nothing to do, or if the commands say it all.
    pub step: Option<String>,
    /// The step in place of that of the output, which knows neither the other stacks nor later events. Unlike `step`, it is also
    /// set if there are commands, because JSON always has a step.
    pub corrected_step: Option<&'static str>,
    /// It follows the step if that is true only of a stack alone, and no command can name the other stacks.
    pub caveat: Option<&'static str>,
    /// The most likely comes first.
    pub commands: Vec<NextCommand>,
    /// The inputs with which a program may start the next teardown.
    pub next_inputs: Vec<NextInput>,
    /// Whether a teardown of this stack alone may be advised.
    pub is_alone: bool,
}

/// Returns what to do next about a stack: the commands, and after a run's output also the step and the next inputs.
pub fn advise(situation: &Situation<'_>) -> Advice {
    let hints = match &situation.end {
        End::Output(output) => return after_output(situation, output),
        End::Listed(last) => listed::hints(situation, *last),
        End::Swept(swept) => swept::hints(situation, swept),
        End::PlanOfSeveral(others) => other_stacks::after_plans(situation, others),
        End::SeveralStay(others) => other_stacks::after_lock(situation, others),
    };
    Advice { commands: write_all(&hints, situation.reader.ebb), is_alone: situation.is_alone(), ..Advice::default() }
}

/// Returns the advice after a run with this `output`. It has no commands if the matter is settled or something has overtaken the
/// run.
fn after_output(situation: &Situation<'_>, output: &RunOutput) -> Advice {
    let is_alone = situation.is_alone();
    let next_inputs = if is_alone { next_inputs(situation, output) } else { Vec::new() };
    let corrected_step = step::corrected(situation, output);
    let mut step = None;
    let mut commands = Vec::new();
    if !is_settled(situation, output) {
        commands = write_all(&for_output(situation, output, &next_inputs), situation.reader.ebb);
        step = match corrected_step {
            Some(corrected) if commands.is_empty() => Some(corrected.to_owned()),
            Some(_) => None,
            None => step::without_what_commands_say(situation, output, &commands),
        };
    }
    let caveat = if is_alone { None } else { caveat_for_one_of_several(&situation.others) };
    if situation.now.is_overtaken {
        commands.clear();
    } else if situation.reader.occasion == Occasion::History && commands.is_empty() {
        commands = write_all(&to_see_the_plan(situation), situation.reader.ebb);
    }
    Advice { step, corrected_step, caveat, commands, next_inputs, is_alone }
}

/// Says whether the stack needs no advice, because it stays on purpose or a sweep has found it gone. Only a person who has named
/// the stack learns how to continue. For all others, an objection is the end of the matter.
fn is_settled(situation: &Situation<'_>, output: &RunOutput) -> bool {
    if situation.now.stays_on_purpose {
        return situation.is_in_sweep || situation.reader.ebb.in_terminal.is_none();
    }
    situation.is_in_sweep && output.result == RunResult::StackNotFound
}

/// Returns the output's next inputs. If the plan deletes nothing, only those that add an option are left.
fn next_inputs(situation: &Situation<'_>, output: &RunOutput) -> Vec<NextInput> {
    let mut inputs = output.next_inputs.clone();
    if situation.reader.occasion == Occasion::NothingToStart {
        inputs.retain(|next| has_new_option(next, &situation.request));
    }
    inputs
}

fn has_new_option(next: &NextInput, request: &Request) -> bool {
    let given = request.options.in_use();
    next.request().options.in_use().iter().any(|option| !given.contains(option))
}

/// Returns the hints after a run, chosen and ordered for the reader's occasion. There are none if the request is not known.
fn for_output(situation: &Situation<'_>, output: &RunOutput, next_inputs: &[NextInput]) -> Vec<Hint> {
    if !situation.request.is_known() {
        return Vec::new();
    }
    let reader = &situation.reader;
    let ways = Ways::after_output(reader.ebb, &situation.request, output);
    // If a later run has met a lock, its own entry in the history has the teardown of all stacks.
    if situation.now.is_other_deployed || situation.now.request_with_other_locks.is_some() {
        return to_see_the_plan(situation);
    }
    let is_above_command = reader.occasion == Occasion::AboveCommandForAll && reader.ebb.in_terminal.is_some();
    if is_above_command && (output.result == RunResult::LockHeld || !situation.is_alone()) {
        return ways.without_teardown();
    }
    if !situation.is_alone() {
        return ways.among_other_stacks(&situation.others.locked);
    }
    match reader.occasion {
        // The end of that teardown does not have the choices.
        Occasion::BeforeTeardown => ways.for_choices(&output.choices),
        // The command for this stack alone would not do what the plan shows, and a person would read the choices before the plan.
        Occasion::InPlanOfSeveral if reader.ebb.in_terminal.is_some() => likeliest_first(&ways, output, &[], Vec::new()),
        Occasion::InPlanOfSeveral => likeliest_first(&ways, output, &[], ways.for_choices(&output.choices)),
        _ if reader.is_below_refusal => most_harmless_first(&ways, output, next_inputs),
        _ => likeliest_first(&ways, output, next_inputs, ways.for_choices(&output.choices)),
    }
}

/// Returns the hint for `ebb plan`, with the other stacks if its command has met their locks. There is none if the request is not
/// known.
fn to_see_the_plan(situation: &Situation<'_>) -> Vec<Hint> {
    if !situation.request.is_known() {
        return Vec::new();
    }
    let request = &situation.request;
    let purpose = if situation.now.is_other_deployed { Purpose::CheckAfterDeployment } else { Purpose::SeeCause };
    let plan_of_all = other_stacks::plan_of_all(situation, purpose.clone());
    vec![plan_of_all.unwrap_or_else(|| Hint::for_stack(purpose, Verb::Plan.with_options(request), request))]
}

/// Returns the hints for the stacks that use this one, then those for the `inputs` and the cause, and then the `choices`.
fn likeliest_first(ways: &Ways<'_>, output: &RunOutput, inputs: &[NextInput], choices: Vec<Hint>) -> Vec<Hint> {
    let own = [ways.for_next_inputs(with_purposes(inputs)), ways.for_cause(), choices].concat();
    let Some(used_by) = output.used_by.as_deref() else { return own };
    // A stack that only has an equal name may have nothing to do with this one, so its teardown comes last.
    if used_by.is_unsure() { [own, ways.for_users(used_by)].concat() } else { [ways.for_users(used_by), own].concat() }
}

/// Returns the hints with the usual command first, and those that leave something in AWS for good last.
fn most_harmless_first(ways: &Ways<'_>, output: &RunOutput, inputs: &[NextInput]) -> Vec<Hint> {
    let mut hints = Vec::new();
    if let Some(used_by) = output.used_by.as_deref() {
        hints = ways.for_all_at_once(used_by).map_or_else(|| ways.for_users(used_by), |all| vec![all]);
        // These stacks may all be strangers. Then no way is the usual one, and the first must not harm them.
        if used_by.is_unsure() && used_by.first().iter().all(|user| user.by_name) {
            return [ways.for_choices(&output.choices), hints].concat();
        }
    }
    hints.extend(ways.for_cause());
    for is_for_good in [false, true] {
        let inputs = inputs.iter().filter(|next| ways.retains_more(&next.request()) == is_for_good);
        hints.extend(ways.for_next_inputs(with_purposes(inputs)));
        let choices = output.choices.iter().filter(|choice| ways.retains_more(&ways.request.with_choice(choice)) == is_for_good);
        hints.extend(ways.for_choices(choices));
    }
    hints
}

/// The `request` for a command that follows `output`. If that has found the stack locked, the command waits, or the lock would
/// refuse it.
pub fn waiting_for_lock(request: &Request, output: &RunOutput) -> Request {
    if Cause::from_output(output).has_found_lock { with_lock_wait(request) } else { request.clone() }
}

/// Returns the request with a `lockWait` of `LOCK_WAIT` seconds, unless it has one. A wait that the person has typed stays.
fn with_lock_wait(request: &Request) -> Request {
    if request.options.lock_wait == 0 { outlasting_lock(request) } else { request.clone() }
}

/// Returns the request with a `lockWait` of at least `LOCK_WAIT` seconds. After a lock has refused the `request`, a short wait
/// has already been too short.
fn outlasting_lock(request: &Request) -> Request {
    request.with_lock_wait(request.options.lock_wait.max(LOCK_WAIT))
}

#[cfg(test)]
mod tests;
