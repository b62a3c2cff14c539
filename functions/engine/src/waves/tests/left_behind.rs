//! A delete that leaves more behind than the run record has room for.

use ebb_model::provider::blockers::{Blocker, Class, Permits, check};
use serde_json::json;

use super::{Bench, CLEAR};
use crate::{TaskOutcome, TaskResult};

#[test]
fn the_run_warns_of_what_the_list_of_leftovers_lacks() {
    for (volumes, expected) in
        [(13, None), (500, None), (503, Some("lacks up to 3 of the things that the delete of S/Server has left"))]
    {
        let mut bench = Bench::new(json!([["Server", "AWS::EC2::Instance"]]));
        let volume = |n| Blocker { name: format!("the volume {n}"), class: Class::LeftBehind, identity: None, explanation: None };
        let blockers = Some(check(&(0..volumes).map(volume).collect::<Vec<_>>(), Permits::default()).blockers);
        bench.plan(&[]);
        bench.plan(&[TaskResult { blockers, ..bench.result("Server", CLEAR) }]);
        bench.plan(&bench.all(TaskOutcome::Deleted));
        let warning = bench.record.warnings.iter().find(|warning| warning.contains("list of leftovers"));
        assert_eq!(warning.is_some(), expected.is_some(), "{warning:?}");
        assert!(warning.zip(expected).is_none_or(|(warning, words)| warning.contains(words)), "{warning:?}");
    }
}
