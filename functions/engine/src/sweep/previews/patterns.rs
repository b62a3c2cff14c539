//! The patterns with `{number}` that people have given Ebb: those in its parameters, and those with which a workflow has reported.
//!
//! Ebb takes the patterns of a record, and not its list of stacks. They also fit a stack that someone has deployed since the report.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::pull_request::{OwnedPatterns, Patterns};

use crate::previews::records::{Records, parse_scope};

/// The pull requests that a name fits, each with the positions of the patterns that say so. Most names fit one or none.
pub(super) type PullRequests = BTreeMap<u64, BTreeSet<usize>>;

/// One entry for each repository of the parameters, and one for each workflow with other patterns. Equal numbers under two entries
/// are two pull requests.
#[derive(Clone, Debug, Default)]
pub struct PreviewPatterns(Vec<Patterns>);

impl PreviewPatterns {
    pub fn new(parameters: &[OwnedPatterns], all: &[Records]) -> PreviewPatterns {
        let mut known = Vec::from_iter(parameters.iter().map(|owned| owned.patterns.clone()));
        let scopes = BTreeSet::from_iter(all.iter().flat_map(|records| &records.previews).map(|record| &record.scope));
        for scope in scopes {
            // A preview reaches into every region, so that of the scope does not count.
            if let Some((patterns, _)) = parse_scope(scope)
                && !known.contains(&patterns)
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
