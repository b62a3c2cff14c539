//! EventBridge: rules and buses. Ebb deletes the targets before their rule and the rules before their bus. It leaves rules
//! that an AWS service manages. DeleteRule and DeleteEventBus succeed for a missing resource, so Ebb first lists the targets
//! or rules.

use aws_sdk_eventbridge::types::Rule;

use crate::blockers::Asker;
use crate::blockers::holders::{Fit, deletes_one};
use crate::prelude::*;
use crate::{blockers, unrecorded};

/// The number of targets that one RemoveTargets call accepts.
const TARGETS: usize = 100;

/// A rule on its bus. `None` means the default bus: the calls leave out its name.
#[derive(Debug, PartialEq)]
struct RuleAddress<'a> {
    rule: &'a str,
    bus: Option<&'a str>,
}

/// Reads the id: an ARN with `rule/[bus/]name`, `bus|name`, or only the name with the bus in the properties. The names of
/// partner buses contain slashes; the names of rules do not.
fn address(r: &Resource) -> Result<RuleAddress<'_>> {
    let malformed = || ProviderError::malformed_id("a rule ARN, bus|rule or a rule name");
    let id = r.physical_id.as_str();
    let (bus, rule) = if let Some(arn) = Arn::parse(id) {
        let path = arn.resource.strip_prefix("rule/").ok_or_else(malformed)?;
        path.rsplit_once('/').map_or((None, path), |(bus, rule)| (Some(bus), rule))
    } else if let Some((bus, rule)) = id.split_once('|') {
        (Some(bus), rule)
    } else {
        (optional(r, "EventBusName")?, id)
    };
    let bus = bus.map(bus_name);
    if rule.is_empty() || bus == Some("") {
        return Err(malformed());
    }
    Ok(RuleAddress { rule, bus: bus.filter(|bus| *bus != "default") })
}

/// Returns the name in a bus's ARN, or any other text as it is.
fn bus_name(text: &str) -> &str {
    Arn::parse(text).and_then(|arn| arn.resource.strip_prefix("event-bus/")).unwrap_or(text)
}

/// Removes the targets of a rule, and deletes it.
pub(crate) async fn rule(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    same_region(&r.physical_id, cx)?;
    let address = address(r)?;
    let targets = targets(&address, cx).await?;
    delete_rule(&address, &targets, cx).await?;
    Ok(Progress::DELETED)
}

/// The ids of all targets of a rule. The recorded targets may be out of date.
async fn targets(address: &RuleAddress<'_>, cx: &Cx<'_>) -> Result<Vec<String>> {
    let mut ids = Vec::new();
    let mut token = None;
    loop {
        let list = cx.aws.events().list_targets_by_rule().rule(address.rule).set_event_bus_name(address.bus.map(str::to_owned));
        let page = list.set_next_token(token).send().await?;
        ids.extend(page.targets().iter().map(|target| target.id().to_owned()));
        token = page.next_token;
        if token.is_none() {
            return Ok(ids);
        }
    }
}

/// Removes the targets and then deletes the rule. A successful answer may contain errors: the first one decides.
async fn delete_rule(address: &RuleAddress<'_>, targets: &[String], cx: &Cx<'_>) -> Result<()> {
    let bus = address.bus.map(str::to_owned);
    for ids in targets.chunks(TARGETS) {
        cx.fence.check().await?;
        let remove = cx.aws.events().remove_targets().rule(address.rule).set_event_bus_name(bus.clone());
        let answer = remove.set_ids(Some(ids.to_vec())).send().await?;
        let failed =
            answer.failed_entries().iter().find(|entry| !entry.error_code().is_some_and(|code| cx.known.gone.contains(&code)));
        if let Some(entry) = failed {
            let code = entry.error_code().unwrap_or("FailedEntry");
            let error = CallError::inside(code, entry.error_message().unwrap_or("a target was not removed"));
            return Err(error.about_another_resource().into());
        }
    }
    cx.fence.check().await?;
    cx.aws.events().delete_rule().name(address.rule).set_event_bus_name(bus).send().await?;
    Ok(())
}

/// Reads when the bus was created, for the comparison with its record.
pub(crate) async fn current_bus(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.events().describe_event_bus().name(bus_name(&r.physical_id)).send().await?;
    Ok(Current::created(found.creation_time().and_then(instant)))
}

