//! Tests the planner with a memory bucket.

mod check;
mod crashes;
mod if_exists;
mod in_progress;
mod leftovers;
mod needed;
mod neighbours;
mod plan;
mod protected;
mod stays_whole;
mod sweep;
mod waves;
