//! Tells each problem once, with the stacks that have it. So it does with advice and with the purpose of a command:
//!
//! ```text
//! Not finished: 2 stacks
//!   Preview-7 (ana)
//!     Jobs: A policy denies the delete of preview-7-jobs.
//!   Preview-9 (li)
//!     Jobs: A policy denies the delete of preview-9-jobs.
//!   For each: Will be tried again tomorrow at 22:00 UTC.
//! To continue:
//!   ebb destroy Preview-7
//!   ebb destroy Preview-9
//! ```

use std::collections::{BTreeSet, HashMap};

use ebb_api::tone::Tone;
use ebb_model::text;
use ebb_model::text::count;
use serde::Serialize;

use super::title;
use crate::command::NextCommand;

/// In a larger group, only the first way out has a command for every stack.
const MAX_SPELLED_OUT: usize = 3;

/// How much room a screen has for stacks that differ in nothing but their names.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Length {
    Terminal,
    Mail,
    Whole,
}

impl Length {
    /// Returns how many stacks a screen of this length names for one problem.
    pub(super) fn names(self) -> usize {
        match self {
            Length::Terminal => 5,
            Length::Mail => 20,
            Length::Whole => usize::MAX,
        }
    }
}

/// A problem with all that have it, ready to be laid out.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ProblemGroup {
    pub title: String,
    #[serde(skip)]
    pub tone: Option<Tone>,
    pub entries: Vec<Entry>,
    pub ways: Vec<Way>,
}

/// A line that consists of `stacks`, which stand out, and `text`. Its `details` are indented below it.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Entry {
    pub stacks: String,
    pub text: String,
    pub details: Vec<String>,
}

/// A way out, with a command for each stack.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Way {
    pub effect: String,
    pub commands: Vec<String>,
}

impl ProblemGroup {
    /// Returns a group with these entries and no ways out.
    pub(crate) fn list(title: &str, tone: Tone, entries: Vec<Entry>) -> ProblemGroup {
        ProblemGroup { title: title.to_owned(), tone: Some(tone), entries, ways: Vec::new() }
    }
}

impl Entry {
    /// Returns an entry that has only a text, without stacks and details.
    pub(crate) fn plain(text: String) -> Entry {
        Entry { stacks: String::new(), text, details: Vec::new() }
    }
}

/// What is the matter with one stack or sweep.
#[derive(Clone, Default)]
pub struct Problem {
    /// A few words, the same for every stack with such a problem.
    pub title: String,
    pub tone: Option<Tone>,
    /// The name that its commands have.
    pub name: String,
    /// Its region and account, as [`Places::suffix`] writes them.
    pub place: String,
    pub owner: Option<String>,
    /// Lines of whole sentences.
    pub details: Vec<String>,
    pub commands: Vec<NextCommand>,
    /// How many more stacks have this problem, whose names are not known.
    pub more_alike: usize,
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
pub struct Places {
    has_regions: bool,
    has_accounts: bool,
}

impl Places {
    /// Takes the region and the account of each stack. An empty one is not known.
    pub fn among<'a>(stacks: impl IntoIterator<Item = [&'a str; 2]>) -> Places {
        let all = Vec::from_iter(stacks);
        let differ = |part: usize| {
            let mut known = all.iter().map(|stack| stack[part]).filter(|name| !name.is_empty());
            known.next().is_some_and(|first| known.any(|other| other != first))
        };
        Places { has_regions: differ(0), has_accounts: differ(1) }
    }

    /// The words that follow the name of a stack: ` in eu-west-1 of account 210987654321`, or none.
    pub fn suffix(self, region: &str, account: &str) -> String {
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

/// Joins the problems that have the same title, the same ways out and the same shared sentences, so that each is told once.
pub fn group(problems: &[Problem], length: Length) -> Vec<ProblemGroup> {
    let mut having: HashMap<[&str; 2], Vec<usize>> = HashMap::new();
    for (n, problem) in problems.iter().enumerate() {
        problem.sentences().for_each(|sentence| having.entry([problem.title.as_str(), sentence]).or_default().push(n));
    }
    let effects = |problem: &Problem| Vec::from_iter(problem.commands.iter().map(|next| next.effect.clone()));
    let mut groups: Vec<Group<'_>> = Vec::new();
    for (n, problem) in problems.iter().enumerate() {
        let is_shared = |sentence: &&str| {
            having[&[problem.title.as_str(), *sentence]].iter().any(|other| *other != n) || problem.more_alike > 0
        };
        let shared = Vec::from_iter(problem.sentences().filter(is_shared));
        let is_alike = |group: &&mut Group<'_>| {
            group.shared == shared && group.problems[0].title == problem.title && effects(group.problems[0]) == effects(problem)
        };
        match groups.iter_mut().find(is_alike) {
            Some(group) => group.problems.push(problem),
            None => groups.push(Group { problems: vec![problem], shared }),
        }
    }
    groups.iter().map(|group| group.told(length)).collect()
}

