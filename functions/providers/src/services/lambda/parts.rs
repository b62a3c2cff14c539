//! Parts of a function: aliases, versions, permissions, URLs, invoke configurations and event source mappings. Also layers.

use super::{FunctionName, not_deleted};
use crate::arn::check_region;
use crate::prelude::*;

/// Removes a statement from the policy of a function, a version or an alias.
/// The last part of the id is the statement. The function is in a property, or in the part of the id before the statement.
pub(crate) async fn permission(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (recorded, statement) = r.physical_id.rsplit_once('|').unwrap_or(("", &r.physical_id));
    check_id(!statement.is_empty(), "a statement id")?;
    let function = match (r.address("FunctionName"), Some(recorded).filter(|function| !function.is_empty())) {
        (Ok(Some(function)), _) | (_, Some(function)) => function,
        (Err(masked), None) => return Err(masked.into()),
        (Ok(None), None) => required(r, "FunctionName")?,
    };
    let name = FunctionName::parse(function, cx.aws.region())?;
    let call = cx.aws.lambda().remove_permission().function_name(name.function).statement_id(statement);
    // A version or alias has its own policy.
    call.set_qualifier(name.qualifier.map(str::to_owned)).send().await.deleted()
}

/// Deletes the URL of a function or an alias. Without the qualifier, the call would delete the URL of the unqualified function.
pub(crate) async fn url(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let name = FunctionName::parse(&r.physical_id, cx.aws.region())?;
    let qualifier = optional(r, "Qualifier")?.or(name.qualifier);
    let call = cx.aws.lambda().delete_function_url_config().function_name(name.function);
    call.set_qualifier(qualifier.map(str::to_owned)).send().await.deleted()
}

/// Deletes a configuration for asynchronous invocations.
/// The id is `function|qualifier`. `$LATEST` and no qualifier mean the same configuration.
pub(crate) async fn event_invoke_config(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (function, qualifier) = r.physical_id.split_once('|').unzip();
    let name = FunctionName::parse(function.unwrap_or(&r.physical_id), cx.aws.region())?;
    let qualifier = qualifier.or(name.qualifier).filter(|q| !q.is_empty() && *q != "$LATEST");
    let call = cx.aws.lambda().delete_function_event_invoke_config().function_name(name.function);
    call.set_qualifier(qualifier.map(str::to_owned)).send().await.deleted()
}

/// Deletes one version of a function, and skips an id without a version's number: `DeleteFunction` would then delete the
/// function.
pub(crate) async fn version(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let name = FunctionName::parse(&r.physical_id, cx.aws.region())?;
    let version = name.qualifier.filter(|q| q.bytes().all(|b| b.is_ascii_digit()));
    let version = version.ok_or_else(|| ProviderError::malformed_id("a function's ARN with a version"))?;
    let delete = cx.aws.lambda().delete_function().function_name(name.function).qualifier(version);
    delete.send().await.map_err(|error| not_deleted(error, cx))?;
    Ok(Progress::DELETED)
}

/// Deletes an alias. The id is its ARN: the function's ARN followed by the alias.
pub(crate) async fn alias(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let name = FunctionName::parse(&r.physical_id, cx.aws.region())?;
    let alias = name.qualifier.ok_or_else(|| ProviderError::malformed_id("a function's ARN with an alias"))?;
    cx.aws.lambda().delete_alias().function_name(name.function).name(alias).send().await.deleted()
}

/// Deletes a version of a layer. Functions that use the layer continue to work, because Lambda stores a copy.
pub(crate) async fn layer_version(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let malformed = || ProviderError::malformed_id("a layer version's ARN");
    let parts: Vec<&str> = unmasked_id(r)?.split(':').collect();
    let ["arn", _, "lambda", at, _, "layer", layer, version] = parts[..] else { return Err(malformed()) };
    let version: i64 = version.parse().map_err(|_| malformed())?;
    check_region(at, cx.aws.region())?;
    check_id(!layer.is_empty(), "a layer version's ARN")?;
    cx.aws.lambda().delete_layer_version().layer_name(layer).version_number(version).send().await.deleted()
}

/// Deletes an event source mapping, and polls until it is gone.
/// AWS deletes it later, and until then it may use network interfaces.
pub(crate) async fn event_source_mapping(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let mapping = cx.aws.lambda().get_event_source_mapping().uuid(&r.physical_id).send().await.ignore(cx.known.gone)?;
    let Some(mapping) = mapping else { return Ok(Progress::AlreadyGone) };
    if !cx.is_requested() && mapping.state() != Some("Deleting") {
        cx.fence.check().await?;
        cx.aws.lambda().delete_event_source_mapping().uuid(&r.physical_id).send().await?;
    }
    Ok(cx.requested(Duration::from_secs(if cx.is_requested() { 5 } else { 1 }), "Lambda is deleting the event source mapping"))
}
