use std::collections::{BTreeMap, BTreeSet};

use ebb_model::RunError;
use proptest::prelude::*;
use serde_json::json;

use super::*;
use crate::sweep::payload::Item;
use crate::sweep::testing::{NOW, Stack, begun, deployed_again, everything, selection, stack, sweep};

/// Runs all groups wave by wave. `ends` gives the result of a stack's teardown. Returns the names of the stacks in each wave.
fn run(stacks: &[Stack], dry_run: bool, ends: impl Fn(&str) -> RunResult) -> (Vec<Group>, Vec<Vec<String>>) {
    run_with_check(stacks, dry_run, ends, deployed_again(&[]))
}

fn run_with_check(
    stacks: &[Stack],
    dry_run: bool,
    ends: impl Fn(&str) -> RunResult,
    check: impl Fn(&str) -> Result<(), RunError>,
) -> (Vec<Group>, Vec<Vec<String>>) {
    let selection = selection(stacks, &everything());
    let sweep = sweep(everything(), dry_run);
    let mut waves: Vec<Vec<String>> = Vec::new();
    let mut groups = Vec::new();
    for number in 0..selection.groups() {
        let mut group = begun(Group::begin(&selection, number).advance(&[], dry_run), dry_run, &check);
        let mut at = 0;
        loop {
            let items = group.items(&sweep, 0);
            if items.is_empty() {
                break;
            }
            let name = |item: &Item| item.request["stack"].as_str().unwrap().to_owned();
            waves.resize(waves.len().max(at + 1), Vec::new());
            waves[at].extend(items.iter().map(name));
            let results: Vec<_> = items.iter().map(|item| StackResult::new(item.n, item.step, ends(&name(item)), "")).collect();
            group = begun(group.advance(&results, dry_run), dry_run, &check);
            at += 1;
        }
        groups.push(group);
    }
    waves.iter_mut().for_each(|wave| wave.sort());
    (groups, waves)
}

fn row<'a>(groups: &'a [Group], stack: &str) -> &'a GroupRow {
    groups.iter().flat_map(|group| &group.stacks).find(|row| row.stack == stack).unwrap()
}

/// The requests of each wave of a real sweep, in short. `check` gives the result of a stack's dry run, if there is one.
fn waves_of_a_cycle(stacks: &[Stack], check: impl Fn(&Item) -> Option<StackResult>) -> Vec<Vec<String>> {
    let (sweep, unchanged) = (sweep(everything(), false), deployed_again(&[]));
    let (mut group, mut results, mut waves) = (Group::begin(&selection(stacks, &everything()), 0), Vec::new(), Vec::new());
    let mut names = BTreeSet::new();
    loop {
        group = begun(group.advance(&results, false), false, &unchanged);
        let items = group.items(&sweep, 0);
        if items.is_empty() {
            assert!(group.stacks.iter().all(GroupRow::is_gone), "{group:?}");
            return waves;
        }
        assert!(items.len() <= MOST_ITEMS && items.iter().all(|item| names.insert(item.name.clone())));
        let is_check = |item: &Item| item.request["dryRun"] == true;
        let short = |item: &Item| {
            let with = if item.request.get("goesWith").is_some() { "together" } else { "alone" };
            format!("{} {}", item.request["stack"].as_str().unwrap(), if is_check(item) { "check" } else { with })
        };
        waves.push(BTreeSet::from_iter(items.iter().map(short)).into_iter().collect());
        let deleted = |item: &Item| Some(StackResult::new(item.n, item.step, RunResult::Deleted, ""));
        results = items.iter().filter_map(|item| if is_check(item) { check(item) } else { deleted(item) }).collect();
    }
}

fn passed(item: &Item) -> Option<StackResult> {
    Some(StackResult::new(item.n, item.step, RunResult::DryRun, ""))
}

