//! The data that a notice names, as far as the states show it, and the data that a teardown has deleted.

use std::collections::BTreeMap;

use ebb_model::log_groups::LOG_GROUP;
use ebb_model::request::label::{Named, ShortNames};
use ebb_model::request::short_id;
use ebb_model::text::count;
use ebb_model::{Run, text};

use crate::leftovers::{Sort, noun};
use crate::needs::{Link, Links};
use crate::plan::{EffectGroup, EffectKind};
use crate::stored::list::Entry;
use crate::{Graph, RunRecord, Status};

/// The result of a stack in a sweep has 2 KiB.
const MAX_DELETED_BYTES: usize = 600;

/// The data that a sweep would delete with one stack.
#[derive(Default)]
pub struct Losses {
    /// Such as `bucket Uploads`.
    pub in_words: Vec<String>,
    /// The names for `ebb save`. One name that is not that of data would make it save nothing. No one needs it for logs.
    pub to_save: Vec<String>,
}

impl Losses {
    /// Adds a name for `ebb save`, unless it is there already.
    fn offer(&mut self, name: String) {
        if !self.to_save.contains(&name) {
            self.to_save.push(name);
        }
    }
}

/// Returns every resource of `graph` that loses data, in words, and the names that save them. Log groups are last.
pub fn losses(run: &Run, graph: &Graph, effects: &[EffectGroup]) -> Losses {
    let stack = run.stack.as_str();
    let names =
        ShortNames::among(stack, graph.nodes().iter().map(|node| Named::new(&node.id, node.row.construct_path.as_deref())));
    let stores = stores_of(graph, &run.region);
    let mut losses = Losses::default();
    let mut data = Vec::new();
    let mut logs = Vec::new();
    for group in effects.iter().filter(|group| group.kind.loses_data()) {
        let lead = if group.kind == EffectKind::MayBeEmptied { "perhaps the contents of " } else { "" };
        for one in &group.resources {
            let resource_type = one.resource_type.as_deref().unwrap_or_default();
            let list = if resource_type == LOG_GROUP { &mut logs } else { &mut data };
            let loss = format!("{lead}{} {}", noun(resource_type), names.short_name(stack, &one.id));
            if !list.contains(&loss) {
                list.push(loss);
            }
            if let Some(store) = stores.get(one.id.as_str()) {
                losses.offer(names.in_flag(stack, short_id(stack, store)));
            }
        }
    }
    Losses { in_words: [data, logs].concat(), ..losses }
}

/// By ID, what a person has to save so that a resource stays: the data itself, or for example the user pool of a group.
fn stores_of<'a>(graph: &'a Graph, region: &str) -> BTreeMap<&'a str, &'a str> {
    let nodes = graph.nodes();
    let links = Links::among(nodes, region);
    let mut stores = BTreeMap::new();
    for (n, node) in nodes.iter().enumerate() {
        if node.row.is_data_for_choices() && node.row.resource_type != LOG_GROUP {
            for item in links.from(n, Link::Item) {
                stores.entry(nodes[item].id.as_str()).or_insert(node.id.as_str());
            }
            stores.insert(node.id.as_str(), node.id.as_str());
        }
    }
    stores
}

/// The data that the run has deleted, such as `table Orders`. Log groups are counted, and so is what finds no room.
pub fn deleted_data(record: &RunRecord, names: &ShortNames) -> Vec<String> {
    let mut named = Vec::new();
    let mut bytes = 0;
    let mut more = 0;
    let mut logs = 0;
    for (id, row) in record.resources.iter().filter(|(_, row)| row.status == Status::Deleted && !row.delete.already) {
        let entry = record.traces.listed.entries.get(id);
        if row.resource_type == LOG_GROUP {
            logs += 1;
        } else if entry.is_some_and(Entry::is_copy)
            || ebb_catalog::parts::is_store(&row.resource_type) && ebb_catalog::can_hold_data(&row.resource_type)
        {
            let noun = entry.map_or_else(|| noun(&row.resource_type), Entry::noun);
            let snapshot = if row.delete.final_snapshot.is_some() { " (after a final snapshot)" } else { "" };
            let name = text::brief(&format!("{noun} {}{snapshot}", names.short_name(&record.run.stack, id)), 120);
            bytes += name.len();
            if bytes <= MAX_DELETED_BYTES { named.push(name) } else { more += 1 }
        }
    }
    named.extend((logs > 0).then(|| count(logs, "log group")));
    named.extend((more > 0).then(|| format!("{more} more, which its report lists")));
    named
}

/// Like [`losses`] for the leftovers that are `going`, among `all` of their list. Log groups are counted.
pub fn losses_of_leftovers(stack: &str, all: &[Entry], going: &[Entry]) -> Losses {
    let names = ShortNames::among(stack, all.iter().map(Entry::named));
    let mut losses = Losses::default();
    for entry in going.iter().filter(|entry| entry.sort() == Sort::Data) {
        losses.in_words.push(format!("{} {}", entry.noun(), names.short_name(stack, &entry.id)));
        if entry.is_data_for_choices() {
            // Its short name would also save the data of a later deployment.
            losses.offer(entry.name_in_run());
        }
    }
    let logs = going.iter().filter(|entry| entry.sort() == Sort::Logs).count();
    if logs > 0 {
        losses.in_words.push(format!("up to {}", count(logs, "log group")));
    }
    losses
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn every_leftover_with_data_is_named_and_none_like_one_that_stays() {
        let table = |id: &str| -> Entry {
            let entry = json!({"kind": "retained", "id": format!("S/{id}"), "type": "AWS::DynamoDB::Table",
                "physicalId": format!("S-{id}"), "why": "", "leftAt": 1, "runId": "1"});
            serde_json::from_value(entry).unwrap()
        };
        let all = ["Jobs", "JobsDF1CC2D4", "A", "B", "C", "D", "OrdersA9B65338"].map(table);
        let expected = ["table JobsDF1CC2D4", "table A", "table B", "table C", "table D", "table Orders"];
        let losses = losses_of_leftovers("S", &all, &all[1..]);
        assert_eq!(losses.in_words, expected);
        assert_eq!(losses.to_save, Vec::from_iter(all[1..].iter().map(Entry::name_in_run)));
    }

    #[test]
    fn a_name_that_the_command_would_misread_gives_way_to_the_logical_id() {
        for (construct, expected) in [
            ("Old orders", "Old orders"),
            ("-old", "Orders"),
            ("--undo", "Orders"),
            ("a\"b", "Orders"),
            ("a\\b", "Orders"),
            ("a,b", "Orders"),
            (" old", "old"),
        ] {
            let mut row = ebb_model::cdkd::state::bare_row("Orders", "AWS::DynamoDB::Table", "orders");
            row.construct_path = Some(format!("S/{construct}/Resource"));
            let graph = Graph::build(vec![crate::Node::new("S", row)]).unwrap();
            let lost = json!([{"kind": "dataLost", "what": "", "count": 1, "resources": [{"id": "S/Orders"}]}]);
            let effects: Vec<EffectGroup> = serde_json::from_value(lost).unwrap();
            assert_eq!(losses(&Run { stack: "S".into(), ..Run::default() }, &graph, &effects).to_save, [expected]);
        }
    }
}
