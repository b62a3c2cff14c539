//! The commands for the stacks of a sweep: to keep one that is announced, and to continue with one that needs attention.
//!
//! The stacks of a region that use each other share one `ebb keep`. An announcement that is too long leaves out the commands
//! first, then the lost data, and only then stacks.

use ebb_engine::sweep::select::Excluded;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_engine::sweep::summary::{NoResult, Outlook, StackEnd, StackReport};
use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_model::request::in_requests;
use ebb_model::time::{days, rounded_up};
use ebb_model::{Instant, Request, RunResult, Scope, is_stack_name};

use crate::advice::requests::for_others;
use crate::advice::{End, Situation, Swept, advise};
use crate::command::{Command, Ebb, Flag, NextCommand, Verb};
use crate::leftovers::{CallCommands, call_for_stuck};

/// Stands for the installation's default prefix where that is not known. No request can name a prefix in this folder.
const UNNAMED: &str = "ebb/";
/// How long the keep in a notice lasts after the notice has ended.
const KEEP_DAYS: u64 = 7;

pub struct Commands {
    ebb: Ebb,
    sweep: Sweep,
}

/// A stack of the sweep.
#[derive(Clone, Copy)]
pub struct Which<'a> {
    pub stack: &'a str,
    pub region: &'a str,
    pub account: &'a str,
    /// The number of its location. Without it, the account has to tell.
    pub location: Option<usize>,
}

impl Commands {
    pub(crate) fn new(ebb: Ebb, sweep: &Sweep) -> Self {
        Commands { ebb, sweep: sweep.clone() }
    }

    /// Rebuilds the sweep from its input, for a caller that has only the execution. Returns `None` if the input is no sweep.
    pub fn from_input(ebb: Ebb, input: &str, execution: &str, started_at: Instant) -> Option<Self> {
        let sweep = Sweep::begin(SweepRequest::parse(input).ok()?, execution, started_at, UNNAMED).ok()?;
        Some(Commands { ebb, sweep })
    }

    pub fn sweep(&self) -> &Sweep {
        &self.sweep
    }

    /// Returns the commands that continue with a chosen stack. There are none for a stack that is done, that stays with another,
    /// or that the next sweep tries without anyone's help.
    pub fn for_stack(&self, stack: &StackReport) -> Vec<NextCommand> {
        let which = Which { stack: &stack.stack, region: &stack.region, account: &stack.account, location: stack.location };
        let Some(request) = self.request(which) else { return Vec::new() };
        let swept = match stack.result {
            _ if stack.is_done() || stack.stays_with.is_some() => return Vec::new(),
            StackEnd::NoResult(NoResult::NotStarted) => return Vec::new(),
            StackEnd::Teardown(RunResult::DryRun) if stack.plan.outlook == Some(Outlook::Waits) => return Vec::new(),
            StackEnd::NoResult(NoResult::Blocked) => Swept::Blocked,
            StackEnd::NoResult(NoResult::ResultUnknown) => Swept::ResultUnknown,
            StackEnd::Teardown(result) => Swept::Ended {
                result,
                refusal: stack.refusal,
                locked: stack.locked.as_deref(),
                report: stack.report.as_ref().and(stack.run_id.as_deref()),
                to_retain: if self.sweep.scope() == Scope::Leftovers { None } else { stack.to_retain.as_deref() },
            },
        };
        advise(&Situation::new(&self.ebb, request, End::Swept(swept))).commands
    }

    /// Returns the command that plans an excluded stack if it needs attention, and otherwise none. The sweep has not chosen it,
    /// so its options are not meant for it.
    pub fn for_problem(&self, stack: &Excluded) -> Vec<NextCommand> {
        let account = stack.account.as_deref().unwrap_or_default();
        let which = Which { stack: &stack.stack, region: &stack.region, account, location: stack.location };
        match self.request(which) {
            Some(request) if stack.problem.is_some() => {
                advise(&Situation::new(&self.ebb, request, End::Swept(Swept::NotChosen))).commands
            }
            _ => Vec::new(),
        }
    }

    /// Returns the commands that delete or dismiss a leftover that needs attention. There are none if its location is not known.
    pub fn for_stuck(&self, left: &StuckLeftover) -> CallCommands {
        let which = Which { stack: &left.stack, region: &left.region, account: &left.account, location: left.location };
        self.request(which).map(|request| call_for_stuck(left, &self.ebb, &request)).unwrap_or_default()
    }