#[test]
fn a_cycle_goes_together_only_after_a_clean_dry_run_of_each_stack() {
    let pair = [stack("A").reads_outputs(&["B"]), stack("B").reads_outputs(&["A"])];
    assert_eq!(waves_of_a_cycle(&pair, passed), [["A check", "B check"], ["A together", "B together"]]);
    for check_of_b in [Some((RunResult::DryRun, "1 resource holds data")), Some((RunResult::Refused, "")), None] {
        let check = |item: &Item| match item.request["stack"] == "B" {
            true => check_of_b.map(|(result, message)| StackResult::new(item.n, item.step, result, message)),
            false => passed(item),
        };
        assert_eq!(waves_of_a_cycle(&pair, check), [["A check", "B check"], ["A alone", "B alone"]], "{check_of_b:?}");
    }
}

#[test]
fn a_cycle_that_is_larger_than_a_wave_is_checked_whole_before_its_first_teardown() {
    let ring: Vec<Stack> = (0..7).map(|n| stack(&format!("S{n}")).reads_outputs(&[&format!("S{}", (n + 1) % 7)])).collect();
    let requests = waves_of_a_cycle(&ring, passed).concat();
    let kinds: Vec<&str> = requests.iter().map(|request| &request[3..]).collect();
    assert_eq!(kinds, [["check"; 7], ["together"; 7]].concat());
}

/// The producer's dry run would only say that the importer still exists.
#[test]
fn an_importer_in_a_cycle_goes_first_and_alone() {
    let pair = [stack("A").imports(&["B"]), stack("B").reads_outputs(&["A"])];
    assert_eq!(waves_of_a_cycle(&pair, passed), [["A check"], ["A alone"], ["B alone"]]);
}

fn three_chains() -> Vec<Stack> {
    vec![
        stack("Net"),
        stack("Db").imports(&["Net"]),
        stack("Web").imports(&["Db", "Net"]),
        stack("Job").reads_outputs(&["Net"]),
        stack("Other"),
        stack("OtherWeb").imports(&["Other"]),
        stack("Alone"),
    ]
}

#[test]
fn consumers_come_first_and_independent_stacks_at_the_same_time() {
    let (groups, waves) = run(&three_chains(), false, |_| RunResult::Deleted);
    assert_eq!(waves, [vec!["Alone", "Job", "OtherWeb", "Web"], vec!["Db", "Other"], vec!["Net"]]);
    assert_eq!(groups.len(), 3);
}

#[test]
fn a_failed_consumer_blocks_only_its_producers() {
    let (groups, waves) = run(&three_chains(), false, |name| if name == "Web" { RunResult::Partial } else { RunResult::Deleted });
    assert_eq!(waves, [vec!["Alone", "Job", "OtherWeb", "Web"], vec!["Other"]]);
    for (blocked, by) in [("Db", "Web in us-east-1"), ("Net", "Web in us-east-1")] {
        let row = row(&groups, blocked);
        assert_eq!((row.status, row.blocked_by.as_deref()), (Status::Blocked, Some(by)));
    }
    assert_eq!(row(&groups, "Job").result.as_ref().unwrap().result, RunResult::Deleted);
}

/// Someone else has torn it down in the meantime.
#[test]
fn a_consumer_that_does_not_exist_any_more_blocks_nothing() {
    let (_, waves) =
        run(&three_chains(), false, |name| if name == "Web" { RunResult::StackNotFound } else { RunResult::NothingToDo });
    assert_eq!(waves.last().unwrap(), &["Net"]);
}

/// A producer is always refused while its consumers exist, so that is no result.
#[test]
fn a_dry_run_checks_every_stack_after_its_consumers_however_they_end() {
    let ends = |name: &str| match name {
        "Net" | "Db" | "Other" => RunResult::ActiveImports,
        "Alone" => RunResult::Refused,
        _ => RunResult::DryRun,
    };
    let (groups, waves) = run(&three_chains(), true, ends);
    assert_eq!(waves, [vec!["Alone", "Job", "OtherWeb", "Web"], vec!["Db", "Other"], vec!["Net"]]);
    let net = row(&groups, "Net").result.as_ref().unwrap();
    assert_eq!(net.result, RunResult::DryRun);
    assert!(net.message.as_ref().unwrap().contains("when the stacks that import from it are deleted"));
    assert_eq!(row(&groups, "Alone").result.as_ref().unwrap().result, RunResult::Refused);
}

