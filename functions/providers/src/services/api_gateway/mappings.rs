//! The mappings of custom domains. AWS deletes neither an API nor a stage while a mapping names it
//! (<https://github.com/glomex/gcdt/issues/373>). No call lists the mappings of an API, so Ebb reads those of every domain.
//!
//! That takes one call for each domain, and API Gateway allows ten calls a second for the whole account. So the checks of a stack
//! share these reads, and a search that is throttled or out of time continues later from a bookmark. The checks of a sweep
//! also share a hint of where to look.

mod bookmark;
mod domains;
mod hint;

use bookmark::Bookmark;
use domains::{DomainAddress, Domains, GONE, Mapping, ROOT};

use crate::blockers::can_pass;
use crate::ids::{Parent, child};
use crate::prelude::*;
use crate::unrecorded;

const API_MAPPING: &str = "AWS::ApiGatewayV2::ApiMapping";
const BASE_PATH: &str = "AWS::ApiGateway::BasePathMapping";
const PRIVATE: &str = "AWS::ApiGateway::BasePathMappingV2";

/// The API or the stage whose mappings Ebb looks for.
struct MappedApi<'r> {
    api: &'r str,
    /// `None` for the whole API.
    stage: Option<&'r str>,
    is_rest: bool,
}

impl<'r> MappedApi<'r> {
    fn from_resource(r: &'r Resource) -> Result<Self> {
        let with_stage = |(api, stage)| (api, Some(stage));
        let (api, stage) = match r.resource_type.as_str() {
            "AWS::ApiGateway::Stage" => with_stage(child(r, "RestApiId", Parent::First)?),
            "AWS::ApiGatewayV2::Stage" => with_stage(child(r, "ApiId", Parent::Unknown)?),
            _ => (physical_id(r, "an API id")?, None),
        };
        Ok(MappedApi { api, stage, is_rest: r.resource_type.starts_with("AWS::ApiGateway::") })
    }

    /// Says whether the mapping leads to this API and, for a stage, to this stage.
    fn is_named_by(&self, mapping: &Mapping) -> bool {
        mapping.api.as_deref() == Some(self.api) && self.stage.is_none_or(|stage| mapping.stage.as_deref() == Some(stage))
    }
}

/// Returns the mappings of custom domains that name an API or a stage, of either version.
/// After an error that can pass, it returns a bookmark from which the next call continues.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let mut bookmark = Bookmark::from_context(cx);
    let mappings = match search(&MappedApi::from_resource(r)?, &mut bookmark, cx).await {
        Err(error) if can_pass(&error, cx) => return Ok(vec![FoundBlocker::interrupted(error, json!(bookmark), cx)]),
        answer => answer?,
    };
    let mut found = Vec::new();
    for mapping in mappings {
        found.push(mapping.blocker(cx).await?);
    }
    Ok(found)
}

/// The mappings that name the target. After an error, `bookmark` says how far the search has come.
async fn search(target: &MappedApi<'_>, bookmark: &mut Bookmark, cx: &Cx<'_>) -> Result<Vec<Mapping>> {
    let api_gateway = Domains::new(cx);
    let all = api_gateway.list().await?;
    // AWS maps HTTP and WebSocket APIs only to regional domains.
    let domains = Vec::from_iter(all.iter().filter(|domain| domain.is_regional || target.is_rest));
    let mut with_mappings = Vec::from_iter(domains.iter().copied().filter(|domain| bookmark.had_mapping(domain)));
    let unread = bookmark.unread(&domains);
    let hint = Box::pin(hint::known_to_sweep(&unread, bookmark, &api_gateway, cx)).await?;
    bookmark.is_stalled = true;
    for domain in unread {
        let has_mapping = match hint.apis(domain, cx.clock.now()) {
            Some(apis) => apis.contains(target.api),
            None if !cx.has_time() => return Err(out_of_time()),
            None => api_gateway.mappings(domain).await?.iter().any(|mapping| target.is_named_by(mapping)),
        };
        bookmark.advance(domain, has_mapping, cx.clock.now());
        with_mappings.extend(has_mapping.then_some(domain));
    }
    with_mappings.sort_by_key(|&domain| (&domain.name, &domain.id));
    with_mappings.dedup();
    // Bookmark and hint only say where to look. A domain that this call of the worker has read costs no second call.
    let mut found = Vec::new();
    for domain in with_mappings {
        found.extend(api_gateway.mappings(domain).await?.iter().filter(|mapping| target.is_named_by(mapping)).cloned());
    }
    Ok(found)
}

/// Returns the error that interrupts the search when a call has no time left. It can pass, so the next call continues.
fn out_of_time() -> ProviderError {
    let error = DeleteError::fatal(Code::NoAnswer, "Ebb has not read the mappings of all custom domains yet");
    DeleteError { kind: ErrorKind::Retry { after: Duration::ZERO, give_up: None }, ..error }.into()
}

/// Returns the result of the delete of an API or a stage, and deals with its mappings if AWS says that it is in use.
/// Only a refusal is worth the calls that find them.
pub(crate) async fn deleted<T>(answer: impl CallResult<T> + Send, r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let Some(refusal) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    crate::blockers::after_refusal(refusal, r, cx).await
}

impl Mapping {
    /// Returns the mapping as a blocker that Ebb can remove, identified as a state or CloudFormation would record it.
    async fn blocker<'a>(self, cx: &'a Cx<'a>) -> Result<FoundBlocker<'a>> {
        let Mapping { domain, path, .. } = &self;
        let base_path = |path: &str| (BASE_PATH, format!("{domain}|{path}"));
        let mut forms = if path == ROOT { vec![base_path(ROOT), base_path("")] } else { vec![base_path(path)] };
        let mut in_cloudformation = forms.clone();
        match &self.address {
            DomainAddress::Regional { mapping_id } => {
                forms.push((API_MAPPING, format!("{mapping_id}|{domain}")));
                // https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-apigatewayv2-apimapping.html
                in_cloudformation.push((API_MAPPING, mapping_id.clone()));
            }
            // A state has the ARN of this type, which AWS does not return. Each recorded mapping of the domain may be this one.
            DomainAddress::Other { domain_id: Some(id) } => {
                let is_of_domain = |recorded: &&Recorded| recorded.resource_type == PRIVATE && recorded.physical_id.contains(id);
                let recorded = cx.inventory.recorded().await?.iter().find(is_of_domain).map(|found| found.physical_id.clone());
                forms = vec![(PRIVATE, recorded.unwrap_or_else(|| format!("{domain}+{id}/basepathmappings/{path}")))];
            }
            DomainAddress::Other { domain_id: None } => {}
        }
        let name = format!("the mapping of {domain}/{}", if path == ROOT { "" } else { path });
        let found = FoundBlocker::new(unrecorded::added(cx).await?, name).recorded_as(forms, cx).await?;
        Ok(found.unless_of_cloudformation(&in_cloudformation, cx).await?.removed_by(self.remove(cx)))
    }

    async fn remove(self, cx: &Cx<'_>) -> Result<()> {
        match self.address {
            DomainAddress::Regional { mapping_id } => {
                let delete = cx.aws.apigatewayv2().delete_api_mapping().domain_name(self.domain).api_mapping_id(mapping_id);
                delete.send().await.ignore(GONE)?;
            }
            DomainAddress::Other { domain_id } => {
                let delete = cx.aws.apigateway().delete_base_path_mapping().domain_name(self.domain).base_path(self.path);
                delete.set_domain_name_id(domain_id).send().await.ignore(GONE)?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
