//! The AWS clients of one account and region. Each is created on first use and reused as long as the Lambda container lives.
//! Every client has the fence guard, so it sends no mutating call without an open fence.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use aws_types::SdkConfig;
use aws_types::region::Region;

use crate::fence_guard::FenceGuard;

/// Each list of clients is built only under its condition.
macro_rules! clients {
    ($(#[$built:meta] { $($name:ident: $krate:ident,)* })*) => {
        pub struct Clients {
            config: SdkConfig,
            other_region: Mutex<HashMap<String, Arc<Clients>>>,
            $($(#[$built] $name: OnceLock<$krate::Client>,)*)*
        }

        impl Clients {
            pub fn new(config: SdkConfig) -> Self {
                Clients { config, other_region: Mutex::default(), $($(#[$built] $name: OnceLock::new(),)*)* }
            }

            $($(#[$built]
            pub fn $name(&self) -> &$krate::Client {
                self.$name.get_or_init(|| {
                    let config = $krate::config::Builder::from(&self.config).interceptor(FenceGuard);
                    #[cfg(test)]
                    let config = config.interceptor(crate::testing::NameOperation);
                    $krate::Client::from_conf(config.build())
                })
            })*)*
        }
    };
}

clients! {
    #[cfg(true)] {
        cloudcontrol: aws_sdk_cloudcontrol,
        cloudformation: aws_sdk_cloudformation,
        cloudwatch: aws_sdk_cloudwatch,
        dynamodb: aws_sdk_dynamodb,
        ec2: aws_sdk_ec2,
        events: aws_sdk_eventbridge,
        iam: aws_sdk_iam,
        kms: aws_sdk_kms,
        lambda: aws_sdk_lambda,
        logs: aws_sdk_cloudwatchlogs,
        s3: aws_sdk_s3,
        secrets: aws_sdk_secretsmanager,
        sfn: aws_sdk_sfn,
        sns: aws_sdk_sns,
        sqs: aws_sdk_sqs,
        ssm: aws_sdk_ssm,
        tagging: aws_sdk_resourcegroupstagging,
    }
    #[cfg(feature = "all-services")] {
        acm: aws_sdk_acm,
        apigateway: aws_sdk_apigateway,
        apigatewayv2: aws_sdk_apigatewayv2,
        appconfig: aws_sdk_appconfig,
        appsync: aws_sdk_appsync,
        athena: aws_sdk_athena,
        autoscaling: aws_sdk_autoscaling,
        backup: aws_sdk_backup,
        budgets: aws_sdk_budgets,
        cloudfront: aws_sdk_cloudfront,
        codebuild: aws_sdk_codebuild,
        cognito: aws_sdk_cognitoidentityprovider,
        docdbelastic: aws_sdk_docdbelastic,
        ecr: aws_sdk_ecr,
        ecrpublic: aws_sdk_ecrpublic,
        ecs: aws_sdk_ecs,
        elasticache: aws_sdk_elasticache,
        elb_classic: aws_sdk_elasticloadbalancing,
        elb: aws_sdk_elasticloadbalancingv2,
        emr: aws_sdk_emr,
        firehose: aws_sdk_firehose,
        fsx: aws_sdk_fsx,
        glue: aws_sdk_glue,
        iot: aws_sdk_iot,
        kinesis: aws_sdk_kinesis,
        medicalimaging: aws_sdk_medicalimaging,
        memorydb: aws_sdk_memorydb,
        neptunegraph: aws_sdk_neptunegraph,
        omics: aws_sdk_omics,
        rds: aws_sdk_rds,
        redshift: aws_sdk_redshift,
        redshiftserverless: aws_sdk_redshiftserverless,
        route53: aws_sdk_route53,
        s3tables: aws_sdk_s3tables,
        s3vectors: aws_sdk_s3vectors,
        scheduler: aws_sdk_scheduler,
        servicediscovery: aws_sdk_servicediscovery,
        waf: aws_sdk_wafv2,
    }
}

impl Clients {
    pub fn region(&self) -> &str {
        self.config.region().map_or("", Region::as_ref)
    }

    /// The same account in another region (a subscription's topic, a custom resource's function).
    pub(crate) fn in_region(&self, region: &str) -> Arc<Clients> {
        let mut other_region = self.other_region.lock().unwrap_or_else(PoisonError::into_inner);
        let config = || self.config.to_builder().region(Region::new(region.to_owned())).build();
        other_region.entry(region.to_owned()).or_insert_with(|| Arc::new(Clients::new(config()))).clone()
    }
}
