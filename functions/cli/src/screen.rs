//! Everything that the command prints or asks. A terminal gets colours, wrapped text and live progress; a pipe gets plain lines. With
//! `--json`, standard output has only JSON, and the lines for people are written to standard error.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, HashSet};
use std::io::{IsTerminal, Write};
use std::time::Duration;

use console::{Style, Term, measure_text_width};
use ebb_model::text::sentence;
use ebb_model::time::words::duration;
use ebb_model::{Instant, RunResult};
use ebb_render::command::NextCommand;
use ebb_render::view::ProblemGroup;
use indicatif::{ProgressBar, ProgressStyle};
use serde::Serialize;
use serde_json::json;

use crate::clock;
use crate::error::{Error, ExitCode, Result};

/// Where a line continues that has no room beside its lead.
const SHORT_INDENT: usize = 6;

/// A pipe gets a line at least once a minute, because CI systems end a job that is silent.
const LONGEST_SILENCE: Duration = Duration::from_secs(50);
const TICK: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tone {
    Good,
    Note,
    Bad,
    Strong,
    Soft,
}

pub(crate) struct Screen {
    pub(crate) is_json: bool,
    pub(crate) is_verbose: bool,
    /// Where the lines for people are written.
    lines: Term,
    /// The lines at the bottom of a terminal that are drawn again and again.
    live: RefCell<Option<ProgressBar>>,
    /// What continues in AWS after Ctrl-C, and how to stop it. A teardown is under the name of its stack.
    goes_on: RefCell<BTreeMap<String, GoesOn>>,
    /// The stacks that an early end leaves untouched.
    never_started: RefCell<Vec<String>>,
    /// By stack, what an early end says about the data in `--retain-resource`.
    unsaved: RefCell<BTreeMap<String, Vec<ProblemGroup>>>,
    /// By the number of its [`Live`], the oldest first.
    waiting: RefCell<BTreeMap<usize, Waiting>>,
    spoke_at: Cell<Instant>,
    /// Whether the last line was not empty.
    follows_text: Cell<bool>,
    warned: RefCell<HashSet<String>>,
    #[cfg(test)]
    recording: Option<Recording>,
}

/// Stands in for a terminal.
#[cfg(test)]
#[derive(Default)]
struct Recording {
    width: usize,
    text: RefCell<String>,
    json: RefCell<Vec<serde_json::Value>>,
    /// Whether a person types what each question asks for.
    agrees: bool,
}

/// What the command waits for.
struct Waiting {
    since: Instant,
    lead: String,
    what: String,
    /// What a terminal shows of it.
    lines: Vec<String>,
}

/// An execution that does not end with the command.
pub(crate) struct GoesOn {
    pub(crate) what: String,
    /// Each with its effect.
    pub(crate) commands: Vec<(&'static str, String)>,
}

impl Screen {
    pub(crate) fn new(is_json: bool, is_verbose: bool) -> Screen {
        let lines = if is_json { Term::stderr() } else { Term::stdout() };
        Screen {
            is_json,
            is_verbose,
            lines,
            live: RefCell::default(),
            goes_on: RefCell::default(),
            never_started: RefCell::default(),
            unsaved: RefCell::default(),
            waiting: RefCell::default(),
            spoke_at: Cell::new(clock::now()),
            follows_text: Cell::new(false),
            warned: RefCell::default(),
            #[cfg(test)]
            recording: None,
        }
    }

    /// Returns a screen that prints to standard error, for what is no part of the command's answer, which a script may read.
    pub(crate) fn on_stderr() -> Screen {
        Screen { lines: Term::stderr(), ..Screen::new(false, false) }
    }

    /// What `print` shows on a terminal of this width, without colours.
    #[cfg(test)]
    pub(crate) fn record(width: usize, print: impl FnOnce(&Screen)) -> String {
        Screen::new(false, false).recorded(width, print)
    }

    #[cfg(test)]
    pub(crate) fn recorded(self, width: usize, print: impl FnOnce(&Screen)) -> String {
        let screen = Screen { recording: Some(Recording { width, ..Recording::default() }), ..self };
        print(&screen);
        screen.into_recorded().0
    }

    /// Records a whole command, on a terminal that wraps no line. The person agrees to each question.
    #[cfg(test)]
    pub(crate) fn with_agreeing_person(self) -> Screen {
        Screen { recording: Some(Recording { width: 10_000, agrees: true, ..Recording::default() }), ..self }
    }

