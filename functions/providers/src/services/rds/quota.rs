//! The quota of manual snapshots. At its limit, AWS refuses a delete that takes a final snapshot, and by then other resources of the
//! stack are gone.

use crate::prelude::*;

/// The quota, if it has no room for all final snapshots of the run that count against it. Only the check knows their number.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let needed = i64::try_from(cx.snapshots).unwrap_or(i64::MAX);
    if !r.snapshot || needed <= 0 {
        return Ok(Vec::new());
    }
    let Some(name) = cx.known.snapshot_quota else { return Ok(Vec::new()) };
    let unknown =
        |why: &str| Ok(vec![FoundBlocker::new(Class::Uncertain, format!("the quota {name}, which Ebb could not read ({why})"))]);
    let answer = match cx.aws.rds().describe_account_attributes().send().await.map_err(ProviderError::from) {
        Ok(answer) => answer,
        Err(error) if crate::blockers::can_pass(&error, cx) => return Err(error),
        Err(error) => return unknown(error.aws_code().unwrap_or_default()),
    };
    let quota = answer.account_quotas().iter().find(|quota| quota.account_quota_name() == Some(name));
    let Some((used, max)) = quota.and_then(|quota| quota.used().zip(quota.max())) else { return unknown("not in the answer") };
    let missing = used + needed - max;
    if missing <= 0 {
        return Ok(Vec::new());
    }
    let message = format!(
        "the account uses {used} of {max} in the RDS quota {name}, and the final snapshots of this teardown need {needed}: \
         delete {missing} of the old snapshots, or have AWS raise the quota"
    );
    Ok(vec![FoundBlocker::new(Class::SnapshotQuota, format!("the quota {name} ({used} of {max})")).explained(message)])
}
