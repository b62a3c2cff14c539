# What the parameters Repository and Mail create. render.py reads this file after parts.yaml, and template.source.yaml inserts its
# resources.

x-github-provider: &github-provider !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:oidc-provider/token.actions.githubusercontent.com"

x-github-trust: &github-trust
  Effect: Allow
  Principal:
    Federated: *github-provider
  Action: sts:AssumeRoleWithWebIdentity

x-github-audience: &github-audience
  token.actions.githubusercontent.com:aud: sts.amazonaws.com

x-team: &team
  # An account can have only one provider for GitHub, and other roles need it, too. So the template does not create it.
  GitHubRole:
    Type: AWS::IAM::Role
    Condition: HasRepository
    Properties:
      <<: *role
      RoleName: !Sub "${AWS::StackName}-${AWS::Region}-github"
      Description: A workflow on GitHub runs ebb previews with this role
      # The longest job on GitHub's runners.
      MaxSessionDuration: 21600
      # github_subjects.py fills in the subjects of each repository.
      # The subjects of newer repositories have IDs, which the template cannot know: https://docs.github.com/en/actions/reference/security/oidc
      # A * also matches colons, so the customized subject of another repository of the owner could match with a branch such as x/shop@1.
      # GitHub escapes the colons in values, and StringNotLike refuses each subject with one more. That confines the wildcards to the IDs.
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - <<: *github-trust
            Sid: PullRequests
            Condition:
              StringEquals: *github-audience
              StringLike:
                token.actions.githubusercontent.com:sub: pull_request
              StringNotLike:
                token.actions.githubusercontent.com:sub: "repo:*:*:pull_request"
          - <<: *github-trust
            Sid: Branch
            Condition:
              StringEquals: *github-audience
              StringLike:
                token.actions.githubusercontent.com:sub: ref:refs/heads/${Branch}
              StringNotLike:
                token.actions.githubusercontent.com:sub: "repo:*:*:ref:*"
      Policies:
        - PolicyName: previews
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: StartSweeps
                Effect: Allow
                Action: states:StartExecution
                Resource: !Ref SweepStateMachine
              - Sid: WatchSweeps
                Effect: Allow
                Action: states:DescribeExecution
                Resource: !Sub "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${AWS::StackName}-sweep:*"
              - Sid: ReadStacksAndReport
                Effect: Allow
                Action: lambda:InvokeFunction
                Resource: !Sub "arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${AWS::StackName}-query"
              - *FindCommand
              - *DownloadCommand

  ResultTopic:
    Type: AWS::SNS::Topic
    Condition: HasMail
    Properties:
      TopicName: !Sub "${AWS::StackName}-mail-results"

  ResultSubscription:
    Type: AWS::SNS::Subscription
    Condition: HasMail
    Properties:
      TopicArn: !Ref ResultTopic
      Protocol: email
      Endpoint: !Ref Mail
      # It leaves out routine results, such as the teardown of a closed preview.
      FilterPolicy:
        kind: [attention, notice, swept]

  # It is not encrypted, because CloudWatch cannot use the key that AWS manages for SNS.
  AlarmTopic:
    Type: AWS::SNS::Topic
    Condition: HasMail
    Properties:
      TopicName: !Sub "${AWS::StackName}-mail-alarms"

  AlarmTopicPolicy:
    Type: AWS::SNS::TopicPolicy
    Condition: HasMail
    Properties:
      Topics: [!Ref AlarmTopic]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Sid: AcceptAlarms
            Effect: Allow
            Principal:
              Service: cloudwatch.amazonaws.com
            Action: sns:Publish
            Resource: !Ref AlarmTopic
            Condition:
              StringEquals:
                aws:SourceAccount: !Ref AWS::AccountId

  # It has no filter, because an alarm has no attribute `kind`.
  AlarmSubscription:
    Type: AWS::SNS::Subscription
    Condition: HasMail
    Properties:
      TopicArn: !Ref AlarmTopic
      Protocol: email
      Endpoint: !Ref Mail
