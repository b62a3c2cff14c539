use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::pull_request::{Labelled, Patterns, PullRequest, PullState, Repository};
use ebb_model::request::MadeWithin;
use ebb_model::time::days;
use ebb_model::{Instant, Refusal, RunResult, StackRef};

use super::closed::{ClosedPreview, ClosedPreviews, JudgedStack, OLDEST_ANSWER};
use super::records::{Attention, Record, Records, open_elsewhere};
use super::*;

const OPENED: Instant = Instant::from_millis(1_799_053_200_000);
const CLOSED: Instant = Instant::from_millis(1_799_226_000_000);
const MERGED: PullState = PullState::Merged { at: CLOSED };
const UNMERGED: PullState = PullState::Closed { at: CLOSED };
const SCOPE: &str = "Shop-pr-{number}-*";

fn patterns(text: &str) -> ebb_model::Result<Patterns> {
    Patterns::parse(&Vec::from_iter(text.split_whitespace().map(str::to_owned)))
}

#[test]
fn a_stack_belongs_to_the_numbers_whose_pattern_it_fits() {
    let cases: &[(&str, &str, &[u64])] = &[
        ("Shop-pr-{number}-*", "Shop-pr-42-Api", &[42]),
        ("Shop-pr-{number}-*", "Shop-pr-420-Api", &[420]),
        ("Shop-pr-{number}-*", "Shop-pr-142-Api", &[142]),
        ("Shop-pr-{number}-*", "Shop-pr-42-Worker-7-Queue", &[42]),
        ("Shop-pr-{number}-*", "Shop-pr-42", &[]),
        ("Shop-pr-{number}-*", "shop-pr-42-Api", &[]),
        ("Shop-pr-{number}-*", "MyShop-pr-42-Api", &[]),
        ("Shop-pr-{number}-*", "Shop-pr-042-Api", &[]),
        ("Shop-pr-{number}-*", "Shop-pr-0-Api", &[]),
        ("Shop-pr-{number}-*", "Shop-pr-99999999999999999999999-Api", &[]),
        ("Shop-pr-{number} Shop-pr-{number}-*", "Shop-pr-42", &[42]),
        ("Shop-pr-{number}", "Shop-pr-42~Nested7", &[42]),
        ("Shop-*-pr{number}", "Shop-S3-pr42", &[42]),
        ("Shop2-pr{number}Stack?", "Shop2-pr42Stack1", &[42]),
        ("Shop-{number}-Api-{number}", "Shop-42-Api-7", &[]),
        ("Shop-*-{number}-*", "Shop-pr-42-worker-7-queue", &[7, 42]),
        ("Shop-pr-{number}-* Shop-*-{number}", "Shop-pr-42-worker-7", &[7, 42]),
    ];
    for (text, stack, numbers) in cases {
        assert_eq!(Vec::from_iter(patterns(text).unwrap().numbers(stack)), *numbers, "{text} {stack}");
    }
}

#[test]
fn only_a_stack_that_would_fit_without_its_zeros_has_a_leading_zero() {
    let patterns = patterns(SCOPE).unwrap();
    let found = ["Shop-pr-042-Api", "Shop-pr-42-Api-01", "Blog-pr-042-Api"].map(|stack| patterns.has_leading_zero(stack));
    assert_eq!(found, [true, false, false]);
}

#[test]
fn a_pattern_that_could_take_other_stacks_is_refused_with_its_fix() {
    let beside =
        "Shop-pr-{number}* Shop-*{number} Shop-{number}? Shop-?{number}-Api Shop-1{number} Shop-{number}0 Shop-{number}{number}";
    for (wrong, words) in [
        (beside, "420 or 142"),
        ("*-pr-{number} ?hop-pr-{number} {number}-Shop", "name of your app"),
        ("Shop-pr-42-* Shop-pr-{NUMBER}-* Shop-pr-*", "has no {number}"),
        ("Shop-{number},Web-{number} 'Shop-{number}' Shop-[0-9]-{number} Shop-${number}", "has the character"),
    ] {
        for pattern in wrong.split(' ') {
            let refusal = patterns(&format!("Web-pr-{{number}} {pattern}")).unwrap_err();
            assert_eq!(refusal.run_result, RunResult::InvalidRequest);
            assert!(refusal.message.contains(words), "{}", refusal.message);
        }
    }
}

