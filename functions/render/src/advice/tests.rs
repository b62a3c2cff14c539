use ebb_model::request::context::RequestContext;
use ebb_model::{Instant, Request, StackRef};
use serde_json::{Value, json};

use super::*;
use crate::advice::requests::{after, for_others};
use crate::command::{Ebb, InTerminal};

fn with_locks(request: &Value, others: &[StackRef]) -> Value {
    Request::from_json(request).with_other_locks(others).to_json()
}

fn commands(request: &Value, output: Value) -> Vec<String> {
    let ebb = Ebb { name: "ebb".into(), ..Ebb::default() };
    after(&ebb, &Request::from_json(request), &serde_json::from_value(output).unwrap())
        .into_iter()
        .map(|next| next.command)
        .collect()
}

#[test]
fn a_held_lock_has_commands_for_the_stack_that_is_locked_and_for_its_holder() {
    let result_for = |refusal: &str, locked: Value| {
        commands(&json!({"stack": "S"}), json!({"result": "LockHeld", "refusal": refusal, "locked": locked}))[1..].to_vec()
    };
    assert_eq!(result_for("LockedByOther", json!({"stack": "S~Child"})), ["ebb unlock 'S~Child'"]);
    assert_eq!(result_for("LockedByTeardown", json!({"stack": "S", "teardown": "S-1a2b"})), ["ebb watch S-1a2b"]);
    assert_eq!(result_for("LockedByTeardown", json!({"stack": "S"})), [""; 0], "another app's teardown");
}

/// The commands for the stack `S` in us-east-1, whose command has found `Api` locked in `region`.
fn while_other_is_locked(region: &str, mut output: Value) -> Vec<String> {
    let request = json!({"stack": "S", "retainResources": ["Orders"], "lockWait": 0});
    let request =
        for_others(&Request::from_json(&with_locks(&request, &[StackRef { stack: "Api".into(), region: region.into() }])))
            .to_json();
    output["region"] = "us-east-1".into();
    let found = commands(&request, output.clone());
    let ebb = Ebb { name: "ebb".into(), ..Ebb::default() };
    let output = serde_json::from_value(output).unwrap();
    let mut situation = Situation::new(&ebb, Request::from_json(&request), End::Output(&output));
    situation.reader.is_below_refusal = true;
    let in_brief = advise(&situation).commands;
    assert_eq!(found, Vec::from_iter(in_brief.into_iter().map(|next| next.command)));
    found
}

#[test]
fn one_command_waits_for_all_locked_stacks() {
    let all = "ebb destroy Api S --lock-wait 1800 --retain-resource Orders --if-exists --stack-region us-east-1";
    let locked = json!({"result": "LockHeld", "refusal": "LockedByOther", "locked": {"stack": "S"}});
    assert_eq!(while_other_is_locked("us-east-1", locked), [all, "ebb unlock S --stack-region us-east-1"]);
    for refusal in ["PlanNotValid", "BeyondPlan", "DeployedAgain"] {
        assert_eq!(while_other_is_locked("us-east-1", json!({"result": "Refused", "refusal": refusal})), [all]);
    }
    assert_eq!(while_other_is_locked("us-east-1", json!({"result": "Interrupted"})), [all]);
    assert_eq!(while_other_is_locked("us-east-1", json!({"result": "LockHeld", "warningKinds": {"Locked": "by ci"}})), [all]);
    let used = json!({"result": "ActiveImports", "usedBy": {"stacks": [{"stack": "Api", "region": "us-east-1"}]}});
    assert_eq!(while_other_is_locked("us-east-1", used), [all]);
}

#[test]
fn the_command_for_all_has_no_region_that_would_miss_a_locked_stack() {
    for region in ["eu-west-1", ""] {
        let found = while_other_is_locked(region, json!({"result": "LockHeld"}));
        assert_eq!(found, ["ebb destroy Api S --lock-wait 1800 --retain-resource Orders --if-exists"]);
    }
}

#[test]
fn the_command_for_all_has_the_region_also_if_its_first_stack_needs_none() {
    let at = |stack: &str| StackRef { stack: stack.into(), region: "us-east-1".into() };
    let ebb = Ebb { name: "ebb".into(), in_terminal: Some(InTerminal { in_one_region: [at("Api")].into() }), ..Ebb::default() };
    let request = with_locks(&json!({"stack": "Api", "region": "us-east-1"}), &[at("Data")]);
    let found = after(&ebb, &Request::from_json(&request), &RunOutput::new(RunResult::LockHeld, ""));
    assert_eq!(found[0].command, "ebb destroy Api Data --lock-wait 1800 --if-exists --stack-region us-east-1");
}

