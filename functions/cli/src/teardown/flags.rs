//! The arguments of `ebb plan` and `ebb destroy`, and the request that they make.

use ebb_model::{Options, Request, RequestOption};
use ebb_render::command::{Flag, Verb};
use ebb_render::saving::SavingWords;

use crate::args::{Global, PlaceFlags, StackFlags};
use crate::error::{Error, Result};
use crate::request::{ALLOWS, OptionFlags, quoting_stack};
use crate::screen::Screen;
use crate::{advice, times};

#[derive(clap::Args)]
pub(crate) struct PlanArgs {
    /// The stacks' names, as cdkd shows them. Each plan assumes that the stacks before it are torn down
    #[arg(required = true, value_name = "STACK")]
    pub(crate) stacks: Vec<String>,
    #[command(flatten)]
    pub(crate) flags: TeardownFlags,
}

#[derive(Clone, clap::Args)]
pub(crate) struct DestroyArgs {
    /// The stacks' names, as cdkd shows them. Ebb deletes a stack before those that it imports from or needs
    #[arg(required = true, value_name = "STACK")]
    pub(crate) stacks: Vec<String>,
    /// Do not ask. One stack starts without a dry run. As in cdkd, --force means the same
    #[arg(long, short, alias = "force", short_alias = 'f')]
    pub(crate) yes: bool,
    /// Start the teardown, and do not wait for it
    #[arg(long)]
    pub(crate) no_wait: bool,
    #[command(flatten)]
    pub(crate) flags: TeardownFlags,
}

#[derive(Clone, clap::Args)]
pub(crate) struct TeardownFlags {
    /// Succeed if the stack is already gone
    #[arg(long)]
    if_exists: bool,
    /// With --app-account: how long to wait for Ebb's first answer
    #[arg(long, value_name = "TIME", value_parser = times::seconds, default_value = "2m")]
    pub(crate) answer_timeout: u64,
    #[command(flatten)]
    pub(crate) options: OptionFlags,
    /// Retain this resource. Write its name from the plan or its logical ID, which in a nested stack is Stack~Child/LogicalId
    #[arg(long, value_name = "ID", help_heading = ALLOWS)]
    retain_resource: Vec<String>,
    /// Delete this resource although it was created again, changed, dismissed or marked, or another stack uses it.
    /// The exact cases are in docs/rules/teardowns.md
    #[arg(long, value_name = "ID", help_heading = ALLOWS)]
    confirm_resource: Vec<String>,
    /// Also delete what this other stack uses, because you tear that one down next. Write Stack, or region/Stack
    #[arg(long, value_name = "STACK", help_heading = ALLOWS)]
    goes_with: Vec<String>,
    /// Tear down a nested stack without its parent
    #[arg(long, help_heading = ALLOWS)]
    allow_nested_child: bool,
    #[command(flatten)]
    pub(crate) at: StackFlags,
}

impl TeardownFlags {
    /// The request for a teardown. It is checked as the installation will check it, so that a typing error starts nothing.
    /// [`super::route::Route::complete`] adds the role of `--account`.
    pub(crate) fn request(&self, stack: &str, global: &Global) -> Result<Request> {
        let request = Request {
            confirm: Some(stack.to_owned()),
            if_exists: self.if_exists,
            options: Options { allow_nested_child: self.allow_nested_child, ..self.options.options() },
            confirm_resources: trimmed(&self.confirm_resource),
            goes_with: trimmed(&self.goes_with),
            ..self.retaining(stack)
        };
        if stack.contains(['*', '?']) {
            return Err(refuse_pattern(stack, &request, &self.at.place, global));
        }
        Request::parse(&request.to_json().to_string()).map_err(|error| quoting_stack(error.into(), stack))?;
        Ok(request)
    }

    /// Returns the part of the request that says where the stack is, and what it retains.
    fn retaining(&self, stack: &str) -> Request {
        let place = self.at.place.without_account().request();
        Request {
            stack: stack.to_owned(),
            region: self.at.stack_region.clone(),
            retain_resources: trimmed(&self.retain_resource),
            ..place
        }
    }

