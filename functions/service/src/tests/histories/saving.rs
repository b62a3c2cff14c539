//! While a stack is deployed, `ebb save` takes all data that `delete-everything` would delete.

use ebb_api::saving::RetainRequest;
use ebb_engine::leftovers::remains::{Standing, sort_remains};
use ebb_model::request::MadeWithin;
use ebb_model::request::saving::Saving;

use super::*;
use crate::deps::KeeperDeps;
use crate::tests::scene::row;

const ANY_TIME: MadeWithin = MadeWithin { from: Instant::EPOCH, until: Instant::MAX };

impl Preview {
    pub(super) fn keeper(&self) -> KeeperDeps {
        let deps = &self.fixture.deps;
        KeeperDeps { services: deps.services.clone(), guardrails: deps.guardrails.clone(), home_region: None }
    }

    pub(super) async fn save(&self, name: &str) -> Saving {
        let resources = vec![name.to_owned()];
        let request =
            RetainRequest { place: Default::default(), stack: self.stack.clone(), region: None, resources, dry_run: false };
        crate::saving::retain(&request, &self.keeper()).await.unwrap().saving
    }

    /// Returns the names in AWS of the data that this name saves.
    async fn saved_by(&self, name: &str) -> Vec<String> {
        self.save(name).await.chosen.into_iter().map(|data| data.physical_id).collect()
    }

    /// Starts both runs of `delete-everything`.
    async fn merge(&mut self) {
        let mut options = all_options();
        self.tear_down(options.clone()).await;
        if !self.list().await.is_empty() {
            options["madeWithin"] = json!(ANY_TIME);
            self.delete_leftovers(options, &[]).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn all_data_that_the_merge_would_delete_stays_with_its_key_once_it_is_saved() {
    let mut tried = 0;
    for name in [
        "renamed",
        "replaced",
        "rolled-back",
        "not-rolled-back",
        "failed-twice",
        "later-cancelled",
        "later-cancelled-pushed",
        "first-cancelled-no-flags",
        "first-rolled-back-pushed",
        "nested-cancelled",
        "bucket-key-renamed",
        "log-group-removed",
        "delete-key-replaced",
    ] {
        for form in 0..2 {
            let preview = || Preview::from_history(RecordedHistory::in_both_forms(name).into_iter().nth(form).unwrap());
            let mut control = preview().await;
            let mut lost = control.aws.clone();
            control.merge().await;
            lost.retain(|one| ebb_catalog::parts::is_store(one["type"].as_str().unwrap()) && !control.aws.contains(one));
            for data in lost {
                let (mut preview, id) = (preview().await, data["id"].as_str().unwrap());
                let saving = preview.save(id).await;
                assert!(saving.is_complete(), "{name} {form} {id}: {saving:?}");
                preview.merge().await;
                assert!(preview.exists(id) && data["key"].as_str().is_none_or(|key| preview.exists(key)), "{name} {form} {id}");
                let list = leftovers::read(&preview.fixture.bucket.memory, &preview.key()).await.unwrap();
                for left in sort_remains(&list, ANY_TIME, preview.fixture.deps.services.clock.now()) {
                    let is_saved = left.physical_id == id || data["key"] == left.physical_id;
                    assert!(!is_saved || left.standing == Standing::Saved, "{name} {form} {id}: {left:?}");
                }
                tried += 1;
            }
        }
    }
    assert!(tried > 40, "{tried}");
}

#[tokio::test(start_paused = true)]
async fn a_renamed_table_has_all_the_names_that_it_had_and_only_a_confirmation_deletes_it() {
    let mut preview = Preview::from_history(RecordedHistory::of_today("renamed")).await;
    let old = preview.aws[0]["id"].as_str().unwrap().to_owned();
    let id = preview.save(&old).await.chosen[0].id.clone();
    for name in ["OrdersA9B65338", "Orders", "Renamed/Orders", "Renamed/Orders/Resource", &id] {
        assert_eq!(preview.saved_by(name).await, [old.as_str()], "{name}");
    }
    assert!(preview.save("Order").await.problems[0].ends_with("Did you mean Orders?"));
    preview.merge().await;
    assert_eq!(preview.aws.len(), 2, "the table and its key");
    let table = preview.entry(TABLE).await;
    preview.delete_leftovers(all_options(), &[&table]).await;
    assert!(preview.aws.is_empty(), "{:?}", preview.aws);
}

#[tokio::test(start_paused = true)]
async fn a_logical_id_saves_the_replaced_table_with_its_replacement() {
    for history in RecordedHistory::in_both_forms("replaced") {
        let preview = Preview::from_history(history).await;
        let (old, new) = (preview.aws[0]["id"].as_str().unwrap(), preview.aws[1]["id"].as_str().unwrap());
        assert_eq!(preview.saved_by("OrdersA9B65338").await, [new, old]);
        assert_eq!(preview.saved_by(new).await, [new]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_old_copy_has_the_names_of_its_construct() {
    let preview = Preview::after("control").await;
    let table = |name: &str| {
        let mut table = row(TABLE, name, json!({}), &[]);
        table["constructPath"] = "Control/Orders/Resource".into();
        table
    };
    let old = json!({"logicalId": "OrdersA9B65338", "supersededAt": T, "state": table("old")});
    let resources = json!({"OrdersA9B65338": table("new")});
    let state = json!({"version": 16, "region": REGION, "resources": resources, "supersededResources": [old]});
    preview.fixture.put(&preview.key().state(), &state.to_string());
    for name in ["OrdersA9B65338", "Control/Orders/Resource"] {
        assert_eq!(preview.saved_by(name).await[..2], ["new", "old"], "{name}");
    }
    assert_eq!(preview.saved_by("old").await, ["old"]);
}

#[tokio::test(start_paused = true)]
async fn what_cdkd_or_a_teardown_has_deleted_is_not_said_to_be_saved() {
    let mut history = RecordedHistory::of_today("renamed");
    for body in history.versions.iter_mut().flat_map(|version| &mut version.body) {
        *body = body.replace("\"Retain\"", "\"Delete\"");
    }
    assert_eq!(Preview::from_history(history).await.saved_by("Orders").await, [""; 0]);

    let mut preview = Preview::from_history(RecordedHistory::of_today("control")).await;
    let table = preview.aws.iter().find(|one| one["type"] == TABLE).unwrap()["id"].as_str().unwrap().to_owned();
    preview.failing = KEY;
    preview.tear_down(all_options()).await;
    assert!(!preview.exists(&table));
    assert_eq!(preview.saved_by(&table).await, [""; 0]);
}
