//! Runs many seeds of the simulation and prints a summary: `cargo run -p ebb-tests --bin soak -- --seeds 20000 [--from N]
//! [--threads N] [--shape NAME]`. Or runs one seed and prints all its events: `cargo run -p ebb-tests --bin soak -- --seed N`.
//! With `--lives`, the seeds are stories of many lives. `make soak` uses an optimised build, which is about five times as fast.

use std::ops::Range;
use std::process::ExitCode;

use ebb_tests::sim::lives::generator;
use ebb_tests::sim::log::Trace;
use ebb_tests::sim::scenario::Scenario;
use ebb_tests::sim::{seed, soak};

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let number = |name: &str| {
        let at = arguments.iter().position(|argument| argument == name)?;
        arguments.get(at + 1)?.parse::<u64>().ok()
    };
    if arguments.iter().any(|argument| argument == "--lives") {
        let first = number("--seed").or(number("--from")).unwrap_or(1);
        return tell_lives(first..first + number("--seeds").unwrap_or(1));
    }
    if let Some(one) = number("--seed") {
        let outcome = seed::run(one, Trace::Lines);
        for line in &outcome.notes.lines {
            println!("{line}");
        }
        for violation in outcome.violations() {
            println!("{:>10.3}  {}: {}", violation.at.as_secs_f64(), violation.invariant.name(), violation.what);
        }
        println!("seed {one}, {} violations", outcome.violations().len());
        return if outcome.violations().is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE };
    }
    let threads = number("--threads").unwrap_or(2) as usize;
    let first = number("--from").unwrap_or(1);
    let shape = arguments.iter().skip_while(|argument| *argument != "--shape").nth(1);
    let has_shape = |seed: &u64| shape.is_none_or(|name| Scenario::draw(*seed).shape.name == *name);
    let seeds: Vec<u64> = (first..first + number("--seeds").unwrap_or(2_000)).filter(has_shape).collect();
    let summary = soak::run_all(&seeds, threads, |so_far| {
        if so_far.seeds % 1_000 == 0 {
            eprintln!("{} seeds, {} violations", so_far.seeds, so_far.violations());
        }
    });
    print!("{summary}");
    if summary.failed.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Prints the alarms of each seed, and the story of a single one.
fn tell_lives(seeds: Range<u64>) -> ExitCode {
    let (count, mut failed) = (seeds.end - seeds.start, 0);
    let ends = [generator::run, generator::run_with_advice, generator::run_with_pushes];
    for (seed, told) in seeds.flat_map(|seed| ends.map(|tell| (seed, tell(seed)))) {
        if count == 1 {
            print!("{}", told.story);
        }
        if !told.alarms.is_empty() {
            failed += 1;
            println!("seed {seed} broke, replay with --lives --seed {seed}\n  {}", told.alarms.join("\n  "));
        }
    }
    println!("{count} stories of many lives, each with three ends, {failed} with alarms");
    if failed == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
