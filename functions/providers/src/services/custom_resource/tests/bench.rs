//! Helpers for these tests: a custom resource, a bucket in memory that can fail, and the calls to Lambda.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ebb_model::cdkd::keys;
use ebb_model::provider::request_id;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Code, DeleteError, Progress, Put, When};
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

pub(super) const FUNCTION: &str = "arn:aws:lambda:us-east-1:123456789012:function:handler";
pub(super) const GET: &[&str] = &["GET https://lambda.us-east-1.", "/functions/", "handler"];
pub(super) const INVOKE: &[&str] = &["POST https://lambda.us-east-1.", "handler/invocations", "\"RequestType\":\"Delete\""];

/// Faults of the next calls to the bucket.
#[derive(Default)]
pub(super) struct Flaky {
    /// The next write succeeds, but its reply is lost.
    pub(super) lose_put_reply: AtomicBool,
    /// The next write fails with this error.
    pub(super) fail_put: Mutex<Option<BucketErrorKind>>,
    /// Another call writes this before the next write.
    pub(super) put_first: Mutex<Option<Put>>,
    /// The handler answers right after the next write.
    pub(super) answer_after: Mutex<Option<String>>,
    /// Every read fails.
    pub(super) deny_get: AtomicBool,
}

impl FaultRules for Flaky {
    async fn meet<T: Send>(
        &self,
        memory: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        match call.operation {
            "GetObject" if self.deny_get.load(Ordering::SeqCst) => return Err(call.fails(BucketErrorKind::Denied)),
            "PutObject" => {}
            _ => return request.await,
        }
        if let Some(kind) = self.fail_put.lock().unwrap().take() {
            return Err(call.fails(kind));
        }
        let first = self.put_first.lock().unwrap().take();
        if let Some(other) = first {
            memory.put(call.key, other, When::Always).await?;
        }
        let answer = request.await?;
        if let Some(body) = self.answer_after.lock().unwrap().take() {
            memory.raw_put(call.key, body);
        }
        match self.lose_put_reply.swap(false, Ordering::SeqCst) {
            true => Err(call.fails(BucketErrorKind::Unknown)),
            false => Ok(answer),
        }
    }
}

/// A custom resource with its bucket.
pub(super) struct Custom {
    pub(super) bench: Bench,
    pub(super) bucket: Arc<FaultyBucket<Flaky>>,
}

pub(super) fn custom(properties: Value) -> Custom {
    let mut bench = Bench::new("Custom::Thing", "thing-1|with|bars", properties);
    let memory = MemoryBucket::versioned("state", bench.clock.clone());
    let bucket = Arc::new(FaultyBucket { memory, rules: Flaky::default() });
    bench.bucket = bucket.clone();
    Custom { bench, bucket }
}

/// A custom resource with a Lambda handler.
pub(super) fn with_function() -> Custom {
    custom(json!({ "ServiceToken": FUNCTION, "Size": 3 }))
}

impl Custom {
    /// The key of the response object of a request; `delivery` is its number.
    pub(super) fn key(&self, delivery: u32) -> String {
        keys::custom_resource_response(&request_id(&self.bench.run, "Stack", "Logical", delivery))
    }

    /// Writes the handler's answer to the response object.
    pub(super) fn answer(&self, delivery: u32, body: &Value) {
        self.bucket.memory.raw_put(&self.key(delivery), body.to_string());
    }

    pub(super) async fn delete(&mut self, script: &Script) -> Result<Progress, DeleteError> {
        self.bench.delete(script).await
    }

    /// One call of the worker that makes no call to AWS.
    pub(super) async fn poll(&mut self) -> Result<Progress, DeleteError> {
        self.bench.delete(&Script::new()).await
    }
}

/// A function that is ready to be invoked.
pub(super) fn ready() -> Script {
    Script::new().json(GET, 200, json!({ "Configuration": { "State": "Active", "LastUpdateStatus": "Successful" } }))
}

/// A function that is ready and returns `payload`.
pub(super) fn returns(payload: &str) -> Script {
    ready().on(INVOKE, 200, payload)
}

#[track_caller]
pub(super) fn in_progress(answer: Result<Progress, DeleteError>) -> Duration {
    match answer {
        Ok(Progress::InProgress { callback_delay, .. }) => callback_delay,
        other => panic!("not in progress: {other:?}"),
    }
}

#[track_caller]
pub(super) fn skipped(answer: Result<Progress, DeleteError>) -> (Code, String) {
    match answer {
        Ok(Progress::Skipped { reason, message }) => (reason, message.into_owned()),
        other => panic!("not skipped: {other:?}"),
    }
}
