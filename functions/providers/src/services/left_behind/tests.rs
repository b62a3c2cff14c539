use ebb_model::provider::blockers::Course;

use crate::prelude::*;
use crate::testing::{Bench, Script};

async fn left(bench: &Bench, script: Script) -> Vec<String> {
    let checked = bench.check(&script).await;
    assert_eq!(checked.preflight, Preflight::Clear);
    checked.blockers.staying(true).map(|(it, _)| format!("{} {}", it.resource_type, it.physical_id)).collect()
}

fn with_attribute(resource_type: &str, id: &str, name: &str, value: &str) -> Bench {
    let mut bench = Bench::new(resource_type, id, json!({}));
    bench.resource.attributes.insert(name.into(), value.into());
    bench.run.options.delete_data = true;
    bench
}

fn instances() -> Script {
    let volume = |id, deleted| {
        format!("<item><ebs><volumeId>{id}</volumeId><deleteOnTermination>{deleted}</deleteOnTermination></ebs></item>")
    };
    let instance = |id, volumes: String| {
        format!("<item><instanceId>{id}</instanceId><blockDeviceMapping>{volumes}</blockDeviceMapping></item>")
    };
    let own =
        [volume("vol-root", true), volume("vol-data", false), volume("vol-own", false), volume("vol-other", false)].concat();
    let all = instance("i-1", own) + &instance("i-2", volume("vol-2", false));
    let answer = format!("<reservationSet><item><instancesSet>{all}</instancesSet></item></reservationSet>");
    Script::new().answering("DescribeInstances", answer)
}

#[tokio::test]
async fn an_image_leaves_its_ami_and_a_data_lake_its_bucket() {
    let image = |ami| with_attribute("AWS::ImageBuilder::Image", "image", "ImageId", ami);
    assert_eq!(left(&image("ami-1"), Script::new()).await, ["AWS::EC2::Image ami-1"]);
    assert_eq!(left(&image(""), Script::new()).await, [""; 0]);
    let lake = with_attribute("AWS::SecurityLake::DataLake", "lake", "S3BucketArn", "arn:aws:s3:::aws-security-data-lake-1");
    assert_eq!(left(&lake, Script::new()).await, ["AWS::S3::Bucket aws-security-data-lake-1"]);
}

#[tokio::test]
async fn a_sagemaker_domain_leaves_its_file_system_and_its_groups() {
    let group = |id, name| format!("<item><groupId>{id}</groupId><groupName>{name}</groupName></item>");
    let groups = group("sg-1", "security-group-for-inbound-nfs-d-1") + &group("sg-2", "security-group-for-inbound-nfs-d-2");
    let answer = format!("<securityGroupInfo>{groups}</securityGroupInfo>");
    let domain = with_attribute("AWS::SageMaker::Domain", "d-1", "HomeEfsFileSystemId", "fs-1");
    let script = Script::new().answering("DescribeSecurityGroups", answer);
    assert_eq!(left(&domain, script).await, ["AWS::EFS::FileSystem fs-1", "AWS::EC2::SecurityGroup sg-1"]);
}

#[tokio::test]
async fn an_instance_leaves_the_volumes_that_outlive_it_and_that_no_state_records() {
    let member = "<member><AutoScalingGroupName>i-1</AutoScalingGroupName><Instances><member><InstanceId>i-1</InstanceId></member></Instances></member>";
    let groups = format!("<AutoScalingGroups>{member}</AutoScalingGroups>");
    for resource_type in ["AWS::EC2::Instance", "AWS::AutoScaling::AutoScalingGroup"] {
        let mut bench = Bench::new(resource_type, "i-1", json!({}));
        bench.run.options.remove_protection = true;
        bench.inventory.add("AWS::EC2::Volume", "vol-own", Course::Stays);
        bench.inventory.other_stack_ids.push("vol-other".into());
        let script = instances().answering("DescribeAutoScalingGroups", &groups).answering("DescribeInstanceAttribute", "");
        assert_eq!(left(&bench, script).await, ["AWS::EC2::Volume vol-data"], "{resource_type}");
    }
}

