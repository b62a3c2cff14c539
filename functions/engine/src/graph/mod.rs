//! The order in which resources are deleted: a resource is deleted before the resources that it needs. Edges that the state
//! records always win: an edge that Ebb adds (by a type rule or from properties) never closes a cycle.
//! A resource can also await another one: it goes later, but whether the other one is deleted or stays.

mod computed;
mod depends_on;
mod execution_roles;
pub mod fate;
pub mod final_snapshot;
mod late_needs;
mod log_order;
mod reach;
mod references;
mod remnants;
mod rules;

#[cfg(any(test, feature = "testing"))]
#[allow(dead_code, clippy::unwrap_used, clippy::expect_used, reason = "helpers for tests, of which other crates use only some")]
pub mod testing;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

pub(crate) use depends_on::may_name;
use ebb_model::id::nesting;
use ebb_model::{Result, Row, RunResult, StateDoc, text};
use execution_roles::ExecutionRoles;
use foldhash::{HashMap, HashMapExt, HashSet, HashSetExt};
use log_order::LogOrder;
use petgraph::acyclic::Acyclic;
use petgraph::algo::{astar, kosaraju_scc};
use petgraph::graph::{DiGraph, NodeIndex};
pub(crate) use reach::reached;
pub(crate) use references::walk as walk_properties;

use crate::Fate;

#[derive(Debug, Clone)]
pub struct Node {
    /// `stack/LogicalId`.
    pub id: String,
    pub stack: String,
    pub row: Row,
    /// What the state says, until [`crate::waves::disposition`] adds what the request says.
    pub fate: Fate,
    /// For a leftover database: the IDs of the secrets that were attached to it. No list has the attachments themselves.
    pub attached_secrets: BTreeSet<String>,
}

impl Node {
    pub fn new(stack: &str, row: Row) -> Node {
        let id = [stack, "/", &row.logical_id].concat();
        Node { id, stack: stack.to_owned(), fate: Fate::recorded(&row), row, attached_secrets: BTreeSet::new() }
    }

    /// Whether this is the row of the nested stack `stack`, or of one around it.
    pub fn encloses(&self, stack: &str) -> bool {
        self.row.is_nested_stack()
            && nesting::below(stack, &self.stack).is_some_and(|rest| nesting::is_within(rest, &self.row.logical_id))
    }

    /// Returns a node for each resource of these states, which come with the names of their stacks.
    pub fn all<'a>(states: impl IntoIterator<Item = (&'a str, &'a StateDoc)>) -> Vec<Node> {
        let mut nodes = Vec::new();
        for (stack, state) in states {
            nodes.reserve(state.resource_count());
            nodes.extend(state.rows().map(|row| Node::new(stack, row)));
        }
        nodes
    }
}

/// The nodes of a run, and which nodes each one needs.
#[derive(Debug)]
pub struct Graph {
    nodes: Vec<Node>,
    by_id: Vec<usize>,
    /// `needs[a]` holds every `b` that must be deleted after `a`.
    needs: Vec<Vec<usize>>,
    needed_by: Vec<Vec<usize>>,
    /// `awaits[b]` holds every `a` that has to be settled before the delete of `b` begins. `a` does not need `b`.
    awaits: Vec<Vec<usize>>,
    awaited_by: Vec<Vec<usize>>,
    /// Each node comes after the nodes that need it, and after those that it awaits.
    in_order: Vec<usize>,
    /// Edges that Ebb adds, whether a state records them or not. Sorted.
    rules: Vec<Edge>,
    /// The edges of [`Graph::add_handler_needs`].
    handler_needs: BTreeSet<Edge>,
    pub warnings: Vec<String>,
}

/// An edge: `earlier` is deleted before `later`.
type Edge = (usize, usize);

