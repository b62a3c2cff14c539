//! A teardown of a stack that others need: the refusal, its ways out, and what stays whole.

use std::fs;
use std::path::Path;

use ebb_engine::Status;
use ebb_engine::keeps::Kept;
use ebb_model::Run;
use ebb_model::time::days;
use serde_json::{Value, json};

use super::needed::{KEY, TABLE, data, granting, naming, put, refusal, row, run_of, state, tear_down, topic, with_status};
use crate::testing::{Fixture, T};

/// A bucket with the states that cdkd wrote for an app.
fn deployed(app: &str) -> Fixture {
    let fixture = Fixture::new();
    for file in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/states").join(app)).unwrap() {
        let text = fs::read_to_string(file.unwrap().path()).unwrap().replace("000000000000", "123456789012");
        let state: Value = serde_json::from_str(&text).unwrap();
        put(&fixture, &format!("cdkd/{}", state["stackName"].as_str().unwrap()), state.clone());
    }
    fixture
}

fn ids(names: &[&str]) -> Vec<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

#[tokio::test(start_paused = true)]
async fn real_stacks_that_read_each_other_without_an_import_go_in_order() {
    for (app, producers, consumer) in [
        ("named-table", &["PnamedPlat"][..], "PnamedPr"),
        ("pools-by-reference", &["PrefsAuth0", "PrefsAuth1", "PrefsAuth2", "PrefsAuth7"], "PrefsPr"),
        ("shared-handler", &["PhandlerPlat"], "PhandlerPr"),
        ("ssm-platform", &["PssmPlat"], "PssmPr"),
    ] {
        let fixture = deployed(&format!("references/{app}"));
        for producer in producers {
            let cause = refusal(&fixture, producer, json!({})).await.unwrap_or_default();
            assert!(
                cause.contains("ActiveImports") && cause.contains(&format!("Tear down {consumer} first")),
                "{producer}: {cause}"
            );
        }
        assert!(tear_down(&fixture, run_of(consumer)).await.counts().is_clean(), "{app}");
        for producer in producers {
            assert_eq!(refusal(&fixture, producer, json!({})).await, None);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn each_way_out_of_the_refusal_ends_the_stack() {
    let fixture = || {
        let fixture = Fixture::new();
        put(&fixture, "cdkd/Data", data());
        put(&fixture, "cdkd/App", naming(&topic("news")));
        fixture
    };
    let cause: Value = serde_json::from_str(&refusal(&fixture(), "Data", json!({})).await.unwrap()).unwrap();
    assert_eq!(
        cause["message"],
        "other stacks use values of Data: App in us-east-1 uses Topic in Link. Tear down App first. Or leave Topic in AWS with \
         retainResources, or delete Topic anyway with confirmResources. Name stacks that you tear down right after this one in goesWith"
    );
    assert_eq!(cause.get("nextInputs"), None);
    for (run, topic) in [
        (Run { retain_resources: ids(&["Topic"]), ..run_of("Data") }, Status::Retained),
        (Run { confirm_resources: ids(&["Topic"]), ..run_of("Data") }, Status::Deleted),
        (Run { goes_with: ids(&["App"]), ..run_of("Data") }, Status::Deleted),
    ] {
        let record = tear_down(&fixture(), run).await;
        assert_eq!((record.resources["Data/Topic"].status, record.resources["Data/Table"].status), (topic, Status::Deleted));
    }
}

#[tokio::test(start_paused = true)]
async fn retain_resources_lifts_the_use_of_an_export_but_no_import() {
    let fixture = Fixture::new();
    let (mut exporter, mut app) = (data(), naming(&topic("news")));
    exporter["outputs"] = json!({"News": topic("news")});
    put(&fixture, "cdkd/Data", exporter);
    put(&fixture, "cdkd/App", app.clone());
    let confirmed = refusal(&fixture, "Data", json!({"confirmResources": ["Topic"]})).await.unwrap();
    assert!(confirmed.contains("with retainResources") && !confirmed.contains("with confirmResources"), "{confirmed}");
    assert_eq!(refusal(&fixture, "Data", json!({"retainResources": ["Topic"]})).await, None);
    app["imports"] = json!([{"sourceStack": "Data", "sourceRegion": "us-east-1", "exportName": "News"}]);
    put(&fixture, "cdkd/App", app);
    let imported = refusal(&fixture, "Data", json!({"retainResources": ["Topic"]})).await.unwrap();
    let imported: serde_json::Value = serde_json::from_str(&imported).unwrap();
    assert_eq!(imported["message"], "other stacks use values of Data: App in us-east-1 imports News. Tear down App first");
    assert_eq!(imported.get("choices"), None);
}

#[tokio::test(start_paused = true)]
async fn a_subnet_that_a_neighbour_needs_keeps_its_way_out_to_the_internet() {
    let fixture = Fixture::new();
    let network = include_str!("../../../../tests/states/04-v8-vpc-lambda-nat.json");
    let subnet = serde_json::from_str::<Value>(network).unwrap()["resources"]["PrivateSubnetA05"]["physicalId"].clone();
    fixture.put("cdkd/EdgeNetwork/us-east-1/state.json", network);
    let function = row("AWS::Lambda::Function", "prod", json!({"VpcConfig": {"SubnetIds": [subnet]}}), &[]);
    put(&fixture, "cdkd/Prod", state(json!({"Function": function})));
    assert!(refusal(&fixture, "EdgeNetwork", json!({})).await.unwrap().contains("uses PrivateSubnetA05 in Function"));

    let record = tear_down(&fixture, Run { retain_resources: ids(&["PrivateSubnetA05"]), ..run_of("EdgeNetwork") }).await;
    let retained = with_status(&record, Status::Retained);
    for id in
        ["PrivateAssocA10", "PrivateRoutes08", "PrivateDefault15", "Nat14", "NatIp13", "PublicDefault12", "Igw02", "IgwAttach03"]
    {
        assert!(retained.contains(&id), "{id}: {retained:?}");
    }
    assert!(record.counts().is_clean() && with_status(&record, Status::Deleted).contains(&"PrivateSubnetB06"));
}

#[tokio::test(start_paused = true)]
async fn what_only_watches_an_exported_resource_gets_a_warning() {
    let fixture = Fixture::with(&[("EBB_DENY_STACKS", "Monitoring")]);
    let mut exporter = data();
    exporter["outputs"] = json!({"Table": TABLE});
    put(&fixture, "cdkd/Data", exporter);
    let alarm = row("AWS::CloudWatch::Alarm", "a", json!({"Dimensions": [{"Name": "TableName", "Value": "orders"}]}), &[]);
    put(&fixture, "cdkd/Monitoring", state(json!({"Alarm": alarm})));
    let record = tear_down(&fixture, run_of("Data")).await;
    assert_eq!(record.counts().deleted, 3);
    assert!(
        record.warnings[0].text.starts_with("Alarm of Monitoring in us-east-1 watches or admits Data/Table"),
        "{:?}",
        record.warnings
    );
}

#[tokio::test(start_paused = true)]
async fn a_grant_of_a_kept_stack_retains_a_table() {
    let fixture = Fixture::new();
    put(&fixture, "cdkd/Data", data());
    put(&fixture, "cdkd/App", granting(TABLE));
    fixture.put(&run_of("App").key().kept(), &json!(Kept::new(T + days(20_000), "Ana", "", T)).to_string());
    assert_eq!(with_status(&tear_down(&fixture, run_of("Data")).await, Status::Retained), ["Key", "Table"]);
}

#[tokio::test(start_paused = true)]
async fn goes_with_leaves_the_key_of_data_in_the_state() {
    let fixture = Fixture::new();
    put(&fixture, "cdkd/Data", data());
    put(&fixture, "cdkd/Store", state(json!({"Logs": row("AWS::Logs::LogGroup", "logs", json!({"KmsKeyId": KEY}), &[])})));
    let record = tear_down(&fixture, Run { goes_with: ids(&["Store"]), ..run_of("Data") }).await;
    assert_eq!((with_status(&record, Status::Blocked), record.counts().deleted), (vec!["Key"], 2));
}

#[tokio::test(start_paused = true)]
async fn what_is_written_for_another_region_counts_as_exported() {
    let fixture = Fixture::new();
    let writer = json!({"WriterProps": {"region": "eu-west-1", "exports": {"/cdk/exports/Web/Key": KEY}}});
    let mut producer = data();
    producer["resources"]["Writer"] = row("Custom::CrossRegionExportWriter", "w", writer, &["Key"]);
    fixture.put("cdkd/Web/eu-west-1/state.json", &naming(KEY).to_string());
    put(&fixture, "cdkd/Data", data());
    assert_eq!(refusal(&fixture, "Data", json!({})).await, None, "an ID alone is one of its own region");
    put(&fixture, "cdkd/Data", producer);
    assert!(refusal(&fixture, "Data", json!({})).await.unwrap().contains("Web in eu-west-1 uses Key in Link"));
}

/// A parent with a table and a custom resource that names the bucket of its nested stack. That one names the table.
fn nested(fixture: &Fixture, policy: &str, tags: Value) {
    let mut parent = data();
    let cleaner = json!({"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:Clean", "Bucket": "photos"});
    parent["resources"]["Cleaner"] = row("Custom::Cleaner", "c", cleaner, &["Child"]);
    parent["resources"]["Child"] = row("AWS::CloudFormation::Stack", "child", json!({}), &[]);
    parent["resources"]["Child"]["deletionPolicy"] = policy.into();
    let mut child = naming(TABLE);
    child["resources"]["Bucket"] = row("AWS::S3::Bucket", "photos", json!({"Tags": tags}), &[]);
    (child["parentStack"], child["parentLogicalId"], child["parentRegion"]) = (json!("Data"), json!("Child"), json!("us-east-1"));
    put(fixture, "cdkd/Data", parent);
    put(fixture, "cdkd/Data~Child", child);
}

#[tokio::test(start_paused = true)]
async fn a_nested_stack_that_stays_keeps_what_it_needs() {
    for (policy, named, retained) in [
        ("Delete", &["Child"][..], &["Child", "Cleaner", "Key", "Table"][..]),
        ("Retain", &[], &["Child", "Key", "Table"]),
        ("Delete", &[], &[]),
    ] {
        let (fixture, run) = (Fixture::new(), Run { retain_resources: ids(named), ..run_of("Data") });
        nested(&fixture, policy, json!({}));
        fixture.put_lock(&run.key().sibling("Data~Child"), &run, None);
        assert_eq!(with_status(&tear_down(&fixture, run).await, Status::Retained), retained, "{policy}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_protect_tag_in_a_retained_nested_stack_protects_its_parent() {
    for (value, is_refused) in [("true", true), ("false", false)] {
        let fixture = Fixture::new();
        nested(&fixture, "Retain", json!({"ebb:protect": value}));
        assert_eq!(refusal(&fixture, "Data", json!({})).await.is_some_and(|cause| cause.contains("ProtectTag")), is_refused);
    }
}
