//! A scripted AWS for tests of delete functions: the expected calls in order, each with its answer. There is no network and
//! no real waiting. An unexpected call fails the test at once. An expected call that never came fails it when the last handle
//! of the script is dropped.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard};

use aws_smithy_runtime_api::client::http::{
    HttpClient, HttpConnector, HttpConnectorFuture, HttpConnectorSettings, SharedHttpClient, SharedHttpConnector,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::runtime_components::RuntimeComponents;
use aws_smithy_types::body::SdkBody;
use aws_types::SdkConfig;
use aws_types::region::Region;
use serde_json::{Value, json};

use super::operation;
use crate::Clients;

/// One expected call.
#[derive(Clone, Debug)]
struct Call {
    /// Each must be in `METHOD path?query`, in the `X-Amz-Target` header or in the body (`Action=DeleteVpc`).
    wants: Vec<String>,
    status: u16,
    body: Vec<u8>,
    headers: Vec<(&'static str, String)>,
    /// AWS never answers this call.
    lost: bool,
}

#[derive(Clone, Debug)]
enum ScriptedReply {
    Body(String),
    Error { status: u16, code: String, message: String },
}

/// What all handles of a script share.
#[derive(Debug, Default)]
struct Shared {
    calls: VecDeque<Call>,
    seen: Vec<String>,
    operations: Vec<String>,
    /// The requests of `seen` that change something.
    changes: Vec<String>,
    headers: Vec<(String, String)>,
    may_end_early: bool,
}

impl Shared {
    fn missing(&self) -> Option<String> {
        let left: Vec<_> = self.calls.iter().map(|call| &call.wants).collect();
        (!left.is_empty()).then(|| format!("expected calls that are missing: {left:?}\nseen: {:#?}", self.seen))
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        // A second panic would abort the process and hide the first one.
        if !self.may_end_early
            && !std::thread::panicking()
            && let Some(missing) = self.missing()
        {
            panic!("{missing}");
        }
    }
}

/// The scripted AWS and the requests that it got.
#[derive(Clone, Debug, Default)]
pub(crate) struct Script {
    shared: Arc<Mutex<Shared>>,
    /// The answer to every unexpected call. Without it, an unexpected call fails the test.
    otherwise: Option<Call>,
    /// The code and the message of the error that answers every call, in the protocol of its service.
    fails: Option<(String, String)>,
    /// Every call succeeds with an empty answer, in the protocol of its service.
    answers_nothing: bool,
    /// Answers for operations, in any order and number. The last one for an operation counts.
    by_operation: Vec<(String, ScriptedReply)>,
}

impl Script {
    pub(crate) fn new() -> Self {
        Script::default()
    }

    /// Answers every call with this error, whatever the service's protocol.
    pub(crate) fn fails(code: &str, message: &str) -> Self {
        Script { fails: Some((code.to_owned(), message.to_owned())), ..Script::default() }
    }

    /// Answers every call with an empty success, whatever the service's protocol.
    pub(crate) fn answers_nothing() -> Self {
        Script { answers_nothing: true, ..Script::default() }
    }

    /// Answers every unexpected call of `operation` with `body`. `ec2.DescribeSnapshots` means only that of one service.
    pub(crate) fn answering(mut self, operation: &str, body: impl ToString) -> Self {
        self.by_operation.push((operation.to_owned(), ScriptedReply::Body(body.to_string())));
        self
    }

    /// Answers every unexpected call of `operation` with an error, whatever the service's protocol.
    pub(crate) fn refusing(mut self, operation: &str, status: u16, code: &str, message: &str) -> Self {
        self.by_operation
            .push((operation.to_owned(), ScriptedReply::Error { status, code: code.into(), message: message.into() }));
        self
    }

    /// Expects a call whose request contains all `wants`, and answers it.
    pub(crate) fn on(self, wants: &[&str], status: u16, body: impl Into<String>) -> Self {
        self.push(wants, status, body.into().into_bytes(), Vec::new())
    }

    /// As [`Self::on`], for JSON protocols.
    pub(crate) fn json(self, wants: &[&str], status: u16, body: Value) -> Self {
        self.push(wants, status, body.to_string(), Vec::new())
    }

    /// An error of a JSON-protocol service.
    pub(crate) fn json_error(self, wants: &[&str], code: &str, message: &str) -> Self {
        let body = json!({ "__type": code, "message": message, "Message": message }).to_string();
        self.push(wants, 400, body, vec![("x-amzn-errortype", code.to_owned())])
    }

    /// An error of EC2.
    pub(crate) fn ec2_error(self, wants: &[&str], code: &str, message: &str) -> Self {
        let body = format!(
            "<Response><Errors><Error><Code>{code}</Code><Message>{message}</Message></Error></Errors><RequestID>r</RequestID></Response>"
        );
        self.push(wants, 400, body, Vec::new())
    }

    /// An error of a query-protocol service (IAM, SNS, CloudWatch).
    pub(crate) fn query_error(self, wants: &[&str], code: &str, message: &str) -> Self {
        let body = format!(
            "<ErrorResponse><Error><Type>Sender</Type><Code>{code}</Code><Message>{message}</Message></Error><RequestId>r</RequestId></ErrorResponse>"
        );
        self.push(wants, 400, body, Vec::new())
    }

    /// An answer of a query-protocol service, with `result` inside the result of `action`.
    pub(crate) fn query(self, wants: &[&str], action: &str, result: &str) -> Self {
        self.on(wants, 200, format!("<{action}Response><{action}Result>{result}</{action}Result></{action}Response>"))
    }

    /// A delete through Cloud Control that succeeds at once.
    pub(crate) fn cloud_control_deletes(self) -> Self {
        self.json(&[".DeleteResource "], 200, json!({ "ProgressEvent": { "RequestToken": "t", "OperationStatus": "SUCCESS" } }))
    }

    /// An error of S3.
    pub(crate) fn s3_error(self, wants: &[&str], status: u16, code: &str, message: &str) -> Self {
        let body = format!("<Error><Code>{code}</Code><Message>{message}</Message><RequestId>r</RequestId></Error>");
        self.push(wants, status, body, Vec::new())
    }

    /// An empty answer of a service that speaks CBOR (CloudWatch).
    pub(crate) fn cbor(self, wants: &[&str]) -> Self {
        self.push(wants, 200, vec![0xa0], vec![("smithy-protocol", "rpc-v2-cbor".to_owned())])
    }

    /// An error of a service that speaks CBOR.
    pub(crate) fn cbor_error(self, wants: &[&str], code: &str, message: &str) -> Self {
        let mut body = vec![0xa2];
        for text in ["__type", code, "message", message] {
            body.extend([0x78, u8::try_from(text.len()).unwrap()]);
            body.extend(text.as_bytes());
        }
        self.push(wants, 400, body, vec![("smithy-protocol", "rpc-v2-cbor".to_owned())])
    }

    fn push(self, wants: &[&str], status: u16, body: impl Into<Vec<u8>>, headers: Vec<(&'static str, String)>) -> Self {
        let wants = wants.iter().map(|w| (*w).to_owned()).collect();
        self.shared().calls.push_back(Call { wants, status, body: body.into(), headers, lost: false });
        self
    }

    /// The answer to every unexpected call.
    pub(crate) fn otherwise(mut self, status: u16, body: &str) -> Self {
        self.otherwise = Some(Call { wants: Vec::new(), status, body: body.into(), headers: Vec::new(), lost: false });
        self
    }

    /// Expects a call and never answers it.
    pub(crate) fn lost(self, wants: &[&str]) -> Self {
        let script = self.on(wants, 200, "");
        if let Some(call) = script.shared().calls.back_mut() {
            call.lost = true;
        }
        script
    }

    /// An answer with additional headers.
    pub(crate) fn with_headers(self, wants: &[&str], status: u16, body: &str, headers: &[(&'static str, &str)]) -> Self {
        self.push(wants, status, body, headers.iter().map(|&(name, value)| (name, value.to_owned())).collect())
    }

    /// Every request so far: method, path, target and body, one text each.
    pub(crate) fn seen(&self) -> Vec<String> {
        self.shared().seen.clone()
    }

    /// The operation of every request so far.
    pub(crate) fn operations(&self) -> Vec<String> {
        self.shared().operations.clone()
    }

    /// The requests so far that change something.
    pub(crate) fn changes(&self) -> Vec<String> {
        self.shared().changes.clone()
    }

    /// The `If-Match` headers of the requests that had one.
    pub(crate) fn if_matches(&self) -> Vec<String> {
        self.headers("if-match")
    }

    /// The values of a header in the requests that had it.
    pub(crate) fn headers(&self, name: &str) -> Vec<String> {
        self.shared().headers.iter().filter(|(other, _)| other == name).map(|(_, value)| value.clone()).collect()
    }

    /// Allows the last expected calls to stay out. Only for a test that itself asserts where the calls end.
    pub(crate) fn may_end_early(self) -> Self {
        self.shared().may_end_early = true;
        self
    }

    /// Fails now if an expected call is missing.
    #[track_caller]
    pub(crate) fn assert_done(&self) {
        let missing = self.shared().missing();
        assert!(missing.is_none(), "{}", missing.unwrap_or_default());
    }

    fn for_operation(&self, request: &HttpRequest, body: &str) -> Option<Call> {
        let is_meant = |name: &str| match name.split_once('.') {
            Some((host, name)) => name == operation::name(request) && request.uri().starts_with(&format!("https://{host}.")),
            None => name == operation::name(request),
        };
        match &self.by_operation.iter().rfind(|(name, _)| is_meant(name))?.1 {
            ScriptedReply::Body(answer) => success(request, body, answer),
            ScriptedReply::Error { status, code, message } => Some(Call { status: *status, ..failure(request, code, message)? }),
        }
    }

    fn shared(&self) -> MutexGuard<'_, Shared> {
        self.shared.lock().unwrap()
    }

    /// Clients that call this script.
    pub(crate) fn clients(&self) -> Clients {
        let config = SdkConfig::builder()
            .behavior_version(aws_config::BehaviorVersion::v2026_12_14())
            .region(Region::from_static("us-east-1"))
            .credentials_provider(aws_sdk_s3::config::SharedCredentialsProvider::new(aws_sdk_s3::config::Credentials::new(
                "test", "test", None, None, "test",
            )))
            .retry_config(aws_config::retry::RetryConfig::disabled())
            .timeout_config(
                aws_config::timeout::TimeoutConfig::builder().operation_timeout(ebb_runtime::session::OPERATION_TIMEOUT).build(),
            )
            .http_client(SharedHttpClient::new(self.clone()))
            .build();
        Clients::new(config)
    }
}

impl HttpClient for Script {
    fn http_connector(&self, _: &HttpConnectorSettings, _: &RuntimeComponents) -> SharedHttpConnector {
        SharedHttpConnector::new(self.clone())
    }
}

impl HttpConnector for Script {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let body = String::from_utf8_lossy(request.body().bytes().unwrap_or_default()).into_owned();
        let target = request.headers().get("x-amz-target").unwrap_or_default();
        let text = format!("{} {} {target} {body}", request.method(), request.uri());
        let expected = {
            let mut shared = self.shared();
            shared.seen.push(text.clone());
            shared.operations.push(operation::name(&request).to_owned());
            shared.changes.extend((!operation::reads(&request)).then(|| text.clone()));
            shared.headers.extend(request.headers().iter().map(|(name, value)| (name.to_owned(), value.to_owned())));
            let is_next = shared.calls.front().is_some_and(|call| call.wants.iter().all(|want| text.contains(want.as_str())));
            let operation_call = if is_next { None } else { self.for_operation(&request, &body) };
            operation_call.or_else(|| shared.calls.pop_front())
        };
        let failure = || self.fails.as_ref().and_then(|(code, message)| failure(&request, code, message));
        let nothing = || self.answers_nothing.then(|| success(&request, &body, "")).flatten();
        let call = expected.or_else(|| self.otherwise.clone()).or_else(failure).or_else(nothing);
        let answer = match call {
            Some(call) if call.wants.iter().all(|want| text.contains(want.as_str())) => call,
            Some(call) => panic!("expected a call with {:?}, got: {text}", call.wants),
            None => panic!("no call was expected, got: {text}"),
        };
        if answer.lost {
            return HttpConnectorFuture::new(std::future::pending());
        }
        let mut response = HttpResponse::new(answer.status.try_into().unwrap(), SdkBody::from(answer.body));
        response.headers_mut().insert("x-amzn-requestid", "request-1");
        for (name, value) in answer.headers {
            response.headers_mut().insert(name, value);
        }
        HttpConnectorFuture::ready(Ok(response))
    }
}

/// A success with `answer` in the protocol of the service that `request` calls.
fn success(request: &HttpRequest, body: &str, answer: &str) -> Option<Call> {
    let (script, action) = (Script::new(), operation::name(request));
    let script = if request.uri().starts_with("https://ec2.") {
        script.on(&[], 200, format!("<{action}Response>{answer}</{action}Response>"))
    } else if body.starts_with("Action=") {
        script.query(&[], action, answer)
    } else if request.headers().contains_key("smithy-protocol") {
        script.cbor(&[])
    } else if action == "ListBuckets" && answer.is_empty() {
        script.on(&[], 200, "<ListAllMyBucketsResult><Buckets/></ListAllMyBucketsResult>")
    } else {
        script.with_headers(&[], 200, answer, &[("etag", "E1")])
    };
    script.shared().calls.pop_front()
}

/// An error in the protocol of the service that `request` calls.
fn failure(request: &HttpRequest, code: &str, message: &str) -> Option<Call> {
    let script = Script::new();
    let header = |name| request.headers().get(name).unwrap_or_default();
    let host = request.uri().split('/').nth(2).unwrap_or_default();
    let script = if header("smithy-protocol").contains("cbor") {
        script.cbor_error(&[], code, message)
    } else if header("content-type").contains("form") && host.starts_with("ec2.") {
        script.ec2_error(&[], code, message)
    } else if header("content-type").contains("form") || host.starts_with("route53.") || host.starts_with("cloudfront.") {
        script.query_error(&[], code, message)
    } else if host.contains(".s3.") || host.starts_with("s3.") || host.contains("s3express") {
        script.s3_error(&[], 400, code, message)
    } else {
        script.json_error(&[], code, message)
    };
    script.shared().calls.pop_front()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Bench;

    async fn delete_parameter(script: Script) {
        let script = script.json(&["DeleteParameter"], 200, json!({})).json(&["GetParameter"], 200, json!({}));
        Bench::new("AWS::SSM::Parameter", "/app", json!({})).delete(&script).await.unwrap();
    }

    #[tokio::test]
    #[should_panic = "expected calls that are missing: [[\"GetParameter\"]]"]
    async fn a_call_that_never_comes_fails_the_test() {
        delete_parameter(Script::new()).await;
    }

    #[tokio::test]
    async fn a_script_can_allow_its_last_calls_to_stay_out() {
        let script = Script::new().may_end_early();
        delete_parameter(script.clone()).await;
        assert_eq!(script.seen().len(), 1);
    }
}
