//! What holds for the advice in every situation, and after every later event.

use std::collections::BTreeSet;

use ebb_tests::team::{DATA, STACKS, Ties, WEB};
use serde_json::Value;

use super::later::Later;
use super::screens::{Advice, Seen, Source, View, current_views};
use super::situation::{Mode, PREFIX, Situation};
use super::table::rows;
use crate::typed::Typed;

/// An advised teardown, whether a screen gives it as a command or as a request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Teardown {
    stacks: BTreeSet<String>,
    options: BTreeSet<String>,
}

impl Teardown {
    /// `None` for plans, and for commands that tear nothing down.
    fn from_advice(advice: &Advice) -> Option<Teardown> {
        /// These say which stack it is, and who has asked.
        const NO_OPTIONS: [&str; 8] =
            ["stack", "region", "bucket", "prefix", "confirm", "plan", "expectedLastModified", "context"];
        let requests: Vec<Value> = match advice {
            Advice::Command { line, .. } if line.starts_with("ebb destroy") => Typed::parse(line).unwrap().teardowns,
            Advice::Input(input) => vec![serde_json::from_str(input).unwrap()],
            _ => return None,
        };
        let first = requests.first().filter(|request| request["dryRun"] != true)?;
        let mut options = BTreeSet::new();
        for (name, value) in first.as_object().unwrap() {
            if let Some(names) = value.as_array() {
                options.extend(names.iter().map(|one| format!("{name}={}", without_hash(one.as_str().unwrap()))));
            } else if !value.is_null() && !NO_OPTIONS.contains(&name.as_str()) {
                options.insert(format!("{name}={value}"));
            }
        }
        let stacks = requests.iter().map(|request| request["stack"].as_str().unwrap().to_owned()).collect();
        Some(Teardown { stacks, options })
    }
}

/// A terminal leaves out the hash with which CDK ends a logical ID.
fn without_hash(id: &str) -> &str {
    let (name, end) = id.split_at(id.len().saturating_sub(8));
    if end.chars().all(|c| matches!(c, '0'..='9' | 'A'..='F')) { name } else { id }
}

fn teardowns(view: &View) -> BTreeSet<Teardown> {
    view.advice.iter().filter_map(Teardown::from_advice).collect()
}

fn steps(view: &View) -> BTreeSet<&Advice> {
    view.advice.iter().filter(|advice| matches!(advice, Advice::Step(_))).collect()
}

/// Whether one of the sets has all that the others have.
fn are_parts_of_one<T: Ord>(sets: &[BTreeSet<T>]) -> bool {
    sets.is_empty() || sets.iter().any(|whole| sets.iter().all(|part| part.is_subset(whole)))
}

/// A screen about a stack may leave out a teardown or a step that another one advises, but never alter it.
fn disagreements(views: &[View]) -> Vec<String> {
    let mut faults = Vec::new();
    for stack in STACKS {
        // The report of a plan is about another run than the teardown that has followed it.
        let own = Vec::from_iter(views.iter().filter(|view| view.subject == stack && view.source != Source::PlanReport));
        if !are_parts_of_one(&Vec::from_iter(own.iter().copied().map(teardowns))) {
            faults.push(format!("the screens advise different teardowns for {stack}"));
        }
        if !are_parts_of_one(&Vec::from_iter(own.iter().copied().map(steps))) {
            faults.push(format!("the screens give different steps for {stack}"));
        }
        let calls = own.iter().filter(|view| view.advice.contains(&Advice::Attention)).count();
        if calls != 0 && calls != [Source::History, Source::List, Source::Dashboard].len() {
            faults.push(format!("only some screens say that {stack} needs attention"));
        }
    }
    faults
}

fn teardowns_with(deployed: &[&str], views: &[View]) -> Vec<String> {
    let mut faults = Vec::new();
    for view in views {
        for teardown in teardowns(view) {
            if let Some(stack) = deployed.iter().find(|stack| teardown.stacks.contains(**stack)) {
                faults.push(format!("{:?} advises {teardown:?}, although {stack} was deployed since", view.source));
            }
        }
    }
    faults
}

fn teardowns_without(locked: &[&str], views: &[View]) -> Vec<String> {
    let mut faults = Vec::new();
    for view in views {
        for teardown in teardowns(view) {
            if let Some(stack) = locked.iter().find(|stack| !teardown.stacks.contains(**stack)) {
                faults.push(format!("{:?} advises {teardown:?}, which does not wait for {stack}", view.source));
            }
        }
    }
    faults
}

fn needs_attention(stack: &str, views: &[View]) -> bool {
    views.iter().any(|view| view.subject == stack && view.advice.contains(&Advice::Attention))
}

/// The faults of each case, with its table.
#[derive(Default)]
struct Findings {
    text: String,
    /// How many teardowns the checks have seen. A reader that finds none would let every check pass.
    teardowns: usize,
}

impl Findings {
    fn add(&mut self, case: &str, faults: &[String], views: &[View]) {
        self.teardowns += views.iter().flat_map(teardowns).count();
        if !faults.is_empty() {
            self.text += &format!("\n== {case}\n! {}\n{}", faults.join("\n! "), rows(views)).replace(PREFIX, "");
        }
    }

    fn assert_none(self) {
        assert!(self.text.is_empty(), "{}", self.text);
        assert_ne!(self.teardowns, 0);
    }
}

