//! AppSync. An API accepts one change at a time, and AWS deletes its schema, data sources, resolvers and keys with it.

use crate::prelude::*;

/// The parts of the id `a|b|…` or of the ARN `apis/A/kind/B/…`, or the recorded properties, in the order of the id.
/// Additional parts are ignored, as in cdkd.
fn parts<'r, const N: usize>(
    r: &'r Resource,
    cx: &Cx<'_>,
    expected: &str,
    kinds: &[&[&str]; N],
    properties: [&str; N],
) -> Result<[&'r str; N]> {
    let id = physical_id(r, expected)?;
    same_region(id, cx)?;
    let found: Vec<&str> = match Arn::parse(id) {
        Some(arn) => in_arn(arn.resource, kinds).unwrap_or_default(),
        None if id.contains('|') => id.split('|').collect(),
        None => Vec::new(),
    };
    if let Some(parts) =
        found.first_chunk::<N>().filter(|parts| parts.iter().all(|part| fits_path(part) && !part.starts_with("arn:")))
    {
        return Ok(*parts);
    }
    let mut recorded = [""; N];
    for (part, property) in recorded.iter_mut().zip(properties) {
        *part = r.address(property)?.filter(|value| fits_path(value)).ok_or_else(|| ProviderError::malformed_id(expected))?;
    }
    Ok(recorded)
}

/// The values in `kind/value/kind/value`, if the kinds are exactly these.
fn in_arn<'a>(resource: &'a str, kinds: &[&[&str]]) -> Option<Vec<&'a str>> {
    let segments: Vec<&str> = resource.split('/').collect();
    let (pairs, rest) = segments.as_chunks::<2>();
    let fits = rest.is_empty()
        && pairs.len() == kinds.len()
        && pairs.iter().zip(kinds).all(|([kind, _], allowed)| allowed.contains(kind));
    fits.then(|| pairs.iter().map(|[_, value]| *value).collect())
}

/// Deletes a GraphQL API, and with it all its parts.
pub(crate) async fn graphql_api(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.appsync().delete_graphql_api().api_id(api_id(r, cx)?).send().await.deleted()
}

/// Returns the API's id from the recorded id or ARN, or skips the resource if that has another form.
pub(super) fn api_id<'r>(r: &'r Resource, cx: &Cx<'_>) -> Result<&'r str> {
    let api = Some(name_of(r, "apis/", cx)?).filter(|api| !api.contains('/'));
    api.ok_or_else(|| ProviderError::malformed_id("an API id or ARN"))
}

/// Deletes a key of a GraphQL API. AWS removes expired keys by itself.
pub(crate) async fn api_key(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let kinds: &[&[&str]; 2] = &[&["apis"], &["apikeys", "apikey"]];
    let [api, key] = parts(r, cx, "apiId|apiKeyId", kinds, ["ApiId", "ApiKeyId"])?;
    cx.aws.appsync().delete_api_key().api_id(api).id(key).send().await.deleted()
}

/// Deletes a data source of a GraphQL API.
pub(crate) async fn data_source(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let [api, name] = parts(r, cx, "apiId|name", &[&["apis"], &["datasources"]], ["ApiId", "Name"])?;
    cx.aws.appsync().delete_data_source().api_id(api).name(name).send().await.deleted()
}

/// Deletes a resolver of a GraphQL API.
pub(crate) async fn resolver(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let kinds: &[&[&str]; 3] = &[&["apis"], &["types"], &["resolvers"]];
    let [api, on, field] = parts(r, cx, "apiId|typeName|fieldName", kinds, ["ApiId", "TypeName", "FieldName"])?;
    cx.aws.appsync().delete_resolver().api_id(api).type_name(on).field_name(field).send().await.deleted()
}

#[cfg(test)]
mod tests;
