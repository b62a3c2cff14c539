//! The order of stacks that a person names, as in `ebb destroy A B`. A sweep of the same stacks has the same one, because both
//! get it from the same selection and use the same [`Group`].

use super::group::Group;
use crate::neighbours::{Tie, TieKind};
use crate::outcome::NeededBy;
use crate::sweep::previews::Previews;
use crate::sweep::select::{Earlier, Forecast, Judged, Problem, settle_links};
use crate::sweep::waiting::{Claim, Hold, Link, Prospect};
use crate::sweep::{Select, Selection, Sweep, Tree, waiting};

/// A stack, with what its dry run says about the others.
#[derive(Clone, Debug)]
pub struct NamedStack {
    pub stack: String,
    /// Empty if it is not known.
    pub region: String,
    pub needed_by: Vec<NeededBy>,
}

impl NamedStack {
    /// Says whether `other` names this stack. An empty region matches every region.
    pub fn is(&self, other: &NeededBy) -> bool {
        self.stack == other.stack && (self.region.is_empty() || other.region.is_empty() || self.region == other.region)
    }
}

/// The stacks in their order, which is the given one wherever they are not tied. Stacks of which none can be torn down first are
/// left out, with all that wait for them. `None` if no stack needs another.
pub fn group(stacks: &[NamedStack]) -> Option<Group> {
    are_tied(stacks).then(|| in_order(stacks))
}

/// Returns the stacks as one group in their order, as `group` does, whether or not a stack needs another.
pub fn in_order(stacks: &[NamedStack]) -> Group {
    let mut selection = selection(stacks);
    for chosen in &mut selection.chosen {
        chosen.group = 0;
    }
    Group::begin(&selection, 0)
}

/// Whether one of the stacks needs another.
pub fn are_tied(stacks: &[NamedStack]) -> bool {
    stacks.iter().flat_map(|stack| &stack.needed_by).any(|other| stacks.iter().any(|stack| stack.is(other)))
}

/// What a sweep would say about a cycle among the stacks that it can never tear down, with the way out.
pub fn stuck_cycle(stacks: &[NamedStack]) -> Option<String> {
    selection(stacks).excluded.into_iter().find(|stack| stack.problem == Some(Problem::Cycle)).map(|stack| stack.reason)
}

/// Returns what a sweep without conditions would choose of these stacks, and in which order. Ties to other stacks do not count.
fn selection(stacks: &[NamedStack]) -> Selection {
    let (mut imports, mut claims) = (Vec::new(), Vec::new());
    for (on, other) in stacks.iter().enumerate().flat_map(|(on, stack)| stack.needed_by.iter().map(move |other| (on, other))) {
        let Some(by) = stacks.iter().position(|stack| stack.is(other)) else { continue };
        if other.imports {
            imports.push(Link { by: Some(by), on, hold: Hold::Import, is_kept: false });
        } else {
            let NeededBy { stack, region, .. } = other.clone();
            let kind = if other.only_access { TieKind::Grants } else { TieKind::Needs };
            let tie = Tie { prefix: String::new(), stack, region, kind, by_name: false, words: String::new() };
            claims.push(Claim { on, by: Some(by), tie, prospect: Prospect::Chosen });
        }
    }
    let trees = Vec::from_iter(stacks.iter().map(|stack| Tree::named(&stack.stack, &stack.region)));
    let verdicts = (0..trees.len()).map(|n| (n, Ok(Forecast::default()))).collect();
    let judged = Judged { verdicts, excluded: Vec::new(), previews: Previews::default() };
    let links = waiting::with_claims(imports, claims);
    settle_links(&Sweep::default(), &Select::default(), &trees, judged, &links, &Earlier::default())
}
