//! Which function deletes which type. There is one file per AWS service.

pub(crate) mod cloud_control;
mod cloudwatch;
pub(crate) mod copies_of;
pub(crate) mod custom_resource;
mod dynamodb;
pub(crate) mod ec2;
pub(crate) mod encrypted_by;
mod events;
pub(crate) mod existence;
mod iam;
mod kms;
pub(crate) mod lambda;
pub(crate) mod leftovers;
mod listings;
mod logs;
pub(crate) mod remnants;
pub(crate) mod s3;
mod secrets;
mod sfn;
mod sns;
mod sqs;
mod ssm;
pub(crate) mod tags;

cfg_select! {
    feature = "all-services" => {
        mod acm;
        mod api_gateway;
        mod api_gateway_v2;
        mod app_config;
        mod app_sync;
        mod athena;
        mod auto_scaling;
        mod backup;
        mod budgets;
        mod cloudfront;
        mod code_build;
        mod cognito;
        mod ecr;
        mod ecs;
        mod eks;
        mod elasticache;
        mod elb;
        mod emr;
        mod firehose;
        mod fsx;
        mod glue;
        mod iot;
        mod kinesis;
        mod left_behind;
        mod only_if_empty;
        pub(crate) mod rds;
        mod redshift;
        mod route53;
        mod s3_tables;
        mod s3_vectors;
        mod scheduler;
        mod service_discovery;
        mod synthetics;
        mod waf;
    }
    _ => {}
}

use futures::TryFutureExt;
use futures::future::BoxFuture;

use crate::prelude::*;

/// `None` if the type has no such function.
type Call<'a, T> = Option<BoxFuture<'a, Result<T>>>;

/// What a `set_protection` returns: nothing, or the progress if the change can need more than one call.
trait Switched {
    /// Returns the progress of a change that needs another call, or `None` if it is complete.
    fn progress(self) -> Option<Progress>;
}

impl Switched for () {
    fn progress(self) -> Option<Progress> {
        None
    }
}

impl Switched for Option<Progress> {
    fn progress(self) -> Option<Progress> {
        self
    }
}

