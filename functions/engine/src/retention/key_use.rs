//! A KMS key is judged by what it encrypts. Its check lists the databases, volumes, snapshots and backups that report it, and the
//! resources for which services have grants. The key stays for each of them that this run does not delete, however long that takes.
//!
//! For example, a stack has a key, a database and an instance. The lists show the database, the instance's root volume, and a
//! snapshot that someone has copied. The first two end with resources of the run, so the key would only wait for their deletes.
//! But nothing deletes the snapshot, so the key is retained. It needs no mark, because every later run asks again.
//!
//! A listing is incomplete if it fails or is denied, stays throttled for five minutes, or takes more than 20 seconds in each
//! try. The key then stays. If the account cannot use a service at all, the key stays only if the stack, its leftovers or a mark
//! name data of that service.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::provider::blockers::{Course, Recorded};
use ebb_model::provider::encrypted::{Encrypted, EncryptedData, Evidence, Gap};
use ebb_model::text;

use crate::stored::list::List;
use crate::stored::record::KeyUse;
use crate::{ResourceRecord, RunRecord};

/// Limits how many resources a key can wait for, because a task's result has room for only so many positions. A key with more
/// data stays until a later run finds that data gone.
const MOST_AWAITED: usize = 80;

/// Holds what a run knows in addition to the lists that AWS has returned.
pub struct Knowledge<'a> {
    pub record: &'a RunRecord,
    /// Other runs delete these resources first. Only a dry run may assume that.
    pub assumed: &'a [Recorded],
    /// This is the stack's list of leftovers. It counts only if a service withholds an answer.
    pub list: &'a List,
}

/// Decides from the `data` that a key encrypts whether the key stays, or for which deletes of this run it has to wait.
pub fn judge(data: &EncryptedData, known: &Knowledge<'_>) -> KeyUse {
    let mut verdict = KeyUse::default();
    let mut lasting: BTreeMap<Evidence, BTreeSet<String>> = BTreeMap::new();
    let going: Vec<Option<Recorded>> = known.record.resources.values().map(if_going).collect();
    for found in data.found.iter().filter(|found| !known.assumed.iter().any(|other| ends_with(found, other))) {
        match going.iter().position(|own| own.as_ref().is_some_and(|own| ends_with(found, own))) {
            Some(position) if verdict.after.len() < MOST_AWAITED => _ = verdict.after.insert(position),
            _ => {
                lasting.entry(found.evidence).or_default().insert(text::brief(&found.name, 140));
                verdict.data_in.insert(found.service.to_owned());
            }
        }
    }
    let silent = data.gaps.iter().map(|(service, _)| *service);
    let unanswered = silent.filter(|service| known.names_data_of(service)).map(str::to_owned).collect();
    // A list that Ebb has not read may report the key by an alias. Without that alias, a later run would not find such data.
    let has_unread_list = data.gaps.iter().any(|(service, gap)| *gap != Gap::Withheld || known.names_data_of(service));
    let needs_aliases = data.has_alias || has_unread_list;
    if let Some((evidence, names)) = lasting.pop_first() {
        let why = why_it_stays(evidence, &text::first(&Vec::from_iter(names), 2, ", "));
        return KeyUse { why: Some(why), data_in: verdict.data_in, needs_aliases, unanswered, ..KeyUse::default() };
    }
    for (service, gap) in &data.gaps {
        let cause = match gap {
            Gap::Withheld if !known.names_data_of(service) => {
                verdict.withheld.insert((*service).to_owned());
                continue;
            }
            Gap::Withheld | Gap::Denied => "Ebb may not list that: deploy the current template of its role".to_owned(),
            Gap::Hidden(item) => {
                format!("Ebb may not read {}: allow that to its role, also in any policy that denies it", text::brief(item, 100))
            }
            Gap::Passing(reason) => {
                format!("AWS did not list that ({}), so a later run asks again", text::brief(reason.name(), 60))
            }
            Gap::Unfinished => "Ebb could not list all of that, so a later run asks again".to_owned(),
        };
        let why = format!("may encrypt data of {service}. {cause}");
        return KeyUse { why: Some(why), needs_aliases, unanswered, ..KeyUse::default() };
    }
    KeyUse { needs_aliases, ..verdict }
}

/// Says for which resources the key stays. Where Ebb cannot see the data itself, it also says what frees the key.
fn why_it_stays(evidence: Evidence, names: &str) -> String {
    match evidence {
        Evidence::Listed => format!("encrypts {names}"),
        Evidence::Grant => format!("has a grant for {names}. A later run can delete the key once that is gone"),
        Evidence::NewerHiddenBucket => format!(
            "may encrypt {names}, which Ebb may not read. Let its role call s3:GetEncryptionConfiguration there, so that a later \
             run can tell"
        ),
    }
}

/// Returns the type and the ID of a resource if the run is going to delete it. Its check can still be in flight.
pub fn if_going(row: &ResourceRecord) -> Option<Recorded> {
    let ResourceRecord { resource_type, physical_id, .. } = row;
    row.is_open().then(|| Recorded {
        resource_type: resource_type.clone(),
        physical_id: physical_id.clone(),
        course: Course::Goes,
    })
}

/// Says whether the delete of `resource` also deletes the `found` data.
fn ends_with(found: &Encrypted, resource: &Recorded) -> bool {
    found.deleted_with.iter().any(|identity| resource.is(identity))
}

impl Knowledge<'_> {
    /// Says whether the stack's resources, orphans or leftovers name data of this AWS service. Data that a mark names needs no
    /// look here: its mark retains the key until its service has answered.
    fn names_data_of(&self, service: &str) -> bool {
        let traces = &self.record.traces;
        let mut types: Vec<&String> = self.record.resources.values().map(|row| &row.resource_type).collect();
        types.extend(traces.candidates.iter().map(|candidate| &candidate.resource_type));
        types.extend(traces.orphans.iter().map(|orphan| &orphan.resource_type));
        types.extend(self.list.entries.iter().map(|entry| &entry.resource_type));
        types.iter().any(|name| ebb_catalog::copies::service_of(name) == Some(service))
            || self.list.entries.iter().any(|entry| entry.notes.data_in.contains(service))
    }
}