fn name(stack: &str) -> StackRef {
    StackRef { stack: format!("Shop-pr-42-{stack}"), region: "us-east-1".to_owned() }
}

fn stack(suffix: &str) -> PreviewStack {
    PreviewStack {
        last_push_at: Some(OPENED + Duration::from_hours(1)),
        ..PreviewStack::named(name(suffix), BTreeSet::from([42]))
    }
}

fn pushed(at: Instant) -> PreviewStack {
    PreviewStack { last_push_at: Some(at), ..stack("Api") }
}

fn deploying() -> Option<Lock> {
    Some(Lock { holder: "runner@ci:1".to_owned(), expires: true, is_of_ebb: false })
}

fn kept(until: Option<Instant>, who: &str) -> Option<Keep> {
    Some(Keep { until, who: who.to_owned() })
}

fn repository(id: u64) -> Repository {
    Repository { id, name: format!("acme/{id}") }
}

fn pull(state: PullState) -> PullRequest {
    PullRequest { number: 42, repository: repository(1), opened_at: OPENED, state, is_labelled: false }
}

fn at(now: Instant) -> Terms {
    Terms { grace: days(1), now, ..Terms::default() }
}

fn judged(stacks: &[PreviewStack], pull: &PullRequest, terms: &Terms) -> Judgement {
    judge(&Preview { number: 42, stacks: stacks.to_vec(), leftovers: Vec::new() }, pull, terms)
}

/// Why a preview of `Data` and this stack stays, in whichever order they are listed.
fn stay(odd: &PreviewStack, pull: &PullRequest, terms: &Terms) -> Option<Stay> {
    let judgement = judged(&[stack("Data"), odd.clone()], pull, terms);
    assert_eq!(judgement, judged(&[odd.clone(), stack("Data")], pull, terms));
    match judgement {
        Judgement::Due(_) => None,
        Judgement::Stays(stay) => Some(stay),
    }
}

#[test]
fn one_stack_decides_about_the_whole_preview() {
    let (api, until) = (name("Api"), CLOSED + days(9));
    let is_kept = Stay::Kept { stack: api.clone(), who: "ana".to_owned(), until };
    let is_locked = Stay::Locked { stack: api.clone(), lock: deploying().unwrap() };
    let endless = Lock { holder: String::new(), expires: false, is_of_ebb: false };
    for (odd, expected) in [
        (stack("Api"), None),
        (pushed(OPENED), None),
        (pushed(CLOSED + Duration::from_hours(6)), None),
        (
            pushed(OPENED - Duration::from_millis(1)),
            Some(Stay::DeployedBeforeOpening { stack: api.clone(), at: OPENED - Duration::from_millis(1) }),
        ),
        (
            pushed(CLOSED + Duration::from_hours(6) + Duration::from_millis(1)),
            Some(Stay::DeployedTooLate { stack: api.clone(), at: CLOSED + Duration::from_hours(6) + Duration::from_millis(1) }),
        ),
        (PreviewStack { last_push_at: None, ..stack("Api") }, Some(Stay::NoDate(api.clone()))),
        (PreviewStack { keep: kept(Some(until), "ana"), ..stack("Api") }, Some(is_kept.clone())),
        (PreviewStack { keep: kept(Some(until), "ana"), lock: deploying(), ..stack("Api") }, Some(is_kept)),
        (PreviewStack { keep: kept(None, ""), ..stack("Api") }, Some(Stay::UnreadableKeep(api.clone()))),
        (PreviewStack { lock: deploying(), ..stack("Api") }, Some(is_locked.clone())),
        (PreviewStack { lock: deploying(), last_push_at: None, ..stack("Api") }, Some(is_locked)),
        (PreviewStack { lock: Some(endless), ..stack("Api") }, Some(Stay::EndlessLock(api.clone()))),
    ] {
        assert_eq!(stay(&odd, &pull(MERGED), &at(CLOSED + days(1))), expected);
        assert_eq!(stay(&odd, &pull(UNMERGED), &Terms { grace: Duration::ZERO, ..at(CLOSED + days(1)) }), expected);
        assert_eq!(stay(&odd, &pull(PullState::Open), &at(CLOSED + days(1))), Some(Stay::Open));
        assert_eq!(stay(&odd, &PullRequest { is_labelled: true, ..pull(MERGED) }, &at(CLOSED + days(1))), Some(Stay::Labelled));
    }
}

