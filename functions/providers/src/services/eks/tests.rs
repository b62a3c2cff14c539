use ebb_catalog::CDK_EKS_CLUSTER;
use ebb_model::provider::blockers::{Action, Course};

use crate::prelude::*;
use crate::testing::{Bench, Script, in_progress};

const ELB: &str = "arn:aws:elasticloadbalancing:us-east-1:123456789012";
const REMOVED: Action = Action::Remove { data: false };
type Tags = &'static [(&'static str, &'static str)];
const OF_INGRESS: Tags = &[("elbv2.k8s.aws/cluster", "shop"), ("ingress.k8s.aws/stack", "default/web")];
const OF_SERVICE: Tags = &[("kubernetes.io/cluster/shop", "owned"), ("kubernetes.io/service-name", "default/web")];
const OF_NODES: Tags = &[("kubernetes.io/cluster/shop", "owned")];

fn cluster() -> Bench {
    let mut bench = Bench::new("AWS::EKS::Cluster", "shop", json!({"ResourcesVpcConfig": {"SubnetIds": ["subnet-1"]}}));
    bench.run.options.remove_protection = true;
    bench
}

fn members(tags: Tags) -> String {
    Vec::from_iter(tags.iter().map(|(key, value)| format!("<member><Key>{key}</Key><Value>{value}</Value></member>"))).concat()
}

fn tag_set(tags: Tags) -> String {
    let items = tags.iter().map(|(key, value)| format!("<item><key>{key}</key><value>{value}</value></item>"));
    format!("<tagSet>{}</tagSet>", Vec::from_iter(items).concat())
}

/// The cluster's VPC without anything in it.
fn empty() -> Script {
    let subnet = "<subnetSet><item><subnetId>subnet-1</subnetId><vpcId>vpc-1</vpcId></item></subnetSet>";
    let script = Script::new().answering("DescribeSubnets", subnet).answering("GetResource", json!({}));
    let lists = ["Instances", "LoadBalancerAttributes", "LoadBalancers", "SecurityGroups", "TargetGroups", "Volumes"];
    lists.iter().fold(script, |script, list| script.answering(&format!("Describe{list}"), ""))
}

fn with_balancer(vpc: &str, tags: Tags) -> Script {
    let arn = format!("{ELB}:loadbalancer/app/k8s-web/1");
    let listed =
        format!("<LoadBalancers><member><LoadBalancerArn>{arn}</LoadBalancerArn><VpcId>{vpc}</VpcId></member></LoadBalancers>");
    let tags = format!(
        "<TagDescriptions><member><ResourceArn>{arn}</ResourceArn><Tags>{}</Tags></member></TagDescriptions>",
        members(tags)
    );
    empty().answering("DescribeLoadBalancers", listed).answering("DescribeTags", tags)
}

async fn found(bench: &Bench, script: &Script) -> Vec<(String, Action)> {
    let checked = bench.check(script).await;
    assert_eq!(checked.preflight, Preflight::Clear, "what a controller has made never refuses the cluster");
    checked.blockers.listed.into_iter().map(|found| (found.name, found.action)).collect()
}

#[tokio::test]
async fn only_the_tags_of_a_controller_in_the_clusters_vpc_prove_a_load_balancer() {
    let config = json!({"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:f", "Config": {"resourcesVpcConfig": {"subnetIds": ["subnet-1"]}}});
    for bench in [cluster(), Bench::new(CDK_EKS_CLUSTER, "shop", config)] {
        for tags in [OF_INGRESS, OF_SERVICE] {
            assert_eq!(found(&bench, &with_balancer("vpc-1", tags)).await, [("the load balancer k8s-web".into(), REMOVED)]);
        }
    }
    let others: [(&str, Tags); 6] = [
        ("vpc-2", OF_INGRESS),
        ("vpc-1", OF_NODES),
        ("vpc-1", &[("elbv2.k8s.aws/cluster", "shop")]),
        ("vpc-1", &[("elbv2.k8s.aws/cluster", "shop-2"), ("ingress.k8s.aws/stack", "default/web")]),
        ("vpc-1", &[("kubernetes.io/cluster/shop", "shared"), ("kubernetes.io/service-name", "default/web")]),
        (
            "vpc-1",
            &[("elbv2.k8s.aws/cluster", "shop"), ("ingress.k8s.aws/stack", "web"), ("aws:cloudformation:stack-name", "Edge")],
        ),
    ];
    for (vpc, tags) in others {
        assert_eq!(found(&cluster(), &with_balancer(vpc, tags)).await, [], "{vpc} {tags:?}");
    }
    let (mut own, mut other) = (cluster(), cluster());
    own.inventory.add("AWS::ElasticLoadBalancingV2::LoadBalancer", &format!("{ELB}:loadbalancer/app/k8s-web/1"), Course::Stays);
    other.inventory.other_stack_ids.push(format!("{ELB}:loadbalancer/app/k8s-web/1"));
    for bench in [own, other] {
        assert_eq!(found(&bench, &with_balancer("vpc-1", OF_INGRESS)).await, []);
    }
}