#[test]
fn beside_a_lock_no_other_end_has_a_teardown() {
    let inputs = json!([{"effect": "To delete the stack", "input": {"stack": "S"}}]);
    let choices = json!([{"effect": "To delete it anyway", "set": {"removeProtection": true}}]);
    for output in [
        json!({"result": "DryRun", "nextInputs": inputs}),
        json!({"result": "Refused", "refusal": "TerminationProtection", "choices": choices}),
        json!({"result": "Refused", "refusal": "Paused"}),
    ] {
        assert_eq!(while_other_is_locked("us-east-1", output.clone()), [""; 0]);
        assert!(commands(&json!({"stack": "S"}), output)[0].starts_with("ebb destroy"));
    }
    assert_eq!(while_other_is_locked("us-east-1", json!({"result": "LockHeld", "locked": {"stack": "Api"}})), [""; 0]);
    let kept = while_other_is_locked("us-east-1", json!({"result": "Refused", "refusal": "Kept"}));
    assert_eq!(kept, ["ebb release S --stack-region us-east-1"]);
}

#[test]
fn a_teardown_that_has_run_beside_a_lock_continues_alone() {
    let partial = json!({"result": "Partial", "nextInputs": [{"effect": "To continue", "input": {"stack": "S"}}]});
    assert_eq!(while_other_is_locked("us-east-1", partial), ["ebb destroy S --stack-region us-east-1"]);
}

#[test]
fn a_dry_run_that_is_one_of_several_has_no_teardown() {
    let alone = json!({"stack": "S", "dryRun": true});
    let mut among_others = alone.clone();
    RequestContext { is_one_of_several: true, ..RequestContext::default() }.write(&mut among_others);
    for output in [
        json!({"result": "DryRun", "nextInputs": [{"effect": "To delete the stack", "input": {"stack": "S"}}]}),
        json!({"result": "Refused", "choices": [{"effect": "To delete it anyway", "set": {"removeProtection": true}}]}),
        json!({"result": "ActiveImports", "usedBy": {"stacks": [{"stack": "Api", "region": "us-east-1"}]}}),
        json!({"result": "LockHeld"}),
    ] {
        assert_eq!(commands(&among_others, output.clone()), [""; 0]);
        assert!(commands(&alone, output)[0].starts_with("ebb destroy"));
    }
    assert!(commands(&among_others, json!({"result": "Refused", "refusal": "Kept"}))[0].starts_with("ebb release S"));
}

#[test]
fn a_comment_with_an_invalid_name_gives_no_command() {
    let other = StackRef { stack: "Api; rm -r".into(), region: "us-east-1".into() };
    assert_eq!(commands(&with_locks(&json!({"stack": "S"}), &[other]), json!({"result": "LockHeld"})), [""; 0]);
}

#[test]
fn no_command_repeats_a_request_that_only_saves() {
    let result_for =
        |plan: String| commands(&json!({"stack": "S", "plan": plan}), json!({"result": "Refused", "refusal": "PlanNotValid"}));
    assert_eq!(result_for(ebb_model::request::saving::plan_that_only_saves()), [""; 0]);
    assert_eq!(result_for(ebb_model::run_id("plan", Instant::from_millis(1))), ["ebb destroy S"]);
}

#[test]
fn each_teardown_after_the_plan_of_a_locked_stack_waits_for_the_lock() {
    let result_for = |request: Value, warning_kinds: Value| {
        let inputs = json!([{"effect": "To delete the stack", "input": request}]);
        let choices = json!([{"effect": "To also delete it", "set": {"confirmResources": ["Orders"]}}]);
        commands(&request, json!({"result": "DryRun", "nextInputs": inputs, "choices": choices, "warningKinds": warning_kinds}))
    };
    let locked = json!({"Locked": "the stack is locked by ci@runner:4242"});
    assert_eq!(result_for(json!({"stack": "S"}), json!({})), ["ebb destroy S", "ebb destroy S --confirm-resource Orders"]);
    for (request, flag) in
        [(json!({"stack": "S"}), "--lock-wait 1800"), (json!({"stack": "S", "lockWait": 60}), "--lock-wait 60")]
    {
        assert_eq!(
            result_for(request, locked.clone()),
            [format!("ebb destroy S {flag}"), format!("ebb destroy S {flag} --confirm-resource Orders")]
        );
    }
}

#[test]
fn a_command_for_several_stacks_waits_if_it_names_the_locked_one() {
    let result_for = |list: &str, warning_kinds: Value| {
        let used_by = json!({list: [{"stack": "A", "region": "r"}]});
        let output = json!({"result": "ActiveImports", "region": "r", "usedBy": used_by, "warningKinds": warning_kinds});
        commands(&json!({"stack": "S", "lockWait": 60}), output).join("; ").replace(" --stack-region r", "")
    };
    let locked = json!({"Locked": "the stack is locked by ci@runner:4242"});
    assert_eq!(result_for("stacks", locked.clone()), "ebb destroy A; ebb destroy A S --lock-wait 60");
    assert_eq!(result_for("together", locked), "ebb destroy A S --lock-wait 60");
    assert_eq!(result_for("stacks", json!({})), "ebb destroy A; ebb destroy A S");
}