#[test]
fn a_missing_date_counts_before_one_that_does_not_fit() {
    let undated = PreviewStack { last_push_at: None, ..stack("Web") };
    assert_eq!(
        judged(&[pushed(OPENED - Duration::from_millis(1)), undated], &pull(MERGED), &at(CLOSED)),
        Judgement::Stays(Stay::NoDate(name("Web")))
    );
}

#[test]
fn a_kept_preview_names_its_longest_keep() {
    let keeps = [("Data", 72, "ana"), ("Api", 1, "ben")];
    let stacks = keeps.map(|(suffix, hours, who)| PreviewStack {
        keep: kept(Some(CLOSED + Duration::from_hours(hours)), who),
        ..stack(suffix)
    });
    let longest = Stay::Kept { stack: name("Data"), who: "ana".to_owned(), until: CLOSED + Duration::from_hours(72) };
    assert_eq!(judged(&stacks, &pull(MERGED), &at(CLOSED)), Judgement::Stays(longest));
}

#[test]
fn a_stack_that_fits_two_numbers_has_no_say_in_the_dates_but_its_lock_counts() {
    let shared = PreviewStack { numbers: BTreeSet::from([7, 42]), ..pushed(OPENED - Duration::from_hours(1)) };
    assert_eq!(stay(&shared, &pull(MERGED), &at(CLOSED)), None);
    assert_eq!(judged(std::slice::from_ref(&shared), &pull(MERGED), &at(CLOSED)), Judgement::Stays(Stay::Ambiguous));
    assert!(matches!(stay(&PreviewStack { lock: deploying(), ..shared }, &pull(MERGED), &at(CLOSED)), Some(Stay::Locked { .. })));
}

#[test]
fn only_a_close_without_a_merge_has_a_grace() {
    let api = stack("Api");
    assert_eq!(stay(&api, &pull(MERGED), &at(CLOSED)), None);
    assert_eq!(
        stay(&api, &pull(UNMERGED), &at(CLOSED + days(1) - Duration::from_millis(1))),
        Some(Stay::Grace { until: CLOSED + days(1), is_merged: false })
    );
    assert_eq!(stay(&api, &pull(UNMERGED), &at(CLOSED + days(1))), None);
    let behind_github = Terms { grace: Duration::ZERO, ..at(CLOSED - Duration::from_secs(5)) };
    assert_eq!(stay(&api, &pull(UNMERGED), &behind_github), None);
}

#[test]
fn each_deployment_within_the_grace_restarts_it_and_a_gap_ends_the_chain() {
    let last = CLOSED + Duration::from_hours(40);
    let chained = PreviewStack { pushes: vec![CLOSED + Duration::from_hours(20)], ..pushed(last) };
    assert_eq!(
        stay(&chained, &pull(UNMERGED), &at(last + Duration::from_hours(1))),
        Some(Stay::Grace { until: last + days(1), is_merged: false })
    );
    let dates = MadeWithin { from: OPENED, until: last + days(1) };
    assert_eq!(judged(&[chained], &pull(UNMERGED), &at(last + days(1))), Judgement::Due(dates));
    for pushes in [vec![], vec![CLOSED + Duration::from_hours(25)], vec![CLOSED + Duration::from_hours(10)]] {
        let too_late = Stay::DeployedTooLate { stack: name("Api"), at: last };
        assert_eq!(stay(&PreviewStack { pushes, ..pushed(last) }, &pull(UNMERGED), &at(last + days(9))), Some(too_late));
    }
}

#[test]
fn a_deployment_under_the_label_fits_and_starts_a_grace_also_after_a_merge() {
    let (from, until) = (CLOSED + days(3), CLOSED + days(9));
    let terms = |now| Terms { labels: vec![Labelled { from, until: Some(until) }], ..at(now) };
    assert_eq!(
        stay(&pushed(until), &pull(MERGED), &terms(until + Duration::from_hours(1))),
        Some(Stay::Grace { until: until + days(1), is_merged: true })
    );
    assert_eq!(stay(&pushed(from), &pull(MERGED), &terms(until + Duration::from_hours(1))), None);
    for outside in [from - Duration::from_millis(1), until + Duration::from_millis(1)] {
        let too_late = Stay::DeployedTooLate { stack: name("Api"), at: outside };
        assert_eq!(stay(&pushed(outside), &pull(MERGED), &terms(until + days(9))), Some(too_late));
    }
}

