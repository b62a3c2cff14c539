//! What a seed decides at random: the stacks, the request, the faults, what others do meanwhile, and the clocks.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::plan::Planning;
use super::rng::Rng;
use super::shapes::{self, Row, Shape};

/// How often each fault happens, in a thousand cases.
#[derive(Clone, Debug, Default)]
pub struct Rates {
    pub bucket_slow: u64,
    pub bucket_unavailable: u64,
    pub bucket_lost: u64,
    pub bucket_conflict: u64,
    pub aws_throttled: u64,
    pub aws_busy: u64,
    pub aws_reply_lost: u64,
    pub aws_slow: u64,
    pub function_refused: u64,
    pub function_reply_lost: u64,
    pub function_twice: u64,
    pub function_killed: u64,
    pub function_slow: u64,
    pub describe_error: u64,
    pub describe_unknown: u64,
    pub describe_stale: u64,
    /// Resources that do not behave normally.
    pub unusual_resources: u64,
}

/// An operation of S3 that is denied, for a while or permanently.
#[derive(Clone, Debug)]
pub struct Denial {
    pub operation: &'static str,
    pub suffix: &'static str,
    pub from: u64,
    pub until: Option<u64>,
}

/// How EventBridge delivers the event of an ended teardown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventDelivery {
    Prompt,
    Late,
    Twice,
    Never,
}

/// What a person or cdkd does during the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Intervention {
    /// StopExecution of the teardown, with or without its segment.
    Stop {
        segment_too: bool,
    },
    StopSegment,
    StopKeeper,
    /// RedriveExecution.
    Redrive,
    /// Another teardown with the same input.
    Restart,
    /// A teardown with the same name by Ebb in another region.
    SameNameElsewhere,
    /// The current cdkd deploys the stack.
    Deploy,
    /// An old cdkd deploys the stack. It never renews its lock, and it deletes the lock of others, too.
    OldDeploy {
        minutes: u64,
    },
    /// A process writes an old state without taking the lock.
    WriteUnlocked,
    /// An operator removes the lock with `force-unlock`, waits and deploys.
    ForceUnlock,
    /// Lambda repeats an old invocation of planner, worker or finalizer.
    LateDelivery,
}

/// A bug in the simulated worker, to test that the invariants notice it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sabotage {
    /// Calls start a while after the check of the fence.
    SlowStart,
    /// A resource is reported as deleted while its delete is in progress.
    TooEarly,
    /// A handler is invoked even if a mark shows that it was invoked before.
    NoMark,
    /// An error's code repeats a secret.
    Leak,
    /// AWS has dependencies that no state records.
    HiddenNeeds,
    /// The states do not show what the properties of their resources name.
    HiddenLinks,
    /// No keeper runs.
    NoKeeper,
}

/// The random decisions of one seed.
#[derive(Clone, Debug)]
pub struct Scenario {
    pub seed: u64,
    pub shape: Shape,
    pub bucket: String,
    pub versioned: bool,
    /// Environment variables of the functions, where the installation differs from the usual one.
    pub variables: Vec<(&'static str, &'static str)>,
    pub request: Value,
    pub planning: Planning,
    pub rates: Rates,
    /// Milliseconds from the start, after which no new faults happen.
    pub faults_until: u64,
    pub denials: Vec<Denial>,
    pub event_delivery: EventDelivery,
    /// Milliseconds by which the clocks of planner, worker, lock-keeper and finalizer are ahead.
    pub skews: [i64; 4],
    /// The same for cdkd.
    pub cdkd_skew: i64,
    /// Seconds from the start, and what happens then.
    pub interventions: Vec<(u64, Intervention)>,
    pub sabotage: Option<Sabotage>,
}

impl Scenario {
    /// Whether an old cdkd deploys, which does not follow the lock protocol.
    pub fn has_old_cdkd(&self) -> bool {
        self.interventions.iter().any(|(_, intervention)| matches!(intervention, Intervention::OldDeploy { .. }))
    }

    /// Whether clocks differ by more than the lock protocol allows.
    pub fn has_large_skews(&self) -> bool {
        self.skews.iter().chain([&self.cdkd_skew]).any(|by| by.abs() > TOLERATED_SKEW)
    }

    /// Whether an operation is denied permanently.
    pub fn is_denied_for_good(&self) -> bool {
        self.denials.iter().any(|denial| denial.until.is_none())
    }

