//! `docs/reference/flags.md`, made from the help of the commands. `make schemas` writes it.

use std::fs;
use std::path::Path;

use clap::{Arg, Command, CommandFactory};

use super::Args;

const FILE: &str = "docs/reference/flags.md";
/// The heading of the flags for which the help has none.
const OTHERS: &str = "Other flags";

#[test]
fn the_page_of_flags_is_up_to_date() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(FILE);
    if std::env::var_os("EBB_WRITE_SCHEMAS").is_some() {
        fs::write(&path, page()).unwrap();
    }
    assert!(fs::read_to_string(path).is_ok_and(|text| text == page()), "{FILE} is out of date: run `make schemas`");
}

/// A flag with one meaning, and the commands that have it.
struct Flag {
    heading: String,
    written: String,
    meaning: String,
    commands: Vec<String>,
}

#[derive(Default)]
struct Reference {
    commands: String,
    flags: Vec<Flag>,
}

impl Reference {
    fn add(&mut self, command: &Command, name: &str) {
        for arg in command.get_arguments().filter(|arg| !arg.is_positional() && !arg.is_hide_set()) {
            let (written, meaning) = (written(arg), meaning(arg));
            let takers = match arg.get_long() {
                // The other commands take the flag, but refuse a caller from another account.
                Some("app-account") => "plan, destroy, keep, save, leftovers delete, doctor",
                _ if arg.is_global_set() => "all commands",
                _ => name,
            }
            .to_owned();
            match self.flags.iter_mut().find(|flag| flag.written == written && flag.meaning == meaning) {
                Some(flag) => flag.commands.push(takers),
                None => {
                    let heading = arg.get_help_heading().unwrap_or(OTHERS).to_owned();
                    self.flags.push(Flag { heading, written, meaning, commands: vec![takers] });
                }
            }
        }
        for child in command.get_subcommands().filter(|child| !child.is_hide_set()) {
            let name = format!("{name} {}", child.get_name()).trim().to_owned();
            if !child.is_subcommand_required_set() {
                let words: String = child.get_positionals().map(|arg| format!(" {}", positional(arg))).collect();
                let aliases: String = child.get_visible_aliases().map(|alias| format!(". `ebb {alias}` is the same")).collect();
                let about = cell(&child.get_about().unwrap().to_string());
                self.commands += &format!("| `ebb {name}{words}` | {about}{aliases} |\n");
            }
            self.add(child, &name);
        }
    }
}

fn page() -> String {
    let mut found = Reference::default();
    found.add(&Args::command(), "");
    let mut page = format!(
        "# Commands and flags

<!-- `make schemas` writes this page. Do not edit it. -->

`ebb COMMAND -h` shows the common flags of a command and two examples, and `ebb COMMAND --help` shows all of its flags. [cli.md](cli.md) explains how to write values, and what the commands print.

| command | what it does |
| --- | --- |
{}",
        found.commands
    );
    let mut headings: Vec<&str> = Vec::new();
    for flag in &found.flags {
        if !headings.contains(&flag.heading.as_str()) {
            headings.push(&flag.heading);
        }
    }
    headings.sort_by_key(|heading| *heading == OTHERS);
    for heading in headings {
        page += &format!("\n## {heading}\n\n| flag | commands | what it does |\n| --- | --- | --- |\n");
        for flag in found.flags.iter().filter(|flag| flag.heading == heading) {
            page += &format!("| `{}` | {} | {} |\n", flag.written, flag.commands.join(", "), cell(&flag.meaning));
        }
    }
    page
}

fn value(arg: &Arg) -> String {
    arg.get_value_names().and_then(<[_]>::first).map_or_else(|| arg.get_id().as_str().to_uppercase(), ToString::to_string)
}

fn positional(arg: &Arg) -> String {
    let many = if matches!(arg.get_action(), clap::ArgAction::Append) { "…" } else { "" };
    if arg.is_required_set() { format!("{}{many}", value(arg)) } else { format!("[{}{many}]", value(arg)) }
}

fn written(arg: &Arg) -> String {
    let long = arg.get_long().unwrap();
    match (arg.get_action().takes_values(), arg.is_require_equals_set()) {
        (false, _) => format!("--{long}"),
        (true, false) => format!("--{long} {}", value(arg)),
        (true, true) => format!("--{long}[={}]", value(arg)),
    }
}

fn meaning(arg: &Arg) -> String {
    let help = arg.get_help().map(ToString::to_string).unwrap_or_default();
    let default = if arg.get_action().takes_values() { arg.get_default_values().first() } else { None };
    let default = default.map(|value| format!(" [default: {}]", value.display())).unwrap_or_default();
    let variable = arg.get_env().map(|name| format!(" [variable: {}]", name.display())).unwrap_or_default();
    format!("{help}{default}{variable}")
}

/// The help is plain text, in which these characters mean themselves.
fn cell(text: &str) -> String {
    text.replace('|', "\\|").replace('*', "\\*").replace('<', "\\<").replace('\n', " ")
}