#[test]
fn dates_that_do_not_fit_are_reported_within_the_grace_and_a_lock_is_not() {
    let within_grace = at(CLOSED + Duration::from_hours(1));
    assert!(matches!(
        stay(&pushed(OPENED - Duration::from_millis(1)), &pull(UNMERGED), &within_grace),
        Some(Stay::DeployedBeforeOpening { .. })
    ));
    let locked = PreviewStack { lock: deploying(), ..stack("Api") };
    assert!(matches!(stay(&locked, &pull(UNMERGED), &within_grace), Some(Stay::Grace { .. })));
}

fn record(state: PullState, seen_at: Instant) -> Record {
    Record {
        scope: SCOPE.to_owned(),
        number: 42,
        stacks: BTreeSet::from([name("Api")]),
        state,
        is_labelled: false,
        seen_at,
        in_use_at: None,
        grace_until: None,
        attention: None,
    }
}

fn records(id: u64, seen: impl IntoIterator<Item = Record>) -> Records {
    let mut records = Records::new(repository(id));
    seen.into_iter().for_each(|record| records.note(record));
    records
}

#[test]
fn the_later_answer_wins_in_any_order_and_the_last_use_is_remembered() {
    let (open, merged) = (record(PullState::Open, OPENED), record(MERGED, CLOSED));
    for order in [[open.clone(), merged.clone()], [merged.clone(), open]] {
        assert_eq!(records(1, order).previews, [Record { in_use_at: Some(OPENED), ..merged.clone() }]);
    }
    let judged_earlier = Record { attention: Some(Attention::NotDeleted), ..record(MERGED, CLOSED - Duration::from_millis(1)) };
    assert_eq!(records(1, [merged, judged_earlier]).previews[0].attention, Some(Attention::NotDeleted));
}

#[test]
fn another_repositorys_open_pull_request_spares_until_its_close_or_for_thirty_days() {
    let (open, names) = (record(PullState::Open, OPENED), BTreeSet::from([name("Api"), name("Data")]));
    let holds = |all: &[Records], now| open_elsewhere(all, 1, &names, now).is_some();
    assert!(holds(&[records(2, [open.clone()])], OPENED + days(30) - Duration::from_millis(1)));
    assert!(!holds(&[records(2, [open.clone()])], OPENED + days(30)));
    assert!(!holds(&[records(1, [open.clone()])], OPENED), "its own repository's");
    assert!(!holds(&[records(2, [open.clone(), record(MERGED, CLOSED)])], CLOSED));
    let with_new_patterns = Record { scope: "Shop-*-{number}-*".to_owned(), ..record(MERGED, CLOSED) };
    assert!(!holds(&[records(2, [open.clone(), with_new_patterns])], CLOSED));
    assert!(!holds(&[records(2, [Record { stacks: BTreeSet::from([name("Web")]), ..open }])], OPENED));
    assert!(holds(&[records(2, [Record { is_labelled: true, ..record(MERGED, CLOSED) }])], CLOSED));
    assert!(holds(&[records(2, [Record { grace_until: Some(CLOSED + days(1)), ..record(UNMERGED, CLOSED) }])], CLOSED));
}

#[test]
fn a_sweep_starts_a_stack_only_on_a_fresh_answer_that_it_is_closed() {
    let stacks = vec![JudgedStack { stack: name("Api").stack, region: name("Api").region, last_push_at: OPENED }];
    let previews = vec![ClosedPreview { number: 42, made_within: MadeWithin { from: OPENED, until: CLOSED }, stacks }];
    let closed = ClosedPreviews { repository: 1, scope: SCOPE.to_owned(), deletes_everything: false, previews };
    let check = |all: &[Records], now| closed.check_answer("Shop-pr-42-Api", "us-east-1", all, now);
    let merged = record(MERGED, CLOSED);
    assert_eq!(check(&[records(1, [merged.clone()])], CLOSED + OLDEST_ANSWER), Ok(()));
    assert!(
        check(&[records(1, [merged.clone()])], CLOSED + OLDEST_ANSWER + Duration::from_millis(1))
            .unwrap_err()
            .is(Refusal::PreviewInUse)
    );
    for all in [
        vec![],
        vec![records(2, [merged.clone()])],
        vec![records(1, [Record { scope: "Blog-{number}".to_owned(), ..merged.clone() }])],
        vec![records(1, [record(PullState::Open, CLOSED)])],
        vec![records(1, [Record { is_labelled: true, ..merged.clone() }])],
        vec![records(1, [Record { grace_until: Some(CLOSED + days(1)), ..record(UNMERGED, CLOSED) }])],
        vec![records(1, [merged.clone()]), records(2, [record(PullState::Open, OPENED)])],
    ] {
        assert!(check(&all, CLOSED).unwrap_err().is(Refusal::PreviewInUse), "{all:?}");
    }
    assert!(closed.check_answer("Shop-pr-42-Api", "eu-west-1", &[records(1, [merged])], CLOSED).is_err());
}

