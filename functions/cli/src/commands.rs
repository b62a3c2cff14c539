//! The commands. Each has a module with its own arguments, and [`crate::args`] has the flags that several of them share.

use clap::{Parser, Subcommand};

use crate::args::Global;
use crate::{
    doctor, history, keep, leftovers, list, previews, report, restore, save, schedule, stop, sweep, teardown, unlock, watch,
};

const AFTER_HELP: &str = "\
A flag that can be repeated also takes commas, except --tag and -c. A time is a number and a unit: 90s, 45min, 1.5h, 7d, 2w.
Exit codes: 0 done, 1 refused or failed, 2 a part is left or another stack uses it, 130 interrupted.";

/// Tears down stacks that cdkd deployed, with your installation of Ebb in AWS
#[derive(Parser)]
// The file of a release has the name of its processor.
#[command(name = "ebb", bin_name = "ebb", version, max_term_width = 110, after_help = AFTER_HELP)]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) command: Command,
    #[command(flatten)]
    pub(crate) global: Global,
}

#[derive(Subcommand)]
pub(crate) enum Command {
    /// List the stacks, and what happens next to each
    List(list::ListArgs),
    /// Show what a teardown would delete, and change nothing
    Plan(teardown::PlanArgs),
    /// Show the plan, ask, and tear stacks down
    Destroy(teardown::DestroyArgs),
    /// Follow a teardown or a sweep until it ends
    Watch(watch::WatchArgs),
    /// Stop a teardown or a sweep
    Stop(stop::StopArgs),
    /// Keep stacks until a date, so that Ebb does not delete them
    Keep(keep::KeepArgs),
    /// Release kept stacks before their date
    Release(keep::NamedStacks),
    /// Save data, so that no teardown or sweep deletes it
    #[command(visible_alias = "retain")]
    Save(save::SaveArgs),
    /// Remove the lock of a process that does not run any more
    #[command(alias = "force-unlock")]
    Unlock(unlock::UnlockArgs),
    /// Choose stacks by name, age or tag, and tear them down
    Sweep(sweep::SweepArgs),
    /// List or delete the previews of pull requests
    Previews(previews::PreviewsArgs),
    /// Add, list and remove schedules
    #[command(subcommand)]
    Schedule(schedule::ScheduleCommand),
    /// List, delete or dismiss what teardowns have left in AWS
    Leftovers(leftovers::LeftoversArgs),
    /// Write a script that restores deleted stacks with their data
    Restore(restore::RestoreArgs),
    /// List past teardowns and sweeps, and what needs attention
    History(history::HistoryArgs),
    /// Save the report of a teardown or a sweep as a page
    Report(report::ReportArgs),
    /// Check the installation
    Doctor(doctor::DoctorArgs),
    /// Print the script with which a shell completes commands and flags
    Completions { shell: clap_complete::Shell },
}

#[cfg(test)]
mod page;

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn clap_accepts_the_definition() {
        Args::command().debug_assert();
    }
}
