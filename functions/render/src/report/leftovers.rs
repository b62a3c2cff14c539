//! What is still in AWS although nothing failed. The list of leftovers keeps the lasting part of it longer than the report.

use ebb_engine::leftovers::{Treatment, Update, why_key_waits};
use ebb_engine::log_groups::made_by_aws::LogFate;
use ebb_engine::stored::list::{Kind, LeftBy};
use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::cdkd::history::RecordAt;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Code, RunResult, Scope, text};
use serde::Serialize;

use crate::report::unprotected::{WHAT, is_unprotected};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Default)]
#[serde(rename_all = "camelCase")]
pub struct Leftover {
    /// `retained`, `shared`, `orphan`, `pendingDeletion`, `deregistered`, `underWay`, `unprotected`, `logGroup`, `backups` or `note`.
    pub kind: &'static str,
    /// `stack/LogicalId`.
    pub id: String,
    #[serde(rename = "type", skip_serializing_if = "String::is_empty")]
    pub resource_type: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub physical_id: String,
    pub what: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
}

/// Lists what the run has left in AWS apart from its failures, such as retained resources, orphans and keys that await their
/// deletion. A dry run leaves nothing.
pub(super) fn still_in_aws(record: &RunRecord, run_result: RunResult) -> Vec<Leftover> {
    if record.run.dry_run {
        return Vec::new();
    }
    let state_removed = matches!(run_result, RunResult::Deleted | RunResult::Empty);
    let state = match record.run.options.only_leftovers {
        Some(_) => "this run does not delete it",
        None if state_removed => "no state records it any more",
        None => "the state still records it",
    };
    let mut left = Vec::new();
    for (id, row) in &record.resources {
        let mut add = |kind, what: String, command| {
            let [id, resource_type, physical_id] = [id, &row.resource_type, &row.physical_id].map(|name| text::display(name));
            left.push(Leftover { kind, id, resource_type, physical_id, what, command });
        };
        let message = || row.message.as_deref().map(text::display).unwrap_or_default();
        match (row.status, row.resource_type.as_str()) {
            (Status::Retained, _) if !row.is_retained() => {}
            (Status::Retained, _) if row.stay.shared.is_some() => add("shared", message(), None),
            (Status::Retained, _) if row.has_reason(Code::HoldsRetained) => {
                add("retained", format!("it {}; {state}", message()), None);
            }
            (Status::Retained, _) if row.message.is_some() && !is_retained_by_policy(record, row) => {
                add("retained", format!("{}; {state}", message()), None);
            }
            (Status::Retained, _) => add("retained", format!("its DeletionPolicy retains it; {state}"), None),
            (Status::Deleted, name) if ebb_catalog::is_kms_key(name) => {
                add("pendingDeletion", why_key_waits(&record.run), rescue_key(&row.physical_id, &record.run.region));
            }
            (Status::Deleted, "AWS::ECS::TaskDefinition") => {
                add("deregistered", "it is deregistered; AWS still lists it as INACTIVE".into(), None);
            }
            (Status::InFlight | Status::InProgress, _) => {
                add("underWay", "its delete had not finished when the run ended; AWS may still finish it".into(), None);
            }
            _ => {}
        }
        if is_unprotected(row) {
            add("unprotected", WHAT.into(), None);
        }
        if let Some(found) = record.traces.key_uses.get(id).filter(|of| !of.withheld.is_empty() && row.status == Status::Deleted)
        {
            let services = text::display(&Vec::from_iter(found.withheld.iter().cloned()).join(", "));
            add(
                "note",
                format!("Ebb could not ask what it encrypts in {services}: AWS denies that, or the region lacks it"),
                None,
            );
        }
        // Such as the name of a final snapshot.
        if row.status == Status::Deleted
            && let Some(note) = row.message.as_deref()
        {
            add("note", text::display(note), None);
        }
    }
    let what = format!("an earlier deployment or rollback left it in AWS, and this run did not delete it; {state}");
    let orphan = Leftover { kind: "orphan", what, ..Leftover::default() };
    for id in record.orphans.iter().map(|id| text::display(id)) {
        let is_candidate = record.traces.candidates.iter().any(|it| it.id == id && it.record_at == Some(RecordAt::Orphans));
        if !is_candidate || !record.takes_effect() {
            left.push(Leftover { id, ..orphan.clone() });
        }
    }
    left.extend(made_by_aws(record));
    for candidate in record.traces.candidates.iter().filter(|candidate| candidate.treatment() == Treatment::Reported) {
        left.push(Leftover {
            id: candidate.id.clone(),
            resource_type: candidate.resource_type.clone(),
            physical_id: candidate.physical_id.clone(),
            what: format!("{}. Ebb does not know whether it still exists, so only this report names it", candidate.why),
            ..orphan.clone()
        });
    }
    left
}

/// Says whether it is certain that the resource's `DeletionPolicy` has retained it. With `deleteRetained`, among leftovers and
/// for a `Custom::LogRetention`, the same code stands for several reasons.
fn is_retained_by_policy(record: &RunRecord, row: &ResourceRecord) -> bool {
    let options = &record.run.options;
    row.has_reason(Code::Retained)
        && !options.delete_retained
        && options.scope() == Scope::Stack
        && row.resource_type != "Custom::LogRetention"
}

/// Lists the log groups and backups that the run has left, and what no state recorded.
fn made_by_aws(record: &RunRecord) -> Vec<Leftover> {
    let is_deleted = |name: &str| record.traces.log_groups.get(name).is_some_and(|group| group.is_deleted(record, name));
    let listed = Update::from_record(record).left.into_iter().filter_map(|entry| {
        let (kind, what) = match entry.kind {
            // The list has it because it may come back, but the run has not left it.
            Kind::LogGroup if is_deleted(&entry.physical_id) => return None,
            Kind::LogGroup => ("logGroup", format!("if AWS made this log group, it stays: {}", entry.why)),
            Kind::Backups => ("backups", entry.why),
            _ if entry.facts.was_candidate => ("orphan", entry.why),
            Kind::Orphan if entry.unverified || entry.cause == Some(LeftBy::LeftBehind) => ("orphan", entry.why),
            _ => return None,
        };
        Some(Leftover {
            kind,
            id: entry.id,
            resource_type: entry.resource_type,
            physical_id: entry.physical_id,
            what,
            command: None,
        })
    });
    let other_groups = record.traces.log_groups.iter().filter(|(_, group)| group.fate(record) == LogFate::OtherStack);
    let other_groups = other_groups.map(|(name, group)| Leftover {
        kind: "logGroup",
        id: text::display(&group.of),
        resource_type: LOG_GROUP.into(),
        physical_id: text::display(name),
        what: "another stack records this log group, so it stays".into(),
        command: None,
    });
    listed.chain(other_groups).collect()
}

/// Returns the shell command that cancels a key's deletion and enables it, or `None` unless `id` and `region` are safe to paste.
fn rescue_key(id: &str, region: &str) -> Option<String> {
    let safe = |text: &str| !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || ":/-".contains(c));
    (safe(id) && safe(region)).then(|| crate::command::Ebb::default().rescue_key(id, region, "").join(" && "))
}
