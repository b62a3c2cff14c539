//! Databases without a final snapshot, a deletion protection or a global cluster.

use ebb_model::{Code, ErrorKind, Progress};
use serde_json::json;

use super::*;
use crate::testing::in_progress;

#[tokio::test]
async fn a_database_is_deleted_and_polled_until_it_does_not_exist() {
    for mut bench in databases() {
        let name = bench.resource.resource_type.clone();
        let script = delete(describe(Script::new(), &bench, Some("available"), ""), &bench, &[]);
        assert_eq!(in_progress(bench.next(script).await), (30, "the database is being deleted".to_owned()), "{name}");
        for _ in 0..2 {
            bench.pass(30);
            let script = describe(Script::new(), &bench, Some("deleting"), "");
            assert_eq!(in_progress(bench.next(script).await).0, 30, "{name}");
        }
        let script = describe(Script::new(), &bench, None, "");
        assert_eq!(bench.next(script).await, Ok(Progress::DELETED), "{name}");
    }
}

/// AWS returns an error or a list without the database.
#[tokio::test]
async fn a_missing_database_counts_as_deleted() {
    for mut bench in databases() {
        let script = describe(Script::new(), &bench, None, "");
        assert_eq!(bench.next(script).await, Ok(Progress::AlreadyGone));
        let about = call(&bench, "Describe", &[]);
        let script = Script::new().query_error(&wants(&about), words(&bench).not_found, "no");
        assert_eq!(bench.next(script).await, Ok(Progress::AlreadyGone));
        // The database was deleted between the read and the delete.
        let script = describe(Script::new(), &bench, Some("available"), "");
        let script = refuse(script, &bench, words(&bench).not_found, "no");
        assert_eq!(bench.next(script).await, Ok(Progress::AlreadyGone));
    }
    for new in INSTANCES {
        let script = Script::new().query_error(&["DescribeDBInstances"], "DBInstanceNotFoundFault", "no");
        assert_eq!(new().next(script).await, Ok(Progress::AlreadyGone));
    }
}

/// SkipFinalSnapshot is false by default, and then AWS rejects a delete without a snapshot name. The delete of a DocumentDB
/// instance has neither parameter.
#[tokio::test]
async fn the_delete_skips_the_snapshot_where_it_has_the_parameter() {
    for mut bench in databases() {
        let script = delete(describe(Script::new(), &bench, Some("available"), ""), &bench, &[]);
        bench.delete(&script).await.unwrap();
        let sent = script.seen().pop().unwrap();
        let says = bench.resource.resource_type != "AWS::DocDB::DBInstance";
        assert_eq!(sent.contains("SkipFinalSnapshot=true"), says, "{sent}");
        assert_eq!(sent.contains("SkipFinalSnapshot"), says, "{sent}");
        assert!(!sent.contains("FinalDBSnapshotIdentifier") && !sent.contains("DeleteAutomatedBackups"), "{sent}");
    }
}

/// AWS deletes them by default, and nothing can restore them.
#[tokio::test]
async fn the_automated_backups_stay_if_the_template_keeps_them() {
    for new in [CLUSTERS[0], INSTANCES[0]] {
        for value in [json!(false), json!("false"), json!("False")] {
            let mut bench = new();
            bench.resource.properties.insert("DeleteAutomatedBackups".into(), value);
            let script = describe(Script::new(), &bench, Some("available"), "");
            let script = delete(script, &bench, &["DeleteAutomatedBackups=false"]);
            in_progress(bench.next(script).await);
        }
    }
}

/// AWS would answer a second delete with a state error, which does not mean that the delete failed.
#[tokio::test]
async fn a_database_that_is_being_deleted_is_only_polled() {
    for mut bench in databases() {
        let script = describe(Script::new(), &bench, Some("deleting"), PROTECTED);
        assert_eq!(in_progress(bench.next(script).await).0, 30);
        // Another delete came between the read and this delete.
        let script =
            refuse(describe(Script::new(), &bench, Some("available"), ""), &bench, words(&bench).busy, "already being deleted");
        in_progress(bench.next(script).await);
        let script = describe(Script::new(), &bench, None, "");
        assert_eq!(bench.next(script).await, Ok(Progress::DELETED));
    }
}

