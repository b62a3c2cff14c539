//! What is wrong with a command line. For an unknown word, clap suggests the most similar one, which may do something else:
//! `release` for `delete`. So the meaning of a word comes first here, and similarity only counts for a slip of the finger.

use clap::Command;
use clap::error::{ContextKind, ErrorKind};
use ebb_model::text;
use ebb_model::text::nearest::nearest;

use crate::error::{Error, ExitCode};
use crate::help;
use crate::screen::Screen;

/// Verbs that other tools use for the same thing. A wrong one points to the verb of its group that the command has.
const VERBS: [&[&str]; 10] = [
    &["destroy", "remove", "delete", "teardown", "tear-down", "down", "rm", "del"],
    &["list", "ls", "stacks", "status", "state"],
    &["plan", "diff", "preview", "dry-run"],
    &["history", "log", "logs", "runs", "events"],
    &["keep", "hold", "protect", "extend"],
    &["release", "unkeep", "unprotect"],
    &["stop", "cancel", "abort", "kill"],
    &["add", "create", "new"],
    &["show", "get", "describe"],
    &["disable", "pause"],
];

/// Flags of other tools for which Ebb has a command: the command, the flag, and the way.
const FLAGS: [(&str, &str, &str); 4] = [
    (
        "destroy",
        "delete-everything",
        "it is for previews. Write --delete-data --delete-retained --delete-logs --remove-protection",
    ),
    ("destroy", "dry-run", "`ebb plan` shows what it would delete"),
    ("destroy", "all", "name the stacks, or choose them with `ebb sweep`"),
    ("plan", "all", "`ebb sweep` with --dry-run plans the stacks of a pattern"),
];

/// Prints the help, the version, or what is wrong with the arguments. clap would exit with 2, which means that a stack is left in part.
pub(crate) fn usage(definition: &Command, error: &clap::Error) -> ExitCode {
    let words = typed_words();
    let is_json = words.iter().any(|word| word == "--json");
    if error.kind() == ErrorKind::DisplayHelp
        && words.iter().any(|word| word == "-h")
        && let Some(mut short) = help::short(definition, &words)
    {
        short.print_help().ok();
        return 0;
    }
    if let Some(message) = right_way(definition, &words, error) {
        return Screen::new(is_json, false).fail(&Error::invalid(message));
    }
    error.print().ok();
    if error.use_stderr() && is_json {
        Screen::new(true, false).json(&as_error(definition, error).json());
    }
    error.use_stderr().into()
}

/// Returns what is wrong with the arguments, in one sentence.
pub(crate) fn as_error(definition: &Command, error: &clap::Error) -> Error {
    let text = error.to_string();
    let words_of_clap = Vec::from_iter(text.split("\n\n").next().unwrap_or_default().split_whitespace().skip(1));
    Error::invalid(right_way(definition, &typed_words(), error).unwrap_or_else(|| words_of_clap.join(" ")))
}

pub(crate) fn typed_words() -> Vec<String> {
    std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned()).collect()
}

/// A command with the words that lead to it, such as `ebb schedule add`.
struct Verb<'a> {
    path: String,
    command: &'a Command,
}

impl<'a> Verb<'a> {
    /// Returns its direct subcommands, without `help`.
    fn below(&self) -> Vec<Verb<'a>> {
        let verb = |command: &'a Command| Verb { path: format!("{} {}", self.path, command.get_name()), command };
        self.command.get_subcommands().filter(|command| command.get_name() != "help").map(verb).collect()
    }

    /// Returns its subcommands at every depth.
    fn all_below(&self) -> Vec<Verb<'a>> {
        let deeper = Vec::from_iter(self.below().iter().flat_map(Verb::all_below));
        self.below().into_iter().chain(deeper).collect()
    }

    /// Returns the long names of its visible flags.
    fn flags(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.command.get_arguments().filter(|arg| !arg.is_hide_set()).filter_map(clap::Arg::get_long)
    }
}

/// Returns a better message for an unknown command or flag, or `None` if clap says it well.
fn right_way(definition: &Command, words: &[String], error: &clap::Error) -> Option<String> {
    let wrong = match error.kind() {
        ErrorKind::InvalidSubcommand => error.get(ContextKind::InvalidSubcommand)?.to_string(),
        ErrorKind::UnknownArgument => error.get(ContextKind::InvalidArg)?.to_string(),
        // A command that takes a stack as well as verbs has read the wrong verb as the stack.
        ErrorKind::ArgumentConflict if error.get(ContextKind::InvalidSubcommand).is_some() => {
            let is_verb = |word: &&String| VERBS.iter().any(|group| group.contains(&word.as_str()));
            words.iter().find(is_verb)?.clone()
        }
        _ => return None,
    };
    let root = Verb { path: "ebb".to_owned(), command: definition };
    let mut at = Verb { path: root.path.clone(), command: definition };
    for word in words.iter().take_while(|word| word.split('=').next() != Some(wrong.as_str())) {
        if let Some(command) = at.command.find_subcommand(word) {
            at = Verb { path: format!("{} {}", at.path, command.get_name()), command };
        }
    }
    match wrong.strip_prefix("--") {
        Some(flag) => Some(right_flag(&root, &at, flag.split('=').next().unwrap_or_default())),
        None if wrong.starts_with('-') => {
            Some(format!("{0} has no {1}: `{0} --help` lists its flags", at.path, text::escaped(&wrong)))
        }
        None if error.kind() == ErrorKind::UnknownArgument || at.command.find_subcommand(&wrong).is_some() => None,
        None => Some(right_verb(&root, &at, &wrong)),
    }
}

