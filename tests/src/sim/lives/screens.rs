//! The commands that Ebb offers a person, and what happens when the person pastes one. The real parser of `ebb` reads it.

use ebb_api::history::{History, HistoryFilter, HistoryRun};
use ebb_api::leftovers::filter::LeftoverFilter;
use ebb_api::list::{ListedStack, Stacks};
use ebb_api::query::{Dates, Leftovers, Place, Question};
use ebb_cli::typed::{Typed, commands_in_list};
use ebb_engine::RunOutput;
use ebb_engine::restore::ways_back::WaysBack;
use ebb_engine::stored::list::Entry;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::Request;
use ebb_render::command::{Ebb, InTerminal, NextCommand, Verb};
use ebb_render::leftovers::commands_for_stuck;
use ebb_render::restore::ways_back::ways_back_in_words;
use ebb_render::view::ResultView;
use serde_json::{Value, json};

use super::story::{Story, key_of};
use crate::sim::console;
use crate::sim::executions::{ACCOUNT, Kind};
use crate::sim::functions::ask_lock_keeper;
use crate::sim::neighbours::HOME;

/// What a command has shown.
#[derive(Clone, Debug, Default)]
pub(super) struct Shown {
    pub(super) commands: Vec<NextCommand>,
    /// Of its last teardown or plan.
    pub(super) output: RunOutput,
}

fn terminal() -> Ebb {
    Ebb { name: "ebb".to_owned(), home: ACCOUNT.to_owned(), in_terminal: Some(InTerminal::default()), ..Ebb::default() }
}

fn place_of(stack: &str) -> Place {
    Place { prefix: Some(key_of(stack).prefix), ..Place::default() }
}

/// Saves the data that a restore script saves before it needs cdkd.
fn saving_of_script(ways: &WaysBack, entries: &[&Entry], ebb: &Ebb, request: &Value) -> Option<NextCommand> {
    let way = ways.with_data.as_ref()?;
    let mut names = way.retain.clone();
    for entry in entries.iter().filter(|entry| entry.is_data_for_choices() && entry.needs_mark() && !entry.is_saved()) {
        if way.import.get(entry.origin().1) == Some(&entry.physical_id) {
            names.push(entry.name_in_run());
        }
    }
    if names.is_empty() {
        return None;
    }
    ebb.advise("The script saves the data", Verb::Save.alone().names(&names), &Request::from_json(request))
}

/// The stacks that a command names, each as `prefix/Name`.
pub(super) fn stacks_of(typed: &Typed) -> Vec<String> {
    let prefix = typed.values("state_prefix").pop().unwrap_or_else(|| "cdkd".to_owned());
    ["stack", "stacks", "patterns"]
        .iter()
        .flat_map(|argument| typed.values(argument))
        .map(|name| format!("{prefix}/{name}"))
        .collect()
}

impl Story {
    pub(super) fn parse(&self, line: &str) -> Typed {
        Typed::parse(line).unwrap_or_else(|error| panic!("{self}\n`ebb` refuses `{line}`: {error}"))
    }

    /// Runs a command, and answers its question with yes.
    pub(super) fn paste(&mut self, line: &str) -> Shown {
        self.tell(format!("someone runs {line}"));
        let typed = self.parse(line);
        let stack = stacks_of(&typed).remove(0);
        let (key, place) = (key_of(&stack), place_of(&stack));
        let mut shown = Shown::default();
        match typed.verb.as_str() {
            "plan" | "destroy" | "leftovers delete" => {
                for request in typed.teardowns {
                    shown.output = serde_json::from_value(self.execute(Kind::Teardown, request.clone())).unwrap_or_default();
                    shown.commands = ResultView::in_brief(&shown.output, &Request::from_json(&request), "", &terminal()).commands;
                }
            }
            "list" => shown.commands = self.offers_of_list(&stack),
            "leftovers" | "restore" => shown.commands = self.offers_of_leftovers(&stack),
            "save" => _ = self.retain(&stack, &Vec::from_iter(typed.values("resources").iter().map(String::as_str))),
            "release" => self.change(json!({"action": "release", "place": place, "stack": key.stack_ref()})),
            "unlock" => self.change(json!({"action": "force-unlock", "prefix": key.prefix, "stack": key.stack, "region": HOME})),
            "leftovers dismiss" => {
                let named = self.leftovers(&stack, typed.values("name")).leftovers;
                let entries: Vec<String> = named.iter().map(|left| left.entry.key()).collect();
                self.change(json!({"action": "dismiss", "place": place, "stack": key.stack_ref(), "entries": entries}));
            }
            "report" => self.check(self.report(&json!({"runId": typed.values("run").pop()})).is_object(), "the run has a report"),
            other => panic!("{self}\nthe simulation cannot run `ebb {other}`"),
        }
        shown
    }

