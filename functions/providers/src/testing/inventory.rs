//! What the states record, as a test says.

use async_trait::async_trait;
use ebb_model::provider::blockers::{Course, Identity, Inventory, Recorded};
use ebb_model::{DeleteError, Row};
use serde_json::{Value, json};

#[derive(Default)]
pub(crate) struct TestInventory {
    recorded: Vec<Recorded>,
    rows: Vec<Row>,
    /// The IDs that the stack `Other` records.
    pub(crate) other_stack_ids: Vec<String>,
    /// The IDs that the stack `Old` has retained.
    pub(crate) retained_ids: Vec<String>,
    pub(crate) left_behind: Vec<Identity>,
    pub(crate) blocked: Vec<Identity>,
}

impl TestInventory {
    pub(crate) fn add(&mut self, resource_type: &str, physical_id: &str, course: Course) {
        self.recorded.push(Recorded { resource_type: resource_type.into(), physical_id: physical_id.into(), course });
    }

    /// The same for a resource whose row Ebb can read.
    pub(crate) fn add_row(&mut self, resource_type: &str, physical_id: &str, properties: &Value, course: Course) {
        self.add(resource_type, physical_id, course);
        let row = json!({ "resourceType": resource_type, "physicalId": physical_id, "properties": properties });
        self.rows.push(Row::alone(format!("\"It\":{row}").as_bytes(), "It").unwrap());
    }

    /// Adds a resource that stays, with these attributes.
    pub(crate) fn add_with_attributes(&mut self, resource_type: &str, physical_id: &str, attributes: &Value) {
        self.add_row(resource_type, physical_id, &json!({}), Course::Stays);
        self.rows.last_mut().unwrap().attributes = attributes.as_object().unwrap().clone();
    }
}

#[async_trait]
impl Inventory for TestInventory {
    async fn recorded(&self) -> Result<&[Recorded], DeleteError> {
        Ok(&self.recorded)
    }

    async fn left_behind(&self) -> Result<&[Identity], DeleteError> {
        Ok(&self.left_behind)
    }

    async fn blocked(&self) -> Result<&[Identity], DeleteError> {
        Ok(&self.blocked)
    }

    async fn rows(&self) -> Result<&[Row], DeleteError> {
        Ok(&self.rows)
    }

    async fn other_stack(&self, identity: &Identity) -> Result<Option<String>, DeleteError> {
        Ok(self.other_stack_ids.contains(&identity.physical_id).then(|| "Other".to_owned()))
    }

    async fn retaining_stack(&self, identity: &Identity) -> Result<Option<String>, DeleteError> {
        Ok(self.retained_ids.contains(&identity.physical_id).then(|| "Old".to_owned()))
    }

    fn is_guarded(&self, _: &str, tags: &[(String, String)]) -> bool {
        tags.iter().any(|(key, _)| key == "ebb:protect")
    }
}
