//! How a teardown ended, from its record. The deployment events of a stack name the runs that have one.

use ebb_api::list::LastTeardown;
use ebb_engine::stack_order::other_stacks::OtherStacks;
use ebb_engine::{RunOutput, RunRecord, migrate};
use ebb_model::cause::warning::Warnings;
use ebb_model::{Request, Result, StackRef};
use ebb_render::advice::requests::for_others;

use crate::overview::OverviewDeps;
use crate::overview::site::Site;

/// Returns how a teardown ended, or `None` if it has no readable record with a result, and caches the answer. A run writes its
/// events after the end of its record, so neither answer changes. A run of cdkd has no record.
pub(super) async fn read(stack: &StackRef, run_id: &str, site: &Site, deps: &OverviewDeps) -> Result<Option<LastTeardown>> {
    let key = site.key(stack).run_record(run_id);
    let name = format!("{}/{key}", site.bucket.name());
    if let Some(known) = deps.last_teardowns.get(&name) {
        return Ok(known);
    }
    let record = site.bucket.get(&key).await?.and_then(|object| migrate::run_record(&object.body).ok());
    let last = record.as_ref().and_then(from_record);
    deps.last_teardowns.insert(&name, last.clone());
    Ok(last)
}

/// Returns how the teardown with this record ended, or `None` if it has no result yet.
fn from_record(record: &RunRecord) -> Option<LastTeardown> {
    let ended_at = record.ended.as_ref()?.at;
    let has_begun = record.has_begun() || record.counts().failed > 0;
    let output = in_short(crate::finish::output_of(record)?);
    Some(LastTeardown {
        execution: record.run.execution.clone(),
        ended_at,
        has_begun,
        timed_out: false,
        due_state: None,
        request_with_other_locks: None,
        is_other_deployed: false,
        output,
    })
}

/// Returns the request as other readers may see it, or `None` unless the advice has to heed the locks of the other stacks that it
/// names. The role is left out, because it can have an external ID. Whoever lists the stacks has named a role already.
pub(super) fn request_with_other_locks(request: &Request, output: &RunOutput) -> Option<Request> {
    if !OtherStacks::named_in(request).has_met_lock(output) {
        return None;
    }
    Some(Request { target: None, ..for_others(request) })
}

/// Returns the output without its report, effects and warnings.
pub(super) fn in_short(output: RunOutput) -> RunOutput {
    RunOutput { report: None, effects: Vec::new(), warnings: Warnings::default(), ..output }
}

#[cfg(test)]
mod tests {
    use ebb_model::{Request, RunResult, StackRef};
    use serde_json::json;

    use super::*;

    #[test]
    fn the_list_gets_neither_the_external_id_nor_what_only_the_sender_has_decided() {
        let target = json!({"roleArn": "arn:aws:iam::222222222222:role/ebb-target", "externalId": "s3cret"});
        let request = json!({"stack": "Data", "target": target, "deleteRetained": true, "retainResources": ["Orders"]});
        let refusal = RunOutput::new(RunResult::LockHeld, "");
        assert_eq!(request_with_other_locks(&Request::from_json(&request), &refusal), None);
        let locked = [StackRef { stack: "Api".into(), region: "us-east-1".into() }];
        let expected = Request::from_json(&json!({"stack": "Data", "retainResources": ["Orders"]})).with_other_locks(&locked);
        assert_eq!(request_with_other_locks(&Request::from_json(&request).with_other_locks(&locked), &refusal), Some(expected));
    }
}
