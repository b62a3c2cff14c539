//! `-h` fits one screen: the common flags of a command, and two examples. `--help` has every flag, and the same examples.

use clap::{Arg, Command};

/// What the short help of a command has.
struct Page {
    /// The words after `ebb`.
    command: &'static str,
    flags: &'static [&'static str],
    /// Without `ebb`.
    examples: [&'static str; 2],
}

const fn page(command: &'static str, flags: &'static [&'static str], examples: [&'static str; 2]) -> Page {
    Page { command, flags, examples }
}

const PAGES: &[Page] = &[
    page("", &[], ["destroy Preview-42", "sweep 'Demo-*' --older-than 3d --dry-run"]),
    page("list", &["account", "stack-region", "json", "verbose"], ["list 'Preview-*'", "list ana --account 210987654321"]),
    page(
        "plan",
        &["delete-data", "remove-protection", "skip-guarded", "retain-resource", "account", "verbose"],
        ["plan Preview-42", "plan Preview-42 --delete-data --verbose"],
    ),
    page(
        "destroy",
        &["yes", "if-exists", "delete-data", "remove-protection", "skip-guarded", "retain-resource", "account"],
        ["destroy Preview-42", "destroy Preview-42 --yes --if-exists"],
    ),
    page("watch", &["json", "verbose"], ["watch", "watch Preview-42"]),
    page("stop", &["json"], ["stop Preview-42", "stop previews"]),
    page(
        "keep",
        &["for", "until", "why", "who", "account"],
        ["keep Preview-42 --for 7d --why 'load test'", "keep 'Shop-pr-42-*' --for 36h"],
    ),
    page("release", &["account", "stack-region"], ["release Preview-42", "release 'Shop-pr-42-*' --account 210987654321"]),
    page(
        "save",
        &["undo", "account", "stack-region", "json"],
        ["save Preview-42 Orders Uploads", "save --undo Preview-42 Orders"],
    ),
    page("unlock", &["yes", "account", "stack-region"], ["unlock Preview-42", "unlock Preview-42 --stack-region eu-west-1"]),
    page(
        "sweep",
        &["dry-run", "yes", "older-than", "lifetime-tag", "tag", "exclude", "delete-data", "account"],
        ["sweep 'Demo-*' --older-than 3d --dry-run", "sweep --lifetime-tag ttl --exclude 'Shop*'"],
    ),
    page(
        "previews",
        &["number", "grace", "repository"],
        ["previews 'Shop-pr-{number}-*'", "previews delete 'Shop-pr-{number}-*'"],
    ),
    page(
        "previews delete",
        &["number", "dry-run", "yes", "grace", "delete-everything"],
        ["previews delete 'Shop-pr-{number}-*' --dry-run", "previews delete 'Shop-pr-{number}-*' --number 42"],
    ),
    page("schedule", &[], ["schedule add demos 'Demo-*' --older-than 3d --when 'rate(1 day)'", "schedule disable demos"]),
    page(
        "schedule add",
        &["when", "timezone", "replace", "older-than", "exclude", "notice-hours"],
        [
            "schedule add demos 'Demo-*' --older-than 3d --when 'rate(1 day)'",
            "schedule add due --lifetime-tag ttl --when 'cron(0 22 * * ? *)' --dry-run",
        ],
    ),
    page("schedule list", &["json"], ["schedule list", "schedule list --json"]),
    page("schedule show", &["json"], ["schedule show previews", "schedule show previews --json"]),
    page("schedule disable", &["json"], ["schedule disable previews", "schedule disable previews --region eu-west-1"]),
    page("schedule enable", &["json"], ["schedule enable previews", "schedule enable previews --region eu-west-1"]),
    page("schedule remove", &["json"], ["schedule remove previews", "schedule remove previews --region eu-west-1"]),
    page("leftovers", &["older-than", "account"], ["leftovers 'Preview-*' --older-than 14d", "leftovers delete Preview-42"]),
    page(
        "leftovers delete",
        &["older-than", "dry-run", "yes", "delete-data", "delete-retained", "account"],
        ["leftovers delete Preview-42 --dry-run", "leftovers delete Preview-42 --delete-retained --delete-data"],
    ),
    page(
        "leftovers dismiss",
        &["name", "yes", "older-than", "account"],
        ["leftovers dismiss Preview-42 --name Orders", "leftovers dismiss 'Preview-*' --kind log-group"],
    ),
    page(
        "restore",
        &["context", "account", "stack-region"],
        ["restore 'Shop-pr-42-*' -c pr=42", "restore Shop --account 210987654321"],
    ),
    page("history", &["since", "failed", "plans", "account", "verbose"], ["history --since 1d --failed", "history Preview-42"]),
    page("report", &["output", "account"], ["report Preview-42", "report previews --output last-night.html"]),
    page("doctor", &["teardown", "account", "json"], ["doctor --teardown", "doctor --account 210987654321"]),
    page(
        "completions",
        &[],
        ["completions bash > ~/.local/share/bash-completion/completions/ebb", "completions zsh > ~/.zfunc/_ebb"],
    ),
];

