//! Refuses a stack whose delete needs rights that the administrator of the roles has switched off. IAM would deny the delete
//! anyway, but only after the rest of the stack is gone.

use ebb_catalog::extended_rights::needed_by;
use ebb_engine::plan::{functions_in_network, functions_with_interfaces};
use ebb_engine::{CriticalPath, Graph, Node, RunRecord};
use ebb_model::{Refusal, Result, Run, RunResult, text};
use ebb_runtime::role_rights;
use ebb_store::bucket::retry::retry_transient;

use crate::deps::PlannerDeps;

/// The tag in which a target role shows its parameter `ExtendedRights`. A role without it has these rights.
const ROLE_TAG: &str = "ebb:extended-rights";

/// Refuses a run that deletes a resource whose type needs `ExtendedRights`, if its role does not have them.
pub(crate) async fn check(nodes: &[Node], run: &Run, deps: &PlannerDeps) -> Result<()> {
    let deleted = nodes.iter().filter(|node| node.fate.is_deleted());
    let needing = Vec::from_iter(deleted.filter_map(|node| Some((node, needed_by(&node.row.resource_type)?))));
    let Some((node, action)) = needing.first() else { return Ok(()) };
    if are_granted(run, deps).await? {
        return Ok(());
    }
    let owner = match run.target {
        Some(_) => {
            "The administrator of the target account grants it with the parameter ExtendedRights=true of that role's template"
        }
        None => "Ebb's administrator grants it with the parameter ExtendedRights=true",
    };
    let (id, resource_type) = (text::brief(&node.id, 255), &node.row.resource_type);
    let cause = format!("ExtendedRights: {id} is of the type {resource_type}, whose delete needs {action}. {owner}");
    let way_out = "To leave the resource in AWS and delete the rest, name it in retainResources";
    let mut refusal = Refusal::ExtendedRights.because(cause).followed_by(way_out);
    let ids = needing.iter().map(|(node, _)| node.id.as_str());
    refusal.choices.extend(run.choice_to_retain("To leave such resources in AWS and delete the rest", ids));
    Err(refusal)
}

/// Notes in the first record of a run which functions the worker cannot take out of their VPC.
pub(crate) async fn foresee(record: &mut RunRecord, graph: &Graph, deps: &PlannerDeps) -> Result<()> {
    let functions = functions_in_network(record, graph);
    let is_fast = match functions.is_empty() {
        true => true,
        false if record.run.dry_run => are_granted(&record.run, deps).await?,
        // A teardown needs this only for its progress.
        false => are_granted(&record.run, deps).await.unwrap_or(true),
    };
    if is_fast {
        return Ok(());
    }
    for id in &functions {
        if let Some(row) = record.resources.get_mut(id) {
            row.foreseen.leaves_interfaces = true;
        }
    }
    Ok(())
}

/// Returns advice to update the target role if it is older than this Ebb, but only for the plan of a stack in another account.
/// This is only advice, so a role whose tags cannot be read gets none.
pub(crate) async fn advice_for_role(run: &Run, deps: &PlannerDeps) -> Option<String> {
    if !run.dry_run {
        return None;
    }
    let target = run.target.as_ref()?;
    role_rights::advice(&*deps.services.accounts, target, &run.run_id).await.ok()?
}

/// The typical seconds of a run that has no record yet, with the wait for Lambda's network interfaces.
pub(crate) async fn usual_seconds(graph: &Graph, run: &Run, deps: &PlannerDeps) -> u64 {
    let functions = functions_with_interfaces(graph, |node| node.fate.is_deleted());
    let is_fast = functions.is_empty() || are_granted(run, deps).await.unwrap_or(true);
    CriticalPath::with_late_interfaces(graph, |node| !is_fast && functions.contains(&node.id)).longest().ceil() as u64
}

