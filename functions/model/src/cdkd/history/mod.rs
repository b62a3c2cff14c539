//! Finds the resources that a stack has had and that its states no longer record: *ever seen, minus recorded now*.
//!
//! For example, a pull request renames the construct of a table. cdkd creates a new table, retains the old one, and drops it from
//! the state. Its event says `DELETE`, just as if it had deleted the table. So Ebb does not guess how a resource has left the state.
//! An event or an old version of the state has named the old table, and today's state does not. That makes it a *candidate*, and
//! only AWS can say whether it still exists.
//!
//! | source | what it tells |
//! | --- | --- |
//! | the files of events, for about 20 runs | types and IDs, also of a deployment that was cancelled |
//! | old versions of the states | whole records, with their policies and keys |
//! | the finished operations in a rollback journal | IDs and properties |
//! | the `orphans` of a state, since cdkd 0.289.0 | the whole records of what rollbacks have retained |
//! | `create-tokens.json` | the names of creates that a killed deployment has sent |

mod destroyed;
mod earlier_keys;
mod from_events;
mod from_ledger;
mod from_records;
mod last_seen;
mod log_rows;
mod made;
mod origin;
mod push;
mod runs;
mod sample;
mod tried_creates;
mod written_keys;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub use destroyed::{FileOfStack, RetainedByCdkd, retained_by_cdkd};
use earlier_keys::Aliases;
pub use earlier_keys::{AliasTarget, EarlierKeys};
use ebb_catalog::parts::is_store;
use from_events::{Ending, Maker};
pub use from_records::{OldVersion, records_in_journal, records_in_version};
pub use last_seen::LastSeen;
pub(crate) use log_rows::LogGroupsOf;
use log_rows::LogRows;
use made::Creates;
pub use made::Made;
use origin::Evidence;
pub use origin::{InVersion, Unproven};
pub use push::{MOST_SKEW, Push, PushEnd};
pub use runs::{PastRun, Period, StateNow, empty_state, end_of_last_life, has_destroy_of_cdkd};
pub use sample::{Sample, Sizes, sample};
use serde::{Deserialize, Serialize};
pub use tried_creates::TriedCreate;
pub use written_keys::BUCKET;

use crate::cdkd::id_case::folded;
use crate::cdkd::identity::{Identity, identities};
use crate::{Instant, Row, StateDoc};

/// cdkd dates its events, and S3 the versions. Within this time, their order is unknown.
const CLOCKS_DIFFER: Duration = Duration::from_secs(5);

/// Where the whole record of a candidate is. A record can hold secrets, so a run remembers only its place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum RecordAt {
    /// In the version of its state with this ID.
    Version(String),
    Journal,
    /// Among the `orphans` of today's state.
    Orphans,
}

/// A resource that the history names and the states do not.
#[derive(Clone, Debug)]
pub struct Unrecorded {
    pub stack: String,
    /// It has only a type and IDs unless there is a `record_at`.
    pub row: Row,
    /// For a create that has only begun: the name that cdkd has asked for.
    pub wanted_name: Option<String>,
    /// Whether it is no candidate, and only tells of a log group.
    pub is_only_for_logs: bool,
    /// Whether the next deployment fails while it exists. The caller decides that, if it [is still wanted](Self::is_still_wanted).
    pub takes_name: bool,
    pub record_at: Option<RecordAt>,
    /// The IDs and aliases of all keys that its records have named.
    pub keys: BTreeSet<String>,
    /// Those with which other resources have written into it.
    pub written_keys: BTreeSet<String>,
    pub last_seen: LastSeen,
    /// The time of the last event or record that has it.
    pub seen_at: Instant,
    /// It had left the state by this time. 0 if that is unknown.
    pub left_at: Instant,
    /// Whether its record has a policy that retains it.
    pub is_retained: bool,
    /// Whether events and versions agree that a deployment has removed or replaced this very resource.
    pub is_removal_proven: bool,
    /// When the deployment ran, if the events prove that it has created the resource, has failed, and has rolled that back itself.
    pub rolled_back_in: Option<Period>,
    /// Whether a successful deployment has named it.
    pub was_deployed: bool,
    /// When a deployment has made it. For a candidate, that is `None` unless the history also shows that no person has taken it
    /// out of its state.
    pub made: Option<Made>,
    maker: Maker,
    /// Whether a deployment has rolled back its create, which can also be that of an earlier, cancelled deployment.
    is_undone_by_deployment: bool,
    is_of_unfinished_run: bool,
    /// The version that `record_at` names.
    version: Option<OldVersion>,
    /// How many of the history's endings came before its last event.
    endings_before: usize,
}

