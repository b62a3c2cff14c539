//! Deletion protection of clusters, and of instances of RDS and Neptune.

use ebb_model::{Code, ErrorKind, Preflight};

use super::*;
use crate::testing::{assert_protection, in_progress};

const REFUSAL: &str = "Cannot delete protected Cluster, please disable deletion protection and try again.";

fn protected() -> impl Iterator<Item = fn() -> Bench> {
    CLUSTERS.into_iter().chain(INSTANCES).filter(|new| new().resource.resource_type != "AWS::DocDB::DBInstance")
}

#[tokio::test]
async fn a_protected_database_is_kept_without_remove_protection() {
    for mut bench in protected().map(|new| new()) {
        let script = describe(Script::new(), &bench, Some("available"), PROTECTED);
        let error = bench.next(script).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Protected, Code::Protected.to_string()));
        assert!(error.message.starts_with("deletion protection is on"), "{}", error.message);
        // Someone switched the protection on between the read and the delete.
        let script =
            refuse(describe(Script::new(), &bench, Some("available"), ""), &bench, "InvalidParameterCombination", REFUSAL);
        let error = bench.next(script).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Protected, Code::Protected.to_string()));
        assert!(error.message.starts_with("deletion protection is on") && error.message.contains(REFUSAL), "{}", error.message);
    }
}

#[tokio::test]
async fn the_protection_of_a_database_is_switched() {
    for new in protected() {
        let reads = |script: Script, on| describe(script, &new(), Some("available"), if on { PROTECTED } else { "" });
        let sets = |script: Script, on| switch(script, &new(), on);
        let fails = |script| refuse(reads(script, false), &new(), "AccessDenied", "no");
        assert_protection(new, &reads, &sets, &fails).await;
        let deleting = describe(Script::new(), &new(), Some("deleting"), PROTECTED);
        assert_eq!(
            new().preflight(&deleting.answering("DescribeDBInstances", crate::testing::NO_INSTANCES)).await,
            Preflight::Clear
        );
    }
}

#[tokio::test]
async fn the_switch_makes_no_change_that_waits_for_the_maintenance_window() {
    for mut bench in protected().map(|new| new()) {
        bench.run.options.remove_protection = true;
        let script = describe(Script::new(), &bench, Some("available"), PROTECTED);
        in_progress(bench.next(script).await);
        let script = switch(describe(Script::new(), &bench, Some("available"), PROTECTED), &bench, false);
        let script = delete(describe(script, &bench, Some("available"), ""), &bench, &[]);
        in_progress(bench.delete(&script).await);
        script.assert_done();
        assert!(!script.seen().iter().any(|sent| sent.contains("ApplyImmediately")), "{:?}", script.seen());
    }
}