#[test]
fn a_night_is_expected_a_whole_number_of_days_after_the_last_one_for_three_days() {
    let mut records = records(1, []);
    assert_eq!(records.night_after(SCOPE, CLOSED, CLOSED), None);
    records.nights.insert(SCOPE.to_owned(), CLOSED);
    assert_eq!(records.night_after(SCOPE, Instant::EPOCH, CLOSED), Some(CLOSED + days(1)));
    assert_eq!(
        records.night_after(SCOPE, CLOSED + Duration::from_hours(30), CLOSED + Duration::from_hours(6)),
        Some(CLOSED + days(2))
    );
    assert_eq!(records.night_after(SCOPE, Instant::EPOCH, CLOSED + days(3)), None);
}

#[test]
fn records_that_cannot_be_read_are_an_error_with_a_way_out() {
    assert!(Records::parse("key", b"{").unwrap_err().message.contains("Delete that object"));
    assert!(Records::parse("key", br#"{"version": 2}"#).unwrap_err().message.contains("update Ebb"));
}

#[test]
fn the_keep_and_the_lock_of_a_stack_that_has_only_leftovers_count_too() {
    let list = ListOfLeftovers::named(name("Data"));
    let judged = |list| judge(&Preview { number: 42, stacks: Vec::new(), leftovers: vec![list] }, &pull(MERGED), &at(CLOSED));
    assert!(matches!(judged(list.clone()), Judgement::Due(_)));
    assert!(matches!(judged(ListOfLeftovers { lock: deploying(), ..list.clone() }), Judgement::Stays(Stay::Locked { .. })));
    assert!(matches!(
        judged(ListOfLeftovers { keep: kept(Some(CLOSED + days(1)), "ana"), ..list }),
        Judgement::Stays(Stay::Kept { .. })
    ));
}

#[test]
fn a_deployment_under_the_label_still_fits_when_only_its_leftovers_are_left() {
    let push = CLOSED + days(5);
    let list = ListOfLeftovers { pushes: BTreeSet::from([push]), ..ListOfLeftovers::named(name("Data")) };
    let preview = Preview { number: 42, stacks: Vec::new(), leftovers: vec![list] };
    assert!(has_later_pushes(&preview, &pull(MERGED)));
    let label = Labelled { from: CLOSED, until: Some(CLOSED + days(6)) };
    for (labels, fits) in [(vec![label], true), (Vec::new(), false)] {
        let judgement = judge(&preview, &pull(MERGED), &Terms { labels, ..at(CLOSED + days(9)) });
        assert!(matches!(judgement, Judgement::Due(within) if within.contains(push) == fits), "{judgement:?}");
    }
}

#[test]
fn a_grace_needs_attention_only_once_its_night_is_overdue() {
    let stored = serde_json::json!({"version": 1, "repository": {"id": 1, "name": "acme/shop"}, "nights": {}, "previews": [{
        "scope": "s", "number": 42, "stacks": [], "state": UNMERGED, "isLabelled": false, "seenAt": CLOSED, "graceUntil": CLOSED + days(1),
    }]});
    let all = records::Records::parse("", stored.to_string().as_bytes()).unwrap();
    for (now, attention) in [(CLOSED + days(2), None), (CLOSED + days(3), Some(records::Attention::NoNight))] {
        assert_eq!((all.previews[0].attention_at(now), all.expects_night("s", now)), (attention, attention.is_none()));
    }
}
