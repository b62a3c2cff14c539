//! What a stack has put into a data store, and is no data store itself. The IDs are those of cdkd's providers for Glue, Route 53
//! and CloudWatch Logs.

use super::*;

const ZONE: &str = "Z0123456789ABCDEFGHIJ";
const BALANCER: &str = "shop-1234567890.us-east-1.elb.amazonaws.com";
const QUEUE: &str = "arn:aws:sqs:us-east-1:123456789012:jobs";
/// Each store, and all that stays if someone saves it.
const STORES: [(&str, &[&str]); 4] =
    [("Sales", &["Items", "Sales"]), ("Zone", &["Mail", "Zone"]), ("Audit", &["Audit", "Stream"]), ("Bus", &["Bus"])];

fn record(name: &str, kind: &str, target: (&str, Value), needs: &[&str]) -> Value {
    let properties = json!({"HostedZoneId": ZONE, "Name": name, "Type": kind, target.0: target.1});
    row("AWS::Route53::RecordSet", &format!("{ZONE}|{name}|{kind}"), properties, needs)
}

fn stores() -> Value {
    let balancer = "arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/app/shop/0123456789abcdef";
    let balancer = row("AWS::ElasticLoadBalancingV2::LoadBalancer", balancer, json!({}), &[]);
    let table =
        json!({"DatabaseName": "sales", "TableInput": {"Name": "items", "StorageDescriptor": {"Location": "s3://lake/items"}}});
    let alias = json!({"DNSName": "d111111abcdef8.cloudfront.net", "HostedZoneId": "Z2FDTNDATAQYW2"});
    let queue = row("AWS::SQS::Queue", "https://sqs.us-east-1.amazonaws.com/123456789012/jobs", json!({}), &[]);
    let rule = json!({"EventBusName": "orders", "Targets": [{"Id": "Target0", "Arn": QUEUE}]});
    json!({
        "Lake": row("AWS::S3::Bucket", "lake", json!({}), &[]),
        "Sales": row("AWS::Glue::Database", "sales", json!({"DatabaseInput": {"Name": "sales"}}), &[]),
        "Items": row("AWS::Glue::Table", "sales|items", table, &["Lake", "Sales"]),
        "Zone": row("AWS::Route53::HostedZone", ZONE, json!({"Name": "example.com."}), &[]),
        "Mail": record("example.com.", "MX", ("ResourceRecords", json!(["10 mail.example.net"])), &["Zone"]),
        "Balancer": with(balancer, "attributes", json!({"DNSName": BALANCER})),
        "Shop": record("shop.example.com.", "CNAME", ("ResourceRecords", json!([BALANCER])), &["Balancer", "Zone"]),
        "Www": record("www.example.com.", "A", ("AliasTarget", alias), &["Zone"]),
        "Audit": row("AWS::Logs::LogGroup", "audit", json!({}), &[]),
        "Stream": row("AWS::Logs::LogStream", "audit|logins", json!({"LogGroupName": "audit"}), &["Audit"]),
        "Bus": row("AWS::Events::EventBus", "orders", json!({"Name": "orders"}), &[]),
        "Jobs": with(queue, "attributes", json!({"Arn": QUEUE})),
        "Rule": row("AWS::Events::Rule", "arn:aws:events:us-east-1:123456789012:rule/orders/placed", rule, &["Bus", "Jobs"]),
    })
}

