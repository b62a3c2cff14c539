//! The flags that several commands share. A flag has cdkd's name where cdkd has one.

use clap::{Arg, ArgAction};
use ebb_api::query::Place;
use ebb_model::id::nesting;
use ebb_model::request::DEFAULT_ROLE;
use ebb_model::text::glob;
use ebb_model::{Target, is_account, is_region};
pub(crate) use ebb_render::command::DEFAULT_APP;

use crate::error::{Error, Result};
use crate::lists::BareWord;

#[derive(Clone, Debug, Default, clap::Args)]
#[command(next_help_heading = "Installation")]
pub(crate) struct Global {
    /// The AWS profile
    #[arg(long, global = true, value_name = "NAME")]
    pub(crate) profile: Option<String>,
    /// The region in which Ebb is installed [default: that of the AWS profile]
    #[arg(long, global = true, value_parser = region)]
    pub(crate) region: Option<String>,
    /// The name under which Ebb is installed
    #[arg(long, global = true, value_name = "NAME", env = "EBB_APP", default_value = DEFAULT_APP, value_parser = app_name)]
    pub(crate) app_name: String,
    /// The account in which Ebb is installed, if you are signed in to another one.
    /// From there, only plan, destroy, keep, save, leftovers delete and doctor work
    #[arg(long, global = true, value_name = "ID", env = "EBB_APP_ACCOUNT", value_parser = account)]
    pub(crate) app_account: Option<String>,
    /// Print the result as JSON. Everything else is printed to standard error
    #[arg(long, global = true, help_heading = "Output")]
    pub(crate) json: bool,
    /// Show more: reasons, IDs, and every resource
    #[arg(long, global = true, help_heading = "Output")]
    pub(crate) verbose: bool,
    #[arg(skip)]
    pub(crate) bare_words: Vec<BareWord>,
}

const EXTERNAL_ID: &str = "EBB_EXTERNAL_ID";

#[derive(Clone, Default, clap::Args)]
pub(crate) struct PlaceFlags {
    /// The account of the stack. Ebb's own is the default, and needs no role
    #[arg(long, value_name = "ID", value_parser = account, action = ArgAction::Set, conflicts_with = "role_arn", help_heading = WHERE)]
    account: Vec<String>,
    /// The name of the role through which Ebb reaches another --account. If Ebb may not use the default, it takes the first that
    /// it may use there [default: ebb-target]
    #[arg(long, value_name = "NAME", requires = "account", help_heading = WHERE)]
    pub(crate) role_name: Option<String>,
    /// The role through which Ebb reaches another account, in place of --account
    #[arg(long, value_name = "ARN", help_heading = WHERE)]
    role_arn: Option<String>,
    /// The external ID that the role asks for
    #[arg(long, value_name = "ID", env = EXTERNAL_ID, hide_env_values = true, help_heading = WHERE)]
    external_id: Option<String>,
    /// The state bucket [default: the one that Ebb is installed with; in another account, cdkd's default]
    #[arg(long, value_name = "NAME", help_heading = WHERE)]
    state_bucket: Option<String>,
    /// The prefix of the states in the bucket [default: the one that Ebb is installed with]
    #[arg(long, value_name = "PREFIX", help_heading = WHERE)]
    state_prefix: Option<String>,
}

pub(crate) const WHERE: &str = "Where the stacks are";

/// Lets the `--account` of a command take a list.
pub(crate) fn several_accounts(flag: Arg) -> Arg {
    let help = "The accounts of the stacks, with commas. Ebb's own is the default, and needs no role";
    flag.action(ArgAction::Append).value_delimiter(',').help(help)
}

/// What turns the ID of an account into a role.
#[derive(Clone, Copy)]
pub(crate) struct Home<'a> {
    pub(crate) partition: &'a str,
    /// The account that needs no role. `None` for a request by event, which always needs one.
    pub(crate) account: Option<&'a str>,
    /// The parameter `AllowedTargetRoles`, if it is known.
    pub(crate) target_roles: &'a [String],
}

impl Home<'_> {
    /// Returns the role through which Ebb reaches an account for which no one has named a role: the usual one, unless
    /// `AllowedTargetRoles` only has others there. Then it is the first of those.
    fn role_in(&self, account: &str) -> String {
        let begin = format!("arn:{}:iam::{account}:role/", self.partition);
        let usual = format!("{begin}{DEFAULT_ROLE}");
        let allows_usual = glob::exact(self.target_roles).is_ok_and(|allowed| allowed.is_match(&usual));
        let named = self.target_roles.iter().find(|role| role.starts_with(&begin) && !role.contains(['*', '?']));
        named.filter(|_| !allows_usual).cloned().unwrap_or(usual)
    }
}

