//! What Ebb may do with a state of a schema version. It reads every state whose structure it knows, so that the stack protects what
//! it needs. That is no permission to change the state: a new field may decide what a teardown has to do. Ebb changes a state of a
//! newer schema only if its administrator has accepted that schema.

use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::{Members, StateDoc};
use crate::cdkd::destroy::ONE_STACK;
use crate::{Refusal, Result, RunError, RunResult, text};

pub(crate) const NEWEST_VERSION: u64 = 19;

/// The schema of a state that a newer cdkd wrote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NewerSchema {
    pub version: u64,
    /// Whether cdkd says with `minReaderVersion` that an older reader understands the state. If not, its tags and its time may mean
    /// something else now, so no sweep may pass the stack over because of them.
    pub is_for_older_readers: bool,
}

/// The schemas whose states Ebb may change: those that it knows, and those that the parameter `AcceptSchemaUpTo` adds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Schemas {
    newest: u64,
}

impl Schemas {
    pub const KNOWN: Schemas = Schemas { newest: NEWEST_VERSION };
    /// For a state that a run has already been allowed to change. It must be able to record its deletes there, whatever the
    /// parameter says by now.
    pub const ALL: Schemas = Schemas { newest: u64::MAX };

    /// Returns the schemas up to `version`, and at least those that Ebb knows.
    /// A lower number takes nothing away, so the parameter can stay as it is when an update knows that schema.
    pub fn up_to(version: u64) -> Schemas {
        Schemas { newest: version.max(NEWEST_VERSION) }
    }

    /// Refuses a change of a state with this schema. `None` is a schema that Ebb knows.
    pub fn check(self, schema: Option<NewerSchema>) -> Result<()> {
        match schema.filter(|schema| schema.version > self.newest) {
            None => Ok(()),
            Some(NewerSchema { version, is_for_older_readers: true }) => Err(Refusal::ReadOnlyState.because(unsupported(
                &version.to_string(),
                &format!(
                    "Ebb can read this state, but does not change it, because it knows the versions up to {NEWEST_VERSION}. {}",
                    ways_out(version)
                ),
            ))),
            Some(NewerSchema { version, .. }) => Err(RunResult::UnsupportedVersion.because(unsupported(
                &version.to_string(),
                &format!("Ebb knows the versions up to {NEWEST_VERSION}. {}", ways_out(version)),
            ))),
        }
    }

    /// Says why Ebb does not delete what has this schema, and what a person can do, or returns `None` if the schema is accepted.
    /// `whose` is, for example, "its state".
    pub fn why_not(self, whose: &str, schema: Option<NewerSchema>) -> Option<String> {
        if self.check(schema).is_ok() {
            return None;
        }
        let version = schema?.version;
        Some(format!(
            "{whose} has the schema version {version}, and Ebb knows those up to {NEWEST_VERSION}. {}",
            ways_out(version)
        ))
    }
}

/// Says in words what a person can do about a state of a newer schema.
/// An older cdkd cannot read the state either, so pinning helps only the stacks that are deployed afterwards. It is one
/// sentence, because `ebb list` prints the sentences that several stacks share apart from the others.
fn ways_out(version: u64) -> String {
    format!(
        "Update Ebb; or read what cdkd has changed, and let Ebb's administrator set AcceptSchemaUpTo={version}; or use \
         {ONE_STACK} for this stack, and pin cdkd to an older version"
    )
}

fn unsupported(found: &str, fix: &str) -> String {
    format!("Unsupported state schema version: {found}. {fix}")
}

/// The version of a state. The oldest files have none.
pub(super) fn read(root: &Members<'_>) -> Result<Option<u64>> {
    let Some(raw) = root.get("version") else { return Ok(None) };
    if let Some(version @ 1..) = whole(raw) {
        return Ok(Some(version));
    }
    let found = match text::kind(raw.get()) {
        "a number" | "a string" => text::brief(raw.get(), 40),
        kind => kind.to_owned(),
    };
    let fix = format!("Known are the whole numbers 1 to {NEWEST_VERSION}; upgrade Ebb when a newer cdkd wrote this state");
    Err(RunResult::UnsupportedVersion.because(unsupported(&found, &fix)))
}