    /// The text without colours, and the lines of JSON.
    #[cfg(test)]
    pub(crate) fn into_recorded(self) -> (String, Vec<serde_json::Value>) {
        let Recording { text, json, .. } = self.recording.unwrap();
        (console::strip_ansi_codes(&text.into_inner()).into_owned(), json.into_inner())
    }

    /// Returns `text` in the colour of `tone`, or unchanged if the output takes no colours.
    pub(crate) fn paint(&self, tone: Tone, text: impl AsRef<str>) -> String {
        let style = if self.is_json { Style::new().for_stderr() } else { Style::new() };
        styled(style, tone, text.as_ref())
    }

    /// Prints one line without wrapping it, and ignores errors. A reader that has gone, such as `head`, must not end a teardown's
    /// watch with a panic.
    pub(crate) fn line(&self, line: impl AsRef<str>) {
        self.follows_text.set(!line.as_ref().is_empty());
        #[cfg(test)]
        if let Some(recording) = &self.recording {
            return recording.text.borrow_mut().extend([line.as_ref(), "\n"]);
        }
        self.above_live(|| drop(self.lines.write_line(line.as_ref())));
        self.spoke_at.set(clock::now());
    }

    /// An empty line, unless the output begins here or has just had one.
    pub(crate) fn gap(&self) {
        if self.follows_text.get() {
            self.line("");
        }
    }

    /// Hides the live lines while `print` runs, so that its output stays above them.
    fn above_live(&self, print: impl FnOnce()) {
        match &*self.live.borrow() {
            Some(live) => live.suspend(print),
            None => print(),
        }
    }

    /// Prints `text` after `lead`. On a terminal, it is wrapped and stays right of `lead`.
    pub(crate) fn text(&self, lead: &str, text: impl AsRef<str>) {
        self.words(lead, text.as_ref().split(' '));
    }

    /// Prints words after `lead`, and wraps only between them, so they may have spaces in them, as construct paths do. The
    /// terminal would break a word that passes its edge, so a long one begins further left.
    pub(crate) fn words<'a>(&self, lead: &str, words: impl IntoIterator<Item = &'a str>) {
        let (indent, width) = (measure_text_width(lead), self.width());
        // Beside a long lead, a few words would fill each line.
        let hanging = if indent * 2 > width && indent + 24 > width { SHORT_INDENT } else { indent };
        let (mut line, mut used) = (lead.to_owned(), indent);
        for (n, word) in words.into_iter().enumerate() {
            let length = measure_text_width(word);
            if length > 0 && used + usize::from(n > 0) + length > width {
                if !line.trim().is_empty() {
                    self.line(line.trim_end());
                }
                used = if hanging + length <= width { hanging } else { width.saturating_sub(length).min(SHORT_INDENT) };
                line = " ".repeat(used);
            } else if n > 0 {
                line.push(' ');
                used += 1;
            }
            line.push_str(word);
            used += length;
        }
        self.line(line.trim_end());
    }

    /// A heading with facts in parentheses. A line ends only between two facts.
    pub(crate) fn title(&self, title: &str, facts: &[String]) {
        let title = self.paint(Tone::Strong, title);
        let mut words: Vec<String> = title.split(' ').map(str::to_owned).collect();
        for (n, fact) in facts.iter().enumerate() {
            let before = if n == 0 { "(" } else { "" };
            let after = if n + 1 == facts.len() { ")" } else { "," };
            words.push(self.paint(Tone::Soft, format!("{before}{fact}{after}")));
        }
        self.words("", words.iter().map(String::as_str));
    }

    /// The columns that a line may fill.
    pub(crate) fn width(&self) -> usize {
        #[cfg(test)]
        if let Some(recording) = &self.recording {
            return recording.width;
        }
        let size = if self.lines.is_term() { self.lines.size_checked() } else { None };
        size.map_or(usize::MAX / 2, |(_, columns)| usize::from(columns).max(40))
    }

    /// Prints an empty line, and then the heading in this tone.
    pub(crate) fn heading(&self, tone: Tone, heading: impl AsRef<str>) {
        self.line("");
        self.text("", self.paint(tone, heading));
    }

    /// A command to copy. It has a line of its own, and is never wrapped.
    pub(crate) fn command(&self, effect: &str, command: &str) {
        self.commands(effect, [command]);
    }

