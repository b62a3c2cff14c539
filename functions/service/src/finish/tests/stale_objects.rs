//! A stop, or an error of S3, leaves no object that later runs would never remove.

use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::stored::mark::Holder;
use ebb_engine::stored::saved_rows::Life;
use ebb_engine::{Node, Status, TaskOutcome, TaskResult};
use ebb_model::{Bucket, Layout, StateDoc};
use ebb_store::marks;
use ebb_store::record::results;

use super::{has, key, prepare};

#[tokio::test(start_paused = true)]
async fn the_mark_of_a_resource_ends_if_its_delete_has_ended_after_a_stop() {
    for is_deleted in [true, false] {
        let fixture = prepare(|record| {
            for id in ["S/Queue", "S/Hook", "S~Child/Topic"] {
                record.resources.get_mut(id).unwrap().status = Status::InFlight;
            }
            record.resources.get_mut("S/Child").unwrap().status = Status::Waiting;
            record.traces.marked.insert("S/Queue".into());
        });
        let (bucket, record) = (&*fixture.bucket, fixture.stored().unwrap());
        let state = StateDoc::parse_to_read(fixture.body(&key("S").state()).unwrap().as_bytes(), Layout::Regional).unwrap();
        let queue = Node::all([("S", &state)]).into_iter().find(|node| node.id == "S/Queue").unwrap();
        let mark = MarkPaths::in_run(&record.run).resource(&queue);
        marks::add(bucket, fixture.clock(), &mark, &[Holder::request(&record.run, &queue)]).await.unwrap();
        let deleted = if is_deleted { "S/Queue" } else { "S~Child/Topic" };
        results::write(bucket, &record.run, &TaskResult::new(deleted, record.step, TaskOutcome::Deleted)).await.unwrap();

        fixture.finish_last().await.unwrap();
        assert_eq!(has(&fixture, &mark), !is_deleted);
    }
}

#[tokio::test(start_paused = true)]
async fn the_last_finish_deletes_the_old_versions_of_saved_rows_and_spares_those_of_a_later_run() {
    let fixture = prepare(|record| _ = record.traces.saved_rows.insert("S/Queue".into(), true));
    let (earlier, later) = (key("S").saved_rows("0"), key("S").saved_rows("9"));
    for path in [&earlier, &later] {
        fixture.bucket.memory.raw_put(path, Life::default().to_json());
    }
    let readable_versions = async || {
        let versions = fixture.bucket.memory.versions(&earlier).await.unwrap();
        versions.iter().filter(|version| version.deleted_at.is_none()).count()
    };
    fixture.bucket.rules.fail("ListObjectVersions", &earlier, 100);
    fixture.finish().await.unwrap();
    assert_eq!((has(&fixture, &earlier), readable_versions().await), (false, 1));

    fixture.finish_last().await.unwrap();
    assert_eq!((has(&fixture, &later), readable_versions().await), (true, 0));
}
