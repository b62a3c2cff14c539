//! Crawlers and triggers. Ebb stops a running one first and polls until it has stopped.

use aws_sdk_glue::types::{CrawlerState, TriggerState};

use crate::prelude::*;

const STOPPED_AT: &str = "stoppedAt";
const DELETING: &str = "the trigger is being deleted";

/// Returns the progress after Ebb has asked a crawler or a trigger to stop, and stores the time of that.
fn stop_requested(callback_delay: Duration, note: &'static str, cx: &Cx<'_>) -> Progress {
    Progress::in_progress_with(callback_delay, note, json!({ STOPPED_AT: cx.clock.now() }))
}

/// Deletes a crawler, and stops it first if AWS says that it runs.
/// Ebb tries the delete first, because most crawlers are not running. A long crawl may need minutes to stop.
pub(crate) async fn crawler(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    const POLL: Duration = Duration::from_secs(2);
    const MAX_WAIT: Duration = Duration::from_secs(60);
    let name = r.physical_id.as_str();
    if cx.is_recent(STOPPED_AT, MAX_WAIT) {
        let found = cx.aws.glue().get_crawler().name(name).send().await?;
        let state = found.crawler().and_then(|crawler| crawler.state());
        if matches!(state, Some(CrawlerState::Running | CrawlerState::Stopping)) {
            return Ok(Progress::in_progress(POLL, "the crawler is stopping"));
        }
    }
    cx.fence.check().await?;
    match cx.aws.glue().delete_crawler().name(name).send().await.map_err(CallError::from) {
        Ok(_) => Ok(Progress::DELETED),
        Err(call) if call.is(&["CrawlerRunningException"]) => {
            cx.fence.check().await?;
            cx.aws.glue().stop_crawler().name(name).send().await.best_effort("stop it first")?;
            if callback_context::get(cx, STOPPED_AT).is_some() {
                return Err(call.into());
            }
            Ok(stop_requested(POLL, "the crawler is running: Ebb stops it first", cx))
        }
        Err(call) => Err(call.into()),
    }
}

/// Deletes a trigger, and polls until it is gone. An active trigger may fire during its delete, so Ebb stops it first.
pub(crate) async fn trigger(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    const POLL: Duration = Duration::from_secs(1);
    const MAX_WAIT: Duration = Duration::from_secs(30);
    const CALLBACK_DELAY: Duration = Duration::from_secs(2);
    let name = r.physical_id.as_str();
    let found = cx.aws.glue().get_trigger().name(name).send().await.map_err(CallError::from);
    if cx.is_requested() {
        // The error "not found" ends the poll.
        found?;
        return Ok(Progress::in_progress(CALLBACK_DELAY, DELETING));
    }
    let state = match found {
        Ok(answer) => answer.trigger.and_then(|trigger| trigger.state),
        // Without the permission to read the trigger, Ebb deletes it anyway.
        Err(call) if classify(&call, cx.known).kind == ErrorKind::Denied => None,
        Err(call) => return Err(call.into()),
    };
    match state {
        Some(TriggerState::Deleting) => return Ok(cx.requested(CALLBACK_DELAY, DELETING)),
        Some(TriggerState::Activated) if callback_context::get(cx, STOPPED_AT).is_none() => {
            cx.fence.check().await?;
            cx.aws.glue().stop_trigger().name(name).send().await.best_effort("stop it first")?;
            return Ok(stop_requested(POLL, "the trigger is activated: Ebb stops it first", cx));
        }
        Some(TriggerState::Activated | TriggerState::Activating) if cx.is_recent(STOPPED_AT, MAX_WAIT) => {
            return Ok(Progress::in_progress(POLL, "the trigger is stopping"));
        }
        _ => {}
    }
    cx.fence.check().await?;
    cx.aws.glue().delete_trigger().name(name).send().await?;
    Ok(cx.requested(CALLBACK_DELAY, DELETING))
}
