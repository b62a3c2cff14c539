//! What AWS does not delete a service or a namespace with: registered instances, and services.

use aws_sdk_servicediscovery::types::{FilterCondition, InstanceSummary, ServiceFilter, ServiceFilterName, ServiceSummary};
use ebb_catalog::MINUTE;

use crate::prelude::*;
use crate::unrecorded;

/// After this time, a registered instance does not belong to an ECS task that is stopping.
const ECS_MAX_WAIT: Duration = Duration::from_secs(300);
/// How long an application gets to deregister itself after its instance or its task was stopped.
const DEREGISTERS: u32 = 15 * MINUTE;
/// ECS Service Connect describes its services with these words, followed by the ARN of the ECS service.
const SERVICE_CONNECT: &str = "Managed by ";
const ECS_SERVICE: &str = "AWS::ECS::Service";

/// Returns the service's registered instances as blockers. They get time to deregister, and with `deleteData` Ebb can do that.
pub(crate) async fn instances<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let service = name_of(r, "service/", cx)?;
    let mut found = Vec::new();
    for instance in instances_of(service, cx).await? {
        let Some(id) = instance.id() else { continue };
        let name = format!("{id} (registered instance)");
        let blocker = match ecs_service(&instance) {
            Some(_) if cx.since(cx.started_at) >= ECS_MAX_WAIT => unrecorded::ending(name, DEREGISTERS, r, cx),
            Some(ecs_arn) => FoundBlocker::new(Class::Uncertain, name).resource(ECS_SERVICE, ecs_arn),
            None => {
                let blocker = unrecorded::ending(name, DEREGISTERS, r, cx);
                blocker.resource("AWS::ServiceDiscovery::Instance", format!("{service}|{id}"))
            }
        };
        found.push(blocker.removed_by(deregister(service.to_owned(), id.to_owned(), cx)));
    }
    Ok(found)
}

/// Returns the services in the namespace as blockers.
pub(crate) async fn services<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let namespace = name_of(r, "namespace/", cx)?;
    let filter = ServiceFilter::builder().name(ServiceFilterName::NamespaceId).condition(FilterCondition::Eq).values(namespace);
    let list = cx.aws.servicediscovery().list_services().set_filters(filter.build().ok().map(|filter| vec![filter]));
    let pages = list.into_paginator().send().try_collect().await?;
    let mut found = Vec::new();
    for service in pages.iter().flat_map(|page| page.services()) {
        found.extend(in_namespace(service, cx).await.map_err(ProviderError::about_another_resource)?);
    }
    Ok(found)
}

/// Returns the blocker for a service in the namespace, or `None` if it no longer exists.
/// Ebb never removes one that another account has created or that ECS uses.
async fn in_namespace<'a>(service: &ServiceSummary, cx: &'a Cx<'a>) -> Result<Option<FoundBlocker<'a>>> {
    const SERVICE: &str = "AWS::ServiceDiscovery::Service";
    let Some(id) = service.id() else { return Ok(None) };
    let name = format!("{id} (service {})", service.name().unwrap_or_default());
    let is_it = |recorded: &Recorded| recorded.resource_type == SERVICE && recorded.physical_id.rsplit('/').next() == Some(id);
    if cx.inventory.recorded().await?.iter().any(is_it) {
        return Ok(Some(FoundBlocker::new(Class::Own, name)));
    }
    // ECS deletes it some minutes after its own service.
    if let Some(ecs_arn) =
        service.description().and_then(|text| text.strip_prefix(SERVICE_CONNECT)).filter(|ecs_arn| ecs_arn.contains(":ecs:"))
    {
        return Ok(Some(FoundBlocker::new(Class::Uncertain, name).resource(ECS_SERVICE, ecs_arn)));
    }
    let Some(instances) = instances_of(id, cx).await.map(Some).or_else(unless_missing)? else { return Ok(None) };
    let is_foreign = service.created_by_account().is_some_and(|account| account != cx.run.account)
        || instances.iter().any(|instance| ecs_service(instance).is_some());
    let class = if is_foreign { Class::Foreign } else { unrecorded::added(cx).await? };
    let tags = match service.arn() {
        Some(arn) if !is_foreign => {
            cx.aws.servicediscovery().list_tags_for_resource().resource_arn(arn).send().await?.tags.unwrap_or_default()
        }
        _ => Vec::new(),
    };
    let blocker =
        FoundBlocker::new(class, name).resource(SERVICE, id).tagged(tags.into_iter().map(|tag| (tag.key, tag.value)).collect());
    Ok(Some(blocker.removed_by(remove(id.to_owned(), instances, cx))))
}

/// Turns `ServiceNotFound` into `None`, and passes any other error on.
fn unless_missing<T>(error: ProviderError) -> Result<Option<T>> {
    if error.aws_code() == Some("ServiceNotFound") { Ok(None) } else { Err(error) }
}

/// The name of the ECS service whose task it is (ECS Developer Guide, "Service discovery considerations").
fn ecs_service(instance: &InstanceSummary) -> Option<&str> {
    instance.attributes()?.get("ECS_SERVICE_NAME").map(String::as_str)
}

async fn instances_of(service: &str, cx: &Cx<'_>) -> Result<Vec<InstanceSummary>> {
    let pages = cx.aws.servicediscovery().list_instances().service_id(service).into_paginator().send().try_collect().await?;
    Ok(pages.into_iter().flat_map(|page| page.instances.unwrap_or_default()).collect())
}

/// Deregisters an instance. AWS refuses that while an earlier call for the instance is under way, which is no error here.
async fn deregister(service: String, instance: String, cx: &Cx<'_>) -> Result<()> {
    let deregister = cx.aws.servicediscovery().deregister_instance().service_id(service).instance_id(instance);
    deregister.send().await.ignore(&["DuplicateRequest", "InstanceNotFound", "ResourceInUse", "ServiceNotFound"])?;
    Ok(())
}

/// Deletes a service without instances, or else deregisters them.
/// AWS needs a moment for that, so a later call deletes the service.
async fn remove(service: String, instances: Vec<InstanceSummary>, cx: &Cx<'_>) -> Result<()> {
    if instances.is_empty() {
        cx.aws.servicediscovery().delete_service().id(&service).send().await.ignore(&["ResourceInUse", "ServiceNotFound"])?;
    }
    for instance in instances.into_iter().filter_map(|instance| instance.id) {
        cx.fence.check().await?;
        deregister(service.clone(), instance, cx).await?;
        if !cx.has_time() {
            break;
        }
    }
    Ok(())
}
