//! An older `ebb` understands a newer installation.

use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::{parsed, released};
use crate::record::leftovers::Kind;
use crate::sweep::excluded::Problem;
use crate::sweep::summary::{NoResult, Outlook, StackEnd, SweepOutput};
use crate::tell::client::{
    Attention, History, Keeping, Leftovers, PlannedStacks, Reply, RunKind, RunProgress, Stacks, Standing, StartedBy, SweepEntry,
    Wait,
};
use crate::tell::schedule::{ListedSchedule, Starts};
use crate::{RunResult, Status};

/// Compiles only while each enum has exactly these variants.
macro_rules! closed {
    ($($name:ident: $($variant:ident)+;)+) => {
        $(const _: fn(&$name) = |value| match value { $($name::$variant { .. } => {})+ };)+
    };
}

// The `ebb` of 0.2.0 cannot read an answer that has any other value in a field of these types. So do not extend this list: keep a
// value that fits, and put the finer one into a new field. The installation never sends `Unknown`.
closed! {
    Attention: Open Spared Mended TriedAgain Gone DeployedAgain Settled;
    Keeping: Kept KeptLonger TooLate;
    Kind: Retained Orphan FinalSnapshot Backups PendingDeletion LogGroup;
    NoResult: Blocked ResultUnknown NotStarted;
    Outlook: Goes Partly Refused Waits Unchecked;
    Problem: UnreadableState UnreadableDate UnreadableLifetime PartlyTagged NeedsCdkd StillNeeded Cycle NeedsTeardown
        RetainedNotAllowed Unknown;
    RunKind: Teardown Sweep;
    RunResult: Deleted LeftoversDeleted Empty NothingToDo DryRun Partial LockLost StateConflict RunRecordLost LedgerNotDeletable
        ActiveImports Interrupted InvalidRequest StackNotFound BucketNotFound AccessDenied MalformedState UnsupportedVersion
        RegionMismatch CircularDependency NestedChild Refused LockHeld LockError Error;
    StackEnd: Teardown NoResult;
    Standing: Unreadable Locked Kept Protected NeedsCdkd DeletedInPart Unknown;
    StartedBy: Sweep Schedule Account Command Dashboard;
    Starts: Teardown Sweep Unknown;
    Status: Waiting InFlight InProgress Deleted Retained Skipped Failed Blocked;
    SweepEntry: Chosen Problem;
    Wait: Lock Pause;
}

/// A recording of 0.2.0 below `root`, with a value that no release knows at each of the `pointers`.
fn newer<T: DeserializeOwned>(file: &str, root: &str, pointers: &[&str]) -> T {
    let (folder, _) = file.split_once('/').unwrap();
    let mut answer = parsed(&released(folder)[&format!("2b5cde8/{file}")]).pointer(root).unwrap().clone();
    pointers.iter().for_each(|pointer| *answer.pointer_mut(pointer).unwrap() = "Novel".into());
    serde_json::from_value(answer).unwrap()
}

fn read<T: DeserializeOwned>(json: Value) -> T {
    serde_json::from_value(json).unwrap()
}

#[test]
fn an_unknown_value_in_a_sweep_hides_no_stack_and_is_no_success() {
    let pointers = ["/stacks/0/plan/outlook", "/stacks/1/result", "/excluded/0/problem"];
    let output: SweepOutput = newer("executions/sweep-plan.json", "/output", &pointers);
    assert_eq!((output.counts.chosen, output.stacks[0].plan.outlook), (2, Some(Outlook::Unchecked)));
    assert_eq!((output.stacks[1].is_done(), output.excluded[0].problem), (false, Some(Problem::Unknown)));
    let planned: PlannedStacks = newer("command/calls.json", "/sweep-plan/reply/answer", &pointers);
    assert_eq!((planned.stacks.len(), planned.excluded.len()), (2, 1));
    assert_eq!(read::<StackEnd>(json!("Blocked")), StackEnd::NoResult(NoResult::Blocked));
}

#[test]
fn an_unknown_value_in_the_history_needs_attention() {
    let pointers = ["/runs/0/kind", "/runs/0/result", "/runs/0/attention/is", "/runs/0/startedBy/is", "/runs/0/stacks/0/entry"];
    let history: History = newer("command/calls.json", "/history/reply/answer", &pointers);
    let run = &history.runs[0];
    assert_eq!((run.result, run.is_open(), &run.started_by, &run.stacks[0].entry), (Some(RunResult::Error), true, &None, &None));
}

#[test]
fn an_unknown_kind_of_leftover_is_named_beside_the_others() {
    let list: Leftovers = newer("command/outputs.json", "/leftovers/lines/0", &["/leftovers/1/kind"]);
    assert_eq!((list.leftovers.len(), list.errors), (3, vec!["only a newer `ebb` can read 1 leftover".to_owned()]));
}

#[test]
fn the_other_answers_accept_unknown_values() {
    let stack = json!({"stack": "Shop", "region": "r", "status": [{"is": "novel", "why": 7}]});
    let list: Stacks = read(json!({"account": "1", "bucket": "b", "prefix": "p", "stacks": [stack]}));
    assert_eq!(list.stacks[0].status, [Standing::Unknown]);
    let progress: RunProgress = read(json!({"resources": [{"id": "Shop/A", "type": "T", "status": "novel"}]}));
    assert_eq!(progress.resources[0].status, Status::Waiting);
    assert_eq!(newer::<ListedSchedule>("command/outputs.json", "/schedule-show/lines/0", &["/starts"]).starts, Starts::Unknown);
    let reply: Reply<Value> = read(json!({"error": {"runResult": "Novel", "message": "why"}}));
    assert_eq!(reply, Reply::Error(RunResult::Error.because("why")));
}