    /// Returns the `ebb restore` for the first stack whose next deployment will fail at a retained name, or `None` if there is
    /// none.
    pub(crate) fn way_back(&self, stacks: &[StackReport]) -> Option<NextCommand> {
        let blocked: Vec<&StackReport> = stacks.iter().filter(|stack| stack.has_retained_names).collect();
        let StackReport { stack, region, account, location, .. } = blocked.first()?;
        let request = self.request(Which { stack, region, account, location: *location })?;
        let effect = if blocked.len() == 1 {
            "A retained name will fail the next deployment. To restore what can come back"
        } else {
            "Retained names will fail the next deployments. To restore one of the stacks"
        };
        self.ebb.advise(effect, Verb::Restore.alone(), &request)
    }

    /// Returns the `ebb keep` that outlasts the notice, which ends at `until`, by `KEEP_DAYS`. Returns `None` if the stack's
    /// location is not known, or a name cannot be printed.
    pub fn keep(&self, which: Which<'_>, until: Instant) -> Option<String> {
        self.keep_with(which, &[], until)
    }

    /// Returns one `ebb keep` for the stack and for `others` in the same place, as `keep` does for one stack.
    pub(crate) fn keep_with(&self, which: Which<'_>, others: &[&str], until: Instant) -> Option<String> {
        if !others.iter().copied().all(is_stack_name) {
            return None;
        }
        let days = rounded_up(until - self.sweep.timestamp, days(1)) + KEEP_DAYS;
        let keep = Verb::Keep.alone().names(others.iter().copied()).flags([Flag::ForDays(days)]);
        self.for_owner(keep, which)
    }

    /// The commands that save the data with these names.
    pub(crate) fn retain(&self, which: Which<'_>, names: &[String]) -> Vec<String> {
        let lists = in_requests(names).into_iter().filter(|names| !names.is_empty());
        lists.filter_map(|names| self.for_owner(Verb::Save.alone().names(names), which)).collect()
    }

    /// Writes the command for the stack's owner, or returns `None` if its location is not known or it cannot be printed. With
    /// both the role and `--app-account`, one command works in the stack's account and in Ebb's, and fails in any other.
    fn for_owner(&self, command: Command, which: Which<'_>) -> Option<String> {
        let request = self.request(which)?;
        let mut ebb = self.ebb.clone();
        if ebb.in_terminal.is_none() && !ebb.home.is_empty() && request.target.is_some() {
            ebb.app_account = Some(ebb.home.clone());
        }
        Some(ebb.advise("", command, &request)?.command)
    }

    /// Returns the request for a teardown of the stack, with the sweep's options, or `None` if its location is not known.
    fn request(&self, which: Which<'_>) -> Option<Request> {
        let n = which.location.or_else(|| self.only_location(which.account))?;
        let location = self.sweep.locations.get(n)?;
        let mut request = Request {
            region: Some(which.region.to_owned()),
            bucket: location.bucket.clone(),
            prefix: Some(location.prefix.clone()).filter(|prefix| prefix != UNNAMED),
            target: location.target.clone(),
            options: self.sweep.options_for(n, which.stack, which.region),
            ..Request::new(which.stack)
        };
        request.context.is_chosen_for_age = self.sweep.chooses_by_age_in(n);
        Some(for_others(&request))
    }

    /// Returns the number of the sweep's only location, or of its only one in `account`. Returns `None` if none or several fit.
    fn only_location(&self, account: &str) -> Option<usize> {
        let all = self.sweep.locations.len();
        let mut fitting = (0..all).filter(|n| all == 1 || self.sweep.account(*n) == account);
        let only = fitting.next()?;
        fitting.next().is_none().then_some(only)
    }
}

#[cfg(test)]
mod tests {
    use ebb_engine::RunOutput;
    use ebb_engine::outcome::NextInput;
    use ebb_engine::sweep::payload::{ReadResultRequest, StackResult};
    use serde_json::{Value, json};

    use super::*;

    const EXECUTION: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:x";
    const ROLE: &str = "arn:aws:iam::210987654321:role/r";

