//! A sweep with `onlyLeftovers`. It chooses among the lists of leftovers as another sweep does among the states, and its ages are
//! those of the entries.

use std::time::Duration;

use ebb_model::request::input::require;
use ebb_model::request::{ForPullRequest, MadeWithin, OnlyLeftovers};
use ebb_model::text::count;
use ebb_model::{Instant, Options, RequestOption, Result, Run, Scope, StackRef, text};

use super::excluded::{Excluded, ExclusionReason};
use super::failures::Failures;
use super::lost_data::NAMED;
use super::select::pick;
use super::terms::chosen_in_words;
use super::tree::Facts;
use super::{Location, Select, Selection, Sweep, Tree};
use crate::retention::chosen::ChosenLeftovers;
use crate::stored::list::{Entry, Kind};

/// A little less than a week, so that a weekly schedule does not miss it by seconds.
const ASK_AGAIN: Duration = Duration::from_hours(156);

impl Sweep {
    pub fn scope(&self) -> Scope {
        self.options.scope()
    }

    /// Returns the options of a stack's teardown in a location, where `onlyLeftovers` becomes the time before which a leftover is old
    /// enough. What is left during the sweep or its notice stays. The stack of a closed preview also gets its pull request.
    pub fn options_for(&self, location: usize, stack: &str, region: &str) -> Options {
        let select = self.locations.get(location).map(|location| &location.select);
        let age = Duration::from_secs(select.and_then(|select| select.older_than).unwrap_or(0));
        let before = |only| {
            let given = if let OnlyLeftovers::Before(time) = only { Some(time) } else { None };
            let others = given.into_iter().chain(select.and_then(|select| select.deployed_before));
            OnlyLeftovers::Before(others.fold(self.timestamp - age, Instant::min))
        };
        let mut options = Options { only_leftovers: self.options.only_leftovers.map(before), ..self.options.clone() };
        let Some(closed) = select.and_then(|select| select.closed.as_ref()) else { return options };
        let preview = closed.find(stack, region).map(|(preview, _)| preview);
        options.pull_request = preview.map(|preview| ForPullRequest {
            repository: closed.repository,
            number: preview.number,
            removes_any_protection: self.options.remove_protection,
        });
        if closed.deletes_everything {
            options.made_within = Some(preview.map_or(MadeWithin::NEVER, |preview| preview.made_within));
            // With those dates, this lifts only a protection that the template has set.
            options.remove_protection = true;
        }
        options
    }
}

/// Refuses `onlyLeftovers` together with conditions on tags, because a list has no tags.
pub(super) fn check(options: &Options, locations: &[Location]) -> Result<()> {
    let reads_tags = locations.iter().any(|location| location.select.reads_tags());
    let rule =
        "cannot be combined with conditions on tags, because leftovers have no state: choose by name and `select.olderThan`";
    require(options.scope() == Scope::Stack || !reads_tags, RequestOption::OnlyLeftovers.field(), rule)
}

/// Returns the tree of a stack with these open entries, dated by the oldest one. It has no state that a deployment could change.
pub fn tree(StackRef { stack, region }: &StackRef, entries: Result<&[Entry]>) -> Tree {
    let facts = |entries: &[Entry]| Facts {
        deployed_at: entries.iter().map(|entry| entry.left_at).min(),
        owners: entries.iter().max_by_key(|entry| entry.left_at).and_then(|entry| entry.owner.clone()).into_iter().collect(),
        resources: entries.len(),
        is_list: true,
        ..Facts::default()
    };
    Tree { facts: entries.map(facts), written: Default::default(), ..Tree::named(stack, region) }
}

/// Does what `pick` does, but only by name, region and exclusion. The name of a root stack also selects the lists of its nested
/// stacks.
pub fn pick_lists(trees: &[Tree], select: &Select, now: Instant) -> (Vec<usize>, Vec<Excluded>) {
    pick(trees, &Select { older_than: None, deployed_before: None, ..select.clone() }, now)
}

