//! The state machines and the lock-keeper, as the dashboards use them.

use async_trait::async_trait;
use aws_sdk_lambda::primitives::Blob;
use aws_sdk_sfn::error::ProvideErrorMetadata;
use aws_sdk_sfn::operation::list_executions::builders::ListExecutionsFluentBuilder;
use aws_sdk_sfn::types::{ExecutionListItem, ExecutionStatus};
use aws_types::SdkConfig;
use ebb_api::protocol;
use ebb_model::{Instant, Request, Result, RunError, RunResult};
use ebb_store::bucket::s3::code_and_message;
use serde_json::Value;

use crate::executions::instant;
use crate::settings::Settings;

/// A state machine whose executions the dashboards show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Machine {
    Teardown,
    Sweep,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedExecution {
    pub execution: String,
    pub name: String,
    pub started_at: Instant,
    /// When it ended. `None` while it runs.
    pub ended_at: Option<Instant>,
    /// Also if it timed out or was stopped.
    pub failed: bool,
}

/// The most executions that one call of ListExecutions returns.
const LONGEST_PAGE: i32 = 1000;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListedPage {
    /// The newest first.
    pub executions: Vec<ListedExecution>,
    /// The token of the next page.
    pub next: Option<String>,
}

/// What the console asks Step Functions and the lock-keeper for, in addition to DescribeExecution.
#[async_trait]
pub trait Machines: Send + Sync {
    /// The latest `most` executions of a machine, the newest first; only the running ones if `running` is set.
    async fn list(&self, machine: Machine, running: bool, most: i32) -> Result<Vec<ListedExecution>>;
    /// A page of all executions of a machine: the first one, or that of a token.
    async fn page(&self, machine: Machine, _token: Option<&str>) -> Result<ListedPage> {
        Ok(ListedPage { executions: self.list(machine, false, LONGEST_PAGE).await?, next: None })
    }
    /// Starts a teardown and returns its ARN. The same name and input start it only once.
    async fn start_teardown(&self, name: &str, request: &Request) -> Result<String>;
    /// Starts the state machine that sends mails. An execution of this name is started only once, whatever its input.
    async fn start_notification(&self, name: &str, input: &Value) -> Result<()>;
    /// Stops the execution with this ARN.
    async fn stop(&self, execution: &str) -> Result<()>;
    /// Invokes the lock-keeper with `payload` and the protocol number, and returns its answer. Fails if the lock-keeper does.
    async fn call_lock_keeper(&self, payload: &Value) -> Result<Value>;
}

pub struct AwsMachines {
    sfn: aws_sdk_sfn::Client,
    lambda: aws_sdk_lambda::Client,
    settings: Settings,
}

impl AwsMachines {
    /// `config` must have the installation's region.
    pub fn new(config: &SdkConfig, settings: &Settings) -> Self {
        let (sfn, lambda) = (aws_sdk_sfn::Client::new(config), aws_sdk_lambda::Client::new(config));
        AwsMachines { sfn, lambda, settings: settings.clone() }
    }

    fn list_executions(&self, machine: Machine) -> ListExecutionsFluentBuilder {
        self.sfn.list_executions().state_machine_arn(match machine {
            Machine::Teardown => &self.settings.teardown_machine,
            Machine::Sweep => &self.settings.sweep_machine,
        })
    }
}

#[async_trait]
impl Machines for AwsMachines {
    async fn list(&self, machine: Machine, running: bool, most: i32) -> Result<Vec<ListedExecution>> {
        let call = self.list_executions(machine).max_results(most);
        let answer = call.set_status_filter(running.then_some(ExecutionStatus::Running)).send().await;
        let answer = answer.map_err(|error| failed("ListExecutions", &error))?;
        Ok(answer.executions().iter().map(listed).collect())
    }

    async fn page(&self, machine: Machine, token: Option<&str>) -> Result<ListedPage> {
        let call = self.list_executions(machine).max_results(LONGEST_PAGE).set_next_token(token.map(str::to_owned));
        let answer = call.send().await.map_err(|error| failed("ListExecutions", &error))?;
        Ok(ListedPage {
            executions: answer.executions().iter().map(listed).collect(),
            next: answer.next_token().map(str::to_owned),
        })
    }

    async fn start_teardown(&self, name: &str, request: &Request) -> Result<String> {
        let call = self.sfn.start_execution().state_machine_arn(&self.settings.teardown_machine);
        let answer = call.name(name).input(request.to_json().to_string()).send().await;
        let answer = answer.map_err(|error| failed("StartExecution", &error))?;
        Ok(answer.execution_arn().to_owned())
    }

    async fn start_notification(&self, name: &str, input: &Value) -> Result<()> {
        let call = self.sfn.start_execution().state_machine_arn(self.settings.notify_machine());
        match call.name(name).input(input.to_string()).send().await {
            Err(error) if error.code() != Some("ExecutionAlreadyExists") => Err(failed("StartExecution", &error)),
            _ => Ok(()),
        }
    }

    async fn stop(&self, execution: &str) -> Result<()> {
        let call = self.sfn.stop_execution().execution_arn(execution).error("Stopped").cause("stopped in the dashboard");
        let answer = call.send().await;
        answer.map(drop).map_err(|error| failed("StopExecution", &error))
    }

    async fn call_lock_keeper(&self, payload: &Value) -> Result<Value> {
        let payload = protocol::signed(payload.clone());
        let call = self.lambda.invoke().function_name(&self.settings.lock_keeper).payload(Blob::new(payload.to_string()));
        let answer = call.send().await;
        let answer = answer.map_err(|error| failed("Invoke", &error))?;
        let body = answer.payload().map(AsRef::as_ref).unwrap_or_default();
        let body: Value =
            serde_json::from_slice(body).map_err(|_| RunResult::Error.because("the answer of the lock-keeper cannot be read"))?;
        match answer.function_error() {
            None => Ok(body),
            Some(_) => Err(RunResult::Error.because(body["errorMessage"].as_str().unwrap_or("the lock-keeper failed"))),
        }
    }
}

fn listed(item: &ExecutionListItem) -> ListedExecution {
    ListedExecution {
        execution: item.execution_arn().to_owned(),
        name: item.name().to_owned(),
        started_at: instant(item.start_date()).unwrap_or_default(),
        ended_at: item.stop_date().and_then(instant),
        failed: !matches!(item.status(), ExecutionStatus::Running | ExecutionStatus::Succeeded),
    }
}

/// Returns the error for a failed call of AWS, with the name of the `operation` and AWS's code and message.
fn failed(operation: &str, error: &(impl ProvideErrorMetadata + std::error::Error)) -> RunError {
    RunResult::Error.because(format!("{operation}: {}", code_and_message(error)))
}