/// The error for a state that fails a check of structure. One of a newer schema is not damaged, so no one should repair it, and
/// accepting its schema would not help.
pub(super) fn explain_defect(version: Option<u64>, defect: RunError) -> RunError {
    let Some(version) = version.filter(|version| *version > NEWEST_VERSION) else { return defect };
    let fix = format!(
        "Its structure is not that of the versions up to {NEWEST_VERSION}, so AcceptSchemaUpTo does not help. Update Ebb; or use \
         {ONE_STACK} for this stack, and pin cdkd to an older version. {}",
        defect.message
    );
    RunResult::UnsupportedVersion.because(unsupported(&version.to_string(), &fix))
}

/// Whether [`StateDoc::parse`] has refused a state of which cdkd says that an older reader understands it.
pub fn is_read_only(run_error: &RunError) -> bool {
    run_error.is(Refusal::ReadOnlyState)
}

/// Returns the value if its text is a whole number that is not negative: 8.0 and 8e0 are no integers here.
fn whole(raw: &RawValue) -> Option<u64> {
    raw.get().parse().ok()
}

impl StateDoc {
    /// Returns the state's schema if a newer cdkd wrote it, or `None` if Ebb knows its schema.
    pub fn newer_schema(&self) -> Option<NewerSchema> {
        let version = self.version.filter(|version| *version > NEWEST_VERSION)?;
        let oldest_reader = self.top.get("minReaderVersion").and_then(|raw| whole(raw));
        Some(NewerSchema { version, is_for_older_readers: matches!(oldest_reader, Some(1..=NEWEST_VERSION)) })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::Layout;
    use crate::cdkd::state::imports_of;
    use crate::cdkd::state::samples::{IMPORTER, edit};

    const NEXT: u64 = NEWEST_VERSION + 1;

    fn state(version: Value, min_reader_version: Value) -> Vec<u8> {
        edit(IMPORTER, |state| (state["version"], state["minReaderVersion"]) = (version, min_reader_version)).into_bytes()
    }

    #[test]
    fn a_newer_state_is_read_and_parsed_for_a_change_only_if_its_schema_is_accepted() {
        let for_older_readers = [json!(1), json!(NEWEST_VERSION)];
        for reader in [json!(null), json!(NEXT), json!("17"), json!(0), json!(17.5)].iter().chain(&for_older_readers) {
            let body = state(json!(NEXT), reader.clone());
            let refused = StateDoc::parse(&body, Layout::Regional).unwrap_err();
            assert_eq!(refused.run_result, RunResult::UnsupportedVersion);
            assert_eq!(is_read_only(&refused), for_older_readers.contains(reader), "{reader}");
            for way_out in ["Update Ebb", &format!("AcceptSchemaUpTo={NEXT}"), "pin cdkd"] {
                assert!(refused.message.contains(way_out), "{refused}");
            }
            let read = StateDoc::parse_to_read(&body, Layout::Regional).unwrap();
            assert!(read.rows().next().is_some() && !read.imports().is_empty());
            assert_eq!(imports_of(&body).unwrap(), read.imports());
            assert!(StateDoc::parse_accepting(&body, Layout::Regional, Schemas::up_to(NEXT)).is_ok());
            let later = state(json!(NEXT + 1), reader.clone());
            assert!(StateDoc::parse_accepting(&later, Layout::Regional, Schemas::up_to(NEXT)).is_err());
        }
    }

    #[test]
    fn a_version_that_is_no_whole_number_is_never_read() {
        for version in [json!(0), json!(-1), json!("19"), json!(19.5), json!(null)] {
            let refused = StateDoc::parse_to_read(&state(version, json!(17)), Layout::Regional).unwrap_err();
            assert!(refused.run_result == RunResult::UnsupportedVersion && !is_read_only(&refused), "{refused}");
        }
    }

    #[test]
    fn an_accepted_schema_passes_every_check_of_structure() {
        let row = json!({"resourceType": "T", "physicalId": "p", "properties": {}, "dependencies": [{"id": "B"}]});
        let body = json!({"version": NEXT, "resources": {"A": row}}).to_string();
        for schemas in [Schemas::KNOWN, Schemas::up_to(NEXT)] {
            let refused = StateDoc::parse_accepting(body.as_bytes(), Layout::Regional, schemas).unwrap_err();
            assert_eq!(refused.run_result, RunResult::UnsupportedVersion);
            assert!(refused.message.contains("AcceptSchemaUpTo does not help") && refused.message.contains("`dependencies`"));
        }
    }

    #[test]
    fn neither_the_oldest_reader_nor_a_lower_parameter_means_anything_at_a_known_version() {
        let body = state(json!(NEWEST_VERSION), json!(999));
        assert_eq!(StateDoc::parse_accepting(&body, Layout::Regional, Schemas::up_to(3)).unwrap().newer_schema(), None);
    }
}
