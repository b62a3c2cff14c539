# Parts that the templates share. render.py reads this file before each *.source.yaml, replaces
# each *name there with the part that is called &name here, and leaves out the keys that begin with x-.

# The protocol number. Commands, the installer and the state machines send it, and the functions refuse a call with another one.
# Raise it once in each version that changes these calls or their answers.
x-protocol: &protocol 2

# ------------------------------------------------------------------ parameters

x-parameters:
  - &StateBucket
    Type: String
    Description: >-
      The S3 bucket in which cdkd stores its states. If this is empty, Ebb uses cdkd's default buckets of this account, cdkd-state-ACCOUNT and
      cdkd-state-ACCOUNT-REGION.
    Default: ""
    AllowedPattern: ^$|^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$
    ConstraintDescription: a bucket's name, or nothing
  - &ExtraDeletePolicyArn
    Type: String
    Description: >-
      The ARN of a managed policy that gives more permissions to every role that deletes resources, for example for third-party resource types. Leave it
      empty if you need none.
    Default: ""
    AllowedPattern: ^$|^arn:[a-z-]+:iam::[0-9a-z]+:policy/.+$
  - &ExtendedRights
    Type: String
    Description: >-
      Whether Ebb's roles get the permissions that govern an account, such as closing it or deleting its trails, and broad permissions that
      only rare types need. Ordinary stacks need none of them. With false, Ebb refuses to delete the types that docs/reference/supported-types.md
      lists for this parameter.
    Default: "false"
    AllowedValues: ["true", "false"]
  - &PermissionsBoundaryArn
    Type: String
    Description: >-
      The ARN of a managed policy that becomes the permissions boundary of every role in this template. If this is empty, the roles have no
      boundary.
    Default: ""
    AllowedPattern: ^$|^arn:[a-z-]+:iam::[0-9a-z]+:policy/.+$

x-conditions: &conditions
  HasStateBucket: !Not [!Equals [!Ref StateBucket, ""]]
  HasExtraDeletePolicy: !Not [!Equals [!Ref ExtraDeletePolicyArn, ""]]
  HasExtendedRights: !Equals [!Ref ExtendedRights, "true"]
  HasPermissionsBoundary: !Not [!Equals [!Ref PermissionsBoundaryArn, ""]]

# ----------------------------------------------------------------------- roles

x-role: &role
  PermissionsBoundary: !If [HasPermissionsBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]

# Cloud Control deletes a resource with the rights of the delete role that it is given. AWS lets a role be passed within
# its own account only, so the trust needs no condition on the account.
x-delete-role: &delete-role
  <<: *role
  Description: Cloud Control deletes resources for Ebb with this role
  AssumeRolePolicyDocument:
    Version: "2012-10-17"
    Statement:
      - Effect: Allow
        Principal:
          Service: cloudformation.amazonaws.com
        Action: sts:AssumeRole
  ManagedPolicyArns:
    - !If [HasExtraDeletePolicy, !Ref ExtraDeletePolicyArn, !Ref AWS::NoValue]

# ------------------------------------------------------------------ statements

x-bucket: &bucket
  Bucket: !If [HasStateBucket, !Ref StateBucket, !Sub "cdkd-state-${AWS::AccountId}*"]

