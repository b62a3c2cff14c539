# The installation. This file is a source: `make templates` makes template.yaml from it. It inserts the parts of parts.yaml,
# schedules.yaml, console.yaml and team.yaml that this file names with a *, and adds the delete policies and roles.
AWSTemplateFormatVersion: "2010-09-09"
Description: >-
  Ebb tears down AWS stacks that cdkd deployed - Lambda functions and Step Functions state machines.
  Needs CAPABILITY_NAMED_IAM. Everything with a name is called {stack name}-{part}, roles {stack name}-{region}-{part}.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: {default: Previews of pull requests and mails}
        Parameters: [Previews, Repository, OtherRepositories, Mail]
      - Label: {default: Where cdkd stores its state}
        Parameters: [StateBucket, Prefix, IgnorePrefixes]
      - Label: {default: Guardrails - no request can override them}
        Parameters:
          [Paused, AllowStacks, DenyStacks, AllowDeleteRetained, DenyTypes, DenyOptions, ProtectTag, AllowedRegions, MaxResources, MaxStacks,
           AcceptSchemaUpTo, AllowedTargetRoles, TrustedRequesters]
      - Label: {default: Schedule}
        Parameters: [ScheduleExpression, ScheduleTimezone, ScheduleState, ScheduleStarts, ScheduleInput, ScheduleNoticeHours, ScheduleWindowMinutes]
      - Label: {default: Requests by event - off until an account or an organization is named}
        Parameters: [EventAccounts, EventOrganizationId]
      - Label: {default: Results and alarms}
        Parameters: [ResultTopicArn, SweepMails, AlarmTopicArn]
      - Label: {default: Operation}
        Parameters: [MaxConcurrency, SweepConcurrency, WorkerReservedConcurrency, FunctionMemory, HistoryDays, LogRetentionDays]
      - Label: {default: Permissions}
        Parameters: [ExtendedRights, PermissionsBoundaryArn, ExtraDeletePolicyArn]
      - Label: {default: Code - filled in by make deploy}
        Parameters: [ArtifactBucket, ArtifactPrefix, Architecture]

