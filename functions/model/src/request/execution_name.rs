//! What the name of an execution says: what has started it, and whether it is a dry run.

use super::PLAN_PREFIX;
use crate::id::execution::{is_run_id, start_of_run};
use crate::id::nesting;
use crate::{ExecutionArn, Instant, Result, Run, RunResult};

/// Begins the names of the dry runs that the dry run of a sweep starts. Unlike a plan with [`PLAN_PREFIX`], each sends its event.
pub const SWEEP_DRY_RUN_PREFIX: &str = "dry-run-";

/// Whether Ebb gives this name only to a dry run. One that a person or an older release has named shows only in its input.
pub fn is_dry_run_name(name: &str) -> bool {
    name.starts_with(PLAN_PREFIX) || (name.starts_with(SWEEP_DRY_RUN_PREFIX) && NameInSweep::parse(name).is_some())
}

/// Refuses a teardown or a sweep that would delete under the name of a dry run. Ebb sends no mail about such an execution, and
/// leaves it out of the history.
pub fn refuse_name_of_dry_run(execution: &str, dry_run: bool) -> Result<()> {
    if dry_run || !ExecutionArn::parse(execution).is_some_and(|arn| is_dry_run_name(arn.name)) {
        return Ok(());
    }
    Err(RunResult::InvalidRequest.because(format!(
        "the execution's name is one that Ebb reserves for dry runs, such as {PLAN_PREFIX}…. Start it with another name"
    )))
}

/// Begins the name of a teardown that the dashboard starts. The name of its plan follows.
pub const DASHBOARD_PREFIX: &str = "from-";
/// The longest name of an execution.
const MAX_NAME: usize = 80;

/// The name that the command gives an execution for a stack or a sweep. Its ten random digits begin with a letter, which tells
/// them from a time in seconds.
pub fn name_of_command(subject: &str, random: u64) -> String {
    let subject: String = subject.chars().filter(|c| c.is_ascii_alphanumeric() || "-_".contains(*c)).take(50).collect();
    let name = format!("{subject}-{:x}", (0xa << 36) + random % (0x6 << 36));
    // A stack can have a name that begins like that of a plan.
    if is_dry_run_name(&name) { name.replacen('-', "_", 1) } else { name }
}

/// Whether the command gives this name. Earlier releases began the digits with any digit.
pub fn is_name_of_command(name: &str, subject: &str) -> bool {
    let without_digits = |name: &str| name.rsplit_once('-').map(|(start, _)| start.to_owned());
    let (name, digits) = (name.strip_prefix(PLAN_PREFIX).unwrap_or(name), name.rsplit('-').next().unwrap_or_default());
    let are_random = digits.len() == 10 && digits.bytes().all(|c| c.is_ascii_hexdigit()) && digits.parse::<u64>().is_err();
    are_random && without_digits(name) == without_digits(&name_of_command(subject, 0))
}

/// The parts of `{sweepId}-{location}.{n}-{stack}`, as a sweep names its teardowns and dry runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NameInSweep<'a> {
    pub sweep_id: &'a str,
    /// The stack's name without `~`, as far as there is room for it.
    pub stack: &'a str,
    pub location: usize,
    /// Whether it is the second teardown of a stack in a cycle.
    is_second: bool,
    is_cut: bool,
}

impl<'a> NameInSweep<'a> {
    /// Takes apart the name of an execution, or returns `None` if no sweep gives such a name.
    pub fn parse(name: &'a str) -> Option<Self> {
        let own = [PLAN_PREFIX, SWEEP_DRY_RUN_PREFIX].iter().find_map(|prefix| name.strip_prefix(*prefix)).unwrap_or(name);
        let (start, rest) = own.split_once('.')?;
        let (sweep_id, location) = start.rsplit_once('-').filter(|(id, _)| is_run_id(id))?;
        let (number, stack) = rest.split_once('-').unwrap_or((rest, ""));
        let is_second = number.ends_with(".2");
        Some(NameInSweep { sweep_id, stack, location: location.parse().ok()?, is_second, is_cut: name.len() >= MAX_NAME })
    }

    /// Says whether the name can be that of this stack's execution. If it was cut, the beginning of the stack's name is enough.
    pub fn may_be_of(&self, stack: &str) -> bool {
        let stack = String::from_iter(nesting::levels(stack));
        if self.is_cut { stack.starts_with(self.stack) } else { stack == self.stack }
    }

