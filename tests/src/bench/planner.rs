//! Measures how long one plan takes, and how this grows with the size of the stack. The growth exponent does not depend on the
//! machine; the milliseconds do.

#![allow(clippy::disallowed_methods, reason = "the benchmark measures real time")]

use std::collections::BTreeMap;
use std::time::Instant;

use ebb_engine::waves::PlanContext;
use ebb_engine::{CriticalPath, Graph, Node, waves};
use ebb_model::{Layout, RunError, StateDoc};
use serde::Serialize;
use serde_json::{Map, Value, json};

use super::makespan;

/// Makes a stack with this number of resources.
type Shape = fn(usize, &mut fastrand::Rng) -> Map<String, Value>;

const SHAPES: [(&str, Shape); 4] = [("chains", chains), ("wide", wide), ("random", random), ("vpc", vpc)];
const SIZES: [usize; 4] = [10, 100, 1_000, 10_000];

/// The results for one size of one shape.
#[derive(Clone, Debug, Serialize)]
pub struct Row {
    pub shape: &'static str,
    pub resources: usize,
    /// Milliseconds to build the graph from the state, and to make the plan from the graph.
    pub graph_ms: f64,
    pub plan_ms: f64,
    pub record_bytes: usize,
}

/// The results for all sizes of all shapes.
#[derive(Clone, Debug, Serialize)]
pub struct Planner {
    pub rows: Vec<Row>,
    /// Milliseconds for graph and plan of the slowest shape with 10,000 resources.
    pub plan_ms_10000: f64,
    /// How the time grows from 1,000 to 10,000 resources: the largest exponent of all shapes.
    pub plan_growth_exponent: f64,
    /// Peak memory of this process in bytes, while it plans stacks with 100 and with 10,000 resources. 0 if it is unknown.
    pub peak_bytes_100: u64,
    pub peak_bytes_10000: u64,
}

/// Measures each plan ten times and takes the fastest, because other processes can only make it slower.
pub fn measure() -> Result<Planner, RunError> {
    let mut rows = Vec::new();
    let mut peaks = BTreeMap::new();
    for resources in SIZES {
        reset_peak();
        for (shape, make) in SHAPES {
            rows.push(one(shape, &state(make(resources, &mut fastrand::Rng::with_seed(7))), resources)?);
        }
        peaks.insert(resources, peak_bytes());
    }
    let whole = |row: &Row| row.graph_ms + row.plan_ms;
    let with_size = |resources: usize| rows.iter().filter(move |row| row.resources == resources);
    let growth =
        with_size(1_000).zip(with_size(10_000)).map(|(small, large)| (whole(large) / whole(small)).log10()).fold(0.0, f64::max);
    let slowest = with_size(10_000).map(whole).fold(0.0, f64::max);
    Ok(Planner {
        plan_ms_10000: slowest,
        plan_growth_exponent: growth,
        peak_bytes_100: peaks[&100],
        peak_bytes_10000: peaks[&10_000],
        rows,
    })
}

fn one(shape: &'static str, doc: &StateDoc, resources: usize) -> Result<Row, RunError> {
    let (mut graph_ms, mut plan_ms, mut record_bytes) = (f64::MAX, f64::MAX, 0);
    for _ in 0..10 {
        let start = Instant::now();
        let graph = Graph::build(Node::all([("S", doc)]))?;
        graph_ms = graph_ms.min(start.elapsed().as_secs_f64() * 1000.0);
        let now = ebb_model::Instant::from_millis(1);
        let record = waves::begin(makespan::run(), &graph, BTreeMap::new(), Vec::new(), now);
        let start = Instant::now();
        let critical_path = CriticalPath::from_graph(&graph);
        let record = waves::advance(record, &graph, &critical_path, &[], PlanContext { now, segment: 1, paused: false });
        let tasks = waves::tasks(&record, &graph, &critical_path);
        record_bytes = serde_json::to_vec(&record).map_or(0, |body| body.len());
        plan_ms = plan_ms.min(start.elapsed().as_secs_f64() * 1000.0);
        drop(tasks);
    }
    Ok(Row { shape, resources, graph_ms, plan_ms, record_bytes })
}

