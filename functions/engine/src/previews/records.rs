//! What Ebb stores of GitHub's answers: the object `ebb/previews/{prefix}/{repository ID}.json`, with a record for each preview.
//!
//! A record makes no stack due. It can spare a stack, and its patterns tell a sweep which stacks are one preview.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_model::cdkd::keys::own_folder;
use ebb_model::pull_request::{KEEP_LABEL, Patterns, PullState, Repository};
use ebb_model::time::{days, rounded_up};
use ebb_model::{Instant, Result, RunResult, StackRef, json, root_of};
use serde::{Deserialize, Serialize};

use super::OpenElsewhere;

pub const VERSION: u64 = 1;
/// Another repository's open pull request spares a stack for so long after its last report.
const OTHER_REPOSITORY_HOLDS: Duration = days(30);
/// After so long without the report of a night, Ebb no longer expects one.
const LONGEST_SILENCE: Duration = days(3);
/// Nights are a day apart, and GitHub can start one hours late.
const LATEST_NIGHT: Duration = Duration::from_hours(36);

/// All that one repository has reported for the stacks under one prefix.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct Records {
    version: u64,
    pub repository: Repository,
    /// By scope, when a run for all previews has last reported.
    pub nights: BTreeMap<String, Instant>,
    pub previews: Vec<Record>,
}

/// What GitHub has last said about the pull request of one preview.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct Record {
    /// See [`scope`].
    pub scope: String,
    pub number: u64,
    pub stacks: BTreeSet<StackRef>,
    pub state: PullState,
    pub is_labelled: bool,
    /// When GitHub said that, by AWS's clock.
    pub seen_at: Instant,
    /// When the pull request was last seen open or with the label.
    pub in_use_at: Option<Instant>,
    /// The end of the grace, if the preview was within it.
    pub grace_until: Option<Instant>,
    pub attention: Option<Attention>,
}

/// Why a closed preview needs a person. Ebb sends a mail whenever this changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub enum Attention {
    /// It waits for its grace, and no night is likely to come.
    NoNight,
    Dates,
    OtherRepository,
    NotDeleted,
    /// Its stacks are gone, but Ebb cannot delete a leftover, or cannot prove that it is the preview's.
    Leftovers,
}

/// Names the previews of one workflow. A repository with two apps has two previews for each pull request.
pub fn scope(patterns: &Patterns, region: Option<&str>) -> String {
    let patterns = patterns.words().join(" ");
    match region {
        Some(region) => format!("{patterns} in {region}"),
        None => patterns,
    }
}

/// Returns the patterns and the region of a [`scope`].
pub fn parse_scope(scope: &str) -> Option<(Patterns, Option<&str>)> {
    let (words, region) = scope.split_once(" in ").map_or((scope, None), |(words, region)| (words, Some(region)));
    Some((Patterns::from_parameter(words).ok()?, region))
}

pub fn folder(prefix: &str) -> String {
    own_folder("previews", prefix)
}

pub fn key(prefix: &str, repository: u64) -> String {
    format!("{}{repository}.json", folder(prefix))
}

impl Records {
    pub fn new(repository: Repository) -> Records {
        Records { version: VERSION, repository, nights: BTreeMap::new(), previews: Vec::new() }
    }

    /// Reads the object with this `key`. One that cannot be read may say that a pull request is open, so that is an error.
    pub fn parse(key: &str, body: &[u8]) -> Result<Records> {
        if json::member(body, "version") > Some(VERSION) {
            return Err(RunResult::UnsupportedVersion.because(format!("a newer version of Ebb has written {key}: update Ebb")));
        }
        serde_json::from_slice(body).map_err(|_| {
            RunResult::MalformedState.because(format!(
                "{key} in the state bucket cannot be read, so Ebb does not know which pull requests are open. Delete that object, and \
                 run the workflow for previews, which writes it again"
            ))
        })
    }

    pub fn find(&self, scope: &str, number: u64) -> Option<&Record> {
        self.previews.iter().find(|record| record.scope == scope && record.number == number)
    }

    /// Stores what a run has seen, unless another run has stored a later answer.
    pub fn note(&mut self, mut new: Record) {
        new.in_use_at = new.is_in_use().then_some(new.seen_at);
        let Some(old) = self.previews.iter_mut().find(|old| old.scope == new.scope && old.number == new.number) else {
            self.previews.push(new);
            return;
        };
        let in_use_at = old.in_use_at.max(new.in_use_at);
        if new.seen_at >= old.seen_at {
            *old = new;
        } else if new.state == old.state {
            // The run that has judged the preview to its end may have an earlier answer than one that only looked.
            old.attention = new.attention;
        }
        old.in_use_at = in_use_at;
    }