/// Says whether the run's role has `ExtendedRights`. A target role has them unless its tag says `false`, also if reading it is
/// denied.
async fn are_granted(run: &Run, deps: &PlannerDeps) -> Result<bool> {
    let Some(target) = &run.target else { return Ok(deps.guardrails.extended_rights) };
    let read = || deps.services.accounts.role_tag(target, &run.run_id, ROLE_TAG);
    match retry_transient(&*deps.services.clock, read).await {
        Ok(value) => Ok(value.is_none_or(|value| value != "false")),
        // A permissions boundary may deny the call. IAM still denies what the role may not do.
        Err(error) if error.run_result == RunResult::AccessDenied => {
            tracing::warn!(run = %run.run_id, cause = %error.message, "the tags of the target role cannot be read");
            Ok(true)
        }
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ebb_api::progress::RunProgress;
    use ebb_engine::{Graph, Node, waves};
    use ebb_model::{Instant, Layout, StateDoc};
    use serde_json::{Value, json};

    use crate::check::{CheckAnswer, CheckNext};
    use crate::testing::{Fixture, NETWORK, edit};

    async fn check(rights: &'static str, policy: &str, options: Value) -> CheckAnswer {
        let fixture = Fixture::with(&[("EBB_EXTENDED_RIGHTS", rights)]);
        let trail =
            json!({"resourceType": "AWS::CloudTrail::Trail", "physicalId": "audit", "properties": {}, "deletionPolicy": policy});
        fixture.put("cdkd/EdgeNetwork/us-east-1/state.json", &edit(NETWORK, |state| state["resources"]["Trail"] = trail));
        let mut request = json!({"stack": "EdgeNetwork", "region": "us-east-1", "confirm": "EdgeNetwork"});
        request.as_object_mut().unwrap().extend(options.as_object().unwrap().clone());
        fixture.check(request).await
    }

    #[tokio::test(start_paused = true)]
    async fn a_type_that_needs_extended_rights_is_refused_without_them() {
        let answer = check("false", "Delete", json!({})).await;
        let cause = answer.fail.cause.unwrap();
        assert_eq!(answer.fail.error.as_deref(), Some("Refused"));
        for part in ["ExtendedRights: EdgeNetwork/Trail", "cloudtrail:DeleteTrail", "ExtendedRights=true", "retainResources"] {
            assert!(cause.contains(part), "{cause}");
        }
    }

    /// The stack has a function with its role, but neither its subnet nor its security group.
    #[tokio::test(start_paused = true)]
    async fn the_interfaces_in_a_shared_network_count_in_a_sweep_and_in_a_teardown() {
        let vpc = json!({"SubnetIds": ["subnet-1"], "SecurityGroupIds": ["sg-1"]});
        let function = json!({"Role": "arn:aws:iam::123456789012:role/path/api", "VpcConfig": vpc});
        let state = json!({"version": 9, "stackName": "S", "region": "us-east-1", "lastModified": 1, "resources": {
            "Fn": {"resourceType": "AWS::Lambda::Function", "physicalId": "api", "properties": function, "dependencies": ["Role"]},
            "Role": {"resourceType": "AWS::IAM::Role", "physicalId": "api", "properties": {}},
        }});
        let doc = StateDoc::parse(state.to_string().as_bytes(), Layout::Regional).unwrap();
        let (graph, run) = (Graph::build(Node::all([("S", &doc)])).unwrap(), crate::testing::run("S", "us-east-1", json!({})));
        for (rights, is_slow) in [("false", true), ("true", false)] {
            let fixture = Fixture::with(&[("EBB_EXTENDED_RIGHTS", rights)]);
            assert_eq!(super::usual_seconds(&graph, &run, &fixture.deps).await >= 1200, is_slow);
            let mut record = waves::begin(run.clone(), &graph, Default::default(), Vec::new(), Instant::from_millis(1));
            super::foresee(&mut record, &graph, &fixture.deps).await.unwrap();
            assert_eq!(
                RunProgress::from_record(&record, Some(&graph), Instant::from_millis(1)).time_left.unwrap()
                    >= Duration::from_mins(20),
                is_slow
            );
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_parameter_or_a_retained_resource_lets_the_stack_go() {
        for (rights, policy, options) in [
            ("true", "Delete", json!({})),
            ("false", "Retain", json!({})),
            ("false", "Delete", json!({"retainResources": ["Trail"]})),
        ] {
            assert_eq!(check(rights, policy, options).await.next, CheckNext::Lock, "{rights} {policy}");
        }
    }
}
