//! Final snapshots: their names, how long Ebb waits for them, and how the report names them. If a snapshot fails, Ebb leaves
//! the resource. Some deletes take the snapshot themselves and only get its name (`planned`). For other types Ebb takes the
//! snapshot first and waits until it is complete (`SnapshotInProgress`); Cloud Control deletes some of these
//! (`by_cloud_control`).

use std::time::Duration;

use aws_smithy_async::future::pagination_stream::PaginationStream;
use ebb_model::{FinalSnapshot, Instant, text};
use serde::{Deserialize, Serialize};

use crate::prelude::*;
use crate::services::cloud_control;

/// The longest name in bytes that RDS, DocumentDB, Neptune and Redshift take.
pub(crate) const LONGEST: usize = 255;
/// The longest name in bytes that cdkd gives a snapshot of ElastiCache.
pub(crate) const LONGEST_OF_CACHE: usize = 50;

const INFIX: &str = "-final-";
const TIME: usize = "20261130-154512".len();

/// The name of a final snapshot, in cdkd's form: the id in letters that every service accepts, and the time in UTC. The id is
/// cut so that the name has at most `longest` bytes.
pub(crate) fn name(id: &str, longest: usize, at: Instant) -> String {
    let digits: String = text::iso(at).chars().filter(char::is_ascii_digit).take(14).collect();
    let (date, time) = digits.split_at_checked(8).unwrap_or((&digits, ""));
    format!("{}{INFIX}{date}-{time}", base(id, longest))
}

/// Says whether `name` is one that Ebb or cdkd would give a final snapshot of `id`, at any time.
pub(crate) fn is_name_of(name: &str, id: &str, longest: usize) -> bool {
    let at = name.strip_prefix(base(id, longest).as_str()).and_then(|rest| rest.strip_prefix(INFIX));
    let digits = |part: &str, count| part.len() == count && part.bytes().all(|b| b.is_ascii_digit());
    at.and_then(|at| at.split_once('-')).is_some_and(|(date, time)| digits(date, 8) && digits(time, 6))
}

/// Returns the start of a snapshot's name: the id in lower-case letters, digits and single hyphens, beginning with a letter, and
/// cut so that the whole name fits into `longest` bytes.
fn base(id: &str, longest: usize) -> String {
    let mut base = String::new();
    for c in id.to_lowercase().chars() {
        match c {
            'a'..='z' | '0'..='9' => base.push(c),
            _ if base.is_empty() || base.ends_with('-') => {}
            _ => base.push('-'),
        }
    }
    if !base.starts_with(|c: char| c.is_ascii_lowercase()) {
        base.insert(0, 'r');
    }
    base.truncate(longest - INFIX.len() - TIME);
    base.trim_end_matches('-').to_owned()
}

/// The name that the delete gives the final snapshot. It is made once, so that every retry uses the same name.
pub(crate) fn planned<'a>(cx: &'a Cx<'_>) -> Option<&'a str> {
    cx.callback_context.final_snapshot.as_deref()
}

/// Makes the name and stores it in the callback context before any call uses it.
pub(crate) fn plan(id: &str, longest: usize, cx: &Cx<'_>) -> Progress {
    plan_named(name(id, longest, cx.clock.now()))
}

/// Stores `name` in the callback context as that of the final snapshot, and asks for the next call at once.
pub(crate) fn plan_named(name: String) -> Progress {
    let message = format!("the delete will take the final snapshot {name}");
    let context = CallbackContext { final_snapshot: Some(name), ..CallbackContext::default() };
    Progress::in_progress_with(Duration::ZERO, message, context)
}

const CALLBACK_DELAY: Duration = Duration::from_secs(5);
const MAX_WAIT: Duration = Duration::from_secs(3600);
/// How long AWS may not find a new snapshot.
const MISSING: Duration = Duration::from_secs(120);

#[expect(clippy::large_enum_variant, reason = "one exists at a time")]
pub(crate) enum Saved {
    /// The data is in the complete snapshot of this name.
    In(String),
    /// There is nothing to save: the resource is being deleted or does not exist.
    Nothing,
    /// The snapshot is not complete yet: the delete function returns this progress.
    NotYet(Progress),
}