impl Graph {
    /// Builds the graph of a stack and its nested stacks. Recorded edges that form a cycle are an error, which names the cycle.
    /// A request opens a cycle if it retains one of its resources.
    pub fn build(nodes: Vec<Node>) -> Result<Graph> {
        let mut by_id: Vec<usize> = (0..nodes.len()).collect();
        by_id.sort_by(|&a, &b| nodes[a].id.cmp(&nodes[b].id));
        let (mut warnings, index) = (Vec::new(), Index::from_nodes(&nodes));

        let (mut needs, mut needed_by) = (vec![Vec::new(); nodes.len()], vec![Vec::new(); nodes.len()]);
        let mut recorded = DiGraph::with_capacity(nodes.len(), nodes.len());
        for _ in &nodes {
            recorded.add_node(());
        }
        let (mut edges, log_order) = (index.recorded(&nodes, &mut warnings), LogOrder::from_nodes(&nodes));
        // Nesting relies on the edges inside a stack, so those must be final by then.
        edges.retain(|&edge| !log_order.is_only_for_name(edge));
        index.nest(&nodes, &mut edges);
        let execution_roles = ExecutionRoles::new(&nodes, &index);
        edges.retain(|&edge| !execution_roles.is_inherited(&nodes, edge));
        open_cycles(&nodes, &mut edges);
        let mut known = HashSet::with_capacity(edges.len());
        for (earlier, later) in edges.into_iter().filter(|&edge| known.insert(edge)) {
            needs[earlier].push(later);
            needed_by[later].push(earlier);
            recorded.add_edge(NodeIndex::new(earlier), NodeIndex::new(later), ());
        }
        let mut order = Acyclic::try_from(recorded.clone()).map_err(|found| {
            let names: Vec<String> = cycle(&recorded, found.node_id()).map(|node| text::display(&nodes[node].id)).collect();
            let shown = names.iter().take(12).map(String::as_str).collect::<Vec<_>>().join(" -> ");
            let message = format!("Circular dependency detected: {shown} -> {}", names.first().map_or("", String::as_str));
            RunResult::CircularDependency.because(message)
        })?;

        let (type_rules, computed) = (rules::edges(&nodes, &index), [computed::edges(&nodes, &index), log_order.edges].concat());
        let (receivers, remnants) = (remnants::receiver_edges(&nodes, &index), remnants::edges(&nodes, &index));
        let mut rules = [&type_rules[..], &computed, &receivers].concat();
        rules.sort_unstable();
        rules.dedup();
        let (awaits, awaited_by) = (vec![Vec::new(); nodes.len()], vec![Vec::new(); nodes.len()]);
        let mut graph = Graph {
            needs,
            needed_by,
            awaits,
            awaited_by,
            in_order: Vec::new(),
            rules,
            handler_needs: BTreeSet::new(),
            warnings,
            by_id,
            nodes,
        };
        graph.add_implicit(type_rules, &mut known, &mut order);
        graph.add_implicit(computed, &mut known, &mut order);
        graph.add_implicit(receivers, &mut known, &mut order);
        // These edges only guess what a remnant needs, so all others win without a warning.
        let warnings = graph.warnings.len();
        graph.add_implicit(remnants, &mut known, &mut order);
        graph.warnings.truncate(warnings);
        graph.add_awaited(execution_roles.edges(), &known, &mut order);
        graph.add_awaited(remnants::keys_last(&graph.nodes), &known, &mut order);
        graph.in_order = order.nodes_iter().map(NodeIndex::index).collect();
        Ok(graph)
    }

    /// Sorts the edges by the ids of `later` and `earlier`, so that a cycle always loses the same edge.
    fn sorted(&self, mut edges: Vec<Edge>) -> Vec<Edge> {
        let mut rank = vec![0; self.nodes.len()];
        self.by_id.iter().enumerate().for_each(|(place, &node)| rank[node] = place);
        edges.sort_unstable_by_key(|&(earlier, later)| (rank[later], rank[earlier]));
        edges
    }

    /// Lets `later` await `earlier`, unless that would close a cycle.
    fn add_awaited(&mut self, edges: Vec<Edge>, known: &HashSet<Edge>, order: &mut Acyclic<DiGraph<(), ()>>) {
        for (earlier, later) in self.sorted(edges).into_iter().filter(|edge| !known.contains(edge)) {
            if order.try_add_edge(NodeIndex::new(earlier), NodeIndex::new(later), ()).is_ok() {
                self.awaits[later].push(earlier);
                self.awaited_by[earlier].push(later);
            }
        }
    }

    /// Adds edges. Leaves an edge out, with a warning, if it would close a cycle.
    fn add_implicit(&mut self, implicit: Vec<Edge>, known: &mut HashSet<Edge>, order: &mut Acyclic<DiGraph<(), ()>>) {
        for (earlier, later) in
            self.sorted(implicit).into_iter().filter(|&(earlier, later)| earlier != later && known.insert((earlier, later)))
        {
            if order.try_add_edge(NodeIndex::new(earlier), NodeIndex::new(later), ()).is_ok() {
                self.needs[earlier].push(later);
                self.needed_by[later].push(earlier);
            } else if !self.nodes[later].row.resource_type.starts_with("AWS::IAM::") {
                // A role's policy often names the role's user, as for every CodeBuild project. That harms no delete.
                let [earlier, later] = [earlier, later].map(|n| text::display(&self.nodes[n].id));
                let why = "but recorded dependencies say the opposite: Ebb ignores the rule";
                self.warnings.push(format!("a rule says to delete {earlier} before {later}, {why}"));
            }
        }
    }