impl Unrecorded {
    fn new(stack: &str, row: Row) -> Unrecorded {
        Unrecorded {
            stack: stack.to_owned(),
            row,
            wanted_name: None,
            is_only_for_logs: false,
            takes_name: false,
            was_deployed: false,
            record_at: None,
            keys: BTreeSet::new(),
            written_keys: BTreeSet::new(),
            last_seen: LastSeen::InState,
            seen_at: Instant::EPOCH,
            left_at: Instant::EPOCH,
            is_retained: false,
            is_removal_proven: false,
            rolled_back_in: None,
            made: None,
            maker: Maker::Other,
            is_undone_by_deployment: false,
            is_of_unfinished_run: false,
            version: None,
            endings_before: 0,
        }
    }

    /// Says whether it may still be in AWS: it is a data store, its policy retains it, or a run that did not finish has left it.
    fn is_candidate(&self) -> bool {
        is_store(&self.row.resource_type) || self.is_retained || self.is_of_unfinished_run
    }

    /// Says whether a deployment has left it: by a removal, a replacement, its own rollback, or by being cancelled. After `cdkd
    /// orphan` or `cdkd rollback`, a person may want it to stay.
    fn is_left_by_deployment(&self, name: &Name, creates: &Creates, has_versions: bool) -> bool {
        let is_unrecorded = self.last_seen == LastSeen::InUnfinishedRun && !self.was_deployed;
        self.is_removal_proven
            || self.rolled_back_in.is_some()
            || self.is_undone_by_deployment && !self.was_deployed
            || is_unrecorded && creates.is_only_in_cancelled_run(name, has_versions)
    }

    /// Whether a deployment that did not end well has made it, and none of the `runs` has succeeded without it since.
    pub fn is_still_wanted(&self, runs: &[PastRun]) -> bool {
        let is_overtaken = runs.iter().any(|run| run.is_successful_deployment() && run.last_event_at() > self.seen_at);
        matches!(self.last_seen, LastSeen::RolledBack | LastSeen::InUnfinishedRun) && !is_overtaken
    }

    /// The IDs and aliases of the keys that its records have named, and of those with which others have written into it.
    pub fn all_keys(&self) -> BTreeSet<String> {
        &self.keys | &self.written_keys
    }

    /// Whether it has this type and this ID.
    pub fn is(&self, resource_type: &str, physical_id: &str) -> bool {
        Name::from_row(&self.row) == Some(Name::new(resource_type, physical_id))
    }
}

pub struct DataWithKeys {
    pub stack: String,
    pub row: Row,
    /// IDs and aliases.
    pub keys: BTreeSet<String>,
}

impl From<Unrecorded> for DataWithKeys {
    fn from(seen: Unrecorded) -> DataWithKeys {
        DataWithKeys { keys: seen.all_keys(), stack: seen.stack, row: seen.row }
    }
}

/// A type and an ID as AWS compares them. An event has no more than that.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Name(String, String);

impl Name {
    fn new(resource_type: &str, physical_id: &str) -> Name {
        Name(ebb_catalog::find(resource_type).same_as.unwrap_or(resource_type).to_owned(), folded(resource_type, physical_id))
    }

    /// Returns the row's type and ID as AWS compares them, or `None` without a usable physical ID.
    fn from_row(row: &Row) -> Option<Name> {
        Some(Name::new(&row.resource_type, row.address().ok()?))
    }
}

/// Says whether the row stands for a resource in AWS, unlike a nested stack or a type that is only a record.
/// A custom resource does not count, because its ID can be a secret, and only its handler knows what it stands for.
fn is_in_aws(row: &Row) -> bool {
    !row.is_nested_stack()
        && !ebb_catalog::is_custom_resource(&row.resource_type)
        && ebb_catalog::find(&row.resource_type).method != ebb_catalog::Method::RecordOnly
}

/// A stack, which can be a nested one, and a logical ID.
type Place = (String, String);

