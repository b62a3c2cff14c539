use std::sync::{Arc, Mutex};

use ebb_model::{BucketErrorKind, Instant, RunResult, json};
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, VirtualClock};

use super::*;

/// Records the requests, and denies those for one key.
#[derive(Default)]
pub(super) struct Reads {
    pub(super) calls: Mutex<Vec<String>>,
    pub(super) denied: Mutex<Option<String>>,
}

impl FaultRules for Reads {
    async fn meet<T: Send>(
        &self,
        _: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        self.calls.lock().unwrap().push(call.to_string());
        if self.denied.lock().unwrap().as_deref() == Some(call.key) {
            return Err(call.fails(BucketErrorKind::Denied));
        }
        request.await
    }
}

fn bucket(objects: &[(&str, &str)]) -> FaultyBucket<Reads> {
    let memory = MemoryBucket::plain("b", Arc::new(VirtualClock::starting_at(Instant::EPOCH)));
    for (key, body) in objects {
        memory.raw_put(key, (*body).to_owned());
    }
    FaultyBucket { memory, rules: Reads::default() }
}

/// A bucket with `count` stacks.
fn with_stacks(count: usize) -> FaultyBucket<Reads> {
    let bucket = bucket(&[]);
    (0..count).for_each(|n| drop(bucket.memory.raw_put(&key(n), state(&format!("queue-{n}")))));
    bucket
}

fn key(n: usize) -> String {
    format!("cdkd/S{n:04}/us-east-1/state.json")
}

fn state(queue: &str) -> String {
    let queue = serde_json::json!({"resourceType": "AWS::SQS::Queue", "physicalId": queue, "properties": {}});
    serde_json::json!({"version": 9, "resources": {"Queue": queue}}).to_string()
}

async fn all(index: &StateIndex, bucket: &FaultyBucket<Reads>, prefix: &str) -> Vec<IndexedState> {
    index.states(bucket, prefix, |_| false).await.unwrap()
}

impl Reads {
    /// The numbers of requests since the last call: for listings, for states and for the index.
    fn requests(&self) -> (usize, usize, usize) {
        let calls = std::mem::take(&mut *self.calls.lock().unwrap());
        let count = |start: &str| calls.iter().filter(|call| call.starts_with(start)).count();
        (count("LIST"), count("GET cdkd/"), count("GET ebb/") + count("PUT ebb/"))
    }
}

fn shown(states: &[IndexedState]) -> Vec<(&str, Option<&str>, bool)> {
    states.iter().map(|s| (s.listed.stack.as_str(), s.listed.region.as_deref(), s.listed.legacy)).collect()
}

#[tokio::test(start_paused = true)]
async fn only_keys_of_states_count_as_stacks() {
    let bucket = bucket(&[
        ("cdkd/A/us-east-1/state.json", "{}"),
        ("cdkd/A/us-east-1/lock.json", "{}"),
        ("cdkd/A/eu-west-1/state.json", "no JSON"),
        ("cdkd/A/us-east-1/deployments/state.json", "{}"),
        ("cdkd/A~Child/us-east-1/state.json", "{}"),
        ("cdkd/_index/us-east-1/exports.json", "{}"),
        ("cdkd/_index/us-east-1/state.json", "{}"),
        ("cdkd/state.json", "{}"),
        ("cdkd2/B/us-east-1/state.json", "{}"),
    ]);
    let states = all(&StateIndex::default(), &bucket, "cdkd").await;
    let expected = [("A", Some("eu-west-1"), false), ("A", Some("us-east-1"), false), ("A~Child", Some("us-east-1"), false)];
    assert_eq!(shown(&states), expected);
    assert_eq!(states[0].listed.key, "cdkd/A/eu-west-1/state.json");
}

