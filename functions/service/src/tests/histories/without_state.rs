//! A first deployment that was cancelled is a stack.

use std::time::Duration;

use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::RunResult;
use ebb_store::cdkd::state_file::from_journal;

use super::*;
use crate::check::CheckNext;

async fn stacks(preview: &Preview) -> Vec<String> {
    let stacks = preview.fixture.deps.index.stacks(&*preview.fixture.bucket, "cdkd").await.unwrap();
    stacks.into_iter().map(|state| state.listed.stack).collect()
}

#[tokio::test(start_paused = true)]
async fn its_teardown_deletes_nothing_says_what_stays_and_is_one_call_for_attention() {
    let mut preview = Preview::after("first-cancelled").await;
    let before = preview.aws.clone();
    assert_eq!(stacks(&preview).await, ["FirstCancelled"]);
    let ended = preview.tear_down(all_options()).await.ended.unwrap();
    assert_eq!((ended.result, &preview.aws), (RunResult::Deleted, &before));
    assert!(ended.message.unwrap().contains("5 resources that no state records are still in AWS"));
    assert!(preview.stored_in("ebb/runs/").contains("only this report names it"));
    let stuck = StuckLeftover::all_in_list(&preview.key().stack_ref(), &preview.list().await);
    assert_eq!(Vec::from_iter(stuck.iter().map(|one| one.more)), [4]);

    preview.fixture.calls();
    assert_eq!(stacks(&preview).await, [""; 0]);
    assert_eq!(preview.fixture.calls(), ["LIST cdkd/"]);
    let answer = preview.fixture.check(json!({"stack": "FirstCancelled", "dryRun": true, "ifExists": true})).await;
    assert_eq!(answer.output.unwrap()["result"], "NothingToDo");
}

#[tokio::test(start_paused = true)]
async fn it_has_no_plan_while_its_deployment_may_still_run() {
    let preview = Preview::after("first-cancelled").await;
    let request = json!({"stack": "FirstCancelled", "dryRun": true, "ifExists": true});
    assert_eq!(preview.fixture.check(request.clone()).await.output.unwrap()["refusal"], "FirstDeployment");
    preview.fixture.wait(Duration::from_hours(1)).await;
    let answer = preview.fixture.check(request).await;
    assert!(answer.next != CheckNext::Answer && answer.first_plan.is_some(), "{answer:?}");
}

#[tokio::test(start_paused = true)]
async fn neither_a_refused_teardown_nor_an_unlock_hides_it() {
    let mut preview = Preview::after("first-cancelled").await;
    preview.run(Run { retain_resources: vec!["Misspelt".into()], ..run(&preview.stack, REGION, json!({})) }).await;
    assert_eq!(preview.fixture.object(&preview.key().lock()), None);
    assert_eq!(stacks(&preview).await, ["FirstCancelled"]);

    // A later command that fails at the lock writes the index.
    let preview = Preview::after("first-cancelled").await;
    let other = RecordedHistory::read("rolled-back").unwrap().versions.into_iter().find(|it| it.key.ends_with("/index.json"));
    preview.fixture.put(&preview.key().events_index(), &other.unwrap().body.unwrap());
    preview.fixture.wait(Duration::from_hours(1)).await;
    from_journal::stay_unfinished(&preview.fixture.bucket.memory, &preview.key().lock()).await.unwrap();
    preview.fixture.bucket.memory.raw_delete(&preview.key().lock());
    assert_eq!(stacks(&preview).await, ["FirstCancelled"]);
}

#[tokio::test(start_paused = true)]
async fn a_stack_whose_state_someone_has_removed_is_none() {
    for name in ["first-cancelled-pushed", "later-cancelled"] {
        let preview = Preview::after(name).await;
        preview.fixture.bucket.memory.raw_delete(&preview.key().state());
        preview.fixture.bucket.memory.raw_delete(&preview.key().lock());
        let answer = preview.fixture.check(json!({"stack": preview.stack, "dryRun": true, "ifExists": true})).await;
        assert_eq!(answer.output.unwrap()["result"], "NothingToDo", "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_daily_cleaning_leaves_its_events() {
    let preview = Preview::after("first-cancelled").await;
    let Fixture { bucket, deps, .. } = &preview.fixture;
    bucket.memory.raw_delete(&preview.key().lock());
    preview.fixture.wait(Duration::from_hours(72)).await;
    ebb_store::clean_up::delete_old(&bucket.memory, &*deps.services.clock, "cdkd", 1).await;
    assert_eq!(stacks(&preview).await, ["FirstCancelled"]);
}

#[tokio::test(start_paused = true)]
async fn a_denial_of_its_events_is_no_silent_success() {
    let preview = Preview::after("first-cancelled").await;
    let events = preview.fixture.everything().into_iter().map(|(key, _)| key).find(|key| key.ends_with(".jsonl")).unwrap();
    preview.fixture.fail(format!("GET {events}"), 999, ebb_model::BucketErrorKind::Denied);
    preview.fixture.wait(Duration::from_hours(1)).await;
    let answer = preview.fixture.check(json!({"stack": "FirstCancelled", "dryRun": true, "ifExists": true})).await;
    assert!(answer.output.unwrap()["warnings"].to_string().contains("may not read all of cdkd's deployment events"));
}
