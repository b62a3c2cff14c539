//! The snapshots of the data stores that Cloud Control deletes. Their services do not promise to answer for a store that is gone, so
//! Ebb lists all snapshots of the account. One that does not name its source counts.

use crate::prelude::{Cx, Result};

pub(super) async fn of_elastic_cluster(arn: &str, cx: &Cx<'_>) -> Result<bool> {
    let manual = cx.aws.docdbelastic().list_cluster_snapshots().snapshot_type("manual");
    let all = manual.into_paginator().items().send().try_collect().await?;
    Ok(all.iter().any(|snapshot| snapshot.cluster_arn() == arn))
}

pub(super) async fn of_graph(id: &str, cx: &Cx<'_>) -> Result<bool> {
    let all = cx.aws.neptunegraph().list_graph_snapshots().into_paginator().items().send().try_collect().await?;
    Ok(all.iter().any(|snapshot| may_be(snapshot.source_graph_id(), id)))
}

pub(super) async fn of_memory_db(name: &str, cx: &Cx<'_>) -> Result<bool> {
    let all = cx.aws.memorydb().describe_snapshots().into_paginator().items().send().try_collect().await?;
    let mut lasting = all.iter().filter(|snapshot| snapshot.source() != Some("automated"));
    Ok(lasting.any(|snapshot| may_be(snapshot.cluster_configuration().and_then(|cluster| cluster.name()), name)))
}

pub(super) async fn of_namespace(name: &str, cx: &Cx<'_>) -> Result<bool> {
    let all = cx.aws.redshiftserverless().list_snapshots().into_paginator().items().send().try_collect().await?;
    Ok(all.iter().any(|snapshot| may_be(snapshot.namespace_name(), name)))
}

fn may_be(source: Option<&str>, name: &str) -> bool {
    source.is_none_or(|source| source.eq_ignore_ascii_case(name))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::testing::{Bench, Script};

    fn page(resource_type: &str, source: &str) -> Value {
        match resource_type {
            "DocDBElastic::Cluster" => json!({"snapshots": [{"clusterArn": source}]}),
            "MemoryDB::Cluster" => json!({"Snapshots": [
                {"Source": "automated", "ClusterConfiguration": {"Name": "orders"}},
                {"Source": "manual", "ClusterConfiguration": {"Name": source}},
            ]}),
            "NeptuneGraph::Graph" => json!({"graphSnapshots": [{"sourceGraphId": source}]}),
            _ => json!({"snapshots": [{"namespaceName": source}]}),
        }
    }

    #[tokio::test]
    async fn only_its_own_snapshot_counts_on_whichever_page() {
        for (name, call, token) in [
            ("DocDBElastic::Cluster", "/cluster-snapshots", "nextToken"),
            ("MemoryDB::Cluster", "DescribeSnapshots", "NextToken"),
            ("NeptuneGraph::Graph", "/snapshots", "nextToken"),
            ("RedshiftServerless::Namespace", "ListSnapshots", "nextToken"),
        ] {
            let bench = Bench::new(&format!("AWS::{name}"), "orders", json!({}));
            assert!(ebb_types::copies::share_key_with(&bench.resource.resource_type));
            for (source, expected) in [("orders", true), ("orders-2", false)] {
                let mut first = page(name, "other");
                first[token] = json!("second");
                let script = Script::new().json(&[call], 200, first).json(&[call, "second"], 200, page(name, source));
                assert_eq!(bench.has_lasting_copies(&script).await, Ok(expected), "{name} {source}");
            }
            assert!(bench.has_lasting_copies(&Script::new().json_error(&[call], "AccessDeniedException", "no")).await.is_err());
        }
    }
}
