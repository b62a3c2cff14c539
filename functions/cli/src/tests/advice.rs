//! The advice in the refusal of a request that has only named its stack.

use super::*;

async fn message(team: &Team, stack: &str) -> String {
    let ended = Ended { json: team.run(request(stack)).await };
    show::view(&ended, &request(stack), &global()).message
}

#[tokio::test(start_paused = true)]
async fn if_exists_is_advised_for_a_deleted_stack_and_not_for_a_misspelt_one() {
    let team = Team::deployed(Paths::Missing);
    assert_eq!(team.run(request(PREVIEW[0])).await["result"], "Deleted");
    assert!(message(&team, PREVIEW[0]).await.contains("With --if-exists, it is no error"));
    assert!(!message(&team, "Preview-1-Wbe").await.contains("--if-exists"));
}