fn all_situations() -> Vec<Situation> {
    let mut all = [Ties::None, Ties::Import, Ties::Use, Ties::Cycle].map(Situation::with_ties).concat();
    all.extend(Situation::with_other_ends());
    all
}

/// The list and the history advise nothing after a plan, or after a refusal that came before the question.
fn situations_with_history() -> Vec<Situation> {
    let mut all = all_situations();
    all.retain(|situation| !matches!(situation.mode, Mode::Plan | Mode::Ask));
    all
}

#[tokio::test(start_paused = true)]
#[ignore = "make test-slow runs it"]
async fn all_screens_advise_the_same_and_no_teardown_leaves_out_a_locked_stack() {
    let mut findings = Findings::default();
    for situation in all_situations() {
        let views = Seen::play(&situation).await.views;
        let mut faults = disagreements(&views);
        if situation.mode != Mode::SweepByAge {
            faults.extend(teardowns_without(situation.locked, &views));
        }
        // The running deployment can create a stack again that the command has deleted.
        if !situation.locked.is_empty() && !matches!(situation.mode, Mode::Plan | Mode::SweepByAge) {
            let staying =
                views.iter().filter(|view| situation.locked.contains(&view.subject) && view.source != Source::PlanReport);
            faults.extend(staying.flat_map(|view| teardowns_without(&STACKS, std::slice::from_ref(view))));
        }
        for terminal in views.iter().filter(|view| view.source == Source::Terminal && !situation.locked.is_empty()) {
            if teardowns(terminal).len() > 1 {
                faults.push("while a lock is held, the terminal has more than one teardown".to_owned());
            }
        }
        findings.add(&situation.to_string(), &faults, &views);
    }
    findings.assert_none();
}

/// The deployment whose lock has refused a teardown is why the stacks are still there. But it ends what a sweep by age has wanted.
#[tokio::test(start_paused = true)]
#[ignore = "make test-slow runs it"]
async fn the_end_of_a_lock_ends_no_call_for_attention() {
    let mut findings = Findings::default();
    for situation in situations_with_history().iter().filter(|situation| !situation.locked.is_empty()) {
        for later in Later::ENDS_OF_LOCKS {
            let played = situation.play("").await;
            let preview = &played.session.preview;
            let before = current_views(&played.session).await;
            let waiting =
                Vec::from_iter(STACKS.into_iter().filter(|stack| preview.is_whole(stack) && needs_attention(stack, &before)));
            later.happen(preview, played.holders).await;

            let views = current_views(&played.session).await;
            let mut faults = disagreements(&views);
            if situation.mode != Mode::SweepByAge {
                let forgotten = waiting.iter().filter(|stack| !needs_attention(stack, &views));
                faults.extend(forgotten.map(|stack| format!("{stack} no longer needs attention")));
            } else if !matches!(later, Later::LocksAreReleased) {
                faults.extend(teardowns_with(situation.locked, &views));
            }
            findings.add(&format!("{situation}, then {later:?}"), &faults, &views);
        }
    }
    findings.assert_none();
}

#[tokio::test(start_paused = true)]
#[ignore = "make test-slow runs it"]
async fn no_advised_teardown_takes_a_stack_that_was_deployed_since() {
    let mut findings = Findings::default();
    for situation in situations_with_history() {
        for later in Later::pushes() {
            let Later::Push(pushed, _) = later else { continue };
            let played = situation.play("").await;
            later.happen(&played.session.preview, played.holders).await;
            let views = current_views(&played.session).await;
            let faults = [teardowns_with(pushed, &views), disagreements(&views)].concat();
            findings.add(&format!("{situation}, then {later:?}"), &faults, &views);
        }
    }
    findings.assert_none();
}

/// A stack that goes while a lock is held could have the key or the table that the running deployment is about to use.
#[tokio::test(start_paused = true)]
#[ignore = "make test-slow runs it"]
async fn beside_a_lock_all_stores_stay_until_the_advised_commands_delete_them() {
    for ties in [Ties::None, Ties::Import, Ties::Use, Ties::Cycle] {
        for situation in Situation::with_ties(ties) {
            if situation.locked.is_empty() || matches!(situation.mode, Mode::Plan | Mode::Ask) {
                continue;
            }
            let played = situation.play("").await;
            let session = &played.session;
            for stack in stacks_with_stores(ties).iter().chain(situation.locked) {
                assert!(session.preview.is_whole(stack), "{situation}: {stack}");
            }

            let views = current_views(session).await;
            Later::LocksAreReleased.happen(&session.preview, played.holders).await;
            for view in views.iter().filter(|view| view.source == Source::List) {
                for advice in &view.advice {
                    if let Advice::Command { line, .. } = advice
                        && line.starts_with("ebb destroy")
                        && session.preview.exists(view.subject)
                    {
                        let ran = session.run(&format!("{line} --yes")).await;
                        assert_eq!(ran.exit_code, 0, "{situation}: {line}\n{}", ran.text);
                    }
                }
            }
            for stack in STACKS {
                assert!(!session.preview.exists(stack), "{situation}: {stack}");
            }
        }
    }
}

fn stacks_with_stores(ties: Ties) -> &'static [&'static str] {
    match ties {
        Ties::None | Ties::Use => &[DATA, WEB],
        Ties::Import => &[DATA],
        Ties::Cycle => &[WEB],
    }
}