#[tokio::test]
async fn an_emr_cluster_leaves_the_security_groups_that_its_template_does_not_name() {
    let groups = json!({"EmrManagedMasterSecurityGroup": "sg-1", "EmrManagedSlaveSecurityGroup": "sg-2", "ServiceAccessSecurityGroup": "sg-3"});
    let script = Script::new().answering("DescribeCluster", json!({"Cluster": {"Ec2InstanceAttributes": groups}}));
    let bench = Bench::new("AWS::EMR::Cluster", "j-1", json!({"Instances": {"ServiceAccessSecurityGroup": "sg-3"}}));
    assert_eq!(left(&bench, script).await, ["AWS::EC2::SecurityGroup sg-1", "AWS::EC2::SecurityGroup sg-2"]);
}

#[tokio::test]
async fn a_certificate_leaves_its_validation_record_in_a_zone_that_stays() {
    const ARN: &str = "arn:aws:acm:us-east-1:123456789012:certificate/1";
    let certificate =
        |options| Bench::new("AWS::CertificateManager::Certificate", ARN, json!({"DomainValidationOptions": options}));
    let option = |domain| json!({"DomainName": domain, "ResourceRecord": {"Name": "_a.example.com.", "Type": "CNAME", "Value": "_b.aws."}});
    let answer = json!({"Certificate": {"DomainValidationOptions": [option("example.com"), option("*.example.com")]}});
    let in_zone = |domain| json!({"DomainName": domain, "HostedZoneId": "Z1"});
    let mut bench = certificate(json!([in_zone("example.com"), in_zone("*.example.com")]));
    let script = || Script::new().answering("DescribeCertificate", &answer);
    assert_eq!(left(&bench, script()).await, ["AWS::Route53::RecordSet Z1|_a.example.com.|CNAME"]);
    bench.inventory.add("AWS::Route53::HostedZone", "Z1", Course::Goes);
    assert_eq!(left(&bench, script()).await, [""; 0]);
    assert_eq!(left(&certificate(json!([{"DomainName": "example.com"}])), script()).await, [""; 0]);
}

#[tokio::test]
async fn a_container_leaves_the_log_group_that_it_creates_in_another_region() {
    let container = |region: &str| {
        let options = json!({"awslogs-group": "/shop/web", "awslogs-create-group": "true", "awslogs-region": region});
        json!({"LogConfiguration": {"LogDriver": "awslogs", "Options": options}})
    };
    let group = ["AWS::Logs::LogGroup arn:aws:logs:eu-west-1:123456789012:log-group:/shop/web"];
    for (region, expected) in [("eu-west-1", &group[..]), ("us-east-1", &[]), ("***", &[])] {
        let containers = json!({"ContainerDefinitions": [container(region), container(region)]});
        let task = Bench::new("AWS::ECS::TaskDefinition", "arn:aws:ecs:us-east-1:123456789012:task-definition/web:1", containers);
        let job = Bench::new("AWS::Batch::JobDefinition", "job", json!({"ContainerProperties": container(region)}));
        for bench in [task, job] {
            assert_eq!(left(&bench, Script::new()).await, expected, "{region}");
        }
    }
}

/// The answer has the form of `ClusterServiceConnectDefaults` in the API reference of ECS, where the namespace is always an ARN.
#[tokio::test]
async fn a_cluster_leaves_the_namespace_that_it_names_and_no_state_records() {
    const ARN: &str = "arn:aws:servicediscovery:us-east-1:123456789012:namespace/ns-1";
    let described = json!({"clusters": [{"status": "ACTIVE", "serviceConnectDefaults": {"namespace": ARN}}]});
    let script = || Script::answers_nothing().answering("DescribeClusters", &described);
    let cluster =
        |namespace| Bench::new("AWS::ECS::Cluster", "shop", json!({"ServiceConnectDefaults": {"Namespace": namespace}}));
    assert_eq!(left(&cluster("shop.local"), script()).await, ["AWS::ServiceDiscovery::HttpNamespace ns-1"]);
    let (mut own, mut of_other) = (cluster("shop.local"), cluster("shop.local"));
    own.inventory.add("AWS::ServiceDiscovery::PrivateDnsNamespace", "ns-1", Course::Goes);
    of_other.inventory.other_stack_ids.push("ns-1".into());
    for bench in [cluster(ARN), own, of_other] {
        assert_eq!(left(&bench, script()).await, [""; 0]);
    }
}
