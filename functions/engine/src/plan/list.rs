//! The effects that a run record has, as people and programs get them.

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_model::cdkd::bucket_folder::DEPLOYMENT;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::provider::blockers::{Action, Finding};
use ebb_model::request::short_id;
use ebb_model::text::count;
use ebb_model::text::fit::fit;
use ebb_model::time::words::duration;
use ebb_model::{Instant, RequestOption, Run, text};

use super::{Affected, EffectGroup, EffectKind, interfaces};
use crate::leftovers::{Update, waiting_period};
use crate::log_groups::made_by_aws::LogFate;
use crate::stored::list::Kind;
use crate::stored::record::LogGroup;
use crate::stored::record::foreseen::{Effect, Offer};
use crate::{Graph, ResourceRecord, RunRecord, waves};

/// The longest reason, in bytes.
const MAX_WHY: usize = 400;

type Entry = (EffectKind, Affected);

/// For a dry run, what the teardown would do. For a teardown, the final snapshots and backups that it has left.
pub fn effects_in_record(record: &RunRecord) -> Vec<EffectGroup> {
    let entries = if record.run.dry_run { planned(record) } else { copies(record) };
    let mut groups: BTreeMap<EffectKind, Vec<Affected>> = BTreeMap::new();
    for (kind, affected) in entries {
        groups.entry(kind).or_default().push(affected);
    }
    let group = |(kind, resources): (EffectKind, Vec<Affected>)| EffectGroup {
        kind,
        what: what(kind, &record.run),
        count: resources.len(),
        resources,
    };
    groups.into_iter().map(group).collect()
}

/// What the records and the request alone tell, for a stack without a dry run. AWS and the neighbours are not asked.
pub fn effects_in_graph(run: &Run, graph: &Graph) -> Vec<EffectGroup> {
    let mut record = waves::begin(Run { dry_run: true, ..run.clone() }, graph, BTreeMap::new(), Vec::new(), Instant::EPOCH);
    super::note(&mut record, graph, &BTreeMap::new());
    effects_in_record(&record)
}

/// Drops resources from the longest lists until the JSON has at most `max_bytes`. Every group stays, with its count.
pub fn shorten(groups: &mut Vec<EffectGroup>, max_bytes: usize) {
    fit(groups, max_bytes, |groups, _| {
        let Some(longest) = groups.iter_mut().map(|group| &mut group.resources).max_by_key(|list| list.len()) else {
            return false;
        };
        let entries = longest.len();
        longest.truncate(entries - entries.div_ceil(4));
        entries > 0
    });
}

/// Returns the sentence that heads the resources with this kind of effect.
fn what(kind: EffectKind, run: &Run) -> String {
    let words = match kind {
        EffectKind::DataLost => "These are deleted with their contents",
        EffectKind::Emptied => "These are emptied, and what is in them is lost",
        EffectKind::MayBeEmptied => "These are retained, but a custom resource could empty them",
        EffectKind::BlockerDataLost => "What blocks these is removed, with its data",
        EffectKind::BlockerRemoved => "What blocks these is removed first",
        EffectKind::Waits => "These wait until AWS releases what blocks them",
        EffectKind::LateInterfaces => "Lambda releases the network interfaces of these functions only later",
        EffectKind::LeftBehind => "These leave something behind in AWS",
        EffectKind::SecretLost => "These secrets are deleted at once, and cannot be restored",
        EffectKind::KeyDeleted => {
            return format!("AWS deletes these keys after {}. Then nothing decrypts their data", waiting_period(run));
        }
        EffectKind::ChoiceOverridden => "Someone has saved or dismissed these, and your confirmation overrides that",
        EffectKind::SettingRemoved => {
            "These settings are in force for the whole account or region, and other stacks lose them, too"
        }
        EffectKind::Orphan => "Earlier deployments have left these in AWS, and they stay",
        EffectKind::Unprotected => "The protection of these is switched off",
        EffectKind::LogGroupDeleted => "These log groups are deleted, if AWS made them",
        EffectKind::EventsPurged => "The deployment events of this stack are deleted",
        EffectKind::FinalSnapshot if run.dry_run => "These are deleted after a final snapshot, which stays in AWS",
        EffectKind::FinalSnapshot => "These final snapshots stay in AWS",
        EffectKind::Backups => "AWS retains backups of these",
        EffectKind::Retained => "These stay in AWS",
        EffectKind::LogGroupStays => "These log groups stay, if AWS made them",
        EffectKind::Gone => "These need no delete, and are taken off the list of leftovers",
        EffectKind::Other => "",
    };
    words.to_owned()
}