#[tokio::test(start_paused = true)]
async fn a_saved_store_loses_only_what_would_lead_to_a_deleted_resource() {
    for (store, left) in STORES {
        let fixture = with_stack(stores());
        assert_eq!(left_by_teardown(&fixture, &[store]).await, left);
        assert_eq!(left_by_tidy(&fixture).await, left);

        deploy(&fixture, "S", stores());
        let confirm_resources = vec![store.to_owned()];
        assert_eq!(not_deleted(&tear_down(&fixture, Run { confirm_resources, ..run_of("S") }, &[]).await), NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn a_saved_zone_has_no_record_that_could_dangle() {
    let values = |values: Value| ("ResourceRecords", values);
    let servers = json!(["ns-2048.awsdns-64.com", "ns-2049.awsdns-65.net"]);
    let child = row("AWS::Route53::HostedZone", "Z9876543210ABCDEFGHIJ", json!({"Name": "dev.example.com."}), &[]);
    let instance = row("AWS::EC2::Instance", "i-0123456789abcdef0", json!({}), &[]);
    let alias = json!({"DNSName": "s3-website-us-east-1.amazonaws.com", "HostedZoneId": "Z3AQBSTGFYJSTF"});
    let group = json!({"HostedZoneId": ZONE, "RecordSets": [{"Name": "www.example.com.", "Type": "A", "AliasTarget": alias}]});
    let fixture = with_stack(json!({
        "Zone": stores()["Zone"],
        "Child": with(child, "attributes", json!({"NameServers": servers})),
        "Delegation": record("dev.example.com.", "NS", values(servers), &["Child", "Zone"]),
        "Box": with(instance, "attributes", json!({"PublicIp": "192.0.2.44"})),
        "ToBox": record("box.example.com.", "A", values(json!(["192.0.2.44"])), &["Box", "Zone"]),
        "ToOtherStack": record("shop.example.com.", "CNAME", values(json!([format!("{BALANCER}.")])), &["Zone"]),
        "Group": row("AWS::Route53::RecordSetGroup", &format!("{ZONE}|Group"), group, &["Zone"]),
        // A `DependsOn` alone makes no target, and neither does the endpoint of a service.
        "Mail": record("example.com.", "MX", values(json!(["10 inbound-smtp.us-east-1.amazonaws.com"])), &["Box", "Zone"]),
    }));
    assert_eq!(left_by_teardown(&fixture, &["Zone"]).await, ["Mail", "Zone"]);
}

/// Deletes the leftovers of `S`, and confirms the one that was `logical_id`.
pub(super) async fn left_by_confirmed_tidy(fixture: &Fixture, logical_id: &str) -> Vec<String> {
    let list = ebb_store::leftovers::read(&fixture.bucket.memory, &run_of("S").key()).await.unwrap();
    let entry = list.entries.iter().find(|entry| entry.origin().1 == logical_id).unwrap();
    let tidy = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true}));
    not_deleted(&tear_down(fixture, Run { confirm_resources: vec![entry.name_in_run()], ..tidy }, &[]).await)
}