Parameters:
  Previews:
    Type: String
    Description: >-
      The stacks of one repository's pull requests, for example Shop-pr-{number}-*. Separate several patterns with commas or spaces; * and ? are wildcards.
      Ebb may delete these stacks, and on request their retained data, beside what AllowStacks and AllowDeleteRetained name. DenyStacks, keeps and
      the protect tag still win. This parameter deletes nothing by itself. It is the default of ebb previews.
    Default: ""
    # A function does not start with a pattern that functions/model/src/pull_request/patterns.rs refuses, so this has the same rules.
    AllowedPattern: '^$|^ *[A-Za-z]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\}([A-Za-z-]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\})*([A-Za-z-][A-Za-z0-9*?-]*)?([ ,]+[A-Za-z]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\}([A-Za-z-]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\})*([A-Za-z-][A-Za-z0-9*?-]*)?)* *$'
    ConstraintDescription: >-
      patterns such as Shop-pr-{number},Shop-pr-{number}-*. Each begins with a letter, has only letters, digits, hyphens, * and ?, and has {number}
      with no digit or wildcard beside it
  Repository:
    Type: String
    Description: >-
      The repository on GitHub whose pull requests have the Previews, for example acme/shop. Write it in the same case as GitHub does. The template
      creates a role for its pull requests and its branch main; for another default branch, write acme/shop:trunk. Whoever can push a branch
      there can delete all that Ebb may, so it is refused while AllowStacks is *. If this is empty, the template creates no role.
    Default: ""
    # The trust policy has this text, so it must not contain a wildcard or a policy variable. No token has a name that ends with .git,
    # or a branch that begins with refs/ or that git refuses.
    AllowedPattern: '^$|^[A-Za-z0-9][A-Za-z0-9_-]{0,38}/(?!\.\.?(?:[:=]|$))[A-Za-z0-9._-]{1,100}(?<!\.[Gg][Ii][Tt])(:(?!refs/|[./-]|[^=]*(\.\.|/[./]))[A-Za-z0-9._/+-]{1,100}(?<![./]))?$'
    ConstraintDescription: >-
      owner/name such as acme/shop, without .git, or owner/name:branch such as acme/shop:trunk, without refs/heads/. Name a second repository in
      OtherRepositories
  OtherRepositories:
    Type: CommaDelimitedList
    Description: >-
      More repositories, of which about five fit into the trust policy, each with the stacks of its pull requests, for example acme/blog=Blog-pr-{number}-*. Separate repositories
      with commas, and the patterns of one with spaces. They count like Repository and Previews, and share that role. No stack may fit the
      patterns of two repositories.
    Default: ""
    # It has the rules of Repository and of Previews.
    AllowedPattern: '^$|^[A-Za-z0-9][A-Za-z0-9_-]{0,38}/(?!\.\.?(?:[:=]|$))[A-Za-z0-9._-]{1,100}(?<!\.[Gg][Ii][Tt])(:(?!refs/|[./-]|[^=]*(\.\.|/[./]))[A-Za-z0-9._/+-]{1,100}(?<![./]))?=[A-Za-z]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\}([A-Za-z-]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\})*([A-Za-z-][A-Za-z0-9*?-]*)?( +[A-Za-z]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\}([A-Za-z-]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\})*([A-Za-z-][A-Za-z0-9*?-]*)?)*$'
    ConstraintDescription: >-
      entries such as acme/blog=Blog-pr-{number} Blog-pr-{number}-*,acme/docs:trunk=Docs-{number}-*, with commas between the repositories and
      spaces between the patterns of one. A repository has no .git, and its branch no refs/heads/. Each pattern begins with a letter,
      and has {number} with no digit or wildcard beside it
  Mail:
    Type: String
    Description: >-
      The email address that gets Ebb's alarms, and a mail when something needs attention or a schedule announces or deletes stacks. The template
      creates the topics STACK-mail-results and STACK-mail-alarms, and subscribes the address. Confirm both subscriptions in the mails from AWS. For topics
      of your own, leave this empty, and set ResultTopicArn and AlarmTopicArn.
    Default: ""
    AllowedPattern: ^$|^[A-Za-z0-9._%+'=&#/-]+@[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)+$
    ConstraintDescription: one email address, such as team@example.com
  StateBucket: *StateBucket
  Prefix:
    Type: String
    Description: >-
      The key prefix under which cdkd stores its states in the bucket, exactly as cdkd uses it. Ebb refuses the prefix ebb and prefixes that start
      with ebb/, because it stores its own files there.
    Default: cdkd
    AllowedPattern: ^[ -~]*$
  IgnorePrefixes:
    Type: CommaDelimitedList
    Description: >-
      Ebb reads the states under every prefix of a state bucket, and does not delete what those stacks still need. List the prefixes that have only
      copies of states, for example backup, and Ebb ignores them. Separate them with commas; * and ? are wildcards.
    Default: ""
    AllowedPattern: ^[ -Z^-z|~]*$
    ConstraintDescription: prefixes without brackets, braces and backslashes
  Paused:
    Type: String
    Description: >-
      Set this to true to stop all deletes. Ebb then refuses new teardowns. Running teardowns wait, and still have the locks of their stacks.
      A teardown times out 48 hours after its start, even while it waits.
    Default: "false"
    AllowedValues: ["true", "false"]
  AllowStacks:
    Type: CommaDelimitedList
    Description: >-
      The stacks that Ebb may delete, for example Dev*,Preview-*. Separate the names with commas; * and ? are wildcards. While it is empty,
      Ebb deletes only the stacks of Previews.
    Default: ""
    AllowedPattern: ^[A-Za-z0-9*?~_-]*$
    ConstraintDescription: names of stacks, with * and ?, separated by commas, such as Shop-*,*-live
  DenyStacks:
    Type: CommaDelimitedList
    Description: >-
      The stacks that Ebb never deletes, even if AllowStacks matches them, for example Prod*. Separate the names with commas; * and ? are wildcards.
      Case does not matter.
    Default: ""
    AllowedPattern: ^[A-Za-z0-9*?~_-]*$
    ConstraintDescription: names of stacks, with * and ?, separated by commas, such as Shop-*,*-live
  AllowDeleteRetained:
    Type: CommaDelimitedList
    Description: >-
      The stacks for which a request may also delete resources whose DeletionPolicy is Retain (--delete-retained), for example Preview-*. If this is
      empty, a request may do that only for the stacks of Previews.
    Default: ""
    AllowedPattern: ^[A-Za-z0-9*?~_-]*$
    ConstraintDescription: names of stacks, with * and ?, separated by commas, such as Shop-*,*-live
  DenyTypes:
    Type: CommaDelimitedList
    Description: >-
      Ebb refuses to delete a stack that has a resource of one of these types, for example AWS::RDS::*. Separate the types with commas; * and ? are
      wildcards.
    Default: ""
    AllowedPattern: ^[A-Za-z0-9:*?_@-]*$
    ConstraintDescription: patterns of resource types, separated by commas, such as AWS::RDS::*,Custom::My-Db
  DenyOptions:
    Type: CommaDelimitedList
    Description: >-
      Ebb refuses a teardown or a sweep whose request sets one of these options, for example deleteData,removeProtection. If this is empty, a
      request may set every option.
    Default: ""
    AllowedPattern: ^$|^(removeProtection|deleteData|deleteRetained|deleteLogs|skipFinalSnapshot|trustRegion|allowNestedChild|purgeEvents|onlyLeftovers|confirmResources)$
    ConstraintDescription: some of removeProtection,deleteData,deleteRetained,deleteLogs,skipFinalSnapshot,trustRegion,allowNestedChild,purgeEvents,onlyLeftovers,confirmResources
  AllowedRegions:
    Type: CommaDelimitedList
    Description: >-
      The regions in which Ebb may delete stacks, for example eu-west-1,us-east-1. If this is empty, Ebb may delete stacks in every region.
    Default: ""
    AllowedPattern: ^$|^([a-z]{2}|eusc)(-[a-z]+)+-[0-9]$
    ConstraintDescription: names of regions such as us-west-2
  ProtectTag:
    Type: String
    Description: >-
      Ebb refuses to delete a stack that has this tag. Give the key of the tag, or key=value. The tag ebb:protect always protects a stack, too. In
      CDK, set it with Tags.of(stack).add('ebb:protect', 'true'). A tag in the stack's properties protects it only if a recent cdkd deployed it.
    Default: ebb:protect
    AllowedPattern: ^[A-Za-z0-9 _.:/=+@-]{1,128}$
    ConstraintDescription: the key of one tag, such as do-not-delete, or key=value, such as env=prod
  MaxResources:
    Type: Number
    Description: Ebb refuses to delete a stack that has more resources than this. The resources of its nested stacks count, too.
    Default: 1000
    MinValue: 1
    MaxValue: 10000
  MaxStacks:
    Type: Number
    Description: >-
      How many stacks one sweep may delete, in all its accounts together. Ebb refuses a sweep that chooses more stacks, unless the sweep sets
      totalLimit.
    Default: 50
    MinValue: 1
    MaxValue: 500
  AcceptSchemaUpTo:
    Type: String
    Description: >-
      The highest schema of cdkd whose stacks Ebb may delete although it does not know that schema. Read what cdkd has changed before you set it,
      because Ebb ignores the new fields. If this is empty, Ebb deletes only stacks whose schema it knows.
    Default: ""
    AllowedPattern: ^([1-9][0-9]{0,3})?$
    ConstraintDescription: the number in the field version of a state, or nothing
  AllowedTargetRoles:
    Type: CommaDelimitedList
    Description: >-
      The ARNs of the roles that Ebb may assume to delete stacks in other accounts, separated by commas. About 60 fit; for more, use * and ?, as in
      arn:aws:iam::*:role/ebb-target. If this is empty, Ebb works only in its own account.
    Default: ""
    AllowedPattern: ^$|^arn:[a-z-]+:iam::[0-9*?]+:role/[A-Za-z0-9*?+=.@_/-]+$
    ConstraintDescription: role ARNs such as arn:aws:iam::123456789012:role/ebb-target
  TrustedRequesters:
    Type: CommaDelimitedList
    Description: >-
      The IDs of the accounts that may send an event to delete a stack of any account, separated by commas. Every other account may ask only for its
      own stacks.
    Default: ""
    AllowedPattern: ^$|^[0-9]{12}$
    ConstraintDescription: account IDs of 12 digits
  ExtendedRights: *ExtendedRights
  ExtraDeletePolicyArn: *ExtraDeletePolicyArn
  PermissionsBoundaryArn: *PermissionsBoundaryArn
  ScheduleExpression:
    Type: String
    Description: >-
      When Ebb starts the request in ScheduleInput, for example cron(0 22 ? * MON-FRI *) or rate(1 day). If this is empty, the template creates no
      schedule.
    Default: ""
    AllowedPattern: ^$|^(cron|rate|at)\(.+\)$
    ConstraintDescription: cron(minute hour day month weekday year) such as cron(0 22 ? * MON-FRI *), or rate(1 day), or at(2030-01-31T22:00:00)
  ScheduleTimezone:
    Type: String
    Description: The time zone of ScheduleExpression, for example Europe/Berlin.
    Default: UTC
  ScheduleState:
    Type: String
    Description: Set this to DISABLED to switch the schedule of ScheduleExpression off without losing its settings.
    Default: ENABLED
    AllowedValues: [ENABLED, DISABLED]
  ScheduleStarts:
    Type: String
    Description: Whether the schedule starts a teardown, which deletes one stack, or a sweep, which chooses stacks and deletes them.
    Default: teardown
    AllowedValues: [teardown, sweep]
  ScheduleInput:
    Type: String
    Description: The request that the schedule starts, as JSON. The files events/scheduled.json and events/sweep.json are examples.
    Default: "{}"
    AllowedPattern: ^\s*\{[\s\S]*\}\s*$
    ConstraintDescription: a JSON object
  ScheduleNoticeHours:
    Type: Number
    Description: >-
      A scheduled sweep first announces which stacks it will delete, and then waits this many hours. In that time, an operator can keep a stack with
      ebb keep. With 0, the sweep deletes them at once.
    Default: 0
    MinValue: 0
    MaxValue: 168
  ScheduleWindowMinutes:
    Type: Number
    Description: EventBridge Scheduler may start the schedule up to this many minutes late. With 0, it starts on time.
    Default: 0
    MinValue: 0
    MaxValue: 1440
  EventOrganizationId:
    Type: String
    Description: >-
      The ID of an AWS organization. All its accounts, this one included, may start teardowns by sending an event to Ebb's event bus. If this is
      empty, only the accounts in EventAccounts may.
    Default: ""
    AllowedPattern: ^$|^o-[a-z0-9]{10,32}$
  EventAccounts:
    Type: String
    Description: >-
      The IDs of the accounts that may start teardowns by sending an event to Ebb's event bus, separated by commas. To send events from Ebb's own
      account, list it, too.
    Default: ""
    AllowedPattern: ^$|^ *[0-9]{12}( *, *[0-9]{12})* *$
    ConstraintDescription: account IDs of 12 digits, separated by commas
  MaxConcurrency:
    Type: Number
    Description: >-
      How many resources of one stack Ebb deletes at the same time. Step Functions deletes at most 40 at once, even if this value is higher.
    Default: 40
    MinValue: 1
    MaxValue: 100
  SweepConcurrency:
    Type: Number
    Description: >-
      How many groups of stacks a sweep deletes at the same time, and how many accounts it reads at the same time. A group is a single stack, or
      stacks that depend on each other. Ebb deletes at most 5 stacks of a group at once, so up to 5 x SweepConcurrency teardowns run in parallel (50
      by default, 200 at most). Each teardown uses up to MaxConcurrency of the account's concurrent Lambda executions.
    Default: 10
    MinValue: 1
    MaxValue: 40
  WorkerReservedConcurrency:
    Type: String
    Description: >-
      The reserved concurrency of the Lambda function that deletes resources. Set it so that a sweep cannot use up the concurrency that your other
      functions need. If this is empty, none is reserved.
    Default: ""
    AllowedPattern: ^$|^[1-9][0-9]{0,3}$
    ConstraintDescription: a number, or nothing
  FunctionMemory:
    Type: Number
    Description: >-
      The memory in MB of the six Lambda functions that plan, lock and end teardowns, and answer the command and the dashboards. Lower it if your
      account allows less, as a new one may. Below 1024, the largest state that Ebb accepts shrinks in proportion. A higher value does not raise
      that limit.
    Default: 1024
    MinValue: 512
    MaxValue: 10240
  HistoryDays:
    Type: String
    Description: >-
      How many days Ebb stores its reports and run records in the state bucket, and cdkd's deployment events of stacks that are gone. Once a day,
      after a teardown, Ebb deletes the older ones. With 0, it never deletes them.
    Default: "365"
    AllowedPattern: ^0*(0|[3-9][0-9]|[1-9][0-9]{2,3}|[12][0-9]{4}|3[0-5][0-9]{3}|36[0-4][0-9]{2}|36500)$
    ConstraintDescription: a number from 30 to 36500, or 0
  LogRetentionDays:
    Type: Number
    Description: How many days CloudWatch stores the logs of Ebb's functions and state machines.
    Default: 30
    AllowedValues: [1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1827, 3653]
  ResultTopicArn:
    Type: String
    Description: >-
      The ARN of the SNS topic that gets a message when a teardown or a sweep has ended. It must be a standard topic in the region in which Ebb
      runs: a FIFO topic or a topic in another region never gets a message. If this and Mail are empty, Ebb sends only an EventBridge event.
      A subscription can filter the messages by their attributes kind and owner.
    Default: ""
    AllowedPattern: ^$|^arn:[a-z-]+:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]{1,256}$
    ConstraintDescription: the ARN of a standard SNS topic, not a FIFO topic, such as arn:aws:sns:us-east-1:123456789012:ebb
  SweepMails:
    Type: String
    Description: >-
      How many messages a sweep sends to ResultTopicArn. With each, it sends a summary and one message for each of its teardowns. With one, it sends
      only the summary. With Mail, it always sends only the summary. This does not change the EventBridge events.
    Default: each
    AllowedValues: [each, one]
  AlarmTopicArn:
    Type: String
    Description: >-
      The ARN of the SNS topic that gets Ebb's CloudWatch alarms. It must be a standard topic in the region in which Ebb runs. If this and Mail are
      empty, the alarms show only in the CloudWatch console. An alarm has no attribute kind or owner, so a subscription that filters by one gets
      no alarms.
    Default: ""
    AllowedPattern: ^$|^arn:[a-z-]+:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]{1,256}$
    ConstraintDescription: the ARN of a standard SNS topic, not a FIFO topic, such as arn:aws:sns:us-east-1:123456789012:ebb
  ArtifactBucket:
    Type: String
    Description: The S3 bucket that has the code of Ebb's functions and the definitions of its state machines. It must be in this region.
    AllowedPattern: ^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$
  ArtifactPrefix:
    Type: String
    Description: >-
      The key prefix of the code in ArtifactBucket, for example ebb/1a2b3c4d/. CloudFormation deploys new code only when this value changes, so it
      contains a hash of the code.
    Default: ""
    AllowedPattern: ^[A-Za-z0-9._/-]*$
  Architecture:
    Type: String
    Description: The processor architecture of Ebb's Lambda functions. ArtifactBucket must have the code for it.
    Default: arm64
    AllowedValues: [arm64, x86_64]

