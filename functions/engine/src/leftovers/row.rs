//! Turns an entry into a resource of a run, and says whether a request lets the run delete it.

use std::borrow::Cow;
use std::time::Duration;

use ebb_catalog::{Method, copies, is_kms_key};
use ebb_model::cdkd::cloudformation_id::is_whole_address;
use ebb_model::cdkd::history::LastSeen;
use ebb_model::cdkd::state::{Proof, Remnant, bare_row};
use ebb_model::{Code, Policy, ProvisionedBy, RequestOption, ResourceId, Row, Run, Scope, text};
use serde_json::{Map, Value, json};

use super::Lives;
use crate::graph::fate::spared_by_type;
use crate::stored::list::{Entry, Kind, LeftBy, Notes, SavedRow};

/// A function can still write logs for some minutes after its delete, and AWS then makes the group.
const LATE_LOGS: Duration = Duration::from_mins(10);

const WAITING_PERIOD: &str = "PendingWindowInDays";
/// A leftover key waits the longest time that AWS allows, so never less than its template said.
const LONGEST_WAITING_PERIOD: u32 = 30;

pub(crate) const ONLY_IF_CONFIRMED: &str = "Ebb never deletes it, unless confirmResources names it";

/// Tells a person how long AWS waits before it deletes a key of this run.
pub(crate) fn waiting_period(run: &Run) -> String {
    if run.scope() == Scope::Leftovers { format!("{LONGEST_WAITING_PERIOD} days") } else { "7 to 30 days".to_owned() }
}

/// Returns how many days AWS waits before it deletes a key with this record. `None` for any other resource.
pub(super) fn waiting_days(row: &Row) -> Option<u64> {
    let longest = u64::from(LONGEST_WAITING_PERIOD);
    let recorded =
        row.properties.get(WAITING_PERIOD).and_then(|days| days.as_u64().or_else(|| days.as_str()?.trim().parse().ok()));
    is_kms_key(&row.resource_type).then(|| recorded.filter(|days| (7..=longest).contains(days)).unwrap_or(longest))
}

/// Tells a person why a key that this run has deleted is still there.
pub fn why_key_waits(run: &Run) -> String {
    format!("AWS deletes the key after a waiting period of {}. Until then you can cancel that", waiting_period(run))
}

/// Says why a leftover stays.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WhyEntryStays {
    pub code: Code,
    /// Gives the reason in words for a person.
    pub why: String,
}

impl WhyEntryStays {
    pub fn new(code: Code, why: impl AsRef<str>) -> WhyEntryStays {
        WhyEntryStays { code, why: text::display(why.as_ref()) }
    }
}

impl Entry {
    /// Returns the stack that had the leftover, which can be a nested one, and the logical ID.
    pub fn origin(&self) -> (&str, &str) {
        let id = ResourceId::in_stack("", &self.id);
        (id.stack, id.logical_id)
    }

    /// Returns the leftover's logical ID in a run: `Orders@left-1a2b3c4d5e6f`.
    pub fn name_in_run(&self) -> String {
        Remnant::leftover_id(self.origin().1, &self.key())
    }

    /// Returns the type and the ID under which AWS has the leftover, or `None` if the entry is not enough to address it.
    fn address(&self) -> Option<(&str, &str)> {
        let address = match self.kind {
            Kind::FinalSnapshot => (copies::snapshot_of(&self.resource_type)?, &*self.physical_id),
            // It stands for any number of snapshots and backups.
            Kind::Backups if self.facts.was_candidate => return None,
            Kind::Backups => (copies::BACKUPS, &*self.facts.unique_id()?.value),
            Kind::LogGroup => (&*self.resource_type, &*self.physical_id),
            Kind::Retained | Kind::Orphan | Kind::PendingDeletion => {
                self.facts.identifier.as_ref().map(|_| (&*self.resource_type, &*self.physical_id))?
            }
        };
        Some(address).filter(|(_, id)| !id.is_empty())
    }

    /// Says whether Ebb can ask AWS if the leftover still exists. For that, an old entry needs no proof.
    pub fn can_be_asked(&self) -> bool {
        let is_in_aws = matches!(ebb_catalog::find(&self.resource_type).method, Method::Provider | Method::CloudControl);
        let has_properties = self.row_name().is_some() || !self.facts.inferred.is_empty() && self.is_account_setting();
        let is_addressed = !self.physical_id.is_empty() && (has_properties || is_whole_address(&self.resource_type));
        match self.saved_row {
            _ if self.is_copy() => self.address().is_some(),
            Some(_) => is_in_aws && is_addressed,
            None => self.address().is_some() || is_in_aws && is_addressed,
        }
    }

