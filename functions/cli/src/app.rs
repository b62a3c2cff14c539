//! Finds the installation, and asks its functions. It asks no CloudFormation stack, because cdkd can deploy the installation, too.

use aws_config::SdkConfig;
use aws_sdk_lambda::primitives::Blob;
use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use aws_smithy_runtime_api::client::result::SdkError;
use aws_smithy_types::error::metadata::ProvideErrorMetadata;
use ebb_api::list::FoundStack;
use ebb_api::payload::KeeperRequest;
use ebb_api::protocol;
use ebb_api::query::{Installation, Place, Question, Reply};
use ebb_model::{RunResult, StackRef};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::sync::OnceCell;

use crate::args::{Global, Home, OneStack};
use crate::aws::{self, Caller};
use crate::error::{Error, Result};
use crate::served;

/// The folder of a release has no `make`.
pub(crate) const INSTALLER: &str = "`infra/deploy` of a release or a checkout";

pub(crate) struct App {
    pub(crate) name: String,
    pub(crate) region: String,
    pub(crate) installation: Installation,
    pub(crate) config: SdkConfig,
    /// The flags with which a printed command finds this installation again.
    pub(crate) global: Global,
    pub(crate) sfn: aws_sdk_sfn::Client,
    pub(crate) lambda: aws_sdk_lambda::Client,
    caller: OnceCell<Option<String>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Machine {
    Teardown,
    Sweep,
}

impl Machine {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Machine::Teardown => "teardown",
            Machine::Sweep => "sweep",
        }
    }
}

impl App {
    /// The installation in the caller's own account.
    pub(crate) async fn find(global: &Global) -> Result<App> {
        let config = aws::config(global).await?;
        if global.app_account.is_some() {
            refuse_other_account(&aws::caller(&config).await?, global)?;
        }
        App::with(config, global).await
    }

    /// The same installation, found without a call of a function. Its `installation` has only the partition and the account.
    pub(crate) async fn without_functions(global: &Global) -> Result<App> {
        let config = aws::config(global).await?;
        let caller = aws::caller(&config).await?;
        refuse_other_account(&caller, global)?;
        Ok(App::new(config, global).in_account_of(caller))
    }

    /// Fails if the teardown's state machine does not exist, and ignores other errors. It is for an installation that was found
    /// [`App::without_functions`].
    pub(crate) async fn check_installed(&self) -> Result<()> {
        let listed = self.sfn.list_executions().state_machine_arn(self.machine(Machine::Teardown)).max_results(1).send().await;
        match listed {
            Err(error) if self.failed("states:ListExecutions", &error).is("StateMachineDoesNotExist") => {
                Err(self.not_installed())
            }
            // Another error may not matter: who has the ARN of an execution needs no right to list them.
            _ => Ok(()),
        }
    }

    /// Asks the installation for its settings, and returns the `App` with them. Fails if Ebb is not installed there.
    pub(crate) async fn with(config: SdkConfig, global: &Global) -> Result<App> {
        let app = App::new(config, global);
        match app.ask(&Question::Installation).await {
            Ok(installation) => Ok(App { installation, ..app }),
            Err(error) if error.is("ResourceNotFoundException") => {
                let caller = aws::caller(&app.config).await?;
                Err(app.in_account_of(caller).not_installed())
            }
            Err(error) => Err(error),
        }
    }

    /// Makes the clients without a call to AWS, so `installation` is still empty.
    pub(crate) fn new(config: SdkConfig, global: &Global) -> App {
        App {
            name: global.app_name.clone(),
            region: aws::region(&config).to_owned(),
            installation: Installation::default(),
            global: global.clone(),
            sfn: aws_sdk_sfn::Client::new(&config),
            lambda: aws_sdk_lambda::Client::new(&config),
            caller: OnceCell::new(),
            config,
        }
    }

    /// Returns the name of the AWS user or session, or `None` if STS does not say it. A teardown does not fail for the lack of
    /// it.
    pub(crate) async fn caller(&self) -> Option<&str> {
        self.caller.get_or_init(async || aws::caller(&self.config).await.ok().map(|caller| caller.name)).await.as_deref()
    }

