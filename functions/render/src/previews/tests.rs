use std::collections::BTreeSet;
use std::time::Duration;

use ebb_api::previews::Need;
use ebb_engine::leftovers::remains::{Remainder, Standing};
use ebb_engine::previews::progress::Deleted;
use ebb_engine::previews::records::Attention;
use ebb_engine::previews::{ListOfLeftovers, Lock, OpenElsewhere, Preview, PreviewStack, Stay};
use ebb_engine::sweep::summary::SweepOutput;
use ebb_model::pull_request::{PullRequest, PullState, Repository};
use ebb_model::{Instant, RunResult};
use serde_json::json;

use super::*;

const T: Instant = Instant::from_millis(1_799_485_200_000);

fn words(is_close: bool) -> Words {
    Words { ebb: Ebb { name: "ebb".to_owned(), ..Ebb::default() }, place: Place::default(), is_close, is_plan: false }
}

fn name(stack: &str) -> StackRef {
    StackRef { stack: stack.to_owned(), region: "us-east-1".to_owned() }
}

fn preview(stacks: &[&str]) -> Preview {
    let stacks = stacks.iter().map(|stack| PreviewStack::named(name(stack), BTreeSet::from([42])));
    Preview { number: 42, stacks: stacks.collect(), leftovers: Vec::new() }
}

fn with_remains(standings: &[Standing]) -> Preview {
    let remains = standings.iter().map(|&standing| Remainder {
        standing,
        id: "Shop-pr-42-Data/Orders".to_owned(),
        resource_type: "AWS::DynamoDB::Table".to_owned(),
        physical_id: "orders-123456789012".to_owned(),
        noun: "table".to_owned(),
        holds_data: true,
        unverified: false,
        why: None,
        notice_ends_at: None,
    });
    let list = ListOfLeftovers { has_data: true, remains: remains.collect(), ..ListOfLeftovers::named(name("Shop-pr-42-Data")) };
    Preview { leftovers: vec![list], ..preview(&[]) }
}

fn row(verdict: Verdict, left: Preview, deleted: Vec<Deleted>, closed_at: Instant) -> Row {
    let repository = Repository { id: 1, name: "acme/shop".to_owned() };
    let pull = PullRequest {
        number: 42,
        repository,
        opened_at: Instant::EPOCH,
        state: PullState::Merged { at: closed_at },
        is_labelled: false,
    };
    Row {
        verdict,
        account: None,
        answer: Some((pull, T)),
        stacks: Vec::new(),
        left,
        grace_until: None,
        deleted,
        execution: None,
        plan: None,
        warnings: Vec::new(),
        reports: Vec::new(),
    }
}

#[test]
fn a_summary_shows_names_as_text_and_links_only_what_a_browser_opens() {
    use super::summary::{Tense, of_previews};

    let mut verdict = Verdict::failed(RunResult::Refused, "<b>Api</b> is protected.\n\n*Really*.");
    verdict.commands.push(NextCommand { effect: "To delete it".to_owned(), command: "ebb destroy 'A&B'".to_owned() });
    let stack = StackRef { stack: "Shop-pr-42".to_owned(), region: "us-east-1".to_owned() };
    let deleted = vec![Deleted { stack: stack.clone(), data: vec!["table <Orders>".to_owned()] }];
    let reports = vec!["https://a/b?c&d".to_owned(), "s3://a".to_owned()];
    let rows = [Row { stacks: vec![stack], reports, ..row(verdict, Preview { number: 42, ..Preview::default() }, deleted, T) }];
    let summary = of_previews(&rows, &["A *log* stays.".to_owned()], &[], Tense::Done);
    for part in [
        "<p>Warning: A *log* stays.</p><table>",
        "<tr><td>42</td><td>Shop-pr-42 (us-east-1)</td>",
        "<h4>Deleted data</h4><ul><li>Shop-pr-42: table &lt;Orders&gt;</li>",
        "<code>ebb destroy 'A&amp;B'</code>",
        r#"href="https://a/b?c&amp;d""#,
    ] {
        assert!(summary.contains(part), "{part} in {summary}");
    }
    assert!(!summary.contains("<b>") && !summary.contains("s3://") && !summary.trim_end().contains('\n'), "{summary}");
    assert!(of_previews(&rows, &[], &[], Tense::Plan).contains("Data that would be deleted"));
}

