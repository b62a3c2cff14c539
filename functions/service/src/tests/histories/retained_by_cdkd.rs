//! What `cdkd destroy` has retained becomes a leftover, and `delete-everything` takes it a week after its notice.

use ebb_engine::leftovers::remains::{Standing, sort_remains};
use ebb_model::request::MadeWithin;
use ebb_model::time::days;
use ebb_store::leftovers::retained_by_cdkd::copy;
use ebb_store::listed_under;

use super::*;

const BUCKET: &str = "AWS::S3::Bucket";
const EMPTY_FILE: &str = r#"{"retainedVersion":1,"resources":[]}"#;

/// A stack with a key, a bucket, and a table with a name of its template, right after its `cdkd destroy`.
fn destroyed() -> RecordedHistory {
    let mut history = RecordedHistory::of_today("name-taken");
    let end = history.versions.iter().filter(|version| version.key.ends_with(".jsonl")).nth(1).unwrap().at;
    history.versions.retain(|version| version.at <= end || version.key.ends_with("/index.json"));
    let stored = String::from_iter(history.versions.iter().filter_map(|version| version.body.clone()));
    history.aws.retain(|resource| stored.contains(resource["id"].as_str().unwrap()));
    history
}

fn dates_of(history: &RecordedHistory) -> MadeWithin {
    MadeWithin { from: history.versions[0].at - days(1), until: history.ended_at() + days(1) }
}

impl Preview {
    /// Does what `ebb leftovers` and a night do first, and returns the calls after their listing.
    async fn look(&self) -> Vec<String> {
        let Fixture { bucket, deps, .. } = &self.fixture;
        let objects = listed_under(&**bucket, "cdkd/").await.unwrap();
        self.fixture.calls();
        assert_eq!(copy(&**bucket, &*deps.services.clock, "cdkd", &objects, |_| true).await.unwrap().warnings, [""; 0]);
        self.fixture.calls()
    }

    async fn announce(&self) {
        let Fixture { bucket, deps, .. } = &self.fixture;
        leftovers::note_announced(&bucket.memory, &*deps.services.clock, &self.key(), &self.list().await).await.unwrap();
    }

    async fn night(&mut self, within: MadeWithin) -> usize {
        self.look().await;
        self.delete_leftovers(json!({"deleteData": true, "deleteRetained": true, "madeWithin": within}), &[]).await;
        self.aws.len()
    }

    async fn standings(&self, within: MadeWithin) -> Vec<Standing> {
        let list = leftovers::read(&self.fixture.bucket.memory, &self.key()).await.unwrap();
        sort_remains(&list, within, self.fixture.deps.services.clock.now()).into_iter().map(|one| one.standing).collect()
    }

    async fn listed_ids(&self) -> Vec<String> {
        let mut ids = Vec::from_iter(self.list().await.into_iter().map(|entry| entry.physical_id));
        ids.sort();
        ids
    }
}

#[tokio::test(start_paused = true)]
async fn all_that_a_destroy_has_retained_is_listed_and_its_files_are_read_once() {
    let preview = Preview::from_history(destroyed()).await;
    preview.look().await;
    let mut in_aws = Vec::from_iter(preview.aws.iter().map(|resource| resource["id"].as_str().unwrap()));
    in_aws.sort_unstable();
    assert_eq!((in_aws.len(), preview.listed_ids().await), (3, in_aws.into_iter().map(str::to_owned).collect()));
    assert_eq!(preview.look().await, ["GET ebb/index/cdkd/destroyed.json"]);
}

#[tokio::test(start_paused = true)]
async fn a_night_deletes_it_only_a_week_after_the_mail() {
    let (within, mut preview) = (dates_of(&destroyed()), Preview::from_history(destroyed()).await);
    preview.fixture.wait(days(30)).await;
    assert_eq!((preview.night(within).await, preview.standings(within).await), (3, vec![Standing::AwaitsNotice; 3]));
    preview.announce().await;
    preview.fixture.wait(days(6)).await;
    assert_eq!(preview.night(within).await, 3);
    preview.fixture.wait(days(1)).await;
    assert_eq!((preview.standings(within).await, preview.night(within).await), (vec![Standing::Deletable; 3], 0));
}