    fn is_account_setting(&self) -> bool {
        ebb_catalog::is_account_setting(&self.resource_type)
    }

    /// Returns the leftover as a resource of a run, from its saved row in `lives`. Its policy is `Delete` or `Snapshot`:
    /// [`Entry::bar`] says whether it stays.
    pub fn row_in(&self, lives: &Lives) -> Row {
        self.row_from(lives.saved_row(self))
    }

    /// Returns the leftover as a resource of a run, from its `saved` row, or from the entry alone if there is none.
    pub(crate) fn row_from(&self, saved: Option<Row>) -> Row {
        let mut row = self.row();
        let Some(mut saved) = saved else { return row };
        if self.is_copy() {
            // A snapshot needs what its source needed, but leaves no backups of its own.
            saved.properties.shift_remove("DeleteAutomatedBackups");
            row.properties.extend(saved.properties);
            let Row { dependencies, observed_keys, observed_secrets, .. } = saved;
            return Row { dependencies, observed_keys, observed_secrets, ..row };
        }
        if saved.policy() == Policy::Retain {
            saved.deletion_policy = Some(json!(if saved.owes_snapshot() { "Snapshot" } else { "Delete" }));
        }
        if is_kms_key(&self.resource_type) {
            saved.properties.insert(WAITING_PERIOD.to_owned(), json!(LONGEST_WAITING_PERIOD));
        }
        saved.attributes.extend(row.attributes);
        Row { logical_id: row.logical_id, remnant: row.remnant, retained_by_request: false, ..saved }
    }

    /// Returns the row that a state would record for the leftover, as far as the entry alone tells. Where that is not enough, it
    /// asks for a final snapshot.
    pub fn row(&self) -> Row {
        // Under the type of its database, a snapshot must never reach a provider.
        let unaddressed = (&*self.resource_type, if self.is_copy() { "" } else { &*self.physical_id });
        let (resource_type, physical_id) = self.address().unwrap_or(unaddressed);
        let identifier = self.facts.identifier.clone().unwrap_or_default();
        let recorded_at = match self.kind {
            Kind::LogGroup => self.left_at + LATE_LOGS,
            _ if identifier.created_before.is_set() => identifier.created_before,
            _ => self.left_at,
        };
        let proof = match self.kind == Kind::Backups || Remnant::has_unique_id(resource_type) {
            true => Proof::NotNeeded,
            false => Proof::Needed { token: identifier.unique_id.as_ref().map(|id| id.value.clone()) },
        };
        let attributes = identifier.addresses.into_iter().chain(identifier.unique_id.map(|id| (id.attribute, id.value)));
        let name = self.name_in_run();
        let may_owe_snapshot = self.cause != Some(LeftBy::DeletionPolicy) && ebb_catalog::find(resource_type).snapshot.is_some();
        Row {
            physical_id: Some(physical_id.to_owned()).filter(|id| !id.is_empty()),
            properties: self.properties(),
            construct_path: self.facts.construct_path.clone(),
            attributes: attributes.map(|(name, value)| (name, Value::String(value))).collect(),
            deletion_policy: Some(json!(if may_owe_snapshot { "Snapshot" } else { "Delete" })),
            provisioned_by: if identifier.by_cloud_control { ProvisionedBy::CloudControl } else { ProvisionedBy::Sdk },
            remnant: Some(Remnant::leftover(self.origin().1, recorded_at, proof)),
            ..bare_row(&name, resource_type, physical_id)
        }
    }

    /// Returns the properties for a row that is made from the entry alone. They are never empty, because a resource without any
    /// property may name every other one, and the entry says exactly what it needs.
    fn properties(&self) -> Map<String, Value> {
        let mut properties = Map::from_iter([("Description".to_owned(), json!(""))]);
        properties.extend(self.facts.inferred.clone());
        if is_kms_key(&self.resource_type) {
            properties.insert(WAITING_PERIOD.to_owned(), json!(LONGEST_WAITING_PERIOD));
        }
        properties
    }

    /// Says whether `retainResources` names the leftover: alone, or with all that its resource has left.
    pub fn is_named_by(&self, run: &Run) -> bool {
        // Its name takes two digests, and a sweep asks this for thousands of entries.
        if run.retain_resources.is_empty() {
            return false;
        }
        let (stack, logical_id) = self.origin();
        run.retains(ResourceId::new(stack, logical_id)) || run.retains(ResourceId::new(&run.stack, &self.name_in_run()))
    }