#[tokio::test]
async fn a_delete_without_effect_is_sent_again() {
    for mut bench in databases() {
        for _ in 0..2 {
            let script = delete(describe(Script::new(), &bench, Some("available"), ""), &bench, &[]);
            in_progress(bench.next(script).await);
        }
    }
}

#[tokio::test]
async fn passing_errors_are_retried_until_their_time_limit() {
    let clusters = [
        (
            "InvalidDBClusterStateFault",
            "Cluster cannot be deleted, it still contains DB instances in non-deleting state.",
            15,
            1800,
        ),
        ("InvalidDBClusterStateFault", "This cluster is a part of a global cluster, please remove it", 30, 1800),
        ("InvalidDBClusterStateFault", "the cluster is backing up", 20, 1800),
        ("InvalidDBInstanceState", "a member is rebooting", 20, 1800),
        ("InvalidGlobalClusterStateFault", "another member is leaving", 30, 1800),
    ];
    let instances = [
        ("InvalidDBInstanceState", "Instance orders is already being deleted.", 10, 3600),
        ("InvalidDBInstanceState", "Instance orders is backing-up.", 30, 3600),
        ("InvalidDBClusterStateFault", "the cluster is changing", 20, 1800),
    ];
    let rows = CLUSTERS.iter().flat_map(|new| clusters.map(|c| (new(), c)));
    for (mut bench, (code, message, wait, budget)) in rows.chain(INSTANCES.iter().flat_map(|new| instances.map(|c| (new(), c)))) {
        let script = |bench: &Bench| refuse(describe(Script::new(), bench, Some("available"), ""), bench, code, message);
        let what = format!("{} {code} {message}", bench.resource.resource_type);
        let next = script(&bench);
        assert_eq!(in_progress(bench.next(next).await), (wait, message.to_owned()), "{what}");
        bench.pass(budget - 1);
        let next = script(&bench);
        in_progress(bench.next(next).await);
        bench.pass(1);
        let next = script(&bench);
        let error = bench.next(next).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, code), "{what}");
    }
}

#[tokio::test]
async fn final_errors_are_final() {
    for mut bench in databases() {
        for (code, kind) in [
            ("SnapshotQuotaExceeded", ErrorKind::Fatal),
            ("KMSKeyNotAccessibleFault", ErrorKind::Fatal),
            ("InvalidParameterValue", ErrorKind::Fatal),
            ("AccessDenied", ErrorKind::Denied),
        ] {
            let script =
                refuse(describe(Script::new(), &bench, Some("available"), ""), &bench, code, "does not exist, not found");
            let name = if kind == ErrorKind::Denied { "Denied" } else { code };
            assert_eq!(bench.next(script).await.map_err(|e| (e.kind, e.reason.to_string())), Err((kind, name.to_owned())));
        }
        // A denied read says nothing about the database.
        let about = call(&bench, "Describe", &[]);
        let script = Script::new().query_error(&wants(&about), "AccessDenied", "not found");
        assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::Denied));
    }
}

#[tokio::test]
async fn the_message_names_the_members_of_a_cluster() {
    let members = "<DBClusterMembers><DBClusterMember><DBInstanceIdentifier>orders-a</DBInstanceIdentifier></DBClusterMember>\
                   <DBClusterMember><DBInstanceIdentifier>orders-b</DBInstanceIdentifier></DBClusterMember></DBClusterMembers>";
    for new in CLUSTERS {
        let mut bench = new();
        let script = describe(Script::new(), &bench, Some("available"), members);
        let script = refuse(script, &bench, "InvalidDBClusterStateFault", "it still contains DB instances in non-deleting state");
        let script = super::blockers::own_members(script, &mut bench, &["orders-a", "orders-b"]);
        let note = "in use by orders-a (instance), orders-b (instance)";
        assert_eq!(in_progress(bench.next(script).await), (15, note.to_owned()));
    }
}

