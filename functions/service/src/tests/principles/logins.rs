//! A grant to sign in to a database has another ARN than the database.

use super::*;

const NAMESPACE: &str = "arn:aws:redshift:us-east-1:123456789012:namespace:0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";

#[tokio::test(start_paused = true)]
async fn a_grant_to_sign_in_retains_its_database_and_no_other() {
    for (resource_type, attribute, id, service, granted) in [
        ("RDS::DBInstance", "DbiResourceId", "db-ABCDEFGHIJKL01234", "rds-db", "dbuser:db-ABCDEFGHIJKL01234/app"),
        ("RDS::DBInstance", "DbiResourceId", "db-ABCDEFGHIJKLMNOP", "rds-db", "dbuser:db-ABCDEFGHIJKLMNOP/*"),
        ("RDS::DBCluster", "DBClusterResourceId", "cluster-ABCDEFGHIJKLMNOP", "rds-db", "dbuser:cluster-ABCDEFGHIJKLMNOP/app"),
        ("Neptune::DBCluster", "ClusterResourceId", "cluster-ABCDEFGHIJKLMNOP", "neptune-db", "cluster-ABCDEFGHIJKLMNOP/*"),
        ("Redshift::Cluster", "ClusterNamespaceArn", NAMESPACE, "redshift", "dbuser:shop/app"),
        ("Redshift::Cluster", "ClusterNamespaceArn", NAMESPACE, "redshift", "dbname:shop/other"),
    ] {
        let database =
            |name| with(row(&format!("AWS::{resource_type}"), name, json!({}), &[]), "deletionPolicy", json!("Delete"));
        let fixture =
            with_stack(json!({"Db": with(database("shop"), "attributes", json!({attribute: id})), "Other": database("other")}));
        deploy(&fixture, "Prod", json!({"Grant": grant(&format!("arn:aws:{service}:us-east-1:123456789012:{granted}"))}));
        assert_eq!(left_by_teardown(&fixture, &[]).await, ["Db"], "{granted}");
        assert_eq!(left_by_tidy(&fixture).await, ["Db"], "{granted}");
        deploy(&fixture, "Prod", json!({}));
        assert_eq!(left_by_tidy(&fixture).await, NOTHING, "{granted}");
    }
}