    /// Runs `work`, and meanwhile asks for the caller's name, so that the start of an execution need not wait for STS.
    pub(crate) async fn asking_for_caller<T>(&self, work: impl Future<Output = T>) -> T {
        let mut work = std::pin::pin!(work);
        tokio::select! {
            biased;
            done = &mut work => done,
            _ = self.caller() => work.await,
        }
    }

    /// Replaces `installation` with one that has only the caller's partition and account.
    pub(crate) fn in_account_of(self, Caller { partition, account, .. }: Caller) -> App {
        App { installation: Installation { partition, account, ..Installation::default() }, ..self }
    }

    fn not_installed(&self) -> Error {
        Error::new(format!("there is no Ebb named {} in {}: {}", self.name, self.place(), self.ways_to_an_app()))
    }

    /// Says how to install Ebb or to name its place, for an error. People who know the AWS CLI give the region of their stack
    /// with `--region`.
    fn ways_to_an_app(&self) -> String {
        let ways =
            format!("install it with {INSTALLER}, or say where it is with --region, --profile, --app-name or --app-account");
        match &self.global.region {
            Some(region) => {
                format!("if your stack is in {region} and Ebb is not, write --stack-region {region}. Otherwise {ways}")
            }
            None => format!("{ways}. The region of a stack is --stack-region"),
        }
    }

    /// Names the installation's account and region, for a message.
    fn place(&self) -> String {
        format!("account {} and region {}", self.installation.account, self.region)
    }

    pub(crate) fn home(&self) -> Home<'_> {
        let Installation { partition, account, target_roles, .. } = &self.installation;
        Home { partition, account: Some(account), target_roles }
    }

    /// Returns the account of the place's role, or the installation's own if it has no role.
    pub(crate) fn account_of<'a>(&'a self, place: &'a Place) -> &'a str {
        place.account(&self.installation.account)
    }

    /// The ARN of something in the installation's account and region.
    pub(crate) fn arn(&self, service: &str, resource: &str) -> String {
        let Installation { partition, account, .. } = &self.installation;
        format!("arn:{partition}:{service}:{}:{account}:{resource}", self.region)
    }

    /// Returns the ARN of this state machine of the installation.
    pub(crate) fn machine(&self, machine: Machine) -> String {
        self.arn("states", &format!("stateMachine:{}-{}", self.name, machine.name()))
    }

    /// Turns the error of an AWS call into the command's. If the call was denied, it says to attach the policy for pipelines.
    pub(crate) fn failed<E>(&self, action: &str, error: &SdkError<E, HttpResponse>) -> Error
    where
        E: ProvideErrorMetadata + std::error::Error + 'static,
    {
        aws::failed(action, &self.grant("pipeline"), error)
    }

    /// Returns the advice to attach this policy of the installation.
    fn grant(&self, policy: &str) -> String {
        format!("attach the policy {}-{}-{policy} to your user or role", self.name, self.region)
    }

    /// Sends a question to the installation's query function, and returns the answer.
    pub(crate) async fn ask<T: DeserializeOwned>(&self, question: &Question) -> Result<T> {
        self.invoke("query", "pipeline", json!(question)).await
    }

    /// Keeps, releases or unlocks a stack, or saves data.
    pub(crate) async fn change<T: DeserializeOwned>(&self, change: &KeeperRequest) -> Result<T> {
        match self.invoke("operator", "operator", json!({ "request": change })).await {
            // `ebb save` asks no question first.
            Err(error) if error.is("ResourceNotFoundException") => Err(self.not_installed()),
            answer => answer,
        }
    }

    /// Calls the Lambda function `{name}-{part}`, and returns its answer. If the call is denied, the error names `policy`.
    async fn invoke<T: DeserializeOwned>(&self, part: &str, policy: &str, payload: Value) -> Result<T> {
        let function = format!("{}-{part}", self.name);
        let payload = Blob::new(protocol::signed(payload).to_string());
        let answer = self.lambda.invoke().function_name(&function).payload(payload).send().await;
        let action = format!("lambda:InvokeFunction on {function}");
        let grant = format!("{}. If Ebb is in another account, add --app-account instead", self.grant(policy));
        let answer = answer.map_err(|error| match aws::failed(&action, &grant, &error) {
            error if error.is("TooManyRequestsException") => {
                let busy = "because the account runs as many functions as it may: try again later. `ebb stop` needs no function";
                Error { message: format!("Lambda does not start {function}, {busy}"), ..error }
            }
            error => error,
        })?;
        let body = answer.payload().map(AsRef::as_ref).unwrap_or_default();
        if answer.function_error().is_some() {
            let crash: Value = serde_json::from_slice(body).unwrap_or_default();
            let why = crash["errorMessage"].as_str().unwrap_or("it gave no reason");
            return Err(Error::new(format!("the function {function} failed ({why}): read its log, /aws/lambda/{function}")));
        }
        let reply: Value = serde_json::from_slice(body).unwrap_or_default();
        let has_this_protocol = reply["protocol"] == protocol::PROTOCOL;
        match read_reply(reply, &function) {
            Err(refusal) if !has_this_protocol => Err(Box::pin(served::with_way_to_get(refusal, self)).await),
            answer => answer,
        }
    }

    /// Finds the one stack that the arguments name. Fails if there is none, or if it is in several regions.
    pub(crate) async fn one_stack(&self, OneStack { stack, at }: &OneStack) -> Result<(StackRef, FoundStack)> {
        let place = at.place.place(self.home())?;
        let account = self.account_of(&place);
        let question = Question::Stack { place: place.clone(), stack: stack.clone(), region: at.stack_region.clone() };
        let mut found: Vec<FoundStack> = self.ask(&question).await?;
        if found.len() > 1 {
            let regions: Vec<&str> = found.iter().map(|found| found.region.as_str()).collect();
            return Err(Error::invalid(format!("{stack} is in {}: name one of them with --stack-region", regions.join(" and "))));
        }
        let region = at.stack_region.as_ref().map_or_else(String::new, |region| format!(" in {region}"));
        let missing = || {
            Error::from_result(
                RunResult::StackNotFound,
                format!("there is no stack {stack}{region}: `ebb list` shows the stacks (account {account})"),
            )
        };
        found.pop().map(|found| (StackRef { stack: stack.clone(), region: found.region.clone() }, found)).ok_or_else(missing)
    }
}

