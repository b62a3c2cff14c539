//! Connects the functions to AWS: sessions, accounts, executions, the clock, the Lambda runtime and the log.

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
