//! A refusal in brief: its cause once, and then the commands.

use ebb_api::outcome::Outcome;
use ebb_api::tone::Tone;
use ebb_engine::RunOutput;
use ebb_model::cause::refusal::{Used, UsedBy};
use ebb_model::message::with_short_names;
use ebb_model::text::{count, sentence};
use ebb_model::{Request, text};

use super::teardown::{Naming, TeardownEnd, why_all_left};
use super::{Entry, ProblemGroup, ResultView, said};
use crate::command::Ebb;

const MAX_STACKS: usize = 20;
const MAX_IN_A_LIST: usize = 3;
const MAX_RESOURCES: usize = 6;
/// CDK's name for an export fills a line.
const MAX_EXPORTS: usize = 1;

impl TeardownEnd<'_> {
    /// Returns the view with the short names of resources, and without what a refusal would say twice.
    pub fn brief_view(mut self) -> ResultView {
        let is_refused = self.outcome == Outcome::Refused;
        self.situation.reader.is_below_refusal = is_refused;
        let mut view = ResultView::with_names(&self, Naming::Short(&self.output.short_names));
        if is_refused {
            view.tell_once(self.output);
        }
        view.with_short_names(self.output)
    }
}

impl ResultView {
    /// [`ResultView::from_teardown`] with the short names of resources, and without what a refusal would say twice.
    pub fn in_brief(output: &RunOutput, request: &Request, execution: &str, ebb: &Ebb) -> ResultView {
        TeardownEnd::new(output, request, execution, ebb).brief_view()
    }

    /// Puts the short names of resources into the message, the warnings and the next step.
    #[must_use]
    pub fn with_short_names(mut self, output: &RunOutput) -> ResultView {
        for words in self.warnings.iter_mut().chain(self.next_step.as_mut()).chain([&mut self.message]) {
            *words = with_short_names(words, &self.name, &output.short_names);
        }
        self
    }

    /// Shortens a refusal: to its gist if the view has commands, or to a list of the stacks that use this one.
    fn tell_once(&mut self, output: &RunOutput) {
        // Without a command, only the sentences have the ways out.
        if !self.commands.is_empty()
            && let Some(gist) = gist(output)
        {
            self.message = gist;
        }
        if let Some(used_by) = users(output) {
            self.tell_users(used_by, output);
        }
    }

    /// Replaces the message with the number of stacks that use this one, and the problems with a list of what each uses.
    fn tell_users(&mut self, used_by: &UsedBy, output: &RunOutput) {
        let mut rows = rows(used_by, &self.name, output);
        let is_cut = used_by.more.contains_key("used");
        let at_least = if is_cut { "At least " } else { "" };
        let (verb, title) = if rows.len() == 1 { ("uses", "What that stack uses") } else { ("use", "What they use") };
        let mut sentences = vec![format!("{at_least}{} {verb} it. Nothing was deleted.", count(rows.len(), "stack"))];
        sentences.extend(used_by.notes.iter().map(|note| said(note)));
        self.message = sentences.join(" ");

        let has_more = is_cut || rows.len() > MAX_STACKS;
        rows.truncate(MAX_STACKS);
        let width = rows.iter().map(|row| row.stacks.chars().count()).max().unwrap_or(0);
        for row in &mut rows {
            row.stacks = format!("{:width$}  ", row.stacks);
        }
        rows.extend(has_more.then(|| Entry::plain("and more".to_owned())));
        self.problems = vec![ProblemGroup::list(title, Tone::Note, rows)];
    }
}

/// [`causes`](super::causes) in brief, for a list that prints the commands of the teardown, too.
pub fn causes_above_commands(stack: &str, output: &RunOutput) -> Vec<String> {
    if !output.left.is_empty() {
        return why_all_left(&output.left, stack, Naming::Short(&output.short_names));
    }
    let cause = gist(output).unwrap_or_else(|| said(&output.message));
    let Some(used_by) = users(output) else { return vec![with_short_names(&cause, stack, &output.short_names)] };
    let uses = Vec::from_iter(rows(used_by, stack, output).iter().map(|row| format!("{} uses {}", row.stacks, row.text)));
    let mut lines = vec![format!("{}.", text::first(&uses, MAX_IN_A_LIST, "; "))];
    lines.extend(used_by.notes.iter().map(|note| said(note)));
    lines
}

/// The cause alone as a sentence, if the output has that. People copy the name of a stack, so that keeps its small letter.
pub(crate) fn gist(output: &RunOutput) -> Option<String> {
    let words = text::display(output.gist.as_ref()?);
    let begins_with_stack = output.stack.as_ref().is_some_and(|stack| words.starts_with(&format!("{stack} ")));
    Some(if begins_with_stack && !words.ends_with('.') { words + "." } else { sentence(&words) })
}

/// Returns the stacks that use this one, or `None` unless the output also says what they use.
fn users(output: &RunOutput) -> Option<&UsedBy> {
    output.used_by.as_deref().filter(|used_by| !used_by.used.is_empty())
}

/// Returns an entry for each stack that uses `stack`, with the first resources and exports that it uses.
fn rows(used_by: &UsedBy, stack: &str, output: &RunOutput) -> Vec<Entry> {
    let mut rows = Vec::new();
    for uses in used_by.used.chunk_by(|one, other| one.by == other.by) {
        let mut parts = Vec::new();
        for (is_export, most) in [(false, MAX_RESOURCES), (true, MAX_EXPORTS)] {
            let same_sort = uses.iter().filter(|used| used.is_export == is_export);
            let names: Vec<String> = same_sort.map(|used| name(used, stack, output)).collect();
            if !names.is_empty() {
                parts.push(text::first(&names, most, ", "));
            }
        }
        rows.push(Entry { stacks: text::display(&uses[0].by), ..Entry::plain(parts.join(", ")) });
    }
    rows
}

/// Names a used resource or export for people, and says so if only its name shows the use.
fn name(used: &Used, stack: &str, output: &RunOutput) -> String {
    if used.is_export {
        return format!("the export {}", text::display(&used.id));
    }
    let name = output.short_names.short_name(stack, &used.id);
    match &used.named_in {
        Some(property) => format!("{name} (only by its name, in {})", text::display(property)),
        None => name,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_resource_with_the_name_of_an_option_gets_no_flag() {
        let cause = "deleteLogs, files: it holds 3 objects (DataGuard). Nothing was deleted";
        let output = RunOutput { gist: Some(cause.to_owned()), ..RunOutput::default() };
        assert_eq!(causes_above_commands("S", &output), [format!("{cause}.")]);
        let whole = said(&format!("{}: it holds 3 objects. Set deleteData", ebb_model::message::verbatim("deleteLogs")));
        assert!(whole.contains("deleteLogs") && whole.contains("Set --delete-data"), "{whole}");
    }
}
