//! Random graphs and random results: rules that every plan of every run must follow.

use std::collections::HashSet;
use std::time::Duration;

use ebb_model::{Code, Preflight, Reason};
use proptest::prelude::*;
use serde_json::{Value, json};

use super::super::{DRAIN, MAX_TASKS};
use super::{Bench, CLEAR, QUEUE, TABLE, TOKEN, run};
use crate::graph::testing::rows_in;
use crate::stored::record::PlanNext;
use crate::stored::record::status::transition;
use crate::{Graph, Status, TaskMode, TaskOutcome, TaskResult};

const TYPES: [&str; 6] = [QUEUE, TABLE, "Custom::Seed", "AWS::EC2::NatGateway", "AWS::S3::Bucket", "AWS::CloudFormation::Stack"];

/// A resource: the index of its stack, its type, and which earlier resources of the stack need it.
type Plan = Vec<(usize, usize, Vec<bool>)>;

fn plans() -> impl Strategy<Value = Plan> {
    let row = (any::<usize>(), 0..TYPES.len(), prop::collection::vec(prop::bool::weighted(0.25), 20));
    prop::collection::vec(row, 1..20)
}

/// The graph of a plan. Nested stacks contain resources of the plan, too, up to two levels down.
fn graph(plan: &Plan) -> Graph {
    let mut stacks: Vec<(String, Vec<Value>)> = vec![("S".into(), Vec::new())];
    for (n, (stack, type_index, needs)) in plan.iter().enumerate() {
        let at = stack % stacks.len();
        let deepest = stacks[at].0.matches('~').count() == 2;
        let resource_type =
            if deepest && TYPES[*type_index] == "AWS::CloudFormation::Stack" { QUEUE } else { TYPES[*type_index] };
        let id = format!("R{n:02}");
        // Only earlier resources need it, so that there is no cycle.
        for (earlier, row) in stacks[at].1.iter_mut().enumerate() {
            if needs.get(earlier) == Some(&true) {
                row[4].as_array_mut().unwrap().push(json!(id));
            }
        }
        let policy = format!("{}~{id}", stacks[at].0);
        stacks[at].1.push(json!([id, resource_type, null, {"ServiceToken": TOKEN}, []]));
        if resource_type == "AWS::CloudFormation::Stack" {
            stacks.push((policy, Vec::new()));
        }
    }
    Graph::build(stacks.into_iter().flat_map(|(stack, rows)| rows_in(&stack, rows.into())).collect()).unwrap()
}

/// The result of a task, chosen by a random number.
fn result(task: &crate::Task, luck: u8) -> Option<TaskResult> {
    let new = |outcome| TaskResult::new(&task.id, task.step, outcome);
    if task.is_preflight() {
        return match luck % 8 {
            0 => Some(new(TaskOutcome::Checked(Preflight::Refuses { reason: Code::DataGuard, message: "holds data".into() }))),
            1 => Some(new(TaskOutcome::InProgress).because(Code::WorkerCrashed, "crash")),
            2 | 3 => {
                let (reason, message) = (Reason::aws("AccessDenied"), "no".into());
                Some(new(TaskOutcome::Checked(Preflight::Unknown { reason, message })))
            }
            4 => None,
            _ => Some(new(CLEAR)),
        };
    }
    match luck % 16 {
        9 if task.mode == TaskMode::CheckAndDelete => {
            Some(new(TaskOutcome::Checked(Preflight::Refuses { reason: Code::DataGuard, message: "holds data".into() })))
        }
        0 => Some(new(TaskOutcome::Failed).because(Reason::aws("AccessDenied"), "no")),
        1 => Some(new(TaskOutcome::Skipped).because(Code::MaskedAddress, "masked")),
        2 | 3 => Some(new(TaskOutcome::InProgress).because(Code::WorkerCrashed, "crash")),
        4 => None,
        5 => Some(TaskResult {
            callback_delay: Some(Duration::from_millis(u64::from(luck) * 977)),
            ..new(TaskOutcome::InProgress)
        }),
        6 => Some(TaskResult {
            callback_delay: Some(Duration::ZERO),
            callback_context: Some(json!(luck).into()),
            ..new(TaskOutcome::InProgress)
        }),
        7 => Some(TaskResult { retry: 1, ..new(TaskOutcome::Deleted) }),
        8 => Some(new(TaskOutcome::InProgress).because(Code::FenceClosed, "shut")),
        _ => Some(TaskResult { already: luck > 200, ..new(TaskOutcome::Deleted) }),
    }
}