/// Each list of types is built only under its condition. `protection` names a module with `protection` and `set_protection`.
macro_rules! functions {
    ($(#[$built:meta] { $(
        $name:literal => $(delete($delete:path))? $(force($force:path))? $(current($current:path))?
            $(blockers($blockers:path))? $(contents($contents:path))? $(protection($($module:ident)::+))?;
    )* })*) => {
        /// Makes the next change on the way to the deletion of a resource. `ebb-catalog` has everything else about the type.
        pub(crate) fn delete<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Call<'a, Progress> {
            match r.resource_type.as_str() {
                $($($(#[$built] $name => Some(Box::pin($delete(r, cx))),)?)*)*
                _ => None,
            }
        }

        /// For a type that Cloud Control deletes: does what its handler has no parameter for, if the stack or the request allows
        /// it. With `None`, Cloud Control deletes the resource.
        pub(crate) fn force<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Call<'a, Option<Progress>> {
            match r.resource_type.as_str() {
                $($($(#[$built] $name => Some(Box::pin($force(r, cx))),)?)*)*
                _ => None,
            }
        }

        /// Reads the unique ID or the age of a resource whose name another one can get later, or the value of a setting.
        pub(crate) fn current<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Call<'a, Current> {
            match r.resource_type.as_str() {
                $($($(#[$built] $name => Some(Box::pin($current(r, cx))),)?)*)*
                _ => None,
            }
        }

        /// Asks what blocks a resource. Only reads. If the role may not ask, AWS decides about the delete, except for `contents`.
        pub(crate) fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Call<'a, Vec<FoundBlocker<'a>>> {
            match r.resource_type.as_str() {
                $($($(#[$built] $name => Some(Box::pin($blockers(r, cx))),)?)*)*
                $($($(#[$built] $name => Some(Box::pin($contents(r, cx))),)?)*)*
                _ => None,
            }
        }

        /// Whether the type's blockers are `contents`: data about which Ebb must know before it deletes anything.
        pub(crate) fn guards_data(r: &Resource) -> bool {
            match r.resource_type.as_str() {
                $($($(#[$built] $name => !stringify!($contents).is_empty(),)?)*)*
                _ => false,
            }
        }

        /// Reads the value of the deletion protection, if it is on. For other types, Cloud Control may know it.
        pub(crate) fn protection<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Call<'a, Option<String>> {
            match r.resource_type.as_str() {
                $($($(#[$built] $name => Some(Box::pin($($module)::+::protection(r, cx))),)?)*)*
                _ => None,
            }
        }

        /// Sets the deletion protection, or switches it off.
        pub(crate) fn set_protection<'a>(r: &'a Resource, cx: &'a Cx<'a>, to: Option<&'a str>) -> Call<'a, Option<Progress>> {
            match r.resource_type.as_str() {
                $($($(#[$built] $name => Some(Box::pin($($module)::+::set_protection(r, cx, to).map_ok(Switched::progress))),)?)*)*
                _ => None,
            }
        }
    };
}

functions! {
    #[cfg(true)] {
        "AWS::CloudWatch::Alarm" => delete(cloudwatch::alarm);
        "AWS::CloudWatch::AnomalyDetector" => delete(cloudwatch::anomaly_detector);
        "AWS::CloudWatch::CompositeAlarm" => delete(cloudwatch::alarm);
        "AWS::CloudWatch::Dashboard" => delete(cloudwatch::dashboard);
        "AWS::DynamoDB::GlobalTable" =>
            delete(dynamodb::global_table::delete) current(dynamodb::current) protection(dynamodb::global_table);
        "AWS::DynamoDB::Table" => delete(dynamodb::table) current(dynamodb::current) protection(dynamodb);
        "AWS::EC2::EIP" => delete(ec2::address::eip) blockers(ec2::address::blockers);
        "AWS::EC2::FlowLog" => delete(ec2::vpc::flow_log);
        "AWS::EC2::Instance" => delete(ec2::instance::instance) blockers(ec2::instance::left_behind) protection(ec2::instance);
        "AWS::EC2::InternetGateway" => delete(ec2::gateway::internet_gateway) blockers(ec2::gateway::attachments);
        "AWS::EC2::NatGateway" => delete(ec2::nat_gateway::nat_gateway);
        "AWS::EC2::NetworkAcl" => delete(ec2::network_acl::network_acl) blockers(ec2::network_acl::subnets);
        "AWS::EC2::NetworkAclEntry" => delete(ec2::network_acl::entry);
        "AWS::EC2::Route" => delete(ec2::route_table::route) current(ec2::route_table::current_route);
        "AWS::EC2::RouteTable" => delete(ec2::route_table::route_table) blockers(ec2::route_table::associations);
        "AWS::EC2::SecurityGroup" => delete(ec2::security_group::security_group) blockers(ec2::network::group_blockers);
        "AWS::EC2::SecurityGroupEgress" => delete(ec2::security_group_rule::egress);
        "AWS::EC2::SecurityGroupIngress" => delete(ec2::security_group_rule::ingress);
        "AWS::EC2::Subnet" => delete(ec2::vpc::subnet) blockers(ec2::network::subnet_blockers);
        "AWS::EC2::SubnetNetworkAclAssociation" => delete(ec2::network_acl::association);
        "AWS::EC2::SubnetRouteTableAssociation" => delete(ec2::route_table::association);
        "AWS::EC2::VPC" => delete(ec2::vpc::vpc) blockers(ec2::network::vpc_blockers);
        "AWS::EC2::VPCEndpoint" => delete(ec2::endpoint::endpoint);
        "AWS::EC2::VPCEndpointService" => blockers(ec2::endpoint_service::connections);
        "AWS::EC2::VPCGatewayAttachment" => delete(ec2::gateway::attachment) blockers(ec2::gateway::public_addresses);
        "AWS::EC2::VPNGatewayRoutePropagation" => force(ec2::route_propagation::disable);
        "AWS::EC2::Volume" => delete(ec2::volume::volume) blockers(ec2::volume::blockers);
        "AWS::Events::EventBus" => delete(events::event_bus) current(events::current_bus) contents(events::bus_contents);
        "AWS::Events::Rule" => delete(events::rule);
        "AWS::IAM::AccessKey" => delete(iam::user::access_key);
        "AWS::IAM::Group" => delete(iam::group::group) current(iam::current::group) blockers(iam::group::foreign_members);
        "AWS::IAM::InstanceProfile" => delete(iam::role::instance_profile) current(iam::current::instance_profile);
        "AWS::IAM::ManagedPolicy" =>
            delete(iam::policy::managed_policy) current(iam::current::managed_policy) blockers(iam::policy::users);
        "AWS::IAM::Policy" => delete(iam::policy::policy) current(iam::current::policy_of_own);
        "AWS::IAM::Role" => delete(iam::role::role) current(iam::current::role) blockers(iam::role::profiles);
        "AWS::IAM::User" => delete(iam::user::user) current(iam::current::user) blockers(iam::user::keys_that_stay);
        "AWS::IAM::UserToGroupAddition" => delete(iam::group::user_to_group_addition);
        "AWS::IAM::VirtualMFADevice" => force(iam::mfa_device::deactivate);
        "AWS::KMS::Alias" => delete(kms::alias);
        "AWS::KMS::Key" => delete(kms::key) blockers(kms::grants);
        "AWS::KMS::ReplicaKey" => force(kms::replica_key);
        "AWS::Lambda::Alias" => delete(lambda::parts::alias);
        "AWS::Lambda::EventInvokeConfig" => delete(lambda::parts::event_invoke_config);
        "AWS::Lambda::EventSourceMapping" => delete(lambda::parts::event_source_mapping);
        "AWS::Lambda::Function" => delete(lambda::function::delete) blockers(lambda::mappings::left_behind);
        "AWS::Lambda::LayerVersion" => delete(lambda::parts::layer_version);
        "AWS::Lambda::Permission" => delete(lambda::parts::permission);
        "AWS::Lambda::Url" => delete(lambda::parts::url);
        "AWS::Lambda::Version" => delete(lambda::parts::version);
        "AWS::Logs::LogGroup" => delete(logs::log_group) current(logs::current) protection(logs);
        "AWS::Logs::MetricFilter" => delete(logs::metric_filter);
        "AWS::Logs::SubscriptionFilter" => delete(logs::subscription_filter);
        "AWS::S3::Bucket" => delete(s3::emptying::delete) contents(s3::emptying::contents);
        "AWS::S3::BucketPolicy" => delete(s3::bucket_policy) current(s3::current_policy);
        "AWS::SNS::Subscription" => delete(sns::subscription);
        "AWS::SNS::Topic" => delete(sns::topic) blockers(sns::archive);
        "AWS::SNS::TopicPolicy" => delete(sns::topic_policy) current(sns::current_policy);
        "AWS::SQS::Queue" => delete(sqs::queue) current(sqs::current);
        "AWS::SQS::QueuePolicy" => delete(sqs::queue_policy) current(sqs::current_policy);
        "AWS::SSM::Parameter" => delete(ssm::parameter);
        "AWS::SecretsManager::Secret" => delete(secrets::secret);
        "AWS::StepFunctions::Activity" => delete(sfn::activity) current(sfn::current_activity);
        "AWS::StepFunctions::StateMachine" =>
            delete(sfn::state_machine) current(sfn::current) blockers(sfn::executions::blockers);
        "Cdkd::PendingCreate" => delete(remnants::pending_create);
        "Cdkd::SignalReceiver" => delete(remnants::signal_receiver);
        "Ebb::EC2::Snapshot" => delete(leftovers::volume_snapshot::delete) current(leftovers::volume_snapshot::current);
    }
    #[cfg(feature = "all-services")] {
        "AWS::ApiGateway::Account" => delete(api_gateway::account::delete) blockers(api_gateway::account::other_apis);
        "AWS::ApiGateway::Authorizer" => delete(api_gateway::authorizer);
        "AWS::ApiGateway::Deployment" => delete(api_gateway::deployment);
        "AWS::ApiGateway::Method" => delete(api_gateway::method);
        "AWS::ApiGateway::Resource" => delete(api_gateway::resource);
        "AWS::ApiGateway::RestApi" => delete(api_gateway::rest_api) blockers(api_gateway::mappings::blockers);
        "AWS::ApiGateway::Stage" => delete(api_gateway::stage) blockers(api_gateway::mappings::blockers);
        "AWS::ApiGatewayV2::Api" => delete(api_gateway_v2::api) blockers(api_gateway::mappings::blockers);
        "AWS::ApiGatewayV2::Authorizer" => delete(api_gateway_v2::authorizer);
        "AWS::ApiGatewayV2::Integration" => delete(api_gateway_v2::integration);
        "AWS::ApiGatewayV2::Route" => delete(api_gateway_v2::route);
        "AWS::ApiGatewayV2::Stage" => delete(api_gateway_v2::stage) blockers(api_gateway::mappings::blockers);
        "AWS::AppConfig::ConfigurationProfile" =>
            force(app_config::force) blockers(app_config::versions::blockers) protection(app_config);
        "AWS::AppConfig::Environment" => force(app_config::force) protection(app_config);
        "AWS::AppSync::ApiKey" => delete(app_sync::api_key);
        "AWS::AppSync::DataSource" => delete(app_sync::data_source);
        "AWS::AppSync::GraphQLApi" => delete(app_sync::graphql_api);
        "AWS::AppSync::Resolver" => delete(app_sync::resolver);
        "AWS::Athena::WorkGroup" => force(athena::force) blockers(athena::blockers);
        "AWS::AutoScaling::AutoScalingGroup" =>
            delete(auto_scaling::group) current(auto_scaling::current) blockers(auto_scaling::blockers)
            protection(auto_scaling);
        "AWS::Backup::BackupVault" => force(backup::empty) blockers(backup::blockers);
        "AWS::Backup::LogicallyAirGappedBackupVault" => blockers(backup::air_gapped_blockers);
        "AWS::Batch::JobDefinition" => blockers(left_behind::by_containers);
        "AWS::Budgets::Budget" => delete(budgets::budget);
        "AWS::CertificateManager::Certificate" => delete(acm::certificate) blockers(acm::blockers);
        "AWS::CloudFront::CloudFrontOriginAccessIdentity" => delete(cloudfront::identity) blockers(cloudfront::users::identity_blockers);
        "AWS::CloudFront::Distribution" => delete(cloudfront::distribution);
        "AWS::CloudFront::OriginAccessControl" => delete(cloudfront::control) blockers(cloudfront::users::control_blockers);
        "AWS::CodeArtifact::Domain" => blockers(only_if_empty::artifact_domain);
        "AWS::CodeBuild::Project" => delete(code_build::project) current(code_build::current);
        "AWS::CodeBuild::ReportGroup" => force(code_build::reports::force) blockers(code_build::reports::blockers);
        "AWS::Cognito::UserPool" => delete(cognito::user_pool) blockers(cognito::domains::blockers) protection(cognito);
        "AWS::DocDB::DBCluster" =>
            delete(rds::database::delete) current(rds::database::current) blockers(rds::members::blockers) protection(rds::database);
        "AWS::DocDB::DBInstance" => delete(rds::database::delete) current(rds::database::current);
        "AWS::DocDB::DBSubnetGroup" => delete(rds::subnet_group::subnet_group) blockers(rds::subnet_group::databases);
        "AWS::ECR::PublicRepository" => blockers(only_if_empty::public_repository);
        "AWS::ECR::Repository" => delete(ecr::repository) current(ecr::current) contents(ecr::contents);
        "AWS::ECS::Cluster" => delete(ecs::cluster) blockers(ecs::blockers);
        "AWS::ECS::Service" => delete(ecs::service::service) current(ecs::service::current);
        "AWS::ECS::TaskDefinition" => delete(ecs::task_definition) blockers(left_behind::by_containers);
        "AWS::EKS::Cluster" => blockers(eks::blockers);
        "AWS::EMR::Cluster" => delete(emr::cluster) blockers(emr::left_behind) protection(emr);
        "AWS::EMR::InstanceFleetConfig" => delete(emr::instance_fleet);
        "AWS::EMR::InstanceGroupConfig" => delete(emr::instance_group);
        "AWS::ElastiCache::CacheCluster" =>
            delete(elasticache::cache_cluster::cache_cluster) current(elasticache::cache_cluster::current);
        "AWS::ElastiCache::ReplicationGroup" =>
            delete(elasticache::replication_group::replication_group) current(elasticache::replication_group::current);
        "AWS::ElastiCache::ServerlessCache" => force(elasticache::serverless::with_snapshot);
        "AWS::ElastiCache::SubnetGroup" => delete(elasticache::subnet_group) blockers(elasticache::clusters_in_group);
        "AWS::ElasticLoadBalancingV2::Listener" => delete(elb::listener);
        "AWS::ElasticLoadBalancingV2::ListenerCertificate" => delete(elb::listener_certificate);
        "AWS::ElasticLoadBalancingV2::LoadBalancer" => delete(elb::load_balancer) protection(elb);
        "AWS::ElasticLoadBalancingV2::TargetGroup" => delete(elb::target_group) blockers(elb::load_balancers);
        "AWS::FSx::FileSystem" => delete(fsx::file_system);
        "AWS::Glue::Connection" => delete(glue::catalog::connection);
        "AWS::Glue::Crawler" => delete(glue::running::crawler);
        "AWS::Glue::Database" =>
            delete(glue::catalog::database) current(glue::catalog::current_database) contents(glue::catalog::database_contents);
        "AWS::Glue::Job" => delete(glue::job) current(glue::current_job);
        "AWS::Glue::Registry" => contents(glue::catalog::registry_contents);
        "AWS::Glue::SecurityConfiguration" => delete(glue::security_configuration);
        "AWS::Glue::Table" => delete(glue::catalog::table);
        "AWS::Glue::Trigger" => delete(glue::running::trigger);
        "AWS::Glue::Workflow" => delete(glue::workflow);
        "AWS::HealthImaging::Datastore" => blockers(only_if_empty::imaging_datastore);
        "AWS::ImageBuilder::Image" => blockers(left_behind::by_image);
        "AWS::IoT::Policy" => blockers(iot::attachments);
        "AWS::Kinesis::Stream" => delete(kinesis::stream) current(kinesis::current);
        "AWS::Kinesis::StreamConsumer" => delete(kinesis::consumer);
        "AWS::KinesisFirehose::DeliveryStream" => delete(firehose::delivery_stream) current(firehose::current);
        "AWS::Neptune::DBCluster" =>
            delete(rds::database::delete) current(rds::database::current) blockers(rds::members::blockers) protection(rds::database);
        "AWS::Neptune::DBInstance" => delete(rds::database::delete) current(rds::database::current) protection(rds::database);
        "AWS::Neptune::DBSubnetGroup" => delete(rds::subnet_group::subnet_group) blockers(rds::subnet_group::databases);
        "AWS::Omics::ReferenceStore" => blockers(only_if_empty::reference_store);
        "AWS::Omics::SequenceStore" => blockers(only_if_empty::sequence_store);
        "AWS::RDS::DBCluster" =>
            delete(rds::database::delete) current(rds::database::current) blockers(rds::members::blockers) protection(rds::database);
        "AWS::RDS::DBInstance" =>
            delete(rds::database::delete) current(rds::database::current) blockers(rds::quota::blockers) protection(rds::database);
        "AWS::RDS::DBProxy" => delete(rds::proxy::proxy) current(rds::proxy::current);
        "AWS::RDS::DBProxyEndpoint" => delete(rds::proxy::endpoint) current(rds::proxy::current_endpoint);
        "AWS::RDS::DBProxyTargetGroup" => delete(rds::proxy::target_group);
        "AWS::RDS::DBSubnetGroup" => delete(rds::subnet_group::subnet_group) blockers(rds::subnet_group::databases);
        "AWS::Redshift::Cluster" => delete(redshift::cluster) current(redshift::current) blockers(redshift::pause);
        "AWS::Route53::HostedZone" => delete(route53::hosted_zone::delete) contents(route53::hosted_zone::contents);
        "AWS::Route53::RecordSet" => delete(route53::record_set::delete);
        "AWS::Route53::RecordSetGroup" => delete(route53::record_set_group::delete);
        "AWS::S3Express::DirectoryBucket" => delete(s3::emptying::delete) contents(s3::emptying::contents);
        "AWS::S3Tables::Namespace" => delete(s3_tables::namespace) blockers(s3_tables::namespace::tables);
        "AWS::S3Tables::Table" => delete(s3_tables::table) current(s3_tables::current_table);
        "AWS::S3Tables::TableBucket" =>
            delete(s3_tables::table_bucket) current(s3_tables::current) contents(s3_tables::table_bucket_contents);
        "AWS::S3Vectors::VectorBucket" =>
            delete(s3_vectors::vector_bucket) current(s3_vectors::current) contents(s3_vectors::bucket_contents);
        "AWS::SageMaker::Domain" => blockers(left_behind::by_sagemaker_domain);
        "AWS::Scheduler::Schedule" => delete(scheduler::schedule) current(scheduler::current);
        "AWS::Scheduler::ScheduleGroup" => contents(scheduler::group_contents);
        "AWS::SecurityLake::DataLake" => blockers(left_behind::by_data_lake);
        "AWS::ServiceDiscovery::HttpNamespace" =>
            delete(service_discovery::namespace::namespace) current(service_discovery::namespace::current)
            blockers(service_discovery::blockers::services);
        "AWS::ServiceDiscovery::PrivateDnsNamespace" =>
            delete(service_discovery::namespace::namespace) current(service_discovery::namespace::current)
            blockers(service_discovery::blockers::services);
        "AWS::ServiceDiscovery::PublicDnsNamespace" =>
            delete(service_discovery::namespace::namespace) current(service_discovery::namespace::current)
            blockers(service_discovery::blockers::services);
        "AWS::ServiceDiscovery::Service" =>
            delete(service_discovery::service) current(service_discovery::current) blockers(service_discovery::blockers::instances);
        "AWS::Synthetics::Canary" => blockers(synthetics::left_behind);
        "AWS::Timestream::Database" => blockers(only_if_empty::timestream_database);
        "AWS::WAFv2::WebACLAssociation" => current(waf::current_association);
        "Custom::AWSCDK-EKS-Cluster" => blockers(eks::blockers);
        "Ebb::ElastiCache::ServerlessCacheSnapshot" => delete(leftovers::copies::delete) current(leftovers::copies::current);
        "Ebb::ElastiCache::Snapshot" => delete(leftovers::copies::delete) current(leftovers::copies::current);
        "Ebb::RDS::AutomatedBackup" => delete(leftovers::copies::delete) current(leftovers::copies::current);
        "Ebb::RDS::DBClusterSnapshot" => delete(leftovers::copies::delete) current(leftovers::copies::current);
        "Ebb::RDS::DBSnapshot" => delete(leftovers::copies::delete) current(leftovers::copies::current);
        "Ebb::Redshift::Snapshot" => delete(leftovers::copies::delete) current(leftovers::copies::current);
    }
}

/// Refuses a DNS record, or a group of them, that someone has changed in a zone that stays, unless it is confirmed. It does
/// nothing for other types. The delete of a record reads it anyway, and compares it then. The check has to make that read itself.
#[cfg_attr(not(feature = "all-services"), expect(unused_variables, clippy::unused_async, reason = "that build has no records"))]
pub(crate) async fn compare_as_delete(r: &Resource, cx: &Cx<'_>) -> Result<()> {
    match r.resource_type.as_str() {
        #[cfg(feature = "all-services")]
        "AWS::Route53::RecordSet" if cx.parent_stays => route53::record_set::compare(r, cx).await,
        #[cfg(feature = "all-services")]
        "AWS::Route53::RecordSetGroup" if cx.parent_stays => route53::record_set_group::compare(r, cx).await,
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use ebb_catalog::containers::may_have_archive;
    use ebb_catalog::{Guard, Method, registry};

    use super::*;
    use crate::testing::Bench;

    /// `ebb_engine::delete` removes and restores the protection of every type whose entry has that guard.
    #[tokio::test]
    async fn every_type_with_a_guard_has_its_functions() {
        for known in ebb_catalog::all() {
            let bench = Bench::new(known.name, "x", serde_json::json!({}));
            let (data, protection, switch) = bench.cx(|cx| {
                let r = &bench.resource;
                (blockers(r, cx).is_some(), protection(r, cx).is_some(), set_protection(r, cx, None).is_some())
            });
            let is_asked = known.has_blockers || known.has_holders || may_have_archive(known.name, "x.fifo");
            assert_eq!(data, is_asked || matches!(known.guard, Some(Guard::Data | Guard::Contents)), "{}", known.name);
            assert_eq!((protection, switch), (known.guard == Some(Guard::DeletionProtection), protection), "{}", known.name);
        }
    }

    /// Otherwise Ebb would remove a value that someone else has set there.
    #[tokio::test]
    async fn every_setting_that_a_provider_removes_is_compared_first() {
        for known in ebb_catalog::all().filter(|known| known.method == Method::Provider) {
            let bench = Bench::new(known.name, "x", serde_json::json!({}));
            // A record's provider reads the record anyway, and compares it then.
            let is_read =
                bench.cx(|cx| current(&bench.resource, cx).is_some()) || known.name.starts_with("AWS::Route53::RecordSet");
            assert_eq!(is_read, known.compared, "{}", known.name);
            assert!(is_read || registry::setting(known.name).is_none(), "{}", known.name);
        }
    }
}
