use ebb_engine::stack_order::group::Group;
use ebb_engine::sweep::Select;
use ebb_engine::sweep::payload::{Selected, StackResult};
use ebb_engine::sweep::summary::{
    Counts, Estimate, LocationOutcome, MAX_OUTPUT, NoResult, REPORT_VERSION, StackEnd, StackReport, SweepOutput, SweepReport,
};
use ebb_engine::sweep::testing::{Stack, begun, deployed_again, everything, selection, stack, sweep};
use ebb_model::cause::warning::{Warning, Warnings};
use ebb_model::{RunResult, WarningKind, text};
use serde_json::{Value, json};

use crate::report::sweep::sweep_page;
use crate::view::{Length, ResultView};

fn swept(stacks: &[Stack], ends: impl Fn(&str) -> RunResult, dry_run: bool) -> LocationOutcome {
    swept_by(stacks, &everything(), |name: &str| StackResult::new(0, 0, ends(name), "because"), dry_run)
}

fn swept_by(stacks: &[Stack], select: &Select, ends: impl Fn(&str) -> StackResult, dry_run: bool) -> LocationOutcome {
    let selection = selection(stacks, select);
    let sweep = sweep(select.clone(), dry_run);
    let groups: Vec<Group> = (0..selection.groups())
        .map(|number| {
            let plan = deployed_again(&[]);
            let mut group = begun(Group::begin(&selection, number).advance(&[], dry_run), dry_run, &plan);
            while !group.items(&sweep, 0).is_empty() {
                let items = group.items(&sweep, 0);
                let results: Vec<StackResult> = items
                    .iter()
                    .map(|item| StackResult { n: item.n, step: item.step, ..ends(item.request["stack"].as_str().unwrap()) })
                    .collect();
                group = begun(group.advance(&results, dry_run), dry_run, &plan);
            }
            group
        })
        .collect();
    let bucket_location = sweep.locations[0].bucket_location.clone();
    let selected = Selected {
        bucket_location,
        chosen: selection.chosen.len(),
        excluded: selection.excluded.len(),
        groups: selection.groups(),
        ..Selected::default()
    };
    LocationOutcome { selected, read: Some((selection, groups)), reported: true }
}

fn unreadable(error: RunResult) -> LocationOutcome {
    LocationOutcome { selected: Selected::failed(1, &error.because("no")), read: None, reported: false }
}

fn pair() -> [Stack; 3] {
    [stack("Net"), stack("Web").imports(&["Net"]), stack("Alone")]
}

fn names(output: &SweepOutput) -> Vec<(&str, StackEnd)> {
    output.stacks.iter().map(|stack| (stack.stack.as_str(), stack.result)).collect()
}

/// The notification reads the output back as the same type.
#[test]
fn an_output_reads_back_as_written() {
    let ends = |name: &str| if name == "Web" { RunResult::LockHeld } else { RunResult::Deleted };
    for dry_run in [false, true] {
        let output = SweepOutput::from_outcomes(
            &sweep(everything(), dry_run),
            &[swept(&pair(), ends, dry_run), unreadable(RunResult::AccessDenied)],
        );
        let json = serde_json::to_string(&output).unwrap();
        assert_eq!(serde_json::from_str::<SweepOutput>(&json).unwrap(), output, "{json}");
    }
}

#[test]
fn a_sweep_that_deleted_all_stacks_names_its_reports() {
    let sweep = sweep(everything(), false);
    let output = SweepOutput::from_outcomes(&sweep, &[swept(&pair(), |_| RunResult::Deleted, false)]);
    assert_eq!((output.result, output.message.as_str()), (RunResult::Deleted, "3 stacks deleted"));
    assert_eq!(output.counts, Counts { chosen: 3, deleted: 3, ..Counts::default() });
    let location = &output.locations[0];
    let folder = "ebb/sweeps/cdkd/20260815T093012123Z-1a2b3c4d.0";
    assert_eq!(location.selection.as_deref(), Some(&*format!("s3://states/{folder}/selection.json")));
    let report = location.report.as_ref().unwrap();
    assert_eq!(report.json.as_deref(), Some(&*format!("s3://states/{folder}/report.json")));
    assert_eq!(
        report.url.as_deref(),
        Some(&*format!("https://us-east-1.console.aws.amazon.com/s3/object/states?region=us-east-1&prefix={folder}/report.html"))
    );
    let output = SweepOutput::from_outcomes(&sweep, &[swept(&[], |_| RunResult::Deleted, false)]);
    assert_eq!((output.result, output.message.as_str()), (RunResult::NothingToDo, "there was no stack to choose"));
}

