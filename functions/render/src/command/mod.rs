//! Writes a request as a command of `ebb` that a person can paste into a POSIX shell. The command itself, the mails, the reports
//! and the dashboard all print what this module writes. A command is never shortened: where there is no room, it is left out.
//!
//! Make a [`Command`], and give it to `Ebb::advise`, `Ebb::write_at` or `Ebb::write`. A sentence never holds the result, because
//! sentences are wrapped and shortened.

pub(crate) mod flags;
mod other_tools;
mod parts;

use std::collections::BTreeSet;

use ebb_model::aws::Defaults;
use ebb_model::message::with_flags;
use ebb_model::request::DEFAULT_ROLE;
use ebb_model::{ExecutionArn, Request, RequestOption, StackRef, account_of_role, is_account, is_stack_name, text};
use maud::{Markup, html};
pub use other_tools::quoted_whole;
pub use parts::{Check, Command, Flag, Verb};
use serde::Serialize;

use crate::command::flags::flag;

pub const DEFAULT_APP: &str = "ebb";

const ONLY_LEFTOVERS: &str = RequestOption::OnlyLeftovers.flag();
/// A command ends up in mails and logs, so the shell puts the external ID in.
const EXTERNAL_ID: [&str; 2] = ["--external-id", "\"$EBB_EXTERNAL_ID\""];

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NextCommand {
    pub effect: String,
    pub command: String,
}

/// The installed app, as a command finds it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ebb {
    pub name: String,
    pub region: Option<String>,
    pub profile: Option<String>,
    /// The app's account, for a person who is signed in to another one.
    pub app_account: Option<String>,
    /// The account of the stacks that need no role; empty if it is not known.
    pub home: String,
    /// Without them, a command names every bucket and prefix that its request names.
    pub defaults: Option<Defaults>,
    /// `None` for a mail, a report or JSON. Their commands are run later and by others, so they have every flag that says where.
    pub in_terminal: Option<InTerminal>,
}

/// What lets a command in the terminal do with fewer flags.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InTerminal {
    /// The stacks that have no namesake in another region, and so need no `--stack-region`.
    pub in_one_region: BTreeSet<StackRef>,
}

impl Ebb {
    pub fn new(name: &str, region: &str) -> Self {
        Ebb { name: name.to_owned(), region: Some(region.to_owned()), ..Ebb::default() }
    }

    /// The app of an execution. Its commands always name the region, because each reader has a default of their own.
    pub fn from_execution(execution: &str, defaults: Option<&Defaults>) -> Self {
        let Some(arn) = ExecutionArn::parse(execution) else { return Ebb { name: DEFAULT_APP.to_owned(), ..Ebb::default() } };
        let name = arn.machine.rsplit_once('-').map_or(arn.machine, |(app, _)| app);
        Ebb { home: arn.account.to_owned(), defaults: defaults.cloned(), ..Ebb::new(name, arn.region) }
    }

    /// The command, with the flags that find the installation.
    pub fn write(&self, command: Command) -> String {
        self.command(command.words())
    }

    /// Returns the command with the flags that find the installation, and with the region, bucket, prefix and role of `request`.
    pub fn write_at(&self, command: Command, request: &Request) -> String {
        self.about(command.words(), request)
    }

    /// Returns the command as `write_at` writes it, with the stack of `request` as its first name, and with the label `effect`.
    /// There is none if `ebb` would misread a name, or for the causes of [`Ebb::next`].
    pub fn advise(&self, effect: &str, command: Command, request: &Request) -> Option<NextCommand> {
        if !command.has_plain_names() {
            return None;
        }
        self.next(effect, &command.verb(), command.arguments(), request)
    }

    /// Returns `ebb` with `words` and the flags that find the app, quoted for a shell.
    pub(crate) fn command(&self, words: impl IntoIterator<Item = impl Into<String>>) -> String {
        let mut all: Vec<String> = words.into_iter().map(Into::into).collect();
        all.extend(flag("--profile", self.profile.as_ref()));
        all.extend(flag("--region", self.region.as_ref()));
        all.extend(flag("--app-name", Some(&self.name).filter(|name| *name != DEFAULT_APP)));
        all.extend(flag("--app-account", self.app_account.as_ref()));
        let for_shell = |(n, word): (usize, &String)| match n > 0 && all[n - 1..=n] == EXTERNAL_ID {
            true => word.clone(),
            false => quoted(word),
        };
        format!("ebb {}", all.iter().enumerate().map(for_shell).collect::<Vec<String>>().join(" "))
    }

    /// Returns `ebb` with `words` and the flags that find the app and the stack of `request`, quoted for a shell.
    pub(crate) fn about(&self, words: impl IntoIterator<Item = impl Into<String>>, request: &Request) -> String {
        let region = flag("--stack-region", request.region.as_deref().filter(|region| self.needs_region(region, request)));
        self.command(
            words.into_iter().map(Into::into).chain(region).chain(self.place_flags(request)).chain(self.own_account(request)),
        )
    }

