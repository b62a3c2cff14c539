//! Helpers for the tests of sweeps: stacks as a listing finds them, and a sweep of them.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::cdkd::deployment::Deployment;
use ebb_model::{Instant, Layout, RunError, RunResult, StateDoc};
use serde_json::{Value, json};

use super::previews::PreviewPatterns;
use super::select::{Forecast, Selection, pick, settle};
use super::tree::{ListedState, Tree, trees};
use super::{BucketLocation, Location, Select, Sweep};
use crate::StateSummary;
use crate::stack_order::group::Group;
use crate::sweep::last_deployment::last_deployment;

pub(crate) const NOW: Instant = Instant::from_millis(1_786_786_212_123);
pub(super) const REGION: &str = "us-east-1";

/// A stack for a test: its name, and what is unusual about it.
#[derive(Clone)]
pub struct Stack {
    pub(super) name: String,
    pub(super) region: &'static str,
    body: Value,
    withheld: Option<RunError>,
    before_teardown: Option<Deployment>,
}

pub fn stack(name: &str) -> Stack {
    let rows = json!({"Queue": {"physicalId": "q", "resourceType": "AWS::SQS::Queue", "properties": {}, "dependencies": []}});
    let body = json!({"version": 9, "stackName": name, "region": REGION, "resources": rows, "outputs": {}, "lastModified": NOW - Duration::from_hours(100)});
    Stack { name: name.to_owned(), region: REGION, body, withheld: None, before_teardown: None }
}

impl Stack {
    /// Imports an export of these.
    pub fn imports(self, from: &[&str]) -> Stack {
        self.reads("imports", "exportName", from)
    }

    /// Reads an output of these.
    pub(crate) fn reads_outputs(self, from: &[&str]) -> Stack {
        self.reads("outputReads", "outputName", from)
    }

    fn reads(self, field: &str, name: &str, from: &[&str]) -> Stack {
        let reads: Vec<Value> =
            from.iter().map(|source| json!({"sourceStack": source, "sourceRegion": " US-East-1", name: "Value"})).collect();
        self.with(field, json!(reads))
    }

    /// With an output that others may import.
    pub(super) fn exports(self) -> Stack {
        self.with("outputs", json!({"Value": "v"}))
    }

    /// With a state that cannot be read from the bucket.
    pub(super) fn withheld(mut self, run_result: RunResult) -> Stack {
        let key = format!("cdkd/{}/{}/state.json", self.name, self.region);
        self.withheld = Some(run_result.because(format!("GetObject of {key}: no")));
        self
    }

    /// With a member of the state.
    pub(crate) fn with(mut self, field: &str, value: Value) -> Stack {
        self.body[field] = value;
        self
    }

    /// Last written so many hours ago.
    pub(super) fn written(self, hours_ago: u64) -> Stack {
        self.with("lastModified", json!(NOW - Duration::from_hours(hours_ago)))
    }

    /// With tags on its resource.
    pub(super) fn tagged(mut self, tags: Value) -> Stack {
        self.body["resources"]["Queue"]["properties"]["Tags"] = tags;
        self
    }

    /// With one more resource.
    pub(super) fn resource(mut self, id: &str, resource_type: &str, properties: Value) -> Stack {
        self.body["resources"][id] =
            json!({"physicalId": id, "resourceType": resource_type, "properties": properties, "dependencies": []});
        self
    }

    /// Torn down in part just now. It was deployed so many hours ago, and was due by these tags.
    pub(super) fn trimmed(self, hours_ago: u64, due: &[(&str, Instant)]) -> Stack {
        let due = due.iter().map(|(tag, at)| ((*tag).to_owned(), *at)).collect();
        Stack {
            before_teardown: Some(Deployment { at: NOW - Duration::from_hours(hours_ago), due, ..Deployment::default() }),
            ..self.written(0)
        }
    }

    /// What a teardown has just left of `whole`.
    pub(super) fn left_of(self, whole: &Stack) -> Stack {
        let before = last_deployment([(&whole.doc(), None)].into_iter()).unwrap();
        Stack { before_teardown: Deployment::from_metadata(&before.metadata()), ..self.written(0) }
    }

