# The role that Ebb uses in another account. This file is a source: `make templates` makes target-role.yaml from it. It
# inserts the parts of parts.yaml that this file names with a *, and adds the delete policies and roles.
AWSTemplateFormatVersion: "2010-09-09"
Description: >-
  The role that Ebb, which runs in another account, uses to tear down stacks of this account.
  Deploy it in each target account, by hand or as a StackSet (needs CAPABILITY_NAMED_IAM), and list its ARN in Ebb's AllowedTargetRoles.

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: {default: Which installation may use the role}
        Parameters: [AppAccount, AppRegion, AppName, ExternalId, OrganizationId]
      - Label: {default: What the role may do}
        Parameters: [RoleName, StateBucket, ProtectTag, ExtendedRights, PermissionsBoundaryArn, ExtraDeletePolicyArn]

Parameters:
  AppAccount:
    Type: String
    Description: The ID of the account in which Ebb runs.
    AllowedPattern: ^[0-9]{12}$
  AppRegion:
    Type: String
    Description: The region in which Ebb runs. If this is empty, it is the region of this CloudFormation stack.
    Default: ""
    AllowedPattern: ^$|^([a-z]{2}|eusc)(-[a-z]+)+-[0-9]$
    ConstraintDescription: the name of a region such as us-west-2
  AppName:
    Type: String
    Description: The name of Ebb's CloudFormation stack in AppAccount. The role trusts only Ebb's roles, whose names begin with it.
    Default: ebb
    AllowedPattern: ^[A-Za-z][A-Za-z0-9-]*$
  ExternalId:
    Type: String
    Description: If you set this, every request that uses the role must have the same external ID (--external-id, or target.externalId in JSON).
    Default: ""
    AllowedPattern: ^$|^[A-Za-z0-9+=,.@:/_-]{2,1224}$
  OrganizationId:
    Type: String
    Description: If you set this, Ebb can use the role only while its account belongs to the AWS organization with this ID.
    Default: ""
    AllowedPattern: ^$|^o-[a-z0-9]{10,32}$
  RoleName:
    Type: String
    Description: >-
      The name of the role. Installations of Ebb in two regions need two roles with different names. If this is empty, the name is ebb-target; if
      AppRegion is empty, too, it is {AppName}-target.
    Default: ""
    AllowedPattern: ^[A-Za-z0-9+=,.@_-]{0,54}$
  StateBucket: *StateBucket
  ProtectTag:
    Type: String
    Description: >-
      Give the same value as for Ebb's own parameter ProtectTag: the key of a tag, or key=value. IAM then does not let this role delete keys,
      secrets and data stores that have this tag or the tag ebb:protect.
    Default: ebb:protect
    AllowedPattern: ^[A-Za-z0-9 _.:/=+@-]{1,128}$
  ExtendedRights: *ExtendedRights
  PermissionsBoundaryArn: *PermissionsBoundaryArn
  ExtraDeletePolicyArn: *ExtraDeletePolicyArn

Conditions:
  <<: *conditions
  HasAppRegion: !Not [!Equals [!Ref AppRegion, ""]]
  HasRoleName: !Not [!Equals [!Ref RoleName, ""]]
  HasExternalId: !Not [!Equals [!Ref ExternalId, ""]]
  HasOrganizationId: !Not [!Equals [!Ref OrganizationId, ""]]

x-names:
  - &region
    Region: !If [HasAppRegion, !Ref AppRegion, !Ref AWS::Region]
  - &name
    Name: &role-name !If [HasRoleName, !Ref RoleName, !If [HasAppRegion, ebb-target, !Sub "${AppName}-target"]]

