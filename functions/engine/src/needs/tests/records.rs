//! What the rule does with a resource that another stack records, too.

use std::collections::BTreeMap;

use ebb_model::{Instant, Run};
use serde_json::json;

use crate::Status;
use crate::graph::testing::graph;
use crate::marks::key_holders::key_holders;
use crate::stored::mark::HolderKind;
use crate::stored::record::{Shared, SharedStage};
use crate::waves::begin;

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
        let mut record = begin(run, &graph, BTreeMap::new(), Vec::new(), Instant::from_millis(1));
        let table = record.resources.get_mut("S/Orders").unwrap();
        table.stay.shared = shared;
        table.status = status;
        let holders = key_holders(&record, &graph).remove(KEY).unwrap_or_default();
        assert_eq!(Vec::from_iter(holders.iter().map(|holder| holder.kind)), expected, "{status:?}");
    }
}