impl PlaceFlags {
    /// The place for a command that takes one account.
    pub(crate) fn place(&self, home: Home<'_>) -> Result<Place> {
        match self.account.first() {
            Some(account) => self.place_in(account, home),
            None => Ok(self.without_account()),
        }
    }

    /// Returns the place in one of the [`Self::accounts`], with a role unless that is the `home` account.
    pub(crate) fn place_in(&self, account: &str, home: Home<'_>) -> Result<Place> {
        let mut place = self.without_account();
        place.check()?;
        if home.account != Some(account) {
            let role = match &self.role_name {
                Some(name) => format!("arn:{}:iam::{account}:role/{name}", home.partition),
                None => home.role_in(account),
            };
            place.target = Some(self.target(&role));
            let wrong = |error: Error| Error::invalid(format!("{error}: check --role-name and --external-id"));
            place.check().map_err(|error| wrong(error.into()))?;
        }
        Ok(place)
    }

    /// What all flags but `--account` say. It can be checked before any call to AWS.
    pub(crate) fn without_account(&self) -> Place {
        let target = self.role_arn.as_deref().map(|role| self.target(role));
        Place { bucket: self.state_bucket.clone(), prefix: self.state_prefix.clone(), target }
    }

    /// The accounts of `--account`, each once.
    pub(crate) fn accounts(&self) -> Vec<&str> {
        let first = self.account.iter().enumerate().filter(|(n, id)| !self.account[..*n].contains(id));
        first.map(|(_, id)| id.as_str()).collect()
    }

    /// A role with the external ID of the flags.
    pub(crate) fn target(&self, role_arn: &str) -> Target {
        Target { role_arn: role_arn.to_owned(), external_id: self.external_id() }
    }

    /// Returns the external ID, or `None` if it is missing or empty. A pipeline sets a variable to nothing if its secret is not
    /// set.
    pub(crate) fn external_id(&self) -> Option<String> {
        self.external_id.clone().filter(|id| !id.is_empty())
    }
}

/// Where a stack is.
#[derive(Clone, Default, clap::Args)]
pub(crate) struct StackFlags {
    /// The stack's region, if it has state in more than one
    #[arg(long, value_name = "REGION", value_parser = region, help_heading = WHERE)]
    pub(crate) stack_region: Option<String>,
    #[command(flatten)]
    pub(crate) place: PlaceFlags,
}

#[derive(clap::Args)]
pub(crate) struct OneStack {
    /// The stack's name, as cdkd shows it
    pub(crate) stack: String,
    #[command(flatten)]
    pub(crate) at: StackFlags,
}

/// Parses a flag's value, which must have the form of a region.
pub(crate) fn region(text: &str) -> Result<String, &'static str> {
    is_region(text).then(|| text.to_owned()).ok_or("write the name of a region, such as us-west-2")
}

/// Parses a flag's value, which must be the ID of an account.
pub(crate) fn account(text: &str) -> Result<String, &'static str> {
    is_account(text).then(|| text.to_owned()).ok_or("write the ID of an account, which has 12 digits")
}

/// Parses `--app-name`, which must be the name of a stack that is not nested.
fn app_name(text: &str) -> Result<String, &'static str> {
    let is_name = ebb_model::is_stack_name(text) && !nesting::is_nested(text);
    is_name.then(|| text.to_owned()).ok_or("write the name of Ebb's stack, such as ebb")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn role(account: &str, home: Option<&str>) -> Option<String> {
        let flags = PlaceFlags { account: vec![account.to_owned()], ..PlaceFlags::default() };
        flags.place(Home { partition: "aws-cn", account: home, target_roles: &[] }).unwrap().target.map(|target| target.role_arn)
    }

    #[test]
    fn an_account_is_reached_by_its_first_allowed_role_unless_the_usual_one_is_allowed() {
        let role = |account: &str, name: &str| format!("arn:aws:iam::{account}:role/{name}");
        let other = "210987654321";
        for (allowed, expected) in [
            (vec![role(other, "previews"), role("111111111111", "more")], "previews"),
            (vec![role(other, "previews"), role("*", DEFAULT_ROLE)], DEFAULT_ROLE),
            (vec![role(other, "previews"), role(other, "more")], "previews"),
            (vec![role(other, "team-*")], DEFAULT_ROLE),
        ] {
            assert_eq!(Home { partition: "aws", account: None, target_roles: &allowed }.role_in(other), role(other, expected));
        }
    }

    #[test]
    fn only_the_installations_own_account_needs_no_role_and_never_by_event() {
        let (own, other) = ("123456789012", "210987654321");
        assert_eq!(role(own, Some(own)), None);
        assert_eq!(role(other, Some(own)).as_deref(), Some("arn:aws-cn:iam::210987654321:role/ebb-target"));
        assert_eq!(role(own, None).as_deref(), Some("arn:aws-cn:iam::123456789012:role/ebb-target"));
    }
}
