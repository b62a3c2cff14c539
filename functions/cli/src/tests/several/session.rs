//! Runs whole command lines of `ebb` against an installation in memory. The real AWS clients send their requests here instead of to
//! a socket, so the test uses all of the command except the search for credentials.

use std::future::poll_fn;

use aws_config::retry::RetryConfig;
use aws_config::{BehaviorVersion, Region, SdkConfig};
use aws_credential_types::Credentials;
use aws_credential_types::provider::SharedCredentialsProvider;
use aws_smithy_runtime_api::client::http::{HttpConnector, HttpConnectorFuture, SharedHttpConnector, http_client_fn};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_types::body::SdkBody;
use clap::{CommandFactory, FromArgMatches};
use ebb_model::Instant;
use ebb_tests::team::{InstalledEbb, Preview};
use futures::StreamExt;
use futures::channel::{mpsc, oneshot};
use serde_json::{Value, json};

use crate::commands::Args;
use crate::error::ExitCode;
use crate::lists;
use crate::screen::Screen;
use crate::testing::{ACCOUNT, REGION};

/// What a command has printed.
pub(super) struct Ran {
    pub(super) exit_code: ExitCode,
    pub(super) text: String,
    pub(super) json: Vec<Value>,
}

pub(super) struct Session {
    pub(super) preview: Preview,
    pub(super) ebb: InstalledEbb,
}

type Call = (HttpRequest, oneshot::Sender<HttpResponse>);

/// The futures of a connector must be `Send`, and those of the console are not. So it passes each call on to the test's own task.
#[derive(Clone, Debug)]
struct Connector(mpsc::UnboundedSender<Call>);

impl Session {
    /// Runs a command line. A person agrees to each question.
    pub(super) async fn run(&self, line: &str) -> Ran {
        let words = shlex::split(line).unwrap();
        let matches = lists::with_commas(Args::command()).try_get_matches_from(words).unwrap();
        let args = Args::from_arg_matches(&matches).unwrap();
        let screen = Screen::new(args.global.json, args.global.verbose).with_agreeing_person();

        let (sender, calls) = mpsc::unbounded::<Call>();
        crate::aws::STAND_IN.set(Some(Connector(sender).into_config()));
        let server = calls.for_each_concurrent(None, |(request, reply)| async move {
            // The command gives up a look at the progress when the teardown has ended.
            reply.send(self.answer(&request).await).ok();
        });
        let mut command = Box::pin(crate::command(&args, &screen, None));
        let in_virtual_time = poll_fn(move |context| {
            crate::clock::FROZEN.set(self.preview.now());
            command.as_mut().poll(context)
        });
        let ended = tokio::select! {
            biased;
            ended = in_virtual_time => ended,
            () = server => panic!("the command has lost its connection"),
        };

        let exit_code = ended.unwrap_or_else(|error| screen.fail(&error));
        let (text, json) = screen.into_recorded();
        Ran { exit_code, text, json }
    }

    async fn answer(&self, request: &HttpRequest) -> HttpResponse {
        let body = request.body().bytes().unwrap();
        if body.starts_with(b"Action=GetCallerIdentity") {
            let result = format!("<GetCallerIdentityResult><Arn>arn:aws:iam::{ACCOUNT}:user/ana</Arn></GetCallerIdentityResult>");
            return response(200, format!("<GetCallerIdentityResponse>{result}</GetCallerIdentityResponse>"));
        }
        let body: Value = serde_json::from_slice(body).unwrap();
        if let Some(path) = request.uri().strip_suffix("/invocations") {
            return response(200, self.ebb.invoke(path.rsplit('/').next().unwrap(), body).await.to_string());
        }
        let answer = match request.headers().get("x-amz-target") {
            Some("AWSStepFunctions.StartExecution") => self.start_execution(&body),
            Some("AWSStepFunctions.DescribeExecution") => self.describe_execution(body["executionArn"].as_str().unwrap()).await,
            Some("AWSStepFunctions.ListExecutions") => self.list_executions(&body),
            other => panic!("the installation in memory does not know {other:?} at {}", request.uri()),
        };
        let status = if answer["__type"].is_null() { 200 } else { 400 };
        response(status, answer.to_string())
    }

    fn start_execution(&self, call: &Value) -> Value {
        let input = serde_json::from_str(call["input"].as_str().unwrap()).unwrap();
        let arn = self.ebb.start(machine_in(call), call["name"].as_str().unwrap(), input);
        json!({"executionArn": arn, "startDate": seconds(self.preview.now())})
    }

    async fn describe_execution(&self, arn: &str) -> Value {
        let Some(execution) = self.ebb.describe(arn).await else { return json!({"__type": "ExecutionDoesNotExist"}) };
        let mut answer = json!({
            "executionArn": arn,
            "stateMachineArn": arn.rsplit_once(':').unwrap().0.replace(":execution:", ":stateMachine:"),
            "status": "RUNNING",
            "startDate": seconds(execution.started_at),
            "input": execution.input,
        });
        if let Some(end) = execution.end {
            answer["status"] = json!(end.status);
            answer["output"] = json!(end.output);
            answer["error"] = json!(end.error);
            answer["cause"] = json!(end.cause);
        }
        answer
    }

    fn list_executions(&self, call: &Value) -> Value {
        let mut executions = Vec::new();
        for one in self.ebb.executions(machine_in(call)) {
            let status = match one.ended_at {
                None => "RUNNING",
                Some(_) if one.failed => "FAILED",
                Some(_) => "SUCCEEDED",
            };
            if call["statusFilter"].is_null() || call["statusFilter"] == status {
                let start = seconds(one.started_at);
                executions.push(json!({"executionArn": one.execution, "name": one.name, "status": status, "startDate": start}));
            }
        }
        json!({ "executions": executions })
    }
}

impl Connector {
    fn into_config(self) -> SdkConfig {
        let connector = SharedHttpConnector::new(self);
        SdkConfig::builder()
            .behavior_version(BehaviorVersion::v2026_12_14())
            .region(Region::from_static(REGION))
            .endpoint_url("http://127.0.0.1")
            .credentials_provider(SharedCredentialsProvider::new(Credentials::new("AKID", "secret", None, None, "test")))
            .http_client(http_client_fn(move |_, _| connector.clone()))
            .retry_config(RetryConfig::disabled())
            .build()
    }
}

impl HttpConnector for Connector {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let (reply, answer) = oneshot::channel();
        self.0.unbounded_send((request, reply)).unwrap();
        HttpConnectorFuture::new(async move { Ok(answer.await.unwrap()) })
    }
}

fn response(status: u16, body: String) -> HttpResponse {
    HttpResponse::new(status.try_into().unwrap(), SdkBody::from(body))
}

/// `teardown` or `sweep`.
fn machine_in(call: &Value) -> &str {
    call["stateMachineArn"].as_str().unwrap().rsplit('-').next().unwrap()
}

fn seconds(at: Instant) -> f64 {
    at.as_millis() as f64 / 1000.0
}
