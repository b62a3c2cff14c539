//! The checks before a delete through Cloud Control: the bucket or the ARN must be in the region that Ebb calls, and the data
//! guard of the type's provider must not refuse the delete.

use super::ERRORS;
use crate::prelude::*;
use crate::services;

/// Refuses a resource of another region: Cloud Control would delete a resource with the same name in this region.
pub(super) async fn region(r: &Resource, id: &str, cx: &Cx<'_>) -> Result<()> {
    // Not every identifier contains the region of the recorded ARN.
    same_region(&r.physical_id, cx)?;
    same_region(id, cx)?;
    if r.resource_type != "AWS::S3::Bucket" {
        return Ok(());
    }
    let location = cx.aws.s3().get_bucket_location().bucket(id).expected_bucket_owner(&cx.run.account).send().await;
    let found = match location.map_err(CallError::from) {
        // A bucket in us-east-1 has no location constraint, and `EU` is the old name of eu-west-1.
        Ok(answer) => match answer.location_constraint().map(|c| c.as_str()) {
            None | Some("") => "us-east-1".to_owned(),
            Some("EU") => "eu-west-1".to_owned(),
            Some(region) => region.to_owned(),
        },
        Err(call) if call.is(&["NoSuchBucket"]) => return Ok(()),
        Err(call) if call.is(&["PermanentRedirect", "AuthorizationHeaderMalformed"]) => "another region".to_owned(),
        Err(call) if matches!(classify(&call, &ERRORS).kind, ErrorKind::Retry { .. }) => return Err(call.into()),
        // Without the permission to read the bucket's region, Ebb trusts the recorded one.
        Err(call) => {
            tracing::warn!(resource = %r.logical_id, code = call.code, "the bucket's region could not be verified");
            return Ok(());
        }
    };
    if found == cx.aws.region() {
        return Ok(());
    }
    let message = format!("the bucket is in {found}, but the resource is recorded in {}: no delete issued", cx.aws.region());
    Err(ProviderError::refuse(Code::WrongRegion, message))
}

/// Refuses what the type's provider would refuse, because Cloud Control's handler does not know the request's options.
pub(super) async fn data(r: &Resource, cx: &Cx<'_>) -> Result<()> {
    // AWS deletes these together with what is in them.
    #[cfg(feature = "all-services")]
    match r.resource_type.as_str() {
        "AWS::Glue::Database" => return services::glue::catalog::no_other_tables(r, cx).await,
        "AWS::Scheduler::ScheduleGroup" => return services::scheduler::no_other_schedules(r, cx).await,
        _ => {}
    }
    let Some(preflight) = services::preflight(r, cx) else { return Ok(()) };
    match preflight.await {
        Ok(Preflight::Refuses { reason, message }) => Err(DeleteError::fatal(reason, message).into()),
        Ok(_) => Ok(()),
        Err(ProviderError::Call(call)) => Err(classify(&call, cx.known).into()),
        Err(error) => Err(error),
    }
}