    fn change(&self, request: Value) {
        let answer = self.runtime.block_on(ask_lock_keeper(&self.sim, request));
        self.check(answer.is_ok(), &format!("the command succeeds, but got {answer:?}"));
    }

    pub fn in_list(&self, stack: &str) -> Option<ListedStack> {
        let question = Question::Stacks { place: place_of(stack), dates_for: None };
        let all: Stacks = self.runtime.block_on(console::ask(&self.sim, &question));
        all.stacks.into_iter().find(|row| row.stack == key_of(stack).stack)
    }

    pub(super) fn offers_of_list(&self, stack: &str) -> Vec<NextCommand> {
        self.in_list(stack).map(|row| commands_in_list(&row, &place_of(stack), &terminal())).unwrap_or_default()
    }

    pub fn leftovers(&self, stack: &str, names: Vec<String>) -> Leftovers {
        let (place, filter) = (place_of(stack), LeftoverFilter { names, ..LeftoverFilter::default() });
        let question = Question::Leftovers {
            place,
            stack: Some(key_of(stack).stack),
            region: None,
            filter,
            dates: Dates::Earliest,
            is_for_restore: false,
        };
        self.runtime.block_on(console::ask(&self.sim, &question))
    }

    /// Without the commands of cdkd.
    fn offers_of_leftovers(&self, stack: &str) -> Vec<NextCommand> {
        let (key, answer) = (key_of(stack), self.leftovers(stack, Vec::new()));
        let request = json!({"stack": key.stack, "region": HOME, "prefix": key.prefix});
        let mut commands = Vec::new();
        let ebb = Ebb { in_terminal: None, ..terminal() };
        let entries: Vec<&Entry> = answer.leftovers.iter().map(|left| &left.entry).collect();
        for ways in &answer.ways_back {
            for way in ways_back_in_words(ways, &ebb, &Request::from_json(&request)).into_iter().flat_map(|group| group.ways) {
                for command in way.commands.iter().flat_map(|command| command.split(" && ")) {
                    if command.starts_with("ebb restore") {
                        commands.extend(saving_of_script(ways, &entries, &ebb, &request));
                    } else if command.starts_with("ebb ") {
                        commands.push(NextCommand { effect: way.effect.clone(), command: command.to_owned() });
                    }
                }
            }
        }
        for call in StuckLeftover::all_in_list(&key.stack_ref(), entries) {
            commands.extend(commands_for_stuck(&call, &terminal(), &Request::from_json(&request)));
        }
        commands
    }

    /// `ebb history --failed`.
    pub fn failed_runs(&self) -> Vec<HistoryRun> {
        let filter = HistoryFilter { failed: true, ..HistoryFilter::default() };
        let page: History =
            self.runtime.block_on(console::ask(&self.sim, &Question::History { filter: filter.clone(), after: None }));
        page.runs.into_iter().filter(|run| filter.shows(run)).collect()
    }

    pub fn last_mail(&self, kind: Kind) -> String {
        let arn = self.sim.executions.all().iter().rfind(|one| one.kind == kind).expect("it has run").arn.clone();
        console::mail(&self.sim, &arn)
    }

    /// The commands in the mail about the last execution of this kind. A label is the last sentence above its command.
    pub(super) fn offers_of_mail(&mut self, kind: Kind) -> Vec<NextCommand> {
        let mail = self.last_mail(kind);
        self.tell(format!("a mail arrives:\n{mail}"));
        let (mut commands, mut above) = (Vec::new(), String::new());
        for line in mail.lines().map(str::trim) {
            if line.starts_with("ebb ") {
                let effect = above.rsplit(". ").next().unwrap_or_default().trim().trim_end_matches(':').to_owned();
                commands.push(NextCommand { effect, command: line.to_owned() });
            } else if line.is_empty() || above.ends_with(':') {
                line.clone_into(&mut above);
            } else {
                above = format!("{above} {line}");
            }
        }
        commands
    }
}
