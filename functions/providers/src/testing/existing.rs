//! An AWS in which the resources of `every_type.rs` exist, so that each provider gets as far as its delete.

use serde_json::json;

use super::Script;

/// Every call succeeds. An answer is empty unless a provider needs more to continue.
pub(crate) fn existing() -> Script {
    let disabled = "<DistributionConfig><Enabled>false</Enabled></DistributionConfig>";
    let zone = "<HostedZone><Id>/hostedzone/thing-1</Id><Name>example.com.</Name></HostedZone>";
    let record = "<ResourceRecordSet><Name>api.example.com.</Name><Type>A</Type></ResourceRecordSet>";
    let records = format!("<ResourceRecordSets>{record}</ResourceRecordSets>");
    let one = |list: &str, item: &str, name: &str| format!("<{list}><{item}><{name}>thing-1</{name}></{item}></{list}>");
    Script::answers_nothing()
        .answering("DeleteResource", json!({ "ProgressEvent": { "RequestToken": "t", "OperationStatus": "SUCCESS" } }))
        .answering("DescribeAutoScalingGroups", one("AutoScalingGroups", "member", "AutoScalingGroupName"))
        .answering("DescribeCacheClusters", one("CacheClusters", "CacheCluster", "CacheClusterId"))
        .answering("DescribeDBClusters", one("DBClusters", "DBCluster", "DBClusterIdentifier"))
        .answering("DescribeDBInstances", one("DBInstances", "DBInstance", "DBInstanceIdentifier"))
        .answering("DescribeDBProxies", one("DBProxies", "member", "DBProxyName"))
        .answering("DescribeDBProxyEndpoints", one("DBProxyEndpoints", "member", "DBProxyEndpointName"))
        .answering("DescribeFileSystems", json!({ "FileSystems": [{ "FileSystemId": "thing-1" }] }))
        .answering("GetAccount", json!({ "cloudwatchRoleArn": "arn:aws:iam::123456789012:role/logs" }))
        .answering("GetDistribution", format!("<Distribution><Status>Deployed</Status>{disabled}</Distribution>"))
        .answering("GetDistributionConfig", disabled)
        .answering("GetHostedZone", format!("<GetHostedZoneResponse>{zone}</GetHostedZoneResponse>"))
        .answering("GetTable", json!({ "namespace": ["analytics"], "name": "thing" }))
        .answering(
            "ListResourceRecordSets",
            format!("<ListResourceRecordSetsResponse>{records}</ListResourceRecordSetsResponse>"),
        )
}
