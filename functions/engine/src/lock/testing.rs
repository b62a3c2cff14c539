//! Helpers for the tests of the lock.

use ebb_model::{Instant, Options, Run};

use super::*;

/// A round instant.
pub(crate) const T: Instant = Instant::from_millis(1_765_000_000_000);

pub(crate) fn me() -> Identity {
    Identity { owner: "ebb@1:r/m/n".into(), timestamp: T }
}

pub(crate) fn run() -> Run {
    Run {
        run_id: "r".into(),
        execution: "arn:aws:states:r:1:execution:m:n".into(),
        owner: me().owner,
        timestamp: T,
        account: "1".into(),
        bucket: "cdkd-state-1".into(),
        bucket_region: "r".into(),
        prefix: "cdkd".into(),
        stack: "OrdersApi".into(),
        region: "us-west-2".into(),
        target: None,
        dry_run: false,
        expected_last_modified: None,
        options: Options::default(),
        ..Run::default()
    }
}

pub(crate) fn info(json: &str) -> LockInfo {
    match Reading::parse(json.as_bytes()) {
        Reading::Lock(info) => info,
        other => panic!("{other:?}"),
    }
}

/// A GET's reply with this body, ETag `"e"` and a `Date` of `date`.
pub(crate) fn found(json: &str, date: Instant) -> Reply {
    Reply::Found { body: json.as_bytes().to_vec(), etag: Some("\"e\"".into()), date: Some(date) }
}

/// Our open lock that ends at `end`.
pub(crate) fn ours(end: Instant) -> Reply {
    found(&LockBody { expires_at: end, ..LockBody::open(&me(), T) }.to_json(), T)
}

/// Our closed lock.
pub(crate) fn ours_closed() -> Reply {
    found(&LockBody::closed(&me(), None, T).to_json(), T)
}

/// The lock of another holder that ends at `end`, read at `date`.
pub(crate) fn theirs(end: Instant, date: Instant) -> Reply {
    found(&format!(r#"{{"owner":"jo@host:1","timestamp":5,"expiresAt":{},"operation":"deploy"}}"#, end.as_millis()), date)
}

/// Gives a machine the replies, all at [`T`]. Returns its requests as words, and the result if it has finished.
pub(crate) fn play<M: Machine>(mut machine: M, replies: Vec<Reply>) -> (String, Option<M::Verdict>) {
    let mut requests = Vec::new();
    for reply in replies {
        requests.push(word(&machine.next_request()));
        match machine.on_reply(reply, T) {
            Transition::Next(next) => machine = next,
            Transition::Done(verdict) => return (requests.join(" "), Some(verdict)),
        }
    }
    requests.push(word(&machine.next_request()));
    (requests.join(" "), None)
}

fn word(request: &LockRequest) -> &'static str {
    match request {
        LockRequest::Get => "get",
        LockRequest::PutIfAbsent(_) => "create",
        LockRequest::PutIfMatch { .. } => "put",
        LockRequest::DeleteIfMatch { .. } => "delete",
        LockRequest::ReadActivity => "ask",
        LockRequest::Pause(_) => "pause",
    }
}
