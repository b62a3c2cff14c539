//! The commands below the refusal of a request that has only named its stack.

use super::*;

async fn commands(team: &Team, stack: &str) -> Vec<String> {
    let ended = Ended { json: team.run(request(stack)).await };
    show::view(&ended, &request(stack), &global()).commands.into_iter().map(|next| next.command).collect()
}

#[tokio::test(start_paused = true)]
async fn if_exists_is_offered_for_a_deleted_stack_and_not_for_a_misspelt_one() {
    let team = Team::deployed(Paths::Missing);
    assert_eq!(team.run(request(PREVIEW[0])).await["result"], "Deleted");
    assert_eq!(commands(&team, PREVIEW[0]).await.pop().unwrap(), "ebb destroy Preview-1-Web --if-exists");
    assert_eq!(commands(&team, "Preview-1-Wbe").await, [""; 0]);
}
