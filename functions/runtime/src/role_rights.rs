//! Whether a target role has the rights of this version. Other people deploy it, and often later than the installation.

use ebb_api::protocol::VERSION;
use ebb_model::{Accounts, Result, Target};

/// The tag of `infra/target-role.source.yaml`, and its value. That rises with the role's rights.
const TAG: &str = "ebb:rights-version";
const RIGHTS_VERSION: u64 = 2;

/// Returns advice on how to update the target role, or `None` if its tag shows the rights of this version or later ones.
pub async fn advice(accounts: &dyn Accounts, target: &Target, run_id: &str) -> Result<Option<String>> {
    let tag = accounts.role_tag(target, run_id, TAG).await?;
    if tag.and_then(|version| version.parse().ok()) >= Some(RIGHTS_VERSION) {
        return Ok(None);
    }
    Ok(Some(format!(
        "the role {} is older than this Ebb, so it may lack rights for some deletes and checks. Deploy it again in its account, with \
         `infra/deploy --target-role` of {VERSION}",
        target.role_arn
    )))
}
