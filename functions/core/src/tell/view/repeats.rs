//! Takes out of the sentences of a result what its title or its commands say. The output has them whole, because a reader of JSON gets no
//! commands. A sentence that is not known here is shown as it is.

use super::ResultView;
use crate::base::page::sentence;
use crate::base::refusal::with_choices;
use crate::request::command::NextCommand;
use crate::{Refusal, RunOutput, RunResult};

/// The message without the options at its end.
pub(super) fn cause(output: &RunOutput) -> &str {
    let start = match output.refusal {
        Some(Refusal::Guarded) => ". Set ",
        Some(Refusal::ExtendedRights) => ". To leave the resource in AWS ",
        _ => return &output.message,
    };
    match output.message.rsplit_once(start) {
        // A second cause can follow.
        Some((cause, options)) if !options.contains(". ") => cause,
        _ => &output.message,
    }
}

/// What the next step adds to the cause and the commands.
pub(super) fn rest_of_step(output: &RunOutput) -> Option<String> {
    let step = output.next_step.as_deref().unwrap_or(output.result.next_step());
    let step = step.replace(&with_choices("", &output.choices), "");
    let repeated = [
        Refusal::DenyOptions.next_step(),
        Refusal::ExtendedRights.next_step(),
        Refusal::Guarded.next_step(),
        Refusal::TerminationProtection.next_step(),
        RunResult::NestedChild.next_step(),
    ];
    let rest = Vec::from_iter(step.split("; ").filter(|part| !repeated.contains(part)));
    (!rest.is_empty()).then(|| rest.join("; "))
}

/// The advice for a resource without a closing `, or set --delete-data`, if a command has that flag.
pub(super) fn without_flags_of(commands: &[NextCommand], advice: &str) -> String {
    let Some((rest, flag)) = advice.trim_end_matches('.').rsplit_once(", or set ") else { return advice.to_owned() };
    let is_repeated = commands.iter().any(|next| next.command.split(' ').any(|word| word == flag));
    if is_repeated { format!("{rest}.") } else { advice.to_owned() }
}

/// The message without a beginning such as `Nothing to delete: `, which the title says.
pub(crate) fn without_title(view: &ResultView) -> String {
    match view.message.strip_prefix(&format!("{}: ", view.title())) {
        // The name of a stack keeps its small letter.
        Some(rest) if rest.starts_with(&view.name) => rest.to_owned(),
        Some(rest) => sentence(rest),
        None => view.message.clone(),
    }
}

/// `Web is kept until …` for `Kept: Web is kept until …`.
pub(crate) fn without_kept(cause: &str) -> &str {
    cause.strip_prefix("Kept: ").unwrap_or(cause)
}
