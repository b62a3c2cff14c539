//! A legacy state at the end of a teardown. It is deleted with the stack, because cdkd would take it for the state of an existing
//! one. But it may be the last record of resources that the current state never had. Then it stays, with only these.

use std::collections::BTreeSet;

use ebb_engine::RunRecord;
use ebb_model::cdkd::deployment::DEPLOYED_AT;
use ebb_model::cdkd::id_case::folded;
use ebb_model::cdkd::state::{Belonging, peek_region};
use ebb_model::{Bucket, Clock, Instant, Layout, Put, Result, Row, StackKey, StateDoc, text};

use crate::bucket::if_unchanged;
use crate::cdkd::state_file::StateFile;

/// How many resources a warning names.
const MAX_NAMED: usize = 3;

/// A legacy state as it was read.
pub(crate) struct LegacyState<'a> {
    pub(crate) key: &'a StackKey,
    pub(crate) body: &'a [u8],
    pub(crate) etag: &'a str,
    /// When cdkd wrote it.
    pub(crate) deployed_at: Option<Instant>,
}

impl LegacyState<'_> {
    /// Removes what the run has deleted or retained, and deletes the object if nothing else is in it. Returns warnings.
    pub(crate) async fn end(&self, record: Option<&RunRecord>, bucket: &dyn Bucket, clock: &dyn Clock) -> Result<Vec<String>> {
        let at = self.key.legacy_state();
        let Ok(doc) = StateDoc::parse(self.body, Layout::Legacy) else { return Ok(vec![unreadable(self.key)]) };
        let rest = record.map(|record| Rest::from_legacy_state(&doc, record)).unwrap_or_default();
        if rest.others.is_empty() {
            return if_unchanged::delete(bucket, clock, &at, self.etag)
                .await
                .map(|()| Vec::new())
                .map_err(|error| error.run_error(&at));
        }
        // Its teardown would otherwise delete what the current state has retained.
        if !rest.known.is_empty() {
            let metadata = self.deployed_at.map(|at| (DEPLOYED_AT.to_owned(), at.as_millis().to_string())).into_iter().collect();
            let put = Put { metadata, ..Put::json(doc.without(&rest.known.iter().map(String::as_str).collect())) };
            if_unchanged::write(bucket, clock, &at, put, Some(self.etag)).await.map_err(|error| error.run_error(&at))?;
        }
        Ok(vec![rest.warning(self.key)])
    }
}

/// Returns the warning that the teardown of the dry run `record` would give about a legacy state beside `file`, if any.
pub async fn foresee(record: &RunRecord, bucket: &dyn Bucket, file: &StateFile) -> Result<Option<String>> {
    let Some(object) = bucket.get(&file.key.legacy_state()).await? else { return Ok(None) };
    let belonging = peek_region(&object.body).map(|region| region.belongs_to(&file.key.region));
    if file.legacy_etag.as_ref() == Some(&object.etag) || matches!(belonging, Ok(Belonging::Elsewhere)) {
        return Ok(None);
    }
    let (Ok(Belonging::Ours), Ok(doc)) = (belonging, StateDoc::parse(&object.body, Layout::Legacy)) else {
        return Ok(Some(unreadable(&file.key)));
    };
    let rest = Rest::from_legacy_state(&doc, record);
    Ok((!rest.others.is_empty()).then(|| rest.warning(&file.key)))
}

/// Returns the warning that the legacy state stays, because Ebb cannot read it.
pub(crate) fn unreadable(key: &StackKey) -> String {
    let at = key.legacy_state();
    text::display(&format!("the legacy state {at} stays: Ebb cannot read it. Delete it if it lists nothing that you need"))
}

#[derive(Default)]
struct Rest {
    /// The logical ids of the resources that the run knows, or that are nothing in AWS.
    known: Vec<String>,
    /// The other resources and orphans, for people.
    others: Vec<String>,
}

impl Rest {
    /// Returns the warning that the legacy state stays for the other resources.
    fn warning(&self, key: &StackKey) -> String {
        let (at, names) = (key.legacy_state(), text::first(&self.others, MAX_NAMED, ", "));
        let next = "To delete them, tear the stack down again";
        text::display(&format!("the legacy state {at} stays, because only it lists these resources: {names}. {next}"))
    }

    /// Divides the resources of a legacy state into those that the run knows and the others.
    fn from_legacy_state(legacy: &StateDoc, record: &RunRecord) -> Rest {
        let resources = record.resources.values().map(|row| (&*row.resource_type, &*row.physical_id));
        let orphans = record.traces.orphans.iter().map(|orphan| (&*orphan.resource_type, &*orphan.physical_id));
        let run_resources: BTreeSet<(&str, String)> =
            resources.chain(orphans).map(|(name, id)| (name, folded(name, id))).collect();
        let id = |row: &Row| row.physical_id.as_deref().map(text::display).unwrap_or_default();
        let is_known = |row: &Row| {
            ebb_catalog::find(&row.resource_type).method == ebb_catalog::Method::RecordOnly
                || run_resources.contains(&(&*row.shown_type(), folded(&row.resource_type, &id(row))))
        };
        let named = |row: &Row| format!("{} ({})", row.logical_id, id(row));
        let mut rest = Rest::default();
        for row in legacy.rows() {
            if is_known(&row) { rest.known.push(row.logical_id) } else { rest.others.push(named(&row)) }
        }
        rest.others.extend(legacy.orphan_rows().iter().filter(|orphan| !is_known(orphan)).map(named));
        rest
    }
}

#[cfg(test)]
mod tests {
    use ebb_engine::ResourceRecord;
    use serde_json::json;

    use super::*;

    /// The next teardown would otherwise delete a database that this one has retained.
    #[test]
    fn the_run_knows_a_resource_in_every_spelling_that_aws_accepts() {
        for (resource_type, known) in [("AWS::RDS::DBCluster", 1), ("AWS::DynamoDB::Table", 0)] {
            let legacy =
                json!({"resources": {"Data": {"resourceType": resource_type, "physicalId": "Orders", "properties": {}}}});
            let legacy = StateDoc::parse(legacy.to_string().as_bytes(), Layout::Legacy).unwrap();
            let row = ResourceRecord { resource_type: resource_type.into(), physical_id: "orders".into(), ..Default::default() };
            let record = RunRecord { resources: [("S/Data".to_owned(), row)].into(), ..RunRecord::default() };
            assert_eq!(Rest::from_legacy_state(&legacy, &record).known.len(), known, "{resource_type}");
        }
    }
}