#[test]
fn each_reason_to_stay_has_its_outcome_and_no_comment_has_a_person_or_another_repository() {
    let (api, lock) = (name("Shop-pr-42-Api"), Lock { holder: "Anastasia@ci".to_owned(), expires: true, is_of_ebb: false });
    let other = OpenElsewhere { stack: api.clone(), repository: "acme/Initech".to_owned(), number: 42, until: T };
    for (stay, outcome, level, attention) in [
        (Stay::Open, Outcome::Open, None, None),
        (Stay::Labelled, Outcome::Kept, Some(Level::Notice), None),
        (Stay::Kept { stack: api.clone(), who: "Anastasia".to_owned(), until: T }, Outcome::Kept, Some(Level::Notice), None),
        (Stay::Grace { until: T, is_merged: false }, Outcome::Waiting, Some(Level::Notice), None),
        (Stay::Locked { stack: api.clone(), lock }, Outcome::Busy, Some(Level::Warning), None),
        (Stay::OpenElsewhere(other), Outcome::Doubtful, Some(Level::Warning), Some(Attention::OtherRepository)),
        (
            Stay::DeployedBeforeOpening { stack: api.clone(), at: T },
            Outcome::Doubtful,
            Some(Level::Warning),
            Some(Attention::Dates),
        ),
        (Stay::DeployedTooLate { stack: api.clone(), at: T }, Outcome::Doubtful, Some(Level::Warning), Some(Attention::Dates)),
        (Stay::UnreadableKeep(api.clone()), Outcome::Failed, Some(Level::Error), Some(Attention::NotDeleted)),
        (Stay::EndlessLock(api.clone()), Outcome::Failed, Some(Level::Error), Some(Attention::NotDeleted)),
        (Stay::NoDate(api.clone()), Outcome::Failed, Some(Level::Error), Some(Attention::NotDeleted)),
        (Stay::Ambiguous, Outcome::Failed, Some(Level::Error), Some(Attention::NotDeleted)),
    ] {
        let verdict = words(false).stays(&stay, &preview(&["Shop-pr-42-Api"]), true);
        assert_eq!((verdict.outcome, verdict.level, verdict.attention), (outcome, level, attention), "{stay:?}");
        assert_eq!(verdict.exit_code, u8::from(outcome == Outcome::Failed));
        assert!(!verdict.details.contains("sweep"), "{}", verdict.details);
        let body = comment::body("<!-- x -->", &row(verdict, preview(&["Shop-pr-42-Api"]), Vec::new(), T), None);
        assert!(!body.contains("Anastasia") && !body.contains("Initech"), "{body}");
    }
}

#[test]
fn a_close_fails_at_a_lock_that_a_night_only_skips_and_neither_sends_a_mail() {
    let lock = Lock { holder: "runner@ci:1".to_owned(), expires: true, is_of_ebb: false };
    let close = words(true).stays(&Stay::Locked { stack: name("Shop-pr-42-Api"), lock }, &preview(&[]), true);
    assert_eq!((close.outcome, close.result, close.exit_code), (Outcome::Failed, RunResult::LockHeld, 1));
    assert_eq!(row(close, preview(&[]), Vec::new(), T).need(), Need::AsBefore);
}

#[test]
fn a_grace_without_a_night_warns_and_needs_attention() {
    let verdict = words(true).stays(&Stay::Grace { until: T, is_merged: false }, &preview(&[]), false);
    assert_eq!((verdict.exit_code, verdict.level, verdict.attention), (0, Some(Level::Warning), Some(Attention::NoNight)));
    assert_eq!(verdict.headline, "stays until Sat, 9 Jan 2027 at 09:00 UTC, because its pull request can be reopened");
    assert!(
        words(true).stays(&Stay::Grace { until: T, is_merged: true }, &preview(&[]), true).headline.ends_with("after the merge")
    );
}

#[test]
fn only_leftovers_that_stay_without_a_purpose_need_attention() {
    let end = |standing, has_deleted| {
        let verdict =
            words(false).with_leftovers(&with_remains(&[Standing::PendingDeletion, standing]), &Swept::default(), has_deleted);
        (verdict.outcome, verdict.exit_code, verdict.attention.is_some())
    };
    for standing in [Standing::Saved, Standing::Needed, Standing::ForAccount, Standing::OnlyUsed, Standing::AwsBackups] {
        assert_eq!([end(standing, true), end(standing, false)], [(Outcome::Deleted, 0, false), (Outcome::Gone, 0, false)]);
    }
    for standing in [Standing::Unproven, Standing::OtherDates, Standing::SetByHand, Standing::Stuck] {
        assert_eq!([end(standing, true), end(standing, false)], [(Outcome::Deleted, 0, true), (Outcome::Doubtful, 0, true)]);
    }
    assert_eq!(end(Standing::Deletable, true), (Outcome::Failed, 2, true));
}