    /// Says whether a run for all previews of this scope is likely to come: one has reported recently, or none has been due yet.
    pub fn expects_night(&self, scope: &str, now: Instant) -> bool {
        match self.nights.get(scope) {
            Some(at) => now - *at < LONGEST_SILENCE,
            None => !self.previews.iter().any(|record| record.scope == scope && record.has_missed_night(now)),
        }
    }

    /// Returns when a night is expected to come after `time`, if nights are a day apart. `None` if no night is expected.
    pub fn night_after(&self, scope: &str, time: Instant, now: Instant) -> Option<Instant> {
        let last = *self.nights.get(scope)?;
        let nights = rounded_up(time.max(now) - last, days(1)).max(1);
        self.expects_night(scope, now).then(|| last + days(nights))
    }
}

impl Record {
    pub fn is_in_use(&self) -> bool {
        self.state == PullState::Open || self.is_labelled
    }

    /// Returns why the preview is wanted again, for a run that has found it due. `None` if it still is.
    pub fn objection(&self, now: Instant) -> Option<String> {
        let number = self.number;
        if self.state == PullState::Open {
            Some(format!("pull request {number} is open again"))
        } else if self.is_labelled {
            Some(format!("pull request {number} has the label {KEEP_LABEL}"))
        } else if self.grace_until.is_some_and(|until| until > now) {
            Some(format!("pull request {number} was reopened and closed again, so its grace has begun anew"))
        } else {
            None
        }
    }

    /// Says whether the preview was left for its grace, and the night after that has not come. It would have replaced the record.
    fn has_missed_night(&self, now: Instant) -> bool {
        !self.is_in_use() && self.grace_until.is_some_and(|until| now > until + LATEST_NIGHT)
    }

    /// Returns why the preview needs a person at this time.
    pub fn attention_at(&self, now: Instant) -> Option<Attention> {
        self.attention.or(self.has_missed_night(now).then_some(Attention::NoNight))
    }

    pub fn is_recent(&self, now: Instant) -> bool {
        now - self.seen_at < LONGEST_SILENCE
    }

    /// Says whether the record is about this stack, or about one that is nested in the same stack.
    pub fn covers(&self, stack: &StackRef) -> bool {
        self.stacks.iter().any(|own| root_of(&own.stack) == root_of(&stack.stack) && own.region == stack.region)
    }
}

/// Returns the pull request of another repository than `own` that spares one of these stacks at `now`. Two repositories can deploy
/// the same names into one account.
pub fn open_elsewhere(all: &[Records], own: u64, stacks: &BTreeSet<StackRef>, now: Instant) -> Option<OpenElsewhere> {
    for records in all.iter().filter(|records| records.repository.id != own) {
        for record in &records.previews {
            let until = match record.is_in_use() {
                true => record.seen_at + OTHER_REPOSITORY_HOLDS,
                false => record.grace_until.unwrap_or(Instant::EPOCH),
            };
            if until > now
                && let Some(stack) = stacks.iter().find(|stack| record.covers(stack))
                && !is_outdated(record, records, stack)
            {
                let repository = records.repository.name.clone();
                return Some(OpenElsewhere { stack: stack.clone(), repository, number: record.number, until });
            }
        }
    }
    None
}

/// Says whether the repository has since reported the same stack and pull request with other patterns.
fn is_outdated(record: &Record, records: &Records, stack: &StackRef) -> bool {
    records.previews.iter().any(|other| other.number == record.number && other.seen_at > record.seen_at && other.covers(stack))
}

/// The records by the stacks that they cover, so that a thousand stacks need not each search all records.
pub struct ByStack<'a>(BTreeMap<(&'a str, &'a str), Vec<(&'a Records, &'a Record)>>);

impl<'a> ByStack<'a> {
    pub fn new(all: &'a [Records]) -> Self {
        let mut by_stack: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for records in all {
            for record in &records.previews {
                for stack in &record.stacks {
                    by_stack.entry((root_of(&stack.stack), stack.region.as_str())).or_default().push((records, record));
                }
            }
        }
        ByStack(by_stack)
    }

    /// Returns the records that cover the stack, except those that their repository has since replaced.
    pub fn about(&self, stack: &StackRef) -> Vec<(&'a Records, &'a Record)> {
        let mut found = self.0.get(&(root_of(&stack.stack), stack.region.as_str())).cloned().unwrap_or_default();
        found.retain(|(records, record)| !is_outdated(record, records, stack));
        found
    }
}
