//! How far the search for mappings has come. It has to fit into a callback context, and one domain name could fill half of that.
//! So it has digests instead of names, and the search reads the domains in the order of their digests. A bookmark stays valid
//! when other stacks add or delete domains.

use ebb_model::{Instant, text};
use serde::{Deserialize, Serialize};

use super::domains::Domain;
use crate::prelude::*;

/// What the search had read before a longer break, such as a pause of the installation, is read again.
const LONGEST_BREAK: Duration = Duration::from_secs(300);
/// The most domains with a mapping that fit into a bookmark. One call has to read all domains after the last of them.
const MOST: usize = 32;
/// The characters of a digest that mark the position.
const POSITION: usize = 16;
/// The characters that stand for a domain with a mapping. If another domain has the same ones, that only costs one more read.
const SHORT: usize = 4;

#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Bookmark {
    /// The digest of the last domain that was read.
    position: String,
    /// When that domain was read.
    at: Instant,
    /// The domains up to there that had a mapping to the resource.
    with_mappings: Vec<String>,
    /// The last call did not get any further. The next one then waits for no other check.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_stalled: bool,
}

impl Bookmark {
    /// The bookmark of an earlier call, or the beginning of the list.
    pub(super) fn from_context(cx: &Cx<'_>) -> Self {
        let is_valid = |earlier: &Bookmark| earlier.position.is_empty() || cx.since(earlier.at) < LONGEST_BREAK;
        callback_context::read(cx).filter(is_valid).unwrap_or_default()
    }

    /// The domains after the bookmark, in the order in which they have to be read.
    pub(super) fn unread<'d>(&self, domains: &[&'d Domain]) -> Vec<&'d Domain> {
        let mut unread = Vec::from_iter(domains.iter().copied().filter(|domain| digest(domain, POSITION) > self.position));
        unread.sort_by_cached_key(|domain| digest(domain, POSITION));
        unread
    }

    /// Says whether the search has already found a mapping in this domain. A short digest can give a false `true`.
    pub(super) fn had_mapping(&self, domain: &Domain) -> bool {
        self.with_mappings.contains(&digest(domain, SHORT))
    }

    /// Moves the bookmark behind a domain that was just read, unless it is full.
    pub(super) fn advance(&mut self, domain: &Domain, has_mapping: bool, now: Instant) {
        if self.with_mappings.len() < MOST {
            self.position = digest(domain, POSITION);
            self.at = now;
            self.is_stalled = false;
            self.with_mappings.extend(has_mapping.then(|| digest(domain, SHORT)));
        }
    }
}

/// Returns the first `characters` of the digest of the domain's key.
fn digest(domain: &Domain, characters: usize) -> String {
    text::digest(domain.key().as_bytes()).chars().take(characters).collect()
}
