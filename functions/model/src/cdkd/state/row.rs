//! One resource of a state, as a teardown reads it. Ebb writes back its original text, not this.

use ebb_catalog::{delete_options, is_custom_resource};
use serde_json::value::RawValue;
use serde_json::{Map, Value};

use super::{Location, TypedLeaves, location};
use crate::cdkd::resource::names_cluster;
use crate::cdkd::{kms, secrets};
use crate::json::members::{Members, Pairs};
use crate::{Code, ProvisionedBy, Resource, StackKey, is_masked, text};

/// The longest construct path, in bytes.
const MAX_PATH: usize = 256;

/// A recorded resource. `Debug` never shows its properties.
#[derive(Clone, PartialEq, derive_more::Debug)]
#[debug("{logical_id} ({resource_type})")]
pub struct Row {
    pub logical_id: String,
    pub resource_type: String,
    /// Its place in the CDK app, such as `Shop/Uploads/Resource`; display-safe. Older releases of cdkd do not record it.
    pub construct_path: Option<String>,
    /// Its physical id. `None` when it is missing, empty or not a string. Then only this resource fails.
    pub physical_id: Option<String>,
    /// Its resolved properties. They can contain secrets.
    pub properties: Map<String, Value>,
    /// Its recorded attributes. Empty when they are missing or not an object.
    pub attributes: Map<String, Value>,
    /// Logical ids of what it needs. Some of them may not be in the stack any more.
    pub dependencies: Vec<String>,
    pub deletion_policy: Option<Value>,
    /// Whether a teardown has set its policy to `Retain`, because `retainResources` named it.
    pub retained_by_request: bool,
    /// How it was created: `cc-api` means Cloud Control, anything else the service's own API.
    pub provisioned_by: ProvisionedBy,
    /// `cdkd import` records every resource as `sdk`.
    pub may_be_imported: bool,
    /// For a custom resource: the properties that its handler did not get as texts. Older releases of cdkd do not record them.
    pub typed_leaves: Option<TypedLeaves>,
    /// For a custom resource: the `StackId` with which cdkd has created it. cdkd records it since 0.375.0.
    pub handler_stack_id: Option<String>,
    /// Where it is by its own ARNs and URLs, apart from the physical id.
    pub locations: Vec<Location>,
    /// For a data store: the KMS keys in its `observedProperties`, as they are written there.
    pub observed_keys: Vec<String>,
    /// The secrets in its `observedProperties`, which Ebb masks in the texts of AWS.
    pub observed_secrets: Vec<String>,
    /// For a resource that is not among the `resources` of its state.
    pub remnant: Option<super::Remnant>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Policy {
    Delete,
    /// Make no call. The state records it until everything else is deleted. A policy that Ebb cannot read counts as this one.
    Retain,
    /// Take a final snapshot, then delete it.
    Snapshot,
}

impl Policy {
    /// Reads a recorded policy, or returns `None` if it is none of CloudFormation's. For example, a cdkd before 0.389.0 records an
    /// `Fn::If` as the template has it, without its value.
    fn parse(recorded: &Value) -> Option<Policy> {
        match recorded.as_str()? {
            "Delete" => Some(Policy::Delete),
            "Retain" | "RetainExceptOnCreate" => Some(Policy::Retain),
            "Snapshot" => Some(Policy::Snapshot),
            _ => None,
        }
    }
}

/// Why a provider cannot address a resource. The state keeps it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoAddress {
    pub code: Code,
    pub reason: &'static str,
    /// If not, it has failed.
    pub is_skipped: bool,
}

impl NoAddress {
    pub(crate) const MISSING: Self =
        Self { code: Code::MalformedPhysicalId, reason: "the state records no physical id for it", is_skipped: false };
    pub const UNREADABLE: Self =
        Self { code: Code::MissingAddress, reason: "cdkd's entry for it cannot be read", is_skipped: true };
    pub(crate) const MASKED: Self =
        Self { code: Code::MaskedAddress, reason: "the recorded physical id is masked", is_skipped: true };
}

/// Checks a resource. The error names fields, but no values. Properties that JavaScript cannot have written (a number beyond a
/// float's range, half a surrogate pair) are an error.
pub(super) fn check(logical_id: &str, raw: &RawValue) -> Result<(), String> {
    if text::kind(raw.get()) != "an object" {
        return Err(format!("is {}, not an object", text::kind(raw.get())));
    }
    let row = Members::parse(raw.get()).map_err(|_| NO_TEXT)?;
    if let Some(twice) = &row.duplicate {
        return Err(format!("has its field {} twice", super::defects::name(twice)));
    }
    // Nothing in these makes a resource invalid, and they take the most time to read.
    let is_optional = |field: &str| field == "observedProperties" || field == "attributes";
    from_fields(logical_id, |field| if is_optional(field) { None } else { row.get(field) }).map(drop)
}

