//! How a deleted stack can come back. The request that frees its names is tried first, with the survey of a run. Otherwise it could
//! delete the bucket and the user pool, and leave the table that is in the way.

mod for_restore;
mod old_logs;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_engine::leftovers::Sort;
use ebb_engine::marks::holder::Gone;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::neighbours::Need;
use ebb_engine::restore::last_life::LastLife;
use ebb_engine::restore::since::Since;
use ebb_engine::restore::ways_back::{FreeingRequest, WaysBack, WithData, WithoutData};
use ebb_engine::stored::list::{Entry, Kind, List};
use ebb_engine::waves::{LeftoverFate, LeftoverFates, leftover_fates};
use ebb_model::cdkd::history::{StateNow, end_of_last_life};
use ebb_model::request::OnlyLeftovers;
use ebb_model::text::count;
use ebb_model::{Bucket, Code, Instant, RequestOption, Result, Run};
use ebb_store::cdkd::stack_history::Events;
use ebb_store::cdkd::state_file;
use ebb_store::leftovers::{adoptable, check_stack};
use ebb_store::lock;
use ebb_store::marks::retained::ListedMarks;
use serde_json::{Map, Value};

use super::forecast::Forecaster;
use crate::buckets::read_once::ReadOnce;
use crate::neighbours::Neighbourhood;
use crate::survey::only_leftovers::{Around, first_record, record_for, survey_of};

impl Forecaster<'_> {
    /// Works out how a deleted stack can be deployed again, with its data or without it, and what is in the way. `run` says where
    /// the stack is. `left` are those entries of its `list` that no state records.
    pub async fn ways_back(
        &self,
        bucket: &dyn Bucket,
        run: &Run,
        list: &List,
        left: &[Entry],
        is_for_restore: bool,
    ) -> Result<WaysBack> {
        let bucket = &ReadOnce::new(bucket);
        let since = read_since(bucket, run, left).await?;
        let life = LastLife::find(&run.stack, left, &list.entries, &since);
        let data = since.data();
        let mut saved = BTreeMap::new();
        if !data.is_empty() {
            let spared = ListedMarks::read(bucket).await?.spared(bucket, run, &data, &Gone::default()).await?;
            saved = Since::saved_among(&run.stack, &data, &spared);
        }
        let comeback = since.comeback(&run.stack, &list.entries, !saved.is_empty());
        let deps = self.deps_at(Instant::EPOCH);
        let in_the_way = life.in_the_way();
        let freeing_run = with_options(run, &in_the_way);
        let mut logs = life.old_logs(comeback);
        Box::pin(old_logs::add_causes(&mut logs, list, deps.neighbourhood(bucket, &freeing_run))).await?;
        let (old_logs, held_logs) = logs.into_iter().partition(|logs| logs.why_it_stays.is_none());
        let mut without_data = None;
        if !in_the_way.is_empty() {
            let freeing = Freeing { life: &life, list, left, in_the_way: &in_the_way };
            let found = Box::pin(freeing.find(deps.neighbourhood(bucket, &freeing_run))).await;
            let way = found.unwrap_or_else(|refusal| WithoutData { obstacles: vec![refusal.message], ..WithoutData::default() });
            without_data = Some(WithoutData { in_the_way: in_the_way.iter().map(|entry| life.name_of(entry)).collect(), ..way });
        }
        let is_undo_denied = self.guardrails.denies_option(RequestOption::ConfirmResources.field());
        let mut with_data = life.with_data();
        if let Some(way) = &mut with_data {
            way.has_saved = way.has_saved || has_choice_in_marks(way, bucket, run, left).await?;
        }
        let Run { stack, region, account, prefix, .. } = run.clone();
        let mut ways = WaysBack {
            stack,
            region,
            account,
            bucket: run.bucket.clone(),
            prefix,
            last_push: life.last_push,
            with_data,
            without_data,
            comeback,
            left_out: life.left_out(),
            exposed: life.exposed(),
            deleted_since: life.deleted_since(),
            old_logs,
            held_logs,
            saved,
            is_undo_denied,
            for_restore: None,
        };
        if is_for_restore {
            Box::pin(for_restore::add_facts(&mut ways, &life, &since, list, left, bucket, run)).await?;
        }
        Ok(ways)
    }
}

/// Says whether a mark has a choice for one of the way's imports. The list lacks a choice that was made during the teardown, or in
/// another stack.
async fn has_choice_in_marks(way: &WithData, bucket: &dyn Bucket, run: &Run, left: &[Entry]) -> Result<bool> {
    let is_imported =
        |entry: &&Entry| entry.is_data_for_choices() && way.import.get(entry.origin().1) == Some(&entry.physical_id);
    let paths = BTreeSet::from_iter(left.iter().filter(is_imported).map(|entry| MarkPaths::in_run(run).leftover(entry)));
    if paths.is_empty() {
        return Ok(false);
    }
    let marks = ListedMarks::read(bucket).await?.holders(bucket, paths).await?;
    Ok(marks.values().flatten().any(|holder| holder.kind.is_choice() || holder.is_unread()))
}