    /// Says whether `confirmResources` names the leftover. That lifts a dismissal and an earlier `retainResources`.
    pub fn is_confirmed_by(&self, run: &Run) -> bool {
        !run.confirm_resources.is_empty() && run.confirms_id(ResourceId::new(&run.stack, &self.name_in_run()))
    }

    /// Returns the cause that the leftover would have without `retainResources`. If the entry does not tell, the one that needs
    /// the most options counts.
    pub(crate) fn usual_cause(&self) -> Option<LeftBy> {
        match self.cause? {
            LeftBy::RetainResources => Some(self.facts.usual_cause.unwrap_or(LeftBy::DeletionPolicy)),
            cause => Some(cause),
        }
    }

    /// Returns why no option deletes the leftover, or `None` if Ebb can delete it.
    pub fn never(&self) -> Option<WhyEntryStays> {
        let never = |code, why: &str| Some(WhyEntryStays::new(code, format!("Ebb never deletes it: {why}")));
        let requested = |why: &str| Some(WhyEntryStays::new(Code::RetainedByRequest, format!("{ONLY_IF_CONFIRMED}: {why}")));
        let is_custom = ebb_catalog::is_custom_resource(&self.resource_type);
        let no_handler = "it calls no handler, which may belong to a later deployment";
        match self.cause {
            // No confirmation deletes these, so their reasons advise none.
            _ if self.dismissed && (self.is_begun_create() || is_custom) => {
                never(Code::RetainedByRequest, "someone has dismissed it")
            }
            Some(LeftBy::RetainResources) if is_custom => never(Code::RetainedByRequest, no_handler),
            _ if self.dismissed => requested("someone has dismissed it"),
            _ if self.is_saved() => requested("someone has saved it"),
            Some(LeftBy::RetainResources) => requested("someone has chosen to retain it"),
            Some(cause) if self.notes.needs_confirmation && !matches!(cause, LeftBy::Orphan | LeftBy::LeftBehind) => {
                let why = "delete-everything could not prove that it is the preview's, or someone had protected it";
                Some(WhyEntryStays::new(Code::Retained, format!("{ONLY_IF_CONFIRMED}: {why}")))
            }
            Some(LeftBy::SparedLogs) if self.facts.is_only_retained => None,
            Some(LeftBy::SparedLogs) if self.facts.confirmable => {
                Some(WhyEntryStays::new(Code::Retained, format!("{ONLY_IF_CONFIRMED}: deleteLogs spares it")))
            }
            Some(LeftBy::SparedLogs) => never(Code::Retained, "deleteLogs spares it"),
            Some(LeftBy::Orphan) if self.facts.confirmable => {
                let why = match self.facts.last_seen {
                    Some(LastSeen::RolledBack) => "a failed deployment has left it, and someone may have used it since",
                    Some(LastSeen::InUnfinishedRun) => {
                        "a deployment that did not finish has left it, and someone may have used it since"
                    }
                    Some(LastSeen::RetainedByCdkd) => "cdkd has retained it, and someone may have used it since",
                    _ if self.facts.was_spared => &self.why,
                    _ if self.is_taken_over() => "it has an object that is older than its stack",
                    _ => "someone may have taken it out of the stack to save it, or reused its name",
                };
                Some(WhyEntryStays::new(Code::Retained, format!("{ONLY_IF_CONFIRMED}: {why}")))
            }
            Some(LeftBy::Orphan) if self.facts.was_candidate => never(Code::Retained, &self.why),
            Some(LeftBy::Orphan | LeftBy::LeftBehind) => never(Code::Retained, "it is an orphan, which may be someone else's"),
            Some(LeftBy::WaitingPeriod) => never(Code::Retained, "AWS deletes it after its waiting period"),
            None | Some(LeftBy::Unknown) => never(Code::Retained, "another version of Ebb wrote its entry, which has no proof"),
            _ if self.saved_row == Some(SavedRow::Missing) => {
                never(Code::MissingAddress, "it could not save or read its row. Delete it by hand, or dismiss it")
            }
            _ if is_custom => never(Code::MissingAddress, no_handler),
            _ if self.nested_stack().is_some() => {
                let why = format!("it is a stack, so tear it down by its own name, with allowNestedChild. It was {}", self.why);
                Some(WhyEntryStays::new(Code::MissingAddress, why))
            }
            _ => match self.address() {
                Some((resource_type, _)) => {
                    spared_by_type(resource_type).map(|spared| WhyEntryStays::new(Code::Retained, spared.message()))
                }
                None => never(Code::MissingAddress, "its ID is not enough for that"),
            },
        }
    }

