//! Needs that are no plain ARN in a plain property. Each is planted into stacks that cdkd has deployed, together with a similar
//! text that is no need.

use serde_json::{Value, json};

use super::words::Bucket;
use crate::graph::testing::rows;
use crate::needs::{Link, Links};

const IAM: &str = "arn:aws:iam::000000000000";
const GITHUB: &str = "arn:aws:iam::000000000000:oidc-provider/token.actions.githubusercontent.com";

impl Bucket {
    fn plant(&mut self, stack: &str, id: &str, resource_type: &str, physical_id: &str, properties: Value) {
        let state = self.0.entry(stack.to_owned()).or_insert_with(|| json!({"version": 11, "stackName": stack}));
        state["resources"][id] = json!({"resourceType": resource_type, "physicalId": physical_id, "properties": properties});
    }

    /// What the resource `Planted` of any stack names in `stack`, as `How LogicalId`.
    fn named_by_planted(&self, stack: &str) -> Vec<String> {
        self.named(stack).iter().filter_map(|line| Some(line.split_once("/Planted ")?.1.to_owned())).collect()
    }
}

fn trusting(effect: &str, principal: Value) -> Value {
    json!({"Statement": [{"Effect": effect, "Action": "sts:AssumeRoleWithWebIdentity", "Principal": principal}]})
}

#[test]
fn a_role_needs_the_identity_provider_that_it_trusts_and_no_other_principal() {
    let eks_provider = format!("{IAM}:oidc-provider/oidc.eks.us-east-1.amazonaws.com/id/0A1B2C3D4E5F0A1B2C3D4E5F0A1B2C3D");
    for (resource_type, arn) in [
        ("AWS::IAM::OIDCProvider", GITHUB),
        ("Custom::AWSCDKOpenIdConnectProvider", GITHUB),
        ("Custom::AWSCDKOpenIdConnectProvider", &eks_provider),
        ("AWS::IAM::SAMLProvider", &format!("{IAM}:saml-provider/Okta")),
    ] {
        for (policy, expected) in [
            (trusting("Allow", json!({"Federated": arn})), Some("Property Provider")),
            (trusting("Allow", json!({"Federated": ["accounts.google.com", arn]})), Some("Property Provider")),
            (trusting("Allow", json!({"Federated": arn})).to_string().into(), Some("Property Provider")),
            (trusting("Deny", json!({"Federated": arn})), Some("Watches Provider")),
            (trusting("Allow", json!({"Federated": arn.replace("000000000000", "210987654321")})), None),
            (trusting("Allow", json!({"AWS": format!("{IAM}:role/ci")})), Some("Watches Role")),
        ] {
            let mut strangers = Bucket::from_folder("strangers");
            strangers.plant("Login", "Provider", resource_type, arn, json!({}));
            strangers.plant("Login", "Role", "AWS::IAM::Role", "ci", json!({}));
            strangers.plant("Stranger", "Planted", "AWS::IAM::Role", "deploys", json!({"AssumeRolePolicyDocument": policy}));
            assert_eq!(strangers.named_by_planted("Login"), expected.as_slice(), "{resource_type} {policy}");
            assert_eq!(strangers.judge("Login").is_err(), expected == Some("Property Provider"), "{resource_type} {policy}");
        }
    }
}

#[test]
fn the_id_of_another_custom_resource_names_nothing() {
    let (mut strangers, policy) = (Bucket::from_folder("strangers"), trusting("Allow", json!({"Federated": GITHUB})));
    strangers.plant("Login", "Lookup", "Custom::AWS", GITHUB, json!({}));
    strangers.plant("Stranger", "Planted", "AWS::IAM::Role", "deploys", json!({"AssumeRolePolicyDocument": policy}));
    assert_eq!(strangers.named("Login"), [""; 0]);
}

#[test]
fn a_trusting_role_and_the_scaling_of_a_service_are_no_parts_of_what_they_need() {
    let nodes = rows(json!([
        ["Provider", "AWS::IAM::OIDCProvider", GITHUB],
        ["Role", "AWS::IAM::Role", "ci", {"AssumeRolePolicyDocument": trusting("Allow", json!({"Federated": GITHUB}))}],
        ["Cluster", "AWS::ECS::Cluster", "shop"],
        ["Service", "AWS::ECS::Service", "arn:aws:ecs:us-east-1:000000000000:service/shop/api"],
        ["Scaling", "AWS::ApplicationAutoScaling::ScalableTarget", "t", {"ResourceId": "service/shop/api"}],
    ]));
    let links = Links::among(&nodes, "us-east-1");
    let linked = |from: &str, link: Link| {
        let from = nodes.iter().position(|node| node.row.logical_id == from).unwrap();
        Vec::from_iter(links.from(from, link).into_iter().map(|node| nodes[node].row.logical_id.as_str()))
    };
    assert_eq!(linked("Role", Link::Uses), ["Provider"]);
    assert_eq!(linked("Service", Link::Configures), ["Scaling"]);
    assert!(linked("Provider", Link::Configures).is_empty() && linked("Cluster", Link::Configures).is_empty());
}