/// Whether a sweep asks AWS about a list of which nothing can be deleted. Someone may have deleted an entry by hand, or what
/// needs it. A list that stays only because of the options waits a week for the first time, and one that is too young is not
/// asked about.
pub fn is_time_to_ask(run: &Run, tree: &Tree, choice: &ChosenLeftovers, failures: &Failures) -> bool {
    let Some(left_at) = choice.listed.entries.values().map(|entry| entry.left_at).min() else { return false };
    // A run that has deleted the rest of the list is not among the failures.
    let refused_at =
        choice.listed.entries.values().filter_map(|entry| entry.refused_by_aws(run)).map(|refusal| refusal.since).max();
    let last = failures.last(tree).max(refused_at).max((!choice.has_any()).then_some(left_at));
    run.options.only_leftovers.is_some_and(|only| only.takes(left_at)) && last.is_none_or(|at| run.timestamp - at >= ASK_AGAIN)
}

/// Why a list is not chosen whose entries are due, but needed.
pub fn all_needed(tree: &Tree) -> Excluded {
    Excluded::why(
        tree,
        ExclusionReason::NotDue,
        "none of its leftovers may be deleted: a state or another leftover needs those that are due",
    )
}

/// Why a list is not chosen whose due entries stayed for an answer of AWS.
pub fn refused_by_aws(tree: &Tree) -> Excluded {
    let reason = "a check in AWS has refused the delete of its due leftovers, and a sweep tries again about once a week. \
                  `ebb leftovers delete` tries at once";
    Excluded::why(tree, ExclusionReason::NotDue, reason)
}

/// What a sweep has chosen in one location.
#[derive(Clone, Copy, Debug, Default)]
pub struct Demand {
    pub chosen: usize,
    /// Those of the chosen lists of which nothing can be deleted.
    pub idle: usize,
}

impl Sweep {
    /// Counts the chosen stacks, and among them the lists of leftovers of which nothing can be deleted.
    pub fn demand(&self, selection: &Selection) -> Demand {
        let idle = selection.chosen.iter().filter(|chosen| self.scope() == Scope::Leftovers && chosen.forecast.resources == 0);
        Demand { chosen: selection.chosen.len(), idle: idle.count() }
    }

    /// Returns how many stacks each location may tear down, like [`Sweep::shares`]. Idle lists only get the room that
    /// `max_stacks` and `totalLimit` leave, so they never refuse a sweep.
    pub fn shares_within(&self, demands: &[Demand], max_stacks: usize) -> Vec<usize> {
        let mut shares = self.shares(&Vec::from_iter(demands.iter().map(|demand| demand.chosen.saturating_sub(demand.idle))));
        let mut room = self.total_limit.map_or(max_stacks, |limit| limit.min(max_stacks)).saturating_sub(shares.iter().sum());
        for (share, demand) in shares.iter_mut().zip(demands) {
            let more = demand.idle.min(room);
            (*share, room) = (*share + more, room - more);
        }
        shares
    }
}

/// Returns why a list is not chosen, or `None` if something of it may be deleted.
pub fn nothing_due(tree: &Tree, choice: &ChosenLeftovers) -> Option<Excluded> {
    let first = choice.bars.values().next().map(|bar| format!(", for example because {}", bar.why)).unwrap_or_default();
    let reason = format!("none of its {} may be deleted{first}", count(choice.bars.len(), "leftover"));
    (!choice.has_any()).then(|| Excluded::why(tree, ExclusionReason::NotDue, &reason))
}

/// The first entries with data that may be deleted, and how many more there are.
pub fn lost_data(choice: &ChosenLeftovers) -> Vec<String> {
    let free = choice.listed.entries.iter().filter(|(id, _)| !choice.bars.contains_key(*id));
    with_data(free.map(|(_, entry)| entry))
}

/// Returns the physical IDs of the first entries that can hold data, except log groups, and then how many more there are.
pub fn with_data<'a>(entries: impl Iterator<Item = &'a Entry>) -> Vec<String> {
    let with_data = entries.filter(|entry| entry.kind != Kind::LogGroup && ebb_catalog::can_hold_data(&entry.resource_type));
    let mut names = Vec::from_iter(with_data.map(|entry| text::brief(&entry.physical_id, 80)));
    let more = names.len().saturating_sub(NAMED);
    names.truncate(NAMED);
    names.extend((more > 0).then(|| format!("{more} more")));
    names
}

/// What a sweep with these options chooses, for people.
pub fn choice_in_words(options: &Options, locations: &[Location]) -> String {
    let scope = options.scope();
    [scope.before_stack(), &chosen_in_words(locations, scope)].concat()
}