    /// Commands with the same effect, such as one for each stack.
    pub(crate) fn commands<'a>(&self, effect: &str, commands: impl IntoIterator<Item = &'a str>) {
        self.text("", format!("{effect}:"));
        commands.into_iter().for_each(|command| self.line(format!("  {}", self.paint(Tone::Strong, command))));
    }

    /// Prints a warning only once: a teardown repeats the warnings of its plan.
    pub(crate) fn warn(&self, warning: impl AsRef<str>) {
        let warning = sentence(warning.as_ref());
        if self.warned.borrow_mut().insert(warning.clone()) {
            self.text(&self.paint(Tone::Note, "Warning: "), warning);
        }
    }

    /// Lets warnings be printed again. What follows is about another stack, for which the same warning is news.
    pub(crate) fn forget_warnings(&self) {
        self.warned.borrow_mut().clear();
    }

    /// With `--json`, prints a result as one line.
    pub(crate) fn json(&self, result: &impl Serialize) {
        if self.is_json {
            #[cfg(test)]
            if let Some(recording) = &self.recording {
                return recording.json.borrow_mut().push(json!(result));
            }
            self.above_live(|| drop(writeln!(std::io::stdout(), "{}", json!(result))));
        }
    }

    /// Says whether the output is a terminal on which lines can be drawn again.
    pub(crate) fn is_live(&self) -> bool {
        #[cfg(test)]
        if self.recording.is_some() {
            return false;
        }
        self.lines.is_term() && Term::stderr().is_term() && !console::is_dumb()
    }

    /// Runs `work`. If it is [`Screen::busy`] and prints nothing, a pipe gets a line that says what it waits for.
    pub(crate) async fn with_signs_of_life<T>(&self, work: impl Future<Output = T>) -> T {
        let mut work = Box::pin(work);
        loop {
            tokio::select! {
                done = &mut work => return done,
                () = clock::sleep(TICK) => self.sign_of_life(clock::now()).into_iter().for_each(|line| self.line(line)),
            }
        }
    }

    /// Returns the lines on what the command waits for, if it has no live lines and was silent for `LONGEST_SILENCE`.
    fn sign_of_life(&self, now: Instant) -> Option<String> {
        let is_due = self.live.borrow().is_none() && now - self.spoke_at.get() >= LONGEST_SILENCE;
        let line = |Waiting { since, lead, what, .. }: &Waiting| format!("  after {}: {lead}{what}", duration(now - *since));
        let lines: Vec<String> = self.waiting.borrow().values().map(line).collect();
        (is_due && !lines.is_empty()).then(|| lines.join("\n"))
    }

    /// Shows a spinner with `message` until the result is dropped. Without a terminal, `message` is the sign of life.
    pub(crate) fn busy(&self, message: impl Into<String>) -> Live<'_> {
        let what: String = message.into();
        let number = self.waiting.borrow().keys().next_back().map_or(0, |last| last + 1);
        let waiting = Waiting { since: clock::now(), lead: String::new(), lines: vec![what.clone()], what };
        self.waiting.borrow_mut().insert(number, waiting);
        if self.is_live() && self.live.borrow().is_none() {
            let style = ProgressStyle::with_template("{spinner} {msg}").unwrap_or_else(|_| ProgressStyle::default_spinner());
            let bar = ProgressBar::new_spinner().with_style(style);
            bar.enable_steady_tick(Duration::from_millis(120));
            self.live.replace(Some(bar));
        }
        self.draw();
        Live { screen: self, number }
    }

    /// Draws the live lines. If the command waits for several things, each has only its first two, so that all fit on a terminal.
    fn draw(&self) {
        let Some(bar) = &*self.live.borrow() else { return };
        let waiting = self.waiting.borrow();
        let most = if waiting.len() > 1 { 2 } else { usize::MAX };
        let block = |one: &Waiting| {
            let whole = format!("{}{}", one.lead, one.lines.join("\n"));
            let cut: Vec<_> = whole.lines().take(most).map(|line| console::truncate_str(line, self.width() - 3, "…")).collect();
            cut.join("\n")
        };
        bar.set_message(waiting.values().map(block).collect::<Vec<String>>().join("\n  "));
    }

    /// Whether a person can answer.
    pub(crate) fn can_ask(&self) -> bool {
        #[cfg(test)]
        if let Some(recording) = &self.recording {
            return recording.agrees;
        }
        std::io::stdin().is_terminal() && std::io::stderr().is_terminal() && (self.is_json || self.lines.is_term())
    }

    /// Asks for `name`, and refuses every other answer. `purpose` completes "To …, type its name".
    pub(crate) async fn confirm(&self, purpose: &str, name: &str) -> Result<()> {
        self.confirm_or_change("nothing", purpose, name).await
    }

    /// Asks for `name` like `confirm`, with a refusal that begins with `nothing` and "was changed".
    pub(crate) async fn confirm_or_change(&self, nothing: &str, purpose: &str, name: &str) -> Result<()> {
        self.ask(nothing, purpose, name, &[]).await.map(drop)
    }

    /// Asks for `name`, and also takes one of the `others`. Returns the answer. Fails after any other answer, or without a
    /// terminal.
    pub(crate) async fn ask(&self, nothing: &str, purpose: &str, name: &str, others: &[&str]) -> Result<String> {
        let refused = |why: String| Err(Error::from_result(RunResult::Refused, format!("{nothing} was changed: {why}")));
        if !self.can_ask() {
            return refused(format!("to {purpose} without a terminal, add --yes"));
        }
        self.line("");
        #[cfg(test)]
        if self.recording.is_some() {
            self.line(self.question(purpose, name));
            return Ok(name.to_owned());
        }
        self.lines.write_str(&self.question(purpose, name)).ok();
        let typed = tokio::task::spawn_blocking(|| std::io::stdin().lines().next()?.ok()).await;
        self.follows_text.set(true);
        match typed.ok().flatten().as_deref().map(str::trim) {
            Some(typed) if typed == name || others.contains(&typed) => Ok(typed.to_owned()),
            Some("") | None => refused(format!("you did not type {name}")),
            Some(typed) => refused(format!("you typed {}, not {name}", ebb_model::text::escaped(typed))),
        }
    }

    /// Returns the prompt to type `name`, in two lines if one has no room.
    pub(crate) fn question(&self, purpose: &str, name: &str) -> String {
        let halves = [format!("To {purpose},"), format!("type {}: ", self.paint(Tone::Strong, name))];
        halves.join(if measure_text_width(&halves.join(" ")) > self.width() { "\n" } else { " " })
    }

    /// Sets what the command says if it ends before an execution does.
    pub(crate) fn goes_on(&self, goes_on: Option<GoesOn>) {
        self.goes_on_for("", goes_on);
    }

    /// Sets what the command says if it ends before the teardown of this stack does. `None` removes that.
    pub(crate) fn goes_on_for(&self, stack: &str, goes_on: Option<GoesOn>) {
        let mut all = self.goes_on.borrow_mut();
        all.remove(stack);
        all.extend(goes_on.map(|goes_on| (stack.to_owned(), goes_on)));
    }

    /// Says whether a teardown of the stack may continue in AWS if the command ends now.
    pub(crate) fn may_go_on(&self, stack: &str) -> bool {
        self.goes_on.borrow().contains_key(stack)
    }

    /// Sets the stacks that the command names if it ends before their teardowns have started.
    pub(crate) fn never_started(&self, stacks: Vec<String>) {
        self.never_started.replace(stacks);
    }

    /// Sets what the command says about the data of a stack if it ends now. Returns what that was before.
    pub(crate) fn unsaved(&self, stack: &str, groups: Vec<ProblemGroup>) -> Vec<ProblemGroup> {
        self.unsaved.borrow_mut().insert(stack.to_owned(), groups).unwrap_or_default()
    }

    /// Prints why the command ends, what continues in AWS and what is not saved, to standard error. Returns the exit code.
    pub(crate) fn fail(&self, error: &Error) -> ExitCode {
        let paint = |tone, text: &str| styled(Style::new().for_stderr(), tone, text);
        let goes_on = self.goes_on.take().into_values().reduce(|one, other| GoesOn {
            what: format!("{}, and {}", one.what, other.what),
            commands: [one.commands, other.commands].concat(),
        });
        let mut lines = match error.result {
            // The terminal has echoed ^C.
            RunResult::Interrupted => {
                vec![String::new(), paint(Tone::Note, if goes_on.is_some() { "Stopped watching." } else { "Interrupted." })]
            }
            _ => vec![format!("{} {}", paint(Tone::Bad, "error:"), error.message)],
        };
        let mut json = error.json();
        let mut next_commands = error.commands.clone();
        if let Some(GoesOn { what, commands }) = goes_on {
            lines.push(sentence(&what));
            json["message"] = format!("{}; {what}", error.message).into();
            json["nextCommands"] = json!([]);
            next_commands
                .extend(commands.into_iter().map(|(effect, command)| NextCommand { effect: effect.to_owned(), command }));
        }
        if !next_commands.is_empty() {
            lines.extend(next_commands.iter().map(|next| format!("{}:\n  {}", next.effect, paint(Tone::Strong, &next.command))));
            json["nextCommands"] = json!(next_commands);
        }
        let never_started = self.never_started.take();
        if !never_started.is_empty() {
            let what = format!("no teardown was started for {}", never_started.join(", "));
            lines.push(sentence(&what));
            json["message"] = format!("{}; {what}", json["message"].as_str().unwrap_or_default()).into();
        }
        for group in self.unsaved.take().into_values().flatten() {
            lines.push(sentence(&group.title));
            lines.extend(
                group.ways.iter().map(|way| format!("{}:\n  {}", way.effect, paint(Tone::Strong, &way.commands.join("\n  ")))),
            );
        }
        self.write_error(&lines.join("\n"));
        self.json(&json);
        error.result.exit_code()
    }

    fn write_error(&self, text: &str) {
        #[cfg(test)]
        if self.recording.is_some() {
            return self.line(text);
        }
        Term::stderr().write_line(text).ok();
    }
}

