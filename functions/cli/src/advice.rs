//! The commands that the command prints. They find the installation with the flags that the person has typed.
//!
//! Those of a sweep's notice and history also have `--stack-region`, because a stack of that name may exist in another region.

use std::collections::BTreeSet;

pub(crate) use ebb_model::message::with_flags;
use ebb_model::{Request, StackRef};
pub(crate) use ebb_render::command::NextCommand;
use ebb_render::command::{Command, Ebb, InTerminal};

use crate::args::Global;

/// Returns the writer of printed commands, with the global flags that find the same installation.
pub(crate) fn ebb(global: &Global) -> Ebb {
    let Global { app_name, region, profile, app_account, .. } = global.clone();
    Ebb { name: app_name, region, profile, app_account, ..Ebb::default() }
}

/// The command with the flags that find the same installation.
pub(crate) fn command(global: &Global, command: Command) -> String {
    ebb(global).write(command)
}

/// Returns the writer of commands for the terminal, where a command has only the flags that it needs. `home` is the account of
/// the installation. The stacks `in_one_region` have no namesake in another region.
pub(crate) fn brief(global: &Global, home: &str, in_one_region: impl IntoIterator<Item = StackRef>) -> Ebb {
    Ebb {
        home: home.to_owned(),
        in_terminal: Some(InTerminal { in_one_region: in_one_region.into_iter().collect() }),
        ..ebb(global)
    }
}

/// Of all stacks with their regions, those whose name occurs in only one region.
pub(crate) fn in_one_region<'a>(stacks: impl Iterator<Item = (&'a String, &'a String)>) -> Vec<StackRef> {
    let all = Vec::from_iter(BTreeSet::from_iter(stacks));
    let alone = all.chunk_by(|one, other| one.0 == other.0).filter(|namesakes| namesakes.len() == 1).flatten();
    alone.map(|(stack, region)| StackRef { stack: (*stack).clone(), region: (*region).clone() }).collect()
}