Rules:
  NoticeOfSweeps:
    RuleCondition: !Not [!Equals [!Ref ScheduleNoticeHours, "0"]]
    Assertions:
      - Assert: !Equals [!Ref ScheduleStarts, sweep]
        AssertDescription: ScheduleNoticeHours needs ScheduleStarts=sweep, because only a sweep can announce what it will delete
  RoleForPreviews:
    RuleCondition: !Not [!Equals [!Ref Repository, ""]]
    Assertions:
      - Assert: !Not [!Equals [!Ref Previews, ""]]
        AssertDescription: Repository needs Previews, which names the stacks of its pull requests, such as Previews=Shop-pr-{number}-*
      # A rule can only compare whole texts. The installer and the CDK construct refuse every pattern that has only wildcards.
      - Assert: !Not
          - !Or
            - !Contains [!Ref AllowStacks, "*"]
            - !Contains [!Ref AllowStacks, "**"]
            - !Contains [!Ref AllowStacks, "?*"]
            - !Contains [!Ref AllowStacks, "*?"]
        AssertDescription: >-
          Repository is refused while AllowStacks has a pattern of only wildcards, because whoever can push a branch could delete every stack.
          Name the stacks in AllowStacks, or leave it empty
  MailOrOwnTopics:
    RuleCondition: !Not [!Equals [!Ref Mail, ""]]
    Assertions:
      - Assert: !And [!Equals [!Ref ResultTopicArn, ""], !Equals [!Ref AlarmTopicArn, ""]]
        AssertDescription: >-
          Mail creates Ebb's own topics, so yours would get no more messages. Leave Mail empty and subscribe the address to your topics, or leave
          ResultTopicArn and AlarmTopicArn empty