/// One life of a stack and its nested stacks. Add the old versions of each state from the oldest on, then the journals, the
/// orphans of today's states, and the ledgers.
#[derive(Default)]
pub struct History {
    recorded: BTreeSet<Name>,
    /// One resource can have two forms of its ID.
    recorded_identities: std::collections::HashSet<Identity>,
    seen: BTreeMap<Name, Unrecorded>,
    begun: BTreeMap<Place, Unrecorded>,
    /// The creates whose IDs only a ledger has, or that follow from the hash.
    sent: Vec<Unrecorded>,
    endings: Vec<Ending>,
    /// The data stores of today's states.
    recorded_data: Vec<Row>,
    /// All keys that old records of these have named, and those with which any resource has written into a bucket.
    named_keys: EarlierKeys,
    recorded_aliases: Aliases,
    /// Those of today and of all old records.
    aliases: Aliases,
    log_rows: LogRows,
    creates: Creates,
    evidence: Evidence,
    /// Whether the old versions show every resource that a state has had and lost.
    has_versions: bool,
}

impl History {
    /// Begins a history with what the states record and what the events of the stack's present life tell.
    /// `states` are those of today, by stack. `runs` are the oldest first.
    pub fn new(states: &BTreeMap<&str, &StateDoc>, runs: &[PastRun], log_groups_of: Option<LogGroupsOf>) -> History {
        let mut history =
            History { log_rows: LogRows::new(log_groups_of), evidence: Evidence::from_states(states), ..History::default() };
        let mut places = BTreeSet::new();
        for (stack, state) in states {
            for row in state.rows().chain(state.doubtful().map(|doubtful| doubtful.row.clone())) {
                history.recorded.extend(Name::from_row(&row));
                history.recorded_aliases.add(&row);
                history.aliases.add(&row);
                history.named_keys.add_written_by(&row);
                history.log_rows.add_recorded(&row);
                history.recorded_identities.extend(identities(&row, ""));
                places.insert(((*stack).to_owned(), row.template_id().to_owned()));
                if row.has_data() {
                    history.recorded_data.push(row);
                }
            }
        }
        let runs = from_events::runs_of_this_life(runs, places.clone());
        history.add_runs(runs);
        history.creates = Creates::among(runs);
        // An event has no policy, so that of the replacement stands in until an old version tells.
        for seen in history.seen.values_mut() {
            let state = states.get(seen.stack.as_str());
            seen.is_retained = state.is_some_and(|state| state.retains_old_copies(&seen.row.logical_id));
        }
        // cdkd writes its events every two seconds, so the state can know more.
        history.begun.retain(|place, _| !places.contains(place));
        history
    }

    /// Takes the creates of a [moved](crate::cdkd::state::detached) stack from the `runs` of its earlier parent, which has deployed it.
    /// What has left its states before the move is still in the history of that parent.
    pub fn add_creates_before_move(&mut self, states: &BTreeMap<&str, &StateDoc>, runs: &[PastRun]) {
        let mut places = BTreeSet::new();
        for state in states.values() {
            if let Some(from) = state.detached_from() {
                places.extend(state.rows().map(|row| (from.stack_name.clone(), row.template_id().to_owned())));
            }
        }
        self.creates = Creates::among(from_events::runs_of_this_life(runs, places));
    }

    /// Notes that Ebb has not read all of the history. Call it after the last version is added.
    pub fn note_gap(&mut self) {
        self.has_versions = false;
    }

    /// Returns the keys that today's data has had before, or that others have written with, and that its records do not show.
    pub fn earlier_keys(&self) -> EarlierKeys {
        self.named_keys.without_recorded(&self.recorded_data, &self.recorded_aliases, &self.aliases)
    }

    /// The keys with which the stack's resources have written, by each word that may be the name of their bucket.
    pub fn written_keys(&self) -> BTreeMap<String, BTreeSet<String>> {
        self.named_keys.by_bucket(&self.aliases)
    }

    /// Returns every key that an alias of the stack means or has meant.
    pub fn alias_targets(&self) -> Vec<AliasTarget> {
        self.aliases.targets(&self.recorded_aliases)
    }

    /// Says whether today's states or the history name an S3 bucket with this name.
    pub fn has_had_bucket(&self, name: &str) -> bool {
        let name = Name::new(BUCKET, name);
        self.recorded.contains(&name) || self.seen.contains_key(&name)
    }

