//! What to do next: for the run, with the exact input to start with; for a resource, by its code.

use ebb_core::output::NextInput;
use ebb_core::{Code, ResourceRecord, Run, RunRecord, RunResult, Status, is_custom_resource, text};
use serde_json::{Value, json};

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Advice {
    /// What to do, the most important first.
    pub(crate) steps: Vec<String>,
    /// Inputs to start the next teardown with; more than one is a choice.
    pub(crate) inputs: Vec<NextInput>,
}

impl Advice {
    pub(crate) fn of(record: &RunRecord, result: RunResult) -> Self {
        let run = &record.run;
        let input = |effect: &str, more: &[&str]| Some(NextInput { effect: effect.into(), input: next_input(run, more)? });
        let guarded: Vec<Code> = record.resources.values().filter_map(|row| Some(row.guard()?.0)).collect();
        if matches!(result, RunResult::DryRun | RunResult::Refused) && !guarded.is_empty() && !run.options.skip_guarded {
            let delete: Option<Vec<&str>> = guarded.iter().map(|code| code.option()).collect();
            let inputs = [
                input("To keep them and delete the rest", &["skipGuarded"]),
                delete.and_then(|options| input("To delete them too, with their data", &options)),
            ];
            let steps = vec!["decide what happens to the resources that stop the teardown".to_owned()];
            return Advice { steps, inputs: inputs.into_iter().flatten().collect() };
        }
        let mut advice = Advice { steps: vec![result.next_step().to_owned()], inputs: Vec::new() };
        match result {
            RunResult::Deleted | RunResult::Empty | RunResult::NothingToDo => advice.steps.clear(),
            RunResult::DryRun => {
                advice.steps = vec!["start the teardown".to_owned()];
                advice.inputs.extend(input("To delete the stack", &[]));
            }
            _ if result.outcome() != "refused" => advice.inputs.extend(input("To continue", &[])),
            _ => {}
        }
        let open = record.resources.values().filter(|row| row.is_being_deleted()).count();
        if result != RunResult::DryRun && open > 0 {
            advice.steps.push(format!(
                "tear the stack down again before you deploy it: AWS may still be deleting {open} of its resources, and cdkd would take \
                 them for existing ones"
            ));
        }
        let skipped = |row: &ResourceRecord| row.status == Status::Skipped && is_custom_resource(&row.resource_type);
        if record.resources.values().any(skipped) {
            advice.steps.push(
                "keep the handlers of skipped custom resources: without its handler a custom resource cannot be deleted".into(),
            );
        }
        advice
    }
}

/// The input for a teardown of the same stack with the same options and some more. `None` if a name in it is not plain ASCII,
/// because people paste this input.
fn next_input(run: &Run, more: &[&str]) -> Option<Value> {
    let mut input =
        json!({"stack": run.stack, "region": run.region, "confirm": run.stack, "bucket": run.bucket, "prefix": run.prefix});
    if let Some(target) = &run.target {
        input["target"] = json!(target.without_external_id());
    }
    run.options.given().for_each(|(name, value)| input[name] = value);
    more.iter().for_each(|name| input[*name] = true.into());
    let plain =
        [&run.stack, &run.region, &run.bucket, &run.prefix].iter().all(|name| name.is_empty() || text::ascii(name) == **name);
    plain.then_some(input)
}

#[cfg(test)]
mod tests {
    use ebb_core::{Code, Preflight};

    use super::*;
    use crate::testing::{dry, partial, record};

    #[test]
    fn a_dry_run_offers_valid_inputs_that_keep_or_delete_guarded_resources() {
        let advice = Advice::of(&dry(), RunResult::DryRun);
        let requests: Vec<ebb_core::Request> =
            advice.inputs.iter().map(|next| ebb_core::Request::parse(&next.input.to_string()).unwrap()).collect();
        assert_eq!(advice.inputs[0].effect, "To keep them and delete the rest");
        assert!(requests[0].options.skip_guarded && !requests[0].options.remove_protection);
        assert!(requests[1].options.remove_protection && !requests[1].options.skip_guarded && !requests[1].options.delete_data);
        assert!(requests.iter().all(|request| !request.dry_run && request.stack == "S"));
        assert!(!advice.steps.concat().contains("start the teardown"), "{advice:?}");
    }

    #[test]
    fn a_guard_that_no_option_switches_off_can_only_be_skipped() {
        let mut record = dry();
        let found = Preflight::Refuses { reason: Code::NoProvider, message: "nothing deletes it".into() };
        record.resources.get_mut("S/Table").unwrap().preflight_result = Some(found);
        assert_eq!(Advice::of(&record, RunResult::DryRun).inputs.len(), 1);
        record.run.options.skip_guarded = true;
        assert_eq!(Advice::of(&record, RunResult::DryRun).inputs[0].effect, "To delete the stack");
    }

    #[test]
    fn the_input_after_a_partial_run_has_the_same_options_but_no_external_id() {
        let mut record = partial();
        record.run.options.delete_data = true;
        record.run.target =
            Some(ebb_core::Target { role_arn: "arn:aws:iam::210987654321:role/t".into(), external_id: Some("hunter2".into()) });
        let advice = Advice::of(&record, RunResult::Partial);
        assert_eq!((&advice.inputs[0].input["deleteData"], &advice.inputs[0].input["confirm"]), (&json!(true), &json!("S")));
        assert!(!format!("{advice:?}").contains("hunter2"));
        assert_eq!(Advice::of(&crate::testing::record(), RunResult::Deleted), Advice::default());
    }

    #[test]
    fn a_name_that_is_not_plain_text_is_never_in_an_input() {
        let mut record = record();
        record.run.prefix = "c\u{202e}dkd".into();
        assert_eq!(Advice::of(&record, RunResult::DryRun).inputs, []);
    }
}