impl Page {
    fn for_command(command: &str) -> Option<&'static Page> {
        PAGES.iter().find(|page| page.command == command)
    }

    /// Returns the section of the help with the two examples.
    fn examples(&self) -> String {
        format!("Examples:\n  ebb {}\n  ebb {}", self.examples[0], self.examples[1])
    }
}

/// Appends the name of a subcommand to the words of its command.
fn below(path: &str, name: &str) -> String {
    format!("{path} {name}").trim_start().to_owned()
}

/// Adds the examples to the help of each command, before the text that it ends with.
pub(crate) fn with_examples(command: Command, path: &str) -> Command {
    let names: Vec<String> = command.get_subcommands().map(|sub| sub.get_name().to_owned()).collect();
    let end = Page::for_command(path).map(Page::examples).into_iter().chain(command.get_after_help().map(ToString::to_string));
    let end = Vec::from_iter(end).join("\n\n");
    let add = |command: Command, name: &String| command.mut_subcommand(name, |sub| with_examples(sub, &below(path, name)));
    names.iter().fold(command.after_help(end), add)
}

/// The command that `words` name, reduced to what its short help shows.
pub(crate) fn short(definition: &Command, words: &[String]) -> Option<Command> {
    let (mut command, mut path) = (definition.clone(), String::new());
    // This gives each command the global flags, and the words that lead to it.
    command.build();
    for word in words.iter().take_while(|word| *word != "-h") {
        if let Some(sub) = command.find_subcommand(word).cloned() {
            (path, command) = (below(&path, sub.get_name()), sub);
        }
    }
    let page = Page::for_command(&path)?;
    let shorten = |arg: Arg| {
        let is_shown = arg.is_positional() || arg.get_long().is_some_and(|long| page.flags.contains(&long));
        let help = arg.get_help().map(ToString::to_string).unwrap_or_default();
        let first_sentence = help.split(". ").next().unwrap_or_default().to_owned();
        arg.hide(!is_shown).help_heading(None).help(first_sentence)
    };
    // Ebb prints the whole `watch`, `unlock` and `report` commands when someone needs them.
    let rare =
        ["help", "completions", "watch", "unlock", "report"].into_iter().filter(|name| command.find_subcommand(name).is_some());
    let command =
        Vec::from_iter(rare).into_iter().fold(command, |command, name| command.mut_subcommand(name, |sub| sub.hide(true)));
    let more = format!("`{} --help` has the rest.", below("ebb", &path).trim_end());
    Some(command.mut_args(shorten).after_help(format!("{}\n{more}", page.examples())))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::commands::Args;

    fn paths(command: &Command, path: &str) -> Vec<String> {
        let deeper = command.get_subcommands().flat_map(|sub| paths(sub, &below(path, sub.get_name())));
        [path.to_owned()].into_iter().chain(deeper).collect()
    }

    fn short_help(path: &str) -> String {
        let words = Vec::from_iter(path.split(' ').map(str::to_owned));
        short(&Args::command(), &words).expect(path).term_width(80).render_help().to_string()
    }

    #[test]
    fn the_short_help_of_every_command_fits_24_lines_of_80_columns_and_has_its_flags() {
        let mut too_large = String::new();
        for path in paths(&Args::command(), "") {
            let help = short_help(&path);
            if help.lines().count() > 24 || help.lines().any(|line| line.chars().count() > 80) {
                too_large += &help;
            }
            let page = Page::for_command(&path).unwrap();
            assert!(page.flags.iter().all(|flag| help.contains(&format!(" --{flag} "))), "{help}");
            assert!(help.contains(&page.examples()), "an example is wrapped: {help}");
        }
        assert!(too_large.is_empty(), "{too_large}");
        insta::assert_snapshot!(short_help("destroy"));
    }

    #[test]
    fn the_doctor_takes_no_stack_so_its_account_is_that_of_a_state_bucket() {
        let help = short_help("doctor");
        assert!(help.contains("--account <ID>  The account whose state bucket to check\n"), "{help}");
    }

    #[test]
    fn every_example_is_a_command_line_of_its_command() {
        for Page { command, examples, .. } in PAGES {
            for example in examples {
                let words = shlex::split(&format!("ebb {}", example.split(" > ").next().unwrap())).unwrap();
                let parsed = Args::command().try_get_matches_from(words);
                assert!(example.starts_with(command) && parsed.is_ok(), "{example}: {parsed:?}");
            }
        }
    }
}
