//! Tests which needs a teardown writes down, and that every mark of a need is read by one rule.

use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::{Status, Task, TaskOutcome, TaskResult};
use ebb_model::cdkd::keys::needed_key;
use ebb_model::{BucketErrorKind, Code, Preflight, Run};
use serde_json::{Value, json};

use super::{KEY, NEW_KEY, NOTHING, delete_retained, key, leave_table};
use crate::testing::{Fixture, Segment};
use crate::tests::scene::{TABLE, deleted, deploy, row, run_of, tear_down, tear_down_while};

const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:db-AbC123";
const CLUSTER: &str = "AWS::RDS::DBCluster";

fn arn(key: &str) -> String {
    format!("arn:aws:kms:us-east-1:123456789012:key/{key}")
}

fn with(mut row: Value, field: &str, value: Value) -> Value {
    row[field] = value;
    row
}

fn retained(row: Value) -> Value {
    with(row, "deletionPolicy", json!("Retain"))
}

fn table(name: &str, key: &str) -> Value {
    row(TABLE, name, json!({"SSESpecification": {"KMSMasterKeyId": key}}), &[])
}

fn marks(fixture: &Fixture) -> Vec<String> {
    let keys = fixture.everything().into_iter().map(|(key, _)| key);
    keys.filter(|key| key.starts_with("ebb/needed-keys/") || key.starts_with("ebb/retained/")).collect()
}

