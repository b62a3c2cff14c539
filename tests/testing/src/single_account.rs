//! One account with one bucket and one execution, for tests and benchmarks of the functions.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use async_trait::async_trait;
use ebb_model::aws::Services;
use ebb_model::{Accounts, Bucket, Caller, Clock, Execution, Executions, Run, RunError, RunResult, StateBucket, Target};
use serde_json::{Value, json};

/// The id of the account.
pub const ACCOUNT: &str = "123456789012";

/// One account, one bucket, one execution.
pub struct SingleAccount {
    bucket: Arc<dyn Bucket>,
    execution: Mutex<Result<Option<Execution>, RunError>>,
    keeps: Mutex<Option<Run>>,
    run_error: Mutex<Option<RunError>>,
}

impl SingleAccount {
    /// An account with this bucket. DescribeExecution finds no execution yet.
    pub fn new(bucket: Arc<dyn Bucket>) -> Arc<Self> {
        Arc::new(SingleAccount { bucket, execution: Mutex::new(Ok(None)), keeps: Mutex::default(), run_error: Mutex::new(None) })
    }

    /// The services for a function, with this clock.
    pub fn services(self: &Arc<Self>, clock: Arc<dyn Clock>) -> Services {
        Services { clock, executions: self.clone(), accounts: self.clone(), defaults: None }
    }

    /// Sets the answer of DescribeExecution.
    pub fn executes(&self, execution: Result<Option<Execution>, RunError>) {
        *held(&self.execution) = execution;
    }

    /// Sets the run that the execution has given to its keeper.
    pub fn keeps(&self, run: Option<Run>) {
        *held(&self.keeps) = run;
    }

    /// Returns the run of the latest keeper.
    pub fn kept(&self) -> Option<Run> {
        held(&self.keeps).clone()
    }

    /// Sets the error for every access to the account and its bucket. `None`: the access works.
    pub fn refuses(&self, run_error: Option<RunError>) {
        *held(&self.run_error) = run_error;
    }

    fn reach(&self) -> Result<(), RunError> {
        held(&self.run_error).clone().map_or(Ok(()), Err)
    }
}

fn held<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[async_trait]
impl Executions for SingleAccount {
    async fn describe(&self, arn: &str) -> Result<Option<Execution>, RunError> {
        let execution = held(&self.execution).clone()?;
        if !arn.contains("-keeper:") {
            return Ok(execution);
        }
        let input = held(&self.keeps).as_ref().map(|run| json!({"execution": run.execution, "run": run}).to_string());
        Ok(execution.zip(input).map(|(execution, input)| Execution { input, ..execution }))
    }

    /// Step Functions refuses a name that another input has taken:
    /// <https://docs.aws.amazon.com/step-functions/latest/apireference/API_StartExecution.html>.
    async fn start_keeper(&self, teardown_arn: &str, input: &Value) -> Result<(), RunError> {
        let (mut keeps, run) = (held(&self.keeps), serde_json::from_value::<Run>(input["run"].clone()).ok());
        if keeps.as_ref().is_some_and(|kept| kept.execution == teardown_arn) && *keeps != run {
            return Err(RunResult::Error.because("StartExecution: ExecutionAlreadyExists"));
        }
        *keeps = run;
        Ok(())
    }
}

/// The tags of a target role that has all rights of this version and any later one.
pub fn tag_of_current_role(key: &str) -> Option<String> {
    (key == "ebb:rights-version").then(|| u64::MAX.to_string())
}

#[async_trait]
impl Accounts for SingleAccount {
    async fn role_tag(&self, _: &Target, _: &str, key: &str) -> Result<Option<String>, RunError> {
        Ok(tag_of_current_role(key))
    }

    async fn account(&self, _: Option<&Target>, _: &str) -> Result<String, RunError> {
        self.reach().map(|()| ACCOUNT.to_owned())
    }

    async fn find_bucket(&self, _: Caller<'_>, name: Option<&str>, _: Option<&str>) -> Result<StateBucket, RunError> {
        self.reach()?;
        let name = name.unwrap_or(self.bucket.name()).to_owned();
        Ok(StateBucket { name, region: "us-east-1".to_owned(), warnings: Vec::new() })
    }

    async fn open_bucket(&self, _: Caller<'_>, _: &str, _: &str) -> Result<Arc<dyn Bucket>, RunError> {
        self.reach().map(|()| self.bucket.clone())
    }
}
