//! Tests runs while another state is too large, in another encoding, hidden by old files, or not given out.

use ebb_model::BucketErrorKind;
use ebb_model::cdkd::state::size::MAX_BYTES;
use ebb_store::index::listed_states;
use serde_json::{Value, json};

use super::scene::{REGION, TABLE, deleted, deploy, row, run_of, state, tear_down};
use crate::check::CheckNext;
use crate::testing::Fixture;

const OTHER: &str = "cdkd/Other/us-east-1/state.json";
const IMPORT: &str = r#"{"imports": [{"sourceStack": "S", "sourceRegion": "us-east-1", "exportName": "Name"}]}"#;

fn with_tables() -> Fixture {
    let fixture = Fixture::new();
    deploy(&fixture, "S", json!({"Orders": row(TABLE, "orders", json!({}), &[]), "Carts": row(TABLE, "carts", json!({}), &[])}));
    fixture
}

fn recording_orders() -> String {
    state(json!({"Same": row(TABLE, "orders", json!({}), &[])}))
}

fn encodings(text: &str) -> Vec<Vec<u8>> {
    let marked = format!("\u{feff}{text}");
    let utf16 = |text: &str, bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect();
    let all = [text, &marked].into_iter().flat_map(|text| [utf16(text, u16::to_le_bytes), utf16(text, u16::to_be_bytes)]);
    all.chain([marked.clone().into_bytes()]).collect()
}

async fn refusal(fixture: &Fixture, goes_with: Value) -> Option<String> {
    let answer = fixture.check(json!({"stack": "S", "region": REGION, "confirm": "S", "goesWith": goes_with})).await;
    (answer.next != CheckNext::Lock).then(|| answer.fail.cause.unwrap())
}

#[tokio::test(start_paused = true)]
async fn a_state_in_another_encoding_is_searched() {
    for body in encodings(&recording_orders()) {
        let fixture = with_tables();
        fixture.bucket.memory.raw_put(OTHER, body);
        assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await), ["Carts"]);
    }
}

#[tokio::test(start_paused = true)]
async fn its_imports_count_for_a_teardown_and_a_sweep() {
    for body in encodings(IMPORT) {
        let fixture = Fixture::new();
        fixture.put(&run_of("S").key().state(), r#"{"version": 8, "resources": {}, "outputs": {"Name": "a"}}"#);
        fixture.bucket.memory.raw_put(OTHER, body);
        let cause = refusal(&fixture, json!(["Other"])).await.unwrap();
        assert!(cause.contains("Other in us-east-1 imports Name"), "{cause}");
        let states = fixture.deps.index.states(&*fixture.bucket, "cdkd", |_| false).await.unwrap();
        assert!(
            listed_states(states, None, ebb_model::cdkd::state::Schemas::KNOWN)[0]
                .reads
                .known
                .iter()
                .any(|read| read.stack == "S" && read.strong)
        );
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "make test-slow runs it"]
async fn a_large_state_is_searched_for_names_that_lie_far_apart() {
    let fixture = Fixture::new();
    let stage = |api: &str| row("AWS::ApiGateway::Stage", "prod", json!({"RestApiId": api}), &[]);
    deploy(&fixture, "S", json!({"Same": stage("first"), "Own": stage("second")}));
    // The end of the first piece cuts a name.
    let (before, after) = (" ".repeat((4 << 20) - 20), " ".repeat(MAX_BYTES - (4 << 20)));
    fixture.put(OTHER, &format!(r#"{{{before}"physicalId":   "prod",{after}"RestApiId": "first"}}"#));
    assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await), ["Own"]);
}

#[tokio::test(start_paused = true)]
async fn goes_with_accepts_a_state_that_is_not_given_out() {
    let mut fixture = with_tables();
    fixture.put(OTHER, &recording_orders());
    fixture.fail(format!("GET {OTHER}"), 999, BucketErrorKind::Unavailable);
    assert!(refusal(&fixture, json!(["Other"])).await.is_some(), "a busy bucket gives it out later");
    fixture.fail(format!("GET {OTHER}"), 999, BucketErrorKind::Denied);
    assert!(refusal(&fixture, json!(["Third"])).await.unwrap().contains("name it in goesWith"));
    assert_eq!(refusal(&fixture, json!(["Other"])).await, None);
    fixture.restart(&[("EBB_ALLOW_STACKS", "S")]);
    assert!(refusal(&fixture, json!(["Other"])).await.unwrap().contains("A guardrail covers Other"));
}

#[tokio::test(start_paused = true)]
async fn the_files_of_deleted_stacks_hide_no_prefix() {
    let fixture = with_tables();
    (0..5_001).for_each(|n| drop(fixture.put(&format!("team/Old{n}/us-east-1/retained.json"), "{}")));
    fixture.put("team/Prod/us-east-1/state.json", &recording_orders());
    assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await), ["Carts"]);
}
