//! `rollback-journal.json`: a create that failed after AWS had made the resource is recorded only here.

use serde_json::{Value, json};

use super::{Origin, Proof, Remnant, remnant_id, text_of};
use crate::Instant;
use crate::cdkd::id_case::{folded, is_same_id};
use crate::cdkd::state::{RETAINED_BY_REQUEST, Row, StateDoc, bare_row};
use crate::id::nesting;

const NEWEST_VERSION: u64 = 2;
/// The first version of a state that can name its parent.
const FIRST_WITH_PARENTS: u64 = 6;
const MARK: &str = "@failed-";
const FAILED: &str = "failedOperations";
/// `true` if the create has made the resource, and `false` if cdkd has found that something else may own it now.
const CREATED: &str = "physicalIdRecoveredFromError";
const PENDING: &str = "pendingCloudControlRequest";

/// AWS makes up the IDs of these types and never uses one again, so the ID alone proves which resource it is. Cloud Map is not among
/// them, because a namespace that is created again gets its old ID:
/// <https://github.com/go-to-k/cdkd/blob/0d2ee884b39c82f81551896f7a2ec4b2155da789/src/provisioning/provider-registry/sticky-exempt.ts>
pub(super) const UNIQUE_IDS: &[&str] = &[
    "AWS::AppSync::GraphQLApi",
    "AWS::CertificateManager::Certificate",
    "AWS::Cognito::UserPool",
    "AWS::EC2::EIP",
    "AWS::EC2::Instance",
    "AWS::EC2::NatGateway",
    "AWS::EC2::SecurityGroup",
    "AWS::EC2::Subnet",
    "AWS::EC2::VPC",
    "AWS::EFS::FileSystem",
    "AWS::EFS::MountTarget",
    "AWS::EMR::Cluster",
    "AWS::EMR::InstanceFleetConfig",
    "AWS::EMR::InstanceGroupConfig",
    "AWS::ElasticLoadBalancingV2::Listener",
    "AWS::ElasticLoadBalancingV2::LoadBalancer",
    "AWS::ElasticLoadBalancingV2::TargetGroup",
    "AWS::FSx::FileSystem",
    "AWS::IAM::AccessKey",
    "AWS::KMS::Key",
    "AWS::Kinesis::StreamConsumer",
    "AWS::Route53::HostedZone",
];

/// The rollback journal of a stack. `Debug` does not show it, because it has properties.
#[derive(Clone, PartialEq, derive_more::Debug)]
#[debug("Journal")]
pub struct Journal(Value);

/// A failed create that has made a resource, or still may.
struct Create<'a> {
    /// The place of its segment, from the oldest.
    segment: usize,
    operation: &'a Value,
    row: Row,
}

/// Whether the ID is one that a resource of a journal gets.
pub fn is_journal_id(logical_id: &str) -> bool {
    logical_id.contains(MARK)
}

/// Why a teardown keeps the resource of a create.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum KeptBy {
    Request,
    Data,
}

impl Journal {
    /// Reads a rollback journal, or returns `None` for a body that cdkd cannot read either.
    pub fn parse(body: &[u8]) -> Option<Journal> {
        serde_json::from_slice::<Value>(body).ok().filter(|journal| journal["segments"].is_array()).map(Journal)
    }

    /// Says whether it has a failed create that has made a resource or still may, so that a teardown has to keep it up to date.
    /// `false` for the journal of a newer cdkd.
    pub fn has_creates(&self) -> bool {
        !self.is_newer() && !self.creates().is_empty()
    }

    /// What its failed creates have made or may still make, unless it is among the `recorded` resources.
    pub fn created_except(&self, recorded: &[Row]) -> Vec<Row> {
        let created = self.creates().into_iter().map(|create| create.row);
        created.filter(|row| !recorded.iter().any(|other| other.is_same_resource(row))).collect()
    }

    /// What its finished creates and replacements have made, each with the time of its deployment. The oldest come first.
    pub(crate) fn finished(&self) -> Vec<(crate::Instant, Row)> {
        let mut finished = Vec::new();
        for segment in self.segments() {
            for operation in list(&segment["operations"]) {
                let is_new =
                    operation["changeType"] != "DELETE" && operation["physicalId"] != operation["previousState"]["physicalId"];
                if is_new && operation["physicalId"].is_string() {
                    // An operation has the members of a record.
                    let name = text_of(operation, "logicalId");
                    let row = Remnant::new(Origin::Journal, name).into_row(name, operation);
                    finished.push((
                        Instant::from_json(&segment["timestamp"]).unwrap_or_default(),
                        Row { remnant: None, dependencies: Vec::new(), ..row },
                    ));
                }
            }
        }
        finished
    }

