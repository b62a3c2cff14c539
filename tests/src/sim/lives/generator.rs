//! Tells a random story: four stacks under two prefixes are deployed, changed, torn down and tidied in any order, with faults and
//! stops. The oracle judges each delete. At the end all stacks go, and a few nights must leave only what Ebb never deletes.
//! Then someone deletes that, too, and the sweeps of a few weeks must leave no list, row or mark.

mod advice;
mod changes;
mod labels;
mod pushes;
mod runs;
mod saving;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_model::time::{days, millis};

use super::Part;
use super::account::Id;
use super::oracle::Oracle;
use super::story::Story;
use crate::sim::rng::Rng;
use crate::sim::scenario::{EventDelivery, Rates, Scenario};

const STACKS: [&str; 4] = ["cdkd/PreviewA", "cdkd/PreviewB", "team/PreviewC", "team/PreviewD"];
const STEPS: usize = 30;
/// No story takes longer until its last stack goes.
const LONGEST_STORY: Duration = days(200);

/// The result of one seed.
pub struct Told {
    /// The broken rules. The story ends with the first step that breaks one.
    pub alarms: Vec<String>,
    pub story: String,
    /// What has happened, and how often.
    pub done: BTreeMap<&'static str, u64>,
}

/// Tells the story of a seed. Those of even seeds have faults and stops.
pub fn run(seed: u64) -> Told {
    tell(seed, STEPS, Generator::end)
}

/// Tells the first half of that story. Then a person meets trouble, and follows Ebb's advice.
pub fn run_with_advice(seed: u64) -> Told {
    tell(seed, STEPS / 2, Generator::follow_advice)
}

/// Tells the first steps of that story. Then a team pushes previews of three more stacks, under a nightly sweep by age.
pub fn run_with_pushes(seed: u64) -> Told {
    tell(seed, STEPS / 6, Generator::push_previews)
}

fn tell(seed: u64, steps: usize, end: fn(&mut Generator)) -> Told {
    let (drawn, has_faults) = (Scenario::draw(seed), seed.is_multiple_of(2));
    let scenario = match has_faults {
        true => Scenario { faults_until: millis(LONGEST_STORY), ..drawn },
        false => Scenario { faults_until: 0, rates: Rates::default(), event_delivery: EventDelivery::Prompt, ..drawn },
    };
    let mut generator = Generator {
        story: Story::from_scenario(scenario),
        rng: Rng::new(seed, "many lives"),
        undo_rng: Rng::new(seed, "undos and names"),
        oracle: Oracle::default(),
        rows: BTreeMap::new(),
        has_faults,
        names: 0,
        unlisted_marks: BTreeSet::new(),
        late_choices: BTreeSet::new(),
        is_over: false,
        alarms: Vec::new(),
    };
    for _ in 0..steps {
        if generator.alarms.is_empty() {
            generator.step();
            generator.maybe_undo();
        }
    }
    end(&mut generator);
    let Generator { story, mut alarms, .. } = generator;
    alarms.extend(story.violations());
    let done = story.sim.log.notes().done.clone();
    Told { alarms, story: story.to_string(), done }
}

struct Generator {
    story: Story,
    rng: Rng,
    /// Chooses the undos, and the names that people type.
    undo_rng: Rng,
    oracle: Oracle,
    /// The last row of each resource.
    rows: BTreeMap<Id, Part>,
    has_faults: bool,
    /// The marks of unread stacks that an unfinished teardown has written (`docs/development/known-faults.md`), and those of
    /// choices that may have come too late. They can stay.
    unlisted_marks: BTreeSet<String>,
    /// What someone has asked to save during a run.
    late_choices: BTreeSet<Id>,
    /// Whether people have stopped asking, so that the account can become empty.
    is_over: bool,
    names: usize,
    alarms: Vec<String>,
}
