//! Runs whole sweeps, one after the other, with teardowns that end as a test says.

use ebb_engine::sweep::payload::{Item, ReadResultRequest, StackResult, SweepNext, WaveAnswer};
use ebb_model::Execution;
use serde_json::{Value, json};

use super::{authorize, check, key, select};
use crate::testing::{Fixture, T};

pub(super) struct Night {
    pub(super) output: Value,
    pub(super) report: Value,
    /// The inputs of its teardowns, without dry runs.
    pub(super) teardowns: Vec<Value>,
}

impl Night {
    pub(super) fn result(&self) -> &str {
        self.output["result"].as_str().unwrap()
    }

    pub(super) fn started(&self) -> Vec<&str> {
        self.teardowns.iter().map(|input| input["stack"].as_str().unwrap()).collect()
    }

    /// The entry of a stack, chosen or not.
    pub(super) fn entry(&self, stack: &str) -> &Value {
        let mut all = ["stacks", "excluded"].into_iter().flat_map(|list| self.report[list].as_array().unwrap());
        all.find(|one| one["stack"] == stack).unwrap_or_else(|| panic!("no {stack} in {}", self.report))
    }
}

/// The output of a teardown or a dry run in which nothing is wrong.
pub(super) fn clean(input: &Value) -> Value {
    match input["dryRun"] == true {
        true => json!({"result": "DryRun", "runId": format!("plan-of-{}", input["stack"].as_str().unwrap()), "plan": {}}),
        false => json!({"result": "Deleted"}),
    }
}

/// The sweep starts so many `days` after `T`. `ends` gives the output for the input of each teardown.
pub(super) async fn night(fixture: &Fixture, days: u64, input: Value, ends: impl Fn(&Value) -> Value) -> Night {
    let started_at = T + ebb_model::time::days(days);
    fixture.executes(Ok(Some(Execution { input: input.to_string(), started_at, running: true, redriven: false, end: None })));
    let read = check(fixture, json!({"action": "sweep", "execution": super::ARN})).await;
    let sweep = serde_json::from_value(read["sweep"].clone()).unwrap_or_else(|_| panic!("{read}"));
    let selected = [select(fixture, &sweep, 0).await];
    let authorized = authorize(fixture, &sweep, &selected).await;
    assert_eq!(authorized.next, SweepNext::Sweep);
    let (sweep, mut teardowns) = (authorized.sweep, Vec::new());
    for at in authorized.groups {
        let (mut step, mut results) = (0, Vec::new());
        loop {
            let wave =
                json!({"action": "wave", "sweep": sweep, "location": 0, "group": at.group, "step": step, "results": results});
            let answer: WaveAnswer = serde_json::from_value(check(fixture, wave).await).unwrap();
            if answer.items.is_empty() {
                break;
            }
            teardowns.extend(answer.items.iter().map(|item| item.request.clone()).filter(|input| input["dryRun"] != true));
            let end = |Item { n, step, request, .. }: Item| {
                let output = ends(&request);
                if output["result"] == "Deleted" {
                    fixture.bucket.memory.raw_delete(&key(request["stack"].as_str().unwrap()));
                }
                StackResult::read(&ReadResultRequest { n, step, output: Some(output), error: None, cause: None })
            };
            (step, results) = (answer.step, answer.items.into_iter().map(end).collect());
        }
    }
    let output = check(fixture, json!({"action": "summarize", "sweep": sweep, "selected": selected})).await["output"].clone();
    let report = fixture.object(&sweep.report_key(0)).map(|report| serde_json::from_str(&report).unwrap()).unwrap_or_default();
    Night { output, report, teardowns }
}

pub(super) fn topic(stack: &str) -> String {
    format!("arn:aws:sns:us-east-1:123456789012:{stack}")
}

/// A stack with a topic, deployed so many days before `T`. It needs the topics of `needs`.
pub(super) fn stack(name: &str, days: u64, needs: &[&str]) -> Value {
    let mut resources = json!({"Own": {"resourceType": "AWS::SNS::Topic", "physicalId": topic(name), "properties": {}}});
    for other in needs {
        let (id, properties) = (format!("{name}-needs-{other}"), json!({"Value": topic(other)}));
        resources[*other] = json!({"resourceType": "AWS::SSM::Parameter", "physicalId": id, "properties": properties});
    }
    json!({"version": 16, "stackName": name, "region": "us-east-1", "resources": resources, "lastModified": T - ebb_model::time::days(days)})
}

pub(super) fn with(mut object: Value, field: &str, value: Value) -> Value {
    object[field] = value;
    object
}

pub(super) fn importing(state: Value, from: &str) -> Value {
    with(state, "imports", json!([{"sourceStack": from, "sourceRegion": "us-east-1", "exportName": "Url"}]))
}

pub(super) fn put(fixture: &Fixture, states: &[Value]) {
    for state in states {
        let (stack, region) = (state["stackName"].as_str().unwrap(), state["region"].as_str().unwrap());
        fixture.put(&format!("cdkd/{stack}/{region}/state.json"), &state.to_string());
    }
}

pub(super) fn bucket(states: &[Value]) -> Fixture {
    let fixture = Fixture::new();
    put(&fixture, states);
    fixture
}
