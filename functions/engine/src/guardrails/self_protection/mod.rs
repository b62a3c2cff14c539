//! Protects what a run itself needs: the installation's functions, roles, state machines, rules and logs, the state bucket, and
//! the role that Ebb assumes. A run that deleted one of them would stop in the middle and never release its lock. Without its
//! topics, no one would hear of a failure.

mod name_starts;
mod names;

use ebb_model::Row;
use ebb_model::cdkd::id_case::folded;
use names::InstallationNames;
use serde_json::Value;

/// The installation's functions, `{app}-{part}`.
pub(crate) const PARTS: [&str; 7] = ["planner", "worker", "lock-keeper", "finalizer", "console", "operator", "query"];
const ROLE: &str = "AWS::IAM::Role";
const FUNCTION_PARTS: [&str; 5] = ["Alias", "EventInvokeConfig", "Permission", "Url", "Version"];

/// What a run must not delete, because it needs it.
#[derive(Clone, Copy, Debug)]
pub struct SelfProtection<'a> {
    pub app: &'a str,
    pub bucket: &'a str,
    /// The parameter `ArtifactBucket`, which can have any name.
    pub code_bucket: Option<&'a str>,
    /// The topics for results and alarms.
    pub topics: &'a [String],
    pub state_key: Option<&'a str>,
    pub target_role: Option<&'a str>,
}

impl SelfProtection<'_> {
    /// Why this run must not delete `row`, if it needs it. Only names are compared, so a resource with the same name in
    /// another account is refused, too.
    pub fn reason(&self, row: &Row) -> Option<&'static str> {
        let (yes, reason) = self.compare(row)?;
        yes.then_some(reason)
    }

    /// Whether the run needs `row`, and what the reason would be. `None` for a type of which it needs nothing.
    fn compare(&self, row: &Row) -> Option<(bool, &'static str)> {
        let property = |name: &str| row.properties.get(name).and_then(Value::as_str);
        let (physical_id, own) = (row.physical_id.as_deref(), InstallationNames { app: self.app });
        let any = |name: &str, test: &dyn Fn(&str) -> bool| [physical_id, property(name)].into_iter().flatten().any(test);
        let roles = || {
            let listed = row.properties.get("Roles").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
            listed.chain(property("RoleName")).any(|role| self.is_role(role))
        };
        let (yes, reason) = match row.resource_type.as_str() {
            "AWS::Lambda::Function" => {
                (any("FunctionName", &|n| self.is_function(n)), "it is one of this installation's functions")
            }
            name if name.strip_prefix("AWS::Lambda::").is_some_and(|part| FUNCTION_PARTS.contains(&part)) => (
                property("FunctionName").is_some_and(|n| self.is_function(n)),
                "it is part of one of this installation's functions",
            ),
            "AWS::IAM::Role" => (any("RoleName", &|n| self.is_role(n)), "it is a role that this installation uses"),
            "AWS::IAM::Policy" | "AWS::IAM::RolePolicy" => (roles(), "it is a policy of a role that this installation uses"),
            "AWS::IAM::ManagedPolicy" if any("ManagedPolicyName", &|n| self.is_sender_policy(n)) => {
                (true, "it lets the pipelines of its account ask this installation for teardowns")
            }
            "AWS::IAM::ManagedPolicy" => (
                roles() || any("ManagedPolicyName", &|n| self.is_policy(n)),
                "it is a policy of a role that this installation uses",
            ),
            "AWS::StepFunctions::StateMachine" => {
                (any("StateMachineName", &|n| own.is_machine(last(n))), "it is one of this installation's state machines")
            }
            "AWS::Events::Rule" => (any("Name", &|n| own.is_rule(last(n))), "it is one of this installation's rules"),
            "AWS::Scheduler::Schedule" => {
                let is_own = any("Name", &|n| own.is_schedule(last(n))) || property("GroupName") == Some(self.app);
                (is_own, "it is one of this installation's schedules")
            }
            "AWS::Scheduler::ScheduleGroup" => {
                (any("Name", &|n| last(n) == self.app), "it contains this installation's schedules")
            }
            // The bus has the name of the installation.
            "AWS::Events::EventBus" => (any("Name", &|n| last(n) == self.app), "it is this installation's event bus"),
            "AWS::Events::EventBusPolicy" => (
                property("EventBusName").is_some_and(|n| last(n) == self.app),
                "it is the policy of this installation's event bus",
            ),
            "AWS::Logs::LogGroup" => (any("LogGroupName", &|n| self.is_log_group(n)), "it contains this installation's logs"),
            "AWS::S3::Bucket" if any("BucketName", &|n| own.is_code_bucket(n) || self.code_bucket == Some(n)) => {
                (true, "it contains this installation's code")
            }
            "AWS::S3::Bucket" => (any("BucketName", &|n| n == self.bucket), "it is the state bucket of this run"),
            "AWS::SQS::Queue" => {
                (any("QueueName", &|n| own.is_queue(last(n))), "it contains what could not be delivered to this installation")
            }
            "AWS::SNS::Topic" => (
                self.topics.iter().any(|arn| physical_id == Some(arn)),
                "it is the topic of the parameter Mail, ResultTopicArn or AlarmTopicArn",
            ),
            "AWS::S3::BucketPolicy" => (any("Bucket", &|n| n == self.bucket), "it is the policy of the state bucket of this run"),
            name if ebb_catalog::is_kms_key(name) => {
                (any("KeyId", &|n| self.is_state_key(n)), "it encrypts the state of this run")
            }
            "AWS::KMS::Alias" => (
                property("TargetKeyId").is_some_and(|n| self.is_state_key(n)),
                "it is the alias of the key that encrypts the state of this run",
            ),
            _ => return None,
        };
        Some((yes, reason))
    }

    /// Says whether this ID or ARN names the key that encrypts the state.
    fn is_state_key(&self, key: &str) -> bool {
        self.state_key.is_some_and(|state_key| last(state_key) == last(key))
    }

    /// Says whether this name or ARN is that of one of the installation's functions.
    fn is_function(&self, name: &str) -> bool {
        let name = function_name(name);
        name.strip_prefix(self.app).and_then(|rest| rest.strip_prefix('-')).is_some_and(|part| PARTS.contains(&part))
    }

    /// Says whether this name or ARN is that of a role of the installation, of the target role, or of one of its delete roles.
    /// The delete roles of another account have the name of the role that the run assumes, with a suffix.
    fn is_role(&self, role: &str) -> bool {
        let [role, app] = [last(role), self.app].map(|name| folded(ROLE, name));
        let is_of_target = |arn: &str| names::is_role_of_target(&role, &folded(ROLE, last(arn)));
        InstallationNames { app: &app }.is_role(&role) || self.target_role.is_some_and(is_of_target)
    }

    /// Says whether this name or ARN is that of one of the installation's managed policies.
    fn is_policy(&self, policy: &str) -> bool {
        let [policy, app] = [last(policy), self.app].map(|name| folded("AWS::IAM::ManagedPolicy", name));
        InstallationNames { app: &app }.is_policy(&policy)
    }

    /// Says whether this is the policy `{role}-sender` of the run's target role or of the default one. The template of a target
    /// role names it after that role.
    fn is_sender_policy(&self, policy: &str) -> bool {
        let default_role = format!("{}-target", self.app);
        let mut roles = self.target_role.map(last).into_iter().chain([default_role.as_str()]);
        roles.any(|role| last(policy).eq_ignore_ascii_case(&format!("{role}-sender")))
    }

    /// Says whether this is the log group of one of the installation's functions or state machines.
    fn is_log_group(&self, name: &str) -> bool {
        if let Some(function) = name.strip_prefix("/aws/lambda/") {
            return self.is_function(function);
        }
        name.strip_prefix("/aws/vendedlogs/states/").is_some_and(|name| InstallationNames { app: self.app }.is_machine_log(name))
    }
}