#[tokio::test(start_paused = true)]
async fn a_key_is_marked_for_the_data_of_a_neighbour_however_that_names_it() {
    let own_alias = row("AWS::KMS::Alias", "alias/own", json!({"TargetKeyId": KEY}), &[]);
    let restored = with(row(CLUSTER, "db", json!({}), &[]), "observedProperties", json!({"KmsKeyId": arn(KEY)}));
    for staging in [
        json!({"Data": table("orders", &arn(KEY))}),
        json!({"Data": table("orders", "alias/shared")}),
        json!({"Data": table("orders", "alias/own"), "Alias": own_alias}),
        json!({"Data": restored}),
    ] {
        let fixture = Fixture::new();
        let alias = row("AWS::KMS::Alias", "alias/shared", json!({"TargetKeyId": KEY}), &["Key"]);
        deploy(&fixture, "Keys", json!({"Key": key(KEY), "Alias": alias, "Other": key(NEW_KEY)}));
        deploy(&fixture, "Staging", staging.clone());
        tear_down(&fixture, Run { dry_run: true, ..run_of("Keys") }, &[]).await;
        assert_eq!(marks(&fixture), NOTHING);
        tear_down(&fixture, run_of("Keys"), &[]).await;
        assert!(fixture.object(&needed_key(KEY)).is_some_and(|mark| mark.contains("Staging/Data")), "{staging}");
        assert_eq!(fixture.object(&needed_key(NEW_KEY)), None);

        deploy(&fixture, "Staging", json!({}));
        deploy(&fixture, "Next", json!({"Key": key(KEY)}));
        assert_eq!(deleted(&tear_down(&fixture, run_of("Next"), &[]).await), NOTHING, "{staging}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_whose_mark_cannot_be_written_stays_in_its_state() {
    let fixture = Fixture::new();
    deploy(&fixture, "Keys", json!({"Key": retained(key(KEY)), "Other": key(NEW_KEY)}));
    deploy(&fixture, "Staging", json!({"Data": table("orders", &arn(KEY))}));
    fixture.fail(format!("PUT {}", needed_key(KEY)), 99, BucketErrorKind::Denied);
    let record = tear_down(&fixture, run_of("Keys"), &[]).await;
    assert_eq!((deleted(&record), record.resources["Keys/Key"].status), (vec!["Other"], Status::Blocked));
    assert!(record.warnings[0].text.contains("could not write the note"), "{:?}", record.warnings);
    assert!(fixture.object("cdkd/Keys/us-east-1/state.json").unwrap().contains(KEY));

    fixture.fail(format!("PUT {}", needed_key(KEY)), 0, BucketErrorKind::Denied);
    tear_down(&fixture, run_of("Keys"), &[]).await;
    assert_eq!((marks(&fixture), fixture.object("cdkd/Keys/us-east-1/state.json")), (vec![needed_key(KEY)], None));
}

#[tokio::test(start_paused = true)]
async fn an_observed_key_is_marked_only_if_a_stack_has_it() {
    for (recorded, expected) in [(KEY, vec![needed_key(KEY)]), (NEW_KEY, vec![])] {
        let fixture = Fixture::new();
        deploy(&fixture, "Keys", json!({"Key": key(recorded)}));
        let database = with(row(CLUSTER, "db", json!({}), &[]), "observedProperties", json!({"KmsKeyId": arn(KEY)}));
        deploy(&fixture, "Data", json!({"Db": database}));
        tear_down(&fixture, run_of("Data"), &[]).await;
        assert_eq!(marks(&fixture), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn an_old_key_waits_for_the_table_that_no_longer_names_it() {
    for (name, is_used, expected) in [("Table", false, &["Key", "Table"][..]), ("Stuck", false, &[]), ("Table", true, &[])] {
        let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
        leave_table(&fixture, "Orders", KEY).await;
        deploy(&fixture, "B", json!({"Key": key(KEY), name: table("Orders", NEW_KEY)}));
        let variables = json!({"Environment": {"Variables": {"TABLE_NAME": if is_used { "Orders" } else { "Carts" }}}});
        deploy(&fixture, "App", json!({"Api": row("AWS::Lambda::Function", "api", variables, &[])}));
        assert_eq!(deleted(&tear_down(&fixture, delete_retained("B"), &[]).await), expected, "{name} {is_used}");
        assert_eq!(fixture.object(&needed_key(KEY)).is_some(), expected.is_empty());
    }
}

#[tokio::test(start_paused = true)]
async fn an_old_key_stays_with_a_table_that_a_neighbour_begins_to_use_during_the_check() {
    for (used, expected) in [("Orders", &[][..]), ("Carts", &["Key", "Table"])] {
        let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
        leave_table(&fixture, "Orders", KEY).await;
        deploy(&fixture, "B", json!({"Key": key(KEY), "Table": table("Orders", NEW_KEY)}));
        let deploy_app = async || {
            fixture.wait(Duration::from_secs(10)).await;
            let variables = json!({"Environment": {"Variables": {"TABLE_NAME": used}}});
            deploy(&fixture, "App", json!({"Api": row("AWS::Lambda::Function", "api", variables, &[])}));
        };
        assert_eq!(deleted(&tear_down_while(&fixture, delete_retained("B"), &[], deploy_app).await), expected, "{used}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_password_holds_against_a_later_delete_unless_its_database_is_deleted_too() {
    let password = format!("{{{{resolve:secretsmanager:{SECRET}:SecretString:password::}}}}");
    let secret = row("AWS::SecretsManager::Secret", SECRET, json!({"KmsKeyId": KEY}), &["Key"]);
    for (has_database, expected) in [(false, &[][..]), (true, &["Db", "Key", "Secret"])] {
        let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
        let database = retained(row(CLUSTER, "db", json!({"MasterUserPassword": password}), &["Secret"]));
        deploy(&fixture, "A", json!({"Db": database, "Secret": secret, "Key": key(KEY)}));
        tear_down(&fixture, run_of("A"), &[]).await;
        let mut resources = json!({"Secret": secret, "Key": key(KEY)});
        if has_database {
            resources["Db"] = with(row(CLUSTER, "db", json!({}), &[]), "deletionPolicy", json!("Delete"));
        }
        deploy(&fixture, "B", resources);
        assert_eq!(deleted(&tear_down(&fixture, delete_retained("B"), &[]).await), expected);
        assert_eq!(marks(&fixture).is_empty(), has_database);
    }
}

#[tokio::test(start_paused = true)]
async fn the_mark_of_a_cluster_does_not_retain_an_instance_with_its_name() {
    for (resource_type, expected) in [(CLUSTER, &[][..]), ("AWS::RDS::DBInstance", &["Db"])] {
        let fixture = Fixture::new();
        deploy(&fixture, "Base", json!({"Db": row(CLUSTER, "orders-1a2b3c4d5e", json!({}), &[])}));
        let reader = row("AWS::RDS::DBInstance", "reader", json!({"DBClusterIdentifier": "orders-1a2b3c4d5e"}), &[]);
        deploy(&fixture, "Reports", json!({"Reader": retained(reader)}));
        deploy(
            &fixture,
            "App",
            json!({"Api": row("AWS::Lambda::Function", "api", json!({"Environment": {"Variables": {"DB": "arn:aws:rds:us-east-1:123456789012:db:reader"}}}), &[])}),
        );
        tear_down(&fixture, run_of("Reports"), &[]).await;
        deploy(&fixture, "Base", json!({"Db": row(resource_type, "orders-1a2b3c4d5e", json!({}), &[])}));
        assert_eq!(deleted(&tear_down(&fixture, run_of("Base"), &[]).await), expected, "{resource_type}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_public_address_holds_the_internet_gateway_of_another_stack() {
    let (vpc, subnet, gateway) = ("vpc-0a1b2c3d4e5f60001", "subnet-0a1b2c3d4e5f60002", "igw-0a1b2c3d4e5f60003");
    for (scheme, expected) in [("internet-facing", &[][..]), ("internal", &["Attachment", "Gateway"])] {
        let fixture = Fixture::new();
        let attached = json!({"VpcId": vpc, "InternetGatewayId": gateway});
        let network = json!({
            "Vpc": row("AWS::EC2::VPC", vpc, json!({}), &[]),
            "Subnet": row("AWS::EC2::Subnet", subnet, json!({"VpcId": vpc}), &["Vpc"]),
            "Gateway": row("AWS::EC2::InternetGateway", gateway, json!({}), &[]),
            "Attachment": row("AWS::EC2::VPCGatewayAttachment", &format!("{gateway}|{vpc}"), attached, &["Vpc", "Gateway"]),
        });
        deploy(&fixture, "Network", network);
        let id = "arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/app/web/0a1b2c3d4e5f6004";
        let balancer = row("AWS::ElasticLoadBalancingV2::LoadBalancer", id, json!({"Scheme": scheme, "Subnets": [subnet]}), &[]);
        deploy(&fixture, "Web", json!({"Balancer": retained(balancer)}));
        tear_down(&fixture, run_of("Web"), &[]).await;
        assert_eq!(deleted(&tear_down(&fixture, run_of("Network"), &[]).await), expected, "{scheme}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_orphan_holds_its_password_in_another_stack() {
    let fixture = Fixture::new();
    let secret = |id: &str| row("AWS::SecretsManager::Secret", id, json!({}), &[]);
    deploy(&fixture, "Secrets", json!({"Password": secret(SECRET), "Other": secret(&SECRET.replace("db-", "api-"))}));
    let password = format!("{{{{resolve:secretsmanager:{SECRET}:SecretString:password::}}}}");
    let orphan =
        json!({"logicalId": "Db", "orphanedAt": 1, "state": row(CLUSTER, "db", json!({"MasterUserPassword": password}), &[])});
    fixture.put("cdkd/Data/us-east-1/state.json", &json!({"version": 11, "resources": {}, "orphans": [orphan]}).to_string());
    tear_down(&fixture, run_of("Data"), &[]).await;
    assert_eq!(deleted(&tear_down(&fixture, run_of("Secrets"), &[]).await), ["Other"]);
}

#[tokio::test(start_paused = true)]
async fn an_alias_of_another_region_holds_nothing_here() {
    for (named, expected) in [("alias/orders", &["Alias", "Key"][..]), ("arn:aws:kms:us-east-1:123456789012:alias/orders", &[])] {
        let fixture = Fixture::new();
        let state = crate::tests::scene::state(json!({"Table": retained(table("orders", named))}));
        fixture.put("cdkd/Data/eu-west-1/state.json", &state);
        let mut run = Run { region: "eu-west-1".into(), ..run_of("Data") };
        run.options.trust_region = true;
        tear_down(&fixture, run, &[]).await;
        let alias = row("AWS::KMS::Alias", "alias/orders", json!({"TargetKeyId": KEY}), &["Key"]);
        deploy(&fixture, "Keys", json!({"Key": key(KEY), "Alias": alias}));
        assert_eq!(deleted(&tear_down(&fixture, run_of("Keys"), &[]).await), expected, "{named}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_old_key_stays_with_a_table_that_is_retained_for_a_doubt_during_the_check() {
    for (is_in_doubt, is_confirmed, expected) in
        [(true, false, &[][..]), (true, true, &["Key"]), (false, false, &["Key", "Table"])]
    {
        let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
        leave_table(&fixture, "Orders", KEY).await;
        deploy(&fixture, "B", json!({"Key": key(KEY), "Table": table("Orders", NEW_KEY)}));
        let run = Run { confirm_resources: Vec::from_iter(is_confirmed.then(|| "Key".to_owned())), ..delete_retained("B") };
        fixture.put_lock(&run.key(), &run, None);
        let mut segment = Segment::new(&fixture, run.clone());
        let mut answer = segment.plan().await;
        while answer.next != PlanNext::Finish {
            let outcome = |task: &Task| match task.is_preflight() {
                true if is_in_doubt && task.id == "B/Table" => TaskOutcome::Checked(Preflight::Refuses {
                    reason: Code::Retained,
                    message: "CloudFormation is importing it".to_owned(),
                }),
                true => TaskOutcome::Checked(Preflight::Clear),
                false => TaskOutcome::Deleted,
            };
            segment.request.results =
                answer.tasks.iter().map(|task| TaskResult::new(&task.id, task.step, outcome(task))).collect();
            answer = segment.plan().await;
        }
        assert_eq!(deleted(&fixture.record(&run)), expected, "{is_in_doubt} {is_confirmed}");
    }
}
