use ebb_model::{Code, Progress};
use serde_json::{Value, json};

use super::{CHANGE, CHANGED, LIST, page, record};
use crate::testing::{Bench, Script};

fn group(records: usize) -> Bench {
    let set = |n| json!({"Name": format!("r{n}.example.com."), "Type": "A", "ResourceRecords": ["10.0.0.1"]});
    let sets: Vec<Value> = (0..records).map(set).collect();
    Bench::new("AWS::Route53::RecordSetGroup", "Z1|Logical", json!({"HostedZoneName": "example.com.", "RecordSets": sets}))
}

/// Route 53 lists these records, one in each answer.
fn listing(script: Script, records: std::ops::Range<usize>, value: &str) -> Script {
    records.fold(script, |script, n| script.on(LIST, 200, page(&[record(&format!("r{n}.example.com."), "A", value)], None)))
}

#[tokio::test]
async fn the_records_that_exist_go_in_one_batch() {
    let script = listing(Script::new(), 0..2, "10.0.0.1").on(LIST, 200, page(&[], None)).on(CHANGE, 200, CHANGED);
    assert_eq!(group(3).delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(script.seen()[3].matches("<Change>").count(), 2);
    assert_eq!(group(1).delete(&Script::new().on(LIST, 200, page(&[], None))).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn a_large_group_takes_several_calls() {
    let mut bench = group(21);
    let first = bench.next(listing(Script::new(), 0..20, "10.0.0.1").on(CHANGE, 200, CHANGED)).await;
    assert!(matches!(first, Ok(Progress::InProgress { .. })), "{first:?}");
    assert_eq!(bench.next(listing(Script::new(), 20..21, "10.0.0.1").on(CHANGE, 200, CHANGED)).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn one_changed_record_keeps_the_group_if_its_zone_stays() {
    let second_is_changed = listing(listing(Script::new(), 0..1, "10.0.0.1"), 1..2, "10.9.9.9");
    for (records, script) in [(2, second_is_changed), (21, listing(Script::new(), 20..21, "10.9.9.9"))] {
        let mut bench = group(records);
        bench.parent_stays = true;
        let answer = bench.next(script).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::Changed, .. })), "{answer:?}");
    }
}

#[tokio::test]
async fn a_group_with_a_masked_name_gets_no_call() {
    let mut bench = group(2);
    bench.resource.properties["RecordSets"][1]["Name"] = "***".into();
    let answer = bench.next(Script::new()).await;
    assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MaskedAddress, .. })), "{answer:?}");
}