Resources:
  # render.py adds the managed policies that list what this role may delete itself.
  TargetRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *role
      RoleName: *role-name
      Description: Ebb uses this role to tear down stacks of this account
      MaxSessionDuration: 3600
      # The app cannot see this template or its parameters, so it reads these tags.
      Tags:
        - {Key: "ebb:extended-rights", Value: !Ref ExtendedRights}
        # Raise this number when the rights of this template change.
        - {Key: "ebb:rights-version", Value: "2"}
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          # The account is the principal and the condition names the roles. So this role can be deployed before the app, and
          # stays valid when the app is deployed again.
          - Effect: Allow
            Principal:
              AWS: !Sub "arn:${AWS::Partition}:iam::${AppAccount}:root"
            Action: [sts:AssumeRole, sts:TagSession]
            Condition:
              ArnLike:
                # AWS compares with the role, an emulator with the role's session.
                aws:PrincipalArn:
                  - !Sub ["arn:${AWS::Partition}:iam::${AppAccount}:role/${AppName}-${Region}-planner", *region]
                  - !Sub ["arn:${AWS::Partition}:iam::${AppAccount}:role/${AppName}-${Region}-worker", *region]
                  - !Sub ["arn:${AWS::Partition}:iam::${AppAccount}:role/${AppName}-${Region}-lock-keeper", *region]
                  - !Sub ["arn:${AWS::Partition}:iam::${AppAccount}:role/${AppName}-${Region}-finalizer", *region]
                  - !Sub ["arn:${AWS::Partition}:sts::${AppAccount}:assumed-role/${AppName}-${Region}-planner/*", *region]
                  - !Sub ["arn:${AWS::Partition}:sts::${AppAccount}:assumed-role/${AppName}-${Region}-worker/*", *region]
                  - !Sub ["arn:${AWS::Partition}:sts::${AppAccount}:assumed-role/${AppName}-${Region}-lock-keeper/*", *region]
                  - !Sub ["arn:${AWS::Partition}:sts::${AppAccount}:assumed-role/${AppName}-${Region}-finalizer/*", *region]
              StringEquals:
                sts:ExternalId: !If [HasExternalId, !Ref ExternalId, !Ref AWS::NoValue]
                aws:PrincipalOrgID: !If [HasOrganizationId, !Ref OrganizationId, !Ref AWS::NoValue]
                aws:PrincipalAccount: !Ref AppAccount
      ManagedPolicyArns:
        - !If [HasExtraDeletePolicy, !Ref ExtraDeletePolicyArn, !Ref AWS::NoValue]
      Policies:
        - PolicyName: tear-down
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *ReadAndWriteState
              - *ReadOldStates
              - *ListStateBucket
              - *UseBucketKey
              - *ChangeEdgeFunctions
              - *DeleteSignalReceivers
              - Sid: PassDeleteRoles
                Effect: Allow
                Action: iam:PassRole
                Resource: !Sub ["arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${Name}-delete-*", *name]
                Condition: *to-cloud-control
              - *PassMessageRoles
              - *ReadRulesOfEncryptedBuses
              - *ReadEncryptedSettings
              - *ReadEncryptedFilters
              - *DescribeKeys
              - *EndGrants
              - *KeepStateBucket
              - *KeepSecretValues
              - &KeepRoles
                Sid: KeepRoles
                Effect: Deny
                Action: *change-role
                Resource:
                  - !Sub ["arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${Name}", *name]
                  - !Sub ["arn:${AWS::Partition}:iam::${AWS::AccountId}:role/${Name}-delete-?", *name]

  # render.py makes DeleteRole1, DeleteRole2, … from this role. Each gets the managed policies for some of the resource types.
  DeleteRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *delete-role
      RoleName: !Sub ["${Name}-delete-{number}", *name]
      Policies:
        - PolicyName: keep-state-and-roles
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *KeepStateBucket
              - *KeepState
              - *WriteNoState
              - *KeepSecretValues
              - *KeepRoles
              - Sid: KeepThisStack
                Effect: Deny
                Action: [cloudformation:DeleteStack, cloudformation:RollbackStack, cloudformation:UpdateStack]
                Resource: !Sub "arn:${AWS::Partition}:cloudformation:${AWS::Region}:${AWS::AccountId}:stack/${AWS::StackName}/*"

  # IAM cannot limit the input of states:StartExecution, so a pipeline of this account sends an event, which says who sent it.
  SenderPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ["${Name}-sender", *name]
      Description: Ask Ebb in another account to tear down stacks of this account, and read its answers
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Sid: Ask
            Effect: Allow
            Action: events:PutEvents
            Resource: !Sub ["arn:${AWS::Partition}:events:${Region}:${AppAccount}:event-bus/${AppName}", *region]
            Condition:
              StringEquals:
                events:detail-type: Ebb Teardown Requested
          - Sid: ReadAnswersAndReports
            Effect: Allow
            Action: s3:GetObject
            Resource:
              - !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/ebb/answers/*", *bucket]
              - !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/ebb/runs/*", *bucket]
          # Without the right to list, S3 denies the read of an answer that is not there yet.
          - Sid: FindStateBucket
            Effect: Allow
            Action: [s3:GetBucketLocation, s3:ListBucket]
            Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}", *bucket]
          - <<: *UseBucketKey
            Action: kms:Decrypt

Outputs:
  RoleArn:
    Description: Add this ARN to Ebb's parameter AllowedTargetRoles, and name it in requests with --role-arn or target.roleArn
    Value: !GetAtt TargetRole.Arn
  SenderPolicyArn:
    Description: Attach this policy to the role of a pipeline in this account that asks for teardowns
    Value: !Ref SenderPolicy