// A regional state of the same stack and region replaces the legacy one in the result.
#[tokio::test(start_paused = true)]
async fn the_region_of_a_legacy_state_is_read_from_its_body() {
    let regional = r#"{"region": "eu-west-1", "resources": {}}"#;
    let bucket = bucket(&[
        ("cdkd/A/state.json", r#"{"region": "us-east-1"}"#),
        ("cdkd/A/us-east-1/state.json", "{}"),
        ("cdkd/B/state.json", regional),
        ("cdkd/B/us-east-1/state.json", "{}"),
        ("cdkd/C/state.json", r#"{"region": ""}"#),
        ("cdkd/D/state.json", "no JSON"),
        ("cdkd/E/state.json", r#"{"region": 7}"#),
    ]);
    assert_eq!(
        shown(&all(&StateIndex::default(), &bucket, "cdkd").await),
        [
            ("A", Some("us-east-1"), false),
            ("B", Some("eu-west-1"), true),
            ("B", Some("us-east-1"), false),
            ("C", None, true),
            ("D", None, true),
            ("E", None, true),
        ]
    );
}

// `a` in `b-c` and `a-b` in `c` are different stacks. With an empty prefix, the keys start with a slash.
#[tokio::test(start_paused = true)]
async fn keys_are_read_as_cdkd_writes_them() {
    let bucket = bucket(&[
        ("p/a/b-c/state.json", "{}"),
        ("p/a-b/c/state.json", "{}"),
        ("p/a-b/state.json", r#"{"region": "b-c"}"#),
        ("/A/us-east-1/state.json", "{}"),
        ("A/us-east-1/state.json", "{}"),
    ]);
    assert_eq!(all(&StateIndex::default(), &bucket, "p").await.len(), 3);
    assert_eq!(shown(&all(&StateIndex::default(), &bucket, "").await), [("A", Some("us-east-1"), false)]);
}

#[tokio::test(start_paused = true)]
async fn only_changed_states_are_read_again() {
    let bucket = with_stacks(1500);
    assert_eq!(all(&StateIndex::default(), &bucket, "cdkd").await.len(), 1500);
    assert_eq!(bucket.rules.requests(), (2, 1500, 2), "everything, and the index is written");
    // Another container.
    let index = StateIndex::default();
    bucket.memory.raw_put(&key(7), state("another"));
    bucket.memory.raw_delete(&key(8));
    let states = all(&index, &bucket, "cdkd").await;
    assert_eq!((states.len(), bucket.rules.requests()), (1499, (2, 1, 1)));
    let Content::Summary(changed) = &states[7].content else { panic!("{states:?}") };
    let Content::Summary(other) = &states[8].content else { panic!("{states:?}") };
    assert_ne!(changed.summary.identities, other.summary.identities);
    // The same container again.
    assert_eq!((all(&index, &bucket, "cdkd").await.len(), bucket.rules.requests()), (1499, (2, 0, 0)));
    bucket.memory.raw_put(&key(9), state("another"));
    let states = all(&index, &bucket, "cdkd").await;
    let Content::Summary(also_changed) = &states[8].content else { panic!("{states:?}") };
    assert_eq!(also_changed.summary.identities, changed.summary.identities);
    assert_eq!(bucket.rules.requests(), (2, 1, 0));
}

#[tokio::test(start_paused = true)]
async fn a_few_states_are_read_without_an_index() {
    let bucket = with_stacks(FEW);
    assert_eq!(all(&StateIndex::default(), &bucket, "cdkd").await.len(), FEW);
    assert_eq!(bucket.rules.requests(), (1, FEW, 0));
}

/// A missing permission can be granted without a change of the state.
#[tokio::test(start_paused = true)]
async fn states_that_cannot_be_read_or_parsed_are_read_each_time() {
    let bucket = with_stacks(20);
    bucket.memory.raw_put(&key(3), "{");
    *bucket.rules.denied.lock().unwrap() = Some(key(4));
    for expected in [(1, 20, 2), (1, 2, 1)] {
        let states = all(&StateIndex::default(), &bucket, "cdkd").await;
        assert!(matches!(&states[3].content, Content::Unparsed(body) if body == "{"));
        assert!(matches!(&states[4].content, Content::Withheld(why) if why.run_result == RunResult::AccessDenied));
        assert_eq!(bucket.rules.requests(), expected);
    }
    *bucket.rules.denied.lock().unwrap() = None;
    let states = all(&StateIndex::default(), &bucket, "cdkd").await;
    assert!(matches!(states[4].content, Content::Summary(_)));
}

/// The index may be corrupt, have a newer version, or be denied.
#[tokio::test(start_paused = true)]
async fn without_a_usable_index_every_state_is_read() {
    for (body, is_written) in [("{", true), (r#"{"indexVersion": 7, "states": {}}"#, false), ("[]", true)] {
        let bucket = with_stacks(20);
        bucket.memory.raw_put(&states_index("cdkd"), body);
        assert_eq!(all(&StateIndex::default(), &bucket, "cdkd").await.len(), 20, "{body}");
        assert_eq!(bucket.memory.snapshot()[&states_index("cdkd")] != body, is_written, "{body}");
    }
    let bucket = with_stacks(20);
    *bucket.rules.denied.lock().unwrap() = Some(states_index("cdkd"));
    assert_eq!(all(&StateIndex::default(), &bucket, "cdkd").await.len(), 20);
}

/// An upgrade can change what a summary says, for example with a new registry. The ETags of the states stay the same.
#[tokio::test(start_paused = true)]
async fn after_an_upgrade_every_state_is_read_again() {
    for (field, other_value) in [("rules", serde_json::json!(1)), ("source", "1".into())] {
        let bucket = with_stacks(20);
        all(&StateIndex::default(), &bucket, "cdkd").await;
        let mut index: serde_json::Value = serde_json::from_slice(&bucket.memory.snapshot()[&states_index("cdkd")]).unwrap();
        index[field] = other_value;
        bucket.memory.raw_put(&states_index("cdkd"), index.to_string());
        bucket.rules.requests();
        for expected in [(1, 20, 2), (1, 0, 1)] {
            assert_eq!(all(&StateIndex::default(), &bucket, "cdkd").await.len(), 20);
            assert_eq!(bucket.rules.requests(), expected);
        }
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "make test-slow runs it"]
async fn the_index_of_a_thousand_stacks_with_a_hundred_resources_is_small() {
    let resource = |stack: usize, n: usize| {
        let name = format!("Stack{stack}-Handler{n}-0a1b2c3d{n}");
        let role = format!("arn:aws:iam::123456789012:role/Stack{stack}-Role{n}-0a1b2c3d");
        let layer = format!("arn:aws:lambda:us-east-1:123456789012:layer:shared-{}:7", n % 10);
        let properties = serde_json::json!({"Role": role, "Layers": [layer], "Tags": [{"Key": "team", "Value": "a"}]});
        (
            format!("Handler{n}"),
            serde_json::json!({"resourceType": "AWS::Lambda::Function", "physicalId": name, "properties": properties}),
        )
    };
    let entry = |stack: usize| {
        let resources: serde_json::Map<String, serde_json::Value> = (0..100).map(|n| resource(stack, n)).collect();
        let state = serde_json::json!({"version": 9, "resources": resources}).to_string();
        let doc = StateDoc::parse(state.as_bytes(), Layout::Regional).unwrap();
        (key(stack), Arc::new(IndexEntry { etag: format!("{stack:034}"), summary: StateSummary::from_state(&doc, "us-east-1") }))
    };
    let entries: Entries = (0..1000).map(entry).collect();
    let bucket = bucket(&[]);
    write(&bucket, read(&bucket, "cdkd").await.1, &entries).await;
    let size = bucket.memory.snapshot()[&states_index("cdkd")].len();
    assert!(size < 5 << 20, "{size} bytes");
    assert_eq!(read(&bucket, "cdkd").await.0.len(), 1000);
}

/// It has entries of stacks that are deleted since.
#[tokio::test(start_paused = true)]
async fn the_index_of_an_earlier_release_is_no_obstacle() {
    let old = include_str!("../../../../tests/released/d5b45fc/bucket/ebb/index/cdkd/states.json");
    let state = include_str!("../../../../tests/released/d5b45fc/before/cdkd/Keys/us-east-1/state.json");
    let bucket = bucket(&[("ebb/index/cdkd/states.json", old), ("cdkd/Keys/us-east-1/state.json", state)]);
    assert_eq!(shown(&all(&StateIndex::default(), &bucket, "cdkd").await), [("Keys", Some("us-east-1"), false)]);
}

/// Its entries do not say which keys and data stores a stack names, even if their ETags are still right.
#[tokio::test(start_paused = true)]
async fn the_index_of_an_earlier_release_is_rebuilt() {
    assert_is_rebuilt(include_str!("../../../../tests/released/d5b45fc/bucket/ebb/index/cdkd/states.json")).await;
}

/// Other code has made its entries, so they may lack what today's rules look for.
#[tokio::test(start_paused = true)]
async fn the_index_of_5835f0a_is_rebuilt() {
    assert_is_rebuilt(include_str!("../../../../tests/released/5835f0a/bucket/ebb/index/cdkd/states.json")).await;
}

async fn assert_is_rebuilt(old: &str) {
    let mut old: serde_json::Value = serde_json::from_str(old).unwrap();
    let entry = old["states"].as_object().unwrap().values().next().unwrap().clone();
    let bucket = bucket(&[]);
    for n in 0..20 {
        old["states"][key(n)] = entry.clone();
        old["states"][key(n)]["etag"] = bucket.memory.raw_put(&key(n), state("jobs")).into();
    }
    bucket.memory.raw_put(&states_index("cdkd"), old.to_string());
    for expected in [(1, 20, 2), (1, 0, 1)] {
        assert_eq!(all(&StateIndex::default(), &bucket, "cdkd").await.len(), 20);
        assert_eq!(bucket.rules.requests(), expected);
    }
    assert_eq!(json::member(&bucket.memory.snapshot()[&states_index("cdkd")], "indexVersion"), Some(INDEX_VERSION));
}

#[tokio::test(start_paused = true)]
async fn a_whole_state_is_fetched_again_only_after_it_has_changed() {
    let (index, bucket) = (StateIndex::default(), with_stacks(1));
    let body = async || index.object(&bucket, &all(&index, &bucket, "cdkd").await[0]).await.unwrap().unwrap().body;
    assert_eq!([body().await, body().await], [state("queue-0"), state("queue-0")]);
    assert_eq!(bucket.rules.requests(), (2, 1, 0));

    bucket.memory.raw_put(&key(0), state("deployed-again"));
    assert_eq!(body().await, state("deployed-again"));
    assert_eq!(bucket.rules.requests(), (1, 1, 0));
}

#[tokio::test(start_paused = true)]
async fn fetched_states_take_at_most_32_mib() {
    let (fetched, bucket) = (FetchedStates::default(), bucket(&[]));
    let sizes = [4 << 20; 9].into_iter().chain([5 << 20]);
    let etags: Vec<String> = sizes.enumerate().map(|(n, size)| bucket.memory.raw_put(&key(n), vec![b' '; size])).collect();
    let reads = async |states: &[usize]| {
        for &n in states {
            fetched.get(&bucket, &key(n), &etags[n]).await.unwrap();
        }
        bucket.rules.requests().1
    };
    assert_eq!(reads(&[0, 1, 2, 3, 4, 5, 6, 7, 8]).await, 9);
    assert_eq!(reads(&[9, 9]).await, 2, "a large state displaces nothing");
    assert_eq!(reads(&[1, 2, 3, 4, 5, 6, 7, 8]).await, 0);
    assert_eq!(reads(&[0]).await, 1);
}