/// Returns each effect that a dry run foresees, with what it affects. Empty if the run has an error or has noted no foresight.
fn planned(record: &RunRecord) -> Vec<Entry> {
    if record.run_error.is_some() {
        return Vec::new();
    }
    let Some(foresight) = record.foresight.as_ref() else { return Vec::new() };
    let stack = |name: &String| Affected { id: text::display(name), ..Affected::default() };
    let protected = |name| (EffectKind::Unprotected, because(stack(name), "the stack has terminationProtection"));
    let mut entries: Vec<Entry> = foresight.protected_stacks.iter().map(protected).collect();
    entries.extend(record.run.options.purge_events.then(|| (EffectKind::EventsPurged, stack(&record.run.stack))));
    for (id, row) in &record.resources {
        if row.would_be_deleted() {
            entries.extend(row.foreseen.effects.iter().map(|effect| entry_for_delete(record, id, effect)));
            entries.extend(blockers(record, id, row));
            if row.foreseen.leaves_interfaces {
                entries.push((EffectKind::LateInterfaces, because(affected(record, id), &interfaces::why(&record.run))));
            }
        } else if row.is_retained() {
            entries.push((EffectKind::Retained, retained(record, id, row)));
        } else if record.has_found_gone(row) {
            let mut ended = affected(record, id);
            if let Some(why) = record.traces.listed.entries.get(id).and_then(crate::stored::list::Entry::why_left_for_others) {
                ended = because(ended, why);
            }
            entries.push((EffectKind::Gone, ended));
        }
    }
    entries.extend(orphans(record));
    entries.extend(record.traces.log_groups.iter().filter_map(|(name, group)| log_group(record, name, group)));
    entries
}

/// Returns an effect for each orphan of the run, and for each candidate that gets an entry among the leftovers.
fn orphans(record: &RunRecord) -> impl Iterator<Item = Entry> {
    let mut orphans = Vec::new();
    for orphan in record.traces.other_orphans() {
        let resource_type = Some(orphan.resource_type.clone());
        orphans.push(Affected {
            id: orphan.id.clone(),
            resource_type,
            name: Some(orphan.physical_id.clone()),
            ..Affected::default()
        });
    }
    for candidate in record.traces.candidates.iter().filter(|candidate| candidate.has_entry()) {
        let affected = Affected {
            id: candidate.id.clone(),
            construct_path: candidate.facts.construct_path.clone(),
            resource_type: Some(candidate.resource_type.clone()),
            name: Some(candidate.physical_id.clone()).filter(|name| !name.is_empty()),
            ..Affected::default()
        };
        orphans.push(because(affected, candidate.reason()));
    }
    orphans.into_iter().map(|orphan| (EffectKind::Orphan, orphan))
}

/// Turns an effect of the delete of `id` into an entry of the plan. For `MayEmpty`, the entry is about the container.
fn entry_for_delete(record: &RunRecord, id: &str, effect: &Effect) -> Entry {
    let kind = match effect {
        Effect::MayEmpty(container) => {
            let handler = record.resources.get(id).and_then(|row| row.construct_path.as_deref());
            let handler = handler.unwrap_or(short_id(&record.run.stack, id));
            let emptied = short_id(&record.run.stack, container);
            let why = format!("Ebb calls the handler of {handler}. To prevent that, name {emptied} in retainResources");
            return (EffectKind::MayBeEmptied, because(affected(record, container), &why));
        }
        Effect::Emptied if record.resources.get(id).is_some_and(|row| row.resource_type == DEPLOYMENT) => {
            let why = "its handler deletes every file in its destination folder, in a bucket outside this stack";
            return (EffectKind::Emptied, because(affected(record, id), why));
        }
        Effect::OverridesChoice
            if record.resources.get(id).is_some_and(|row| ebb_catalog::is_custom_resource(&row.resource_type)) =>
        {
            return (EffectKind::ChoiceOverridden, because(affected(record, id), "its handler can empty saved data"));
        }
        Effect::OverridesChoice => EffectKind::ChoiceOverridden,
        Effect::DataLost => EffectKind::DataLost,
        Effect::Emptied => EffectKind::Emptied,
        Effect::SecretLost => EffectKind::SecretLost,
        Effect::KeyDeleted => EffectKind::KeyDeleted,
        Effect::Unprotected => EffectKind::Unprotected,
        Effect::FinalSnapshot => EffectKind::FinalSnapshot,
        Effect::Backups => EffectKind::Backups,
        Effect::SettingRemoved => EffectKind::SettingRemoved,
    };
    let has_snapshots = record.resources.get(id).is_some_and(|row| ebb_catalog::find(&row.resource_type).snapshot.is_some());
    let loses_backups = record.resources.get(id).is_some_and(|row| row.foreseen.loses_backups);
    let is_of_pool = record.resources.get(id).is_some_and(|row| ebb_catalog::parts::is_item_of_pool(&row.resource_type));
    let why = match kind {
        EffectKind::DataLost if is_of_pool => "its memberships are lost, although the pool stays",
        EffectKind::DataLost if loses_backups => "without a final snapshot, and with its automated backups",
        EffectKind::DataLost if has_snapshots => "without a final snapshot",
        EffectKind::FinalSnapshot if loses_backups => "AWS deletes its automated backups",
        _ => return (kind, affected(record, id)),
    };
    (kind, because(affected(record, id), why))
}

