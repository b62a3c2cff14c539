//! Checks a scene and reports the results.

use std::fmt::Write as _;

use stateright::{Checker, Expectation, HasDiscoveries, Model};

use super::Scene;

/// What the checker found in a scene.
pub struct Report {
    pub scene: &'static str,
    /// The number of different states.
    pub states: usize,
    /// The number of steps to the farthest state.
    pub depth: usize,
    /// Properties that do not hold, with the steps to a state in which they fail.
    pub broken: Vec<(&'static str, String)>,
    /// Situations that should happen in this scene, but never do.
    pub unreached: Vec<&'static str>,
}

impl Report {
    /// Whether every property holds and every expected situation happens.
    pub fn holds(&self) -> bool {
        self.broken.is_empty() && self.unreached.is_empty()
    }
}

/// Explores all states of `scene`, until a property fails.
pub fn check(scene: Scene, threads: usize) -> Report {
    let name = scene.name;
    let properties = scene.properties();
    let checker = scene.checker().threads(threads).finish_when(HasDiscoveries::AnyFailures).spawn_bfs().join();
    // After a failure, not all states were explored.
    let failed = |property: &stateright::Property<Scene>| {
        property.expectation == Expectation::Always && checker.discovery(property.name).is_some()
    };
    let complete = !properties.iter().any(failed);
    let mut broken = Vec::new();
    let mut unreached = Vec::new();
    for property in properties {
        match (property.expectation, checker.discovery(property.name)) {
            (Expectation::Always, Some(path)) => {
                let mut steps = String::new();
                for (step, (state, action)) in path.into_vec().into_iter().enumerate() {
                    let seconds = (state.now - super::START).as_secs();
                    match action {
                        Some(action) => _ = writeln!(steps, "  {:>2}. at {seconds:>4} s  {action:?}", step + 1),
                        None => {
                            let what = state.foreign_delete.clone().unwrap_or_default();
                            _ = writeln!(steps, "      at {seconds:>4} s  {what}");
                        }
                    }
                }
                broken.push((property.name, steps));
            }
            (Expectation::Sometimes, None) if complete => unreached.push(property.name),
            _ => {}
        }
    }
    Report { scene: name, states: checker.unique_state_count(), depth: checker.max_depth(), broken, unreached }
}
