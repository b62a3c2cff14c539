# `make templates` writes this file from template.source.yaml. Do not edit it.
AWSTemplateFormatVersion: '2010-09-09'
Description: Ebb tears down AWS stacks that cdkd deployed - Lambda functions and Step Functions state machines. Needs CAPABILITY_NAMED_IAM. Everything with a name
  is called {stack name}-{part}, roles {stack name}-{region}-{part}.
Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
    - Label:
        default: Previews of pull requests and mails
      Parameters:
      - Previews
      - Repository
      - OtherRepositories
      - Mail
    - Label:
        default: Where cdkd stores its state
      Parameters:
      - StateBucket
      - Prefix
      - IgnorePrefixes
    - Label:
        default: Guardrails - no request can override them
      Parameters:
      - Paused
      - AllowStacks
      - DenyStacks
      - AllowDeleteRetained
      - DenyTypes
      - DenyOptions
      - ProtectTag
      - AllowedRegions
      - MaxResources
      - MaxStacks
      - AcceptSchemaUpTo
      - AllowedTargetRoles
      - TrustedRequesters
    - Label:
        default: Schedule
      Parameters:
      - ScheduleExpression
      - ScheduleTimezone
      - ScheduleState
      - ScheduleStarts
      - ScheduleInput
      - ScheduleNoticeHours
      - ScheduleWindowMinutes
    - Label:
        default: Requests by event - off until an account or an organization is named
      Parameters:
      - EventAccounts
      - EventOrganizationId
    - Label:
        default: Results and alarms
      Parameters:
      - ResultTopicArn
      - SweepMails
      - AlarmTopicArn
    - Label:
        default: Operation
      Parameters:
      - MaxConcurrency
      - SweepConcurrency
      - WorkerReservedConcurrency
      - FunctionMemory
      - HistoryDays
      - LogRetentionDays
    - Label:
        default: Permissions
      Parameters:
      - ExtendedRights
      - PermissionsBoundaryArn
      - ExtraDeletePolicyArn
    - Label:
        default: Code - filled in by make deploy
      Parameters:
      - ArtifactBucket
      - ArtifactPrefix
      - Architecture
Parameters:
  Previews:
    Type: String
    Description: The stacks of one repository's pull requests, for example Shop-pr-{number}-*. Separate several patterns with commas or spaces; * and ? are wildcards.
      Ebb may delete these stacks, and on request their retained data, beside what AllowStacks and AllowDeleteRetained name. DenyStacks, keeps and the protect tag
      still win. This parameter deletes nothing by itself. It is the default of ebb previews.
    Default: ''
    AllowedPattern: ^$|^ *[A-Za-z]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\}([A-Za-z-]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\})*([A-Za-z-][A-Za-z0-9*?-]*)?([ ,]+[A-Za-z]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\}([A-Za-z-]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\})*([A-Za-z-][A-Za-z0-9*?-]*)?)*
      *$
    ConstraintDescription: patterns such as Shop-pr-{number},Shop-pr-{number}-*. Each begins with a letter, has only letters, digits, hyphens, * and ?, and has {number}
      with no digit or wildcard beside it
  Repository:
    Type: String
    Description: The repository on GitHub whose pull requests have the Previews, for example acme/shop. Write it in the same case as GitHub does. The template creates
      a role for its pull requests and its branch main; for another default branch, write acme/shop:trunk. Whoever can push a branch there can delete all that Ebb
      may, so it is refused while AllowStacks is *. If this is empty, the template creates no role.
    Default: ''
    AllowedPattern: ^$|^[A-Za-z0-9][A-Za-z0-9_-]{0,38}/(?!\.\.?(?:[:=]|$))[A-Za-z0-9._-]{1,100}(?<!\.[Gg][Ii][Tt])(:(?!refs/|[./-]|[^=]*(\.\.|/[./]))[A-Za-z0-9._/+-]{1,100}(?<![./]))?$
    ConstraintDescription: owner/name such as acme/shop, without .git, or owner/name:branch such as acme/shop:trunk, without refs/heads/. Name a second repository
      in OtherRepositories
  OtherRepositories:
    Type: CommaDelimitedList
    Description: More repositories, of which about five fit into the trust policy, each with the stacks of its pull requests, for example acme/blog=Blog-pr-{number}-*.
      Separate repositories with commas, and the patterns of one with spaces. They count like Repository and Previews, and share that role. No stack may fit the patterns
      of two repositories.
    Default: ''
    AllowedPattern: ^$|^[A-Za-z0-9][A-Za-z0-9_-]{0,38}/(?!\.\.?(?:[:=]|$))[A-Za-z0-9._-]{1,100}(?<!\.[Gg][Ii][Tt])(:(?!refs/|[./-]|[^=]*(\.\.|/[./]))[A-Za-z0-9._/+-]{1,100}(?<![./]))?=[A-Za-z]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\}([A-Za-z-]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\})*([A-Za-z-][A-Za-z0-9*?-]*)?(
      +[A-Za-z]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\}([A-Za-z-]([A-Za-z0-9*?-]*[A-Za-z-])?\{number\})*([A-Za-z-][A-Za-z0-9*?-]*)?)*$
    ConstraintDescription: entries such as acme/blog=Blog-pr-{number} Blog-pr-{number}-*,acme/docs:trunk=Docs-{number}-*, with commas between the repositories and
      spaces between the patterns of one. A repository has no .git, and its branch no refs/heads/. Each pattern begins with a letter, and has {number} with no digit
      or wildcard beside it
  Mail:
    Type: String
    Description: The email address that gets Ebb's alarms, and a mail when something needs attention or a schedule announces or deletes stacks. The template creates
      the topics STACK-mail-results and STACK-mail-alarms, and subscribes the address. Confirm both subscriptions in the mails from AWS. For topics of your own, leave
      this empty, and set ResultTopicArn and AlarmTopicArn.
    Default: ''
    AllowedPattern: ^$|^[A-Za-z0-9._%+'=&#/-]+@[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)+$
    ConstraintDescription: one email address, such as team@example.com
  StateBucket:
    Type: String
    Description: The S3 bucket in which cdkd stores its states. If this is empty, Ebb uses cdkd's default buckets of this account, cdkd-state-ACCOUNT and cdkd-state-ACCOUNT-REGION.
    Default: ''
    AllowedPattern: ^$|^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$
    ConstraintDescription: a bucket's name, or nothing
  Prefix:
    Type: String
    Description: The key prefix under which cdkd stores its states in the bucket, exactly as cdkd uses it. Ebb refuses the prefix ebb and prefixes that start with
      ebb/, because it stores its own files there.
    Default: cdkd
    AllowedPattern: ^[ -~]*$
  IgnorePrefixes:
    Type: CommaDelimitedList
    Description: Ebb reads the states under every prefix of a state bucket, and does not delete what those stacks still need. List the prefixes that have only copies
      of states, for example backup, and Ebb ignores them. Separate them with commas; * and ? are wildcards.
    Default: ''
    AllowedPattern: ^[ -Z^-z|~]*$
    ConstraintDescription: prefixes without brackets, braces and backslashes
  Paused:
    Type: String
    Description: Set this to true to stop all deletes. Ebb then refuses new teardowns. Running teardowns wait, and still have the locks of their stacks. A teardown
      times out 48 hours after its start, even while it waits.
    Default: 'false'
    AllowedValues:
    - 'true'
    - 'false'
  AllowStacks:
    Type: CommaDelimitedList
    Description: The stacks that Ebb may delete, for example Dev*,Preview-*. Separate the names with commas; * and ? are wildcards. While it is empty, Ebb deletes
      only the stacks of Previews.
    Default: ''
    AllowedPattern: ^[A-Za-z0-9*?~_-]*$
    ConstraintDescription: names of stacks, with * and ?, separated by commas, such as Shop-*,*-live
  DenyStacks:
    Type: CommaDelimitedList
    Description: The stacks that Ebb never deletes, even if AllowStacks matches them, for example Prod*. Separate the names with commas; * and ? are wildcards. Case
      does not matter.
    Default: ''
    AllowedPattern: ^[A-Za-z0-9*?~_-]*$
    ConstraintDescription: names of stacks, with * and ?, separated by commas, such as Shop-*,*-live
  AllowDeleteRetained:
    Type: CommaDelimitedList
    Description: The stacks for which a request may also delete resources whose DeletionPolicy is Retain (--delete-retained), for example Preview-*. If this is empty,
      a request may do that only for the stacks of Previews.
    Default: ''
    AllowedPattern: ^[A-Za-z0-9*?~_-]*$
    ConstraintDescription: names of stacks, with * and ?, separated by commas, such as Shop-*,*-live
  DenyTypes:
    Type: CommaDelimitedList
    Description: Ebb refuses to delete a stack that has a resource of one of these types, for example AWS::RDS::*. Separate the types with commas; * and ? are wildcards.
    Default: ''
    AllowedPattern: ^[A-Za-z0-9:*?_@-]*$
    ConstraintDescription: patterns of resource types, separated by commas, such as AWS::RDS::*,Custom::My-Db
  DenyOptions:
    Type: CommaDelimitedList
    Description: Ebb refuses a teardown or a sweep whose request sets one of these options, for example deleteData,removeProtection. If this is empty, a request may
      set every option.
    Default: ''
    AllowedPattern: ^$|^(removeProtection|deleteData|deleteRetained|deleteLogs|skipFinalSnapshot|trustRegion|allowNestedChild|purgeEvents|onlyLeftovers|confirmResources)$
    ConstraintDescription: some of removeProtection,deleteData,deleteRetained,deleteLogs,skipFinalSnapshot,trustRegion,allowNestedChild,purgeEvents,onlyLeftovers,confirmResources
  AllowedRegions:
    Type: CommaDelimitedList
    Description: The regions in which Ebb may delete stacks, for example eu-west-1,us-east-1. If this is empty, Ebb may delete stacks in every region.
    Default: ''
    AllowedPattern: ^$|^([a-z]{2}|eusc)(-[a-z]+)+-[0-9]$
    ConstraintDescription: names of regions such as us-west-2
  ProtectTag:
    Type: String
    Description: Ebb refuses to delete a stack that has this tag. Give the key of the tag, or key=value. The tag ebb:protect always protects a stack, too. In CDK,
      set it with Tags.of(stack).add('ebb:protect', 'true'). A tag in the stack's properties protects it only if a recent cdkd deployed it.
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
    Description: How many stacks one sweep may delete, in all its accounts together. Ebb refuses a sweep that chooses more stacks, unless the sweep sets totalLimit.
    Default: 50
    MinValue: 1
    MaxValue: 500
  AcceptSchemaUpTo:
    Type: String
    Description: The highest schema of cdkd whose stacks Ebb may delete although it does not know that schema. Read what cdkd has changed before you set it, because
      Ebb ignores the new fields. If this is empty, Ebb deletes only stacks whose schema it knows.
    Default: ''
    AllowedPattern: ^([1-9][0-9]{0,3})?$
    ConstraintDescription: the number in the field version of a state, or nothing
  AllowedTargetRoles:
    Type: CommaDelimitedList
    Description: The ARNs of the roles that Ebb may assume to delete stacks in other accounts, separated by commas. About 60 fit; for more, use * and ?, as in arn:aws:iam::*:role/ebb-target.
      If this is empty, Ebb works only in its own account.
    Default: ''
    AllowedPattern: ^$|^arn:[a-z-]+:iam::[0-9*?]+:role/[A-Za-z0-9*?+=.@_/-]+$
    ConstraintDescription: role ARNs such as arn:aws:iam::123456789012:role/ebb-target
  TrustedRequesters:
    Type: CommaDelimitedList
    Description: The IDs of the accounts that may send an event to delete a stack of any account, separated by commas. Every other account may ask only for its own
      stacks.
    Default: ''
    AllowedPattern: ^$|^[0-9]{12}$
    ConstraintDescription: account IDs of 12 digits
  ExtendedRights:
    Type: String
    Description: Whether Ebb's roles get the permissions that govern an account, such as closing it or deleting its trails, and broad permissions that only rare types
      need. Ordinary stacks need none of them. With false, Ebb refuses to delete the types that docs/reference/supported-types.md lists for this parameter.
    Default: 'false'
    AllowedValues:
    - 'true'
    - 'false'
  ExtraDeletePolicyArn:
    Type: String
    Description: The ARN of a managed policy that gives more permissions to every role that deletes resources, for example for third-party resource types. Leave it
      empty if you need none.
    Default: ''
    AllowedPattern: ^$|^arn:[a-z-]+:iam::[0-9a-z]+:policy/.+$
  PermissionsBoundaryArn:
    Type: String
    Description: The ARN of a managed policy that becomes the permissions boundary of every role in this template. If this is empty, the roles have no boundary.
    Default: ''
    AllowedPattern: ^$|^arn:[a-z-]+:iam::[0-9a-z]+:policy/.+$
  ScheduleExpression:
    Type: String
    Description: When Ebb starts the request in ScheduleInput, for example cron(0 22 ? * MON-FRI *) or rate(1 day). If this is empty, the template creates no schedule.
    Default: ''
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
    AllowedValues:
    - ENABLED
    - DISABLED
  ScheduleStarts:
    Type: String
    Description: Whether the schedule starts a teardown, which deletes one stack, or a sweep, which chooses stacks and deletes them.
    Default: teardown
    AllowedValues:
    - teardown
    - sweep
  ScheduleInput:
    Type: String
    Description: The request that the schedule starts, as JSON. The files events/scheduled.json and events/sweep.json are examples.
    Default: '{}'
    AllowedPattern: ^\s*\{[\s\S]*\}\s*$
    ConstraintDescription: a JSON object
  ScheduleNoticeHours:
    Type: Number
    Description: A scheduled sweep first announces which stacks it will delete, and then waits this many hours. In that time, an operator can keep a stack with ebb
      keep. With 0, the sweep deletes them at once.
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
    Description: The ID of an AWS organization. All its accounts, this one included, may start teardowns by sending an event to Ebb's event bus. If this is empty,
      only the accounts in EventAccounts may.
    Default: ''
    AllowedPattern: ^$|^o-[a-z0-9]{10,32}$
  EventAccounts:
    Type: String
    Description: The IDs of the accounts that may start teardowns by sending an event to Ebb's event bus, separated by commas. To send events from Ebb's own account,
      list it, too.
    Default: ''
    AllowedPattern: ^$|^ *[0-9]{12}( *, *[0-9]{12})* *$
    ConstraintDescription: account IDs of 12 digits, separated by commas
  MaxConcurrency:
    Type: Number
    Description: How many resources of one stack Ebb deletes at the same time. Step Functions deletes at most 40 at once, even if this value is higher.
    Default: 40
    MinValue: 1
    MaxValue: 100
  SweepConcurrency:
    Type: Number
    Description: How many groups of stacks a sweep deletes at the same time, and how many accounts it reads at the same time. A group is a single stack, or stacks
      that depend on each other. Ebb deletes at most 5 stacks of a group at once, so up to 5 x SweepConcurrency teardowns run in parallel (50 by default, 200 at most).
      Each teardown uses up to MaxConcurrency of the account's concurrent Lambda executions.
    Default: 10
    MinValue: 1
    MaxValue: 40
  WorkerReservedConcurrency:
    Type: String
    Description: The reserved concurrency of the Lambda function that deletes resources. Set it so that a sweep cannot use up the concurrency that your other functions
      need. If this is empty, none is reserved.
    Default: ''
    AllowedPattern: ^$|^[1-9][0-9]{0,3}$
    ConstraintDescription: a number, or nothing
  FunctionMemory:
    Type: Number
    Description: The memory in MB of the six Lambda functions that plan, lock and end teardowns, and answer the command and the dashboards. Lower it if your account
      allows less, as a new one may. Below 1024, the largest state that Ebb accepts shrinks in proportion. A higher value does not raise that limit.
    Default: 1024
    MinValue: 512
    MaxValue: 10240
  HistoryDays:
    Type: String
    Description: How many days Ebb stores its reports and run records in the state bucket, and cdkd's deployment events of stacks that are gone. Once a day, after
      a teardown, Ebb deletes the older ones. With 0, it never deletes them.
    Default: '365'
    AllowedPattern: ^0*(0|[3-9][0-9]|[1-9][0-9]{2,3}|[12][0-9]{4}|3[0-5][0-9]{3}|36[0-4][0-9]{2}|36500)$
    ConstraintDescription: a number from 30 to 36500, or 0
  LogRetentionDays:
    Type: Number
    Description: How many days CloudWatch stores the logs of Ebb's functions and state machines.
    Default: 30
    AllowedValues:
    - 1
    - 3
    - 5
    - 7
    - 14
    - 30
    - 60
    - 90
    - 120
    - 150
    - 180
    - 365
    - 400
    - 545
    - 731
    - 1827
    - 3653
  ResultTopicArn:
    Type: String
    Description: 'The ARN of the SNS topic that gets a message when a teardown or a sweep has ended. It must be a standard topic in the region in which Ebb runs:
      a FIFO topic or a topic in another region never gets a message. If this and Mail are empty, Ebb sends only an EventBridge event. A subscription can filter the
      messages by their attributes kind and owner.'
    Default: ''
    AllowedPattern: ^$|^arn:[a-z-]+:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]{1,256}$
    ConstraintDescription: the ARN of a standard SNS topic, not a FIFO topic, such as arn:aws:sns:us-east-1:123456789012:ebb
  SweepMails:
    Type: String
    Description: How many messages a sweep sends to ResultTopicArn. With each, it sends a summary and one message for each of its teardowns. With one, it sends only
      the summary. With Mail, it always sends only the summary. This does not change the EventBridge events.
    Default: each
    AllowedValues:
    - each
    - one
  AlarmTopicArn:
    Type: String
    Description: The ARN of the SNS topic that gets Ebb's CloudWatch alarms. It must be a standard topic in the region in which Ebb runs. If this and Mail are empty,
      the alarms show only in the CloudWatch console. An alarm has no attribute kind or owner, so a subscription that filters by one gets no alarms.
    Default: ''
    AllowedPattern: ^$|^arn:[a-z-]+:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]{1,256}$
    ConstraintDescription: the ARN of a standard SNS topic, not a FIFO topic, such as arn:aws:sns:us-east-1:123456789012:ebb
  ArtifactBucket:
    Type: String
    Description: The S3 bucket that has the code of Ebb's functions and the definitions of its state machines. It must be in this region.
    AllowedPattern: ^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$
  ArtifactPrefix:
    Type: String
    Description: The key prefix of the code in ArtifactBucket, for example ebb/1a2b3c4d/. CloudFormation deploys new code only when this value changes, so it contains
      a hash of the code.
    Default: ''
    AllowedPattern: ^[A-Za-z0-9._/-]*$
  Architecture:
    Type: String
    Description: The processor architecture of Ebb's Lambda functions. ArtifactBucket must have the code for it.
    Default: arm64
    AllowedValues:
    - arm64
    - x86_64
Rules:
  NoticeOfSweeps:
    RuleCondition:
      Fn::Not:
      - Fn::Equals:
        - Ref: ScheduleNoticeHours
        - '0'
    Assertions:
    - Assert:
        Fn::Equals:
        - Ref: ScheduleStarts
        - sweep
      AssertDescription: ScheduleNoticeHours needs ScheduleStarts=sweep, because only a sweep can announce what it will delete
  RoleForPreviews:
    RuleCondition:
      Fn::Not:
      - Fn::Equals:
        - Ref: Repository
        - ''
    Assertions:
    - Assert:
        Fn::Not:
        - Fn::Equals:
          - Ref: Previews
          - ''
      AssertDescription: Repository needs Previews, which names the stacks of its pull requests, such as Previews=Shop-pr-{number}-*
    - Assert:
        Fn::Not:
        - Fn::Or:
          - Fn::Contains:
            - Ref: AllowStacks
            - '*'
          - Fn::Contains:
            - Ref: AllowStacks
            - '**'
          - Fn::Contains:
            - Ref: AllowStacks
            - ?*
          - Fn::Contains:
            - Ref: AllowStacks
            - '*?'
      AssertDescription: Repository is refused while AllowStacks has a pattern of only wildcards, because whoever can push a branch could delete every stack. Name
        the stacks in AllowStacks, or leave it empty
  MailOrOwnTopics:
    RuleCondition:
      Fn::Not:
      - Fn::Equals:
        - Ref: Mail
        - ''
    Assertions:
    - Assert:
        Fn::And:
        - Fn::Equals:
          - Ref: ResultTopicArn
          - ''
        - Fn::Equals:
          - Ref: AlarmTopicArn
          - ''
      AssertDescription: Mail creates Ebb's own topics, so yours would get no more messages. Leave Mail empty and subscribe the address to your topics, or leave ResultTopicArn
        and AlarmTopicArn empty
Conditions:
  HasStateBucket:
    Fn::Not:
    - Fn::Equals:
      - Ref: StateBucket
      - ''
  HasExtraDeletePolicy:
    Fn::Not:
    - Fn::Equals:
      - Ref: ExtraDeletePolicyArn
      - ''
  HasExtendedRights:
    Fn::Equals:
    - Ref: ExtendedRights
    - 'true'
  HasPermissionsBoundary:
    Fn::Not:
    - Fn::Equals:
      - Ref: PermissionsBoundaryArn
      - ''
  HasTargetRoles:
    Fn::Not:
    - Fn::Equals:
      - Fn::Join:
        - ''
        - Ref: AllowedTargetRoles
      - ''
  HasWorkerConcurrency:
    Fn::Not:
    - Fn::Equals:
      - Ref: WorkerReservedConcurrency
      - ''
  HasSchedule:
    Fn::Not:
    - Fn::Equals:
      - Ref: ScheduleExpression
      - ''
  HasScheduleWindow:
    Fn::Not:
    - Fn::Equals:
      - Fn::Sub: ${ScheduleWindowMinutes}
      - '0'
  GivesNotice:
    Fn::Not:
    - Fn::Equals:
      - Fn::Sub: ${ScheduleNoticeHours}
      - '0'
  ScheduleSweeps:
    Fn::Equals:
    - Ref: ScheduleStarts
    - sweep
  HasEventOrganization:
    Fn::Not:
    - Fn::Equals:
      - Ref: EventOrganizationId
      - ''
  HasEventAccounts:
    Fn::Not:
    - Fn::Equals:
      - Ref: EventAccounts
      - ''
  TakesRequestsByEvent:
    Fn::Or:
    - Condition: HasEventOrganization
    - Condition: HasEventAccounts
  HasPreviews:
    Fn::Not:
    - Fn::Equals:
      - Ref: Previews
      - ''
  HasRepository:
    Fn::Not:
    - Fn::Equals:
      - Ref: Repository
      - ''
  HasOtherRepositories:
    Fn::Not:
    - Fn::Equals:
      - Fn::Join:
        - ''
        - Ref: OtherRepositories
      - ''
  HasMail:
    Fn::Not:
    - Fn::Equals:
      - Ref: Mail
      - ''
  HasResultTopic:
    Fn::Or:
    - Condition: HasMail
    - Fn::Not:
      - Fn::Equals:
        - Ref: ResultTopicArn
        - ''
  HasAlarmTopic:
    Fn::Or:
    - Condition: HasMail
    - Fn::Not:
      - Fn::Equals:
        - Ref: AlarmTopicArn
        - ''
  ProtectTagHasValue:
    Fn::Not:
    - Fn::Or:
      - Fn::Equals:
        - Fn::Select:
          - 1
          - Fn::Split:
            - '='
            - Fn::Join:
              - '='
              - Fn::Split:
                - '= '
                - Fn::Join:
                  - '='
                  - Fn::Split:
                    - ' ='
                    - Fn::Join:
                      - ''
                      - - Ref: ProtectTag
                        - ==
        - ''
      - Fn::Equals:
        - Fn::Select:
          - 1
          - Fn::Split:
            - '='
            - Fn::Join:
              - '='
              - Fn::Split:
                - '= '
                - Fn::Join:
                  - '='
                  - Fn::Split:
                    - ' ='
                    - Fn::Join:
                      - ''
                      - - Ref: ProtectTag
                        - ==
        - 'true'
      - Fn::Equals:
        - Fn::Select:
          - 1
          - Fn::Split:
            - '='
            - Fn::Join:
              - '='
              - Fn::Split:
                - '= '
                - Fn::Join:
                  - '='
                  - Fn::Split:
                    - ' ='
                    - Fn::Join:
                      - ''
                      - - Ref: ProtectTag
                        - ==
        - 'True'
      - Fn::Equals:
        - Fn::Select:
          - 1
          - Fn::Split:
            - '='
            - Fn::Join:
              - '='
              - Fn::Split:
                - '= '
                - Fn::Join:
                  - '='
                  - Fn::Split:
                    - ' ='
                    - Fn::Join:
                      - ''
                      - - Ref: ProtectTag
                        - ==
        - 'TRUE'
  HasOtherRepository1:
    Fn::Not:
    - Fn::Equals:
      - Fn::Select:
        - 0
        - Fn::Split:
          - ','
          - Fn::Join:
            - ','
            - Ref: OtherRepositories
      - ''
  HasOtherRepository2:
    Fn::Not:
    - Fn::Equals:
      - Fn::Select:
        - 1
        - Fn::Split:
          - ','
          - Fn::Join:
            - ''
            - - Fn::Join:
                - ','
                - Ref: OtherRepositories
              - ','
      - ''
  HasOtherRepository3:
    Fn::Not:
    - Fn::Equals:
      - Fn::Select:
        - 2
        - Fn::Split:
          - ','
          - Fn::Join:
            - ''
            - - Fn::Join:
                - ','
                - Ref: OtherRepositories
              - ',,'
      - ''
  HasOtherRepository4:
    Fn::Not:
    - Fn::Equals:
      - Fn::Select:
        - 3
        - Fn::Split:
          - ','
          - Fn::Join:
            - ''
            - - Fn::Join:
                - ','
                - Ref: OtherRepositories
              - ',,,'
      - ''
  HasOtherRepository5:
    Fn::Not:
    - Fn::Equals:
      - Fn::Select:
        - 4
        - Fn::Split:
          - ','
          - Fn::Join:
            - ''
            - - Fn::Join:
                - ','
                - Ref: OtherRepositories
              - ',,,,'
      - ''
  HasOtherRepository6:
    Fn::Not:
    - Fn::Equals:
      - Fn::Select:
        - 5
        - Fn::Split:
          - ','
          - Fn::Join:
            - ''
            - - Fn::Join:
                - ','
                - Ref: OtherRepositories
              - ',,,,,'
      - ''
  HasOtherRepository7:
    Fn::Not:
    - Fn::Equals:
      - Fn::Select:
        - 6
        - Fn::Split:
          - ','
          - Fn::Join:
            - ''
            - - Fn::Join:
                - ','
                - Ref: OtherRepositories
              - ',,,,,,'
      - ''
Resources:
  GitHubRole:
    Type: AWS::IAM::Role
    Condition: HasRepository
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-github
      Description: A workflow on GitHub runs ebb previews with this role
      MaxSessionDuration: 21600
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Federated:
              Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:oidc-provider/token.actions.githubusercontent.com
          Action: sts:AssumeRoleWithWebIdentity
          Sid: PullRequests
          Condition:
            StringEquals:
              token.actions.githubusercontent.com:aud: sts.amazonaws.com
            StringLike:
              token.actions.githubusercontent.com:sub:
              - Fn::Sub:
                - repo:${Owner}/${Name}:pull_request
                - Owner:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - /
                      - Fn::Select:
                        - 0
                        - Fn::Split:
                          - ':'
                          - Ref: Repository
                  Name:
                    Fn::Select:
                    - 1
                    - Fn::Split:
                      - /
                      - Fn::Join:
                        - ''
                        - - Fn::Select:
                            - 0
                            - Fn::Split:
                              - ':'
                              - Ref: Repository
                          - /
              - Fn::Sub:
                - repo:${Owner}@*/${Name}@*:pull_request
                - Owner:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - /
                      - Fn::Select:
                        - 0
                        - Fn::Split:
                          - ':'
                          - Ref: Repository
                  Name:
                    Fn::Select:
                    - 1
                    - Fn::Split:
                      - /
                      - Fn::Join:
                        - ''
                        - - Fn::Select:
                            - 0
                            - Fn::Split:
                              - ':'
                              - Ref: Repository
                          - /
              - Fn::If:
                - HasOtherRepository1
                - Fn::Sub:
                  - repo:${Owner}/${Name}:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ','
                                      - Ref: OtherRepositories
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 0
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository1
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ','
                                      - Ref: OtherRepositories
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 0
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository2
                - Fn::Sub:
                  - repo:${Owner}/${Name}:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 1
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ','
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 1
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ','
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository2
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 1
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ','
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 1
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ','
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository3
                - Fn::Sub:
                  - repo:${Owner}/${Name}:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 2
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 2
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,'
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository3
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 2
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 2
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,'
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository4
                - Fn::Sub:
                  - repo:${Owner}/${Name}:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 3
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 3
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,'
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository4
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 3
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 3
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,'
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository5
                - Fn::Sub:
                  - repo:${Owner}/${Name}:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 4
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 4
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,'
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository5
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 4
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 4
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,'
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository6
                - Fn::Sub:
                  - repo:${Owner}/${Name}:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 5
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 5
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,,'
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository6
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 5
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 5
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,,'
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository7
                - Fn::Sub:
                  - repo:${Owner}/${Name}:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 6
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 6
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,,,'
                            - /
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository7
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:pull_request
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 6
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 6
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,,,'
                            - /
                - Ref: AWS::NoValue
            StringNotLike:
              token.actions.githubusercontent.com:sub: repo:*:*:pull_request
        - Effect: Allow
          Principal:
            Federated:
              Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:oidc-provider/token.actions.githubusercontent.com
          Action: sts:AssumeRoleWithWebIdentity
          Sid: Branch
          Condition:
            StringEquals:
              token.actions.githubusercontent.com:aud: sts.amazonaws.com
            StringLike:
              token.actions.githubusercontent.com:sub:
              - Fn::Sub:
                - repo:${Owner}/${Name}:ref:refs/heads/${Branch}
                - Owner:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - /
                      - Fn::Select:
                        - 0
                        - Fn::Split:
                          - ':'
                          - Ref: Repository
                  Name:
                    Fn::Select:
                    - 1
                    - Fn::Split:
                      - /
                      - Fn::Join:
                        - ''
                        - - Fn::Select:
                            - 0
                            - Fn::Split:
                              - ':'
                              - Ref: Repository
                          - /
                  Branch:
                    Fn::Select:
                    - 1
                    - Fn::Split:
                      - ':'
                      - Fn::Join:
                        - ''
                        - - Ref: Repository
                          - :main
              - Fn::Sub:
                - repo:${Owner}@*/${Name}@*:ref:refs/heads/${Branch}
                - Owner:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - /
                      - Fn::Select:
                        - 0
                        - Fn::Split:
                          - ':'
                          - Ref: Repository
                  Name:
                    Fn::Select:
                    - 1
                    - Fn::Split:
                      - /
                      - Fn::Join:
                        - ''
                        - - Fn::Select:
                            - 0
                            - Fn::Split:
                              - ':'
                              - Ref: Repository
                          - /
                  Branch:
                    Fn::Select:
                    - 1
                    - Fn::Split:
                      - ':'
                      - Fn::Join:
                        - ''
                        - - Ref: Repository
                          - :main
              - Fn::If:
                - HasOtherRepository1
                - Fn::Sub:
                  - repo:${Owner}/${Name}:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ','
                                      - Ref: OtherRepositories
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 0
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ','
                                      - Ref: OtherRepositories
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository1
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ','
                                      - Ref: OtherRepositories
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 0
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ','
                                      - Ref: OtherRepositories
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository2
                - Fn::Sub:
                  - repo:${Owner}/${Name}:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 1
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ','
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 1
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ','
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 1
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ','
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository2
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 1
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ','
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 1
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ','
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 1
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ','
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository3
                - Fn::Sub:
                  - repo:${Owner}/${Name}:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 2
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 2
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 2
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,'
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository3
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 2
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 2
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 2
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,'
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository4
                - Fn::Sub:
                  - repo:${Owner}/${Name}:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 3
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 3
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 3
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,'
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository4
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 3
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 3
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 3
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,'
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository5
                - Fn::Sub:
                  - repo:${Owner}/${Name}:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 4
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 4
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 4
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,'
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository5
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 4
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 4
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 4
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,'
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository6
                - Fn::Sub:
                  - repo:${Owner}/${Name}:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 5
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 5
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 5
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,'
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository6
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 5
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 5
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 5
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,'
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository7
                - Fn::Sub:
                  - repo:${Owner}/${Name}:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 6
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 6
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,,,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 6
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,,'
                            - :main
                - Ref: AWS::NoValue
              - Fn::If:
                - HasOtherRepository7
                - Fn::Sub:
                  - repo:${Owner}@*/${Name}@*:ref:refs/heads/${Branch}
                  - Owner:
                      Fn::Select:
                      - 0
                      - Fn::Split:
                        - /
                        - Fn::Select:
                          - 0
                          - Fn::Split:
                            - ':'
                            - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 6
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,,'
                    Name:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - /
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - ':'
                                - Fn::Select:
                                  - 0
                                  - Fn::Split:
                                    - '='
                                    - Fn::Select:
                                      - 6
                                      - Fn::Split:
                                        - ','
                                        - Fn::Join:
                                          - ''
                                          - - Fn::Join:
                                              - ','
                                              - Ref: OtherRepositories
                                            - ',,,,,,'
                            - /
                    Branch:
                      Fn::Select:
                      - 1
                      - Fn::Split:
                        - ':'
                        - Fn::Join:
                          - ''
                          - - Fn::Select:
                              - 0
                              - Fn::Split:
                                - '='
                                - Fn::Select:
                                  - 6
                                  - Fn::Split:
                                    - ','
                                    - Fn::Join:
                                      - ''
                                      - - Fn::Join:
                                          - ','
                                          - Ref: OtherRepositories
                                        - ',,,,,,'
                            - :main
                - Ref: AWS::NoValue
            StringNotLike:
              token.actions.githubusercontent.com:sub: repo:*:*:ref:*
      Policies:
      - PolicyName: previews
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: StartSweeps
            Effect: Allow
            Action: states:StartExecution
            Resource:
              Ref: SweepStateMachine
          - Sid: WatchSweeps
            Effect: Allow
            Action: states:DescribeExecution
            Resource:
              Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*
          - Sid: ReadStacksAndReport
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource:
              Fn::Sub: arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-query
          - Sid: FindCommand
            Effect: Allow
            Action: lambda:GetFunctionConfiguration
            Resource:
              Fn::Sub: arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-query
          - Sid: DownloadCommand
            Effect: Allow
            Action: s3:GetObject
            Resource:
              Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}ebb-linux-x86_64
  ResultTopic:
    Type: AWS::SNS::Topic
    Condition: HasMail
    Properties:
      TopicName:
        Fn::Sub: ${AWS::StackName}-mail-results
  ResultSubscription:
    Type: AWS::SNS::Subscription
    Condition: HasMail
    Properties:
      TopicArn:
        Ref: ResultTopic
      Protocol: email
      Endpoint:
        Ref: Mail
      FilterPolicy:
        kind:
        - attention
        - notice
        - swept
  AlarmTopic:
    Type: AWS::SNS::Topic
    Condition: HasMail
    Properties:
      TopicName:
        Fn::Sub: ${AWS::StackName}-mail-alarms
  AlarmTopicPolicy:
    Type: AWS::SNS::TopicPolicy
    Condition: HasMail
    Properties:
      Topics:
      - Ref: AlarmTopic
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: AcceptAlarms
          Effect: Allow
          Principal:
            Service: cloudwatch.amazonaws.com
          Action: sns:Publish
          Resource:
            Ref: AlarmTopic
          Condition:
            StringEquals:
              aws:SourceAccount:
                Ref: AWS::AccountId
  AlarmSubscription:
    Type: AWS::SNS::Subscription
    Condition: HasMail
    Properties:
      TopicArn:
        Ref: AlarmTopic
      Protocol: email
      Endpoint:
        Ref: Mail
  ScheduleGroup:
    Type: AWS::Scheduler::ScheduleGroup
    Properties:
      Name:
        Ref: AWS::StackName
  ScheduleRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-schedule
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: scheduler.amazonaws.com
          Action: sts:AssumeRole
          Condition:
            StringEquals:
              aws:SourceAccount:
                Ref: AWS::AccountId
              aws:SourceArn:
                Fn::GetAtt:
                - ScheduleGroup
                - Arn
      Policies:
      - PolicyName: schedule
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: StartExecutions
            Effect: Allow
            Action: states:StartExecution
            Resource:
            - Ref: TeardownStateMachine
            - Ref: SweepStateMachine
          - Sid: KeepUndelivered
            Effect: Allow
            Action: sqs:SendMessage
            Resource:
              Fn::GetAtt:
              - UndeliveredQueue
              - Arn
  ConsoleFunction:
    Type: AWS::Lambda::Function
    Properties:
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures:
      - Ref: Architecture
      Timeout: 60
      Environment:
        Variables:
          EBB_APP:
            Ref: AWS::StackName
          EBB_STATE_BUCKET:
            Ref: StateBucket
          EBB_ARTIFACT_BUCKET:
            Ref: ArtifactBucket
          EBB_RESULT_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: ResultTopic
            - Ref: ResultTopicArn
          EBB_ALARM_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: AlarmTopic
            - Ref: AlarmTopicArn
          EBB_PREFIX:
            Ref: Prefix
          EBB_IGNORE_PREFIXES:
            Fn::Join:
            - ','
            - Ref: IgnorePrefixes
          EBB_PAUSED:
            Ref: Paused
          EBB_ALLOW_STACKS:
            Fn::Join:
            - ','
            - Ref: AllowStacks
          EBB_PREVIEWS:
            Fn::If:
            - HasPreviews
            - Ref: Previews
            - Ref: AWS::NoValue
          EBB_OTHER_REPOSITORIES:
            Fn::If:
            - HasOtherRepositories
            - Fn::Join:
              - ','
              - Ref: OtherRepositories
            - Ref: AWS::NoValue
          EBB_DENY_STACKS:
            Fn::Join:
            - ','
            - Ref: DenyStacks
          EBB_ALLOW_DELETE_RETAINED:
            Fn::Join:
            - ','
            - Ref: AllowDeleteRetained
          EBB_DENY_TYPES:
            Fn::Join:
            - ','
            - Ref: DenyTypes
          EBB_DENY_OPTIONS:
            Fn::Join:
            - ','
            - Ref: DenyOptions
          EBB_PROTECT_TAG:
            Ref: ProtectTag
          EBB_ALLOWED_REGIONS:
            Fn::Join:
            - ','
            - Ref: AllowedRegions
          EBB_MAX_RESOURCES:
            Fn::Sub: ${MaxResources}
          EBB_MAX_STACKS:
            Fn::Sub: ${MaxStacks}
          EBB_ACCEPT_SCHEMA_UP_TO:
            Ref: AcceptSchemaUpTo
          EBB_HISTORY_DAYS:
            Ref: HistoryDays
          EBB_ALLOWED_TARGET_ROLES:
            Fn::Join:
            - ','
            - Ref: AllowedTargetRoles
          EBB_TRUSTED_REQUESTERS:
            Fn::Join:
            - ','
            - Ref: TrustedRequesters
          EBB_EXTENDED_RIGHTS:
            Ref: ExtendedRights
          EBB_EXTRA_DELETE_POLICY:
            Fn::If:
            - HasExtraDeletePolicy
            - '1'
            - '0'
          EBB_DELETE_ROLE:
            Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${AWS::StackName}-${AWS::Region}-delete-
          EBB_ENDPOINT:
            Fn::Sub: arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-console
      Code:
        S3Bucket:
          Ref: ArtifactBucket
        S3Key:
          Fn::Sub: ${ArtifactPrefix}console-${Architecture}.zip
      MemorySize:
        Ref: FunctionMemory
      FunctionName:
        Fn::Sub: ${AWS::StackName}-console
      Description: Shows stacks and teardowns in the dashboard for viewers
      Role:
        Fn::GetAtt:
        - ConsoleRole
        - Arn
      LoggingConfig:
        LogFormat: JSON
        LogGroup:
          Ref: ConsoleLogs
  ConsoleLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      RetentionInDays:
        Ref: LogRetentionDays
      LogGroupName:
        Fn::Sub: /aws/lambda/${AWS::StackName}-console
  ConsoleRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: lambda.amazonaws.com
          Action: sts:AssumeRole
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-console
      Policies:
      - PolicyName: console
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: WriteLogs
            Effect: Allow
            Action:
            - logs:CreateLogStream
            - logs:PutLogEvents
            Resource:
              Fn::Sub: arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/aws/lambda/${AWS::StackName}-*
          - Sid: ReadStacks
            Effect: Allow
            Action: s3:GetObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: WriteIndex
            Effect: Allow
            Action: s3:PutObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/index/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: ListStateBucket
            Effect: Allow
            Action:
            - s3:GetBucketLocation
            - s3:GetEncryptionConfiguration
            - s3:GetLifecycleConfiguration
            - s3:ListBucket
            - s3:ListBucketVersions
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: UseBucketKey
            Effect: Allow
            Action:
            - kms:Decrypt
            - kms:GenerateDataKey
            Resource: '*'
            Condition:
              StringLike:
                kms:ViaService: s3.*.amazonaws.com
          - Sid: ReadExecutions
            Effect: Allow
            Action: states:DescribeExecution
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-keeper:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*
          - Sid: ListExecutions
            Effect: Allow
            Action: states:ListExecutions
            Resource:
            - Ref: TeardownStateMachine
            - Ref: SweepStateMachine
          - Sid: ReadSchedules
            Effect: Allow
            Action:
            - scheduler:ListSchedules
            - scheduler:GetSchedule
            Resource: '*'
  OperatorFunction:
    Type: AWS::Lambda::Function
    Properties:
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures:
      - Ref: Architecture
      Timeout: 60
      Environment:
        Variables:
          EBB_APP:
            Ref: AWS::StackName
          EBB_STATE_BUCKET:
            Ref: StateBucket
          EBB_ARTIFACT_BUCKET:
            Ref: ArtifactBucket
          EBB_RESULT_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: ResultTopic
            - Ref: ResultTopicArn
          EBB_ALARM_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: AlarmTopic
            - Ref: AlarmTopicArn
          EBB_PREFIX:
            Ref: Prefix
          EBB_IGNORE_PREFIXES:
            Fn::Join:
            - ','
            - Ref: IgnorePrefixes
          EBB_PAUSED:
            Ref: Paused
          EBB_ALLOW_STACKS:
            Fn::Join:
            - ','
            - Ref: AllowStacks
          EBB_PREVIEWS:
            Fn::If:
            - HasPreviews
            - Ref: Previews
            - Ref: AWS::NoValue
          EBB_OTHER_REPOSITORIES:
            Fn::If:
            - HasOtherRepositories
            - Fn::Join:
              - ','
              - Ref: OtherRepositories
            - Ref: AWS::NoValue
          EBB_DENY_STACKS:
            Fn::Join:
            - ','
            - Ref: DenyStacks
          EBB_ALLOW_DELETE_RETAINED:
            Fn::Join:
            - ','
            - Ref: AllowDeleteRetained
          EBB_DENY_TYPES:
            Fn::Join:
            - ','
            - Ref: DenyTypes
          EBB_DENY_OPTIONS:
            Fn::Join:
            - ','
            - Ref: DenyOptions
          EBB_PROTECT_TAG:
            Ref: ProtectTag
          EBB_ALLOWED_REGIONS:
            Fn::Join:
            - ','
            - Ref: AllowedRegions
          EBB_MAX_RESOURCES:
            Fn::Sub: ${MaxResources}
          EBB_MAX_STACKS:
            Fn::Sub: ${MaxStacks}
          EBB_ACCEPT_SCHEMA_UP_TO:
            Ref: AcceptSchemaUpTo
          EBB_HISTORY_DAYS:
            Ref: HistoryDays
          EBB_ALLOWED_TARGET_ROLES:
            Fn::Join:
            - ','
            - Ref: AllowedTargetRoles
          EBB_TRUSTED_REQUESTERS:
            Fn::Join:
            - ','
            - Ref: TrustedRequesters
          EBB_EXTENDED_RIGHTS:
            Ref: ExtendedRights
          EBB_EXTRA_DELETE_POLICY:
            Fn::If:
            - HasExtraDeletePolicy
            - '1'
            - '0'
          EBB_DELETE_ROLE:
            Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${AWS::StackName}-${AWS::Region}-delete-
          EBB_OPERATES: 'true'
          EBB_ENDPOINT:
            Fn::Sub: arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-operator
      Code:
        S3Bucket:
          Ref: ArtifactBucket
        S3Key:
          Fn::Sub: ${ArtifactPrefix}console-${Architecture}.zip
      MemorySize:
        Ref: FunctionMemory
      FunctionName:
        Fn::Sub: ${AWS::StackName}-operator
      Description: Shows the same in the dashboard for operators, and does what its buttons say
      Role:
        Fn::GetAtt:
        - OperatorRole
        - Arn
      LoggingConfig:
        LogFormat: JSON
        LogGroup:
          Ref: OperatorLogs
  OperatorLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      RetentionInDays:
        Ref: LogRetentionDays
      LogGroupName:
        Fn::Sub: /aws/lambda/${AWS::StackName}-operator
  OperatorRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: lambda.amazonaws.com
          Action: sts:AssumeRole
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-operator
      Policies:
      - PolicyName: operator
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: WriteLogs
            Effect: Allow
            Action:
            - logs:CreateLogStream
            - logs:PutLogEvents
            Resource:
              Fn::Sub: arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/aws/lambda/${AWS::StackName}-*
          - Sid: ReadStacks
            Effect: Allow
            Action: s3:GetObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: WriteIndex
            Effect: Allow
            Action: s3:PutObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/index/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: ListStateBucket
            Effect: Allow
            Action:
            - s3:GetBucketLocation
            - s3:GetEncryptionConfiguration
            - s3:GetLifecycleConfiguration
            - s3:ListBucket
            - s3:ListBucketVersions
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: UseBucketKey
            Effect: Allow
            Action:
            - kms:Decrypt
            - kms:GenerateDataKey
            Resource: '*'
            Condition:
              StringLike:
                kms:ViaService: s3.*.amazonaws.com
          - Sid: ReadExecutions
            Effect: Allow
            Action: states:DescribeExecution
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-keeper:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*
          - Sid: ListExecutions
            Effect: Allow
            Action: states:ListExecutions
            Resource:
            - Ref: TeardownStateMachine
            - Ref: SweepStateMachine
          - Sid: ReadSchedules
            Effect: Allow
            Action:
            - scheduler:ListSchedules
            - scheduler:GetSchedule
            Resource: '*'
          - Sid: KeepAndReleaseStacks
            Effect: Allow
            Action:
            - s3:PutObject
            - s3:DeleteObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/kept/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: DismissLeftovers
            Effect: Allow
            Action:
            - s3:PutObject
            - s3:DeleteObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/leftovers/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: MarkDismissals
            Effect: Allow
            Action: s3:PutObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/retained/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: StartTeardowns
            Effect: Allow
            Action: states:StartExecution
            Resource:
              Ref: TeardownStateMachine
          - Sid: StopExecutions
            Effect: Allow
            Action: states:StopExecution
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*
          - Sid: RemoveLocks
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource:
              Fn::GetAtt:
              - LockKeeperFunction
              - Arn
  QueryFunction:
    Type: AWS::Lambda::Function
    Properties:
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures:
      - Ref: Architecture
      Timeout: 60
      Environment:
        Variables:
          EBB_APP:
            Ref: AWS::StackName
          EBB_STATE_BUCKET:
            Ref: StateBucket
          EBB_ARTIFACT_BUCKET:
            Ref: ArtifactBucket
          EBB_RESULT_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: ResultTopic
            - Ref: ResultTopicArn
          EBB_ALARM_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: AlarmTopic
            - Ref: AlarmTopicArn
          EBB_PREFIX:
            Ref: Prefix
          EBB_IGNORE_PREFIXES:
            Fn::Join:
            - ','
            - Ref: IgnorePrefixes
          EBB_PAUSED:
            Ref: Paused
          EBB_ALLOW_STACKS:
            Fn::Join:
            - ','
            - Ref: AllowStacks
          EBB_PREVIEWS:
            Fn::If:
            - HasPreviews
            - Ref: Previews
            - Ref: AWS::NoValue
          EBB_OTHER_REPOSITORIES:
            Fn::If:
            - HasOtherRepositories
            - Fn::Join:
              - ','
              - Ref: OtherRepositories
            - Ref: AWS::NoValue
          EBB_DENY_STACKS:
            Fn::Join:
            - ','
            - Ref: DenyStacks
          EBB_ALLOW_DELETE_RETAINED:
            Fn::Join:
            - ','
            - Ref: AllowDeleteRetained
          EBB_DENY_TYPES:
            Fn::Join:
            - ','
            - Ref: DenyTypes
          EBB_DENY_OPTIONS:
            Fn::Join:
            - ','
            - Ref: DenyOptions
          EBB_PROTECT_TAG:
            Ref: ProtectTag
          EBB_ALLOWED_REGIONS:
            Fn::Join:
            - ','
            - Ref: AllowedRegions
          EBB_MAX_RESOURCES:
            Fn::Sub: ${MaxResources}
          EBB_MAX_STACKS:
            Fn::Sub: ${MaxStacks}
          EBB_ACCEPT_SCHEMA_UP_TO:
            Ref: AcceptSchemaUpTo
          EBB_HISTORY_DAYS:
            Ref: HistoryDays
          EBB_ALLOWED_TARGET_ROLES:
            Fn::Join:
            - ','
            - Ref: AllowedTargetRoles
          EBB_TRUSTED_REQUESTERS:
            Fn::Join:
            - ','
            - Ref: TrustedRequesters
          EBB_EXTENDED_RIGHTS:
            Ref: ExtendedRights
          EBB_EXTRA_DELETE_POLICY:
            Fn::If:
            - HasExtraDeletePolicy
            - '1'
            - '0'
          EBB_DELETE_ROLE: ''
          EBB_ENDPOINT:
            Fn::Sub: arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-query
          EBB_HAS_RESULT_TOPIC:
            Fn::If:
            - HasResultTopic
            - '1'
            - '0'
          EBB_AT_ONCE:
            Fn::Sub: ${MaxConcurrency},${SweepConcurrency},${WorkerReservedConcurrency}
          EBB_REPOSITORY:
            Fn::If:
            - HasRepository
            - Ref: Repository
            - Ref: AWS::NoValue
      Code:
        S3Bucket:
          Ref: ArtifactBucket
        S3Key:
          Fn::Sub: ${ArtifactPrefix}console-${Architecture}.zip
      MemorySize:
        Ref: FunctionMemory
      FunctionName:
        Fn::Sub: ${AWS::StackName}-query
      Description: Answers the queries of the command ebb, also about other accounts
      Role:
        Fn::GetAtt:
        - LockKeeperRole
        - Arn
      LoggingConfig:
        LogFormat: JSON
        LogGroup:
          Ref: QueryLogs
  QueryLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      RetentionInDays:
        Ref: LogRetentionDays
      LogGroupName:
        Fn::Sub: /aws/lambda/${AWS::StackName}-query
  ViewerDashboard:
    Type: AWS::CloudWatch::Dashboard
    Properties:
      DashboardName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}
      DashboardBody:
        Fn::Sub:
        - '{"widgets": [ {"type": "custom", "x": 0, "y": 0, "width": 16, "height": 20, "properties": {"title": "Stacks", "endpoint": "${Endpoint}", "updateOn": {"refresh":
          true, "resize": false, "timeRange": false}, "params": {"action": "stacks"}}}, {"type": "custom", "x": 16, "y": 0, "width": 8, "height": 10, "properties":
          {"title": "Running", "endpoint": "${Endpoint}", "updateOn": {"refresh": true, "resize": false, "timeRange": false}, "params": {"action": "running"}}}, {"type":
          "custom", "x": 16, "y": 10, "width": 8, "height": 10, "properties": {"title": "Ended", "endpoint": "${Endpoint}", "updateOn": {"refresh": true, "resize":
          false, "timeRange": false}, "params": {"action": "ended"}}}, {"type": "custom", "x": 0, "y": 20, "width": 24, "height": 12, "properties": {"title": "Leftovers",
          "endpoint": "${Endpoint}", "updateOn": {"refresh": true, "resize": false, "timeRange": false}, "params": {"action": "leftovers"}}} ]}'
        - Endpoint:
            Fn::GetAtt:
            - ConsoleFunction
            - Arn
  OperatorDashboard:
    Type: AWS::CloudWatch::Dashboard
    Properties:
      DashboardName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-operate
      DashboardBody:
        Fn::Sub:
        - '{"widgets": [ {"type": "custom", "x": 0, "y": 0, "width": 16, "height": 20, "properties": {"title": "Stacks", "endpoint": "${Endpoint}", "updateOn": {"refresh":
          true, "resize": false, "timeRange": false}, "params": {"action": "stacks"}}}, {"type": "custom", "x": 16, "y": 0, "width": 8, "height": 10, "properties":
          {"title": "Running", "endpoint": "${Endpoint}", "updateOn": {"refresh": true, "resize": false, "timeRange": false}, "params": {"action": "running"}}}, {"type":
          "custom", "x": 16, "y": 10, "width": 8, "height": 10, "properties": {"title": "Ended", "endpoint": "${Endpoint}", "updateOn": {"refresh": true, "resize":
          false, "timeRange": false}, "params": {"action": "ended"}}}, {"type": "custom", "x": 0, "y": 20, "width": 24, "height": 12, "properties": {"title": "Leftovers",
          "endpoint": "${Endpoint}", "updateOn": {"refresh": true, "resize": false, "timeRange": false}, "params": {"action": "leftovers"}}} ]}'
        - Endpoint:
            Fn::GetAtt:
            - OperatorFunction
            - Arn
  ViewerPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-viewer
      Description: Look at stacks and teardowns in the dashboard of Ebb
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: ListDashboards
          Effect: Allow
          Action: cloudwatch:ListDashboards
          Resource: '*'
        - Sid: Look
          Effect: Allow
          Action:
          - cloudwatch:GetDashboard
          - lambda:InvokeFunction
          Resource:
          - Fn::Sub: arn:${AWS::Partition}:cloudwatch::${AWS::AccountId}:dashboard/${ViewerDashboard}
          - Fn::GetAtt:
            - ConsoleFunction
            - Arn
  OperatorPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-operator
      Description: Tear down, stop, keep, release and unlock stacks in the dashboard of Ebb
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: ListDashboards
          Effect: Allow
          Action: cloudwatch:ListDashboards
          Resource: '*'
        - Sid: Operate
          Effect: Allow
          Action:
          - cloudwatch:GetDashboard
          - lambda:InvokeFunction
          Resource:
          - Fn::Sub: arn:${AWS::Partition}:cloudwatch::${AWS::AccountId}:dashboard/${OperatorDashboard}
          - Fn::GetAtt:
            - OperatorFunction
            - Arn
  PlannerFunction:
    Type: AWS::Lambda::Function
    Properties:
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures:
      - Ref: Architecture
      Timeout: 60
      Environment:
        Variables:
          EBB_APP:
            Ref: AWS::StackName
          EBB_STATE_BUCKET:
            Ref: StateBucket
          EBB_ARTIFACT_BUCKET:
            Ref: ArtifactBucket
          EBB_RESULT_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: ResultTopic
            - Ref: ResultTopicArn
          EBB_ALARM_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: AlarmTopic
            - Ref: AlarmTopicArn
          EBB_PREFIX:
            Ref: Prefix
          EBB_IGNORE_PREFIXES:
            Fn::Join:
            - ','
            - Ref: IgnorePrefixes
          EBB_PAUSED:
            Ref: Paused
          EBB_ALLOW_STACKS:
            Fn::Join:
            - ','
            - Ref: AllowStacks
          EBB_PREVIEWS:
            Fn::If:
            - HasPreviews
            - Ref: Previews
            - Ref: AWS::NoValue
          EBB_OTHER_REPOSITORIES:
            Fn::If:
            - HasOtherRepositories
            - Fn::Join:
              - ','
              - Ref: OtherRepositories
            - Ref: AWS::NoValue
          EBB_DENY_STACKS:
            Fn::Join:
            - ','
            - Ref: DenyStacks
          EBB_ALLOW_DELETE_RETAINED:
            Fn::Join:
            - ','
            - Ref: AllowDeleteRetained
          EBB_DENY_TYPES:
            Fn::Join:
            - ','
            - Ref: DenyTypes
          EBB_DENY_OPTIONS:
            Fn::Join:
            - ','
            - Ref: DenyOptions
          EBB_PROTECT_TAG:
            Ref: ProtectTag
          EBB_ALLOWED_REGIONS:
            Fn::Join:
            - ','
            - Ref: AllowedRegions
          EBB_MAX_RESOURCES:
            Fn::Sub: ${MaxResources}
          EBB_MAX_STACKS:
            Fn::Sub: ${MaxStacks}
          EBB_ACCEPT_SCHEMA_UP_TO:
            Ref: AcceptSchemaUpTo
          EBB_HISTORY_DAYS:
            Ref: HistoryDays
          EBB_ALLOWED_TARGET_ROLES:
            Fn::Join:
            - ','
            - Ref: AllowedTargetRoles
          EBB_TRUSTED_REQUESTERS:
            Fn::Join:
            - ','
            - Ref: TrustedRequesters
          EBB_EXTENDED_RIGHTS:
            Ref: ExtendedRights
          EBB_EXTRA_DELETE_POLICY:
            Fn::If:
            - HasExtraDeletePolicy
            - '1'
            - '0'
          EBB_DELETE_ROLE:
            Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${AWS::StackName}-${AWS::Region}-delete-
      FunctionName:
        Fn::Sub: ${AWS::StackName}-planner
      Description: Checks requests, plans the waves of a teardown, chooses the stacks of a sweep
      Code:
        S3Bucket:
          Ref: ArtifactBucket
        S3Key:
          Fn::Sub: ${ArtifactPrefix}planner-${Architecture}.zip
      MemorySize:
        Ref: FunctionMemory
      Role:
        Fn::GetAtt:
        - PlannerRole
        - Arn
      LoggingConfig:
        LogFormat: JSON
        LogGroup:
          Ref: PlannerLogs
  PlannerLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      RetentionInDays:
        Ref: LogRetentionDays
      LogGroupName:
        Fn::Sub: /aws/lambda/${AWS::StackName}-planner
  PlannerRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: lambda.amazonaws.com
          Action: sts:AssumeRole
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-planner
      Policies:
      - PolicyName: manage-runs
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: WriteLogs
            Effect: Allow
            Action:
            - logs:CreateLogStream
            - logs:PutLogEvents
            Resource:
              Fn::Sub: arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/aws/lambda/${AWS::StackName}-*
          - Sid: ReadExecutions
            Effect: Allow
            Action: states:DescribeExecution
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-keeper:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*
          - Sid: ReadAndWriteState
            Effect: Allow
            Action:
            - s3:GetObject
            - s3:PutObject
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: ListStateBucket
            Effect: Allow
            Action:
            - s3:GetBucketLocation
            - s3:GetEncryptionConfiguration
            - s3:GetLifecycleConfiguration
            - s3:ListBucket
            - s3:ListBucketVersions
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: UseBucketKey
            Effect: Allow
            Action:
            - kms:Decrypt
            - kms:GenerateDataKey
            Resource: '*'
            Condition:
              StringLike:
                kms:ViaService: s3.*.amazonaws.com
          - Fn::If:
            - HasTargetRoles
            - Sid: WorkInTargetAccounts
              Effect: Allow
              Action:
              - sts:AssumeRole
              - sts:TagSession
              Resource:
                Ref: AllowedTargetRoles
            - Ref: AWS::NoValue
      - PolicyName: read-old-states
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: ReadOldStates
            Effect: Allow
            Action: s3:GetObjectVersion
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/state.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
      - PolicyName: start-keepers
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: StartKeepers
            Effect: Allow
            Action: states:StartExecution
            Resource:
              Ref: KeeperStateMachine
      - PolicyName: list-sweeps
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: ListSweeps
            Effect: Allow
            Action: states:ListExecutions
            Resource:
              Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-sweep
      - PolicyName: check-notices
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: ReadSchedules
            Effect: Allow
            Action:
            - scheduler:ListSchedules
            - scheduler:GetSchedule
            Resource: '*'
          - Fn::If:
            - HasResultTopic
            - Sid: CountSubscriptions
              Effect: Allow
              Action: sns:GetTopicAttributes
              Resource:
                Fn::If:
                - HasMail
                - Ref: ResultTopic
                - Ref: ResultTopicArn
            - Ref: AWS::NoValue
  WorkerFunction:
    Type: AWS::Lambda::Function
    Properties:
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures:
      - Ref: Architecture
      Timeout: 60
      Environment:
        Variables:
          EBB_APP:
            Ref: AWS::StackName
          EBB_STATE_BUCKET:
            Ref: StateBucket
          EBB_ARTIFACT_BUCKET:
            Ref: ArtifactBucket
          EBB_RESULT_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: ResultTopic
            - Ref: ResultTopicArn
          EBB_ALARM_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: AlarmTopic
            - Ref: AlarmTopicArn
          EBB_PREFIX:
            Ref: Prefix
          EBB_IGNORE_PREFIXES:
            Fn::Join:
            - ','
            - Ref: IgnorePrefixes
          EBB_PAUSED:
            Ref: Paused
          EBB_ALLOW_STACKS:
            Fn::Join:
            - ','
            - Ref: AllowStacks
          EBB_PREVIEWS:
            Fn::If:
            - HasPreviews
            - Ref: Previews
            - Ref: AWS::NoValue
          EBB_OTHER_REPOSITORIES:
            Fn::If:
            - HasOtherRepositories
            - Fn::Join:
              - ','
              - Ref: OtherRepositories
            - Ref: AWS::NoValue
          EBB_DENY_STACKS:
            Fn::Join:
            - ','
            - Ref: DenyStacks
          EBB_ALLOW_DELETE_RETAINED:
            Fn::Join:
            - ','
            - Ref: AllowDeleteRetained
          EBB_DENY_TYPES:
            Fn::Join:
            - ','
            - Ref: DenyTypes
          EBB_DENY_OPTIONS:
            Fn::Join:
            - ','
            - Ref: DenyOptions
          EBB_PROTECT_TAG:
            Ref: ProtectTag
          EBB_ALLOWED_REGIONS:
            Fn::Join:
            - ','
            - Ref: AllowedRegions
          EBB_MAX_RESOURCES:
            Fn::Sub: ${MaxResources}
          EBB_MAX_STACKS:
            Fn::Sub: ${MaxStacks}
          EBB_ACCEPT_SCHEMA_UP_TO:
            Ref: AcceptSchemaUpTo
          EBB_HISTORY_DAYS:
            Ref: HistoryDays
          EBB_ALLOWED_TARGET_ROLES:
            Fn::Join:
            - ','
            - Ref: AllowedTargetRoles
          EBB_TRUSTED_REQUESTERS:
            Fn::Join:
            - ','
            - Ref: TrustedRequesters
          EBB_EXTENDED_RIGHTS:
            Ref: ExtendedRights
          EBB_EXTRA_DELETE_POLICY:
            Fn::If:
            - HasExtraDeletePolicy
            - '1'
            - '0'
          EBB_DELETE_ROLE:
            Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${AWS::StackName}-${AWS::Region}-delete-
      FunctionName:
        Fn::Sub: ${AWS::StackName}-worker
      Description: Starts or continues the delete of one resource
      Code:
        S3Bucket:
          Ref: ArtifactBucket
        S3Key:
          Fn::Sub: ${ArtifactPrefix}worker-${Architecture}.zip
      MemorySize: 256
      ReservedConcurrentExecutions:
        Fn::If:
        - HasWorkerConcurrency
        - Ref: WorkerReservedConcurrency
        - Ref: AWS::NoValue
      Role:
        Fn::GetAtt:
        - WorkerRole
        - Arn
      LoggingConfig:
        LogFormat: JSON
        LogGroup:
          Ref: WorkerLogs
  WorkerLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      RetentionInDays:
        Ref: LogRetentionDays
      LogGroupName:
        Fn::Sub: /aws/lambda/${AWS::StackName}-worker
  WorkerRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: lambda.amazonaws.com
          Action: sts:AssumeRole
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-worker
      ManagedPolicyArns:
      - Fn::If:
        - HasExtraDeletePolicy
        - Ref: ExtraDeletePolicyArn
        - Ref: AWS::NoValue
      Policies:
      - PolicyName: worker
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: WriteLogs
            Effect: Allow
            Action:
            - logs:CreateLogStream
            - logs:PutLogEvents
            Resource:
              Fn::Sub: arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/aws/lambda/${AWS::StackName}-*
          - Sid: ReadStateAndLock
            Effect: Allow
            Action: s3:GetObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: WriteResults
            Effect: Allow
            Action: s3:PutObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/results/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: ExchangeResponsesWithHandlers
            Effect: Allow
            Action:
            - s3:PutObject
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/custom-resource-responses/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: ListStateBucket
            Effect: Allow
            Action:
            - s3:GetBucketLocation
            - s3:GetEncryptionConfiguration
            - s3:GetLifecycleConfiguration
            - s3:ListBucket
            - s3:ListBucketVersions
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: UseBucketKey
            Effect: Allow
            Action:
            - kms:Decrypt
            - kms:GenerateDataKey
            Resource: '*'
            Condition:
              StringLike:
                kms:ViaService: s3.*.amazonaws.com
          - Fn::If:
            - HasTargetRoles
            - Sid: WorkInTargetAccounts
              Effect: Allow
              Action:
              - sts:AssumeRole
              - sts:TagSession
              Resource:
                Ref: AllowedTargetRoles
            - Ref: AWS::NoValue
          - Sid: ChangeEdgeFunctions
            Effect: Allow
            Action:
            - lambda:DisableReplication*
            - lambda:EnableReplication*
            - lambda:GetFunction
            Resource:
              Fn::Sub: arn:${AWS::Partition}:lambda:us-east-1:${AWS::AccountId}:function:*
          - Sid: DeleteSignalReceivers
            Effect: Allow
            Action:
            - cloudformation:CancelUpdateStack
            - cloudformation:DeleteStack
            Resource:
              Fn::Sub: arn:${AWS::Partition}:cloudformation:*:${AWS::AccountId}:stack/*
            Condition:
              StringEquals:
                aws:ResourceTag/cdkd:signal-receiver: 'true'
          - Sid: PassDeleteRoles
            Effect: Allow
            Action: iam:PassRole
            Resource:
              Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${AWS::StackName}-${AWS::Region}-delete-*
            Condition:
              StringEqualsIfExists:
                iam:PassedToService: cloudformation.amazonaws.com
          - Sid: PassMessageRoles
            Effect: Allow
            Action: iam:PassRole
            Resource:
              Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:role/*
            Condition:
              StringEquals:
                iam:PassedToService: cognito-idp.amazonaws.com
          - Sid: ReadRulesOfEncryptedBuses
            Effect: Allow
            Action: kms:Decrypt
            Resource: '*'
            Condition:
              StringLike:
                kms:EncryptionContext:aws:events:event-bus:arn:
                  Fn::Sub: arn:${AWS::Partition}:events:*:${AWS::AccountId}:event-bus/*
          - Sid: ReadEncryptedSettings
            Effect: Allow
            Action: kms:Decrypt
            Resource: '*'
            Condition:
              StringLike:
                kms:ViaService:
                - cognito-idp.*.amazonaws.com
                - scheduler.*.amazonaws.com
          - Sid: ReadEncryptedFilters
            Effect: Allow
            Action: kms:Decrypt
            Resource: '*'
            Condition:
              StringLike:
                kms:ViaService: lambda.*.amazonaws.com
                kms:EncryptionContext:aws:lambda:EventSourceArn: arn:*
          - Sid: DescribeKeys
            Effect: Allow
            Action: kms:DescribeKey
            Resource: '*'
          - Sid: EndGrants
            Effect: Allow
            Action:
            - kms:RetireGrant
            - kms:RevokeGrant
            Resource: '*'
            Condition:
              StringLike:
                kms:ViaService:
                - ecr.*.amazonaws.com
                - firehose.*.amazonaws.com
      - PolicyName: keep-app-and-state
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: KeepStateBucket
            Effect: Deny
            Action:
            - s3:DeleteBucket
            - s3:DeleteBucketPolicy
            - s3:PutBucketPolicy
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: KeepState
            Effect: Deny
            Action:
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            Resource:
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/state.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/lock.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: KeepSecretValues
            Effect: Deny
            Action:
            - secretsmanager:BatchGetSecretValue
            - secretsmanager:GetSecretValue
            - secretsmanager:PutSecretValue
            - secretsmanager:UpdateSecret
            Resource: '*'
          - Sid: KeepAppRoles
            Effect: Deny
            Action:
            - iam:DeleteRole
            - iam:DeleteRolePolicy
            - iam:DetachRolePolicy
            - iam:UntagRole
            Resource:
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-planner
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-worker
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-lock-keeper
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-finalizer
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-console
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-operator
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-teardown-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-segment-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-keeper-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-sweep-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-notify-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-trigger
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-schedule
            - Fn::If:
              - HasRepository
              - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-github
              - Ref: AWS::NoValue
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-delete-?
  LockKeeperFunction:
    Type: AWS::Lambda::Function
    Properties:
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures:
      - Ref: Architecture
      Timeout: 60
      Environment:
        Variables:
          EBB_APP:
            Ref: AWS::StackName
          EBB_STATE_BUCKET:
            Ref: StateBucket
          EBB_ARTIFACT_BUCKET:
            Ref: ArtifactBucket
          EBB_RESULT_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: ResultTopic
            - Ref: ResultTopicArn
          EBB_ALARM_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: AlarmTopic
            - Ref: AlarmTopicArn
          EBB_PREFIX:
            Ref: Prefix
          EBB_IGNORE_PREFIXES:
            Fn::Join:
            - ','
            - Ref: IgnorePrefixes
          EBB_PAUSED:
            Ref: Paused
          EBB_ALLOW_STACKS:
            Fn::Join:
            - ','
            - Ref: AllowStacks
          EBB_PREVIEWS:
            Fn::If:
            - HasPreviews
            - Ref: Previews
            - Ref: AWS::NoValue
          EBB_OTHER_REPOSITORIES:
            Fn::If:
            - HasOtherRepositories
            - Fn::Join:
              - ','
              - Ref: OtherRepositories
            - Ref: AWS::NoValue
          EBB_DENY_STACKS:
            Fn::Join:
            - ','
            - Ref: DenyStacks
          EBB_ALLOW_DELETE_RETAINED:
            Fn::Join:
            - ','
            - Ref: AllowDeleteRetained
          EBB_DENY_TYPES:
            Fn::Join:
            - ','
            - Ref: DenyTypes
          EBB_DENY_OPTIONS:
            Fn::Join:
            - ','
            - Ref: DenyOptions
          EBB_PROTECT_TAG:
            Ref: ProtectTag
          EBB_ALLOWED_REGIONS:
            Fn::Join:
            - ','
            - Ref: AllowedRegions
          EBB_MAX_RESOURCES:
            Fn::Sub: ${MaxResources}
          EBB_MAX_STACKS:
            Fn::Sub: ${MaxStacks}
          EBB_ACCEPT_SCHEMA_UP_TO:
            Ref: AcceptSchemaUpTo
          EBB_HISTORY_DAYS:
            Ref: HistoryDays
          EBB_ALLOWED_TARGET_ROLES:
            Fn::Join:
            - ','
            - Ref: AllowedTargetRoles
          EBB_TRUSTED_REQUESTERS:
            Fn::Join:
            - ','
            - Ref: TrustedRequesters
          EBB_EXTENDED_RIGHTS:
            Ref: ExtendedRights
          EBB_EXTRA_DELETE_POLICY:
            Fn::If:
            - HasExtraDeletePolicy
            - '1'
            - '0'
          EBB_DELETE_ROLE:
            Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${AWS::StackName}-${AWS::Region}-delete-
      FunctionName:
        Fn::Sub: ${AWS::StackName}-lock-keeper
      Description: Renews and force-unlocks the lock of a stack
      Code:
        S3Bucket:
          Ref: ArtifactBucket
        S3Key:
          Fn::Sub: ${ArtifactPrefix}lock-keeper-${Architecture}.zip
      MemorySize:
        Ref: FunctionMemory
      Role:
        Fn::GetAtt:
        - LockKeeperRole
        - Arn
      LoggingConfig:
        LogFormat: JSON
        LogGroup:
          Ref: LockKeeperLogs
  LockKeeperLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      RetentionInDays:
        Ref: LogRetentionDays
      LogGroupName:
        Fn::Sub: /aws/lambda/${AWS::StackName}-lock-keeper
  LockKeeperRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: lambda.amazonaws.com
          Action: sts:AssumeRole
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-lock-keeper
      Policies:
      - PolicyName: manage-runs
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: WriteLogs
            Effect: Allow
            Action:
            - logs:CreateLogStream
            - logs:PutLogEvents
            Resource:
              Fn::Sub: arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/aws/lambda/${AWS::StackName}-*
          - Sid: ReadExecutions
            Effect: Allow
            Action: states:DescribeExecution
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-keeper:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*
          - Sid: ReadAndWriteState
            Effect: Allow
            Action:
            - s3:GetObject
            - s3:PutObject
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: ListStateBucket
            Effect: Allow
            Action:
            - s3:GetBucketLocation
            - s3:GetEncryptionConfiguration
            - s3:GetLifecycleConfiguration
            - s3:ListBucket
            - s3:ListBucketVersions
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: UseBucketKey
            Effect: Allow
            Action:
            - kms:Decrypt
            - kms:GenerateDataKey
            Resource: '*'
            Condition:
              StringLike:
                kms:ViaService: s3.*.amazonaws.com
          - Fn::If:
            - HasTargetRoles
            - Sid: WorkInTargetAccounts
              Effect: Allow
              Action:
              - sts:AssumeRole
              - sts:TagSession
              Resource:
                Ref: AllowedTargetRoles
            - Ref: AWS::NoValue
      - PolicyName: read-old-states
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: ReadOldStates
            Effect: Allow
            Action: s3:GetObjectVersion
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/state.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
      - PolicyName: read-schedules
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: ReadSchedules
            Effect: Allow
            Action:
            - scheduler:ListSchedules
            - scheduler:GetSchedule
            Resource: '*'
      - PolicyName: send-mails
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: SendMails
            Effect: Allow
            Action: states:StartExecution
            Resource:
              Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-notify
          - Sid: ReadMails
            Effect: Allow
            Action: states:DescribeExecution
            Resource:
              Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-notify:*
          - Fn::If:
            - HasResultTopic
            - Sid: CountSubscriptions
              Effect: Allow
              Action: sns:GetTopicAttributes
              Resource:
                Fn::If:
                - HasMail
                - Ref: ResultTopic
                - Ref: ResultTopicArn
            - Ref: AWS::NoValue
      - PolicyName: list-executions
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: ListExecutions
            Effect: Allow
            Action: states:ListExecutions
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-teardown
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-sweep
  FinalizerFunction:
    Type: AWS::Lambda::Function
    Properties:
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures:
      - Ref: Architecture
      Timeout: 60
      Environment:
        Variables:
          EBB_APP:
            Ref: AWS::StackName
          EBB_STATE_BUCKET:
            Ref: StateBucket
          EBB_ARTIFACT_BUCKET:
            Ref: ArtifactBucket
          EBB_RESULT_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: ResultTopic
            - Ref: ResultTopicArn
          EBB_ALARM_TOPIC_ARN:
            Fn::If:
            - HasMail
            - Ref: AlarmTopic
            - Ref: AlarmTopicArn
          EBB_PREFIX:
            Ref: Prefix
          EBB_IGNORE_PREFIXES:
            Fn::Join:
            - ','
            - Ref: IgnorePrefixes
          EBB_PAUSED:
            Ref: Paused
          EBB_ALLOW_STACKS:
            Fn::Join:
            - ','
            - Ref: AllowStacks
          EBB_PREVIEWS:
            Fn::If:
            - HasPreviews
            - Ref: Previews
            - Ref: AWS::NoValue
          EBB_OTHER_REPOSITORIES:
            Fn::If:
            - HasOtherRepositories
            - Fn::Join:
              - ','
              - Ref: OtherRepositories
            - Ref: AWS::NoValue
          EBB_DENY_STACKS:
            Fn::Join:
            - ','
            - Ref: DenyStacks
          EBB_ALLOW_DELETE_RETAINED:
            Fn::Join:
            - ','
            - Ref: AllowDeleteRetained
          EBB_DENY_TYPES:
            Fn::Join:
            - ','
            - Ref: DenyTypes
          EBB_DENY_OPTIONS:
            Fn::Join:
            - ','
            - Ref: DenyOptions
          EBB_PROTECT_TAG:
            Ref: ProtectTag
          EBB_ALLOWED_REGIONS:
            Fn::Join:
            - ','
            - Ref: AllowedRegions
          EBB_MAX_RESOURCES:
            Fn::Sub: ${MaxResources}
          EBB_MAX_STACKS:
            Fn::Sub: ${MaxStacks}
          EBB_ACCEPT_SCHEMA_UP_TO:
            Ref: AcceptSchemaUpTo
          EBB_HISTORY_DAYS:
            Ref: HistoryDays
          EBB_ALLOWED_TARGET_ROLES:
            Fn::Join:
            - ','
            - Ref: AllowedTargetRoles
          EBB_TRUSTED_REQUESTERS:
            Fn::Join:
            - ','
            - Ref: TrustedRequesters
          EBB_EXTENDED_RIGHTS:
            Ref: ExtendedRights
          EBB_EXTRA_DELETE_POLICY:
            Fn::If:
            - HasExtraDeletePolicy
            - '1'
            - '0'
          EBB_DELETE_ROLE:
            Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${AWS::StackName}-${AWS::Region}-delete-
      FunctionName:
        Fn::Sub: ${AWS::StackName}-finalizer
      Description: Ends a run - updates the state, writes the report, releases the lock
      Code:
        S3Bucket:
          Ref: ArtifactBucket
        S3Key:
          Fn::Sub: ${ArtifactPrefix}finalizer-${Architecture}.zip
      MemorySize:
        Ref: FunctionMemory
      Role:
        Fn::GetAtt:
        - FinalizerRole
        - Arn
      LoggingConfig:
        LogFormat: JSON
        LogGroup:
          Ref: FinalizerLogs
  FinalizerLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      RetentionInDays:
        Ref: LogRetentionDays
      LogGroupName:
        Fn::Sub: /aws/lambda/${AWS::StackName}-finalizer
  FinalizerRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: lambda.amazonaws.com
          Action: sts:AssumeRole
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-finalizer
      Policies:
      - PolicyName: manage-runs
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: WriteLogs
            Effect: Allow
            Action:
            - logs:CreateLogStream
            - logs:PutLogEvents
            Resource:
              Fn::Sub: arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/aws/lambda/${AWS::StackName}-*
          - Sid: ReadExecutions
            Effect: Allow
            Action: states:DescribeExecution
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-keeper:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*
          - Sid: ReadAndWriteState
            Effect: Allow
            Action:
            - s3:GetObject
            - s3:PutObject
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: ListStateBucket
            Effect: Allow
            Action:
            - s3:GetBucketLocation
            - s3:GetEncryptionConfiguration
            - s3:GetLifecycleConfiguration
            - s3:ListBucket
            - s3:ListBucketVersions
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: UseBucketKey
            Effect: Allow
            Action:
            - kms:Decrypt
            - kms:GenerateDataKey
            Resource: '*'
            Condition:
              StringLike:
                kms:ViaService: s3.*.amazonaws.com
          - Fn::If:
            - HasTargetRoles
            - Sid: WorkInTargetAccounts
              Effect: Allow
              Action:
              - sts:AssumeRole
              - sts:TagSession
              Resource:
                Ref: AllowedTargetRoles
            - Ref: AWS::NoValue
  TeardownStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      StateMachineType: STANDARD
      LoggingConfiguration:
        Level: ERROR
        IncludeExecutionData: false
        Destinations:
        - CloudWatchLogsLogGroup:
            LogGroupArn:
              Fn::GetAtt:
              - MachineLogs
              - Arn
      StateMachineName:
        Fn::Sub: ${AWS::StackName}-teardown
      DefinitionS3Location:
        Bucket:
          Ref: ArtifactBucket
        Key:
          Fn::Sub: ${ArtifactPrefix}teardown.asl.json
      DefinitionSubstitutions:
        Protocol: 2
        Partition:
          Ref: AWS::Partition
        PlannerArn:
          Fn::GetAtt:
          - PlannerFunction
          - Arn
        FinalizerArn:
          Fn::GetAtt:
          - FinalizerFunction
          - Arn
        WorkerArn:
          Fn::GetAtt:
          - WorkerFunction
          - Arn
        SegmentMachineArn:
          Ref: SegmentStateMachine
        MaxConcurrency:
          Ref: MaxConcurrency
      RoleArn:
        Fn::GetAtt:
        - TeardownMachineRole
        - Arn
  TeardownMachineRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: states.amazonaws.com
          Action: sts:AssumeRole
          Condition:
            StringEquals:
              aws:SourceAccount:
                Ref: AWS::AccountId
            ArnLike:
              aws:SourceArn:
                Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-*
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-teardown-machine
      Policies:
      - PolicyName: teardown-machine
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: DeliverLogs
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
            Resource: '*'
          - Sid: NoticeEndOfExecutions
            Effect: Allow
            Action:
            - events:DescribeRule
            - events:PutRule
            - events:PutTargets
            Resource:
              Fn::Sub: arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:rule/StepFunctionsGetEventsForStepFunctionsExecutionRule
          - Sid: CallFunctions
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource:
            - Fn::GetAtt:
              - PlannerFunction
              - Arn
            - Fn::GetAtt:
              - FinalizerFunction
              - Arn
            - Fn::GetAtt:
              - WorkerFunction
              - Arn
          - Sid: StartSegment
            Effect: Allow
            Action: states:StartExecution
            Resource:
              Ref: SegmentStateMachine
          - Sid: FollowSegment
            Effect: Allow
            Action:
            - states:DescribeExecution
            - states:StopExecution
            Resource:
              Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-segment:*
  SegmentStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      StateMachineType: STANDARD
      LoggingConfiguration:
        Level: ERROR
        IncludeExecutionData: false
        Destinations:
        - CloudWatchLogsLogGroup:
            LogGroupArn:
              Fn::GetAtt:
              - MachineLogs
              - Arn
      StateMachineName:
        Fn::Sub: ${AWS::StackName}-segment
      DefinitionS3Location:
        Bucket:
          Ref: ArtifactBucket
        Key:
          Fn::Sub: ${ArtifactPrefix}segment.asl.json
      DefinitionSubstitutions:
        Protocol: 2
        PlannerArn:
          Fn::GetAtt:
          - PlannerFunction
          - Arn
        WorkerArn:
          Fn::GetAtt:
          - WorkerFunction
          - Arn
        MaxConcurrency:
          Ref: MaxConcurrency
      RoleArn:
        Fn::GetAtt:
        - SegmentMachineRole
        - Arn
  SegmentMachineRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: states.amazonaws.com
          Action: sts:AssumeRole
          Condition:
            StringEquals:
              aws:SourceAccount:
                Ref: AWS::AccountId
            ArnLike:
              aws:SourceArn:
                Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-*
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-segment-machine
      Policies:
      - PolicyName: segment-machine
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: DeliverLogs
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
            Resource: '*'
          - Sid: CallFunctions
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource:
            - Fn::GetAtt:
              - PlannerFunction
              - Arn
            - Fn::GetAtt:
              - WorkerFunction
              - Arn
  KeeperStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      StateMachineType: STANDARD
      LoggingConfiguration:
        Level: ERROR
        IncludeExecutionData: false
        Destinations:
        - CloudWatchLogsLogGroup:
            LogGroupArn:
              Fn::GetAtt:
              - MachineLogs
              - Arn
      StateMachineName:
        Fn::Sub: ${AWS::StackName}-keeper
      DefinitionS3Location:
        Bucket:
          Ref: ArtifactBucket
        Key:
          Fn::Sub: ${ArtifactPrefix}keeper.asl.json
      DefinitionSubstitutions:
        Protocol: 2
        LockKeeperArn:
          Fn::GetAtt:
          - LockKeeperFunction
          - Arn
        FinalizerArn:
          Fn::GetAtt:
          - FinalizerFunction
          - Arn
        WorkerArn:
          Fn::GetAtt:
          - WorkerFunction
          - Arn
      RoleArn:
        Fn::GetAtt:
        - KeeperMachineRole
        - Arn
  KeeperMachineRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: states.amazonaws.com
          Action: sts:AssumeRole
          Condition:
            StringEquals:
              aws:SourceAccount:
                Ref: AWS::AccountId
            ArnLike:
              aws:SourceArn:
                Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-*
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-keeper-machine
      Policies:
      - PolicyName: keeper-machine
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: DeliverLogs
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
            Resource: '*'
          - Sid: CallFunctions
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource:
            - Fn::GetAtt:
              - LockKeeperFunction
              - Arn
            - Fn::GetAtt:
              - FinalizerFunction
              - Arn
            - Fn::GetAtt:
              - WorkerFunction
              - Arn
  SweepStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      StateMachineType: STANDARD
      LoggingConfiguration:
        Level: ERROR
        IncludeExecutionData: false
        Destinations:
        - CloudWatchLogsLogGroup:
            LogGroupArn:
              Fn::GetAtt:
              - MachineLogs
              - Arn
      StateMachineName:
        Fn::Sub: ${AWS::StackName}-sweep
      DefinitionS3Location:
        Bucket:
          Ref: ArtifactBucket
        Key:
          Fn::Sub: ${ArtifactPrefix}sweep.asl.json
      DefinitionSubstitutions:
        Protocol: 2
        Partition:
          Ref: AWS::Partition
        PlannerArn:
          Fn::GetAtt:
          - PlannerFunction
          - Arn
        TeardownMachineArn:
          Ref: TeardownStateMachine
        NotifyMachineArn:
          Ref: NotifyStateMachine
        ResultTopicArn:
          Fn::If:
          - HasMail
          - Ref: ResultTopic
          - Ref: ResultTopicArn
        SweepConcurrency:
          Ref: SweepConcurrency
      RoleArn:
        Fn::GetAtt:
        - SweepMachineRole
        - Arn
  SweepMachineRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: states.amazonaws.com
          Action: sts:AssumeRole
          Condition:
            StringEquals:
              aws:SourceAccount:
                Ref: AWS::AccountId
            ArnLike:
              aws:SourceArn:
                Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-*
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-sweep-machine
      Policies:
      - PolicyName: sweep-machine
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: DeliverLogs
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
            Resource: '*'
          - Sid: NoticeEndOfExecutions
            Effect: Allow
            Action:
            - events:DescribeRule
            - events:PutRule
            - events:PutTargets
            Resource:
              Fn::Sub: arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:rule/StepFunctionsGetEventsForStepFunctionsExecutionRule
          - Sid: CallFunction
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource:
              Fn::GetAtt:
              - PlannerFunction
              - Arn
          - Sid: StartTeardownsAndNotifications
            Effect: Allow
            Action: states:StartExecution
            Resource:
            - Ref: TeardownStateMachine
            - Ref: NotifyStateMachine
          - Sid: FollowThem
            Effect: Allow
            Action:
            - states:DescribeExecution
            - states:StopExecution
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*
            - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-notify:*
  NotifyStateMachine:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      StateMachineType: STANDARD
      LoggingConfiguration:
        Level: ERROR
        IncludeExecutionData: false
        Destinations:
        - CloudWatchLogsLogGroup:
            LogGroupArn:
              Fn::GetAtt:
              - MachineLogs
              - Arn
      StateMachineName:
        Fn::Sub: ${AWS::StackName}-notify
      DefinitionS3Location:
        Bucket:
          Ref: ArtifactBucket
        Key:
          Fn::Sub: ${ArtifactPrefix}notify.asl.json
      DefinitionSubstitutions:
        Protocol: 2
        Partition:
          Ref: AWS::Partition
        FinalizerArn:
          Fn::GetAtt:
          - FinalizerFunction
          - Arn
        EventBusName:
          Ref: RequestBus
        SweepMails:
          Fn::If:
          - HasMail
          - one
          - Ref: SweepMails
      RoleArn:
        Fn::GetAtt:
        - NotifyMachineRole
        - Arn
  NotifyMachineRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: states.amazonaws.com
          Action: sts:AssumeRole
          Condition:
            StringEquals:
              aws:SourceAccount:
                Ref: AWS::AccountId
            ArnLike:
              aws:SourceArn:
                Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${AWS::StackName}-*
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-notify-machine
      Policies:
      - PolicyName: notify-machine
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: DeliverLogs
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
            Resource: '*'
          - Sid: CallFunction
            Effect: Allow
            Action: lambda:InvokeFunction
            Resource:
              Fn::GetAtt:
              - FinalizerFunction
              - Arn
          - Sid: SendEvents
            Effect: Allow
            Action: events:PutEvents
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/default
            - Fn::Sub: arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${AWS::StackName}
          - Fn::If:
            - HasResultTopic
            - Sid: PublishResults
              Effect: Allow
              Action: sns:Publish
              Resource:
                Fn::If:
                - HasMail
                - Ref: ResultTopic
                - Ref: ResultTopicArn
            - Ref: AWS::NoValue
          - Fn::If:
            - HasResultTopic
            - Sid: UseTopicKey
              Effect: Allow
              Action:
              - kms:Decrypt
              - kms:GenerateDataKey
              Resource: '*'
              Condition:
                StringLike:
                  kms:ViaService: sns.*.amazonaws.com
            - Ref: AWS::NoValue
  MachineLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      RetentionInDays:
        Ref: LogRetentionDays
      LogGroupName:
        Fn::Sub: /aws/vendedlogs/states/${AWS::StackName}
  EndedBadlyRule:
    Type: AWS::Events::Rule
    Properties:
      Name:
        Fn::Sub: ${AWS::StackName}-ended-badly
      Description: Starts a keeper for a teardown that was stopped, failed or timed out
      EventPattern:
        source:
        - aws.states
        detail-type:
        - Step Functions Execution Status Change
        detail:
          stateMachineArn:
          - Ref: TeardownStateMachine
          status:
          - ABORTED
          - FAILED
          - TIMED_OUT
      Targets:
      - DeadLetterConfig:
          Arn:
            Fn::GetAtt:
            - UndeliveredQueue
            - Arn
        RetryPolicy:
          MaximumEventAgeInSeconds: 3600
          MaximumRetryAttempts: 30
        Id: keeper
        Arn:
          Ref: KeeperStateMachine
        RoleArn:
          Fn::GetAtt:
          - TriggerRole
          - Arn
        InputTransformer:
          InputPathsMap:
            execution: $.detail.executionArn
          InputTemplate: '{"execution": "<execution>", "run": null, "workers": []}'
  EndedRule:
    Type: AWS::Events::Rule
    Properties:
      Name:
        Fn::Sub: ${AWS::StackName}-ended
      Description: Sends the result of each teardown and sweep
      EventPattern:
        source:
        - aws.states
        detail-type:
        - Step Functions Execution Status Change
        detail:
          stateMachineArn:
          - Ref: TeardownStateMachine
          - Ref: SweepStateMachine
          status:
          - SUCCEEDED
          - FAILED
          - TIMED_OUT
          - ABORTED
          name:
          - anything-but:
              prefix: console-plan-
      Targets:
      - DeadLetterConfig:
          Arn:
            Fn::GetAtt:
            - UndeliveredQueue
            - Arn
        RetryPolicy:
          MaximumEventAgeInSeconds: 3600
          MaximumRetryAttempts: 30
        Id: notify
        Arn:
          Ref: NotifyStateMachine
        RoleArn:
          Fn::GetAtt:
          - TriggerRole
          - Arn
        InputTransformer:
          InputPathsMap:
            execution: $.detail.executionArn
          InputTemplate:
            Fn::Sub:
            - '{"execution": "<execution>", "topic": "${Topic}"}'
            - Topic:
                Fn::If:
                - HasMail
                - Ref: ResultTopic
                - Ref: ResultTopicArn
  NightlySchedule:
    Type: AWS::Scheduler::Schedule
    Condition: HasSchedule
    Properties:
      Name:
        Fn::Sub: ${AWS::StackName}-nightly
      Description: Starts a teardown or a sweep with a fixed request
      ScheduleExpression:
        Ref: ScheduleExpression
      ScheduleExpressionTimezone:
        Ref: ScheduleTimezone
      State:
        Ref: ScheduleState
      FlexibleTimeWindow:
        Mode:
          Fn::If:
          - HasScheduleWindow
          - FLEXIBLE
          - 'OFF'
        MaximumWindowInMinutes:
          Fn::If:
          - HasScheduleWindow
          - Ref: ScheduleWindowMinutes
          - Ref: AWS::NoValue
      Target:
        DeadLetterConfig:
          Arn:
            Fn::GetAtt:
            - UndeliveredQueue
            - Arn
        RetryPolicy:
          MaximumEventAgeInSeconds: 3600
          MaximumRetryAttempts: 30
        Arn:
          Fn::If:
          - ScheduleSweeps
          - Ref: SweepStateMachine
          - Ref: TeardownStateMachine
        RoleArn:
          Fn::GetAtt:
          - TriggerRole
          - Arn
        Input:
          Fn::If:
          - GivesNotice
          - Fn::Sub: '{"noticeHours": ${ScheduleNoticeHours}, "request": ${ScheduleInput}}'
          - Ref: ScheduleInput
  RequestBus:
    Type: AWS::Events::EventBus
    Properties:
      Name:
        Ref: AWS::StackName
      Policy:
        Fn::If:
        - TakesRequestsByEvent
        - Version: '2012-10-17'
          Statement:
          - Fn::If:
            - HasEventOrganization
            - Sid: AcceptOrganization
              Effect: Allow
              Principal: '*'
              Action: events:PutEvents
              Resource:
                Fn::Sub: arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${AWS::StackName}
              Condition:
                StringEquals:
                  aws:PrincipalOrgID:
                    Ref: EventOrganizationId
                  events:detail-type: Ebb Teardown Requested
            - Ref: AWS::NoValue
          - Fn::If:
            - HasEventAccounts
            - Sid: AcceptAccounts
              Effect: Allow
              Principal:
                AWS:
                  Fn::Split:
                  - ','
                  - Fn::Join:
                    - ''
                    - Fn::Split:
                      - ' '
                      - Ref: EventAccounts
              Action: events:PutEvents
              Resource:
                Fn::Sub: arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${AWS::StackName}
              Condition:
                StringEquals:
                  events:detail-type: Ebb Teardown Requested
            - Ref: AWS::NoValue
        - Ref: AWS::NoValue
  RequestedRule:
    Type: AWS::Events::Rule
    Condition: TakesRequestsByEvent
    Properties:
      Name:
        Fn::Sub: ${AWS::StackName}-requested
      Description: Starts a teardown for an event that asks for one
      EventBusName:
        Ref: RequestBus
      EventPattern:
        detail-type:
        - Ebb Teardown Requested
        account:
          Fn::If:
          - HasEventOrganization
          - Ref: AWS::NoValue
          - Fn::Split:
            - ','
            - Fn::Join:
              - ''
              - Fn::Split:
                - ' '
                - Ref: EventAccounts
      Targets:
      - DeadLetterConfig:
          Arn:
            Fn::GetAtt:
            - UndeliveredQueue
            - Arn
        RetryPolicy:
          MaximumEventAgeInSeconds: 3600
          MaximumRetryAttempts: 30
        Id: teardown
        Arn:
          Ref: TeardownStateMachine
        RoleArn:
          Fn::GetAtt:
          - TriggerRole
          - Arn
        InputTransformer:
          InputPathsMap:
            account: $.account
            detail: $.detail
          InputTemplate: '{"requestedBy": "<account>", "request": <detail>}'
  TriggerRole:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-trigger
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service:
            - events.amazonaws.com
            - scheduler.amazonaws.com
          Action: sts:AssumeRole
          Condition:
            StringEquals:
              aws:SourceAccount:
                Ref: AWS::AccountId
      Policies:
      - PolicyName: trigger
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: StartExecutions
            Effect: Allow
            Action: states:StartExecution
            Resource:
            - Ref: KeeperStateMachine
            - Ref: TeardownStateMachine
            - Ref: NotifyStateMachine
            - Fn::If:
              - HasSchedule
              - Ref: SweepStateMachine
              - Ref: AWS::NoValue
          - Sid: KeepUndelivered
            Effect: Allow
            Action: sqs:SendMessage
            Resource:
              Fn::GetAtt:
              - UndeliveredQueue
              - Arn
  UndeliveredQueue:
    Type: AWS::SQS::Queue
    Properties:
      QueueName:
        Fn::Sub: ${AWS::StackName}-undelivered
      MessageRetentionPeriod: 1209600
      SqsManagedSseEnabled: true
  UndeliveredQueuePolicy:
    Type: AWS::SQS::QueuePolicy
    Properties:
      Queues:
      - Ref: UndeliveredQueue
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: AcceptFromRules
          Effect: Allow
          Principal:
            Service: events.amazonaws.com
          Action: sqs:SendMessage
          Resource:
            Fn::GetAtt:
            - UndeliveredQueue
            - Arn
          Condition:
            ArnEquals:
              aws:SourceArn:
              - Fn::GetAtt:
                - EndedBadlyRule
                - Arn
              - Fn::GetAtt:
                - EndedRule
                - Arn
              - Fn::If:
                - TakesRequestsByEvent
                - Fn::GetAtt:
                  - RequestedRule
                  - Arn
                - Ref: AWS::NoValue
  PipelinePolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-pipeline
      Description: List, plan, tear down, sweep, schedule, watch and stop with the command ebb
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Start
          Effect: Allow
          Action:
          - states:ListExecutions
          - states:StartExecution
          Resource:
          - Ref: TeardownStateMachine
          - Ref: SweepStateMachine
        - Sid: WatchAndStop
          Effect: Allow
          Action:
          - states:DescribeExecution
          - states:StopExecution
          Resource:
          - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*
          - Fn::Sub: arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*
        - Sid: ReadStacksAndProgress
          Effect: Allow
          Action: lambda:InvokeFunction
          Resource:
            Fn::Sub: arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-query
        - Sid: FindCommand
          Effect: Allow
          Action: lambda:GetFunctionConfiguration
          Resource:
            Fn::Sub: arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-query
        - Sid: DownloadCommand
          Effect: Allow
          Action: s3:GetObject
          Resource:
            Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}ebb-linux-x86_64
        - Sid: ManageSchedules
          Effect: Allow
          Action:
          - scheduler:CreateSchedule
          - scheduler:GetSchedule
          - scheduler:UpdateSchedule
          - scheduler:DeleteSchedule
          Resource:
            Fn::Sub: arn:${AWS::Partition}:scheduler:${AWS::Region}:${AWS::AccountId}:schedule/${ScheduleGroup}/*
        - Sid: PassScheduleRole
          Effect: Allow
          Action: iam:PassRole
          Resource:
            Fn::GetAtt:
            - ScheduleRole
            - Arn
          Condition:
            StringEquals:
              iam:PassedToService: scheduler.amazonaws.com
        - Sid: CheckConcurrency
          Effect: Allow
          Action: lambda:GetAccountSettings
          Resource: '*'
        - Sid: CheckDeliveries
          Effect: Allow
          Action:
          - sqs:GetQueueUrl
          - sqs:GetQueueAttributes
          Resource:
            Fn::Sub: arn:${AWS::Partition}:sqs:${AWS::Region}:${AWS::AccountId}:${AWS::StackName}-undelivered
        - Sid: FindResultTopic
          Effect: Allow
          Action: events:ListTargetsByRule
          Resource:
            Fn::Sub: arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:rule/${AWS::StackName}-ended
        - Fn::If:
          - HasResultTopic
          - Sid: CheckResultTopic
            Effect: Allow
            Action: sns:GetTopicAttributes
            Resource:
              Fn::If:
              - HasMail
              - Ref: ResultTopic
              - Ref: ResultTopicArn
          - Ref: AWS::NoValue
        - Fn::If:
          - HasAlarmTopic
          - Sid: CheckAlarmTopic
            Effect: Allow
            Action: sns:GetTopicAttributes
            Resource:
              Fn::If:
              - HasMail
              - Ref: AlarmTopic
              - Ref: AlarmTopicArn
          - Ref: AWS::NoValue
        - Fn::If:
          - HasRepository
          - Sid: CheckGitHubProvider
            Effect: Allow
            Action: iam:GetOpenIDConnectProvider
            Resource:
              Fn::Sub: arn:${AWS::Partition}:iam::${AWS::AccountId}:oidc-provider/token.actions.githubusercontent.com
          - Ref: AWS::NoValue
  TeardownFailedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Namespace: AWS/States
      MetricName: ExecutionsFailed
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
      AlarmActions:
      - Fn::If:
        - HasAlarmTopic
        - Fn::If:
          - HasMail
          - Ref: AlarmTopic
          - Ref: AlarmTopicArn
        - Ref: AWS::NoValue
      AlarmName:
        Fn::Sub: ${AWS::StackName}-teardown-failed
      AlarmDescription: A teardown failed or was refused. The Cause of the execution says what is left and what to do next
      Dimensions:
      - Name: StateMachineArn
        Value:
          Ref: TeardownStateMachine
  TeardownTimedOutAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Namespace: AWS/States
      MetricName: ExecutionsTimedOut
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
      AlarmActions:
      - Fn::If:
        - HasAlarmTopic
        - Fn::If:
          - HasMail
          - Ref: AlarmTopic
          - Ref: AlarmTopicArn
        - Ref: AWS::NoValue
      AlarmName:
        Fn::Sub: ${AWS::StackName}-teardown-timed-out
      AlarmDescription: A teardown did not end within two days. Its keeper ends it; the report says what is left
      Dimensions:
      - Name: StateMachineArn
        Value:
          Ref: TeardownStateMachine
  SweepFailedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Namespace: AWS/States
      MetricName: ExecutionsFailed
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
      AlarmActions:
      - Fn::If:
        - HasAlarmTopic
        - Fn::If:
          - HasMail
          - Ref: AlarmTopic
          - Ref: AlarmTopicArn
        - Ref: AWS::NoValue
      AlarmName:
        Fn::Sub: ${AWS::StackName}-sweep-failed
      AlarmDescription: A sweep was refused or left stacks behind. The Cause of the execution names them and says why
      Dimensions:
      - Name: StateMachineArn
        Value:
          Ref: SweepStateMachine
  KeeperFailedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Namespace: AWS/States
      MetricName: ExecutionsFailed
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
      AlarmActions:
      - Fn::If:
        - HasAlarmTopic
        - Fn::If:
          - HasMail
          - Ref: AlarmTopic
          - Ref: AlarmTopicArn
        - Ref: AWS::NoValue
      AlarmName:
        Fn::Sub: ${AWS::StackName}-keeper-failed
      AlarmDescription: A keeper failed. The lock of its teardown may still exist, and the state may list deleted resources. Start the teardown again when the lock
        has expired (after 30 minutes at most)
      Dimensions:
      - Name: StateMachineArn
        Value:
          Ref: KeeperStateMachine
  KeeperTimedOutAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Namespace: AWS/States
      MetricName: ExecutionsTimedOut
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
      AlarmActions:
      - Fn::If:
        - HasAlarmTopic
        - Fn::If:
          - HasMail
          - Ref: AlarmTopic
          - Ref: AlarmTopicArn
        - Ref: AWS::NoValue
      AlarmName:
        Fn::Sub: ${AWS::StackName}-keeper-timed-out
      AlarmDescription: A keeper failed. The lock of its teardown may still exist, and the state may list deleted resources. Start the teardown again when the lock
        has expired (after 30 minutes at most)
      Dimensions:
      - Name: StateMachineArn
        Value:
          Ref: KeeperStateMachine
  NotifyFailedAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Namespace: AWS/States
      MetricName: ExecutionsFailed
      Statistic: Sum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
      AlarmActions:
      - Fn::If:
        - HasAlarmTopic
        - Fn::If:
          - HasMail
          - Ref: AlarmTopic
          - Ref: AlarmTopicArn
        - Ref: AWS::NoValue
      AlarmName:
        Fn::Sub: ${AWS::StackName}-notify-failed
      AlarmDescription: The result of a teardown or a sweep could not be sent. The Cause of the execution names the call that failed
      Dimensions:
      - Name: StateMachineArn
        Value:
          Ref: NotifyStateMachine
  UndeliveredAlarm:
    Type: AWS::CloudWatch::Alarm
    Properties:
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
      AlarmActions:
      - Fn::If:
        - HasAlarmTopic
        - Fn::If:
          - HasMail
          - Ref: AlarmTopic
          - Ref: AlarmTopicArn
        - Ref: AWS::NoValue
      AlarmName:
        Fn::Sub: ${AWS::StackName}-undelivered
      AlarmDescription: An event or a schedule could not start its state machine. The message in the queue names it
      Namespace: AWS/SQS
      MetricName: ApproximateNumberOfMessagesVisible
      Dimensions:
      - Name: QueueName
        Value:
          Fn::GetAtt:
          - UndeliveredQueue
          - QueueName
  WorkerRolePolicy1:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: WorkerRole
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - acm:DeleteCertificate
          - acm:DescribeCertificate
          - amplify:GetWebACLForResource
          - amplifygen3:GetWebACLForResource
          - apigateway:DELETE
          - apigateway:GET
          - apigateway:PATCH
          - appconfig:DeleteConfigurationProfile
          - appconfig:DeleteEnvironment
          - appconfig:DeleteHostedConfigurationVersion
          - appconfig:GetAccountSettings
          - appconfig:ListHostedConfigurationVersions
          - apprunner:DescribeWebAclForService
          - appsync:DeleteApiKey
          - appsync:DeleteDataSource
          - appsync:DeleteGraphqlApi
          - appsync:DeleteResolver
          - appsync:GetApi
          - appsync:GetGraphqlApi
          - appsync:GetWebACLForResource
          - athena:DeleteWorkGroup
          - athena:ListNamedQueries
          - athena:ListNotebookMetadata
          - athena:ListPreparedStatements
          - athena:ListQueryExecutions
          - athena:ListTagsForResource
          - autoscaling:DeleteAutoScalingGroup
          - autoscaling:DescribeAutoScalingGroups
          - autoscaling:UpdateAutoScalingGroup
          - backup:DeleteRecoveryPoint
          - backup:DescribeBackupVault
          - backup:ListBackupVaults
          - backup:ListRecoveryPointsByBackupVault
          - backup:ListRecoveryPointsByResource
          - backup:ListTags
          - budgets:ModifyBudget
          - cloudformation:DeleteResource
          - cloudformation:DescribeStackResources
          - cloudformation:DescribeStacks
          - cloudformation:GetResource
          - cloudformation:GetResourceRequestStatus
          - cloudformation:ListResourceRequests
          - cloudformation:ListResources
          - cloudformation:UpdateResource
          - cloudfront:DeleteCloudFrontOriginAccessIdentity
          - cloudfront:DeleteDistribution
          - cloudfront:DeleteOriginAccessControl
          - cloudfront:GetCloudFrontOriginAccessIdentity
          - cloudfront:GetDistribution
          - cloudfront:GetDistributionConfig
          - cloudfront:GetOriginAccessControl
          - cloudfront:ListDistributions
          - cloudfront:UpdateDistribution
          - cloudwatch:DeleteAlarms
          - cloudwatch:DeleteAnomalyDetector
          - cloudwatch:DeleteDashboards
          - codeartifact:ListRepositories
          - codebuild:BatchGetProjects
          - codebuild:BatchGetReportGroups
          - codebuild:DeleteProject
          - codebuild:DeleteReportGroup
          - codebuild:ListReportsForReportGroup
          - cognito-idp:DeleteUserPool
          - cognito-idp:DeleteUserPoolDomain
          - cognito-idp:DescribeUserPool
          - cognito-idp:DescribeUserPoolDomain
          - cognito-idp:UpdateUserPool
          - docdb-elastic:GetCluster
          - docdb-elastic:GetClusterSnapshot
          - docdb-elastic:ListClusters
          - docdb-elastic:ListClusterSnapshots
          - dynamodb:DeleteTable
          - dynamodb:DeleteTableReplica
          - dynamodb:DescribeBackup
          - dynamodb:DescribeTable
          - dynamodb:GetResourcePolicy
          - dynamodb:ListBackups
          - dynamodb:ListTables
          - dynamodb:UpdateTable
          - ec2:CreateSnapshot
          - ec2:CreateTags
          - ec2:DeleteFlowLogs
          - ec2:DeleteInternetGateway
          - ec2:DeleteNatGateway
          - ec2:DeleteNetworkAcl
          - ec2:DeleteNetworkAclEntry
          - ec2:DeleteNetworkInterface
          - ec2:DeleteRoute
          - ec2:DeleteRouteTable
          - ec2:DeleteSecurityGroup
          - ec2:DeleteSnapshot
          - ec2:DeleteSubnet
          - ec2:DeleteVolume
          - ec2:DeleteVpc
          - ec2:DeleteVpcEndpoints
          - ec2:DescribeAddresses
          - ec2:DescribeImages
          - ec2:DescribeInstanceAttribute
          - ec2:DescribeInstances
          - ec2:DescribeInternetGateways
          - ec2:DescribeNatGateways
          - ec2:DescribeNetworkAcls
          - ec2:DescribeNetworkInterfaces
          - ec2:DescribeRouteTables
          - ec2:DescribeSecurityGroupRules
          - ec2:DescribeSecurityGroups
          - ec2:DescribeSnapshotAttribute
          - ec2:DescribeSnapshots
          - ec2:DescribeSubnets
          - ec2:DescribeVolumes
          - ec2:DescribeVpcEndpointConnections
          - ec2:DescribeVpcEndpoints
          - ec2:DescribeVpcs
          - ec2:DescribeVpnGateways
          - ec2:DetachInternetGateway
          - ec2:DetachVpnGateway
          - ec2:DisassociateAddress
          - ec2:DisassociateRouteTable
          - ec2:ModifyInstanceAttribute
          - ec2:RejectVpcEndpointConnections
          - ec2:ReleaseAddress
          - ec2:ReplaceNetworkAclAssociation
          - ec2:RevokeSecurityGroupEgress
          - ec2:RevokeSecurityGroupIngress
          - ec2:TerminateInstances
          - ecr-public:DescribeImages
          - ecr:DeleteRepository
          - ecr:DescribeRepositories
          - ecr:ListImages
          - ecr:ListTagsForResource
          - ecs:DeleteCluster
          - ecs:DeleteService
          - ecs:DeregisterTaskDefinition
          - ecs:DescribeClusters
          - ecs:DescribeContainerInstances
          - ecs:DescribeServices
          - ecs:DescribeTasks
          - ecs:ListContainerInstances
          - ecs:ListServices
          - ecs:ListTasks
          - ecs:StopTask
          - ecs:UpdateService
          - elasticache:CreateServerlessCacheSnapshot
          - elasticache:CreateSnapshot
          - elasticache:DeleteCacheCluster
          - elasticache:DeleteCacheSubnetGroup
          - elasticache:DeleteServerlessCache
          - elasticache:DeleteServerlessCacheSnapshot
          - elasticache:DeleteSnapshot
          - elasticache:DescribeCacheClusters
          - elasticache:DescribeReplicationGroups
          - elasticache:DescribeServerlessCaches
          - elasticache:DescribeServerlessCacheSnapshots
          - elasticache:DescribeSnapshots
          - elasticloadbalancing:DeleteListener
          - elasticloadbalancing:DeleteLoadBalancer
          - elasticloadbalancing:DeleteTargetGroup
          - elasticloadbalancing:DescribeListenerCertificates
          - elasticloadbalancing:DescribeListeners
          - elasticloadbalancing:DescribeLoadBalancerAttributes
          - elasticloadbalancing:DescribeLoadBalancers
          - elasticloadbalancing:DescribeTags
          - elasticloadbalancing:DescribeTargetGroups
          - elasticloadbalancing:ModifyLoadBalancerAttributes
          - elasticmapreduce:DescribeCluster
          - elasticmapreduce:ModifyInstanceFleet
          - elasticmapreduce:ModifyInstanceGroups
          - elasticmapreduce:SetTerminationProtection
          - elasticmapreduce:TerminateJobFlows
          - events:DeleteEventBus
          - events:DeleteRule
          - events:DescribeEventBus
          - events:ListRules
          - events:ListTagsForResource
          - events:ListTargetsByRule
          - events:RemoveTargets
          - firehose:DeleteDeliveryStream
          - firehose:DescribeDeliveryStream
          - fsx:CreateBackup
          - fsx:DeleteFileSystem
          - fsx:DescribeBackups
          - fsx:DescribeFileSystems
          - fsx:TagResource
          - glue:DeleteConnection
          - glue:DeleteCrawler
          - glue:DeleteDatabase
          - glue:DeleteJob
          - glue:DeleteSecurityConfiguration
          - glue:DeleteTable
          - glue:DeleteTrigger
          - glue:DeleteWorkflow
          - glue:GetCrawler
          - glue:GetDatabase
          - glue:GetJob
          - glue:GetTable
          - glue:GetTables
          - glue:GetTags
          - glue:GetTrigger
          - glue:ListSchemas
          - glue:StopCrawler
          - glue:StopTrigger
          - memorydb:DescribeClusters
          - memorydb:DescribeSnapshots
          - neptune-graph:ListGraphs
          - neptune-graph:ListGraphSnapshots
          - redshift-serverless:ListNamespaces
          - redshift-serverless:ListSnapshots
          Resource: '*'
  WorkerRolePolicy2:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: WorkerRole
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - bedrock-agentcore:GatewayGetWebACLForResource
          - cognito-idp:GetWebACLForResource
          - dynamodb:DeleteGlobalTableWitness
          - ec2:DisableVgwRoutePropagation
          - ec2:GetVerifiedAccessInstanceWebAcl
          - ecr:GetRepositoryPolicy
          - elasticloadbalancing:GetLoadBalancerWebACL
          - elasticloadbalancing:RemoveListenerCertificates
          - iam:DeactivateMFADevice
          - iam:DeleteAccessKey
          - iam:DeleteGroup
          - iam:DeleteGroupPolicy
          - iam:DeleteInstanceProfile
          - iam:DeleteLoginProfile
          - iam:DeletePolicy
          - iam:DeletePolicyVersion
          - iam:DeleteRole
          - iam:DeleteRolePolicy
          - iam:DeleteServiceSpecificCredential
          - iam:DeleteSigningCertificate
          - iam:DeleteSSHPublicKey
          - iam:DeleteUser
          - iam:DeleteUserPermissionsBoundary
          - iam:DeleteUserPolicy
          - iam:DeleteVirtualMFADevice
          - iam:DetachGroupPolicy
          - iam:DetachRolePolicy
          - iam:DetachUserPolicy
          - iam:GetAccessKeyLastUsed
          - iam:GetGroup
          - iam:GetGroupPolicy
          - iam:GetInstanceProfile
          - iam:GetPolicy
          - iam:GetRole
          - iam:GetRolePolicy
          - iam:GetUser
          - iam:GetUserPolicy
          - iam:ListAccessKeys
          - iam:ListAttachedGroupPolicies
          - iam:ListAttachedRolePolicies
          - iam:ListAttachedUserPolicies
          - iam:ListEntitiesForPolicy
          - iam:ListGroupPolicies
          - iam:ListGroupsForUser
          - iam:ListInstanceProfilesForRole
          - iam:ListMFADevices
          - iam:ListPolicyVersions
          - iam:ListRolePolicies
          - iam:ListServiceSpecificCredentials
          - iam:ListSigningCertificates
          - iam:ListSSHPublicKeys
          - iam:ListUserPolicies
          - iam:RemoveRoleFromInstanceProfile
          - iam:RemoveUserFromGroup
          - iot:DetachPolicy
          - iot:ListTargetsForPolicy
          - kinesis:DeleteStream
          - kinesis:DeregisterStreamConsumer
          - kinesis:DescribeStreamSummary
          - kms:DeleteAlias
          - kms:GetKeyPolicy
          - kms:ListAliases
          - kms:ListGrants
          - kms:ScheduleKeyDeletion
          - lambda:DeleteAlias
          - lambda:DeleteEventSourceMapping
          - lambda:DeleteFunction
          - lambda:DeleteFunctionEventInvokeConfig
          - lambda:DeleteFunctionUrlConfig
          - lambda:DeleteLayerVersion
          - lambda:GetEventSourceMapping
          - lambda:GetFunction
          - lambda:InvokeFunction
          - lambda:ListEventSourceMappings
          - lambda:ListFunctions
          - lambda:RemovePermission
          - Fn::If:
            - HasExtendedRights
            - lambda:UpdateFunctionConfiguration
            - Ref: AWS::NoValue
          - logs:DeleteLogDelivery
          - logs:DeleteLogGroup
          - logs:DeleteMetricFilter
          - logs:DeleteSubscriptionFilter
          - logs:DescribeLogGroups
          - logs:PutLogGroupDeletionProtection
          - medical-imaging:SearchImageSets
          - omics:ListReadSets
          - omics:ListReferences
          - rds:AddTagsToResource
          - rds:CreateDBClusterSnapshot
          - rds:CreateDBSnapshot
          - rds:DeleteDBCluster
          - rds:DeleteDBClusterAutomatedBackup
          - rds:DeleteDBClusterSnapshot
          - rds:DeleteDBInstance
          - rds:DeleteDBInstanceAutomatedBackup
          - rds:DeleteDBProxy
          - rds:DeleteDBProxyEndpoint
          - rds:DeleteDBSnapshot
          - rds:DeleteDBSubnetGroup
          - rds:DeregisterDBProxyTargets
          - rds:DescribeAccountAttributes
          - rds:DescribeDBClusterAutomatedBackups
          - rds:DescribeDBClusters
          - rds:DescribeDBClusterSnapshotAttributes
          - rds:DescribeDBClusterSnapshots
          - rds:DescribeDBInstanceAutomatedBackups
          - rds:DescribeDBInstances
          - rds:DescribeDBProxies
          - rds:DescribeDBProxyEndpoints
          - rds:DescribeDBSnapshotAttributes
          - rds:DescribeDBSnapshots
          - rds:DescribeGlobalClusters
          - rds:ModifyDBCluster
          - rds:ModifyDBInstance
          - rds:RemoveFromGlobalCluster
          - rds:StartDBCluster
          - rds:StopDBCluster
          - redshift:CreateClusterSnapshot
          - redshift:DeleteClusterSnapshot
          - redshift:DescribeClusters
          - redshift:DescribeClusterSnapshots
          - route53:ChangeResourceRecordSets
          - route53:DeleteHostedZone
          - route53:DeleteQueryLoggingConfig
          - route53:GetDNSSEC
          - route53:GetHostedZone
          - route53:ListHostedZonesByName
          - route53:ListQueryLoggingConfigs
          - route53:ListResourceRecordSets
          - route53:ListTagsForResource
          - route53:UpdateHostedZoneFeatures
          - s3:DeleteBucket
          - s3:DeleteBucketPolicy
          - s3:DeleteObject
          - s3:DeleteObjectVersion
          - s3:GetBucketLocation
          - s3:GetBucketNotification
          - s3:GetBucketPolicy
          - s3:GetBucketTagging
          - s3:GetEncryptionConfiguration
          - s3:GetObjectLegalHold
          - s3:GetObjectRetention
          - s3:ListAllMyBuckets
          - s3:ListBucketVersions
          - s3:PutBucketNotification
          - s3express:CreateSession
          - s3express:DeleteBucket
          - s3tables:DeleteNamespace
          - s3tables:DeleteTable
          - s3tables:DeleteTableBucket
          - s3tables:GetNamespace
          - s3tables:GetTable
          - s3tables:GetTableBucket
          - s3tables:ListNamespaces
          - s3tables:ListTables
          - s3tables:ListTagsForResource
          - s3vectors:DeleteIndex
          - s3vectors:DeleteVectorBucket
          - s3vectors:GetVectorBucket
          - s3vectors:ListIndexes
          - s3vectors:ListTagsForResource
          - scheduler:DeleteSchedule
          - scheduler:GetSchedule
          - scheduler:ListSchedules
          - scheduler:ListTagsForResource
          - secretsmanager:DeleteSecret
          - secretsmanager:DescribeSecret
          - secretsmanager:GetResourcePolicy
          - secretsmanager:ListSecrets
          - secretsmanager:RemoveRegionsFromReplication
          - servicediscovery:DeleteNamespace
          - servicediscovery:DeleteService
          - servicediscovery:DeregisterInstance
          - servicediscovery:GetNamespace
          - servicediscovery:GetOperation
          - servicediscovery:GetService
          - servicediscovery:ListInstances
          - servicediscovery:ListServices
          - servicediscovery:ListTagsForResource
          - sns:DeleteTopic
          - sns:GetTopicAttributes
          - sns:ListSubscriptionsByTopic
          - sns:Publish
          - sns:SetTopicAttributes
          - sns:Unsubscribe
          - sqs:DeleteQueue
          - sqs:GetQueueAttributes
          - sqs:SetQueueAttributes
          - ssm:DeleteParameter
          - ssm:DescribeParameters
          - ssm:ListTagsForResource
          - states:DeleteActivity
          - states:DeleteStateMachine
          - states:DescribeActivity
          - states:DescribeStateMachine
          - states:ListExecutions
          - states:StopExecution
          - tag:GetResources
          - timestream:DescribeEndpoints
          - timestream:ListTables
          - wafv2:GetWebACL
          - wafv2:GetWebACLForResource
          Resource: '*'
  WorkerRolePolicy3:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: WorkerRole
      PolicyDocument:
        Fn::Sub:
        - '{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":["acm-pca:DeleteCertificateAuthority","aoss:DeleteCollection","assurance:DeleteEnvironment","backup:DeleteBackupVault","backup:DeleteRecoveryPoint","cassandra:Drop","codeartifact:DeleteRepository","codecommit:DeleteRepository","cognito-idp:DeleteUserPool","docdb-elastic:DeleteCluster","dsql:DeleteCluster","dynamodb:DeleteTable","dynamodb:DeleteTableReplica","ec2:DeleteSnapshot","ec2:DeleteVolume","ecr-public:DeletePremiumRepository","ecr:DeleteRepository","elasticache:DeleteCacheCluster","elasticache:DeleteReplicationGroup","elasticache:DeleteServerlessCache","elasticfilesystem:DeleteFileSystem","es:DeleteDomain","es:DeleteElasticsearchDomain","fsx:DeleteFileSystem","fsx:DeleteVolume","kafka:DeleteCluster","kinesis:DeleteQueue","kinesis:DeleteStream","kinesisanalytics:DeleteSnapshot","kms:DisableKey","kms:ScheduleKeyDeletion","logs:DeleteLogGroup","memorydb:DeleteCluster","neptune-graph:DeleteGraph","odb:DeleteAutonomousDatabase","odb:DeleteAutonomousDatabaseBackup","osm:DeleteSpace","rds:DeleteDBCluster","rds:DeleteDBClusterSnapshot","rds:DeleteDBInstance","rds:DeleteDBSnapshot","redshift-serverless:DeleteNamespace","redshift:DeleteCluster","s3:DeleteBucket","s3express:CreateSession","s3express:DeleteBucket","s3tables:DeleteTable","s3tables:DeleteTableBucket","s3vectors:DeleteIndex","s3vectors:DeleteVectorBucket","secretsmanager:DeleteSecret","secretsmanager:RemoveRegionsFromReplication","sqs:DeleteQueue","ssm:DeleteParameter","timestream-influxdb:DeleteDbInstance","timestream:DeleteDatabase","timestream:DeleteTable"],"Resource":"*","Condition":{"Null":{"aws:ResourceTag/ebb:protect":"false"},"StringNotEqualsIgnoreCase":{"aws:ResourceTag/ebb:protect":"false"}}},{"Effect":"Deny","Action":["s3:DeleteObject","s3:DeleteObjectVersion"],"NotResource":"arn:${AWS::Partition}:s3:::${Bucket}/*","Condition":{"Null":{"aws:ResourceTag/ebb:protect":"false"},"StringNotEqualsIgnoreCase":{"aws:ResourceTag/ebb:protect":"false"}}},{"Effect":"Deny","Action":["acm-pca:DeleteCertificateAuthority","aoss:DeleteCollection","assurance:DeleteEnvironment","backup:DeleteBackupVault","backup:DeleteRecoveryPoint","cassandra:Drop","codeartifact:DeleteRepository","codecommit:DeleteRepository","cognito-idp:DeleteUserPool","docdb-elastic:DeleteCluster","dsql:DeleteCluster","dynamodb:DeleteTable","dynamodb:DeleteTableReplica","ec2:DeleteSnapshot","ec2:DeleteVolume","ecr-public:DeletePremiumRepository","ecr:DeleteRepository","elasticache:DeleteCacheCluster","elasticache:DeleteReplicationGroup","elasticache:DeleteServerlessCache","elasticfilesystem:DeleteFileSystem","es:DeleteDomain","es:DeleteElasticsearchDomain","fsx:DeleteFileSystem","fsx:DeleteVolume","kafka:DeleteCluster","kinesis:DeleteQueue","kinesis:DeleteStream","kinesisanalytics:DeleteSnapshot","kms:DisableKey","kms:ScheduleKeyDeletion","logs:DeleteLogGroup","memorydb:DeleteCluster","neptune-graph:DeleteGraph","odb:DeleteAutonomousDatabase","odb:DeleteAutonomousDatabaseBackup","osm:DeleteSpace","rds:DeleteDBCluster","rds:DeleteDBClusterSnapshot","rds:DeleteDBInstance","rds:DeleteDBSnapshot","redshift-serverless:DeleteNamespace","redshift:DeleteCluster","s3:DeleteBucket","s3express:CreateSession","s3express:DeleteBucket","s3tables:DeleteTable","s3tables:DeleteTableBucket","s3vectors:DeleteIndex","s3vectors:DeleteVectorBucket","secretsmanager:DeleteSecret","secretsmanager:RemoveRegionsFromReplication","sqs:DeleteQueue","ssm:DeleteParameter","timestream-influxdb:DeleteDbInstance","timestream:DeleteDatabase","timestream:DeleteTable"],"Resource":"*","Condition":${OwnTag}},{"Effect":"Deny","Action":["s3:DeleteObject","s3:DeleteObjectVersion"],"NotResource":"arn:${AWS::Partition}:s3:::${Bucket}/*","Condition":${OwnTag}}]}'
        - Bucket:
            Fn::If:
            - HasStateBucket
            - Ref: StateBucket
            - Fn::Sub: cdkd-state-${AWS::AccountId}*
          OwnTag:
            Fn::If:
            - ProtectTagHasValue
            - Fn::Sub:
              - '{"StringEqualsIgnoreCase":{"aws:ResourceTag/${Key}":["${Value}","${Value}=${Rest}"]}}'
              - Key:
                  Fn::Select:
                  - 0
                  - Fn::Split:
                    - '='
                    - Fn::Join:
                      - '='
                      - Fn::Split:
                        - '= '
                        - Fn::Join:
                          - '='
                          - Fn::Split:
                            - ' ='
                            - Fn::Join:
                              - ''
                              - - Ref: ProtectTag
                                - ==
                Value:
                  Fn::Select:
                  - 1
                  - Fn::Split:
                    - '='
                    - Fn::Join:
                      - '='
                      - Fn::Split:
                        - '= '
                        - Fn::Join:
                          - '='
                          - Fn::Split:
                            - ' ='
                            - Fn::Join:
                              - ''
                              - - Ref: ProtectTag
                                - ==
                Rest:
                  Fn::Select:
                  - 2
                  - Fn::Split:
                    - '='
                    - Fn::Join:
                      - '='
                      - Fn::Split:
                        - '= '
                        - Fn::Join:
                          - '='
                          - Fn::Split:
                            - ' ='
                            - Fn::Join:
                              - ''
                              - - Ref: ProtectTag
                                - ==
            - Fn::Sub:
              - '{"Null":{"aws:ResourceTag/${Key}":"false"},"StringNotEqualsIgnoreCase":{"aws:ResourceTag/${Key}":"false"}}'
              - Key:
                  Fn::Select:
                  - 0
                  - Fn::Split:
                    - '='
                    - Fn::Join:
                      - '='
                      - Fn::Split:
                        - '= '
                        - Fn::Join:
                          - '='
                          - Fn::Split:
                            - ' ='
                            - Fn::Join:
                              - ''
                              - - Ref: ProtectTag
                                - ==
  WorkerRolePolicy4:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: WorkerRole
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: KeepApp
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
          - Fn::Sub: arn:*:cloudformation:${AWS::Region}:*:stack/${AWS::StackName}/*
          - Fn::Sub: arn:*:cloudformation:${AWS::Region}:*:stack/ebb-artifacts/*
          - Fn::Sub: arn:*:events:${AWS::Region}:*:event-bus/${AWS::StackName}
          - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended
          - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended-badly
          - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}/${AWS::StackName}-requested
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner:*
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker:*
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper:*
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer:*
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console:*
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator:*
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query
          - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query:*
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner:*
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker:*
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper:*
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer:*
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console:*
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator:*
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query:*
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}
          - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}:*
          - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule/default/${AWS::StackName}-nightly
          - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule/${AWS::StackName}/*
          - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule-group/${AWS::StackName}
          - Fn::If:
            - HasMail
            - Fn::Sub: arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-results
            - Ref: AWS::NoValue
          - Fn::If:
            - HasMail
            - Fn::Sub: arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-alarms
            - Ref: AWS::NoValue
          - Fn::Sub: arn:*:sqs:${AWS::Region}:*:${AWS::StackName}-undelivered
          - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-teardown
          - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-segment
          - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-keeper
          - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-sweep
          - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-notify
        - Sid: KeepRuns
          Effect: Deny
          Action: states:StopExecution
          Resource:
          - Fn::Sub: arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-teardown:*
          - Fn::Sub: arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-segment:*
          - Fn::Sub: arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-keeper:*
          - Fn::Sub: arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-sweep:*
          - Fn::Sub: arn:*:states:${AWS::Region}:*:execution:${AWS::StackName}-notify:*
        - Sid: KeepCode
          Effect: Deny
          Action:
          - s3:DeleteBucket
          - s3:DeleteBucketPolicy
          - s3:DeleteObject
          - s3:DeleteObjectVersion
          - s3:PutBucketPolicy
          - s3:PutObject
          Resource:
          - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}
          - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.zip
          - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.asl.json
          - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}ebb-linux-x86_64
  DeleteRole1:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      Description: Cloud Control deletes resources for Ebb with this role
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: cloudformation.amazonaws.com
          Action: sts:AssumeRole
      ManagedPolicyArns:
      - Fn::If:
        - HasExtraDeletePolicy
        - Ref: ExtraDeletePolicyArn
        - Ref: AWS::NoValue
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-delete-1
      Policies:
      - PolicyName: keep-app-and-state
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: KeepStateBucket
            Effect: Deny
            Action:
            - s3:DeleteBucket
            - s3:DeleteBucketPolicy
            - s3:PutBucketPolicy
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: KeepState
            Effect: Deny
            Action:
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            Resource:
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/state.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/lock.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: WriteNoState
            Effect: Deny
            Action: s3:PutObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: KeepSecretValues
            Effect: Deny
            Action:
            - secretsmanager:BatchGetSecretValue
            - secretsmanager:GetSecretValue
            - secretsmanager:PutSecretValue
            - secretsmanager:UpdateSecret
            Resource: '*'
          - Sid: KeepAppRoles
            Effect: Deny
            Action:
            - iam:DeleteRole
            - iam:DeleteRolePolicy
            - iam:DetachRolePolicy
            - iam:UntagRole
            Resource:
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-planner
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-worker
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-lock-keeper
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-finalizer
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-console
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-operator
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-teardown-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-segment-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-keeper-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-sweep-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-notify-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-trigger
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-schedule
            - Fn::If:
              - HasRepository
              - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-github
              - Ref: AWS::NoValue
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-delete-?
          - Sid: KeepApp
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
            - Fn::Sub: arn:*:cloudformation:${AWS::Region}:*:stack/${AWS::StackName}/*
            - Fn::Sub: arn:*:cloudformation:${AWS::Region}:*:stack/ebb-artifacts/*
            - Fn::Sub: arn:*:events:${AWS::Region}:*:event-bus/${AWS::StackName}
            - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended
            - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended-badly
            - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}/${AWS::StackName}-requested
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}:*
            - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule/default/${AWS::StackName}-nightly
            - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule/${AWS::StackName}/*
            - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule-group/${AWS::StackName}
            - Fn::If:
              - HasMail
              - Fn::Sub: arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-results
              - Ref: AWS::NoValue
            - Fn::If:
              - HasMail
              - Fn::Sub: arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-alarms
              - Ref: AWS::NoValue
            - Fn::Sub: arn:*:sqs:${AWS::Region}:*:${AWS::StackName}-undelivered
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-teardown
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-segment
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-keeper
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-sweep
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-notify
          - Sid: KeepCode
            Effect: Deny
            Action:
            - s3:DeleteBucket
            - s3:DeleteBucketPolicy
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            - s3:PutBucketPolicy
            - s3:PutObject
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.zip
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.asl.json
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}ebb-linux-x86_64
      - PolicyName: keep-protected
        PolicyDocument:
          Fn::Sub:
          - '{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":["acm-pca:DeleteCertificateAuthority","assurance:DeleteEnvironment","backup:DeleteBackupVault","cassandra:Drop","codeartifact:DeleteRepository","codecommit:DeleteRepository","cognito-idp:DeleteUserPool","docdb-elastic:DeleteCluster","dsql:DeleteCluster","dynamodb:DeleteTable","dynamodb:DeleteTableReplica","ec2:DeleteSnapshot","rds:DeleteDBCluster","rds:DeleteDBClusterSnapshot","rds:DeleteDBInstance","secretsmanager:DeleteSecret","secretsmanager:RemoveRegionsFromReplication","ssm:DeleteParameter"],"Resource":"*","Condition":{"Null":{"aws:ResourceTag/ebb:protect":"false"},"StringNotEqualsIgnoreCase":{"aws:ResourceTag/ebb:protect":"false"}}},{"Effect":"Deny","Action":["acm-pca:DeleteCertificateAuthority","assurance:DeleteEnvironment","backup:DeleteBackupVault","cassandra:Drop","codeartifact:DeleteRepository","codecommit:DeleteRepository","cognito-idp:DeleteUserPool","docdb-elastic:DeleteCluster","dsql:DeleteCluster","dynamodb:DeleteTable","dynamodb:DeleteTableReplica","ec2:DeleteSnapshot","rds:DeleteDBCluster","rds:DeleteDBClusterSnapshot","rds:DeleteDBInstance","secretsmanager:DeleteSecret","secretsmanager:RemoveRegionsFromReplication","ssm:DeleteParameter"],"Resource":"*","Condition":${OwnTag}}]}'
          - OwnTag:
              Fn::If:
              - ProtectTagHasValue
              - Fn::Sub:
                - '{"StringEqualsIgnoreCase":{"aws:ResourceTag/${Key}":["${Value}","${Value}=${Rest}"]}}'
                - Key:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
                  Value:
                    Fn::Select:
                    - 1
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
                  Rest:
                    Fn::Select:
                    - 2
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
              - Fn::Sub:
                - '{"Null":{"aws:ResourceTag/${Key}":"false"},"StringNotEqualsIgnoreCase":{"aws:ResourceTag/${Key}":"false"}}'
                - Key:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
  DeleteRole1Policy1:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole1
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - Fn::If:
            - HasExtendedRights
            - access-analyzer:DeleteAnalyzer
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - access-analyzer:DeleteArchiveRule
            - Ref: AWS::NoValue
          - access-analyzer:GetArchiveRule
          - account-access:DeleteApplication
          - account-access:DeleteEntitlement
          - account-access:GetApplication
          - account-access:GetEntitlement
          - account-access:ListTagsForResource
          - acm-pca:DeleteCertificateAuthority
          - acm-pca:DeletePermission
          - acm-pca:DescribeCertificateAuthority
          - acm-pca:GetCertificate
          - acm-pca:UpdateCertificateAuthority
          - acm:DeleteAcmeDomainValidation
          - acm:DeleteAcmeEndpoint
          - acm:DeleteAcmeExternalAccountBinding
          - acm:DeleteCertificate
          - acm:DescribeAcmeDomainValidation
          - acm:DescribeAcmeEndpoint
          - acm:DescribeAcmeExternalAccountBinding
          - acm:DescribeCertificate
          - acm:GetAccountConfiguration
          - acm:ListTagsForResource
          - acm:PutAccountConfiguration
          - acm:RemoveTagsFromCertificate
          - aco-automation:DeleteAutomationRule
          - aco-automation:GetAutomationRule
          - agent-registry:DeletePublisher
          - agent-registry:DeleteRegistry
          - agent-registry:DeleteRegistryRecord
          - agent-registry:GetPublisher
          - agent-registry:GetRegistry
          - agent-registry:GetRegistryRecord
          - agent-registry:ListTagsForResource
          - aidevops:DeleteAgentSpace
          - aidevops:DeleteAsset
          - aidevops:DeletePrivateConnection
          - aidevops:DeleteTrigger
          - aidevops:DeregisterService
          - aidevops:DescribePrivateConnection
          - aidevops:DisableOperatorApp
          - aidevops:DisassociateService
          - aidevops:GetAgentSpace
          - aidevops:GetAsset
          - aidevops:GetAssociation
          - aidevops:GetService
          - aidevops:GetTrigger
          - aiops:DeleteInvestigationGroup
          - aiops:DeleteInvestigationGroupPolicy
          - aiops:GetInvestigationGroup
          - aiops:GetInvestigationGroupPolicy
          - aiops:UntagResource
          - amplify:DeleteApp
          - amplify:DeleteBranch
          - amplify:DeleteDomainAssociation
          - amplify:DeleteWebhook
          - amplify:GetApp
          - amplify:GetBranch
          - amplify:GetDomainAssociation
          - amplify:GetWebhook
          - amplifygen3:DeleteApp
          - amplifygen3:DeleteDomainAssociation
          - amplifygen3:DeleteEnvironment
          - amplifygen3:DeleteIntegrationConfiguration
          - amplifygen3:DeleteIntegrationConnection
          - amplifygen3:DeleteNetworkConnector
          - amplifygen3:GetApp
          - amplifygen3:GetDomainAssociation
          - amplifygen3:GetEnvironment
          - amplifygen3:GetIntegrationConfiguration
          - amplifyuibuilder:DeleteComponent
          - amplifyuibuilder:DeleteForm
          - amplifyuibuilder:DeleteTheme
          - amplifyuibuilder:GetComponent
          - amplifyuibuilder:UntagResource
          - apigateway:DELETE
          - apigateway:DeletePortalProduct
          - apigateway:DeleteRoutingRule
          - apigateway:GET
          - apigateway:GetPortalProduct
          - apigateway:PATCH
          - apigateway:PUT
          - apigateway:RejectAccessAssociation
          - apigateway:RemoveCertificateFromDomain
          - apigateway:UpdateDomainNamePolicy
          - app-integrations:DeleteApplication
          - app-integrations:DeleteApplicationAssociation
          - app-integrations:DeleteDataIntegration
          - app-integrations:DeleteEventIntegration
          - app-integrations:DeleteEventIntegrationAssociation
          - app-integrations:ListEventIntegrationAssociations
          - app-integrations:UntagResource
          - appconfig:DeleteApplication
          - appconfig:DeleteConfigurationProfile
          - appconfig:DeleteDeploymentStrategy
          - appconfig:DeleteEnvironment
          - appconfig:DeleteExperimentDefinition
          - appconfig:DeleteExtension
          - appconfig:DeleteExtensionAssociation
          - appconfig:DeleteHostedConfigurationVersion
          - appconfig:GetApplication
          - appconfig:GetEnvironment
          - appconfig:GetExperimentDefinition
          - appconfig:GetExperimentRun
          - appconfig:StartDeployment
          - appconfig:StopDeployment
          - appconfig:StopExperimentRun
          - appconfig:UntagResource
          - appfabric:DeleteAppAuthorization
          - appfabric:DeleteIngestionDestination
          - appfabric:GetIngestionDestination
          - appfabric:ListTagsForResource
          - appflow:DeleteConnectorProfile
          - appflow:DeleteFlow
          - appflow:DescribeConnectorEntity
          - appflow:TagResource
          - appflow:UnRegisterConnector
          - appflow:UntagResource
          - appflow:UseConnectorProfile
          - application-autoscaling:DeleteScalingPolicy
          - application-autoscaling:DeleteScheduledAction
          - application-autoscaling:DeregisterScalableTarget
          - application-autoscaling:DescribeScalableTargets
          - application-autoscaling:DescribeScalingPolicies
          - application-autoscaling:DescribeScheduledActions
          - application-autoscaling:PutScalingPolicy
          - application-autoscaling:PutScheduledAction
          - application-autoscaling:RegisterScalableTarget
          - application-signals:DeleteGroupingConfiguration
          - application-signals:DeleteInstrumentationConfiguration
          - application-signals:DeleteServiceLevelObjective
          - application-signals:GetInstrumentationConfiguration
          - application-signals:GetServiceLevelObjective
          - application-signals:ListGroupingAttributeDefinitions
          - application-signals:ListServices
          - application-signals:ListTagsForResource
          - application-signals:UntagResource
          - applicationinsights:DeleteApplication
          - applicationinsights:DescribeApplication
          - apprunner:DeleteAutoScalingConfiguration
          - apprunner:DeleteObservabilityConfiguration
          - apprunner:DeleteService
          - apprunner:DeleteVpcConnector
          - apprunner:DeleteVpcIngressConnection
          - apprunner:DescribeVpcIngressConnection
          - appstream:BatchDisassociateUserStack
          - appstream:DeleteAppBlock
          - appstream:DeleteAppBlockBuilder
          - appstream:DeleteApplication
          - appstream:DeleteDirectoryConfig
          - appstream:DeleteEntitlement
          - appstream:DeleteFleet
          - appstream:DeleteImageBuilder
          - appstream:DeleteStack
          - appstream:DeleteUser
          - appstream:DescribeAppBlockBuilderAppBlockAssociations
          - appstream:DescribeAppBlockBuilders
          - appstream:DescribeAppBlocks
          - appstream:DescribeApplicationFleetAssociations
          - appstream:DescribeApplications
          - appstream:DescribeDirectoryConfigs
          - appstream:DescribeEntitlements
          - appstream:DescribeFleets
          - appstream:DescribeImageBuilders
          - appstream:DescribeStacks
          - appstream:DescribeUserStackAssociations
          - appstream:DisassociateAppBlockBuilderAppBlock
          - appstream:DisassociateApplicationFleet
          - appstream:DisassociateApplicationFromEntitlement
          - appstream:DisassociateFleet
          - appstream:ListAssociatedStacks
          - appstream:ListEntitledApplications
          - appstream:ListTagsForResource
          - appstream:StartImageBuilder
          - appstream:StopFleet
          - appstream:StopImageBuilder
          - dsql:GetStream
          Resource: '*'
  DeleteRole1Policy2:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole1
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - amplifygen3:GetIntegrationConnection
          - amplifygen3:GetNetworkConnector
          - amplifygen3:ListEnvironmentVariables
          - amplifygen3:ListTagsForResource
          - apiportal:DeleteDiscoveryConfiguration
          - apiportal:DeleteManagedApi
          - apiportal:DeleteOrganizationDiscoveryConfiguration
          - apiportal:DeletePortal
          - apiportal:DeleteProduct
          - apiportal:DeleteProductApiPage
          - apiportal:DeleteProductPage
          - apiportal:DeleteProductSharingPolicy
          - apiportal:DisassociateManagedApis
          - apiportal:GetDiscoveryConfiguration
          - apiportal:GetManagedApi
          - apiportal:GetOrganizationDiscoveryConfiguration
          - apiportal:GetPortal
          - apiportal:GetProduct
          - apiportal:GetProductApiPage
          - apiportal:GetProductPage
          - apiportal:GetProductSharingPolicy
          - apiportal:ListDiscoveryStatuses
          - apiportal:ListManagedApis
          - apiportal:StopDiscovery
          - apiportal:UpdatePortalPublishStatus
          - apiportal:UpdateProduct
          - appfabric:DeleteAppBundle
          - appfabric:DeleteIngestion
          - appfabric:GetAppBundle
          - appfabric:GetIngestion
          - appsync:DeleteApi
          - appsync:DeleteApiCache
          - appsync:DeleteApiKey
          - appsync:DeleteChannelNamespace
          - appsync:DeleteDataSource
          - appsync:DeleteDomainName
          - appsync:DeleteFunction
          - appsync:DeleteGraphqlApi
          - appsync:DeleteResolver
          - appsync:DeleteType
          - appsync:DisassociateApi
          - appsync:DisassociateMergedGraphqlApi
          - appsync:DisassociateSourceGraphqlApi
          - appsync:GetApiAssociation
          - appsync:GetDataSource
          - appsync:GetDomainName
          - appsync:GetSourceApiAssociation
          - appsync:GetType
          - appsync:ListSourceApiAssociations
          - appsync:UntagResource
          - apptest:DeleteTestCase
          - apptest:GetTestCase
          - apptest:ListTagsForResource
          - aps:DeleteAlertManagerDefinition
          - aps:DeleteAnomalyDetector
          - aps:DeleteLoggingConfiguration
          - aps:DeleteQueryLoggingConfiguration
          - aps:DeleteResourcePolicy
          - aps:DeleteRuleGroupsNamespace
          - aps:DeleteScraper
          - aps:DeleteScraperLoggingConfiguration
          - aps:DeleteWorkspace
          - aps:DescribeAnomalyDetector
          - aps:DescribeResourcePolicy
          - aps:DescribeRuleGroupsNamespace
          - aps:DescribeScraper
          - aps:DescribeWorkspace
          - arc-region-switch:DeletePlan
          - arc-region-switch:GetPlan
          - arc-zonal-shift:DeletePracticeRunConfiguration
          - arc-zonal-shift:GetAutoshiftObserverNotificationStatus
          - arc-zonal-shift:GetManagedResource
          - arc-zonal-shift:UpdateAutoshiftObserverNotificationStatus
          - arc-zonal-shift:UpdateZonalAutoshiftConfiguration
          - Fn::If:
            - HasExtendedRights
            - assurance:DeleteEnvironment
            - Ref: AWS::NoValue
          - assurance:GetEnvironment
          - assurance:ListTagsForResource
          - athena:CancelCapacityReservation
          - athena:DeleteCapacityReservation
          - athena:DeleteDataCatalog
          - athena:DeleteNamedQuery
          - athena:DeletePreparedStatement
          - athena:DeleteSystemTableConfiguration
          - athena:DeleteWorkGroup
          - athena:GetCapacityReservation
          - athena:GetDataCatalog
          - athena:GetPreparedStatement
          - athena:GetSystemTableConfiguration
          - athena:GetWorkGroup
          - athena:ListTagsForResource
          - athena:UntagResource
          - Fn::If:
            - HasExtendedRights
            - auditmanager:DeleteAssessment
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - auditmanager:DeleteAssessmentFramework
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - auditmanager:DeleteControl
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - auditmanager:UntagResource
            - Ref: AWS::NoValue
          - autoscaling-plans:DeleteScalingPlan
          - autoscaling-plans:DescribeScalingPlans
          - autoscaling:DeleteAutoScalingGroup
          - autoscaling:DeleteLaunchConfiguration
          - autoscaling:DeleteLifecycleHook
          - autoscaling:DeletePolicy
          - autoscaling:DeleteScheduledAction
          - autoscaling:DeleteWarmPool
          - autoscaling:DescribeAutoScalingGroups
          - autoscaling:DescribeLaunchConfigurations
          - autoscaling:DescribeLifecycleHooks
          - autoscaling:DescribePolicies
          - autoscaling:DescribeScalingActivities
          - autoscaling:DescribeScheduledActions
          - autoscaling:DescribeWarmPool
          - autoscaling:UpdateAutoScalingGroup
          - aws-external-anthropic:ArchiveWorkspace
          - aws-external-anthropic:GetWorkspace
          - aws-external-anthropic:ListTagsForResource
          - b2bi:DeleteCapability
          - b2bi:DeletePartnership
          - b2bi:DeleteProfile
          - b2bi:DeleteTransformer
          - backup-external:DeleteAppliance
          - backup-external:DeleteNode
          - backup-external:DeleteResourceProvider
          - backup-external:DeleteResourceTarget
          - backup-external:GetAppliance
          - backup-external:GetNode
          - backup-external:GetResourceProvider
          - backup-external:GetResourceTarget
          - backup-external:ListTags
          - backup-gateway:DeleteHypervisor
          - backup-gateway:GetHypervisor
          - backup-gateway:ListHypervisors
          - backup:CancelLegalHold
          - backup:DeleteBackupAccessPoint
          - backup:DeleteBackupPlan
          - backup:DeleteBackupSelection
          - backup:DeleteBackupVault
          - backup:DeleteFramework
          - backup:DeleteReportPlan
          - backup:DeleteRestoreTestingPlan
          - backup:DeleteRestoreTestingSelection
          - backup:DeleteTieringConfiguration
          - backup:DescribeBackupAccessPoint
          - backup:DescribeFramework
          - backup:DescribeReportPlan
          - backup:GetBackupPlan
          - backup:GetBackupSelection
          - backup:GetLegalHold
          - backup:GetRestoreTestingPlan
          - backup:GetRestoreTestingSelection
          - backup:GetTieringConfiguration
          - backup:ListTags
          - batch:DeleteComputeEnvironment
          - batch:DeleteConsumableResource
          - batch:DeleteJobQueue
          - batch:DeleteQuotaShare
          - batch:DeleteSchedulingPolicy
          - batch:DeleteServiceEnvironment
          - batch:DeregisterJobDefinition
          - batch:DescribeComputeEnvironments
          - batch:DescribeConsumableResource
          - batch:DescribeJobDefinitions
          - batch:DescribeJobQueues
          - batch:DescribeQuotaShare
          - batch:DescribeSchedulingPolicies
          - batch:DescribeServiceEnvironments
          - batch:UpdateComputeEnvironment
          - batch:UpdateJobQueue
          - batch:UpdateQuotaShare
          - batch:UpdateServiceEnvironment
          - bcm-dashboards:DeleteDashboard
          - bcm-dashboards:DeleteScheduledReport
          - bcm-dashboards:GetDashboard
          - bcm-data-exports:DeleteExport
          - bcm-pricing-calculator:DeleteBillEstimate
          - bcm-pricing-calculator:DeleteBillScenario
          - bcm-pricing-calculator:DeleteWorkloadEstimate
          - bcm-pricing-calculator:GetBillEstimate
          - bcm-pricing-calculator:GetBillScenario
          - bcm-pricing-calculator:GetWorkloadEstimate
          - bcm-pricing-calculator:ListTagsForResource
          - cloudextensions:DeleteProfile
          - cloudextensions:DeleteProfileEntry
          - cloudwatch:DeleteAlert
          - cloudwatch:DeleteAnomalyDetector
          - cloudwatch:DeleteDomain
          - cloudwatch:DeleteDomainAccessGrantForOrganization
          - cloudwatch:DeleteDomainForOrganization
          - cloudwatch:GetAlert
          Resource: '*'
  DeleteRole1Policy3:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole1
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - bedrock-agentcore:DeleteAgentRuntime
          - bedrock-agentcore:DeleteAgentRuntimeEndpoint
          - bedrock-agentcore:DeleteApiKeyCredentialProvider
          - bedrock-agentcore:DeleteBrowser
          - bedrock-agentcore:DeleteBrowserProfile
          - bedrock-agentcore:DeleteCapacityProvider
          - bedrock-agentcore:DeleteCodeInterpreter
          - bedrock-agentcore:DeleteConfigurationBundle
          - bedrock-agentcore:DeleteConsentPortal
          - bedrock-agentcore:DeleteDataset
          - bedrock-agentcore:DeleteEvaluator
          - bedrock-agentcore:DeleteGateway
          - bedrock-agentcore:DeleteGatewayRateLimit
          - bedrock-agentcore:DeleteGatewayRule
          - bedrock-agentcore:DeleteGatewayTarget
          - bedrock-agentcore:DeleteHarness
          - bedrock-agentcore:DeleteHarnessEndpoint
          - bedrock-agentcore:DeleteMemory
          - bedrock-agentcore:DeleteOauth2CredentialProvider
          - bedrock-agentcore:DeleteOnlineEvaluationConfig
          - bedrock-agentcore:DeletePaymentConnector
          - bedrock-agentcore:DeletePaymentCredentialProvider
          - bedrock-agentcore:DeletePaymentManager
          - bedrock-agentcore:DeletePolicy
          - bedrock-agentcore:DeletePolicyEngine
          - bedrock-agentcore:DeleteResourcePolicy
          - bedrock-agentcore:DeleteWorkloadIdentity
          - bedrock-agentcore:GetAgentRuntime
          - bedrock-agentcore:GetAgentRuntimeEndpoint
          - bedrock-agentcore:GetApiKeyCredentialProvider
          - bedrock-agentcore:GetBrowser
          - bedrock-agentcore:GetBrowserProfile
          - bedrock-agentcore:GetCapacityProvider
          - bedrock-agentcore:GetCodeInterpreter
          - bedrock-agentcore:GetConfigurationBundle
          - bedrock-agentcore:GetConsentPortal
          - bedrock-agentcore:GetDataset
          - bedrock-agentcore:GetEvaluator
          - bedrock-agentcore:GetGateway
          - bedrock-agentcore:GetGatewayRateLimit
          - bedrock-agentcore:GetGatewayRule
          - bedrock-agentcore:GetGatewayTarget
          - bedrock-agentcore:GetHarness
          - bedrock-agentcore:GetHarnessEndpoint
          - bedrock-agentcore:GetMemory
          - bedrock-agentcore:GetOauth2CredentialProvider
          - bedrock-agentcore:GetOnlineEvaluationConfig
          - bedrock-agentcore:GetPaymentConnector
          - bedrock-agentcore:GetPaymentCredentialProvider
          - bedrock-agentcore:GetPaymentManager
          - bedrock-agentcore:GetPolicy
          - bedrock-agentcore:GetPolicyEngine
          - bedrock-agentcore:GetResourcePolicy
          - bedrock-agentcore:GetWorkloadIdentity
          - bedrock-agentcore:ListTagsForResource
          - bedrock-agentcore:ManageAdminPolicy
          - bedrock-agentcore:ManageResourceScopedPolicy
          - bedrock-agentcore:UpdateAgentRuntime
          - bedrock-agentcore:UpdateAgentRuntimeEndpoint
          - bedrock-mantle:ArchiveProject
          - bedrock-mantle:GetProject
          - bedrock-mantle:ListTagsForResource
          - bedrock:DeleteAgent
          - bedrock:DeleteAgentAlias
          - bedrock:DeleteAutomatedReasoningPolicy
          - bedrock:DeleteBlueprint
          - bedrock:DeleteDataAutomationLibrary
          - bedrock:DeleteDataAutomationProject
          - bedrock:DeleteDataSource
          - bedrock:DeleteEnforcedGuardrailConfiguration
          - bedrock:DeleteFlow
          - bedrock:DeleteFlowAlias
          - bedrock:DeleteFlowVersion
          - bedrock:DeleteGuardrail
          - bedrock:DeleteInferenceProfile
          - bedrock:DeleteKnowledgeBase
          - bedrock:DeletePrompt
          - bedrock:DeletePromptRouter
          - bedrock:DeleteResourcePolicy
          - bedrock:DeleteRetrievalInstruction
          - bedrock:DeleteSession
          - bedrock:EndSession
          - bedrock:GetAgent
          - bedrock:GetAutomatedReasoningPolicy
          - bedrock:GetBlueprint
          - bedrock:GetDataAutomationLibrary
          - bedrock:GetDataAutomationProject
          - bedrock:GetDataSource
          - bedrock:GetFlow
          - bedrock:GetFlowVersion
          - bedrock:GetGuardrail
          - bedrock:GetInferenceProfile
          - bedrock:GetKnowledgeBase
          - bedrock:GetPrompt
          - bedrock:GetPromptRouter
          - bedrock:GetResourcePolicy
          - bedrock:GetSession
          - bedrock:ListDataSources
          - bedrock:UpdateDataSource
          - billing:DeleteBillingView
          - billing:GetBillingView
          - billingconductor:BatchDisassociateResourcesFromCustomLineItem
          - billingconductor:DeleteBillingGroup
          - billingconductor:DeleteCustomLineItem
          - billingconductor:DeletePricingPlan
          - billingconductor:DeletePricingRule
          - billingconductor:ListBillingGroups
          - billingconductor:ListCustomLineItems
          - billingconductor:ListPricingPlans
          - billingconductor:ListPricingRules
          - billingconductor:ListResourcesAssociatedToCustomLineItem
          - billingconductor:UntagResource
          - billingconductor:UpdateBillingGroup
          - braket:DeleteSpendingLimit
          - braket:ListTagsForResource
          - braket:SearchSpendingLimits
          - budgets:DeleteBudgetAction
          - budgets:ModifyBudget
          - cases:DeleteCase
          - cases:DeleteCaseRule
          - cases:DeleteDomain
          - cases:DeleteField
          - cases:DeleteLayout
          - cases:DeleteRelatedItem
          - cases:DeleteTemplate
          - cases:UntagResource
          - cassandra:Drop
          - cassandra:DropMultiRegionResource
          - cassandra:Select
          - cassandra:SelectMultiRegionResource
          - ce:DeleteAnomalyMonitor
          - ce:DeleteAnomalySubscription
          - ce:DeleteCostCategoryDefinition
          - chatbot:DeleteCustomAction
          - chatbot:DeleteMicrosoftTeamsChannelConfiguration
          - chatbot:DeleteSlackChannelConfiguration
          - chatbot:DisassociateFromConfiguration
          - chatbot:GetMicrosoftTeamsChannelConfiguration
          - chatbot:ListAssociations
          - chime:DeleteAppInstance
          - chime:DeleteAppInstanceBot
          - chime:DeleteAppInstanceUser
          - chime:DeleteChannel
          - chime:DeleteChannelFlow
          - chime:DeleteMediaInsightsPipelineConfiguration
          - chime:DeleteMediaPipelineKinesisVideoStreamPool
          - chime:DeleteSipMediaApplication
          - chime:DeleteVoiceConnector
          - chime:DescribeAppInstance
          - chime:DescribeAppInstanceBot
          - chime:DescribeAppInstanceUser
          - chime:DescribeChannel
          - chime:DescribeChannelFlow
          - chime:GetMediaPipelineKinesisVideoStreamPool
          - chime:GetSipMediaApplication
          - chime:GetVoiceConnector
          - chime:ListTagsForResource
          - chime:ListVoiceConnectors
          - cleanrooms-ml:DeleteConfiguredModelAlgorithm
          - cleanrooms-ml:DeleteConfiguredModelAlgorithmAssociation
          - cleanrooms-ml:DeleteTrainingDataset
          - cloudwatch:DeleteExperiment
          - cloudwatch:DeleteMetricDataQueryDefinition
          - cloudwatch:DeleteOmniDashboard
          - cloudwatch:DeleteSpace
          - cloudwatch:DescribeAnomalyDetectors
          - cloudwatch:GetAccessGrant
          - cloudwatch:GetAccessProfile
          - cloudwatch:GetDomain
          - cloudwatch:GetDomainAccessGrantForOrganization
          - cloudwatch:GetDomainForOrganization
          - cloudwatch:GetExperiment
          - cloudwatch:GetMetricDataQueryDefinition
          - cloudwatch:GetOmniDashboard
          - cloudwatch:GetSpace
          Resource: '*'
  DeleteRole1Policy4:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole1
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - cleanrooms:DeleteAnalysisTemplate
          - cleanrooms:DeleteCollaboration
          - cleanrooms:DeleteConfiguredTable
          - cleanrooms:DeleteConfiguredTableAnalysisRule
          - cleanrooms:DeleteConfiguredTableAssociation
          - cleanrooms:DeleteConfiguredTableAssociationAnalysisRule
          - cleanrooms:DeleteIdMappingTable
          - cleanrooms:DeleteIdNamespaceAssociation
          - cleanrooms:DeleteIntermediateTable
          - cleanrooms:DeleteIntermediateTableAnalysisRule
          - cleanrooms:DeleteMembership
          - cleanrooms:DeletePrivacyBudgetTemplate
          - cleanrooms:GetAnalysisTemplate
          - cleanrooms:GetCollaboration
          - cleanrooms:GetConfiguredTable
          - cleanrooms:GetConfiguredTableAnalysisRule
          - cleanrooms:GetConfiguredTableAssociation
          - cleanrooms:GetConfiguredTableAssociationAnalysisRule
          - cleanrooms:GetIdMappingTable
          - cleanrooms:GetIdNamespaceAssociation
          - cleanrooms:GetIntermediateTable
          - cleanrooms:GetIntermediateTableAnalysisRule
          - cleanrooms:GetMembership
          - cleanrooms:GetPrivacyBudgetTemplate
          - cleanrooms:ListAnalysisTemplates
          - cleanrooms:ListCollaborations
          - cleanrooms:ListConfiguredTableAssociations
          - cleanrooms:ListConfiguredTables
          - cleanrooms:ListIdMappingTables
          - cleanrooms:ListIdNamespaceAssociations
          - cleanrooms:ListIntermediateTables
          - cleanrooms:ListMembers
          - cleanrooms:ListMemberships
          - cleanrooms:ListPrivacyBudgetTemplates
          - cleanrooms:ListTagsForResource
          - cleanrooms:PassMembership
          - cleanrooms:UntagResource
          - cloud9:DeleteEnvironment
          - cloud9:DescribeEnvironments
          - cloudformation:BatchDescribeTypeConfigurations
          - Fn::If:
            - HasExtendedRights
            - cloudformation:DeactivateType
            - Ref: AWS::NoValue
          - cloudformation:DeleteChangeSet
          - cloudformation:DeleteGeneratedTemplate
          - cloudformation:DeleteStack
          - Fn::If:
            - HasExtendedRights
            - cloudformation:DeleteStackInstances
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudformation:DeleteStackSet
            - Ref: AWS::NoValue
          - cloudformation:DeleteTypePolicy
          - cloudformation:DeregisterType
          - cloudformation:DescribeChangeSet
          - cloudformation:DescribeGeneratedTemplate
          - cloudformation:DescribeOrganizationsAccess
          - cloudformation:DescribeStacks
          - cloudformation:DescribeStackSet
          - cloudformation:DescribeStackSetOperation
          - cloudformation:DescribeType
          - Fn::If:
            - HasExtendedRights
            - cloudformation:EnableOrganizationsAccess
            - Ref: AWS::NoValue
          - cloudformation:GetTypePolicy
          - cloudformation:ListStackSetOperationResults
          - Fn::If:
            - HasExtendedRights
            - cloudformation:SetTypeConfiguration
            - Ref: AWS::NoValue
          - cloudformation:UntagResource
          - cloudfront:DeleteAnycastIpList
          - cloudfront:DeleteCachePolicy
          - cloudfront:DeleteCloudFrontOriginAccessIdentity
          - cloudfront:DeleteConnectionFunction
          - cloudfront:DeleteConnectionGroup
          - cloudfront:DeleteContinuousDeploymentPolicy
          - cloudfront:DeleteDistribution
          - cloudfront:DeleteDistributionTenant
          - cloudfront:DeleteFieldLevelEncryptionConfig
          - cloudfront:DeleteFieldLevelEncryptionProfile
          - cloudfront:DeleteFunction
          - cloudfront:DeleteKeyGroup
          - cloudfront:DeleteKeyValueStore
          - cloudfront:DeleteMonitoringSubscription
          - cloudfront:DeleteOriginAccessControl
          - cloudfront:DeleteOriginRequestPolicy
          - cloudfront:DeletePublicKey
          - cloudfront:DeleteRealtimeLogConfig
          - cloudfront:DeleteResponseHeadersPolicy
          - cloudfront:DeleteTrustStore
          - cloudfront:DeleteVpcOrigin
          - cloudfront:DescribeConnectionFunction
          - cloudfront:DescribeFunction
          - cloudfront:DescribeKeyValueStore
          - cloudfront:GetAnycastIpList
          - cloudfront:GetCachePolicy
          - cloudfront:GetCloudFrontOriginAccessIdentity
          - cloudfront:GetConnectionGroup
          - cloudfront:GetContinuousDeploymentPolicy
          - cloudfront:GetDistribution
          - cloudfront:GetDistributionConfig
          - cloudfront:GetDistributionTenant
          - cloudfront:GetFieldLevelEncryption
          - cloudfront:GetFieldLevelEncryptionProfile
          - cloudfront:GetKeyGroup
          - cloudfront:GetOriginAccessControl
          - cloudfront:GetOriginRequestPolicy
          - cloudfront:GetPublicKey
          - cloudfront:GetRealtimeLogConfig
          - cloudfront:GetResponseHeadersPolicy
          - cloudfront:GetTrustStore
          - cloudfront:GetVpcOrigin
          - cloudfront:UpdateConnectionGroup
          - cloudfront:UpdateDistributionTenant
          - cloudhsm:DeleteCluster
          - cloudhsm:DescribeClusters
          - Fn::If:
            - HasExtendedRights
            - cloudtrail:DeleteChannel
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudtrail:DeleteDashboard
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudtrail:DeleteEventDataStore
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudtrail:DeleteResourcePolicy
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudtrail:DeleteTrail
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudtrail:DisableFederation
            - Ref: AWS::NoValue
          - cloudtrail:GetDashboard
          - cloudtrail:GetEventConfiguration
          - cloudtrail:GetEventDataStore
          - cloudtrail:GetInsightSelectors
          - cloudtrail:GetResourcePolicy
          - cloudtrail:ListDashboards
          - cloudtrail:ListEventDataStores
          - cloudtrail:ListTags
          - Fn::If:
            - HasExtendedRights
            - cloudtrail:UpdateDashboard
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudtrail:UpdateEventDataStore
            - Ref: AWS::NoValue
          - cloudwatch:DeleteAccessGrant
          - cloudwatch:DeleteAccessProfile
          - cloudwatch:DeleteAlarmMuteRule
          - cloudwatch:DeleteAlarms
          - cloudwatch:DeleteDashboards
          - cloudwatch:DeleteInsightRules
          - cloudwatch:DeleteIntegration
          - cloudwatch:DeleteMetricStream
          - cloudwatch:DeleteResourceMetricsConfiguration
          - cloudwatch:DeleteView
          - cloudwatch:DescribeAlarms
          - cloudwatch:DescribeInsightRules
          - cloudwatch:GetAlarmMuteRule
          - cloudwatch:GetDashboard
          - cloudwatch:GetIntegration
          - cloudwatch:GetMetricData
          - cloudwatch:GetMetricStream
          - cloudwatch:GetOTelEnrichment
          - cloudwatch:GetResourceMetricsConfiguration
          - cloudwatch:GetView
          - cloudwatch:ListManagedInsightRules
          - cloudwatch:ListTagsForResource
          - cloudwatch:PutMetricAlarm
          - cloudwatch:StopOTelEnrichment
          - codeartifact:DeleteDomain
          - codeartifact:DeletePackageGroup
          - codeartifact:DeleteRepository
          - codeartifact:DescribeDomain
          - codeartifact:DescribePackageGroup
          - codeartifact:DescribeRepository
          - codebuild:BatchGetFleets
          - codebuild:BatchGetReportGroups
          - codebuild:DeleteFleet
          - codebuild:DeleteReportGroup
          - codebuild:DeleteSourceCredentials
          - codecommit:DeleteRepository
          - codecommit:GetRepository
          - codecommit:GetRepositoryTriggers
          - codecommit:ListRepositories
          - codecommit:PutRepositoryTriggers
          - codecommit:UntagResource
          - codeconnections:DeleteConnection
          - codeconnections:DeleteHost
          - codeconnections:GetHost
          - codedeploy:DeleteApplication
          - codedeploy:DeleteDeploymentConfig
          - codedeploy:DeleteDeploymentGroup
          - codedeploy:GetApplication
          - codedeploy:GetDeploymentConfig
          - codedeploy:GetDeploymentGroup
          - codeguru-profiler:DeleteProfilingGroup
          - codeguru-reviewer:DescribeRepositoryAssociation
          - codeguru-reviewer:DisassociateRepository
          Resource: '*'
  DeleteRole1Policy5:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole1
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - codebuild:BatchGetProjects
          - codebuild:DeleteProject
          - codebuild:DeleteWebhook
          - codepipeline:DeleteCustomActionType
          - codepipeline:DeletePipeline
          - codepipeline:DeleteWebhook
          - codepipeline:DeregisterWebhookWithThirdParty
          - codepipeline:GetPipeline
          - codepipeline:ListActionTypes
          - codepipeline:ListWebhooks
          - codepipeline:UntagResource
          - codestar-connections:DeleteConnection
          - codestar-connections:DeleteRepositoryLink
          - codestar-connections:DeleteSyncConfiguration
          - codestar-connections:GetConnection
          - codestar-connections:GetRepositoryLink
          - codestar-connections:GetSyncConfiguration
          - codestar-connections:ListTagsForResource
          - codestar-connections:UntagResource
          - codestar-notifications:deleteNotificationRule
          - codestar-notifications:describeNotificationRule
          - cognito-identity:DeleteIdentityPool
          - cognito-identity:GetIdentityPoolRoles
          - cognito-identity:GetPrincipalTagAttributeMap
          - cognito-identity:SetIdentityPoolRoles
          - cognito-identity:SetPrincipalTagAttributeMap
          - cognito-idp:AdminDeleteUser
          - cognito-idp:AdminListGroupsForUser
          - cognito-idp:AdminRemoveUserFromGroup
          - cognito-idp:DeleteCIMDPolicy
          - cognito-idp:DeleteGroup
          - cognito-idp:DeleteIdentityProvider
          - cognito-idp:DeleteManagedLoginBranding
          - cognito-idp:DeleteResourceServer
          - cognito-idp:DeleteTerms
          - cognito-idp:DeleteUserPool
          - cognito-idp:DeleteUserPoolClient
          - cognito-idp:DeleteUserPoolDomain
          - cognito-idp:DeleteUserPoolReplica
          - cognito-idp:DescribeIdentityProvider
          - cognito-idp:DescribeRiskConfiguration
          - cognito-idp:DescribeUserPool
          - cognito-idp:DescribeUserPoolDomain
          - cognito-idp:GetGroup
          - cognito-idp:GetLogDeliveryConfiguration
          - cognito-idp:GetUICustomization
          - cognito-idp:GetUserPoolClientSessionConfiguration
          - cognito-idp:GetUserPoolMfaConfig
          - cognito-idp:GetUserPoolSessionConfiguration
          - cognito-idp:ListTagsForResource
          - cognito-idp:ListUserPoolReplicas
          - cognito-idp:SetLogDeliveryConfiguration
          - cognito-idp:SetRiskConfiguration
          - cognito-idp:SetUICustomization
          - cognito-idp:SetUserPoolClientSessionConfiguration
          - cognito-idp:UntagResource
          - cognito-idp:UpdateUserPool
          - cognito-idp:UpdateUserPoolReplica
          - comprehend:DeleteDocumentClassifier
          - comprehend:DeleteEndpoint
          - comprehend:DeleteEntityRecognizer
          - comprehend:DeleteFlywheel
          - comprehend:DescribeDocumentClassifier
          - comprehend:DescribeEndpoint
          - comprehend:DescribeEntityRecognizer
          - comprehend:DescribeFlywheel
          - comprehend:ListTagsForResource
          - Fn::If:
            - HasExtendedRights
            - config:DeleteAggregationAuthorization
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteConfigRule
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteConfigurationAggregator
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteConfigurationRecorder
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteConformancePack
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteConnector
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteDeliveryChannel
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteOrganizationConfigRule
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteOrganizationConformancePack
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteRemediationConfiguration
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - config:DeleteStoredQuery
            - Ref: AWS::NoValue
          - config:DescribeAggregationAuthorizations
          - config:DescribeConfigRules
          - config:DescribeConformancePackStatus
          - config:DescribeOrganizationConfigRuleStatuses
          - config:DescribeOrganizationConformancePackStatuses
          - config:GetOrganizationConformancePackDetailedStatus
          - Fn::If:
            - HasExtendedRights
            - config:UntagResource
            - Ref: AWS::NoValue
          - connect-campaigns:DeleteCampaign
          - connect-campaigns:DeleteCampaignChannelSubtypeConfig
          - connect-campaigns:DeleteCampaignCommunicationLimits
          - connect-campaigns:DeleteCampaignCommunicationTime
          - connect-campaigns:DeleteCampaignEntryLimits
          - connect:BatchDeleteDataTableValue
          - connect:DeleteContactFlow
          - connect:DeleteContactFlowModule
          - connect:DeleteContactFlowModuleAlias
          - connect:DeleteContactFlowModuleVersion
          - connect:DeleteContactFlowVersion
          - connect:DeleteDataTable
          - connect:DeleteDataTableAttribute
          - connect:DeleteEmailAddress
          - connect:DeleteEvaluationForm
          - connect:DeleteHoursOfOperation
          - connect:DeleteInstance
          - connect:DeleteIntegrationAssociation
          - connect:DeleteMetric
          - connect:DeleteNotification
          - connect:DeletePredefinedAttribute
          - connect:DeletePrompt
          - connect:DeleteQueue
          - connect:DeleteQuickConnect
          - connect:DeleteRoutingProfile
          - connect:DeleteRule
          - connect:DeleteSecurityProfile
          - connect:DeleteTaskTemplate
          - connect:DeleteTestCase
          - connect:DeleteTrafficDistributionGroup
          - connect:DeleteUseCase
          - connect:DeleteUser
          - connect:DeleteUserHierarchyGroup
          - connect:DeleteView
          - connect:DeleteViewVersion
          - connect:DeleteVocabulary
          - connect:DeleteWorkspace
          - connect:DescribeInstance
          - connect:DescribeTrafficDistributionGroup
          - connect:DescribeVocabulary
          - connect:DisassociateAnalyticsDataSet
          - connect:DisassociateApprovedOrigin
          - connect:DisassociateBot
          - connect:DisassociateEmailAddressAlias
          - connect:DisassociateInstanceStorageConfig
          - connect:DisassociateLambdaFunction
          - connect:DisassociateQueueEmailAddresses
          - connect:DisassociateSecurityKey
          - connect:GetTaskTemplate
          - connect:ListAnalyticsDataAssociations
          - connect:ListApprovedOrigins
          - connect:ListBots
          - connect:ListDataTableAttributes
          - connect:ListDataTableValues
          - connect:ListIntegrationAssociations
          - connect:ListLambdaFunctions
          - connect:ListQueueEmailAddresses
          - connect:ListTagsForResource
          - connect:ListUseCases
          - connect:ReleasePhoneNumber
          - connect:UntagResource
          - connect:UpdateUserHierarchyStructure
          - Fn::If:
            - HasExtendedRights
            - controltower:DeleteLandingZone
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - controltower:DisableBaseline
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - controltower:DisableControl
            - Ref: AWS::NoValue
          - controltower:GetBaselineOperation
          - controltower:GetControlOperation
          - controltower:GetEnabledControl
          - controltower:GetLandingZone
          - controltower:GetLandingZoneOperation
          - controltower:ListEnabledControls
          - controltower:ListTagsForResource
          - cur:DeleteReportDefinition
          - cur:DescribeReportDefinitions
          - databrew:DeleteDataset
          - databrew:DeleteJob
          - databrew:DeleteProject
          - databrew:DeleteRecipeVersion
          - databrew:DeleteRuleset
          - databrew:DeleteSchedule
          - dataexchange:DeleteDataSet
          - dataexchange:DeleteEventAction
          - dataexchange:GetDataSet
          - dataexchange:GetEventAction
          - datapipeline:DeletePipeline
          - datapipeline:DescribePipelines
          - datapipeline:GetPipelineDefinition
          - datapipeline:RemoveTags
          - datasync:DeleteAgent
          - datasync:DeleteLocation
          - datasync:DeleteTask
          - dax:DescribeClusters
          Resource: '*'
  DeleteRole1Policy6:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole1
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - datazone:DeleteConnection
          - datazone:DeleteDataSource
          - datazone:DeleteDomain
          - datazone:DeleteDomainUnit
          - datazone:DeleteEnvironment
          - datazone:DeleteEnvironmentAction
          - datazone:DeleteEnvironmentBlueprintConfiguration
          - datazone:DeleteEnvironmentProfile
          - datazone:DeleteFormType
          - datazone:DeleteGroupProfile
          - datazone:DeleteProject
          - datazone:DeleteProjectMembership
          - datazone:DeleteProjectProfile
          - datazone:DeleteSubscriptionTarget
          - datazone:DeleteUserProfile
          - datazone:GetConnection
          - datazone:GetDataSource
          - datazone:GetDomain
          - datazone:GetDomainUnit
          - datazone:GetEnvironment
          - datazone:GetEnvironmentAction
          - datazone:GetEnvironmentBlueprintConfiguration
          - datazone:GetEnvironmentProfile
          - datazone:GetFormType
          - datazone:GetGroupProfile
          - datazone:GetProject
          - datazone:GetProjectProfile
          - datazone:GetUserProfile
          - datazone:ListPolicyGrants
          - datazone:RemoveEntityOwner
          - datazone:RemovePolicyGrant
          - datazone:UpdateGroupProfile
          - datazone:UpdateUserProfile
          - dax:DeleteCluster
          - dax:DeleteParameterGroup
          - dax:DeleteSubnetGroup
          - deadline:DeleteBudget
          - deadline:DeleteFarm
          - deadline:DeleteFleet
          - deadline:DeleteLicenseEndpoint
          - deadline:DeleteLimit
          - deadline:DeleteMeteredProduct
          - deadline:DeleteMonitor
          - deadline:DeleteQueue
          - deadline:DeleteQueueEnvironment
          - deadline:DeleteQueueFleetAssociation
          - deadline:DeleteQueueLimitAssociation
          - deadline:DeleteStorageProfile
          - deadline:DeleteWorker
          - deadline:GetBudget
          - deadline:GetFarm
          - deadline:GetFleet
          - deadline:GetLicenseEndpoint
          - deadline:GetLimit
          - deadline:GetMonitor
          - deadline:GetQueue
          - deadline:GetQueueEnvironment
          - deadline:GetQueueFleetAssociation
          - deadline:GetQueueLimitAssociation
          - deadline:GetStorageProfile
          - deadline:GetWorker
          - deadline:ListMeteredProducts
          - deadline:ListTagsForResource
          - deadline:UpdateQueueFleetAssociation
          - deadline:UpdateQueueLimitAssociation
          - Fn::If:
            - HasExtendedRights
            - detective:DeleteGraph
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - detective:DeleteMembers
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - detective:DisableOrganizationAdminAccount
            - Ref: AWS::NoValue
          - detective:ListGraphs
          - detective:ListOrganizationAdminAccount
          - devicefarm:DeleteDevicePool
          - devicefarm:DeleteInstanceProfile
          - devicefarm:DeleteNetworkProfile
          - devicefarm:DeleteProject
          - devicefarm:DeleteTestGridProject
          - devicefarm:DeleteUpload
          - devicefarm:DeleteVPCEConfiguration
          - devicefarm:GetDevicePool
          - devicefarm:GetInstanceProfile
          - devicefarm:GetNetworkProfile
          - devicefarm:GetProject
          - devicefarm:GetTestGridProject
          - devicefarm:GetUpload
          - devicefarm:GetVPCEConfiguration
          - devicefarm:ListTagsForResource
          - devicefarm:UntagResource
          - devops-guru:DescribeServiceIntegration
          - devops-guru:GetResourceCollection
          - devops-guru:ListNotificationChannels
          - devops-guru:RemoveNotificationChannel
          - devops-guru:UpdateResourceCollection
          - devops-guru:UpdateServiceIntegration
          - directconnect:DeleteConnection
          - directconnect:DeleteDirectConnectGateway
          - directconnect:DeleteDirectConnectGatewayAssociation
          - directconnect:DeleteLag
          - directconnect:DeleteVirtualInterface
          - directconnect:DescribeConnections
          - directconnect:DescribeDirectConnectGatewayAssociations
          - directconnect:DescribeDirectConnectGateways
          - directconnect:DescribeLags
          - directconnect:DescribeVirtualInterfaces
          - dlm:DeleteLifecyclePolicy
          - dms:DeleteCertificate
          - dms:DeleteDataMigration
          - dms:DeleteDataProvider
          - dms:DeleteEndpoint
          - dms:DeleteEventSubscription
          - dms:DeleteInstanceProfile
          - dms:DeleteMigrationProject
          - dms:DeleteReplicationConfig
          - dms:DeleteReplicationSubnetGroup
          - dms:DeleteReplicationTask
          - dms:DescribeEndpoints
          - dms:DescribeEventSubscriptions
          - dms:DescribeReplicationConfigs
          - dms:DescribeReplicationTasks
          - dms:ListTagsForResource
          - dms:RemoveTagsFromResource
          - docdb-elastic:DeleteCluster
          - docdb-elastic:DeleteClusterSnapshot
          - docdb-elastic:GetCluster
          - docdb-elastic:GetClusterSnapshot
          - drs:DeleteLaunchConfigurationTemplate
          - drs:DeleteRecoveryPlan
          - drs:DeleteReplicationConfigurationTemplate
          - drs:DeleteSourceNetwork
          - drs:DescribeLaunchConfigurationTemplates
          - drs:DescribeSourceNetworks
          - drs:ListTagsForResource
          - ds:DeleteDirectory
          - ds:DescribeDirectories
          - ds:UnauthorizeApplication
          - dsql:DeleteCluster
          - dsql:GetCluster
          - dsql:GetClusterPolicy
          - dsql:GetVpcEndpointServiceName
          - dsql:ListTagsForResource
          - dsql:UpdateCluster
          - dynamodb:DeleteTable
          - dynamodb:DescribeContinuousBackups
          - dynamodb:DescribeContributorInsights
          - dynamodb:DescribeKinesisStreamingDestination
          - dynamodb:DescribeTable
          - dynamodb:DescribeTimeToLive
          - dynamodb:GetItem
          - dynamodb:GetResourcePolicy
          - dynamodb:ListTagsOfResource
          - dynamodb:UpdateContinuousBackups
          - dynamodb:UpdateContributorInsights
          - dynamodb:UpdateItem
          - dynamodb:UpdateKinesisStreamingDestination
          - dynamodb:UpdateTable
          - dynamodb:UpdateTimeToLive
          - ec2:AssociateDhcpOptions
          - ec2:CancelCapacityReservation
          - ec2:CancelCapacityReservationFleets
          - ec2:CancelSpotFleetRequests
          - ec2:DeleteApplicationStatusCheck
          - ec2:DeleteCapacityManagerDataExport
          - ec2:DeleteCarrierGateway
          - ec2:DeleteClientVpnRoute
          - ec2:DeleteCustomerGateway
          - ec2:DeleteDhcpOptions
          - ec2:DeleteEgressOnlyInternetGateway
          - ec2:DeleteFleets
          - ec2:DeleteFlowLogs
          - ec2:DeleteFpgaImage
          - ec2:DeleteInstanceConnectEndpoint
          - ec2:DeleteInstanceEventWindow
          - ec2:DeleteInternetGateway
          - ec2:DeleteIpam
          - ec2:DeleteIpamExternalResourceVerificationToken
          - ec2:DeleteIpamInternetRegistryAssociation
          - ec2:DeleteIpamPool
          - ec2:DeleteIpamPrefixListResolver
          - ec2:DeleteIpamPrefixListResolverTarget
          - ec2:DeleteIpamResourceDiscovery
          - ec2:DeleteIpamScope
          - ec2:DeleteKeyPair
          - ec2:DeleteLaunchTemplate
          - ec2:DeleteLocalGatewayRoute
          - ec2:DeleteLocalGatewayRouteTable
          - ec2:DeleteLocalGatewayRouteTableVirtualInterfaceGroupAssociation
          - ec2:DeleteLocalGatewayRouteTableVpcAssociation
          - ec2:DeleteLocalGatewayVirtualInterface
          - ec2:DeleteLocalGatewayVirtualInterfaceGroup
          - ec2:DeleteManagedPrefixList
          - ec2:DeleteNatGateway
          - ec2:DeleteNetworkAcl
          - ec2:DeleteNetworkAclEntry
          - ec2:DeleteNetworkInsightsAccessScope
          - ec2:DeleteNetworkInsightsAccessScopeAnalysis
          - ec2:DeleteNetworkInsightsAnalysis
          Resource: '*'
  DeleteRole1Policy7:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole1
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - dsql:DeleteStream
          - ec2:DeleteNetworkInsightsPath
          - ec2:DeleteNetworkInterface
          - ec2:DeleteNetworkInterfacePermission
          - ec2:DeletePlacementGroup
          - ec2:DeletePublicIpv4Pool
          - ec2:DeleteRoute
          - ec2:DeleteRouteServer
          - ec2:DeleteRouteServerEndpoint
          - ec2:DeleteRouteServerPeer
          - ec2:DeleteRouteTable
          - ec2:DeleteSecondaryNetwork
          - ec2:DeleteSecurityGroup
          - ec2:DeleteSubnet
          - ec2:DeleteSubnetCidrReservation
          - ec2:DeleteTags
          - ec2:DeleteTrafficMirrorFilter
          - ec2:DeleteTrafficMirrorFilterRule
          - ec2:DeleteTrafficMirrorSession
          - ec2:DeleteTrafficMirrorTarget
          - ec2:DeleteTransitGateway
          - ec2:DeleteTransitGatewayConnect
          - ec2:DeleteTransitGatewayConnectPeer
          - ec2:DeleteTransitGatewayMeteringPolicy
          - ec2:DeleteTransitGatewayMeteringPolicyEntry
          - ec2:DeleteTransitGatewayMulticastDomain
          - ec2:DeleteTransitGatewayPeeringAttachment
          - ec2:DeleteTransitGatewayPolicyTable
          - ec2:DeleteTransitGatewayPolicyTableEntry
          - ec2:DeleteTransitGatewayRoute
          - ec2:DeleteTransitGatewayRouteTable
          - ec2:DeleteTransitGatewayVpcAttachment
          - ec2:DeleteVerifiedAccessEndpoint
          - ec2:DeleteVerifiedAccessGroup
          - ec2:DeleteVerifiedAccessInstance
          - ec2:DeleteVerifiedAccessTrustProvider
          - ec2:DeleteVpc
          - ec2:DeleteVpcBlockPublicAccessExclusion
          - ec2:DeleteVpcEncryptionControl
          - ec2:DeleteVpcEndpointConnectionNotifications
          - ec2:DeleteVpcEndpoints
          - ec2:DeleteVpcEndpointServiceConfigurations
          - ec2:DeleteVpcPeeringConnection
          - ec2:DeleteVpnConcentrator
          - ec2:DeleteVpnConnection
          - ec2:DeleteVpnConnectionRoute
          - ec2:DeleteVpnGateway
          - ec2:DeprovisionIpamPoolCidr
          - ec2:DeregisterTransitGatewayMulticastGroupMembers
          - ec2:DeregisterTransitGatewayMulticastGroupSources
          - ec2:DescribeAddresses
          - ec2:DescribeApplicationStatusChecks
          - ec2:DescribeAvailabilityZones
          - ec2:DescribeAwsNetworkPerformanceMetricSubscriptions
          - ec2:DescribeCapacityManagerDataExports
          - ec2:DescribeCapacityReservationFleets
          - ec2:DescribeCapacityReservations
          - ec2:DescribeCarrierGateways
          - ec2:DescribeClientVpnAuthorizationRules
          - ec2:DescribeClientVpnRoutes
          - ec2:DescribeCustomerGateways
          - ec2:DescribeDhcpOptions
          - ec2:DescribeEgressOnlyInternetGateways
          - ec2:DescribeFleetInstances
          - ec2:DescribeFleets
          - ec2:DescribeFlowLogs
          - ec2:DescribeFpgaImages
          - ec2:DescribeHosts
          - ec2:DescribeInstanceAttribute
          - ec2:DescribeInstanceConnectEndpoints
          - ec2:DescribeInstanceCreditSpecifications
          - ec2:DescribeInstanceEventWindows
          - ec2:DescribeInstances
          - ec2:DescribeInstanceSqlHaStates
          - ec2:DescribeInstanceStatus
          - ec2:DescribeInternetGateways
          - ec2:DescribeIpamExternalResourceVerificationTokens
          - ec2:DescribeIpamInternetRegistryAssociations
          - ec2:DescribeIpamPools
          - ec2:DescribeIpamPrefixListResolvers
          - ec2:DescribeIpamPrefixListResolverTargets
          - ec2:DescribeIpamResourceDiscoveries
          - ec2:DescribeIpamResourceDiscoveryAssociations
          - ec2:DescribeIpams
          - ec2:DescribeIpamScopes
          - ec2:DescribeKeyPairs
          - ec2:DescribeLaunchTemplates
          - ec2:DescribeLaunchTemplateVersions
          - ec2:DescribeLocalGatewayRouteTables
          - ec2:DescribeLocalGatewayRouteTableVirtualInterfaceGroupAssociations
          - ec2:DescribeLocalGatewayRouteTableVpcAssociations
          - ec2:DescribeLocalGatewayVirtualInterfaceGroups
          - ec2:DescribeLocalGatewayVirtualInterfaces
          - ec2:DescribeManagedPrefixLists
          - ec2:DescribeNatGateways
          - ec2:DescribeNetworkAcls
          - ec2:DescribeNetworkInterfaces
          - ec2:DescribePlacementGroups
          - ec2:DescribePublicIpv4Pools
          - ec2:DescribeRouteServerEndpoints
          - ec2:DescribeRouteServerPeers
          - ec2:DescribeRouteServers
          - ec2:DescribeRouteTables
          - ec2:DescribeSecondaryNetworks
          - ec2:DescribeSecurityGroupRules
          - ec2:DescribeSecurityGroups
          - ec2:DescribeSecurityGroupVpcAssociations
          - ec2:DescribeSpotFleetInstances
          - ec2:DescribeSpotFleetRequests
          - ec2:DescribeSubnets
          - ec2:DescribeTags
          - ec2:DescribeTrafficMirrorFilters
          - ec2:DescribeTransitGatewayConnectPeers
          - ec2:DescribeTransitGatewayConnects
          - ec2:DescribeTransitGatewayMeteringPolicies
          - ec2:DescribeTransitGatewayMulticastDomains
          - ec2:DescribeTransitGatewayPeeringAttachments
          - ec2:DescribeTransitGatewayPolicyTables
          - ec2:DescribeTransitGatewayRouteTables
          - ec2:DescribeTransitGateways
          - ec2:DescribeTransitGatewayVpcAttachments
          - ec2:DescribeVerifiedAccessEndpoints
          - ec2:DescribeVerifiedAccessGroups
          - ec2:DescribeVerifiedAccessInstanceLoggingConfigurations
          - ec2:DescribeVerifiedAccessInstances
          - ec2:DescribeVerifiedAccessTrustProviders
          - ec2:DescribeVolumes
          - ec2:DescribeVpcAttribute
          - ec2:DescribeVpcBlockPublicAccessExclusions
          - ec2:DescribeVpcBlockPublicAccessOptions
          - ec2:DescribeVpcEncryptionControls
          - ec2:DescribeVpcEndpointConnectionNotifications
          - ec2:DescribeVpcEndpoints
          - ec2:DescribeVpcEndpointServiceConfigurations
          - ec2:DescribeVpcEndpointServicePermissions
          - ec2:DescribeVpcPeeringConnections
          - ec2:DescribeVpcs
          - ec2:DescribeVpnConcentrators
          - ec2:DescribeVpnConnections
          - ec2:DescribeVpnGateways
          - ec2:DetachInternetGateway
          - ec2:DetachNetworkInterface
          - ec2:DetachVerifiedAccessTrustProvider
          - ec2:DetachVolume
          - ec2:DetachVpnGateway
          - ec2:DisableAwsNetworkPerformanceMetricSubscription
          - ec2:DisableInstanceSqlHaStandbyDetections
          - ec2:DisableRouteServerPropagation
          - ec2:DisableSnapshotBlockPublicAccess
          - ec2:DisableTransitGatewayRouteTablePropagation
          - ec2:DisableVgwRoutePropagation
          - ec2:DisassociateAddress
          - ec2:DisassociateEnclaveCertificateIamRole
          - ec2:DisassociateIpamResourceDiscovery
          - ec2:DisassociateRouteServer
          - ec2:DisassociateRouteTable
          - ec2:DisassociateSecurityGroupVpc
          - ec2:DisassociateSubnetCidrBlock
          - ec2:DisassociateTransitGatewayMulticastDomain
          - ec2:DisassociateTransitGatewayPolicyTable
          - ec2:DisassociateTransitGatewayRouteTable
          - ec2:DisassociateVpcCidrBlock
          - ec2:GetAssociatedEnclaveCertificateIamRoles
          - ec2:GetIpamPoolCidrs
          - ec2:GetRouteServerAssociations
          - ec2:GetRouteServerPropagations
          - ec2:GetSnapshotBlockPublicAccessState
          - ec2:GetSubnetCidrReservations
          - ec2:GetTransitGatewayMeteringPolicyEntries
          - ec2:GetTransitGatewayMulticastDomainAssociations
          - ec2:GetTransitGatewayPolicyTableAssociations
          - ec2:GetTransitGatewayPolicyTableEntries
          Resource: '*'
  DeleteRole1Policy8:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole1
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - cognito-idp:SetUserPoolSessionConfiguration
          - connect-campaigns:DeleteConnectInstanceConfig
          - connect-campaigns:DeleteConnectInstanceIntegration
          - connect-campaigns:DeleteInstanceOnboardingJob
          - connect-campaigns:GetConnectInstanceConfig
          - connect-campaigns:GetInstanceOnboardingJobStatus
          - ec2:DeleteSnapshot
          - ec2:GetTransitGatewayRouteTableAssociations
          - ec2:GetTransitGatewayRouteTablePropagations
          - ec2:GetVerifiedAccessEndpointPolicy
          - ec2:GetVerifiedAccessGroupPolicy
          - ec2:ModifyCapacityReservationFleet
          - ec2:ModifyVpcBlockPublicAccessOptions
          - ec2:ModifyVpcEndpoint
          - ec2:ModifyVpcEndpointServicePermissions
          - ec2:ReleaseAddress
          - ec2:ReleaseHosts
          - ec2:ReleaseIpamPoolAllocation
          - ec2:ReplaceNetworkAclAssociation
          - ec2:RevokeClientVpnIngress
          - ec2:RevokeSecurityGroupEgress
          - ec2:RevokeSecurityGroupIngress
          - ec2:SearchLocalGatewayRoutes
          - ec2:SearchTransitGatewayMulticastGroups
          - ec2:SearchTransitGatewayRoutes
          - ec2:TerminateInstances
          - eks:DeleteAccessEntry
          - eks:DescribeAccessEntry
          - eks:DescribeCluster
          - eks:ListAssociatedAccessPolicies
          - elasticfilesystem:DescribeFileSystems
          - elasticfilesystem:DescribeMountTargets
          - elasticloadbalancing:DescribeLoadBalancers
          - entityresolution:AddPolicyStatement
          - entityresolution:DeletePolicyStatement
          - entityresolution:GetIdMappingWorkflow
          - entityresolution:GetIdNamespace
          - events:DeleteRule
          - events:ListTargetsByRule
          - events:RemoveTargets
          - firehose:TagDeliveryStream
          - fsx:DescribeFileSystems
          - glue:BatchGetPartition
          - glue:DeleteTable
          - glue:GetConnection
          - glue:GetDatabase
          - glue:GetDatabases
          - glue:GetPartition
          - glue:GetPartitions
          - glue:GetSchemaVersion
          - glue:GetTable
          - glue:GetTables
          - glue:UpdateConnection
          - iam:DeleteRole
          - iam:DeleteRolePolicy
          - iam:DeleteServiceLinkedRole
          - iam:DetachRolePolicy
          - iam:GetRole
          - iam:GetRolePolicy
          - iam:GetServiceLinkedRoleDeletionStatus
          - iam:GetUser
          - identitystore:ListGroupMembershipsForMember
          - kafka:DescribeCluster
          - kinesis:DescribeStream
          - kinesis:DescribeStreamSummary
          - kms:Decrypt
          - kms:DescribeKey
          - kms:Encrypt
          - kms:GenerateDataKey
          - kms:GenerateDataKeyWithoutPlaintext
          - kms:GetKeyPolicy
          - kms:ListAliases
          - kms:ListGrants
          - kms:ListKeys
          - kms:ReEncryptFrom
          - kms:ReEncryptTo
          - kms:RetireGrant
          - kms:RevokeGrant
          - lakeformation:DeregisterResource
          - lambda:DeleteFunction
          - lambda:RemovePermission
          - lex:DeleteResourcePolicy
          - lex:DeleteResourcePolicyStatement
          - logs:DeleteLogDelivery
          - logs:DeleteResourcePolicy
          - logs:DeleteScheduledQuery
          - logs:DescribeLogGroups
          - logs:DescribeResourcePolicies
          - logs:GetLogDelivery
          - logs:GetScheduledQuery
          - logs:ListLogDeliveries
          - logs:PutResourcePolicy
          - logs:TagLogGroup
          - logs:UntagLogGroup
          - logs:UpdateLogDelivery
          - mq:DeleteBroker
          - mq:DeleteConfiguration
          - mq:DescribeBroker
          - mq:RebootBroker
          - mq:UpdateBroker
          - Fn::If:
            - HasExtendedRights
            - organizations:AttachPolicy
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - organizations:DeletePolicy
            - Ref: AWS::NoValue
          - organizations:DescribeAccount
          - organizations:DescribeOrganization
          - organizations:DescribePolicy
          - Fn::If:
            - HasExtendedRights
            - organizations:DetachPolicy
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - organizations:EnableAWSServiceAccess
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - organizations:EnablePolicyType
            - Ref: AWS::NoValue
          - organizations:ListAWSServiceAccessForOrganization
          - organizations:ListDelegatedAdministrators
          - organizations:ListPoliciesForTarget
          - organizations:ListRoots
          - organizations:ListTargetsForPolicy
          - Fn::If:
            - HasExtendedRights
            - organizations:UpdatePolicy
            - Ref: AWS::NoValue
          - profile:DeleteCalculatedAttributeDefinition
          - profile:DeleteDomain
          - profile:DeleteDomainObjectType
          - profile:DeleteEventStream
          - profile:DeleteEventTrigger
          - profile:DeleteIntegration
          - profile:DeleteProfileObjectType
          - profile:DeleteRecommender
          - profile:DeleteRecommenderFilter
          - profile:DeleteRecommenderSchema
          - profile:DeleteSegmentDefinition
          - profile:GetCalculatedAttributeDefinition
          - profile:GetDomain
          - profile:GetDomainObjectType
          - profile:GetEventStream
          - profile:GetEventTrigger
          - profile:GetIntegration
          - profile:GetProfileObjectType
          - profile:GetRecommender
          - profile:GetRecommenderFilter
          - profile:GetRecommenderSchema
          - profile:GetSegmentDefinition
          - profile:ListTagsForResource
          - rds:DeleteDBClusterParameterGroup
          - rds:DeleteDBSubnetGroup
          - rds:DeleteEventSubscription
          - rds:DeleteGlobalCluster
          - rds:DescribeDBClusters
          - rds:DescribeGlobalClusters
          - rds:ListTagsForResource
          - rds:ModifyGlobalCluster
          - rds:RemoveFromGlobalCluster
          - route53:ChangeResourceRecordSets
          - route53:GetChange
          - route53:GetHostedZone
          - route53:ListHostedZones
          - s3:GetBucketAcl
          - s3:GetBucketLocation
          - s3:GetBucketPolicy
          - Fn::If:
            - HasExtendedRights
            - s3:getObject
            - Ref: AWS::NoValue
          - s3:ListBucket
          - Fn::If:
            - HasExtendedRights
            - s3:PutBucketPolicy
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - s3:PutObject
            - Ref: AWS::NoValue
          - secretsmanager:DeleteSecret
          - secretsmanager:TagResource
          - secretsmanager:UntagResource
          - servicecatalog:AssociatePrincipalWithPortfolio
          - servicecatalog:AssociateProductWithPortfolio
          - servicecatalog:DeletePortfolio
          - servicecatalog:DeleteProduct
          - servicecatalog:DeleteProvisioningArtifact
          - servicecatalog:DisassociatePrincipalFromPortfolio
          - servicecatalog:DisassociateProductFromPortfolio
          - servicecatalog:ListPortfolios
          - servicecatalog:ListPrincipalsForPortfolio
          - servicecatalog:ListProvisioningArtifacts
          - servicecatalog:SearchProductsAsAdmin
          - servicecatalog:UpdatePortfolio
          - servicecatalog:UpdateProvisioningArtifact
          - ses:DescribeReceiptRule
          - ses:UpdateReceiptRule
          - sns:DeleteTopic
          - sns:Unsubscribe
          - ssm:DeleteParameter
          - ssm:DescribeAssociation
          - ssm:ListAssociations
          - Fn::If:
            - HasExtendedRights
            - sso:AssociateProfile
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplication
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplicationAccessScope
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplicationAssignment
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplicationAuthenticationMethod
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplicationGrant
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteManagedApplicationInstance
            - Ref: AWS::NoValue
          - sso:DescribeApplication
          - sso:DescribeInstance
          - Fn::If:
            - HasExtendedRights
            - sso:DisassociateProfile
            - Ref: AWS::NoValue
          - sso:GetPeregrineStatus
          - sso:GetProfile
          - sso:ListDirectoryAssociations
          - sso:ListInstances
          - sso:ListProfiles
          - Fn::If:
            - HasExtendedRights
            - sso:PutApplicationAssignmentConfiguration
            - Ref: AWS::NoValue
          - sts:GetWebIdentityToken
          - sts:TagGetWebIdentityToken
          - vpc-lattice:DeleteResourceConfiguration
          - vpc-lattice:DeleteResourceGateway
          - vpc-lattice:DeleteServiceNetworkResourceAssociation
          - vpc-lattice:ListServiceNetworkVpcEndpointAssociations
          - vpce:AllowMultiRegion
          - wafv2:GetWebACL
          Resource: '*'
  DeleteRole1Policy9:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole1
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - application-signals:ListServiceLevelObjectiveExclusionWindows
          - cloudfront:ListTagsForResource
          - config:DescribeConfigurationAggregators
          - config:GetStoredQuery
          - config:ListTagsForResource
          - connect-campaigns:ListCampaigns
          - connect-campaigns:ListConnectInstanceIntegrations
          - credentialbroker:DeleteCredentialProvider
          - credentialbroker:DeleteCredentialProviderPool
          - credentialbroker:GetCredentialProvider
          - credentialbroker:GetCredentialProviderPool
          - directconnect:DeleteResiliencyGroup
          - directconnect:DisassociateConnectionsFromResiliencyGroup
          - directconnect:GetResiliencyGroup
          - directconnect:ListResiliencyGroupAssociations
          - dms:DeleteReplicationInstance
          - dms:DescribeReplicationInstances
          - dsql:UpdateClusterRecoveryConfiguration
          - dynamodb:DeleteGlobalTableWitness
          - dynamodb:DeleteTableReplica
          - ec2:DeleteClientVpnEndpoint
          - ec2:DeleteNetworkingFlexCostAllocationPolicies
          - ec2:DeleteTransitGatewayNetworkFunctionAttachment
          - ec2:DescribeClientVpnEndpoints
          - ec2:DescribeClientVpnTargetNetworks
          - ec2:DescribeSnapshots
          - ec2:DescribeTransitGatewayNetworkFunctionAttachments
          - ec2:DisassociateClientVpnTargetNetwork
          - ec2:DisassociateNetworkingFlexCostAllocationPolicy
          - ec2:GetTransitGatewayAttachmentNatConfiguration
          - ec2:ModifyTransitGatewayAttachmentNatConfiguration
          - profile:DeleteIntentDefinition
          - profile:GetIntentDefinition
          - rds:CreateDBClusterSnapshot
          - rds:DeleteDBCluster
          - rds:DeleteDBClusterSnapshot
          - rds:DeleteDBInstance
          - rds:DescribeDBClusterSnapshots
          - rds:DescribeDBInstances
          - rds:ModifyDBCluster
          - s3:DeleteAccessPoint
          - s3:GetAccessPoint
          - secretsmanager:DescribeSecret
          - secretsmanager:RemoveRegionsFromReplication
          - wisdom:UntagResource
          Resource: '*'
  DeleteRole2:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      Description: Cloud Control deletes resources for Ebb with this role
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: cloudformation.amazonaws.com
          Action: sts:AssumeRole
      ManagedPolicyArns:
      - Fn::If:
        - HasExtraDeletePolicy
        - Ref: ExtraDeletePolicyArn
        - Ref: AWS::NoValue
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-delete-2
      Policies:
      - PolicyName: keep-app-and-state
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: KeepStateBucket
            Effect: Deny
            Action:
            - s3:DeleteBucket
            - s3:DeleteBucketPolicy
            - s3:PutBucketPolicy
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: KeepState
            Effect: Deny
            Action:
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            Resource:
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/state.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/lock.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: WriteNoState
            Effect: Deny
            Action: s3:PutObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: KeepSecretValues
            Effect: Deny
            Action:
            - secretsmanager:BatchGetSecretValue
            - secretsmanager:GetSecretValue
            - secretsmanager:PutSecretValue
            - secretsmanager:UpdateSecret
            Resource: '*'
          - Sid: KeepAppRoles
            Effect: Deny
            Action:
            - iam:DeleteRole
            - iam:DeleteRolePolicy
            - iam:DetachRolePolicy
            - iam:UntagRole
            Resource:
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-planner
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-worker
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-lock-keeper
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-finalizer
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-console
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-operator
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-teardown-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-segment-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-keeper-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-sweep-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-notify-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-trigger
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-schedule
            - Fn::If:
              - HasRepository
              - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-github
              - Ref: AWS::NoValue
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-delete-?
          - Sid: KeepApp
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
            - Fn::Sub: arn:*:cloudformation:${AWS::Region}:*:stack/${AWS::StackName}/*
            - Fn::Sub: arn:*:cloudformation:${AWS::Region}:*:stack/ebb-artifacts/*
            - Fn::Sub: arn:*:events:${AWS::Region}:*:event-bus/${AWS::StackName}
            - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended
            - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended-badly
            - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}/${AWS::StackName}-requested
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}:*
            - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule/default/${AWS::StackName}-nightly
            - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule/${AWS::StackName}/*
            - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule-group/${AWS::StackName}
            - Fn::If:
              - HasMail
              - Fn::Sub: arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-results
              - Ref: AWS::NoValue
            - Fn::If:
              - HasMail
              - Fn::Sub: arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-alarms
              - Ref: AWS::NoValue
            - Fn::Sub: arn:*:sqs:${AWS::Region}:*:${AWS::StackName}-undelivered
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-teardown
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-segment
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-keeper
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-sweep
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-notify
          - Sid: KeepCode
            Effect: Deny
            Action:
            - s3:DeleteBucket
            - s3:DeleteBucketPolicy
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            - s3:PutBucketPolicy
            - s3:PutObject
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.zip
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.asl.json
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}ebb-linux-x86_64
      - PolicyName: keep-protected
        PolicyDocument:
          Fn::Sub:
          - '{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":["aoss:DeleteCollection","ecr-public:DeletePremiumRepository","ecr:DeleteRepository","elasticache:DeleteCacheCluster","elasticache:DeleteReplicationGroup","elasticache:DeleteServerlessCache","elasticfilesystem:DeleteFileSystem","es:DeleteDomain","es:DeleteElasticsearchDomain","fsx:DeleteVolume","kafka:DeleteCluster","kinesis:DeleteQueue","kinesis:DeleteStream","kinesisanalytics:DeleteSnapshot","kms:ScheduleKeyDeletion","logs:DeleteLogGroup","memorydb:DeleteCluster","neptune-graph:DeleteGraph","odb:DeleteAutonomousDatabase","odb:DeleteAutonomousDatabaseBackup","osm:DeleteSpace","rds:DeleteDBCluster","rds:DeleteDBInstance","redshift-serverless:DeleteNamespace","s3:DeleteBucket","secretsmanager:DeleteSecret","sqs:DeleteQueue","ssm:DeleteParameter","s3:DeleteObject"],"Resource":"*","Condition":{"Null":{"aws:ResourceTag/ebb:protect":"false"},"StringNotEqualsIgnoreCase":{"aws:ResourceTag/ebb:protect":"false"}}},{"Effect":"Deny","Action":["aoss:DeleteCollection","ecr-public:DeletePremiumRepository","ecr:DeleteRepository","elasticache:DeleteCacheCluster","elasticache:DeleteReplicationGroup","elasticache:DeleteServerlessCache","elasticfilesystem:DeleteFileSystem","es:DeleteDomain","es:DeleteElasticsearchDomain","fsx:DeleteVolume","kafka:DeleteCluster","kinesis:DeleteQueue","kinesis:DeleteStream","kinesisanalytics:DeleteSnapshot","kms:ScheduleKeyDeletion","logs:DeleteLogGroup","memorydb:DeleteCluster","neptune-graph:DeleteGraph","odb:DeleteAutonomousDatabase","odb:DeleteAutonomousDatabaseBackup","osm:DeleteSpace","rds:DeleteDBCluster","rds:DeleteDBInstance","redshift-serverless:DeleteNamespace","s3:DeleteBucket","secretsmanager:DeleteSecret","sqs:DeleteQueue","ssm:DeleteParameter","s3:DeleteObject"],"Resource":"*","Condition":${OwnTag}}]}'
          - OwnTag:
              Fn::If:
              - ProtectTagHasValue
              - Fn::Sub:
                - '{"StringEqualsIgnoreCase":{"aws:ResourceTag/${Key}":["${Value}","${Value}=${Rest}"]}}'
                - Key:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
                  Value:
                    Fn::Select:
                    - 1
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
                  Rest:
                    Fn::Select:
                    - 2
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
              - Fn::Sub:
                - '{"Null":{"aws:ResourceTag/${Key}":"false"},"StringNotEqualsIgnoreCase":{"aws:ResourceTag/${Key}":"false"}}'
                - Key:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
  DeleteRole2Policy1:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole2
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - acm-pca:DeleteCertificateAuthorityAssociation
          - acm:DescribeCertificate
          - airflow-serverless:DeleteWorkflow
          - airflow-serverless:GetWorkflow
          - airflow-serverless:UntagResource
          - airflow:DeleteEnvironment
          - airflow:GetEnvironment
          - aoss:APIAccessAll
          - aoss:BatchGetCollection
          - aoss:BatchGetCollectionGroup
          - aoss:BatchGetVpcEndpoint
          - aoss:DeleteAccessPolicy
          - aoss:DeleteCollection
          - aoss:DeleteCollectionGroup
          - aoss:DeleteIndex
          - aoss:DeleteLifecyclePolicy
          - aoss:DeleteSecurityConfig
          - aoss:DeleteSecurityPolicy
          - aoss:DeleteVpcEndpoint
          - aoss:GetAccessPolicy
          - aoss:GetIndex
          - aoss:GetSecurityPolicy
          - aoss:ListTagsForResource
          - aoss:UpdateCollection
          - appconfig:DeleteConfigurationProfile
          - appconfig:DeleteExtensionAssociation
          - appconfig:DeleteHostedConfigurationVersion
          - autoscaling:DeleteAutoScalingGroup
          - autoscaling:DescribeAutoScalingGroups
          - autoscaling:DescribeLifecycleHooks
          - autoscaling:DescribeNotificationConfigurations
          - autoscaling:ExitStandby
          - autoscaling:PutLifecycleHook
          - autoscaling:PutScalingPolicy
          - autoscaling:ResumeProcesses
          - autoscaling:SetInstanceProtection
          - autoscaling:UpdateAutoScalingGroup
          - cloudformation:DeleteStack
          - cloudformation:DescribeStacks
          - cloudwatch:DeletePipelineRule
          - ds:GetAuthorizedApplicationDetails
          - ds:UnauthorizeApplication
          - dynamodb:DescribeTable
          - ec2:AuthorizeSecurityGroupEgress
          - ec2:AuthorizeSecurityGroupIngress
          - ec2:DeleteLaunchTemplate
          - ec2:DeleteNatGateway
          - ec2:DeleteNetworkInterface
          - ec2:DeleteNetworkInterfacePermission
          - ec2:DeleteOdbNetworkPeering
          - ec2:DeletePlacementGroup
          - ec2:DeleteRoute
          - ec2:DeleteSecurityGroup
          - ec2:DeleteSubnet
          - ec2:DeleteVpcEndPoints
          - ec2:DescribeAddresses
          - ec2:DescribeAvailabilityZones
          - ec2:DescribeHosts
          - ec2:DescribeLaunchTemplateVersions
          - ec2:DescribeNatGateways
          - ec2:DescribeNetworkInterfaces
          - ec2:DescribeRegions
          - ec2:DescribeRouteTables
          - ec2:DescribeSecurityGroups
          - ec2:DescribeSubnets
          - ec2:DescribeVpcAttribute
          - ec2:DescribeVpcEndpointAssociations
          - ec2:DescribeVpcEndpointConnections
          - ec2:DescribeVpcEndpoints
          - ec2:DescribeVpcs
          - ec2:DetachApplianceFromNatGateway
          - ec2:DetachNetworkInterface
          - ec2:DetachResourcesFromPlacementGroup
          - ec2:ModifyOdbNetworkPeering
          - ec2:ModifyVpcEndPoint
          - ec2:ReleaseHosts
          - ec2:RevokeSecurityGroupEgress
          - ec2:RevokeSecurityGroupIngress
          - ec2:TerminateInstances
          - ecr-public:DeletePremiumRepository
          - ecr-public:DeleteRepository
          - ecr:DeletePullThroughCacheRule
          - ecr:DeleteRegistryPolicy
          - ecr:DeleteRepository
          - ecr:DeleteRepositoryCreationTemplate
          - ecr:DeleteSigningConfiguration
          - ecr:DeregisterPullTimeUpdateExclusion
          - ecr:DescribePullThroughCacheRules
          - ecr:DescribeRegistry
          - ecr:DescribeRepositoryCreationTemplates
          - ecr:GetRegistryScanningConfiguration
          - ecr:GetSigningConfiguration
          - ecr:PutRegistryScanningConfiguration
          - ecr:PutReplicationConfiguration
          - ecs:DeleteCapacityProvider
          - ecs:DeleteCluster
          - ecs:DeleteDaemon
          - ecs:DeleteDaemonTaskDefinition
          - ecs:DeleteExpressGatewayService
          - ecs:DeleteGateway
          - ecs:DeleteService
          - ecs:DeleteTaskSet
          - ecs:DeregisterTaskDefinition
          - ecs:DescribeCapacityProviders
          - ecs:DescribeClusters
          - ecs:DescribeDaemon
          - ecs:DescribeDaemonTaskDefinition
          - ecs:DescribeExpressGatewayService
          - ecs:DescribeGateway
          - ecs:DescribeServices
          - ecs:DescribeTaskDefinition
          - ecs:DescribeTaskSets
          - ecs:DisassociateGatewayFromCluster
          - ecs:ListGatewayClusterAssociations
          - ecs:ListTagsForResource
          - ecs:PutClusterCapacityProviders
          - ecs:UpdateGateway
          - eks:DeleteAccessEntry
          - eks:DeleteAddon
          - eks:DeleteCapability
          - eks:DeleteCertificateAuthority
          - eks:DeleteCluster
          - eks:DeleteFargateProfile
          - eks:DeleteNodegroup
          - eks:DeletePodIdentityAssociation
          - eks:DescribeAccessEntry
          - eks:DescribeAddon
          - eks:DescribeCapability
          - eks:DescribeCertificateAuthority
          - eks:DescribeCluster
          - eks:DescribeFargateProfile
          - eks:DescribeIdentityProviderConfig
          - eks:DescribeNodegroup
          - eks:DescribePodIdentityAssociation
          - eks:DescribeUpdate
          - eks:DisassociateAccessPolicy
          - eks:DisassociateIdentityProviderConfig
          - eks:ListAssociatedAccessPolicies
          - eks:ListCertificateAuthorities
          - eks:UntagResource
          - eks:UpdateClusterConfig
          - eks:UpdateClusterVersion
          - elasticache:CreateSnapshot
          - elasticache:DeleteCacheCluster
          - elasticache:DeleteCacheParameterGroup
          - elasticache:DeleteCacheSubnetGroup
          - elasticache:DeleteGlobalReplicationGroup
          - elasticache:DeleteReplicationGroup
          - elasticache:DeleteServerlessCache
          - elasticache:DeleteServerlessCacheSnapshot
          - elasticache:DeleteSnapshot
          - elasticache:DeleteUser
          - elasticache:DeleteUserGroup
          - elasticache:DescribeCacheClusters
          - elasticache:DescribeCacheParameterGroups
          - elasticache:DescribeCacheSubnetGroups
          - elasticache:DescribeGlobalReplicationGroups
          - elasticache:DescribeReplicationGroups
          - elasticache:DescribeServerlessCaches
          - elasticache:DescribeServerlessCacheSnapshots
          - elasticache:DescribeSnapshots
          - elasticache:DescribeUserGroups
          - elasticache:DescribeUsers
          - elasticache:DisassociateGlobalReplicationGroup
          - elasticache:ListTagsForResource
          - elasticache:ModifyReplicationGroup
          - elasticbeanstalk:DeleteApplication
          - elasticbeanstalk:DeleteApplicationVersion
          - elasticbeanstalk:DeleteConfigurationTemplate
          - elasticbeanstalk:DescribeApplications
          - elasticbeanstalk:DescribeApplicationVersions
          - elasticbeanstalk:DescribeConfigurationSettings
          - elasticbeanstalk:DescribeEnvironments
          - elasticbeanstalk:TerminateEnvironment
          - elasticfilesystem:DeleteAccessPoint
          - elasticfilesystem:DeleteFileSystem
          - elasticfilesystem:DeleteMountTarget
          - elasticfilesystem:DeleteReplicationConfiguration
          - elasticfilesystem:DescribeAccessPoints
          - elasticfilesystem:DescribeFileSystems
          - elasticfilesystem:DescribeMountTargets
          - elasticfilesystem:DescribeReplicationConfigurations
          - elasticloadbalancing:DeleteProxy
          - elasticloadbalancing:DisassociateCertificate
          - elasticloadbalancing:GetProxy
          - elasticloadbalancing:GetProxyAttributes
          - elasticloadbalancing:ListCertificateAssociations
          - elasticloadbalancing:ListTagsForResource
          - iot:GetOTAUpdate
          Resource: '*'
  DeleteRole2Policy2:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole2
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - elasticloadbalancing:DeleteListener
          - elasticloadbalancing:DeleteLoadBalancer
          - elasticloadbalancing:DeleteRule
          - elasticloadbalancing:DeleteTargetGroup
          - elasticloadbalancing:DeleteTrustStore
          - elasticloadbalancing:DeregisterTargets
          - elasticloadbalancing:DescribeListeners
          - elasticloadbalancing:DescribeLoadBalancers
          - elasticloadbalancing:DescribeRules
          - elasticloadbalancing:DescribeTargetGroups
          - elasticloadbalancing:DescribeTrustStoreRevocations
          - elasticloadbalancing:DescribeTrustStores
          - elasticloadbalancing:RemoveTrustStoreRevocations
          - elasticmapreduce:DeleteSecurityConfiguration
          - elasticmapreduce:DeleteStudio
          - elasticmapreduce:DeleteStudioSessionMapping
          - elasticmapreduce:DescribeCluster
          - elasticmapreduce:DescribeStudio
          - elasticmapreduce:GetStudioSessionMapping
          - elasticmapreduce:ListInstanceFleets
          - elasticmapreduce:ListInstanceGroups
          - elasticmapreduce:ModifyInstanceFleet
          - elasticmapreduce:ModifyInstanceGroups
          - elasticmapreduce:RemoveAutoScalingPolicy
          - elemental-inference:DeleteDictionary
          - elemental-inference:DeleteFeed
          - elemental-inference:GetDictionary
          - elemental-inference:GetFeed
          - emr-containers:DeleteJobTemplate
          - emr-containers:DeleteManagedEndpoint
          - emr-containers:DeleteSecurityConfiguration
          - emr-containers:DeleteVirtualCluster
          - emr-containers:DescribeJobTemplate
          - emr-containers:DescribeManagedEndpoint
          - emr-containers:DescribeSecurityConfiguration
          - emr-containers:DescribeVirtualCluster
          - emr-containers:ListTagsForResource
          - emr-serverless:DeleteApplication
          - emr-serverless:GetApplication
          - emrwal:DeleteWorkspace
          - entityresolution:DeleteIdMappingWorkflow
          - entityresolution:DeleteIdNamespace
          - entityresolution:DeleteMatchingWorkflow
          - entityresolution:DeletePolicyStatement
          - entityresolution:DeleteSchemaMapping
          - entityresolution:GetIdMappingWorkflow
          - entityresolution:GetIdNamespace
          - entityresolution:GetMatchingWorkflow
          - entityresolution:GetPolicy
          - entityresolution:GetSchemaMapping
          - entityresolution:ListTagsForResource
          - entityresolution:UntagResource
          - es:DeleteApplication
          - es:DeleteDataSource
          - es:DeleteDomain
          - es:DeleteElasticsearchDomain
          - es:DescribeDomain
          - es:GetApplication
          - es:GetDataSource
          - events:DeleteApiDestination
          - events:DeleteArchive
          - events:DeleteConnection
          - events:DeleteEndpoint
          - events:DeleteEventBus
          - events:DeleteEventSource
          - events:DeleteResourcePolicy
          - events:DeleteRule
          - events:DeleteSubscriber
          - events:DescribeApiDestination
          - events:DescribeArchive
          - events:DescribeConnection
          - events:DescribeEndpoint
          - events:DescribeEventBus
          - events:DescribeEventSource
          - events:DescribeRule
          - events:DescribeSubscriber
          - events:DisableRule
          - events:GetResourcePolicy
          - events:ListTagsForResource
          - events:ListTargetsByRule
          - events:PutRule
          - events:PutTargets
          - events:RemovePermission
          - events:RemoveTargets
          - events:UntagResource
          - events:UpdateEventBus
          - evidently:DeleteExperiment
          - evidently:DeleteFeature
          - evidently:DeleteLaunch
          - evidently:DeleteProject
          - evidently:DeleteSegment
          - evidently:GetExperiment
          - evidently:GetFeature
          - evidently:GetLaunch
          - evidently:GetProject
          - evidently:GetSegment
          - evidently:UntagResource
          - evs:DeleteEnvironment
          - evs:GetEnvironment
          - evs:UntagResource
          - finspace:DeleteEnvironment
          - finspace:GetEnvironment
          - firehose:DeleteDeliveryStream
          - firehose:DescribeDeliveryStream
          - fis:DeleteExperimentTemplate
          - fis:DeleteTargetAccountConfiguration
          - Fn::If:
            - HasExtendedRights
            - fms:DeleteAppsList
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - fms:DeleteNotificationChannel
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - fms:DeletePolicy
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - fms:DeleteProtocolsList
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - fms:DeleteResourceSet
            - Ref: AWS::NoValue
          - fms:GetNotificationChannel
          - forecast:DeleteDataset
          - forecast:DeleteDatasetGroup
          - frauddetector:BatchGetVariable
          - frauddetector:DeleteDetector
          - frauddetector:DeleteDetectorVersion
          - frauddetector:DeleteEntityType
          - frauddetector:DeleteEventType
          - frauddetector:DeleteLabel
          - frauddetector:DeleteList
          - frauddetector:DeleteOutcome
          - frauddetector:DeleteRule
          - frauddetector:DeleteVariable
          - frauddetector:DescribeDetector
          - frauddetector:GetDetectors
          - frauddetector:GetDetectorVersion
          - frauddetector:GetEntityTypes
          - frauddetector:GetEventTypes
          - frauddetector:GetLabels
          - frauddetector:GetListsMetadata
          - frauddetector:GetOutcomes
          - frauddetector:GetRules
          - frauddetector:GetVariables
          - frauddetector:ListTagsForResource
          - fsx:DeleteBackup
          - fsx:DeleteDataRepositoryAssociation
          - fsx:DeleteFileCache
          - fsx:DeleteSnapshot
          - fsx:DeleteStorageVirtualMachine
          - fsx:DeleteVolume
          - fsx:DescribeBackups
          - fsx:DescribeDataRepositoryAssociations
          - fsx:DescribeFileCaches
          - fsx:DescribeS3AccessPointAttachments
          - fsx:DescribeSnapshots
          - fsx:DescribeStorageVirtualMachines
          - fsx:DescribeVolumes
          - fsx:DetachAndDeleteS3AccessPoint
          - fsx:ListTagsForResource
          - fsx:TagResource
          - gamelift:DeleteAlias
          - gamelift:DeleteBuild
          - gamelift:DeleteContainerFleet
          - gamelift:DeleteContainerGroupDefinition
          - gamelift:DeleteFleet
          - gamelift:DeleteGameServerGroup
          - gamelift:DeleteGameSessionQueue
          - gamelift:DeleteLocation
          - gamelift:DeleteMatchmakingConfiguration
          - gamelift:DeleteMatchmakingRuleSet
          - gamelift:DeleteScalingPolicy
          - gamelift:DeleteScript
          - gamelift:DescribeBuild
          - gamelift:DescribeContainerFleet
          - gamelift:DescribeContainerGroupDefinition
          - gamelift:DescribeFleetAttributes
          - gamelift:DescribeFleetCapacity
          - gamelift:DescribeFleetLocationCapacity
          - gamelift:DescribeGameServerGroup
          - gamelift:DescribeGameSessionQueues
          - gamelift:DescribeMatchmakingConfigurations
          - gamelift:DescribeMatchmakingRuleSets
          - gamelift:DescribeScalingPolicies
          - gamelift:ListTagsForResource
          - gamelift:UpdateFleetCapacity
          - gameliftstreams:DeleteApplication
          - gameliftstreams:DeleteStreamGroup
          - gameliftstreams:GetApplication
          - gameliftstreams:GetStreamGroup
          - geo:DeleteGeofenceCollection
          - geo:DeleteKey
          - geo:DeleteMap
          - geo:DeletePlaceIndex
          - geo:DeleteRouteCalculator
          - geo:DeleteTracker
          - geo:DescribeGeofenceCollection
          - geo:DescribeKey
          - geo:DescribeMap
          - geo:DescribePlaceIndex
          - geo:DescribeRouteCalculator
          - geo:DescribeTracker
          - geo:DisassociateTrackerConsumer
          - geo:ListTrackerConsumers
          Resource: '*'
  DeleteRole2Policy3:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole2
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - elasticmapreduce:TerminateJobFlows
          - es:DescribeDomainReplication
          - es:DescribeElasticsearchDomain
          - es:RemoveReplicationPeer
          - fsx:DeleteClusterPeer
          - fsx:DeleteSnapmirrorPolicy
          - fsx:DeleteSnapmirrorRelationship
          - fsx:DeleteSnapshotPolicy
          - fsx:DeleteStorageVirtualMachinePeer
          - fsx:DescribeClusterPeers
          - fsx:DescribeSnapmirrorPolicies
          - globalaccelerator:DeleteAccelerator
          - globalaccelerator:DeleteCrossAccountAttachment
          - globalaccelerator:DeleteEndpointGroup
          - globalaccelerator:DeleteListener
          - globalaccelerator:DescribeAccelerator
          - globalaccelerator:DescribeCrossAccountAttachment
          - globalaccelerator:DescribeEndpointGroup
          - globalaccelerator:DescribeListener
          - globalaccelerator:UpdateAccelerator
          - glue:DeleteBlueprint
          - glue:DeleteCatalog
          - glue:DeleteClassifier
          - glue:DeleteConnection
          - glue:DeleteConnectionType
          - glue:DeleteCrawler
          - glue:DeleteCustomEntityType
          - glue:DeleteDatabase
          - glue:DeleteDataQualityRuleset
          - glue:DeleteGlueIdentityCenterConfiguration
          - glue:DeleteIntegration
          - glue:DeleteIntegrationResourceProperty
          - glue:DeleteJob
          - glue:DeleteMLTransform
          - glue:DeletePartition
          - glue:DeleteRegistry
          - glue:DeleteSchema
          - glue:DeleteSchemaVersions
          - glue:DeleteSecurityConfiguration
          - glue:DeleteSession
          - glue:DeleteTable
          - glue:DeleteTableOptimizer
          - glue:DeleteTrigger
          - glue:DeleteUsageProfile
          - glue:DeleteUserDefinedFunction
          - glue:DeleteWorkflow
          - glue:DescribeConnectionType
          - glue:DescribeIntegrations
          - glue:GetBlueprint
          - glue:GetCatalog
          - glue:GetConnection
          - glue:GetCrawler
          - glue:GetCustomEntityType
          - glue:GetDatabase
          - glue:GetDataCatalogEncryptionSettings
          - glue:GetDataQualityRuleset
          - glue:GetGlueIdentityCenterConfiguration
          - glue:GetJob
          - glue:GetMLTransform
          - glue:GetPartitions
          - glue:GetRegistry
          - glue:GetSchema
          - glue:GetSchemaVersion
          - glue:GetSession
          - glue:GetTable
          - glue:GetTags
          - glue:GetTrigger
          - glue:GetUsageProfile
          - glue:GetUserDefinedFunction
          - glue:GetWorkflow
          - glue:PutDataCatalogEncryptionSettings
          - glue:removeSchemaVersionMetadata
          - glue:StopCrawler
          - glue:UntagResource
          - glue:UpdateIntegrationResourceProperty
          - grafana:DeleteWorkspace
          - grafana:DescribeWorkspace
          - grafana:DescribeWorkspaceAuthentication
          - grafana:DescribeWorkspaceConfiguration
          - greengrass:CancelDeployment
          - greengrass:DeleteComponent
          - greengrass:DeleteDeployment
          - greengrass:DescribeComponent
          - groundstation:DeleteConfig
          - groundstation:DeleteDataflowEndpointGroup
          - groundstation:DeleteMissionProfile
          - groundstation:GetDataflowEndpointGroup
          - groundstation:GetMissionProfile
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeleteCustomDetectionRuleAssociation
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeleteDetector
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeleteFilter
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeleteIPSet
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeleteMalwareProtectionPlan
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeleteMembers
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeletePublishingDestination
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeleteThreatEntitySet
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeleteThreatIntelSet
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DeleteTrustedEntitySet
            - Ref: AWS::NoValue
          - guardduty:DescribePublishingDestination
          - Fn::If:
            - HasExtendedRights
            - guardduty:DisassociateFromMasterAccount
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - guardduty:DisassociateMembers
            - Ref: AWS::NoValue
          - guardduty:GetCustomDetectionRuleAssociation
          - guardduty:GetDetector
          - guardduty:GetFilter
          - guardduty:GetIPSet
          - guardduty:GetMalwareProtectionPlan
          - guardduty:GetMembers
          - guardduty:GetThreatEntitySet
          - guardduty:GetThreatIntelSet
          - guardduty:GetTrustedEntitySet
          - guardduty:ListDetectors
          - guardduty:ListFilters
          - guardduty:ListIPSets
          - guardduty:ListMembers
          - guardduty:ListThreatEntitySets
          - guardduty:ListThreatIntelSets
          - guardduty:ListTrustedEntitySets
          - health-agent:DeleteDomain
          - health-agent:GetDomain
          - healthlake:DeleteDataTransformationProfile
          - healthlake:DeleteFHIRDatastore
          - healthlake:DescribeFHIRDatastore
          - healthlake:GetDataTransformationProfile
          - iam:DeactivateMFADevice
          - iam:DeleteGroupPolicy
          - iam:DeleteOpenIDConnectProvider
          - iam:DeletePolicy
          - iam:DeletePolicyVersion
          - iam:DeleteRolePolicy
          - iam:DeleteSAMLProvider
          - iam:DeleteServerCertificate
          - iam:DeleteServiceLinkedRole
          - iam:DeleteUserPolicy
          - iam:DeleteVirtualMFADevice
          - iam:DetachGroupPolicy
          - iam:DetachRolePolicy
          - iam:DetachUserPolicy
          - iam:GetGroupPolicy
          - iam:GetPolicy
          - iam:GetRole
          - iam:GetRolePolicy
          - iam:GetServiceLinkedRoleDeletionStatus
          - iam:GetUserPolicy
          - iam:ListEntitiesForPolicy
          - iam:ListPolicyVersions
          - Fn::If:
            - HasExtendedRights
            - identitystore:DeleteGroup
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - identitystore:DeleteGroupMembership
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - identitystore:DeleteUser
            - Ref: AWS::NoValue
          - identitystore:DescribeGroup
          - identitystore:DescribeGroupMembership
          - identitystore:DescribeUser
          - imagebuilder:CancelImageCreation
          - imagebuilder:DeleteComponent
          - imagebuilder:DeleteContainerRecipe
          - imagebuilder:DeleteDistributionConfiguration
          - imagebuilder:DeleteImage
          - imagebuilder:DeleteImagePipeline
          - imagebuilder:DeleteImageRecipe
          - imagebuilder:DeleteInfrastructureConfiguration
          - imagebuilder:DeleteLifecyclePolicy
          - imagebuilder:DeleteWorkflow
          - imagebuilder:GetComponent
          - imagebuilder:GetContainerRecipe
          - imagebuilder:GetDistributionConfiguration
          - imagebuilder:GetImage
          - imagebuilder:GetImagePipeline
          - imagebuilder:GetImageRecipe
          - imagebuilder:GetInfrastructureConfiguration
          - imagebuilder:GetLifecyclePolicy
          - imagebuilder:GetWorkflow
          - imagebuilder:UntagResource
          - Fn::If:
            - HasExtendedRights
            - inspector2:DeleteCisScanConfiguration
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - inspector2:DeleteCodeSecurityIntegration
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - inspector2:DeleteCodeSecurityScanConfiguration
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - inspector2:DeleteConnector
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - inspector2:DeleteFilter
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - inspector2:Disable
            - Ref: AWS::NoValue
          - inspector2:GetCodeSecurityIntegration
          - inspector2:GetCodeSecurityScanConfiguration
          - inspector2:ListAccountPermissions
          - inspector2:ListCisScanConfigurations
          - inspector2:ListCodeSecurityScanConfigurations
          - inspector2:ListConnectors
          - inspector2:ListFilters
          - Fn::If:
            - HasExtendedRights
            - inspector2:UntagResource
            - Ref: AWS::NoValue
          - inspector:DeleteAssessmentTarget
          - inspector:DeleteAssessmentTemplate
          - interconnect:DeleteConnection
          - interconnect:GetConnection
          - internetmonitor:DeleteMonitor
          - internetmonitor:GetMonitor
          - internetmonitor:ListTagsForResource
          - internetmonitor:UpdateMonitor
          - invoicing:DeleteInvoiceUnit
          - invoicing:DeleteProcurementPortalPreference
          - invoicing:GetProcurementPortalPreference
          - invoicing:ListTagsForResource
          Resource: '*'
  DeleteRole2Policy4:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole2
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - fsx:DescribeSnapmirrorRelationships
          - iot:CancelJob
          - iot:CloseTunnel
          - iot:DeleteAccountAuditConfiguration
          - iot:DeleteAuthorizer
          - iot:DeleteBillingGroup
          - iot:DeleteCACertificate
          - iot:DeleteCertificate
          - iot:DeleteCertificateProvider
          - iot:DeleteCommand
          - iot:DeleteCustomMetric
          - iot:DeleteDimension
          - iot:DeleteDomainConfiguration
          - iot:DeleteDynamicThingGroup
          - iot:DeleteFleetMetric
          - iot:DeleteJob
          - iot:DeleteJobTemplate
          - iot:DeleteMitigationAction
          - iot:DeleteOTAUpdate
          - iot:DeletePackage
          - iot:DeletePackageVersion
          - iot:DeletePolicy
          - iot:DeletePolicyVersion
          - iot:DeleteProvisioningTemplate
          - iot:DeleteRoleAlias
          - iot:DeleteScheduledAudit
          - iot:DeleteSecurityProfile
          - iot:DeleteStream
          - iot:DeleteThing
          - iot:DeleteThingGroup
          - iot:DeleteThingType
          - iot:DeleteTopicRule
          - iot:DeleteTopicRuleDestination
          - iot:DeleteV2LoggingLevel
          - iot:DeprecateThingType
          - iot:DescribeAccountAuditConfiguration
          - iot:DescribeAuthorizer
          - iot:DescribeBillingGroup
          - iot:DescribeCACertificate
          - iot:DescribeCertificate
          - iot:DescribeCertificateProvider
          - iot:DescribeCustomMetric
          - iot:DescribeDimension
          - iot:DescribeDomainConfiguration
          - iot:DescribeEncryptionConfiguration
          - iot:DescribeFleetMetric
          - iot:DescribeJob
          - iot:DescribeMitigationAction
          - iot:DescribeProvisioningTemplate
          - iot:DescribeRoleAlias
          - iot:DescribeScheduledAudit
          - iot:DescribeSecurityProfile
          - iot:DescribeThing
          - iot:DescribeThingGroup
          - iot:DescribeThingType
          - iot:DescribeTunnel
          - iot:DetachPrincipalPolicy
          - iot:DetachThingPrincipal
          - iot:GetCommand
          - iot:GetIndexingConfiguration
          - iot:GetPackage
          - iot:GetPackageVersion
          - iot:GetPolicy
          - iot:GetTopicRule
          - iot:GetTopicRuleDestination
          - iot:GetV2LoggingOptions
          - iot:ListAttachedPolicies
          - iot:ListPackageVersions
          - iot:ListPolicyVersions
          - iot:ListTagsForResource
          - iot:ListThingPrincipalsV2
          - iot:ListV2LoggingLevels
          - iot:SetV2LoggingOptions
          - iot:UpdateAuthorizer
          - iot:UpdateCACertificate
          - iot:UpdateCertificate
          - iot:UpdateCommand
          - iot:UpdateDomainConfiguration
          - iot:UpdateEncryptionConfiguration
          - iot:UpdatePackage
          - iot:UpdatePackageVersion
          - iotanalytics:DeleteChannel
          - iotanalytics:DeleteDataset
          - iotanalytics:DeleteDatastore
          - iotanalytics:DeletePipeline
          - iotdeviceadvisor:DeleteSuiteDefinition
          - iotdeviceadvisor:GetSuiteDefinition
          - iotevents:DeleteDetectorModel
          - iotevents:DeleteInput
          - iotevents:DescribeDetectorModel
          - iotevents:DescribeInput
          - iotfleetwise:DeleteCampaign
          - iotfleetwise:DeleteDecoderManifest
          - iotfleetwise:DeleteFleet
          - iotfleetwise:DeleteModelManifest
          - iotfleetwise:DeleteSignalCatalog
          - iotfleetwise:DeleteStateTemplate
          - iotfleetwise:DeleteVehicle
          - iotfleetwise:GetCampaign
          - iotfleetwise:GetDecoderManifest
          - iotfleetwise:GetFleet
          - iotfleetwise:GetModelManifest
          - iotfleetwise:GetSignalCatalog
          - iotfleetwise:GetStateTemplate
          - iotfleetwise:GetVehicle
          - iotfleetwise:ListDecoderManifestNetworkInterfaces
          - iotfleetwise:ListDecoderManifestSignals
          - iotfleetwise:ListModelManifestNodes
          - iotfleetwise:ListSignalCatalogNodes
          - iotfleetwise:ListTagsForResource
          - iotmanagedintegrations:DeleteAccountAssociation
          - iotmanagedintegrations:DeleteCloudConnector
          - iotmanagedintegrations:DeleteCredentialLocker
          - iotmanagedintegrations:DeleteManagedThing
          - iotmanagedintegrations:DeleteProvisioningProfile
          - iotmanagedintegrations:GetAccountAssociation
          - iotmanagedintegrations:GetCloudConnector
          - iotmanagedintegrations:GetCredentialLocker
          - iotmanagedintegrations:GetManagedThing
          - iotmanagedintegrations:GetManagedThingCapabilities
          - iotmanagedintegrations:GetManagedThingMetaData
          - iotmanagedintegrations:GetProvisioningProfile
          - iotmanagedintegrations:ListTagsForResource
          - iotsitewise:DeleteAccessPolicy
          - iotsitewise:DeleteApplication
          - iotsitewise:DeleteAsset
          - iotsitewise:DeleteAssetModel
          - iotsitewise:DeleteComputationModel
          - iotsitewise:DeleteDashboard
          - iotsitewise:DeleteDataset
          - iotsitewise:DeleteGateway
          - iotsitewise:DeletePipeline
          - iotsitewise:DeletePortal
          - iotsitewise:DeleteProject
          - iotsitewise:DeleteTask
          - iotsitewise:DeleteWorkspace
          - iotsitewise:DescribeAccessPolicy
          - iotsitewise:DescribeApplication
          - iotsitewise:DescribeAsset
          - iotsitewise:DescribeAssetModel
          - iotsitewise:DescribeComputationModel
          - iotsitewise:DescribeDashboard
          - iotsitewise:DescribeDataset
          - iotsitewise:DescribeGateway
          - iotsitewise:DescribeGatewayCapabilityConfiguration
          - iotsitewise:DescribePipeline
          - iotsitewise:DescribePortal
          - iotsitewise:DescribeProject
          - iotsitewise:DescribeTask
          - iotsitewise:DescribeWorkspace
          - iotsitewise:DisassociateAssets
          - iotsitewise:ListAssetModelCompositeModels
          - iotsitewise:ListAssetModelProperties
          - iotsitewise:ListAssetProperties
          - iotsitewise:ListAssociatedAssets
          - iotsitewise:ListTagsForResource
          - iottwinmaker:DeleteComponentType
          - iottwinmaker:DeleteEntity
          - iottwinmaker:DeleteScene
          - iottwinmaker:DeleteSyncJob
          - iottwinmaker:DeleteWorkspace
          - iottwinmaker:GetComponentType
          - iottwinmaker:GetEntity
          - iottwinmaker:GetScene
          - iottwinmaker:GetSyncJob
          - iottwinmaker:GetWorkspace
          - iottwinmaker:ListComponents
          - iottwinmaker:ListEntities
          - iottwinmaker:ListProperties
          - iottwinmaker:ListTagsForResource
          - iotwireless:DeleteDestination
          - iotwireless:DeleteDeviceProfile
          - iotwireless:DeleteFuotaTask
          - iotwireless:DeleteMulticastGroup
          - iotwireless:DeleteNetworkAnalyzerConfiguration
          - iotwireless:DeleteServiceProfile
          - iotwireless:DeleteWirelessDevice
          - iotwireless:DeleteWirelessDeviceImportTask
          - iotwireless:DeleteWirelessGateway
          - iotwireless:DeleteWirelessGatewayTaskDefinition
          - iotwireless:DisassociateAwsAccountFromPartnerAccount
          - iotwireless:DisassociateWirelessDeviceFromThing
          - iotwireless:DisassociateWirelessGatewayFromThing
          - ivs:DeleteAdConfiguration
          - ivs:DeleteChannel
          - ivs:DeleteEncoderConfiguration
          - ivs:DeleteIngestConfiguration
          - ivs:DeletePlaybackKeyPair
          - ivs:DeletePlaybackRestrictionPolicy
          - ivs:DeletePublicKey
          - ivs:DeleteRecordingConfiguration
          - ivs:DeleteStage
          - ivs:DeleteStorageConfiguration
          - ivs:DeleteStreamKey
          - ivs:UntagResource
          Resource: '*'
  DeleteRole2Policy5:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole2
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - fsx:DescribeSnapshotPolicies
          - fsx:DescribeStorageVirtualMachinePeers
          - iam:DeleteWorkloadIdentityProvider
          - iam:DeleteWorkloadIdentityTemplate
          - ivschat:DeleteLoggingConfiguration
          - ivschat:DeleteRoom
          - ivschat:GetLoggingConfiguration
          - ivschat:UntagResource
          - kafka-cluster:Connect
          - kafka-cluster:DeleteTopic
          - kafka-cluster:DescribeTopic
          - kafka-cluster:DescribeTopicDynamicConfiguration
          - kafka:BatchDisassociateScramSecret
          - kafka:DeleteChannel
          - kafka:DeleteCluster
          - kafka:DeleteClusterPolicy
          - kafka:DeleteConfiguration
          - kafka:DeleteReplicator
          - kafka:DeleteVpcConnection
          - kafka:DescribeChannel
          - kafka:DescribeCluster
          - kafka:DescribeClusterV2
          - kafka:DescribeConfiguration
          - kafka:DescribeReplicator
          - kafka:DescribeVpcConnection
          - kafka:GetClusterPolicy
          - kafka:ListScramSecrets
          - kafka:ListTagsForResource
          - kafka:UntagResource
          - kafkaconnect:DeleteConnector
          - kafkaconnect:DeleteCustomPlugin
          - kafkaconnect:DeleteWorkerConfiguration
          - kafkaconnect:DescribeConnector
          - kafkaconnect:DescribeCustomPlugin
          - kafkaconnect:DescribeWorkerConfiguration
          - kendra-ranking:DeleteRescoreExecutionPlan
          - kendra-ranking:DescribeRescoreExecutionPlan
          - kendra:BatchDeleteFeaturedResultsSet
          - kendra:DeleteDataSource
          - kendra:DeleteFaq
          - kendra:DeleteIndex
          - kendra:DeleteQuerySuggestionsBlockList
          - kendra:DeleteThesaurus
          - kendra:DescribeDataSource
          - kendra:DescribeFaq
          - kendra:DescribeFeaturedResultsSet
          - kendra:DescribeIndex
          - kendra:DescribeQuerySuggestionsBlockList
          - kendra:DescribeThesaurus
          - kendra:ListTagsForResource
          - kinesis:DeleteChannel
          - kinesis:DeleteResourcePolicy
          - kinesis:DeleteStream
          - kinesis:DeregisterStreamConsumer
          - kinesis:DescribeChannel
          - kinesis:DescribeStreamConsumer
          - kinesis:DescribeStreamSummary
          - kinesis:GetResourcePolicy
          - kinesis:RemoveTagsFromStream
          - kinesis:UntagResource
          - kinesisanalytics:DeleteApplication
          - kinesisanalytics:DescribeApplication
          - kinesisvideo:DeleteSignalingChannel
          - kinesisvideo:DeleteStream
          - kinesisvideo:DescribeSignalingChannel
          - kinesisvideo:DescribeStream
          - kms:Decrypt
          - kms:DeleteAlias
          - kms:DescribeKey
          - kms:Encrypt
          - kms:GenerateDataKey
          - kms:ListGrants
          - kms:RetireGrant
          - kms:RevokeGrant
          - kms:ScheduleKeyDeletion
          - lakeformation:DeleteDataCellsFilter
          - lakeformation:DeleteLFTag
          - lakeformation:DeregisterResource
          - lakeformation:DescribeLakeFormationIdentityCenterConfiguration
          - lakeformation:DescribeResource
          - lakeformation:GetDataAccess
          - lakeformation:GetResourceLFTags
          - lakeformation:ListDataCellsFilter
          - lakeformation:ListPermissions
          - lakeformation:ListResources
          - lakeformation:RemoveLFTagsFromResource
          - lakeformation:RevokePermissions
          - lambda:DeleteAlias
          - lambda:DeleteCapacityProvider
          - lambda:DeleteCodeSigningConfig
          - lambda:DeleteEventSourceMapping
          - lambda:DeleteFunction
          - lambda:DeleteFunctionUrlConfig
          - lambda:DeleteMicrovmImage
          - lambda:DeleteNetworkConnector
          - lambda:DeleteResourcePolicy
          - lambda:DeleteWebFunction
          - lambda:DeleteWebFunctionEndpoint
          - lambda:DeleteWebFunctionRevision
          - lambda:GetAlias
          - lambda:GetCapacityProvider
          - lambda:GetEventSourceMapping
          - lambda:GetFunction
          - lambda:GetFunctionConfiguration
          - lambda:GetLayerVersionPolicy
          - lambda:GetMicrovmImage
          - lambda:GetNetworkConnector
          - lambda:GetPolicy
          - lambda:GetResourcePolicy
          - lambda:GetWebFunction
          - lambda:GetWebFunctionEndpoint
          - lambda:GetWebFunctionRevision
          - lambda:ListTags
          - Fn::If:
            - HasExtendedRights
            - lambda:PutResourcePolicy
            - Ref: AWS::NoValue
          - lambda:RemoveLayerVersionPermission
          - lambda:RemovePermission
          - launchwizard:DeleteDeployment
          - launchwizard:GetDeployment
          - launchwizard:UntagResource
          - lex:BatchDeleteCustomVocabularyItem
          - lex:DeleteBot
          - lex:DeleteBotAlias
          - lex:DeleteBotChannel
          - lex:DeleteBotLocale
          - lex:DeleteBotReplica
          - lex:DeleteBotVersion
          - lex:DeleteCustomVocabulary
          - lex:DeleteExport
          - lex:DeleteImport
          - lex:DeleteIntent
          - lex:DeleteResourcePolicy
          - lex:DeleteResourcePolicyStatement
          - lex:DeleteSession
          - lex:DeleteSlot
          - lex:DeleteSlotType
          - lex:DeleteTestSet
          - lex:DeleteUtterances
          - lex:DescribeBot
          - lex:DescribeBotAlias
          - lex:DescribeBotVersion
          - lex:DescribeResourcePolicy
          - lex:UntagResource
          - license-manager-linux-subscriptions:DeregisterSubscriptionProvider
          - license-manager-linux-subscriptions:GetRegisteredSubscriptionProvider
          - license-manager-linux-subscriptions:ListTagsForResource
          - license-manager-user-subscriptions:DeleteLicenseServerEndpoint
          - license-manager-user-subscriptions:ListLicenseServerEndpoints
          - license-manager-user-subscriptions:ListTagsForResource
          - license-manager:DeleteGrant
          - license-manager:DeleteLicense
          - license-manager:DeleteLicenseAssetGroup
          - license-manager:DeleteLicenseAssetRuleset
          - license-manager:DeleteLicenseConfiguration
          - license-manager:DeleteLicenseManagerReportGenerator
          - license-manager:GetGrant
          - license-manager:GetLicense
          - license-manager:GetLicenseConfiguration
          - license-manager:ListTagsForResource
          - lightsail:DeleteAlarm
          - lightsail:DeleteBucket
          - lightsail:DeleteCertificate
          - lightsail:DeleteContactMethod
          - lightsail:DeleteContainerService
          - lightsail:DeleteDisk
          - lightsail:DeleteDiskSnapshot
          - lightsail:DeleteDistribution
          - lightsail:DeleteDomain
          - lightsail:DeleteInstance
          - lightsail:DeleteInstanceSnapshot
          - lightsail:DeleteKeyPair
          - lightsail:DeleteLoadBalancer
          - lightsail:DeleteLoadBalancerTlsCertificate
          - lightsail:DeleteRelationalDatabase
          - lightsail:DeleteRelationalDatabaseSnapshot
          - lightsail:GetAlarms
          - lightsail:GetBuckets
          - lightsail:GetCertificates
          - lightsail:GetContactMethods
          - lightsail:GetContainerServices
          - lightsail:GetDisk
          - lightsail:GetDisks
          - lightsail:GetDiskSnapshot
          - lightsail:GetDistributions
          - lightsail:GetDomain
          - lightsail:GetInstance
          - lightsail:GetInstances
          - lightsail:GetInstanceSnapshot
          - lightsail:GetKeyPair
          - lightsail:GetLoadBalancer
          - lightsail:GetLoadBalancers
          - lightsail:GetLoadBalancerTlsCertificates
          - lightsail:GetRelationalDatabase
          - lightsail:GetRelationalDatabases
          - lightsail:GetRelationalDatabaseSnapshot
          - lightsail:GetStaticIp
          - lightsail:GetStaticIps
          - lightsail:ReleaseStaticIp
          Resource: '*'
  DeleteRole2Policy6:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole2
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - iam:DeleteWorkloadIdentityProviderOutboundSigner
          - iam:DisableWorkloadIdentityProviderOutboundSigner
          - iam:GetWorkloadIdentityProvider
          - logs:DeleteAccountPolicy
          - logs:DeleteDataProtectionPolicy
          - logs:DeleteDelivery
          - logs:DeleteDeliveryDestination
          - logs:DeleteDeliveryDestinationPolicy
          - logs:DeleteDeliverySource
          - logs:DeleteDestination
          - logs:DeleteIndexPolicy
          - logs:DeleteIntegration
          - logs:DeleteLogAnomalyDetector
          - logs:DeleteLogDelivery
          - logs:DeleteLogGroup
          - logs:DeleteLogStream
          - logs:DeleteMetricExtractionPolicy
          - logs:DeleteMetricFilter
          - logs:DeletePipelineRule
          - logs:DeleteQueryDefinition
          - logs:DeleteResourcePolicy
          - logs:DeleteScheduledQuery
          - logs:DeleteSubscriptionFilter
          - logs:DeleteTransformer
          - logs:DescribeAccountPolicies
          - logs:DescribeIndexPolicies
          - logs:DescribeLogGroups
          - logs:DescribeResourcePolicies
          - logs:GetDataProtectionPolicy
          - logs:GetLogDelivery
          - logs:GetScheduledQuery
          - logs:GetStorageTierPolicy
          - logs:ListLogDeliveries
          - logs:ListTagsForResource
          - logs:PutStorageTierPolicy
          - logs:UntagResource
          - lookoutequipment:DeleteInferenceScheduler
          - lookoutequipment:DescribeInferenceScheduler
          - lookoutequipment:StopInferenceScheduler
          - lookoutvision:DeleteProject
          - m2:DeleteApplication
          - m2:DeleteApplicationFromEnvironment
          - m2:DeleteEnvironment
          - m2:GetApplication
          - m2:GetDeployment
          - m2:GetEnvironment
          - m2:ListDeployments
          - Fn::If:
            - HasExtendedRights
            - macie2:DeleteAllowList
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - macie2:DeleteCustomDataIdentifier
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - macie2:DeleteFindingsFilter
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - macie2:DeleteMember
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - macie2:DisableMacie
            - Ref: AWS::NoValue
          - macie2:GetMember
          - macie2:ListTagsForResource
          - managedblockchain:DeleteAccessor
          - mediaconnect:DeleteBridge
          - mediaconnect:DeleteFlow
          - mediaconnect:DeleteGateway
          - mediaconnect:DeleteRouterInput
          - mediaconnect:DeleteRouterNetworkInterface
          - mediaconnect:DeleteRouterOutput
          - mediaconnect:DescribeBridge
          - mediaconnect:DescribeFlow
          - mediaconnect:DescribeGateway
          - mediaconnect:GetRouterInput
          - mediaconnect:GetRouterNetworkInterface
          - mediaconnect:GetRouterOutput
          - mediaconnect:ListFlows
          - mediaconnect:ListRouterInputs
          - mediaconnect:ListRouterNetworkInterfaces
          - mediaconnect:ListRouterOutputs
          - mediaconnect:RemoveBridgeOutput
          - mediaconnect:RemoveBridgeSource
          - mediaconnect:RemoveFlowMediaStream
          - mediaconnect:RemoveFlowOutput
          - mediaconnect:RemoveFlowSource
          - mediaconnect:RemoveFlowVpcInterface
          - mediaconnect:RevokeFlowEntitlement
          - mediaconnect:UpdateFlowOutput
          - mediaconnect:UpdateFlowSource
          - mediaconnect:UpdateRouterInput
          - mediaconnect:UpdateRouterOutput
          - mediaconvert:DeleteJobTemplate
          - mediaconvert:DeletePreset
          - mediaconvert:DeleteQueue
          - mediaconvert:DisassociateCertificate
          - mediaconvert:GetJobTemplate
          - mediaconvert:GetPreset
          - mediaconvert:GetQueue
          - medialive:DeleteChannelPlacementGroup
          - medialive:DeleteCloudWatchAlarmTemplate
          - medialive:DeleteCloudWatchAlarmTemplateGroup
          - medialive:DeleteCluster
          - medialive:DeleteEventBridgeRuleTemplate
          - medialive:DeleteEventBridgeRuleTemplateGroup
          - medialive:DeleteInput
          - medialive:DeleteInputSecurityGroup
          - medialive:DeleteMultiplex
          - medialive:DeleteMultiplexProgram
          - medialive:DeleteNetwork
          - medialive:DeleteNode
          - medialive:DeleteSdiSource
          - medialive:DeleteSignalMap
          - medialive:DescribeChannelPlacementGroup
          - medialive:DescribeCluster
          - medialive:DescribeInput
          - medialive:DescribeInputSecurityGroup
          - medialive:DescribeMultiplex
          - medialive:DescribeMultiplexProgram
          - medialive:DescribeNetwork
          - medialive:DescribeNode
          - medialive:DescribeSdiSource
          - medialive:GetSignalMap
          - medialive:UpdateChannel
          - medialive:UpdateInput
          - mediapackage-vod:DeleteAsset
          - mediapackage-vod:DeletePackagingConfiguration
          - mediapackage-vod:DeletePackagingGroup
          - mediapackage-vod:DescribeAsset
          - mediapackage-vod:DescribePackagingConfiguration
          - mediapackage-vod:DescribePackagingGroup
          - mediapackage:DeleteChannel
          - mediapackage:DeleteOriginEndpoint
          - mediapackagev2:DeleteChannel
          - mediapackagev2:DeleteChannelGroup
          - mediapackagev2:DeleteChannelPolicy
          - mediapackagev2:DeleteOriginEndpoint
          - mediapackagev2:DeleteOriginEndpointPolicy
          - mediapackagev2:GetChannel
          - mediapackagev2:GetChannelGroup
          - mediapackagev2:GetChannelPolicy
          - mediapackagev2:GetOriginEndpoint
          - mediapackagev2:GetOriginEndpointPolicy
          - mediatailor:DeleteChannel
          - mediatailor:DeleteChannelPolicy
          - mediatailor:DeleteFunction
          - mediatailor:DeleteLiveSource
          - mediatailor:DeletePlaybackConfiguration
          - mediatailor:DeletePrefetchSchedule
          - mediatailor:DeleteProgram
          - mediatailor:DeleteSourceLocation
          - mediatailor:DeleteVodSource
          - mediatailor:DescribeChannel
          - mediatailor:DescribeLiveSource
          - mediatailor:DescribeProgram
          - mediatailor:DescribeSourceLocation
          - mediatailor:DescribeVodSource
          - mediatailor:GetChannelPolicy
          - mediatailor:GetFunction
          - mediatailor:GetPlaybackConfiguration
          - mediatailor:GetPrefetchSchedule
          - medical-imaging:DeleteDatastore
          - medical-imaging:GetDatastore
          - medical-imaging:UntagResource
          - memorydb:DeleteACL
          - memorydb:DeleteCluster
          - memorydb:DeleteMultiRegionCluster
          - memorydb:DeleteParameterGroup
          - memorydb:DeleteSnapshot
          - memorydb:DeleteSubnetGroup
          - memorydb:DeleteUser
          - memorydb:DescribeACLs
          - memorydb:DescribeClusters
          - memorydb:DescribeMultiRegionClusters
          - memorydb:DescribeSnapshots
          - memorydb:DescribeSubnetGroups
          - memorydb:DescribeUsers
          - mgn:DeleteConnector
          - mgn:DeleteLaunchConfigurationTemplate
          - mgn:DeleteNetworkMigrationDefinition
          - mgn:GetNetworkMigrationDefinition
          - mgn:ListConnectors
          - mgn:ListTagsForResource
          - mpa:DeleteIdentitySource
          - mpa:DeleteInactiveApprovalTeamVersion
          - mpa:GetApprovalTeam
          - mpa:GetIdentitySource
          - mpa:StartActiveApprovalTeamDeletion
          - mpa:UntagResource
          - neptune-graph:CancelImportTask
          - neptune-graph:DeleteGraph
          - neptune-graph:DeleteGraphSnapshot
          - neptune-graph:DeletePrivateGraphEndpoint
          - neptune-graph:GetGraph
          - neptune-graph:GetGraphSnapshot
          - neptune-graph:GetImportTask
          - neptune-graph:GetPrivateGraphEndpoint
          - neptune-graph:ListImportTasks
          - neptune-graph:ListTagsForResource
          - neptune-graph:UntagResource
          - neptune-graph:UpdateGraph
          Resource: '*'
  DeleteRole2Policy7:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole2
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - es:ListTags
          - iam:DisassociateWorkloadIdentityTemplate
          - iam:GetWorkloadIdentityTemplate
          - iam:ListWorkloadIdentityProviderOutboundSigners
          - network-firewall:DeleteContainerAssociation
          - network-firewall:DeleteFirewall
          - network-firewall:DeleteFirewallPolicy
          - network-firewall:DeleteRuleGroup
          - network-firewall:DeleteTLSInspectionConfiguration
          - network-firewall:DeleteVpcEndpointAssociation
          - network-firewall:DescribeContainerAssociation
          - network-firewall:DescribeFirewall
          - network-firewall:DescribeFirewallPolicy
          - network-firewall:DescribeLoggingConfiguration
          - network-firewall:DescribeRuleGroup
          - network-firewall:DescribeTLSInspectionConfiguration
          - network-firewall:DescribeVpcEndpointAssociation
          - network-firewall:ListTagsForResource
          - network-firewall:UntagResource
          - network-firewall:UpdateAvailabilityZoneChangeProtection
          - network-firewall:UpdateFirewallAnalysisSettings
          - network-firewall:UpdateFirewallDeleteProtection
          - network-firewall:UpdateFirewallDescription
          - network-firewall:UpdateFirewallPolicyChangeProtection
          - network-firewall:UpdateLoggingConfiguration
          - network-firewall:UpdateProxySettings
          - network-firewall:UpdateSubnetChangeProtection
          - network-security-manager:DeleteDeployment
          - network-security-manager:DeletePolicy
          - network-security-manager:DeleteRule
          - network-security-manager:DeleteScope
          - network-security-manager:DeleteTemplate
          - network-security-manager:GetDeployment
          - network-security-manager:GetPolicy
          - network-security-manager:GetRule
          - network-security-manager:GetScope
          - network-security-manager:GetTemplate
          - network-security-manager:ListTagsForResource
          - networkflowmonitor:DeleteMonitor
          - networkflowmonitor:DeleteScope
          - networkflowmonitor:GetMonitor
          - networkflowmonitor:GetScope
          - networkmanager:DeleteAttachment
          - networkmanager:DeleteConnection
          - networkmanager:DeleteConnectPeer
          - networkmanager:DeleteCoreNetwork
          - networkmanager:DeleteCoreNetworkPrefixListAssociation
          - networkmanager:DeleteDevice
          - networkmanager:DeleteGlobalNetwork
          - networkmanager:DeleteLink
          - networkmanager:DeletePeering
          - networkmanager:DeleteSite
          - networkmanager:DeregisterTransitGateway
          - networkmanager:DescribeGlobalNetworks
          - networkmanager:DisassociateCustomerGateway
          - networkmanager:DisassociateLink
          - networkmanager:GetConnectAttachment
          - networkmanager:GetConnectPeer
          - networkmanager:GetCoreNetwork
          - networkmanager:GetCoreNetworkPolicy
          - networkmanager:GetDevices
          - networkmanager:GetDirectConnectGatewayAttachment
          - networkmanager:GetLinks
          - networkmanager:GetSites
          - networkmanager:GetSiteToSiteVpnAttachment
          - networkmanager:GetTransitGatewayPeering
          - networkmanager:GetTransitGatewayRegistrations
          - networkmanager:GetTransitGatewayRouteTableAttachment
          - networkmanager:GetVpcAttachment
          - networkmanager:ListCoreNetworkPrefixListAssociations
          - networkmanager:UntagResource
          - networkmonitor:DeleteMonitor
          - networkmonitor:GetMonitor
          - nimble:DeleteStudio
          - nimble:GetStudio
          - nimble:UntagResource
          - notifications-contacts:DeleteEmailContact
          - notifications-contacts:GetEmailContact
          - notifications:DeleteEventRule
          - notifications:DeleteNotificationConfiguration
          - notifications:DeregisterNotificationHub
          - notifications:DisassociateChannel
          - notifications:DisassociateManagedNotificationAccountContact
          - notifications:DisassociateManagedNotificationAdditionalChannel
          - notifications:DisassociateOrganizationalUnit
          - notifications:GetEventRule
          - notifications:GetNotificationConfiguration
          - notifications:ListManagedNotificationChannelAssociations
          - notifications:ListNotificationHubs
          - notifications:ListOrganizationalUnits
          - nova-act:DeleteWorkflowDefinition
          - nova-act:GetWorkflowDefinition
          - oam:DeleteLink
          - oam:DeleteSink
          - oam:GetLink
          - oam:GetSink
          - oam:GetSinkPolicy
          - observabilityadmin:DeleteCentralizationRuleForOrganization
          - observabilityadmin:DeleteDatasetIntegration
          - observabilityadmin:DeleteS3TableIntegration
          - observabilityadmin:DeleteTelemetryPipeline
          - observabilityadmin:DeleteTelemetryRule
          - observabilityadmin:DeleteTelemetryRuleForOrganization
          - observabilityadmin:GetDatasetIntegration
          - observabilityadmin:GetS3TableIntegration
          - observabilityadmin:GetTelemetryEnrichmentStatus
          - observabilityadmin:GetTelemetryEvaluationStatus
          - observabilityadmin:GetTelemetryEvaluationStatusForOrganization
          - observabilityadmin:GetTelemetryPipeline
          - observabilityadmin:GetTelemetryRule
          - observabilityadmin:GetTelemetryRuleForOrganization
          - observabilityadmin:ListTagsForResource
          - observabilityadmin:StopTelemetryEnrichment
          - odb:DeleteCloudAutonomousVmCluster
          - odb:DeleteCloudExadataInfrastructure
          - odb:DeleteCloudVmCluster
          - odb:DeleteDbNode
          - odb:DeleteOdbNetwork
          - odb:DeleteOdbPeeringConnection
          - odb:GetCloudAutonomousVmCluster
          - odb:GetCloudExadataInfrastructure
          - odb:GetCloudVmCluster
          - odb:GetOdbNetwork
          - odb:GetOdbPeeringConnection
          - odb:ListCloudAutonomousVmClusters
          - odb:ListCloudExadataInfrastructures
          - odb:ListCloudVmClusters
          - odb:ListDbServers
          - odb:ListOdbNetworks
          - odb:ListTagsForResource
          - odb:UntagResource
          - omics:DeleteAnnotationStore
          - omics:DeleteConfiguration
          - omics:DeleteReferenceStore
          - omics:DeleteRunCache
          - omics:DeleteRunGroup
          - omics:DeleteSequenceStore
          - omics:DeleteVariantStore
          - omics:DeleteWorkflow
          - omics:DeleteWorkflowVersion
          - omics:GetAnnotationStore
          - omics:GetConfiguration
          - omics:GetRunCache
          - omics:GetRunGroup
          - omics:GetVariantStore
          - omics:GetWorkflow
          - omics:GetWorkflowVersion
          - omics:ListAnnotationStores
          - omics:ListTagsForResource
          - omics:ListVariantStores
          - Fn::If:
            - HasExtendedRights
            - organizations:CloseAccount
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - organizations:DeleteOrganization
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - organizations:DeleteOrganizationalUnit
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - organizations:DeletePolicy
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - organizations:DeleteResourcePolicy
            - Ref: AWS::NoValue
          - organizations:DescribeOrganization
          - Fn::If:
            - HasExtendedRights
            - organizations:DetachPolicy
            - Ref: AWS::NoValue
          - organizations:ListDelegatedAdministrators
          - organizations:ListTargetsForPolicy
          - osis:DeletePipeline
          - osis:GetPipeline
          - outposts:DeleteOutpost
          - outposts:DeleteSite
          - profile:DeleteIntegration
          - ram:AcceptResourceShareInvitation
          - ram:GetResourceShareInvitations
          Resource: '*'
  DeleteRole2Policy8:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole2
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - ecs:DescribeServiceRevisions
          - elasticloadbalancing:DescribeLoadBalancerAttributes
          - elasticloadbalancing:DescribeLoadBalancerPolicies
          - elasticloadbalancing:DescribeTags
          - frauddetector:GetExternalModels
          - frauddetector:GetListElements
          - frauddetector:GetModelVersion
          - iam:GetPolicyVersion
          - interconnect:ListTagsForResource
          - iot:DescribeStream
          - iotmanagedintegrations:DeleteOtaTask
          - iotmanagedintegrations:GetOtaTask
          - kinesis:DeleteQueue
          - kinesis:DescribeQueue
          - kinesisanalytics:DeleteSnapshot
          - kinesisanalytics:DescribeSnapshot
          - kinesisanalytics:ListTagsForResource
          - kinesisvideo:DescribeStreamStorageConfiguration
          - kinesisvideo:ListTagsForResource
          - kinesisvideo:ListTagsForStream
          - lakeformation:GetDataLakeSettings
          - Fn::If:
            - HasExtendedRights
            - lakeformation:PutDataLakeSettings
            - Ref: AWS::NoValue
          - lambda:DeleteLayer
          - lambda:DeleteRuntime
          - lambda:DeleteRuntimeAlias
          - lambda:DeleteRuntimeVersion
          - lambda:GetLayer
          - lambda:GetRuntime
          - lambda:GetRuntimeAlias
          - lambda:GetRuntimeVersion
          - logs:DeleteRetentionPolicy
          - mediaconnect:DeregisterDestinationEndpoint
          - mediaconnect:DeregisterSourceEndpoint
          - mediaconnect:DisassociateDestination
          - mediaconnect:DisassociateSource
          - mediaconnect:GetDestinationEndpoint
          - mediaconnect:GetSourceEndpoint
          - mediaconnect:ListDestinationEndpoints
          - mediaconnect:ListSourceEndpoints
          - medialive:ListTagsForResource
          - mediapackage:DescribeChannel
          - mediapackage:DescribeOriginEndpoint
          - mgn:DeleteApplication
          - mgn:DeleteReplicationConfigurationTemplate
          - mgn:DeleteWave
          - mgn:ListApplications
          - mgn:ListWaves
          - networkflowmonitor:DeletePerformanceMonitor
          - networkflowmonitor:GetPerformanceMonitor
          - networkflowmonitor:ListTagsForResource
          - networkmanager:DeleteContextStore
          - networkmanager:DeleteSseConnect
          - networkmanager:DeleteSseConnectTransitGatewayAttachment
          - networkmanager:DisassociateContextStore
          - networkmanager:GetContextStore
          - networkmanager:GetContextStoreAssociation
          - networkmanager:GetSseConnect
          - networkmanager:GetSseConnectTransitGatewayAttachment
          - networkmanager:ListTagsForResource
          - networkmonitor:DeleteProbe
          - networkmonitor:GetProbe
          - networkmonitor:ListTagsForResource
          - observabilityadmin:DeleteConnector
          - observabilityadmin:GetConnector
          - observabilityadmin:ListConnectors
          - odb:DeleteAutonomousDatabase
          - odb:DeleteAutonomousDatabaseBackup
          - odb:GetAutonomousDatabase
          - odb:GetAutonomousDatabaseBackup
          - organizations:DescribeResourcePolicy
          - osis:DeletePipelineEndpoint
          - osis:ListPipelineEndpoints
          - osm:DeleteSpace
          - osm:GetSpace
          - rds:AddTagsToResource
          - rds:CreateDBClusterSnapshot
          - rds:CreateDBSnapshot
          - rds:DeleteDBCluster
          - rds:DeleteDBClusterParameterGroup
          - rds:DeleteDBInstance
          - rds:DeleteDBParameterGroup
          - rds:DeleteDBSubnetGroup
          - rds:DeleteEventSubscription
          - rds:DeleteGlobalCluster
          - rds:DescribeDBClusters
          - rds:DescribeDBInstances
          - rds:DescribeDBSubnetGroups
          - rds:DescribeEventSubscriptions
          - rds:DescribeGlobalClusters
          - rds:ListTagsForResource
          - rds:ModifyDBCluster
          - rds:ModifyDBInstance
          - rds:ModifyGlobalCluster
          - rds:RemoveFromGlobalCluster
          - rds:RemoveTagsFromResource
          - redshift-serverless:DeleteNamespace
          - redshift-serverless:DeleteWorkgroup
          - redshift-serverless:GetNamespace
          - redshift-serverless:GetWorkgroup
          - resource-explorer-2:DeleteStreamingAccessForService
          - resource-groups:DeleteGroup
          - route53:AssociateVPCWithHostedZone
          - route53:ChangeResourceRecordSets
          - route53:DeleteHostedZone
          - route53:DisassociateVPCFromHostedZone
          - route53:GetChange
          - route53:GetHostedZone
          - route53:ListHostedZonesByName
          - route53:ListHostedZonesByVPC
          - route53:ListResourceRecordSets
          - s3:DeleteAccessPoint
          - s3:DeleteBucket
          - s3:DeleteBucketPolicy
          - s3:DeleteObject
          - s3:GetAccessPoint
          - s3:GetBucketLocation
          - s3:GetBucketPolicy
          - Fn::If:
            - HasExtendedRights
            - s3:GetObject
            - Ref: AWS::NoValue
          - s3:ListBucket
          - Fn::If:
            - HasExtendedRights
            - s3:PutBucketPolicy
            - Ref: AWS::NoValue
          - schemas:DeleteDiscoverer
          - schemas:DeleteRegistry
          - schemas:DeleteResourcePolicy
          - schemas:DeleteSchema
          - schemas:DeleteSchemaVersion
          - schemas:DescribeDiscoverer
          - schemas:DescribeRegistry
          - schemas:DescribeSchema
          - schemas:GetResourcePolicy
          - secretsmanager:DeleteSecret
          - sns:DeleteTopic
          - sns:ListSubscriptions
          - sns:ListSubscriptionsByTopic
          - sns:ListTopics
          - sns:Publish
          - sns:Subscribe
          - sns:Unsubscribe
          - sqs:DeleteQueue
          - sqs:GetQueueAttributes
          - sqs:GetQueueUrl
          - sqs:ListQueues
          - sqs:ListQueueTags
          - ssm:DeleteParameter
          - Fn::If:
            - HasExtendedRights
            - ssm:GetParameter
            - Ref: AWS::NoValue
          - sso-directory:DescribeGroup
          - sso-directory:DescribeUser
          - sso-directory:SearchGroups
          - sso-directory:SearchUsers
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplication
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplicationAccessScope
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplicationAssignment
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplicationAuthenticationMethod
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplicationGrant
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteManagedApplicationInstance
            - Ref: AWS::NoValue
          - sso:DescribeInstance
          - sso:DescribeRegisteredRegions
          - Fn::If:
            - HasExtendedRights
            - sso:DisassociateProfile
            - Ref: AWS::NoValue
          - sso:GetManagedApplicationInstance
          - sso:GetProfile
          - sso:ListApplicationAssignments
          - sso:ListDirectoryAssociations
          - sso:ListInstances
          - sso:ListProfiles
          - states:DescribeStateMachine
          - states:StopExecution
          - sts:GetCallerIdentity
          - vpc-lattice:DeleteResourceGateway
          - vpc-lattice:DeleteServiceNetwork
          - vpc-lattice:DeleteServiceNetworkResourceAssociation
          - vpc-lattice:GetResourceGateway
          - vpc-lattice:GetServiceNetwork
          - vpc-lattice:GetServiceNetworkResourceAssociation
          Resource: '*'
  DeleteRole3:
    Type: AWS::IAM::Role
    Properties:
      PermissionsBoundary:
        Fn::If:
        - HasPermissionsBoundary
        - Ref: PermissionsBoundaryArn
        - Ref: AWS::NoValue
      Description: Cloud Control deletes resources for Ebb with this role
      AssumeRolePolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Effect: Allow
          Principal:
            Service: cloudformation.amazonaws.com
          Action: sts:AssumeRole
      ManagedPolicyArns:
      - Fn::If:
        - HasExtraDeletePolicy
        - Ref: ExtraDeletePolicyArn
        - Ref: AWS::NoValue
      RoleName:
        Fn::Sub: ${AWS::StackName}-${AWS::Region}-delete-3
      Policies:
      - PolicyName: keep-app-and-state
        PolicyDocument:
          Version: '2012-10-17'
          Statement:
          - Sid: KeepStateBucket
            Effect: Deny
            Action:
            - s3:DeleteBucket
            - s3:DeleteBucketPolicy
            - s3:PutBucketPolicy
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: KeepState
            Effect: Deny
            Action:
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            Resource:
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/state.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*/lock.json
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
            - Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/ebb/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: WriteNoState
            Effect: Deny
            Action: s3:PutObject
            Resource:
              Fn::Sub:
              - arn:${AWS::Partition}:s3:::${Bucket}/*
              - Bucket:
                  Fn::If:
                  - HasStateBucket
                  - Ref: StateBucket
                  - Fn::Sub: cdkd-state-${AWS::AccountId}*
          - Sid: KeepSecretValues
            Effect: Deny
            Action:
            - secretsmanager:BatchGetSecretValue
            - secretsmanager:GetSecretValue
            - secretsmanager:PutSecretValue
            - secretsmanager:UpdateSecret
            Resource: '*'
          - Sid: KeepAppRoles
            Effect: Deny
            Action:
            - iam:DeleteRole
            - iam:DeleteRolePolicy
            - iam:DetachRolePolicy
            - iam:UntagRole
            Resource:
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-planner
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-worker
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-lock-keeper
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-finalizer
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-console
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-operator
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-teardown-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-segment-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-keeper-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-sweep-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-notify-machine
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-trigger
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-schedule
            - Fn::If:
              - HasRepository
              - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-github
              - Ref: AWS::NoValue
            - Fn::Sub: arn:*:iam::*:role/${AWS::StackName}-${AWS::Region}-delete-?
          - Sid: KeepApp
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
            - Fn::Sub: arn:*:cloudformation:${AWS::Region}:*:stack/${AWS::StackName}/*
            - Fn::Sub: arn:*:cloudformation:${AWS::Region}:*:stack/ebb-artifacts/*
            - Fn::Sub: arn:*:events:${AWS::Region}:*:event-bus/${AWS::StackName}
            - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended
            - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}-ended-badly
            - Fn::Sub: arn:*:events:${AWS::Region}:*:rule/${AWS::StackName}/${AWS::StackName}-requested
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-planner:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-worker:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-lock-keeper:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-finalizer:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-console:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-operator:*
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query
            - Fn::Sub: arn:*:lambda:${AWS::Region}:*:function:${AWS::StackName}-query:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-planner:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-worker:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-lock-keeper:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-finalizer:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-console:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-operator:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/lambda/${AWS::StackName}-query:*
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}
            - Fn::Sub: arn:*:logs:${AWS::Region}:*:log-group:/aws/vendedlogs/states/${AWS::StackName}:*
            - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule/default/${AWS::StackName}-nightly
            - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule/${AWS::StackName}/*
            - Fn::Sub: arn:*:scheduler:${AWS::Region}:*:schedule-group/${AWS::StackName}
            - Fn::If:
              - HasMail
              - Fn::Sub: arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-results
              - Ref: AWS::NoValue
            - Fn::If:
              - HasMail
              - Fn::Sub: arn:*:sns:${AWS::Region}:*:${AWS::StackName}-mail-alarms
              - Ref: AWS::NoValue
            - Fn::Sub: arn:*:sqs:${AWS::Region}:*:${AWS::StackName}-undelivered
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-teardown
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-segment
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-keeper
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-sweep
            - Fn::Sub: arn:*:states:${AWS::Region}:*:stateMachine:${AWS::StackName}-notify
          - Sid: KeepCode
            Effect: Deny
            Action:
            - s3:DeleteBucket
            - s3:DeleteBucketPolicy
            - s3:DeleteObject
            - s3:DeleteObjectVersion
            - s3:PutBucketPolicy
            - s3:PutObject
            Resource:
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.zip
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}*.asl.json
            - Fn::Sub: arn:${AWS::Partition}:s3:::${ArtifactBucket}/${ArtifactPrefix}ebb-linux-x86_64
      - PolicyName: keep-protected
        PolicyDocument:
          Fn::Sub:
          - '{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":["ec2:DeleteVolume","kms:DisableKey","kms:ScheduleKeyDeletion","rds:DeleteDBCluster","rds:DeleteDBClusterSnapshot","rds:DeleteDBInstance","rds:DeleteDBSnapshot","redshift-serverless:DeleteNamespace","redshift:DeleteCluster","s3:DeleteBucket","s3express:DeleteBucket","s3tables:DeleteTable","s3tables:DeleteTableBucket","s3vectors:DeleteIndex","s3vectors:DeleteVectorBucket","secretsmanager:DeleteSecret","secretsmanager:RemoveRegionsFromReplication","sqs:DeleteQueue","ssm:DeleteParameter","timestream-influxdb:DeleteDbInstance","timestream:DeleteDatabase","timestream:DeleteTable","s3:DeleteObject","s3:DeleteObjectVersion"],"Resource":"*","Condition":{"Null":{"aws:ResourceTag/ebb:protect":"false"},"StringNotEqualsIgnoreCase":{"aws:ResourceTag/ebb:protect":"false"}}},{"Effect":"Deny","Action":["ec2:DeleteVolume","kms:DisableKey","kms:ScheduleKeyDeletion","rds:DeleteDBCluster","rds:DeleteDBClusterSnapshot","rds:DeleteDBInstance","rds:DeleteDBSnapshot","redshift-serverless:DeleteNamespace","redshift:DeleteCluster","s3:DeleteBucket","s3express:DeleteBucket","s3tables:DeleteTable","s3tables:DeleteTableBucket","s3vectors:DeleteIndex","s3vectors:DeleteVectorBucket","secretsmanager:DeleteSecret","secretsmanager:RemoveRegionsFromReplication","sqs:DeleteQueue","ssm:DeleteParameter","timestream-influxdb:DeleteDbInstance","timestream:DeleteDatabase","timestream:DeleteTable","s3:DeleteObject","s3:DeleteObjectVersion"],"Resource":"*","Condition":${OwnTag}}]}'
          - OwnTag:
              Fn::If:
              - ProtectTagHasValue
              - Fn::Sub:
                - '{"StringEqualsIgnoreCase":{"aws:ResourceTag/${Key}":["${Value}","${Value}=${Rest}"]}}'
                - Key:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
                  Value:
                    Fn::Select:
                    - 1
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
                  Rest:
                    Fn::Select:
                    - 2
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
              - Fn::Sub:
                - '{"Null":{"aws:ResourceTag/${Key}":"false"},"StringNotEqualsIgnoreCase":{"aws:ResourceTag/${Key}":"false"}}'
                - Key:
                    Fn::Select:
                    - 0
                    - Fn::Split:
                      - '='
                      - Fn::Join:
                        - '='
                        - Fn::Split:
                          - '= '
                          - Fn::Join:
                            - '='
                            - Fn::Split:
                              - ' ='
                              - Fn::Join:
                                - ''
                                - - Ref: ProtectTag
                                  - ==
  DeleteRole3Policy1:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole3
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - acm-pca:DescribeCertificateAuthority
          - acm-pca:GetCertificate
          - acm-pca:GetCertificateAuthorityCertificate
          - acm-pca:IssueCertificate
          - acm:RemoveCertificateRelation
          - amplify:DisassociateWebACL
          - amplify:GetWebACLForResource
          - amplifygen3:DisassociateWebACL
          - amplifygen3:GetWebACLForResource
          - apigateway:DELETE
          - apigateway:GET
          - apigateway:PATCH
          - apigateway:POST
          - apigateway:PUT
          - apigateway:SetWebACL
          - apigateway:UpdateRestApiPolicy
          - app-integrations:DeleteDataIntegrationAssociation
          - appflow:DeleteFlow
          - appflow:StopFlow
          - apprunner:AssociateWebAcl
          - apprunner:DescribeWebAclForService
          - apprunner:DisassociateWebAcl
          - appsync:AssociateWebACL
          - appsync:DisassociateWebACL
          - appsync:GetWebACLForResource
          - appsync:SetWebACL
          - bedrock-agentcore:GatewayAssociateWebACL
          - bedrock-agentcore:GatewayDisassociateWebACL
          - bedrock-agentcore:GatewayGetWebACLForResource
          - chime:DeleteAppInstance
          - chime:DeleteAppInstanceUser
          - chime:DescribeAppInstance
          - chime:ListAppInstanceUsers
          - cloudformation:DeleteStack
          - Fn::If:
            - HasExtendedRights
            - cloudformation:DeleteStackInstances
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudformation:DeleteStackSet
            - Ref: AWS::NoValue
          - cloudformation:DescribeOrganizationsAccess
          - cloudformation:DescribeStackEvents
          - cloudformation:DescribeStackInstance
          - cloudformation:DescribeStacks
          - cloudformation:DescribeStackSet
          - cloudformation:DescribeStackSetOperation
          - cloudformation:GetTemplate
          - cloudformation:ListStackInstances
          - cloudformation:ListStacks
          - cloudformation:ListStackSetOperationResults
          - cloudformation:ListStackSetOperations
          - cloudformation:ListStackSets
          - Fn::If:
            - HasExtendedRights
            - cloudformation:RollbackStack
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudformation:StopStackSetOperation
            - Ref: AWS::NoValue
          - cloudformation:TagResource
          - cloudformation:UntagResource
          - Fn::If:
            - HasExtendedRights
            - cloudformation:UpdateStack
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - cloudformation:UpdateStackSet
            - Ref: AWS::NoValue
          - cognito-idp:AssociateWebACL
          - cognito-idp:DescribeUserPool
          - cognito-idp:DisassociateWebACL
          - cognito-idp:GetWebACLForResource
          - cognito-idp:ListUserPoolClients
          - Fn::If:
            - HasExtendedRights
            - config:DeleteServiceLinkedConfigurationRecorder
            - Ref: AWS::NoValue
          - config:GetConnector
          - Fn::If:
            - HasExtendedRights
            - config:PutThirdPartyServiceLinkedConfigurationRecorder
            - Ref: AWS::NoValue
          - connect:DeleteAnalyticsDashboard
          - ds:DescribeDirectories
          - ds:UnauthorizeApplication
          - ds:UpdateAuthorizedApplication
          - dynamodb:DeleteItem
          - dynamodb:Query
          - ec2:AllocateAddress
          - ec2:AssociateAddress
          - ec2:AssociateVerifiedAccessInstanceWebAcl
          - ec2:AttachNetworkInterface
          - ec2:DeleteClientVpnEndpoint
          - ec2:DeleteNetworkInterface
          - ec2:DeleteNetworkInterfacePermission
          - ec2:DeleteRoute
          - ec2:DeleteSecurityGroup
          - ec2:DeleteTags
          - ec2:DeleteTransitGateway
          - ec2:DeleteTransitGatewayVpcAttachment
          - ec2:DeleteVolume
          - ec2:DeleteVpcEndpoints
          - ec2:DeleteVpcEndpointServiceConfigurations
          - ec2:DescribeAccountAttributes
          - ec2:DescribeAddresses
          - ec2:DescribeAvailabilityZones
          - ec2:DescribeImages
          - ec2:DescribeInstances
          - ec2:DescribeInstanceStatus
          - ec2:DescribeInstanceTypeOfferings
          - ec2:DescribeInstanceTypes
          - ec2:DescribeInternetGateways
          - ec2:DescribeLaunchTemplates
          - ec2:DescribeLaunchTemplateVersions
          - ec2:DescribeNetworkInterfaces
          - ec2:DescribeRouteTables
          - ec2:DescribeSecurityGroups
          - ec2:DescribeSubnets
          - ec2:DescribeTransitGateways
          - ec2:DescribeTransitGatewayVpcAttachments
          - ec2:DescribeVerifiedAccessInstanceWebAclAssociations
          - ec2:DescribeVolumes
          - ec2:DescribeVpcAttribute
          - ec2:DescribeVpcEndpoints
          - ec2:DescribeVpcEndpointServiceConfigurations
          - ec2:DescribeVpcs
          - ec2:DetachVolume
          - ec2:DisassociateAddress
          - ec2:DisassociateVerifiedAccessInstanceWebAcl
          - ec2:GetVerifiedAccessInstanceWebAcl
          - ec2:RevokeSecurityGroupIngress
          - ec2:TerminateInstances
          - eks:DeleteAccessEntry
          - eks:DescribeAccessEntry
          - eks:DescribeCluster
          - eks:DisassociateAccessPolicy
          - eks:ListAssociatedAccessPolicies
          - elasticloadbalancing:AddTags
          - elasticloadbalancing:DeleteListener
          - elasticloadbalancing:DeleteLoadBalancer
          - elasticloadbalancing:DeleteTargetGroup
          - elasticloadbalancing:DeleteWebACLAssociation
          - elasticloadbalancing:DescribeListeners
          - elasticloadbalancing:DescribeTags
          - elasticloadbalancing:DescribeTargetGroups
          - elasticloadbalancing:DescribeTargetHealth
          - elasticloadbalancing:GetLoadBalancerWebACL
          - elasticloadbalancing:RegisterTargets
          - elasticloadbalancing:SetWebACL
          - events:DeleteApiDestination
          - events:DeleteConnection
          - events:DeleteRule
          - events:DescribeRule
          - events:ListApiDestinations
          - events:ListTargetsByRule
          - events:PutRule
          - events:RemoveTargets
          - firehose:DeleteDeliveryStream
          - firehose:UntagDeliveryStream
          - glue:GetTable
          - iam:DeleteRole
          - iam:DeleteRolePolicy
          - iam:DeleteServiceLinkedRole
          - iam:DetachRolePolicy
          - iam:GetGroup
          - iam:GetInstanceProfile
          - iam:GetRole
          - iam:GetSAMLProvider
          - iam:GetServiceLinkedRoleDeletionStatus
          - iam:GetUser
          - iam:ListAttachedRolePolicies
          - iam:ListRolePolicies
          - iam:ListRoles
          - Fn::If:
            - HasExtendedRights
            - identitystore:DeleteIdentityStore
            - Ref: AWS::NoValue
          - identitystore:DescribeUser
          - identitystore:ListUsers
          - kms:CancelKeyDeletion
          - kms:Decrypt
          - kms:DeleteAlias
          - kms:DeleteCustomKeyStore
          - kms:DeleteImportedKeyMaterial
          - kms:DescribeCustomKeyStores
          - kms:DescribeKey
          - kms:DisableKey
          - kms:DisableKeyRotation
          - kms:EnableKey
          - kms:EnableKeyRotation
          - kms:Encrypt
          - kms:GenerateDataKey
          - kms:GetKeyPolicy
          - kms:GetKeyRotationStatus
          - kms:GetParametersForImport
          - kms:GetPublicKey
          - kms:ListAliases
          - kms:ListGrants
          - kms:ListKeyPolicies
          - kms:ListKeyRotations
          - kms:ListKeys
          - kms:ListResourceTags
          - kms:ListRetirableGrants
          - kms:RetireGrant
          - kms:RevokeGrant
          - kms:ScheduleKeyDeletion
          - kms:Sign
          - kms:TagResource
          - kms:UntagResource
          - kms:UpdateAlias
          - kms:UpdateCustomKeyStore
          - kms:UpdateKeyDescription
          - kms:UpdatePrimaryRegion
          - lakeformation:ListPermissions
          - lakeformation:RevokePermissions
          - lambda:DeleteFunction
          - lambda:DeleteLayerVersion
          - lambda:GetFunctionConfiguration
          - lambda:RemovePermission
          - logs:DeleteDestination
          - logs:DeleteLogDelivery
          - logs:DeleteLogStream
          - logs:GetLogDelivery
          - logs:ListLogDeliveries
          - logs:UpdateLogDelivery
          - mobiletargeting:DeleteInAppTemplate
          - mobiletargeting:GetInAppTemplate
          - sso:ListApplicationAssignments
          - states:ListStateMachineVersions
          - wafv2:GetPermissionPolicy
          Resource: '*'
  DeleteRole3Policy2:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole3
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - connect:DeleteAnalyticsWidget
          - connect:DeleteContactFlowAlias
          - connect:UntagResource
          - datazone:DeleteDesignation
          - datazone:GetDesignation
          - datazone:UpdateDesignation
          - Fn::If:
            - HasExtendedRights
            - organizations:DeregisterDelegatedAdministrator
            - Ref: AWS::NoValue
          - organizations:DescribeAccount
          - organizations:DescribeOrganization
          - organizations:DescribeOrganizationalUnit
          - Fn::If:
            - HasExtendedRights
            - organizations:EnableAWSServiceAccess
            - Ref: AWS::NoValue
          - organizations:ListAWSServiceAccessForOrganization
          - organizations:ListDelegatedAdministrators
          - organizations:ListDelegatedServicesForAccount
          - organizations:ListParents
          - organizations:ListRoots
          - panorama:DeletePackage
          - panorama:DeregisterPackageVersion
          - panorama:DescribeApplicationInstance
          - panorama:DescribeApplicationInstanceDetails
          - panorama:DescribePackage
          - panorama:DescribePackageVersion
          - panorama:RemoveApplicationInstance
          - payment-cryptography:DeleteAlias
          - payment-cryptography:DeleteKey
          - payment-cryptography:GetKey
          - pca-connector-ad:DeleteConnector
          - pca-connector-ad:DeleteDirectoryRegistration
          - pca-connector-ad:DeleteServicePrincipalName
          - pca-connector-ad:DeleteTemplate
          - pca-connector-ad:DeleteTemplateGroupAccessControlEntry
          - pca-connector-ad:GetConnector
          - pca-connector-ad:GetDirectoryRegistration
          - pca-connector-ad:GetServicePrincipalName
          - pca-connector-ad:GetTemplate
          - pca-connector-ad:GetTemplateGroupAccessControlEntry
          - pca-connector-ad:UntagResource
          - pca-connector-scep:DeleteChallenge
          - pca-connector-scep:DeleteConnector
          - pca-connector-scep:GetChallengeMetadata
          - pca-connector-scep:GetConnector
          - pca-connector-scep:UntagResource
          - pcs:DeleteCluster
          - pcs:DeleteComputeNodeGroup
          - pcs:DeleteQueue
          - pcs:GetCluster
          - pcs:GetComputeNodeGroup
          - pcs:GetQueue
          - pcs:ListTagsForResource
          - pcs:TagResource
          - pcs:UntagResource
          - personalize:DeleteCampaign
          - personalize:DeleteDataset
          - personalize:DeleteDatasetGroup
          - personalize:DeleteEventTracker
          - personalize:DeleteFilter
          - personalize:DeleteMetricAttribution
          - personalize:DeleteRecommender
          - personalize:DeleteSchema
          - personalize:DeleteSolution
          - personalize:DescribeCampaign
          - personalize:DescribeDataset
          - personalize:DescribeDatasetGroup
          - personalize:DescribeEventTracker
          - personalize:DescribeFilter
          - personalize:DescribeMetricAttribution
          - personalize:DescribeRecommender
          - personalize:DescribeSchema
          - personalize:DescribeSolution
          - pi:DeletePerformanceAnalysisReport
          - pi:GetPerformanceAnalysisReport
          - pi:ListTagsForResource
          - pipes:DeletePipe
          - pipes:DescribePipe
          - pipes:UntagResource
          - polly:DeleteLexicon
          - polly:GetLexicon
          - pricingplanmanager:CancelSubscription
          - pricingplanmanager:CancelSubscriptionChange
          - pricingplanmanager:GetSubscription
          - proton:DeleteEnvironmentAccountConnection
          - proton:DeleteEnvironmentTemplate
          - proton:DeleteServiceTemplate
          - proton:GetEnvironmentAccountConnection
          - proton:GetEnvironmentTemplate
          - proton:GetServiceTemplate
          - proton:ListTagsForResource
          - proton:TagResource
          - proton:UntagResource
          - qbusiness:DeleteApplication
          - qbusiness:DeleteDataAccessor
          - qbusiness:DeleteDataSource
          - qbusiness:DeleteIndex
          - qbusiness:DeletePlugin
          - qbusiness:DeleteRetriever
          - qbusiness:DeleteWebExperience
          - qbusiness:DisassociatePermission
          - qbusiness:GetApplication
          - qbusiness:GetDataAccessor
          - qbusiness:GetDataSource
          - qbusiness:GetIndex
          - qbusiness:GetPlugin
          - qbusiness:GetRetriever
          - qbusiness:GetWebExperience
          - qbusiness:PutResourcePolicy
          - qldb:CancelJournalKinesisStream
          - qldb:DescribeJournalKinesisStream
          - quicksight:DeleteAccountCustomization
          - Fn::If:
            - HasExtendedRights
            - quicksight:DeleteAccountSubscription
            - Ref: AWS::NoValue
          - quicksight:DeleteActionConnector
          - quicksight:DeleteAgent
          - quicksight:DeleteAnalysis
          - quicksight:DeleteApprovalPolicy
          - quicksight:DeleteBrand
          - quicksight:DeleteCustomPermissions
          - quicksight:DeleteDashboard
          - quicksight:DeleteDataSet
          - quicksight:DeleteDataSetRefreshProperties
          - quicksight:DeleteDataSource
          - quicksight:DeleteDlpSetting
          - quicksight:DeleteFlow
          - quicksight:DeleteFolder
          - quicksight:DeleteGroup
          - quicksight:DeleteIAMPolicyAssignment
          - quicksight:DeleteKnowledgeBase
          - quicksight:DeleteLimitsProfile
          - quicksight:DeleteOAuthClientApplication
          - quicksight:DeleteRefreshSchedule
          - quicksight:DeleteSpace
          - quicksight:DeleteTemplate
          - quicksight:DeleteTheme
          - quicksight:DeleteTopic
          - quicksight:DeleteVPCConnection
          - quicksight:DescribeAccountSettings
          - quicksight:DescribeAccountSubscription
          - quicksight:DescribeActionConnector
          - quicksight:DescribeActionConnectorPermissions
          - quicksight:DescribeAgent
          - quicksight:DescribeAgentPermissions
          - quicksight:DescribeAnalysis
          - quicksight:DescribeAnalysisPermissions
          - quicksight:DescribeApprovalPolicy
          - quicksight:DescribeBrand
          - quicksight:DescribeDashboard
          - quicksight:DescribeDashboardPermissions
          - quicksight:DescribeDataSet
          - quicksight:DescribeDataSetPermissions
          - quicksight:DescribeDataSetRefreshProperties
          - quicksight:DescribeDataSource
          - quicksight:DescribeDataSourcePermissions
          - quicksight:DescribeDlpSetting
          - quicksight:DescribeFlow
          - quicksight:DescribeFolder
          - quicksight:DescribeFolderPermissions
          - quicksight:DescribeGroup
          - quicksight:DescribeIAMPolicyAssignment
          - quicksight:DescribeIngestion
          - quicksight:DescribeKnowledgeBase
          - quicksight:DescribeKnowledgeBasePermissions
          - quicksight:DescribeLimitsProfile
          - quicksight:DescribeOAuthClientApplication
          - quicksight:DescribeRefreshSchedule
          - quicksight:DescribeSpace
          - quicksight:DescribeSpacePermissions
          - quicksight:DescribeTemplate
          - quicksight:DescribeTemplatePermissions
          - quicksight:DescribeTheme
          - quicksight:DescribeThemePermissions
          - quicksight:DescribeVPCConnection
          - quicksight:ListSpaceResources
          - quicksight:ListTagsForResource
          - quicksight:UntagResource
          - quicksight:UpdateAccountSettings
          - ram:DeletePermission
          - ram:DeletePermissionVersion
          - ram:DeleteResourceShare
          - ram:DisassociateResourceShare
          - ram:DisassociateResourceSharePermission
          - ram:GetResourceShareAssociations
          - ram:GetResourceShares
          - ram:ListPermissionAssociations
          - ram:ListSourceAssociations
          - rbin:DeleteRule
          - rbin:GetRule
          Resource: '*'
  DeleteRole3Policy3:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole3
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - rds:AddTagsToResource
          - rds:CreateDBClusterSnapshot
          - rds:CreateDBSnapshot
          - rds:DeleteBlueGreenDeployment
          - rds:DeleteCustomDBEngineVersion
          - rds:DeleteDBCluster
          - rds:DeleteDBClusterEndpoint
          - rds:DeleteDBClusterParameterGroup
          - rds:DeleteDBClusterSnapshot
          - rds:DeleteDBInstance
          - rds:DeleteDBParameterGroup
          - rds:DeleteDBProxy
          - rds:DeleteDBProxyEndpoint
          - rds:DeleteDBShardGroup
          - rds:DeleteDBSnapshot
          - rds:DeleteDBSubnetGroup
          - rds:DeleteEventSubscription
          - rds:DeleteGlobalCluster
          - rds:DeleteIntegration
          - rds:DeleteOptionGroup
          - rds:DescribeBlueGreenDeployments
          - rds:DescribeDBClusterEndpoints
          - rds:DescribeDBClusters
          - rds:DescribeDBClusterSnapshots
          - rds:DescribeDBEngineVersions
          - rds:DescribeDBInstanceAutomatedBackups
          - rds:DescribeDBInstances
          - rds:DescribeDBParameterGroups
          - rds:DescribeDBProxies
          - rds:DescribeDBProxyEndpoints
          - rds:DescribeDBShardGroups
          - rds:DescribeDBSnapshots
          - rds:DescribeDBSubnetGroups
          - rds:DescribeEvents
          - rds:DescribeEventSubscriptions
          - rds:DescribeGlobalClusters
          - rds:DescribeIntegrations
          - rds:DescribeOptionGroups
          - rds:ListTagsForResource
          - rds:ModifyDBCluster
          - rds:ModifyDBInstance
          - rds:ModifyGlobalCluster
          - rds:PromoteReadReplica
          - rds:PromoteReadReplicaDBCluster
          - rds:RemoveFromGlobalCluster
          - rds:RemoveTagsFromResource
          - redshift-serverless:DeleteNamespace
          - redshift-serverless:DeleteSnapshot
          - redshift-serverless:DeleteWorkgroup
          - redshift-serverless:GetExpressConfiguration
          - redshift-serverless:GetNamespace
          - redshift-serverless:GetSnapshot
          - redshift-serverless:GetWorkgroup
          - redshift-serverless:ListTagsForResource
          - redshift-serverless:UntagResource
          - redshift-serverless:UpdateExpressConfiguration
          - redshift:DeleteCluster
          - redshift:DeleteClusterParameterGroup
          - redshift:DeleteClusterSnapshot
          - redshift:DeleteClusterSubnetGroup
          - redshift:DeleteEndpointAccess
          - redshift:DeleteEventSubscription
          - redshift:DeleteIntegration
          - redshift:DeleteQev2IdcApplication
          - redshift:DeleteRedshiftIdcApplication
          - redshift:DeleteResourcePolicy
          - redshift:DeleteScheduledAction
          - redshift:DeleteSnapshotCopyGrant
          - redshift:DeleteSnapshotSchedule
          - redshift:DeleteTags
          - redshift:DeleteUsageLimit
          - redshift:DescribeClusterParameterGroups
          - redshift:DescribeClusterParameters
          - redshift:DescribeClusters
          - redshift:DescribeClusterSnapshots
          - redshift:DescribeClusterSubnetGroups
          - redshift:DescribeEndpointAccess
          - redshift:DescribeEndpointAuthorization
          - redshift:DescribeEventSubscriptions
          - redshift:DescribeIntegrations
          - redshift:DescribeScheduledActions
          - redshift:DescribeSnapshotSchedules
          - redshift:DescribeTags
          - redshift:RevokeEndpointAccess
          - refactor-spaces:DeleteApplication
          - refactor-spaces:DeleteEnvironment
          - refactor-spaces:DeleteRoute
          - refactor-spaces:DeleteService
          - refactor-spaces:GetApplication
          - refactor-spaces:GetEnvironment
          - refactor-spaces:GetRoute
          - refactor-spaces:GetService
          - refactor-spaces:UntagResource
          - rekognition:DeleteCollection
          - rekognition:DeleteDataset
          - rekognition:DeleteProject
          - rekognition:DeleteStreamProcessor
          - rekognition:DescribeDataset
          - rekognition:DescribeProjects
          - rekognition:ListTagsForResource
          - resiliencehub:DeleteApp
          - resiliencehub:DeleteAssertion
          - resiliencehub:DeleteInputSource
          - resiliencehub:DeletePolicy
          - resiliencehub:DeleteResiliencyPolicy
          - resiliencehub:DeleteService
          - resiliencehub:DeleteServiceFunction
          - resiliencehub:DeleteSystem
          - resiliencehub:DeleteTestTemplate
          - resiliencehub:DeleteUserJourney
          - resiliencehub:GetPolicy
          - resiliencehub:GetScoringConfiguration
          - resiliencehub:GetService
          - resiliencehub:GetSystem
          - resiliencehub:ListApps
          - resiliencehub:ListAssertions
          - resiliencehub:ListInputSources
          - Fn::If:
            - HasExtendedRights
            - resiliencehub:PutScoringConfiguration
            - Ref: AWS::NoValue
          - resiliencehub:UntagResource
          - resource-explorer-2:DeleteIndex
          - resource-explorer-2:DeleteView
          - resource-explorer-2:DisassociateDefaultView
          - resource-explorer-2:GetDefaultView
          - resource-explorer-2:GetIndex
          - resource-explorer-2:GetView
          - resource-explorer-2:UntagResource
          - resource-groups:CancelTagSyncTask
          - resource-groups:DeleteGroup
          - resource-groups:UnGroupResources
          - robomaker:DeleteFleet
          - robomaker:DeleteRobot
          - robomaker:DeleteRobotApplication
          - robomaker:DeleteSimulationApplication
          - robomaker:DeregisterRobot
          - robomaker:DescribeRobot
          - robomaker:DescribeRobotApplication
          - robomaker:DescribeSimulationApplication
          - rolesanywhere:DeleteCrl
          - rolesanywhere:DeleteProfile
          - rolesanywhere:DeleteTrustAnchor
          - route53-recovery-control-config:DeleteCluster
          - route53-recovery-control-config:DeleteControlPanel
          - route53-recovery-control-config:DeleteRoutingControl
          - route53-recovery-control-config:DeleteSafetyRule
          - route53-recovery-control-config:DescribeCluster
          - route53-recovery-control-config:DescribeControlPanel
          - route53-recovery-control-config:DescribeRoutingControl
          - route53-recovery-control-config:DescribeSafetyRule
          - route53-recovery-readiness:DeleteCell
          - route53-recovery-readiness:DeleteReadinessCheck
          - route53-recovery-readiness:DeleteRecoveryGroup
          - route53-recovery-readiness:DeleteResourceSet
          - route53-recovery-readiness:GetCell
          - route53-recovery-readiness:GetReadinessCheck
          - route53-recovery-readiness:GetRecoveryGroup
          - route53-recovery-readiness:GetResourceSet
          - route53:ChangeCidrCollection
          - route53:ChangeResourceRecordSets
          - route53:DeactivateKeySigningKey
          - route53:DeleteCidrCollection
          - route53:DeleteHealthCheck
          - route53:DeleteHealthCheckSource
          - route53:DeleteKeySigningKey
          - route53:DeleteQueryLoggingConfig
          - route53:DeleteResourceRecordSetProtections
          - route53:DeleteReusableDelegationSet
          - route53:DeleteTrafficPolicy
          - route53:DeleteTrafficPolicyInstance
          - route53:DisableHostedZoneDNSSEC
          - route53:GetChange
          - route53:GetDNSSEC
          - route53:GetHealthCheckSource
          - route53:GetHostedZone
          - route53:GetReusableDelegationSet
          - route53:GetTrafficPolicyInstance
          - route53:ListCidrBlocks
          - route53:ListHostedZones
          - route53:ListResourceRecordSetProtections
          - route53:ListResourceRecordSets
          - route53:ListTrafficPolicyVersions
          Resource: '*'
  DeleteRole3Policy4:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole3
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - personalize:ListTagsForResource
          - redshift:DescribeClusterDbRevisions
          - redshift:DescribeLoggingStatus
          - redshift:DescribeSnapshotCopyGrant
          - redshift:GetResourcePolicy
          - route53globalresolver:DeleteAccessSource
          - route53globalresolver:DeleteAccessToken
          - route53globalresolver:DeleteCoreNetworkEndpoint
          - route53globalresolver:DeleteDNSView
          - route53globalresolver:DeleteFirewallDomainList
          - route53globalresolver:DeleteFirewallRule
          - route53globalresolver:DeleteGlobalResolver
          - route53globalresolver:DisassociateHostedZone
          - route53globalresolver:GetAccessSource
          - route53globalresolver:GetAccessToken
          - route53globalresolver:GetCoreNetworkEndpoint
          - route53globalresolver:GetDNSView
          - route53globalresolver:GetFirewallDomainList
          - route53globalresolver:GetFirewallRule
          - route53globalresolver:GetGlobalResolver
          - route53globalresolver:GetHostedZoneAssociation
          - route53profiles:DeleteProfile
          - route53profiles:DisassociateProfile
          - route53profiles:DisassociateResourceFromProfile
          - route53profiles:GetProfile
          - route53profiles:GetProfileAssociation
          - route53profiles:GetProfileResourceAssociation
          - route53profiles:ListTagsForResource
          - route53profiles:UntagResource
          - route53resolver:DeleteFirewallDomainList
          - route53resolver:DeleteFirewallRule
          - route53resolver:DeleteFirewallRuleGroup
          - route53resolver:DeleteOutpostResolver
          - route53resolver:DeleteResolverEndpoint
          - route53resolver:DeleteResolverQueryLogConfig
          - route53resolver:DeleteResolverRule
          - route53resolver:DisassociateFirewallRuleGroup
          - route53resolver:DisassociateResolverQueryLogConfig
          - route53resolver:DisassociateResolverRule
          - route53resolver:GetFirewallConfig
          - route53resolver:GetFirewallDomainList
          - route53resolver:GetFirewallRuleGroup
          - route53resolver:GetFirewallRuleGroupAssociation
          - route53resolver:GetOutpostResolver
          - route53resolver:GetResolverEndpoint
          - route53resolver:GetResolverQueryLogConfig
          - route53resolver:GetResolverQueryLogConfigAssociation
          - route53resolver:GetResolverRule
          - route53resolver:GetResolverRuleAssociation
          - route53resolver:ListFirewallRules
          - route53resolver:ListOutpostResolvers
          - route53resolver:ListResolverConfigs
          - route53resolver:ListResolverDnssecConfigs
          - route53resolver:ListResolverEndpoints
          - route53resolver:ListResolverQueryLogConfigAssociations
          - route53resolver:ListResolverQueryLogConfigs
          - route53resolver:ListTagsForResource
          - route53resolver:UntagResource
          - route53resolver:UpdateFirewallConfig
          - route53resolver:UpdateFirewallRuleGroupAssociation
          - route53resolver:UpdateResolverConfig
          - route53resolver:UpdateResolverDnssecConfig
          - rtbfabric:DeleteInboundExternalLink
          - rtbfabric:DeleteLink
          - rtbfabric:DeleteLinkRoutingRule
          - rtbfabric:DeleteOutboundExternalLink
          - rtbfabric:DeleteRequesterGateway
          - rtbfabric:DeleteResponderGateway
          - rtbfabric:DisassociateCertificate
          - rtbfabric:GetCertificateAssociation
          - rtbfabric:GetInboundExternalLink
          - rtbfabric:GetLink
          - rtbfabric:GetLinkRoutingRule
          - rtbfabric:GetOutboundExternalLink
          - rtbfabric:GetRequesterGateway
          - rtbfabric:GetResponderGateway
          - rtbfabric:ListCertificateAssociations
          - rum:BatchDeleteRumMetricDefinitions
          - rum:BatchGetRumMetricDefinitions
          - rum:DeleteAppMonitor
          - rum:DeleteResourcePolicy
          - rum:DeleteRumMetricsDestination
          - rum:GetAppMonitor
          - rum:GetResourcePolicy
          - rum:ListRumMetricsDestinations
          - rum:ListTagsForResource
          - rum:PutResourcePolicy
          - rum:UntagResource
          - s3-outposts:DeleteAccessPoint
          - s3-outposts:DeleteAccessPointPolicy
          - s3-outposts:DeleteBucket
          - s3-outposts:DeleteBucketPolicy
          - s3-outposts:DeleteEndpoint
          - s3-outposts:GetBucketPolicy
          - s3:DeleteAccessGrant
          - s3:DeleteAccessGrantsInstance
          - s3:DeleteAccessGrantsLocation
          - s3:DeleteAccessPoint
          - s3:DeleteAccessPointForObjectLambda
          - s3:DeleteAccessPointPolicy
          - s3:DeleteAccessPointPolicyForObjectLambda
          - s3:DeleteBucket
          - s3:DeleteBucketPolicy
          - s3:DeleteMultiRegionAccessPoint
          - s3:DeleteObject
          - s3:DeleteObjectVersion
          - s3:DeleteObjectVersionTagging
          - s3:DeleteStorageLensConfiguration
          - s3:DeleteStorageLensConfigurationTagging
          - s3:DeleteStorageLensGroup
          - s3:DescribeMultiRegionAccessPointOperation
          - s3:DissociateAccessGrantsIdentityCenter
          - s3:GetAccessGrantsInstance
          - s3:GetAccessPoint
          - s3:GetAccessPointConfigurationForObjectLambda
          - s3:GetAccessPointForObjectLambda
          - s3:GetAccessPointPolicy
          - s3:GetAccessPointPolicyForObjectLambda
          - s3:GetAccessPointPolicyStatusForObjectLambda
          - s3:GetBucketLocation
          - s3:GetBucketPolicy
          - s3:GetMultiRegionAccessPoint
          - s3:GetMultiRegionAccessPointPolicy
          - s3:GetMultiRegionAccessPointPolicyStatus
          - Fn::If:
            - HasExtendedRights
            - s3:GetObject
            - Ref: AWS::NoValue
          - s3:GetObjectAcl
          - Fn::If:
            - HasExtendedRights
            - s3:GetObjectVersion
            - Ref: AWS::NoValue
          - s3:ListAllMyBuckets
          - s3:ListBucket
          - s3:ListBucketVersions
          - s3:ListTagsForResource
          - s3:PutBucketLogging
          - Fn::If:
            - HasExtendedRights
            - s3:PutBucketPolicy
            - Ref: AWS::NoValue
          - s3:PutMultiRegionAccessPointPolicy
          - s3express:DeleteAccessPoint
          - s3express:DeleteAccessPointPolicy
          - s3express:DeleteAccessPointScope
          - s3express:DeleteBucket
          - s3express:DeleteBucketPolicy
          - s3express:GetBucketPolicy
          - s3express:ListAllMyDirectoryBuckets
          - s3files:DeleteAccessPoint
          - s3files:DeleteFileSystem
          - s3files:DeleteFileSystemPolicy
          - s3files:DeleteMountTarget
          - s3files:GetAccessPoint
          - s3files:GetFileSystem
          - s3files:GetFileSystemPolicy
          - s3files:GetMountTarget
          - s3tables:DeleteNamespace
          - s3tables:DeleteStorageLensConfiguration
          - s3tables:DeleteTable
          - s3tables:DeleteTableBucket
          - s3tables:DeleteTableBucketPolicy
          - s3tables:DeleteTablePolicy
          - s3tables:GetTable
          - s3tables:GetTableBucket
          - s3tables:GetTableBucketPolicy
          - s3tables:GetTableMaintenanceConfiguration
          - s3tables:GetTablePolicy
          - s3tables:GetTableStorageClass
          - s3tables:ListTagsForResource
          - s3vectors:DeleteIndex
          - s3vectors:DeleteVectorBucket
          - s3vectors:DeleteVectorBucketPolicy
          - s3vectors:GetIndex
          - s3vectors:GetVectorBucket
          - s3vectors:GetVectorBucketLogging
          - s3vectors:GetVectorBucketPolicy
          - s3vectors:ListTagsForResource
          - synthetics:DescribeCanaries
          - synthetics:ListGroupResources
          - synthetics:ListTagsForResource
          - transcribe:GetCallAnalyticsCategory
          Resource: '*'
  DeleteRole3Policy5:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole3
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - sagemaker:AddTags
          - sagemaker:DeleteAction
          - sagemaker:DeleteAIWorkloadConfig
          - sagemaker:DeleteAlgorithm
          - sagemaker:DeleteApp
          - sagemaker:DeleteAppImageConfig
          - sagemaker:DeleteArtifact
          - sagemaker:DeleteCluster
          - sagemaker:DeleteClusterExtension
          - sagemaker:DeleteClusterSchedulerConfig
          - sagemaker:DeleteCodeRepository
          - sagemaker:DeleteComputeQuota
          - sagemaker:DeleteContext
          - sagemaker:DeleteDataQualityJobDefinition
          - sagemaker:DeleteDeviceFleet
          - sagemaker:DeleteDomain
          - sagemaker:DeleteEndpoint
          - sagemaker:DeleteEndpointConfig
          - sagemaker:DeleteEndpointPolicy
          - sagemaker:DeleteExperiment
          - sagemaker:DeleteFeatureGroup
          - sagemaker:DeleteHub
          - sagemaker:DeleteHumanTaskUi
          - sagemaker:DeleteImage
          - sagemaker:DeleteImageVersion
          - sagemaker:DeleteInferenceComponent
          - sagemaker:DeleteInferenceExperiment
          - sagemaker:DeleteInferenceRouter
          - sagemaker:DeleteMlflowApp
          - sagemaker:DeleteMlflowTrackingServer
          - sagemaker:DeleteModel
          - sagemaker:DeleteModelBiasJobDefinition
          - sagemaker:DeleteModelCard
          - sagemaker:DeleteModelExplainabilityJobDefinition
          - sagemaker:DeleteModelPackage
          - sagemaker:DeleteModelPackageGroup
          - sagemaker:DeleteModelPackageGroupPolicy
          - sagemaker:DeleteModelQualityJobDefinition
          - sagemaker:DeleteMonitoringSchedule
          - sagemaker:DeleteNotebookInstance
          - sagemaker:DeleteNotebookInstanceLifecycleConfig
          - sagemaker:DeletePartnerApp
          - sagemaker:DeletePipeline
          - sagemaker:DeleteProcessingJob
          - sagemaker:DeleteProject
          - sagemaker:DeleteSpace
          - sagemaker:DeleteStudioLifecycleConfig
          - sagemaker:DeleteTags
          - sagemaker:DeleteTrialComponent
          - sagemaker:DeleteUserProfile
          - sagemaker:DeleteWorkforce
          - sagemaker:DeleteWorkteam
          - sagemaker:DeregisterDevices
          - sagemaker:DescribeAction
          - sagemaker:DescribeAIWorkloadConfig
          - sagemaker:DescribeAlgorithm
          - sagemaker:DescribeApp
          - sagemaker:DescribeAppImageConfig
          - sagemaker:DescribeArtifact
          - sagemaker:DescribeCluster
          - sagemaker:DescribeClusterExtension
          - sagemaker:DescribeClusterSchedulerConfig
          - sagemaker:DescribeComputeQuota
          - sagemaker:DescribeContext
          - sagemaker:DescribeDomain
          - sagemaker:DescribeEndpoint
          - sagemaker:DescribeExperiment
          - sagemaker:DescribeFeatureGroup
          - sagemaker:DescribeHub
          - sagemaker:DescribeHumanTaskUi
          - sagemaker:DescribeImage
          - sagemaker:DescribeImageVersion
          - sagemaker:DescribeInferenceComponent
          - sagemaker:DescribeInferenceExperiment
          - sagemaker:DescribeInferenceRouter
          - sagemaker:DescribeMlflowApp
          - sagemaker:DescribeMlflowTrackingServer
          - sagemaker:DescribeModelCard
          - sagemaker:DescribeModelPackage
          - sagemaker:DescribeModelPackageGroup
          - sagemaker:DescribeMonitoringSchedule
          - sagemaker:DescribeNotebookInstance
          - sagemaker:DescribePartnerApp
          - sagemaker:DescribeProcessingJob
          - sagemaker:DescribeProject
          - sagemaker:DescribeSpace
          - sagemaker:DescribeStudioLifecycleConfig
          - sagemaker:DescribeTrialComponent
          - sagemaker:DescribeUserProfile
          - sagemaker:DescribeWorkforce
          - sagemaker:GetEndpointPolicy
          - sagemaker:GetModelPackageGroupPolicy
          - sagemaker:ListTags
          - sagemaker:StopInferenceExperiment
          - sagemaker:StopNotebookInstance
          - sagemaker:StopProcessingJob
          - scheduler:DeleteSchedule
          - scheduler:DeleteScheduleGroup
          - scheduler:GetScheduleGroup
          - scheduler:ListTagsForResource
          - scn:DeleteDataIntegrationFlow
          - scn:DeleteDataLakeDataset
          - scn:DeleteDataLakeNamespace
          - scn:DeleteInstance
          - scn:DeleteSSOApplication
          - scn:GetDataIntegrationFlow
          - scn:GetDataLakeDataset
          - scn:GetDataLakeNamespace
          - scn:GetInstance
          - scn:ListTagsForResource
          - sdb:DeleteDomain
          - sdb:DomainMetadata
          - secretsmanager:CancelRotateSecret
          - secretsmanager:DeleteResourcePolicy
          - secretsmanager:DeleteSecret
          - secretsmanager:DescribeSecret
          - secretsmanager:GetResourcePolicy
          - secretsmanager:RemoveRegionsFromReplication
          - securityagent:BatchDeletePentests
          - securityagent:BatchDeleteSecurityRequirements
          - securityagent:BatchGetAgentSpaces
          - securityagent:BatchGetPentests
          - securityagent:BatchGetTargetDomains
          - securityagent:DeleteAgentSpace
          - securityagent:DeleteApplication
          - securityagent:DeleteArtifact
          - securityagent:DeleteIntegration
          - securityagent:DeletePrivateConnection
          - securityagent:DeleteSecurityRequirementPack
          - securityagent:DeleteTargetDomain
          - securityagent:DescribePrivateConnection
          - securityagent:GetApplication
          - securityagent:GetArtifact
          - securityagent:GetIntegration
          - securityagent:GetSecurityRequirementPack
          - securityagent:ListSecurityRequirements
          - securityagent:ListTagsForResource
          - Fn::If:
            - HasExtendedRights
            - securityhub:BatchDeleteAutomationRules
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:BatchDisableStandards
            - Ref: AWS::NoValue
          - securityhub:BatchGetAutomationRules
          - securityhub:BatchGetSecurityControls
          - Fn::If:
            - HasExtendedRights
            - securityhub:DeleteActionTarget
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DeleteAggregatorV2
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DeleteAutomationRuleV2
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DeleteConfigurationPolicy
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DeleteConnector
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DeleteConnectorV2
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DeleteFindingAggregator
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DeleteInsight
            - Ref: AWS::NoValue
          - securityhub:DescribeOrganizationConfiguration
          - securityhub:DescribeSecurityHubV2
          - securityhub:DescribeStandardsControls
          - Fn::If:
            - HasExtendedRights
            - securityhub:DisableImportFindingsForProduct
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DisableOrganizationAdminAccount
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DisableSecurityHub
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:DisableSecurityHubV2
            - Ref: AWS::NoValue
          - securityhub:GetAutomationRuleV2
          - securityhub:GetConfigurationPolicy
          - securityhub:GetConfigurationPolicyAssociation
          - securityhub:GetConnector
          - securityhub:GetConnectorV2
          - securityhub:GetEnabledStandards
          - securityhub:GetInsights
          - securityhub:ListConnectorsV2
          - securityhub:ListEnabledProductsForImport
          - securityhub:ListFindingAggregators
          - Fn::If:
            - HasExtendedRights
            - securityhub:StartConfigurationPolicyDisassociation
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:UpdateOrganizationConfiguration
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:UpdateSecurityControl
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securityhub:UpdateStandardsControl
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securitylake:DeleteAwsLogSource
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securitylake:DeleteDataLake
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securitylake:DeleteSubscriber
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - securitylake:DeleteSubscriberNotification
            - Ref: AWS::NoValue
          - securitylake:GetSubscriber
          - securitylake:ListDataLakeExceptions
          - securitylake:ListDataLakes
          - securitylake:ListLogSources
          - securitylake:ListSubscribers
          - serverlessrepo:DeleteApplication
          Resource: '*'
  DeleteRole3Policy6:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole3
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - servicecatalog:DeleteApplication
          - servicecatalog:DeleteAttributeGroup
          - servicecatalog:DeleteConstraint
          - servicecatalog:DeletePortfolio
          - servicecatalog:DeletePortfolioShare
          - servicecatalog:DeleteProduct
          - servicecatalog:DeleteServiceAction
          - servicecatalog:DeleteTagOption
          - servicecatalog:DescribePortfolio
          - servicecatalog:DescribePortfolioShares
          - servicecatalog:describeRecord
          - servicecatalog:DisassociateAttributeGroup
          - servicecatalog:DisassociatePrincipalFromPortfolio
          - servicecatalog:DisassociateProductFromPortfolio
          - servicecatalog:DisassociateResource
          - servicecatalog:DisassociateServiceActionFromProvisioningArtifact
          - servicecatalog:DisassociateTagOptionFromResource
          - servicecatalog:ListAcceptedPortfolioShares
          - servicecatalog:ListPortfoliosForProduct
          - servicecatalog:ListPrincipalsForPortfolio
          - servicecatalog:ListResourcesForTagOption
          - servicecatalog:ListServiceActionsForProvisioningArtifact
          - servicecatalog:RejectPortfolioShare
          - servicecatalog:terminateProvisionedProduct
          - servicediscovery:DeleteNamespace
          - servicediscovery:DeleteService
          - servicediscovery:DeregisterInstance
          - servicediscovery:GetInstance
          - servicediscovery:GetOperation
          - servicediscovery:GetService
          - ses:DeleteAddonInstance
          - ses:DeleteAddonSubscription
          - ses:DeleteAddressList
          - ses:DeleteArchive
          - ses:DeleteConfigurationSet
          - ses:DeleteConfigurationSetEventDestination
          - ses:DeleteContactList
          - ses:DeleteCustomVerificationEmailTemplate
          - ses:DeleteDedicatedIpPool
          - ses:DeleteEmailIdentity
          - ses:DeleteEmailTemplate
          - ses:DeleteIngressPoint
          - ses:DeleteMultiRegionEndpoint
          - ses:DeleteReceiptFilter
          - ses:DeleteReceiptRule
          - ses:DeleteReceiptRuleSet
          - ses:DeleteRelay
          - ses:DeleteRuleSet
          - ses:DeleteTemplate
          - ses:DeleteTenant
          - ses:DeleteTrafficPolicy
          - ses:DescribeReceiptRule
          - ses:DescribeReceiptRuleSet
          - ses:DisassociateEmailIdentityCertificate
          - ses:GetAccount
          - ses:GetAddonInstance
          - ses:GetAddonSubscription
          - ses:GetAddressList
          - ses:GetArchive
          - ses:GetContactList
          - ses:GetCustomVerificationEmailTemplate
          - ses:GetIngressPoint
          - ses:GetMultiRegionEndpoint
          - ses:GetRelay
          - ses:GetReputationEntity
          - ses:GetRuleSet
          - ses:GetTenant
          - ses:GetTrafficPolicy
          - ses:ListEmailIdentityCertificates
          - ses:ListReceiptFilters
          - ses:ListTenantResources
          - ses:PutAccountVdmAttributes
          - shield:DeleteProtection
          - shield:DeleteProtectionGroup
          - shield:DescribeDRTAccess
          - shield:DescribeEmergencyContactSettings
          - shield:DescribeSubscription
          - shield:DisableProactiveEngagement
          - shield:DisassociateDRTLogBucket
          - shield:DisassociateDRTRole
          - shield:UntagResource
          - shield:UpdateEmergencyContactSettings
          - signer:CancelSigningProfile
          - signer:GetSigningProfile
          - signer:ListProfilePermissions
          - signer:RemoveProfilePermission
          - simspaceweaver:DeleteSimulation
          - simspaceweaver:DescribeSimulation
          - simspaceweaver:StopSimulation
          - sms-voice:DeleteConfigurationSet
          - sms-voice:DeleteNotifyConfiguration
          - sms-voice:DeleteOptOutList
          - sms-voice:DeletePool
          - sms-voice:DeleteProtectConfiguration
          - sms-voice:DeleteRcsAgent
          - sms-voice:DeleteRegistration
          - sms-voice:DeleteRegistrationAttachment
          - sms-voice:DeleteResourcePolicy
          - sms-voice:DeleteVerifiedDestinationNumber
          - sms-voice:DescribeConfigurationSets
          - sms-voice:DescribeKeywords
          - sms-voice:DescribeNotifyConfigurations
          - sms-voice:DescribeOptOutLists
          - sms-voice:DescribePhoneNumbers
          - sms-voice:DescribePools
          - sms-voice:DescribeProtectConfigurations
          - sms-voice:DescribeRcsAgents
          - sms-voice:DescribeRegistrationAttachments
          - sms-voice:DescribeRegistrations
          - sms-voice:DescribeSenderIds
          - sms-voice:DisassociateOriginationIdentity
          - sms-voice:GetProtectConfigurationCountryRuleSet
          - sms-voice:GetResourcePolicy
          - sms-voice:ListPoolOriginationIdentities
          - sms-voice:ListTagsForResource
          - sms-voice:ReleasePhoneNumber
          - sms-voice:ReleaseSenderId
          - sms-voice:UpdateNotifyConfiguration
          - sms-voice:UpdatePhoneNumber
          - sms-voice:UpdatePool
          - sms-voice:UpdateProtectConfiguration
          - sms-voice:UpdateProtectConfigurationCountryRuleSet
          - sms-voice:UpdateRcsAgent
          - sms-voice:UpdateSenderId
          - sns:DeleteTopic
          - sns:GetSubscriptionAttributes
          - sns:GetTopicAttributes
          - sns:SetTopicAttributes
          - sns:Unsubscribe
          - sqs:DeleteQueue
          - sqs:GetQueueAttributes
          - sqs:GetQueueUrl
          - sqs:SetQueueAttributes
          - ssm-contacts:AssociateContact
          - ssm-contacts:DeleteContact
          - ssm-contacts:DeleteContactChannel
          - ssm-contacts:DeleteRotation
          - ssm-contacts:GetContact
          - ssm-contacts:GetContactChannel
          - ssm-contacts:GetRotation
          - ssm-contacts:ListTagsForResource
          - ssm-contacts:UntagResource
          - ssm-contacts:UpdateContact
          - ssm-guiconnect:DeleteConnectionRecordingPreferences
          - ssm-guiconnect:GetConnectionRecordingPreferences
          - ssm-incidents:DeleteReplicationSet
          - ssm-incidents:DeleteResponsePlan
          - ssm-incidents:GetReplicationSet
          - ssm-incidents:GetResponsePlan
          - ssm-incidents:ListReplicationSets
          - ssm-incidents:ListTagsForResource
          - ssm-incidents:UpdateDeletionProtection
          - ssm-incidents:UpdateReplicationSet
          - ssm-quicksetup:DeleteConfigurationManager
          - ssm-quicksetup:GetConfigurationManager
          - ssm-quicksetup:ListConfigurationManagers
          - ssm-quicksetup:TagResource
          - ssm-quicksetup:UntagResource
          - ssm-quicksetup:UpdateConfigurationManager
          - ssm-sap:DeregisterApplication
          - ssm-sap:GetApplication
          Resource: '*'
  DeleteRole3Policy7:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole3
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - ssm:DeleteAssociation
          - ssm:DeleteCloudConnector
          - ssm:DeleteDocument
          - ssm:DeleteMaintenanceWindow
          - ssm:DeleteOpsItem
          - ssm:DeleteParameter
          - ssm:DeletePatchBaseline
          - ssm:DeleteResourceDataSync
          - ssm:DeleteResourcePolicy
          - ssm:DeregisterDefaultHostManagementConfiguration
          - ssm:DeregisterPatchBaselineForPatchGroup
          - ssm:DeregisterTargetFromMaintenanceWindow
          - ssm:DeregisterTaskFromMaintenanceWindow
          - ssm:DescribeAssociation
          - ssm:DescribeAssociationExecutions
          - ssm:DescribeAssociationExecutionTargets
          - ssm:DescribeAutomationExecutions
          - ssm:DescribeDocument
          - ssm:DescribeMaintenanceWindowTargets
          - ssm:GetAutomationExecution
          - ssm:GetCloudConnector
          - ssm:GetDocument
          - ssm:GetMaintenanceWindow
          - ssm:GetMaintenanceWindowTask
          - ssm:GetOpsItem
          - ssm:GetOpsSummary
          - ssm:GetPatchBaseline
          - ssm:GetResourcePolicies
          - ssm:GetServiceSetting
          - ssm:ListAssociations
          - ssm:ListDocuments
          - ssm:ListResourceDataSync
          - ssm:ListTagsForResource
          - ssm:ResetServiceSetting
          - Fn::If:
            - HasExtendedRights
            - ssm:StartAssociationsOnce
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - ssm:StartAutomationExecution
            - Ref: AWS::NoValue
          - ssm:UpdateAssociation
          - ssm:UpdateResourceDataSync
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteAccountAssignment
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplication
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteApplicationAssignment
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteInstance
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteInstanceAccessControlAttributeConfiguration
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteManagedApplicationInstance
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeletePermissionSet
            - Ref: AWS::NoValue
          - Fn::If:
            - HasExtendedRights
            - sso:DeleteTrustedTokenIssuer
            - Ref: AWS::NoValue
          - sso:DescribeAccountAssignmentDeletionStatus
          - sso:DescribeApplication
          - sso:DescribeInstance
          - sso:DescribeInstanceAccessControlAttributeConfiguration
          - sso:DescribeTrustedTokenIssuer
          - sso:ListAccountAssignments
          - sso:ListInstances
          - Fn::If:
            - HasExtendedRights
            - sso:UntagResource
            - Ref: AWS::NoValue
          - states:DeleteActivity
          - states:DeleteStateMachine
          - states:DeleteStateMachineAlias
          - states:DeleteStateMachineVersion
          - states:DescribeActivity
          - states:DescribeStateMachine
          - states:DescribeStateMachineAlias
          - storagegateway:DeleteFileShare
          - storagegateway:DeleteTape
          - storagegateway:DeleteTapePool
          - storagegateway:DeleteVolume
          - storagegateway:DescribeCachediSCSIVolumes
          - storagegateway:DescribeNFSFileShares
          - storagegateway:DescribeSMBFileShares
          - storagegateway:DescribeTapes
          - storagegateway:ListTagsForResource
          - storagegateway:ListTapePools
          - storagegateway:ListTapes
          - supportapp:DeleteAccountAlias
          - supportapp:DeleteSlackChannelConfiguration
          - supportapp:DeleteSlackWorkspaceConfiguration
          - supportapp:GetAccountAlias
          - supportapp:ListSlackChannelConfigurations
          - supportapp:ListSlackWorkspaceConfigurations
          - supportauthz:DeleteSupportPermit
          - supportauthz:GetSupportPermit
          - supportauthz:ListTagsForResource
          - synthetics:DeleteCanary
          - synthetics:DeleteGroup
          - synthetics:GetCanary
          - synthetics:GetGroup
          - synthetics:ReplicateCanary
          - synthetics:UpdateCanary
          - tag:GetResources
          - textract:DeleteAdapter
          - textract:GetAdapter
          - thinclient:DeleteEnvironment
          - thinclient:UntagResource
          - timestream-influxdb:DeleteDbBackup
          - timestream-influxdb:DeleteDbCluster
          - timestream-influxdb:DeleteDbInstance
          - timestream-influxdb:GetDbBackup
          - timestream-influxdb:GetDbCluster
          - timestream-influxdb:GetDbInstance
          - timestream-influxdb:ListDbClusters
          - timestream-influxdb:ListDbInstances
          - timestream-influxdb:ListTagsForResource
          - timestream:DeleteDatabase
          - timestream:DeleteScheduledQuery
          - timestream:DeleteTable
          - timestream:DescribeEndpoints
          - timestream:DescribeScheduledQuery
          - timestream:DescribeTable
          - transcribe:DeleteCallAnalyticsCategory
          - transcribe:DeleteMedicalVocabulary
          - transcribe:DeleteVocabulary
          - transcribe:DeleteVocabularyFilter
          - transcribe:GetMedicalVocabulary
          - transcribe:GetVocabulary
          - transcribe:GetVocabularyFilter
          - transcribe:ListTagsForResource
          - transfer:DeleteAgreement
          - transfer:DeleteCertificate
          - transfer:DeleteConnector
          - transfer:DeleteHostKey
          - transfer:DeleteProfile
          - transfer:DeleteServer
          - transfer:DeleteUser
          - transfer:DeleteWebApp
          - transfer:DeleteWorkflow
          - transfer:DescribeHostKey
          - transfer:ListTagsForResource
          - translate:DeleteParallelData
          - translate:DeleteTerminology
          - translate:GetParallelData
          - translate:GetTerminology
          - translate:ListTagsForResource
          - uxc:GetAccountCustomizations
          - uxc:UpdateAccountCustomizations
          - verifiedpermissions:DeleteIdentitySource
          - verifiedpermissions:DeletePolicy
          - verifiedpermissions:DeletePolicyStore
          - verifiedpermissions:DeletePolicyStoreAlias
          - verifiedpermissions:DeletePolicyTemplate
          - verifiedpermissions:GetIdentitySource
          - verifiedpermissions:GetPolicy
          - verifiedpermissions:GetPolicyStore
          - verifiedpermissions:GetPolicyStoreAlias
          - verifiedpermissions:GetPolicyTemplate
          - verifiedpermissions:GetSchema
          - verifiedpermissions:ListTagsForResource
          - verifiedpermissions:UpdatePolicyStore
          - voiceid:DeleteDomain
          - voiceid:DescribeDomain
          - vpc-lattice:DeleteAccessLogSubscription
          - vpc-lattice:DeleteAuthPolicy
          - vpc-lattice:DeleteDomainVerification
          - vpc-lattice:DeleteListener
          - vpc-lattice:DeleteResourceConfiguration
          - vpc-lattice:DeleteResourceGateway
          - vpc-lattice:DeleteResourcePolicy
          - vpc-lattice:DeleteRule
          - vpc-lattice:DeleteService
          - vpc-lattice:DeleteServiceNetwork
          - vpc-lattice:DeleteServiceNetworkResourceAssociation
          - vpc-lattice:DeleteServiceNetworkServiceAssociation
          - vpc-lattice:DeleteServiceNetworkVpcAssociation
          - vpc-lattice:DeleteTargetGroup
          - vpc-lattice:DeregisterTargets
          - vpc-lattice:GetAuthPolicy
          - vpc-lattice:GetDomainVerification
          - vpc-lattice:GetResourceConfiguration
          - vpc-lattice:GetResourceGateway
          - vpc-lattice:GetResourcePolicy
          - vpc-lattice:GetService
          - vpc-lattice:GetServiceNetworkResourceAssociation
          - vpc-lattice:GetServiceNetworkServiceAssociation
          - vpc-lattice:GetServiceNetworkVpcAssociation
          - vpc-lattice:GetTargetGroup
          - vpc-lattice:ListTargets
          - vpc-lattice:UntagResource
          - wafv2:AssociateWebACL
          - wafv2:DeleteIPSet
          - wafv2:DeleteLoggingConfiguration
          - wafv2:DeleteRegexPatternSet
          - wafv2:DeleteRuleGroup
          - wafv2:DeleteWebACL
          - wafv2:DisassociateWebACL
          - wafv2:GetIPSet
          - wafv2:GetLoggingConfiguration
          - wafv2:GetRegexPatternSet
          - wafv2:GetRuleGroup
          - wafv2:GetWebACL
          - wafv2:GetWebACLForResource
          - wafv2:PutPermissionPolicy
          Resource: '*'
  DeleteRole3Policy8:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      Roles:
      - Ref: DeleteRole3
      PolicyDocument:
        Version: '2012-10-17'
        Statement:
        - Sid: Delete
          Effect: Allow
          Action:
          - wellarchitected:DeleteAgentContext
          - wellarchitected:DeleteAgentGoal
          - wellarchitected:DeleteAgentProfile
          - wellarchitected:DeleteAgentProfilePolicy
          - wellarchitected:DeleteLens
          - wellarchitected:DeleteProfile
          - wellarchitected:DeleteReviewTemplate
          - wellarchitected:DeleteWorkload
          - wellarchitected:GetAgentContext
          - wellarchitected:GetAgentGoal
          - wellarchitected:GetAgentProfile
          - wellarchitected:GetAgentProfilePolicy
          - wellarchitected:GetLens
          - wellarchitected:GetProfile
          - wellarchitected:GetReviewTemplate
          - wellarchitected:GetWorkload
          - wellarchitected:ListTagsForResource
          - wellarchitected:UpdateAgentOrganizationalProfile
          - wellarchitected:UpdateAgentProfile
          - wickr:DeleteNetwork
          - wickr:GetNetwork
          - wisdom:DeleteAIAgent
          - wisdom:DeleteAIAgentVersion
          - wisdom:DeleteAIGuardrail
          - wisdom:DeleteAIGuardrailVersion
          - wisdom:DeleteAIPrompt
          - wisdom:DeleteAIPromptVersion
          - wisdom:DeleteAssistant
          - wisdom:DeleteAssistantAssociation
          - wisdom:DeleteContent
          - wisdom:DeleteContentAssociation
          - wisdom:DeleteKnowledgeBase
          - wisdom:DeleteMessageTemplate
          - wisdom:DeleteMessageTemplateAttachment
          - wisdom:DeleteQuickResponse
          - wisdom:GetContent
          - wisdom:GetContentAssociation
          - wisdom:ListTagsForResource
          - wisdom:UntagResource
          - workspaces-instances:DeleteVolume
          - workspaces-instances:DeleteWorkspaceInstance
          - workspaces-instances:DisassociateVolume
          - workspaces-instances:GetWorkspaceInstance
          - workspaces-web:DeleteBrowserSettings
          - workspaces-web:DeleteDataProtectionSettings
          - workspaces-web:DeleteIdentityProvider
          - workspaces-web:DeleteIpAccessSettings
          - workspaces-web:DeleteNetworkSettings
          - workspaces-web:DeletePortal
          - workspaces-web:DeleteSessionLogger
          - workspaces-web:DeleteTrustStore
          - workspaces-web:DeleteUserAccessLoggingSettings
          - workspaces-web:DeleteUserSettings
          - workspaces-web:DisassociateBrowserSettings
          - workspaces-web:DisassociateDataProtectionSettings
          - workspaces-web:DisassociateIpAccessSettings
          - workspaces-web:DisassociateNetworkSettings
          - workspaces-web:DisassociateSessionLogger
          - workspaces-web:DisassociateTrustStore
          - workspaces-web:DisassociateUserAccessLoggingSettings
          - workspaces-web:DisassociateUserSettings
          - workspaces-web:GetBrowserSettings
          - workspaces-web:GetDataProtectionSettings
          - workspaces-web:GetIdentityProvider
          - workspaces-web:GetIpAccessSettings
          - workspaces-web:GetNetworkSettings
          - workspaces-web:GetPortal
          - workspaces-web:GetPortalServiceProviderMetadata
          - workspaces-web:GetSessionLogger
          - workspaces-web:GetTrustStore
          - workspaces-web:GetTrustStoreCertificate
          - workspaces-web:GetUserAccessLoggingSettings
          - workspaces-web:GetUserSettings
          - workspaces-web:ListDataProtectionSettings
          - workspaces-web:ListIpAccessSettings
          - workspaces:DeleteConnectionAlias
          - workspaces:DeleteIpGroup
          - workspaces:DeleteTags
          - workspaces:DeregisterWorkspaceDirectory
          - workspaces:DescribeConnectionAliases
          - workspaces:DescribeIpGroups
          - workspaces:DescribeTags
          - workspaces:DescribeWorkspaceDirectories
          - workspaces:DescribeWorkspaces
          - workspaces:DescribeWorkspacesPools
          - workspaces:TerminateWorkspaces
          - workspaces:TerminateWorkspacesPool
          - xray:DeleteGroup
          - xray:DeleteResourcePolicy
          - xray:DeleteSamplingRule
          - xray:GetTraceSegmentDestination
          - xray:UpdateIndexingRule
          - xray:UpdateTraceSegmentDestination
          Resource: '*'
Outputs:
  EbbVersion:
    Description: The version of Ebb that is installed
    Value: 0.11.0
  EbbProtocol:
    Description: The protocol number. The command ebb and the installer work only with an installation that has the same number as they have
    Value: '2'
  DashboardName:
    Description: The CloudWatch dashboard for operators. The one for viewers has the same name without -operate
    Value:
      Ref: OperatorDashboard
  TeardownStateMachineArn:
    Description: Start an execution of this state machine to tear a stack down
    Value:
      Ref: TeardownStateMachine
  SweepStateMachineArn:
    Description: Start an execution of this state machine to tear many stacks down
    Value:
      Ref: SweepStateMachine
  PipelinePolicyArn:
    Description: Attach this policy to the role of a pipeline in this account
    Value:
      Ref: PipelinePolicy
  GitHubRoleArn:
    Condition: HasRepository
    Description: The role that the workflows of Repository and OtherRepositories assume. It exists only with Repository
    Value:
      Fn::GetAtt:
      - GitHubRole
      - Arn
  SegmentStateMachineArn:
    Description: The state machine that continues a long teardown, or one that has waited for its lock. Only a teardown starts it
    Value:
      Ref: SegmentStateMachine
  KeeperStateMachineArn:
    Description: The state machine that renews the lock of a teardown, and releases it if the teardown fails or is stopped
    Value:
      Ref: KeeperStateMachine
  NotifyStateMachineArn:
    Description: The state machine that sends the results of teardowns and sweeps
    Value:
      Ref: NotifyStateMachine
  EventBusArn:
    Description: Ebb's event bus, for requests and results
    Value:
      Fn::Sub: arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${AWS::StackName}
  UndeliveredQueueUrl:
    Description: Events and schedules that could not start their state machine
    Value:
      Ref: UndeliveredQueue
  PlannerFunctionArn:
    Description: The planner function
    Value:
      Fn::GetAtt:
      - PlannerFunction
      - Arn
  PlannerRoleArn:
    Description: The role of the planner function
    Value:
      Fn::GetAtt:
      - PlannerRole
      - Arn
  WorkerFunctionArn:
    Description: The worker function
    Value:
      Fn::GetAtt:
      - WorkerFunction
      - Arn
  WorkerRoleArn:
    Description: The role of the worker function
    Value:
      Fn::GetAtt:
      - WorkerRole
      - Arn
  LockKeeperFunctionArn:
    Description: The lock-keeper function
    Value:
      Fn::GetAtt:
      - LockKeeperFunction
      - Arn
  LockKeeperRoleArn:
    Description: The role of the lock-keeper function
    Value:
      Fn::GetAtt:
      - LockKeeperRole
      - Arn
  FinalizerFunctionArn:
    Description: The finalizer function
    Value:
      Fn::GetAtt:
      - FinalizerFunction
      - Arn
  FinalizerRoleArn:
    Description: The role of the finalizer function
    Value:
      Fn::GetAtt:
      - FinalizerRole
      - Arn