/// Deletes an event bus, and refuses the default one. AWS refuses to delete a bus that has rules. With `deleteData`, Ebb deletes
/// all rules on it. If an AWS service manages a rule, Ebb names the rule and changes nothing.
pub(crate) async fn event_bus(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    same_region(&r.physical_id, cx)?;
    let bus = bus_name(&r.physical_id);
    check_id(!bus.is_empty() && !is_masked(bus), "a bus name")?;
    if bus == "default" {
        return Err(ProviderError::refuse(Code::Guarded, "the default event bus cannot be deleted"));
    }
    let rules = rules(bus, cx).await?;
    blockers::refuse(holders(bus, &rules, cx).await?, r, cx).await?;
    for name in rules.iter().filter_map(Rule::name) {
        let address = RuleAddress { rule: name, bus: Some(bus) };
        // A rule that is missing now does not mean that the bus is missing.
        let Some(targets) = unless_gone(targets(&address, cx).await, cx)? else { continue };
        unless_gone(delete_rule(&address, &targets, cx).await, cx)?;
        if !cx.has_time() {
            return Ok(Progress::in_progress(Duration::ZERO, "the bus's rules are being deleted"));
        }
    }
    cx.fence.check().await?;
    cx.aws.events().delete_event_bus().name(bus).send().await.deleted()
}

/// Returns the rules that block a bus: those that a service manages and, without `deleteData`, those that are not the stack's.
pub(crate) async fn bus_contents<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let bus = bus_name(&r.physical_id);
    let answer = async { holders(bus, &rules(bus, cx).await?, cx).await }.await;
    // No data depends on the answer if Ebb only looks for managed rules.
    if contents::limit(cx).is_some() { answer } else { blockers::warn_if_denied(answer, cx) }
}

/// What blocks a bus that has these rules.
async fn holders<'a>(bus: &str, rules: &[Rule], cx: &Cx<'_>) -> Blockers<'a> {
    let mut strangers = Strangers::search(cx, |id| rule_on(bus, id).map(str::to_owned)).await?;
    let mut found = Vec::new();
    for rule in rules {
        let name = rule.name().unwrap_or_default();
        match rule.managed_by().filter(|by| !by.is_empty()) {
            Some(_) if goes_with_its_maker(name, bus, cx).await? => {}
            Some(by) => {
                let message = format!("the rule {name} on the bus is managed by {by}: remove it there");
                found.push(unrecorded::fixed(format!("the rule {name} of {by}"), cx).await?.explained(message));
            }
            None => strangers.iter_mut().for_each(|strangers| strangers.add(name, name)),
        }
    }
    found.extend(strangers.and_then(|strangers| strangers.blocker("rules")));
    Ok(found.into_iter().map(FoundBlocker::may_be_stale).collect())
}

/// The name of a recorded rule, if its ID says that it is on this bus.
fn rule_on<'r>(bus: &str, id: &'r str) -> Option<&'r str> {
    let (recorded_bus, rule) = match Arn::parse(id) {
        Some(arn) if !id.contains('|') => arn.resource.strip_prefix("rule/")?.rsplit_once('/')?,
        _ => id.split_once('|')?,
    };
    (bus_name(recorded_bus) == bus).then_some(rule)
}

/// Says whether the run may first delete the resource for which AWS has made a managed rule. Outside the check, it is `false`.
/// AWS deletes a managed rule with the resource for which it has made it. Only the rule of an archive has that resource's name.
/// A discoverer or an endpoint names the bus.
async fn goes_with_its_maker(rule: &str, bus: &str, cx: &Cx<'_>) -> Result<bool> {
    if let Some(archive) = rule.strip_prefix("Events-Archive-") {
        return unrecorded::goes_first("AWS::Events::Archive", |id| id.rsplit('/').next() == Some(archive), cx).await;
    }
    let is_maker =
        |recorded: &Recorded| ["AWS::EventSchemas::Discoverer", "AWS::Events::Endpoint"].contains(&&*recorded.resource_type);
    let names_bus = |properties: &Map<String, Value>| {
        let has_bus = |property| Fit::from_value(properties.get(property), &|text| bus_name(text) == bus);
        has_bus("SourceArn").max(has_bus("EventBuses"))
    };
    Ok(cx.asker == Asker::Check && deletes_one(is_maker, names_bus, cx).await? != Fit::No)
}

/// The rules of this bus. The answer may contain rules of another one.
async fn rules(bus: &str, cx: &Cx<'_>) -> Result<Vec<Rule>> {
    let mut rules = Vec::new();
    let mut token = None;
    loop {
        let page = cx.aws.events().list_rules().event_bus_name(bus).set_next_token(token).send().await?;
        token = page.next_token;
        rules.extend(page.rules.unwrap_or_default().into_iter().filter(|rule| rule.event_bus_name().map(bus_name) == Some(bus)));
        if token.is_none() {
            return Ok(rules);
        }
    }
}

#[cfg(test)]
mod tests;
