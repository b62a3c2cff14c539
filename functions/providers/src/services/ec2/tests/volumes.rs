//! Volumes and their final snapshots. `slow.rs` tests how volumes are deleted.

use ebb_model::{Code, ErrorKind, Progress};
use serde_json::json;

use super::{done, in_progress, list, next, seconds};
use crate::testing::{Bench, Script};

fn bench(snapshot: bool) -> Bench {
    let mut bench = Bench::new("AWS::EC2::Volume", "vol-1", json!({}));
    bench.resource.snapshot = snapshot;
    bench
}

fn volumes(state: Option<&str>, more: &str) -> String {
    let one = |id: &str, state: &str, more: &str| format!("<volumeId>{id}</volumeId><status>{state}</status>{more}");
    let other_resource = one("vol-9", "available", "");
    let all: Vec<String> = std::iter::once(other_resource).chain(state.map(|s| one("vol-1", s, more))).collect();
    list("DescribeVolumes", "volumeSet", &all)
}

const ATTACHED: &str = "<attachmentSet><item><instanceId>i-1</instanceId><status>attached</status></item></attachmentSet>";

/// A snapshot with a tag.
fn snapshot(id: &str, volume: &str, state: &str, tag: (&str, &str)) -> String {
    let (key, value) = tag;
    format!(
        "<snapshotId>{id}</snapshotId><volumeId>{volume}</volumeId><status>{state}</status>\
         <startTime>2026-01-01T00:00:00.000Z</startTime><tagSet><item><key>{key}</key><value>{value}</value></item></tagSet>"
    )
}

const TAG: (&str, &str) = ("cdkd:final-snapshot-of", "vol-1");

/// Snapshots of other volumes, with other tags, or in a failed state.
fn other_resources() -> Vec<String> {
    vec![
        snapshot("snap-2", "vol-2", "completed", ("cdkd:final-snapshot-of", "vol-2")),
        snapshot("snap-3", "vol-1", "completed", ("Name", "vol-1")),
        snapshot("snap-4", "vol-2", "completed", TAG),
        snapshot("snap-5", "vol-1", "error", TAG),
    ]
}

fn snapshots(ours: &[String]) -> String {
    list("DescribeSnapshots", "snapshotSet", &[other_resources(), ours.to_vec()].concat())
}

fn here(script: Script) -> Script {
    script.on(&["DescribeVolumes", "VolumeId.1=vol-1"], 200, volumes(Some("available"), ""))
}

fn search(script: Script, ours: &[String]) -> Script {
    let wants = ["DescribeSnapshots", "Owner.1=self", "Name=tag%3Acdkd%3Afinal-snapshot-of", "Value.1=vol-1"];
    script.on(&wants, 200, snapshots(ours))
}

fn create(script: Script, state: &str) -> Script {
    let wants = [
        "CreateSnapshot",
        "VolumeId=vol-1",
        "TagSpecification.1.ResourceType=snapshot",
        "Tag.1.Key=cdkd%3Afinal-snapshot-of",
        "Tag.1.Value=vol-1",
    ];
    let body = format!(
        "<CreateSnapshotResponse><snapshotId>snap-1</snapshotId><volumeId>vol-1</volumeId><status>{state}</status></CreateSnapshotResponse>"
    );
    script.on(&wants, 200, body)
}

fn by_id(script: Script, state: Option<&str>) -> Script {
    let ours: Vec<String> = state.map(|s| snapshot("snap-1", "vol-1", s, TAG)).into_iter().collect();
    script.on(&["DescribeSnapshots", "SnapshotId.1=snap-1"], 200, snapshots(&ours))
}

/// The delete of a volume that AWS deletes at once.
fn delete(script: Script) -> Script {
    script.on(&["DeleteVolume", "VolumeId=vol-1"], 200, done("DeleteVolume")).on(&["DescribeVolumes"], 200, volumes(None, ""))
}

/// Contract 5.4.
#[test]
fn the_snapshot_is_complete_before_the_delete() {
    let mut bench = bench(true);
    let script = create(search(here(Script::new()), &[]), "pending");
    assert_eq!(in_progress(next(&mut bench, script)).0, seconds(5));
    for _ in 0..2 {
        bench.pass(5);
        in_progress(next(&mut bench, by_id(here(Script::new()), Some("pending"))));
    }
    let script = delete(by_id(here(Script::new()), Some("completed")));
    assert_eq!(next(&mut bench, script), Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken("snap-1"))));
}

