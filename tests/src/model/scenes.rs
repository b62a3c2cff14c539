//! The configurations to check. They are as large as possible for two minutes; the tests use smaller ones.

use std::time::Duration;

use super::Scene;

/// A clock that is five minutes fast.
const FAST: i64 = 300_000;
/// A clock that is five minutes slow.
const SLOW: i64 = -300_000;

/// Scenes with the real design. Every property must hold.
pub fn correct() -> Vec<Scene> {
    let alone = Scene::new("an Ebb run and its keeper");
    let several = Scene { acquires: 1, faults: 0, renewals: 0, reads: 1, advances: 6, ..Scene::new("") };
    vec![
        Scene { advances: 7, ..alone.clone() },
        Scene { name: "an Ebb run and its keeper, with two faults", faults: 2, renewals: 0, advances: 6, ..alone },
        Scene { name: "an Ebb run, its keeper and a second Ebb run", ebbs: vec![0, 0], advances: 8, ..several.clone() },
        Scene {
            name: "the same, one clock 5 min slow and one 5 min fast",
            ebbs: vec![SLOW, FAST],
            advances: 7,
            ..several.clone()
        },
        Scene { name: "an Ebb run, its keeper and cdkd", cdkd: 1, advances: 7, ..several.clone() },
        Scene { name: "an Ebb run, its keeper and cdkd, with a fault", cdkd: 1, faults: 1, advances: 4, ..several.clone() },
        Scene { name: "an Ebb run, its keeper, an operator and cdkd afterwards", operator: true, advances: 7, ..several },
    ]
}

/// The known limit: an old cdkd deletes the lock without a condition.
pub fn known_limit() -> Scene {
    Scene {
        old_cdkd: true,
        faults: 0,
        acquires: 1,
        renewals: 0,
        reads: 1,
        advances: 6,
        ..Scene::new("an Ebb run and an old cdkd")
    }
}

/// Scenes with a wrong design. The checker must find the error.
pub fn flawed() -> Vec<Scene> {
    let flawed = Scene { ebbs: vec![0, 0], acquires: 1, faults: 0, renewals: 0, reads: 1, advances: 6, ..Scene::new("") };
    vec![
        Scene { name: "flawed: a drain of 5 s", drain: Duration::from_secs(5), ..flawed.clone() },
        Scene { name: "flawed: calls of 90 s", call: Duration::from_secs(90), ..flawed },
    ]
}

/// Small scenes, for the tests.
pub fn small() -> Vec<Scene> {
    let small = Scene { acquires: 1, faults: 0, renewals: 0, reads: 1, advances: 5, ..Scene::new("an Ebb run and its keeper") };
    vec![
        Scene { acquires: 2, faults: 1, ..small.clone() },
        Scene { name: "an Ebb run, its keeper and a second Ebb run", ebbs: vec![0, 0], ..small.clone() },
        Scene { name: "an Ebb run, its keeper and cdkd", cdkd: 1, ..small },
    ]
}

#[cfg(test)]
mod tests {
    use super::super::check;
    use super::*;

    #[test]
    fn every_property_holds_in_the_small_scenes() {
        for scene in small() {
            let report = check(scene, 2);
            assert!(report.broken.is_empty(), "{}: {:#?}", report.scene, report.broken);
            assert!(report.states > 1_000, "{}: only {} states", report.scene, report.states);
        }
    }

    /// Ebb cannot prevent that an old cdkd deletes the lock without a condition.
    #[test]
    fn the_checker_finds_the_known_limit() {
        let report = check(known_limit(), 2);
        assert!(report.broken.iter().any(|(property, path)| property.contains("removes a lock") && path.contains("OldReleases")));
    }

    #[test]
    fn the_checker_finds_the_error_in_a_flawed_design() {
        for scene in flawed() {
            let report = check(scene, 2);
            assert!(!report.broken.is_empty(), "no error found in {}, in {} states", report.scene, report.states);
        }
    }
}
