//! `ebb doctor --teardown`: makes a stack as cdkd would, lets Ebb tear it down, and asks AWS whether it is gone. Whatever is left
//! then, it deletes itself. Every name has a random part, so it touches nothing that it has not made.

use std::cell::Cell;
use std::time::Duration;

use aws_config::SdkConfig;
use ebb_engine::RunOutput;
use ebb_engine::guardrails::with_allowed;
use ebb_model::time::words::duration;
use ebb_model::{Request, RunResult, StackKey};
use ebb_render::command::Ebb;
use futures::FutureExt;
use serde_json::{Map, json};

use super::samples::{GRANT, SAMPLES, Sample, Samples};
use super::{DoctorArgs, Findings, Health, States, name};
use crate::advice::with_flags;
use crate::bucket::OwnBucket;
use crate::error::{Error, Result, until_ctrl_c};
use crate::screen::GoesOn;
use crate::teardown::route::{Route, Wait};
use crate::{aws, clock};

/// A service can still show what it has deleted, SQS for a minute.
const DISAPPEARS: Duration = Duration::from_secs(75);
const CHECK: &str = "teardown";

/// Makes a test stack, lets Ebb tear it down, and adds the findings. After Ctrl-C, it cleans up before it fails.
pub(super) async fn run(args: &DoctorArgs, ebb: Ebb, route: &Route, states: &States, findings: &mut Findings<'_>) -> Result<()> {
    let (screen, is_interrupted) = (findings.screen, Cell::new(false));
    let stack = match route {
        Route::Direct(app) if args.stack_prefix == name::DEFAULT_PREFIX => {
            let allowed = &app.installation.allowed_stacks;
            let Some(stack) =
                name::fitting(allowed).or_else(|| name::like_preview(app.installation.previews.first()?.patterns.words()))
            else {
                let setting = format!("AllowStacks={}", with_allowed(allowed, &format!("{}-*", name::DEFAULT_PREFIX)));
                let why = "no pattern of AllowStacks has a * with room for the name of a test stack. To allow test stacks:";
                findings.add_with_command(CHECK, Health::Failed, why, &ebb.configure(&[setting]));
                return Ok(());
            };
            stack
        }
        _ => name::new(&args.stack_prefix),
    };
    let mut trial = until_ctrl_c(Trial::new(stack, args, ebb, route, states, &is_interrupted)).await?;
    let (stack, state) = (trial.key.stack.clone(), format!("s3://{}/{}", trial.bucket.name, trial.key.state()));
    let mut work = std::pin::pin!(trial.run(findings));
    let Err(interrupted) = until_ctrl_c(work.as_mut().map(Ok)).await else { return Ok(()) };
    is_interrupted.set(true);
    screen.line("");
    screen.text("", "Cleaning up first. Press Ctrl-C again to exit without cleaning up.");
    if until_ctrl_c(work.map(Ok)).await.is_err() {
        let what = format!("delete the queue, the parameters and the schedule group whose names begin with {stack}, and {state}");
        screen.goes_on(Some(GoesOn { what, commands: Vec::new() }));
    }
    Err(interrupted)
}

struct Trial<'a> {
    route: &'a Route,
    ebb: Ebb,
    request: Request,
    key: StackKey,
    bucket: OwnBucket,
    samples: Samples,
    /// What may exist. A create that fails without an answer may have succeeded.
    made: Vec<Sample>,
    may_have_state: bool,
    is_interrupted: &'a Cell<bool>,
}

impl<'a> Trial<'a> {
    /// Finds the bucket and makes the request for the test stack. It creates nothing yet.
    async fn new(
        stack: String,
        args: &DoctorArgs,
        ebb: Ebb,
        route: &'a Route,
        states: &States,
        is_interrupted: &'a Cell<bool>,
    ) -> Result<Self> {
        let (config, account): (&SdkConfig, &str) = match route {
            Route::Direct(app) => (&app.config, &app.installation.account),
            Route::ByEvent(sender) => (&sender.config, &sender.caller.account),
        };
        let (region, mut place) = (aws::region(config), args.place.without_account());
        let (bucket, prefix) = match states {
            States::Known { bucket, region, prefix } => (OwnBucket::new(config, bucket, region, account, GRANT), prefix.clone()),
            States::OfSender => {
                let bucket = OwnBucket::find_state_buckets(config, account, place.bucket, region, GRANT).await?.swap_remove(0);
                (bucket, place.prefix.unwrap_or_else(|| "cdkd".to_owned()))
            }
        };
        (place.bucket, place.prefix) = (Some(bucket.name.clone()), Some(prefix.clone()));
        let mut request = Request { confirm: Some(stack.clone()), ..place.request_for(&stack, region) };
        request.options.purge_events = true;
        route.complete(&mut request, &args.place)?;
        let (key, samples) = (StackKey::new(&prefix, &stack, region), Samples::new(&stack, config));
        Ok(Trial { ebb, route, request, key, bucket, samples, made: Vec::new(), may_have_state: false, is_interrupted })
    }

    /// Runs the trial and adds its finding. If it fails, deletes what it has made.
    async fn run(&mut self, findings: &mut Findings<'_>) {
        match self.prove(findings).await {
            Ok(message) => findings.add(CHECK, Health::Ok, message),
            Err(error) => {
                findings.screen.goes_on(None);
                if error.result != RunResult::Interrupted {
                    findings.add(CHECK, Health::Failed, error.message);
                }
                self.clean_up(findings).await;
            }
        }
        // A teardown leaves this file for the stack's next deployment, and a test stack has none.
        if self.may_have_state
            && let Err(error) = self.bucket.delete(&self.key.retained()).await
        {
            findings.add(
                "clean-up",
                Health::Warning,
                format!("a file of the test stack may be left in the state bucket: {error}"),
            );
        }
    }