Conditions:
  <<: *conditions
  HasTargetRoles: !Not [!Equals [!Join ["", !Ref AllowedTargetRoles], ""]]
  HasWorkerConcurrency: !Not [!Equals [!Ref WorkerReservedConcurrency, ""]]
  HasSchedule: !Not [!Equals [!Ref ScheduleExpression, ""]]
  # For cdkd, the Ref of a number equals no text.
  HasScheduleWindow: !Not [!Equals [!Sub "${ScheduleWindowMinutes}", "0"]]
  GivesNotice: !Not [!Equals [!Sub "${ScheduleNoticeHours}", "0"]]
  ScheduleSweeps: !Equals [!Ref ScheduleStarts, sweep]
  HasEventOrganization: !Not [!Equals [!Ref EventOrganizationId, ""]]
  HasEventAccounts: !Not [!Equals [!Ref EventAccounts, ""]]
  TakesRequestsByEvent: !Or [!Condition HasEventOrganization, !Condition HasEventAccounts]
  HasPreviews: !Not [!Equals [!Ref Previews, ""]]
  HasRepository: !Not [!Equals [!Ref Repository, ""]]
  HasOtherRepositories: !Not [!Equals [!Join ["", !Ref OtherRepositories], ""]]
  HasMail: !Not [!Equals [!Ref Mail, ""]]
  HasResultTopic: !Or [!Condition HasMail, !Not [!Equals [!Ref ResultTopicArn, ""]]]
  HasAlarmTopic: !Or [!Condition HasMail, !Not [!Equals [!Ref AlarmTopicArn, ""]]]