    /// Whether a search for `word` may find its stack. The name has no owner, and may be cut, so it rules out only a word that
    /// looks like a part of a stack's name. Whether such a word finds an owner shows in the output of the sweep.
    pub fn may_match(&self, word: &str) -> bool {
        let is_like_name = word.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
        self.is_cut || !is_like_name || self.stack.to_ascii_lowercase().contains(&word.to_ascii_lowercase())
    }
}

/// For the execution of a teardown: when the sweep started that has chosen its stack.
pub fn start_of_sweep(execution: &str) -> Option<Instant> {
    start_of_run(NameInSweep::parse(ExecutionArn::parse(execution)?.name)?.sweep_id)
}

impl Run {
    /// Says whether a sweep has started it, by the name of its execution.
    /// The input cannot tell, because a person who starts a teardown again in the console copies it. In a sweep, `goesWith` comes
    /// from the choice, and no person vouches for it.
    pub fn is_in_sweep(&self) -> bool {
        self.sweep_id().is_some()
    }

    /// Whether a sweep has started it, and has not begun to delete the stack before.
    pub fn is_first_in_sweep(&self) -> bool {
        ExecutionArn::parse(&self.execution).and_then(|arn| NameInSweep::parse(arn.name)).is_some_and(|name| !name.is_second)
    }

    /// The ID of the sweep that has started it.
    pub fn sweep_id(&self) -> Option<&str> {
        Some(NameInSweep::parse(ExecutionArn::parse(&self.execution)?.name)?.sweep_id)
    }

    /// Whether it belongs to a sweep that started at this time. A sweep's ID begins with that time.
    pub fn is_in_sweep_started_at(&self, time: Instant) -> bool {
        let id = crate::run_id("", time);
        self.sweep_id().is_some_and(|sweep_id| sweep_id.split('-').next() == id.split('-').next())
    }
}

/// Whether the command or a sweep has started the execution for `subject`, which is the name of a stack or a sweep. The console
/// copies the input when someone starts an execution again, so only then is the caller in its `context` the real one.
pub fn is_first_hand(execution: &str, subject: &str) -> bool {
    ExecutionArn::parse(execution)
        .is_some_and(|arn| is_name_of_command(arn.name, subject) || NameInSweep::parse(arn.name).is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_name_that_a_sweep_gives_counts() {
        for (name, is_in_sweep, is_dry_run) in [
            ("20260815T093012123Z-1a2b3c4d-0.2-Short", true, false),
            ("dry-run-20260815T093012123Z-1a2b3c4d-0.2-Short", true, true),
            ("console-plan-20260815T093012123Z-1a2b3c4d-12.0.2-A-1", true, true),
            ("console-plan-Shop-09aa6947d4", false, true),
            ("20260815T093012123Z-1a2b3c4d", false, false),
            ("Shop-1.2-again", false, false),
            ("dry-run-demo-09aa6947d4", false, false),
        ] {
            let execution = format!("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:{name}");
            assert_eq!(Run { execution, ..Run::default() }.is_in_sweep(), is_in_sweep, "{name}");
            assert_eq!(is_dry_run_name(name), is_dry_run, "{name}");
        }
    }

    #[test]
    fn the_name_in_a_sweep_says_which_stack_it_may_be() {
        let result_for = |end: &str, stack: &str| {
            NameInSweep::parse(&format!("20260815T093012123Z-1a2b3c4d-0.{end}")).unwrap().may_be_of(stack)
        };
        assert!(
            result_for("2-Pr-1", "Pr-1")
                && result_for("2.2-Pr-1", "Pr-1")
                && !result_for("2-Pr-1", "Pr-12")
                && !result_for("2-Pr-12", "Pr-1")
        );
        assert!(result_for(&format!("2-{}", "L".repeat(47)), &"L".repeat(100)));
    }

    #[test]
    fn the_command_gives_no_teardown_the_name_of_a_plan() {
        assert_eq!(name_of_command("console-plan", 0), "console_plan-a000000000");
        assert_eq!(name_of_command("console-plan-7", 0), "console_plan-7-a000000000");
        assert!(is_name_of_command("console_plan-7-a000000000", "console-plan-7"));
    }

    #[test]
    fn the_command_knows_its_own_names() {
        assert_eq!([0, 1, (6 << 36) - 1].map(|n| name_of_command("A~B", n)), ["AB-a000000000", "AB-a000000001", "AB-ffffffffff"]);
        for (name, is) in [
            ("Shop-09aa6947d4", true),
            ("console-plan-Shop-b9aa6947d4", true),
            ("Shop-1786786212", false),
            ("ci-09aa6947d4", false),
            ("Shop", false),
        ] {
            assert_eq!(is_name_of_command(name, "Shop"), is, "{name}");
        }
    }
}