#[test]
fn the_path_of_a_parameter_counts_in_a_variable_whose_name_hints_at_it() {
    for (variable, value, expected) in [
        ("SSM_PARAM_NAME", "/shop/flags", Some("Property Flags")),
        ("FLAGS_SSM", "/shop/flags", Some("Property Flags")),
        ("flagsParam", "/shop/flags", Some("Property Flags")),
        ("CONFIG_PATH", "/shop/flags", Some("Property Flags")),
        ("APP_SETTINGS", r#"{"configPath": "/shop/flags"}"#, Some("Property Flags")),
        ("SSM_NAME", "prod", Some("Property Plain")),
        ("ROUTE", "/shop/flags", None),
        ("HEALTH_PATH", "/shop/flags", None),
        ("CONFIG_PATH", "/shop/flags-eu", None),
        ("CONFIG_PATH", "/etc/shop/flags", None),
        ("CONFIG_FILE", "shop/flags", None),
        ("CONFIG", "prod", None),
        ("CONFIG_DIR", "/prod", None),
    ] {
        let mut team = Bucket::from_folder("team");
        team.plant("Platform", "Flags", "AWS::SSM::Parameter", "/shop/flags", json!({"Name": "/shop/flags"}));
        team.plant("Platform", "Plain", "AWS::SSM::Parameter", "prod", json!({"Name": "prod"}));
        team.plant("Job", "Planted", "AWS::Lambda::Function", "job", json!({"Environment": {"Variables": {variable: value}}}));
        assert_eq!(team.named_by_planted("Platform"), expected.as_slice(), "{variable}={value}");
    }
}

#[test]
fn a_folder_names_the_parameters_in_it_with_a_hint_or_a_grant() {
    for (variable, value, granted, own, expected) in [
        ("SSM_PATH", "/shop/", "/other", "/job/url", &["Property Flags"][..]),
        ("CONFIG_PREFIX", "/shop", "/other", "/job/url", &["Property Flags"]),
        ("PARAMS", "/shop/pr-7/*", "/other", "/job/url", &["Property Host"]),
        ("PARAMS", "/shop/pr-7/db", "/other", "/job/url", &["Property Host"]),
        ("PREFIX", "/shop/", "/shop/*", "/job/url", &["Property Flags"]),
        ("FLAGS", "/shop/flags", "/shop/*", "/job/url", &["Property Flags"]),
        ("PREFIX", "/shop/", "/shop-*", "/job/url", &[]),
        ("ROUTE", "/shop/", "/other", "/job/url", &[]),
        ("SSM_PATH", "/", "/*", "/job/url", &[]),
        ("SSM_PATH", "/shop/pr-70/", "/other", "/job/url", &[]),
        // Previews that put their parameters into one folder do not need each other.
        ("SSM_PATH", "/shop/", "/shop/*", "/shop/job-url", &[]),
    ] {
        let mut team = Bucket::from_folder("team");
        for (stack, id, name) in
            [("Platform", "Flags", "/shop/flags"), ("Platform", "Host", "/shop/pr-7/db/host"), ("Job", "Own", own)]
        {
            team.plant(stack, id, "AWS::SSM::Parameter", name, json!({"Name": name}));
        }
        let statement = json!({"Effect": "Allow", "Resource": format!("arn:aws:ssm:us-east-1:000000000000:parameter{granted}")});
        team.plant("Job", "Access", "AWS::IAM::Policy", "access", json!({"PolicyDocument": {"Statement": [statement]}}));
        team.plant("Job", "Planted", "AWS::Lambda::Function", "job", json!({"Environment": {"Variables": {variable: value}}}));
        assert_eq!(team.named_by_planted("Platform"), expected, "{variable}={value} {granted} {own}");
    }
}

#[test]
fn a_container_and_a_build_can_name_a_parameter_without_a_variable() {
    let build_environment =
        |kind: &str| json!({"EnvironmentVariables": [{"Name": "POOL", "Type": kind, "Value": "/platform/pool"}]});
    for (properties, count) in [
        (json!({"ContainerDefinitions": [{"Secrets": [{"Name": "POOL", "ValueFrom": "/platform/pool"}]}]}), 1),
        (json!({"Environment": build_environment("PARAMETER_STORE")}), 1),
        (json!({"Environment": build_environment("PLAINTEXT")}), 0),
    ] {
        let mut team = Bucket::from_folder("team");
        team.plant("Job", "Planted", "AWS::ECS::TaskDefinition", "job", properties.clone());
        assert_eq!(team.named_by_planted("Platform").len(), count, "{properties}");
    }
}

#[test]
fn previews_that_each_read_their_own_parameter_do_not_hold_each_other() {
    let mut team = Bucket::from_folder("team");
    for n in [1, 7, 12] {
        let variables = json!({"Variables": {"CONFIG_PATH": format!("/preview/{n}/table"), "SSM_PREFIX": "/preview"}});
        team.plant(&format!("Preview-{n}-Job"), "Planted", "AWS::Lambda::Function", "job", json!({"Environment": variables}));
    }
    for n in [1, 7, 12] {
        let named = team.named(&format!("Preview-{n}-Data"));
        let users: Vec<&str> = named.iter().filter_map(|line| Some(line.split_once("/Planted Property")?.0)).collect();
        assert_eq!(users, [format!("Preview-{n}-Job")]);
    }
}

/// The platform has a cluster and a bus with the name `shop`.
#[test]
fn the_id_of_a_scaled_resource_names_it_and_its_cluster() {
    for (id, expected) in [
        ("service/shop/api", &["Property ClusterEB0386A7", "Property Service"][..]),
        ("service/shop/web", &["Property ClusterEB0386A7"]),
        ("service/other/api", &[]),
        ("cluster:shop", &["Property Aurora"]),
        ("function:resize:live", &["Property Function"]),
    ] {
        let mut team = Bucket::from_folder("team");
        team.plant("Platform", "Service", "AWS::ECS::Service", "arn:aws:ecs:us-east-1:000000000000:service/shop/api", json!({}));
        team.plant("Platform", "Aurora", "AWS::RDS::DBCluster", "shop", json!({}));
        team.plant("Platform", "Function", "AWS::Lambda::Function", "resize", json!({}));
        team.plant("Scaling", "Planted", "AWS::ApplicationAutoScaling::ScalableTarget", "t", json!({"ResourceId": id}));
        team.plant("Files", "Planted", "AWS::Lambda::Function", "f", json!({"Environment": {"Variables": {"PREFIX": id}}}));
        assert_eq!(team.named_by_planted("Platform"), expected, "{id}");
    }
}

const SECRET: &str = "arn:aws:secretsmanager:us-east-1:000000000000:secret:Db-DbSecretCF6D79B0-d1541d";

/// The stack `Db` has a database and the attachment of its secret. The secret itself is in `Prod`.
fn with_secret_in_prod() -> Bucket {
    let mut strangers = Bucket::from_folder("strangers");
    let secret = strangers.0.get_mut("Db").unwrap()["resources"].as_object_mut().unwrap().remove("DbSecretCF6D79B0").unwrap();
    strangers.0.insert("Prod".into(), json!({"version": 11, "stackName": "Prod", "resources": {"Secret": secret}}));
    strangers
}

#[test]
fn who_reads_the_secret_of_another_stack_needs_the_database_that_it_is_attached_to() {
    let reading = || json!({"Environment": {"Variables": {"LOGIN": SECRET}}});
    let granting = json!({"PolicyDocument": {"Statement": [{"Effect": "Allow", "Action": "*", "Resource": SECRET}]}});
    let password = json!({"MasterUserPassword": format!("{{{{resolve:secretsmanager:{SECRET}:SecretString:password::}}}}")});
    for (stack, resource_type, properties, expected) in [
        ("Prod", "AWS::Lambda::Function", reading(), Some("Property Db5D02A0A9")),
        ("Stranger", "AWS::Lambda::Function", reading(), Some("Property Db5D02A0A9")),
        ("Prod", "AWS::IAM::Policy", granting, Some("Policy Db5D02A0A9")),
        ("Prod", "AWS::SecretsManager::RotationSchedule", json!({"SecretId": SECRET}), None),
        ("Prod", "AWS::SSM::Parameter", json!({"Value": SECRET}), None),
        ("Stranger", "AWS::RDS::DBInstance", password, None),
    ] {
        let mut strangers = with_secret_in_prod();
        strangers.plant(stack, "Planted", resource_type, "planted", properties);
        assert_eq!(strangers.named_by_planted("Db"), expected.as_slice(), "{stack} {resource_type}");
        let is_retained = strangers.judge("Db").unwrap().needed.contains_key("Db/Db5D02A0A9");
        assert_eq!(is_retained, expected.is_some(), "{stack} {resource_type}");
    }
    assert_eq!(with_secret_in_prod().named("Db"), [""; 0], "to own the secret is not to use it");
}

#[test]
fn an_attachment_needs_a_database_with_a_chosen_name() {
    for (target_type, expected) in [("AWS::RDS::DBInstance", Some("Property Db")), ("AWS::RDS::DBCluster", None)] {
        let mut strangers = Bucket::from_folder("strangers");
        strangers.plant("Store", "Db", "AWS::RDS::DBInstance", "orders", json!({"DBInstanceIdentifier": "orders"}));
        let properties = json!({"TargetId": "orders", "TargetType": target_type});
        strangers.plant("Prod", "Planted", "AWS::SecretsManager::SecretTargetAttachment", "attachment", properties);
        assert_eq!(strangers.named_by_planted("Store"), expected.as_slice());
    }
}
