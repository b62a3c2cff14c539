//! The flags of `ebb previews`, and what the command makes of them before it calls anyone.

use std::sync::Arc;
use std::time::Duration;

use ebb_engine::previews::next::{Mode, Orders};
use ebb_github::{DEFAULT_API_URL, GitHub, Settings};
use ebb_model::Options;
use ebb_model::pull_request::Patterns;
use ebb_model::request::{MadeWithin, OnlyLeftovers};

use crate::args::{StackFlags, several_accounts};
use crate::clock::RealClock;
use crate::error::{Error, Result};
use crate::request::ALLOWS;
use crate::times;

#[derive(clap::Args)]
#[command(args_conflicts_with_subcommands = true, mut_arg("account", several_accounts))]
pub(crate) struct PreviewsArgs {
    #[command(subcommand)]
    pub(super) command: Option<PreviewsCommand>,
    #[command(flatten)]
    pub(super) which: Which,
}

#[derive(clap::Subcommand)]
pub(super) enum PreviewsCommand {
    /// Show the plan, ask, and delete the previews that are due
    Delete(Box<DeleteArgs>),
}

#[derive(clap::Args)]
pub(super) struct Which {
    /// A pull request's stacks, such as 'Shop-pr-{number}-*'. The default is the repository's patterns in Ebb's parameters
    #[arg(value_name = "PATTERN")]
    patterns: Vec<String>,
    /// Only the preview of this pull request. In a job on GitHub, a delete takes the one that was closed or reopened
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
    pub(super) number: Option<u64>,
    /// How long a preview stays whole after a close without a merge: 0, 90min, 3d
    #[arg(long, value_name = "TIME", default_value = "24h", value_parser = grace)]
    pub(super) grace: Duration,
    /// The repository on GitHub. The default is GITHUB_REPOSITORY, or else the one to which Ebb's parameters give the patterns.
    /// The command also reads GITHUB_TOKEN and GITHUB_API_URL
    #[arg(long, value_name = "OWNER/NAME", env = "GITHUB_REPOSITORY", hide_env = true)]
    repository: Option<String>,
    #[command(flatten)]
    pub(super) at: StackFlags,
}

#[derive(clap::Args)]
#[command(mut_arg("account", several_accounts))]
pub(super) struct DeleteArgs {
    #[command(flatten)]
    pub(super) which: Which,
    /// Show the plan, and change nothing
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Do not make a plan first, and do not ask
    #[arg(long, short)]
    pub(super) yes: bool,
    /// For one pull request: succeed if the preview is already gone
    #[arg(long)]
    pub(super) if_exists: bool,
    /// Delete all that a preview has made, also retained data, orphans and what its template protects, without final snapshots.
    /// The parameter AllowDeleteRetained must name its stacks
    #[arg(long, help_heading = ALLOWS)]
    pub(super) delete_everything: bool,
    /// Also delete contents, such as a bucket's objects. Tables and databases are deleted with their contents even without it
    #[arg(long, help_heading = ALLOWS)]
    delete_data: bool,
    /// Also delete what a DeletionPolicy retains. It needs --delete-data, and the parameter AllowDeleteRetained must name the stack
    #[arg(long, help_heading = ALLOWS)]
    delete_retained: bool,
    /// Also delete the log groups that AWS made for the deleted resources
    #[arg(long, help_heading = ALLOWS)]
    delete_logs: bool,
    /// Switch deletion protection off right before each delete, even if a person has set it. Also delete a stack with
    /// terminationProtection
    #[arg(long, help_heading = ALLOWS)]
    pub(super) remove_protection: bool,
    /// For one pull request: how long to wait while a deployment holds a lock: seconds, or a time such as 10m
    #[arg(long, value_name = "TIME", value_parser = times::seconds, default_value = "0", help_heading = ALLOWS)]
    pub(super) lock_wait: u64,
}

fn grace(text: &str) -> Result<Duration, String> {
    if text.trim() == "0" { Ok(Duration::ZERO) } else { times::long(text) }
}

/// Returns the client that asks about this repository.
pub(super) fn github(repository: &str) -> Result<GitHub> {
    let variable = |name: &str| std::env::var(name).ok().filter(|value| !value.trim().is_empty());
    let api_url = variable("GITHUB_API_URL").unwrap_or_else(|| DEFAULT_API_URL.to_owned());
    let settings = Settings { api_url, repository: repository.to_owned(), token: variable("GITHUB_TOKEN") };
    GitHub::new(settings, Arc::new(RealClock)).map_err(Error::invalid)
}

impl Which {
    /// Returns the patterns of the command, or `None` if it has none. A variable of a pipeline can put several into one argument.
    pub(super) fn own_patterns(&self) -> Result<Option<Patterns>> {
        if self.patterns.is_empty() {
            return Ok(None);
        }
        let words = Vec::from_iter(self.patterns.iter().flat_map(|text| text.split_whitespace()).map(str::to_owned));
        if words.is_empty() {
            return Err(Error::invalid("the pattern is empty: write one such as 'Shop-pr-{number}-*'"));
        }
        Ok(Some(Patterns::parse(&words)?))
    }

    pub(super) fn named_repository(&self) -> Option<&str> {
        self.repository.as_deref().map(str::trim).filter(|name| !name.is_empty())
    }
}

impl DeleteArgs {
    pub(super) fn orders(&self, mode: Mode, number: Option<u64>) -> Orders {
        Orders {
            mode,
            is_close: number.is_some(),
            if_exists: self.if_exists,
            deletes_everything: self.delete_everything,
            removes_protection: self.remove_protection,
            lock_wait: Duration::from_secs(self.lock_wait),
            ..Orders::default()
        }
    }

    pub(super) fn check(&self) -> Result<()> {
        Ok(Options { lock_wait: self.lock_wait, ..self.options() }.check()?)
    }

    /// The options of the teardowns. These wait for no lock, because they would then delete on an old answer of GitHub. For
    /// `--delete-everything`, the sweep adds the dates, and the removal of each protection that a template has set.
    pub(super) fn options(&self) -> Options {
        let everything = self.delete_everything;
        Options {
            delete_data: self.delete_data || everything,
            delete_retained: self.delete_retained || everything,
            delete_logs: self.delete_logs || everything,
            remove_protection: self.remove_protection,
            skip_final_snapshot: everything,
            ..Options::default()
        }
    }

    pub(super) fn options_for_leftovers(&self) -> Options {
        Options { only_leftovers: Some(OnlyLeftovers::All), ..self.options() }
    }

    /// Returns every option that a teardown of this run can have, for the parameter `DenyOptions`.
    pub(super) fn implied_options(&self) -> Options {
        match self.delete_everything {
            true => Options { made_within: Some(MadeWithin::NEVER), remove_protection: true, ..self.options_for_leftovers() },
            false => self.options(),
        }
    }
}