fn state(resources: Map<String, Value>) -> StateDoc {
    let body = json!({"resources": resources}).to_string();
    StateDoc::parse(body.as_bytes(), Layout::Regional).unwrap_or_else(|run_error| unreachable!("{run_error}"))
}

fn row(resource_type: &str, id: &str, properties: Value, needs: Vec<String>) -> Value {
    json!({"resourceType": resource_type, "physicalId": id, "properties": properties, "dependencies": needs})
}

fn name(n: usize) -> String {
    format!("Resource{n:05}")
}

/// Chains of ten resources.
fn chains(size: usize, _: &mut fastrand::Rng) -> Map<String, Value> {
    let needs = |n: usize| if n.is_multiple_of(10) { Vec::new() } else { vec![name(n - 1)] };
    (0..size).map(|n| (name(n), row("AWS::SQS::Queue", &name(n), json!({}), needs(n)))).collect()
}

/// Resources without dependencies.
pub(super) fn wide(size: usize, _: &mut fastrand::Rng) -> Map<String, Value> {
    (0..size).map(|n| (name(n), row("AWS::SNS::Topic", &name(n), json!({}), Vec::new()))).collect()
}

/// Each resource depends on up to three earlier ones.
fn random(size: usize, random: &mut fastrand::Rng) -> Map<String, Value> {
    let mut rows = Map::new();
    for n in 0..size {
        let count = random.usize(0..4);
        let needs = if n == 0 { Vec::new() } else { (0..count).map(|_| name(random.usize(0..n))).collect() };
        rows.insert(name(n), row("AWS::Lambda::Function", &name(n), json!({"Role": "arn:aws:iam::1:role/r"}), needs));
    }
    rows
}

/// Networks of 50 resources: subnets, route tables, functions, roles and their policies. Some dependencies follow from ids only.
fn vpc(size: usize, _: &mut fastrand::Rng) -> Map<String, Value> {
    let mut rows = Map::new();
    for n in 0..size {
        let (network, part) = (n / 50, n % 50);
        let part_name = |part: usize| format!("{}{part}", name(network));
        let (vpc, subnet) = (part_name(0), part_name(1 + part % 4));
        let (resource_type, properties, needs) = match part {
            0 => ("AWS::EC2::VPC", json!({}), vec![]),
            1..=4 => ("AWS::EC2::Subnet", json!({"VpcId": vpc}), vec![vpc]),
            5..=8 => ("AWS::EC2::RouteTable", json!({"VpcId": vpc}), vec![vpc]),
            9..=12 => {
                let table = part_name(part - 4);
                ("AWS::EC2::SubnetRouteTableAssociation", json!({"SubnetId": subnet, "RouteTableId": table}), vec![table, subnet])
            }
            13..=24 => ("AWS::IAM::Role", json!({"RoleName": part_name(part)}), vec![]),
            25..=36 => ("AWS::IAM::Policy", json!({"Roles": [part_name(part - 12)]}), vec![part_name(part - 12)]),
            _ => {
                let role = part_name(13 + (part - 37) % 12);
                let properties = json!({"Role": format!("arn:aws:iam::1:role/{role}"), "VpcConfig": {"SubnetIds": [subnet]}});
                ("AWS::Lambda::Function", properties, vec![role])
            }
        };
        rows.insert(part_name(part), row(resource_type, &part_name(part), properties, needs));
    }
    rows
}

/// Resets Linux's measurement of the peak memory.
pub(super) fn reset_peak() {
    // This fails on other systems, where the peak is unknown.
    let _ = std::fs::write("/proc/self/clear_refs", "5");
}

/// The peak memory (`VmHWM` of Linux).
pub(super) fn peak_bytes() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    line.and_then(|line| line.split_whitespace().next()).and_then(|kib| kib.parse::<u64>().ok()).unwrap_or(0) * 1024
}
