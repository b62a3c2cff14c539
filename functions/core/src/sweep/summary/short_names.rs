//! The sentences of a sweep's output have logical IDs, for programs. People read them with the short names of the resources.

use super::{LocationOutcome, MAX_OUTPUT, SweepOutput};
use crate::request::label::ShortNames;

impl SweepOutput {
    /// The names get only the room that the lists leave.
    pub(super) fn add_short_names(&mut self, locations: &[LocationOutcome]) {
        let json = serde_json::json!(self).to_string();
        let mut room = MAX_OUTPUT.saturating_sub(json.len() + r#","shortNames":{}"#.len());
        for (stack, names) in known_in(locations) {
            let names = names.clone().for_output(&json);
            let bytes = serde_json::json!({stack: names}).to_string().len();
            if !names.is_empty() && bytes <= room {
                room -= bytes;
                self.short_names.insert(stack.to_owned(), names);
            }
        }
    }

    /// The output for a mail or the terminal.
    #[doc(hidden)]
    #[must_use]
    pub fn with_short_names(mut self) -> SweepOutput {
        for (stack, names) in &self.short_names {
            let mut texts: Vec<&mut String> = Vec::new();
            texts.extend(self.stacks.iter_mut().filter(|one| one.stack == *stack).filter_map(|one| one.message.as_mut()));
            texts.extend(self.excluded.iter_mut().filter(|one| one.stack == *stack).map(|one| &mut one.reason));
            // Stacks have the same warning only if it has the same IDs.
            texts.extend(self.warning_groups.iter_mut().map(|group| &mut group.text));
            for text in texts {
                *text = names.in_text(stack, text);
            }
        }
        self
    }
}

fn known_in(locations: &[LocationOutcome]) -> Vec<(&str, &ShortNames)> {
    let mut known = Vec::new();
    for (selection, groups) in locations.iter().filter_map(|location| location.read.as_ref()) {
        for row in groups.iter().flat_map(|group| &group.stacks) {
            known.extend(row.result.as_ref().map(|result| (row.stack.as_str(), &result.short_names)));
        }
        known.extend(selection.short_names.iter().map(|(stack, names)| (stack.as_str(), names)));
    }
    known
}
