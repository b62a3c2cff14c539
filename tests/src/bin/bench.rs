//! Runs the benchmarks: `bench [makespan|planner|lock|scale|accounts|history]…`, by default all. Prints tables and writes `bench/*.json` to the
//! target directory. `bench previews` prints the largest bucket of `history`, for the benchmarks on the emulator.

use ebb_tests::bench::report::report;
use ebb_tests::bench::{accounts, aws, corpus, deployments, graphs, history, lock, planner, scale};
use serde::Serialize;

/// How often each stack is torn down.
const DRAWS: usize = 5;
/// The numbers of lists of leftovers among which `history` measures.
const LISTS: [usize; 3] = [30, 300, 3000];
const LIVING_STACKS: usize = 300;

/// The results for many stacks, and the estimates for AWS.
#[derive(Serialize)]
struct Scale {
    #[serde(flatten)]
    reads: scale::Scale,
    #[serde(flatten)]
    on_aws: aws::OnAws,
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let asked: Vec<String> = std::env::args().skip(1).collect();
    let wanted = |name: &str| asked.is_empty() || asked.iter().any(|asked| asked == name);
    if wanted("makespan") {
        report("makespan", &corpus::measure(&graphs::constructs()?, DRAWS)?)?;
    }
    if wanted("planner") {
        report("planner", &planner::measure()?)?;
    }
    if wanted("lock") {
        report("lock", &lock::measure()?)?;
    }
    if wanted("scale") {
        let on_aws = aws::measure(&graphs::constructs()?, DRAWS, &lock::measure()?)?;
        report("scale", &Scale { reads: scale::measure()?, on_aws })?;
    }
    if wanted("accounts") {
        report("accounts", &accounts::measure()?)?;
    }
    if asked == ["previews"] {
        println!("{}", serde_json::to_string(&history::files(LISTS[2], LIVING_STACKS)?)?);
    }
    if wanted("history") {
        report("history", &history::measure(&LISTS, LIVING_STACKS)?)?;
        report("deployments", &deployments::measure()?)?;
    }
    Ok(())
}
