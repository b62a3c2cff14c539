//! Collects the evidence that a deployment has made a resource. A name that begins with the stack's does not tell: the stack
//! `Shop-pr-42` of another repository has left tables like that, and a person can import a table into a preview.
//!
//! | evidence | what it proves |
//! | --- | --- |
//! | [the events](super::made) of the stack, or of another stack of its preview | the maker and the date, for 20 runs |
//! | the hash in a generated name | the maker |
//! | the rollback journal, or `create-tokens.json` | the maker and the date of a create that was cut off |
//! | the first version of the state that has the resource | the maker and the date, in a bucket with versions |

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::made::Creates;
use super::{BUCKET, History, MOST_SKEW, Made, Name, PastRun};
use crate::cdkd::state::Origin;
use crate::cdkd::state::ledger::SentCreate;
use crate::{Instant, Row, StateDoc, text};

/// cdkd records a resource when its create has ended, which takes the longest for a database.
const LONGEST_CREATE: Duration = Duration::from_hours(2);
/// A generated name has so many digits of its hash.
const HASH_DIGITS: usize = 12;
/// Each replacement gives a name the next generation. A resource with a later one needs other evidence.
const MOST_GENERATIONS: u32 = 32;

/// The evidence other than the stack's own events.
#[derive(Default)]
pub(super) struct Evidence {
    /// The `stackInstanceId`s that each stack has had in this life.
    instances: BTreeMap<String, BTreeSet<String>>,
    by_name: BTreeMap<Name, Made>,
    /// The latest `lastModified` of today's states. It stands in for the last deployment if there are no events.
    last_modified: Instant,
}

impl Evidence {
    pub(super) fn from_states(states: &BTreeMap<&str, &StateDoc>) -> Evidence {
        let mut evidence = Evidence::default();
        for (stack, state) in states {
            evidence.add_instance(stack, state);
            evidence.last_modified = evidence.last_modified.max(state.last_modified().unwrap_or_default());
        }
        evidence
    }

    pub(super) fn add_instance(&mut self, stack: &str, state: &StateDoc) {
        if let Some(id) = state.member("stackInstanceId").as_ref().and_then(|id| id.as_str()) {
            self.instances.entry(stack.to_owned()).or_default().insert(id.to_owned());
        }
    }

    /// Notes a create that cdkd has sent. Unless AWS has answered it, someone else may have had the name, so AWS has to date it.
    pub(super) fn add_sent(&mut self, row: &Row, create: &SentCreate) {
        let is_create_seen = create.created_id.is_some();
        let made = Made { after: create.at - MOST_SKEW, before: create.at + MOST_SKEW, is_create_seen, ..Made::default() };
        self.add(row, made);
    }

    /// Notes when the resource was `made`, unless better evidence is known.
    fn add(&mut self, row: &Row, made: Made) {
        let Some(name) = Name::from_row(row) else { return };
        let known = self.by_name.entry(name).or_insert(made);
        if made.is_create_seen && !known.is_create_seen {
            *known = made;
        }
    }

    /// Says whether cdkd has generated the name for this logical ID in this life of the stack:
    /// <https://github.com/go-to-k/cdkd/blob/v0.390.2/src/provisioning/resource-name/generate.ts>
    fn has_generated_name(&self, stack: &str, row: &Row) -> bool {
        let id = row.physical_id.as_deref().unwrap_or_default();
        let is_hash = |word: &&str| word.len() == HASH_DIGITS && word.bytes().all(|digit| digit.is_ascii_hexdigit());
        let hashes = Vec::from_iter(id.split(|c: char| !c.is_ascii_alphanumeric()).filter(is_hash));
        if hashes.is_empty() {
            return false;
        }
        for instance in self.instances.get(stack).into_iter().flatten() {
            for generation in 0..MOST_GENERATIONS {
                if hashes.contains(&hash_of(instance, row.template_id(), generation).as_str()) {
                    return true;
                }
            }
        }
        false
    }

    /// Returns the names that cdkd would have generated for the first create of this table or bucket.
    pub(super) fn generated_names(&self, stack: &str, row: &Row) -> Vec<String> {
        let start = format!("{stack}-{}", row.logical_id);
        let (start, longest) = match row.resource_type.as_str() {
            "AWS::DynamoDB::Table" | "AWS::DynamoDB::GlobalTable" => (start, 255),
            BUCKET => (start.to_lowercase(), 63),
            _ => return Vec::new(),
        };
        let words = Vec::from_iter(start.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()));
        let mut start = words.join("-");
        start.truncate(longest - HASH_DIGITS - 1);
        let instances = self.instances.get(stack).into_iter().flatten();
        instances.map(|instance| format!("{}-{}", start.trim_end_matches('-'), hash_of(instance, &row.logical_id, 0))).collect()
    }
}

/// Returns the end of a generated name.
fn hash_of(instance: &str, logical_id: &str, generation: u32) -> String {
    let end = if generation == 0 { String::new() } else { format!("\0{generation}") };
    text::digest(format!("{instance}\0{logical_id}{end}").as_bytes())[..HASH_DIGITS].to_owned()
}