    /// What [`Journal::finished`] has, unless it is among the `recorded` resources. cdkd writes the journal before the state.
    pub fn finished_except(&self, recorded: &[Row]) -> Vec<Row> {
        let finished = self.finished().into_iter().map(|(_, row)| row);
        finished.filter(|row| !recorded.iter().any(|other| other.is_same_resource(row))).collect()
    }

    pub fn has_finished_creates(&self) -> bool {
        !self.finished().is_empty()
    }

    /// Says whether any operation has failed. Its resource may then be in no state.
    pub fn has_failed_operations(&self) -> bool {
        self.segments().iter().any(|segment| !list(&segment[FAILED]).is_empty())
    }

    /// Returns the type and the IDs of the copies that a rollback has retained, each with the time of the segment that names it. Only
    /// version 2 has them.
    pub(crate) fn retained_copies(&self) -> Vec<(crate::Instant, Row)> {
        let mut copies = Vec::new();
        for segment in self.segments() {
            for copy in list(&segment["leftLiveCopies"]).iter().filter(|copy| !text_of(copy, "physicalId").is_empty()) {
                let mut row = bare_row(text_of(copy, "logicalId"), text_of(copy, "resourceType"), text_of(copy, "physicalId"));
                row.provisioned_by = serde_json::from_value(copy["provisionedBy"].clone()).unwrap_or_default();
                copies.push((Instant::from_json(&segment["timestamp"]).unwrap_or_default(), row));
            }
        }
        copies
    }

    /// Whether a failed create has made a resource or still may, also if a newer cdkd has recorded that.
    pub fn names_resources(&self) -> bool {
        !self.creates().is_empty()
    }

    /// The state of a stack that has only this journal: no resources, and the time of its last failed deployment. `None` if the
    /// journal names no resource. It has the oldest version that can say that. A teardown does not change what it is made of.
    pub fn empty_state(&self, key: &crate::StackKey) -> Option<String> {
        let mut state = json!({"version": 2, "stackName": key.stack, "region": key.region, "resources": {}, "outputs": {}});
        if let Some((parent, logical_id)) = nesting::split_nested(&key.stack) {
            state["version"] = FIRST_WITH_PARENTS.into();
            state["parentStack"] = parent.into();
            state["parentLogicalId"] = logical_id.into();
            state["parentRegion"] = key.region.as_str().into();
        }
        if let Some(at) = self.segments().iter().filter_map(|segment| segment["timestamp"].as_u64()).filter(|at| *at > 0).max() {
            state["lastModified"] = at.into();
        }
        // What a nested stack has finished belongs to the history of its parent.
        let has_finished = !self.is_newer() && !nesting::is_nested(&key.stack) && !self.finished().is_empty();
        (self.has_creates() || has_finished).then(|| format!("{state:#}"))
    }

    /// Whether a newer cdkd wrote it. Ebb then deletes nothing that it records, and never rewrites it.
    pub fn is_newer(&self) -> bool {
        self.0.get("journalVersion").is_some_and(|version| version.as_u64().is_none_or(|version| version > NEWEST_VERSION))
    }

    /// The journal without the creates whose resources are gone, and with `Retain` for those that stay. As in cdkd, a segment
    /// stays when its last failed operation goes.
    pub fn rewritten(&self, is_gone: impl Fn(&Row) -> bool, kept: impl Fn(&Row) -> Option<KeptBy>) -> Journal {
        let mut after = self.clone();
        for segment in after.0["segments"].as_array_mut().into_iter().flatten() {
            let found = segment.clone();
            let Some(operations) = segment.get_mut(FAILED).and_then(Value::as_array_mut) else { continue };
            let dropped = |operation: &&Value| row_of(operation, &found).is_some_and(|row| is_gone(&row));
            let dropped: Vec<&Value> = list(&found[FAILED]).iter().filter(dropped).collect();
            operations
                .retain(|operation| !dropped.iter().any(|create| *create == operation || is_replacement(operation, create)));
            for operation in operations.iter_mut() {
                let Some(row) = row_of(operation, &found) else { continue };
                let Some(by) = kept(&row) else { continue };
                operation["deletionPolicy"] = json!("Retain");
                if by == KeptBy::Request {
                    operation[RETAINED_BY_REQUEST] = json!(true);
                }
            }
            if let Some(members) = segment.as_object_mut().filter(|members| !dropped.is_empty() && members[FAILED] == json!([])) {
                members.remove(FAILED);
            }
        }
        after
    }

