//! Custom resources of the simulated AWS. As in Ebb's worker, a mark in the bucket makes sure that the handler is invoked once.
//! The handlers answer at once, late, twice, with a failure or never.

use std::sync::Arc;
use std::time::Duration;

use ebb_model::cdkd::keys;
use ebb_model::provider::request_id;
use ebb_model::{BucketErrorKind, Code, Context, DeleteError, ErrorKind, Progress, Put, Resource, When};
use serde_json::Value;

use super::aws::{Behaviour, Call};
use super::provider::SimProvider;
use super::scenario::Sabotage;
use super::world::{ACTOR, Actor, SECRET, Sim, actor};

/// The URL for the handler's response is valid for an hour.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(3_600);

/// One call of the worker for a custom resource.
pub async fn delete(provider: &SimProvider, id: &str, resource: &Resource, ctx: &Context<'_>) -> Result<Progress, DeleteError> {
    let request = request_id(ctx.run, &resource.stack, &resource.logical_id, 0);
    let key = keys::custom_resource_response(&request);
    let busy = |error: &ebb_model::aws::BucketError| DeleteError {
        reason: Code::Unavailable.into(),
        remedy: None,
        kind: ErrorKind::Retry { after: Duration::from_secs(2), give_up: None },
        message: format!("{:?}", error.kind),
    };
    let seen = provider.bucket.get(&key).await.map_err(|error| busy(&error))?;
    let sabotaged = provider.sim.scenario.sabotage == Some(Sabotage::NoMark);
    let marked = seen.is_some() && !sabotaged;
    if let Some(answer) = seen.as_ref().filter(|object| !object.body.is_empty()) {
        let answer: Value = serde_json::from_slice(&answer.body).unwrap_or_default();
        return match answer["Status"].as_str() {
            Some("SUCCESS") => Ok(Progress::DELETED),
            _ => Ok(Progress::skipped(Code::HandlerFailed, "the handler failed")),
        };
    }
    if ctx.since(ctx.started_at) > RESPONSE_TIMEOUT {
        return Ok(Progress::skipped(Code::HandlerDidNotComplete, "the handler did not answer within an hour"));
    }
    if marked {
        return Ok(Progress::in_progress(Duration::from_secs(2), "its handler was invoked"));
    }
    if provider.sim.truth.handler_is_deleted(&provider.sim, id) {
        return Ok(Progress::AlreadyGone);
    }
    ctx.fence.check().await?;
    let invocation = actor().invocation.to_string();
    let mark = Put { metadata: [("invocation".to_owned(), invocation.clone())].into(), ..Put::json("") };
    let ours = match provider.bucket.put(&key, mark, When::Absent).await {
        Ok(_) => true,
        Err(error) if matches!(error.kind, BucketErrorKind::Precondition | BucketErrorKind::Unknown) => {
            let found = provider.bucket.get(&key).await.map_err(|error| busy(&error))?;
            found.is_some_and(|object| object.metadata.get("invocation") == Some(&invocation))
        }
        Err(error) => return Err(busy(&error)),
    };
    if ours || sabotaged {
        ctx.fence.check().await?;
        invoke(provider, id, &request, &key).await;
    }
    Ok(Progress::in_progress(Duration::from_secs(2), "its handler was invoked"))
}

/// Invokes the handler. It continues even if the lock is closed or the worker is killed.
async fn invoke(provider: &SimProvider, id: &str, request: &str, key: &str) {
    let sim = &provider.sim;
    sim.truth.handler_invoked(sim, request);
    let _ = sim.aws.call(sim, id, Call::InvokeHandler).await;
    let behaviour = sim.aws.show(id, sim.now()).1;
    let (seconds, twice, status) = match behaviour {
        Behaviour::NeverAnswers => return,
        Behaviour::AnswersFailed => (1, false, "FAILED"),
        Behaviour::AnswersAfter(seconds, twice) => (seconds, twice, "SUCCESS"),
        _ => (sim.rng.aws.between(1, 8), false, "SUCCESS"),
    };
    let (task_sim, id, key): (Arc<Sim>, _, _) = (sim.clone(), id.to_owned(), key.to_owned());
    let actor = Actor { name: "handler", invocation: 0, run: None };
    tokio::spawn(ACTOR.scope(actor, async move {
        task_sim.sleep(Duration::from_secs(seconds)).await;
        if status == "SUCCESS" {
            task_sim.aws.delete_by_handler(&task_sim, &id);
        }
        for _ in 0..if twice { 2 } else { 1 } {
            task_sim
                .bucket
                .raw_put(&key, format!(r#"{{"Status":"{status}","RequestId":"r","Data":{{"Token":"{SECRET}-answer"}}}}"#));
            task_sim.event(|| format!("the handler of {id} answers {status}"));
            task_sim.sleep(Duration::from_secs(30)).await;
        }
    }));
}