    /// The nodes, in the order they were given.
    pub fn nodes(&self) -> &[Node] {
        &self.nodes
    }

    /// Returns all nodes, sorted by `stack/LogicalId`.
    pub(crate) fn by_id(&self) -> &[usize] {
        &self.by_id
    }

    /// Returns the node with this `stack/LogicalId`.
    pub(crate) fn position(&self, id: &str) -> Option<usize> {
        let place = self.by_id.binary_search_by(|&node| self.nodes[node].id.as_str().cmp(id)).ok()?;
        Some(self.by_id[place])
    }

    /// The value for each node, from `(node id, value)` pairs that are sorted by id.
    pub(crate) fn by_node<'t, T>(&self, sorted: impl IntoIterator<Item = (&'t String, T)>) -> Vec<Option<T>> {
        let mut found: Vec<Option<T>> = self.nodes.iter().map(|_| None).collect();
        let mut sorted = sorted.into_iter().peekable();
        for &node in &self.by_id {
            let id = &self.nodes[node].id;
            while sorted.next_if(|(other, _)| *other < id).is_some() {}
            found[node] = sorted.next_if(|(other, _)| *other == id).map(|(_, thing)| thing);
        }
        found
    }

    /// The nodes that must be deleted after this one.
    pub fn needs(&self, node: usize) -> &[usize] {
        &self.needs[node]
    }

    /// The nodes that must be deleted before this one.
    pub(crate) fn needed_by(&self, node: usize) -> &[usize] {
        &self.needed_by[node]
    }

    /// The nodes that have to be settled before the delete of this one begins, although they do not need it.
    pub(crate) fn awaits(&self, node: usize) -> &[usize] {
        &self.awaits[node]
    }

    /// The nodes for which this one waits: those that need it, and those that it awaits.
    pub(crate) fn earlier(&self, node: usize) -> impl Iterator<Item = usize> {
        self.needed_by[node].iter().chain(&self.awaits[node]).copied()
    }

    /// The nodes that wait for this one.
    pub(crate) fn later(&self, node: usize) -> impl Iterator<Item = usize> {
        self.needs[node].iter().chain(&self.awaited_by[node]).copied()
    }

    /// All nodes. Each one comes after the nodes that need it.
    pub fn in_order(&self) -> &[usize] {
        &self.in_order
    }

    /// Puts each node into the wave after the last node for which it waits. A node without a delete takes no time and is in no wave.
    pub fn waves(&self, has_delete: impl Fn(usize) -> bool) -> Vec<Vec<usize>> {
        let (mut wave_of, mut waves) = (vec![0; self.nodes.len()], Vec::new());
        for &node in &self.in_order {
            wave_of[node] = self.earlier(node).map(|by| wave_of[by] + usize::from(has_delete(by))).max().unwrap_or(0);
            if has_delete(node) {
                waves.resize(waves.len().max(wave_of[node] + 1), Vec::new());
                waves[wave_of[node]].push(node);
            }
        }
        waves
    }
}

/// Removes the edges of a cycle that lead to a resource that a request retains: it has no delete that could come too early.
fn open_cycles(nodes: &[Node], edges: &mut Vec<Edge>) {
    if !nodes.iter().any(|node| node.fate.is_retained_by_request()) {
        return;
    }
    let graph = DiGraph::<(), (), usize>::from_edges(edges.iter().copied());
    let mut component_of = vec![0; nodes.len()];
    for (component, members) in kosaraju_scc(&graph).into_iter().enumerate() {
        members.into_iter().for_each(|node| component_of[node.index()] = component);
    }
    edges.retain(|&(earlier, later)| component_of[earlier] != component_of[later] || !nodes[later].fate.is_retained_by_request());
}

/// Whether a resource is settled only after those that need it. One that gets no call is settled from the start, and a key may be.
fn waits_for_its_users(node: &Node) -> bool {
    let is_addressed = node.row.address().is_ok() || node.row.is_nested_stack();
    node.fate.is_deleted() && is_addressed && !ebb_catalog::find(&node.row.resource_type).needed_while_used
}

/// The shortest cycle through a node. Each node comes before the one that it needs.
fn cycle(graph: &DiGraph<(), ()>, node: NodeIndex) -> impl Iterator<Item = usize> {
    let back = |next| astar(graph, next, |reached| reached == node, |_| 1, |_| 0);
    let shortest = graph.neighbors(node).filter_map(back).min();
    shortest.into_iter().flat_map(|(_, path)| path).map(NodeIndex::index)
}