#[test]
fn a_reopening_names_the_restore_only_if_data_is_left() {
    let (lost, swept) = ([Deleted { stack: name("Shop-pr-42-Data"), data: Vec::new() }], Swept::default());
    let with_data = words(true).reopened(&with_remains(&[]), &lost, &swept);
    assert!(with_data.details.contains("ebb restore") && !with_data.details.contains("Deploy the whole"));
    assert_eq!(with_data.commands[0].command, "ebb restore Shop-pr-42-Data --stack-region us-east-1");
    let without = words(true).reopened(&preview(&[]), &lost, &swept);
    assert!(without.details.ends_with("Deploy the whole preview again.") && without.commands.is_empty());
    assert_eq!(words(true).reopened(&preview(&[]), &[], &swept).result, RunResult::NothingToDo);
}

#[test]
fn a_preview_gets_only_its_own_part_of_a_sweep() {
    let stack =
        |name: &str, result: &str| json!({"stack": name, "region": "us-east-1", "result": result, "message": "a role is left"});
    let output = json!({"result": "Partial", "exitCode": 2, "stacks": [stack("Shop-pr-1-Api", "Partial"), stack("Shop-pr-2-Api", "Deleted")]});
    let output: SweepOutput = serde_json::from_value(output).unwrap();
    let [first, second] =
        ["Shop-pr-1-Api", "Shop-pr-2-Api"].map(|own| Swept::for_stacks(&output, &BTreeSet::from([name(own)]), None));
    let left = preview(&["Shop-pr-1-Api"]);
    let failed = words(false).not_deleted(&left, &left, &first, &[]);
    assert_eq!((failed.result, failed.exit_code), (RunResult::Partial, 2));
    assert!(failed.details.starts_with("Shop-pr-1-Api (us-east-1): A role is left.") && !failed.details.contains("pr-2"));
    assert!(!second.has_failed() && second.problems.is_empty());
}

#[test]
fn the_comment_keeps_what_earlier_runs_have_deleted_since_the_same_close() {
    let deleted = |stack: &str, data: &str| vec![Deleted { stack: name(stack), data: vec![data.to_owned()] }];
    let comment = |stack, closed_at, earlier: Option<&str>| {
        comment::body("<!-- x -->", &row(words(true).success(), preview(&[]), deleted(stack, "table Orders"), closed_at), earlier)
    };
    let first = comment("Shop-pr-42-Api", T, None);
    let second = comment("Shop-pr-42-Data", T, Some(&first));
    assert!(
        second.ends_with("**Deleted**\n\n- `Shop-pr-42-Api`, with `table Orders`\n- `Shop-pr-42-Data`, with `table Orders`"),
        "{second}"
    );
    assert_eq!(comment("Shop-pr-42-Data", T, Some(&second)), second);
    assert!(!comment("Shop-pr-42-Data", T + Duration::from_millis(1), Some(&first)).contains("Api"));
}

#[test]
fn the_comment_does_not_call_a_stack_deleted_that_has_only_lost_data() {
    let deleted =
        |data: &[&str]| vec![Deleted { stack: name("Data"), data: data.iter().map(|name| (*name).to_owned()).collect() }];
    let first = comment::body("", &row(words(true).success(), preview(&["Data"]), deleted(&["table Orders"]), T), None);
    assert!(first.ends_with("- `Data` in part: `table Orders`\n\n**Stays**\n\n- `Data`"), "{first}");
    let second = comment::body("", &row(words(true).success(), preview(&[]), deleted(&[]), T), Some(&first));
    assert!(second.ends_with("**Deleted**\n\n- `Data`, with `table Orders`"), "{second}");
}

#[test]
fn one_mail_names_all_previews_and_fits_into_an_execution() {
    let message = format!("The preview stays.\n{}", "\"".repeat(20_000));
    let previews = Vec::from_iter((0..500).map(|number| (number, message.as_str())));
    let mail = crate::mail::previews::attention_mail("ebb", "acme/shop", "123456789012", &previews);
    assert!(mail["subject"].as_str().unwrap().ends_with("500 previews need attention") && mail.to_string().len() < 250 << 10);
    assert_eq!(mail["text"].as_str().unwrap().matches("The preview stays.").count(), 500);
}

#[test]
fn names_stay_text_in_the_comment_and_lose_an_account_id() {
    let data = vec!["bucket `x` @ana\n# [a](https://example.com)".to_owned()];
    let deleted = vec![Deleted { stack: name("Shop-pr-42-123456789012-Api"), data }];
    let body = comment::body("<!-- x -->", &row(words(true).success(), with_remains(&[Standing::Saved]), deleted, T), None);
    assert!(body.contains("- `Shop-pr-42-…-Api`, with `bucket 'x' @ana # [a](https://example.com)`\n"), "{body}");
    assert!(
        !body.contains("123456789012")
            && body.ends_with("- `table Orders` of `Shop-pr-42-Data`: someone has saved it, or data that needs it")
    );
}
