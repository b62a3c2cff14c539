//! A restore saves the data that it imports, and ends only that saving. The preview has a key, a bucket and a table.

use ebb_api::saving::RestoreRequest;
use ebb_engine::stored::list::LeftBy;
use ebb_testing::reference::events_of_push;

use super::coming_back::swept;
use super::*;
use crate::saving::restore;

const BUCKET: &str = "AWS::S3::Bucket";

/// A deleted preview, with the request of its restore script.
struct Restoring {
    preview: Preview,
    request: RestoreRequest,
    /// The leftover of its table.
    table: Entry,
}

impl Restoring {
    async fn new() -> Restoring {
        let (preview, _) = swept().await;
        let imports = preview.ways_back().await.with_data.unwrap().import;
        let request =
            RestoreRequest { place: Default::default(), stack: preview.stack.clone(), region: REGION.to_owned(), imports };
        Restoring { table: preview.entry(TABLE).await, preview, request }
    }

    async fn save(&self) {
        assert!(restore::save(&self.request, &self.preview.keeper()).await.unwrap().is_complete());
    }

    /// The import takes only the table.
    async fn import(&mut self) {
        self.preview.record_table(&self.table, &self.table.physical_id);
        self.preview.fixture.wait(Duration::from_mins(1)).await;
    }

    async fn deploy(&self) {
        let fixture = &self.preview.fixture;
        let (key, events) = events_of_push(&self.preview.key(), "unchanged", fixture.deps.services.clock.now());
        fixture.bucket.memory.raw_put(&key, events);
        fixture.wait(Duration::from_hours(1)).await;
    }

    async fn end(&self) -> Option<String> {
        restore::end(&self.request, &self.preview.keeper()).await.unwrap().problem
    }

    async fn finish(&mut self) {
        self.import().await;
        self.deploy().await;
        assert_eq!(self.end().await, None);
    }

    async fn has_table_after_all_deletes(&mut self) -> bool {
        if self.preview.fixture.object(&self.preview.key().state()).is_some() {
            self.preview.tear_down(all_options()).await;
        }
        self.preview.delete_leftovers(all_options(), &[]).await;
        self.preview.has(TABLE)
    }
}

#[tokio::test(start_paused = true)]
async fn its_saving_ends_only_for_data_that_is_imported_and_deployed() {
    let mut restoring = Restoring::new().await;
    restoring.save().await;
    assert_eq!(restoring.end().await, None);
    assert!(restoring.has_table_after_all_deletes().await, "before the import");

    restoring.import().await;
    assert!(restoring.end().await.unwrap().contains("no deployment has succeeded"));
    assert!(restoring.has_table_after_all_deletes().await, "before the deployment");
    assert!(restoring.preview.entry(TABLE).await.is_saved());

    restoring.finish().await;
    assert!(!restoring.preview.entry(TABLE).await.is_saved());
    assert!(!restoring.has_table_after_all_deletes().await);
    assert!(restoring.preview.has(BUCKET) && restoring.preview.has(KEY), "they are not imported");
}

#[tokio::test(start_paused = true)]
async fn it_ends_no_choice_of_a_person_whenever_and_however_that_is_made() {
    for choice in ["before", "after", "after the import", "dismissal", "teardown"] {
        let mut restoring = Restoring::new().await;
        let (name, logical_id) = (restoring.table.physical_id.clone(), restoring.table.origin().1.to_owned());
        if choice == "before" {
            assert!(restoring.preview.save(&name).await.is_complete());
        }
        restoring.save().await;
        match choice {
            "after" => assert!(restoring.preview.save(&name).await.is_complete()),
            "after the import" => {
                restoring.import().await;
                assert!(restoring.preview.save(&name).await.is_complete());
            }
            "dismissal" => restoring.preview.dismiss(TABLE).await,
            "teardown" => {
                restoring.import().await;
                let plain = run(&restoring.preview.stack, REGION, json!({}));
                restoring.preview.run(Run { retain_resources: vec![logical_id], ..plain }).await;
            }
            _ => {}
        }
        restoring.save().await;
        // This helper counts an imported table as a leftover, too.
        let mut stays_saved = restoring.preview.ways_back().await.for_restore.unwrap().stays_saved;
        stays_saved.dedup();
        assert_eq!(stays_saved, ["table Legacy"], "{choice}");
        restoring.finish().await;
        assert!(restoring.has_table_after_all_deletes().await, "{choice}");
    }
}

#[tokio::test(start_paused = true)]
async fn it_does_not_end_a_saving_that_an_early_version_has_stored_only_in_the_list() {
    let mut restoring = Restoring::new().await;
    let save_in_list = |list: &mut ebb_engine::stored::list::List| {
        let table = list.entries.iter_mut().find(|entry| entry.resource_type == TABLE).unwrap();
        (table.cause, table.saved_row) = (Some(LeftBy::RetainResources), None);
    };
    restoring.preview.change_list(save_in_list).await;
    restoring.save().await;
    restoring.import().await;
    restoring.preview.tear_down(all_options()).await;
    restoring.finish().await;
    assert!(restoring.has_table_after_all_deletes().await);
}

#[tokio::test(start_paused = true)]
async fn the_restore_of_another_stack_ends_nothing() {
    let mut restoring = Restoring::new().await;
    restoring.save().await;
    restoring.preview.stack = "Other".to_owned();
    restoring.request.stack = "Other".to_owned();
    restoring.finish().await;
    assert!(restoring.has_table_after_all_deletes().await);
}

#[tokio::test(start_paused = true)]
async fn an_import_means_its_own_leftover_or_else_any_with_its_name_in_aws() {
    let Restoring { preview, mut request, table } = Restoring::new().await;
    let namesake =
        Entry { id: format!("{}/Twin", preview.stack), physical_id: table.physical_id.clone(), ..preview.entry(BUCKET).await };
    preview.change_list(|list| list.entries.push(namesake)).await;
    for (logical_id, expected) in [(table.origin().1, 1), ("Renamed", 2)] {
        request.imports = [(logical_id.to_owned(), table.physical_id.clone())].into();
        assert_eq!(restore::save(&request, &preview.keeper()).await.unwrap().chosen.len(), expected, "{logical_id}");
    }
}