/// Reads what has happened since the teardown: the stack's present states, and the events of its deployments.
async fn read_since(bucket: &dyn Bucket, run: &Run, left: &[Entry]) -> Result<Since> {
    let mut since = Since::default();
    for key in lock::tree(bucket, run).await? {
        let state = state_file::read_written(bucket, &key).await?;
        since.states.extend(state.map(|state| (key.stack, state)));
    }
    if since.states.contains_key(&run.stack) {
        let events = Events::read(bucket, &run.key(), StateNow::MayExist).await?;
        // After `purgeEvents` and an import, there is no event at all.
        let has_start =
            events.runs.is_empty() && !left.is_empty() || end_of_last_life(&events.index, StateNow::MayExist).is_some();
        since.has_whole_life = has_start && events.gaps.0.is_empty();
        since.runs = events.runs;
    }
    if let Some(first) = left.iter().filter(|entry| entry.is_exposed_to_push()).map(|entry| &entry.run_id).min() {
        since.runs_of_all_lives = Events::after(bucket, &run.key(), first).await?.runs;
    }
    Ok(since)
}

/// The run with the fewest options that these entries need.
fn with_options(run: &Run, entries: &[&Entry]) -> Run {
    let mut run = run.clone();
    run.options.only_leftovers = Some(OnlyLeftovers::All);
    run.options.delete_data = true;
    run.options.delete_retained = entries.iter().any(|entry| entry.option() != Some(RequestOption::DeleteData.field()));
    run
}

struct Freeing<'a> {
    life: &'a LastLife<'a>,
    list: &'a List,
    left: &'a [Entry],
    in_the_way: &'a [&'a Entry],
}

/// What a run would do. Both maps are by the keys of the entries.
struct Tried {
    fates: LeftoverFates,
    /// Why the data stays that a confirmation may free, and that no one has saved.
    to_confirm: BTreeMap<String, String>,
    /// The entries whose templates had deletion protection.
    protected: BTreeSet<String>,
}