/// Finds resources by their stack, logical id or type.
pub(crate) struct Index<'a> {
    stacks: Vec<StackNodes<'a>>,
    stack_of: Vec<usize>,
    by_name: HashMap<&'a str, usize>,
}

#[derive(Default)]
struct StackNodes<'a> {
    /// In the order of the nodes.
    members: Vec<usize>,
    by_logical: HashMap<&'a str, usize>,
    by_type: HashMap<&'a str, Vec<usize>>,
}

impl StackNodes<'_> {
    /// Returns the node with this logical ID, or `None` if the stack has none.
    fn logical(&self, logical_id: &str) -> Option<usize> {
        self.by_logical.get(logical_id).copied()
    }

    fn rows_with_type(&self, resource_type: &str) -> &[usize] {
        self.by_type.get(resource_type).map_or(&[], Vec::as_slice)
    }
}

impl<'a> Index<'a> {
    fn from_nodes(nodes: &'a [Node]) -> Self {
        let mut index = Index { stacks: Vec::new(), stack_of: Vec::with_capacity(nodes.len()), by_name: HashMap::new() };
        for (i, node) in nodes.iter().enumerate() {
            let at = *index.by_name.entry(&node.stack).or_insert(index.stacks.len());
            if at == index.stacks.len() {
                index.stacks.push(StackNodes::default());
            }
            let stack = &mut index.stacks[at];
            stack.members.push(i);
            stack.by_type.entry(&node.row.resource_type).or_default().push(i);
            index.stack_of.push(at);
        }
        for stack in &mut index.stacks {
            stack.by_logical = stack.members.iter().map(|&i| (nodes[i].row.logical_id.as_str(), i)).collect();
        }
        index
    }

    /// The edges that the states record: `dependencies`, and intrinsics that cdkd left unresolved in properties.
    fn recorded(&self, nodes: &[Node], warnings: &mut Vec<String>) -> Vec<Edge> {
        let mut edges = Vec::new();
        for (i, node) in nodes.iter().enumerate() {
            let stack = &self.stacks[self.stack_of[i]];
            let ignored = |what: &str| text::display(&format!("{} depends on {what}; ignored", node.id));
            for wanted in &node.row.dependencies {
                match stack.logical(wanted) {
                    Some(j) if j == i => warnings.push(ignored("itself")),
                    Some(j) => edges.push((i, j)),
                    // An earlier teardown has deleted it, and no one could act on a warning.
                    None => {}
                }
            }
            for wanted in references::intrinsics(&node.row.properties) {
                edges.extend(stack.logical(&wanted).filter(|&j| j != i).map(|j| (i, j)));
            }
        }
        edges
    }

    /// Adds edges so that the resources of a nested stack are deleted before the nested stack, and after everything that needs
    /// it.
    fn nest(&self, nodes: &[Node], edges: &mut Vec<Edge>) {
        let mut rows: Vec<usize> = (0..nodes.len()).filter(|&n| nodes[n].row.is_nested_stack()).collect();
        if rows.is_empty() {
            return;
        }
        let mut needed_in_stack: HashSet<usize> = HashSet::new();
        // The resources that need each nested stack. A nested stack inside another one inherits them.
        let mut users: HashMap<usize, Vec<usize>> = HashMap::new();
        for &(a, b) in edges.iter() {
            if self.stack_of[a] == self.stack_of[b] && waits_for_its_users(&nodes[a]) {
                needed_in_stack.insert(b);
            }
            if nodes[b].row.is_nested_stack() {
                users.entry(b).or_default().push(a);
            }
        }
        rows.sort_by_key(|&n| nesting::levels(&nodes[n].stack).count());
        for row in rows {
            let node = &nodes[row];
            let Some(&nested) = self.by_name.get(&*nesting::nested_name(&node.stack, &node.row.logical_id)) else { continue };
            let above = users.get(&row).cloned().unwrap_or_default();
            for &child in &self.stacks[nested].members {
                edges.push((child, row));
                // A resource that a sibling needs is deleted after that sibling, and needs no edge of its own.
                if !needed_in_stack.contains(&child) {
                    edges.extend(above.iter().map(|&user| (user, child)));
                    if nodes[child].row.is_nested_stack() {
                        users.entry(child).or_default().extend(&above);
                    }
                }
            }
        }
    }
}

/// Maps each resource (`stack/LogicalId`) that has to stay to the reason.
pub type Reasons = BTreeMap<String, String>;
