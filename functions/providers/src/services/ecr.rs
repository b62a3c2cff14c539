//! Elastic Container Registry. Ebb deletes a repository with images only if the stack or the request allows it: the forced
//! delete removes all images in one call.

use crate::prelude::*;

const NOT_EMPTY: &str = "the repository still contains images, and was deployed without EmptyOnDelete and without \
                         the tag aws-cdk:auto-delete-images = true";

/// With this tag, a CDK app allows the delete of the images.
const ALLOWED: &str = "aws-cdk:auto-delete-images";

/// Whether the request, the recorded properties or the tag allow the delete of the images. The state must record the tag, and the
/// repository must still have it: a person may have removed it to protect the images. A masked value allows nothing.
async fn may_empty(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let allowed = cx.run.options.delete_data || r.flag("EmptyOnDelete");
    if allowed || !is_true(r.tag(ALLOWED)) {
        return Ok(allowed);
    }
    let found = cx.aws.ecr().describe_repositories().repository_names(name(r, cx)?).send().await?;
    let Some(arn) = found.repositories().first().and_then(|repository| repository.repository_arn()) else { return Ok(false) };
    let tags = cx.aws.ecr().list_tags_for_resource().resource_arn(arn).send().await?;
    Ok(tags.tags().iter().any(|tag| tag.key() == ALLOWED && tag.value() == "true"))
}

/// Returns the repository's name, and refuses an ARN or a URI of another region.
/// The recorded id is a name, an ARN or a URI. A name may contain slashes too; only a URI starts with the registry.
pub(super) fn name<'r>(r: &'r Resource, cx: &Cx<'_>) -> Result<&'r str> {
    let id = name_of(r, "repository/", cx)?;
    let Some((registry, name)) = id.split_once('/').filter(|(host, _)| host.contains(".dkr.ecr")) else { return Ok(id) };
    let in_region = format!(".{}.", cx.aws.region());
    if !registry.contains(&in_region) {
        let message = format!("the recorded URI is not in {}: no delete issued", cx.aws.region());
        return Err(ProviderError::refuse(Code::WrongRegion, message));
    }
    Some(name).filter(|name| !name.is_empty()).ok_or_else(|| ProviderError::malformed_id("a repository's name, ARN or URI"))
}

/// Deletes a repository, with its images if Ebb may delete them. Otherwise one with images is refused with `DataGuard`.
pub(crate) async fn repository(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let may_empty = may_empty(r, cx).await?;
    cx.fence.check().await?;
    let delete = cx.aws.ecr().delete_repository().repository_name(name(r, cx)?).force(may_empty);
    delete.send().await.deleted().map_err(|error| match error.aws_code() {
        Some("RepositoryNotEmptyException") if !may_empty => ProviderError::refuse(Code::DataGuard, NOT_EMPTY),
        _ => error,
    })
}

/// Reads when the repository was created, which also tells it from another one with the same name.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.ecr().describe_repositories().repository_names(name(r, cx)?).send().await?;
    Ok(Current::identified_by_time(
        r,
        found.repositories().first().and_then(|repository| repository.created_at()).and_then(instant),
    ))
}

/// Returns a data blocker if the repository has an image that Ebb may not delete.
pub(crate) async fn contents<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    if may_empty(r, cx).await? {
        return Ok(Vec::new());
    }
    let mut images = cx.aws.ecr().list_images().repository_name(name(r, cx)?).into_paginator().page_size(1).items().send();
    Ok(Vec::from_iter(images.try_next().await?.map(|_| FoundBlocker::data("images").explained(NOT_EMPTY))))
}

#[cfg(test)]
mod tests;
