//! Global tables: Ebb deletes the scaling targets, then the replicas, then the table, and polls until the
//! table is deleted. AWS refuses DeleteTable while a replica exists.

use aws_sdk_dynamodb::types::{
    BillingMode, DeleteGlobalTableWitnessGroupMemberAction, DeleteReplicationGroupMemberAction, GlobalTableWitnessGroupUpdate,
    IndexStatus, MultiRegionConsistency, ReplicaStatus, ReplicationGroupUpdate, TableDescription, TableStatus, WitnessStatus,
};

use super::{describe, is_protected, name, protect};
use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(5);
const DELETING: &str = "the table is DELETING";
/// The number of scaling targets that Ebb has already deleted.
const SCALING: &str = "scaling";

/// Takes the next step in the delete of a global table: its scaling targets, a replica, or at last the table itself.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let table = name(r, cx)?;
    let found = describe(table, cx.aws).await?;
    if found.table_status == Some(TableStatus::Deleting) {
        return Ok(cx.requested(CALLBACK_DELAY, DELETING));
    }
    // AWS refuses the delete of a protected table, so Ebb also leaves its replicas and scaling targets.
    if found.deletion_protection_enabled != Some(true) {
        if let Some(progress) = delete_scaling_targets(r, table, &found, cx).await? {
            return Ok(progress);
        }
        if let Some(progress) = remove_replicas(table, &found, cx).await? {
            return Ok(progress);
        }
        if found.global_secondary_indexes().iter().any(|index| index.index_status().is_some_and(|s| *s != IndexStatus::Active)) {
            return Ok(Progress::in_progress(Duration::from_secs(8), "an index is changing"));
        }
    }
    cx.fence.check().await?;
    cx.aws.dynamodb().delete_table().table_name(table).send().await?;
    Ok(cx.requested(CALLBACK_DELAY, DELETING))
}

/// The regions of the table and its replicas, and whether the table there is protected. AWS shows that only in the same region.
async fn regions(table: &str, cx: &Cx<'_>) -> Result<Vec<(String, bool)>> {
    let here = cx.aws.region();
    let found = describe(table, cx.aws).await?;
    let mut regions = vec![(here.to_owned(), is_protected(&found))];
    for region in found.replicas().iter().filter_map(|replica| replica.region_name()).filter(|region| *region != here) {
        let replica = describe(table, &cx.aws.in_region(region)).await.map_err(ProviderError::Call);
        if let Some(replica) = unless_gone(replica, cx)? {
            regions.push((region.to_owned(), is_protected(&replica)));
        }
    }
    Ok(regions)
}

/// Returns the regions in which the table is protected, separated by spaces, or `None` if there is none.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let regions = regions(name(r, cx)?, cx).await?;
    let protected: Vec<String> = regions.into_iter().filter_map(|(region, is_on)| is_on.then_some(region)).collect();
    Ok((!protected.is_empty()).then(|| protected.join(" ")))
}

/// Switches the protection off in every region, or on again in the regions `to`. A missing replica does not mean that the table
/// is deleted.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    let table = name(r, cx)?;
    let mut found = regions(table, cx).await?;
    // The table itself is the last to lose its protection, and the first to get it back: a change in another region may fail.
    if to.is_none() {
        found.reverse();
    }
    for (region, is_on) in found {
        let is_meant = to.is_none_or(|protected| protected.split(' ').any(|one| one == region));
        if is_meant && is_on != to.is_some() {
            cx.fence.check().await?;
            unless_gone(protect(table, to.is_some(), &cx.aws.in_region(&region), cx).await, cx)?;
        }
    }
    Ok(())
}

