//! The flags of `ebb previews`, and what the command makes of them before it calls anyone.

use std::sync::Arc;

use ebb_engine::previews::Patterns;
use ebb_github::{DEFAULT_API_URL, GitHub, Settings};
use ebb_model::request::{MadeWithin, OnlyLeftovers};
use ebb_model::{Millis, Options};

use crate::args::StackFlags;
use crate::clock::RealClock;
use crate::error::{Error, Result};
use crate::request::ALLOWS;
use crate::times;

#[derive(clap::Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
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
    /// A pull request's stacks, such as 'Shop-pr-{number}-*'
    #[arg(value_name = "PATTERN", required = true)]
    patterns: Vec<String>,
    /// Only the preview of this pull request
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
    pub(super) number: Option<u64>,
    /// How long a preview stays whole after a close without a merge: 0, 90min, 3d
    #[arg(long, value_name = "TIME", default_value = "24h", value_parser = grace)]
    pub(super) grace: Millis,
    /// The repository on GitHub, by default GITHUB_REPOSITORY. The command also reads GITHUB_TOKEN and GITHUB_API_URL
    #[arg(long, value_name = "OWNER/NAME", env = "GITHUB_REPOSITORY", hide_env = true)]
    repository: Option<String>,
    #[command(flatten)]
    pub(super) at: StackFlags,
}

#[derive(clap::Args)]
pub(super) struct DeleteArgs {
    #[command(flatten)]
    pub(super) which: Which,
    /// Show the plan, and change nothing
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Do not make a plan first, and do not ask
    #[arg(long, short)]
    pub(super) yes: bool,
    /// With --number: succeed if the preview is already gone
    #[arg(long)]
    pub(super) if_exists: bool,
    /// Delete all that a preview has made, also retained data, protected resources and orphans, without final snapshots. The
    /// parameter AllowDeleteRetained must name its stacks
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
    /// Switch deletion protection off, right before each delete. Also delete a stack with terminationProtection
    #[arg(long, help_heading = ALLOWS)]
    pub(super) remove_protection: bool,
    /// With --number: how long to wait while a deployment holds a lock: seconds, or a time such as 10m
    #[arg(long, value_name = "TIME", value_parser = times::seconds, default_value = "0", help_heading = ALLOWS)]
    pub(super) lock_wait: u64,
}

fn grace(text: &str) -> Result<Millis, String> {
    if text.trim() == "0" { Ok(0) } else { times::long(text) }
}

impl Which {
    /// A variable of a pipeline can put several patterns into one argument.
    pub(super) fn patterns(&self) -> Result<Patterns> {
        let words = Vec::from_iter(self.patterns.iter().flat_map(|text| text.split_whitespace()).map(str::to_owned));
        if words.is_empty() {
            return Err(Error::invalid("the pattern is empty: write one such as 'Shop-pr-{number}-*'"));
        }
        Ok(Patterns::parse(&words)?)
    }

    pub(super) fn github(&self) -> Result<GitHub> {
        let variable = |name: &str| std::env::var(name).ok().filter(|value| !value.trim().is_empty());
        let Some(repository) = self.repository.clone().filter(|name| !name.trim().is_empty()) else {
            return Err(Error::invalid("the repository is not known: add --repository OWNER/NAME, or set GITHUB_REPOSITORY"));
        };
        let api_url = variable("GITHUB_API_URL").unwrap_or_else(|| DEFAULT_API_URL.to_owned());
        GitHub::new(Settings { api_url, repository, token: variable("GITHUB_TOKEN") }, Arc::new(RealClock))
            .map_err(Error::invalid)
    }
}

impl DeleteArgs {
    pub(super) fn check(&self) -> Result<()> {
        Ok(Options { lock_wait: self.lock_wait, ..self.options() }.check()?)
    }

    /// The options of the teardowns. These wait for no lock, because they would then delete on an old answer of GitHub.
    pub(super) fn options(&self) -> Options {
        let everything = self.delete_everything;
        Options {
            delete_data: self.delete_data || everything,
            delete_retained: self.delete_retained || everything,
            delete_logs: self.delete_logs || everything,
            remove_protection: self.remove_protection || everything,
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
            true => Options { made_within: Some(MadeWithin { from: 0, until: 0 }), ..self.options_for_leftovers() },
            false => self.options(),
        }
    }
}