    /// Returns the journal with cdkd's own note that something else may own the resource, for each create that `is_doubtful`
    /// chooses. What shows that now may be deleted before the next run.
    pub fn doubting(mut self, is_doubtful: impl Fn(&Row) -> bool) -> Journal {
        for segment in self.0["segments"].as_array_mut().into_iter().flatten() {
            let found = segment.clone();
            for operation in segment.get_mut(FAILED).and_then(Value::as_array_mut).into_iter().flatten() {
                if row_of(operation, &found).is_some_and(|row| is_doubtful(&row)) {
                    operation[CREATED] = json!(false);
                }
            }
        }
        self
    }

    /// The IDs of the runs that have written it, the newest first.
    pub fn run_ids(&self) -> impl Iterator<Item = &str> {
        self.segments().iter().rev().filter_map(|segment| segment["runId"].as_str())
    }

    /// The journal without the failed creates that have made nothing. `is_refused` gets the ID of a run and a logical ID, and says
    /// whether AWS has refused that create.
    #[must_use]
    pub fn without_refused(mut self, is_refused: impl Fn(&str, &str) -> bool) -> Journal {
        for segment in self.0["segments"].as_array_mut().into_iter().flatten() {
            let run_id = text_of(segment, "runId").to_owned();
            let Some(operations) = segment.get_mut(FAILED).and_then(Value::as_array_mut) else { continue };
            operations.retain(|operation| {
                let is_bare =
                    operation["changeType"] == "CREATE" && operation["physicalId"].is_null() && operation[PENDING].is_null();
                !(is_bare && is_refused(&run_id, text_of(operation, "logicalId")))
            });
        }
        self
    }

    pub fn to_body(&self) -> Vec<u8> {
        format!("{:#}", self.0).into_bytes()
    }

    /// Returns the journal's segments, the oldest first. Each has the operations of one deployment.
    fn segments(&self) -> &[Value] {
        list(&self.0["segments"])
    }

    /// Returns the failed creates that have made a resource or still may, the newest first.
    fn creates(&self) -> Vec<Create<'_>> {
        let mut creates = Vec::new();
        for (segment, found) in self.segments().iter().enumerate() {
            let operations = list(&found[FAILED]).iter();
            creates
                .extend(operations.filter_map(|operation| Some(Create { segment, operation, row: row_of(operation, found)? })));
        }
        creates.reverse();
        creates
    }

    /// Whether a later deployment has recorded something that can be the same resource.
    fn is_overtaken(&self, Create { segment, operation, .. }: &Create<'_>) -> bool {
        let has_same_type = |other: &&Value| other["resourceType"] == operation["resourceType"];
        let id = |entry: &Value| folded(text_of(operation, "resourceType"), text_of(entry, "physicalId"));
        let has_id = |other: &Value| {
            [id(other), id(&other["previousState"])].iter().any(|found| !found.is_empty() && *found == id(operation))
        };
        let may_own = |later: &Value| {
            list(&later["operations"]).iter().filter(has_same_type).any(|other| other["changeType"] == "CREATE" || has_id(other))
                || list(&later[FAILED]).iter().filter(has_same_type).any(has_id)
        };
        let since = &self.segments()[*segment..];
        since[1..].iter().any(may_own)
            || since.iter().any(|later| list(&later["supersededLogicalIds"]).contains(&operation["logicalId"]))
    }
}

impl StateDoc {
    /// The state with the resources that only this journal records, instead of those of an earlier one.
    pub fn with_journal(mut self, journal: &Journal) -> StateDoc {
        self.remnants.rows.retain(|_, row| row.origin() != Some(Origin::Journal));
        let creates = journal.creates();
        if creates.is_empty() {
            return self;
        }
        let (mut known, orphans): (Vec<Row>, _) = (self.rows().collect(), self.orphan_rows());
        for create in creates {
            if known.iter().any(|other| other.is_same_resource(&create.row)) {
                continue;
            }
            match doubt(journal, &create, &known, &orphans) {
                Some(why) => self.add_doubtful(create.row, why),
                None => {
                    known.push(create.row.clone());
                    self.add_remnant(create.row);
                }
            }
        }
        self
    }
}