#[tokio::test(start_paused = true)]
async fn the_confirmation_of_a_leftover_store_deletes_its_items() {
    for (store, _) in STORES {
        let fixture = with_stack(stores());
        left_by_teardown(&fixture, &[store]).await;
        assert_eq!(left_by_confirmed_tidy(&fixture, store).await, NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn a_confirmation_deletes_items_after_an_unfinished_teardown() {
    for (confirmed, left) in [("Zone", &["Stuck"][..]), ("Mail", &["Stuck", "Zone"]), ("Stuck", &["Mail", "Stuck", "Zone"])] {
        let fixture = with_stack(with(stores(), "Stuck", row("AWS::SSM::Parameter", "stuck", json!({}), &[])));
        let first = Run { retain_resources: vec!["Zone".to_owned()], ..run_of("S") };
        assert_eq!(not_deleted(&tear_down(&fixture, first, &[]).await), ["Mail", "Stuck", "Zone"]);

        let second = run("S", REGION, json!({"deleteData": true, "deleteRetained": true}));
        let second = Run { confirm_resources: vec![confirmed.to_owned()], ..second };
        assert_eq!(not_deleted(&tear_down(&fixture, second, &[]).await), left, "{confirmed}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_confirmation_deletes_one_item_of_a_saved_store() {
    let fixture = with_stack(stores());
    left_by_teardown(&fixture, &["Zone"]).await;
    assert_eq!(left_by_confirmed_tidy(&fixture, "Mail").await, ["Zone"]);

    let (retain_resources, confirm_resources) = (vec!["Zone".to_owned()], vec!["Mail".to_owned()]);
    let teardown = Run { retain_resources, confirm_resources, ..run_of("S") };
    assert_eq!(not_deleted(&tear_down(&with_stack(stores()), teardown, &[]).await), ["Zone"]);
}

#[tokio::test(start_paused = true)]
async fn retain_covers_the_same_items_as_a_saving_until_the_store_is_deleted() {
    for (store, left) in STORES {
        let mut resources = stores();
        resources[store]["deletionPolicy"] = json!("Retain");
        let fixture = with_stack(resources);
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);
        assert_eq!(left_by_tidy(&fixture).await, NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn an_items_own_delete_wins_over_retain_but_not_over_a_saving() {
    let mut resources = stores();
    resources["Sales"]["deletionPolicy"] = json!("Retain");
    resources["Items"]["deletionPolicy"] = json!("Delete");
    assert_eq!(left_by_teardown(&with_stack(resources.clone()), &[]).await, ["Sales"]);
    assert_eq!(left_by_teardown(&with_stack(resources), &["Sales"]).await, ["Items", "Sales"]);
}

/// AWS deletes the documents of a data source with it, and the policies that are linked to a template.
#[tokio::test(start_paused = true)]
async fn an_index_and_a_policy_store_stay_with_what_fills_them() {
    let (index, store) = ("5b6c1f0e-7d2a-4c3b-9e8f-0a1b2c3d4e5f", "PSEXAMPLEabcdefg111111");
    let fixture = with_stack(json!({
        "Index": row("AWS::Kendra::Index", index, json!({}), &[]),
        "Source": row("AWS::Kendra::DataSource", &format!("docs|{index}"), json!({"IndexId": index}), &["Index"]),
        "Store": row("AWS::VerifiedPermissions::PolicyStore", store, json!({}), &[]),
        "Template": row("AWS::VerifiedPermissions::PolicyTemplate", &format!("{store}|PT1"), json!({"PolicyStoreId": store}), &["Store"]),
    }));
    assert_eq!(left_by_teardown(&fixture, &["Index", "Store"]).await, ["Index", "Source", "Store", "Template"]);
}

#[tokio::test(start_paused = true)]
async fn no_choice_retains_the_item_of_another_stack() {
    let fixture = with_stack(json!({"Mail": with(stores()["Mail"].clone(), "dependencies", json!([]))}));
    deploy(&fixture, "Dns", json!({"Zone": stores()["Zone"]}));
    tear_down(&fixture, Run { retain_resources: ["Zone".to_owned()].into(), ..run_of("Dns") }, &[]).await;
    assert_eq!(left_by_teardown(&fixture, &[]).await, NOTHING);
}

#[tokio::test(start_paused = true)]
async fn a_pool_that_stays_has_its_groups_and_users_afterwards() {
    let pool = "us-east-1_AbCdEfGhI";
    let part =
        |resource_type: &str, name: &str| row(resource_type, &format!("{pool}|{name}"), json!({"UserPoolId": pool}), &["Users"]);
    let resources = json!({
        "Users": with(row("AWS::Cognito::UserPool", pool, json!({}), &[]), "deletionPolicy", json!("Retain")),
        "Admins": part("AWS::Cognito::UserPoolGroup", "admins"),
        "Ana": part("AWS::Cognito::UserPoolUser", "ana"),
        "AnaIsAdmin": part("AWS::Cognito::UserPoolUserToGroupAttachment", "admins|ana"),
        "Client": part("AWS::Cognito::UserPoolClient", "1example23456789"),
    });
    let retained = with_stack(resources.clone());
    assert_eq!(left_by_teardown(&retained, &[]).await, ["Admins", "Ana", "AnaIsAdmin", "Users"]);
    assert_eq!(left_by_tidy(&retained).await, NOTHING);

    let fixture = with_stack(resources);
    assert_eq!(left_by_teardown(&fixture, &["Users"]).await, ["Admins", "Ana", "AnaIsAdmin", "Users"]);
    assert_eq!(left_by_tidy(&fixture).await, ["Admins", "Ana", "AnaIsAdmin", "Users"]);
}