#[tokio::test]
async fn a_protected_load_balancer_and_a_volume_are_left_behind() {
    let on = "<Attributes><member><Key>deletion_protection.enabled</Key><Value>true</Value></member></Attributes>";
    let protected = with_balancer("vpc-1", OF_INGRESS).answering("DescribeLoadBalancerAttributes", on);
    let tagged =
        with_balancer("vpc-1", &[("elbv2.k8s.aws/cluster", "shop"), ("service.k8s.aws/stack", "web"), ("ebb:protect", "true")]);
    for script in [protected, tagged] {
        assert_eq!(found(&cluster(), &script).await, [("the protected load balancer k8s-web".into(), Action::Leave)]);
    }
    let volume = |id: &str, tags| format!("<item><volumeId>{id}</volumeId>{}</item>", tag_set(tags));
    let claimed = volume("vol-1", &[("kubernetes.io/cluster/shop", "owned"), ("kubernetes.io/created-for/pvc/name", "data")]);
    let volumes = format!("<volumeSet>{claimed}{}</volumeSet>", volume("vol-of-a-node", OF_NODES));
    assert_eq!(
        found(&cluster(), &empty().answering("DescribeVolumes", volumes)).await,
        [("the volume vol-1".into(), Action::Leave)]
    );
}

#[tokio::test]
async fn the_cluster_is_deleted_only_after_its_load_balancers() {
    let mut bench = cluster();
    let script = with_balancer("vpc-1", OF_INGRESS).answering("DeleteLoadBalancer", "");
    assert_eq!(in_progress(bench.delete(&script).await).1, "removing the load balancer k8s-web");
    assert_eq!(script.changes().len(), 1);

    let listed = "<LoadBalancerDescriptions><member><LoadBalancerName>a1b2</LoadBalancerName><VPCId>vpc-1</VPCId></member></LoadBalancerDescriptions>";
    let tags = format!(
        "<TagDescriptions><member><LoadBalancerName>a1b2</LoadBalancerName><Tags>{}</Tags></member></TagDescriptions>",
        members(OF_SERVICE)
    );
    let script = empty().answering("DescribeLoadBalancers", listed).answering("DescribeTags", tags);
    let script = script.answering("DeleteLoadBalancer", "");
    in_progress(bench.delete(&script).await);
    assert!(script.changes().concat().contains("LoadBalancerName=a1b2"), "{:?}", script.changes());

    let script =
        empty().answering("DeleteResource", json!({"ProgressEvent": {"RequestToken": "t", "OperationStatus": "SUCCESS"}}));
    assert!(matches!(bench.delete(&script).await, Ok(Progress::Deleted { .. })));
}

