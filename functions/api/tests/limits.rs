//! The limits of a teardown: a state of 50 MB, ten thousand resources, and the largest wave that must fit into a payload.
//! These tests run in a separate process, so that its memory can be measured.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "tests")]

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_api::payload::{DeleteRequest, PlanAnswer, PlanNext, PlanRequest};
use ebb_engine::waves::{EVENT_BUDGET, MAX_TASKS, PlanContext};
use ebb_engine::{CriticalPath, Graph, Node, RunRecord, TaskOutcome, TaskResult, waves};
use ebb_model::cdkd::state::MAX_BYTES;
use ebb_model::request::saving::Saving;
use ebb_model::request::{MAX_ID_BYTES, MAX_IDS};
use ebb_model::{CallbackContext, FailState, Instant, Layout, Reason, Run, Span, StackKey, StateDoc};
use serde_json::{Value, json};

const T: Instant = Instant::from_millis(1_765_000_000_000);
/// The most bytes that can pass between two states.
const MAX_PAYLOAD: usize = 256 * 1024;

/// The most memory that this process has had, in bytes. `None` without `/proc`.
fn peak_memory() -> Option<usize> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    Some(line.trim().strip_suffix(" kB")?.parse::<usize>().ok()? * 1024)
}

/// Ebb reads, trims and plans it with a small multiple of its size as memory.
#[test]
#[ignore = "make test-slow runs it"]
fn a_state_of_fifty_megabytes() {
    const SIZE: usize = 50_000_000;
    let before = peak_memory();
    // The names are so long that the state stays within the limits of values and of its indented size.
    let queue = "q".repeat(600);
    let members: Vec<String> = (0..60)
        .map(|n| format!(r#""Member{n}": ["arn:aws:sqs:us-east-1:123456789012:{queue}\u00e9", 2.50, {{"Key": "k{n}"}}]"#))
        .collect();
    let properties = members.join(", ");
    let mut body = String::with_capacity(SIZE + 8192);
    body.push_str(r#"{"version": 11, "stackName": "Big", "region": "us-east-1", "fromTomorrow": [1, 2.50], "resources": {"#);
    let mut rows = 0;
    while body.len() < SIZE {
        let separator = if rows == 0 { "" } else { "," };
        body.push_str(&format!(
            r#"{separator}"Row{rows}": {{"physicalId": "q-{rows}", "resourceType": "AWS::SQS::Queue", "properties": {{{properties}}}}}"#
        ));
        rows += 1;
    }
    body.push_str("}}");

    let doc = StateDoc::parse(body.as_bytes(), Layout::Regional).unwrap();
    assert_eq!(doc.resource_count(), rows);
    let gone: Vec<String> = (0..rows).step_by(100).map(|n| format!("Row{n}")).collect();
    let gone: BTreeSet<&str> = gone.iter().map(String::as_str).collect();
    let trimmed = doc.trim(&gone, &BTreeSet::new(), T, &StackKey::new("cdkd", "Big", "us-east-1"));
    assert!(trimmed.len() > SIZE * 98 / 100 && trimmed.ends_with(b"}"));
    // The body, the document and the trimmed body: the planner has all three when it writes.
    let written = peak_memory();
    drop(trimmed);
    let graph = Graph::build(Node::all([("Big", &doc)])).unwrap();
    assert_eq!(graph.nodes().len(), rows);
    if let (Some(before), Some(written), Some(planned)) = (before, written, peak_memory()) {
        let used = |peak: usize| peak.saturating_sub(before);
        println!(
            "state of {} MB: {} MB to write it, {} MB to plan it",
            body.len() / 1_000_000,
            used(written) / 1_000_000,
            used(planned) / 1_000_000
        );
        assert!(used(written) < 6 * SIZE, "{} bytes to write a state of {SIZE}", used(written));
        // The parsed resources, for which the planner's memory is chosen.
        assert!(used(planned) < 18 * SIZE, "{} bytes to plan a state of {SIZE}", used(planned));
    }
}

fn run(stack: &str) -> Run {
    serde_json::from_value(json!({
        "runId": "20261130T154512123Z-1a2b3c4d",
        "execution": format!("arn:aws:states:ap-southeast-1:123456789012:execution:{}:{}", "m".repeat(80), "n".repeat(80)),
        "owner": "o".repeat(256), "timestamp": T, "account": "123456789012", "bucket": "b".repeat(63),
        "bucketRegion": "ap-southeast-1", "prefix": "p".repeat(256), "stack": stack, "region": "ap-southeast-1", "dryRun": false,
        "target": {"roleArn": format!("arn:aws:iam::210987654321:role/{}", "r".repeat(512)), "externalId": "x".repeat(1224)},
        "options": {"removeProtection": true, "deleteData": true, "lockWait": 86_400},
    }))
    .unwrap()
}

/// Ten thousand queues of a stack, in chains of ten.
fn ten_thousand(stack: &str, id: impl Fn(usize) -> String, resource_type: &str) -> Graph {
    // The delete of a custom resource needs it.
    let properties = json!({"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:handler"});
    let rows: serde_json::Map<String, Value> = (0..10_000)
        .map(|n| {
            let needs = if n % 10 == 9 { json!([]) } else { json!([id(n + 1)]) };
            (id(n), json!({"resourceType": resource_type, "physicalId": id(n), "properties": properties, "dependencies": needs}))
        })
        .collect();
    let doc = StateDoc::parse(json!({"resources": rows}).to_string().as_bytes(), Layout::Regional).unwrap();
    Graph::build(Node::all([(stack, &doc)])).unwrap()
}

/// Results for the current wave: every seventh delete is still in progress.
fn results(record: &RunRecord, graph: &Graph, critical_path: &CriticalPath) -> Vec<TaskResult> {
    let tasks = waves::tasks(record, graph, critical_path);
    let result = |(n, task): (usize, &ebb_engine::Task)| {
        let in_progress = n % 7 == 3 && task.callback_context.is_empty();
        let outcome = if in_progress { TaskOutcome::InProgress } else { TaskOutcome::Deleted };
        TaskResult {
            callback_delay: in_progress.then_some(Duration::ZERO),
            callback_context: in_progress.then(|| json!(n).into()),
            took: Duration::from_millis(800),
            ..TaskResult::new(&task.id, task.step, outcome)
        }
        .fit()
    };
    tasks.iter().enumerate().map(result).collect()
}

/// Several segments are necessary. Each wave and its results fit into a payload.
#[test]
#[ignore = "make test-slow runs it"]
fn ten_thousand_resources_are_deleted() {
    let graph = ten_thousand("Large", |n| format!("Queue{n:05}"), "AWS::SQS::Queue");
    let critical_path = CriticalPath::from_graph(&graph);
    let mut record = waves::begin(run("Large"), &graph, BTreeMap::from([("Large".into(), "d".into())]), Vec::new(), T);
    let (mut now, mut segment, mut plans) = (T, 1, 0);
    let mut taken: Vec<TaskResult> = Vec::new();
    loop {
        record = waves::advance(record, &graph, &critical_path, &taken, PlanContext { now, segment, paused: false });
        plans += 1;
        assert!(plans < 400, "it ends");
        assert!(record.events <= EVENT_BUDGET);
        taken = results(&record, &graph, &critical_path);
        assert!(taken.len() <= MAX_TASKS);
        match record.answer.next {
            PlanNext::Wave => now += Duration::from_secs(1),
            PlanNext::Wait => now += Duration::from_secs(record.answer.seconds),
            PlanNext::Again => segment += 1,
            PlanNext::Finish => break,
            PlanNext::Stop => panic!("{:?}", record.run_error),
        }
    }
    assert_eq!(record.counts().deleted, 10_000);
    assert!(segment > 5, "{segment} segments");
    assert_eq!(record.segment, segment);
    // Every wave reads and writes the whole record.
    let size = serde_json::to_vec(&record).unwrap().len();
    assert!(size < 5_000_000, "{size}");
}

#[test]
fn the_largest_wave_fits_into_a_payload() {
    assert_eq!(largest_wave(Vec::new()), MAX_TASKS);
}

#[test]
fn a_wave_leaves_room_for_the_longest_lists_of_resources() {
    let ids = vec!["r".repeat(MAX_ID_BYTES.div_ceil(2 * MAX_IDS)); MAX_IDS];
    assert_eq!(largest_wave(ids), MAX_TASKS - 3);
}

/// Checks that tasks with the longest names and callback contexts, and the largest results, fit into the request for the next
/// plan. Both lists of the run have `ids`. Returns the number of tasks.
fn largest_wave(ids: Vec<String>) -> usize {
    // A nested stack's longest name, and CloudFormation's longest logical id and type.
    let stack = format!("S~{}", "c".repeat(510));
    let graph = ten_thousand(&stack, |n| format!("{n:0>255}"), &format!("Custom::{}", "T".repeat(52)));
    let critical_path = CriticalPath::from_graph(&graph);
    let saving = Saving { problems: vec!["p".repeat(Saving::ROOM_IN_RUN)], ..Saving::default() };
    let saving = (!ids.is_empty()).then(|| Box::new(saving));
    let run = Run { retain_resources: ids.clone(), confirm_resources: ids, saving, ..run(&stack) };
    let mut record = waves::begin(run, &graph, BTreeMap::new(), Vec::new(), T);
    let callback_context: CallbackContext = json!({"token": "m".repeat(TaskResult::MAX_CONTEXT_BYTES - 25)}).into();
    let context = PlanContext { now: T, segment: 1, paused: false };
    record = waves::advance(record, &graph, &critical_path, &[], context);
    let large = |task: &ebb_engine::Task| {
        let result = TaskResult {
            callback_context: Some(callback_context.clone()),
            callback_delay: Some(Duration::ZERO),
            took: Duration::from_mins(1),
            retry: 3,
            ..TaskResult::new(&task.id, task.step, TaskOutcome::InProgress)
        };
        let result = result.because(Reason::aws(&"C".repeat(100)), &"why ".repeat(25_000)).fit();
        let size = serde_json::to_vec(&result).unwrap().len();
        // A name of this length and a callback context leave no room for a reason.
        assert!(result.callback_context.is_some() && size <= 1_600, "{size}");
        result
    };
    let small = |task: &ebb_engine::Task| {
        let result = TaskResult::new(&task.id, task.step, TaskOutcome::Failed)
            .because(Reason::aws(&"C".repeat(100)), &"why ".repeat(25_000))
            .fit();
        assert!(serde_json::to_vec(&result).unwrap().len() <= TaskResult::MAX_BYTES);
        result
    };
    let tasks = waves::tasks(&record, &graph, &critical_path);
    let results: Vec<TaskResult> = tasks.iter().map(large).collect();
    record = waves::advance(record, &graph, &critical_path, &results, context);

    let mut tasks = waves::tasks(&record, &graph, &critical_path);
    for task in &mut tasks {
        let etag = format!("\"{}\"", "e".repeat(Span::LONGEST_ETAG - 2));
        task.span = Some(Span { etag, first: MAX_BYTES as u64, last: MAX_BYTES as u64 });
    }
    let size = tasks.len();
    assert!(tasks.iter().all(|task| !task.callback_context.is_empty()));
    let results: Vec<TaskResult> = tasks.iter().map(small).collect();
    let one = DeleteRequest { run: record.run.clone(), task: tasks[0].clone(), retry: 0 };
    assert!(serde_json::to_vec(&one).unwrap().len() < MAX_PAYLOAD / 10);
    let answer = PlanAnswer {
        next: PlanNext::Wave,
        step: record.step,
        wave: Some(record.wave),
        tasks,
        in_one_call: true,
        seconds: None,
        errors_since: Some(Instant::from_millis(1_765_000_000_000)),
        output: None,
        fail: FailState::default(),
    };
    let request = PlanRequest { run: record.run.clone(), segment: 1, step: record.step, errors_since: None, results };
    // The payload between the Map state and the Plan state: run, segment, plan with its tasks, results.
    let between = json!({"run": record.run, "segment": 1, "plan": answer, "results": request.results}).to_string().len();
    println!("{between} bytes between two states");
    assert!(between < MAX_PAYLOAD, "{between}");
    size
}
