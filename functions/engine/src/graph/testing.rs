//! Builds graph nodes for tests.

use ebb_model::{Layout, StateDoc};
use serde_json::{Value, json};

use super::{Graph, Node};
use crate::Fate;

/// The nodes for the resources of a state.
pub(crate) fn nodes(stack: &str, doc: &StateDoc) -> Vec<Node> {
    Node::all([(stack, doc)])
}

/// The nodes of a stack `S`, from `[logical id, type, physical id, properties, dependencies]`. Elements at the end can be left
/// out. The physical id is then the logical id.
pub fn rows(rows: Value) -> Vec<Node> {
    rows_in("S", rows)
}

/// As [`rows`], for another stack.
pub(crate) fn rows_in(stack: &str, rows: Value) -> Vec<Node> {
    let mut resources = serde_json::Map::new();
    for row in rows.as_array().expect("a list of rows") {
        let id = row[0].as_str().expect("a logical id");
        let physical_id = if row[2].is_null() { &row[0] } else { &row[2] };
        let properties = row[3].as_object().cloned().unwrap_or_default();
        let dependencies = row[4].as_array().cloned().unwrap_or_default();
        resources.insert(
            id.to_owned(),
            json!({"resourceType": row[1], "physicalId": physical_id, "properties": properties, "dependencies": dependencies}),
        );
    }
    let body = json!({"resources": resources}).to_string();
    nodes(stack, &StateDoc::parse(body.as_bytes(), Layout::Regional).expect("a valid state"))
}

/// The graph of a stack's resources.
pub fn graph(rows: Value) -> Graph {
    Graph::build(self::rows(rows)).expect("no cycle")
}

impl Node {
    /// Gives it a `DeletionPolicy`, and the fate that follows from it.
    pub fn set_policy(&mut self, policy: &str) {
        self.row.deletion_policy = Some(policy.into());
        self.fate = Fate::recorded(&self.row);
    }
}

impl Graph {
    /// The edges as `a>b`. The name of stack `S` is left out.
    pub(crate) fn arrows(&self) -> Vec<String> {
        let name = |id: &str| id.strip_prefix("S/").unwrap_or(id).to_owned();
        self.edges().into_iter().map(|(a, b)| format!("{}>{}", name(a), name(b))).collect()
    }

    /// The node of that id.
    pub(crate) fn node(&self, id: &str) -> usize {
        self.nodes().iter().position(|node| node.id == id).expect(id)
    }
}

impl Graph {
    /// All edges by id, `(earlier, later)`, sorted.
    pub(crate) fn edges(&self) -> Vec<(&str, &str)> {
        let id = |node: usize| self.nodes[node].id.as_str();
        let mut all: Vec<_> = (0..self.nodes.len()).flat_map(|a| self.needs[a].iter().map(move |&b| (id(a), id(b)))).collect();
        all.sort_unstable();
        all
    }

    /// The waves of cdkd, for comparison: each node is in the last wave that is possible.
    pub(crate) fn levels(&self) -> Vec<Vec<usize>> {
        let mut level = vec![0usize; self.nodes.len()];
        for &node in self.in_order.iter().rev() {
            level[node] = self.needs[node].iter().map(|&n| level[n] + 1).max().unwrap_or(0);
        }
        let depth = level.iter().max().map_or(0, |deepest| deepest + 1);
        (0..depth).rev().map(|wanted| (0..level.len()).filter(|&node| level[node] == wanted).collect()).collect()
    }
}