    fn sweep(mut request: Value) -> Commands {
        (request["name"], request["confirm"]) = ("n".into(), "n".into());
        request["select"] = json!({"olderThan": "1d"});
        Commands::from_input(
            Ebb { name: "ebb".into(), ..Ebb::default() },
            &request.to_string(),
            EXECUTION,
            Instant::EPOCH + days(3),
        )
        .unwrap()
    }

    fn commands(sweep: &Commands, mut stack: Value) -> Vec<String> {
        (stack["stack"], stack["region"]) = ("S".into(), "r".into());
        sweep.for_stack(&serde_json::from_value(stack).unwrap()).into_iter().map(|next| next.command).collect()
    }

    #[test]
    fn each_end_has_its_commands() {
        let sweep = sweep(json!({"deleteData": true, "deleteRetained": true}));
        let destroy = "ebb destroy S --delete-data --stack-region r";
        for (stack, expected) in [
            (
                json!({"result": "Partial", "runId": "1", "report": "s3://b/k"}),
                &[destroy, "ebb report S --run 1 --stack-region r"][..],
            ),
            (json!({"result": "Interrupted"}), &[destroy]),
            (json!({"result": "Refused", "refusal": "Guarded"}), &["ebb plan S --delete-data --stack-region r"]),
            (json!({"result": "Refused", "refusal": "Kept"}), &["ebb release S --stack-region r"]),
            (
                json!({"result": "LockHeld", "refusal": "LockedByOther"}),
                &["ebb list S --stack-region r", "ebb unlock S --stack-region r"],
            ),
            (json!({"result": "Refused", "locked": {"stack": "S"}}), &["ebb list S --stack-region r"]),
            (json!({"result": "Blocked"}), &[]),
            (json!({"result": "Blocked", "staysWith": "Web in r"}), &[]),
            (json!({"result": "NotStarted"}), &[]),
            (json!({"result": "Deleted"}), &[]),
        ] {
            assert_eq!(commands(&sweep, stack), expected);
        }
    }

    #[test]
    fn a_failure_that_lasts_gets_the_command_that_ends_it() {
        let many = Vec::from_iter((0..99).map(|n| format!("VpcIsolatedSubnet{n}SubnetE48C5737")));
        for (ids, way_out) in [
            (json!(["Subnet", "Vpc"]), Some("ebb destroy S --retain-resource Subnet --retain-resource Vpc --stack-region r")),
            (json!(many), Some("ebb list S --stack-region r")),
            (Value::Null, None),
        ] {
            let inputs = vec![NextInput { effect: String::new(), input: json!({"stack": "S", "retainResources": ids}) }];
            let output = Some(json!(RunOutput { next_inputs: inputs, ..RunOutput::new(RunResult::Partial, "2 are left") }));
            let ended = StackResult::read(&ReadResultRequest { n: 0, step: 0, output, error: None, cause: None });
            assert_eq!(commands(&sweep(json!({})), json!(ended)).get(1).map(String::as_str), way_out);
        }
    }

    #[test]
    fn a_sweep_of_leftovers_never_offers_to_delete_the_stack() {
        let [command] = &commands(&sweep(json!({"onlyLeftovers": true})), json!({"result": "Partial"}))[..] else {
            panic!("one")
        };
        assert!(command.starts_with("ebb destroy S '--only-leftovers=1970-01-03T00:00:00"), "{command}");
    }

    #[test]
    fn the_place_of_a_stack_is_never_guessed() {
        let accounts =
            json!([{"account": "210987654321", "roleArn": ROLE}, {"account": "210987654321", "roleArn": ROLE, "prefix": "team"}]);
        let sweep = sweep(json!({ "accounts": accounts }));
        let result_for = |location: Option<usize>| {
            commands(&sweep, json!({"result": "Partial", "account": "210987654321", "location": location}))
        };
        assert_eq!(result_for(Some(1)), [format!("ebb destroy S --stack-region r --state-prefix team --role-arn {ROLE}")]);
        assert_eq!(result_for(None), [""; 0]);
    }

    #[test]
    fn a_keep_outlasts_the_longest_notice() {
        let which = Which { stack: "S", region: "r", account: "", location: None };
        assert_eq!(
            sweep(json!({})).keep(which, Instant::EPOCH + days(10)).as_deref(),
            Some("ebb keep S --for 14d --stack-region r")
        );
    }
}