    pub(super) fn doc(&self) -> StateDoc {
        StateDoc::parse(self.body.to_string().as_bytes(), Layout::Regional).unwrap()
    }

    pub(crate) fn in_region(mut self, region: &'static str) -> Stack {
        self.region = region;
        self.with("region", region.into())
    }
}

/// Checks the stacks whose teardowns can start, and starts them.
pub fn begun(mut group: Group, dry_run: bool, check: impl Fn(&str) -> Result<(), RunError>) -> Group {
    loop {
        let checks: Vec<_> = group.free(dry_run).into_iter().map(|row| (row.n, check(&row.stack))).collect();
        if checks.is_empty() {
            return group;
        }
        group = group.start(checks, dry_run);
    }
}

/// A check that refuses these stacks and no others.
pub fn deployed_again(stacks: &[&str]) -> impl Fn(&str) -> Result<(), RunError> + use<> {
    let again: BTreeSet<String> = stacks.iter().map(|stack| (*stack).to_owned()).collect();
    move |stack| match again.contains(stack) {
        true => Err(ebb_model::request::run::deployed_again(None)),
        false => Ok(()),
    }
}

/// The trees of these stacks.
pub(super) fn fleet(stacks: &[Stack], due_tag: Option<&str>) -> Vec<Tree> {
    let listed = |s: &Stack| {
        let (stack, region) = (s.name.clone(), Some(s.region.to_owned()));
        match &s.withheld {
            Some(why) => ListedState::unreadable(stack, region, why.clone()),
            None if s.before_teardown.is_some() => {
                let summary =
                    StateSummary { before_teardown: s.before_teardown.clone(), ..StateSummary::from_state(&s.doc(), s.region) };
                ListedState::new(stack, region, &summary, due_tag)
            }
            None => ListedState::parse(stack, region, s.body.to_string().as_bytes(), Layout::Regional, due_tag),
        }
    };
    trees(stacks.iter().map(listed).collect())
}

pub fn everything() -> Select {
    Select { names: vec!["*".into()], ..Select::default() }
}

pub fn sweep(select: Select, dry_run: bool) -> Sweep {
    Sweep {
        caller: None,
        sweep_id: "20260815T093012123Z-1a2b3c4d".into(),
        execution: "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:nightly-7".into(),
        name: "old-previews".into(),
        timestamp: NOW,
        dry_run,
        notice_until: None,
        over_max_stacks: None,
        origin: None,
        total_limit: None,
        lists_accounts: false,
        plan: None,
        denied_options: Vec::new(),
        options: ebb_model::Options::default(),
        locations: vec![Location {
            target: None,
            bucket: None,
            prefix: "cdkd".into(),
            select,
            bucket_location: Some(BucketLocation {
                account: "123456789012".into(),
                bucket: "states".into(),
                bucket_region: REGION.into(),
            }),
        }],
    }
}

/// The selection when `judge` checks every picked stack.
pub(super) fn selection_by(stacks: &[Stack], select: &Select, judge: impl Fn(&str) -> Result<Forecast, RunError>) -> Selection {
    selection_under(&PreviewPatterns::default(), stacks, select, judge)
}

/// The same in an installation that knows these patterns of previews.
pub(super) fn selection_under(
    patterns: &PreviewPatterns,
    stacks: &[Stack],
    select: &Select,
    judge: impl Fn(&str) -> Result<Forecast, RunError>,
) -> Selection {
    let trees = fleet(stacks, select.due_tag.as_deref());
    let (picked, left) = pick(&trees, select, NOW);
    let judged = picked.into_iter().map(|n| (n, judge(&trees[n].stack))).collect();
    settle(&sweep(select.clone(), false), select, patterns, &trees, judged, left)
}

pub fn selection(stacks: &[Stack], select: &Select) -> Selection {
    selection_by(stacks, select, |_| Ok(Forecast { resources: 1, waves: 1, seconds: 10 }))
}

pub(super) fn chosen(selection: &Selection) -> Vec<&str> {
    selection.chosen.iter().map(|chosen| chosen.stack.as_str()).collect()
}

/// Name and code of those that were left.
pub(super) fn excluded(selection: &Selection) -> Vec<(&str, &str)> {
    selection.excluded.iter().map(|left| (left.stack.as_str(), left.code.as_str())).collect()
}
