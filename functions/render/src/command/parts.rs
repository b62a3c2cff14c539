//! The parts of a command of `ebb`, before [`Ebb`](super::Ebb) adds the flags that say where.

use ebb_model::request::label::is_argument;
use ebb_model::{Request, RequestOption};

use crate::command::flags::{flag, option_flags};

/// The commands that Ebb prints.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display(rename_all = "lowercase")]
pub enum Verb {
    List,
    Plan,
    Destroy,
    Watch,
    Stop,
    Keep,
    Release,
    Save,
    Unlock,
    Sweep,
    #[display("schedule add")]
    AddSchedule,
    #[display("schedule enable")]
    EnableSchedule,
    #[display("schedule disable")]
    DisableSchedule,
    #[display("schedule show")]
    ShowSchedule,
    Leftovers,
    #[display("leftovers delete")]
    DeleteLeftovers,
    #[display("leftovers dismiss")]
    DismissLeftovers,
    Restore,
    History,
    Report,
    Doctor,
}

/// A flag that is no [`RequestOption`]. One that needs a value cannot be made without it.
#[derive(Clone, Copy, Debug)]
pub enum Flag<'a> {
    Verbose,
    DryRun,
    Replace,
    Undo,
    Check(Check, &'a [String]),
    ForDays(u64),
    Why(&'a str),
    Run(&'a str),
    Name(&'a str),
    Input(&'a str),
    Account(&'a str),
    RoleName(&'a str),
    RoleArn(&'a str),
}

/// What a restore script asks with `ebb restore --check`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display(rename_all = "lowercase")]
pub enum Check {
    /// Whether a new script would have the steps with this digest.
    Steps,
    /// Whether teardowns have left only the data with these words.
    Data,
}

#[derive(Clone, Debug)]
#[must_use]
pub struct Command {
    verb: Verb,
    /// Stacks, resources, a pattern, a run or a schedule.
    names: Vec<String>,
    flags: Vec<String>,
}

impl Verb {
    /// Returns the command without names and flags.
    pub fn alone(self) -> Command {
        Command { verb: self, names: Vec::new(), flags: Vec::new() }
    }

    pub fn with_name(self, name: &str) -> Command {
        self.alone().names([name])
    }

    /// Returns the command with a flag for each option that `request` has.
    pub fn with_options(self, request: &Request) -> Command {
        Command { flags: option_flags(request, RequestOption::ALL), ..self.alone() }
    }
}

impl Flag<'_> {
    fn words(self) -> Vec<String> {
        match self {
            Flag::Verbose => vec!["--verbose".to_owned()],
            Flag::DryRun => vec!["--dry-run".to_owned()],
            Flag::Replace => vec!["--replace".to_owned()],
            Flag::Undo => vec!["--undo".to_owned()],
            Flag::Check(check, values) => [&["--check".to_owned(), check.to_string()], values].concat(),
            Flag::ForDays(days) => flag("--for", Some(format!("{days}d"))),
            Flag::Why(reason) => flag("--why", Some(reason)),
            Flag::Run(id) => flag("--run", Some(id)),
            Flag::Name(name) => flag("--name", Some(name)),
            Flag::Input(file) => flag("--input", Some(file)),
            Flag::Account(id) => flag("--account", Some(id)),
            Flag::RoleName(name) => flag("--role-name", Some(name)),
            Flag::RoleArn(arn) => flag("--role-arn", Some(arn)),
        }
    }
}

impl Command {
    pub fn names(mut self, names: impl IntoIterator<Item = impl Into<String>>) -> Command {
        self.names.extend(names.into_iter().map(Into::into));
        self
    }

    pub fn flags<'a>(mut self, flags: impl IntoIterator<Item = Flag<'a>>) -> Command {
        self.flags.extend(flags.into_iter().flat_map(Flag::words));
        self
    }

    /// Adds those of the `options` that the `request` has.
    pub fn options(mut self, options: &[RequestOption], request: &Request) -> Command {
        self.flags.extend(option_flags(request, options));
        self
    }

    /// Adds the patterns and flags of a sweep or a schedule, as they are. Only `ebb` knows these, from its own parser.
    pub fn settings(mut self, words: Vec<String>) -> Command {
        self.flags.extend(words);
        self
    }

    /// Whether `ebb` would take each name as it is written.
    pub(super) fn has_plain_names(&self) -> bool {
        self.names.iter().all(|name| is_argument(name))
    }

    pub(super) fn verb(&self) -> String {
        self.verb.to_string()
    }

    pub(super) fn arguments(self) -> Vec<String> {
        [self.names, self.flags].concat()
    }

    pub(super) fn words(self) -> Vec<String> {
        self.verb().split(' ').map(str::to_owned).chain(self.arguments()).collect()
    }
}
