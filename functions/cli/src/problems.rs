//! Prints each problem once, with the stacks that have it. So it does with advice and with the purpose of a command:
//!
//! ```text
//! Deleted in part: 2 stacks
//!   Preview-7 (ana)
//!     Jobs: A policy denies the delete of preview-7-jobs.
//!   Preview-9 (li)
//!     Jobs: A policy denies the delete of preview-9-jobs.
//!   For each: Will be tried again tomorrow at 22:00 UTC.
//! To continue:
//!   ebb destroy Preview-7
//!   ebb destroy Preview-9
//! ```

use std::collections::HashMap;

use ebb_core::base::page::{count, sentence};
use ebb_core::base::text;

use crate::advice::NextCommand;
use crate::screen::{Screen, Tone};

/// In a larger group, only the first way out has a command for every stack.
const MAX_SPELLED_OUT: usize = 3;

/// What is the matter with one stack or sweep.
#[derive(Clone)]
pub(crate) struct Problem {
    /// A few words, the same for every stack with such a problem.
    pub(crate) title: String,
    pub(crate) tone: Tone,
    /// The name that its commands have.
    pub(crate) name: String,
    /// Its region and account, as [`Places::of`] writes them.
    pub(crate) place: String,
    pub(crate) owner: Option<String>,
    /// Lines of whole sentences.
    pub(crate) details: Vec<String>,
    pub(crate) commands: Vec<NextCommand>,
}

impl Problem {
    fn sentences(&self) -> impl Iterator<Item = &str> {
        self.details.iter().flat_map(|line| sentences(line))
    }

    fn label(&self) -> String {
        text::display(&format!("{}{}", self.name, self.place))
    }
}

fn sentences(line: &str) -> impl Iterator<Item = &str> {
    line.split_inclusive(". ").map(str::trim_end)
}

/// Whether the stacks on a screen differ in their regions and in their accounts. Only then does a name need them.
#[derive(Clone, Copy)]
pub(crate) struct Places {
    has_regions: bool,
    has_accounts: bool,
}

impl Places {
    /// Takes the region and the account of each stack. An empty one is not known.
    pub(crate) fn among<'a>(stacks: impl IntoIterator<Item = [&'a str; 2]>) -> Places {
        let all = Vec::from_iter(stacks);
        let differ = |part: usize| {
            let mut known = all.iter().map(|stack| stack[part]).filter(|name| !name.is_empty());
            known.next().is_some_and(|first| known.any(|other| other != first))
        };
        Places { has_regions: differ(0), has_accounts: differ(1) }
    }

    /// The words that follow the name of a stack: ` in eu-west-1 of account 210987654321`, or none.
    pub(crate) fn of(self, region: &str, account: &str) -> String {
        let parts = [(self.has_regions, " in ", region), (self.has_accounts, " of account ", account)];
        parts
            .iter()
            .filter(|(differs, _, name)| *differs && !name.is_empty())
            .flat_map(|(_, before, name)| [*before, *name])
            .collect()
    }
}

/// Stacks with the same title and the same ways out, and the sentences that they all have.
struct Group<'a> {
    problems: Vec<&'a Problem>,
    shared: Vec<&'a str>,
}

/// Begins each group with an empty line.
pub(crate) fn print(problems: &[Problem], screen: &Screen) {
    for group in groups(problems) {
        group.print_causes(screen);
        group.print_commands(screen);
    }
}

fn groups(problems: &[Problem]) -> Vec<Group<'_>> {
    let mut having: HashMap<[&str; 2], Vec<usize>> = HashMap::new();
    for (n, problem) in problems.iter().enumerate() {
        problem.sentences().for_each(|sentence| having.entry([problem.title.as_str(), sentence]).or_default().push(n));
    }
    let effects = |problem: &Problem| Vec::from_iter(problem.commands.iter().map(|next| next.effect.clone()));
    let mut groups: Vec<Group<'_>> = Vec::new();
    for (n, problem) in problems.iter().enumerate() {
        let is_shared = |sentence: &&str| having[&[problem.title.as_str(), *sentence]].iter().any(|other| *other != n);
        let shared = Vec::from_iter(problem.sentences().filter(is_shared));
        let is_alike = |group: &&mut Group<'_>| {
            group.shared == shared && group.problems[0].title == problem.title && effects(group.problems[0]) == effects(problem)
        };
        match groups.iter_mut().find(is_alike) {
            Some(group) => group.problems.push(problem),
            None => groups.push(Group { problems: vec![problem], shared }),
        }
    }
    groups
}

impl Group<'_> {
    /// The details of a stack, with only the sentences that are shared, or only the others.
    fn lines(&self, problem: &Problem, shared: bool) -> Vec<String> {
        let is_meant = |sentence: &&str| (self.problems.len() > 1 && self.shared.contains(sentence)) == shared;
        let lines = problem.details.iter().map(|line| Vec::from_iter(sentences(line).filter(is_meant)).join(" "));
        lines.filter(|line| !line.is_empty()).collect()
    }

    fn print_causes(&self, screen: &Screen) {
        let first = self.problems[0];
        let how_many = if self.problems.len() > 1 { format!(": {}", count(self.problems.len(), "stack")) } else { String::new() };
        screen.heading(first.tone, format!("{}{how_many}", sentence(&first.title).trim_end_matches('.')));
        let mut only_named = Vec::new();
        for problem in &self.problems {
            let own = self.lines(problem, false);
            if own.is_empty() {
                only_named.push(problem.label());
                continue;
            }
            let owner = problem.owner.as_ref().map_or_else(String::new, |owner| format!(" ({})", text::display(owner)));
            screen.line(format!("  {}{}", screen.paint(Tone::Strong, problem.label()), screen.paint(Tone::Soft, owner)));
            own.iter().for_each(|line| screen.text("    ", line));
        }
        if !only_named.is_empty() {
            screen.text("  ", screen.paint(Tone::Strong, only_named.join(", ")));
        }
        // Below the lines of one stack, the shared ones would read as its own.
        let mut lead = if only_named.len() < self.problems.len() { "  For each: " } else { "  " }.to_owned();
        for line in self.lines(first, true) {
            screen.text(&lead, line);
            lead = " ".repeat(lead.len());
        }
    }

    fn print_commands(&self, screen: &Screen) {
        let first = self.problems[0];
        for (n, NextCommand { effect, command }) in first.commands.iter().enumerate() {
            let without_name = |problem: &Problem| problem.commands[n].command.replacen(&format!(" {}", problem.name), "", 1);
            let may_be_short = n > 0 && self.problems.len() > MAX_SPELLED_OUT && !screen.is_verbose;
            if may_be_short && self.problems.iter().all(|problem| without_name(problem) == without_name(first)) {
                screen.command(&format!("{effect} (the same for each of these stacks)"), command);
            } else {
                screen.commands(effect, self.problems.iter().map(|problem| problem.commands[n].command.as_str()));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problem(name: &str, detail: &str, flags: &[&str]) -> Problem {
        let next = |(n, flag)| NextCommand { effect: format!("Way {n}"), command: format!("ebb destroy {name} {flag}") };
        let (details, commands) = (vec![detail.to_owned()], flags.iter().enumerate().map(next).collect());
        Problem {
            title: "refused".into(),
            tone: Tone::Bad,
            name: name.into(),
            place: String::new(),
            owner: None,
            details,
            commands,
        }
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
        assert_eq!(Places::among([["r", "1"], ["r", ""], ["", "1"]]).of("r", "1"), "");
        assert_eq!(Places::among([["r", "1"], ["s", "2"]]).of("r", "1"), " in r of account 1");
    }
}
