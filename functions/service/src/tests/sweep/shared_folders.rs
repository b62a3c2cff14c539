//! Stacks that deploy into one folder run in turn, also without a plan.

use ebb_engine::sweep::payload::StackResult;
use ebb_model::RunResult;

use super::night::{bucket, stack, with};
use super::{begun, stacks, wave};
use crate::testing::Fixture;
use crate::tests::shared_folders::deploying;

fn deployed(folder_a: &str, folder_b: &str) -> Fixture {
    bucket(&[
        with(stack("A", 9, &[]), "resources", deploying(folder_a)),
        with(stack("B", 9, &[]), "resources", deploying(folder_b)),
    ])
}

#[tokio::test(start_paused = true)]
async fn the_stack_with_the_inner_folder_comes_first() {
    for (folder_a, folder_b, order) in
        [("web", "web/pr-1", ["B", "A"]), ("web/pr-1", "web", ["A", "B"]), ("web", "web", ["B", "A"])]
    {
        let fixture = deployed(folder_a, folder_b);
        let (sweep, _) = begun(&fixture).await;
        let first = wave(&fixture, &sweep, 0, &[]).await;
        assert_eq!(stacks(&first), [order[0]], "{folder_a} {folder_b}");
        let result = StackResult::new(first.items[0].n, first.items[0].step, RunResult::Deleted, "");
        assert_eq!(stacks(&wave(&fixture, &sweep, first.step, &[result]).await), [order[1]]);
    }
}

#[tokio::test(start_paused = true)]
async fn stacks_with_folders_side_by_side_do_not_wait() {
    let (_, selected) = begun(&deployed("pr-1", "pr-10")).await;
    assert_eq!((selected[0].chosen, selected[0].groups), (2, 2));
}
