//! Where a holder is not certain, and where something only looks like the stack's own.

use ebb_model::provider::blockers::{Action, Course};
use ebb_model::{Code, Preflight};
use serde_json::{Value, json};

use super::cases::{self, BALANCER, CERTIFICATE, Case, TARGET_GROUP, items};
use super::{Said, bench, said};
use crate::testing::{Bench, Script};
use crate::with_shared_reads;

const GROUP: &str = "AWS::EC2::SecurityGroup";
const INGRESS: &str = "AWS::EC2::SecurityGroupIngress";

fn case(resource_type: &str) -> Case {
    cases::all().into_iter().find(|case| case.resource_type == resource_type).unwrap()
}

fn with(case: &Case, (operation, answer): (&str, String)) -> Script {
    case.aws().answering(operation, answer)
}

#[tokio::test]
async fn being_listed_by_acm_is_no_proof() {
    let case = case("AWS::CertificateManager::Certificate");
    let balancer_script = || with(&case, cases::users_of_certificate(BALANCER));
    for aws in [
        case.aws().refusing("GetDistribution", 404, "NoSuchDistribution", "no"),
        with(&case, cases::distribution("another", true, "Deployed")),
        with(&case, cases::distribution(CERTIFICATE, false, "InProgress")),
        balancer_script().refusing("DescribeListeners", 400, "LoadBalancerNotFound", "no"),
        balancer_script(),
    ] {
        assert_eq!(said(&bench(&case), &aws).await, Said::Warns);
    }
}

#[tokio::test]
async fn a_user_in_an_account_of_aws_is_the_stacks_if_its_domain_names_the_certificate() {
    let case = case("AWS::CertificateManager::Certificate");
    let aws = || with(&case, cases::users_of_certificate(&BALANCER.replace("123456789012", "392220576650")));
    let mut bench = bench(&case);
    assert_eq!(said(&bench, &aws()).await, Said::Warns);
    let domain = json!({ "RegionalCertificateArn": CERTIFICATE });
    bench.inventory.add_row("AWS::ApiGateway::DomainName", "api.example.com", &domain, Course::Goes);
    assert_eq!(said(&bench, &aws()).await, Said::Nothing);
}

#[tokio::test]
async fn a_holder_that_is_being_deleted_only_warns() {
    for (resource_type, answer) in [
        ("AWS::RDS::DBSubnetGroup", cases::database("deleting")),
        ("AWS::EC2::Volume", cases::instance("shutting-down")),
        ("AWS::ECS::Cluster", cases::instance("terminated")),
    ] {
        let case = case(resource_type);
        assert_eq!(said(&bench(&case), &with(&case, answer)).await, Said::Warns, "{resource_type}");
    }
}

#[tokio::test]
async fn a_retained_resource_lasts_as_any_other() {
    for resource_type in [GROUP, "AWS::CertificateManager::Certificate", "AWS::IAM::ManagedPolicy", "AWS::EC2::Volume"] {
        let case = case(resource_type);
        let mut bench = bench(&case);
        for (resource_type, id, properties) in &case.ended_by {
            bench.inventory.add_row(resource_type, id, properties, Course::Stays);
        }
        assert_eq!(said(&bench, &case.aws()).await, Said::Refuses, "{resource_type}");
    }
}

#[tokio::test]
async fn an_auto_scaling_group_may_end_an_instance_but_no_rule() {
    for (resource_type, expected) in [("AWS::EC2::Volume", Said::Warns), (GROUP, Said::Refuses)] {
        let case = case(resource_type);
        let mut bench = bench(&case);
        bench.inventory.add("AWS::AutoScaling::AutoScalingGroup", "fleet", Course::Goes);
        assert_eq!(said(&bench, &case.aws()).await, expected, "{resource_type}");
    }
}

/// CDK's `connections.allowFrom` puts a rule of the stack into a shared group. Someone may have added a second one.
#[tokio::test]
async fn a_rule_of_the_stack_covers_only_its_own_source_and_ports() {
    let own = cases::rule("Source", "sg-1", 5432);
    let changed = |property: &str, value: Value| {
        let mut rule = own.clone();
        rule[property] = value;
        rule
    };
    for (ports, recorded, expected) in [
        (&[5432, 22][..], own.clone(), Said::Refuses),
        (&[5432], changed("SourceSecurityGroupId", json!("sg-2")), Said::Refuses),
        (&[5432], changed("GroupId", json!("sg-cache")), Said::Refuses),
        (&[5432], changed("IpProtocol", json!("udp")), Said::Refuses),
        (&[5432], changed("IpProtocol", json!(6)), Said::Nothing),
        (&[5432], changed("FromPort", json!("5432")), Said::Nothing),
        (&[5432], changed("GroupId", json!("***")), Said::Warns),
        (&[5432], changed("ToPort", json!({ "Fn::GetAtt": ["Db", "Endpoint.Port"] })), Said::Warns),
    ] {
        let case = case(GROUP);
        let mut bench = bench(&case);
        bench.inventory.add_row(INGRESS, "sg-db|tcp|5432|5432", &recorded, Course::Goes);
        let aws = with(&case, cases::group_with_rules("ipPermissions", ports, ""));
        assert_eq!(said(&bench, &aws).await, expected, "{ports:?} {recorded}");
    }
}