/// Removes one replica per call, after the previous one is deleted, and returns `None` when none is left. The replica of this
/// region is the table itself. With strong consistency, AWS only removes all replicas and witnesses in one call:
/// <https://github.com/go-to-k/cdkd/issues/8541>
async fn remove_replicas(table: &str, found: &TableDescription, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let is_elsewhere = |region: Option<&str>| region.is_some_and(|region| region != cx.aws.region());
    let replicas = Vec::from_iter(found.replicas().iter().filter(|replica| is_elsewhere(replica.region_name())));
    let witnesses = Vec::from_iter(found.global_table_witnesses().iter().filter(|witness| is_elsewhere(witness.region_name())));
    if replicas.is_empty() && witnesses.is_empty() {
        return Ok(None);
    }
    let wait = Progress::in_progress(Duration::from_secs(15), "a replica is being removed");
    let is_changing = found.table_status == Some(TableStatus::Updating)
        || replicas.iter().any(|one| matches!(one.replica_status(), Some(ReplicaStatus::Deleting | ReplicaStatus::Creating)))
        || witnesses.iter().any(|one| matches!(one.witness_status(), Some(WitnessStatus::Deleting | WitnessStatus::Creating)));
    if is_changing {
        return Ok(Some(wait));
    }
    let is_strong = found.multi_region_consistency == Some(MultiRegionConsistency::Strong) || !witnesses.is_empty();
    let mut update = cx.aws.dynamodb().update_table().table_name(table);
    for replica in replicas.iter().take(if is_strong { replicas.len() } else { 1 }) {
        let remove = DeleteReplicationGroupMemberAction::builder().set_region_name(replica.region_name.clone()).build();
        let remove = remove.map_err(|_| ProviderError::missing("replica region"))?;
        update = update.replica_updates(ReplicationGroupUpdate::builder().delete(remove).build());
    }
    for witness in witnesses {
        let remove = DeleteGlobalTableWitnessGroupMemberAction::builder().set_region_name(witness.region_name.clone()).build();
        let remove = remove.map_err(|_| ProviderError::missing("witness region"))?;
        update = update.global_table_witness_updates(GlobalTableWitnessGroupUpdate::builder().delete(remove).build());
    }
    cx.fence.check().await?;
    update.send().await?;
    Ok(Some(wait))
}

/// Deletes the scaling targets that the table can have. Returns `None` for a table that was deployed on-demand and still
/// is, or if earlier calls have tried all. Scaling targets outlive the table, and a later table with the same name would get them.
/// Cloud Control deletes them with their policies.
/// Ebb only logs an error, because it says nothing about the table.
async fn delete_scaling_targets(r: &Resource, table: &str, found: &TableDescription, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let mode = found.billing_mode_summary().and_then(|summary| summary.billing_mode());
    let was_provisioned = r.properties.get("BillingMode").is_some_and(|recorded| recorded == "PROVISIONED");
    if mode == Some(&BillingMode::PayPerRequest) && !was_provisioned {
        return Ok(None);
    }
    let targets = targets(table, found, cx.aws.region());
    let done = callback_context::number(cx, SCALING).and_then(|n| usize::try_from(n).ok()).unwrap_or(0);
    if done >= targets.len() {
        return Ok(None);
    }
    for (n, (region, identifier)) in targets.iter().enumerate().skip(done) {
        cx.fence.check().await?;
        let other_region = (region != cx.aws.region()).then(|| cx.aws.in_region(region));
        let cloudcontrol = other_region.as_deref().unwrap_or(cx.aws).cloudcontrol();
        let delete =
            cloudcontrol.delete_resource().type_name("AWS::ApplicationAutoScaling::ScalableTarget").identifier(identifier);
        let delete = delete.client_token(cx.ctx.token(r, &format!("{region} {identifier}")));
        let send = |role| delete.clone().set_role_arn(role).send();
        cx.with_delete_role("AWS::ApplicationAutoScaling::ScalableTarget", send)
            .await
            .best_effort("delete a scaling target, if it exists")?;
        if !cx.has_time() {
            let callback_context = callback_context::with(cx, [(SCALING, json!(n + 1))]);
            return Ok(Some(Progress::in_progress_with(Duration::ZERO, "scaling targets are being removed", callback_context)));
        }
    }
    let callback_context = callback_context::with(cx, [(SCALING, json!(targets.len()))]);
    Ok(Some(Progress::in_progress_with(Duration::from_secs(1), "scaling targets were removed", callback_context)))
}