#[tokio::test]
async fn a_security_group_goes_with_the_rules_that_name_it_and_does_not_keep_the_cluster() {
    let group = |id: &str, name: &str, more: &str| {
        format!(
            "<item><groupId>{id}</groupId><groupName>{name}</groupName><vpcId>vpc-1</vpcId>{}{more}</item>",
            tag_set(OF_NODES)
        )
    };
    let admits = "<ipPermissions><item><groups><item><groupId>sg-elb</groupId></item></groups></item></ipPermissions>";
    let groups = group("sg-elb", "k8s-elb-a1b2", "") + &group("sg-nodes", "eks-cluster-sg-shop", admits);
    let rules = [("sgr-elb", "sg-elb"), ("sgr-db", "sg-db")].map(|(id, from)| {
        format!("<item><securityGroupRuleId>{id}</securityGroupRuleId><groupId>sg-nodes</groupId><referencedGroupInfo><groupId>{from}</groupId></referencedGroupInfo></item>")
    });
    let script = || {
        empty()
            .answering("DescribeSecurityGroups", format!("<securityGroupInfo>{groups}</securityGroupInfo>"))
            .answering("DescribeSecurityGroupRules", format!("<securityGroupRuleSet>{}</securityGroupRuleSet>", rules.concat()))
            .answering("RevokeSecurityGroupIngress", "")
            .refusing("DeleteSecurityGroup", 400, "DependencyViolation", "it has a dependent object")
            .answering("DeleteResource", json!({"ProgressEvent": {"RequestToken": "t", "OperationStatus": "SUCCESS"}}))
    };
    let (mut bench, first) = (cluster(), script());
    in_progress(bench.delete(&first).await);
    let changes = first.changes();
    assert!(changes.len() == 2 && changes[0].contains("sgr-elb") && changes[1].contains("GroupId=sg-elb"), "{changes:?}");
    bench.pass(600);
    assert_eq!(bench.delete(&script()).await, Ok(Progress::DELETED), "no note says that Ebb has removed the group");
    assert!(bench.callback_context.blockers.is_some());
    assert_eq!(found(&bench, &script()).await, [("the security group k8s-elb-a1b2".into(), Action::Leave)]);
}

#[tokio::test]
async fn a_role_that_may_not_ask_gets_a_warning() {
    let script = empty().refusing("DescribeLoadBalancers", 403, "AccessDenied", "no");
    assert_eq!(found(&cluster(), &script).await[0].1, Action::Warn);
}

#[tokio::test]
async fn a_cluster_that_a_node_group_keeps_does_not_lose_its_load_balancer() {
    let tags = tag_set(&[("eks:cluster-name", "shop"), ("eks:nodegroup-name", "workers")]);
    let node = format!("<instancesSet><item><instanceState><name>running</name></instanceState>{tags}</item></instancesSet>");
    let nodes = format!("<reservationSet><item>{node}</item></reservationSet>");
    let script = with_balancer("vpc-1", OF_INGRESS).answering("DescribeInstances", nodes);
    let mut bench = cluster();
    assert!(matches!(bench.preflight(&script).await, Preflight::Refuses { reason: Code::NotEmpty, .. }));
    bench.inventory.add("Custom::Nodes", "nodes", Course::Goes);
    assert_eq!(bench.preflight(&script).await, Preflight::Clear);
    assert_eq!((bench.delete(&script).await.unwrap_err().reason, script.changes()), (Code::NotEmpty.into(), vec![]));

    let mut bench = cluster();
    bench.inventory.add("AWS::EKS::Nodegroup", "shop/workers", Course::Goes);
    assert_eq!(found(&bench, &script).await, [("the load balancer k8s-web".into(), REMOVED)]);
}

/// A controller or another worker can delete one at any time.
#[tokio::test]
async fn a_load_balancer_that_is_deleted_after_the_list_is_gone() {
    for operation in ["DescribeTags", "DescribeLoadBalancerAttributes"] {
        let outdated = || with_balancer("vpc-1", OF_INGRESS).refusing(operation, 400, "LoadBalancerNotFound", "not found");
        let mut bench = cluster();
        assert!(matches!(bench.preflight(&outdated()).await, Preflight::Unknown { .. }), "{operation}: the check is repeated");
        assert_eq!(in_progress(bench.delete(&outdated()).await).0, 1, "{operation}");
        let deleted = json!({"ProgressEvent": {"OperationStatus": "SUCCESS", "RequestToken": "t"}});
        assert_eq!(bench.delete(&empty().answering("DeleteResource", deleted)).await, Ok(Progress::DELETED));
    }
}