#[test]
fn every_end_of_a_sweep_has_its_own_message() {
    let none = Select { stacks: vec!["Other".into()], ..Select::default() };
    let gone = |_: &str| StackResult::new(0, 0, RunResult::Deleted, "");
    let planned =
        |name: &str| StackResult { guarded: Some(usize::from(name == "Web")), ..StackResult::new(0, 0, RunResult::DryRun, "") };
    type Ends<'a> = &'a dyn Fn(&str) -> StackResult;
    let cases: [(&Select, bool, Ends<'_>, usize, RunResult, &str); 5] = [
        (&none, false, &gone, 0, RunResult::NothingToDo, "none of 4 stacks was chosen"),
        (&none, false, &gone, 1, RunResult::Partial, "none of 4 stacks was chosen: 1 location could not be read"),
        (&none, true, &planned, 0, RunResult::DryRun, "none of 4 stacks was chosen; nothing was changed"),
        (
            &none,
            true,
            &planned,
            2,
            RunResult::DryRun,
            "none of 4 stacks was chosen: 2 locations could not be read; nothing was changed",
        ),
        (
            &everything(),
            true,
            &planned,
            1,
            RunResult::DryRun,
            "3 stacks: 1 would be deleted, 1 would be refused because of protected resources or data, 1 would stay for a lock or another stack, 1 location could not be read; nothing was changed",
        ),
    ];
    for (select, dry_run, ends, unread, result, message) in cases {
        let mut locations = vec![swept_by(&pair(), select, ends, dry_run)];
        locations.extend((0..unread).map(|_| unreadable(RunResult::AccessDenied)));
        let output = SweepOutput::from_outcomes(&sweep(select.clone(), dry_run), &locations);
        assert_eq!((output.result, output.message.as_str()), (result, message));
    }
}

/// The advice after a dry run is the exact change of its input.
#[test]
fn a_dry_run_puts_a_stack_that_would_be_refused_first() {
    let planned =
        |name: &str| StackResult { guarded: Some(usize::from(name == "Net")), ..StackResult::new(0, 0, RunResult::DryRun, "") };
    let location = swept_by(&pair(), &everything(), planned, true);
    let mut sweep = sweep(everything(), true);
    let output = SweepOutput::from_outcomes(&sweep, std::slice::from_ref(&location));
    assert_eq!((output.guarded, output.stacks[0].stack.as_str()), (1, "Net"));
    let next_step = output.next_step.unwrap();
    assert!(
        next_step.contains(r#""confirm": "old-previews" instead of "dryRun": true and add "skipGuarded": true"#),
        "{next_step}"
    );
    assert!(next_step.ends_with("the message of their stack names it"), "{next_step}");
    sweep.denied_options = vec!["deleteData".into(), "removeProtection".into()];
    let next_step = SweepOutput::from_outcomes(&sweep, std::slice::from_ref(&location)).next_step.unwrap();
    assert!(next_step.ends_with(r#"add "skipGuarded": true"#), "{next_step}");
    sweep.options.skip_guarded = true;
    let output = SweepOutput::from_outcomes(&sweep, &[location]);
    assert_eq!(output.message, "3 stacks: 2 would be deleted, 1 would be deleted in part; nothing was changed");
    assert_eq!((output.guarded, output.partly, output.stacks[0].stack.as_str()), (0, 1, "Net"));
}

/// A log group whose stream is retained stays in the real run, so its stack is not reported as deleted as a whole.
#[test]
fn a_dry_run_names_the_stacks_that_would_stay_in_part() {
    let blocked = |name: &str| ebb_engine::stored::record::Counts {
        retained: 1,
        blocked: usize::from(name == "Net"),
        ..Default::default()
    };
    let planned = |name: &str| StackResult {
        guarded: Some(0),
        counts: Some(blocked(name)),
        ..StackResult::new(0, 0, RunResult::DryRun, "")
    };
    let output = SweepOutput::from_outcomes(&sweep(everything(), true), &[swept_by(&pair(), &everything(), planned, true)]);
    assert_eq!(output.message, "3 stacks: 2 would be deleted, 1 would be deleted in part; nothing was changed");
    assert!(output.next_step.unwrap().starts_with("the reports say which resources would not be deleted"));
    assert_eq!((output.guarded, output.partly), (0, 1));
    let [first, others @ ..] = &output.stacks[..] else { panic!("no stacks") };
    assert_eq!((first.stack.as_str(), first.plan.left, first.is_done()), ("Net", Some(1), false));
    assert!(others.iter().all(|stack| stack.is_done() && stack.plan.left == Some(0)));
}

/// Deletes had begun there, so "refused", which means that nothing was deleted, would be wrong.
#[test]
fn a_location_whose_result_cannot_be_read_any_more_is_not_called_refused() {
    let swept = swept(&pair(), |_| RunResult::Deleted, false);
    let location = LocationOutcome { selected: swept.selected.not_read("AccessDenied", "no"), read: None, reported: false };
    let output = SweepOutput::from_outcomes(&sweep(everything(), false), &[location]);
    assert_eq!(
        (output.result, output.message.as_str()),
        (RunResult::Partial, "3 stacks: 3 not started, or without a known result, 1 location could not be read")
    );
}

#[test]
fn stacks_that_are_not_deleted_come_first_with_a_reason() {
    let ends = |name: &str| if name == "Web" { RunResult::LockHeld } else { RunResult::Deleted };
    let output = SweepOutput::from_outcomes(&sweep(everything(), false), &[swept(&pair(), ends, false)]);
    assert_eq!((output.result, output.exit_code), (RunResult::Partial, 2));
    assert_eq!(output.message, "3 stacks: 1 deleted, 1 refused, 1 blocked by a stack that is not deleted");
    let teardown = StackEnd::Teardown;
    assert_eq!(
        names(&output),
        [
            ("Web", teardown(RunResult::LockHeld)),
            ("Net", StackEnd::NoResult(NoResult::Blocked)),
            ("Alone", teardown(RunResult::Deleted))
        ]
    );
    assert_eq!(output.stacks[0].message.as_deref(), Some("because"));
    assert_eq!(output.stacks[1].message.as_deref(), Some("Web in us-east-1 imports from it and is not deleted"));
}

/// An account that cannot be reached does not hide what was done in the others.
#[test]
fn a_sweep_is_partial_if_one_location_cannot_be_read_and_fails_if_none_can() {
    let sweep = sweep(everything(), false);
    let output =
        SweepOutput::from_outcomes(&sweep, &[swept(&pair(), |_| RunResult::Deleted, false), unreadable(RunResult::AccessDenied)]);
    assert_eq!(
        (output.result, output.message.as_str()),
        (RunResult::Partial, "3 stacks: 3 deleted, 1 location could not be read")
    );
    assert_eq!(output.locations[0].error.as_deref(), Some("AccessDenied"), "it comes first");
    let output = SweepOutput::from_outcomes(&sweep, &[unreadable(RunResult::BucketNotFound)]);
    assert_eq!(
        (output.result, output.message.as_str()),
        (RunResult::BucketNotFound, "no stacks could be chosen in account 123456789012: no")
    );
    let output = SweepOutput::from_outcomes(&sweep, &[unreadable(RunResult::AccessDenied), unreadable(RunResult::AccessDenied)]);
    assert_eq!(output.message, "no stacks could be chosen in 2 locations; the first is account 123456789012: no");
}

/// The values come from the request.
#[test]
fn a_location_that_cannot_be_read_is_reported_with_its_account_regions_and_bucket() {
    let mut sweep = sweep(everything(), false);
    let target = ebb_model::Target { role_arn: "arn:aws:iam::210987654321:role/t".into(), external_id: Some("hunter2".into()) };
    let select = Select { regions: vec!["eu-west-1".into(), "us-east-1".into()], ..everything() };
    let other = ebb_engine::sweep::Location {
        target: Some(target),
        bucket: Some("theirs".into()),
        select,
        bucket_location: None,
        ..sweep.locations[0].clone()
    };
    sweep.locations.push(other);
    let output =
        SweepOutput::from_outcomes(&sweep, &[swept(&pair(), |_| RunResult::Deleted, false), unreadable(RunResult::AccessDenied)]);
    let location = &output.locations[0];
    assert_eq!((location.error.as_deref(), location.message.as_deref()), (Some("AccessDenied"), Some("no")));
    assert_eq!(location.place(), "account 210987654321, regions eu-west-1 us-east-1, bucket theirs, prefix cdkd");
    assert!(!serde_json::to_string(&output).unwrap().contains("hunter2"));
    assert_eq!(output.stacks[0].account, "123456789012");
}

/// The stack was chosen, but its result is unknown.
#[test]
fn a_stack_without_a_record_is_not_called_deleted() {
    let mut location = swept(&pair(), |_| RunResult::Deleted, false);
    location.read.as_mut().unwrap().1.remove(0);
    let output = SweepOutput::from_outcomes(&sweep(everything(), false), &[location]);
    assert_eq!((output.result, output.counts.waiting), (RunResult::Partial, 1));
    assert_eq!(output.stacks[0].result, StackEnd::NoResult(NoResult::NotStarted));
    assert_eq!(output.stacks[0].message.as_deref(), Some("the sweep ended before this teardown: start the sweep again"));
}

/// Such a stack may be deleted or not.
#[test]
fn a_teardown_without_a_known_result_is_reported_as_such() {
    let selection = selection(&[stack("Alone")], &everything());
    let groups = vec![begun(Group::begin(&selection, 0).advance(&[], false), false, deployed_again(&[]))];
    let selected = Selected { chosen: 1, groups: 1, ..Selected::default() };
    let location = LocationOutcome { selected, read: Some((selection, groups)), reported: true };
    let output = SweepOutput::from_outcomes(&sweep(everything(), false), &[location]);
    assert_eq!((output.result, output.stacks[0].result), (RunResult::Partial, StackEnd::NoResult(NoResult::ResultUnknown)));
    assert_eq!(output.message, "1 stack: 1 not started, or without a known result");
}

#[test]
fn a_dry_run_reports_the_order_the_plans_and_the_time() {
    let ends = |name: &str| if name == "Alone" { RunResult::Refused } else { RunResult::DryRun };
    let output = SweepOutput::from_outcomes(&sweep(everything(), true), &[swept(&pair(), ends, true)]);
    assert_eq!(output.result, RunResult::DryRun);
    assert_eq!(output.estimate, Some(Estimate { longest_chain_seconds: 20, one_by_one_seconds: 30 }));
    let net = output.stacks.iter().find(|stack| stack.stack == "Net").unwrap();
    assert_eq!((net.level, &net.after[..], net.plan.forecast.seconds), (1, &["Web".to_owned()][..], 10));
    assert_eq!(names(&output)[0], ("Alone", StackEnd::Teardown(RunResult::Refused)));
}

/// A Cause holds 32 KiB. The output counts what does not fit, and the report has it.
#[test]
fn a_large_output_is_cut_and_counts_what_it_lacks() {
    let stacks: Vec<Stack> = (0..400).map(|n| stack(&format!("Preview-{n:03}"))).collect();
    let location = swept(&stacks, |_| RunResult::Partial, false);
    let sweep = sweep(everything(), false);
    assert_eq!(SweepReport::from_outcome(&sweep, &location).unwrap().stacks.len(), 400);
    let output = SweepOutput::from_outcomes(&sweep, &[location]);
    assert!(serde_json::to_string(&output).unwrap().len() <= MAX_OUTPUT);
    let shown = output.stacks.len();
    assert!(shown > 30, "{shown}");
    assert_eq!((output.more["stacks"], output.counts.failed), (400 - shown, 400));
}

#[test]
fn many_stacks_with_one_problem_are_all_counted_and_hide_no_other_problem() {
    let stacks: Vec<Stack> = (0..200).map(|n| stack(&format!("Preview-{n:03}"))).collect();
    let ends = |name: &str| if name == "Preview-199" { RunResult::Error } else { RunResult::Refused };
    let output = SweepOutput::from_outcomes(&sweep(everything(), false), &[swept(&stacks, ends, false)]);
    assert!(output.more["stacks"] > 50);
    let view = ResultView::from_sweep(&output, &json!({}), None, Length::Mail);
    assert_eq!(view.problems.iter().map(|group| &group.title).collect::<Vec<_>>(), ["Refused: 199 stacks", "Failed"]);
    assert_eq!(view.problems[0].entries[0].text, " and 179 more, which the report lists");
}

/// The warnings that people read after a plan of 13 stacks, each of which has one.
fn warned(warning: impl Fn(&str) -> (WarningKind, String)) -> Vec<String> {
    let stacks: Vec<Stack> = (10..23).map(|n| stack(&format!("M{n}"))).collect();
    let ends = |name: &str| {
        let (kind, text) = warning(name);
        StackResult { warnings: Warnings::from_iter([Warning { kind, text }]), ..StackResult::new(0, 0, RunResult::DryRun, "") }
    };
    let output = SweepOutput::from_outcomes(&sweep(everything(), true), &[swept_by(&stacks, &everything(), ends, true)]);
    ResultView::from_sweep(&output, &json!({}), None, Length::Terminal).warnings
}

#[test]
fn warnings_are_grouped_before_they_are_cut_and_one_about_another_stack_is_first() {
    let after = |routine: WarningKind| {
        warned(|name| {
            if name == "M22" { (WarningKind::OtherStack, "Reporting names it".into()) } else { (routine, format!("of {name}")) }
        })
    };
    let names = "M10 in us-east-1, M11 in us-east-1, M12 in us-east-1 and 9 more: the next deployment of each will fail at a retained \
                 name. `ebb restore` says what can come back.";
    assert_eq!(after(WarningKind::RetainedNames), ["M22 in us-east-1: Reporting names it.", names]);
    let different = after(WarningKind::General);
    assert_eq!([&different[0], &different[11]], ["M22 in us-east-1: Reporting names it.", "The report has 2 more warnings."]);
    let vital = warned(|name| (WarningKind::LostData, format!("of {name}")));
    assert_eq!(vital[10], "The report has 3 more warnings about other stacks or about data.");
}

#[test]
fn a_sweep_of_leftovers_says_of_which_stack_it_has_deleted_nothing_and_why() {
    let ends = |name: &str| {
        let counts = json!({"deleted": u8::from(name == "Tidy"), "retained": 1});
        let output = Some(
            json!({"result": "LeftoversDeleted", "counts": counts, "message": "a table needs Key", "stillInAws": {"key": 1}}),
        );
        StackResult::read(&ebb_engine::sweep::payload::ReadResultRequest { n: 0, step: 0, output, error: None, cause: None })
    };
    let output = SweepOutput::from_outcomes(
        &sweep(everything(), false),
        &[swept_by(&[stack("Keys"), stack("Tidy")], &everything(), ends, false)],
    );
    let view = ResultView::from_sweep(&output, &json!({"onlyLeftovers": true}), None, Length::Terminal);
    assert_eq!([view.stacks[0].words, view.stacks[1].words], ["no leftover could be deleted", "leftovers deleted"]);
    let [why] = &view.problems[0].entries[..] else { panic!("{view:?}") };
    assert_eq!([&why.stacks, &why.details[0]], ["Keys", "A table needs Key."]);
}

/// One stack of each end, another that was not chosen, and a warning.
fn report(dry_run: bool) -> SweepReport {
    let select = Select { names: vec!["*".into()], exclude: vec!["Keep*".into()], ..Select::default() };
    let ends = |name: &str| StackResult {
        report: Some(format!("s3://states/ebb/runs/cdkd/{name}/us-east-1/r.report.html")),
        ..match name {
            "Web" => StackResult::new(0, 0, RunResult::LockHeld, "the lock is held by jo@host"),
            _ => StackResult::new(0, 0, if dry_run { RunResult::DryRun } else { RunResult::Deleted }, ""),
        }
    };
    let stacks = [pair().as_slice(), &[stack("Keep-this")]].concat();
    let mut location = swept_by(&stacks, &select, ends, dry_run);
    location.read.as_mut().unwrap().0.warn(WarningKind::General, "Alone imports from a stack that is not there".into());
    SweepReport::from_outcome(&sweep(select, dry_run), &location).unwrap()
}

#[test]
fn the_page_of_a_partial_sweep() {
    insta::assert_snapshot!(sweep_page(&report(false)).replace("><", ">\n<"));
}

#[test]
fn the_page_of_a_dry_run() {
    let page = sweep_page(&report(true));
    for text in ["Dry run, 2 stacks need attention", "would be deleted", "Typical time", "again without --dry-run"] {
        assert!(page.contains(text), "{text}");
    }
}

#[test]
fn hostile_names_are_escaped() {
    let hostile = "\"><script>alert(1)</script><img src=x onerror='alert(2)'>\u{202e}\u{1b}";
    let mut report = report(false);
    report.name = text::display(hostile);
    for stack in &mut report.stacks {
        *stack = StackReport { stack: text::display(hostile), message: Some(text::display(hostile)), ..stack.clone() };
    }
    report.excluded[0].reason = text::display(hostile);
    report.warning_groups[0].text = text::display(hostile);
    let page = sweep_page(&report);
    for needle in ["<script", "<img", "\u{202e}", "\u{1b}"] {
        assert!(!page.contains(needle), "{needle}");
    }
    assert!(page.contains("&quot;&gt;&lt;script&gt;alert(1)"));
    let json: Value = serde_json::to_value(&report).unwrap();
    assert_eq!(json["recordVersion"], json!(REPORT_VERSION));
}

#[test]
fn what_a_spared_stack_needs_stays_with_it_and_what_a_failed_one_needs_is_blocked() {
    use ebb_model::Refusal::{DenyStacks, DeployedAgain, Guarded, Kept};
    let stacks = [stack("Data"), stack("Api").imports(&["Data"]), stack("Web").imports(&["Api"])];
    for (refusal, is_spared) in [(Kept, true), (DeployedAgain, true), (DenyStacks, true), (Guarded, false)] {
        let ends = |_: &str| StackResult { refusal: Some(refusal), ..StackResult::new(0, 0, RunResult::Refused, "no") };
        let output = SweepOutput::from_outcomes(&sweep(everything(), false), &[swept_by(&stacks, &everything(), ends, false)]);
        let with = is_spared.then_some("Web in us-east-1");
        assert_eq!(Vec::from_iter(output.stacks.iter().map(|one| one.stays_with.as_deref())), [None, with, with]);
        assert_eq!((output.counts.blocked, output.message == "3 stacks: 3 stay on purpose"), (2, is_spared));
        let view = ResultView::from_sweep(&output, &json!({}), None, Length::Terminal);
        assert_eq!(view.problems.iter().all(|group| group.title == "Stays on purpose"), is_spared);
    }
}

#[test]
fn a_run_that_has_only_ended_entries_had_nothing_to_delete() {
    let counts = Some(ebb_engine::stored::record::Counts::default());
    let ends = |_: &str| StackResult { counts, ..StackResult::new(0, 0, RunResult::LeftoversDeleted, "1 already gone") };
    let output =
        SweepOutput::from_outcomes(&sweep(everything(), false), &[swept_by(&[stack("Logs")], &everything(), ends, false)]);
    let view = ResultView::from_sweep(&output, &json!({"onlyLeftovers": true}), None, Length::Terminal);
    assert_eq!((view.stacks[0].words, view.problems.len()), ("nothing to delete", 0));
}

#[test]
fn stacks_that_were_gone_are_no_deletes_also_if_the_output_cannot_list_them() {
    let stacks: Vec<Stack> = (0..400).map(|n| stack(&format!("Preview-{n:03}"))).collect();
    let location = swept(&stacks, |_| RunResult::StackNotFound, false);
    let sweep = sweep(everything(), false);
    let page = sweep_page(&SweepReport::from_outcome(&sweep, &location).unwrap());
    assert!(page.contains("Nothing to delete") && page.contains("400 stacks: 400 already gone."), "{page}");
    let output = SweepOutput::from_outcomes(&sweep, &[location]);
    assert!(output.more.contains_key("stacks"));
    assert_eq!((output.result, output.counts.deleted), (RunResult::Deleted, 400));
    let view = ResultView::from_sweep(&output, &json!({}), None, Length::Terminal);
    assert_eq!((view.headline.as_str(), view.message.as_str()), ("nothing to delete", "400 stacks: 400 already gone."));
}

#[test]
fn the_deleted_data_displaces_the_stacks_that_the_sweep_did_not_mean_but_no_chosen_one() {
    let deleted_data = vec![format!("table {}", "x".repeat(100)); 5];
    let ends = |_: &str| StackResult { deleted_data: deleted_data.clone(), ..StackResult::new(0, 0, RunResult::Deleted, "") };
    for (previews, has_all) in [(3, true), (60, false)] {
        let mut stacks: Vec<Stack> = (0..400).map(|n| stack(&format!("Other-{n:03}"))).collect();
        let names: Vec<String> = (0..previews).map(|n| format!("Preview-{n}")).collect();
        stacks.extend(names.iter().map(|name| stack(name)));
        let select = Select { stacks: names, ..Select::default() };
        let output = SweepOutput::from_outcomes(&sweep(select.clone(), false), &[swept_by(&stacks, &select, ends, false)]);
        let named = output.stacks.iter().filter(|one| !one.deleted_data.is_empty()).count();
        let counted = output.more.get("deletedData").copied().unwrap_or(0);
        assert_eq!((output.stacks.len(), named + counted, counted == 0), (previews, previews, has_all));
        assert!(named > 0 && serde_json::to_string(&output).unwrap().len() <= MAX_OUTPUT);
        assert_eq!(output.excluded.len() + output.more["excluded"], 400);
    }
}
