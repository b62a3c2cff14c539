//! Lays out the parts that the results of teardowns and sweeps have in common.

use ebb_api::outcome::Outcome;
use ebb_api::tone;
use ebb_model::RunResult;
use ebb_render::view::{Length, ProblemGroup, ResultView, group};
pub(crate) use ebb_render::view::{Places, Problem};

use crate::advice::NextCommand;
use crate::screen::{Screen, Tone};

/// Says how long the texts of problems may be: whole with `--verbose`, or else cut for a terminal.
pub(crate) fn length(screen: &Screen) -> Length {
    if screen.is_verbose { Length::Whole } else { Length::Terminal }
}

/// Prints how the run of `name` has ended. The manual explains a failure under its `code`, so that follows on a line of its own.
/// A refusal with a list of its causes needs no explanation.
pub(crate) fn headline(name: &str, view: &ResultView, code: &str, screen: &Screen) {
    let headline = screen.paint(view.outcome.tone().into(), format!("{name}: {}.", view.title()));
    screen.text("", format!("{headline} {}", view.message));
    let needs_code = match view.outcome {
        Outcome::Refused => screen.is_verbose || view.problems.is_empty(),
        outcome => outcome == Outcome::Failed,
    };
    if needs_code && !view.is_plan && code != RunResult::Refused.name() {
        screen.line(screen.paint(Tone::Soft, format!("Result code: {code}")));
    }
}

/// Prints each problem once, with the stacks that have it.
pub(crate) fn print(problems: &[Problem], screen: &Screen) {
    print_groups(&group(problems, length(screen)), screen);
}

/// Prints the groups with their entries and commands, each after an empty line.
pub(crate) fn print_groups(groups: &[ProblemGroup], screen: &Screen) {
    for group in groups {
        // A group without a title continues the one before it.
        if group.title.is_empty() {
            screen.line("");
        } else {
            screen.heading(group.tone.map_or(Tone::Strong, Tone::from), &group.title);
        }
        print_body(group, screen);
    }
}

/// Prints the groups like `print_groups`, but without an empty line at the top of the screen or after another one.
pub(crate) fn print_from_top(groups: &[ProblemGroup], screen: &Screen) {
    for group in groups {
        screen.gap();
        screen.text("", screen.paint(group.tone.map_or(Tone::Strong, Tone::from), &group.title));
        print_body(group, screen);
    }
}

/// The commands of the groups, for JSON.
pub(crate) fn commands_of(groups: &[ProblemGroup]) -> Vec<NextCommand> {
    let mut all = Vec::new();
    for way in groups.iter().flat_map(|group| &group.ways) {
        all.extend(way.commands.iter().map(|command| NextCommand { effect: way.effect.clone(), command: command.clone() }));
    }
    all
}

/// Prints the entries and the commands of a group, without its title.
fn print_body(group: &ProblemGroup, screen: &Screen) {
    for entry in &group.entries {
        let stacks = screen.paint(Tone::Strong, &entry.stacks);
        // A padded name is a column, and its text wraps beside it.
        if entry.stacks.ends_with(' ') {
            screen.text(&format!("  {stacks}"), &entry.text);
        } else {
            screen.text("  ", stacks + &entry.text);
        }
        for line in &entry.details {
            screen.text("    ", line);
        }
    }
    for way in &group.ways {
        screen.commands(&way.effect, way.commands.iter().map(String::as_str));
    }
}

impl From<tone::Tone> for Tone {
    fn from(tone: tone::Tone) -> Tone {
        match tone {
            tone::Tone::Good => Tone::Good,
            tone::Tone::Note => Tone::Note,
            tone::Tone::Bad => Tone::Bad,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::advice::NextCommand;

    fn problem(name: &str, detail: &str, flags: &[&str]) -> Problem {
        let next = |(n, flag)| NextCommand { effect: format!("Way {n}"), command: format!("ebb destroy {name} {flag}") };
        let (details, commands) = (vec![detail.to_owned()], flags.iter().enumerate().map(next).collect());
        Problem { title: "refused".into(), name: name.into(), details, commands, ..Problem::default() }
    }

    fn printed(problems: &[Problem]) -> String {
        Screen::record(80, |screen| print(problems, screen))
    }

    #[test]
    fn what_stacks_share_is_printed_once_and_what_is_their_own_stays_with_them() {
        let all = [
            problem("A", "Bucket a is full. Empty it.", &["-x"]),
            problem("B", "Too many.", &[]),
            problem("C", "Bucket c is full. Empty it.", &["-x"]),
            problem("D", "Too many.", &[]),
        ];
        let expected = "\nRefused: 2 stacks\n  A\n    Bucket a is full.\n  C\n    Bucket c is full.\n  For each: Empty it.\n\
                        Way 0:\n  ebb destroy A -x\n  ebb destroy C -x\n\nRefused: 2 stacks\n  B, D\n  Too many.\n";
        assert_eq!(printed(&all), expected);
    }

    #[test]
    fn one_command_stands_for_many_only_if_they_differ_in_nothing_but_the_name() {
        let all = ["A", "B", "C", "D"].map(|name| problem(name, "Full.", &["-x", "-y", &format!("--retain-resource Of{name}")]));
        let said = printed(&all);
        assert!(said.contains("Way 1 (the same for each of these stacks):\n  ebb destroy A -y\nWay 2:\n"), "{said}");
        assert_eq!([" -x\n", " -y\n", " --retain-resource "].map(|flag| said.matches(flag).count()), [4, 1, 4]);
    }

    #[test]
    fn a_name_gets_only_the_parts_of_its_place_that_tell_stacks_apart() {
        assert_eq!(Places::among([["r", "1"], ["r", ""], ["", "1"]]).suffix("r", "1"), "");
        assert_eq!(Places::among([["r", "1"], ["s", "2"]]).suffix("r", "1"), " in r of account 1");
    }
}