Resources:
  <<: [*console, *schedules, *team]

  # ---------------------------------------------------------------- functions

  PlannerFunction:
    Type: AWS::Lambda::Function
    Properties:
      <<: *function
      FunctionName: !Sub "${AWS::StackName}-planner"
      Description: Checks requests, plans the waves of a teardown, chooses the stacks of a sweep
      Code: {S3Bucket: !Ref ArtifactBucket, S3Key: !Sub "${ArtifactPrefix}planner-${Architecture}.zip"}
      # A state can have 50 MB. In memory its resources take fifteen times as much as in the file (functions/api/tests/limits.rs).
      MemorySize: !Ref FunctionMemory
      Role: !GetAtt PlannerRole.Arn
      LoggingConfig: {LogFormat: JSON, LogGroup: !Ref PlannerLogs}

  PlannerLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      <<: *log-group
      LogGroupName: !Sub "/aws/lambda/${AWS::StackName}-planner"

  PlannerRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *function-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-planner"
      Policies:
        - *manage-runs
        - PolicyName: read-old-states
          PolicyDocument:
            Version: "2012-10-17"
            Statement: [*ReadOldStates]
        - PolicyName: start-keepers
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: StartKeepers
                Effect: Allow
                Action: states:StartExecution
                Resource: !Ref KeeperStateMachine
        # An announcement gives the earlier time of another sweep.
        - PolicyName: list-sweeps
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: ListSweeps
                Effect: Allow
                Action: states:ListExecutions
                Resource: !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-sweep"
        # A sweep with a notice obeys a change of its schedule, and needs someone who gets its announcement.
        - PolicyName: check-notices
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *ReadSchedules
              - &CountSubscriptions !If
                - HasResultTopic
                - Sid: CountSubscriptions
                  Effect: Allow
                  Action: sns:GetTopicAttributes
                  Resource: *result-topic
                - !Ref AWS::NoValue

  WorkerFunction:
    Type: AWS::Lambda::Function
    Properties:
      <<: *function
      FunctionName: !Sub "${AWS::StackName}-worker"
      Description: Starts or continues the delete of one resource
      Code: {S3Bucket: !Ref ArtifactBucket, S3Key: !Sub "${ArtifactPrefix}worker-${Architecture}.zip"}
      # The worker mostly waits for AWS.
      MemorySize: 256
      ReservedConcurrentExecutions: !If [HasWorkerConcurrency, !Ref WorkerReservedConcurrency, !Ref AWS::NoValue]
      Role: !GetAtt WorkerRole.Arn
      LoggingConfig: {LogFormat: JSON, LogGroup: !Ref WorkerLogs}

  WorkerLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      <<: *log-group
      LogGroupName: !Sub "/aws/lambda/${AWS::StackName}-worker"

  # render.py adds the managed policies that list what the worker may delete itself.
  WorkerRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *function-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-worker"
      ManagedPolicyArns:
        - !If [HasExtraDeletePolicy, !Ref ExtraDeletePolicyArn, !Ref AWS::NoValue]
      Policies:
        - PolicyName: worker
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *WriteLogs
              - Sid: ReadStateAndLock
                Effect: Allow
                Action: s3:GetObject
                Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/*", *bucket]
              - Sid: WriteResults
                Effect: Allow
                Action: s3:PutObject
                Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/ebb/results/*", *bucket]
              # The handler of a custom resource answers with a PUT to a URL that this role signs.
              - Sid: ExchangeResponsesWithHandlers
                Effect: Allow
                Action: [s3:PutObject, s3:DeleteObject, s3:DeleteObjectVersion]
                Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/custom-resource-responses/*", *bucket]
              - *ListStateBucket
              - *UseBucketKey
              - *WorkInTargetAccounts
              - *ChangeEdgeFunctions
              - *DeleteSignalReceivers
              - Sid: PassDeleteRoles
                Effect: Allow
                Action: iam:PassRole
                Resource: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${AWS::StackName}-${AWS::Region}-delete-*"
                Condition: *to-cloud-control
              - *PassMessageRoles
              - *ReadRulesOfEncryptedBuses
              - *ReadEncryptedSettings
              - *ReadEncryptedFilters
              - *DescribeKeys
              - *EndGrants
        - PolicyName: keep-app-and-state
          PolicyDocument:
            Version: "2012-10-17"
            Statement: [*KeepStateBucket, *KeepState, *KeepSecretValues, *KeepAppRoles]
      # render.py makes a managed policy of these. The role's own policies have to leave room for AllowedTargetRoles.
      x-managed: [*KeepApp, *KeepRuns, *KeepCode]

  # render.py makes DeleteRole1, DeleteRole2, … from this role. Each gets the managed policies for some of the resource types.
  DeleteRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *delete-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-delete-{number}"
      Policies:
        # The worker's own Deny statements do not apply to a role that it passes.
        - PolicyName: keep-app-and-state
          PolicyDocument:
            Version: "2012-10-17"
            Statement: [*KeepStateBucket, *KeepState, *WriteNoState, *KeepSecretValues, *KeepAppRoles, *KeepApp, *KeepCode]

  LockKeeperFunction:
    Type: AWS::Lambda::Function
    Properties:
      <<: *function
      FunctionName: !Sub "${AWS::StackName}-lock-keeper"
      Description: Renews and force-unlocks the lock of a stack
      Code: {S3Bucket: !Ref ArtifactBucket, S3Key: !Sub "${ArtifactPrefix}lock-keeper-${Architecture}.zip"}
      # To save data, it reads the states of each teardown that runs.
      MemorySize: !Ref FunctionMemory
      Role: !GetAtt LockKeeperRole.Arn
      LoggingConfig: {LogFormat: JSON, LogGroup: !Ref LockKeeperLogs}

  LockKeeperLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      <<: *log-group
      LogGroupName: !Sub "/aws/lambda/${AWS::StackName}-lock-keeper"

  LockKeeperRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *function-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-lock-keeper"
      Policies:
        - *manage-runs
        # `ebb save` takes data that only an old state records.
        - PolicyName: read-old-states
          PolicyDocument:
            Version: "2012-10-17"
            Statement: [*ReadOldStates]
        # For the query function, which has this role, too.
        - PolicyName: read-schedules
          PolicyDocument:
            Version: "2012-10-17"
            Statement: [*ReadSchedules]
        # The query function sends the mails about closed previews. A notice counts only if it has reached a subscriber.
        - PolicyName: send-mails
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: SendMails
                Effect: Allow
                Action: states:StartExecution
                Resource: !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-notify"
              - Sid: ReadMails
                Effect: Allow
                Action: states:DescribeExecution
                Resource: !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-notify:*"
              - *CountSubscriptions
        - PolicyName: list-executions
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: ListExecutions
                Effect: Allow
                Action: states:ListExecutions
                # By name, because the state machines refer to the lock-keeper.
                Resource:
                  - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-teardown"
                  - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-sweep"

  FinalizerFunction:
    Type: AWS::Lambda::Function
    Properties:
      <<: *function
      FunctionName: !Sub "${AWS::StackName}-finalizer"
      Description: Ends a run - updates the state, writes the report, releases the lock
      Code: {S3Bucket: !Ref ArtifactBucket, S3Key: !Sub "${ArtifactPrefix}finalizer-${Architecture}.zip"}
      # As much as the planner, because the forecast of a dry run reads all resources of the state.
      MemorySize: !Ref FunctionMemory
      Role: !GetAtt FinalizerRole.Arn
      LoggingConfig: {LogFormat: JSON, LogGroup: !Ref FinalizerLogs}

  FinalizerLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      <<: *log-group
      LogGroupName: !Sub "/aws/lambda/${AWS::StackName}-finalizer"

  FinalizerRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *function-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-finalizer"
      Policies:
        - *manage-runs

  # ----------------------------------------------------------- state machines

  TeardownStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      <<: *state-machine
      StateMachineName: !Sub "${AWS::StackName}-teardown"
      DefinitionS3Location: {Bucket: !Ref ArtifactBucket, Key: !Sub "${ArtifactPrefix}teardown.asl.json"}
      DefinitionSubstitutions:
        Protocol: *protocol
        Partition: !Ref AWS::Partition
        PlannerArn: !GetAtt PlannerFunction.Arn
        FinalizerArn: !GetAtt FinalizerFunction.Arn
        WorkerArn: !GetAtt WorkerFunction.Arn
        SegmentMachineArn: !Ref SegmentStateMachine
        MaxConcurrency: !Ref MaxConcurrency
      RoleArn: !GetAtt TeardownMachineRole.Arn

  TeardownMachineRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *machine-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-teardown-machine"
      Policies:
        - PolicyName: teardown-machine
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *DeliverLogs
              - *NoticeEndOfExecutions
              - Sid: CallFunctions
                Effect: Allow
                Action: lambda:InvokeFunction
                Resource:
                  - !GetAtt PlannerFunction.Arn
                  - !GetAtt FinalizerFunction.Arn
                  - !GetAtt WorkerFunction.Arn
              - Sid: StartSegment
                Effect: Allow
                Action: states:StartExecution
                Resource: !Ref SegmentStateMachine
              - Sid: FollowSegment
                Effect: Allow
                Action: [states:DescribeExecution, states:StopExecution]
                Resource: !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-segment:*"

  SegmentStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      <<: *state-machine
      StateMachineName: !Sub "${AWS::StackName}-segment"
      DefinitionS3Location: {Bucket: !Ref ArtifactBucket, Key: !Sub "${ArtifactPrefix}segment.asl.json"}
      DefinitionSubstitutions:
        Protocol: *protocol
        PlannerArn: !GetAtt PlannerFunction.Arn
        WorkerArn: !GetAtt WorkerFunction.Arn
        MaxConcurrency: !Ref MaxConcurrency
      RoleArn: !GetAtt SegmentMachineRole.Arn

  SegmentMachineRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *machine-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-segment-machine"
      Policies:
        - PolicyName: segment-machine
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *DeliverLogs
              - Sid: CallFunctions
                Effect: Allow
                Action: lambda:InvokeFunction
                Resource:
                  - !GetAtt PlannerFunction.Arn
                  - !GetAtt WorkerFunction.Arn

  KeeperStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      <<: *state-machine
      StateMachineName: !Sub "${AWS::StackName}-keeper"
      DefinitionS3Location: {Bucket: !Ref ArtifactBucket, Key: !Sub "${ArtifactPrefix}keeper.asl.json"}
      DefinitionSubstitutions:
        Protocol: *protocol
        LockKeeperArn: !GetAtt LockKeeperFunction.Arn
        FinalizerArn: !GetAtt FinalizerFunction.Arn
        WorkerArn: !GetAtt WorkerFunction.Arn
      RoleArn: !GetAtt KeeperMachineRole.Arn

  KeeperMachineRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *machine-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-keeper-machine"
      Policies:
        - PolicyName: keeper-machine
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *DeliverLogs
              - Sid: CallFunctions
                Effect: Allow
                Action: lambda:InvokeFunction
                Resource:
                  - !GetAtt LockKeeperFunction.Arn
                  - !GetAtt FinalizerFunction.Arn
                  - !GetAtt WorkerFunction.Arn

  SweepStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      <<: *state-machine
      StateMachineName: !Sub "${AWS::StackName}-sweep"
      DefinitionS3Location: {Bucket: !Ref ArtifactBucket, Key: !Sub "${ArtifactPrefix}sweep.asl.json"}
      DefinitionSubstitutions:
        Protocol: *protocol
        Partition: !Ref AWS::Partition
        PlannerArn: !GetAtt PlannerFunction.Arn
        TeardownMachineArn: !Ref TeardownStateMachine
        NotifyMachineArn: !Ref NotifyStateMachine
        ResultTopicArn: *result-topic
        SweepConcurrency: !Ref SweepConcurrency
      RoleArn: !GetAtt SweepMachineRole.Arn

  SweepMachineRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *machine-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-sweep-machine"
      Policies:
        - PolicyName: sweep-machine
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *DeliverLogs
              - *NoticeEndOfExecutions
              - Sid: CallFunction
                Effect: Allow
                Action: lambda:InvokeFunction
                Resource: !GetAtt PlannerFunction.Arn
              - Sid: StartTeardownsAndNotifications
                Effect: Allow
                Action: states:StartExecution
                Resource: [!Ref TeardownStateMachine, !Ref NotifyStateMachine]
              - Sid: FollowThem
                Effect: Allow
                Action: [states:DescribeExecution, states:StopExecution]
                Resource:
                  - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*"
                  - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-notify:*"

  NotifyStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      <<: *state-machine
      StateMachineName: !Sub "${AWS::StackName}-notify"
      DefinitionS3Location: {Bucket: !Ref ArtifactBucket, Key: !Sub "${ArtifactPrefix}notify.asl.json"}
      DefinitionSubstitutions:
        Protocol: *protocol
        Partition: !Ref AWS::Partition
        FinalizerArn: !GetAtt FinalizerFunction.Arn
        EventBusName: !Ref RequestBus
        SweepMails: !If [HasMail, one, !Ref SweepMails]
      RoleArn: !GetAtt NotifyMachineRole.Arn

  NotifyMachineRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *machine-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-notify-machine"
      Policies:
        - PolicyName: notify-machine
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *DeliverLogs
              - Sid: CallFunction
                Effect: Allow
                Action: lambda:InvokeFunction
                Resource: !GetAtt FinalizerFunction.Arn
              - Sid: SendEvents
                Effect: Allow
                Action: events:PutEvents
                Resource:
                  - !Sub "arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/default"
                  - !Sub "arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${AWS::StackName}"
              - !If
                - HasResultTopic
                - Sid: PublishResults
                  Effect: Allow
                  Action: sns:Publish
                  Resource: *result-topic
                - !Ref AWS::NoValue
              # For a topic that is encrypted with a customer managed key. The key's policy must allow this, too.
              - !If
                - HasResultTopic
                - Sid: UseTopicKey
                  Effect: Allow
                  Action: [kms:Decrypt, kms:GenerateDataKey]
                  Resource: "*"
                  Condition:
                    StringLike:
                      kms:ViaService: sns.*.amazonaws.com
                - !Ref AWS::NoValue

  MachineLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      <<: *log-group
      # Under /aws/vendedlogs, so that the size of the account's log resource policy does not matter.
      LogGroupName: !Sub "/aws/vendedlogs/states/${AWS::StackName}"

  # ----------------------------------------------------------------- triggers

  EndedBadlyRule:
    Type: AWS::Events::Rule
    Properties:
      Name: !Sub "${AWS::StackName}-ended-badly"
      Description: Starts a keeper for a teardown that was stopped, failed or timed out
      EventPattern:
        source: [aws.states]
        detail-type: [Step Functions Execution Status Change]
        detail:
          stateMachineArn: [!Ref TeardownStateMachine]
          status: [ABORTED, FAILED, TIMED_OUT]
      Targets:
        - <<: *delivery
          Id: keeper
          Arn: !Ref KeeperStateMachine
          RoleArn: !GetAtt TriggerRole.Arn
          InputTransformer:
            InputPathsMap:
              execution: $.detail.executionArn
            InputTemplate: '{"execution": "<execution>", "run": null, "workers": []}'

  EndedRule:
    Type: AWS::Events::Rule
    Properties:
      Name: !Sub "${AWS::StackName}-ended"
      Description: Sends the result of each teardown and sweep
      EventPattern:
        source: [aws.states]
        detail-type: [Step Functions Execution Status Change]
        detail:
          stateMachineArn: [!Ref TeardownStateMachine, !Ref SweepStateMachine]
          status: [SUCCEEDED, FAILED, TIMED_OUT, ABORTED]
          # The dashboard makes a dry run for each plan that it shows.
          name: [{anything-but: {prefix: console-plan-}}]
      Targets:
        - <<: *delivery
          Id: notify
          Arn: !Ref NotifyStateMachine
          RoleArn: !GetAtt TriggerRole.Arn
          InputTransformer:
            InputPathsMap:
              execution: $.detail.executionArn
            # `ebb doctor` reads the topic from here.
            InputTemplate: !Sub ['{"execution": "<execution>", "topic": "${Topic}"}', {Topic: *result-topic}]

  NightlySchedule:
    Type: AWS::Scheduler::Schedule
    Condition: HasSchedule
    Properties:
      Name: !Sub "${AWS::StackName}-nightly"
      Description: Starts a teardown or a sweep with a fixed request
      ScheduleExpression: !Ref ScheduleExpression
      ScheduleExpressionTimezone: !Ref ScheduleTimezone
      State: !Ref ScheduleState
      FlexibleTimeWindow:
        Mode: !If [HasScheduleWindow, FLEXIBLE, "OFF"]
        MaximumWindowInMinutes: !If [HasScheduleWindow, !Ref ScheduleWindowMinutes, !Ref AWS::NoValue]
      Target:
        <<: *delivery
        Arn: !If [ScheduleSweeps, !Ref SweepStateMachine, !Ref TeardownStateMachine]
        RoleArn: !GetAtt TriggerRole.Arn
        Input: !If
          - GivesNotice
          - !Sub '{"noticeHours": ${ScheduleNoticeHours}, "request": ${ScheduleInput}}'
          - !Ref ScheduleInput

  # Results go to this bus, too. Requests on it have an effect only if a parameter names an account or an organization.
  RequestBus:
    Type: AWS::Events::EventBus
    Properties:
      Name: !Ref AWS::StackName
      Policy: !If
        - TakesRequestsByEvent
        - Version: "2012-10-17"
          Statement:
            - !If
              - HasEventOrganization
              - Sid: AcceptOrganization
                Effect: Allow
                Principal: "*"
                Action: events:PutEvents
                Resource: !Sub "arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${AWS::StackName}"
                Condition:
                  StringEquals:
                    aws:PrincipalOrgID: !Ref EventOrganizationId
                    events:detail-type: Ebb Teardown Requested
              - !Ref AWS::NoValue
            - !If
              - HasEventAccounts
              - Sid: AcceptAccounts
                Effect: Allow
                Principal:
                  AWS: &event-accounts !Split [",", !Join ["", !Split [" ", !Ref EventAccounts]]]
                Action: events:PutEvents
                Resource: !Sub "arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${AWS::StackName}"
                Condition:
                  StringEquals:
                    events:detail-type: Ebb Teardown Requested
              - !Ref AWS::NoValue
        - !Ref AWS::NoValue

  RequestedRule:
    Type: AWS::Events::Rule
    Condition: TakesRequestsByEvent
    Properties:
      Name: !Sub "${AWS::StackName}-requested"
      Description: Starts a teardown for an event that asks for one
      EventBusName: !Ref RequestBus
      EventPattern:
        detail-type: [Ebb Teardown Requested]
        # The bus's policy does not apply to this account's own users.
        account: !If [HasEventOrganization, !Ref AWS::NoValue, *event-accounts]
      Targets:
        - <<: *delivery
          Id: teardown
          Arn: !Ref TeardownStateMachine
          RoleArn: !GetAtt TriggerRole.Arn
          # EventBridge sets the account. The sender can only set the detail.
          InputTransformer:
            InputPathsMap:
              account: $.account
              detail: $.detail
            InputTemplate: '{"requestedBy": "<account>", "request": <detail>}'

  TriggerRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-trigger"
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Principal:
              Service: [events.amazonaws.com, scheduler.amazonaws.com]
            Action: sts:AssumeRole
            Condition:
              StringEquals:
                aws:SourceAccount: !Ref AWS::AccountId
      Policies:
        - PolicyName: trigger
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: StartExecutions
                Effect: Allow
                Action: states:StartExecution
                Resource:
                  - !Ref KeeperStateMachine
                  - !Ref TeardownStateMachine
                  - !Ref NotifyStateMachine
                  - !If [HasSchedule, !Ref SweepStateMachine, !Ref AWS::NoValue]
              - Sid: KeepUndelivered
                Effect: Allow
                Action: sqs:SendMessage
                Resource: !GetAtt UndeliveredQueue.Arn

  UndeliveredQueue:
    Type: AWS::SQS::Queue
    Properties:
      QueueName: !Sub "${AWS::StackName}-undelivered"
      MessageRetentionPeriod: 1209600
      SqsManagedSseEnabled: true

  UndeliveredQueuePolicy:
    Type: AWS::SQS::QueuePolicy
    Properties:
      Queues: [!Ref UndeliveredQueue]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Sid: AcceptFromRules
            Effect: Allow
            Principal:
              Service: events.amazonaws.com
            Action: sqs:SendMessage
            Resource: !GetAtt UndeliveredQueue.Arn
            Condition:
              ArnEquals:
                aws:SourceArn:
                  - !GetAtt EndedBadlyRule.Arn
                  - !GetAtt EndedRule.Arn
                  - !If [TakesRequestsByEvent, !GetAtt RequestedRule.Arn, !Ref AWS::NoValue]

  PipelinePolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub "${AWS::StackName}-${AWS::Region}-pipeline"
      Description: List, plan, tear down, sweep, schedule, watch and stop with the command ebb
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Sid: Start
            Effect: Allow
            Action: [states:ListExecutions, states:StartExecution]
            Resource: [!Ref TeardownStateMachine, !Ref SweepStateMachine]
          - Sid: WatchAndStop
            Effect: Allow
            Action: [states:DescribeExecution, states:StopExecution]
            Resource:
              - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*"
              - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*"
          - Sid: ReadStacksAndProgress
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource: !Sub "arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-query"
          - *FindCommand
          - *DownloadCommand
          - *ManageSchedules
          - *PassScheduleRole
          # `ebb doctor` makes these calls with the rights of its caller.
          - Sid: CheckConcurrency
            Effect: Allow
            Action: lambda:GetAccountSettings
            Resource: "*"
          - Sid: CheckDeliveries
            Effect: Allow
            Action: [sqs:GetQueueUrl, sqs:GetQueueAttributes]
            Resource: !Sub "arn:${AWS::Partition}:sqs:${AWS::Region}:${AWS::AccountId}:${AWS::StackName}-undelivered"
          - Sid: FindResultTopic
            Effect: Allow
            Action: events:ListTargetsByRule
            Resource: !Sub "arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:rule/${AWS::StackName}-ended"
          - !If
            - HasResultTopic
            - Sid: CheckResultTopic
              Effect: Allow
              Action: sns:GetTopicAttributes
              Resource: *result-topic
            - !Ref AWS::NoValue
          - !If
            - HasAlarmTopic
            - Sid: CheckAlarmTopic
              Effect: Allow
              Action: sns:GetTopicAttributes
              Resource: *alarm-topic
            - !Ref AWS::NoValue
          - !If
            - HasRepository
            - Sid: CheckGitHubProvider
              Effect: Allow
              Action: iam:GetOpenIDConnectProvider
              Resource: *github-provider
            - !Ref AWS::NoValue

  # ------------------------------------------------------------------- alarms

  TeardownFailedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      <<: [*alarm, *executions-failed]
      AlarmName: !Sub "${AWS::StackName}-teardown-failed"
      AlarmDescription: A teardown failed or was refused. The Cause of the execution says what is left and what to do next
      Dimensions: [{Name: StateMachineArn, Value: !Ref TeardownStateMachine}]

  TeardownTimedOutAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      <<: [*alarm, *executions-timed-out]
      AlarmName: !Sub "${AWS::StackName}-teardown-timed-out"
      AlarmDescription: A teardown did not end within two days. Its keeper ends it; the report says what is left
      Dimensions: [{Name: StateMachineArn, Value: !Ref TeardownStateMachine}]

  SweepFailedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      <<: [*alarm, *executions-failed]
      AlarmName: !Sub "${AWS::StackName}-sweep-failed"
      AlarmDescription: A sweep was refused or left stacks behind. The Cause of the execution names them and says why
      Dimensions: [{Name: StateMachineArn, Value: !Ref SweepStateMachine}]

  KeeperFailedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      <<: [*alarm, *executions-failed]
      AlarmName: !Sub "${AWS::StackName}-keeper-failed"
      AlarmDescription: &keeper-failed >-
        A keeper failed. The lock of its teardown may still exist, and the state may list deleted resources.
        Start the teardown again when the lock has expired (after 30 minutes at most)
      Dimensions: [{Name: StateMachineArn, Value: !Ref KeeperStateMachine}]

  KeeperTimedOutAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      <<: [*alarm, *executions-timed-out]
      AlarmName: !Sub "${AWS::StackName}-keeper-timed-out"
      AlarmDescription: *keeper-failed
      Dimensions: [{Name: StateMachineArn, Value: !Ref KeeperStateMachine}]

  NotifyFailedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      <<: [*alarm, *executions-failed]
      AlarmName: !Sub "${AWS::StackName}-notify-failed"
      AlarmDescription: The result of a teardown or a sweep could not be sent. The Cause of the execution names the call that failed
      Dimensions: [{Name: StateMachineArn, Value: !Ref NotifyStateMachine}]

  UndeliveredAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      <<: *alarm
      AlarmName: !Sub "${AWS::StackName}-undelivered"
      AlarmDescription: An event or a schedule could not start its state machine. The message in the queue names it
      Namespace: AWS/SQS
      MetricName: ApproximateNumberOfMessagesVisible
      Dimensions: [{Name: QueueName, Value: !GetAtt UndeliveredQueue.QueueName}]
      Statistic: Maximum

Outputs:
  # Not `Version`: the CDK construct adds these outputs to a stack that may have one of that name.
  EbbVersion:
    Description: The version of Ebb that is installed
    Value: 0.11.0
  EbbProtocol:
    Description: The protocol number. The command ebb and the installer work only with an installation that has the same number as they have
    Value: *protocol
  DashboardName:
    Description: The CloudWatch dashboard for operators. The one for viewers has the same name without -operate
    Value: !Ref OperatorDashboard
  TeardownStateMachineArn:
    Description: Start an execution of this state machine to tear a stack down
    Value: !Ref TeardownStateMachine
  SweepStateMachineArn:
    Description: Start an execution of this state machine to tear many stacks down
    Value: !Ref SweepStateMachine
  PipelinePolicyArn:
    Description: Attach this policy to the role of a pipeline in this account
    Value: !Ref PipelinePolicy
  GitHubRoleArn:
    Condition: HasRepository
    Description: The role that the workflows of Repository and OtherRepositories assume. It exists only with Repository
    Value: !GetAtt GitHubRole.Arn
  SegmentStateMachineArn:
    Description: The state machine that continues a long teardown, or one that has waited for its lock. Only a teardown starts it
    Value: !Ref SegmentStateMachine
  KeeperStateMachineArn:
    Description: The state machine that renews the lock of a teardown, and releases it if the teardown fails or is stopped
    Value: !Ref KeeperStateMachine
  NotifyStateMachineArn:
    Description: The state machine that sends the results of teardowns and sweeps
    Value: !Ref NotifyStateMachine
  EventBusArn:
    Description: Ebb's event bus, for requests and results
    Value: !Sub "arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${AWS::StackName}"
  UndeliveredQueueUrl:
    Description: Events and schedules that could not start their state machine
    Value: !Ref UndeliveredQueue
  PlannerFunctionArn:
    Description: The planner function
    Value: !GetAtt PlannerFunction.Arn
  PlannerRoleArn:
    Description: The role of the planner function
    Value: !GetAtt PlannerRole.Arn
  WorkerFunctionArn:
    Description: The worker function
    Value: !GetAtt WorkerFunction.Arn
  WorkerRoleArn:
    Description: The role of the worker function
    Value: !GetAtt WorkerRole.Arn
  LockKeeperFunctionArn:
    Description: The lock-keeper function
    Value: !GetAtt LockKeeperFunction.Arn
  LockKeeperRoleArn:
    Description: The role of the lock-keeper function
    Value: !GetAtt LockKeeperRole.Arn
  FinalizerFunctionArn:
    Description: The finalizer function
    Value: !GetAtt FinalizerFunction.Arn
  FinalizerRoleArn:
    Description: The role of the finalizer function
    Value: !GetAtt FinalizerRole.Arn
