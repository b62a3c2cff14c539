//! How many workers start before the first wave, so that no wave waits for a cold start.

use crate::Graph;
use crate::critical_path::{CriticalPath, SHORT_RUN};

/// A new account runs only ten functions at the same time, and the lock-keeper and the planner need two of them.
const MOST: usize = 8;

/// As many as the widest wave needs. None for a long run, in which a cold start does not matter.
pub fn workers_to_warm_up(graph: &Graph) -> usize {
    let widest = graph.waves(|_| true).iter().map(Vec::len).max().unwrap_or(0);
    if CriticalPath::from_graph(graph).longest() < SHORT_RUN { widest.min(MOST) } else { 0 }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::graph::testing::graph;

    #[test]
    fn a_short_run_warms_up_the_workers_of_its_widest_wave() {
        const QUEUE: &str = "AWS::SQS::Queue";
        for (rows, workers) in [
            (json!([]), 0),
            (json!([["A", QUEUE, null, {}, ["B", "C"]], ["B", QUEUE], ["C", QUEUE]]), 2),
            (Value::from_iter((0..20).map(|n| json!([format!("Q{n}"), QUEUE]))), 8),
            (json!([["A", QUEUE], ["Db", "AWS::RDS::DBInstance"]]), 0),
        ] {
            assert_eq!(workers_to_warm_up(&graph(rows)), workers);
        }
    }
}