/// Returns the message for the unknown command `wrong` after `at`, with the one that is probably meant.
fn right_verb(root: &Verb<'_>, at: &Verb<'_>, wrong: &str) -> String {
    let (own, lower) = (at.below(), wrong.to_lowercase());
    let names = || own.iter().map(|verb| verb.command.get_name());
    let group = VERBS.into_iter().find(|group| group.contains(&lower.as_str())).unwrap_or_default();
    let path = |name: &str| format!("{} {name}", at.path);
    let elsewhere = || root.all_below().into_iter().find(|verb| verb.command.get_name() == lower).map(|verb| verb.path);
    let misspelt = || nearest(wrong, names()).first().map(|name| path(name));
    let way = match names().find(|name| group.contains(name)).map(path).or_else(elsewhere).or_else(misspelt) {
        Some(right) => format!("did you mean `{right}`?"),
        None => format!("its commands are {}", Vec::from_iter(names()).join(", ")),
    };
    format!("{} has no command {}: {way}", at.path, text::escaped(wrong))
}

/// Returns the message for the unknown flag `wrong` of `at`, with what is probably meant.
fn right_flag(root: &Verb<'_>, at: &Verb<'_>, wrong: &str) -> String {
    let known = FLAGS.into_iter().find(|(verb, flag, _)| at.command.get_name() == *verb && *flag == wrong);
    let is_named_so =
        |arg: &clap::Arg| ["stack", arg.get_id().as_str().trim_end_matches('s')].contains(&wrong.trim_end_matches('s'));
    let others = root.all_below().into_iter().filter(|verb| verb.flags().any(|flag| flag == wrong));
    let others = Vec::from_iter(others.map(|verb| format!("`{}`", verb.path)));
    // A flag that only begins like another one is no slip.
    let own = at.flags().chain(root.flags()).filter(|flag| flag.len().abs_diff(wrong.len()) <= 2);
    let way = match (known, nearest(wrong, own).first()) {
        (Some((_, _, way)), _) => way.to_owned(),
        _ if at.command.get_positionals().any(is_named_so) => {
            format!("write the value without a flag, right after `{}`", at.path)
        }
        _ if !others.is_empty() => format!("it is a flag of {}", others.join(", ")),
        (_, Some(near)) => format!("did you mean --{near}?"),
        _ => match Vec::from_iter(at.flags().filter(|flag| flag.split('-').any(|part| part == wrong))).join(" or --") {
            longer if longer.is_empty() => format!("`{} --help` lists its flags", at.path),
            longer => format!("did you mean --{longer}?"),
        },
    };
    format!("{} has no --{}: {way}", at.path, text::escaped(wrong))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::commands::Args;

    fn said(line: &str) -> Option<String> {
        let words = Vec::from_iter(line.split(' ').map(str::to_owned));
        let error = Args::command().try_get_matches_from(&words).unwrap_err();
        right_way(&Args::command(), &words[1..], &error)
    }

    #[test]
    fn a_wrong_verb_points_to_the_one_that_does_what_it_says() {
        for (line, right) in [
            ("ebb delete X", "ebb destroy"),
            ("ebb --region us-east-1 RM X", "ebb destroy"),
            ("ebb schedule delete night", "ebb schedule remove"),
            ("ebb schedule ls", "ebb schedule list"),
            ("ebb dismiss X", "ebb leftovers dismiss"),
            ("ebb leftovers remove X", "ebb leftovers delete"),
            ("ebb destory X", "ebb destroy"),
        ] {
            assert!(said(line).unwrap().ends_with(&format!("did you mean `{right}`?")), "{line}: {:?}", said(line));
        }
        assert!(said("ebb frobnicate").unwrap().starts_with("ebb has no command frobnicate: its commands are list, "));
    }

    #[test]
    fn a_wrong_flag_points_to_the_right_flag_or_command() {
        for (line, way) in [
            ("ebb destroy X --dry-run", "ebb destroy has no --dry-run: `ebb plan`"),
            ("ebb destroy --all", "`ebb sweep`"),
            ("ebb destroy X --older-than=3d", "it is a flag of `ebb sweep`"),
            ("ebb plan X --yes", "it is a flag of `ebb destroy`"),
            ("ebb destroy --stack X", "write the value without a flag, right after `ebb destroy`"),
            ("ebb destroy X --retain-resources A", "did you mean --retain-resource?"),
            ("ebb sweep --stack X", "write the value without a flag, right after `ebb sweep`"),
            ("ebb destroy X -n", "ebb destroy has no -n: `ebb destroy --help`"),
            ("ebb destroy X --prefix a", "did you mean --state-prefix?"),
            ("ebb list --regoin x", "did you mean --region?"),
            ("ebb unlock X --frobnicate", "`ebb unlock --help` lists its flags"),
        ] {
            assert!(said(line).unwrap().contains(way), "{line}: {:?}", said(line));
        }
        assert_eq!(said("ebb plan X --lock-wait soon"), None);
    }
}
