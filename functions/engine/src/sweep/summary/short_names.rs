//! The sentences of a sweep's output have logical IDs, for programs. People read them with the short names of the resources.

use ebb_model::cause::warning::Warning;
use ebb_model::message::with_short_names;
use ebb_model::request::label::ShortNames;

use super::{LocationOutcome, MAX_OUTPUT, SweepOutput};

/// What a sweep says about one stack.
struct StackTexts<'a> {
    stack: &'a str,
    names: ShortNames,
    reason: &'a str,
    warnings: &'a [Warning],
}

impl StackTexts<'_> {
    /// Whether its texts would get a wrong name if `id` were called `name` in those of `stack`. Stacks in two regions can have the
    /// same name, and equal warnings are shown as one.
    fn conflicts_with(&self, stack: &str, id: &str, name: &str) -> bool {
        let has_id =
            self.stack == stack && self.reason.contains(id) || self.warnings.iter().any(|warning| warning.text.contains(id));
        has_id && self.names.short_name(self.stack, id) != name
    }
}

impl SweepOutput {
    pub(super) fn add_short_names(&mut self, locations: &[LocationOutcome]) {
        self.add_unambiguous(&texts_by_stack(locations));
    }

    /// Adds the short names of the IDs in this output, except those that would be wrong for another stack's text. The names get
    /// only the room that the lists leave.
    fn add_unambiguous(&mut self, all: &[StackTexts<'_>]) {
        let json = serde_json::json!(self).to_string();
        let mut room = MAX_OUTPUT.saturating_sub(json.len() + r#","shortNames":{}"#.len());
        for StackTexts { stack, names, .. } in all {
            let mut names = names.clone().for_output(&json);
            names.retain(|id, name| !all.iter().any(|other| other.conflicts_with(stack, id, name)));
            let bytes = serde_json::json!({*stack: names}).to_string().len();
            if !names.is_empty() && bytes <= room {
                room -= bytes;
                self.short_names.entry((*stack).to_owned()).or_default().include(&names);
            }
        }
    }

    /// Returns the output for a mail or the terminal, with short names in place of the logical IDs in its texts.
    #[must_use]
    pub fn with_short_names(mut self) -> SweepOutput {
        for (stack, names) in &self.short_names {
            let mut texts: Vec<&mut String> = Vec::new();
            texts.extend(self.stacks.iter_mut().filter(|one| one.stack == *stack).filter_map(|one| one.message.as_mut()));
            texts.extend(self.excluded.iter_mut().filter(|one| one.stack == *stack).map(|one| &mut one.reason));
            texts.extend(self.warning_groups.iter_mut().filter(|group| group.count > 0).map(|group| &mut group.text));
            for text in texts {
                *text = with_short_names(text, stack, names);
            }
        }
        self
    }
}

/// Returns the reason, the warnings and the short names of each stack that has a result or was not chosen.
fn texts_by_stack(locations: &[LocationOutcome]) -> Vec<StackTexts<'_>> {
    let mut all = Vec::new();
    for (selection, groups) in locations.iter().filter_map(|location| location.read.as_ref()) {
        for row in groups.iter().flat_map(|group| &group.stacks) {
            let Some(result) = &row.result else { continue };
            let reason = result.message.as_deref().unwrap_or_default();
            all.push(StackTexts { stack: &row.stack, names: result.short_names.clone(), reason, warnings: &result.warnings });
        }
        for one in &selection.excluded {
            let names = selection.short_names.get(&one.stack).cloned().unwrap_or_default();
            all.push(StackTexts { stack: &one.stack, names, reason: &one.reason, warnings: &[] });
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Only for the first stack is `Jobs` the short name: the other has a resource with that very ID.
    #[test]
    fn a_name_is_left_out_if_it_would_be_wrong_in_the_text_of_another_stack() {
        let text = "a policy names JobsDF1CC2D4";
        let warnings = [text.to_owned()];
        for (other, reason, warnings, is_named) in [
            ("Blue", text, &[][..], false),
            ("Green", "", &warnings[..], false),
            ("Green", text, &[], true),
            ("Blue", "", &[], true),
        ] {
            let names = serde_json::from_value(json!({"JobsDF1CC2D4": "Jobs"})).unwrap();
            let first = StackTexts { stack: "Blue", names, reason: text, warnings: &[] };
            let warnings = &Vec::from_iter(warnings.iter().map(|text| Warning::new(ebb_model::WarningKind::General, text)));
            let mut output = SweepOutput::new(ebb_model::RunResult::DryRun, text);
            output.add_unambiguous(&[first, StackTexts { stack: other, names: ShortNames::default(), reason, warnings }]);
            assert_eq!(output.short_names.contains_key("Blue"), is_named, "{other} {reason} {warnings:?}");
        }
    }
}