    /// The scenario of a seed.
    pub fn draw(seed: u64) -> Scenario {
        let rng = Rng::new(seed, "scenario");
        let shape = shapes::draw(&rng);
        // A third of the seeds has almost no faults.
        let fault_level = match rng.below(6) {
            0 | 1 => 0,
            2 | 3 => 1,
            _ => 2,
        };
        // A separate stream, which does not change the other random numbers.
        let neighbours = Rng::new(seed, "shared");
        let shape = if neighbours.chance(300) { shape.with_neighbour(&neighbours) } else { shape };
        let groups = Rng::new(seed, "groups");
        let shape = if groups.chance(150) { shapes::groups(&groups) } else { shape };
        let mut request = request(&rng, &shape);
        keep_guarded(&groups, &shape, &mut request);
        ways_out(&Rng::new(seed, "ways out"), &shape, &mut request);
        name_survivors(&groups, &shape, &mut request);
        let rates = rates(&rng, fault_level);
        Scenario {
            seed,
            bucket: "cdkd-state-123456789012".into(),
            versioned: rng.chance(500),
            variables: Vec::new(),
            request,
            planning: Planning::draw(&Rng::new(seed, "planning")),
            rates,
            faults_until: rng.between(60, 3_600) * 1000,
            denials: if fault_level > 0 && rng.chance(200) { vec![denial(&rng)] } else { Vec::new() },
            event_delivery: if fault_level == 0 {
                EventDelivery::Prompt
            } else {
                *rng.pick(&[EventDelivery::Prompt, EventDelivery::Late, EventDelivery::Twice, EventDelivery::Never])
            },
            skews: skews(&rng, fault_level),
            cdkd_skew: if fault_level > 0 && rng.chance(300) { skew(&rng, TOLERATED_SKEW) } else { 0 },
            interventions: interventions(&rng, fault_level),
            shape,
            sabotage: None,
        }
    }
}

/// The lock protocol allows two minutes, because a closed lock has a lease of five.
pub const TOLERATED_SKEW: i64 = 120_000;

fn skew(rng: &Rng, most: i64) -> i64 {
    rng.between(0, 2 * most as u64) as i64 - most
}

fn skews(rng: &Rng, fault_level: u32) -> [i64; 4] {
    let mut skews = [0; 4];
    if fault_level > 0 && rng.chance(300) {
        let most = if rng.chance(150) { 10 * 60_000 } else { TOLERATED_SKEW };
        skews = std::array::from_fn(|_| if rng.chance(600) { skew(rng, most) } else { 0 });
    }
    skews
}

fn request(rng: &Rng, shape: &Shape) -> Value {
    let mut request = json!({"stack": shape.stack, "region": shape.region, "confirm": shape.stack});
    for option in ["removeProtection", "deleteData", "skipGuarded", "skipFinalSnapshot", "purgeEvents"] {
        if rng.chance(if matches!(option, "removeProtection" | "deleteData") { 500 } else { 150 }) {
            request[option] = true.into();
        }
    }
    if shape.nested_by_itself {
        request["allowNestedChild"] = true.into();
    }
    if rng.chance(300) {
        request["lockWait"] = rng.between(30, 1_800).into();
    }
    if rng.chance(40) {
        request["dryRun"] = true.into();
    }
    request
}

/// Adds the options that name resources or delete more than the policies say.
fn ways_out(rng: &Rng, shape: &Shape, request: &mut Value) {
    let short = |row: &Row| row.id.strip_prefix(&format!("{}/", shape.stack)).unwrap_or(&row.id).to_owned();
    let own = || shape.rows().iter().filter(|row| !shape.shared.contains(&row.id));
    let ids: Vec<String> = own().map(short).collect();
    let count = if !ids.is_empty() && rng.chance(250) { rng.between(1, 3) } else { 0 };
    let retained: BTreeSet<&String> = (0..count).map(|_| rng.pick(&ids)).collect();
    if !retained.is_empty() {
        request["retainResources"] = json!(retained);
    }
    let can_differ =
        |row: &&Row| ["AWS::Events::EventBus", "AWS::Route53::RecordSet", "AWS::SQS::Queue"].contains(&&*row.resource_type);
    let confirmed: Vec<String> =
        own().filter(can_differ).map(short).filter(|id| !retained.contains(id) && rng.chance(500)).collect();
    if !confirmed.is_empty() && rng.chance(300) {
        request["confirmResources"] = json!(confirmed);
    }
    if request["deleteData"] == true && rng.chance(300) {
        request["deleteRetained"] = true.into();
    }
    if rng.chance(200) {
        request["deleteLogs"] = true.into();
    }
}