#[tokio::test]
async fn a_rule_without_a_row_or_in_a_peered_vpc_only_warns() {
    let case = case(GROUP);
    let peered = cases::group_with_rules("ipPermissions", &[5432], "<vpcPeeringConnectionId>pcx-1</vpcPeeringConnectionId>");
    let mut bench = bench(&case);
    assert_eq!(said(&bench, &with(&case, peered)).await, Said::Warns);
    bench.inventory.add(INGRESS, "sgr-1", Course::Goes);
    assert_eq!(said(&bench, &case.aws()).await, Said::Warns);
}

#[tokio::test]
async fn only_a_rule_in_the_same_vpc_refuses() {
    for (recorded, in_pair, expected) in [
        ("vpc-db", "", Said::Refuses),
        ("vpc-1", "", Said::Warns),
        ("***", "<vpcId>vpc-1</vpcId>", Said::Warns),
        ("***", "", Said::Refuses),
    ] {
        let case = case(GROUP);
        let mut bench = bench(&case);
        bench.resource.properties.insert("VpcId".into(), json!(recorded));
        let (operation, group) = cases::group_with_rules("ipPermissions", &[5432], in_pair);
        let group = group.replace("<ipPermissions>", "<vpcId>vpc-db</vpcId><ipPermissions>");
        assert_eq!(said(&bench, &with(&case, (operation, group))).await, expected, "{recorded} {in_pair}");
    }
}

/// The run deletes `sg-db` only after the group that names it, so its delete cannot remove a rule that someone has added.
#[tokio::test]
async fn a_group_that_the_run_deletes_later_removes_no_rule() {
    let names = |group: &str| json!({ "SecurityGroupIngress": [{ "SourceSecurityGroupId": group }] });
    for (other_properties, expected) in [(json!({}), Said::Refuses), (names("sg-1"), Said::Nothing)] {
        let mut bench = Bench::new(GROUP, "sg-1", names("sg-db"));
        bench.inventory.add_row(GROUP, "sg-db", &other_properties, Course::Goes);
        assert_eq!(said(&bench, &case(GROUP).aws()).await, expected);
    }
}

#[tokio::test]
async fn the_checks_of_a_stack_ask_once_for_all_resources_of_a_type() {
    for (resource_type, ids, operation, calls) in [
        ("AWS::EC2::RouteTable", ["rtb-1", "rtb-2"], "DescribeRouteTables", 1),
        ("AWS::EC2::NetworkAcl", ["acl-1", "acl-2"], "DescribeNetworkAcls", 1),
        ("AWS::EC2::InternetGateway", ["igw-1", "igw-2"], "DescribeInternetGateways", 1),
        ("AWS::EC2::Volume", ["vol-1", "vol-2"], "DescribeVolumes", 1),
        ("AWS::EC2::EIP", ["52.1.2.3|eipalloc-1", "eipalloc-2"], "DescribeAddresses", 1),
        (GROUP, ["sg-1", "sg-2"], "DescribeSecurityGroups", 2),
        (
            "AWS::ElasticLoadBalancingV2::TargetGroup",
            [TARGET_GROUP, &TARGET_GROUP.replace("web", "api")],
            "DescribeTargetGroups",
            1,
        ),
        ("AWS::RDS::DBSubnetGroup", ["private", "isolated"], "DescribeDBInstances", 1),
        ("AWS::ElastiCache::SubnetGroup", ["private", "isolated"], "DescribeCacheClusters", 1),
        ("AWS::CloudFront::OriginAccessControl", ["X1", "X2"], "ListDistributions", 1),
    ] {
        let aws = case(resource_type).aws();
        let checks = async {
            let mut answers = Vec::new();
            for id in [ids[1], ids[0]] {
                let mut bench = Bench::new(resource_type, id, json!({}));
                for id in ids {
                    bench.inventory.add(resource_type, id, Course::Goes);
                }
                answers.push(said(&bench, &aws).await);
            }
            answers
        };
        assert_eq!(Box::pin(with_shared_reads(checks)).await, [Said::Nothing, Said::Refuses], "{resource_type}");
        assert_eq!(aws.operations().iter().filter(|called| *called == operation).count(), calls, "{resource_type}");
    }
}

