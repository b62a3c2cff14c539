//! Asks the installation from another account. The request is an event on the installation's bus, and the installation writes its answer through the sender's
//! target role into the sender's state bucket.

use std::time::Duration;

use aws_config::SdkConfig;
use aws_sdk_eventbridge::types::PutEventsRequestEntry;
use ebb_api::answer;
use ebb_api::answer::Answer;
use ebb_api::objection::{Objection, ObjectionAnswer, ObjectionRequest};
use ebb_api::progress::RunProgress;
use ebb_api::query::Place;
use ebb_engine::{RunOutput, migrate};
use ebb_model::request::context::RequestContext;
use ebb_model::text::sentence;
use ebb_model::time::words::duration;
use ebb_model::{Request, RunResult, account_of_role, text};
use ebb_render::command::Verb;
use serde_json::{Value, json};

use super::progress::{TeardownDisplay, Voice};
use super::route::{Followed, Wait, started_json};
use crate::aws::{self, Caller};
use crate::bucket::OwnBucket;
use crate::clock;
use crate::ended::Ended;
use crate::error::{Error, Result};
use crate::screen::{GoesOn, Screen};

const GRANT: &str = "attach the policy ebb-target-sender, which comes with the target role, to your user or role";
/// A teardown times out after two days.
const LONGEST: Duration = Duration::from_hours(49);
/// How long S3 may fail before the command gives up.
const PATIENCE: Duration = Duration::from_mins(1);

pub(crate) struct Sender {
    pub(crate) config: SdkConfig,
    pub(crate) caller: Caller,
    app_name: String,
    pub(crate) app_account: String,
    answer_timeout: Duration,
}

/// A request that has its first answer.
struct Asked {
    bucket: OwnBucket,
    key: String,
    answer: Answer,
}

impl Sender {
    pub(super) fn new(config: SdkConfig, caller: Caller, app_name: &str, app_account: &str, answer_seconds: u64) -> Sender {
        let answer_timeout = Duration::from_secs(answer_seconds);
        Sender { config, caller, app_name: app_name.to_owned(), app_account: app_account.to_owned(), answer_timeout }
    }

    /// Returns the ARN of the installation's event bus.
    fn bus(&self) -> String {
        let Sender { caller, app_name, app_account, config, .. } = self;
        format!("arn:{}:events:{}:{app_account}:event-bus/{app_name}", caller.partition, aws::region(config))
    }

    /// Sends the request of a dry run as an event, and waits for its end.
    pub(super) async fn plan(&self, request: &Request) -> Result<Ended> {
        self.ask(request.to_json(), None).await?.end(async |_| {}).await
    }

    /// Keeps stacks or saves data.
    pub(crate) async fn object(
        &self,
        objection: Objection,
        place: &Place,
        region: Option<String>,
        screen: &Screen,
    ) -> Result<ObjectionAnswer> {
        let Place { bucket, prefix, target } = place.clone();
        let target = target.ok_or_else(|| Error::invalid("with --app-account, Ebb needs a role: name it with --role-arn"))?;
        let request = ObjectionRequest { objection, region, bucket, prefix, target, answer_id: None };
        request.check()?;
        let _busy = screen.busy(format!("Waiting for the answer of account {}", self.app_account));
        let answer = self.ask(json!(request), None).await?.answer;
        if let Some(objection) = answer.objection {
            return Ok(objection);
        }
        Err(answer.output.unwrap_or_default().into_error().into())
    }

    /// Reads the record of a dry run, which lies beside its report.
    pub(super) async fn planned(&self, request: &Request, output: &RunOutput) -> Result<Option<RunProgress>> {
        let report = output.report.as_ref().and_then(|files| files.json.as_deref()?.strip_prefix("s3://")?.split_once('/'));
        let Some((name, key)) = report else { return Ok(None) };
        let Some(bucket) = self.buckets(request).await?.into_iter().find(|bucket| bucket.name == name) else { return Ok(None) };
        let record = bucket.get(&format!("{}.json", key.trim_end_matches(".report.json"))).await?;
        Ok(record
            .and_then(|body| migrate::run_record(&body).ok())
            .map(|record| RunProgress::from_record(&record, None, record.at)))
    }

