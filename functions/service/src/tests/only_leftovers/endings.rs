//! Entries that end without an answer of AWS.

use super::*;
use crate::tests::scene::deleted;

#[tokio::test(start_paused = true)]
async fn a_retained_nested_stack_holds_its_key_until_its_state_is_gone() {
    let fixture = fixture();
    let arn = key_arn(KEYS[0]);
    let table = row(TABLE, "orders", json!({"SSESpecification": {"KMSMasterKeyId": arn}}), &[]);
    deploy(&fixture, "S~Inner", json!({"Orders": table}));
    let inner = row("AWS::CloudFormation::Stack", "inner", json!({"Parameters": {"Key": arn}}), &["Key"]);
    live_once(&fixture, json!({"Key": retained(row("AWS::KMS::Key", KEYS[0], json!({}), &[])), "Inner": retained(inner)})).await;
    assert!(deleted(&tear_down(&fixture, run("S", REGION, all()), &[]).await).is_empty());
    assert_eq!(listed(&fixture).len(), 2);

    let inner_record = tear_down(&fixture, run("S~Inner", REGION, json!({"allowNestedChild": true})), &[]).await;
    assert_eq!(deleted(&inner_record), ["Orders"]);
    tear_down(&fixture, run("S", REGION, all()), &["S~Inner/Orders"]).await;
    assert_eq!(listed(&fixture), [format!("{} waitingPeriod", KEYS[0])]);
}

#[tokio::test(start_paused = true)]
async fn a_validation_record_marks_no_zone_and_leaves_the_list_unless_it_is_dismissed() {
    const ZONE: &str = "Z0123456789ABCDEFGHIJ";
    for (name, dismissed, entries, is_marked) in
        [("_a79865eb", false, 0, false), ("_a79865eb", true, 1, false), ("www", false, 1, true)]
    {
        let fixture = fixture();
        deploy(&fixture, "Platform", json!({"Zone": row("AWS::Route53::HostedZone", ZONE, json!({"Name": "example.com"}), &[])}));
        let entry = json!({
            "kind": "orphan", "cause": "leftBehind", "id": "S/Cert", "type": "AWS::Route53::RecordSet", "why": "", "leftAt": 1,
            "physicalId": format!("{ZONE}|{name}.example.com.|CNAME"), "runId": "1", "dismissed": dismissed,
        });
        fixture.put(LIST, &json!({"version": 4, "entries": [entry]}).to_string());
        assert!(tidy(&fixture, all()).await.waves.is_empty());
        let has_need = marks(&fixture).iter().any(|path| fixture.object(path).unwrap().contains("dependent"));
        assert_eq!((listed(&fixture).len(), has_need), (entries, is_marked), "{name} {dismissed}");
    }
}

#[tokio::test(start_paused = true)]
async fn what_any_stack_can_use_by_its_name_leaves_the_list_and_stays_in_aws() {
    for (resource_type, id, entries) in [
        ("AWS::Logs::LogGroup", "arn:aws:logs:eu-west-1:123456789012:log-group:/shop/web", 0),
        ("AWS::ServiceDiscovery::HttpNamespace", "ns-1", 0),
        ("AWS::EC2::Volume", "vol-1", 1),
    ] {
        let fixture = fixture();
        let entry = json!({
            "kind": "orphan", "cause": "leftBehind", "id": "S/It", "type": resource_type, "why": "", "leftAt": 1, "physicalId": id,
            "runId": "1",
        });
        fixture.put(LIST, &json!({"version": 8, "entries": [entry]}).to_string());
        assert!(tidy(&fixture, all()).await.waves.is_empty());
        assert_eq!(listed(&fixture).len(), entries, "{resource_type}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_stage_leaves_the_list_when_its_api_is_gone() {
    const API: &str = "abcdefghij";
    for (gone, entries) in [(&[API][..], 0), (&[], 2)] {
        let fixture = fixture();
        let api = retained(row("AWS::ApiGateway::RestApi", API, json!({}), &[]));
        let stage = retained(row("AWS::ApiGateway::Stage", "prod", json!({"RestApiId": API, "StageName": "prod"}), &["Api"]));
        live_once(&fixture, json!({"Api": api, "Stage": stage})).await;
        let ended = tidy_with(&fixture, "S", json!({"onlyLeftovers": true}), Aws { gone, ..Aws::default() }, |_| {}).await;
        assert_eq!((ended.deleted(), listed(&fixture).len()), (vec![], entries), "{gone:?}");
    }
}