/// Missing results, and those of another step, do not count as a success.
#[test]
fn a_teardown_without_a_result_has_failed() {
    let selection = selection(&[stack("Net"), stack("Web").imports(&["Net"])], &everything());
    let first = begun(Group::begin(&selection, 0).advance(&[], false), false, deployed_again(&[]));
    let late = StackResult::new(0, first.step + 1, RunResult::Deleted, "");
    for results in [vec![], vec![late]] {
        let group = first.clone().advance(&results, false);
        assert_eq!((group.stacks[0].status, group.stacks[1].status), (Status::Ended, Status::Blocked));
    }
}

#[test]
fn a_wave_starts_five_teardowns_at_most() {
    let mut stacks: Vec<Stack> = (0..12).map(|n| stack(&format!("Web{n:02}")).imports(&["Net"])).collect();
    stacks.push(stack("Net"));
    let (_, waves) = run(&stacks, false, |_| RunResult::Deleted);
    assert_eq!(waves.iter().map(Vec::len).collect::<Vec<_>>(), [5, 5, 2, 1]);
}

/// A stack that waits inside a wave could be deployed again after the check of its state.
#[test]
fn a_wave_starts_as_many_as_the_machine_runs_at_once() {
    let machine = include_str!("../../../../../infra/sweep.asl.json");
    assert!(machine.contains(&format!(r#""MaxConcurrency": {MOST_ITEMS},"#)));
}

#[test]
fn a_stack_that_was_deployed_again_is_refused_and_blocks_only_its_producers() {
    let (groups, waves) = run_with_check(&three_chains(), false, |_| RunResult::Deleted, deployed_again(&["Web"]));
    assert_eq!(waves, [vec!["Alone", "Job", "OtherWeb"], vec!["Other"]]);
    let web = row(&groups, "Web");
    let result = web.result.as_ref().unwrap();
    assert_eq!((web.status, result.result, result.step), (Status::Ended, RunResult::Refused, 1));
    assert_eq!(result.message.as_deref(), Some("the stack was deployed again, or torn down in part, after it was chosen"));
    for blocked in ["Db", "Net"] {
        let row = row(&groups, blocked);
        assert_eq!((row.status, row.blocked_by.as_deref()), (Status::Blocked, Some("Web in us-east-1")));
    }
}

#[test]
fn a_stack_that_was_deployed_again_while_it_waited_for_its_consumers_is_refused() {
    let (groups, waves) = run_with_check(&three_chains(), false, |_| RunResult::Deleted, deployed_again(&["Net"]));
    assert_eq!(waves, [vec!["Alone", "Job", "OtherWeb", "Web"], vec!["Db", "Other"]]);
    assert_eq!(row(&groups, "Net").result.as_ref().unwrap().result, RunResult::Refused);
    assert_eq!(row(&groups, "Db").result.as_ref().unwrap().result, RunResult::Deleted);
}

/// Otherwise a wave in which all stacks are refused would end the group.
#[test]
fn a_refused_stack_leaves_its_place_in_the_wave_to_the_next_one() {
    let stacks: Vec<Stack> =
        (0..12).map(|n| stack(&format!("Web{n:02}")).reads_outputs(&["Net"])).chain([stack("Net")]).collect();
    let again = ["Web00", "Web01", "Web02", "Web03", "Web04", "Web05", "Web06"];
    let (groups, waves) = run_with_check(&stacks, false, |_| RunResult::Deleted, deployed_again(&again));
    assert_eq!(waves, [vec!["Web07", "Web08", "Web09", "Web10", "Web11"]]);
    assert_eq!(row(&groups, "Net").status, Status::Blocked);
}

#[test]
fn a_dry_run_reports_a_stack_that_was_deployed_again_and_blocks_nothing() {
    let (groups, waves) = run_with_check(&three_chains(), true, |_| RunResult::DryRun, deployed_again(&["Web"]));
    assert_eq!(waves, [vec!["Alone", "Db", "Job", "OtherWeb"], vec!["Net", "Other"]]);
    assert_eq!(row(&groups, "Web").result.as_ref().unwrap().result, RunResult::Refused);
}

/// An older state, or one without a time, is a change, too: someone may have restored it.
#[test]
fn a_stack_is_refused_if_its_state_or_a_nested_state_has_changed() {
    let child = stack("Web~Nested").with("parentStack", "Web".into()).with("lastModified", 7.into());
    let selection = selection(&[stack("Web").with("lastModified", 5.into()), child], &everything());
    let group = Group::begin(&selection, 0);
    let row = &group.stacks[0];
    assert_eq!(
        row.written,
        BTreeMap::from([("Web".into(), Some(Instant::from_millis(5))), ("Web~Nested".into(), Some(Instant::from_millis(7)))])
    );
    assert_eq!(
        (row.unchanged("Web", Some(Instant::from_millis(5))), row.unchanged("Web~Nested", Some(Instant::from_millis(7)))),
        (Ok(()), Ok(()))
    );
    for (state, now) in [("Web", Some(7)), ("Web", Some(4)), ("Web", None), ("Web~Nested", Some(8)), ("Web~Other", None)] {
        assert_eq!(
            row.unchanged(state, now.map(Instant::from_millis)).unwrap_err().run_result,
            RunResult::Refused,
            "{state} {now:?}"
        );
    }
    assert_eq!(row.unchanged("Web", Some(NOW)), Err(ebb_model::request::run::deployed_again(Some(NOW))));
}

/// The teardown compares it again when it has the lock.
#[test]
fn a_teardown_gets_the_time_of_the_state_when_the_stack_was_chosen() {
    let stacks = [stack("Web").with("lastModified", 5.into()), stack("Old").with("lastModified", "long ago".into())];
    let selection = selection(&stacks, &everything());
    let reported: Vec<(String, Value)> = (0..selection.groups())
        .flat_map(|n| {
            begun(Group::begin(&selection, n).advance(&[], false), false, deployed_again(&[]))
                .items(&sweep(everything(), false), 0)
        })
        .map(|item| (item.request["stack"].as_str().unwrap().to_owned(), item.request["expectedLastModified"].clone()))
        .collect();
    assert_eq!(reported, [("Old".into(), 0.into()), ("Web".into(), 5.into())]);
}

/// Names of executions are unique in an account for 90 days, at most 80 characters long, and plain.
#[test]
fn every_execution_has_a_unique_name() {
    let long = "L".repeat(300);
    let stacks = [stack(&format!("{long}1")), stack(&format!("{long}2")), stack("Short")];
    let selection = selection(&stacks, &everything());
    let sweep = sweep(everything(), false);
    let mut names = BTreeSet::new();
    for group in 0..selection.groups() {
        for item in begun(Group::begin(&selection, group).advance(&[], false), false, deployed_again(&[])).items(&sweep, 0) {
            assert!(item.name.len() <= 80 && item.name.starts_with("20260815T093012123Z-1a2b3c4d-0."), "{}", item.name);
            names.insert(item.name);
        }
    }
    assert_eq!(names.len(), 3);
    assert!(names.contains("20260815T093012123Z-1a2b3c4d-0.2-Short"), "{names:?}");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 128, failure_persistence: None, ..ProptestConfig::default() })]

    /// For any imports and any failures: a producer begins only after all its consumers are deleted, and a failure blocks only
    /// the stacks that it reaches.
    #[test]
    fn no_producer_begins_before_its_consumers_are_deleted(
        imports in prop::collection::vec((0usize..14, 0usize..14), 0..30),
        fails in prop::collection::btree_set(0usize..14, 0..4),
        again in prop::collection::btree_set(0usize..14, 0..3),
    ) {
        let name = |n: usize| format!("S{n:02}");
        // A stack imports only from smaller numbers, so that there are no cycles.
        let imports: BTreeSet<(usize, usize)> = imports.into_iter().filter(|(a, b)| a > b).collect();
        let stacks: Vec<Stack> = (0..14).map(|n| {
            let from: Vec<String> = imports.iter().filter(|(a, _)| *a == n).map(|(_, b)| name(*b)).collect();
            stack(&name(n)).imports(&from.iter().map(String::as_str).collect::<Vec<_>>())
        }).collect();
        let failing: BTreeSet<String> = fails.iter().map(|n| name(*n)).collect();
        let deployed: Vec<String> = again.iter().map(|n| name(*n)).collect();
        let check = deployed_again(&deployed.iter().map(String::as_str).collect::<Vec<_>>());
        let ends = |stack: &str| if failing.contains(stack) { RunResult::Partial } else { RunResult::Deleted };
        let (groups, waves) = run_with_check(&stacks, false, ends, check);
        prop_assert!(!waves.iter().flatten().any(|stack| deployed.contains(stack)));
        let begun: BTreeMap<&str, usize> = waves.iter().enumerate().flat_map(|(at, wave)| wave.iter().map(move |s| (s.as_str(), at))).collect();
        for (consumer, producer) in &imports {
            let (consumer, producer) = (name(*consumer), name(*producer));
            if let Some(at) = begun.get(producer.as_str()) {
                prop_assert!(begun.get(consumer.as_str()).is_some_and(|before| before < at));
                prop_assert!(!failing.contains(&consumer));
            }
        }
        // Through imports, a failed stack or one that was deployed again reaches these.
        let mut blocked = BTreeSet::new();
        for n in (0..14).rev() {
            let stays = |a: usize| blocked.contains(&a) || fails.contains(&a) || again.contains(&a);
            if imports.iter().any(|(a, b)| *b == n && stays(*a)) {
                blocked.insert(n);
            }
        }
        for row in groups.iter().flat_map(|group| &group.stacks) {
            let n: usize = row.stack[1..].parse().unwrap_or(99);
            prop_assert_eq!(row.status == Status::Blocked, blocked.contains(&n), "{}", row.stack);
            prop_assert!(row.status != Status::Waiting && row.status != Status::Running);
        }
    }
}

