//! Virtual MFA devices. IAM deletes none that a user has, and Cloud Control's handler does not get the users. cdkd deactivates
//! the device first, too, in `src/provisioning/cloud-control/model-dependent-deletes.ts`.

use super::principals;
use crate::prelude::*;

/// Deactivates the device for each recorded user, and returns `None`, so that Cloud Control deletes it.
/// A user whom the stack has not given the device keeps it, and IAM then refuses the delete.
pub(crate) async fn deactivate(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let device = unmasked_id(r)?;
    for user in principals(r, "Users")?.unwrap_or_default() {
        cx.remove(cx.aws.iam().deactivate_mfa_device().user_name(user).serial_number(device).send()).await?;
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script};

    #[tokio::test]
    async fn a_device_is_taken_from_its_recorded_users_before_its_delete() {
        const DEACTIVATE: &str = "DeactivateMFADevice";
        let device = "arn:aws:iam::123456789012:mfa/phone";
        let mut bench = Bench::new("AWS::IAM::VirtualMFADevice", device, json!({"Users": ["gone", "ann"]}));
        let script = Script::new().query_error(&[DEACTIVATE, "UserName=gone"], "NoSuchEntity", "no");
        let script = script.query(&[DEACTIVATE, "UserName=ann", "mfa%2Fphone"], DEACTIVATE, "");
        assert_eq!(bench.next(script.cloud_control_deletes()).await, Ok(Progress::DELETED));
    }
}