/// Few random requests would leave a guarded resource and go on with the others.
fn keep_guarded(rng: &Rng, shape: &Shape, request: &mut Value) {
    if shape.rows().iter().any(|row| row.is_guarded) && rng.chance(700) {
        request.as_object_mut().expect("a request").retain(|option, _| option != "removeProtection" && option != "deleteData");
        request["skipGuarded"] = true.into();
    }
}

/// Retains a resource that has links, and often takes a way out of a neighbour's refusal.
fn name_survivors(rng: &Rng, shape: &Shape, request: &mut Value) {
    let mut add = |list: &str, id: &str| {
        let id = Value::from(id.split_once('/').map_or(id, |(_, id)| id));
        let is_named = |list: &&str| request[*list].as_array().is_some_and(|ids| ids.contains(&id));
        if !["retainResources", "confirmResources"].iter().any(is_named) {
            request[list] = request[list].as_array().into_iter().flatten().cloned().chain([id]).collect();
        }
    };
    for tie in shape.promises.ties.iter().filter(|tie| tie.refuses()) {
        match rng.below(5) {
            0 | 1 => add("retainResources", &tie.id),
            2 if !tie.is_store && !tie.is_exported => add("confirmResources", &tie.id),
            _ => {}
        }
    }
    if !shape.promises.links.is_empty() && rng.chance(250) {
        let id = &rng.pick(&shape.promises.links).from;
        if !shape.shared.contains(id) {
            add("retainResources", id);
        }
    }
}

fn rates(rng: &Rng, fault_level: u32) -> Rates {
    let unusual_resources = *rng.pick(&[0, 20, 80]);
    if fault_level == 0 {
        // Almost no faults.
        return Rates {
            unusual_resources: if rng.chance(300) { unusual_resources } else { 0 },
            aws_throttled: 2,
            ..Rates::default()
        };
    }
    let most = if fault_level == 1 { 8 } else { 40 };
    let rate = |scale: u64| if rng.chance(450) { rng.between(1, most * scale) } else { 0 };
    Rates {
        bucket_slow: rate(2),
        bucket_unavailable: rate(1),
        bucket_lost: rate(1),
        bucket_conflict: rate(1),
        aws_throttled: rate(2),
        aws_busy: rate(2),
        aws_reply_lost: rate(2),
        aws_slow: rate(2),
        function_refused: rate(2),
        function_reply_lost: rate(2),
        function_twice: rate(2),
        function_killed: rate(1),
        function_slow: rate(1),
        describe_error: rate(2),
        describe_unknown: rate(2),
        describe_stale: rate(2) * 10,
        unusual_resources,
    }
}

fn denial(rng: &Rng) -> Denial {
    let (operation, suffix) = *rng.pick(&[
        ("GetObject", "lock.json"),
        ("PutObject", "lock.json"),
        ("DeleteObject", "lock.json"),
        ("GetObject", "state.json"),
        ("PutObject", "state.json"),
        ("DeleteObject", "state.json"),
        ("GetObject", ".json"),
        ("PutObject", ".json"),
        ("DeleteObject", ".json"),
        ("ListObjectsV2", ""),
        ("ListObjectVersions", ""),
        ("DeleteObject", "create-tokens.json"),
        ("PutObject", ".jsonl"),
        ("PutObject", ".html"),
    ]);
    let from = rng.between(0, 600) * 1000;
    Denial { operation, suffix, from, until: (!rng.chance(150)).then(|| from + rng.between(5, 900) * 1000) }
}

fn interventions(rng: &Rng, fault_level: u32) -> Vec<(u64, Intervention)> {
    let count = match fault_level {
        0 => usize::from(rng.chance(100)),
        1 => rng.below(3),
        _ => rng.below(5),
    };
    let mut interventions: Vec<(u64, Intervention)> = (0..count)
        .map(|_| {
            let at = rng.between(0, *rng.pick(&[10, 120, 900, 3_000]));
            let intervention = *rng.pick(&[
                Intervention::Stop { segment_too: true },
                Intervention::Stop { segment_too: false },
                Intervention::StopSegment,
                Intervention::StopKeeper,
                Intervention::Redrive,
                Intervention::Restart,
                Intervention::Restart,
                Intervention::SameNameElsewhere,
                Intervention::Deploy,
                Intervention::Deploy,
                Intervention::OldDeploy { minutes: rng.between(1, 45) },
                Intervention::WriteUnlocked,
                Intervention::ForceUnlock,
                Intervention::LateDelivery,
                Intervention::LateDelivery,
            ]);
            (at, intervention)
        })
        .collect();
    interventions.sort_by_key(|(at, _)| *at);
    interventions
}