/// The live lines. They disappear when this is dropped.
pub(crate) struct Live<'a> {
    screen: &'a Screen,
    number: usize,
}

impl Live<'_> {
    /// Replaces the message of [`Screen::busy`].
    pub(crate) fn says(&self, what: String) {
        self.change(|waiting| (waiting.lines, waiting.what) = (vec![what.clone()], what));
    }

    /// Replaces the live lines, which only a terminal shows. The first line stands beside the spinner.
    pub(crate) fn show(&self, lines: &[String]) {
        self.change(|waiting| waiting.lines = lines.to_vec());
    }

    /// Puts a name before all that it says.
    pub(crate) fn is_about(&self, name: &str) {
        self.change(|waiting| waiting.lead = format!("{name}: "));
    }

    /// Changes what it says, and draws the live lines again.
    fn change(&self, change: impl FnOnce(&mut Waiting)) {
        if let Some(waiting) = self.screen.waiting.borrow_mut().get_mut(&self.number) {
            change(waiting);
        }
        self.screen.draw();
    }
}

impl Drop for Live<'_> {
    fn drop(&mut self) {
        self.screen.waiting.borrow_mut().remove(&self.number);
        if !self.screen.waiting.borrow().is_empty() {
            self.screen.draw();
        } else if let Some(bar) = self.screen.live.take() {
            bar.finish_and_clear();
        }
    }
}

