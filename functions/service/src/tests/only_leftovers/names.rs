//! What a name in a request for leftovers means, and what the result says is left.

use ebb_engine::leftovers::Tally;
use ebb_model::{Refusal, Run};
use ebb_store::resource_names::with_exact_ids;

use super::*;
use crate::tests::scene::deleted;

async fn confirming(fixture: &Fixture, name: &str) -> ebb_model::Result<Run> {
    let asked = Run { confirm_resources: vec![name.to_owned()], ..run("S", REGION, all()) };
    with_exact_ids(&fixture.bucket.memory, &asked).await
}

#[tokio::test(start_paused = true)]
async fn a_repeated_confirmation_does_not_pass_to_the_leftover_that_has_inherited_the_name() {
    for (first, is_refused) in [("Jobs", true), ("Orders", false)] {
        let fixture = fixture();
        let table = |name: &str| retained(row(TABLE, name, json!({}), &[]));
        live_once(&fixture, json!({first: table("first"), "JobsDF1CC2D4": table("second")})).await;
        edit_list(&fixture, "first", json!({"dismissed": true}));
        edit_list(&fixture, "second", json!({"dismissed": true}));
        let record = tear_down(&fixture, confirming(&fixture, first).await.unwrap(), &[]).await;
        assert_eq!((deleted(&record).len(), listed(&fixture)), (1, vec!["second deletionPolicy".to_owned()]));

        let again = confirming(&fixture, "Jobs").await;
        assert_eq!(again.err().and_then(|error| error.refusal), is_refused.then_some(Refusal::AmbiguousName), "{first}");
        let record = tear_down(&fixture, confirming(&fixture, "JobsDF1CC2D4").await.unwrap(), &[]).await;
        assert_eq!((deleted(&record).len(), listed(&fixture)), (1, Vec::new()));
    }
}

#[tokio::test(start_paused = true)]
async fn a_run_for_leftovers_counts_what_it_has_not_deleted() {
    let fixture = fixture();
    live_once(&fixture, life(KEYS[0])).await;
    let first = tidy(&fixture, json!({"onlyLeftovers": true})).await;
    assert_eq!(Tally::left_by(&first.record).in_aws(), "1 bucket, 1 key, 1 table");
    assert!(Tally::left_by(&tidy(&fixture, all()).await.record).is_empty());
}
