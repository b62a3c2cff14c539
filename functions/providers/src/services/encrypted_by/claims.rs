//! Asks for a resource itself before it retains a key, if only a grant or a lagging list names it. Both outlive their resource,
//! and Ebb checks the key of one stack seconds after it has deleted the data of another.

use ebb_model::ProvisionedBy;
use ebb_model::provider::blockers::Identity;
use ebb_model::provider::encrypted::{Encrypted, EncryptedData, Evidence, Gap};
use futures::{StreamExt, stream};

use super::GRANTED;
use crate::classified;
use crate::prelude::*;
use crate::services::existence;

/// Lambda and Cloud Control throttle these reads much earlier than DynamoDB or S3 would.
const AT_ONCE: usize = 8;

/// What a list or a grant says about something that needs the key.
#[derive(PartialEq)]
pub(super) struct Claim {
    pub(super) data: Encrypted,
    /// The resource to ask for. `None` if the claim is current, or if Ebb cannot ask.
    pub(super) to_confirm: Option<Identity>,
}

/// Adds each claim to `data`, unless AWS says that its resource is gone. An error that can pass becomes a gap, so that the check
/// is repeated. After any other error, the claim stands.
pub(super) async fn add_confirmed(claims: Vec<Claim>, data: &mut EncryptedData, key: &Resource, cx: &Cx<'_>) {
    let reads = Vec::from_iter(claims.iter().map(|claim| stands(claim, key, cx)));
    let answers: Vec<Result<bool, DeleteError>> = stream::iter(reads).buffered(AT_ONCE).collect().await;
    for (claim, answer) in claims.into_iter().zip(answers) {
        match answer {
            Ok(false) => {}
            Err(error) if !error.is_final() => {
                let service = if claim.data.evidence == Evidence::Grant { GRANTED } else { claim.data.service };
                data.gaps.push((service, Gap::Passing(error.reason)));
            }
            Ok(true) | Err(_) => data.found.push(claim.data),
        }
    }
}

/// Says whether the resource of the claim still exists, in the account and the region of the `key`.
async fn stands(claim: &Claim, key: &Resource, cx: &Cx<'_>) -> Result<bool, DeleteError> {
    let Some(Identity { resource_type, physical_id }) = claim.to_confirm.clone() else { return Ok(true) };
    let cx = Cx { known: ebb_catalog::find(&resource_type), ..*cx };
    if resource_type == "AWS::SecretsManager::Secret" {
        return has_secret(&physical_id, &cx).await.map_err(|error| classified(error, cx.known));
    }
    let resource = Resource {
        resource_type,
        physical_id,
        properties: Map::new(),
        attributes: Map::new(),
        // No record exists from which to build another identifier than the ID.
        provisioned_by: ProvisionedBy::CloudControl,
        remnant: None,
        ..key.clone()
    };
    existence::exists(&resource, &cx).await
}

/// Says whether the secret exists and is not being deleted. For a moment after a delete without recovery, AWS still describes it.
async fn has_secret(arn: &str, cx: &Cx<'_>) -> Result<bool> {
    let answer = cx.aws.secrets().describe_secret().secret_id(arn).send().await.ignore(&["ResourceNotFoundException"])?;
    Ok(answer.is_some_and(|secret| secret.deleted_date().is_none()))
}
