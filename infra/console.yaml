# The dashboards, the functions that answer their widgets, and a policy for viewers and for operators. render.py reads this file
# after parts.yaml, and template.source.yaml inserts its resources.

x-console-statements:
  # The function writes the index of states, so that the next one reads only what has changed.
  - &ReadStacks
    Sid: ReadStacks
    Effect: Allow
    Action: s3:GetObject
    Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/*", *bucket]
  - &WriteIndex
    Sid: WriteIndex
    Effect: Allow
    Action: s3:PutObject
    Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/ebb/index/*", *bucket]
  - &ListExecutions
    Sid: ListExecutions
    Effect: Allow
    Action: states:ListExecutions
    Resource: [!Ref TeardownStateMachine, !Ref SweepStateMachine]

x-console-function: &console-function
  <<: *function
  Code: {S3Bucket: !Ref ArtifactBucket, S3Key: !Sub "${ArtifactPrefix}console-${Architecture}.zip"}
  # A function with more memory has more CPU. A person waits for the answer.
  MemorySize: !Ref FunctionMemory

# CloudWatch passes `params` to the function of the widget.
x-widgets: &widgets >-
  {"widgets": [
  {"type": "custom", "x": 0, "y": 0, "width": 16, "height": 20, "properties": {"title": "Stacks", "endpoint": "${Endpoint}",
  "updateOn": {"refresh": true, "resize": false, "timeRange": false}, "params": {"action": "stacks"}}},
  {"type": "custom", "x": 16, "y": 0, "width": 8, "height": 10, "properties": {"title": "Running", "endpoint": "${Endpoint}",
  "updateOn": {"refresh": true, "resize": false, "timeRange": false}, "params": {"action": "running"}}},
  {"type": "custom", "x": 16, "y": 10, "width": 8, "height": 10, "properties": {"title": "Ended", "endpoint": "${Endpoint}",
  "updateOn": {"refresh": true, "resize": false, "timeRange": false}, "params": {"action": "ended"}}},
  {"type": "custom", "x": 0, "y": 20, "width": 24, "height": 12, "properties": {"title": "Leftovers", "endpoint": "${Endpoint}",
  "updateOn": {"refresh": true, "resize": false, "timeRange": false}, "params": {"action": "leftovers"}}}
  ]}

x-console: &console
  ConsoleFunction:
    Type: AWS::Lambda::Function
    Properties:
      <<: *console-function
      FunctionName: !Sub "${AWS::StackName}-console"
      Description: Shows stacks and teardowns in the dashboard for viewers
      Environment:
        Variables:
          <<: *variables
          EBB_ENDPOINT: !Sub "arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-console"
      Role: !GetAtt ConsoleRole.Arn
      LoggingConfig: {LogFormat: JSON, LogGroup: !Ref ConsoleLogs}

  ConsoleLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      <<: *log-group
      LogGroupName: !Sub "/aws/lambda/${AWS::StackName}-console"

  ConsoleRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *function-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-console"
      Policies:
        - PolicyName: console
          PolicyDocument:
            Version: "2012-10-17"
            Statement: [*WriteLogs, *ReadStacks, *WriteIndex, *ListStateBucket, *UseBucketKey, *ReadExecutions, *ListExecutions, *ReadSchedules]

  OperatorFunction:
    Type: AWS::Lambda::Function
    Properties:
      <<: *console-function
      FunctionName: !Sub "${AWS::StackName}-operator"
      Description: Shows the same in the dashboard for operators, and does what its buttons say
      Environment:
        Variables:
          <<: *variables
          EBB_OPERATES: "true"
          EBB_ENDPOINT: !Sub "arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-operator"
      Role: !GetAtt OperatorRole.Arn
      LoggingConfig: {LogFormat: JSON, LogGroup: !Ref OperatorLogs}

  OperatorLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      <<: *log-group
      LogGroupName: !Sub "/aws/lambda/${AWS::StackName}-operator"

  OperatorRole:
    Type: AWS::IAM::Role
    Properties:
      <<: *function-role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-operator"
      Policies:
        - PolicyName: operator
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - *WriteLogs
              - *ReadStacks
              - *WriteIndex
              - *ListStateBucket
              - *UseBucketKey
              - *ReadExecutions
              - *ListExecutions
              - *ReadSchedules
              - Sid: KeepAndReleaseStacks
                Effect: Allow
                Action: [s3:PutObject, s3:DeleteObject]
                Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/ebb/kept/*", *bucket]
              - Sid: DismissLeftovers
                Effect: Allow
                Action: [s3:PutObject, s3:DeleteObject]
                Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/ebb/leftovers/*", *bucket]
              # A dismissal holds in every list, so it is a mark on its resource.
              - Sid: MarkDismissals
                Effect: Allow
                Action: s3:PutObject
                Resource: !Sub ["arn:${AWS::Partition}:s3:::${Bucket}/ebb/retained/*", *bucket]
              - Sid: StartTeardowns
                Effect: Allow
                Action: states:StartExecution
                Resource: !Ref TeardownStateMachine
              - Sid: StopExecutions
                Effect: Allow
                Action: states:StopExecution
                Resource:
                  - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-teardown:*"
                  - !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*"
              - Sid: RemoveLocks
                Effect: Allow
                Action: lambda:InvokeFunction
                Resource: !GetAtt LockKeeperFunction.Arn

  # It has the lock-keeper's role, because the target roles of all releases trust that one.
  QueryFunction:
    Type: AWS::Lambda::Function
    Properties:
      <<: *console-function
      FunctionName: !Sub "${AWS::StackName}-query"
      Description: Answers the queries of the command ebb, also about other accounts
      Environment:
        Variables:
          <<: *variables
          EBB_ENDPOINT: !Sub "arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-query"
          EBB_HAS_RESULT_TOPIC: !If [HasResultTopic, "1", "0"]
          EBB_AT_ONCE: !Sub "${MaxConcurrency},${SweepConcurrency},${WorkerReservedConcurrency}"
          # Not needed here. The variables of a function have 4 KB, and long guardrails fill them.
          EBB_DELETE_ROLE: ""
          EBB_REPOSITORY: !If [HasRepository, !Ref Repository, !Ref AWS::NoValue]
          # The teams' workflows read this, so its name and its form must stay. It is here because cdkd can deploy Ebb, and then there
          # is no output of CloudFormation. render.py fills in the sum, or removes the variable if the folder has no command.
          EBB_COMMAND: !Sub "s3://${ArtifactBucket}/${ArtifactPrefix}ebb-linux-x86_64 {sha256}"
      Role: !GetAtt LockKeeperRole.Arn
      LoggingConfig: {LogFormat: JSON, LogGroup: !Ref QueryLogs}

  QueryLogs:
    Type: AWS::Logs::LogGroup
    Properties:
      <<: *log-group
      LogGroupName: !Sub "/aws/lambda/${AWS::StackName}-query"

  # Dashboards have one namespace for all regions.
  ViewerDashboard:
    Type: AWS::CloudWatch::Dashboard
    Properties:
      DashboardName: !Sub "${AWS::StackName}-${AWS::Region}"
      DashboardBody: !Sub [*widgets, {Endpoint: !GetAtt ConsoleFunction.Arn}]

  OperatorDashboard:
    Type: AWS::CloudWatch::Dashboard
    Properties:
      DashboardName: !Sub "${AWS::StackName}-${AWS::Region}-operate"
      DashboardBody: !Sub [*widgets, {Endpoint: !GetAtt OperatorFunction.Arn}]

  ViewerPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub "${AWS::StackName}-${AWS::Region}-viewer"
      Description: Look at stacks and teardowns in the dashboard of Ebb
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - &ListDashboards
            Sid: ListDashboards
            Effect: Allow
            Action: cloudwatch:ListDashboards
            Resource: "*"
          - Sid: Look
            Effect: Allow
            Action: [cloudwatch:GetDashboard, lambda:InvokeFunction]
            Resource:
              - !Sub "arn:${AWS::Partition}:cloudwatch::${AWS::AccountId}:dashboard/${ViewerDashboard}"
              - !GetAtt ConsoleFunction.Arn

  OperatorPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub "${AWS::StackName}-${AWS::Region}-operator"
      Description: Tear down, stop, keep, release and unlock stacks in the dashboard of Ebb
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - *ListDashboards
          - Sid: Operate
            Effect: Allow
            Action: [cloudwatch:GetDashboard, lambda:InvokeFunction]
            Resource:
              - !Sub "arn:${AWS::Partition}:cloudwatch::${AWS::AccountId}:dashboard/${OperatorDashboard}"
              - !GetAtt OperatorFunction.Arn
