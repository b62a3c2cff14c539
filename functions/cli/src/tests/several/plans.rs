//! `ebb plan A B C` shows what `ebb destroy A B C` does, in whichever order a person names the stacks.

use ebb_tests::team::{API, DATA, InstalledEbb, Obstacle, Preview, STACKS, Ties, WEB};
use serde_json::Value;

use super::session::Session;

/// Returns the sorted IDs of the resources that have this outcome in the report of a teardown.
fn with_outcome(session: &Session, output: &Value, outcome: &str) -> Vec<String> {
    let report = session.preview.object(output["report"]["json"].as_str().unwrap()).unwrap();
    let report: Value = serde_json::from_str(&report).unwrap();
    let rows = report["resources"].as_array().unwrap().iter().filter(|row| row["outcome"] == outcome);
    let mut ids = Vec::from_iter(rows.map(|row| row["id"].as_str().unwrap().to_owned()));
    ids.sort();
    ids
}

#[tokio::test(start_paused = true)]
async fn the_plan_deletes_what_the_run_deletes() {
    let mut retained = 0;
    for ties in [Ties::None, Ties::Import, Ties::Use, Ties::Cycle] {
        for names in [[DATA, API, WEB].join(" "), [WEB, API, DATA].join(" ")] {
            let preview = Preview::deployed(ties);
            let session = Session { ebb: InstalledEbb::new(&preview, Obstacle::None), preview };
            let plans = session.run(&format!("ebb plan {names} --json")).await;
            assert!(plans.exit_code == 0 && STACKS.iter().all(|stack| session.preview.is_whole(stack)), "{}", plans.text);

            let runs = session.run(&format!("ebb destroy {names} --yes --json")).await;
            assert_eq!((runs.exit_code, plans.json.len(), runs.json.len()), (0, 3, 3), "{}", runs.text);
            for (plan, run) in plans.json.iter().zip(&runs.json) {
                let case = format!("{ties:?}, {names}: {}", plan["stack"]);
                assert_eq!(plan["stack"], run["stack"], "{case}");
                let mut planned: Vec<String> = serde_json::from_value(plan["plan"]["retained"].clone()).unwrap();
                planned.sort();
                assert_eq!(with_outcome(&session, run, "retained"), planned, "{case}");
                assert!(!session.preview.exists(run["stack"].as_str().unwrap()), "{case}");
                retained += planned.len();
            }
        }
    }
    assert_ne!(retained, 0);
}
