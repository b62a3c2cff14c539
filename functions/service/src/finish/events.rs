//! Writes the run as cdkd's deployment events, so that `cdkd events` shows it together with the deployments. Failures are
//! warnings.

use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::id::nesting;
use ebb_model::time::millis;
use ebb_model::{Bucket, Clock, Instant, Scope};
use ebb_render::report::output::end_of;
use ebb_render::report::reason::{aws_code, reason};
use ebb_store::cdkd::event_log::{purge_events, write_run, write_stream};
use ebb_store::lock::read_fence;
use ebb_store::{Counts, Event, EventError, EventResult, EventType, RunEvents};

/// Writes the run's events and adds the run to the index. If the request has `purgeEvents` and the teardown is complete, deletes
/// all events of the stack instead. A `repeated` finish does only what is still missing. Returns warnings.
pub(crate) async fn publish(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, repeated: bool) -> Vec<String> {
    // cdkd would take the run for a destroy of the stack.
    if record.run.scope() == Scope::Leftovers {
        return Vec::new();
    }
    let key = record.run.key();
    let clean = record.ended.as_ref().is_some_and(|ended| ended.result.succeeds());
    if clean && record.run.options.purge_events {
        // The stack may have been deployed again since, with new events.
        if repeated && !is_unused(bucket, clock, record).await {
            return Vec::new();
        }
        return purge_events(bucket, &key).await;
    }
    // Lists and sweeps find a cancelled first deployment by events that are newer than the index.
    if !clean && record.resources.is_empty() && is_without_state(bucket, record).await {
        return Vec::from_iter(write_stream(bucket, &key, &record.run.run_id, &run_events(record).events).await.err());
    }
    if repeated && is_indexed(bucket, record).await {
        return Vec::new();
    }
    write_run(bucket, &key, &run_events(record)).await
}

