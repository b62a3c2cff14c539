//! One file per AWS service with a provider, named as in `AWS::Service::Type`.

use crate::Type;

macro_rules! services {
    ($($service:ident)*) => {
        $(mod $service;)*

        pub(crate) const ALL: &[&[Type]] = &[$($service::TYPES),*];
    };
}

services! {
    apigateway
    apigatewayv2
    appsync
    autoscaling
    bedrockagentcore
    budgets
    cdk
    certificatemanager
    cloudformation
    cloudfront
    cloudwatch
    codebuild
    cognito
    docdb
    dynamodb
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
