use std::collections::BTreeMap;
use std::time::Duration;

use ebb_model::{Preflight, Reason};
use proptest::prelude::*;
use serde_json::{Value, json};

use super::*;
use crate::graph::testing;
use crate::stored::record::{CheckRecord, DeleteRecord};
use crate::{migrate, waves};

/// A record with everything in it that a record can hold.
fn full() -> RunRecord {
    let run = serde_json::from_value(json!({
        "runId": "20261130T154512123Z-1a2b3c4d", "execution": "arn:aws:states:us-east-1:123456789012:execution:m:n",
        "owner": "ebb@123456789012:us-east-1/m/n", "timestamp": 1, "account": "123456789012", "bucket": "b",
        "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": "S", "region": "us-east-1", "dryRun": false,
        "target": {"roleArn": "arn:aws:iam::210987654321:role/t", "externalId": "x"}, "options": {"lockWait": 7},
    }));
    let graph = testing::graph(json!([["Queue|a/b \"%2F\"", "AWS::SQS::Queue"], ["Ünïcode", "Custom::Thing"]]));
    let mut record = waves::begin(
        run.unwrap(),
        &graph,
        BTreeMap::from([("S".into(), "d".into())]),
        vec!["S/Old".into()],
        Instant::from_millis(5),
    );
    for (n, resource) in record.resources.values_mut().enumerate() {
        let n = n as u64 + 1;
        *resource = ResourceRecord {
            status: Status::InProgress,
            waited_for: Some("S/Other".into()),
            reason: Some(Reason::aws("X")),
            message: Some("because".into()),
            delete: DeleteRecord {
                crashes: 1,
                started_at: Instant::from_millis(n),
                accepted_at: Instant::from_millis(n),
                ended_at: Instant::from_millis(n),
                next_poll_at: Instant::from_millis(n),
                callback_context: json!({"token": ["t", 1.5]}).into(),
                already: true,
                wave: n,
                took: Duration::from_millis(n),
                ..DeleteRecord::default()
            },
            check: CheckRecord {
                is_in_flight: true,
                result: Some(Preflight::Refuses { reason: Code::DataGuard, message: "why".into() }),
                ..CheckRecord::default()
            },
            ..resource.clone()
        };
    }
    record.drain_until = Instant::from_millis(9);
    record.warn(ebb_model::Caution::General, "w");
    record.absent = true;
    record.run_error = Some(RunResult::Refused.because("guards"));
    record.ended = Some(Ended { result: RunResult::Partial, at: Instant::from_millis(11), message: Some("m".into()) });
    record
}

fn config(cases: u32) -> ProptestConfig {
    ProptestConfig { cases, failure_persistence: None, ..ProptestConfig::default() }
}

/// If a request comes a second time, Ebb compares the bytes.
#[test]
fn a_record_reads_back_as_written() {
    let body = serde_json::to_vec(&full()).unwrap();
    let again = migrate::run_record(&body).unwrap();
    assert_eq!(again, full());
    assert_eq!(serde_json::to_vec(&again).unwrap(), body);
}

#[test]
fn a_newer_record_is_refused_by_its_version() {
    let newer = json!({"recordVersion": RECORD_VERSION + 1, "run": "of another shape"}).to_string();
    assert_eq!(migrate::run_record(newer.as_bytes()), Err(RecordError::Newer(RECORD_VERSION + 1)));
    for junk in ["", "{", "null", "[]", "{}", r#"{"recordVersion": "1"}"#, r#"{"recordVersion": 1}"#, "\u{feff}{}"] {
        assert_eq!(migrate::run_record(junk.as_bytes()), Err(RecordError::Unreadable), "{junk}");
    }
}

#[test]
fn a_stack_has_no_resources_of_stacks_with_similar_names() {
    let mut record = full();
    record.resources.clear();
    for id in ["S/A", "S-2/B", "S~C/D", "S~C~E/F", "S/a/b|c", "S0/G"] {
        record.resources.insert(id.into(), ResourceRecord { status: Status::Deleted, ..ResourceRecord::default() });
    }
    let deleted_in = |stack: &str| record.deleted_in(stack).map(str::to_owned).collect::<Vec<_>>();
    assert_eq!(deleted_in("S"), ["A", "a/b|c"]);
    assert_eq!(
        (deleted_in("S~C"), deleted_in("S~C~E"), deleted_in("S-2")),
        (vec!["D".to_owned()], vec!["F".to_owned()], vec!["B".to_owned()])
    );
}

/// A resource whose delete is in progress stays in the state.
#[test]
fn only_deleted_resources_leave_the_state() {
    let mut record = full();
    record.resources.clear();
    use Status::{Blocked, Deleted, Failed, InFlight, InProgress, Retained, Skipped, Waiting};
    for status in [Waiting, InFlight, InProgress, Deleted, Retained, Skipped, Failed, Blocked] {
        record.resources.insert(format!("S/{status:?}"), ResourceRecord { status, ..ResourceRecord::default() });
    }
    assert_eq!(record.deleted_in("S").collect::<Vec<_>>(), ["Deleted"]);
}

proptest! {
    #![proptest_config(config(256))]

    #[test]
    fn any_bytes_can_be_read(body in prop::collection::vec(any::<u8>(), 0..200)) {
        prop_assert!(migrate::run_record(&body).is_err());
    }

    /// Ebb reads a changed record or refuses it, but never panics.
    #[test]
    fn a_changed_record_is_read_or_refused(at in any::<prop::sample::Index>(), cut in 0usize..30, put in "[\\[\\]{}\",:a0-9 \\\\]{0,3}") {
        let mut body = serde_json::to_vec(&full()).unwrap();
        let at = at.index(body.len());
        body.splice(at..(at + cut).min(body.len()), put.bytes());
        if let Ok(record) = migrate::run_record(&body) {
            let written = serde_json::to_vec(&record).unwrap();
            prop_assert_eq!(migrate::run_record(&written), Ok(record.clone()));
            let _ = (record.counts(), record.deleted_in("S").count());
        }
    }

    /// As [`a_changed_record_is_read_or_refused`], a whole member at a time.
    #[test]
    fn a_record_with_any_member_replaced_is_read_or_refused(at in any::<prop::sample::Index>(), with in 0usize..6) {
        let mut body = serde_json::to_value(full()).unwrap();
        let names: Vec<String> = body.as_object().unwrap().keys().cloned().collect();
        let values = [json!(null), json!(-1), json!(u64::MAX), json!("x"), json!([{}]), json!({"S/A": {"status": "gone"}})];
        body[&names[at.index(names.len())]] = values[with].clone();
        if let Ok(record) = migrate::run_record(body.to_string().as_bytes()) {
            let again: Value = serde_json::to_value(&record).unwrap();
            prop_assert_eq!(migrate::run_record(again.to_string().as_bytes()), Ok(record));
        }
    }
}