/// Whether the stack has no state, and no lock of another holder.
async fn is_unused(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> bool {
    use ebb_engine::lock::{FenceView, Shut};
    let key = record.run.key();
    let free = match read_fence(bucket, clock, &key, &record.run).await {
        Ok(FenceView::Shut(Shut::Missing)) => true,
        Ok(view) => !view.is_lost(),
        Err(_) => false,
    };
    free && matches!(bucket.get(&key.state()).await, Ok(None))
}

/// Says whether the stack is known to have no written state, but only one that Ebb makes up from its journal.
async fn is_without_state(bucket: &dyn Bucket, record: &RunRecord) -> bool {
    matches!(ebb_store::cdkd::state_file::read(bucket, &record.run.key()).await, Ok(Some(file)) if file.is_of_journal())
}

/// Says whether the index of the stack's events names this run. Returns `false` if it cannot be read.
async fn is_indexed(bucket: &dyn Bucket, record: &RunRecord) -> bool {
    let index = bucket.get(&record.run.key().events_index()).await;
    let names = |body: &[u8]| String::from_utf8_lossy(body).contains(&record.run.run_id);
    matches!(index, Ok(Some(object)) if names(&object.body))
}

/// The events of a run. As in cdkd, there are events for a nested stack, but not for its resources.
pub(crate) fn run_events(record: &RunRecord) -> RunEvents {
    let key = record.run.key();
    let (run_result, finished_at, message) = end_of(record);
    let result = if run_result.succeeds() { EventResult::Succeeded } else { EventResult::Failed };
    let rows: Vec<(&str, &ResourceRecord)> = record.in_stack(&key.stack).collect();

    let mut dated: Vec<(Instant, Event)> = rows.iter().flat_map(|(id, row)| row_events(record, id, row)).collect();
    // The sort is stable, so the start of a delete stays before its end.
    dated.sort_by_key(|(at, _)| *at);
    let mut events = vec![Event::run_started(record.started_at, &key)];
    events.extend(dated.into_iter().map(|(_, event)| event));

    let count = |wanted: &[Status]| rows.iter().filter(|(_, r)| wanted.contains(&r.status)).count() as u32;
    let (deleted, skipped) = (count(&[Status::Deleted]), count(&[Status::Skipped]));
    let counts = Counts { deleted, skipped, failed: count(&[Status::Failed, Status::Blocked]), ..Counts::default() };
    let error = (!run_result.succeeds()).then(|| EventError::new(run_result.name(), message, None));
    let took = finished_at - record.started_at;
    events.push(Event::run_finished(finished_at, &key.stack, result, counts, error).took(millis(took)));
    RunEvents { run_id: record.run.run_id.clone(), started_at: record.started_at, finished_at, result, events }
}

/// The start and the end of a resource's delete, if there were any.
fn row_events(record: &RunRecord, id: &str, row: &ResourceRecord) -> Vec<(Instant, Event)> {
    let stack = &record.run.stack;
    let event = |at, kind| {
        let event = Event::resource(at, kind, stack, id, &row.resource_type);
        if row.physical_id.is_empty() { event } else { event.physical_id(&row.physical_id) }
    };
    let began = began(record, id, row);
    let mut events = Vec::from_iter(began.map(|at| (at, event(at, EventType::ResourceStarted))));
    let kind = match row.status {
        Status::Deleted => EventType::ResourceSucceeded,
        Status::Retained => EventType::ResourceRetained,
        Status::Skipped => EventType::ResourceSkipped,
        // cdkd has no blocked resources: it tries to delete them, which fails.
        Status::Failed | Status::Blocked => EventType::ResourceFailed,
        Status::Waiting | Status::InFlight | Status::InProgress => return events,
    };
    let at = row.delete.ended_at.max(began.unwrap_or(Instant::EPOCH));
    let mut ended = event(at, kind).took(began.map_or(0, |began| millis(at - began)));
    let (code, message) = reason(row);
    let (code, reason) = (code.unwrap_or("Failed"), message.unwrap_or_default());
    match row.status {
        Status::Failed | Status::Blocked => ended = ended.failed_with(EventError::new(code, reason, aws_code(row))),
        Status::Skipped => ended = ended.reason(if reason.is_empty() { code } else { reason }),
        _ => {}
    }
    events.push((at, ended));
    events
}

/// When the delete of a resource started. For a nested stack, when the first delete of its resources started.
fn began(record: &RunRecord, id: &str, row: &ResourceRecord) -> Option<Instant> {
    let child = nesting::nested_name(&record.run.stack, id);
    let below = record.resources.range(child.clone()..).take_while(|(id, _)| id.starts_with(&child));
    let within = below.filter(|(id, _)| nesting::id_within(id, &child).is_some());
    let first = within.map(|(_, row)| row.delete.started_at).filter(|at| at.is_set()).min();
    first.or(Some(row.delete.started_at)).filter(|at| at.is_set())
}

#[cfg(test)]
mod tests {
    use ebb_model::RunResult;
    use ebb_testing::records::partial;
    use serde_json::{Value, json};

    use super::*;
    use crate::finish::testing::{Fixture, foreign_lock};

    fn lines(record: &RunRecord) -> Vec<Value> {
        run_events(record).events.iter().map(|event| serde_json::to_value(event).unwrap()).collect()
    }

    /// A retained resource has no start.
    #[test]
    fn the_stream_tells_what_happened_in_order() {
        let mut lines = lines(&partial());
        assert_eq!(lines[0]["cdkdVersion"], concat!("ebb/", env!("CARGO_PKG_VERSION")));
        lines[0]["cdkdVersion"] = "ebb/its version".into();
        insta::assert_json_snapshot!(lines);
    }

    #[test]
    fn a_delete_that_has_not_ended_has_a_start_event_only() {
        let mut record = partial();
        let row = record.resources.get_mut("S/Queue").unwrap();
        (row.status, row.delete.ended_at) = (Status::InFlight, Instant::EPOCH);
        let all = lines(&record);
        let event_types: Vec<&Value> = all.iter().filter(|e| e["logicalId"] == "Queue").map(|e| &e["eventType"]).collect();
        assert_eq!(event_types, ["RESOURCE_STARTED"]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_repeated_finish_writes_what_is_missing() {
        let fixture = Fixture::new();
        let record = partial();
        let key = record.run.key();
        assert!(publish(&*fixture.bucket, fixture.clock(), &record, true).await.is_empty());
        let first = fixture.keys();
        assert_eq!(first, [key.events(&record.run.run_id), key.events_index()]);
        fixture.put(&key.events_index(), &format!("{{\"runs\":[\"{}\"]}}", record.run.run_id));
        publish(&*fixture.bucket, fixture.clock(), &record, true).await;
        let index: Value = serde_json::from_str(&fixture.body(&key.events_index()).unwrap()).unwrap();
        assert_eq!(index, json!({"runs": [record.run.run_id]}), "the index has not changed");
    }

    #[tokio::test(start_paused = true)]
    async fn a_purge_keeps_the_events_of_a_stack_that_was_deployed_again() {
        let mut record = partial();
        record.run.options.purge_events = true;
        if let Some(ended) = &mut record.ended {
            ended.result = RunResult::Deleted;
        }
        let key = record.run.key();
        for (lock, state, repeated, are_deleted) in [
            (None, None, false, true),
            (None, None, true, true),
            (Some(foreign_lock()), None, true, false),
            (None, Some("{}"), true, false),
        ] {
            let fixture = Fixture::new();
            fixture.put(&key.events("20250101T000000000Z-00000000"), "");
            for (key, body) in [(key.lock(), lock.as_deref()), (key.state(), state)] {
                body.inspect(|body| fixture.put(&key, body));
            }
            assert_eq!(publish(&*fixture.bucket, fixture.clock(), &record, repeated).await, Vec::<String>::new());
            assert_eq!(
                !fixture.keys().iter().any(|key| key.contains("/deployments/")),
                are_deleted,
                "{lock:?} {state:?} {repeated}"
            );
        }
        let mut incomplete = record;
        if let Some(ended) = &mut incomplete.ended {
            ended.result = RunResult::Partial;
        }
        let fixture = Fixture::new();
        publish(&*fixture.bucket, fixture.clock(), &incomplete, false).await;
        assert!(fixture.body(&key.events(&incomplete.run.run_id)).is_some());
    }
}
