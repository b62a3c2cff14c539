//! What the template tells the functions about the installation.

use ebb_model::{Result, RunResult};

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
    /// Reads the settings from the environment variables that `var` looks up. Fails if one is missing, except `EBB_OPERATES`.
    pub fn from_vars(var: impl Fn(&str) -> Option<String>) -> Result<Self> {
        let text = |name: &str| var(name).ok_or_else(|| RunResult::Error.because(format!("the variable {name} is not set")));
        let endpoint = text("EBB_ENDPOINT")?;
        Ok(Settings {
            operates: var("EBB_OPERATES").as_deref() == Some("true"),
            // From the ARN, because a call to STS would take a tenth of the time that a person waits for the first answer.
            account: ebb_model::Arn::parse(&endpoint).map_or("", |arn| arn.account).to_owned(),
            endpoint,
            teardown_machine: text("EBB_TEARDOWN_MACHINE")?,
            sweep_machine: text("EBB_SWEEP_MACHINE")?,
            lock_keeper: text("EBB_LOCK_KEEPER")?,
        })
    }

    /// Returns the name of Ebb's stack, with which the names of its state machines begin.
    pub fn app(&self) -> &str {
        let machine = self.sweep_machine.rsplit(':').next().unwrap_or_default();
        machine.strip_suffix("-sweep").unwrap_or(machine)
    }

    /// Returns the ARN of the state machine that sends mails. A variable for it would take room from the guardrails.
    pub(crate) fn notify_machine(&self) -> String {
        format!("{}-notify", self.sweep_machine.strip_suffix("-sweep").unwrap_or_default())
    }

    /// Returns the ARN of the execution with this name in the state machine that sends mails.
    pub fn notification(&self, name: &str) -> String {
        format!("{}:{name}", self.notify_machine().replacen(":stateMachine:", ":execution:", 1))
    }
}
