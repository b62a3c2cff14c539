//! The check and the delete give the same answer. Each situation is built twice: for the check with the things that the run
//! deletes first, and for the delete without them.

mod containers;
mod others;

use std::collections::BTreeSet;

use ebb_catalog::Guard;
use ebb_model::provider::blockers::{Action, Course};
use ebb_model::{Code, Preflight, Progress};
use serde_json::json;

use self::containers::{CONTAINERS, Container};
use crate::every_type::{self, Sample};
use crate::testing::{Bench, Script, existing};

/// The code with which the check refuses.
async fn refusal_by_check(bench: &Bench, aws: &Script) -> Option<Code> {
    let answer = bench.preflight(aws).await;
    assert!(aws.changes().iter().all(|call| call.contains("?session")), "{:?}", aws.changes());
    match answer {
        Preflight::Clear => None,
        Preflight::Refuses { reason, .. } => Some(reason),
        unknown @ Preflight::Unknown { .. } => panic!("{}: {unknown:?}", bench.resource.resource_type),
    }
}

/// The code with which the delete refuses, after the minute in which it looks again.
async fn refusal_by_delete(bench: &mut Bench, aws: &Script) -> Option<Code> {
    let mut answer = bench.delete(aws).await;
    if bench.callback_context.error.is_some() {
        bench.pass(60);
        answer = bench.delete(aws).await;
    }
    match answer {
        Ok(Progress::Skipped { reason, .. }) => Some(reason),
        Ok(_) => None,
        Err(error) => Some(error.reason.code().unwrap_or_else(|| panic!("{}: {error}", bench.resource.resource_type))),
    }
}

/// A container of a stack that records the things `a` and `b` in it.
fn with_two_things(container: &Container, id_of: fn(&str) -> String, delete_data: bool) -> Bench {
    let mut bench = Bench::new(container.resource_type, container.id, json!({}));
    // Ebb empties a zone until AWS lists nothing, and this AWS does not change.
    (bench.run.options.delete_data, bench.soft_budget) = (delete_data, 0);
    for thing in ["a", "b"] {
        bench.inventory.add(container.thing_type, &id_of(thing), Course::Goes);
    }
    bench
}

#[tokio::test]
async fn a_container_is_refused_exactly_for_what_the_stack_does_not_record() {
    // Someone may have deleted things of the stack by hand, so their number proves nothing.
    let lists: [&[&str]; 4] = [&[], &["a"], &["b"], &["a", "b"]];
    for container in CONTAINERS {
        for (&id_of, own) in container.ids.iter().flat_map(|id_of| lists.map(|own| (id_of, own))) {
            for (foreign, delete_data) in [(&[][..], false), (&["x"], false), (&["x", "y"], false), (&["x"], true)] {
                let expected = (!foreign.is_empty() && !delete_data).then_some(Code::DataGuard);
                let situation = format!("{} {} {own:?} {foreign:?} {delete_data}", container.resource_type, id_of("a"));
                let mut bench = with_two_things(container, id_of, delete_data);
                bench.own_contents = Some(2);
                assert_eq!(refusal_by_check(&bench, &(container.aws)(&[foreign, own].concat())).await, expected, "{situation}");
                bench.own_contents = None;
                let aws = (container.aws)(foreign);
                assert_eq!(refusal_by_delete(&mut bench, &aws).await, expected, "{situation}");
                assert!(expected.is_none() || aws.changes().is_empty(), "{situation}");
            }
        }
    }
}

#[tokio::test]
async fn things_with_ids_of_an_unknown_form_count_by_their_number() {
    for container in CONTAINERS {
        for (listed, expected) in [(&["a", "b"][..], None), (&["a", "b", "x"], Some(Code::DataGuard))] {
            let mut bench = with_two_things(container, |_| "***".into(), false);
            bench.own_contents = Some(2);
            assert_eq!(refusal_by_check(&bench, &(container.aws)(listed)).await, expected, "{}", container.resource_type);
        }
    }
}

#[tokio::test]
async fn a_new_thing_with_the_name_of_a_deleted_one_keeps_its_container() {
    for container in CONTAINERS {
        let mut bench = with_two_things(container, container.ids[0], false);
        assert_eq!(
            refusal_by_delete(&mut bench, &(container.aws)(&["a"])).await,
            Some(Code::DataGuard),
            "{}",
            container.resource_type
        );
    }
}

