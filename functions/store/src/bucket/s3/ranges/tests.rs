use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::{BucketErrorKind, Clock, Instant};
use ebb_testing::VirtualClock;
use proptest::prelude::*;

use super::*;

/// As <https://docs.aws.amazon.com/AmazonS3/latest/API/API_ListObjectsV2.html> describes it. A request takes a millisecond.
struct Store {
    keys: BTreeSet<String>,
    /// What it has when its folders are listed. `None` denies that.
    earlier_keys: Option<BTreeSet<String>>,
    /// A page with this key fails.
    failing: Option<String>,
    clock: VirtualClock,
}

impl Store {
    fn with(keys: BTreeSet<String>) -> Store {
        Store { earlier_keys: Some(keys.clone()), keys, failing: None, clock: VirtualClock::starting_at(Instant::EPOCH) }
    }
}

impl Pages for Store {
    async fn page(&self, prefix: &str, after: Option<&str>, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        self.clock.sleep(Duration::from_millis(1)).await;
        let mut rest = self.keys.iter().filter(|key| key.starts_with(prefix) && Some(key.as_str()) > next.or(after));
        let keys: Vec<String> = rest.by_ref().take(limit).cloned().collect();
        if self.failing.as_ref().is_some_and(|key| keys.contains(key)) {
            return Err(BucketErrorKind::Unavailable.error("ListObjectsV2", prefix, "SlowDown", ""));
        }
        let next = rest.next().and(keys.last().cloned());
        Ok(Listing::new(keys.into_iter().map(|key| ListedObject { key, etag: String::new(), written_at: Instant::EPOCH }), next))
    }

    async fn folders(&self, prefix: Option<&str>, after: Option<&str>) -> Result<Vec<String>, BucketError> {
        let prefix = prefix.unwrap();
        let keys =
            self.earlier_keys.as_ref().ok_or(BucketErrorKind::Denied.error("ListObjectsV2", prefix, "AccessDenied", ""))?;
        let later = keys.iter().filter(|key| Some(key.as_str()) > after);
        let folders = BTreeSet::from_iter(
            later.filter_map(|key| Some(format!("{prefix}{}/", key.strip_prefix(prefix)?.split_once('/')?.0))),
        );
        self.clock.sleep(Duration::from_millis(folders.len().div_ceil(1000) as u64)).await;
        Ok(Vec::from_iter(folders))
    }
}

fn keys() -> impl Strategy<Value = BTreeSet<String>> {
    prop::collection::btree_set("p?/[a~é-]{0,2}(/[ab/]{0,4})?|p/[a~é-]{0,2}/[ab/]{0,4}", 0..300)
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn the_listing_by_ranges_equals_the_plain_one(keys in keys(), earlier_keys in prop::option::weighted(0.9, keys()), limit in 1_usize..40) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
        for earlier_keys in [earlier_keys, Some(keys.clone())] {
            let listed = runtime.block_on(async { list(&Store { earlier_keys, ..Store::with(keys.clone()) }, "p/", limit).await }).unwrap();
            let plain = Vec::from_iter(keys.iter().filter(|key| key.starts_with("p/")));
            prop_assert_eq!(Vec::from_iter(listed.iter().map(|object| &object.key)), plain);
        }
    }
}

fn previews(previews: usize, files: usize) -> Store {
    Store::with((0..previews * files).map(|n| format!("cdkd/Preview-{}/{}", n / files, n % files)).collect())
}

#[tokio::test(start_paused = true)]
async fn a_year_of_previews_takes_five_round_trips_and_a_small_prefix_one() {
    for (stacks, files, trips) in [(2500, 12, 5), (80, 12, 1), (2500, 1, 3)] {
        let store = previews(stacks, files);
        assert_eq!((list(&store, "cdkd/", 1000).await.unwrap().len(), store.clock.now().as_millis()), (stacks * files, trips));
    }
}

#[tokio::test(start_paused = true)]
async fn one_large_first_folder_does_not_make_a_range_of_each_later_one() {
    let first = Vec::from_iter((1000..2000).map(|n| format!("cdkd/Ci/{n}")));
    assert_eq!(borders(&previews(2500, 1), "cdkd/", &first).await.len(), AT_ONCE - 1);
}

#[tokio::test(start_paused = true)]
async fn the_error_of_one_range_is_that_of_the_listing() {
    let store = Store { failing: Some("cdkd/Preview-70/3".into()), ..previews(100, 12) };
    assert_eq!(list(&store, "cdkd/", 100).await.unwrap_err().kind, BucketErrorKind::Unavailable);
}
