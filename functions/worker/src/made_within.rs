//! Completes the proof for a run with `madeWithin`: AWS must not date the leftover before the deployment that the entry names.
//!
//! For example, another repository's preview has left a log group, and today's deployment has reported its create, although it
//! has only taken the group over. The group is older than the pull request, so it stays.

use ebb_engine::leftovers::WhyEntryStays;
use ebb_engine::stored::list::Entry;
use ebb_model::cdkd::history::BUCKET;
use ebb_model::request::MadeWithin;
use ebb_model::time::words;
use ebb_model::{Context, DeleteError, Instant, Provider, Resource};

/// Returns why the resource of `entry` may be someone else's, or `None` if AWS agrees that it was made `within` these dates.
pub(crate) async fn doubt(
    provider: &dyn Provider,
    resource: &Resource,
    ctx: &Context<'_>,
    entry: &Entry,
    within: MadeWithin,
) -> Result<Option<WhyEntryStays>, DeleteError> {
    let is_bucket = resource.resource_type == BUCKET;
    let created_at = provider.current(resource, ctx).await?.created_at;
    // S3 moves the date of a bucket forward after some changes. So that date can refute the proof, but cannot be one.
    if !entry.is_dated_within(within, created_at) || is_bucket && !entry.is_dated_within(within, None) {
        return Ok(Some(WhyEntryStays::unproven_origin(&why_undated(created_at.filter(|_| !is_bucket)))));
    }
    if is_bucket && provider.has_object_before(resource, ctx, within.from).await? {
        return Ok(Some(WhyEntryStays::unproven_origin("it or one of its objects is older than the pull request")));
    }
    Ok(None)
}

/// Tells a person why the date of AWS is no proof.
fn why_undated(created_at: Option<Instant>) -> String {
    match created_at {
        Some(at) => {
            format!("AWS created it on {}, and no deployment of the preview is known to have done that", words::in_utc(at))
        }
        None => "neither cdkd's events nor AWS show that a deployment has made it".to_owned(),
    }
}
