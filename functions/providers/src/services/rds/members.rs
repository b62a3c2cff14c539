//! The instances of a cluster that no state records: readers from auto scaling, the writer of an express cluster, and those that
//! a person has added. AWS does not delete a cluster that has one. The data is the cluster's, so no instance has a final snapshot.

use aws_sdk_rds::types::{DbInstance, Filter};

use super::kind::DatabaseKind;
use super::quota;
use crate::prelude::*;
use crate::unrecorded;

/// Its value is `cluster:` and the cluster's name (Aurora User Guide, "DB instance IDs and tagging" under Aurora Auto Scaling).
const SCALED_BY: &str = "application-autoscaling:resourceId";
/// The attribute in which cdkd records the unique ID of an express cluster's writer (`providers/rds/express-writer.ts`).
const EXPRESS_WRITER: &str = "cdkd:ExpressWriterResourceId";

/// Returns the cluster's instances as blockers, and the snapshot quota if that has no room.
/// Ebb removes the readers from auto scaling and the writer of an express cluster without an option.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let mut found = quota::blockers(r, cx).await?;
    let cluster = DatabaseKind::for_resource(r).id(r, cx)?;
    let list = cx.aws.rds().describe_db_instances().filters(Filter::builder().name("db-cluster-id").values(cluster).build());
    let instances = list.into_paginator().items().send().try_collect().await.about_another_resource()?;
    let resource_type = r.resource_type.replace("::DBCluster", "::DBInstance");
    for instance in instances.iter().filter(|instance| holds(instance, cluster, r)) {
        let Some(id) = instance.db_instance_identifier() else { continue };
        // RDS ignores the case of a name, and a state has it as the template does.
        let is_it = |recorded: &Recorded| {
            recorded.resource_type.ends_with("::DBInstance") && is_same(recorded.physical_id.rsplit(':').next(), id)
        };
        let tags = instance.tag_list().iter().filter_map(|tag| Some((tag.key()?.to_owned(), tag.value()?.to_owned())));
        let tags: Vec<(String, String)> = tags.collect();
        let is_scaled = tags.iter().any(|(key, value)| key == SCALED_BY && is_same(value.strip_prefix("cluster:"), cluster));
        let class = if cx.inventory.recorded().await?.iter().any(is_it) {
            Class::Own
        } else if instance.db_instance_status() == Some("deleting") {
            Class::Released(Duration::from_secs(ebb_catalog::find(&resource_type).times.p90.into()))
        } else if is_scaled || is_express_writer(instance, cluster, r) {
            Class::MadeForIt(Needs::Nothing)
        } else {
            unrecorded::added(cx).await?
        };
        let blocker = FoundBlocker::new(class, format!("{id} (instance)")).resource(&resource_type, id).tagged(tags);
        found.push(blocker.removed_by(remove(id.to_owned(), instance.engine() == Some("docdb"), cx)));
    }
    Ok(found)
}

/// Whether RDS has created the instance with the cluster. Without a recorded ID, its name decides, as for CloudFormation and cdkd.
fn is_express_writer(instance: &DbInstance, cluster: &str, r: &Resource) -> bool {
    match r.attributes.get(EXPRESS_WRITER).and_then(Value::as_str) {
        Some(recorded) => instance.dbi_resource_id() == Some(recorded),
        None => {
            r.flag("WithExpressConfiguration") && is_same(instance.db_instance_identifier(), &format!("{cluster}-instance-1"))
        }
    }
}

/// Says whether the instance is a member that blocks the delete of this cluster.
/// AWS deletes the instances of a Multi-AZ cluster with it (API reference, DeleteDBCluster). Their engine is not Aurora.
fn holds(instance: &DbInstance, cluster: &str, r: &Resource) -> bool {
    let engine = match r.resource_type.as_str() {
        "AWS::DocDB::DBCluster" => "docdb",
        "AWS::Neptune::DBCluster" => "neptune",
        _ => "aurora",
    };
    is_same(instance.db_cluster_identifier(), cluster)
        && instance.engine().is_some_and(|its_engine| its_engine.starts_with(engine))
}

/// Deletes an instance of the cluster, without a final snapshot.
/// AWS refuses an instance that it is still creating, and the next call tries again.
async fn remove(id: String, is_documentdb: bool, cx: &Cx<'_>) -> Result<()> {
    let delete = cx.aws.rds().delete_db_instance().db_instance_identifier(id);
    let delete = delete.set_skip_final_snapshot((!is_documentdb).then_some(true));
    delete.send().await.ignore(&["DBInstanceNotFound", "InvalidDBInstanceState"])?;
    Ok(())
}
