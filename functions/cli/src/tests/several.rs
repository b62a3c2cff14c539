//! The advice after a command for three stacks, on every screen. The real command, functions and state machines run in memory.
//! `INSTA_UPDATE=always` renews the tables.

mod later;
mod one_stack;
mod plans;
mod properties;
mod screens;
mod session;
mod situation;
mod table;

use ebb_tests::team::Ties;
use situation::Situation;
use table::table;

#[tokio::test(start_paused = true)]
async fn the_advice_for_stacks_without_ties() {
    insta::assert_snapshot!("without_ties", table(&Situation::with_ties(Ties::None)).await);
}

#[tokio::test(start_paused = true)]
async fn the_advice_for_stacks_with_an_import() {
    insta::assert_snapshot!("import", table(&Situation::with_ties(Ties::Import)).await);
}

#[tokio::test(start_paused = true)]
async fn the_advice_for_stacks_that_use_a_key_and_a_table() {
    insta::assert_snapshot!("use", table(&Situation::with_ties(Ties::Use)).await);
}

#[tokio::test(start_paused = true)]
async fn the_advice_for_stacks_with_a_cycle() {
    insta::assert_snapshot!("cycle", table(&Situation::with_ties(Ties::Cycle)).await);
}

#[tokio::test(start_paused = true)]
async fn the_advice_after_a_guard_a_keep_a_failed_delete_and_a_sweep() {
    insta::assert_snapshot!("other_ends", table(&Situation::with_other_ends()).await);
}