/// The region and the Cloud Control identifier of every scaling target that the table can have: for reads and writes of the
/// table and its indexes, in this region and in the regions of the replicas.
fn targets(table: &str, found: &TableDescription, here: &str) -> Vec<(String, String)> {
    let mut scaled = vec![(format!("table/{table}"), "table")];
    let indexes = found.global_secondary_indexes().iter().filter_map(|index| index.index_name());
    scaled.extend(indexes.map(|index| (format!("table/{table}/index/{index}"), "index")));
    let regions = found.replicas().iter().filter_map(|replica| replica.region_name()).filter(|region| *region != here);
    let targets_in = |region: &str, units: &str| {
        let target =
            |(id, kind): &(String, &str)| (region.to_owned(), format!("{id}|dynamodb:{kind}:{units}CapacityUnits|dynamodb"));
        scaled.iter().map(target).collect::<Vec<_>>()
    };
    [here]
        .into_iter()
        .chain(regions)
        .flat_map(|region| [targets_in(region, "Read"), targets_in(region, "Write")])
        .flatten()
        .collect()
}

#[cfg(test)]
mod tests {
    use ebb_model::{ErrorKind, Progress};
    use serde_json::{Value, json};

    use crate::testing::{Bench, Script, assert_protection};

    const DESCRIBE: &[&str] = &["DescribeTable", "\"TableName\":\"orders\""];
    const DELETE: &[&str] = &["DeleteTable", "\"TableName\":\"orders\""];
    const REMOVE: &[&str] = &["UpdateTable", "\"ReplicaUpdates\":[{\"Delete\""];

    fn table() -> Bench {
        Bench::new("AWS::DynamoDB::GlobalTable", "orders", json!({}))
    }

    /// A table that is billed per request, with replicas in the form `region status`. The list also contains this region.
    fn described(status: &str, replicas: &[&str]) -> Value {
        let replicas: Vec<Value> = ["us-east-1 ACTIVE"]
            .iter()
            .chain(replicas)
            .filter_map(|replica| replica.split_once(' '))
            .map(|(region, status)| json!({ "RegionName": region, "ReplicaStatus": status }))
            .collect();
        let billing = json!({ "BillingMode": "PAY_PER_REQUEST" });
        json!({ "Table": { "TableName": "orders", "TableStatus": status, "Replicas": replicas, "BillingModeSummary": billing } })
    }

    fn with(mut table: Value, key: &str, value: Value) -> Value {
        table["Table"][key] = value;
        table
    }

    fn is_in_progress(progress: &Result<Progress, ebb_model::DeleteError>) -> bool {
        matches!(progress, Ok(Progress::InProgress { .. }))
    }

    #[tokio::test]
    async fn the_replicas_are_removed_one_by_one_before_the_table() {
        let script = Script::new()
            .json(DESCRIBE, 200, described("ACTIVE", &["eu-west-1 ACTIVE", "eu-west-3 ACTIVE"]))
            .json(&[REMOVE, &["eu-west-1"]].concat(), 200, json!({}))
            .json(DESCRIBE, 200, described("ACTIVE", &["eu-west-1 DELETING", "eu-west-3 ACTIVE"]))
            .json(DESCRIBE, 200, described("UPDATING", &["eu-west-3 ACTIVE"]))
            .json(DESCRIBE, 200, described("ACTIVE", &["eu-west-3 ACTIVE"]))
            .json(&[REMOVE, &["eu-west-3"]].concat(), 200, json!({}))
            .json(DESCRIBE, 200, described("ACTIVE", &[]))
            .json(DELETE, 200, json!({}))
            .json(DESCRIBE, 200, described("DELETING", &[]))
            .json_error(DESCRIBE, "ResourceNotFoundException", "no");
        let mut bench = table();
        for _ in 0..6 {
            assert!(is_in_progress(&bench.delete(&script).await));
        }
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }

