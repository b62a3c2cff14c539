//! The time line: when each delete began and ended, and which resources decided how long the run took.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_model::Instant;
use ebb_model::request::label::short_type;
use ebb_model::text::count;
use ebb_model::time::words::duration;
use maud::{Markup, html};

use super::{Report, ResourceReport};

const MAX_BARS: usize = 40;
/// The shortest bar, in percent of the whole time. Resources that are left or that decided the time may have shorter ones.
const MIN_SHARE: f64 = 1.0;
/// How many resources the text about the longest chain names.
const MAX_CHAIN: usize = 4;
/// Distances between two marks of the axis, in seconds.
const STEPS: [u64; 16] = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 14_400, 43_200];
/// The most marks: as many as a phone has room for.
const MAX_MARKS: u64 = 7;

/// The time line. Empty if no delete has started.
pub(super) fn timeline(report: &Report) -> Markup {
    let scale = Scale::from_report(report);
    let begun: Vec<&ResourceReport> = report.resources.iter().filter(|row| row.started_at.is_some()).collect();
    let chain = chain(report);
    let slowest: BTreeSet<&str> = chain.iter().map(|row| row.id.as_str()).collect();
    let is_marked = |row: &ResourceReport| row.is_left() || slowest.contains(row.id.as_str());
    // The longest ones, in the order in which they began.
    let mut longest = begun.clone();
    longest.retain(|row| is_marked(row) || scale.width(row) >= MIN_SHARE);
    longest.sort_by(|a, b| is_marked(b).cmp(&is_marked(a)).then(scale.width(b).total_cmp(&scale.width(a))));
    let drawn: BTreeSet<&str> = longest.iter().take(MAX_BARS).map(|row| row.id.as_str()).collect();
    let (bars, hidden): (Vec<&ResourceReport>, Vec<&ResourceReport>) =
        begun.iter().partition(|row| drawn.contains(row.id.as_str()));
    let slow = bars.iter().filter(|row| slowest.contains(row.id.as_str()) && !row.is_left()).count();
    html! {
        @if !begun.is_empty() {
            h2 { "Time line" }
            @if chain.len() > 1 { (longest_chain(&chain, &report.run.stack)) }
            div.key {
                @if slow > 0 { span { i.slow {} "everything waited for these" } }
                @if bars.iter().any(|row| !is_marked(row)) { span { i {} "others" } }
                @if bars.iter().any(|row| row.is_left()) { span { i.left {} "not deleted" } }
            }
            div.times {
                div.axis { @for (mark, left) in scale.marks() { span style=(format!("left:{left:.2}%")) { (mark) } } }
                @for row in &bars { (bar(row, report, &scale, slowest.contains(row.id.as_str()))) }
            }
            @if let Some(longest) = hidden.iter().filter_map(|row| row.duration).max() {
                p.small.soft { (count(hidden.len(), "more resource")) " took " (duration(longest)) " or less. All of them are in the table below." }
            }
        }
    }
}

/// The resources that decided how long the run took, in their order: the one that ended last, before it the one that it had to
/// wait for, and so on.
fn chain(report: &Report) -> Vec<&ResourceReport> {
    let by_id: BTreeMap<&str, &ResourceReport> = report.resources.iter().map(|row| (row.id.as_str(), row)).collect();
    let begun = report.resources.iter().filter(|row| row.started_at.is_some());
    let mut next = begun.max_by_key(|row| row.ended_at.unwrap_or(Instant::MAX));
    let (mut chain, mut seen) = (Vec::new(), BTreeSet::new());
    while let Some(row) = next.filter(|row| seen.insert(row.id.as_str())) {
        chain.push(row);
        next = row.waited_for.as_deref().and_then(|by| by_id.get(by).copied());
    }
    // A nested stack has no delete of its own; its resources do.
    chain.retain(|row| row.started_at.is_some());
    chain.reverse();
    chain
}