/// Returns why the resource of a create may not be the journal's any more, or `None` if nothing speaks against that.
fn doubt(journal: &Journal, create: &Create<'_>, known: &[Row], orphans: &[Row]) -> Option<&'static str> {
    let Create { operation, row, .. } = create;
    let is_replaced = |current: &Row| {
        operation["replacedResourceType"] == *current.resource_type
            && current
                .physical_id
                .as_deref()
                .is_some_and(|id| is_same_id(&current.resource_type, id, text_of(operation, "replacedPhysicalId")))
    };
    let has_its_name = |other: &Row| other.logical_id == row.template_id();
    let has_its_id = |other: &Row| other.resource_type == row.resource_type && other.compared_id() == row.compared_id();
    let is_orphan = |orphan: &Row| has_its_name(orphan) || orphan.is_same_resource(row) || has_its_id(orphan);
    if journal.is_newer() {
        Some("a newer cdkd has recorded it in the rollback journal")
    } else if row.resource_type == ebb_catalog::PENDING_CREATE {
        None
    } else if operation[CREATED] == false || journal.is_overtaken(create) || orphans.iter().any(is_orphan) {
        Some("a failed deployment created it, and a later one may own it")
    } else if known.iter().any(has_its_id) {
        Some("a failed deployment created it, and a resource of the stack has the same ID")
    } else if known.iter().any(|current| has_its_name(current) && !is_replaced(current)) {
        Some("a failed deployment created it, and the state has another ID under its logical ID")
    } else {
        None
    }
}

/// Returns the row of what a failed operation has made.
/// `None` unless it has made a resource that no state has recorded, or still may.
fn row_of(operation: &Value, segment: &Value) -> Option<Row> {
    let (name, resource_type) = (text_of(operation, "logicalId"), text_of(operation, "resourceType"));
    let properties = Value::Object(operation["attemptedProperties"].as_object().cloned().unwrap_or_default());
    let mut resource = json!({"properties": properties, RETAINED_BY_REQUEST: operation[RETAINED_BY_REQUEST]});
    let mut remnant = Remnant::new(Origin::Journal, name);
    if operation[PENDING].is_object() {
        (resource["resourceType"], resource["physicalId"]) =
            (json!(ebb_catalog::PENDING_CREATE), operation[PENDING]["requestToken"].clone());
        if operation[RETAINED_BY_REQUEST] == true {
            resource["deletionPolicy"] = json!("Retain");
        }
    } else {
        // The state records what `cdkd import` has adopted, perhaps with another form of the ID.
        let is_imported = list(&segment["importedResources"]).iter().any(|one| one["logicalId"] == name);
        let is_created = operation["changeType"] == "CREATE" && operation[CREATED].is_boolean();
        // Such a segment belongs to a deployment of the parent.
        if !is_created
            || is_imported
            || segment["reason"] == "nested-pending-parent"
            || text_of(operation, "physicalId").is_empty()
        {
            return None;
        }
        (resource["resourceType"], resource["physicalId"]) = (json!(resource_type), operation["physicalId"].clone());
        for member in ["provisionedBy", "customResourceStackId", "typedPayloadLeaves"] {
            resource[member] = operation[member].clone();
        }
        match operation.get("deletionPolicy") {
            Some(policy) if policy == "RetainExceptOnCreate" => resource["deletionPolicy"] = json!("Delete"),
            Some(policy) => resource["deletionPolicy"] = policy.clone(),
            None => {}
        }
        remnant.recorded_at = Instant::from_json(&segment["timestamp"]).filter(|at| at.is_set());
        let is_said_unique =
            operation["createdIdentifierUnique"] == true && !resource_type.starts_with("AWS::ServiceDiscovery::");
        if !UNIQUE_IDS.contains(&resource_type) && !is_said_unique {
            remnant.proof = Proof::Needed { token: operation["createdResourceIdentity"].as_str().map(str::to_owned) };
        }
    }
    let id = remnant_id(name, MARK, &[text_of(&resource, "resourceType"), text_of(&resource, "physicalId")]);
    Some(remnant.into_row(&id, &resource))
}

/// Whether it is the failed update that made `create` to replace a resource. Without the create, a rollback would revert the old
/// resource, which the update never changed.
fn is_replacement(operation: &Value, create: &Value) -> bool {
    operation["changeType"] == "UPDATE"
        && operation["logicalId"] == create["logicalId"]
        && create["replacedPhysicalId"].is_string()
}

/// Returns the items of an array, and none for any other value.
fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
