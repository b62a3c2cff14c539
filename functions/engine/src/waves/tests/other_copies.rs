use std::collections::BTreeMap;

use serde_json::json;

use super::defaults::succeeds;
use super::{Bench, CLEAR};
use crate::neighbours::Neighbour;
use crate::retention::indexed_run::IndexedRun;
use crate::retention::write::shared::share;
use crate::stored::record::OtherCopies;
use crate::{Status, TaskResult};

const KEY: &str = "11111111-2222-4333-8444-555555555555";

#[test]
fn a_key_stays_for_the_backup_of_a_table_that_the_other_stack_gives_up_during_the_run() {
    for (found, expected) in [(Some(OtherCopies::Exist), Status::Retained), (None, Status::Deleted)] {
        let properties = json!({"SSESpecification": {"KMSMasterKeyId": KEY}});
        let mut bench = Bench::new(json!([
            ["Key", "AWS::KMS::Key", KEY],
            ["Orders", "AWS::DynamoDB::Table", "orders", properties, ["Key"]],
            ["Jobs", "AWS::SQS::Queue"],
        ]));
        let other = BTreeMap::from([("S/Orders".to_owned(), Neighbour { name: "Other".into(), is_certain: true })]);
        IndexedRun::with(&mut bench.record, &bench.graph, |state| share(state, &other));
        bench.plan(&[]);
        let answer = |task: &crate::Task| TaskResult {
            other_copies: if task.asks_for_copies { found } else { None },
            ..TaskResult::new(&task.id, task.step, CLEAR)
        };
        bench.plan(&bench.tasks().iter().map(answer).collect::<Vec<_>>());
        assert_eq!((bench.wave(), bench.status("Key")), (vec!["Jobs".to_owned()], Status::Waiting));

        IndexedRun::with(&mut bench.record, &bench.graph, |state| share(state, &BTreeMap::new()));
        while !bench.tasks().is_empty() {
            bench.plan(&bench.tasks().iter().map(succeeds).collect::<Vec<_>>());
        }
        assert_eq!((bench.status("Orders"), bench.status("Key")), (Status::Deleted, expected));
    }
}
