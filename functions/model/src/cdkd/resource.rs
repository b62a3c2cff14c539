//! A recorded resource as a provider gets it, and how cdkd writes its values.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::state::{Location, TypedLeaves};
use crate::json;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProvisionedBy {
    /// Through the service's own API.
    #[default]
    #[serde(rename = "sdk")]
    Sdk,
    #[serde(rename = "cc-api")]
    CloudControl,
}

/// A resource of a state, as a provider needs it. `Debug` never shows its properties.
#[derive(Clone, PartialEq, derive_more::Debug)]
#[debug("{stack}/{logical_id} ({resource_type})")]
pub struct Resource {
    pub stack: String,
    /// Its region. All calls use this region, and only here a missing resource counts as deleted.
    pub region: String,
    pub logical_id: String,
    pub resource_type: String,
    pub physical_id: String,
    /// Its resolved properties. They can contain secrets.
    pub properties: Map<String, Value>,
    /// Its recorded attributes. A provider uses them if the address is nowhere else.
    pub attributes: Map<String, Value>,
    pub provisioned_by: ProvisionedBy,
    /// For a resource that is not among the `resources` of its state.
    pub remnant: Option<crate::cdkd::state::Remnant>,
    /// Whether the effective DeletionPolicy asks for a snapshot first.
    pub snapshot: bool,
    /// See [`crate::Row::typed_leaves`].
    pub typed_leaves: Option<TypedLeaves>,
    /// See [`crate::Row::handler_stack_id`].
    pub handler_stack_id: Option<String>,
    /// See [`crate::Row::locations`].
    pub locations: Vec<Location>,
    /// See [`crate::Row::observed_secrets`].
    pub observed_secrets: Vec<String>,
}

impl Resource {
    /// Its logical ID in the template.
    pub fn template_id(&self) -> &str {
        self.remnant.as_ref().map_or(&self.logical_id, |remnant| &remnant.logical_id)
    }

    /// A property that addresses a call. `None` when it is missing. A masked (`***`) or dynamic (`{{resolve:…}}`) value is an
    /// error, because Ebb must never send it to AWS.
    pub fn address(&self, property: &str) -> Result<Option<&str>, Masked> {
        match self.properties.get(property) {
            Some(Value::String(s)) if is_masked(s) => Err(Masked { property: property.to_owned() }),
            Some(Value::String(s)) if !s.is_empty() => Ok(Some(s)),
            _ => Ok(None),
        }
    }

    /// Says whether a boolean property is true. cdkd records `true` and `"true"` alike.
    pub fn flag(&self, property: &str) -> bool {
        is_true(self.properties.get(property))
    }

    /// Whether this is a database instance of a cluster: its data is the cluster's.
    pub fn is_cluster_member(&self) -> bool {
        names_cluster(&self.properties)
    }

    /// The value of a recorded tag. `Tags` may be a list of `{Key, Value}` or a map.
    pub fn tag(&self, key: &str) -> Option<&Value> {
        match self.properties.get("Tags")? {
            Value::Array(tags) => tags.iter().find(|tag| tag["Key"] == key)?.get("Value"),
            tags => tags.get(key),
        }
    }
}

/// Says whether the properties have a `DBClusterIdentifier` that is not empty.
pub(crate) fn names_cluster(properties: &Map<String, Value>) -> bool {
    properties.get("DBClusterIdentifier").is_some_and(|cluster| !cluster.is_null() && cluster != "")
}

/// Says whether the value is `true`, as a boolean or as a text.
pub fn is_true(value: Option<&Value>) -> bool {
    matches!(value, Some(Value::Bool(true))) || value.and_then(Value::as_str) == Some("true")
}

/// Says whether the text contains a NoEcho mask or a dynamic reference. Such a text must never be sent to AWS as an address.
pub fn is_masked(text: &str) -> bool {
    text.contains("***") || text.contains("{{resolve")
}

/// Whether a recorded text is not the one that was deployed. cdkd masks a text whole, also if only a part of it is secret, so
/// stars inside a text are the user's own.
pub fn is_placeholder(text: &str) -> bool {
    text == "***" || text.contains("{{resolve:")
}

/// Says whether any text in the properties, at any depth, is a mask or contains a dynamic reference.
pub fn holds_mask(properties: &Map<String, Value>) -> bool {
    properties.values().flat_map(json::texts).any(is_placeholder)
}

/// An addressing property whose recorded value is a mask.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Masked {
    pub property: String,
}
