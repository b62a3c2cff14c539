//! The pages `docs/reference/fields.md` and `docs/reference/results.md`. Their texts are the doc comments and the advice of the types.

use ebb_engine::sweep::excluded::{ExclusionReason, Problem};
use ebb_model::cause::reason::Code;
use ebb_model::text::sentence;
use ebb_model::{Refusal, RunResult};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::schema;

const NOTE: &str = "<!-- `make schemas` writes this page. Do not edit it. -->";

pub(super) fn fields(teardown: &Value, sweep: &Value) -> String {
    let (teardown, sweep) = (field_rows(teardown, ""), field_rows(sweep, ""));
    let only = |rows: &[Vec<String>], others: &[Vec<String>], is_shared: bool| {
        table(&["field", "meaning"], rows.iter().filter(|row| others.contains(row) == is_shared).cloned())
    };
    format!(
        "# Fields

{NOTE}

A request is a JSON object. `ebb` makes it from its [flags](flags.md). [events/](../../events/README.md) has examples and JSON schemas.

## A teardown

{}
## A sweep

{}
## A teardown or a sweep

{}",
        only(&teardown, &sweep, false),
        only(&sweep, &teardown, false),
        only(&teardown, &sweep, true),
    )
}

fn field_rows(schema: &Value, of: &str) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        let is_required = schema["required"].as_array().is_some_and(|required| required.contains(&json!(name)));
        let required = if is_required { "Required. " } else { "" };
        rows.push(vec![format!("`{of}{name}`"), format!("{required}{}", field["description"].as_str().unwrap())]);
        // One level is enough: the table already has the deeper fields.
        if of.is_empty() {
            rows.extend(field_rows(field, &format!("{name}.")));
            rows.extend(field_rows(&field["items"], &format!("{name}[].")));
        }
    }
    rows
}

pub(super) fn results() -> String {
    let results = RunResult::ALL.iter().map(|result| {
        vec![format!("`{result}`"), result.exit_code().to_string(), sentence(result.meaning()), sentence(result.next_step())]
    });
    format!(
        "# Results and codes

{NOTE}

Programs decide by these names, never by the words of a message. A newer version of Ebb may add names.

The tables name the fields of a request, such as `retainResources`. The command `ebb` has a [flag](flags.md) for each, such as `--retain-resource`.

## Results

Every teardown ends with a result. It is the field `result` in the output of an execution that succeeds, and the error name of one that fails. The exit codes are those of cdkd.

{}
## Causes of a refusal

A result such as `Refused` has several possible causes. The field `refusal` names the one that applies.

{}
## Reason codes

A reason code says why Ebb has not deleted a resource. A code that is not listed here is an error code of AWS.

{}
## Stacks that a sweep does not choose

The output of a sweep lists these stacks in `excluded`, each with a `code`. The code is one of these, a [problem](#problems), or the [result](#results) that the stack's teardown would have.

{}
## Problems

A stack has a `problem` if a sweep cannot delete it, although nobody has decided that it stays. Such a stack [needs attention](../rules/sweeps.md#stacks-that-need-attention).

{}",
        table(&["result", "exit code", "meaning", "what to do"], results),
        advised("cause", Refusal::next_step),
        advised("code", advice_for),
        table(&["code", "meaning"], variants::<ExclusionReason>().into_iter()),
        advised("problem", Problem::advice),
    )
}

fn advice_for(code: Code) -> &'static str {
    match (code.advice(), code.way_out(), code) {
        (Some(advice), ..) => advice.text,
        (None, Some(_), _) => "Start the teardown again",
        (None, None, Code::Blocked | Code::ChildFailed | Code::ChildSkipped) => {
            "Fix the problem of the other resource, then start again"
        }
        (None, None, _) => "Nothing",
    }
}

/// The variants of an enum, with what a person does about each.
fn advised<T: JsonSchema + DeserializeOwned>(title: &str, advice: fn(T) -> &'static str) -> String {
    let rows = variants::<T>().into_iter().map(|mut row| {
        row.push(sentence(advice(serde_json::from_value(json!(row[0].trim_matches('`'))).unwrap())));
        row
    });
    table(&[title, "meaning", "what to do"], rows)
}

/// The name and the doc comment of each variant.
fn variants<T: JsonSchema>() -> Vec<Vec<String>> {
    let row = |variant: &Value| match (variant["const"].as_str(), variant["description"].as_str()) {
        (Some(name), Some(meaning)) => vec![format!("`{name}`"), meaning.to_owned()],
        _ => panic!("the reference needs a doc comment for {variant}"),
    };
    schema::<T>()["oneOf"].as_array().unwrap().iter().map(row).collect()
}

fn table(titles: &[&str], rows: impl Iterator<Item = Vec<String>>) -> String {
    let head = [titles.iter().map(ToString::to_string).collect(), vec!["---".to_owned(); titles.len()]];
    head.into_iter().chain(rows).map(|cells| format!("| {} |\n", cells.join(" | ").replace('\n', " "))).collect()
}
