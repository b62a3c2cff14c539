//! Decides what Ebb does. It has no input, output or clock, so tests and the simulation run exactly the code that the functions run.
//!
//! The table begins with the lowest layer. A folder imports only from its own row and from the rows above that.
//!
//! | folder | what it has |
//! | --- | --- |
//! | `references` | which resources a recorded resource names |
//! | `graph` | the resources of a run, and the order of their deletes |
//! | `lock`, `keeps` | the rules of the lock, and of a keep |
//! | `stored` | the run record, the list of leftovers, saved rows, marks and the index, without any rule |
//! | `task`, `same`, `critical_path` | what a worker gets and answers, whether two records mean one resource, how long deletes take |
//! | `guardrails` | whether a whole stack may be torn down |
//! | `needs` | what has to stay with a resource that stays |
//! | `log_groups` | the log groups that AWS makes for resources |
//! | `marks`, `leftovers`, `older_cdkd` | what Ebb remembers of needs and choices, what teardowns leave, and what only an older cdkd needs |
//! | `neighbours` | what other stacks record or need |
//! | `retention` | which resources stay, and why |
//! | `orphans` | what earlier deployments have left |
//! | `delete` | the call that deletes one resource, with its retries and its protection |
//! | `waves`, `plan` | which resources are checked or deleted next, what a dry run shows, and how it binds a teardown |
//! | `saving`, `restore` | how a person saves data without a teardown, and how a deleted stack can come back |
//! | `outcome` | the output of a teardown |
//! | `previews` | when the preview of a pull request is due |
//! | `sweep`, `stack_order` | which stacks a sweep chooses, its summary, and the order of several stacks |
//! | `migrate` | how the stored forms of earlier releases open |

pub mod critical_path;
pub mod delete;
pub mod graph;
pub mod guardrails;
pub mod keeps;
pub mod leftovers;
pub mod lock;
pub mod log_groups;
pub mod marks;
pub mod migrate;
pub mod needs;
pub mod neighbours;
pub mod older_cdkd;
pub mod orphans;
pub mod outcome;
pub mod plan;
pub mod previews;
pub(crate) mod references;
pub mod restore;
pub mod retention;
pub mod same;
pub mod saving;
pub mod stack_order;
pub mod stored;
pub mod sweep;
pub mod task;
pub mod waves;

pub use critical_path::CriticalPath;
pub use graph::fate::{Fate, Retention};
pub use graph::{Graph, Node};
pub use guardrails::Guardrails;
pub use outcome::{ReportFiles, RunOutput};
pub use stored::record::status::Status;
pub use stored::record::{ResourceRecord, RunRecord};
pub use stored::summary::StateSummary;
pub use task::{RetainedCheck, Task, TaskMode, TaskOutcome, TaskResult};