/// The stack of a teardown, if the request names no region. Ebb then finds it only if it has a state in just one region.
pub(crate) fn found_region(request: &Request, region: Option<&str>) -> Option<StackRef> {
    if request.region.is_some() {
        return None;
    }
    Some(StackRef { stack: request.stack.clone(), region: region?.to_owned() })
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use ebb_engine::RunOutput;
    use ebb_engine::outcome::NextInput;
    use ebb_model::{Options, RunResult};
    use ebb_render::advice::requests::after;
    use serde_json::{Value, json};

    use super::*;
    use crate::args::DEFAULT_APP;
    use crate::commands::{Args, Command};

    fn next_commands(global: &Global, request: &Value, output: &RunOutput) -> Vec<NextCommand> {
        after(&ebb(global), &Request::from_json(request), output)
    }

    /// A new option of the request needs a flag, or the advice would drop it.
    #[test]
    fn a_printed_command_makes_the_input_that_the_app_offers() {
        let mut input = json!({
            "stack": "Shop~Db", "confirm": "Shop~Db", "region": "us-west-2", "prefix": "-a b/$(c)'", "lockWait": 60, "ifExists": true,
            "retainResources": ["Shop~Db~A/Table", "Queue"], "confirmResources": ["Role"], "goesWith": ["us-east-1/Api"],
            "deleteRetained": true, "deleteLogs": true,
            "resourceTimeout": ["45m", "AWS::RDS::DBCluster=3h"],
        });
        for (name, value) in json!(Options::default()).as_object().unwrap() {
            assert!(value.is_boolean() || input.get(name).is_some(), "{name}");
            input.as_object_mut().unwrap().entry(name).or_insert(true.into());
        }
        let next_inputs = vec![NextInput { effect: "To go on".into(), input: input.clone() }];
        let global = Global { app_name: "other".into(), profile: Some("my team".into()), ..Global::default() };
        let command = next_commands(&global, &input, &RunOutput { next_inputs, ..RunOutput::default() }).remove(0).command;
        let args = Args::try_parse_from(shlex::split(&command).unwrap()).unwrap();
        let Command::Destroy(destroy) = args.command else { panic!("{command}") };
        assert_eq!(destroy.flags.request(&destroy.stacks[0], &Global::default()).unwrap(), Request::from_json(&input));
        assert_eq!((args.global.app_name, args.global.profile), (global.app_name, global.profile));
    }

    #[test]
    fn a_command_repeats_what_the_person_confirmed() {
        let request = json!({"stack": "S", "confirmResources": ["Jobs"], "goesWith": ["Api"]});
        let command = |result| {
            let next_inputs = vec![NextInput { effect: "To go on".into(), input: json!({"stack": "S"}) }];
            let global = Global { app_name: DEFAULT_APP.into(), ..Global::default() };
            next_commands(&global, &request, &RunOutput { next_inputs, ..RunOutput::new(result, "") }).remove(0).command
        };
        assert_eq!(command(RunResult::DryRun), "ebb destroy S --confirm-resource Jobs --goes-with Api");
        assert_eq!(command(RunResult::Partial), "ebb destroy S --confirm-resource Jobs");
    }

    fn commands(request: Value, output: Value) -> Vec<String> {
        let output: RunOutput = crate::ended::Ended::from_json(output, "execution").output;
        let next = next_commands(&Global { app_name: DEFAULT_APP.into(), ..Global::default() }, &request, &output);
        Vec::from_iter(next.into_iter().map(|next| next.command))
    }

    #[test]
    fn a_refusal_has_the_commands_of_its_cause_whatever_its_message_says() {
        let wait = "ebb destroy S --lock-wait 1800";
        for (result, refusal, expected) in [
            ("LockHeld", "LockedByOther", &[wait, "ebb unlock S"][..]),
            ("LockHeld", "LockedByTeardown", &[wait, "ebb watch S"]),
            ("LockHeld", "LockClosing", &[wait]),
            ("Refused", "DeployedAgain", &["ebb destroy S"]),
            ("Refused", "BeyondPlan", &["ebb destroy S"]),
            ("Refused", "Kept", &["ebb release S"]),
            ("Refused", "DenyStacks", &[]),
        ] {
            let output = json!({"result": result, "refusal": refusal, "message": "Kept: S is held by ebb@"});
            assert_eq!(commands(json!({"stack": "S"}), output), expected, "{refusal}");
        }
    }

    #[test]
    fn a_lock_that_only_a_dry_run_has_seen_can_be_awaited_or_removed() {
        let output = json!({"result": "LockHeld", "locked": {"stack": "S"}});
        assert_eq!(commands(json!({"stack": "S"}), output), ["ebb destroy S --lock-wait 1800", "ebb unlock S"]);
    }

    #[test]
    fn a_stack_that_others_use_has_commands_for_them_and_for_its_choices() {
        let advice_for = |stacks: Value| {
            let choices = json!([{"effect": "To leave it", "set": {"retainResources": ["Orders"]}}]);
            let output = json!({"result": "ActiveImports", "region": "x", "usedBy": {"stacks": stacks}, "choices": choices});
            commands(json!({"stack": "S", "deleteData": true}), output)
        };
        let retain = "ebb destroy S --delete-data --retain-resource Orders --stack-region x";
        let then = "ebb destroy S --delete-data --stack-region x";
        let near = json!([{"stack": "A", "region": "x"}, {"stack": "B", "region": "x"}]);
        assert_eq!(advice_for(near), ["ebb destroy A B --stack-region x", then, retain]);
        assert_eq!(advice_for(json!([{"stack": "A", "region": "y"}])), ["ebb destroy A --stack-region y", then, retain]);
        let far = json!([{"stack": "A", "region": "x", "prefix": "team"}]);
        assert_eq!(advice_for(far), ["ebb destroy A --stack-region x --state-prefix team", then, retain]);
    }
}