/// The report names the snapshot, however long the delete of the volume takes.
#[test]
fn the_report_names_the_snapshot_after_a_slow_delete() {
    let mut bench = bench(true);
    let completed = snapshot("snap-1", "vol-1", "completed", TAG);
    let script = search(here(Script::new()), &[completed]).on(&["DeleteVolume"], 200, done("DeleteVolume"));
    in_progress(next(&mut bench, script.on(&["DescribeVolumes"], 200, volumes(Some("deleting"), ""))));
    let result = next(&mut bench, Script::new().on(&["DescribeVolumes"], 200, volumes(None, "")));
    assert_eq!(result, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken("snap-1"))));
}

#[test]
fn without_the_snapshot_policy_no_snapshot_is_taken() {
    assert_eq!(next(&mut bench(false), delete(Script::new())), Ok(Progress::DELETED));
}

/// Its tag identifies the snapshot of an earlier call.
#[test]
fn an_earlier_snapshot_is_used() {
    let completed = snapshot("snap-1", "vol-1", "completed", TAG);
    let under_way = snapshot("snap-0", "vol-1", "pending", TAG);
    for ours in [vec![completed.clone()], vec![under_way.clone(), completed.clone()], vec![completed, under_way.clone()]] {
        let answer = next(&mut bench(true), delete(search(here(Script::new()), &ours)));
        assert_eq!(answer, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken("snap-1"))));
    }
    let mut bench = bench(true);
    in_progress(next(&mut bench, search(here(Script::new()), &[under_way])));
    assert_eq!(bench.callback_context.provider.as_ref().unwrap()["snapshot"], "snap-0");
}

/// An earlier run took it and did not delete the volume. Since then, someone may have used the volume again.
#[test]
fn the_snapshot_of_an_earlier_run_is_not_used() {
    for state in ["completed", "pending"] {
        let old = snapshot("snap-0", "vol-1", state, TAG).replace("<startTime>2026", "<startTime>2025");
        let mut bench = bench(true);
        in_progress(next(&mut bench, create(search(here(Script::new()), &[old]), "pending")));
        assert_eq!(bench.callback_context.provider.as_ref().unwrap()["snapshot"], "snap-1");
    }
}

/// Someone may still write to an attached volume, so Ebb neither takes the snapshot nor deletes the volume.
#[test]
fn an_attached_volume_is_retried() {
    let run = |bench: &mut Bench| next(bench, Script::new().on(&["DescribeVolumes"], 200, volumes(Some("in-use"), ATTACHED)));
    let mut saved = bench(true);
    let (callback_delay, note) = in_progress(run(&mut saved));
    assert_eq!((callback_delay, note.as_str()), (seconds(10), "in use by i-1 (attached)"));
    saved.pass(600);
    assert_eq!(run(&mut saved).map_err(|e| e.kind), Err(ErrorKind::Fatal));

    let script = Script::new().ec2_error(&["DeleteVolume"], "VolumeInUse", "attached").on(
        &["DescribeVolumes"],
        200,
        volumes(Some("in-use"), ATTACHED),
    );
    assert_eq!(in_progress(next(&mut bench(false), script)).1, "in use by i-1 (attached)");
}

#[test]
fn a_failed_snapshot_keeps_the_volume() {
    for state in ["error", "recoverable"] {
        let mut bench = bench(true);
        in_progress(next(&mut bench, create(search(here(Script::new()), &[]), "pending")));
        let error = next(&mut bench, by_id(here(Script::new()), Some(state))).unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::FinalSnapshotFailed.to_string()), "{state}");
    }
    for (code, kind) in [("UnauthorizedOperation", ErrorKind::Denied), ("SnapshotLimitExceeded", ErrorKind::Fatal)] {
        let script = search(here(Script::new()), &[]).ec2_error(&["CreateSnapshot"], code, "m");
        assert_eq!(next(&mut bench(true), script).map_err(|e| e.kind), Err(kind));
    }
    for (code, wait) in
        [("SnapshotCreationPerVolumeRateExceeded", 15), ("ConcurrentSnapshotLimitExceeded", 30), ("IncorrectState", 5)]
    {
        let script = search(here(Script::new()), &[]).ec2_error(&["CreateSnapshot"], code, "m");
        assert_eq!(in_progress(next(&mut bench(true), script)).0, seconds(wait), "{code}");
    }
}