    /// Makes the stack, lets Ebb tear it down, and checks that it is gone. Returns the message of the finding.
    async fn prove(&mut self, findings: &mut Findings<'_>) -> Result<String> {
        let (screen, stack) = (findings.screen, self.key.stack.clone());
        let busy = screen.busy(format!("Making the stack {stack}"));
        self.make().await?;
        drop(busy);
        self.check_interrupt()?;
        screen.line("");
        let began = clock::now();
        let ended = self.route.tear_down(&self.request, Wait::UntilEnded, screen).await;
        screen.line("");
        let output: RunOutput = ended?.map(|ended| ended.output).unwrap_or_default();
        if output.result != RunResult::Deleted {
            return Err(Error { message: failure(&output), ..Error::new("") });
        }
        let (took, _busy) = (duration(clock::since(began)), screen.busy("Asking AWS whether the resources are gone"));
        match self.left().await? {
            left if left.is_empty() => {
                Ok(format!("Ebb deleted {stack} in {took}. AWS confirms that its resources, state and lock are gone"))
            }
            left => {
                Err(Error::new(format!("Ebb answered Deleted, but AWS still has {}. Do not rely on this Ebb", left.join(", "))))
            }
        }
    }

    /// Fails if the person has pressed Ctrl-C.
    fn check_interrupt(&self) -> Result<()> {
        if self.is_interrupted.get() { Err(Error::from_result(RunResult::Interrupted, "interrupted")) } else { Ok(()) }
    }

    /// Creates the resources and writes their state. It notes what may exist, for the clean-up.
    async fn make(&mut self) -> Result<()> {
        let may_have_succeeded = |answer: Option<&Error>| answer.is_none_or(|error| error.result != RunResult::AccessDenied);
        let mut resources = Map::new();
        for sample in SAMPLES {
            self.check_interrupt()?;
            let made = self.samples.create(sample).await;
            self.made.extend(may_have_succeeded(made.as_ref().err()).then_some(sample));
            resources.insert(format!("{sample:?}"), made?);
        }
        // An old version, so that every cdkd can read it.
        let state = json!({
            "version": 9, "stackName": self.key.stack, "region": self.key.region, "resources": resources, "outputs": {},
            "exportNames": [], "imports": [], "outputReads": [], "lastModified": clock::now(),
        });
        let written = self.bucket.create(&self.key.state(), format!("{state:#}")).await;
        self.may_have_state = may_have_succeeded(written.as_ref().err());
        written
    }

    /// Names the resources, the state and the lock that AWS still has. It waits up to `DISAPPEARS` for the resources to go.
    async fn left(&self) -> Result<Vec<String>> {
        let began = clock::now();
        loop {
            let mut left = Vec::new();
            for sample in SAMPLES {
                left.extend(self.samples.exists(sample).await?.then(|| self.samples.title(sample)));
            }
            if left.is_empty() || clock::since(began) > DISAPPEARS {
                // S3 shows a delete at once.
                for key in [self.key.state(), self.key.lock()] {
                    left.extend(self.bucket.get(&key).await?.map(|_| key.clone()));
                }
                return Ok(left);
            }
            self.check_interrupt()?;
            clock::pause(began).await;
        }
    }

    /// Deletes the resources and then the state with the caller's rights, and adds a finding on what is left.
    async fn clean_up(&self, findings: &mut Findings<'_>) {
        let (_busy, mut left) = (findings.screen.busy("Cleaning up"), Vec::new());
        for sample in self.made.iter().rev() {
            let deleted = self.samples.delete(*sample).await;
            left.extend(deleted.err().map(|error| format!("{}: {error}", self.samples.title(*sample))));
        }
        // The state stays as long as it records something that exists.
        if self.may_have_state && left.is_empty() {
            left.extend(self.bucket.delete(&self.key.state()).await.err().map(|error| format!("its state: {error}")));
        }
        let stack = &self.key.stack;
        match (left.is_empty(), self.may_have_state) {
            (true, _) => findings.add("clean-up", Health::Ok, format!("no resource and no state of {stack} is left")),
            (false, true) => findings.add_with_command(
                "clean-up",
                Health::Failed,
                format!("these could not be deleted:\n{}\nTo delete them:", left.join("\n")),
                &self.ebb.cdkd_state_destroy(&self.bucket.name, &self.key),
            ),
            (false, false) => findings.add("clean-up", Health::Failed, format!("delete these yourself:\n{}", left.join("\n"))),
        }
    }
}

/// Describes a test teardown that has not deleted the stack, with a line for each resource that is left.
fn failure(output: &RunOutput) -> String {
    let crash = output.crash.as_ref().map_or_else(String::new, |crash| format!(": {crash}"));
    let mut lines =
        vec![with_flags(&format!("the test teardown ended with the result {}: {}{crash}", output.result, output.message))];
    lines.extend(
        output.left.iter().map(|left| with_flags(&format!("{}: {}", left.id, left.reason.as_deref().unwrap_or_default()))),
    );
    if matches!(output.refusal, Some(ebb_model::Refusal::AllowStacks | ebb_model::Refusal::DenyStacks)) {
        lines.push("Use --stack-prefix to give the test stack a name that the guardrails allow".to_owned());
    }
    lines.join("\n")
}
