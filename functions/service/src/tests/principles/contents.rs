//! Data stores whose data is in other resources, such as the tables of a table bucket. The IDs of S3 Tables are those of
//! <https://github.com/go-to-k/cdkd/blob/8ee42359/src/provisioning/providers/s3-tables-provider.ts>.

use ebb_engine::stored::record::foreseen::Effect;

use super::*;

const LAKE: &str = "arn:aws:s3tables:us-east-1:123456789012:bucket/lake";
const TABLE: &str = "arn:aws:s3tables:us-east-1:123456789012:bucket/lake/table/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const VECTORS: &str = "arn:aws:s3vectors:us-east-1:123456789012:bucket/vectors";
const INDEX: &str = "arn:aws:s3vectors:us-east-1:123456789012:bucket/vectors/index/docs";
/// Each store, an ARN that grants access to its data, and all that stays with it.
const STORES: [(&str, &str, &[&str]); 3] = [
    ("Lake", TABLE, &["Lake", "Orders", "Sales"]),
    ("Vectors", INDEX, &["Docs", "Vectors"]),
    ("Keyspace", "arn:aws:cassandra:us-east-1:123456789012:/keyspace/shop/table/carts", &["Carts", "Keyspace"]),
];

fn table(name: &str) -> Value {
    let properties = json!({"TableBucketARN": LAKE, "Namespace": "sales", "TableName": name});
    row("AWS::S3Tables::Table", &format!("{LAKE}|sales|{name}"), properties, &["Lake", "Sales"])
}

fn stores() -> Value {
    let vectors = row("AWS::S3Vectors::VectorBucket", "vectors", json!({"VectorBucketName": "vectors"}), &[]);
    json!({
        "Lake": row("AWS::S3Tables::TableBucket", LAKE, json!({"TableBucketName": "lake"}), &[]),
        "Sales": row("AWS::S3Tables::Namespace", &format!("{LAKE}|sales"), json!({"TableBucketARN": LAKE, "Namespace": "sales"}), &["Lake"]),
        "Orders": with(table("orders"), "attributes", json!({"TableARN": TABLE})),
        "Vectors": with(vectors, "attributes", json!({"VectorBucketArn": VECTORS})),
        "Docs": row("AWS::S3Vectors::Index", INDEX, json!({"VectorBucketName": "vectors", "IndexName": "docs"}), &["Vectors"]),
        "Keyspace": row("AWS::Cassandra::Keyspace", "shop", json!({"KeyspaceName": "shop"}), &[]),
        "Carts": row("AWS::Cassandra::Table", "shop|carts", json!({"KeyspaceName": "shop", "TableName": "carts"}), &["Keyspace"]),
    })
}

#[tokio::test(start_paused = true)]
async fn a_plan_says_that_their_data_is_lost() {
    let record = tear_down(&with_stack(stores()), run("S", REGION, json!({"dryRun": true})), &[]).await;
    let lost = record.in_stack("S").filter(|(_, row)| row.foreseen.effects.contains(&Effect::DataLost));
    assert_eq!(Vec::from_iter(lost.map(|(id, _)| id)), ["Carts", "Docs", "Keyspace", "Orders"]);
}

#[tokio::test(start_paused = true)]
async fn a_saved_store_is_not_emptied_in_this_life_or_the_next() {
    for (store, _, left) in STORES {
        let fixture = with_stack(stores());
        assert_eq!(left_by_teardown(&fixture, &[store]).await, left);
        assert_eq!(left_by_tidy(&fixture).await, left);
        deploy(&fixture, "S", stores());
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);

        deploy(&fixture, "S", stores());
        let confirm_resources = left.iter().map(|id| (*id).to_owned()).collect();
        assert_eq!(not_deleted(&tear_down(&fixture, Run { confirm_resources, ..run_of("S") }, &[]).await), NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn a_granted_store_is_whole_until_the_grant_is_gone_unless_someone_dismisses_it() {
    for (store, arn, left) in STORES {
        for is_dismissed in [false, true] {
            let fixture = with_stack(stores());
            deploy(&fixture, "Prod", json!({"Grant": grant(arn)}));
            assert_eq!(left_by_teardown(&fixture, &[]).await, left);
            assert_eq!(left_by_tidy(&fixture).await, left);
            deploy(&fixture, "Prod", json!({}));
            if is_dismissed {
                dismiss(&fixture, store).await;
            }
            assert_eq!(left_by_tidy(&fixture).await, if is_dismissed { left } else { &[] });
        }
    }
}

#[tokio::test(start_paused = true)]
async fn retained_contents_stay_with_a_dismissed_store() {
    let mut resources = stores();
    for row in resources.as_object_mut().unwrap().values_mut() {
        row["deletionPolicy"] = json!("Retain");
    }
    for (store, _, left) in STORES {
        let fixture = with_stack(resources.clone());
        left_by_teardown(&fixture, &[]).await;
        dismiss(&fixture, store).await;
        assert_eq!(left_by_tidy(&fixture).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn retain_covers_the_contents_of_a_store_unless_they_say_delete() {
    let mut resources = stores();
    resources["Lake"]["deletionPolicy"] = json!("Retain");
    let fixture = with_stack(resources.clone());
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Lake", "Orders", "Sales"]);
    let without_retained = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true}));
    assert_eq!(not_deleted(&tear_down(&fixture, without_retained, &[]).await), ["Lake", "Orders", "Sales"]);
    assert_eq!(left_by_tidy(&fixture).await, NOTHING);

    resources["Orders"]["deletionPolicy"] = json!("Delete");
    assert_eq!(left_by_teardown(&with_stack(resources), &[]).await, ["Lake", "Sales"]);
}

#[tokio::test(start_paused = true)]
async fn a_store_stays_in_the_stack_while_a_saved_table_or_that_of_another_stack_is_in_it() {
    let saving = Run { retain_resources: ["Carts".to_owned()].into(), ..run_of("S") };
    assert_eq!(not_deleted(&tear_down(&with_stack(stores()), saving, &[]).await), ["Carts", "Keyspace"]);

    let fixture = with_stack(json!({"Lake": stores()["Lake"]}));
    deploy(&fixture, "Prod", json!({"Invoices": table("invoices")}));
    assert_eq!(not_deleted(&tear_down(&fixture, run_of("S"), &[]).await), ["Lake"]);
}

#[tokio::test(start_paused = true)]
async fn a_knowledge_base_stays_if_its_delete_would_empty_a_saved_index() {
    for (policy, left) in [("DELETE", &["Base", "Docs", "Source", "Vectors"][..]), ("RETAIN", &["Docs", "Vectors"])] {
        let mut resources = stores();
        let storage = json!({"StorageConfiguration": {"Type": "S3_VECTORS", "S3VectorsConfiguration": {"IndexArn": INDEX}}});
        resources["Base"] = row("AWS::Bedrock::KnowledgeBase", "KB12345678", storage, &["Docs"]);
        let source = json!({"KnowledgeBaseId": "KB12345678", "DataDeletionPolicy": policy});
        resources["Source"] = row("AWS::Bedrock::DataSource", "KB12345678|DS12345678", source, &["Base"]);
        let fixture = with_stack(resources);
        assert_eq!(left_by_teardown(&fixture, &["Vectors"]).await, left);
        assert_eq!(left_by_tidy(&fixture).await, left);
    }
}
