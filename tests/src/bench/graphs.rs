//! Reads the graphs of real CDK stacks in `tests/graphs`.

use std::collections::BTreeMap;

use ebb_catalog::is_custom_resource;
use ebb_engine::{Graph, Node};
use ebb_model::{Row, RunError};
use serde::Deserialize;
use serde_json::{Map, Value};

/// One template's graph.
#[derive(Debug, Deserialize)]
pub struct Template {
    pub name: String,
    /// Resources by logical id.
    pub resources: BTreeMap<String, Resource>,
}

/// A resource's type and what it depends on.
#[derive(Debug, Deserialize)]
pub struct Resource {
    #[serde(rename = "t")]
    pub resource_type: String,
    /// Logical ids.
    #[serde(rename = "d")]
    pub depends_on: Vec<String>,
}

/// All graphs whose resources AWS can delete.
pub fn constructs() -> Result<Vec<Template>, serde_json::Error> {
    let mut all: Vec<Template> = serde_json::from_str(include_str!("../../graphs/constructs.json"))?;
    all.retain(|template| template.resources.values().all(|r| ebb_catalog::cannot_delete(&r.resource_type).is_none()));
    Ok(all)
}

impl Template {
    /// The stack's graph. It has no physical ids, so the rules for types apply to all pairs of such resources.
    pub fn graph(&self) -> Result<Graph, RunError> {
        Graph::build(
            self.resources
                .iter()
                .map(|(logical_id, resource)| {
                    let row = Row {
                        may_be_imported: false,
                        typed_leaves: None,
                        handler_stack_id: None,
                        observed_secrets: Vec::new(),
                        locations: Vec::new(),
                        observed_keys: Vec::new(),
                        remnant: None,
                        logical_id: logical_id.clone(),
                        resource_type: resource.resource_type.clone(),
                        physical_id: Some(logical_id.clone()),
                        properties: properties(&resource.resource_type),
                        attributes: Default::default(),
                        dependencies: resource.depends_on.clone(),
                        deletion_policy: None,
                        retained_by_request: false,
                        construct_path: None,
                        provisioned_by: Default::default(),
                    };
                    Node::new(&self.name, row)
                })
                .collect(),
        )
    }
}

/// The graphs have no properties, but Ebb refuses a custom resource without a handler.
fn properties(resource_type: &str) -> Map<String, Value> {
    let token = ("ServiceToken".to_owned(), "arn:aws:lambda:us-east-1:123456789012:function:handler".into());
    is_custom_resource(resource_type).then_some(token).into_iter().collect()
}