pub(crate) enum State {
    Complete,
    UnderWay,
    /// It ended with this status and will never be complete.
    Ended(String),
    Missing,
}

impl State {
    /// Reads the status of a snapshot. A missing or unknown status counts as under way.
    pub(crate) fn from_status(status: Option<&str>) -> State {
        match status.unwrap_or_default() {
            "available" => State::Complete,
            ended @ ("failed" | "error" | "cancelled" | "deleting" | "deleted") => State::Ended(ended.to_owned()),
            _ => State::UnderWay,
        }
    }
}

/// A snapshot that is being taken, as the callback context stores it.
#[derive(Clone, Deserialize, Serialize)]
pub(crate) struct SnapshotInProgress {
    pub(crate) snapshot: String,
    since: Instant,
    /// Since when AWS does not find it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    missing: Option<Instant>,
}

impl SnapshotInProgress {
    /// The snapshot that an earlier call started or found.
    pub(crate) fn from_context(cx: &Cx<'_>) -> Option<Self> {
        callback_context::read(cx)
    }

    /// Starts the wait for `snapshot` at the current time.
    pub(crate) fn begun(snapshot: impl Into<String>, cx: &Cx<'_>) -> Self {
        SnapshotInProgress { snapshot: snapshot.into(), since: cx.clock.now(), missing: None }
    }

    /// Returns the progress that stores this snapshot, so that the next call asks for its state soon.
    pub(crate) fn in_progress(&self) -> Progress {
        Progress::in_progress_with(CALLBACK_DELAY, format!("the final snapshot {} is being taken", self.snapshot), json!(self))
    }

    /// Turns the state that AWS reports into the complete snapshot or a further wait. Fails if the snapshot has ended, has been
    /// missing for two minutes, or is not complete after an hour or a longer `resourceTimeout`.
    pub(crate) fn seen(self, state: State, cx: &Cx<'_>) -> Result<Saved> {
        let now = cx.clock.now();
        let missing = matches!(state, State::Missing).then(|| self.missing.unwrap_or(now));
        let under_way = SnapshotInProgress { missing, ..self };
        let name = &under_way.snapshot;
        match state {
            State::Complete => return Ok(Saved::In(under_way.snapshot)),
            State::Ended(status) => {
                return Err(failed(format!(
                    "the final snapshot {name} ended with status {status}: Ebb does not delete the resource"
                )));
            }
            State::Missing if missing.is_some_and(|since| cx.since(since) >= MISSING) => {
                return Err(failed(format!("AWS does not find the final snapshot {name}: Ebb does not delete the resource")));
            }
            State::UnderWay | State::Missing => {}
        }
        let longest = cx.run.options.resource_timeout.wait(cx.known.name, MAX_WAIT);
        if cx.since(under_way.since) >= longest {
            let waited = ebb_model::time::words::duration(longest);
            let message = format!("the final snapshot {name} is not complete after {waited}: Ebb does not delete the resource");
            return Err(ProviderError::refuse(Code::FinalSnapshotTimeout, message));
        }
        Ok(Saved::NotYet(under_way.in_progress()))
    }
}

/// Returns the final error that there is no final snapshot, so that Ebb does not delete the resource.
pub(crate) fn failed(message: impl Into<String>) -> ProviderError {
    ProviderError::refuse(Code::FinalSnapshotFailed, message)
}

/// Runs `delete`. If the deletion policy asks for a snapshot, `saved` takes it first, and the progress has its name.
pub(crate) async fn then_delete(
    saved: impl Future<Output = Result<Saved>>,
    delete: impl Future<Output = DeleteResult>,
    r: &Resource,
    cx: &Cx<'_>,
) -> DeleteResult {
    // After the delete was requested, there is nothing more to save.
    if !r.snapshot || planned(cx).is_some() || cx.is_requested() {
        return delete.await;
    }
    let name = match saved.await? {
        Saved::NotYet(progress) => return Ok(progress),
        Saved::Nothing => return delete.await,
        Saved::In(name) => name,
    };
    let mut progress = match delete.await {
        // A failure has no callback context, and the list of leftovers needs the name. The next call reports the failure.
        Err(error) if crate::classified(error.clone(), cx.known).is_final() => {
            Progress::in_progress(Duration::ZERO, format!("the final snapshot {name} is complete"))
        }
        answer => answer?,
    };
    match &mut progress {
        Progress::InProgress { context, .. } => context.final_snapshot = Some(name),
        Progress::Deleted { .. } | Progress::AlreadyGone => progress = Progress::deleted_after(FinalSnapshot::taken(&name)),
        Progress::Skipped { .. } => {}
    }
    Ok(progress)
}