    /// Sets what the command says about `--retain-resource` if it fails before it has found the installation.
    pub(super) fn note_unsaved(&self, stack: &str, global: &Global, screen: &Screen) {
        let request = self.retaining(stack);
        let mut groups = SavingWords { ebb: &advice::ebb(global), request: &request }.nothing_saved();
        // The role of `--account` is not known yet, and a command without it would be for another stack.
        if !self.at.place.accounts().is_empty() || global.app_account.is_some() {
            for group in &mut groups {
                group.ways.clear();
            }
        }
        screen.unsaved(stack, groups);
    }
}

/// Removes the spaces around each item. A plan lists names with a space after each comma.
fn trimmed(items: &[String]) -> Vec<String> {
    items.iter().map(|item| item.trim().to_owned()).collect()
}

/// The options that decide what the plan of a sweep shows.
const SWEEP_OPTIONS: [RequestOption; 7] = [
    RequestOption::OnlyLeftovers,
    RequestOption::DeleteData,
    RequestOption::DeleteRetained,
    RequestOption::DeleteLogs,
    RequestOption::RemoveProtection,
    RequestOption::SkipGuarded,
    RequestOption::SkipFinalSnapshot,
];

/// Returns the error for a pattern in place of a stack, with the command for the dry run of a sweep. The advice repeats all that
/// narrows the request: without `--only-leftovers`, the sweep would tear down stacks that are in use.
fn refuse_pattern(pattern: &str, request: &Request, at: &PlaceFlags, global: &Global) -> Error {
    let part = request.scope().before_stack();
    let error = Error::invalid("STACK is one name, not a pattern");
    // From another account, there is no sweep.
    if global.app_account.is_some() {
        return error;
    }
    let sweep = Verb::Sweep
        .with_name(pattern)
        .options(&SWEEP_OPTIONS, request)
        .flags([Flag::DryRun])
        .flags(at.accounts().first().map(|account| Flag::Account(account)))
        .flags(at.role_name.as_deref().map(Flag::RoleName));
    error.with_command(&format!("To see the plan for {part}several stacks"), advice::ebb(global).write_at(sweep, request))
}

#[cfg(test)]
mod tests {
    use clap::{CommandFactory, FromArgMatches};
    use serde_json::{Value, json};

    use super::*;
    use crate::commands::Args;
    use crate::lists::with_commas;

    fn request(words: &[&str]) -> Result<Value> {
        let line = ["ebb", "plan"].into_iter().chain(words.iter().copied());
        let matches = with_commas(Args::command()).try_get_matches_from(line).unwrap();
        let plan = PlanArgs::from_arg_matches(matches.subcommand().unwrap().1).unwrap();
        plan.flags.request(&plan.stacks[0], &Global::from_arg_matches(&matches).unwrap()).map(|request| request.to_json())
    }

    #[test]
    fn a_flag_takes_a_list_as_a_plan_prints_it() {
        let request = request(&["Shop", "--retain-resource", "Api/Jobs, Uploads", "--goes-with", "Api, Web"]).unwrap();
        assert_eq!(request["retainResources"], json!(["Api/Jobs", "Uploads"]));
        assert_eq!(request["goesWith"], json!(["Api", "Web"]));
    }

    #[test]
    fn the_word_that_is_no_stack_is_quoted() {
        let message = request(&["Shop,", "Web"]).unwrap_err().message;
        assert!(message.starts_with("\"Shop,\" is not a stack's name") && message.ends_with("without commas"), "{message}");
    }

    #[test]
    fn the_advice_for_a_pattern_is_a_dry_run() {
        let commands = request(&["Preview-*"]).unwrap_err().commands;
        assert!(commands[0].command.starts_with("ebb sweep 'Preview-*' --dry-run"), "{commands:?}");
    }
}
