//! Measures the duration of teardowns for all graphs of real stacks.

use std::time::Duration;

use ebb_model::RunError;
use ebb_model::time::millis;
use serde::Serialize;

use super::graphs::Template;
use super::latency::Latencies;
use super::makespan::{self, Teardown};

/// A stack with a critical path of this length or more counts as slow.
pub(super) const SLOW: Duration = Duration::from_secs(30);

/// The results. `ebb` is the duration with Ebb, `levels` that with cdkd, which deletes level by level, and `floor` the shortest
/// duration that waves allow. For `levels` there is no overhead: each next level starts at once.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Makespan {
    pub teardowns: usize,
    pub resources: usize,
    pub ebb_over_critical: f64,
    pub levels_over_critical: f64,
    pub floor_over_critical: f64,
    /// The share of the slow stacks on which Ebb is at least as fast as levels, and the largest possible share.
    pub won_share_over_30s: f64,
    pub floor_won_share_over_30s: f64,
    /// The share of the slow stacks on which Ebb is at most 5 % slower than levels.
    pub won_within_5_percent_over_30s: f64,
    /// The duration with levels divided by that with Ebb, on slow stacks: for the tenth with the largest values, and as
    /// percentiles.
    pub worst_tenth_of_levels: f64,
    pub levels_over_ebb_p10: f64,
    pub levels_over_ebb_p50: f64,
    pub levels_over_ebb_p90: f64,
    /// On the other stacks: how many milliseconds Ebb, and the floor, take longer than the critical path.
    pub small_behind_p50_ms: u64,
    pub small_behind_p90_ms: u64,
    pub small_behind_max_ms: u64,
    pub small_floor_p90_ms: u64,
    pub transitions_per_resource: f64,
    pub waves_per_resource: f64,
    pub worker_seconds_per_resource: f64,
    pub events_max: u64,
    /// The highest and the average price for 100 resources, of stacks with at least 50 resources.
    pub usd_per_100_resources_max: f64,
    pub usd_per_100_resources: f64,
    /// The share of the time in which a wave waited for its slowest resource.
    pub wave_drag: f64,
}

/// Tears down every stack `draws` times, each time with other durations. The result is always the same.
pub fn measure(templates: &[Template], draws: usize) -> Result<Makespan, RunError> {
    let mut random = fastrand::Rng::with_seed(1);
    let mut all = Makespan::default();
    let (mut critical_sum, mut levels_sum, mut floor_sum) = (Duration::ZERO, Duration::ZERO, Duration::ZERO);
    let mut sum = Teardown::default();
    let (mut ratios, mut floors, mut behind, mut floor_behind, mut dollars) =
        (Vec::new(), Vec::new(), Vec::new(), Vec::new(), Vec::new());
    let mut transitions = 0;
    for template in templates {
        let graph = template.graph()?;
        for _ in 0..draws {
            let takes = makespan::draw(&graph, &mut random);
            let (critical, levels) = (makespan::critical_path(&graph, &takes), makespan::levels(&graph, &takes));
            let (ebb, floor) = (makespan::ebb(&graph, &takes, &Latencies::WAVES)?, makespan::floor(&graph, &takes));
            all.teardowns += 1;
            all.resources += takes.len();
            critical_sum += critical;
            levels_sum += levels;
            floor_sum += floor;
            transitions += ebb.all_transitions();
            sum = Teardown {
                makespan: sum.makespan + ebb.makespan,
                waves: sum.waves + ebb.waves,
                drag: sum.drag + ebb.drag,
                worker_time: sum.worker_time + ebb.worker_time,
                events: sum.events.max(ebb.events),
                ..sum
            };
            if critical >= SLOW {
                ratios.push(levels.div_duration_f64(ebb.makespan));
                floors.push(levels.div_duration_f64(floor));
            } else {
                behind.push(ebb.makespan.saturating_sub(critical));
                floor_behind.push(floor.saturating_sub(critical));
            }
            if takes.len() >= 50 {
                dollars.push(ebb.dollars() * 100.0 / takes.len() as f64);
            }
        }
    }
    let per_resource = |n: u64| n as f64 / all.resources as f64;
    let share = |ratios: &[f64], least: f64| ratios.iter().filter(|&&r| r >= least).count() as f64 / ratios.len().max(1) as f64;
    ratios.sort_by(f64::total_cmp);
    behind.sort_unstable();
    floor_behind.sort_unstable();
    dollars.sort_by(f64::total_cmp);
    all.ebb_over_critical = sum.makespan.div_duration_f64(critical_sum);
    all.levels_over_critical = levels_sum.div_duration_f64(critical_sum);
    all.floor_over_critical = floor_sum.div_duration_f64(critical_sum);
    all.won_share_over_30s = share(&ratios, 1.0);
    all.floor_won_share_over_30s = share(&floors, 1.0);
    all.won_within_5_percent_over_30s = share(&ratios, 1.0 / 1.05);
    all.worst_tenth_of_levels = at(&ratios, 0.9);
    all.levels_over_ebb_p10 = at(&ratios, 0.1);
    all.levels_over_ebb_p50 = at(&ratios, 0.5);
    all.levels_over_ebb_p90 = at(&ratios, 0.9);
    all.small_behind_p50_ms = millis(at(&behind, 0.5));
    all.small_behind_p90_ms = millis(at(&behind, 0.9));
    all.small_behind_max_ms = millis(at(&behind, 1.0));
    all.small_floor_p90_ms = millis(at(&floor_behind, 0.9));
    all.transitions_per_resource = per_resource(transitions);
    all.waves_per_resource = per_resource(sum.waves);
    all.worker_seconds_per_resource = per_resource(millis(sum.worker_time)) / 1000.0;
    all.events_max = sum.events;
    all.usd_per_100_resources_max = at(&dollars, 1.0);
    all.usd_per_100_resources = dollars.iter().sum::<f64>() / dollars.len().max(1) as f64;
    all.wave_drag = sum.drag.div_duration_f64(sum.makespan);
    Ok(all)
}

/// A percentile of sorted values.
fn at<T: Copy + Default>(sorted: &[T], share: f64) -> T {
    let last = sorted.len().saturating_sub(1);
    sorted.get((last as f64 * share) as usize).copied().unwrap_or_default()
}
