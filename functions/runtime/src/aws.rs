//! The AWS services that the functions use.

use std::sync::Arc;

use ebb_model::Clock;
use ebb_model::aws::{Defaults, Services};

use crate::{AwsAccounts, Sessions, SfnExecutions, SystemClock};

/// Creates the services. Called once per container.
pub async fn services() -> (Services, Arc<Sessions>) {
    let clock: Arc<dyn Clock> = Arc::new(SystemClock);
    let sessions = Arc::new(Sessions::load(clock.clone()).await);
    let executions = Arc::new(SfnExecutions::new(sessions.own()));
    let accounts = Arc::new(AwsAccounts::new(sessions.clone()));
    let defaults = Defaults::from_vars(|name| std::env::var(name).ok());
    (Services { clock, executions, accounts, defaults }, sessions)
}
