use std::time::Duration;

use serde_json::json;

use super::*;
use crate::testing::{ACCOUNT, NOW, REGION, global, on_terminals, owner, preview};

#[test]
fn the_plan_that_people_approve() {
    let stack = |n: usize| {
        let is_full = n < 2;
        json!({
            "stack": preview(n), "region": REGION, "account": ACCOUNT, "owner": owner(n), "deployedAt": NOW - Duration::from_hours(80 + 9 * n as u64),
            "result": "DryRun", "lostData": Vec::from_iter(n.is_multiple_of(2).then(|| format!("{}/Orders/Resource", preview(n)))),
            "message": is_full.then_some("1 resource would stop the teardown: Photos (DataGuard): the bucket is not empty"),
            "plan": {"resources": 4 + n, "waves": 2, "seconds": 9, "guarded": u8::from(is_full), "outlook": if is_full { "Refused" } else { "Goes" }},
        })
    };
    let output = json!({
        "result": "DryRun", "exitCode": 2, "dryRun": true, "counts": {"chosen": 7}, "stacks": Vec::from_iter((0..7).map(stack)),
        "message": "7 stacks: 5 would be deleted, 2 would be refused because of protected resources or data",
        "guarded": 2, "nextStep": "to delete them too, add deleteData",
    });
    let request = json!({"name": "manual", "confirm": "manual", "select": {"names": ["Preview-*"], "olderThan": "3d"}});
    let ended = Ended::from_json(output.clone(), &format!("arn:aws:states:{REGION}:{ACCOUNT}:execution:ebb-sweep:manual"));
    let output: SweepOutput = serde_json::from_value(output).unwrap();
    let plans: Vec<StackPlan> = plans::torn_down(&output).into_iter().map(plans::plan_from_report).collect();
    let end = || SweepEnd { ended: ended.clone(), output: output.clone(), plans: plans.clone() };
    insta::assert_snapshot!(on_terminals(|screen| assert_eq!(show::end(end(), &request, &global(), screen), 2)));
}

#[test]
fn a_stack_without_a_plan_of_its_own_names_all_its_lost_data() {
    let row = json!({"stack": "S", "region": REGION, "result": "DryRun", "lostData": ["T0", "T1", "T2", "T3", "T4", "2 more"]});
    let mut stack: ebb_engine::sweep::summary::StackReport = serde_json::from_value(row).unwrap();
    assert!(plans::lacks_lost_data(&stack, &plans::plan_from_report(&stack)));
    stack.losses = (0..7).map(|n| format!("table T{n}")).collect();
    let plan = plans::plan_from_report(&stack);
    assert!(!plans::lacks_lost_data(&stack, &plan));
    let text = Screen::record(80, |screen| crate::plan::print_of_sweep(&[plan], screen));
    assert!(stack.losses.iter().all(|loss| text.contains(loss)) && !text.contains("more"), "{text}");
}
