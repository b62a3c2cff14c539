//! Marks under `ebb/retained/`: one object for each resource that a teardown retained although its template does not say so. A
//! state does not keep that: the next deployment writes the template's policy again, and a complete teardown deletes the state.
//! `deleteRetained` never deletes a marked resource. Ebb never deletes a mark.

use ebb_core::base::{json, text};
use ebb_core::cdkd::keys::retained_mark;
use ebb_core::teardown::plan::disposition::{Marks, released};
use ebb_core::{Bucket, Code, Graph, Node, Put, Result, Run, RunRecord, Status, When};
use serde::{Deserialize, Serialize};

use crate::{at_once, try_at_once};

const MARK_VERSION: u64 = 1;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Mark {
    mark_version: u64,
    /// `stack/LogicalId`.
    id: String,
    #[serde(rename = "type")]
    resource_type: String,
    physical_id: String,
    run_id: String,
    why: String,
}

/// Marks what the run retains by request, and what it retains for the data of other resources. Repeating it changes nothing.
pub async fn write(bucket: &dyn Bucket, record: &RunRecord, graph: &Graph) -> Result<()> {
    let put = |node: &Node| {
        let row = record.resources.get(&node.id).filter(|row| row.status == Status::Retained)?;
        let why = match row.reason.as_ref()?.code()? {
            Code::RetainedByRequest => "retainResources named it",
            Code::HoldsRetained => "data that stays needs it",
            _ => return None,
        };
        let mark = Mark {
            mark_version: MARK_VERSION,
            id: text::display(&node.id),
            resource_type: row.resource_type.clone(),
            physical_id: row.physical_id.clone(),
            run_id: record.run.run_id.clone(),
            why: why.to_owned(),
        };
        Some((key_of(&record.run, node), Put::json(serde_json::json!(mark).to_string())))
    };
    let puts: Vec<(String, Put)> = graph.nodes().iter().filter_map(put).collect();
    let writes = puts.into_iter().map(|(key, put)| async move { bucket.put(&key, put, When::Always).await });
    Ok(try_at_once(writes).await.map(drop)?)
}

/// The marks of the nodes that only `deleteRetained` would delete. Without that option, it reads nothing.
pub async fn read(bucket: &dyn Bucket, run: &Run, nodes: &[Node]) -> Result<Marks> {
    let keys: Vec<(&Node, String)> = released(nodes, run).into_iter().map(|n| (&nodes[n], key_of(run, &nodes[n]))).collect();
    let reads: Vec<_> = keys.iter().map(|(_, key)| bucket.get(key)).collect();
    let mut marks = Marks::new();
    for ((node, key), object) in keys.iter().zip(at_once(reads).await) {
        if let Some(object) = object? {
            marks.insert(node.id.clone(), format!("{} (see {key})", why(&object.body)));
        }
    }
    Ok(marks)
}

/// A mark that cannot be read counts, too.
fn why(body: &[u8]) -> String {
    match serde_json::from_slice::<Mark>(body) {
        _ if json::member(body, "markVersion") > Some(MARK_VERSION) => "a newer release of Ebb has marked it".to_owned(),
        Ok(mark) => text::brief(&format!("{} in the run {}", mark.why, mark.run_id), 200),
        Err(_) => "it has a mark that cannot be read".to_owned(),
    }
}

/// The mark belongs to the resource in AWS, whichever stack records it later. Stored marks depend on this rule.
fn key_of(run: &Run, Node { id, row, .. }: &Node) -> String {
    // Two types of a service can record the same resource, such as `Table` and `GlobalTable`.
    let service = row.resource_type.rsplit_once("::").map_or(&*row.resource_type, |(service, _)| service);
    // A handler can choose any id, and cdkd makes up that of a nested stack.
    let has_own_id = !ebb_core::is_custom_resource(&row.resource_type) && !row.is_nested_stack();
    match row.address().ok().filter(|_| has_own_id) {
        Some(physical_id) if ebb_types::is_global(&row.resource_type) => {
            retained_mark("global", &format!("{service}\n{physical_id}"))
        }
        Some(physical_id) => retained_mark(&run.region, &format!("{service}\n{physical_id}")),
        None => retained_mark(&run.region, &format!("{}\n{id}", run.prefix)),
    }
}
