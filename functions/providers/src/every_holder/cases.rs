//! One situation for each thing that can use a resource: what AWS answers, and which delete of a run would end that use.

use serde_json::{Value, json};

use crate::testing::{REQUIRED_OF_DISTRIBUTION, Script};

const ACCOUNT: &str = "123456789012";
pub(super) const CERTIFICATE: &str = "arn:aws:acm:us-east-1:123456789012:certificate/0f1e";
pub(super) const BALANCER: &str = "arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/app/shared/1";
pub(super) const TARGET_GROUP: &str = "arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/web/3";
const RULE: &str = "arn:aws:elasticloadbalancing:us-east-1:123456789012:listener-rule/app/shared/1/2/4";
const POLICY: &str = "arn:aws:iam::123456789012:policy/read";

pub(super) struct Case {
    pub(super) resource_type: &'static str,
    pub(super) id: &'static str,
    /// Operations, each with its answer while the holder uses the resource. The first lists the holder.
    pub(super) answers: Vec<(&'static str, String)>,
    /// The operation that AWS refuses, and its error code. `None` if Ebb does not send the delete.
    pub(super) refusal: Option<(&'static str, &'static str)>,
    /// A part of the holder's name.
    pub(super) named: &'static str,
    /// The type, ID and properties of resources, each of whose deletes ends the use.
    pub(super) ended_by: Vec<(&'static str, &'static str, Value)>,
}

impl Case {
    pub(super) fn aws(&self) -> Script {
        let script = self.answers.iter().fold(Script::answers_nothing(), |script, (call, answer)| script.answering(call, answer));
        match self.refusal {
            Some((operation, code)) => script.refusing(operation, 400, code, "it is in use"),
            None => script,
        }
    }
}

pub(super) fn items(set: &str, item: &str) -> String {
    format!("<{set}><item>{item}</item></{set}>")
}

fn members(list: &str, member: &str) -> String {
    format!("<{list}><member>{member}</member></{list}>")
}

pub(super) fn instance(state: &str) -> (&'static str, String) {
    let instance = format!("<instanceId>i-1</instanceId><instanceState><name>{state}</name></instanceState>");
    ("DescribeInstances", items("reservationSet", &items("instancesSet", &instance)))
}

fn interface(more: &str) -> (&'static str, String) {
    let place = format!("<vpcId>vpc-1</vpcId><subnetId>subnet-1</subnetId>{}", items("groupSet", "<groupId>sg-1</groupId>"));
    let interface = format!("<networkInterfaceId>eni-1</networkInterfaceId><ownerId>{ACCOUNT}</ownerId>{place}{more}");
    ("DescribeNetworkInterfaces", items("networkInterfaceSet", &interface))
}

/// The group `sg-db` has rules for these ports that name `sg-1`.
pub(super) fn group_with_rules(set: &str, ports: &[u16], more_of_pair: &str) -> (&'static str, String) {
    let pair = items("groups", &format!("<groupId>sg-1</groupId>{more_of_pair}"));
    let rule =
        |port| format!("<item><ipProtocol>tcp</ipProtocol><fromPort>{port}</fromPort><toPort>{port}</toPort>{pair}</item>");
    let rules = ports.iter().map(rule).collect::<Vec<_>>().concat();
    ("DescribeSecurityGroups", items("securityGroupInfo", &format!("<groupId>sg-db</groupId><{set}>{rules}</{set}>")))
}

pub(super) fn rule(peer: &str, group: &str, port: u16) -> Value {
    json!({ "GroupId": "sg-db", format!("{peer}SecurityGroupId"): group, "IpProtocol": "tcp", "FromPort": port, "ToPort": port })
}

pub(super) fn users_of_certificate(user: &str) -> (&'static str, String) {
    ("DescribeCertificate", json!({ "Certificate": { "InUseBy": [user] } }).to_string())
}

pub(super) fn distribution(certificate: &str, is_enabled: bool, status: &str) -> (&'static str, String) {
    let viewer = format!("<ViewerCertificate><ACMCertificateArn>{certificate}</ACMCertificateArn></ViewerCertificate>");
    let config = format!("<DistributionConfig><Enabled>{is_enabled}</Enabled>{viewer}</DistributionConfig>");
    ("GetDistribution", format!("<Distribution><Status>{status}</Status>{config}</Distribution>"))
}

fn distributions(origin: &str) -> (&'static str, String) {
    let origins = format!("<Origins><Items><Origin><Id>o</Id><DomainName>d</DomainName>{origin}</Origin></Items></Origins>");
    let summary = format!(
        "<DistributionSummary><Id>E1</Id><Enabled>true</Enabled>{origins}{REQUIRED_OF_DISTRIBUTION}</DistributionSummary>"
    );
    ("ListDistributions", format!("<DistributionList><Items>{summary}</Items></DistributionList>"))
}

pub(super) fn database(status: &str) -> (&'static str, String) {
    let group = "<DBSubnetGroup><DBSubnetGroupName>private</DBSubnetGroupName></DBSubnetGroup>";
    let fields = format!("<DBInstanceIdentifier>restored</DBInstanceIdentifier><DBInstanceStatus>{status}</DBInstanceStatus>");
    ("DescribeDBInstances", format!("<DBInstances><DBInstance>{fields}{group}</DBInstance></DBInstances>"))
}

fn plain(resource_type: &'static str, id: &'static str) -> (&'static str, &'static str, Value) {
    (resource_type, id, json!({}))
}

pub(super) fn all() -> Vec<Case> {
    [networks(), attachments(), iam_and_keys(), edges(), capacities()].into_iter().flatten().collect()
}

fn networks() -> Vec<Case> {
    let rules_case = |set, rule_type, peer, named| Case {
        resource_type: "AWS::EC2::SecurityGroup",
        id: "sg-1",
        answers: vec![group_with_rules(set, &[5432], "")],
        refusal: Some(("DeleteSecurityGroup", "DependencyViolation")),
        named,
        ended_by: vec![(rule_type, "sgr-1", rule(peer, "sg-1", 5432)), plain("AWS::EC2::SecurityGroup", "sg-db")],
    };
    let interface_case = |resource_type, id, delete| Case {
        resource_type,
        id,
        answers: vec![interface("<description>by hand</description><status>available</status>")],
        refusal: Some((delete, "DependencyViolation")),
        named: "eni-1 (by hand",
        ended_by: vec![plain("AWS::EC2::NetworkInterface", "eni-1")],
    };
    let association =
        items("associationSet", "<routeTableAssociationId>rtbassoc-1</routeTableAssociationId><subnetId>subnet-9</subnetId>");
    vec![
        rules_case("ipPermissions", "AWS::EC2::SecurityGroupIngress", "Source", "sg-db (its ingress rules"),
        rules_case("ipPermissionsEgress", "AWS::EC2::SecurityGroupEgress", "Destination", "sg-db (its egress rules"),
        interface_case("AWS::EC2::SecurityGroup", "sg-1", "DeleteSecurityGroup"),
        interface_case("AWS::EC2::Subnet", "subnet-1", "DeleteSubnet"),
        interface_case("AWS::EC2::VPC", "vpc-1", "DeleteVpc"),
        Case {
            resource_type: "AWS::EC2::RouteTable",
            id: "rtb-1",
            answers: vec![(
                "DescribeRouteTables",
                items("routeTableSet", &format!("<routeTableId>rtb-1</routeTableId>{association}")),
            )],
            refusal: Some(("DeleteRouteTable", "DependencyViolation")),
            named: "subnet-9",
            ended_by: vec![plain("AWS::EC2::SubnetRouteTableAssociation", "rtbassoc-1"), plain("AWS::EC2::Subnet", "subnet-9")],
        },
        Case {
            resource_type: "AWS::EC2::NetworkAcl",
            id: "acl-1",
            answers: vec![(
                "DescribeNetworkAcls",
                items("networkAclSet", &format!("<networkAclId>acl-1</networkAclId>{association}")),
            )],
            refusal: Some(("DeleteNetworkAcl", "DependencyViolation")),
            named: "subnet-9",
            ended_by: vec![
                ("AWS::EC2::SubnetNetworkAclAssociation", "aclassoc-1", json!({ "SubnetId": "subnet-9" })),
                plain("AWS::EC2::Subnet", "subnet-9"),
            ],
        },
    ]
}

fn attachments() -> Vec<Case> {
    let gateway = format!("<internetGatewayId>igw-1</internetGatewayId>{}", items("attachmentSet", "<vpcId>vpc-9</vpcId>"));
    let volume = format!("<volumeId>vol-1</volumeId>{}", items("attachmentSet", "<instanceId>i-1</instanceId>"));
    let public = "<status>in-use</status><association><publicIp>52.1.2.3</publicIp></association>";
    let address = |user: &str| {
        let address = format!("<allocationId>eipalloc-1</allocationId><associationId>eipassoc-1</associationId>{user}");
        ("DescribeAddresses", items("addressesSet", &address))
    };
    vec![
        Case {
            resource_type: "AWS::EC2::InternetGateway",
            id: "igw-1",
            answers: vec![("DescribeInternetGateways", items("internetGatewaySet", &gateway))],
            refusal: Some(("DeleteInternetGateway", "DependencyViolation")),
            named: "vpc-9",
            ended_by: ["igw-1|vpc-9", "IGW|vpc-9"].map(|id| plain("AWS::EC2::VPCGatewayAttachment", id)).into(),
        },
        Case {
            resource_type: "AWS::EC2::VPCGatewayAttachment",
            id: "igw-1|vpc-1",
            answers: vec![
                interface(&format!("{public}<attachment><instanceId>i-1</instanceId></attachment>")),
                instance("running"),
            ],
            refusal: Some(("DetachInternetGateway", "DependencyViolation")),
            named: "owner i-1",
            ended_by: vec![plain("AWS::EC2::Instance", "i-1")],
        },
        Case {
            resource_type: "AWS::EC2::EIP",
            id: "52.1.2.3|eipalloc-1",
            answers: vec![address("<instanceId>i-1</instanceId>"), instance("running")],
            refusal: Some(("ReleaseAddress", "InvalidIPAddress.InUse")),
            named: "i-1",
            ended_by: vec![
                plain("AWS::EC2::Instance", "i-1"),
                ("AWS::EC2::EIPAssociation", "eipassoc-1", json!({ "AllocationId": "eipalloc-1" })),
            ],
        },
        Case {
            resource_type: "AWS::EC2::EIP",
            id: "52.1.2.3|eipalloc-1",
            answers: vec![
                address("<networkInterfaceId>eni-1</networkInterfaceId>"),
                interface(&format!("{public}<description>Interface for NAT Gateway nat-1</description>")),
                ("DescribeNatGateways", items("natGatewaySet", "<natGatewayId>nat-1</natGatewayId><state>available</state>")),
            ],
            refusal: Some(("ReleaseAddress", "AuthFailure")),
            named: "eni-1",
            ended_by: vec![plain("AWS::EC2::NatGateway", "nat-1")],
        },
        Case {
            resource_type: "AWS::EC2::Volume",
            id: "vol-1",
            answers: vec![("DescribeVolumes", items("volumeSet", &volume)), instance("stopped")],
            refusal: Some(("DeleteVolume", "VolumeInUse")),
            named: "i-1",
            ended_by: vec![
                plain("AWS::EC2::Instance", "i-1"),
                ("AWS::EC2::VolumeAttachment", "vol-1|i-1", json!({ "VolumeId": "vol-1", "InstanceId": "i-1" })),
            ],
        },
    ]
}

fn iam_and_keys() -> Vec<Case> {
    let profile = "<Path>/</Path><InstanceProfileName>bastion</InstanceProfileName><InstanceProfileId>A</InstanceProfileId>\
                   <Arn>a</Arn><CreateDate>2026-01-01T00:00:00Z</CreateDate><Roles/>";
    let grants = json!({ "Grants": [{ "GranteePrincipal": format!("arn:aws:iam::{ACCOUNT}:role/reports") }] });
    vec![
        Case {
            resource_type: "AWS::IAM::Role",
            id: "app",
            answers: vec![("ListInstanceProfilesForRole", members("InstanceProfiles", profile))],
            refusal: None,
            named: "instance profile bastion",
            ended_by: vec![plain("AWS::IAM::InstanceProfile", "bastion")],
        },
        Case {
            resource_type: "AWS::IAM::ManagedPolicy",
            id: POLICY,
            answers: vec![("ListEntitiesForPolicy", members("PolicyRoles", "<RoleName>reports</RoleName>"))],
            refusal: None,
            named: "role reports",
            ended_by: vec![plain("AWS::IAM::Role", "reports")],
        },
        Case {
            resource_type: "AWS::KMS::Key",
            id: "1234abcd-12ab-34cd-56ef-1234567890ab",
            answers: vec![("ListGrants", grants.to_string())],
            refusal: None,
            named: "role/reports",
            ended_by: vec![plain("AWS::IAM::Role", "reports")],
        },
    ]
}

fn edges() -> Vec<Case> {
    const DISTRIBUTION: &str = "AWS::CloudFront::Distribution";
    const LOAD_BALANCER: &str = "AWS::ElasticLoadBalancingV2::LoadBalancer";
    let identity =
        "<S3OriginConfig><OriginAccessIdentity>origin-access-identity/cloudfront/X1</OriginAccessIdentity></S3OriginConfig>";
    let group = format!("<TargetGroupArn>{TARGET_GROUP}</TargetGroupArn>{}", members("LoadBalancerArns", BALANCER));
    let certificates = |arn: &str| members("Certificates", &format!("<CertificateArn>{arn}</CertificateArn>"));
    let balancer_case = |default: &str, others: &[(&'static str, String)]| Case {
        resource_type: "AWS::CertificateManager::Certificate",
        id: CERTIFICATE,
        answers: [&[users_of_certificate(BALANCER), ("DescribeListeners", members("Listeners", &certificates(default)))], others]
            .concat(),
        refusal: Some(("DeleteCertificate", "ResourceInUseException")),
        named: "app/shared/1",
        ended_by: vec![
            plain(LOAD_BALANCER, BALANCER),
            (
                "AWS::ElasticLoadBalancingV2::ListenerCertificate",
                "one",
                json!({ "Certificates": [{ "CertificateArn": CERTIFICATE }] }),
            ),
        ],
    };
    vec![
        Case {
            resource_type: "AWS::CertificateManager::Certificate",
            id: CERTIFICATE,
            answers: vec![
                users_of_certificate("arn:aws:cloudfront::123456789012:distribution/E1"),
                distribution(CERTIFICATE, true, "Deployed"),
            ],
            refusal: Some(("DeleteCertificate", "ResourceInUseException")),
            named: "distribution/E1",
            ended_by: vec![plain(DISTRIBUTION, "E1")],
        },
        balancer_case(CERTIFICATE, &[]),
        balancer_case("another", &[("DescribeListenerCertificates", certificates(CERTIFICATE))]),
        Case {
            resource_type: "AWS::CloudFront::OriginAccessControl",
            id: "X1",
            answers: vec![distributions("<OriginAccessControlId>X1</OriginAccessControlId>")],
            refusal: Some(("DeleteOriginAccessControl", "OriginAccessControlInUse")),
            named: "E1 (distribution)",
            ended_by: vec![plain(DISTRIBUTION, "E1")],
        },
        Case {
            resource_type: "AWS::CloudFront::CloudFrontOriginAccessIdentity",
            id: "X1",
            answers: vec![distributions(identity)],
            refusal: Some(("DeleteCloudFrontOriginAccessIdentity", "CloudFrontOriginAccessIdentityInUse")),
            named: "E1 (distribution)",
            ended_by: vec![plain(DISTRIBUTION, "E1")],
        },
        Case {
            resource_type: "AWS::ElasticLoadBalancingV2::TargetGroup",
            id: TARGET_GROUP,
            answers: vec![("DescribeTargetGroups", members("TargetGroups", &group))],
            refusal: Some(("DeleteTargetGroup", "ResourceInUse")),
            named: "app/shared/1",
            ended_by: vec![
                plain(LOAD_BALANCER, BALANCER),
                ("AWS::ElasticLoadBalancingV2::ListenerRule", RULE, json!({ "Actions": [{ "TargetGroupArn": TARGET_GROUP }] })),
            ],
        },
    ]
}

fn capacities() -> Vec<Case> {
    let database_case = |resource_type, answer, named, ended_by| Case {
        resource_type,
        id: "private",
        answers: vec![answer],
        refusal: Some(("DeleteDBSubnetGroup", "InvalidDBSubnetGroupStateFault")),
        named,
        ended_by: vec![plain(ended_by, "Restored")],
    };
    let cluster = "<DBClusterIdentifier>restored</DBClusterIdentifier><DBSubnetGroup>private</DBSubnetGroup>";
    let cluster = || ("DescribeDBClusters", format!("<DBClusters><DBCluster>{cluster}</DBCluster></DBClusters>"));
    let cache = "<CacheClusterId>sessions-001</CacheClusterId><ReplicationGroupId>sessions</ReplicationGroupId>\
                 <CacheSubnetGroupName>private</CacheSubnetGroupName>";
    let arn = format!("arn:aws:ecs:us-east-1:{ACCOUNT}:container-instance/shop/9b2e");
    let described =
        json!({ "containerInstances": [{ "containerInstanceArn": arn, "ec2InstanceId": "i-1", "status": "ACTIVE" }] });
    vec![
        database_case("AWS::RDS::DBSubnetGroup", database("available"), "restored (instance)", "AWS::RDS::DBInstance"),
        database_case("AWS::DocDB::DBSubnetGroup", cluster(), "restored (cluster)", "AWS::DocDB::DBCluster"),
        database_case("AWS::Neptune::DBSubnetGroup", cluster(), "restored (cluster)", "AWS::Neptune::DBCluster"),
        Case {
            resource_type: "AWS::ElastiCache::SubnetGroup",
            id: "private",
            answers: vec![(
                "DescribeCacheClusters",
                format!("<CacheClusters><CacheCluster>{cache}</CacheCluster></CacheClusters>"),
            )],
            refusal: Some(("DeleteCacheSubnetGroup", "CacheSubnetGroupInUse")),
            named: "sessions-001",
            ended_by: vec![
                plain("AWS::ElastiCache::ReplicationGroup", "sessions"),
                plain("AWS::ElastiCache::CacheCluster", "sessions-001"),
            ],
        },
        Case {
            resource_type: "AWS::ECS::Cluster",
            id: "shop",
            answers: vec![
                ("ListContainerInstances", json!({ "containerInstanceArns": [arn] }).to_string()),
                ("DescribeContainerInstances", described.to_string()),
                instance("running"),
            ],
            refusal: Some(("DeleteCluster", "ClusterContainsContainerInstancesException")),
            named: "9b2e (container instance)",
            ended_by: vec![plain("AWS::EC2::Instance", "i-1")],
        },
    ]
}
