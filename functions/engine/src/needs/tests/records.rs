//! What the rule does with a resource that another stack records, too, and with one whose delete has begun.

use std::collections::BTreeMap;

use ebb_model::Run;
use serde_json::json;

use crate::graph::testing::graph;
use crate::marks::key_holders::key_holders;
use crate::needs::retain::Ending;
use crate::stored::mark::HolderKind;
use crate::stored::record::{DeleteRecord, Shared, SharedStage, StayRecord};
use crate::waves::begin;
use crate::{ResourceRecord, RunRecord, Status};

const KEY: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";

fn shared() -> Option<Shared> {
    Some(Shared { with: "Orders of Other".into(), stage: SharedStage::Recorded, part_of: None })
}

#[test]
fn a_table_that_another_stack_takes_over_needs_its_key_unless_this_run_deletes_it() {
    let graph = graph(json!([["Orders", "AWS::DynamoDB::Table", "orders", {"SSESpecification": {"KMSMasterKeyId": KEY}}]]));
    for (shared, status, expected) in [
        (shared(), Status::Waiting, &[HolderKind::Resource][..]),
        (shared(), Status::Retained, &[HolderKind::Resource]),
        (shared(), Status::Deleted, &[]),
        (None, Status::Waiting, &[]),
    ] {
        let run = Run { stack: "S".into(), region: "us-east-1".into(), ..Run::default() };
        let mut record = begin(run, &graph, BTreeMap::new(), Vec::new(), 1);
        let table = record.resources.get_mut("S/Orders").unwrap();
        table.stay.shared = shared;
        table.status = status;
        let holders = key_holders(&record, &graph).remove(KEY).unwrap_or_default();
        assert_eq!(Vec::from_iter(holders.iter().map(|holder| holder.kind)), expected, "{status:?}");
    }
}

#[test]
fn a_delete_that_has_begun_is_not_called_retained() {
    for (status, expected) in
        [(Status::Waiting, Status::Retained), (Status::InFlight, Status::InFlight), (Status::InProgress, Status::InProgress)]
    {
        let resources = BTreeMap::from([(
            "S/Key".to_owned(),
            ResourceRecord { status, delete: DeleteRecord { wave: 3, ..DeleteRecord::default() }, ..Default::default() },
        )]);
        let mut record = crate::RunRecord { resources, at: 1, ..Default::default() };
        Ending::FOR_DATA.give(&mut record, "S/Key", "a table needs it");
        let key = &record.resources["S/Key"];
        assert_eq!(key.status, expected);
        assert_eq!(key.delete.wave == 3, status != Status::Waiting, "the answer of its wave still counts");
    }
}

#[test]
fn a_shared_resource_is_retained_for_data_but_not_for_a_neighbour() {
    let mut record = RunRecord::default();
    record.resources.insert(
        "S/Key".to_owned(),
        ResourceRecord { stay: StayRecord { shared: shared(), ..StayRecord::default() }, ..Default::default() },
    );
    Ending::NEEDED.give(&mut record, "S/Key", "a neighbour needs it");
    assert_eq!(record.resources["S/Key"].status, Status::Waiting);
    Ending::FOR_DATA.give(&mut record, "S/Key", "a table needs it");
    assert_eq!(record.resources["S/Key"].status, Status::Retained);
}