/// Says where the time went: the longest deletes of the chain, in their order.
fn longest_chain(chain: &[&ResourceReport], stack: &str) -> Markup {
    let mut times: Vec<Duration> = chain.iter().map(|row| row.duration.unwrap_or(Duration::MAX)).collect();
    times.sort_unstable_by(|a, b| b.cmp(a));
    let least = times.get(MAX_CHAIN - 1).copied().unwrap_or(Duration::ZERO);
    let longest = chain.iter().filter(|row| row.duration.unwrap_or(Duration::MAX) >= least).take(MAX_CHAIN);
    html! {
        p {
            "Everything waited for "
            @for (n, row) in longest.enumerate() {
                @if n > 0 { ", then " }
                b { (row.name(stack)) } @if let Some(took) = row.duration { " (" (duration(took)) ")" }
            }
            "."
        }
    }
}

/// Returns the row of one delete in the time line. `slow` marks a delete for which everything waited.
fn bar(row: &ResourceReport, report: &Report, scale: &Scale, slow: bool) -> Markup {
    let (left, width) = (scale.left(row), scale.width(row));
    let label = row.duration.map_or_else(|| "not finished".to_owned(), duration);
    // The label is beside the bar if there is room, else inside it.
    let (class, position) = match () {
        () if left + width <= 70.0 => ("", format!("left:{:.2}%", left + width)),
        () if left >= 30.0 => ("", format!("right:{:.2}%", 100.0 - left)),
        () => ("inside", format!("right:{:.2}%", 100.0 - left - width)),
    };
    html! {
        div.time.slow[slow && !row.is_left()].left[row.is_left()] {
            div.name { (row.name(&report.run.stack)) " " span.soft.small { (short_type(&row.resource_type)) } }
            div.bar style=(format!("background-size:{:.3}% 100%", scale.percent(Duration::from_secs(scale.step)))) {
                i style=(format!("left:{left:.2}%;width:{width:.2}%")) {}
                span class=(class) style=(position) { (label) }
            }
        }
    }
}

/// Converts times into percent of the run's duration.
struct Scale {
    from: Instant,
    to: Instant,
    /// Seconds between two marks.
    step: u64,
}

impl Scale {
    /// Returns a scale from the run's start to the end of its last delete, or to the run's end if a delete has not finished.
    fn from_report(report: &Report) -> Self {
        let ends = report.resources.iter().filter_map(|row| row.ended_at);
        let running = report.resources.iter().any(|row| row.started_at.is_some() && row.ended_at.is_none());
        let from = report.started_at;
        let last_end = if running { None } else { ends.max() };
        let to = last_end.unwrap_or(report.ended_at).max(from + Duration::from_millis(1));
        let seconds = (to - from).as_secs();
        let step = STEPS.into_iter().find(|step| seconds / step < MAX_MARKS).unwrap_or(seconds.div_ceil(MAX_MARKS));
        Scale { from, to, step }
    }

    fn percent(&self, length: Duration) -> f64 {
        100.0 * length.as_millis() as f64 / (self.to - self.from).as_millis() as f64
    }

    /// The position of a time. For a time outside the run, the nearer end.
    fn at(&self, time: Instant) -> f64 {
        self.percent(time.clamp(self.from, self.to) - self.from)
    }

    /// Returns where the resource's bar begins, in percent of the scale.
    fn left(&self, row: &ResourceReport) -> f64 {
        self.at(row.started_at.unwrap_or(self.from))
    }

    /// Returns the length of the resource's bar in percent. An unfinished delete reaches to the end.
    fn width(&self, row: &ResourceReport) -> f64 {
        (self.at(row.ended_at.unwrap_or(self.to)) - self.left(row)).max(0.0)
    }

    /// Returns the label and the position in percent of each mark of the axis: `0:00`, `1:00`, … in minutes and seconds, or in
    /// hours and minutes when the run took that long.
    fn marks(&self) -> Vec<(String, f64)> {
        let seconds = (self.to - self.from).as_secs();
        let in_hours = self.step >= 1_800;
        let text = |at: u64| match in_hours {
            true => format!("{}:{:02} h", at / 3_600, at % 3_600 / 60),
            false => format!("{}:{:02}", at / 60, at % 60),
        };
        (0..=seconds / self.step)
            .map(|n| n * self.step)
            .map(|at| (text(at), self.percent(Duration::from_secs(at))))
            .filter(|(_, left)| *left <= 97.0)
            .collect()
    }
}
