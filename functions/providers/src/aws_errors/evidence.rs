//! Replays the errors in the `evidence.json` of `make conformance` against Ebb's rules, and names each difference.
//! `tests/conformance/replay.py` does the same with the emulator's refusals.

use std::path::PathBuf;
use std::{env, fs};

use ebb_catalog::extended_rights::is_extended;
use ebb_model::ErrorKind;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{Class, Row, before, class};
use crate::call::CallError;
use crate::classify::classify;

#[derive(Deserialize)]
struct Evidence {
    errors: Vec<Recorded>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Recorded {
    /// The end of the role's name. Cloud Control's handlers use `delete-1` and so on.
    role: String,
    service: String,
    operation: String,
    code: String,
    message: String,
    #[serde(rename = "type")]
    resource_type: Option<String>,
    /// The same call succeeded later.
    passed: bool,
}

#[derive(Debug, Default, PartialEq)]
struct Replayed {
    differences: Vec<String>,
    /// Errors of calls that no delete function makes, such as those of a check or of Cloud Control's handlers.
    outside_deletes: Vec<String>,
}

async fn replay(evidence: Evidence) -> Replayed {
    let mut replayed = Replayed::default();
    for error in evidence.errors {
        let name = format!("{} {} {} ({})", error.service, error.operation, error.code, error.role);
        let known = ebb_catalog::find(error.resource_type.as_deref().unwrap_or_default());
        let is_denied =
            classify(&CallError::inside(error.code.as_str(), error.message.as_str()), known).kind == ErrorKind::Denied;
        // A first installation has no extended rights. The worker tries such a call, and continues without it.
        let is_optional = error.role == "worker" && is_extended(&format!("{}:{}", error.service, error.operation));
        let difference = match effect(&error).await {
            found if found == Some(Class::Denied) || (is_denied && !is_optional) => "the role lacks a right",
            Some(Class::Final) if error.passed => "Ebb gives up, but the same call succeeded later",
            Some(Class::Final) => "Ebb gives up",
            Some(Class::Gone) if error.passed => "Ebb counts the resource as deleted, but the same call succeeded later",
            Some(_) => continue,
            None => {
                replayed.outside_deletes.push(name);
                continue;
            }
        };
        replayed.differences.push(format!("{name}: {difference}"));
    }
    replayed
}

/// What the delete of the error's type does when it gets the error. `None` if it does not make that call.
async fn effect(error: &Recorded) -> Option<Class> {
    if error.role != "worker" {
        return None;
    }
    let row = Row {
        resource_type: error.resource_type.clone()?,
        operation: error.operation.clone(),
        // CloudTrail records no status.
        status: None,
        code: error.code.clone(),
        words: error.message.clone(),
        expected: Class::Final,
    };
    let (mut bench, script) = before(&row);
    let script = script.refusing(&row.operation, 400, &row.code, &row.words);
    let answer = bench.delete(&script).await;
    script.operations().contains(&row.operation).then(|| class(&row, &answer, &bench, &script))
}

/// The file in the variable `EVIDENCE`, or the files in the repository.
fn files() -> Vec<PathBuf> {
    if let Some(file) = env::var_os("EVIDENCE").filter(|file| !file.is_empty()) {
        return vec![PathBuf::from(file)];
    }
    let kept = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/conformance/evidence")).unwrap();
    kept.map(|entry| entry.unwrap().path()).filter(|path| path.extension().is_some_and(|end| end == "json")).collect()
}

#[tokio::test(start_paused = true)]
async fn the_rules_agree_with_the_evidence() {
    let mut differences = Vec::new();
    for file in files() {
        let text = fs::read_to_string(&file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        let evidence = serde_json::from_str(&text).unwrap_or_else(|error| panic!("{} is no evidence: {error}", file.display()));
        let replayed = replay(evidence).await;
        for name in replayed.outside_deletes {
            println!("not replayed, because the delete of a plain resource does not make the call: {name}");
        }
        differences.extend(replayed.differences.iter().map(|difference| format!("{}: {difference}", file.display())));
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[tokio::test(start_paused = true)]
async fn planted_differences_are_named() {
    let error = |role: &str, call: &str, code: &str, resource_type: &str, passed: bool| -> Value {
        let (service, operation) = call.split_once(' ').unwrap();
        json!({
            "role": role, "service": service, "operation": operation, "code": code, "message": "", "type": resource_type,
            "passed": passed,
        })
    };
    let errors = [
        error("worker", "ssm DeleteParameter", "ParameterNotFound", "AWS::SSM::Parameter", false),
        error("worker", "ssm DeleteParameter", "ThrottlingException", "AWS::SSM::Parameter", true),
        error("worker", "ssm DeleteParameter", "ParameterIsBusy", "AWS::SSM::Parameter", true),
        error("worker", "ssm DeleteParameter", "ParameterHasGone", "AWS::SSM::Parameter", false),
        error("worker", "ssm DeleteParameter", "ParameterNotFound", "AWS::SSM::Parameter", true),
        error("delete-1", "ssm DeleteParameter", "AccessDenied", "AWS::SSM::Parameter", false),
        error("worker", "lambda UpdateFunctionConfiguration", "AccessDeniedException", "AWS::Lambda::Function", false),
        error("worker", "ssm GetDocument", "InvalidDocument", "AWS::SSM::Parameter", false),
    ];
    let replayed = replay(serde_json::from_value(json!({ "errors": errors })).unwrap()).await;
    let expected = [
        "ssm DeleteParameter ParameterIsBusy (worker): Ebb gives up, but the same call succeeded later",
        "ssm DeleteParameter ParameterHasGone (worker): Ebb gives up",
        "ssm DeleteParameter ParameterNotFound (worker): Ebb counts the resource as deleted, but the same call succeeded later",
        "ssm DeleteParameter AccessDenied (delete-1): the role lacks a right",
    ];
    assert_eq!(replayed.differences, expected);
    assert_eq!(replayed.outside_deletes.last().unwrap(), "ssm GetDocument InvalidDocument (worker)");
}
