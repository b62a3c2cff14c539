//! Hosted zones. AWS only deletes a zone that has no records except its own NS and SOA records. Ebb deletes records that the
//! stack does not own only if the request sets `deleteData`. Without it, Ebb changes nothing in the zone. Records that validate a
//! certificate block nothing: AWS adds them and leaves them behind.

use aws_sdk_route53::types::{AcceleratedRecoveryStatus, HostedZone, ResourceRecordSet, RrType};

use super::{bare, batches, delete_sets, name, zone_id};
use crate::prelude::*;
use crate::{blockers, unrecorded};

/// Deletes a hosted zone, after its remaining records, its accelerated recovery and its query logs.
/// It refuses a zone that a service manages, that is signed, or that has records which Ebb may not delete.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = zone_id(r)?;
    let zone = get(id, cx).await?;
    blockers::refuse(Vec::from_iter(managed(&zone)), r, cx).await?;
    let mut foreign = foreign(id, &zone, cx).await?;
    let mut holders = settings(id, &zone, cx).await?;
    holders.extend(among(id, &zone, &foreign, cx).await?);
    blockers::refuse(holders, r, cx).await?;
    disable_recovery(id, &zone, cx).await?;
    while !foreign.is_empty() {
        for batch in batches(foreign) {
            delete_sets(id, batch, cx).await?;
            if !cx.has_time() {
                return Ok(Progress::in_progress(Duration::ZERO, "emptying the hosted zone"));
            }
        }
        foreign = self::foreign(id, &zone, cx).await?;
        blockers::refuse(among(id, &zone, &foreign, cx).await?, r, cx).await?;
    }
    stop_query_logs(id, cx).await?;
    cx.fence.check().await?;
    cx.aws.route53().delete_hosted_zone().id(id).send().await.deleted()
}

async fn get(id: &str, cx: &Cx<'_>) -> Result<HostedZone> {
    let found = cx.aws.route53().get_hosted_zone().id(id).send().await?.hosted_zone;
    found.ok_or_else(|| ProviderError::invalid_response("Route 53 answered without a hosted zone"))
}

/// Returns a blocker if another service created the zone, because Ebb does not delete such a zone.
fn managed<'a>(zone: &HostedZone) -> Option<FoundBlocker<'a>> {
    let by = zone.linked_service()?.service_principal().unwrap_or("another service");
    let message = format!("the hosted zone is managed by {by}: delete it there (Cloud Map deletes a zone with its namespace)");
    Some(FoundBlocker::new(Class::Foreign, "the service that manages it").explained(message))
}

/// The first page of the zone's records, without its own NS and SOA records.
async fn foreign(id: &str, zone: &HostedZone, cx: &Cx<'_>) -> Result<Vec<ResourceRecordSet>> {
    let page = cx.aws.route53().list_resource_record_sets().hosted_zone_id(id).send().await?;
    Ok(page.resource_record_sets.into_iter().filter(|set| !is_apex(set, zone)).collect())
}

/// Says whether this is the zone's own NS or SOA record.
fn is_apex(set: &ResourceRecordSet, zone: &HostedZone) -> bool {
    matches!(set.r#type, RrType::Ns | RrType::Soa) && name::same(&set.name, &zone.name)
}

/// The records among `sets` that block the delete of the zone.
async fn among<'a>(id: &str, zone: &HostedZone, sets: &[ResourceRecordSet], cx: &Cx<'_>) -> Blockers<'a> {
    let Some(mut strangers) = search(id, cx).await? else { return Ok(Vec::new()) };
    add(&mut strangers, zone, sets);
    Ok(Vec::from_iter(strangers.blocker("records")))
}

/// Begins the search for records that are not the stack's, or returns `None` if none can refuse the zone now.
/// cdkd's ID of a record is `zone|name|type`. Cloud Control has other fields, so such an ID names nothing.
async fn search(id: &str, cx: &Cx<'_>) -> Result<Option<Strangers>> {
    let key_of = |recorded: &str| match recorded.split('|').collect::<Vec<_>>()[..] {
        [zone, name, kind] if bare(zone) == id && RrType::values().contains(&kind) => Some(key(name, kind)),
        _ => None,
    };
    Strangers::search(cx, key_of).await
}

/// Returns the key by which a recorded and a listed record are matched: the type, and the name in Route 53's form.
fn key(name: &str, kind: &str) -> String {
    format!("{kind} {}", name::written(name))
}

/// Adds the records to `strangers`, apart from the zone's own NS and SOA records and those that validate a certificate.
fn add(strangers: &mut Strangers, zone: &HostedZone, sets: &[ResourceRecordSet]) {
    for set in sets.iter().filter(|set| !is_apex(set, zone) && !validates(set)) {
        let kind = set.r#type.as_str();
        strangers.add(&key(&set.name, kind), &format!("{kind} {}", set.name));
    }
}