    #[tokio::test]
    async fn all_replicas_of_a_strongly_consistent_table_are_removed_in_one_call() {
        let found =
            with(described("ACTIVE", &["us-east-2 ACTIVE", "us-west-2 ACTIVE"]), "MultiRegionConsistency", json!("STRONG"));
        let script =
            Script::new().json(DESCRIBE, 200, found).json(&[REMOVE, &["us-east-2", "us-west-2"]].concat(), 200, json!({}));
        assert!(is_in_progress(&table().next(script).await));
    }

    #[tokio::test]
    async fn a_witness_is_removed_with_the_replica_and_the_table_waits_for_it() {
        let witnessed = |replicas: &[&str], status: &str| {
            let witnesses = json!([{"RegionName": "us-west-2", "WitnessStatus": status}]);
            Script::new().json(DESCRIBE, 200, with(described("ACTIVE", replicas), "GlobalTableWitnesses", witnesses))
        };
        let both = [REMOVE, &["us-east-2", r#""GlobalTableWitnessUpdates":[{"Delete":{"RegionName":"us-west-2"}}]"#]].concat();
        let mut bench = table();
        for script in [
            witnessed(&["us-east-2 ACTIVE"], "ACTIVE").json(&both, 200, json!({})),
            witnessed(&[], "DELETING"),
            Script::new().json(DESCRIBE, 200, described("ACTIVE", &[])).json(DELETE, 200, json!({})),
        ] {
            assert!(is_in_progress(&bench.next(script).await));
        }
    }

    #[tokio::test]
    async fn a_missing_table_counts_as_deleted() {
        let script = Script::new().json_error(DESCRIBE, "ResourceNotFoundException", "no");
        assert_eq!(table().delete(&script).await, Ok(Progress::AlreadyGone));
    }

    #[tokio::test]
    async fn a_table_with_a_changing_index_is_deleted_later() {
        let indexes = json!([{ "IndexName": "by-day", "IndexStatus": "UPDATING" }]);
        let script = Script::new().json(DESCRIBE, 200, with(described("ACTIVE", &[]), "GlobalSecondaryIndexes", indexes));
        assert!(is_in_progress(&table().delete(&script).await));
        script.assert_done();
    }

    // Scaling targets outlive the table, and a later table with the same name would get them.
    #[tokio::test]
    async fn the_scaling_targets_of_a_provisioned_table_are_deleted_first() {
        let mut provisioned = described("ACTIVE", &["eu-west-1 ACTIVE"]);
        provisioned["Table"]["BillingModeSummary"] = json!({ "BillingMode": "PROVISIONED" });
        provisioned["Table"]["GlobalSecondaryIndexes"] = json!([{ "IndexName": "by-day", "IndexStatus": "ACTIVE" }]);
        let target = |region: &str, target: &str| {
            [format!("cloudcontrolapi.{region}."), "ScalableTarget".to_owned(), format!("\"{target}|dynamodb\"")]
        };
        let expected = [
            target("us-east-1", "table/orders|dynamodb:table:ReadCapacityUnits"),
            target("us-east-1", "table/orders/index/by-day|dynamodb:index:ReadCapacityUnits"),
            target("us-east-1", "table/orders|dynamodb:table:WriteCapacityUnits"),
            target("us-east-1", "table/orders/index/by-day|dynamodb:index:WriteCapacityUnits"),
            target("eu-west-1", "table/orders|dynamodb:table:ReadCapacityUnits"),
            target("eu-west-1", "table/orders/index/by-day|dynamodb:index:ReadCapacityUnits"),
            target("eu-west-1", "table/orders|dynamodb:table:WriteCapacityUnits"),
            target("eu-west-1", "table/orders/index/by-day|dynamodb:index:WriteCapacityUnits"),
        ];
        let wants: Vec<Vec<&str>> = expected.iter().map(|wants| wants.iter().map(String::as_str).collect()).collect();
        // Each call has time for only one target, and a target that cannot be deleted does not stop the delete.
        let mut script = Script::new();
        for wants in &wants {
            script = script.json(DESCRIBE, 200, provisioned.clone()).json_error(wants, "AccessDeniedException", "no");
        }
        let script = script.json(DESCRIBE, 200, provisioned).json(&[REMOVE, &["eu-west-1"]].concat(), 200, json!({}));
        let mut bench = table();
        bench.soft_budget = 0;
        for _ in 0..9 {
            assert!(is_in_progress(&bench.delete(&script).await));
        }
        script.assert_done();
    }

    // DynamoDB does not deregister scaling targets when someone switches a table to on-demand.
    #[tokio::test]
    async fn the_scaling_targets_are_also_deleted_if_only_the_record_is_provisioned() {
        let target = |units| ["ScalableTarget", "table/orders|", units];
        let (read, write) = (target("ReadCapacityUnits"), target("WriteCapacityUnits"));
        let script = Script::new().json(DESCRIBE, 200, described("ACTIVE", &[]));
        let script = script.json(&read, 200, json!({})).json(&write, 200, json!({}));
        let mut bench = Bench::new("AWS::DynamoDB::GlobalTable", "orders", json!({"BillingMode": "PROVISIONED"}));
        assert!(is_in_progress(&bench.delete(&script).await));
        script.assert_done();
    }

    #[tokio::test]
    async fn a_closed_fence_changes_nothing() {
        for found in [
            described("ACTIVE", &[]),
            described("ACTIVE", &["eu-west-1 ACTIVE"]),
            json!({ "Table": { "TableStatus": "ACTIVE" } }),
        ] {
            let script = Script::new().json(DESCRIBE, 200, found);
            let mut bench = table();
            bench.fence(false);
            assert_eq!(bench.delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
            script.assert_done();
        }
    }

    #[tokio::test]
    async fn a_protected_table_keeps_its_replicas_and_scaling() {
        let mut protected = with(described("ACTIVE", &["eu-west-1 ACTIVE"]), "DeletionProtectionEnabled", json!(true));
        protected["Table"]["BillingModeSummary"] = json!({ "BillingMode": "PROVISIONED" });
        let script =
            Script::new().json(DESCRIBE, 200, protected).json_error(DELETE, "ValidationException", "protected against deletion");
        assert_eq!(table().next(script).await.map_err(|e| e.kind), Err(ErrorKind::Protected));
    }

    // For example, the role may not change tables in the region of the replica.
    #[tokio::test]
    async fn a_table_keeps_its_protection_if_a_replica_keeps_its_own() {
        let found = || with(described("ACTIVE", &["eu-west-1 ACTIVE"]), "DeletionProtectionEnabled", json!(true));
        let reads = |script: Script| script.json(DESCRIBE, 200, found()).json(DESCRIBE, 200, found());
        let mut bench = table();
        bench.run.options.remove_protection = true;
        assert!(is_in_progress(&bench.next(reads(Script::new())).await));
        let script =
            reads(reads(Script::new())).json_error(&["UpdateTable", "dynamodb.eu-west-1."], "AccessDeniedException", "no");
        let script = script.json(DESCRIBE, 200, found()).json_error(DELETE, "ValidationException", "protected against deletion");
        assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::Denied));
    }

    // Each replica has its own protection, which only its region shows.
    #[tokio::test]
    async fn the_protection_of_each_region_is_switched_on_again_if_a_replica_cannot_be_removed() {
        for protected in ["us-east-1", "eu-west-1"] {
            let found = || described("ACTIVE", &["eu-west-1 ACTIVE"]);
            let reads = |script: Script, on: bool| {
                ["us-east-1", "eu-west-1"].iter().fold(script, |script, region| {
                    let table = with(found(), "DeletionProtectionEnabled", json!(on && *region == protected));
                    script.json(&["DescribeTable", &format!("dynamodb.{region}.")], 200, table)
                })
            };
            let sets = |script: Script, on: bool| {
                let (region, state) = (format!("dynamodb.{protected}."), format!("\"DeletionProtectionEnabled\":{on}"));
                reads(script, !on).json(&["UpdateTable", &region, &state], 200, json!({}))
            };
            let fails = |script: Script| script.json(DESCRIBE, 200, found()).json_error(REMOVE, "AccessDeniedException", "no");
            assert_protection(table, &reads, &sets, &fails).await;
        }
    }
}
