//! EventBridge Scheduler. Every schedule is in a group. Without a group, a call uses the default one, and its not-found error
//! says nothing about a schedule in another group.

use crate::prelude::*;

/// Where a schedule is. Without a group, it is in the default one.
struct Address<'r> {
    name: &'r str,
    group: Option<String>,
}

/// Deletes a schedule.
pub(crate) async fn schedule(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let Some(Address { name, group }) = address(r, cx).await? else { return Ok(Progress::AlreadyGone) };
    cx.aws.scheduler().delete_schedule().name(name).set_group_name(group).send().await.deleted()
}

/// Reads when the schedule that the delete would hit was created.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let Some(Address { name, group }) = address(r, cx).await? else { return Ok(Current::default()) };
    let found = cx.aws.scheduler().get_schedule().name(name).set_group_name(group).send().await?;
    Ok(Current::identified_by_time(r, found.creation_date().and_then(instant)))
}

/// Returns the recorded address of a schedule. If the record has neither a group nor any properties, Ebb searches all groups: it
/// returns `None` if none has the name, and skips an ambiguous name.
async fn address<'r>(r: &'r Resource, cx: &Cx<'_>) -> Result<Option<Address<'r>>> {
    let (mut group, name) = name(r, cx)?;
    if group.is_none() {
        group = group_name(r)?;
    }
    if group.is_some() || !r.properties.is_empty() {
        return Ok(Some(Address { name, group: group.map(str::to_owned) }));
    }
    let mut groups = groups_of(name, cx).await?;
    if groups.len() > 1 {
        let why = "several groups have a schedule with this name, and the state does not record the group";
        return Err(ProviderError::skip(Code::MissingAddress, why));
    }
    Ok(groups.pop().map(|group| Address { name, group: Some(group) }))
}

/// The group and the name in a recorded id: a name, `group/name`, or an ARN that ends with `schedule/group/name`.
fn name<'r>(r: &'r Resource, cx: &Cx<'_>) -> Result<(Option<&'r str>, &'r str)> {
    match name_of(r, "schedule/", cx)?.split('/').collect::<Vec<_>>()[..] {
        [name] if Arn::parse(&r.physical_id).is_none() => Ok((None, name)),
        [group, name] if fits_path(group) && fits_path(name) => Ok((Some(group), name)),
        _ => Err(ProviderError::malformed_id("a schedule's name, group/name or ARN")),
    }
}

/// The recorded group. An unusable value must not mean the default group.
fn group_name(r: &Resource) -> Result<Option<&str>> {
    match (r.address("GroupName")?, r.properties.get("GroupName")) {
        (None, Some(recorded)) if !recorded.is_null() => Err(ProviderError::missing("usable GroupName")),
        (group, _) => Ok(group),
    }
}

/// The groups with a schedule of exactly this name. The call only filters by the beginning of the name.
async fn groups_of(name: &str, cx: &Cx<'_>) -> Result<Vec<String>> {
    let found = cx.aws.scheduler().list_schedules().name_prefix(name).into_paginator().items().send().try_collect().await?;
    Ok(found.into_iter().filter(|s| s.name() == Some(name)).filter_map(|s| s.group_name).collect())
}

/// Returns a data blocker if the group has schedules that are not the stack's, unless the request sets `deleteData`.
/// AWS deletes all schedules in a group with it. Applications and other stacks can have created some of them.
pub(crate) async fn group_contents<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let group = name_of(r, "schedule-group/", cx)?;
    // The usual ID of a schedule is only its name.
    let key_of = |id: &str| {
        let mut path = id.rsplit('/');
        let name = path.next()?;
        path.next().is_none_or(|recorded_group| recorded_group == group).then(|| name.to_owned())
    };
    let Some(mut strangers) = Strangers::search(cx, key_of).await? else { return Ok(Vec::new()) };
    let mut schedules = cx.aws.scheduler().list_schedules().group_name(group).into_paginator().items().send();
    while !strangers.has_one()
        && let Some(schedule) = schedules.try_next().await?
    {
        let name = schedule.name().unwrap_or_default();
        if schedule.group_name() == Some(group) {
            strangers.add(name, name);
        }
    }
    Ok(Vec::from_iter(strangers.blocker("schedules").map(FoundBlocker::may_be_stale)))
}

#[cfg(test)]
mod tests;