/// Deletes a resource through Cloud Control. The type's own rules decide about errors that Cloud Control's rules do not know.
pub(crate) async fn by_cloud_control(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    match cloud_control::delete(r, cx).await {
        Err(ProviderError::Call(call)) => match classify(&call, &cloud_control::ERRORS) {
            DeleteError { kind: ErrorKind::Fatal, .. } => Err(call.into()),
            DeleteError { kind: ErrorKind::AlreadyGone, .. } => Ok(Progress::AlreadyGone),
            error => Err(error.into()),
        },
        answer => answer,
    }
}

/// Waits for the snapshot that an earlier call started, or else for a new one. `create` returns `None` without a resource.
pub(crate) async fn begin(
    under_way: Option<String>,
    create: impl Future<Output = Result<Option<String>>>,
    cx: &Cx<'_>,
) -> Result<Saved> {
    let name = if under_way.is_some() { under_way } else { create.await? };
    Ok(name.map_or(Saved::Nothing, |name| Saved::NotYet(SnapshotInProgress::begun(name, cx).in_progress())))
}

/// Searches the first ten pages of a list of snapshots. After an error, Ebb takes a new snapshot.
pub(crate) async fn search<P, E: Into<CallError>>(
    mut pages: PaginationStream<Result<P, E>>,
    name_in: impl Fn(P) -> Option<String>,
) -> Option<String> {
    let warn = |error: E| tracing::warn!(code = error.into().code, "snapshots cannot be listed: Ebb takes a new one");
    for _ in 0..10 {
        if let Some(name) = name_in(pages.next().await?.map_err(warn).ok()?) {
            return Some(name);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    const AT: Instant = Instant::from_millis(1_796_053_512_999);

    #[test]
    fn a_name_consists_of_the_id_in_plain_letters_and_the_time() {
        for (id, base) in [
            ("orders", "orders"),
            ("Orders_DB", "orders-db"),
            ("--a__b..c--", "a-b-c"),
            ("9lives", "r9lives"),
            ("ünï", "n"),
            ("日本", "r"),
            ("", "r"),
        ] {
            assert_eq!(name(id, LONGEST, AT), format!("{base}-final-20261130-154512"), "{id}");
            assert!(is_name_of(&name(id, LONGEST, AT), id, LONGEST), "{id}");
        }
    }

    /// For ElastiCache the name has at most 50 characters, 28 of them from the id, and never two hyphens in a row.
    #[test]
    fn a_long_id_is_cut() {
        let long = name(&"abcdefghi-".repeat(9), LONGEST_OF_CACHE, AT);
        assert_eq!(long, "abcdefghi-abcdefghi-abcdefgh-final-20261130-154512");
        assert_eq!(long.len(), 50);
        assert_eq!(name(&format!("{}-x", "a".repeat(27)), 50, AT), format!("{}-final-20261130-154512", "a".repeat(27)));
        assert_eq!(name(&"a".repeat(400), LONGEST, AT).len(), LONGEST);
    }

    /// Names are used again. A snapshot whose name only looks similar belongs to another resource.
    #[test]
    fn a_similar_name_is_not_a_final_snapshot_of_the_resource() {
        for other in [
            "orders-final-20261130-15451",
            "orders-final-20261130-1545122",
            "orders-final-2026113x-154512",
            "orders-final-20261130",
            "orders-final-20261130-154512-copy",
            "orders-2-final-20261130-154512",
            "my-orders-final-20261130-154512",
            "orders20261130-154512",
        ] {
            assert!(!is_name_of(other, "orders", LONGEST), "{other}");
        }
        assert!(is_name_of("orders-final-19990101-000000", "orders", LONGEST));
    }
}
