//! The words and the command for a sweep that is running.

use ebb_api::schedule::RunningSweep;
use ebb_engine::sweep::Sweep;
use ebb_model::text::sentence;
use ebb_model::time::words::in_utc;
use ebb_model::{ExecutionArn, Instant};

use crate::command::{Ebb, Verb};

/// Describes a running sweep: when its notice ends if that is still to come, and the lines that say how to stop it.
pub fn running_sweep(sweep: &Sweep, now: Instant) -> RunningSweep {
    let (name, execution) = (sweep.name.clone(), sweep.execution.clone());
    let (until, has_notice) = (sweep.notice_until.filter(|at| *at > now), sweep.notice_until.is_some());
    let mut running = RunningSweep { name, execution, until, has_notice, lines: Vec::new() };
    let what = sentence(&running.in_words(&|at| format!("on {}", in_utc(at))));
    let stop = command_to_stop(&running, &Ebb::from_execution(&sweep.execution, None));
    running.lines = vec![format!("{what} To stop it:"), format!("  {stop}")];
    running
}

/// Returns the `ebb stop` for a running sweep. It names the execution, because several sweeps can have one name.
pub fn command_to_stop(running: &RunningSweep, ebb: &Ebb) -> String {
    ebb.write(Verb::Stop.with_name(ExecutionArn::parse(&running.execution).map_or(running.execution.as_str(), |arn| arn.name)))
}