/// Whether legal changes lead from one status to the other between two plans.
fn is_legal(from: Status, to: Status) -> bool {
    const ALL: [Status; 8] = [
        Status::Waiting,
        Status::InFlight,
        Status::InProgress,
        Status::Deleted,
        Status::Retained,
        Status::Skipped,
        Status::Failed,
        Status::Blocked,
    ];
    let mut reached = HashSet::from([from]);
    // One change for the result of a wave, and one for the next wave.
    for _ in 0..2 {
        let next: Vec<Status> =
            reached.iter().flat_map(|&at| ALL.into_iter().filter(move |&to| transition(at, to).is_ok())).collect();
        reached.extend(next);
    }
    reached.contains(&to)
}

/// What a settled resource blocks. Written independently of the planner's code.
#[derive(Clone, Copy, PartialEq)]
enum Blocks {
    Nothing,
    /// No resource here names another one, so these are nested stacks and resources of other stacks.
    Named,
    All,
}

fn blocks(bench: &Bench, n: usize) -> Blocks {
    let node = &bench.graph.nodes()[n];
    let row = &bench.record.resources[&node.id];
    let needed_by = |what: &dyn Fn(Blocks) -> bool| bench.graph.needed_by(n).iter().any(|&by| what(blocks(bench, by)));
    let is_custom = node.row.resource_type.starts_with("Custom::");
    let all = match row.status {
        Status::Deleted | Status::Retained => false,
        Status::Skipped if node.row.is_nested_stack() => needed_by(&|by| by != Blocks::Nothing),
        Status::Skipped => is_custom || row.has_reason(Code::Guarded),
        Status::Failed if !is_custom && !node.row.is_nested_stack() => return Blocks::Named,
        Status::Blocked if !is_custom && !node.row.is_nested_stack() && !needed_by(&|by| by == Blocks::All) => {
            return Blocks::Named;
        }
        _ => true,
    };
    if all { Blocks::All } else { Blocks::Nothing }
}

/// Whether nothing blocks the delete.
fn is_free(bench: &Bench, n: usize) -> bool {
    let nodes = bench.graph.nodes();
    bench.graph.needed_by(n).iter().all(|&by| match blocks(bench, by) {
        Blocks::Nothing => true,
        Blocks::Named => nodes[by].stack == nodes[n].stack && !nodes[n].row.is_nested_stack(),
        Blocks::All => false,
    })
}