impl Freeing<'_> {
    /// Finds the request that deletes the leftovers in the way of a deployment, or the obstacles if one of them would stay. The
    /// error is that of a guardrail or a keep.
    async fn find(&self, at: Neighbourhood<'_>) -> Result<WithoutData> {
        let (around, state_key) =
            tokio::try_join!(Around::without_lists(at), check_stack(at.bucket, at.clock, at.run, at.guardrails))?;
        let mut run = at.run.clone();
        run.options.only_leftovers = Some(self.until_today(at, &around).await?);
        let mut tried = self.attempt(Neighbourhood { run: &run, ..at }, &around, state_key.as_deref()).await?;
        let mut overrides = Vec::new();
        for entry in self.in_the_way {
            run.options.remove_protection |= tried.protected.contains(&entry.key());
            if let Some(why) = tried.to_confirm.get(&entry.key()) {
                run.confirm_resources.push(entry.name_in_run());
                overrides.push(format!("{}, although {why}", self.life.name_of(entry)));
            }
        }
        if !overrides.is_empty() || run.options.remove_protection {
            tried = self.attempt(Neighbourhood { run: &run, ..at }, &around, state_key.as_deref()).await?;
        }
        let mut way = WithoutData::default();
        for entry in self.in_the_way {
            if let Some(why) = why_it_stays(entry, &tried.fates) {
                way.obstacles.push(format!("{} stays: {why}", self.life.name_of(entry)));
                way.import.extend(self.life.import_without_data(entry));
            }
        }
        if way.obstacles.is_empty() {
            let mut may_leave_some =
                self.left.iter().any(|entry| matches!(tried.fates.get(&entry.key()), Some(LeftoverFate::Needed { .. })));
            // The option applies to all that the request deletes, and not only to what is in the way.
            for entry in self.may_delete(&tried.fates).filter(|entry| tried.protected.contains(&entry.key())) {
                if run.options.remove_protection {
                    overrides.push(format!("{}, although it has deletion protection", self.life.name_of(entry)));
                } else {
                    may_leave_some = true;
                }
            }
            let deletes = self.deletes(&tried.fates);
            way.request = Some(FreeingRequest {
                options: run.options,
                confirm_resources: run.confirm_resources,
                deletes,
                may_leave_some,
                overrides,
            });
        }
        Ok(way)
    }

    /// The earliest time that covers all that is listed now, so that the request covers nothing that is left later.
    async fn until_today(&self, at: Neighbourhood<'_>, around: &Around) -> Result<OnlyLeftovers> {
        let mut list = self.list.clone();
        at.note_failed_pushes(&mut list, &around.states).await?;
        let mut latest = Instant::EPOCH;
        for entry in &list.entries {
            let file = adoptable::read(at.bucket, &at.run.key().sibling(entry.origin().0)).await?.unwrap_or_default();
            latest = latest
                .max(entry.last_wanted())
                .max(file.retained_at(&entry.resource_type, &entry.physical_id).unwrap_or(Instant::EPOCH));
        }
        Ok(OnlyLeftovers::Before(latest + Duration::from_millis(1)))
    }

    /// Works out what the run of `at` would do with each leftover, without asking AWS. Fails if a guardrail refuses it.
    async fn attempt(&self, at: Neighbourhood<'_>, around: &Around, state_key: Option<&str>) -> Result<Tried> {
        at.guardrails.check_run(at.run, &at.run.stack)?;
        at.guardrails.check_options(&at.run.stack, &at.run.options)?;
        let survey = Box::pin(survey_of(at, self.list, around, state_key, &Gone::default())).await?;
        let needed = survey.found.verdict.needed.clone();
        // A state that records a leftover would hide that someone has chosen to retain it.
        let without_states = record_for(at.run, &survey.graph, survey.choice.clone(), &Default::default(), at.clock.now());
        let (record, graph) = first_record(at.run, survey, at.clock.now());
        let mut to_confirm = BTreeMap::new();
        for (id, entry) in &record.traces.listed.entries {
            let is_chosen = without_states.resources.get(id).is_some_and(|row| row.has_reason(Code::RetainedByRequest));
            let why = match needed.get(id) {
                // A confirmation would take a key from the data that needs it.
                _ if is_chosen || entry.resource_type.starts_with("AWS::KMS::") && entry.kind != Kind::Orphan => continue,
                Some(Need::Retain(why)) => why.as_str(),
                _ if entry.kind == Kind::Orphan => "someone may have used it since its deployment failed",
                _ if !entry.notes.used_by.is_empty() => "a stack has used it lately",
                _ => continue,
            };
            to_confirm.insert(entry.key(), why.to_owned());
        }
        let nodes = graph.nodes().iter().filter(|node| has_protection(&node.row.properties));
        let protected = nodes.filter_map(|node| record.traces.listed.entries.get(&node.id)).map(Entry::key).collect();
        Ok(Tried { fates: leftover_fates(record, &graph), to_confirm, protected })
    }

    /// Returns the leftovers that the request may delete. What is only needed today counts, too, because the need can end before
    /// someone starts the request.
    fn may_delete(&self, fates: &LeftoverFates) -> impl Iterator<Item = &Entry> {
        self.left.iter().filter(|entry| fates.get(&entry.key()).is_some_and(|fate| !matches!(fate, LeftoverFate::Stays { .. })))
    }

    /// Returns the names of what the request may delete, for people. Copies and log groups are counted.
    fn deletes(&self, fates: &LeftoverFates) -> Vec<String> {
        let mut copies: BTreeMap<(Sort, String), usize> = BTreeMap::new();
        let mut logs = 0;
        for entry in self.may_delete(fates) {
            match entry.sort() {
                Sort::Logs => logs += 1,
                sort => *copies.entry((sort, self.life.name_of(entry))).or_default() += 1,
            }
        }
        let mut names = Vec::new();
        for ((_, name), copies) in copies {
            names.push(if copies == 1 { name } else { format!("{name} ({copies} copies)") });
        }
        names.extend((logs > 0).then(|| count(logs, "log group")));
        names
    }
}

/// Says whether the properties switch deletion protection on. A global table has it in each of its replicas. For a user pool, its
/// value is `ACTIVE`.
fn has_protection(properties: &Map<String, Value>) -> bool {
    let is_on = |value: &Value| *value == true || *value == "true" || *value == "ACTIVE";
    let mut replicas = properties.get("Replicas").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_object);
    properties.iter().any(|(name, value)| name.starts_with("DeletionProtection") && is_on(value)) || replicas.any(has_protection)
}

/// Returns why the entry would stay, or `None` if nothing speaks against its delete. What a check in AWS has refused last time
/// stays, too, such as a table with deletion protection.
fn why_it_stays<'a>(entry: &'a Entry, fates: &'a LeftoverFates) -> Option<&'a str> {
    match fates.get(&entry.key())? {
        LeftoverFate::Needed { why } | LeftoverFate::Stays { why } => Some(why),
        LeftoverFate::Deleted { .. } | LeftoverFate::Deferred => {
            entry.notes.refused_by_aws.as_ref().and(entry.stuck()).map(|stuck| &*stuck.why)
        }
    }
}