x-statements:
  - &ReadAndWriteState
    Sid: ReadAndWriteState
    Effect: Allow
    Action: [s3:GetObject, s3:PutObject, s3:DeleteObject, s3:DeleteObjectVersion]
    Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/*", *bucket]
  # They name what earlier deployments have left in AWS. An old version can hold secrets, so this covers no other object.
  - &ReadOldStates
    Sid: ReadOldStates
    Effect: Allow
    Action: s3:GetObjectVersion
    Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/*/state.json", *bucket]
  - &ListStateBucket
    Sid: ListStateBucket
    Effect: Allow
    Action: [s3:GetBucketLocation, s3:GetEncryptionConfiguration, s3:GetLifecycleConfiguration, s3:ListBucket, s3:ListBucketVersions]
    Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}", *bucket]
  # The key may belong to another account. The key's policy must allow this, too.
  - &UseBucketKey
    Sid: UseBucketKey
    Effect: Allow
    Action: [kms:Decrypt, kms:GenerateDataKey]
    Resource: "*"
    Condition:
      StringLike:
        # KMS names a service with this suffix in every partition.
        kms:ViaService: s3.*.amazonaws.com

  # Services that use a resource's key with the rights of whoever reads or deletes the resource.
  - &ReadRulesOfEncryptedBuses
    Sid: ReadRulesOfEncryptedBuses
    Effect: Allow
    Action: kms:Decrypt
    Resource: "*"
    Condition:
      StringLike:
        kms:EncryptionContext:aws:events:event-bus:arn: !Sub "arn:${AWS::Partition}:events:*:${AWS::AccountId}:event-bus/*"
  - &ReadEncryptedSettings
    Sid: ReadEncryptedSettings
    Effect: Allow
    Action: kms:Decrypt
    Resource: "*"
    Condition:
      StringLike:
        kms:ViaService: [cognito-idp.*.amazonaws.com, scheduler.*.amazonaws.com]
  # Without the context, Lambda would also decrypt the variables of functions.
  - &ReadEncryptedFilters
    Sid: ReadEncryptedFilters
    Effect: Allow
    Action: kms:Decrypt
    Resource: "*"
    Condition:
      StringLike:
        kms:ViaService: lambda.*.amazonaws.com
        kms:EncryptionContext:aws:lambda:EventSourceArn: "arn:*"
  # Ebb asks whether a key still exists, and some services read the key of a resource during its delete.
  - &DescribeKeys
    Sid: DescribeKeys
    Effect: Allow
    Action: kms:DescribeKey
    Resource: "*"
  - &EndGrants
    Sid: EndGrants
    Effect: Allow
    Action: [kms:RetireGrant, kms:RevokeGrant]
    Resource: "*"
    Condition:
      StringLike:
        kms:ViaService: [ecr.*.amazonaws.com, firehose.*.amazonaws.com]

  # A distribution with Lambda@Edge functions is disabled before it is deleted. AWS checks these rights for such a change, and wants the *.
  - &ChangeEdgeFunctions
    Sid: ChangeEdgeFunctions
    Effect: Allow
    Action: [lambda:DisableReplication*, lambda:EnableReplication*, lambda:GetFunction]
    Resource: !Sub "arn:${AWS::Partition}:lambda:us-east-1:${AWS::AccountId}:function:*"

  # cdkd makes a CloudFormation stack for cfn-signal. Ebb may delete no other stack.
  - &DeleteSignalReceivers
    Sid: DeleteSignalReceivers
    Effect: Allow
    Action: [cloudformation:CancelUpdateStack, cloudformation:DeleteStack]
    Resource: !Sub "arn:${AWS::Partition}:cloudformation:*:${AWS::AccountId}:stack/*"
    Condition:
      StringEquals:
        aws:ResourceTag/cdkd:signal-receiver: "true"

  # Not every service sets this key, so a request without it matches, too. The delete roles trust CloudFormation alone.
  - &to-cloud-control
    StringEqualsIfExists:
      iam:PassedToService: cloudformation.amazonaws.com
  # To switch off the protection of a user pool, the worker has to send all settings of the pool, also the role for text messages.
  - &PassMessageRoles
    Sid: PassMessageRoles
    Effect: Allow
    Action: iam:PassRole
    Resource: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/*"
    Condition:
      StringEquals:
        iam:PassedToService: cognito-idp.amazonaws.com

  # The delete policies allow to delete every resource. These statements protect what a run itself needs, and secret values.
  - &KeepStateBucket
    Sid: KeepStateBucket
    Effect: Deny
    Action: [s3:DeleteBucket, s3:DeleteBucketPolicy, s3:PutBucketPolicy]
    Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}", *bucket]
  - &KeepState
    Sid: KeepState
    Effect: Deny
    Action: [s3:DeleteObject, s3:DeleteObjectVersion]
    Resource:
      - !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/*/state.json", *bucket]
      - !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/*/lock.json", *bucket]
      - !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/ebb/*", *bucket]
  # Whoever writes a state chooses what Ebb deletes.
  - &WriteNoState
    Sid: WriteNoState
    Effect: Deny
    Action: s3:PutObject
    Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/*", *bucket]
  - &KeepSecretValues
    Sid: KeepSecretValues
    Effect: Deny
    Action:
      - secretsmanager:BatchGetSecretValue
      - secretsmanager:GetSecretValue
      - secretsmanager:PutSecretValue
      - secretsmanager:UpdateSecret
    Resource: "*"

# ---------------------------------------------------- functions of template.yaml

x-topics:
  - &result-topic !If [HasMail, !Ref ResultTopic, !Ref ResultTopicArn]
  - &alarm-topic !If [HasMail, !Ref AlarmTopic, !Ref AlarmTopicArn]

x-function: &function
  Runtime: provided.al2023
  Handler: bootstrap
  Architectures: [!Ref Architecture]
  # The keeper's drain of 75 seconds relies on this limit.
  Timeout: 60
  Environment:
    Variables: &variables
      EBB_APP: !Ref AWS::StackName
      EBB_STATE_BUCKET: !Ref StateBucket
      EBB_ARTIFACT_BUCKET: !Ref ArtifactBucket
      EBB_RESULT_TOPIC_ARN: *result-topic
      EBB_ALARM_TOPIC_ARN: *alarm-topic
      EBB_PREFIX: !Ref Prefix
      EBB_IGNORE_PREFIXES: !Join [",", !Ref IgnorePrefixes]
      EBB_PAUSED: !Ref Paused
      EBB_ALLOW_STACKS: !Join [",", !Ref AllowStacks]
      # An empty one would take room from an installation whose variables fill Lambda's 4 KB.
      EBB_PREVIEWS: !If [HasPreviews, !Ref Previews, !Ref AWS::NoValue]
      EBB_OTHER_REPOSITORIES: !If [HasOtherRepositories, !Join [",", !Ref OtherRepositories], !Ref AWS::NoValue]
      EBB_DENY_STACKS: !Join [",", !Ref DenyStacks]
      EBB_ALLOW_DELETE_RETAINED: !Join [",", !Ref AllowDeleteRetained]
      EBB_DENY_TYPES: !Join [",", !Ref DenyTypes]
      EBB_DENY_OPTIONS: !Join [",", !Ref DenyOptions]
      EBB_PROTECT_TAG: !Ref ProtectTag
      EBB_ALLOWED_REGIONS: !Join [",", !Ref AllowedRegions]
      # For cdkd, the Ref of a number is a number, and Lambda takes only texts.
      EBB_MAX_RESOURCES: !Sub "${MaxResources}"
      EBB_MAX_STACKS: !Sub "${MaxStacks}"
      EBB_ACCEPT_SCHEMA_UP_TO: !Ref AcceptSchemaUpTo
      EBB_HISTORY_DAYS: !Ref HistoryDays
      EBB_ALLOWED_TARGET_ROLES: !Join [",", !Ref AllowedTargetRoles]
      EBB_TRUSTED_REQUESTERS: !Join [",", !Ref TrustedRequesters]
      EBB_EXTENDED_RIGHTS: !Ref ExtendedRights
      EBB_EXTRA_DELETE_POLICY: !If [HasExtraDeletePolicy, "1", "0"]
      # The ARN of a delete role of this account, without the number at its end. In a target account it is
      # {ARN of the target role}-delete-{number}.
      EBB_DELETE_ROLE: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${AWS::StackName}-${AWS::Region}-delete-"

x-function-role: &function-role
  <<: *role
  AssumeRolePolicyDocument:
    Version: "2012-10-17"
    Statement:
      - Effect: Allow
        Principal:
          Service: lambda.amazonaws.com
        Action: sts:AssumeRole

x-function-statements:
  - &WriteLogs
    Sid: WriteLogs
    Effect: Allow
    Action: [logs:CreateLogStream, logs:PutLogEvents]
    Resource: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/aws/lambda/${AWS::StackName}-*"
  - &ReadExecutions
    Sid: ReadExecutions
    Effect: Allow
    Action: states:DescribeExecution
    Resource:
      - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*"
      # A keeper's input contains the run.
      - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-keeper:*"
      - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*"
  - &WorkInTargetAccounts
    Fn::If:
      - HasTargetRoles
      - Sid: WorkInTargetAccounts
        Effect: Allow
        Action: [sts:AssumeRole, sts:TagSession]
        Resource: !Ref AllowedTargetRoles
      - !Ref AWS::NoValue
  # These statements have the app's exact names, so a stack whose name begins like the app's can be deleted. A * stands for partition
  # and account, because IAM limits the size of a role's policies.
  - &KeepAppRoles
    Sid: KeepAppRoles
    Effect: Deny
    Action: &change-role [iam:DeleteRole, iam:DeleteRolePolicy, iam:DetachRolePolicy, iam:UntagRole]
    Resource:
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-planner"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-worker"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-lock-keeper"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-finalizer"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-console"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-operator"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-teardown-machine"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-segment-machine"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-keeper-machine"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-sweep-machine"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-notify-machine"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-trigger"
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-schedule"
      - !If [HasRepository, !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-github", !Ref AWS::NoValue]
      - !Sub "arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-delete-?"
  - &KeepApp
    Sid: KeepApp
    Effect: Deny
    Action:
      - cloudformation:DeleteStack
      - cloudformation:RollbackStack
      - cloudformation:UpdateStack
      - events:DeleteEventBus
      - events:DeleteRule
      - events:RemoveTargets
      - lambda:DeleteFunction
      - lambda:InvokeFunction
      - lambda:PutResourcePolicy
      - lambda:UpdateFunctionConfiguration
      - logs:DeleteLogGroup
      - scheduler:DeleteSchedule
      - scheduler:DeleteScheduleGroup
      - sns:DeleteTopic
      - sqs:DeleteQueue
      - states:DeleteStateMachine
    Resource:
      - !Sub "arn:*:cloudformation:${AWS::Region}:*:stack/${AWS::StackName}/*"
      - !Sub "arn:*:cloudformation:${AWS::Region}:*:stack/ebb-artifacts/*"
      - !Sub "arn:*:events:${AWS::Region}:*:event-bus/${AWS::StackName}"
      - !Sub "arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended"
      - !Sub "arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended-badly"
      - !Sub "arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}/${AWS::StackName}-requested"
      # An ARN without a version or an alias does not cover one with it.
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner:*"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker:*"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper:*"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer:*"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console:*"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator:*"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query"
      - !Sub "arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query:*"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner:*"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker:*"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper:*"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer:*"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console:*"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator:*"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query:*"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}"
      - !Sub "arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}:*"
      - !Sub "arn:*:scheduler:${AWS::Region}:*:schedule/default/${AWS::StackName}-nightly"
      - !Sub "arn:*:scheduler:${AWS::Region}:*:schedule/${AWS::StackName}/*"
      - !Sub "arn:*:scheduler:${AWS::Region}:*:schedule-group/${AWS::StackName}"
      - !If [HasMail, !Sub "arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-results", !Ref AWS::NoValue]
      - !If [HasMail, !Sub "arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-alarms", !Ref AWS::NoValue]
      - !Sub "arn:*:sqs:${AWS::Region}:*:${AWS::StackName}-undelivered"
      - !Sub "arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-teardown"
      - !Sub "arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-segment"
      - !Sub "arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-keeper"
      - !Sub "arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-sweep"
      - !Sub "arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-notify"
  # The worker stops the executions of a state machine that it deletes.
  - &KeepRuns
    Sid: KeepRuns
    Effect: Deny
    Action: states:StopExecution
    Resource:
      - !Sub "arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-teardown:*"
      - !Sub "arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-segment:*"
      - !Sub "arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-keeper:*"
      - !Sub "arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-sweep:*"
      - !Sub "arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-notify:*"
  - &KeepCode
    Sid: KeepCode
    Effect: Deny
    Action: [s3:DeleteBucket, s3:DeleteBucketPolicy, s3:DeleteObject, s3:DeleteObjectVersion, s3:PutBucketPolicy, s3:PutObject]
    Resource:
      - !Sub "arn:${AWS::Partition}:s3:::${ArtifactBucket}"
      - !Sub "arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.zip"
      - !Sub "arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.asl.json"
      - &command !Sub "arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}ebb-linux-x86_64"
  # For a job that runs the installation's own command.
  - &FindCommand
    Sid: FindCommand
    Effect: Allow
    Action: lambda:GetFunctionConfiguration
    Resource: !Sub "arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-query"
  - &DownloadCommand
    Sid: DownloadCommand
    Effect: Allow
    Action: s3:GetObject
    Resource: *command

x-function-policies:
  # For planner, lock-keeper and finalizer.
  - &manage-runs
    PolicyName: manage-runs
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
        - *WriteLogs
        - *ReadExecutions
        - *ReadAndWriteState
        - *ListStateBucket
        - *UseBucketKey
        - *WorkInTargetAccounts

x-log-group: &log-group
  RetentionInDays: !Ref LogRetentionDays

# ----------------------------------------------- state machines of template.yaml

x-state-machine: &state-machine
  StateMachineType: STANDARD
  LoggingConfiguration:
    Level: ERROR
    IncludeExecutionData: false
    Destinations:
      - CloudWatchLogsLogGroup:
          LogGroupArn: !GetAtt MachineLogs.Arn

x-machine-role: &machine-role
  <<: *role
  AssumeRolePolicyDocument:
    Version: "2012-10-17"
    Statement:
      - Effect: Allow
        Principal:
          Service: states.amazonaws.com
        Action: sts:AssumeRole
        Condition:
          StringEquals:
            aws:SourceAccount: !Ref AWS::AccountId
          ArnLike:
            aws:SourceArn: !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-*"

x-machine-statements:
  # Step Functions writes to a log group through log delivery, whose actions do not support single resources. It checks these rights
  # when it creates a machine, so they are those of its guide: https://docs.aws.amazon.com/step-functions/latest/dg/cw-logs.html
  - &DeliverLogs
    Sid: DeliverLogs
    Effect: Allow
    Action:
      - logs:CreateLogDelivery
      - logs:CreateLogStream
      - logs:DeleteLogDelivery
      - logs:DescribeLogGroups
      - logs:DescribeResourcePolicies
      - logs:GetLogDelivery
      - logs:ListLogDeliveries
      - logs:PutLogEvents
      - logs:PutResourcePolicy
      - logs:UpdateLogDelivery
    Resource: "*"
  # Step Functions uses this rule to notice the end of an execution that another one waits for.
  - &NoticeEndOfExecutions
    Sid: NoticeEndOfExecutions
    Effect: Allow
    Action: [events:DescribeRule, events:PutRule, events:PutTargets]
    Resource: !Sub "arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:rule/StepFunctionsGetEventsForStepFunctionsExecutionRule"

# ------------------------------------------ triggers and alarms of template.yaml

x-delivery: &delivery
  DeadLetterConfig:
    Arn: !GetAtt UndeliveredQueue.Arn
  RetryPolicy:
    MaximumEventAgeInSeconds: 3600
    MaximumRetryAttempts: 30

x-alarm: &alarm
  Statistic: Sum
  Period: 300
  EvaluationPeriods: 1
  ComparisonOperator: GreaterThanThreshold
  Threshold: 0
  TreatMissingData: notBreaching
  AlarmActions:
    - !If [HasAlarmTopic, *alarm-topic, !Ref AWS::NoValue]

x-executions-failed: &executions-failed
  Namespace: AWS/States
  MetricName: ExecutionsFailed

x-executions-timed-out: &executions-timed-out
  Namespace: AWS/States
  MetricName: ExecutionsTimedOut
