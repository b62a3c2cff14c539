use ebb_model::{ErrorKind, Progress};
use serde_json::json;

use crate::testing::{Bench, Script, in_progress};

fn group() -> Bench {
    Bench::new("AWS::ElastiCache::SubnetGroup", "private", json!({}))
}

const DELETE: &[&str] = &["Action=DeleteCacheSubnetGroup&", "CacheSubnetGroupName=private"];

#[tokio::test]
async fn a_subnet_group_is_deleted_at_once() {
    assert_eq!(group().next(Script::new().query(DELETE, "DeleteCacheSubnetGroup", "")).await, Ok(Progress::DELETED));
    let script = Script::new().query_error(DELETE, "CacheSubnetGroupNotFoundFault", "no");
    assert_eq!(group().next(script).await, Ok(Progress::AlreadyGone));
    let script = Script::new().query_error(DELETE, "AccessDenied", "not found");
    assert_eq!(group().next(script).await.map_err(|e| e.kind), Err(ErrorKind::Denied));
    let mut bench = group();
    bench.fence(false);
    assert_eq!(bench.next(Script::new()).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}

#[tokio::test]
async fn the_message_names_the_clusters_in_the_subnet_group() {
    let in_use = || {
        let one = |id: &str, group: &str| {
            format!(
                "<CacheCluster><CacheClusterId>{id}</CacheClusterId><CacheSubnetGroupName>{group}</CacheSubnetGroupName></CacheCluster>"
            )
        };
        let list = format!("<CacheClusters>{}{}</CacheClusters>", one("other", "public"), one("orders", "private"));
        Script::new().query_error(DELETE, "CacheSubnetGroupInUse", "in use").query(
            &["DescribeCacheClusters"],
            "DescribeCacheClusters",
            &list,
        )
    };
    let mut bench = group();
    assert_eq!(in_progress(bench.next(in_use()).await), (15, "in use by orders (cache cluster)".to_owned()));
    bench.pass(1799);
    in_progress(bench.next(in_use()).await);
    bench.pass(1);
    assert_eq!(bench.next(in_use()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}
