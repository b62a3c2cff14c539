//! Connects the functions to AWS: to Lambda, STS and Step Functions, and to the clock and the log.
//!
//! | folder or file | what it has |
//! | --- | --- |
//! | `lambda` | a function's requests, answers and errors |
//! | `settings` | what the template tells the functions about the installation |
//! | `session`, `aws` | the AWS configuration for each role, and the services that the functions use |
//! | `accounts`, `places` | how Ebb finds an account's state bucket, or opens the one that a person names |
//! | `role_rights` | whether a target role has the rights of this version |
//! | `executions`, `runs` | how Ebb reads an execution, and builds its run from that |
//! | `machines` | the state machines and the lock-keeper, as the dashboards use them |
//! | `scheduler`, `topics` | which schedules start Ebb, and whether anyone gets a topic's messages |
//! | `answers` | the answer to an account that asked by event |
//! | `system_clock`, `telemetry` | the clock and the log |
//! | `bin` | the program of `make selftest` |

pub mod accounts;
pub mod answers;
pub mod aws;
pub mod executions;
pub mod lambda;
pub mod machines;
pub mod places;
pub mod role_rights;
pub mod runs;
pub mod scheduler;
pub mod session;
pub mod settings;
pub mod system_clock;
pub mod telemetry;
pub mod topics;

pub(crate) use accounts::AwsAccounts;
pub(crate) use executions::SfnExecutions;
pub use lambda::{Failure, serve};
pub use session::Sessions;
pub(crate) use system_clock::SystemClock;
