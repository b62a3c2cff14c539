//! Sweeps of stacks whose schema Ebb does not know.

use serde_json::json;

use super::{read, request, select};
use crate::testing::Fixture;

#[tokio::test(start_paused = true)]
async fn the_stored_index_does_not_remember_whether_a_schema_was_accepted() {
    let mut fixture = Fixture::new();
    for n in 0..12 {
        let mut state = json!({"version": 20, "region": "us-east-1", "resources": {}});
        if n % 2 == 0 {
            state["minReaderVersion"] = json!(17);
        }
        fixture.put(&format!("cdkd/Preview-{n}/us-east-1/state.json"), &state.to_string());
    }
    for (accepted, chosen) in [("", 0), ("20", 12), ("", 0)] {
        fixture.restart(&[("EBB_ACCEPT_SCHEMA_UP_TO", accepted)]);
        let sweep = read(&fixture, request(json!({"names": ["*"]}))).await.sweep.unwrap();
        let selected = select(&fixture, &sweep, 0).await;
        assert_eq!((selected.chosen, selected.excluded), (chosen, 12 - chosen), "{accepted}");
        assert!(fixture.object("ebb/index/cdkd/states.json").is_some());
        // Each sweep here has the same ID, and would find the choice of the one before.
        for (key, _) in fixture.everything().iter().filter(|(key, _)| key.starts_with("ebb/sweeps/")) {
            fixture.bucket.memory.raw_delete(key);
        }
    }
}