    /// Sends the request as an event, and follows the teardown in the sender's bucket as long as `wait` says.
    pub(super) async fn run(&self, request: &Request, wait: Wait, voice: Voice, screen: &Screen) -> Result<Followed> {
        let stack = request.stack.as_str();
        let began = clock::now();
        let busy = screen.busy(format!("Waiting for the answer of account {}", self.app_account));
        let asked = self.ask(request.to_json(), Some(screen)).await?;
        drop(busy);
        if asked.answer.output.is_none() {
            let execution = text::display(&asked.answer.execution);
            screen.goes_on_for(stack, Some(self.goes_on(stack, Some(&execution))));
            screen.text("", sentence(&format!("started the teardown of {stack} as {execution}")));
            if wait == Wait::UntilStarted {
                return Ok(Followed::Running(started_json(&execution, &request.to_json())));
            }
        }
        let (mut progress, record) =
            (TeardownDisplay::new(request, began, screen).with_voice(voice), asked.answer.run_record.clone());
        let mut update = async |bucket: &OwnBucket| {
            let Some(key) = &record else { return };
            let record = bucket.get(key).await.map(|body| migrate::run_record(&body?).ok());
            progress.update(record.map(|record| record.map(|record| RunProgress::from_record(&record, None, clock::now()))));
        };
        let ended = asked.end(&mut update).await?;
        screen.goes_on_for(stack, None);
        update(&asked.bucket).await;
        Ok(Followed::Ended(ended.into()))
    }

    /// Returns what to say if the command ends before the teardown. Without the execution's ARN there is no stop to print,
    /// because one by name could hit a namesake.
    fn goes_on(&self, stack: &str, execution: Option<&str>) -> GoesOn {
        let (app_name, region) = (self.app_name.clone(), Some(aws::region(&self.config).to_owned()));
        let (effect, command) = match execution {
            Some(execution) => ("To stop it, signed in to that account", Verb::Stop.with_name(execution)),
            None => ("To find it for `ebb stop`, signed in to that account", Verb::History.with_name(stack)),
        };
        let command = crate::advice::command(&crate::args::Global { app_name, region, ..Default::default() }, command);
        let what = format!("if Ebb has taken the request, the teardown of {stack} continues in account {}", self.app_account);
        GoesOn { what, commands: vec![(effect, command)] }
    }

    /// Sends a request or an objection, and waits for the first answer. With a `screen`, an early end says that the teardown may continue.
    async fn ask(&self, mut detail: Value, screen: Option<&Screen>) -> Result<Asked> {
        let request = &Request::from_json(&detail);
        let role = request.target.as_ref().map_or("", |target| &target.role_arn);
        if account_of_role(role) != self.caller.account {
            let account = &self.caller.account;
            return Err(Error::invalid(format!(
                "with --app-account, the stack must be in your own account {account}: check --account or --role-arn"
            )));
        }
        let id = answer::new_id(&fastrand::u128(..).to_string(), clock::now());
        let (key, mut buckets) = (answer::key(&id), self.buckets(request).await?);
        // Nothing is sent if its answer could not be read.
        find(&buckets, &key).await?;
        detail["answerId"] = id.into();
        if !request.dry_run {
            RequestContext::add_caller(&mut detail, &self.caller.name);
        }
        let stack = request.stack.as_str();
        let says = |goes_on: bool| {
            screen.into_iter().for_each(|screen| screen.goes_on_for(stack, goes_on.then(|| self.goes_on(stack, None))))
        };
        says(true);
        self.send(&detail).await.inspect_err(|error| says(error.code.is_none()))?;
        let began = clock::now();
        loop {
            clock::pause(began).await;
            let is_late = clock::since(began) > self.answer_timeout;
            match find(&buckets, &key).await {
                Ok(Some((n, answer))) => return Ok(Asked { bucket: buckets.swap_remove(n), key, answer }),
                Ok(None) if is_late => return Err(self.no_answer(role, &buckets)),
                Err(error) if is_late => return Err(error),
                _ => {}
            }
        }
    }