#[test]
fn a_stack_that_only_has_an_equal_name_is_not_the_first_to_go() {
    let result_for = |by_name: bool| {
        let stacks = json!([{"stack": "Db", "region": "us-east-1", "byName": by_name}]);
        let choices = json!([{"effect": "To leave it", "set": {"retainResources": ["Admin"]}}]);
        commands(&json!({"stack": "S"}), json!({"result": "ActiveImports", "usedBy": {"stacks": stacks}, "choices": choices}))
    };
    assert!(result_for(false)[0].starts_with("ebb destroy Db"), "{:?}", result_for(false));
    assert_eq!(result_for(true)[0], "ebb destroy S --retain-resource Admin");
    assert_eq!(result_for(true).len(), result_for(false).len());
}

#[test]
fn a_stack_that_uses_a_cycle_goes_before_it() {
    let result_for = |request: Value, by_name: bool| {
        let member = json!({"stack": "Pong", "region": "r"});
        let used_by = json!({"stacks": [{"stack": "Third", "region": "r", "byName": by_name}, member], "together": [member]});
        let choices = json!([{"effect": "To leave it", "set": {"retainResources": ["Jobs"]}}]);
        let output = json!({"result": "ActiveImports", "region": "r", "usedBy": used_by, "choices": choices});
        commands(&request, output).join("; ").replace(" --stack-region r", "")
    };
    let (teardowns, leave) = ("ebb destroy Third; ebb destroy Third Pong S", "ebb destroy S --retain-resource Jobs");
    assert_eq!(result_for(json!({"stack": "S"}), false), format!("{teardowns}; {leave}"));
    assert_eq!(result_for(json!({"stack": "S"}), true), format!("{leave}; {teardowns}"));
    let retaining = result_for(json!({"stack": "S", "retainResources": ["Keep"]}), false);
    let in_order = "ebb destroy Third; ebb destroy S --retain-resource Keep --goes-with r/Pong; ebb destroy Pong;";
    assert!(retaining.starts_with(in_order), "{retaining}");
}

#[test]
fn the_command_of_a_next_input_has_the_stack_of_that_input() {
    let inputs = json!([{"effect": "To delete it", "input": {"stack": "S~Stray", "allowNestedChild": true, "prefix": "cdkd"}}]);
    let output = json!({"result": "Deleted", "nextInputs": inputs});
    let request = json!({"stack": "S", "deleteRetained": true});
    assert_eq!(commands(&request, output), ["ebb destroy 'S~Stray' --allow-nested-child"]);
}

#[test]
fn a_retry_comes_before_a_choice_that_lasts() {
    let input = |more: Value| json!({"effect": "", "input": more});
    let inputs = [
        input(json!({"stack": "S", "retainResources": ["Old", "Role", "Table"]})),
        input(json!({"stack": "S", "retainResources": ["Old"], "removeProtection": true})),
        input(json!({"stack": "S", "retainResources": ["Old"]})),
    ];
    let found = commands(&json!({"stack": "S"}), json!({"result": "Partial", "nextInputs": inputs}));
    assert_eq!(found[..2], ["ebb destroy S --retain-resource Old", "ebb destroy S --remove-protection --retain-resource Old"]);
    assert!(found[2].contains("Role"), "{found:?}");
}

#[test]
fn a_command_repeats_a_typed_confirmation_unless_it_retains_that_resource() {
    let request = json!({"stack": "S", "confirmResources": ["Orders", "Users"]});
    let inputs = json!([
        {"effect": "", "input": {"stack": "S"}},
        {"effect": "", "input": {"stack": "S", "retainResources": ["OrdersA9B65338"]}},
    ]);
    let choices = json!([{"effect": "", "set": {"retainResources": ["S/Users"]}}]);
    for result in ["Partial", "DryRun"] {
        let names = json!({"OrdersA9B65338": "Orders"});
        let output = json!({"result": result, "nextInputs": inputs, "choices": choices, "shortNames": names});
        let expected = [
            "ebb destroy S --confirm-resource Orders --confirm-resource Users",
            "ebb destroy S --retain-resource OrdersA9B65338 --confirm-resource Users",
            "ebb destroy S --retain-resource S/Users --confirm-resource Orders",
        ];
        assert_eq!(commands(&request, output), expected);
    }
}

