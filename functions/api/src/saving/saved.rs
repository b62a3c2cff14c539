//! The saved data of deployed stacks, for the overviews. It will outlast its stack and cost money, but is no leftover yet.

use ebb_model::{StackRef, text};
use serde::{Deserialize, Serialize};

const MOST_STACKS: usize = 10;
const MOST_NAMES: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedInStack {
    #[serde(flatten)]
    pub stack: StackRef,
    /// Such as `table Orders`.
    pub data: Vec<String>,
}

impl SavedInStack {
    /// Returns one line that names the saved data of the first ten stacks, or `None` without saved data.
    pub fn line(all: &[SavedInStack]) -> Option<String> {
        if all.is_empty() {
            return None;
        }
        let mut stacks = Vec::new();
        for SavedInStack { stack, data } in all {
            stacks.push(text::display(&format!("{} in {} ({})", stack.stack, stack.region, text::first(data, MOST_NAMES, ", "))));
        }
        Some(format!("Saved data in deployed stacks: {}", text::first(&stacks, MOST_STACKS, ", ")))
    }
}