    /// Returns why this request does not delete the leftover, as far as the entry tells, or `None` if it may.
    pub fn bar(&self, run: &Run) -> Option<WhyEntryStays> {
        self.bar_after_notice(run).or_else(|| self.waits_for_notice(run))
    }

    /// Returns the same for the time when the leftover's notice is over.
    pub(super) fn bar_after_notice(&self, run: &Run) -> Option<WhyEntryStays> {
        if self.is_named_by(run) {
            return Some(WhyEntryStays::new(Code::RetainedByRequest, "retained by retainResources"));
        }
        self.lack_of_proof(run).or_else(|| self.after_confirmation(run).bar_of_cause(run))
    }

    /// Returns the entry without the causes that the request's confirmation or its proof ends. It still needs the usual options.
    pub(super) fn after_confirmation(&self, run: &Run) -> Cow<'_, Entry> {
        let notes = || Notes { needs_confirmation: false, ..self.notes.clone() };
        if !self.is_confirmed_by(run) {
            if self.is_proven_for(run) {
                return Cow::Owned(Entry { cause: self.cause_if_proven(), notes: notes(), ..self.clone() });
            }
            return Cow::Borrowed(self);
        }
        let mut cause = self.cause;
        if self.dismissed || cause == Some(LeftBy::RetainResources) {
            cause = self.usual_cause().filter(|cause| *cause != LeftBy::RetainResources);
        }
        let cause = match cause {
            Some(LeftBy::SparedLogs) if self.facts.confirmable => Some(LeftBy::MadeByAws),
            Some(LeftBy::Orphan) if self.facts.confirmable => Some(LeftBy::DeletionPolicy),
            other => other,
        };
        Cow::Owned(Entry { dismissed: false, cause, notes: notes(), ..self.clone() })
    }

    /// Returns why the leftover stays for its cause, its age or a missing option, or `None` if the request may delete it.
    fn bar_of_cause(&self, run: &Run) -> Option<WhyEntryStays> {
        let stays = |why: &str| Some(WhyEntryStays::new(Code::Retained, why));
        self.never().or_else(|| stays(&self.too_young(run)?)).or_else(|| match self.missing_option(run) {
            _ if self.cause == Some(LeftBy::MadeByAws) && !run.allows(RequestOption::DeleteLogs) => {
                stays("the parameter DenyOptions does not let Ebb delete the log groups that AWS made")
            }
            Some(_) if !run.allows(RequestOption::DeleteData) => {
                stays("the parameter DenyOptions forbids the option that would delete it")
            }
            Some(option) if !run.may_offer(option) => stays(
                "the parameter AllowDeleteRetained does not name the stack, or DenyOptions forbids deleting what is retained",
            ),
            Some(option) if option == RequestOption::DeleteData.field() => {
                stays("deleteData deletes it, once nothing that stays needs it")
            }
            Some(_) => stays("deleteRetained with deleteData deletes it"),
            None => None,
        })
    }

    /// Returns the field with which a person deletes an orphan that has a saved row, if the guardrails allow that. The delete
    /// also needs the options for retained data.
    pub(super) fn way_out_of_orphan(&self, run: &Run) -> Option<String> {
        let is_allowed = [RequestOption::ConfirmResources, RequestOption::DeleteData, RequestOption::DeleteRetained]
            .iter()
            .all(|option| run.allows(*option));
        (self.facts.confirmable && is_allowed).then(|| RequestOption::ConfirmResources.field().to_owned())
    }

    /// Returns the option without which the leftover stays. `deleteRetained` needs `deleteData`, too.
    pub fn option(&self) -> Option<&'static str> {
        match self.usual_cause()? {
            LeftBy::NeededByData | LeftBy::NeededByStack => Some(RequestOption::DeleteData.field()),
            LeftBy::DeletionPolicy | LeftBy::FinalSnapshot | LeftBy::Backups => Some(RequestOption::DeleteRetained.field()),
            LeftBy::SparedLogs if self.facts.is_only_retained => Some(RequestOption::DeleteRetained.field()),
            _ => None,
        }
    }

    /// Returns the option without which the leftover stays, unless the request has it.
    pub(crate) fn missing_option(&self, run: &Run) -> Option<&'static str> {
        self.option().filter(|&option| {
            if option == RequestOption::DeleteData.field() { !run.options.delete_data } else { !run.options.delete_retained }
        })
    }
}
