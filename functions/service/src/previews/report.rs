//! Stores what a run of `ebb previews delete` has seen, and sends one mail for all previews that have begun to need attention. SNS
//! suspends the subscription of an address that gets more than ten mails in a second.

use std::collections::BTreeSet;

use ebb_api::previews::{Need, Report, Seen};
use ebb_engine::previews::records::{self, Attention, Record, Records};
use ebb_model::{Instant, Result, text};
use ebb_render::mail::previews::attention_mail;
use ebb_store::previews;
use serde_json::json;

use crate::overview::OverviewDeps;
use crate::overview::site::Site;

/// Returns a warning if the mail could not be sent. The next report tries it again.
pub async fn report(site: &Site, report: &Report, deps: &OverviewDeps) -> Result<Vec<String>> {
    let now = deps.services.clock.now();
    let (mut warnings, mut unsent) = (Vec::new(), BTreeSet::new());
    let new = new_needs(site, report).await?;
    if let Err(error) = send_mail(&new, site, report, deps).await {
        unsent.extend(new.iter().map(|need| need.seen.number));
        let numbers = Vec::from_iter(unsent.iter().map(u64::to_string));
        warnings.push(format!(
            "Ebb could not send the mail about pull request {}: {}",
            text::first(&numbers, 10, ", "),
            error.message
        ));
    }
    let edit = |records: &mut Records| note(records, report, &unsent, now);
    previews::change(&*site.bucket, &*deps.services.clock, &site.prefix, &report.repository, edit).await?;
    Ok(warnings)
}

/// A preview that needs attention for another cause than its record has.
struct NewNeed<'a> {
    seen: &'a Seen,
    cause: Attention,
    message: &'a str,
}

async fn new_needs<'a>(site: &Site, report: &'a Report) -> Result<Vec<NewNeed<'a>>> {
    let mut needs = Vec::new();
    for seen in &report.seen {
        if let Need::Attention { cause, message } = &seen.need {
            needs.push(NewNeed { seen, cause: *cause, message });
        }
    }
    if !needs.is_empty()
        && let Some(stored) = previews::read(&*site.bucket, records::key(&site.prefix, report.repository.id)).await?
    {
        needs.retain(|need| stored.find(&report.scope, need.seen.number).is_none_or(|old| old.attention != Some(need.cause)));
    }
    Ok(needs)
}

/// Starts the state machine that sends mails. Its execution is named after the closes and their causes, so that two runs at the
/// same time send one mail.
async fn send_mail(needs: &[NewNeed<'_>], site: &Site, report: &Report, deps: &OverviewDeps) -> Result<()> {
    let Some(topic) = deps.guardrails.result_topic.as_deref().filter(|topic| !topic.is_empty()) else { return Ok(()) };
    let Some(first) = needs.first() else { return Ok(()) };
    let causes = Vec::from_iter(needs.iter().map(|need| json!([need.seen.number, need.seen.state, need.cause])));
    let about = json!([site.bucket.name(), site.prefix, report.repository.id, report.scope, causes]);
    let digest: String = text::digest(about.to_string().as_bytes()).chars().take(24).collect();
    let previews = Vec::from_iter(needs.iter().map(|need| (need.seen.number, need.message)));
    let notification = attention_mail(deps.settings.app(), &report.repository.name, &site.account, &previews);
    let input = json!({"topic": topic, "notification": notification});
    deps.machines.start_notification(&format!("pull-request-{}-{digest}", first.seen.number), &input).await
}

/// Applies the report to the records. A preview whose mail is `unsent` keeps its earlier cause, so that the mail is tried again.
fn note(records: &mut Records, report: &Report, unsent: &BTreeSet<u64>, now: Instant) {
    let Report { repository, scope, is_night, seen, gone } = report;
    records.repository.name = text::brief(&repository.name, 255);
    if *is_night {
        records.nights.insert(scope.clone(), now);
    }
    records.previews.retain(|record| record.scope != *scope || !gone.contains(&record.number));
    for seen in seen {
        let attention = match &seen.need {
            Need::Attention { cause, .. } if !unsent.contains(&seen.number) => Some(*cause),
            Need::Nothing => None,
            Need::Attention { .. } | Need::AsBefore => records.find(scope, seen.number).and_then(|old| old.attention),
        };
        records.note(Record {
            scope: scope.clone(),
            number: seen.number,
            stacks: seen.stacks.clone(),
            state: seen.state,
            is_labelled: seen.is_labelled,
            seen_at: now - seen.age,
            in_use_at: None,
            grace_until: seen.grace_until,
            attention,
        });
    }
}
