//! A complete mark of another call means that the handler was invoked.

use std::collections::BTreeMap;

use ebb_model::{Progress, Put};
use serde_json::json;

use super::bench::{in_progress, ready, with_function};

#[tokio::test]
async fn the_mark_of_another_worker_call_is_polled() {
    let mut custom = with_function();
    let metadata = [("ebb-invocation", "0123456789abcdef-1765000000000"), ("ebb-delivered", "1765000000000")];
    let metadata: BTreeMap<String, String> = metadata.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
    *custom.bucket.rules.put_first.lock().unwrap() = Some(Put { metadata, ..Put::json("") });
    let script = ready();
    assert_eq!(in_progress(custom.delete(&script).await).as_secs(), 2);
    script.assert_done();
    assert_eq!(script.seen().len(), 1, "one read of the function, no invocation: {:?}", script.seen());
    assert_eq!(custom.bench.callback_context.provider.as_ref().unwrap()["delivered"], json!(1_765_000_000_000_u64));
    custom.answer(0, &json!({ "Status": "SUCCESS" }));
    assert_eq!(custom.poll().await, Ok(Progress::DELETED));
}
