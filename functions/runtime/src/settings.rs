//! What the template tells the functions about the installation.

use ebb_model::{Arn, Result, RunResult};

#[derive(Clone, Debug)]
pub struct Settings {
    /// Whether this function may act, or only shows.
    pub operates: bool,
    /// The function's own ARN, which the buttons call.
    pub endpoint: String,
    pub account: String,
    pub teardown_machine: String,
    pub sweep_machine: String,
    pub lock_keeper: String,
}

impl Settings {
    /// Reads the settings from the environment variables that `var` looks up. The other names follow from the function's own ARN,
    /// because variables for them would take room from the guardrails, and a call to STS would take a tenth of the time that a
    /// person waits for the first answer.
    pub fn from_vars(var: impl Fn(&str) -> Option<String>) -> Result<Self> {
        let endpoint = var("EBB_ENDPOINT").unwrap_or_default();
        let invalid = || RunResult::Error.because("the variable EBB_ENDPOINT is not the ARN of a function of Ebb");
        let Arn { partition, region, account, resource, .. } = Arn::parse(&endpoint).ok_or_else(invalid)?;
        let (app, _) = resource.trim_prefix("function:").rsplit_once('-').ok_or_else(invalid)?;
        let machine = |name: &str| format!("arn:{partition}:states:{region}:{account}:stateMachine:{app}-{name}");
        Ok(Settings {
            operates: var("EBB_OPERATES").as_deref() == Some("true"),
            account: account.to_owned(),
            teardown_machine: machine("teardown"),
            sweep_machine: machine("sweep"),
            lock_keeper: format!("{app}-lock-keeper"),
            endpoint,
        })
    }

    /// Returns the name of Ebb's stack, with which the names of its state machines begin.
    pub fn app(&self) -> &str {
        let machine = self.sweep_machine.rsplit(':').next().unwrap_or_default();
        machine.strip_suffix("-sweep").unwrap_or(machine)
    }

    /// Returns the ARN of the state machine that sends mails.
    pub(crate) fn notify_machine(&self) -> String {
        format!("{}-notify", self.sweep_machine.strip_suffix("-sweep").unwrap_or_default())
    }

    /// Returns the ARN of the execution with this name in the state machine that sends mails.
    pub fn notification(&self, name: &str) -> String {
        format!("{}:{name}", self.notify_machine().replacen(":stateMachine:", ":execution:", 1))
    }
}
