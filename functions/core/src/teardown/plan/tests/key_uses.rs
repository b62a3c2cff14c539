//! What becomes of a key whose check has found data that the run deletes.

use serde_json::{Value, json};

use super::{Bench, CLEAR};
use crate::ports::blockers::Identity;
use crate::ports::encrypted::{Encrypted, EncryptedData};
use crate::record::leftovers::List;
use crate::stays::key_use::{Knowledge, judge};
use crate::teardown::plan::order_keys;
use crate::{Code, Status, TaskOutcome};

/// A run after its checks. AWS has listed the resource `Data` with the key.
fn checked(resource_type: &'static str, others: &[Value]) -> Bench {
    let mut rows = vec![json!(["Data", resource_type, "data", {"Name": "x"}, ["Key"]]), json!(["Key", "AWS::KMS::Key", "key-1"])];
    rows.extend_from_slice(others);
    let mut bench = Bench::with(rows.into(), json!({"skipFinalSnapshot": true}));
    bench.plan(&[]);
    let itself = Identity { resource_type: resource_type.into(), physical_id: "data".into() };
    let service = ebb_types::copies::service_of(resource_type).unwrap();
    let data =
        EncryptedData { found: vec![Encrypted { service, name: "data".into(), deleted_with: vec![itself] }], gaps: Vec::new() };
    let found = judge(&data, &Knowledge { record: &bench.record, assumed: &[], list: &List::default() });
    let mut results = bench.all(CLEAR);
    results.iter_mut().find(|result| result.id == "S/Key").unwrap().key_use = Some(Box::new(found));
    order_keys(&mut bench.record, &results);
    bench.plan(&results);
    bench
}

#[test]
fn for_each_store_the_key_goes_in_the_same_run_but_only_after_its_data_is_deleted() {
    for name in ebb_types::all().map(|entry| entry.name).filter(|name| ebb_types::copies::share_key_with(name)) {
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
