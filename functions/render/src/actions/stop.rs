//! The question before a stop, its answer, and the command that stops one certain teardown.

use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_model::request::NameInSweep;
use ebb_model::{ExecutionArn, Instant, account_of_role, text};
use serde_json::Value;

use super::accounts_in_words;
use crate::command::{Ebb, NextCommand, Verb};

pub struct RunToStop {
    pub execution: String,
    /// `the teardown of Shop`, or `the sweep nightly`.
    pub title: String,
    pub accounts: Vec<String>,
}

impl RunToStop {
    pub fn teardown(execution: &str, stack: &str, account: &str) -> Self {
        let title = format!("the teardown of {}", text::display(stack));
        RunToStop { execution: execution.to_owned(), title, accounts: vec![account.to_owned()] }
    }

    pub fn sweep(sweep: &Sweep) -> Self {
        let mut accounts = Vec::from_iter((0..sweep.locations.len()).map(|n| sweep.account(n)));
        accounts.sort();
        accounts.dedup();
        RunToStop { execution: sweep.execution.clone(), title: format!("the sweep {}", sweep.name), accounts }
    }

    /// Describes the sweep or teardown with this input. If the input names neither, the title is only `the run`.
    pub fn from_input(execution: &str, input: &str) -> Self {
        if let Ok(sweep) = SweepRequest::parse(input).and_then(|request| Sweep::begin(request, execution, Instant::EPOCH, "cdkd"))
        {
            return RunToStop::sweep(&sweep);
        }
        let input: Value = serde_json::from_str(input).unwrap_or_default();
        let request = input.get("request").unwrap_or(&input);
        let home = ExecutionArn::parse(execution).map_or("", |arn| arn.account);
        let account = request["target"]["roleArn"].as_str().map_or(home, account_of_role);
        match request["stack"].as_str() {
            Some(stack) => RunToStop::teardown(execution, stack, account),
            None => RunToStop { execution: execution.to_owned(), title: "the run".to_owned(), accounts: Vec::new() },
        }
    }

    /// Returns the question that a person confirms before the stop.
    pub fn question(&self) -> String {
        format!("Stop {}? What is deleted stays deleted. You can start again later{}.", self.name(), self.note_of_sweep())
    }

    /// Returns the answer after a stop, which says what still happens.
    pub fn stopped(&self) -> String {
        let follows = if ExecutionArn::parse(&self.execution).is_some_and(|arn| arn.machine.ends_with("-sweep")) {
            "It starts no more teardowns, and AWS tries to stop those that are running"
        } else {
            "AWS finishes the deletes that it has accepted. In about two minutes, Ebb updates the state and releases the lock"
        };
        format!("stopped {}. {follows}{}", self.name(), self.note_of_sweep())
    }

    /// Returns the answer to a stop of a run that had already ended.
    pub fn has_ended(&self) -> String {
        format!("nothing was stopped: {} has already ended{}", self.name(), self.note_of_sweep())
    }

    fn name(&self) -> String {
        if self.accounts.is_empty() {
            self.title.clone()
        } else {
            format!("{} ({})", self.title, accounts_in_words(&self.accounts))
        }
    }

    /// Returns the note that its sweep continues, or an empty text unless a sweep has started this teardown.
    fn note_of_sweep(&self) -> &'static str {
        let is_of_sweep = ExecutionArn::parse(&self.execution).is_some_and(|arn| NameInSweep::parse(arn.name).is_some());
        if is_of_sweep { ". Its sweep continues with the other stacks, unless you stop that, too" } else { "" }
    }
}

/// The command that stops the teardown with this lock. Its owner is `ebb@{account}:{region}/{app}-teardown/{execution}`, which can be
/// another installation. Without an owner, the person has to look first: a stop by the stack's name could hit a namesake.
pub fn way_to_stop(ebb: &Ebb, lock_owner: Option<&str>) -> NextCommand {
    // Both commands work only in the account of the installation.
    let place = ebb.app_account.as_ref().map_or_else(String::new, |account| format!(" in account {}", text::display(account)));
    let profile = if ebb.app_account.is_none() { ebb.profile.clone() } else { None };
    let mut at_home = Ebb { profile, app_account: None, ..ebb.clone() };
    let owner: Vec<&str> = lock_owner.iter().flat_map(|owner| owner.split([':', '/'])).collect();
    let [_, region, machine, execution] = owner[..] else {
        let effect = format!("To find the teardown for `ebb stop`{place}");
        return NextCommand { effect, command: at_home.write(Verb::History.alone()) };
    };
    machine.trim_end_matches("-teardown").clone_into(&mut at_home.name);
    at_home.region = Some(region.to_owned());
    NextCommand { effect: format!("To stop the teardown{place}"), command: at_home.write(Verb::Stop.with_name(execution)) }
}
