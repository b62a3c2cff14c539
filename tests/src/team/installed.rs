//! A whole Ebb in memory, with the doors that the command and a dashboard use: the state machines, and the functions of the console.

use std::sync::Arc;

use async_trait::async_trait;
use ebb_api::query::Installation;
use ebb_model::{Execution, Result, RunResult};
use ebb_runtime::machines::{ListedExecution, Machine, Machines};
use ebb_service::overview::OverviewDeps;
use ebb_testing::ACCOUNT;
use serde_json::Value;

use super::{Obstacle, Preview, settings};
use crate::bench::accounts::app::App;
use crate::bench::accounts::organization::Organization;

/// The installation that serves a [`Preview`].
pub struct InstalledEbb {
    app: Arc<App>,
}

impl InstalledEbb {
    pub fn new(preview: &Preview, obstacle: Obstacle) -> InstalledEbb {
        let organization = Organization::at_home(preview.bucket.clone(), preview.clock.clone());
        InstalledEbb { app: App::with_providers(organization, Arc::new(obstacle)).unwrap() }
    }

    /// Starts a `teardown` or a `sweep`, and returns the ARN of its execution.
    pub fn start(&self, machine: &str, name: &str, input: Value) -> String {
        self.app.start(machine, Some(name), input).0
    }

    pub async fn describe(&self, arn: &str) -> Option<Execution> {
        self.app.services().executions.describe(arn).await.unwrap()
    }

    /// The executions of a machine, the newest first.
    pub fn executions(&self, machine: &str) -> Vec<ListedExecution> {
        self.app.listed(machine)
    }

    /// Calls `ebb-query`, or `ebb-operator`, which also draws the dashboard. Each call gets a new container.
    pub async fn invoke(&self, function: &str, payload: Value) -> Value {
        let machines = Arc::new(InstalledEbb { app: self.app.clone() });
        let deps = OverviewDeps::new(self.app.services(), self.app.guardrails.clone(), machines, settings(function));
        if function == "ebb-query" {
            let installation =
                Installation { partition: "aws".to_owned(), account: ACCOUNT.to_owned(), ..Installation::default() };
            Box::pin(ebb_dashboard::query::handle(payload, &installation, &deps)).await
        } else {
            Box::pin(ebb_dashboard::handle(payload, &deps)).await
        }
    }

    /// The texts of the mails since the last call of this function.
    pub fn mails(&self) -> Vec<String> {
        self.app.mails()
    }
}

#[async_trait]
impl Machines for InstalledEbb {
    async fn list(&self, machine: Machine, only_running: bool, most: i32) -> Result<Vec<ListedExecution>> {
        let mut listed = self.executions(if machine == Machine::Sweep { "sweep" } else { "teardown" });
        listed.retain(|execution| !only_running || execution.ended_at.is_none());
        listed.truncate(usize::try_from(most).unwrap());
        Ok(listed)
    }

    async fn start_teardown(&self, name: &str, request: &ebb_model::Request) -> Result<String> {
        let input = &request.to_json();
        Ok(self.start("teardown", name, input.clone()))
    }

    async fn start_notification(&self, name: &str, _: &Value) -> Result<()> {
        panic!("the installation in memory cannot send the mail {name}")
    }

    async fn stop(&self, execution: &str) -> Result<()> {
        panic!("the installation in memory cannot stop {execution}")
    }

    async fn call_lock_keeper(&self, payload: &Value) -> Result<Value> {
        let answer = self.app.function("lock-keeper", payload.clone()).await;
        answer.map_err(|failure| RunResult::Error.because(failure.message))
    }
}
