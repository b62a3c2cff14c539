use ebb_engine::graph::testing::graph;
use ebb_engine::plan::{EffectGroup, EffectKind, effects_in_graph, shorten};
use ebb_model::Run;
use serde_json::json;

use super::page;

fn tables(count: usize) -> Vec<EffectGroup> {
    let tables = (0..count).map(|n| json!([format!("Table{n:04}"), "AWS::DynamoDB::Table"]));
    let rows = tables.chain([json!(["Token", "AWS::SecretsManager::Secret"])]).collect();
    effects_in_graph(&Run { stack: "S".into(), ..Run::default() }, &graph(rows))
}

#[test]
fn a_list_that_is_cut_keeps_its_count_and_the_other_effects() {
    let mut groups = tables(1000);
    shorten(&mut groups, 2048);
    assert!(json!(groups).to_string().len() <= 2048);
    let [lost, secrets] = &groups[..] else { panic!("{groups:?}") };
    assert_eq!((lost.kind, lost.count, secrets.resources.len()), (EffectKind::DataLost, 1000, 1));
    assert!(lost.resources.len() > 10);
    assert!(page(&groups, "S").into_string().contains(&format!("and {} more", 1000 - lost.resources.len())));
}

#[test]
fn an_effect_of_a_newer_release_is_shown_as_harmful_and_its_text_stays_text() {
    let group =
        json!({"kind": "melted", "what": "These are <b>melted", "count": 1, "resources": [{"id": "S/<i>", "why": "<u>"}]});
    let group: EffectGroup = serde_json::from_value(group).unwrap();
    assert!(group.kind.is_harmful());
    let page = page(&[group], "S").into_string();
    assert!(page.contains("&lt;b&gt;melted") && page.contains("&lt;i&gt;") && page.contains("&lt;u&gt;"), "{page}");
}

#[test]
fn a_read_replica_is_promised_no_snapshot() {
    let rows = json!([
        ["Db", "AWS::RDS::DBInstance", "db"],
        ["Replica", "AWS::RDS::DBInstance", "replica", {"SourceDBInstanceIdentifier": "db"}],
    ]);
    let mut nodes = ebb_engine::graph::testing::rows(rows);
    nodes.iter_mut().for_each(|node| node.set_policy("Snapshot"));
    let groups = effects_in_graph(&Run { stack: "S".into(), ..Run::default() }, &ebb_engine::Graph::build(nodes).unwrap());
    let [snapshots] = &groups[..] else { panic!("{groups:?}") };
    assert_eq!((snapshots.kind, snapshots.count, snapshots.resources[0].id.as_str()), (EffectKind::FinalSnapshot, 1, "S/Db"));
}