/// The settings that block the delete of the zone, and which Ebb does not change. It must know them before it deletes a record.
async fn settings<'a>(id: &str, zone: &HostedZone, cx: &Cx<'_>) -> Blockers<'a> {
    use AcceleratedRecoveryStatus::{DisableFailed, EnableFailed};
    let mut found = match signing(id, zone, cx).await {
        Err(error) if !blockers::can_pass(&error, cx) => vec![FoundBlocker::unlisted(error.aws_code().unwrap_or_default())],
        answer => answer?,
    };
    if let Some(status @ (EnableFailed | DisableFailed)) = recovery(zone) {
        let message = format!("accelerated recovery of the hosted zone is {}: switch it off in Route 53 first", status.as_str());
        found.push(FoundBlocker::new(Class::Fixed, "accelerated recovery").explained(message));
    }
    Ok(found)
}

/// Returns a blocker if DNSSEC signing is on, unless the run first deletes that setting. A private zone cannot be signed.
async fn signing<'a>(id: &str, zone: &HostedZone, cx: &Cx<'_>) -> Blockers<'a> {
    if zone.config().is_some_and(|config| config.private_zone) {
        return Ok(Vec::new());
    }
    let status = cx.aws.route53().get_dnssec().hosted_zone_id(id).send().await?.status;
    if status.is_none_or(|status| status.serve_signature() != Some("SIGNING"))
        || unrecorded::goes_first("AWS::Route53::DNSSEC", |recorded| bare(recorded) == id, cx).await?
    {
        return Ok(Vec::new());
    }
    let message = "DNSSEC signing of the hosted zone is on: switch it off and delete its key-signing keys, then tear down again";
    Ok(vec![unrecorded::fixed("DNSSEC signing", cx).await?.explained(message)])
}

/// Returns the status of the zone's accelerated recovery, or `None` if AWS reports none.
fn recovery(zone: &HostedZone) -> Option<&AcceleratedRecoveryStatus> {
    zone.features()?.accelerated_recovery_status()
}

/// Switches accelerated recovery off, which the delete needs and which takes minutes.
/// Until it is off, this returns an error that passes. Its time limit counts from the first error.
async fn disable_recovery(id: &str, zone: &HostedZone, cx: &Cx<'_>) -> Result<()> {
    use AcceleratedRecoveryStatus as S;
    match recovery(zone) {
        None | Some(S::Disabled) => return Ok(()),
        Some(S::Enabled) => {
            cx.fence.check().await?;
            let off = cx.aws.route53().update_hosted_zone_features().hosted_zone_id(id).enable_accelerated_recovery(false);
            off.send().await?;
        }
        Some(_) => {}
    }
    Err(ProviderError::Ours(DeleteError {
        remedy: None,
        kind: ErrorKind::Retry { after: Duration::from_secs(15), give_up: Some(Duration::from_secs(600)) },
        reason: Reason::aws("AcceleratedRecovery"),
        message: "accelerated recovery of the hosted zone is being switched off".into(),
    }))
}

/// Deletes the zone's query logging configurations.
/// An error does not stop the delete, because AWS can delete a zone that still has them.
async fn stop_query_logs(id: &str, cx: &Cx<'_>) -> Result<()> {
    let list = cx.aws.route53().list_query_logging_configs().hosted_zone_id(id).into_paginator().items();
    let configs = list.send().try_collect().await.best_effort("stop the query logs")?.unwrap_or_default();
    for config in configs.iter().filter(|config| bare(&config.hosted_zone_id) == id) {
        cx.fence.check().await?;
        cx.aws.route53().delete_query_logging_config().id(&config.id).send().await.best_effort("stop the query logs")?;
    }
    Ok(())
}

/// Returns what blocks a zone: the service that manages it, or else records that are not the stack's, and its settings.
/// The stack's own records are still in the zone, so the check may have to read every page.
pub(crate) async fn contents<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let id = zone_id(r)?;
    let zone = get(id, cx).await?;
    if let Some(service) = managed(&zone) {
        return Ok(vec![service]);
    }
    let mut found = Vec::new();
    if let Some(mut strangers) = search(id, cx).await? {
        let mut list = cx.aws.route53().list_resource_record_sets().hosted_zone_id(id);
        loop {
            let page = list.clone().send().await?;
            add(&mut strangers, &zone, &page.resource_record_sets);
            if strangers.has_one() || !page.is_truncated {
                break;
            }
            list = list.set_start_record_name(page.next_record_name).set_start_record_type(page.next_record_type);
            list = list.set_start_record_identifier(page.next_record_identifier);
        }
        found.extend(strangers.blocker("records"));
    }
    found.extend(settings(id, &zone, cx).await?);
    Ok(found)
}

/// Whether ACM asked for the record to validate a certificate.
fn validates(set: &ResourceRecordSet) -> bool {
    let by_acm = |value: &str| name::plain(value).ends_with(b".acm-validations.aws");
    set.r#type == RrType::Cname && set.resource_records().iter().any(|record| by_acm(record.value()))
}