/// Reads a resource. If an old version has a field twice, the last value counts, as in cdkd.
pub(super) fn read(logical_id: &str, raw: &RawValue) -> Result<Row, String> {
    let Pairs(row) = serde_json::from_str(raw.get()).map_err(|_| NO_TEXT)?;
    from_fields(logical_id, |field| row.iter().rfind(|(name, _)| name == field).map(|&(_, value)| value))
}

const NO_TEXT: &str = "has a name that is not valid text";

/// Builds a row from the fields that `get` returns. The error names a field that is missing or has the wrong form.
fn from_fields<'a>(logical_id: &str, get: impl Fn(&str) -> Option<&'a RawValue>) -> Result<Row, String> {
    let must = |field: &str, what: &str| match get(field) {
        None => format!("`{field}` is missing"),
        Some(_) => format!("`{field}` is not {what}"),
    };
    let string = |field: &str| get(field).and_then(|raw| serde_json::from_str::<String>(raw.get()).ok());
    let object = |field: &str| get(field).and_then(|raw| serde_json::from_str::<Map<String, Value>>(raw.get()).ok());
    let resource_type = string("resourceType").ok_or_else(|| must("resourceType", "a string"))?;
    let physical_id = string("physicalId").filter(|id| !id.is_empty());
    let with_addresses = ["attributes", "observedProperties", "properties"].into_iter().filter_map(&get);
    Ok(Row {
        locations: location::locations_in_members(&resource_type, physical_id.as_deref().unwrap_or_default(), with_addresses),
        typed_leaves: get("typedPayloadLeaves").and_then(|raw| TypedLeaves::parse(raw.get())),
        handler_stack_id: string("customResourceStackId").filter(|id| !id.is_empty()),
        observed_keys: kms::observed_keys(&resource_type, get("observedProperties")),
        observed_secrets: secrets::observed(get("observedProperties")),
        logical_id: logical_id.to_owned(),
        construct_path: string("constructPath").map(|path| text::brief(&path, MAX_PATH)).filter(|path| !path.is_empty()),
        resource_type,
        physical_id,
        properties: object("properties").ok_or_else(|| must("properties", "an object that can be read"))?,
        attributes: object("attributes").unwrap_or_default(),
        dependencies: match get("dependencies") {
            None => Vec::new(),
            Some(raw) => serde_json::from_str(raw.get()).map_err(|_| must("dependencies", "an array of logical ids"))?,
        },
        // A policy that cannot be read does not count as missing.
        deletion_policy: get("deletionPolicy")
            // As in a template. Whoever adds this to a state by hand wants to keep the resource.
            .or_else(|| get("DeletionPolicy").filter(|raw| raw.get() != r#""Delete""#))
            .map(|raw| serde_json::from_str(raw.get()).unwrap_or_default()),
        retained_by_request: get(super::RETAINED_BY_REQUEST).is_some_and(|raw| raw.get() == "true"),
        provisioned_by: match string("provisionedBy").as_deref() {
            Some("cc-api") => ProvisionedBy::CloudControl,
            _ => ProvisionedBy::Sdk,
        },
        may_be_imported: string("provisionedBy").as_deref() == Some("sdk"),
        remnant: None,
    })
}

impl Row {
    /// Reads a resource from the bytes of its [`super::StateDoc::span`], without the rest of the state. `None` when the bytes
    /// are anything else than this resource.
    pub fn alone(bytes: &[u8], logical_id: &str) -> Option<Row> {
        let object = format!("{{{}}}", std::str::from_utf8(bytes).ok()?);
        let members = Members::parse(&object).ok()?;
        if members.entries.len() != 1 || members.duplicate.is_some() {
            return None;
        }
        read(logical_id, members.get(logical_id)?).ok()
    }

    /// Its type for run records and tasks: display-safe, at most 256 bytes.
    pub fn shown_type(&self) -> String {
        text::brief(&self.resource_type, 256)
    }

    /// The effective policy. Databases without one take a snapshot by default, as CloudFormation and newer cdkd do, and so does
    /// a resource with a `FinalSnapshotName`. A request can override it: `ebb_engine::Fate` says what a teardown does.
    pub fn policy(&self) -> Policy {
        match self.recorded_policy() {
            Policy::Delete if delete_options::naming_snapshot(&self.resource_type, &self.properties).is_some() => {
                Policy::Snapshot
            }
            policy => policy,
        }
    }

    /// Whether the template has `DeletionPolicy: Delete`, as opposed to no policy.
    pub fn says_delete(&self) -> bool {
        self.deletion_policy.as_ref().is_some_and(|policy| policy == "Delete")
    }

    /// Returns the `DeletionPolicy` that the state records, or the type's default if it records none.
    fn recorded_policy(&self) -> Policy {
        match self.deletion_policy.as_ref() {
            None if self.snapshots_by_default() => Policy::Snapshot,
            None if ebb_catalog::is_retained_by_default(&self.resource_type) => Policy::Retain,
            None => Policy::Delete,
            Some(recorded) => Policy::parse(recorded).unwrap_or(Policy::Retain),
        }
    }

    /// Says whether it counts as `Retain` only because Ebb cannot read its policy.
    pub fn has_unreadable_policy(&self) -> bool {
        self.deletion_policy.as_ref().is_some_and(|recorded| Policy::parse(recorded).is_none())
    }

    /// Says whether the resource gets a final snapshot if it has no policy.
    /// The data of an instance in a cluster belongs to the cluster.
    fn snapshots_by_default(&self) -> bool {
        let member = self.resource_type == "AWS::RDS::DBInstance" && names_cluster(&self.properties);
        ebb_catalog::find(&self.resource_type).snapshot_by_default && !member
    }

    /// Returns the physical ID with which a provider can call AWS, or why there is none: it is missing, masked or unreadable.
    pub fn address(&self) -> Result<&str, NoAddress> {
        match self.physical_id.as_deref() {
            _ if self.remnant.as_ref().is_some_and(|remnant| !remnant.is_readable) => Err(NoAddress::UNREADABLE),
            None => Err(NoAddress::MISSING),
            // A handler can choose an id that only looks masked.
            Some(id) if id == "***" || is_masked(id) && !is_custom_resource(&self.resource_type) => Err(NoAddress::MASKED),
            Some(id) => Ok(id),
        }
    }

    /// The resource as a provider needs it. With `skip_final_snapshot`, the policy `Snapshot` means `Delete`.
    pub fn to_resource(&self, key: &StackKey, skip_final_snapshot: bool) -> Result<Resource, NoAddress> {
        let physical_id = self.address()?.to_owned();
        Ok(Resource {
            stack: key.stack.clone(),
            region: key.region.clone(),
            logical_id: self.logical_id.clone(),
            resource_type: self.resource_type.clone(),
            physical_id,
            properties: self.properties.clone(),
            attributes: self.attributes.clone(),
            provisioned_by: self.provisioned_by,
            typed_leaves: self.typed_leaves.clone(),
            handler_stack_id: self.handler_stack_id.clone(),
            locations: self.locations.clone(),
            observed_secrets: self.observed_secrets.clone(),
            remnant: self.remnant.clone(),
            snapshot: !skip_final_snapshot && self.owes_snapshot(),
        })
    }

    /// Whether its policy asks for a final snapshot, or may have done so before a teardown replaced it with `Retain`.
    pub fn owes_snapshot(&self) -> bool {
        match self.policy() {
            Policy::Retain => self.retained_by_request && ebb_catalog::find(&self.resource_type).snapshot.is_some(),
            policy => policy == Policy::Snapshot,
        }
    }

    pub fn is_nested_stack(&self) -> bool {
        self.resource_type == "AWS::CloudFormation::Stack"
    }

    /// Whether it has the tag `tag` with any value except `false`. A masked value protects, too, because too much protection
    /// can be undone.
    pub fn protected_by(&self, tag: &str) -> bool {
        self.tags().filter(|(key, _)| *key == tag).any(|(_, value)| match value {
            Some(Value::Bool(value)) => *value,
            Some(Value::String(value)) => !value.trim().eq_ignore_ascii_case("false"),
            _ => true,
        })
    }

    /// Key and value of each tag, from every property whose name ends in `Tags`: lists of pairs, and maps. A global table has
    /// its tags in its replicas.
    pub fn tags(&self) -> impl Iterator<Item = (&str, Option<&Value>)> {
        let replicas = self.properties.get("Replicas").and_then(Value::as_array).into_iter().flatten();
        let properties = self.properties.iter().chain(replicas.filter_map(Value::as_object).flatten());
        let tags = properties.filter(|(name, _)| name.to_ascii_lowercase().ends_with("tags"));
        tags.flat_map(|(_, tags)| match tags {
            Value::Array(tags) => tags.iter().filter_map(pair).collect(),
            Value::Object(tags) => tags.iter().map(|(key, value)| (key.as_str(), Some(value))).collect(),
            _ => Vec::new(),
        })
    }
}

/// Returns the key and the value of a tag in the form `{Key, Value}` or `{key, value}`, or `None` without a key.
fn pair(tag: &Value) -> Option<(&str, Option<&Value>)> {
    let key = tag.get("Key").or_else(|| tag.get("key"))?;
    Some((key.as_str()?, tag.get("Value").or_else(|| tag.get("value"))))
}

/// Returns a row with only a type and IDs: it has no properties, attributes, dependencies or policy.
pub fn bare_row(logical_id: &str, resource_type: &str, physical_id: &str) -> Row {
    Row {
        logical_id: logical_id.to_owned(),
        resource_type: resource_type.to_owned(),
        physical_id: Some(physical_id.to_owned()),
        properties: serde_json::Map::new(),
        attributes: serde_json::Map::new(),
        dependencies: Vec::new(),
        deletion_policy: None,
        provisioned_by: ProvisionedBy::Sdk,
        may_be_imported: false,
        retained_by_request: false,
        construct_path: None,
        typed_leaves: None,
        handler_stack_id: None,
        observed_secrets: Vec::new(),
        locations: Vec::new(),
        observed_keys: Vec::new(),
        remnant: None,
    }
}
