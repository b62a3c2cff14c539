//! The forecast while more lists are due than a schedule takes in one start.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::time::days;
use ebb_service::forecast::{Backlog, Forecaster, Rehearsal, RehearsedFate, Round, Subject};

use super::*;

fn leave_tables(fixture: &Fixture, rng: &mut Rng, stack: &str, region: &str) {
    let name = format!("{}-{region}-orders", stack.replace('~', "-"));
    let entries = [0, 1].map(|n| table(stack, &format!("{name}-{n}"), T - days(rng.u64(..10))));
    fixture.put(&list_key_in(stack, region), &json!({"version": 4, "entries": entries}));
}

fn chosen(round: &Round) -> Vec<Subject> {
    let chosen = round.verdicts.iter().filter(|(_, verdict)| matches!(verdict, RehearsedFate::Chosen));
    chosen.map(|(subject, _)| subject.clone()).collect()
}

#[tokio::test(start_paused = true)]
async fn the_dates_of_a_long_backlog_are_those_of_the_real_sweeps() {
    let mut late = 0;
    for seed in 0..12 {
        let fixture = Fixture::new();
        let rng = &mut Rng::with_seed(seed);
        for stack in ('a'..='l').flat_map(|letter| [format!("A{letter}"), format!("B{letter}")]) {
            leave_tables(&fixture, rng, &stack, "us-east-1");
            // A start is narrowed by the names of stacks, and these lists share a name or its beginning.
            match rng.u8(..6) {
                0 => leave_tables(&fixture, rng, &stack, "eu-west-1"),
                1 => leave_tables(&fixture, rng, &format!("{stack}~Child"), "us-east-1"),
                _ => {}
            }
            if rng.u8(..3) == 0 {
                keep(&fixture, &stack, T + Duration::from_hours(rng.u64(1..200)));
            }
        }
        let limited = |mut select: Value| {
            select["limit"] = 2.into();
            tidy(select)
        };
        let schedules: Vec<_> = (0..rng.usize(1..3)).map(|n| schedule(rng, n, limited, false)).collect();
        fixture.schedule(schedules.iter().map(|one| one.stored.clone()));
        let said = forecast(&fixture, "leftovers").await;
        let real = live(&fixture, &schedules, true).await;
        for (name, next) in said {
            assert_eq!(next.deletes_at(), real.get(&name).copied(), "{name} with seed {seed}: {next:?}");
            late += usize::from(next.deletes_at() > Some(T + days(8)));
        }
    }
    assert!(late > 50, "the backlogs are too short: {late} late");
}

#[tokio::test(start_paused = true)]
async fn a_later_start_judges_only_the_front_of_the_queue() {
    let fixture = Fixture::new();
    for n in 10..50 {
        let stack = format!("P{n}");
        leave(&fixture, &stack, &[table(&stack, &format!("orders-{n}"), T - days(n))]);
    }
    let deps = &fixture.deps;
    let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
    let mut rehearsal = Rehearsal::new(&forecaster, &*fixture.bucket, "cdkd", &[], None);
    let request = SweepRequest::parse(&tidy(json!({"olderThan": "1d", "limit": 2})).to_string()).unwrap();
    let mut sweep = Sweep::begin(request, "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:old", T, "cdkd").unwrap();
    sweep.locations = rehearsal.locate(&sweep, |_| true).await.unwrap();

    let mut backlog = Backlog::default();
    let first = backlog.start(&mut rehearsal, &sweep, None).await.unwrap();
    assert_eq!(first.verdicts.len(), 40);
    let gone = chosen(&first);
    rehearsal.remove(&gone).await.unwrap();

    let due: BTreeSet<_> =
        first.verdicts.into_keys().filter(|subject| !gone.contains(subject)).map(|due_one| due_one.stack).collect();
    let second = backlog.start(&mut rehearsal, &sweep, Some(due)).await.unwrap();
    let oldest: Vec<String> = chosen(&second).into_iter().map(|subject| subject.stack.stack).collect();
    assert_eq!(oldest, ["P46", "P47"]);
    assert!(second.verdicts.len() < 6, "{:?}", second.verdicts);
}
