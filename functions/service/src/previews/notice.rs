//! Sends the mail that begins the week after which `delete-everything` deletes what cdkd has retained. A list gets the date only
//! after SNS has taken the mail, for a topic that someone reads.

use std::time::Duration;

use ebb_api::previews::{ListInNotice, Notice};
use ebb_engine::leftovers::NOTICE;
use ebb_engine::leftovers::remains::{Remainder, sort_remains};
use ebb_engine::stored::list::Entry;
use ebb_model::{Result, RunResult, text};
use ebb_render::mail::previews::NoticeMail;
use ebb_store::{leftovers, try_at_once};
use serde_json::{Value, json};

use crate::overview::OverviewDeps;
use crate::overview::site::Site;

const ASK_EVERY: Duration = Duration::from_millis(250);
const LONGEST_WAIT: Duration = Duration::from_secs(20);
const NO_SUBSCRIBER: &str = "Ebb only lists what cdkd has retained, because no one would get the mail that announces its delete. \
    Subscribe to the topic for results, as ebb doctor says, or use ebb leftovers";

/// Returns warnings. What does not fit into the mail is left for the next run.
pub async fn announce(site: &Site, notice: &Notice, deps: &OverviewDeps) -> Result<Vec<String>> {
    let (bucket, clock) = (&*site.bucket, &*deps.services.clock);
    let topic = deps.guardrails.result_topic.as_deref().unwrap_or_default();
    match &deps.topics {
        Some(topics) if !topic.is_empty() && topics.has_confirmed_subscription(topic).await? => {}
        _ => return Ok(vec![NO_SUBSCRIBER.to_owned()]),
    }
    let mut mail = NoticeMail::default();
    let mut named = Vec::new();
    let reads = Vec::from_iter(notice.lists.iter().map(|list| to_announce(site, list, deps)));
    for (list, entries) in notice.lists.iter().zip(try_at_once(reads).await?) {
        if !entries.is_empty() && mail.add(list, &entries) {
            named.push((site.key(&list.stack), entries));
        }
    }
    if named.is_empty() {
        return Ok(Vec::new());
    }
    let notification = mail.finish(deps.settings.app(), &notice.repository, &site.account, clock.now() + NOTICE);
    send(&json!({"topic": topic, "notification": notification}), deps).await?;
    try_at_once(Vec::from_iter(named.iter().map(|(key, entries)| leftovers::note_announced(bucket, clock, key, entries))))
        .await?;
    Ok(Vec::new())
}

/// Returns the entries of this list that have their proof, and that no mail has named.
async fn to_announce(site: &Site, wanted: &ListInNotice, deps: &OverviewDeps) -> Result<Vec<Entry>> {
    let mut list = leftovers::read(&*site.bucket, &site.key(&wanted.stack)).await.map_err(leftovers::unusable)?;
    let mut remains = sort_remains(&list, wanted.made_within, deps.services.clock.now());
    remains.retain(Remainder::is_to_announce);
    list.entries.retain(|entry| remains.iter().any(|one| one.id == entry.id && one.physical_id == entry.physical_id));
    Ok(list.entries)
}

/// Starts the state machine that sends mails, and waits until it has succeeded.
async fn send(input: &Value, deps: &OverviewDeps) -> Result<()> {
    let clock = &*deps.services.clock;
    let began = clock.now();
    let digest: String = text::digest(input.to_string().as_bytes()).chars().take(24).collect();
    let name = format!("retained-by-cdkd-{digest}");
    deps.machines.start_notification(&name, input).await?;
    while clock.now() - began < LONGEST_WAIT {
        clock.sleep(ASK_EVERY).await;
        match deps.services.executions.describe(&deps.settings.notification(&name)).await?.and_then(|execution| execution.end) {
            Some(end) if end.status == "SUCCEEDED" => return Ok(()),
            Some(_) => break,
            None => {}
        }
    }
    Err(RunResult::Error.because(format!("the execution {name} has not sent its mail. ebb doctor checks the topic")))
}
