//! `ebb destroy --yes` for only one of the stacks, which needs no dry run.

use std::time::Duration;

use ebb_model::request::is_dry_run_name;
use ebb_tests::team::{API, DATA, InstalledEbb, Obstacle, Preview, Ties, WEB};

use super::session::Session;

fn session(ties: Ties, obstacle: Obstacle) -> Session {
    let preview = Preview::deployed(ties);
    Session { ebb: InstalledEbb::new(&preview, obstacle), preview }
}

/// What a command has caused besides its text. The alarm counts the failed executions.
#[derive(Debug, Default, PartialEq)]
struct Traces {
    dry_runs: usize,
    teardowns: usize,
    failed: usize,
    mails: usize,
}

async fn traces(session: &Session) -> Traces {
    session.preview.wait(Duration::from_mins(10)).await;
    let all = session.ebb.executions("teardown");
    let dry_runs = all.iter().filter(|one| is_dry_run_name(&one.name)).count();
    let failed = all.iter().filter(|one| one.failed).count();
    Traces { dry_runs, teardowns: all.len() - dry_runs, failed, mails: session.ebb.mails().len() }
}

#[tokio::test(start_paused = true)]
async fn the_teardown_shows_what_the_plan_would_have_shown() {
    for flags in ["", "--lock-wait 5min"] {
        let session = session(Ties::None, Obstacle::None);
        let plan = session.run(&format!("ebb plan {WEB}")).await.text;
        let ran = session.run(&format!("ebb destroy {WEB} --yes {flags}")).await;
        assert_eq!(ran.exit_code, 0, "{}", ran.text);
        for heading in ["Delete ", "Lost for good"] {
            let section = plan.split("\n\n").find(|section| section.starts_with(heading)).unwrap();
            assert_eq!(ran.text.matches(section).count(), 1, "{section} in {}", ran.text);
        }
        assert_eq!(traces(&session).await, Traces { dry_runs: 1, teardowns: 1, failed: 0, mails: 1 });
    }
}

#[tokio::test(start_paused = true)]
async fn a_keep_or_an_importer_refuses_without_a_mail_or_an_alarm() {
    for (stack, result, exit_code) in [(WEB, "Refused", 1), (DATA, "ActiveImports", 2)] {
        let session = session(Ties::Import, Obstacle::None);
        session.run(&format!("ebb keep {WEB} --for 7d")).await;
        let ran = session.run(&format!("ebb destroy {stack} --yes --json")).await;
        assert_eq!((ran.json[0]["result"].as_str(), ran.exit_code), (Some(result), exit_code));
        assert_eq!(traces(&session).await, Traces { dry_runs: 1, ..Traces::default() });
    }
}

#[tokio::test(start_paused = true)]
async fn a_full_bucket_refuses_the_teardown_itself_which_then_names_nothing_as_lost() {
    let session = session(Ties::None, Obstacle::FullBucket(DATA));
    let ran = session.run(&format!("ebb destroy {DATA} --yes")).await;
    assert!(ran.exit_code == 1 && ran.text.contains("--delete-data") && !ran.text.contains("Lost for good"), "{}", ran.text);
    assert_eq!(traces(&session).await, Traces { dry_runs: 0, teardowns: 1, failed: 1, mails: 1 });
}

#[tokio::test(start_paused = true)]
async fn a_command_that_does_not_wait_still_shows_a_plan() {
    let session = session(Ties::None, Obstacle::None);
    let ran = session.run(&format!("ebb destroy {API} --yes --no-wait")).await;
    assert!(ran.text.contains(&format!("Plan for {API}")), "{}", ran.text);
    assert_eq!(traces(&session).await, Traces { dry_runs: 1, teardowns: 1, failed: 0, mails: 1 });
}