#[tokio::test]
async fn the_archive_of_a_fifo_topic_is_data() {
    let topic = |name: &str| Bench::new("AWS::SNS::Topic", &format!("arn:aws:sns:us-east-1:123456789012:{name}"), json!({}));
    let aws = |policy: &str| {
        let attributes = format!("<Attributes><entry><key>ArchivePolicy</key><value>{policy}</value></entry></Attributes>");
        Script::new().answering("GetTopicAttributes", attributes)
    };
    let (mut fifo, archived) = (topic("orders.fifo"), aws(r#"{"MessageRetentionPeriod":"30"}"#));
    let refused = fifo.preflight(&archived).await;
    assert!(
        matches!(&refused, Preflight::Refuses { reason: Code::DataGuard, message } if message.contains("archive")),
        "{refused:?}"
    );
    assert_eq!(said(&fifo, &aws("{}")).await, Said::Nothing);
    assert_eq!(said(&topic("orders"), &Script::new()).await, Said::Nothing);
    fifo.run.options.delete_data = true;
    let checked = fifo.check(&archived).await;
    assert_eq!((checked.preflight, checked.blockers.listed[0].action), (Preflight::Clear, Action::Remove { data: true }));
}

#[tokio::test]
async fn a_paused_redshift_cluster_is_refused_only_if_it_needs_a_snapshot() {
    for (status, snapshot, expected) in
        [("paused", true, Said::Refuses), ("paused", false, Said::Nothing), ("available", true, Said::Nothing)]
    {
        let mut bench = Bench::new("AWS::Redshift::Cluster", "lake", json!({}));
        bench.inventory.add("AWS::Redshift::Cluster", "lake", Course::Goes);
        bench.resource.snapshot = snapshot;
        let cluster = format!("<ClusterIdentifier>lake</ClusterIdentifier><ClusterStatus>{status}</ClusterStatus>");
        let aws = Script::new().answering("DescribeClusters", format!("<Clusters><Cluster>{cluster}</Cluster></Clusters>"));
        assert_eq!(said(&bench, &aws).await, expected, "{status} {snapshot}");
    }
}

#[tokio::test]
async fn a_grant_that_a_service_may_retire_only_warns() {
    let case = case("AWS::KMS::Key");
    let grant =
        json!({ "GranteePrincipal": "arn:aws:iam::123456789012:role/shared", "RetiringPrincipal": "lambda.amazonaws.com" });
    assert_eq!(said(&bench(&case), &with(&case, ("ListGrants", json!({ "Grants": [grant] }).to_string()))).await, Said::Warns);
}

#[tokio::test]
async fn the_interface_of_a_database_is_the_stacks_only_with_one_of_its_groups() {
    let interface = format!(
        "<networkInterfaceId>eni-1</networkInterfaceId><subnetId>subnet-1</subnetId><description>RDSNetworkInterface</description>\
         <requesterManaged>true</requesterManaged>{}",
        items("groupSet", "<groupId>sg-7</groupId>")
    );
    for (properties, expected) in [
        (json!({ "VPCSecurityGroups": ["sg-7"] }), Said::Nothing),
        (json!({}), Said::Nothing),
        (json!({ "VPCSecurityGroups": ["sg-8"], "MasterUserPassword": "***" }), Said::Warns),
    ] {
        let mut bench = Bench::new("AWS::EC2::Subnet", "subnet-1", json!({}));
        bench.inventory.add_row("AWS::RDS::DBInstance", "orders", &properties, Course::Goes);
        let aws = Script::new().answering("DescribeNetworkInterfaces", items("networkInterfaceSet", &interface));
        assert_eq!(said(&bench, &aws).await, expected, "{properties}");
    }
}

#[tokio::test]
async fn a_managed_rule_ends_only_with_a_discoverer_of_its_own_bus() {
    let rules = json!({ "Rules": [{ "Name": "Schemas-shop", "EventBusName": "shop", "ManagedBy": "schemas.amazonaws.com" }] });
    for (bus, expected) in [("shop", Said::Nothing), ("audit", Said::Refuses)] {
        let mut bench = Bench::new("AWS::Events::EventBus", "shop", json!({}));
        bench.own_contents = Some(0);
        let source = json!({ "SourceArn": format!("arn:aws:events:us-east-1:123456789012:event-bus/{bus}") });
        bench.inventory.add_row("AWS::EventSchemas::Discoverer", "one", &source, Course::Goes);
        assert_eq!(said(&bench, &Script::new().answering("ListRules", &rules)).await, expected, "{bus}");
    }
}