/// Contract 5.9: "not found" for the snapshot does not mean that the volume is missing.
#[test]
fn a_missing_snapshot_keeps_the_volume() {
    let mut bench = bench(true);
    in_progress(next(&mut bench, create(search(here(Script::new()), &[]), "pending")));
    for _ in 0..24 {
        bench.pass(5);
        let script = here(Script::new()).ec2_error(&["DescribeSnapshots"], "InvalidSnapshot.NotFound", "not found");
        in_progress(next(&mut bench, script));
    }
    // AWS has two minutes to list a new snapshot.
    in_progress(next(&mut bench, by_id(here(Script::new()), None)));
    bench.pass(5);
    let error = next(&mut bench, by_id(here(Script::new()), None)).unwrap_err();
    assert_eq!(error.reason.to_string(), Code::FinalSnapshotFailed.to_string());

    let script = || here(Script::new()).ec2_error(&["DescribeSnapshots"], "InvalidVolume.NotFound", "an odd answer");
    let mut bench = self::bench(true);
    in_progress(next(&mut bench, script()));
    bench.pass(60);
    assert_eq!(next(&mut bench, script()).map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[test]
fn a_snapshot_may_take_an_hour() {
    let mut bench = bench(true);
    in_progress(next(&mut bench, create(search(here(Script::new()), &[]), "pending")));
    bench.pass(3599);
    in_progress(next(&mut bench, by_id(here(Script::new()), Some("pending"))));
    bench.pass(1);
    let error = next(&mut bench, by_id(here(Script::new()), Some("pending"))).unwrap_err();
    assert_eq!(error.reason.to_string(), Code::FinalSnapshotTimeout.to_string());
}

#[test]
fn resource_timeout_lengthens_the_wait_for_a_snapshot_and_never_shortens_it() {
    for (timeout, seconds) in [("3h", 10_800), ("10m", 3600)] {
        let mut bench = bench(true);
        bench.run.options.resource_timeout = serde_json::from_value(serde_json::json!(timeout)).unwrap();
        in_progress(next(&mut bench, create(search(here(Script::new()), &[]), "pending")));
        bench.pass(seconds - 1);
        in_progress(next(&mut bench, by_id(here(Script::new()), Some("pending"))));
        bench.pass(1);
        let error = next(&mut bench, by_id(here(Script::new()), Some("pending"))).unwrap_err();
        assert_eq!(error.reason, Code::FinalSnapshotTimeout);
    }
}

#[test]
fn a_missing_volume_needs_no_snapshot() {
    let missing = |script: Script| {
        script.ec2_error(&["DeleteVolume"], "InvalidVolume.NotFound", "m").on(&["DescribeVolumes"], 200, volumes(None, ""))
    };
    let script = missing(Script::new().on(&["DescribeVolumes"], 200, volumes(None, "")));
    assert_eq!(next(&mut bench(true), script), Ok(Progress::AlreadyGone));
    let script = missing(search(here(Script::new()), &[]).ec2_error(&["CreateSnapshot"], "InvalidVolume.NotFound", "m"));
    assert_eq!(next(&mut bench(true), script), Ok(Progress::AlreadyGone));
}

/// AWS answers IncorrectState for a volume that is being deleted.
#[test]
fn a_volume_that_is_being_deleted_is_polled() {
    let deleting = || volumes(Some("deleting"), "");
    let mut bench = bench(true);
    let script = Script::new()
        .on(&["DescribeVolumes"], 200, deleting())
        .ec2_error(&["DeleteVolume"], "IncorrectState", "deleting")
        .on(&["DescribeVolumes"], 200, deleting())
        .on(&["DescribeVolumes"], 200, deleting());
    in_progress(next(&mut bench, script));
    assert_eq!(next(&mut bench, Script::new().on(&["DescribeVolumes"], 200, volumes(None, ""))), Ok(Progress::DELETED));

    let script = Script::new().ec2_error(&["DeleteVolume"], "IncorrectState", "creating").on(
        &["DescribeVolumes"],
        200,
        volumes(Some("creating"), ""),
    );
    let (callback_delay, note) = in_progress(next(&mut self::bench(false), script));
    assert_eq!((callback_delay, note.as_str()), (seconds(5), "creating"));
}

#[test]
fn a_closed_fence_prevents_the_snapshot() {
    let mut bench = bench(true);
    bench.fence(false);
    let answer = next(&mut bench, search(here(Script::new()), &[]));
    assert_eq!(answer.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}

/// The list of leftovers takes the name from the callback context.
#[test]
fn the_snapshot_is_stored_before_a_delete_fails() {
    let denied = |script: Script| script.ec2_error(&["DeleteVolume"], "UnauthorizedOperation", "no");
    let mut bench = bench(true);
    in_progress(next(&mut bench, denied(create(search(here(Script::new()), &[]), "completed"))));
    assert_eq!(next(&mut bench, denied(Script::new())).unwrap_err().kind, ErrorKind::Denied);
    assert_eq!(bench.callback_context.final_snapshot.as_deref(), Some("snap-1"));
}