    /// Finds the state buckets of the sender's account in which the answer can arrive.
    async fn buckets(&self, request: &Request) -> Result<Vec<OwnBucket>> {
        let region = request.region.as_deref().unwrap_or(aws::region(&self.config));
        OwnBucket::find_state_buckets(&self.config, &self.caller.account, request.bucket.clone(), region, GRANT).await
    }

    /// Puts the event on the installation's bus. Fails if the bus does not take it.
    async fn send(&self, detail: &Value) -> Result<()> {
        let (bus, account) = (self.bus(), &self.caller.account);
        let entry = PutEventsRequestEntry::builder().event_bus_name(&bus).source("ebb.cli").detail_type("Ebb Teardown Requested");
        let call = aws_sdk_eventbridge::Client::new(&self.config).put_events().entries(entry.detail(detail.to_string()).build());
        let grant = format!("let Ebb's administrator name your account {account} in the parameter EventAccounts, and {GRANT}");
        let sent = call.send().await.map_err(|error| aws::failed(&format!("events:PutEvents on {bus}"), &grant, &error))?;
        let Some(code) = sent.entries().iter().find_map(|entry| entry.error_code()) else { return Ok(()) };
        let fix = format!("check --region, --app-name and --app-account, and that Ebb's parameter EventAccounts names {account}");
        Err(Error { code: Some(code.to_owned()), ..Error::new(format!("{bus} did not take the request ({code}): {fix}")) })
    }

    /// Returns the error for an answer that has not come in time, with the likely causes.
    fn no_answer(&self, role: &str, buckets: &[OwnBucket]) -> Error {
        let (account, buckets) =
            (&self.caller.account, Vec::from_iter(buckets.iter().map(|bucket| bucket.name.as_str())).join(" or "));
        let causes = [
            format!("there is no bus {}: check --region, --app-name and --app-account", self.bus()),
            format!("neither of Ebb's parameters EventAccounts and EventOrganizationId covers account {account}"),
            format!("Ebb's parameter AllowedTargetRoles does not name {role}"),
            "that role does not exist, trusts another Ebb, or asks for another --external-id".to_owned(),
            format!("that role may not write to {buckets}: see its parameter StateBucket"),
        ];
        let causes: String = causes.iter().map(|cause| format!("\n  - {}", sentence(&text::display(cause)))).collect();
        let message = format!("Ebb has not answered within {}. The likely causes:{causes}", duration(self.answer_timeout));
        Error { result: RunResult::Error, message, code: None, commands: Vec::new() }
    }
}

impl Asked {
    /// Reads the answer again until it has the output, and calls `meanwhile` between the reads.
    async fn end(&self, mut meanwhile: impl AsyncFnMut(&OwnBucket)) -> Result<Ended> {
        let (began, mut answer) = (clock::now(), self.answer.clone());
        let mut answered = began;
        loop {
            if let Some(output) = &answer.output {
                return Ok(Ended::new(output.clone(), &answer.execution));
            }
            if clock::since(began) > LONGEST {
                return Err(Error::new(format!("Ebb has not said how {} ended: ask Ebb's administrator", answer.execution)));
            }
            meanwhile(&self.bucket).await;
            clock::pause(began).await;
            let gone = || {
                Error::new(format!("someone has deleted {}: ask Ebb's administrator how {} ended", self.key, answer.execution))
            };
            match find(std::slice::from_ref(&self.bucket), &self.key).await.and_then(|found| found.ok_or_else(gone)) {
                Ok((_, newer)) => (answer, answered) = (newer, clock::now()),
                Err(error) if clock::since(answered) > PATIENCE => return Err(error),
                Err(_) => {}
            }
        }
    }
}

/// Returns the answer at `key` and the position of the first bucket that has it, or `None` if none has.
async fn find(buckets: &[OwnBucket], key: &str) -> Result<Option<(usize, Answer)>> {
    for (n, bucket) in buckets.iter().enumerate() {
        if let Some(body) = bucket.get(key).await? {
            let answer =
                Answer::parse(&body).map_err(|why| Error::new(format!("{key} cannot be read ({why}): update this command")))?;
            return Ok(Some((n, answer)));
        }
    }
    Ok(None)
}