#[test]
fn a_reader_does_not_repeat_what_only_the_sender_has_decided() {
    let request = json!({"stack": "S", "deleteData": true, "deleteRetained": true, "goesWith": ["A"], "confirmResources": ["B"],
        "retainResources": ["C"]});
    let stopped = commands(&for_others(&Request::from_json(&request)).to_json(), json!({"result": "Interrupted"}));
    assert_eq!(stopped, ["ebb destroy S --delete-data --retain-resource C"]);
}

#[test]
fn no_command_for_several_stacks_drops_a_flag_of_the_request() {
    let result_for = |request: Value, list: &str| {
        let used_by = json!({list: [{"stack": "A", "region": "r"}]});
        let found = commands(&request, json!({"result": "ActiveImports", "region": "r", "usedBy": used_by}));
        found.join("; ").replace(" --stack-region r", "")
    };
    let retaining = || json!({"stack": "S", "retainResources": ["Orders"]});
    assert_eq!(result_for(json!({"stack": "S"}), "stacks"), "ebb destroy A; ebb destroy A S");
    assert_eq!(result_for(retaining(), "stacks"), "ebb destroy A; ebb destroy S --retain-resource Orders");
    assert_eq!(result_for(retaining(), "together"), "ebb destroy S --retain-resource Orders --goes-with r/A; ebb destroy A");
    assert_eq!(result_for(json!({"stack": "S", "deleteData": true}), "together"), "ebb destroy A S --delete-data");
}

#[test]
fn beside_a_lock_a_program_gets_no_input_for_the_stack_alone() {
    let ebb = Ebb { name: "ebb".into(), ..Ebb::default() };
    let inputs = json!([{"effect": "To continue", "input": {"stack": "S"}}]);
    let output = serde_json::from_value(json!({"result": "Interrupted", "nextInputs": inputs})).unwrap();
    let alone = Request::new("S");
    let among_locked = alone.with_other_locks(&[StackRef { stack: "Api".into(), region: String::new() }]);
    assert_eq!(advise(&Situation::new(&ebb, alone, End::Output(&output))).next_inputs, output.next_inputs);
    assert_eq!(advise(&Situation::new(&ebb, among_locked, End::Output(&output))).next_inputs, []);
}

#[test]
fn the_end_of_a_lock_is_no_step_against_an_importer_outside_the_command() {
    let ebb = Ebb { name: "ebb".into(), ..Ebb::default() };
    let request = Request::new("S").with_other_locks(&[StackRef { stack: "Api".into(), region: "r".into() }]);
    for (importer, expected) in [("Api", Some(step::WHEN_FREE)), ("Outside", None)] {
        let output = json!({"result": "ActiveImports", "usedBy": {"stacks": [{"stack": importer, "region": "r"}]}});
        let output = serde_json::from_value(output).unwrap();
        assert_eq!(advise(&Situation::new(&ebb, request.clone(), End::Output(&output))).corrected_step, expected);
    }
}

#[test]
fn after_a_deployment_of_another_stack_the_plan_has_all_stacks() {
    let ebb = Ebb { name: "ebb".into(), ..Ebb::default() };
    let refused = RunOutput::new(RunResult::LockHeld, "");
    let request = Request::new("S").with_other_locks(&[StackRef { stack: "Api".into(), region: String::new() }]);
    for end in [End::Output(&refused), End::Listed(Some(&refused))] {
        let mut situation = Situation::new(&ebb, request.clone(), end);
        situation.now.is_other_deployed = true;
        let commands = Vec::from_iter(advise(&situation).commands.into_iter().map(|next| next.command));
        assert_eq!(commands, ["ebb plan Api S --if-exists"]);
    }
}

#[test]
fn after_a_later_lock_neither_the_history_nor_the_list_advises_the_stack_alone() {
    let ebb = Ebb { name: "ebb".into(), ..Ebb::default() };
    let inputs = json!([{"effect": "To continue", "input": {"stack": "S"}}]);
    let partial = serde_json::from_value(json!({"result": "Partial", "nextInputs": inputs})).unwrap();
    let request = Request::new("S");
    let for_all = "ebb destroy Api S --lock-wait 1800 --if-exists";
    for (end, expected) in [(End::Output(&partial), "ebb plan Api S --if-exists"), (End::Listed(Some(&partial)), for_all)] {
        let mut situation = Situation::new(&ebb, request.clone(), end);
        assert_eq!(advise(&situation).commands[0].command, "ebb destroy S");
        situation.now.request_with_other_locks =
            Some(request.with_other_locks(&[StackRef { stack: "Api".into(), region: String::new() }]));
        let commands = Vec::from_iter(advise(&situation).commands.into_iter().map(|next| next.command));
        assert_eq!(commands, [expected]);
    }
}
