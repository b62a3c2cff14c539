//! Asks AWS for the last word before `delete-everything` deletes a resource, in a teardown and among leftovers alike. AWS must not
//! date it before the deployment that cdkd's files name, and no person may have protected or shared it.
//!
//! For example, another repository's preview has left a log group, and today's deployment has reported its create, although it
//! has only taken the group over. The group is older than the pull request, so it stays.

use ebb_catalog::parts::is_store;
use ebb_engine::delete::yields_to_protection;
use ebb_engine::leftovers::WhyEntryStays;
use ebb_model::cdkd::history::{BUCKET, Made};
use ebb_model::cdkd::state::{Proof, Remnant};
use ebb_model::request::MadeWithin;
use ebb_model::time::words;
use ebb_model::{Code, DeleteError, Instant, Resource, text};

use crate::delete::Subject;

/// `Ok(None)` lets the delete go ahead.
type Answer = Result<Option<WhyEntryStays>, DeleteError>;

/// Returns why the resource may be someone else's, or `None` if AWS agrees that it was `made` within these dates.
pub(crate) async fn doubt(Subject { provider, resource, ctx }: Subject<'_>, made: Option<Made>, within: MadeWithin) -> Answer {
    let made = match WhyEntryStays::unless_made_within(made, within) {
        Ok(made) => made,
        Err(why) => return Ok((provider.exists(resource, &ctx).await != Ok(false)).then_some(why)),
    };
    // A provider dates a bucket, or a log group with one of AWS's names, only for a resource that needs a proof.
    let remnant = Remnant::leftover(&resource.logical_id, Instant::MAX, Proof::Needed { token: None });
    let created_at = provider.current(&Resource { remnant: Some(remnant), ..resource.clone() }, &ctx).await?.created_at;
    // S3 moves the date of a bucket forward after some changes. So that date can refute the proof, but cannot rule out an import.
    let is_bucket = resource.resource_type == BUCKET;
    let is_newer = created_at.is_some_and(|at| made.is_over_before(at, &resource.resource_type));
    if !made.agrees_with(created_at, within) || is_newer || is_bucket && !made.rules_out_import() {
        return Ok(Some(WhyEntryStays::unproven_origin(&why_undated(created_at.filter(|_| !is_bucket)))));
    }
    if is_bucket && provider.has_object_before(resource, &ctx, within.from).await? {
        return Ok(Some(WhyEntryStays::unproven_origin("it or one of its objects is older than the pull request")));
    }
    Ok(None)
}

/// Returns the same for the log group that AWS has made for a deleted resource of the preview. Its name shows the maker.
pub(crate) async fn doubt_of_logs(subject: Subject<'_>, within: MadeWithin) -> Answer {
    let made = Made { before: within.until, is_maker_known: true, last_deployed_at: within.from, ..Made::default() };
    doubt(subject, Some(made), within).await
}

/// Tells a person why the date of AWS is no proof.
fn why_undated(created_at: Option<Instant>) -> String {
    match created_at {
        Some(at) => {
            format!("AWS created it on {}, and no deployment of the preview is known to have done that", words::in_utc(at))
        }
        None => "neither cdkd's files nor AWS show that a deployment has made it".to_owned(),
    }
}

/// Returns what a person has set on this data, or `None` if AWS shows only what the template has. That shares it with the
/// `admitted` accounts.
pub(crate) async fn set_by_hand(Subject { provider, resource, ctx }: Subject<'_>, admitted: &[String]) -> Answer {
    if !is_store(&resource.resource_type) {
        return Ok(None);
    }
    let protection =
        async { if yields_to_protection(resource, ctx.run) { provider.protection(resource, &ctx).await } else { Ok(None) } };
    let (protection, mut accounts) = tokio::try_join!(protection, provider.shared_with(resource, &ctx))?;
    accounts.retain(|account| !admitted.contains(account));
    let why = match (protection, accounts.is_empty()) {
        (Some(_), _) => "it has a deletion protection that Ebb finds in no template".to_owned(),
        (None, false) => {
            format!("it is shared with {}, which Ebb finds in no template. End that share first", text::first(&accounts, 3, ", "))
        }
        (None, true) => return Ok(None),
    };
    Ok(Some(WhyEntryStays::new(Code::SetByHand, why)))
}
