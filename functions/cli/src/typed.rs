//! Reads a line as `ebb` would, without running it. The simulation follows Ebb's printed commands through this.

use clap::{ArgMatches, CommandFactory, FromArgMatches};
use ebb_model::Request;
use serde_json::Value;

use crate::commands::{Args, Command};
pub use crate::list::attention::commands as commands_in_list;
use crate::lists;

pub struct Typed {
    /// Such as `leftovers delete`.
    pub verb: String,
    /// The requests of its teardowns or plans, in the order of their names.
    pub teardowns: Vec<Value>,
    matches: ArgMatches,
}

impl Typed {
    /// Splits a line as a shell would, and parses it as `ebb` would.
    pub fn parse(line: &str) -> Result<Typed, String> {
        let words = shlex::split(line).ok_or("a shell cannot read it")?;
        let definition = lists::with_commas(Args::command());
        let mut matches = definition.clone().try_get_matches_from(words).map_err(|error| error.to_string())?;
        lists::bare_words(&definition, &matches).map_err(|error| error.message)?;
        let args = Args::from_arg_matches(&matches).map_err(|error| error.to_string())?;
        let mut verbs = Vec::new();
        while let Some((verb, below)) = matches.remove_subcommand() {
            verbs.push(verb);
            matches = below;
        }
        Ok(Typed { verb: verbs.join(" "), teardowns: teardowns(args).map_err(|error| error.message)?, matches })
    }

    /// The texts of an argument, by the name of its field, such as `state_prefix`.
    pub fn values(&self, argument: &str) -> Vec<String> {
        self.matches.try_get_many::<String>(argument).ok().flatten().into_iter().flatten().cloned().collect()
    }
}

/// Returns the requests of the command's teardowns or plans, or none for another command.
fn teardowns(Args { command, global }: Args) -> crate::error::Result<Vec<Value>> {
    let (stacks, flags, is_plan) = match command {
        Command::Plan(args) => (args.stacks, args.flags, true),
        Command::Destroy(args) => (args.stacks, args.flags, false),
        Command::Leftovers(args) => match args.delete() {
            Some(delete) => (delete.as_destroy().stacks, delete.as_destroy().flags, delete.dry_run),
            None => return Ok(Vec::new()),
        },
        _ => return Ok(Vec::new()),
    };
    let mut requests = Vec::new();
    for stack in &stacks {
        let request = flags.request(stack, &global)?;
        requests.push(Request { dry_run: is_plan, ..request }.to_json());
    }
    Ok(requests)
}

#[cfg(test)]
mod tests {
    use ebb_model::RequestOption;
    use ebb_render::command::{Check, Command, Ebb, Flag, Verb};
    use serde_json::json;

    use super::*;

    const ROLE: &str = "arn:aws:iam::222222222222:role/cleaner";

    fn all_options() -> Value {
        json!({
            "removeProtection": true, "deleteData": true, "deleteRetained": true, "deleteLogs": true, "skipGuarded": true,
            "skipFinalSnapshot": true, "purgeEvents": true, "trustRegion": true, "allowNestedChild": true, "lockWait": 1800,
            "resourceTimeout": ["45m", "AWS::RDS::DBCluster=3h"], "retainResources": ["Orders"], "confirmResources": ["Files"],
            "goesWith": ["Api"], "ifExists": true,
        })
    }

    /// With all that Ebb prints after this verb, and whether it gets the flags of a place. A new verb does not compile here.
    fn fullest(verb: Verb) -> (Command, bool) {
        let named = verb.with_name("Shop");
        match verb {
            Verb::Plan | Verb::Destroy => (verb.with_options(&Request::from_json(&all_options())).names(["Shop"]), true),
            Verb::DeleteLeftovers => (
                named.options(
                    &[RequestOption::OnlyLeftovers],
                    &Request::from_json(&json!({"onlyLeftovers": "2026-11-30T18:00:00Z"})),
                ),
                true,
            ),
            Verb::List | Verb::Release | Verb::Unlock => (named, true),
            Verb::Keep => (named.names(["Api"]).flags([Flag::ForDays(8), Flag::Why("-Ana's demo")]), true),
            Verb::Save => (named.names(["Orders", "Store/Old Files"]), true),
            Verb::Restore => (named.flags([Flag::Check(Check::Data, &["0a1b".to_owned(), "2c3d".to_owned()])]), true),
            Verb::Leftovers => (named.flags([Flag::Verbose]), true),
            Verb::DismissLeftovers => (named.flags([Flag::Name("-orders"), Flag::Name("files")]), true),
            Verb::Report => (named.flags([Flag::Run("20261130T180000000Z-0123abcd")]), true),
            Verb::Sweep => {
                let flags = [Flag::DryRun, Flag::Name("nightly"), Flag::Account("222222222222"), Flag::RoleName("cleaner")];
                (verb.with_name("Preview-*").flags(flags).settings(vec!["--total-limit".into(), "5".into()]), false)
            }
            Verb::AddSchedule => {
                let time = vec!["--when".to_owned(), "cron(0 22 * * ? *)".to_owned()];
                (named.settings(time).flags([Flag::Input("nightly.json"), Flag::Replace]), false)
            }
            Verb::Doctor => (verb.alone().flags([Flag::RoleArn(ROLE)]), false),
            Verb::Watch | Verb::Stop | Verb::History | Verb::EnableSchedule | Verb::DisableSchedule | Verb::ShowSchedule => {
                (named, false)
            }
        }
    }

    #[test]
    fn each_kind_of_printed_command_passes_the_parser() {
        use Verb::*;
        let ebb = Ebb { profile: Some("my team".to_owned()), ..Ebb::new("tidy", "eu-west-1") };
        let place = json!({"region": "us-west-2", "bucket": "states", "prefix": "team/a", "target": {"roleArn": ROLE}});
        let stack_verbs =
            [List, Plan, Destroy, Keep, Release, Save, Unlock, Leftovers, DeleteLeftovers, DismissLeftovers, Restore];
        let others = [Watch, Stop, Sweep, AddSchedule, EnableSchedule, DisableSchedule, History, Report, Doctor];
        for verb in stack_verbs.into_iter().chain(others) {
            let (command, has_place) = fullest(verb);
            let line = if has_place { ebb.write_at(command, &Request::from_json(&place)) } else { ebb.write(command) };
            let typed = Typed::parse(&line).unwrap_or_else(|error| panic!("{line}: {error}"));
            assert_eq!(typed.verb, verb.to_string());
            assert_eq!(typed.values("state_prefix") == ["team/a"], has_place, "{line}");
        }
    }

    #[test]
    fn each_option_comes_back_from_its_flag() {
        let line =
            Ebb::new("ebb", "us-east-1").write_at(fullest(Verb::Destroy).0, &Request::from_json(&json!({"region": "us-east-1"})));
        let request = Typed::parse(&line).unwrap().teardowns.remove(0);
        for option in RequestOption::ALL {
            assert_eq!(request[*option], all_options()[*option], "{option:?}");
        }
        let others = Vec::from_iter(RequestOption::ALL.iter().filter(|option| request[**option].is_null()));
        assert_eq!(others, [&RequestOption::OnlyLeftovers, &RequestOption::TotalLimit]);
    }

    #[test]
    fn a_flag_without_its_value_does_not_pass() {
        assert!(Typed::parse("ebb leftovers delete STACK --delete-data --delete-retained --confirm-resource").is_err());
    }
}
