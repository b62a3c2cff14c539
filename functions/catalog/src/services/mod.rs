//! One file per AWS service, named as in `AWS::Service::Type`. The files have only data, and can use all names of the crate.

use crate::Type;

macro_rules! services {
    ($($service:ident)*) => {
        $(mod $service {
            use crate::*;
            include!(concat!(stringify!($service), ".rs"));
        })*

        pub(crate) const ALL: &[&[Type]] = &[$($service::TYPES),*];
    };
}

services! {
    apigateway
    apigatewayv2
    appconfig
    appsync
    athena
    autoscaling
    backup
    bedrockagentcore
    budgets
    cdk
    cdkd
    certificatemanager
    cloudformation
    cloudfront
    cloudwatch
    codebuild
    cognito
    docdb
    dynamodb
    ebb
    ec2
    ecr
    ecs
    elasticache
    elasticloadbalancingv2
    emr
    events
    fsx
    glue
    iam
    kinesis
    kinesisfirehose
    kms
    lambda
    logs
    neptune
    others
    rds
    redshift
    route53
    s3
    s3express
    s3tables
    s3vectors
    scheduler
    secretsmanager
    servicediscovery
    sns
    sqs
    ssm
    stepfunctions
}
