//! Finds the teardowns that run, by their locks under all prefixes. Unlike the lists of Step Functions, S3 shows a lock at once,
//! and also that of another installation.

use std::collections::BTreeMap;

use ebb_engine::lock::{LockInfo, Reading};
use ebb_engine::saving::{RunningTeardown, SavedData};
use ebb_engine::{Node, RunRecord, migrate};
use ebb_model::request::saving::Risk;
use ebb_model::{Result, Scope, StackKey, run_id, text};
use futures::future::try_join;

use super::Saver;
use super::records::state_with_journal;
use crate::bucket::expiry;
use crate::cdkd::prefixes::Prefixes;
use crate::cdkd::state_file::tree::is_invalid_state;
use crate::{StateIndex, keys_under, leftovers, try_at_once};

/// The locks of one teardown.
struct Locks {
    lock: LockInfo,
    /// The teardown's own stack comes first, and then its nested stacks.
    stacks: Vec<StackKey>,
}

impl Saver<'_> {
    /// Returns why the saved data may still be deleted, by a running teardown or a lifecycle rule. The choices must be written by
    /// now. An error is a risk, too, because unknown is never yes.
    pub(super) async fn risks(self, saved: &SavedData) -> Vec<Risk> {
        let mut risks = Vec::new();
        let teardowns = match try_join(self.locks(&saved.stack, &mut risks), expiry::threat_to_savings(self.bucket)).await {
            Ok((teardowns, threat)) => {
                risks.extend(threat.map(|why| Risk { why, lock_owner: None, is_of_lifecycle: true }));
                teardowns
            }
            Err(error) => return vec![unknown(&error.message, None)],
        };
        // One after the other, because the states of several teardowns may not fit into memory.
        for locks in teardowns {
            let lock_owner = Some(text::brief(&locks.lock.owner, 256));
            match self.read_teardown(&locks).await {
                Ok(teardown) => risks.extend(saved.threat(&teardown).map(|why| Risk { why, lock_owner, is_of_lifecycle: false })),
                Err(error) => risks.push(unknown(&error.message, lock_owner)),
            }
        }
        risks.sort_by_key(|risk| risk.lock_owner.is_none());
        risks
    }

    /// Returns Ebb's unexpired locks under all prefixes, by teardown. Adds a risk for each folder that it has not listed.
    async fn locks(self, key: &StackKey, risks: &mut Vec<Risk>) -> Result<Vec<Locks>> {
        let index = StateIndex::read_only();
        let listed = Prefixes { bucket: self.bucket, index: &index, key, ignored: self.ignored }.locks().await?;
        for why in listed.unlisted {
            risks.push(unknown(&format!("{why}. Its administrator can add a folder without stacks to IgnorePrefixes"), None));
        }
        let keys: Vec<String> = listed.stacks.iter().map(StackKey::lock).collect();
        let objects = try_at_once(keys.iter().map(|key| self.bucket.get(key))).await?;
        let mut by_owner: BTreeMap<String, Locks> = BTreeMap::new();
        for (stack, object) in listed.stacks.into_iter().zip(objects) {
            let Some(object) = object else { continue };
            let Reading::Lock(lock) = Reading::parse(&object.body) else { continue };
            if lock.is_held_by_ebb() && !lock.expired(self.clock.now(), object.date) {
                let holder = format!("{} {:?}", lock.owner, lock.timestamp);
                let locks = by_owner.entry(holder).or_insert_with(|| Locks { lock: lock.clone(), stacks: Vec::new() });
                locks.stacks.push(stack);
                if lock.is_open() {
                    locks.lock = lock;
                }
            }
        }
        Ok(by_owner.into_values().collect())
    }

    /// Reads the resources, leftovers and run record of the teardown that holds these locks. The record comes last. It then shows
    /// the delete of each resource that the states still had.
    async fn read_teardown(self, Locks { lock, stacks }: &Locks) -> Result<RunningTeardown> {
        let stack = stacks[0].clone();
        let mut nodes = Vec::new();
        for key in stacks {
            match state_with_journal(self.bucket, key).await {
                Ok(state) => nodes.extend(Node::all(state.iter().map(|state| (key.stack.as_str(), state)))),
                // The teardown deletes nothing of such a state.
                Err(unusable) if is_invalid_state(unusable.run_result) => {}
                Err(error) => return Err(error),
            }
        }
        let record = self.record(&stack, lock).await?;
        let entries = match &record {
            Some(record) => record.traces.listed.entries.clone(),
            None => leftovers::read(self.bucket, &stack).await?.entries.into_iter().map(|entry| (entry.key(), entry)).collect(),
        };
        if record.as_ref().is_some_and(|record| record.run.scope() == Scope::Leftovers) {
            nodes.clear();
        }
        Ok(RunningTeardown { stack, is_open: lock.is_open(), record, nodes, entries })
    }

    /// Finds the run record of the lock's holder, or returns `None` if it has no readable one. The ID of a run begins with its
    /// start, which is the `timestamp` of its lock.
    async fn record(self, stack: &StackKey, lock: &LockInfo) -> Result<Option<RunRecord>> {
        let id = run_id("", lock.timestamp.unwrap_or_default());
        let start = id.split('-').next().unwrap_or_default();
        let mut keys = keys_under(self.bucket, &format!("{}{start}", stack.run_records())).await?;
        keys.retain(|key| key.ends_with(".json") && !key.ends_with(".report.json"));
        for key in keys {
            let record = self.bucket.get(&key).await?.and_then(|object| migrate::run_record(&object.body).ok());
            if record.as_ref().is_some_and(|record| record.run.owner == lock.owner) {
                return Ok(record);
            }
        }
        Ok(None)
    }
}

/// Returns the risk that Ebb cannot tell whether a teardown still deletes the data.
fn unknown(why: &str, lock_owner: Option<String>) -> Risk {
    Risk {
        why: text::brief(&format!("Ebb cannot tell whether a teardown may still delete the data: {why}"), 400),
        lock_owner,
        is_of_lifecycle: false,
    }
}