fn simulate(plan: &Plan, luck: &[u8], options: Value) -> Result<(), TestCaseError> {
    let mut bench = Bench::from_graph(graph(plan), run(options));
    let mut luck = luck.iter().copied();
    let (mut sent, mut last_doubt, mut plans) = (Vec::<TaskResult>::new(), None, 0);
    let mut results: Vec<TaskResult> = Vec::new();
    loop {
        plans += 1;
        prop_assert!(plans < 3_000, "it ends");
        let before = bench.record.clone();
        bench.plan_once(&results);

        // The same data gives the same plan. Late and repeated results change nothing.
        let planned = bench.record.clone();
        bench.record = before.clone();
        let mut noisy: Vec<TaskResult> = sent.iter().filter(|old| old.step != before.step).cloned().collect();
        noisy.extend(results.iter().cloned());
        noisy.extend(results.iter().cloned());
        bench.plan_once(&noisy);
        prop_assert_eq!(&bench.record, &planned);
        prop_assert_eq!(bench.tasks(), bench.tasks());
        prop_assert_eq!(bench.record.step, before.step + 1);
        if let Some(run_error) = &bench.record.run_error {
            prop_assert_eq!(run_error.run_result, ebb_model::RunResult::Refused, "{}", run_error);
        }

        for (id, row) in &bench.record.resources {
            let old = &before.resources[id];
            prop_assert!(
                row.status == old.status || is_legal(old.status, row.status),
                "{id}: {:?} → {:?}",
                old.status,
                row.status
            );
            // Only the last plan adds something to a settled resource: the advice on what to retain with it. After a crash,
            // that plan answers with a wait.
            let mut settled = old.clone();
            if bench.record.answer.next == PlanNext::Finish || bench.record.drain_until > bench.record.at {
                settled.stay.held_if_retained.clone_from(&row.stay.held_if_retained);
            }
            prop_assert!(!old.status.is_settled() || *row == settled, "{id} was settled");
            prop_assert!(row.status != Status::Deleted || row.delete.ended_at.is_set());
        }
        let tasks = bench.tasks();
        prop_assert!(tasks.len() <= MAX_TASKS);
        prop_assert_eq!(tasks.is_empty(), bench.record.answer.next != PlanNext::Wave);
        for task in &tasks {
            let n = bench.graph.node(&task.id);
            prop_assert!(!bench.graph.nodes()[n].row.is_nested_stack(), "no worker gets a nested stack");
            prop_assert!(task.step == bench.record.step && task.started_at.is_set());
            // Everything that needs the resource must be settled and must not block it.
            prop_assert!(task.is_preflight() || is_free(&bench, n), "{}", task.id);
        }
        if tasks.iter().any(|task| task.is_preflight()) {
            prop_assert!(tasks.iter().all(|task| task.is_preflight()));
            prop_assert!(
                bench.record.resources.values().all(|row| row.status != Status::Deleted),
                "preflight checks come before deletes"
            );
        }

        results.clear();
        match bench.record.answer.next {
            PlanNext::Wave => {
                for task in &tasks {
                    let result = result(task, luck.next().unwrap_or(255));
                    let doubt = result.as_ref().is_none_or(|r| r.retry > 0 || r.reason == Some(Code::WorkerCrashed.into()));
                    if doubt && !task.is_preflight() {
                        last_doubt = Some(bench.now + Duration::from_millis(900));
                    }
                    results.extend(result);
                }
                sent.extend(results.iter().cloned());
                bench.now += Duration::from_millis(900);
            }
            PlanNext::Wait => bench.now += Duration::from_secs(bench.record.answer.seconds),
            PlanNext::Again => bench.segment += 1,
            PlanNext::Stop => prop_assert!(false, "a plan never stops a run"),
            PlanNext::Finish => break,
        }
    }

    // At the end no call is running, and everything is settled.
    if let Some(doubt) = last_doubt {
        prop_assert!(bench.now >= doubt + DRAIN, "{:?} {doubt:?}", bench.now);
    }
    if bench.record.run_error.is_some() {
        prop_assert!(bench.record.resources.values().all(|row| row.status != Status::Deleted));
        return Ok(());
    }
    for (n, node) in bench.graph.nodes().iter().enumerate() {
        let row = &bench.record.resources[&node.id];
        prop_assert!(row.status.is_settled(), "{}: {:?}", node.id, row.status);
        let free = is_free(&bench, n);
        if node.row.is_nested_stack() {
            let child = format!("{}~{}", node.stack, node.row.logical_id);
            let under = |stack: &str| stack == child || stack.starts_with(&format!("{child}~"));
            let children = || bench.graph.nodes().iter().filter(|node| under(&node.stack));
            let any = |status| children().any(|child| bench.record.resources[&child.id].status == status);
            let want = match () {
                () if any(Status::Failed) => Status::Failed,
                () if any(Status::Skipped) => Status::Skipped,
                () if !free => Status::Blocked,
                () => Status::Deleted,
            };
            prop_assert_eq!(row.status, want, "{}", node.id);
            if let Some(digests) = bench.record.stacks.get(&child) {
                prop_assert_eq!(digests.removed, want == Status::Deleted);
            }
        } else if !row.has_reason(Code::Guarded) {
            // A preflight check waits for nothing, so it can fail a resource that would be blocked later.
            let failed_by_preflights = row.has_reason(Code::WorkerCrashed) && row.delete.wave == 0;
            // Its handler could empty a guarded resource.
            let is_guarded = |other: &crate::ResourceRecord| other.has_reason(Code::Guarded);
            let may_be_kept = node.row.resource_type == "Custom::Seed" && bench.record.resources.values().any(is_guarded);
            prop_assert!(
                (row.status == Status::Blocked) != free || failed_by_preflights || may_be_kept && row.status == Status::Blocked,
                "{}: {:?}, free {free}",
                node.id,
                row.status
            );
        }
    }
    Ok(())
}

fn config(cases: u32) -> ProptestConfig {
    ProptestConfig { cases, failure_persistence: None, ..ProptestConfig::default() }
}

proptest! {
    #![proptest_config(config(192))]

    #[test]
    fn every_run_ends_with_everything_settled(plan in plans(), luck in prop::collection::vec(any::<u8>(), 0..120)) {
        simulate(&plan, &luck, json!({"skipGuarded": true}))?;
    }

    #[test]
    fn a_run_without_preflights(plan in plans(), luck in prop::collection::vec(any::<u8>(), 0..120)) {
        simulate(&plan, &luck, json!({"deleteData": true, "removeProtection": true}))?;
    }

    #[test]
    fn a_guarded_run_deletes_everything_or_nothing_begins(plan in plans(), luck in prop::collection::vec(any::<u8>(), 0..120)) {
        simulate(&plan, &luck, json!({}))?;
    }
}