/// Returns an effect for each blocker that the delete removes, waits for or leaves, and one that counts those not listed.
/// A blocker that refuses the delete is the guard of its resource, and an uncertain one is a warning.
fn blockers(record: &RunRecord, id: &str, row: &ResourceRecord) -> Vec<Entry> {
    let entry = |found: &Finding| {
        let named = Affected { name: Some(text::display(&found.name)), ..affected(record, id) };
        Some(match found.action {
            Action::Remove { data: true } => (EffectKind::BlockerDataLost, named),
            Action::Remove { data: false } => (EffectKind::BlockerRemoved, named),
            Action::Wait { seconds } => {
                (EffectKind::Waits, because(named, &format!("that can take {}", duration(Duration::from_secs(seconds)))))
            }
            Action::Leave => (EffectKind::LeftBehind, named),
            Action::Nothing | Action::Refuse(_) | Action::Warn => return None,
        })
    };
    let mut entries: Vec<Entry> = row.check.blockers.listed.iter().filter_map(entry).collect();
    // The list ends with what matters least, so the others are at most as bad as its last one.
    if row.check.blockers.more > 0
        && let Some(&(kind, _)) = entries.last()
    {
        let more = Affected { name: Some(count(row.check.blockers.more, "more thing")), ..affected(record, id) };
        entries.push((kind, more));
    }
    entries
}

/// Describes a resource that stays, with the reason and the option that would delete it, if there is one.
fn retained(record: &RunRecord, id: &str, row: &ResourceRecord) -> Affected {
    let why = row.message.as_deref().unwrap_or("it is retained");
    let (more, option) = match &row.foreseen.offer {
        Some(Offer::Option(option)) => ("", Some(option.clone())),
        Some(Offer::NotAllowed) => {
            ("; Ebb's administrator can let teardowns delete it, with the parameter AllowDeleteRetained", None)
        }
        // It may still go as a leftover, like the log role of API Gateway once that has another one.
        Some(Offer::Spared) => ("; no option deletes it with the stack", None),
        Some(Offer::Confirm | Offer::ConfirmRetained) => ("", None),
        None => ("", record.option_that_deletes(id).map(str::to_owned)),
    };
    let in_cdk = match row.resource_type.as_str() {
        "AWS::ApiGateway::Account" => {
            ". Its role stays while API Gateway uses it. With cloudWatchRole: false, a RestApi leaves neither"
        }
        _ => "",
    };
    let mut retained = because(affected(record, id), &[why, more, in_cdk].concat());
    // The plan of a stack that writes to the group has it, too. Only the name shows that both mean the same one.
    if row.resource_type == LOG_GROUP {
        retained.name = Some(row.physical_id.clone());
    }
    Affected { option, ..retained }
}

/// Returns the effect that a log group is deleted or stays, or `None` if it has no fate of its own, or stays and is unlikely to
/// exist.
fn log_group(record: &RunRecord, name: &str, group: &LogGroup) -> Option<Entry> {
    let named = Affected { name: Some(text::display(name)), ..affected(record, &group.of) };
    let stays = match group.fate(record) {
        LogFate::Delete => return Some((EffectKind::LogGroupDeleted, named)),
        LogFate::None => return None,
        _ if !group.expected => return None,
        LogFate::OtherStack => because(named, "another stack records it"),
        LogFate::Stays(_) if group.is_only_left(record) => {
            let option = Some(RequestOption::DeleteLogs.field().to_owned()).filter(|option| record.run.may_offer(option));
            Affected { option, ..because(named, "AWS does not delete it with its resource") }
        }
        LogFate::Stays(why) => because(named, &why),
    };
    Some((EffectKind::LogGroupStays, stays))
}

/// Returns an effect for each final snapshot and for the backups that a teardown has left.
fn copies(record: &RunRecord) -> Vec<Entry> {
    let entries = Update::from_record(record).left.into_iter().filter_map(|left| match left.kind {
        Kind::FinalSnapshot => {
            let why = left.unverified.then(|| "Ebb has not seen it complete: check that it exists".to_owned());
            Some((EffectKind::FinalSnapshot, Affected { why, name: Some(left.physical_id), ..affected(record, &left.id) }))
        }
        Kind::Backups => Some((EffectKind::Backups, affected(record, &left.id))),
        _ => None,
    });
    entries.collect()
}

/// Describes the resource `id` for a plan, display-safe and without a reason. A leftover has its physical ID as its name.
fn affected(record: &RunRecord, id: &str) -> Affected {
    let row = record.resources.get(id);
    Affected {
        id: text::display(id),
        construct_path: row.and_then(|row| row.construct_path.as_deref()).map(text::display),
        resource_type: row.map(|row| text::display(&row.resource_type)),
        name: record.traces.listed.entries.get(id).map(|entry| text::display(&entry.physical_id)),
        ..Affected::default()
    }
}

/// Sets the reason, shortened to `MAX_WHY`.
fn because(affected: Affected, why: &str) -> Affected {
    Affected { why: Some(text::brief(why, MAX_WHY)), ..affected }
}