    /// The data of today's `states`, with the keys that only the history shows for it.
    pub fn data_with_earlier_keys(&self, states: &BTreeMap<&str, &StateDoc>) -> Vec<DataWithKeys> {
        let earlier = self.earlier_keys();
        let mut data = Vec::new();
        for (stack, state) in states {
            for row in state.rows().filter(Row::has_data) {
                data.push(DataWithKeys {
                    stack: (*stack).to_owned(),
                    keys: earlier.keys_for(&row).map(str::to_owned).collect(),
                    row,
                });
            }
        }
        data
    }

    /// Returns the data of today's `states` that names a key by an alias, each with those aliases.
    pub fn data_with_aliases(states: &BTreeMap<&str, &StateDoc>) -> Vec<DataWithKeys> {
        let mut data = Vec::new();
        for (stack, state) in states {
            for row in state.rows() {
                let mut keys = from_records::keys_of(&row);
                keys.retain(|name| name.starts_with("alias/"));
                if !keys.is_empty() {
                    data.push(DataWithKeys { stack: (*stack).to_owned(), row, keys });
                }
            }
        }
        data
    }

    /// The data that has left the states with a policy that retains it.
    pub fn dropped_data(self) -> Vec<DataWithKeys> {
        let retained = self.candidates().into_iter().filter(|seen| seen.is_retained && seen.row.has_data());
        retained.map(DataWithKeys::from).collect()
    }

    /// All data that the history names and today's states do not, whatever its policy was.
    pub fn unrecorded_data(self) -> Vec<DataWithKeys> {
        let data = self.candidates().into_iter().filter(|seen| !seen.is_only_for_logs && seen.row.has_data());
        data.map(DataWithKeys::from).collect()
    }

    /// The candidates, with data and keys first, and then what only tells of a log group.
    pub fn candidates(mut self) -> Vec<Unrecorded> {
        let mut candidates = Vec::new();
        for (name, mut seen) in std::mem::take(&mut self.seen) {
            if seen.version.is_none() {
                self.log_rows.add(&seen.stack, &seen.row, seen.seen_at);
            }
            if seen.is_candidate() {
                seen.note_ending(&name, &self.endings);
                if seen.is_left_by_deployment(&name, &self.creates, self.has_versions) {
                    seen.made = self.made_earlier(&seen.stack, &seen.row);
                }
                seen.keys.extend(self.aliases.resolve(&seen.keys));
                seen.written_keys = self.aliases.resolve(&self.named_keys.keys_for(&seen.row).map(str::to_owned).collect());
                candidates.push(seen);
            }
        }
        self.add_generated_names(&candidates);
        // No state has recorded these, so no person can have taken them out of one.
        for sent in std::mem::take(&mut self.sent) {
            candidates.push(Unrecorded { made: self.made_earlier(&sent.stack, &sent.row), ..sent });
        }
        candidates.extend(std::mem::take(&mut self.begun).into_values());
        candidates.sort_by_key(|seen| !is_store(&seen.row.resource_type));
        for writer in std::mem::take(&mut self.log_rows).into_rows() {
            candidates.push(Unrecorded { made: self.made_earlier(&writer.stack, &writer.row), ..writer });
        }
        candidates
    }

    /// Adds a candidate for each create that has only begun, under the name that cdkd would have generated. Its template may have
    /// chosen another one, so the begun create stays a candidate, too.
    fn add_generated_names(&mut self, known: &[Unrecorded]) {
        for begun in self.begun.values().filter(|begun| begun.wanted_name.is_none()) {
            for name in self.evidence.generated_names(&begun.stack, &begun.row) {
                let is_known = known.iter().chain(&self.sent).any(|seen| seen.is(&begun.row.resource_type, &name));
                let row = Row { physical_id: Some(name), ..begun.row.clone() };
                if !is_known && self.unrecorded_name(&row).is_some() {
                    self.sent.push(Unrecorded { row, last_seen: LastSeen::InUnfinishedRun, ..begun.clone() });
                }
            }
        }
    }

    /// Returns the name of a resource that can be a candidate.
    /// `None` if a state records it today, it has no usable ID, or it is no resource of its own in AWS.
    fn unrecorded_name(&self, row: &Row) -> Option<Name> {
        let name = Name::from_row(row).filter(|name| !self.recorded.contains(name))?;
        let is_recorded = identities(row, "").iter().any(|identity| self.recorded_identities.contains(identity));
        (is_in_aws(row) && !is_recorded).then_some(name)
    }
}
