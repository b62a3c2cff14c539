//! Estimates the duration and the price of teardowns with the latencies of AWS.

use std::time::Duration;

use ebb_model::RunError;
use serde::Serialize;

use super::corpus::SLOW;
use super::graphs::Template;
use super::latency::Latencies;
use super::lock::Lock;
use super::{limits, makespan};

/// The number of stacks with a REST API that are torn down at the same time.
const REST_APIS: usize = 100;
/// The number of stacks that are torn down at the same time with ten functions.
const CAPPED: usize = 10;
/// The stacks that the nightly sweep tears down, and all stacks, whose states it reads.
const SWEPT: f64 = 20.0;
const STATES: f64 = 200.0;
/// State transitions of the sweep for each stack.
const TRANSITIONS_PER_STACK: f64 = 8.0;

#[derive(Clone, Debug, Serialize)]
pub struct OnAws {
    /// The durations of all teardowns, from the first plan to the end of the execution, divided by their critical paths.
    pub aws_over_critical: f64,
    /// The same for stacks with a critical path under 30 seconds.
    pub aws_over_critical_small: f64,
    /// The same if S3, Step Functions and the start of functions took no time: waves and polls alone cost this much.
    pub waves_over_critical_small: f64,
    /// The average price for 100 resources, of stacks with at least 50 resources.
    pub usd_per_100_resources: f64,
    /// The price of a nightly sweep that tears down 20 of 200 stacks of average size.
    pub usd_nightly_sweep: f64,
    /// How many of 100 REST APIs were not deleted in time, because they share the account's quota.
    pub rest_api_timeouts: usize,
    /// How many resources of ten stacks were not deleted, because the account runs only ten functions at the same time.
    pub left_when_capped: usize,
}

/// Tears down every stack `draws` times, each time with other durations. The result is always the same.
pub fn measure(templates: &[Template], draws: usize, requests: &Lock) -> Result<OnAws, RunError> {
    let latencies = Latencies::on_aws(requests);
    let mut random = fastrand::Rng::with_seed(1);
    let nothing = (Duration::ZERO, Duration::ZERO);
    let (mut all, mut small, mut waves, mut dollars) = (nothing, nothing, nothing, Vec::new());
    let (mut all_dollars, mut teardowns) = (0.0, 0);
    let add = |sum: &mut (Duration, Duration), makespan, critical| *sum = (sum.0 + makespan, sum.1 + critical);
    for template in templates {
        let graph = template.graph()?;
        for _ in 0..draws {
            let takes = makespan::draw(&graph, &mut random);
            let (critical, ebb) = (makespan::critical_path(&graph, &takes), makespan::ebb(&graph, &takes, &latencies)?);
            add(&mut all, ebb.makespan, critical);
            (all_dollars, teardowns) = (all_dollars + ebb.dollars(), teardowns + 1);
            if critical < SLOW {
                add(&mut small, ebb.makespan, critical);
                add(&mut waves, makespan::ebb(&graph, &takes, &Latencies::default())?.makespan, critical);
            }
            if takes.len() >= 50 {
                dollars.push(ebb.dollars() * 100.0 / takes.len() as f64);
            }
        }
    }
    let over = |(makespan, critical): (Duration, Duration)| makespan.div_duration_f64(critical);
    Ok(OnAws {
        aws_over_critical: over(all),
        aws_over_critical_small: over(small),
        waves_over_critical_small: over(waves),
        usd_per_100_resources: dollars.iter().sum::<f64>() / dollars.len() as f64,
        usd_nightly_sweep: SWEPT * (all_dollars / teardowns as f64 + TRANSITIONS_PER_STACK * makespan::TRANSITION)
            + STATES * makespan::S3_READ,
        rest_api_timeouts: limits::rest_apis_left(REST_APIS)?,
        left_when_capped: limits::left_when_capped(CAPPED)?,
    })
}