fn styled(style: Style, tone: Tone, text: &str) -> String {
    let style = match tone {
        Tone::Good => style.green(),
        Tone::Note => style.yellow(),
        Tone::Bad => style.red(),
        Tone::Strong => style.bold(),
        Tone::Soft => style.dim(),
    };
    style.apply_to(text).to_string()
}

impl Tone {
    pub(crate) fn for_exit_code(code: ExitCode) -> Tone {
        match code {
            0 => Tone::Good,
            130 => Tone::Note,
            _ => Tone::Bad,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pipe_learns_within_a_minute_what_the_command_waits_for() {
        let screen = Screen::new(false, false);
        screen.spoke_at.set(Instant::EPOCH);
        assert_eq!(screen.sign_of_life(Instant::from_secs(600)), None, "it waits for nothing, or for a person");
        let waiting = Waiting { since: Instant::EPOCH, lead: String::new(), what: "Choosing".into(), lines: Vec::new() };
        screen.waiting.borrow_mut().insert(0, waiting);
        let live = Live { screen: &screen, number: 0 };
        live.says("Waiting for the lock".into());
        assert_eq!(screen.sign_of_life(Instant::from_secs(10)), None);
        assert!(screen.sign_of_life(Instant::from_secs(60) - TICK).unwrap().ends_with(": Waiting for the lock"));
        drop(live);
        assert_eq!(screen.sign_of_life(Instant::from_secs(600)), None);
    }
}
