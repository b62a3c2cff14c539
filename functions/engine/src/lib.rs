//! Decides what Ebb does. It has no input, output or clock, so tests and the simulation run exactly the code that the functions run.
//!
//! | folder | what it has |
//! | --- | --- |
//! | `guardrails`, `keeps` | whether a whole stack may be torn down |
//! | `graph` | the resources of a run, and the order of their deletes |
//! | `references` | which resources a recorded resource names |
//! | `retention` | which resources stay, why, and what stays with them |
//! | `neighbours` | what other stacks record or need |
//! | `marks` | what Ebb remembers of needs and choices that no state shows |
//! | `saving` | how a person saves data without a teardown |
//! | `orphans` | what earlier deployments have left |
//! | `leftovers`, `log_groups` | what teardowns leave in AWS, and which of that a later run may delete |
//! | `restore` | how a deleted stack can come back |
//! | `record`, `migrate` | the run record, and how older stored forms open |
//! | `plan` | what a dry run shows, and how it binds a teardown |
//! | `waves` | which resources are checked or deleted next |
//! | `delete` | the call that deletes one resource, with its retries and its protection |
//! | `outcome` | the output of a teardown |
//! | `lock` | the rules of the lock |
//! | `sweep` | which stacks a sweep chooses, and its summary |
//! | `previews` | when the preview of a pull request is due |
//! | `stack_order` | in which order several stacks are torn down |
//! | `older_cdkd` | what only the stacks of an older cdkd need |

pub mod delete;
pub mod graph;
pub mod guardrails;
pub mod keeps;
pub mod leftovers;
pub mod lock;
pub mod log_groups;
pub mod marks;
pub mod migrate;
pub mod neighbours;
pub mod older_cdkd;
pub mod orphans;
pub mod outcome;
pub mod plan;
pub mod previews;
pub mod record;
pub(crate) mod references;
pub mod restore;
pub mod retention;
pub mod saving;
pub mod stack_order;
pub mod sweep;
pub mod waves;

pub use graph::fate::{Fate, Retention};
pub use graph::{Graph, Node};
pub use guardrails::Guardrails;
pub use neighbours::state_summary::StateSummary;
pub use outcome::{ReportFiles, RunOutput};
pub use record::status::Status;
pub use record::wave::{RetainedCheck, Task, TaskMode, TaskOutcome, TaskResult};
pub use record::{ResourceRecord, RunRecord};
pub use waves::CriticalPath;
