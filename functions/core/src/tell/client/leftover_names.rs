//! The short names of leftovers. The installation chooses them, because the command gets only a part of a list.

use std::collections::BTreeMap;

use super::Leftover;
use crate::StackRef;
use crate::base::text;
use crate::record::leftovers::Entry;
use crate::request::label::{Named, ShortNames};

impl Leftover {
    /// `entries` must not be filtered yet: a name could then mean a hidden entry in a flag.
    #[doc(hidden)]
    pub fn all(entries: Vec<(StackRef, Entry)>) -> Vec<Leftover> {
        let mut by_stack: BTreeMap<&StackRef, Vec<Named<'_>>> = BTreeMap::new();
        for (stack, entry) in &entries {
            by_stack.entry(stack).or_default().push(entry.named());
        }
        let mut names = BTreeMap::new();
        for (stack, named) in by_stack {
            names.insert(stack.clone(), ShortNames::among(&stack.stack, named));
        }
        let mut all = Vec::new();
        for (stack, entry) in entries {
            let name = names[&stack].of(&stack.stack, &entry.id);
            // An entry of another deployment can have the same ID and another path.
            let is_own = entry.named().answers_to(&stack.stack, &name);
            let short_name = (is_own && name != entry.named().name(&stack.stack)).then_some(name);
            all.push(Leftover { stack, entry, next: None, refusal: None, short_name });
        }
        all
    }

    /// What people read. It is safe to display.
    #[doc(hidden)]
    pub fn name(&self) -> String {
        match &self.short_name {
            Some(name) => text::display(name),
            None => self.entry.named().name(&self.stack.stack),
        }
    }
}