impl Group<'_> {
    /// The details of a stack, with only the sentences that are shared, or only the others.
    fn lines(&self, problem: &Problem, shared: bool) -> Vec<String> {
        let is_meant = |sentence: &&str| (self.size() > 1 && self.shared.contains(sentence)) == shared;
        let lines = problem.details.iter().map(|line| Vec::from_iter(sentences(line).filter(is_meant)).join(" "));
        lines.filter(|line| !line.is_empty()).collect()
    }

    fn size(&self) -> usize {
        self.problems.iter().map(|problem| 1 + problem.more_alike).sum()
    }

    /// Lays the group out: each stack with its own sentences, then the shared ones once, and the ways out.
    fn told(&self, length: Length) -> ProblemGroup {
        let (first, unnamed) = (self.problems[0], self.size() - self.problems.len());
        let (mut entries, mut only_named) = (Vec::new(), Vec::new());
        for problem in &self.problems {
            let details = self.lines(problem, false);
            let text = problem.owner.as_ref().map_or_else(String::new, |owner| format!(" ({})", text::display(owner)));
            match details.is_empty() {
                true => only_named.push(problem.label()),
                false => entries.push(Entry { stacks: problem.label(), text, details }),
            }
        }
        // Below the lines of one stack, the shared ones would read as its own.
        let lead = if entries.is_empty() { "" } else { "For each: " };
        let more = only_named.len().saturating_sub(length.names()) + unnamed;
        only_named.truncate(length.names());
        if !only_named.is_empty() {
            let lister = if length == Length::Terminal && unnamed == 0 { "--verbose" } else { "the report" };
            let text = if more > 0 { format!(" and {more} more, which {lister} lists") } else { String::new() };
            entries.push(Entry { stacks: only_named.join(", "), ..Entry::plain(text) });
        }
        entries.extend(self.lines(first, true).iter().map(|line| Entry::plain(format!("{lead}{line}"))));
        // A stack can have several leftovers with one problem.
        let stacks = self.problems.iter().map(|problem| problem.label()).collect::<BTreeSet<_>>().len() + unnamed;
        let how_many = if stacks > 1 { format!(": {}", count(stacks, "stack")) } else { String::new() };
        let ways = (0..first.commands.len()).map(|n| self.way(n, length)).collect();
        ProblemGroup { title: title(&first.title) + &how_many, tone: first.tone, entries, ways }
    }

    /// Returns the group's way out with the number `n`, with each distinct command of its stacks. In a large group, one command
    /// stands for all that differ only in the name.
    fn way(&self, n: usize, length: Length) -> Way {
        let first = self.problems[0];
        let NextCommand { effect, command } = first.commands[n].clone();
        let most = if n > 0 && length != Length::Whole { MAX_SPELLED_OUT } else { length.names() };
        let without_name = |problem: &Problem| problem.commands[n].command.replacen(&format!(" {}", problem.name), "", 1);
        if self.size() > most && self.problems.iter().all(|problem| without_name(problem) == without_name(first)) {
            return Way { effect: format!("{effect} (the same for each of these stacks)"), commands: vec![command] };
        }
        // One command can name several of the stacks.
        let mut commands = Vec::new();
        for problem in &self.problems {
            if !commands.contains(&problem.commands[n].command) {
                commands.push(problem.commands[n].command.clone());
            }
        }
        Way { effect, commands }
    }
}
