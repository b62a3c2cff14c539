//! Judges the marks of the resources that a teardown would delete.

use std::collections::BTreeSet;

use ebb_model::{RequestOption, Run, StackKey};

use super::{Marked, MarkedNeed, OwnHolders, choices};
use crate::graph::Reasons;
use crate::graph::fate::released;
use crate::marks::holder::Gone;
use crate::stored::mark::{Holder, HolderKind};
use crate::{Fate, Node};

/// Holds a mark that was read for one of the run's resources.
pub struct FoundMark {
    /// The position of the marked resource among the run's nodes.
    pub node: usize,
    pub path: String,
    pub stored: Vec<Holder>,
    /// These entries are not stored yet, and count as if the mark had them.
    pub unwritten: Vec<Holder>,
}

/// Holds what the marks say about the resources of a run.
#[derive(Debug, Default)]
pub struct Spared {
    /// A mark retains these resources, which `deleteRetained` would otherwise delete.
    pub released: Reasons,
    /// An earlier choice retains these resources, whatever their policies say.
    pub requested: Reasons,
    /// A retained resource of another stack needs these resources.
    pub needed: Reasons,
    /// These resources are the network or the container of a retained resource of another stack. They stay in the state.
    pub occupied: Reasons,
    /// A list of leftovers or `retained.json` names these resources of a rollback journal. They have no mark.
    pub left_on_purpose: Reasons,
    /// Lists the needs of other data, and those of resources that the run records itself. The first record decides about these.
    pub for_data: Vec<MarkedNeed>,
    /// Someone has dismissed these resources, or has named them in `retainResources`, in any stack and life.
    pub chosen: Reasons,
    /// Lists all resources that have a mark.
    pub marked: BTreeSet<String>,
}

/// Holds what the marks say about the log groups to which the resources of a run write.
#[derive(Debug, Default)]
pub struct MarkedLogs {
    /// Someone has dismissed these groups, or has named them in `retainResources`.
    pub chosen: BTreeSet<String>,
    /// The lists of these stacks may have one of the groups as retained.
    pub lists: Vec<StackKey>,
}

impl Spared {
    /// Sorts the `nodes` by what their `found` marks say about them. An entry that is `gone` does not count.
    pub fn from_marks(run: &Run, nodes: &[Node], found: Vec<FoundMark>, gone: &Gone) -> Spared {
        let released = released(nodes, run);
        let own = OwnHolders::among(nodes, &run.region);
        let mut spared = Spared::default();
        for FoundMark { node: n, path, stored, unwritten } in found {
            let node = &nodes[n];
            if !stored.is_empty() {
                spared.marked.insert(node.id.clone());
            }
            let mut holders = [stored, unwritten].concat();
            holders.retain(|holder| !holder.is_about_another(&node.row, &run.region) && !gone.contains(holder));
            holders.retain(|holder| !holder.is_left_with_it() || own.find(holder).is_none());
            holders.retain(|holder| !holder.yields_to_stack_of(run, node));
            if run.confirms_id(node.resource_id()) {
                holders.retain(|holder| holder.is_unread() && released.contains(&n));
            } else if let Some(holder) = holders.iter().find(|holder| choices::binds(holder, run, &node.row)) {
                spared.requested.insert(node.id.clone(), choices::describe(holder, &path, run));
            }
            let choice = holders.iter().find(|holder| holder.kind.is_choice());
            if let Some(choice) = choice {
                spared.chosen.insert(node.id.clone(), choice.reason(&path, run));
            }
            let mut needs = Marked::from_node(run, node).needs(&holders, gone);
            for &holder in needs.iter().filter(|holder| !holder.is_unread()) {
                spared.add_need(run, &own, MarkedNeed { id: node.id.clone(), path: path.clone(), holder: holder.clone() });
            }
            // If the run retains such a resource after all, the first record retains what it needs.
            needs.retain(|holder| {
                !own.find(holder).is_some_and(|by| Fate::from_record(run, &nodes[by].stack, &nodes[by].row).is_deleted())
            });
            if released.contains(&n)
                && let Some(holder) = choice.or(needs.first().copied())
            {
                spared.released.insert(node.id.clone(), with_way_out(holder, &path, run));
            }
        }
        spared
    }

    /// Files a need under `occupied`, `needed` or `for_data`, by what the holder is and whether the run has it.
    fn add_need(&mut self, run: &Run, own: &OwnHolders<'_>, need: MarkedNeed) {
        let why = with_way_out(&need.holder, &need.path, run);
        match (need.holder.kind == HolderKind::Dependent, own.find(&need.holder)) {
            // Its row in this run tells where it is now.
            (true, Some(_)) if need.holder.is_inside => {}
            (true, None) if need.holder.is_inside => _ = self.occupied.entry(need.id).or_insert(why),
            (true, None) => _ = self.needed.entry(need.id).or_insert(why),
            _ => self.for_data.push(need),
        }
    }
}

/// Tells a person why `holder` retains the resource, and offers `confirmResources` if that would help.
fn with_way_out(holder: &Holder, path: &str, run: &Run) -> String {
    let offer = run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, a teardown deletes it");
    holder.reason(path, run) + if holder.is_unread() { "" } else { offer }
}

impl MarkedLogs {
    /// Adds the mark of the group `name`.
    pub fn add(&mut self, name: &str, holders: &[Holder]) {
        if holders.iter().any(|holder| holder.kind.is_choice() || holder.is_unread()) {
            self.chosen.insert(name.to_owned());
        }
        self.lists.extend(holders.iter().filter(|holder| holder.is_of_retained_logs()).filter_map(Holder::stack));
    }
}
