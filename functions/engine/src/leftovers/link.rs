//! Makes links to resources in the AWS console. IDs are percent-encoded, so that they cannot change a link.

use ebb_catalog::is_custom_resource;
use ebb_model::aws::links::{NAME, host};
use ebb_model::{Arn, ExecutionArn, Run, is_masked};
use percent_encoding::utf8_percent_encode;

/// Returns the path of the console's page for a type. `{id}` is the name or ID, without the rest of an ARN.
fn page(resource_type: &str) -> Option<&'static str> {
    Some(match resource_type {
        "AWS::Backup::BackupVault" => "backup/home?region={region}#/backupvaults/details/{id}",
        "AWS::DocDB::DBCluster" => "docdb/home?region={region}#cluster-details/{id}",
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" => "dynamodbv2/home?region={region}#table?name={id}",
        "AWS::EC2::Instance" => "ec2/home?region={region}#InstanceDetails:instanceId={id}",
        "AWS::EC2::SecurityGroup" => "vpc/home?region={region}#SecurityGroup:groupId={id}",
        "AWS::EC2::Subnet" => "vpc/home?region={region}#SubnetDetails:subnetId={id}",
        "AWS::EC2::VPC" => "vpc/home?region={region}#VpcDetails:VpcId={id}",
        "AWS::EC2::Volume" => "ec2/home?region={region}#VolumeDetails:volumeId={id}",
        "AWS::IAM::Role" => "iam/home#/roles/{id}",
        "AWS::IAM::User" => "iam/home#/users/{id}",
        "AWS::KMS::Key" | "AWS::KMS::ReplicaKey" => "kms/home?region={region}#/kms/keys/{id}",
        "AWS::Lambda::Function" => "lambda/home?region={region}#/functions/{id}",
        "AWS::RDS::DBCluster" => "rds/home?region={region}#database:id={id};is-cluster=true",
        "AWS::RDS::DBInstance" => "rds/home?region={region}#database:id={id};is-cluster=false",
        "AWS::RDS::DBSubnetGroup" => "rds/home?region={region}#db-subnet-group:id={id}",
        "AWS::Route53::HostedZone" => "route53/home#resource-record-sets:{id}",
        "AWS::S3::Bucket" => "s3/buckets/{id}",
        _ => return None,
    })
}

/// Returns the link to the resource with the physical ID `id`, if Ebb can make one. `arn` is the one that the state records in
/// addition to the physical ID.
pub(super) fn resource_link(run: &Run, resource_type: &str, id: &str, arn: Option<&str>) -> Option<String> {
    if id.is_empty() || is_masked(id) || is_custom_resource(resource_type) || resource_type == "AWS::CloudFormation::Stack" {
        return None;
    }
    let id_as_arn = Arn::parse(id);
    match (resource_type, page(resource_type), id_as_arn) {
        ("AWS::Logs::LogGroup", _, Some(arn)) if arn.region != run.region => by_arn(run, id),
        ("AWS::Logs::LogGroup", ..) => {
            let name = id.split_once(":log-group:").map_or(id, |(_, name)| name.trim_end_matches(":*"));
            // The console decodes this part twice.
            link(run, "cloudwatch/home?region={region}#logsV2:log-groups/log-group/{id}", &encode(name).replace('%', "$25"))
        }
        ("AWS::SQS::Queue", _, None) => link(run, "sqs/v2/home?region={region}#/queues/{id}", &encode(id)),
        ("AWS::SecretsManager::Secret", _, Some(arn)) => {
            let name = arn.resource.strip_prefix("secret:")?.rsplit_once('-')?.0;
            link(run, "secretsmanager/secret?region={region}&name={id}", &encode(name))
        }
        (_, Some(page), _) => link(run, page, &encode(id.rsplit([':', '/']).next()?)),
        (_, None, Some(_)) => by_arn(run, id),
        (_, None, None) => by_arn(run, arn?),
    }
}

/// Returns the link to the final snapshot `name`, if Ebb can make one. `resource_type` is that of the deleted resource.
pub(super) fn snapshot_link(run: &Run, resource_type: &str, name: &str) -> Option<String> {
    let (service, kind) = match resource_type {
        _ if is_masked(name) => return None,
        "AWS::EC2::Volume" => return link(run, "ec2/home?region={region}#SnapshotDetails:snapshotId={id}", &encode(name)),
        "AWS::RDS::DBCluster" | "AWS::RDS::DBInstance" => {
            return link(run, "rds/home?region={region}#db-snapshot:id={id}", &encode(name));
        }
        // The ARN of its snapshot would need the cluster, too.
        "AWS::Redshift::Cluster" => return link(run, "redshiftv2/home?region={region}#snapshots", ""),
        "AWS::DocDB::DBCluster" | "AWS::Neptune::DBCluster" => ("rds", "cluster-snapshot"),
        "AWS::ElastiCache::CacheCluster" | "AWS::ElastiCache::ReplicationGroup" => ("elasticache", "snapshot"),
        "AWS::ElastiCache::ServerlessCache" => ("elasticache", "serverlesscachesnapshot"),
        _ => return None,
    };
    let partition = ExecutionArn::parse(&run.execution)?.partition;
    by_arn(run, &format!("arn:{partition}:{service}:{}:{}:{kind}:{name}", run.region, run.account))
}

/// Returns a link with which the console finds the page of an ARN itself.
fn by_arn(run: &Run, arn: &str) -> Option<String> {
    let host = host(ExecutionArn::parse(&run.execution)?.partition, &run.region)?;
    Some(format!("https://{}/go/view?arn={}", host.split_once('.')?.1, encode(arn)))
}

fn link(run: &Run, page: &str, encoded_id: &str) -> Option<String> {
    let host = host(ExecutionArn::parse(&run.execution)?.partition, &run.region)?;
    Some(format!("https://{host}/{}", page.replace("{region}", &run.region).replace("{id}", encoded_id)))
}

fn encode(id: &str) -> String {
    utf8_percent_encode(id, NAME).to_string()
}

/// Says whether a link from the bucket leads to the AWS console, so that a page may show it.
pub fn is_console_link(link: &str, region: &str) -> bool {
    let Some((found, _)) = link.strip_prefix("https://").and_then(|rest| rest.split_once('/')) else { return false };
    let mut hosts = ["aws", "aws-cn", "aws-us-gov"].into_iter().filter_map(|partition| host(partition, region));
    hosts.any(|host| host == found || host.split_once('.').is_some_and(|(_, domain)| domain == found))
}
