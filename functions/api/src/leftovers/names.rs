//! The short names of leftovers. The installation chooses them, because the command gets only a part of a list.

use std::collections::BTreeMap;

use ebb_engine::stored::list::{Entry, List};
use ebb_model::request::label::ShortNames;
use ebb_model::{StackRef, text};

use crate::query::Leftover;

impl Leftover {
    /// Turns the entries into leftovers with their short names, but without a forecast or a refusal.
    /// A flag looks for a name in the whole of the `lists`, so a name must not be that of a dismissed or filtered entry either.
    pub fn all<'a>(entries: Vec<(StackRef, Entry)>, lists: impl Iterator<Item = (&'a StackRef, &'a List)>) -> Vec<Leftover> {
        let mut names = BTreeMap::new();
        for (stack, list) in lists {
            names.insert(stack.clone(), ShortNames::among(&stack.stack, list.entries.iter().map(Entry::named)));
        }
        let mut all = Vec::new();
        for (stack, entry) in entries {
            let name = names.entry(stack.clone()).or_default().short_name(&stack.stack, &entry.id);
            // An entry of another deployment can have the same ID and another path.
            let is_own = entry.named().answers_to(&stack.stack, &name);
            let short_name = (is_own && name != entry.named().name(&stack.stack)).then_some(name);
            all.push(Leftover { stack, entry, next: None, refusal: None, short_name });
        }
        all
    }

    /// Returns the name that people read for the leftover. It is safe to display.
    pub fn name(&self) -> String {
        match &self.short_name {
            Some(name) => text::display(name),
            None => self.entry.named().name(&self.stack.stack),
        }
    }
}
