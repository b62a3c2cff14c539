//! What becomes of a key whose check has found data that the run deletes.

use ebb_model::provider::blockers::Identity;
use ebb_model::provider::encrypted::{Encrypted, EncryptedData, Evidence, Gap};
use ebb_model::{Code, Reason};
use serde_json::{Value, json};

use super::{Bench, CLEAR, QUEUE, run};
use crate::graph::testing::rows_in;
use crate::retention::key_use::{Knowledge, judge};
use crate::stored::list::List;
use crate::waves::order_keys;
use crate::{Graph, Status, TaskOutcome};

/// A run after its checks. AWS has listed the resource `Data` with the key.
fn checked(resource_type: &'static str, others: &[Value]) -> Bench {
    let mut rows = vec![json!(["Data", resource_type, "data", {"Name": "x"}, ["Key"]]), json!(["Key", "AWS::KMS::Key", "key-1"])];
    rows.extend_from_slice(others);
    with_answer(Bench::with(rows.into(), json!({"skipFinalSnapshot": true})), resource_type)
}

fn with_answer(mut bench: Bench, resource_type: &'static str) -> Bench {
    bench.plan(&[]);
    let itself = Identity { resource_type: resource_type.into(), physical_id: "data".into() };
    let service = ebb_catalog::copies::service_of(resource_type).unwrap();
    let data = EncryptedData {
        found: vec![Encrypted { service, name: "data".into(), deleted_with: vec![itself], evidence: Evidence::Listed }],
        ..EncryptedData::default()
    };
    let found = judge(&data, &Knowledge { record: &bench.record, assumed: &[], list: &List::default() });
    let mut results = bench.all(CLEAR);
    results.iter_mut().find(|result| result.id.ends_with("/Key")).unwrap().key_use = Some(Box::new(found));
    order_keys(&mut bench.record, &results);
    bench.plan(&results);
    bench
}

#[test]
fn for_each_store_the_key_goes_in_the_same_run_but_only_after_its_data_is_deleted() {
    for name in ebb_catalog::all().map(|entry| entry.name).filter(|name| ebb_catalog::copies::share_key_with(name)) {
        for (outcome, expected) in [
            (TaskOutcome::Deleted, Status::InFlight),
            (TaskOutcome::Skipped, Status::Blocked),
            (TaskOutcome::Failed, Status::Blocked),
        ] {
            let mut bench = checked(name, &[]);
            assert_eq!(bench.wave(), ["Data"], "{name}");
            bench.plan(&[bench.result("Data", outcome.clone()).because(Code::MissingAddress, "why")]);
            assert_eq!(bench.status("Key"), expected, "{name} {outcome:?}");
        }
    }
}

#[test]
fn the_key_of_a_file_system_stays_for_the_final_backup_of_an_ontap_volume() {
    for (property, expected) in [("OntapConfiguration", Status::Retained), ("OpenZFSConfiguration", Status::Waiting)] {
        let volume = json!(["Volume", "AWS::FSx::Volume", "fsvol-1", {property: {}}, ["Data"]]);
        assert_eq!(checked("AWS::FSx::FileSystem", &[volume]).status("Key"), expected);
    }
}

#[test]
fn data_whose_delete_fails_blocks_its_key_in_a_nested_stack_however_it_depends_on_that() {
    for (outcome, expected) in [(TaskOutcome::Deleted, Status::Deleted), (TaskOutcome::Failed, Status::Blocked)] {
        let mut nodes = rows_in("S~Child", json!([["Key", "AWS::KMS::Key", "key-1"]]));
        let data = json!(["Data", "AWS::EC2::Volume", "data", {"Size": 1}, ["Jobs"]]);
        nodes.extend(rows_in("S", json!([data, ["Jobs", QUEUE, null, {}, ["Child"]], ["Child", "AWS::CloudFormation::Stack"]])));
        let mut bench = with_answer(Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({}))), "AWS::EC2::Volume");
        bench.plan(&[bench.result("Data", outcome).because(Code::Denied, "why")]);
        bench.delete_all();
        assert_eq!(bench.status("S~Child/Key"), expected);
    }
}

#[test]
fn an_alias_stays_with_its_key_only_if_data_reports_it_or_may_do_so() {
    const ID: &str = "11111111-1111-4111-8111-111111111111";
    let snapshot = Encrypted { service: "RDS", name: "saved".into(), deleted_with: Vec::new(), evidence: Evidence::Listed };
    let with_snapshot = EncryptedData { found: vec![snapshot], ..EncryptedData::default() };
    let throttle = Gap::Passing(Reason::aws("Throttling"));
    for (data, alias_stays) in [
        (with_snapshot.clone(), false),
        (EncryptedData { gaps: vec![("Redshift", Gap::Withheld)], ..with_snapshot.clone() }, false),
        (EncryptedData { has_alias: true, ..with_snapshot.clone() }, true),
        (EncryptedData { gaps: vec![("Redshift", Gap::Unfinished)], ..with_snapshot }, true),
        (EncryptedData { gaps: vec![("Redshift", throttle)], ..EncryptedData::default() }, true),
    ] {
        let alias = json!(["Alias", "AWS::KMS::Alias", "alias/data", {"TargetKeyId": ID}, ["Key"]]);
        let mut bench = Bench::new(json!([alias, ["Key", "AWS::KMS::Key", ID]]));
        bench.plan(&[]);
        let found = judge(&data, &Knowledge { record: &bench.record, assumed: &[], list: &List::default() });
        let mut result = bench.result("Key", CLEAR);
        result.key_use = Some(Box::new(found));
        bench.plan(&[result]);
        assert_eq!((bench.status("Key"), bench.row("Alias").is_retained()), (Status::Retained, alias_stays), "{data:?}");
    }
}

#[test]
fn a_key_stays_for_a_denied_list_but_not_for_a_service_that_the_account_lacks() {
    let bench = Bench::with(json!([["Key", "AWS::KMS::Key", "key-1"]]), json!({}));
    for (gap, stays) in [(Gap::Denied, true), (Gap::Withheld, false)] {
        let data = EncryptedData { gaps: vec![("RDS", gap)], ..EncryptedData::default() };
        assert_eq!(judge(&data, &Knowledge { record: &bench.record, assumed: &[], list: &List::default() }).why.is_some(), stays);
    }
}

#[test]
fn a_key_that_stays_names_its_most_certain_dependent_and_what_frees_it() {
    let bench = Bench::with(json!([["Key", "AWS::KMS::Key", "key-1"]]), json!({}));
    let mut data = EncryptedData::default();
    for (evidence, name, expected) in [
        (Evidence::NewerHiddenBucket, "the bucket b", "the bucket b, which Ebb may not read. Let its role call s3:GetEncryption"),
        (Evidence::Grant, "the function f", "has a grant for the function f. A later run can delete the key once that is gone"),
        (Evidence::Listed, "the table t", "encrypts the table t"),
    ] {
        data.found.push(Encrypted { service: "KMS", name: name.into(), deleted_with: Vec::new(), evidence });
        let found = judge(&data, &Knowledge { record: &bench.record, assumed: &[], list: &List::default() });
        // A missing answer would warn, and fail the job of a preview.
        assert!(!found.is_unanswered() && found.why.as_ref().is_some_and(|why| why.contains(expected)), "{found:?}");
    }
}