/// Returns the answer or the error in a function's reply, and refuses a reply with another protocol number. An installation with
/// another number refuses the call, and says why. One without any number may have answered it.
fn read_reply<T: DeserializeOwned>(mut reply: Value, function: &str) -> Result<T> {
    if let Err(other) = protocol::verify(&mut reply)
        && reply["error"]["runResult"] != RunResult::Refused.name()
    {
        return Err(Error::from_result(RunResult::Refused, other.message_about_installation()));
    }
    match serde_json::from_value(reply) {
        Ok(Reply::Answer(answer)) => Ok(answer),
        Ok(Reply::Error(error)) => Err(error.into()),
        Err(_) => {
            Err(Error::new(format!("the answer of {function} cannot be read: install Ebb and this command of the same version")))
        }
    }
}

/// Fails if `--app-account` names another account than the caller's.
fn refuse_other_account(caller: &Caller, global: &Global) -> Result<()> {
    let Some(account) = global.app_account.as_ref().filter(|account| **account != caller.account) else { return Ok(()) };
    let only =
        "from another account than Ebb's, only plan, destroy, keep, save (without --undo), leftovers delete and doctor work";
    Err(Error::invalid(format!("{only}: sign in to account {account}, and name your stacks' account with --account")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_reply_with_the_commands_number_is_an_answer() {
        let read = |reply| read_reply::<u8>(reply, "ebb-query");
        assert_eq!(read(protocol::signed(json!({"answer": 7}))), Ok(7));
        // 0.9.0 answers a question, and takes a request to its operator's function for that of a widget.
        for reply in [json!({"answer": 7}), json!("<div>the widget asks for something unknown</div>")] {
            let error = read(reply).unwrap_err();
            assert_eq!(error.result, RunResult::Refused);
            assert!(error.message.contains("the installation is Ebb 0.9.0 or older"), "{error}");
        }
        let newer_answer = json!({"error": {"runResult": "Refused", "message": "the installation is Ebb 7.0.0"}});
        assert_eq!(read(newer_answer).unwrap_err().message, "the installation is Ebb 7.0.0");
    }
}
