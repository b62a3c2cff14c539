//! A stack that only has the name of another stack's resource may have nothing to do with it, so advice to delete it is unsure.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::RunOutput;
use ebb_model::Request;
use ebb_render::command::Ebb;
use serde_json::{Value, json};

use super::waiting::{bucket, row, state, topic, with};

/// A stack with a queue, a topic, and a function that has the `values` in its variables.
fn with_variables(stack: &str, values: &[String]) -> Value {
    let url = format!("https://sqs.us-east-1.amazonaws.com/123456789012/{}", queue(stack));
    let variables = BTreeMap::from_iter(values.iter().enumerate().map(|(n, value)| (format!("QUEUE_NAME_{n}"), value)));
    state(json!({
        "Handler": row("AWS::Lambda::Function", &format!("{stack}-handler"), json!({"Environment": {"Variables": variables}})),
        "Jobs": row("AWS::SQS::Queue", &url, json!({"QueueName": queue(stack)})),
        "Own": row("AWS::SNS::Topic", &topic(stack), json!({})),
    }))
}

fn queue(stack: &str) -> String {
    format!("jobs-of-{stack}")
}

/// Each case has the stacks with their variables, those that only a name ties to A, and the use that a person has to check.
#[tokio::test(start_paused = true)]
async fn no_stack_that_only_a_name_ties_to_the_refused_one_is_advised_without_a_caution() {
    let cases = [
        (vec![("A", vec![topic("B")]), ("B", vec![queue("A")])], vec!["B"], "B uses A"),
        (vec![("A", vec![topic("B")]), ("B", vec![queue("A")]), ("C", vec![topic("B")])], vec!["B", "C"], "B uses A"),
        (vec![("A", vec![topic("C")]), ("B", vec![topic("A")]), ("C", vec![queue("B")])], vec!["C"], "C uses B"),
        (vec![("A", vec![topic("B")]), ("B", vec![topic("A")]), ("C", vec![queue("B")])], vec!["C"], "C uses B"),
        (vec![("A", vec![]), ("B", vec![topic("A")]), ("C", vec![queue("B")])], vec!["C"], "C uses B"),
        (vec![("A", vec![topic("B")]), ("B", vec![topic("A"), queue("A")]), ("C", vec![topic("B")])], vec![], ""),
    ];
    let mut wrong = Vec::new();
    for (stacks, strangers, doubt) in cases {
        let states = Vec::from_iter(stacks.iter().map(|(stack, values)| (*stack, with_variables(stack, values))));
        for options in [json!({}), json!({"removeProtection": true}), json!({"retainResources": ["Handler"]})] {
            let asked = with(with(options, "stack", json!("A")), "dryRun", json!(true));
            let checked = bucket(&[], &states).check(asked.clone()).await;
            let output: RunOutput = serde_json::from_value(checked.output.unwrap()).unwrap();
            let used_by = output.used_by.as_deref().unwrap();
            let by_name = used_by.stacks.iter().chain(&used_by.together).filter(|user| user.by_name);
            let by_name = Vec::from_iter(BTreeSet::from_iter(by_name.map(|user| user.stack.as_str())));
            let is_said = |text: &str| text.contains(&format!("Only an equal name shows that {doubt}"));
            let is_told = [is_said(&output.message), is_said(&used_by.notes.concat())];
            if by_name != strangers || is_told != [!strangers.is_empty(); 2] {
                wrong.push(format!("{asked} among {stacks:?}: {by_name:?}, {}", output.message));
            }
            for next in ebb_render::advice::requests::after(&Ebb::default(), &Request::from_json(&asked), &output) {
                let has_stranger = next.command.split(' ').any(|word| strangers.contains(&word));
                if has_stranger != next.effect.contains(" name") {
                    wrong.push(format!("{asked} among {stacks:?}: {}: {}", next.effect, next.command));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
