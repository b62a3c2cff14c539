//! Carries out each operation: it reads the state bucket, lets `ebb_engine` decide, and writes the result.
//!
//! To follow a teardown, read `open`, `check`, `lock`, `survey`, `first_record`, `waves` and `finish`.
//!
//! | folder | what it has |
//! | --- | --- |
//! | `handlers` | the entry of each Lambda function, which no other folder imports |
//! | `deps` | the clients and settings of each function |
//! | `open` | the first call of a teardown, from its check to its first plan |
//! | `check` | whether a request may start |
//! | `lock` | taking, renewing, closing and removing locks |
//! | `survey`, `guardrails` | what a run would delete, and whether it may |
//! | `neighbours` | the comparison with the other stacks in the bucket |
//! | `marks` | writing and reading what leftovers need |
//! | `first_record` | the decision about each resource, before a worker asks AWS |
//! | `waves` | the next wave, and the writes of the record and the states |
//! | `finish`, `mail` | the end of a run, and its notification |
//! | `advice` | the trial of what a refusal advises |
//! | `sweep`, `stack_order`, `pushes` | the choice of stacks, their order, and their age |
//! | `forecast`, `schedule`, `buckets` | what coming sweeps would delete, and the buckets on which they are rehearsed |
//! | `keeps`, `saving`, `objection` | keeping a stack and saving data, also for another account |
//! | `previews` | the previews of pull requests, and the reports of their workflows |
//! | `restore` | the facts for a restore |
//! | `list`, `history`, `progress`, `overview` | what the dashboards and the command show |
//! | `older_cdkd` | what only the stacks of an older cdkd need |

mod advice;
mod buckets;
pub mod check;
pub mod deps;
mod finish;
mod first_record;
pub mod forecast;
mod guardrails;
pub mod handlers;
pub mod history;
mod keeps;
pub mod list;
mod lock;
mod mail;
mod marks;
mod neighbours;
mod objection;
mod older_cdkd;
mod open;
pub mod overview;
pub mod previews;
pub mod progress;
mod pushes;
mod restore;
mod saving;
pub mod schedule;
mod stack_order;
mod survey;
pub mod sweep;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
mod waves;