/// Returns the evidence of a record that cdkd has written at the time `at`, right after the create.
fn recorded_at(at: Instant) -> Made {
    Made { after: at - LONGEST_CREATE, before: at, is_create_seen: true, ..Made::default() }
}

/// What one version of a state says about a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InVersion {
    Missing,
    Recorded,
    /// A deployment has saved it before it has read its `observedProperties` back. An import saves both at once.
    JustSaved,
}

impl InVersion {
    /// Looks for the resource in a version of its state. If that `is_oldest`, older ones may have expired, and a record without
    /// `observedProperties` may be that of an update. But then other records have theirs.
    pub fn find(resource: &Row, state: &StateDoc, is_oldest: bool) -> InVersion {
        let name = Name::from_row(resource);
        let id = resource.physical_id.as_deref().unwrap_or_default();
        let Some(row) = state.rows_with(id).find(|row| Name::from_row(row) == name) else { return InVersion::Missing };
        let is_just_saved = state.rows_with(r#""observedCaptureMissed""#).any(|saved| saved.logical_id == row.logical_id);
        let may_be_updated = is_oldest && state.rows_with(r#""observedProperties""#).next().is_some();
        if is_just_saved && !may_be_updated { InVersion::JustSaved } else { InVersion::Recorded }
    }
}

/// A resource of which no file so far shows the create.
pub struct Unproven {
    pub stack: String,
    pub row: Row,
    /// The ID of an old version of its state that has it. `None` if today's state does.
    pub version: Option<String>,
}

impl History {
    /// Returns when a deployment has made a resource of today's states, or `None` if nothing shows that one has.
    pub fn made(&self, stack: &str, row: &Row) -> Option<Made> {
        if self.creates.is_removed(&Name::from_row(row)?) { None } else { self.made_earlier(stack, row) }
    }

    /// Returns the same for a resource that may have left its state.
    pub(super) fn made_earlier(&self, stack: &str, row: &Row) -> Option<Made> {
        let name = Name::from_row(row).filter(|name| !self.creates.is_imported(name))?;
        let in_journal = row.remnant.as_ref().filter(|remnant| remnant.origin == Origin::Journal);
        let by_journal = in_journal.and_then(|remnant| remnant.recorded_at).map(recorded_at);
        let all = [self.creates.made(&name), by_journal, self.evidence.by_name.get(&name).copied()];
        let best = all.into_iter().flatten().min_by_key(|made| !made.is_create_seen);
        let last_deployed_at = self.creates.last_deployed_at.unwrap_or(self.evidence.last_modified);
        if !self.evidence.has_generated_name(stack, row) {
            return best.map(|made| Made { last_deployed_at, ..made });
        }
        // Whichever deployment of this life has made it, AWS's date only has to fit the pull request.
        let made = best.unwrap_or(Made { before: last_deployed_at + LONGEST_CREATE, ..Made::default() });
        Some(Made { after: Instant::EPOCH, is_maker_known: true, last_deployed_at, ..made })
    }

    /// Returns those of the `recorded` resources, and of the candidates in old versions, for which more evidence is worth a search.
    pub fn unproven<'a>(&self, recorded: impl Iterator<Item = (&'a str, &'a Row)>) -> Vec<Unproven> {
        let lacks_create = |stack: &str, row: &Row| !self.made_earlier(stack, row).is_some_and(|made| made.is_create_seen);
        let mut unproven = Vec::new();
        for (stack, row) in recorded.filter(|(stack, row)| row.address().is_ok() && lacks_create(stack, row)) {
            unproven.push(Unproven { stack: stack.to_owned(), row: row.clone(), version: None });
        }
        for seen in self.seen.values().filter(|seen| seen.is_candidate() && lacks_create(&seen.stack, &seen.row)) {
            if let Some(version) = &seen.version {
                unproven.push(Unproven { stack: seen.stack.clone(), row: seen.row.clone(), version: Some(version.id.clone()) });
            }
        }
        unproven
    }

    /// Notes that the first version with this resource, which S3 got at the time `at`, has it [just saved](InVersion::JustSaved).
    pub fn add_first_record(&mut self, row: &Row, at: Instant) {
        // An import saves such a record only if AWS does not answer it. The events rule that out for as long as they are there.
        if self.creates.may_have_run_at(at) {
            self.evidence.add(row, recorded_at(at));
        }
    }

    /// Adds what the `runs` of another stack of the preview say about the `unproven` resources, which may have moved from there.
    pub fn add_runs_of_sibling(&mut self, runs: &[PastRun], unproven: &[Unproven]) {
        let creates = Creates::among(runs);
        for Unproven { row, .. } in unproven {
            let Some(name) = Name::from_row(row).filter(|name| !creates.is_imported(name)) else { continue };
            if let Some(made) = creates.made(&name) {
                // After a removal, someone may have made another resource with that name.
                self.evidence.add(row, Made { is_create_seen: made.is_create_seen && !creates.is_removed(&name), ..made });
            }
        }
    }
}
