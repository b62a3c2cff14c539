//! Reads from the states of a stack what a teardown has to remember for later sweeps.

use std::collections::BTreeSet;

use ebb_model::StateDoc;
use ebb_model::cdkd::deployment::Deployment;

use super::due::{StackTags, TagReading};
use crate::StateSummary;

/// Returns the time of a stack's last deployment and what its tags said, or `None` if no state has a time. Each of the `states`
/// comes with what an earlier teardown left in its metadata.
pub fn last_deployment<'a>(states: impl Iterator<Item = (&'a StateDoc, Option<&'a Deployment>)>) -> Option<Deployment> {
    let summary = |(doc, earlier): (_, Option<&Deployment>)| StateSummary {
        before_teardown: earlier.cloned(),
        ..StateSummary::with_only_tags(doc)
    };
    let states: Vec<StateSummary> = states.map(summary).collect();
    let at = states.iter().filter_map(StateSummary::deployed_at).max()?;
    let remembered = states.iter().flat_map(|state| &state.before_teardown);
    let remembered =
        remembered.flat_map(|earlier| earlier.due.keys().chain(earlier.lifetimes.keys()).chain(earlier.hashes.keys()));
    let keys: BTreeSet<&String> = states.iter().flat_map(|state| state.tags.keys()).chain(remembered).collect();
    let tags = states.iter().map(|state| StackTags::from_summary(state, "")).fold(StackTags::default(), StackTags::and);
    let mut deployment = Deployment { at, ..Deployment::default() };
    for key in keys {
        let tag = tags.get(key);
        if let TagReading::Is(due) = tag.date(key, Some(at)) {
            deployment.due.insert(key.clone(), due);
        }
        if let TagReading::Is(seconds) = tag.lifetime(key, Some(at)) {
            deployment.lifetimes.insert(key.clone(), seconds);
        }
        if let (Some(hash), None) = (tag.hash(Some(at)), tag.partly(key)) {
            deployment.hashes.insert(key.clone(), hash);
        }
    }
    Some(deployment)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::time::Duration;

    use ebb_model::Instant;
    use ebb_model::cdkd::deployment::DEPLOYED_AT;
    use ebb_model::cdkd::tag_values::{NO_SINGLE_VALUE, hash};
    use serde_json::json;

    use super::*;
    use crate::sweep::last_deployment::last_deployment;
    use crate::sweep::testing::{NOW, Stack, stack};

    /// The end of 2020-01-01.
    const DUE_2020: Instant = Instant::from_millis(1_577_923_200_000);

    fn deployment_from(states: &[(Stack, Option<Deployment>)]) -> Deployment {
        let docs: Vec<StateDoc> = states.iter().map(|(stack, _)| stack.doc()).collect();
        last_deployment(docs.iter().zip(states.iter().map(|(_, earlier)| earlier.as_ref()))).unwrap()
    }

    #[test]
    fn it_has_the_newest_time_and_the_tags_that_date_the_whole_stack() {
        let root = stack("Web").written(100).tagged(json!({"after": "2019-01-01", "only-here": "2020-01-01", "team": "a"}));
        let nested = stack("Web~Api").written(90).tagged(json!({"after": "2020-01-01", "team": "a"}));
        let hashes = [("after".to_owned(), NO_SINGLE_VALUE), ("team".to_owned(), hash("team", "a"))].into();
        let expected = Deployment {
            at: NOW - Duration::from_hours(90),
            due: [("after".to_owned(), DUE_2020)].into(),
            hashes,
            ..Deployment::default()
        };
        assert_eq!(deployment_from(&[(root, None), (nested, None)]), expected);
    }

    #[test]
    fn a_second_teardown_passes_it_on() {
        let earlier = deployment_from(&[(stack("Web").tagged(json!({"after": "2020-01-01", "ttl": "1h"})), None)]);
        assert_eq!((earlier.due["after"], earlier.lifetimes["ttl"], earlier.hashes.len()), (DUE_2020, 3_600, 2));
        assert_eq!(deployment_from(&[(stack("Web").written(0), Some(earlier.clone()))]), earlier);
    }

    #[test]
    fn the_metadata_is_ascii_fits_and_reads_back() {
        let tags: BTreeMap<_, _> = [("a=b&c ü".to_owned(), 1), ("teardown-after".to_owned(), 2)].into();
        let mut deployment = Deployment {
            at: Instant::from_millis(7),
            due: tags.iter().map(|(tag, at)| (tag.clone(), Instant::from_millis(*at))).collect(),
            lifetimes: tags.clone(),
            hashes: tags,
        };
        assert!(deployment.metadata().values().all(|value| value.is_ascii()));
        assert_eq!(Deployment::from_metadata(&deployment.metadata()).as_ref(), Some(&deployment));

        deployment.due.extend((0..50).map(|n| (format!("{n}{}", "ü".repeat(100)), DUE_2020)));
        deployment.hashes.extend((0..500).map(|n| (n.to_string(), DUE_2020.as_millis())));
        let metadata = deployment.metadata();
        assert!(metadata.iter().map(|(name, value)| name.len() + value.len()).sum::<usize>() < 1_900);
        assert_eq!(Deployment::from_metadata(&metadata).unwrap().due["teardown-after"], Instant::from_millis(2));
    }

    #[test]
    fn the_date_of_s3_stands_in_for_a_missing_time() {
        let metadata = BTreeMap::from([(DEPLOYED_AT.to_owned(), "5".to_owned())]);
        assert_eq!(
            Deployment::from_metadata(&metadata),
            Some(Deployment { at: Instant::from_millis(5), ..Deployment::default() })
        );
        assert_eq!(Deployment::from_metadata(&BTreeMap::new()), None);
    }
}