/// Returns the bare name of a function from its name, its ARN, or either with a qualifier.
fn function_name(name: &str) -> &str {
    let name = name.split_once(":function:").map_or(name, |(_, rest)| rest);
    name.split(':').next().unwrap_or_default()
}

/// Returns the part after the last `/`, `:` or `|`, or the whole name.
fn last(name: &str) -> &str {
    name.rsplit(['/', ':', '|']).next().unwrap_or(name)
}

#[cfg(test)]
mod tests {
    use ebb_model::{Layout, StateDoc};
    use serde_json::json;

    use super::*;
    use crate::stored::summary::NameStarts;

    fn reason(resource_type: &str, physical_id: &str, properties: Value) -> Option<&'static str> {
        let own = SelfProtection {
            app: "ebb",
            bucket: "cdkd-state-123456789012",
            code_bucket: Some("team-code"),
            topics: &["ebb-mail-results".to_owned(), "ebb-mail-alarms".to_owned()],
            state_key: Some("arn:aws:kms:us-east-1:123456789012:key/1a2b"),
            target_role: Some("arn:aws:iam::210987654321:role/teams/teardown"),
        };
        let row = json!({"resourceType": resource_type, "physicalId": physical_id, "properties": properties});
        let state = json!({"resources": {"Row": row}}).to_string();
        checked_reason(&own, &StateDoc::parse(state.as_bytes(), Layout::Regional).unwrap().row("Row").unwrap())
    }

    /// So each test of a rule also checks that the index can find its resource.
    fn checked_reason(own: &SelfProtection<'_>, row: &Row) -> Option<&'static str> {
        let reason = own.reason(row)?;
        assert!(own.may_be_among(&NameStarts::from_row(row)), "the list of stacks would miss that {reason}");
        Some(reason)
    }

    #[test]
    fn a_run_refuses_to_delete_what_it_needs() {
        for (resource_type, id, properties) in [
            ("AWS::Lambda::Function", "ebb-planner", json!({})),
            ("AWS::Lambda::Function", "arn:aws:lambda:us-east-1:123456789012:function:ebb-lock-keeper", json!({})),
            ("AWS::Lambda::Function", "", json!({"FunctionName": "ebb-worker"})),
            ("AWS::Lambda::Permission", "Allow-1", json!({"FunctionName": "ebb-finalizer:live"})),
            ("AWS::IAM::Role", "ebb-us-east-1-worker", json!({})),
            ("AWS::IAM::Role", "ebb-us-east-1-keeper-machine", json!({})),
            ("AWS::IAM::Role", "Ebb-US-East-1-Worker", json!({})),
            ("AWS::IAM::Role", "TearDown", json!({})),
            ("AWS::IAM::ManagedPolicy", "arn:aws:iam::123456789012:policy/EBB-workerrolepolicy1-1A2B", json!({})),
            ("AWS::IAM::Role", "teardown", json!({})),
            ("AWS::IAM::Role", "teardown-delete-1", json!({})),
            ("AWS::IAM::Policy", "p", json!({"Roles": ["other", "ebb-us-east-1-trigger"]})),
            ("AWS::IAM::RolePolicy", "p", json!({"RoleName": "teardown"})),
            ("AWS::IAM::ManagedPolicy", "arn:aws:iam::123456789012:policy/ebb-WorkerRolePolicy1-A1b2C3d4E5f6", json!({})),
            ("AWS::StepFunctions::StateMachine", "arn:aws:states:us-east-1:123456789012:stateMachine:ebb-segment", json!({})),
            ("AWS::Events::Rule", "arn:aws:events:us-east-1:123456789012:rule/ebb-ended-badly", json!({})),
            ("AWS::Scheduler::Schedule", "ebb-nightly", json!({})),
            ("AWS::Events::EventBus", "ebb", json!({})),
            ("AWS::Events::EventBusPolicy", "x", json!({"EventBusName": "arn:aws:events:us-east-1:123456789012:event-bus/ebb"})),
            ("AWS::Logs::LogGroup", "/aws/lambda/ebb-worker", json!({})),
            ("AWS::Logs::LogGroup", "/aws/vendedlogs/states/ebb", json!({})),
            ("AWS::KMS::Key", "1a2b", json!({})),
            ("AWS::KMS::ReplicaKey", "1a2b", json!({})),
            ("AWS::KMS::Alias", "alias/state", json!({"TargetKeyId": "arn:aws:kms:us-east-1:123456789012:key/1a2b"})),
            ("AWS::S3::Bucket", "cdkd-state-123456789012", json!({})),
            ("AWS::S3::Bucket", "ebb-artifacts-123456789012-us-east-1", json!({})),
            ("AWS::SQS::Queue", "https://sqs.us-east-1.amazonaws.com/123456789012/ebb-undelivered", json!({})),
            ("AWS::S3::Bucket", "team-code", json!({})),
            ("AWS::IAM::ManagedPolicy", "arn:aws:iam::210987654321:policy/ebb-target-sender", json!({})),
            ("AWS::IAM::ManagedPolicy", "arn:aws:iam::210987654321:policy/Teardown-sender", json!({})),
            ("AWS::S3::BucketPolicy", "policy-1", json!({"Bucket": "cdkd-state-123456789012"})),
        ] {
            assert!(reason(resource_type, id, properties).is_some(), "{resource_type} {id}");
        }
    }

    #[test]
    fn the_code_bucket_comes_from_the_parameter() {
        assert!(include_str!("../../../../../infra/parts.yaml").contains("EBB_ARTIFACT_BUCKET: !Ref ArtifactBucket"));
        let guardrails =
            crate::Guardrails::from_parameters("ebb", &[("ArtifactBucket".into(), "team-code".into())].into()).unwrap();
        assert_eq!(guardrails.self_protection("state", None).code_bucket, Some("team-code"));
    }

    /// A resource with a new name in the template needs that name in `names.rs`.
    #[test]
    fn every_name_in_the_template_is_known() {
        let (mut resource_type, mut is_in_name, mut names) = ("", false, 0);
        for line in include_str!("../../../../../infra/template.yaml").lines() {
            if let Some(name) = line.strip_prefix("    Type: ") {
                resource_type = name;
            }
            if line.len() - line.trim_start().len() <= "      ".len() {
                is_in_name = line.contains("Name:")
                    && !["DashboardName", "AlarmName", "EventBusName", " PolicyName"].iter().any(|other| line.contains(other));
            }
            if !is_in_name {
                continue;
            }
            let Some((_, name)) = line.split_once("Fn::Sub: ") else { continue };
            let name = name.replace("${AWS::StackName}", "ebb").replace("${AWS::Region}", "eu-central-1");
            assert!(reason(resource_type, &name, json!({"FunctionName": name})).is_some(), "{resource_type} {name}");
            names += 1;
        }
        assert!(names > 40, "{names}");
    }

    #[test]
    fn a_similar_name_is_not_refused() {
        for (resource_type, id, properties) in [
            ("AWS::Lambda::Function", "ebb-plannerish", json!({})),
            ("AWS::Lambda::Function", "ebb-orders", json!({})),
            ("AWS::Lambda::Function", "webb-planner", json!({})),
            ("AWS::IAM::Role", "ebbing-role", json!({})),
            // What cdkd names for a stack `ebb-test`.
            ("AWS::IAM::Role", "ebb-test-Role1A2B3C4D", json!({})),
            ("AWS::IAM::Role", "ebb-test-worker", json!({})),
            ("AWS::IAM::Role", "ebb-us-east-1-Role1A2B3C4D", json!({})),
            ("AWS::IAM::Role", "teardown-delete-me", json!({})),
            ("AWS::IAM::Policy", "p", json!({"Roles": ["ebb-test-Role1A2B3C4D"]})),
            ("AWS::IAM::ManagedPolicy", "arn:aws:iam::123456789012:policy/ebb-test-Policy", json!({})),
            ("AWS::StepFunctions::StateMachine", "arn:aws:states:us-east-1:123456789012:stateMachine:ebb-test-Flow", json!({})),
            ("AWS::Events::Rule", "ebb-test-Rule", json!({})),
            ("AWS::Scheduler::Schedule", "ebb-test-nightly", json!({})),
            ("AWS::Logs::LogGroup", "/aws/vendedlogs/states/ebb-test", json!({})),
            ("AWS::S3::Bucket", "ebb-test-artifacts-1a2b", json!({})),
            ("AWS::SQS::Queue", "https://sqs.us-east-1.amazonaws.com/123456789012/ebb-test-undelivered", json!({})),
            ("AWS::IAM::Policy", "ebb-worker", json!({"Roles": ["other"]})),
            ("AWS::Events::EventBus", "ebb-orders", json!({})),
            ("AWS::Logs::LogGroup", "/aws/lambda/ebb-orders", json!({})),
            ("AWS::S3::Bucket", "cdkd-state-123456789012-copy", json!({})),
            ("AWS::S3::Bucket", "team-code-copy", json!({})),
            ("AWS::IAM::ManagedPolicy", "arn:aws:iam::210987654321:policy/mail-sender", json!({})),
            ("AWS::KMS::Key", "3c4d", json!({})),
            ("AWS::SQS::Queue", "ebb-worker", json!({})),
        ] {
            assert_eq!(reason(resource_type, id, properties), None, "{resource_type} {id}");
        }
    }

    #[test]
    fn a_topic_is_refused_while_a_parameter_names_it() {
        const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:team";
        let topic = ebb_model::cdkd::state::bare_row("Topic", "AWS::SNS::Topic", TOPIC);
        let parts = include_str!("../../../../../infra/parts.yaml");
        for (parameter, variable, anchor, of_mail) in [
            ("ResultTopicArn", "EBB_RESULT_TOPIC_ARN", "result-topic", "ResultTopic"),
            ("AlarmTopicArn", "EBB_ALARM_TOPIC_ARN", "alarm-topic", "AlarmTopic"),
        ] {
            assert!(parts.contains(&format!("{variable}: *{anchor}")));
            assert!(parts.contains(&format!("&{anchor} !If [HasMail, !Ref {of_mail}, !Ref {parameter}]")));
            for (value, is_refused) in [(TOPIC, true), ("arn:aws:sns:us-east-1:210987654321:team", false), ("", false)] {
                let guardrails = crate::Guardrails::from_parameters("ebb", &[(parameter.into(), value.into())].into()).unwrap();
                assert_eq!(
                    checked_reason(&guardrails.self_protection("state", None), &topic).is_some(),
                    is_refused,
                    "{parameter}={value}"
                );
            }
        }
    }
}