/// The check can read this request. It has the options of the sweep and no others.
#[test]
fn a_stack_is_torn_down_by_a_plain_request() {
    let mut sweep = sweep(everything(), false);
    sweep.options.lock_wait = 30;
    sweep.options.delete_data = true;
    let mut row = Group::begin(&selection(&[stack("Orders").in_region("us-west-2")], &everything()), 0).stacks.remove(0);
    row.written = [
        ("Orders".to_owned(), Some(Instant::from_millis(1_786_786_212_123))),
        ("Orders~Nested".to_owned(), Some(Instant::from_millis(7))),
    ]
    .into();
    let request = row.request(&sweep, 0, &[]);
    assert_eq!(
        request,
        json!({
            "stack": "Orders", "region": "us-west-2", "confirm": "Orders", "bucket": "states", "prefix": "cdkd", "deleteData": true,
            "lockWait": 30, "expectedLastModified": 1_786_786_212_123u64, "AWS_STEP_FUNCTIONS_STARTED_BY_EXECUTION_ID": sweep.execution,
        })
    );
    let read = ebb_model::Request::parse(&request.to_string()).unwrap();
    assert_eq!((&read.options, read.expected_last_modified), (&sweep.options, Some(Instant::from_millis(1_786_786_212_123))));

    sweep.dry_run = true;
    sweep.locations[0].target =
        Some(ebb_model::Target { role_arn: "arn:aws:iam::210987654321:role/t".into(), external_id: Some("ab".into()) });
    row.written = [("Orders".to_owned(), None)].into();
    let read = ebb_model::Request::parse(&row.request(&sweep, 0, &[]).to_string()).unwrap();
    assert_eq!(
        (read.dry_run, read.expected_last_modified),
        (true, Some(Instant::EPOCH)),
        "a state without a time must still have none"
    );
    assert_eq!(read.target, sweep.locations[0].target);
}