    /// Returns `--account` with the installation's account for a request without a role, except in the terminal. The reader of a
    /// mail or a report may be signed in to an account with a namesake, which `EBB_APP_ACCOUNT` or an installation there would
    /// reach.
    fn own_account(&self, request: &Request) -> Vec<String> {
        let is_needed = self.in_terminal.is_none() && request.target.is_none() && is_account(&self.home);
        flag("--account", is_needed.then_some(&self.home))
    }

    /// Says whether a command for the request's stack needs `--stack-region` to name `region`, the stack's. It does not if that is
    /// empty, or if the terminal knows that no other region has such a stack and the request lacks `trustRegion`.
    pub(crate) fn needs_region(&self, region: &str, request: &Request) -> bool {
        let stack = StackRef { stack: request.stack.clone(), region: region.to_owned() };
        let is_alone = self.in_terminal.as_ref().is_some_and(|known| known.in_one_region.contains(&stack));
        // `trustRegion` is about the region that the request names.
        !region.is_empty() && (!is_alone || request.options.trust_region)
    }

    /// Returns `--role-arn`, or in the terminal `--account` for the usual role of another account. `--account` means the usual
    /// role, but no role at all for the installation's own account.
    fn role_flag(&self, role: &str) -> Vec<String> {
        let account = account_of_role(role);
        let is_other = !self.home.is_empty() && account != self.home;
        match self.in_terminal.is_some() && is_other && role.ends_with(&format!(":role/{DEFAULT_ROLE}")) {
            true => flag("--account", Some(account)),
            false => flag("--role-arn", Some(role)),
        }
    }

    /// Returns the command with `verb` and `more` for the stack of `request`, labelled with `effect`. `None` if a name in it
    /// cannot be printed as it is, because the command would then mean another stack.
    pub(crate) fn next(&self, effect: &str, verb: &str, more: Vec<String>, request: &Request) -> Option<NextCommand> {
        let stack = Some(request.stack.as_str()).filter(|stack| is_stack_name(stack))?;
        let place = [&request.region, &request.bucket, &request.prefix].into_iter().flatten();
        let is_printable = place.chain(&more).all(|word| text::display(word) == *word);
        let command = self.about(self.words(verb, stack, more), request);
        is_printable.then(|| NextCommand { effect: with_flags(effect), command })
    }

    /// Returns the verb, the stack and `more` as words. In the terminal, a `destroy` of leftovers becomes `leftovers delete`,
    /// which the manual teaches. Its flag is needed only for a time.
    fn words(&self, verb: &str, stack: &str, mut more: Vec<String>) -> Vec<String> {
        let is_of_leftovers = more.iter().any(|word| word.starts_with(ONLY_LEFTOVERS));
        let mut first: Vec<&str> = verb.split(' ').chain([stack]).collect();
        if verb == "destroy" && is_of_leftovers && self.in_terminal.is_some() {
            first = vec!["leftovers", "delete", stack];
            more.retain(|word| word != ONLY_LEFTOVERS);
        }
        first.into_iter().map(str::to_owned).chain(more).collect()
    }

    /// The flags for the bucket, the prefix and the role of a request, unless the app takes the same without them.
    pub(crate) fn place_flags(&self, request: &Request) -> Vec<String> {
        let role = request.target.as_ref().map(|target| target.role_arn.as_str());
        let usual_bucket = self.defaults.as_ref().map(|defaults| match (role, &defaults.bucket) {
            (None, Some(bucket)) => bucket.clone(),
            _ => format!("cdkd-state-{}", role.map_or(self.home.as_str(), account_of_role)),
        });
        let usual_prefix = self.defaults.as_ref().map(|defaults| defaults.prefix.as_str());
        let has_external_id = request.target.as_ref().is_some_and(|target| target.external_id.is_some());
        let flags = [
            flag("--state-bucket", request.bucket.as_deref().filter(|bucket| Some(*bucket) != usual_bucket.as_deref())),
            flag("--state-prefix", request.prefix.as_deref().filter(|prefix| Some(*prefix) != usual_prefix)),
            role.map(|role| self.role_flag(role)).unwrap_or_default(),
            if has_external_id { EXTERNAL_ID.map(str::to_owned).into() } else { Vec::new() },
        ];
        flags.concat()
    }
}

/// Makes a word display-safe, which may shorten it, and quotes it for a shell.
fn quoted(word: &str) -> String {
    shlex::try_quote(&text::display(word)).map(Into::into).unwrap_or_default()
}

/// The words of a command, with the shell's variable in place of an external ID.
pub fn hiding_external_id(words: Vec<String>) -> Vec<String> {
    let (mut hidden, mut words) = (Vec::new(), words.into_iter());
    while let Some(word) = words.next() {
        if word.split('=').next() != Some(EXTERNAL_ID[0]) {
            hidden.push(word);
            continue;
        }
        if word == EXTERNAL_ID[0] {
            words.next();
        }
        hidden.extend(EXTERNAL_ID.map(str::to_owned));
    }
    hidden
}

/// Returns the HTML that shows each command below its label.
pub fn markup(commands: &[NextCommand]) -> Markup {
    html! { @for next in commands { p { (next.effect) ":" } pre { (next.command) } } }
}

#[cfg(test)]
mod tests;