/// Read replicas are deleted before their source, or someone promotes them.
#[tokio::test]
async fn the_message_names_the_read_replicas_of_an_instance() {
    let replicas = "<ReadReplicaDBInstanceIdentifiers><ReadReplicaDBInstanceIdentifier>copy-1</ReadReplicaDBInstanceIdentifier>\
                    </ReadReplicaDBInstanceIdentifiers>";
    let mut bench = Bench::new("AWS::RDS::DBInstance", ID, json!({}));
    let script = describe(Script::new(), &bench, Some("available"), replicas);
    let script = refuse(script, &bench, "InvalidDBInstanceState", "it has read replicas");
    assert_eq!(in_progress(bench.next(script).await), (30, "in use by copy-1 (read replica)".to_owned()));
}

/// The families share their names. Someone created this database after the stack's own was deleted.
#[tokio::test]
async fn a_database_with_another_engine_is_not_deleted() {
    for new in [CLUSTERS[1], CLUSTERS[2], INSTANCES[1], INSTANCES[2]] {
        let mut bench = new();
        let w = words(&bench);
        let list = format!("<{0}s>{1}</{0}s>", w.noun, described(&w, ID, "aurora-mysql", "available", ""));
        let script = Script::new().query(&wants(&call(&bench, "Describe", &[])), &format!("Describe{}s", w.noun), &list);
        assert_eq!(bench.next(script).await, Ok(Progress::AlreadyGone));
    }
}

/// An Aurora cluster without instances still exists, and Ebb deletes it as a separate resource.
#[tokio::test]
async fn the_delete_of_an_instance_keeps_its_cluster() {
    let mut bench = Bench::new("AWS::RDS::DBInstance", ID, json!({ "DBClusterIdentifier": "shop" }));
    let script = delete(describe(Script::new(), &bench, Some("available"), ""), &bench, &[]);
    bench.delete(&script).await.unwrap();
    assert!(script.seen().iter().all(|call| !call.contains("shop")), "{:?}", script.seen());
}

#[tokio::test]
async fn an_identifier_may_be_an_arn_and_in_any_letter_case() {
    for mut bench in databases() {
        let kind = if bench.resource.resource_type.ends_with("DBCluster") { "cluster" } else { "db" };
        bench.resource.physical_id = format!("arn:aws:rds:us-east-1:123456789012:{kind}:orders");
        let script = delete(describe(Script::new(), &bench, Some("available"), ""), &bench, &[]);
        in_progress(bench.next(script).await);
    }
    let mut bench = Bench::new("AWS::RDS::DBCluster", "Orders", json!({}));
    let listed = "<DBClusters><DBCluster><DBClusterIdentifier>orders</DBClusterIdentifier><Status>deleting</Status></DBCluster></DBClusters>";
    in_progress(bench.next(Script::new().query(&["DBClusterIdentifier=Orders"], "DescribeDBClusters", listed)).await);
}

#[tokio::test]
async fn a_malformed_id_or_another_region_makes_no_call() {
    for mut bench in databases() {
        let cluster = bench.resource.resource_type.ends_with("DBCluster");
        let (ours, other) = if cluster { ("cluster", "db") } else { ("db", "cluster") };
        for id in [format!("{other}:orders"), format!("{ours}:"), format!("{ours}:a:b"), "subgrp:orders".into()] {
            bench.resource.physical_id = format!("arn:aws:rds:us-east-1:123456789012:{id}");
            let answer = bench.next(Script::new()).await;
            assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })), "{id}: {answer:?}");
        }
        bench.resource.physical_id = format!("arn:aws:rds:eu-west-1:123456789012:{ours}:orders");
        assert_eq!(bench.next(Script::new()).await.map_err(|e| e.reason.to_string()), Err(Code::WrongRegion.to_string()));
    }
}

#[tokio::test]
async fn a_closed_fence_stops_the_delete() {
    for mut bench in databases() {
        bench.fence(false);
        let script = describe(Script::new(), &bench, Some("available"), "");
        assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    }
}