#[tokio::test(start_paused = true)]
async fn no_schedule_deletes_it_or_calls_anyone_and_a_confirmation_does_not_wait() {
    let mut preview = Preview::from_history(destroyed()).await;
    preview.look().await;
    let table = preview.entry(TABLE).await;
    preview.delete_leftovers(all_options(), &[]).await;
    assert!(preview.aws.len() == 3 && preview.list().await.iter().all(|entry| entry.stuck().is_none()));
    let key = preview.entry(KEY).await;
    preview.delete_leftovers(all_options(), &[&table, &key]).await;
    assert_eq!([TABLE, BUCKET, KEY].map(|resource_type| preview.has(resource_type)), [false, true, true]);
}

#[tokio::test(start_paused = true)]
async fn what_has_left_the_list_does_not_come_back_when_a_file_changes() {
    let mut preview = Preview::from_history(destroyed()).await;
    preview.look().await;
    preview.fixture.wait(days(1)).await;
    preview.aws.clear();
    preview.delete_leftovers(json!({}), &[]).await;
    preview.fixture.put(&preview.key().retained(), EMPTY_FILE);
    preview.look().await;
    assert_eq!(preview.list().await, []);
}

#[tokio::test(start_paused = true)]
async fn what_cdkd_state_orphan_has_handed_over_stays_whenever_that_happens() {
    for is_listed_before in [true, false] {
        let (within, mut preview) = (dates_of(&destroyed()), Preview::from_history(destroyed()).await);
        if is_listed_before {
            preview.look().await;
        }
        preview.fixture.put(&preview.key().retained(), EMPTY_FILE);
        preview.look().await;
        preview.announce().await;
        preview.fixture.wait(days(8)).await;
        assert_eq!((preview.night(within).await, preview.standings(within).await), (3, vec![Standing::Unproven; 3]));
    }
}

#[tokio::test(start_paused = true)]
async fn a_table_keeps_its_proof_if_all_that_the_file_names_is_gone() {
    let (within, mut preview) = (dates_of(&destroyed()), Preview::from_history(destroyed()).await);
    preview.aws.retain(|resource| resource["type"] == TABLE);
    assert_eq!(preview.night(within).await, 1);
    preview.announce().await;
    preview.fixture.wait(days(7)).await;
    assert_eq!(preview.night(within).await, 0);
}

#[tokio::test(start_paused = true)]
async fn without_events_or_with_other_dates_it_is_only_listed() {
    let (within, mut purged) = (dates_of(&destroyed()), destroyed());
    purged.versions.retain(|version| !version.key.contains("/deployments/"));
    let later = MadeWithin { from: within.until, until: within.until + days(1) };
    for (history, within, expected) in
        [(purged, within, vec![Standing::Unproven; 2]), (destroyed(), later, vec![Standing::OtherDates; 3])]
    {
        let mut preview = Preview::from_history(history).await;
        preview.look().await;
        preview.announce().await;
        preview.fixture.wait(days(8)).await;
        assert_eq!((preview.night(within).await, preview.standings(within).await), (3, expected));
    }
}

#[tokio::test(start_paused = true)]
async fn a_deployed_stack_lists_only_its_earlier_life_and_a_teardown_adds_its_own() {
    let mut preview = Preview::from_history(RecordedHistory::of_today("second-life")).await;
    preview.look().await;
    let first_life = ["SecondLife-OrdersA9B65338-17de27b852b9", "ea7bf66b-b833-4cea-9275-9675113f00c8"];
    assert_eq!(preview.listed_ids().await, first_life);
    preview.tear_down(json!({})).await;
    let after_teardown = preview.list().await;
    preview.look().await;
    assert_eq!((after_teardown.len(), preview.list().await), (4, after_teardown));
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_cdkd_has_not_destroyed_lists_nothing() {
    for name in ["half-destroyed", "renamed", "rolled-back", "orphaned"] {
        let preview = Preview::from_history(RecordedHistory::of_today(name)).await;
        preview.look().await;
        assert_eq!(preview.list().await, [], "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_index_has_the_stored_form_of_its_version() {
    let preview = Preview::from_history(destroyed()).await;
    let stored = ebb_engine::migrate::testing::released("indexes");
    let (_, index) = stored.iter().find(|(file, _)| file.ends_with("/destroyed-1.json")).unwrap();
    preview.look().await;
    let written = preview.stored_in("ebb/index/cdkd/destroyed.json");
    assert_eq!(serde_json::from_slice::<Value>(index).unwrap(), serde_json::from_str::<Value>(&written).unwrap(), "{written}");
}
