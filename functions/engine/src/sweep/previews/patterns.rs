//! The patterns with `{number}` that people have given Ebb: the parameter `Previews`, and those with which a workflow has reported.
//!
//! Ebb takes the patterns of a record, and not its list of stacks. They also fit a stack that someone has deployed since the report.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::pull_request::Patterns;

use crate::previews::records::Records;

/// The pull requests that a name fits, each with the positions of the patterns that say so. Most names fit one or none.
pub(super) type PullRequests = BTreeMap<u64, BTreeSet<usize>>;

/// One entry for the parameter, and one for each workflow with other patterns.
#[derive(Clone, Debug, Default)]
pub struct PreviewPatterns(Vec<Patterns>);

impl PreviewPatterns {
    pub fn new(parameter: &Patterns, all: &[Records]) -> PreviewPatterns {
        let mut known = vec![parameter.clone()];
        let scopes = BTreeSet::from_iter(all.iter().flat_map(|records| &records.previews).map(|record| &record.scope));
        for scope in scopes {
            // A scope can end with a region. A preview reaches into every region, so that does not count.
            let words = scope.split_once(" in ").map_or(scope.as_str(), |(words, _)| words);
            if let Ok(patterns) = Patterns::from_parameter(words)
                && known.iter().all(|other| other.words() != patterns.words())
            {
                known.push(patterns);
            }
        }
        PreviewPatterns(known)
    }

    pub(super) fn pull_requests(&self, stack: &str) -> PullRequests {
        let mut found = PullRequests::new();
        for (position, patterns) in self.0.iter().enumerate() {
            for number in patterns.numbers(stack) {
                found.entry(number).or_default().insert(position);
            }
        }
        found
    }
}