#[tokio::test]
async fn every_other_refusal_is_the_same_with_all_options() {
    for case in others::cases() {
        for (delete_data, remove_protection) in [(false, false), (true, false), (false, true), (true, true)] {
            let is_lifted = case.code == Code::DataGuard && delete_data || case.code == Code::Protected && remove_protection;
            let mut bench = Bench::new(case.resource_type, case.id, case.properties.clone());
            (bench.run.options.delete_data, bench.run.options.remove_protection) = (delete_data, remove_protection);
            (bench.parent_stays, bench.own_contents) = (true, Some(0));
            let situation = format!("{} {:?} {delete_data} {remove_protection}", case.resource_type, case.code);
            assert_eq!(refusal_by_check(&bench, &(case.aws)(false)).await, None, "{situation}");
            assert_eq!(refusal_by_check(&bench, &(case.aws)(true)).await, (!is_lifted).then_some(case.code), "{situation}");
            if let Some((resource_type, id)) = case.ends_with {
                bench.inventory.add(resource_type, id, Course::Goes);
                assert_eq!(refusal_by_check(&bench, &(case.aws)(true)).await, None, "{situation}");
            }
            bench.own_contents = None;
            if !is_lifted {
                assert_eq!(refusal_by_delete(&mut bench, &(case.aws)(true)).await, Some(case.code), "{situation}");
            }
            bench.callback_context = ebb_model::CallbackContext::default();
            assert_eq!(refusal_by_delete(&mut bench, &(case.aws)(false)).await, None, "{situation}");
        }
    }
}

/// A new type whose delete decides with code of its own needs a situation here. For the others, `blockers::clear` or
/// `blockers::after_refusal` asks the check's function, or AWS itself refuses.
#[test]
fn every_type_whose_contents_are_data_has_a_situation() {
    let others = others::cases().into_iter().map(|case| case.resource_type);
    let tested: BTreeSet<&str> = CONTAINERS.iter().map(|container| container.resource_type).chain(others).collect();
    for known in ebb_catalog::all() {
        let has_contents = crate::services::guards_data(&Bench::new(known.name, "x", json!({})).resource);
        assert!(!has_contents || tested.contains(known.name), "{}", known.name);
    }
}

/// The types with blockers, each with an ID that its question can read.
fn asking() -> impl Iterator<Item = Bench> {
    let asks = |known: &&ebb_catalog::Type| {
        ebb_catalog::has_blockers(known.name) || matches!(known.guard, Some(Guard::Data | Guard::Contents))
    };
    ebb_catalog::all().filter(asks).map(|known| {
        let mut bench = every_type::bench(Sample::for_type(known.name));
        (bench.own_contents, bench.own_workloads, bench.snapshots) = (Some(0), Some(Vec::new()), 1);
        bench.resource.snapshot = known.snapshot_quota.is_some();
        bench
    })
}

#[tokio::test]
async fn a_throttled_question_has_no_answer_yet() {
    let mut asked = 0;
    for bench in asking() {
        // Each of its questions in turn.
        let answered = existing();
        bench.check(&answered).await;
        for operation in BTreeSet::from_iter(answered.operations()) {
            let answer = bench.preflight(&existing().refusing(&operation, 400, "Throttling", "Rate exceeded")).await;
            assert!(matches!(answer, Preflight::Unknown { .. }), "{} {operation}: {answer:?}", bench.resource.resource_type);
            asked += 1;
        }
    }
    assert!(asked > 50, "{asked}");
}

/// The role of an older version may lack these rights.
#[tokio::test]
async fn a_denied_question_that_no_data_depends_on_only_warns() {
    for case in others::cases() {
        let Some(operation) = case.may_be_denied else { continue };
        let mut bench = Bench::new(case.resource_type, case.id, case.properties.clone());
        (bench.run.options.delete_data, bench.parent_stays) = (true, true);
        let checked = bench.check(&(case.aws)(true).refusing(operation, 403, "AccessDenied", "no")).await;
        let actions = Vec::from_iter(checked.blockers.listed.iter().map(|found| found.action));
        assert_eq!((checked.preflight, actions), (Preflight::Clear, vec![Action::Warn]), "{}", case.resource_type);
    }
}
